//! The character set and the mouse mode that the window chooses from the environment.

use crate::support::cli::Folder;
use crate::support::pty::Pty;
use crate::support::shell::shell;
use vt100::MouseProtocolMode;

fn open(variables: &str, options: &str) -> Pty {
    let mut pty =
        Pty::in_a_shell(&format!("unset LC_ALL; exec env {variables} \"$0\" {options}"), &[]);
    pty.wait_for_frame("PAUSED");
    pty
}

#[test]
fn without_a_locale_the_window_assumes_that_an_xterm_shows_unicode() {
    for (variables, options, is_ascii) in [
        ("TERM=xterm", "", false),
        ("TERM=xterm-256color LANG=", "", false),
        ("TERM=putty", "", false),
        ("TERM=xterm XTERM_LOCALE=en_GB.UTF-8", "", false),
        ("TERM=tmux-256color", "", true),
        ("TERM=xterm XTERM_LOCALE=C", "", true),
        ("TERM=xterm", "--ascii", true),
        ("TERM=xterm LANG=C", "", true),
        ("TERM=vt220", "", true),
    ] {
        assert_eq!(open(variables, options).shown().is_ascii(), is_ascii, "{variables} {options}");
    }
}

#[test]
fn without_a_locale_a_pipe_gets_ascii() {
    let out = shell(&Folder::with(&[]), "unset LC_ALL; TERM=xterm granary-tui --print").out;
    assert!(out.contains("PAUSED") && out.is_ascii(), "{out}");
}

#[test]
fn in_gnu_screen_the_mouse_is_captured_only_on_request() {
    let has_mouse =
        |screen: &vt100::Screen| screen.mouse_protocol_mode() != MouseProtocolMode::None;
    for (variables, is_captured) in [
        ("STY=123.pts-0", false),
        ("TERM=screen.xterm-256color", false),
        ("TERM=screen", false),
        ("TERM=screen-256color TMUX=default,1,0", true),
        ("TERM=tmux-256color", true),
    ] {
        let mut pty = open(variables, "");
        assert_eq!(has_mouse(pty.screen()), is_captured, "{variables}");
        pty.press("M");
        pty.wait_until("the other mode", |screen| has_mouse(screen) != is_captured);
    }
}
