//! Servers whose logs have the same terms and indexes, but whose stores differ, because an old copy of a folder took part.

use super::backup::restored;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::FolderCopy;
use crate::support::servers::redis::Answer;
use crate::support::wait::wait_until;
use granary::command::Command;
use granary::ids::Index;
use granary::state::Store;

/// Starts two servers, sets a key, and stops them. Returns the term and the index of the write.
fn write_with(cluster: &mut Cluster, servers: [usize; 2], key: &str, value: &str) -> [u64; 2] {
    for server in servers {
        cluster.start_server(server);
    }
    cluster.set(key, value);
    cluster.wait_until_all_agree();
    let position = ["term", "last_index"].map(|field| cluster.info_number(servers[0], field));
    // The follower stops first, or the leader would hand over, and begin another term.
    let (leader, follower) = (cluster.leader(), cluster.follower());
    cluster.stop_one(follower);
    cluster.stop_one(leader);
    position
}

/// A stopped cluster in which only s1 has `harbour=Bergen`, and only s2 and s3 have `ferry=late`, in the same entry.
fn with_two_histories() -> Cluster {
    // The two histories match only if each needs the same number of elections.
    for _ in 0..20 {
        let mut cluster = Cluster::stopped(3).with_steady_leader().start_with("");
        cluster.set("harbour", "Oslo");
        cluster.wait_until_all_agree();
        let leader = cluster.leader();
        (1..=3).filter(|server| *server != leader).for_each(|server| cluster.stop_one(server));
        cluster.stop();
        let old_copy = FolderCopy::of(&cluster.folder(3));
        let first = write_with(&mut cluster, [1, 3], "harbour", "Bergen");
        old_copy.restore(&cluster.folder(3));
        if write_with(&mut cluster, [2, 3], "ferry", "late") == first {
            cluster.clear_output();
            return cluster;
        }
    }
    panic!("the two histories never had the same terms");
}

#[track_caller]
fn assert_exits_for_its_store(cluster: &mut Cluster, server: usize) {
    assert_eq!(cluster.wait_for_exit(server), Some(2), "{}", cluster.output(server));
    let before = FolderCopy::of(&cluster.folder(server));
    let said = cluster.output(server);
    assert!(said.contains("different store") && said.contains("one backup per folder"), "{said}");
    cluster.assert_refused(server, "different store");
    let (code, said) = cluster.run_in_parent_dir(&format!("serve {server} --moved"));
    assert!(code == 2 && said.contains("different store"), "{said}");
    let (code, said) = cluster.admin("new-run");
    assert!(code == 2 && said.contains("different store"), "{said}");
    before.assert_unchanged(&cluster.folder(server));
}

/// Backs up one folder, and returns the values of `harbour` and `ferry` in that backup.
fn values_in_backup(cluster: &Cluster, server: usize) -> [Answer; 2] {
    let file = format!("s{server}.backup");
    let (code, said) =
        cluster.run_in_parent_dir(&format!("backup --from granary/s{server} {file}"));
    assert!(code == 0 && said.contains("Acknowledged writes may be missing"), "{said}");
    let mut new = restored(&cluster.data_dir().with_file_name(file), 1);
    new.run(1, new.command_in_parent_dir("serve 1"));
    ["harbour", "ferry"].map(|key| new.ask(&["GET", key]))
}

#[test]
fn without_a_majority_for_either_store_both_servers_exit_and_each_keeps_its_writes() {
    let mut cluster = with_two_histories();
    let assert_no_joint_backup = |cluster: &Cluster| {
        for folders in
            ["granary/s1 --from granary/s2", "granary/s3 --from granary/s2 --from granary/s1"]
        {
            let (code, said) =
                cluster.run_in_parent_dir(&format!("backup --from {folders} both.backup"));
            assert!(code == 2 && said.contains("one backup per folder"), "{said}");
            assert!(!cluster.data_dir().with_file_name("both.backup").exists());
        }
    };
    assert_no_joint_backup(&cluster);
    let (code, said) =
        cluster.run_in_parent_dir("backup --from granary/s2 --from granary/s3 same.backup");
    assert_eq!(code, 0, "{said}");

    cluster.start_server(1);
    cluster.start_server(2);
    assert_exits_for_its_store(&mut cluster, 1);
    assert_exits_for_its_store(&mut cluster, 2);
    assert_no_joint_backup(&cluster);
    assert_eq!(values_in_backup(&cluster, 1), [Answer::bulk("Bergen"), Answer::Nothing]);
    assert_eq!(values_in_backup(&cluster, 2), [Answer::bulk("Oslo"), Answer::bulk("late")]);
}

#[test]
fn under_load_only_the_server_outside_the_majority_exits() {
    let mut cluster = with_two_histories();
    // s1 would refuse s3, so a new server takes its place.
    cluster.start_server(2);
    cluster.start_server(3);
    let added = cluster.add();
    cluster.change_members("remove 3");
    assert_eq!(cluster.wait_for_exit(3), Some(0));
    cluster.start_server(1);
    let mut writes = 0;
    wait_until("s1 to exit", || {
        writes += 1;
        cluster.set("count", &writes.to_string());
        cluster.has_ended(1)
    });
    assert_exits_for_its_store(&mut cluster, 1);
    cluster.write_and_wait_until_applied();
    assert_eq!(cluster.running(), [2, added]);
    assert_eq!(cluster.ask(&["GET", "ferry"]), Answer::bulk("late"));
}

/// Servers of different releases compare these hashes, so they must never change.
#[test]
fn the_hash_of_a_store_is_the_same_in_every_release() {
    let mut store = Store::default();
    assert_eq!(store.hash(), 0);
    for (index, (key, value)) in
        (1..).zip([("harbour", "Bergen"), ("a key of more than 16 bytes", ""), ("\0", "é")])
    {
        store.apply(Index(index), &Command::Set { key: key.as_bytes(), value: value.as_bytes() });
    }
    assert_eq!(format!("{:016x}", store.hash()), "279a9991754106df");
}
