//! Turns a sheet's rows into styled lines of a given width.

use super::{Sheet, SheetRow};
use crate::sim::play::pointing::PointingText;
use crate::tui::toolkit::input::{self, Key};
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::{wrap, wrap_hanging};
use crate::tui::view_model::rpc_lines::rpc_lines;
use crate::tui::view_model::words;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// The left and the right margin of a sheet together.
pub(crate) const MARGINS: u16 = 2;
const MARGINS_WITH_BAR: u16 = 4;
/// Width of an answer's letter, including the spaces around it.
const LETTER_WIDTH: u16 = 4;
/// Width of a key's name, including the spaces around it.
const KEY_WIDTH: u16 = 9;
/// Width of a fact's name, including its indent.
const FACT_NAME_WIDTH: u16 = 17;
const FACT_VALUE_WIDTH: u16 = 7;
/// The indent of a step, and the further indent of its continuation.
const STEP_INDENT: &str = "  ";

/// The sheet's lines in an area. To make it fit, blank lines between groups may be dropped, and steps may share a line.
pub(crate) fn lines(sheet: &Sheet, theme: &Theme, area: Rect) -> Vec<Line<'static>> {
    fitted_lines(sheet, theme, area).into_iter().map(|(_, line)| line).collect()
}

/// The same lines as [`lines`], each with the index of its row. Padding has an index past the last row.
pub(super) fn fitted_lines(
    sheet: &Sheet,
    theme: &Theme,
    area: Rect,
) -> Vec<(usize, Line<'static>)> {
    let mut lines = lines_with_row_indexes(sheet, theme, area);
    if lines.len() > usize::from(area.height) && !sheet.is_list() && !sheet.has_bar {
        lines.retain(|(_, line)| line.width() > 0);
    }
    // An answer must not scroll into the place of `Down more`, where one tap too many would hit it.
    let ends_with_choice = matches!(sheet.rows.last(), Some(SheetRow::Choice { .. }));
    if ends_with_choice && area.height > 1 && lines.len() > usize::from(area.height) {
        lines.push((sheet.rows.len(), Line::default()));
    }
    lines
}

/// The sheet's lines in an area, including the blank ones.
pub(crate) fn all_lines(sheet: &Sheet, theme: &Theme, area: Rect) -> Vec<Line<'static>> {
    lines_with_row_indexes(sheet, theme, area).into_iter().map(|(_, line)| line).collect()
}

/// The sheet's lines, each with the index of its row.
fn lines_with_row_indexes(sheet: &Sheet, theme: &Theme, area: Rect) -> Vec<(usize, Line<'static>)> {
    let mut formatter = RowFormatter::new(sheet, theme, area.width);
    let lines = formatter.all_lines(&sheet.rows);
    formatter.excess_lines = lines.len().saturating_sub(usize::from(area.height));
    let has_steps = sheet.rows.iter().any(|row| matches!(row, SheetRow::Steps(_)));
    if formatter.excess_lines > 0 && has_steps { formatter.all_lines(&sheet.rows) } else { lines }
}

struct RowFormatter<'a> {
    theme: &'a Theme,
    width: u16,
    /// The width without the margins.
    text_width: u16,
    /// Width of the column that holds the names of a list's items.
    name_width: u16,
    /// How many lines should be saved by joining steps.
    excess_lines: usize,
}

impl<'a> RowFormatter<'a> {
    fn new(sheet: &Sheet, theme: &'a Theme, width: u16) -> Self {
        let name_widths = sheet.rows.iter().map(|row| match row {
            SheetRow::Item { name, .. } | SheetRow::Impossible { name, .. } => columns(name),
            _ => 0,
        });
        let name_width_max = width * 2 / 3;
        let name_width = name_widths.max().unwrap_or(0).min(name_width_max);
        let margins = if sheet.has_bar { MARGINS_WITH_BAR } else { MARGINS };
        Self {
            theme,
            width,
            text_width: width.saturating_sub(margins),
            name_width,
            excess_lines: 0,
        }
    }

    fn all_lines(&self, rows: &[SheetRow]) -> Vec<(usize, Line<'static>)> {
        let mut lines = Vec::with_capacity(rows.len());
        for (index, row) in rows.iter().enumerate() {
            for line in self.lines(row) {
                lines.push((index, line));
            }
        }
        lines
    }

