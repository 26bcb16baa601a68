//! `n` leads to a cluster at rest, and then says what the user can do.

use super::{act_at_random, caption, captions, random_window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::{Action, ClusterView, EventBuffer, NodeView, Setup, Step};
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use granary::transport::MessageKind;
use std::collections::BTreeMap;

const NOTHING_MORE: &str = "othing more happens in the next";
/// Longer than several election timeouts.
const RUN_ON_TICKS: u64 = 150;

const SETTINGS: [&str; 8] = [
    "pipeline off",
    "noop off",
    "backtrack one",
    "delay 1..3",
    "sync 1",
    "prevote on",
    "checkquorum on",
    "snapshot 6",
];
const LATENCIES: [&str; 5] = [
    "latency SERVER 3",
    "latency SERVER 6",
    "latency SERVER 25",
    "latency SERVER->OTHER 12",
    "latency off",
];
const ACTIONS: [&str; 18] = [
    "submit town=Graz",
    "submit SERVER bird=wren",
    "read town",
    "isolate leader",
    "isolate SERVER",
    "cut SERVER->OTHER",
    "heal",
    "heal",
    "crash SERVER",
    "crash leader",
    "restart all",
    "pause SERVER",
    "pause leader",
    "resume all",
    "elect SERVER",
    "hold SERVER->*",
    "release",
    "tick 2",
];

fn is_running(node: NodeView<'_>) -> bool {
    node.is_up() && !node.is_paused()
}

fn is_at_rest(view: ClusterView<'_>) -> bool {
    let network = view.network();
    let is_open = |from: NodeId, to: NodeId| {
        !network.is_cut(from, to)
            && !network.holds().any(|it| it.matches(from, to, MessageKind::Append))
    };
    view.nodes().filter(|it| is_running(*it) && it.role() == Some(Role::Leader)).any(|leader| {
        let (id, term, last) = (leader.id(), leader.hard_state().term, leader.log().last());
        let others = view.nodes().filter(|it| it.id() != id && is_running(*it));
        let reached: Vec<_> =
            others.filter(|it| is_open(id, it.id()) && is_open(it.id(), id)).collect();
        let follows = |it: &NodeView<'_>| {
            (it.role(), it.leader(), it.hard_state().term) == (Some(Role::Follower), Some(id), term)
                && it.log().term_at(last.index) == Some(last.term)
                && it.commit_index() >= leader.commit_index()
        };
        2 * (reached.len() + 1) > view.node_count()
            && (leader.commit_index() == last.index || last.term < term)
            && reached.iter().all(follows)
    })
}

fn would_come_to_rest(view: ClusterView<'_>) -> bool {
    let mut copy = view.fork();
    // Bounded: each tick has finitely many parts.
    while copy.view().now() < view.now().plus(RUN_ON_TICKS) {
        copy.perform(&Step::Part, &mut EventBuffer::default()).expect("time can pass");
        if is_at_rest(copy.view()) {
            return true;
        }
    }
    false
}

fn stays_at_rest(view: ClusterView<'_>) -> bool {
    let mut copy = view.fork();
    (0..4 * RUN_ON_TICKS).all(|_| {
        copy.act(&Action::Tick(1), &mut EventBuffer::default()).expect("time can pass");
        is_at_rest(copy.view())
    })
}

/// Presses `n` until it has nowhere to go. Returns `false` if the milestones go on, as they do while leaders take turns.
fn go_all_the_way(window: &mut TestWindow) -> bool {
    (0..40).any(|_| {
        let before = window.app.simulation.history().here();
        window.keys("n").app.simulation.history().here() == before
    })
}

