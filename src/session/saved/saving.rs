//! A saved run (`W`, `y`): a play that proves itself, or a line for a shell that brings this moment back. Sessions, which
//! `--last` opens, are in [`super::journal`].
//!
//! Both are the instructions of the present path, made short by [`super::folding`]. The play ends with what must hold
//! then, so that what somebody did is a test for somebody else. Makes text only; other modules write files.

use super::folding::folded;
use super::journal::whole_text;
use super::repeating;
use super::session_line::FIRST;
use crate::cluster::{Action, Happenings, NodeView};
use crate::history::TravelError;
use crate::ids::Tick;
use crate::play::field::Field;
use crate::play::log_literal::LogLiteral;
use crate::play::names::is_mark;
use crate::play::print::{header_text, saved_header};
use crate::play::run::Run;
use crate::play::statement::{Instruction, STATEMENTS_MAX, Statement, TEXT_BYTES_MAX};
use crate::play::verbs::{Verb, instruction_text, verb_named};
use crate::session::course::shipped::ShippedPlay;
use crate::session::finding::SearchResult;
use crate::session::simulation::Simulation;
use crate::text::visible;
use thiserror::Error;

/// What the text of a saved run begins with, and that of one that a search or a test has found.
pub(in crate::session) const SAVED: &str = "# Saved by granary-tui: what was done";
pub(in crate::session) const FOUND: &str = "# Found by granary-tui";
/// How a command line begins that brings a moment back.
const DO: &str = "granary-tui --do ";
/// The longest line that is offered, in bytes: what shells, chats and one's own eyes still take.
pub const LINE_BYTES_MAX: usize = 2000;
/// The language has no tick of none. Waiting for what always holds ends the tick that has begun, and no more.
pub(super) const END_OF_TICK: &str = "until s1 term>=0 max 0";
/// What there is for a run that no play can hold.
const HAD_ALL_THE_SAME: &str = "save an earlier moment; `granary-tui --last` can still resume here";
/// The longest log or store that an expectation spells out, in bytes; beyond, only the log's length is expected.
pub const EXPECTED_BYTES_MAX: usize = 1000;

/// The command line that brings back this very moment, quoted for a POSIX shell. `None` where it would be longer than
/// [`LINE_BYTES_MAX`], or would hold characters that a terminal does not show.
pub fn replay_line(simulation: &Simulation) -> Option<String> {
    replay_lines(simulation, usize::MAX)
}

/// The same in lines of at most so many columns, each but the last ending after a statement: a terminal would break it
/// within a word, and what is copied from there would not work.
pub fn replay_lines(simulation: &Simulation, columns: usize) -> Option<String> {
    line_of(simulation, statements(simulation, false).ok()?, columns)
}

/// The statements of [`replay_line`] alone, for a link.
pub fn replay_statements(simulation: &Simulation) -> Option<String> {
    let statements = with_header(simulation, statements(simulation, false).ok()?);
    Some(statements.join("; ")).filter(|text| is_plain(text))
}

fn line_of(simulation: &Simulation, instructions: Vec<String>, columns: usize) -> Option<String> {
    let statements = with_header(simulation, instructions);
    let line = if statements.is_empty() {
        "granary-tui".to_owned()
    } else {
        format!("{DO}{}", in_shell_quotes(&joined(&statements, columns)))
    };
    Some(line).filter(|line| is_plain(line))
}

/// The instructions with what the header of a play says before them, as far as that is not usual.
fn with_header(simulation: &Simulation, instructions: Vec<String>) -> Vec<String> {
    let header = header_text(None, None, simulation.setup());
    let usual = ["cluster 5", "seed 1"];
    let header = header.lines().filter(|line| !usual.contains(line));
    header.map(str::to_owned).chain(instructions).collect()
}

fn is_plain(text: &str) -> bool {
    text.len() <= LINE_BYTES_MAX && text.lines().all(|line| visible(line) == line)
}

fn joined(statements: &[String], columns: usize) -> String {
    let (mut text, mut column) = (String::new(), DO.len() + 1);
    for statement in statements {
        // With what separates it from the next.
        let width = statement.chars().count() + 1;
        if !text.is_empty() {
            let is_over = column + 1 + width > columns;
            text.push_str(if is_over { ";\n" } else { "; " });
            column = if is_over { 0 } else { column + 1 };
        }
        text.push_str(statement);
        column += width;
    }
    text
}

/// What a bug of the program has cut short, to take along all the same.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CrashReport {
    /// A play of all that was begun. It expects nothing: how far the last statement came, nobody knows.
    pub play: String,
    /// The same as [`replay_line`] has it.
    pub line: Option<String>,
}

