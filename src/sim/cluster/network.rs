//! Simulated network: cuts, holds, losses, delays and duplicates.
//!
//! Every message that a node sends passes through here into the transport.

use super::action::{Cut, Heal, Link, MessageFilter};
use super::event::{Fact, Loss};
use super::latency::Latencies;
use super::settings::NetworkSettings;
use super::step::StepError;
use super::trace::EventRecorder;
use crate::raft::ids::RequestId;
use crate::raft::ids::{NodeId, NodeMap, NodeSet, Tick};
use crate::raft::log::addresses::Addresses;
use crate::raft::rng::SeededRng;
use crate::raft::transport::{
    Envelope, InFlight, MemTransport, MessageKind, MessageNumber, Transport, wire,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The state of all links.
#[derive(Clone, Debug)]
pub struct Network {
    pub(super) settings: NetworkSettings,
    /// The messages in flight.
    pub(super) flights: MemTransport,
    /// For each node, the nodes that it cannot send to.
    pub(super) cuts: Arc<NodeMap<NodeSet>>,
    /// Nodes named in an `isolate`; they are also cut off from nodes that join later.
    pub(super) isolated: NodeSet,
    /// Paused nodes; messages to them wait.
    pub(super) paused: NodeSet,
    /// Messages that match one of these are held. Sorted and without duplicates.
    pub(super) holds: Vec<MessageFilter>,
    /// Messages that match one of these are dropped when they are sent. Sorted and without duplicates.
    pub(super) losses: Vec<MessageFilter>,
    pub(super) latencies: Latencies,
    /// The waiting requests whose answers will be lost.
    pub(super) dropped_answers: Option<Arc<BTreeSet<RequestId>>>,
    /// The addresses of new servers; set only when replaying server processes.
    pub(super) addresses: Option<Arc<Addresses>>,
    pub(super) rng: SeededRng,
    /// The number of messages whose random draws were skipped: see [`Self::draw`].
    pub(super) skipped_draws: u64,
    pub(super) last_number: MessageNumber,
    /// Whether every message arrives, with the same delay. Maintained by [`Self::update_is_fault_free`].
    pub(super) is_fault_free: bool,
}

/// The number of random draws that fill a [`Draws`]: one per field.
const DRAWS_PER_MESSAGE: usize = 4;

/// The random draws for one message.
struct Draws {
    is_lost: bool,
    due: Tick,
    is_duplicated: bool,
    copy_due: Tick,
}

impl Network {
    pub(super) fn new(nodes: NodeSet, settings: NetworkSettings, rng: SeededRng) -> Self {
        let mut network = Self {
            settings,
            flights: MemTransport::default(),
            cuts: Arc::new(NodeMap::new(nodes, |_| NodeSet::EMPTY)),
            isolated: NodeSet::EMPTY,
            paused: NodeSet::EMPTY,
            holds: Vec::new(),
            losses: Vec::new(),
            latencies: None,
            dropped_answers: None,
            addresses: None,
            rng,
            skipped_draws: 0,
            last_number: MessageNumber(0),
            is_fault_free: false,
        };
        network.update_is_fault_free();
        network
    }

    /// Recomputes `is_fault_free`. Call it after every change to settings or links.
    pub(super) fn update_is_fault_free(&mut self) {
        self.is_fault_free = !self.settings.is_random()
            && !self.settings.encodes
            && self.holds.is_empty()
            && self.losses.is_empty()
            && self.paused.is_empty()
            && !self.has_latency()
            && !self.has_cuts();
    }

    /// Connects a new node to all nodes that are not isolated.
    pub(super) fn join(&mut self, node: NodeId) {
        let isolated = self.isolated;
        Arc::make_mut(&mut self.cuts).insert(node, isolated);
        for peer in isolated.iter() {
            self.set_cut(peer, node, true);
        }
    }

    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cuts.get(from).is_some_and(|unreachable| unreachable.contains(to))
    }

    pub(crate) fn settings(&self) -> NetworkSettings {
        self.settings
    }

    /// Whether any link is cut, or any node isolated.
    pub fn has_cuts(&self) -> bool {
        !self.isolated.is_empty() || self.cuts.values().any(|unreachable| !unreachable.is_empty())
    }

    /// Whether a message's delivery is independent of the messages sent before it. That requires that there is no
    /// random loss or duplication, and that no link can be full.
    pub(crate) fn is_predictable(&self) -> bool {
        !self.settings.has_random_faults() && self.is_below_link_limit()
    }

    /// Whether every message arrives, unless its link is cut or its receiver is down or paused.
    pub(crate) fn is_reliable(&self) -> bool {
        self.holds.is_empty()
            && self.losses.is_empty()
            && self.settings.loss_percent == 0
            && self.settings.link_queue_max >= NetworkSettings::default().link_queue_max
            && self.is_below_link_limit()
    }

    pub(crate) fn delay_max(&self) -> u64 {
        self.settings.delay_max
    }

    /// Whether the total number of messages in flight is below the limit for a single link. If so, no link can be full.
    #[inline(always)]
    fn is_below_link_limit(&self) -> bool {
        (self.flights.len() as u64) < self.settings.link_queue_max
    }

    /// The nodes that were explicitly isolated and not healed since.
    pub fn isolated(&self) -> NodeSet {
        self.isolated
    }

    pub fn holds(&self) -> impl Iterator<Item = &MessageFilter> {
        self.holds.iter()
    }

    /// Whether such messages are held or dropped on purpose.
    pub(crate) fn is_filtered(&self, from: NodeId, to: NodeId, kind: MessageKind) -> bool {
        self.holds.iter().chain(&self.losses).any(|filter| filter.matches(from, to, kind))
    }

    /// The current minimum message delay, in ticks.
    pub fn delay_min(&self) -> u64 {
        self.settings.delay_min
    }

    /// The filters for messages that are dropped on purpose.
    pub fn losses(&self) -> impl Iterator<Item = &MessageFilter> {
        self.losses.iter()
    }

    /// Whether some messages are held or dropped on purpose.
    pub(crate) fn has_filters(&self) -> bool {
        !self.holds.is_empty() || !self.losses.is_empty()
    }

    pub(super) fn cut(&mut self, cut: Cut, recorder: &mut EventRecorder<'_>) {
        let (a, b) = cut.ends();
        self.set_cut(a, b, true);
        if matches!(cut, Cut::Between(..)) {
            self.set_cut(b, a, true);
        }
        recorder.record_global(Fact::WasCut(cut));
        self.lose_on_cut_links(recorder);
    }

    pub(super) fn isolate(&mut self, nodes: NodeSet, recorder: &mut EventRecorder<'_>) {
        for node in nodes.iter() {
            self.isolated.insert(node);
            self.set_all_cuts(node, true);
        }
        recorder.record_global(Fact::Isolated { nodes });
        self.lose_on_cut_links(recorder);
    }

    /// Resets all links: cut between groups, connected within each. Groups are disjoint; unlisted nodes form one more.
    pub(super) fn partition(&mut self, groups: &[Vec<NodeId>], recorder: &mut EventRecorder<'_>) {
        let nodes = self.cuts.nodes();
        let mut groups: Vec<NodeSet> =
            groups.iter().map(|group| group.iter().copied().collect()).collect();
        let mut unlisted = nodes;
        for group in &groups {
            unlisted = unlisted.difference(*group);
        }
        if !unlisted.is_empty() {
            groups.push(unlisted);
        }
        self.isolated = NodeSet::EMPTY;
        self.cuts = Arc::new(NodeMap::new(nodes, |node| {
            let group = groups.iter().find(|group| group.contains(node));
            nodes.difference(*group.expect("the unlisted nodes are a group too"))
        }));
        recorder.record_global(Fact::Partitioned { groups: groups.into() });
        self.lose_on_cut_links(recorder);
    }

    pub(super) fn heal(&mut self, heal: Heal, recorder: &mut EventRecorder<'_>) {
        match heal {
            Heal::Everything => {
                self.isolated = NodeSet::EMPTY;
                self.cuts = Arc::new(NodeMap::new(self.cuts.nodes(), |_| NodeSet::EMPTY));
            }
            Heal::Between(a, b) => {
                self.set_cut(a, b, false);
                self.set_cut(b, a, false);
            }
            Heal::OneWay(a, b) => self.set_cut(a, b, false),
            Heal::Node(node) => {
                self.isolated.remove(node);
                self.set_all_cuts(node, false);
            }
        }
        recorder.record_global(Fact::Healed(heal));
    }

    pub(super) fn hold(&mut self, filter: MessageFilter, recorder: &mut EventRecorder<'_>) {
        insert_sorted(&mut self.holds, filter);
        recorder.record_global(Fact::Held(filter));
        self.update_blocked_messages();
    }

    /// Ends one hold, or all if `filter` is `None`. Fails if the named hold does not exist.
    pub(super) fn release(
        &mut self,
        filter: Option<MessageFilter>,
        recorder: &mut EventRecorder<'_>,
    ) -> Result<(), StepError> {
        let removed_count = remove_filters(&mut self.holds, filter);
        if removed_count > 0 {
            recorder.record_global(Fact::Released(filter));
            self.update_blocked_messages();
        } else if filter.is_some() {
            return Err(StepError::NotHeld);
        }
        Ok(())
    }

    /// Drops the matching messages that are sent from now on.
    pub(super) fn start_losing(&mut self, filter: MessageFilter, recorder: &mut EventRecorder<'_>) {
        insert_sorted(&mut self.losses, filter);
        recorder.record_global(Fact::Losing(filter));
    }

    /// Undoes one [`Self::start_losing`], or all if `filter` is `None`. Fails if the named filter is not in use.
    pub(super) fn stop_losing(
        &mut self,
        filter: Option<MessageFilter>,
        recorder: &mut EventRecorder<'_>,
    ) -> Result<(), StepError> {
        let removed_count = remove_filters(&mut self.losses, filter);
        if removed_count > 0 {
            recorder.record_global(Fact::Keeping(filter));
        } else if filter.is_some() {
            return Err(StepError::NotLost);
        }
        Ok(())
    }

    pub(super) fn set_paused(&mut self, node: NodeId, is_paused: bool) {
        let has_changed =
            if is_paused { self.paused.insert(node) } else { self.paused.remove(node) };
        if has_changed {
            self.update_is_fault_free();
            self.update_blocked_messages();
        }
    }

    /// Loses everything in flight to a node that is down.
    pub(super) fn lose_all_to(&mut self, node: NodeId, recorder: &mut EventRecorder<'_>) {
        self.lose_where(Loss::Down, recorder, |flight| flight.envelope.to == node);
    }

    /// Postpones a message by `ticks`, counted from the tick at which it was due.
    pub(super) fn delay(
        &mut self,
        number: MessageNumber,
        ticks: u64,
        recorder: &mut EventRecorder<'_>,
    ) {
        let flight = self.flights.get(number).expect("the message is in flight");
        let due = flight.due.plus(ticks);
        self.flights.set_due(number, due);
        recorder.record_global(Fact::Delayed { number, due });
    }

    pub(super) fn lose_one(
        &mut self,
        number: MessageNumber,
        reason: Loss,
        recorder: &mut EventRecorder<'_>,
    ) {
        let slot = self.flights.find_slot(number).expect("the message is in flight");
        recorder.record_lost(number, &self.flights.flight_at(slot).envelope, reason);
        self.flights.remove(slot);
    }

    /// Puts a second copy in flight, due at the same tick.
    pub(super) fn duplicate(&mut self, original: MessageNumber, recorder: &mut EventRecorder<'_>) {
        let flight = self.flights.get(original).expect("the message is in flight").clone();
        self.launch_copy(original, flight, recorder);
    }

    /// Gives a copy of the message `original` its own number, and puts it in flight.
    fn launch_copy(
        &mut self,
        original: MessageNumber,
        mut flight: InFlight,
        recorder: &mut EventRecorder<'_>,
    ) {
        flight.number = self.next_number();
        recorder.record_global(Fact::Copied { original, number: flight.number });
        self.launch(flight, recorder);
    }

    /// Puts a message in flight, or loses it if its link is full.
    #[inline(always)]
    fn launch(&mut self, flight: InFlight, recorder: &mut EventRecorder<'_>) {
        if self.is_link_full(&flight.envelope) {
            recorder.record_lost(flight.number, &flight.envelope, Loss::QueueFull);
        } else {
            self.flights.launch(flight);
        }
    }

    /// Whether the envelope's link is full.
    ///
    /// A link can be full only if the total in flight reaches its limit, so the per-link count is rarely needed.
    fn is_link_full(&mut self, envelope: &Envelope) -> bool {
        let limit = usize::try_from(self.settings.link_queue_max).unwrap_or(usize::MAX);
        self.flights.len() >= limit
            && self.flights.count_on_link(envelope.from, envelope.to) >= limit
    }

    fn next_number(&mut self) -> MessageNumber {
        self.last_number = MessageNumber(self.last_number.0 + 1);
        self.last_number
    }

    /// The number of the newest message.
    pub(crate) fn last_number(&self) -> MessageNumber {
        self.last_number
    }

    /// Cuts or heals one direction of a link.
    fn set_cut(&mut self, from: NodeId, to: NodeId, is_cut: bool) {
        let Some(unreachable) = Arc::make_mut(&mut self.cuts).get_mut(from) else {
            return;
        };
        if is_cut {
            unreachable.insert(to);
        } else {
            unreachable.remove(to);
        }
    }

    /// Cuts or heals all links of a node, in both directions.
    fn set_all_cuts(&mut self, node: NodeId, is_cut: bool) {
        for peer in self.cuts.nodes().iter().filter(|peer| *peer != node) {
            self.set_cut(node, peer, is_cut);
            self.set_cut(peer, node, is_cut);
        }
    }

    fn lose_on_cut_links(&mut self, recorder: &mut EventRecorder<'_>) {
        let cuts = Arc::clone(&self.cuts);
        self.lose_where(Loss::Cut, recorder, |flight| {
            let Envelope { from, to, .. } = flight.envelope;
            cuts.get(from).is_some_and(|unreachable| unreachable.contains(to))
        });
    }

    fn lose_where(
        &mut self,
        reason: Loss,
        recorder: &mut EventRecorder<'_>,
        is_lost: impl Fn(&InFlight) -> bool,
    ) {
        let lost_flights = self.flights.iter().filter(|flight| is_lost(flight));
        let numbers: Vec<_> = lost_flights.map(|flight| flight.number).collect();
        for number in numbers {
            self.lose_one(number, reason, recorder);
        }
    }

    /// Recomputes which messages in flight are held, and which wait for a paused node.
    fn update_blocked_messages(&mut self) {
        self.flights.set_obstacles(
            |flight| any_matches(&self.holds, &flight.envelope),
            |flight| self.paused.contains(flight.envelope.to),
        );
    }

    /// Decides at random whether a message that is sent now is lost or duplicated, and when it arrives.
    ///
    /// Every send consumes the same number of draws whatever the settings, so adding one fault never shifts later ones.
    /// While no setting is random, the draws are skipped and only counted. The generator catches up when it is next
    /// needed.
    fn draw(&mut self, now: Tick) -> Draws {
        let NetworkSettings { delay_min, delay_max, loss_percent, duplicate_percent, .. } =
            self.settings;
        if !self.settings.is_random() {
            self.skipped_draws += 1;
            let due = now.plus(delay_min);
            return Draws { is_lost: false, due, is_duplicated: false, copy_due: due };
        }
        for _ in 0..std::mem::take(&mut self.skipped_draws) {
            for _ in 0..DRAWS_PER_MESSAGE {
                self.rng.bits();
            }
        }
        Draws {
            is_lost: self.rng.percent(loss_percent),
            due: now.plus(self.rng.range(delay_min..=delay_max)),
            is_duplicated: self.rng.percent(duplicate_percent),
            copy_due: now.plus(self.rng.range(delay_min..=delay_max)),
        }
    }

    /// The reason that a message is lost as it is sent, if it is.
    fn loss_reason(&self, envelope: &Envelope, is_lost_by_chance: bool) -> Option<Loss> {
        if self.is_cut(envelope.from, envelope.to) {
            Some(Loss::Cut)
        } else if any_matches(&self.losses, envelope) {
            Some(Loss::Rule)
        } else if is_lost_by_chance {
            Some(Loss::Chance)
        } else {
            None
        }
    }
}

