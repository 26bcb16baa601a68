//! In-memory transport, in which every message in flight can be inspected, named and controlled.
//!
//! It keeps messages in the order of sending, with their due ticks. `crate::sim::cluster` decides whether a message is lost,
//! delayed or held.

use super::message::Envelope;
use crate::raft::capacity::with_spare;
use crate::raft::hash::{CachedHash, hash_of};
use crate::raft::ids::{NodeId, Tick};
use serde::Serialize;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;

/// A message's number, from 1. Lost messages and duplicates get one too. Written `m17`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct MessageNumber(pub u64);

impl fmt::Display for MessageNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}", self.0)
    }
}

/// A message that has been sent, and has not arrived yet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlight {
    pub number: MessageNumber,
    pub envelope: Envelope,
    pub sent: Tick,
    /// The tick at which the message arrives, unless it is `held` or `waiting`.
    pub due: Tick,
    /// The user has put a hold on its link.
    pub held: bool,
    /// Its receiver is paused.
    pub waiting: bool,
}

impl InFlight {
    /// Whether it arrives by itself when due.
    pub fn is_deliverable(&self) -> bool {
        !self.held && !self.waiting
    }
}

/// Messages in flight, in the order of sending.
#[derive(Debug, Default)]
pub struct MemTransport {
    /// Sorted by message number.
    slots: Vec<Slot>,
    /// The position of the first occupied slot, or the end.
    first: usize,
    /// The deliverable messages, by due tick and then by number. `None` if all are deliverable and due in the order of
    /// sending.
    due_list: Option<DueList>,
    /// The number of occupied slots.
    count: usize,
    /// While `due_list` is `None`, no message is due later than this.
    latest_due: Tick,
    /// The number of messages on each link that has any. Empty until [`Self::count_on_link`] needs it, because most runs
    /// never come near a link's limit.
    link_counts: BTreeMap<(NodeId, NodeId), usize>,
}

/// The due ticks and numbers of messages, sorted.
type DueList = VecDeque<(Tick, MessageNumber)>;

/// A message in flight, or an empty slot if the message has been removed.
#[derive(Clone, Debug)]
struct Slot {
    number: MessageNumber,
    flight: Option<InFlight>,
    /// The hash of the term and the message.
    hash: CachedHash,
}

/// The position of a message's slot. Valid until the next removal.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SlotIndex(usize);

/// The spare capacity of a clone. A clone usually continues the run, and so soon has replies to add.
const SPARE_SLOTS: usize = 4;

impl Clone for MemTransport {
    fn clone(&self) -> Self {
        let mut slots = Vec::with_capacity(self.active_slots().len() + SPARE_SLOTS);
        slots.extend_from_slice(self.active_slots());
        Self {
            slots,
            first: 0,
            due_list: self.due_list.clone(),
            count: self.count,
            latest_due: self.latest_due,
            link_counts: self.link_counts.clone(),
        }
    }
}

/// The most empty slots that never cause a compaction. More are tolerated until they outnumber the occupied slots.
const EMPTY_SLOTS_TOLERATED: usize = 48;

/// Up to this many messages are cheap to look at one by one.
const SCANNED_MAX: usize = 64;

impl MemTransport {
    pub fn len(&self) -> usize {
        self.count
    }

    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Adds a message. Its number must be higher than all earlier ones.
    #[inline(always)]
    pub fn launch(&mut self, flight: InFlight) {
        let number = flight.number;
        let arrival = if flight.is_deliverable() { Some(flight.due) } else { None };
        self.register_arrival(number, &flight.envelope, arrival);
        self.slots.push(Slot { number, flight: Some(flight), hash: CachedHash::default() });
    }

    /// Like [`Self::launch`], for a message that is not held up.
    #[inline(always)]
    pub(crate) fn launch_deliverable(
        &mut self,
        number: MessageNumber,
        envelope: Envelope,
        sent: Tick,
        due: Tick,
    ) {
        self.register_arrival(number, &envelope, Some(due));
        let slots = with_spare(&mut self.slots);
        let flight = InFlight { number, envelope, sent, due, held: false, waiting: false };
        slots.push(Slot { number, flight: Some(flight), hash: CachedHash::default() });
    }

    /// Counts a new message and records when it arrives. `arrival` is `None` if it is held up.
    #[inline(always)]
    fn register_arrival(
        &mut self,
        number: MessageNumber,
        envelope: &Envelope,
        arrival: Option<Tick>,
    ) {
        let is_highest = self.slots.last().is_none_or(|last| last.number < number);
        assert!(is_highest, "messages are numbered in the order of sending");
        match arrival {
            // Messages are still due in the order of sending, so no list is needed.
            Some(due) if self.due_list.is_none() && self.latest_due <= due => self.latest_due = due,
            _ => self.add_to_due_list(number, arrival),
        }
        self.count += 1;
        if !self.link_counts.is_empty() {
            add_to_count(&mut self.link_counts, envelope);
        }
    }

