//! Draws a brace to the right of the logs, joining the servers that a phrase in a play's text refers to.

use crate::raft::ids::{NodeId, NodeSet};
use crate::tui::toolkit::pen::Pen;
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub(super) struct Brace {
    pub(super) servers: NodeSet,
    /// Its column in the Logs pane.
    pub(super) x: u16,
}

/// Whether the brace of a group passes a server's row, even if that server does not belong to the group.
pub(super) fn spans(group: NodeSet, server: NodeId) -> bool {
    group.iter().any(|it| it <= server) && group.iter().any(|it| it >= server)
}

impl Brace {
    /// Draws the part of the brace that lies in `server`'s row.
    pub(super) fn draw(&self, server: NodeId, theme: &Theme, lines: Rect, buffer: &mut Buffer) {
        if !spans(self.servers, server) {
            return;
        }
        let is_first = self.servers.iter().all(|it| it >= server);
        let is_last = self.servers.iter().all(|it| it <= server);
        for line in 0..if is_last { 1 } else { lines.height } {
            let symbol = match (is_first, is_last) {
                _ if line > 0 || !self.servers.contains(server) => theme.signs.upright,
                _ if theme.is_ascii() => '<',
                (true, _) => '┐',
                (_, true) => '┘',
                _ => '┤',
            };
            Pen::on(buffer, lines, line, theme).go_to(self.x).symbol(symbol, theme.loud());
        }
    }
}
