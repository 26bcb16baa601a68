//! Presenter view, for a projector and a large terminal font: a headline, the logs, the network and one text.
//!
//! The layout does not shift between texts, because space for the play's longest log is reserved from the start. Zoomed
//! in, the view has only the logs.

use super::bars::{candidates, footer, header};
use super::reading_column::page_lines;
use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::session::Page;
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::tui::cluster_panes::logs::{self, TableKind, clients};
use crate::tui::cluster_panes::now::offers::ZOOM_LABEL;
use crate::tui::cluster_panes::{now, store};
use crate::tui::state::Pane;
use crate::tui::state::layout::{Layout, split_left, split_top};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::rpc_lines::fitting_rpc_lines;
use crate::tui::view_model::step_words::{is_turning_point, is_worth_showing};
use crate::tui::view_model::{ServerStatus, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;
use ratatui::text::Line;
use std::fmt::Write;

/// The network's width if the normal layout has no network.
const NETWORK_WIDTH: u16 = 22;
/// The least area and width that the network leaves for the text, so that a question fits with its choices.
const TEXT_CELLS_MIN: u16 = 520;
const TEXT_WIDTH_MIN: u16 = 44;
/// From this width on, the headline includes the lecture clock.
const WIDTH_FOR_CLOCK: u16 = 72;
/// From this width on, the text has a left margin of two columns instead of one.
const WIDTH_FOR_MARGIN: u16 = 80;
/// The height that the network and the text must have before servers get further rows.
const BOTTOM_HEIGHT_AMPLE: u16 = 20;
/// Width of the keys and their values on five servers.
const STORE_WIDTH: u16 = 38;
/// Columns that a headline takes besides its text: a gap, and a space on each side.
const HEADLINE_PADDING: usize = 3;

/// The number of servers, as a height.
fn server_count(view: &View<'_>) -> u16 {
    u16::try_from(view.server_rows()).unwrap_or(u16::MAX / 4)
}

fn logs_height(view: &View<'_>, layout: &Layout) -> u16 {
    // The caption and the row of indexes come above the servers.
    let height = |lines_per_server: u16| 2 + server_count(view) * lines_per_server;
    let heights = (2..=layout.class.lines_per_server_max()).map(height);
    heights.filter(|it| it + BOTTOM_HEIGHT_AMPLE < layout.footer.y).max().unwrap_or(height(1))
}

/// Whether the headline offers the zoomed logs, because a conflict's commands do not fit.
pub(crate) fn offers_zoom(view: &View<'_>, layout: &Layout) -> bool {
    let table = Rect { height: logs_height(view, layout) - 1, ..layout.area };
    view.shows_presenter(layout)
        && !view.ui.logs_only
        && view.ui.shown_answers().is_none()
        && logs::offers_zoom(view, TableKind::Presenter, table)
}

/// Draws the whole window except for the footer.
pub(crate) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    if view.ui.shown_answers().is_some() {
        super::panes::draw(view, layout, buffer);
        return;
    }
    let area = Rect { height: layout.area.height - layout.footer.height, ..layout.area };
    if view.shows_only_logs() {
        logs::draw_untitled(view, TableKind::LogsOnly, area, buffer);
        return;
    }
    let (headline, rest) = split_top(area, 1);
    draw_headline(view, offers_zoom(view, layout), headline, buffer);
    let (logs_area, below) = split_top(rest, logs_height(view, layout));
    logs::draw_untitled(view, TableKind::Presenter, logs_area, buffer);
    let (client_line, below) = split_top(below, 1);
    let network_width = network_width(view, layout, below);
    let (pane, width) = if view.ui.stores {
        (Pane::Store, network_width.max(STORE_WIDTH))
    } else {
        (Pane::Network, network_width)
    };
    let (left, right) = split_left(below, width);
    let draw_pane = |area: Rect, buffer: &mut Buffer| {
        (pane.row().draw)(view, area, buffer);
        let store_area = if pane == Pane::Store { area } else { Rect::ZERO };
        clients::draw(view, &store::requests::listed(view, store_area), client_line, buffer);
    };
    // Completions replace the text.
    if view.ui.prompt.is_some() {
        draw_pane(left, buffer);
        return;
    }

    // A long text may use the footer's line.
    let spare_lines = u16::from(!footer::has_message(view, area.width));
    let inside_margins = |column: Rect| {
        // One column on the right, and two on the left if there is room.
        let (_, text) = split_left(column, if area.width < WIDTH_FOR_MARGIN { 1 } else { 2 });
        Rect { width: text.width.saturating_sub(1), height: text.height + spare_lines, ..text }
    };
    let mut text = inside_margins(right);
    if is_answer_too_long(view, text) {
        text = inside_margins(below);
        clients::draw(view, &[], client_line, buffer);
    } else {
        draw_pane(left, buffer);
    }
    let lines = fit_lines(text_lines(view, text), text.height);
    // Leave a blank line below the client line, if there is room.
    let top = u16::from(cells(lines.len()) < text.height);
    if spare_lines > 0 && top + cells(lines.len()) < text.height {
        draw_chapter(view, layout.footer, buffer);
        if let Some(offers) = now::presenter_offers(view, area.width - 1) {
            Pen::on(buffer, layout.footer, 0, view.theme).skip(1).line(&offers);
        }
    }
    for (row, line) in (top..text.height).zip(lines) {
        Pen::on(buffer, text, row, view.theme).line(&line);
    }
}

