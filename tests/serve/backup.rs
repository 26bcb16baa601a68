//! `backup` of a running cluster, and `restore`.

use crate::support::environment::clean_command;
use crate::support::servers::cluster::{Cluster, PROGRAM, code_and_output, signal};
use crate::support::servers::folder_copy::{FolderCopy, edit};
use crate::support::servers::redis::{self, Answer, Connection, Endpoint};
use crate::support::wait::{Deadline, wait_for, wait_until};
use granary::serve::{AdminError, Backup};
use std::fs;
use std::net::TcpListener;
use std::ops::ControlFlow;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::thread;

/// Writes the file `store.backup` beside a cluster's folder.
#[track_caller]
pub fn back_up(cluster: &Cluster) -> PathBuf {
    let (code, said) = cluster.run_in_parent_dir("backup store.backup");
    assert_eq!(code, 0, "{said}");
    cluster.data_dir().with_file_name("store.backup")
}

fn restore_into(cluster: &Cluster, file: &Path) -> (i32, String) {
    cluster.run_in_parent_dir(&format!(
        "restore {} --at {}",
        file.display(),
        cluster.founders_option()
    ))
}

/// A new cluster from a backup, not started.
#[track_caller]
pub fn restored(file: &Path, servers: usize) -> Cluster {
    let cluster = Cluster::stopped(servers);
    let (code, said) = restore_into(&cluster, file);
    assert_eq!(code, 0, "{said}");
    cluster
}

/// One server with `x=5`, and its backup.
pub fn small_backup() -> (Cluster, PathBuf) {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let file = back_up(&cluster);
    (cluster, file)
}

/// Sets 24 keys to values of 1 MB, which is more than the buffers of a connection hold.
pub fn fill_with_large_values(cluster: &Cluster) {
    let value = "v".repeat(1_000_000);
    (0..24).for_each(|key| cluster.set(&format!("large{key}"), &value));
}

fn names_in_parent_dir(cluster: &Cluster, prefix: &str) -> Vec<String> {
    let entries = fs::read_dir(cluster.data_dir().join("..")).expect("it can be listed").flatten();
    let names = entries.map(|entry| entry.file_name().to_string_lossy().into_owned());
    names.filter(|name| name.starts_with(prefix)).collect()
}

/// Sets `n0`, `n1` and so on, each until it is acknowledged, and counts them.
fn write_in_order(servers: &[Endpoint], count: &AtomicUsize, is_over: &AtomicBool) {
    for server in servers.iter().cycle().take_while(|_| !is_over.load(SeqCst)) {
        let number = count.load(SeqCst);
        let answer = redis::ask(server, &["SET", &format!("n{number}"), &format!("{number:0500}")]);
        if answer.is_ok_and(|answer| answer == Answer::simple("OK")) {
            count.fetch_add(1, SeqCst);
        }
        // This only limits the load.
        thread::sleep(std::time::Duration::from_millis(1));
    }
}

#[test]
fn a_backup_under_load_has_every_acknowledged_write_through_a_kill_and_a_snapshot() {
    let mut cluster = Cluster::stopped(3).start_with("--max-log 1M");
    fill_with_large_values(&cluster);
    let servers: Vec<_> = (1..=3).map(|server| cluster.endpoint(server)).collect();
    let file = cluster.data_dir().with_file_name("store.backup");
    let count = AtomicUsize::new(0);
    let is_over = AtomicBool::new(false);
    let acknowledged = thread::scope(|scope| {
        let _end = super::workload::SetOnDrop(&is_over);
        scope.spawn(|| write_in_order(&servers, &count, &is_over));
        wait_until("20 acknowledged writes", || count.load(SeqCst) >= 20);
        let acknowledged = count.load(SeqCst);
        let top = cluster.data_dir();
        let mut killed = None;
        // While the leader is in the middle of sending, it serves clients, takes a snapshot, and is killed.
        let backup = Backup::new(&file, |line| {
            if line.contains("writing") && killed.is_none() {
                let leader = cluster.leader();
                let base = cluster.info_number(leader, "snapshot_index");
                let deadline = Deadline::start();
                while cluster.info_number(leader, "snapshot_index") == base {
                    deadline.check("a new snapshot");
                    fill_with_large_values(&cluster);
                }
                cluster.kill(leader);
                killed = Some(leader);
            }
            ControlFlow::Continue(())
        });
        let notices = backup.save_cluster(&top).expect("another leader sends it");
        let killed = killed.expect("it was under way");
        assert!(!notices[0].to_string().contains(&format!("from s{killed}")), "{notices:?}");
        acknowledged
    });
    assert_eq!(names_in_parent_dir(&cluster, "store"), ["store.backup"]);

    let new = restored(&file, 2).start_with("");
    let Answer::Number(keys) = new.ask(&["DBSIZE"]) else { panic!("it is a number") };
    let written = usize::try_from(keys).expect("it is small") - 24;
    assert!((acknowledged..=count.load(SeqCst) + 1).contains(&written), "{written}");
    for number in 0..written {
        assert_eq!(
            new.ask(&["GET", &format!("n{number}")]),
            Answer::Bulk(format!("{number:0500}"))
        );
    }
}

