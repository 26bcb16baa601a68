//! Snapshot files: their format, invalid files, and how they combine with the write-ahead log.

use crate::raft::bytes::position;
use granary::command::{Command, Serial, SumError};
use granary::ids::{Index, NodeSet, Term};
use granary::log::codec::{DecodeKind, Writer};
use granary::log::wal::{
    HEADER, MARK_FRAME_BYTES, Recovery, Strictness, new_file, put_save_behind, recover,
};
use granary::log::wire::SaveMark;
use granary::log::{Entries, HardState, Joint, Members};
use granary::rng::{Purpose, SeededRng};
use granary::snapshot::Snapshot;
use granary::state::Store;
use granary::storage::{MemDisk, Save, Storage};
use std::sync::Arc;

/// A snapshot at index 2, where command 3 of client 7 set k to v.
pub fn snapshot() -> Snapshot {
    let mut store = Store::default();
    store.apply(Index(2), &Command::Set { key: b"k", value: b"v" });
    store.record_applied(Serial { client: 7, number: 3 }, Index(2));
    let members = Members::new(NodeSet::first(3), NodeSet::EMPTY);
    Snapshot::new(position(2, 1), members, store)
}

#[test]
fn a_snapshot_is_read_back_from_its_file() {
    let snapshot = snapshot();
    let bytes = snapshot.bytes();
    assert_eq!(Snapshot::read(&bytes).as_ref(), Ok(&snapshot));
    let point = snapshot.point();
    assert_eq!((point.last, point.length, point.crc), (position(2, 1), 142, 0x50c8_a9f6));
    for cut in 0..bytes.len() {
        let whole_frames = [65, 100].contains(&cut);
        assert_eq!(Snapshot::read(&bytes[..cut]).is_ok(), whole_frames, "cut at {cut}");
    }
}

#[test]
fn a_snapshot_keeps_each_saved_answer() {
    let mut store = Store::default();
    store.apply(Index(1), &Command::Set { key: b"word", value: b"tea" });
    let increments = [(&b"n"[..], -7), (b"word", 1), (b"n", i64::MIN)];
    for (client, (key, by)) in (2..).zip(increments) {
        store.apply_in_session(
            Serial { client, number: 9 },
            Index(client),
            &Command::Increment { key, by },
        );
    }
    let members = Members::new(NodeSet::first(3), NodeSet::EMPTY);
    let read = Snapshot::read(&Snapshot::new(position(4, 1), members, store).bytes()).unwrap();
    let sums = [Ok(-7), Err(SumError::NotAnInteger), Err(SumError::Overflow)];
    assert_eq!([2, 3, 4].map(|client| read.store.saved_sum(client)), sums.map(Some));
}

#[test]
fn a_snapshot_keeps_both_sets_of_a_joint_configuration() {
    let Snapshot { members, store, .. } = snapshot();
    let new_voters = NodeSet::first(5).difference(NodeSet::first(2));
    let bytes = Snapshot::new(position(2, 1), members.joined_with(new_voters), store).bytes();
    let joint = Snapshot::read(&bytes).expect("it is a snapshot").members.joint;
    assert_eq!(joint, Some(Joint { old: NodeSet::first(3), new: new_voters }));
    // The new voters take a count and three numbers.
    assert_eq!(bytes.len(), snapshot().bytes().len() + 4 + 3 * 8);
    for cut in 0..bytes.len() {
        let whole_frames = [93, 128].contains(&cut);
        assert_eq!(Snapshot::read(&bytes[..cut]).is_ok(), whole_frames, "cut at {cut}");
    }
}

#[test]
fn a_snapshot_file_with_misordered_or_foreign_records_is_refused() {
    let bytes = snapshot().bytes();
    let (head, members, set, session) =
        (&bytes[..8], &bytes[8..65], &bytes[65..100], &bytes[100..]);
    let refused = |parts: &[&[u8]]| Snapshot::read(&parts.concat()).map_err(|error| error.kind);
    assert_eq!(refused(&[head, members, set, set]), Err(DecodeKind::OutOfOrder));
    assert_eq!(refused(&[head, members, session, session]), Err(DecodeKind::OutOfOrder));
    assert_eq!(refused(&[head, members, session, set]), Err(DecodeKind::OutOfOrder));
    assert_eq!(refused(&[head, set]), Err(DecodeKind::NotAnEntry));
    assert_eq!(refused(&[head]), Err(DecodeKind::TooShort));
    assert_eq!(refused(&[&HEADER, members]), Err(DecodeKind::NotASnapshot));
    let mut noop = Vec::new();
    Writer::new(&mut noop).frame(|out| out.bytes(&[&[0; 16][..], &[3]].concat()));
    assert_eq!(refused(&[head, members, &noop]), Err(DecodeKind::NotAnEntry));
}

