//! A founder with a new folder takes no part in Raft until every other founder has accepted it. The only founder has nobody
//! to ask, so it gets a new folder only when it creates the cluster.

use super::backup::{restored, small_backup};
use crate::support::environment::{PROGRAM, clean_command};
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::FolderCopy;
use crate::support::servers::redis::{self, Answer};
use crate::support::wait::wait_until;
use std::fs;

/// Asserts that these servers stay out of Raft, although they are a majority and have had time for many elections.
#[track_caller]
fn assert_waiting(cluster: &Cluster, servers: &[usize], absent: usize) {
    let wait = format!("waits for s{absent},");
    for &server in servers {
        cluster.wait_until_it_listens(server);
        let term = cluster.info_number(server, "term");
        // This comes after five election timeouts.
        cluster.wait_for_output(server, &format!("cannot reach s{absent}"));
        for command in [&["SET", "colour", "green"][..], &["GET", "colour"]] {
            wait_until("CLUSTERDOWN to name the founder", || {
                let answer = redis::ask(&cluster.endpoint(server), command).expect("it answers");
                assert!(answer.is_error("CLUSTERDOWN"), "{answer:?}");
                format!("{answer:?}").contains(&wait)
            });
        }
        assert_eq!(cluster.info_number(server, "term"), term);
        assert!(!cluster.output(server).contains("term"), "{}", cluster.output(server));
    }
}

#[test]
fn a_majority_of_the_founders_waits_for_the_last_one() {
    let mut cluster = Cluster::stopped(3);
    cluster.start_server(1);
    cluster.start_server(3);
    assert_waiting(&cluster, &[1, 3], 2);
    let said = cluster.output(1);
    assert!(said.contains("s1 waits for s2") && said.contains("start over"), "{said}");
    assert!(!said.contains("backup --from"), "{said}");
    let (code, table) = cluster.admin("members");
    assert!(code == 1 && table.contains("has yet to meet s2"), "{table}");

    cluster.start_server(2);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    // From now on a majority is enough.
    cluster.start_server(2);
    cluster.start_server(3);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    cluster.assert_replay_matches_logs();
}

#[test]
fn the_wait_survives_a_kill_a_new_run_and_moved() {
    let mut cluster = Cluster::stopped(3);
    cluster.start_server(1);
    cluster.start_server(2);
    cluster.wait_until_it_listens(1);
    cluster.wait_until_it_listens(2);
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.kill(1);
    cluster.stop_one(2);
    for lacks_server_file in [false, true] {
        cluster.clear_output();
        for server in [1, 2] {
            if lacks_server_file {
                fs::remove_file(cluster.folder(server).join("server")).expect("it exists");
            }
            let mut command = cluster.command(server);
            command.arg("--moved");
            cluster.run(server, command);
        }
        assert_waiting(&cluster, &[1, 2], 3);
        cluster.stop();
    }
}

#[test]
fn the_founders_of_a_restored_cluster_wait_too() {
    let (_old, backup) = small_backup();
    let mut cluster = restored(&backup, 3);
    let start = |cluster: &mut Cluster, server| {
        cluster.run(server, cluster.command_in_parent_dir(&format!("serve {server}")));
    };
    start(&mut cluster, 2);
    start(&mut cluster, 3);
    assert_waiting(&cluster, &[2, 3], 1);
    assert!(cluster.output(2).contains("restore again"), "{}", cluster.output(2));
    start(&mut cluster, 1);
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
}

#[test]
fn two_emptied_folders_cannot_outvote_the_one_that_has_the_data() {
    let mut cluster = Cluster::start(3);
    cluster.set("colour", "blue");
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.clear_output();
    for server in [2, 3] {
        fs::remove_dir_all(cluster.folder(server)).expect("it exists");
        cluster.start_server(server);
    }
    assert_waiting(&cluster, &[2, 3], 1);
    cluster.start_server(1);
    for server in [2, 3] {
        assert_eq!(cluster.wait_for_exit(server), Some(2));
        assert!(cluster.output(server).contains("has lost its folder"));
    }
    cluster.stop();
    let (code, said) = cluster.run_in_parent_dir("backup --from granary/s1 rescued.backup");
    assert!(code == 0 && said.contains("has 1 key"), "{said}");
}

