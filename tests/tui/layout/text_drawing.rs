//! Text drawing with `Pen`: truncation, wide and combining characters, wrapping, and incremental updates.

use crate::support::terminal_emulator::emulate;
use granary::rng::{Purpose, SeededRng};
use granary::tui::toolkit::pen::{Pen, columns, wipe};
use granary::tui::toolkit::print::write_changes;
use granary::tui::toolkit::theme::{ASCII, PLAIN, Signs, Theme, UNICODE};
use granary::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Style};

const HOSTILE: &str =
    "\u{1b}[2J\u{9b}31m\u{202e}evil\u{200b}\u{feff}\r\n\t\u{7}\u{85}\u{2028}\u{ad}\u{e0001}漢";

#[test]
fn a_long_text_is_cut_to_its_width_with_an_ellipsis() {
    let theme = Theme::default();
    let table = [
        ("granary", 7, "granary"),
        ("granary", 6, "grana…"),
        ("granary", 1, "…"),
        ("granary", 0, ""),
        ("漢字漢字", 8, "漢 字 漢 字 "),
        ("漢字漢字", 7, "漢 字 漢 …"),
        ("漢字漢字", 6, "漢 字 …"),
        ("a\u{1b}b", 4, "a\\eb"),
        ("a\u{1b}b", 3, "a\\…"),
    ];
    for (given, width, expected) in table {
        let mut buffer = Buffer::empty(Rect::new(0, 0, 10, 1));
        let area = buffer.area;
        Pen::on(&mut buffer, area, 0, &theme).cut(given, width, PLAIN);
        let seen: String = buffer.content().iter().map(ratatui::buffer::Cell::symbol).collect();
        assert_eq!(seen.trim_end(), expected.trim_end(), "{given:?} in {width}");
    }
}

#[test]
fn an_overlay_that_splits_a_wide_character_blanks_its_other_half() {
    let theme = Theme::default();
    let mut buffer = Buffer::empty(Rect::new(0, 0, 4, 1));
    let area = buffer.area;
    Pen::on(&mut buffer, area, 0, &theme).text("漢字", PLAIN);
    wipe(Rect::new(1, 0, 1, 1), &mut buffer);
    assert_eq!(buffer[(0, 0)].symbol(), " ");
    assert_eq!(buffer[(2, 0)].symbol(), "字");
}

#[test]
fn combining_marks_stay_on_their_letter_and_take_no_column() {
    let theme = Theme::default();
    let mut buffer = Buffer::empty(Rect::new(0, 0, 4, 1));
    let area = buffer.area;
    Pen::on(&mut buffer, area, 0, &theme).text("e\u{301}x\u{301}", PLAIN);
    assert_eq!(buffer[(0, 0)].symbol(), "e\u{301}");
    assert_eq!(buffer[(1, 0)].symbol(), "x\u{301}");
    assert_eq!(buffer[(2, 0)].symbol(), " ");
}

#[test]
fn every_unicode_and_ascii_symbol_takes_one_column() {
    let told = |symbols: &Signs| format!("{symbols:?}");
    assert!(told(&ASCII).is_ascii());
    let drawn = told(&UNICODE);
    let symbols = drawn.chars().filter(|symbol| !symbol.is_ascii());
    assert!(symbols.clone().count() > 30);
    for symbol in symbols {
        assert_eq!(columns(&symbol.to_string()), 1, "{symbol}");
    }
}

#[test]
fn numbers_too_wide_for_their_column_get_a_unit_suffix() {
    let theme = Theme::default();
    let table = [
        (7, 3, "  7"),
        (999, 3, "999"),
        (1000, 3, " 1k"),
        (123_456, 4, "123k"),
        (123_456, 3, "…  "),
        (u64::MAX, 5, "  18E"),
    ];
    for (number, width, expected) in table {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, 1));
        let area = buffer.area;
        Pen::on(&mut buffer, area, 0, &theme).number(number, width, PLAIN);
        let seen: String = buffer.content().iter().map(ratatui::buffer::Cell::symbol).collect();
        assert_eq!(seen, expected, "{number} in {width}");
    }
}

#[test]
fn a_note_wraps_between_words() {
    let text = "one two three\n\nfour";
    assert_eq!(wrap(text, 7), ["one two", "three", "", "four"]);
    assert_eq!(wrap("up to #6 (Fig. 2)", 15), ["up to #6", "(Fig. 2)"]);
    assert_eq!(wrap("", 7), Vec::<String>::new());
    assert!(wrap(&HOSTILE.repeat(3), 20).iter().all(|line| columns(line) <= 20));
}

