//! The picture of a change of members: a row of cards for the old voters and one for the new, each with its count.
//!
//! A server has the same column in every row, so that the audience sees which servers count twice.

use crate::raft::log::HardState;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::change::{Counted, SetTally};
use crate::tui::cluster_panes::role::symbol_and_label;
use crate::tui::state::layout::{split_left, split_top};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::member_change::ShownChange;
use crate::tui::view_model::sheet::meter;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;

/// The widths of a row's name and of its count, each with the gap beside it.
const NAME_WIDTH: u16 = 7;
const COUNT_WIDTH: u16 = 15;
/// The distances between the left edges of two cards. With less room, a meter replaces the cards.
const PITCH_MIN: u16 = 4;
const PITCH_MAX: u16 = 13;
/// A card needs a line for the server's name and one for its mark.
const CARD_HEIGHT_MIN: u16 = 2;
const CARD_HEIGHT_MAX: u16 = 4;
/// The lines for the status. Their number is fixed, so that the text below stays where it is.
const STATUS_HEIGHT: u16 = 2;

/// The height of the smallest picture, which has no status.
pub(super) fn height_min(shown: &ShownChange<'_>) -> u16 {
    1 + row_count(shown) * (CARD_HEIGHT_MIN + 1)
}

/// If only the learners change, they get the second row.
fn row_count(shown: &ShownChange<'_>) -> u16 {
    cells(shown.tallies.len().max(2))
}

/// Draws the picture as high as `area` allows, but no lower than [`height_min`]. Returns its height.
pub(super) fn draw(
    view: &View<'_>,
    shown: &ShownChange<'_>,
    has_status: bool,
    area: Rect,
    buffer: &mut Buffer,
) -> u16 {
    let theme = view.theme;
    let area = area.inner(Margin::new(1, 0));
    let mut status = if has_status { wrap(&shown.status(view), area.width) } else { Vec::new() };
    // With a status come blank lines below it and below the title.
    let mut status_height = STATUS_HEIGHT.max(cells(status.len())) + 1;
    let mut title_height = 2;
    if status.is_empty() || height_min(shown) + 1 + status_height > area.height {
        status.clear();
        (title_height, status_height) = (1, 0);
    }
    let cards_height = area.height.saturating_sub(title_height + status_height);
    let card_height =
        (cards_height / row_count(shown)).saturating_sub(1).clamp(CARD_HEIGHT_MIN, CARD_HEIGHT_MAX);

    let title = words::capitalized(&shown.title());
    Pen::on(buffer, area, 0, theme).skip(NAME_WIDTH).text(&title, theme.loud().bold());
    let row_area = |row: u16| {
        let y = area.y + title_height + row * (card_height + 1);
        Rect { y, height: card_height, ..area }.intersection(buffer.area)
    };
    let areas: Vec<_> = (0..row_count(shown)).map(row_area).collect();
    for (row, area) in shown.tallies.iter().zip(&areas) {
        draw_row(view, shown, *row, *area, buffer);
    }
    if let Some(names) = shown.learners() {
        let text = format!("learners (not counted):  {names}");
        Pen::on(buffer, areas[1], 0, theme).text(&text, theme.loud());
    }
    let height = title_height + row_count(shown) * (card_height + 1);
    for (row, line) in (height..).zip(&status) {
        Pen::on(buffer, area, row, theme).text(line, theme.loud());
    }
    height + status_height
}

fn draw_row(
    view: &View<'_>,
    shown: &ShownChange<'_>,
    row: SetTally,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let SetTally { tally, decides, .. } = row;
    let first_line = area.height.saturating_sub(CARD_HEIGHT_MIN) / 2;
    let style = if decides { theme.loud().bold() } else { theme.label() };
    let name = shown.row_name(row);
    Pen::on(buffer, area, first_line, theme).text(name.as_deref().unwrap_or("voters"), style);
    if name.is_some() {
        Pen::on(buffer, area, first_line + 1, theme).text("voters", theme.label());
    }

    let (_, area) = split_left(area, NAME_WIDTH);
    let servers = shown.servers();
    let pitch =
        (area.width.saturating_sub(COUNT_WIDTH) / cells(servers.len()).max(1)).min(PITCH_MAX);
    let cards_width = if pitch < PITCH_MIN + u16::from(servers.iter().any(|id| id.0 > 9)) {
        let width = area.width.saturating_sub(COUNT_WIDTH);
        Pen::on(buffer, Rect { width, ..area }, first_line, theme)
            .text(&meter(theme, tally), style);
        width
    } else {
        for (column, id) in (0..).zip(servers.iter()) {
            let card = Rect { x: area.x + column * pitch, width: pitch - 1, ..area };
            if let Some(node) = view.cluster.node(id).filter(|_| tally.voters().contains(id)) {
                draw_card(view, shown, node, row, card, buffer);
            }
        }
        pitch * cells(servers.len())
    };

    let (_, area) = split_left(area, cards_width + 1);
    Pen::on(buffer, area, first_line, theme).text(&tally.to_string(), style);
    // The verdict could be the answer to a question.
    if view.shows().majority {
        Pen::on(buffer, area, first_line + 1, theme).text(&verdict(view, row), style);
    }
}

