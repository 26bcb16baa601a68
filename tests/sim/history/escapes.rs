//! Control characters in saved runs: no file has them, and each value reads back as it was.

use crate::support::window::TestWindow;
use crate::support::window::sessions::{assert_is_reproduced, write_session};
use granary::cluster::Action;
use granary::cluster::action::Request;
use granary::play::print::{play_text as printed, quoted};
use granary::play::{Instruction, parse_play};
use granary::session::Simulation;
use granary::session::saved::saving::whole_text;
use granary::session::saved::saving::{crash_report, play_text};

fn assert_is_printable(text: &str) {
    let is_harmful = |it: char| (it.is_control() && it != '\n') || it == '\u{202e}';
    assert!(!text.contains(is_harmful), "{text:?}");
}

/// A cluster that has committed this value, as if a Redis client had sent it.
fn with_value(value: &str) -> TestWindow {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle");
    let play = parse_play("submit s1 set k v").expect("a play");
    let Instruction::Act { action: Action::Submit(target, _), .. } = &play.statements[0].what
    else {
        panic!("it is a write");
    };
    let request = Request::Set { key: b"k\x1b".as_slice().into(), value: value.as_bytes().into() };
    window.app.simulation.queue_action(Action::Submit(*target, request));
    window.app.simulation.run_until_idle();
    window.line("settle");
    window
}

#[test]
fn a_saved_value_has_no_control_characters_and_reads_back() {
    let controls: String = ('\0'..='\u{a0}').filter(|it| it.is_control()).collect();
    for value in [&*controls, "\x1b]0;title\x07", "a\r\nb\n", "\\e \\x07 \\\x1b$i\"", "a\u{202e}b"]
    {
        let window = with_value(value);
        let simulation = &window.app.simulation;
        assert_is_printable(&whole_text(simulation));
        assert_is_printable(&play_text(simulation, "\x1b[2J").expect("it can be saved"));
        assert_is_printable(&crash_report(simulation).play);
        assert_is_reproduced(&window, None);
    }
}

#[test]
fn escapes_do_not_make_a_session_too_large_to_open() {
    let window = with_value(&"\0".repeat(300_000));
    let text = whole_text(&window.app.simulation);
    assert_is_printable(&text);
    let mut restored = Simulation::from_session(&text).expect("it is a session");
    assert_eq!(restored.finish_opening(), Ok(()));
    assert_eq!(restored.view().trace_hash(), window.view().trace_hash());
}

#[test]
fn a_play_with_raw_control_characters_is_printed_with_escapes() {
    let raw = "title \"a\x07\"\ncluster 3\npreset s1 term=1 log=[1:k=\"\x1b\t\"]\nnote \"\u{9b}\"\n\
               submit s1 k=\"\x1b\"\nexpect s1 kv={k=\"\x1b\"}\n";
    let play = parse_play(raw).expect("a play");
    let text = printed(&play);
    assert_is_printable(&text);
    let again = parse_play(&text).expect("a play");
    assert_eq!((&again.title, &again.setup), (&play.title, &play.setup));
    assert!(
        again.statements.iter().map(|it| &it.what).eq(play.statements.iter().map(|it| &it.what))
    );
    assert_eq!(quoted("\x1b\0\n\u{9b}"), r#""\e\x00\n\u{9b}""#);
}

#[test]
fn an_incomplete_escape_is_refused() {
    for escape in
        [r"\x1", r"\xff", r"\x+1", r"\u{}", r"\u{d800}", r"\u{+1}", r"\u{1b", r"\q", r"\xé"]
    {
        assert!(parse_play(&format!("note \"{escape}\"")).is_err(), "{escape}");
    }
}

#[test]
fn a_session_with_raw_control_characters_still_opens() {
    let window = with_value("\x1b[31m\tred");
    let text = whole_text(&window.app.simulation).replace("\\e", "\x1b").replace("\\t", "\t");
    assert_is_reproduced(&window, Some(&text));
}

#[test]
fn a_backslash_that_is_typed_for_a_client_stays_a_backslash() {
    for keys in [
        r#"c k="C:\temp\new" Enter"#,
        r#"c set k "C:\temp\new" Enter"#,
        r#": k="C:\temp\new" Enter"#,
    ] {
        let mut window = TestWindow::of(3);
        window.line("elect s1; settle").keys(keys);
        let text = whole_text(&window.app.simulation);
        assert!(text.contains(r#""C:\\temp\\new""#), "{keys}: {text}");
    }
}

#[test]
fn the_name_of_a_folder_of_servers_is_escaped() {
    let mut window = TestWindow::of(3);
    window.app.simulation.join_servers("/data/\x1b[2J");
    let mut file = String::new();
    write_session(&mut window, &mut file);
    assert!(file.ends_with("#: servers \"/data/\\e[2J\"\n"), "{file:?}");
}

#[test]
fn a_preset_keeps_a_value_with_a_line_break() {
    let preset = r#"preset s1 term=1 log=[1:poem="two\nlines"]"#;
    let play = parse_play(&format!("cluster 3; {preset}")).expect("a play");
    assert!(printed(&play).contains(r#""two\nlines""#), "{}", printed(&play));
}
