//! Saves a run (keys `W` and `y`) as a play that checks its own result, or as a shell command that recreates this
//! moment.
//!
//! Both hold the instructions of the current path, shortened by folding their ticks. The play ends with `expect`
//! statements for the final state, so it also works as a test.

use crate::raft::ids::Tick;
use crate::raft::text::{starts_with_words, visible};
use crate::session::course::shipped::ShippedPlay;
use crate::session::parts::finding::SearchResult;
use crate::session::parts::journal::folding::folded;
use crate::session::parts::journal::repeating;
use crate::session::parts::journal::session_line::{
    END_OF_TICK, FIRST_STATEMENT, savable, saved_statement,
};
use crate::session::reloading::has_user_work;
use crate::session::simulation::{RunAhead, Simulation};
use crate::sim::cluster::{EventBuffer, NodeView, Setup};
use crate::sim::history::{Moment, TravelError};
use crate::sim::play::field::Field;
use crate::sim::play::log_literal::LogLiteral;
use crate::sim::play::parse_play;
use crate::sim::play::print::{minimal_header_lines, saved_header};
use crate::sim::play::run::Run;
use crate::sim::play::statement::{
    FOUND_RUN_PREFIX, Instruction, STATEMENTS_MAX, TEXT_BYTES_MAX, text_bytes_max,
};
use crate::sim::play::verbs::fits_header;
use thiserror::Error;

pub use super::shell::{in_shell_quotes, shell_word};

const SAVED_RUN_PREFIX: &str = "# Saved by granary-tui: what was done";
const CAPTIONS_COMMENT: &str = "# Delete the line above to turn automatic captions off.\n";
const COMMAND_PREFIX: &str = "granary-tui --do ";
/// The longest command that is offered, in bytes. Longer ones are impractical to paste into a shell or a chat.
pub const LINE_BYTES_MAX: usize = 2000;
const TOO_LONG_ADVICE: &str = "save an earlier moment; `granary-tui --last` can still resume here";
/// The name of a mark that is not saved, but shows where the current moment lies in a longer run. No user can choose it.
const CURRENT_MOMENT: &str = "";
/// The longest log or store that an `expect` lists, in bytes. A longer log is checked by length, a longer store not at
/// all.
pub const EXPECTED_BYTES_MAX: usize = 1000;

/// Whether this is the text of a saved run, or of one that a search or a test found.
pub fn is_saved_run(text: &[u8]) -> bool {
    let text = String::from_utf8_lossy(text);
    [SAVED_RUN_PREFIX, FOUND_RUN_PREFIX].iter().any(|prefix| starts_with_words(&text, prefix))
}

/// The whole run as the text of a session.
pub fn whole_text(simulation: &Simulation) -> String {
    simulation.state().whole_text()
}

/// The command line that brings back this very moment, quoted for the shell. `None` where it would be longer than
/// [`LINE_BYTES_MAX`], or would hold characters that a terminal does not show.
pub fn replay_line(simulation: &Simulation) -> Option<String> {
    replay_lines(simulation, usize::MAX)
}

/// Like [`replay_line`], but wrapped between statements to fit `columns`. Otherwise the terminal would wrap the command
/// within a word, and it would not work when copied.
pub fn replay_lines(simulation: &Simulation, columns: usize) -> Option<String> {
    command_line(simulation, statements_without_notes(simulation).ok()?, columns)
}

/// The statements of [`replay_line`] alone, for a link.
pub fn replay_statements(simulation: &Simulation) -> Option<String> {
    let mut statements = minimal_header_lines(simulation.setup());
    statements.extend(statements_without_notes(simulation).ok()?);
    let text = statements.join("; ");
    if is_short_and_printable(&text) { Some(text) } else { None }
}

