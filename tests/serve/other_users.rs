//! Other users of the same machine: their clients need the password, and their listeners get no request.

use super::failover::{can_run, interpreter_command};
use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::{Cluster, PROGRAM, code_and_output, signal};
use crate::support::servers::namespace::{HERE, in_own_network};
use crate::support::servers::redis::{self, Answer, Connection};
use crate::support::wait::{TIMEOUT, wait_for, wait_until};
use std::fs;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::fs::{PermissionsExt, chown, fchown};
use std::os::unix::process::CommandExt;
use std::thread;

const OTHER_USER: u32 = 4321;

/// Only root can give a socket or a process to another user.
fn is_root() -> bool {
    let is_root = rustix::process::geteuid().is_root();
    if !is_root {
        left_out("right to act as another user");
    }
    is_root
}

fn connect_as_other_user(address: SocketAddr) -> Connection {
    let stream = redis::connect(address).expect("the server listens");
    fchown(&stream, Some(OTHER_USER), None).expect("root may do that");
    Connection::over(stream)
}

fn ask(connection: &mut Connection, line: &str) -> Answer {
    connection.send(&[line.split(' ').collect::<Vec<_>>()]).expect("it takes what is sent");
    connection.read().expect("it answers")
}

fn password(cluster: &Cluster) -> String {
    let text = fs::read_to_string(cluster.data_dir().join("password")).expect("it was written");
    text.trim_end().to_owned()
}

#[test]
fn another_user_can_do_nothing_without_the_password() {
    if !is_root() {
        return;
    }
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let mut other = connect_as_other_user(cluster.address(1));
    let file = cluster.data_dir().join("password").display().to_string();
    let password = password(&cluster);
    for login in [
        "AUTH secret",
        &format!("AUTH {}", &password[1..]),
        &format!("AUTH root {password}"),
        "HELLO 2 AUTH default 0",
        "AUTH ",
    ] {
        assert!(ask(&mut other, login).is_error("WRONGPASS"), "{login}");
        for line in [
            "GET salary",
            "DEL salary",
            "SET salary 0",
            "KEYS *",
            "INFO",
            "HELLO 3",
            "CLUSTER NODES",
            "MULTI",
        ] {
            let answer = ask(&mut other, line);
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
        let mut other = connect_as_other_user(cluster.address(1));
        assert!(!ask(&mut other, &login.replace("PW", &password)).is_error(""), "{login}");
        assert_eq!(ask(&mut other, "GET salary"), Answer::bulk("51000"));
    }
}

#[test]
fn a_socket_that_is_already_closed_is_not_taken_for_the_owners() {
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    // Linux reports a closed socket as root's.
    signal(cluster.pid(1), "STOP");
    let status = format!("/proc/{}/status", cluster.pid(1));
    wait_until("the server to pause", || {
        fs::read_to_string(&status).is_ok_and(|it| it.contains("(stopped)"))
    });
    let mut stream = redis::connect(cluster.address(1)).expect("the system accepts it");
    stream.write_all(&redis::encode(&[["DEL", "salary"]])).expect("it fits into the socket");
    drop(stream);
    signal(cluster.pid(1), "CONT");
    cluster.set("later", "write");
    assert_eq!(cluster.ask(&["GET", "salary"]), Answer::bulk("51000"));
}

#[test]
fn the_owner_needs_no_password_at_any_address_of_the_machine() {
    in_own_network(|| {
        let mapped = format!("[::ffff:{HERE}]");
        let pairs = [
            ("127.0.0.1", "[::ffff:127.0.0.1]"),
            ("127.0.0.5", "127.0.0.5"),
            (HERE, HERE),
            (HERE, &mapped),
            ("[::1]", "[::1]"),
            ("[::]", "127.0.0.1"),
        ];
        for (port, (listening, called)) in (7001..).zip(pairs) {
            let mut cluster = Cluster::stopped(1);
            let command = cluster
                .command_in_parent_dir(&format!("serve 1 --tick 20 --at {listening}:{port}"));
            cluster.run(1, command);
            let address = format!("{called}:{port}").parse().expect("it is an address");
            let answer = wait_for("an answer", || redis::ask(address, &["PING"]).ok());
            assert_eq!(answer, Answer::simple("PONG"), "{called}");
            wait_until("`members` to find the leader", || cluster.admin("members").0 == 0);
        }
    });
}

#[test]
fn a_server_that_cannot_tell_users_apart_asks_everyone_for_the_password() {
    // In a user namespace without a map, all users have the same id.
    let unshare = || {
        let mut command = clean_command("unshare");
        command.arg("--user");
        command
    };
    if !unshare().arg("true").output_or_timeout().is_ok_and(|ran| ran.status.success()) {
        return left_out("`unshare`, or no right to use it");
    }
    let mut cluster = Cluster::stopped(1);
    let mut command = unshare();
    command.arg(PROGRAM).args(cluster.command(1).get_args());
    cluster.run(1, command);
    cluster.wait_until_it_listens(1);
    let mut client = Connection::open(cluster.address(1)).expect("it listens");
    assert!(ask(&mut client, "PING").is_error("NOAUTH"));
    assert_eq!(ask(&mut client, &format!("AUTH {}", password(&cluster))), Answer::simple("OK"));
    assert_eq!(ask(&mut client, "PING"), Answer::simple("PONG"));
}

#[test]
fn every_start_writes_the_same_private_password_but_does_not_depend_on_that() {
    let mut cluster = Cluster::start(2);
    let first = password(&cluster);
    assert_ne!(first, password(&Cluster::start(1)));
    let path = cluster.data_dir().join("password");
    fs::write(&path, "edited").expect("it can be written");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).expect("it exists");
    cluster.stop();
    cluster.start_server(2);
    cluster.wait_until_it_listens(2);
    assert_eq!(password(&cluster), first);
    assert_eq!(path.metadata().expect("it exists").permissions().mode() & 0o777, 0o600);

    fs::remove_file(&path).expect("it exists");
    fs::create_dir(&path).expect("it can be made");
    cluster.start_server(1);
    cluster.wait_for_output(1, "could not save the clients' password");
    cluster.wait_until_it_listens(1);
    assert_eq!(redis::ask(cluster.address(1), &["AUTH", &first]).ok(), Some(Answer::simple("OK")));
}

