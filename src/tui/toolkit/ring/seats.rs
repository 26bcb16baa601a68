//! Decides where the servers sit on the ring, and in which order.

use crate::raft::ids::{NodeId, NodeSet};
use ratatui::layout::{Margin, Rect, Size};
use std::f64::consts::TAU;

/// The columns between two cards that sit side by side, if the area allows it. A label fits there, with a gap on each side.
pub(crate) const CARD_GAP_WIDTH: u16 = 9;

/// The places of `count` cards, clockwise from the top. They form an ellipse that fills the area, but
/// move apart where they would touch each other.
pub(super) fn seats(count: usize, card: Size, area: Rect) -> Vec<Rect> {
    // The ring is symmetric about its vertical axis. Two mirrored seats share a level, that is, a vertical position.
    let angles: Vec<_> = (0..=count / 2).map(|level| TAU * level as f64 / count as f64).collect();
    // With ample room, the cards keep away from the top and the bottom.
    let spare_height = area.height.saturating_sub(angles.len() as u16 * (card.height + 3));
    let area = area.inner(Margin::new(0, spare_height / 6));
    let tops = level_tops(&angles, card.height, area.height);
    let free_width = area.width.saturating_sub(card.width);
    let indent = u16::from(free_width > card.width + CARD_GAP_WIDTH + 2);
    let middle = f64::from(free_width) / 2.0;
    let offset_max = middle - f64::from(indent);
    let offset_min = f64::from(card.width + CARD_GAP_WIDTH) / 2.0;
    let widest = angles.iter().map(|angle| angle.sin()).fold(f64::EPSILON, f64::max);
    let seat = |slot: usize| {
        let level = slot.min(count - slot);
        let offset = (offset_max * angles[level].sin() / widest).max(offset_min).min(offset_max);
        let right = (middle + offset).round() as u16;
        let x = match (2 * slot) % count {
            0 => free_width / 2,
            _ if slot == level => right,
            _ => free_width - right,
        };
        Rect::new(area.x + x, area.y + tops[level], card.width, card.height).intersection(area)
    };
    (0..count).map(seat).collect()
}

/// The first row of each level. A blank row separates the levels if the height allows it.
fn level_tops(angles: &[f64], card_height: u16, area_height: u16) -> Vec<u16> {
    let free_height = area_height.saturating_sub(card_height);
    let last = angles.len() as u16 - 1;
    if last == 0 {
        return vec![free_height / 2];
    }
    let step_min = (card_height + 1).min(free_height / last);
    let lowest = 1.0 - angles[usize::from(last)].cos();
    let mut tops: Vec<u16> = Vec::new();
    for (level, angle) in (0..).zip(angles) {
        let on_ellipse = ((1.0 - angle.cos()) / lowest * f64::from(free_height)).round() as u16;
        let below_previous = tops.last().map_or(0, |previous| previous + step_min);
        tops.push(on_ellipse.max(below_previous).min(free_height - (last - level) * step_min));
    }
    tops
}

pub(super) fn group_of(groups: &[NodeSet], node: NodeId) -> Option<usize> {
    groups.iter().position(|group| group.contains(node))
}

/// Whether two servers are in different groups. A server that has been removed may be in none.
pub(crate) fn are_apart(groups: &[NodeSet], one: NodeId, other: NodeId) -> bool {
    matches!((group_of(groups, one), group_of(groups, other)), (Some(one), Some(other)) if one != other)
}

/// The servers around the ring, clockwise from the top, such that each group sits together. If the groups already do so
/// in numerical order, that order is kept. A server without a group sits with the first group.
pub(crate) fn seating_order(node_count: usize, groups: &[NodeSet]) -> Vec<NodeId> {
    let nodes = || (0..node_count).map(NodeId::at_slot);
    let group = |node| group_of(groups, node).unwrap_or(0);
    let first_of_group = |node: &NodeId| nodes().position(|other| group(other) == group(*node));
    let mut order: Vec<_> = nodes().collect();
    // The ring wraps around, so servers at the end that belong to s1's group are already next to s1.
    if let Some(last_to_move) = order.iter().rposition(|node| first_of_group(node) != Some(0)) {
        order[..=last_to_move].sort_by_cached_key(first_of_group);
    }
    order
}
