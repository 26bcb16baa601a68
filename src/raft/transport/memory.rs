//! A carrier in memory: every message in flight can be seen, named and steered.
//!
//! It holds messages in the order of sending and knows when each is due. Whether one is lost, delayed or held is
//! decided above, in `crate::cluster`.

use super::message::Envelope;
use crate::hash::{KeptHash, hash_of};
use crate::ids::Tick;
use crate::room::with_room;
use serde::Serialize;
use std::collections::VecDeque;
use std::fmt;

/// The number of an attempt to send, from 1; lost ones and copies have one too. Written `m17`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct MessageNumber(pub u64);

impl fmt::Display for MessageNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}", self.0)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlight {
    /// Which attempt to send it is.
    pub number: MessageNumber,
    pub envelope: Envelope,
    pub sent: Tick,
    /// When it arrives, unless it is held up.
    pub due: Tick,
    /// A person holds what is on its link.
    pub held: bool,
    /// Its receiver stands still.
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
    /// By number.
    slots: Vec<Slot>,
    /// The place of the first slot that is not empty, or the end.
    first: usize,
    /// What arrives by itself, by due tick and then order of sending. None: every message does, in the order of
    /// sending.
    due: Option<VecDeque<(Tick, MessageNumber)>>,
    count: usize,
    /// While there is no such list, no message is due later than this.
    latest: Tick,
}

/// Where a message lies, or lay until it left.
#[derive(Clone, Debug)]
struct Slot {
    number: MessageNumber,
    flight: Option<InFlight>,
    /// Of what the message says.
    hash: KeptHash,
}

/// Where a message in flight lies, until the next one is removed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place(usize);

/// A copy is made to go on: it has room for so many answers.
const ROOM: usize = 4;

impl Clone for MemTransport {
    fn clone(&self) -> Self {
        let mut slots = Vec::with_capacity(self.used().len() + ROOM);
        slots.extend_from_slice(self.used());
        Self { slots, first: 0, due: self.due.clone(), count: self.count, latest: self.latest }
    }
}

/// The list is tidied once most slots are empty, and more than this many.
const EMPTY_SLACK: usize = 48;

impl MemTransport {
    /// How many messages are in flight.
    pub fn len(&self) -> usize {
        self.count
    }

    /// Whether nothing is in flight.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Takes a message; its number must be above all before.
    #[inline(always)]
    pub fn launch(&mut self, flight: InFlight) {
        let number = flight.number;
        self.admit(number, flight.is_deliverable().then_some(flight.due));
        self.slots.push(Slot { number, flight: Some(flight), hash: KeptHash::default() });
    }

    /// The same for one that nothing holds up.
    #[inline(always)]
    pub(crate) fn launch_free(
        &mut self,
        number: MessageNumber,
        envelope: Envelope,
        sent: Tick,
        due: Tick,
    ) {
        self.admit(number, Some(due));
        let slots = with_room(&mut self.slots);
        let flight = InFlight { number, envelope, sent, due, held: false, waiting: false };
        slots.push(Slot { number, flight: Some(flight), hash: KeptHash::default() });
    }

    /// Counts a new message, and notes when it arrives, if it does by itself.
    #[inline(always)]
    fn admit(&mut self, number: MessageNumber, arrives: Option<Tick>) {
        let is_later = self.slots.last().is_none_or(|last| last.number < number);
        assert!(is_later, "messages are numbered in the order of sending");
        match arrives {
            Some(due) if self.due.is_none() && self.latest <= due => self.latest = due,
            _ => self.list(number, arrives),
        }
        self.count += 1;
    }

    pub fn get(&self, number: MessageNumber) -> Option<&InFlight> {
        Some(self.at(self.place(number)?))
    }

    /// Takes a message out of flight.
    pub fn take(&mut self, number: MessageNumber) -> Option<InFlight> {
        let place = self.place(number)?;
        let taken = self.at(place).clone();
        self.remove(place);
        Some(taken)
    }

    /// Where the message lies that arrives next by itself, if it does by now.
    #[inline(always)]
    pub(crate) fn place_of_next(&self, now: Tick) -> Option<Place> {
        let (_, number) = self.next_due().filter(|(due, _)| *due <= now)?;
        if self.due.is_none() { Some(Place(self.first)) } else { self.place(number) }
    }

    /// Where a message lies. Numbers without a gap are the rule, and then it is where it counts to be.
    #[inline(never)]
    pub(crate) fn place(&self, number: MessageNumber) -> Option<Place> {
        let used = self.used();
        let guess = usize::try_from(number.0.checked_sub(used.first()?.number.0)?).ok()?;
        let is_right = used.get(guess).is_some_and(|slot| slot.number == number);
        let found = if is_right {
            guess
        } else {
            used.binary_search_by_key(&number, |slot| slot.number).ok()?
        };
        used[found].flight.is_some().then_some(Place(self.first + found))
    }

    #[inline(always)]
    pub(crate) fn at(&self, place: Place) -> &InFlight {
        self.slots[place.0].flight.as_ref().expect("a place holds until a message is removed")
    }

    /// Takes a message out of flight that is not needed any more.
    #[inline(always)]
    pub(crate) fn remove(&mut self, place: Place) {
        let slot = &mut self.slots[place.0];
        if let (Some(list), Some(flight)) = (&mut self.due, &slot.flight) {
            withdraw(list, (flight.due, flight.number));
        }
        slot.flight = None;
        self.count -= 1;
        // Mostly it was the first, and the next one is there.
        let next = self.slots.get(place.0 + 1).is_some_and(|next| next.flight.is_some());
        if next && place.0 == self.first && self.first < EMPTY_SLACK {
            self.first += 1;
        } else {
            self.tidy();
        }
    }

