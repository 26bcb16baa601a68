//! The strict notation, and the rule that every other reading is marked as a guess.

use super::analyse;
use crate::support::effort::short_or_long;
use granary::exam::Logs;
use granary::rng::{Purpose, SeededRng};

fn is_guess(logs: &Logs) -> bool {
    logs.reading_notes().first().is_some_and(|note| note.starts_with("Read as "))
}

#[test]
fn the_strict_notation_is_no_guess() {
    for (text, expected) in [
        ("A: 1 1 2 leader / B: 1 / C: - down / split AB|C", "1 1 2 / 1 / -"),
        ("1 1 2 / 1 1 / -", "1 1 2 / 1 1 / -"),
        ("\u{feff}S1: 1 12\r\nS2: [12]\r\n", "1 12 / [12]"),
        (
            "Ann: 1:pet=cat leader term=2 vote=Ann commit=1 / Bob: 1 Down vote=none / cut Ann->Bob",
            "1:pet=cat / 1",
        ),
        ("a: 2:url=\"x / y\"/b: - paused/c: 2/split ab|c", "2:url=\"x / y\" / - / 2"),
    ] {
        let logs = Logs::parse(text).expect(text);
        assert_eq!((logs.to_string().as_str(), is_guess(&logs)), (expected, false), "{text}");
    }
}

#[test]
fn any_other_reading_begins_with_what_was_read() {
    for (text, reading) in [
        ("1 1 2, 1 1, 1", "3 logs: 1 1 2 / 1 1 / 1."),
        ("4 4,4,-", "3 logs: 4 4 / 4 / -."),
        (r#"["1 1 2", "1 1", "1"]"#, "3 logs: 1 1 2 / 1 1 / 1."),
        ("A: (1) x=3 (1) y=2 / B: (1) x=4", "2 logs: A: 1:x=3 1:y=2 / B: 1:x=4."),
        ("A: 1,2 commit=2 / B: 1 (crashed, restarted)", "2 logs: A: 1 2 commit=2 / B: 1."),
        ("S2: 3:x=\"1\" / S1: -", "2 logs: S1: - / S2: 3:x=1."),
        ("1:t=1 2:t=1", "1 log"),
        ("11 leader / 1", "2 logs: [11] leader / 1."),
        ("1, 1, 2", "1 log: 1 1 2."),
        ("112/11", "2 logs: 1 1 2 / 1 1."),
        ("S1: [1,1,2] role=leader\nS2: [1], status=down", "2 logs: S1: 1 1 2 leader / S2: 1 down."),
        ("A: [1] x=3 [2] y=1", "1 log: A: 1:x=3 2:y=1."),
        ("1 1\n1 1\n1\nLeader: 1", "4 logs"),
        ("ann: 1 1\nbob: 1 1\ncy: 1\ncommitted: 1 1", "4 logs"),
        ("A: (1, x++) / B: (1, x--)", "2 logs: A: 1:cmd=\"x++\" / B: 1:cmd=\"x--\"."),
    ] {
        let notes = analyse(text).notes().concat();
        assert!(notes.starts_with(&format!("Read as {reading}")), "{text}: {notes}");
    }
    assert!(analyse("2,1").rows()[0].text.contains("may have been misread"));
    assert!(!analyse("2 1").rows()[0].text.contains("misread"));
}

#[test]
fn a_refusal_quotes_the_line_and_shows_the_notation() {
    for (text, cause) in [
        ("1₁ 1₂ 2₃", " at `1₁`"),
        ("(((", ": a bracket is not closed"),
        ("[", ": a bracket is not closed"),
        ("A: [1:SET k=4, 1:SET m=5]", " at `k=4`"),
        ("A[term=2, log=[1,2]]", " at `term=2`"),
    ] {
        let error = Logs::parse(text).expect_err(text).to_string();
        assert_eq!(
            error,
            format!(
                "line 1: cannot read `{text}`{cause}; write logs like `A: 1 1 2 leader / B: 1 / C: - down / split AB|C`"
            )
        );
    }
}

/// What the strict notation says about the entries of a valid text: in each row, they are the words that start with a digit.
fn entries_in(text: &str) -> Vec<Vec<u64>> {
    let rows = text.split(['/', '\n']).map(str::trim);
    let is_digit = |first: char| first.is_ascii_digit();
    rows.filter(|row| !row.is_empty() && !row.starts_with("split "))
        .map(|row| {
            let log = if row.starts_with(char::is_alphabetic) {
                row.split_once(':').expect(text).1
            } else {
                row
            };
            let is_state = |word: &&str| {
                ["-", "leader", "down", "term", "vote", "commit"]
                    .contains(&word.split('=').next().expect(text))
            };
            let entries = log.split(' ').filter(|word| !word.is_empty() && !is_state(word));
            entries
                .inspect(|word| assert!(word.starts_with(is_digit), "{text:?}"))
                .map(|word| word.split(':').next().and_then(|it| it.parse().ok()).expect(text))
                .collect()
        })
        .collect()
}

#[test]
fn one_wrong_character_gives_an_error_a_guess_or_what_the_notation_says() {
    let characters: Vec<_> = "0129 -/\n\t:=,;|[](\"#.+xsS₁é\u{200b}".chars().collect();
    let mut counts = [0; 3];
    for seed in 0..short_or_long(4_000, 100_000) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let mut below =
            |count: usize| usize::try_from(rng.range(0..=count as u64 - 1)).expect("it is small");
        let labels = [["", "", ""], ["s1: ", "s2: ", "s3: "], ["Ann: ", "Bob: ", "Cy: "]][below(3)];
        let rows = labels.map(|label| {
            let log = ["-", "1", "1 1 2", "1:pet=cat 3 12"][below(4)];
            format!("{label}{log}{}", ["", "", " down", " term=14 vote=s2 commit=0"][below(4)])
        });
        let mut text: Vec<_> = rows.join([" / ", "\n"][below(2)]).chars().collect();
        let position = below(text.len());
        let (removed, inserted) = [(1, 0), (0, 1), (1, 1)][below(3)];
        text.splice(
            position..position + removed,
            vec![characters[below(characters.len())]; inserted],
        );
        let text = String::from_iter(text);
        match Logs::parse(&text) {
            Err(_) => counts[0] += 1,
            Ok(logs) if is_guess(&logs) => counts[1] += 1,
            Ok(logs) => {
                let terms: Vec<Vec<_>> =
                    logs.terms().iter().map(|log| log.iter().map(|it| it.0).collect()).collect();
                assert_eq!(terms, entries_in(&text), "{text:?}");
                counts[2] += 1;
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 100), "{counts:?}");
}

#[test]
fn a_mistake_beside_state_words_is_named() {
    for (text, reason) in [
        ("S1: 1 leader / S3: 1", "list every server"),
        ("A: 1 leader / A: 1", "the same label"),
        ("1 down 2 / 1", "the entries come before"),
        ("1 ledaer / 1 down", "`ledaer`"),
        ("1 / 1 / split 1|3", "servers that exist"),
    ] {
        let error = Logs::parse(text).expect_err(text).to_string();
        assert!(error.contains(reason), "{text}: {error}");
    }
}
