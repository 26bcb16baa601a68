//! A student who strays from the expected keys still hands in what they have solved.

use crate::support::window::TestWindow;
use granary::play::parse_play;
use granary::session::course::grading::{Exercise, Judgement};
use granary::tui::features::saving;
use granary::tui::features::saving::copying;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};

const HAND_OUT: &str = "cluster 6\nset pipeline off\nelect s2\nsettle\nnote \"s2 leads six.\"\n\
                        goal leader s5 and s5 kv.tea=cold \"Make s5 lead.\"\nallow elect submit settle\n";

fn solve(window: &mut TestWindow) {
    window.keys("5 t s s s s c");
    type_line(window, "tea=cold");
    window.keys("s s s s").sees("Done, in 2 actions.");
}

fn type_line(window: &mut TestWindow, text: &str) -> LoopRequest {
    for letter in text.chars() {
        window.press(Key::char(letter));
    }
    window.press(Key::plain(KeyCode::Enter))
}

fn hand_in(window: &mut TestWindow, student: &str) -> String {
    let request = type_line(window.keys("W"), student);
    let LoopRequest::Save { name, text, .. } = request else { panic!("{request:?}") };
    saving::saved(&mut window.app, &name, Ok(()));
    text
}

fn verdict(hand_in: &str) -> Judgement {
    verdict_in(HAND_OUT, hand_in)
}

fn verdict_in(exercise: &str, hand_in: &str) -> Judgement {
    let exercise = Exercise::of(parse_play(exercise).expect("it is a play"));
    exercise.expect("it has a goal").grade(&parse_play(hand_in).expect("it is a play")).outcome
}

#[test]
fn typing_replaces_the_last_name_and_enter_keeps_it() {
    let mut window = TestWindow::playing(HAND_OUT);
    hand_in(window.keys("n n"), "Half Way");
    for typed in ["Zoë O'Neil", ""] {
        let text = hand_in(&mut window, typed);
        assert!(text.contains("title \"Zoë O'Neil\""), "{text}");
    }
}

#[test]
fn a_solved_attempt_is_handed_in_rather_than_an_unsolved_one() {
    for keys in ["N n", "R 3 t s"] {
        let mut window = TestWindow::playing(HAND_OUT);
        solve(window.keys("n n"));
        assert_eq!(verdict(&hand_in(window.keys(keys), "Ada")), Judgement::Reached(2));
        window.sees("saved ada.play: your earlier attempt, which reached the goal").sees("Not yet");
    }
}

#[test]
fn acting_at_the_note_before_the_task_starts_it_with_its_limits() {
    for keys in ["n", "n s", "n x", "n n N", "n :tick Enter", "n :chaos Enter Esc"] {
        let mut window = TestWindow::playing(HAND_OUT);
        solve(window.keys(keys));
        assert_eq!(verdict(&hand_in(&mut window, "Ada")), Judgement::Reached(2), "{keys}");
    }
    TestWindow::playing(HAND_OUT).keys("n").line("find leader s5").sees("find the path yourself");
}

#[test]
fn a_reopened_hand_in_says_where_the_task_is() {
    let text = hand_in(TestWindow::playing(HAND_OUT).keys("n n 5 t"), "Ada");
    TestWindow::playing(&text).sees("a hand-in has no task").sees("--last");
}

#[test]
fn a_hand_in_is_never_named_like_a_device_of_windows() {
    let mut window = TestWindow::playing(&format!("title \"Week 3\"\n{HAND_OUT}"));
    let mut file_of = |student| match type_line(window.keys("n n W"), student) {
        LoopRequest::Save { name, .. } => name,
        request => panic!("{request:?}"),
    };
    for student in ["Con", "PRN", "aux.", " Nul", "Com1", "COM9", "lpt0", "Lpt²"] {
        let stem = student.trim_matches([' ', '.']).to_lowercase();
        assert_eq!(file_of(student), format!("{stem}-week-3.play"));
    }
    assert_eq!(
        ["Conny", "Con Li", "Com10"].map(file_of),
        ["conny.play", "con-li.play", "com10.play"]
    );
}

#[test]
fn saving_warns_if_grade_would_not_accept_a_goal_that_was_reached() {
    let mut window = TestWindow::playing("cluster 5\ngoal s2 role=down \"Crash s2.\"\n");
    window.keys("n").line("tick 150000").line("crash s2").sees("Done, in 1 action");
    hand_in(&mut window, "Ada");
    window.sees("will not pass").sees("it takes too long").misses("goal reached");
    hand_in(window.keys("R").line("crash s2"), "Ada");
    window.sees("saved ada.play: goal reached, 1 action");
}