fn command_line(
    simulation: &Simulation,
    instructions: Vec<String>,
    columns: usize,
) -> Option<String> {
    if instructions.is_empty() && *simulation.setup() == Setup::paper() {
        return Some("granary-tui".to_owned());
    }
    let mut statements = minimal_header_lines(simulation.setup());
    statements.extend(instructions);
    if statements.is_empty() {
        // `--do` needs a statement. This one restates a default of plays that a new window does not share.
        statements.push("set pipeline on".to_owned());
    }
    let line = format!("{COMMAND_PREFIX}{}", in_shell_quotes(&join_wrapped(&statements, columns)));
    if is_short_and_printable(&line) { Some(line) } else { None }
}

fn is_short_and_printable(text: &str) -> bool {
    text.len() <= LINE_BYTES_MAX && text.lines().all(|line| visible(line) == line)
}

/// Joins statements with semicolons, and begins a new line where the next one would not fit.
fn join_wrapped(statements: &[String], columns: usize) -> String {
    let mut text = String::new();
    // The first line begins with the command and a quote.
    let mut column = COMMAND_PREFIX.len() + 1;
    for statement in statements {
        // Including the semicolon or quote after it.
        let width = statement.chars().count() + 1;
        if !text.is_empty() {
            let column_after_space = column + 1;
            if column_after_space + width > columns {
                text.push_str(";\n");
                column = 0;
            } else {
                text.push_str("; ");
                column = column_after_space;
            }
        }
        text.push_str(statement);
        column += width;
    }
    text
}

/// A run that a bug in the program cut short.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CrashReport {
    /// A play of everything that was begun. It has no expectations, since the last statement may be unfinished.
    pub play: String,
    /// The run as a command line; see [`replay_line`].
    pub line: Option<String>,
}

/// Reports all instructions begun so far, including the one in progress. Avoids replaying, which could hit the bug
/// again.
pub fn crash_report(simulation: &Simulation) -> CrashReport {
    // The last instruction may be unfinished, so it is not folded into others.
    let history = simulation.history();
    let keep_last = history.is_busy() || history.here().steps > 0;
    let instructions = statement_texts(folded(Tick(0), history.begun_path(), keep_last));
    let header = saved_header(None, None, simulation.setup());
    let comment = "# Saved by granary-tui where a bug ended it: all that was begun.\n";
    let play = [comment.to_owned(), header, instructions.join("\n"), "\n".to_owned()].concat();
    let line = command_line(simulation, instructions, usize::MAX);
    CrashReport { play, line }
}

/// Why a run cannot be saved as a play.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum SaveError {
    /// The path to this moment cannot be replayed, which is an internal bug.
    #[error(transparent)]
    Travel(#[from] TravelError),
    #[error(
        "the run has {0} statements, but a play can have at most {STATEMENTS_MAX}: {TOO_LONG_ADVICE}"
    )]
    TooManyStatements(usize),
    #[error(
        "the run takes {0} bytes, but a play can have at most {TEXT_BYTES_MAX}: {TOO_LONG_ADVICE}"
    )]
    TooLong(usize),
    #[error("this cannot be saved: the window's run begins in a state that no play can describe")]
    WithoutStart,
    /// No play can say what was done, as when a statement names a server that only another branch has started.
    #[error(
        "the file would not open again, so it was not written; undo a few steps, and save again"
    )]
    Unreadable,
}

/// Saves the run for [`open_at_end`]: as a play with expectations, or as a session if no play can hold it.
pub fn saved_text(simulation: &Simulation, title: &str) -> Result<String, SaveError> {
    match play_text(simulation, title) {
        Err(error) => session_instead(simulation, error),
        text => text,
    }
}

/// The text of the session, if that avoids the error with which a play could not be written.
fn session_instead(simulation: &Simulation, error: SaveError) -> Result<String, SaveError> {
    match error {
        SaveError::TooManyStatements(_) | SaveError::TooLong(_) => Ok(whole_text(simulation)),
        SaveError::Unreadable => {
            let text = whole_text(simulation);
            let mut reopened = Simulation::from_session(&text).ok_or(error)?;
            reopened.finish_opening().map_err(|_| error)?;
            Ok(text)
        }
        SaveError::Travel(_) | SaveError::WithoutStart => Err(error),
    }
}

