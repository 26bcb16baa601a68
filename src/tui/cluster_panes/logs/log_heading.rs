//! Draws the titles of the Servers, Logs and Store panes, and the caption about an entry, a consistency check or a
//! deletion.

use super::deleted;
use super::grid::Form;
use super::style::{STRIP_WIDTH_FOR_TITLE, TableKind, WIDTH_FOR_TITLES};
use super::table::Table;
use crate::raft::ids::{Index, Term};
use crate::raft::log::Payload;
use crate::sim::cluster::NodeView;
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::entry_text::cell_text;
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::{View, words};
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
    if !store.is_empty() {
        // The title of a very narrow store reaches over the logs.
        store.width = store.width.max(STRIP_WIDTH_FOR_TITLE).min(line.width);
        store.x = line.right() - store.width;
        logs.width = store.x.saturating_sub(logs.x + 1);
        Heading::counting(theme, "K: more").draw("Store", false, theme, store, buffer);
    }
    let mut heading = caption_after("Logs", logs).unwrap_or_default();
    let used_width = columns("Logs") + TITLE_PADDING + cells(heading.says.width());
    let width = logs.width.saturating_sub(used_width);
    if heading.says.width() == 0 || view.comparison().is_none() {
        heading.counts = legend(view, table, width);
    }
    // Items that come and go are on the left, so that the others stay in place.
    let mut items = [zoom_hint(view, table), uncommitted_sample(view, table)];
    // During a conflict the Now pane offers the zoom, so the sample gets room first.
    if has_conflict(view) {
        items.reverse();
    }
    for item in items.into_iter().flatten() {
        let mut longer = Line::from(item.to_vec());
        if heading.counts.width() > 0 {
            longer.push_span("  ");
            longer.extend(heading.counts.clone());
        }
        if cells(longer.width()) <= width {
            heading.counts = longer;
        }
    }
    let servers_heading = Heading::counting(theme, table.style.servers.title_note(view));
    servers_heading.draw("Servers", false, theme, servers, buffer);
    heading.draw("Logs", is_focused, theme, logs, buffer);
}

/// The line above a table without titles: the caption, or else the legend.
pub(super) fn top_line(view: &View<'_>, table: &Table<'_>, width: u16) -> Line<'static> {
    let mut line = caption(view, table, width.saturating_sub(2)).unwrap_or_else(|| {
        let indent = table.style.logs_x + 1;
        let mut line = legend(view, table, width.saturating_sub(indent));
        line.spans.insert(0, Span::raw(" ".repeat(indent.into())));
        line
    });
    if let Some(hint) = zoom_hint(view, table) {
        append_if_fits(&mut line, &hint, width);
    }
    line
}

/// Appends an item to a legend, if the legend then fits into `width`. Returns whether it did.
fn append_if_fits(line: &mut Line<'static>, item: &[Span<'static>; 2], width: u16) -> bool {
    let gap = if line.width() == 0 { "" } else { "  " };
    let fits = cells(line.width() + gap.len() + item[0].width() + item[1].width()) <= width;
    if fits {
        line.push_span(gap);
        line.extend(item.clone());
    }
    fits
}

/// Names the key that enlarges the logs, if the table leaves something out.
fn zoom_hint(view: &View<'_>, table: &Table<'_>) -> Option<[Span<'static>; 2]> {
    let theme = view.theme;
    let mut commands = table.rows.iter().flat_map(|row| &row.cells).map(|(_, cell)| &cell.command);
    if !table.grid.is_abridged && !commands.any(|it| it.contains(theme.signs.more)) {
        return None;
    }
    let effect = match table.style.kind {
        _ if keymap::meaning(view.keymap.key(BindingId::Zoom), view).is_none() => return None,
        TableKind::Panes if view.ui.selection.focused_pane() == Pane::Logs => " shows all",
        TableKind::Presenter if view.shows().zoom_hints && !table.offers_zoom(view) => {
            " shows only the logs"
        }
        _ => return None,
    };
    let key = Span::styled(view.keymap.key_name(BindingId::Zoom), theme.loud().bold());
    Some([key, Span::styled(effect, theme.label())])
}

