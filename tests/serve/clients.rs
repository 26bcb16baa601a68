//! Redis clients: replies byte for byte, the order of commands, redirects and limits.

use crate::support::loops::LoopGuard;
use crate::support::servers::cluster::{Cluster, signal};
use crate::support::servers::redis::{self, Answer, Connection};
use crate::support::wait::{wait_for, wait_until};
use std::fmt::Write as _;

fn bytes_of(lines: &[&str]) -> Vec<u8> {
    redis::encode(&lines.iter().map(|line| line.split(' ').collect()).collect::<Vec<Vec<_>>>())
}

fn exchange(cluster: &Cluster, bytes: &[u8]) -> String {
    String::from_utf8(redis::exchange(cluster.endpoint(1).log_in(), bytes)).expect("it is text")
}

/// The replies are those of Redis 8 in cluster mode.
#[test]
fn replies_match_redis_byte_for_byte() {
    let cluster = Cluster::start(1);
    cluster.set("{k}a", "1");
    let expected = [
        ("ping", "+PONG\r\n"),
        ("PING hello", "$5\r\nhello\r\n"),
        ("ECHO hello", "$5\r\nhello\r\n"),
        ("SELECT 0", "+OK\r\n"),
        ("SELECT 1", "-ERR SELECT is not allowed in cluster mode\r\n"),
        ("GET {k}b", "$-1\r\n"),
        ("EXISTS {k}a {k}b {k}a", ":2\r\n"),
        ("MGET {k}a {k}b", "*2\r\n$1\r\n1\r\n$-1\r\n"),
        ("DBSIZE", ":1\r\n"),
        ("KEYS {[j-l]}?", "*1\r\n$4\r\n{k}a\r\n"),
        ("SCAN 0 MATCH *b COUNT 100", "*2\r\n$1\r\n0\r\n*0\r\n"),
        ("SCAN x", "-ERR invalid cursor\r\n"),
        ("CLUSTER KEYSLOT {k}a", ":7629\r\n"),
        ("GET", "-ERR wrong number of arguments for 'get' command\r\n"),
        ("NOPE a", "-ERR unknown command 'NOPE', with args beginning with: 'a' \r\n"),
        ("HELLO 4", "-NOPROTO unsupported protocol version\r\n"),
        ("CLIENT SETNAME me", "+OK\r\n"),
        ("CLIENT GETNAME", "$2\r\nme\r\n"),
        ("EXEC", "-ERR EXEC without MULTI\r\n"),
        ("QUIT", "+OK\r\n"),
        ("PING", ""),
    ];
    let (lines, replies): (Vec<_>, String) = expected.into_iter().unzip();
    assert_eq!(exchange(&cluster, &bytes_of(&lines)), replies);
    assert_eq!(exchange(&cluster, b"PING\r\n\r\n*0\r\nping\n"), "+PONG\r\n+PONG\r\n");
    assert_eq!(
        exchange(&cluster, b"*1\r\n:1\r\n"),
        "-ERR Protocol error: expected '$', got ':'\r\n"
    );
    assert_eq!(exchange(&cluster, b"*x\r\n"), "-ERR Protocol error: invalid multibulk length\r\n");
}

#[test]
fn hello_has_all_fields_and_keeps_the_version() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let said =
        exchange(&cluster, &bytes_of(&["HELLO 3", "HELLO", "GET none", "HELLO 2", "GET none"]));
    assert_eq!(said.matches("%7\r\n$6\r\nserver\r\n").count(), 2, "{said}");
    for field in ["$2\r\nid\r\n:", "$4\r\nrole\r\n$6\r\nmaster\r\n", "$7\r\nmodules\r\n*0\r\n"] {
        assert_eq!(said.matches(field).count(), 3, "{said}");
    }
    assert!(said.contains("_\r\n*14\r\n") && said.ends_with("$-1\r\n"), "{said}");
}

