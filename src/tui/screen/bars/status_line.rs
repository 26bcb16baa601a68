//! The status line in the footer. A message that is too long for one row also takes the rows above it.
//!
//! A user who clicks or taps needs the footer's keys, so the message may stand beside or above them instead.

use crate::raft::text::visible;
use crate::tui::state::{StatusLine, StatusTopic};
use crate::tui::toolkit::pen::{Pen, cells, columns, wipe};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

const HEIGHT_MAX: usize = 6;

/// The width of `n next` and `? help`.
const KEYS_WIDTH_MIN: u16 = 18;

/// The columns at the left of the footer that the status line leaves to the keys.
pub(crate) fn width_for_keys(view: &View<'_>, width: u16) -> u16 {
    let ui = view.ui;
    let Some(status) = ui.status.line() else { return width };
    let spare_width = width.saturating_sub(columns(&status.text).saturating_add(2));
    let asks_for_click = matches!(ui.status.topic(), Some(StatusTopic::ClickAgain(_)));
    if ui.display.presents() || ui.what_if.is_editing() {
        0
    } else if ui.lesson.has_answered() && spare_width >= KEYS_WIDTH_MIN {
        spare_width
    } else if view.preferences.in_browser || asks_for_click {
        width
    } else {
        0
    }
}

/// The rows that the status takes above the footer.
pub(crate) fn extra_height(view: &View<'_>, width: u16) -> u16 {
    let ui = view.ui;
    let Some(status) = ui.status.line().filter(|_| !ui.prompt.is_open()) else { return 0 };
    let is_in_footer = width_for_keys(view, width) < width;
    cells(lines(status, width).len()).saturating_sub(u16::from(is_in_footer))
}

fn lines(status: &StatusLine, width: u16) -> Vec<String> {
    if columns(&status.text) < width {
        return vec![status.text.clone()];
    }
    let text = visible(&status.text);
    // A command that is split over two rows cannot be copied.
    let command_start = text.find(": granary-tui ").map(|colon| colon + 2);
    let command_start = command_start.filter(|start| columns(&text[*start..]) < width);
    let before_command = command_start.map_or(&*text, |start| text[..start].trim_end());
    let mut lines = wrap(before_command, width.saturating_sub(1));
    lines.extend(command_start.map(|start| text[start..].to_owned()));
    if lines.len() > HEIGHT_MAX {
        // The pen cuts this line, and marks the cut.
        let overflow = lines.split_off(HEIGHT_MAX - 1).join(" ");
        lines.push(overflow);
    }
    lines
}

pub(crate) fn draw(status: &StatusLine, theme: &Theme, footer: Rect, buffer: &mut Buffer) {
    let style = if status.is_alarm { theme.lost().bold() } else { theme.loud() };
    let lines = lines(status, footer.width);
    let height = cells(lines.len());
    let area = Rect { y: footer.bottom() - height, height, ..footer };
    wipe(area, buffer);
    for (row, line) in (0..height).zip(lines) {
        Pen::on(buffer, area, row, theme).skip(1).text(&line, style);
    }
}
