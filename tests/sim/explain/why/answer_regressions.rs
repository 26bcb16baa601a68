//! Regression tests for false answers. Each case has a play, a question, and phrases that must and must not appear.

use crate::support::loops::LoopGuard;
use granary::cluster::RequestId;
use granary::explain::why::WhyQuestion::{
    self, NotAnswered, NotCommitted, NotLeader, Nothing, Refused, UnderWay, Waits,
};
use granary::ids::{Index, NodeId};
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::{Simulation, StatementOutcome};
use granary::transport::MessageNumber;

struct Case {
    play: &'static str,
    question: WhyQuestion,
    says: &'static [&'static str],
    never: &'static [&'static str],
}

const fn case(
    play: &'static str,
    question: WhyQuestion,
    says: &'static [&'static str],
    never: &'static [&'static str],
) -> Case {
    Case { play, question, says, never }
}

const S1: NodeId = NodeId(1);
const S2: NodeId = NodeId(2);
const S3: NodeId = NodeId(3);

const TABLE: &[Case] = &[
    // Nothing is in flight that could bring an answer.
    case(
        "tick 20; submit leader set x 5; tick 4; partition s1 s2 | s3 s4 s5; submit s2 set x 6; tick 3",
        Nothing,
        &[],
        &["under way", "next: tick: s2 commits"],
    ),
    // A server whose log is behind cannot win, so a different one is suggested.
    case(
        "set election off; elect s1; settle; isolate s3; submit s1 set x 1; settle; heal; crash s1; elect s3; flush",
        NotLeader(S3),
        &["s2 s4 s5 refused", "next: elect s2: s2 becomes leader of term 3"],
        &["next: elect s3"],
    ),
    // A leader without an entry at that index replaces nothing.
    case(
        "seed 1; set noop off; tick 20; isolate leader; submit leader set x 1; tick 25",
        NotCommitted(Index(1), None),
        &["replaced only if"],
        &["it replaces that of"],
    ),
    // A rule that is off is not given as a reason.
    case(
        "set election off; set noop off; break commit-own-term-only; elect s1; settle; submit s1 set x 1; deliver s1->s2 append; elect s2; flush",
        NotCommitted(Index(1), None),
        &[],
        &["an entry from term 2 after it"],
    ),
    case(
        "set election off; elect s1; settle; isolate s3; submit s1 set x 1; settle; heal; break candidate-up-to-date",
        NotLeader(S3),
        &["next: elect s3: s3 becomes leader of term 2"],
        &["would refuse"],
    ),
    case(
        "set election off; elect s1; settle; break vote-cleared-in-new-term",
        NotLeader(S3),
        &[
            "would refuse: they have already voted for s1 in term 2",
            "mend vote-cleared-in-new-term",
        ],
        &[],
    ),
    // Impossible steps are not suggested.
    case(
        "set election off; elect s1; settle; pause s3; submit s1 set x 1",
        UnderWay(MessageNumber(34)),
        &["waits until s3 is resumed", "next: resume s3"],
        &["next: deliver"],
    ),
    case("set election off", Nothing, &["next: elect s1"], &["next: tick"]),
    case(
        "set election off; elect s1; settle; lose s1->*; submit s1 set x 1; tick 3",
        NotCommitted(Index(2), None),
        &["next: keep"],
        &["heal"],
    ),
    // Waiting requests, and the servers that they wait at.
    case(
        "set election off; elect s1; settle; pause s1; submit s1 set x 1",
        Nothing,
        &["paused: s1", "1 request is waiting at s1"],
        &["at other servers"],
    ),
    case(
        "set election off; elect s1; settle; isolate s3; transfer leader s3",
        Nothing,
        &["1 request is waiting at s1"],
        &["no client waits"],
    ),
    case(
        "set election off; elect s1; settle; submit s1 set x 1; deliver s1->s3 append; crash s3; restart s3; transfer s1 s3",
        Waits(S1),
        &["s3, which has its whole log, but s1 does not know that yet"],
        &["lacks"],
    ),
    // A past state is not described as current.
    case(
        "set election off; elect s1; settle; cut s1->s2; submit s1 set x 1; heal",
        UnderWay(MessageNumber(33)),
        &["the link was cut then, and is healed now"],
        &["is cut"],
    ),
    // A stopped disk has no due tick.
    case(
        "set election off; elect s1; settle; sync s1 off; submit s1 set x 1",
        Waits(S1),
        &["its disk does not sync", "next: sync s1 on"],
        &["due at tick"],
    ),
    // Past refusals, and the current state.
    case(
        "set election off; elect s1; settle; submit s1 set x 1; settle; isolate s1; elect s2; flush; elect s3; flush",
        Refused(S2),
        &["no record that s2 refused anything"],
        &[],
    ),
    case(
        "set election off; elect s1; settle; isolate s1 s2; submit s1 set x 1",
        NotAnswered(RequestId(1)),
        &["r1 is waiting at s1 until #2", "next: heal: s1 answers x=1 with ok in"],
        &["next: tick"],
    ),
    case(
        "tick 20; crash s2",
        NotLeader(S2),
        &["s2 is down", "next: restart s2; elect s2"],
        &["starts"],
    ),
];

#[test]
fn answers_give_the_true_phrase_and_omit_the_false_one_in_corner_cases() {
    let mut wrong = Vec::new();
    for case in TABLE {
        let text = at_end(case.play).why(case.question).lines().join("\n");
        let missing = case.says.iter().filter(|words| !text.contains(**words));
        let missing = missing.map(|words| format!("does not say {words:?}"));
        let false_now = case.never.iter().filter(|words| text.contains(**words));
        let false_now = false_now.map(|words| format!("says {words:?}"));
        for fault in missing.chain(false_now) {
            wrong.push(format!("{}\n{fault}\n{text}\n", case.play));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Runs a one-line play to its end.
fn at_end(play: &str) -> Simulation {
    let play = parse_play(&play.replace("; ", "\n")).expect("the play can be read");
    let mut simulation = Simulation::open(OpenPlay::new("case", play));
    let mut guard = LoopGuard::new("the end of the play");
    while simulation.queue_next_statement() {
        guard.count();
        let said = simulation.run_until_idle();
        assert!(!matches!(said, Some(StatementOutcome::Failed { .. })), "{said:?}");
    }
    simulation
}
