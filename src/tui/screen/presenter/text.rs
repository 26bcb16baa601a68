//! The presenter view's text: a page of the play, the last RPC, or the latest event.

use crate::raft::node::Event;
use crate::session::Page;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::tui::cluster_panes::{network, now};
use crate::tui::screen::reading_column::page_lines;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use crate::tui::view_model::rpc_lines::fitting_rpc_lines;
use crate::tui::view_model::step_words::{is_turning_point, is_worth_showing};
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;
use ratatui::text::Line;

/// Whether an event is a vote, a refused vote or a turning point. Commits are left to the text that follows.
fn is_decisive(event: &ClusterEvent) -> bool {
    let is_vote =
        matches!(event.fact, Fact::Node(Event::VoteGranted { .. } | Event::VoteDenied { .. }));
    let is_commit = matches!(event.fact, Fact::Node(Event::Commit { .. }));
    is_vote || (is_turning_point(event) && !is_commit)
}

/// Whether a candidate casts or counts its own vote. The start of its election is the better text, because the
/// headline usually has the count.
fn is_own_vote(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(Event::VoteGranted { to, .. }) => event.node == Some(to),
        Fact::Node(Event::VoteCounted { from, .. }) => event.node == Some(from),
        _ => false,
    }
}

/// Fits the lines into `height` rows. Drops blank lines first, then joins the overflow into the last row, where the pen
/// truncates it.
pub(super) fn fit_lines(mut lines: Vec<Line<'static>>, height: u16) -> Vec<Line<'static>> {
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
pub(super) fn text_lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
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
            .find(|event| is_worth_showing(event) && !is_own_vote(event) && view.may_show(event))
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
            add_paragraph(&view.simulation.explain(event).sentence(), emphasis.bold());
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
    if let Some(sentence) = network::losses::sentence(view).filter(|_| !is_animating) {
        let loss_lines = wrap(&sentence, area.width);
        if cells(lines.len() + loss_lines.len()) <= area.height {
            lines.extend(loss_lines.into_iter().map(|line| Line::styled(line, view.theme.lost())));
        }
    }
    lines
}
