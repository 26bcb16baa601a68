//! Draws the titles of the Servers, Logs and Store panes, and the caption about an entry, a consistency check or a
//! deletion.

use super::entry_text::cell_text;
use super::grid::Form;
use super::style::{STRIP_WIDTH_FOR_TITLE, TableKind, WIDTH_FOR_TITLES};
use super::table::Table;
use super::{deleted, priorities};
use crate::raft::ids::{Index, Term};
use crate::raft::log::Payload;
use crate::sim::cluster::NodeView;
use crate::tui::context::keymap::BindingId;
use crate::tui::context::{View, keymap, words};
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// The columns of a title besides its name and its caption or legend.
const TITLE_PADDING: u16 = 7;

/// Draws the three titles into `line`. The caption goes into `free_line` if there is one, or else into a title.
pub(super) fn draw_titles(
    view: &View<'_>,
    table: &Table<'_>,
    is_focused: bool,
    line: Rect,
    free_line: Option<Rect>,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let caption_after = |name: &str, area: Rect| {
        let width = area.width.saturating_sub(columns(name) + TITLE_PADDING - 1);
        let says = if free_line.is_some() { None } else { caption(view, table, width) }?;
        Some(Heading { says, ..Heading::default() })
    };
    if let Some(area) = free_line
        && let Some(caption) = caption(view, table, area.width.saturating_sub(2))
    {
        Pen::on(buffer, area, 0, theme).line(&caption);
    }
    if line.width < WIDTH_FOR_TITLES
        && let Some(heading) = caption_after("Servers", line)
    {
        heading.draw("Servers", is_focused, theme, line, buffer);
        return;
    }

    let [mut servers, mut logs, mut store] = table.split(line);
    servers.width = servers.width.saturating_sub(1);
    Heading::counting(theme, table.style.servers.title_note(view))
        .draw("Servers", false, theme, servers, buffer);
    if !store.is_empty() {
        // The title of a very narrow store reaches over the logs.
        store.width = store.width.max(STRIP_WIDTH_FOR_TITLE).min(line.width);
        store.x = line.right() - store.width;
        logs.width = store.x.saturating_sub(logs.x + 1);
        Heading::counting(theme, "K: more").draw("Store", false, theme, store, buffer);
    }
    let heading = caption_after("Logs", logs).unwrap_or_else(|| {
        let width = logs.width.saturating_sub(columns("Logs") + TITLE_PADDING);
        Heading { counts: legend(view, table, width), ..Heading::default() }
    });
    heading.draw("Logs", is_focused, theme, logs, buffer);
}

/// The line above a table without titles: the caption, or else the legend.
pub(super) fn top_line(view: &View<'_>, table: &Table<'_>, width: u16) -> Line<'static> {
    caption(view, table, width.saturating_sub(2)).unwrap_or_else(|| {
        let indent = table.style.logs_x + 1;
        let mut line = legend(view, table, width.saturating_sub(indent));
        line.spans.insert(0, Span::raw(" ".repeat(indent.into())));
        line
    })
}

/// One sentence of up to `width` columns, with a space on each side.
fn caption(view: &View<'_>, table: &Table<'_>, width: u16) -> Option<Line<'static>> {
    let theme = view.theme;
    let padded = |text: String, style| {
        // A text that is one column too long still fits without the last space.
        let end = if columns(&text) > width { "" } else { " " };
        Some(Line::styled(format!(" {text}{end}"), style))
    };
    // The entry's description is hidden in role play, where the server cannot know who else has it, and at a quiz
    // question, which it might answer.
    if view.ui.on_entry && !view.hides_answers {
        return padded(words::selected_entry_text(view, width), theme.loud());
    }
    let checks = view.log_checks();
    let checked_log_has_deletion = checks.is_some_and(|checks| {
        view.deletions().any(|deletion| checks.has_follower(deletion.server))
    });
    // The logs-only view has no other pane for explanations. Describe the deletion, or the successful check would seem
    // to have caused it.
    if checked_log_has_deletion && table.style.kind == TableKind::LogsOnly {
        let sentences = view.deletion_sentences();
        if !sentences.is_empty() {
            let wordings = (1..=sentences.len()).rev().map(|count| sentences[..count].join(" "));
            return padded(words::first_that_fits(wordings, width), theme.loud());
        }
    }
    // If the check is about a different follower, a deletion takes the caption only if its row has no note at all.
    let is_check_elsewhere = checks
        .is_some_and(|checks| view.deletions().all(|it| it.server != checks.described_follower()));
    let needs_label = if is_check_elsewhere {
        checked_log_has_deletion && table.notes.has_deletion_without_note()
    } else {
        table.notes.has_unexplained_deletion()
    };
    if needs_label {
        return padded(deleted::caption(view, width), theme.lost().bold());
    }
    match checks {
        Some(checks) => padded(checks.caption(theme, width), theme.loud()),
        None => padded(newest_entry_caption(view, table, width)?, theme.loud()),
    }
}

