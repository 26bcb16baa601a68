//! A change by joint consensus in the window: the menu, `n`, and the counts of both sets.

use crate::support::window::TestWindow;
use crate::support::window::overlays::choose_from_menu;
use crate::support::window::scenarios::after;
use crate::tui::store::pane_text;
use granary::cluster::NodeView;
use granary::ids::{Index, NodeId};
use granary::node::Role;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::UNICODE;

/// s1 has appended `C_old,new` for s3, s4 and s5, and only the old voters have it.
const STUCK: &str = "elect s1; settle; members s3 s4 s5 as change; crash s4 s5; settle";

fn leaders_commit(window: &TestWindow) -> Index {
    window.view().node(NodeId(1)).expect("s1").commit_index()
}

fn elected_by_hand() -> TestWindow {
    let mut window = TestWindow::of(3);
    window.keys("1 t n n n");
    window
}

/// Presses `n` until s1 has committed this index, and checks that it stops there and says so.
fn next_until_committed(window: &mut TestWindow, index: u64) {
    window.press_until("n", |it| leaders_commit(it) >= Index(index));
    assert_eq!(leaders_commit(window), Index(index), "{}", window.shown());
    window.sees(&format!("s1 commits #{index}"));
}

#[test]
fn the_menu_and_n_take_three_servers_to_five() {
    let mut window = elected_by_hand();
    choose_from_menu(&mut window, "change the members").sees(":members s1 s2 s3 s4 s5");
    window.keys("Enter").sees("C_old,new").sees("waits: on old 1 of 3, new 1 of 5");
    next_until_committed(&mut window, 2);
    window.sees("C_new").sees("waits: on 1 disk, needs 3").misses("not applied yet");
    next_until_committed(&mut window, 3);
    window.keys("n").sees("ok after");
    assert_eq!(window.view().members().voters.len(), 5);
    for server in 2..=5 {
        window.assert_status(server, "follower 1");
    }
}

#[test]
fn the_menu_and_n_replace_the_leader() {
    let mut window = elected_by_hand();
    choose_from_menu(&mut window, "replace it with a new server");
    window.sees("members s2 s3 s4").assert_status(4, "follower 1 learner");
    let newcomer = window.view().node(NodeId(4)).expect("s4");
    assert_eq!(newcomer.members().learners.listed(), "s4", "it has caught up as a learner");
    next_until_committed(&mut window, 3);
    next_until_committed(&mut window, 4);
    window.sees("steps down");
    assert_eq!(window.view().node(NodeId(1)).and_then(NodeView::role), Some(Role::Follower));
    window.press_until("n", |it| it.view().leader().is_some());
    assert_eq!(window.view().members().voters.listed(), "s2 s3 s4");
}

#[test]
fn a_stuck_change_names_the_set_that_lacks_its_majority() {
    let mut window = after(3, STUCK).sized(200, 50);
    window.sees("old 3 of 3, new 1 of 3").sees("NO QUORUM").misses("minority");
    let clients = pane_text(window.keys("K"), Pane::Store);
    window.keys("K");
    assert!(clients.contains("stuck: no majority of the new voters"), "{}", window.shown());
    window.line("why s1").sees("needs 2 of the new voters");
    window.sees("1 more copy among the new voters");
}

#[test]
fn a_candidate_under_joint_consensus_shows_both_counts() {
    let mut window = after(3, &format!("{STUCK}; crash s1; elect s2; settle")).sized(200, 50);
    window.sees("s2 has 2 votes (old 2 of 3, new 1 of 3)");
    window.keys("2 Enter").sees("2 of 3, 2 needed").sees("1 of 3, 2 needed");
}

#[test]
fn the_menu_offers_no_other_change_during_joint_consensus() {
    let mut window = after(3, STUCK).sized(200, 50);
    window.keys("1 A");
    for row in ["transfer leadership", "add a new server", "change the members"] {
        let shown = window.shown();
        let line = shown.lines().find(|line| line.contains(row)).expect("the menu has the row");
        assert!(line.contains("not during C_old,new"), "{shown}");
    }
}

#[test]
fn several_servers_after_add_or_remove_suggest_members() {
    let mut window = elected_by_hand().sized(120, 30);
    for line in ["add s4 s5", "add 4, 5 and 6", "remove s1 s2 s3"] {
        let refusal = window.line(line).app.ui.prompt.get().expect(line).error();
        assert!(refusal.contains("`members s2 s3 s4`"), "{line}: {refusal}");
        window.keys("Esc");
    }
}

