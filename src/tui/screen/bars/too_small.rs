//! The only line of a window that is too small for the panes.

use crate::tui::state::layout::SIZE_MIN;
use crate::tui::toolkit::pen::Pen;
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Shows the minimum window size, in the longest wording that fits.
pub(crate) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let (width, height) = SIZE_MIN;
    let texts = [
        format!("granary needs {width}x{height}, this window has {}x{}", area.width, area.height),
        format!("granary needs {width}x{height}"),
        format!("{width}x{height} needed"),
        format!("{width}x{height}"),
    ];
    let fits = |text: &&String| text.len() <= usize::from(area.width);
    if let Some(text) = texts.iter().find(fits) {
        Pen::on(buffer, area, 0, view.theme).text(text, view.theme.loud());
    }
}
