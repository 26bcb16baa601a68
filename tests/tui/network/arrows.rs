//! Each arrow points at its receiver, on the wires and on the ring.

use super::{message_labels, ring};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::{Label, Part, Placed};
use granary::tui::toolkit::theme::UNICODE;
use ratatui::layout::Rect;

/// The sender and the receiver of a label's message.
fn ends(window: &TestWindow, label: &Label) -> [NodeId; 2] {
    let mut flights = window.view().messages_in_flight();
    let flight =
        flights.find(|it| label.part == Part::Message(it.number)).expect("it is in flight");
    [flight.envelope.from, flight.envelope.to]
}

fn name_area(placed: &Placed, server: NodeId) -> Rect {
    placed.names().find(|(named, _)| *named == server).expect("every server is named").1
}

/// Calls `check` for the requests and for the replies of each server's election.
fn for_each_election(mut check: impl FnMut(&mut TestWindow)) {
    for servers in 3..=9 {
        for candidate in 1..=servers {
            let mut window = after(servers, &format!("elect s{candidate}"));
            check(&mut window);
            check(window.line("tick"));
        }
    }
}

#[test]
fn on_the_wires_a_message_points_at_the_row_of_its_receiver_or_away_from_that_of_its_sender() {
    let [leaves, arrives] = UNICODE.arrowheads;
    for_each_election(|window| {
        for size in [(60, 20), (80, 24), (200, 50)] {
            window.size = size;
            let rows = window.rows();
            let labels = message_labels(rows.clone());
            assert_eq!(labels.len(), window.view().flight_count(), "\n{}", window.shown());
            for label in labels {
                let is_on_row =
                    ends(window, &label).map(|it| name_area(&rows, it).y == label.area.y);
                let has_head = [leaves, arrives].map(|head| label.text.contains(head));
                assert_eq!(has_head, is_on_row, "{label:?}\n{}", window.shown());
                assert_ne!(has_head, [false; 2], "{label:?}");
            }
        }
    });
}

#[test]
fn on_the_ring_a_message_points_from_its_sender_to_its_receiver() {
    for_each_election(|window| {
        window.size = (200, 50);
        let ring = ring(window);
        // A line is as high as two columns are wide.
        let centre = |server| {
            let parts = [Part::Name(server), Part::Role(server), Part::Term(server)];
            let labels = ring.labels.iter().filter(|label| parts.contains(&label.part));
            let area = labels.fold(name_area(&ring, server), |area, it| area.union(it.area));
            (f64::from(area.x + area.right()) / 2.0, 2.0 * f64::from(area.y))
        };
        let labels = message_labels(ring.clone());
        assert!(2 * labels.len() > window.view().flight_count(), "\n{}", window.shown());
        for label in labels {
            let [from, to] = ends(window, &label).map(centre);
            let towards = (to.1 - from.1).atan2(to.0 - from.0).to_degrees();
            let mut arrows = "→↘↓↙←↖↑↗".chars().zip(0_u8..);
            let (_, eighths) = arrows.find(|(it, _)| label.text.contains(*it)).expect("an arrow");
            let error = (towards - 45.0 * f64::from(eighths) + 540.0).rem_euclid(360.0) - 180.0;
            assert!(error.abs() < 30.0, "{label:?}\n{}", window.shown());
        }
    });
}
