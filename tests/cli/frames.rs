//! Options `--print` and `--at`, which print the frame of a chosen moment as text, and the documented JSON records.

use crate::support::cli::{Folder, run, run_with};
use crate::support::look::ShownClock;

const STORY: &str =
    "elect s1\nflush\nmark elected\ntick 20\nsubmit set x 1 as one\nmark asked\nsettle\n";

/// The frame that `--print` prints with these arguments.
fn frame(words: &[&str]) -> String {
    let ran = run_with(&[&["--print"], words].concat(), STORY.as_bytes());
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{words:?}");
    ran.out
}

fn tick_of(frame: &str) -> u64 {
    ShownClock::of(frame).tick.expect("the tick is not rounded")
}

#[test]
fn a_frame_has_the_requested_size() {
    for (size, (width, height)) in [
        ("80x24", (80, 24)),
        ("120x40", (120, 40)),
        ("200x60", (200, 60)),
        ("5x3", (5, 3)),
        ("1x1", (1, 1)),
    ] {
        let shown = frame(&["--size", size]);
        assert_eq!(shown.lines().count(), height, "{size}");
        let columns = shown.lines().map(|line| line.chars().count()).max();
        assert!(columns <= Some(width), "{size}: {shown}");
        assert!(!shown.lines().any(|line| line.ends_with(' ')), "{shown}");
    }
    assert_eq!(frame(&[]).lines().count(), 40, "the usual size");
}

#[test]
fn a_play_opens_at_its_start_and_do_opens_at_its_end() {
    assert_eq!(tick_of(&frame(&["-"])), 0);
    assert_eq!(tick_of(&frame(&["-", "--at", "end"])), 20);
    assert_eq!(tick_of(&frame(&["--do", "tick 7"])), 7);
    assert_eq!(tick_of(&frame(&["--do", "tick 7", "--at", "start"])), 0);
    assert_eq!(tick_of(&frame(&[])), 0);
}

#[test]
fn at_accepts_a_mark_a_tick_or_a_line() {
    let elected = frame(&["-", "--at", "elected"]);
    assert!(elected.contains("s1 LEADER"), "{elected}");
    assert_eq!(tick_of(&elected), 0);
    let asked = frame(&["-", "--at", "asked"]);
    assert_eq!(tick_of(&asked), 20);
    assert!(asked.contains("x=1"), "the command is in the log: {asked}");
    for tick in [1, 13, 20] {
        assert_eq!(tick_of(&frame(&["-", "--at", &format!("tick {tick}")])), tick);
    }
    // `line N` is the moment before that line runs; `tick 20` is on line 4.
    assert_eq!(tick_of(&frame(&["-", "--at", "line 4"])), 0);
    assert_eq!(tick_of(&frame(&["-", "--at", "line 5"])), 20);
    // Past the end of the play, the clock runs on.
    assert_eq!(tick_of(&frame(&["-", "--at", "tick 33"])), 33);
    assert_eq!(tick_of(&frame(&["--at", "tick 9"])), 9);
}

#[test]
fn a_failing_play_prints_the_frame_of_its_failure() {
    let ran = run(&["--print", "--do", "elect s1; expect leader s1; tick"]);
    assert_eq!(ran.code, 1);
    assert!(ran.err.starts_with("--do:1:11: "), "{}", ran.err);
    // s1 has asked for votes and has no reply yet. The frame gives the reason.
    assert_eq!(ran.out.lines().count(), 40);
    assert!(ran.out.contains("there is no leader"), "{}", ran.out);
    assert!(ran.out.contains("term 1"), "{}", ran.out);
}

#[test]
fn piped_output_has_colours_only_on_request() {
    assert!(!frame(&["--do", "elect s1"]).contains('\x1b'));
    assert!(!frame(&["--do", "elect s1", "--color", "never"]).contains('\x1b'));
    let styled = frame(&["--do", "elect s1; flush", "--color", "always"]);
    assert!(styled.contains("\x1b[0;"), "{styled:?}");
    let plain: String = styled
        .split('\x1b')
        .enumerate()
        .map(
            |(place, part)| {
                if place == 0 { part } else { part.split_once('m').expect("a style ends").1 }
            },
        )
        .collect();
    let trimmed =
        |text: &str| text.lines().map(|line| line.trim_end().to_owned()).collect::<Vec<_>>();
    let unstyled = frame(&["--do", "elect s1; flush"]);
    assert_eq!(trimmed(&plain).len(), trimmed(&unstyled).len());
    for line in styled.lines().filter(|line| line.contains('\x1b')) {
        assert!(!line.ends_with(' '), "{line:?}");
        let last = line.rsplit('\x1b').next().expect("a style");
        assert!(last.starts_with("[0m"), "a line ends plain: {line:?}");
    }
}

