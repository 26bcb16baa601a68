//! Usability regressions from self-study: comparing branches, tasks, the lesson list, and reasons in the Why pane.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, first_task};
use granary::tui::input::{Input, Key, KeyCode};
use granary::tui::panes::Pane;
use granary::tui::update::LoopRequest;

/// An alarm stops the run in the middle of a tick.
#[test]
fn an_action_key_takes_effect_at_once_after_an_alarm() {
    let mut window = TestWindow::of(5);
    window.line("break one-vote-per-term").line("isolate s5").line("elect s1; elect s2");
    window.keys("s").sees("✗ VIOLATED").keys("H");
    assert!(!window.status_line().contains("still running"), "{}", window.status_line());
    assert!(!window.view().network().has_cuts());
}

#[test]
fn the_lesson_list_returns_to_the_users_own_run_from_anywhere_in_a_play() {
    let mut window = TestWindow::of(3);
    window.line("elect s2").keys("s s s").sees("s2 leads");
    window.keys("L 1 Enter PgDn PgDn PgDn L").sees("u go back").keys("u").sees("s2 leads");
    window.keys("L").misses("u go back").keys("u").sees("nothing was open before this");
}

#[test]
fn a_play_without_texts_names_the_key_for_its_next_line() {
    let mut window = TestWindow::playing("title \"Mine\"\nelect s1\ntick 3\nexpect leader s1\n");
    window.sees("press . for its next line").keys(". .").sees("s1 leads");
    // A play with texts needs no such hint.
    TestWindow::shipped("figure-8").misses("press . for its next line");
}

#[test]
fn a_restart_is_not_shown_as_if_a_commit_had_been_undone() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s1; settle; submit set x 1; settle; crash s2; restart s2")
        .keys("b b")
        .line("tick 3");
    window.keys("B c c").sees("knows to be committed: up to #2 here, none there");
}

/// A load retries by itself, and the user has not sent a request.
#[test]
fn a_load_without_a_leader_shows_no_refusal() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; load 1").keys("1 x s s s");
    assert!(!window.status_line().contains("refused"), "{}", window.status_line());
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
fn acting_on_a_heading_in_the_rule_list_says_that_it_is_a_heading() {
    let mut window = TestWindow::of(3);
    for key in ["b", "Enter"] {
        window.keys("!").click_on("Begin with these").keys(key);
        assert_eq!(window.status_line(), "this is a heading: choose a line below it");
    }
}

#[test]
fn a_click_in_the_time_pane_seeks_to_that_moment() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle; tick 40").keys("Tab Tab Tab Up Up Up");
    assert!(!window.app.ui.follows_newest);
    let (before, area) = (window.view().now(), window.layout().inner(Pane::Time));
    window.send(&Input::Click { column: area.x + 12, row: area.y });
    window.finish_work();
    assert!(window.view().now() < before, "{}", window.shown());
    assert!(window.app.ui.follows_newest);
}

#[test]
fn the_lesson_list_switches_back_to_the_previous_run() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s2")
        .keys("s s s")
        .line("new")
        .line("elect s3")
        .keys("s s s")
        .sees("s3 leads");
    window.keys("L u").sees("s2 leads").keys("L u").sees("s3 leads");
}

#[test]
fn every_client_left_without_an_answer_is_named() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle; partition s1 | s2 s3; submit s1 set x 6; submit s1 set x 7");
    window.line("elect s2; settle; heal; settle; tick 3");
    window.sees("leaves the client of x=6 without").sees("leaves the client of x=7 without");
}

/// The selection follows the leader only until the user acts on a server.
#[test]
fn the_selection_stays_on_the_server_that_was_acted_on() {
    let mut window = TestWindow::of(5);
    window.line("elect s2; settle").keys("i space").pass_ticks(60);
    assert_ne!(window.leader().0, 2);
    window.keys("space i");
    assert!(!window.view().network().has_cuts(), "s2 is let back in");
}

#[test]
fn two_branches_are_compared_at_the_same_tick() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle").keys("s s s s s s").keys("b b b").line("submit s1 set x 1");
    window.keys("s B Up c").sees("here and there, at tick 4");
}

#[test]
fn the_help_search_ranks_a_match_by_name_first() {
    let mut window = TestWindow::of(3);
    window.keys("? r u l e Enter").sees("Begin with these");
}

/// All pages of the comparison with the selected branch.
fn comparison(window: &mut TestWindow) -> Vec<String> {
    let mut pages = vec![window.keys("c").reading_column()];
    let mut guard = LoopGuard::new("the last page");
    while window.reading_column().contains("more line") {
        guard.count();
        pages.push(window.keys("c").reading_column());
    }
    pages
}

