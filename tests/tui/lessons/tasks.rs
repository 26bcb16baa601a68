//! Working on a task: what it allows, what it reports, and restarting it.

use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, first_task};
use granary::session::TaskState;
use granary::tui::features::saving;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};

fn is_done(window: &TestWindow) -> bool {
    matches!(
        window.app.simulation.attempt().and_then(|it| it.state()),
        Some(TaskState::Done { .. })
    )
}

#[test]
fn a_task_reports_its_first_unmet_need() {
    let play = "cluster 3\ngoal leader s1 and s2 role=down \"Go.\"\nneed s1 term>=1 \"s1 has not asked.\"\n\
        need leader s1 \"the votes are on their way\"\nsolve: elect s1\nsolve: flush\nsolve: crash s2";
    let mut window = TestWindow::playing(play);
    assert_reads(window.keys("PgDn"), "Not yet: s1 has not asked. ");
    assert_reads(window.line("elect s1"), "Not yet: the votes are on their way.");
    assert_reads(window.line("flush"), "Not yet: s2 is a follower, not down.");
}

#[test]
fn the_tasks_about_figure_8_offer_a_restart_once_s1_no_longer_leads() {
    for name in ["lessons/figure-8", "challenges/save-the-entry"] {
        let mut window = first_task(name);
        window.keys("? ?").misses("no longer leads").line("until s1 role=follower");
        assert_reads(&mut window, "s1 no longer leads");
        assert_reads(&mut window, "(R starts over)");
        window.keys("R").misses("no longer leads").line("submit y=4").pass_ticks(9);
        assert!(is_done(&window), "{}", window.shown());
    }
}

#[test]
fn the_first_hint_of_the_lesson_on_reads_solves_its_task() {
    let mut window = first_task("lessons/reading-without-the-log");
    window.keys("?").sees("Cut s3 off (i)").keys("i").pass_ticks(60);
    assert!(is_done(&window), "{}", window.shown());
}

#[test]
fn the_task_on_repeated_commands_needs_the_client_number() {
    let mut window = first_task("lessons/asked-twice");
    window.pass_ticks(30);
    assert!(!is_done(&window));
    window.keys("c y=3 Enter").pass_ticks(9);
    assert_reads(&mut window, "y=4 is lost");
    window.keys("R c y=3 from c1 2 Enter").pass_ticks(9);
    assert!(is_done(&window), "{}", window.shown());
}

#[test]
fn the_task_of_replacing_a_server_is_done_only_once_the_removal_is_committed() {
    let mut window = first_task("lessons/replacing-a-server");
    window.line("promote s5; settle; remove s4").keys("s");
    assert!(!is_done(&window));
    window.pass_ticks(3);
    assert!(is_done(&window), "{}", window.shown());
}

#[test]
fn every_challenge_names_the_key_for_impossible_and_no_lesson_does() {
    for name in ["challenges/ignorant-leader", "challenges/two-leaders"] {
        assert_reads(&mut first_task(name), "Think it cannot be done? Press 0.");
    }
    first_task("lessons/first-election").misses("Press 0");
}

#[test]
fn a_dismissed_task_reappears_when_it_is_solved() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.keys("Esc").misses("Your turn").keys("c x=1 y=2 Enter").pass_ticks(9);
    window.sees("Done, in");
}

#[test]
fn going_back_stops_at_the_start_of_a_task() {
    let mut window = first_task("lessons/reading-without-the-log");
    window.keys("s s b b b").sees("Your turn").sees("this is the start of the task");
    window.keys("PgUp b").sees(": n goes on");
}

#[test]
fn the_key_bar_says_that_a_crash_is_for_good_where_a_task_forbids_restarts() {
    crate::support::window::lessons::first_task("lessons/more-than-half-of-all")
        .sees("x crash for good");
    crate::support::window::lessons::first_task("lessons/first-election")
        .sees("x crash")
        .misses("for good");
}

#[test]
fn a_task_says_why_a_server_keeps_the_entry_that_it_should_delete() {
    let mut window = first_task("lessons/log-conflict-repair");
    assert_reads(&mut window, "Not yet: s3 has not led a new term");
    window.line("elect s3; settle; isolate s3; submit s3 x=7; elect s1; flush; heal; settle");
    assert_reads(&mut window, "Not yet: s3 keeps its entry 4, since s1 has none to replace it.");
    window.line("submit s1 x=8; settle").sees("Done, in ");
}

#[test]
fn a_solved_task_says_when_its_goal_no_longer_holds() {
    let mut window = first_task("lessons/first-election");
    let done = window.app.simulation.attempt().expect("it is a task").task.solution.clone();
    let statements = window.app.simulation.play().expect("it is open").0.play.statements.clone();
    for statement in &statements[done] {
        let line = granary::play::print::statement_text(statement);
        window.line(line.trim_start_matches("solve: "));
    }
    window.sees("Done, in ").misses("Things have changed").line("crash leader");
    assert_reads(&mut window, "Things have changed since.");
}

