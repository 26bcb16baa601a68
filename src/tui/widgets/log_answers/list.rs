//! Draws the list of answers. Unlike the rows of other lists, an answer may take several lines.

use super::{AnswersPane, Item, Question};
use crate::sim::exam::{Subject, Verdict};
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
const BRIEF_GUESS: &str = "Read as the logs above. The full reading follows the answers.";

/// Where and how the pane is drawn.
#[derive(Clone, Copy)]
pub(crate) struct Canvas<'a> {
    pub(crate) theme: &'a Theme,
    pub(crate) area: Rect,
}

/// The item that a drawn line belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
struct LineOwner {
    /// The index of the item.
    item: usize,
    /// The line scrolls into view with the item, but is not highlighted with it.
    is_remark: bool,
}

/// If the first three answers do not fit, they use their brief texts, and the notes on the logs come after them.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Density {
    Full,
    Brief,
}

type Lines = Vec<(LineOwner, Line<'static>)>;

impl AnswersPane {
    /// The text of each item, for searches and screen readers.
    pub(crate) fn texts(&self) -> Vec<String> {
        self.items().into_iter().map(|item| self.text(item)).collect()
    }

    pub(crate) fn heading(&self, theme: &Theme) -> Heading {
        Heading::counting(theme, format!("{} of {}", self.cursor() + 1, self.items().len()))
    }

    pub(crate) fn draw(&self, canvas: Canvas<'_>, buffer: &mut Buffer) {
        let Canvas { theme, area } = canvas;
        let cursor = LineOwner { item: self.cursor(), is_remark: false };
        for (row, (owner, line)) in (0..area.height).zip(self.scrolled_lines(canvas)) {
            if owner == cursor {
                Pen::on(buffer, area, row, theme).paint(area.width, theme.row());
                Pen::on(buffer, area, row, theme).symbol(theme.signs.selected, theme.loud());
            }
            Pen::on(buffer, area, row, theme).skip(1).line(&line);
        }
    }

    /// The index of the item that is drawn at this position.
    pub(crate) fn item_at(&self, canvas: Canvas<'_>, position: Position) -> Option<usize> {
        let row = usize::from(position.y - canvas.area.y);
        self.scrolled_lines(canvas).get(row).map(|(owner, _)| owner.item)
    }

    /// The index of the first item after the cursor that is not completely visible, or else the number of items.
    pub(super) fn first_unseen_item(&self, canvas: Canvas<'_>) -> usize {
        let below = self.scrolled_lines(canvas).into_iter().skip(canvas.area.height.into());
        let items = self.items();
        // A hidden question can be read without the remark below it.
        let needed = below.filter(|(owner, _)| !(owner.is_remark && items[owner.item].is_hidden()));
        needed
            .map(|(owner, _)| owner.item)
            .find(|index| *index > self.cursor())
            .unwrap_or(items.len())
    }

    /// The lines from the first visible one onwards. The pane scrolls to show all answers to the selected question and
    /// the hidden question after them, but never so far that the cursor leaves the screen.
    fn scrolled_lines(&self, canvas: Canvas<'_>) -> Lines {
        let height = usize::from(canvas.area.height);
        let items = self.items();
        let mut lines = self.all_lines(canvas, Density::Full);
        let is_needed = |(owner, line): &&(LineOwner, Line<'_>)| {
            line.width() > 0 && items[owner.item].question() != Question::Repair
        };
        if lines.iter().filter(is_needed).count() > height {
            lines = self.all_lines(canvas, Density::Brief);
        }
        let last = LineOwner { item: items.len() - 1, is_remark: true };
        let assumptions =
            wrap(self.answers.assumptions(), canvas.area.width.saturating_sub(MARGINS));
        lines.push((last, Line::default()));
        lines.extend(
            assumptions.into_iter().map(|it| (last, Line::styled(it, canvas.theme.label()))),
        );
        if lines.len() > height {
            lines.retain(|(_, line)| line.width() > 0);
        }
        let cursor = self.cursor();
        let mut next = cursor
            + items[cursor..].partition_point(|item| item.question() == items[cursor].question());
        if !items[cursor].is_hidden() && items.get(next).is_some_and(|item| item.is_hidden()) {
            next += 1;
        }
        let start_of = |index| lines.partition_point(|(owner, _)| owner.item < index);
        let top = start_of(next).saturating_sub(height).min(start_of(cursor));
        lines.split_off(top)
    }

    fn all_lines(&self, Canvas { theme, area }: Canvas<'_>, density: Density) -> Lines {
        let width = area.width.saturating_sub(MARGINS);
        let paragraph = |owner: LineOwner, text: &str, style: Style| {
            wrap(text, width).into_iter().map(move |line| (owner, Line::styled(line, style)))
        };
        let items = self.items();
        let before_notes = items.iter().rposition(|item| match density {
            Density::Full => item.question() == Question::Occurrence,
            Density::Brief => item.question() != Question::Repair,
        });
        // The guess must leave room for the first answer.
        let above_first = LineOwner { item: 0, is_remark: true };
        let guess = self.answers.logs().guess();
        let guess = guess.map(|text| if density == Density::Brief { BRIEF_GUESS } else { text });
        let guess = guess.into_iter().flat_map(|text| paragraph(above_first, text, theme.loud()));
        let mut lines: Lines = guess.take((area.height / 2).into()).collect();
        for (index, &item) in items.iter().enumerate() {
            let body = LineOwner { item: index, is_remark: false };
            let remark = LineOwner { item: index, is_remark: true };
            if index == 0 || items[index - 1].question() != item.question() {
                lines.push((remark, Line::default()));
            }
            match item {
                Item::Shown(row) if row.subject != Subject::Occurrence => {
                    if let Some(heading) = &row.heading {
                        lines.extend(paragraph(remark, heading, theme.loud().bold()));
                    }
                    lines.extend(
                        self.row_lines(item, theme, width, density).map(|line| (body, line)),
                    );
                }
                Item::Follower(_) => {
                    lines.extend(
                        self.row_lines(item, theme, width, density).map(|line| (body, line)),
                    );
                }
                Item::Leader(repair) => {
                    lines.extend(paragraph(body, &repair.question, theme.loud().bold()));
                    if let Some(objection) = repair.objection.as_ref().filter(|_| index > 0) {
                        lines.extend(paragraph(remark, objection, theme.lost()));
                    }
                    if !repair.followers.is_empty() {
                        lines.extend(paragraph(remark, &repair.assumption, theme.text()));
                    }
                }
                Item::Conclusion(text) => lines.extend(paragraph(body, text, theme.text())),
                _ => lines.extend(paragraph(body, &self.text(item), theme.loud().bold())),
            }
            // If the repair is listed first, its objection is shown after its last item instead of below its question.
            let is_before_occurrence =
                items.get(index + 1).is_some_and(|next| next.question() == Question::Occurrence);
            if is_before_occurrence
                && let Some(objection) =
                    self.repair.as_ref().and_then(|repair| repair.objection.as_ref())
            {
                lines.extend(paragraph(remark, objection, theme.lost()));
            }
            if Some(index) == before_notes {
                lines.extend(paragraph(
                    remark,
                    &self.remarks_on_logs(density).join("\n"),
                    theme.text(),
                ));
            }
        }
        lines
    }

    /// Returns the notes on how the logs were read, and on how the run starts.
    fn remarks_on_logs(&self, density: Density) -> Vec<String> {
        let mut remarks = Vec::new();
        if let Some(size) = self.offered_cluster() {
            remarks.push(format!("Press + to make this a cluster of {size}."));
        }
        if !self.are_logs_loaded && !self.hidden().contains(&Question::Occurrence) {
            remarks
                .push("Servers cannot hold these logs, so the run starts with empty ones.".into());
        }
        let logs = self.answers.logs();
        let shown_above = logs.guess().filter(|_| density == Density::Full);
        remarks.extend(logs.notes().into_iter().filter(|note| Some(note.as_str()) != shown_above));
        // The start notes could give away a hidden answer.
        if !self.has_hidden_answers() {
            remarks.extend(self.start_notes.iter().cloned());
        }
        remarks
    }

    /// A row's label, and then its text, which wraps beside the label. The rows of one question are aligned.
    fn row_lines(
        &self,
        item: Item<'_>,
        theme: &Theme,
        width: u16,
        density: Density,
    ) -> impl Iterator<Item = Line<'static>> {
        let siblings = self.items().into_iter().filter(|other| other.question() == item.question());
        let indent = siblings.map(|other| columns(&self.label(other))).max().unwrap_or(0) + 3;
        let text_width = width.saturating_sub(indent);
        let (texts, verdict, verdict_style) = match item {
            Item::Shown(row) => {
                let style = if row.verdict == Verdict::No { theme.lost() } else { theme.loud() };
                let is_too_long = density == Density::Brief && columns(&row.text) > text_width;
                let text = row.brief.as_ref().filter(|_| is_too_long).unwrap_or(&row.text);
                (wrap(text, text_width), row.verdict_words, style)
            }
            Item::Follower(follower) => {
                let followers = self.repair.iter().flat_map(|repair| &repair.followers);
                let checks_width = followers.map(|other| other.checks.len()).max().unwrap_or(0);
                let mut text = format!("{:checks_width$}  {}", follower.checks, follower.changes);
                if follower.checks.is_empty() {
                    text.clone_from(&follower.changes);
                } else if columns(&text) > text_width {
                    text = format!("{}\n{}", follower.checks, follower.changes);
                }
                let style = if follower.deletes.is_empty() { theme.loud() } else { theme.lost() };
                (wrap(&text, text_width), follower.changes.as_str(), style)
            }
            Item::Leader(_) | Item::Conclusion(_) | Item::Hidden(_) => Default::default(),
        };
        let mut label = format!(" {}", self.label(item));
        let mut verdict = Some(verdict);
        let mut lines = Vec::new();
        for text in texts {
            let padding = " ".repeat(usize::from(indent - columns(&label)));
            let mut line =
                Line::from(Span::styled(std::mem::take(&mut label) + &padding, theme.loud()));
            let emphasis = verdict.take_if(|verdict| text.contains(*verdict)).unwrap_or_default();
            let (before, after) = text.split_once(emphasis).unwrap_or_default();
            line.push_span(Span::styled(before.to_owned(), theme.text()));
            line.push_span(Span::styled(emphasis.to_owned(), verdict_style.bold()));
            line.push_span(Span::styled(after.to_owned(), theme.text()));
            lines.push(line);
        }
        lines.into_iter()
    }

    fn label(&self, item: Item<'_>) -> String {
        match item {
            Item::Shown(row) => row.label.clone(),
            Item::Follower(follower) => self.answers.logs().name(follower.server),
            Item::Leader(_) | Item::Conclusion(_) | Item::Hidden(_) => String::new(),
        }
    }

    fn text(&self, item: Item<'_>) -> String {
        match item {
            Item::Shown(row) => {
                let heading = row.heading.as_deref().unwrap_or_default();
                format!("{heading} {} {}", row.label, row.text).trim().to_owned()
            }
            Item::Leader(repair) => {
                let premise = repair.objection.as_ref().unwrap_or(&repair.assumption);
                format!("{} {premise}", repair.question)
            }
            Item::Follower(follower) => {
                let separator = if follower.checks.is_empty() { "" } else { "; " };
                format!("{} {}{separator}{}", self.label(item), follower.checks, follower.changes)
            }
            Item::Conclusion(text) => text.to_owned(),
            Item::Hidden(Question::Occurrence) => "Can these logs occur?".to_owned(),
            Item::Hidden(Question::Election) => "Who can win the next election?".to_owned(),
            Item::Hidden(Question::Entries) => "Which entries are safe?".to_owned(),
            Item::Hidden(Question::Repair) => match &self.repair {
                // The leader's name would give away who can win.
                Some(repair) if !self.hidden().contains(&Question::Election) => {
                    repair.question.clone()
                }
                _ => "How does the leader repair the other logs?".to_owned(),
            },
        }
    }
}
