//! A search: many random runs on all processors, what they find, and how far it has come.
//!
//! Results are told in the order of the seeds, whoever ran them, and say the same however the seeds are shared out.
//! What is found is made short and saved as a play by [`super::findings`]. Read `granary::fuzz` for what a run is.

use super::findings::Findings;
use super::json::{Record, records};
use super::options::FuzzArgs;
use super::output::Output;
use super::progress::Progress;
use super::start::condition;
use super::{FAILED, FINE};
use anyhow::{Context, Result};
use granary::fuzz::options::FUZZED_NODES_MAX;
use granary::fuzz::{MARKS, Options, Outcome, Sought, Summary, search_seed};
use granary::tui::terminal::panics;
use serde_json::Value;
use signal_hook::consts::{SIGINT, SIGTERM};
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

records! {
    "finding", "What a seed has found: an invariant, a goal, or `reached` for the condition of --until; `seed_text` is the \
        seed for programs that round numbers above 2^53, `again` the command line that finds it again, and `play` the file \
        of a short play of it, or null and `why`.",
    struct FindingLine {
        seed: u64, seed_text: String, alarm: String, tick: u64, text: String, options: String, again: String,
        play: Option<String>, why: Option<String>,
    }

    "summary", "The whole search: how many seeds found something, how many found each alarm, how often each mark was \
        seen, and how many seeds ended early because their memory was full.",
    struct SummaryLine { seeds: u64, ticks: u64, events: u64, found: u64, alarms: Value, marks: Value, full: u64 }
}

/// An interrupted search that has found nothing has not shown that there is nothing.
const INTERRUPTED: u8 = 130;
/// How many outcomes a worker may be ahead of what is told: so many for each worker may wait for an earlier seed.
const WAITING_MAX: u64 = 64;
/// How often progress is shown while nothing comes.
const LOOK_AGAIN: Duration = Duration::from_millis(100);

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
        None => Sought::Any,
        // Clusters grow up to that size, however they begin.
        Some(text) => Sought::that(condition(text, FUZZED_NODES_MAX).context("--until")?),
    };
    let mut out = Output::open();
    let mut playback = Playback {
        findings: Findings::new(args, options, &sought),
        sought: &sought,
        ends_at_first: args.first,
        found: 0,
        summary: Summary::default(),
        progress: Progress::of(args.seeds.clone()),
        out: &mut out,
        stop: &stop,
    };
    let search = Search {
        seeds: args.seeds.clone(),
        options,
        sought: &sought,
        jobs: args.jobs(),
        next: AtomicU64::new(args.seeds.start),
        told: AtomicU64::new(args.seeds.start),
        stop: &stop,
    };
    search.run(&mut playback);
    let (summary, found) = playback.end();
    if args.json {
        out.json(&summary_line(&summary, found));
    } else {
        tell_summary(&summary, &mut out);
        if let Some(condition) = args.until.as_ref().filter(|_| found == 0) {
            out.line(&format!("in no run: {condition}"));
        }
    }
    // Why the search fails although it may have found nothing.
    let mut complain = |why: String| {
        if args.json {
            super::output::print_error(&format!("granary-tui: {why}"));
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
        FINE
    })
}

/// A search under way, shared by its workers.
struct Search<'a> {
    seeds: Range<u64>,
    options: Options,
    sought: &'a Sought,
    jobs: usize,
    /// The first seed that nobody has taken.
    next: AtomicU64,
    /// The first seed that is not told yet.
    told: AtomicU64,
    stop: &'a AtomicBool,
}

