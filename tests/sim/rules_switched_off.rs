//! Tests that a cluster never panics while Raft rules are switched off, and that a rule applies again once it is on.
//!
//! The cluster may lose every guarantee. `tests/sim/mutations` and `tests/sim/spec` check which violations follow, and how soon
//! they are detected.

use crate::support::effort::short_or_long;
use granary::cluster::action::{Action, NodeAction, NodeSelector};
use granary::cluster::{Cluster, EventBuffer, Setup};
use granary::explain::explain;
use granary::explain::trace::lines::json_line;
use granary::fuzz::{Case, FuzzOptions, RunResult, StopCondition, run_case, run_seed};
use granary::ids::NodeId;
use granary::node::{RULES, RuleName, Rules};
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::{BUDGET, NoObserver, Verdict, run_play, shipped_play};

/// Random runs in the long form, each with different rules off.
const SEEDS: u64 = 500;
/// Random runs in the ignored, longer test.
const MANY_SEEDS: u64 = 2000;
/// Ticks of faults per run.
const TICKS: u64 = 400;
/// Events are rendered only for every tenth seed, because that is slower than the run itself.
const TOLD_EVERY: u64 = 10;

#[test]
fn no_set_of_broken_rules_makes_a_cluster_panic() {
    for (case, seed) in cases(short_or_long(100, SEEDS)).iter().zip(0..) {
        run(case, some_rules(seed));
        run(case, some_rules(seed).with_pipelining(false));
    }
}

#[test]
fn no_set_of_broken_rules_makes_a_cluster_panic_under_joint_consensus() {
    let options = FuzzOptions { joint: true, ..FuzzOptions::default() };
    let joint_rules =
        [RuleName::NoDirectSwitch, RuleName::BothMajorities, RuleName::JointCommitsFirst];
    for (seed, rule) in (0..short_or_long(60, SEEDS)).zip(joint_rules.into_iter().cycle()) {
        let case = case(seed, options);
        run(&case, some_rules(seed));
        run(&case, some_rules(seed).with(rule, false).with_pipelining(seed % 4 < 2));
    }
}

#[test]
fn no_set_of_broken_rules_makes_a_cluster_panic_with_leases_and_follower_reads() {
    for seed in 0..short_or_long(60, SEEDS) {
        let joint = seed % 4 < 2;
        let options =
            FuzzOptions { leases: true, follower_reads: true, joint, ..FuzzOptions::default() };
        run(&case(seed, options), some_rules(seed).with_pipelining(seed % 3 == 0));
    }
}

#[test]
#[ignore = "takes minutes"]
fn no_broken_rule_makes_a_cluster_panic_in_thousands_of_runs() {
    for (case, seed) in cases(MANY_SEEDS).iter().zip(0..) {
        for row in RULES {
            run(case, Rules::ALL.with(row.name, false));
            run(case, Setup::paper().rules.with(row.name, false));
        }
        for more in 0..10 {
            run(case, some_rules(seed * 10 + more));
        }
    }
}

#[test]
fn elections_work_while_votes_or_terms_are_not_saved() {
    for rule in [RuleName::VoteSurvivesCrash, RuleName::TermSurvivesCrash] {
        for sync_ticks in [0, 2] {
            let mut cluster = Cluster::new(Setup {
                rules: Rules::ALL.with(rule, false),
                sync_ticks,
                ..Setup::default()
            });
            let mut buffer = EventBuffer::default();
            for round in 0..5 {
                act(&mut cluster, &Action::Tick(200), &mut buffer);
                let leader = cluster.leader().expect("someone leads without the rule");
                let crash = Action::Node(NodeSelector::These(vec![leader]), NodeAction::Crash);
                act(&mut cluster, &crash, &mut buffer);
                act(&mut cluster, &Action::Tick(200), &mut buffer);
                assert!(cluster.leader().is_some(), "{rule}, round {round}");
                act(
                    &mut cluster,
                    &Action::Node(NodeSelector::All, NodeAction::Restart),
                    &mut buffer,
                );
            }
        }
    }
}

