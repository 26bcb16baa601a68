//! Runs the main loop of `drive`: relays the nodes' messages, sends client requests, and writes and judges the trace.
//!
//! A node is identified by its index. Times are milliseconds since the start of the run.

use super::child::{MESSAGE_BYTES_MAX, NodeProcess, Watchdog};
use super::client::Client;
use super::faults::{DelayedMessage, FaultyNetwork};
use super::node::{DrivenNode, ProcessState, Unanswered};
use crate::cli::commands::drive_args::DriveArgs;
use crate::cli::sources::display_name;
use crate::cli::status_line;
use crate::judge::{Judge, TraceJudgement};
use crate::raft::node::event::words::count;
use crate::raft::text::short;
use anyhow::{Context, Result};
use rand::RngExt;
use rustix::event::{Timespec, poll};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, IsTerminal, Write};
use std::path::Path;
use std::process::ExitStatus;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

/// The time limit for answering `init`. A node that later ignores all messages for this long is reported as silent.
const SILENCE_MS_MAX: u64 = 10_000;
/// A node is reported as silent only if it has ignored at least this many messages.
const IGNORED_MESSAGES_MIN: u64 = 10;
/// How long a node stays down after it has ended by itself.
const RESTART_DELAY_MS: u64 = 1000;
/// How long a node stays down after a kill. Each applies half of the time.
const SHORT_DOWNTIME_MS: u64 = 100;
const LONG_DOWNTIME_MS: u64 = 1500;
/// The longest wait for the pipes.
const WAIT_MS_MAX: u64 = 10;
/// The time between redraws of the status line, and the minimum time between plain progress lines.
const REDRAW_INTERVAL_MS: u64 = 200;
const PLAIN_INTERVAL_MS_MIN: u64 = 1000;
/// The run ends when its trace has this many bytes.
const TRACE_BYTES_MAX: usize = 256 << 20;
/// The Maelstrom client names under which `init` and the requests are sent.
const INITIALIZER: &str = "c0";
const CLIENT: &str = "c1";

/// A kind of misbehaviour by a node. The remarks about a node are printed in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RemarkKind {
    InputFull,
    Died,
    /// The node sends to `n0`, which does not exist: it probably needs `--from-n0`.
    SendsToN0,
    InvalidOutput,
    SendsToUnknownNode,
    Silent,
}

pub struct DriveResult {
    pub judgement: TraceJudgement,
    /// What the nodes did wrong, and how often they were killed.
    pub remarks: Vec<String>,
    /// Whether a node has ended by itself, or has never answered.
    pub has_node_died: bool,
}

pub struct Driver<'a> {
    args: &'a DriveArgs,
    /// Declared before the watchdog, so that they are dropped first.
    nodes: Vec<DrivenNode>,
    watchdog: Watchdog,
    network: FaultyNetwork,
    judge: Judge,
    trace: BufWriter<File>,
    trace_bytes: usize,
    started_at: Instant,
    now: u64,
    /// The node that last sent an append.
    leader: usize,
    kill_count: u64,
    client: Client,
    next_message_id: u64,
    next_progress_at: u64,
    /// The lines to print, by node and kind. Only the first remark of each kind is kept.
    remarks: BTreeMap<(usize, RemarkKind), Vec<String>>,
    /// Whether the run ended at [`TRACE_BYTES_MAX`].
    is_trace_full: bool,
}

impl<'a> Driver<'a> {
    pub fn start(args: &'a DriveArgs, folder: &Path, trace: &Path) -> Result<Self> {
        let mut nodes = Vec::new();
        for name in args.node_names() {
            nodes.push(DrivenNode::create(name, folder)?);
        }
        let mut driver = Self {
            args,
            watchdog: Watchdog::start().context("cannot start /bin/sh")?,
            network: FaultyNetwork::new(nodes.len(), args.seed.unwrap_or_else(seed_from_clock)),
            nodes,
            judge: Judge::new(&args.field_args.spellings()),
            trace: BufWriter::new(File::create(trace)?),
            trace_bytes: 0,
            started_at: Instant::now(),
            now: 0,
            leader: 0,
            kill_count: 0,
            client: Client::default(),
            next_message_id: 0,
            next_progress_at: 0,
            remarks: BTreeMap::new(),
            is_trace_full: false,
        };
        for index in 0..driver.nodes.len() {
            driver.spawn(index)?;
        }
        Ok(driver)
    }

