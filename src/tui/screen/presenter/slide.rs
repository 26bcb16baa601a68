//! The presenter view as a slide: without a footer, and with the texts that only slides have.

use super::text::text_lines;
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::session::slide_show::SlideKind;
use crate::tui::parsers::file_name;
use crate::tui::state::SlidePage;
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

/// A width at which no sentence is wrapped.
const UNWRAPPED_WIDTH: u16 = 10_000;

/// Returns the frame and its text, or `None` if the layout is too small for the text or the headline.
pub(crate) fn draw(view: &View<'_>, layout: &Layout) -> Option<(Buffer, String)> {
    if layout.class == SizeClass::TooSmall || !view.presenter_fits(layout) {
        return None;
    }
    let mut frame = Buffer::empty(layout.area);
    let drawn = super::draw(view, layout, &mut frame);
    view.ui.preferences.adapt_colors(layout.area, &mut frame);

    let page = view.ui.medium.slide()?;
    let height = lines(view, page, drawn.text_area).iter().filter(|line| line.width() > 0).count();
    if drawn.is_headline_cut || cells(height) > drawn.text_area.height {
        return None;
    }
    Some((frame, alternative_text(view, page, drawn.text_area)))
}

fn alternative_text(view: &View<'_>, page: &SlidePage, area: Rect) -> String {
    // A caption has no full stops. Without wrapping, each of its sentences is one line.
    let is_caption = page.kind == SlideKind::Page && view.simulation.saved_run().is_some();
    let area = if is_caption { Rect { width: UNWRAPPED_WIDTH, ..area } } else { area };
    let mut text = String::new();
    for line in lines(view, page, area).iter().filter(|line| line.width() > 0) {
        let line = line.to_string();
        let needs_stop =
            is_caption && !text.ends_with(['.', '?', '!']) && !line.starts_with("because");
        if !text.is_empty() {
            text.push_str(if needs_stop { ". " } else { " " });
        }
        text.push_str(line.trim());
    }
    text
}

pub(crate) fn title(simulation: &Simulation) -> String {
    match simulation.play().map(|(open, _)| (&open.play.title, &open.name)) {
        Some((Some(title), _)) => title.clone(),
        // Statements from the command line are named after their option.
        Some((None, name)) if !name.starts_with('-') => file_name::title(name).to_owned(),
        _ => format!("Raft with {}", words::count(simulation.setup().nodes, "server", "servers")),
    }
}

/// The slide's text, wrapped to the area.
pub(super) fn lines(view: &View<'_>, page: &SlidePage, area: Rect) -> Vec<Line<'static>> {
    let theme = view.theme;
    let mut lines = Vec::new();
    let mut add_paragraph = |text: &str, style: Style| {
        let wrapped = text.lines().flat_map(|line| wrap(&words::escaped(line), area.width));
        lines.extend(wrapped.map(|line| Line::styled(line, style)));
        lines.push(Line::default());
    };
    match &page.kind {
        SlideKind::Title => {
            add_paragraph(&title(view.simulation), theme.loud().bold());
            if let Some(about) =
                view.simulation.play().and_then(|(open, _)| open.play.about.as_ref())
            {
                add_paragraph(about, theme.loud());
            }
            if let Some(tick) = view.simulation.saved_run().and_then(|run| run.first_kept_tick()) {
                let text = format!(
                    "This run is too long to show in full, so its events begin at tick {tick}."
                );
                add_paragraph(&text, theme.text());
            }
        }
        SlideKind::Ending => add_paragraph("This is how the run ended.", theme.loud().bold()),
        SlideKind::Page => return text_lines(view, area),
        SlideKind::Solution(statements) => {
            add_paragraph(&format!("One way to do it: {}.", statements.join("; ")), theme.text());
            lines.extend(text_lines(view, area));
        }
        SlideKind::Failure(why) => {
            let rules = join_with("and", view.cluster.rules().off());
            add_paragraph(&format!("Without {rules}, the play fails here."), theme.loud().bold());
            add_paragraph(&words::sentence(why), theme.text());
        }
    }
    lines
}
