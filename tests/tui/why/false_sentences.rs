//! Regression tests for false sentences. Each case has a play, the phrases that must appear after it, and those that must
//! not.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::explain::explain;
use granary::tui::parsers::why::{self, Why};

struct Case {
    play: &'static str,
    /// Where to look: a typed question, `events`, `frame [INDEX]`, or `server N` for that server's sheet.
    place: &'static str,
    says: &'static [&'static str],
    never: &'static [&'static str],
}

const fn case(
    play: &'static str,
    place: &'static str,
    says: &'static [&'static str],
    never: &'static [&'static str],
) -> Case {
    Case { play, place, says, never }
}

const REPLACED: &str = "cluster 3; set election off; set noop off; elect s1; settle; submit s1 set x 1; elect s2; deliver s2->s1 vote; deliver s2->s3 vote; deliver s3->s2 vote-reply";
const LED: &str = "cluster 3; set election off; elect s1; settle; ";

const TABLE: &[Case] = &[
    case(
        "cluster 3; elect s3; settle; members s1 s2 s3 s4 s5; partition s3 s4 s5 | s1 s2; tick 40",
        "why wait s5",
        &["s5 is not a member in"],
        &["no longer"],
    ),
    case(
        "cluster 3; elect s1; settle; remove s3; tick 25",
        "why wait s3",
        &["waiting for?\ns3 is no longer a member in"],
        &[],
    ),
    case(
        "cluster 3; set checkquorum on; break quorum-keeps-leading; elect s1; settle; crash s2 s3; tick 20",
        "server 1",
        &[],
        &["in 0 ticks", "if no more replies"],
    ),
    // A count belongs to one server at one moment.
    case(
        "cluster 1; elect s1; settle; add s2; settle",
        "why leader s1",
        &["it won with 1 of 1 votes (s1), and needed 1"],
        &["of 2"],
    ),
    case(
        "cluster 3; elect s1; settle; learner s4; settle; crash s2 s3",
        "why nothing",
        &["s1 reaches 1 of 3 voters (s1), and needs 2"],
        &["2 of 3"],
    ),
    case(
        "cluster 3; elect s1; settle; learner s4; settle; crash s2 s3",
        "frame",
        &["NO QUORUM"],
        &["of 4"],
    ),
    case(
        "cluster 3; elect s1; settle; remove s3; settle; submit x=1",
        "why commit 3",
        &["#3 is on 1 of 2 voters' disks (s1)"],
        &["s3"],
    ),
    case(
        "cluster 3; elect s1; settle; learner s4; settle; break only-voters-count; isolate s2 s3; submit x=1",
        "frame",
        &["s1 acts as leader."],
        &["NO QUORUM", "reaches"],
    ),
    case(
        "cluster 3; set checkquorum on; elect s1; settle; crash s2; tick 6; settle",
        "why leader s1",
        &[],
        &["steps down"],
    ),
    case(
        "cluster 3; set checkquorum on; elect s1; settle; crash s2 s3; tick 6",
        "why leader s1",
        &["s1 steps down as leader in 4 ticks"],
        &[],
    ),
    case(
        "cluster 3; set checkquorum on; break quorum-keeps-leading; elect s1; settle; crash s2 s3; tick 20",
        "why leader s1",
        &[],
        &["steps down"],
    ),
    case("cluster 3; elect s1; settle; remove s3; settle; crash all", "frame", &["NO QUORUM"], &[]),
    case("tick 19; add s6; tick 9; remove s2", "frame", &["new 0 of 5, needs 3"], &[]),
    case(
        "cluster 3; set noop off; elect s1; settle; submit x=1; settle; add s4; deliver s1->s2; deliver s1->s3; crash s1; restart s1; elect s2; settle",
        "frame",
        &["4 of 4, needs 3", "It is from term 1"],
        &["committed once"],
    ),
    case(
        "cluster 3; elect s1; settle; sync s2 off; remove s3; flush",
        "frame",
        &["new 1 of 2, needs 2"],
        &[],
    ),
    // A server's belief is not stated as a fact.
    case(
        "cluster 3; elect s1; settle; remove s3; settle; crash s2; restart s2; elect s2; deliver s2->s1 vote; deliver s1->s2 vote-reply; learner s2 s4",
        "why r2",
        &["as far as the leader knows, the previous change, #2, is not committed"],
        &[],
    ),
    case(
        "cluster 3; elect s1; settle; remove s3; settle; crash s2; restart s2; elect s2; deliver s2->s1 vote; deliver s1->s2 vote-reply; learner s2 s4",
        "frame",
        &["#2 is committed, but s2 does not"],
        &["committed once"],
    ),
    case(
        "cluster 3; set prevote on; elect s1; settle; isolate s1; tick 100; heal; elect s2; deliver s2->s1 prevote",
        "why refused s1",
        &["it believes that it is the leader"],
        &["hears a majority", "hear s1"],
    ),
    case(
        "cluster 3; elect s1; settle; isolate s3; submit x=1; settle; snapshot s1; heal; lose s1->s3 snapshot; heartbeat s1; flush; heartbeat s1; deliver s1->s3",
        "why m33",
        &["it has sent s3 a snapshot"],
        &["snapshot is still in flight"],
    ),
    // Learners, snapshots and reads.
    case(
        "cluster 3; elect s1; settle; remove s3; settle; snapshot s1; learner s4; tick 3",
        "why leader s4",
        &["s4 is a member, but its own log does not say so yet"],
        &["removed"],
    ),
    case(
        "cluster 3; elect s1; settle; learner s4; settle",
        "why wait s4",
        &["it has no election timer, because it is a learner"],
        &["timers are off"],
    ),
    case(
        "cluster 3; elect s1; settle; read x as r",
        "why wait s1",
        &["r1 is waiting at s1 until a majority confirms in round 1"],
        &["for clients"],
    ),
    case(
        "cluster 1; elect s1; settle; read x as r",
        "why r1",
        &["it needs no other server for a majority"],
        &["nobody"],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; settle; isolate s3; submit x=2; settle; snapshot s1 s2",
        "events",
        &["s1 takes a snapshot up to #3", "no longer needs (§7)"],
        &["diss. 6.3"],
    ),
    case(
        "cluster 5; set election off; elect s1; settle; isolate s5; submit x=1; settle; heal; crash s2; elect s5; flush",
        "why leader s5",
        &["needs 3 (§5.2, §5.3)\ns1 s3 s4 refused: s5's log is shorter"],
        &[],
    ),
    // Entries that a different leader may still replace.
    case(
        REPLACED,
        "why commit 1",
        &["replaced only if s2 appends an entry there and reaches s1"],
        &["will be replaced", "never"],
    ),
    case(REPLACED, "frame 1", &["replaced only if s2 appends"], &["will be replaced"]),
    case(
        "LED submit s1 set x 1; elect s2; deliver s2->s1 vote; deliver s2->s3 vote; deliver s3->s2 vote-reply",
        "frame 2",
        &["replaced if s2 reaches s1"],
        &["will be replaced"],
    ),
    // Entries that are committed although no live server knows it.
    case(
        "tick 20; submit set x 1; tick 2; crash s2",
        "why commit 2",
        &["#2 from term 1 is committed", "no server that is up knows that"],
        &["not committed"],
    ),
    case(
        "tick 20; submit set x 1; tick 2; crash s2",
        "frame 2",
        &["committed, on s1"],
        &["so nothing commits"],
    ),
    case(
        "set noop off; tick 20; submit set x 1; tick 2; isolate s2; crash s2; tick 30",
        "why commit 1",
        &["is committed"],
        &["missing"],
    ),
    case(
        "LED crash all; restart all",
        "frame 1",
        &["committed, on s1 s2 s3"],
        &["nothing committed"],
    ),
    case(
        "LED",
        "why what if crash all",
        &["afterwards: there is no leader, and #1 is committed"],
        &[],
    ),
    // Messages in flight count.
    case(
        "LED submit s1 set x 1; deliver s1->s2 append; crash s2 s3",
        "why nothing",
        &["s1 commits #2 in 1 tick"],
        &["nobody is elected", "nothing commits"],
    ),
    case(
        "LED submit s1 set x 1; deliver s1->s2 append; crash s2 s3",
        "frame 2",
        &["s1 knows of 1 copy and needs 2"],
        &["nothing commits"],
    ),
    case(
        "cluster 3; set election off; elect s1; deliver s1->s2 vote; crash s2 s3",
        "why nothing",
        &["s1 becomes leader of term 1 in 1 tick"],
        &["nobody is elected"],
    ),
    // A leader's knowledge can lag behind the facts.
    case("tick 20; submit set x 1; submit set y 2; tick 3", "events", &[], &["it is only on"]),
    case(
        "cluster 5; set election off; elect s1; settle; sync s1 off; submit s1 set x 1; flush",
        "events",
        &[],
        &["it is only on"],
    ),
    // Conditions for a vote, and consequences of a refusal.
    case(
        "LED isolate s1; elect s2; flush; heal s1->s2; heartbeat s1; flush",
        "why refused s2",
        &["next: heal: s1 steps down as leader"],
        &["and steps down"],
    ),
    case(
        "cluster 5; set election off; set noop off; elect s1; settle; isolate s3; elect s1; elect s2; flush; elect s4; flush; partition s1 s3 | s2 s4 s5",
        "why leader s3",
        &["it could get 1 of 5 votes (s3)"],
        &["s1 s3 can"],
    ),
    case(
        "cluster 3; set election off; elect s2; settle; isolate s2; submit s2 set a 1; submit s2 set b 2; elect s1; deliver s1->s3 vote; deliver s3->s1 vote-reply; partition s1 | s2 s3; elect s3; flush",
        "why refused s2",
        &["s2 would refuse: s3's log is shorter"],
        &[],
    ),
    // Cut links, pauses and dropped messages, each with the right remedy.
    case(
        "cluster 5; set election off; elect s1; settle; cut s2 s3; cut s2 s4; cut s2 s5; cut s3 s4; cut s3 s5; cut s4 s5",
        "frame",
        &["s1 acts as leader, and reaches 5 of 5"],
        &["network split", "cut off"],
    ),
    case(
        "cluster 6; isolate s1 s2 s3 s4 s5 s6; heal s1 s2; heal s1 s3",
        "why nothing",
        &["no server reaches more than 3 of 6"],
        &["each other"],
    ),
    case(
        "LED submit s1 set x 1; pause s1",
        "why commit 2",
        &["s1 is paused", "next: resume s1"],
        &["is cut", "heal"],
    ),
    case("LED pause s1; elect s2; flush", "why leader s1", &["next: resume s1"], &["heal"]),
    case(
        "cluster 3; set election off; isolate s1; elect s1",
        "why leader s1",
        &["next: heal; elect s1"],
        &["lets its requests through"],
    ),
    case(
        "LED lose s1->*; submit s1 set x 1; flush",
        "why commit 2",
        &["are dropped", "next: keep"],
        &["is cut", "heal"],
    ),
    // Votes and messages that were lost, or will be.
    case(
        "cluster 3; set election off; elect s1; deliver s1->s2 vote; drop s2->s1 vote-reply",
        "why leader s1",
        &["s2 voted for s1, but its reply never arrived"],
        &["s2 has not"],
    ),
    case(
        "cluster 3; set election off; elect s1; drop s1->s2 vote; elect s2",
        "why leader s1",
        &[],
        &["from s2 to s1"],
    ),
    case(
        "LED crash s3; submit s1 set x 1",
        "why m18",
        &["lost if s3 is still down"],
        &["arrives in"],
    ),
    // A wiped disk is not described as kept.
    case(
        "cluster 3; tick 20; wipe s3",
        "frame",
        &["s3 loses its disk"],
        &["disk is kept", "disk kept"],
    ),
    // Servers whose clock runs at a different rate.
    case("clock s2 0", "why leader s2", &["its clock is stopped"], &["in 1"]),
    case("clock s2 0", "why nothing", &["s3 starts an election"], &["s2 starts"]),
    case("clock s2 0", "server 2", &["its clock is stopped"], &["timeout in"]),
    case("tick 20; clock s3 5; tick 2", "events", &[], &["it heard no leader for 10 ticks;"]),
    // Waiting clients, and the leader that a server believes in.
    case(
        "LED isolate s1; submit s1 set x 1; elect s2; flush",
        "why nothing",
        &["1 request is waiting"],
        &["no client"],
    ),
    case("LED crash s1; submit s2 set x 1", "frame", &["s2 refuses x=1"], &["s1 leads"]),
    // After a crash.
    case(
        "LED crash all; restart all; elect s2; deliver s2->s1 vote; deliver s1->s2 vote-reply",
        "server 2",
        &["until it counts"],
        &["until a leader"],
    ),
    case(
        "cluster 3; tick 20; crash s3; rot s3 1; restart s3",
        "why nothing",
        &["down: s3"],
        &["restart s3"],
    ),
    case(
        "LED isolate s3; elect s2; flush; heal; heartbeat s2; flush; crash s3; restart s3",
        "events",
        &[],
        &["it has given no vote;", "given no vote "],
    ),
    case("cluster 3; tick 5; tear s2", "events", &[], &["in the middle of a write"]),
    // Past events, and messages that never existed.
    case("cluster 3; set delay 1..4; seed 560; tick 26", "events", &[], &["its log ends before"]),
    case("tick 5", "why m999", &["m999 is not in flight"], &["any more"]),
    // A stale leader decides nothing: only the entry that conflicts with the committed one is marked.
    case(
        "tick 17; isolate s2; submit s2 set y 6; tick 20; crash s1",
        "frame",
        &["1 y=6 !"],
        &["no-op !"],
    ),
    // There is a quorum only where a server could be elected, also by a change that is in flight.
    case(
        "cluster 3; elect s1; settle; crash s2; remove s3; tick 200",
        "frame",
        &["NO QUORUM", "s3 CANDIDATE"],
        &[" out "],
    ),
    case(
        "cluster 3; elect s1; settle; crash s2; remove s3; tick 200",
        "why nothing",
        &["s3 cannot be elected", "s1 reaches 1 of 2 voters (s1), and needs 2"],
        &[],
    ),
    case("cluster 2; elect s1; settle; add s3; crash s1", "frame", &[], &["NO QUORUM"]),
    case("cluster 3; elect s1; settle; remove s3; crash s1; tick 30", "frame", &["NO QUORUM"], &[]),
    // What a leader waits for is its own count, whoever else leads and whatever others know.
    case(
        "cluster 3; elect s1; settle; submit x=1; deliver s1->s2; elect s2; deliver s2->s3; deliver s3->s2",
        "why wait s1",
        &["which is enough, but s1 knows of 1 of 3 so far"],
        &["missing"],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; deliver s1->s2; elect s2; deliver s2->s3; deliver s3->s2",
        "why r1",
        &["which is enough, but s1 knows of 1 of 3 so far"],
        &["#3", "missing"],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; flush; crash s1; elect s2; deliver s2->s3; deliver s3->s2; isolate s3; read s2 x",
        "why r2",
        &["#3 is on 1 of 3 disks (s2)", "missing: 1 more copy of #3"],
        &["is committed, and"],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; flush; crash s1; elect s2; deliver s2->s3; deliver s3->s2; isolate s3; read s2 x",
        "why nothing",
        &["#3 is on 1 of 3 disks (s2)"],
        &["is committed, and"],
    ),
    // The past is told by the rules of its time.
    case(
        "cluster 3; elect s1; settle; break majority; submit x=1",
        "why leader s1",
        &["(s1 s2), and needed 2"],
        &["off", "needed 2 ("],
    ),
    case(
        "cluster 3; break majority; elect s1; settle; mend majority",
        "why leader s1",
        &["and needed 1; majority was off"],
        &["§5.2"],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; settle; wipe all",
        "why r1",
        &["with ok"],
        &["never"],
    ),
    case(
        "cluster 3; set checkquorum on; elect s1; settle; transfer s1 s3; tick 1",
        "why leader s3",
        &["s1 is handing its leadership to s3", "s3 becomes leader"],
        &["a majority:", "would refuse"],
    ),
    case(
        "cluster 3; elect s1; settle; isolate s1; submit s1 x=1 y=2; elect s2; settle; crash s1 s2",
        "why commit 3",
        &["it follows a conflict: a different #2 is committed"],
        &["missing"],
    ),
    case(
        "cluster 3; sync s2 off",
        "why leader s2",
        &["s2's disk does not sync, so it cannot ask for votes"],
        &["could get"],
    ),
    case(
        "cluster 4; elect s1; settle; remove s4; settle; wipe s2; restart s2",
        "why leader s2",
        &["s2 has lost its disk"],
        &["joining"],
    ),
    case(
        "cluster 5; elect s1; settle; crash s3 s4 s5; submit x=1; settle; wipe s2; restart s2",
        "why commit 2",
        &["s1 still counts s2's copy, but s2 has lost its disk"],
        &[],
    ),
    case(
        "cluster 3; elect s1; settle; submit x=1; settle; wipe all",
        "why commit 2",
        &["an entry was committed there, but every copy has been lost"],
        &[],
    ),
    case(
        "cluster 3; elect s1; settle; submit s2 x=1; elect s2; settle",
        "frame",
        &["s2 leads term 2", "refused: s2 was following s1"],
        &["s2 follows s1"],
    ),
    case(
        "cluster 3; elect s1; settle; crash s2; submit s2 x=1; restart s2",
        "frame",
        &["refused: s2 was down"],
        &[],
    ),
    case(
        "cluster 3; submit x=1; elect s1; settle",
        "frame",
        &["refused: there was no leader"],
        &[],
    ),
    case(
        "cluster 3; elect s1; settle; set sync 1; submit x=1",
        "frame",
        &["waits: on no disk yet, needs 2"],
        &["0 copies"],
    ),
    case(
        "cluster 3; elect s1; settle; learner s4",
        "frame",
        &["copies 1 of 3, needs 2", "learners s4"],
        &["before", "voters 1 of 3"],
    ),
    case(
        "cluster 3; elect s1; settle; break config-when-appended; add s4",
        "frame",
        &["is not in force yet"],
        &["already in force"],
    ),
    case(
        "cluster 3; elect s1; settle; transfer s1 s2; elect s3; settle",
        "frame",
        &["unknown: s3 took over instead"],
        &["heard of"],
    ),
    case(
        "cluster 1; elect s1; settle; read x",
        "frame",
        &["as of #1, no other"],
        &["answered round"],
    ),
    case(
        "cluster 3; set prevote on; elect s1",
        "frame",
        &["has 1 pre-vote, needs 2"],
        &["has 1 vote"],
    ),
    case(
        "cluster 3; elect s1; settle; transfer s1 s2; read x",
        "why r2",
        &["takes no requests until that is over"],
        &["catch up"],
    ),
    case("cluster 3; elect s1; settle; tick", "why commit 0", &["there is no #0"], &["snapshot"]),
];