#[test]
fn redis_py_of_another_user_logs_in_with_both_protocols() {
    // The modules are loaded first, because the other user may be unable to read them.
    const PROGRAM: &str = "
import os, sys, encodings.idna, redis.cluster
port, password = int(sys.argv[1]), sys.argv[2]
redis.cluster.RedisCluster(host='127.0.0.1', port=port).ping()
os.setuid(int(sys.argv[3]))
for protocol in 2, 3:
    print(redis.cluster.RedisCluster(host='127.0.0.1', port=port, password=password, protocol=protocol).get('salary'))
try:
    redis.Redis(host='127.0.0.1', port=port).get('salary')
except redis.AuthenticationError:
    print('refused')
";
    if !is_root() || !can_run(["python3", "-c"], "import redis.cluster", "redis-py") {
        return;
    }
    let cluster = Cluster::start(1);
    cluster.set("salary", "51000");
    let arguments =
        [cluster.address(1).port().to_string(), password(&cluster), OTHER_USER.to_string()];
    let (_, said) =
        code_and_output(interpreter_command("python3").args(["-c", PROGRAM]).args(arguments));
    assert_eq!(said, "b'51000'\nb'51000'\nrefused\n");
}

#[test]
fn root_needs_the_password_of_another_users_server() {
    if !is_root() {
        return;
    }
    let mut cluster = Cluster::stopped(1);
    let home = cluster.data_dir().parent().expect("it is in a folder").to_owned();
    chown(&home, Some(OTHER_USER), None).expect("root may do that");
    // The other user may be unable to reach the program, so it is started from a descriptor.
    let mut command = clean_command("/proc/self/fd/0");
    command.args(cluster.command(1).get_args()).uid(OTHER_USER).current_dir(&home);
    command.stdin(fs::File::open(PROGRAM).expect("the program is built"));
    cluster.run(1, command);
    cluster.wait_until_it_listens(1);
    assert!(redis::ask(cluster.address(1), &["DBSIZE"]).is_ok_and(|it| it.is_error("NOAUTH")));
    let mut owner = connect_as_other_user(cluster.address(1));
    assert_eq!(ask(&mut owner, "PING"), Answer::simple("PONG"));
    // Root can read the file `cluster`, and the server belongs to that file's owner.
    wait_until("`members` to find the leader", || cluster.admin("members").0 == 0);
}

/// Begins a handshake as a listener, and returns what the caller sends after the nonce.
fn receive_call(mut stream: TcpStream) -> Vec<u8> {
    stream.set_read_timeout(Some(TIMEOUT)).expect("it has that option");
    fchown(&stream, Some(OTHER_USER), None).expect("root may do that");
    stream.read_exact(&mut [0; 53]).expect("the caller opens the handshake");
    stream.write_all(&[1; 8]).expect("it waits for the nonce");
    let mut call = Vec::new();
    stream.read_to_end(&mut call).expect("it hangs up");
    call
}

#[test]
fn another_users_listener_gets_no_signed_call_to_relay() {
    if !is_root() {
        return;
    }
    let mut cluster = Cluster::start(1);
    cluster.stop();
    let listener = wait_for("a free port", || TcpListener::bind(cluster.address(1)).ok());
    for words in ["members", "members lead 1", "backup store.backup"] {
        let listener = listener.try_clone().expect("it can be shared");
        let relay = thread::spawn(move || receive_call(listener.accept().expect("it is called").0));
        let (code, said) = cluster.run_in_parent_dir(words);
        assert!(code == 2 && said.contains(&format!("belongs to user {OTHER_USER}")), "{said}");
        assert_eq!(relay.join().expect("it does not panic"), b"");
    }
}
