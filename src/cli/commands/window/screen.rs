//! Terminal setup and colour theme, shared by the main window and the trace window.

use super::args::WindowArgs;
use crate::cli::os;
use anyhow::{Context, Result};
use granary::tui::preferences::Preferences;
use granary::tui::terminal::Screen;
use granary::tui::terminal_info::{ColorChoice, TerminalInfo};
use granary::tui::theme::{Palette, Theme};
use std::io::{self, IsTerminal};

/// Takes over the terminal, with the colours and mouse mode that the options ask for.
pub fn open_screen(
    args: &WindowArgs,
    terminal_info: &TerminalInfo,
    preferences: &mut Preferences,
) -> Result<Screen> {
    preferences.gives_mouse = args.no_mouse;
    preferences.set_motion(!args.no_motion);
    let palette = terminal_info.palette(args.color, args.theme);
    preferences.theme = theme(palette, args, terminal_info);
    preferences.theme.is_on_light = terminal_info.is_light();
    let captures_mouse = !args.no_mouse;
    let mut screen = Screen::open(captures_mouse).context("cannot open the terminal")?;
    if terminal_info.asks_for_background(args.color, args.theme) {
        preferences.follows_background = args.theme.is_none();
        screen.ask_background().context("cannot write to the terminal")?;
    }
    Ok(screen)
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
