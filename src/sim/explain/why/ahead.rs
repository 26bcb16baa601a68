//! Lookahead: runs a fork of the cluster to see what happens next, and what a statement would change.
//!
//! An answer therefore recommends only statements that were seen to produce the promised event, whichever rules are on.

use super::AnswerContext;
use crate::raft::ids::NodeId;
use crate::raft::node::event::EventKind;
use crate::raft::node::event::words::ticks;
use crate::raft::node::{MemberChange, Role};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::action::{
    Heal, MessageAction, MessageChoice, NetworkAction, NodeAction, NodeSelector, Pick, Request,
    RequestTarget,
};
use crate::sim::cluster::event::{Fact, RequestId, Setting};
use crate::sim::cluster::trial_run::{Budget, TrialRun};
use crate::sim::cluster::{Action, Cluster, ClusterEvent, ClusterView, NodeView};
use crate::sim::explain::Explanation;
use crate::sim::explain::claim::Claim;
use crate::sim::explain::wording::{Circumstances, OnCopy, explain_in, is_circumstance};
use std::cell::Cell;
use std::cmp::Reverse;

/// The horizon in multiples of the longest election timeout; more than one, since the first election may fail.
const HORIZON_TIMEOUTS: u64 = 3;
pub(super) const HORIZON_TICKS_MIN: u64 = 30;
const HORIZON_TICKS_MAX: u64 = 200;
/// The work budget for one answer, in node ticks and deliveries.
const WORK_MAX: u64 = 20_000;
/// The work budget of [`wait_for`]. It is small, because drawing calls that function too.
const WAITING_WORK_MAX: u64 = 4_000;
/// The maximum number of alternative statements recommended for one goal.
const ADVICE_MAX: usize = 3;

/// Recognises the awaited event. The view is the cluster after the tick, or the statements, that produced the event.
pub(crate) type EventFilter<'a> = &'a dyn Fn(&ClusterEvent, ClusterView<'_>) -> bool;

/// A statement that the user could run, and its action.
#[derive(Clone, Debug)]
pub(crate) struct Suggestion {
    pub(crate) statement: String,
    action: Action,
}

/// An awaited event that the lookahead found.
#[derive(Clone, Debug)]
pub(crate) struct Prediction {
    pub(crate) ticks_ahead: u64,
    pub(crate) event: ClusterEvent,
    /// The copy on which the event happened, and the events that its wording can depend on.
    copy: Cluster,
    events: Vec<ClusterEvent>,
}

pub(crate) struct Lookahead<'a> {
    view: ClusterView<'a>,
    /// The remainder of [`WORK_MAX`].
    work_left: Cell<u64>,
    /// The number of ticks that the last lookahead covered.
    pub(crate) ticks_covered: Cell<u64>,
}

impl Prediction {
    /// `run` is the run that the lookahead started from.
    pub(crate) fn explain(&self, run: &dyn Circumstances) -> Explanation {
        explain_in(&OnCopy { run, events: &self.events, copy: self.copy.view() }, &self.event)
    }

    /// `s1 commits #2 in 3 ticks`. Also records a [`Claim`] that this follows from `statements`, for tests to check.
    pub(crate) fn describe_and_claim(&self, cx: &AnswerContext<'_>, statements: &str) -> String {
        let sentence = self.explain(cx.run).sentence();
        cx.facts.claim(|| Claim::Happens {
            statements: statements.to_owned(),
            after: self.ticks_ahead,
            sentence: sentence.clone(),
        });
        format!("{sentence} {}", self.when())
    }

    /// `in 3 ticks`, or `at once`.
    pub(super) fn when(&self) -> String {
        match self.ticks_ahead {
            0 => "at once".to_owned(),
            ticks_ahead => format!("in {}", ticks(ticks_ahead)),
        }
    }
}

