//! Mutation score of the checker: every deliberate defect must raise an alarm soon, and the correct engine none.
//!
//! A quick form runs by default. The full form counts how often each mutation is found in a thousand seeds:
//!
//! ```text
//! cargo test detection_rates -- --ignored --nocapture
//! ```
//!
//! `GRANARY_SEEDS` sets a different number of seeds.

mod fuzzer;
mod joint;
mod reads;
mod table;

use crate::support::effort::short_or_long;
use granary::fuzz::{
    Alarm, CoverageMark, FuzzOptions, RunResult, SeedOutcome, StopCondition, Summary, run_case,
    run_seed, search_seed,
};
use granary::node::{RULES, RuleName, Rules};
use granary::play::parse_play;
use granary::session::{BUDGET, Failure, NoObserver, Verdict, run_play, shipped_play};
use granary::storage::DISK_FLAWS;
use std::env;
use std::ops::Range;
use std::thread;
use table::{MUTATIONS, Mutation, NOT_COUNTED};

/// Seeds per mutation in the quick form, unless the mutation's own limit is lower.
const QUICK_SEEDS: u64 = 120;
/// Seeds on which the correct engine must raise no alarm.
const SILENT_SEEDS: u64 = 2000;
/// How many threads share the seeds.
const THREADS: u64 = 2;

#[test]
fn every_rule_and_disk_flaw_has_a_mutation() {
    let words: Vec<_> = MUTATIONS.iter().map(|row| row.word).collect();
    for row in RULES {
        assert!(words.contains(&row.word), "{}", row.word);
    }
    for row in DISK_FLAWS {
        assert!(words.contains(&row.word), "{}", row.word);
    }
    assert_eq!(MUTATIONS.len(), RULES.len() + DISK_FLAWS.len());
}

#[test]
fn every_mutation_is_caught_by_a_few_seeds_or_by_its_play() {
    let missed: Vec<_> = MUTATIONS
        .iter()
        .filter(|mutation| {
            let seeds = mutation.seeds.min(QUICK_SEEDS);
            !is_caught_by_its_play(mutation) && first_caught(mutation, 0..seeds).is_none()
        })
        .map(|mutation| format!("{} {}", mutation.number, mutation.word))
        .collect();
    assert!(missed.is_empty(), "not caught: {missed:?}");
}

/// Only seeds count here, not the plays of the rules. The table's limits fit the runs with pipelining, and leave no
/// margin for other runs: `leader-stickiness` shows in only about one seed of 500.
#[test]
fn without_pipelining_every_frequent_mutation_is_caught() {
    let frequent = 1..=short_or_long(50, 500);
    let is_missed = |mutation: &&Mutation| {
        let mut options = mutation.options();
        options.rules = options.rules.with_pipelining(false);
        let sought = StopCondition::OneOf(mutation.wanted());
        (0..4 * mutation.seeds).all(|seed| alarm_of_seed(seed, &options, &sought).is_none())
    };
    let mutations = MUTATIONS.iter().filter(|mutation| frequent.contains(&mutation.seeds));
    let missed: Vec<_> = mutations.filter(is_missed).map(|mutation| mutation.word).collect();
    assert!(missed.is_empty(), "not caught: {missed:?}");
}

#[test]
fn the_correct_engine_raises_no_alarm_and_reaches_every_coverage_mark() {
    assert_silent_with_every_mark(Rules::ALL, SILENT_SEEDS);
}

#[test]
fn without_pipelining_the_correct_engine_raises_no_alarm_and_reaches_every_coverage_mark() {
    assert_silent_with_every_mark(
        Rules::ALL.with_pipelining(false),
        short_or_long(400, SILENT_SEEDS),
    );
}

fn assert_silent_with_every_mark(rules: Rules, seeds: u64) {
    let options = FuzzOptions { rules, ..FuzzOptions::default() };
    let outcomes =
        run_in_parallel(0..seeds, |seed| search_seed(seed, &options, &StopCondition::Any));
    let mut summary = Summary::default();
    for outcome in &outcomes {
        let alarm = outcome.ending.alarm(&StopCondition::Any);
        assert_eq!(alarm, None, "{}", describe(outcome));
        summary.add(outcome);
    }
    let missing: Vec<CoverageMark> = summary.marks.missing(&options).collect();
    assert_eq!(missing, [], "never seen");
}

#[test]
fn a_case_that_is_run_again_ends_the_same() {
    for (seed, outcome) in fuzzer::FIRST_RUNS.iter().enumerate().take(20) {
        let again = run_case(&outcome.case, &StopCondition::Any);
        assert_eq!(again, outcome.ending, "seed {seed}");
    }
}

#[test]
fn search_seed_and_run_seed_agree() {
    let rules = Rules::ALL.with(RuleName::OneVotePerTerm, false);
    let options = FuzzOptions { rules, nodes: Some(3), ..FuzzOptions::default() };
    let mut found = 0;
    for seed in 0..40 {
        let outcome = run_seed(seed, &options, &StopCondition::Any);
        let searched = search_seed(seed, &options, &StopCondition::Any);
        if outcome.ending.alarm(&StopCondition::Any).is_some() {
            found += 1;
            assert_eq!(searched, outcome, "seed {seed}");
        } else {
            let without_actions = RunResult { done: Vec::new(), ..outcome.ending };
            assert_eq!(searched.ending, without_actions, "seed {seed}");
        }
    }
    assert!((1..40).contains(&found), "{found} of 40 seeds find something");
}