#[test]
fn what_is_done_after_the_goal_does_not_spoil_the_hand_in() {
    let lesson = "cluster 3\ngoal leader \"Elect one.\"\nallow elect settle\nsolve: elect s1\n\
                  solve: settle\nnote \"One leads.\"\nexpect leader\n";
    let mut window = TestWindow::playing(lesson);
    window.keys("n").line("elect s2; settle").keys("n").sees("One leads.").line("crash s3");
    assert_eq!(verdict_in(lesson, &hand_in(&mut window, "Ada")), Judgement::Reached(2));
    window.sees("saved ada.play: goal reached, 2 actions");
}

#[test]
fn a_task_refuses_to_reset_its_counters_as_grade_does() {
    TestWindow::playing(HAND_OUT).keys("n n").line("reset counters").sees("not allowed here");
}

#[test]
fn a_moment_named_impossible_is_not_a_claim() {
    let mut window = TestWindow::playing(HAND_OUT);
    let text = hand_in(window.keys("n n").line("mark impossible"), "Ada");
    assert_eq!(verdict(&text), Judgement::NotReached("nothing was done".to_owned()));
}

#[test]
fn a_task_that_allows_breaking_a_rule_is_solved_by_doing_so() {
    let hand_out = "cluster 3\ngoal violation vote-once \"Vote twice.\"\nallow break elect flush\n";
    let steps = ["break one-vote-per-term", "elect s1 s2", "flush"];
    let mut window = TestWindow::playing(hand_out);
    let text = hand_in(window.keys("n").line(&steps.join("; ")), "Ada");
    let exercise = format!("{hand_out}solve: {}\n", steps.join("\nsolve: "));
    assert_eq!(verdict_in(&exercise, &text), Judgement::Reached(3));
}

#[test]
fn a_command_copied_in_a_task_says_that_it_lacks_the_task() {
    let mut window = TestWindow::playing(HAND_OUT);
    let LoopRequest::Copy(command) = window.keys("n n 5 t").press(Key::char('y')) else {
        panic!("nothing is copied");
    };
    copying::copied(&mut window.app, &command, Ok(()));
    window.sees("without the task");
}

/// An exercise whose goal cannot be reached, as students get it.
const IMPOSSIBLE: &str = "title \"Part 1\"\ncluster 3\nnote \"No leader.\"\n\
                          goal violation election-safety \"Elect two.\"\nallow elect flush\n";
const PROOF: &str = "solve: break one-vote-per-term\nsolve: elect s1 s2\nsolve: flush\n";

#[test]
fn a_claim_counts_only_for_its_own_task_however_that_is_worded() {
    let claim = hand_in(TestWindow::playing(IMPOSSIBLE).keys("n n 0"), "Ada");
    let edited = |from, to| verdict_in(&(IMPOSSIBLE.replace(from, to) + PROOF), &claim);
    for (from, to) in [
        ("Part 1", "Homework 1"),
        ("title \"Part 1\"\n", "# No title.\n"),
        ("\n", "\r\n"),
        ("note \"No leader.\"", "mark begin\nexpect no leader"),
        ("Elect two.", "Make two lead."),
        ("elect flush", "flush elect\nhint \"Count the votes.\""),
    ] {
        assert_eq!(edited(from, to), Judgement::Reached(0), "{to}");
    }
    for (from, to) in [
        ("election-safety", "vote-once"),
        ("cluster 3", "cluster 5"),
        ("note", "tick\nnote"),
        ("elect flush", "elect flush crash"),
    ] {
        let expected = "it was handed in for another version of \"Part 1\"".to_owned();
        assert_eq!(edited(from, to), Judgement::NotReached(expected), "{to}");
    }
}

#[test]
fn steps_for_another_exercise_do_not_look_like_cheating() {
    let mut window = TestWindow::playing(&format!("title \"Part 1\"\n{HAND_OUT}"));
    solve(window.keys("n n"));
    let text = hand_in(&mut window, "Ada");
    let second = format!("title \"Part 2\"\n{}", HAND_OUT.replace("allow elect", "allow isolate"));
    let expected = Judgement::NotReached("it was handed in for \"Part 1\"".to_owned());
    assert_eq!(verdict_in(&second, &text), expected);
    let edited = second.replace("Part 2", "Part 1");
    let reason = "elect s5; it was handed in for another version of \"Part 1\"".to_owned();
    assert_eq!(verdict_in(&edited, &text), Judgement::NotAllowed(reason));
    let cheated = text.replace("elect s5", "crash s2");
    let retitled = format!("title \"Part 2\"\n{HAND_OUT}");
    assert_eq!(verdict_in(&retitled, &cheated), Judgement::NotAllowed("crash s2".to_owned()));
}
