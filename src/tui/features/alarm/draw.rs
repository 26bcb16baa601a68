//! Alarm overlay: an invariant has just been violated, and the run waits until the user has read about it.

use crate::sim::check::{Invariant, Violation, ViolationKind};
use crate::tui::cluster_panes::members;
use crate::tui::feed::caption::remark_on_stale_answer;
use crate::tui::state::{Mode, Pane};
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, words};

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
    let worst = violations.iter().map(|it| it.invariant).max_by_key(|it| it.harm());
    let mut sheet = Sheet { alarm: worst, ..Sheet::titled(name) };
    for violation in violations {
        sheet.rows.push(SheetRow::Bright(violation.sentence()));
        sheet.rows.extend(stale_answer(view, violation));
    }
    sheet.rows.extend(view.two_leaders().into_iter().flat_map(|it| members::rows(view, &it)));
    sheet.rows.extend(remarks(view));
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

/// The alarm in brief, as the presenter view's text. `None` unless it is open.
pub(crate) fn presenter_rows(view: &View<'_>) -> Option<Vec<SheetRow>> {
    let violations = view.ui.alarm.violations();
    let first = violations.first()?;
    let what = words::sentence(&format!("{first}, {}", first.circumstances()));
    let title = format!("{} {}", view.theme.signs.no, sheet(view).name);
    let mut rows = vec![SheetRow::Bold(title), SheetRow::Bright(what)];
    rows.extend(stale_answer(view, first).into_iter().chain(remarks(view)));
    rows.push(SheetRow::Text(format!("What must hold: {}", first.invariant.row().sentence)));
    Some(rows)
}

fn stale_answer(view: &View<'_>, violation: &Violation) -> Option<SheetRow> {
    let feed = view.simulation.feed();
    let event =
        feed.get(feed.position_of(violation.event)).filter(|it| it.id == violation.event)?;
    remark_on_stale_answer(view.row_context(), event).map(SheetRow::Text)
}

fn remarks(view: &View<'_>) -> impl Iterator<Item = SheetRow> {
    let violated = || view.simulation.violations().iter().map(|it| it.invariant);
    let risk = if violated().all(|it| it == Invariant::QuorumsOverlap) {
        "So far this is only a risk: two majorities may share no server."
    } else {
        "So far this is only a risk: no client has had a wrong answer."
    };
    let has_cancelled = view.ui.alarm.open.as_ref().is_some_and(|it| it.has_cancelled_command);
    let lacks_session =
        view.ui.alarm.violations().iter().any(|it| it.kind == ViolationKind::NoSession);
    let remarks = [
        lacks_session.then_some(
            "A session prevents this: end the command with a client and a number, as in x+=1 c1:1.",
        ),
        violated().all(Invariant::is_only_a_risk).then_some(risk),
        has_cancelled.then_some("Your command has ended early."),
    ];
    remarks.into_iter().flatten().map(|it| SheetRow::Text(it.to_owned()))
}
