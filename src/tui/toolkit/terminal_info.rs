//! Terminal capabilities from environment variables: colour depth, and whether more than ASCII can be shown.
//!
//! [`crate::tui::frontends::terminal`] reads the variables and passes them in. The background colour has to be queried from
//! the terminal itself; [`TerminalInfo::asks_for_background`] says whether to do so.

use super::theme::Palette;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ColorChoice {
    /// Decided by `NO_COLOR`, `COLORTERM` and `TERM`.
    #[default]
    Auto,
    /// At least sixteen colours, even with `NO_COLOR`.
    Always,
    Never,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum ColorDepth {
    #[default]
    Never,
    /// The sixteen ANSI colours, as the user configured them.
    Sixteen,
    /// The 256 colours of the xterm palette.
    Many,
}

/// The environment variables that describe the terminal. `None` means unset.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TerminalInfo {
    /// `NO_COLOR` (<https://no-color.org>): set and not empty means no colours.
    pub no_color: Option<String>,
    /// `COLORTERM`: `truecolor` or `24bit`.
    pub colorterm: Option<String>,
    /// `COLORFGBG`: text and background, as numbers of the sixteen colours.
    pub colorfgbg: Option<String>,
    /// `TERM`: the kind of terminal.
    pub term: Option<String>,
    /// `LC_ALL`: overrides the other locale variables.
    pub lc_all: Option<String>,
    /// `LC_CTYPE`: the locale for character encoding.
    pub lc_ctype: Option<String>,
    /// `LANG`: the default locale.
    pub lang: Option<String>,
    /// The terminal's character set, if the locale's name does not give it: see [`Self::hides_charset`].
    pub charmap: Option<String>,
    /// `STY`: the GNU screen session.
    pub sty: Option<String>,
}

/// Terminals that have 256 colours although their `TERM` does not say so.
const TERMS_WITH_256_COLORS: [&str; 7] =
    ["alacritty", "contour", "foot", "ghostty", "kitty", "rio", "wezterm"];

/// `TERM` prefixes of monochrome terminals, such as `vt100`.
const MONOCHROME_TERMS: [&str; 6] = ["vt1", "vt220", "vt320", "vt420", "vt52", "wy"];

impl TerminalInfo {
    /// Whether the terminal can move the cursor: `TERM` is set and is not `dumb`.
    pub fn can_move_a_cursor(&self) -> bool {
        let term = self.term.as_deref().unwrap_or("");
        !term.is_empty() && term != "dumb"
    }

    /// The colour depth, decided by `--color` first, then `NO_COLOR`, then `COLORTERM` and `TERM`.
    pub fn color_depth(&self, choice: ColorChoice) -> ColorDepth {
        match choice {
            ColorChoice::Never => ColorDepth::Never,
            ColorChoice::Always => self.detected_depth().max(ColorDepth::Sixteen),
            ColorChoice::Auto if is_set(self.no_color.as_deref()) => ColorDepth::Never,
            ColorChoice::Auto => self.detected_depth(),
        }
    }

    /// The palette: none without colours, otherwise that of `--theme`, otherwise one that suits the terminal.
    pub(crate) fn palette(&self, choice: ColorChoice, theme: Option<Palette>) -> Palette {
        match (self.color_depth(choice), theme) {
            (ColorDepth::Never, _) => Palette::Never,
            (_, Some(theme)) => theme,
            (ColorDepth::Sixteen, None) => Palette::Sixteen,
            (ColorDepth::Many, None) => match self.is_light() {
                Some(true) => Palette::Light,
                Some(false) => Palette::Dark,
                None => Palette::Any,
            },
        }
    }

    /// Whether the background is light, according to `COLORFGBG`.
    pub(crate) fn is_light(&self) -> Option<bool> {
        let background: u8 = self.colorfgbg.as_deref()?.rsplit(';').next()?.parse().ok()?;
        // Light grey, and the bright colours except for dark grey.
        Some(matches!(background, 7 | 9..=15))
    }

