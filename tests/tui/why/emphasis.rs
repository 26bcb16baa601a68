//! The Now pane has one bold sentence. The newest milestone is bright, and what is older is dim.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::tui::state::Pane;
use ratatui::buffer::Cell;
use ratatui::style::Modifier;

/// The dim, the bright and the bold text of the pane.
fn shades(window: &mut TestWindow) -> [String; 3] {
    let area = window.layout().inner(Pane::Now);
    // The ticks have no column until the clock has run.
    let margin = if window.view().now().0 == 0 { 2 } else { 6 };
    let frame = window.frame();
    let label = window.app.preferences.theme.label();
    let shade = |cell: &Cell| {
        let is_dim = cell.modifier.contains(Modifier::DIM) || Some(cell.fg) == label.fg;
        if cell.modifier.contains(Modifier::BOLD) { 2 } else { usize::from(!is_dim) }
    };
    [0, 1, 2].map(|wanted| {
        let text: String = area
            .positions()
            .map(|it| (it.x >= area.x + margin, &frame[it]))
            .map(|(is_text, it)| if is_text && shade(it) == wanted { it.symbol() } else { " " })
            .collect();
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

#[test]
fn the_newest_milestone_is_bright_and_only_its_main_sentence_is_bold() {
    for has_colors in [true, false] {
        let window = TestWindow::of(5).sized(80, 30);
        let mut window = if has_colors { window } else { window.without_colors() };
        let [dim, bright, bold] = shades(window.keys("n n n"));
        assert_eq!(
            dim,
            "s2 starts an election for term 1 s1 s3 s4 s5 enter term 1 and vote for s2"
        );
        assert_eq!(bold, "s2 becomes leader of term 1 with the votes of s1, s2 and s3");
        assert_eq!(
            bright,
            "because 3 of 5 votes is a majority (§5.2) s2 appends #1, a no-op of term 1 (§8)"
        );
    }
}

#[test]
fn a_milestone_of_several_rows_is_bright_as_a_whole() {
    let mut window = after(5, "elect s1; elect s2").sized(80, 34);
    let [dim, bright, bold] = shades(window.keys("n"));
    assert_eq!(dim, "s1 and s2 start elections for term 1");
    assert_eq!(bold, "s3 s4 s5 enter term 1 and vote for s1");
    assert!(bright.starts_with("s2 refuses to vote for s1: it voted for itself"), "{bright}");
    // A smaller pane loses the older rows first.
    for height in [24, 25] {
        window.size = (80, height);
        let [small_dim, _, small_bold] = shades(&mut window);
        assert_eq!([small_dim.as_str(), &small_bold], ["", &bold], "\n{}", window.shown());
    }
}

#[test]
fn the_main_sentence_is_whole_and_bold_in_a_pane_of_four_rows() {
    let mut window = after(5, "tick 20");
    let height = (12..24).find(|height| {
        window.size = (80, *height);
        window.layout().inner(Pane::Now).height == 4
    });
    assert!(height.is_some());
    for (keys, sentence) in [
        ("c destination=amsterdam Enter n", "s1 s3 s4 s5 append #2 from s2"),
        ("n", "s2 commits #2 and answers destination=amsterdam with ok"),
        ("n", "s1 s3 s4 s5 commit #2"),
    ] {
        assert_eq!(shades(window.keys(keys))[2], sentence);
    }
}

#[test]
fn the_emphasis_stays_while_time_passes_without_an_event() {
    let line = "elect s1; tick 6; isolate s1; elect s2; tick 6; elect s3; tick 6; \
        heal; cut s1->s2; cut s1->s3; tick 2";
    let mut window = pipelined_after(3, line).sized(80, 30);
    let first = shades(&mut window);
    assert_eq!(
        first[2],
        "s1 enters term 3, steps down as leader and follows s3 as leader of term 3"
    );
    for _ in 0..2 {
        assert_eq!(shades(window.keys("s")), first);
    }
}

/// The bold text of the pane at a page of a built-in play, where no milestone chooses it.
fn bold_at_page(play: &str, page: usize) -> String {
    let mut window = TestWindow::shipped(play).sized(100, 40);
    let [_, _, bold] = shades(window.keys(&"PgDn ".repeat(page)));
    bold
}

#[test]
fn a_step_down_matters_more_than_an_earlier_rejection() {
    let bold = bold_at_page("stale-read", 4);
    assert!(bold.starts_with("s1 enters term 2, steps down as leader"), "{bold}");
}

#[test]
fn a_commit_supersedes_the_step_down_and_the_win_that_led_to_it() {
    let mut window = after(3, "elect s1; settle; elect s2; flush").sized(80, 45);
    window.sees("steps down as leader").sees("s2 becomes leader");
    assert_eq!(shades(&mut window)[2], "s2 commits #2");
}

#[test]
fn a_commit_that_is_held_back_supersedes_the_rejections_before_it() {
    assert_eq!(
        bold_at_page("figure-8", 6),
        "s1 cannot advance its commitIndex yet: #2 is from term 2, not 4"
    );
}

#[test]
fn no_row_is_dim_while_the_user_looks_through_them() {
    let mut window = after(5, "tick 20; submit pet=cat; tick 9").sized(80, 30);
    assert!(shades(&mut window)[0].contains("s2 commits #2"));
    let [dim, _, bold] = shades(window.keys("/ answers Enter"));
    assert_eq!([dim, bold], ["", "s2 commits #2 and answers pet=cat with ok"]);
}
