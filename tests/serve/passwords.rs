//! Every client must send the password, and can cost the server little until it has.

use super::failover::{can_run, interpreter_command};
use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::{Cluster, code_and_output};
use crate::support::servers::redis::{self, Answer, Connection};
use crate::support::wait::wait_until;
use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;

/// Opens a connection to s1, and sends no password.
fn connect(cluster: &Cluster) -> Connection {
    Connection::over(redis::connect(cluster.address(1)).expect("the server listens"))
}

fn ask(connection: &mut Connection, line: &str) -> Answer {
    connection.send(&[line.split(' ').collect::<Vec<_>>()]).expect("it takes what is sent");
    connection.read().expect("it answers")
}

#[test]
fn even_the_owner_can_only_ping_without_the_password() {
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let mut client = connect(&cluster);
    let file = cluster.data_dir().join("password").display().to_string();
    let password = cluster.password();
    for login in [
        "AUTH secret",
        &format!("AUTH {}", &password[1..]),
        &format!("AUTH root {password}"),
        "HELLO 2 AUTH default 0",
        "AUTH ",
    ] {
        assert!(ask(&mut client, login).is_error("WRONGPASS"), "{login}");
        assert_eq!(ask(&mut client, "PING"), Answer::simple("PONG"));
        for line in [
            "GET salary",
            "DEL salary",
            "SET salary 0",
            "KEYS *",
            "INFO",
            "HELLO 3",
            "CLUSTER NODES",
            "MULTI",
            "ECHO hello",
        ] {
            let answer = ask(&mut client, line);
            assert!(
                answer.is_error("NOAUTH") && format!("{answer:?}").contains(&file),
                "{line}: {answer:?}"
            );
        }
    }
    for login in [
        "AUTH PW",
        "AUTH PW\n",
        "auth default PW",
        "HELLO 2 AUTH default PW",
        "HELLO 2 SETNAME me AUTH default PW",
    ] {
        let mut client = connect(&cluster);
        assert!(!ask(&mut client, &login.replace("PW", &password)).is_error(""), "{login}");
        assert_eq!(ask(&mut client, "GET salary"), Answer::bulk("51000"));
    }
}

#[test]
fn a_client_that_closes_right_after_its_write_loses_nothing() {
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let password = cluster.password();
    for number in 0..100 {
        let commands = [&["AUTH", &password][..], &["SET", &format!("key{number}"), "sent"]];
        connect(&cluster).send(&commands).expect("it fits into the socket");
        connect(&cluster).send(&[["DEL", "salary"]]).expect("it fits into the socket");
    }
    wait_until("all writes", || cluster.ask(&["DBSIZE"]) == Answer::Number(101));
    assert_eq!(cluster.ask(&["GET", "salary"]), Answer::bulk("51000"));
}

#[test]
fn before_the_password_a_large_request_ends_the_connection_at_its_header() {
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let half = format!("$9000\r\n{}\r\n", "v".repeat(9000));
    for (start, kind) in [
        ("*11\r\n".to_owned(), "multibulk"),
        ("*70000\r\n".to_owned(), "multibulk"),
        ("*2\r\n$4\r\nPING\r\n$16385\r\n".to_owned(), "bulk"),
        ("*2\r\n$4\r\nAUTH\r\n$500000000\r\n".to_owned(), "bulk"),
        (format!("*3\r\n$4\r\nAUTH\r\n{half}$9000\r\n"), "bulk"),
    ] {
        let mut client = connect(&cluster);
        client.send_bytes(start.as_bytes()).expect("it fits into the socket");
        let error = format!("ERR Protocol error: unauthenticated {kind} length: send AUTH first");
        assert_eq!(client.read().ok(), Some(Answer::Error(error)));
        assert!(client.read().is_err());
    }
    let mut client = connect(&cluster);
    assert!(ask(&mut client, "MGET 1 2 3 4 5 6 7 8 9").is_error("NOAUTH"));
    let text = "v".repeat(16_000);
    assert_eq!(ask(&mut client, &format!("PING {text}")), Answer::Bulk(text));

    // The limits end with the password, even within one write.
    let (password, value) = (cluster.password(), "v".repeat(100_000));
    client.send(&[&["AUTH", &password][..], &["SET", "large", &value]]).expect("it reads");
    assert_eq!([(); 2].map(|()| client.read().ok()), [(); 2].map(|()| Some(Answer::simple("OK"))));
}

