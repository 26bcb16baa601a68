//! Draws the help: the lines of [`search`] in columns. An answer appears below its question. Any other line is
//! shown in full at the bottom while it is selected.

use super::key_list::HelpLine;
use super::search::{self, HelpAction, HelpItem};
use super::state::{Help, HelpPage};
use crate::tui::state::{Mode, Pane};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::tail;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::sheet::draw_description;
use crate::tui::view_model::words::first_that_fits;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// Height of the selected line's description, including the rule above it.
const FOOTER_HEIGHT: u16 = 3;
/// Width of the key column, which is right-aligned.
const KEYS_WIDTH: u16 = 7;
/// Width of the key column on the page of essential keys, where it must fit `:textbook`.
const ESSENTIAL_KEYS_WIDTH: u16 = 9;
/// From this width on, a list has two columns, each with room for any key's description.
const TWO_COLUMNS_WIDTH_MIN: u16 = 180;
/// The least and the greatest width of a column of the essential keys.
const ESSENTIALS_WIDTH_MIN: u16 = 40;
const ESSENTIALS_WIDTH_MAX: u16 = 46;
/// Longer lines of an answer would be hard to read.
const TEXT_WIDTH_MAX: u16 = 96;
/// The columns of the heading before the search: `━ Help ━ `.
const SEARCH_COLUMN: u16 = 9;
/// The column at which an answer begins, below its question.
const ANSWER_INDENT: u16 = 3;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Help,
    name: "Help",
    modes: &[Mode::Of(Pane::Help), Mode::Everywhere],
    title: |view, width| {
        let (_, after_cursor) = view.ui.help().map(Help::split_search).unwrap_or_default();
        let caption = match (visible_search(view, width), after_cursor) {
            ("", "") => {
                let hints = [
                    "  type to search, or ask a question; Tab explains the signs ",
                    "  type to search or ask; Tab explains the signs ",
                    "  type to search; Tab: signs ",
                ];
                let hint =
                    first_that_fits(hints.map(str::to_owned), width.saturating_sub(SEARCH_COLUMN));
                Line::styled(hint, view.theme.text())
            }
            (before, rest) => {
                let mut after = rest.chars();
                Line::from_iter([
                    Span::styled(format!(" {before}"), view.theme.loud()),
                    Span::styled(after.next().unwrap_or(' ').to_string(), view.theme.ask()),
                    Span::styled(format!("{} ", after.as_str()), view.theme.loud()),
                ])
            }
        };
        Heading { says: caption, ..Heading::default() }
    },
    rows: |view, inner| {
        let items = matching_items(view);
        let layout = HelpColumns::new(view, &items, inner);
        let cursor_column = layout.column_of(view.ui.pane_scroll(Pane::Help).cursor);
        Extent { count: items.len(), page: layout.page(cursor_column) }
    },
    draw,
    go: |ui, motion, _, extent| ui.scroll(motion.in_columns(), extent),
    hit,
    ..PANE_DEFAULTS
};

/// The search text before the cursor, cut at its start to fit a heading of this width.
fn visible_search<'a>(view: &View<'a>, width: u16) -> &'a str {
    let (before_cursor, _) = view.ui.help().map(Help::split_search).unwrap_or_default();
    tail(before_cursor, width.saturating_sub(SEARCH_COLUMN + 3))
}

/// The cell at which the next letter of the search will appear. `area` includes the heading.
pub(super) fn caret(view: &View<'_>, area: Rect) -> Position {
    Position::new(area.x + SEARCH_COLUMN + columns(visible_search(view, area.width)), area.y)
}

fn hit(view: &View<'_>, inner: Rect, position: Position) -> Option<Target> {
    let layout = HelpColumns::new(view, &matching_items(view), inner);
    let cursor = view.ui.pane_scroll(Pane::Help).cursor;
    let mut visible = layout.visible(cursor);
    visible.find(|(_, area)| area.contains(position)).map(|(index, _)| Target::Row(index))
}

/// The lines for the search.
pub(super) fn matching_items(view: &View<'_>) -> Vec<HelpItem> {
    let mut items = search::lines(super::typed(view.ui), &view.without_overlays());
    if view.theme.is_ascii() {
        for answer in items.iter_mut().filter_map(|item| item.answer.as_mut()) {
            *answer = view.theme.drawn(&answer.replace('§', "section "));
        }
    }
    items
}

