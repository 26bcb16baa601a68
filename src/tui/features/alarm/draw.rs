//! Alarm overlay: an invariant has just been violated, and the run waits until the user has read about it.

use crate::tui::feed::caption::remark_on_stale_answer;
use crate::tui::state::{Mode, Pane};
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Alarm,
    name: "Alarm",
    modes: &[Mode::Of(Pane::Alarm), Mode::Play, Mode::Panes, Mode::Everywhere],
    sheet: Some(sheet),
    ..PANE_DEFAULTS
};

/// The violations: which server caused them, and which rules are off.
pub(crate) fn sheet(view: &View<'_>) -> Sheet {
    let violations = view.ui.alarm.violations();
    let name = match violations {
        [] => String::new(),
        [only] => format!("VIOLATED {}", only.invariant),
        [first, more @ ..] => format!("VIOLATED {} and {} more", first.invariant, more.len()),
    };
    let mut sheet = Sheet { is_alarm: true, ..Sheet::titled(name) };
    for violation in violations {
        sheet.rows.push(SheetRow::Bright(violation.sentence()));
        let feed = view.simulation.feed();
        let event =
            feed.get(feed.position_of(violation.event)).filter(|it| it.id == violation.event);
        if let Some(remark) = event.and_then(|it| remark_on_stale_answer(view.row_context(), it)) {
            sheet.text(remark);
        }
    }
    if view.ui.alarm.open.as_ref().is_some_and(|alarm| alarm.has_cancelled_command) {
        sheet.text("Your command has ended early.");
    }
    // One fault often causes several violations in a row, so mention the first, without claiming that it is the cause.
    if let Some(earliest) = view.simulation.violations().first()
        && !violations.contains(earliest)
    {
        sheet.text(format!("The first violation of this run: {}", earliest.sentence()));
    }
    for violation in violations {
        let invariant = violation.invariant.row();
        sheet.text(format!("{} ({}): {}", invariant.word, invariant.source, invariant.sentence));
    }
    sheet
}