    /// The number of messages in flight from one node to another.
    #[doc(hidden)]
    pub fn count_on_link(&mut self, from: NodeId, to: NodeId) -> usize {
        if self.link_counts.is_empty() {
            let envelopes = self.iter().map(|flight| &flight.envelope);
            if self.count <= SCANNED_MAX {
                return envelopes.filter(|it| (it.from, it.to) == (from, to)).count();
            }
            let mut counts = BTreeMap::new();
            envelopes.for_each(|envelope| add_to_count(&mut counts, envelope));
            self.link_counts = counts;
        }
        self.link_counts.get(&(from, to)).copied().unwrap_or(0)
    }

    pub fn get(&self, number: MessageNumber) -> Option<&InFlight> {
        Some(self.flight_at(self.find_slot(number)?))
    }

    /// Takes a message out of flight.
    pub fn take(&mut self, number: MessageNumber) -> Option<InFlight> {
        let slot = self.find_slot(number)?;
        let flight = self.flight_at(slot).clone();
        self.remove(slot);
        Some(flight)
    }

    /// The slot of the next deliverable message, if it is due by `now`.
    #[inline(always)]
    pub(crate) fn next_due_slot(&self, now: Tick) -> Option<SlotIndex> {
        let (due, number) = self.next_due()?;
        if due > now {
            return None;
        }
        if self.due_list.is_none() { Some(SlotIndex(self.first)) } else { self.find_slot(number) }
    }

    /// Finds a message's slot. Numbers are usually consecutive, so this tries direct indexing before a binary search.
    pub(crate) fn find_slot(&self, number: MessageNumber) -> Option<SlotIndex> {
        let slots = self.active_slots();
        let first_number = slots.first()?.number;
        let guess = usize::try_from(number.0.checked_sub(first_number.0)?).ok()?;
        let position = if slots.get(guess).is_some_and(|slot| slot.number == number) {
            guess
        } else {
            slots.binary_search_by_key(&number, |slot| slot.number).ok()?
        };
        if slots[position].flight.is_some() { Some(SlotIndex(self.first + position)) } else { None }
    }

    #[inline(always)]
    pub(crate) fn flight_at(&self, SlotIndex(position): SlotIndex) -> &InFlight {
        self.slots[position]
            .flight
            .as_ref()
            .expect("a slot's position is valid until a message is removed")
    }

    /// Removes and drops a message.
    #[inline(always)]
    pub(crate) fn remove(&mut self, SlotIndex(position): SlotIndex) {
        let slot = &mut self.slots[position];
        if let Some(list) = &mut self.due_list
            && let Some(flight) = &slot.flight
        {
            remove_sorted(list, (flight.due, flight.number));
        }
        if !self.link_counts.is_empty()
            && let Some(flight) = &slot.flight
        {
            remove_from_count(&mut self.link_counts, &flight.envelope);
        }
        slot.flight = None;
        self.count -= 1;
        // Usually it was the first message, and the next slot is occupied.
        let is_next_occupied =
            self.slots.get(position + 1).is_some_and(|next| next.flight.is_some());
        let was_first = position == self.first;
        if is_next_occupied && was_first && self.first < EMPTY_SLOTS_TOLERATED {
            self.first += 1;
        } else {
            self.compact_slots();
        }
    }

    /// Advances `first` to the first occupied slot, and drops the empty slots if there are too many.
    fn compact_slots(&mut self) {
        let empty_count = self.slots.len() - self.count;
        if empty_count > self.count.max(EMPTY_SLOTS_TOLERATED) {
            self.slots.retain(|slot| slot.flight.is_some());
            self.first = 0;
        }
        self.first += self.active_slots().iter().take_while(|slot| slot.flight.is_none()).count();
    }

    /// The slots from the first message on.
    fn active_slots(&self) -> &[Slot] {
        &self.slots[self.first..]
    }

