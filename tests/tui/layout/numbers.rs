//! A number that is cut, covered or joined to another would read as a different one.

use crate::support::look::server_status;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::{blank, text};
use granary::tui::toolkit::pen::Pen;
use granary::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;
use ratatui::style::Style;

fn at_end(play: &str) -> TestWindow {
    let mut window = TestWindow::playing(&format!("{play}\nnote \"End.\""));
    window.keys("PgDn Esc");
    window
}

fn written(words: &str, width: u16) -> String {
    let area = Rect::new(0, 0, width, 1);
    let mut buffer = blank(area);
    Pen::on(&mut buffer, area, 0, &Theme::default()).text(words, Style::new());
    text(&buffer).trim().to_owned()
}

#[test]
fn a_text_is_never_cut_inside_a_number() {
    for (text, width, expected) in [
        ("term 1234 ends", 8, "term …"),
        ("term 1234 ends", 10, "term 1234…"),
        ("append #4-11", 10, "append #…"),
        ("rate 1.25", 8, "rate …"),
        ("on s12, s3", 7, "on s12…"),
    ] {
        assert_eq!(written(text, width), expected);
    }
}

#[test]
fn a_term_stands_apart_from_its_neighbours() {
    let log = "1 ".repeat(20);
    for (servers, term) in [(3, 100), (7, 100), (11, 2), (11, 100)] {
        let presets = (1..=servers).map(|id| format!("preset s{id} term={} log=[{log}]", term - 1));
        let presets = presets.collect::<Vec<_>>().join("\n");
        let play = format!("cluster {servers}\n{presets}\nelect s{servers}\ntick");
        for width in [60, 80] {
            let mut window = at_end(&play).sized(width, 32);
            for id in 1..=servers {
                let shown = window.shown();
                assert!(server_status(&shown, id).ends_with(&format!(" {term}")), "{shown}");
            }
        }
    }
}

#[test]
fn the_index_under_the_cursor_touches_no_other() {
    let mut window = at_end(&format!("cluster 1\npreset s1 log=[{}]", "1 ".repeat(103)));
    window.keys("1 Right");
    for cursor in (99..=103).rev() {
        let row = window.row("messages");
        let indexes: Vec<u64> =
            row.split([' ', '#', '-']).filter_map(|word| word.parse().ok()).collect();
        assert!(indexes.contains(&cursor) && indexes.iter().all(|index| *index < 105), "{row}");
        window.keys("Left");
    }
}

#[test]
fn an_old_entry_on_a_majority_is_not_said_to_lack_copies() {
    for width in [60, 80, 100, 120] {
        let mut window = TestWindow::shipped("figure-8").sized(width, 24);
        window.keys(&"PgDn ".repeat(6)).sees("(c)").keys("1 Right Left");
        window.sees("waits for #3").misses("3 needed");
    }
}

#[test]
fn a_check_is_not_explained_by_a_later_snapshot() {
    let play = "cluster 3\nset election off\nelect s1; settle; isolate s3; submit x=1; flush; heal
        submit x=2; deliver s1->s3; deliver s3->s1; deliver s1->s3; snapshot s3";
    let mut window = at_end(play).sized(100, 24);
    window.sees("s3's log now matches");
    let entries = window.entries_of(3);
    assert!(entries.iter().all(|entry| entry.highlight.is_none()), "{}", window.shown());
}
