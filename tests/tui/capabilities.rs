//! Detection of the terminal's colours, character set and cursor movement.

use granary::tui::toolkit::terminal_info::{ColorChoice, ColorDepth, TerminalInfo};

fn terminal_info(no_color: &str, colorterm: &str, term: &str) -> TerminalInfo {
    let set = |value: &str| (value != "-").then(|| value.to_owned());
    TerminalInfo {
        no_color: set(no_color),
        colorterm: set(colorterm),
        term: set(term),
        ..TerminalInfo::default()
    }
}

#[test]
fn colours_follow_the_option_then_no_color_then_the_terminal() {
    use ColorChoice::{Always, Auto, Never as NoColour};
    use ColorDepth::{Many, Never, Sixteen};
    let table = [
        (Auto, "-", "-", "xterm-256color", Many),
        (Auto, "-", "-", "xterm", Many),
        (Auto, "-", "-", "putty", Many),
        (Auto, "-", "-", "putty-sco", Many),
        (Auto, "-", "-", "xterm-16color", Sixteen),
        (Auto, "-", "-", "screen", Sixteen),
        (Auto, "-", "truecolor", "ansi", Many),
        (Auto, "-", "24bit", "screen", Many),
        (Auto, "-", "-", "xterm-kitty", Many),
        (Auto, "-", "-", "alacritty", Many),
        (Auto, "-", "-", "tmux-direct", Many),
        (Auto, "-", "-", "linux", Sixteen),
        (Auto, "-", "-", "vt100", Never),
        (Auto, "-", "-", "xterm-mono", Never),
        (Auto, "-", "-", "dumb", Never),
        (Auto, "-", "truecolor", "-", Never),
        (Auto, "1", "truecolor", "xterm-256color", Never),
        (Auto, "", "-", "xterm-256color", Many),
        (Always, "1", "-", "xterm-256color", Many),
        (Always, "1", "-", "vt100", Sixteen),
        (Always, "-", "-", "-", Sixteen),
        (NoColour, "-", "truecolor", "xterm-256color", Never),
    ];
    for (choice, no_color, colorterm, term, depth) in table {
        let around = terminal_info(no_color, colorterm, term);
        assert_eq!(around.color_depth(choice), depth, "{choice:?} {around:?}");
    }
}

#[test]
fn a_locale_that_is_not_utf_8_gets_ascii() {
    let table = [
        ("-", "-", "en_US.UTF-8", false),
        ("-", "-", "vi_VN", true),
        ("-", "-", "de_DE.utf8", false),
        ("-", "-", "C", true),
        ("-", "-", "-", true),
        ("-", "-", "ru_RU.KOI8-R", true),
        ("C", "-", "en_US.UTF-8", true),
        ("", "C.UTF-8", "C", false),
        ("POSIX", "C.UTF-8", "C.UTF-8", true),
        ("C.UTF-8", "C", "C", false),
    ];
    for (lc_all, lc_ctype, lang, is_ascii) in table {
        let set = |value: &str| (value != "-").then(|| value.to_owned());
        let around = TerminalInfo {
            lc_all: set(lc_all),
            lc_ctype: set(lc_ctype),
            lang: set(lang),
            ..TerminalInfo::default()
        };
        assert_eq!(around.is_ascii_only(), is_ascii, "{around:?}");
    }
}

#[test]
fn a_locale_name_without_a_charset_falls_back_to_the_charmap() {
    let table = [("vi_VN", true), ("sr_RS@latin", true), ("de_DE.utf8", false), ("C", false)];
    for (name, hides) in table {
        let lang = Some(name.to_owned());
        let mut around = TerminalInfo { lang, ..TerminalInfo::default() };
        assert_eq!(around.hides_charset(), hides, "{name}");
        around.charmap = Some("UTF-8\n".to_owned());
        assert!(!around.is_ascii_only(), "{name}");
    }
    assert!(!TerminalInfo::default().hides_charset());
}

#[test]
fn the_linux_console_gets_ascii() {
    for (term, is_ascii) in
        [("linux", true), ("linux-16color", true), ("screen.linux", true), ("xterm", false)]
    {
        let lang = Some("C.UTF-8".to_owned());
        let around = TerminalInfo { lang, ..terminal_info("-", "-", term) };
        assert_eq!(around.is_ascii_only(), is_ascii, "{term}");
    }
}

#[test]
fn a_terminal_without_cursor_movement_is_detected_from_term() {
    assert!(terminal_info("-", "-", "xterm").can_move_a_cursor());
    for term in ["dumb", "", "-"] {
        assert!(!terminal_info("-", "-", term).can_move_a_cursor());
    }
}
