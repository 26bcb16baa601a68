//! Draws a play's pages: texts, questions and tasks.
//!
//! A text is identified by its `position`: the index of its statement in the play.

use super::{score, task_rows};
use crate::raft::log::Payload;
use crate::raft::node::event::words::Wording;
use crate::session::OpenPlay;
use crate::session::course::practice;
use crate::session::last_sentence;
use crate::session::{Page, Simulation};
use crate::sim::cluster::NodeView;
use crate::sim::play::pointing::{PointingText, without_pointing};
use crate::sim::play::statement::{ANSWER_LETTERS, Choice};
use crate::tui::cluster_panes::now::summary;
use crate::tui::state::Pane;
use crate::tui::view_model::sheet::{Sheet, SheetRow, choice_rows};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, web_page, words};

pub(crate) const PANE: PaneRow =
    PaneRow { pane: Pane::Text, name: "Text", sheet: Some(sheet), ..PANE_DEFAULTS };

/// The current text, under the play's title.
fn sheet(view: &View<'_>) -> Sheet {
    sheet_with_rows(view, page_rows(view))
}

/// Like [`sheet`], but for the text that the play is animating towards.
pub(crate) fn upcoming_sheet(view: &View<'_>) -> Sheet {
    sheet_with_rows(view, rows_with_solution(view, view.simulation.pages().ahead()))
}

fn sheet_with_rows(view: &View<'_>, rows: Vec<SheetRow>) -> Sheet {
    let simulation = view.simulation;
    let progress = simulation.pages().counts().map(|texts| (texts.told, texts.all));
    let counter = match progress {
        Some((current, total)) if simulation.page() == Some(Page::LeftStory) => {
            format!("left at {current} of {total}")
        }

        Some((0, total)) => words::count(total as u64, "page", "pages"),
        Some((current, total)) => format!("{current} of {total}"),
        None => String::new(),
    };
    let name = simulation.play().map(|(play, _)| words::escaped(&play.name)).unwrap_or_default();
    Sheet { name, counter, progress, rows, has_bar: true, ..Sheet::default() }
}

/// The rows of the current text, for the reading column or the presenter view.
pub(crate) fn page_rows(view: &View<'_>) -> Vec<SheetRow> {
    rows_with_solution(view, view.simulation.page())
}

/// The rows after an audience vote: the question, the right answer, and why each of the others is wrong. The second form
/// is shorter, because it repeats neither the question nor the wrong answers.
pub(crate) fn audience_vote_rows(view: &View<'_>) -> Option<[Vec<SheetRow>; 2]> {
    let simulation = view.simulation;
    let Some(Page::Text(position)) = simulation.page() else { return None };
    let question = simulation.quiz().question_answered_by(position)?;
    let answer = format!("{} {}", view.theme.signs.yes, simulation.narrator().text_at(position)?);
    let mut rows = vec![
        SheetRow::Text(words::escaped(last_sentence(&without_pointing(&question.text)))),
        SheetRow::Pointing {
            letter: Some(ANSWER_LETTERS[question.right]),
            text: pointing_text(view, &answer),
        },
    ];
    let mut brief_rows = rows[1..].to_vec();
    for (letter, choice) in ANSWER_LETTERS.into_iter().zip(&question.choices) {
        add_refutation(letter, choice, &mut rows);
        let reply = choice.reply.as_ref().map(|reply| format!("Not {letter}: {reply}"));
        brief_rows.extend(reply.map(|text| SheetRow::Text(words::escaped(&text))));
    }
    Some([rows, brief_rows])
}

/// Adds a blank line, then a wrong answer with its reply. Adds nothing if the answer has no reply.
fn add_refutation(letter: char, choice: &Choice, rows: &mut Vec<SheetRow>) {
    let Some(reply) = &choice.reply else { return };
    let text = words::escaped(&choice.text);
    rows.push(SheetRow::blank());
    rows.push(SheetRow::Refuted { letter, text, reply: words::escaped(reply) });
}

