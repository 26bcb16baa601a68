//! No pane moves in free play, and none but Why while a play is read. A large window makes the picture larger.

use crate::support::lectures::lectures;
use crate::support::look::{FOCUS_RULE, MARK, PLAIN_RULE};
use crate::support::window::TestWindow;
use crate::support::window::demonstration::demonstrate;
use crate::support::window::scenarios::after;
use granary::session::{LESSONS, all_shipped};
use granary::tui::state::Pane;
use std::collections::BTreeMap;

const SIZES: [(u16, u16); 7] =
    [(60, 20), (80, 24), (100, 30), (120, 30), (120, 40), (160, 45), (200, 50)];
const TITLES: [&str; 7] = ["Servers", "Logs", "Store", "Network", "Clients", "Time", "States"];
/// More pages than any play has.
const PAGES_MAX: usize = 200;

/// Where each title is on the screen, the areas of Logs and Network, and the corner of the page.
fn places(window: &mut TestWindow) -> String {
    let shown = window.shown().replace(FOCUS_RULE, &PLAIN_RULE.to_string());
    let place_of = |title: &str| {
        let mut lines = shown.lines().enumerate();
        lines.find_map(|(row, line)| {
            Some((line.split_once(&format!("─ {title} "))?.0.chars().count(), row))
        })
    };
    // In a narrow window, a caption can take the place of the titles beside Servers.
    let titles = TITLES.iter().filter(|it| window.size.0 >= 80 || !["Logs", "Store"].contains(it));
    let titles: Vec<_> = titles.map(|title| (title, place_of(title))).collect();
    let layout = window.layout();
    let areas = [Pane::Logs, Pane::Network].map(|pane| layout.inner(pane));
    format!(
        "{titles:?} {areas:?} {:?}",
        layout.reading_area.map(|area| (area.x, area.y, area.width))
    )
}

fn assert_panes_stay(mut window: TestWindow, name: &str) {
    let first = places(&mut window);
    for _ in 0..PAGES_MAX {
        if window.app.simulation.narrator().next_statement().is_none() {
            return;
        }
        window.keys("PgDn").app.ui.status.clear();
        assert_eq!(places(&mut window), first, "{name}:\n{}", window.shown());
    }
    panic!("{name} does not end");
}

#[test]
fn no_pane_moves_in_a_demonstration_with_the_clock_running() {
    for (servers, (width, height)) in
        [3, 5, 7].into_iter().flat_map(|it| [(it, (80, 24)), (it, (120, 30))])
    {
        let mut first = None;
        let mut frame_count = 0;
        demonstrate(&mut TestWindow::of(servers).sized(width, height), |window| {
            // Completions cover Now and Why while a line is typed.
            if window.shown().contains(" Welcome ") || window.app.ui.prompt.is_open() {
                return;
            }
            let titles = ["─ Store ", "─ Now ", "─ Why "].map(|it| window.position_of(it));
            let now = (places(window), titles);
            assert_eq!(*first.get_or_insert(now.clone()), now, "\n{}", window.shown());
            frame_count += 1;
        });
        assert!(frame_count > 150, "only {frame_count} frames were compared");
    }
}

#[test]
fn no_pane_moves_at_a_page_turn_of_a_lesson_or_a_figure() {
    let is_read = |name: &str| name.starts_with("lessons/") || name.starts_with("figure");
    for play in all_shipped().filter(|play| is_read(play.name)) {
        // The smallest window has too few rows for both States and the longer pages of Figure 4.
        for (width, height) in SIZES.into_iter().skip(usize::from(play.name == "figure-4")) {
            assert_panes_stay(TestWindow::shipped(play.name).sized(width, height), play.name);
        }
    }
}

