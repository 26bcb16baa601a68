//! Usability regressions from working through the course: tasks, questions, branches and the lesson list.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, first_task};
use granary::explain::why::{Answer, WhyQuestion};
use granary::ids::{Index, NodeId};
use granary::play::parse_play;
use granary::session::simulation::OpenPlay;
use granary::session::{CHALLENGES, ShippedPlay, Simulation};
use granary::tui::input::{Key, KeyCode};
use granary::tui::prompt::{Prompt, PromptKind};
use granary::tui::update::{ExportError, LoopRequest};

#[test]
fn a_task_says_why_a_server_keeps_the_entry_that_it_should_delete() {
    let mut window = first_task("lessons/log-conflict-repair");
    assert_reads(&mut window, "Not yet: s3 has not led a new term");
    window.line("elect s3; settle; isolate s3; submit s3 x=7; elect s1; flush; heal; settle");
    assert_reads(&mut window, "Not yet: s3 keeps its entry 4, since s1 has none to replace it.");
    window.line("submit s1 x=8; settle").sees("Done, in ");
}

/// s1 has written x=5 while it was cut off, and s2 has led since.
const LOST: &str = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; flush; submit s2 y=1; settle; heal; tick 9";

#[test]
fn why_on_a_server_that_lost_an_entry_explains_the_loss_first() {
    for size in [(80, 24), (120, 40)] {
        let mut window = TestWindow::of(3).sized(size.0, size.1);
        window.line(LOST).keys("1 w").sees("why did s1 delete #2?");
        window.sees("its #2 was from term 1").sees("it was: set x=5 (r1)");
        window.sees("no promise was broken: no client had been told that it was done");
        for request in ["r1", "x=5"] {
            window.keys("Esc").line(&format!("why {request}"));
            window.sees("its entry #2 is no longer in any log and was never committed, so r1 was never carried out");
        }
    }
    // After the next election, the loss moves to the end of the answers.
    let mut window = TestWindow::of(3);
    window.line(LOST).line("elect s3; settle").keys("1 w").sees("what is s1 waiting for?");
    assert_eq!(
        window.app.ui.opened.answers.last().map(|last| last.question.clone()),
        Some("why did s1 delete #2?".to_owned())
    );
    window.keys("Esc").line("why z=9").sees("no client has asked for z=9");
}

/// The open answers, as one line.
fn open_answers(window: &TestWindow) -> String {
    let answers = &window.app.ui.opened.answers;
    answers.iter().flat_map(Answer::lines).collect::<Vec<_>>().join(" ")
}

#[test]
fn an_entry_in_a_message_can_still_be_committed() {
    const GONE: &str = "was never carried out";
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; set sync 9; submit s1 x=5; crash s1").line("why x=5");
    assert!(!open_answers(&window).contains(GONE), "{}", open_answers(&window));
    let mut lost = window.app.clone();
    std::mem::swap(&mut window.app, &mut lost);
    window.keys("Esc").line("drop s1->s2 append; drop s1->s3 append");
    window.line("why x=5");
    assert!(open_answers(&window).contains(GONE), "{}", open_answers(&window));
    // Otherwise it is committed after all.
    std::mem::swap(&mut window.app, &mut lost);
    window.keys("Esc").line("set sync 0; deliver s1->s2 append; elect s2; settle");
    assert!(window.view().nodes().any(|node| node.store().get(b"x").is_some()));
}

#[test]
fn a_question_in_whole_sentences_is_understood() {
    let mut window = TestWindow::of(3);
    window.line(LOST).line("why is s2 not leader?").sees("why does s2 lead?");
    let titled = |window: &TestWindow| window.app.ui.opened.answers[0].question.clone();
    assert!(titled(&window).contains("s2"), "{}", titled(&window));
    window.keys("Esc").line("why did s1 lose z=6?").sees("no client has asked for z=6");
    window.keys("Esc").line("why did s1 lose x=5?");
    assert!(
        open_answers(&window).contains("r1 was never carried out"),
        "{}",
        open_answers(&window)
    );
}

