//! Long logs: hidden entries are marked, and a frame does not depend on how many there are.

use crate::support::window::TestWindow;
use granary::ids::{Index, NodeId};
use granary::tui::toolkit::picture::placed::Part;

/// Three servers with `entries` entries from term 1 and a no-op from term 2, scrolled to the start of the log.
fn with_long_logs(entries: u64) -> TestWindow {
    let mut window = TestWindow::playing(&format!(
        "cluster 3\nset election off\npreset all term=1 log=[1x{entries}] commit={entries}\nelect s1\nsettle\n"
    ));
    window.keys(". .").keys("Right g");
    let last = window.view().node(window.leader()).expect("it leads").log().last_index();
    assert_eq!(last, Index(entries + 1));
    window
}

/// Removes digits, and the padding around them.
fn without_numbers(shown: &str) -> String {
    let bare = shown.replace(|letter: char| letter.is_ascii_digit(), " ");
    let lines = bare.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "));
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn the_grid_looks_the_same_in_a_short_and_in_a_long_log() {
    for size in [(80, 24), (120, 40), (200, 60)] {
        let grid = |entries| {
            let mut window = with_long_logs(entries).sized(size.0, size.1);
            let layout = window.layout();
            let extent = window.app.view().pane_extent(granary::tui::state::Pane::Logs, &layout);
            (extent.page, window)
        };
        let ((short, _), (full, _)) = (grid(1000), grid(100_000));
        assert_eq!(short, full);
    }
}

#[test]
fn nothing_but_numbers_differs_between_a_short_and_a_long_log() {
    // Columns become wider with the highest index: these two have the same number of digits.
    let (mut short, mut full) = (with_long_logs(11_000), with_long_logs(99_000));
    for keys in ["g", "G", "Tab", "Enter", "Esc Tab", "? j j", "Esc F"] {
        let bare = |window: &mut TestWindow| without_numbers(&window.keys(keys).shown());
        assert_eq!(bare(&mut short), bare(&mut full), "after {keys}");
    }
}

#[test]
fn a_long_log_has_a_gap_in_every_row_that_has_hidden_entries() {
    let mut window = TestWindow::of(3);
    window.line("crash s3; elect s1; settle; repeat 100: submit x=$i").line("settle");
    let has_gap = [1, 2, 3].map(|server| !window.text_of(Part::Gap(NodeId(server))).is_empty());
    assert_eq!(has_gap, [true, true, false], "{}", window.shown());
}
