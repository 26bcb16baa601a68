//! Truth of the claims in answers, panes, sheets and role-play questions, checked against the specification on `fuzz` runs.
//!
//! Each run is made with and without pipelining.
//!
//! A few times per run, every question is asked and the window is drawn. [`judge`] checks each [`Claim`] about the
//! present, [`predictions`] checks each one about the future by running on, and [`texts`] checks that every count on
//! screen has a claim. [`waiting`] tries what answers say that time will bring, and [`reasons`] checks why a delivery is
//! said to have had its effect. `GRANARY_CLAIMS=0..20000 cargo test spec::claims::random` runs more seeds.
//!
//! [`model`] judges the typed picture, from which the rows and slides are made, and what a question or a role play hides in it.
//!
//! A claim that cannot be judged is counted as waived, in [`coverage`], and each kind must be judged in most of its
//! cases. With `-- --nocapture`, the test prints the share for each kind.

mod advice;
mod asking;
mod be;
mod built_in;
mod checks;
mod clients;
mod coverage;
mod deletions;
mod elections;
mod joint;
mod judge;
mod latency;
mod model;
mod now;
mod ordinary_runs;
mod pane_text;
mod picture;
mod predictions;
mod reasons;
mod repair;
mod stepping;
mod texts;
mod truth;
mod waiting;

use super::state::Verdict;
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use coverage::Coverage;
use granary::cluster::action::{Link, Links, NetworkAction, Request};
use granary::cluster::{Action, EventBuffer, PlanStatus, Setup};
use granary::explain::claim::Claim;
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::NodeId;
use granary::node::{RULES, Rules};
use granary::play::print::{action_text, header_text};
use granary::play::{Instruction, Play, Run, parse_play};
use granary::session::Simulation;
use granary::session::course::role_play::table::ROWS;
use std::ops::Range;
use strum::VariantNames;
use truth::Truth;

/// Enough seeds for every kind of claim to be made.
const SEEDS: Range<u64> = 0..200;
/// Seeds that are always run. In 15152, an event repeats one whose row in the feed was merged into another. In 120,
/// a paused leader has replies waiting. In 281, a candidate's disk does not sync while `ack-after-sync` is off. In 27,
/// a candidate crashes while it asks again. In 520, a pre-vote begins and ends in one step. In 636, the only server's disk
/// does not sync. In 908 and 1582, a check lies beyond the end of a log. In 1512, the only server is a candidate. In 1569, a
/// write waits behind a long backlog. The flag says whether the run pipelines.
const RARE_SEEDS: [(u64, bool); 10] = [
    (27, false),
    (120, true),
    (281, true),
    (520, true),
    (636, false),
    (908, true),
    (1512, true),
    (1569, true),
    (1582, true),
    (15152, true),
];
/// Ticks of faults per run.
const TICKS: u64 = 300;
/// How often per run everything is checked.
const MOMENTS: usize = 3;

/// Judges what a picture or a line of the window shows at one moment.
type PictureJudge = fn(&Simulation, &Run, &Truth, &mut Coverage) -> Verdict;

/// The judges that are called at each moment, with the kinds that they count besides the variants of [`Claim`].
const PICTURES: &[(&[&str], PictureJudge)] = &[
    (judge::REASONS, asking::check_all_claims),
    (&[clients::STUCK, clients::WAITS], clients::check),
    (elections::KINDS, elections::check),
    // Most sentences of Now need a cluster with few faults, so `ordinary_runs` judges them too.
    (&[now::NOW], now::check),
    (picture::KINDS, picture::check),
    // `repair` demands that its kinds are judged, in runs of its own.
    (&[], repair::check),
    // `ordinary_runs` demands that each of its kinds is judged.
    (&[], waiting::check),
    (&[], latency::check),
];

/// The seeds that `GRANARY_CLAIMS` asks for, or else these.
fn seeds_or(usual: Range<u64>) -> Range<u64> {
    std::env::var("GRANARY_CLAIMS").map_or(usual, |seeds| {
        let (first, end) = seeds.split_once("..").expect("a range such as 0..1000");
        first.parse().expect("a seed")..end.parse().expect("a seed")
    })
}

