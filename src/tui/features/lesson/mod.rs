//! The pages of the open play, and moving between them. A page can be one of the [`questions`] or [`tasks`].
//!
//! The play's own logic and position are in [`crate::session::Simulation`]. Turning a page does not look for
//! violations.

pub(crate) mod clicks;
pub(crate) mod draw;
pub(crate) mod keys;
pub(crate) mod questions;
pub(crate) mod score;
mod solution;
pub mod state;
mod task_rows;
pub(crate) mod tasks;

use crate::session::course::practice::Problem;
use crate::session::course::shipped::{lesson_number, numbered_lesson};
use crate::session::simulation::{Direction, PageKind, Turned};
use crate::session::{Attempt, LessonProgress, Page, ShippedPlay, TaskState};
use crate::sim::history::TravelError;
use crate::tui::features::{alarm, milestones, role_play};
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::keymap::KeyKind;
use crate::tui::view_model::{Flow, KeyResult, LAYER_DEFAULTS, Layer, page_text};
use solution::solution_steps;
use state::{TextState, WarnedKey};

/// The message at the end of a play.
pub(crate) const AT_END: &str = "this is the end of the play: R goes back, L lists more";

pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.top_pane() == Some(Pane::Text),
    escape: |app| {
        leave_text(app);
        Flow::Handled
    },
    ..LAYER_DEFAULTS
};

/// Syncs the shown text with the simulation. A text stays only as long as it describes the cluster, or until it is
/// closed.
pub(crate) fn sync_text(app: &mut App) {
    let page = app.simulation.page();
    if page == app.ui.lesson.page() {
        return;
    }
    let previous = std::mem::replace(
        &mut app.ui.lesson.text,
        TextState { page, since: app.now, ..TextState::default() },
    );
    app.ui.lesson.text.holds_up = previous.holds_up;
    // A user who steps through their own logs needs the summary, so close the page that says how to return to the
    // play.
    app.ui.lesson.text.is_closed =
        app.ui.what_if.demonstrates_answer() && page == Some(Page::LeftStory);
    app.ui.lesson.deselect_answer();
    for pane in [Pane::Text, Pane::Alarm] {
        *app.ui.pane_scroll_mut(pane) = Scroll::default();
    }
    app.ui.selection.set_text_focused(!matches!(page, Some(Page::LeftStory | Page::Task(_))));
    if previous.reason.is_some() {
        app.ui.causes.set_follows_newest(true);
    }
    questions::select_deciding_event(app);
    app.simulation.note_page_as_seen();
    record_progress(app);
    score::record(app);
    select_server_named_in_text(app);
}

/// Selects the first server that the play's text names, so that it is easy to find.
fn select_server_named_in_text(app: &mut App) {
    let is_text_of_play = app.ui.lesson.page().is_some_and(|page| {
        !page.is_animation() && !matches!(page, Page::Own(_) | Page::LeftStory)
    });
    let narrator = app.simulation.narrator();
    if !is_text_of_play || app.ui.role_play.played().is_some() || !narrator.has_own_pages() {
        return;
    }
    let Some(text) = app.simulation.pages().text() else { return };
    let is_lecture = narrator.chapter().is_some();
    // In a lecture, the audience's suggestions are tried on the leader.
    let leader = app.simulation.view().leader().filter(|_| is_lecture);
    if let Some(server) = leader.or_else(|| page_text::first_server_named(text)) {
        app.ui.selection.select(server, app.simulation.view().node_count());
    }
}

/// Advances to the next text. Work that was waiting for a text to be read resumes first.
pub(crate) fn go_to_next_text(app: &mut App) -> KeyResult {
    if app.ui.top_pane() == Some(Pane::RolePlay) {
        role_play::advance(app);
        return Ok(());
    }
    if app.ui.has_unread_alarm_or_note() || !app.simulation.pages().exist() {
        alarm::dismiss_and_resume(app);
        return Ok(());
    }
    if app.simulation.pages().take_work_to_turn() {
        app.check_idle()?;
    }
    let page = app.simulation.page();
    if page.is_some_and(Page::waits) && app.ui.lesson.is_closed() {
        pause_for_text(app);
        questions::warn_at_task(app);
        return Ok(());
    }
    start_lecture_timer(app);
    if matches!(page, Some(Page::Task(_))) {
        let shows_text_over_own_solution = app.simulation.show_text_over_own_solution();
        if shows_text_over_own_solution {
            pause_for_text(app);
            return Ok(());
        }
    }
    turn_forward(app)
}

