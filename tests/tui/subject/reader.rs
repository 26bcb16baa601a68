//! Reads which message and which entries each pane shows.

use crate::support::window::TestWindow;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::Transit;
use granary::tui::toolkit::picture::placed::{Ink, Label, Part};
use granary::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;

/// The message that stands out on the wires.
#[derive(PartialEq, Eq, Debug)]
pub struct Subject {
    pub from: u64,
    pub to: u64,
    pub word: String,
    pub is_lost: bool,
}

impl Subject {
    pub fn new(from: u64, to: u64, word: &str) -> Self {
        Self { from, to, word: word.to_owned(), is_lost: false }
    }
}

/// The labels of the messages on the wires.
pub fn message_labels(window: &mut TestWindow) -> Vec<Label> {
    let mut labels = window.rows().labels;
    labels.retain(|label| matches!(label.part, Part::Message(_)));
    labels
}

/// What a message's label says, without its arrowhead and the name of the other end.
pub fn word_of(label: &Label) -> String {
    let is_name = |word: &str| matches!(word.as_bytes(), [b's', b'1'..=b'9', ..]);
    let is_word = |word: &&str| word.chars().count() > 1 && !["to", "from"].contains(word);
    let parts = label.text.split(|it: char| it == ':' || !it.is_ascii_graphic());
    let words = parts.filter(is_word).filter(|word| !is_name(word));
    words.collect::<Vec<_>>().join(" ")
}

/// Fails unless exactly the picture's subject stands out, on the row of one of its ends.
#[track_caller]
pub fn subject(window: &mut TestWindow) -> Option<Subject> {
    let shown = window.shown();
    let mut labels = message_labels(window);
    labels.retain(|label| label.ink == Ink::Subject);
    let names: Vec<_> = window.rows().names().collect();
    let picture = window.picture();
    let parts: Vec<_> = labels.iter().map(|label| label.part).collect();
    assert_eq!(parts, Vec::from_iter(picture.subject.map(Part::Message)), "\n{shown}");
    let label = labels.first()?;
    let found = picture.network.wires.iter().find_map(|wire| {
        Some((wire, wire.messages.iter().find(|it| Some(it.number) == picture.subject)?))
    });
    let (wire, message) = found.expect("a message with a label is on a wire");
    let mut ends = names.iter().filter(|(server, _)| [wire.from, wire.to].contains(server));
    assert!(ends.any(|(_, name)| name.y == label.area.y), "{shown}");
    let is_lost = message.transit == Transit::Lost;
    Some(Subject { from: wire.from.0, to: wire.to.0, word: word_of(label), is_lost })
}

/// The server and the index of each highlighted entry, in server order.
pub fn marks(window: &mut TestWindow) -> Vec<(u64, u64)> {
    let entries = window.rows().entries.into_iter().filter(|entry| entry.highlight.is_some());
    let mut marks: Vec<_> = entries.map(|it| (it.server.0, it.indexes.end().0)).collect();
    marks.sort_unstable();
    marks
}

/// The text of the row that the Now pane has selected.
pub fn selected_row(window: &mut TestWindow) -> String {
    let area = window.layout().inner(Pane::Now);
    let frame = window.frame();
    let selected = area.positions().filter(|it| Some(frame[*it].bg) == Theme::default().row().bg);
    let text: String = selected.map(|cell| frame[cell].symbol()).collect();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The tick of the row that the Now pane has selected. Only the first row of each tick shows it.
pub fn selected_tick(window: &mut TestWindow) -> Option<u64> {
    let area = window.layout().inner(Pane::Now);
    let frame = window.frame();
    let is_selected =
        |row: &Rect| row.positions().any(|it| Some(frame[it].bg) == Theme::default().row().bg);
    let selected = area.rows().find(is_selected)?;
    area.rows().filter(|row| row.y <= selected.y).rev().find_map(|row| {
        let margin: String = row.positions().take(5).map(|cell| frame[cell].symbol()).collect();
        margin.trim().parse().ok()
    })
}
