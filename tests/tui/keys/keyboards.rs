//! Keys from other layouts and input methods, and keys that were meant as capitals.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

#[test]
fn a_letter_of_another_script_asks_for_a_latin_layout() {
    for letter in ["ы", "σ", "ד", "س", "ㄴ", "す", "ห"] {
        assert!(TestWindow::of(3).keys(letter).status_line().contains("Latin layout"), "{letter}");
    }
    assert_eq!(TestWindow::of(3).keys("é").status_line(), "é does nothing here: ? lists the keys");
}

#[test]
fn a_full_width_form_is_its_twin_except_in_a_text_field() {
    let mut window = TestWindow::of(3);
    window
        .keys("２ ｘ")
        .assert_status(2, "down 0")
        .keys("？")
        .sees("Help")
        .keys("？")
        .misses("Help");
    window.keys("： ｘы");
    assert_eq!(
        window.app.ui.prompt.get().map(granary::tui::features::prompt::state::Prompt::text),
        Some("ｘы")
    );
    assert_eq!(window.keys("Esc ? ｘ？").help_search(), "ｘ？");
}

#[test]
fn l_and_h_with_nothing_to_move_suggest_their_capitals() {
    assert!(TestWindow::of(3).keys("l").status_line().ends_with("L lists the lessons"));
    let mut window = after(3, "elect s1; settle; split 1|23");
    assert!(
        window.keys("h").status_line().ends_with("H heals the network"),
        "{}",
        window.status_line()
    );
    assert!(!window.keys("Left").status_line().contains("heals"));
    assert!(!window.keys("L l").status_line().contains("lists the lessons"));
}
