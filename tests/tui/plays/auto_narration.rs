//! Automatic narration of a saved run: `PgDn` steps from one important event to the next.

use crate::support::look::{ClockState, without_marks};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::saved::saving::is_saved_run;
use granary::session::saved::saving::saved_text;
use granary::session::{At, Simulation};
use granary::tui::features::saving;

/// Runs `lines`, saves the run and reopens it. Also returns the original's final trace hash.
fn saved(lines: &str) -> (TestWindow, u64) {
    let mut window = after(5, "");
    for line in lines.lines() {
        window.line(line).keys("Esc Esc");
    }
    let text = saved_text(&window.app.simulation, "run").expect("it can be saved");
    assert!(is_saved_run(text.as_bytes()), "{text}");
    let play = parse_play(&text).expect("it is a play");
    let mut simulation = Simulation::open(OpenPlay::named("run.play", play));
    simulation.open_at(At::StartWithStory);
    simulation.finish_opening().expect("it holds");
    (TestWindow::at(simulation), window.view().trace_hash().0)
}

#[test]
fn a_saved_run_narrates_what_happened_and_why() {
    let (mut window, end) = saved(
        "elect s1; settle; submit set x 5; settle; crash s1; elect s3; settle; restart s1; partition s1 s2 | s3 s4 s5",
    );
    window.sees("A saved run. Press n to step through what").assert_clock(ClockState::Paused);
    let wanted = [
        "s1 starts an election for term 1",
        "s2, s3, s4 and s5 vote for s1",
        "becomes leader of term 1",
        "All five servers have committed s1's no-op",
        "s1 is asked to set x=5",
        "s2, s3, s4 and s5 append #2",
        "s1 commits #2",
        "s2, s3, s4 and s5 commit #2",
        "s1 crashes",
        "s3 starts an election for term 2",
        "s2, s4 and s5 vote for s3",
        "becomes leader of term 2",
        "s2, s3, s4 and s5 have committed s3's no-op",
        "s1 restarts from its disk",
        "The network is split",
    ];
    let mut told = vec![window.view().trace_hash()];
    for (number, words) in (1..).zip(wanted) {
        window.keys("PgDn").sees(&format!("{number} of {}", wanted.len()));
        let column = without_marks(&window.reading_column());
        assert!(column.contains(words), "{words}: {column}");
        told.push(window.view().trace_hash());
    }
    window.sees("This is where the run ended.");
    assert_eq!(window.view().trace_hash().0, end);
    for before in told.iter().rev().skip(1) {
        assert_eq!(window.keys("PgUp").view().trace_hash(), *before);
    }
    window.sees("A saved run.").keys("PgUp").sees("this is the start of the saved run");
}

#[test]
fn a_saved_run_can_be_played_and_left_and_stops_at_its_end() {
    let (mut window, end) =
        saved("until leader; tick 3; submit set x 5; tick 5; crash leader; tick 40");
    window.keys("space");
    for _ in 0..200 {
        window.pass_ticks(1);
        if !window.app.ui.clock.is_running() {
            break;
        }
    }
    window.sees("This is where the run ended.");
    assert_eq!(window.view().trace_hash().0, end);
    assert_eq!(window.keys("PgDn").view().trace_hash().0, end);
    window.press_until("PgUp", |it| it.app.simulation.history().is_at_start());
    window.sees("A saved run.").keys("PgDn PgDn PgDn").sees("becomes leader");
    let here = window.view().trace_hash();
    window.keys("x").sees("This is no longer the saved run. Press n").keys("s s PgDn");
    assert_eq!(
        (window.view().trace_hash(), window.status_line()),
        (here, "back in the saved run".to_owned())
    );
    window.keys("PgDn").misses("no longer");
}

#[test]
fn the_narration_includes_notes_and_alarms() {
    let (mut window, _) =
        saved("break one-vote-per-term; elect s1 s2; flush\nnote \"Watch s3.\"\ntick");
    let mut seen = (false, false);
    for _ in 0..20 {
        window.keys("PgDn");
        seen.0 |= window.reading_column().contains("Watch s3.");
        seen.1 |= window.app.ui.alarm.is_open();
        if window.reading_column().contains("where the run ended") {
            break;
        }
    }
    assert_eq!(seen, (true, true));
}

#[test]
fn page_up_goes_back_past_several_events_of_one_step() {
    let (mut window, _) = saved("elect s1; settle; fail s1; submit set x 5; elect s2; settle");
    let mut told = vec![window.view().trace_hash()];
    let mut guard = LoopGuard::new("the end of the play");
    while !window.reading_column().contains("where the run ended") {
        guard.count();
        told.push(window.keys("PgDn").view().trace_hash());
    }
    for before in told.iter().rev().skip(1) {
        assert_eq!(window.keys("PgUp").view().trace_hash(), *before);
    }
    window.keys("PgUp").sees("this is the start of the saved run");
}

