//! Printed tables stay aligned in any script.

use crate::support::cli::{Folder, run};
use granary::tui::toolkit::pen::columns;

/// Names, with the columns that a terminal gives them.
const NAMES: [(&str, u16); 7] = [
    ("Ann", 3),
    ("রাহুল", 4),
    ("किताब", 5),
    ("山田", 4),
    ("Zoe\u{308}", 3),
    ("👩\u{200d}💻🇧🇩", 4),
    ("a\u{200b}b", 10),
];

/// The column in which `word` begins, in each line that has it.
fn columns_of(word: &str, text: &str) -> Vec<u16> {
    text.lines().filter_map(|line| line.split_once(word)).map(|(left, _)| columns(left)).collect()
}

#[track_caller]
fn assert_aligned(word: &str, rows: usize, text: &str) {
    let starts = columns_of(word, text);
    assert!(starts.len() >= rows && starts.iter().all(|start| *start == starts[0]), "{text}");
}

#[test]
fn the_window_measures_names_as_a_terminal_does() {
    assert_eq!(NAMES.map(|(name, _)| (name, columns(name))), NAMES);
}

#[test]
fn grade_aligns_students_and_files() {
    let exercise = "cluster 3\ngoal leader s1 \"Make s1 the leader.\"\n";
    let folder = Folder::with(&[("exercise.play", exercise.as_bytes())]);
    let mut words = vec!["grade".to_owned(), folder.path_string("exercise.play")];
    for (name, _) in NAMES {
        let file = folder.path_string(&format!("={name}.play"));
        let hand_in = format!("title \"{name}\"\ncluster 3\nmark hand-in\n");
        std::fs::write(&file, hand_in).expect("the folder is writable");
        words.push(file);
    }
    let printed = run(&words).out;
    assert_aligned("=", NAMES.len(), &printed);
    assert_aligned("nothing was done", NAMES.len(), &printed);
}

#[test]
fn explain_aligns_logs_answers_and_repairs() {
    for (name, _) in &NAMES[1..5] {
        let logs = format!("Annabel: 1 1 77\n{name}: 1 1 77\nBob: 1 1 77");
        let printed = run(&["explain", "--leader", "s1", &logs]).out;
        let blocks: Vec<_> = printed
            .split("\n\n")
            .filter(|it| it.contains("Bob  ") || it.contains("Bob:  "))
            .collect();
        assert!(blocks.len() >= 3, "{printed}");
        for block in blocks {
            let second_column = |name: &str| {
                let line = block.lines().find(|line| line.trim_start().starts_with(name))?;
                let (_, cells) = line.trim_start().split_once("  ")?;
                Some(columns(line) - columns(cells.trim_start()))
            };
            assert!(second_column(name).is_some(), "{block}");
            assert_eq!(second_column(name), second_column("Bob"), "{block}");
        }
    }
}

#[test]
fn judge_aligns_the_lines_of_several_files() {
    let send = |from| {
        let body = r#"{"type":"heartbeat","msg_id":1,"term":1}"#;
        format!(r#"{{"raft":"send","src":"{from}","dest":"n3","body":{body}}}"#)
    };
    for (name, _) in NAMES {
        let folder = Folder::with(&[(name, send("n1").as_bytes()), ("b", send("n2").as_bytes())]);
        let ran = run(&["judge", "--merge", &folder.path_string(name), &folder.path_string("b")]);
        assert_aligned("acts as the leader", 2, &ran.out);
    }
}

#[test]
fn run_aligns_the_answers_to_requests() {
    let reads = NAMES.map(|(name, _)| format!("submit set k \"{name}\"; submit get k; settle"));
    let statements = format!("elect s1; settle; {}", reads.join("; "));
    let printed = run(&["run", "--requests", "--do", &statements]).out;
    assert_aligned("get k", NAMES.len(), &printed);
}

#[test]
fn a_worksheet_keeps_its_name_field_at_the_margin() {
    for (name, _) in NAMES {
        let play = format!(
            "title \"{name}\"\ncluster 3\nask \"Who leads?\" | *\"None\" | \"s1\"\nanswer \"No timer has run out.\"\n"
        );
        let folder = Folder::with(&[("own.play", play.as_bytes())]);
        let ran = run(&["lessons", "--hand-out", &folder.path_string("own.play")]);
        let heading = ran.out.lines().find(|line| line.contains("Name: "));
        assert_eq!(heading.map(columns), Some(80), "{}{}", ran.out, ran.err);
    }
}
