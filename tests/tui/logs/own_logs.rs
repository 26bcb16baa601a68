//! Entering logs in the window, reading the answers about them, and playing an answer.

use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::tui::picture::reader::read_row;
use granary::exam::Logs;
use granary::ids::{Index, NodeId};
use granary::session::Simulation;
use granary::session::journal::FileChange;
use granary::session::saved::saving::whole_text;
use granary::tui::screen::screen_reader::screen_reader_text;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::toolkit::picture::placed::Part;

pub const SLIDE: &str = "1 1 2 2 / 1 1 2 / 1 1 3 / 1 / 1 1 3 3";
/// Logs with so many missing terms that the search uses up its budget.
const HARD: &str = "4 4 4 13 13 / 4 4 4 5 14 14 / 4 4 4 5 5 5 / 3 3 3 / 6 6 6 12 12 12 / 3 3 3 / 10 / 3 3 / 4 4 4 5 5 5";

pub fn paste(window: &mut TestWindow, text: &str) {
    window.keys("I");
    window.send(&Input::Paste(text.to_owned()));
}

pub fn with_logs(text: &str) -> TestWindow {
    let mut window = TestWindow::of(5);
    paste(&mut window, text);
    window.keys("Enter");
    window
}

pub fn logs(window: &TestWindow) -> String {
    Logs::of(window.view()).expect("they are within the limits").to_string()
}

fn editor_rows(window: &mut TestWindow) -> String {
    let shown = window.shown();
    let rows = shown.lines().skip(2).map(|row| row.trim_matches([' ', MARK]));
    rows.take_while(|row| !row.is_empty()).collect::<Vec<_>>().join(" / ")
}

/// The terms and commands in a row of typed logs, as they are painted.
fn painted_log(window: &mut TestWindow, name: &str) -> Option<String> {
    let entries = read_row(&window.frame(), name)?.entries.into_iter().map(|entry| entry.text);
    Some(entries.collect::<Vec<_>>().join(" ").trim_end().to_owned())
}

pub fn read_to_end(window: &mut TestWindow) {
    for _ in 0..20 {
        window.keys("n");
    }
    assert_eq!(window.status_line(), "this is the end of the play: X returns to the answers");
}

#[test]
fn all_three_answers_fit_on_the_smallest_normal_screen() {
    let mut window = with_logs(SLIDE).sized(80, 24);
    assert_eq!(logs(&window), SLIDE);
    window.sees("These logs can occur, by term 3.").sees("s1  yes  votes from s1 s2 s4");
    window.sees("s4  no   its own vote only").sees("#1-2 (term 1)  safe");
    window.sees("#3-4 (term 3)  can be lost: s1 can win without them");
    window.keys("End").sees("in flight.");
}

#[test]
fn every_answer_can_be_reached_at_every_size() {
    for (width, height) in [(40, 12), (60, 20), (80, 24), (120, 40), (190, 50)] {
        let mut window = with_logs("1/1/2/2/3/3/4/4/5").sized(width, height);
        window.sees("These logs").keys("9").sees("s9  yes").keys("Right Up").sees("#1 (term 5)");
        window.keys("End").sees("s9 cannot commit").sees("term.");
    }
}

#[test]
fn the_help_and_the_list_of_lessons_offer_the_key() {
    let mut window = TestWindow::of(5).sized(80, 24);
    window.keys("?").sees("enter your own logs").keys("Esc");
    window.keys("L").sees("I own logs").keys("I").sees("Type the term of each entry");
}

#[test]
fn the_editor_begins_with_the_given_logs_and_previews_each_edit() {
    let mut window = with_logs("1 1 / 1 / 1");
    assert_eq!(editor_rows(window.keys("I")), "s1  1 1 / s2  1 / s3  1");
    assert_eq!(painted_log(window.keys("Down Down 2"), "s3").as_deref(), Some("1 2"));
    window.keys("Enter");
    assert_eq!(logs(&window), "1 1 / 1 / 1 2");
    assert_eq!(painted_log(window.keys("I Ctrl-U 7"), "s1").as_deref(), Some("7"));
    assert_eq!(painted_log(&mut window, "s2"), None);
    assert_eq!(editor_rows(&mut window), "s1  7");
}

