//! Branches: how they are announced, listed and compared.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::Term;
use granary::tui::toolkit::theme::Theme;

#[test]
fn a_branch_comparison_shows_the_commands_of_differing_entries() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s1; settle; mark here; submit x=5; settle")
        .line("back here")
        .line("submit y=6; settle");
    window.keys("B Up c").sees("s1 s2 s3: entry 2: 1 y=6 here, 1 x=5 there");
}

#[test]
fn acting_in_the_past_announces_a_new_branch() {
    let mut window = TestWindow::of(3);
    window.keys("s s s b b x");
    assert_eq!(window.status_line(), "a new branch begins here: B shows the other one");
    window.keys("u U r").misses("a new branch");
    // Repeating an undone action stays on the same branch.
    let mut window = TestWindow::of(3);
    window.keys("x u x");
    assert_eq!(
        (window.status_line(), window.app.simulation.history().tree().branch_count()),
        (String::new(), 1)
    );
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
    for words in
        ["s1: leader here, down there", "x=2 here, x=1 there", "no key `z` here, z=3 there"]
    {
        assert!(read.contains(words), "no `{words}` in {read}");
    }
    assert!(!window.reading_column().contains("more line"), "{read}");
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
fn two_branches_are_compared_at_the_same_tick() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle").keys("s s s s s s").keys("b b b").line("submit s1 set x 1");
    window.keys("s B Up c").sees("here and there, at tick 4");
}

#[test]
fn a_comparison_uses_the_announced_tick_and_starts_with_the_network() {
    let mut window = TestWindow::of(5);
    window.line("tick 16").keys("p 12|345 Enter c x=9 Enter").line("tick 24");
    window.keys("u u u c x=9 Enter s s s B").sees("c compares both at tick 19.");
    let pages = comparison(&mut window);
    let first = "at tick 19 network: no link cut here, split 12│345 there s2: store has x=9 here, no key `x` there";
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
fn branches_say_who_leads_at_their_end() {
    let mut window = after(5, "elect s1; settle; tick; crash s1; tick 30");
    window.keys("u u").line("partition s1 s2 | s3 s4 s5").keys("B");
    let branches = window.reading_column();
    assert!(branches.contains("☆ s1, term 1"), "{branches}");
    assert!(branches.contains("term 2"), "{branches}");
    window.keys("Down").sees("you are at its end");
}

#[test]
fn a_branch_is_drawn_joined_to_its_parent() {
    let mut window = after(5, "elect s1; settle; tick 10; crash s1; tick 10");
    window.keys("u").line("heal").keys("B");
    let (column, row) = window.position_of("└●");
    let above =
        |window: &mut TestWindow, up| window.frame()[(column, row - up)].symbol().to_owned();
    assert_eq!(above(&mut window, 1), "│");
    let joint = (1..row).map(|up| above(&mut window, up)).find(|sign| sign != "│");
    assert_eq!(joint.as_deref(), Some("┬"));
    window.sees("heal");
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

#[test]
fn a_comparison_keeps_a_leader_stale_after_its_successor_has_crashed() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; isolate s1").line("elect s2; settle; crash s2");
    let pages = comparison(window.keys("u u u").line("tick").keys("B")).concat();
    assert!(pages.contains("s1: leader here, stale leader there"), "{pages}");
}

#[test]
fn the_newest_branch_shows_its_leader_wherever_it_forks() {
    let mut window = after(3, "mark early; elect s1; settle; mark late; tick");
    for number in 0..17 {
        window.line("back late").line(&format!("submit x={number}"));
    }
    window.line("back early").line("elect s3; settle");
    let mut window = window.sized(120, 80);
    window.keys("B").sees("s3 leads term 1");
}
