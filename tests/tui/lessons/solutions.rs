//! A task's solution: when it is shown, that its keys solve the task, and which attempts count as the same.

use crate::support::look::{MARK, is_marked};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, at_task, first_task, reading_text};
use granary::play::statement::Instruction;
use granary::session::{CHALLENGES, LESSONS, Page, TaskState};
use granary::tui::toolkit::input::Key;

/// More ticks than any solution waits, and more presses than any lesson has texts.
const PATIENCE: usize = 300;

/// Asks for the solution of the current task, and returns it with a step on each line.
fn ask_for_solution(window: &mut TestWindow) -> String {
    window.keys("PgDn PgDn");
    // A solution that violates an invariant raises alarms on its way.
    window.press_until("PgDn", |it| !it.app.ui.alarm.is_open());
    window.sees("One way to do it: press");
    let text =
        window.app.ui.lesson.model_solution().expect("it is shown above the next text").to_owned();
    text.strip_prefix("One way to do it: press\n").expect("the steps follow a heading").to_owned()
}

/// Does what a solution says, as a student would.
fn follow(window: &mut TestWindow, solution: &str) {
    let steps = solution.strip_suffix("\nand Enter at each alarm");
    let close_alarms = |window: &mut TestWindow| {
        window.press_until("Enter", |it| steps.is_none() || !it.app.ui.alarm.is_open());
    };
    for step in steps.unwrap_or(solution).lines() {
        let keys = &step.split(" (").next().unwrap_or(step).replace(" then ", " ");
        if let Some(tick) = keys.strip_prefix("space at tick ") {
            let mut guard = LoopGuard::new("the target tick");
            while window.view().now().0 < tick.parse().expect("a tick") {
                guard.count();
                assert!(window.app.ui.clock.is_running());
                window.pass_ticks(1);
            }
            window.keys("space");
        } else if let Some((keys, menu_line)) = keys.split_once(" and choose ") {
            let line = menu_line.trim_matches('"');
            window.keys(keys);
            assert!((0..20).any(|_| is_marked(&window.shown(), line) || {
                window.keys("Down");
                false
            }));
            window.keys("Enter");
        } else if let Some(count) = keys.strip_prefix("s ") {
            let counts = ["twice", "three times", "four times", "five times", "six times"];
            for _ in 0..2 + counts.iter().position(|it| *it == count).expect("a count") {
                close_alarms(window.keys("s"));
            }
        } else if let Some(line) = keys.strip_prefix(':') {
            window.line(line.strip_suffix(" Enter").expect("a line ends with Enter"));
        } else if let Some((keys, typed)) = keys.split_once("p ") {
            window.keys(keys).keys("p");
            for letter in typed.trim_end_matches(" Enter").chars() {
                window.press(Key::char(letter));
            }
            window.keys("Enter");
        } else {
            for key in keys.split(' ') {
                close_alarms(window.keys(key));
            }
        }
    }
    for _ in 0..PATIENCE {
        if window.app.ui.clock.is_running() {
            window.pass_ticks(1);
            close_alarms(window);
        }
    }
}

#[track_caller]
fn assert_solves(window: &mut TestWindow, solution: &str) {
    assert!(matches!(
        window.app.simulation.attempt().and_then(|it| it.state()),
        Some(TaskState::NotYet(_))
    ));
    follow(window, solution);
    let is_done = matches!(
        window.app.simulation.attempt().and_then(|it| it.state()),
        Some(TaskState::Done { .. })
    );
    assert!(is_done, "{solution}\n{}", window.shown());
}