/// Includes wide characters that appear and disappear.
#[test]
fn incremental_updates_give_the_same_screen_as_a_full_redraw() {
    let (width, height) = (12, 3);
    let mut rng = SeededRng::new(1, Purpose::Faults, 0, 0);
    let blank = Buffer::empty(Rect::new(0, 0, width, height));
    let (mut shown, mut bytes) = (blank.clone(), String::new());
    let mut one_of =
        |count: u16| u16::try_from(rng.range(0..=u64::from(count) - 1)).expect("a small number");
    for round in 0..300 {
        let mut next = shown.clone();
        for _ in 0..one_of(5) {
            let (row, skipped) = (one_of(height), one_of(width));
            let text = ["a", " ", "漢", "b漢字", "★e\u{301}", "    "][usize::from(one_of(6))];
            let color =
                [Color::Blue, Color::Indexed(74), Color::Rgb(1, 20, 255)][usize::from(one_of(3))];
            let [letters, ground] = [Style::new().fg(color), Style::new().bg(color)];
            let style = [PLAIN, letters, letters.bold(), ground, ground.fg(Color::Red)]
                [usize::from(one_of(5))];
            let area = next.area;
            Pen::on(&mut next, area, row, &Theme::default()).skip(skipped).text(text, style);
        }
        write_changes(&shown, &next, &mut bytes);
        let mut whole = String::new();
        write_changes(&blank, &next, &mut whole);
        let size = (width, height);
        let (one, other) = (emulate(bytes.as_bytes(), size), emulate(whole.as_bytes(), size));
        for at in 0..width * height {
            let cell = |screen: &vt100::Screen| {
                let cell = screen.cell(at / width, at % width).expect("it is on the screen");
                (cell.contents().trim_end().to_owned(), cell.fgcolor(), cell.bgcolor(), cell.bold())
            };
            assert_eq!(cell(one.screen()), cell(other.screen()), "round {round}, cell {at}");
        }
        shown = next;
    }
}

#[test]
fn an_emoji_sequence_takes_two_columns_even_if_the_terminal_disagrees() {
    let theme = Theme::default();
    let area = Rect::new(0, 0, 12, 1);
    for emoji in ["❤\u{fe0f}", "👩\u{200d}👩\u{200d}👧\u{200d}👦", "👍🏽", "🇩🇪", "1\u{fe0f}\u{20e3}"]
    {
        assert_eq!(columns(emoji), 2, "{emoji}");
        assert_eq!(wrap(&emoji.repeat(2), 3), [emoji; 2]);
        let mut frames = [(); 3].map(|()| Buffer::empty(area));
        Pen::on(&mut frames[1], area, 0, &theme).text("ooo", PLAIN);
        Pen::on(&mut frames[2], area, 0, &theme).cut(&emoji.repeat(3), 4, PLAIN);
        assert_eq!(frames[2][(0, 0)].symbol(), emoji);
        let mut output = String::new();
        write_changes(&frames[0], &frames[1], &mut output);
        write_changes(&frames[1], &frames[2], &mut output);
        // This terminal gives each character its own width.
        let terminal = emulate(output.as_bytes(), (12, 2));
        assert_eq!(terminal.screen().cell(0, 2).expect("it is on the screen").contents(), "…");
        let shown = terminal.screen().contents();
        assert!(!shown.contains('o') && shown.trim_end().ends_with('…'), "{shown}");
    }
}

#[test]
fn a_joined_emoji_at_the_right_edge_leaves_the_other_rows_intact() {
    let area = Rect::new(0, 0, 8, 2);
    let mut frame = Buffer::empty(area);
    let mut output = String::new();
    for (row, text) in [(1, "Lower 👩\u{200d}💻"), (0, "Upper 👩\u{200d}💻")] {
        let old = frame.clone();
        Pen::on(&mut frame, area, row, &Theme::default()).text(text, PLAIN);
        write_changes(&old, &frame, &mut output);
    }
    let terminal = emulate(output.as_bytes(), (8, 2));
    let rows: Vec<_> = terminal.screen().rows(0, 5).collect();
    assert_eq!(rows, ["Upper", "Lower"]);
}

#[test]
fn a_colour_that_stays_is_not_written_again() {
    let blank = Buffer::empty(Rect::new(0, 0, 4, 1));
    let (mut frame, mut output) = (blank.clone(), String::new());
    let ground = Style::new().bg(Color::Indexed(234));
    for (column, style) in (0..).zip([ground.red(), ground.blue(), ground, ground.bold()]) {
        frame.set_string(column, 0, "a", style);
    }
    write_changes(&blank, &frame, &mut output);
    assert_eq!(
        output.replace('\x1b', " "),
        " [1;1H [0;31;48;5;234ma [34ma [39ma [0;1;48;5;234ma [0m"
    );
}
