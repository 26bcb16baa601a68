//! The help's search as plain text, for the command line.

use crate::session::Simulation;
use crate::sim::cluster::Setup;
use crate::tui::features::help::key_list::HelpLine;
use crate::tui::features::help::search::{HelpAction, HelpItem, choice_page, matching_lines};
use crate::tui::state::App;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::wrap::wrap_beside;

/// The indent of everything below a heading, and that of an answer below its question.
const INDENT: &str = "  ";
/// Width of the key column, which is right-aligned.
const KEYS_WIDTH: u16 = 7;
/// The most controls (keys, statements and plays) that are printed. An exact match is always printed.
const CONTROLS_MAX: usize = 6;
const HOW_TO_CHOOSE: &str =
    "To read one, repeat the command with its number, such as -1, at the end.";

/// Searches the help, and returns the best results as lines of at most `width` columns. Empty if nothing matches. The
/// choices are numbered, and a search that ends in `-2` gives the full text of the second.
pub fn search_help(search: &str, width: u16) -> Vec<String> {
    let app = App::new(Simulation::new(Setup::default()));
    let (search, chosen) = split_choice(search);
    let mut items = matching_lines(search, &app.view());
    if let Some(position) = chosen
        && items.iter().any(|item| item.choice() == chosen)
    {
        (items, _) = choice_page(search, position, &app.view());
    }
    let last_choice = items.iter().filter_map(HelpItem::choice).max();

    let mut lines = Vec::new();
    let mut heading = None;
    let mut control_count = 0;
    let mut left_out = 0;
    for item in &items {
        control_count += usize::from(is_control(item));
        match &item.line {
            HelpLine::Group(_) => heading = Some(item),
            HelpLine::Key { label, .. }
                if is_control(item) && control_count > CONTROLS_MAX && label != search =>
            {
                left_out += 1;
            }
            HelpLine::Key { .. } => {
                if let Some(heading) = heading.take() {
                    push_item(heading, width, &mut lines);
                }
                push_item(item, width, &mut lines);
                if last_choice.is_some() && item.choice() == last_choice {
                    lines.extend(wrap_beside(INDENT, HOW_TO_CHOOSE, width));
                }
            }
        }
    }
    if left_out > 0 {
        push_heading(&format!("The window's help has {left_out} more: press ? there."), &mut lines);
    }
    lines
}

/// Splits off a final `-2`, and returns the position of that choice, from 0.
fn split_choice(search: &str) -> (&str, Option<usize>) {
    match search.rsplit_once(" -").map(|(question, number)| (question, number.parse::<usize>())) {
        Some((question, Ok(number))) => (question, number.checked_sub(1)),
        _ => (search, None),
    }
}

fn is_control(item: &HelpItem) -> bool {
    item.answer.is_none() && item.choice().is_none() && matches!(item.line, HelpLine::Key { .. })
}

fn push_heading(title: &str, lines: &mut Vec<String>) {
    if lines.last().is_some_and(|last| !last.is_empty()) {
        lines.push(String::new());
    }
    lines.push(title.to_owned());
}

fn push_item(item: &HelpItem, width: u16, lines: &mut Vec<String>) {
    let mut push = |margin: &str, text: &str| lines.extend(wrap_beside(margin, text, width));
    let command = match item.action {
        HelpAction::Open(play) | HelpAction::OpenAtStart(play) => {
            format!("\nSee it: granary-tui {}", play.name)
        }
        _ => String::new(),
    };
    let number = item.choice().map(|position| format!("{INDENT}-{}  ", position + 1));
    match (&item.line, &item.answer) {
        (HelpLine::Group(title), _) => push_heading(title, lines),
        (HelpLine::Key { about, .. }, Some(_)) if about.is_empty() => {
            let passage = item.wrapped_answer(width.saturating_sub(columns(INDENT)));
            lines.extend(passage.iter().map(|line| format!("{INDENT}{line}")));
            lines.extend(item.has_gap_below.then(String::new));
        }
        (HelpLine::Key { about, .. }, Some(answer)) => {
            push(number.as_deref().unwrap_or(INDENT), about);
            push(
                &INDENT.repeat(if number.is_some() { 4 } else { 2 }),
                &format!("{answer}{command}"),
            );
            lines.push(String::new());
        }
        (HelpLine::Key { keys, about, .. }, None) => {
            let margin = number.unwrap_or_else(|| format!("{keys:>0$}  ", KEYS_WIDTH.into()));
            push(&margin, &format!("{about}{command}"));
        }
    }
}
