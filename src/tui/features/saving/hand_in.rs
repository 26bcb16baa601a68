//! Saves a hand-in, which is a student's solution to a task: chooses the file name, and reports the result.
//!
//! The prompt accepts the student's name or a file name. If the file named after the student holds other work, the next
//! free name is used. [`crate::session::saved::hand_in`] produces the contents.

use super::state::{PendingHandIn, PendingSave};
use crate::session::course::grading::Judgement;
use crate::session::saved::hand_in::{Standing, best_hand_in, has_solved_task};
use crate::tui::parsers::file_name::{self, PLAY_EXTENSION, is_file_name, slug};
use crate::tui::parsers::path;
use crate::tui::state::{App, LoopRequest};
use crate::tui::view_model::words;
use std::path::is_separator;

/// The most numbered names that are tried for a hand-in.
const NAMES_MAX: usize = 100;
/// An exercise's title is truncated to this length in a file name.
const TITLE_CHARS_MAX: usize = 40;
/// Extensions that students try for their homework, and that would otherwise be taken for part of their name.
const DOCUMENT_EXTENSIONS: [&str; 6] = [".txt", ".md", ".doc", ".docx", ".pdf", ".zip"];

/// Whether saving now writes a hand-in, and not the run. On the play's pages around a solved task, the run has none of
/// the student's steps.
pub(crate) fn is_expected(app: &App) -> bool {
    let simulation = &app.simulation;
    simulation.attempt().is_some()
        || (simulation.narrator().is_in_play() && has_solved_task(simulation))
}

/// The preview for a save prompt: which file Enter would write, or why the input is refused.
pub(crate) fn describe_saving(app: &App, input: &str) -> Result<String, String> {
    if !is_expected(app) {
        return Ok(format!("saves {}", file_name::parse(input, app.preferences.home.as_deref())?));
    }
    let names = hand_in_file_names(app, input)?;
    Ok(match file_to_overwrite(app, &names) {
        Some(name) => format!("saves {name}"),
        None if names.len() == 1 => format!("saves {}", names[0]),
        None => format!("saves {}, or uses a free name if that file has other work", names[0]),
    })
}

/// The files to try for this input, in order: `ada.play`, `ada-part-2.play`, `ada-part-2-2.play` and so on.
fn hand_in_file_names(app: &App, input: &str) -> Result<Vec<String>, String> {
    let lower_case = path::unquote(input).to_ascii_lowercase();
    if DOCUMENT_EXTENSIONS.iter().any(|extension| lower_case.ends_with(extension)) {
        return Err(format!("type your name, or a file name that ends in {PLAY_EXTENSION}"));
    }
    if is_file_name(input) {
        return Ok(vec![file_name::parse(input, app.preferences.home.as_deref())?]);
    }
    let student = slug(input);
    if student.is_empty() {
        return Err("type your name, so that the file can be identified as yours".to_owned());
    }
    let title = app.simulation.play().map_or("", |(open, _)| {
        let file = open.name.rsplit(is_separator).next().unwrap_or_default();
        open.play.title.as_deref().unwrap_or(file.trim_end_matches(PLAY_EXTENSION))
    });
    let title: String = title.chars().take(TITLE_CHARS_MAX).collect();
    let with_title = slug(&format!("{student} {title}"));
    let numbered = (2..=NAMES_MAX).map(|number| format!("{with_title}-{number}"));
    let mut stems: Vec<_> = [student, with_title.clone()].into_iter().chain(numbered).collect();
    stems.dedup();
    // The teacher may use Windows even if the student does not.
    stems.retain(|stem| !path::is_windows_device(stem));
    Ok(stems.into_iter().map(|stem| stem + PLAY_EXTENSION).collect())
}

fn file_to_overwrite<'a>(app: &App, names: &'a [String]) -> Option<&'a String> {
    names.iter().find(|name| app.ui.prompt.is_overwrite_confirmed(name))
}

/// Asks the event loop to save the student's steps in the task. `input` is the student's name or a file name. If it
/// has the extension of a picture or a recording, that is saved instead.
pub(crate) fn save(app: &mut App, input: &str) -> Result<(), String> {
    let input = input.trim();
    let names = hand_in_file_names(app, input)?;
    if !names[0].ends_with(PLAY_EXTENSION) {
        return super::save_as(app, input);
    }
    if !is_file_name(input) {
        input.clone_into(&mut app.preferences.student);
    }
    let student = Some(app.preferences.student.as_str()).filter(|name| !name.is_empty());
    let (text, standing) = best_hand_in(&app.simulation, student)
        .ok_or("this is too long for a hand-in: R begins the task again")?;
    let confirmed = file_to_overwrite(app, &names);
    let name = confirmed.unwrap_or(&names[0]).clone();
    app.outbox.send(LoopRequest::Save { name, text, over: confirmed.is_some() });
    let hand_in = PendingHandIn { input: input.to_owned(), names, standing };
    app.ui.saving.pending = Some(PendingSave::HandIn(hand_in));
    Ok(())
}

/// Tells the student what the saved hand-in holds, and warns if its solution will not be accepted.
pub(super) fn report(app: &mut App, name: &str, hand_in: &PendingHandIn) {
    let is_earlier = app.simulation.attempt().is_some_and(|attempt| attempt.is_done_elsewhere());
    let summary = match hand_in.standing {
        Standing::Reached { goals: 1, .. } if is_earlier => {
            "your earlier attempt, which reached the goal".to_owned()
        }
        Standing::Reached { actions, goals: 1 } => {
            format!("goal reached, {}", words::actions(actions))
        }
        Standing::Reached { actions, goals } => {
            format!("{goals} of {goals} goals reached, {}", words::actions(actions))
        }
        Standing::Unfinished { goals: 1, .. } => "the goal is not reached yet".to_owned(),
        Standing::Unfinished { reached, goals } if is_earlier => {
            format!("your earlier attempt, which reached {reached} of {goals} goals")
        }
        Standing::Unfinished { reached, goals } => {
            format!("only {reached} of {goals} goals reached so far")
        }
        Standing::Claim => "you say that it cannot be done".to_owned(),
        Standing::Rejected(ref failure) => {
            let why = match failure {
                Judgement::NotAllowed(step) => format!("`{step}` is not allowed"),
                _ => failure.to_string(),
            };
            app.ui
                .status
                .warn(format!("saved {name}, but it will not pass: {why}; R begins again"));
            return;
        }
    };
    let preferred_name = &hand_in.names[0];
    let remark = match app.preferences.student.as_str() {
        "" => " (without your name)".to_owned(),
        student if is_file_name(&hand_in.input) => format!(" (your name: {student})"),
        _ if name != preferred_name => format!(" ({preferred_name} already exists)"),
        _ => String::new(),
    };
    app.ui.status.say(format!("saved {name}: {summary}{remark}"));
}
