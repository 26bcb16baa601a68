//! Servers with default options on small disks: they keep running, refuse a store that is too large, and recover.
#![cfg(target_os = "linux")]

use super::workload::SetOnDrop;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis::{Answer, Connection};
use crate::support::servers::small_disk::SmallDisk;
use crate::support::wait::{Deadline, wait_for, wait_until};
use granary::rng::{Purpose, SeededRng};
use std::fs;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::thread;

const MIB: usize = 1 << 20;
const KEEP_THE_LOG: &str = "Never delete the log";

fn key(number: usize) -> String {
    format!("Key {number}")
}

/// A value that differs from those of other versions.
fn value(version: usize, bytes: usize) -> String {
    format!("{version:08}").repeat(bytes / 8)
}

/// Sends commands to the leader as one pipeline.
fn pipeline<const N: usize>(cluster: &Cluster, commands: &[[String; N]]) -> Vec<Answer> {
    let mut connection = Connection::open(&cluster.endpoint(cluster.leader())).expect("it listens");
    connection.send(commands).expect("it is sent");
    commands.iter().map(|_| connection.read().expect("it answers")).collect()
}

/// Writes these keys, and returns the first `OOM` error. Repeats the writes if the leader changes.
fn set_all(cluster: &Cluster, keys: &Range<usize>, bytes: usize) -> Option<Answer> {
    let set = |number| ["SET".to_owned(), key(number), value(number, bytes)];
    let sets: Vec<_> = keys.clone().map(set).collect();
    wait_for("definite answers", || {
        let refusal = pipeline(cluster, &sets).into_iter().find(|it| *it != Answer::simple("OK"));
        assert!(!refusal.as_ref().is_some_and(|answer| answer.is_error("UNKNOWN timed out")));
        refusal.as_ref().is_none_or(|answer| answer.is_error("OOM")).then_some(refusal)
    })
}

#[track_caller]
fn assert_error_says(answer: &Answer, beginning: &str, words: &str) {
    let has_words = matches!(answer, Answer::Error(text) if text.contains(words));
    assert!(answer.is_error(beginning) && has_words, "{answer:?}");
}

/// Also asserts that no write has timed out, which [`Cluster::set`] would hide by trying again.
#[track_caller]
fn assert_all_run(cluster: &mut Cluster) {
    for server in cluster.running() {
        assert!(!cluster.has_ended(server), "s{server} has ended");
        assert!(!cluster.output(server).contains("cannot commit writes"));
    }
}

#[test]
fn one_key_is_overwritten_with_twice_as_much_as_the_disks_hold() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    for version in 0..340 {
        cluster.set("Only key", &value(version, 100_000));
        assert_all_run(&mut cluster);
    }
    cluster.wait_until_all_agree();
}

#[test]
fn a_follower_catches_up_with_a_store_of_the_largest_values_that_takes_two_fifths_of_each_disk() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    cluster.wait_until_all_have_met();
    (0..11).for_each(|version| cluster.set(&key(0), &value(version, MIB)));
    let follower = cluster.follower();
    cluster.kill(follower);
    for version in 0..28 {
        if version == 14 {
            cluster.start_server(follower);
        }
        cluster.set(&key(version % 7), &value(version, MIB));
        assert_all_run(&mut cluster);
    }
    cluster.wait_until_all_agree();
    assert_error_says(&cluster.ask(&["SET", &key(7), &value(0, MIB)]), "OOM", KEEP_THE_LOG);
    assert!(cluster.ask(&["GET", &key(6)]) == Answer::Bulk(value(27, MIB)));
}

#[test]
fn a_store_that_outgrows_the_disks_is_read_and_deleted_and_then_takes_writes_again() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    let mut batches = (0..17_000).step_by(100).map(|first| first..first + 100);
    let (end, refusal) = batches
        .find_map(|keys| Some((keys.end, set_all(&cluster, &keys, 1000)?)))
        .expect("the disks are small");
    assert_error_says(&refusal, "OOM", KEEP_THE_LOG);
    assert!(end * 1000 > 16 * MIB * 2 / 5, "only {end} keys fit");
    assert_eq!(cluster.ask(&["GET", &key(7)]), Answer::Bulk(value(7, 1000)));
    assert_eq!(set_all(&cluster, &(0..100), 1000), None, "a key can be overwritten");

    for first in (0..end).step_by(100) {
        let deletes: Vec<_> = (first..first + 100).map(|it| ["DEL".to_owned(), key(it)]).collect();
        wait_until("the keys to be deleted", || {
            let answers = pipeline(&cluster, &deletes);
            assert!(!answers.iter().any(|answer| answer.is_error("OOM")), "{answers:?}");
            answers.iter().all(|answer| matches!(answer, Answer::Number(_)))
        });
    }
    assert_eq!(set_all(&cluster, &(0..5), MIB), None);
    cluster.wait_until_all_agree();
    assert_all_run(&mut cluster);
}