#[test]
fn a_mended_rule_applies_again_on_every_server() {
    let mut cluster = Cluster::new(Setup::default());
    let mut buffer = EventBuffer::default();
    for in_force in [false, true] {
        let set = Action::SetRule(RuleName::Majority, in_force);
        act(&mut cluster, &set, &mut buffer);
        let all = NodeSelector::All;
        act(&mut cluster, &Action::Node(all.clone(), NodeAction::Crash), &mut buffer);
        act(&mut cluster, &Action::Node(all, NodeAction::Restart), &mut buffer);
        let holds = cluster.view().rules().is_on(RuleName::Majority);
        assert_eq!(holds, in_force);
        let two = NodeSelector::These(vec![NodeId(3), NodeId(4), NodeId(5)]);
        act(&mut cluster, &Action::Node(two, NodeAction::Crash), &mut buffer);
        act(&mut cluster, &Action::Tick(300), &mut buffer);
        assert_eq!(cluster.leader().is_some(), !in_force, "two of five lead");
        act(&mut cluster, &Action::Node(NodeSelector::All, NodeAction::Restart), &mut buffer);
    }
}

#[test]
fn a_disk_written_while_a_rule_was_off_still_recovers_after_the_rule_is_mended() {
    let broken = shipped_play("rules/conflict-removes-suffix").expect("each rule has a play");
    let end = "crash s2; mend conflict-removes-suffix; restart s2; expect s2 role=follower log=[1 2 4 1 5]";
    let play = parse_play(&format!("{}{end}\n", broken.text)).expect("the longer play can be read");
    let verdict = run_play(&play, BUDGET, &mut NoObserver).1;
    assert_eq!(verdict, Verdict::Held);
}

/// Rules with two to five switched off, or for every tenth seed, most of them.
fn some_rules(seed: u64) -> Rules {
    let mut rng = SeededRng::new(seed, Purpose::Network, 999, 1);
    let count = if seed.is_multiple_of(10) { 40 } else { rng.range(2..=5) };
    let place = |rng: &mut SeededRng| usize::try_from(rng.range(0..=RULES.len() as u64 - 1));
    (0..count).fold(Rules::ALL, |rules, _| {
        let place = place(&mut rng).expect("a place in the rulebook");
        rules.with(RULES[place].name, false)
    })
}

/// The fault phases of random runs.
fn cases(seeds: u64) -> Vec<Case> {
    (0..seeds).map(|seed| case(seed, FuzzOptions::default())).collect()
}

fn case(seed: u64, options: FuzzOptions) -> Case {
    let options = FuzzOptions { ticks: Some(TICKS), ..options };
    Case { convergence: None, ..run_seed(seed, &options, &StopCondition::Any).case }
}

/// Replays a case under `rules`, ignoring alarms. For some seeds, it also renders every event as a sentence and as JSON.
fn run(case: &Case, rules: Rules) -> RunResult {
    let case = Case { setup: Setup { rules, ..case.setup.clone() }, ..case.clone() };
    if case.setup.seed.is_multiple_of(TOLD_EVERY) {
        let mut cluster = Cluster::new(case.setup.clone());
        let mut buffer = EventBuffer::default();
        for action in &case.fault_actions {
            act(&mut cluster, action, &mut buffer);
            for stamped in buffer.events.drain(..) {
                assert!(!explain(&stamped).what.is_empty(), "{stamped:?}");
                let line: serde_json::Value =
                    serde_json::from_str(&json_line(&stamped, "-", 1)).expect("it is JSON");
                assert_eq!(line["event"], stamped.fact.word(), "{line}");
            }
        }
    }
    run_case(&case, &StopCondition::OneOf(Vec::new()))
}

/// Runs an action, and ignores it if it is impossible.
fn act(cluster: &mut Cluster, action: &Action, buffer: &mut EventBuffer) {
    let _ = cluster.act(action, buffer);
}
