//! The line above the server table: the [`ruler`] of what is committed, or else a caption about the selected entry or the
//! consistency check. It also names the store.

use super::entries::{self, Columns};
use super::table_layout::{TableLayout, WIDTH_WITH_TIMERS};
use super::{deleted, ruler};
use crate::raft::ids::Index;
use crate::sim::cluster::NodeView;
use crate::tui::context::log_check::LogChecks;
use crate::tui::context::{View, words};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{cells, columns};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

const NAME: &str = "Servers";
pub(super) const STORE_LABEL: &str = "store (K)";
const STORE_LABEL_SHORT: &str = " store ";
/// The name and the store's label each have two rule characters and two spaces around them.
const LABEL_PADDING: u16 = 4;
/// A caption has a space on each side.
const CAPTION_PADDING: u16 = 2;

pub(super) fn title(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    let line_column = columns(NAME) + LABEL_PADDING;
    let lines_per_server = 1;
    let table = TableLayout::of(view, width, lines_per_server);
    let names_store = width >= WIDTH_WITH_TIMERS && !table.is_store_inset;
    let reserved = if names_store { columns(STORE_LABEL_SHORT) } else { 0 };
    let line_width = width.saturating_sub(line_column + reserved);
    let [thin_rule, _] = theme.signs.rules;
    let mut line = top_line(view, &table, (line_column, line_width), thin_rule);

    let free_width = width.saturating_sub(line_column + cells(line.width()));
    let mut labels = Vec::from_iter(differing_store_label(view));
    if !table.is_store_inset {
        labels.push(Line::styled(STORE_LABEL, theme.label().bold()));
    }
    let fits = |label: &Line<'_>| cells(label.width()) + LABEL_PADDING <= free_width;
    let label = labels.into_iter().find(fits);
    if label.is_none() && names_store {
        let (rule, rule_style) = theme.pane_rule(false);
        let gap = free_width.saturating_sub(columns(STORE_LABEL_SHORT));
        line.push_span(Span::styled(rule.to_string().repeat(gap.into()), rule_style));
        line.push_span(Span::styled(STORE_LABEL_SHORT, theme.label().bold()));
    }
    let counts = label.unwrap_or_default();
    Heading { name: Some(NAME.to_owned()), says: line, counts, progress: None }
}

/// A caption if there is one, or else the ruler. The line is drawn from the column `span.0` on, and has `span.1` columns.
pub(in crate::tui::screen) fn top_line(
    view: &View<'_>,
    table: &TableLayout,
    span: (u16, u16),
    padding: char,
) -> Line<'static> {
    let theme = view.theme;
    let (_, width) = span;
    let text_width = width.saturating_sub(CAPTION_PADDING);
    // In role play, the server cannot know who else has the entry.
    if view.ui.on_entry && view.playing_as.is_none() {
        return caption(&words::selected_entry_text(view, text_width), theme.loud()).into();
    }
    let needs_label = table.notes.has_unlabelled_deletion;
    let is_checked = |checks: &LogChecks| {
        view.deletions().any(|deletion| checks.tried_index(deletion.server).is_some())
    };
    let sentences = if view.shows_only_logs() { view.deletion_sentences() } else { Vec::new() };
    match view.log_checks() {
        // A slide has only this caption. Explain the deletion, or the successful check would look like its cause.
        Some(checks) if is_checked(checks) && !sentences.is_empty() => {
            let wordings = (1..=sentences.len()).rev().map(|count| sentences[..count].join(" "));
            caption(&words::first_that_fits(wordings, text_width), theme.loud()).into()
        }
        Some(checks) if !needs_label => {
            caption(&checks.caption(theme, text_width), theme.loud()).into()
        }
        // While the heading describes another server's repair, add only a short legend for the cross.
        Some(checks) if !is_checked(checks) => {
            let label = format!("{} deleted ", theme.signs.no);
            let text = checks.caption(theme, text_width.saturating_sub(columns(&label)));
            Line::from(vec![caption(&text, theme.loud()), Span::styled(label, theme.lost().bold())])
        }
        _ if needs_label => {
            caption(&deleted::caption(view, text_width), theme.lost().bold()).into()
        }
        _ => commit_line(view, &table.entries, span, padding),
    }
}

fn caption(text: &str, style: Style) -> Span<'static> {
    Span::styled(format!(" {text} "), style)
}

/// The ruler, or the words that nothing is committed; then `! conflict`, while there is one. The line is drawn from
/// `line_column` on, and `padding` fills its gaps.
fn commit_line(
    view: &View<'_>,
    entries: &Columns,
    (line_column, line_width): (u16, u16),
    padding: char,
) -> Line<'static> {
    let theme = view.theme;
    let gap = |width: u16| Span::styled(padding.to_string().repeat(width.into()), theme.rule());
    if view.last_index() == Index::ZERO {
        return Line::default();
    }
    if view.committed() == Index::ZERO {
        let text = " nothing is known to be committed ";
        let indent = entries.first_column.saturating_sub(line_column + 1);
        let indent = indent.min(line_width.saturating_sub(columns(text)));
        return Line::from(vec![gap(indent), Span::styled(text, theme.label())]);
    }
    let end = entries.ruler_end(view.committed());
    let mut line = ruler::line((line_column, entries.first_column), end, padding, theme);
    if view.playing_as.is_none() && entries::has_conflict(view) {
        let note = [
            gap(1),
            Span::raw(" "),
            Span::styled("!", theme.alarm()),
            Span::styled(" conflict ", theme.label()),
        ];
        let note_width: usize = note.iter().map(Span::width).sum();
        if line.width() + note_width <= usize::from(line_width) {
            line.spans.extend(note);
        }
    }
    line
}

/// Explains the `≠` before a store. While the clock runs, that mark comes and goes too fast to explain.
fn differing_store_label(view: &View<'_>) -> Option<Line<'static>> {
    let theme = view.theme;
    if view.ui.is_running || view.playing_as.is_some() {
        return None;
    }
    // Only the servers that differ are needed, none of their keys.
    let keys_max = 0;
    let stores = view.facts.stores(keys_max);
    let differing = stores.differing.iter().filter_map(|id| view.cluster.node(id));
    let applied_max = differing.filter(|node| node.is_up()).map(NodeView::applied_index).max()?;
    let (mark_style, meaning) = if applied_max < stores.reference?.applied_index() {
        (theme.loud(), " store lags")
    } else {
        (theme.alarm(), " store differs")
    };
    Some(Line::from(vec![
        Span::styled(theme.differs_sign().to_string(), mark_style),
        Span::styled(meaning, theme.label()),
    ]))
}
