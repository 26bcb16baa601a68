//! Selecting a message, and delivering or dropping it by hand.

use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use crate::support::window::overlays::choose_from_menu;
use granary::session::TaskState;

#[test]
fn delivering_a_message_from_its_details_closes_them() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("1 t 2 t 3 t Tab Enter").sees("Enter  deliver").misses("Your turn");
    window.keys("Enter").sees("Your turn").sees("delivered the vote request");
}

#[test]
fn selecting_a_message_names_it_in_the_status_line() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 2 t Tab");
    assert!(
        window.status_line().starts_with("vote request from s1 to s2"),
        "{}",
        window.status_line()
    );
    window.keys("Down Down");
    assert!(window.status_line().contains(" to s"), "{}", window.status_line());
    assert!(window.status_line().contains("vote request from s"), "{}", window.status_line());
}

#[test]
fn a_message_key_first_selects_a_message() {
    let mut window = TestWindow::of(3);
    window.keys("d");
    assert_eq!(window.status_line(), "no message is in flight");
    window.line("elect s1; settle; submit x=5").keys("d");
    let said = window.status_line();
    assert!(said.contains("append from s1 to s") && said.contains("d again"), "{said}");
    let before = window.view().flight_count();
    window.keys("d");
    assert_eq!(window.view().flight_count(), before - 1);
}

#[test]
fn a_message_can_be_selected_from_the_list_and_delivered() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("1 t 2 t 3 t Tab").sees("s1▸s2 vote request");
    window
        .keys("End")
        .sees("s3▸s5 vote request")
        .press_until("Up", |it| it.shown().contains("s2▸s5"));
    choose_from_menu(window.click_on("s2▸s5"), "deliver it now").misses("s2▸s5").pass_ticks(2);
    assert!(matches!(
        window.app.simulation.attempt().and_then(|it| it.state()),
        Some(TaskState::Done { .. })
    ));
}

#[test]
fn delivering_or_dropping_a_message_reports_the_result() {
    let mut window = TestWindow::of(5);
    window.keys("t e e e e Tab Enter Enter");
    assert_eq!(window.status_line(), "delivered the vote reply from s2 to s1");
    window.sees("votes: s1 s2 (2 of 5, 3 needed)");
    window.keys("d");
    assert_eq!(window.status_line(), "dropped the vote reply from s3 to s1: it will never arrive");
}
