//! Golden tests of all plays: each must pass, and produce the events in the file beside it.
//!
//! A golden file, `NAME.events`, has the notable events of `NAME.play` in `--trace` format, counts of the other events,
//! and the verdict. For a rule's play it has two runs: with the rule off, and mended. After an intended change,
//! `GOLDEN=write cargo test plays::` rewrites the files, and `git diff` shows the effect.

use crate::support::golden;
use crate::support::play_files::{package_root, play_files, read_play, relative_path};
use granary::check::Violation;
use granary::cluster::ClusterEvent;
use granary::explain::trace::lines::trace_line;
use granary::explain::weight::is_notable;
use granary::play::print::play_text;
use granary::play::{Instruction, Play, parse_play};
use granary::session::{BUDGET, NoObserver, Observer, Verdict, run_play};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// Fewer would mean that a folder was lost.
const PLAYS_MIN: usize = 250;

/// For a longer run, the golden file has only the number of events and their checksum.
const EVENTS_MAX: usize = 200;

#[test]
fn every_play_passes_and_matches_its_golden_file() {
    let plays = play_files();
    assert!(plays.len() >= PLAYS_MIN, "only {} plays were found", plays.len());
    let mut wrong = Vec::new();
    for path in plays {
        let (now, verdict) = record(&path);
        if verdict == Verdict::Held {
            wrong.extend(golden::difference(&path.with_extension("events"), &now));
        } else {
            wrong.push(format!("{} does not hold:\n{now}", relative_path(&path)));
        }
    }
    assert!(wrong.is_empty(), "\n{}\n{} files are not as expected", wrong.join("\n"), wrong.len());
}

#[test]
fn every_play_describes_itself_and_expects_something() {
    for path in play_files() {
        let text = fs::read_to_string(&path).expect("a play is UTF-8 text");
        let begins = |word: &str| text.lines().any(|line| line.starts_with(word));
        let is_shipped = path.starts_with(package_root().join("assets"));
        let is_told = if is_shipped {
            begins("title \"") && begins("about \"") && begins("note ")
        } else {
            text.starts_with("# ") && text.lines().next().is_some_and(|line| line.len() > 40)
        };
        assert!(is_told, "{} does not say what it is about", relative_path(&path));
        assert!(begins("expect ") || begins("until "), "{} expects nothing", relative_path(&path));
    }
}

#[test]
fn a_failed_expectation_is_reported_with_its_position_and_reason() {
    let text = "set election off\nelect s1\nflush\nexpect leader s2\n";
    let play = parse_play(text).expect("the play can be read");
    let Verdict::Failed { place, failure } = run_play(&play, BUDGET, &mut NoObserver).1 else {
        panic!("s1 leads, and the play that expects s2 held");
    };
    assert_eq!((place.line, place.column), (4, 1));
    assert_eq!(failure.to_string(), "s1 leads, not s2");
}

#[test]
fn every_play_parses_back_to_itself_after_printing() {
    let instructions = |play: &Play| -> Vec<Instruction> {
        play.statements.iter().map(|statement| statement.what.clone()).collect()
    };
    for path in play_files() {
        let play = read_play(&path);
        let again = parse_play(&play_text(&play)).expect("a printed play is one");
        assert_eq!(again.setup, play.setup, "{}", relative_path(&path));
        assert_eq!(instructions(&again), instructions(&play), "{}", relative_path(&path));
    }
}

/// The expected contents of a play's golden file, and the verdict of its last run.
fn record(path: &Path) -> (String, Verdict) {
    let play = read_play(path);
    let is_of_a_rule = path.parent().is_some_and(|folder| folder.ends_with("rules"));
    if !is_of_a_rule {
        return run(&play);
    }
    let (broken, _) = run(&play);
    let (mended, verdict) = run(&play.with_all_rules_on());
    (format!("{broken}\nmended\n{mended}"), verdict)
}

/// Runs a play: its notable events, how many others there were, and its verdict.
fn run(play: &Play) -> (String, Verdict) {
    let mut events = Events::default();
    let verdict = run_play(play, BUDGET, &mut events).1;
    let Events { notable: mut lines, ordinary } = events;
    if lines.len() > EVENTS_MAX {
        let checksum = crc32fast::hash(lines.join("\n").as_bytes());
        lines = vec![format!("{} events, checksum {checksum:08x}", lines.len())];
    }
    if !ordinary.is_empty() {
        let counts = ordinary.iter().map(|(word, count)| format!("{word}={count}"));
        lines.push(format!("ordinary: {}", counts.collect::<Vec<_>>().join(" ")));
    }
    lines.push(match &verdict {
        Verdict::Held => "ok".to_owned(),
        Verdict::Failed { place, failure } => format!("FAILED {place}: {failure}"),
        Verdict::OverBudget { place, .. } => format!("FAILED {place}: too much work"),
    });
    (lines.join("\n") + "\n", verdict)
}

/// The events of a play.
#[derive(Default)]
struct Events {
    /// As `--trace` writes them.
    notable: Vec<String>,
    /// Counts of the other kinds, which the window folds away as ordinary traffic.
    ordinary: BTreeMap<&'static str, usize>,
}

impl Observer for Events {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            if is_notable(event) {
                self.notable.push(trace_line(event));
            } else {
                *self.ordinary.entry(event.fact.word()).or_default() += 1;
            }
        }
    }

    fn violated(&mut self, violation: &Violation) {
        self.notable.push(format!("ALARM {}", violation.sentence()));
    }
}