#[test]
fn a_long_answer_says_how_to_scroll() {
    let mut window = TestWindow::of(3);
    window.line(LOST).keys("1 w").sees("Down more");
    for _ in 0..60 {
        window.keys("Down");
    }
    window.misses("Down more");
    let last = window.app.ui.opened.answers.last().expect("there are answers").lines();
    window.sees(last.last().expect("it has lines").rsplit(' ').next().expect("it has words"));
}

#[test]
fn a_dismissed_task_reappears_before_its_solution_is_shown() {
    let mut window = first_task("lessons/first-election");
    window.keys("Esc").misses("Your turn").keys("PgDn").sees("Your turn").sees("Not yet");
    window.keys("Esc ?").sees("type to search").keys("Esc PgDn").sees("Your turn").misses("Hint");
    window.keys("PgDn").misses("Your turn").sees("One way to do it: ");
}

#[test]
fn an_answer_key_pressed_twice_counts_once() {
    let mut window = TestWindow::shipped("lessons/more-than-half-of-all");
    window.press_until("PgDn", |it| it.is_at_question());
    for letter in ["a", "b", "c"] {
        window.keys(letter);
        let shown = window.app.simulation.page();
        window.keys(letter);
        assert_eq!(window.status_line(), "your answer is noted: n goes on", "{letter}");
        assert!(window.app.simulation.page() == shown && window.app.ui.prompt.is_none());
        window.press_until("PgUp", |it| it.is_at_question());
        // After going back, the first key press answers, however soon it comes.
        window.hold(letter, 1, 50);
        assert!(window.status_line().starts_with("your answer is "), "{}", window.status_line());
        window.press_until("PgUp", |it| it.is_at_question());
    }
}

#[test]
fn delivering_a_message_from_its_details_closes_them() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("1 t 2 t 3 t Tab Enter").sees("Enter  deliver").misses("Your turn");
    window.keys("Enter").sees("Your turn").sees("delivered the vote request");
}

#[test]
fn a_lesson_can_be_left_for_a_new_cluster() {
    let mut window = TestWindow::shipped("lessons/crashes");
    window
        .keys("PgDn PgDn L g")
        .sees("A cluster of your own")
        .keys("Enter")
        .sees("See Raft think.");
    window.keys("u").sees("6 Crashes").keys("L / free Enter Enter").sees("See Raft think.");
    window.keys("u").line("new").sees("See Raft think.").keys("u").sees("6 Crashes");
}

#[test]
fn load_and_save_work_without_their_usual_arguments() {
    let mut window = TestWindow::of(3);
    window.line("load");
    assert_eq!(window.status_line(), "a client writes every 5 ticks: press a again to stop it");
    window.line("load");
    assert_eq!(window.status_line(), "the client has stopped writing");
    window.line("save");
    assert_eq!(window.app.ui.prompt.as_ref().map(Prompt::kind), Some(PromptKind::Save));
    window.keys("Esc : save my run");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert!(matches!(&asked, LoopRequest::Save { name, .. } if name == "my run.play"), "{asked:?}");
    assert!(window.app.ui.prompt.is_none());
}

#[test]
fn the_lesson_list_names_the_current_section_and_those_below() {
    for (size, below) in
        [((60, 20), "▾ Challenges, Figures, Plays "), ((80, 24), "▾ Figures, Plays ")]
    {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("L").sees(below).sees("1 What a log is for");
        window.keys("/ two leaders Enter");
        window
            .sees("Challenges")
            .sees("▌ Two leaders")
            .sees("▾ Figures, Plays ")
            .misses("▾ Challenges");
        window.keys("G").sees("Lessons and plays ━ Plays ━").misses("▾");
    }
}

#[test]
fn the_rulebook_opens_on_the_rule_that_is_off() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").keys("!").sees("one-vote-per-term (§5.2)");
}

