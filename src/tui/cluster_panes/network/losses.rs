//! The messages that the last action lost: which of them get a cross on the ring, and a sentence that names them.

use crate::raft::ids::NodeSet;
use crate::raft::transport::MessageKind;
use crate::session::feed::LostMessage;
use crate::sim::explain::logs::joined;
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

/// Says what the crosses stand for. `None` while the clock runs, because the sentence would change with every tick.
pub(crate) fn sentence(view: &View<'_>) -> Option<String> {
    if view.ui.is_running || view.simulation.is_live() || view.shows().viewpoint.is_some() {
        return None;
    }
    let losses = notable_losses(view);
    let first = losses.first()?;
    if losses.len() == 1 {
        return Some(format!(
            "The {} from {} to {} was lost.",
            first.kind.name(),
            first.from,
            first.to
        ));
    }
    let senders: NodeSet = losses.iter().map(|lost| lost.from).collect();
    let receivers: NodeSet = losses.iter().map(|lost| lost.to).collect();
    let is_in_all = |server: &_| losses.iter().all(|lost| [lost.from, lost.to].contains(server));
    let messages = if senders.len() == 1 || receivers.len() == 1 {
        format!("Messages from {} to {}", joined(senders), joined(receivers))
    } else if let Some(server) = [first.from, first.to].into_iter().find(is_in_all) {
        format!("Messages to and from {server}")
    } else {
        "Several messages".to_owned()
    };
    Some(format!("{messages} were lost."))
}
