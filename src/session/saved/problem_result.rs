//! Reads a student's result from the open practice problem, and continues a problem from its result.

use crate::session::course::practice::{Problem, is_problem};
use crate::session::course::results::{FirstTry, ProblemResult};
use crate::session::course::scoring::checksum;
use crate::session::simulation::Simulation;

impl ProblemResult {
    /// The result in the open problem, once it has begun. A problem that a teacher has given another title has none,
    /// because its questions may have been rearranged too.
    pub(crate) fn of(simulation: &Simulation) -> Option<Self> {
        // A session's guesses are restored last, so until then its questions would seem to be skipped.
        let (open, _) = simulation.play().filter(|_| !simulation.is_opening())?;
        let problem = Problem::with_title(&open.name).filter(|_| is_problem(&open.play))?;
        let mut texts = simulation.pages().counts().filter(|texts| texts.told > 0)?;
        let tries = simulation.quiz().first_tries();
        // A link can lead past questions. The problem must resume at the first of them.
        let mut questions = simulation.quiz().questions().zip(&tries);
        if let Some(((index, _), _)) = questions.find(|(_, it)| **it == FirstTry::Pending) {
            texts.told = texts.told.min(simulation.narrator().texts_before(index + 1).count());
        }
        Some(Self { problem, texts, checksum: checksum(&open.play), tries })
    }

    /// Opens the problem at the furthest text that was read, with the guesses so far.
    pub(crate) fn resume(&self) -> Simulation {
        let mut simulation = Simulation::open(self.problem.open());
        let questions: Vec<_> = simulation.quiz().questions().map(|(index, _)| index).collect();
        for (question, first_try) in questions.into_iter().zip(&self.tries) {
            if let FirstTry::Right(choice) | FirstTry::Wrong(choice) = first_try {
                simulation.guess(question, *choice);
            }
        }
        simulation.skip_to_text(self.texts.told);
        simulation
    }
}