/// The network as a node's [`Transport`], for the duration of one input.
pub(super) struct SimTransport<'n, 'a> {
    pub(super) network: &'n mut Network,
    pub(super) recorder: &'n mut EventRecorder<'a>,
}

impl Transport for SimTransport<'_, '_> {
    #[inline(always)]
    fn send(&mut self, envelope: Envelope) {
        let network = &mut *self.network;
        let now = self.recorder.now();
        let number = network.next_number();
        self.recorder.record_sent(number, &envelope);
        if network.is_fault_free && network.is_below_link_limit() {
            network.skipped_draws += 1;
            let due = now.plus(network.settings.delay_min);
            network.flights.launch_deliverable(number, envelope, now, due);
        } else {
            network.send_with_faults(number, envelope, self.recorder);
        }
    }
}

impl Network {
    /// The slow path of sending, which applies all faults.
    fn send_with_faults(
        &mut self,
        number: MessageNumber,
        envelope: Envelope,
        recorder: &mut EventRecorder<'_>,
    ) {
        let Draws { is_lost, due, is_duplicated, copy_due } = self.draw(recorder.now());
        if let Some(reason) = self.loss_reason(&envelope, is_lost) {
            recorder.record_lost(number, &envelope, reason);
            return;
        }
        let latency = self.latency(envelope.from, envelope.to);
        let is_held = any_matches(&self.holds, &envelope);
        let is_receiver_paused = self.paused.contains(envelope.to);
        let is_encoded = self.settings.encodes && wire::fits_a_frame(&envelope.message);
        let envelope = if is_encoded { round_trip(&envelope) } else { envelope };
        let flight = InFlight {
            number,
            envelope,
            sent: recorder.now(),
            due: due.plus(latency),
            held: is_held,
            waiting: is_receiver_paused,
        };
        if is_duplicated {
            let copy = InFlight { due: copy_due.plus(latency), ..flight.clone() };
            self.launch(flight, recorder);
            self.launch_copy(number, copy, recorder);
        } else {
            self.launch(flight, recorder);
        }
    }
}