fn turn_forward(app: &mut App) -> KeyResult {
    let attempt = app.simulation.attempt();
    let is_solved = attempt.as_ref().is_some_and(Attempt::is_done);
    let is_solved_differently = attempt.as_ref().is_some_and(Attempt::differs_from_solution);
    let is_before_first_text = app.simulation.pages().counts().is_some_and(|texts| texts.told == 0)
        || app.simulation.narrator().rewinds_before_next_text();
    // Skip the animation before the first text, where it has no context, and if the user has just done the same thing.
    let skips_animation = is_before_first_text || (is_solved && !is_solved_differently);
    let solution = attempt.and_then(|attempt| describe_solution(app, &attempt));
    let turned = app.simulation.turn_page(Direction::Forward);
    report_turn(app, turned)?;
    if turned == Ok(Turned::To(PageKind::Text)) {
        if let Some(solution) = solution {
            show_solution(app, solution, is_solved_differently);
        }
        if skips_animation {
            app.finish_animation();
        }
    }
    Ok(())
}

/// Shows the page that a turn has led to, or says why there is none.
fn report_turn(app: &mut App, turned: Result<Turned, TravelError>) -> KeyResult {
    use PageKind::{Milestone, Text};
    if turned != Ok(Turned::AtEnd(Milestone)) {
        pause_for_text(app);
    }
    match turned {
        Err(error) => app.report_travel(Err(error)),
        Ok(Turned::To(Text)) => {}
        Ok(Turned::BackOnPath(Text)) => app.ui.status.say("back in the play, where you left it"),
        Ok(Turned::AtStart(Text)) => return Err("this is the first page".into()),
        Ok(Turned::AtEnd(Text)) => end_play(app),
        Ok(Turned::To(Milestone)) => show_saved_page(app, None),
        Ok(Turned::BackOnPath(Milestone)) => show_saved_page(app, Some("back in the saved run")),
        Ok(Turned::AtStart(Milestone)) => {
            show_saved_page(app, Some("this is the start of the saved run"));
        }
        // The user may have carried on from the end, and gone back.
        Ok(Turned::AtEnd(Milestone)) if app.simulation.outlook().replays_known_path() => {
            milestones::go_to_next(app)?;
        }
        Ok(Turned::AtEnd(Milestone)) => {
            return Err("this is the end of the saved run: N goes back, and s carries on".into());
        }
    }
    Ok(())
}

fn show_saved_page(app: &mut App, remark: Option<&str>) {
    milestones::show_milestone(app);
    if let Some(remark) = remark {
        app.ui.status.say(remark);
    }
    app.report_travel(Ok(()));
}

/// Describes the play's own solution to the task: a line of introduction, and then a line for each step, if they are
/// shown. `None` if there is no solution, or if the user's is the same.
fn describe_solution(app: &App, attempt: &Attempt<'_>) -> Option<String> {
    attempt.solution_to_show()?;
    let steps = solution_steps(&app.simulation)?.join("\n");
    if !attempt.is_done() {
        return Some(format!("One way to do it: press\n{steps}"));
    }
    let writes = attempt.solution_writes();
    if attempt.resembles_solution() && !writes.is_empty() {
        return Some(format!("Solved. The lesson continues with {}.", writes.join(" ")));
    }
    let is_last_page_next =
        app.simulation.pages().counts().is_some_and(|texts| texts.told + 1 >= texts.all);
    Some(if is_last_page_next {
        "Your way works too. This page shows the story's own solution, not your cluster.".to_owned()
    } else {
        format!("Your way works too. The story goes on from its own solution, not yours:\n{steps}")
    })
}

/// Shows the play's own solution to the task, because the play continues from that solution.
fn show_solution(app: &mut App, solution: String, is_solved_differently: bool) {
    if is_solved_differently {
        app.ui.status.say("B lists the branches: your own path is there");
    }
    if let Some(next_text_position) = app.simulation.page().and_then(Page::animation_target) {
        app.ui.lesson.model = Some((next_text_position, solution));
    } else if let Some((introduction, steps)) = solution.split_once('\n') {
        app.ui.status.say(format!("{introduction} {}.", steps.replace('\n', ", ")));
    } else {
        app.ui.status.say(solution);
    }
}

