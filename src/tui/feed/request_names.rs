//! Names requests by their content instead of their number, for the Why pane and its filter.

use crate::raft::node::event::words::{Sentence, Wording};
use crate::session::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{self, Fact, RequestId};
use crate::sim::explain::wording::names::request_as_noun;
use crate::sim::explain::{Explanation, explain_as};

/// Escapes and shortens a key or a value.
type FormatBytes = fn(&[u8]) -> String;

/// Explains an event, naming requests by their content.
pub(crate) fn explain_with_request_names(
    simulation: &Simulation,
    event: &ClusterEvent,
    wording: Wording,
    display: FormatBytes,
) -> Explanation {
    let explanation = explain_as(event, wording);
    match &event.fact {
        Fact::Asked { .. } => Explanation { what: explanation.brief.clone(), ..explanation },
        Fact::Answered { request, outcome } => {
            let Sentence { what, brief, .. } =
                event::answered(&request_name(simulation, *request, display), outcome);
            Explanation { what, brief, ..explanation }
        }
        // Only the simulation can name the message.
        Fact::Delayed { .. } | Fact::Copied { .. } => simulation.explain_as(event, wording),
        _ => explanation,
    }
}

/// Names a request by its content: `x=5`, `the read of x`. Falls back to its number, `r1`, if it is no longer on record.
pub(crate) fn request_name(
    simulation: &Simulation,
    request: RequestId,
    display: FormatBytes,
) -> String {
    match simulation.requests().iter().rfind(|record| record.id == request) {
        Some(record) => request_as_noun(&record.what, display),
        None => request.to_string(),
    }
}