impl Cut {
    /// Returns the nodes at the two ends of the link. For a one-way cut, the sender comes first.
    pub fn ends(self) -> (NodeId, NodeId) {
        match self {
            Self::Between(a, b) | Self::OneWay(a, b) => (a, b),
        }
    }
}

impl MessageFilter {
    /// The filter for this message's link and kind.
    pub fn of(envelope: &Envelope) -> Self {
        Self {
            link: Link { from: Some(envelope.from), to: Some(envelope.to) },
            kind: Some(envelope.message.kind()),
        }
    }

    pub fn matches(&self, from: NodeId, to: NodeId, kind: MessageKind) -> bool {
        self.link.from.is_none_or(|wanted| wanted == from)
            && self.link.to.is_none_or(|wanted| wanted == to)
            && self.kind.is_none_or(|wanted| wanted == kind)
    }

    pub(super) fn matches_envelope(&self, envelope: &Envelope) -> bool {
        self.matches(envelope.from, envelope.to, envelope.message.kind())
    }
}

fn any_matches(filters: &[MessageFilter], envelope: &Envelope) -> bool {
    filters.iter().any(|filter| filter.matches_envelope(envelope))
}

/// Adds a filter to a sorted list, unless it is already there.
fn insert_sorted(filters: &mut Vec<MessageFilter>, filter: MessageFilter) {
    if let Err(index) = filters.binary_search(&filter) {
        filters.insert(index, filter);
    }
}

/// Removes one filter, or all if `target` is `None`. Returns how many it removed.
fn remove_filters(filters: &mut Vec<MessageFilter>, target: Option<MessageFilter>) -> usize {
    let old_len = filters.len();
    match target {
        Some(target) => filters.retain(|filter| *filter != target),
        None => filters.clear(),
    }
    old_len - filters.len()
}

/// Round-trips a message through the wire format.
fn round_trip(envelope: &Envelope) -> Envelope {
    let bytes = wire::encode(envelope);
    wire::decode(&bytes).expect("a message that was just encoded can be decoded")
}