#[test]
fn a_refused_change_says_why_and_starts_no_server() {
    let mut window = TestWindow::of(3).sized(120, 30);
    window.line("members 1, 2, 3, 4");
    assert_eq!(window.view().node_count(), 3);
    window.sees("no leader");
    let mut window = after(3, STUCK).sized(200, 50);
    window.line("members s1 s6").sees("C_old,new, and that change must end first");
    assert_eq!(window.view().node_count(), 5);
}

#[test]
fn guessed_commands_suggest_the_real_ones() {
    let mut window = elected_by_hand().sized(120, 30);
    window.line("add learner s4").sees("found `learner`").keys("Esc");
    window.line("replace s1 with s4").sees("`members s2 s3 s4`");
}

#[test]
fn n_stops_when_a_candidate_has_a_majority_of_only_one_set() {
    let mut window = after(3, STUCK).sized(120, 30);
    window.keys("2 t n n").sees("s2 has 3 votes (old 3 of 3, new 1 of 3)");
    window.sees("no majority of the new voters");
}

#[test]
fn the_members_box_says_why_enough_copies_are_not_a_commit_yet() {
    let mut window = elected_by_hand().sized(200, 50);
    window.line("members s1 s2 s3 s4 s5").keys("n");
    window.sees("It has enough copies, but s1");
}

#[test]
fn a_server_with_a_majority_of_one_set_is_not_called_a_minority() {
    let line = "elect s3; settle; members s1 s2 s3 s4 s5; partition s1 s2 | s3 s4 s5; settle";
    let mut window = after(3, line).sized(200, 60);
    window.keys("4 Enter").sees("no majority of the old voters").misses("minority");
}

#[test]
fn the_projector_counts_the_direct_switch_of_figure_10_and_then_the_two_leaders() {
    let mut window = TestWindow::shipped("figure-10");
    window.keys("V").press_until("n", |it| it.shown().contains("Copies of C_new"));
    window.sees("1 of 3, ignored").sees("3 of 5, needs 3");
    window.press_until("n", |it| it.misses("was not added").is_at_end_of_play());
    window.sees("s1's").sees("s5's").sees("2 of 3").sees("3 of 5");
}

#[test]
fn the_end_of_a_change_is_not_told_as_a_repair() {
    for (line, entry, index) in
        [("members s1 s2 s3 s4 s5 s6", "C_new", 3), ("add s5", "The new membership", 2)]
    {
        let mut window = super::elected(4, false).sized(100, 30);
        window.line(line).press_until("n", |it| leaders_commit(it) >= Index(index));
        let now = super::now_text(&mut window);
        assert!(
            now.starts_with(&format!("{entry} is committed: the change is complete.")),
            "{now}"
        );
        window.misses("review the repair");
        if entry == "C_new" {
            window.sees("ok after");
        }
        window.keys("c k=1 Enter").misses("the change is complete");
    }
}

#[test]
fn the_reason_for_a_joint_commit_begins_with_the_rule() {
    let mut window = super::elected(4, false).sized(100, 30);
    next_until_committed(window.line("members s1 s2 s3 s5"), 2);
    window.sees("it counts a majority of each set");
}

#[test]
fn a_win_under_joint_consensus_is_explained_by_both_majorities() {
    let mut window = after(3, "elect s1; settle; members s3 s4 s5; tick; crash s1").sized(120, 30);
    window.keys("V").press_until("n", |it| it.view().leader().is_some());
    window.sees("because it has a majority of each set: old 2 of 3").misses("votes is a majority");
}

#[test]
fn no_commit_waits_for_a_replacement() {
    let mut window = after(3, "elect s1; settle");
    window.line("repeat 300: submit city=Oslo").line("settle; crash s3").keys("3");
    choose_from_menu(&mut window, "replace it with a new server")
        .misses("Commits wait")
        .misses("holds:");
    window.line("submit city=Bern as write; tick 2; expect write = ok");
    window.sees("holds: expect write = ok").line("settle");
    assert_eq!(window.view().members().voters.listed(), "s1 s2 s4");
}

#[test]
fn a_replacement_is_not_offered_if_the_newcomer_may_never_catch_up() {
    for (line, obstacle) in [
        ("crash s2 s3", "(the leader is not ready)"),
        ("lose s1->* append", "(the leader has a faulty link)"),
        ("hold *->s1 append-reply", "(the leader has a faulty link)"),
    ] {
        let mut window = after(3, &format!("elect s1; settle; {line}")).sized(120, 50);
        assert!(window.keys("3 A").row("replace it").contains(obstacle), "{}", window.shown());
    }
}

