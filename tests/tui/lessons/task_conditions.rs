//! A task's condition means what its text says: solutions that do more than needed count, and near misses do not.

use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use granary::session::{CHALLENGES, LESSONS, TaskState};

/// Plays, and statements that solve their first task in another way than the model solution.
const SOLUTIONS: &[(&str, &str)] = &[
    ("lessons/what-a-log-is-for", "submit z=3; submit y=2; submit x=1; tick 9"),
    ("lessons/first-election", "crash s3; tick 3; restart s3; until leader s5"),
    ("lessons/more-than-half-of-all", "crash s5; crash s4; crash s1; tick 120"),
    ("lessons/nobody-wins", "elect s2; elect s3; elect s1; deliver s1->s4 vote; tick 2"),
    ("lessons/when-is-a-write-done", "submit y=6 z=7; tick 3"),
    ("lessons/crashes", "tick 20; crash s1; tick 60"),
    ("lessons/a-leader-without-a-majority", "partition s3 s4 | s1 s2 s5; tick 60"),
    (
        "lessons/log-conflict-repair",
        "elect s3; flush; isolate s3; submit s3 a=1 b=2; elect s2; flush; submit s2 c=3 d=4 e=5; heal; settle",
    ),
    (
        "lessons/who-may-win",
        "elect s1; flush; isolate s1; submit s1 a=1 b=2 c=3 d=4 e=5; elect s2; flush; submit s2 y=1; flush; crash s2; heal; elect s3; flush",
    ),
    ("lessons/figure-7", "elect s5; settle; elect s2; settle"),
    ("lessons/figure-8", "submit y=4 z=5; tick 9"),
    (
        "lessons/what-is-on-the-disk",
        "isolate s1; elect s3; flush; crash s2; restart s2; heal; elect s1; flush; flush",
    ),
    ("lessons/late-messages", "submit a=1; dup s1->s2 append; submit b=2; submit c=3; tick 2"),
    ("lessons/a-higher-term", "isolate s4 s5; tick 60; heal; tick 20"),
    ("lessons/reading", "isolate s1; elect s2; flush; submit s2 y=7; submit s2 x=2; settle"),
    ("lessons/time", "set delay 45; tick 400"),
    ("lessons/asking-first", "isolate all; tick 30"),
    (
        "lessons/reading-without-the-log",
        "isolate s1 s2; tick 2; isolate s3; heal; isolate s3; tick 90",
    ),
    ("lessons/asked-twice", "submit y=3 c1:1; settle; submit y=3 c1:2; submit y=3 c1:2; settle"),
    ("lessons/replacing-a-server", "remove s4; settle; promote s5; settle"),
    ("lessons/snapshots", "isolate s2; submit a=1 b=2; settle; snapshot s1 s3; heal; tick 30"),
    ("lessons/be-a-server", "submit x=9; settle; elect s2; settle"),
    ("lessons/leases", "tick 2; isolate s1; tick 30; submit y=7; tick 4; read s1 y"),
    ("lessons/joint-consensus", "restart s5; tick 9; members s6 s4 s2; tick 20"),
    ("challenges/two-leaders", "partition s1 s2 | s3 s4 s5; tick 60"),
    ("challenges/split-vote", "elect s1; elect s2; elect s3; deliver s2->s5 vote; tick 2"),
    ("challenges/only-one-knows", "submit x=1 y=2; tick 2"),
    (
        "challenges/shorter-log-wins",
        "elect s1; flush; isolate s1; submit s1 a=1 b=2 c=3 d=4 e=5; elect s2; flush; submit s2 y=1 z=2; flush; heal; elect s3; flush",
    ),
    ("challenges/majority-lost", "isolate s5; elect s2; settle"),
    ("challenges/save-the-entry", "submit y=6 z=7; tick 3"),
    ("challenges/unknown-but-done", "tick; crash s1; tick 60"),
    (
        "challenges/old-value",
        "isolate s1; submit s1 x=3; elect s2; flush; submit s2 x=2 y=1; settle",
    ),
    ("challenges/troublemaker", "isolate s1 s2; tick 60; heal; tick 20"),
    ("challenges/deaf-leader", "cut s3->s1; cut s2->s1; tick 200"),
];

