//! Gives [`crate::tui::feed`] what it needs of a frame to word rows and captions, and styles the captions.

use super::words;
use crate::session::milestones::Milestone;
use crate::sim::history::Remark;
use crate::sim::play::pointing::without_pointing;
use crate::tui::feed::caption::{CaptionLine, caption};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::step_words::RowContext;
use crate::tui::view_model::View;
use crate::tui::view_model::sheet::SheetRow;
use ratatui::style::Modifier;

impl View<'_> {
    pub fn row_context(&self) -> RowContext<'_> {
        RowContext {
            simulation: self.simulation,
            is_filtered: *self.ui.causes.filter() != FeedFilter::Off,
            alarm_sign: self.theme.signs.no,
            judges_answers: self.judges_answers(),
            repairs: self.shows().explanations.then_some(self),
        }
    }

    /// A milestone's [`caption`], with its main sentence in bold.
    pub(crate) fn caption(&self, milestone: &Milestone<'_>) -> Vec<SheetRow> {
        // Without colours, bright text is bold too, and the main sentence would not stand out.
        let is_bright_bold = self.theme.loud().add_modifier.contains(Modifier::BOLD);
        let plain_row = if is_bright_bold { SheetRow::Text } else { SheetRow::Bright };
        let styled = |line| match line {
            CaptionLine::Main(text) => SheetRow::Bold(words::capitalized(&text)),
            CaptionLine::Sentence(text) => plain_row(words::capitalized(&text)),
            CaptionLine::Comment(text) => SheetRow::Text(words::escaped(&text)),
        };
        caption(self.row_context(), milestone).into_iter().map(styled).collect()
    }

    /// The [caption](Self::caption), followed by the notes and marks of the moment.
    pub(crate) fn caption_with_remarks(&self, milestone: &Milestone<'_>) -> Vec<SheetRow> {
        let mut rows = self.caption(milestone);
        for remark in &milestone.remarks {
            let text = match remark {
                Remark::Note(note) => without_pointing(note).to_string(),
                Remark::Name(name) => format!("This moment is called {name}."),
                Remark::Played(_) => continue,
            };
            if !rows.is_empty() {
                rows.push(SheetRow::blank());
            }
            rows.extend(text.lines().map(|line| SheetRow::Bright(words::escaped(line))));
        }
        rows
    }
}