/// How the text of a saved run relates to the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SavedExtent {
    /// The moment at which the run was saved.
    pub(crate) moment: Moment,
    /// The first line after that moment, if the text goes on beyond it. A tick would not do: many moments share one.
    pub(crate) next_line: Option<u64>,
    pub(crate) omission: Option<Omission>,
}

/// What a saved run lacks, although the user may expect it there.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Omission {
    /// Every step: they are all on other branches.
    Everything,
    /// The steps that were undone, because the rest of the open play was saved in their place.
    UndoneSteps,
    RestOfOwnPlay,
    RestOfBuiltInPlay,
    OtherBranches,
}

impl Omission {
    /// What is missing if `saved` is written in place of `simulation`.
    fn of(saved: &Simulation, simulation: &Simulation) -> Option<Self> {
        let history = simulation.history();
        let has_branches = history.tree().branch_count() > 1;
        let has_rest =
            saved.narrator().next_statement().is_some() && saved.narrator().saved_run().is_none();
        let unfinished_play = saved.play().filter(|_| has_rest);
        if saved.history().is_at_start() && has_branches {
            Some(Self::Everything)
        } else if !saved.history().has_passed(history.end_of(history.here().branch)) {
            Some(Self::UndoneSteps)
        } else if let Some((open, _)) = unfinished_play {
            Some(if open.shipped.is_some() { Self::RestOfBuiltInPlay } else { Self::RestOfOwnPlay })
        } else {
            has_branches.then_some(Self::OtherBranches)
        }
    }
}

/// Begins the work for [`branch_text`].
pub(crate) fn begin_branch_text(simulation: &Simulation) -> Result<RunAhead, TravelError> {
    let mut marked = simulation.clone();
    marked.mark(CURRENT_MOMENT);
    RunAhead::begin(&marked)
}

/// Like [`saved_text`], but includes what lies ahead, up to `end`.
pub(crate) fn branch_text(
    simulation: &Simulation,
    end: RunAhead,
    title: &str,
) -> Result<(String, SavedExtent), SaveError> {
    let moment = simulation.history().here();
    let copy = end.into_copy();
    let at_end = copy.as_ref().unwrap_or(simulation);
    match play_text_with_next_line(at_end, title) {
        // A session has the play and all branches, and resumes at the current moment.
        Err(error) => {
            let text = session_instead(simulation, error)?;
            Ok((text, SavedExtent { moment, next_line: None, omission: None }))
        }
        Ok((text, next_line)) => {
            let omission = Omission::of(at_end, simulation);
            Ok((text, SavedExtent { moment, next_line, omission }))
        }
    }
}

/// The whole run so far as a play with this title, ending in expectations of the current state.
pub fn play_text(simulation: &Simulation, title: &str) -> Result<String, SaveError> {
    play_text_with_next_line(simulation, title).map(|(text, _)| text)
}

