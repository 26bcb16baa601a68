//! Questions about the present: why is s3 not leader, why is #4 not committed, why is nothing happening.
//!
//! An [`Answer`] is made of the cluster as it is ([`Facts`]), of what happened last ([`Past`]), and of what comes next
//! on a copy ([`ahead`]), never of guesses. A sentence tells what a server knows, what is so in the cluster, or
//! what will be, and says which. What is recommended was seen to lead to what it promises. Knows no keys and no screen.
//! Each question has its file: [`leading`], [`refusals`], [`commits`], [`waiting`], [`quiet`], [`messages`].

mod ahead;
pub mod commits;
pub mod leading;
pub mod messages;
pub mod quiet;
#[doc(hidden)]
pub mod quorum;
pub mod refusals;
pub mod waiting;

use super::facts::Facts;
use crate::cluster::NodeView;
use crate::cluster::event::{Fact, RequestId, Stamped};
use crate::explain::Explained;
use crate::ids::{Index, NodeId};
use crate::node::rules::{Rule, RuleName};
use crate::transport::MessageNumber;
use ahead::{Ahead, Deed, Wanted};

/// Something that a person wants to know of the present.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Question {
    /// Why does this node not lead?
    NotLeader(NodeId),
    /// Why did this node refuse last?
    Refused(NodeId),
    /// Why is the entry at this index not committed? The leader's, or that of a node.
    NotCommitted(Index, Option<NodeId>),
    /// What is this node waiting for?
    Waits(NodeId),
    /// Why is this request not answered?
    NotAnswered(RequestId),
    /// Why is this message still under way?
    UnderWay(MessageNumber),
    /// Why is nothing happening?
    Nothing,
}

/// What is known of the past, the newest first.
pub trait Past {
    /// The newest event that is wanted.
    fn last_of(&self, wanted: &dyn Fn(&Stamped) -> bool) -> Option<&Stamped>;
}

/// Events in the order in which they happened.
impl Past for Vec<Stamped> {
    fn last_of(&self, wanted: &dyn Fn(&Stamped) -> bool) -> Option<&Stamped> {
        self.iter().rev().find(|event| wanted(event))
    }
}

/// An answer: reasons, what is missing, and what could be done.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Answer {
    pub question: String,
    /// Why, the weightiest reason first.
    pub reasons: Vec<Reason>,
    /// What is missing, in a sentence each; empty where nothing is.
    pub missing: Vec<String>,
    /// What could be done about it.
    pub next: Vec<Next>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reason {
    /// A sentence with the numbers it rests on.
    pub text: String,
    /// The rule that it follows from.
    pub rule: Option<&'static Rule>,
    /// Whether the sentence says itself that this rule is off.
    pub says_off: bool,
}

impl Reason {
    /// One that follows from no rule.
    pub fn plain(text: impl Into<String>) -> Self {
        Self { text: text.into(), rule: None, says_off: false }
    }

    /// One that tells why an event happened.
    pub fn of_event(explained: &Explained, text: impl Into<String>) -> Self {
        Self { text: text.into(), rule: explained.rule, says_off: explained.off }
    }
}

/// Something to do: statements of the play language, and what comes of them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Next {
    /// The statements: `restart s3`, `heal; elect s2`; `tick` where time alone brings it.
    pub statement: String,
    /// What happens then, and when: `s1 commits #2 in 3 ticks`.
    pub so: String,
}

/// One look at everything that answers need.
pub(crate) struct Look<'a> {
    pub(crate) facts: Facts<'a>,
    pub(crate) past: &'a dyn Past,
    pub(crate) ahead: Ahead<'a>,
}

