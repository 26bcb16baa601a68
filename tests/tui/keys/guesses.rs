//! Keys that a new user guesses, or presses for the first time: the advice that follows does what it says.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

fn down(window: &TestWindow) -> Vec<u64> {
    window.view().nodes().filter(|node| !node.is_up()).map(|node| node.id().0).collect()
}

#[test]
fn undo_after_the_clock_ran_counts_the_ticks_and_names_the_action_before_them() {
    for (keys, action) in [
        ("3 x", "the crash of s3"),
        ("2 P", "the pause of s2"),
        ("4 i", "the isolation of s4"),
        ("p 12|345 Enter", "the split"),
        ("c pet=owl Enter", "the write pet=owl"),
        ("a", "`load 5`"),
    ] {
        let mut window = after(5, "elect s1; settle; tick 10");
        let before = window.view().trace_hash();
        window.keys("space").keys(keys).pass_ticks(9);
        let advice = format!("Undid 9 ticks. Press u again to undo {action}.");
        assert_eq!(window.keys("u").status_line(), advice);
        assert_eq!(window.keys("u").status_line(), format!("Undid {action}."));
        assert_eq!(window.view().trace_hash(), before);
    }
}

#[test]
fn undo_counts_only_the_ticks_that_it_goes_back() {
    assert_eq!(after(3, "tick 9").keys("b b u").status_line(), "Undid 7 ticks.");
    assert_eq!(TestWindow::of(3).keys("x s s u").status_line(), "Undid 1 tick.");
}

#[test]
fn r_restarts_the_only_server_that_is_down() {
    for (servers, keys) in [(3, "1 r"), (5, "space 2 r"), (9, "V 1 r"), (5, "1 : restart Enter")] {
        let mut window = after(servers, "elect s1; settle");
        assert_eq!(down(window.keys("3 x")), [3]);
        assert!(down(window.keys(keys)).is_empty(), "{keys}");
    }
    let mut window = after(5, "elect s1; settle; crash s3 s4");
    assert_eq!(down(window.keys("1 r").sees("select a server that is down")), [3, 4]);
    assert_eq!(down(window.keys("4 r")), [3]);
    assert_eq!(down(window.keys("1 r").sees("restarted s3").keys("x")), [1]);
}

#[test]
fn the_advice_after_k_crashes_the_server_that_was_selected() {
    let mut window = after(5, "elect s3; settle");
    assert_eq!(window.keys("3 k").status_line(), "k selected s2. To crash s3, press 3 and then x.");
    assert_eq!(down(window.keys("3 x")), [3]);
    assert_eq!(window.keys("k").status_line(), "k selected s2.");
    assert_eq!(window.keys("1 k").status_line(), "k moves up. To crash s1, press x.");
    assert_eq!(window.keys("j k").status_line(), "");
}

#[test]
fn h_suggests_the_heal_in_every_pane_but_only_while_a_link_is_cut() {
    for keys in ["h", "h h", "V h", "Tab h", "Tab Tab h", "Tab Tab Tab h"] {
        let mut window = after(5, "elect s1; settle; split 12|345; tick 3");
        assert_eq!(window.keys(keys).status_line(), "capital H heals the network", "{keys}");
        after(5, "elect s1; settle; tick 3").keys(keys).misses("heals");
    }
}

#[test]
fn the_first_press_of_a_key_for_messages_says_what_the_second_does() {
    for (key, verb) in [("d", "drop"), ("D", "copy"), ("o", "hold"), (">", "delay")] {
        let advice = format!("vote reply from s2 to s1: press {key} again to {verb} it");
        TestWindow::of(3).sized(80, 24).keys("1 t e 2").keys(key).sees(&advice);
    }
    after(3, "hold s1->*; elect s1").keys("o").sees("press o again to release it");
}
