//! Questions at key moments of the shipped plays. The expected answers were derived from the Raft paper.

use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use crate::support::play_files::{package_root, read_play};
use granary::cluster::event::RequestId;
use granary::explain::why::WhyQuestion::{
    NotAnswered, NotCommitted, NotLeader, Nothing, Refused, UnderWay, Waits,
};
use granary::explain::why::{Answer, WhyQuestion};
use granary::ids::{Index, NodeId};
use granary::play::parse_play;
use granary::play::print::statement_text;
use granary::session::OpenPlay;
use granary::session::{Simulation, StatementOutcome, shipped_play};

/// Runs a shipped play, or a file of the package, up to and including the `nth` statement (from 1) that starts with `statement`.
pub fn run_play_until(name: &str, statement: &str, nth: usize) -> Simulation {
    let play = match shipped_play(name) {
        Some(shipped) => parse_play(shipped.text).expect("the play can be read"),
        None => read_play(&package_root().join(name)),
    };
    let mut simulation = Simulation::open(OpenPlay::new(name.to_owned(), play));
    let mut left = nth;
    let mut guard = LoopGuard::new("the statement");
    while left > 0 {
        guard.count();
        let next = simulation.narrator().next_statement().expect("the play has such a statement");
        left -= usize::from(statement_text(next).starts_with(statement));
        simulation.queue_next_statement();
        let said = simulation.run_until_idle();
        assert!(!matches!(said, Some(StatementOutcome::Failed { .. })), "{said:?}");
    }
    simulation
}

struct Case {
    play: &'static str,
    statement: &'static str,
    nth: usize,
    question: WhyQuestion,
    /// Phrases that the answer must contain, each within one line.
    says: &'static [&'static str],
}

const S1: NodeId = NodeId(1);
const S2: NodeId = NodeId(2);
const S3: NodeId = NodeId(3);
const S4: NodeId = NodeId(4);
const S5: NodeId = NodeId(5);

const TABLE: &[Case] = &[
    Case {
        play: "figure-8",
        statement: "expect event commit-held",
        nth: 1,
        question: NotCommitted(Index(2), None),
        says: &[
            "#2 is on 3 of 5 disks (s1 s2 s3), a majority, but it is from term 2, and s1 leads term 4",
            "(§5.4.2",
            "missing: an entry from term 4 after it, on 3 disks",
            "next: submit set KEY VALUE",
        ],
    },
    Case {
        play: "figure-8",
        statement: "expect s2 log=[1 2]",
        nth: 1,
        question: NotCommitted(Index(2), None),
        says: &[
            "is on 2 of 5 disks (s1 s2), and s1 needs 3",
            "missing: 1 more copy",
            "s1 has sent s3 #2 onwards without a reply",
        ],
    },
    Case {
        play: "figure-8",
        statement: "expect s5 term=3",
        nth: 1,
        question: Refused(S2),
        says: &[
            "s2 refuses to vote for s5: s5's log is behind: last term 1 < 2",
            "§5.4.1",
            "s5 now leads term 3",
        ],
    },
    Case {
        play: "figure-8",
        statement: "expect s1 role=candidate term=3",
        nth: 1,
        question: NotLeader(S1),
        says: &[
            "s1 is a candidate in term 3: it has 2 of 5 votes (s1 s2), and needs 3",
            "missing: 1 more vote",
            "s3 s4 refused: they have already voted for s5 in term 3",
            "s5 is down",
        ],
    },
    Case {
        play: "figure-8-saved",
        statement: "expect s5 role=candidate term=5",
        nth: 1,
        question: NotLeader(S5),
        says: &[
            "it has 2 of 5 votes (s4 s5), and needs 3",
            "s2 s3 refused: s5's log is behind: last term 3 < 4",
            "s1 is down",
        ],
    },
    Case {
        play: "crash-and-recover",
        statement: "expect s3 role=down",
        nth: 1,
        question: Waits(S3),
        says: &["s3 is down", "next: restart s3"],
    },
    Case {
        play: "tests/plays/pipelined/crash-and-recover.play",
        statement: "expect event append-refused",
        nth: 1,
        question: Refused(S3),
        says: &["s3 rejects", "ends at #3", "next: tick: s3 appends #4 from s1 in 2 ticks"],
    },
    Case {
        play: "first-election",
        statement: "expect s3 timer=1",
        nth: 1,
        question: NotLeader(S3),
        says: &["runs out in 1 tick, unless it hears from a leader", "next: elect s3"],
    },
    Case {
        play: "first-election",
        statement: "expect inflight",
        nth: 1,
        question: NotLeader(S3),
        says: &[
            "it has 1 of 5 votes (s3), and needs 3",
            "missing: 2 more votes",
            "(vote reply) from s1 to s3 arrives in 1 tick",
        ],
    },
    Case {
        play: "first-election",
        statement: "expect all term=1",
        nth: 1,
        question: NotLeader(S3),
        says: &["s3 leads term 1: it won with 3 of 5 votes (s1 s2 s3), and needed 3"],
    },
    Case {
        play: "first-election",
        statement: "expect all log=[1n]",
        nth: 1,
        question: Nothing,
        says: &["s3 leads term 1, and has committed its whole log, up to #1"],
    },
    Case {
        play: "figure-7",
        statement: "expect s7 vote=s1",
        nth: 1,
        question: Refused(S4),
        says: &["s4 refuses to vote for s1", "#10 < #11, both end in term 6"],
    },
    Case {
        play: "late-append",
        statement: "expect inflight s1->s2 append = 2",
        nth: 1,
        question: NotAnswered(RequestId(1)),
        says: &[
            "r1 is waiting at s1 until #2 is committed and applied",
            "#2 is on 1 of 3 disks (s1), and s1 needs 2",
            "s3 is out of reach",
        ],
    },
];

