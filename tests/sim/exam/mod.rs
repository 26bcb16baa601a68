//! Logs that a user gives: how they are read, the three answers, and the plays that act them out.
//!
//! Every "can occur" and "can be lost" is proved by running its play. The opposite answers are checked against
//! [`brute_force`] and against the random runs of [`live`].

mod answers;
mod brute_force;
mod live;
mod notation;
mod presets;
mod reading;
mod reading_properties;
mod repair;
mod stale_leaders;
mod state;
mod whole_states;

use granary::exam::{Analysis, Answers, Logs, Subject, Verdict};
use granary::ids::Term;
use granary::play::{BUDGET, NoObserver, Run, parse_play, run_play};

const FIGURE_7: &str = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";

fn analyse(text: &str) -> Answers {
    Analysis::new(Logs::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"))).finish()
}

/// Logs of terms below 10, as text.
fn text_of(logs: &[Vec<u8>]) -> String {
    let log_text = |log: &Vec<u8>| format!("{log:?}");
    logs.iter().map(log_text).collect::<Vec<_>>().join(" / ")
}

fn terms_of(run: &Run) -> Vec<Vec<Term>> {
    run.view().nodes().map(|node| node.log().iter().map(|entry| entry.term).collect()).collect()
}

/// Runs a play, which must pass with all rules on.
fn run_text(text: &str) -> Run {
    let play = parse_play(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let (run, verdict) = run_play(&play, BUDGET, &mut NoObserver);
    assert_eq!(verdict, granary::play::Verdict::Held, "\n{text}");
    assert!(run.view().rules().all_hold() && run.checker().is_safe(), "\n{text}");
    run
}

/// Runs the play of each row that has one, and checks its result without relying on the play's own expectations.
fn run_all_plays(answers: &Answers) {
    let logs = answers.logs();
    for row in answers.rows() {
        let play = match row.subject {
            Subject::Election(server) => {
                Ok(format!("{}elect {server}; tick 3", answers.preset_play()))
            }
            Subject::Entries(term, first, last) => answers.loss_play(term, first, last),
            _ => answers.origin_play(),
        };
        match (row.subject, row.verdict) {
            (Subject::Occurrence, Verdict::Yes) => {
                let play = play.expect("logs that can occur have a play");
                assert!(!play.contains("preset"), "{play}");
                let run = run_text(&play);
                assert_eq!(terms_of(&run), logs.terms(), "{play}");
                let term = run.view().nodes().map(|node| node.hard_state().term).max();
                assert!(answers.earliest_term().is_none_or(|it| Some(it) == term), "{play}");
                let presets = parse_play(&answers.preset_play());
                assert_eq!(presets.expect("it is a play").preset_warning(), None, "{logs}");
            }
            (Subject::Election(server), verdict) => {
                let run = run_text(&play.expect("each server has an election"));
                assert_eq!(run.view().leader() == Some(server), verdict == Verdict::Yes, "{logs}");
            }
            (Subject::Entries(term, first, _), Verdict::No) => {
                let run = run_text(&play.expect("an entry that can be lost has a play"));
                assert!(run.view().nodes().all(|node| node.log().term_at(first) != Some(term)));
            }
            _ => assert!(play.is_err(), "{logs}: {row:?}"),
        }
    }
}
