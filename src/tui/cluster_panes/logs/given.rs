//! Builds the rows for logs that the user has typed or is editing. These may be invalid logs, which no server could hold.

use crate::raft::ids::Index;
use crate::raft::log::LogPosition;
use crate::raft::node::{Role, Rules};
use crate::session::facts_of;
use crate::sim::exam::{Answers, Logs};
use crate::tui::toolkit::picture::{Condition, Count, CutOff, Picture, Row, Selection, fit, paint};
use crate::tui::view_model::View;
use crate::tui::view_model::picture::of_given_logs;
use crate::tui::widgets::log_editor::{Canvas, LogEditor};
use ratatui::buffer::Buffer;

/// How many entries are kept on each side of the first one that differs or is pointed at.
const NEIGHBOURS: u64 = 16;

/// Returns the typed logs if the Answers pane is about them. They replace the rows of the run, whose assumed state would
/// give answers away.
pub(super) fn shown<'a>(view: &View<'a>) -> Option<&'a Logs> {
    view.ui.shown_answers().filter(|pane| pane.moment().is_none())?.current_logs()
}

/// The logs that the Answers pane is about. The entries that the selected answer is about are pointed at.
pub(super) fn picture_for_answers<'a>(view: &View<'_>, logs: &'a Logs) -> Picture<'a> {
    let mut picture = as_typed(view, logs, view.cluster.rules());
    // While the user types, `logs` may be a preview to which the answers do not apply.
    if let Some(answers) = view.ui.shown_answers().filter(|_| !view.is_typing()) {
        for row in &mut picture.rows {
            for tile in &mut row.log.tiles {
                tile.marks.is_pointed_at = answers
                    .points_at(row.server, LogPosition { index: tile.index, term: tile.term });
            }
        }
        let selection = Selection { server: view.ui.selection.server(), index: None };
        picture.selection = (!view.ui.display.presents()).then_some(selection);
    }
    bounded(picture)
}

/// Draws the state that Enter in the editor leads to.
pub(crate) fn draw_edited(
    view: &View<'_>,
    editor: &LogEditor,
    canvas: Canvas<'_>,
    buffer: &mut Buffer,
) {
    let Some((typed, area)) = editor.logs().zip(editor.table_area(canvas)) else { return };
    let started;
    let picture = if editor.statements().is_some_and(|statements| statements.is_empty()) {
        as_held(view, typed)
    } else if let Some(copy) = editor.edited_run() {
        as_held(&view.with_facts(facts_of(copy)), editor.answers().map_or(typed, Answers::logs))
    } else {
        started =
            editor.answers().filter(|_| view.shows().log_verdict).map(Answers::logs_as_started);
        let rules = editor.original().map_or(Rules::ALL, |original| original.setup.rules);
        as_typed(view, started.as_ref().unwrap_or(typed), rules)
    };
    paint(&view.place_rows(&bounded(picture), area), view.theme, buffer);
}

/// The logs with the roles and marks of the servers that hold them.
fn as_held<'a>(run: &View<'_>, logs: &'a Logs) -> Picture<'a> {
    let mut picture = of_given_logs(logs, Index::ZERO);
    for row in &mut picture.rows {
        let Some(node) = run.cluster.node(row.server) else { continue };
        row.status = run.status(node);
        row.is_out_unawares = run.is_out_unawares(node);
        row.term = Some(node.hard_state().term);
        row.log.commit_index = node.is_up().then(|| node.commit_index());
        for tile in &mut row.log.tiles {
            if let Some(entry) = node.log().entry(tile.index) {
                tile.marks = run.marks(node, entry, run.shows().conflict_marks);
            }
        }
    }
    picture
}

/// The logs with the roles and marks that follow from their text, for a run with these rules.
fn as_typed<'a>(view: &View<'_>, logs: &'a Logs, rules: Rules) -> Picture<'a> {
    let mut picture = of_given_logs(logs, Index::ZERO);
    let shows_conflicts = view.shows().log_verdict && !view.ui.what_if.has_hidden_answers();
    let committer = logs.by_server().map(|(_, log)| log).max_by_key(|log| log.commit_index());
    for row in &mut picture.rows {
        let log = logs.log(row.server);
        row.log.commit_index = (!row.is_down()).then(|| log.commit_index());
        let conflict = committer.filter(|_| shows_conflicts).and_then(|committer| {
            committer.first_conflict_with(log).filter(|index| *index <= committer.commit_index())
        });
        for tile in &mut row.log.tiles {
            tile.marks.is_conflict = conflict.is_some_and(|first| first <= tile.index);
        }
        if row.status.role == Some(Role::Leader) && row.status.condition.is_none() {
            judge_leader(row, logs, rules);
        }
    }
    picture
}

fn judge_leader(row: &mut Row<'_>, logs: &Logs, rules: Rules) {
    let reached = logs.reached(row.server, rules);
    if logs.is_stale_leader(row.server, rules) {
        row.status.condition = Some(Condition::Stale);
    } else if !reached.is_enough() {
        row.status.cut_off =
            Some(CutOff { reached: Count::of(reached), direction: logs.direction(row.server) });
    }
}

/// Keeps the newest entries, and those around the first that differs and the first that is pointed at.
fn bounded(mut picture: Picture<'_>) -> Picture<'_> {
    let last = picture.last_index();
    let differs = |index: &Index| {
        let mut terms = picture.rows.iter().filter_map(|row| Some(row.log.tile(*index)?.term));
        terms.next().is_some_and(|first| terms.any(|term| term != first))
    };
    let first_difference = (1..=last.0).map(Index).find(differs);
    let tiles = picture.rows.iter().flat_map(|row| &row.log.tiles);
    let first_pointed = tiles.filter(|tile| tile.marks.is_pointed_at).map(|tile| tile.index).min();
    for row in &mut picture.rows {
        row.log.first_conflict = first_difference;
        row.log.tiles.retain(|tile| {
            let is_near = |other: Index| other.0.abs_diff(tile.index.0) <= NEIGHBOURS;
            tile.index.plus(fit::ENTRIES_MAX) > last
                || first_difference.is_some_and(is_near)
                || first_pointed.is_some_and(is_near)
        });
    }
    picture
}
