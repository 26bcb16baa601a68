//! Prompt rendering: the line being typed, its preview or error right above it, and the completions, which cover the
//! Now pane.

use super::state::Prompt;
use crate::raft::text::visible;
use crate::sim::play::verbs::verb_named;
use crate::tui::state::PromptKind;
use crate::tui::state::layout::{Layout, below_heading};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::pen::tail;
use crate::tui::toolkit::pen::{Pen, cells, columns, wipe};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use crate::tui::view_model::window_verbs::WINDOW_VERBS;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use unicode_segmentation::UnicodeSegmentation;

/// Maximum width of a completion, before its description.
const COMPLETION_WIDTH_MAX: u16 = 28;

/// The most rows that a preview or an error covers.
const MESSAGE_HEIGHT_MAX: u16 = 6;

/// The columns between the two key hints.
const HINT_GAP: u16 = 3;

/// A key hint at the right end of the line.
struct KeyHint {
    key: KeyCode,
    text: &'static str,
    /// The columns from its start to the right edge.
    offset: u16,
}

/// Draws the line and its completions.
pub(crate) fn draw_prompt(view: &View<'_>, prompt: &Prompt, layout: &Layout, buffer: &mut Buffer) {
    let theme = view.theme;
    let mut pen = Pen::on(buffer, layout.footer, 0, theme);
    draw_text(view, prompt, &mut pen);
    for hint in key_hints(prompt, pen.room()) {
        pen.go_to_last(hint.offset).text(hint.text, theme.label());
    }
    let lines = message_lines(prompt, theme, layout.footer.width.saturating_sub(2));
    let height = cells(lines.len()).min(MESSAGE_HEIGHT_MAX);
    let area = Rect { y: layout.footer.y.saturating_sub(height), height, ..layout.footer };
    if !prompt.candidates().is_empty() {
        let height = layout.completions.height.min(area.y.saturating_sub(layout.completions.y));
        draw_completions(prompt, theme, Rect { height, ..layout.completions }, buffer);
    }
    wipe(area, buffer);
    for (row, (line, style)) in (0..height).zip(lines) {
        Pen::on(buffer, area, row, theme).paint(area.width, theme.row());
        Pen::on(buffer, area, row, theme).skip(1).text(&line, style);
    }
}

/// The error or, if there is none, the preview.
fn message_lines(prompt: &Prompt, theme: &Theme, width: u16) -> Vec<(String, Style)> {
    let error = format!("{} {}", theme.signs.no, prompt.error());
    let messages = if prompt.error().is_empty() {
        vec![(&prompt.preview.effect, theme.loud()), (&prompt.preview.advice, theme.text())]
    } else {
        vec![(&error, theme.lost())]
    };
    let mut lines = Vec::new();
    for (message, style) in messages.into_iter().filter(|(message, _)| !message.is_empty()) {
        lines.extend(wrap(&visible(message), width).into_iter().map(|line| (line, style)));
    }
    lines
}

/// The key hints from left to right, or none if they do not fit into the columns after the text.
fn key_hints(prompt: &Prompt, free_width: u16) -> Vec<KeyHint> {
    let can_complete = !prompt.candidates().is_empty() && prompt.kind() != PromptKind::Save;
    let (key, text) = if can_complete {
        (KeyCode::Tab, "Tab accepts it")
    } else if matches!(prompt.kind(), PromptKind::Save | PromptKind::Student) {
        (KeyCode::Enter, "Enter saves it")
    } else {
        (KeyCode::Enter, "Enter runs it")
    };
    let close_text = "Esc closes ";
    let close = KeyHint { key: KeyCode::Esc, text: close_text, offset: columns(close_text) };
    let accept = KeyHint { key, text, offset: columns(text) + HINT_GAP + close.offset };
    if free_width > accept.offset + 2 { vec![accept, close] } else { Vec::new() }
}

/// The key that a click in the line presses.
pub(crate) fn hit(
    view: &View<'_>,
    prompt: &Prompt,
    layout: &Layout,
    position: Position,
) -> Option<Key> {
    if !layout.footer.contains(position) {
        return None;
    }
    // Draw the text off screen, to learn how many columns it leaves for the hints.
    let mut scratch = Buffer::empty(layout.footer);
    let mut pen = Pen::on(&mut scratch, layout.footer, 0, view.theme);
    draw_text(view, prompt, &mut pen);
    let hints = key_hints(prompt, pen.room());
    let click_offset = layout.footer.right().saturating_sub(position.x);
    let hint = hints.iter().rfind(|hint| click_offset <= hint.offset)?;
    Some(Key::plain(hint.key))
}

