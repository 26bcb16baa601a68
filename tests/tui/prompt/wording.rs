//! The words and notation that the prompts accept, suggest and refuse.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, with_stored_key};
use granary::cluster::settings::Setup;
use granary::ids::NodeId;
use granary::session::Simulation;
use granary::tui::features::prompt::state::Prompt;
use granary::tui::state::{App, LoopRequest};
use granary::tui::toolkit::input::{Input, Key, KeyCode};

#[test]
fn the_write_key_suggests_a_new_value_each_time() {
    TestWindow::of(3).line("elect s1; settle").keys("c Enter c").sees("client> x=6");
}

#[test]
fn tab_after_an_unknown_word_lists_all_commands() {
    let mut window = TestWindow::of(3);
    window.keys(": frobnicate Tab").sees("there is no completion for this word").sees("heartbeat");
    window.keys("Tab");
    let typed = window.app.ui.prompt.get().map(|prompt| prompt.text().to_owned());
    assert!(typed.is_some_and(|typed| !typed.contains("frob")));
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
fn typing_a_header_setting_explains_how_to_apply_it() {
    let mut window = TestWindow::of(3);
    window.line("set batch 1").sees("`new cluster 3; set batch 1`").keys("Esc");
    TestWindow::of(5).line("set batch 1").sees("`new set batch 1`");
    window.line("cluster 4").sees("`new cluster 4` starts").keys("Esc");
    window.line("new cluster 12").sees("at most 9 servers").keys("Esc");
    window.line("new crash s1").sees("takes only settings").keys("Esc");
    assert_eq!(window.line("new cluster 7").view().node_count(), 7);
}

#[test]
fn displayed_notation_can_be_typed_and_a_bare_verb_applies_to_the_selected_server() {
    let mut window = with_stored_key();
    window
        .line("split s1 │ s2,3")
        .sees("split s1 │ s2,3")
        .line("heal; cut s1->s3")
        .sees("cut s1->s3");
    window.keys("2").line("snapshot").line("expect s2 first=3 and s1 first=1").sees("holds");
}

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
        self.app.lay_out_frame(80, 24);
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
        self.app.ui.prompt.get().map(Prompt::text)
    }

    /// The error shown in the open prompt.
    fn failure(&self) -> String {
        let prompt = self.app.ui.prompt.get();
        prompt.map_or(String::new(), |prompt| prompt.error().to_owned())
    }
}

/// The number of keys in s1's store.
fn keys_of(window: &TestWindow) -> Option<usize> {
    window.view().node(NodeId(1)).map(|node| node.store().iter().len())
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
    assert!(walk.app.ui.top_pane().is_some());
    for word in ["q", "quit ", "exit"] {
        let mut walk = Driver::begin();
        walk.keys(":").keys(word);
        walk.app.lay_out_frame(80, 24);
        let enter = Input::Key(Key::plain(KeyCode::Enter));
        assert_eq!(walk.app.update(&enter), LoopRequest::Quit, "{word}");
    }
}

#[test]
fn an_invalid_write_shows_examples() {
    let mut window = after(5, "elect s1; settle");
    window.keys("c hello Enter").sees("KEY=VALUE");
}

#[test]
fn writes_are_accepted_in_the_syntax_of_other_stores() {
    for line in ["submit x=1 y=2", "c x=1 y=2", "write x=1 y=2", "x=1 y=2"] {
        let mut window = after(5, "elect s1; settle");
        window.line(line).line("settle");
        assert_eq!(keys_of(&window), Some(2), "{line}:\n{}", window.shown());
    }
    let mut window = after(5, "elect s1; settle");
    for (line, value) in [("x=5", "5"), ("submit set x 6", "6"), ("set x=7", "7"), ("put x 8", "8")]
    {
        window.line(line).line("settle");
        let stored = window.view().node(NodeId(1)).and_then(|node| node.store().get(b"x"));
        assert_eq!(stored.map(|bound| &*bound.value), Some(value.as_bytes()), "{line}");
    }
    window.keys("c y=1 z=2 Enter").line("settle");
    assert_eq!(keys_of(&window), Some(3), "{}", window.shown());
    // A key's letter works as its command.
    window.line("x s3").assert_status(3, "down 1");
}

#[test]
fn a_command_word_typed_after_c_is_not_taken_for_a_store_key() {
    let mut window = TestWindow::of(3).sized(100, 36);
    window.line("elect s1; settle").keys("c set x 5 Enter c get x Enter");
    window.sees("is asked to get x").misses("get=x");
    window.keys("c read x Enter").sees("is asked to read x");
    window.keys("c del x Enter").sees("is asked to delete x");
    window.keys("c get=5 Enter").sees("is asked to set get=5");
    window.line("submit set del 7").sees("is asked to set del=7");
}
