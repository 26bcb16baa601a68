//! The ruler above the logs, `✓ committed ━━━━━┓`. It spans the indexes that any server has known to be committed.

use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::theme::Theme;
use ratatui::text::{Line, Span};

/// The column at which the returned `Line` starts, right after the title `─ Servers ─`.
const LINE_COLUMN: u16 = 11;

/// Builds the ruler from `logs_column` up to `end_column`. If `has_more`, more committed entries are out of view.
pub(super) fn line(
    logs_column: u16,
    end_column: u16,
    has_more: bool,
    theme: &Theme,
) -> Line<'static> {
    let [thin, heavy] = theme.signs.rules;
    let label = format!(" {} committed ", theme.committed_sign());
    // The label ends above the left edge of the first entry.
    let indent = (logs_column + 1).saturating_sub(LINE_COLUMN + columns(&label));
    let mut line = Line::from(vec![
        Span::styled(thin.to_string().repeat(indent.into()), theme.rule()),
        Span::styled(label, theme.loud().bold()),
    ]);
    let bar_column = LINE_COLUMN + cells(line.width());
    let length = end_column.saturating_sub(bar_column + 1);
    let last = if has_more { theme.signs.more } else { theme.ruler_end_sign() };
    let text = format!("{}{last}", heavy.to_string().repeat(length.into()));
    line.push_span(Span::styled(text, theme.loud()));
    line
}