    /// Runs until the time is up, the judge has decided, or `is_stopped` returns true. The time limit starts once every
    /// node has answered `init` or died.
    pub fn run(&mut self, is_stopped: impl Fn() -> bool) -> Result<()> {
        let mut ready_at = None;
        while !is_stopped() && !self.judge.has_ended() {
            self.wait_for_input();
            for index in 0..self.nodes.len() {
                self.read_pipes(index)?;
                self.supervise(index)?;
            }
            while let Some(message) = self.network.pop_due(self.now) {
                self.deliver(&message)?;
            }
            if ready_at.is_none() && !self.nodes.iter().any(DrivenNode::is_starting) {
                ready_at = Some(self.now);
            }
            let elapsed = ready_at.map(|ready_at| self.now - ready_at);
            if elapsed.is_some() {
                self.send_request();
                self.inject_faults()?;
            }
            self.show_progress(elapsed)?;
            self.is_trace_full = self.trace_bytes > TRACE_BYTES_MAX;
            let is_time_up = elapsed.is_some_and(|elapsed| elapsed >= self.duration_ms());
            if self.is_trace_full
                || is_time_up
                || self.nodes.iter().all(DrivenNode::is_down_for_good)
            {
                break;
            }
        }
        self.trace.flush().context("cannot write the trace")
    }

    /// Kills all processes, and returns the judgement and the remarks.
    pub fn finish(self) -> DriveResult {
        if io::stderr().is_terminal() {
            status_line::clear();
        }
        let mut remarks: Vec<_> = self.remarks.values().flatten().cloned().collect();
        if self.is_trace_full {
            remarks.push("the run ended early: its trace reached the limit of 256 MiB".to_owned());
        }
        let has_node_died = self.has_remark(RemarkKind::Died);
        if (has_node_died || self.has_remark(RemarkKind::SendsToN0)) && !self.args.from_n0 {
            let advice = "the nodes are named from n1; if yours expects n0, add --from-n0";
            remarks.push(advice.to_owned());
        }
        if self.args.kill {
            remarks.push(format!("the run had {}", self.kills_text()));
        }
        DriveResult { judgement: self.judge.judgement(), remarks, has_node_died }
    }

    fn duration_ms(&self) -> u64 {
        self.args.seconds * 1000
    }

    /// Starts a node's process, and sends it `init`.
    fn spawn(&mut self, index: usize) -> Result<()> {
        let command = &self.args.command;
        let mut child = NodeProcess::spawn(command, &self.nodes[index].folder)
            .with_context(|| format!("cannot start {}", display_name(&command[0])))?;
        let names = self.args.node_names();
        let name = &names[index];
        let body = json!({"type": "init", "msg_id": 1, "node_id": name, "node_ids": names});
        let line = self.numbered_line(json!({"src": INITIALIZER, "dest": name, "body": body}));
        child.send_line(&line);
        self.nodes[index].state = ProcessState::Starting { child, since: self.now };
        self.nodes[index].unanswered = None;
        self.update_watchdog();
        self.record(json!({"raft": "start", "node": name}))
    }

    fn update_watchdog(&mut self) {
        let children = self.nodes.iter_mut().filter_map(DrivenNode::child);
        self.watchdog.watch(children.map(|child| child.id()));
    }

    /// Gives a message the next `id`, and returns it as a line. Maelstrom numbers every message, and some nodes require that.
    fn numbered_line(&mut self, mut message: Value) -> String {
        message["id"] = self.next_message_id.into();
        self.next_message_id += 1;
        message.to_string()
    }

