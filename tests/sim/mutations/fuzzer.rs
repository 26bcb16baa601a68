//! The fuzzer itself: its tables and summaries, and the shrinking and saving of findings.

use granary::cluster::Setup;
use granary::cluster::action::{Action, NodeAction, NodeSelector, Request, RequestTarget};
use granary::fuzz::run::NodeSummary;
use granary::fuzz::{
    Alarm, Case, Convergence, FAULTS, FuzzOptions, GOALS, MARKS, PROFILES, RunResult, SeedOutcome,
    StopCondition, Summary, Swarm, run_case, run_seed, script, shrink,
};
use granary::ids::{NodeId, NodeSet};
use granary::node::{RULES, RuleName, Rules};
use granary::play::parse_play;
use granary::play::print::{play_text, statement_text};
use granary::play::statement::{Instruction, Statement};
use granary::session::{BUDGET, NoObserver, Verdict, run_play};
use granary::storage::DISK_FLAWS;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// The runs of the first hundred seeds, shared by several tests.
pub static FIRST_RUNS: LazyLock<Vec<SeedOutcome>> = LazyLock::new(|| {
    (0..100).map(|seed| run_seed(seed, &FuzzOptions::default(), &StopCondition::Any)).collect()
});

#[test]
fn names_of_faults_marks_goals_profiles_and_flaws_are_unique() {
    let faults = FAULTS.iter().map(|row| row.word).chain(MARKS.iter().map(|row| row.word));
    let goals = GOALS.iter().map(|row| row.word).chain(PROFILES.iter().map(|row| row.word));
    let words: Vec<_> = faults.chain(goals).chain(DISK_FLAWS.iter().map(|row| row.word)).collect();
    assert_eq!(words.iter().collect::<BTreeSet<_>>().len(), words.len(), "{words:?}");
}

#[test]
fn summaries_of_seed_ranges_add_up() {
    let sum = |seeds: std::ops::Range<u64>| {
        let mut summary = Summary::default();
        for seed in seeds {
            summary.add(&run_seed(seed, &without(RuleName::Majority), &StopCondition::Any));
        }
        summary
    };
    let mut parts = sum(0..7);
    parts += sum(7..20);
    assert_eq!(parts, sum(0..20));
    assert!(!parts.alarms.is_empty());
}

#[test]
fn every_action_of_a_random_run_can_be_written_in_a_play() {
    for (seed, outcome) in FIRST_RUNS.iter().enumerate() {
        let nodes = outcome.ending.standing.len();
        for action in &outcome.ending.done {
            let what = Instruction::act(action.clone());
            let statement: Statement = what.clone().into();
            let text = format!("cluster {nodes}; {}", statement_text(&statement));
            let play = parse_play(&text).unwrap_or_else(|mistake| panic!("{text}: {mistake}"));
            let read: Vec<_> = play.statements.into_iter().map(|found| found.what).collect();
            // A header setting is parsed into the header, which leaves no statement.
            assert!(read.is_empty() || read == [what], "seed {seed}: {text}");
        }
    }
}

#[test]
fn options_apply_to_every_seed() {
    let options =
        FuzzOptions { nodes: Some(4), ticks: Some(30), ..without(RuleName::LastTermFirst) };
    for seed in 0..20 {
        let swarm = Swarm::of(seed, &options);
        assert_eq!((swarm.setup.nodes, swarm.setup.seed, swarm.ticks), (4, seed, 30));
        assert_eq!(swarm.setup.rules, options.rules);
        let told = swarm.to_string();
        for (fault, every) in &swarm.recurring {
            assert!(told.contains(&format!("{fault} every {every}")), "{told}");
        }
    }
}

#[test]
fn switching_a_rule_off_does_not_change_a_seeds_faults() {
    // Each kind of fault has its own generator, so its draws never depend on the other kinds.
    let (some, other) = (Swarm::of(3, &FuzzOptions::default()), without(RuleName::Majority));
    assert_eq!(some.recurring, Swarm::of(3, &other).recurring);
}

#[test]
fn a_finding_shrinks_to_a_short_play_that_reproduces_it() {
    for rule in [
        RuleName::Majority,
        RuleName::OneVotePerTerm,
        RuleName::ApplyOnlyCommitted,
        RuleName::EqualLogsSuffice,
        RuleName::JointCommitsFirst,
    ] {
        let (case, alarm, long) = first_failing_case(rule);
        let sought = StopCondition::OneOf(vec![alarm]);
        let short = shrink(&case, &sought, 600).expect("the alarm rings in it");
        assert!(short.ending.alarms.contains(&alarm), "{rule}");
        assert!(short.runs <= 600);
        assert_eq!(run_case(&short.case, &sought), short.ending);
        let play = script(&short.case, &short.ending, "found").expect("its disks have no flaw");
        assert!(play.statements.len() < 45, "{rule}: {} of {long}", play.statements.len());
        let text = play_text(&play);
        let read = parse_play(&text).unwrap_or_else(|mistake| panic!("{mistake}\n{text}"));
        let verdict = run_play(&read, BUDGET, &mut NoObserver).1;
        assert_eq!(verdict, Verdict::Held, "{text}");
    }
}

