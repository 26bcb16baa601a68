//! Conditions for the rows of [`super::table`]: when a key is refused, and when its label changes.
//!
//! A refusal returns why the key is unavailable, or `None` if it is available. `NODE` stands for the selected server.

use crate::raft::node::Role;
use crate::session::Page;
use crate::tui::state::Pane;
use crate::tui::state::played_server::PlayedServer;
use crate::tui::view_model::View;

/// The message at the end of a play.
pub const AT_END: &str = "this is the end of the play: R goes back, L lists more";
const PAUSED: &str = "NODE is paused: P resumes it";
pub(crate) const AT_START: &str = "this is the start of the run";
const NO_MESSAGE: &str = "no message is in flight";
/// The refusal to show more than the played server knows.
pub const ONLY_OWN: &str = "you see only what your server sees: Esc shows all servers again";

/// Refuses a key for this reason if the condition holds.
pub(crate) fn refuse_if(condition: bool, reason: &'static str) -> Option<&'static str> {
    if condition { Some(reason) } else { None }
}

/// Whether Esc would end the role play, in which the user decides for one server and sees only what it sees.
pub(crate) fn ends_role_play(view: &View<'_>) -> bool {
    let is_answer_shown = view.ui.played.as_ref().is_some_and(PlayedServer::shows_decision);
    let has_other_thing_to_close = match view.top_pane() {
        Some(top) => top != Pane::Be,
        None => view.ui.has_view_to_leave(),
    };
    view.playing_as.is_some() && !is_answer_shown && !has_other_thing_to_close
}

/// Whether starting the clock would close a page of the play. Pages of tasks and saved runs do not count, because the
/// clock is meant to run there.
pub(crate) fn shows_story_page(view: &View<'_>) -> bool {
    let is_part_of_story = view.simulation.page().is_some_and(|page| {
        page.is_animation()
            || matches!(
                page,
                Page::Introduction | Page::Text(_) | Page::Question(_) | Page::Reply(_)
            )
    });
    is_part_of_story && !view.ui.text.is_closed
}

pub(crate) fn shows_choices(view: &View<'_>) -> bool {
    view.open_choices().is_some()
        && matches!(view.top_pane(), Some(Pane::Text | Pane::Be))
        && !view.ui.zoom
        && !view.ui.logs_only
}

pub(crate) fn is_task_done(view: &View<'_>) -> bool {
    view.simulation.attempt().is_some_and(|attempt| attempt.is_done())
}

/// Refuses keys that would show what the played server cannot know.
pub(crate) fn hidden_in_role_play(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.playing_as.is_some(), ONLY_OWN)
}

pub(crate) fn down(view: &View<'_>) -> Option<&'static str> {
    damaged(view).or(refuse_if(!view.selected().is_up(), "NODE is down: r starts it"))
}

pub(crate) fn damaged(view: &View<'_>) -> Option<&'static str> {
    refuse_if(
        view.selected().damage().is_some(),
        "NODE is down, and its disk is damaged: w says more",
    )
}

pub(crate) fn no_message(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.focused_message().is_none(), NO_MESSAGE)
}

pub(crate) fn nothing_to_deliver(view: &View<'_>) -> Option<&'static str> {
    let receiver = view.selected();
    if view.playing_as.is_some() {
        Some(ONLY_OWN)
    } else if !receiver.is_up() {
        down(view)
    } else if receiver.is_paused() {
        Some(PAUSED)
    } else if view.cluster.flight_count() == 0 {
        Some(NO_MESSAGE)
    } else if !view.cluster.messages_in_flight().any(|flight| flight.envelope.to == receiver.id()) {
        Some("no message is in flight to NODE: select the receiver first, by its digit")
    } else {
        None
    }
}

pub(crate) fn no_election_timer(view: &View<'_>) -> Option<&'static str> {
    let node = view.selected();
    if !node.is_up() {
        down(view)
    } else if node.is_paused() {
        Some(PAUSED)
    } else if node.role() == Some(Role::Leader) {
        Some("NODE is the leader, and a leader has no election timer")
    } else {
        None
    }
}

pub(crate) fn no_next_statement(view: &View<'_>) -> Option<&'static str> {
    if view.simulation.narrator().next_statement().is_some() {
        None
    } else if view.simulation.play().is_some() {
        Some(AT_END)
    } else {
        Some("no play is open: L has lessons and plays")
    }
}

pub(crate) fn no_details_to_open(view: &View<'_>) -> Option<&'static str> {
    if view.top_pane() == Some(Pane::Details) {
        return Some("these are the details: Esc closes");
    }
    hidden_in_role_play(view)
}

pub(crate) fn nothing_to_close(view: &View<'_>) -> Option<&'static str> {
    if view.has_something_to_leave() || view.stepped_rpc().is_some() {
        None
    } else if view.ui.preferences.in_browser {
        Some("nothing is open")
    } else {
        Some("nothing is open: q quits")
    }
}

/// The message for an answer key when no question is open.
pub(crate) fn no_question_open(view: &View<'_>) -> &'static str {
    let has_text = !matches!(view.simulation.page(), None | Some(Page::LeftStory | Page::Task(_)));
    if view.ui.has_answered {
        "your answer is noted: n goes on"
    } else if has_text || view.top_pane() == Some(Pane::Be) {
        "no question is open now: n goes on"
    } else if view.ui.is_running {
        "no question is open now: the clock is running"
    } else {
        "no question is open now: space runs the clock"
    }
}

/// Refuses to heal the network unless a link is cut.
pub(crate) fn unless_cut(view: &View<'_>) -> Option<&'static str> {
    let network = view.cluster.network();
    if network.has_cuts() {
        return None;
    }
    let loses_by_chance = network.settings().loss_percent > 0;
    Some(match (loses_by_chance, network.has_filters()) {
        (false, false) => "no link is cut",
        (false, true) => "no link is cut: :keep ends a `lose`, and :release ends a `hold`",
        (true, false) => "no link is cut: :set loss 0 stops the network from losing messages",
        (true, true) => {
            "no link is cut: :set loss 0 and :keep end losses, and :release ends a `hold`"
        }
    })
}