/// The rows of a page, preceded by the model solution if the play has just solved a task.
fn rows_with_solution(view: &View<'_>, page: Option<Page>) -> Vec<SheetRow> {
    let Some(page) = page else { return Vec::new() };
    let mut rows = Vec::new();
    // If the next page is another task, the previous solution is shown only until the student acts.
    let has_acted = matches!(page, Page::Task(_)) && !view.simulation.narrator().is_in_play();
    let position = match page {
        Page::Text(position) | Page::Question(position) | Page::Task(position) => Some(position),
        _ => page.animation_target(),
    };
    if let Some(position) = position
        && !has_acted
        && let Some((solution_position, solution)) = &view.ui.lesson.model
        && *solution_position == position
    {
        let mut lines = solution.lines().map(words::escaped);
        rows.extend(lines.next().map(SheetRow::Text));
        rows.push(SheetRow::Steps(lines.collect()));
        rows.push(SheetRow::blank());
    }
    rows.extend(rows_of_page(view, page));
    rows
}

fn rows_of_page(view: &View<'_>, page: Page) -> Vec<SheetRow> {
    let simulation = view.simulation;
    match page {
        Page::Way(_) => vec![SheetRow::Bright(animation_text(view))],
        Page::LeftStory => left_play_rows(view),
        Page::Introduction => match simulation.play() {
            Some((open, _)) if open.play.about.is_none() => paragraphs(default_introduction(open)),
            Some((open, _)) => paragraphs(&introduction(open)),
            None => Vec::new(),
        },
        Page::Saved(0) => paragraphs(&saved_run_introduction(simulation)),
        Page::Saved(_) => {
            let latest = simulation.milestones().latest();
            latest.map(|it| view.caption_with_remarks(&it)).unwrap_or_default()
        }
        Page::SavedEnd => {
            let mut rows = view
                .current_milestone()
                .map(|it| view.caption_with_remarks(&it))
                .unwrap_or_default();
            if view.ui.display.medium().slide().is_none() {
                rows.push(SheetRow::Text("This is where the run ended.".to_owned()));
            }
            rows
        }
        Page::Own(_) => match view.current_milestone() {
            Some(milestone) => view.caption_with_remarks(&milestone),
            None => pointing_paragraphs(view, simulation.pages().text().unwrap_or_default()),
        },
        Page::Question(position) => question_rows(view, position),
        Page::Reply(position) => wrong_guess_rows(view, position),
        Page::Text(position) => text_rows(view, position),
        Page::Task(position) => {
            let text = simulation.narrator().text_at(position).unwrap_or_default();
            let mut rows = pointing_paragraphs(view, text);
            rows.extend(task_rows::rows(view));
            rows
        }
    }
}

/// The first page of a play that has no summary.
fn default_introduction(open: &OpenPlay) -> &'static str {
    let first_text = open.play.statements.iter().find(|statement| statement.what.words().is_some());
    if first_text.is_some_and(|statement| statement.what.is_goal()) {
        "Press n to see your task."
    } else {
        "Press n to begin."
    }
}

fn saved_run_introduction(simulation: &Simulation) -> String {
    let warning = match simulation.narrator().first_narrated_tick() {
        Some(tick) => {
            format!(" It is too long to show in full, so its events begin at tick {tick}.")
        }
        None => String::new(),
    };
    format!("A saved run.{warning} Press n to step through what happened, or space to play it.")
}

/// A question and its choices.
fn question_rows(view: &View<'_>, position: usize) -> Vec<SheetRow> {
    let simulation = view.simulation;
    let mut rows =
        pointing_paragraphs(view, simulation.narrator().text_at(position).unwrap_or_default());
    rows.push(SheetRow::blank());
    let Some(question) = simulation.quiz().question(position) else { return rows };
    rows.extend(choice_rows(view, question.choices.iter().map(|choice| &*choice.text)));
    // In the presenter view, the guess is the audience's vote. If it is wrong, show why at once.
    if view.ui.display.presents()
        && let Some(guess) = simulation.quiz().guess_at(position)
        && let Some(choice) = question.choices.get(guess)
    {
        add_refutation(ANSWER_LETTERS[guess], choice, &mut rows);
    }
    rows
}

