//! Wire format of messages: a fixed example of each kind, and malformed input.

use super::*;
use crate::raft::bytes::snapshot::snapshot;
use granary::ids::RequestId;
use granary::transport::ReadGrant;
use std::num::NonZeroU64;
use std::sync::Arc;

fn envelope(message: Message) -> Envelope {
    Envelope { from: NodeId(1), to: NodeId(2), term: Term(3), message }
}

fn append(prev: LogPosition, entries: Entries) -> Envelope {
    envelope(Message::AppendEntries(AppendEntries { prev, leader_commit: Index(7), entries }))
}

fn reply(outcome: AppendOutcome) -> Envelope {
    envelope(Message::AppendEntriesReply(AppendEntriesReply { prev_index: Index(8), outcome }))
}

#[expect(clippy::too_many_lines, reason = "one row for each kind of message")]
fn golden() -> Vec<(Envelope, &'static str)> {
    let set = encode_command(&Command::Set { key: b"k", value: b"v" });
    let items = [(Term(2), &set[..]), (Term(3), &[3][..])];
    vec![
        (
            envelope(Message::RequestVote(RequestVote { last: position(9, 2) })),
            "29000000 d22f5bd6 01 0100000000000000 0200000000000000 0300000000000000 \
             0900000000000000 0200000000000000",
        ),
        (
            envelope(Message::RequestVoteReply(RequestVoteReply { granted: true })),
            "1a000000 c7f99b85 02 0100000000000000 0200000000000000 0300000000000000 01",
        ),
        (
            append(position(8, 2), Entries::gather(Index(9), items)),
            "69000000 6677c3a9 03 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 0200000000000000 0700000000000000 02000000 \
             1b000000 0900000000000000 0200000000000000 00 01000000 6b 01000000 76 \
             11000000 0a00000000000000 0300000000000000 03",
        ),
        (
            append(position(8, 2), Entries::NONE),
            "35000000 11274370 03 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 0200000000000000 0700000000000000 00000000",
        ),
        (
            reply(AppendOutcome::Accepted { match_index: Index(10) }),
            "2a000000 8171aedd 04 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 01 0a00000000000000",
        ),
        (
            reply(AppendOutcome::Refused { conflict_term: Term(2), conflict_first: Index(5) }),
            "32000000 ac108a5e 04 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 00 0200000000000000 0500000000000000",
        ),
        (
            envelope(Message::ReadIndex { request: RequestId(7) }),
            "21000000 251c4df0 0d 0100000000000000 0200000000000000 0300000000000000 \
             0700000000000000",
        ),
        (
            envelope(Message::ReadIndexReply { request: RequestId(7), grant: None }),
            "29000000 acbb716c 0e 0100000000000000 0200000000000000 0300000000000000 \
             0700000000000000 0000000000000000",
        ),
        (
            envelope(Message::ReadIndexReply {
                request: RequestId(7),
                grant: Some(ReadGrant { index: Index(9), round: NonZeroU64::MIN }),
            }),
            "31000000 62f82997 0e 0100000000000000 0200000000000000 0300000000000000 \
             0700000000000000 0100000000000000 0900000000000000",
        ),
        (
            envelope(Message::TimeoutNow),
            "19000000 80b595af 07 0100000000000000 0200000000000000 0300000000000000",
        ),
        (
            envelope(Message::PreVote(PreVote { last: position(9, 2) })),
            "29000000 7f233413 08 0100000000000000 0200000000000000 0300000000000000 \
             0900000000000000 0200000000000000",
        ),
        (
            envelope(Message::PreVoteReply(PreVoteReply { asked_term: Term(4), granted: true })),
            "22000000 5d3e7545 09 0100000000000000 0200000000000000 0300000000000000 \
             0400000000000000 01",
        ),
        (
            envelope(Message::RoundHeartbeat {
                append: AppendEntries {
                    prev: position(8, 2),
                    leader_commit: Index(7),
                    entries: Entries::NONE,
                },
                round: 3,
            }),
            "3d000000 655efd04 0a 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 0200000000000000 0700000000000000 00000000 0300000000000000",
        ),
        (
            envelope(Message::RoundReply {
                reply: AppendEntriesReply {
                    prev_index: Index(8),
                    outcome: AppendOutcome::Accepted { match_index: Index(10) },
                },
                round: 3,
            }),
            "32000000 7cd68bbc 0b 0100000000000000 0200000000000000 0300000000000000 \
             0800000000000000 01 0a00000000000000 0300000000000000",
        ),
        (
            envelope(Message::RequestVoteInTransfer(RequestVote { last: position(9, 2) })),
            "29000000 796d8805 0c 0100000000000000 0200000000000000 0300000000000000 \
             0900000000000000 0200000000000000",
        ),
        (envelope(Message::InstallSnapshot(Arc::new(snapshot()))), INSTALL_SNAPSHOT),
        (
            envelope(Message::InstallSnapshotReply { match_index: Index(2) }),
            "21000000 8d225f8f 06 0100000000000000 0200000000000000 0300000000000000 \
             0200000000000000",
        ),
    ]
}

