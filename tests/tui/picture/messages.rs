//! Messages in Network show where they go and which arrives first, and leave the servers legible.

use super::votes::{SIZES, network_lines, places};
use crate::tui::scenarios::{after, pipelined_after};

const ARROWS: [(&str, (i32, i32)); 8] = [
    ("→", (1, 0)),
    ("↘", (1, 1)),
    ("↓", (0, 1)),
    ("↙", (-1, 1)),
    ("←", (-1, 0)),
    ("↖", (-1, -1)),
    ("↑", (0, -1)),
    ("↗", (1, -1)),
];

/// The way from one cell to another, in columns. A row is as high as two columns are wide.
fn offset(from: (usize, usize), to: (usize, usize)) -> (i32, i32) {
    let signed = |value| i32::try_from(value).expect("a screen is small");
    (signed(to.0) - signed(from.0), 2 * (signed(to.1) - signed(from.1)))
}

/// The statements that drop what s1 has sent to all servers but one.
fn drop_others(servers: u64, receiver: u64) -> String {
    let others = (2..=servers).filter(|other| *other != receiver);
    others.map(|other| format!("drop s1->s{other} all")).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_message_points_at_its_receiver() {
    for (servers, receiver) in [(3, 2), (3, 3), (4, 3), (5, 2), (5, 4), (7, 3), (9, 7)] {
        for start in ["elect s1", "elect s1; settle; heartbeat s1"] {
            for (width, height) in SIZES {
                let line = format!("{start}; {}", drop_others(servers, receiver));
                let mut window = after(servers, &line).sized(width, height).without_colors();
                for target in [receiver, 1] {
                    let lines = network_lines(&mut window);
                    let name = places(&lines, &format!("s{target}]"))[0];
                    let points_there = ARROWS.iter().any(|(arrow, (x, y))| {
                        let mut ways = places(&lines, arrow).into_iter().map(|at| offset(at, name));
                        ways.any(|way| way.0 * x + way.1 * y > 0)
                    });
                    assert!(points_there, "s{target}\n{}", window.shown());
                    window.line("step");
                }
            }
        }
    }
}

#[test]
fn messages_on_a_link_are_in_their_order_of_arrival() {
    for (servers, receiver) in [(3, 2), (4, 3), (5, 3), (5, 4), (7, 5)] {
        for (writes, first, second) in [
            ("submit a=1; submit b=2", "#2", "#3"),
            ("set delay 9; submit a=1; set delay 8; submit b=2", "#3", "#2"),
        ] {
            for (width, height) in SIZES {
                let line =
                    format!("elect s1; settle; {writes}; {}", drop_others(servers, receiver));
                let mut window =
                    pipelined_after(servers, &line).sized(width, height).without_colors();
                let lines = network_lines(&mut window);
                // The receiver is below s1.
                let rows =
                    [second, first].map(|label| places(&lines, label).first().map(|at| at.1));
                assert!(rows[0].is_some() && rows[0] < rows[1], "{}", window.shown());
            }
        }
    }
}

#[test]
fn no_label_touches_a_name() {
    for servers in [3, 5, 7, 9] {
        for (width, height) in SIZES {
            let mut window =
                after(servers, "set delay 1..3; elect s1 s2").sized(width, height).without_colors();
            for step in 0..40 {
                window.line(if step % 4 == 3 { "submit s1 Town=Ulm" } else { "tick" });
                window.app.ui.status = None;
                let picture: Vec<_> = network_lines(&mut window).join("\n").chars().collect();
                let name_count = picture.iter().filter(|sign| **sign == ']').count();
                assert_eq!(name_count as u64, servers, "{}", window.shown());
                let touches = picture.windows(2).any(|pair| {
                    matches!(*pair, [']', other] | [other, '['] if other.is_alphabetic() || other == '#')
                });
                assert!(!touches, "{}", window.shown());
            }
        }
    }
}

#[test]
fn clients_are_listed_in_the_order_in_which_they_asked() {
    let mut window = after(3, "elect s1; settle; submit fig=1 yam=2").sized(120, 30);
    let row = window.row("client");
    assert!(row.contains("fig") && row.find("fig") < row.find("yam"), "{row}");
}

#[test]
fn a_partition_that_is_being_typed_is_called_a_preview() {
    for (width, height) in SIZES {
        let mut window = after(6, "elect s1; split 12|3456; tick").sized(width, height);
        window.keys("p Ctrl-U 146|235").sees("preview 146│235").keys("Enter").misses("preview");
    }
}
