//! Changes of members, snapshots and lost disks, with `n` as the only way to let time pass.

use super::{elected, has_entry, is_candidate, now_text, press_n_until_rest};
use crate::support::window::TestWindow;
use crate::tui::milestones::caption;
use granary::ids::NodeId;

const FORGOTTEN: &str = "has forgotten its votes and entries, which Raft does not allow";

/// A cluster of each size that s1 leads, with and without pipelining.
fn clusters() -> impl Iterator<Item = (u64, TestWindow)> {
    let cases = [2, 3, 5, 7].into_iter().flat_map(|size| [(size, false), (size, true)]);
    cases.map(|(size, is_pipelining)| (size, elected(size, is_pipelining)))
}

#[track_caller]
fn promote(window: &mut TestWindow, id: u64) {
    press_n_until_rest(window).line(&format!("promote s{id}")).misses("refuse");
    press_n_until_rest(window);
    assert!(window.view().members().voters.contains(NodeId(id)), "{}", window.shown());
}

#[test]
fn at_rest_every_learner_can_be_promoted() {
    for (size, mut window) in clusters() {
        for id in [size + 1, size + 2] {
            press_n_until_rest(window.line(&format!("learner s{id}")));
        }
        promote(&mut window, size + 2);
        promote(&mut window, size + 1);
    }
}

#[test]
fn a_learner_can_be_promoted_after_it_returns() {
    let absences = [
        ("crash s4", "restart s4"),
        ("isolate s4", "heal"),
        ("pause s4", "resume s4"),
        ("wipe s4", "restart s4"),
    ];
    for (fault, remedy) in absences {
        for (is_pipelining, meanwhile) in
            [(false, "tick 60"), (true, "tick 60"), (false, "submit k=1"), (true, "submit k=1")]
        {
            let mut window = elected(3, is_pipelining);
            press_n_until_rest(window.line("learner s4")).line(fault).line(meanwhile);
            press_n_until_rest(&mut window).line(remedy);
            promote(&mut window, 4);
        }
    }
}

#[test]
fn a_learner_that_cannot_reply_does_not_prevent_rest() {
    for fault in ["crash s4", "isolate s4", "cut s4->s1"] {
        let mut window = elected(3, false);
        let last = caption(window.line("learner s4").line(fault).keys("n n n"));
        assert!(last.contains("s1, s2 and s3 have committed everything up to #2"), "{last}");
    }
}

#[test]
fn now_explains_as_usual_after_a_change() {
    for (size, mut window) in clusters() {
        press_n_until_rest(window.line(&format!("add s{}", size + 1)));
        window.sees("and all servers agree");
        window.keys("c k=1 Enter").sees("s1 copies k=1 to the others");
        window.sees(&format!("that {} of {} have it", size.div_ceil(2) + 1, size + 1));
    }
}

#[test]
fn now_explains_as_usual_after_a_change_by_joint_consensus() {
    for (voters, majority) in
        [("s1 s2 s3 s4 s5", "3 of 5"), ("s1 s2", "2 of 2 voters"), ("s4 s5 s6", "2 of 3 voters")]
    {
        for is_pipelining in [false, true] {
            let mut window = elected(3, is_pipelining);
            press_n_until_rest(window.line(&format!("members {voters}"))).sees(" agree.");
            window.keys("c k=1 Enter").sees("copies k=1 to the others");
            window.sees(&format!("that {majority} have it"));
        }
    }
}

#[test]
fn now_tells_voters_from_other_servers() {
    let mut window = elected(3, false);
    press_n_until_rest(window.line("learner s4")).sees("all servers agree");
    press_n_until_rest(window.line("learner s5")).keys("p").sees("1|2345").keys("Esc");
    window.keys("c k=1 Enter").sees("that 2 of 3 voters have it");
    press_n_until_rest(&mut window).keys("3 x").sees("With 2 of 3 voters up");
    window.keys("2 x").sees("Only 1 of 3 voters is up");
}

#[test]
fn now_explains_the_election_after_the_leader_has_removed_itself() {
    let mut window = elected(4, false);
    window.line("remove s1").press_until("n", |it| (2..=4).any(|id| is_candidate(it, id)));
    window.sees("needs 2 of 3: a majority");
    press_n_until_rest(&mut window).sees("and all members agree");
}

