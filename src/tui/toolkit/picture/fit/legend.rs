//! Explains the marks that the logs have at this moment, in one line.

use crate::raft::ids::Index;
use crate::tui::toolkit::picture::placed::{Ink, Mark, Part, Phrase, Placed};
use crate::tui::toolkit::picture::{Picture, Source};
use crate::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;

/// Places the legend for `rows` at the right end of `area`, as far as it fits.
pub fn legend(picture: &Picture<'_>, rows: &Placed, theme: &Theme, area: Rect) -> Placed {
    let items = items(picture, rows, theme);
    let line = |count: usize, length: usize| {
        let separated = |line: Phrase, item: &[Phrase; 2]| {
            line.and(" ", Ink::Label).then(&item[length]).and(" ", Ink::Label)
        };
        items[..count].iter().fold(Phrase::default(), separated)
    };
    let mut lines = (1..=items.len()).rev().flat_map(|count| [line(count, 0), line(count, 1)]);
    let mut placed = Placed::new(area);
    if let Some(line) = lines.find(|line| line.width() <= area.width) {
        placed.write((area.right() - line.width(), area.y), line, Part::Legend);
    }
    placed
}

/// Each item in a long and a short wording, most important first.
fn items(picture: &Picture<'_>, rows: &Placed, theme: &Theme) -> Vec<[Phrase; 2]> {
    let has = |mark| rows.entries.iter().any(|entry| entry.mark == Some(mark));
    let item = |sign: char, ink: Ink, texts: [&str; 2]| {
        texts.map(|text| Phrase::of(sign, ink).and(format!(" {text}"), Ink::Label))
    };
    let words = |texts: [String; 2]| texts.map(|text| Phrase::of(text, Ink::Label));
    let check = theme.signs.bar_end;
    let mut items = Vec::new();
    if has(Mark::Conflict) {
        items.push(item('!', Ink::Alert, ["conflicts with a committed entry", "conflict"]));
    }
    if has(Mark::Possible) {
        items.push(item('?', Ink::Strong, ["may have"; 2]));
    }
    match picture.source {
        Source::Trace { .. } => {
            if picture.committed > Index::ZERO {
                let last = picture.written_range(picture.committed, picture.committed);
                items.push(words([
                    format!("commits announced up to {last}"),
                    format!("announced up to {last}"),
                ]));
            }
            if has(Mark::Committed) {
                items.push(item(check, Ink::Strong, ["committed and applied", "applied"]));
            }
        }
        Source::Run | Source::GivenLogs { .. } if has(Mark::Committed) => {
            items.push(item(check, Ink::Strong, ["committed up to here", "committed"]));
        }
        Source::Run if picture.committed == Index::ZERO && !rows.entries.is_empty() => {
            let texts = ["nothing is known to be committed", "no commit is known"];
            items.push(words(texts.map(str::to_owned)));
        }
        Source::Run | Source::GivenLogs { .. } => {}
    }
    items
}
