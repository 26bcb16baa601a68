//! Runs a cluster of server processes in a temporary folder.

use super::redis::{self, Answer, Connection, Endpoint};
use crate::support::environment::{clean_command, temp_folder};
use crate::support::left_out::left_out;
use crate::support::loops::LoopGuard;
use crate::support::process::OutputOrTimeout;
use crate::support::wait::{wait_for, wait_until};
use rustix::net::{self, AddressFamily, SocketType};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;
use tempfile::TempDir;

pub use crate::support::environment::PROGRAM;

pub struct Cluster {
    folder: TempDir,
    founders: usize,
    addresses: Vec<SocketAddr>,
    tick_ms: u64,
    /// The options of every server.
    options: Vec<String>,
    /// The process of server N is at index N - 1, or `None` if it is not running.
    servers: Vec<Option<Child>>,
    /// The server that [`Self::pause`] has stopped.
    paused: Option<usize>,
}

/// An address that no other test has. It is below the ports that the system gives to outgoing connections, so it stays
/// free while its server is down.
pub fn free_address() -> SocketAddr {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let mut guard = LoopGuard::new("a free port");
    loop {
        guard.count();
        let port =
            20_000 + (std::process::id() % 24 * 500 + NEXT.fetch_add(1, Ordering::SeqCst)) % 12_000;
        let address =
            SocketAddr::from(([127, 0, 0, 1], u16::try_from(port).expect("it is a port")));
        // The probe must not listen, because a process that another test starts now would briefly inherit it.
        let probe =
            net::socket(AddressFamily::INET, SocketType::STREAM, None).expect("one can be made");
        net::sockopt::set_socket_reuseaddr(&probe, true).expect("it has that option");
        if net::bind(&probe, &address).is_ok() {
            return address;
        }
    }
}

/// Some tests hold hundreds of connections, and all share one limit on open files, which is 256 by default on macOS.
fn allow_many_connections() {
    const OPEN_FILES: u64 = 4096;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let wanted = maximum.unwrap_or(OPEN_FILES).min(OPEN_FILES);
    if current.is_some_and(|current| current < wanted) {
        let raised = Rlimit { current: Some(wanted), maximum };
        setrlimit(Resource::Nofile, raised).expect("the hard limit allows it");
    }
}

impl Cluster {
    /// Creates a cluster with `founders` initial members, and starts none of them.
    pub fn stopped(founders: usize) -> Self {
        allow_many_connections();
        Self {
            folder: temp_folder(),
            founders,
            addresses: (0..founders).map(|_| free_address()).collect(),
            tick_ms: 20,
            options: Vec::new(),
            paused: None,
            servers: (0..founders).map(|_| None).collect(),
        }
    }

    /// Makes ticks so long that a busy machine does not cause an election. Call this before any server starts.
    pub fn with_steady_leader(mut self) -> Self {
        self.tick_ms = 300;
        self
    }

    #[track_caller]
    pub fn start(servers: usize) -> Self {
        Self::stopped(servers).start_with("")
    }

    /// Starts the initial members. `options` also apply to every server that is started later.
    #[track_caller]
    pub fn start_with(mut self, options: &str) -> Self {
        self.options = options.split_whitespace().map(str::to_owned).collect();
        (1..=self.founders).for_each(|server| self.start_server(server));
        for server in 1..=self.founders {
            self.wait_until_it_listens(server);
            let has_met_founders = || self.server_file(server)["awaits_founders"] == false;
            wait_until(&format!("s{server} to meet all founders"), has_met_founders);
        }
        self
    }

    /// Registers the address of a new server without starting it. Returns its number.
    pub fn reserve_server(&mut self, address: SocketAddr) -> usize {
        self.addresses.push(address);
        self.servers.push(None);
        self.servers.len()
    }

    /// Adds a server, starts it, and waits until it votes; returns its number.
    #[track_caller]
    pub fn add(&mut self) -> usize {
        let server = self.reserve_server(free_address());
        self.change_members(&format!("add {server} {}", self.address(server)));
        self.start_server(server);
        self.wait_until_it_votes(server);
        server
    }

