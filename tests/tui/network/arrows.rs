//! Each arrow in Network points at its receiver: of all cards, a reader who follows the arrow comes closest to that one.

use crate::support::card_reader::Card;
use crate::support::window::TestWindow;
use crate::support::window::network::{cards, network_lines};
use crate::support::window::scenarios::after;
use granary::tui::toolkit::theme::{Palette, Theme};

const SIZES: [(u16, u16); 5] = [(80, 24), (100, 28), (120, 30), (120, 40), (200, 50)];

/// The direction of an arrow in degrees, clockwise from the right.
fn direction(sign: char) -> Option<f64> {
    let position = |arrows: &str| arrows.chars().zip(0_u8..).find(|(arrow, _)| *arrow == sign);
    let (_, eighths) = position("→↘↓↙←↖↑↗").or_else(|| position(">\0v\0<\0^"))?;
    Some(45.0 * f64::from(eighths))
}

/// The server that an arrow points at: the first whose card its ray enters, or else the one whose card it passes at the
/// smallest angle. A row is as high as two columns are wide.
fn target(cards: &[Card], (column, row): (u16, u16), degrees: f64) -> u64 {
    let (x, y) = (f64::from(column) + 0.5, 2.0 * f64::from(row) + 1.0);
    let edges = |card: &Card| {
        let area = card.area;
        [area.x, area.right(), 2 * area.y, 2 * area.bottom()].map(f64::from)
    };
    let (sin, cos) = degrees.to_radians().sin_cos();
    for step in 0..6000 {
        let (x, y) = (x + cos * f64::from(step) / 20.0, y + sin * f64::from(step) / 20.0);
        let contains =
            |[left, right, top, bottom]: [f64; 4]| left < x && x < right && top < y && y < bottom;
        if let Some((server, _)) = (1..).zip(cards).find(|(_, card)| contains(edges(card))) {
            return server;
        }
    }
    let angle = |card: &Card| {
        let [left, right, top, bottom] = edges(card);
        let corners = [(left, top), (right, top), (left, bottom), (right, bottom)];
        let angles = corners.map(|corner| {
            let towards = (corner.1 - y).atan2(corner.0 - x).to_degrees();
            ((towards - degrees + 540.0).rem_euclid(360.0) - 180.0).abs()
        });
        angles.into_iter().fold(f64::MAX, f64::min)
    };
    let nearest = (1..).zip(cards).min_by(|one, other| angle(one.1).total_cmp(&angle(other.1)));
    nearest.expect("there are cards").0
}

/// The servers that the arrows of a window point at, in ascending order.
fn targets(window: &mut TestWindow) -> Vec<u64> {
    let cards = cards(window);
    let mut targets = Vec::new();
    for (row, line) in (0..).zip(network_lines(window)) {
        let signs: Vec<_> = line.chars().chain([' ']).collect();
        for (column, pair) in (0..).zip(signs.windows(2)) {
            let is_on_card = cards.iter().any(|card| card.area.contains((column, row).into()));
            // In ASCII, `vote?` begins with the sign of an arrow.
            if let Some(degrees) = direction(pair[0]).filter(|_| !is_on_card && pair != ['v', 'o'])
            {
                targets.push(target(&cards, (column, row), degrees));
            }
        }
    }
    targets.sort_unstable();
    targets
}

fn receivers(window: &TestWindow) -> Vec<u64> {
    let mut receivers: Vec<_> =
        window.view().messages_in_flight().map(|flight| flight.envelope.to.0).collect();
    receivers.sort_unstable();
    receivers
}

#[test]
fn a_single_message_points_at_its_receiver_on_every_link() {
    for servers in 3..=9 {
        let links = (1..=servers).flat_map(|from| (1..=servers).map(move |to| (from, to)));
        for (from, to) in links.filter(|(from, to)| from != to) {
            let others = (1..=servers).filter(|other| ![from, to].contains(other));
            let drops: Vec<_> = others.map(|other| format!("drop s{from}->s{other}")).collect();
            let mut window =
                after(servers, &format!("set delay 3; elect s{from}; {}", drops.join("; ")));
            window.keys("Esc");
            for _ in 0..2 {
                for (size, is_ascii) in
                    SIZES.iter().flat_map(|size| [(*size, false), (*size, true)])
                {
                    window.size = size;
                    window.app.preferences.theme = Theme::new(Palette::Never, is_ascii);
                    assert_eq!(targets(&mut window), [to], "s{from}->s{to}\n{}", window.shown());
                }
                window.line("tick 2").app.ui.status.clear();
            }
        }
    }
}

#[test]
fn every_request_and_every_reply_of_an_election_points_at_its_receiver() {
    for servers in 3..=9 {
        let splits = [
            "heal".to_owned(),
            "split 1".to_owned(),
            format!("split 1{servers}"),
            "split 2".to_owned(),
        ];
        for (candidate, split) in (1..=servers).flat_map(|id| splits.iter().map(move |it| (id, it)))
        {
            let mut window = after(servers, &format!("{split}; elect s{candidate}"));
            for _ in 0..2 {
                for size in SIZES {
                    window.size = size;
                    assert_eq!(targets(&mut window), receivers(&window), "\n{}", window.shown());
                }
                window.line("tick").app.ui.status.clear();
            }
        }
    }
}

#[test]
fn in_a_crowd_no_arrow_points_at_a_server_that_gets_no_message() {
    for servers in 5..=9 {
        for size in SIZES {
            let mut window = after(servers, "elect s1 s3 s5; tick").sized(size.0, size.1);
            let mut receivers = receivers(&window);
            let targets = targets(&mut window);
            assert!(2 * targets.len() > receivers.len(), "\n{}", window.shown());
            for target in targets {
                let position = receivers.iter().position(|receiver| *receiver == target);
                receivers
                    .remove(position.unwrap_or_else(|| panic!("s{target}\n{}", window.shown())));
            }
        }
    }
}

#[test]
fn a_request_within_a_group_does_not_point_across_the_wall() {
    let line = "split 15|23467; elect s7; drop s7->s3; drop s7->s4; drop s7->s6";
    let mut window = after(7, line).sized(120, 40);
    assert_eq!(targets(window.keys("Esc")), [2], "\n{}", window.shown());
}
