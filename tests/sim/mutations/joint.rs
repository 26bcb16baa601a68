//! Random runs that change their voters by joint consensus. `GRANARY_SEEDS=100000 cargo test mutations::joint` runs more.

use super::describe;
use super::fuzzer::assert_saved_ends_as;
use crate::support::effort::short_or_long;
use granary::cluster::action::{Action, NodeAction, NodeSelector, Request};
use granary::fuzz::{
    Alarm, Case, Convergence, CoverageMark, FaultKind, FuzzOptions, LivenessGoal, StopCondition,
    Summary, Swarm, run_case, run_seed, search_seed,
};
use granary::ids::NodeId;
use granary::node::{Role, Rules};
use granary::play::{Instruction, parse_play};
use std::env;

fn options(rules: Rules) -> FuzzOptions {
    FuzzOptions { rules, joint: true, ..FuzzOptions::default() }
}

/// Every other run is without pipelining.
#[test]
fn random_runs_raise_no_alarm_and_come_to_rest() {
    let seeds = env::var("GRANARY_SEEDS").map(|seeds| seeds.parse().expect("a number of seeds"));
    let (mut summary, mut failures) = (Summary::default(), Vec::new());
    for seed in 0..seeds.unwrap_or(short_or_long(300, 2000)) {
        let options = options(Rules::ALL.with_pipelining(seed % 2 == 0));
        let outcome = search_seed(seed, &options, &StopCondition::Any);
        if !outcome.ending.alarms.is_empty() || !outcome.ending.has_come_to_rest {
            println!("{:?} {}", outcome.ending.alarms, describe(&outcome));
            failures.push(seed);
        }
        summary.add(&outcome);
    }
    assert!(failures.is_empty(), "these seeds raise an alarm or do not come to rest: {failures:?}");
    println!("{} runs with {} events came to rest", summary.seeds, summary.events);
    for mark in
        [CoverageMark::JointElected, CoverageMark::JointDeleted, CoverageMark::JointInstalled]
    {
        println!("{mark}: {}", summary.marks.count(mark));
        assert!(summary.marks.count(mark) > 0, "{mark} was never seen");
    }
}

#[test]
fn the_option_adds_joint_changes_to_a_seeds_faults_and_takes_only_rot_away() {
    for seed in 0..50 {
        let (plain, mut joint) =
            (Swarm::of(seed, &FuzzOptions::default()), Swarm::of(seed, &options(Rules::ALL)));
        assert_eq!(joint.recurring.pop().map(|(fault, _)| fault), Some(FaultKind::Joint));
        let kept = plain.recurring.into_iter().filter(|(fault, _)| *fault != FaultKind::Rot);
        assert_eq!((plain.setup, kept.collect()), (joint.setup, joint.recurring));
    }
}

#[test]
fn a_run_ends_the_same_when_it_is_replayed_or_saved() {
    let mut changes = 0;
    for seed in 0..20 {
        let outcome = run_seed(seed, &options(Rules::ALL), &StopCondition::Any);
        assert_eq!(run_case(&outcome.case, &StopCondition::Any), outcome.ending, "seed {seed}");
        assert_saved_ends_as(&outcome.case, &outcome.ending, &format!("seed {seed}"));
        let is_change = |action: &&Action| matches!(action, Action::Submit(_, Request::Voters(_)));
        changes += outcome.ending.done.iter().filter(is_change).count();
    }
    assert!(changes > 100, "only {changes} changes were asked for");
}

/// s1 and s2 have `C_old,new` for the change from s1 s2 s3 to s3 s4 s5, and the healthy servers are `core`.
fn pending_change(header: &str, core: &[u64]) -> Case {
    let text = format!(
        "cluster 3; {header}; elect s1; settle; hold *->s1
         members s3 s4 s5; deliver s1->s2 all; drop s1->* all"
    );
    let play = parse_play(&text).expect("a play");
    let actions = play.statements.into_iter().filter_map(|statement| match statement.what {
        Instruction::Act { action, .. } => Some(action),
        _ => None,
    });
    let down = (1..=5).filter(|id| !core.contains(id)).map(NodeId).collect();
    let convergence = Convergence {
        core: core.iter().copied().map(NodeId).collect(),
        left_out: vec![Action::Node(NodeSelector::These(down), NodeAction::Crash)],
        follows_changes: true,
    };
    Case { setup: play.setup, fault_actions: actions.collect(), convergence: Some(convergence) }
}

#[test]
fn a_majority_of_both_sets_finishes_a_pending_change() {
    let ending = run_case(&pending_change("seed 1", &[2, 3, 4]), &StopCondition::Any);
    assert!(ending.alarms.is_empty() && ending.has_come_to_rest, "{ending:?}");
    let leader = ending.standing.iter().find(|server| server.role == Some(Role::Leader));
    assert!(leader.is_some_and(|it| it.node.0 >= 3), "{:?}", ending.standing);
}

#[test]
fn a_majority_of_only_one_set_need_not_make_progress() {
    for core in [&[1, 2, 3], &[3, 4, 5]] {
        let ending = run_case(&pending_change("seed 1", core), &StopCondition::Any);
        assert!(ending.alarms.is_empty() && !ending.has_come_to_rest, "{ending:?}");
    }
}

/// In this run, a removed server's term keeps rising, and the voters ignore it.
#[test]
fn a_removed_candidate_does_not_hide_the_leader() {
    let ending = run_seed(794, &options(Rules::ALL), &StopCondition::Any).ending;
    assert!(ending.alarms.is_empty() && ending.has_come_to_rest, "{:?}", ending.alarms);
}

#[test]
fn a_stall_during_a_pending_change_is_an_alarm() {
    let case = pending_change("break vote-cleared-in-new-term", &[2, 3, 4]);
    let ending = run_case(&case, &StopCondition::Any);
    assert_eq!(ending.alarms, [Alarm::Missed(LivenessGoal::Leader)]);
}
