//! Paints a [`Placed`] picture into cells. It chooses colours and the edges of fills, but no position and no word.

use super::placed::{Badge, Form, Highlight, Ink, Label, Mark, Placed, PlacedEntry};
use crate::tui::toolkit::dots::Dots;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::theme::{PLAIN, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::{Color, Modifier, Style};

/// The area must be blank.
pub fn paint(placed: &Placed, theme: &Theme, buffer: &mut Buffer) {
    if !placed.strokes.is_empty() {
        let mut dots = Dots::new(placed.area);
        for stroke in &placed.strokes {
            dots.line(stroke.from, stroke.to, stroke.ink);
        }
        dots.draw(|ink| (style(ink, theme), ':'), theme, buffer);
    }
    for line in &placed.lines {
        for row in 0..line.area.height {
            let mut pen = Pen::on(buffer, line.area, row, theme);
            pen.clear_ahead(line.area.width);
            pen.repeat(line.symbol, line.area.width, style(line.ink, theme));
        }
    }
    for badge in &placed.badges {
        paint_badge(*badge, theme, buffer);
    }
    for label in &placed.labels {
        paint_label(label, theme, buffer);
    }
    for entry in &placed.entries {
        paint_entry(entry, theme, buffer);
        if entry.is_tall && !theme.needs_brackets() {
            extend_fill(entry.area, buffer);
        }
    }
    if let Some(marker) = placed.marker {
        paint_marker(marker, theme, buffer);
    }
}

fn style(ink: Ink, theme: &Theme) -> Style {
    match ink {
        Ink::Text => theme.text(),
        Ink::Name => theme.text().bold(),
        Ink::Strong => theme.loud().bold(),
        Ink::Subject => theme.ask(),
        Ink::Label => theme.label(),
        Ink::Faint => theme.faint(),
        Ink::Rule => theme.rule(),
        Ink::Struck => theme.lost().crossed_out(),
        Ink::Warning => theme.warning(),
        Ink::Alert => theme.lost(),
        Ink::Risk => theme.risk(),
        Ink::Alarm => theme.alarm(),
        Ink::Term(term) => theme.line(term).bold(),
        Ink::Wire(term) => theme.wire(term),
        Ink::Solid(term) => theme.solid(term).bold(),
        Ink::Tint(term) => theme.tint(term).bold(),
        Ink::Grey => theme.text().patch(theme.track()),
    }
}

fn paint_label(label: &Label, theme: &Theme, buffer: &mut Buffer) {
    let style = style(label.ink, theme);
    let style = if label.is_pointed_at { style.underlined() } else { style };
    let mut pen = Pen::on(buffer, label.area, 0, theme);
    pen.clear_ahead(label.area.width).text(&label.text, style);
}

/// Fills the cells of a badge that no label will cover.
fn paint_badge(badge: Badge, theme: &Theme, buffer: &mut Buffer) {
    let fill = style(badge.ink, theme);
    let mut pen = Pen::on(buffer, badge.area, 0, theme);
    pen.clear_ahead(badge.area.width);
    left_edge(&mut pen, fill, theme);
    pen.repeat(' ', badge.area.width.saturating_sub(2), fill);
    right_edge(&mut pen, fill, theme);
}

/// Half a cell of a fill, so that neighbours have a gap. It is the right edge in reverse, which some fonts draw better
/// than a right half block.
fn left_edge(pen: &mut Pen<'_>, fill: Style, theme: &Theme) {
    match fill.bg.zip(theme.signs.edge) {
        Some((color, edge)) => pen.symbol(edge, PLAIN.fg(color).reversed()),
        None => pen.skip(1),
    };
}

fn right_edge(pen: &mut Pen<'_>, fill: Style, theme: &Theme) {
    match fill.bg.zip(theme.signs.edge) {
        Some((color, edge)) => pen.symbol(edge, PLAIN.fg(color)),
        None => pen.skip(1),
    };
}

fn entry_style(entry: &PlacedEntry, theme: &Theme) -> Style {
    let term = entry.term.unwrap_or_default();
    match entry.form {
        Form::BarStart | Form::Bar => theme.solid(term),
        Form::Card => theme.line(term).patch(theme.card()),
        Form::Tile => theme.entry(term),
        Form::OnDisk if entry.text.is_empty() => theme.dimmed_entry(term),
        Form::OnDisk => theme.on_disk(),
        Form::Possible => theme.label(),
    }
}

fn paint_entry(entry: &PlacedEntry, theme: &Theme, buffer: &mut Buffer) {
    let fill = entry_style(entry, theme);
    let mut pen = Pen::on(buffer, entry.area, 0, theme);
    match entry.form {
        Form::BarStart if theme.needs_brackets() => _ = pen.symbol('[', fill),
        Form::Bar if theme.needs_brackets() => _ = pen.symbol('|', fill),
        Form::Bar => _ = pen.symbol(theme.signs.eighths[0], fill),
        _ if entry.is_tall => _ = pen.skip(1),
        _ => left_edge(&mut pen, fill, theme),
    }
    pen.repeat(' ', entry.is_tall.into(), fill);

    let term = entry.term.map_or_else(|| "?".to_owned(), |term| term.to_string());
    let term_cells = Rect { x: entry.area.x + pen.column(), width: columns(&term), ..entry.area };
    let text_style = if entry.is_pointed_at { fill.underlined() } else { fill };
    let term_style = match (entry.form, entry.term) {
        (Form::Possible, _) => text_style,
        (Form::OnDisk, Some(term)) if !entry.text.is_empty() => {
            text_style.patch(theme.line(term)).not_dim().bold()
        }
        _ => text_style.bold(),
    };
    pen.text(&term, term_style);
    if !entry.text.is_empty() {
        pen.symbol(' ', text_style);
        pen.cut(&entry.text, pen.room().saturating_sub(1), text_style);
    }
    pen.repeat(' ', pen.room().saturating_sub(1), fill);

    let is_in_bar = matches!(entry.form, Form::BarStart | Form::Bar);
    match entry.mark {
        Some(Mark::Committed) => _ = pen.symbol(theme.signs.bar_end, fill.bold()),
        Some(Mark::Conflict) => _ = pen.symbol('!', theme.lost().bold()),
        Some(Mark::Possible) => _ = pen.symbol('?', fill),
        None if is_in_bar || entry.is_tall => _ = pen.symbol(' ', fill),
        None => right_edge(&mut pen, fill, theme),
    }
    if let Some(highlight) = entry.highlight {
        paint_highlight(entry, term_cells, highlight, theme, buffer);
    }
}

/// Highlights an entry's term, and a cell on each side of it. A mark stays.
fn paint_highlight(
    entry: &PlacedEntry,
    term_cells: Rect,
    highlight: Highlight,
    theme: &Theme,
    buffer: &mut Buffer,
) {
    let fill = match highlight {
        Highlight::Subject => theme.ask(),
        Highlight::Rejected => theme.alarm(),
    };
    let has_mark_beside = entry.mark.is_some() && term_cells.right() + 1 == entry.area.right();
    let width = term_cells.width + 1 + u16::from(!has_mark_beside);
    let mut pen = Pen::on(buffer, Rect { x: term_cells.x - 1, width, ..term_cells }, 0, theme);
    let [open, close] = if theme.needs_brackets() { theme.comparison_signs() } else { [' '; 2] };
    pen.clear_style_ahead(width).symbol(open, fill);
    pen.paint(term_cells.width, fill);
    // Half a cell of the entry's own fill keeps its command apart.
    let beside_text = entry_style(entry, theme).bg.zip(fill.bg).zip(theme.signs.edge);
    match beside_text.filter(|_| !entry.text.is_empty() && !theme.needs_brackets()) {
        Some(((own, highlighted), edge)) => pen.symbol(edge, PLAIN.fg(highlighted).bg(own)),
        None => pen.symbol(close, fill),
    };
}

/// Continues the fills of a line into half of the lines above and below it.
fn extend_fill(area: Rect, buffer: &mut Buffer) {
    for position in area.intersection(buffer.area).positions() {
        let color = buffer[position].bg;
        for (y, half) in [(position.y - 1, '▄'), (position.y + 1, '▀')] {
            if color != Color::Reset
                && let Some(cell) = buffer.cell_mut((position.x, y))
            {
                cell.set_char(half).set_fg(color);
            }
        }
    }
}

/// The marker takes the place of a badge's left edge, and keeps its fill.
fn paint_marker(marker: Position, theme: &Theme, buffer: &mut Buffer) {
    let Some(cell) = buffer.cell(marker) else { return };
    let is_edge = cell.modifier.contains(Modifier::REVERSED);
    let style = if is_edge { theme.loud().bg(cell.fg) } else { theme.loud() };
    let (symbol, style) = if theme.needs_brackets() {
        ('*', theme.loud().bold())
    } else {
        (theme.signs.selected, style)
    };
    Pen::on(buffer, Rect::new(marker.x, marker.y, 1, 1), 0, theme)
        .clear_ahead(1)
        .symbol(symbol, style);
}
