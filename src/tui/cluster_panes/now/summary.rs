//! The summary at the top of the Now pane says what the cluster is doing, and suggests keys to press.
//!
//! [`crate::sim::explain::facts::situation`] determines the situation, [`crate::sim::explain::wording::situation`]
//! describes it, and [`offers`] chooses the keys. If a server has just deleted entries, it reports that instead.
//! While the user steps, it shows the RPC that was just delivered.

use super::checklist;
use super::offers::{self, Offer};
use crate::sim::explain::facts::disturbance::Disturbance;
use crate::sim::explain::facts::situation::Situation;
use crate::sim::explain::rpc::RpcReport;
use crate::sim::explain::wording::change;
use crate::sim::explain::wording::names::Naming;
use crate::sim::explain::wording::read_steps::{ReadReport, Step};
use crate::sim::explain::wording::situation::{self, SituationContext};
use crate::tui::state::SERVERS_MAX;
use crate::tui::state::layout::Layout;
use crate::tui::state::tick_clock::is_readable;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use crate::tui::view_model::rpc_lines::fitting_rpc_lines;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect, Size};
use ratatui::text::Line;
use std::ops::Range;

/// From this width on, the sentences fit into two lines.
const WIDTH_FOR_TWO_LINES: u16 = 50;
const OFFERS_HEIGHT: u16 = 1;
const DETOUR_SENTENCES_MAX: usize = 2;
const OFFER_GAP: u16 = 2;

/// Whether the summary is shown. This does not depend on the situation, because the events would move each time that it
/// appeared.
pub(crate) fn is_wanted(view: &View<'_>) -> bool {
    view.shows().advice
        && (is_readable(view.preferences.speed()) || !view.ui.clock.is_running())
        && (2..=SERVERS_MAX).contains(&(view.cluster.node_count() as u64))
        && view.simulation.violations().is_empty()
        // The keys that Now offers do not act on server processes.
        && !view.is_replay()
}

/// The height of the summary in a column of this width.
pub(crate) fn height(width: u16) -> u16 {
    OFFERS_HEIGHT + if width < WIDTH_FOR_TWO_LINES { 3 } else { 2 }
}

/// Lengthens the summary for a read's checklist. That has priority over the events only if there is nothing else to tell.
pub(crate) fn make_room_for_checklist(view: &View<'_>, layout: &mut Layout) {
    let area = layout.summary();
    let has_read = view.facts.read_wait().is_some() || checklist::just_answered(view).is_some();
    if area.is_empty() || !has_read {
        return;
    }
    let situation = situation(view);
    let (sentences, steps) = contents(view, situation, area.width);
    let steps = checklist::lines(&steps, view.theme, Size::new(area.width - 1, u16::MAX));
    let height = cells(sentences.len() + steps.len()) + OFFERS_HEIGHT;
    let has_priority = matches!(situation, Situation::Led { .. });
    layout.extend_summary(height.saturating_sub(area.height), has_priority);
}

/// The lines of the sentences, and the steps of the read that they tell of.
fn contents<'a>(view: &View<'a>, situation: Situation<'a>, width: u16) -> (Vec<String>, Vec<Step>) {
    let read = checklist::report(view, situation);
    // A read's sentence gets a line of its own, so that it does not displace the situation.
    let area = Rect::new(0, 0, width, height(width) + u16::from(read.is_some()));
    let sentences = fitting_sentences(view, situation, area);
    let read = read.filter(|it| sentences.contains(&it.sentence));
    (lines(&sentences, area), read.map(|it| it.steps).unwrap_or_default())
}

fn situation<'a>(view: &View<'a>) -> Situation<'a> {
    view.facts.situation(view.topics(), view.split_vote())
}

fn sentences(view: &View<'_>, situation: Situation<'_>, naming: Naming) -> Vec<String> {
    let read = checklist::report(view, situation);
    let context = SituationContext {
        read: read.as_ref(),
        facts: &view.facts,
        run: view.simulation,
        committed: view.committed(),
        faults: &|| view.shown_faults(),
    };
    situation::sentences(&context, situation, naming)
}

/// The sentences about a failed election, conflicting logs or timing, for the presenter view, which has no summary.
pub(crate) fn presenter_sentences(view: &View<'_>) -> Vec<String> {
    if !is_wanted(view) {
        return Vec::new();
    }
    match situation(view) {
        situation @ (Situation::SplitVote { .. }
        | Situation::Defeat { .. }
        | Situation::Diverged(_)) => sentences(view, situation, Naming::Commands),
        situation => Vec::from_iter(situation::describe_timing(&view.facts, situation)),
    }
}

