//! Completions for the line: statements, the names of moments, and file names.

use super::command::mark_names;
use super::state::Prompt;
use crate::session::Simulation;
use crate::sim::play::completion::Completion;
use crate::tui::parsers::file_name::{
    FILE_TYPES, PLAY_EXTENSION, next_name, slug, split_extension,
};
use crate::tui::parsers::path;
use crate::tui::state::{App, Candidate, PromptKind};
use crate::tui::view_model::window_verbs;

/// The separator before the tick in a file name.
const TICK_SEPARATOR: &str = "-tick-";

/// Recomputes the completions if the line has changed.
pub(crate) fn update_completions(app: &mut App) {
    let Some(prompt) = app.ui.prompt.get().filter(|prompt| prompt.are_candidates_stale) else {
        return;
    };
    let candidates = match prompt.kind() {
        PromptKind::Command => statement_candidates(app, prompt),
        PromptKind::GoTo => mark_candidates(app, prompt),
        PromptKind::Save => file_candidates(app, prompt),
        _ => Vec::new(),
    };
    if let Some(prompt) = &mut app.ui.prompt.open {
        prompt.offer(candidates);
    }
}

/// Handles Tab in the prompt: inserts the next completion.
pub(crate) fn complete(app: &mut App) {
    update_completions(app);
    let Some(prompt) = &mut app.ui.prompt.open else { return };
    let is_completed = prompt.complete();
    if is_completed {
        return;
    }
    prompt.fail("there is no completion for this word");
    let typed_len = prompt.text().len();
    if prompt.kind() != PromptKind::Command || prompt.text().contains([' ', ';']) {
        return;
    }
    // The word is unknown, so offer all verbs instead.
    let verbs = statement_candidates(app, &Prompt::open(PromptKind::Command, ""));
    let verbs =
        verbs.into_iter().map(|verb| Candidate { replaces: 0..typed_len, ..verb }).collect();
    if let Some(prompt) = &mut app.ui.prompt.open {
        prompt.offer(verbs);
    }
}

fn statement_candidates(app: &App, prompt: &Prompt) -> Vec<Candidate> {
    let completions = complete_statement(&app.simulation, prompt.text(), prompt.cursor());
    let statements = completions.into_iter().map(|completion| Candidate {
        replaces: completion.replaces,
        text: completion.text,
        about: completion.sentence.to_owned(),
    });
    let node_count = app.simulation.view().node_count();
    let window_commands = window_verbs::complete(prompt.text(), prompt.cursor(), node_count);
    statements.chain(window_commands).collect()
}

/// The marks, as completion candidates.
pub(crate) fn mark_candidates(app: &App, prompt: &Prompt) -> Vec<Candidate> {
    let candidate = |name: &str| Candidate {
        replaces: 0..prompt.text().len(),
        text: name.to_owned(),
        about: String::new(),
    };
    mark_names(app).into_iter().map(candidate).collect()
}

/// Completions for the save prompt, one per file type, with the name that is typed.
pub(crate) fn file_candidates(app: &App, prompt: &Prompt) -> Vec<Candidate> {
    let default_name = default_file_name(app);
    let typed = &path::unquote(prompt.text());
    let (stem, _) = split_extension(if typed.is_empty() { &default_name } else { typed });
    let candidate = |(extension, about): (&str, &str)| Candidate {
        replaces: 0..prompt.text().len(),
        text: format!("{stem}{extension}"),
        about: about.to_owned(),
    };
    FILE_TYPES.map(candidate).into()
}

/// The default file name: the last one used, with the next number if the run has moved on, or else one made from the
/// run's subject and tick.
pub(crate) fn default_file_name(app: &App) -> String {
    let simulation = &app.simulation;
    if let Some((name, is_unchanged)) = app.ui.saving.last_file(simulation.outlook().end_of_path())
    {
        return if is_unchanged { name.to_owned() } else { next_name(name) };
    }
    let subject = match simulation.play() {
        Some((open, _)) => slug(open.name.strip_suffix(PLAY_EXTENSION).unwrap_or(&open.name)),
        None => format!("{}-servers", simulation.view().node_count()),
    };
    // A saved run already has a tick in its name.
    let (stem, _) = subject.rsplit_once(TICK_SEPARATOR).unwrap_or((&subject, ""));
    format!("{stem}{TICK_SEPARATOR}{}{PLAY_EXTENSION}", simulation.view().now())
}

/// Completions for a line. `find` takes the same conditions as `until`.
fn complete_statement(simulation: &Simulation, text: &str, cursor: usize) -> Vec<Completion> {
    const FIND: &str = "find ";
    const UNTIL: &str = "until ";
    if !text.starts_with(FIND) || cursor < FIND.len() {
        return simulation.complete(text, cursor);
    }
    let shift = UNTIL.len() - FIND.len();
    let mut completions = simulation.complete(&text.replacen(FIND, UNTIL, 1), cursor + shift);
    for completion in &mut completions {
        completion.replaces.start -= shift;
        completion.replaces.end -= shift;
    }
    completions
}