#[test]
fn the_members_box_says_when_commits_wait_for_newcomers() {
    let stored = "elect s1; settle; submit city=Oslo; settle";
    for (line, text) in
        [("members s1 s4 s5", "s4 and s5 are behind"), ("crash s3; add s4", "s4 is behind")]
    {
        let mut window = after(3, &format!("{stored}; {line}")).sized(200, 50);
        window.sees(&format!("Commits wait until newcomers catch up: {text}"));
    }
    let mut window = after(3, &format!("{stored}; members s1 s4 s5")).sized(120, 40);
    window.keys("v").press_until("v", |it| it.layout().place(Pane::Time).is_some());
    window.misses("─ Members ─").sees("Commits wait until newcomers catch up");
    for (line, new) in [
        ("members s1 s2 s3 s4 s5", 3),
        ("learner s4; settle; members s1 s4 s5", 2),
        ("members s1 s4 s5; crash s4 s5", 2),
    ] {
        let takes = &format!("Committing it takes 2 of the old voters and {new} of the new.");
        let mut window = after(3, &format!("{stored}; {line}")).sized(200, 50);
        window.sees(takes).misses("Commits wait");
    }
}

/// What Time draws for `C_new`, `C_old,new` and `C_old`, with `=` for a solid stretch and `-` for a dashed one.
fn configuration_lanes(window: &mut TestWindow) -> [String; 3] {
    let (area, frame) = (window.layout().inner(Pane::Time), window.frame());
    let mut rows = area.rows();
    ["C_new", "C_old,new", "C_old"].map(|name| {
        let row = rows.next().expect("Time has three lines");
        let text: String = row.positions().map(|it| frame[it].symbol()).collect();
        let rest = text.trim().strip_prefix(name).unwrap_or_else(|| panic!("{name}: {text}"));
        let (lane, state) = rest.split_once('│').expect("the line for now");
        let [solid, dashed, _] = UNICODE.lanes;
        let mut signs: Vec<_> =
            lane.trim().replace(solid, "=").replace(dashed, "-").chars().collect();
        signs.dedup();
        format!("{}|{state}", String::from_iter(signs))
    })
}

#[test]
fn time_draws_a_change_as_figure_11_does() {
    for (width, height) in [(80, 24), (120, 40), (200, 50)] {
        let mut window = after(3, "elect s1; settle; members s1 s2 s3 s4").sized(width, height);
        window.keys("v").press_until("v", |it| it.layout().place(Pane::Time).is_some());
        window.line("tick 1");
        assert_eq!(configuration_lanes(&mut window), ["|", "-|appended", "=|committed"]);
        window.line("until s1 commit=2; tick 1");
        assert_eq!(configuration_lanes(&mut window), ["-|appended", "-=|committed", "=|"]);
        window.line("tick 3");
        assert_eq!(configuration_lanes(&mut window), ["-=|committed", "-=|", "=|"]);
        window.line("remove s4; tick 8; snapshot all");
        assert!(!pane_text(&mut window, Pane::Time).contains("C_old"), "{}", window.shown());
    }
}

#[test]
fn time_drops_the_lanes_after_a_later_change_whenever_changes_apply() {
    let (off, on) = ("break config-when-appended", "mend config-when-appended");
    for (first, second) in [(off, off), (off, on), (on, off)] {
        let line = format!(
            "elect s1; settle; {first}; members s1 s2 s3 s4; settle; {second}; remove s4; tick 8"
        );
        let mut window = after(3, &line).sized(120, 40);
        window.keys("v").press_until("v", |it| it.layout().place(Pane::Time).is_some());
        assert!(!pane_text(&mut window, Pane::Time).contains("C_new"), "{}", window.shown());
    }
}

#[test]
fn time_ends_the_line_of_an_abandoned_change() {
    for (line, lane) in [
        ("members s1 s2 at s1; tick 2; elect s2; tick 6", "-×|"),
        ("elect s2; settle; members s1 s2 at s1; tick 2; heal; tick 4", "×|"),
    ] {
        let mut window = after(3, &format!("elect s1; settle; isolate s1; {line}")).sized(120, 40);
        window.keys("v").press_until("v", |it| it.layout().place(Pane::Time).is_some());
        assert_eq!(configuration_lanes(&mut window), ["|", lane, "=|committed"]);
    }
}

#[test]
fn the_members_box_stays_if_time_has_no_room_for_the_configurations() {
    after(7, "elect s1; settle; members s1 s2 s3 s8 s9; tick").keys("v v").sees("─ Members ─");
}

#[test]
fn a_new_learner_is_not_told_as_a_complete_change() {
    let mut window = after(3, "elect s1; settle; learner s4; tick 2");
    window.sees("The change of learners is committed").misses("complete");
}