#[test]
fn a_finished_lesson_stays_marked_as_read_after_a_restart() {
    let mut window = TestWindow::shipped("lessons/log-conflict-repair");
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.keys("R R L").sees("✓ read");
}

#[test]
fn a_branch_comparison_shows_the_commands_of_differing_entries() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s1; settle; mark here; submit x=5; settle")
        .line("back here")
        .line("submit y=6; settle");
    window.keys("B Up c").sees("s1 s2 s3: entry 2: 1 y=6 here, 1 x=5 there");
}

#[test]
fn writes_of_a_load_are_shown_whole() {
    let mut window = TestWindow::of(5);
    window.line("elect s1; load 3; tick 16").sees("load4=v4").sees("load5=v5").misses("lo…");
}

#[test]
fn a_row_about_several_servers_has_its_reason_in_the_plural() {
    let mut window = TestWindow::of(5);
    window.line("elect s1; settle; submit x=5; settle").keys("/ appends Enter");
    window.sees("s2 s3 s4 s5 append #2").sees("because their logs match the leader's up to #1");
}

#[test]
fn the_rule_off_marker_is_set_apart_from_the_sentence() {
    let mut window = TestWindow::of(5);
    window.line("break majority; elect s1; settle");
    let rows: Vec<_> = window.shown().lines().map(|row| row.trim_end().to_owned()).collect();
    let marked: Vec<_> = rows.iter().filter(|row| row.ends_with(" rule off")).collect();
    assert!(!marked.is_empty(), "{}", rows.join("\n"));
    assert!(marked.iter().all(|row| row.ends_with("  rule off")), "{marked:?}");
}

#[test]
fn tab_after_an_unknown_word_lists_all_commands() {
    let mut window = TestWindow::of(3);
    window.keys(": frobnicate Tab").sees("there is no completion for this word").sees("heartbeat");
    window.keys("Tab");
    let typed = window.app.ui.prompt.as_ref().map(|prompt| prompt.text().to_owned());
    assert!(typed.is_some_and(|typed| !typed.contains("frob")));
}

#[test]
fn selecting_a_message_names_it_in_the_status_line() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 2 t Tab");
    assert!(
        window.status_line().starts_with("vote request from s1 to s2"),
        "{}",
        window.status_line()
    );
    window.keys("Down Down");
    assert!(window.status_line().contains(" to s"), "{}", window.status_line());
    assert!(window.status_line().contains("vote request from s"), "{}", window.status_line());
}

#[test]
fn acting_in_the_past_announces_a_new_branch() {
    let mut window = TestWindow::of(3);
    window.keys("s s s b b x");
    assert_eq!(window.status_line(), "a new branch begins here: B shows the other one");
    window.keys("u U r").misses("a new branch");
    // Repeating an undone action stays on the same branch.
    let mut window = TestWindow::of(3);
    window.keys("x u x");
    assert_eq!(
        (window.status_line(), window.app.simulation.history().tree().branch_count()),
        (String::new(), 1)
    );
}

#[test]
fn counts_say_when_they_depend_on_majority_being_off() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.line("break majority; elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply");
    window.keys("Enter").sees("but needs 3");
    window
        .keys("BackTab BackTab")
        .sees("while majority is off")
        .misses("is a majority")
        .keys("Tab");
    window.keys("1 w").sees("and needed 2; majority was off");
}

#[test]
fn a_solved_task_says_when_its_goal_no_longer_holds() {
    let mut window = first_task("lessons/first-election");
    let done = window.app.simulation.task().expect("it is a task").solution.clone();
    let statements = window.app.simulation.play().expect("it is open").0.play.statements.clone();
    for statement in &statements[done] {
        let line = granary::play::print::statement_text(statement);
        window.line(line.trim_start_matches("solve: "));
    }
    window.sees("Done, in ").misses("Things have changed").line("crash leader");
    assert_reads(&mut window, "Things have changed since.");
}