/// The snapshot's last position and total length, this chunk's offset and length, and then the file's bytes.
const INSTALL_SNAPSHOT: &str = "cb000000 62ddd41a 05 0100000000000000 0200000000000000 \
     0300000000000000 0200000000000000 0100000000000000 8e00000000000000 0000000000000000 8e000000 \
     4752534e 01000000 31000000 d24a81e7 0200000000000000 0100000000000000 05 03000000 \
     0100000000000000 0200000000000000 0300000000000000 00000000 \
     1b000000 2f0d95ce 0200000000000000 0000000000000000 00 01000000 6b 01000000 76 \
     22000000 b20f4fd5 0200000000000000 0000000000000000 13 0700000000000000 0300000000000000 00";

#[test]
fn every_kind_of_message_encodes_to_its_fixed_bytes_and_back() {
    for (envelope, bytes) in golden() {
        assert_eq!(encode(&envelope), hex(bytes), "{:?}", envelope.message);
        assert_eq!(decode(&hex(bytes)), Ok(envelope));
    }
}

#[test]
fn a_message_cut_anywhere_is_too_short() {
    for (envelope, _) in golden() {
        let bytes = encode(&envelope);
        for cut in 0..bytes.len() {
            let refused = decode(&bytes[..cut]).unwrap_err();
            assert_eq!(refused.kind, DecodeKind::TooShort, "cut at {cut}");
        }
        // The same with a valid frame around the shortened payload.
        for cut in 25..bytes.len() - 8 {
            let refused = decode(&framed(&bytes[8..8 + cut])).unwrap_err();
            assert_eq!(refused.kind, DecodeKind::TooShort, "payload cut at {cut}");
        }
    }
}

#[test]
fn a_flipped_bit_is_always_detected() {
    for (envelope, _) in golden() {
        let mut bytes = encode(&envelope);
        for bit in 0..bytes.len() * 8 {
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert!(decode(&bytes).is_err(), "bit {bit} of {envelope:?}");
            bytes[bit / 8] ^= 1 << (bit % 8);
        }
    }
}

#[test]
fn a_malformed_message_is_refused_with_the_offset_of_the_error() {
    let head = hex("03 0100000000000000 0200000000000000 0300000000000000");
    let head_of = |kind: u8| [&[kind][..], &head[1..]].concat();
    let lengthy = |length: u32| [&length.to_le_bytes()[..], &[0; 44]].concat();
    let entries = |prev: u64, count: u32, rest: &[u8]| {
        let fields = [prev, 2, 7].map(u64::to_le_bytes).concat();
        framed(&[&head[..], &fields, &count.to_le_bytes(), rest].concat())
    };
    let noop = |index: u64| {
        let payload = encode_record(&entry(index, 3, &[3]));
        [&17_u32.to_le_bytes()[..], &payload].concat()
    };
    let control = encode_record(&hard_state(1, None));
    let control = [&26_u32.to_le_bytes()[..], &control].concat();
    let out = |length| error(DecodeKind::LengthOutOfBounds(length), 0);
    let many = (16 << 20) + 1;
    let mut table = vec![
        (lengthy(many), out(many)),
        (lengthy(1 << 31), out(1 << 31)),
        (lengthy(u32::MAX), out(u32::MAX)),
        (lengthy(16 << 20), error(DecodeKind::TooShort, 8)),
        (lengthy(41), error(DecodeKind::TooShort, 8)),
        (lengthy(39), error(DecodeKind::TrailingBytes, 47)),
        (lengthy(40), error(DecodeKind::BadChecksum, 4)),
        (framed(&head_of(0)), error(DecodeKind::UnknownKind(0), 8)),
        (framed(&head_of(15)), error(DecodeKind::UnknownKind(15), 8)),
        (framed(&head_of(255)), error(DecodeKind::UnknownKind(255), 8)),
        (framed(&[head_of(2), vec![2]].concat()), error(DecodeKind::NotYesOrNo(2), 33)),
        (framed(&[head_of(2), vec![1, 0]].concat()), error(DecodeKind::TrailingBytes, 34)),
        (entries(8, u32::MAX, &[9; 10]), error(DecodeKind::TooShort, 65)),
        (entries(8, u32::MAX, &noop(9)), error(DecodeKind::TooShort, 82)),
        (entries(8, 0, &[0]), error(DecodeKind::TrailingBytes, 61)),
        (entries(8, 1, &control), error(DecodeKind::NotAnEntry, 81)),
        (entries(8, 1, &noop(10)), error(DecodeKind::IndexOutOfTurn(10), 65)),
        (entries(u64::MAX, 1, &noop(u64::MAX)), error(DecodeKind::IndexOutOfTurn(u64::MAX), 65)),
        (
            entries(u64::MAX - 1, 1, &noop(u64::MAX)),
            error(DecodeKind::IndexOutOfTurn(u64::MAX), 65),
        ),
    ];
    for length in 0..25 {
        table.push((lengthy(length), out(length)));
    }
    for (bytes, expected) in table {
        assert_eq!(decode(&bytes), Err(expected), "{bytes:?}");
    }
}

#[test]
fn a_decode_error_says_what_and_where() {
    let refused = decode(&[1, 0, 0, 0, 0, 0, 0, 0]).unwrap_err();
    assert_eq!(refused.to_string(), "a length of 1 is out of bounds at byte 0");
}
