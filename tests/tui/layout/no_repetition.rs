//! A fact is on the screen once.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

#[test]
fn the_client_line_leaves_out_what_clients_lists() {
    for (width, height, keys) in [(80, 24, "K"), (100, 30, "K"), (100, 30, "K V"), (240, 60, "")] {
        let mut window = after(5, "elect s1; settle; submit city=Oslo").sized(width, height);
        let shown = window.keys(keys).sees("─ Clients ").shown();
        assert_eq!(shown.matches("city=Oslo at s1").count(), 1, "{shown}");
    }
    let mut lesson = TestWindow::shipped("lessons/what-a-log-is-for").sized(100, 30);
    for _ in 0..20 {
        let shown = lesson.keys("n").shown();
        assert!(shown.matches("x=1 at s1").count() <= 1, "{shown}");
    }
}

#[test]
fn the_client_line_keeps_what_clients_has_no_room_for() {
    let mut window = after(5, "elect s1; settle; isolate s1; repeat 20: submit s1 k$i=on");
    let oldest = window.keys("K").sees("─ Clients ").sees("20 waiting").row("client");
    assert!(oldest.contains("=on at s1") && !oldest.contains("k20"), "{oldest}");

    let mut window = after(5, "elect s1; settle; submit \"home town\"=Kristiansand");
    window.keys("K").sees("home town=Kristiansand at s1");
}
