//! The public methods that ask why. The explainer answers them.

use super::Simulation;
use crate::raft::node::event::words::Wording;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::EventId;
use crate::sim::explain::Explanation;
use crate::sim::explain::why::{Answer, WhyQuestion};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::run::Run;
use crate::sim::play::statement::Statement;

impl Simulation {
    /// Explains an event, attributing it to the user, a saved run or real servers as appropriate.
    pub fn explain(&self, event: &ClusterEvent) -> Explanation {
        self.explainer().explain_as(event, Wording::ONE)
    }

    /// Answers a question about the present.
    pub fn why(&self, question: WhyQuestion) -> Answer {
        self.explainer().why_from_facts(question, self.facts())
    }

    /// The consequences of a statement: a copy carries it out, and then runs for
    /// [`WHAT_IF_TICKS`](crate::session::WHAT_IF_TICKS) ticks.
    pub fn what_if(&self, statement: &Statement) -> Answer {
        self.explainer().what_if(statement)
    }

    /// Parses a line, and answers [`Self::what_if`] for each of its statements.
    #[doc(hidden)]
    pub fn what_if_line(&self, line: &str) -> Result<Vec<Answer>, ParseError> {
        let statements = self.parse(line)?;
        Ok(statements.iter().map(|statement| self.what_if(statement)).collect())
    }

    /// A copy of the run that has carried out the statements of a line. Returns `None` if one of them fails.
    pub(crate) fn copy_after(&self, line: &str) -> Option<Run> {
        self.explainer().copy_after(&self.parse(line).ok()?)
    }

    /// An event of the current path, routine or not; `None` if it has not happened yet.
    pub fn event(&self, id: EventId) -> Option<ClusterEvent> {
        self.history().events_through(id).ok()?.pop()
    }

    /// The event that caused this one; `None` if there is none, or it lies too far back.
    pub fn cause_of(&self, id: EventId) -> Option<ClusterEvent> {
        self.explainer().cause_of(id)
    }

    /// The direct effects of an event so far, in order.
    pub fn effects_of(&self, id: EventId) -> Vec<ClusterEvent> {
        self.explainer().effects_of(id)
    }

    /// An event's cause, the cause of that, and so on.
    pub fn causes_of(&self, id: EventId) -> Vec<ClusterEvent> {
        self.explainer().causes_of(id)
    }
}
