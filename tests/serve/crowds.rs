//! What clients can cost each other: scans, queues and memory.

use crate::support::loops::LoopGuard;
use crate::support::servers::cluster::{Cluster, signal};
use crate::support::servers::namespace::in_own_network;
use crate::support::servers::redis::{self, Answer, Connection};
use crate::support::wait::{TIMEOUT, wait_for};
use std::collections::BTreeSet;
use std::fs;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpStream};

/// A connection that the server has taken for a client's.
fn connect(cluster: &Cluster, server: usize) -> Connection {
    let mut connection = Connection::open(&cluster.endpoint(server)).expect("it listens");
    assert_eq!(ask(&mut connection, &["PING"]), Answer::simple("PONG"));
    connection
}

fn ask(connection: &mut Connection, words: &[&str]) -> Answer {
    connection.send(&[words]).and_then(|()| connection.read()).expect("it answers")
}

/// One server with these keys.
fn cluster_with(keys: &[String]) -> Cluster {
    let cluster = Cluster::start(1);
    cluster.set(&keys[0], "v");
    let sets: Vec<_> = keys.iter().map(|key| format!("SET {key} v")).collect();
    for sets in sets.chunks(500) {
        let sets: Vec<_> = sets.iter().map(String::as_str).collect();
        assert!(!redis::pipeline(&cluster.endpoint(1), &sets).iter().any(|it| it.is_error("")));
    }
    cluster
}

fn keys_of_length(length: usize, count: usize) -> Vec<String> {
    (0..count).map(|number| format!("{number:0length$}")).collect()
}

/// The next cursor and the keys.
fn scan(connection: &mut Connection, cursor: &str, count: &str) -> (String, Vec<String>) {
    let Answer::List(page) = ask(connection, &["SCAN", cursor, "COUNT", count]) else { panic!() };
    let [Answer::Bulk(next), Answer::List(found)] = &page[..] else { panic!("{page:?}") };
    let text = |key: &Answer| if let Answer::Bulk(key) = key { key.clone() } else { panic!() };
    (next.clone(), found.iter().map(text).collect())
}

/// Scans to the end, and calls `between` with each page. A key that comes twice fails the test.
fn scan_all(cluster: &Cluster, count: &str, mut between: impl FnMut(&[String])) -> Vec<String> {
    let mut connection = connect(cluster, 1);
    let mut cursor = "0".to_owned();
    let mut all = BTreeSet::new();
    let mut guard = LoopGuard::new("the end of the scan");
    loop {
        guard.count();
        let (next, keys) = scan(&mut connection, &cursor, count);
        assert!(keys.iter().all(|key| all.insert(key.clone())), "the scan has begun again");
        if next == "0" {
            return all.into_iter().collect();
        }
        between(&keys);
        cursor = next;
    }
}

/// Lets the server find all that `send` has sent at once.
fn while_paused<T>(cluster: &Cluster, send: impl FnOnce() -> T) -> T {
    signal(cluster.pid(1), "STOP");
    let result = send();
    signal(cluster.pid(1), "CONT");
    result
}

#[test]
fn a_scan_ends_however_many_pages_others_read_in_between() {
    let keys = keys_of_length(5, 4500);
    let cluster = cluster_with(&keys);
    let found = scan_all(&cluster, "2000", |_| assert_eq!(scan_all(&cluster, "1", |_| {}), keys));
    assert_eq!(found, keys);
}

#[test]
fn a_scan_misses_nothing_while_its_keys_are_deleted() {
    let keys = keys_of_length(5, 100);
    let cluster = cluster_with(&keys);
    scan_all(&cluster, "7", |_| {});
    let delete = |page: &[String]| page.iter().for_each(|key| _ = cluster.ask(&["DEL", key]));
    assert_eq!(scan_all(&cluster, "10", delete), keys);
}

#[test]
fn a_page_of_long_keys_is_cut_short() {
    let keys = keys_of_length(4096, 1100);
    let cluster = cluster_with(&keys);
    let mut lengths = Vec::new();
    assert!(scan_all(&cluster, "100000", |page| lengths.push(page.len())) == keys);
    assert_eq!(lengths, [1024]);
}

#[test]
fn no_reply_is_built_for_a_client_that_is_gone_but_one_that_still_reads_gets_it() {
    // In a process of its own: a program that another test starts would keep the closed sockets open for a moment.
    in_own_network(|| {
        let keys = keys_of_length(4000, 50);
        let cluster = cluster_with(&keys);
        let reply_bytes = 50 * 4009 + 5;
        let heavy = [&["KEYS", "*"][..], &["SCAN", "0", "COUNT", "1000"]];
        let mut last = connect(&cluster, 1);
        let mut gone: Vec<_> = (0..20).map(|_| connect(&cluster, 1)).collect();
        let mut stream = cluster.endpoint(1).log_in();
        let Some(written_before) = cluster.proc_stat(1, "io", "wchar:") else { return };
        let mut half_closed = while_paused(&cluster, || {
            for (connection, words) in gone.iter_mut().zip(heavy.iter().cycle()) {
                connection.send(&[words]).expect("it fits into the socket");
            }
            drop(gone);
            stream.write_all(&redis::encode(&[["KEYS", "*"]])).expect("it fits into the socket");
            stream.shutdown(Shutdown::Write).expect("it is connected");
            stream
        });
        let mut reply = Vec::new();
        half_closed.read_to_end(&mut reply).expect("it answers");
        assert!(reply.starts_with(b"*50\r\n$4000\r\n") && reply.len() == reply_bytes);
        ask(&mut last, &["KEYS", "none"]);
        let written = cluster.proc_stat(1, "io", "wchar:").expect("it was there") - written_before;
        assert!(written < 3 * reply_bytes as u64, "{written}");
    });
}