    fn lines(&self, row: &SheetRow) -> Vec<Line<'static>> {
        let theme = self.theme;
        let answer_width = self.text_width.saturating_sub(LETTER_WIDTH);
        match row {
            SheetRow::Text(text) | SheetRow::Bright(text) if text.is_empty() => {
                vec![Line::default()]
            }
            SheetRow::Group(name) => paragraph(name, self.text_width, theme.label().bold()),
            SheetRow::Text(text) => paragraph(text, self.text_width, theme.text()),
            SheetRow::Bright(text) => paragraph(text, self.text_width, theme.loud()),
            SheetRow::Bold(text) => paragraph(text, self.text_width, theme.loud().bold()),
            SheetRow::Steps(steps) => self.step_lines(steps),
            SheetRow::Success(text) => {
                paragraph(&format!("{} {text}", theme.signs.yes), self.text_width, theme.ask())
            }
            SheetRow::Pointing { letter: None, text } => {
                pointing_paragraph(text, self.text_width, theme.loud())
            }
            SheetRow::Pointing { letter: Some(letter), text } => with_letter(
                *letter,
                theme.ask(),
                pointing_paragraph(text, answer_width, theme.loud()),
            ),
            SheetRow::Choice { letter, text, is_selected: true } => {
                let mut lines =
                    with_letter(*letter, theme.ask(), paragraph(text, answer_width, theme.ask()));
                if let Some(gap) = lines.first_mut().and_then(|line| line.spans.get_mut(1)) {
                    *gap = Span::styled(theme.signs.next.to_string(), theme.ask());
                }
                lines
            }
            SheetRow::Choice { letter, text, .. } => {
                with_letter(*letter, theme.ask(), paragraph(text, answer_width, theme.loud()))
            }
            SheetRow::Refuted { letter, text, reply } => {
                let mut lines = paragraph(text, answer_width, theme.label());
                lines.extend(paragraph(reply, answer_width, theme.text()));
                with_letter(*letter, keycap_style(theme), lines)
            }
            SheetRow::Fact { name, value, remark } => self.fact_lines(name, value, remark),
            SheetRow::Line(line) => vec![line.clone()],
            SheetRow::Rpc(row) => rpc_lines(row, theme, self.text_width),
            SheetRow::KeyHint { key, label, is_next } => {
                key_lines(theme, *key, label, *is_next, self.width)
            }
            SheetRow::Item { sign, name, remark, alert } => {
                vec![self.item_line(sign, name, remark, *alert)]
            }
            SheetRow::Impossible { sign, name, reason } => {
                vec![self.impossible_line(sign, name, reason)]
            }
        }
    }

    /// A value that is too long wraps, because its end may be all that tells it from another.
    fn fact_lines(&self, name: &str, value: &str, remark: &str) -> Vec<Line<'static>> {
        let width = self.text_width.saturating_sub(FACT_NAME_WIDTH);
        if columns(value) <= width {
            return vec![fact_line(self.theme, name, value, remark)];
        }
        let parts = wrap(value, width);
        let line = |(number, part): (usize, &String)| {
            let name = if number == 1 { name } else { "" };
            fact_line(self.theme, name, part, if number == parts.len() { remark } else { "" })
        };
        (1..).zip(&parts).map(line).collect()
    }

    /// Saves lines by joining the shortest neighbours first. A step is split only if it is longer than a line.
    fn step_lines(&self, steps: &[String]) -> Vec<Line<'static>> {
        let width = self.text_width.saturating_sub(columns(STEP_INDENT));
        let mut texts = steps.to_vec();
        for _ in 0..self.excess_lines {
            let pairs = texts.windows(2).map(|pair| pair.join(", ")).enumerate();
            match pairs.min_by_key(|(_, joined)| columns(joined)) {
                Some((index, joined)) if columns(&joined) <= width => {
                    texts[index] = joined;
                    texts.remove(index + 1);
                }
                _ => break,
            }
        }
        let lines = texts.iter().flat_map(|text| wrap_hanging(text, width, STEP_INDENT));
        lines.map(|line| Line::styled(format!("{STEP_INDENT}{line}"), self.theme.text())).collect()
    }

    fn item_line(
        &self,
        sign: &str,
        name: &str,
        remark: &str,
        alert: Option<Style>,
    ) -> Line<'static> {
        let theme = self.theme;
        let sign_style = alert.unwrap_or(theme.text());
        let name_style = alert.unwrap_or(theme.loud());
        Line::from(vec![
            Span::styled(format!("{sign} "), sign_style),
            Span::styled(name.to_owned(), name_style),
            Span::raw(self.gap_after(name)),
            Span::styled(remark.to_owned(), theme.label()),
        ])
    }

    /// `x  crash it   (s2 is down)`. The parentheses mark the item as impossible on terminals without dim text. A reason is
    /// never cut: if it does not fit in its column, it follows the name directly, or else is left to the description
    /// below the list.
    fn impossible_line(&self, sign: &str, name: &str, reason: &str) -> Line<'static> {
        let gap = self.gap_after(name);
        let longest_first = [
            format!("{sign} {name}{gap}({reason})"),
            format!("{sign} {name} ({reason})"),
            format!("{sign} {name} (not now)"),
            format!("{sign} {name} (no)"),
        ];
        let text = words::first_that_fits(longest_first, self.width.saturating_sub(1));
        Line::from(Span::styled(text, self.theme.faint()))
    }

    /// The spaces from an item's name to the next column: at least two.
    fn gap_after(&self, name: &str) -> String {
        " ".repeat(usize::from(self.name_width.saturating_sub(columns(name))) + 2)
    }
}