/// Returns the page that refutes a wrong guess. `position` identifies the text with the right answer, which comes next.
fn wrong_guess_rows(view: &View<'_>, position: usize) -> Vec<SheetRow> {
    let Some((question, guess)) = view.simulation.quiz().question_and_guess(position) else {
        return Vec::new();
    };
    let choice = &question.choices[guess];
    let mut rows = Vec::new();
    rows.extend(question_reminder(view.simulation, position));
    let headline = format!("{} You guessed \"{}\".", view.theme.signs.no, choice.text);
    rows.push(SheetRow::Bold(words::escaped(&headline)));
    rows.extend(paragraphs(choice.reply.as_deref().unwrap_or_default()));
    rows
}

/// A text of the play, which may be the answer to an earlier question.
fn text_rows(view: &View<'_>, position: usize) -> Vec<SheetRow> {
    let simulation = view.simulation;
    let question_and_guess = simulation.quiz().question_and_guess(position);
    let guess = question_and_guess.map(|(_, guess)| guess);
    let is_right = question_and_guess.is_some_and(|(question, guess)| question.right == guess);
    // Refute all wrong answers if there is no single guess: in front of an audience, or if the reader skipped the
    // question.
    let shows_all_replies =
        view.ui.display.presents() || simulation.narrator().chapter().is_some() || guess.is_none();

    let right_mark = if is_right { format!("{} ", view.theme.signs.yes) } else { String::new() };
    let letter = match simulation.quiz().question_answered_by(position) {
        Some(question) if shows_all_replies => format!("{}. ", ANSWER_LETTERS[question.right]),
        _ => String::new(),
    };
    let text = simulation.narrator().text_at(position).unwrap_or_default();

    let mut rows = Vec::new();
    rows.extend(question_reminder(simulation, position));
    rows.extend(pointing_paragraphs(view, &format!("{right_mark}{letter}{text}")));
    if !view.ui.display.presents()
        && let Some(reminder) = pending_guess_reminder(simulation, position)
    {
        rows.push(SheetRow::blank());
        rows.push(reminder);
    }
    if shows_all_replies {
        rows.extend(reply_rows(simulation, position, guess));
    }
    if let Some(score) = score::text(view).filter(|_| !view.ui.display.presents()) {
        rows.extend([SheetRow::blank(), SheetRow::Text(score)]);
    }
    rows
}

/// The latest event during the animation to a text.
fn animation_text(view: &View<'_>) -> String {
    let Some(event) = view.animated_event() else { return "Watch what happens.".to_owned() };
    words::sentence(&view.simulation.explainer().explain_as(event, Wording::IN_FULL).sentence())
}

/// Repeats the question that the text at `position` answers, if it was asked much earlier.
fn question_reminder(simulation: &Simulation, position: usize) -> Option<SheetRow> {
    let question = simulation.quiz().question_reminder(position)?;
    Some(SheetRow::Text(words::escaped(&without_pointing(question))))
}

/// Repeats the user's guess if the right answer is still to come.
fn pending_guess_reminder(simulation: &Simulation, position: usize) -> Option<SheetRow> {
    let letter = ANSWER_LETTERS[simulation.quiz().pending_guess(position)?];
    let when = match simulation.quiz().texts_until_answer(position) {
        Some(1) => "next".to_owned(),
        Some(count) => format!("{count} pages later"),
        None => "later".to_owned(),
    };
    Some(SheetRow::Text(format!("You chose {letter}. The answer comes {when}.")))
}

