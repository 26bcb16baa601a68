//! The colours, the character set and the mouse mode that the window chooses from the environment.

use crate::support::cli::Folder;
use crate::support::look::{ClockState, shows_clock};
use crate::support::pty::Pty;
use crate::support::shell::shell;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use vt100::MouseProtocolMode;

fn open(variables: &str, options: &str) -> Pty {
    let mut pty =
        Pty::in_a_shell(&format!("unset LC_ALL; exec env {variables} \"$0\" {options}"), &[]);
    pty.wait_for_window();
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
    assert!(shows_clock(&out, ClockState::Paused) && out.is_ascii(), "{out}");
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

#[test]
fn in_tmux_the_window_uses_256_colours_unless_tmux_would_reduce_them() {
    for (tmux, options, has_256_colors) in [
        ("echo xterm bpaste,title", "", false),
        ("echo putty", "", false),
        ("echo xterm bpaste,title", "--theme dark", true),
        ("echo xterm 256,bpaste", "", true),
        ("echo xterm bpaste,RGB", "", true),
        ("echo xterm-256color bpaste,title", "", true),
        ("echo alacritty", "", true),
        // No client is attached, there is no server, or it hangs.
        ("echo ' '", "", true),
        ("echo no server; exit 1", "", true),
        ("exec sleep 600", "", true),
    ] {
        let folder = Folder::with(&[("tmux", format!("#!/bin/sh\n{tmux}\n").as_bytes())]);
        fs::set_permissions(folder.path("tmux"), Permissions::from_mode(0o755))
            .expect("it is the test's own file");
        let variables = format!(
            "PATH={}:\"$PATH\" TERM=tmux-256color COLORTERM=truecolor TMUX=default,1,0",
            folder.path_string("")
        );
        let pty = open(&variables, options);
        let mut cells = (0..24).flat_map(|row| (0..80).map(move |column| (row, column)));
        let has_high_index = cells.any(|(row, column)| {
            let cell = pty.screen().cell(row, column).expect("it is on the screen");
            [cell.fgcolor(), cell.bgcolor()].iter().any(|it| matches!(it, vt100::Color::Idx(16..)))
        });
        assert_eq!(has_high_index, has_256_colors, "{tmux} {options}");
    }
}
