//! Shows the `code` in a slide's text in bold, without its backticks.

use ratatui::text::{Line, Span};

/// A pair of backticks may span lines. A last one without a partner stays.
pub(super) fn make_bold(lines: &mut [Line<'static>]) {
    let count: usize = lines.iter().map(|line| line.to_string().matches('`').count()).sum();
    let mut paired_left = count - count % 2;
    for line in lines {
        for span in std::mem::take(&mut line.spans) {
            for (index, part) in span.content.splitn(paired_left + 1, '`').enumerate() {
                paired_left -= usize::from(index > 0);
                let is_code = paired_left % 2 == 1;
                let style = if is_code { span.style.bold() } else { span.style };
                line.push_span(Span::styled(part.to_owned(), style));
            }
        }
    }
}
