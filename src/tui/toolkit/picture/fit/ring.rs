//! Places the ring: the servers on a circle, and a straight line for each link that carries a message or has a fault.
//!
//! It shows what the wires cannot, such as a cut between two followers. A label is left out if its place is taken.

use super::Drawing;
use super::measures::{NAME_WIDTH_MAX, title};
use super::messages::{self, WireMessage, part_of};
use super::plates::{inks, role_and_badge};
use crate::raft::ids::NodeId;
use crate::tui::toolkit::dots::{Point, along};
use crate::tui::toolkit::pen::{cells, columns, digits};
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed, Stroke};
use crate::tui::toolkit::picture::{LinkFault, Picture, Row, Wire};
use ratatui::layout::{Margin, Position, Rect};
use std::f64::consts::{FRAC_PI_4, TAU};

/// A circle looks round if it has about two columns per line. The ring may be this much wider than it is high.
const COLUMNS_PER_LINE_MAX: u16 = 3;
/// The columns of `CANDIDATE`, with a space on each side.
const ROLE_WIDTH: u16 = 11;
/// The least gap between two servers that show their roles, so that a label fits between them.
const LABEL_GAP: Margin = Margin::new(6, 1);
/// Labels keep this part of a link away from its ends. A fault is marked there, near the sender.
const END_MARGIN: f64 = 0.25;
/// Clockwise from the one that points right.
const ARROWS: [char; 8] = ['→', '↘', '↓', '↙', '←', '↖', '↑', '↗'];
const ASCII_ARROWS: [char; 8] = ['>', '>', 'v', '<', '<', '<', '^', '>'];

struct Ring<'a> {
    drawing: Drawing<'a>,
    area: Rect,
    /// The cells of each of the picture's rows, with an edge on each side.
    plates: Vec<Rect>,
}

/// `None` if the servers' names do not fit.
pub fn ring(drawing: Drawing<'_>, area: Rect) -> Option<Placed> {
    let picture = drawing.picture;
    let name_width = picture.rows.iter().map(|row| columns(&title(row))).max()?.min(NAME_WIDTH_MAX);
    let highest_term = picture.rows.iter().filter_map(|row| row.term).max().unwrap_or_default();
    let full_width = name_width + ROLE_WIDTH + digits(highest_term.0);
    let with_roles = plates(picture, full_width + 2, LABEL_GAP, area);
    let shows_roles = with_roles.is_some();
    let plates = with_roles.or_else(|| plates(picture, name_width + 2, Margin::new(0, 0), area))?;
    let mut placed = Placed::new(area);
    for (row, plate) in picture.rows.iter().zip(&plates) {
        place_server(row, *plate, name_width, shows_roles, &mut placed);
    }
    let ring = Ring { drawing, area, plates };
    for wire in &picture.network.wires {
        ring.place_fault(wire, &mut placed);
    }
    for item in messages::in_order(picture) {
        ring.place_message(&item, &mut placed);
    }
    // Where lines cross, the last one sets the colour.
    placed.strokes.reverse();
    Some(placed)
}

/// Spreads plates of one width around a circle, with the first at the top. `None` if any two are closer than `gap`.
fn plates(picture: &Picture<'_>, width: u16, gap: Margin, area: Rect) -> Option<Vec<Rect>> {
    let count = cells(picture.rows.len());
    let angles = (0..count).map(|position| TAU * f64::from(position) / f64::from(count));
    let points: Vec<Point> = angles.map(|angle| (angle.sin(), 1.0 - angle.cos())).collect();
    let reach = points.iter().map(|(x, _)| x.abs()).fold(1e-3, f64::max);
    let depth = points.iter().map(|(_, y)| *y).fold(1e-3, f64::max);
    let lines = area.height.checked_sub(1)?;
    let free_columns = area.width.checked_sub(width)?;
    let span = free_columns.min(lines.saturating_mul(COLUMNS_PER_LINE_MAX).saturating_add(width));
    let plate = |(x, y): Point| Rect {
        x: area.x + (free_columns - span) / 2 + part_of(span, f64::midpoint(1.0, x / reach)),
        y: area.y + part_of(lines, y / depth),
        width,
        height: 1,
    };
    let plates: Vec<_> = points.into_iter().map(plate).collect();
    let is_apart = |(position, plate): (usize, &Rect)| {
        !plates[..position].iter().any(|other| other.outer(gap).intersects(*plate))
    };
    plates.iter().enumerate().all(is_apart).then_some(plates)
}

fn place_server(
    row: &Row<'_>,
    plate: Rect,
    name_width: u16,
    shows_role: bool,
    placed: &mut Placed,
) {
    let (role, badge) = role_and_badge(row);
    let [name_ink, role_ink, term_ink] = inks(row);
    let term = row.term.map(|term| format!(" {term}")).unwrap_or_default();
    let name_width = name_width.min(columns(&title(row)));
    let width = name_width + if shows_role { 1 + columns(role) + columns(&term) } else { 0 };
    let x = plate.x + (plate.width - width) / 2;
    if let Some(ink) = badge {
        placed.add_badge((x - 1, plate.y), width + 2, ink);
    }
    // Without its role, only the name can say that a server is down.
    let name_ink = if row.is_down() && !shows_role { Ink::Struck } else { name_ink };
    let x =
        placed.put_within((x, plate.y), name_width, title(row), name_ink, Part::Name(row.server));
    if shows_role {
        let x = placed.put((x, plate.y), format!(" {role}"), role_ink, Part::Role(row.server));
        placed.put((x, plate.y), term, term_ink, Part::Term(row.server));
    }
}