/// The summary's first sentences, for a page that takes its place after the user has left a play.
pub(crate) fn detour_sentences(view: &View<'_>) -> Vec<String> {
    let is_shown_below = view.ui.display.presents() && !presenter_sentences(view).is_empty();
    if !is_wanted(view) || is_shown_below {
        return Vec::new();
    }
    sentences(view, situation(view), Naming::Commands)
        .into_iter()
        .take(DETOUR_SENTENCES_MAX)
        .collect()
}

/// The checklist of a waiting read, for the presenter view. Empty if none of its steps fits.
pub(crate) fn presenter_checklist(view: &View<'_>, size: Size) -> Vec<Line<'static>> {
    let read = if is_wanted(view) { ReadReport::waiting(&view.facts) } else { None };
    let Some(ReadReport { sentence, steps }) = read else { return Vec::new() };
    let sentence = wrap(&sentence, size.width);
    let height = size.height.saturating_sub(cells(sentence.len()));
    let steps = checklist::lines(&steps, view.theme, Size { height, ..size });
    if steps.is_empty() {
        return steps;
    }
    sentence.into_iter().map(|line| Line::styled(line, view.theme.loud())).chain(steps).collect()
}

/// The sentences about servers that campaign although they are no members, for the presenter view.
pub(crate) fn outsider_sentences(view: &View<'_>) -> Vec<String> {
    if !is_wanted(view) {
        return Vec::new();
    }
    let outsiders = view.cluster.nodes().filter(|it| view.is_outsider(*it));
    let removals = outsiders.filter_map(|it| change::describe_removal(&view.facts, it));
    change::describe_discarded(&view.facts).into_iter().chain(removals).collect()
}

/// The offers that lead to a log repair, as one faint line. The presenter view shows no other keys.
pub(crate) fn presenter_offers(view: &View<'_>, width: u16) -> Option<Line<'static>> {
    if !is_wanted(view) || !view.shows().repair_keys || view.simulation.chaos().is_some() {
        return None;
    }
    let situation = situation(view);
    let is_split = matches!(situation, Situation::MinorityLeader { .. } | Situation::Diverged(_));
    if !is_split && offers::unrepaired_server(view).is_none() {
        return None;
    }
    let placed = placed_offers(view, situation, width + 1).into_iter();
    let texts: Vec<_> = placed.map(|(it, _)| format!("{} {}", it.keycap(view), it.label)).collect();
    Some(Line::styled(texts.join(&" ".repeat(OFFER_GAP.into())), view.theme.label()))
}

pub(super) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    if let Some(report) = view.stepped_rpc() {
        draw_rpc(view, report, area, buffer);
        return;
    }
    let theme = view.theme;
    let situation = situation(view);
    let (mut sentences, steps) = contents(view, situation, area.width);
    let height = area.height - OFFERS_HEIGHT;
    if cells(sentences.len()) > height {
        sentences = lines(&fitting_sentences(view, situation, area), area);
    }
    let rest = Size::new(area.width - 1, height.saturating_sub(cells(sentences.len())));
    let sentences = sentences.into_iter().map(|line| Line::styled(line, theme.loud().bold()));
    for (row, line) in (0..).zip(sentences.chain(checklist::lines(&steps, theme, rest))) {
        Pen::on(buffer, area, row, theme).skip(1).line(&line);
    }
    let mut pen = Pen::on(buffer, area, area.height - 1, theme);
    if let Some(report) = chaos_report(view) {
        pen.skip(1).text("Chaos", theme.badge()).text(&format!(" {report}."), theme.loud());
    }
    for (offer, span) in placed_offers(view, situation, area.width) {
        pen.go_to(span.start).text(&offer.keycap(view), theme.text());
        pen.skip(1).text(&offer.label, theme.label());
    }
}

pub(crate) fn draw_rpc(view: &View<'_>, report: &RpcReport, area: Rect, buffer: &mut Buffer) {
    let lines = fitting_rpc_lines(report, view.theme, Size::new(area.width - 1, area.height));
    for (row, line) in (0..).zip(lines) {
        Pen::on(buffer, area, row, view.theme).skip(1).line(&line);
    }
}

/// The sentences that fit. If not even the first does, it names entries by their indexes, or else only says who leads.
fn fitting_sentences<'a>(view: &View<'a>, situation: Situation<'a>, area: Rect) -> Vec<String> {
    let fitting = |mut sentences: Vec<String>| {
        sentences.truncate(fitting_count(&sentences, area));
        (!sentences.is_empty()).then_some(sentences)
    };
    let plain = || view.facts.disturbed(Disturbance::Irregular);
    fitting(all_sentences(view, situation, Naming::Commands, area))
        .or_else(|| fitting(all_sentences(view, situation, Naming::Indexes, area)))
        .or_else(|| fitting(sentences(view, plain(), Naming::Indexes)))
        .unwrap_or_default()
}

