//! The `fuzz` command: runs seeds on a pool of threads. `granary::fuzz` defines a single run.
//!
//! Outcomes are reported in seed order, so the output does not depend on the number of threads.

pub mod args;
mod findings;
mod progress;
pub mod records;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::Record;
use crate::cli::output::{Output, print_error};
use crate::cli::start::condition;
use anyhow::{Context, Result};
use args::FuzzArgs;
use findings::Findings;
use granary::fuzz::options::FUZZED_NODES_MAX;
use granary::fuzz::{FuzzOptions, MARKS, SeedOutcome, StopCondition, Summary, search_seed};
use granary::tui::terminal::panics;
use progress::FuzzProgress;
use records::SummaryLine;
use signal_hook::consts::{SIGINT, SIGTERM};
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

/// The exit code after an interrupt: finding nothing then does not count as success.
const INTERRUPTED: u8 = 130;
/// How many outcomes per worker may wait for an earlier seed to finish.
const WAITING_MAX: u64 = 64;
/// The polling interval of the reporter and of waiting workers.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub fn run(args: &FuzzArgs) -> Result<u8> {
    std::fs::create_dir_all(&args.out)
        .with_context(|| format!("--out {}: cannot make this folder", args.out.display()))?;
    let stop = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGTERM] {
        signal_hook::flag::register(signal, Arc::clone(&stop))
            .context("signals cannot be heard")?;
    }
    let options = args.options();
    let sought = match &args.until {
        None => StopCondition::Any,
        // Membership changes can grow any cluster to this size.
        Some(text) => StopCondition::that(condition(text, FUZZED_NODES_MAX).context("--until")?),
    };
    let mut out = Output::open();
    let mut reporter = Reporter {
        findings: Findings::new(args, options, &sought),
        sought: &sought,
        ends_at_first: args.first,
        found: 0,
        summary: Summary::default(),
        progress: FuzzProgress::new(args.seeds.clone()),
        out: &mut out,
        stop: &stop,
    };
    let search = Search {
        seeds: args.seeds.clone(),
        options,
        sought: &sought,
        jobs: args.jobs(),
        next: AtomicU64::new(args.seeds.start),
        reported: AtomicU64::new(args.seeds.start),
        stop: &stop,
    };
    search.run(&mut reporter);
    let (summary, found) = reporter.end();
    if args.json {
        out.json(&summary_line(&summary, found));
    } else {
        print_summary(&summary, &mut out);
        if let Some(condition) = args.until.as_ref().filter(|_| found == 0) {
            out.line(&format!("in no run: {condition}"));
        }
    }
    // These make the search fail even without a finding.
    let mut complain = |why: String| {
        if args.json {
            print_error(&format!("granary-tui: {why}"));
        } else {
            out.line(&why);
        }
    };
    if summary.full > 0 {
        let (full, kibibytes) = (summary.full, options.memory >> 10);
        complain(format!(
            "{full} seeds ended early, with {kibibytes} KiB full: raise --memory, or lower --jobs"
        ));
    }
    let missing: Vec<_> = summary.marks.missing().map(|mark| mark.to_string()).collect();
    let marks_missing = options.profile.row().needs_marks && !missing.is_empty();
    if marks_missing {
        let (profile, missing) = (options.profile, missing.join(", "));
        complain(format!(
            "--profile {profile} fails unless every mark is seen, and no run had {missing}"
        ));
    }
    out.flush();
    Ok(if found > 0 || marks_missing || summary.full > 0 {
        FAILED
    } else if stop.load(Ordering::Relaxed) {
        INTERRUPTED
    } else {
        SUCCESS
    })
}

/// The state that the workers share.
struct Search<'a> {
    seeds: Range<u64>,
    options: FuzzOptions,
    sought: &'a StopCondition,
    jobs: usize,
    /// The next seed to run.
    next: AtomicU64,
    /// The next seed to report.
    reported: AtomicU64,
    stop: &'a AtomicBool,
}

