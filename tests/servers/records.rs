//! Records: their limit, new runs, and runs that are larger than memory.

use super::cluster::{Cluster, within_patience};
use super::redis::Answer;
use granary::cluster::Setup;
use granary::serve::Recording;
use granary::session::Simulation;
use granary::session::saved::journal::FileChange;
use std::fs;

#[test]
fn a_record_at_its_limit_says_so_and_one_command_begins_a_new_run() {
    let mut cluster = Cluster::stopped(3).start_with("--max-record 100K --max-log 16K");
    let mut watching = within_patience(|| Recording::open(&cluster.top(), |rules| rules).ok());
    assert_eq!(cluster.info(1, "record").as_deref(), Some("on"));
    cluster.change("lead 1");
    cluster.fill(400, 3);
    let has_ended = |server| cluster.info(server, "record").is_some_and(|it| it.contains("limit"));
    let full = within_patience(|| (1..=3).find(|server| has_ended(*server)));
    assert!(
        fs::metadata(cluster.folder(full).join("record")).expect("it exists").len() <= 100 << 10
    );
    let why = within_patience(|| watching.news().err());
    assert!(why.contains("it has reached its limit; `granary-tui new-run` begins"), "{why}");
    assert!(cluster.run_records(0, &[]).contains("it has reached its limit"));

    cluster.kill(3);
    assert_eq!(cluster.admin("new-run").0, 0);
    cluster.set("x", "5");
    cluster.start_again(3);
    cluster.wait_until_all_agree_on_something();
    for server in 1..=3 {
        assert_eq!(cluster.info(server, "record").as_deref(), Some("on"));
    }
    cluster.stop();
    let printed = cluster.run_records(0, &["--state"]);
    assert_eq!(printed.matches("something=new x=5}").count(), 3, "{printed}");
    assert!(
        printed.contains("from 3 records replay exactly") && !printed.contains("limit"),
        "{printed}"
    );
}

#[test]
fn a_start_does_not_read_its_record() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 100K");
    let value = "v".repeat(100_000);
    (0..200).for_each(|_| cluster.set("x", &value));
    within_patience(|| (cluster.number(1, "log_bytes") < 1 << 20).then_some(()));
    std::thread::sleep(std::time::Duration::from_millis(300));
    cluster.kill(1);
    cluster.start_again(1);
    assert!(cluster.number(1, "record_bytes") > 20_000_000);
    assert!(cluster.figure(1, "io", "rchar:") < 10_000_000);
    cluster.set("x", "5");
    cluster.stop();
    assert!(cluster.run_records(0, &["--state"]).contains("kv={x=5}"));
}

#[test]
fn a_run_that_is_larger_than_memory_drops_its_oldest_steps() {
    let mut cluster = Cluster::stopped(1).start_with("--max-log 100K");
    let value = "v".repeat(100_000);
    (0..100).for_each(|_| cluster.set("x", &value));
    cluster.set("x", "last");
    cluster.stop();
    let open = |memory| {
        let mut recording = Recording::open(&cluster.top(), |rules| rules).expect("it opens");
        recording.simulation("granary", memory, None)
    };
    let (whole, end) = (open(1 << 30), open(3 << 20));
    assert_eq!(whole.dropped_steps(), None);
    assert!(end.dropped_steps().is_some());
}

#[test]
fn a_run_without_one_of_its_records_is_refused() {
    let mut cluster = Cluster::start(3);
    cluster.wait_until_all_agree_on_something();
    cluster.stop();
    fs::remove_file(cluster.folder(2).join("record")).expect("the record can be deleted");
    let said = cluster.run_records(1, &[]);
    let line = "granary: s2's record is missing or incomplete: use `granary-tui new-run`";
    assert!(said.contains(line), "{said}");
}

#[test]
fn a_run_without_old_records_begins_with_the_logs() {
    let mut cluster = Cluster::start(3);
    cluster.set("x", "5");
    cluster.wait_until_all_agree();
    cluster.stop();
    assert!(cluster.admin("new-run").1.contains("The records in this folder are deleted"));
    (1..=3).for_each(|server| cluster.start_again(server));
    cluster.set("y", "6");
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    let leader = cluster.leader();
    cluster.kill(leader);
    cluster.start_again(leader);
    cluster.wait_until_all_agree();
    assert!(cluster.run_records(0, &["--state"]).contains("kv={x=5 y=6}"));
}

#[test]
fn a_session_that_follows_servers_reopens_their_folder() {
    let mut cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.stop();
    let mut simulation = Simulation::new(Setup::default());
    simulation.join_servers(&cluster.top().to_string_lossy());
    let Some(FileChange::Whole(text)) = simulation.write_down() else {
        panic!("nothing is written")
    };
    let file = cluster.folder(1).join("written.play");
    fs::write(&file, text).expect("a file can be written");
    let printed = Cluster::run_file(0, &["--state"], &file);
    assert!(printed.contains("kv={x=5}"), "{printed}");
    fs::remove_file(cluster.top().join("cluster")).expect("a file can be deleted");
    let printed = Cluster::run_file(2, &[], &file);
    assert!(
        printed.contains("written.play: ") && printed.contains("has no file `cluster`"),
        "{printed}"
    );
}