    #[track_caller]
    pub fn wait_until_it_votes(&self, server: usize) {
        wait_for(&format!("s{server} to become a voter"), || {
            let (_, table) = self.admin("members");
            let row = table.lines().find(|row| row.starts_with(&format!("s{server} ")))?;
            (row.contains("follower") || row.contains("leader")).then_some(())
        });
    }

    /// Runs `members` with these arguments until it succeeds. An attempt that timed out may still have taken effect.
    #[track_caller]
    pub fn change_members(&self, words: &str) {
        let mut may_be_done = false;
        wait_until(&format!("`members {words}` to succeed"), || {
            let (code, output) = self.admin(&format!("members {words}"));
            let is_transient = ["cannot reach", "in time"].iter().any(|it| output.contains(it));
            assert!(code != 2 || may_be_done || is_transient, "{output}");
            may_be_done |= code == 1;
            code == 0 || code == 2 && !is_transient
        });
    }

    /// Runs the program on the cluster's folder; returns its exit code and its output.
    pub fn admin(&self, words: &str) -> (i32, String) {
        code_and_output(
            clean_command(PROGRAM).args(words.split(' ')).arg("--data").arg(self.data_dir()),
        )
    }

    /// Builds a command that runs in the parent of the data directory, where the default `--data granary` finds it.
    pub fn command_in_parent_dir(&self, words: &str) -> Command {
        let mut command = clean_command(PROGRAM);
        command.args(words.split(' ')).current_dir(self.folder.path()).stdin(Stdio::null());
        command
    }

    /// Runs [`Self::command_beside`]; returns its exit code and its output.
    pub fn run_in_parent_dir(&self, words: &str) -> (i32, String) {
        code_and_output(&mut self.command_in_parent_dir(words))
    }

    /// Like [`Self::run_in_parent_dir`], for a shell script that finds `granary-tui` on its path.
    pub fn shell(&self, script: &str) -> (i32, String) {
        code_and_output(
            clean_command("sh").args(["-c", script, PROGRAM]).current_dir(self.folder.path()),
        )
    }

    /// The value of `--at`.
    pub fn founders_option(&self) -> String {
        let addresses: Vec<_> =
            self.addresses[..self.founders].iter().map(ToString::to_string).collect();
        addresses.join(",")
    }

    pub fn running(&self) -> Vec<usize> {
        (1..=self.servers.len()).filter(|server| self.servers[server - 1].is_some()).collect()
    }

    /// The running servers that are not paused. A request to a paused one would block.
    fn responsive(&self) -> impl Iterator<Item = usize> {
        self.running().into_iter().filter(|server| self.paused != Some(*server))
    }

    /// Sends SIGSTOP to a server. [`Self::ask`] and [`Self::leader`] skip it until [`Self::resume`].
    pub fn pause(&mut self, server: usize) {
        signal(self.pid(server), "STOP");
        self.paused = Some(server);
    }

    pub fn resume(&mut self) {
        let server = self.paused.take().expect("a server is paused");
        signal(self.pid(server), "CONT");
    }

    /// A server that runs and does not lead.
    #[track_caller]
    pub fn follower(&self) -> usize {
        let leader = self.leader();
        self.running().into_iter().find(|server| *server != leader).expect("there is one")
    }

    #[track_caller]
    pub fn wait_until_it_listens(&self, server: usize) {
        wait_for(&format!("s{server} to listen"), || {
            let mut connection = Connection::over(redis::connect(self.address(server)).ok()?);
            connection.send(&[["PING"]]).and_then(|()| connection.read()).ok()
        });
    }

    /// Waits until each server's `server` file has the current `life` (the count of starts) of every peer.
    #[track_caller]
    pub fn wait_until_all_have_met(&self) {
        let all = 1..=self.servers.len();
        all.clone().for_each(|server| self.wait_until_it_listens(server));
        let file = |server| self.server_file(server);
        for (one, other) in all.clone().flat_map(|one| all.clone().map(move |other| (one, other))) {
            let life = &file(other)["credentials"]["life"];
            let has_met = || file(one)["peers"][other.to_string()]["life"] == *life;
            wait_until(&format!("s{one} to meet s{other}"), || one == other || has_met());
        }
    }