fn verdict(view: &View<'_>, SetTally { tally, decides, .. }: SetTally) -> String {
    let yes = view.theme.signs.yes;
    if !decides {
        "ignored".to_owned()
    } else if tally.is_majority() {
        format!("{yes} majority")
    } else if tally.is_enough() {
        format!("{yes} enough")
    } else {
        format!("needs {}", tally.needed())
    }
}

/// A card is filled if its server is counted. It also says if the server that counts cannot reach it.
fn draw_card(
    view: &View<'_>,
    shown: &ShownChange<'_>,
    node: NodeView<'_>,
    row: SetTally,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let Some(counter) = view.cluster.node(shown.counter(row)) else { return };
    let (id, counted) = (node.id(), row.tally.counted());
    let fitting = |texts: Vec<String>| words::first_that_fits(texts, area.width);
    let (symbol, _) = symbol_and_label(view, node);
    let name = fitting(vec![format!("{symbol} {id}"), format!("{symbol}{id}")]);
    let fault: &[&str] = if !node.is_up() {
        &["down", ""]
    } else if node.is_paused() {
        &[view.cluster.paused_word(), ""]
    } else if counter.is_running() && view.facts.reach.obstacle(counter.id(), id).is_some() {
        &["cut off", "cut"]
    } else {
        &[]
    };
    let fault = fitting(fault.iter().map(|it| (*it).to_owned()).collect());

    let yes = theme.signs.yes;
    let term = counter.hard_state().term;
    let has_voted = counter.role() != Some(Role::PreCandidate)
        && node.hard_state() == HardState { term, vote: Some(counter.id()) };
    let empty = theme.on_fill().text().patch(theme.card());
    let (mark, style) = match (shown.counted, counted.contains(id)) {
        // Beside an entry, a check mark would mean that it is committed.
        (Counted::Copies(index), true) => {
            let term = counter.log().term_at(index).unwrap_or_default();
            (fitting(vec![format!("has #{index}"), "has".to_owned()]), theme.solid(term).bold())
        }
        (Counted::Votes, true) => {
            (fitting(vec![format!("{yes} vote"), yes.to_string()]), theme.solid(term).bold())
        }
        // The vote does not count until it has arrived.
        (Counted::Votes, false) if has_voted => {
            (fitting(vec!["voted".to_owned(), String::new()]), empty)
        }
        (_, false) => (String::new(), empty),
    };
    let lines = match (mark.is_empty(), fault.is_empty()) {
        (true, true) => vec![name, theme.signs.free.to_string()],
        (true, false) => vec![name, fault],
        (false, false) if area.height == CARD_HEIGHT_MIN && counted.contains(id) => {
            let with_fault = match shown.counted {
                Counted::Copies(index) => format!("#{index}, {fault}"),
                Counted::Votes => format!("{yes} {fault}"),
            };
            vec![name, fitting(vec![with_fault, mark])]
        }
        (false, _) => vec![name, mark, fault],
    };
    let (padding, rest) = split_top(area, area.height.saturating_sub(CARD_HEIGHT_MIN) / 2);
    fill(view, &[], style, padding, buffer);
    fill(view, &lines, style, rest, buffer);
}

/// Fills an area, and centres the lines in its first rows.
fn fill(view: &View<'_>, lines: &[String], style: Style, area: Rect, buffer: &mut Buffer) {
    for row in 0..area.height {
        let line = lines.get(usize::from(row)).map_or("", String::as_str);
        let indent = area.width.saturating_sub(columns(line)) / 2;
        let mut pen = Pen::on(buffer, area, row, view.theme);
        pen.repeat(' ', indent, style).left(line, area.width - indent, style);
    }
}