#[test]
fn every_event_of_one_step_is_narrated() {
    let (mut window, _) = saved("elect s1; settle; fail s1; submit set x 5; elect s2; settle");
    let mut guard = LoopGuard::new("the text");
    while !window.reading_column().contains("s1 stops") {
        guard.count();
        assert!(!window.reading_column().contains("where the run ended"), "it is not told");
        window.keys("PgDn");
    }
    window.sees("s1 is asked to set x=5");
    let here = window.reading_column();
    assert_eq!(window.keys("PgDn PgUp").reading_column(), here);
}

#[test]
fn a_users_own_note_is_shown_in_a_saved_run() {
    let (mut window, _) = saved("elect s1; settle; crash s1");
    window.keys("PgDn").line("note \"Look at s2.\"").sees("Look at s2.");
    window.keys("PgDn").misses("Look at s2.").sees("vote for s1");
}

#[test]
fn a_saved_run_shows_in_past_only_on_the_users_own_branch() {
    let (mut window, _) = saved("elect s1; settle; crash s1; tick 9");
    window.keys("PgDn PgDn").assert_clock(ClockState::Paused);
    window.keys("3 x s s b").assert_clock(ClockState::InPast);
}

#[test]
fn a_long_saved_run_says_at_which_tick_its_narration_starts() {
    let text = "# Saved by granary-tui: what was done, from a cluster of its own.\n\
        elect s1; settle\nrepeat 6000: crash s5; restart s5; tick\n";
    let play = parse_play(text).expect("it is a play");
    let mut simulation = Simulation::open(OpenPlay::named("run.play", play));
    simulation.open_at(At::StartWithStory);
    simulation.finish_opening().expect("it holds");
    let mut window = TestWindow::at(simulation);
    let column = window.reading_column();
    let told_from = column.split("tick ").nth(1).and_then(|words| words.split('.').next());
    let tick: u64 = told_from.and_then(|tick| tick.parse().ok()).expect(&column);
    assert!(tick > 0, "{column}");
    assert_eq!(window.keys("PgDn").view().now().0, tick);
}

#[test]
fn actions_of_a_saved_run_are_not_attributed_to_the_viewer() {
    let (mut window, _) = saved("elect s1; settle; break one-vote-per-term; crash s2; settle");
    for _ in 0..4 {
        window
            .keys("PgDn w")
            .misses("you or the play")
            .keys("Esc Enter")
            .misses("you or the play")
            .keys("Esc");
    }
    window.keys("' end Enter / THE RULE Enter Enter").sees("the saved run asked for it");
    window.keys("Esc w").misses("you or the play").keys("Esc");
    // Actions after its end, or on a different branch, are the viewer's.
    for keys in ["3 P", "PgUp PgUp PgUp 4 P"] {
        window.keys(keys).misses("asked for it").keys("/ is paused Enter Enter");
        window.sees("because you or the play asked for it").keys("Esc");
    }
}

#[test]
fn a_saved_play_keeps_its_chapters_and_stores() {
    let play = "cluster 3\nchapter 0 \"Votes\"\nelect s2\nsettle\nnote \"Same.\"\nmark calm\ncrash s1\n\
                chapter 7 \"Writes\"\nback calm\nsubmit Oak=7\nsettle\nnote kv \"Same.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("n n N N n n");
    let saved = granary::session::saved::saving::play_text(&window.app.simulation, "Mine");
    let saved = saved.expect("it is short");
    let is_text = |line: &&str| line.starts_with("chapter") || line.starts_with("note");
    assert_eq!(
        saved.lines().filter(is_text).collect::<Vec<_>>(),
        play.lines().filter(is_text).collect::<Vec<_>>()
    );
    let (_, rest) = saved.split_once('\n').expect("it has lines");
    assert!(rest.starts_with("# Delete the line above to turn automatic captions off."), "{saved}");
    assert!(is_saved_run(saved.as_bytes()) && !is_saved_run(rest.as_bytes()));
}

#[test]
fn a_student_who_saves_before_the_task_is_told_that_this_is_no_hand_in() {
    let mut window =
        TestWindow::playing("cluster 3\ntick\ngoal leader s3 \"Make s3 lead.\"\nallow elect\n");
    saving::saved(&mut window.keys("t W mine.play Enter").app, "mine.play", Ok(()));
    window
        .sees("saved mine.play, but it is not a hand-in: press n to reach the task")
        .keys("n n")
        .sees("Make s3 lead.");
}