#[test]
fn servers_that_are_killed_during_writes_keep_them_and_keep_running() {
    const KEYS: usize = 6;
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    cluster.wait_until_all_have_met();
    let mut rng = SeededRng::new(1, Purpose::Timers, 0, 0);
    let mut version = 0;
    for _ in 0..6 {
        for _ in 0..KEYS + usize::try_from(rng.range(0..=3)).expect("it is small") {
            version += 1;
            cluster.set(&key(version % KEYS), &value(version, MIB));
        }
        let mut connection =
            Connection::open(&cluster.endpoint(cluster.leader())).expect("it is up");
        connection.send(&[["SET", "Unanswered", &value(0, 200_000)]]).expect("it is sent");
        assert_all_run(&mut cluster);
        let victims = usize::try_from(rng.range(1..=3)).expect("it is small")..=3;
        victims.clone().for_each(|server| cluster.kill(server));
        victims.for_each(|server| cluster.start_server(server));
        for kept in version + 1 - KEYS..=version {
            assert!(cluster.ask(&["GET", &key(kept % KEYS)]) == Answer::Bulk(value(kept, MIB)));
        }
    }
    cluster.wait_until_all_agree();
}

#[test]
fn a_follower_with_entries_of_a_lost_term_catches_up_with_a_log_that_fills_half_of_the_disk() {
    let cluster = Cluster::stopped(3).with_steady_leader();
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    cluster.wait_until_all_have_met();
    cluster.change_members("lead 1");
    (2..=3).for_each(|server| cluster.kill(server));
    let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    let lost = value(0, MIB - 30_000);
    connection.send(&[["SET", "Lost key", &lost]; 3]).expect("it is sent");
    wait_until("s1 to append", || cluster.info_number(1, "log_bytes") > 2_500_000);
    cluster.kill(1);
    (2..=3).for_each(|server| cluster.start_server(server));
    (0..7).for_each(|number| cluster.set(&key(number), &value(number, MIB)));
    cluster.start_server(1);
    cluster.wait_until_all_agree();
    assert_all_run(&mut cluster);
}

#[test]
fn a_follower_catches_up_while_clients_keep_writing_to_a_store_at_its_limit() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("");
    cluster.wait_until_all_have_met();
    let follower = cluster.follower();
    cluster.kill(follower);
    assert_eq!(set_all(&cluster, &(0..25), 300_000), None);
    cluster.start_server(follower);
    cluster.wait_until_it_listens(follower);
    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        let _end = SetOnDrop(&is_over);
        for keys in [0..8, 8..16] {
            let (cluster, is_over) = (&cluster, &is_over);
            scope.spawn(move || {
                let deadline = Deadline::start();
                while !is_over.load(SeqCst) {
                    deadline.check("the test to end");
                    assert_eq!(set_all(cluster, &keys, 300_000), None);
                }
            });
        }
        wait_until("the follower to keep up under load", || {
            let applied = cluster.info_number(follower, "applied_index");
            applied > 60 && cluster.info_number(cluster.leader(), "commit_index") <= applied + 1
        });
        assert!(set_all(&cluster, &(25..26), 300_000).is_some(), "the store has no more room");
    });
    assert_all_run(&mut cluster);
}

#[test]
fn a_snapshot_that_a_crash_has_left_behind_gives_way_to_the_next_one() {
    // The server's own snapshot would be near the end of its log, and one from a leader far beyond it.
    for distance in [1, 1000] {
        let cluster = Cluster::stopped(1);
        let Some(disk) = SmallDisk::under(&cluster, 1, "16m") else { return };
        let mut cluster = cluster.start_with("--max-record 1K");
        assert_eq!(set_all(&cluster, &(0..6), MIB), None);
        let last_index = cluster.info_number(1, "last_index");
        cluster.stop();
        let unused = format!("log.snapshot-{}", last_index + distance);
        assert!(disk.write(&unused, 6 * MIB));
        let mut cluster = cluster.start_with("");
        (0..6).for_each(|version| cluster.set(&key(version), &value(version, MIB)));
        assert!(!disk.path.join(unused).exists());
        assert_all_run(&mut cluster);
    }
}