#[test]
fn an_answer_is_confirmed_once_and_judged_later() {
    let mut window = TestWindow::shipped("lessons/more-than-half-of-all");
    window.press_until("PgDn", |it| it.is_at_question());
    window.keys("b").sees("You chose B.").keys("PgDn").misses("You chose").keys("PgDn");
    window.sees("✗ You guessed").misses("You chose");
}

#[test]
fn a_later_alarm_names_the_first_violation_of_the_run() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term; elect s1 s2; deliver s1->s3 vote; deliver s2->s3 vote");
    window.sees("vote-once was violated").misses("The first violation").keys("Enter");
    window.line("deliver s3->s1 vote-reply; deliver s3->s2 vote-reply");
    window.sees("✗ VIOLATED election-safety");
    window.sees("The first violation of this run: vote-once was violated");
}

#[test]
fn the_lesson_search_opens_a_matching_play_and_never_a_heading() {
    let chosen = |words: &str| {
        let mut window = TestWindow::of(3);
        window.keys(&format!("L / {words} Enter Enter"));
        window.app.simulation.play().map(|(open, _)| open.name.clone())
    };
    assert_eq!(chosen("two leaders").as_deref(), Some("Two leaders"));
    let title = chosen("challenge").expect("a challenge is open");
    let is_it = |play: &ShippedPlay| play.open().is_some_and(|open| open.name == title);
    assert!(CHALLENGES.iter().any(is_it), "{title}");
}

#[test]
fn a_lesson_is_opened_by_its_number_too() {
    for line in ["open lesson 2", "open 2"] {
        let mut window = TestWindow::of(3);
        window.line(line);
        let name = window.app.simulation.play().map(|(open, _)| open.name.clone());
        assert!(name.is_some_and(|name| name.starts_with("2 ")), "{line}");
    }
}

#[test]
fn the_footer_announces_the_actions_that_a_step_forward_will_repeat() {
    for size in [(60, 20), (80, 24), (120, 40)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("s s 4 x 5 x s s").misses("repeat").keys("b b b");
        window.sees("tick (at 2: crash s4; crash s5)").misses("repeat").sees("O without it");
        window.keys("s").sees("repeat: crash s4").keys("b");
        // Stepping on repeats them.
        window.keys("s s").sees("crashes").misses("O without it").keys("b");
        window.keys("O").misses("IN PAST").keys("s s s").misses("crashes");
        assert_eq!(window.app.simulation.history().tree().branch_count(), 2);
        window.keys("O");
        assert!(
            window.status_line().contains("nothing that you did lies ahead"),
            "{}",
            window.status_line()
        );
    }
}