/// The replies to the wrong answers, except for the user's guess, whose reply was shown earlier.
fn reply_rows(simulation: &Simulation, position: usize, guess: Option<usize>) -> Vec<SheetRow> {
    let Some(question) = simulation.quiz().question_answered_by(position) else {
        return Vec::new();
    };
    // The three full replies of a practice question would not fit 80x24. Their first sentences name the mistakes.
    let is_brief = question.choices.len() == ANSWER_LETTERS.len()
        && simulation.play().is_some_and(|(open, _)| practice::is_problem(&open.play));
    let mut rows = Vec::new();
    for (index, (letter, choice)) in ANSWER_LETTERS.into_iter().zip(&question.choices).enumerate() {
        if let Some(reply) = &choice.reply
            && Some(index) != guess
        {
            if rows.is_empty() {
                rows.push(SheetRow::blank());
            }
            let text = match reply.split_once(". ").filter(|_| is_brief) {
                Some((mistake, _)) => format!("Not {letter}: {mistake}."),
                None => format!("Not {letter}, \"{}\". {reply}", choice.text),
            };
            rows.push(SheetRow::Text(words::escaped(&text)));
        }
    }
    rows
}

fn paragraphs(text: &str) -> Vec<SheetRow> {
    text.lines().map(|line| SheetRow::Bright(words::escaped(line))).collect()
}

/// The paragraphs of a text that may point into the logs.
fn pointing_paragraphs(view: &View<'_>, text: &str) -> Vec<SheetRow> {
    vec![SheetRow::Pointing { letter: None, text: pointing_text(view, text) }]
}

/// Parses a text's references to servers and entries, keeping only those that the Logs pane currently highlights.
fn pointing_text(view: &View<'_>, text: &str) -> PointingText {
    let lines: Vec<_> = text.lines().map(words::escaped).collect();
    let mut text = lines.join("\n");
    if view.preferences.in_browser {
        text = web_page::reword_page(&text);
    }
    let mut text = PointingText::read(&text, view.cluster.node_count() as u64);
    text.pointers
        .retain(|pointer| view.pointers().iter().any(|shown| shown.servers == pointer.servers));
    text
}

/// The text after leaving a play: how to return, and what the cluster is doing.
fn left_play_rows(view: &View<'_>) -> Vec<SheetRow> {
    let simulation = view.simulation;
    let settings = view.cluster.setup().node;
    let narrator = simulation.narrator();
    let situation = if narrator.has_left_saved_run() {
        "This is no longer the saved run"
    } else if !narrator.has_diverged() {
        "You went back in time"
    } else if (settings.noop || view.cluster.setup().is_textbook())
        && settings.election_ticks.is_some()
    {
        "The servers act on their own"
    } else {
        // Leaving a play normally switches timers and no-ops on, but not in runs saved by older versions.
        "You left the play"
    };
    let clock_verb = if view.ui.clock.is_running() { "stop" } else { "run" };
    let mut rows = vec![SheetRow::Bright(format!(
        "{situation}. Press n to return, or space to {clock_verb} the clock."
    ))];
    if view.playing_as.is_some() || !narrator.has_diverged() {
        return rows;
    }
    let sentences = summary::detour_sentences(view);
    rows.extend((!sentences.is_empty()).then(|| SheetRow::Bright(sentences.join(" "))));
    let has_noop =
        |node: NodeView<'_>| node.log().iter().any(|entry| entry.payload == Payload::Noop);
    if simulation.play().is_some_and(|(open, _)| !open.play.setup.node.noop)
        && view.facts.leader.is_some_and(has_noop)
    {
        let text = "A no-op is an empty entry: real leaders append one (§8). The play begins without them.";
        rows.push(SheetRow::Text(text.to_owned()));
    }
    rows
}

/// A play's summary, preceded by its title if that differs from its name. Empty if there is no summary.
pub(crate) fn introduction(open_play: &OpenPlay) -> String {
    let Some(summary) = &open_play.play.about else { return String::new() };
    match &open_play.play.title {
        Some(title) if *title != open_play.name => format!("{title}\n\n{summary}"),
        _ => summary.clone(),
    }
}