#[test]
fn a_snapshot_that_a_crash_has_left_behind_is_deleted_once_the_log_has_passed_it() {
    let cluster = Cluster::stopped(3);
    let Some(disks) = SmallDisk::under_each(&cluster, 3, "16m") else { return };
    let mut cluster = cluster.start_with("--max-record 1K");
    cluster.write_and_wait_until_applied();
    let follower = cluster.follower();
    let disk = &disks[follower - 1];
    // The leftover file leaves room for the leader's first snapshot, but not for a second.
    let unused = format!("log.snapshot-{}", cluster.info_number(follower, "last_index"));
    cluster.kill(follower);
    assert!(disk.write(&unused, 2 * MIB));
    for version in 0..28 {
        if version == 14 {
            cluster.start_server(follower);
            cluster.wait_for_output(follower, "has installed a snapshot");
        }
        cluster.set(&key(version % 7), &value(version, MIB));
    }
    cluster.wait_until_all_agree();
    assert!(!disk.path.join(unused).exists());
}

#[test]
fn deleting_the_only_key_rescues_a_log_that_has_left_a_few_blocks_of_its_disk() {
    let mut cluster = Cluster::stopped(1).start_with("--max-record 1K");
    (0..35).for_each(|version| cluster.set("Only key", &value(version, 100_000)));
    cluster.stop();
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    disk.fill_except(16 << 10);
    let cluster = cluster.start_with("");
    assert_eq!(cluster.ask(&["DEL", "Only key"]), Answer::Number(1));
    assert_eq!(set_all(&cluster, &(0..1), 100_000), None);
}

#[test]
fn a_pipeline_at_a_leader_without_a_majority_times_out_for_reads_and_writes() {
    let mut cluster = Cluster::stopped(2).with_steady_leader();
    // Without checkquorum, a leader never notices that it is alone.
    let (first, second) = (cluster.address(1), cluster.address(2));
    fs::create_dir(cluster.data_dir()).expect("a folder can be made");
    let file = format!("word 1\ntick 300\ns1 {first}\ns2 {second}\n\ncluster 2\nset prevote on\n");
    fs::write(cluster.data_dir().join("cluster"), file).expect("it can be written");
    cluster = cluster.start_with("");
    cluster.set("Known key", "1");
    let leader = cluster.leader();
    cluster.kill(cluster.follower());
    // There are more reads than a server accepts at once.
    let ask = |words: &'static [&'static str]| {
        let mut connection = Connection::open(&cluster.endpoint(leader)).expect("it listens");
        connection.send(&[words; 600]).expect("it is sent");
        connection
    };
    let (get, set) = (&["GET", "Known key"], &["SET", "Known key", "2"]);
    let connections = [ask(get), ask(get), ask(set), ask(set)];
    let errors = ["CLUSTERDOWN", "CLUSTERDOWN", "UNKNOWN", "UNKNOWN"];
    for (mut connection, error) in connections.into_iter().zip(errors) {
        for _ in 0..600 {
            assert_error_says(&connection.read().expect("it answers"), error, "timed out");
        }
    }
}

#[test]
fn a_folder_that_is_too_full_to_compact_serves_reads_and_accepts_deletes_while_they_fit() {
    let mut cluster = Cluster::stopped(1).start_with("--max-record 1K");
    assert_eq!(set_all(&cluster, &(0..3000), 1000), None);
    cluster.stop();
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    disk.fill_except(80_000);
    let mut cluster = cluster.start_with("");
    assert_eq!(cluster.ask(&["GET", &key(7)]), Answer::Bulk(value(7, 1000)));
    assert_error_says(&cluster.ask(&["SET", "New key", "1"]), "OOM", KEEP_THE_LOG);

    let mut answers = (0..3000).map(|number| (number, cluster.ask(&["DEL", &key(number)])));
    let (deleted, refusal) = answers.find(|(_, it)| *it != Answer::Number(1)).expect("it is full");
    assert!(deleted > 300, "only {deleted} keys were deleted");
    assert_error_says(&refusal, "OOM", "enlarge the disk");
    assert_eq!(cluster.ask(&["GET", &key(2999)]), Answer::Bulk(value(2999, 1000)));
    assert!(cluster.wait_for_output(1, "s1 refuses writes").contains(KEEP_THE_LOG));
    assert_all_run(&mut cluster);
}

