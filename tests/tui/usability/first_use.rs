//! Usability regressions from first use: typing commands, the help, branches, and wording on the screen.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::settings::Setup;
use granary::ids::{NodeId, Term};
use granary::session::Simulation;
use granary::tui::input::{Input, Key, KeyCode};
use granary::tui::keymap::{HelpLine, help};
use granary::tui::prompt::Prompt;
use granary::tui::theme::{Palette, Theme};
use granary::tui::update::{App, LoopRequest};

/// Drives an app of five servers by single keys.
struct Driver {
    app: App,
}

impl Driver {
    fn begin() -> Self {
        let app = App::new(Simulation::new(Setup::paper()));
        Self { app }
    }

    fn press(&mut self, key: Key) {
        self.app.prepare_frame(80, 24);
        self.app.update(&Input::Key(key));
        let mut guard = LoopGuard::for_steps("the end of the work");
        while let Some(said) = self.app.simulation.run_until_idle() {
            guard.count();
            self.app.report(said);
        }
    }

    fn keys(&mut self, keys: &str) -> &mut Self {
        for letter in keys.chars() {
            self.press(Key::char(letter));
        }
        self
    }

    /// Opens a prompt with `key`, types `text` and runs it.
    fn line(&mut self, key: char, text: &str) -> &mut Self {
        self.keys(&key.to_string()).keys(text).enter()
    }

    fn enter(&mut self) -> &mut Self {
        self.press(Key::plain(KeyCode::Enter));
        self
    }

    fn leader(&self) -> Option<NodeId> {
        self.app.simulation.view().leader()
    }

    fn is_up(&self, node: u64) -> bool {
        self.app.simulation.view().node(NodeId(node)).is_some_and(granary::cluster::NodeView::is_up)
    }

    fn typed(&self) -> Option<&str> {
        self.app.ui.prompt.as_ref().map(Prompt::text)
    }

    /// The error shown in the open prompt.
    fn failure(&self) -> String {
        let prompt = self.app.ui.prompt.as_ref();
        prompt.map_or(String::new(), |prompt| prompt.error().to_owned())
    }
}

#[test]
fn both_sides_of_a_split_can_be_written_to() {
    let mut walk = Driver::begin();
    walk.line(':', "elect s1; settle");
    walk.line('p', "12|345");
    walk.line(':', "elect s3; flush");
    assert_eq!(walk.leader(), Some(NodeId(3)));

    walk.keys("3c");
    assert_eq!(walk.typed(), Some("x=5"));
    walk.keys("x 3").enter();
    walk.keys("4c");
    assert_eq!(walk.typed(), Some("x=6"), "s4 does not lead");
    walk.keys("y 4").enter();
    walk.keys("1c");
    assert_eq!(walk.typed(), Some("x=7"), "s1 still leads term 1");
    walk.keys("x 1").enter();

    let log_of =
        |node| walk.app.simulation.view().node(NodeId(node)).map(granary::cluster::NodeView::log);
    let lasts = [log_of(1), log_of(3)].map(|log| log.map(|log| log.last_index().0));
    assert_eq!(lasts, [Some(2), Some(4)]);
}

#[test]
fn a_split_into_one_group_is_refused() {
    let mut walk = Driver::begin();
    walk.line('p', "12345");
    assert_eq!(walk.failure(), "a split needs at least two groups, such as 12|345");
    assert_eq!(walk.typed(), Some("12345"));
}

#[test]
fn common_command_words_from_other_programs_work() {
    let mut walk = Driver::begin();
    assert_eq!(walk.line(':', "kill s2").typed(), None);
    assert!(!walk.is_up(2));
    walk.line(':', "partition 12|345").line(':', "heal").line('p', "s1 s2 | s3 s4 s5");
    assert_eq!(walk.typed(), None);
    walk.line('c', "x=5");
    assert_eq!(walk.typed(), None);
    walk.line(':', "help");
    assert!(walk.app.ui.top().is_some());
    for word in ["q", "quit ", "exit"] {
        let mut walk = Driver::begin();
        walk.keys(":").keys(word);
        walk.app.prepare_frame(80, 24);
        let enter = Input::Key(Key::plain(KeyCode::Enter));
        assert_eq!(walk.app.update(&enter), LoopRequest::Quit, "{word}");
    }
}

#[test]
fn a_key_without_effect_names_the_server_and_the_key_to_use() {
    let mut walk = Driver::begin();
    walk.keys("4r");
    let answer = walk.app.ui.status.as_ref().map(|line| line.text.as_str());
    assert_eq!(answer, Some("s4 is up: x crashes it"));
}

#[test]
fn with_timers_off_the_window_says_why_nothing_happens() {
    let mut window = TestWindow::playing("cluster 5\nset election off\ntick 3");
    window.sees("no leader, timers off").keys("space");
    assert!(window.status_line().contains("only t starts an election"), "{}", window.status_line());
    window.keys("space t").line("settle").misses("timers off");
}

