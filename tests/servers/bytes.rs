//! What comes from outside as bytes: requests of clients, the first words of a peer, records. Any of them is read, or
//! refused; none stops a server, and no length is believed.

use crate::choices::{Choices, mend_checksums, random};
use crate::servers::inside::serve::handshake::listen;
use crate::servers::inside::serve::redis::{read_request, understand};
use granary::follow::record::{HEADER, put_frame, put_item};
use granary::follow::{Arrival, ClusterFile, Follower, Item, Start, read_frame};
use granary::ids::{Index, NodeId, Term};
use granary::log::HardState;

const EXECUTIONS: usize = 10_000;

#[test]
fn any_request_is_understood_refused_or_ends_the_connection() {
    let good: [&[u8]; 4] = [
        b"*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$1\r\n5\r\n*2\r\n$3\r\nGET\r\n$1\r\nx\r\n",
        b"*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n*2\r\n$7\r\nCLUSTER\r\n$5\r\nSLOTS\r\n",
        b"*0\r\n*1\r\n$0\r\n\r\n*1\r\n$7\r\nCOMMAND\r\n",
        b"*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$536870912\r\n5\r\n",
    ];
    random!(200, EXECUTIONS, |input| {
        let choices = &mut Choices::of(input);
        let mut bytes = good[choices.below(good.len())].to_vec();
        choices.change(&mut bytes);
        let mut from = &bytes[..];
        while let Ok(words) = read_request(&mut from) {
            if let Ok(words) = words {
                understand(&words);
            }
        }
    });
}

#[test]
fn no_handshake_is_signed_without_the_word() {
    let json =
        br#"{"from":2,"to":1,"cluster":7,"credentials":{"folder":1,"life":1,"lineage":[1]}}"#;
    let mut good = b"\0GRAN\x02\0\0".to_vec();
    // The rest of the opening, and room for the listener's nonce.
    good.resize(53 + 8, 0);
    good.extend(u32::try_from(json.len()).expect("it is short").to_le_bytes());
    good.extend([0; 8].iter().chain(json));
    assert_eq!(
        listen(&mut std::io::Cursor::new(good.clone()), 5).expect("it is whole").hello.from,
        2
    );
    random!(60, EXECUTIONS, |input| {
        let mut bytes = good.clone();
        Choices::of(input).change(&mut bytes);
        assert!(!listen(&mut std::io::Cursor::new(bytes), 5).is_ok_and(|caller| caller.is_signed));
    });
}

fn item(choices: &mut Choices<'_>) -> Item {
    let node = |choices: &mut Choices<'_>| NodeId(choices.within(0, 4));
    match choices.below(12) {
        0 => Item::Start(Box::new(Start {
            cluster: String::new(),
            server: node(choices),
            life: choices.number(),
            at_ms: choices.number(),
            version: String::new(),
            hard_state: HardState { term: Term(choices.number()), vote: None },
            last: Index(choices.number()),
            found_bytes: choices.number(),
            kept_bytes: choices.number(),
        })),
        1 | 2 => Item::Ticks(choices.number()),
        3 | 4 => Item::Message(Arrival {
            from: node(choices),
            life: choices.within(0, 2),
            number: choices.within(0, 3),
            crc: 0,
        }),
        5 => Item::Request(choices.bytes(20)),
        6 | 7 => Item::Synced,
        8 => Item::Stop,
        9 => Item::Up { to: node(choices), life: choices.within(0, 2) },
        10 => Item::Down { to: node(choices) },
        _ => Item::Read(choices.bytes(4)),
    }
}

#[test]
fn any_record_is_a_run_or_ends_in_a_sentence() {
    let mut cluster = ClusterFile::default();
    cluster.setup.nodes = 3;
    random!(300, EXECUTIONS / 4, |input| {
        let choices = &mut Choices::of(input);
        let mut follower = Follower::new(&cluster, 0, &[]);
        for server in 1..=3 {
            let mut bytes = HEADER.to_vec();
            for _ in 0..choices.below(8) {
                let mut items = Vec::new();
                (0..choices.below(5)).for_each(|_| put_item(&mut items, &item(choices)));
                put_frame(&mut bytes, choices.within(0, 200), 0, &items);
            }
            if choices.below(4) == 0 {
                choices.change(&mut bytes);
                mend_checksums(&mut bytes, HEADER.len());
            }
            let (mut at, mut now) = (HEADER.len(), 0_u64);
            while let Some(Ok((frame, end))) = read_frame(&bytes, at) {
                now = now.saturating_add(frame.since_ms);
                frame.items.into_iter().for_each(|item| follower.hear(NodeId(server), now, item));
                at = end;
            }
        }
        while let Ok(true) = follower.next(u64::MAX) {}
    },);
}