/// Plays, and statements that come close to solving their first task.
const NEAR_MISSES: &[(&str, &str)] = &[
    ("lessons/what-a-log-is-for", "submit y=2; tick 9"),
    ("lessons/first-election", "crash s3; crash s1; crash s2; tick 60"),
    ("lessons/more-than-half-of-all", "crash s1; crash s2; tick 200"),
    ("lessons/more-than-half-of-all", "crash s3; crash s4; crash s5; tick 200"),
    ("lessons/nobody-wins", "elect s1; elect s2; elect s3; tick 2"),
    ("lessons/when-is-a-write-done", "submit y=6; tick 2"),
    ("lessons/crashes", "tick; crash s1; tick 60"),
    ("lessons/a-leader-without-a-majority", "isolate s1; tick 60"),
    ("lessons/log-conflict-repair", "elect s3; flush; isolate s3; submit s3 a=1; heal; settle"),
    (
        "lessons/who-may-win",
        "elect s1; flush; isolate s1; submit s1 a=1 b=2 c=3; heal; elect s3; flush",
    ),
    ("lessons/figure-7", "elect s4; settle"),
    ("lessons/figure-8", "heartbeat s1; flush; submit y=4"),
    ("lessons/what-is-on-the-disk", "elect s1; flush; crash s3; restart s3; elect s2; flush"),
    ("lessons/late-messages", "submit a=1; submit b=2; dup s1->s3 append; tick 9"),
    ("lessons/late-messages", "submit a=1; dup s1->s2 append; tick 9"),
    ("lessons/a-higher-term", "isolate s3; until leaders = 2; tick 3; heal; tick 9"),
    ("lessons/reading", "elect s2; flush; submit s2 x=2; settle"),
    ("lessons/time", "set delay 5; tick 400"),
    ("lessons/asking-first", "isolate s1; tick 60"),
    ("lessons/reading-without-the-log", "tick 3; isolate s3; tick 60"),
    ("lessons/asked-twice", "submit y=3 c1:1; settle"),
    ("lessons/asked-twice", "submit y=3 c2:2; settle"),
    ("lessons/asked-twice", "submit y=3 c1:3; settle; submit y=4; submit y=3 c1:2; settle"),
    ("lessons/asked-twice", "submit y=3; settle"),
    ("lessons/replacing-a-server", "promote s5; remove s4; settle"),
    ("lessons/snapshots", "submit a=1; settle; snapshot s2; tick 9"),
    ("lessons/be-a-server", "isolate s2; elect s2; settle"),
    ("lessons/leases", "isolate s1; tick 30; read s1 x"),
    ("lessons/leases", "isolate s1; tick 90; submit x=2; tick 4; read s1 x"),
    ("lessons/joint-consensus", "members s2 s4 s6; tick 60"),
    ("lessons/joint-consensus", "restart s1; members s2 s4 s6; tick 200"),
    ("lessons/joint-consensus", "restart s3; members s2 s3 s4 s6; tick 60"),
    ("challenges/two-leaders", "isolate s1; tick 60"),
    ("challenges/split-vote", "elect s1; elect s2; deliver s2->s5 vote; tick 2"),
    ("challenges/only-one-knows", "submit x=1; tick"),
    ("challenges/shorter-log-wins", "elect s3; flush"),
    ("challenges/majority-lost", "elect s5; settle"),
    ("challenges/majority-lost", "elect s1; settle"),
    ("challenges/save-the-entry", "heartbeat s1; tick 9"),
    ("challenges/unknown-but-done", "tick 2; crash s1; tick 60"),
    ("challenges/old-value", "isolate s1; elect s3; flush; submit s3 x=2; settle"),
    ("challenges/troublemaker", "isolate s5; until leaders = 2; tick 3; heal; tick 9"),
    ("challenges/deaf-leader", "cut s1 s2; cut s1 s3; tick 200"),
    ("challenges/two-of-a-term", "elect s1; flush; isolate s1; elect s2; flush"),
    ("challenges/ignorant-leader", "elect s2; settle; elect s3; flush"),
    ("challenges/broken-promise", "isolate s1; submit s1 x=1; elect s2; flush; heal; settle"),
    ("challenges/every-winner-has-it", "elect s3; settle; elect s4; settle"),
];

/// Runs the statements one by one in the play's first task. The window stops a statement when the goal is reached.
fn attempt(play: &str, statements: &str) -> (bool, String) {
    let mut window = first_task(play);
    for statement in statements.split("; ") {
        if is_done(&window) {
            break;
        }
        window.line(statement);
        assert!(!window.app.ui.prompt.is_open(), "{play}: {statement}\n{}", window.shown());
    }
    (is_done(&window), format!("{play}: {statements}\n{}", window.shown()))
}

fn is_done(window: &TestWindow) -> bool {
    matches!(
        window.app.simulation.attempt().and_then(|it| it.state()),
        Some(TaskState::Done { .. })
    )
}

#[test]
fn other_solutions_count() {
    let attempts = SOLUTIONS.iter().map(|(play, statements)| attempt(play, statements));
    let wrong: Vec<_> = attempts.filter(|(is_done, _)| !is_done).map(|(_, shown)| shown).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn near_misses_do_not_count() {
    let attempts = NEAR_MISSES.iter().map(|(play, statements)| attempt(play, statements));
    let wrong: Vec<_> = attempts.filter(|(is_done, _)| *is_done).map(|(_, shown)| shown).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_task_has_a_near_miss_and_none_is_solved_by_waiting() {
    for play in LESSONS.iter().chain(CHALLENGES) {
        assert!(NEAR_MISSES.iter().any(|(name, _)| *name == play.name), "{}", play.name);
        let (is_done, shown) = attempt(play.name, "tick 100");
        assert!(!is_done, "{shown}");
    }
}

#[test]
fn a_proposed_message_goes_to_a_server_that_is_up_and_esc_keeps_the_task() {
    let mut window = first_task("lessons/late-messages");
    window.keys("c a=1 Enter 2 D");
    assert!(window.status_line().starts_with("append from s1 to s2"), "{}", window.status_line());
    window.keys("Esc").sees("Your turn").keys("Esc").misses("Your turn");
}

#[test]
fn a_guess_is_told_when_its_answer_comes() {
    let mut window = TestWindow::shipped("lessons/what-a-log-is-for");
    for _ in 0..5 {
        if !window.shown().contains("later timestamp") {
            window.keys("PgDn");
        }
    }
    window.keys("b").sees("The answer comes 2 pages later.");
    window.keys("PgDn PgDn").sees("The same on all five: s1 decides");
}

#[test]
fn a_solution_without_writes_is_not_continued_with_nothing() {
    let play = "cluster 3\nelect s1\nsettle\ngoal no leader \"Crash it.\"\nsolve: crash leader\nnote \"Gone.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn").line("crash leader").sees("Done").keys("PgDn").sees("Gone.");
    window.misses("continues with");
}
