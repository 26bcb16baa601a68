//! The facts about a run that an event's wording depends on, but that the event does not carry.

use crate::raft::ids::{NodeId, Term};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::event::words::Actor;
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{Event, RuleName};
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{ClusterEvent, CrashKind, EventId, Fact, RequestId};
use crate::sim::cluster::{ClusterView, NodeView};

pub(crate) type Events<'a> = Box<dyn Iterator<Item = &'a ClusterEvent> + 'a>;

/// The run in which an event happened. Each fact is looked up only for the kinds of event that need it. By default a
/// fact is unknown, and the wording then says less.
pub(crate) trait Circumstances {
    /// The cluster at some time after the event. It supplies the settings, and the entries that were removed.
    fn cluster(&self) -> Option<ClusterView<'_>> {
        None
    }

    /// The known events before this one, newest first.
    fn events_before(&self, _: EventId) -> Events<'_> {
        Box::new(std::iter::empty())
    }

    /// A server's term and vote before all of [`Self::events_before`].
    fn initial_hard_state(&self, _: NodeId) -> Option<HardState> {
        None
    }

    /// The term of the event's server at that time.
    fn term_at(&self, event: &ClusterEvent) -> Option<Term> {
        let mut own_events = self.events_before(event.id).filter(|it| it.node == event.node);
        let state = own_events.find_map(hard_state_after);
        Some(state.or_else(|| self.initial_hard_state(event.node?))?.term)
    }

    /// Whether a rule was on at an event.
    fn was_on(&self, rule: RuleName, _: EventId) -> bool {
        self.cluster().is_some_and(|cluster| cluster.rules().is_on(rule))
    }

    /// How far leaders went back after a rejection, at the time of an event.
    fn backtrack_at(&self, _: EventId) -> Option<Backtrack> {
        Some(self.cluster()?.setup().node.backtrack)
    }

    fn known_actor(&self, _: &ClusterEvent) -> Option<Actor> {
        None
    }

    /// The reason for an event that chaos or a server process has caused.
    fn external_reason(&self, _: &ClusterEvent) -> Option<&'static str> {
        None
    }

    fn request(&self, _: RequestId) -> Option<&Request> {
        None
    }

    /// The name of the message that an event delayed or copied.
    fn message_name(&self, _: &ClusterEvent) -> Option<String> {
        None
    }

    /// Whether an entry is known not to have been committed so far.
    fn is_uncommitted(&self, _: LogPosition) -> bool {
        false
    }

    /// Whether an entry is known to have been committed in this term or an earlier one.
    fn is_committed_by(&self, _: LogPosition, _: Term) -> bool {
        false
    }

    /// Whether the run is known to have violated no invariant so far.
    fn is_safe(&self) -> bool {
        false
    }
}

/// Nothing is known but the event.
impl Circumstances for () {}

impl Circumstances for ClusterView<'_> {
    fn cluster(&self) -> Option<ClusterView<'_>> {
        Some(*self)
    }
}

/// The circumstances of events on a copy. Their ids mean something else in the run, so the run is never asked about one.
pub(crate) struct OnCopy<'a> {
    /// The run that was copied.
    pub(crate) run: &'a dyn Circumstances,
    /// The copy's events, in order. Those that [`is_circumstance`] rejects may be missing from earlier steps.
    pub(crate) events: &'a [ClusterEvent],
    pub(crate) copy: ClusterView<'a>,
}

impl Circumstances for OnCopy<'_> {
    fn cluster(&self) -> Option<ClusterView<'_>> {
        Some(self.copy)
    }

    fn events_before(&self, id: EventId) -> Events<'_> {
        Box::new(self.events.iter().rev().skip_while(move |event| event.id >= id))
    }

    fn initial_hard_state(&self, server: NodeId) -> Option<HardState> {
        self.run.cluster()?.node(server).map(NodeView::hard_state)
    }

    fn known_actor(&self, _: &ClusterEvent) -> Option<Actor> {
        Some(Actor::You)
    }

    fn request(&self, id: RequestId) -> Option<&Request> {
        let sent_to_copy = self.events.iter().find_map(|event| match &event.fact {
            Fact::Asked { request, what } if *request == id => Some(what),
            _ => None,
        });
        sent_to_copy.or_else(|| self.run.request(id))
    }

    fn is_uncommitted(&self, entry: LogPosition) -> bool {
        // The copy may commit the entry once time passes.
        self.run.cluster().is_some_and(|cluster| cluster.now() == self.copy.now())
            && self.run.is_uncommitted(entry)
    }

    fn is_committed_by(&self, entry: LogPosition, term: Term) -> bool {
        self.run.is_committed_by(entry, term)
    }
}

/// Whether the wording of a later step can depend on this event.
pub(crate) fn is_circumstance(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Asked { .. }) || hard_state_after(event).is_some()
}

/// The term and vote that an event gives its server, if it sets them.
fn hard_state_after(event: &ClusterEvent) -> Option<HardState> {
    match event.fact {
        Fact::Node(Event::VoteGranted { to, term, .. }) => Some(HardState { term, vote: Some(to) }),
        Fact::Node(Event::TermAdopted { to, .. }) => Some(HardState { term: to, vote: None }),
        Fact::Restarted { hard_state, .. } => Some(hard_state),
        _ => None,
    }
}

/// Whether the event's server had already voted for `candidate`; `None` if that is not known.
pub(super) fn had_voted_for(
    candidate: NodeId,
    event: &ClusterEvent,
    run: &dyn Circumstances,
) -> Option<bool> {
    let keeps_vote = |it: &ClusterEvent| it.off == Some(RuleName::VoteClearedInNewTerm);
    let own_events = run.events_before(event.id).filter(|it| it.node == event.node);
    let state = own_events.filter(|it| !keeps_vote(it)).find_map(hard_state_after);
    Some(state.or_else(|| run.initial_hard_state(event.node?))?.vote == Some(candidate))
}

/// Whether an event is a server's first restart after it lost its disk. `earlier` has the events before it, newest first.
pub(crate) fn is_restart_after_wipe<'a>(
    event: &ClusterEvent,
    earlier: impl Iterator<Item = &'a ClusterEvent>,
) -> bool {
    let mut own_facts = earlier.filter(|it| it.node == event.node).map(|it| &it.fact);
    matches!(event.fact, Fact::Restarted { hard_state, .. } if hard_state == HardState::default())
        && matches!(
            own_facts.find(|it| matches!(it, Fact::Crashed { .. } | Fact::Restarted { .. })),
            Some(Fact::Crashed { how: CrashKind::Wiped })
        )
}

/// Whether two events happened on the same server in the same tick, for the same cause.
pub(crate) fn are_in_same_step(a: &ClusterEvent, b: &ClusterEvent) -> bool {
    a.tick == b.tick && a.node == b.node && a.cause == b.cause
}

/// The earlier events of an event's step that led up to it, newest first. They end at the step's previous disk write.
pub(super) fn earlier_in_step<'a>(
    event: &'a ClusterEvent,
    run: &'a dyn Circumstances,
) -> impl Iterator<Item = &'a Fact> {
    const STEP_EVENTS_MAX: usize = 8;
    run.events_before(event.id)
        .take(STEP_EVENTS_MAX)
        .take_while(|earlier| !matches!(earlier.fact, Fact::Written { .. }))
        .filter(|earlier| are_in_same_step(earlier, event))
        .map(|earlier| &earlier.fact)
}
