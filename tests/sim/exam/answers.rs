//! The answers for known logs, and their words.

use super::{FIGURE_7, analyse, run_all_plays, run_text};
use crate::support::loops::LoopGuard;
use granary::exam::{Analysis, Logs, Verdict};
use granary::ids::{Index, Term};

fn lines(text: &str) -> Vec<String> {
    let rows = analyse(text).rows().into_iter();
    rows.flat_map(|row| {
        row.heading.into_iter().chain([format!("{} {}", row.label, row.text).trim().to_owned()])
    })
    .collect()
}

#[test]
fn five_logs_get_all_three_answers() {
    let expected = [
        "These logs can occur, by term 3.",
        "Who can win the next election? A winner needs 3 of 5 votes.",
        "s1 yes  votes from s1 s2 s4",
        "s2 no   only s2 s4 vote for it: s1's log is longer; s3 and s5 end in a later term",
        "s3 yes  votes from s1 s2 s3 s4",
        "s4 no   its own vote only",
        "s5 yes  votes from all 5 servers",
        "Which entries are safe?",
        "#1-2 (term 1) safe: every future leader will have them",
        "#3-4 (term 2) can be lost: s3 and s5 can win without them",
        "#3-4 (term 3) can be lost: s1 can win without them",
    ];
    assert_eq!(lines("1 1 2 2 / 1 1 2 / 1 1 3 / 1 / 1 1 3 3"), expected);
}

#[test]
fn logs_that_cannot_occur_get_a_reason_and_nothing_else() {
    let cases = [
        ("2 1 / 2", "in s1's log, an entry from term 1 follows #1 from term 2"),
        ("1 3 / 2 3 / -", "s1 and s2 both have #2 from term 3, but differ at #1"),
        ("2 2 4 / 2 4 / 2", "term 4 begins at #3 in s1's log and at #2 in s2's"),
        ("1:x=1 / 1 / 1:x=2", "#1 from term 1 is x=1 in s1's log and x=2 in s3's"),
    ];
    for (text, reason) in cases {
        let lines = lines(text);
        assert!(
            lines.len() == 1 && lines[0].starts_with(&format!("These logs cannot occur: {reason}")),
            "{lines:?}"
        );
        assert_eq!(analyse(text).loss_play(Term(1), Index(1), Index(1)), Err(lines[0].clone()));
    }
    assert!(granary::play::parse_play(&analyse("2 1 / 2").preset_play()).is_err());
    for text in ["1 / 2 / 3", "2 2 4 / 2 4 / 2"] {
        let run = run_text(&analyse(text).preset_play());
        assert_eq!(Logs::of(run.view()).expect("they are within the limits").to_string(), text);
    }
}

#[test]
fn logs_that_only_lack_votes_can_occur_in_a_larger_cluster() {
    let cases = [
        (
            "2 7 7 / 2 3",
            3,
            "the leader of term 7 must have won with a log that ends at #1 of term 2",
        ),
        ("1 / 2 / 3", 5, "the leader of term 3 must have won with an empty log"),
        (
            "1 2 / 1 3 / 1 4",
            5,
            "the leader of term 4 must have won with a log that ends at #1 of term 1",
        ),
        ("1 / 2 / 3 / 4", 7, "the leader of term 3 must have won with an empty log"),
    ];
    for (text, servers, reason) in cases {
        let answers = analyse(text);
        assert_eq!((answers.occurs(), answers.larger_cluster()), (Verdict::No, Some(servers)));
        let [line] = &lines(text)[..] else { panic!("{text} has further answers") };
        assert!(
            line.contains(&format!("can in one of {servers}")) && line.contains(reason),
            "{line}"
        );
        let with_servers = |count| Analysis::new(answers.logs().with_servers(count)).finish();
        assert_eq!(with_servers(servers - 1).occurs(), Verdict::No);
        assert_eq!(with_servers(servers).occurs(), Verdict::Yes);
        run_all_plays(&with_servers(servers));
    }
}

#[test]
fn every_impossible_log_is_named_by_its_label() {
    let line = &lines("a: 3 4 / leader: 2 4 4 / b: 2 4 3 / c: 2 4")[0];
    assert!(line.contains("leader and a both have #2") && line.contains("in b's log"), "{line}");
    assert!(!line.contains(" c "), "{line}");
}

