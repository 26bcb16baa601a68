//! Answers to why-questions: the reasons, what is missing, and which keys could change it.
//!
//! The question is stored and answered again whenever the run moves, so an answer is never out of date.

use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::explain::why::{Answer, AnswerKind, Reason};
use crate::sim::play::names::node_word;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::Mode;
use crate::tui::view_model::keymap::{BindingId, KeyBinding};
use crate::tui::view_model::keys::{key_sequence, keys_for_server};
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::{View, words};

const ACTION_CHARS_MAX: usize = 40;

/// `None` if nothing was asked.
pub(super) fn sheet(view: &View<'_>) -> Option<Sheet> {
    let question = view.ui.question()?;
    let (first, others) = question.answers().split_first()?;
    let mut sheet = Sheet::titled(first.question.clone());
    if matches!(question.subject(), Subject::About(_) | Subject::Question(_)) {
        add_caveat(view, &mut sheet);
    }
    if first.kind == AnswerKind::Cause {
        sheet.group("because");
    }
    add_answer(view, first, &mut sheet);
    for answer in others {
        sheet.group(&answer.question);
        add_answer(view, answer, &mut sheet);
    }
    if let Subject::About(node) = *question.subject()
        && view.cluster.node(node).and_then(NodeView::role) == Some(Role::Leader)
    {
        let next_index_rule = if view.cluster.rules().is_pipelining() {
            "Unlike in Figure 2, this leader pipelines: it advances nextIndex when it sends, except between a rejection \
             and the next success."
        } else {
            "As in Figure 2, only a reply changes it."
        };
        sheet.group("what are next and match?").text(format!(
            "nextIndex is the next entry to send to a follower. {next_index_rule} matchIndex advances only with a reply, so 0 \
             means that nothing is confirmed."
        ));
    }
    Some(sheet)
}

/// Predictions assume that only time passes. Says so if the clock would also bring an action.
pub(super) fn add_caveat(view: &View<'_>, sheet: &mut Sheet) {
    if let Some((action, tick)) = view.simulation.outlook().repeated_action() {
        let action = words::clipped(action.as_bytes(), ACTION_CHARS_MAX);
        sheet.text(format!(
            "(s repeats the recorded `{action}` at tick {tick}; these predictions ignore that)"
        ));
    } else if view.simulation.chaos().is_some() {
        sheet.text("(predictions leave out what chaos will do)");
    }
}

fn add_answer(view: &View<'_>, answer: &Answer, sheet: &mut Sheet) {
    for reason in &answer.reasons {
        sheet.text(format!("{}{}", reason.text, rule_citation(view, reason)));
    }
    for missing in &answer.missing {
        sheet.text(format!("missing: {missing}"));
    }
    for next in &answer.next {
        let suggestion = match keys_for(&next.statement, view) {
            Some(keys) => format!("key {keys} ({}): {}", next.statement, next.so),
            None => format!(":{}: {}", next.statement, next.so),
        };
        sheet.rows.push(SheetRow::Bright(suggestion));
    }
}

/// Cites the source of a reason's rule, or says that the rule is off.
fn rule_citation(view: &View<'_>, reason: &Reason) -> String {
    match reason.rule {
        None => String::new(),
        Some(rule) if view.cluster.rules().is_on(rule.name) => format!(" ({})", rule.source),
        Some(_) if reason.says_off => String::new(),
        Some(rule) => format!(" ({} is off)", rule.word),
    }
}

/// The keys that perform a statement, if any: `t`, or `3 then t` if another server is selected.
///
/// It compares words, because `NextStep` and `KeyBinding` both have their statements only as text.
fn keys_for(statement: &str, view: &View<'_>) -> Option<String> {
    let words: Vec<_> = statement.split(' ').collect();
    let binding = view.keymap.bindings.iter().find(|binding| is_binding_for(binding, &words))?;
    if binding.is(BindingId::Tick) && view.simulation.outlook().repeated_action().is_some() {
        // The key alone would repeat that action.
        let fork = view.keymap.binding(BindingId::Fork);
        return Some(key_sequence([fork.shown(), binding.shown()]));
    }
    match server_to_select(&words, view) {
        None => Some(binding.shown()),
        Some(server @ NodeId(1..=9)) => Some(keys_for_server(view, server, binding)),
        Some(_) => None,
    }
}

/// Whether a pane key's statement matches `words` in its verb, its word count, and whether it names a server.
fn is_binding_for(binding: &KeyBinding, words: &[&str]) -> bool {
    let has_same_form = |pattern: &str| {
        let pattern: Vec<_> = pattern.split(' ').collect();
        pattern.first() == words.first()
            && pattern.len() == words.len()
            && named_server(&pattern).is_some() == named_server(words).is_some()
    };
    binding.modes.contains(&Mode::Panes) && binding.verb.split(", ").any(has_same_form)
}

/// The server that must be selected before a statement's key is pressed. `None` if the selection can stay.
fn server_to_select(words: &[&str], view: &View<'_>) -> Option<NodeId> {
    let selected = view.selected();
    let is_write = words.len() > 2;
    let target = if is_write && selected.role() == Some(Role::Leader) {
        // The key would send the write to the selected server, even if that is a stale leader.
        view.facts.leader?.id()
    } else {
        named_server(words)?
    };
    if target == selected.id() { None } else { Some(target) }
}

/// The server that a two-word statement names.
fn named_server(words: &[&str]) -> Option<NodeId> {
    let [_, name] = words else { return None };
    node_word(name)
}
