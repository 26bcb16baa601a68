//! A full disk: the record gives way before the log does, writes leave room for a snapshot, and a server can start.
#![cfg(target_os = "linux")]

use super::snapshots::with_a_follower_left_behind;
use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::preload::Preload;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::{Cluster, PROGRAM};
use crate::support::servers::folder_copy::edit;
use crate::support::servers::redis::{Answer, Connection};
use crate::support::servers::small_disk::{NO_UNSHARE, SmallDisk};
use crate::support::wait::{wait_for, wait_until};
use rustix::process::{Pid, Resource, Rlimit, getrlimit, prlimit};
use std::fs;
use std::os::unix::fs::symlink;
use std::time::Duration;

fn record_state(cluster: &Cluster, server: usize) -> String {
    wait_for("a reply to INFO", || cluster.info(server, "record"))
}

#[test]
fn a_record_ends_before_a_write_that_would_take_the_room_of_the_log() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    let mut cluster = cluster.start_with("");
    cluster.set("x", "5");
    disk.fill_except(1_500_000);
    cluster.set("x", &"v".repeat(500_000));
    assert!(record_state(&cluster, 1).contains("the disk is nearly full"));
    cluster.stop();
    let said = cluster.replay_records(0, &[]);
    assert!(said.contains("the disk is nearly full; `granary-tui new-run` begins"), "{said}");
    for text in [said, cluster.output(1)] {
        assert!(text.contains("Never delete the log"), "{text}");
    }
}

#[test]
fn a_log_that_finds_the_disk_full_gets_the_room_of_the_record() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "12m") else { return };
    let mut cluster = cluster.start_with("");
    let value = "v".repeat(500_000);
    (0..3).for_each(|_| cluster.set("x", &value));
    disk.fill();
    cluster.set("y", &value);
    cluster.wait_for_output(1, "it was emptied to make room for the log");
    cluster.kill(1);
    cluster.start_server(1);
    assert_eq!(cluster.ask(&["GET", "y"]), Answer::bulk(&value));
    assert_ne!(record_state(&cluster, 1), "on");
    assert!(cluster.replay_records(2, &[]).contains("the record of s1 has ended"));
    // A new record begins with a copy of the log, which needs room too.
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.wait_for_output(1, "the server keeps running: the disk is nearly full");
    cluster.set("z", "1");
    fs::remove_file(disk.path.join("filler")).expect("it can be deleted");
    assert_eq!(cluster.admin("new-run").0, 0);
    wait_until("recording to resume", || record_state(&cluster, 1) == "on");
}

#[test]
fn a_snapshot_that_finds_the_disk_full_gets_the_room_of_the_record() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "8m") else { return };
    let mut cluster = cluster.start_with("");
    let value = "v".repeat(500_000);
    (0..3).for_each(|_| cluster.set("x", &value));
    cluster.stop();
    disk.fill_except(400_000);
    let cluster = cluster.start_with("--max-log 100K");
    cluster.wait_for_output(1, "it was emptied to make room for the log");
    wait_until("the log to be compacted", || cluster.info_number(1, "log_bytes") < 100_000);
    assert!(!cluster.output(1).contains("cannot compact"), "{}", cluster.output(1));
}

fn large_value(number: usize) -> String {
    format!("{number:05}").repeat(20_000)
}

/// Overwrites one key with more bytes than the disk has, until a write is refused. Returns the last acknowledged value.
fn overwrite_until_refused(connection: &mut Connection) -> String {
    for number in 0..100 {
        connection.send(&[["SET", "Big key", &large_value(number)]]).expect("it is sent");
        let answer = connection.read().expect("the server still runs");
        if answer != Answer::simple("OK") {
            assert!(answer.is_error("OOM command not allowed: the leader's disk"), "{answer:?}");
            return large_value(number - 1);
        }
    }
    panic!("the log has outgrown its disk");
}

