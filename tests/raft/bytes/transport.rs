//! The simulated transport: messages in flight, their order of sending and arrival, and holds.

use crate::support::choices::{Choices, random};
use granary::ids::{NodeId, Term, Tick};
use granary::transport::{
    Envelope, InFlight, MemTransport, Message, MessageKind, MessageNumber, RequestVoteReply,
};
use std::collections::BTreeMap;

fn flight(number: u64, to: u64, due: u64) -> InFlight {
    InFlight {
        number: MessageNumber(number),
        envelope: Envelope {
            from: NodeId(1),
            to: NodeId(to),
            term: Term(number),
            message: Message::RequestVoteReply(RequestVoteReply { granted: true }),
        },
        sent: Tick(0),
        due: Tick(due),
        held: false,
        waiting: false,
    }
}

#[test]
#[should_panic(expected = "order of sending")]
fn reusing_a_message_number_panics() {
    let mut mail = MemTransport::default();
    mail.launch(flight(7, 2, 3));
    mail.launch(flight(7, 2, 9));
}

#[test]
fn message_kinds_are_listed_in_enum_order_with_their_names() {
    for (place, (kind, word)) in MessageKind::ALL.into_iter().enumerate() {
        assert_eq!((kind as usize, kind.word()), (place, word));
    }
    assert_eq!(MessageNumber(17).to_string(), "m17");
}

#[test]
fn the_transport_behaves_like_a_map_by_message_number() {
    random!(1200, 500, |input| {
        let mut choices = Choices::of(input);
        let (mut mail, mut plain) = (MemTransport::default(), BTreeMap::new());
        let (mut sent, is_in_turn) = (0, choices.below(2) == 0);
        // Bounded: each round uses up choices.
        while !choices.is_empty() {
            let act = choices.below(5);
            let (which, mut due) = (choices.within(0, 199), choices.within(0, 49));
            // Half of the runs send messages that are due in order, until one is rescheduled.
            if is_in_turn && act <= 1 {
                due = sent;
            }
            match act {
                0 | 1 => {
                    sent += 1 + which % 2;
                    mail.launch(flight(sent, which % 5, due));
                    plain.insert(sent, flight(sent, which % 5, due));
                }
                2 if is_in_turn => {
                    let first = plain.values().filter(|flight| flight.is_deliverable());
                    let first = first.min_by_key(|f| (f.due, f.number)).cloned();
                    let first = first.filter(|flight| flight.due.0 <= which);
                    let due = mail.next_due().filter(|(due, _)| due.0 <= which);
                    assert_eq!(due.and_then(|(_, number)| mail.take(number)), first);
                    if let Some(first) = first {
                        plain.remove(&first.number.0);
                    }
                }
                2 => assert_eq!(mail.take(MessageNumber(which)), plain.remove(&which)),
                3 => {
                    mail.set_due(MessageNumber(which), Tick(due));
                    plain.entry(which).and_modify(|flight| flight.due = Tick(due));
                }
                _ => {
                    mail.set_obstacles(|f| f.envelope.to.0 == due % 5, |f| f.number.0 % 7 == due);
                    for flight in plain.values_mut() {
                        flight.held = flight.envelope.to.0 == due % 5;
                        flight.waiting = flight.number.0 % 7 == due;
                    }
                }
            }
            assert_eq!(mail.len(), plain.len());
            assert!(mail.iter().eq(plain.values()));
            let (mut free, held): (Vec<_>, Vec<_>) =
                plain.values().partition(|flight| flight.is_deliverable());
            free.sort_by_key(|flight| (flight.due, flight.number));
            assert_eq!(mail.next_due(), free.first().map(|first| (first.due, first.number)));
            assert_eq!(mail.arrival_count(), free.len());
            assert!(mail.arrivals_from(1).eq(free.into_iter().skip(1)));
            assert!(mail.held_up().eq(held));
            let mut later = plain.range(which + 1..).map(|(_, flight)| flight);
            let first_free = later.find(|flight| flight.is_deliverable());
            assert_eq!(mail.first_deliverable_after(MessageNumber(which)), first_free);
        }
    });
}

#[test]
fn the_count_on_a_link_follows_while_it_fills_and_drains_twice() {
    let mut mail = MemTransport::default();
    let check = |mail: &mut MemTransport| {
        for to in (1..=4).map(NodeId) {
            let count = mail.iter().filter(|flight| flight.envelope.to == to).count();
            assert_eq!(mail.count_on_link(NodeId(1), to), count);
            assert_eq!(mail.clone().count_on_link(NodeId(1), to), count);
        }
        assert_eq!(mail.count_on_link(NodeId(2), NodeId(1)), 0);
    };
    for numbers in [1..=200, 201..=400] {
        for number in numbers.clone() {
            mail.launch(flight(number, 1 + number % 3, 0));
            check(&mut mail);
        }
        for number in numbers {
            mail.take(MessageNumber(number));
            check(&mut mail);
        }
    }
}
