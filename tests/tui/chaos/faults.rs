//! Chaos: what it does, at what pace, and how it gets along with the user.

use crate::support::look::{ClockState, ShownClock};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use crate::support::window::scenarios::chaos;
use crate::support::window::sessions::{assert_is_reproduced, write_session};
use granary::cluster::event::Cause;
use granary::play::parse_play;
use granary::session::saved::saving::play_text;
use granary::session::saved::saving::whole_text;
use granary::session::{At, OpenPlay, Simulation};
use granary::tui::features::chaos::start as start_chaos;

/// Runs the clock up to a tick, asking for `batch` ticks at a time.
fn run_to(window: &mut TestWindow, tick: u64, batch: u64) {
    let mut guard = LoopGuard::new("the target tick");
    while window.view().now().0 < tick {
        guard.count();
        window.app.pass_ticks(batch.min(tick - window.view().now().0));
        window.finish_work();
    }
}

fn saved(window: &TestWindow) -> String {
    play_text(&window.app.simulation, "Chaos").expect("the run can be saved")
}

#[test]
fn it_causes_every_kind_of_fault_and_request_in_any_cluster() {
    let settings =
        ["seed 2", "set prevote on; set checkquorum on", "set noop off", "set election off"];
    for (nodes, settings) in (1..=9).flat_map(|nodes| settings.map(|it| (nodes, it))) {
        let mut window = TestWindow::playing(&format!("cluster {nodes}; {settings}"));
        start_chaos(&mut window.app).expect("chaos is available");
        run_to(&mut window, 3000, 100);
        let play = saved(&window);
        let of_network = if nodes > 1 { &["partition", "heal"][..] } else { &[] };
        for verb in ["crash", "restart", " set ", " get ", " del "].iter().chain(of_network) {
            assert!(play.contains(verb), "no `{verb}` in\n{play}");
        }
        assert!(window.app.simulation.violations().is_empty());
    }
}

#[test]
fn the_run_depends_on_the_seed_but_not_on_the_speed() {
    let hash = |seed, batch| {
        let mut window = chaos(5, seed);
        run_to(&mut window, 600, batch);
        window.view().trace_hash()
    };
    assert_eq!(hash(1, 1), hash(1, 64));
    assert_ne!(hash(1, 1), hash(2, 1));
}

#[test]
fn a_log_is_repaired_within_a_minute_and_each_action_can_be_read() {
    for seed in 1..=6 {
        let mut app = chaos([3, 5][usize::from(seed % 2 == 0)], seed).app;
        app.preferences.set_motion(false);
        let mut window = LiveWindow::of(app);
        let mut reports = Vec::new();
        // Bounded: by the assertion on the window's clock.
        while !window.shown().contains(" deleted ") {
            let shown = window.run_for(SECOND / 2).shown();
            assert!(window.now() < 60 * SECOND, "seed {seed}:\n{shown}");
            reports.extend(
                shown
                    .split_once("Chaos ")
                    .and_then(|(_, rest)| Some(rest.split_once('.')?.0.to_owned())),
            );
        }
        let half_seconds: Vec<_> =
            reports.chunk_by(|one, next| one == next).map(<[_]>::len).collect();
        assert!(
            half_seconds.len() == 5 && half_seconds[..4].iter().all(|it| *it >= 5),
            "{reports:?}"
        );
    }
}

#[test]
fn its_run_can_be_saved_and_replayed_from_the_past() {
    let mut window = chaos(5, 3);
    run_to(&mut window, 300, 1);
    let hash = window.view().trace_hash();
    let play = parse_play(&saved(&window)).expect("it is a play");
    let mut reopened = Simulation::open(OpenPlay::new("saved", play));
    reopened.open_at(At::End);
    reopened.finish_opening().expect("its expectations hold");
    assert_eq!(reopened.view().trace_hash(), hash);

    window.keys("' 100 Enter space").misses("Chaos ");
    run_to(&mut window, 300, 1);
    assert_eq!(window.view().trace_hash(), hash);
    run_to(window.keys("R space"), 300, 1);
    assert_eq!(window.view().trace_hash(), hash);
}

#[test]
fn it_recovers_from_the_faults_of_the_user() {
    for fault in ["crash all", "split 1|2|3|4|5", "pause leader", "set loss 30", "remove s1"] {
        let mut window = chaos(5, 1);
        run_to(&mut window, 20, 1);
        run_to(window.line(fault), 1000, 10);
        assert!(window.app.simulation.facts().committed().0 > 8, "{}", saved(&window));
    }
}

#[test]
fn why_does_not_blame_the_user_for_its_faults() {
    let mut window = chaos(5, 1).sized(120, 40);
    let mut guard = LoopGuard::new("a crash");
    while window.view().nodes().all(granary::cluster::NodeView::is_up) {
        guard.count();
        window.pass_ticks(1);
    }
    window.sees("because chaos caused it").keys("u").line("crash all").misses("chaos caused it");
    window.keys("/ s5 crashes Enter Enter").sees("you asked for it");
}

#[test]
fn it_is_refused_in_a_task() {
    let mut window = crate::support::window::lessons::first_task("lessons/first-election");
    assert_eq!(start_chaos(&mut window.app), Err("chaos is not available in a task".to_owned()));
}

