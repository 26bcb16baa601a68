//! Why-questions about the selection, and their answers.

use super::state::{Question, Subject};
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::session::Simulation;
use crate::session::why::lost_writes::Deletion;
use crate::sim::cluster::{Fact, NodeView};
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::tui::cluster_panes::now::events::causes::about_violation;
use crate::tui::parsers::why::Why;
use crate::tui::state::{App, Overlay, Pane};

/// Why a server does not lead, what it waits for, why a rule made it refuse, why it deleted entries, and why its answer
/// was stale.
fn answers_about(simulation: &Simulation, node: NodeId) -> Vec<Answer> {
    let mut answers = vec![simulation.why(WhyQuestion::Waits(node))];
    match simulation.view().node(node).and_then(NodeView::role) {
        // For a candidate, the main question is why it is not leader yet.
        Some(Role::Candidate) => answers.insert(0, simulation.why(WhyQuestion::NotLeader(node))),
        Some(_) => answers.push(simulation.why(WhyQuestion::NotLeader(node))),
        None => {}
    }
    let refusal = simulation.why(WhyQuestion::Refused(node));
    if refusal.reasons.iter().any(|reason| reason.rule.is_some()) {
        answers.push(refusal);
    }
    match simulation.explainer().writes().why_deleted(node) {
        // If the server has just lost entries, that is probably what the user wants to know about.
        Some(Deletion { answer, is_recent: true }) => answers.insert(0, answer),
        Some(Deletion { answer, is_recent: false }) => answers.push(answer),
        None => {}
    }
    if let Some((read, _)) =
        simulation.requests().last_answer().filter(|(it, _)| it.replacing_write().is_some())
    {
        let answer = || simulation.why(WhyQuestion::NotAnswered(read.id));
        let newest = simulation.milestones().key_events().next().map(|it| &it.event.fact);
        // Right after a stale answer, the question is about that, whichever server is selected.
        if matches!(newest, Some(Fact::Answered { request, .. }) if *request == read.id) {
            answers.insert(0, answer());
        } else if read.node == Some(node) {
            answers.push(answer());
        }
    }
    answers
}

/// Explains the open alarm, or else the selection in the focused pane.
pub(crate) fn explain_selection(app: &mut App) {
    let view = app.view();
    let violation = app.ui.alarm.violations().first();
    let subject = if let Some(violation) = violation {
        Subject::Past(about_violation(&view, violation))
    } else {
        let pane = app.ui.top_pane().filter(|pane| *pane == Pane::Answers);
        let subject_of_selection = view.row(pane.unwrap_or(app.ui.selection.focused_pane())).why;
        subject_of_selection(&view)
    };
    open(app, subject);
}

/// Answers a question that the user has typed.
pub(crate) fn ask(app: &mut App, why: Why) -> Result<(), String> {
    match why {
        Why::Selection => explain_selection(app),
        Why::Server(node) => open(app, Subject::About(node)),
        Why::Question(question) => open(app, Subject::Question(question)),
        Why::Write(text) => ask_about_write(app, &text)?,
        Why::WhatIf(line) => {
            app.simulation.parse(&line).map_err(|error| error.fault.to_string())?;
            open(app, Subject::WhatIf(line));
        }
    }
    Ok(())
}

/// Explains what became of a write. `text` may be a whole sentence: `why did s1 lose x=5?`
fn ask_about_write(app: &mut App, text: &str) -> Result<(), String> {
    let words = text.split_whitespace().map(|word| word.trim_end_matches('?'));
    let mut candidates = std::iter::once(text).chain(words);
    let writes = app.simulation.explainer().writes();
    let Some(request) = candidates.find_map(|write| writes.last_write(write)) else {
        let write = text.split_whitespace().find(|word| word.contains('=')).unwrap_or(text);
        return Err(format!("no client has asked for {}", write.trim_end_matches('?')));
    };
    open(app, Subject::Question(WhyQuestion::NotAnswered(request)));
    Ok(())
}

fn open(app: &mut App, subject: Subject) {
    let answers = subject.answers(&app.simulation);
    let answered_at = app.simulation.history().here();
    app.ui.open_overlay(Overlay::Details(Some(Question { subject, answers, answered_at })));
}

/// Recomputes the answers if the run has moved since they were computed.
pub(crate) fn refresh(app: &mut App) {
    let here = app.simulation.history().here();
    if let Some(Overlay::Details(Some(question))) = app.ui.overlay_mut()
        && question.answered_at != here
    {
        question.answers = question.subject.answers(&app.simulation);
        question.answered_at = here;
    }
}

impl Subject {
    /// The answers for the current moment.
    fn answers(&self, simulation: &Simulation) -> Vec<Answer> {
        match self {
            Self::About(node) => answers_about(simulation, *node),
            Self::Question(question) => vec![simulation.why(*question)],
            // The line was parsed when it was entered, so no error is expected.
            Self::WhatIf(line) => simulation.what_if_line(line).unwrap_or_default(),
            Self::Past(answer) => vec![answer.clone()],
        }
    }
}