    #[track_caller]
    pub fn set(&self, key: &str, value: &str) {
        assert_eq!(self.ask(&["SET", key, value]), Answer::simple("OK"));
    }

    /// Starts a server, and asserts that it prints `words` and exits with code 2.
    #[track_caller]
    pub fn assert_refused(&mut self, server: usize, words: &str) {
        let _ = fs::remove_file(self.output_path(server));
        let mut command = clean_command(PROGRAM);
        command.args(["serve", &server.to_string(), "--data"]).arg(self.data_dir());
        self.run(server, command);
        let (code, output) = (self.wait_for_exit(server), self.output(server));
        assert!(code == Some(2) && output.contains(words), "{code:?}: {output}");
    }

    fn server_file(&self, server: usize) -> serde_json::Value {
        serde_json::from_slice(&read(&self.folder(server).join("server"))).expect("it is JSON")
    }

    pub fn folder(&self, server: usize) -> PathBuf {
        self.data_dir().join(format!("s{server}"))
    }

    pub fn address(&self, server: usize) -> SocketAddr {
        self.addresses[server - 1]
    }

    pub fn endpoint(&self, server: usize) -> Endpoint {
        Endpoint { address: self.address(server), password_file: self.data_dir().join("password") }
    }

    pub fn password(&self) -> String {
        let text = fs::read_to_string(self.data_dir().join("password")).expect("it was written");
        text.trim_end().to_owned()
    }

    pub fn data_dir(&self) -> PathBuf {
        self.folder.path().join("granary")
    }

    fn output_path(&self, server: usize) -> PathBuf {
        self.folder.path().join(format!("said-{server}"))
    }

    /// The command line of a server. Short ticks make elections fast.
    pub fn command(&self, server: usize) -> Command {
        self.command_in(server, &self.data_dir())
    }

    /// Like [`Self::command`], with `folder` as the data directory.
    pub fn command_in(&self, server: usize, folder: &Path) -> Command {
        let mut command = clean_command(PROGRAM);
        command.args([
            "serve",
            &server.to_string(),
            "--tick",
            &self.tick_ms.to_string(),
            "--at",
            &self.founders_option(),
        ]);
        command.args(&self.options).arg("--data").arg(folder).stdin(Stdio::null());
        command
    }

    pub fn start_server(&mut self, server: usize) {
        self.run(server, self.command(server));
    }

    /// Starts a server after a shell command such as `ulimit`.
    pub fn start_after(&mut self, server: usize, words: &str) {
        let command = self.command(server);
        let mut shell = clean_command("sh");
        shell.args(["-c", &format!("{words}; exec \"$@\""), "sh", PROGRAM]);
        shell.args(command.get_args()).stdin(Stdio::null());
        self.run(server, shell);
    }

    /// Runs a server, and keeps its output.
    pub fn run(&mut self, server: usize, mut command: Command) {
        let output = File::options().create(true).append(true).open(self.output_path(server));
        let output = output.expect("a file can be made");
        command.stdout(output.try_clone().expect("it can be shared")).stderr(output);
        self.servers[server - 1] = Some(command.spawn().expect("the program runs"));
    }

    /// Kills a server with SIGKILL.
    pub fn kill(&mut self, server: usize) {
        let mut child = self.servers[server - 1].take().expect("it runs");
        child.kill().expect("it can be killed");
        child.wait().expect("it ends");
    }

    pub fn pid(&self, server: usize) -> u32 {
        self.servers[server - 1].as_ref().expect("it runs").id()
    }

    /// Whether a server has ended by itself.
    pub fn has_ended(&mut self, server: usize) -> bool {
        let child = self.servers[server - 1].as_mut().expect("it runs");
        child.try_wait().expect("it can be waited for").is_some()
    }

