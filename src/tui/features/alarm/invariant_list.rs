//! Invariant list: whether each one holds and, if not, which server violated it, when, and with which rules off.

use crate::sim::check::{DiskLosses, INVARIANTS, Invariant, InvariantRow, Violation};
use crate::tui::state::{Mode, Pane, Ui};
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Invariants,
    name: "Invariants",
    modes: &[Mode::Of(Pane::Invariants), Mode::List, Mode::Everywhere],
    sheet: Some(sheet),
    ..PANE_DEFAULTS
};

fn sheet(view: &View<'_>) -> Sheet {
    let description = match INVARIANTS.get(view.ui.pane_scroll(Pane::Invariants).cursor) {
        Some(invariant) => description(invariant, violation_of(view, invariant.name)),
        None => String::new(),
    };
    Sheet {
        caption: summary(view),
        rows: INVARIANTS.iter().map(|invariant| invariant_row(view, invariant)).collect(),
        description: Some(description),
        ..Sheet::titled("Invariants")
    }
}

/// The alarm's invariant, or the one under the cursor of the list.
pub(super) fn selected_invariant(ui: &Ui) -> Option<Invariant> {
    match ui.top_pane()? {
        Pane::Alarm => ui.alarm.violations().first().map(|violation| violation.invariant),
        Pane::Invariants => {
            INVARIANTS.get(ui.pane_scroll(Pane::Invariants).cursor).map(|row| row.name)
        }
        _ => None,
    }
}

/// Whether the selected invariant has been violated.
pub(crate) fn is_broken(view: &View<'_>) -> bool {
    selected_invariant(view.ui).is_some_and(|invariant| violation_of(view, invariant).is_some())
}

fn violation_of<'a>(view: &View<'a>, invariant: Invariant) -> Option<&'a Violation> {
    view.simulation.violations().iter().find(|violation| violation.invariant == invariant)
}

fn summary(view: &View<'_>) -> String {
    let total = INVARIANTS.len();
    let mut parts = vec![match view.simulation.violations().len() {
        0 => format!("all {total} hold"),
        1 => format!("1 of {total} is violated"),
        violated => format!("{violated} of {total} are violated"),
    }];
    let DiskLosses { wiped, rotted } =
        view.simulation.history().current_run().checker().faults_outside_model();
    if !wiped.is_empty() {
        parts.push(format!("lost disks: {wiped}"));
    }
    if !rotted.is_empty() {
        parts.push(format!("damaged disks: {rotted}"));
    }
    parts.join("; ")
}

fn invariant_row(view: &View<'_>, invariant: &InvariantRow) -> SheetRow {
    let violation = violation_of(view, invariant.name);
    let signs = view.theme.signs;
    SheetRow::Item {
        sign: if violation.is_some() { signs.no } else { signs.yes }.to_string(),
        name: invariant.word.to_owned(),
        remark: match violation {
            Some(violation) => format!("VIOLATED at tick {}: {violation}", violation.tick),
            None => invariant.sentence.to_owned(),
        },
        alert: violation.map(|it| {
            if it.invariant.is_only_a_risk() { view.theme.warning() } else { view.theme.lost() }
        }),
    }
}

fn description(invariant: &InvariantRow, violation: Option<&Violation>) -> String {
    let InvariantRow { source, sentence, .. } = invariant;
    match violation {
        Some(violation) => format!(
            "Violated at tick {}: {violation}, {} (event {}). {sentence} ({source})",
            violation.tick,
            violation.circumstances(),
            violation.event.0,
        ),
        None => format!("{sentence} ({source}) It has held up to now."),
    }
}