#[test]
fn some_logs_need_later_terms_than_their_entries() {
    for (text, term) in [("- / 1 / 1 / 1 / 2", 3), ("1/1/2/2/3/3/4/4/5", 9), (FIGURE_7, 7)] {
        let answers = analyse(text);
        assert_eq!(answers.earliest_term(), Some(Term(term)), "{text}");
        run_all_plays(&answers);
    }
    assert!(lines("- / 1 / 1 / 1 / 2")[0].contains("by term 3, but no earlier"));
}

#[test]
fn an_entry_that_is_later_overwritten_everywhere_can_save_a_term() {
    let answers = analyse("3 3 6 6 / 5 / 1 1 1 / 3 / 5 / 1");
    assert_eq!(answers.earliest_term(), Some(Term(8)));
    run_all_plays(&answers);
}

#[test]
fn what_is_not_proved_is_not_claimed() {
    let answers = analyse(
        "2 29 / 1 7 7 14 14 14 19 / 2 21 21 / 4 / 2 16 / 2 10 10 10 11 11 11 / 1 / 2 17 17 / 20 23",
    );
    assert_eq!((answers.occurs(), answers.earliest_term()), (Verdict::Unknown, None));
    run_all_plays(&answers);
    if crate::support::effort::is_long() {
        let answers = analyse("7 12 / 7 9 9 / 10 / 7 / 1 4 4 4 / 1 4 4 4 / 1 4 6 6 6 8");
        let bound = answers.term_bound().expect("later terms remain open");
        assert!(answers.occurs() == Verdict::No && bound >= Term(15));
        assert!(answers.rows()[0].text.starts_with(&format!("No run up to term {bound} ")));
    }
}

#[test]
fn an_entry_that_every_winner_has_can_be_lost_after_further_elections() {
    for text in [
        "1 2 6 / 1 5 / 1 5 / 3 / -",
        "1 2 5 / 1 2 5 / 1 2 5 / 1 7 / 3",
        "1 2 5 / 1 2 5 / 1 2 5 / 1 7 / 3 / 1 4 / -",
    ] {
        let answers = analyse(text);
        let first = answers
            .rows()
            .into_iter()
            .find(|row| row.label == "#1 (term 1)")
            .expect("it has a row");
        assert!(first.text.contains("can win without it, once other leaders"), "{text}: {first:?}");
        run_all_plays(&answers);
    }
}

#[test]
fn long_gaps_and_long_logs_have_plays() {
    let long = format!("{} / {} 99 / 1", "1 ".repeat(100), "1 ".repeat(60));
    for text in ["1 50 99 / 1 50 / 1", "[99]", "- / -", &long] {
        let answers = analyse(text);
        assert_eq!(answers.occurs(), Verdict::Yes, "{text}");
        run_all_plays(&answers);
    }
}

#[test]
fn commands_are_in_every_play() {
    let answers = analyse("1:x=3 1:add 2 / 1 1 / 1:x=3");
    let plays = [Ok(answers.preset_play()), answers.origin_play()];
    for play in plays.map(|play| play.expect("there is a play")) {
        let logs = Logs::of(run_text(&play).view()).expect("they are within the limits");
        assert_eq!(logs.to_string(), "1:x=3 1:cmd=add 2 / 1:x=3 1:cmd=add / 1:x=3");
    }
}

#[test]
fn a_play_for_something_that_is_not_there_is_refused() {
    let answers = analyse("1 2 / 1 / 1");
    for (term, index) in [(2, 1), (2, 3), (7, 1), (0, 0)] {
        let play = answers.loss_play(Term(term), Index(index), Index(index));
        assert!(play.is_err(), "#{index} from term {term}");
    }
}

#[test]
fn the_answers_do_not_depend_on_the_slices() {
    for text in [FIGURE_7, "1 / 2 / 3", "- / 1 / 1 / 1 / 2"] {
        let mut analysis = Analysis::new(Logs::parse(text).expect("these are logs"));
        let mut slices = 0;
        let mut guard = LoopGuard::for_steps("the end of the analysis");
        while analysis.advance(1).is_none() {
            guard.count();
            slices += 1;
        }
        let sliced = analysis.finish();
        assert!(slices > 10, "{text}");
        assert_eq!(sliced.rows(), analyse(text).rows());
        assert_eq!(sliced.origin_play(), analyse(text).origin_play());
    }
}