/// A log of three entries, then a snapshot point and one entry more.
fn log_with(last: (u64, u64), next: u64) -> Vec<u8> {
    let salt = 9;
    let mut bytes = new_file(salt);
    let hard = HardState { term: Term(3), vote: None };
    let noop: (Term, &[u8]) = (Term(1), &[3]);
    let entries = Entries::gather(Index(1), [noop; 3]);
    let mark = |bytes: &Vec<u8>| SaveMark { own_offset: bytes.len() as u64, synced: 57, salt };
    let first = mark(&bytes);
    put_save_behind(&mut bytes, first, Some(hard), None, &entries);
    let point =
        Snapshot::new(position(last.0, last.1), Members::default(), Store::default()).point();
    let more = Entries::gather(Index(next), [(Term(3), &[3][..])]);
    let second = mark(&bytes);
    put_save_behind(&mut bytes, second, None, Some(point), &more);
    bytes
}

#[test]
fn entries_after_a_snapshot_survive_only_if_the_log_has_its_last_entry() {
    let read = |bytes: &[u8]| match recover(bytes, Strictness::Strict) {
        Ok(Recovery::Opened(reading)) => Ok((reading.log.base(), reading.log.last())),
        Ok(Recovery::NeverMade) => panic!("it was made"),
        Err(damage) => Err(damage.flaw.reason()),
    };
    assert_eq!(read(&log_with((2, 1), 4)), Ok((position(2, 1), position(4, 3))));
    assert_eq!(read(&log_with((2, 2), 3)), Ok((position(2, 2), position(3, 3))));
    assert_eq!(read(&log_with((9, 2), 10)), Ok((position(9, 2), position(10, 3))));
    let wrong = |last, next| read(&log_with(last, next)).expect_err("it is damaged");
    assert_eq!(wrong((2, 2), 4), "found entry 4, but the log ends at index 2");
    assert_eq!(
        wrong((2, 1), 2),
        "found entry 2, but an earlier snapshot covers the log up to index 2"
    );
    assert_eq!(wrong((0, 1), 4), "a snapshot of index 0 or term 0");
    assert_eq!(wrong((9, 4), 10), "entry 9 has term 4, above the current term 3");
}

#[test]
fn a_log_file_is_rewritten_once_a_snapshot_covers_half_of_it() {
    let mut disk = MemDisk::new(SeededRng::new(1, Purpose::Disk, 1, 0));
    let hard_state = Some(HardState { term: Term(1), vote: None });
    let mut save = |entries, snapshot| {
        let end = disk.write(&Save { hard_state, entries, snapshot }).expect("there is room");
        disk.sync(end).expect("a disk in memory syncs");
        let before = (disk.written(), disk.peek().expect("it can be read"));
        disk.renew();
        assert_eq!(disk.peek().as_ref(), Ok(&before.1), "nothing that it says has changed");
        (before.0, disk.written(), disk.proven())
    };
    let hundred = Entries::gather(Index(1), [(Term(1), &[3][..]); 100]);
    let (before, after, _) = save(hundred, None);
    assert_eq!(before, after, "there is no snapshot");
    let at = |index| {
        let Snapshot { members, store, .. } = snapshot();
        Some(Arc::new(Snapshot::new(position(index, 1), members, store)))
    };
    let (before, after, _) = save(Entries::NONE, at(10));
    assert_eq!(before, after, "most of it is needed");
    let (before, after, proven) = save(Entries::NONE, at(98));
    assert!(after < before / 8, "{after} bytes of {before}");
    assert_eq!(proven, after - MARK_FRAME_BYTES, "no damage looks like a torn write");
}

#[test]
fn a_disk_keeps_the_snapshot_that_its_log_names() {
    let mut disk = MemDisk::new(SeededRng::new(1, Purpose::Disk, 1, 0));
    let hard_state = Some(HardState { term: Term(1), vote: None });
    let first = Arc::new(snapshot());
    let second = Snapshot::new(position(5, 1), first.members, first.store.clone());
    let save = |snapshot: &Arc<Snapshot>| Save {
        hard_state,
        entries: Entries::NONE,
        snapshot: Some(Arc::clone(snapshot)),
    };
    let end = disk.write(&save(&first)).expect("a disk in memory takes it");
    disk.sync(end).expect("and syncs it");
    disk.write(&save(&Arc::new(second))).expect("a disk in memory takes it");
    disk.crash();
    let recovered = disk.recover().expect("what was synced is there");
    assert_eq!((recovered.snapshot, recovered.log.base()), (Some(first), position(2, 1)));
}