/// All that was begun up to this moment, the instruction under way wholly. Does nothing again: where a bug is about,
/// that would wake it.
pub fn crash_report(simulation: &Simulation) -> CrashReport {
    // How far the last instruction came is unknown, so it is not folded into others.
    let was_anything_done = simulation.history().is_busy() || simulation.history().here().steps > 0;
    let instructions =
        spelled(folded(Tick(0), simulation.history().begun_path(), was_anything_done));
    let header = saved_header(None, None, simulation.setup());
    let begin = "# Saved by granary-tui where a bug ended it: all that was begun.\n";
    let play = [begin.to_owned(), header, instructions.join("\n"), "\n".to_owned()].concat();
    let line = line_of(simulation, instructions, usize::MAX);
    CrashReport { play, line }
}

/// Why a run cannot be saved as a play.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub enum Unsaved {
    /// The path to this moment cannot be made again: our own bug.
    #[error(transparent)]
    Travel(#[from] TravelError),
    #[error("{0} statements are more than a play's {STATEMENTS_MAX}: {HAD_ALL_THE_SAME}")]
    TooManyStatements(usize),
    #[error("{0} bytes are more than a play's {TEXT_BYTES_MAX}: {HAD_ALL_THE_SAME}")]
    TooLong(usize),
    #[error("the window does not have the start of this run: the records of its servers have it")]
    WithoutStart,
}

/// A text that [`open_at_end`] opens at this moment: a play that proves itself, or where no play can hold the run, what
/// is written down of it while it is done.
pub fn saved_text(simulation: &Simulation, title: &str) -> Result<String, Unsaved> {
    match play_text(simulation, title) {
        Err(Unsaved::TooManyStatements(_) | Unsaved::TooLong(_)) => Ok(whole_text(simulation)),
        text => text,
    }
}

/// The whole run up to this moment as a play of this title, with what holds at its end. Never more than a play may be.
pub fn play_text(simulation: &Simulation, title: &str) -> Result<String, Unsaved> {
    let open = simulation.play().map(|(open, _)| open);
    let origin = open.map_or_else(
        || "a cluster of its own".to_owned(),
        |open| {
            // What the command line began with is no play of that name.
            let what = if open.name.starts_with('-') { "what began with" } else { "the play" };
            format!("{what} {}", visible(&open.name))
        },
    );
    let about = open.and_then(|open| open.play.about.as_deref());
    let mut text = format!("{SAVED}, from {origin}.\n");
    text += &saved_header(Some(title), about, simulation.setup());
    let statements = statements(simulation, true)?;
    let (expected, to_come) = (expectations(simulation), alarms_to_come(simulation));
    let count = statements.len() + expected.len() + to_come.len() + 1;
    if count > STATEMENTS_MAX {
        return Err(Unsaved::TooManyStatements(count));
    }
    text += &repeating::lines(&statements);
    text += "\n# What is so now.\n";
    ended(text, &expected, &to_come)
}

/// The way to a condition as a play, with what led to where it was looked for, and the alarms that rang on it.
pub fn found_text(simulation: &Simulation, sought: &SearchResult) -> Result<String, Unsaved> {
    let way = match sought.way.len() {
        0 => "it already held".to_owned(),
        1 => "the last action is a shortest path there".to_owned(),
        count => format!("the last {count} actions are a shortest path there"),
    };
    let mut text = format!("{FOUND}: the last expectation holds, and {way}.\n");
    text += &saved_header(None, None, simulation.setup());
    text += &repeating::lines(&statements(simulation, true)?);
    let mut expected = alarms(simulation.history().present());
    expected.retain(|alarm| *alarm != sought.condition);
    expected.push(visible(&sought.condition).into_owned());
    ended(text, &expected, &alarms_to_come(simulation))
}

/// A play with what must hold at its end, and once the tick that has begun is over.
fn ended(mut text: String, expected: &[String], to_come: &[String]) -> Result<String, Unsaved> {
    expect(&mut text, expected);
    if !to_come.is_empty() {
        text += END_OF_TICK;
        text.push('\n');
        expect(&mut text, to_come);
    }
    if text.len() > TEXT_BYTES_MAX {
        return Err(Unsaved::TooLong(text.len()));
    }
    Ok(text)
}

fn expect(text: &mut String, conditions: &[String]) {
    for condition in conditions {
        text.push_str("expect ");
        text.push_str(condition);
        text.push('\n');
    }
}

/// What was done, a statement each; `with_notes`: also what was told meanwhile.
fn statements(simulation: &Simulation, with_notes: bool) -> Result<Vec<String>, Unsaved> {
    statements_since(simulation, 0, with_notes)
}