#[test]
fn the_help_lists_exactly_the_json_records_and_fields_that_are_written() {
    let help = run(&["help", "json"]).out;
    let (_, documented) = help.split_once("`record`:\n").expect("the help lists the records");
    let mut rows: Vec<(String, String)> = Vec::new();
    for line in documented.lines() {
        match (line.strip_prefix("                    "), rows.last_mut()) {
            (Some(more), Some((_, said))) => {
                said.push(' ');
                said.push_str(more);
            }
            _ => rows.push((
                line.split_whitespace().next().unwrap_or_default().to_owned(),
                String::new(),
            )),
        }
    }
    let play = "cluster 4\nbreak majority\nnote \"x\"\nmark a\nback a\nask \"b\" | \"c\" | *\"d\"\nanswer \"e\"\n\
                restart s1\nelect s1\nflush\nsubmit get x\nexpect leader s2\n";
    let ran = run_with(&["run", "--json", "--state", "--requests", "-"], play.as_bytes());
    let unreadable = run(&["run", "--json", "no-such-play"]);
    let mut seen = Vec::new();
    for line in ran.out.lines().chain(unreadable.out.lines()) {
        let object: serde_json::Value = serde_json::from_str(line).expect("a line is JSON");
        let Some(record) = object["record"].as_str() else {
            continue;
        };
        let keys: Vec<_> = line_keys(line);
        let (_, said) =
            rows.iter().find(|(word, _)| word == record).unwrap_or_else(|| panic!("{record}"));
        assert_eq!(keys[..3], ["v", "record", "file"], "{line}");
        assert!(
            said.ends_with(&format!(" {}", keys[3..].join(", "))),
            "{record}: {said}: {keys:?}"
        );
        seen.push(record.to_owned());
    }
    for (record, _) in rows {
        assert!(seen.contains(&record), "{record}: {}", ran.out);
    }
}

/// The top-level keys of a JSON object, in order.
fn line_keys(line: &str) -> Vec<String> {
    let parsed: serde_json::Value = serde_json::from_str(line).expect("a line is JSON");
    let object = parsed.as_object().expect("a line is an object");
    let mut keys: Vec<_> = object.keys().cloned().collect();
    keys.sort_by_key(|key| line.find(&format!("\"{key}\":")));
    keys
}

#[test]
fn a_file_is_found_without_its_play_extension() {
    let folder = Folder::with(&[("friend.play", STORY.as_bytes())]);
    assert_eq!(run(&["run", &folder.path_string("friend")]).code, 0);
}

#[test]
fn opening_a_play_stops_at_the_memory_limit() {
    let line = "elect s1; settle; load 1; tick 1000000";
    let full =
        "stopped: the run has reached its memory limit of 16 MiB; `--memory` raises the limit\n";
    for words in [&["--print"][..], &["find", "leader s2"]] {
        let ran = run(&[words, &["--memory", "16M", "--do", line]].concat());
        // With `--print`, the message is in the frame.
        let said = ran.out + &ran.err;
        assert_eq!(ran.code, 1, "{said}");
        assert!(said.contains(full), "{said}");
    }
}

#[test]
fn textbook_gives_defaults_that_the_settings_of_do_override() {
    let actions = "elect s2; flush; crash s1; submit s2 set Town Oslo; tick 4";
    let spelled_out = |settings: &str| frame(&["--do", &format!("{settings}; {actions}")]);
    let textbook = frame(&["--textbook", "--do", actions]);
    assert_eq!(textbook, spelled_out("set pipeline off; set noop off; set backtrack one"));
    assert_ne!(textbook, spelled_out("set noop off; set backtrack one"));
    let with_noop = frame(&["--textbook", "--do", &format!("set noop on; {actions}")]);
    assert_eq!(with_noop, spelled_out("set pipeline off; set backtrack one"));
    assert!(frame(&["--nodes", "3", "--at", "tick 30"]).contains("no-op"));
    assert!(!frame(&["--textbook", "--nodes", "3", "--at", "tick 30"]).contains("no-op"));
}