#[test]
fn the_header_and_the_network_show_the_same_groups() {
    let mut window = after(5, "tick 20; partition s1 | s2 | s3 s4 s5; crash s1");
    window.sees("split 1│2│345").sees("Network ─ 1│2│345");
}

#[test]
fn a_command_is_shown_in_full_when_it_fits() {
    let mut window = after(5, "elect s1; settle; submit set x three").sized(120, 40);
    window.sees("▏1  x=three");
    window.line("load 1").line("tick 30").misses("x=three");
}

#[test]
fn an_invalid_write_shows_examples() {
    let mut window = after(5, "elect s1; settle");
    window.keys("c hello Enter").sees("set KEY VALUE");
}

#[test]
fn a_long_step_keeps_its_most_important_part() {
    let mut window = after(5, "elect s1; tick; tick; tick");
    window.sees("append #1 from s1").misses("the leade…");
    window.line("partition s1 | s2 | s3 s4 s5").sees("split into s1 | s2 | s3 s4 s5");
}

#[test]
fn the_help_explains_symbols_and_marks_active_keys() {
    let mut window = TestWindow::of(5);
    window.keys("? heartbeat").sees("an append without entries");
    let view = window.app.view().beneath();
    let is_active = |words: &str| match &help(words, &view)[1].line {
        HelpLine::Key { active, .. } => *active,
        HelpLine::Group(name) => panic!("{name} is a heading"),
    };
    assert!(!is_active("choose this answer") && !is_active("close the alarm"));
    assert!(is_active("advance the clock by one"));
}

#[test]
fn the_help_shows_symbols_in_ascii_when_the_screen_does() {
    let mut window = TestWindow::of(5);
    window.app.ui.preferences.theme = Theme::new(Palette::Never, true);
    window.keys("? candidate").sees("C o");
    assert!(window.shown().is_ascii(), "{}", window.shown());
    window.keys("Esc Esc ? learner").sees("n ");
    assert!(window.shown().is_ascii(), "{}", window.shown());
}

#[test]
fn a_comparison_says_which_branch_it_compares_with() {
    let mut window = after(5, "elect s1; settle; tick; crash s1; tick 3");
    window.keys("u u").line("isolate s2");
    // The list opens on the other branch, because the current one has nothing to compare.
    let differs = "s1: leader here, down there";
    window
        .keys("B")
        .sees("c compare")
        .keys("c")
        .sees("here and there, at tick 1")
        .sees(differs)
        .click_on("isolate s2");
    window.misses(differs);
    window.keys("Up").sees(differs).keys("Down").misses(differs);
    window.sees("you are at its end").misses("c compare").keys("c");
    assert!(window.status_line().contains("already at the end"), "{}", window.status_line());
}

#[test]
fn a_comparison_names_values_and_can_be_paged_to_its_end() {
    let mut window = after(5, "elect s1; settle; submit x=1; settle; crash s1; elect s2; settle");
    window.line("submit z=3; settle").keys("u u u u u u");
    window.line("submit x=2; settle; isolate s5; elect s5; tick 3").keys("B Up c");
    let mut read = String::new();
    for _ in 0..20 {
        read += &window.reading_column();
        if !window.reading_column().contains("more line") {
            break;
        }
        window.keys("c");
    }
    for words in ["s1: leader here, down there", "x=2 here, x=1 there", "no z here, z=3 there"] {
        assert!(read.contains(words), "no `{words}` in {read}");
    }
    assert!(!window.reading_column().contains("more line"), "{read}");
}

#[test]
fn the_first_no_op_on_screen_is_explained() {
    let mut window = after(5, "elect s1; settle");
    window.sees("1✓ no-op").sees("s1 appends #1, a no-op");
    window.keys("? no-op").sees("an entry without a command");
}

#[test]
fn an_entry_shows_its_command_if_it_fits_and_only_its_term_otherwise() {
    let mut window = after(5, "elect s1; settle; submit food=1; settle");
    window.sees("1✓ food=1").line("submit a=1; submit b=1; submit c=1 d=1; settle");
    window.sees("▏1✓▏1✓").misses("…");
}

#[test]
fn undo_says_what_it_undid() {
    let mut window = after(5, "elect s1; settle");
    window.keys("4 x s u");
    assert_eq!(window.status_line(), "undone: tick");
    window.keys("u");
    assert_eq!(window.status_line(), "undone: crash s4");
    // Undo also reverts the settings of the detour, but names only the user's action.
    let mut window = TestWindow::shipped("lessons/first-election");
    window.keys("PgDn PgDn 4 x u");
    assert_eq!(window.status_line(), "undone: crash s4");
}

/// The number of keys in s1's store.
fn keys_of(window: &TestWindow) -> Option<usize> {
    window.view().node(NodeId(1)).map(|node| node.store().iter().len())
}