fn shows_essentials(view: &View<'_>) -> bool {
    super::page(view.ui) == HelpPage::Main && super::typed(view.ui).trim().is_empty()
}

/// The layout of the items in columns. No item is split between two columns.
struct HelpColumns {
    /// Each item's column number, and its area before the column's horizontal offset is added.
    items: Vec<(usize, Rect)>,
    /// How many columns fit side by side.
    count: usize,
}

impl HelpColumns {
    fn new(view: &View<'_>, items: &[HelpItem], inner: Rect) -> Self {
        let page = if shows_essentials(view) { Self::on_one_page(items, inner) } else { None };
        page.unwrap_or_else(|| Self::flowing(items, inner))
    }

    /// Two groups per column, with a blank line above each. `None` if that does not fit.
    fn on_one_page(items: &[HelpItem], inner: Rect) -> Option<Self> {
        let width = (inner.width / 2).min(ESSENTIALS_WIDTH_MAX);
        let groups = items.chunk_by(|_, next| !matches!(next.line, HelpLine::Group(_)));
        let mut placed = Vec::with_capacity(items.len());
        let mut y = inner.y;
        for (index, group) in groups.enumerate() {
            y = if index % 2 == 0 { inner.y + 1 } else { y + 1 };
            for _ in group {
                placed.push((index / 2, Rect { y, width, height: 1, ..inner }));
                y += 1;
            }
        }
        let fits = placed.iter().all(|(_, area)| area.bottom() + FOOTER_HEIGHT <= inner.bottom());
        (fits && width >= ESSENTIALS_WIDTH_MIN).then_some(Self { items: placed, count: 2 })
    }

    fn flowing(items: &[HelpItem], inner: Rect) -> Self {
        let count = if inner.width < TWO_COLUMNS_WIDTH_MIN { 1 } else { 2 };
        let width = inner.width / count;
        let column_height = inner.height.saturating_sub(FOOTER_HEIGHT).max(1);
        let mut placed: Vec<(usize, Rect)> = Vec::with_capacity(items.len());
        let mut column = 0;
        let mut row = 0;
        for (index, item) in items.iter().enumerate() {
            // At the top of a column, truncate a long answer instead of moving it away from its heading.
            let limit =
                if row <= 1 { column_height.saturating_sub(row).max(1) } else { column_height };
            let height = (title_height(item) + cells(answer_lines(item, width).len())).min(limit);
            if row + height > column_height {
                column += 1;
                row = 0;
                // Move a heading to the new column together with its first item.
                if let Some((heading_column, area)) = placed.last_mut()
                    && matches!(items[index - 1].line, HelpLine::Group(_))
                    && height < column_height
                {
                    *heading_column = column;
                    area.y = inner.y;
                    row = 1;
                }
            }
            placed.push((column, Rect { y: inner.y + row, width, height, ..inner }));
            let gap = u16::from(item.has_gap_below);
            row += height + gap;
        }
        Self { items: placed, count: count.into() }
    }

    fn column_of(&self, index: usize) -> usize {
        self.items.get(index).or(self.items.last()).map_or(0, |(column, _)| *column)
    }

    /// The number of items in a column.
    fn page(&self, column: usize) -> usize {
        self.items.iter().filter(|(own_column, _)| *own_column == column).count()
    }

    /// The index and the area of each visible item. Scrolls just far enough to show the cursor's column.
    fn visible(&self, cursor: usize) -> impl Iterator<Item = (usize, Rect)> {
        let first_column = (self.column_of(cursor) + 1).saturating_sub(self.count);
        self.items.iter().enumerate().filter_map(move |(index, &(column, area))| {
            let offset = column.checked_sub(first_column).filter(|offset| *offset < self.count)?;
            Some((index, Rect { x: area.x + cells(offset) * area.width, ..area }))
        })
    }
}

/// An item's answer, wrapped for a column of this width.
fn answer_lines(item: &HelpItem, width: u16) -> Vec<String> {
    item.wrapped_answer(width.saturating_sub(ANSWER_INDENT + 1).min(TEXT_WIDTH_MAX))
}

/// 1, or 0 for a passage of the manual, which has no title.
fn title_height(item: &HelpItem) -> u16 {
    u16::from(!matches!(&item.line, HelpLine::Key { about, .. } if about.is_empty()))
}