#[test]
fn the_commands_of_a_connection_take_effect_in_their_order() {
    let cluster = Cluster::start(3);
    let (mut lines, mut expected) = (Vec::new(), Vec::new());
    for round in 0..10 {
        for value in 0..=20 {
            lines.push(format!("SET k {round}-{value}"));
            expected.push(Answer::simple("OK"));
        }
        lines.extend(["GET k", "MGET k", "DEL k", "GET k", "EXISTS k"].map(str::to_owned));
        let last = Answer::Bulk(format!("{round}-20"));
        expected.extend([last.clone(), Answer::List(vec![last]), Answer::Number(1)]);
        expected.extend([Answer::Nothing, Answer::Number(0)]);
    }
    let lines: Vec<_> = lines.iter().map(String::as_str).collect();
    let answers = wait_for("a pipeline that one leader answers", || {
        let answers = redis::pipeline(&cluster.endpoint(cluster.leader()), &lines);
        // On a busy machine, leadership can change in between.
        (!answers.iter().any(|answer| answer.is_error(""))).then_some(answers)
    });
    assert_eq!(answers, expected);
}

#[test]
fn a_transaction_is_refused_whole() {
    let cluster = Cluster::start(1);
    cluster.set("kept", "1");
    let lines = ["MULTI", "SET m 1", "DEL kept", "EXEC", "multi", "SET m 2", "DISCARD", "EXEC"];
    let answers =
        redis::pipeline(&cluster.endpoint(1), &[&lines[..], &["GET m", "GET kept"]].concat());
    let words = answers.iter().map(|answer| match answer {
        Answer::Error(text) | Answer::Simple(text) | Answer::Bulk(text) => text.split(' ').next(),
        _ => Some("nil"),
    });
    let expected = ["ERR", "ERR", "ERR", "EXECABORT", "ERR", "ERR", "OK", "ERR", "nil", "1"];
    assert_eq!(words.flatten().collect::<Vec<_>>(), expected);
}

#[test]
fn a_request_beyond_a_limit_is_refused_and_the_connection_goes_on() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let (long, longer) = ("v".repeat((1 << 20) + 1), "v".repeat(3 << 20));
    let wrong: [&[&str]; 6] = [
        &["SET", "", "1"],
        &["SET", "x", &long],
        &["SET", "x", &longer],
        &["SET", "x", "1", "NX"],
        &["DEL", "x", "y"],
        &vec!["MGET"; 70_000],
    ];
    let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    for words in wrong {
        connection.send(&[words, &["GET", "x"]]).expect("it reads");
        assert!(connection.read().expect("it answers").is_error("ERR"), "{}", words[0]);
        assert_eq!(connection.read().expect("it answers"), Answer::bulk("5"));
    }
}

#[test]
fn http_requests_and_inline_commands_are_not_carried_out() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    for first in ["POST / HTTP/1.1\r\nHost: localhost\r\n\r\n", "SET x 6\r\n", "PING\r\nDEL x\r\n"]
    {
        let said = exchange(&cluster, &[first.as_bytes(), &bytes_of(&["DEL x"])].concat());
        assert!(said.ends_with("the only inline command is PING; send the others as arrays\r\n"));
    }
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
}

#[test]
fn a_follower_redirects_to_the_leader_and_lists_live_replicas_or_says_clusterdown() {
    let mut cluster = Cluster::stopped(3);
    cluster.start_server(1);
    cluster.wait_until_it_listens(1);
    let said = exchange(&cluster, &bytes_of(&["SET x 5", "CLUSTER SLOTS", "CLUSTER INFO", "INFO"]));
    assert!(said.starts_with("-CLUSTERDOWN ") && said.contains("cluster_state:fail"), "{said}");
    assert!(said.contains("\r\ncluster_enabled:1\r\n\r\n# Keyspace"), "{said}");
    assert!(said.contains("\r\nloading:0\r\n"), "{said}");
    cluster.start_server(2);
    cluster.start_server(3);
    cluster.write_and_wait_until_applied();
    cluster.kill(3);
    cluster.set("x", "5");
    wait_for("a redirection to s2", || {
        cluster.change_members("lead 2");
        let said = exchange(&cluster, &bytes_of(&["GET x", "CLUSTER SLOTS", "CLUSTER NODES"]));
        let mut expected =
            format!("-MOVED 16287 {}\r\n*1\r\n*4\r\n:0\r\n:16383\r\n", cluster.address(2));
        for server in [2, 1] {
            let port = cluster.address(server).port();
            let _ = write!(expected, "*3\r\n$9\r\n127.0.0.1\r\n:{port}\r\n$40\r\n{server:040}\r\n");
        }
        let nodes = said.strip_prefix(&expected)?;
        assert!(nodes.contains(" myself,slave ") && nodes.contains(" slave,fail "), "{nodes}");
        Some(())
    });
}

