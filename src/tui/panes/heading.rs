//! Pane heading: the line above a pane, with its name, a caption and a counter.

use crate::tui::pen::{Pen, cells};
use crate::tui::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The contents of a pane's heading, besides its name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Heading {
    /// Replaces the pane's name.
    pub name: Option<String>,
    /// The caption after the name. It includes its own padding.
    pub says: Line<'static>,
    /// The counter at the right end.
    pub counts: Line<'static>,
    /// The position in a story and its length, which turn the line into a progress bar.
    pub progress: Option<(usize, usize)>,
}

impl Heading {
    /// A heading with only a counter: `3 in flight`.
    pub fn counting(theme: &Theme, counts: impl Into<String>) -> Self {
        let counts = Line::styled(counts.into(), theme.label());
        Self { counts, ..Self::default() }
    }

    /// Draws the line at the top of an area.
    pub fn draw(&self, name: &str, focused: bool, theme: &Theme, area: Rect, buffer: &mut Buffer) {
        let (sign, rule) = theme.pane_rule(focused);
        let named = if focused { theme.loud() } else { theme.label() };
        let mut pen = Pen::on(buffer, area, 0, theme);
        let name = self.name.as_deref().unwrap_or(name);
        pen.symbol(sign, rule).text(" ", rule).text(name, named.bold()).text(" ", rule);
        if self.says.width() > 0 {
            pen.symbol(sign, rule).line(&self.says);
        }
        // The caption has priority over the counter.
        let counts = cells(self.counts.width());
        let takes = if counts == 0 || counts + 4 > pen.room() { 0 } else { counts + 3 };
        let between = pen.room() - takes;
        let (at, of) = self.progress.unwrap_or((1, 1));
        let done = usize::from(between) * at.min(of) / of.max(1);
        let done = u16::try_from(done).unwrap_or(between);
        let (ahead, after) = theme.pane_rule(false);
        pen.repeat(sign, done, rule).repeat(ahead, between - done, after);
        if takes > 0 {
            pen.text(" ", rule).line(&self.counts).text(" ", rule).symbol(sign, rule);
        }
    }
}