    /// Whether to query the terminal's background colour: it has 256 colours, and the palette depends on the
    /// background.
    ///
    /// GNU screen is never queried. We detect the end of the replies by asking for the device attributes last, but GNU
    /// screen answers that query before the outer terminal reports its colour. The late report could reach the shell as
    /// typed keys.
    pub(crate) fn asks_for_background(&self, choice: ColorChoice, theme: Option<Palette>) -> bool {
        let is_in_gnu_screen = is_set(self.sty.as_deref())
            || self.term.as_deref().is_some_and(|term| term.starts_with("screen."));
        matches!(theme, None | Some(Palette::Dark | Palette::Light))
            && self.color_depth(choice) == ColorDepth::Many
            && !is_in_gnu_screen
    }

    /// Whether to draw only ASCII: the locale is not UTF-8, or this is the Linux console, whose fonts have few other
    /// glyphs.
    pub fn is_ascii_only(&self) -> bool {
        let is_utf_8 = |charset: &str| {
            let charset = charset.to_ascii_lowercase();
            charset.contains("utf-8") || charset.contains("utf8")
        };
        let is_console =
            self.term.iter().any(|term| term.split(['.', '-']).any(|part| part == "linux"));
        let has_utf_8 =
            self.locale().is_some_and(is_utf_8) || self.charmap.as_deref().is_some_and(is_utf_8);
        is_console || !has_utf_8
    }

    /// Whether the locale's name omits its encoding: `vi_VN` means UTF-8, but `de_DE` means Latin-1.
    pub fn hides_charset(&self) -> bool {
        self.locale().is_some_and(|name| !name.contains('.') && !["C", "POSIX"].contains(&name))
    }

    /// Whether no locale is set, as in a container, but the terminal is of a kind that nearly always uses UTF-8.
    #[cfg(unix)]
    pub(crate) fn suggests_utf_8(&self) -> bool {
        let term = self.term.as_deref().unwrap_or("");
        self.locale().is_none() && (term.starts_with("xterm") || term.starts_with("putty"))
    }

    /// tmux announces 256 colours whatever terminal it runs in. If it takes that terminal to have fewer, it reduces them
    /// to eight, and text becomes unreadable on its fill. `describe_client` gives that terminal's `TERM` and features.
    #[cfg(unix)]
    pub(crate) fn limit_colors_to_tmux_client(&mut self, describe_client: fn() -> Option<String>) {
        if self.detected_depth() != ColorDepth::Many {
            return;
        }
        let client = describe_client().unwrap_or_default();
        let has_256_colors = names_256_colors(&client) || client.contains("RGB");
        if !client.trim().is_empty() && !has_256_colors {
            self.term = Some("tmux".to_owned());
            self.colorterm = None;
        }
    }

    fn locale(&self) -> Option<&str> {
        let variables = [&self.lc_all, &self.lc_ctype, &self.lang].into_iter().flatten();
        variables.map(String::as_str).find(|name| !name.is_empty())
    }

    fn detected_depth(&self) -> ColorDepth {
        let term = self.term.as_deref().unwrap_or("");
        let colorterm = self.colorterm.as_deref().unwrap_or("");
        // Docker and PuTTY use these names for terminals with 256 colours.
        let has_generic_name = term == "xterm" || term.starts_with("putty");
        let has_256_colors = matches!(colorterm, "truecolor" | "24bit")
            || has_generic_name
            || names_256_colors(term);
        let has_monochrome_suffix = term.ends_with("-mono") || term.ends_with("-m");
        if !self.can_move_a_cursor() || has_monochrome_suffix {
            ColorDepth::Never
        } else if has_256_colors {
            ColorDepth::Many
        } else if MONOCHROME_TERMS.iter().any(|name| term.starts_with(name)) {
            ColorDepth::Never
        } else {
            ColorDepth::Sixteen
        }
    }
}

fn names_256_colors(term: &str) -> bool {
    ["256", "direct"].iter().chain(&TERMS_WITH_256_COLORS).any(|name| term.contains(name))
}

/// Whether an environment variable is set and not empty.
fn is_set(variable: Option<&str>) -> bool {
    variable.is_some_and(|value| !value.is_empty())
}