    /// Finds the first message, and drops the empty slots if they are many.
    #[inline(never)]
    fn tidy(&mut self) {
        if self.slots.len() - self.count > self.count.max(EMPTY_SLACK) {
            self.slots.retain(|slot| slot.flight.is_some());
            self.first = 0;
        }
        self.first += self.used().iter().take_while(|slot| slot.flight.is_none()).count();
    }

    /// The slots from the first message on.
    fn used(&self) -> &[Slot] {
        &self.slots[self.first..]
    }

    /// The messages in flight, in the order of sending.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &InFlight> {
        self.used().iter().filter_map(|slot| slot.flight.as_ref())
    }

    /// The same, each with the hash of its term and of what it says.
    pub fn iter_hashed(&self) -> impl Iterator<Item = (&InFlight, u64)> {
        self.used().iter().filter_map(|slot| {
            let flight = slot.flight.as_ref()?;
            let Envelope { from: _, to: _, term, message } = &flight.envelope;
            Some((flight, slot.hash.get(|| hash_of((term, message)))))
        })
    }

    /// How many messages arrive by themselves.
    pub fn arrival_count(&self) -> usize {
        self.due.as_ref().map_or(self.count, VecDeque::len)
    }

    /// The messages that arrive by themselves, in the order of arrival, from a place of that order on.
    pub fn arrivals_from(&self, place: usize) -> impl Iterator<Item = &InFlight> {
        let as_sent = self.due.is_none().then(|| self.iter().skip(place));
        let listed = self.due.iter().flat_map(move |due| due.iter().skip(place));
        let listed = listed.filter_map(|(_, number)| self.get(*number));
        as_sent.into_iter().flatten().chain(listed)
    }

    /// The messages that something holds up, in the order of sending.
    pub fn held_up(&self) -> impl Iterator<Item = &InFlight> {
        let held_up = self.iter().filter(|flight| !flight.is_deliverable());
        held_up.take(self.count - self.arrival_count())
    }

    /// The first message, in the order of sending and after a number, that nothing holds up.
    pub fn first_deliverable_after(&self, number: MessageNumber) -> Option<&InFlight> {
        let from = self.slots.partition_point(|slot| slot.number <= number);
        let later = self.slots.iter().skip(from).filter_map(|slot| slot.flight.as_ref());
        later.into_iter().find(|flight| flight.is_deliverable())
    }

    /// The message that arrives next by itself, and when.
    #[inline(always)]
    pub fn next_due(&self) -> Option<(Tick, MessageNumber)> {
        match &self.due {
            None => {
                self.slots.get(self.first)?.flight.as_ref().map(|first| (first.due, first.number))
            }
            Some(due) => due.front().copied(),
        }
    }

    /// Moves a message's due tick; it keeps its place in the order of sending.
    pub fn set_due(&mut self, number: MessageNumber, due: Tick) {
        let Some(flight) = self.place(number).and_then(|place| self.slots[place.0].flight.as_mut())
        else {
            return;
        };
        let before = std::mem::replace(&mut flight.due, due);
        match &mut self.due {
            None => self.list_anew(),
            Some(list) if flight.is_deliverable() => {
                withdraw(list, (before, number));
                put(list, (due, number));
            }
            Some(_) => {}
        }
    }

    /// Sets for every message whether it is held and whether its receiver stands still.
    pub fn set_obstacles(
        &mut self,
        held: impl Fn(&InFlight) -> bool,
        waiting: impl Fn(&InFlight) -> bool,
    ) {
        let mut has_changed = false;
        for flight in self.slots.iter_mut().filter_map(|slot| slot.flight.as_mut()) {
            let was_deliverable = flight.is_deliverable();
            (flight.held, flight.waiting) = (held(flight), waiting(flight));
            has_changed |= flight.is_deliverable() != was_deliverable;
        }
        if has_changed {
            self.list_anew();
        }
    }

    /// Keeps the order of arrival as a list from now on, with that of a new message in it, if it arrives by itself. One
    /// that is alone in flight needs no list.
    #[inline(never)]
    fn list(&mut self, number: MessageNumber, arrives: Option<Tick>) {
        if let (Some(due), true) = (arrives, self.is_empty()) {
            (self.due, self.latest) = (None, due);
            return;
        }
        let mut due = self.due.take().unwrap_or_else(|| self.arrivals().collect());
        if let Some(tick) = arrives {
            put(&mut due, (tick, number));
        }
        self.due = Some(due);
    }

    fn list_anew(&mut self) {
        let mut due: Vec<_> = self.arrivals().collect();
        let is_as_sent = due.len() == self.count && due.is_sorted();
        due.sort_unstable();
        self.latest = due.last().map_or(Tick(0), |(last, _)| *last);
        self.due = (!is_as_sent).then(|| due.into());
    }

    /// Due tick and number of what arrives by itself, in the order of sending.
    fn arrivals(&self) -> impl Iterator<Item = (Tick, MessageNumber)> {
        let arrives = self.iter().filter(|flight| flight.is_deliverable());
        arrives.map(|flight| (flight.due, flight.number))
    }
}

/// Puts a key in its place of a sorted list: mostly at the end.
fn put(list: &mut VecDeque<(Tick, MessageNumber)>, key: (Tick, MessageNumber)) {
    if list.back().is_none_or(|last| *last < key) {
        list.push_back(key);
    } else if let Err(place) = list.binary_search(&key) {
        list.insert(place, key);
    }
}

/// Takes a key out of a sorted list, if it is there: mostly at the front.
#[inline(never)]
fn withdraw(list: &mut VecDeque<(Tick, MessageNumber)>, key: (Tick, MessageNumber)) {
    if list.front() == Some(&key) {
        list.pop_front();
    } else if let Ok(place) = list.binary_search(&key) {
        list.remove(place);
    }
}
