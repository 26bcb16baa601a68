//! The keys for pages, questions and tasks. Role play uses them too.

use super::questions::{self, answer_question};
use super::{AT_END, tasks};
use crate::session::Page;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::row::prelude::*;

/// The keys that answer a question.
const ANSWERS: &[(Key, KeyHandler)] = &[
    char_key('a', fallible!(answer_question, 0)),
    char_key('b', fallible!(answer_question, 1)),
    char_key('c', fallible!(answer_question, 2)),
    char_key('d', fallible!(answer_question, 3)),
    char_key('A', fallible!(answer_question, 0)),
    char_key('B', fallible!(answer_question, 1)),
    char_key('C', fallible!(answer_question, 2)),
    char_key('D', fallible!(answer_question, 3)),
];

const PREVIOUS_TEXT: KeyHandler = fallible!(super::go_to_previous_text);
const NEXT_TEXT: KeyHandler = fallible!(super::go_to_next_text);

/// The keys that advance a play. Presentation clickers send `PgDn`, but many laptops lack that key.
const NEXT: &[(Key, KeyHandler)] =
    &[char_key('n', NEXT_TEXT), named_key(KeyCode::PageDown, NEXT_TEXT)];

pub(crate) const ANSWER: KeyBinding = row(KeyGroup::Lesson, ANSWERS, Always("answer"))
    .spelled("A-D")
    .id(BindingId::AnswerQuestion)
    .help("at a question: choose this answer")
    .answers()
    .within(&[Mode::Question])
    .footer(1);

pub(crate) const ANSWER_LATER: KeyBinding = row(KeyGroup::Lesson, ANSWERS, Always("not now"))
    .spelled("A-D")
    .help("between two questions: these keys wait for the next one")
    .within(&[Mode::Answered])
    .refusal(|view| Some(no_question_open(view)));

pub(crate) const SKIP_QUESTION: KeyBinding = row(KeyGroup::Lesson, NEXT, Always("skip"))
    .spelled_in_help("n PgDn")
    .help("at a question: skip it")
    .advances_play()
    .within(&[Mode::Question])
    .footer(1);

pub(crate) const SELECT_ANSWER: KeyBinding = row(
    KeyGroup::Lesson,
    &[
        named_key(KeyCode::Down, |app| questions::select_answer(app, Motion::Down)),
        named_key(KeyCode::Right, |app| questions::select_answer(app, Motion::Down)),
        named_key(KeyCode::Up, |app| questions::select_answer(app, Motion::Up)),
        named_key(KeyCode::Left, |app| questions::select_answer(app, Motion::Up)),
    ],
    Always("select"),
)
.spelled("arrows")
.help("at a question: select an answer")
.within(&[Mode::Question])
.footer(1);

pub(crate) const CONFIRM_ANSWER: KeyBinding = row(
    KeyGroup::Lesson,
    &[named_key(Enter, fallible!(questions::answer_or_skip))],
    Always("confirm"),
)
.help("at a question: give the selected answer")
.answers()
.within(&[Mode::Question])
.refusal(|view| {
    refuse_if(
        view.ui.lesson.selected_answer().is_none(),
        "answer first: press a letter, or select with the arrows; n skips",
    )
})
.footer(1);

pub(crate) const CONFIRM_OR_SKIP: KeyBinding =
    row(KeyGroup::Lesson, &[char_key(' ', fallible!(questions::answer_or_skip))], Always("next"))
        .help("at a question: give the selected answer, or else skip")
        .advances_play()
        .within(&[Mode::Question]);

pub(crate) const HINT: KeyBinding =
    row(KeyGroup::Lesson, &[char_key('?', tasks::show_next_hint)], Always("hint"))
        .help("at a task: show the next hint, and after the last one this help")
        .within(&[Mode::Task])
        .footer(1);

pub(crate) const SHOW_SOLUTION: KeyBinding =
    row(KeyGroup::Lesson, NEXT, Unless("show me", is_task_done, "next"))
        .spelled_in_help("n PgDn")
        .help("at a task: show how it is done, and go on")
        .advances_play()
        .within(&[Mode::Task])
        .refusal(|view| {
            let attempt = view.simulation.attempt();
            refuse_if(
                attempt.is_some_and(|attempt| !attempt.has_solution() && !attempt.is_done()),
                "your turn: W saves your hand-in",
            )
        })
        .footer(1);

pub(crate) const RESTART_TASK: KeyBinding =
    row(KeyGroup::Lesson, &[char_key('R', App::start_over)], Always("again"))
        .id(BindingId::RestartTask)
        .help("at a task: begin it again")
        .within(&[Mode::Task])
        .footer(12);

pub(crate) const CLAIM_IMPOSSIBLE: KeyBinding = row(
    KeyGroup::Lesson,
    &[char_key('0', fallible!(tasks::claim_task_impossible))],
    Always("impossible"),
)
.id(BindingId::ClaimImpossible)
.help("at a task: claim that it cannot be done")
.within(&[Mode::Task])
.footer(12);

pub(crate) const NEXT_PAGE: KeyBinding = row(KeyGroup::Play, NEXT, Always("next"))
    .spelled_in_help("n PgDn")
    .id(BindingId::NextPage)
    .help("go on to the next page (also Right), or return from an experiment")
    .advances_play()
    .within(&[Mode::Play, Mode::Of(Pane::RolePlay)])
    .footer(1);

