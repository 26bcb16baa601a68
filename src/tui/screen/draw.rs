//! Frame rendering: draws every part where the layout put it. Changes nothing but the buffer.

use super::bars::{footer, header, status_line};
use super::{panes, presenter};
use crate::tui::cluster_panes::network;
use crate::tui::features::prompt::draw::draw_prompt;
use crate::tui::features::what_if::draw::draw_editor;
use crate::tui::state::Pane;
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::toolkit::pen::wipe;
use crate::tui::view_model::View;
use ratatui::buffer::Buffer;

/// Draws a frame into a blank buffer. Anything outside the layout's area stays blank.
pub fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    draw_parts(view, layout, buffer);
    view.preferences.adapt_colors(buffer.area, buffer);
}

/// Updates a frame between two ticks. Only the Network pane is animated, so the rest is kept. This avoids reading the
/// whole feed thirty times a second.
pub(crate) fn redraw_animation(view: &View<'_>, layout: &Layout, frame: &mut Buffer) {
    // The presenter view has its own layout, and completions or a long status may cover the Network pane.
    let has_long_status = status_line::extra_height(view, layout.footer.width) > 0;
    if view.shows_presenter(layout) || view.is_typing() || has_long_status {
        frame.reset();
        draw(view, layout, frame);
        return;
    }
    let area = layout.inner(Pane::Network);
    wipe(area, frame);
    (network::PANE.draw)(view, area, frame);
    view.preferences.adapt_colors(area, frame);
}

/// Whether a frame shows anything that moves between ticks.
pub(crate) fn has_motion(view: &View<'_>, layout: &Layout) -> bool {
    let shows_network = layout.place(Pane::Network).is_some() || view.shows_presenter(layout);
    let has_moving_parts = view.cluster.flight_count() > 0 || view.timers().is_running();
    let is_gliding = view.reseating.is_some()
        || view.glide.is_some_and(|(glide, now)| glide.is_moving(now, view.cluster));
    shows_network && (is_gliding || (view.clock.elapsed.is_some() && has_moving_parts))
}

fn draw_parts(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    if layout.class == SizeClass::TooSmall {
        header::draw_too_small(view, layout.area, buffer);
        return;
    }
    if let Some(editor) = view.ui.what_if.editor() {
        if !view.ui.display.presents() {
            header::draw(view, layout.header, buffer);
        }
        draw_editor(view, editor, layout, buffer);
        footer::draw(view, layout, buffer);
        return;
    }
    if view.shows_presenter(layout) {
        presenter::draw(view, layout, buffer);
    } else {
        header::draw(view, layout.header, buffer);
        panes::draw(view, layout, buffer);
    }
    match view.ui.prompt.get() {
        Some(open_prompt) => draw_prompt(view, open_prompt, layout, buffer),
        None => footer::draw(view, layout, buffer),
    }
}
