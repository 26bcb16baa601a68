//! Lesson list: the lessons, challenges, figures of the paper and other plays, each with its title and summary.

use super::practice;
use crate::session::course::figures;
use crate::session::course::progress::OldQuestion;
use crate::session::course::shipped::{challenge_number, lesson_number};
use crate::session::{ShippedPlay, Texts};
use crate::tui::state::{Mode, Pane};
use crate::tui::view_model::play_titles::{self, GROUPS, ListedPlay, title_of};
use crate::tui::view_model::sheet::{ListLayout, Sheet, SheetRow};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Lessons,
    name: "Lessons and plays",
    modes: &[Mode::Of(Pane::Lessons), Mode::List, Mode::Everywhere],
    sheet: Some(sheet),
    go: |ui, motion, _, extent| ui.scroll(motion.in_columns(), extent),
    texts: Some(searchable_texts),
    ..PANE_DEFAULTS
};

/// The welcome text promises a log repair, so this play is also at the top of the list.
const REPAIR_PLAY: &str = "log-conflict-repair";
const REPAIR_TITLE: &str = "See a log repaired";

/// The entry for a cluster without a play.
const NEW_CLUSTER: &str = "A cluster of your own";
const ABOUT_NEW_CLUSTER: &str =
    "Five servers, and nothing has happened yet. Enter opens it; u goes back to this run.";

pub(super) enum ListLine<'a> {
    NewCluster,
    Repair(&'static ListedPlay),
    Practice,
    Heading(&'static str),
    /// A question that the user once answered wrongly, and its text.
    Review(OldQuestion, &'a str),
    Play(&'static ListedPlay),
}

fn lines<'a>(view: &View<'a>) -> Vec<ListLine<'a>> {
    let mut lines = vec![ListLine::NewCluster];
    lines.extend(play_titles::named(REPAIR_PLAY).map(ListLine::Repair));
    lines.push(ListLine::Practice);
    let review_questions = &view.preferences.course.once_more;
    if !review_questions.is_empty() {
        lines.push(ListLine::Heading("Once more"));
    }
    lines.extend(review_questions.iter().map(|(question, text)| ListLine::Review(*question, text)));
    for (heading, plays) in GROUPS.iter() {
        lines.push(ListLine::Heading(heading));
        lines.extend(plays.iter().map(ListLine::Play));
    }
    lines
}

/// The line of the first play that satisfies a predicate.
fn find_line(view: &View<'_>, predicate: impl Fn(&ListedPlay) -> bool) -> Option<usize> {
    lines(view).iter().position(|line| matches!(line, ListLine::Play(listed) if predicate(listed)))
}

fn sheet(view: &View<'_>) -> Sheet {
    let lines = lines(view);
    let rows = lines.iter().map(|line| match line {
        ListLine::NewCluster => item_row(NEW_CLUSTER, String::new()),
        ListLine::Repair(_) => item_row(REPAIR_TITLE, String::new()),
        ListLine::Practice => {
            let (title, results) = practice::title_and_results(view);
            item_row(title, results)
        }
        ListLine::Heading(name) => SheetRow::Group((*name).to_owned()),
        ListLine::Review(_, text) => item_row(text, String::new()),
        ListLine::Play(listed) => item_row(&numbered_title(listed), progress_text(view, listed)),
    });
    let description = match lines.get(view.ui.pane_scroll(Pane::Lessons).cursor) {
        Some(ListLine::NewCluster) => ABOUT_NEW_CLUSTER.to_owned(),
        Some(ListLine::Practice) => practice::description(view),
        Some(ListLine::Play(listed) | ListLine::Repair(listed)) => listed.about.clone(),
        Some(ListLine::Review(question, text)) => {
            let lesson = title_of(question.lesson.name).unwrap_or_default();
            format!("You gave a wrong answer here, in lesson {lesson}. Enter asks again: {text}")
        }
        _ => "Choose with Up and Down; Enter opens it.".to_owned(),
    };
    Sheet {
        rows: rows.collect(),
        description: Some(description),
        list_layout: ListLayout::Columns,
        ..Sheet::titled("Lessons and plays")
    }
}

fn item_row(name: &str, remark: String) -> SheetRow {
    SheetRow::Item { sign: String::new(), name: name.to_owned(), remark, alert: None }
}

fn searchable_texts(view: &View<'_>) -> Vec<String> {
    let searchable_text = |line: ListLine<'_>| match line {
        ListLine::NewCluster => format!("{NEW_CLUSTER} {ABOUT_NEW_CLUSTER} free play"),
        ListLine::Repair(_) => REPAIR_TITLE.to_owned(),
        ListLine::Practice => practice::searchable_text(),
        // A heading has no action, so it never matches.
        ListLine::Heading(_) => String::new(),
        ListLine::Review(_, text) => text.to_owned(),
        ListLine::Play(listed) => {
            let kind = if is_challenge(listed) { "challenge" } else { "" };
            format!("{}\n{} {kind}", numbered_title(listed), listed.about)
        }
    };
    lines(view).into_iter().map(searchable_text).collect()
}

