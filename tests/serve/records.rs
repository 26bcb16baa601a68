//! Records: their limit, new runs, and runs that are larger than memory.

use crate::support::loops::LoopGuard;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::folder_copy::edit;
use crate::support::servers::redis::Answer;
use crate::support::wait::{wait_for, wait_until};
use granary::cluster::Setup;
use granary::follow::read_frame;
use granary::follow::record::HEADER;
use granary::serve::Recording;
use granary::session::journal::FileChange;
use granary::session::{NoObserver, Simulation};
use std::fs;
use std::path::PathBuf;

#[test]
fn a_record_at_its_limit_says_so_and_one_command_begins_a_new_run() {
    let mut cluster = Cluster::stopped(3).start_with("--max-record 100K --max-log 16K");
    let mut watching = wait_for("the records to open", || {
        Recording::open(&cluster.data_dir(), |rules| rules).ok()
    });
    assert_eq!(cluster.info(1, "record").as_deref(), Some("on"));
    cluster.change_members("lead 1");
    cluster.fill(400, 3);
    let has_ended = |server| cluster.info(server, "record").is_some_and(|it| it.contains("limit"));
    let full = wait_for("a server's record to end", || (1..=3).find(|server| has_ended(*server)));
    assert!(
        fs::metadata(cluster.folder(full).join("record")).expect("it exists").len() <= 100 << 10
    );
    let why = wait_for("the reader to report an error", || watching.news().err());
    assert!(why.contains("it has reached its limit; `granary-tui new-run` begins"), "{why}");
    assert!(cluster.replay_records(0, &[]).contains("it has reached its limit"));

    cluster.kill(3);
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.set("x", "5");
    cluster.start_server(3);
    cluster.write_and_wait_until_applied();
    for server in 1..=3 {
        assert_eq!(cluster.info(server, "record").as_deref(), Some("on"));
    }
    cluster.stop();
    let printed = cluster.replay_records(0, &["--state"]);
    assert_eq!(printed.matches("something=new x=5}").count(), 3, "{printed}");
    assert!(
        printed.contains("from 3 records replay exactly") && !printed.contains("limit"),
        "{printed}"
    );
}

/// How much of s1's record its file `progress` vouches for; `None` while that file is being written.
fn checked_record_bytes(cluster: &Cluster) -> Option<u64> {
    let bytes = fs::read(cluster.folder(1).join("progress")).ok()?;
    let json = granary::log::codec::frame_at(&bytes, 0, 1)?;
    serde_json::from_slice::<serde_json::Value>(json).ok()?["record"]["length"].as_u64()
}

#[test]
fn a_start_does_not_read_its_record() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 100K");
    let value = "v".repeat(100_000);
    (0..200).for_each(|_| cluster.set("x", &value));
    wait_until("the log to shrink", || cluster.info_number(1, "log_bytes") < 1 << 20);
    wait_for("20 MB of checked record", || {
        checked_record_bytes(&cluster).filter(|bytes| *bytes > 20_000_000)
    });
    cluster.kill(1);
    cluster.start_server(1);
    assert!(cluster.info_number(1, "record_bytes") > 20_000_000);
    if let Some(bytes_read) = cluster.proc_stat(1, "io", "rchar:") {
        assert!(bytes_read < 10_000_000);
    }
    cluster.set("x", "5");
    cluster.stop();
    assert!(cluster.replay_records(0, &["--state"]).contains("kv={x=5}"));
}

#[test]
fn a_run_that_is_larger_than_memory_drops_its_oldest_steps() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 100K");
    let value = "v".repeat(100_000);
    (0..100).for_each(|_| cluster.set("x", &value));
    cluster.set("x", "last");
    cluster.stop();
    let open = |memory| {
        let mut recording = Recording::open(&cluster.data_dir(), |rules| rules).expect("it opens");
        recording.simulation("granary", memory, None)
    };
    let (whole, end) = (open(1 << 30), open(3 << 20));
    assert_eq!(whole.servers().dropped_steps_notice(), None);
    assert!(end.servers().dropped_steps_notice().is_some());
}

