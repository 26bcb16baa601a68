//! While a log or a snapshot is damaged, nothing deletes the records, which may be the last copy of acknowledged writes.

use super::salvage::{damage_value, stopped_with_snapshot};
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::{FolderCopy, edit};
use crate::support::servers::redis::Answer;
use crate::support::wait::wait_until;
use std::fs;
use std::path::Path;

fn cut_in_half(path: &Path) {
    edit(path, |bytes| bytes.truncate(bytes.len() / 2));
}

/// A stopped lone server that had ten keys, and whose log has lost its second half.
fn with_log_cut_short() -> Cluster {
    let mut cluster = Cluster::start(1);
    cluster.fill(10, 10);
    cluster.stop();
    cut_in_half(&cluster.folder(1).join("log"));
    cluster
}

/// Runs the first `backup` command in a message, which must say that the records hold all ten keys.
#[track_caller]
fn assert_leads_to_all_keys(cluster: &Cluster, message: &str) {
    let command = message.split('`').find_map(|part| part.strip_prefix("granary-tui backup "));
    let command = command.expect("the message names a command");
    let (_, said) = cluster.run_in_parent_dir(&format!("backup {command}"));
    assert!(said.contains("The records hold more: 10 keys"), "{said}");
}

#[test]
fn new_run_is_refused_and_names_the_way_to_recover() {
    let cluster = with_log_cut_short();
    let before = FolderCopy::of(&cluster.data_dir());
    let (code, said) = cluster.admin("new-run");
    assert!(code == 2 && said.contains("is cut short"), "{said}");
    before.assert_unchanged(&cluster.data_dir());
    assert_leads_to_all_keys(&cluster, &said);
}

#[test]
fn any_damage_to_a_log_or_snapshot_blocks_new_run_whatever_else_is_damaged() {
    let (cluster, _) = stopped_with_snapshot();
    let folder = cluster.folder(1);
    let intact = FolderCopy::of(&folder);
    let is_snapshot =
        |name: &&std::path::PathBuf| name.to_string_lossy().starts_with("log.snapshot-");
    let snapshot = intact.0.keys().rfind(is_snapshot).expect("there is one");
    let damages: [fn(&Path); 4] = [
        cut_in_half,
        |path| edit(path, Vec::clear),
        |path| edit(path, |bytes| bytes[40] ^= 1),
        |path| fs::remove_file(path).expect("it exists"),
    ];
    for damage in damages {
        for name in [Path::new("log"), snapshot] {
            for also_missing in [None, Some("server"), Some("progress")] {
                intact.restore(&folder);
                damage(&folder.join(name));
                if let Some(other) = also_missing {
                    fs::remove_file(folder.join(other)).expect("it exists");
                }
                let (code, said) = cluster.admin("new-run");
                assert_eq!(code, 2, "{name:?}, {also_missing:?}: {said}");
                assert!(folder.join("record").exists());
            }
        }
        for name in ["record", "progress", "server"] {
            intact.restore(&folder);
            damage(&folder.join(name));
            let (code, said) = cluster.admin("new-run");
            assert_eq!(code, 0, "{name}: {said}");
        }
    }
}

#[test]
fn running_servers_keep_their_records_until_the_damaged_folder_is_moved_away() {
    let mut cluster = Cluster::start(3);
    cluster.set("planet", "Neptune");
    cluster.write_and_wait_until_applied();
    cluster.stop_one(3);
    damage_value(&cluster, 3, "Neptune");
    let (code, said) = cluster.admin("new-run");
    assert!(code == 2 && said.contains("s3/log"), "{said}");
    cluster.write_and_wait_until_applied();
    assert!(!cluster.output(1).contains("new run") && !cluster.output(2).contains("new run"));

    fs::rename(cluster.folder(3), cluster.data_dir().with_file_name("s3")).expect("it exists");
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.wait_for_output(1, "s1 begins a new run");
}

