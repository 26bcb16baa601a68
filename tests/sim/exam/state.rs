//! The variables beside a log: how they are read, and the state in which the servers then start.

use super::repair::random_logs;
use super::{analyse, run_text};
use crate::support::effort::short_or_long;
use granary::check::Violation;
use granary::exam::Verdict;
use granary::ids::NodeId;
use granary::play::{BUDGET, NoObserver, parse_play, run_play};
use granary::rng::{Purpose, SeededRng};
use std::fmt::Write;

/// Each server's term, vote and commit index, as in `3 s2 1 / 3 - 0`. A star marks the leader.
fn start_of(text: &str) -> String {
    let run = run_text(&analyse(text).start_play());
    let view = run.view();
    let states = view.nodes().map(|node| {
        let state = node.hard_state();
        let vote = state.vote.map_or("-".to_owned(), |vote| vote.to_string());
        let star = if view.leader() == Some(node.id()) { "*" } else { "" };
        format!("{star}{} {vote} {}", state.term, node.commit_index())
    });
    states.collect::<Vec<_>>().join(" / ")
}

#[test]
fn every_form_gives_the_same_state() {
    let forms = [
        "S1: [1,1,2] currentTerm=3 votedFor=S2 commitIndex=2\nS2: [1,1,2] currentTerm=3\nS3: [1,1] currentTerm=2 votedFor=null",
        "S1: 1 1 2 (term 3, voted for S2, commit index 2) / S2: 1 1 2 (TERM: 3) / S3: 1 1 (term=2)",
        "S1: 1 1 2, current_term: 3, voted_for: s2, commit_index: 2; S2: 1 1 2, term 3; S3: 1 1, term 2",
        "1 1 2 term 3 votedfor 2 COMMITINDEX 2 | 1 1 2 term 3 | 1 1 term 2 votedFor -",
        "112 term=3 votedFor=s2 commitIndex=2/112 term=3/11 term=2",
        "S1: 1 1 2; currentTerm = 3; votedFor = S2; commitIndex = 2.\nS2: 1 1 2\nS3: 1 1; term = 2; votedFor = nil",
        "S1: currentTerm=3, votedFor=S2, commitIndex=2, log=[1,1,2]\nS2: term=3, log=[1,1,2]\nS3: term=2, votedFor=None, log=[1,1]",
        "term=3, votedFor=2, commitIndex=2, log=[1,1,2]\nterm=3, log=[1,1,2]\nterm=2, log=[1,1]",
        "S1 (term 3, votedFor S2, commitIndex 2): 1 1 2\nS2 (term 3): 1 1 2\nS3 (follower, term 2): 1 1",
        "(a) 1 1 2 (term=3, votedFor=(b), commitIndex=2)\n(b) 1 1 2 (term=3)\n(c) 1 1 (term=2)",
        "a) 1 1 2 term=3 votedFor=b) commitIndex=2\nb) 1 1 2 (votedFor=b)\nc) 1 1 term=2",
        "S0: 1 1 2 term=3 votedFor=s1 commitIndex=2\nS1: 1 1 2 votedFor=self\nS2: 1 1 term=2 votedFor=-1",
        "Server 1: 1 1 2 votedFor Server 2 commitIndex 2\nServer 2: 1 1 2 term 3\nServer 3: 1 1 term 2",
        "Server 1: term 3, voted for 2, commit index 2, log: 1 1 2\nServer 2: term 3, log: 1 1 2\nServer 3: term 2, log: 1 1",
        "Ann: 1 1 2 {term: 3, votedFor: Bob, commitIndex: 2}\nBob: 1 1 2\nCy: 1 1 [term=2]",
        "| S1 | 1 | 1 | 2 | term=3 | votedFor=S2 | commitIndex=2 |\n| S2 | 1 | 1 | 2 |\n| S3 | 1 | 1 | | term=2 |",
        "S1:\n  term: 3\n  votedFor: S2\n  log: [1, 1, 2]\n  commitIndex: 2\nS2:\n  log: [1, 1, 2]\nS3:\n  log: [1, 1]\n  term: 2",
        "    1 2 3\nS1: 1 1 2  <- term 3, votedFor S2, commitIndex 2\nS2: 1 1 2\nS3: 1 1    // currentTerm 2",
        "    0 1 2\nS1: 1 1 2 term=3 votedFor=S2 commitIndex=1\nS2: 1 1 2\nS3 term 2: 1 1",
        "S1: (1,1) (1,2) (2,3) term=3 votedFor=S2 commitIndex=2\nS2: (1,1) (1,2) (2,3)\nS3: (1,1) (1,2) (term 2)",
        "S1: 1 1 2 term=3 lastApplied=1 nextIndex[]=[4, 4] votedFor=S2 matchIndex: [0, 2], commitIndex=2 / S2: 1 1 2 / S3: 1 1 term=2",
    ];
    let mut wrong = Vec::new();
    for text in forms {
        let found = match granary::exam::Logs::parse(text) {
            Ok(logs) => format!("{logs}: {}", start_of(text)),
            Err(error) => error.to_string(),
        };
        if found != "1 1 2 / 1 1 2 / 1 1: 3 s2 2 / 3 s2 0 / 2 - 0" {
            wrong.push((text, found));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_table_with_columns_for_variables_is_refused_instead_of_misread() {
    for header in [
        "Server Term Log",
        "Server  Log  Term",
        "| Node | currentTerm | log |",
        "| | 1 | 2 | 3 | commit_index |",
        "server,log,votedFor",
    ] {
        let text = format!("Question 4\n{header}\nS1 3 1 1 3\nS2 3 1 1");
        let error = granary::exam::Logs::parse(&text).expect_err(header).to_string();
        assert!(
            error.starts_with(&format!(
                "line 2: cannot read `{header}`: variables cannot have columns"
            )),
            "{header}: {error}"
        );
    }
    assert_eq!(analyse("Server  Log term\nS1 1 1 3\nS2 1 1").logs().to_string(), "1 1 3 / 1 1");
}

#[test]
fn the_verdict_on_the_logs_is_separate_from_that_on_the_state() {
    let answers =
        analyse("S1: [1,1,2]  commitIndex=3\nS2: [1,1,2]  commitIndex=2\nS3: [1,1] term=7");
    assert_eq!(answers.rows(), analyse("S1: 1 1 2 / S2: 1 1 2 / S3: 1 1").rows());
    assert!(answers.rows_in_state()[0].text.starts_with("This state can occur."));
}

#[test]
fn the_terms_and_commands_of_entries_are_not_state() {
    let cases = [
        ("1:x=3, 2:commit=1", "1:x=3 2:commit=1"),
        ("1:term=3 / 1", "1:term=3 / 1"),
        ("S1: (term 1) (term 2)\nS2: (term 1)", "1 2 / 1"),
        ("| S1 | Term 1 | Term 2 |\n| S2 | Term 1 | |", "1 2 / 1"),
        ("A: (term=2, cmd=put)", "2:cmd=put"),
        ("Index: 1 2\nTerm: 4 4", "4 4"),
        ("S1: (term 1) (term 1) (term 2)", "1 1 2"),
        ("S1: 1 2 (lost its term 2 entries) / S2: 1 (crashed in term 3)", "1 2 / 1"),
    ];
    for (text, expected) in cases {
        let answers = analyse(text);
        assert_eq!(answers.logs().to_string(), expected, "{text}");
        assert!(!answers.notes().concat().contains("state"), "{text}");
    }
}

#[test]
fn a_sentence_about_a_variable_is_not_state() {
    for remark in [
        "(has not voted for S2)",
        "(voted for S2 in term 1)",
        "# commitIndex 2 is wrong",
        "(was leader term 7)",
        "leaderCommit=3 prevLogIndex=2",
    ] {
        let text = format!("S1: 1 1 2 {remark}\nS2: 1 1 2\nS3: 1 1");
        assert_eq!(start_of(&text), "2 - 0 / 2 - 0 / 2 - 0", "{text}");
        assert_eq!(analyse(&text).logs().to_string(), "1 1 2 / 1 1 2 / 1 1", "{text}");
    }
}

#[test]
fn votes_without_terms_get_terms_that_fit() {
    let cases = [
        ("1 1 votedFor=S1 / 1 1 votedFor=S2 / 1 1 votedFor=S3", "2 s1 0 / 2 s2 0 / 2 s3 0"),
        ("1 term=1 votedFor=S1 / 1 term=2 votedFor=S2 / 1 votedFor=S1", "1 s1 0 / 2 s2 0 / 1 s1 0"),
    ];
    for (text, start) in cases {
        assert_eq!(start_of(text), start, "{text}");
        assert_eq!(analyse(text).rows_in_state()[0].verdict, Verdict::Yes, "{text}");
    }
}

#[test]
fn a_text_that_could_be_misread_is_refused() {
    for text in [
        "term 2\nS1: 1 1 2\nterm 3\nS2: 1 1\nterm 4\nS3: 1",
        "S1: nextIndex=3 1 1 2 / S2: 1",
        "1 2 / B: 1 / C: 1",
        "S1 S2 S3\n1 1 1",
        "S1 A 1 1\nS2 B 1",
        "S1: 1 1 (2, crashed)",
    ] {
        let result = granary::exam::Logs::parse(text);
        assert!(result.is_err(), "{text}: {result:?}");
    }
}

#[test]
fn a_value_that_cannot_be_used_gets_a_note_that_names_it() {
    let cases = [
        ("A: 1 commitIndex=4 / B: 1", "1 - 0 / 1 - 0", "A's `commitIndex=4` was ignored"),
        ("A: 1 3 term=2 / B: 1 3", "3 - 0 / 3 - 0", "A's `term=2` was ignored"),
        ("A: 1 votedFor=Z / B: 1", "1 - 0 / 1 - 0", "`votedFor=Z` was ignored"),
        ("A: - term=0 votedFor=B / B: -", "0 - 0 / 0 - 0", "`votedFor=B` was ignored"),
        ("1 1 commitIndex=2 / 1 / 1", "1 - 0 / 1 - 0 / 1 - 0", "no majority has its #2"),
        ("1 2 commitIndex=2 / 1 2 / 1 3", "4 - 0 / 4 - 0 / 4 - 0", "can still be lost"),
        (
            "1 3 / 1 term=1 / 1 term=1",
            "3 s1 0 / 3 s1 0 / 1 - 0",
            "s2's `currentTerm=1` was ignored",
        ),
        (
            "1 lastApplied=1 / 1 nextIndex=[2,2]",
            "1 - 0 / 1 - 0",
            "`lastApplied=1`, `nextIndex=[2,2]`",
        ),
        ("1 1 term=2 / 1 1 term=2 / 2 term=2", "2 - 0 / 2 - 0 / 2 - 0", "This state cannot occur"),
        (
            "A (leader, term 3): 1 3 / B (term 5): 1 / C: 1",
            "*3 s1 0 / 5 s2 0 / 3 s1 0",
            "This state can occur.",
        ),
        (
            "A (leader, term 2): 2 / B (leader, term 3): 2 3 / C: 2",
            "2 s1 0 / *3 s2 0 / 3 s2 0",
            "with A as a stale leader of term 2",
        ),
        ("A: 1 leader term=2 / B: 1 2 / C: 1 2", "2 - 0 / 2 - 0 / 2 - 0", "A starts as a follower"),
        ("leader: 2 votedFor=s2 / 2", "*2 s1 0 / 2 s1 0", "a leader has voted for itself"),
        ("leader: 2 / - votedFor=null / - term=1", "*2 s1 0 / 2 s1 0 / 1 - 0", "needs its vote"),
    ];
    for (text, start, note) in cases {
        assert_eq!(start_of(text), start, "{text}");
        let answers = analyse(text);
        let notes = [answers.notes(), vec![answers.rows_in_state().swap_remove(0).text]].concat();
        assert!(notes.concat().contains(note), "{text}: {notes:?}");
    }
}

/// Its follower has committed nothing, so the leader lacks no committed entry, whatever the follower's log begins with.
#[test]
fn a_stale_leader_needs_no_entry_of_a_follower_that_has_committed_none() {
    let text = "2 term=2 leader / 1 term=1 / 3 term=3 leader / - term=3 / 3 term=3 commit=1";
    let run = run_text(&analyse(text).start_play());
    let leaders =
        run.view().nodes().filter(|node| node.role() == Some(granary::node::Role::Leader));
    assert_eq!(leaders.map(|node| node.id().0).collect::<Vec<_>>(), [1, 3]);
}

#[test]
fn a_named_leader_starts_in_its_term() {
    let cases = [
        ("leader for term 8: 1 4 / 1 4 4 / 1", "*8 s1 0 / 8 - 0 / 8 s1 0"),
        ("A: 1 / B (leader): 1 2 currentTerm=6 / C: 1 term=1", "6 s2 0 / *6 s2 0 / 1 - 0"),
        ("A (leader): 1 2 / B: 1 2 term=5 votedFor=A", "*5 s1 0 / 5 s1 0"),
        ("leader: 1 2 / 1 2 commitIndex=2 / 1 term=3", "*2 s1 2 / 2 s1 2 / 3 s3 0"),
        ("A (leader, term 2): 1 2 / B: 1 3 / C: 1 3", "*2 s1 0 / 3 s2 0 / 3 s2 0"),
        ("leader: 1 1", "*1 s1 2"),
        ("leader for term 6: 2 / 2 4 / 2 4", "6 - 0 / 6 - 0 / 6 - 0"),
        ("leader for term 4: 2 / 2 4 / 2 4", "4 - 0 / 4 - 0 / 4 - 0"),
    ];
    for (text, start) in cases {
        assert_eq!(start_of(text), start, "{text}");
    }
}

#[test]
fn a_named_leader_gets_the_rejections_that_the_answers_predict() {
    let mut leaders = 0;
    for seed in 0..short_or_long(150, 2000) {
        let logs = random_logs(&mut SeededRng::new(seed, Purpose::Network, 0, 0));
        let answers = analyse(&format!("leader: {}", super::text_of(&logs)));
        let repair = answers.repair(NodeId(1));
        if repair.objection.is_some() {
            continue;
        }
        let mut play = format!("{}tick 100; expect leader s1\n", answers.start_play());
        writeln!(play, "expect all term={}", repair.term).expect("it is a string");
        for follower in &repair.followers {
            writeln!(play, "expect rejected s1->{} = {}", follower.server, follower.rejected.len())
                .expect("it is a string");
        }
        run_text(&play);
        leaders += 1;
    }
    assert!(leaders > 30, "{leaders}");
}

#[test]
fn any_values_give_a_valid_start_and_no_alarm_without_a_warning() {
    let mut runs = 0;
    for seed in 0..short_or_long(600, 20_000) {
        let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let logs = random_logs(&mut rng);
        let mut text = String::new();
        for (number, log) in (1..).zip(&logs) {
            let role = if number == 1 && seed % 2 == 0 { " (leader)" } else { "" };
            write!(text, "\nS{number}{role}: {log:?}").expect("it is a string");
            for (name, highest) in
                [("term", 5), ("votedFor", logs.len() as u64), ("commitIndex", 3)]
            {
                if rng.range(0..=2) == 0 {
                    write!(text, " {name}={}", rng.range(0..=highest)).expect("it is a string");
                }
            }
        }
        let answers = analyse(&text);
        let play = answers.start_play();
        parse_play(&play).unwrap_or_else(|error| panic!("{error}{text}\n{play}"));
        let last = logs.len();
        let play =
            format!("{play}isolate s1; repeat 4: tick 25; submit s{last} x=$i\nheal; tick 60");
        if answers.rows_in_state()[0].verdict == Verdict::Yes {
            run_text(&play);
            runs += 1;
        } else {
            let (run, _) =
                run_play(&parse_play(&play).expect("it is a play"), BUDGET, &mut NoObserver);
            let blames_start = |it: &Violation| it.sentence().contains("the starting state");
            assert!(run.checker().violations().iter().all(blames_start), "{text}\n{play}");
        }
    }
    assert!(runs > 100, "{runs}");
}

#[test]
fn the_answers_respect_crashes_cuts_terms_and_leaders() {
    let crashes = "a (crashed): 1 1 / b: 1 1 / c: 1 / d: 1 / e (crashed): 1";
    let terms = "S1 (term 3): 1 1 3 / S2 (term 5): 1 1 / S3 (term 5): 1 1";
    for (text, expected) in [
        (crashes, "a no   it is down"),
        (crashes, "b yes  votes from b c d"),
        (crashes, "c no   it can win once it reaches e"),
        ("1 2 / 1 / 1 / split 1|23", "s1 no   it can win once it reaches s2 or s3"),
        (terms, "S1 yes  it loses term 4, then wins term 6"),
        ("1 / 2 / 2 / 3 / -", "#1 (term 1) will be lost"),
        (
            "1 2 term=4 / 1 2 term=4 / 1 leader term=3 vote=s3",
            "can be lost: s3 can win without it, once s3, which still leads, has appended",
        ),
    ] {
        let rows: Vec<_> = analyse(text)
            .rows_in_state()
            .iter()
            .map(|it| format!("{} {}", it.label, it.text))
            .collect();
        assert!(rows.concat().contains(expected), "{text}: {rows:#?}");
    }
    assert_eq!(analyse(terms).repair(NodeId(1)).term.0, 6);
    let notes = analyse("Leader: term=3, log=[1,3]\nFollower: term=1, log=[1,1]").notes().concat();
    assert!(notes.contains("ignored in a cluster of only 2"), "{notes}");
}

#[test]
fn two_leaders_without_terms_are_read_as_leaders_of_different_terms() {
    let verdict = |text| analyse(text).rows_in_state()[0].verdict;
    assert_eq!(verdict("[1] leader / [1] leader / [1]"), Verdict::Yes);
    // Of two servers, the stale leader would have had to vote for its successor.
    assert_eq!(verdict("[1] leader / [1] leader"), Verdict::No);
}
