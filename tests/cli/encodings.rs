//! Every command reads a text file in the same way, however it was saved.

use crate::support::cli::{Folder, program, run, run_command};
use crate::support::look::shows_tick;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::Simulation;
use granary::session::journal::FileChange;
use granary::text::decode;

const EXERCISE: &str = include_str!("exercises/higher-term.play");

/// The text as editors and shells save it, with a name for each way.
fn encodings(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let old_mac = text.replace('\n', "\r");
    let utf16 =
        |text: &str, order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect();
    let mixed = old_mac.replacen('\r', "\n", 1);
    vec![
        ("mixed line ends", mixed.into_bytes()),
        ("UTF-16", utf16(&windows, u16::to_le_bytes)),
        ("big-endian UTF-16", utf16(&windows, u16::to_be_bytes)),
        ("UTF-16 and CR", utf16(&format!("\u{feff}{old_mac}"), u16::to_le_bytes)),
        ("a byte order mark and CRLF", windows.into_bytes()),
        ("CR", old_mac.into_bytes()),
    ]
}

/// Asserts that a command gives the same result for all encodings of its last argument, and returns its output.
#[track_caller]
fn output_for_all_encodings(command: &[&str], text: &str) -> String {
    let folder = Folder::with(&[]);
    let result = |bytes: &[u8]| {
        std::fs::write(folder.path("file.play"), bytes).expect("there is room for a file");
        let mut command = program(command);
        let ran = run_command(command.arg("file.play").current_dir(folder.path("")), b"");
        (ran.code, ran.out + &ran.err)
    };
    let expected = result(text.as_bytes());
    for (name, bytes) in encodings(text) {
        assert_eq!(result(&bytes), expected, "{name}");
    }
    expected.1
}

#[test]
fn a_hand_out_is_the_same_for_all_encodings() {
    let solved =
        format!("{EXERCISE}solve: isolate s3\nsolve: tick 40\nsolve: heal\nsolve: tick 30\n");
    assert_eq!(output_for_all_encodings(&["plays", "--hand-out"], &solved), EXERCISE);
}

#[test]
fn a_trace_is_recognized_in_all_encodings() {
    let trace = "{\"raft\":\"start\",\"node\":1}\n{\"raft\":\"start\",\"node\":2}\n";
    let error = output_for_all_encodings(&["run"], trace);
    assert!(error.contains("this looks like a trace"), "{error}");
}

#[test]
fn a_saved_run_is_narrated_in_all_encodings() {
    let play = "cluster 3\nelect s1\nsettle\n";
    let saved = format!("# Saved by granary-tui: what was done\n{play}");
    let narrated = output_for_all_encodings(&["--print"], &saved);
    assert!(narrated.contains("A saved run"), "{narrated}");
    assert_eq!(output_for_all_encodings(&["--print"], &saved.replace(' ', "\u{a0}")), narrated);
    assert_ne!(output_for_all_encodings(&["--print"], &format!("# Mine\n{play}")), narrated);
}

#[test]
fn an_old_saved_run_keeps_its_behaviour_when_it_is_copied_from_a_web_page() {
    let saved = "\u{feff}# Saved by granary-tui: what was done\ntick\n".replace(' ', "\u{a0}");
    let play = parse_play(&saved).expect("it is a play");
    assert_eq!(play.setup, parse_play("behaviour 1\ntick").expect("it is a play").setup);
}

#[test]
fn a_session_resumes_in_all_encodings_and_with_trailing_spaces_added_or_removed() {
    let play = parse_play("cluster 3\n\ntick 7\n\ntick 2\n").expect("it is a play");
    let mut simulation = Simulation::open(OpenPlay::new("", play));
    simulation.queue_next_statement();
    simulation.run_until_idle();
    let Some(FileChange::Whole(session)) = simulation.take_file_change() else {
        panic!("it is new")
    };
    let resumed = output_for_all_encodings(&["--print"], &session);
    assert!(shows_tick(&resumed, 7), "{resumed}");
    for edited in [session.replace('\n', "  \n"), session.replace(" \n", "\n")] {
        assert_eq!(output_for_all_encodings(&["--print"], &edited), resumed, "{edited}");
    }
}

#[test]
fn invalid_utf_16_becomes_a_replacement_character() {
    let lone_surrogate = b"\xff\xfe#\0\n\0#\0\0\xd8\n\0";
    assert_eq!(decode(lone_surrogate), "#\n#\u{fffd}\n".as_bytes());
}

