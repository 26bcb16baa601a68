//! Questions about the current state: why is s3 not leader, why is #4 not committed, why is nothing happening.
//!
//! An [`Answer`] draws on the current state ([`Facts`]), recent events ([`EventHistory`]) and a lookahead on a fork
//! ([`ahead`]), and never guesses. Each sentence makes clear whether it states a server's knowledge, the global truth or a
//! prediction. Every recommendation was tried on a fork. This module is independent of keys and screens. Each question has
//! its own file: [`leading`], [`refusals`], [`commits`], [`waiting`], [`quiet`], [`messages`]. They share `outlook`,
//! which predicts what happens if the user only waits, `replies`, which predicts votes, `remedies`, `latency` and `loss`.

pub(crate) mod ahead;
pub mod commits;
mod latency;
pub mod leading;
mod loss;
pub mod messages;
pub(crate) mod outlook;
pub mod quiet;
pub mod refusals;
mod remedies;
mod replies;
pub mod waiting;

use super::facts::Facts;
use super::wording::Circumstances;
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::rules::{Rule, RuleName};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::{ClusterEvent, Fact, RequestId};
use crate::sim::explain::Explanation;
use ahead::{EventFilter, Lookahead, Suggestion};

/// A question about the current state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum WhyQuestion {
    /// Why does this node not lead?
    NotLeader(NodeId),
    /// What did this node last refuse, and why?
    Refused(NodeId),
    /// Why is the entry at this index not committed? The node, if given, selects whose entry is meant.
    NotCommitted(Index, Option<NodeId>),
    /// What is this node waiting for?
    Waits(NodeId),
    /// Why is this request not answered?
    NotAnswered(RequestId),
    /// Why is this message still in flight?
    UnderWay(MessageNumber),
    /// Why is nothing happening?
    Nothing,
}

/// A searchable history of events.
pub trait EventHistory {
    /// The newest matching event.
    fn last_of(&self, is_wanted: &dyn Fn(&ClusterEvent) -> bool) -> Option<&ClusterEvent>;
}

/// An answer: reasons, what is missing, and what could be done.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Answer {
    pub question: String,
    pub kind: AnswerKind,
    /// The reasons, most important first.
    pub reasons: Vec<Reason>,
    /// The unmet requirements, one sentence each.
    pub missing: Vec<String>,
    /// Suggested next steps.
    pub next: Vec<NextStep>,
}

/// What the reasons of an [`Answer`] say.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub enum AnswerKind {
    /// Why something is so.
    #[default]
    Cause,
    /// What has happened, is happening or would happen.
    Description,
}

/// One reason in an [`Answer`].
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Reason {
    /// A sentence, with the numbers behind it.
    pub text: String,
    /// The rule that it follows from.
    pub rule: Option<&'static Rule>,
    /// Whether the sentence already says that this rule is off.
    pub says_off: bool,
}

impl Reason {
    /// A reason that cites no rule.
    pub fn plain(text: impl Into<String>) -> Self {
        Self { text: text.into(), rule: None, says_off: false }
    }

    /// A reason that cites the rule behind an event.
    pub fn of_event(explanation: &Explanation, text: impl Into<String>) -> Self {
        Self { text: text.into(), rule: explanation.rule, says_off: explanation.off }
    }
}

/// A suggested next step: statements of the play language, and their result.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct NextStep {
    /// The statements: `restart s3`, `heal; elect s2`, or `tick` if waiting is enough.
    pub statement: String,
    /// The result and its time: `s1 commits #2 in 3 ticks`.
    pub so: String,
}

/// The inputs of an answer: the current state, past events, and a lookahead.
pub(crate) struct AnswerContext<'a> {
    pub(crate) facts: Facts<'a>,
    pub(crate) history: &'a dyn EventHistory,
    run: &'a dyn Circumstances,
    pub(crate) lookahead: Lookahead<'a>,
}

impl AnswerContext<'_> {
    /// The rule to cite for the size of a quorum: a rule that is off and changes that size, or else `majority`.
    fn counting_rule(&self) -> RuleName {
        let counting_rules = [RuleName::Majority, RuleName::AliveOrNot, RuleName::OnlyVotersCount];
        let rule_off =
            counting_rules.into_iter().find(|rule| !self.facts.view.rules().is_on(*rule));
        let is_joint = self.facts.reach.members().joint.is_some();
        rule_off.unwrap_or(if is_joint { RuleName::BothMajorities } else { RuleName::Majority })
    }

    fn last_event_at(
        &self,
        node: NodeId,
        is_wanted: impl Fn(&Fact) -> bool,
    ) -> Option<&ClusterEvent> {
        self.history.last_of(&|event| event.node == Some(node) && is_wanted(&event.fact))
    }

    /// The reason to give if a live server was removed but does not know it.
    fn left_out_reason(&self, node: NodeView<'_>) -> Option<Reason> {
        let id = node.id();
        let better_informed = self.facts.left_out_by(node)?;
        let not = if self.facts.is_not_added(id) { "not" } else { "no longer" };
        Some(Reason::plain(format!(
            "{id} is {not} a member in {better_informed}'s log, but does not know that"
        )))
    }

    /// `s1 reaches 1 of 3 servers (s1), and needs 2`; `None` if it reaches enough.
    fn describe_lacking_majority(&self, node: NodeView<'_>) -> Option<String> {
        let reached = self.facts.reached(node);
        if reached.is_enough() {
            return None;
        }
        let servers = self.facts.describe_tally(reached, "servers");
        let needed = reached.needs();
        let id = node.id();
        Some(format!("{id} {}, and needs {needed}", self.facts.reach.direction(id).phrase(servers)))
    }
}

