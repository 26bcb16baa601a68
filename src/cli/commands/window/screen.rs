//! Terminal setup and colour theme, shared by the main window and the trace window.

use super::args::WindowArgs;
use crate::cli::os;
use crate::tui::frontends::terminal::screen::Screen;
use crate::tui::state::preferences::Preferences;
use crate::tui::toolkit::terminal_info::{ColorChoice, TerminalInfo};
use crate::tui::toolkit::theme::{Palette, Theme};
use anyhow::{Context, Result};
use std::io::{self, IsTerminal};

/// Takes over the terminal, with the colours and mouse mode that the options ask for.
pub fn open_screen(
    args: &WindowArgs,
    terminal_info: &TerminalInfo,
    preferences: &mut Preferences,
) -> Result<Screen> {
    // While it reports the mouse, GNU screen holds back Esc until the next key.
    preferences.gives_mouse = args.no_mouse || may_be_in_gnu_screen(terminal_info);
    preferences.set_motion(!args.no_motion);
    let palette = terminal_info.palette(args.color, args.theme);
    preferences.theme = theme(palette, args, terminal_info);
    preferences.theme.is_on_light = terminal_info.is_light();
    let captures_mouse = !preferences.gives_mouse;
    let mut screen = Screen::open(captures_mouse).context("cannot open the terminal")?;
    if terminal_info.asks_for_background(args.color, args.theme) {
        preferences.follows_background = args.theme.is_none();
        screen.ask_background().context("cannot write to the terminal")?;
    }
    Ok(screen)
}

/// SSH and `sudo` drop `STY`, so this also accepts `TERM=screen*` outside tmux.
fn may_be_in_gnu_screen(terminal_info: &TerminalInfo) -> bool {
    let has_session = terminal_info.sty.as_ref().is_some_and(|session| !session.is_empty());
    let has_screen_term =
        terminal_info.term.as_ref().is_some_and(|term| term.starts_with("screen"));
    has_session || (has_screen_term && std::env::var_os("TMUX").is_none())
}

/// The theme for `--print`.
pub fn printing_theme(args: &WindowArgs, terminal_info: &TerminalInfo) -> Theme {
    let shows_colors = io::stdout().is_terminal() && os::enable_colors();
    let palette = match args.color {
        ColorChoice::Auto if !shows_colors => Palette::Never,
        choice => terminal_info.palette(choice, args.theme),
    };
    let mut theme = theme(palette, args, terminal_info);
    if io::stdout().is_terminal() {
        theme.is_on_light = terminal_info.is_light();
    }
    theme
}

fn theme(palette: Palette, args: &WindowArgs, terminal_info: &TerminalInfo) -> Theme {
    Theme::new(palette, args.ascii || terminal_info.is_ascii_only())
}