#[test]
fn writes_that_full_followers_cannot_take_get_unknown_and_the_leader_names_those_followers() {
    let cluster = Cluster::stopped(3).with_steady_leader();
    let disks: Option<Vec<_>> = (2..=3).map(|id| SmallDisk::under(&cluster, id, "1m")).collect();
    let Some(_disks) = disks else { return };
    let cluster = cluster.start_with("");
    cluster.wait_until_all_have_met();
    cluster.set("Small key", "kept");
    cluster.change_members("lead 1");

    // The leader takes only the first few of these into its log. The others must get an answer too.
    let write = |mut connection: Connection, number| {
        connection.send(&[["SET", &key(number), &value(0, MIB)]]).expect("it is sent");
        connection.read().expect("it answers")
    };
    let start_writer = |number| {
        let connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
        thread::spawn(move || write(connection, number))
    };
    let writers: Vec<_> = (0..7).map(start_writer).collect();
    assert!(cluster.wait_for_output(2, "s2 falls behind").contains(KEEP_THE_LOG));
    assert_eq!(cluster.ask(&["GET", "Small key"]), Answer::bulk("kept"));
    for writer in writers {
        assert_error_says(&writer.join().expect("it gets an answer"), "UNKNOWN", "timed out");
    }
    let output = cluster.wait_for_output(1, "these followers take no entries: s2 s3.");
    assert!(output.contains(KEEP_THE_LOG), "{output}");
}

#[test]
fn a_disk_that_reports_no_free_space_but_has_some_takes_writes() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::half_reserved_under(&cluster, 1, "32m") else { return };
    assert!(disk.write("filler", 12 * MIB));
    let folder = fs::File::open(&disk.path).expect("the disk is mounted");
    assert_eq!(rustix::fs::fstatvfs(folder).map(|disk| disk.f_bavail), Ok(0));
    let mut cluster = cluster.start_with("");
    (0..60).for_each(|version| cluster.set("Only key", &value(version, 400_000)));
    assert_all_run(&mut cluster);
}

#[test]
fn a_replay_says_that_a_new_record_had_no_room_for_its_first_log() {
    let cluster = Cluster::stopped(1);
    let Some(_disk) = SmallDisk::under(&cluster, 1, "16m") else { return };
    let mut cluster = cluster.start_with("");
    let write_all =
        || (0..50).for_each(|number| cluster.set(&key(number), &value(number, 100_000)));
    write_all();
    assert_eq!(cluster.admin("new-run").0, 0);
    // These writes make the server compact the log that the record began with.
    (0..3).for_each(|_| write_all());
    let while_running = cluster.replay_records(2, &[]);
    cluster.stop();
    for output in [while_running, cluster.replay_records(2, &[]), cluster.output(1)] {
        assert!(output.contains("had no room") && output.contains("enlarge the disk"), "{output}");
        assert!(!output.contains("cut short"), "{output}");
    }
}

/// A write may end the record before the server learns that the copy of the first log has failed.
#[test]
fn a_busy_server_says_that_a_new_record_had_no_room_for_its_first_log() {
    let cluster = Cluster::stopped(1);
    let Some(_disk) = SmallDisk::under(&cluster, 1, "16m") else { return };
    let cluster = cluster.start_with("");
    (0..50).for_each(|number| cluster.set(&key(number), &value(number, 100_000)));
    let is_done = AtomicBool::new(false);
    thread::scope(|scope| {
        let _stop_writers = SetOnDrop(&is_done);
        for number in 0..4 {
            let (cluster, is_done) = (&cluster, &is_done);
            scope.spawn(move || {
                let deadline = Deadline::start();
                while !is_done.load(SeqCst) {
                    deadline.check("the test to end");
                    cluster.set(&key(number), &value(number, 100_000));
                }
            });
        }
        assert_eq!(cluster.admin("new-run").0, 0);
        assert!(cluster.wait_for_output(1, "had no room").contains("enlarge the disk"));
    });
}