#[test]
fn a_tick_does_not_repeat_an_undone_action() {
    let mut window = TestWindow::of(5);
    window.keys("s s 4 x s u u");
    assert_eq!(window.status_line(), "undone: crash s4");
    window.misses("O without it").keys("s");
    assert_eq!(window.status_line(), "a new branch begins here: B shows the other one");
    window.sees("5 of 5 connected").keys("space space").pass_ticks(3);
    window.sees("5 of 5 connected");
    // Redo does repeat it, and so does a tick after stepping back by ticks.
    let mut window = TestWindow::of(5);
    window.keys("s s 4 x s u u U").sees("4 of 5 connected").keys("b b s s").sees("4 of 5");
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
fn a_play_shows_its_first_text_without_narrating_its_setup() {
    for play in ["lessons/what-a-log-is-for", "lecture"] {
        let mut window = TestWindow::shipped(play);
        window.press_and_step("PgDn", 0).sees("Five servers keep the same data.");
    }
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
fn why_during_an_alarm_explains_the_violation() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term; elect s1 s2; deliver s1->s3 vote; deliver s2->s3 vote");
    window.sees("vote-once was violated").sees("w why").keys("w");
    window.sees("why was vote-once violated?");
    window.sees("one-vote-per-term says: A server has one vote in a term");
    assert!(
        open_answers(&window).contains("s3 votes for s2 in term 1"),
        "{}",
        open_answers(&window)
    );
    window.keys("Esc w").sees("why is s1 not leader?").misses("why was vote-once violated?");
}

#[test]
fn an_entry_that_is_held_back_repeatedly_takes_one_line() {
    let mut window = TestWindow::shipped("figure-8");
    window.press_until("PgDn", |it| it.app.simulation.texts().is_none_or(|texts| texts.told >= 9));
    window.size = (80, 28);
    let held = "s5 cannot commit #2 yet";
    assert_eq!(window.sees(held).shown().matches(held).count(), 1, "{}", window.shown());
}

#[test]
fn a_reopened_role_play_lesson_keeps_its_score() {
    let mut window = TestWindow::of(3);
    window.keys("L 2 2 Enter PgDn PgDn a PgDn");
    window.press_until("PgDn", |it| it.app.simulation.texts().is_some_and(|texts| texts.told >= 2));
    window.sees("you are s3: 1 of 1 right").keys("L 2 2 Enter").sees("2 of ");
    window.sees("you are s3: 1 of 1 right").keys("PgUp PgDn").misses("1 of 1 right");
}

#[test]
fn a_file_is_opened_from_within_the_window() {
    let mut window = TestWindow::of(3);
    window.keys("x : open run.play");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert_eq!(asked, LoopRequest::Open("run.play".to_owned()));
    window.app.opened("run.play", Err("run.play: there is no such file".to_owned()));
    window.sees("there is no such file").sees(":open run.play").keys("Esc");
    let play = parse_play("cluster 5\nnote \"Look here.\"").expect("it is a play");
    let file = Simulation::open(OpenPlay::new("run.play", play));
    window.app.opened("run.play", Ok(file));
    window.keys("PgDn").sees("Look here.").keys("u").sees("2 of 3 connected");
}

#[test]
fn after_a_play_one_key_returns_to_the_users_own_run() {
    let mut window = TestWindow::of(3);
    window.keys("s s s").line("open rules/majority");
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.keys("PgDn");
    assert!(window.status_line().contains("u goes back to your run"), "{}", window.status_line());
    window.keys("u").sees("tick    3").sees("back in what was open before");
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
fn a_write_without_a_leader_says_how_to_get_one() {
    let mut window = TestWindow::of(3);
    window.keys("c x=1 Enter");
    assert_eq!(
        window.status_line(),
        "refused: there is no leader; space lets the servers elect one"
    );
    assert_eq!(window.keys("s").status_line(), "");
}

#[test]
fn a_message_key_first_selects_a_message() {
    let mut window = TestWindow::of(3);
    window.keys("d");
    assert_eq!(window.status_line(), "no message is in flight");
    window.line("elect s1; settle; submit x=5").keys("d");
    let said = window.status_line();
    assert!(said.contains("append from s1 to s") && said.contains("d again"), "{said}");
    let before = window.view().flight_count();
    window.keys("d");
    assert_eq!(window.view().flight_count(), before - 1);
}

#[test]
fn returning_to_a_play_does_not_repeat_the_users_actions() {
    let mut window = TestWindow::shipped("lessons/figure-8");
    window.keys("PgDn PgDn 1 x s s PgDn").sees("PAUSED").misses("IN PAST");
    window.misses("O without it").keys("s").sees("5 of 5 connected");
    window.keys("PgDn PgDn").sees("3 of 18");
}

/// An alarm stops the run in the middle of a tick. The status line must not mention a command that the user never gave.
#[test]
fn after_an_alarm_the_tick_key_finishes_the_tick() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").line("elect s1; elect s2").keys("s");
    window.sees("✗ VIOLATED");
    let tick = window.view().now();
    window.keys("s").sees("✗ VIOLATED").keys("s").misses("✗ VIOLATED");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
    assert_eq!(window.view().now(), tick);
    window.keys("s");
    assert_eq!(window.view().now(), tick.plus(1));
}

#[test]
fn narration_between_texts_uses_no_abbreviations() {
    let play =
        "cluster 3\nelect s1\nsettle\nnote \"first\"\nsubmit set x 1\nsettle\nnote \"second\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn").press_and_step("PgDn", 0);
    let mut read = String::new();
    let mut guard = LoopGuard::for_steps("the end of the work");
    while window.app.simulation.is_telling() {
        guard.count();
        window.app.work(1);
        read += &window.reading_column();
    }
    assert!(
        read.contains("s2 appends entry 2 from s1.") && read.contains("s1 answers x=1 with ok.")
    );
}