#[test]
fn in_the_presenter_view_no_card_moves_at_a_page_turn() {
    for play in LESSONS.iter().chain(lectures()) {
        for (width, height) in [(80, 24), (120, 30), (200, 50)] {
            let mut window = TestWindow::shipped(play.name).sized(width, height).without_colors();
            window.keys("V");
            // A server that joins needs a seat, so the ring changes then.
            let mut row_by_count = BTreeMap::new();
            for _ in 0..PAGES_MAX {
                let shown = window.shown();
                // An alarm and a role play leave the presenter view, and the picture of the members replaces the ring.
                let shows_members = shown.contains("Copies of ") || shown.contains("Votes for ");
                if !shown.contains("─ Servers ─") && !shows_members {
                    // The first bracket of the screen belongs to the card at the top of the ring.
                    let is_card = |line: &str| {
                        // The mark of the selection replaces a bracket, except in the table of servers.
                        let line = line.replace(&format!("{MARK}s"), " s").replace(MARK, "[");
                        line.chars().skip_while(|it| *it != '[').take(4).any(|it| it == 's')
                    };
                    let row = shown.lines().position(is_card);
                    let first_row = row_by_count.entry(window.view().node_count()).or_insert(row);
                    assert_eq!(row, *first_row, "{}:\n{shown}", play.name);
                }
                if window.app.simulation.narrator().next_statement().is_none() {
                    break;
                }
                window.keys("PgDn");
            }
        }
    }
}

#[test]
fn no_pane_moves_in_a_teachers_own_play() {
    let long_note = "A page that is much longer than the others. ".repeat(7);
    let play = format!(
        r#"cluster 6
        note "Six servers."
        elect s2; settle
        note kv "{long_note}"
        submit set Town "New York"
        ask "Is it committed?" | "Yes" "Only s2 has it." | *"No"
        settle
        answer kv "It was not, but now it is."
        learner s7; settle
        note "A seventh server."
        tick 40
        note "The answer is old by now.""#
    );
    for (width, height) in SIZES {
        assert_panes_stay(TestWindow::playing(&play).sized(width, height), "the play");
    }
}

#[test]
fn from_100_columns_on_network_has_at_least_39() {
    for (width, height) in [(100, 20), (100, 24), (119, 50), (120, 30), (135, 37), (190, 30)] {
        for mut window in [TestWindow::of(5), TestWindow::shipped("lessons/first-election")] {
            window.size = (width, height);
            assert!(window.layout().inner(Pane::Network).width >= 39, "{}", window.shown());
        }
    }
}

#[test]
fn in_a_large_window_network_is_about_as_wide_as_it_is_high() {
    for (width, height) in [(180, 50), (200, 50), (200, 60), (240, 60), (300, 80)] {
        let area = TestWindow::of(5).sized(width, height).layout().inner(Pane::Network);
        // A cell is twice as high as it is wide.
        assert!(area.width.abs_diff(2 * area.height) <= area.width / 8, "{width}x{height}: {area}");
    }
}

#[test]
fn in_a_large_window_an_entry_has_its_command_below_its_term() {
    for keys in ["", "V"] {
        let mut window = after(5, "elect s1; settle; submit Town=Ulm; settle").sized(180, 50);
        let (column, row) = window.keys(keys).position_of("▏ Town=Ulm");
        let above: String =
            (0..3).map(|x| window.frame()[(column + x, row - 1)].symbol().to_owned()).collect();
        assert_eq!(above, "▏1✓", "{}", window.shown());
    }
}

#[test]
fn in_a_large_window_why_has_several_lines_at_every_step_of_an_election() {
    for (servers, lines_min) in [(3, 6), (5, 6), (7, 6), (9, 3)] {
        let mut window = TestWindow::of(servers).sized(200, 50);
        let first = (places(window.keys("3 t e")), window.layout().inner(Pane::Why));
        assert!(first.1.height >= lines_min, "{}", window.shown());
        window.press_until("e", |window| {
            assert_eq!((places(window), window.layout().inner(Pane::Why)), first);
            window.view().nodes().all(|node| node.log().last_index().0 == 1)
        });
    }
}