/// The network takes up to half of the area below the logs, if the text is left with enough room.
fn network_width(view: &View<'_>, layout: &Layout, area: Rect) -> u16 {
    let usual_width = layout.place(Pane::Network).map_or(NETWORK_WIDTH, |placed| placed.area.width);
    // Completions appear where they do in the normal layout.
    if view.ui.prompt.as_ref().is_some_and(|prompt| !prompt.candidates().is_empty()) {
        return usual_width;
    }
    let text_width =
        TEXT_CELLS_MIN.div_ceil(area.height.max(1)).max(TEXT_WIDTH_MIN).max(area.width / 2);
    area.width.saturating_sub(text_width).max(usual_width)
}

/// Whether a quiz answer and its refutations overflow `area`, and so need the Network pane's space too.
fn is_answer_too_long(view: &View<'_>, area: Rect) -> bool {
    let Some(Page::Text(position)) = view.simulation.page() else { return false };
    let line_count = || page_lines(view, area).iter().filter(|line| line.width() > 0).count();
    view.simulation.quiz().question_answered_by(position).is_some()
        && line_count() > usize::from(area.height)
}

/// Draws a lecture's title and its chapter, as at the foot of a slide.
fn draw_chapter(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let Some((play, _)) = view.simulation.play() else { return };
    let Some(chapter) = view.simulation.narrator().chapter() else { return };
    let wordings = [
        format!(" {}: {}", play.name, chapter.title),
        format!(" {}", chapter.title),
        String::new(),
    ];
    let text = words::first_that_fits(wordings, area.width);
    Pen::on(buffer, area, 0, view.theme).text(&text, view.theme.label());
}

