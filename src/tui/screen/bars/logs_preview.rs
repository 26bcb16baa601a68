//! The preview of the logs that are being typed. It covers all panes, so that it cannot be mistaken for the open run.

use crate::sim::explain::logs::{Logs, LogsError};
use crate::tui::context::View;
use crate::tui::context::sheet::{self, Sheet, SheetRow};
use crate::tui::screen::logs::given;
use crate::tui::state::layout::{Layout, below_heading, split_top};
use crate::tui::state::prompt::Prompt;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::pen::{Pen, cells, wipe};
use crate::tui::toolkit::wrap::wrap;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

const FORMAT_HELP: &str = "Type the term of each entry, with / between servers and - for an empty log.\n\
                      For example: 1 1 2 / 1 1 / -\nYou can also paste lines or a table.";
const EDIT_HELP: &str = "These are the current logs. Type to replace them, or press Left to edit.";

pub(super) fn draw(
    view: &View<'_>,
    prompt: &Prompt,
    text: &str,
    layout: &Layout,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let area = Rect {
        y: layout.header.bottom(),
        height: layout.footer.y - layout.header.bottom(),
        ..layout.area
    };
    wipe(area, buffer);
    let is_focused = true;
    Heading::default().draw("Your logs", is_focused, theme, area, buffer);
    let mut inner = below_heading(area);
    let logs = Logs::parse(text);
    if let Ok(logs) = &logs {
        let table;
        (table, inner) = split_top(inner, 1 + cells(logs.by_server().count()));
        given::draw(view, logs, table, buffer);
    }
    let sheet = Sheet { rows: rows(view, prompt, text, &logs, inner.width), ..Sheet::default() };
    for (row, line) in (0..inner.height).zip(sheet::lines(&sheet, theme, inner)) {
        Pen::on(buffer, inner, row, theme).skip(1).line(&line);
    }
}

fn rows(
    view: &View<'_>,
    prompt: &Prompt,
    text: &str,
    logs: &Result<Logs, LogsError>,
    width: u16,
) -> Vec<SheetRow> {
    let theme = view.theme;
    let error = match logs {
        Err(error) if prompt.error().is_empty() && !text.trim().is_empty() => error.to_string(),
        _ => prompt.error().to_owned(),
    };
    let mut rows = vec![SheetRow::blank()];
    if !error.is_empty() {
        let lines = wrap(&format!("{} {error}", theme.signs.no), width - sheet::MARGINS);
        rows.extend(lines.into_iter().map(|line| SheetRow::Line(Line::styled(line, theme.lost()))));
    }
    if let Ok(logs) = logs {
        rows.extend(logs.notes().into_iter().map(SheetRow::Bright));
    }
    rows.push(SheetRow::blank());
    if prompt.has_suggestion() {
        rows.push(SheetRow::Bright(EDIT_HELP.to_owned()));
    }
    rows.extend([SheetRow::Text(FORMAT_HELP.to_owned()), SheetRow::blank()]);
    let labels = if view.ui.preferences.hides_log_answers {
        ["start from these logs, with the answers hidden", "show the answers at once"]
    } else {
        ["start from these logs, and show the answers", "hide the answers until you reveal them"]
    };
    for (code, label) in [KeyCode::Enter, KeyCode::Tab].into_iter().zip(labels) {
        rows.push(SheetRow::KeyHint {
            key: Key::plain(code),
            label,
            is_next: code == KeyCode::Enter,
        });
    }
    rows
}