    /// Waits until a server ends by itself; returns its exit code.
    #[track_caller]
    pub fn wait_for_exit(&mut self, server: usize) -> Option<i32> {
        let child = self.servers[server - 1].as_mut().expect("it runs");
        let status = wait_for(&format!("s{server} to exit"), || {
            child.try_wait().expect("it can be waited for")
        });
        self.servers[server - 1] = None;
        status.code()
    }

    /// Ends a server as Ctrl-C does.
    #[track_caller]
    pub fn stop_one(&mut self, server: usize) {
        self.wait_until_it_listens(server);
        signal(self.pid(server), "INT");
        assert_eq!(self.wait_for_exit(server), Some(0), "{}", self.output(server));
    }

    pub fn stop(&mut self) {
        self.running().into_iter().for_each(|server| self.stop_one(server));
    }

    /// Asks until a server gives a definite answer.
    #[track_caller]
    pub fn ask(&self, words: &[&str]) -> Answer {
        wait_for("a definite answer", || self.ask_once(words))
    }

    /// Asks every server once; `None` if none gave a definite answer.
    pub fn ask_once(&self, words: &[&str]) -> Option<Answer> {
        let answers = self.responsive().filter_map(|it| redis::ask(&self.endpoint(it), words).ok());
        let elsewhere = ["MOVED", "CLUSTERDOWN", "UNKNOWN"];
        let mut answers = answers.filter(|answer| match answer {
            Answer::Error(why) => !elsewhere.iter().any(|word| why.starts_with(word)),
            _ => true,
        });
        answers.next()
    }

    #[track_caller]
    pub fn leader(&self) -> usize {
        let leads =
            |server: &usize| self.info(*server, "role").is_some_and(|role| role == "master");
        wait_for("a leader", || self.responsive().find(leads))
    }

    /// A field of `INFO`, if the server answers.
    pub fn info(&self, server: usize, field: &str) -> Option<String> {
        self.info_fields(server, [field]).map(|[value]| value)
    }

    #[track_caller]
    pub fn info_number(&self, server: usize, field: &str) -> u64 {
        wait_for(&format!("s{server} to report {field}"), || self.info(server, field))
            .parse()
            .expect("it is a number")
    }

    fn info_fields<const N: usize>(&self, server: usize, fields: [&str; N]) -> Option<[String; N]> {
        let Ok(Answer::Bulk(text)) = redis::ask(&self.endpoint(server), &["INFO"]) else {
            return None;
        };
        let value =
            |field| text.lines().find_map(|line| line.strip_prefix(field)?.strip_prefix(':'));
        Some(fields.map(|field| value(field).expect("INFO has that field").to_owned()))
    }

    /// Waits until all running servers have the same log, and have applied all of it.
    #[track_caller]
    pub fn wait_until_all_agree(&self) {
        wait_for("all servers to apply the same log", || {
            let state = |server| self.info_fields(server, ["last_index", "applied_index", "store"]);
            let states: Vec<_> = self.running().into_iter().map(state).collect::<Option<_>>()?;
            states.iter().all(|it| *it == states[0] && it[0] == it[1]).then_some(())
        });
    }

    /// Writes values of 1000 bytes to the keys `k0` and up, in pipelines.
    #[track_caller]
    pub fn fill(&self, writes: usize, keys: usize) {
        let set = |number| format!("SET k{} {number:01000}", number % keys);
        for lines in (0..writes).map(set).collect::<Vec<_>>().chunks(20) {
            let lines: Vec<_> = lines.iter().map(String::as_str).collect();
            wait_until("the writes to be acknowledged", || {
                let answers = redis::pipeline(&self.endpoint(self.leader()), &lines);
                answers.iter().all(|it| *it == Answer::simple("OK"))
            });
        }
    }

    /// Asserts that a server's peak resident memory is below `bytes`.
    #[track_caller]
    pub fn assert_peak_memory_below(&self, server: usize, bytes: u64) {
        if let Some(peak_kib) = self.proc_stat(server, "status", "VmHWM:") {
            assert!(peak_kib << 10 < bytes, "the peak was {peak_kib} KiB");
        }
    }