#[test]
fn an_added_voter_with_an_emptied_folder_is_refused_before_it_takes_part() {
    let mut cluster = Cluster::start(1);
    let added = cluster.add();
    cluster.write_and_wait_until_applied();
    cluster.stop_one(added);
    fs::remove_dir_all(cluster.folder(added)).expect("it exists");
    cluster.assert_refused(added, "has lost its folder");
    assert!(!cluster.folder(added).exists());
}

#[test]
fn the_only_founder_does_not_start_without_its_folder() {
    for added_servers in [0, 2] {
        let mut cluster = Cluster::start(1);
        for _ in 0..added_servers {
            cluster.add();
        }
        cluster.set("colour", "blue");
        cluster.stop();
        let unmounted = cluster.data_dir().with_file_name("unmounted");
        fs::rename(cluster.folder(1), &unmounted).expect("it exists");
        let before = FolderCopy::of(&cluster.data_dir());
        cluster.assert_refused(1, "s1 has lost its folder");
        fs::create_dir_all(cluster.folder(1).join("lost+found")).expect("it can be made");
        cluster.assert_refused(1, "mount its disk");
        let (code, said) = cluster.run_in_parent_dir("serve 1 --moved");
        assert!(code == 2 && said.contains("s1 has lost its folder"), "{said}");
        before.assert_unchanged(&cluster.data_dir());

        fs::remove_dir_all(cluster.folder(1)).expect("it exists");
        fs::rename(&unmounted, cluster.folder(1)).expect("it exists");
        (1..=1 + added_servers).for_each(|server| cluster.start_server(server));
        assert_eq!(cluster.ask(&["GET", "colour"]), Answer::bulk("blue"));
    }
}

#[test]
fn no_cluster_is_created_around_a_folder_that_has_only_its_record_left() {
    let mut cluster = Cluster::start(1);
    cluster.set("colour", "blue");
    cluster.stop();
    fs::remove_file(cluster.data_dir().join("cluster")).expect("it exists");
    for name in ["server", "log"] {
        fs::remove_file(cluster.folder(1).join(name)).expect("it exists");
    }
    let before = FolderCopy::of(&cluster.data_dir());
    cluster.assert_refused(1, "cluster is gone");
    before.assert_unchanged(&cluster.data_dir());
}

#[test]
fn the_only_founders_first_start_may_be_killed_at_any_sync() {
    if clean_command("strace").arg("-V").output_or_timeout().is_err() {
        return left_out("strace");
    }
    // Returns whether the start got as far as this call.
    let kill_at = |call: &str, count: u32| {
        let mut cluster = Cluster::stopped(1);
        let mut command = clean_command("strace");
        let injection = format!("inject={call}:signal=KILL:when={count}");
        command.args(["-D", "-o", "/dev/null", "-e", &injection, PROGRAM]);
        command.args(cluster.command(1).get_args());
        cluster.run(1, command);
        wait_until("s1 to end or lead", || {
            cluster.has_ended(1) || cluster.output(1).contains("s1 leads")
        });
        let was_killed = !cluster.output(1).contains("s1 leads");
        cluster.kill(1);
        cluster.start_server(1);
        cluster.set("colour", "blue");
        was_killed
    };
    for call in ["fsync", "fdatasync"] {
        let kills = (1..20).take_while(|count| kill_at(call, *count)).count();
        assert!(kills >= 3, "{call}: {kills}");
    }
}

#[test]
fn only_the_start_that_creates_a_cluster_says_so() {
    const CREATION: &str = "creates a new cluster of 3 servers with an empty store";
    let mut cluster = Cluster::start(3);
    cluster.stop();
    cluster = cluster.start_with("");
    let outputs: String = (1..=3).map(|server| cluster.output(server)).collect();
    assert_eq!(outputs.matches(CREATION).count(), 1, "{outputs}");
}