/// Answers a question about the moment of `facts`. `history` has the events up to that moment.
pub(crate) fn answer(
    run: &dyn Circumstances,
    question: WhyQuestion,
    facts: Facts<'_>,
    history: &dyn EventHistory,
) -> Answer {
    let cx = AnswerContext { lookahead: Lookahead::new(facts.view), facts, history, run };
    match question {
        WhyQuestion::NotLeader(id) => {
            answer_about(&cx, id, Answer::new(format!("why is {id} not leader?")), leading::answer)
        }
        WhyQuestion::Refused(id) => {
            answer_about(&cx, id, Answer::new(format!("why did {id} refuse?")), refusals::answer)
        }
        WhyQuestion::Waits(id) => answer_about(
            &cx,
            id,
            Answer::description(format!("what is {id} waiting for?")),
            waiting::answer,
        ),
        WhyQuestion::NotCommitted(index, node) => commits::answer(&cx, index, node),
        WhyQuestion::NotAnswered(request) => waiting::answer_request(&cx, request),
        WhyQuestion::UnderWay(message) => messages::answer(&cx, message),
        WhyQuestion::Nothing => quiet::answer(&cx),
    }
}

/// Answers a question about one server with `fill_in`, or says that there is no such server.
fn answer_about(
    cx: &AnswerContext<'_>,
    id: NodeId,
    mut answer: Answer,
    fill_in: fn(&AnswerContext<'_>, NodeView<'_>, &mut Answer),
) -> Answer {
    match cx.facts.view.node(id) {
        Some(node) => fill_in(cx, node, &mut answer),
        None => answer.add_reason(format!("there is no {id}")),
    }
    answer
}

impl Answer {
    pub(crate) fn new(question: impl Into<String>) -> Self {
        Self { question: question.into(), ..Self::default() }
    }

    pub(crate) fn description(question: String) -> Self {
        Self { kind: AnswerKind::Description, ..Self::new(question) }
    }

    /// Adds a reason that cites no rule, unless the answer already has it.
    pub(crate) fn add_reason(&mut self, text: impl Into<String>) {
        let reason = Reason::plain(text);
        if !self.reasons.contains(&reason) {
            self.reasons.push(reason);
        }
    }

    pub(crate) fn add_rule_reason(&mut self, rule: RuleName, text: impl Into<String>) {
        self.reasons.push(Reason { rule: Some(rule.row()), ..Reason::plain(text) });
    }

    /// Adds a reason about the size of a quorum, citing the rule that determines it now.
    pub(crate) fn add_count_reason(&mut self, cx: &AnswerContext<'_>, text: impl Into<String>) {
        self.add_rule_reason(cx.counting_rule(), text);
    }

    /// Adds a reason based on an event. It cites the event's rule, unless that rule has been switched off since.
    pub(crate) fn add_event_reason(
        &mut self,
        cx: &AnswerContext<'_>,
        explanation: &Explanation,
        text: impl Into<String>,
    ) {
        let mut reason = Reason::of_event(explanation, text);
        let is_off_now = reason.rule.is_some_and(|rule| !cx.facts.view.rules().is_on(rule.name));
        if is_off_now && !explanation.off {
            reason.rule = None;
        }
        self.reasons.push(reason);
    }

    pub(crate) fn add_missing(&mut self, text: impl Into<String>) {
        self.missing.push(text.into());
    }

    /// Adds next steps that lead to the wanted event. Returns whether there are any.
    pub(crate) fn advise(
        &mut self,
        cx: &AnswerContext<'_>,
        suggestions: &[Suggestion],
        is_wanted: EventFilter<'_>,
    ) -> bool {
        let advice = cx.lookahead.advice(suggestions, &cx.facts.remedies(), is_wanted);
        let has_advice = !advice.is_empty();
        for (statement, prediction) in advice {
            let result = prediction.describe_and_claim(cx, &statement);
            self.next.push(NextStep { statement, so: result });
        }
        has_advice
    }

    /// Appends another answer's reasons and unmet requirements.
    fn include(&mut self, other: Self) {
        for reason in other.reasons {
            if !self.reasons.contains(&reason) {
                self.reasons.push(reason);
            }
        }
        self.missing.extend(other.missing);
    }

    /// Appends one more reason.
    #[must_use]
    pub fn ending(mut self, text: &str) -> Self {
        self.add_reason(text);
        self
    }

    /// The answer as lines: the question, then the sentences.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = vec![self.question.clone()];
        for reason in &self.reasons {
            lines.push(match reason.rule {
                Some(rule) => format!("{} ({})", reason.text, rule.source),
                None => reason.text.clone(),
            });
        }
        for requirement in &self.missing {
            lines.push(format!("missing: {requirement}"));
        }
        for step in &self.next {
            lines.push(format!("next: {}: {}", step.statement, step.so));
        }
        lines
    }
}
