//! Every file of a cleanly stopped folder, with every kind of damage.
//!
//! Either the server starts and has lost nothing, or it is refused, its folder is unchanged, and putting the file back
//! cures it. No peer is harmed, and `run` never takes a part of a record for the whole.

use crate::support::effort::short_or_long;
use crate::support::environment::clean_command;
use crate::support::servers::cluster::{Cluster, PROGRAM, code_and_output};
use crate::support::servers::folder_copy::FolderCopy;
use crate::support::servers::redis::{self, Answer};
use crate::support::wait::{wait_for, wait_until};
use std::fs;
use std::path::{Path, PathBuf};
use std::thread;

#[derive(Clone, Copy, PartialEq, Debug)]
enum Start {
    Refused,
    Serves,
    /// The file is plain text, and some damage is a valid edit.
    Either,
}

/// The files of s1, without the index of a snapshot.
const FILES: [(&str, Start); 9] = [
    ("cluster", Start::Either),
    ("s1/server", Start::Refused),
    ("s1/log", Start::Refused),
    ("s1/log.snapshot", Start::Refused),
    ("s1/progress", Start::Serves),
    ("s1/record", Start::Serves),
    ("s1/record.log", Start::Serves),
    ("s1/record.log.snapshot", Start::Serves),
    ("s1/lock", Start::Serves),
];

#[derive(Clone, Copy, PartialEq, Debug)]
enum Damage {
    /// One bit, this many hundredths into the file.
    Flipped(usize),
    /// This many hundredths are left, and at least two bytes are gone.
    Cut(usize),
    Missing,
    FromEarlierLife,
    FromEarlierRun,
    /// A copy from the last life, taken while the server ran.
    FromWhileItRan,
}

/// The short form of the test has the first three.
const DAMAGES: [Damage; 13] = [
    Damage::Flipped(50),
    Damage::Cut(100),
    Damage::FromEarlierLife,
    Damage::Cut(0),
    Damage::Missing,
    Damage::FromWhileItRan,
    Damage::FromEarlierRun,
    Damage::Flipped(0),
    Damage::Flipped(10),
    Damage::Flipped(90),
    Damage::Flipped(100),
    Damage::Cut(50),
    Damage::Cut(90),
];

#[test]
fn any_damage_to_a_lone_server_loses_nothing_or_is_cured_by_putting_the_file_back() {
    try_all_damage(1);
}

#[test]
fn any_damage_to_one_of_three_servers_also_leaves_its_peers_unharmed() {
    try_all_damage(3);
}

/// Most of the time goes to waiting for elections, so three clusters share the files.
fn try_all_damage(servers: usize) {
    thread::scope(|scope| {
        for first in 0..3 {
            scope.spawn(move || {
                let mut subject = Subject::new(servers);
                for (kind, expected) in FILES.into_iter().skip(first).step_by(3) {
                    for damage in &DAMAGES[..short_or_long(3, DAMAGES.len())] {
                        subject.try_damage(kind, *damage, expected);
                    }
                }
            });
        }
    });
}

struct Subject {
    cluster: Cluster,
    servers: usize,
    current: FolderCopy,
    earlier_run: FolderCopy,
    earlier_life: FolderCopy,
    while_it_ran: FolderCopy,
    /// What `run` prints for the current folder.
    whole_run: String,
}

impl Subject {
    fn new(servers: usize) -> Self {
        let mut cluster = Cluster::stopped(servers).start_with("--max-log 2K");
        let stop_and_copy = |cluster: &mut Cluster| {
            write_until_snapshot(cluster);
            cluster.wait_until_all_have_met();
            cluster.stop();
            FolderCopy::of(&cluster.data_dir())
        };
        let start_all =
            |cluster: &mut Cluster| (1..=servers).for_each(|it| cluster.start_server(it));
        write_until_snapshot(&cluster);
        begin_run(&cluster, servers, 1);
        let earlier_run = stop_and_copy(&mut cluster);
        start_all(&mut cluster);
        write_until_snapshot(&cluster);
        begin_run(&cluster, servers, 2);
        let earlier_life = stop_and_copy(&mut cluster);
        start_all(&mut cluster);
        write_until_snapshot(&cluster);
        let while_it_ran = FolderCopy::of(&cluster.data_dir());
        cluster.set("last", "write");
        stop_and_copy(&mut cluster);
        // A start deletes the old snapshot that a stop may have left.
        start_all(&mut cluster);
        cluster.write_and_wait_until_applied();
        cluster.wait_until_all_have_met();
        cluster.stop();
        let current = FolderCopy::of(&cluster.data_dir());
        let whole_run = cluster.replay_records(0, &[]);
        let is_listed = |path: &&PathBuf| FILES.iter().any(|(kind, _)| is_of_kind(path, kind));
        let own = current.0.keys().filter(|path| path.starts_with("s1"));
        assert_eq!(own.clone().filter(is_listed).count(), own.count(), "the table has every file");
        Self { cluster, servers, current, earlier_run, earlier_life, while_it_ran, whole_run }
    }