/// Draws the headline: current and stale leaders or the state of the election, and the position in the play.
fn draw_headline(view: &View<'_>, offers_zoom: bool, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let what_if = header::what_if_field(view, area.width);
    let (area, right) = split_left(area, area.width - cells(what_if.width()));
    Pen::on(buffer, right, 0, theme).line(&what_if);
    let mut status = String::new();
    if let Some(mode) = header::mode_name(view, area.width) {
        let _ = write!(status, "{mode}  ");
    }
    if view.clock.is_slowed {
        status.push_str("SLOW  ");
    } else if view.ui.is_running {
        status.push_str("clock running  ");
    } else if view.simulation.page() == Some(Page::Introduction) {
        status.push_str("n: next  ");
    } else if view.has_gone_back() {
        let _ = write!(status, "IN PAST: tick {}  ", view.cluster.now());
    }
    if let Some(texts) = view.simulation.text_counts() {
        let _ = write!(status, "{} of {} ", texts.told, texts.all);
    }
    if offers_zoom {
        let _ = write!(status, "[{}] {} ", view.keymap.key_name(BindingId::Zoom), ZOOM_LABEL);
    }
    let mut status_with_clock = status.clone();
    if area.width >= WIDTH_FOR_CLOCK
        && let Some(clock) = lecture_clock(view)
    {
        status_with_clock.push_str(&clock);
    }
    // Shorten the wording first, then drop the clock, and only then say less about the candidates.
    let wordings = candidates::wordings(view);
    let mut candidacies = wordings.iter().map(String::as_str);
    let longest = candidacies.next();
    let mut parts = headlines(view, WordingLength::Full, longest);
    if !headlines_fit(&parts, &status_with_clock, area.width) {
        parts = headlines(view, WordingLength::Short, longest);
    }
    for shorter in candidacies {
        if headlines_fit(&parts, &status, area.width) {
            break;
        }
        parts = headlines(view, WordingLength::Short, Some(shorter));
    }
    if headlines_fit(&parts, &status_with_clock, area.width) {
        status = status_with_clock;
    }

    let left = Rect { width: area.width.saturating_sub(columns(&status) + 1), ..area };
    let mut pen = Pen::on(buffer, left, 0, theme);
    for (text, style) in parts {
        pen.skip(1).text(&format!(" {text} "), style);
    }
    Pen::on(buffer, area, 0, theme).go_to(left.width + 1).text(&status, theme.label());
}

fn headlines_fit(headlines: &[(String, Style)], status: &str, width: u16) -> bool {
    let widths = headlines.iter().map(|(text, _)| usize::from(columns(text)) + HEADLINE_PADDING);
    widths.sum::<usize>() + usize::from(columns(status)) < usize::from(width)
}