#[test]
fn a_get_does_not_queue_behind_scans() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let mut scanners: Vec<_> = (0..30).map(|_| connect(&cluster, 1)).collect();
    let mut getter = connect(&cluster, 1);
    while_paused(&cluster, || {
        for scanner in &mut scanners {
            scanner.send(&[["KEYS", "y"]]).expect("it fits into the socket");
        }
        // The write waits for the read, and so shows when that was answered.
        getter.send(&[&["GET", "x"][..], &["SET", "y", "6"]]).expect("it fits into the socket");
    });
    let has_y = Answer::List(vec![Answer::bulk("y")]);
    assert!(scanners.iter_mut().any(|scanner| scanner.read().expect("it answers") == has_y));
}

#[test]
fn hundreds_of_connections_may_come_at_once() {
    let system_max = fs::read_to_string("/proc/sys/net/core/somaxconn").unwrap_or_default();
    let count = system_max.trim().parse().unwrap_or(100).min(600);
    let cluster = Cluster::start(1);
    let connect = |_: &usize| TcpStream::connect_timeout(&cluster.address(1), TIMEOUT).is_ok();
    assert_eq!(while_paused(&cluster, || (0..count).take_while(connect).count()), count);
}

#[test]
fn a_slow_reader_of_a_long_reply_holds_up_no_large_write() {
    let cluster = Cluster::start(1);
    let value = "v".repeat(1 << 20);
    cluster.set("x", &value);
    let mut reader = cluster.endpoint(1).log_in();
    let mget = [vec!["MGET"], vec!["x"; 100]].concat();
    reader.write_all(&redis::encode(&[mget])).expect("it reads");
    reader.read_exact(&mut [0; "*100\r\n".len()]).expect("it answers");
    cluster.set("y", &value);
    // Had the write waited for memory, the reader would have been disconnected to make room.
    reader.write_all(&redis::encode(&[["QUIT"]])).expect("it is still connected");
    let values = 100 * ("$1048576\r\n\r\n".len() + value.len());
    std::io::copy(&mut (&reader).take(values as u64), &mut std::io::sink()).expect("they come");
    let mut rest = String::new();
    reader.read_to_string(&mut rest).expect("the rest comes");
    assert_eq!(rest, "+OK\r\n");
}

#[test]
fn reads_that_wait_do_not_keep_keys_that_are_too_long_to_exist() {
    let mut cluster = Cluster::stopped(2);
    // Without checkquorum, a leader keeps its reads for as long as its follower is down.
    let (first, second) = (cluster.address(1), cluster.address(2));
    fs::create_dir(cluster.data_dir()).expect("a folder can be made");
    let file = format!("word 1\ntick 20\ns1 {first}\ns2 {second}\n\ncluster 2\nset prevote on\n");
    fs::write(cluster.data_dir().join("cluster"), file).expect("it can be written");
    cluster = cluster.start_with("");
    cluster.set("x", "5");
    let leader = cluster.leader();
    cluster.kill(3 - leader);
    let mut connection = connect(&cluster, leader);
    let mget = redis::encode(&[["MGET", &"k".repeat(1_500_000)]]);
    (0..100).for_each(|_| connection.send_bytes(&mget).expect("it reads"));
    cluster.assert_peak_memory_below(leader, 75 << 20);
}

#[test]
fn unread_replies_that_need_no_other_server_count_against_the_shared_memory() {
    in_own_network(|| {
        // Otherwise the system would hold megabytes for each client, and the server nothing.
        fs::write("/proc/sys/net/ipv4/tcp_wmem", "4096 16384 16384").expect("this network is ours");
        let cluster = Cluster::start(1);
        let name = "n".repeat(1024);
        let mut commands = vec![vec!["CLIENT", "SETNAME", &name]];
        commands.extend(vec![vec!["CLIENT", "GETNAME"]; 450]);
        let pipeline = redis::encode(&commands);
        let hoard = |_| {
            let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
            connection.send_bytes(&pipeline).and_then(|()| connection.read()).expect("it answers");
            connection
        };
        let _hoarders: Vec<_> = (0..700).map(hoard).collect();
        wait_for("a reply to INFO", || cluster.info(1, "role"));
        cluster.assert_peak_memory_below(1, 150 << 20);
    });
}
