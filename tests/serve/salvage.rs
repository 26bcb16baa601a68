//! `backup --from`: the store from the folders of stopped servers.

use super::backup::restored;
use super::upgrade::handshake_1_cluster;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::{FolderCopy, edit};
use crate::support::servers::redis::{Answer, Connection};
use crate::support::wait::{wait_for, wait_until};
use std::fs;

const MAJORITY: &str = "no acknowledged write is missing";
const NO_MAJORITY: &str = "Acknowledged writes may be missing";

fn from_options(servers: &[usize]) -> String {
    let options: Vec<_> =
        servers.iter().map(|server| format!("--from granary/s{server}")).collect();
    options.join(" ")
}

/// Runs `backup` with these options, which must change no folder. Returns what it said, and a server with that store.
#[track_caller]
fn salvage(cluster: &Cluster, options: &str) -> (String, Cluster) {
    let before = FolderCopy::of(&cluster.data_dir());
    let (code, said) = cluster.run_in_parent_dir(&format!("backup {options} store.backup"));
    assert_eq!(code, 0, "{said}");
    before.assert_unchanged(&cluster.data_dir());
    (said, restored(&cluster.data_dir().with_file_name("store.backup"), 1).start_with(""))
}

#[track_caller]
fn assert_refused(cluster: &Cluster, options: &str, why: &str) {
    let (code, said) = cluster.run_in_parent_dir(&format!("backup {options} refused.backup"));
    assert!(code == 2 && said.contains(why), "{said}");
    assert!(!cluster.data_dir().with_file_name("refused.backup").exists());
}

/// Flips a bit in a value in a server's log.
pub fn damage_value(cluster: &Cluster, server: usize, value: &str) {
    edit(&cluster.folder(server).join("log"), |bytes| {
        let at = bytes.windows(value.len()).position(|window| window == value.as_bytes());
        bytes[at.expect("the value is there")] ^= 1;
    });
}

/// Leaves a leader alone with these writes, which it can never commit, and kills it. Returns its number.
fn strand_leader_with(cluster: &mut Cluster, keys: &[&str]) -> usize {
    wait_for("a stranded leader", || {
        let leader = cluster.leader();
        let others: Vec<_> = cluster.running().into_iter().filter(|it| *it != leader).collect();
        let mut connection = Connection::open(&cluster.endpoint(leader)).expect("it listens");
        for server in &others {
            cluster.kill(*server);
        }
        let sets: Vec<_> = keys.iter().map(|key| ["SET", key, "1"]).collect();
        connection.send(&sets).expect("it reads");
        if keys.iter().all(|_| connection.read().is_ok_and(|answer| answer.is_error("UNKNOWN"))) {
            cluster.kill(leader);
            return Some(leader);
        }
        // It had stepped down already.
        for server in others {
            cluster.start_server(server);
        }
        None
    })
}

#[test]
fn the_log_with_the_highest_last_term_is_taken_whole_even_if_another_is_longer() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    let stranded = strand_leader_with(&mut cluster, &["a", "b", "c", "d", "e", "f", "g", "h"]);
    let (said, new) = salvage(&cluster, &from_options(&[stranded]));
    assert!(said.contains("has 9 keys") && said.contains("may or may not be committed"), "{said}");
    assert!(said.contains(NO_MAJORITY) && said.contains("1 of 3 voters"), "{said}");
    assert_eq!(new.ask(&["GET", "h"]), Answer::bulk("1"));

    let other = stranded % 3 + 1;
    for server in [other, other % 3 + 1] {
        cluster.start_server(server);
    }
    cluster.set("later", "1");
    cluster.wait_until_all_agree();
    cluster.running().into_iter().for_each(|server| cluster.kill(server));
    fs::remove_file(cluster.data_dir().with_file_name("store.backup")).expect("it can be deleted");
    for order in [[stranded, other], [other, stranded]] {
        let (said, new) = salvage(&cluster, &from_options(&order));
        assert!(
            said.contains(&format!("in granary/s{other}")) && said.contains(MAJORITY),
            "{said}"
        );
        assert_eq!(
            new.ask(&["KEYS", "*"]),
            Answer::List(["later", "something"].map(Answer::bulk).into())
        );
    }
}

#[test]
fn a_majority_counts_each_voter_once_and_neither_old_copies_nor_former_members() {
    let mut cluster = Cluster::start(2);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    let old = FolderCopy::of(&cluster.folder(2));
    (1..=2).for_each(|server| cluster.start_server(server));
    cluster.add();
    cluster.add();
    cluster.change_members("remove 1");
    cluster.wait_for_exit(1);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    let says = |servers: &[usize]| {
        let (code, said) =
            cluster.run_in_parent_dir(&format!("backup {} store.backup", from_options(servers)));
        assert_eq!(code, 0, "{said}");
        said
    };
    assert!(says(&[2, 3]).contains(MAJORITY));
    assert!(says(&[3, 3]).contains(NO_MAJORITY));
    assert!(says(&[1, 3]).contains(NO_MAJORITY));
    old.restore(&cluster.folder(2));
    let said = says(&[2, 3]);
    assert!(said.contains(NO_MAJORITY) && said.contains("granary/s2 does not count"), "{said}");
}

