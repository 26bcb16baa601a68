//! The presenter view as a slide: without a footer, and with the texts that only slides have.

use super::code_spans;
use super::text::text_lines;
use crate::raft::text::join_with;
use crate::session::slide_show::SlideKind;
use crate::session::{Page, Simulation};
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::cluster_panes::logs::text_table;
use crate::tui::parsers::file_name;
use crate::tui::screen::panes;
use crate::tui::screen::reading_column::presenter_lines;
use crate::tui::state::SlidePage;
use crate::tui::state::layout::{Layout, SizeClass};
use crate::tui::toolkit::deck::Slide;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

/// A width at which no sentence is wrapped.
const UNWRAPPED_WIDTH: u16 = 10_000;

/// Returns `None` if the layout is too small for the text.
pub(crate) fn draw(view: &View<'_>, layout: &Layout) -> Option<Slide> {
    if layout.class == SizeClass::TooSmall || !view.presenter_fits(layout) {
        return None;
    }
    let mut frame = Buffer::empty(layout.area);
    panes::draw(view, layout, &mut frame);
    let (_, text_area) = super::split_members(view, layout.reading_area?);
    view.preferences.adapt_colors(layout.area, &mut frame);

    let page = view.ui.display.medium().slide()?;
    let mut wrapped = lines(view, page, text_area);
    wrapped.retain(|line| line.width() > 0);
    if cells(wrapped.len()) > text_area.height {
        return None;
    }
    let mut paragraphs = unwrapped(view, page, text_area, &wrapped).unwrap_or(wrapped);
    mark_wrong_answers(view, &mut paragraphs);
    let picture = view.picture(text_table::SCOPE);
    let table = text_table::rows(&picture, view.shortener());
    let facts = text_table::facts(&picture, view.shortener());
    Some(Slide { frame, counter: page.counter.clone(), paragraphs, table, facts })
}

/// The picture shows by its colours which answers were wrong, so the text must say it.
fn mark_wrong_answers(view: &View<'_>, paragraphs: &mut [Line<'static>]) {
    let Some(Page::Text(position)) = view.simulation.page() else { return };
    let Some(question) = view.simulation.quiz().question_answered_by(position) else { return };
    for letter in ANSWER_LETTERS.into_iter().filter(|it| *it != ANSWER_LETTERS[question.right]) {
        let first_spans = paragraphs.iter_mut().filter_map(|line| line.spans.first_mut());
        for span in first_spans.filter(|span| span.content == format!(" {letter} ")) {
            span.content.to_mut().push_str("(wrong)");
        }
    }
}

/// The same text as `wrapped`, with one line for each paragraph. A text may have a longer form that is chosen if it
/// fits, so this tries ever fewer lines.
fn unwrapped(
    view: &View<'_>,
    page: &SlidePage,
    area: Rect,
    wrapped: &[Line<'_>],
) -> Option<Vec<Line<'static>>> {
    let letters = |lines: &[Line<'_>]| -> String {
        lines.iter().map(|line| line.to_string().replace(' ', "")).collect()
    };
    let areas = (0..=area.height).rev().map(|height| Rect::new(0, 0, UNWRAPPED_WIDTH, height));
    areas.map(|area| lines(view, page, area)).find(|lines| letters(lines) == letters(wrapped))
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
        SlideKind::Title(paragraphs) => {
            add_paragraph(&title(view.simulation), theme.loud().bold());
            if let Some(about) =
                view.simulation.play().and_then(|(open, _)| open.play.about.as_ref())
            {
                add_paragraph(about, theme.loud());
            }
            for paragraph in paragraphs {
                add_paragraph(paragraph, theme.text());
            }
        }
        SlideKind::Ending => add_paragraph("This is how the run ended.", theme.loud().bold()),
        SlideKind::Page => lines = text_lines(view, area),
        SlideKind::RepairStep => {
            let milestone = view.simulation.milestones().here().unwrap_or_default();
            lines = presenter_lines(view, view.caption(&milestone), area);
        }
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
    // In a client's key or value, a backtick is no markup.
    let mut requests = view.simulation.requests().iter();
    let has_backtick = lines.iter().any(|line| line.to_string().contains('`'));
    if has_backtick && !requests.any(|record| words::request(view, &record.what).contains('`')) {
        code_spans::make_bold(&mut lines);
    }
    lines
}
