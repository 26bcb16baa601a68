//! Presenter view for a projector: readable from the back row, with a layout that does not shift.

use crate::support::lectures::lecture_names;
use crate::support::look::without_margin;
use crate::support::loops::LoopGuard;
use crate::support::window::scenarios::after;
use crate::support::window::{TestWindow, blank_app};
use granary::play::pointing::without_pointing;
use granary::session::{LESSONS, Page};
use granary::tui::features::presenter;
use std::collections::BTreeSet;

/// The text beside the network, or beside the stores, in one line.
fn side_text(shown: &str, has_stores: bool) -> String {
    let left = if has_stores { 39 } else { 36 };
    let below = shown.lines().skip(9).map(|line| line.chars().skip(left).collect::<String>());
    below.collect::<Vec<_>>().join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn the_layout_stays_fixed_between_texts_and_every_text_fits() {
    lecture_names().for_each(assert_layout_stays_and_texts_fit);
}

fn assert_layout_stays_and_texts_fit(lecture: &str) {
    let mut window = TestWindow::shipped(lecture);
    window.keys("V");
    let (mut first_entries, mut longest) = (BTreeSet::new(), 0);
    let mut guard = LoopGuard::new("the end of the play");
    while window.app.simulation.narrator().next_statement().is_some() {
        guard.count();
        window.keys("PgDn").misses("PgDn").misses("─ Servers");
        window.app.ui.status.clear();
        let (shown, page) = (window.shown(), window.app.simulation.page());
        let lines: Vec<_> = shown.lines().collect();
        for (server, line) in (1..=window.view().node_count()).zip(&lines[3..8]) {
            let bare = without_margin(line);
            assert!(bare.starts_with(&format!("s{server}  ")), "{shown}");
        }
        first_entries.extend(lines[2].find("#1"));
        longest = longest.max(window.app.view().last_index().0);
        let (Some(Page::Text(_)), Some(text)) = (page, window.app.simulation.pages().text()) else {
            continue;
        };
        let has_stores = window.app.simulation.pages().shows_stores();
        // The picture of the members has its text below it.
        let read = if shown.contains("Copies of ") || shown.contains("Votes for two leaders") {
            shown.split_whitespace().collect::<Vec<_>>().join(" ")
        } else {
            side_text(&shown, has_stores)
        };
        assert!(read.contains(&*without_pointing(text)), "{text}\n{shown}");
    }
    assert_eq!((first_entries.len(), longest), (1, 6));
}

#[test]
fn the_presenter_view_suggests_a_larger_font_once_and_hides_the_keys() {
    let mut window = after(5, "elect s1; settle");
    window.keys("V").sees("Enlarge the terminal's font until this line fills the window.");
    window.keys("space space").sees("★ s1 leads term 1").misses("crash").misses("newest last");
    window
        .sees("have committed")
        .sees("s1 leads, and every follower")
        .keys("V")
        .sees("x crash")
        .keys("V")
        .misses("Enlarge")
        .misses("x crash");
    window.keys(": tick").sees(":tick").keys("Enter").misses("x crash");
    window.keys("Enter").sees("Figure 2").keys("Esc Esc Esc").misses("x crash");
    window.size = (70, 14);
    window.sees("─ Servers ─");
}

/// The lecture refers to timer bars and written values, so both must show at every usable size.
#[test]
fn the_first_screen_of_a_lecture_says_how_to_go_on() {
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        presenter::present_lecture(&mut window.app);
        window.sees("n: next").keys("PgDn").misses("PgDn");
    }
}

#[test]
fn a_slightly_narrow_window_keeps_the_presenter_view_and_its_values() {
    let mut window = TestWindow::shipped("lecture");
    presenter::present_lecture(&mut window.app);
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().text().is_some_and(|text| text.contains("One of the four"))
    });
    window.sees("│ x=2").sees("10  ▏1✓ x=1 ▏1✓ x=2");
    for size in [(79, 24), (72, 24)] {
        window.size = size;
        window.sees("│ x=2").sees("x=1").sees("x=2").misses("─ Servers ─");
    }
    window.size = (64, 18);
    window.sees("x=1").sees("x=2").sees("One of the four").misses("─ Servers ─");
}

#[test]
fn the_first_line_summarises_leaders_and_elections() {
    let mut window = after(5, "elect s1; settle; partition s1 s2 | s3 s4 s5");
    window.keys("V").sees("☆ s1 leads term 1 in a minority, 2 of 5");
    window.line("elect s3").sees("◆ s3 has 1 of 5 votes").line("settle");
    window.sees("★ s3 leads term 2").sees("☆ s1 is stale");
}

