//! A frame of the trace window: the header, the picture, the report, the list of steps, and the footer.

use super::layout::{COLUMNS_MIN, Panes, is_too_small, listed_steps, rows_min};
use super::{Diagram, Overlay, OverlayKind, TraceWindow, keys, picture, texts, time};
use crate::judge::TraceOutcome;
use crate::tui::state::layout::below_heading;
use crate::tui::toolkit::edges;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pace::SPEEDS;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::picture::fit::{self, Drawing};
use crate::tui::toolkit::picture::{Content, Message, paint};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

pub(super) const LINE_PROMPT: &str = "go to line ";
/// The name of the pane with the rows. A trace shows only the role in which a server last acted.
const SERVERS: &str = "Servers, as last seen";
/// The columns of a heading besides its name and the legend.
const HEADING_PADDING: u16 = 5;

/// The values of `is_focused` for a heading.
const FOCUSED: bool = true;
const UNFOCUSED: bool = false;

pub(super) fn frame(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    if is_too_small(window, area) {
        let rows_min = rows_min(window);
        let text = format!("This trace needs a window of {COLUMNS_MIN}x{rows_min}; q quits.");
        let rows: Vec<_> = wrap(&text, area.width).into_iter().map(Line::from).collect();
        draw_rows(&rows, area, theme, buffer);
        return;
    }
    draw_header(window, area, buffer);
    draw_footer(window, Rect { y: area.bottom() - 1, height: 1, ..area }, buffer);
    if let Some(overlay) = window.overlay {
        let pane = Rect { y: area.y + 1, height: area.height - 2, ..area };
        draw_overlay(window, overlay, pane, buffer);
        return;
    }
    let panes = Panes::of(window, area);
    let mut draw_heading = |heading: Heading, name: &str, pane: Rect| {
        heading.draw(name, UNFOCUSED, theme, pane, buffer);
    };
    draw_heading(Heading::default(), SERVERS, panes.servers);
    draw_heading(Heading::default(), "Ring", panes.ring);
    draw_heading(Heading::default(), "Time", panes.time);
    let next_diagram = match panes.next_diagram() {
        Diagram::Ring => "Ring",
        Diagram::Time => "Time",
        Diagram::Neither => "hide",
    };
    let counter =
        format!("v: {next_diagram}   {} of {}", window.steps_done, window.replay.steps.len());
    draw_heading(Heading::counting(theme, counter), "Steps", panes.steps);
    draw_picture(window, &panes, buffer);
    time::draw(window, below_heading(panes.time), buffer);
    draw_report(window, panes.report, buffer);
    draw_steps(window, below_heading(panes.steps), buffer);
    draw_trace_line(window, panes.line, buffer);
    edges::draw(&[panes.ring, panes.time, panes.report, panes.steps], theme, buffer);
}

/// Draws the rows with their legend, and the ring if it is shown.
fn draw_picture(window: &TraceWindow, panes: &Panes, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let picture = picture::of(window);
    let drawing = Drawing {
        rows_min: 0,
        picture: &picture,
        theme,
        command: &|content: &Content<'_>, width| match content {
            Content::Text(text) => texts::command(text, width, theme),
            _ => String::new(),
        },
        progress: &|it: &Message| picture::progress(window, it),
        focus: picture::focus(window),
    };
    let rows = fit::rows(drawing, below_heading(panes.servers));
    paint(&rows, theme, buffer);
    let indent = columns(SERVERS) + HEADING_PADDING;
    let width = panes.servers.width.saturating_sub(indent + 1);
    let rest_of_heading = Rect { x: panes.servers.x + indent, width, height: 1, ..panes.servers };
    paint(&fit::legend(&picture, &rows, theme, rest_of_heading), theme, buffer);

    let area = below_heading(panes.ring);
    match fit::ring(drawing, area) {
        Some(ring) => paint(&ring, theme, buffer),
        None => _ = Pen::on(buffer, area, 0, theme).text(" needs a larger window", theme.label()),
    }
}

fn draw_overlay(window: &TraceWindow, overlay: Overlay, pane: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let rows = texts::overlay(window, overlay.kind, pane.width);
    let is_truncated = rows.len() > overlay.top_row + usize::from(below_heading(pane).height);
    let hint = if is_truncated { "Down shows more" } else { "" };
    let name = match overlay.kind {
        OverlayKind::Help => "Help",
        OverlayKind::Details => "Details",
    };
    Heading::counting(theme, hint).draw(name, FOCUSED, theme, pane, buffer);
    draw_rows(rows.get(overlay.top_row..).unwrap_or_default(), below_heading(pane), theme, buffer);
}

