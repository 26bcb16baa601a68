//! Messages in Network can be told apart, show which arrives first, and leave the servers legible.

use super::votes::places;
use crate::support::card_reader::Card;
use crate::support::window::TestWindow;
use crate::support::window::network::{cards, network_lines};
use crate::support::window::scenarios::{SIZES, after, pipelined_after};
use ratatui::layout::{Margin, Rect};

const ARROWS: &str = "→↘↓↙←↖↑↗";

#[test]
fn messages_of_one_kind_on_a_link_share_a_label() {
    for (width, height) in SIZES {
        let labels = |line: &str| {
            let line = format!("elect s1; settle; {line}");
            network_lines(&mut pipelined_after(3, &line).sized(width, height)).concat()
        };
        let picture = labels("submit fig=1; submit yam=2");
        assert_eq!(
            [picture.matches("#2-3").count(), picture.matches('#').count()],
            [2, 2],
            "{picture}"
        );
        let picture = labels("submit fig=1; submit yam=2; deliver s1->* all");
        assert_eq!(picture.matches("has #2-3").count(), 2, "{picture}");
        let picture = labels("elect s2; dup s2->s3");
        assert_eq!(picture.matches("2× vote?").count(), 1, "{picture}");
        let picture = labels("submit x=2; dup s1->s2 append");
        assert!(picture.contains("2× #2") && !picture.contains("×2"), "{picture}");
        let picture = labels("set delay 10; submit fig=1; tick 5; submit yam=2");
        assert_eq!(picture.matches("#2 +1").count(), 2, "{picture}");
        let picture = labels("set delay 9; submit fig=1; set delay 1; submit yam=2");
        assert_eq!(picture.matches("#3 +1").count(), 2, "{picture}");
    }
}

#[test]
fn a_label_shows_the_message_that_arrives_first_and_counts_the_others_on_its_link() {
    for (width, height) in SIZES {
        for (delay, label) in [("", "vote? +1"), ("delay s3->s1 vote 5;", "no +1")] {
            let line = format!("elect s1 s3; {delay} deliver s1->s3; drop s1->s2; drop s3->s2");
            let picture = network_lines(after(3, &line).sized(width, height).keys("Esc")).concat();
            assert!(picture.contains(label), "{picture}");
            assert_eq!(picture.matches(|sign| ARROWS.contains(sign)).count(), 1, "{picture}");
        }
    }
}

#[test]
fn the_requests_of_one_candidate_are_words_with_a_blank_cell_around_each_card() {
    for (servers, (width, height)) in (3..=5).flat_map(|servers| SIZES.map(|size| (servers, size)))
    {
        for candidate in 1..=servers {
            let mut window = after(servers, &format!("elect s{candidate}")).sized(width, height);
            let cards = cards(&mut window);
            let places = places(&network_lines(&mut window), "vote?");
            assert_eq!(places.len() as u64, servers - 1, "\n{}", window.shown());
            for (x, y) in places {
                let [x, y] = [x, y].map(|it| u16::try_from(it).expect("a screen is small"));
                let word = Rect::new(x, y, 5, 1);
                let touches = |card: &Card| {
                    [(1, 0), (0, 1)]
                        .iter()
                        .any(|(x, y)| card.area.outer(Margin::new(*x, *y)).intersects(word))
                };
                assert!(!cards.iter().any(touches), "\n{}", window.shown());
            }
        }
    }
}

#[test]
fn the_heading_always_begins_with_the_name_of_the_pane() {
    for (width, height) in SIZES.into_iter().chain([(60, 20)]) {
        for line in [
            "elect s1 s2 s6; tick",
            "split 1|23|4567; elect s4",
            "cut s1->s2; cut s3 s7; elect s1; tick 3",
        ] {
            let mut window = after(7, line).sized(width, height);
            window.sees("─ Network ─").keys("p Ctrl-U 146|2357").sees("─ Network ─");
        }
    }
}

#[test]
fn a_label_moves_towards_the_receiver_as_its_message_travels() {
    for (servers, receiver) in [(3, 2), (4, 3), (5, 3), (5, 4), (7, 5)] {
        let others = (2..=servers).filter(|other| *other != receiver);
        let drops: Vec<_> = others.map(|other| format!("drop s1->s{other} all")).collect();
        let line = "set heartbeat 20; set election off; set delay 10";
        // At 80x24, seven cards leave only one place for the label.
        for (width, height) in SIZES.into_iter().filter(|size| servers < 7 || *size != (80, 24)) {
            let mut window = TestWindow::playing(&format!("cluster {servers}; {line}"));
            window.line("elect s1; flush; submit A=b").line(&drops.join("; "));
            let mut window = window.sized(width, height).without_colors();
            let rows = ["tick 1", "tick 8"].map(|ticks| {
                places(&network_lines(window.line(ticks)), "#2").first().map(|place| place.1)
            });
            // The receiver is below s1.
            assert!(rows[0].is_some() && rows[0] < rows[1], "{rows:?}\n{}", window.shown());
        }
    }
}

#[test]
fn no_label_touches_the_side_of_a_card() {
    for servers in [3, 5, 7, 9] {
        for (width, height) in SIZES {
            let mut window =
                after(servers, "set delay 1..3; elect s1 s2").sized(width, height).without_colors();
            for step in 0..40 {
                window.line(if step % 4 == 3 { "submit s1 Town=Ulm" } else { "tick" });
                window.app.ui.status.clear();
                let picture: Vec<_> = network_lines(&mut window).join("\n").chars().collect();
                assert_eq!(cards(&mut window).len() as u64, servers);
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