fn draw(view: &View<'_>, inner: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let items = matching_items(view);
    let cursor = view.ui.pane_scroll(Pane::Help).cursor;
    let layout = HelpColumns::new(view, &items, inner);
    let mut visible_end = 0;
    for (index, area) in layout.visible(cursor) {
        draw_item(view, &items[index], index == cursor, &mut Pen::on(buffer, area, 0, theme));
        draw_answer(view, &items[index], area, buffer);
        visible_end = index + 1;
    }

    let footer = Rect {
        y: inner.bottom().saturating_sub(FOOTER_HEIGHT),
        height: FOOTER_HEIGHT.min(inner.height),
        ..inner
    };
    let description = items.get(cursor).map(|item| describe(view, item)).unwrap_or_default();
    draw_description(&description, footer, theme, buffer);
    let items_below = items.len() - visible_end;
    if items_below > 0 {
        let [_, down_arrow] = theme.signs.beyond;
        let hint = format!(" {down_arrow} {items_below} more: Down ");
        Pen::on(buffer, footer, 0, theme).skip(1).text(&hint, theme.loud());
    }
}

/// The text at the bottom of the help while this item is selected.
fn describe(view: &View<'_>, item: &HelpItem) -> String {
    let esc_hint = match super::page(view.ui) {
        HelpPage::Choice(_) => "Esc goes back to the choices.",
        _ => "Esc closes the help.",
    };
    match (&item.line, &item.action) {
        _ if shows_essentials(view) => {
            "* lists all keys. Or type a question, such as: what is a term?".to_owned()
        }
        (_, HelpAction::OpenAtStart(play)) if item.choice().is_some() => {
            let name = search::play_name(play);
            format!("Enter shows all of it, and a second Enter opens {name}. {esc_hint}")
        }
        (_, HelpAction::OpenAtStart(play)) => {
            format!("Enter opens {}. {esc_hint}", search::play_name(play))
        }
        _ if item.choice().is_some() => format!("Enter or a click shows all of it. {esc_hint}"),
        _ if item.answer.is_some() => esc_hint.to_owned(),
        (HelpLine::Key { keys, about, .. }, _) => view.theme.drawn(&format!("{keys}  {about}")),
        (HelpLine::Group(name), _) => name.clone(),
    }
}

fn draw_answer(view: &View<'_>, item: &HelpItem, area: Rect, buffer: &mut Buffer) {
    let mut lines = answer_lines(item, area.width).into_iter();
    for row in title_height(item)..area.height {
        // The last row takes all that is left, so that the pen ends it in an ellipsis if need be.
        let count = if row + 1 == area.height { usize::MAX } else { 1 };
        let text = lines.by_ref().take(count).collect::<Vec<_>>().join(" ");
        Pen::on(buffer, area, row, view.theme).skip(ANSWER_INDENT).text(&text, view.theme.text());
    }
}

fn draw_item(view: &View<'_>, item: &HelpItem, is_selected: bool, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let background = if is_selected && title_height(item) > 0 { theme.row() } else { Style::new() };
    let marker = if is_selected { theme.signs.selected } else { ' ' };
    let width = pen.room().saturating_sub(1);
    pen.symbol(marker, theme.loud().patch(background));
    match &item.line {
        HelpLine::Group(name) => {
            pen.left(name, width - 1, theme.label().bold().patch(background));
        }
        HelpLine::Key { about, .. } if about.is_empty() => {}
        HelpLine::Key { about, .. } if item.answer.is_some() => {
            pen.left(about, width - 1, theme.loud().bold().patch(background));
        }
        HelpLine::Key { about, .. } if item.choice().is_some() => {
            pen.left(&format!("  {about}"), width - 1, theme.loud().patch(background));
        }
        HelpLine::Key { keys, about, active, .. } => {
            let keys = &theme.drawn(keys);
            let keys_style = if *active { theme.loud() } else { theme.label() };
            let text_style = if *active { theme.text() } else { theme.label() };
            let width_min = if shows_essentials(view) { ESSENTIAL_KEYS_WIDTH } else { KEYS_WIDTH };
            pen.right(keys, columns(keys).max(width_min), keys_style.bold().patch(background));
            pen.repeat(' ', 2, background);
            // A final `(:statement)` appears only in the description at the bottom.
            let sentence = about.split(" (:").next().unwrap_or_default();
            let sentence_width = pen.room().saturating_sub(1);
            pen.left(&theme.drawn(sentence), sentence_width, text_style.patch(background));
        }
    }
}
