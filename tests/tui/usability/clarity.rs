//! Clarity of the window: few panes at first, no text cut off without a mark, and task feedback in the author's words.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, first_task};
use crate::support::window::scenarios::after;
use granary::session::TaskState;
use granary::tui::panes::Pane;

fn has_time(window: &mut TestWindow) -> bool {
    window.layout().place(Pane::Time).is_some()
}

#[test]
fn the_time_pane_is_shown_by_default_only_on_large_screens_and_v_shows_and_hides_it() {
    for (size, at_first) in
        [((60, 20), false), ((80, 24), false), ((120, 40), true), ((200, 60), true)]
    {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        assert_eq!(has_time(window.line("tick 20")), at_first, "{size:?}");
        // States, which comes after Time, has the same pane.
        for is_shown in [true, !at_first, at_first] {
            assert_eq!(has_time(window.keys("v")), is_shown, "{size:?}");
        }
        let mut lesson = TestWindow::shipped("lessons/first-election").sized(size.0, size.1);
        assert!(!has_time(lesson.keys("PgDn")), "{size:?}");
        assert!(has_time(lesson.misses("Why s1").keys("v")), "{size:?}");
    }
}

#[test]
fn why_wraps_a_step_and_its_reason_instead_of_cutting_them() {
    for size in [(60, 20), (80, 24)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.line("tick 19; submit x=5; tick 2").sees("own term 1 (§5.4.2)").misses("…");
        window.line("add s6; tick 9; remove s2; tick 2").sees("steps down");
    }
}

#[test]
fn a_truncated_reason_keeps_its_section_reference() {
    TestWindow::of(5).sized(40, 12).line("tick 19; submit x=5; tick 2").sees("… (§5.4.2)");
}

#[test]
fn a_refused_vote_keeps_its_reason_when_other_events_follow() {
    let mut window = TestWindow::of(5);
    window
        .line("elect s1; settle; isolate s5; submit x=1; settle; crash s2; heal; elect s5; tick 2");
    window.sees("log is shorter");
}

#[test]
fn why_hides_a_lessons_setup_until_the_user_scrolls_to_it() {
    let mut window = TestWindow::shipped("lessons/reading-without-the-log");
    window.keys("PgDn").sees(" earlier ").misses("commits #2");
    window.keys("PgDn").sees("is asked to read x").misses("commits #2");
    window.keys("Tab Tab Tab g").sees("starts an election");
}

#[test]
fn requests_are_named_by_their_command_instead_of_their_number() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit x=5; settle; read x; settle");
    window.sees("answers x=5").sees("answers the read of x").misses("r1").misses("r2");
}

#[test]
fn entries_keep_client_numbers_and_changes_of_members_when_the_log_is_long() {
    first_task("lessons/asked-twice").sees("y=3 c1:2").sees("y=4 c2:2");
    first_task("lessons/replacing-a-server").sees("-s1").sees("#9");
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

fn is_done(window: &TestWindow) -> bool {
    matches!(window.app.simulation.task_state(), Some(TaskState::Done { .. }))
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
fn ticks_in_quick_succession_do_not_close_an_alarm() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term").line("elect s1; elect s2").hold("s", 6, 300);
    window.sees("✗ VIOLATED").keys("s").misses("✗ VIOLATED");
}

#[test]
fn the_lecture_explains_an_entry_lost_in_a_crash_and_shows_that_the_clock_runs() {
    let mut window = TestWindow::shipped("lecture");
    window.app.present_lecture();
    window.press_until("PgDn", |it| it.shown().contains("14 of 44"));
    window.keys("x").pass_ticks(2);
    window.sees("clock running").sees("s3 crashed before entry 3 was on its");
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
fn the_write_key_suggests_a_new_value_each_time() {
    TestWindow::of(3).line("elect s1; settle").keys("c Enter c").sees("client> x=6");
}

#[test]
fn going_back_stops_at_the_start_of_a_task() {
    let mut window = first_task("lessons/reading-without-the-log");
    window.keys("s s b b b").sees("Your turn").sees("this is the start of the task");
    window.keys("PgUp b").sees(": n goes on");
}

#[test]
fn a_scrolled_log_is_marked_in_every_row_that_has_hidden_entries() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; crash s3; repeat 30: submit x=$i");
    assert!(
        window.row("s1").contains('…') && !window.row("s3").contains('…'),
        "{}",
        window.shown()
    );
    assert!(window.line("settle").row("s2").contains('…'), "{}", window.shown());
}

#[test]
fn the_header_says_that_an_invariant_is_broken_and_still_names_the_leaders() {
    let mut window = TestWindow::shipped("figure-10");
    let mut guard = LoopGuard::new("the text");
    while !window.shown().contains("s1 s5 lead term 2") {
        guard.count();
        assert!(window.app.simulation.next_of_play().is_some(), "{}", window.shown());
        window.keys("PgDn");
    }
    window.sees("1 rule off  VIOLATED quorums-overlap");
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
fn a_candidates_details_list_its_votes_once() {
    let mut window = TestWindow::shipped("figure-2").sized(120, 40);
    window.keys("PgDn Tab").sees("the focus is on Servers").keys("Enter");
    window.sees("Its election votes s1 ▮▯· 1 of 3, 2 needed");
    assert_eq!(window.shown().matches("2 needed").count(), 1, "{}", window.shown());
}

#[test]
fn a_cut_whose_servers_do_not_fit_the_heading_is_only_counted() {
    let mut window = after(5, "cut s1->s4");
    window.sees("─ cut s1->s4 ─");
    window.sized(60, 20).sees("─ 1 cut ─");
}