impl Look<'_> {
    /// The newest event of a server that is wanted.
    fn last_at(&self, node: NodeId, wanted: impl Fn(&Fact) -> bool) -> Option<&Stamped> {
        self.past.last_of(&|event| event.node == Some(node) && wanted(&event.fact))
    }

    /// Says that a server which is up is no longer a member, where it does not know that itself.
    fn is_left_out(&self, node: NodeView<'_>) -> Option<Reason> {
        let (id, other) = (node.id(), self.facts.left_out_by(node)?);
        Some(Reason::plain(format!(
            "{id} is no longer a member in {other}'s log, but does not know that"
        )))
    }

    /// `s1 reaches 1 of 3 servers (s1), and needs 2`, where that is too few.
    fn lacks_majority(&self, node: NodeView<'_>) -> Option<String> {
        let reached = Some(self.facts.reached(node)).filter(|reached| !reached.is_enough())?;
        let (listed, needed) = (self.facts.listed(reached, "servers"), reached.needed());
        Some(format!("{} reaches {listed}, and needs {needed}", node.id()))
    }
}

pub fn answer(question: Question, facts: Facts<'_>, past: &dyn Past) -> Answer {
    let look = Look { ahead: Ahead::of(facts.view), facts, past };
    let about = |id: NodeId, question: String, answer: fn(&Look<'_>, NodeView<'_>, &mut Answer)| {
        let mut answered = Answer::to(question);
        match look.facts.view.node(id) {
            Some(node) => answer(&look, node, &mut answered),
            None => _ = answered.because(format!("there is no {id}")),
        }
        answered
    };
    match question {
        Question::NotLeader(id) => about(id, format!("why is {id} not leader?"), leading::answer),
        Question::Refused(id) => about(id, format!("why did {id} refuse?"), refusals::answer),
        Question::Waits(id) => about(id, format!("what is {id} waiting for?"), waiting::answer),
        Question::NotCommitted(index, node) => commits::answer(&look, index, node),
        Question::NotAnswered(request) => waiting::answer_request(&look, request),
        Question::UnderWay(message) => messages::answer(&look, message),
        Question::Nothing => quiet::answer(&look),
    }
}

impl Answer {
    pub(crate) fn to(question: impl Into<String>) -> Self {
        Self { question: question.into(), ..Self::default() }
    }

    pub(crate) fn because(&mut self, text: impl Into<String>) -> &mut Self {
        let reason = Reason::plain(text);
        if !self.reasons.contains(&reason) {
            self.reasons.push(reason);
        }
        self
    }

    pub(crate) fn by_rule(&mut self, rule: RuleName, text: impl Into<String>) -> &mut Self {
        self.reasons.push(Reason { rule: Some(rule.row()), ..Reason::plain(text) });
        self
    }

    pub(crate) fn by_event(&mut self, explained: &Explained, text: impl Into<String>) {
        self.reasons.push(Reason::of_event(explained, text));
    }

    pub(crate) fn missing(&mut self, text: impl Into<String>) -> &mut Self {
        self.missing.push(text.into());
        self
    }

    /// Recommends what leads to an event; tells whether anything does.
    pub(crate) fn advise(
        &mut self,
        look: &Look<'_>,
        proposed: &[Deed],
        wanted: Wanted<'_>,
    ) -> bool {
        let advice = look.ahead.advice(proposed, wanted);
        let has_any = !advice.is_empty();
        for (statement, coming) in advice {
            self.next.push(Next { so: coming.promised(look, &statement), statement });
        }
        has_any
    }

    /// Adds the reasons of another answer, and what that misses.
    fn include(&mut self, other: Self) {
        self.reasons.extend(other.reasons);
        self.missing.extend(other.missing);
    }

    /// The answer with one more reason at its end.
    #[must_use]
    pub fn ending(mut self, text: &str) -> Self {
        self.because(text);
        self
    }

    /// All of it as lines: the question, then the sentences.
    pub fn lines(&self) -> Vec<String> {
        let reasons = self.reasons.iter().map(|reason| match reason.rule {
            Some(rule) => format!("{} ({})", reason.text, rule.source),
            None => reason.text.clone(),
        });
        let missing = self.missing.iter().map(|text| format!("missing: {text}"));
        let next = self.next.iter();
        let next = next.map(|next| format!("next: {}: {}", next.statement, next.so));
        std::iter::once(self.question.clone()).chain(reasons).chain(missing).chain(next).collect()
    }
}