/// Chooses the sentences to show. A deletion of log entries fills the summary for its first seconds, and while nothing
/// else is happening. Otherwise its first sentence precedes those about the situation, if there is room for both.
fn all_sentences<'a>(
    view: &View<'a>,
    situation: Situation<'a>,
    naming: Naming,
    area: Rect,
) -> Vec<String> {
    let mut deletion = view.deletion_sentences_by(naming);
    let completion = view.change_just_committed().map(change::describe_completion);
    let newcomers = view.facts.leader.and_then(|leader| {
        let change = view.facts.change_at(leader, leader.pending_change()?)?;
        change::describe_newcomers(&view.facts, change)
    });
    let current: Vec<_> =
        completion.or(newcomers).into_iter().chain(sentences(view, situation, naming)).collect();
    let is_idle = matches!(situation, Situation::Led { .. } | Situation::Repaired(_))
        && checklist::report(view, situation).is_none();
    if !deletion.is_empty() && (is_idle || view.has_fresh_deletion()) {
        return deletion;
    }
    deletion.truncate(1);
    let both: Vec<_> = deletion.iter().chain(&current).cloned().collect();
    if fitting_count(&both, area) > deletion.len() { both } else { current }
}

/// Describes the last random action of chaos mode. While the clock runs, this replaces the suggested keys.
fn chaos_report<'a>(view: &View<'a>) -> Option<&'a str> {
    let (report, moment) = view.simulation.chaos()?.report()?;
    let is_current = view.simulation.history().has_passed(moment) && !view.simulation.is_in_past();
    (view.ui.clock.is_running() && is_current).then_some(report)
}

/// How many whole sentences fit. A sentence is never clipped, because that could change its meaning.
fn fitting_count(sentences: &[String], area: Rect) -> usize {
    let height = usize::from(area.height.saturating_sub(1));
    let fits = |count: &usize| lines(&sentences[..*count], area).len() <= height;
    (1..=sentences.len()).rev().find(fits).unwrap_or(0)
}

fn lines(sentences: &[String], area: Rect) -> Vec<String> {
    wrap(&sentences.join(" "), area.width - 1)
}

/// The offers that fit into the line, each with its columns.
fn placed_offers<'a>(
    view: &View<'a>,
    situation: Situation<'a>,
    width: u16,
) -> Vec<(Offer, Range<u16>)> {
    let mut placed = Vec::new();
    // The keys mean something else while the footer waits for an answer.
    if view.is_typing() || view.ui.delivery.receiver().is_some() || chaos_report(view).is_some() {
        return placed;
    }
    let mut start = 1;
    for offer in offers::of(view, situation).into_iter().chain(offers::zoom(view)) {
        let end = start + columns(&offer.keycap(view)) + 1 + columns(&offer.label);
        if end <= width {
            placed.push((offer, start..end));
            start = end + OFFER_GAP;
        }
    }
    placed
}

/// The offers in the heading: the zoom if the line of offers does not have it, and the keys for an RPC.
pub(super) fn heading_offers(view: &View<'_>, width: u16) -> Vec<Offer> {
    let zoom = offers::zoom(view).filter(|_| {
        view.stepped_rpc().is_some()
            || !placed_offers(view, situation(view), width).iter().any(|(it, _)| it.is_zoom())
    });
    let mut offers = Vec::from_iter(zoom);
    if let Some(report) = view.stepped_rpc() {
        // These keys must not displace the RPC's source in the paper.
        let source = format!("─ Now ── {} ─", report.source().unwrap_or_default());
        for offer in offers::during_rpc(view) {
            let captions = offers.iter().chain([&offer]).map(|it| cells(it.caption(view).width()));
            if columns(&source) + captions.sum::<u16>() <= width {
                offers.push(offer);
            }
        }
    }
    offers
}

/// Returns the keys to press for a click at this position, or `None` if there is no offer there.
pub(super) fn keys_at(view: &View<'_>, layout: &Layout, position: Position) -> Option<Vec<Key>> {
    let area = Some(layout.summary()).filter(|area| !area.is_empty())?;
    if position.y + 1 == area.y {
        let offers = heading_offers(view, area.width);
        let mut start = area.x + columns("─ Now ─ ");
        for offer in offers {
            let end = start + columns(&offer.keycap(view)) + 1 + columns(&offer.label);
            if (start..end).contains(&position.x) {
                return Some(offer.keys_for_click(view));
            }
            start = end + OFFER_GAP;
        }
        return None;
    }
    if position.y + 1 != area.bottom() || view.stepped_rpc().is_some() {
        return None;
    }
    let column = position.x.checked_sub(area.x)?;
    let placed = placed_offers(view, situation(view), area.width);
    let (offer, _) = placed.into_iter().find(|(_, span)| span.contains(&column))?;
    Some(offer.keys_for_click(view))
}
