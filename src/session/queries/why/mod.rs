//! Answers "why?" about the current state, and "what if?" about one possible future.
//!
//! For "what if?", a copy of the run carries out the statement and continues for some ticks.
//! [`crate::sim::explain::why`] produces the text of the answers.

pub mod causes;
pub mod lost_writes;
mod stale_answers;

use super::outlook::Outlook;
use crate::raft::ids::Index;
use crate::raft::node::event::words;
use crate::raft::node::event::words::{Actor, Wording};
use crate::raft::transport::MessageNumber;
use crate::session::parts::facts::facts_of;
use crate::session::parts::history::ObservedHistory;
use crate::sim::cluster::action::{MessageAction, MessageChoice, Pick};
use crate::sim::cluster::event::reason_form::ReasonForm;
use crate::sim::cluster::event::{Cause, Fact, since};
use crate::sim::cluster::{Action, ClusterEvent, EventBuffer, PlanStatus};
use crate::sim::explain::Explanation;
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::election::Election;
use crate::sim::explain::weight::is_worth_reporting;
use crate::sim::explain::why::{self, Answer, Reason, WhyQuestion};
use crate::sim::explain::wording::{
    Circumstances, OnCopy, describe, explain_in, form_after_wipe, is_circumstance,
    is_restart_after_wipe, processes,
};
use crate::sim::play::print::statement_text;
use crate::sim::play::run::Run;
use crate::sim::play::script::{Failure, Script};
use crate::sim::play::statement::{Instruction, Statement};
use lost_writes::WriteHistory;

/// How many ticks a possible future runs.
pub const WHAT_IF_TICKS: u64 = 50;
/// The most steps that a possible future takes, the statement's own included.
pub const WHAT_IF_STEPS_MAX: usize = 100_000;
/// How many events of a possible future are reported.
pub const WHAT_IF_EVENTS_MAX: usize = 8;

const BY_CHAOS: &str = "chaos caused it";
/// Predictions assume the play's settings, such as no election timers. Those settings are undone when the user acts.
const PLAY_SETTINGS_CAVEAT: &str =
    "that holds only within the play: if you let time pass yourself, the servers act on their own";

/// A view of the current path that explains its events and its state.
#[derive(Clone, Copy)]
pub struct Explainer<'a> {
    history: &'a ObservedHistory,
    outlook: Outlook<'a>,
    circumstances: &'a dyn Circumstances,
}

impl<'a> Explainer<'a> {
    pub(in crate::session) fn new(
        outlook: Outlook<'a>,
        circumstances: &'a dyn Circumstances,
    ) -> Self {
        Self { history: outlook.narrator.history, outlook, circumstances }
    }

