//! Replays the inputs that a cluster's servers have recorded, merging their records into one simulated run.

mod growth;
mod open_record;
mod salt;

use super::advice::record_end_advice;
use super::disk::server_file::ServerFile;
use super::disk::{cluster_file, folder};
use super::{elapsed_ms, now_ms};
use crate::raft::ids::{NodeId, Tick};
use crate::raft::log::wire::addresses_of;
use crate::raft::node::Rules;
use crate::raft::node::event::words::count;
use crate::raft::storage::Recovered;
use crate::session::following::action_bytes;
use crate::session::kept_steps::KeptSteps;
use crate::session::{Observer, Simulation, Verdict};
use crate::sim::check::INVARIANTS;
use crate::sim::cluster::action::NodeAction;
use crate::sim::cluster::{Action, NodeView};
use crate::sim::follow::cluster_file::{ClusterSpec, FirstSnapshot};
use crate::sim::follow::replayer::{SILENCE_MS, first_state};
use crate::sim::follow::{News, Replayer};
use crate::sim::play::{Failure, Run, SourcePosition};
use anyhow::{Error, Result, bail};
use open_record::{OpenRecord, incomplete_message, with_advice};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

/// How long a new input is held back, because another server may not have recorded an earlier input yet.
const HOLD_BACK_MS: u64 = 300;
/// How long an input may wait for its cause, such as the sending of a message, before the gap is reported.
const MISSING_CAUSE_MS: u64 = 2000;
/// The approximate memory limit for the actions from one call of [`Recording::news`]. It keeps the window responsive.
const NEWS_BYTES: u64 = 16 << 20;

/// A replay of the inputs that a cluster's server processes have recorded. The servers may still be running.
#[derive(Debug)]
pub struct Recording {
    data_dir: PathBuf,
    /// The run number, which `granary-tui new-run` increments.
    run: u64,
    replayer: Replayer,
    /// Whether the replay uses different rules from the servers, so that it may diverge even from correct records.
    has_other_rules: bool,
    records: BTreeMap<NodeId, OpenRecord>,
    /// `None` once [`Self::check`] or [`Self::simulation`] has taken it.
    initial_state: Option<InitialState>,
    opened_at: Instant,
    /// How many inputs have been replayed.
    inputs: u64,
    /// Why the replay cannot continue, once it has ended.
    end_reason: Option<String>,
}

/// The state before the first input.
#[derive(Debug)]
struct InitialState {
    run: Run,
    /// Whether a play's header can describe this state.
    fits_play_header: bool,
}

/// Why [`Recording::replay`] has returned.
#[derive(PartialEq, Eq)]
enum ReplayEnd {
    NoMoreInputs,
    StoppedByCaller,
}

/// The outcome of [`Recording::check`].
#[derive(Debug)]
#[non_exhaustive]
pub struct Checked {
    /// The state that the run ends in.
    pub run: Run,
    pub verdict: Verdict,
    /// A sentence that says what was checked, or an error if the records cannot be replayed.
    pub summary: Result<String, String>,
}

impl Recording {
    /// Whether a folder is that of a cluster.
    pub fn exists(data: &Path) -> bool {
        match data.join("cluster").metadata() {
            Ok(metadata) => metadata.is_file(),
            // A cluster's folder is private. Opening another user's then names the real cause.
            Err(error) => error.kind() == ErrorKind::PermissionDenied && data.is_dir(),
        }
    }

    /// Returns the log file of a server that was replayed from the cluster's folder `data`. Unlike
    /// [`NodeView::disk_bytes`], it has the salt of the real file, so the two can be compared byte for byte.
    pub fn log_bytes(data: &Path, server: NodeView<'_>) -> Vec<u8> {
        salt::copy_salt(&data.join(server.id().to_string()).join("log"), &server.disk_bytes())
    }

