//! Random runs as traces: with all rules on no server is accused, and with one rule off that rule is named.
//!
//! `JUDGE_SEEDS=0..100000 cargo test --release judge::random` runs more seeds.

mod damage;
mod habits;

use super::{causes, report_of, verdict_of};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use granary::cluster::{Cluster, EventBuffer, Plan, PlanStatus};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::Index;
use granary::judge::replay::{Certainty, LogCell, TraceReplay};
use granary::judge::{TraceOutcome, TraceReport, TraceWriter, judge};
use granary::node::{RULES, RuleName, Rules};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use std::collections::BTreeMap;
use std::ops::Range;

/// A server applies an entry and crashes in one step; a lone leader sends a snapshot.
const ONCE_ACCUSED: [u64; 2] = [2154, 4814];

fn seeds(usual: Range<u64>) -> Range<u64> {
    let Ok(range) = std::env::var("JUDGE_SEEDS") else { return usual };
    let (first, end) = range.split_once("..").expect("JUDGE_SEEDS is a range such as 0..1000");
    first.parse().expect("a seed is a number")..end.parse().expect("a seed is a number")
}

fn trace_of(seed: u64, rules: Rules) -> Vec<Value> {
    watched_trace_of(seed, with_rules(rules), |_, _| {})
}

fn with_rules(rules: Rules) -> FuzzOptions {
    FuzzOptions { rules, ..FuzzOptions::default() }
}

/// `watch` gets the number of lines so far and the cluster, after each action.
fn watched_trace_of(
    seed: u64,
    options: FuzzOptions,
    mut watch: impl FnMut(usize, &Cluster),
) -> Vec<Value> {
    let ticks = if seed.is_multiple_of(16) { 1000 } else { 250 };
    let options = FuzzOptions { ticks: Some(ticks), memory: 1 << 26, ..options };
    let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
    let mut cluster = Cluster::new(outcome.case.setup);
    let (mut writer, mut happened, mut lines) =
        (TraceWriter::default(), EventBuffer::default(), Vec::new());
    for action in &outcome.ending.done {
        let mut plan = Plan::new(action, &cluster).expect("it was possible before");
        let mut progress = Ok(PlanStatus::More);
        let mut guard = LoopGuard::for_steps("the end of the action");
        while progress == Ok(PlanStatus::More) && lines.len() < 30_000 {
            guard.count();
            progress = plan.advance(&mut cluster, &mut happened);
            lines.extend(writer.lines(&happened.events, cluster.view()));
            happened.clear();
        }
        watch(lines.len(), &cluster);
        if lines.len() >= 30_000 {
            break;
        }
    }
    lines
}

/// The server that writes a line.
pub fn author(line: &Value) -> &str {
    let key = match line["raft"].as_str() {
        Some("send") => "src",
        Some("recv") => "dest",
        _ => "node",
    };
    line[key].as_str().expect("every line has a server")
}

/// The same for all lines about one message, and about other replies to its request.
fn message(line: &Value) -> (Option<u64>, Option<u64>) {
    (line["body"]["msg_id"].as_u64(), line["body"]["in_reply_to"].as_u64())
}