#[test]
fn restarting_a_task_returns_to_its_start_and_no_further() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("PgDn PgDn").sees("12 of 13").keys("PgUp").sees("Your turn").keys("R");
    assert_eq!(
        window.status_line(),
        "this is the start of the task; R again goes one further back"
    );
    window.sees("Your turn").keys("1 t R").sees("Your turn");
    assert!(window.status_line().starts_with("back at the task, B shows what you tried"));
    window.keys("R").misses("Your turn").sees("7 of 13").keys("R").sees("5 of 13");
}

#[test]
fn a_task_that_only_needs_time_says_so() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.sees("Not yet: x is not 1").keys("c x=1 y=2 Enter");
    assert_reads(&mut window, "Not yet: this takes time. Press space.");
    window.keys("s s s s s");
    // The next text appears at once, without replaying the solution.
    window.sees("Done, in 1 action.").press_and_step("PgDn", 0).sees("To remember");
}

#[test]
fn a_tasks_refusal_stays_visible_until_the_next_action() {
    let mut window = first_task("challenges/two-leaders");
    let only = "only this is allowed here: i isolate, p split, H heal";
    window.keys("3 t");
    assert_eq!(window.status_line(), only);
    window.keys("s");
    assert_reads(&mut window, "Only this is allowed here: i isolate, p split, H heal.");
    window.keys("i").misses("nly this is allowed");
}

#[test]
fn a_task_names_its_allowed_keys_when_it_refuses_a_typed_action() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.sees("Keys: c write").keys("p");
    window.sees("only this is allowed here: c write").keys("s").misses("only this is allowed");
    window.line("partition s1 s2 | s3 s4 s5");
    window.sees("only this is allowed here: c write");
}

#[test]
fn the_text_after_a_task_keeps_the_students_cluster_if_it_is_true_of_it() {
    for size in [(80, 24), (120, 40)] {
        let mut window = first_task("challenges/two-leaders").sized(size.0, size.1);
        window.line("partition s1 s2 | s3 s4 s5; until leaders >= 2").sees("Done, in 1 action.");
        let made = window.view().trace_hash();
        window.keys("PgDn").sees("The old leader cannot know").sees("2 of 2");
        assert_eq!(window.view().trace_hash(), made);
        window
            .keys("PgUp")
            .sees("Done, in 1 action.")
            .keys("PgDn")
            .sees("The old leader cannot know");
        window.keys("PgDn").sees("this is the end of the play");
        assert_eq!(window.view().trace_hash(), made);
        // If the student has changed the cluster since, the play's own solution is used.
        window.keys("PgUp H").line("until leaders = 1").keys("PgDn");
        assert_reads(&mut window, "This page shows the story's own solution, not your cluster.");
    }
}

#[test]
fn hint_off_hides_what_an_exercise_still_needs() {
    const PLAY: &str = "title \"A\"\ncluster 3\ngoal leader s2 \"Make s2 lead.\"\nallow tick elect\n\
        hint \"Key t.\"\nhint off\nsolve: elect s2\nsolve: flush\n";
    for (text, tells) in [(PLAY.to_owned(), false), (PLAY.replace("hint off\n", ""), true)] {
        let mut window = TestWindow::playing(&text);
        window.keys("PgDn").sees("Not yet").keys("t");
        assert_eq!(
            window.reading_column().contains("Not yet."),
            !tells,
            "{}",
            window.reading_column()
        );
        window
            .keys("?")
            .sees("Hint 1 of 1: Key t.")
            .keys("2 t")
            .line("tick 3")
            .sees("Done, in 2 actions.");
    }
}

#[test]
fn the_delivery_keys_named_by_a_task_work() {
    let mut window = crate::support::window::lessons::first_task("lessons/nobody-wins");
    crate::support::window::lessons::assert_reads(window.keys("1 t"), "< deliver");
    let last = window.view().last_event();
    window.keys("2 < 1");
    assert!(window.view().last_event() > last, "{}", window.shown());
}

const EXERCISE: &str = "title \"Lead\"\ncluster 3\nelect s1\nsettle\nisolate s2\n\
    goal leader s3 \"Make s3 lead.\"\nallow elect heal crash 1\nhint \"Key t.\"\n";

#[test]
fn a_task_lists_its_allowed_actions_from_the_start() {
    let mut window = first_task("challenges/shorter-log-wins");
    let keys = "t elect, c write, i isolate, H heal, x crash, < deliver";
    assert_reads(&mut window, &format!("Keys: {keys}"));
    assert_reads(window.keys("3 x"), "Press u to undo");
    window.keys("u").sees("Not yet");
    let mut window = first_task("lessons/more-than-half-of-all");
    assert_reads(&mut window, "x crash (3 left)");
    assert_reads(window.keys("2 x"), "x crash (2 left)");
}