/// Elapsed time and the current chapter's planned slot: ` 21 min, plan 17-22`. The audience sees it too, so it does not
/// flag an overrun.
fn lecture_clock(view: &View<'_>) -> Option<String> {
    let minute = view.ui.minute.filter(|_| view.ui.preferences.shows_lecture_time)?;
    let chapter = view.simulation.narrator().chapter()?;
    let until = chapter.until.map_or(String::new(), |until| until.to_string());
    Some(format!(" {minute} min, plan {}-{until} ", chapter.minute))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum WordingLength {
    Full,
    Short,
}

fn headlines(
    view: &View<'_>,
    length: WordingLength,
    candidacies: Option<&str>,
) -> Vec<(String, Style)> {
    let theme = view.theme;
    let signs = theme.signs;
    let term = |node: NodeView<'_>| node.hard_state().term;
    let mut headlines = Vec::new();
    for node in view.seen_nodes().filter(|node| view.server_status(*node) == ServerStatus::Leader) {
        let text = format!("{} {} leads term {}", signs.leader, node.id(), term(node));
        headlines.push((text, theme.solid(term(node)).bold()));
    }
    if headlines.is_empty() {
        if let Some(term) = view.split_vote() {
            headlines.push((format!("split vote in term {term}"), theme.ask()));
        } else if let Some(text) = candidacies {
            headlines.push((text.to_owned(), theme.ask()));
        }
    }
    for node in view.seen_nodes() {
        let id = node.id();
        let text = match view.server_status(node) {
            ServerStatus::Stale => format!("{} {id} is stale", signs.stale),
            ServerStatus::Alone(_) if length == WordingLength::Short => {
                format!("{} {id} {}", signs.stale, view.facts.reach_phrase(node))
            }
            ServerStatus::Alone(_) => {
                let leads = format!("{} {id} leads term {}", signs.stale, term(node));
                let count = format!("only {}", view.facts.reached(node));
                format!("{leads}, but it {}", view.facts.reach.direction(id).phrase(count))
            }
            ServerStatus::Paused if view.cluster.leader() == Some(id) => {
                format!("{} {id} is {}", signs.stale, view.cluster.paused_word())
            }
            _ => continue,
        };
        headlines.push((text, theme.tint(term(node)).bold()));
    }
    if headlines.is_empty() {
        let text = match view.playing_as {
            Some(role_play) => format!("you are {}", role_play.server),
            None => "no leader".to_owned(),
        };
        headlines.push((text, theme.loud().bold()));
    }
    headlines
}

/// Whether an event is a vote, a refused vote or a turning point. Commits are left to the text that follows.
fn is_decisive(event: &ClusterEvent) -> bool {
    let is_vote =
        matches!(event.fact, Fact::Node(Event::VoteGranted { .. } | Event::VoteDenied { .. }));
    let is_commit = matches!(event.fact, Fact::Node(Event::Commit { .. }));
    is_vote || (is_turning_point(event) && !is_commit)
}

/// Fits the lines into `height` rows. Drops blank lines first, then joins the overflow into the last row, where the pen
/// truncates it.
fn fit_lines(mut lines: Vec<Line<'static>>, height: u16) -> Vec<Line<'static>> {
    let height = usize::from(height);
    if lines.len() > height {
        lines.retain(|line| line.width() > 0);
    }
    if lines.len() > height && height > 0 {
        let overflow = lines.split_off(height - 1);
        let texts: Vec<_> = overflow.iter().map(Line::to_string).collect();
        lines.push(Line::styled(texts.join(" "), overflow[0].style));
    }
    lines
}

/// The play's text and the RPC of the last step, or else the latest event and its reason.
fn text_lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    let is_at_text = view.simulation.is_at_text();
    if let Some(report) = view.stepped_rpc() {
        let mut lines = if is_at_text { page_lines(view, area) } else { Vec::new() };
        let size = Size::new(area.width, area.height.saturating_sub(cells(lines.len())));
        if is_at_text {
            // `fit_lines` drops this line if there is no room for it.
            lines.push(Line::default());
        }
        lines.extend(fitting_rpc_lines(report, view.theme, size));
        return lines;
    }
    if is_at_text {
        return page_lines(view, area);
    }
    let mut lines = Vec::new();
    if view.simulation.page() == Some(Page::LeftStory) {
        lines = page_lines(view, area);
        lines.push(Line::default());
    }
    let mut add_paragraph = |text: &str, style: Style| {
        lines.extend(wrap(text, area.width).into_iter().map(|line| Line::styled(line, style)));
    };

    // During the animation to a text there is time only for decisive events. The text gives the reasons.
    let is_animating = view.simulation.page().is_some_and(Page::is_animation);
    let newest = if is_animating {
        view.simulation.newest_in_playback(|event| is_decisive(event) && view.may_show(event))
    } else {
        view.simulation
            .feed()
            .newest_first()
            .find(|event| is_worth_showing(event) && view.may_show(event))
    };
    let emphasis = view.theme.loud();
    // Describe a recent deletion instead of the newest event, which would only be the end of the same log repair.
    if let [deletion, details @ ..] = &view.deletion_sentences()[..] {
        add_paragraph(deletion, emphasis.bold());
        add_paragraph(&details.join(" "), view.theme.text());
        return lines;
    }
    match newest {
        Some(event) => {
            add_paragraph(
                &words::event_sentence(view.simulation, event, Wording::ONE),
                emphasis.bold(),
            );
            if !is_animating {
                let form = view.simulation.form_of_user_reason(event);
                if let Some(reason) = form.without_cause(view.simulation.explain(event).reason()) {
                    add_paragraph(&reason, view.theme.text());
                }
                for sentence in now::presenter_sentences(view) {
                    add_paragraph(&sentence, emphasis);
                }
            }
        }
        None if is_animating => add_paragraph("Watch what happens.", emphasis),
        None if view.simulation.is_busy() => {}
        None => add_paragraph("space: watch it happen", emphasis),
    }
    lines
}