    /// Kills a node's process. Returns its exit status, if that is known.
    fn stop(&mut self, index: usize, restart_at: Option<u64>) -> Result<Option<ExitStatus>> {
        let status = self.nodes[index].child().and_then(NodeProcess::kill);
        self.nodes[index].state = ProcessState::Down { restart_at };
        self.update_watchdog();
        self.network.disconnect(index);
        self.record(json!({"raft": "crash", "node": self.nodes[index].name}))?;
        Ok(status)
    }

    /// Appends a line to the trace, and gives it to the judge.
    fn record(&mut self, mut line: Value) -> Result<()> {
        line["ms"] = self.now.into();
        let line = line.to_string();
        self.judge.line(line.as_bytes());
        self.trace_bytes += line.len() + 1;
        writeln!(self.trace, "{line}").context("cannot write the trace")
    }

    /// Waits until a pipe is ready or a message is due, for at most [`WAIT_MS_MAX`]. Then updates the time.
    fn wait_for_input(&mut self) {
        let wait_ms = match self.network.next_due() {
            Some(due) => due.saturating_sub(self.now).min(WAIT_MS_MAX),
            None => WAIT_MS_MAX,
        };
        let timeout = Timespec { tv_sec: 0, tv_nsec: wait_ms.cast_signed() * 1_000_000 };
        let mut fds = Vec::new();
        for (index, node) in self.nodes.iter_mut().enumerate() {
            if let Some(child) = node.child() {
                fds.extend(child.poll_fds(self.network.can_send_from(index)));
            }
        }
        // A signal ends the wait early, and the main loop then checks for it.
        let _ = poll(&mut fds, Some(&timeout));
        self.now = u64::try_from(self.started_at.elapsed().as_millis()).unwrap_or(u64::MAX);
    }

    fn read_pipes(&mut self, index: usize) -> Result<()> {
        let can_send = self.network.can_send_from(index);
        let Some(child) = self.nodes[index].child() else { return Ok(()) };
        child.flush_input();
        let error_lines = child.errors.read_lines();
        let output_lines = if can_send { child.output.read_lines() } else { Vec::new() };
        for line in &output_lines {
            self.on_output_line(index, line)?;
        }
        self.on_error_lines(index, &error_lines)
    }

    fn on_error_lines(&mut self, index: usize, lines: &[Vec<u8>]) -> Result<()> {
        self.nodes[index].save_stderr(lines)?;
        // Maelstrom allows only messages on standard output, so a node may print `apply` lines to standard error.
        for line in lines {
            if line.starts_with(b"{")
                && let Ok(object) = serde_json::from_slice(line)
                && is_apply(&object)
            {
                self.record_apply(index, object)?;
            }
        }
        Ok(())
    }

    fn record_apply(&mut self, index: usize, mut line: Value) -> Result<()> {
        line["node"] = self.nodes[index].name.clone().into();
        self.record(line)
    }

    fn on_output_line(&mut self, index: usize, line: &[u8]) -> Result<()> {
        if line.trim_ascii().is_empty() {
            return Ok(());
        }
        match serde_json::from_slice(line) {
            Ok(object) if is_apply(&object) => self.record_apply(index, object),
            Ok(object) if is_message(&object) => self.on_message(index, object),
            _ => {
                let problem = if line.len() > MESSAGE_BYTES_MAX {
                    "are longer than 4 MiB"
                } else {
                    "are not messages"
                };
                self.add_remark(index, RemarkKind::InvalidOutput, || {
                    format!(
                        "prints lines that {problem}, such as {}; they were skipped",
                        short(line)
                    )
                });
                Ok(())
            }
        }
    }

    fn on_message(&mut self, from: usize, message: Value) -> Result<()> {
        self.nodes[from].unanswered = None;
        let dest = message["dest"].as_str().unwrap_or_default();
        if let Some(to) = self.nodes.iter().position(|node| node.name == dest) {
            return self.send(from, to, message);
        }
        match dest {
            INITIALIZER => self.nodes[from].on_init_reply(),
            CLIENT => {}
            _ => {
                let kind = if dest == "n0" {
                    RemarkKind::SendsToN0
                } else {
                    RemarkKind::SendsToUnknownNode
                };
                self.add_remark(from, kind, || {
                    let dest = short(dest.as_bytes());
                    format!(
                        "sends messages to {dest}, which is not in the cluster; they were dropped"
                    )
                });
            }
        }
        Ok(())
    }