impl Search<'_> {
    /// Runs the seeds on so many threads until all are run or it is to stop. Panics where a worker did, after telling
    /// what the others have found.
    fn run(&self, playback: &mut Playback<'_>) {
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            let workers: Vec<_> = (0..self.jobs)
                .map(|_| {
                    let sender = sender.clone();
                    scope.spawn(move || self.work(&sender))
                })
                .collect();
            drop(sender);
            let listening = AssertUnwindSafe(|| playback.listen(&self.told, &receiver));
            panic::catch_unwind(listening).unwrap_or_else(|panic| {
                // Nothing is told any more, so that nobody is to wait for it.
                self.stop.store(true, Ordering::Relaxed);
                panic::resume_unwind(panic)
            });
            // Joined one by one, so that the words of the panic are the worker's own.
            for worker in workers {
                worker.join().unwrap_or_else(|panic| {
                    panics::speak();
                    panic::resume_unwind(panic)
                });
            }
        });
    }

    /// One worker: the next seed that nobody has taken, until there is none.
    fn work(&self, sender: &Sender<Outcome>) {
        while !self.is_to_stop() {
            let seed = self.next.fetch_add(1, Ordering::Relaxed);
            if !self.seeds.contains(&seed) {
                return;
            }
            self.wait_for_others(seed);
            let run = AssertUnwindSafe(|| search_seed(seed, &self.options, self.sought));
            let outcome = panic::catch_unwind(run).unwrap_or_else(|panic| {
                self.stop.store(true, Ordering::Relaxed);
                super::output::print_error(&format!("granary-tui: that was seed {seed}"));
                panic::resume_unwind(panic)
            });
            if sender.send(outcome).is_err() {
                return;
            }
        }
    }

    /// Lets no more outcomes wait to be told than [`WAITING_MAX`] for each worker. The earliest seed that is not told
    /// never waits, so that all others go on some time.
    fn wait_for_others(&self, seed: u64) {
        let ahead = WAITING_MAX * self.jobs as u64;
        while seed - self.told.load(Ordering::Relaxed).min(seed) >= ahead && !self.is_to_stop() {
            thread::sleep(LOOK_AGAIN);
        }
    }

    fn is_to_stop(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}

/// Tells outcomes in the order of their seeds.
struct Playback<'a> {
    findings: Findings<'a>,
    sought: &'a Sought,
    ends_at_first: bool,
    /// How many seeds have found what is sought.
    found: u64,
    summary: Summary,
    progress: Progress,
    out: &'a mut Output,
    stop: &'a AtomicBool,
}

impl Playback<'_> {
    /// Listens until nobody works any more. A seed that has ended in a panic leaves a gap; what lies after it is told
    /// all the same, at the end.
    fn listen(&mut self, told: &AtomicU64, receiver: &Receiver<Outcome>) {
        let mut next = told.load(Ordering::Relaxed);
        // Holds no more than Search::wait_for_others lets be run.
        let mut early = BTreeMap::new();
        loop {
            match receiver.recv_timeout(LOOK_AGAIN) {
                Ok(outcome) => {
                    early.insert(outcome.swarm.setup.seed, outcome);
                    while let Some(outcome) = early.remove(&next) {
                        self.tell(&outcome);
                        next += 1;
                        told.store(next, Ordering::Relaxed);
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            self.progress.show(&self.summary, self.found);
        }
        for outcome in early.values() {
            self.tell(outcome);
        }
    }

    fn tell(&mut self, outcome: &Outcome) {
        if self.ends_at_first && self.found > 0 {
            return;
        }
        self.summary.add(outcome);
        if outcome.ending.alarm(self.sought).is_none() {
            return;
        }
        self.found += 1;
        self.progress.make_room();
        self.findings.tell(outcome, self.out);
        if self.out.is_closed() || self.ends_at_first {
            self.stop.store(true, Ordering::Relaxed);
        }
    }

    fn end(mut self) -> (Summary, u64) {
        self.progress.end(&self.summary);
        (self.summary, self.found)
    }
}

/// The summary as a line of JSON.
fn summary_line(summary: &Summary, found: u64) -> String {
    let alarms = summary.alarms.iter().map(|(alarm, count)| (alarm.to_string(), *count)).collect();
    let marks = MARKS.iter().map(|row| (row.word, summary.marks.count(row.name))).collect();
    let Summary { seeds, ticks, events, full, .. } = *summary;
    SummaryLine { seeds, ticks, events, found, alarms, marks, full }.line(None)
}

fn tell_summary(summary: &Summary, out: &mut Output) {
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