    /// The messages in flight, in the order of sending.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &InFlight> {
        self.active_slots().iter().filter_map(|slot| slot.flight.as_ref())
    }

    /// Like [`Self::iter`], with the hash of each message and its term.
    pub fn iter_hashed(&self) -> impl Iterator<Item = (&InFlight, u64)> {
        self.active_slots().iter().filter_map(|slot| {
            let flight = slot.flight.as_ref()?;
            let Envelope { from: _, to: _, term, message } = &flight.envelope;
            Some((flight, slot.hash.get(|| hash_of((term, message)))))
        })
    }

    /// The number of deliverable messages.
    pub fn arrival_count(&self) -> usize {
        self.due_list.as_ref().map_or(self.count, VecDeque::len)
    }

    /// The deliverable messages in the order of arrival, without the first `skip`.
    pub fn arrivals_from(&self, skip: usize) -> impl Iterator<Item = &InFlight> {
        // One of the next two iterators is empty. They are chained because a function can return only one type of
        // iterator.
        let in_sending_order =
            if self.due_list.is_none() { Some(self.iter().skip(skip)) } else { None };
        let in_list_order = self
            .due_list
            .iter()
            .flat_map(move |list| list.iter().skip(skip))
            .filter_map(|(_, number)| self.get(*number));
        in_sending_order.into_iter().flatten().chain(in_list_order)
    }

    /// The messages that are held up, in the order of sending.
    pub fn held_up(&self) -> impl Iterator<Item = &InFlight> {
        let held_up = self.iter().filter(|flight| !flight.is_deliverable());
        // Their number is known, so the scan stops after the last one.
        held_up.take(self.count - self.arrival_count())
    }

    /// The first deliverable message with a higher number.
    pub fn first_deliverable_after(&self, number: MessageNumber) -> Option<&InFlight> {
        // Thousands of messages that are held up may come before a few that are not.
        if let Some(list) = self.due_list.as_ref().filter(|list| list.len() <= SCANNED_MAX) {
            return self.get(list.iter().map(|(_, it)| *it).filter(|it| *it > number).min()?);
        }
        let from = self.slots.partition_point(|slot| slot.number <= number);
        let mut later_flights =
            self.slots.iter().skip(from).filter_map(|slot| slot.flight.as_ref());
        later_flights.find(|flight| flight.is_deliverable())
    }

    /// The due tick and number of the next deliverable message.
    pub fn next_due(&self) -> Option<(Tick, MessageNumber)> {
        if let Some(list) = &self.due_list {
            return list.front().copied();
        }
        let flight = self.slots.get(self.first)?.flight.as_ref()?;
        Some((flight.due, flight.number))
    }

    /// Moves a message's due tick; it keeps its place in the order of sending.
    pub fn set_due(&mut self, number: MessageNumber, due: Tick) {
        let Some(SlotIndex(position)) = self.find_slot(number) else { return };
        let flight =
            self.slots[position].flight.as_mut().expect("a slot that is found is occupied");
        let old_due = std::mem::replace(&mut flight.due, due);
        match &mut self.due_list {
            None => self.rebuild_due_list(),
            Some(list) if flight.is_deliverable() => {
                remove_sorted(list, (old_due, number));
                insert_sorted(list, (due, number));
            }
            Some(_) => {}
        }
    }

    /// Sets, for every message, whether it is held and whether its receiver is paused.
    pub fn set_obstacles(
        &mut self,
        is_held: impl Fn(&InFlight) -> bool,
        is_waiting: impl Fn(&InFlight) -> bool,
    ) {
        let mut has_changed = false;
        for flight in self.slots.iter_mut().filter_map(|slot| slot.flight.as_mut()) {
            let was_deliverable = flight.is_deliverable();
            let held = is_held(flight);
            let waiting = is_waiting(flight);
            flight.held = held;
            flight.waiting = waiting;
            has_changed |= flight.is_deliverable() != was_deliverable;
        }
        if has_changed {
            self.rebuild_due_list();
        }
    }

    /// Adds a new message to `due_list`, building the list if necessary. A single message in flight needs no list.
    fn add_to_due_list(&mut self, number: MessageNumber, arrival: Option<Tick>) {
        if self.is_empty()
            && let Some(due) = arrival
        {
            self.due_list = None;
            self.latest_due = due;
            return;
        }
        let mut list = self.due_list.take().unwrap_or_else(|| self.due_list_keys().collect());
        if let Some(due) = arrival {
            insert_sorted(&mut list, (due, number));
        }
        self.due_list = Some(list);
    }

    fn rebuild_due_list(&mut self) {
        let mut list: Vec<_> = self.due_list_keys().collect();
        let is_in_sending_order = list.len() == self.count && list.is_sorted();
        list.sort_unstable();
        self.latest_due = list.last().map_or(Tick(0), |(due, _)| *due);
        self.due_list = if is_in_sending_order { None } else { Some(list.into()) };
    }

    /// The due ticks and numbers of the deliverable messages, in the order of sending.
    fn due_list_keys(&self) -> impl Iterator<Item = (Tick, MessageNumber)> {
        let deliverable = self.iter().filter(|flight| flight.is_deliverable());
        deliverable.map(|flight| (flight.due, flight.number))
    }
}

fn add_to_count(counts: &mut BTreeMap<(NodeId, NodeId), usize>, envelope: &Envelope) {
    *counts.entry((envelope.from, envelope.to)).or_default() += 1;
}

fn remove_from_count(counts: &mut BTreeMap<(NodeId, NodeId), usize>, envelope: &Envelope) {
    let link = (envelope.from, envelope.to);
    match counts.get_mut(&link) {
        Some(count @ 2..) => *count -= 1,
        _ => {
            counts.remove(&link);
        }
    }
}

/// Inserts a key into a sorted list, usually at the end.
fn insert_sorted(list: &mut DueList, key: (Tick, MessageNumber)) {
    if list.back().is_none_or(|last| *last < key) {
        list.push_back(key);
    } else if let Err(position) = list.binary_search(&key) {
        list.insert(position, key);
    }
}

/// Removes a key from a sorted list if it is there, usually at the front.
fn remove_sorted(list: &mut DueList, key: (Tick, MessageNumber)) {
    if list.front() == Some(&key) {
        list.pop_front();
    } else if let Ok(position) = list.binary_search(&key) {
        list.remove(position);
    }
}
