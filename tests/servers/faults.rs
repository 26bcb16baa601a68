//! What goes wrong around a server: a write that ends in its middle, a process that stands still, folders that are not
//! what they were, and clients that want too much.

use crate::servers::cluster::{Cluster, signal};
use crate::servers::redis::{self, Answer};
use std::fs;
use std::io::Write;
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::thread;
use std::time::Duration;

/// Longer than a server may say nothing before it is told so.
const SILENCE: Duration = Duration::from_millis(2700);

#[test]
fn a_write_that_ends_in_its_middle_ends_the_server_and_its_next_start_goes_on() {
    let mut cluster = Cluster::start(3);
    let follower = cluster.leader() % 3 + 1;
    cluster.kill(follower);
    cluster.start_after(follower, "trap '' XFSZ; ulimit -f 100");
    let value = "v".repeat(1000);
    for number in 0..150 {
        assert_eq!(cluster.ask(&["SET", &number.to_string(), &value]), Answer::simple("OK"));
    }
    assert_eq!(cluster.wait(follower), Some(1));
    let said = cluster.wait_for_words(follower, " ends: ");
    assert!(said.contains("File too large"), "{said}");
    cluster.start_again(follower);
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_that_records_are_the_run();
}

#[test]
fn a_process_that_stands_still_is_shown_so_and_loses_nothing() {
    let mut cluster = Cluster::start(3);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    let leader = cluster.process(cluster.leader());
    signal(leader, "-STOP");
    thread::sleep(SILENCE);
    signal(leader, "-CONT");
    assert_eq!(cluster.ask(&["SET", "y", "6"]), Answer::simple("OK"));
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    cluster.wait_until_all_agree();
    cluster.stop();
    cluster.assert_that_records_are_the_run();
    let told = cluster.run_records(0, &["--trace"]);
    assert!(told.contains(" paused -") && told.contains(" resumed -"), "it is not shown");
}

#[test]
fn a_run_without_old_records_begins_with_the_logs() {
    let mut cluster = Cluster::start(3);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    cluster.wait_until_all_agree();
    cluster.stop();
    for server in 1..=3 {
        fs::remove_file(cluster.folder(server).join("record")).expect("it can be deleted");
        cluster.start_again(server);
    }
    assert_eq!(cluster.ask(&["SET", "y", "6"]), Answer::simple("OK"));
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    let leader = cluster.leader();
    cluster.kill(leader);
    cluster.start_again(leader);
    cluster.wait_until_all_agree();
    cluster.run_records(0, &[]);
}

#[test]
fn only_the_owner_can_read_what_a_server_writes() {
    let mut cluster = Cluster::start(1);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    cluster.stop();
    for folder in [cluster.top(), cluster.folder(1)] {
        for entry in fs::read_dir(folder).expect("it can be listed") {
            let entry = entry.expect("it has a name");
            let mode = entry.metadata().expect("it is there").permissions().mode();
            assert_eq!(mode & 0o077, 0, "{}: {mode:o}", entry.path().display());
        }
    }
}

/// The most memory that a process ever had, in kibibytes.
fn most_memory(process: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let most = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.strip_suffix("kB"));
    most.map_or(0, |most| most.trim().parse().expect("it is a number"))
}

#[test]
fn clients_that_want_too_much_take_no_memory_and_leave_room_for_others() {
    let cluster = Cluster::start(1);
    assert_eq!(cluster.ask(&["SET", "x", "5"]), Answer::simple("OK"));
    let connect = |bytes: &[u8]| {
        let mut stream = TcpStream::connect(cluster.address(1)).expect("it listens");
        // One beyond the limit may be gone already.
        let _ = stream.write_all(bytes);
        stream
    };
    // Half a gibibyte is announced by each, and does not come.
    let endless = b"*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$536870912\r\nabc";
    let mut greedy: Vec<_> = (0..100).map(|_| connect(endless)).collect();
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    let pong = || redis::ask(cluster.address(1), &["PING"]).ok();
    // Whoever is heard leaves room for one more.
    let is_full = (0..100).any(|_| {
        greedy.push(connect(endless));
        pong().is_none()
    });
    assert!(is_full, "{} clients are heard", greedy.len());
    drop(greedy);
    let answered = (0..50).any(|_| {
        thread::sleep(Duration::from_millis(20));
        pong() == Some(Answer::simple("PONG"))
    });
    assert!(answered, "there is room again");
    let most = most_memory(cluster.process(1));
    assert!(most < 200 << 10, "{most} KiB");
}