#[test]
fn writes_are_accepted_in_the_syntax_of_other_stores() {
    for line in ["submit x=1 y=2", "c x=1 y=2", "write x=1 y=2", "x=1 y=2"] {
        let mut window = after(5, "elect s1; settle");
        window.line(line).line("settle");
        assert_eq!(keys_of(&window), Some(2), "{line}:\n{}", window.shown());
    }
    let mut window = after(5, "elect s1; settle");
    for (line, value) in [("x=5", "5"), ("set x 6", "6"), ("set x=7", "7"), ("put x 8", "8")] {
        window.line(line).line("settle");
        let stored = window.view().node(NodeId(1)).and_then(|node| node.store().get(b"x"));
        assert_eq!(stored.map(|bound| &*bound.value), Some(value.as_bytes()), "{line}");
    }
    window.keys("c y=1 z=2 Enter").line("settle");
    assert_eq!(keys_of(&window), Some(3), "{}", window.shown());
    // A key's letter works as its command.
    window.line("x s3").sees("4 of 5 connected");
}

#[test]
fn the_start_screen_marks_the_selected_server() {
    let mut window = TestWindow::of(5);
    window.sees("▌s1").keys("3").sees("▌s3");
}

#[test]
fn the_last_good_moment_is_offered_only_after_a_violation() {
    let mut window = after(4, "break majority; elect s1");
    window.keys("S").misses("last good").keys("Esc").line("flush");
    window
        .sees("E  last good  Enter go on  w why  S invariants  ! rules")
        .keys("S")
        .sees("last good");
}

#[test]
fn the_key_list_says_that_the_arrows_turn_pages() {
    TestWindow::of(3).keys("? next").sees("next page (also Right)");
    TestWindow::of(3).keys("? before").sees("page before (also Left)");
}

#[test]
fn letters_search_the_help() {
    let mut walk = Driver::begin();
    walk.keys("?quit");
    assert_eq!(walk.app.ui.opened.typed, "quit");
    walk.app.search_anew();
    walk.keys("crash").enter();
    assert!(!walk.is_up(1), "Enter does what the chosen line says");
}

#[test]
fn a_pending_disk_write_is_shown_beside_the_lesson_text() {
    let mut window = TestWindow::shipped("lessons/when-is-a-write-done");
    window.press_until("PgDn", |it| it.app.simulation.texts().is_none_or(|texts| texts.told >= 4));
    window.sees("must write #1 to disk first").sees("s2 s3 s4 s5 are writing #1 to disk");
}

#[test]
fn the_store_pane_shows_a_live_servers_keys_if_the_selected_one_is_down() {
    let mut window = after(3, "elect s1; settle; submit set x 5; settle; crash s1");
    window.keys("1 K").sees("applied ✗ #2 #2");
    let shown = window.shown();
    let mut rows = shown.lines().skip_while(|row| !row.contains("applied"));
    let (applied, values) = (rows.next().unwrap(), rows.next().unwrap());
    let cells = applied.chars().zip(values.chars());
    let cells = cells.skip_while(|cell| *cell != ('a', 'x'));
    let columns: Vec<_> = cells.filter(|(above, _)| "✗#".contains(*above)).collect();
    assert_eq!(columns, [('✗', ' '), ('#', '5'), ('#', '5')], "\n{shown}");
}

#[test]
fn the_details_of_a_message_predict_its_effect() {
    let mut window = after(3, "elect s1; settle; isolate s3; submit set x 1; flush; heal s3");
    window.line("elect s3").keys("Tab Enter");
    window.sees("If it arrives now, s1").sees("refuses to vote for s3").keys("Enter");
    assert!(window.status_line().contains("refuses to vote for s3"), "{}", window.status_line());
    let mut window = after(3, "elect s1; settle; submit set x 1");
    window.keys("Tab Enter").sees("If it arrives now, s2 appends #2");
    // There is no prediction for a paused receiver.
    window.line("pause s2 s3").misses("If it arrives now");
}

#[test]
fn a_branch_has_the_colours_of_its_terms() {
    let mut window = after(5, "elect s1; settle; tick 10; crash s1; tick 60");
    window.keys("u u").line("heal").keys("B");
    let (_, row) = window.position_of("leads term 2");
    let (frame, theme) = (window.frame(), Theme::default());
    let has = |term| {
        (0..80).any(|x| {
            Some(frame[(x, row)].fg) == theme.line(Term(term)).fg && frame[(x, row)].symbol() != " "
        })
    };
    assert!(has(1) && has(2), "{}", window.shown());
}

#[test]
fn the_time_pane_labels_a_request_with_its_command() {
    let window = after(5, "elect s1; settle; tick 5; submit set x 5; tick 9");
    window.sized(180, 50).sees("━ set x=5");
}