fn paragraph(text: &str, width: u16, style: Style) -> Vec<Line<'static>> {
    wrap(text, width).into_iter().map(|line| Line::styled(line, style)).collect()
}

/// Like [`paragraph`], but underlines the phrases that refer to servers or entries in the logs.
fn pointing_paragraph(text: &PointingText, width: u16, style: Style) -> Vec<Line<'static>> {
    let plain = &text.plain;
    let mut lines = Vec::new();
    let mut end = 0;
    for wrapped in wrap(plain, width) {
        // Wrapping only drops spaces, so each wrapped line can be found in the original text, after the previous one.
        let mut start = end + plain[end..].find(&wrapped).unwrap_or(0);
        end = start + wrapped.len();
        let mut line = Line::default().style(style);
        for pointer in &text.pointers {
            let phrase = pointer.phrase.start.max(start)..pointer.phrase.end.min(end);
            if !phrase.is_empty() {
                line.push_span(plain[start..phrase.start].to_owned());
                start = phrase.end;
                line.push_span(Span::styled(plain[phrase].to_owned(), style.underlined().bold()));
            }
        }
        line.push_span(plain[start..end].to_owned());
        lines.push(line);
    }
    lines
}

/// The style of a key or a letter that is not highlighted.
fn keycap_style(theme: &Theme) -> Style {
    theme.loud().bold().patch(theme.track())
}

/// Puts a letter before the first line, and indents the others: ` A  Yes: it is on a majority`.
fn with_letter(letter: char, letter_style: Style, lines: Vec<Line<'static>>) -> Vec<Line<'static>> {
    let mut indented = Vec::with_capacity(lines.len());
    for line in lines {
        let mut spans = Vec::with_capacity(2 + line.spans.len());
        if indented.is_empty() {
            spans.push(Span::styled(format!(" {letter} "), letter_style));
            spans.push(Span::raw(" "));
        } else {
            spans.push(Span::raw(" ".repeat(usize::from(LETTER_WIDTH))));
        }
        spans.extend(line.spans.into_iter().map(|span| span.patch_style(line.style)));
        indented.push(Line::from(spans));
    }
    indented
}

/// ` space  watch the election`. The label may reach into the right margin before it wraps.
fn key_lines(
    theme: &Theme,
    key: Key,
    label: &str,
    is_next: bool,
    width: u16,
) -> Vec<Line<'static>> {
    let key_style = if is_next { theme.ask() } else { keycap_style(theme) };
    let label_style = if is_next { theme.loud() } else { theme.text() };
    let mut keycap = Some(Span::styled(format!(" {} ", input::name(key)), key_style));
    let line = |text| {
        let keycap = keycap.take().unwrap_or_default();
        let gap = " ".repeat(usize::from(KEY_WIDTH).saturating_sub(keycap.width()));
        Line::from(vec![keycap, Span::raw(gap), Span::styled(text, label_style)])
    };
    wrap(label, width.saturating_sub(KEY_WIDTH + 1)).into_iter().map(line).collect()
}

/// `  currentTerm    2      latest term seen`
pub(super) fn fact_line(theme: &Theme, name: &str, value: &str, remark: &str) -> Line<'static> {
    Line::from(vec![
        Span::styled(pad(&format!("  {name}"), FACT_NAME_WIDTH), theme.text()),
        Span::styled(pad(value, FACT_VALUE_WIDTH), theme.loud().bold()),
        Span::styled(remark.to_owned(), theme.label()),
    ])
}

/// Pads a text to `width` columns, with at least one space.
fn pad(text: &str, width: u16) -> String {
    let spaces = width.saturating_sub(columns(text)).max(1);
    format!("{text}{}", " ".repeat(usize::from(spaces)))
}
