//! A cluster of processes in a folder of its own.

use super::redis::{self, Answer};
use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};
use tempfile::TempDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_granary-tui");
/// After this something that should come never will.
const PATIENCE: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(20);

pub struct Cluster {
    folder: TempDir,
    addresses: Vec<SocketAddr>,
    /// By number, from 1; none: not running.
    servers: Vec<Option<Child>>,
}

impl Cluster {
    /// Room for so many servers, on ports that the system gives.
    pub fn stopped(servers: usize) -> Self {
        let ports: Vec<_> = (0..servers).map(|_| TcpListener::bind("127.0.0.1:0")).collect();
        let address = |port: &std::io::Result<TcpListener>| {
            port.as_ref().expect("a port is free").local_addr().expect("it has an address")
        };
        let addresses = ports.iter().map(address).collect();
        drop(ports);
        let folder = TempDir::new().expect("a folder can be made");
        Self { folder, addresses, servers: (0..servers).map(|_| None).collect() }
    }

    pub fn start(servers: usize) -> Self {
        let mut cluster = Self::stopped(servers);
        for server in 1..=servers {
            cluster.start_again(server);
        }
        (1..=servers).for_each(|server| cluster.wait_until_it_listens(server));
        cluster
    }

    pub fn wait_until_it_listens(&self, server: usize) {
        within_patience(|| redis::ask(self.address(server), &["PING"]).ok());
    }

    /// Every server has the present life of every other one in its file `server`.
    pub fn wait_until_all_have_met(&self) {
        let all = 1..=self.servers.len();
        all.clone().for_each(|server| self.wait_until_it_listens(server));
        let file = |server| -> serde_json::Value {
            serde_json::from_slice(&read(&self.folder(server).join("server"))).expect("it is JSON")
        };
        for (one, other) in all.clone().flat_map(|one| all.clone().map(move |other| (one, other))) {
            let life = &file(other)["credentials"]["life"];
            let has_met = || file(one)["peers"][other.to_string()]["life"] == *life;
            within_patience(|| (one == other || has_met()).then_some(()));
        }
    }

    pub fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    pub fn set(&self, key: &str, value: &str) {
        assert_eq!(self.ask(&["SET", key, value]), Answer::simple("OK"));
    }

    /// Starts a server, which ends with 2 and says these words.
    pub fn assert_refused(&mut self, server: usize, words: &str) {
        let _ = fs::remove_file(self.words(server));
        let mut command = Command::new(PROGRAM);
        command.args(["serve", &server.to_string(), "--data"]).arg(self.top());
        self.run(server, command);
        let (code, said) = (self.wait(server), self.said(server));
        assert!(code == Some(2) && said.contains(words), "{code:?}: {said}");
    }

    pub fn folder(&self, server: usize) -> PathBuf {
        self.top().join(format!("s{server}"))
    }

    pub fn address(&self, server: usize) -> SocketAddr {
        self.addresses[server - 1]
    }

    pub fn top(&self) -> PathBuf {
        self.folder.path().join("granary")
    }

    fn words(&self, server: usize) -> PathBuf {
        self.folder.path().join(format!("said-{server}"))
    }

    /// The command line of a server. Ticks are short, so that elections are.
    pub fn command(&self, server: usize) -> Command {
        self.command_in(server, &self.top())
    }

    /// The same, with another folder for the cluster.
    pub fn command_in(&self, server: usize, folder: &Path) -> Command {
        let addresses: Vec<_> = self.addresses.iter().map(ToString::to_string).collect();
        let mut command = Command::new(PROGRAM);
        command.args(["serve", &server.to_string(), "--tick", "20", "--at", &addresses.join(",")]);
        command.arg("--data").arg(folder).stdin(Stdio::null());
        command
    }

    pub fn start_again(&mut self, server: usize) {
        self.run(server, self.command(server));
    }

