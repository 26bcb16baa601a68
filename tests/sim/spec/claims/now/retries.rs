//! The sentences of Now about a command that a leader has committed, but not applied.

use super::{Judge, Moment};
use granary::command::{Command, Serial};
use granary::log::wire::{decode_command, serial_of};

pub(super) const SENTENCES: &[(&str, Judge)] = &[
    ("sN has committed W, but skips it", |m, n| {
        let s = m.s(n[0]);
        let payload = &s.memory.entry(s.commit).expect("it has the entry").payload;
        let is_read = matches!(decode_command(payload), Ok(Command::Get { .. }));
        m.leads(n[0])
            && m.names_entry(n[0], s.commit)
            && !is_read
            && s.applied == s.commit
            && s.done.get(&serial(m, n).client).is_some_and(|(_, by)| *by < s.commit)
    }),
    ("cN's command N was already applied at #N", |m, n| {
        applied_number(m, n) == Some(serial(m, n).number)
    }),
    ("cN's later command N was already applied at #N", |m, n| {
        applied_number(m, n) > Some(serial(m, n).number)
    }),
];

/// The serial number of the leader's last committed entry.
fn serial(m: &Moment<'_>, n: &[u64]) -> Serial {
    let s = m.s(n[0]);
    serial_of(&s.memory.entry(s.commit).expect("it has the entry").payload).expect("it is numbered")
}

/// The number of the command that the sentence names, if the leader's session for that entry's client agrees.
fn applied_number(m: &Moment<'_>, n: &[u64]) -> Option<u64> {
    let [leader, .., client, number, by] = *n else { return None };
    (client == serial(m, n).client && m.s(leader).done.get(&client) == Some(&(number, by)))
        .then_some(number)
}