#[test]
fn a_pasted_table_keeps_its_rows_its_columns_and_its_labels() {
    let mut window = TestWindow::of(5);
    paste(&mut window, "\t10\t11\r\nA\t3\t\r\nB\t3\t4\r\nC\t3\t\r\n");
    window.sees("Your labels: s1 = A, s2 = B, s3 = C.").keys("Enter");
    window.sees("Your labels: s1 = A").sees("#11 (term 4)");
}

#[test]
fn an_error_names_the_line_and_keeps_the_open_run() {
    let mut window = TestWindow::of(5);
    window.line("tick 30");
    paste(&mut window, "1 1\n1 ?");
    window.sees("line 2: ").keys("Enter").sees("line 2: ").keys("Esc");
    assert_eq!(window.view().now().0, 30);
    paste(&mut window, &"1 ".repeat(3000));
    window.sees("too long to paste").keys("Esc");
    window.line("logs 1 / 1").sees("These logs can occur").keys("u");
    assert_eq!(window.view().now().0, 30);
}

#[test]
fn enter_on_a_server_starts_its_election() {
    let mut window = with_logs(SLIDE);
    window.keys("3 Enter").sees("s3 asks for votes").misses("These logs can occur").line("settle");
    assert_eq!(window.leader(), NodeId(3));
    assert_eq!(logs(&window), "1 1 3 / 1 1 3 / 1 1 3 / 1 1 3 / 1 1 3 3");
    window.line("submit city=Oslo; settle");
    assert_eq!(logs(&window), ["1 1 3 4:city=Oslo"; 5].join(" / "));
    window.keys("X").sees("These logs can occur").keys("Down Enter").line("tick 3");
    assert_eq!(window.view().leader(), None);
    window.keys("u u u").sees("These logs can occur");
    assert_eq!(logs(&window), SLIDE);
}

#[test]
fn enter_shows_how_the_logs_came_about_and_how_an_entry_is_lost() {
    let mut window = with_logs(SLIDE);
    window.keys("Enter").sees("Term 1: ");
    assert_eq!(logs(&window), "- / - / - / - / -");
    read_to_end(&mut window);
    assert_eq!(logs(&window), SLIDE);
    window.keys("X Right Up Enter");
    read_to_end(&mut window);
    window.sees("No server has #3-4 from term 3 any more.");
    assert!(!logs(&window).contains('3'), "{}", logs(&window));
    window.keys("X Up Up Enter");
    assert_eq!(window.status_line(), "there is nothing to play: no run loses a safe entry");
}

#[test]
fn playing_many_answers_does_not_push_out_the_first_run() {
    let mut window = TestWindow::of(5);
    window.line("tick 30").line(&format!("logs {SLIDE}"));
    for _ in 0..12 {
        window.keys("Enter X");
    }
    window.keys("u");
    assert_eq!(window.view().now().0, 30);
}

#[test]
fn hidden_answers_are_revealed_one_question_at_a_time() {
    let mut window = TestWindow::of(5);
    paste(&mut window, SLIDE);
    window.keys("Tab").sees("with the answers hidden").keys("Enter");
    window.sees("Can these logs occur?").sees("Which entries are safe?").misses("#1-2");
    window.keys("Down Enter").sees("s1  yes").misses("can occur").misses("can be lost");
    window.keys("Tab").sees("can occur").sees("can be lost");
    window.keys("Tab").sees("Who can win the next election?").misses("s1  yes");
}