    /// The damaged content; `None` if the file is missing.
    fn damaged(&self, kind: &str, damage: Damage) -> Option<Vec<u8>> {
        let content = |backup: &FolderCopy| backup.0[&find(backup, kind)].clone();
        let mut bytes = content(&self.current);
        let length = bytes.len();
        match damage {
            Damage::Flipped(_) if length == 0 => {}
            Damage::Flipped(share) => bytes[(length - 1) * share / 100] ^= 1,
            Damage::Cut(share) => bytes.truncate(length.saturating_sub(2) * share / 100),
            Damage::Missing => return None,
            Damage::FromEarlierLife => bytes = content(&self.earlier_life),
            Damage::FromEarlierRun => bytes = content(&self.earlier_run),
            Damage::FromWhileItRan => bytes = content(&self.while_it_ran),
        }
        Some(bytes)
    }

    fn try_damage(&mut self, kind: &str, damage: Damage, expected: Start) {
        let name = find(&self.current, kind);
        let good = self.current.0[&name].clone();
        let bad = self.damaged(kind, damage);
        if bad.as_ref() == Some(&good) {
            return;
        }
        println!("{} of {} servers: {damage:?}", name.display(), self.servers);
        let top = self.cluster.data_dir();
        let path = top.join(&name);
        self.current.restore(&top);
        put(&path, bad.as_deref());
        let (code, said) = self.replay();
        assert!(code != 0 || said == self.whole_run, "{said}");

        // The peers share the file `cluster`, so they start before it is damaged.
        put(&path, Some(&good));
        (2..=self.servers).for_each(|peer| self.cluster.start_server(peer));
        (2..=self.servers).for_each(|peer| self.cluster.wait_until_it_listens(peer));
        put(&path, bad.as_deref());
        let before = FolderCopy::of(&self.cluster.folder(1));
        if let Some(said) = self.start() {
            assert_ne!(expected, Start::Serves, "{said}");
            let file = name.file_name().expect("it has one").to_string_lossy();
            assert!(said.contains(&*file) && said.contains(" back"), "{said}");
            before.assert_unchanged(&self.cluster.folder(1));
            assert_eq!(fs::read(&path).ok(), bad);
            put(&path, Some(&good));
            assert_eq!(self.start(), None);
        } else {
            assert_ne!(expected, Start::Refused);
        }

        assert_eq!(self.cluster.ask(&["GET", "last"]), Answer::bulk("write"));
        self.cluster.wait_until_all_have_met();
        self.cluster.wait_until_all_agree();
        assert_eq!(self.cluster.info_number(1, "keys"), 4);
        self.cluster.stop();
        // Without a record of this run, the server has begun one, which is whole.
        if kind == "s1/record" && !matches!(damage, Damage::Missing | Damage::FromEarlierRun) {
            let (code, said) = self.replay();
            assert!(said.contains("`granary-tui new-run`"), "{code}: {said}");
        }
    }

    /// Starts s1. `Some`: it is refused, with these words.
    fn start(&mut self) -> Option<String> {
        let said_before = self.cluster.output(1).len();
        let mut command = clean_command(PROGRAM);
        command.args(["serve", "1", "--max-log", "2K", "--data"]).arg(self.cluster.data_dir());
        self.cluster.run(1, command);
        let is_refused = wait_for("the server to listen or exit", || {
            let is_up = redis::ask(&self.cluster.endpoint(1), &["PING"]).is_ok();
            let has_ended = self.cluster.has_ended(1);
            (is_up || has_ended).then_some(has_ended)
        });
        if !is_refused {
            return None;
        }
        assert_eq!(self.cluster.wait_for_exit(1), Some(2));
        Some(self.cluster.output(1).split_off(said_before))
    }

    fn replay(&self) -> (i32, String) {
        code_and_output(clean_command(PROGRAM).arg("run").arg(self.cluster.data_dir()))
    }
}

/// Writes to two keys until s1 has a new snapshot, and all servers agree.
fn write_until_snapshot(cluster: &Cluster) {
    let before = cluster.info_number(1, "snapshot_index");
    wait_until("a new snapshot", || {
        cluster.fill(2, 2);
        cluster.info_number(1, "snapshot_index") > before
    });
    cluster.wait_until_all_agree();
}

fn begin_run(cluster: &Cluster, servers: usize, run: usize) {
    assert_eq!(cluster.admin("new-run").0, 0);
    for server in 1..=servers {
        wait_until("the server to begin a new run", || {
            cluster.output(server).matches("begins a new run").count() == run
        });
    }
}

fn is_of_kind(path: &Path, kind: &str) -> bool {
    path.to_string_lossy().split('-').next() == Some(kind)
}

/// Of several snapshots, the latest.
fn find(backup: &FolderCopy, kind: &str) -> PathBuf {
    let paths = backup.0.keys().filter(|path| is_of_kind(path, kind));
    let whole = paths.filter(|path| path.extension().is_none_or(|it| it != "tmp"));
    whole.max_by_key(|path| (path.as_os_str().len(), *path)).expect("the folder has one").clone()
}

fn put(path: &Path, bytes: Option<&[u8]>) {
    match bytes {
        Some(bytes) => fs::write(path, bytes).expect("it can be written"),
        None => fs::remove_file(path).expect("it can be deleted"),
    }
}
