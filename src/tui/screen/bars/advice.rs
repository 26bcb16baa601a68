//! The footer's advice in a contested election: which candidate reaches a voter first, and the keys to change that.

use crate::raft::ids::NodeId;
use crate::session::chaos::Chaos;
use crate::sim::explain::facts::election::{self, Advice, Choice, Election};
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::words::keys_for_server;

/// Appended to all advice, because advice replaces the key hints.
const STEP_HINT: &str = " `e` step";

/// The advice for this moment, if the user is free to follow it.
pub(crate) fn advice(view: &View<'_>) -> Option<Advice> {
    if can_follow_advice(view) {
        election::advice(view.simulation.explainer().undecided_election()?)
    } else {
        None
    }
}

fn can_follow_advice(view: &View<'_>) -> bool {
    let simulation = view.simulation;
    // Advice would contradict a play or a task. After going back in time, `s` repeats recorded actions, so predictions
    // would be wrong. Chaos can spoil them too.
    let has_script = simulation.narrator().can_continue()
        || simulation.attempt().is_some()
        || simulation.outlook().repeated_action().is_some()
        || simulation.chaos().is_some_and(Chaos::is_about_to_act);
    // With a client that writes all the time, looking ahead would make each key slow.
    let is_busy =
        view.ui.clock.is_running() || simulation.is_busy() || view.cluster.load().is_some();
    let needs_other_keys = view.top_pane().is_some()
        || view.ui.what_if.is_editing()
        || view.ui.selection.focused_pane() == Pane::Messages;
    !has_script
        && !is_busy
        && !needs_other_keys
        && !view.hides_answers
        && !view.is_replay()
        && !view.ui.display.presents()
}

/// In a contested election, explains why a candidate counts fewer votes than the other servers have cast for it.
fn votes_in_flight(view: &View<'_>, election: Election<'_>) -> Option<String> {
    let candidate = view.first_candidate()?;
    let count = election::votes_in_flight(election, candidate).len();
    let votes = match count {
        0 => return None,
        1 => format!("1 vote for {} is", candidate.id()),
        _ => format!("{count} votes for {} are", candidate.id()),
    };
    Some(format!("{votes} still in flight. Press `s`."))
}

/// The wordings of the advice, longest first. Keys are enclosed in backticks.
fn wordings(view: &View<'_>, advice: Advice) -> Vec<String> {
    let Advice { voter, first_candidate: first, choice } = advice;
    let prediction = format!("{voter} will hear {first} first");
    // Select the voter, press `<`, and choose the sender.
    let keys = |rival: NodeId| {
        format!(
            "`{} then {}`",
            keys_for_server(view, voter, view.keymap.binding(BindingId::Deliver)),
            rival.0
        )
    };
    match choice {
        Choice::Wait => vec![
            format!("{prediction}, and the vote will be split. Press `s`."),
            format!("{prediction}, and the vote splits. Press `s`."),
        ],
        Choice::Split { rival, steps } => {
            let split_advice = split_advice(&keys(rival), steps);
            vec![
                format!("{prediction}. {split_advice}: it hears {rival} first."),
                format!("{prediction}. {split_advice}."),
                format!("{split_advice}."),
                format!("To start a split vote, press {}.", keys(rival)),
            ]
        }
        Choice::AddCandidate { rival, new_candidate, steps } => {
            let elect = keys_for_server(view, new_candidate, view.keymap.binding(BindingId::Elect));
            let split_advice = split_advice(&format!("`{elect}`"), steps);
            vec![
                format!("{prediction}, or {rival} after {}. {split_advice}.", keys(rival)),
                format!("{} lets {voter} hear {rival}. {split_advice}.", keys(rival)),
                format!("{prediction}. {split_advice}."),
                format!("{split_advice}."),
            ]
        }
        Choice::Prefer { rival } => vec![
            format!("{prediction}. Press {} to let it hear {rival} first.", keys(rival)),
            format!("Press {} to let {voter} hear {rival} first.", keys(rival)),
        ],
    }
}

/// Recommends `keys` as the first of the `steps` after which only time has to pass.
fn split_advice(keys: &str, steps: usize) -> String {
    match steps {
        1 => format!("For a split vote, press {keys}"),
        _ => format!("For a split vote ({steps} steps), first press {keys}"),
    }
}

/// The longest wording that fits into a footer of this width.
pub(super) fn text(view: &View<'_>, width: u16) -> Option<String> {
    if !can_follow_advice(view) {
        return None;
    }
    let fits = |text: &String| columns(&text.replace('`', "")) < width;
    let election = view.simulation.explainer().undecided_election()?;
    match election::advice(election) {
        Some(advice) => wordings(view, advice).into_iter().map(|text| text + STEP_HINT).find(fits),
        None => votes_in_flight(view, election).map(|text| text + STEP_HINT).filter(fits),
    }
}

/// Draws the advice, and highlights the keys between its backticks.
pub(super) fn draw(view: &View<'_>, text: &str, pen: &mut Pen<'_>) {
    pen.skip(1);
    for (index, part) in text.split('`').enumerate() {
        let is_key = index % 2 == 1;
        pen.text(part, if is_key { view.theme.key() } else { view.theme.text() });
    }
}