#[test]
fn a_task_names_its_allowed_keys_when_it_refuses_a_typed_action() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.sees("Keys: c write").keys("p 12|345 Enter");
    window.sees("only this is allowed here: c write");
}

#[test]
fn why_on_a_conflicting_entry_says_what_will_happen_to_it() {
    let mut window = TestWindow::of(3);
    window.line(
        "elect s1; settle; isolate s1; submit s1 x=5; elect s2; flush; submit s2 y=1; settle",
    );
    let asked = WhyQuestion::NotCommitted(Index(2), Some(NodeId(1)));
    let told = window.app.simulation.why(asked).lines().join(" ");
    let said =
        "s1 deletes it as soon as it gets the leader's entries; its client was never told ok";
    assert!(told.contains(said), "{told}");
}

#[test]
fn a_client_left_without_an_answer_gets_its_own_row() {
    for size in [(80, 24), (120, 40)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window
            .line("elect s1; settle; partition s1 s2 | s3 s4 s5; submit s1 x=6; elect s3; settle");
        window
            .line("heal; until event stepped-down s1; step 2")
            .keys("Esc")
            .sees("s1 leaves ")
            .sees("x=6 without an answer");
        window.keys("/ without an answer Enter").sees("because it stepped down before it could");
    }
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
        assert_reads(
            &mut window,
            "The lesson continues from its own solution: 2 then i (isolate leader), space (wait).",
        );
    }
}

#[test]
fn the_suggested_file_name_describes_the_run_and_avoids_existing_files() {
    let mut window = TestWindow::of(5);
    window.keys("s s s W").sees("save as: 5-servers-tick-3.play");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert!(matches!(&asked, LoopRequest::Save { over: false, .. }), "{asked:?}");
    window.app.saved("5-servers-tick-3.play", Err(ExportError::Exists));
    window.sees("already exists").sees("save as: 5-servers-tick-3_2.play");
    window.app.saved("5-servers-tick-3_2.play", Ok(()));
    window.keys("Esc W").sees("save as: 5-servers-tick-3_2.play").keys("Esc s W");
    window.sees("save as: 5-servers-tick-3_3.play").keys("Esc");
    let mut window = TestWindow::shipped("challenges/two-leaders");
    window.keys("W").sees("save as: two-leaders-tick-0.play");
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
fn after_an_alarm_the_statement_key_finishes_the_statement() {
    let mut window =
        TestWindow::playing("cluster 3\nbreak one-vote-per-term\nelect s1 s2\nflush\n");
    let mut guard = LoopGuard::new("the violation");
    while !window.shown().contains("✗ VIOLATED") {
        guard.count();
        assert!(window.app.simulation.next_of_play().is_some(), "{}", window.shown());
        window.keys(".");
    }
    window.keys(".");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
}

#[test]
fn the_delivery_keys_named_by_a_task_work() {
    let mut window = crate::support::window::lessons::first_task("lessons/nobody-wins");
    crate::support::window::lessons::assert_reads(window.keys("1 t"), "< deliver");
    let last = window.view().last_event();
    window.keys("2 < 1");
    assert!(window.view().last_event() > last, "{}", window.shown());
}

#[test]
fn a_new_leader_waits_for_an_entry_of_its_own_term_and_not_for_more_copies_of_an_old_one() {
    let mut window = TestWindow::of(5).sized(180, 50);
    window.keys("1 t s s s s c x=1 Enter s 1 x 2 t s s w");
    window.sees("waiting to commit #2: it is from term 1").sees("its own #3 is on 1 of 5 disks");
}