#[test]
fn explanations_give_the_true_phrase_and_omit_the_false_one_in_corner_cases() {
    let mut wrong = Vec::new();
    for case in TABLE {
        let text = text_at_place(case);
        let missing = case.says.iter().filter(|words| !text.contains(**words));
        let missing = missing.map(|words| format!("does not say {words:?}"));
        let false_now = case.never.iter().filter(|words| text.contains(**words));
        let false_now = false_now.map(|words| format!("says {words:?}"));
        for fault in missing.chain(false_now) {
            wrong.push(format!("{}\n{}: {fault}\n{text}\n", case.play, case.place));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Runs the play to its end, and returns the text at the case's place.
fn text_at_place(case: &Case) -> String {
    let play = case.play.replace("LED", LED);
    let mut window = TestWindow::playing(&play.replace(';', "\n")).sized(120, 40);
    let mut guard = LoopGuard::new("the end of the play");
    while window.app.simulation.queue_next_statement() {
        guard.count();
        window.app.simulation.run_until_idle();
    }
    let (place, number) = case.place.split_once(' ').unwrap_or((case.place, ""));
    match place {
        "events" => {
            let feed = window.app.simulation.feed();
            let events = (0..feed.len()).filter_map(|place| feed.get(place));
            events.map(|event| explain(event).to_string()).collect::<Vec<_>>().join("\n")
        }
        "frame" if number.is_empty() => {
            let shown = window.shown();
            let spaced_once =
                shown.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
            format!("{spaced_once}\n{}", window.reading_column())
        }
        "frame" => {
            let facts = window.app.simulation.facts();
            let node = facts.view.nodes().next().expect("there is a server");
            let index = granary::ids::Index(number.parse().expect("an index"));
            let entry = node.log().entry(index).expect("there is such an entry");
            let long = facts.fate(node, entry).long;
            format!("{long}\n{}", window.shown())
        }
        "server" => window.keys(number).keys("Enter").shown(),
        _ => answer(&window, case.place),
    }
}

fn answer(window: &TestWindow, question: &str) -> String {
    let simulation = &window.app.simulation;
    let answers = match why::parse(question.strip_prefix("why ").expect("a question"), None)
        .expect("it can be read")
    {
        Why::Question(question) => vec![simulation.why(question)],
        Why::WhatIf(line) => simulation.what_if_line(&line).expect("it can be read"),
        _ => panic!("no question: {question}"),
    };
    answers.iter().flat_map(granary::explain::why::Answer::lines).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_peek_at_a_follower_does_not_name_the_leader() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle").keys(": peek s3 city").sees("not the leader: peek city");
}
