//! Truth of the claims in answers, panes, sheets and role-play questions, checked against the specification on `fuzz` runs.
//!
//! A few times per run, every question is asked and the window is drawn. [`judge`] checks each [`Claim`] about the
//! present, [`predictions`] checks each one about the future by running on, and [`texts`] checks that every count on
//! screen has a claim. `GRANARY_CLAIMS=0..20000 cargo test spec::claims::random` runs more seeds.

mod asking;
mod be;
mod judge;
mod predictions;
mod texts;
mod truth;

use crate::effort::short_or_long;
use granary::cluster::{Action, EventBuffer, PlanStatus, Setup};
use granary::explain::claim::Claim;
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::node::{RULES, Rules};
use granary::play::print::{action_text, header_text};
use granary::play::{Instruction, Run, parse_play};
use granary::session::Simulation;
use granary::session::course::role_play::table::ROWS;
use std::collections::BTreeSet;
use std::ops::Range;
use strum::VariantNames;
use truth::Truth;

/// Enough seeds for every kind of claim to be made.
const SEEDS: Range<u64> = 0..200;
/// Seeds that are always run. In 15152, an event repeats one whose row in the feed was merged into another.
const RARE_SEEDS: [u64; 1] = [15152];
/// Ticks of faults per run.
const TICKS: u64 = 300;
/// How often per run everything is checked.
const MOMENTS: usize = 3;

/// The kinds of claims that were checked: variants, and their reasons if they have any.
type Kinds = BTreeSet<String>;

#[test]
fn random_runs_claim_nothing_false() {
    let seeds = std::env::var("GRANARY_CLAIMS").map_or(short_or_long(0..30, SEEDS), |seeds| {
        let (first, end) = seeds.split_once("..").expect("a range such as 0..1000");
        first.parse().expect("a seed")..end.parse().expect("a seed")
    });
    let (mut kinds, mut wrong) = (Kinds::new(), Vec::new());
    for seed in seeds.clone().chain(RARE_SEEDS) {
        // Every third run has one rule off, each in turn.
        let off = RULES.iter().cycle().nth(usize::try_from(seed / 3).expect("a small seed"));
        let rules =
            off.filter(|_| seed % 3 == 2).map_or(Rules::ALL, |it| Rules::ALL.with(it.name, false));
        let options = FuzzOptions { ticks: Some(TICKS), rules, ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        let actions = &outcome.ending.done;
        let every = outcome.ending.fault_count.div_ceil(MOMENTS).max(1);
        // Also once after the faults, where the cluster is at rest.
        let is_asked = |done: usize| {
            done.is_multiple_of(every) && done <= every * MOMENTS || done == actions.len()
        };
        if let Err(why) = follow(outcome.case.setup.clone(), actions, is_asked, &mut kinds) {
            let off: Vec<_> = rules.off().map(|rule| rule.to_string()).collect();
            let done = actions.iter().map(|action| action_text(action) + "\n").collect::<String>();
            let play = header_text(None, None, &outcome.case.setup) + "reset counters\n" + &done;
            let path = format!("{}/claims-{seed}.play", env!("CARGO_TARGET_TMPDIR"));
            std::fs::write(&path, play).expect("the play can be written");
            println!("seed {seed}, off {off:?}: {why}\nthe whole run: {path}\n");
            wrong.push(seed);
        }
    }
    assert!(wrong.is_empty(), "something false is claimed in the seeds {wrong:?}");
    let variants = Claim::VARIANTS.iter().chain(judge::REASONS).chain(be::PREDICTIONS);
    let all = variants.map(ToString::to_string).chain((0..ROWS.len()).map(be::kind));
    let missing: Vec<_> = all.filter(|kind| !kinds.contains(kind)).collect();
    assert!(seeds.count() < SEEDS.count() || missing.is_empty(), "never claimed: {missing:?}");
}

/// The plays cover what random runs rarely do, such as timers that are off, and each claim that was once false.
#[test]
fn plays_claim_nothing_false() {
    let mut wrong = Vec::new();
    for folder in ["tests/plays/claims", "tests/plays/members", "tests/plays/snapshots"] {
        for (path, _) in super::plays::plays_under(folder) {
            let play = parse_play(&std::fs::read_to_string(&path).expect("text")).expect("a play");
            let actions = play.statements.iter().filter_map(|statement| match &statement.what {
                Instruction::Act { action, .. } => Some(action.clone()),
                _ => None,
            });
            let actions: Vec<_> = actions.collect();
            let is_asked = |done| done + 3 > actions.len();
            let verdict = follow(play.setup, &actions, is_asked, &mut Kinds::new());
            wrong.extend(verdict.err().map(|why| format!("{}: {why}", path.display())));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// Runs the actions alongside the specification, and checks all claims whenever `is_asked` accepts the action count.
fn follow(
    setup: Setup,
    actions: &[Action],
    is_asked: impl Fn(usize) -> bool,
    kinds: &mut Kinds,
) -> Result<(), String> {
    // The window needs a `Simulation`, which does not expose single steps, so both run in parallel.
    let (mut run, mut simulation) = (Run::new(setup.clone()), Simulation::new(setup));
    let (mut truth, mut played) = (Truth::new(run.view()), be::Played::default());
    let mut happened = EventBuffer::default();
    for (done, action) in (1..).zip(actions) {
        if run.begin(&Instruction::act(action.clone())).is_err() {
            continue;
        }
        loop {
            played.before(&run, &truth, action, done);
            let progress = run.advance(&mut happened);
            truth.step(&happened.events, run.view())?;
            played.after(&happened.events, &truth, kinds)?;
            happened.clear();
            if progress != Ok(PlanStatus::More) {
                break;
            }
        }
        simulation.begin(action.clone());
        while simulation.is_busy() {
            simulation.work_off();
        }
        if is_asked(done) {
            assert_eq!(simulation.view().trace_hash(), run.view().trace_hash());
            truth.look(&run);
            asking::everything(&simulation, &run, &truth, kinds).map_err(|why| {
                format!("after {done} actions, at tick {}: {why}", run.view().now())
            })?;
        }
    }
    Ok(())
}