#[test]
fn a_run_without_one_of_its_records_is_refused() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    cluster.stop();
    fs::remove_file(cluster.folder(2).join("record")).expect("the record can be deleted");
    let said = cluster.replay_records(1, &[]);
    let line = "granary: s2's record is missing or incomplete: use `granary-tui new-run`";
    assert!(said.contains(line), "{said}");
}

#[test]
fn a_run_without_old_records_begins_with_the_logs() {
    let mut cluster = Cluster::start(3);
    cluster.set("x", "5");
    cluster.wait_until_all_agree();
    cluster.stop();
    assert!(cluster.admin("new-run").1.contains("The records in this folder have been deleted"));
    (1..=3).for_each(|server| cluster.start_server(server));
    cluster.set("y", "6");
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    let leader = cluster.leader();
    cluster.kill(leader);
    cluster.start_server(leader);
    cluster.wait_until_all_agree();
    assert!(cluster.replay_records(0, &["--state"]).contains("kv={x=5 y=6}"));
}

#[test]
fn a_session_that_follows_servers_reopens_their_folder() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.stop();
    let mut simulation = Simulation::new(Setup::default());
    simulation.join_servers(&cluster.data_dir().to_string_lossy());
    let Some(FileChange::Whole(text)) = simulation.take_file_change() else {
        panic!("nothing is written")
    };
    let file = cluster.folder(1).join("written.play");
    fs::write(&file, text).expect("a file can be written");
    let printed = Cluster::run_file(0, &["--state"], &file);
    assert!(printed.contains("kv={x=5}"), "{printed}");
    fs::remove_file(cluster.data_dir().join("cluster")).expect("a file can be deleted");
    let printed = Cluster::run_file(2, &[], &file);
    assert!(
        printed.contains("written.play: ") && printed.contains("has no file `cluster`"),
        "{printed}"
    );
}

/// One server that has set `x` twice and has stopped, and its record.
fn stopped_server() -> (Cluster, PathBuf) {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "4");
    cluster.set("x", "5");
    cluster.stop();
    let record = cluster.folder(1).join("record");
    (cluster, record)
}

/// The server goes on, and it, `INFO`, the window and `run` say why its record has ended.
fn assert_record_has_ended(cluster: &mut Cluster, why: &str) {
    cluster.set("y", "6");
    cluster.wait_for_output(1, &format!("has ended, but the server keeps running: {why}"));
    assert!(cluster.info(1, "record").is_some_and(|state| state.contains(why)));
    let mut watching = Recording::open(&cluster.data_dir(), |rules| rules).expect("it opens");
    let end = wait_for("the reader to report an error", || watching.news().err());
    assert!(end.contains(why), "{end}");
    cluster.stop();
    let said = cluster.replay_records(0, &[]);
    assert!(said.contains("the record of s1 ends at tick") && said.contains(why), "{said}");
}

/// The offsets of a record's frames.
fn frame_offsets(record: &[u8]) -> Vec<usize> {
    let next =
        |at: &usize| Some(read_frame(record, *at)?.ok()?.1).filter(|end| *end < record.len());
    let mut guard = LoopGuard::for_steps("the end of the record");
    std::iter::successors(Some(HEADER.len()), next).inspect(|_| guard.count()).collect()
}

#[test]
fn a_record_ends_when_a_power_cut_has_taken_its_end() {
    for is_progress_lost in [false, true] {
        let mut cluster = Cluster::start(1);
        cluster.set("x", "5");
        cluster.stop();
        edit(&cluster.folder(1).join("record"), |bytes| {
            bytes.truncate(frame_offsets(bytes)[1] + 3);
        });
        if is_progress_lost {
            fs::write(cluster.folder(1).join("progress"), "").expect("it can be emptied");
        }
        cluster.start_server(1);
        assert_record_has_ended(&mut cluster, "its end is missing");
        let said = cluster.output(1);
        assert!(
            said.contains("its end is missing. `granary-tui new-run` begins a new run"),
            "{said}"
        );
    }
}