/// Handles "next" at the end of a play. A second press opens the next lesson, but a held key does not.
fn end_play(app: &mut App) {
    let ended_at = *app.ui.lesson.text.ended.get_or_insert(app.now);
    let has_seen_end = app.now >= ended_at.saturating_add(SEEN_MIN);
    if let Some(attempt) = app.simulation.attempt()
        && !attempt.has_solution()
        && let Some(task_state) = attempt.state()
    {
        app.ui.status.say(match task_state {
            TaskState::Done { .. } => "goal reached: W saves your hand-in",
            _ => "no solution comes with this exercise",
        });
    } else if has_seen_end && let Some(next) = next_lesson(app) {
        app.open_play(next.name);
    } else if has_seen_end && let Some(next) = next_problem(app) {
        app.open_play(&next.to_string());
    } else {
        app.ui.status.say(end_of_play_message(app));
    }
}

/// Reports that the play's last statement has run. Its last text may have come earlier.
pub(crate) fn report_end_of_play(app: &mut App) {
    let is_announced = app.ui.status.say_as_fallback(end_of_play_message(app));
    // The next key may open the next lesson only if the user has been told that this one is over.
    if is_announced {
        app.ui.lesson.text.ended = Some(app.now);
    }
}

fn end_of_play_message(app: &App) -> String {
    if let Some(next) = next_problem(app) {
        return format!("the end of this problem: n opens the next one, {next}");
    }
    match next_lesson(app).and_then(ShippedPlay::open) {
        Some(next) => format!("the end of this lesson: n opens the next one, {}", next.name),
        None if app.ui.what_if.demonstrates_answer() => {
            "this is the end of the play: X returns to the answers".to_owned()
        }
        None if has_finished_play(app) => {
            "this is the end of the play: u goes back to your run, L lists more".to_owned()
        }
        None if app.simulation.narrator().chapter().is_some() => {
            "this is the end of the lecture: N goes back".to_owned()
        }
        None => AT_END.to_owned(),
    }
}

/// Whether a play that replaced another run is at its end, and the user has done nothing since.
pub(crate) fn has_finished_play(app: &App) -> bool {
    app.simulation.narrator().has_finished_play() && !app.runs.earlier().is_empty()
}

fn next_lesson(app: &App) -> Option<&'static ShippedPlay> {
    let (open, _) = app.simulation.play()?;
    numbered_lesson(lesson_number(open.shipped?.name)? + 1)
}

fn next_problem(app: &App) -> Option<Problem> {
    let (open, _) = app.simulation.play()?;
    Problem::with_title(&open.name).map(Problem::next)
}

/// Returns to the previous text, with the cluster as it was then.
pub(crate) fn go_to_previous_text(app: &mut App) -> KeyResult {
    role_play::leave_question(app);
    let turned = app.simulation.turn_page(Direction::Back);
    report_turn(app, turned)
}

/// Pauses the clock, and closes everything but the text.
pub(crate) fn pause_for_text(app: &mut App) {
    app.ui.clock.pause();
    app.ui.lesson.set_closed(false);
    app.ui.close_overlay();
    app.ui.alarm.close();
    *app.ui.pane_scroll_mut(Pane::Text) = Scroll::default();
}

/// Shows a `note` that a statement has reached. The rest of its line waits until it is read.
pub(crate) fn pause_for_note(app: &mut App) {
    pause_for_text(app);
    app.ui.lesson.text.holds_up = app.simulation.is_busy();
}

/// Reopens the task, even if it was closed, to show that it is done.
pub(crate) fn report_goal_reached(app: &mut App) {
    app.ui.clock.pause();
    app.ui.lesson.text.is_closed = false;
    record_progress(app);
}

/// Clears the state that lasts for one key. `kind` is that of the new key.
pub(crate) fn note_key(app: &mut App, kind: KeyKind) {
    let lesson = &mut app.ui.lesson;
    lesson.has_answered = false;
    lesson
        .text
        .warned_of
        .take_if(|warned| *warned == WarnedKey::PastTask && kind != KeyKind::GoesOn);
}

/// At the end of a lesson, a held key restarts the wait, so that it never opens the next lesson.
pub(crate) fn note_held_key(app: &mut App) {
    if let Some(ended_at) = &mut app.ui.lesson.text.ended {
        *ended_at = app.now;
    }
}