/// Checks that a server which refuses writes still reads, and takes writes again after `end_fault`.
fn assert_survives_failing_compactions(
    mut cluster: Cluster,
    mut connection: Connection,
    end_fault: impl FnOnce(),
) {
    let acknowledged = Answer::Bulk(overwrite_until_refused(&mut connection));
    connection.send(&[["GET", "Big key"]]).expect("it is sent");
    assert!(connection.read().expect("it answers") == acknowledged);
    cluster.wait_for_output(1, "s1 cannot compact its log, and will try again");

    end_fault();
    wait_until("a write to be accepted", || {
        cluster.ask(&["SET", "later", &large_value(7)]) == Answer::simple("OK")
    });
    cluster.kill(1);
    cluster.start_server(1);
    assert!(cluster.ask(&["GET", "Big key"]) == acknowledged);
    assert!(cluster.ask(&["GET", "later"]) == Answer::Bulk(large_value(7)));
}

#[test]
fn a_leader_whose_snapshots_find_the_disk_full_holds_writes_back_and_recovers() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    let cluster = cluster.start_with("--max-log 256K");
    cluster.set("first", "1");
    let connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    let fault = disk.forbid_new_files();
    assert_survives_failing_compactions(cluster, connection, || {
        fs::remove_dir_all(fault).expect("it can be deleted");
    });
}

#[test]
fn a_pipeline_that_deletes_one_key_many_times_does_not_take_the_room_of_the_snapshot() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    let cluster = cluster.start_with("--max-log 256K");
    let key = "k".repeat(4000);
    cluster.set(&key, "1");
    let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    disk.forbid_new_files();
    overwrite_until_refused(&mut connection);

    // Any write may fill the log up to `--max-log`. Beyond that, there is room for the one delete that finds the key.
    let log_bytes_max = cluster.info_number(1, "log_bytes").max(256 << 10) + 5000;
    let deletes = vec![["DEL", key.as_str()]; 200];
    connection.send(&deletes).expect("it is sent");
    let answers: Vec<_> = deletes.iter().map(|_| connection.read().expect("it answers")).collect();
    assert_eq!(answers[0], Answer::Number(1));
    let log_bytes = cluster.info_number(1, "log_bytes");
    assert!(log_bytes < log_bytes_max, "{log_bytes} bytes, expected under {log_bytes_max}");
}

#[test]
fn a_leader_that_cannot_open_a_snapshot_leaves_room_for_it_and_recovers() {
    let cluster = Cluster::stopped(1);
    let Some(_disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    let cluster = cluster.start_with("--max-log 256K");
    cluster.set("first", "1");
    let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    connection.send(&[["PING"]]).expect("it is sent");
    assert_eq!(connection.read().expect("it answers"), Answer::simple("PONG"));
    let pid = Pid::from_raw(cluster.pid(1).try_into().expect("it is small"));
    let no_new_files = Rlimit { current: Some(0), ..getrlimit(Resource::Nofile) };
    let usual_limit = prlimit(pid, Resource::Nofile, no_new_files).expect("it can be lowered");
    // The record cannot be emptied without opening it, so the log's limit alone must keep the server running.
    assert_survives_failing_compactions(cluster, connection, || {
        prlimit(pid, Resource::Nofile, usual_limit).expect("it can be raised");
    });
}

#[test]
fn a_follower_whose_snapshots_find_the_disk_full_falls_behind_and_catches_up() {
    let cluster = Cluster::stopped(3);
    let Some(disk) = SmallDisk::under(&cluster, 3, "4m") else { return };
    let mut cluster = cluster.start_with("--max-log 256K");
    cluster.wait_until_all_have_met();
    cluster.change_members("lead 1");
    cluster.write_and_wait_until_applied();
    let fault = disk.forbid_new_files();
    (0..100).for_each(|number| cluster.set("Big key", &large_value(number)));
    cluster.wait_for_output(3, "and are then refused. Free some space");
    assert!(cluster.info_number(3, "log_bytes") < 2 << 20);

    fs::remove_dir_all(fault).expect("it can be deleted");
    cluster.wait_until_all_agree();
    assert!(!cluster.has_ended(3));
}

#[test]
fn repeated_deletes_from_a_healthy_leader_do_not_take_the_room_of_a_followers_snapshot() {
    let mut cluster = Cluster::stopped(3);
    let Some(disk) = SmallDisk::under(&cluster, 3, "4m") else { return };
    // Only s3 compacts, so that the leader sends it entries instead of a snapshot.
    let mut command = cluster.command(3);
    command.args(["--max-log", "256K", "--max-record", "1K"]);
    (1..=2).for_each(|server| cluster.start_server(server));
    cluster.run(3, command);
    cluster.wait_until_all_have_met();
    cluster.change_members("lead 1");
    let key = "k".repeat(1000);
    cluster.set(&key, "1");
    cluster.set("Short key", "2");
    cluster.wait_until_all_agree();
    let fault = disk.forbid_new_files();
    cluster.set("Big key", &"v".repeat(300_000));
    cluster.wait_for_output(3, "s3 cannot compact its log");
    // s3 accepts this only after its compactions have failed for about six seconds.
    assert_eq!(cluster.ask(&["DEL", "Short key"]), Answer::Number(1));
    cluster.wait_until_all_agree();

    let log_bytes_max = cluster.info_number(3, "log_bytes") + 2000;
    let mut connection = Connection::open(&cluster.endpoint(cluster.leader())).expect("it listens");
    let deletes = vec![["DEL", key.as_str()]; 200];
    connection.send(&deletes).expect("it is sent");
    for _ in &deletes {
        connection.read().expect("it answers");
    }
    // s3 gives no sign when it drops them, because it warns only once a minute.
    std::thread::sleep(Duration::from_secs(2));
    let log_bytes = cluster.info_number(3, "log_bytes");
    assert!(log_bytes < log_bytes_max, "{log_bytes} bytes, expected under {log_bytes_max}");

    fs::remove_dir_all(fault).expect("it can be deleted");
    cluster.wait_until_all_agree();
}

#[test]
fn a_store_of_almost_a_quarter_of_each_disk_is_overwritten_many_times() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "2m") else { return };
    let mut cluster = cluster.start_with("--max-log 64K");
    cluster.fill(6000, 380);
    cluster.wait_until_all_agree();
    assert_eq!(cluster.ask(&["GET", "k299"]), Answer::Bulk(format!("{:01000}", 5999)));
    cluster.stop();
}