/// Each seed with pipelining, and without it.
fn with_either_setting(seeds: Range<u64>) -> impl Iterator<Item = (u64, bool)> {
    seeds.flat_map(|seed| [(seed, true), (seed, false)])
}

/// Every third run has one rule off, each in turn.
fn rules_of(seed: u64, is_pipelining: bool) -> Rules {
    let off = RULES.iter().cycle().nth(usize::try_from(seed / 3).expect("a small seed"));
    let rules =
        off.filter(|_| seed % 3 == 2).map_or(Rules::ALL, |it| Rules::ALL.with(it.name, false));
    rules.with_pipelining(is_pipelining)
}

/// Prints what is false in a random run, and saves the run as a play.
fn report(name: &str, setup: &Setup, actions: &[Action], why: &str) {
    let off: Vec<_> = setup.rules.off().map(|rule| rule.to_string()).collect();
    let done = actions.iter().map(|action| action_text(action) + "\n").collect::<String>();
    let play = header_text(None, None, setup) + "reset counters\n" + &done;
    let path = format!("{}/{name}.play", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&path, play).expect("the play can be written");
    println!("{name}, off {off:?}: {why}\nthe whole run: {path}\n");
}

#[test]
fn random_runs_claim_nothing_false() {
    let seeds = seeds_or(short_or_long(0..6, SEEDS));
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for (seed, is_pipelining) in with_either_setting(seeds.clone()).chain(RARE_SEEDS) {
        let rules = rules_of(seed, is_pipelining);
        let options = FuzzOptions { ticks: Some(TICKS), rules, ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        let actions = &outcome.ending.done;
        let every = outcome.ending.fault_count.div_ceil(MOMENTS).max(1);
        // A change of the members is pending too briefly to be met by chance.
        let is_change = |action: &Action| matches!(action, Action::Submit(_, Request::Members(_)));
        let changes = (1..).zip(actions).filter(|(_, action)| is_change(action));
        let changes: Vec<usize> = changes.map(|(done, _)| done).take(MOMENTS).collect();
        // Also once after the faults, where the cluster is at rest.
        let is_asked = |done: usize| {
            done.is_multiple_of(every) && done <= every * MOMENTS
                || changes.contains(&done)
                || done == actions.len()
        };
        if let Err(why) = follow(outcome.case.setup.clone(), actions, is_asked, &mut coverage) {
            report(&format!("claims-{seed}-{is_pipelining}"), &outcome.case.setup, actions, &why);
            wrong.push(seed);
        }
    }
    assert!(wrong.is_empty(), "something false is claimed in the seeds {wrong:?}");
    // A short run has too few cases to say which kinds are judged, or how often.
    if seeds.count() < SEEDS.count() {
        println!("{coverage}");
        return;
    }
    let pictures = PICTURES.iter().flat_map(|(kinds, _)| *kinds);
    let named = Claim::VARIANTS.iter().chain(pictures).chain(be::PREDICTIONS);
    let all = named.map(ToString::to_string).chain((0..ROWS.len()).map(be::kind));
    let missing: Vec<_> = all.filter(|kind| !coverage.has_judged(kind)).collect();
    // Random runs make some kinds too rarely for a share to mean much, so the plays count too.
    judge_plays(1, &mut coverage);
    println!("{coverage}");
    assert!(missing.is_empty(), "never judged in a random run: {missing:?}");
    let waived = coverage.mostly_waived();
    assert!(waived.is_empty(), "not judged in most cases: {waived:?}");
}

/// `fuzz` sets no latency, so these runs get one at the start, and another halfway through their faults.
#[test]
fn random_runs_with_latency_claim_nothing_false() {
    let mut wrong = Vec::new();
    for (seed, is_pipelining) in with_either_setting(seeds_or(short_or_long(0..3, 0..24))) {
        let rules = rules_of(seed, is_pipelining);
        let options = FuzzOptions { ticks: Some(TICKS), rules, ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        let (setup, mut actions) = (outcome.case.setup, outcome.ending.done);
        let server = NodeId(1 + seed % setup.nodes);
        let to_first = Links::OneWay(Link { from: None, to: Some(NodeId(1)) });
        let latency = |links, ticks| Action::Network(NetworkAction::Latency(links, ticks));
        actions.insert(outcome.ending.fault_count / 2, latency(to_first, 1 + seed % 5));
        actions.insert(0, latency(Links::Of(server), 1 + seed * 5 % 12));
        let every = outcome.ending.fault_count.div_ceil(MOMENTS).max(1);
        let is_asked = |done: usize| done.is_multiple_of(every) && done <= every * MOMENTS;
        if let Err(why) = follow(setup.clone(), &actions, is_asked, &mut Coverage::default()) {
            report(&format!("latency-{seed}-{is_pipelining}"), &setup, &actions, &why);
            wrong.push(seed);
        }
    }
    assert!(wrong.is_empty(), "something false is claimed in the seeds {wrong:?}");
}

/// The plays cover what random runs rarely do, such as timers that are off, and each claim that was once false.
#[test]
fn plays_claim_nothing_false() {
    judge_plays(short_or_long(4, 1), &mut Coverage::default());
}

/// Judges every `step`th play.
fn judge_plays(step: usize, coverage: &mut Coverage) {
    let mut wrong = Vec::new();
    for folder in ["tests/plays/claims", "tests/plays/members", "tests/plays/snapshots"] {
        for (path, _) in super::plays::plays_under(folder).into_iter().step_by(step) {
            let play = parse_play(&std::fs::read_to_string(&path).expect("text")).expect("a play");
            let actions = actions_of(&play);
            let during_joint = joint::moments(&play.setup, &actions);
            let is_asked = |done| done + 3 > actions.len() || during_joint.contains(&done);
            for is_pipelining in [true, false] {
                let rules = play.setup.rules.with_pipelining(is_pipelining);
                let verdict =
                    follow(Setup { rules, ..play.setup.clone() }, &actions, is_asked, coverage);
                let name = format!("{}, pipelining {is_pipelining}", path.display());
                wrong.extend(verdict.err().map(|why| format!("{name}: {why}")));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// Judges the last moment of a play.
fn judge_end_of(text: &str) -> Coverage {
    let play = parse_play(text).expect("a play");
    let actions = actions_of(&play);
    let mut coverage = Coverage::default();
    let verdict = follow(play.setup, &actions, |done| done == actions.len(), &mut coverage);
    verdict.unwrap_or_else(|why| panic!("{why}"));
    coverage
}

fn actions_of(play: &Play) -> Vec<Action> {
    let actions = play.statements.iter().filter_map(|statement| match &statement.what {
        Instruction::Act { action, .. } => Some(action.clone()),
        _ => None,
    });
    actions.collect()
}

/// Runs the actions alongside the specification, and checks all claims whenever `is_asked` accepts the action count.
fn follow(
    setup: Setup,
    actions: &[Action],
    is_asked: impl Fn(usize) -> bool,
    coverage: &mut Coverage,
) -> Result<(), String> {
    // The window needs a `Simulation`, which does not expose single steps, so both run in parallel.
    let (mut run, mut simulation) = (Run::new(setup.clone()), Simulation::new(setup));
    let (mut truth, mut played) = (Truth::new(run.view()), be::Played::default());
    let mut happened = EventBuffer::default();
    for (done, action) in (1..).zip(actions) {
        if run.begin(&Instruction::act(action.clone())).is_err() {
            continue;
        }
        let mut guard = LoopGuard::for_steps("the end of the action");
        loop {
            guard.count();
            played.before(&run, &truth, action, done);
            let progress = run.advance(&mut happened);
            truth.step(&happened.events, run.view())?;
            played.after(&happened.events, &truth, coverage)?;
            happened.clear();
            if progress != Ok(PlanStatus::More) {
                break;
            }
        }
        simulation.queue_action(action.clone());
        simulation.run_until_idle();
        if is_asked(done) {
            assert_eq!(simulation.view().trace_hash(), run.view().trace_hash());
            truth.look(&run);
            for (_, judge) in PICTURES {
                judge(&simulation, &run, &truth, coverage).map_err(|why| {
                    format!("after {done} actions, at tick {}: {why}", run.view().now())
                })?;
            }
        }
    }
    Ok(())
}
