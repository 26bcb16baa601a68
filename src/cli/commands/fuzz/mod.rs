//! The `fuzz` command: runs seeds on a pool of threads. `crate::sim::fuzz` defines a single run.
//!
//! Outcomes are reported in seed order, so the output does not depend on the number of threads. A "mark" is a coverage
//! counter: it counts how often one of the situations of [`CoverageMark`] occurs.

pub mod args;
mod findings;
mod progress;
pub mod records;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::Record;
use crate::cli::os;
use crate::cli::output::{Output, print_error};
use crate::cli::start::parse_condition;
use crate::sim::fuzz::options::FUZZED_NODES_MAX;
use crate::sim::fuzz::{
    CoverageMark, FuzzOptions, SeedOutcome, StopCondition, Summary, search_seed,
};
use crate::tui::frontends::terminal::panics;
use anyhow::{Context, Result};
use args::FuzzArgs;
use findings::Findings;
use progress::FuzzProgress;
use records::SummaryLine;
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
const SEEDS_AHEAD_PER_WORKER_MAX: u64 = 64;
/// The polling interval of the reporter and of waiting workers.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub fn run(args: &FuzzArgs) -> Result<u8> {
    std::fs::create_dir_all(&args.out)
        .with_context(|| format!("--out {}: cannot create this folder", args.out.display()))?;
    let stop = Arc::new(AtomicBool::new(false));
    os::catch_interrupts(Arc::clone(&stop)).context("cannot install the signal handlers")?;
    let options = args.options();
    let stop_condition = match &args.until {
        None => StopCondition::Any,
        // Membership changes can grow any cluster to this size.
        Some(text) => {
            StopCondition::that(parse_condition(text, FUZZED_NODES_MAX).context("--until")?)
        }
    };
    let mut out = Output::open();
    let mut reporter = Reporter {
        findings: Findings::new(args, options, &stop_condition),
        stop_condition: &stop_condition,
        stops_at_first: args.first,
        finding_count: 0,
        summary: Summary::default(),
        progress: FuzzProgress::new(args.seeds.clone()),
        out: &mut out,
        stop: &stop,
    };
    let search = Search {
        seeds: args.seeds.clone(),
        options,
        stop_condition: &stop_condition,
        jobs: args.jobs(),
        next_to_run: AtomicU64::new(args.seeds.start),
        next_to_report: AtomicU64::new(args.seeds.start),
        stop: &stop,
    };
    search.run(&mut reporter);
    let (summary, finding_count) = reporter.finish();
    if args.json {
        out.json(&summary_line(&summary, &options, finding_count));
    } else {
        print_summary(&summary, &options, &mut out);
        if finding_count == 0
            && let Some(condition) = &args.until
        {
            out.line(&format!("no run reached this condition: {condition}"));
        }
    }
    let problems = problems(&summary, &options);
    for problem in &problems {
        if args.json {
            print_error(&format!("granary-tui: {problem}"));
        } else {
            out.line(problem);
        }
    }
    out.flush();
    Ok(if finding_count > 0 || !problems.is_empty() {
        FAILED
    } else if stop.load(Ordering::Relaxed) {
        INTERRUPTED
    } else {
        SUCCESS
    })
}

/// Describes what makes the search fail even without a finding.
fn problems(summary: &Summary, options: &FuzzOptions) -> Vec<String> {
    let mut problems = Vec::new();
    let out_of_memory_count = summary.full;
    if out_of_memory_count > 0 {
        problems.push(format!(
            "{out_of_memory_count} seeds ended early because they reached the memory limit of {} KiB: raise --memory, or lower --jobs",
            options.memory / 1024
        ));
    }
    let missing_marks: Vec<_> =
        summary.marks.missing(options).map(|mark| mark.to_string()).collect();
    if options.profile.row().needs_marks && !missing_marks.is_empty() {
        problems.push(format!(
            "--profile {} fails unless every mark is seen, and no run had {}",
            options.profile,
            missing_marks.join(", ")
        ));
    }
    problems
}

/// The state that the workers share.
struct Search<'a> {
    seeds: Range<u64>,
    options: FuzzOptions,
    stop_condition: &'a StopCondition,
    jobs: usize,
    next_to_run: AtomicU64,
    next_to_report: AtomicU64,
    stop: &'a AtomicBool,
}

