//! The list of senders, from which the user chooses the message that a server receives next.

use super::list::describe;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::transport::InFlight;
use crate::sim::cluster::ClusterView;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::View;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// From this width on, a row of the list names its link.
const WIDTH_WITH_LINKS: u16 = 28;

/// The servers that have a message in flight to `receiver`.
pub(crate) fn senders(cluster: ClusterView<'_>, receiver: NodeId) -> NodeSet {
    let envelopes = cluster.messages_in_flight().map(|flight| &flight.envelope);
    envelopes.filter(|envelope| envelope.to == receiver).map(|envelope| envelope.from).collect()
}

/// The messages in flight on a link, oldest first.
pub(crate) fn on_link(
    cluster: ClusterView<'_>,
    from: NodeId,
    to: NodeId,
) -> impl Iterator<Item = &InFlight> {
    cluster
        .messages_in_flight()
        .filter(move |flight| flight.envelope.from == from && flight.envelope.to == to)
}

/// The server that a digit key stands for.
pub(crate) fn sender_of(key: Key) -> Option<NodeId> {
    match key.code {
        KeyCode::Char(digit) if key.types() => Some(NodeId(digit.to_digit(10)?.into())),
        _ => None,
    }
}

pub(crate) fn key_of(sender: NodeId) -> Option<Key> {
    char::from_digit(u32::try_from(sender.0).ok()?, 10).map(Key::char)
}

/// The rows of the list that show a sender. If space is short, the blank row above them is left out.
fn rows(view: &View<'_>, receiver: NodeId, list: Rect) -> impl Iterator<Item = (u16, NodeId)> {
    let senders = senders(view.cluster, receiver);
    let has_blank_row = list.height > cells(senders.len());
    let first_row = u16::from(has_blank_row);
    (first_row..list.height).zip(senders.iter())
}

/// Draws each sender's digit, and the message that the digit delivers.
pub(super) fn draw_list(view: &View<'_>, receiver: NodeId, list: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    for (row, sender) in rows(view, receiver, list) {
        let mut flights = on_link(view.cluster, sender, receiver);
        let Some(oldest) = flights.next() else { continue };
        let counter = match flights.count() {
            0 => String::new(),
            count => format!(" +{count}"),
        };
        let mut pen = Pen::on(buffer, list, row, theme);
        pen.text(&format!(" {} ", sender.0), theme.ask()).skip(1);
        if list.width >= WIDTH_WITH_LINKS {
            pen.text(&format!("{sender}{}{receiver} ", theme.signs.next), theme.text());
        }
        let width = pen.room().saturating_sub(columns(&counter));
        pen.cut(&describe(view, oldest), width, theme.loud()).text(&counter, theme.label());
    }
}

/// The digit that a click in the list presses.
pub(super) fn list_key(
    view: &View<'_>,
    receiver: NodeId,
    list: Rect,
    position: Position,
) -> Option<Key> {
    if !list.contains(position) {
        return None;
    }
    let (_, sender) = rows(view, receiver, list).find(|(row, _)| list.y + row == position.y)?;
    key_of(sender)
}
