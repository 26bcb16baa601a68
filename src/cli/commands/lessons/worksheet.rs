//! Printable worksheets for students: a play's questions without their answers, the state that each is about, and
//! logs to fill in.

use super::exam;
use super::question::{print_blank, print_choices, print_question};
use super::state_table::{self, entry_text};
use crate::cli::exit::SUCCESS;
use crate::cli::output::{self, Output};
use crate::cli::wrap::{HELP_COLUMNS, padded, width_of};
use crate::raft::ids::Index;
use crate::session::OpenPlay;
use crate::session::Simulation;
use crate::session::course::practice::{self, Problem};
use crate::session::saved::saving::shell_word;
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::play::{Instruction, Play, Statement};
use anyhow::{Result, bail};

/// Column widths for the current logs, and for each continuation that students fill in.
const NOW_COLUMNS: usize = 26;
const LATER_COLUMNS: usize = 20;
const SECOND_HEADING: &str = "the second time";
/// The width of the blank for the student's name.
const NAME_BLANK_COLUMNS: usize = 24;
/// The fewest spaces between a sheet's title and the field for the name.
const NAME_GAP_MIN: usize = 2;

/// Prints a sheet for each named play that has questions.
pub fn print(mut plays: Vec<(&str, Play)>) -> Result<u8> {
    let first_name = plays.first().map_or("", |(name, _)| *name);
    let has_goal = plays.iter().flat_map(|(_, play)| &play.statements).any(|it| it.what.is_goal());
    plays.retain(|(_, play)| has_questions(play));
    if plays.is_empty() && has_goal {
        bail!(
            "{first_name} has no questions; to hand out its task, use `granary-tui plays --hand-out {}`",
            shell_word(first_name)
        );
    }
    if plays.is_empty() {
        bail!("{first_name} has no questions, so there is nothing to hand out");
    }
    let mut out = Output::with_pager();
    for (index, (name, play)) in plays.into_iter().enumerate() {
        if index > 0 {
            out.line("");
        }
        print_sheet(name, play, &mut out);
    }
    out.flush();
    Ok(SUCCESS)
}

/// If `request` has picked the problem `name` at random, tells the teacher how to get its key. The sheet does not.
pub fn mention_key(request: &str, name: &str) {
    if Problem::with_name(name).is_some() && Problem::with_name(request).is_none() {
        output::print_error(&format!("`granary-tui {name} --guide` prints the key to this sheet"));
    }
}

fn has_questions(play: &Play) -> bool {
    play.statements.iter().any(|statement| matches!(statement.what, Instruction::Ask(_)))
}

fn print_sheet(name: &str, play: Play, out: &mut Output) {
    let title = play.title.clone().unwrap_or_else(|| name.to_owned());
    // With its number, anyone can print a problem's key.
    let title =
        if Problem::with_title(&title).is_some() { "Practice problem".to_owned() } else { title };
    let name_field = format!("Name: {}", "_".repeat(NAME_BLANK_COLUMNS));
    let used_columns = width_of(&title) + name_field.len();
    let gap = usize::from(HELP_COLUMNS).saturating_sub(used_columns).max(NAME_GAP_MIN);
    out.line(&format!("{title}{}{name_field}", " ".repeat(gap)));
    if practice::is_problem(&play) {
        exam::print_sheet(play, out);
        return;
    }
    let mut simulation = Simulation::open(OpenPlay::new("", play));
    let mut number = 0;
    // A chapter's title is printed only once something follows it.
    let mut chapter = None;
    while simulation.queue_next_statement() {
        simulation.run_until_idle();
        let Some((open_play, statements_done)) = simulation.play() else { break };
        let statements = &open_play.play.statements;
        match &statements[statements_done - 1].what {
            Instruction::Chapter(_, title) => chapter = Some(title.to_string()),
            Instruction::Ask(question) => {
                number += 1;
                print_heading(chapter.take(), out);
                if has_entries(simulation.view()) {
                    print_state(number, simulation.view(), out);
                }
                print_question(number, question, out);
                print_choices(question, out);
                print_blank("Because", out);
            }
            // A later `back` to this mark leads to another outcome, so ask students to predict the logs for both.
            Instruction::Mark(mark)
                if has_entries(simulation.view())
                    && has_second_outcome(&statements[statements_done..], mark, number > 0) =>
            {
                print_heading(chapter.take(), out);
                print_logs(simulation.view(), out);
            }
            _ => {}
        }
    }
}

fn has_entries(view: ClusterView<'_>) -> bool {
    view.nodes().any(|node| node.log().last_index() > Index::ZERO)
}

/// Whether these statements go back to a mark. Going back only to set a task counts if `follows_question`, because
/// otherwise the sheet says nothing from which a student could predict the logs.
fn has_second_outcome(statements: &[Statement], mark: &str, follows_question: bool) -> bool {
    statements.iter().enumerate().any(|(index, statement)| {
        let mut texts = statements[index..].iter().filter(|it| it.what.words().is_some());
        matches!(&statement.what, Instruction::Back(target) if **target == *mark)
            && (follows_question || !texts.next().is_some_and(|text| text.what.is_goal()))
    })
}

fn print_state(number: usize, view: ClusterView<'_>, out: &mut Output) {
    out.line("");
    out.line(&format!("     The servers at question {number}, with the term of each log entry:"));
    out.line("");
    for line in state_table::lines(view) {
        out.line(&line);
    }
}

fn print_heading(title: Option<String>, out: &mut Output) {
    if let Some(title) = title {
        out.line("");
        out.line(&title);
    }
}

/// Prints the current logs, with blanks for how they end up. Long logs leave less room for the blanks.
fn print_logs(view: ClusterView<'_>, out: &mut Output) {
    let log_text = |node: NodeView<'_>| {
        node.log().iter().map(|entry| entry_text(view, entry)).collect::<Vec<_>>().join("  ")
    };
    let logs: Vec<_> = view.nodes().map(log_text).collect();
    let now_columns = logs.iter().map(width_of).fold(NOW_COLUMNS, usize::max);
    let later_columns = LATER_COLUMNS.saturating_sub((now_columns - NOW_COLUMNS).div_ceil(2));
    let later_columns = later_columns.max(SECOND_HEADING.len());
    out.line("");
    out.line("     The logs now, each entry with its term. What do they hold in the end?");
    out.line("");
    out.line(&format!(
        "         {:now_columns$}  {:later_columns$}  {SECOND_HEADING}",
        "now", "the first time"
    ));
    let blank = "_".repeat(later_columns);
    for (node, log) in view.nodes().zip(logs) {
        out.line(&format!("     {}  {}  {blank}  {blank}", node.id(), padded(&log, now_columns)));
    }
}