/// The cell of the line's cursor.
pub(super) fn caret(view: &View<'_>, prompt: &Prompt, layout: &Layout) -> Position {
    let mut scratch = Buffer::empty(layout.footer);
    let column = draw_text(view, prompt, &mut Pen::on(&mut scratch, layout.footer, 0, view.theme));
    Position::new(layout.footer.x + column, layout.footer.y)
}

/// Draws the label and the typed text. Returns the column of the cursor.
fn draw_text(view: &View<'_>, prompt: &Prompt, pen: &mut Pen<'_>) -> u16 {
    let theme = view.theme;
    let (before_cursor, rest) = prompt.text().split_at(prompt.cursor());
    let (under_cursor, after_cursor) =
        rest.split_at(rest.graphemes(true).next().map_or(0, str::len));
    pen.text(&prompt.kind().label(view.cluster.node_count() as u64), theme.loud().bold());
    let cursor_width = columns(under_cursor).max(1);
    let width = pen.room().saturating_sub(cursor_width);
    pen.text(tail(before_cursor, width), theme.loud());
    let cursor_column = pen.column();
    if under_cursor.is_empty() {
        pen.symbol(' ', theme.ask()).text(&ghost_text(prompt), theme.label());
    } else {
        pen.text(under_cursor, theme.ask()).text(after_cursor, theme.loud());
    }
    cursor_column
}

/// Draws the completions around the selected one, and its full description.
fn draw_completions(prompt: &Prompt, theme: &Theme, area: Rect, buffer: &mut Buffer) {
    wipe(area, buffer);
    let completions = prompt.candidates();
    let selected = prompt.highlighted();
    let counter = format!("{} of {}", selected + 1, completions.len());
    let name = if prompt.kind() == PromptKind::Save { "Files" } else { "Commands" };
    let is_focused = true;
    Heading::counting(theme, counter).draw(name, is_focused, theme, area, buffer);

    let inner = below_heading(area);
    let description = completions.get(selected).map_or("", |completion| &completion.about);
    let description_lines = wrap(description, inner.width.saturating_sub(3));
    let description_height = cells(description_lines.len()).min(inner.height.saturating_sub(1));
    let list_height = usize::from(inner.height - description_height);
    let first_visible = (selected + 1).saturating_sub(list_height);
    let widest = completions.iter().map(|completion| columns(&completion.text)).max();
    let text_width = widest.unwrap_or(0).min(COMPLETION_WIDTH_MAX);
    let mut row = 0;
    for (index, completion) in completions.iter().enumerate().skip(first_visible).take(list_height)
    {
        let mut style = theme.text();
        if index == selected {
            Pen::on(buffer, inner, row, theme).paint(inner.width, theme.row());
            style = theme.loud().bold();
        }
        let mut pen = Pen::on(buffer, inner, row, theme);
        pen.skip(2).left(&completion.text, text_width, style);
        pen.skip(2).text(&completion.about, theme.label());
        row += 1;
    }
    for (row, line) in (row..inner.height).zip(description_lines) {
        Pen::on(buffer, inner, row, theme).skip(2).text(&line, theme.loud());
    }
}

/// The faint text after the cursor, for a line that has only its verb so far. It names the arguments: `NODES`.
fn ghost_text(prompt: &Prompt) -> String {
    let text = prompt.text();
    let verb = text.trim_end();
    if prompt.kind() != PromptKind::Command || prompt.cursor() < text.len() || verb.is_empty() {
        return String::new();
    }
    let arguments = argument_usage(verb).unwrap_or_default().trim_start();
    let ends_in_space = text.len() > verb.len();
    let separator = if ends_in_space || arguments.is_empty() { "" } else { " " };
    format!("{separator}{arguments}")
}

/// What follows a verb in its usage, whether it is a verb of the play language or of the window.
fn argument_usage(name: &str) -> Option<&'static str> {
    if let Some(verb) = verb_named(name)
        && verb.is_statement()
        && let Some(usage) = verb.usage.first()
        && let Some(arguments) = usage.strip_prefix(name)
    {
        return Some(arguments);
    }
    let (_, arguments, _) = WINDOW_VERBS.iter().find(|(verb, ..)| *verb == name)?;
    Some(arguments)
}
