//! A sheet is a list of text rows: the contents of a text, an alarm, details or a list.
//!
//! All sheets are rendered in the same way: `row_lines` turns the rows into styled lines, and `drawing` draws those.

mod columns;
mod drawing;
mod row_lines;

use super::{Target, View, words};
use crate::raft::node::Tally;
use crate::sim::check::Invariant;
use crate::sim::explain::rpc::RpcRow;
use crate::sim::play::pointing::PointingText;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::state::Pane;
use crate::tui::toolkit::input::{self, Key};
use crate::tui::toolkit::scroll::{Extent, Scroll};
use crate::tui::toolkit::theme::Theme;
use columns::ColumnPage;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
use row_lines::{fact_line, fitted_lines};

pub(crate) use drawing::draw;
pub(crate) use drawing::{draw_description, draw_footer, footer_text_width};
pub(crate) use row_lines::lines;
pub(crate) use row_lines::{MARGINS, all_lines};

/// From this width on, a description gets three lines instead of five, because each line holds more.
const WIDE_COLUMN_MIN: u16 = 80;
/// From this width on, a description gets two lines.
const FULL_WIDTH_MIN: u16 = 120;
/// A list in a shorter area has no description.
const DESCRIBED_LIST_HEIGHT_MIN: u16 = 8;
/// A list in a shorter area has only two lines for the description.
const TALL_LIST_HEIGHT_MIN: u16 = 13;
/// The most voters that a [`meter`] shows.
const METER_VOTERS_MAX: usize = 20;

