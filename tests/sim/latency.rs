//! `latency` in the simulated network: which messages it slows, for how long, and what it leaves alone.

use granary::cluster::action::{Links, NetworkAction};
use granary::cluster::{Action, Cluster, EventBuffer, Fact};
use granary::ids::NodeId;
use granary::node::Clocks;
use granary::play::{Instruction, parse_play};

fn run(text: &str) -> (Cluster, EventBuffer) {
    let play = parse_play(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    let (mut cluster, mut buffer) = (Cluster::new(play.setup), EventBuffer::default());
    for statement in play.statements {
        let Instruction::Act { action, .. } = statement.what else { panic!("{text}") };
        cluster.act(&action, &mut buffer).unwrap_or_else(|error| panic!("{text}: {error}"));
    }
    (cluster, buffer)
}

/// The sender, the receiver and the travel time of each message in flight.
fn flights(text: &str) -> Vec<(u64, u64, u64)> {
    let (cluster, _) = run(text);
    let flights = cluster.view().messages_in_flight();
    flights.map(|it| (it.envelope.from.0, it.envelope.to.0, it.due.0 - it.sent.0)).collect()
}

/// The travel times of a server's vote requests, in the order of their receivers.
fn times_from(server: u64, line: &str) -> Vec<u64> {
    let flights = flights(&format!("cluster 4; {line}; elect s{server}"));
    flights.into_iter().map(|(.., ticks)| ticks).collect()
}

#[test]
fn each_form_slows_its_links_and_no_others() {
    for (line, from_s1, from_s3) in [
        ("latency s3 5", [1, 6, 1], [6, 6, 6]),
        ("latency s1->s3 4", [1, 5, 1], [1, 1, 1]),
        ("latency *->s2 4", [5, 1, 1], [1, 5, 1]),
        ("latency s1 s2 | s3 s4 3", [1, 4, 4], [4, 4, 1]),
        ("latency 12|34 12", [1, 13, 13], [13, 13, 1]),
        ("latency s1 | s2 | s3 2", [3, 3, 1], [3, 3, 1]),
        ("set delay 2; latency s3 5", [2, 7, 2], [7, 7, 7]),
        ("latency s3 5; latency s1 2", [3, 3, 3], [3, 6, 6]),
        ("latency s3 5; latency s3->s2 0", [1, 6, 1], [6, 1, 6]),
        ("latency s3 5; isolate s3; heal", [1, 6, 1], [6, 6, 6]),
        ("latency s3 5; crash s3; restart s3", [1, 6, 1], [6, 6, 6]),
        ("latency s3 5; latency s1 2; latency off", [1, 1, 1], [1, 1, 1]),
    ] {
        assert_eq!([1, 3].map(|server| times_from(server, line)), [from_s1, from_s3], "{line}");
    }
}

#[test]
fn messages_in_flight_keep_their_time() {
    assert_eq!(flights("cluster 2; elect s1; latency s2 9"), [(1, 2, 1)]);
    assert_eq!(flights("cluster 2; latency s2 9; elect s1; latency off"), [(1, 2, 10)]);
}

#[test]
fn a_random_copy_is_as_slow_as_its_original() {
    assert_eq!(flights("cluster 2; set duplicate 100; latency s2 9; elect s1"), [(1, 2, 10); 2]);
}

#[test]
fn a_server_that_joins_later_has_no_latency() {
    let (cluster, _) = run("cluster 3; latency *->* 2; latency s1 5; elect s1; settle; add s4");
    let latency = |from, to| cluster.view().network().latency(NodeId(from), NodeId(to));
    assert_eq!([latency(1, 2), latency(2, 3), latency(1, 4), latency(4, 2)], [5, 2, 0, 0]);
}

#[test]
fn settle_takes_no_time() {
    let (cluster, _) = run("cluster 3; latency s1 50; elect s1; settle");
    assert_eq!((cluster.view().leader(), cluster.view().now().0), (Some(NodeId(1)), 0));
}

#[test]
fn latency_shifts_no_random_draw() {
    let times = |line| times_from(1, &format!("set delay 1..90; {line}"));
    let [first, second, third] = times("latency off")[..] else { panic!("three requests") };
    assert_eq!(times("latency s3 7"), [first, second + 7, third]);
}

#[test]
fn a_run_goes_on_as_before_once_an_unused_latency_has_ended() {
    let facts = |line: &str| -> Vec<_> {
        let (_, buffer) = run(&format!("cluster 5; {line}tick 40; set loss 20; tick 40"));
        let events = buffer.events.into_iter().map(|event| (event.tick, event.fact));
        events.filter(|(_, fact)| !matches!(fact, Fact::LatencySet { .. })).collect()
    };
    assert_eq!(facts("latency s2 6; latency s2 0; "), facts(""));
}

#[test]
fn the_state_hash_tells_latencies_apart() {
    let hash = |line| run(&format!("cluster 3; {line}")).0.state_hash(Clocks::Run);
    let lines = ["latency off", "latency s1 2", "latency s1 3", "latency s2 2", "latency s1->* 2"];
    let hashes: std::collections::BTreeSet<_> = lines.into_iter().map(hash).collect();
    assert_eq!(hashes.len(), lines.len());
    assert_eq!(hash("latency s1 2"), hash("latency s1 | s2 s3 2"));
    assert_eq!(hash("latency s1 2; latency s1 0"), hash("heal"));
}

#[test]
fn the_library_refuses_an_unknown_server_and_too_many_ticks() {
    let (mut cluster, mut buffer) = run("cluster 3");
    for (server, ticks, message) in
        [(4, 1, "there is no s4"), (1, 201, "the latency must be 0 to 200, not 201")]
    {
        let action = Action::Network(NetworkAction::Latency(Links::Of(NodeId(server)), ticks));
        let error = cluster.act(&action, &mut buffer).expect_err("it is refused");
        assert_eq!(error.to_string(), message);
    }
    assert!(buffer.events.is_empty());
}