#[test]
fn a_comparison_uses_the_announced_tick_and_starts_with_the_network() {
    let mut window = TestWindow::of(5);
    window.line("tick 16").keys("p 12|345 Enter c x=9 Enter").line("tick 24");
    window.keys("u u u c x=9 Enter s s s B").sees("c compares both at tick 19.");
    let pages = comparison(&mut window);
    let first = "at tick 19 network: no link cut here, split 12│345 there s2: store has x=9 here, no x there";
    assert!(pages[0].contains(first), "{pages:#?}");
    // No page ends within a sentence.
    for page in &pages[..pages.len() - 1] {
        assert!(page.contains(" there c: "), "{page}");
    }
}

#[test]
fn the_current_branch_is_compared_at_its_end() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; tick").line("crash s2; tick").keys("b B");
    window
        .sees("c compares that with this moment")
        .keys("Esc b B c")
        .sees("s2: follower here, down there");
}

#[test]
fn a_comparison_marks_a_stale_leader_as_stale() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; isolate s1").line("elect s2; settle").keys("u u").line("tick");
    let pages = comparison(window.keys("B")).concat();
    assert!(pages.contains("s1: leader here, stale leader there"), "{pages}");
}

#[test]
fn a_command_word_typed_after_c_is_not_taken_for_a_store_key() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle").keys("c set x 5 Enter c get x Enter");
    window.sees("is asked to get x").misses("get=x");
    window.keys("c read x Enter").sees("is asked to read x");
    window.keys("c del x Enter").sees("is asked to delete x");
    window.keys("c get=5 Enter").sees("is asked to set get=5");
    window.line("submit set del 7").sees("is asked to set del=7");
}

#[test]
fn the_last_step_of_the_manuals_tour_quits() {
    let manual = include_str!("../../../assets/manual/window.md");
    let step = manual.lines().find(|line| line.starts_with("6. ")).expect("it has six steps");
    let keys: Vec<_> = step.split('`').skip(1).step_by(2).collect();
    let (last, before) = keys.split_last().expect("it names keys");
    let mut window = TestWindow::of(5);
    window.keys(&before.join(" "));
    assert_eq!(window.press(Key::char(last.parse().expect("a letter"))), LoopRequest::Quit);
    TestWindow::of(5).keys("? q q").sees("Esc closes the help");
}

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

const EXERCISE: &str = "title \"Lead\"\ncluster 3\nelect s1\nsettle\nisolate s2\n\
    goal leader s3 \"Make s3 lead.\"\nallow elect heal crash 1\nhint \"Key t.\"\n";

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
    window.app.saved("ada.play", Ok(()));
    assert_eq!(window.status_line(), "saved ada.play: you say that it cannot be done");
}

#[test]
fn the_lesson_search_matches_titles_first_and_mentions_further_matches() {
    let mut window = TestWindow::of(5);
    window.keys("L / figure Enter").sees("▌ 10 Figure 7").sees("matches: n goes to the next");
    window.keys("n").sees("▌ 11 Figure 8");
}

#[test]
fn the_same_solution_with_a_different_value_is_not_called_an_alternative() {
    let play = "cluster 3\nelect s1\nsettle\ngoal s1 commit=2 \"Write.\"\n\
        solve: submit s1 set y 4\nsolve: flush\nnote \"It is committed.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn c y=1 Enter").line("flush").sees("Done").keys("PgDn");
    assert_reads(&mut window, "Solved. The lesson continues with y=4.");
}

#[test]
fn the_rule_list_opens_on_the_lessons_rule() {
    let mut window = first_task("lessons/figure-8");
    window.keys("!").sees("commit-own-term-only (");
    first_task("lessons/more-than-half-of-all").keys("!").sees("one-vote-per-term (");
}

#[test]
fn a_reason_below_other_rows_names_its_event() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.line("elect s1; settle; submit x=5; settle").keys("/ appends Enter");
    window.app.ui.scroll_of_mut(Pane::Why).top = window.app.ui.scroll_of(Pane::Why).cursor;
    window.sees("append #2 from s1 because their logs match");
}

#[test]
fn a_lost_vote_request_names_only_the_servers_that_it_misses() {
    let mut window = TestWindow::of(5);
    window.line("crash s2 s3 s4; elect s1; tick").sees("s1's vote request to s2 s3 s4 is lost");
}

#[test]
fn the_reason_for_a_vote_gives_both_conditions() {
    let mut window = TestWindow::of(5);
    window.line("elect s2; tick").sees("because they were free to vote, and their logs");
    window.sees("are empty (§5.4.1)").misses("both logs");
}

#[test]
fn a_crash_says_who_caused_it() {
    TestWindow::of(3).keys("x").sees("because you asked for it; it");
}

#[test]
fn the_store_pane_says_when_stores_differ() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; isolate s3; submit x=1; settle").keys("K").sees("1 key differs");
}

#[test]
fn errors_about_new_servers_suggest_the_next_free_name() {
    let mut window = TestWindow::of(3);
    window.line("cluster 7").sees("`add s4` adds a server").keys("Esc");
    window.line("add server").sees("the next new one, `s4`");
}