#[test]
fn a_removed_candidate_is_marked_as_out_and_others_do_not_count_it() {
    for (width, height) in [(80, 24), (120, 30)] {
        let mut window = elected(5, false).sized(width, height);
        window.line("remove s5").press_until("n", |it| is_candidate(it, 5)).keys("n");
        for keys in ["", "V"] {
            window.keys(keys).assert_status(5, "CANDIDATE 2 out");
            window.sees_remark(5, "does not know that it is out").sees("s5 was removed");
        }
        window.keys("V").line("elect s2").sees_remark(2, "has 1 vote, needs 3");
        let votes = window.picture().row(NodeId(2)).and_then(|row| row.votes);
        assert_eq!(votes.map(|count| count.to_string()).as_deref(), Some("1 of 4"));
    }
}

#[test]
fn a_server_that_missed_compacted_entries_gets_the_snapshot() {
    for (size, mut window) in clusters().filter(|(size, _)| *size > 2) {
        for (fault, remedy) in [("crash", "restart all"), ("isolate", "heal")] {
            let server = NodeId(size);
            window.line(&format!("{fault} {server}")).keys("1 c k=1 Enter n n n n");
            window.line("snapshot s1").line(remedy);
            let last = window.view().node(NodeId(1)).expect("s1").log().base();
            let base =
                |it: &mut TestWindow| it.view().node(server).expect("it exists").log().base();
            // A server that is cut off may have campaigned, and then another leader repairs its log.
            if window.view().nodes().all(|it| it.hard_state().term.0 == 1) {
                assert_eq!(base(press_n_until_rest(&mut window)), last, "{}", window.shown());
            }
        }
    }
}

#[test]
fn a_short_snapshot_is_called_a_snapshot() {
    let mut window = elected(3, false);
    assert!(has_entry(window.line("snapshot s1"), 1, "snap"), "{}", window.shown());
    window.keys("c k=1 Enter n n n").line("snapshot s1");
    for keys in ["", "V"] {
        assert!(has_entry(window.keys(keys), 1, "snapshot"), "{}", window.shown());
    }
}

#[test]
fn a_restart_after_a_wipe_says_what_is_forgotten() {
    for server in [1, 3, 4] {
        let mut window = elected(3, false);
        if server == 4 {
            press_n_until_rest(window.line("learner s4"));
        }
        window.line(&format!("wipe s{server}")).keys("r");
        assert!(
            now_text(&mut window).starts_with(&format!("s{server} {FORGOTTEN}")),
            "{}",
            window.shown()
        );
        window.size = (120, 30);
        window.sees(&format!("s{server} restarts with an empty disk")).misses("remembers");
        window.keys("V").sees("has forgotten its votes").keys("V");
        press_n_until_rest(&mut window);
        assert!(!now_text(&mut window).contains("forgotten"), "{}", window.shown());
        window.keys(&format!("{server} x r")).sees("remembers only what its disk has");
    }
}

#[test]
fn an_earlier_restart_with_nothing_on_disk_is_not_called_a_loss() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.keys("3 x r").line("wipe s3").sees("s3 restarts from its disk").misses("forgotten");
}

/// Three servers after two unsafe additions, which have reached only s1 and the new servers.
fn split_as_in_figure_10() -> TestWindow {
    let mut window = elected(3, false).sized(120, 40);
    window.line("break one-change-at-a-time; add s4; add s5").line("split 145|23; settle");
    window
}

#[test]
fn a_change_keeps_its_name_when_only_new_servers_have_it() {
    let mut window = split_as_in_figure_10();
    // An alarm ends its line.
    for line in ["elect s2", "settle", "settle", "partition s1 s2 s3 | s4 s5", "settle", "settle"] {
        window.line(line);
    }
    assert!(window.view().node(NodeId(1)).unwrap().members().voters.len() == 3);
    assert!(["+s4", "+s5"].iter().all(|it| has_entry(&mut window, 4, it)), "{}", window.shown());
}

#[test]
fn rivals_with_different_voters_each_show_the_votes_that_they_need() {
    let mut window = split_as_in_figure_10();
    window.keys("V").line("elect s4").sees_remark(4, "needs 3");
    window.line("elect s2").sees_remark(4, "needs 3").sees_remark(2, "needs 2");
}
