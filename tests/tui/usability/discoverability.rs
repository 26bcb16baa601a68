//! Discoverability of features through the help, its search, the action menu and the message list.

use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use granary::ids::NodeId;
use granary::session::TaskState;

fn with_a_key() -> TestWindow {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit x=5; settle");
    window
}

/// Opens the action menu, moves down to the line with `words`, and presses Enter.
#[track_caller]
fn choose<'w>(window: &'w mut TestWindow, words: &str) -> &'w mut TestWindow {
    window.keys("A");
    let is_chosen = |line: &str| line.split('▌').skip(1).any(|rest| rest.contains(words));
    for _ in 0..20 {
        if window.shown().lines().any(is_chosen) {
            return window.keys("Enter");
        }
        window.keys("Down");
    }
    panic!("no action `{words}` on:\n{}", window.shown());
}

#[test]
fn the_help_opens_with_one_page_of_the_most_important_keys() {
    for (width, height) in [(80, 24), (120, 30), (200, 60)] {
        let mut window = TestWindow::of(5).sized(width, height);
        let shown = window.keys("?").misses("…").misses("more: Down").shown();
        for key in "space s e b u 1-9 x r t < A c K p i H w L PgDn I W q".split(' ') {
            assert_eq!(shown.matches(&format!(" {key}  ")).count(), 1, "{key}:\n{shown}");
        }
        window.click_on("list the lessons").keys("Enter").sees("Lessons and plays");
    }
    TestWindow::of(5).sized(40, 12).keys("?").sees("more: Down").hold("Down", 30, 500).sees("quit");
}

#[test]
fn one_key_of_the_help_lists_all_keys_and_none_is_cut() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys("?").misses("redo").keys("*").sees("redo").sees(" more: Down");
    for _ in 0..8 {
        window.misses("…").misses("these keys wait").keys("PgDn");
    }
    window.misses("more: Down").keys("Esc").sees("Network and clients");
    window.keys("* quorum").sees("More than half").keys("Esc").misses("Help");
}

#[test]
fn the_list_shows_all_lessons_at_once() {
    for (width, height) in [(80, 24), (100, 24), (120, 30), (120, 40)] {
        let mut window = TestWindow::of(9).sized(width, height);
        window.keys("L");
        for lesson in granary::session::LESSONS {
            let play = granary::play::parse_play(lesson.text).expect("it is a play");
            window.sees(&play.title.expect("it has a title"));
        }
        window.keys("Right").misses("▌ 1 What").keys("Left").sees("▌ 1 What");
        window.click_on("21 Snapshots").sees("▌ 21 Snapshots").keys("G").misses("▾");
    }
    TestWindow::of(5).sized(40, 12).keys("L 22").sees("▌ 22 ");
}

#[test]
fn the_help_search_finds_actions_and_enter_runs_them() {
    let mut window = with_a_key();
    window.keys("? snapshot Enter").misses("Help");
    assert!(window.view().node(NodeId(1)).is_some_and(|node| node.snapshot().is_some()));
    window.keys("? add Enter");
    assert_eq!(window.view().node_count(), 4);
    window.keys("? member").sees("remove it").sees("add a new server").sees("lesson 20");
}

#[test]
fn the_help_search_finds_statements_lessons_and_settings_and_enter_runs_them() {
    let mut window = TestWindow::of(3);
    window.keys("t ? flush Enter");
    assert!(window.view().leader().is_some());
    window.keys("? loss Enter Enter");
    window.sees("10 %");
    window.keys("? prevote Enter").sees(":new set prevote on").keys("Enter");
    assert!(window.view().setup().node.prevote);
    window.keys("? asked space twice Enter").sees("19 Asked twice");
}

#[test]
fn typing_a_header_setting_explains_how_to_apply_it() {
    let mut window = TestWindow::of(3);
    window.line("set prevote on").sees("`new set prevote on`").keys("Esc");
    window.line("new cluster 12").sees("at most 9 servers").keys("Esc");
    window.line("new crash s1").sees("takes only settings").keys("Esc");
    assert_eq!(window.line("new cluster 7").view().node_count(), 7);
}