/// The lines as threads would write them: `recv` some time before the step, `send` and `apply` some time after it.
fn with_threads<'a>(lines: &'a [Value], skew: u64, rng: &mut Xoshiro256PlusPlus) -> Vec<&'a Value> {
    // Between two lines there is room for those that move there.
    let place = |at: usize| at as u64 * 8;
    let mut places: Vec<u64> = (0..lines.len()).map(place).collect();
    let (mut next_start, mut next_arrival) = (BTreeMap::new(), BTreeMap::new());
    let mut next_apply = BTreeMap::new();
    for (at, line) in lines.iter().enumerate().rev() {
        let later = place(at) + rng.random_range(0..=skew * 8);
        match line["raft"].as_str() {
            Some("start") => _ = next_start.insert(author(line), place(at)),
            Some("recv") => _ = next_arrival.insert(message(line), place(at)),
            // One thread applies, so these lines keep their order.
            Some("apply") => {
                let next = next_apply.entry(author(line)).or_insert(later);
                *next = later.min(*next);
                places[at] = *next;
            }
            Some("send") => {
                let limits = [next_start.get(author(line)), next_arrival.get(&message(line))];
                places[at] =
                    limits.into_iter().flatten().fold(later, |place, limit| place.min(limit - 2));
            }
            _ => {}
        }
    }
    let (mut started, mut sent) = (BTreeMap::new(), BTreeMap::new());
    for (at, line) in lines.iter().enumerate() {
        match line["raft"].as_str() {
            Some("start") => _ = started.insert(author(line), place(at)),
            Some("send") => {
                let latest = sent.entry(message(line)).or_insert(0);
                *latest = places[at].max(*latest);
            }
            Some("recv") => {
                let earlier = place(at).saturating_sub(rng.random_range(0..=skew * 8));
                let limits = [started.get(author(line)), sent.get(&message(line))];
                places[at] =
                    limits.into_iter().flatten().fold(earlier, |place, limit| place.max(limit + 1));
            }
            _ => {}
        }
    }
    let mut order: Vec<_> = (0..lines.len()).collect();
    order.sort_by_key(|at| places[*at]);
    order.into_iter().map(|at| &lines[at]).collect()
}

pub fn text<'a>(lines: impl IntoIterator<Item = &'a Value>) -> String {
    let mut bytes = Vec::new();
    for line in lines {
        serde_json::to_writer(&mut bytes, line).expect("a line is JSON");
        bytes.push(b'\n');
    }
    String::from_utf8(bytes).expect("JSON is text")
}

/// Writes a trace that has failed a test to a file, and returns its path.
fn save_failing_trace(name: &str, text: &str) -> String {
    let file = format!("{}/judge-{name}.jsonl", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&file, text).expect("the trace can be kept");
    file
}

fn merged(lines: &[&Value]) -> TraceReport {
    let mut files: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for line in lines {
        files.entry(author(line)).or_default().push(*line);
    }
    let files: Vec<_> = files.into_values().map(text).collect();
    judge(files.iter().map(String::as_bytes), &[])
}

#[test]
fn no_run_is_accused_however_threads_move_its_lines() {
    assert_not_accused(with_rules(Rules::ALL), seeds(0..60));
}

#[test]
fn no_run_without_pipelining_is_accused_however_threads_move_its_lines() {
    assert_not_accused(
        with_rules(Rules::ALL.with_pipelining(false)),
        seeds(0..short_or_long(20, 60)),
    );
}

#[test]
fn no_run_is_accused_when_it_has_leases_follower_reads_and_switches() {
    for is_pipelining in [true, false] {
        let options = with_rules(Rules::ALL.with_pipelining(is_pipelining));
        let options = FuzzOptions { leases: true, follower_reads: true, ..options };
        assert_not_accused(options, seeds(0..short_or_long(10, 60)));
    }
}

#[test]
fn no_run_is_accused_when_its_voters_change_by_joint_consensus() {
    for is_pipelining in [true, false] {
        let options = with_rules(Rules::ALL.with_pipelining(is_pipelining));
        assert_not_accused(FuzzOptions { joint: true, ..options }, seeds(0..short_or_long(20, 60)));
    }
}