#[test]
fn answers_at_key_moments_agree_with_the_paper() {
    let mut wrong = Vec::new();
    for asked in TABLE {
        let simulation = run_play_until(asked.play, asked.statement, asked.nth);
        let lines = simulation.why(asked.question).lines();
        for says in asked.says {
            if !lines.iter().any(|line| line.contains(says)) {
                let answer = lines.join("\n  ");
                let place = format!("{} at {:?}", asked.play, asked.statement);
                wrong.push(format!("{place}: no line says {says:?}\n  {answer}"));
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Every kind of question, about servers and indexes that exist and some that do not.
fn questions() -> Vec<WhyQuestion> {
    let nodes = [S1, S3, S5, NodeId(9)].into_iter();
    let of_nodes = nodes.flat_map(|node| [NotLeader(node), Refused(node), Waits(node)]);
    let indexes = (1..5).map(Index);
    let of_entries =
        indexes.flat_map(|index| [NotCommitted(index, None), NotCommitted(index, Some(S2))]);
    let messages = (0..12).map(|number| UnderWay(granary::transport::MessageNumber(number)));
    of_nodes.chain(of_entries).chain(messages).chain([Nothing, NotAnswered(RequestId(1))]).collect()
}

#[test]
fn every_question_has_an_answer_at_every_moment_of_every_play() {
    for shipped in granary::session::SHIPPED.iter().step_by(short_or_long(5, 1)) {
        let mut simulation = run_play_until(shipped.name, "", 1);
        let mut guard = LoopGuard::new("the end of the play");
        loop {
            guard.count();
            for question in questions() {
                assert_complete(&simulation.why(question), shipped.name);
            }
            if !simulation.queue_next_statement() {
                break;
            }
            simulation.run_until_idle();
        }
    }
}

/// Asserts that an answer has a reason, and that every suggestion parses as a statement.
fn assert_complete(answer: &Answer, play: &str) {
    assert!(answer.question.ends_with('?'), "{play}: {answer:?}");
    assert!(!answer.reasons.is_empty(), "{play}: {answer:?}");
    for next in &answer.next {
        let line = next.statement.replace("KEY", "k").replace("VALUE", "v");
        let read = granary::play::parse_line(
            &line,
            &granary::cluster::Setup { nodes: 9, ..granary::cluster::Setup::default() },
            &granary::play::names::NamesInUse::default(),
        );
        assert!(read.is_ok(), "{play}: {line}: {read:?}");
    }
}

#[test]
fn what_if_is_one_possible_future_and_changes_nothing() {
    let simulation = super::after(&[
        "elect s1",
        "settle",
        "partition s1 s2 | s3 s4 s5",
        "submit s1 set x 1",
        "tick 60",
    ]);
    let (hash, events) = (simulation.view().trace_hash(), simulation.feed().len());
    let lines = simulation.what_if_line("heal").expect("a statement")[0].lines();
    let text = lines.join("\n");
    assert!(text.contains("what if: heal?"), "{text}");
    assert!(text.contains("one possible future"), "{text}");
    assert!(text.contains("50 ticks"), "{text}");
    assert!(text.contains("s1 steps down as leader: s3 sent a higher term: 2 > 1"), "{text}");
    assert!(text.contains("afterwards:"), "{text}");
    assert_eq!((simulation.view().trace_hash(), simulation.feed().len()), (hash, events));
}

#[test]
fn what_if_reports_an_impossible_action() {
    let simulation = super::after(&["elect s1"]);
    let answers = simulation.what_if_line("deliver m99").expect("it can be read");
    let text = answers[0].lines().join("\n");
    assert!(text.contains("that is not possible"), "{text}");
    assert!(simulation.what_if_line("heel").is_err(), "it is no statement");
}