    /// Opens the latest run in a folder. `rules` can switch off rules of Raft, to see whether the replay then diverges.
    pub fn open(data: &Path, rules: impl FnOnce(Rules) -> Rules) -> Result<Self> {
        cluster_file::require(data)?;
        let mut records = BTreeMap::new();
        let run_of = |id: NodeId| Some(ServerFile::peek(&data.join(id.to_string()))?.run);
        let latest_run = folder::local_servers(data).filter_map(run_of).max().unwrap_or_default();
        for id in folder::local_servers(data) {
            if let Some(record) = OpenRecord::open(data, id, latest_run, 0)? {
                records.insert(id, record);
            }
        }
        // Ignore records of earlier runs, left by servers that have been down since `new-run`.
        let run = records.values().map(|record| record.reader.run).max().unwrap_or_default();
        records.retain(|_, record| record.reader.run == run);
        let starts = records.values().map(|record| &record.reader.first);
        let Some(earliest) = starts.min_by_key(|start| start.at_ms) else {
            bail!("no server of this cluster has recorded anything yet");
        };
        let begin_ms = earliest.at_ms;
        let mut cluster = ClusterSpec::read(&earliest.cluster).map_err(Error::msg)?;
        let recorded_rules = cluster.setup.rules;
        cluster.setup.rules = rules(recorded_rules);
        let (initial_run, fits_play_header) =
            first_state(&cluster, first_disks(&cluster, &records)?);
        let replayer = Replayer::from_state(initial_run.clone(), cluster.tick_ms, begin_ms);
        Ok(Self {
            data_dir: data.to_owned(),
            run,
            replayer,
            has_other_rules: cluster.setup.rules != recorded_rules,
            records,
            initial_state: Some(InitialState { run: initial_run, fits_play_header }),
            opened_at: Instant::now(),
            inputs: 0,
            end_reason: None,
        })
    }

    /// Replays everything recorded so far and checks the invariants, without keeping a history. `budget` limits the
    /// number of server ticks and deliveries.
    pub fn check(mut self, budget: u64, observer: &mut dyn Observer) -> Checked {
        self.initial_state = None;
        // There is no play, so each batch of events counts as one line.
        let mut position = SourcePosition { line: 0, column: 1 };
        let mut verdict = Verdict::Held;
        let mut violation_count = 0;
        let result = self.replay_all(|replayer| {
            replayer.take_actions();
            replayer.take_silences();
            for events in replayer.events() {
                position.line += 1;
                observer.begins(position);
                observer.happened(events);
            }
            for violation in &replayer.run().checker().violations()[violation_count..] {
                observer.violated(violation);
                violation_count += 1;
                if verdict == Verdict::Held {
                    observer.unexpected(violation);
                    verdict = Verdict::Failed {
                        place: position,
                        failure: Failure::Broken(violation.clone()),
                    };
                }
            }
            let is_over_budget = replayer.run().view().work() > budget;
            if is_over_budget {
                verdict = Verdict::OverBudget { place: position, budget };
            }
            !is_over_budget
        });
        let summary = result.map(|()| self.summary()).map_err(|error| format!("{error:#}"));
        Checked { run: self.replayer.run().clone(), verdict, summary }
    }

    /// The state after all inputs that can be replayed, or once `should_continue` returns false.
    pub(super) fn last_state(mut self, mut should_continue: impl FnMut() -> bool) -> Run {
        self.initial_state = None;
        // Damaged records still give the state before the damage.
        let _ = self.replay_all(|replayer| {
            replayer.take_actions();
            replayer.take_silences();
            should_continue()
        });
        self.replayer.run().clone()
    }

    /// Replays everything recorded so far into a simulation called `name`. Call this once, and then poll
    /// [`Self::news`].
    ///
    /// If the steps need more than `memory` bytes, the oldest are dropped, except those around the tick `wanted`.
    pub fn simulation(&mut self, name: &str, memory: u64, wanted: Option<Tick>) -> Simulation {
        let InitialState { run, fits_play_header } =
            self.initial_state.take().unwrap_or_else(|| InitialState {
                run: self.replayer.run().clone(),
                fits_play_header: false,
            });
        let mut steps = KeptSteps::new(run, fits_play_header, memory);
        // If the whole cluster has ended, its stores are what the user wants to see, and a server that is down has none.
        let has_ended = self.records.values().all(OpenRecord::had_ended);
        self.replayer.at_last_stop =
            Some(if has_ended { NodeAction::Pause } else { NodeAction::Crash });
        let result =
            self.replay_all(|replayer| steps.push(replayer.take_actions(), replayer.run(), wanted));
        self.update_end_reason(result.err());
        steps.into_simulation(name)
    }

    /// Returns why the replay has ended early, if it has: a server stopped recording, or the records are inconsistent.
    pub fn why_over(&self) -> Option<&str> {
        self.end_reason.as_deref()
    }

