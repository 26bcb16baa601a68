//! Features that are switched while the cluster runs: at the prompt, and in the list of rules.

use crate::support::look::{is_in_marked_row, is_marked};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::support::window::sessions::assert_is_reproduced;
use granary::ids::NodeId;
use granary::node::{NodeSettings, RULES, RuleName};
use granary::play::parse_play;

const SWITCHES: [&str; 7] = [
    "prevote on",
    "checkquorum on",
    "heartbeat 5",
    "backtrack one",
    "snapshot 2",
    "lease on",
    "followerreads on",
];

fn settings(window: &TestWindow) -> NodeSettings {
    window.view().setup().node
}

/// Opens the list, and moves the cursor down from its top to the line with `words`.
fn select<'w>(window: &'w mut TestWindow, words: &str) -> &'w mut TestWindow {
    window.keys("! g");
    for _ in 0..2 * RULES.len() {
        if is_in_marked_row(&window.shown(), words) {
            return window;
        }
        window.keys("Down");
    }
    panic!("no line has `{words}`");
}

#[test]
fn a_switch_reaches_every_server_and_survives_going_back_and_saving() {
    for switch in SWITCHES {
        let wanted = parse_play(&format!("set {switch}")).expect("a header").setup.node;
        let mut window = after(3, "elect s1; settle; crash s3");
        window.line(&format!("set {switch}")).line("restart s3; add s4; tick 9");
        for node in window.view().nodes() {
            assert_eq!(
                *node.raft().expect("it is up").settings(),
                wanted,
                "{switch} at {}",
                node.id()
            );
        }
        assert_is_reproduced(&window, None);
        assert_eq!(settings(window.keys("b")), wanted, "{switch}");
        window.line("crash s2");
        assert_eq!(settings(&window), wanted, "{switch} on a branch");
        assert_is_reproduced(&window, None);
        assert_eq!(settings(window.line("goto start")), NodeSettings::default(), "{switch}");
    }
}

#[test]
fn a_switch_before_anything_else_is_saved_as_an_action() {
    let mut window = TestWindow::of(3);
    window.line("set prevote on").line("set prevote off; set lease on").line("tick 30");
    assert_is_reproduced(&window, None);
}

#[test]
fn the_same_fault_deposes_the_leader_until_the_cure_is_switched_on() {
    let fault = "isolate s3; tick 60; heal; tick 12";
    let term = |window: &TestWindow| window.view().node(NodeId(1)).expect("s1").hard_state().term.0;
    let mut window = after(3, "elect s1; settle; mark calm");
    assert!(term(window.line(fault)) > 1);
    select(window.line("goto calm"), "Pre-vote").keys("b Esc");
    assert_eq!(term(window.line(fault)), 1);
}

#[test]
fn the_heartbeat_stays_below_the_election_timeout_whichever_is_set_later() {
    let mut window = after(3, "elect s1; settle").sized(200, 50);
    window
        .line("set heartbeat 10")
        .sees("as with `set election 30..60` or `set heartbeat 3`")
        .sees("`clock leader 0.2`");
    window
        .line("set heartbeat 9")
        .line("set election 9..20")
        .sees("interval (9 ticks) must be shorter");
    assert_eq!(
        (settings(&window).heartbeat_ticks, settings(&window).election_ticks),
        (9, Some((10, 19)))
    );
    window
        .line("set election off; set heartbeat 50")
        .line("set election 20..30")
        .sees("(50 ticks)");
    assert_eq!(settings(&window).election_ticks, None);
    assert_is_reproduced(&window, None);
}

#[test]
fn the_list_ticks_and_counts_only_what_is_in_force() {
    for line in [
        "tick",
        "set prevote on; set followerreads on",
        "set lease on; break majority",
        "set noop off; set checkquorum on",
    ] {
        let mut window = after(3, line).sized(120, 200);
        let shown = window.keys("!").shown();
        let is_ticked = |brief: &str| shown.contains(&format!("✓ {brief}"));
        let ticked = RULES.iter().filter(|rule| is_ticked(rule.brief)).count();
        assert!(shown.contains(&format!("{ticked} of {} in force", RULES.len())), "{shown}");
        let settings = settings(&window);
        for (rule, is_in_force) in [
            (RuleName::AskBeforeCampaigning, settings.prevote),
            (RuleName::QuorumKeepsLeading, settings.checkquorum || settings.lease),
            (RuleName::LeaderStickiness, settings.checkquorum || settings.lease),
            (RuleName::NewLeaderNoop, settings.noop),
            (RuleName::LeaseFromSending, settings.lease),
            (RuleName::PromiseSurvivesRestart, settings.lease),
            (RuleName::TransferEndsLease, settings.lease),
            (RuleName::FollowerAppliesFirst, settings.follower_reads),
        ] {
            assert_eq!(is_ticked(rule.row().brief), is_in_force, "{rule} after `{line}`");
        }
        assert_eq!(shown.contains("1 switched off"), line.contains("break"));
    }
}

#[test]
fn b_switches_each_feature_on_and_off() {
    for name in [
        "Pre-vote",
        "Check-quorum",
        "Leases",
        "Reads at followers",
        "Automatic snapshots",
        "Backtracking",
        "No-ops",
    ] {
        let mut window = TestWindow::of(3);
        let was_ticked = select(&mut window, name).shown().contains(&format!("✓ {name}"));
        window.sees(if was_ticked { "switch off" } else { "switch on" });
        assert_ne!(settings(window.keys("b")), NodeSettings::default(), "{name}");
        assert_eq!(is_marked(&window.shown(), &format!("✓ {name}")), !was_ticked, "{name}");
        assert_eq!(settings(window.keys("b")), NodeSettings::default(), "{name}");
        assert!(window.keys("Enter").app.simulation.play().is_some(), "{name} has a play");
    }
    let mut window = TestWindow::of(3);
    select(&mut window, "Heartbeat interval").keys("b 5 Enter");
    assert_eq!(settings(&window).heartbeat_ticks, 5);
}

#[test]
fn leases_keep_check_quorum_in_force_without_changing_its_setting() {
    let mut window = after(3, "set lease on");
    select(&mut window, "Check-quorum").sees("✓ Check-quorum").sees("because of leases");
    assert_eq!(
        window.keys("b b").status_line(),
        "set checkquorum off: done, but leases keep it in force"
    );
    window.line("set lease off").sees("· Check-quorum");
}

#[test]
fn b_on_a_rule_whose_feature_is_off_switches_that_feature_on() {
    let mut window = TestWindow::of(3);
    select(&mut window, "ask first").sees("needs pre-vote").sees("switch on").keys("b");
    assert!(settings(&window).prevote && window.view().rules().all_hold());
    assert!(!window.keys("b").view().rules().is_on(RuleName::AskBeforeCampaigning));
}

#[test]
fn a_switch_of_backtracking_does_not_reword_an_earlier_rejection() {
    let repair =
        "elect s1; settle; isolate s3; submit set x 1; settle; elect s2; settle; heal; settle";
    for [first, second] in [["one", "term"], ["term", "one"]] {
        let mut window = after(3, &format!("set backtrack {first}; {repair}"));
        let reasons = |window: &TestWindow| -> Vec<String> {
            let simulation = &window.app.simulation;
            let events =
                simulation.feed().newest_first().filter(|it| it.row().word == "backed-off");
            events.map(|it| simulation.explain(it).because).collect()
        };
        let before = reasons(&window);
        assert!(!before.is_empty());
        assert_eq!(reasons(window.line(&format!("set backtrack {second}"))), before);
    }
}
