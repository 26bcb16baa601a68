//! The action menu and the lists: which rows they have, and that a row does what it says, keeps its place, and has room.

use crate::support::look::focused_heading;
use crate::support::window::TestWindow;
use crate::support::window::lessons::first_task;
use crate::support::window::overlays::choose_from_menu;
use crate::support::window::scenarios::with_stored_key;
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::Part;

fn after(statements: &str) -> TestWindow {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle").line(statements);
    window
}

fn hold_count(window: &TestWindow) -> usize {
    window.view().network().holds().count()
}

#[test]
fn releasing_a_message_ends_only_the_hold_that_the_row_names() {
    let mut window = after("hold s3->s1; hold s1->* append; heartbeat s1; flush; submit x=1");
    window.keys("Tab j A").sees("release s1->* append").keys("o");
    assert_eq!(
        (hold_count(&window), window.status_line().as_str()),
        (1, "release s1->* append: done")
    );

    let mut window = after("hold s1->*; hold s1->s2 append; submit x=1");
    window.keys("Tab o");
    assert!(
        window.status_line().ends_with("another hold still has this message"),
        "{}",
        window.status_line()
    );
    window.keys("o");
    assert_eq!(hold_count(&window), 0);
}

#[test]
fn leadership_is_offered_only_to_a_server_that_the_leader_reaches() {
    for fault in ["crash s2", "pause s2", "isolate s2", "cut s2->s1"] {
        let mut window = after(fault);
        window.keys("1 A").sees(":transfer s1 s3").keys("2").misses(":transfer");
    }
    after("crash s2 s3").keys("1 A").misses(":transfer").sees("(no voter is ready)");
}

#[test]
fn every_action_keeps_its_row_whatever_is_possible() {
    let places = |statements: &str| {
        let mut window = after(statements);
        window.keys("1 A");
        ["take a snapshot", "add a new server", "remove it", "wipe its"]
            .map(|name| window.position_of(name))
    };
    let usual = places("tick");
    for statements in ["snapshot s1", "crash s1", "elect s2; settle", "crash s2 s3; pause s1"] {
        assert_eq!(places(statements), usual, "{statements}");
    }
}

#[test]
fn an_impossible_action_gives_its_reason_and_does_nothing() {
    let mut window = after("snapshot s1");
    let before = window.view().trace_hash();
    window.keys("1 A j j j j j").sees("Not now: nothing to add.").keys("Enter").sees("Actions");
    assert_eq!(window.status_line(), "not now: nothing to add");
    assert_eq!(window.view().trace_hash(), before);
}

#[test]
fn the_menu_stays_with_its_server_when_the_leader_changes() {
    let mut window = after("tick");
    window.keys("A");
    window.app.simulation.queue_line("elect s2; settle").expect("these are statements");
    window.finish_work();
    window.assert_status(2, "LEADER 2");
    assert_eq!(window.app.ui.selection.server(), NodeId(1));
}

#[test]
fn long_lists_take_the_whole_lower_half_of_a_small_screen() {
    for key in ["L", "S", "!"] {
        for (width, height) in [(60, 20), (80, 24)] {
            let mut window = TestWindow::of(5).sized(width, height);
            assert_eq!(window.keys(key).layout().reading_area.map(|area| area.width), Some(width));
            window.keys("Esc").sees("─ Store ");
        }
    }
}

#[test]
fn the_columns_of_the_lecture_have_headings() {
    let mut window = TestWindow::shipped("lecture");
    window.app.ui.display.set_presenting(true);
    assert!(window.text_of(Part::Heading).contains("role term"), "{}", window.shown());
}

#[test]
fn a_reason_is_never_cut() {
    for (width, height) in [(60, 20), (80, 24), (120, 40)] {
        for statements in ["tick", "elect s2; settle; isolate s1", "elect s2; settle; pause s1"] {
            let mut window = TestWindow::of(3).sized(width, height);
            window.line(statements).keys("1 A Up").sees("this is the top");
            let shown = window.shown();
            let mut reasons =
                shown.lines().filter_map(|line| line.split('│').next()?.rsplit_once(" ("));
            assert!(reasons.all(|(_, why)| why.trim_end().ends_with(')')), "{shown}");
        }
    }
}

#[test]
fn a_server_can_be_replaced_using_only_the_menu() {
    let mut window = with_stored_key();
    choose_from_menu(&mut window, "add a new server, s4").pass_ticks(9);
    choose_from_menu(&mut window, "promote s4").pass_ticks(9);
    choose_from_menu(window.keys("3"), "remove it").pass_ticks(9);
    window.line("expect s1 voters={s1 s2 s4} learners={} commit=5").sees("holds");
}

#[test]
fn the_menu_reads_transfers_and_takes_snapshots() {
    let mut window = with_stored_key();
    choose_from_menu(&mut window, "read a key").keys("Enter").pass_ticks(3);
    window.sees("read x at s1  value 5");
    choose_from_menu(window.keys("2"), "transfer leadership").pass_ticks(9);
    assert_eq!(window.leader(), NodeId(2));
    choose_from_menu(&mut window, "take a snapshot").line("expect s2 first=4").sees("holds");
    choose_from_menu(window.keys("3 Right Left"), "snapshot up to here")
        .line("expect s3 first=3")
        .sees("holds");
}

#[test]
fn the_first_page_of_the_menu_lists_the_actions_without_a_key() {
    let mut window = with_stored_key();
    window.keys("2 A").sees(&focused_heading(&["Actions", "s2"]));
    for words in
        ["read a key", "take a snapshot", "transfer leadership", "remove it", "add a new server"]
    {
        window.sees(words);
    }
    window
        .keys("3")
        .sees(&focused_heading(&["Actions", "s3"]))
        .keys("x")
        .misses("Actions")
        .assert_status(3, "down 1");
    window.keys("A").sees("Restart the selected server").sees("(s3 is down)");
}

#[test]
fn in_a_task_the_menu_lists_only_allowed_actions() {
    let mut window = first_task("lessons/replacing-a-server");
    window.sees("A actions").keys("5 A").sees("promote s5").misses("crash it").misses("add a new");
}

#[test]
fn the_clock_pauses_while_the_menu_is_open() {
    let mut window = with_stored_key();
    assert!(!window.keys("space A").app.ui.clock.is_running());
    assert!(window.keys("Down Down Enter").app.ui.clock.is_running());
}

#[test]
fn the_menu_says_when_an_action_is_refused() {
    let mut window = with_stored_key();
    choose_from_menu(&mut window, "add a new server");
    choose_from_menu(window.keys("3"), "remove it");
    assert!(window.status_line().starts_with("remove s3: refused"), "{}", window.status_line());
}

#[test]
fn the_menu_is_visible_over_a_zoomed_pane() {
    with_stored_key().keys("z A").sees("crash it").keys("Esc").misses("─ Store ");
}