    /// Returns what the servers have done since the last call, and which of them are silent. The newest inputs are left
    /// for a later call. Fails if the replay has ended.
    pub fn news(&mut self) -> Result<News, String> {
        if let Some(reason) = &self.end_reason {
            return Err(reason.clone());
        }
        let clock_ms = elapsed_ms(self.opened_at);
        self.replayer.at_last_stop = Some(NodeAction::Crash);
        let mut actions = Vec::<Action>::new();
        let mut bytes = 0;
        let result = self.refresh().and_then(|()| {
            self.replay(clock_ms.saturating_sub(HOLD_BACK_MS), |replayer| {
                let new_actions = replayer.take_actions();
                bytes += new_actions.iter().map(action_bytes).sum::<u64>();
                actions.extend(new_actions);
                bytes < NEWS_BYTES
            })
        });
        self.update_end_reason(result.err());

        let members = self.replayer.run().cluster().members().all();
        let silence_of = |id| Some((id, self.silence_ms(id, clock_ms)?));
        let mut silent: Vec<_> = members.iter().filter_map(silence_of).collect();
        silent.sort_by_key(|(_, ms)| std::cmp::Reverse(*ms));
        if self.end_reason.is_none() {
            for (id, _) in &silent {
                self.replayer.pause_silent(*id);
            }
            actions.extend(self.replayer.take_actions());
        }

        let mut missing = None;
        if let Some((server, since_ms)) = self.replayer.missing() {
            let missing_ms = clock_ms.saturating_sub(since_ms);
            let was_cut_short = bytes >= NEWS_BYTES;
            if missing_ms >= MISSING_CAUSE_MS && !was_cut_short {
                missing = Some((server, missing_ms / 1000));
            }
        }
        let is_over = silent.len() == members.len() || self.end_reason.is_some();
        // A server that is known to be down is shown as down, not as silent.
        silent.retain(|(id, _)| self.replayer.run().view().node(*id).is_none_or(NodeView::is_up));
        Ok(News {
            actions,
            silences: self.replayer.take_silences(),
            missing,
            is_over,
            silent: silent.into_iter().map(|(server, ms)| (server, ms / 1000)).collect(),
        })
    }

    /// Returns how long a server has recorded nothing, if it has vanished or has been silent for [`SILENCE_MS`].
    fn silence_ms(&self, server: NodeId, clock_ms: u64) -> Option<u64> {
        let silence_ms = match self.records.get(&server) {
            Some(record) if record.reader.is_at_end() => record.silence_ms(clock_ms),
            Some(_) => return None,
            None => now_ms().saturating_sub(self.replayer.last_heard_ms(server)),
        };
        (silence_ms >= SILENCE_MS || self.replayer.has_vanished(server)).then_some(silence_ms)
    }

    /// Sets `end_reason` if the replay has failed or a server has stopped recording.
    fn update_end_reason(&mut self, replay_error: Option<Error>) {
        self.end_reason = match replay_error {
            Some(error) => Some(format!("{error:#}")),
            None => self.describe_record_end(),
        };
    }

    /// Replays up to where the records ended when they were opened, or until `should_continue` returns false.
    fn replay_all(&mut self, mut should_continue: impl FnMut(&mut Replayer) -> bool) -> Result<()> {
        if !should_continue(&mut self.replayer) {
            return Ok(());
        }
        let end = self.replay(u64::MAX, &mut should_continue)?;
        if end == ReplayEnd::StoppedByCaller {
            return Ok(());
        }
        // A cause is recorded before its effect. So if a cause is still missing after rereading the records, it is
        // lost.
        let Some(missing) = self.replayer.missing() else { return Ok(()) };
        thread::sleep(Duration::from_millis(HOLD_BACK_MS));
        self.refresh()?;
        let end = self.replay(u64::MAX, should_continue)?;
        if end == ReplayEnd::NoMoreInputs && self.replayer.missing() == Some(missing) {
            let (server, _) = missing;
            let tick = self.replayer.run().view().now();
            bail!(
                "{}. The replay stops at tick {tick}, but the servers got further",
                incomplete_message(server)
            );
        }
        Ok(())
    }