#[test]
fn a_record_ends_when_the_settings_change() {
    let (mut cluster, _) = stopped_server();
    edit(&cluster.data_dir().join("cluster"), |bytes| {
        *bytes = String::from_utf8_lossy(bytes).replace("seed 1", "seed 2").into_bytes();
    });
    cluster.start_server(1);
    assert_record_has_ended(&mut cluster, "the settings in `cluster` have changed");
}

#[test]
fn a_record_ends_when_it_cannot_be_written() {
    let mut cluster = Cluster::stopped(1);
    cluster.start_after(1, "ulimit -f 100");
    // Reads make the record grow, but not the log.
    let key = "k".repeat(4000);
    (0..30).for_each(|_| assert_eq!(cluster.ask(&["GET", &key]), Answer::Nothing));
    assert_record_has_ended(&mut cluster, "it cannot be written: File too large");
}

#[test]
fn damage_in_a_record_never_passes_for_its_end() {
    let (mut cluster, record) = stopped_server();
    let good = fs::read(&record).expect("the record is there");
    // Only the record itself can tell now.
    let others = ["server", "progress"].map(|name| cluster.folder(1).join(name));
    let identity = fs::read(&others[0]).expect("the file is there");
    for path in &others {
        fs::remove_file(path).expect("it can be deleted");
    }
    for at in 0..good.len() {
        let mut bytes = good.clone();
        bytes[at] ^= 1 << (at % 8);
        fs::write(&record, bytes).expect("it can be written");
        let opened =
            Recording::open(&cluster.data_dir(), |rules| rules).map_err(|it| it.to_string());
        let summary = opened.and_then(|it| it.check(u64::MAX, &mut NoObserver).summary);
        assert!(
            summary.as_ref().is_err_and(|why| why.contains("is damaged at")),
            "{at}: {summary:?}"
        );
    }

    let mut damaged = good;
    let second = frame_offsets(&damaged)[1];
    damaged[second + 2] ^= 1;
    fs::write(&record, &damaged).expect("it can be written");
    fs::write(&others[0], identity).expect("it can be written");
    cluster.start_server(1);
    cluster
        .wait_for_output(1, &format!("the server keeps running: it is damaged at byte {second}"));
    assert!(fs::read(&record).expect("it is kept") == damaged);
}

#[test]
fn a_record_that_is_cut_between_two_frames_is_incomplete() {
    let (cluster, record) = stopped_server();
    edit(&record, |bytes| bytes.truncate(*frame_offsets(bytes).last().expect("it has frames")));
    for witness in ["server", "progress"] {
        let path = cluster.folder(1).join(witness);
        let bytes = fs::read(&path).expect("the file is there");
        fs::remove_file(&path).expect("it can be deleted");
        assert!(cluster.replay_records(1, &[]).contains("s1's record is missing or incomplete"));
        fs::write(path, bytes).expect("it can be written");
    }
}

#[test]
fn a_new_run_replaces_an_unreadable_record_and_deletes_that_of_a_server_that_is_down() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    cluster.stop_one(3);
    edit(&cluster.folder(3).join("record"), |bytes| bytes[0] ^= 1);
    cluster.start_server(3);
    cluster.wait_for_output(3, "`granary-tui new-run` begins a new run");
    cluster.kill(2);
    assert_eq!(cluster.admin("new-run").0, 0);
    assert!(!cluster.folder(2).join("record").exists());
    cluster.start_server(2);
    for server in 1..=3 {
        cluster.wait_for_output(server, &format!("s{server} begins a new run"));
    }
    cluster.write_and_wait_until_applied();
    cluster.stop();
    let said = cluster.replay_records(0, &[]);
    assert!(said.contains("from 3 records replay exactly") && !said.contains("ends"), "{said}");
}