/// Returns [`play_text`] and its [`SavedExtent::next_line`].
fn play_text_with_next_line(
    simulation: &Simulation,
    title: &str,
) -> Result<(String, Option<u64>), SaveError> {
    let open = simulation.play().map(|(open, _)| open);
    let origin = match open {
        None => "a cluster of its own".to_owned(),
        // Statements from the command line are named after their option, and are not a play.
        Some(open) if open.name.starts_with('-') => {
            format!("what began with {}", visible(&open.name))
        }
        Some(open) => format!("the play {}", visible(&open.name)),
    };
    let about = open.and_then(|open| open.play.about.as_deref());
    let mut text = format!("{SAVED_RUN_PREFIX}, from {origin}.\n{CAPTIONS_COMMENT}");
    text += &saved_header(Some(title), about, simulation.setup());
    let instructions = instructions_since(simulation, 0, true)?;
    let current_moment = Instruction::Mark(CURRENT_MOMENT.into());
    let ahead = instructions.iter().skip_while(|instruction| **instruction != current_moment);
    let ahead_count = ahead.cloned().filter_map(savable).count();
    let statements = statement_texts(instructions);
    let expected = expectations(simulation);
    let expected_later = alarms_in_rest_of_tick(simulation);
    // One more for `END_OF_TICK`.
    let count = statements.len() + expected.len() + expected_later.len() + 1;
    if count > STATEMENTS_MAX {
        return Err(SaveError::TooManyStatements(count));
    }
    let (past, ahead) = statements.split_at(statements.len() - ahead_count);
    text += &repeating::lines(past);
    let goes_on = !ahead.is_empty() || !expected_later.is_empty();
    let next_line = goes_on.then(|| text.lines().count() as u64 + 1);
    text += &repeating::lines(ahead);
    text += "\n# What is so now.\n";
    Ok((with_expectations(text, &expected, &expected_later)?, next_line))
}

/// Saves a search result as a play. It runs from the very start, and expects the condition and any violations.
pub fn found_text(simulation: &Simulation, result: &SearchResult) -> Result<String, SaveError> {
    let path_clause = match result.way.len() {
        0 => "it already held".to_owned(),
        1 => "the last action is a shortest path there".to_owned(),
        count => format!("the last {count} actions are a shortest path there"),
    };
    let mut text = format!("{FOUND_RUN_PREFIX}: the last expectation holds, and {path_clause}.\n");
    text += &saved_header(None, None, simulation.setup());
    text += &repeating::lines(&statement_texts(instructions_since(simulation, 0, true)?));
    let mut expected = alarms(simulation.history().current_run());
    expected.retain(|alarm| *alarm != result.condition);
    expected.push(visible(&result.condition).into_owned());
    with_expectations(text, &expected, &alarms_in_rest_of_tick(simulation))
}

/// Appends the expectations for now, and those for the end of the current tick. Fails unless the finished play parses.
fn with_expectations(
    mut text: String,
    expected: &[String],
    expected_later: &[String],
) -> Result<String, SaveError> {
    write_expectations(&mut text, expected);
    if !expected_later.is_empty() {
        text += END_OF_TICK;
        text.push('\n');
        write_expectations(&mut text, expected_later);
    }
    if text.len() > text_bytes_max(text.as_bytes()) {
        return Err(SaveError::TooLong(text.len()));
    }
    parse_play(&text).map_err(|_| SaveError::Unreadable)?;
    Ok(text)
}

fn write_expectations(text: &mut String, conditions: &[String]) {
    for condition in conditions {
        text.extend(["expect ", condition, "\n"]);
    }
}

fn statements_without_notes(simulation: &Simulation) -> Result<Vec<String>, SaveError> {
    instructions_since(simulation, 0, false).map(statement_texts)
}

/// The current path after its first `steps` steps, folded, with its notes if `with_notes`.
pub(super) fn instructions_since(
    simulation: &Simulation,
    steps: u64,
    with_notes: bool,
) -> Result<Vec<Instruction>, SaveError> {
    if simulation.history().begins_late() {
        return Err(SaveError::WithoutStart);
    }
    // The window shows the messages lost in the last action. Folding that action would change which ones it shows.
    let keep_last = simulation.feed().lost().len() > 0;
    let history = simulation.history();
    let here = history.here();
    let first_record = history.tree().path(here.branch, steps, here.steps).next();
    let first_tick = first_record.map_or(Tick(0), |record| record.from.tick);
    let path =
        history.instructions_with_play(steps, with_notes, simulation.narrator().statements())?;
    Ok(folded(first_tick, path, keep_last))
}