fn draw_rows(rows: &[Line<'_>], area: Rect, theme: &Theme, buffer: &mut Buffer) {
    for (row, line) in (0..area.height).zip(rows) {
        Pen::on(buffer, area, row, theme).line(line);
    }
}

fn draw_header(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    let (outcome, style) = match &replay.judgement.outcome {
        TraceOutcome::Broken(_) if window.steps_done == replay.steps.len() => {
            (format!(" {} a rule is broken ", theme.signs.no), theme.alarm())
        }
        TraceOutcome::Broken(_) if window.steps_done + 1 == replay.steps.len() => {
            ("the next line proves it".to_owned(), theme.lost().bold())
        }
        TraceOutcome::Broken(verdict) => {
            (format!("proof at line {}", window.line_label(verdict.line)), theme.lost())
        }
        TraceOutcome::CannotJudge(_) => ("cannot be judged".to_owned(), theme.lost()),
        TraceOutcome::NothingProved => ("nothing proved".to_owned(), theme.label()),
    };
    let mut pen = Pen::on(buffer, area, 0, theme);
    let badge = if window.is_running {
        format!(" {:<6}", SPEEDS[window.speed_index].label)
    } else {
        " TRACE ".to_owned()
    };
    pen.skip(1).text(&badge, theme.ask()).skip(2);
    pen.text(&position_text(window), theme.loud()).skip(2);
    pen.go_to_last(columns(&outcome) + 1).text(&outcome, style);
}

/// The current step's line and time: `line 77  1200 ms`.
fn position_text(window: &TraceWindow) -> String {
    let Some(step) = window.last_step() else { return "start".to_owned() };
    let label = window.line_label(step.line);
    match step.ms {
        Some(ms) => format!("line {label}  {ms} ms"),
        None => format!("line {label}"),
    }
}

fn draw_footer(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let mut pen = Pen::on(buffer, area, 0, theme);
    pen.skip(1);
    if let Some(digits) = &window.line_input {
        pen.text(LINE_PROMPT, theme.label()).text(digits, theme.loud()).text(" ", theme.ask());
    } else if let Some(status) = &window.status {
        pen.text(status, theme.loud());
    } else {
        for hint in keys::footer(window.mode(), window.preferences.in_browser) {
            if columns(hint.keys) + 1 + columns(hint.text) <= pen.room() {
                pen.text(hint.keys, theme.loud().bold()).skip(1);
                pen.text(hint.text, theme.label()).skip(2);
            }
        }
    }
}

fn draw_report(window: &TraceWindow, pane: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let rows = texts::short_report(window, pane.width);
    let is_truncated = rows.len() > usize::from(below_heading(pane).height);
    let name = if window.verdict().is_some() { "Verdict" } else { "No verdict" };
    Heading::counting(theme, if is_truncated { "Enter: all of it" } else { "" })
        .draw(name, FOCUSED, theme, pane, buffer);
    draw_rows(&rows, below_heading(pane), theme, buffer);
}

fn draw_steps(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    let indexes = listed_steps(window, area);
    let steps = &replay.steps[indexes.clone()];
    let label_width =
        steps.iter().map(|step| columns(&window.line_label(step.line))).max().unwrap_or(0);
    let proof_lines = if window.verdict().is_some() { window.cited_lines() } else { Vec::new() };
    for (row, index) in (0..).zip(indexes) {
        let step = &replay.steps[index];
        let (marker, style) = if index + 1 == window.steps_done {
            (theme.signs.selected, theme.loud().bold())
        } else if index == window.steps_done {
            (theme.signs.next, theme.label())
        } else if index > window.steps_done {
            (' ', theme.faint())
        } else {
            (' ', theme.text())
        };
        let (flag, label_style) = if proof_lines.contains(&step.line) {
            ('!', theme.lost().bold())
        } else {
            (' ', theme.label())
        };
        let mut pen = Pen::on(buffer, area, row, theme);
        pen.symbol(marker, theme.loud());
        pen.right(&window.line_label(step.line), label_width, label_style)
            .symbol(flag, label_style);
        pen.skip(1).text(&replay.sentence(step), style);
    }
}

/// Draws the current step's line as the file has it.
fn draw_trace_line(window: &TraceWindow, pane: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let Some(step) = window.last_step() else {
        Heading::default().draw("Before the first step", UNFOCUSED, theme, pane, buffer);
        return;
    };
    let rows = texts::verbatim(&step.text, pane.width, theme);
    let is_truncated = rows.len() > usize::from(below_heading(pane).height);
    let name = format!("Line {} of {}", step.line.number, window.file_of(step.line));
    Heading::counting(theme, if is_truncated { "Enter: all of it" } else { "" })
        .draw(&name, UNFOCUSED, theme, pane, buffer);
    draw_rows(&rows, below_heading(pane), theme, buffer);
}
