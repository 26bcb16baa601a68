//! A committed entry that is deleted, with a rule off, is told as such.

use crate::support::window::TestWindow;

/// Figure 8 up to (c), with `count` entries from term 2, which s1 then commits by counting their copies.
fn figure_8(count: u64) -> TestWindow {
    let text = format!(
        "cluster 5; set noop off; set pipeline off
        preset all log=[1] term=3
        preset s1 log=[1 {twos}] term=3
        preset s2 log=[1 {twos}] term=3
        preset s5 log=[1 3] term=3",
        twos = "2 ".repeat(count.try_into().expect("it is small"))
    );
    let mut window = TestWindow::playing(&text).sized(200, 50);
    window.keys("Esc").line("break commit-own-term-only; crash s4 s5; elect s1; settle");
    window.keys("Esc").line("settle").keys("Esc");
    assert_eq!(window.view().nodes().next().map(|it| it.commit_index().0), Some(1 + count));
    window.line("crash s1; restart s4 s5; elect s5; elect s5; flush");
    window
}

#[test]
fn a_leader_with_a_different_entry_is_not_said_to_lack_it() {
    let window = figure_8(1);
    let violations = window.app.simulation.violations().iter().map(ToString::to_string);
    let text = violations.collect::<Vec<_>>().join("\n");
    assert!(text.contains("its #2 is not the one that was committed in term 4"), "{text}");
}

#[test]
fn the_deletion_of_a_committed_entry_has_a_warning_in_every_view() {
    let warning = "deleted #2 was committed";
    for count in [1, 3] {
        let mut window = figure_8(count);
        let has_deleted = |it: &mut TestWindow| it.shown().contains(" deletes ");
        window.keys("Esc").press_until("e", has_deleted).keys("Esc");
        window.sees(warning).keys("V").sees(warning);
        let told =
            if count == 1 { "deletes the committed #2" } else { "including the committed #2" };
        window.keys("N n Esc").sees(told).misses("never committed");
    }
}

#[test]
fn a_successor_with_a_different_entry_is_not_said_to_lack_it() {
    let mut window = TestWindow::of(3).sized(200, 50);
    window.line("elect s1; settle; isolate s1; submit s1 x=1; elect s2; settle; transfer s2 s1");
    window.keys("2 Enter").sees("has a different #2").misses("lacks #2");
}
