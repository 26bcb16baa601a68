//! The window attached to server processes: their status in the header, and returning to the live view.

use crate::support::look::{ClockState, ShownClock, shows_clock, shows_tick};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::sessions::sentences_before_and_after_restore;
use granary::cluster::Action;
use granary::cluster::action::{NodeAction, NodeSelector};
use granary::follow::{News, Stall};
use granary::ids::{NodeId, Tick};

/// A window that follows three servers, at tick 20 of their run.
fn following() -> TestWindow {
    let play = "cluster 3\nset sync 1000000\nhold *->*\nclock all 0\ntick 20\n";
    let mut window = TestWindow::playing(play).sized(120, 30);
    window.app.simulation.join_servers("/granary");
    window.keys(". . .");
    window
}

/// Delivers `news` from the servers, with `ticks` more ticks.
fn deliver_news(window: &mut TestWindow, ticks: u64, news: News) -> &mut TestWindow {
    let actions = (0..ticks).map(|_| Action::Tick(1)).collect();
    window.app.queue_server_activity(News { actions, ..news });
    let mut guard = LoopGuard::new("the window to catch up");
    while window.app.follow_servers() {
        guard.count();
    }
    window
}

#[test]
fn the_header_names_silent_servers_and_missing_records() {
    let mut window = following();
    let shown = deliver_news(&mut window, 5, News::default()).misses("silent for").shown();
    assert!(shows_clock(&shown, ClockState::Live) && shows_tick(&shown, 25), "{shown}");
    let silent = vec![(NodeId(3), 3)];
    deliver_news(&mut window, 1, News { silent, ..News::default() }).sees("s3 silent for 3 s");
    let silent = vec![(NodeId(3), 400), (NodeId(1), 130)];
    deliver_news(&mut window, 1, News { silent, ..News::default() }).sees("s1,3 silent for 2 min");
    let missing = Some((NodeId(2), 4));
    deliver_news(&mut window, 1, News { missing, ..News::default() })
        .sees("no record of s2 for 4 s");
    let shown = deliver_news(&mut window, 1, News { is_over: true, ..News::default() }).shown();
    assert_ne!(ShownClock::of(&shown).state, ClockState::Live);
}

#[test]
fn end_returns_to_the_live_view_from_the_past_and_from_a_branch() {
    let mut window = following();
    deliver_news(&mut window, 5, News::default())
        .keys("b b b")
        .assert_clock(ClockState::InPast)
        .sees("End live");
    deliver_news(&mut window, 7, News::default()).sees("7 to come").misses("SIMULATED");
    // A list has the focus, so End moves its cursor instead.
    window.keys("B End").assert_clock(ClockState::InPast).keys("Esc");
    window
        .keys("x")
        .sees("SIMULATED from tick 22")
        .sees("7 to come")
        .misses("clock falls behind")
        .misses("clock runs fast");
    window.keys("s s s");
    window.keys("End");
    deliver_news(&mut window, 1, News::default())
        .assert_clock(ClockState::Live)
        .assert_tick(33)
        .misses("SIMULATED");
    // Acting at the live moment starts a branch too.
    window.keys("x").sees("SIMULATED from tick 33").assert_clock_is_not(ClockState::Live);
    window.keys("End");
    deliver_news(&mut window, 1, News::default())
        .assert_clock(ClockState::Live)
        .assert_tick(34)
        .misses("SIMULATED");
}

#[test]
fn a_return_to_the_mark_keeps_what_the_servers_did_and_not_what_was_tried() {
    for ticks in [0, 3] {
        let mut window = following();
        deliver_news(&mut window, 5, News::default()).keys("m Enter");
        deliver_news(&mut window, ticks, News::default()).keys("2 x s Y");
        assert_eq!(window.misses("SIMULATED").view().now(), Tick(25));
        assert_eq!(window.app.simulation.is_in_past(), ticks > 0);
        assert!(window.keys("s s s s").view().nodes().all(granary::cluster::NodeView::is_up));
        deliver_news(window.keys("End"), 1, News::default()).assert_clock(ClockState::Live);
        assert_eq!(window.view().now(), Tick(26 + ticks));
    }
}

#[test]
fn the_live_view_waits_while_the_answers_are_open() {
    let mut window = following();
    deliver_news(&mut window, 5, News::default()).keys("X");
    deliver_news(&mut window, 7, News::default())
        .sees("Who can win")
        .assert_clock_is_not(ClockState::Live);
    assert_eq!(window.view().now(), Tick(25));
    window.keys("Esc");
    deliver_news(&mut window, 1, News::default()).assert_clock(ClockState::Live).assert_tick(33);
}

#[test]
fn the_repair_by_a_real_server_comes_from_a_copy_that_runs_by_itself() {
    let mut window = TestWindow::of(3).sized(160, 50);
    window.line("elect s1; settle; isolate s3; submit x=1; settle; heal");
    window.line("set sync 1000000; hold *->*; clock all 0");
    window.app.simulation.join_servers("/granary");
    window.keys("X").sees("A simulated copy of the run").sees("appends #2").misses("not repaired");
}

#[test]
fn role_play_is_refused_on_real_servers_but_works_on_a_simulated_branch() {
    let mut window = following();
    deliver_news(&mut window, 5, News::default())
        .line("be s2")
        .sees("server processes do not wait");
    window.misses("you are").keys("x").line("be s2").sees("you are s2");
    window.keys("End").misses("you are");
}

#[test]
fn events_of_real_servers_are_not_attributed_to_the_user() {
    let mut window = following();
    let silent = Action::Node(NodeSelector::These(vec![NodeId(3)]), NodeAction::Pause);
    window.app.queue_server_activity(News { actions: vec![silent], ..News::default() });
    window.app.follow_servers();
    window.sees("silent").sees("it records nothing").misses("you or the play");
    // This pause is the user's.
    window.keys("1 P / s1 is paused Enter Enter").sees("you or the play asked for it");
}

#[test]
fn a_stall_detected_later_applies_to_a_branch_that_starts_within_it() {
    let mut window = following();
    let silence = Stall { server: NodeId(3), after: Tick(22), until: Tick(28) };
    deliver_news(&mut window, 10, News { silences: vec![silence], ..News::default() });
    window.keys("b b b b b").assert_tick(25).misses("silent").keys("1 x").sees("paused");
    window.keys("End b b b b b b b b b").assert_tick(21).keys("2 x").misses("paused");
}

#[test]
fn the_settings_changed_for_a_branch_produce_no_events_after_reopening() {
    let mut window = following();
    deliver_news(&mut window, 5, News::default()).keys("x").sees("SIMULATED from tick 25");
    let [told, again] = sentences_before_and_after_restore(&window);
    assert_eq!(told, again);
}

#[test]
fn find_searches_a_simulated_branch_of_the_real_servers() {
    let mut window = following();
    deliver_news(&mut window, 5, News::default()).line("find leader s2");
    window.sees("SIMULATED from tick 25").assert_clock_is_not(ClockState::Live);
    assert_eq!(window.app.simulation.view().leader(), Some(NodeId(2)));
}

#[test]
fn one_undo_takes_back_an_action_together_with_its_takeover() {
    for keys in [": crash s1 Enter", "x", "2 t", "i", ": tick 3 Enter"] {
        let mut window = following();
        deliver_news(&mut window, 5, News::default()).keys(keys).sees("SIMULATED");
        window.keys("u").misses("SIMULATED");
        assert!(window.app.simulation.servers().is_live(), "{keys}");
    }
}
