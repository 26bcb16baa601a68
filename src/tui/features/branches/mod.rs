//! The branch tree: opening it, going to a branch, and comparing with one.

mod comparison;
pub(crate) mod draw;
pub(crate) mod keys;
pub mod state;

use crate::session::facts_of;
use crate::sim::explain::facts::reach::Reach;
use crate::sim::history::{BranchId, History, TravelError, Waypoint};
use crate::tui::state::layout::below_heading;
use crate::tui::state::{App, Overlay, Pane};
use crate::tui::toolkit::wrap::wrap_hanging;
use crate::tui::view_model::KeyResult;
use crate::tui::view_model::sheet::footer_text_width;
use draw::{BranchLayout, HANGING_INDENT, branches_in_order, selected_branch, visible_line_count};
use ratatui::layout::Rect;
use state::{BranchEnd, BranchTree};

/// Only this many of the newest branches show a leader, because finding it means replaying to the branch's end.
const REPLAYED_BRANCHES_MAX: usize = 16;

pub(crate) fn open(app: &mut App) {
    let history = app.simulation.history();
    let branches = branches_in_order(history);
    let mut by_age = branches.clone();
    by_age.sort_unstable();
    let newest = &by_age[by_age.len().saturating_sub(REPLAYED_BRANCHES_MAX)..];
    let replayed: Vec<_> = branches.iter().copied().filter(|it| newest.contains(it)).collect();
    let ends = branch_ends(history, &replayed);
    app.ui.open_overlay(Overlay::Branches(BranchTree { ends, comparison: None }));

    let current = history.here().branch;
    let is_at_end = history.here() == history.end_of(current);
    let selected = if is_at_end {
        // At the end of the current branch there is nothing to go to or compare, so select the newest other branch.
        branches.iter().copied().filter(|branch| *branch != current).max().unwrap_or(current)
    } else {
        current
    };
    let row = branches.iter().position(|branch| *branch == selected);
    app.ui.pane_scroll_mut(Pane::Branches).cursor = row.unwrap_or(0);
}

/// Goes to the end of the branch under the cursor.
pub(crate) fn go_to_selected(app: &mut App) -> KeyResult {
    let branch = selected_branch(&app.view()).ok_or("choose a branch first")?;
    app.ui.close_overlay();
    app.ui.alarm.close();
    let outcome = app.simulation.go_to_branch(branch);
    app.report_travel(outcome);
    Ok(())
}

/// Compares the current moment with the branch under the cursor: another branch at the same tick, or the end of the
/// current one.
pub(crate) fn compare_selected(app: &mut App) -> KeyResult {
    let branch = selected_branch(&app.view()).ok_or("choose a branch first")?;
    let footer = match app.frame.layout().reading_area {
        Some(area) => BranchLayout::new(&app.view(), below_heading(area)).footer,
        None => Rect::ZERO,
    };
    // Pressing the key again shows the lines that did not fit.
    if let Some(Overlay::Branches(tree)) = app.ui.overlay_mut()
        && let Some((compared_branch, lines)) = &mut tree.comparison
        && *compared_branch == branch
    {
        let visible_count = visible_line_count(lines, footer.height);
        if visible_count < lines.len() {
            lines.drain(..visible_count);
            return Ok(());
        }
    }
    match comparison_lines(app, branch, footer_text_width(footer)) {
        Ok(lines) => {
            if let Some(Overlay::Branches(tree)) = app.ui.overlay_mut() {
                tree.comparison = Some((branch, lines));
            }
        }
        Err(error) => app.report_travel(Err(error)),
    }
    Ok(())
}

fn comparison_lines(app: &App, branch: BranchId, width: u16) -> Result<Vec<String>, TravelError> {
    let history = app.simulation.history();
    let moment = if branch == history.here().branch {
        history.end_of(branch)
    } else {
        // At a later tick, most differences would be due to elapsed time alone.
        history.last_through(branch, history.view().now())?
    };
    let differences = history.compare(moment)?;
    let run = history.run_at(moment)?;
    let view = app.view();
    let sentences = comparison::sentences(&view.facts, &facts_of(&run), differences, view.theme);
    Ok(sentences
        .iter()
        .flat_map(|sentence| wrap_hanging(sentence, width, HANGING_INDENT))
        .collect())
}

/// The leaders at the ends of these branches. Each replay starts at the fork of the one before, if that is on its way.
fn branch_ends(history: &History, branches: &[BranchId]) -> Vec<BranchEnd> {
    let mut at_fork = None;
    let mut ends = Vec::new();
    for &branch in branches {
        if let Some(fork) = history.tree().fork(branch) {
            at_fork = history.waypoint_at(fork, at_fork.as_ref()).ok();
        }
        ends.extend(branch_end(history, branch, at_fork.as_ref()));
    }
    ends
}

/// Replays to the end of a branch, to find its leader. `None` if that fails.
fn branch_end(history: &History, branch: BranchId, known: Option<&Waypoint>) -> Option<BranchEnd> {
    let end = history.end_of(branch);
    let run = history.waypoint_at(end, known).ok()?.run;
    let cluster = run.view();
    let Some(leader) = cluster.leader().and_then(|id| cluster.node(id)) else {
        return Some(BranchEnd { end, leader: None, leads: false });
    };
    let term = leader.hard_state().term;
    // A leader can commit only if it reaches a majority, and no server has a higher term.
    let can_commit = Reach::of(cluster).has_majority(leader.id())
        && cluster.nodes().all(|node| node.hard_state().term <= term);
    Some(BranchEnd { end, leader: Some((leader.id(), term)), leads: can_commit })
}