/// One server with 40 keys, whose record has begun on a snapshot, and has its copies.
fn server_in_its_second_run() -> Cluster {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 16K");
    cluster.fill(40, 40);
    wait_until("a snapshot", || cluster.info_number(1, "snapshot_index") > 0);
    cluster.stop();
    assert_eq!(cluster.admin("new-run").0, 0);
    let cluster = cluster.start_with("");
    wait_for_first_log(&cluster);
    cluster
}

fn wait_for_first_log(cluster: &Cluster) {
    wait_until("record.log to appear", || cluster.folder(1).join("record.log").exists());
}

/// The files that `record*` matches.
fn record_files(cluster: &Cluster) -> Vec<PathBuf> {
    let entries = fs::read_dir(cluster.folder(1)).expect("it can be listed").flatten();
    let records = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with("record"));
    records.map(|entry| entry.path()).collect()
}

fn assert_store_survives_emptied_records(mut cluster: Cluster) {
    for path in record_files(&cluster) {
        // A temporary file may be gone by now.
        let _ = fs::File::options().write(true).truncate(true).open(path);
    }
    cluster.set("later", "1");
    cluster.stop();
    cluster.start_server(1);
    assert_eq!(cluster.ask(&["DBSIZE"]), Answer::Number(41));
}

#[test]
fn emptying_the_records_costs_no_key() {
    let cluster = server_in_its_second_run();
    assert_eq!(record_files(&cluster).len(), 3);
    assert_store_survives_emptied_records(cluster);
}

#[test]
fn the_hard_links_of_an_earlier_release_become_copies() {
    for has_record_ended in [false, true] {
        let mut cluster = server_in_its_second_run();
        cluster.stop();
        for path in record_files(&cluster) {
            let name = path.file_name().expect("it has one").to_string_lossy();
            if let Some(live_name) = name.strip_prefix("record.") {
                fs::remove_file(&path).expect("it can be deleted");
                fs::hard_link(path.with_file_name(live_name), &path).expect("it can be linked");
            }
        }
        if has_record_ended {
            edit(&cluster.folder(1).join("record"), |bytes| bytes[0] ^= 1);
        }
        let cluster = cluster.start_with("");
        if !has_record_ended {
            wait_for_first_log(&cluster);
            cluster.replay_records(0, &[]);
        }
        assert_store_survives_emptied_records(cluster);
    }
}

#[test]
fn a_first_log_that_was_not_copied_in_time_is_copied_after_the_next_start() {
    let mut cluster = server_in_its_second_run();
    cluster.stop();
    for path in record_files(&cluster).iter().filter(|path| !path.ends_with("record")) {
        fs::remove_file(path).expect("it can be deleted");
    }
    cluster.replay_records(0, &[]);
    let mut cluster = cluster.start_with("--max-log 16K");
    let base = cluster.info_number(1, "snapshot_index");
    cluster.fill(100, 2);
    wait_until("a new snapshot", || cluster.info_number(1, "snapshot_index") > base);
    cluster.stop();
    cluster.replay_records(0, &[]);
}

#[test]
fn a_read_of_the_whole_store_is_not_taken_for_a_read_of_the_key_star() {
    let mut cluster = Cluster::start(1);
    cluster.set("*", "star");
    assert_eq!(cluster.ask(&["DBSIZE"]), Answer::Number(1));
    assert_eq!(cluster.ask(&["GET", "*"]), Answer::bulk("star"));
    super::backup::back_up(&cluster);
    cluster.stop();
    let table = cluster.replay_records(0, &["--requests"]);
    let reads = table.lines().filter(|row| row.contains(" read ") && !row.contains("refused"));
    let ends: Vec<_> =
        reads.map(|row| row.split_whitespace().skip(5).collect::<Vec<_>>().join(" ")).collect();
    assert_eq!(ends, [r#"ok read """#, r#""star" read "*""#, r#"ok read """#], "{table}");
    let json = cluster.replay_records(0, &["--requests", "--json"]);
    assert_eq!(json.matches(r#""found":"star""#).count(), 1, "{json}");
    assert_eq!(json.matches(r#""answer":"ok","found":null,"verb":"read""#).count(), 2, "{json}");
}