#[test]
fn the_shown_keys_solve_every_shipped_task() {
    let mut typed_verbs = Vec::new();
    for play in LESSONS.iter().chain(CHALLENGES) {
        let mut window = TestWindow::shipped(play.name).sized(120, 40);
        let mut task_count = play.text.lines().filter(|line| line.starts_with("goal ")).count();
        assert!(task_count > 0, "{}", play.name);
        let mut guard = LoopGuard::new("the last task");
        while task_count > 0 {
            guard.count();
            if !matches!(window.app.simulation.page(), Some(Page::Task(_))) {
                window.keys("PgDn");
                continue;
            }
            let at_task = || TestWindow { app: window.app.clone(), size: window.size };
            let (mut untouched, mut reader) = (at_task(), at_task());
            let solution = ask_for_solution(&mut reader);
            println!("{}: {solution}", play.name);
            assert_solves(&mut untouched, &solution);

            // A student who has watched the solution goes back, and tries it.
            let task = window.app.simulation.page();
            window.app = reader.app.clone();
            reader.press_until("R", |it| it.app.simulation.page() == task);
            assert_solves(&mut reader, &solution);

            let lines = solution.split(':').skip(1);
            typed_verbs.extend(lines.filter_map(|line| Some(line.split_once(' ')?.0.to_owned())));
            task_count -= 1;
        }
    }
    // Only what has no key is typed.
    typed_verbs.retain(|verb| verb.starts_with(char::is_alphabetic));
    typed_verbs.dedup();
    assert_eq!(typed_verbs, ["set", "members", "read", "cut", "break"]);
}

/// Opens the page below each solution of the lessons and the challenges.
fn pages_with_solutions() -> Vec<(TestWindow, String)> {
    let mut pages = Vec::new();
    for play in LESSONS.iter().chain(CHALLENGES) {
        let statements = play.play().expect("it is a play").statements;
        for (position, statement) in statements.iter().enumerate() {
            if matches!(statement.what, Instruction::Goal(..)) {
                let mut window = at_task(play.name, position);
                let solution = ask_for_solution(&mut window);
                pages.push((window, solution));
            }
        }
    }
    pages
}