#[test]
fn logs_that_servers_cannot_hold_get_their_answer_and_a_table() {
    let mut window = with_logs("1 3 2 / 1");
    assert_eq!(painted_log(&mut window, "s1").as_deref(), Some("1 3 2"));
    window.sees("These logs cannot occur: ").keys("I");
    assert_eq!(editor_rows(&mut window), "s1  1 3 2 / s2  1");
}

#[test]
fn a_long_search_leaves_the_keys_working_and_can_be_stopped() {
    let mut window = TestWindow::of(5);
    paste(&mut window, HARD);
    window.press_and_step("Enter", 1).sees("computing the answers");
    window.press_and_step("2", 1);
    assert!(window.app.has_work() && window.app.ui.selection.server() == NodeId(2));
    window.press_and_step("Esc", 1).sees("Welcome");
    assert!(!window.app.has_work());
}

#[test]
fn a_restored_session_has_its_answers_again() {
    let mut window = with_logs(SLIDE);
    window.keys("1 Enter s");
    let session = whole_text(&window.app.simulation);
    let mut window = TestWindow::at(Simulation::from_session(&session).expect("it is a session"));
    window.finish_work();
    window.assert_tick(1).keys("X").sees("This state can occur");
}

#[test]
fn a_click_selects_an_answer_and_a_screen_reader_hears_it() {
    let mut window = with_logs(SLIDE);
    window.click_on("its own vote only");
    assert_eq!(screen_reader_text(&window.app.view()), "s4 no   its own vote only");
}

#[test]
fn impossible_presets_get_a_warning_in_the_window() {
    let mut window = TestWindow::of(5);
    window.line("new cluster 3; preset s1 log=[1]; preset s2 log=[2]; preset s3 log=[3]");
    assert!(
        window.status_line().starts_with("the preset logs cannot occur"),
        "{}",
        window.status_line()
    );
}

#[test]
fn logs_that_were_only_entered_are_kept_for_the_next_start_and_stay_hidden() {
    let mut window = with_logs(SLIDE);
    window.keys("Tab");
    window.app.simulation.saved_focus = window.app.focus_words();
    let Some(FileChange::Whole(session)) = window.app.simulation.take_file_change() else {
        panic!("nothing is saved");
    };
    let mut window = TestWindow::at(Simulation::from_session(&session).expect("it is a session"));
    window.finish_work();
    assert_eq!(logs(&window), SLIDE);
    window.sees("Can these logs occur?");
}

#[test]
fn a_picture_for_a_slide_has_no_answers() {
    let mut window = with_logs(SLIDE);
    window.keys("W slide.logs.svg");
    let LoopRequest::Save { text, .. } = window.press(Key::plain(KeyCode::Enter)) else {
        panic!("{}", window.shown())
    };
    assert!(text.contains(">s5<") && !text.contains("occur"), "{text}");
    with_logs("2 1").keys("W Enter").sees("there is no run to save");
    let request = with_logs("2 1").keys("W slide.logs.svg").press(Key::plain(KeyCode::Enter));
    assert!(matches!(request, LoopRequest::Save { text, .. } if text.contains(">2<")));
}

#[test]
fn w_does_not_deny_that_a_given_entry_was_committed() {
    let mut window = with_logs("1 2 4 / 1 2 4 / 1 2 4 / 1 / 1 3");
    window.sees("#2 (term 3)  will be lost").keys("Right Up w");
    window.sees("why is #3 not known to be committed?").sees("#3 can no longer be lost");
    window.keys("Esc").sees("These logs can occur");
    // Only s5 ever had this entry, so no leader can have committed it.
    window.keys("Up w").sees("why is #2 not committed?").misses("earlier leader");
    // As in Figure 8, a majority has #2, but it can still be lost, so it was not committed either.
    let mut window = with_logs("1 2 4 / 1 2 / 1 2 / 1 / 1 3");
    window.keys("Right Up Up Up w").sees("#2 from term 2").sees("why is #2 not committed?");
    window.misses("earlier leader");
}