#[test]
fn a_backup_is_of_one_moment_and_a_second_one_waits_for_it() {
    let cluster = Cluster::start(1);
    fill_with_large_values(&cluster);
    cluster.set("z", "before");
    let file = cluster.data_dir().with_file_name("first.backup");
    let mut second = None;
    let first = Backup::new(&file, |line| {
        if line.contains("writing") && second.is_none() {
            cluster.set("z", "after");
            let give_up = |line: &str| {
                second = Some(line.to_owned());
                ControlFlow::Break(())
            };
            let result =
                Backup::new(file.with_extension("2"), give_up).save_cluster(&cluster.data_dir());
            assert!(result.is_err());
        }
        ControlFlow::Continue(())
    });
    first.save_cluster(&cluster.data_dir()).expect("it is written");
    assert_eq!(second.as_deref(), Some("waiting for another backup to end"));
    assert_eq!(restored(&file, 1).start_with("").ask(&["GET", "z"]), Answer::bulk("before"));
    back_up(&cluster);
}

#[test]
fn a_leader_without_a_majority_sends_no_backup_and_the_earlier_file_stays() {
    let mut cluster = Cluster::stopped(2);
    // Without checkquorum, a leader never notices that it is alone.
    let addresses = format!("s1 {}\ns2 {}", cluster.address(1), cluster.address(2));
    fs::create_dir(cluster.data_dir()).expect("a folder can be made");
    let text = format!("word 1\ntick 20\n{addresses}\n\ncluster 2\nset prevote on\n");
    fs::write(cluster.data_dir().join("cluster"), text).expect("it can be written");
    cluster = cluster.start_with("");
    cluster.set("x", "5");
    let file = back_up(&cluster);
    let earlier = fs::read(&file).expect("the file is there");
    cluster.set("x", "6");
    cluster.kill(cluster.follower());
    let (code, said) = cluster.run_in_parent_dir("backup store.backup");
    assert!(code == 1 && said.contains("--from"), "{said}");
    assert!(fs::read(&file).expect("the file is there") == earlier);
    assert_eq!(names_in_parent_dir(&cluster, "store"), ["store.backup"]);
}