/// Instructions as the statements of a play after its header.
fn statement_texts(instructions: Vec<Instruction>) -> Vec<String> {
    let instructions: Vec<_> = instructions.into_iter().filter_map(savable).collect();
    let mut statements: Vec<_> = instructions.iter().map(saved_statement).collect();
    // A first statement that could belong to the header would be read as part of it. `FIRST_STATEMENT` prevents that,
    // and changes nothing here.
    if instructions.first().is_some_and(fits_header) {
        statements.insert(0, FIRST_STATEMENT.to_owned());
    }
    statements
}

/// The command line that opens a play at its end.
pub fn open_at_end(file: &str) -> String {
    format!("granary-tui {} --at end", shell_word(file))
}

/// The command line that opens a play before this line runs.
pub(crate) fn open_at_line(file: &str, line: u64) -> String {
    format!("granary-tui {} --at {}", shell_word(file), in_shell_quotes(&format!("line {line}")))
}

/// Whether the open play has a task. Only a session file can restore a task, because saved plays omit goals.
pub fn has_task(simulation: &Simulation) -> bool {
    simulation.narrator().statements().iter().any(|statement| statement.what.is_goal())
}

/// The command that opens a built-in play at its current position. Returns `None` if the user has left the play, if the
/// position is in the middle of a line, or if the command would lose the user's attempts at a task.
pub fn line_in_play(simulation: &Simulation) -> Option<String> {
    let (open, position) = simulation.play()?;
    if !simulation.narrator().is_in_play() || (has_task(simulation) && has_user_work(simulation)) {
        return None;
    }
    // A restored session may hold an older version of the built-in play.
    let is_same = |shipped: &&ShippedPlay| shipped.play().as_ref() == Some(&open.play);
    let name = open.shipped.filter(is_same)?.name;
    let Some(next) = simulation.narrator().next_statement() else {
        return Some(open_at_end(name));
    };
    let line = next.place.line;
    let is_within_line = position > 0 && open.play.statements[position - 1].place.line >= line;
    if is_within_line {
        return None;
    }
    Some(open_at_line(name, line))
}

/// Conditions that describe the current state: the leader, each node, and any violations.
fn expectations(simulation: &Simulation) -> Vec<String> {
    let view = simulation.view();
    let leader = match view.leader() {
        Some(leader) => format!("leader {leader}"),
        None => "no leader".to_owned(),
    };
    let nodes = view.nodes().map(node_expectation);
    // A play must expect every alarm that it raises.
    let violations = alarms(simulation.history().current_run());
    std::iter::once(leader).chain(nodes).chain(violations).collect()
}

/// A `violation` condition for each invariant that the run has violated.
fn alarms(run: &Run) -> Vec<String> {
    let violations = run.checker().violations().iter();
    violations.map(|violation| format!("violation {}", violation.invariant)).collect()
}

/// The violations in the rest of the current tick. A saved play must expect them, because it finishes its last tick.
fn alarms_in_rest_of_tick(simulation: &Simulation) -> Vec<String> {
    let mut copy = simulation.history().current_run().clone();
    // A run that cannot continue raises no more alarms.
    let _ = copy.finish_tick(&mut EventBuffer::default());
    let raised_count = alarms(simulation.history().current_run()).len();
    alarms(&copy).split_off(raised_count)
}

fn node_expectation(node: NodeView<'_>) -> String {
    let field = |field: Field| format!("{field}={}", field.read(node));
    let literal = LogLiteral::of(node.log()).folded();
    let log = if literal.len() <= EXPECTED_BYTES_MAX {
        format!("log={literal}")
    } else {
        field(Field::Len)
    };
    let mut words = vec![
        node.id().to_string(),
        field(Field::Role),
        field(Field::Term),
        field(Field::Vote),
        field(Field::Commit),
        log,
    ];
    // Each key takes at least a byte, so a large store need not be written out to be left out.
    let store = (node.store().iter().len() <= EXPECTED_BYTES_MAX).then(|| field(Field::Kv));
    words.extend(store.filter(|store| store.len() <= EXPECTED_BYTES_MAX));
    words.join(" ")
}