#[test]
fn invalid_utf_8_after_a_byte_order_mark_is_reported_with_its_position() {
    let folder = Folder::with(&[("bad.play", b"\xef\xbb\xbf#\n#\xe9\n")]);
    let error = run(&["run", &folder.path_string("bad.play")]).err;
    assert!(
        error.ends_with("bad.play:2:2: this is not UTF-8: save the file as UTF-8 text\n"),
        "{error}"
    );
}

/// PowerShell's `>>` appends UTF-16 to a file in UTF-8, without a mark.
#[test]
fn utf_16_without_a_mark_is_refused_by_name_at_its_line() {
    let start = "{\"raft\":\"start\",\"node\":1}\n";
    for (command, line) in [("run", "# café\n"), ("explain", "1 1 2\n"), ("judge", start)] {
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let utf16: Vec<u8> = line.encode_utf16().flat_map(order).collect();
            let appended = [line.as_bytes(), &utf16].concat();
            for (number, bytes) in [(1, utf16), (2, appended)] {
                let folder = Folder::with(&[("file", &bytes)]);
                let ran = run(&[command, &folder.path_string("file")]);
                let text = (ran.out + &ran.err).split_whitespace().collect::<Vec<_>>().join(" ");
                assert_eq!(ran.code, 2, "{command}: {text}");
                assert!(text.contains("may be UTF-16"), "{command}: {text}");
                let places = [format!("file:{number}"), format!("line {number}")];
                assert!(places.iter().any(|place| text.contains(place)), "{command}: {text}");
            }
        }
    }
}

#[test]
fn the_judge_skips_nul_bytes_in_an_ordinary_log() {
    let trace = run(&["run", "--messages", "rules/one-vote-per-term"]).out;
    let with_nuls = format!("\0\0\0\ndebug: applying {{\0\0\0\x01 5}}\n{trace}");
    let folder = Folder::with(&[("file", with_nuls.as_bytes())]);
    let ran = run(&["judge", &folder.path_string("file")]);
    assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
}

/// PowerShell's `>` writes UTF-16, and other shells append UTF-8.
#[test]
fn the_judge_refuses_utf_8_that_was_appended_to_utf_16() {
    let trace = run(&["run", "--messages", "rules/one-vote-per-term"]).out;
    let (first, rest) = trace.split_once('\n').expect("it has several lines");
    let start: Vec<u8> =
        format!("\u{feff}{first}\r\n").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for prefix in ["", " "] {
        let folder =
            Folder::with(&[("file", &[&start, prefix.as_bytes(), rest.as_bytes()].concat())]);
        let ran = run(&["judge", &folder.path_string("file")]);
        let text = ran.out + &ran.err;
        assert!(ran.code == 2 && text.contains("UTF-8 was appended"), "{text}");
    }
}

#[test]
fn an_unfinished_escape_sequence_hides_no_record_from_the_judge() {
    let trace = run(&["run", "--messages", "rules/one-vote-per-term"]).out;
    for prefix in ["\x1b", "\x1b ", "\x1b]0;title ", "\x1bP", "\x1b[3"] {
        let prefixed: Vec<_> = trace.lines().map(|line| format!("{prefix}{line}\n")).collect();
        let folder = Folder::with(&[("file", prefixed.concat().as_bytes())]);
        let ran = run(&["judge", &folder.path_string("file")]);
        assert_eq!(ran.code, 1, "{prefix:?}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn grade_tells_a_hand_in_with_nul_bytes_from_a_picture() {
    let hand_in = format!("{EXERCISE}mark hand-in\n# café\n");
    let utf16: Vec<u8> = hand_in.encode_utf16().flat_map(u16::to_be_bytes).collect();
    let folder = Folder::with(&[
        ("exercise.play", EXERCISE.as_bytes()),
        ("hand-in.play", &utf16),
        ("picture.play", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"),
    ]);
    for (file, reason) in [("hand-in.play", "UTF-16"), ("picture.play", "this is not a play")] {
        let ran = run(&["grade", &folder.path_string("exercise.play"), &folder.path_string(file)]);
        let text = ran.out + &ran.err;
        assert!(text.contains(reason), "{file}: {text}");
    }
}

#[test]
fn a_carriage_return_ends_a_comment_but_not_a_string() {
    let mixed = parse_play("cluster 3\n# a 5\" disk\rexpect leader s1\rtick\n");
    assert_eq!(mixed, parse_play("cluster 3\n# a 5\" disk\nexpect leader s1\ntick\n"));
    assert_eq!(parse_play("tick\nnote “a\rb”\rtick").expect("it is a play").statements.len(), 3);
    let play = parse_play("tick\nsubmit s1 set x \"#\\\"\r\"\rtick\n").expect("it is a play");
    assert_eq!(play.statements.len(), 3);
}