#[test]
fn when_n_has_nowhere_to_go_running_on_would_not_bring_rest() {
    let mut counts = BTreeMap::<&str, usize>::new();
    for seed in 0..short_or_long(28, 140) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = if seed % 4 == 0 {
            TestWindow::at(Simulation::new(Setup {
                nodes: 3 + seed % 7,
                seed,
                ..Setup::textbook()
            }))
        } else {
            random_window(seed, &SETTINGS, &mut rng)
        };
        let mut actions = Vec::new();
        for _ in 0..14 {
            if go_all_the_way(&mut window) {
                let view = window.view();
                let is_at_rest = is_at_rest(view);
                assert!(is_at_rest || !would_come_to_rest(view), "seed {seed}: {actions:?}");
                let says_nothing_more = window.status_line().contains(NOTHING_MORE);
                assert!(is_at_rest || !says_nothing_more, "seed {seed}: {actions:?}");
                assert!(!says_nothing_more || stays_at_rest(view), "seed {seed}: {actions:?}");
                let is_slow = |it: NodeView<'_>| view.network().latency(NodeId(1), it.id()) > 0;
                let leaders = view.nodes().filter(|it| it.role() == Some(Role::Leader));
                let is_held_back = |it: NodeView<'_>| it.commit_index() < it.log().last_index();
                for (case, applies) in [
                    ("no rest", !is_at_rest),
                    ("nothing more", says_nothing_more),
                    ("latency", says_nothing_more && view.nodes().any(is_slow)),
                    ("two leaders", is_at_rest && leaders.count() > 1),
                    ("a pause", is_at_rest && view.nodes().any(NodeView::is_paused)),
                    ("old entries", says_nothing_more && view.nodes().all(is_held_back)),
                ] {
                    *counts.entry(case).or_default() += usize::from(applies);
                }
            }
            if seed % 3 == 1 && rng.percent(40) {
                actions.push(act_at_random(&mut window, &LATENCIES, &mut rng));
            }
            for _ in 0..rng.range(1..=2) {
                actions.push(act_at_random(&mut window, &ACTIONS, &mut rng));
            }
        }
    }
    assert!(counts.len() == 6 && counts.values().all(|count| *count > 0), "{counts:?}");
}

#[test]
fn n_alone_leads_to_rest_after_each_kind_of_action() {
    for servers in 3..=9 {
        let mut window = TestWindow::of(servers);
        let lines =
            ["", "submit tea=mint", "crash leader", "restart all", "isolate leader", "heal"];
        for line in lines {
            if !line.is_empty() {
                window.line(line);
            }
            let told = captions(&mut window, "n");
            let last = told.last().expect("something happens");
            assert!(last.contains("have committed"), "{servers}, {line}: {told:#?}");
            assert!(is_at_rest(window.view()), "{servers}, {line}");
            let status = window.status_line();
            // The last reply of a repair is no milestone.
            let awaits_reply = ["restart all", "heal"].contains(&line)
                && status.contains("reply is still in flight");
            let is_over = status.contains(NOTHING_MORE) || awaits_reply;
            assert_eq!(is_over, line != "isolate leader", "{servers}, {line}: {status}");
        }
    }
}

#[test]
fn the_caption_says_what_was_achieved() {
    let told = captions(&mut TestWindow::of(5), "n");
    assert!(told[3].starts_with("All five servers have committed s2's no-op"), "{told:#?}");
    let told = captions(&mut after(5, "crash s4; elect s1"), "n");
    assert!(told[2].starts_with("s1, s2, s3 and s5 have committed s1's no-op"), "{told:#?}");
}

#[test]
fn the_caption_says_if_old_entries_are_held_back() {
    let line =
        "set noop off; elect s1; settle; submit tea=mint; deliver s1->s2; crash s1; elect s2";
    let mut window = after(3, line);
    let last = captions(&mut window, "n").pop().expect("s2 wins");
    assert!(last.starts_with("s3 follows s2"), "{last}");
    assert!(
        last.contains("#1") && last.contains("§5.4.2") && !last.contains("have comm"),
        "{last}"
    );
}

#[test]
fn an_action_that_leaves_the_cluster_at_rest_does_not_announce_it_again() {
    let mut window = TestWindow::of(5);
    captions(&mut window, "n");
    assert!(!caption(window.keys("5 x")).contains("have committed"));
    assert!(captions(&mut window, "n").is_empty());
}

#[test]
fn n_promises_rest_only_for_the_ticks_that_it_has_tried() {
    for (line, report) in [
        ("load 3", "no milestone"),
        ("isolate s3", "no milestone"),
        ("hold s1->s3", "no milestone"),
        ("set loss 1", NOTHING_MORE),
        ("heartbeat s1; delay s1->s2 900", NOTHING_MORE),
    ] {
        let mut window = after(3, &format!("elect s1; tick 9; {line}"));
        assert!(go_all_the_way(&mut window), "{line}");
        window.sees(report).sees("in the next 500 ticks").sees("c writes");
    }
    after(3, "elect s1; tick 9").keys("n").sees(NOTHING_MORE).sees("c writes, x crashes a server");
}

#[test]
fn a_follower_with_a_leftover_entry_is_not_said_to_have_caught_up() {
    let line = "set noop off; elect s1; tick 9; submit a=1; tick 9; isolate s1; submit s1 b=2; elect s2; tick 9; heal";
    let mut window = after(3, line);
    captions(&mut window, "n");
    let last = captions(window.line("crash s3; restart s3"), "n").pop().expect("s3 catches up");
    assert!(last.contains("up to #1") && !last.contains("caught up"), "{last}");
}
