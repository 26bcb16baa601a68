//! A founder with a new folder takes no part in Raft until every other founder has accepted it.

use super::backup::{restored, small_backup};
use crate::support::servers::cluster::Cluster;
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
                let answer = redis::ask(cluster.address(server), command).expect("it answers");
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