#[test]
fn folders_from_handshake_1_are_read_even_without_the_file_cluster() {
    let cluster = handshake_1_cluster();
    fs::remove_file(cluster.data_dir().join("cluster")).expect("it can be deleted");
    let (said, new) = salvage(&cluster, &from_options(&[1, 2]));
    assert!(said.contains(MAJORITY), "{said}");
    assert_eq!(
        new.ask(&["MGET", "before", "during"]),
        Answer::List(["1", "2"].map(Answer::bulk).into())
    );
}

#[test]
fn a_server_that_never_had_a_leader_gives_an_empty_store() {
    let mut cluster = Cluster::stopped(3);
    cluster.start_server(1);
    cluster.stop();
    let (_, new) = salvage(&cluster, "--from granary/s1");
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(0));
    new.set("x", "5");
}

#[test]
fn running_servers_other_clusters_and_other_folders_are_refused() {
    let mut cluster = Cluster::start(1);
    assert_refused(&cluster, "--from granary/s1", "the server of granary/s1 is running");
    cluster.stop();
    let other = handshake_1_cluster();
    let both = format!("--from granary/s1 --from {}", other.folder(2).display());
    assert_refused(&cluster, &both, "are from different clusters");
    assert_refused(&cluster, "--from granary", "Name its servers: --from granary/s1");
    assert_refused(&cluster, "--from granary/s1/log", "is a file");
    assert_refused(&cluster, "--from granary/s2", "does not exist");
    assert_refused(&cluster, "--from granary/s1 --data other", "cannot be used with");
    let (code, said) =
        cluster.run_in_parent_dir("backup --from granary/s1 granary/s1/store.backup");
    assert!(code == 2 && said.contains("is in a server's folder"), "{said}");
}

#[test]
fn a_damaged_log_is_passed_over_only_if_the_intact_ones_are_a_majority() {
    let mut cluster = Cluster::start(3);
    cluster.set("x", "damaged");
    cluster.write_and_wait_until_applied();
    cluster.stop();
    damage_value(&cluster, 1, "damaged");
    let (said, _) = salvage(&cluster, &from_options(&[1, 2, 3]));
    assert!(said.contains("Nothing is taken from granary/s1") && said.contains(MAJORITY), "{said}");
    assert!(said.contains("2 of 3 voters (s2 s3) are intact"), "{said}");
    assert_refused(&cluster, &from_options(&[1, 2]), "Add --salvage");
    let (said, new) = salvage(&cluster, &format!("--salvage {}", from_options(&[1, 2])));
    assert!(said.contains("in granary/s2") && said.contains(NO_MAJORITY), "{said}");
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(2));
}

#[test]
fn a_log_that_cannot_be_read_counts_as_damaged() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    // Reading a folder fails, as reading a bad sector does.
    let log = cluster.folder(1).join("log");
    fs::remove_file(&log).and_then(|()| fs::create_dir(&log)).expect("it can be replaced");
    let (code, said) =
        cluster.run_in_parent_dir(&format!("backup {} store.backup", from_options(&[1, 2, 3])));
    assert!(code == 0 && said.contains("Nothing is taken from granary/s1"), "{said}");
}

/// One stopped server with a snapshot, and its index. Each entry after the first has set a key of its own.
pub fn stopped_with_snapshot() -> (Cluster, u64) {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 16K");
    cluster.fill(20, 20);
    let base = wait_for("a snapshot", || {
        Some(cluster.info_number(1, "snapshot_index")).filter(|it| *it > 0)
    });
    cluster.set("last", "write");
    cluster.stop();
    (cluster, base)
}