/// Runs the play's next statement. If the user has left the play, returns to it instead.
pub(crate) fn run_next_statement(app: &mut App) -> KeyResult {
    let had_alarm = app.ui.alarm.close();
    // If an alarm interrupted a statement, this key only resumes it.
    if had_alarm && app.simulation.has_requested_work() {
        return Ok(());
    }
    app.check_idle()?;
    pause_for_text(app);
    if app.simulation.narrator().is_in_play() {
        app.simulation.queue_next_statement();
        return Ok(());
    }
    let result = app.simulation.back_to_play();
    app.report_travel(result);
    app.ui.status.say("back in the play, where you left it: . goes on");
    Ok(())
}

/// During the animation to a text, skips to the text. Returns whether that consumes the key.
pub(crate) fn skip_animation_for_key(app: &mut App, kind: KeyKind) -> bool {
    let ignores_animation = matches!(kind, KeyKind::Leaves | KeyKind::ChangesNothing);
    let is_role_play_shown = app.ui.top_pane() == Some(Pane::RolePlay);
    if ignores_animation
        || is_role_play_shown
        || app.ui.alarm.is_open()
        || !app.simulation.narrator().is_playing()
    {
        return false;
    }
    app.finish_animation();
    // If the skip ended at a question or an alarm, the user pressed the key before seeing it, so the key does nothing more.
    matches!(kind, KeyKind::GoesOn | KeyKind::Answers | KeyKind::OnlyFinishesAnimation)
        || matches!(app.simulation.page(), Some(Page::Question(_)))
        || app.ui.alarm.is_open()
}

/// Records the user's progress in the open lesson.
pub(crate) fn record_progress(app: &mut App) {
    let Some((open, _)) = app.simulation.play() else { return };
    let Some(lesson) = open.shipped else { return };
    let Some(mut texts) = app.simulation.pages().counts() else { return };
    if !app.simulation.narrator().is_lesson() || texts.told == 0 {
        return;
    }
    // A link or a jump leads past texts that were never shown. The lesson must resume at the first of them.
    let is_shown = app.simulation.pages().is_at_text();
    if !is_shown || !app.preferences.course.progress.has_read_up_to(lesson, texts) {
        texts.told = 0;
    }
    let last_task = app.simulation.attempt().filter(Attempt::is_last_task);
    let task_actions = match last_task.and_then(|attempt| attempt.state()) {
        Some(TaskState::Done { actions, .. }) => Some(actions),
        _ => None,
    };
    let guess_at = |question| app.simulation.quiz().guess_at(question);
    let mut progress = LessonProgress::new(&open.play, texts, guess_at, task_actions);
    progress.renumber_guesses(lesson, &open.play);
    let role_play_score = app.ui.role_play.played().map(|played| played.role_play().score());
    progress.as_server = role_play_score.filter(|(_, answered)| *answered > 0);
    let has_answers = progress.guesses.iter().any(Option::is_some) || progress.as_server.is_some();
    if texts.told == 0 && !has_answers && task_actions.is_none() {
        return;
    }
    app.preferences.course.progress.note(lesson.name, progress.clone());
    app.outbox.save_progress(lesson.name, progress);
}

/// Starts timing the lecture when the lecturer first turns a page.
fn start_lecture_timer(app: &mut App) {
    if let Some(chapter) = app.simulation.narrator().chapter() {
        app.ui.presenter.start_timer(app.now, chapter.minute);
    }
}

/// Returns the focus from the panes to the text first, and closes the text only on the next press.
fn leave_text(app: &mut App) {
    let is_running_to_text = app.simulation.page().is_some_and(Page::is_animation);
    if is_running_to_text {
        app.cancel_work();
        return;
    }
    if !app.ui.selection.is_text_focused() {
        // An event that the text refers to stays selected.
        if app.ui.lesson.deciding_event().is_none() {
            let has_moved = app.ui.causes.follow_newest();
            if has_moved {
                return;
            }
        }
        match app.ui.lesson.page() {
            // Esc first deselects the message, which a key may have selected automatically.
            _ if app.ui.selection.focused_pane() == Pane::Messages => {
                app.ui.selection.focus_pane(Pane::Logs);
                app.ui.selection.set_text_focused(true);
                return;
            }
            // These texts leave the focus in the panes, so they close at once.
            Some(Page::Task(_) | Page::LeftStory) => {}
            _ => {
                app.ui.selection.set_text_focused(true);
                return;
            }
        }
    }
    app.ui.lesson.set_closed(true);
    if app.ui.lesson.page().is_some_and(Page::waits) {
        app.ui.status.say("n opens the page again");
    }
}
