//! The welcome text, which the reading column shows until something happens.

use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;

use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::{View, words};

/// The welcome text: which server will start the first election, and which keys to try.
pub(crate) fn welcome(view: &View<'_>) -> Sheet {
    let prediction = first_timeout(view);
    let has_timers = prediction.is_some();
    let explanation =
        if has_timers { explain_timers(view) } else { "No election timer runs.".to_owned() };
    let mut rows = vec![SheetRow::Bright(format!("There is no leader yet. {explanation}"))];
    rows.extend(prediction.map(SheetRow::Bold));
    // While the clock runs, the timers are the thing to watch.
    if !view.ui.clock.is_running() {
        let election_keys: &[_] = if has_timers {
            &[
                (BindingId::RunOrPause, "watch the election"),
                (BindingId::Elect, "start one, and step with e"),
                (BindingId::NextMilestone, "go to the next milestone"),
            ]
        } else {
            &[(BindingId::Elect, "start an election"), (BindingId::Step, "step through it")]
        };
        let other_keys = [
            (BindingId::Lessons, "learn Raft, or see a log repaired"),
            (BindingId::Help, "all keys, or ask a question"),
        ];
        for (index, &(id, label)) in election_keys.iter().chain(&other_keys).enumerate() {
            rows.push(SheetRow::blank());
            rows.push(SheetRow::KeyHint { key: view.keymap.key(id), label, is_next: index == 0 });
        }
    }
    let is_textbook = view.cluster.setup().is_textbook();
    let title = if is_textbook { "Welcome: these servers follow Figure 2" } else { "Welcome" };
    Sheet { rows, ..Sheet::titled(title) }
}

fn explain_timers(view: &View<'_>) -> String {
    let effect = if view.cluster.setup().node.prevote {
        "its server asks whether it could win"
    } else {
        "an election begins"
    };
    format!("When a timer runs out, {effect}.")
}

/// Names the servers whose timers run out first. `None` if no timer runs.
fn first_timeout(view: &View<'_>) -> Option<String> {
    let ticks_left = |node| view.facts.runs_out_in(node);
    let shortest = view.cluster.nodes().filter_map(ticks_left).min()?;
    let first = view.cluster.nodes().filter(|node| ticks_left(*node) == Some(shortest));
    let names: Vec<_> = first.map(NodeView::id).collect();
    let verb = if names.len() == 1 { "is" } else { "are" };
    let ticks = words::count(shortest, "tick", "ticks");
    Some(format!("{} {verb} due first, in {ticks}.", join_with("and", names)))
}
