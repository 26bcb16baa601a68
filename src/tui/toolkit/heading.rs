//! Pane heading: the line above a pane, with its name, a caption and a counter.

use super::pen::{Pen, cells};
use super::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The columns around the counter: a space on each side, and the last rule character.
const COUNTER_PADDING: u16 = 3;

/// The contents of a pane's heading, besides its name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Heading {
    /// Replaces the pane's name.
    pub(crate) name: Option<String>,
    /// The caption after the name. It includes its own padding.
    pub says: Line<'static>,
    /// The counter at the right end of the heading, such as `3 in flight`.
    pub(crate) counts: Line<'static>,
    /// Progress as `(position, length)`. If set, the heading's line is drawn as a progress bar.
    pub(crate) progress: Option<(usize, usize)>,
}

impl Heading {
    /// A heading with only a counter: `3 in flight`.
    pub(crate) fn counting(theme: &Theme, counter: impl Into<String>) -> Self {
        let counter = Line::styled(counter.into(), theme.label());
        Self { counts: counter, ..Self::default() }
    }

    /// Draws the line at the top of an area.
    pub(crate) fn draw(
        &self,
        name: &str,
        is_focused: bool,
        theme: &Theme,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let (rule, rule_style) = theme.pane_rule(is_focused);
        let name = self.name.as_deref().unwrap_or(name);
        let name_style = if is_focused { theme.loud() } else { theme.label() };
        let mut pen = Pen::on(buffer, area, 0, theme);
        pen.symbol(rule, rule_style).text(" ", rule_style);
        pen.text(name, name_style.bold()).text(" ", rule_style);
        if self.says.width() > 0 {
            pen.symbol(rule, rule_style).line(&self.says);
        }

        // The caption has priority over the counter, which needs at least one rule character before it.
        let counter_width = cells(self.counts.width());
        let shows_counter = counter_width > 0 && counter_width + COUNTER_PADDING < pen.room();
        let reserved = if shows_counter { counter_width + COUNTER_PADDING } else { 0 };
        let bar_width = pen.room() - reserved;
        let filled = self.filled_width(bar_width);
        let (unfilled_rule, unfilled_style) = theme.pane_rule(false);
        pen.repeat(rule, filled, rule_style);
        pen.repeat(unfilled_rule, bar_width - filled, unfilled_style);
        if shows_counter {
            pen.text(" ", rule_style).line(&self.counts).text(" ", rule_style);
            pen.symbol(rule, rule_style);
        }
    }

    /// How many columns of the progress bar are filled: all of them, if there is no progress to show.
    fn filled_width(&self, bar_width: u16) -> u16 {
        let Some((position, length)) = self.progress else { return bar_width };
        cells(usize::from(bar_width) * position.min(length) / length.max(1))
    }
}