#[test]
fn a_backup_that_cannot_be_written_or_is_interrupted_leaves_nothing() {
    let (cluster, file) = small_backup();
    let earlier = fs::read(&file).expect("the file is there");
    cluster.fill(200, 200);
    let mut limited = clean_command("sh");
    limited.args(["-c", "ulimit -f 100; exec \"$0\" backup store.backup", PROGRAM]);
    let (code, said) = code_and_output(limited.current_dir(cluster.data_dir().join("..")));
    assert!(code == 1 && said.contains("cannot write store.backup: File too large"), "{said}");
    let stop = |line: &str| {
        if line.contains("writing") { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    };
    let result = Backup::new(&file, stop).save_cluster(&cluster.data_dir());
    assert!(matches!(result, Err(AdminError::Unavailable(_))), "{result:?}");
    assert!(fs::read(&file).expect("the file is there") == earlier);
    assert_eq!(names_in_parent_dir(&cluster, "store"), ["store.backup"]);
}

#[test]
fn a_backup_needs_only_the_file_cluster_and_is_private_and_holds_no_secret() {
    let cluster = Cluster::start(2);
    cluster.set("x", "5");
    let elsewhere = Cluster::stopped(1);
    fs::create_dir(elsewhere.data_dir()).expect("a folder can be made");
    let text = fs::read_to_string(cluster.data_dir().join("cluster")).expect("the file is there");
    fs::write(elsewhere.data_dir().join("cluster"), &text).expect("it can be written");
    fs::write(elsewhere.data_dir().with_file_name("store.backup"), "readable")
        .expect("it can be written");
    let file = back_up(&elsewhere);
    assert_eq!(fs::metadata(&file).expect("it is there").permissions().mode() & 0o777, 0o600);
    let bytes = fs::read(&file).expect("the file is there");
    let word = granary::follow::ClusterFile::read(&text).expect("it is one").word;
    let spellings = [
        format!("{word:x}").into_bytes(),
        word.to_string().into_bytes(),
        word.to_le_bytes().into(),
    ];
    for secret in spellings {
        assert!(!bytes.windows(secret.len()).any(|window| window == secret));
    }
}

#[test]
fn a_backup_replaces_no_file_of_a_cluster_and_no_device() {
    let (cluster, _) = small_backup();
    let made = clean_command("mkfifo").arg(cluster.data_dir().with_file_name("pipe")).status();
    assert!(made.expect("`mkfifo` is there").success());
    fs::copy(cluster.folder(1).join("log"), cluster.data_dir().with_file_name("log"))
        .expect("a copy");
    let refusals = [
        ("granary/s1/log", "is in a server's folder"),
        ("log", "is a server's log"),
        ("granary/cluster", "is the cluster's configuration file"),
        ("granary", "is a folder"),
        ("pipe", "is not a regular file"),
        ("missing/file", "cannot write missing/file"),
    ];
    for (file, why) in refusals {
        let (code, said) = cluster.run_in_parent_dir(&format!("backup {file}"));
        assert!(code == 2 && said.contains(why), "{file}: {said}");
    }
}

#[test]
fn a_server_that_hangs_up_leads_to_the_option_from() {
    let mut cluster = Cluster::start(1);
    cluster.stop();
    let listener = TcpListener::bind(cluster.address(1)).expect("the port is free");
    thread::spawn(move || {
        let (mut stream, _) = listener.accept().expect("the command calls");
        std::io::Read::read_exact(&mut stream, &mut [0; 53])
    });
    let (code, said) = cluster.run_in_parent_dir("backup store.backup");
    assert!(
        code == 1 && said.contains("no leader could send") && said.contains("--from"),
        "{said}"
    );
}

#[test]
fn a_restored_cluster_has_the_store_and_nothing_else_of_the_old_one() {
    let mut old = Cluster::start(1);
    old.set("x", "5");
    let added = old.add();
    let file = back_up(&old);
    old.stop();
    let mut new = restored(&file, 3);
    let old_address = old.address(added).to_string();
    let files = FolderCopy::of(&new.data_dir());
    for (name, bytes) in &files.0 {
        assert!(!String::from_utf8_lossy(bytes).contains(&old_address), "{}", name.display());
    }
    let is_snapshot = |name: &&PathBuf| name.to_string_lossy().contains("log.snapshot-");
    let snapshots: Vec<_> = files.0.keys().filter(is_snapshot).map(|name| &files.0[name]).collect();
    assert!(snapshots.len() == 3 && snapshots.iter().all(|bytes| *bytes == snapshots[0]));

    // The window follows a founder that starts after it has opened.
    new.start_server(1);
    let mut recording = wait_for("the records to open", || {
        granary::serve::Recording::open(&new.data_dir(), |rules| rules).ok()
    });
    recording.simulation("granary", 1 << 30, None);
    (2..=3).for_each(|server| new.start_server(server));
    assert_eq!(new.ask(&["GET", "x"]), Answer::bulk("5"));
    new.add();
    new.write_and_wait_until_applied();
    new.stop();
    wait_until("the end of the records", || recording.news().expect("the records fit").is_over);
    assert_eq!(new.replay_records(0, &["--state"]).matches("kv={something=new x=5}").count(), 4);
}

#[test]
fn a_founder_without_the_restored_snapshot_is_refused_even_with_the_override() {
    let (mut old, file) = small_backup();
    old.stop();
    let mut new = restored(&file, 2);
    fs::remove_dir_all(new.folder(1)).expect("a folder can be deleted");
    new.assert_refused(1, "lacks its snapshot");
    let (code, said) = code_and_output(new.command(1).arg("--moved"));
    assert!(code == 2 && said.contains("lacks its snapshot"), "{said}");
    assert!(!new.folder(1).exists());

    // Neither a folder of the old cluster nor one of another restore takes its place.
    let other = restored(&file, 2);
    for stranger in [old.folder(1), other.folder(1)] {
        fs::create_dir_all(new.folder(1)).expect("a folder can be made");
        FolderCopy::of(&stranger).restore(&new.folder(1));
        let (code, said) = code_and_output(new.command(1).arg("--moved"));
        assert!(code == 2 && said.contains("belongs to a different cluster"), "{said}");
    }
    let text = fs::read_to_string(new.data_dir().join("cluster")).expect("the file is there");
    assert!(granary::follow::ClusterFile::read(&text).is_err());
}

#[test]
fn a_restored_founder_starts_again_after_later_snapshots() {
    let (_old, file) = small_backup();
    let mut new = restored(&file, 1).start_with("--max-log 8K");
    let first = new.info_number(1, "snapshot_index");
    new.fill(40, 2);
    wait_until("a new snapshot", || new.info_number(1, "snapshot_index") > first);
    new.kill(1);
    new.start_server(1);
    assert_eq!(new.ask(&["GET", "x"]), Answer::bulk("5"));
    new.stop();
    new.replay_records(0, &[]);
}

#[test]
fn an_old_server_cannot_join_the_restored_cluster_at_its_address() {
    let mut old = Cluster::start(2);
    old.set("x", "5");
    let file = back_up(&old);
    old.stop_one(1);
    let new_top = old.data_dir().with_file_name("new");
    let words = format!("restore {} --data new --at {}", file.display(), old.founders_option());
    assert_eq!(old.run_in_parent_dir(&words).0, 0);
    old.run(1, old.command_in(1, &new_top));
    old.wait_for_output(1, "s2 has a different file `cluster`");
    let restored = Endpoint { password_file: new_top.join("password"), ..old.endpoint(1) };
    let mut connection = Connection::open(&restored).expect("it listens");
    connection.send(&[["GET", "x"]]).expect("it reads");
    assert!(connection.read().expect("it answers").is_error("CLUSTERDOWN"));
}

#[test]
fn every_damage_to_a_backup_is_refused_and_nothing_is_written() {
    let (cluster, file) = small_backup();
    let good = fs::read(&file).expect("the file is there");
    let data = cluster.data_dir().with_file_name("new");
    let flipped = (0..good.len()).map(|at| {
        let mut bytes = good.clone();
        bytes[at] ^= 1 << (at % 8);
        bytes
    });
    let cut = (0..good.len()).map(|length| good[..length].to_vec());
    for bytes in flipped.chain(cut).chain([[&good[..], b"\n"].concat()]) {
        fs::write(&file, &bytes).expect("it can be written");
        let result = Backup::new(&file, |_| ControlFlow::Continue(())).restore(&data, &[]);
        assert!(matches!(result, Err(AdminError::Refused(_))), "{result:?}");
        assert!(!data.exists());
    }
    fs::write(&file, good).expect("it can be written");
    edit(&file, |bytes| bytes[4] = 2);
    let (code, said) = restore_into(&Cluster::stopped(1), &file);
    assert!(code == 2 && said.contains("has version 2"), "{said}");
}

#[test]
fn a_restore_refuses_a_folder_that_is_not_empty_and_undoes_a_failure() {
    let (mut cluster, _) = small_backup();
    cluster.fill(200, 200);
    let file = back_up(&cluster);
    signal(cluster.pid(1), "INT");
    cluster.wait_for_exit(1);
    let before = FolderCopy::of(&cluster.data_dir());
    let (code, said) = restore_into(&cluster, &file);
    assert!(code == 2 && said.contains("granary is not empty"), "{said}");
    before.assert_unchanged(&cluster.data_dir());

    let mut limited = clean_command("sh");
    limited.args(["-c", "ulimit -f 100; exec \"$0\" restore store.backup --data new", PROGRAM]);
    let (code, said) = code_and_output(limited.current_dir(cluster.data_dir().join("..")));
    assert!(code == 1 && said.contains("File too large"), "{said}");
    assert!(!cluster.data_dir().with_file_name("new").exists());
}

/// On macOS, `poll` does not report that a named pipe was closed. Here it reports nothing at all.
#[test]
fn restoring_from_a_named_pipe_does_not_depend_on_poll() {
    const WITHOUT_POLL: &str = "strace -f -o /dev/null -e inject=?poll,ppoll:retval=0";
    let (cluster, file) = small_backup();
    if cluster.shell(&format!("{WITHOUT_POLL} true")).0 != 0 {
        return crate::support::left_out::left_out("`strace`, or no right to use it");
    }
    fs::copy(file, cluster.data_dir().with_file_name("source")).expect("there is room for a file");
    let (code, said) = cluster.shell(&format!(
        "mkfifo pipe; cat source > pipe & timeout 120 {WITHOUT_POLL} granary-tui restore pipe --data new"
    ));
    assert_eq!(code, 0, "{said}");
}

#[test]
fn a_backup_can_go_to_a_file_system_that_cannot_sync_but_a_server_folder_cannot() {
    const WITHOUT_SYNC: &str = "strace -f -o /dev/null -e inject=fsync,fdatasync:error=EOPNOTSUPP";
    let (cluster, _) = small_backup();
    if cluster.shell(&format!("{WITHOUT_SYNC} true")).0 != 0 {
        return crate::support::left_out::left_out("`strace`, or no right to use it");
    }
    for (words, succeeds) in
        [("backup a", true), ("backup - > b", true), ("restore a --data new", false)]
    {
        let (code, said) = cluster.shell(&format!("{WITHOUT_SYNC} granary-tui {words}"));
        assert_eq!(code == 0, succeeds, "{words}: {said}");
    }
}