#[test]
fn an_append_that_a_follower_has_no_room_for_is_replayed_as_a_lost_message() {
    let cluster = Cluster::stopped(3);
    let Some(_disk) = SmallDisk::under(&cluster, 3, "1m") else { return };
    let mut cluster = cluster.start_with("--max-log 16K");
    cluster.wait_until_all_have_met();
    cluster.change_members("lead 1");
    cluster.set("Big key", &"v".repeat(900_000));
    cluster.wait_for_output(3, "s3 falls behind, because its log has no room");
    cluster.set("Big key", "small again");
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_replay_matches_logs();
}

#[test]
fn deleting_keys_frees_a_cluster_whose_store_has_no_room_for_a_snapshot() {
    let cluster = Cluster::stopped(3);
    let Some(_disks) = SmallDisk::under_each(&cluster, 3, "4m") else { return };
    let cluster = cluster.start_with("--max-log 256K --max-record 1K");
    let set = |number: usize| cluster.ask(&["SET", &format!("Key {number}"), &large_value(number)]);
    let refused = (0..50).find(|number| set(*number).is_error("OOM")).expect("the disks are small");

    for number in 1..refused {
        let answer = cluster.ask(&["DEL", &format!("Key {number}")]);
        assert!(matches!(answer, Answer::Number(_)), "{answer:?}");
    }
    wait_until("a write to be accepted", || set(refused) == Answer::simple("OK"));
    cluster.wait_until_all_agree();
    assert!(cluster.ask(&["GET", "Key 0"]) == Answer::Bulk(large_value(0)));
}

#[test]
fn a_store_that_only_grows_is_refused_before_its_log_fills_the_disk() {
    let cluster = Cluster::stopped(1);
    let Some(_disk) = SmallDisk::under(&cluster, 1, "2m") else { return };
    let cluster = cluster.start_with("--max-log 64K");
    let value = "v".repeat(4000);
    let mut connection = Connection::open(&cluster.endpoint(cluster.leader())).expect("it listens");
    let refusal = (0..600).find_map(|number| {
        connection.send(&[["SET", &format!("Key {number}"), &value]]).expect("it is sent");
        Some(connection.read().expect("it still runs")).filter(|it| *it != Answer::simple("OK"))
    });
    assert!(refusal.is_some_and(|answer| answer.is_error("OOM")));
    assert_eq!(cluster.ask(&["GET", "Key 7"]), Answer::bulk(&value));
    assert_eq!(cluster.ask(&["DEL", "Key 7"]), Answer::Number(1));
}