#[test]
fn an_edit_keeps_the_labels() {
    let mut window = with_logs("A: 1 1\nB: -\nC: 1");
    window.keys("I");
    assert_eq!(editor_rows(&mut window), "A: 1 1 / B: - / C: 1");
}

#[test]
fn an_edit_keeps_the_labels_after_servers_are_added() {
    let mut window = with_logs("Ann: 1 / Bob: 2 / Cy: 3");
    window.keys("+").keys("I");
    assert_eq!(editor_rows(&mut window), "Ann: 1 / Bob: 2 / Cy: 3 / S4: - / S5: -");
}

#[test]
fn a_reading_that_may_surprise_gets_a_note() {
    with_logs("11 / 11 / 12").sees("Read as 3 logs: 1 1 / 1 1 / 1 2.");
    with_logs("1 2 3\n1 1 2\n1 1").sees("Read as 3 logs: 1 2 3 / 1 1 2 / 1 1.");
    with_logs("1 2 3 / 1 1 2 / 1 1").misses("Read as");
}

#[test]
fn every_refusal_is_noted_beside_long_logs() {
    let mut window = with_logs(SLIDE).sized(80, 24);
    window.keys("Esc 4 t 2 t s s s");
    for server in [1, 3, 5] {
        window.sees_remark(server, "refused s2 and s4");
    }
}

#[test]
fn a_short_log_beside_a_long_one_does_not_look_empty() {
    let mut window = with_logs(&format!("{} / 10 10", "10 ".repeat(20))).sized(60, 20);
    let has_gap = !window.text_of(Part::Gap(NodeId(2))).is_empty();
    assert!(has_gap || !window.entries_of(2).is_empty(), "{}", window.shown());
}

#[test]
fn a_click_selects_a_server_while_the_cursor_is_on_another_answer() {
    let mut window = with_logs(SLIDE);
    window.keys("Down").click_on("s3 follower").keys("x").assert_status(3, "down 3");
}

#[test]
fn the_soft_line_breaks_of_a_slide_separate_logs() {
    assert_eq!(logs(&with_logs("1 1 2\u{b}1 1\u{c}1")), "1 1 2 / 1 1 / 1");
}

#[test]
fn the_suggested_logs_can_be_read_whatever_their_keys_are() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s1; settle; submit set 1 3; settle")
        .keys("I Ctrl-O Enter")
        .sees("this is the edited state")
        .keys("X");
    window.sees("This state can occur");
}

#[test]
fn long_logs_show_where_they_diverge() {
    let log = |term: &str| format!("{}{}", "1 ".repeat(20), format!("{term} ").repeat(40));
    let rows = with_logs(&format!("{} / {} / {}", log("2"), log("3"), log("3"))).rows();
    let [agreed, differing] = [20, 21].map(|it| rows.column_of(Index(it)).expect("it is shown"));
    assert_ne!(agreed, differing);
}

#[test]
fn n_plays_each_election_to_the_result_that_its_answer_gives() {
    for (text, winners) in [
        (SLIDE, &[true, false, true, false, true][..]),
        ("Ann: 1 2 / Bob: 1", &[true, false]),
        ("leader for term 8: 1 4 / a: 1 4 / b: -", &[true, true, false]),
        ("1 1", &[true]),
    ] {
        let mut window = with_logs(text);
        for (server, wins) in (1..).zip(winners) {
            read_to_end(window.keys(&format!("{server} Enter")));
            assert_eq!(window.view().leader(), wins.then_some(NodeId(server)), "{text}");
            window.sees(&format!("s{server} {}", if *wins { "wins" } else { "cannot win" }));
            window.keys("X").sees("Answers");
        }
    }
}

#[test]
fn now_describes_an_election_that_is_stepped_by_hand() {
    let mut window = with_logs("1 1 2 / 1 3 / 1");
    assert!(window.keys("2 Enter s s s s s").summary().contains("s1 deleted #2-3"));
    window.keys("n").sees("Can s2 win?");
    read_to_end(&mut window);
    window.sees("s2 wins");
}
