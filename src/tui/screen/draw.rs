//! Frame rendering: draws every part where the layout put it. Changes nothing but the buffer.

use super::bars::{footer, status_line, too_small};
use super::panes;
use crate::tui::cluster_panes::logs;
use crate::tui::features::prompt::draw::draw_prompt;
use crate::tui::features::what_if::draw::draw_editor;
use crate::tui::state::Pane;
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::toolkit::pen::wipe;
use crate::tui::toolkit::picture::paint;
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;

/// Draws a frame into a blank buffer. Anything outside the layout's area stays blank.
pub fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    draw_parts(view, layout, buffer);
    view.preferences.adapt_colors(buffer.area, buffer);
}

/// Updates a frame between two ticks. Only the rows and the ring are animated, so the rest is kept. This avoids reading
/// the whole feed thirty times a second.
pub(crate) fn redraw_animation(view: &View<'_>, layout: &Layout, frame: &mut Buffer) {
    // Completions or a long status may cover them.
    if view.is_typing() || status_line::extra_height(view, layout.footer.width) > 0 {
        frame.reset();
        draw(view, layout, frame);
        return;
    }
    if let Some(rows) = logs::placed_rows(view, layout) {
        wipe(rows.area, frame);
        paint(&rows, view.theme, frame);
        view.preferences.adapt_colors(rows.area, frame);
    }
    if layout.place(Pane::Ring).is_some() {
        let area = layout.inner(Pane::Ring);
        wipe(area, frame);
        (Pane::Ring.row().draw)(view, area, frame);
        view.preferences.adapt_colors(area, frame);
    }
}

/// Whether a frame shows anything that moves between ticks.
pub(crate) fn has_motion(view: &View<'_>, layout: &Layout) -> bool {
    let is_gliding = view.glide.is_some_and(|(glide, now)| glide.is_moving(now, view.cluster));
    let is_sliding = view.clock.elapsed.is_some() && view.cluster.flight_count() > 0;
    (is_gliding || is_sliding)
        && layout.place(Pane::Logs).is_some()
        && !view.ui.what_if.is_editing()
}

fn draw_parts(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    if layout.class == SizeClass::TooSmall {
        too_small::draw(view, layout.area, buffer);
        return;
    }
    if let Some(editor) = view.ui.what_if.editor() {
        if !view.ui.display.presents() {
            logs::draw_status_alone(view, layout, buffer);
        }
        draw_editor(view, editor, layout, buffer);
        footer::draw(view, layout, buffer);
        return;
    }
    panes::draw(view, layout, buffer);
    match view.ui.prompt.get() {
        Some(open_prompt) => draw_prompt(view, open_prompt, layout, buffer),
        None => footer::draw(view, layout, buffer),
    }
}
