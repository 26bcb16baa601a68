//! Explains an event or a violation by its chain of causes.

use crate::session::Simulation;
use crate::sim::check::Violation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Cause;
use crate::sim::explain::why::{Answer, Reason};
use crate::tui::view_model::View;

/// Explains an event and its chain of causes.
pub(crate) fn explain_event(view: &View<'_>, event: &ClusterEvent) -> Answer {
    let simulation = view.simulation;
    let causes = simulation.causes_of(event.id);
    let mut reasons = vec![reason_of(simulation, event)];
    reasons.extend(simulation.explainer().writes().acknowledgement_text(event).map(Reason::plain));
    reasons.extend(causes.iter().map(|cause| reason_of(simulation, cause)));
    let question = format!("why did this happen at tick {}?", event.tick);
    let answer = Answer { question, reasons, ..Answer::default() };
    let root_cause = causes.last().unwrap_or(event);
    answer.ending(&origin(simulation, root_cause))
}

fn reason_of(simulation: &Simulation, event: &ClusterEvent) -> Reason {
    let explanation = simulation.explain(event);
    let text = format!("tick {}: {}: {}", event.tick, explanation.sentence(), explanation.because);
    Reason::of_event(&explanation, text)
}

/// Explains a violation: the rules that would have prevented it, and the event that caused it with its chain of causes.
pub(crate) fn about_violation(view: &View<'_>, violation: &Violation) -> Answer {
    let mut reasons = vec![Reason::plain(violation.sentence())];
    for rule in violation.broken_rules() {
        reasons.push(Reason::plain(format!("{rule} says: {}", rule.row().sentence)));
    }
    if let Some(event) = view.simulation.event(violation.event) {
        reasons.extend(explain_event(view, &event).reasons);
    }
    let question = format!("why was {} violated?", violation.invariant);
    Answer { question, reasons, ..Answer::default() }
}

/// Describes the root of a chain of causes.
pub(crate) fn origin(simulation: &Simulation, event: &ClusterEvent) -> String {
    match event.cause {
        Cause::Hand | Cause::Tick | Cause::Request(_) => {
            simulation.explainer().cause_in_words(event)
        }
        Cause::Message(_) | Cause::Sync(_) => "its cause is too far back to look up".to_owned(),
    }
}
