//! An exercise with several goals, from `plays --hand-out` through the window to `grade`.

use crate::support::cli::{Folder, RunOutput, run_with};
use crate::support::shell::shell;
use crate::support::window::TestWindow;
use crate::support::window::sessions::write_session;
use granary::session::{Simulation, reloading};
use granary::tui::features::saving;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};

const FIRST: &str = "title \"Two\"\ncluster 3\nset pipeline off\nmark begin\nelect s1\nsettle\n\
                     goal s1 role=follower \"Depose s1.\"\nallow elect settle submit\n\
                     solve: elect s3\nsolve: settle\n";
const SECOND: &str = "goal s2 kv.tea=mint \"Write it.\"\nallow submit settle elect\n\
                      solve: submit tea=mint\nsolve: settle\nnote \"The end.\"\n";

fn exercise(between: &str) -> String {
    format!("{FIRST}{between}{SECOND}")
}

fn hand_out(exercise: &str) -> RunOutput {
    run_with(&["plays", "--hand-out", "-"], exercise.as_bytes())
}

fn at_first_task(play: &str) -> TestWindow {
    let mut window = TestWindow::playing(play);
    window.keys("n").sees("Depose s1.");
    window
}

/// Presses `W`, and returns the line that `grade` prints for the file. The file must also run as a play.
fn grade(window: &mut TestWindow, exercise: &str) -> String {
    let request = window.keys("W Ada").press(Key::plain(KeyCode::Enter));
    let LoopRequest::Save { name, text, .. } = request else { panic!("{}", window.shown()) };
    saving::saved(&mut window.app, &name, Ok(()));
    let folder = Folder::with(&[("e.play", exercise.as_bytes()), (&name, text.as_bytes())]);
    let ran = shell(&folder, &format!("granary-tui {name} --at end --print"));
    assert_eq!(ran.code, 0, "{}{text}", ran.err);
    let ran = shell(&folder, &format!("granary-tui grade e.play {name}"));
    let line = ran.out.lines().next().unwrap_or(&ran.err);
    line.split_whitespace().collect::<Vec<_>>().join(" ").replace(" Ada ada.play", ":")
}

#[test]
fn each_goal_of_a_hand_out_goes_on_from_the_students_own_solution() {
    for between in ["", "expect leader s3\ncrash s1\ntick 3\n", "back begin\nelect s2\nsettle\n"] {
        let exercise = exercise(between);
        let printed = hand_out(&exercise);
        assert_eq!((printed.code, printed.err.as_str()), (0, ""));
        assert!(!printed.out.contains("solve:") && !printed.out.contains("s3"), "{}", printed.out);
        let folder = Folder::with(&[("h.play", printed.out.as_bytes())]);
        for arguments in ["run h.play", "h.play --guide", "h.play --svg -", "h.play --slides -"] {
            assert_eq!(shell(&folder, &format!("granary-tui {arguments}")).code, 0, "{arguments}");
        }
        let mut window = at_first_task(&printed.out);
        window.keys("n . n").sees("Depose s1.");
        assert_eq!(grade(&mut window, &exercise), "not reached: goal 1: nothing was done");
        window.line("elect s2; settle").sees("Done, in 2 actions.");
        assert_eq!(grade(&mut window, &exercise), "not reached: goal 2: nothing was done");
        window.sees("only 1 of 2 goals reached").keys("n").sees("Write it.");
        assert_eq!(window.leader().0, 2);
        window.line("submit tea=mint; settle").sees("Done, in 2 actions.");
        assert_eq!(grade(&mut window, &exercise), "reached: 4 actions", "{between}");
        window.sees("2 of 2 goals reached, 4 actions");
    }
}

#[test]
fn both_solutions_survive_straying_and_quitting() {
    let exercise = exercise("crash s1\n");
    for keys in ["", "R", "N", "N N", "u u u u u", "N 3 t s s s s n"] {
        let mut window = at_first_task(&hand_out(&exercise).out);
        let mut session = String::new();
        for line in ["elect s2", "settle", "", "submit tea=mint", "settle"] {
            if line.is_empty() {
                window.keys("n")
            } else {
                window.line(line)
            };
            write_session(&mut window, &mut session);
        }
        for key in keys.split_whitespace() {
            write_session(window.keys(key), &mut session);
        }
        assert_eq!(grade(&mut window, &exercise), "reached: 4 actions", "{keys}");
        let mut resumed = Simulation::from_session(&session).expect("it is a session");
        assert_eq!(resumed.finish_opening(), Ok(()), "{session}");
        assert_eq!(grade(&mut TestWindow::at(resumed), &exercise), "reached: 4 actions", "{keys}");
    }
}