#[test]
fn a_presenter_can_try_a_crash_and_return_to_the_lecture() {
    let mut window = TestWindow::shipped("lecture");
    window.keys("V PgDn PgDn PgDn x").sees("The servers act on their own. Press n to return");
    assert!(
        side_text(&window.shown(), false)
            .contains("s1 leaves the clients of x=1 and x=2 without an answer")
    );
    window.keys("PgDn").sees("All commands go to s1");
}

#[test]
fn a_click_in_the_presenter_view_does_not_change_the_selection() {
    let mut window = after(5, "elect s1; settle");
    window.keys("V 2").click_on("s4  ● follower").assert_selected(2).keys("V").assert_selected(2);
}

#[test]
fn a_question_has_its_answers_beside_the_network() {
    for lesson in LESSONS {
        let mut window = TestWindow::shipped(lesson.name);
        window.keys("V");
        window.press_until("PgDn", |it| it.is_at_question());
        let Some(Page::Question(place)) = window.app.simulation.page() else { continue };
        let last =
            window.app.simulation.quiz().question(place).and_then(|asked| asked.choices.last());
        let last = last.expect("it has answers").text.to_string();
        assert!(side_text(&window.shown(), false).ends_with(&last), "{last}:\n{}", window.shown());
    }
}

#[test]
fn a_resumed_run_keeps_the_presenter_view() {
    let mut window = after(5, "tick");
    let mut other = blank_app();
    other.restore_focus(&window.keys("V").app.focus_words());
    assert!(other.ui.display.presents());
}

#[test]
fn cards_never_hide_each_other() {
    for (columns, lines) in [(80, 24), (120, 40), (200, 60)] {
        for nodes in 1..=9 {
            for keys in ["", "V"] {
                let mut window = after(nodes, "tick").sized(columns, lines);
                let shown = window.keys(keys).shown();
                for node in 1..=nodes {
                    let times = shown.matches(&format!("● s{node}")).count()
                        + shown.matches(&format!("●s{node}")).count();
                    assert!(times > 0, "s{node} of {nodes}, {keys}:\n{shown}");
                }
            }
        }
    }
}

#[test]
fn a_small_window_shows_the_last_reply_in_full() {
    let mut window = TestWindow::shipped("lecture").sized(60, 20);
    window.keys("V");
    let mut guard = LoopGuard::new("the answer to a question");
    let replies = loop {
        guard.count();
        let simulation = &window.keys("PgDn").app.simulation;
        let Some(Page::Text(place)) = simulation.page() else { continue };
        let Some(question) = simulation.quiz().question_answered_by(place) else { continue };
        break question.choices.iter().filter_map(|one| one.reply.clone()).collect::<Vec<_>>();
    };
    window.app.ui.status.clear();
    let begin = format!("A  ✓ {}", &window.app.simulation.pages().text().expect("an answer")[..12]);
    // The letter of the right answer is indented by one column.
    let column = usize::from(window.position_of(&begin).0) - 1;
    let shown = window.shown();
    let below = shown.lines().skip(9).flat_map(|line| {
        let beside = line.chars().skip(column).collect::<String>();
        beside.split_whitespace().map(str::to_owned).collect::<Vec<_>>()
    });
    let last = replies.last().expect("a wrong answer has a reply").to_string();
    let shown = below.collect::<Vec<_>>().join(" ");
    assert!(shown.ends_with(&last), "{last}: {shown}");
}

#[test]
fn a_text_that_still_does_not_fit_ends_in_an_ellipsis() {
    let text = format!("cluster 9\nnote \"{}finis\"\n", "word ".repeat(100));
    let mut window = TestWindow::playing(&text).sized(60, 20);
    let shown = window.keys("V PgDn").misses("─ Servers").misses("finis").shown();
    assert!(shown.lines().any(|line| line.trim_end().ends_with('…')), "{shown}");
}

#[test]
fn a_resumed_run_shows_the_store_pane_again() {
    let mut window = after(5, "submit x=5; settle");
    window.keys("K");
    let mut simulation = window.app.simulation.clone();
    simulation.saved_focus = window.app.focus_words();
    let mut again = TestWindow::at(simulation).sized(80, 24);
    let shown = window.sized(80, 24).shown();
    assert_eq!(again.shown(), shown);
}
