//! Cluster clients must find the new leader after a `kill -9`, even if the old one was the only server that they were given.

use crate::support::environment::{clean_command, inherited};
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::servers::cluster::Cluster;
use crate::support::servers::redis::{self, Answer};
use crate::support::wait::{wait_for, wait_until};
use std::process::Command;
use std::process::{Child, Stdio};

// Both programs take a port and the password, and write the key `k` until their standard input is closed. They keep printing the port of
// the master in their slot map.
const REDIS_PY: &str = "
import select, sys
from redis.cluster import RedisCluster
client = RedisCluster(host='127.0.0.1', port=int(sys.argv[1]), password=sys.argv[2])
while not select.select([sys.stdin], [], [], 0.05)[0]:
    try:
        client.set('k', 'written')
    except Exception:
        pass
    print(client.get_node_from_key('k').port, flush=True)
";
const IOREDIS: &str = "
const { Cluster } = require('ioredis');
const options = { redisOptions: { password: process.argv[2] } };
const client = new Cluster([{ host: '127.0.0.1', port: Number(process.argv[1]) }], options);
client.on('error', () => {});
setInterval(() => client.set('k', 'written').catch(() => {}), 50);
setInterval(() => console.log(client.slots[0]?.[0].split(':').pop()), 50);
process.stdin.on('end', () => process.exit()).resume();
";

/// A client's process, which is ended when the test is.
struct Client(Child);

impl Drop for Client {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
fn redis_py_writes_again_after_the_leader_is_killed() {
    if can_run(["python3", "-c"], "import redis.cluster", "redis-py") {
        assert_survives_failover(["python3", "-c"], REDIS_PY);
    }
}

#[test]
fn ioredis_writes_again_after_the_leader_is_killed() {
    if can_run(["node", "-e"], "require('ioredis')", "ioredis") {
        assert_survives_failover(["node", "-e"], IOREDIS);
    }
}

/// A command for Python or Node.js that finds the clients that `.ci/run` installs.
pub fn interpreter_command(interpreter: &str) -> Command {
    let mut command = clean_command(interpreter);
    command.envs(inherited(&["PYTHONPATH", "NODE_PATH"]));
    command
}

/// Whether `import` succeeds. If not, the test is reported as left out.
pub fn can_run([interpreter, option]: [&str; 2], import: &str, client: &str) -> bool {
    let output = interpreter_command(interpreter).args([option, import]).output_or_timeout();
    let is_installed = output.is_ok_and(|output| output.status.success());
    if !is_installed {
        left_out(client);
    }
    is_installed
}

fn assert_survives_failover([interpreter, option]: [&str; 2], program: &str) {
    let mut cluster = Cluster::start(3);
    cluster.wait_until_all_have_met();
    cluster.write_and_wait_until_applied();
    let leader = cluster.leader();
    let mut command = interpreter_command(interpreter);
    command.args([
        option,
        program,
        &cluster.address(leader).port().to_string(),
        &cluster.password(),
    ]);
    let masters = tempfile::NamedTempFile::new().expect("there is room for a file");
    command.stdout(masters.reopen().expect("the file exists"));
    let _client = Client(command.stdin(Stdio::piped()).spawn().expect("the client runs"));
    wait_for_a_write(&cluster);
    // Without a majority there is no leader, so the client has to ask a server that knows none for the slot map.
    let follower = cluster.running().into_iter().find(|server| *server != leader);
    let follower = follower.expect("there are three servers");
    cluster.kill(follower);
    cluster.kill(leader);
    let survivor_port = cluster.address(cluster.running()[0]).port().to_string();
    wait_for("the client to name the survivor", || {
        let ports = std::fs::read_to_string(masters.path()).ok()?;
        (ports.lines().last()? == survivor_port).then_some(())
    });
    cluster.start_server(follower);
    wait_for_a_write(&cluster);
}

/// Waits for a write that the client makes from now on.
fn wait_for_a_write(cluster: &Cluster) {
    cluster.set("k", "waiting");
    wait_until("the client's write", || cluster.ask(&["GET", "k"]) == Answer::bulk("written"));
}

#[test]
fn a_server_without_a_leader_names_itself_as_master_but_serves_no_command() {
    let mut cluster = Cluster::start(3);
    cluster.write_and_wait_until_applied();
    let server = cluster.follower();
    for other in cluster.running().into_iter().filter(|other| *other != server) {
        cluster.kill(other);
    }
    let address = cluster.address(server);
    let ask =
        |words: &[&str]| redis::ask(&cluster.endpoint(server), words).expect("the server answers");
    wait_until("CLUSTERDOWN", || ask(&["GET", "something"]).is_error("CLUSTERDOWN"));
    let name = format!("{server:040}");
    let port = Answer::Number(address.port().into());
    let master = Answer::List(vec![Answer::bulk("127.0.0.1"), port, Answer::bulk(&name)]);
    let range = Answer::List(vec![Answer::Number(0), Answer::Number(16383), master]);
    let slots = Answer::List(vec![range]);
    // The other server's connection may take a moment to close.
    wait_until("a slot map with one server", || ask(&["CLUSTER", "SLOTS"]) == slots);
    let Answer::Bulk(nodes) = ask(&["CLUSTER", "NODES"]) else { panic!("it is a text") };
    let owners: Vec<_> = nodes.lines().filter(|line| line.ends_with(" 0-16383")).collect();
    let start = format!("{name} {address}@{} myself,master - ", address.port());
    assert!(matches!(owners[..], [owner] if owner.starts_with(&start)), "{nodes}");
    let state = ask(&["CLUSTER", "INFO"]);
    assert!(
        matches!(&state, Answer::Bulk(text) if text.contains("cluster_state:fail")),
        "{state:?}"
    );
    assert!(ask(&["SET", "something", "else"]).is_error("CLUSTERDOWN"));
    assert!(ask(&["GET", "something"]).is_error("CLUSTERDOWN"));
}
