//! Benchmarks of three server processes on this machine. Prints one metric per line: `name value unit  min= max= n=`.
//!
//! `cargo bench --profile release --bench servers` runs all metrics. Words after `--` select those whose name contains
//! one of them. If `GRANARY_BASELINE` names another build of the program, its writes are measured too, in turns.

#[path = "figures.rs"]
#[expect(
    dead_code,
    reason = "other processes do the work, so this thread's CPU time means nothing"
)]
mod figures;

use figures::report;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};
use tempfile::TempDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_granary-tui");

fn main() {
    let wanted: Vec<String> =
        std::env::args().skip(1).filter(|word| !word.starts_with("--")).collect();
    let is_wanted =
        |name: &str| wanted.is_empty() || wanted.iter().any(|word| name.contains(word.as_str()));
    if !cfg!(unix) {
        println!("Server processes need Unix.");
        return;
    }
    for (clients, writes) in [(1, 3000), (50, 30_000)] {
        let name = format!("writes/c{clients}");
        if is_wanted(&name) {
            compare_throughput(&name, clients, writes);
        }
    }
    if is_wanted("slowest-write") {
        compare_slowest_writes();
    }
}

fn compare_throughput(name: &str, clients: u32, writes: u32) {
    let baseline = std::env::var("GRANARY_BASELINE").ok();
    let mut rates = Vec::new();
    let mut ratios = Vec::new();
    for round in 0..10 {
        let measure = |program: &str| writes_per_second(program, clients, writes);
        // The builds take turns to go first, because a run leaves the disk with work for the next one.
        let earlier = baseline.as_deref().filter(|_| round % 2 == 0).map(measure);
        let rate = measure(PROGRAM);
        rates.push(rate);
        let baseline_rate = earlier.or_else(|| baseline.as_deref().map(measure));
        ratios.extend(baseline_rate.map(|baseline_rate| rate / baseline_rate));
    }
    report(name, "writes/s", 0, &rates);
    if !ratios.is_empty() {
        report(&format!("{name}/ratio"), "times the baseline", 2, &ratios);
    }
}

fn writes_per_second(program: &str, clients: u32, writes: u32) -> f64 {
    let servers = Servers::start(program, &[]);
    let (servers, leader) = (&servers, servers.leader());
    let start = Instant::now();
    thread::scope(|scope| {
        for number in 0..clients {
            scope.spawn(move || {
                let mut client = servers.connect(leader).expect("the leader listens");
                for _ in 0..writes / clients {
                    assert!(
                        client.set(&format!("key {number}"), "value"),
                        "the leader has changed"
                    );
                }
            });
        }
    });
    f64::from(writes) / start.elapsed().as_secs_f64()
}

fn compare_slowest_writes() {
    let mut with_record = Vec::new();
    let mut without_record = Vec::new();
    for _ in 0..3 {
        with_record.push(slowest_write_ms(&[]));
        without_record.push(slowest_write_ms(&["--max-record", "1K"]));
    }
    report("slowest-write/record", "ms", 0, &with_record);
    report("slowest-write/no-record", "ms", 0, &without_record);
    let ratios: Vec<_> =
        with_record.iter().zip(&without_record).map(|(with, without)| with / without).collect();
    report("slowest-write/ratio", "times", 2, &ratios);
}

/// With one server down, every write needs both of the others, so a stall of either one shows.
fn slowest_write_ms(options: &[&str]) -> f64 {
    let mut servers = Servers::start(PROGRAM, options);
    // All founders must have met before one can go down.
    servers.leader();
    thread::sleep(Duration::from_secs(1));
    servers.processes[2].kill().expect("it runs");
    let mut client = servers.connect(servers.leader()).expect("the leader listens");
    let value = "v".repeat(512_000);
    let mut slowest = Duration::ZERO;
    for number in 0..2400 {
        let start = Instant::now();
        while !client.set(&format!("key {}", number % 40), &value) {
            client = servers.connect(servers.leader()).expect("the leader listens");
        }
        slowest = slowest.max(start.elapsed());
    }
    slowest.as_secs_f64() * 1000.0
}

/// The running servers of a new cluster of three.
struct Servers {
    processes: Vec<Child>,
    addresses: [SocketAddr; 3],
    folder: TempDir,
}

impl Servers {
    fn start(program: &str, options: &[&str]) -> Self {
        // The system's temporary folder may be in memory.
        let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("it can be made");
        let listeners = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").expect("a port is free"));
        let addresses = listeners.map(|listener| listener.local_addr().expect("it is bound"));
        let at = addresses.map(|address| address.to_string()).join(",");
        let start = |server: u32| {
            let mut command = Command::new(program);
            command.env_clear().args(["serve", &server.to_string(), "--at", &at]).args(options);
            command.arg("--data").arg(folder.path()).stdout(Stdio::null()).stderr(Stdio::null());
            command.spawn().expect("the program runs")
        };
        Self { processes: (1..=3).map(start).collect(), addresses, folder }
    }

    fn connect(&self, address: SocketAddr) -> Option<Client> {
        let password = std::fs::read_to_string(self.folder.path().join("password")).ok()?;
        let stream = TcpStream::connect(address).ok()?;
        stream.set_nodelay(true).ok()?;
        let mut client = Client(BufReader::new(stream));
        client.call("AUTH", "default", password.trim_end()).then_some(client)
    }

    fn leader(&self) -> SocketAddr {
        let takes_writes = |address: &SocketAddr| {
            self.connect(*address).is_some_and(|mut client| client.set("leader", "found"))
        };
        for _ in 0..3000 {
            if let Some(leader) = self.addresses.into_iter().find(takes_writes) {
                return leader;
            }
            thread::sleep(Duration::from_millis(20));
        }
        panic!("no leader was elected within a minute");
    }
}

impl Drop for Servers {
    fn drop(&mut self) {
        for process in &mut self.processes {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

struct Client(BufReader<TcpStream>);

impl Client {
    /// Returns whether the write was acknowledged.
    fn set(&mut self, key: &str, value: &str) -> bool {
        self.call("SET", key, value)
    }

    /// Returns whether the reply is `OK`.
    fn call(&mut self, command: &str, first: &str, second: &str) -> bool {
        let request = format!(
            "*3\r\n${}\r\n{command}\r\n${}\r\n{first}\r\n${}\r\n{second}\r\n",
            command.len(),
            first.len(),
            second.len()
        );
        let mut reply = String::new();
        self.0.get_mut().write_all(request.as_bytes()).is_ok()
            && self.0.read_line(&mut reply).is_ok()
            && reply == "+OK\r\n"
    }
}