#[test]
fn a_saved_random_run_ends_in_the_same_state() {
    let rare = run_seed(501_378, &FuzzOptions::default(), &StopCondition::Any);
    for (seed, outcome) in (0..).zip(&*FIRST_RUNS).chain([(501_378, &rare)]) {
        assert_saved_ends_as(&outcome.case, &outcome.ending, &format!("seed {seed}"));
    }
}

#[test]
fn a_saved_random_run_with_a_rule_off_ends_in_the_same_state() {
    let mut found = 0;
    for rule in RULES {
        for seed in 0..3 {
            let outcome = run_seed(seed, &without(rule.name), &StopCondition::Any);
            if !outcome.ending.alarms.is_empty() {
                let told = format!("seed {seed} without {}", rule.word);
                assert_saved_ends_as(&outcome.case, &outcome.ending, &told);
                found += 1;
            }
        }
    }
    assert!(found > 20, "few rules ring so soon: {found}");
}

/// Asserts that a run's play ends at the same tick, with every server in the same state.
pub fn assert_saved_ends_as(case: &Case, ending: &RunResult, told: &str) {
    let play = script(case, ending, "saved").expect("its disks have no flaw");
    let (run, verdict) = run_play(&play, BUDGET, &mut NoObserver);
    let stands: Vec<_> = run.view().nodes().map(NodeSummary::of).collect();
    assert_eq!(verdict, Verdict::Held, "{told}");
    assert_eq!((run.view().now(), &stands), (ending.tick, &ending.standing), "{told}");
}

#[test]
fn a_command_refused_during_a_leadership_transfer_is_submitted_again() {
    let to = |node, action| Action::Node(NodeSelector::These(vec![NodeId(node)]), action);
    let transfer = Action::Submit(RequestTarget::Leader, Request::Transfer { to: NodeId(3) });
    let case = Case {
        setup: Setup { nodes: 3, ..Setup::default() },
        fault_actions: vec![to(1, NodeAction::Elect), Action::Settle, transfer],
        convergence: Some(Convergence {
            core: NodeSet::first(2),
            left_out: vec![to(3, NodeAction::Crash)],
            follows_changes: false,
        }),
    };
    let ending = run_case(&case, &StopCondition::Any);
    assert_eq!(ending.alarms, []);
    let is_submit = |action: &&Action| matches!(action, Action::Submit(RequestTarget::Node(_), _));
    assert!(ending.done[ending.fault_count..].iter().filter(is_submit).count() > 1);
}

#[test]
fn a_case_without_the_sought_alarm_is_not_shrunk() {
    let outcome = run_seed(0, &FuzzOptions::default(), &StopCondition::Any);
    let alarm = Alarm::named("vote-once").expect("an invariant");
    assert_eq!(shrink(&outcome.case, &StopCondition::OneOf(vec![alarm]), 100), None);
}

#[test]
fn the_core_that_must_converge_is_a_majority() {
    for (seed, outcome) in FIRST_RUNS.iter().enumerate().take(50) {
        let nodes = outcome.swarm.setup.nodes;
        // After a membership change, it may be unclear which majority applies.
        let changes = |action: &Action| matches!(action, Action::Submit(_, Request::Members(_)));
        if outcome.ending.done.iter().any(changes) {
            continue;
        }
        let convergence: &Convergence =
            outcome.case.convergence.as_ref().expect("no alarm ended it");
        assert!(convergence.core.len() as u64 > nodes / 2, "seed {seed}");
    }
}

fn without(rule: RuleName) -> FuzzOptions {
    FuzzOptions { rules: Rules::ALL.with(rule, false), ..FuzzOptions::default() }
}

/// The first case that raises an alarm with `rule` off, that alarm, and the number of actions.
fn first_failing_case(rule: RuleName) -> (Case, Alarm, usize) {
    let options = without(rule);
    let mut outcomes = (0..100).map(|seed| run_seed(seed, &options, &StopCondition::Any));
    let outcome = outcomes.find(|outcome| !outcome.ending.alarms.is_empty());
    let outcome = outcome.expect("it rings soon");
    let alarm = outcome.ending.alarms[0];
    (outcome.case, alarm, outcome.ending.done.len())
}
