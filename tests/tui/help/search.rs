//! The help's search: what it finds, in which order, and what Enter does.

use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::with_stored_key;
use granary::ids::NodeId;

#[test]
fn the_help_search_finds_actions_and_enter_runs_them() {
    let mut window = with_stored_key();
    window.keys("? snapshot Enter").misses("Help");
    assert!(window.view().node(NodeId(1)).is_some_and(|node| node.snapshot().is_some()));
    window.keys("? add Enter");
    assert_eq!(window.view().node_count(), 4);
    let mut window = window.sized(80, 30);
    window.keys("? member").sees("remove it").sees("add a new server").sees("lesson 20");
    window.sees("change the members");
}

#[test]
fn the_help_search_finds_statements_lessons_and_settings_and_enter_runs_them() {
    let mut window = TestWindow::of(3);
    window.keys("t ? flush Enter");
    assert!(window.view().leader().is_some());
    window.keys("? loss Enter Enter");
    window.sees("10 %");
    window.keys("? prevote Enter").sees(":set prevote on").keys("Enter");
    assert!(window.view().setup().node.prevote);
    window.keys("? asked space twice Enter").sees("19 Asked twice");
}

#[test]
fn the_help_search_prefers_a_whole_word_match() {
    with_stored_key().keys("? new Enter").sees(":new ");
}

#[test]
fn the_help_search_finds_related_words_and_glossary_entries() {
    with_stored_key().keys("? replace space a space server").sees("lesson 20");
    with_stored_key().keys("? speed").sees("clock faster");
    with_stored_key().keys("? term").sees("A numbered period that begins with an election");
}

#[test]
fn letters_search_the_help() {
    let mut window = TestWindow::of(5);
    window.keys("?quit");
    assert_eq!(window.help_search(), "quit");
    window.keys("Ctrl-U");
    window.keys("crash Enter");
    assert!(
        !window.view().node(NodeId(1)).expect("there is s1").is_up(),
        "Enter does what the chosen line says"
    );
}

#[test]
fn the_help_search_ranks_a_match_by_name_first() {
    let mut window = TestWindow::of(3);
    window.keys("? r u l e Enter").sees("Begin with these");
}

#[test]
fn a_word_for_an_action_finds_its_key_first() {
    let table = [
        ("x", "kill,Crash,shut down,kill a node"),
        ("r", "restart,reboot,revive,restart the server"),
        ("P", "freeze,suspend,pause a server"),
        ("space", "run,pause"),
        ("t", "elect,campaign"),
        ("p", "split,partition,split the network"),
        ("i", "isolate,disconnect,cut off"),
        ("H", "heal,reconnect"),
        ("d", "drop,lose a message"),
        ("D", "duplicate"),
        (">", "delay,postpone"),
        ("<", "deliver"),
        ("o", "hold,release"),
        ("c", "write,put,get,delete,submit"),
        ("b", "rewind"),
        ("u", "undo"),
        ("U", "redo"),
        ("R", "reset,start over"),
        ("W", "save,export"),
        ("q", "quit,exit"),
    ];
    for (key, searches) in table {
        for search in searches.split(',') {
            let shown = with_stored_key().keys("?").keys(&search.replace(' ', " space ")).shown();
            let first = shown.lines().skip_while(|line| !line.contains("Keys for")).nth(1);
            let selected =
                first.and_then(|line| line.strip_prefix(MARK)?.split_whitespace().next());
            assert_eq!(selected, Some(key), "{search}:\n{shown}");
        }
    }
}
