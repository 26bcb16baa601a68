//! Causal chains: from an event back to the request or timeout that caused it, and forward to its effects.

use super::{after, run_lines};
use granary::cluster::ClusterEvent;
use granary::cluster::event::{EventId, Fact};
use granary::history::Moment;
use granary::node::Event;
use granary::session::Simulation;

/// The newest event of a kind.
fn newest(simulation: &Simulation, word: &str) -> ClusterEvent {
    let feed = simulation.feed();
    let mut places = (0..feed.len()).rev();
    let found = places.find_map(|place| feed.get(place).filter(|event| event.fact.word() == word));
    found.expect("such an event happened").clone()
}

fn words(chain: &[ClusterEvent]) -> Vec<String> {
    let word = |event: &ClusterEvent| {
        let node = event.node.map_or(String::new(), |node| format!("{node} "));
        format!("{node}{}", event.fact.word())
    };
    chain.iter().map(word).collect()
}

const ELECTED: [&str; 2] = ["elect s1", "settle"];

#[test]
fn a_commit_traces_back_to_an_acknowledgement_an_append_and_a_request() {
    let mut simulation = after(&ELECTED);
    run_lines(&mut simulation, &["submit s1 set x 1", "until s1 commit=2 max 20"]);
    let commit = newest(&simulation, "commit");
    let chain = simulation.causes_of(commit.id);
    let told = words(&chain);
    let follower = told[2].split(' ').next().unwrap_or_default();
    let wanted = [
        "s1 match".to_owned(),
        "s1 delivered".to_owned(),
        format!("{follower} sent"),
        format!("{follower} acknowledged"),
        format!("{follower} taken"),
        format!("{follower} delivered"),
        "s1 sent".to_owned(),
        "s1 appended".to_owned(),
        "s1 asked".to_owned(),
    ];
    assert_eq!(told, wanted);
    assert_ne!(follower, "s1");
}

#[test]
fn effects_are_the_inverse_of_causes() {
    let mut simulation = after(&ELECTED);
    run_lines(&mut simulation, &["submit s1 set x 1", "settle"]);
    let chain = simulation.causes_of(newest(&simulation, "answered").id);
    assert!(chain.len() > 10, "{:?}", words(&chain));
    for pair in chain.windows(2) {
        let effects = simulation.effects_of(pair[1].id);
        assert!(effects.contains(&pair[0]), "{:?} led to {:?}", words(&pair[1..]), words(&effects));
    }
    let asked = chain.last().expect("the chain has an end");
    assert!(matches!(asked.fact, Fact::Asked { .. }));
    assert_eq!(words(&simulation.effects_of(asked.id)), ["s1 appended"]);
}

#[test]
fn an_election_win_traces_back_to_votes_and_a_timeout() {
    let simulation = after(&["timeout s3 4", "tick 12"]);
    let told = words(&simulation.causes_of(newest(&simulation, "leader").id));
    let wanted =
        ["vote-counted", "delivered", "sent", "vote-granted", "delivered", "sent", "campaign"];
    let kinds: Vec<_> = told.iter().filter_map(|word| word.split(' ').next_back()).collect();
    assert_eq!(kinds, wanted);
    assert_eq!(told.last().map(String::as_str), Some("s3 campaign"));
}

#[test]
fn a_leaders_own_copy_traces_back_through_its_slow_disk() {
    let mut simulation = after(&ELECTED);
    run_lines(&mut simulation, &["set sync 3", "submit s1 set x 1", "tick 4"]);
    let own = (1..=simulation.view().last_event().0)
        .rev()
        .filter_map(|id| simulation.event(EventId(id)))
        .find(|event| {
            matches!(event.fact, Fact::Node(Event::MatchAdvanced { peer, .. }) if Some(peer) == event.node)
        })
        .expect("the leader's own disk has the entry");
    let told = words(&simulation.causes_of(own.id));
    assert_eq!(told, ["s1 durable", "s1 written", "s1 appended", "s1 asked"]);
}

#[test]
fn a_chain_stays_the_same_after_a_long_run() {
    let mut simulation = after(&ELECTED);
    run_lines(&mut simulation, &["submit s1 set x 1", "settle"]);
    let commit = newest(&simulation, "commit").id;
    let (early, sent) = (simulation.causes_of(commit), simulation.effects_of(commit));
    run_lines(&mut simulation, &["load 2", "tick 9000"]);
    assert!(simulation.history().keyframes().count() > 4);
    assert_eq!(simulation.causes_of(commit), early);
    assert_eq!(simulation.effects_of(commit), sent);
}

#[test]
fn a_long_held_message_still_traces_back_to_its_sending() {
    let mut simulation = after(&ELECTED);
    run_lines(
        &mut simulation,
        &["hold s1->s3 append", "submit s1 set x 1", "tick 9000", "deliver s1->s3 append"],
    );
    assert!(simulation.history().keyframes().count() > 4);
    let told = words(&simulation.causes_of(newest(&simulation, "taken").id));
    assert_eq!(told[..4], ["s3 delivered", "s1 sent", "s1 appended", "s1 asked"]);
}

#[test]
fn event_ids_resolve_to_the_events_of_the_current_branch() {
    let mut simulation = after(&["elect s1", "tick 5000", "tick 5000", "crash s1", "tick 20"]);
    let first: Vec<_> = (1..40).map(|id| simulation.event(EventId(id))).collect();
    for _ in 0..2 {
        simulation.undo().expect("there is an instruction to take back");
    }
    let last = simulation.view().last_event();
    assert_eq!(simulation.event(EventId(last.0 + 1)), None, "it lies ahead");
    run_lines(&mut simulation, &["crash s2", "tick 20"]);
    assert_eq!(simulation.history().tree().branch_count(), 2);
    let crash = simulation.event(EventId(last.0 + 1)).expect("it happened here");
    assert!(matches!(crash.fact, Fact::Crashed { .. }));
    assert_eq!(crash.node.map(|node| node.0), Some(2));
    let again: Vec<_> = (1..40).map(|id| simulation.event(EventId(id))).collect();
    assert_eq!(again, first);
}

#[test]
fn a_moment_before_a_fork_is_the_same_from_either_branch() {
    let mut simulation = after(&["elect s1", "tick 5000", "tick 5000", "tick 5000"]);
    let history = simulation.history();
    let path = history.tree().path(history.here().branch, 0, u64::MAX);
    let ends: Vec<_> = path.map(|done| Moment { steps: done.end, ..history.here() }).collect();
    let (early, later) = (ends[1], ends[2]);
    simulation.go_to(early).expect("it is on the path");
    let hash = simulation.view().trace_hash();
    simulation.go_to(later).expect("it is on the path");
    run_lines(&mut simulation, &["crash s2"]);
    let branch = simulation.history().here().branch;
    assert_ne!(branch, early.branch);
    simulation.go_to(Moment { branch, ..early }).expect("it is on that path too");
    assert_eq!(simulation.view().trace_hash(), hash);
}
