//! Fuzz targets for a server process's files: records, snapshots, the `cluster` file and the rest of its folder. Any
//! bytes are either read or refused with a message.

use crate::support::choices::{Choices, fix_checksums, random};
use crate::support::loops::LoopGuard;
use crate::support::servers::cluster::Cluster;
use granary::follow::record::{HEADER, put_frame, put_item};
use granary::follow::{Arrival, ClusterFile, Item, Replayer, Start, read_frame};
use granary::ids::{Index, NodeId, NodeSet, Term};
use granary::log::codec::Writer;
use granary::log::wire::encode_members;
use granary::log::{HardState, Members};
use granary::serve::{Options, Recording, ServerProcess};
use granary::session::NoObserver;
use granary::snapshot::{self, Snapshot};
use std::fs;

const EXECUTIONS: usize = 10_000;

#[test]
fn any_cluster_file_is_refused_or_survives_printing() {
    let good = "word 5f0c9a3e12d4b687\ntick 100 # ms\r\ns1 127.0.0.1:7001\ns2 [::1]:7002\n\ncluster 2\nseed 1\n";
    assert!(ClusterFile::read(good).is_ok());
    random!(20, EXECUTIONS, |input| {
        let mut bytes = good.as_bytes().to_vec();
        Choices::of(input).mutate(&mut bytes);
        if let Ok(file) = ClusterFile::read(&String::from_utf8_lossy(&bytes)) {
            assert_eq!(ClusterFile::read(&file.to_string()), Ok(file));
        }
    });
}

/// A snapshot with one key, and the address of s2.
pub fn snapshot_file() -> Vec<u8> {
    let mut members = encode_members(Members::new(NodeSet::first(2), NodeSet::EMPTY));
    *members.last_mut().expect("it ends with the count of learners") = 0x80;
    let mut bytes = snapshot::HEADER.to_vec();
    let mut frame = |numbers: [u64; 2], rest: &[&[u8]]| {
        Writer::new(&mut bytes).frame(|out| {
            out.bytes(&numbers.map(u64::to_le_bytes).concat());
            out.bytes(&rest.concat());
        });
    };
    frame([9, 2], &[&members, b"\x01\0\0\0", b"\x02\0\0\0\0\0\0\0", b"\x03\0\0\0a:1"]);
    frame([7, 0], &[b"\0\x01\0\0\0x\x01\0\0\x005"]);
    bytes
}

#[test]
fn any_snapshot_is_refused_or_encodes_back_to_the_same_bytes() {
    let good = snapshot_file();
    assert_eq!(Snapshot::read(&good).expect("it is one").bytes(), good);
    random!(20, EXECUTIONS, |input| {
        let mut bytes = good.clone();
        Choices::of(input).mutate(&mut bytes);
        fix_checksums(&mut bytes, snapshot::HEADER.len());
        match Snapshot::read(&bytes) {
            Ok(snapshot) => assert_eq!(snapshot.bytes(), bytes),
            Err(error) => assert!(error.at <= bytes.len() as u64, "{error}"),
        }
    });
}

/// The server is a founder and never runs, so no mutation can make it listen on or connect to another address.
#[test]
fn a_mutated_server_folder_opens_or_is_refused_without_a_panic() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 2K");
    cluster.fill(6, 1);
    cluster.stop();
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.start_server(1);
    cluster.fill(3, 1);
    cluster.stop();
    let entries = fs::read_dir(cluster.folder(1)).expect("it can be listed");
    let paths = entries.map(|entry| entry.expect("it has a name").path());
    let mut good: Vec<_> = paths.map(|it| (it.clone(), fs::read(it).expect("it reads"))).collect();
    good.sort();
    let options = Options::new(cluster.data_dir(), NodeId(1));
    random!(12, EXECUTIONS / 100, |input| {
        let choices = &mut Choices::of(input);
        fs::remove_dir_all(cluster.folder(1)).expect("it can be deleted");
        fs::create_dir(cluster.folder(1)).expect("it can be made");
        let changed = choices.below(good.len());
        for (place, (path, mut bytes)) in good.iter().cloned().enumerate() {
            if place == changed {
                choices.mutate(&mut bytes);
                if !path.ends_with("server") {
                    fix_checksums(&mut bytes, if path.ends_with("progress") { 0 } else { 8 });
                }
            }
            fs::write(path, bytes).expect("it can be written");
        }
        drop(
            Recording::open(&cluster.data_dir(), |rules| rules)
                .map(|it| it.check(100_000, &mut NoObserver)),
        );
        drop(ServerProcess::start(&options, |_| {}));
    });
}

fn statement(choices: &mut Choices<'_>) -> String {
    let verbs = "behaviour flow run base snapshot transfer learner promote remove unsent end";
    let mut text = choices.one_of(&verbs.split(' ').collect::<Vec<_>>()).to_owned();
    for _ in 0..=choices.below(2) {
        let number = if choices.boolean() { choices.within(0, 5) } else { choices.number() };
        text = format!("{text} {number}");
    }
    text
}

fn item(choices: &mut Choices<'_>) -> Item {
    let node = |choices: &mut Choices<'_>| NodeId(choices.within(0, 4));
    match choices.below(15) {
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
        11 => Item::Read(choices.bytes(4)),
        _ => Item::Statement(statement(choices)),
    }
}

#[test]
fn any_record_replays_or_is_refused_without_a_panic() {
    let mut cluster = ClusterFile::default();
    cluster.setup.nodes = 3;
    random!(300, EXECUTIONS / 4, |input| {
        let choices = &mut Choices::of(input);
        let mut replayer = Replayer::new(&cluster, 0, &[]);
        for server in 1..=3 {
            let mut bytes = HEADER.to_vec();
            for _ in 0..choices.below(8) {
                let mut items = Vec::new();
                (0..choices.below(5)).for_each(|_| put_item(&mut items, &item(choices)));
                put_frame(&mut bytes, choices.within(0, 200), 0, &items);
            }
            if choices.below(4) == 0 {
                choices.mutate(&mut bytes);
                fix_checksums(&mut bytes, HEADER.len());
            }
            let (mut at, mut now) = (HEADER.len(), 0_u64);
            let mut guard = LoopGuard::for_steps("the end of the record");
            while let Some(Ok((frame, end))) = read_frame(&bytes, at) {
                guard.count();
                now = now.saturating_add(frame.since_ms);
                frame.items.into_iter().for_each(|item| replayer.hear(NodeId(server), now, item));
                at = end;
            }
        }
        let mut guard = LoopGuard::for_steps("the end of the replay");
        while let Ok(true) = replayer.next(u64::MAX) {
            guard.count();
        }
    },);
}
