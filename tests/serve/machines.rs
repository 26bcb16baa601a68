//! Servers and clients on several machines, and peers that cannot be reached.

use crate::support::environment::clean_command;
use crate::support::servers::cluster::{Cluster, PROGRAM};
use crate::support::servers::namespace::{ELSEWHERE, HERE, in_own_network};
use crate::support::servers::redis::{self, Answer, Endpoint};
use crate::support::wait::{TIMEOUT, wait_for, wait_until};
use rustix::net::{self, AddressFamily, SocketType};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};

/// Starts a server as if on a machine with this file `/etc/hosts`.
fn start_on_machine(cluster: &mut Cluster, server: usize, at: &str, hosts: &str) {
    let file = cluster.data_dir().with_file_name(format!("hosts-{server}"));
    fs::write(&file, hosts).expect("it can be written");
    let mut command = clean_command("unshare");
    command
        .args(["--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\""])
        .arg(file);
    command.args([PROGRAM, "serve", &server.to_string(), "--tick", "20", "--at", at]);
    command.arg("--data").arg(cluster.data_dir());
    cluster.run(server, command);
}

fn address(host: &str, port: u16) -> SocketAddr {
    SocketAddr::new(host.parse().expect("it is an IP address"), port)
}

#[test]
fn servers_find_each_other_although_each_machines_own_name_means_loopback() {
    in_own_network(|| {
        let mut cluster = Cluster::stopped(2);
        let at = "db1:7001,db2:7002";
        start_on_machine(&mut cluster, 1, at, &format!("127.0.1.1 db1\n{ELSEWHERE} db2\n"));
        start_on_machine(&mut cluster, 2, at, &format!("127.0.1.1 db2\n{HERE} db1\n"));
        cluster.wait_for_output(
            1,
            "listens at db1:7001 (0.0.0.0:7001, all addresses of this machine)",
        );
        wait_until("an acknowledged write", || {
            let server =
                |port| Endpoint { address: address("127.0.1.1", port), ..cluster.endpoint(1) };
            let set = |port| redis::ask(&server(port), &["SET", "x", "5"]).ok();
            [set(7001), set(7002)].contains(&Some(Answer::simple("OK")))
        });
    });
}

#[test]
fn a_cluster_on_one_machine_is_not_opened_to_the_network() {
    in_own_network(|| {
        let mut cluster = Cluster::stopped(2);
        start_on_machine(&mut cluster, 1, "db1:7001,db1:7002", "127.0.1.1 db1\n");
        cluster.wait_for_output(1, "db1:7001 (127.0.1.1:7001, which only this machine can reach)");
        assert!(TcpStream::connect(address(HERE, 7001)).is_err());
    });
}

#[test]
fn a_client_from_another_machine_is_denied() {
    in_own_network(|| {
        let mut cluster = Cluster::stopped(1);
        let server = address(HERE, 7001);
        start_on_machine(&mut cluster, 1, &server.to_string(), "");
        let endpoint = Endpoint { address: server, ..cluster.endpoint(1) };
        wait_for("an acknowledged write", || {
            redis::ask(&endpoint, &["SET", "x", "5"]).ok().filter(|it| !it.is_error(""))
        });

        let socket =
            net::socket(AddressFamily::INET, SocketType::STREAM, None).expect("one can be made");
        net::bind(&socket, &address(ELSEWHERE, 0)).expect("that address is here");
        net::connect(&socket, &server).expect("the server listens");
        let mut stranger = TcpStream::from(socket);
        stranger.set_read_timeout(Some(TIMEOUT)).expect("a timeout can be set");
        stranger.write_all(&redis::encode(&[["SET", "x", "6"]])).expect("it fits into the socket");
        let mut reply = String::new();
        BufReader::new(stranger).read_line(&mut reply).expect("it answers");
        assert_eq!(reply, "-DENIED this server accepts clients only from its own machine\r\n");
        assert_eq!(redis::ask(&endpoint, &["GET", "x"]).expect("it answers"), Answer::bulk("5"));
    });
}

#[test]
fn a_peer_that_stays_out_of_reach_is_reported_once_and_so_is_its_return() {
    let mut cluster = Cluster::stopped(2);
    cluster.start_server(1);
    let warning = format!("s1 cannot reach s2 at {}, and keeps trying: ", cluster.address(2));
    cluster.wait_for_output(1, &warning);
    cluster.start_server(2);
    let said = cluster.wait_for_output(1, "s1 has reached s2");
    assert_eq!(said.matches(&warning).count(), 1, "{said}");
}