    /// Reads the number after `name` in a server's `/proc/PID/file`. Without that file, reports the check as left out.
    pub fn proc_stat(&self, server: usize, file: &str, name: &str) -> Option<u64> {
        if !Path::new("/proc/self").join(file).exists() {
            left_out(&format!("/proc/PID/{file}"));
            return None;
        }
        let text = fs::read_to_string(format!("/proc/{}/{file}", self.pid(server)));
        let number = |line: &str| line.strip_prefix(name)?.split_whitespace().next()?.parse().ok();
        Some(text.expect("the server runs").lines().find_map(number).expect("the file has it"))
    }

    /// Writes once, and waits until all servers have applied that.
    #[track_caller]
    pub fn write_and_wait_until_applied(&self) {
        assert_eq!(self.ask(&["SET", "something", "new"]), Answer::simple("OK"));
        self.wait_until_all_agree();
    }

    #[track_caller]
    pub fn assert_no_store_differed(&self) {
        for output in (1..=self.servers.len()).map(|server| self.output(server)) {
            assert!(!output.contains("different store"), "{output}");
        }
    }

    /// Forgets what the servers have printed so far. They must be stopped.
    pub fn clear_output(&self) {
        for server in 1..=self.servers.len() {
            let _ = fs::remove_file(self.output_path(server));
        }
    }

    /// Everything that a server has printed to stdout and stderr.
    pub fn output(&self, server: usize) -> String {
        fs::read_to_string(self.output_path(server)).unwrap_or_default()
    }

    /// Waits until a server has printed `words`. Returns all its output.
    #[track_caller]
    pub fn wait_for_output(&self, server: usize, words: &str) -> String {
        wait_for(&format!("s{server} to print `{words}`"), || {
            Some(self.output(server)).filter(|output| output.contains(words))
        })
    }

    /// Replays the folder, expecting this exit code; returns its output.
    pub fn replay_records(&self, code: i32, options: &[&str]) -> String {
        Self::run_file(code, options, &self.data_dir())
    }

    /// Like [`Self::replay_records`], for any file.
    pub fn run_file(code: i32, options: &[&str], file: &Path) -> String {
        let (ended, output) =
            code_and_output(clean_command(PROGRAM).arg("run").args(options).arg(file));
        assert_eq!(ended, code, "{output}");
        output
    }

    /// Replays the folder, and compares each replayed log with the server's own.
    pub fn assert_replay_matches_logs(&self) {
        let logs: Vec<_> = (1..=self.servers.len()).map(|server| self.folder(server)).collect();
        let mut command = clean_command(PROGRAM);
        command.arg("run").arg("--quiet").arg(self.data_dir());
        for (number, _) in (1..).zip(&logs) {
            command.arg("--wal").arg(format!("s{number}")).arg(self.replayed_log_path(number));
        }
        let (code, output) = code_and_output(&mut command);
        assert_eq!(code, 0, "{output}");
        for (number, folder) in (1..).zip(&logs) {
            let (real, simulated) =
                (read(&folder.join("log")), read(&self.replayed_log_path(number)));
            assert!(real == simulated, "s{number}: {} and {} bytes", real.len(), simulated.len());
        }
    }

    fn replayed_log_path(&self, server: usize) -> PathBuf {
        self.folder.path().join(format!("s{server}.wal"))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.servers.iter_mut().flatten() {
            let _ = child.kill();
            let _ = child.wait();
        }
        if thread::panicking() {
            (1..=self.servers.len()).for_each(|server| eprint!("{}", self.output(server)));
        }
    }
}

/// Runs a command; returns its exit code and its output.
#[track_caller]
pub fn code_and_output(command: &mut Command) -> (i32, String) {
    let ran = command.output_or_timeout().expect("the program runs");
    let output = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    (ran.status.code().expect("it exits"), output)
}

/// Sends a signal, named without SIG, to a running process.
pub fn signal(process: u32, name: &str) {
    assert!(crate::support::pty::signal(process, name));
}

fn read(path: &Path) -> Vec<u8> {
    fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