    /// The election in the highest term, if that term has a candidate and no server has won it.
    pub(crate) fn undecided_election(self) -> Option<Election<'a>> {
        Election::open(
            self.history.current_run().view(),
            self.history.current_run().checker().last_won_term(),
        )
    }

    pub fn writes(self) -> WriteHistory<'a> {
        let has_replies = !self.outlook.servers.are_followed();
        WriteHistory { history: self.history, feed: self.history.feed(), has_replies }
    }

    /// The form of the reason for an event that the user has caused. Any other event counts as having its own reason.
    pub(crate) fn form_of_user_reason(self, event: &ClusterEvent) -> ReasonForm {
        if !self.is_caused_by_user(event) || event.off.is_some() {
            ReasonForm::Own
        } else if is_restart_after_wipe(event, self.history.feed().contiguous_before(event.id)) {
            form_after_wipe(Wording::ONE)
        } else {
            event.fact.reason_form()
        }
    }

    /// Whether the user, the play or the saved run has asked for an event.
    pub(crate) fn is_caused_by_user(self, event: &ClusterEvent) -> bool {
        event.cause == Cause::Hand
            && self.actor(event) != Actor::RealServers
            && self.external_reason(event).is_none()
    }

    /// Who caused an event. In a replay of processes or of a saved run, this is never the current user.
    pub(crate) fn actor(self, event: &ClusterEvent) -> Actor {
        if self.outlook.servers.have_caused(event) {
            Actor::RealServers
        } else if event.cause == Cause::Hand
            && self
                .outlook
                .narrator
                .saved_run()
                .is_some_and(|run| run.contains(event, self.history.feed()))
        {
            Actor::SavedRun
        } else if self.outlook.narrator.playhead.play().is_none() {
            Actor::You
        } else {
            Actor::Person
        }
    }

    /// The reason for an event, if chaos or a server process supplies it.
    pub(in crate::session) fn external_reason(self, event: &ClusterEvent) -> Option<&'static str> {
        if self.history.chaos_actions().is_explained_by_chaos(self.history, event) {
            return Some(BY_CHAOS);
        }
        processes::because(event).filter(|_| self.actor(event) == Actor::RealServers)
    }

    /// Describes an event's immediate cause.
    pub fn cause_in_words(self, event: &ClusterEvent) -> String {
        if self.history.chaos_actions().origin(self.history, event).is_some() {
            return BY_CHAOS.to_owned();
        }
        self.external_reason(event)
            .map_or_else(|| since(event.cause, self.actor(event)), str::to_owned)
    }

    /// Explains an event, with a choice of wording, such as the plural for several servers.
    pub fn explain_as(self, event: &ClusterEvent, wording: Wording) -> Explanation {
        describe(event, self.circumstances, wording).explanation
    }

    /// Answers a question from the given facts, so that a test can observe which of them the answer uses.
    pub fn why_from_facts(self, question: WhyQuestion, facts: Facts<'_>) -> Answer {
        let writes = self.writes();
        // A closing sentence, such as what became of a deleted entry and what its client was told.
        let ending = match question {
            WhyQuestion::NotCommitted(index, Some(node)) => writes
                .acknowledgement_text_at(node, index)
                .or_else(|| writes.fate_of_conflict(node, index)),
            WhyQuestion::NotAnswered(request) => writes.fate_of_request(&facts, request),
            WhyQuestion::Nothing | WhyQuestion::Waits(_)
                if !self.outlook.takeover_from_play().is_empty() =>
            {
                Some(PLAY_SETTINGS_CAVEAT.to_owned())
            }
            _ => None,
        };
        let mut answer = why::answer(self.circumstances, question, facts, self.history.feed());
        if let WhyQuestion::NotAnswered(request) = question {
            answer = writes.with_staleness(request, answer);
        }
        match ending {
            Some(ending) => answer.ending(&ending),
            None => answer,
        }
    }

    /// The events that a message would cause at its receiver if it arrived now. Runs on a copy.
    pub fn if_delivered(self, number: MessageNumber) -> Vec<ClusterEvent> {
        self.deliver_on_copy(number).0
    }

    /// Like [`Self::if_delivered`], but also returns the copy, which is needed to word the events.
    pub(crate) fn deliver_on_copy(self, number: MessageNumber) -> (Vec<ClusterEvent>, Run) {
        let message = MessageChoice::Number(number);
        let deliver = Action::Message(message, Pick::First, MessageAction::Deliver);
        let mut copy = self.history.current_run().clone();
        let mut buffer = EventBuffer::default();
        // Abandon any instruction that is in progress.
        copy.stop();
        // A message that cannot be delivered causes no events.
        let _ = copy.execute(&Instruction::act(deliver), &mut buffer);
        buffer.events.retain(|event| {
            event.cause == Cause::Message(number) && matches!(event.fact, Fact::Node(_))
        });
        (buffer.events, copy)
    }

    /// Whether a copy of the run can carry out a statement now.
    pub(crate) fn is_possible(self, statement: &Statement) -> bool {
        self.copy_after(std::slice::from_ref(statement)).is_some()
    }

    /// A copy of the run that has carried out these statements. Returns `None` if one of them fails.
    pub(in crate::session) fn copy_after(self, statements: &[Statement]) -> Option<Run> {
        let mut copy = self.outlook.trial_copy();
        for statement in statements {
            carry_out(&mut copy, statement, &mut EventBuffer::default()).ok()?;
        }
        Some(copy)
    }

    pub(in crate::session) fn what_if(self, statement: &Statement) -> Answer {
        let text = statement_text(statement);
        let mut answer = Answer::description(format!("what if: {text}?"));
        let mut copy = self.outlook.trial_copy();
        let mut buffer = EventBuffer::default();
        let run_ticks = Statement::from(Instruction::act(Action::Tick(WHAT_IF_TICKS)));
        for statement in [statement, &run_ticks] {
            if let Err(failure) = carry_out(&mut copy, statement, &mut buffer) {
                answer.reasons.push(Reason::plain(format!("that is not possible: {failure}")));
                return answer;
            }
        }
        let before = facts_of(self.history.current_run());
        let after = facts_of(&copy);
        answer.reasons.push(Reason::plain(format!(
            "a copy of the cluster ran for {WHAT_IF_TICKS} ticks after it, with no other change; this is one possible future"
        )));
        let mut notable_events =
            buffer.events.iter().filter(|event| is_worth_reporting(event)).peekable();
        if notable_events.peek().is_none() {
            answer
                .reasons
                .push(Reason::plain("no election, commit, deletion or answer followed".to_owned()));
        }
        let on_copy = OnCopy { run: self.circumstances, events: &buffer.events, copy: copy.view() };
        for event in notable_events.take(WHAT_IF_EVENTS_MAX) {
            let ticks = event.tick.0.saturating_sub(before.view.now().0);
            let explanation = explain_in(&on_copy, event);
            let sentence = explanation.sentence();
            let text =
                format!("after {}: {sentence}: {}", words::ticks(ticks), explanation.because);
            answer.reasons.push(Reason::of_event(&explanation, text));
        }
        answer.reasons.push(Reason::plain(format!(
            "now: {}; afterwards: {}",
            cluster_summary(&before),
            cluster_summary(&after)
        )));
        answer
    }
}

/// Carries out a statement, within the limit on steps.
fn carry_out(
    copy: &mut Run,
    statement: &Statement,
    buffer: &mut EventBuffer,
) -> Result<(), Failure> {
    let mut script = Script::default();
    script.begin(statement, copy);
    for _ in 0..WHAT_IF_STEPS_MAX {
        if script.advance(copy, buffer)? == PlanStatus::Done {
            break;
        }
        buffer.events.retain(|event| is_worth_reporting(event) || is_circumstance(event));
    }
    Ok(())
}

/// The cluster in one clause: `s3 leads term 4, and #13 is committed`.
fn cluster_summary(facts: &Facts<'_>) -> String {
    let leadership = match facts.leader {
        Some(leader) => format!("{} leads term {}", leader.id(), leader.hard_state().term),
        None => "there is no leader".to_owned(),
    };
    match facts.committed() {
        Index::ZERO => format!("{leadership}, and nothing is committed"),
        index => format!("{leadership}, and #{index} is committed"),
    }
}
