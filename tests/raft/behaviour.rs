//! Behaviour versions: files from an earlier release replay as they ran, and everything else gets the latest behaviour.

use granary::check::Invariant;
use granary::fuzz::{Alarm, FuzzOptions, LivenessGoal, StopCondition, run_seed};
use granary::node::{Behaviour, RuleName, Rules};
use granary::play::parse_play;
use granary::session::journal::MAGIC;
use granary::session::saved::saving::play_text;
use granary::session::saved::saving::whole_text;
use granary::session::{BUDGET, NoObserver, Simulation, Verdict, run_play};

/// The first behaviour promotes a learner that is down, which leaves two voters.
const PROMOTION: &str = "elect s1\nlearner s2\ncrash s2\npromote s2\n";

fn voters_after(text: &str) -> usize {
    let (run, verdict) = run_play(&parse_play(text).expect("a play"), BUDGET, &mut NoObserver);
    assert_eq!(verdict, Verdict::Held, "{text}");
    run.view().members().voters.len()
}

fn reopened(session: &str) -> Simulation {
    let mut simulation = Simulation::from_session(session).expect("a session");
    simulation.finish_opening().expect("it replays");
    simulation
}

#[test]
fn a_generated_play_without_a_behaviour_line_gets_the_first_behaviour() {
    let finding = "about \"Found by `granary-tui fuzz`.\"";
    for first_line in
        [MAGIC, finding, "# Saved by granary-tui: what was done", "# Found by granary-tui"]
    {
        assert_eq!(voters_after(&format!("{first_line}\ncluster 1\n{PROMOTION}")), 2);
        assert_eq!(voters_after(&format!("{first_line}\ncluster 1\nbehaviour 2\n{PROMOTION}")), 1);
    }
    assert_eq!(voters_after(&format!("# My own.\ncluster 1\n{PROMOTION}")), 1);
    assert_eq!(voters_after(&format!("cluster 1\nbehaviour 1\n{PROMOTION}")), 2);
}

#[test]
fn a_behaviour_outlives_restarts_and_changes_of_rules() {
    let old = "cluster 1\nbehave s1 1\ncrash s1\nrestart s1\nbreak majority\nmend majority\n";
    assert_eq!(voters_after(&format!("{old}{PROMOTION}")), 2);
    assert_eq!(voters_after(&format!("cluster 1\nbehaviour 1\nbehave s1 2\n{PROMOTION}")), 1);
}

#[test]
fn a_behaviour_from_a_newer_version_is_refused() {
    let mistake = parse_play("behaviour 99").expect_err("nobody knows it").to_string();
    assert!(mistake.contains("needs a newer granary-tui"), "{mistake}");
}

#[test]
fn sessions_and_saved_runs_name_their_behaviour() {
    let with_play = "#: play Mine\n#< cluster 1\n#< seed 1\n";
    for (mark, voters) in [("", 2), ("behaviour 1\n", 2), ("behaviour 2\n", 1)] {
        for play in ["", with_play] {
            let text =
                format!("{MAGIC}\n{play}cluster 1\n{mark}#: done\nreset counters\n{PROMOTION}");
            let simulation = reopened(&text);
            assert_eq!(simulation.view().members().voters.len(), voters, "{text}");
            let again = whole_text(&simulation);
            assert!(again.contains(&format!("\nbehaviour {}\n", 3 - voters)), "{again}");
            assert_eq!(reopened(&again).view().trace_hash(), simulation.view().trace_hash());
            assert_eq!(voters_after(&play_text(&simulation, "Saved").expect("short")), voters);
        }
    }
}

/// Whether a seed raises an alarm under the first behaviour, and under the latest.
fn raises_alarm(alarm: Alarm, rules: Rules, seed: u64) -> [bool; 2] {
    let sought = StopCondition::OneOf(vec![alarm]);
    [Behaviour::FIRST, Behaviour::LATEST].map(|behaviour| {
        let options =
            FuzzOptions { rules: rules.with_behaviour(behaviour), ..FuzzOptions::default() };
        run_seed(seed, &options, &sought).ending.alarm(&sought).is_some()
    })
}

#[test]
fn fuzz_notices_a_request_that_is_never_answered() {
    assert_eq!(raises_alarm(Alarm::Missed(LivenessGoal::Answers), Rules::ALL, 84), [true, false]);
}

#[test]
fn a_restart_does_not_bring_back_entries_that_a_snapshot_deleted() {
    let rules = Rules::ALL.with(RuleName::SnapshotKeepsMatchingSuffix, false);
    assert_eq!(raises_alarm(Alarm::Broken(Invariant::RecoveryExact), rules, 84), [true, false]);
}