fn is_challenge(listed: &ListedPlay) -> bool {
    challenge_number(listed.play.name).is_some()
}

/// A title with the number by which the play can be opened. A lesson's title already has it.
fn numbered_title(listed: &ListedPlay) -> String {
    match challenge_number(listed.play.name) {
        Some(number) => format!("{number} {}", listed.title),
        None => listed.title.clone(),
    }
}

/// Whether a lesson was read to its end, or a challenge solved.
fn is_done(view: &View<'_>, listed: &ListedPlay) -> bool {
    let Some(progress) = view.preferences.course.progress.of(listed.play.name) else {
        return false;
    };
    if is_challenge(listed) {
        return progress.task.is_some();
    }
    let Texts { told: texts_read, all: text_count } = progress.texts;
    texts_read == text_count
}

/// A play's progress, or an empty string if it was never opened. A challenge counts as solved or not, rather than as read.
fn progress_text(view: &View<'_>, listed: &ListedPlay) -> String {
    let Some(progress) = view.preferences.course.progress.of(listed.play.name) else {
        return String::new();
    };
    let yes = view.theme.signs.yes;
    if is_done(view, listed) {
        let status = if is_challenge(listed) { "solved" } else { "read" };
        format!("{yes} {status}")
    } else if is_challenge(listed) {
        "not solved".to_owned()
    } else {
        let Texts { told: texts_read, all: text_count } = progress.texts;
        format!("{texts_read} of {text_count}")
    }
}

/// The line under the cursor.
pub(super) fn selected_line<'a>(view: &View<'a>) -> Option<ListLine<'a>> {
    lines(view).into_iter().nth(view.ui.pane_scroll(Pane::Lessons).cursor)
}

/// Returns the initial cursor line of the list: the first unfinished play or review question at or after `open_play`,
/// wrapping around. If all are finished, returns the line of `open_play`, or 0.
pub(crate) fn line_of(open_play: Option<&ShippedPlay>, view: &View<'_>) -> usize {
    let start = find_line(view, |listed| Some(listed.play) == open_play).unwrap_or(0);
    let lines = lines(view);
    let is_unfinished = |line: &usize| match &lines[*line] {
        ListLine::NewCluster | ListLine::Repair(_) | ListLine::Practice | ListLine::Heading(_) => {
            false
        }
        ListLine::Review(..) => true,
        ListLine::Play(listed) => !is_done(view, listed),
    };
    (start..lines.len()).chain(0..start).find(is_unfinished).unwrap_or(start)
}

/// The line of the lesson with this number. Leading zeros are not accepted.
pub(crate) fn numbered(number: &str, view: &View<'_>) -> Option<usize> {
    find_line(view, |listed| {
        lesson_number(listed.play.name).is_some_and(|it| it.to_string() == number)
    })
}

pub(super) fn line_of_figure(number: u8, view: &View<'_>) -> Option<usize> {
    let play = figures::numbered(number)?;
    find_line(view, |listed| listed.play == play)
}

/// Finds a play's line by its title, ignoring case and the lesson number. Without an exact match, tries `title` as the
/// name of a figure, such as `fig. 4`, and then as part of a title.
pub(crate) fn line_called(title: &str, view: &View<'_>) -> Option<usize> {
    let search = title.trim().to_lowercase();
    if let Some(line) = find_line(view, |listed| normalized_title(listed) == search) {
        return Some(line);
    }
    if let Some(line) = figures::number_in(title).and_then(|number| line_of_figure(number, view)) {
        return Some(line);
    }
    if search.is_empty() {
        return None;
    }
    find_line(view, |listed| normalized_title(listed).contains(&search))
}

/// A play's title in lower case, without the lesson number.
fn normalized_title(listed: &ListedPlay) -> String {
    listed.title.trim_start_matches(|c: char| c.is_ascii_digit()).trim().to_lowercase()
}