impl Search<'_> {
    /// Runs all seeds, unless stopped. If a worker panics, reports the other outcomes and then resumes the panic.
    fn run(&self, reporter: &mut Reporter<'_>) {
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            let workers: Vec<_> = (0..self.jobs)
                .map(|_| {
                    let sender = sender.clone();
                    scope.spawn(move || self.work(&sender))
                })
                .collect();
            drop(sender);
            let receiving = AssertUnwindSafe(|| reporter.receive(&self.reported, &receiver));
            panic::catch_unwind(receiving).unwrap_or_else(|panic| {
                // Nothing will be reported any more, so the workers must not wait for that.
                self.stop.store(true, Ordering::Relaxed);
                panic::resume_unwind(panic)
            });
            // Join explicitly, to keep the worker's own panic message.
            for worker in workers {
                worker.join().unwrap_or_else(|panic| {
                    panics::speak();
                    panic::resume_unwind(panic)
                });
            }
        });
    }

    /// A worker's loop: takes and runs seeds until none is left.
    fn work(&self, sender: &Sender<SeedOutcome>) {
        while !self.should_stop() {
            let seed = self.next.fetch_add(1, Ordering::Relaxed);
            if !self.seeds.contains(&seed) {
                return;
            }
            self.wait_for_others(seed);
            let run = AssertUnwindSafe(|| search_seed(seed, &self.options, self.sought));
            let outcome = panic::catch_unwind(run).unwrap_or_else(|panic| {
                self.stop.store(true, Ordering::Relaxed);
                print_error(&format!("granary-tui: that was seed {seed}"));
                panic::resume_unwind(panic)
            });
            if sender.send(outcome).is_err() {
                return;
            }
        }
    }

    /// Applies backpressure (see [`WAITING_MAX`]). The earliest unreported seed never waits, so this cannot deadlock.
    fn wait_for_others(&self, seed: u64) {
        let ahead = WAITING_MAX * self.jobs as u64;
        while seed - self.reported.load(Ordering::Relaxed).min(seed) >= ahead && !self.should_stop()
        {
            thread::sleep(POLL_INTERVAL);
        }
    }

    fn should_stop(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}

/// Reports outcomes in seed order.
struct Reporter<'a> {
    findings: Findings<'a>,
    sought: &'a StopCondition,
    ends_at_first: bool,
    /// The number of seeds with a finding.
    found: u64,
    summary: Summary,
    progress: FuzzProgress,
    out: &'a mut Output,
    stop: &'a AtomicBool,
}

impl Reporter<'_> {
    /// Receives until all workers have ended. A seed that panicked leaves a gap; the outcomes after it are reported at the
    /// end.
    fn receive(&mut self, reported: &AtomicU64, receiver: &Receiver<SeedOutcome>) {
        let mut next = reported.load(Ordering::Relaxed);
        // `Search::wait_for_others` bounds its size.
        let mut early = BTreeMap::new();
        loop {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(outcome) => {
                    early.insert(outcome.swarm.setup.seed, outcome);
                    while let Some(outcome) = early.remove(&next) {
                        self.report(&outcome);
                        next += 1;
                        reported.store(next, Ordering::Relaxed);
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            self.progress.show(&self.summary, self.found);
        }
        for outcome in early.values() {
            self.report(outcome);
        }
    }

    fn report(&mut self, outcome: &SeedOutcome) {
        if self.ends_at_first && self.found > 0 {
            return;
        }
        self.summary.add(outcome);
        if outcome.ending.alarm(self.sought).is_none() {
            return;
        }
        self.found += 1;
        self.progress.clear();
        self.findings.report(outcome, self.out);
        if self.out.is_closed() || self.ends_at_first {
            self.stop.store(true, Ordering::Relaxed);
        }
    }

    fn end(mut self) -> (Summary, u64) {
        self.progress.end(&self.summary);
        (self.summary, self.found)
    }
}

fn summary_line(summary: &Summary, found: u64) -> String {
    let alarms = summary.alarms.iter().map(|(alarm, count)| (alarm.to_string(), *count)).collect();
    let marks = MARKS.iter().map(|row| (row.word, summary.marks.count(row.name))).collect();
    let Summary { seeds, ticks, events, full, .. } = *summary;
    SummaryLine { seeds, ticks, events, found, alarms, marks, full }.line(None)
}

fn print_summary(summary: &Summary, out: &mut Output) {
    let found: Vec<_> =
        summary.alarms.iter().map(|(alarm, count)| format!("{alarm} in {count}")).collect();
    let found = if found.is_empty() { "nothing found".to_owned() } else { found.join(", ") };
    let (seeds, ticks, events) = (summary.seeds, summary.ticks, summary.events);
    out.line(&format!("{seeds} seeds, {ticks} ticks, {events} events: {found}"));
    let seen = |count: u64| count > 0;
    let marks = MARKS.iter().map(|row| (row.word, summary.marks.count(row.name)));
    let hit: Vec<_> = marks
        .clone()
        .filter(|(_, count)| seen(*count))
        .map(|(word, count)| format!("{word} {count}"))
        .collect();
    let missing: Vec<_> = marks.filter(|(_, count)| !seen(*count)).map(|(word, _)| word).collect();
    if !hit.is_empty() {
        out.line(&format!("seen: {}", hit.join(", ")));
    }
    if !missing.is_empty() {
        out.line(&format!("never seen: {}", missing.join(", ")));
    }
}