impl Search<'_> {
    /// Runs all seeds, unless stopped. If a worker panics, reports the other outcomes and then resumes the panic.
    fn run(&self, reporter: &mut Reporter<'_>) {
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            let mut workers = Vec::new();
            for _ in 0..self.jobs {
                let sender = sender.clone();
                workers.push(scope.spawn(move || self.work(&sender)));
            }
            drop(sender);
            let receive = AssertUnwindSafe(|| reporter.receive(&self.next_to_report, &receiver));
            panic::catch_unwind(receive).unwrap_or_else(|panic| {
                // The reporter has panicked, so stop the workers, which would otherwise wait for it forever.
                self.stop.store(true, Ordering::Relaxed);
                panic::resume_unwind(panic)
            });
            // Join explicitly, to keep the worker's own panic message.
            for worker in workers {
                worker.join().unwrap_or_else(|panic| {
                    panics::print_pending_panic();
                    panic::resume_unwind(panic)
                });
            }
        });
    }

    /// A worker's loop: takes and runs seeds until none is left.
    fn work(&self, sender: &Sender<SeedOutcome>) {
        while !self.should_stop() {
            let seed = self.next_to_run.fetch_add(1, Ordering::Relaxed);
            if !self.seeds.contains(&seed) {
                return;
            }
            self.wait_for_earlier_seeds(seed);
            let run = AssertUnwindSafe(|| search_seed(seed, &self.options, self.stop_condition));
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

    /// Applies backpressure (see [`SEEDS_AHEAD_PER_WORKER_MAX`]). The earliest unreported seed never waits, so this cannot deadlock.
    fn wait_for_earlier_seeds(&self, seed: u64) {
        let seeds_ahead_max = SEEDS_AHEAD_PER_WORKER_MAX * self.jobs as u64;
        let seeds_ahead = || seed.saturating_sub(self.next_to_report.load(Ordering::Relaxed));
        while seeds_ahead() >= seeds_ahead_max && !self.should_stop() {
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
    stop_condition: &'a StopCondition,
    stops_at_first: bool,
    /// The number of seeds with a finding.
    finding_count: u64,
    summary: Summary,
    progress: FuzzProgress,
    out: &'a mut Output,
    stop: &'a AtomicBool,
}

impl Reporter<'_> {
    /// Receives until all workers have ended. A seed that panicked leaves a gap; the outcomes after it are reported at the
    /// end.
    fn receive(&mut self, next_to_report: &AtomicU64, receiver: &Receiver<SeedOutcome>) {
        let mut next_seed = next_to_report.load(Ordering::Relaxed);
        // `Search::wait_for_earlier_seeds` bounds the size of this map.
        let mut out_of_order = BTreeMap::new();
        loop {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(outcome) => {
                    out_of_order.insert(outcome.swarm.setup.seed, outcome);
                    while let Some(outcome) = out_of_order.remove(&next_seed) {
                        self.report(&outcome);
                        next_seed += 1;
                        next_to_report.store(next_seed, Ordering::Relaxed);
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            self.progress.show(&self.summary, self.finding_count);
        }
        for outcome in out_of_order.values() {
            self.report(outcome);
        }
    }

    fn report(&mut self, outcome: &SeedOutcome) {
        if self.stops_at_first && self.finding_count > 0 {
            return;
        }
        self.summary.add(outcome);
        let Some(alarm) = outcome.ending.alarm(self.stop_condition) else { return };
        self.finding_count += 1;
        self.progress.clear();
        self.findings.report(alarm, outcome, self.out);
        if self.out.is_closed() || self.stops_at_first {
            self.stop.store(true, Ordering::Relaxed);
        }
    }

    /// Returns the summary, and the number of seeds with a finding.
    fn finish(mut self) -> (Summary, u64) {
        self.progress.finish(&self.summary);
        (self.summary, self.finding_count)
    }
}

fn summary_line(summary: &Summary, options: &FuzzOptions, finding_count: u64) -> String {
    let alarms = summary.alarms.iter().map(|(alarm, count)| (alarm.to_string(), *count)).collect();
    let counted = |mark: CoverageMark| (mark.row().word, summary.marks.count(mark));
    let marks = CoverageMark::possible(options).map(counted).collect();
    let Summary { seeds, ticks, events, full, .. } = *summary;
    SummaryLine { seeds, ticks, events, found: finding_count, alarms, marks, full }.to_json(None)
}

fn print_summary(summary: &Summary, options: &FuzzOptions, out: &mut Output) {
    let alarms: Vec<_> =
        summary.alarms.iter().map(|(alarm, count)| format!("{alarm} in {count}")).collect();
    let result = if alarms.is_empty() { "nothing found".to_owned() } else { alarms.join(", ") };
    let Summary { seeds, ticks, events, .. } = summary;
    out.line(&format!("{seeds} seeds, {ticks} ticks, {events} events: {result}"));
    let mut seen_marks = Vec::new();
    let mut missing_marks = Vec::new();
    for mark in CoverageMark::possible(options) {
        match summary.marks.count(mark) {
            0 => missing_marks.push(mark.row().word),
            count => seen_marks.push(format!("{mark} {count}")),
        }
    }
    if !seen_marks.is_empty() {
        out.line(&format!("seen: {}", seen_marks.join(", ")));
    }
    if !missing_marks.is_empty() {
        out.line(&format!("never seen: {}", missing_marks.join(", ")));
    }
}