#[test]
fn moved_keeps_a_copy_before_it_accepts_a_loss() {
    for has_server_file in [true, false] {
        let mut cluster = with_log_cut_short();
        if !has_server_file {
            fs::remove_file(cluster.folder(1).join("server")).expect("it exists");
        }
        let before = FolderCopy::of(&cluster.folder(1));
        cluster = cluster.start_with("--moved");
        assert!(matches!(cluster.ask(&["DBSIZE"]), Answer::Number(..10)));
        assert_eq!(cluster.admin("new-run").0, 0);
        before.assert_unchanged(&cluster.data_dir().join("s1.before-moved/s1"));
        assert_leads_to_all_keys(&cluster, &cluster.output(1));

        // A start that loses nothing makes no copy, and a second loss does not replace the first copy.
        let second_copy = cluster.data_dir().join("s1.before-moved-2");
        cluster.stop();
        cluster = cluster.start_with("--moved");
        assert!(!second_copy.exists());
        cluster.stop();
        cut_in_half(&cluster.folder(1).join("log"));
        cluster = cluster.start_with("--moved");
        assert!(second_copy.join("s1/record").exists());
        before.assert_unchanged(&cluster.data_dir().join("s1.before-moved/s1"));
    }
}

#[test]
fn moved_changes_nothing_if_the_copy_cannot_be_made() {
    let mut cluster = with_log_cut_short();
    let before = FolderCopy::of(&cluster.data_dir());
    cluster.start_after(1, "ulimit -f 4; set -- \"$@\" --moved");
    assert_eq!(cluster.wait_for_exit(1), Some(2));
    assert!(cluster.output(1).contains("without keeping a copy"), "{}", cluster.output(1));
    before.assert_unchanged(&cluster.data_dir());
}

#[test]
fn a_running_server_whose_log_was_damaged_refuses_a_new_run() {
    let mut cluster = Cluster::start(1);
    cluster.fill(10, 10);
    edit(&cluster.folder(1).join("log"), Vec::clear);
    let (code, said) = cluster.admin("new-run");
    assert!(code == 2 && said.contains("run `granary-tui backup` now"), "{said}");
    assert!(cluster.run_in_parent_dir("backup store.backup").1.contains("has 10 keys"));
    cluster.kill(1);
    assert_leads_to_all_keys(&cluster, &cluster.admin("new-run").1);
}

#[test]
fn writes_and_snapshots_in_progress_are_not_taken_for_damage() {
    let cluster = Cluster::stopped(3).start_with("--max-log 16K");
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| cluster.fill(3000, 50));
        wait_until("the writes to end", || {
            let (code, said) = cluster.admin("new-run");
            assert_ne!(code, 2, "{said}");
            cluster.set("between", "runs");
            writer.is_finished()
        });
    });
}

#[test]
fn any_running_server_whose_log_was_damaged_blocks_a_new_run_for_all() {
    for damaged in 1..=3 {
        let cluster = Cluster::start(3);
        cluster.set("planet", "Neptune");
        cluster.write_and_wait_until_applied();
        damage_value(&cluster, damaged, "Neptune");
        let (code, said) = cluster.admin("new-run");
        assert!(code == 2 && said.contains(&format!("s{damaged}/log")), "{said}");
        cluster.write_and_wait_until_applied();
        assert!((1..=3).all(|server| !cluster.output(server).contains("new run")));
    }
}

#[test]
fn a_damaged_server_that_learns_of_a_new_run_later_exits_and_keeps_its_record() {
    let mut cluster = Cluster::start(3);
    cluster.set("planet", "Neptune");
    cluster.write_and_wait_until_applied();
    cluster.pause(3);
    damage_value(&cluster, 3, "Neptune");
    let before = fs::read(cluster.folder(3).join("record")).expect("it exists");
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.resume();
    assert_eq!(cluster.wait_for_exit(3), Some(2));
    assert!(cluster.output(3).contains("s3/log"), "{}", cluster.output(3));
    assert!(fs::read(cluster.folder(3).join("record")).expect("it exists").starts_with(&before));
    assert_eq!(cluster.ask(&["GET", "planet"]), Answer::bulk("Neptune"));
}