#[test]
fn the_keys_of_the_key_bar_stay_in_their_places() {
    for width in [60, 80, 120, 200] {
        let mut window = chaos(5, 2).sized(width, 30);
        let mut places = std::collections::BTreeMap::new();
        for turn in 0..200 {
            window.pass_ticks(1);
            window.app.ui.clock.set_running(turn % 3 > 0);
            window.app.ui.status.clear();
            let bar = window.shown().lines().last().expect("a bar").to_owned();
            let hints = [
                "s tick",
                "n next",
                "c write",
                "x crash",
                "p split",
                "H heal",
                "e step  n next",
                "L lessons",
                "b back",
                "? help",
            ];
            for (hint, column) in hints.iter().filter_map(|hint| Some((*hint, bar.find(hint)?))) {
                assert_eq!(*places.entry(hint).or_insert(column), column, "{hint} in `{bar}`");
            }
        }
        let last = match width {
            60 => "c write",
            80 => "p split",
            _ => "L lessons",
        };
        assert!(places.contains_key(last), "{places:?}");
    }
}

#[test]
fn the_prompt_and_the_menu_turn_it_on_and_off() {
    let has_notice = |window: &mut TestWindow| {
        ShownClock::of(&window.shown()).other_words.iter().any(|word| word == "chaos")
    };
    let mut window = TestWindow::of(5);
    window.line("chaos").assert_clock(ClockState::Running);
    assert!(has_notice(&mut window));
    assert!(!has_notice(window.line("Chaos OFF")));
    window.pass_ticks(60);
    assert_eq!(window.view().last_request().0, 0);
    window.keys("space A End Up Up").sees("cause random faults").keys("Enter");
    assert!(has_notice(&mut window));
    window.pass_ticks(60);
    assert!(window.view().last_request().0 > 0 && window.app.ui.selection.follows_leader());
}

#[test]
fn an_action_that_was_undone_is_no_longer_reported() {
    let mut window = chaos(7, 2).sized(120, 30);
    let mut guard = LoopGuard::new("chaos to cut off a server");
    while !window.shown().contains("Chaos cut off") {
        guard.count();
        window.pass_ticks(1);
    }
    window.keys("space u").sees("Undid the split").keys("space").misses("Chaos cut").pass_ticks(1);
    window.misses("Chaos cut");
}

#[test]
fn a_restored_session_tells_its_actions_from_those_of_the_user() {
    let authors = |simulation: &Simulation| -> Vec<_> {
        let by_hand = simulation.feed().newest_first().filter(|it| it.cause == Cause::Hand);
        by_hand
            .map(|it| [simulation.explainer().cause_in_words(it), simulation.explain(it).because])
            .collect()
    };
    let mut window = chaos(3, 4);
    let mut file = String::new();
    for turn in 0..200 {
        window.pass_ticks(1);
        if turn == 120 {
            let causes = authors(&window.app.simulation);
            assert!(causes.iter().all(|[cause, _]| cause == "chaos caused it"), "{causes:?}");
            window.keys("u u u").line("crash all");
        }
        write_session(&mut window, &mut file);
    }
    let expected = authors(&window.app.simulation);
    for author in ["you asked for it", "chaos caused it"] {
        assert!(expected.iter().any(|[_, because]| because.starts_with(author)), "{expected:?}");
    }
    for text in [file, whole_text(&window.app.simulation)] {
        let mut restored = Simulation::from_session(&text).expect("it is a session");
        restored.finish_opening().expect("it is the same run");
        assert_eq!(authors(&restored), expected);
    }
}

#[test]
fn it_acts_and_says_so_while_the_user_steps() {
    let mut running = chaos(3, 1);
    run_to(&mut running, 90, 1);
    for key in ["s", "e"] {
        let mut window = chaos(3, 1);
        let mut answers = Vec::new();
        let mut guard = LoopGuard::new("the target tick");
        while window.view().now().0 < 90 {
            guard.count();
            answers.push(window.keys(key).status_line());
        }
        for report in ["chaos sent", "chaos cut off"] {
            assert!(answers.iter().any(|it| it.starts_with(report)), "{key}: {answers:?}");
        }
        if key == "s" {
            assert_eq!(answers.len(), 90);
            assert_eq!(window.view().trace_hash(), running.view().trace_hash());
        }
    }
}

#[test]
fn the_run_is_the_same_however_time_passes() {
    let lines = ["tick 300", "tick 7; tick 293", "step 900; tick", "until leaders > 7 max 300"];
    for (nodes, seed) in [(3, 1), (5, 2), (6, 9)] {
        for way in lines.into_iter().chain(["e"]) {
            let mut window = chaos(nodes, seed);
            if way == "e" {
                window.hold("e", 400, 10).keys("s");
            } else {
                window.line(way);
            }
            let mut running = chaos(nodes, seed);
            run_to(&mut running, window.view().now().0, 16);
            assert!(running.view().last_request().0 > 0, "{way}");
            assert_eq!(window.view().trace_hash(), running.view().trace_hash(), "{way}");
            assert_is_reproduced(&window, None);
        }
    }
}

#[test]
fn a_typed_command_is_undone_together_with_its_faults() {
    let mut window = chaos(5, 1).sized(120, 40);
    let mut file = String::new();
    window.keys("space").line("tick 40");
    let before = window.view().trace_hash();
    window.keys(": until event crashed").press_and_step("Enter", 1);
    let mut guard = LoopGuard::for_steps("the end of the work");
    while window.app.has_work() {
        guard.count();
        window.app.work(50);
        write_session(&mut window, &mut file);
    }
    window.sees("because chaos caused it");
    assert_is_reproduced(&window, Some(&file));
    let after = window.view().trace_hash();
    assert_eq!(window.keys("u").view().trace_hash(), before);
    assert_eq!(window.keys("U").view().trace_hash(), after);
}

#[test]
fn it_leaves_plays_alone_and_commands_in_which_no_time_passes() {
    let mut window = TestWindow::playing("cluster 3; tick 300; note \"The end.\"");
    start_chaos(&mut window.app).expect("chaos is available");
    window.keys("n").sees("The end.").line("repeat 20: settle");
    assert_eq!((window.view().now().0, window.view().last_request().0), (300, 0));
}