    /// The same, after something that the shell is told first.
    pub fn start_after(&mut self, server: usize, words: &str) {
        let command = self.command(server);
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("{words}; exec \"$@\""), "sh", PROGRAM]);
        shell.args(command.get_args()).stdin(Stdio::null());
        self.run(server, shell);
    }

    /// Runs a server, and keeps what it says.
    pub fn run(&mut self, server: usize, mut command: Command) {
        let said = File::options().create(true).append(true).open(self.words(server));
        let said = said.expect("a file can be made");
        command.stdout(said.try_clone().expect("it can be shared")).stderr(said);
        self.servers[server - 1] = Some(command.spawn().expect("the program runs"));
    }

    /// `kill -9`.
    pub fn kill(&mut self, server: usize) {
        let mut child = self.servers[server - 1].take().expect("it runs");
        child.kill().expect("it can be killed");
        child.wait().expect("it ends");
    }

    /// The number of a server's process.
    pub fn process(&self, server: usize) -> u32 {
        self.servers[server - 1].as_ref().expect("it runs").id()
    }

    /// Waits until a server ends by itself; gives its exit code.
    pub fn wait(&mut self, server: usize) -> Option<i32> {
        let child = self.servers[server - 1].as_mut().expect("it runs");
        let status = within_patience(|| child.try_wait().expect("it can be waited for"));
        self.servers[server - 1] = None;
        status.code()
    }

    /// Ends a server as Ctrl-C does.
    pub fn stop_one(&mut self, server: usize) {
        self.wait_until_it_listens(server);
        signal(self.process(server), "-INT");
        assert_eq!(self.wait(server), Some(0), "{}", self.said(server));
    }

    pub fn stop(&mut self) {
        for server in 1..=self.servers.len() {
            if self.servers[server - 1].is_some() {
                self.stop_one(server);
            }
        }
    }

    /// Asks until somebody answers for good.
    pub fn ask(&self, words: &[&str]) -> Answer {
        within_patience(|| self.ask_once(words))
    }

    /// Asks every server once; none: nobody said for good what became of it.
    pub fn ask_once(&self, words: &[&str]) -> Option<Answer> {
        let answers = self.addresses.iter().filter_map(|address| redis::ask(*address, words).ok());
        let elsewhere = ["MOVED", "TRYAGAIN", "UNKNOWN"];
        let mut answers = answers.filter(|answer| match answer {
            Answer::Error(why) => !elsewhere.iter().any(|word| why.starts_with(word)),
            _ => true,
        });
        answers.next()
    }

    pub fn leader(&self) -> usize {
        within_patience(|| {
            (1..=self.servers.len()).find(|server| self.info(*server).contains("role:master"))
        })
    }

    fn info(&self, server: usize) -> String {
        match redis::ask(self.address(server), &["INFO"]) {
            Ok(Answer::Bulk(text)) => text,
            _ => String::new(),
        }
    }

    /// All have applied the same.
    pub fn wait_until_all_agree(&self) {
        within_patience(|| {
            let says = |server| {
                let info = self.info(server);
                let picked = info.lines().filter(|line| {
                    ["last_index", "applied_index", "store"]
                        .iter()
                        .any(|name| line.starts_with(name))
                });
                picked.map(str::to_owned).collect::<Vec<_>>()
            };
            let first = says(1);
            let has_all =
                first.len() == 3 && first[0].split(':').nth(1) == first[1].split(':').nth(1);
            (has_all && (2..=self.servers.len()).all(|server| says(server) == first)).then_some(())
        });
    }

    /// All have applied a write that is made now.
    pub fn wait_until_all_agree_on_something(&self) {
        assert_eq!(self.ask(&["SET", "something", "new"]), Answer::simple("OK"));
        self.wait_until_all_agree();
    }

    fn said(&self, server: usize) -> String {
        fs::read_to_string(self.words(server)).unwrap_or_default()
    }

    /// Waits until a server has said something.
    pub fn wait_for_words(&self, server: usize, words: &str) -> String {
        within_patience(|| Some(self.said(server)).filter(|said| said.contains(words)))
    }

    /// The program runs the folder, and ends with this code; gives what it says.
    pub fn run_records(&self, code: i32, options: &[&str]) -> String {
        Self::run_file(code, options, &self.top())
    }

    /// The same for any file.
    pub fn run_file(code: i32, options: &[&str], file: &Path) -> String {
        let ran = Command::new(PROGRAM).arg("run").args(options).arg(file).output();
        let ran = ran.expect("the program runs");
        let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
        assert_eq!(ran.status.code(), Some(code), "{said}");
        said
    }

    /// The program runs the folder, and each log there is that of the real server.
    pub fn assert_that_records_are_the_run(&self) {
        let logs: Vec<_> = (1..=self.servers.len()).map(|server| self.folder(server)).collect();
        let mut command = Command::new(PROGRAM);
        command.arg("run").arg("--quiet").arg(self.top());
        for (number, _) in (1..).zip(&logs) {
            command.arg("--wal").arg(format!("s{number}")).arg(self.simulated(number));
        }
        let ran = command.output().expect("the program runs");
        let said = [ran.stdout, ran.stderr].concat();
        assert_eq!(ran.status.code(), Some(0), "{}", String::from_utf8_lossy(&said));
        for (number, folder) in (1..).zip(&logs) {
            let (real, simulated) = (read(&folder.join("log")), read(&self.simulated(number)));
            assert!(real == simulated, "s{number}: {} and {} bytes", real.len(), simulated.len());
        }
    }

    fn simulated(&self, server: usize) -> PathBuf {
        self.folder.path().join(format!("s{server}.wal"))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.servers.iter_mut().flatten() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Sends a signal to a process.
pub fn signal(process: u32, signal: &str) {
    let sent = Command::new("kill").args([signal, &process.to_string()]).status();
    assert!(sent.expect("`kill` is there").success());
}

fn read(path: &Path) -> Vec<u8> {
    fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[track_caller]
pub fn within_patience<T>(mut look: impl FnMut() -> Option<T>) -> T {
    let begun = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(begun.elapsed() < PATIENCE, "it never came");
        thread::sleep(PAUSE);
    }
}