#[test]
fn a_log_that_has_filled_its_disk_gets_advice_that_works() {
    let cluster = Cluster::stopped(1);
    let mut cluster = cluster.start_with("--max-record 1K");
    (0..35).for_each(|number| cluster.set("Big key", &large_value(number)));
    cluster.stop();
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    fs::write(disk.path.join("record"), "").expect("it can be emptied");
    disk.fill();
    cluster.assert_refused(1, "on a larger disk, and start s1 with `--data NEW_FOLDER --moved`");

    let copy =
        "rm granary/s1/filler && mkdir new && cp -R granary/s1/. new/s1 && cp granary/cluster new";
    assert_eq!(cluster.shell(copy), (0, String::new()));
    let mut command = cluster.command_in(1, &cluster.data_dir().with_file_name("new"));
    command.args(["--max-log", "256K", "--moved"]);
    cluster.run(1, command);
    assert!(cluster.ask(&["GET", "Big key"]) == Answer::Bulk(large_value(34)));
    wait_until("the log to be compacted", || cluster.info_number(1, "log_bytes") < 100_000);
}

#[test]
fn a_server_starts_on_a_full_disk_with_a_torn_log_and_unfinished_files() {
    let cluster = Cluster::stopped(1);
    let Some(disk) = SmallDisk::under(&cluster, 1, "4m") else { return };
    let mut cluster = cluster.start_with("");
    let value = "v".repeat(500_000);
    cluster.set("x", &value);
    let mut crash_and_start = |leftover_bytes| {
        cluster.kill(1);
        fs::write(disk.path.join("filler"), "").expect("it can be emptied");
        assert!(disk.write("log.0.tmp", leftover_bytes));
        tear_log(&cluster);
        disk.fill();
        cluster.start_server(1);
        assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk(&value));
        record_state(&cluster, 1)
    };
    assert!(!crash_and_start(500_000).contains("emptied"));
    assert!(crash_and_start(0).contains("emptied"));
}

/// `/dev/full` stands in for the disk, so this needs no namespace.
#[test]
fn a_start_needs_no_room_for_a_torn_write_and_takes_that_of_the_record_for_its_identity() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.kill(1);
    let length = tear_log(&cluster);
    for name in [&format!("log.cut-{length}"), "server.new"] {
        symlink("/dev/full", cluster.folder(1).join(name)).expect("a link can be made");
    }
    cluster.start_server(1);
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    cluster.wait_for_output(
        1,
        "s1 removed a torn write from its log, but could not keep a copy of it",
    );
    assert!(record_state(&cluster, 1).contains("emptied"));
}

#[test]
fn a_start_that_finds_no_room_says_what_to_do_and_loses_no_write() {
    for is_crashed in [false, true] {
        let mut cluster = Cluster::start(1);
        cluster.set("x", "5");
        if is_crashed {
            cluster.kill(1);
        } else {
            cluster.stop();
        }
        // The record has no more room to give.
        fs::write(cluster.folder(1).join("record"), "").expect("it can be emptied");
        // The failed write deletes this link, which makes room again.
        symlink("/dev/full", cluster.folder(1).join("server.new")).expect("a link can be made");
        cluster.assert_refused(1, "no write is lost. Free some space, and start s1 again");
        cluster.start_server(1);
        assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    }
}

/// Fails large writes as a quota does, while the disk still reports free space.
const WITH_QUOTA: &str = r"
#define _GNU_SOURCE
#include <errno.h>
#include <sys/syscall.h>
#include <unistd.h>
ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t offset) {
    if (count < 400000) return syscall(SYS_pwrite64, file, bytes, count, offset);
    errno = EDQUOT;
    return -1;
}
";