#[test]
fn scan_lists_every_key_once() {
    let cluster = Cluster::start(1);
    cluster.fill(100, 100);
    let (mut cursor, mut keys) = ("0".to_owned(), Vec::new());
    let mut guard = LoopGuard::new("the end of the scan");
    while keys.is_empty() || cursor != "0" {
        guard.count();
        let Answer::List(page) = cluster.ask(&["SCAN", &cursor, "COUNT", "7"]) else { panic!() };
        let [Answer::Bulk(next), Answer::List(found)] = &page[..] else { panic!("{page:?}") };
        cursor.clone_from(next);
        keys.extend(found.iter().cloned());
    }
    assert_eq!(keys.len(), 100);
    assert!((0..100).all(|key| keys.contains(&Answer::Bulk(format!("k{key}")))));
}

#[test]
fn a_costly_pattern_is_refused_by_keys_and_shortens_the_pages_of_scan() {
    let cluster = Cluster::start(1);
    for number in 0..20 {
        cluster.set(&format!("{}{number}", "a".repeat(4000)), "v");
    }
    let pattern = format!("*{}b", "a".repeat(500));
    let refusal = cluster.ask(&["KEYS", &pattern]);
    assert!(format!("{refusal:?}").contains("takes too long"), "{refusal:?}");
    let Answer::List(page) = cluster.ask(&["SCAN", "0", "MATCH", &pattern, "COUNT", "100"]) else {
        panic!()
    };
    assert_ne!(page[0], Answer::Bulk("0".to_owned()), "the scan must go on");
}

#[test]
fn a_long_pipeline_may_be_written_whole_before_any_reply_is_read() {
    let cluster = Cluster::start(1);
    let value = "v".repeat(100);
    cluster.set("x", &value);
    let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
    connection.send(&vec![["GET", "x"]; 300_000]).expect("it reads");
    assert!((0..300_000).all(|_| connection.read().is_ok_and(|it| it == Answer::bulk(&value))));
}

#[test]
fn clients_beyond_the_limit_get_an_error_and_leave_descriptors_for_peers() {
    let mut cluster = Cluster::stopped(2);
    cluster.start_after(1, "ulimit -n 256");
    assert_eq!(cluster.info_number(1, "maxclients"), 128);
    let ping = || {
        let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
        connection.send(&[["PING"]]).expect("it reads");
        (connection.read().expect("it answers"), connection)
    };
    let served = || {
        wait_for("the server to accept a client", || {
            Some(ping()).filter(|it| !it.0.is_error("")).map(|it| it.1)
        })
    };
    let mut clients: Vec<_> = (0..128).map(|_| served()).collect();
    assert!((0..200).all(|_| ping().0.is_error("ERR max number of clients reached")));
    cluster.start_server(2);
    cluster.wait_for_output(1, " term ");
    clients.pop();
    wait_for("a reply to INFO", || cluster.info(1, "role"));
}

#[test]
fn clients_that_hoard_memory_are_disconnected_and_others_are_served() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    cluster.set("large", &"v".repeat(1 << 20));
    let connect = |bytes: &[u8]| {
        let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
        connection.send_bytes(bytes).expect("it reads");
        connection
    };
    let announcing = |length| format!("*3\r\n$3\r\nSET\r\n$1\r\nx\r\n${length}\r\n{:20000}", "");
    let hoards =
        [announcing(512 << 20).into(), announcing(1 << 20).into(), bytes_of(&["GET large"; 500])];
    let _hoarders: Vec<_> = hoards.iter().cycle().take(180).map(|bytes| connect(bytes)).collect();
    assert_eq!(cluster.ask(&["GET", "x"]), Answer::bulk("5"));
    cluster.set("other", &"w".repeat(1 << 20));
    cluster.assert_peak_memory_below(1, 150 << 20);
}

