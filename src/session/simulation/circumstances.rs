//! Looks up the circumstances of the events on the current path, for their [wording](crate::sim::explain::wording).

use super::Simulation;
use crate::raft::ids::{NodeId, Term};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::node::RuleName;
use crate::raft::node::event::words::Actor;
use crate::raft::node::settings::Backtrack;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{ClusterEvent, EventId, Fact, RequestId, Setting};
use crate::sim::cluster::{ClusterView, Preset};
use crate::sim::explain::wording::names::message_name;
use crate::sim::explain::wording::{Circumstances, Events};
use crate::sim::play::Run;

impl Circumstances for Run {
    fn cluster(&self) -> Option<ClusterView<'_>> {
        Some(self.view())
    }

    fn request(&self, id: RequestId) -> Option<&Request> {
        self.requests().iter().rfind(|record| record.id == id).map(|record| &record.what)
    }

    fn is_uncommitted(&self, entry: LogPosition) -> bool {
        self.checker().is_committed(entry) == Some(false)
    }

    fn is_committed_by(&self, entry: LogPosition, term: Term) -> bool {
        self.checker().is_committed_by(entry, term)
    }
}

impl Circumstances for Simulation {
    fn cluster(&self) -> Option<ClusterView<'_>> {
        Some(self.view())
    }

    fn events_before(&self, id: EventId) -> Events<'_> {
        Box::new(self.feed().contiguous_before(id))
    }

    fn initial_hard_state(&self, server: NodeId) -> Option<HardState> {
        let preset = self.view().setup().presets.iter().rfind(|preset| preset.node == server);
        (self.feed().dropped_count() == 0)
            .then(|| preset.map(Preset::hard_state).unwrap_or_default())
    }

    /// Asks the timeline, which reaches further back than the feed, and is faster to search.
    fn term_at(&self, event: &ClusterEvent) -> Option<Term> {
        let server = event.node?;
        let changes = self.feed().timeline().role_changes();
        let mut changes = changes.filter(|change| change.server == server).peekable();
        if changes.peek().is_none() {
            return Some(self.view().node(server)?.hard_state().term);
        }
        changes.find(|change| !change.is_after(event.id)).map(|change| change.term)
    }

    fn was_on(&self, rule: RuleName, id: EventId) -> bool {
        let later_events = self.feed().newest_first().take_while(|later| later.id > id);
        later_events.fold(self.view().rules().is_on(rule), |was_on, later| match later.fact {
            Fact::RuleSet { rule: switched, in_force } if switched == rule => !in_force,
            _ => was_on,
        })
    }

    fn backtrack_at(&self, id: EventId) -> Option<Backtrack> {
        let value_set_by = |event: &ClusterEvent| match event.fact {
            Fact::Set(Setting::Backtrack(backtrack)) => Some(backtrack),
            _ => None,
        };
        let mut later_events = self.feed().newest_first().take_while(|later| later.id > id);
        if !later_events.any(|later| value_set_by(later).is_some()) {
            return Some(self.view().setup().node.backtrack);
        }
        let initial = (self.feed().dropped_count() == 0).then_some(self.setup().node.backtrack);
        self.events_before(id).find_map(value_set_by).or(initial)
    }

    fn known_actor(&self, event: &ClusterEvent) -> Option<Actor> {
        Some(self.explainer().actor(event))
    }

    fn external_reason(&self, event: &ClusterEvent) -> Option<&'static str> {
        self.explainer().external_reason(event)
    }

    fn request(&self, id: RequestId) -> Option<&Request> {
        self.history.current_run().request(id)
    }

    fn is_safe(&self) -> bool {
        self.history.current_run().checker().is_safe()
    }

    fn message_name(&self, event: &ClusterEvent) -> Option<String> {
        // The feed does not know a message that was sent long before the event.
        self.feed().message_of(event.id).or_else(|| {
            let (number, _) = event.fact.mentions();
            let envelope = &self.view().message_in_flight(number?)?.envelope;
            Some(message_name((envelope.from, envelope.to), envelope.message.kind()))
        })
    }

    fn is_uncommitted(&self, entry: LogPosition) -> bool {
        self.history.current_run().is_uncommitted(entry)
    }

    fn is_committed_by(&self, entry: LogPosition, term: Term) -> bool {
        self.history.current_run().is_committed_by(entry, term)
    }
}
