//! No border moves while the cluster runs, and none but that of Now while a play is read.

use crate::support::effort::short_or_long;
use crate::support::lectures::lectures;
use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::support::window::TestWindow;
use crate::support::window::demonstration::demonstrate;
use granary::session::{LESSONS, all_shipped};
use granary::tui::features::presenter::present_lecture;
use granary::tui::state::Pane;
use ratatui::layout::Rect;

const SIZES: [(u16, u16); 7] =
    [(60, 20), (80, 24), (100, 30), (120, 30), (120, 40), (160, 45), (200, 50)];
const TITLES: [&str; 5] = ["Store", "Clients", "Variables", "Time", "States"];
/// More pages than any play has.
const PAGES_MAX: usize = 200;

/// Where each of these titles is painted.
fn title_places(window: &mut TestWindow, titles: &[&str]) -> String {
    let shown = window.shown().replace(FOCUS_RULE, &PLAIN_RULE.to_string());
    let place_of = |title: &str| {
        let mut lines = shown.lines().enumerate();
        lines.find_map(|(row, line)| {
            Some((line.split_once(&format!("─ {title} "))?.0.chars().count(), row))
        })
    };
    format!("{:?}", titles.iter().map(|title| (title, place_of(title))).collect::<Vec<_>>())
}

/// The top, left and right borders of an area. A long status line may cover its last lines.
fn edges(area: Rect) -> [u16; 3] {
    [area.top(), area.left(), area.right()]
}

/// What a page turn must not move: the rows, the panes beside the page, and the page itself.
fn places(window: &mut TestWindow) -> String {
    let layout = window.layout();
    let (rows, page) = (layout.inner(Pane::Logs), layout.reading_area.map(edges));
    format!("{} {rows} {page:?}", title_places(window, &TITLES))
}

/// Every border, both as it is laid out and as it is painted.
fn borders(window: &mut TestWindow) -> String {
    let layout = window.layout();
    let panes: Vec<_> =
        layout.places.iter().map(|it| (it.pane, edges(it.area), it.inner().y)).collect();
    let titles = title_places(window, &["Now", "Store"]);
    format!("{panes:?} {} {titles} {}", layout.client_line, places(window))
}

/// Clusters and sizes for the tests that compare every frame of a run.
fn windows() -> impl Iterator<Item = TestWindow> {
    let cases = [3, 5, 7].into_iter().flat_map(|servers| SIZES.map(|size| (servers, size)));
    cases
        .step_by(short_or_long(4, 1))
        .map(|(servers, (width, height))| TestWindow::of(servers).sized(width, height))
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
fn no_border_moves_in_a_demonstration_with_the_clock_running() {
    // The demonstration takes the split that Now proposes, and the smallest window has no room for Now.
    for mut window in windows().filter(|it| it.size.0 >= 80 || it.view().node_count() < 7) {
        let mut first = None;
        let mut frame_count = 0;
        demonstrate(&mut window, |window| {
            // The welcome stands in the place of Now and Now, and so do the completions of a typed line.
            if window.shown().contains(" Welcome ") || window.app.ui.prompt.is_open() {
                return;
            }
            let now = borders(window);
            assert_eq!(*first.get_or_insert(now.clone()), now, "\n{}", window.shown());
            frame_count += 1;
        });
        assert!(frame_count > 150, "only {frame_count} frames were compared");
    }
}

#[test]
fn no_border_moves_at_a_tick_or_at_a_milestone() {
    let actions = [
        "",
        "repeat 14: submit k$i=on",
        "crash leader",
        "restart s1",
        "isolate leader; submit city=Bergen",
        "submit name=Ada",
        "heal",
    ];
    for (key, presses) in [("s", 25), ("n", 5)] {
        for mut window in windows() {
            let first = borders(window.keys("t"));
            for action in actions {
                if !action.is_empty() {
                    window.line(action);
                    assert!(!window.app.ui.prompt.is_open(), "{}", window.shown());
                }
                for _ in 0..presses {
                    assert_eq!(
                        borders(window.keys(key)),
                        first,
                        "`{key}` after `{action}`:\n{}",
                        window.shown()
                    );
                }
            }
        }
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
fn in_the_presenter_view_the_rows_keep_their_area_at_a_page_turn() {
    for play in LESSONS.iter().chain(lectures()) {
        for (width, height) in [(80, 24), (100, 30), (120, 30), (200, 50)] {
            let mut window = TestWindow::shipped(play.name).sized(width, height);
            let first = window.keys("V").layout().inner(Pane::Logs);
            window.press_until("PgDn", |window| {
                // An alarm and a role play leave the presenter view.
                let ui = &window.app.ui;
                if ui.top_pane() != Some(Pane::Alarm) && ui.role_play.played().is_none() {
                    assert_eq!(
                        window.layout().inner(Pane::Logs),
                        first,
                        "{}:\n{}",
                        play.name,
                        window.shown()
                    );
                }
                window.is_at_end_of_play()
            });
        }
    }
}

#[test]
fn on_a_projector_the_rows_of_a_lecture_take_more_than_half_of_the_screen() {
    let mut window = TestWindow::shipped("lecture").sized(100, 30);
    present_lecture(&mut window.app);
    assert!(window.layout().inner(Pane::Logs).height > 15, "{}", window.shown());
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
fn in_a_large_window_why_has_several_lines_at_every_step_of_an_election() {
    for (servers, lines_min) in [(3, 6), (5, 6), (7, 6), (9, 3)] {
        let mut window = TestWindow::of(servers).sized(200, 50);
        let first = (places(window.keys("3 t e")), window.layout().inner(Pane::Now));
        assert!(first.1.height >= lines_min, "{}", window.shown());
        window.press_until("e", |window| {
            assert_eq!((places(window), window.layout().inner(Pane::Now)), first);
            window.view().nodes().all(|node| node.log().last_index().0 == 1)
        });
    }
}