    /// Replays the inputs that were first seen before `before_ms`, and calls `should_continue` after each.
    fn replay(
        &mut self,
        before_ms: u64,
        mut should_continue: impl FnMut(&mut Replayer) -> bool,
    ) -> Result<ReplayEnd> {
        loop {
            for (id, record) in &mut self.records {
                while self.replayer.wants_items(*id) {
                    let had_frame = record.feed(&mut self.replayer)?;
                    if !had_frame {
                        break;
                    }
                }
            }
            match self.replayer.next(before_ms) {
                Ok(true) => self.inputs += 1,
                Ok(false) => return Ok(ReplayEnd::NoMoreInputs),
                Err(divergence) if self.has_other_rules => return Err(divergence.into()),
                Err(divergence) => return Err(with_advice(&divergence.into())),
            }
            if !should_continue(&mut self.replayer) {
                return Ok(ReplayEnd::StoppedByCaller);
            }
        }
    }

    /// Finds new frames, and the records of new servers.
    fn refresh(&mut self) -> Result<()> {
        const NEW_RUN: &str = "a new run has begun: open the folder again to see it";
        let nodes: Vec<_> = self.replayer.run().view().nodes().map(NodeView::id).collect();
        let clock_ms = elapsed_ms(self.opened_at);
        for id in nodes {
            match self.records.get_mut(&id) {
                Some(record) if record.reader.is_replaced() => bail!(NEW_RUN),
                Some(record) => record.refresh(clock_ms)?,
                None => match OpenRecord::open(&self.data_dir, id, self.run, clock_ms)? {
                    Some(record) if record.reader.run > self.run => bail!(NEW_RUN),
                    Some(record) if record.reader.run == self.run => {
                        self.records.insert(id, record);
                    }
                    Some(_) | None => {}
                },
            }
        }
        Ok(())
    }

    fn describe_record_end(&self) -> Option<String> {
        let (server, reason) = self.replayer.ended_record()?;
        let tick = self.replayer.run().view().now();
        let advice = record_end_advice(reason);
        Some(format!("the record of {server} ends at tick {tick}: {reason}; {advice}"))
    }

    fn summary(&self) -> String {
        let inputs = self.inputs;
        let invariants = INVARIANTS.len();
        let records = count(self.records.len() as u64, "record", "records");
        let end = self.describe_record_end().map(|end| format!("; {end}")).unwrap_or_default();
        let violations = self.replayer.run().checker().violations().len();
        let verdict = if violations == 0 {
            format!("all {invariants} invariants hold")
        } else {
            format!("{violations} of {invariants} invariants are violated")
        };
        format!("{inputs} inputs from {records} replay exactly, and {verdict}{end}")
    }
}

/// Returns the initial disk of each server that existed when the run began, or `None` for a server without a record.
fn first_disks(
    cluster: &ClusterSpec,
    records: &BTreeMap<NodeId, OpenRecord>,
) -> Result<Vec<Option<Recovered>>> {
    let mut disks = BTreeMap::new();
    let mut snapshots = Vec::new();
    let mut highest_number = cluster.setup.nodes;
    for (id, record) in records {
        let disk = record.first_disk(&cluster.setup, &snapshots)?;
        snapshots.extend(disk.snapshot.clone());
        let in_log = disk.log.iter().flat_map(|entry| addresses_of(entry.payload.as_bytes()));
        let in_snapshot = disk.snapshot.iter().flat_map(|snapshot| snapshot.store.addresses());
        for (named_server, _) in in_log.chain(in_snapshot) {
            highest_number = highest_number.max(named_server.0);
        }
        if disk.hard_state.term.0 > 0 {
            highest_number = highest_number.max(id.0);
        }
        disks.insert(*id, disk);
    }
    // The founders of a restored cluster begin with identical disks, so fill in those that have not started yet.
    let is_as_restored = |disk: &&Recovered| {
        let snapshot = disk.snapshot.as_ref().map(|snapshot| FirstSnapshot::of(snapshot.point()));
        snapshot.is_some() && snapshot == cluster.restored && disk.log.last() == disk.log.base()
    };
    if let Some(restored_disk) = disks.values().find(is_as_restored).cloned() {
        for (founder, _) in cluster.founders() {
            disks.entry(founder).or_insert_with(|| restored_disk.clone());
        }
    }
    Ok((1..=highest_number).map(|number| disks.remove(&NodeId(number))).collect())
}