fn assert_not_accused(options: FuzzOptions, seeds: Range<u64>) {
    let (mut wrong, mut total, mut passed) = (Vec::new(), 0, 0);
    for seed in seeds.clone().chain(ONCE_ACCUSED) {
        let lines = watched_trace_of(seed, options, |_, _| {});
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let moved = with_threads(&lines, [0, 3, 10, 40, 400][rng.random_range(0..5)], &mut rng);
        let text = text(moved.iter().copied());
        let reports =
            [report_of(&text)].into_iter().chain(seed.is_multiple_of(4).then(|| merged(&moved)));
        for (way, report) in reports.enumerate() {
            total += report.totals.lines;
            match report.outcome {
                TraceOutcome::NothingProved => passed += u64::from(way == 0),
                // A single server sends nothing, and some networks lose everything.
                TraceOutcome::CannotJudge(doubt) if doubt.line.is_none() => {}
                outcome => {
                    let file = save_failing_trace(
                        &format!(
                            "{seed}-pipeline-{}-joint-{}",
                            options.rules.is_pipelining(),
                            options.joint
                        ),
                        &text,
                    );
                    wrong.push(format!("{file}, way {way}: {outcome:?}"));
                }
            }
        }
    }
    println!("{seeds:?}: {total} lines, {passed} runs with nothing proved");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(passed * 4 > (seeds.end - seeds.start) * 3, "only {passed} runs were judged");
}

/// The seeds in which a run without the rule is accused, and those of them in which the rule is not named.
fn accusations(rule: RuleName, seeds: Range<u64>) -> (usize, Vec<String>) {
    let verdicts = seeds.filter_map(|seed| {
        let lines = trace_of(seed, Rules::ALL.with(rule, false));
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let moved = with_threads(&lines, [0, 3, 30][rng.random_range(0..3)], &mut rng);
        Some((seed, verdict_of(report_of(&text(moved)))?))
    });
    let verdicts: Vec<_> = verdicts.collect();
    let misnamed =
        verdicts.iter().filter(|(_, verdict)| !causes(verdict).contains(&rule.row().word));
    let misnamed = misnamed.map(|(seed, verdict)| {
        format!("{rule}, seed {seed}: {}: {:?}", verdict.proved, causes(verdict))
    });
    (verdicts.len(), misnamed.collect())
}

#[test]
fn a_verdict_names_the_rule_that_is_off() {
    let (mut accused, mut wrong) = (0, Vec::new());
    for (rule, first) in RULES.iter().zip((0..).step_by(2)) {
        let (count, misnamed) = accusations(rule.name, seeds(first..first + 2));
        println!("{}: {count} verdicts, {} without it", rule.word, misnamed.len());
        accused += count;
        wrong.extend(misnamed);
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(accused >= 10, "only {accused} runs were accused");
}

#[test]
fn the_true_logs_lie_between_the_bounds_that_the_window_shows() {
    let mut entries = 0;
    for seed in seeds(0..20) {
        let mut moments = Vec::new();
        let lines = watched_trace_of(seed, with_rules(Rules::ALL), |lines, cluster| {
            moments.push((lines, cluster.clone()));
        });
        let replay = TraceReplay::of(vec![text(&lines).as_bytes()], &[]);
        for (lines, cluster) in
            moments.iter().filter(|moment| !moment.1.view().has_changed_members())
        {
            let done = replay.steps.partition_point(|step| step.line.number as usize <= *lines);
            for (node, server) in
                cluster.view().nodes().zip(&replay.servers).filter(|it| it.0.is_up())
            {
                let (known, log) = (replay.known(*server, done), node.log());
                let last = log.last_index().0.max(known.last_index().unsigned_abs());
                for index in log.first_index().0..=last {
                    let real = log.term_at(Index(index)).map(|term| term.0.cast_signed());
                    // Only a leader has entries that no line has shown.
                    let is_own = |term| {
                        replay.steps[..done]
                            .iter()
                            .any(|it| it.server == *server && it.known.term == term)
                    };
                    let fits = match replay.cell(&known, index.cast_signed(), done) {
                        LogCell::Entry { certainty: Certainty::MayHave, .. } | LogCell::Unclear => {
                            true
                        }
                        LogCell::Entry { term, .. } => real == Some(term),
                        LogCell::Nothing => {
                            cluster.view().node_count() == 1 || real.is_none_or(is_own)
                        }
                    };
                    assert!(
                        fits,
                        "seed {seed}, line {lines}: {} has {real:?} as #{index}: {known:?}",
                        node.id()
                    );
                    entries += 1;
                }
            }
        }
    }
    assert!(entries > 10_000, "{entries}");
}