fn has_conflict(view: &View<'_>) -> bool {
    view.seen_nodes().any(|node| priorities::first_conflict(view, node).is_some())
}

/// Describes the newest entry, if a conflict has left no room for its command in the table.
fn newest_entry_caption(view: &View<'_>, table: &Table<'_>, width: u16) -> Option<String> {
    if !has_conflict(view) {
        return None;
    }
    let longest = view.seen_nodes().max_by_key(|node| node.log().last_index());
    view.facts.leader.into_iter().chain(longest).find_map(|node| {
        let index = node.log().last_index();
        let entry = node.log().entry(index).filter(|entry| entry.payload != Payload::Noop)?;
        let label = format!("#{index}");
        let command = cell_text(view, entry, width.saturating_sub(columns(&label) + 1));
        let is_expanded = table.grid.column(index).is_some_and(|it| it.form == Form::Expanded);
        if is_expanded || command.is_empty() {
            return None;
        }
        let wordings =
            [format!("{}'s {label} is {command}", node.id()), format!("{label} {command}")];
        Some(words::first_that_fits(wordings, width))
    })
}

/// Says how many indexes are out of view, and what the marks mean, as far as `width` allows.
fn legend(view: &View<'_>, table: &Table<'_>, width: u16) -> Line<'static> {
    let theme = view.theme;
    let mut line = Line::default();
    let mut add = |sign: Span<'static>, wordings: &[&str]| {
        let gap = if line.spans.is_empty() { "" } else { "  " };
        let Some(free) = width.checked_sub(cells(line.width() + gap.len() + sign.width())) else {
            return;
        };
        if let Some(text) = wordings.iter().find(|text| columns(text) <= free) {
            line.extend([Span::raw(gap), sign, Span::styled((*text).to_owned(), theme.label())]);
        }
    };
    let hidden_count = table.grid.hidden_count(view.last_index());
    if hidden_count > 0 {
        add(Span::styled(hidden_count.to_string(), theme.loud()), &[" hidden"]);
    }
    // The legend's samples are styled like a committed and an uncommitted command, in term 0's neutral colour.
    let sample = format!("{} committed", theme.committed_sign());
    let committed = Span::styled(sample, theme.command(Term::ZERO, true));
    if has_conflict(view) {
        if !view.hides_conflicts() {
            add(Span::styled("!", theme.alarm()), &[" conflict"]);
        }
        // Omit "up to #N": it would suggest that the conflicting entries are committed too.
        add(committed, &[""]);
    } else if view.committed() > Index::ZERO {
        add(committed, &[&format!(" up to #{}", view.committed()), ""]);
    } else if view.last_index() > Index::ZERO {
        add(Span::default(), &["nothing is known to be committed", "no commit is known"]);
    }
    let live_rows = table.rows.iter().filter(|row| row.server.is_some_and(NodeView::is_up));
    let mut live_cells = live_rows.flat_map(|row| &row.cells);
    if view.committed() > Index::ZERO
        && live_cells.any(|(_, cell)| cell.mark == ' ' && !cell.command.is_empty())
    {
        add(Span::styled(" not known yet ", theme.command(Term::ZERO, false)), &[""]);
    }
    let mut commands = table.rows.iter().flat_map(|row| &row.cells).map(|(_, cell)| &cell.command);
    let is_abridged =
        hidden_count > 0 || commands.any(|it| it.is_empty() || it.contains(theme.signs.more));
    let zooms_logs = table.style.kind == TableKind::Panes
        && view.ui.focused_pane() == Pane::Logs
        && keymap::meaning(view.keymap.key(BindingId::Zoom), view).is_some();
    if is_abridged && zooms_logs && table.area.width > WIDTH_FOR_TITLES {
        add(
            Span::styled(view.keymap.key_name(BindingId::Zoom), theme.loud().bold()),
            &[" shows all"],
        );
    }
    line
}
