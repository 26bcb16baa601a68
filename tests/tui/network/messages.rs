//! Messages can be told apart, and show which arrives first and how far they have come.

use super::{count_on_wires, message_labels};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{SIZES, after, pipelined_after};

#[test]
fn of_the_messages_on_a_branch_only_the_next_to_arrive_has_a_label() {
    for (width, height) in SIZES {
        for (line, word) in [
            ("submit fig=1; submit yam=2", "#2"),
            ("submit fig=1; submit yam=2; deliver s1->* all", "has #2"),
            ("submit x=2; dup s1->s2 append", "#2"),
            ("set delay 10; submit fig=1; tick 5; submit yam=2", "#2"),
            ("set delay 9; submit fig=1; set delay 1; submit yam=2", "#3"),
        ] {
            let mut window = pipelined_after(3, &format!("elect s1; settle; {line}"));
            window.size = (width, height);
            window.keys("Esc");
            let counts = [word, "#"].map(|word| count_on_wires(&mut window, word));
            assert_eq!(counts, [2, 2], "{line}:\n{}", window.shown());
        }
    }
}

#[test]
fn the_list_counts_every_message_although_the_wires_have_no_room_for_all() {
    let mut window = after(5, "elect s1 s3 s5");
    assert!(message_labels(window.rows()).len() < 12);
    window.keys("Tab").sees("Messages").sees("1 of 12");
}

#[test]
fn a_label_moves_towards_the_receiver_as_its_message_travels() {
    for (width, height) in SIZES {
        let play = "cluster 2; set heartbeat 20; set election off; set delay 10";
        let mut window = TestWindow::playing(play).sized(width, height);
        window.line("elect s1; flush; submit A=b");
        let columns = ["tick 1", "tick 8"].map(|ticks| {
            let labels = message_labels(window.line(ticks).rows());
            labels.iter().find(|label| label.text.contains("#2")).map(|label| label.area.x)
        });
        assert!(columns[0].is_some() && columns[0] < columns[1], "{columns:?}\n{}", window.shown());
    }
}

#[test]
fn clients_are_listed_in_the_order_in_which_they_asked() {
    let mut window = after(3, "elect s1; settle; submit fig=1 yam=2").sized(120, 30);
    let row = window.row("client");
    assert!(row.contains("fig") && row.find("fig") < row.find("yam"), "{row}");
}