/// Predicts the first wanted event if only time passes. If none occurs, the error is the number of ticks searched.
///
/// Call this before telling the user that waiting will have some result. It has its own work budget, so it does not use
/// up the budget for an answer's advice.
pub(crate) fn wait_for(
    view: ClusterView<'_>,
    is_wanted: impl FnMut(&ClusterEvent, ClusterView<'_>) -> bool,
) -> Result<Prediction, u64> {
    let lookahead = Lookahead::for_waiting(view);
    lookahead.predict_within(u64::MAX, &[], is_wanted).ok_or(lookahead.ticks_covered.get())
}

/// Like [`wait_for`], but after a statement, and for at most `ticks_max` ticks.
pub(crate) fn wait_after(
    view: ClusterView<'_>,
    statement: &Suggestion,
    ticks_max: u64,
    is_wanted: impl FnMut(&ClusterEvent, ClusterView<'_>) -> bool,
) -> Option<Prediction> {
    Lookahead::for_waiting(view).predict_within(ticks_max, &[statement], is_wanted)
}

impl Suggestion {
    pub(super) fn new(statement: impl Into<String>, action: Action) -> Self {
        Self { statement: statement.into(), action }
    }

    fn on_node(node: NodeId, verb: &str, action: NodeAction) -> Self {
        Self::new(format!("{verb} {node}"), Action::Node(NodeSelector::These(vec![node]), action))
    }

    pub(crate) fn elect(node: NodeId) -> Self {
        Self::on_node(node, "elect", NodeAction::Elect)
    }

    pub(crate) fn crash(node: NodeId) -> Self {
        Self::on_node(node, "crash", NodeAction::Crash)
    }

    pub(crate) fn heal() -> Self {
        Self::new("heal", Action::Network(NetworkAction::Heal(Heal::Everything)))
    }

    pub(crate) fn check_quorum() -> Self {
        Self::new("set checkquorum on", Action::Set(Setting::CheckQuorum(true)))
    }

    pub(crate) fn deliver(message: MessageNumber) -> Self {
        let choice = MessageChoice::Number(message);
        let action = Action::Message(choice, Pick::First, MessageAction::Deliver);
        Self::new(format!("deliver {message}"), action)
    }

    /// Submit a write to the leader.
    pub(crate) fn submit() -> Self {
        let request = Request::Set { key: b"x"[..].into(), value: b"1"[..].into() };
        Self::new("submit set KEY VALUE", Action::Submit(RequestTarget::Leader, request))
    }

    /// Ask the leader for a membership change.
    pub(crate) fn change(change: MemberChange) -> Self {
        let statement = format!("{} {}", <&str>::from(change.what), change.node);
        Self::new(statement, Action::Submit(RequestTarget::Leader, Request::Members(change)))
    }

    /// Returns whether the statement has had its effect.
    pub(super) fn run_on(&self, copy: &mut TrialRun) -> bool {
        copy.act(&self.action)
    }
}

impl<'a> Lookahead<'a> {
    pub(crate) fn new(view: ClusterView<'a>) -> Self {
        Self { view, work_left: Cell::new(WORK_MAX), ticks_covered: Cell::new(0) }
    }

    fn for_waiting(view: ClusterView<'a>) -> Self {
        Self { work_left: Cell::new(WAITING_WORK_MAX), ..Self::new(view) }
    }

    /// Finds ways to reach the wanted event, each as a line of statements with its predicted result. Tries waiting, and
    /// each of `suggestions` that is faster. If none works, tries one of `remedies`, and then as many as it
    /// takes.
    pub(crate) fn advice(
        &self,
        suggestions: &[Suggestion],
        remedies: &[Suggestion],
        is_wanted: EventFilter<'_>,
    ) -> Vec<(String, Prediction)> {
        let mut advice = Vec::new();
        let mut ticks_to_beat = u64::MAX;
        if let Some(prediction) = self.predict(&[], is_wanted) {
            ticks_to_beat = prediction.ticks_ahead;
            advice.push((join_statements(&[]), prediction));
        }
        advice.extend(self.try_each(suggestions, ticks_to_beat, is_wanted));
        if !advice.is_empty() {
            return advice;
        }
        advice.extend(self.try_each(remedies, ticks_to_beat, is_wanted));
        if advice.is_empty() {
            let combination: Vec<_> = remedies.iter().chain(suggestions.first()).collect();
            advice.extend(self.minimal_advice(combination, is_wanted));
        }
        advice
    }

    /// The first few suggestions that each reach the wanted event on their own, in fewer than `ticks_to_beat` ticks.
    fn try_each(
        &self,
        suggestions: &[Suggestion],
        ticks_to_beat: u64,
        is_wanted: EventFilter<'_>,
    ) -> Vec<(String, Prediction)> {
        let Some(ticks_max) = ticks_to_beat.checked_sub(1) else {
            return Vec::new();
        };
        let successes = suggestions.iter().filter_map(|suggestion| {
            let prediction = self.predict_within(ticks_max, &[suggestion], is_wanted)?;
            Some((suggestion.statement.clone(), prediction))
        });
        successes.take(ADVICE_MAX).collect()
    }

    /// A greedily reduced subset of these statements that still reaches the wanted event, if the full set does.
    fn minimal_advice(
        &self,
        mut suggestions: Vec<&Suggestion>,
        is_wanted: EventFilter<'_>,
    ) -> Option<(String, Prediction)> {
        let mut prediction = self.predict(&suggestions, is_wanted)?;
        for index in (0..suggestions.len()).rev() {
            let mut fewer = suggestions.clone();
            fewer.remove(index);
            if let Some(new_prediction) = self.predict(&fewer, is_wanted) {
                suggestions = fewer;
                prediction = new_prediction;
            }
        }
        Some((join_statements(&suggestions), prediction))
    }

    /// The first wanted event after running these statements and letting time pass.
    pub(crate) fn predict(
        &self,
        suggestions: &[&Suggestion],
        is_wanted: EventFilter<'_>,
    ) -> Option<Prediction> {
        self.predict_within(u64::MAX, suggestions, is_wanted)
    }

    /// Like [`Self::predict`], with a limit in ticks.
    fn predict_within(
        &self,
        ticks_max: u64,
        suggestions: &[&Suggestion],
        mut is_wanted: impl FnMut(&ClusterEvent, ClusterView<'_>) -> bool,
    ) -> Option<Prediction> {
        let ticks = self.horizon_ticks().min(ticks_max);
        let mut ahead = self.view.ahead(Budget { ticks, work: self.work_left.get() });
        if !suggestions.iter().all(|suggestion| suggestion.run_on(&mut ahead)) {
            return None;
        }
        let mut events = Vec::new();
        let wanted = loop {
            if let Some(event) = ahead.events().iter().find(|it| is_wanted(it, ahead.view())) {
                break Some(event.clone());
            }
            events.extend(ahead.events().iter().filter(|it| is_circumstance(it)).cloned());
            if !ahead.tick() {
                break None;
            }
        };
        let start = self.view.now();
        let work_spent = ahead.view().work() - self.view.work();
        self.work_left.set(self.work_left.get().saturating_sub(work_spent));
        self.ticks_covered.set(ahead.view().now().0 - start.0);
        let event = wanted?;
        events.extend(ahead.take_events());
        let ticks_ahead = event.tick.0 - start.0;
        Some(Prediction { ticks_ahead, event, copy: ahead.into_cluster(), events })
    }

    /// How far to look ahead: several election timeouts, and beyond the last timer that is running. Latency adds
    /// to that twice: for an election, and for a commit.
    pub(super) fn horizon_ticks(&self) -> u64 {
        let timeout_max = self.view.setup().node.election_ticks.map_or(0, |(_, max)| max);
        let timers = self.view.nodes().filter_map(NodeView::election_timer);
        let longest_timer = timers.map(|timer| timer.left).max().unwrap_or(0);
        let horizon = (timeout_max * HORIZON_TIMEOUTS).max(longest_timer + HORIZON_TICKS_MIN);
        horizon.clamp(HORIZON_TICKS_MIN, HORIZON_TICKS_MAX)
            + 2 * self.view.network().round_trip_latency_max()
    }
}

/// The statements as one line; `tick` if there are none.
fn join_statements(suggestions: &[&Suggestion]) -> String {
    if suggestions.is_empty() {
        return "tick".to_owned();
    }
    let statements: Vec<_> =
        suggestions.iter().map(|suggestion| suggestion.statement.as_str()).collect();
    statements.join("; ")
}

/// Matches an event of this kind at the given server, or at any server for `None`.
pub(crate) fn is_event(
    node: impl Into<Option<NodeId>>,
    kind: EventKind,
) -> impl Fn(&ClusterEvent, ClusterView<'_>) -> bool {
    let node = node.into();
    move |event, _| {
        matches!(event.fact, Fact::Node(node_event) if EventKind::from(node_event) == kind)
            && (node.is_none() || event.node == node)
    }
}

pub(crate) fn is_delivery(
    message: MessageNumber,
) -> impl Fn(&ClusterEvent, ClusterView<'_>) -> bool {
    move |event, _| matches!(event.fact, Fact::Delivered { number, .. } if number == message)
}

pub(crate) fn is_answer(id: RequestId) -> impl Fn(&ClusterEvent, ClusterView<'_>) -> bool {
    move |event, _| matches!(event.fact, Fact::Answered { request, .. } if request == id)
}

/// An `elect` for each running server that is not a leader, the most up-to-date log first.
pub(crate) fn election_suggestions(view: ClusterView<'_>) -> Vec<Suggestion> {
    let can_campaign = |node: &NodeView<'_>| {
        node.role().is_some_and(|role| role != Role::Leader) && !node.is_paused()
    };
    let mut nodes: Vec<_> = view.nodes().filter(can_campaign).collect();
    nodes.sort_by_key(|node| (Reverse(node.log().last().recency()), node.id()));
    nodes.into_iter().map(|node| Suggestion::elect(node.id())).collect()
}
