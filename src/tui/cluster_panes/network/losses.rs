//! The messages that the last action lost: which of them get a cross on the ring.

use crate::raft::transport::MessageKind;
use crate::session::feed::LostMessage;
use crate::tui::view_model::View;

/// The most lost messages that each get their own cross.
const CROSSES_MAX: usize = 6;

/// The messages that the last action lost, apart from heartbeats.
fn notable_losses<'a>(view: &View<'a>) -> Vec<&'a LostMessage> {
    view.simulation.feed().lost().filter(|it| it.kind != MessageKind::Heartbeat).collect()
}

/// The lost messages that get a cross.
pub(super) fn shown_losses<'a>(view: &View<'a>) -> Vec<&'a LostMessage> {
    let mut losses = notable_losses(view);
    // Many crosses would bury the walls, so each sender then gets only one.
    if losses.len() > CROSSES_MAX {
        losses.sort_by_key(|lost| lost.from);
        losses.dedup_by_key(|lost| lost.from);
    }
    losses
}
