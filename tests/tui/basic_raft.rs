//! The basic Raft scenarios, driven by keys: an election, a commit, a crash and a partition.

use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::elected;
use granary::ids::{Index, NodeId, Term};
use granary::node::Role;
use granary::tui::toolkit::picture::placed::Mark;

#[test]
fn a_leader_is_elected_one_message_at_a_time() {
    let mut window = TestWindow::of(5);
    window
        .assert_clock(ClockState::Paused)
        .sees("There is no leader yet")
        .sees("s2 is due first, in 12 ticks");
    window.keys("t").assert_status(1, "CANDIDATE 1").sees_remark(1, "has 1 vote, needs 3");
    let mut had = 1;
    for _ in 0..20 {
        window.keys("e");
        if window.view().leader().is_some() {
            break;
        }
        let has = window.view().nodes().next().expect("there is s1").votes().len();
        assert!(has <= had + 1, "one message brings one vote");
        had = has;
    }
    window.assert_status(1, "LEADER 1");
}

/// The last entry of a server's row, and whether it ends the committed ones.
fn last_entry(window: &mut TestWindow, server: u64) -> (String, bool) {
    let entry = window.entries_of(server).pop().expect("it has an entry");
    (entry.text, entry.mark == Some(Mark::Committed))
}

#[test]
fn followers_learn_of_a_commit_later_than_the_leader() {
    let mut window = elected();
    window.keys("c x 5 Enter");
    assert_eq!(last_entry(&mut window, 1), ("x=5".to_owned(), false));
    let known = |window: &TestWindow| {
        let commits = window.view().nodes().map(granary::cluster::NodeView::commit_index);
        commits.filter(|index| *index >= Index(2)).count()
    };
    let mut seen = Vec::new();
    for _ in 0..60 {
        window.keys("e");
        seen.push(known(&window));
        if seen.last() == Some(&5) {
            break;
        }
        if known(&window) == 1 {
            assert_eq!(last_entry(&mut window, 1), ("x=5".to_owned(), true));
            assert_eq!(last_entry(&mut window, 2), ("x=5".to_owned(), false));
        }
    }
    assert!(seen.contains(&1) && seen.contains(&5), "{seen:?}");
    let mut window = window.sized(200, 60);
    window.sees("─ Clients ─").sees("x=5 at s1");
}

#[test]
fn a_crashed_leader_is_replaced_and_restarts_from_its_disk() {
    let mut window = elected();
    window.keys("c x 5 Enter").line("settle");
    window.keys("x").assert_status(1, "down 1").keys("x");
    assert_eq!(window.status_line(), "s1 is already down: r restarts it");
    window.pass_ticks(60);
    let leader = window.leader();
    assert!(leader > NodeId(1));
    assert!(window.status_of(leader.0).starts_with("LEADER"), "{}", window.shown());
    assert_eq!(
        window.app.ui.selection.server(),
        NodeId(1),
        "what is done next is meant for the same one"
    );
    window.keys("r").assert_status(1, "follower 1");
    window.line("settle");
    let view = window.view();
    let s1 = view.node(NodeId(1)).expect("there is s1");
    assert_eq!(s1.leader(), Some(leader));
    assert_eq!(s1.store().get(b"x").map(|bound| bound.value.to_vec()), Some(b"5".to_vec()));
}

/// A partition with writes on both sides: s1 leads {s1 s2} in term 1, and s3 leads {s3 s4 s5} in term 2.
fn split() -> TestWindow {
    let mut window = elected();
    window.keys("p 12|345 Enter").sees("split s1,2 │ s3-5");
    window.keys(": submit s1 set a 1 Enter : submit s1 set b 2 Enter");
    window.keys("3 t").line("settle");
    assert_eq!(window.leader(), NodeId(3));
    window.line("submit s3 set a 9").line("settle");
    window
}

#[test]
fn two_sides_of_a_split_have_leaders_of_different_terms() {
    let mut window = split();
    window.assert_status(1, "LEADER 1 stale").assert_status(3, "LEADER 2");
    let leaders = window.view().nodes().filter(|node| node.role() == Some(Role::Leader));
    let terms: Vec<Term> = leaders.map(|node| node.hard_state().term).collect();
    assert_eq!(terms, [Term(1), Term(2)]);
}

#[test]
fn entries_of_the_minority_are_marked_as_conflicts_and_then_replaced() {
    let mut window = split();
    let conflicts = |window: &mut TestWindow, server| -> Vec<_> {
        let entries = window.entries_of(server).into_iter();
        entries.filter(|entry| entry.mark == Some(Mark::Conflict)).map(|entry| entry.text).collect()
    };
    assert_eq!(conflicts(&mut window, 1), ["a=1", "b=2"], "\n{}", window.shown());
    window.keys("H").misses("split s1");
    window.press_until("e", |it| (1..=5).all(|server| conflicts(it, server).is_empty()));
    window.assert_status(1, "follower 2");
    window.line("settle");
    let view = window.view();
    let stores = view.nodes().map(|node| node.store().clone());
    for store in stores {
        assert_eq!(store.get(b"a").map(|bound| bound.value.to_vec()), Some(b"9".to_vec()));
        assert!(store.get(b"b").is_none());
    }
}

#[test]
fn a_candidate_in_a_minority_raises_its_term_but_never_leads() {
    let mut window = elected();
    window.keys("p 12|345 Enter 2 t").line("settle");
    window.assert_status(2, "CANDIDATE 2");
    window.pass_ticks(30);
    assert!(window.view().node(NodeId(2)).expect("it is there").hard_state().term > Term(2));
    assert!(!window.status_of(2).contains("LEADER"));
}
