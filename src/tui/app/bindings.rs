//! The table of all key bindings, in the order of the help.
//!
//! A feature's rows are in its `keys.rs`, and are only named here. [`crate::tui::view_model::keymap::row`] explains how to
//! write one. Keys that type text have no rows: a [`Layer`](crate::tui::view_model::Layer) takes them.
//!
//! A key that acts on the whole window has its row here, and the trace window's keys are in `frontends/trace/keys.rs`. Messages
//! and lessons name keys in plain text, so update them by hand if you change a key.

use crate::tui::features::causes::{self, questions};
use crate::tui::features::{
    actions, alarm, branches, clock, delivery, display, help, lesson, lesson_list, menu,
    milestones, navigation, presenter, prompt, role_play, rules, saving, search, selection,
    stepping, time_travel, what_if,
};
use crate::tui::state::LoopRequest;
use crate::tui::view_model::keymap::Keymap;
use crate::tui::view_model::keymap::row::prelude::*;
use std::sync::LazyLock;

pub(crate) static KEYMAP: LazyLock<Keymap> = LazyLock::new(|| Keymap::new(BINDINGS));

pub static BINDINGS: &[KeyBinding] = &[
    clock::keys::RUN_OR_PAUSE,
    time_travel::keys::TICK,
    milestones::keys::NEXT,
    milestones::keys::PREVIOUS,
    stepping::keys::STEP,
    stepping::keys::FOLLOW_SERVER,
    time_travel::keys::BACK,
    stepping::keys::STEP_BACK,
    time_travel::keys::UNDO,
    time_travel::keys::REDO,
    time_travel::keys::FORK,
    clock::keys::FASTER,
    clock::keys::SLOWER,
    prompt::keys::MARK,
    prompt::keys::GO_TO,
    branches::keys::OPEN,
    time_travel::keys::RETURN_TO_SERVERS,
    row(KeyGroup::Time, &[char_key('R', App::start_over)], Always("start over"))
        .id(BindingId::StartOver)
        .help("reset the run, or restart the last edit, question or task"),
    what_if::keys::RETURN,
    lesson::keys::ANSWER,
    lesson::keys::ANSWER_LATER,
    lesson::keys::SKIP_QUESTION,
    lesson::keys::SELECT_ANSWER,
    lesson::keys::CONFIRM_ANSWER,
    lesson::keys::CONFIRM_OR_SKIP,
    lesson::keys::withheld_at_question(&[
        char_key('w', questions::explain_selection),
        named_key(Enter, causes::keys::OPEN_DETAILS),
        char_key('K', display::toggle_stores),
        char_key('[', causes::keys::TO_CAUSE),
        char_key(']', causes::keys::TO_EFFECT),
    ]),
    lesson::keys::HINT,
    lesson::keys::SHOW_SOLUTION,
    lesson::keys::RESTART_TASK,
    lesson::keys::CLAIM_IMPOSSIBLE,
    lesson::keys::NEXT_PAGE,
    lesson::keys::PREVIOUS_PAGE,
    lesson::keys::NEXT_PAGE_BY_ENTER,
    lesson::keys::NEXT_PAGE_BY_SPACE,
    lesson::keys::NEXT_STATEMENT,
    selection::keys::SELECT_SERVER,
    actions::keys::CRASH,
    actions::keys::RESTART,
    actions::keys::PAUSE,
    actions::keys::ELECT,
    delivery::keys::ASK_FOR_SENDER,
    menu::keys::OPEN,
    prompt::keys::SPLIT,
    actions::keys::ISOLATE,
    actions::keys::HEAL,
    actions::keys::DELIVER,
    actions::keys::DROP,
    actions::keys::DUPLICATE,
    actions::keys::HOLD,
    actions::keys::DELAY,
    prompt::keys::WRITE,
    actions::keys::LOAD,
    prompt::keys::COMMAND,
    navigation::keys::ARROWS,
    navigation::keys::LETTERS,
    navigation::keys::ENDS,
    navigation::keys::PAGE,
    navigation::keys::HALF_PAGE,
    navigation::keys::NEXT_PANE,
    causes::keys::DETAILS,
    causes::keys::EXPLAIN,
    causes::keys::WALK,
    prompt::keys::FILTER,
    selection::keys::FOLLOW,
    prompt::keys::SEARCH,
    search::keys::REPEAT,
    alarm::keys::GO_BEFORE_VIOLATION,
    alarm::keys::DISMISS,
    menu::keys::RUN_SELECTED,
    menu::keys::CLOSE,
    alarm::keys::GO_BEFORE_SELECTED,
    lesson_list::keys::OPEN_SELECTED,
    lesson_list::keys::GO_BACK,
    lesson_list::keys::CHOOSE_BY_NUMBER,
    lesson_list::keys::GO_TO_FIGURES,
    rules::keys::OPEN_EXAMPLE,
    rules::keys::TOGGLE,
    what_if::answer_keys::ACTIVATE,
    what_if::answer_keys::ADD_SERVERS,
    what_if::answer_keys::NEXT,
    what_if::answer_keys::PREVIOUS,
    what_if::answer_keys::CHOOSE_LEADER,
    what_if::answer_keys::SELECT,
    what_if::answer_keys::TOGGLE_HIDDEN,
    branches::keys::GO_TO_SELECTED,
    branches::keys::COMPARE,
    help::keys::TOGGLE_ALL_KEYS,
    help::keys::TOGGLE_LEGEND,
    help::keys::NEW_SEARCH,
    help::keys::CLEAR_SEARCH,
    help::keys::RUN_SELECTED,
    prompt::keys::RUN_LINE,
    prompt::keys::COMPLETE,
    prompt::keys::BROWSE_HISTORY,
    what_if::keys::ACCEPT,
    what_if::keys::TOGGLE_NEW_RUN,
    what_if::keys::CLOSE,
    what_if::keys::UNDO,
    what_if::keys::CHOOSE_ROW,
    what_if::keys::ADD_ROW,
    what_if::keys::REMOVE_ROW,
    what_if::keys::CLEAR,
    what_if::keys::TOGGLE_ANSWERS,
    what_if::keys::RECALL,
    lesson_list::keys::OPEN,
    what_if::answer_keys::ENTER_LOGS,
    what_if::answer_keys::SHOW,
    display::keys::STORES,
    display::keys::DIAGRAM,
    alarm::keys::OPEN_INVARIANTS,
    rules::keys::OPEN,
    prompt::keys::SAVE,
    saving::keys::COPY,
    help::keys::OPEN,
    help::keys::CLOSE,
    row(
        KeyGroup::Window,
        &[char_key('q', |app| app.outbox.send(LoopRequest::Quit))],
        Always("quit"),
    )
    .id(BindingId::Quit)
    .help("quit")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Panes, Mode::List, Mode::Of(Pane::RolePlay)])
    .footer(11),
    presenter::keys::TOGGLE,
    display::keys::ZOOM,
    display::keys::THEME,
    display::keys::MOTION,
    display::keys::MOUSE,
    row(
        KeyGroup::Window,
        &[named_key(Esc, App::close_or_cancel)],
        Unless("close", role_play::is_ended_by_escape, "end game"),
    )
    .id(BindingId::Close)
    .help("close what is open, or cancel what has begun; never quits")
    .in_browser("close what is open, or cancel what has begun")
    .leaves()
    .within(&[Mode::Everywhere])
    .refusal(nothing_to_close)
    .footer(2),
    row(
        KeyGroup::Window,
        &[ctrl_key('c', |app| app.outbox.send(LoopRequest::Quit))],
        Always("quit"),
    )
    .id(BindingId::QuitAnywhere)
    .help("quit, even while you type a line")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('z', |app| app.outbox.send(LoopRequest::Suspend))],
        Always("suspend"),
    )
    .id(BindingId::Suspend)
    .help("return to the shell for a while; the cluster's clock stops too")
    .not_in_browser()
    .leaves()
    .within(&[Mode::Everywhere]),
    row(
        KeyGroup::Window,
        &[ctrl_key('l', |app| app.outbox.send(LoopRequest::Redraw))],
        Always("redraw"),
    )
    .help("draw the whole window again")
    .not_in_browser()
    .changes_nothing()
    .within(&[Mode::Everywhere]),
];

fn nothing_to_close(view: &View<'_>) -> Option<&'static str> {
    if view.has_something_to_leave() || view.stepped_rpc().is_some() {
        None
    } else if view.preferences.in_browser {
        Some("nothing is open")
    } else {
        Some("nothing is open: q quits")
    }
}