#[test]
fn every_solution_fits_above_its_page_and_no_step_is_split() {
    let mut faults = Vec::new();
    for (mut window, solution) in pages_with_solutions() {
        for (width, height) in [(80, 24), (120, 30), (200, 50)] {
            window = window.sized(width, height);
            let shown = window.shown();
            let is_whole = solution.lines().all(|step| shown.contains(step));
            if !is_whole || reading_text(&mut window).ends_with("Down more") {
                faults.push(shown);
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn each_step_of_a_solution_has_a_line() {
    for (width, height) in [(80, 24), (120, 30), (200, 50)] {
        let mut window = first_task("lessons/log-conflict-repair").sized(width, height);
        let solution = ask_for_solution(&mut window);
        assert!(solution.lines().count() > 5, "{solution}");
        let (_, heading_y) = window.position_of("One way to do it");
        let shown = window.shown();
        let lines = shown.lines().skip(usize::from(heading_y) + 1);
        for (step, line) in solution.lines().zip(lines) {
            let is_alone = |cell: &str| cell.trim_matches([' ', MARK]) == step;
            assert!(line.split('│').any(is_alone), "{step}\n{shown}");
        }
    }
}

#[test]
fn the_projector_shows_a_long_solution_and_its_page() {
    let mut window = first_task("lessons/log-conflict-repair");
    let solution = ask_for_solution(&mut window);
    window.keys("V").sees("To remember");
    for step in solution.lines() {
        window.sees(step);
    }
}

#[test]
fn a_teachers_solution_is_shown_as_keys_too() {
    for (task, solution) in [
        (
            "goal s2 role=down and s1 kv.x=1 \"Go.\"\nsolve: submit set x 1\nsolve: settle\nsolve: crash s2",
            "c then x=1 then Enter (write)\ns twice (wait)\n2 then x (crash s2)",
        ),
        (
            "goal leaders >= 2 \"Go.\"\nsolve: partition s1 | s2 s3\nsolve: elect s3\nsolve: flush",
            "p then 1|23 then Enter (split)\n3 then t (elect s3)\nspace (wait)",
        ),
        (
            "goal s1 len=3 \"Go.\"\nsolve: submit s1 set x 1\nsolve: submit s1 set y 2",
            "c then x=1 y=2 then Enter (write)",
        ),
        // The task allows only this form of the statement, which the key `c` does not produce.
        (
            "goal s1 len=2 \"Go.\"\nallow \"submit s1\"\nsolve: submit s1 set x 1",
            ":submit s1 set x 1 then Enter",
        ),
    ] {
        let play =
            format!("cluster 3\nset election off\nelect s1\nsettle\n{task}\nnote \"End.\"\n");
        let mut window = TestWindow::playing(&play);
        assert_eq!(ask_for_solution(window.keys("PgDn")), solution);
        assert_solves(window.keys("R"), solution);
    }
}

#[test]
fn keys_that_would_miss_the_goal_are_not_shown() {
    // `flush` takes no time, whereas every tick sends a heartbeat.
    let play = "cluster 3\nset election off\nset heartbeat 1\nelect s1\nsettle\nreset counters\n\
        goal s1 commit=2 and s3 role=down and sent s1->s2 heartbeat = 0 \"Go.\"\n\
        solve: submit set x 1\nsolve: flush\nsolve: crash s3\nnote \"End.\"\n";
    let mut window = TestWindow::playing(play);
    let solution = ask_for_solution(window.keys("PgDn"));
    assert!(solution.contains(":flush then Enter"), "{solution}");
    assert_solves(window.keys("R"), &solution);
}

#[test]
fn the_solution_needs_two_page_downs_in_a_row() {
    first_task("lessons/nobody-wins")
        .keys("PgDn 1 t PgDn")
        .sees("Your turn")
        .keys("PgDn")
        .misses("Your turn");
}

#[test]
fn a_dismissed_task_reappears_before_its_solution_is_shown() {
    let mut window = first_task("lessons/first-election");
    window.keys("Esc").misses("Your turn").keys("PgDn").sees("Your turn").sees("Not yet");
    window.keys("Esc ?").sees("type to search").keys("Esc PgDn").sees("Your turn").misses("Hint");
    window.keys("PgDn").misses("Your turn").sees("One way to do it: ");
}

#[test]
fn a_solution_is_shown_only_after_a_second_page_down() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("PgDn").sees("Your turn").misses("One way to do it");
    assert_eq!(window.status_line(), "your turn: press n again to see how it is done");
    window.keys("PgDn").sees("One way to do it");
    // A solved task needs only one.
    let mut window = first_task("lessons/first-election");
    window.line("crash s3; until leader s5").sees("Done").keys("PgDn").misses("Your turn");
}

#[test]
fn a_student_who_matches_the_solution_is_not_shown_it_again() {
    let mut window = first_task("challenges/two-leaders");
    window.keys("2 i").line("until leaders >= 2").sees("Done, in 1 action.");
    window
        .press_and_step("PgDn", 0)
        .misses("Your way works too")
        .sees("The old leader cannot know");
}

#[test]
fn delivering_the_solutions_messages_by_number_counts_as_the_same_solution() {
    let play = "title \"A way\"\ncluster 3\nset election off\ngoal s1 votes={s1 s2} \"Get s2's vote.\"\n\
        allow elect deliver\nsolve: elect s1\nsolve: deliver s1->s2 vote\nsolve: deliver s2->s1 vote-reply\n\
        note \"s2 has voted.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn").line("elect s1").line("deliver m1").line("deliver m3").sees("Done");
    window.keys("PgDn").misses("Your way works too").sees("s2 has voted");
}

#[test]
fn the_same_solution_with_a_different_value_is_not_called_an_alternative() {
    let play = "cluster 3\nelect s1\nsettle\ngoal s1 commit=2 \"Write.\"\n\
        solve: submit s1 set y 4\nsolve: flush\nnote \"It is committed.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn c y=1 Enter").line("flush").sees("Done").keys("PgDn");
    assert_reads(&mut window, "Solved. The lesson continues with y=4.");
}
