//! Runs in which an offer, a forecast or `n` is easy to get wrong.

use crate::support::window::TestWindow;
use granary::play::parse_play;
use granary::session::Simulation;

fn window(header: &str, line: &str) -> TestWindow {
    let setup = parse_play(header).expect("it is a header").setup;
    let mut window = TestWindow::at(Simulation::new(setup)).sized(118, 50);
    window.line(line).app.ui.status.clear();
    window
}

/// Presses `n` until it has nowhere to go, and returns the screens on the way.
fn stops(window: &mut TestWindow) -> Vec<String> {
    let mut screens = Vec::new();
    for _ in 0..20 {
        let before = window.view().last_event();
        if window.keys("n").view().last_event() == before {
            return screens;
        }
        screens.push(window.reading_column());
    }
    panic!("n does not come to rest:\n{}", window.shown());
}

#[test]
fn nothing_offers_to_bring_back_a_removed_server() {
    for (fault, remedy) in [
        ("crash s3", "restart"),
        ("pause s3", "resume"),
        ("isolate s3", "heal"),
        ("hold s3->*", "release"),
        ("lose s3->*", "keep"),
        ("clock s3 0", "clock s3 1"),
    ] {
        let line = format!("elect s1; settle; remove s3; settle; {fault}; tick 5");
        let mut window = window("cluster 3", &line);
        window.misses(&format!("] {remedy}"));
        stops(&mut window);
        assert!(!window.status_line().contains(remedy), "{}", window.status_line());
    }
    let mut window = window("cluster 3", "elect s1; settle; remove s3; settle; crash s3");
    window.keys("3 w").sees("s3 was removed").misses(":restart s3");
}

#[test]
fn a_server_that_cannot_start_or_has_lost_its_disk_is_not_offered() {
    for fault in ["crash s2; rot s2 1", "wipe s2"] {
        let line = format!("elect s1; settle; submit x=1; settle; {fault}; crash s4");
        window("cluster 5", &line).sees("] restart s4").misses("] restart s2");
    }
}

#[test]
fn without_a_quorum_now_offers_what_brings_it_back() {
    for (fault, remedy) in [
        ("crash s1", "] restart s1"),
        ("pause s1", "] resume s1"),
        ("isolate s1", "] heal"),
        ("lose s1->*", "] keep"),
    ] {
        let line = format!("elect s1; settle; remove s3; settle; {fault}; tick 30");
        let mut window = window("cluster 3; set pipeline off", &line);
        window.sees("NO QUORUM").sees(remedy).misses("checkquorum");
    }
    let line = "elect s1; settle; crash s2 s3; remove s2; tick 5";
    window("cluster 3", line).keys("n").sees("restarts s3").misses("restarts s2");
}

#[test]
fn a_wiped_server_is_not_offered_even_to_restore_a_quorum() {
    let later_term = "isolate s1; elect s2; settle; submit s2 set harbour Bergen; tick 5";
    let line = format!("elect s1; settle; {later_term}; wipe s2 s3; heal; tick 3");
    let mut window = window("cluster 3", &line);
    window.sees("NO QUORUM").misses("] restart");
    // No disk shows any more that s1 was deposed.
    window.line("restart s2; tick 9; submit s1 set ferry late; tick 9");
    assert!(!window.app.simulation.violations().is_empty());
}

#[test]
fn a_setting_that_prevents_every_election_is_offered_to_be_undone() {
    for (fault, remedy) in
        [("timeout all 10", "timeout all random"), ("set loss 100", "set loss 0")]
    {
        let mut window = window("cluster 3", &format!("{fault}; tick 200"));
        window.click_on(remedy).keys("Enter").line("tick 60");
        assert!(window.view().leader().is_some(), "{}", window.shown());
    }
    window("cluster 3", "timeout s1 10; tick 5").misses("timeout all random");
}

