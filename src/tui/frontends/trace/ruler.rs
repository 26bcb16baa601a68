//! The ruler above the logs, `✓ committed ━━━━━┓`. It spans the indexes that any server has known to be committed.

use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::theme::Theme;
use ratatui::text::{Line, Span};

/// Where the committed entries end, among the visible ones.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RulerEnd {
    /// Just before this column.
    At(u16),
    /// Beyond the last visible entry, which ends before this column.
    Beyond(u16),
}

/// Builds the ruler. The returned line is to be drawn at `line_column`, and the logs begin at `logs_column`.
pub(super) fn line(
    (line_column, logs_column): (u16, u16),
    end: RulerEnd,
    padding: char,
    theme: &Theme,
) -> Line<'static> {
    let label = format!(" {} committed ", theme.committed_sign());
    // The label ends above the left edge of the first entry.
    let indent = (logs_column + 1).saturating_sub(line_column + columns(&label));
    let mut line = Line::from(vec![
        Span::styled(padding.to_string().repeat(indent.into()), theme.rule()),
        Span::styled(label, theme.loud().bold()),
    ]);
    let bar_column = line_column + cells(line.width());
    let bar = |end_column: u16, last: char| {
        let [_, heavy] = theme.signs.rules;
        let length = end_column.saturating_sub(bar_column + 1);
        format!("{}{last}", heavy.to_string().repeat(length.into()))
    };
    let text = match end {
        RulerEnd::At(column) => bar(column, theme.ruler_end_sign()),
        RulerEnd::Beyond(column) => bar(column, theme.signs.more),
    };
    line.push_span(Span::styled(text, theme.loud()));
    line
}
