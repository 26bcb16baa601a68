//! Draws the list of answers. Unlike the rows of other lists, an answer may take several lines.

use super::{AnswersPane, Item, Question};
use crate::raft::ids::Term;
use crate::sim::explain::logs::{Answers, Logs, Row, Subject, Verdict};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// The column for the cursor on the left, and a blank one on the right.
const MARGINS: u16 = 2;

/// A line, and the index of the item that it belongs to.
type ItemLine = (Option<usize>, Line<'static>);

impl AnswersPane {
    /// The text of each item, for searches and screen readers.
    pub(crate) fn texts(&self) -> Vec<String> {
        self.items().into_iter().map(plain_text).collect()
    }

    pub(crate) fn heading(&self, theme: &Theme) -> Heading {
        Heading::counting(theme, format!("{} of {}", self.cursor() + 1, self.items().len()))
    }

    pub(crate) fn draw(&self, theme: &Theme, area: Rect, buffer: &mut Buffer) {
        let cursor = self.cursor();
        for (row, (item, line)) in (0..area.height).zip(self.visible_lines(theme, area)) {
            if item == Some(cursor) {
                Pen::on(buffer, area, row, theme).paint(area.width, theme.row());
                Pen::on(buffer, area, row, theme).symbol(theme.signs.selected, theme.loud());
            }
            Pen::on(buffer, area, row, theme).skip(1).line(&line);
        }
    }

    /// The index of the item that is drawn at this position.
    pub(crate) fn item_at(&self, theme: &Theme, area: Rect, position: Position) -> Option<usize> {
        self.visible_lines(theme, area).get(usize::from(position.y - area.y))?.0
    }

    /// The lines from the first visible one on. They scroll just far enough to show the selected item and the text below it.
    fn visible_lines(&self, theme: &Theme, area: Rect) -> Vec<ItemLine> {
        let height = usize::from(area.height);
        let mut lines = self.all_lines(theme, area.width.saturating_sub(MARGINS));
        if lines.len() > height {
            lines.retain(|(_, line)| line.width() > 0);
        }
        let cursor = self.cursor();
        let start_of = |index| lines.iter().position(|(item, _)| *item == Some(index));
        let end = start_of(cursor + 1).unwrap_or(lines.len());
        let top = end.saturating_sub(height).min(start_of(cursor).unwrap_or(0));
        lines.split_off(top)
    }

    fn all_lines(&self, theme: &Theme, width: u16) -> Vec<ItemLine> {
        let paragraph = |item: Option<usize>, text: &str, style: Style| {
            wrap(text, width).into_iter().map(move |line| (item, Line::styled(line, style)))
        };
        let blank = || (None, Line::default());
        let logs = self.answers.logs();
        let mut lines = Vec::new();
        if !self.are_logs_loaded {
            lines.extend(table_lines(logs, theme).into_iter().map(|line| (None, line)));
        }
        lines.extend(logs.notes().iter().flat_map(|note| paragraph(None, note, theme.text())));
        let items = self.items();
        for (index, item) in items.iter().enumerate() {
            match item {
                Item::Shown(row) if row.subject != Subject::Occurrence => {
                    if let Some(heading) = &row.heading {
                        lines.push(blank());
                        lines.extend(paragraph(None, heading, theme.loud().bold()));
                    }
                    let answer = answer_lines(row, label_width(&items, row), theme, width);
                    lines.extend(answer.into_iter().map(|line| (Some(index), line)));
                }
                _ => {
                    lines.push(blank());
                    lines.extend(paragraph(Some(index), &plain_text(*item), theme.loud().bold()));
                }
            }
        }
        lines.push(blank());
        lines.extend(paragraph(None, Answers::ASSUMPTIONS, theme.label()));
        lines
    }
}

fn plain_text(item: Item<'_>) -> String {
    match item {
        Item::Shown(row) => {
            let heading = row.heading.as_deref().unwrap_or_default();
            format!("{heading} {} {}", row.label, row.text).trim().to_owned()
        }
        Item::Hidden(Question::Occurrence) => "Can these logs occur?".to_owned(),
        Item::Hidden(Question::Election) => "Who can win the next election?".to_owned(),
        Item::Hidden(Question::Entries) => "Which entries are safe?".to_owned(),
    }
}

/// The width of the longest label among the answers to this row's question.
fn label_width(items: &[Item<'_>], row: &Row) -> usize {
    let width = |item: &Item<'_>| match item {
        Item::Shown(other) if Question::of(other) == Question::of(row) => other.label.len(),
        _ => 0,
    };
    items.iter().map(width).max().unwrap_or(0)
}

/// The label, then the verdict and its reason, which wrap beside the label.
fn answer_lines(row: &Row, label_width: usize, theme: &Theme, width: u16) -> Vec<Line<'static>> {
    let label = format!(" {:label_width$}  ", row.label);
    let verdict_style = if row.verdict == Verdict::No { theme.lost() } else { theme.loud() }.bold();
    let mut lines = Vec::new();
    for text in wrap(&row.text, width.saturating_sub(columns(&label))) {
        if lines.is_empty() {
            let verdict_end = text.find("  ").or_else(|| text.find(':')).unwrap_or(text.len());
            let (verdict, reason) = text.split_at(verdict_end);
            lines.push(Line::from(vec![
                Span::styled(label.clone(), theme.loud()),
                Span::styled(verdict.to_owned(), verdict_style),
                Span::styled(reason.to_owned(), theme.text()),
            ]));
        } else {
            lines.push(Line::styled(format!("{}{text}", " ".repeat(label.len())), theme.text()));
        }
    }
    lines
}

/// The logs as a table, with each entry in the colour of its term.
pub(crate) fn table_lines(logs: &Logs, theme: &Theme) -> Vec<Line<'static>> {
    let span = |word: &str| {
        let term = word.trim_end().split(':').next().and_then(|digits| digits.parse().ok());
        let style = term.map_or(theme.label(), |term| theme.line(Term(term)).bold());
        Span::styled(word.to_owned(), style)
    };
    logs.table().iter().map(|line| line.split_inclusive(' ').map(span).collect()).collect()
}