    /// Records a message between two nodes, and puts it on the network.
    fn send(&mut self, from: usize, to: usize, mut message: Value) -> Result<()> {
        // Fill in `src` only if it is missing: a node that forwards a request keeps the client as the source.
        if !message["src"].is_string() {
            message["src"] = self.nodes[from].name.clone().into();
        }
        let body = message["body"].clone();
        let line = self.numbered_line(message);
        if is_append_request(&body) {
            self.leader = from;
        }
        let src = &self.nodes[from].name;
        let dest = &self.nodes[to].name;
        self.record(json!({"raft": "send", "src": src, "dest": dest, "body": body}))?;
        self.network.send(DelayedMessage { from, to, line, body }, self.now);
        Ok(())
    }

    /// Hands a message to its receiver. The trace's `recv` line repeats the body, because a node's message ids begin
    /// again after a restart.
    fn deliver(&mut self, message: &DelayedMessage) -> Result<()> {
        let was_delivered = self.write_to_node(message.to, &message.line);
        if was_delivered {
            let src = &self.nodes[message.from].name;
            let dest = &self.nodes[message.to].name;
            self.record(json!({"raft": "recv", "src": src, "dest": dest, "body": message.body}))?;
        }
        Ok(())
    }

    /// Returns `false` if the line is dropped, because the node is not up or its input is full.
    fn write_to_node(&mut self, index: usize, line: &str) -> bool {
        let node = &mut self.nodes[index];
        let ProcessState::Up(child) = &mut node.state else { return false };
        if !child.has_input_space() {
            self.add_remark(index, RemarkKind::InputFull, || {
                "does not keep up with its input; messages to it were dropped".to_owned()
            });
            return false;
        }
        child.send_line(line);
        let unanswered = node.unanswered.get_or_insert(Unanswered { since: self.now, count: 0 });
        unanswered.count += 1;
        true
    }

    /// Restarts a node if that is due, and notices if it has ended or hangs.
    fn supervise(&mut self, index: usize) -> Result<()> {
        match &self.nodes[index].state {
            ProcessState::Down { restart_at: Some(time) } if *time <= self.now => self.spawn(index),
            ProcessState::Starting { child, .. } if child.has_ended() => {
                self.on_death(index, "exits before it answers init", None)
            }
            ProcessState::Up(child) if child.has_ended() => {
                // Without --kill, a node is not expected to have saved anything, so it stays down.
                let restart_at =
                    if self.args.kill { Some(self.now + RESTART_DELAY_MS) } else { None };
                self.on_death(index, "exits unexpectedly", restart_at)
            }
            ProcessState::Starting { since, .. } if self.now - since > SILENCE_MS_MAX => {
                let reason = "does not answer init, or does not flush its output, and is killed";
                self.on_death(index, reason, None)
            }
            _ => {
                self.remark_if_silent(index);
                Ok(())
            }
        }
    }

    /// Stops a node, and adds a remark with the end of its standard error. `reason` follows the node's name.
    fn on_death(&mut self, index: usize, reason: &str, restart_at: Option<u64>) -> Result<()> {
        self.read_pipes(index)?;
        let status = match self.stop(index, restart_at)? {
            Some(status) => format!(" ({status})"),
            None => String::new(),
        };
        let DrivenNode { name, stderr_tail, .. } = &self.nodes[index];
        let mut lines = vec![format!("{name} {reason}{status}, after {} ms", self.now)];
        lines.extend(stderr_tail.iter().map(|line| format!("  {name}: {line}")));
        self.remarks.entry((index, RemarkKind::Died)).or_insert(lines);
        Ok(())
    }