/// The same of what was done after this many steps.
pub(in crate::session) fn statements_since(
    simulation: &Simulation,
    steps: u64,
    with_notes: bool,
) -> Result<Vec<String>, Unsaved> {
    if simulation.history().begins_late() {
        return Err(Unsaved::WithoutStart);
    }
    // What the last action lost is still looked at, so it must stay the last.
    let is_looked_at = simulation.feed().lost().len() > 0;
    let (history, here) = (simulation.history(), simulation.history().here());
    let first = history.tree().path(here.branch, steps, here.steps).next();
    let from = first.map_or(Tick(0), |first| first.from.tick);
    Ok(spelled(folded(from, history.spell_path(steps, with_notes)?, is_looked_at)))
}

/// Instructions as the statements of a play after its header.
fn spelled(instructions: Vec<Instruction>) -> Vec<String> {
    let mut statements: Vec<_> = instructions.into_iter().filter_map(statement).collect();
    // What could stand in the header and comes first would be read as part of it, so something must stand before it;
    // where nothing is counted yet, this changes nothing.
    if statements.first().is_some_and(|first| is_of_header(first)) {
        statements.insert(0, FIRST.to_owned());
    }
    statements
}

fn is_of_header(statement: &str) -> bool {
    let word = statement.split(' ').next();
    word.and_then(verb_named).is_some_and(Verb::is_header)
}

/// An instruction as it is written; `None` for a name that the language cannot give.
pub(in crate::session) fn statement(what: Instruction) -> Option<String> {
    match what {
        Instruction::Act { action: Action::Tick(0), .. } => Some(END_OF_TICK.to_owned()),
        Instruction::Mark(name) if !is_mark(&name) => None,
        // What was done is no lesson any more: of a goal only the counting anew is left.
        Instruction::Goal(..) => statement(Instruction::ResetCounters),
        what => Some(instruction_text(&what)),
    }
}

/// A text as one word of a POSIX shell, whatever it holds.
pub fn in_shell_quotes(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// The command line that opens a saved play at the moment at which it was saved.
pub fn open_at_end(file: &str) -> String {
    format!("granary-tui {} --at end", shell_word(file))
}

/// The command line that opens a play of the program where it stands. `None` where something else was done, or where no
/// line of its text begins there.
pub fn line_in_play(simulation: &Simulation) -> Option<String> {
    let (open, position) = simulation.play().filter(|_| simulation.is_in_play())?;
    // A session can have the play as it was in an older version.
    let is_same = |shipped: &&ShippedPlay| shipped.play().as_ref() == Some(&open.play);
    let name = open.shipped.filter(is_same)?.name;
    let line = |statement: &Statement| statement.place.line;
    let next = simulation.next_of_play().map(line);
    let before = position.checked_sub(1).map(|last| line(&open.play.statements[last]));
    match next {
        None => Some(open_at_end(name)),
        Some(next) => {
            (before < Some(next)).then(|| format!("granary-tui {name} --at 'line {next}'"))
        }
    }
}

/// A file's name as a word of a POSIX shell that no program takes for an option, in quotes only where it needs them.
pub fn shell_word(file: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "._-/+,:@%=".contains(letter);
    let file = if file.starts_with('-') { format!("./{file}") } else { file.to_owned() };
    if file.chars().all(is_plain) { file } else { in_shell_quotes(&file) }
}

/// The conditions that hold now and tell what is on the screen: who leads, and a line for each node.
fn expectations(simulation: &Simulation) -> Vec<String> {
    let view = simulation.view();
    let leader = match view.leader() {
        Some(leader) => format!("leader {leader}"),
        None => "no leader".to_owned(),
    };
    let nodes = view.nodes().map(expectation);
    // A play names every alarm that has rung.
    let broken = alarms(simulation.history().present());
    std::iter::once(leader).chain(nodes).chain(broken).collect()
}

fn alarms(run: &Run) -> Vec<String> {
    let broken = run.checker().violations().iter();
    broken.map(|violation| format!("violation {}", violation.invariant)).collect()
}

/// The alarms that ring in the rest of the tick that has begun: a play that ends here ends that too.
fn alarms_to_come(simulation: &Simulation) -> Vec<String> {
    let mut ended = simulation.history().present().clone();
    // What cannot go on rings no more alarms.
    let _ = ended.finish_tick(&mut Happenings::default());
    let rung = alarms(simulation.history().present()).len();
    alarms(&ended).split_off(rung)
}

fn expectation(node: NodeView<'_>) -> String {
    let field = |field: Field| format!("{field}={}", field.read(node));
    let log = LogLiteral::of(node.log()).folded();
    let log =
        if log.len() <= EXPECTED_BYTES_MAX { format!("log={log}") } else { field(Field::Len) };
    let mut words = vec![
        node.id().to_string(),
        field(Field::Role),
        field(Field::Term),
        field(Field::Vote),
        field(Field::Commit),
        log,
    ];
    words.extend(Some(field(Field::Kv)).filter(|kv| kv.len() <= EXPECTED_BYTES_MAX));
    words.join(" ")
}