#[test]
fn a_server_can_be_replaced_using_only_the_menu() {
    let mut window = with_a_key();
    choose(&mut window, "add a new server, s4").pass_ticks(9);
    choose(&mut window, "promote s4").pass_ticks(9);
    choose(window.keys("3"), "remove it").pass_ticks(9);
    window.line("expect s1 voters={s1 s2 s4} learners={} commit=5").sees("holds");
}

#[test]
fn the_menu_reads_transfers_and_takes_snapshots() {
    let mut window = with_a_key();
    choose(&mut window, "read a key").keys("Enter").pass_ticks(3);
    window.sees("read x at s1  value 5");
    choose(window.keys("2"), "transfer leadership").pass_ticks(9);
    assert_eq!(window.leader(), NodeId(2));
    choose(&mut window, "take a snapshot").line("expect s2 first=4").sees("holds");
    choose(window.keys("3 Right Left"), "snapshot up to here")
        .line("expect s3 first=3")
        .sees("holds");
}

#[test]
fn the_first_page_of_the_menu_lists_the_actions_without_a_key() {
    let mut window = with_a_key();
    window.keys("2 A").sees("Actions ━ s2");
    for words in
        ["read a key", "take a snapshot", "transfer leadership", "remove it", "add a new server"]
    {
        window.sees(words);
    }
    window.keys("3").sees("Actions ━ s3").keys("x").misses("Actions").sees("s3  ✗ DOWN");
    window.keys("A").sees("Restart the selected server").sees("(s3 is down)");
}

#[test]
fn in_a_task_the_menu_lists_only_allowed_actions() {
    let mut window = first_task("lessons/replacing-a-server");
    window.sees("A actions").keys("5 A").sees("promote s5").misses("crash it").misses("add a new");
}

#[test]
fn a_message_can_be_selected_from_the_list_and_delivered() {
    let mut window = first_task("lessons/nobody-wins");
    window.keys("1 t 2 t 3 t Tab").sees("s1▸s2 vote request").sees("s3▸s5 vote request");
    choose(window.click_on("s2▸s5"), "deliver it now").misses("s2▸s5").pass_ticks(2);
    assert!(matches!(window.app.simulation.task_state(), Some(TaskState::Done { .. })));
}

#[test]
fn displayed_notation_can_be_typed_and_a_bare_verb_applies_to_the_selected_server() {
    let mut window = with_a_key();
    window.line("split 1│23").sees("split 1│23").line("heal; cut s1->s3").sees("cut s1->s3");
    window.keys("2").line("snapshot").line("expect s2 first=3 and s1 first=1").sees("holds");
}

#[test]
fn the_clock_pauses_while_the_menu_is_open() {
    let mut window = with_a_key();
    assert!(!window.keys("space A").app.ui.is_running);
    assert!(window.keys("Down Down Enter").app.ui.is_running);
}

#[test]
fn the_help_search_prefers_a_whole_word_match() {
    with_a_key().keys("? new Enter").sees(":new ");
}

#[test]
fn the_help_search_finds_related_words_and_glossary_entries() {
    with_a_key().keys("? replace space a space server").sees("lesson 20");
    with_a_key().keys("? speed").sees("clock faster");
    with_a_key().keys("? term").sees("A numbered period that begins with an election");
}

#[test]
fn the_menu_says_when_an_action_is_refused() {
    let mut window = with_a_key();
    choose(&mut window, "add a new server");
    choose(window.keys("3"), "remove it");
    assert!(window.status_line().starts_with("remove s3: refused"), "{}", window.status_line());
}

#[test]
fn a_removed_server_that_does_not_know_it_is_marked() {
    let mut window = with_a_key();
    window.line("crash s3; remove s3; settle");
    assert!(window.row("s3").contains("○ out"), "{}", window.shown());
}

#[test]
fn the_menu_is_visible_over_a_zoomed_pane() {
    with_a_key().keys("z A").sees("crash it").keys("Esc").misses("Network");
}

#[test]
fn a_newly_opened_lesson_names_the_key_that_starts_it() {
    with_a_key().keys("3 L 4 Enter").sees(" n  next").misses("is selected");
}