#[derive(Clone, Debug, Default)]
pub struct Sheet {
    pub(crate) name: String,
    /// Follows the name in the heading.
    pub(crate) caption: String,
    /// Shown at the right end of the heading.
    pub(crate) counter: String,
    /// Progress through a play as `(position, length)`, for the heading's progress bar.
    pub(crate) progress: Option<(usize, usize)>,
    /// For an alarm, the worst of its violations.
    pub(crate) alarm: Option<Invariant>,
    pub(crate) rows: Vec<SheetRow>,
    /// The selected row's description, shown at the bottom. `None` if rows cannot be selected.
    pub(crate) description: Option<String>,
    /// Whether a vertical bar is drawn in the margin, as for the texts of a play.
    pub(crate) has_bar: bool,
    pub(crate) list_layout: ListLayout,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ListLayout {
    #[default]
    Plain,
    /// The description never needs more than two lines.
    ShortDescription,
    /// The groups and items are drawn in columns, if several fit.
    Columns,
}

#[derive(Clone, Debug)]
pub(crate) enum SheetRow {
    /// The heading of the rows that follow.
    Group(String),
    /// A row of a table with three columns.
    Fact { name: String, value: String, remark: String },
    /// A paragraph.
    Text(String),
    /// A paragraph in a brighter colour.
    Bright(String),
    /// A paragraph of a play's text, with the phrases that point into the logs underlined. It may follow an answer's letter.
    Pointing { letter: Option<char>, text: PointingText },
    /// Steps to follow, one per line. Short ones share a line if the sheet would otherwise not fit its area.
    Steps(Vec<String>),
    /// The main point.
    Bold(String),
    /// The message that a task is done, in the most prominent style.
    Success(String),
    /// An answer that can be chosen by its letter.
    Choice { letter: char, text: String, is_selected: bool },
    /// A wrong answer, and why it is wrong.
    Refuted { letter: char, text: String, reply: String },
    /// A key and what it does. `is_next` highlights it as the key to press next.
    KeyHint { key: Key, label: &'static str, is_next: bool },
    /// A line that is already styled, and is never wrapped.
    Line(Line<'static>),
    /// A part of the description of an RPC.
    Rpc(RpcRow),
    /// An item of a list. `alert` is the style of a violated invariant, or of a rule that is off.
    Item { sign: String, name: String, remark: String, alert: Option<Style> },
    /// An item that cannot be chosen now.
    Impossible { sign: String, name: String, reason: String },
}

impl SheetRow {
    pub(crate) fn blank() -> Self {
        Self::Text(String::new())
    }

    fn group_name(&self) -> Option<&str> {
        match self {
            Self::Group(name) => Some(name),
            _ => None,
        }
    }

    /// The text that a search matches. Empty unless this is an item of a list.
    fn into_searchable_text(self) -> String {
        match self {
            Self::Item { name, remark, .. } => format!("{name} {remark}"),
            Self::Impossible { name, .. } => name,
            _ => String::new(),
        }
    }

    fn into_screen_reader_text(self) -> String {
        match self {
            Self::Group(text)
            | Self::Text(text)
            | Self::Bright(text)
            | Self::Bold(text)
            | Self::Success(text) => text,
            Self::Pointing { letter: Some(letter), text } => format!("{letter}: {}", text.plain),
            Self::Pointing { letter: None, text } => text.plain,
            Self::Steps(steps) => steps.join("\n"),
            Self::Fact { name, value, remark } => format!("{name} {value} {remark}"),
            Self::Choice { letter, text, is_selected: true } => {
                format!("{letter}, selected: {text}")
            }
            Self::Choice { letter, text, .. } => format!("{letter}: {text}"),
            Self::Refuted { letter, text, reply } => format!("{letter}: {text}. {reply}"),
            Self::Line(line) => line.to_string(),
            Self::Rpc(row) => row.to_string(),
            Self::KeyHint { key, label, .. } => format!("{}: {label}", input::name(key)),
            Self::Item { name, remark, .. } => format!("{name} {remark}"),
            Self::Impossible { name, .. } => name,
        }
    }
}

// Building a sheet.
impl Sheet {
    pub(crate) fn titled(name: impl Into<String>) -> Self {
        Self { name: name.into(), ..Self::default() }
    }

    /// Begins a group of rows, after a blank line unless it is the first.
    pub(crate) fn group(&mut self, name: &str) -> &mut Self {
        if !self.rows.is_empty() {
            self.rows.push(SheetRow::blank());
        }
        self.rows.push(SheetRow::Group(name.to_owned()));
        self
    }

    pub(crate) fn fact(&mut self, name: impl Into<String>, value: impl Into<String>) -> &mut Self {
        self.fact_with(name, value, "")
    }

    /// Adds a fact with a remark.
    pub(crate) fn fact_with(
        &mut self,
        name: impl Into<String>,
        value: impl Into<String>,
        remark: impl Into<String>,
    ) -> &mut Self {
        let fact = SheetRow::Fact { name: name.into(), value: value.into(), remark: remark.into() };
        self.rows.push(fact);
        self
    }

    /// Adds a line such as `on  s1 s2  ▮▮▯·· 2 of 5, 3 needed`, or one for each set of a joint configuration.
    pub(crate) fn tally(&mut self, theme: &Theme, name: &str, tally: Tally) -> &mut Self {
        if let Some([old, new]) = tally.halves() {
            return self.tally(theme, &format!("{name}, old"), old).tally(
                theme,
                &format!("{name}, new"),
                new,
            );
        }
        let counts = format!("{} {tally}, {} needed", meter(theme, tally), tally.needed());
        let line = fact_line(theme, name, &tally.counted().listed(), &counts);
        self.rows.push(SheetRow::Line(line));
        self
    }

    pub(crate) fn text(&mut self, text: impl Into<String>) -> &mut Self {
        self.rows.push(SheetRow::Text(text.into()));
        self
    }
}

// Scrolling, searching and clicking.
impl Sheet {
    /// Whether rows can be selected. A sheet that is not a list is a text.
    pub(crate) fn is_list(&self) -> bool {
        self.description.is_some()
    }

    /// Whether this row is a heading in a selectable list.
    pub(crate) fn is_heading(&self, row: usize) -> bool {
        self.is_list() && matches!(self.rows.get(row), Some(SheetRow::Group(_)))
    }

    /// The extent for scrolling.
    pub(crate) fn extent(&self, theme: &Theme, inner: Rect) -> Extent {
        let count = lines(self, theme, inner).len();
        let page = usize::from(inner.height.saturating_sub(self.description_height(inner)));
        if self.is_list() {
            return Extent { count, page };
        }
        // A text has no visible cursor, so its cursor is the top line, and moving the cursor scrolls.
        let top_line_max = count.saturating_sub(page.max(1));
        Extent { count: top_line_max + 1, page: 1 }
    }

    /// The searchable text of each row, in a selectable list. Empty for headings.
    pub(crate) fn texts(self) -> Option<Vec<String>> {
        if !self.is_list() {
            return None;
        }
        Some(self.rows.into_iter().map(SheetRow::into_searchable_text).collect())
    }

    /// The sheet's name with the selected row and its description, or with all rows if none can be selected.
    pub(crate) fn into_screen_reader_text(self, scroll: Scroll) -> String {
        let mut texts = vec![self.name];
        let mut rows = self.rows.into_iter();
        if let Some(description) = self.description {
            let selected_row = rows.nth(scroll.cursor);
            texts.extend(selected_row.map(SheetRow::into_screen_reader_text));
            texts.push(description);
        } else {
            texts.extend(rows.map(SheetRow::into_screen_reader_text));
        }
        texts.join("\n")
    }

    /// The key that is shown at a cell, such as an answer's letter.
    pub(crate) fn key_at(&self, view: &View<'_>, inner: Rect, position: Position) -> Option<Key> {
        let (_, row) = self.visible_rows(view, inner).find(|(y, _)| *y == position.y)?;
        match *row {
            SheetRow::Choice { letter, .. } => Some(Key::char(letter)),
            SheetRow::KeyHint { key, .. } => Some(key),
            _ => None,
        }
    }

    /// Whether the first line of the answer with this letter is in view.
    pub(crate) fn shows_choice(&self, view: &View<'_>, inner: Rect, letter: char) -> bool {
        let is_wanted =
            |row: &SheetRow| matches!(row, SheetRow::Choice { letter: it, .. } if *it == letter);
        let lines = fitted_lines(self, view.theme, inner);
        let first_line =
            lines.iter().position(|(row, _)| self.rows.get(*row).is_some_and(is_wanted));
        first_line.is_some_and(|line| line >= self.scroll(view, inner).top)
            && self.visible_rows(view, inner).any(|(_, row)| is_wanted(row))
    }

    /// The area of the hint that a text continues below. It covers the last line.
    pub(crate) fn more_hint(&self, view: &View<'_>, inner: Rect) -> Option<Rect> {
        let can_scroll = self.scroll(view, inner).cursor + 1 < self.extent(view.theme, inner).count;
        let is_shown = can_scroll && !self.is_list() && inner.height > 1;
        is_shown.then(|| Rect { y: inner.bottom() - 1, height: 1, ..inner })
    }

    /// The lines of the screen that a text has, each with the row that it shows.
    fn visible_rows(&self, view: &View<'_>, inner: Rect) -> impl Iterator<Item = (u16, &SheetRow)> {
        let lines = fitted_lines(self, view.theme, inner);
        let top = inner.y + self.top_padding(lines.len(), inner);
        let bottom = self.more_hint(view, inner).map_or(inner.bottom(), Rect::top);
        let lines = lines.into_iter().skip(self.scroll(view, inner).top);
        (top..bottom).zip(lines).filter_map(|(y, (row, _))| Some((y, self.rows.get(row)?)))
    }

    /// The row at a cell, in a selectable list.
    pub(crate) fn target_at(
        &self,
        view: &View<'_>,
        pane: Pane,
        inner: Rect,
        position: Position,
    ) -> Option<Target> {
        if let Some(page) = ColumnPage::of(self, inner, view.ui.pane_scroll(pane).cursor) {
            let (row, _) = page.areas().find(|(_, area)| area.contains(position))?;
            return Some(Target::Row(row));
        }
        let line = usize::from(position.y.checked_sub(inner.y)?);
        let extent = self.extent(view.theme, inner);
        let row = view.ui.pane_scroll(pane).top + line;
        if self.is_list() && line < extent.page && row < extent.count {
            Some(Target::Row(row))
        } else {
            None
        }
    }

    fn scroll(&self, view: &View<'_>, inner: Rect) -> Scroll {
        let extent = self.extent(view.theme, inner);
        if let Some(pane) = view.ui.top_pane() {
            return view.ui.visible_scroll(pane, extent);
        }
        let mut scroll = view.ui.cursors.default_sheet();
        scroll.fit(extent);
        scroll
    }

    /// A text begins with one blank row, if it has one to spare.
    fn top_padding(&self, line_count: usize, inner: Rect) -> u16 {
        if self.is_list() || line_count >= usize::from(inner.height) {
            return 0;
        }
        1
    }

    /// Height of the selected row's description, including the rule above it.
    fn description_height(&self, inner: Rect) -> u16 {
        if !self.is_list() || inner.height < DESCRIBED_LIST_HEIGHT_MIN {
            0
        } else if inner.height < TALL_LIST_HEIGHT_MIN
            || self.list_layout == ListLayout::ShortDescription
            || inner.width >= FULL_WIDTH_MIN
        {
            3
        } else if inner.width >= WIDE_COLUMN_MIN {
            4
        } else {
            6
        }
    }
}

/// Draws a tally as `▮▮▯··`: the voters counted, those still needed for a majority, and the rest.
pub(crate) fn meter(theme: &Theme, tally: Tally) -> String {
    let sign = |position| theme.signs.vote(position, tally.counted().len(), tally.needed());
    (0..tally.voters().len().min(METER_VOTERS_MAX)).map(sign).collect()
}

/// The answers to the open question, each with its letter.
pub(crate) fn choice_rows<'a>(
    view: &View<'_>,
    texts: impl Iterator<Item = &'a str>,
) -> Vec<SheetRow> {
    let selected = view.ui.lesson.selected_answer().map(|answer| ANSWER_LETTERS[answer]);
    let row = |(letter, text)| SheetRow::Choice {
        letter,
        text: words::escaped(text),
        is_selected: Some(letter) == selected,
    };
    ANSWER_LETTERS.into_iter().zip(texts).map(row).collect()
}