#[test]
fn a_client_without_the_password_that_never_reads_holds_no_memory() {
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let mut flooder = redis::connect(cluster.address(1)).expect("it listens");
    let pings = redis::encode(&[["PING", &"v".repeat(10_000)]]).repeat(100);
    for _ in 0..60 {
        // The server may hang up.
        let _ = flooder.write_all(&pings);
    }
    cluster.assert_peak_memory_below(1, 32 << 20);
    assert_eq!(cluster.ask(&["GET", "salary"]), Answer::bulk("51000"));
}

#[test]
fn every_start_writes_the_same_private_password_but_does_not_depend_on_that() {
    let mut cluster = Cluster::start(2);
    let first = cluster.password();
    assert_ne!(first, Cluster::start(1).password());
    let path = cluster.data_dir().join("password");
    fs::write(&path, "edited").expect("it can be written");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).expect("it exists");
    cluster.stop();
    cluster.start_server(2);
    cluster.wait_until_it_listens(2);
    assert_eq!(cluster.password(), first);
    assert_eq!(path.metadata().expect("it exists").permissions().mode() & 0o777, 0o600);

    fs::remove_file(&path).expect("it exists");
    fs::create_dir(&path).expect("it can be made");
    cluster.start_server(1);
    cluster.wait_for_output(1, "could not save the clients' password");
    cluster.wait_until_it_listens(1);
    assert_eq!(ask(&mut connect(&cluster), &format!("AUTH {first}")), Answer::simple("OK"));
}

#[test]
fn the_line_that_a_start_prints_logs_in_redis_cli_and_redis_benchmark() {
    let mut cluster = Cluster::stopped(1);
    let data = cluster.data_dir().with_file_name("Anna's $data");
    cluster.run(1, cluster.command_in(1, &data));
    let output = cluster.wait_for_output(1, "s1 leads");
    let line = output.lines().find(|line| line.starts_with("export REDISCLI_AUTH="));
    let line = line.expect("the start prints it");
    let password = fs::read_to_string(data.join("password")).expect("it was written");
    assert!(!output.contains(password.trim_end()), "{output}");
    assert_eq!(cluster.shell(&format!("{line}; echo $REDISCLI_AUTH")).1, password);

    if clean_command("redis-benchmark").arg("--version").output_or_timeout().is_err() {
        return left_out("redis-cli and redis-benchmark");
    }
    let port = cluster.address(1).port();
    let (_, said) = cluster.shell(&format!(
        "redis-cli -p {port} get x; {line}; redis-cli -c -p {port} set x 5; \
         redis-benchmark -p {port} -a $REDISCLI_AUTH -t set -n 20 -c 2 -q > /dev/null; redis-cli -p {port} dbsize"
    ));
    assert!(said.starts_with("NOAUTH") && said.ends_with("OK\n2\n"), "{said}");
}

#[test]
fn redis_py_logs_in_with_both_protocols() {
    const PROGRAM: &str = "
import sys, redis.cluster
port, password = int(sys.argv[1]), sys.argv[2]
for protocol in 2, 3:
    print(redis.cluster.RedisCluster(host='127.0.0.1', port=port, password=password, protocol=protocol).get('salary'))
try:
    redis.Redis(host='127.0.0.1', port=port).get('salary')
except redis.AuthenticationError:
    print('refused')
";
    if !can_run(["python3", "-c"], "import redis.cluster", "redis-py") {
        return;
    }
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let arguments = [cluster.address(1).port().to_string(), cluster.password()];
    let (_, said) =
        code_and_output(interpreter_command("python3").args(["-c", PROGRAM]).args(arguments));
    assert_eq!(said, "b'51000'\nb'51000'\nrefused\n");
}