#[test]
fn the_footer_offers_no_key_that_the_task_refuses() {
    let mut window = TestWindow::playing(EXERCISE).sized(120, 40);
    window.keys("PgDn 3").sees("Make s3 lead").misses("i isolate").keys("2").sees("i rejoin");
    window.sees("x crash").keys("x 1").misses("x crash");
}

#[test]
fn a_solved_task_replaces_its_hint_with_how_to_hand_it_in() {
    let mut window = TestWindow::playing(EXERCISE);
    window.keys("PgDn ?").sees("Hint 1").keys("3 t s s s").misses("Hint 1");
    assert_reads(&mut window, "Done, in 1 action. W saves your hand-in.");
}

#[test]
fn saving_a_hand_in_that_claims_impossible_confirms_the_claim() {
    let mut window = TestWindow::playing(EXERCISE);
    window.keys("PgDn 0 W Ada").press(Key::plain(KeyCode::Enter));
    saving::saved(&mut window.app, "ada.play", Ok(()));
    assert_eq!(window.status_line(), "saved ada.play: you say that it cannot be done");
}

#[test]
fn a_story_that_goes_on_says_that_it_has_replaced_the_students_cluster() {
    let mut window = first_task("challenges/majority-lost");
    window.keys("5 x 1 t s s s s s s s s").sees("Done").keys("PgDn");
    assert_reads(
        &mut window,
        "The story goes on from its own solution, not yours: p then 123|45 then Enter (split)",
    );
}

#[test]
fn a_solved_task_that_is_reopened_does_not_say_your_turn() {
    let mut window = first_task("challenges/two-leaders");
    window.keys("2 i").line("until leaders >= 2").keys("Esc n");
    window.sees("Done, in 1 action.").sees("the task is solved").misses("your turn");
    window.keys("n").sees("The old leader cannot know");
}

#[test]
fn a_prompt_opens_only_if_the_task_allows_what_it_is_for() {
    for (name, key, is_allowed) in [
        ("challenges/majority-lost", "c", false),
        ("challenges/majority-lost", "p", true),
        ("lessons/figure-8", "c", true),
        ("lessons/figure-8", "p", false),
    ] {
        let mut window = first_task(name);
        window.keys(key);
        assert_eq!(window.app.ui.prompt.is_open(), is_allowed, "{name} {key}");
        assert_eq!(window.shown().contains("is allowed here"), !is_allowed, "{}", window.shown());
    }
}

#[test]
fn the_keys_of_a_solution_name_the_server_that_leads() {
    let mut window = first_task("challenges/two-leaders");
    window.keys("PgDn PgDn");
    assert_reads(&mut window, "press 2 then i (isolate leader) space (wait) The old leader");
}

#[test]
fn the_prompt_for_groups_refuses_a_split_that_the_task_does_not_allow() {
    let play = "title \"A\"\ncluster 3\ngoal leader s2 \"Make s2 lead.\"\n\
        allow elect \"partition s1 | s2 s3\"\nsolve: elect s2\nsolve: flush\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn p 12|3 Enter").sees("only this is allowed here");
    assert!(window.app.ui.prompt.is_open());
}

#[test]
fn a_challenge_opens_by_its_number_or_name_at_the_prompt() {
    for line in ["challenge 5", "Challenge majority lost"] {
        TestWindow::of(3).line(line).sees("Lost from a majority");
    }
    TestWindow::of(3).line("challenge 99").sees("type a number from 1 to 14");
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle").line("challenge = old").line("settle");
    assert!(window.view().nodes().any(|node| node.store().get(b"challenge").is_some()));
}

#[test]
fn open_challenge_opens_the_built_in_one_and_has_a_file_of_that_name_mentioned() {
    let request = TestWindow::of(3).keys(": open challenge 5").press(Key::plain(KeyCode::Enter));
    assert_eq!(request, LoopRequest::MentionFile("challenge 5".to_owned()));
}

#[test]
fn the_page_before_an_exercise_offers_only_the_actions_that_it_allows() {
    let play = "cluster 4\nnote \"Read this first.\"\ngoal leader s4 \"Elect s4.\"\nallow crash";
    let mut window = TestWindow::playing(play);
    window.misses("t elect").keys("A").sees("crash").misses("election");
}

#[test]
fn asking_for_a_hint_at_the_prompt_names_a_key_that_shows_one() {
    for line in ["hint", "Answer", "solution"] {
        let mut window = first_task("challenges/two-leaders");
        window.line(line).sees("at a task, ? shows any hint");
        assert_reads(window.keys("Esc ?"), "How does a leader learn");
    }
}