/// A server that served all ready clients in one turn would send no heartbeat meanwhile, and lose its leadership.
#[test]
fn many_busy_clients_do_not_hold_up_the_rest_of_the_server() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let connect = || {
        let mut connection = Connection::open(&cluster.endpoint(1)).expect("it listens");
        connection.send(&[["PING"]]).and_then(|()| connection.read()).expect("it answers");
        connection
    };
    let (mut writer, mut busy) = (connect(), [(); 60].map(|()| connect()));
    let costly = [vec!["CONFIG", "GET"], vec!["?"; 8000]].concat();
    // All requests are there when the server next looks.
    signal(cluster.pid(1), "STOP");
    writer.send(&[["SET", "y", "6"]]).expect("it fits into the socket");
    for connection in &mut busy {
        connection.send(&[&costly[..], &["INFO"]]).expect("it fits into the socket");
    }
    signal(cluster.pid(1), "CONT");
    let saw_the_write = busy.iter_mut().any(|connection| {
        let info = connection.read().and_then(|_| connection.read()).expect("it answers");
        matches!(info, Answer::Bulk(text) if text.contains("keys:2"))
    });
    assert!(saw_the_write, "the log was not synced until all clients were served");
}

/// A hole instead would make every sync that enters a new block write the file's extents too.
#[test]
#[cfg(target_os = "linux")]
fn a_client_that_keeps_writing_finds_real_zeros_ahead_in_the_log() {
    let cluster = Cluster::start(1);
    let length = wait_for("a log file longer than its contents", || {
        (0..5).for_each(|_| cluster.set("x", "5"));
        let length = std::fs::metadata(cluster.folder(1).join("log")).ok()?.len();
        (length > cluster.info_number(1, "log_bytes")).then_some(length)
    });
    if let Some(written) = cluster.proc_stat(1, "io", "wchar:") {
        assert!(written > length);
    }
}

#[test]
fn under_a_low_limit_waiting_clients_leave_descriptors_for_snapshots_and_administrators() {
    let mut cluster = Cluster::stopped(1);
    cluster.start_after(1, "ulimit -n 48; set -- \"$@\" --max-log 16K");
    cluster.set("x", "5");
    let mut writer = Connection::open(&cluster.endpoint(1)).expect("it listens");
    let mut waiting = Vec::new();
    let value = "v".repeat(2000);
    for _ in 0..10 {
        writer.send(&[["SET", "x", &value]]).expect("it reads");
        assert_eq!(writer.read().expect("it answers"), Answer::simple("OK"));
        waiting.extend((0..40).flat_map(|_| Connection::open(&cluster.endpoint(1))));
        let (code, said) = cluster.admin("members");
        assert_eq!(code, 0, "{said}");
    }
    drop(waiting);
    wait_until("a snapshot", || cluster.info_number(1, "snapshot_index") > 0);
    assert!(!cluster.output(1).contains("Too many open files"), "{}", cluster.output(1));
}

#[test]
fn info_has_sections_and_a_redis_version_and_config_get_ignores_case() {
    let cluster = Cluster::start(1);
    cluster.set("x", "5");
    let info = |words: &[&str]| match cluster.ask(words) {
        Answer::Bulk(text) => text,
        other => panic!("{other:?}"),
    };
    assert!(info(&["INFO", "SERVER"]).starts_with("# Server\r\nredis_version:6.2.0\r\n"));
    assert_eq!(
        info(&["INFO", "keyspace", "replication"]),
        "# Replication\r\nrole:master\r\n\r\n# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\n"
    );
    assert_eq!(info(&["INFO", "nonsense"]), "");
    for words in [&["INFO"][..], &["INFO", "all"], &["INFO", "default"], &["INFO", "everything"]] {
        assert_eq!(info(words).matches("# ").count(), 8);
    }
    let setting = Answer::List(vec![Answer::bulk("appendonly"), Answer::bulk("yes")]);
    assert_eq!(cluster.ask(&["CONFIG", "GET", "AppendO*"]), setting);
}
