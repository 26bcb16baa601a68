//! Keys stay on the selected message or server, and the window shows which that is.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::NodeId;
use granary::tui::toolkit::input::{Input, Key};

#[test]
fn esc_leaves_the_list_of_messages() {
    for (width, height) in SIZES {
        let mut window = after(4, "elect s1").sized(width, height);
        let before = window.shown();
        assert_eq!(window.keys("Tab").sees("s1▸s2").keys("Esc").shown(), before);
    }
}

#[test]
fn esc_leaves_the_list_before_it_closes_a_page() {
    for keys in ["d", "> >"] {
        let mut window = TestWindow::playing("elect s1\nnote \"Look.\"\ntick\nnote \"End.\"");
        window.keys("n").keys(keys).sees("s1▸s2").keys("Esc").misses("s1▸s2");
        assert!(!window.app.ui.lesson.is_closed());
        window.keys("Esc").misses("s1▸s2");
    }
}

#[test]
fn the_cursor_stays_on_its_message_when_the_list_is_reordered() {
    for servers in [4, 5, 9] {
        for keys in ["> > > s s b u U", "o o", "D > D", "e E", "> e e"] {
            let mut window = after(servers, "elect s1").sized(120, 30);
            let selected = window.keys("Tab Down").selected_message();
            for key in keys.split(' ') {
                assert_eq!(window.keys(key).selected_message(), selected, "{key} of {keys}");
            }
            assert_eq!(window.line("drop s1->s2 all").selected_message(), selected);
            let number = selected.expect("a message is selected").to_string();
            window.sees_marked(&format!("{number:<5} s1▸s3"));
        }
    }
}

#[test]
fn keys_between_two_frames_delay_one_message() {
    let mut window = after(5, "elect s1");
    window.keys("Tab");
    for _ in 0..3 {
        window.app.update(&Input::Key(Key::char('>')));
        window.finish_work();
    }
    let due: Vec<_> = window.view().messages_in_flight().map(|flight| flight.due.0).collect();
    assert_eq!(due, [4, 1, 1, 1]);
}

#[test]
fn after_a_drop_the_cursor_is_on_the_next_message() {
    assert_eq!(after(5, "elect s1").keys("Tab d d d").view().flight_count(), 1);
}

#[test]
fn the_list_shows_when_each_message_arrives() {
    for (width, height) in SIZES {
        for (line, name) in [
            ("set delay 7; elect s1", "vote request"),
            ("elect s1; settle; submit a=b; set delay 7; tick", "append reply: yes"),
        ] {
            let lines = after(3, line).sized(width, height).keys("Tab").shown();
            let lines: Vec<_> = lines.lines().filter(|it| it.contains("▸s")).collect();
            let times: Vec<_> = lines.iter().filter_map(|it| it.split(name).nth(1)).collect();
            assert!(times.len() >= 2 && times.iter().all(|it| it.contains('7')), "{lines:#?}");
        }
    }
}

#[test]
fn only_the_row_of_the_selected_server_is_marked() {
    for (width, height) in SIZES.into_iter().chain([(60, 20)]) {
        for servers in 2..=9 {
            let mut window = after(servers, "elect s1; settle; crash s2").sized(width, height);
            for server in 1..=servers {
                let rows = window.keys(&server.to_string()).rows();
                let marker = rows.marker.expect("a server is selected");
                let marked =
                    rows.names().filter(|(_, name)| (name.x, name.y) == (marker.x + 1, marker.y));
                assert_eq!(marked.map(|(id, _)| id).collect::<Vec<_>>(), [NodeId(server)]);
            }
        }
    }
}

#[test]
fn the_footer_of_a_small_window_offers_to_delay_the_selected_message() {
    TestWindow::of(5).keys("t ssssss c Enter Tab s").sees("> delay");
}