    fn remark_if_silent(&mut self, index: usize) {
        let Some(unanswered) = self.nodes[index].unanswered else { return };
        let silence_max = SILENCE_MS_MAX.min(self.duration_ms() / 2);
        if self.now - unanswered.since > silence_max && unanswered.count >= IGNORED_MESSAGES_MIN {
            self.add_remark(index, RemarkKind::Silent, || {
                format!("receives messages but has sent none for {silence_max} ms; it may be stuck")
            });
        }
    }

    fn has_remark(&self, kind: RemarkKind) -> bool {
        self.remarks.keys().any(|(_, remark_kind)| *remark_kind == kind)
    }

    /// Adds a remark about a node, unless there is one of this kind already. `text` follows the node's name.
    fn add_remark(&mut self, index: usize, kind: RemarkKind, text: impl FnOnce() -> String) {
        self.remarks
            .entry((index, kind))
            .or_insert_with(|| vec![format!("{} {}", self.nodes[index].name, text())]);
    }

    /// Sends the client's next request, if one is due. One in four goes to a random node, the others to the leader.
    fn send_request(&mut self) {
        let rng = &mut self.network.rng;
        let Some(body) = self.client.request(self.now, rng) else { return };
        let index = if rng.random_range(0..4) == 0 {
            rng.random_range(0..self.nodes.len())
        } else {
            self.leader
        };
        let line = self
            .numbered_line(json!({"src": CLIENT, "dest": self.nodes[index].name, "body": body}));
        self.write_to_node(index, &line);
    }

    fn inject_faults(&mut self) -> Result<()> {
        let victim = self.network.advance_phase(self.now, self.leader, self.args.kill);
        if let Some(victim) = victim
            && self.nodes[victim].is_up()
        {
            let downtime =
                if self.network.rng.random() { SHORT_DOWNTIME_MS } else { LONG_DOWNTIME_MS };
            self.stop(victim, Some(self.now + downtime))?;
            self.kill_count += 1;
        }
        Ok(())
    }

    fn kills_text(&self) -> String {
        count(self.kill_count, "kill", "kills")
    }

    /// If an update is due, redraws the status line, or without a terminal prints a line for each tenth of the run.
    /// Also flushes the trace, so that the file matches the totals shown.
    fn show_progress(&mut self, elapsed: Option<u64>) -> Result<()> {
        if self.now < self.next_progress_at {
            return Ok(());
        }
        if io::stderr().is_terminal() {
            self.next_progress_at = self.now + REDRAW_INTERVAL_MS;
            status_line::redraw(&self.progress_text(elapsed));
        } else {
            // Print the line about waiting for the nodes only once.
            if elapsed.is_none() && self.next_progress_at > 0 {
                return Ok(());
            }
            self.next_progress_at = self.now + (self.duration_ms() / 10).max(PLAIN_INTERVAL_MS_MIN);
            status_line::write(&(self.progress_text(elapsed) + "\n"));
        }
        self.trace.flush().context("cannot write the trace")
    }

    /// `elapsed` is `None` until all nodes have started.
    fn progress_text(&self, elapsed: Option<u64>) -> String {
        let Some(elapsed) = elapsed else {
            return format!("waiting for {} nodes to answer init", self.nodes.len());
        };
        let kills = if self.args.kill { self.kills_text() + ", " } else { String::new() };
        format!(
            "{} of {} s: {kills}{}; {}",
            elapsed / 1000,
            self.args.seconds,
            self.judge.totals(),
            self.network.describe(&self.args.node_names())
        )
    }
}

/// Whether a node reports with this line that it has applied an entry.
fn is_apply(line: &Value) -> bool {
    line["raft"] == "apply"
}

fn is_message(line: &Value) -> bool {
    line["body"].is_object() && line["dest"].is_string()
}

/// Whether a message's body looks like an append or a heartbeat, and not like a reply to one.
fn is_append_request(body: &Value) -> bool {
    let kind = body["type"].as_str().unwrap_or_default().to_ascii_lowercase();
    (kind.contains("append") || kind.contains("heartbeat")) && body["in_reply_to"].is_null()
}

fn seed_from_clock() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |time| time.subsec_nanos().into())
}