#[test]
fn a_log_that_has_lost_the_name_of_its_snapshot_neither_starts_nor_costs_the_snapshot() {
    let (mut cluster, base) = stopped_with_snapshot();
    let log = cluster.folder(1).join("log");
    edit(&log, |bytes| bytes[100] ^= 1);
    cluster.assert_refused(1, "`granary-tui backup --from ");
    let assert_salvaged = |cluster: &Cluster| {
        assert_refused(cluster, "--from granary/s1", "would be left out");
        let (said, new) = salvage(cluster, "--salvage --from granary/s1");
        assert!(said.contains(&format!("All writes after #{base} are left out")), "{said}");
        assert!(said.contains(NO_MAJORITY) && !said.contains("()"), "{said}");
        assert_eq!(new.info_number(1, "keys"), base - 1);
    };
    assert_salvaged(&cluster);

    edit(&log, |bytes| bytes.truncate(57));
    assert_salvaged(&cluster);
    // No other file is left to show that the log was longer.
    for name in ["server", "progress", "record"] {
        let before = FolderCopy::of(&cluster.folder(1));
        let (code, said) =
            crate::support::servers::cluster::code_and_output(cluster.command(1).arg("--moved"));
        assert!(code == 2 && said.contains("it ends before"), "{said}");
        before.assert_unchanged(&cluster.folder(1));
        fs::remove_file(cluster.folder(1).join(name)).expect("it can be deleted");
    }
    fs::remove_file(log).expect("it can be deleted");
    assert_refused(&cluster, "--from granary/s1", "log is missing");
    assert_eq!(cluster.run_in_parent_dir("backup --salvage --from granary/s1 store.backup").0, 0);
}

#[test]
fn a_later_snapshot_wins_over_a_log_that_ends_in_a_higher_term() {
    let (other, base) = stopped_with_snapshot();
    let name = format!("log.snapshot-{base}");
    let mut cluster = Cluster::start(1);
    cluster.set("overwritten", "1");
    cluster.stop();
    cluster.start_server(1);
    cluster.set("overwritten", "2");
    cluster.stop();
    // As if the server had received the snapshot, and crashed before its log could name it.
    fs::copy(other.folder(1).join(&name), cluster.folder(1).join(&name)).expect("it is there");
    let (_, new) = salvage(&cluster, "--salvage --from granary/s1");
    assert_eq!(new.ask(&["GET", "overwritten"]), Answer::Nothing);
    assert_eq!(new.info_number(1, "keys"), base - 1);
}

#[test]
fn a_damaged_snapshot_is_never_taken_for_a_smaller_store() {
    let (cluster, base) = stopped_with_snapshot();
    edit(&cluster.folder(1).join(format!("log.snapshot-{base}")), |bytes| {
        bytes.truncate(bytes.len() - 1035);
    });
    assert_refused(&cluster, "--from granary/s1", "The snapshot's keys after the damage");
    let (said, new) = salvage(&cluster, "--salvage --from granary/s1");
    assert!(
        said.contains(&format!("gave {} keys, so the store is incomplete", base - 2)),
        "{said}"
    );
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(20));

    for name in ["log".to_owned(), format!("log.snapshot-{base}")] {
        fs::remove_file(cluster.folder(1).join(name)).expect("it can be deleted");
    }
    assert_refused(
        &cluster,
        "--salvage --from granary/s1",
        "no store can be recovered from the log",
    );
}

#[test]
fn a_damaged_snapshot_with_later_writes_is_offered_when_a_whole_store_is_taken() {
    let mut cluster = Cluster::stopped(2).start_with("--max-log 16K");
    cluster.write_and_wait_until_applied();
    cluster.stop();
    let early = FolderCopy::of(&cluster.folder(2));
    (1..=2).for_each(|server| cluster.start_server(server));
    cluster.fill(20, 20);
    cluster.wait_until_all_agree();
    wait_until("a snapshot", || cluster.info_number(1, "snapshot_index") > 0);
    cluster.stop();
    let files = FolderCopy::of(&cluster.folder(1));
    for name in files.0.keys().filter(|name| name.to_string_lossy().contains("log.snapshot-")) {
        edit(&cluster.folder(1).join(name), |bytes| bytes.truncate(bytes.len() - 1));
    }
    early.restore(&cluster.folder(2));
    let (said, new) = salvage(&cluster, &format!("--salvage {}", from_options(&[1, 2])));
    assert!(said.contains("granary/s1 goes further") && said.contains("name only"), "{said}");
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(1));
    fs::remove_file(cluster.data_dir().with_file_name("store.backup")).expect("it can be deleted");
    let (said, new) = salvage(&cluster, "--salvage --from granary/s1");
    assert!(!said.contains("goes further"), "{said}");
    // Of 21 keys, the cut has cost the snapshot's last.
    assert_eq!(new.ask(&["DBSIZE"]), Answer::Number(20));
}

#[test]
fn a_start_keeps_a_snapshot_that_its_log_does_not_name_yet() {
    let (mut cluster, base) = stopped_with_snapshot();
    let ahead = cluster.folder(1).join(format!("log.snapshot-{}", base + 1000));
    fs::write(&ahead, "later").expect("it can be written");
    cluster.start_server(1);
    assert_eq!(cluster.ask(&["GET", "last"]), Answer::bulk("write"));
    assert!(ahead.exists());
}