pub(crate) const PREVIOUS_PAGE: KeyBinding = row(
    KeyGroup::Play,
    &[char_key('N', PREVIOUS_TEXT), named_key(KeyCode::PageUp, PREVIOUS_TEXT)],
    Always("back"),
)
.spelled_in_help("N PgUp")
.id(BindingId::PreviousPage)
.help("go back to the page before (also Left), with the cluster as it was")
.within(&[Mode::Play])
.footer(1);

pub(crate) const NEXT_PAGE_BY_ENTER: KeyBinding =
    row(KeyGroup::Play, &[named_key(Enter, NEXT_TEXT)], Always("next"))
        .help("on a page: go on to the next one")
        .advances_play()
        .within(&[Mode::Text, Mode::Of(Pane::RolePlay)])
        .footer(25);

pub(crate) const NEXT_PAGE_BY_SPACE: KeyBinding =
    row(KeyGroup::Play, &[char_key(' ', NEXT_TEXT)], Always("next"))
        .help("on a page: go on; in a task or a saved run, it runs the clock")
        .advances_play()
        .within(&[Mode::Play, Mode::Of(Pane::RolePlay)]);

pub(crate) const NEXT_STATEMENT: KeyBinding = row(
    KeyGroup::Play,
    &[char_key('.', fallible!(super::run_next_statement))],
    Always("next line"),
)
.id(BindingId::NextStatement)
.help("run the next statement of the open play")
.advances_play()
.refusal(no_next_statement)
.footer(4)
.urgent_if(|_| true);

/// The row that blocks the keys of other features while a question waits for its answer.
pub(crate) const fn withheld_at_question(keys: &'static [(Key, KeyHandler)]) -> KeyBinding {
    row(KeyGroup::Lesson, keys, Always("not now"))
        .spelled("w Enter K")
        .help("at a question: these keys wait, because they would show the answer")
        .within(&[Mode::Unanswered])
        .refusal(|_| Some("answer first: press its letter; n skips the question"))
}

/// Whether starting the clock would close a page of the play. Pages of tasks and saved runs do not count, because the
/// clock is meant to run there.
pub(crate) fn shows_play_page(view: &View<'_>) -> bool {
    let is_part_of_play = view.simulation.page().is_some_and(|page| {
        page.is_animation()
            || matches!(
                page,
                Page::Introduction | Page::Text(_) | Page::Question(_) | Page::Reply(_)
            )
    });
    is_part_of_play && !view.ui.lesson.is_closed()
}

pub(crate) fn shows_choices(view: &View<'_>) -> bool {
    view.open_choices().is_some()
        && matches!(view.top_pane(), Some(Pane::Text | Pane::RolePlay))
        && !view.ui.display.is_reduced()
}

fn is_task_done(view: &View<'_>) -> bool {
    view.simulation.attempt().is_some_and(|attempt| attempt.is_done())
}

fn no_next_statement(view: &View<'_>) -> Option<&'static str> {
    if view.simulation.narrator().next_statement().is_some() {
        None
    } else if view.simulation.play().is_some() {
        Some(AT_END)
    } else {
        Some("no play is open: s advances one tick, and L has lessons and plays")
    }
}

/// The message for an answer key when no question is open.
fn no_question_open(view: &View<'_>) -> &'static str {
    let has_text = !matches!(view.simulation.page(), None | Some(Page::LeftStory | Page::Task(_)));
    if view.ui.lesson.has_answered() {
        "your answer is noted: n goes on"
    } else if has_text || view.top_pane() == Some(Pane::RolePlay) {
        "no question is open now: n goes on"
    } else if view.ui.clock.is_running() {
        "no question is open now: the clock is running"
    } else {
        "no question is open now: space runs the clock"
    }
}

/// In a play, translates Right and Left to the keys for the next and the previous page, unless the arrow has
/// another use now.
pub(crate) fn page_key(app: &App, key: Key) -> Option<Key> {
    let is_forward = key == Key::plain(KeyCode::Right);
    if !is_forward && key != Key::plain(KeyCode::Left) {
        return None;
    }
    let (ui, view) = (&app.ui, app.view());
    if !view.key_modes().contains(&Mode::Play)
        || ui.overlay_pane().is_some()
        || ui.display.is_zoomed()
    {
        return None;
    }
    let turns_page = if shows_choices(&view) {
        // The arrows select an answer. In the presenter view, Right on the last answer turns the page, because a
        // clicker has no other keys.
        let is_on_last =
            ui.lesson.selected_answer().map(|answer| answer + 1) == view.open_choices();
        if is_forward {
            ui.display.presents() && is_on_last
        } else {
            ui.lesson.selected_answer().is_none()
        }
    } else {
        // A stray arrow must not take the user away from their own experiment.
        let is_reading = ui.is_on_text() || app.simulation.narrator().is_in_play();
        is_reading
            && match ui.selection.focused_pane() {
                Pane::Now => false,
                Pane::Logs if ui.selection.is_on_entry() => false,
                Pane::Logs if is_forward => {
                    ui.selection.is_text_focused()
                        || ui.display.presents()
                        || view.last_index().0 == 0
                }
                Pane::Logs | Pane::Messages | Pane::Store => true,
                _ => ui.selection.is_text_focused(),
            }
    };
    let binding = if is_forward { BindingId::NextPage } else { BindingId::PreviousPage };
    turns_page.then(|| view.keymap.key(binding))
}
