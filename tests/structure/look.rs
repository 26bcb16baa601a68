//! Few tests know how the clock, the selection and the focus are painted, so a new look needs few edits.

use crate::support::play_files::{files_below, relative_path};

/// These may name every sign: the helpers, the tests of the look and of the picture, this check, and the second Raft, which reads cells.
const READERS: [&str; 6] = [
    "tests/tui/picture/reader.rs",
    "tests/support/look.rs",
    "tests/browser/look.js",
    "tests/tui/layout/look.rs",
    "tests/structure/look.rs",
    "tests/sim/spec/",
];

/// Each sign, and the other files that may name it.
const SIGNS: [(&str, &[&str]); 8] = [
    // There it is a word that a user types.
    ("PAUSED", &["tests/sim/exam/reading_properties.rs"]),
    // The projector words it differently.
    ("IN PAST", &["tests/tui/logs/with_store.rs"]),
    ("RUN", &[]),
    ("LIVE", &[]),
    // The help explains the word.
    ("SLOW", &["tests/tui/help/questions.rs"]),
    // Only the top line pads its number.
    ("tick   ", &[]),
    ("▌", &[]),
    // These are about other heavy lines: timers, leases, arrows and lanes.
    (
        "━",
        &[
            "tests/serve/live_window.rs",
            "tests/tui/elections.rs",
            "tests/tui/logs/server_table.rs",
            "tests/tui/subject/reader.rs",
            "tests/tui/time/pane.rs",
        ],
    ),
];

/// Whether a string or a pattern on this line has `sign`, other than as a part of a longer word.
fn names(line: &str, sign: &str) -> bool {
    let is_word = sign.starts_with(|first: char| first.is_ascii_uppercase());
    let is_in_word = |letter: char| is_word && (letter.is_ascii_alphanumeric() || letter == '_');
    let mut surroundings =
        line.match_indices(sign).map(|(at, _)| (&line[..at], &line[at + sign.len()..]));
    surroundings.any(|(before, after)| {
        before.contains(['"', '\'', '`', '/'])
            && !before.ends_with(is_in_word)
            && !after.starts_with(is_in_word)
    })
}

#[test]
fn the_scan_finds_a_sign_only_as_a_whole_word_in_a_string() {
    assert!(names(r#"window.sees("RUN max");"#, "RUN"));
    assert!(names(r#"window.sees("▌s3");"#, "▌"));
    assert!(!names(r#"variable("GRANARY_SPEC_RUNS");"#, "RUN"));
    assert!(!names("const RUN: u64 = 1;", "RUN"));
}

#[test]
fn only_listed_files_name_the_signs_of_the_clock_the_selection_and_the_focus() {
    let mut found = Vec::new();
    for path in ["rs", "js"].into_iter().flat_map(|kind| files_below(&["tests"], kind)) {
        let name = relative_path(&path);
        let source = std::fs::read_to_string(&path).expect("a source file is text");
        for (sign, files) in SIGNS {
            if READERS.iter().chain(files).any(|allowed| name.starts_with(allowed)) {
                continue;
            }
            let lines = source.lines().zip(1..).filter(|(line, _)| names(line, sign));
            found.extend(lines.map(|(_, number)| format!("{name}:{number}: {sign}")));
        }
    }
    assert!(found.is_empty(), "use `support::window::state` or `support::look` at {found:#?}");
}
