//! The Now pane's cursor: cause walks, and the feed filter. [`questions`] has the why-questions.

pub(crate) mod keys;
pub(crate) mod questions;
pub mod state;

use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::explain::mentions::mentions;
use crate::sim::explain::weight::is_notable;
use crate::tui::cluster_panes::now::events::causes::origin;
use crate::tui::features::selection;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::grouping::{feed_rows, feed_rows_with_pinned};
use crate::tui::feed::rows::{FeedRow, line_of};
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::{KeyResult, words};
use state::CauseWalk;

/// Steps to the current event's cause if `back`, or else to its effect.
pub(crate) fn walk_causes(app: &mut App, back: bool) -> KeyResult {
    let event = app.view().event_for_walk().ok_or("nothing has happened yet")?;
    let trail = app.ui.causes.walk.take().map(|walk| walk.trail).unwrap_or_default();
    let mut walk = CauseWalk { event, trail };
    let result = if back { step_to_cause(app, &mut walk) } else { step_to_effect(app, &mut walk) };
    show_walk(app, walk);
    result
}

fn step_to_cause(app: &mut App, walk: &mut CauseWalk) -> KeyResult {
    let Some(cause) = app.simulation.cause_of(walk.event.id) else {
        let origin = origin(&app.simulation, &walk.event);
        return Err(format!("this has no earlier cause: {origin}").into());
    };
    walk.trail.push(walk.event.id);
    say_event(app, &cause);
    walk.event = cause;
    Ok(())
}

/// Retraces the last step to a cause, or else steps to the first effect.
fn step_to_effect(app: &mut App, walk: &mut CauseWalk) -> KeyResult {
    let effect = match walk.trail.pop() {
        Some(id) => app.simulation.event(id),
        None => first_effect(app, &walk.event),
    };
    let effect = effect.ok_or("nothing has followed from this yet")?;
    say_event(app, &effect);
    walk.event = effect;
    Ok(())
}

fn say_event(app: &mut App, event: &ClusterEvent) {
    app.ui.status.say(format!("{} {}", event.tick, app.simulation.explain(event)));
}

/// An event's first notable effect, or else its first effect.
fn first_effect(app: &App, event: &ClusterEvent) -> Option<ClusterEvent> {
    let effects = app.simulation.effects_of(event.id);
    let notable = effects.iter().find(|effect| is_notable(effect));
    notable.or(effects.first()).cloned()
}

fn rows_during_walk(app: &App, walk: &CauseWalk) -> Vec<FeedRow> {
    feed_rows_with_pinned(
        &app.simulation,
        app.ui.causes.filter(),
        Some(&walk.event),
        app.ui.lesson.deciding_event(),
    )
}

/// Moves the Now pane's cursor to the walk's event, and selects what that event mentions.
fn show_walk(app: &mut App, walk: CauseWalk) {
    app.ui.causes.set_follows_newest(false);
    let rows = rows_during_walk(app, &walk);
    let row = line_of(walk.event.id, &rows, app.simulation.feed(), Some(&walk.event));
    app.ui.causes.walk = Some(walk);
    let extent = Extent {
        count: rows.len(),
        page: app.view().pane_extent(Pane::Now, app.frame.layout()).page,
    };
    app.ui.pane_scroll_mut(Pane::Now).put(row, extent);
    select_what_event_mentions(app);
}

/// Moves the Now pane's cursor to an event, without starting a walk.
pub(crate) fn select_event(app: &mut App, event: EventId) {
    let rows = feed_rows_with_pinned(&app.simulation, app.ui.causes.filter(), None, Some(event));
    let row = line_of(event, &rows, app.simulation.feed(), None);
    app.ui.causes.set_follows_newest(false);
    app.ui.pane_scroll_mut(Pane::Now).put(row, Extent { count: rows.len(), page: 1 });
}

/// Ends a cause walk, and keeps the cursor on its row.
pub(crate) fn end_walk(app: &mut App) {
    let Some(walk) = app.ui.causes.walk.take() else { return };
    let rows = rows_during_walk(app, &walk);
    let scroll = app.ui.pane_scroll_mut(Pane::Now);
    // If the walk's event is not in the feed, it has an extra row, which is about to disappear.
    let extra_row = rows.iter().position(|row| row.place.is_none());
    if extra_row.is_some_and(|row| row <= scroll.cursor) {
        let cursor = scroll.cursor.saturating_sub(1);
        scroll.put(cursor, Extent { count: rows.len(), page: 1 });
    }
}

/// Selects the server, entry and message that the highlighted event mentions.
pub(crate) fn select_what_event_mentions(app: &mut App) {
    let Some(event) = app.view().highlighted_event() else { return };
    let mentioned = mentions(event);
    let message_row = app
        .simulation
        .view()
        .flights_by_arrival(0)
        .position(|flight| Some(flight.number) == mentioned.message);
    if let Some(node) = mentioned.node {
        selection::select_server(app, node);
    }
    if let Some(index) = mentioned.entry {
        selection::move_cursor_to_entry(app, Pane::Logs, index);
    }
    if let Some(row) = message_row {
        selection::move_cursor_to_row(app, Pane::Messages, row);
    }
}

pub(crate) fn set_filter(app: &mut App, filter: FeedFilter) {
    let rows = feed_rows(&app.simulation, &filter, None);
    let text = match &filter {
        FeedFilter::Off => "the feed shows all servers and kinds of events".to_owned(),
        filter if rows.is_empty() => {
            format!("no event matches {filter} so far; `:filter off` shows all")
        }
        filter => {
            let lines = words::count(rows.len() as u64, "line", "lines");
            format!("the feed shows {filter}: {lines}; `:filter off` shows all")
        }
    };
    app.ui.causes.filter = filter;
    app.ui.causes.follow_newest();
    app.ui.status.say(text);
}
