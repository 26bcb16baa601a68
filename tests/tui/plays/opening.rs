//! Opening a play, leaving it, and returning to it.

use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::with_stored_key;
use granary::cluster::NodeView;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::Simulation;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};

#[test]
fn a_lesson_can_be_left_for_a_new_cluster() {
    let mut window = TestWindow::shipped("lessons/crashes");
    window
        .keys("PgDn PgDn L g")
        .sees("A cluster of your own")
        .keys("Enter")
        .sees("See Raft think.");
    window.keys("u").sees("6 Crashes").keys("L / free Enter Enter").sees("See Raft think.");
    window.keys("u").line("new").sees("See Raft think.").keys("u").sees("6 Crashes");
}

#[test]
fn a_play_shows_its_first_text_without_narrating_its_setup() {
    for play in ["lessons/what-a-log-is-for", "lecture"] {
        let mut window = TestWindow::shipped(play);
        window.press_and_step("PgDn", 0).sees("Five servers keep the same data.");
    }
}

#[test]
fn a_file_is_opened_from_within_the_window() {
    let mut window = TestWindow::of(3);
    window.keys("x : open run.play");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert_eq!(asked, LoopRequest::Open("run.play".to_owned()));
    window.app.opened("run.play", Err("run.play: there is no such file".to_owned()));
    window.sees("there is no such file").sees(":open run.play").keys("Esc");
    let play = parse_play("cluster 5\nnote \"Look here.\"").expect("it is a play");
    let file = Simulation::open(OpenPlay::new("run.play", play));
    window.app.opened("run.play", Ok(file));
    window.keys("PgDn").sees("Look here.").keys("u").assert_status(1, "down 0");
    assert_eq!(window.view().node_count(), 3);
}

#[test]
fn after_a_play_one_key_returns_to_the_users_own_run() {
    let mut window = TestWindow::of(3);
    window.keys("s s s").line("open rules/majority");
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.keys("PgDn");
    assert!(window.status_line().contains("u goes back to your run"), "{}", window.status_line());
    window.keys("u").assert_tick(3).sees("back in what was open before");
}

#[test]
fn returning_to_a_play_does_not_repeat_the_users_actions() {
    let mut window = TestWindow::shipped("lessons/figure-8");
    window.keys("PgDn PgDn 1 x s s PgDn").assert_clock(ClockState::Paused);
    window.misses("O without it").keys("s");
    assert!(window.view().nodes().all(NodeView::is_up), "{}", window.shown());
    window.keys("PgDn PgDn").sees("3 of 19");
}

#[test]
fn a_newly_opened_lesson_names_the_key_that_starts_it() {
    with_stored_key().keys("3 L 4 Enter").sees(" n  next").misses("is selected");
}

#[test]
fn a_play_without_texts_names_the_key_for_its_next_line() {
    let mut window = TestWindow::playing("title \"Mine\"\nelect s1\ntick 3\nexpect leader s1\n");
    window.sees("press . for its next line").keys(". .").assert_status(1, "LEADER 1");
    // A play with texts needs no such hint.
    TestWindow::shipped("figure-8").misses("press . for its next line");
}

#[test]
fn work_continues_an_opening_and_reports_its_failure() {
    use granary::session::At;
    use granary::session::simulation::StatementOutcome;
    let opening = |play: &str| {
        let mut simulation = TestWindow::playing(play).app.simulation;
        simulation.open_at(At::End);
        simulation
    };
    let mut simulation = opening("cluster 4\ntick 7\n");
    simulation.work(usize::MAX);
    assert_eq!((simulation.is_busy(), simulation.view().now().0), (false, 7));
    let outcome = opening("cluster 4\ntick 2\nexpect leader\n").run_until_idle();
    assert!(matches!(outcome, Some(StatementOutcome::Failed { .. })), "{outcome:?}");
}