/// One sentence of up to `width` columns, with a space on each side.
fn caption(view: &View<'_>, table: &Table<'_>, width: u16) -> Option<Line<'static>> {
    let theme = view.theme;
    let padded = |text: String, style| {
        // A text that is one column too long still fits without the last space.
        let end = if columns(&text) > width { "" } else { " " };
        Some(Line::from(Span::styled(format!(" {text}{end}"), style)))
    };
    if view.ui.selection.is_on_entry() && view.shows().explanations {
        return padded(words::selected_entry_text(view, width), theme.loud());
    }
    let checks = view.comparison();
    let checked_log_has_deletion = checks.is_some_and(|checks| {
        view.deletions().any(|deletion| checks.marked_index(deletion.server).is_some())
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
    let is_check_elsewhere =
        checks.is_some_and(|checks| view.deletions().all(|it| it.server != checks.receiver));
    let needs_label = if is_check_elsewhere {
        checked_log_has_deletion && table.notes.has_deletion_without_note()
    } else {
        table.notes.has_unexplained_deletion()
    };
    // The line below the table has its own label.
    let named_below = deleted::for_line_below_table(view, table).map(|(_, servers)| servers);
    let others: Vec<_> = view
        .deletions()
        .filter(|it| !named_below.is_some_and(|set| set.contains(it.server)))
        .collect();
    if needs_label && !others.is_empty() {
        let mut line = padded(deleted::caption(view, &others, width), theme.lost().bold())?;
        if let Some(check) = checks.map(|checks| format!(" {} ", checks.caption(theme, width)))
            && columns(&check) + cells(line.width()) <= width
        {
            line.spans.insert(0, Span::styled(check, theme.loud()));
        }
        return Some(line);
    }
    match checks {
        Some(checks) => padded(checks.caption(theme, width), theme.loud()),
        None => padded(hidden_command_caption(view, table, width)?, theme.loud()),
    }
}

fn has_conflict(view: &View<'_>) -> bool {
    view.shows().viewpoint.is_none()
        && view.seen_nodes().any(|node| view.facts.first_conflict(node).is_some())
}

/// Describes the first conflicting entry or the newest one, if the table has no room for its command. Omits the newest
/// entry if the client line shows it.
fn hidden_command_caption(view: &View<'_>, table: &Table<'_>, width: u16) -> Option<String> {
    if !view.shows().conflict_marks {
        return None;
    }
    let conflicts =
        view.seen_nodes().filter_map(|node| Some((node, view.facts.first_conflict(node)?)));
    let requests = view.recent_requests();
    let is_in_client_line = requests.first().is_some_and(|it| it.id == view.cluster.last_request());
    let longest = view.seen_nodes().max_by_key(|node| node.log().last_index());
    let newest = view.facts.leader.into_iter().chain(longest).filter(|_| !is_in_client_line);
    conflicts.chain(newest.map(|node| (node, node.log().last_index()))).find_map(|(node, index)| {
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
        for text in wordings {
            let item = [sign.clone(), Span::styled((*text).to_owned(), theme.label())];
            if append_if_fits(&mut line, &item, width) {
                break;
            }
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
        if view.shows().conflict_marks {
            add(Span::styled("!", theme.alarm()), &[" conflict"]);
        }
        // Omit "up to #N": it would suggest that the conflicting entries are committed too.
        add(committed, &[""]);
    } else if view.committed() > Index::ZERO {
        add(committed, &[&format!(" up to #{}", view.committed()), ""]);
    } else if view.last_index() > Index::ZERO {
        add(Span::default(), &["nothing is known to be committed", "no commit is known"]);
    }
    line
}

/// The legend's sample of an uncommitted command, if the table has one. With the clock running, it would only flicker.
fn uncommitted_sample(view: &View<'_>, table: &Table<'_>) -> Option<[Span<'static>; 2]> {
    let live_rows = table.rows.iter().filter(|row| row.server.is_some_and(NodeView::is_up));
    let mut live_cells = live_rows.flat_map(|row| &row.cells);
    let is_wanted = view.committed() > Index::ZERO
        && view.shows().brief_details
        && view.comparison().is_none()
        && live_cells.any(|(_, cell)| cell.mark == ' ' && !cell.command.is_empty());
    let style = view.theme.command(Term::ZERO, false);
    is_wanted.then(|| [Span::styled(" not known to be committed ", style), Span::default()])
}
