//! Generates practice problems. A problem is an ordinary play that asks six exam questions about one set of logs.
//!
//! Its number seeds every choice, so a number gives the same text on every machine. [`logs`] draws logs that can occur,
//! and [`votes`], [`append`], [`repair`], [`commit`], [`loss`] and [`possible_logs`] each write one question about them.
//! They write into a [`Draft`], which runs each statement on a cluster, so an answer describes what the play then shows.
//!
//! With random logs, simple shortcuts such as "pick the larger number" would usually be right. So a [`ProblemPlan`] first decides
//! what each answer is like, and on which side of it the wrong [`choices`] lie. Logs are drawn until they allow that.

mod append;
mod arrival;
mod choices;
mod commit;
mod draft;
mod logs;
mod loss;
mod plan;
mod possible_logs;
mod random;
mod repair;
mod votes;

use super::shipped::OpenPlay;
use crate::raft::ids::Term;
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::text::{in_quotes, visible};
use crate::sim::exam::{PRESET_SETTINGS, header};
use crate::sim::explain::facts::log_tree::LogTree;
use crate::sim::play::names::is_number;
use crate::sim::play::{Instruction, Play, parse_play};
use draft::Draft;
use logs::term_list;
use plan::{Cast, ProblemPlan};
use std::fmt;

/// The word with which the name of every problem begins.
pub const PRACTICE: &str = "practice";

/// The highest number. It has room for a student's registration number.
const NUMBER_MAX: u64 = 999_999_999_999;
/// The highest number that is picked at random, so that it is easy to pass on.
const RANDOM_NUMBER_MAX: u64 = 9_999;
/// How many cluster runs may fail for one plan. A run costs far more than drawing logs.
const FAILED_RUNS_MAX: usize = 2;
const TITLE_PREFIX: &str = "Practice ";

/// The assumptions of all questions. A worksheet prints them too.
const ABOUT: &str = "Six exam questions. Each is a separate scenario that develops from the same starting logs. An entry \
    is shown as its term. The servers follow Figure 2 of the Raft paper, so a new leader does not append a no-op. A leader \
    may send only some of its entries in a message, unless the question says otherwise. No disk is ever lost.";
/// The mark at the starting logs, to which each question returns.
const START_MARK: &str = "practice-start";

/// Whether a play is a practice problem, even if a teacher has given it another title.
pub fn is_problem(play: &Play) -> bool {
    // A run that is saved from a problem has the mark too, but never goes back to it.
    let mut instructions = play.statements.iter().map(|statement| &statement.what);
    instructions.any(|it| matches!(it, Instruction::Back(name) if **name == *START_MARK))
}

/// A practice problem. It is displayed as its name, such as `practice 41`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Problem {
    number: u64,
}

impl Problem {
    /// Reads a name such as `practice 41` or `practice-41`. For `practice` alone, `entropy` picks the problem.
    /// Returns `None` if `name` does not ask for a problem. The error is a message for the user.
    pub(crate) fn named(name: &str, entropy: u64) -> Option<Result<Self, String>> {
        let (word, rest) = name.trim().split_at_checked(PRACTICE.len())?;
        if !word.eq_ignore_ascii_case(PRACTICE) && !word.eq_ignore_ascii_case("practise") {
            return None;
        }
        let argument = rest.strip_prefix('-').unwrap_or(rest.trim_start().trim_start_matches('#'));
        if rest.is_empty() {
            return Some(Ok(Self::random(entropy)));
        }
        // Any other name, such as `practice-notes`, `practice3` or `practice 41.play`, is that of a file.
        let is_path = argument.to_lowercase().contains(".play") || argument.contains('/');
        let is_problem = match rest.chars().next()? {
            '-' => is_number(argument),
            first => first.is_whitespace() && !is_path,
        };
        is_problem.then(|| match argument.parse() {
            Ok(number) if is_number(argument) && number <= NUMBER_MAX => Ok(Self { number }),
            _ => Err(format!(
                "there is no practice problem `{}`; type a whole number of up to {} digits, or none for a random problem",
                visible(rest.trim()),
                NUMBER_MAX.ilog10() + 1
            )),
        })
    }

    /// The problem with this name, which must have a number.
    pub fn with_name(name: &str) -> Option<Self> {
        let has_number = name.ends_with(|last: char| last.is_ascii_digit());
        Self::named(name, 0).filter(|_| has_number)?.ok()
    }

    pub(crate) fn random(entropy: u64) -> Self {
        Self { number: rng(entropy).range(1..=RANDOM_NUMBER_MAX) }
    }

    /// The problem that a play with this title is a copy of, perhaps from another release.
    #[cfg(feature = "tui")]
    pub(crate) fn with_title(title: &str) -> Option<Self> {
        let (number, _) = title.strip_prefix(TITLE_PREFIX)?.split_once(" (Granary ")?;
        Some(Self { number: number.parse().ok()? })
    }

    pub(crate) fn next(self) -> Self {
        Self { number: self.number % NUMBER_MAX + 1 }
    }

    /// Generates the text of the problem's play.
    pub fn text(self) -> String {
        let mut rng = rng(self.number);
        let mut plan = ProblemPlan::draw(&mut rng);
        let (mut lines, questions) = loop {
            match self.try_plan(&plan, &mut rng) {
                Some(problem) => break problem,
                None => plan = plan.fallback(&mut rng),
            }
        };
        lines.push(format!("mark {START_MARK}"));
        for (index, question) in questions.into_iter().enumerate() {
            lines.push(String::new());
            if index > 0 {
                lines.push(format!("back {START_MARK}"));
            }
            lines.extend(question.into_lines());
        }
        let farewell = format!("That was the last question. The next problem is {}.", self.next());
        lines.extend([String::new(), format!("note {}", in_quotes(&farewell))]);
        lines.join("\n") + "\n"
    }

    /// Generates the problem's play, ready to open.
    pub(crate) fn open(self) -> OpenPlay {
        let play = parse_play(&self.text()).expect("a generated play is well formed");
        OpenPlay::named(&self.to_string(), play)
    }

    /// Returns the header and the questions, or `None` if no logs were found that suit the plan.
    fn try_plan(
        self,
        plan: &ProblemPlan,
        rng: &mut SeededRng,
    ) -> Option<(Vec<String>, Vec<Draft>)> {
        let mut failed_runs = 0;
        for _ in 0..plan.logs_max() {
            let (tree, term) = logs::draw(rng);
            let Some(cast) = Cast::draw(&tree, plan, rng) else { continue };
            let header = self.header(&tree, term);
            match plan.write_questions(&tree, &cast, &Draft::new(&header), rng) {
                Some(questions) => return Some((header, questions)),
                None if failed_runs == FAILED_RUNS_MAX => break,
                None => failed_runs += 1,
            }
        }
        None
    }

    /// The header of a play in which all servers are followers in `term`, with these logs.
    fn header(self, tree: &LogTree, term: Term) -> Vec<String> {
        let release = env!("CARGO_PKG_VERSION");
        let title = format!("{TITLE_PREFIX}{} (Granary {release})", self.number);
        let mut lines = header(&title, tree.servers().count(), &PRESET_SETTINGS);
        lines.insert(1, format!("about {}", in_quotes(ABOUT)));
        for server in tree.servers() {
            let log = term_list(&tree.terms(tree.log(server)));
            lines.push(format!("preset {server} term={term} log=[{log}]"));
        }
        lines
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PRACTICE} {}", self.number)
    }
}

fn rng(seed: u64) -> SeededRng {
    SeededRng::new(seed, Purpose::Faults, 0, 0)
}