#[test]
#[ignore = "takes minutes"]
fn every_mutation_is_caught_and_detection_rates_are_printed() {
    let seeds = env::var("GRANARY_SEEDS").ok();
    let seeds = seeds.map_or(1000, |seeds| seeds.parse().expect("a number of seeds"));
    println!("{:4} {:26} {:>5} of {seeds}, first: seed, alarm", "", "", "hits");
    let missed: Vec<_> = MUTATIONS
        .iter()
        .filter(|mutation| !report_detection(mutation, seeds))
        .map(|mutation| format!("{} {}", mutation.number, mutation.word))
        .collect();
    for (what, why) in NOT_COUNTED {
        println!("{what}: {why}");
    }
    assert!(missed.is_empty(), "not caught: {missed:?}");
}

/// Prints how often a mutation is found. Returns whether it is found within its limit, or by its play.
fn report_detection(mutation: &Mutation, seeds: u64) -> bool {
    let options = mutation.options();
    let sought = StopCondition::OneOf(mutation.wanted());
    let found = run_in_parallel(0..seeds, |seed| alarm_of_seed(seed, &options, &sought));
    let hits = found.iter().flatten().count();
    let first = found.iter().position(Option::is_some);
    let by_play = is_caught_by_its_play(mutation);
    let limit = mutation.seeds;
    let within = first.is_some_and(|first| first as u64 <= limit)
        || (seeds < limit && first_caught(mutation, seeds..limit).is_some());
    let told = first.map_or_else(String::new, |first| {
        format!("{first}, {}", found[first].as_deref().unwrap_or_default())
    });
    println!(
        "{:4} {:26} {hits:5}{} {told}",
        mutation.number,
        mutation.word,
        if by_play { " and its play" } else { "" },
    );
    within || by_play
}

/// The first alarm of a seed, if the seed raises a sought one.
fn alarm_of_seed(seed: u64, options: &FuzzOptions, sought: &StopCondition) -> Option<String> {
    let ending = run_seed(seed, options, sought).ending;
    let is_caught = ending.alarms.iter().any(|alarm| sought.wants(*alarm));
    let first = ending.alarms.first().map(ToString::to_string);
    first.filter(|_| is_caught)
}

/// The first of the seeds in which a mutation is found.
fn first_caught(mutation: &Mutation, mut seeds: Range<u64>) -> Option<u64> {
    let (options, sought) = (mutation.options(), StopCondition::OneOf(mutation.wanted()));
    seeds.find(|seed| alarm_of_seed(*seed, &options, &sought).is_some())
}

/// Whether a rule's play exposes the mutation: by violating a wanted invariant, or for a liveness goal, by making
/// progress only with the rule on.
fn is_caught_by_its_play(mutation: &Mutation) -> bool {
    if !mutation.is_rule() {
        return false;
    }
    let shipped = shipped_play(&format!("rules/{}", mutation.word)).expect("each rule has a play");
    let play = parse_play(shipped.text).expect("a shipped play is a play");
    let whole = run_play(&play.clone().with_all_rules_on(), BUDGET, &mut NoObserver).1;
    let (run, broken) = run_play(&play, BUDGET, &mut NoObserver);
    let wanted = mutation.wanted();
    let rings = run
        .checker()
        .violations()
        .iter()
        .any(|violation| wanted.contains(&Alarm::Broken(violation.invariant)));
    let is_goal = wanted.iter().any(|alarm| matches!(alarm, Alarm::Missed(_)));
    let gets_nowhere = matches!(
        broken,
        Verdict::Failed { failure: Failure::Unmet(_) | Failure::NotWithin { .. }, .. }
    );
    whole == Verdict::Held && if rings { broken == Verdict::Held } else { is_goal && gets_nowhere }
}

/// Runs the seeds on several threads, and returns the results in seed order.
fn run_in_parallel<T: Send>(seeds: Range<u64>, run: impl Fn(u64) -> T + Sync) -> Vec<T> {
    let run = &run;
    let mut parts: Vec<Vec<(u64, T)>> = thread::scope(|scope| {
        let workers: Vec<_> = (0..THREADS)
            .map(|worker| {
                let mine = seeds.clone().skip(usize::try_from(worker).unwrap());
                let mine = mine.step_by(usize::try_from(THREADS).unwrap());
                scope.spawn(move || mine.map(|seed| (seed, run(seed))).collect())
            })
            .collect();
        let joined = workers.into_iter().map(thread::ScopedJoinHandle::join);
        joined.map(|part| part.expect("no run panics")).collect()
    });
    let mut all: Vec<_> = parts.drain(..).flatten().collect();
    all.sort_by_key(|(seed, _)| *seed);
    all.into_iter().map(|(_, outcome)| outcome).collect()
}

fn describe(outcome: &SeedOutcome) -> String {
    let violation = outcome.ending.violations.first();
    let violation = violation.map(ToString::to_string).unwrap_or_default();
    format!("{violation}\n{}", outcome.swarm)
}
