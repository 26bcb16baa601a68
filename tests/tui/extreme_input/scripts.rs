//! Scripts whose vowel signs terminals measure in different ways.

use crate::support::terminal_emulator::emulate;
use granary::tui::toolkit::pen::{Pen, columns};
use granary::tui::toolkit::print::write_changes;
use granary::tui::toolkit::theme::{PLAIN, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Words with the width that `wcswidth` of the GNU C library gives them, and so tmux.
const WORDS: [(&str, u16); 8] = [
    ("বাংলা", 5),
    ("அம்மா", 4),
    ("ମାଆ", 3),
    ("ನೀರು", 4),
    ("മലയാളം", 6),
    ("ලංකා", 4),
    ("ꦲꦏ꧀ꦱꦫ", 5),
    ("हिन्दी", 5),
];

#[test]
fn a_vowel_sign_that_stands_beside_its_letter_takes_a_column() {
    for (word, width) in WORDS {
        assert_eq!(columns(word), width, "{word}");
    }
    assert_eq!(columns("៘"), 1, "a Khmer abbreviation is one sign");
}

/// The emulator gives most of these signs no column.
#[test]
fn a_terminal_that_disagrees_neither_shifts_the_row_nor_keeps_old_letters() {
    let area = Rect::new(0, 0, 12, 1);
    for (word, _) in WORDS {
        let mut shown = Buffer::empty(area);
        let mut output = String::new();
        for text in ["oooooooo", word, "ab"] {
            let mut next = Buffer::empty(area);
            Pen::on(&mut next, area, 0, &Theme::default())
                .left(text, 9, PLAIN)
                .text(&text.len().to_string(), PLAIN);
            write_changes(&shown, &next, &mut output);
            shown = next;
            let terminal = emulate(output.as_bytes(), (12, 2));
            let row = |from, width| terminal.screen().rows(from, width).next().unwrap_or_default();
            assert_eq!(row(0, 9).trim_end(), text, "{word}");
            assert_eq!(row(9, 3).trim_end(), text.len().to_string(), "{word}");
        }
    }
}