impl Ring<'_> {
    /// The ends of the line between two servers, in dots. It begins and ends just outside their plates.
    fn link(&self, from: NodeId, to: NodeId) -> Option<(Point, Point)> {
        let centre = |server: NodeId| {
            let position = self.drawing.picture.rows.iter().position(|row| row.server == server)?;
            let plate = self.plates[position];
            let x = f64::from(2 * (plate.x - self.area.x) + plate.width) - 0.5;
            Some((x, f64::from(4 * (plate.y - self.area.y)) + 1.5))
        };
        let (start, end) = (centre(from)?, centre(to)?);
        let to_leave_plate = f64::min(
            f64::from(self.plates[0].width + 1) / (end.0 - start.0).abs(),
            2.5 / (end.1 - start.1).abs(),
        );
        let part = to_leave_plate.min(0.5);
        Some((along(start, end, part), along(end, start, part)))
    }

    fn add_stroke(wire: &Wire, (from, to): (Point, Point), ink: Ink, placed: &mut Placed) {
        // Both directions of a link get the same dots.
        let (from, to) = if wire.from < wire.to { (from, to) } else { (to, from) };
        if !placed.strokes.iter().any(|stroke| (stroke.from, stroke.to) == (from, to)) {
            placed.strokes.push(Stroke { from, to, ink });
        }
    }

    /// The rows already show a split, and its lines would hide all others.
    fn place_fault(&self, wire: &Wire, placed: &mut Placed) {
        let network = &self.drawing.picture.network;
        let Some(fault) = wire.fault.filter(|_| !network.separates(wire.from, wire.to)) else {
            return;
        };
        let Some(link) = self.link(wire.from, wire.to) else { return };
        let signs = self.drawing.theme.signs;
        let (sign, ink) = match fault {
            LinkFault::Hold => (signs.held, Ink::Warning),
            LinkFault::Cut | LinkFault::Lose => (signs.lost, Ink::Alert),
        };
        Self::add_stroke(wire, link, ink, placed);
        let mark = match network.fault(wire.to, wire.from) {
            reverse if reverse != wire.fault => format!("{sign}{}", self.arrow(link)),
            _ if wire.from < wire.to => sign.to_string(),
            _ => return,
        };
        let texts = [format!("{mark} {}", fault.verb()), mark];
        self.place_label(
            along(link.0, link.1, END_MARGIN),
            texts,
            ink,
            Part::Fault(wire.to),
            placed,
        );
    }

    fn place_message(&self, item: &WireMessage<'_>, placed: &mut Placed) {
        let Some(link @ (from, to)) = self.link(item.wire.from, item.wire.to) else { return };
        let is_minor = item.message.is_routine || item.is_refusal() || item.is_lost();
        let ink = if is_minor { Ink::Rule } else { Ink::Wire(item.term()) };
        Self::add_stroke(item.wire, link, ink, placed);
        let head = if item.is_lost() { self.drawing.theme.signs.lost } else { self.arrow(link) };
        let with_head = |word: String| {
            if to.0 < from.0 { format!("{head} {word}") } else { format!("{word} {head}") }
        };
        let labels = item.words(self.drawing.picture).into_iter().map(with_head);
        let point = along(
            from,
            to,
            (self.drawing.progress)(item.message).clamp(END_MARGIN, 1.0 - END_MARGIN),
        );
        let part = Part::Message(item.message.number);
        self.place_label(point, labels.chain([head.to_string()]), item.ink(), part, placed);
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "it is from 0 to 8"
    )]
    fn arrow(&self, (from, to): (Point, Point)) -> char {
        let angle = (to.1 - from.1).atan2(to.0 - from.0).rem_euclid(TAU);
        let arrows = if self.drawing.theme.is_ascii() { ASCII_ARROWS } else { ARROWS };
        arrows[(angle / FRAC_PI_4).round() as usize % arrows.len()]
    }

    /// Centres the first of `texts` that has room on a point.
    fn place_label(
        &self,
        (x, y): Point,
        texts: impl IntoIterator<Item = String>,
        ink: Ink,
        part: Part,
        placed: &mut Placed,
    ) {
        let cell = Position {
            x: self.area.x
                + part_of(self.area.width, (x / 2.0).floor() / f64::from(self.area.width)),
            y: self.area.y
                + part_of(self.area.height, (y / 4.0).floor() / f64::from(self.area.height)),
        };
        for text in texts {
            let width = columns(&text);
            let area = Rect { x: cell.x.saturating_sub(width / 2), y: cell.y, width, height: 1 };
            let spaced = area.outer(Margin::new(1, 0)).intersection(self.area);
            let is_on_plate = self.plates.iter().any(|plate| plate.intersects(area));
            if !is_on_plate
                && spaced.union(area) == spaced
                && placed.is_free((spaced.x, spaced.y), spaced.width)
            {
                placed.put((area.x, area.y), text, ink, part);
                return;
            }
        }
    }
}
