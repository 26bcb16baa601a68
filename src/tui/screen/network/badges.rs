//! The servers in Network: the size of their badges and timers for an area, and what a badge says.

use super::regions::Regions;
use super::timer_shapes::TimerShape;
use super::vote_labels::current_vote;
use crate::raft::ids::NodeId;
use crate::sim::cluster::NodeView;
use crate::tui::context::{ServerStatus, View, words};
use crate::tui::screen::role;
use crate::tui::toolkit::pen::{Pen, columns, wipe};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;

/// A large badge has three lines: the name, the role, and the term, the votes received or the vote given.
const LARGE_BADGE: Size = Size::new(12, 3);
/// Below this width of the area, a small badge has no space after its symbol.
const SPACED_BADGES_WIDTH_MIN: u16 = 26;
/// The width of `[●s1]`. A wider badge has a space between its symbol and its name.
const UNSPACED_BADGE_WIDTH: u16 = 5;
/// The most of the area that large badges or rings may cover, in percent. Messages need the rest.
const COVERED_PERCENT_MAX: u32 = 40;

/// Places the servers. A leader has no timer, and fills that room too, which makes it the largest shape.
pub(super) fn arrange(view: &View<'_>, regions: &Regions, area: Rect) -> (Ring, TimerShape) {
    let (mut ring, shape) = arrange_evenly(view.cluster.node_count(), area, view.theme);
    let has_room = ring.is_disjoint();
    let (previous_order, fraction) = view.reseating.unwrap_or((&regions.order, 1.0));
    ring.seat(previous_order, &regions.order, fraction);
    // The walls go up once the servers have arrived.
    if view.reseating.is_none() && !regions.is_preview {
        ring.divide(&regions.groups);
    }
    if has_room {
        for leader in
            view.seen_nodes().filter(|node| view.server_status(*node) == ServerStatus::Leader)
        {
            ring.enlarge(leader.id());
        }
    }
    (ring, shape)
}

/// Places the servers with the largest badges and timers that leave room for messages. Timers and labels always get their
/// room, so that no badge moves when they appear.
fn arrange_evenly(node_count: usize, area: Rect, theme: &Theme) -> (Ring, TimerShape) {
    // A small badge has the symbol, the name, and a column at each end.
    let longest_name = NodeId::at_slot(node_count.saturating_sub(1)).to_string();
    let narrow = Size::new(columns(&longest_name) + 3, 1);
    let small = Size::new(narrow.width + u16::from(area.width >= SPACED_BADGES_WIDTH_MIN), 1);
    // ASCII has no heavy corners.
    let best_shape = if theme.is_ascii() { TimerShape::Line } else { TimerShape::Ring };
    let ring_of = |badge, shape: TimerShape| {
        let [left, top, right, bottom] = shape.margins();
        let with_labels = Ring::new(node_count, badge, [left, top, right, bottom + 1], area);
        if shape != TimerShape::Number && with_labels.is_disjoint() {
            with_labels.with_label_rows()
        } else {
            Ring::new(node_count, badge, shape.margins(), area)
        }
    };

    for badge in [LARGE_BADGE, small] {
        let ring = ring_of(badge, best_shape);
        // The room for a ring also lets a wall pass between two badges, so ASCII needs it too.
        if ring_of(badge, TimerShape::Ring).is_disjoint()
            && ring.covered_percent() <= COVERED_PERCENT_MAX
        {
            return (ring, best_shape);
        }
    }
    for (badge, shape) in [(small, TimerShape::Line), (narrow, TimerShape::Line)] {
        let ring = ring_of(badge, shape);
        if ring.is_disjoint() {
            return (ring, shape);
        }
    }
    (ring_of(narrow, TimerShape::Number), TimerShape::Number)
}

pub(super) fn draw(view: &View<'_>, node: NodeView<'_>, badge: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    wipe(badge, buffer);
    if !view.sees(node.id()) {
        // In role play, another server is only a name.
        let mut pen = Pen::on(buffer, badge, badge.height / 2, theme);
        draw_centred(&node.id().to_string(), theme.text(), &mut pen);
    } else if badge.height == 1 {
        draw_small(view, node, &mut Pen::on(buffer, badge, 0, theme));
    } else {
        draw_large(view, node, badge, buffer);
    }
}

/// The ends of a badge's name. Without colours, brackets show where it is.
fn ends(theme: &Theme) -> (char, char) {
    if theme.has_fills() { (' ', ' ') } else { ('[', ']') }
}

fn draw_small(view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
    let (symbol, _) = role::symbol_and_label(view, node);
    let style = role::style(view, node);
    let symbol_style = role::symbol_style(view, node);
    let (open, close) = ends(view.theme);
    let gap = u16::from(pen.room() > UNSPACED_BADGE_WIDTH);
    pen.symbol(open, symbol_style).symbol(symbol, symbol_style).repeat(' ', gap, symbol_style);
    let name_width = pen.room().saturating_sub(1);
    pen.left(&node.id().to_string(), name_width, style).symbol(close, style);
}

/// Draws as many of the three lines as the badge has rows, in its middle.
fn draw_large(view: &View<'_>, node: NodeView<'_>, badge: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let (symbol, label) = role::symbol_and_label(view, node);
    let style = role::style(view, node);
    let (open, close) = ends(theme);
    let gap = if badge.width > UNSPACED_BADGE_WIDTH { " " } else { "" };
    let name = format!("{open}{symbol}{gap}{}{close}", node.id());
    let term = format!("term {}", node.hard_state().term);
    let status = if view.gathers_votes(node) {
        describe_votes(view, node, badge.width)
    } else if let Some(candidate) = current_vote(view, node) {
        format!("voted {candidate}")
    } else {
        term
    };
    let lines =
        [(name, role::symbol_style(view, node).bold()), (label, style), (status, style.not_bold())];
    for row in 0..badge.height {
        draw_centred("", style, &mut Pen::on(buffer, badge, row, theme));
    }
    let first_row = badge.height.saturating_sub(LARGE_BADGE.height) / 2;
    for (row, (text, style)) in (first_row..badge.height).zip(lines) {
        // On a small ring arrows touch the badge, and a line without margins would run into them.
        let margins = if row > first_row && badge.width < LARGE_BADGE.width { 2 } else { 0 };
        if columns(&text) + margins <= badge.width {
            draw_centred(&text, style, &mut Pen::on(buffer, badge, row, theme));
        }
    }
}

/// A candidate's votes, in the longest wording that fits: `2 of 5 votes`, `2/5 votes` or `2/5`.
fn describe_votes(view: &View<'_>, node: NodeView<'_>, width: u16) -> String {
    let (_, noun) = words::vote_nouns(node);
    let shorter = match view.facts.votes(node) {
        Some(tally) if !view.hides_answers => {
            vec![format!("{tally:#} {noun}"), format!("{tally:#}")]
        }
        _ => vec![node.votes().len().to_string()],
    };
    words::first_that_fits([view.votes(node)].into_iter().chain(shorter), width)
}

/// Fills a pen's row, with the text in its middle.
fn draw_centred(text: &str, style: Style, pen: &mut Pen<'_>) {
    let indent = pen.room().saturating_sub(columns(text)) / 2;
    pen.repeat(' ', indent, style);
    let width = pen.room();
    pen.left(text, width, style);
}
