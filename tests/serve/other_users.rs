//! Another user's listener on the same machine gets no signed call, from a command or from a server.

use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::{Cluster, PROGRAM};
use crate::support::servers::namespace::{HERE, in_own_network};
use crate::support::wait::{TIMEOUT, wait_for, wait_until};
use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::{chown, fchown};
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

#[test]
fn the_owners_servers_are_trusted_at_any_address_of_the_machine() {
    in_own_network(|| {
        let hosts = ["127.0.0.1", "127.0.0.5", HERE, "[::1]", "[::]"];
        for (port, host) in (7001..).step_by(2).zip(hosts) {
            let mut cluster = Cluster::stopped(2);
            let at = format!("{host}:{port},{host}:{}", port + 1);
            for server in [1, 2] {
                let words = format!("serve {server} --tick 20 --at {at}");
                cluster.run(server, cluster.command_in_parent_dir(&words));
            }
            wait_until("`members` to find the leader", || cluster.admin("members").0 == 0);
        }
    });
}

#[test]
fn servers_that_cannot_tell_users_apart_trust_every_listener() {
    // In a user namespace without a map, all users have the same id.
    let unshare = || {
        let mut command = clean_command("unshare");
        command.arg("--user");
        command
    };
    if !unshare().arg("true").output_or_timeout().is_ok_and(|ran| ran.status.success()) {
        return left_out("`unshare`, or no right to use it");
    }
    let mut cluster = Cluster::stopped(2);
    for server in [1, 2] {
        let mut command = unshare();
        command.arg(PROGRAM).args(cluster.command(server).get_args());
        cluster.run(server, command);
    }
    cluster.set("salary", "51000");
}

#[test]
fn root_can_administer_another_users_servers() {
    if !is_root() {
        return;
    }
    let mut cluster = Cluster::stopped(2);
    let home = cluster.data_dir().parent().expect("it is in a folder").to_owned();
    chown(&home, Some(OTHER_USER), None).expect("root may do that");
    for server in [1, 2] {
        // The other user may be unable to reach the program, so it is started from a descriptor.
        let mut command = clean_command("/proc/self/fd/0");
        command.args(cluster.command(server).get_args()).uid(OTHER_USER).current_dir(&home);
        command.stdin(fs::File::open(PROGRAM).expect("the program is built"));
        cluster.run(server, command);
    }
    // Root can read the file `cluster`, and the servers belong to that file's owner.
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

#[test]
fn a_server_sends_no_signed_call_to_another_user_at_a_peers_port() {
    if !is_root() {
        return;
    }
    let mut cluster = Cluster::start(2);
    cluster.stop_one(2);
    let listener = wait_for("a free port", || TcpListener::bind(cluster.address(2)).ok());
    let warning = format!("the program at {} belongs to user {OTHER_USER}", cluster.address(2));
    for _ in 0..3 {
        assert_eq!(receive_call(listener.accept().expect("it is called").0), b"");
    }
    drop(listener);
    assert_eq!(cluster.wait_for_output(1, &warning).matches(&warning).count(), 1);
    // A child that another test is just starting may still hold a copy of the listener.
    wait_until("the port to close", || TcpStream::connect(cluster.address(2)).is_err());
    cluster.start_server(2);
    cluster.write_and_wait_until_applied();
}
