//! Draws the question in the footer. The Messages pane lists the senders: see [`inbox`].

use crate::raft::ids::NodeId;
use crate::tui::cluster_panes::messages::inbox::{self, senders};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::View;

use ratatui::layout::{Position, Rect};
use ratatui::style::Style;

/// A piece of the question, and the key that a click on it presses.
struct Piece {
    text: String,
    style: Style,
    key: Option<Key>,
}

/// The question in the longest wording that fits.
fn question(view: &View<'_>, receiver: NodeId, width: u16) -> Vec<Piece> {
    let theme = view.theme;
    let esc = Some(Key::plain(KeyCode::Esc));
    let mut pieces = Vec::new();
    for sender in senders(view.cluster, receiver).iter() {
        let text = format!(" {} ", sender.0);
        pieces.push(Piece { text, style: theme.ask(), key: inbox::key_of(sender) });
        pieces.push(Piece { text: " ".to_owned(), style: theme.text(), key: None });
    }
    pieces.push(Piece { text: " Esc".to_owned(), style: theme.loud().bold(), key: esc });
    pieces.push(Piece { text: " cancel".to_owned(), style: theme.label(), key: esc });
    let used_width: u16 = pieces.iter().map(|piece| columns(&piece.text)).sum();
    let long_text = format!(" Which server does {receiver} hear next? ");
    let text =
        if used_width + columns(&long_text) <= width { long_text } else { " From? ".to_owned() };
    pieces.insert(0, Piece { text, style: theme.loud(), key: None });
    pieces
}

pub(crate) fn draw_question(view: &View<'_>, receiver: NodeId, pen: &mut Pen<'_>) {
    for piece in question(view, receiver, pen.room()) {
        pen.text(&piece.text, piece.style);
    }
}

/// The key that a click on the question presses.
pub(crate) fn question_key(
    view: &View<'_>,
    receiver: NodeId,
    footer: Rect,
    position: Position,
) -> Option<Key> {
    let mut end = footer.x;
    for piece in question(view, receiver, footer.width) {
        end += columns(&piece.text);
        if position.x < end {
            return piece.key;
        }
    }
    None
}