#[test]
fn a_goal_that_was_reached_on_the_way_counts() {
    let exercise = exercise("");
    let mut window = at_first_task(&hand_out(&exercise).out);
    window.line("submit tea=mint; settle; elect s2; settle").keys("n").sees("Write it.");
    window.sees("Done, in");
    assert_eq!(grade(&mut window, &exercise), "reached: 4 actions");
}

#[test]
fn in_the_teachers_own_file_each_goal_goes_on_from_the_model_solution() {
    let exercise = exercise("");
    let mut window = at_first_task(&exercise);
    window.line("elect s2; settle");
    assert_eq!(grade(&mut window, &exercise), "not reached: goal 2: nothing was done");
    window.sees("only 1 of 2 goals").keys("n").sees("Write it.");
    assert_eq!(window.leader().0, 3);
    window.line("submit tea=mint; settle");
    assert_eq!(grade(&mut window, &exercise), "reached: 4 actions");
    window.keys("n").sees("The end.");
    assert_eq!(grade(&mut window, &exercise), "reached: 4 actions");

    let mut skipping = at_first_task(&exercise);
    skipping.keys("n n").sees("Write it.").line("submit tea=mint; settle");
    assert_eq!(grade(&mut skipping, &exercise), "not reached: goal 1: nothing was done");
}

#[test]
fn the_limits_of_a_later_goal_are_graded() {
    let mut window = at_first_task(&hand_out(&exercise("")).out);
    window.line("elect s2; settle").keys("n").line("crash s1").sees("only this is allowed");
    window.keys("Esc").line("submit tea=mint; settle");
    let stricter = exercise("").replace("allow submit settle elect", "allow settle");
    let line = grade(&mut window, &stricter);
    assert!(line.starts_with("not allowed: submit") && line.contains("another version"), "{line}");
}

#[test]
fn the_last_goal_of_a_hand_out_may_be_impossible() {
    let exercise = format!(
        "{FIRST}goal violation vote-once and violation election-safety \"Vote twice.\"\nallow elect flush\n\
         solve: break one-vote-per-term\nsolve: elect s1 s2\nsolve: flush\n"
    );
    let mut window = at_first_task(&hand_out(&exercise).out);
    window.line("elect s2; settle").keys("n 0");
    assert_eq!(grade(&mut window, &exercise), "reached: 2 actions");
    let refused =
        hand_out(&format!("{exercise}goal s1 role=down \"Crash it.\"\nsolve: crash s1\n"));
    assert!(
        refused.code == 2 && refused.err.contains("impossible goal in line 11"),
        "{}",
        refused.err
    );
}

#[test]
fn what_a_hand_out_cannot_keep_is_named() {
    let named = exercise("until w = ok\n")
        .replace("solve: elect s3", "solve: submit a=1 as w\nsolve: settle\nsolve: elect s3");
    for (exercise, code, words) in [
        (exercise("note \"s3 leads.\"\n"), 0, "the note in line 11 is left out"),
        (exercise("heartbeat s3\ndeliver s3->s1\n"), 2, "in line 12 may work only after your own"),
        (named, 2, "cannot do without your solution"),
        (exercise("").replace("submit settle elect", "settle"), 2, "does not allow `submit"),
        (FIRST.replace("submit\nsolve", "submit; solve"), 2, "on separate lines"),
    ] {
        let printed = hand_out(&exercise);
        assert!(printed.code == code && printed.err.contains(words), "{words}: {}", printed.err);
        assert_eq!(printed.out.is_empty(), code != 0);
    }
}

#[test]
fn only_another_goal_may_follow_a_goal_without_a_solution() {
    let printed = hand_out(&exercise("")).out;
    let (first, _) = printed.split_once("goal s2").expect("it has the second goal");
    for rest in ["tick 3\n", "expect leaders = 7\ngoal s1 role=down \"Crash it.\"\n"] {
        let ran = run_with(&["run", "-"], format!("{first}{rest}").as_bytes());
        assert!(ran.code == 2 && ran.err.contains("needs a `solve:`"), "{}", ran.err);
    }
}

#[test]
fn reloading_a_hand_out_returns_to_its_first_goal() {
    let text = hand_out(&exercise("")).out;
    let watched = || {
        let mut simulation = TestWindow::playing(&text).app.simulation;
        reloading::watch(&mut simulation, "h.play".to_owned(), text.as_bytes());
        simulation
    };
    let mut window = TestWindow::at(watched());
    window.keys("n").line("elect s2; settle").keys("n").sees("Write it.");
    window.app.opened("h.play", Ok(watched()));
    window.finish_work();
    window.sees("Depose s1.");
}