#[test]
fn the_remedy_for_a_slow_round_trip_ends_all_its_causes() {
    let mut window = window("cluster 3", "set delay 9; set sync 8; tick 9");
    window.click_on("set delay 1; set sync 0").keys("Enter").misses("round trip");
}

#[test]
fn n_rests_although_a_removed_server_keeps_campaigning() {
    for setting in ["lease on", "checkquorum on", "prevote on"] {
        let header = format!("cluster 3; set {setting}");
        let mut window = window(&header, "elect s1; settle; remove s3; tick 6");
        let screens = stops(&mut window);
        assert!((1..=2).contains(&screens.len()), "{setting}: {screens:#?}");
    }
}

#[test]
fn n_stops_at_each_new_end_of_a_lease() {
    let mut window = window("cluster 3; set lease on", "elect s1; tick 9");
    for _ in 0..3 {
        window.line("hold *->s1").keys("n").sees("s1 has no lease");
        window.line("release; tick 6").sees("s1 leads term 1").sees("s1 has a lease");
    }
}

#[test]
fn n_rests_although_a_lease_ends_after_every_round() {
    let line = "elect s1; tick 9; latency *->* 2; tick 9; crash s5; submit x=1";
    let mut window = window("cluster 5; set pipeline off; set lease on; set sync 1", line);
    assert!(stops(&mut window).iter().any(|it| it.contains(" no lease")));
    window.sees("There is no milestone");
}

#[test]
fn n_stops_at_the_commit_of_a_no_op_that_brings_no_rest() {
    let mut two_leaders = TestWindow::of(3).sized(118, 50);
    two_leaders.line("break vote-survives-crash").keys("1 t 2 < 1 x r Enter 3 t 2 < 3 Enter");
    two_leaders
        .press_until("n", |it| [1, 3].iter().all(|id| it.status_of(*id).starts_with("LEADER 1")));
    stops(&mut two_leaders);
    assert!(two_leaders.view().nodes().any(|node| node.commit_index().0 == 1));
}

#[test]
fn n_says_nothing_about_the_time_beyond_its_look_ahead() {
    let line = "elect s1; settle; crash s3; transfer s1 s3";
    let mut window = window("cluster 3; set election 900..999", line);
    stops(&mut window);
    assert!(window.status_line().contains("in the next 500 ticks"), "{}", window.status_line());
}

#[test]
fn w_foretells_a_reply_for_the_time_at_which_the_request_arrives() {
    let line = "elect s1; settle; crash s1; timeout s2 99; elect s3; tick";
    let header = "cluster 3; set checkquorum on";
    window(header, &format!("latency s3 12; {line}")).line("why leader s3").misses("would refuse");
    window(header, "elect s1; settle; crash s1").line("why leader s3").sees("s2 would refuse");
}

#[test]
fn now_names_a_change_of_one_server_by_its_verb() {
    for (before, change) in [
        ("tick", "add s4"),
        ("tick", "learner s4"),
        ("learner s4; tick 12", "promote s4"),
        ("crash s3", "remove s3"),
    ] {
        let line = format!("elect s1; settle; {before}; latency s2 3; tick 9; {change}");
        let mut window = window("cluster 3", &line);
        // Until the next action, Now says that the change is complete.
        let mut columns = (0..20).map(|_| window.line("tick; heal").reading_column());
        let column = columns.find(|it| it.contains("s1 has committed \"")).expect(change);
        assert!(column.contains(&format!("s1 has committed \"{change}\"")), "{column}");
    }
}

#[test]
fn a_leaders_row_counts_by_its_own_members() {
    let header = "cluster 5; set pipeline off";
    window(header, "elect s3; settle; crash s1; members s1 s3 s4 s5")
        .sized(80, 24)
        .sees_remark(3, "old 1 of 5, new 1 of 4");
    window(header, "elect s3; settle; members s3 s6 s7; crash s6 s7")
        .sized(80, 24)
        .assert_status(3, "LEADER 1 cut off");
}
