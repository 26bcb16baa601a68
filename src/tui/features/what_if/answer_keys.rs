//! The keys that open [`AnswersPane`], and the key for each of its commands.

use super::{answers, editor};
use crate::tui::view_model::keymap::row::prelude::*;
use crate::tui::widgets::log_answers::{AnswersPane, Command};

const SHOW_NEXT: KeyHandler = |app| answers::send(app, Command::Next);
const SHOW_PREVIOUS: KeyHandler = |app| answers::send(app, Command::Previous);

pub(crate) const ENTER_LOGS: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('I', editor::open)],
    Unless("own logs", |view| view.ui.what_if.answers.is_some(), "edit logs"),
)
.id(BindingId::EnterLogs)
.help("ask \"what if\": edit the logs and state on screen, or type or paste your own logs")
.verb("logs 1 1 2 / 1 1 / 1")
.within(&[Mode::Panes, Mode::Of(Pane::Lessons)])
.refusal(hidden_in_role_play)
.footer(26);

pub(crate) const SHOW: KeyBinding =
    row(KeyGroup::Window, &[char_key('X', answers::show_for_moment)], Always("answers"))
        .id(BindingId::Answers)
        .help("show the answers about the logs on screen: who can win, and what is safe")
        .leaves()
        .refusal(no_answers_to_show)
        .footer(2);

pub(crate) const ACTIVATE: KeyBinding = pane_row(
    &[named_key(Enter, |app| answers::send(app, Command::Activate))],
    Unless("play it", |view| is_shown_and(view, AnswersPane::is_selection_hidden), "reveal"),
)
.help("on an answer about your logs: reveal it, or play it")
.refusal(|view| view.ui.shown_answers()?.nothing_to_play())
.footer(1);

pub(crate) const SELECT: KeyBinding = pane_row(digits!(answers::select), Always("select"))
    .spelled("1-9")
    .help("on the answers about logs: show this server's election and repair");

pub(crate) const TOGGLE_HIDDEN: KeyBinding = pane_row(
    &[named_key(Tab, |app| answers::send(app, Command::ToggleHidden))],
    Unless("hide", |view| is_shown_and(view, AnswersPane::has_hidden_answers), "show all"),
)
.help("hide the answers about your logs, or show them all")
.footer(1);

pub(crate) const NEXT: KeyBinding = pane_row(
    &[char_key('n', SHOW_NEXT), named_key(KeyCode::PageDown, SHOW_NEXT), char_key(' ', SHOW_NEXT)],
    Always("next"),
)
.spelled_in_help("n PgDn")
.help("on the answers about logs: show the next one")
.footer(1);

pub(crate) const PREVIOUS: KeyBinding = pane_row(
    &[char_key('N', SHOW_PREVIOUS), named_key(KeyCode::PageUp, SHOW_PREVIOUS)],
    Always("back"),
)
.spelled_in_help("N PgUp")
.help("on the answers about logs: return to the previous question");

pub(crate) const CHOOSE_LEADER: KeyBinding = pane_row(
    &[
        named_key(KeyCode::Right, |app| answers::send(app, Command::NextLeader)),
        named_key(KeyCode::Left, |app| answers::send(app, Command::PreviousLeader)),
    ],
    Unless("repair", |view| is_shown_and(view, AnswersPane::is_on_repair), "new leader"),
)
.help("on the answers about logs: show the repair, then the next leader's")
.footer(1);

pub(crate) const ADD_SERVERS: KeyBinding =
    pane_row(&[char_key('+', |app| answers::send(app, Command::AddServers))], Always("add logs"))
        .help("add servers, if your logs can occur only in a larger cluster")
        .refusal(|view| {
            refuse_if(
                !is_shown_and(view, |pane| pane.offered_cluster().is_some()),
                "no answer asks for more servers: I edits the logs",
            )
        })
        .footer(1);

/// Whether the answers are being presented. Space then shows the next one instead of starting the clock.
pub(crate) fn are_presented(view: &View<'_>) -> bool {
    view.ui.shown_answers().is_some_and(|pane| pane.is_quiz() || view.ui.display.presents())
}

const fn pane_row(keys: &'static [(Key, KeyHandler)], label: Label) -> KeyBinding {
    row(KeyGroup::Lists, keys, label).within(&[Mode::Of(Pane::Answers)])
}

fn is_shown_and(view: &View<'_>, condition: fn(&AnswersPane) -> bool) -> bool {
    view.ui.shown_answers().is_some_and(condition)
}

fn no_answers_to_show(view: &View<'_>) -> Option<&'static str> {
    if view.top_pane() == Some(Pane::Answers) {
        return Some("these are the answers: Enter plays the selected one");
    }
    hidden_in_role_play(view)
        .or(refuse_if(!view.shows().majority, "answer the question first: X could give it away"))
}