#[test]
fn a_running_server_that_finds_no_room_says_what_to_do() {
    let Some(library) = Preload::build(WITH_QUOTA) else { return };
    let mut cluster = Cluster::stopped(1);
    let mut command = cluster.command(1);
    command.envs(library.variables());
    cluster.run(1, command);
    cluster.set("x", "5");
    cluster.ask_once(&["SET", "y", &"v".repeat(500_000)]);
    assert_eq!(cluster.wait_for_exit(1), Some(1));
    cluster.wait_for_output(
        1,
        "no write is lost. Free some space, and start s1 again. Never delete the log",
    );
}

/// Fails writes to snapshots as a quota does, as long as the file named by `LEFTOVER` takes up the room.
const WITH_QUOTA_FOR_ONE_SNAPSHOT: &str = r#"
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
ssize_t write(int file, const void *bytes, size_t count) {
    char link[64], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    int is_snapshot = readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/log.snapshot-");
    if (!is_snapshot || access(getenv("LEFTOVER"), F_OK) != 0) return syscall(SYS_write, file, bytes, count);
    errno = EDQUOT;
    return -1;
}
"#;

#[test]
fn under_a_quota_a_snapshot_that_a_crash_has_left_behind_gives_way_to_the_next_one() {
    let Some(library) = Preload::build(WITH_QUOTA_FOR_ONE_SNAPSHOT) else { return };
    let mut cluster = Cluster::start(1);
    cluster.stop();
    let leftover = cluster.data_dir().join("s1/log.snapshot-1000");
    fs::write(&leftover, "unused").expect("it can be written");
    let mut command = cluster.command(1);
    command.args(["--max-log", "1M", "--max-record", "1K"]);
    command.envs(library.variables()).env("LEFTOVER", &leftover);
    cluster.run(1, command);
    (0..12).for_each(|_| cluster.set("x", &"v".repeat(100_000)));
    wait_until("a snapshot", || cluster.info_number(1, "snapshot_index") > 0);
    assert!(!leftover.exists());
}

#[test]
fn under_a_quota_a_snapshot_that_a_crash_has_left_behind_gives_way_to_the_leaders() {
    let Some(library) = Preload::build(WITH_QUOTA_FOR_ONE_SNAPSHOT) else { return };
    let (mut cluster, follower) = with_a_follower_left_behind();
    let leftover = cluster.data_dir().join(format!("s{follower}/log.snapshot-100"));
    fs::write(&leftover, "unused").expect("it can be written");
    let mut command = cluster.command(follower);
    command.envs(library.variables()).env("LEFTOVER", &leftover);
    cluster.run(follower, command);
    cluster.wait_for_output(follower, "did not get the snapshot");
    cluster.wait_for_output(follower, "has installed a snapshot");
    assert!(!leftover.exists());
}

#[test]
fn a_read_only_folder_gets_advice_from_a_start_and_serves_for_a_backup() {
    let mut cluster = Cluster::start(1);
    cluster.stop();
    let read_only = |words: &str| {
        let script = format!("mount --bind -o ro granary granary && exec \"$0\" {words}");
        let mut command = clean_command("unshare");
        command.args(["--map-root-user", "--mount", "sh", "-c", &script, PROGRAM]);
        let ran = command.current_dir(cluster.data_dir().join("..")).output_or_timeout().ok()?;
        Some((ran.status.code()?, String::from_utf8_lossy(&ran.stderr).into_owned()))
    };
    if read_only("--version").is_none_or(|(code, _)| code != 0) {
        return left_out(NO_UNSHARE);
    }
    let (code, said) = read_only("serve 1").expect("it runs");
    assert!(code == 2 && said.contains("Mount the disk read-write"), "{said}");
    assert_eq!(read_only("backup --from granary/s1 store.backup"), Some((0, String::new())));
}

/// Adds the beginning of a write to the log of s1; returns its offset.
fn tear_log(cluster: &Cluster) -> usize {
    let mut length = 0;
    edit(&cluster.folder(1).join("log"), |bytes| {
        let mut frames = granary::log::wal::frames(bytes);
        frames.by_ref().for_each(drop);
        length = frames.at();
        bytes.truncate(length);
        bytes.extend(b"torn");
    });
    length
}
