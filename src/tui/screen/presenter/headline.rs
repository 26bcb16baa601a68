//! The first line of the presenter view: who leads, or how the election stands, and where the run is.

use crate::raft::node::Role;
use crate::session::Page;
use crate::session::slide_show::PageCounter;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::now::offers::ZOOM_LABEL;
use crate::tui::screen::bars::{candidates, header};
use crate::tui::state::Scene;
use crate::tui::state::layout::split_left;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{ServerStatus, View, latency};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::fmt::Write;

/// From this width on, the headline includes the lecture clock.
const WIDTH_FOR_CLOCK: u16 = 72;

/// Columns that a headline takes besides its text: a gap, and a space on each side.
const HEADLINE_PADDING: usize = 3;

/// Draws the headline: current and stale leaders or the state of the election, and the position in the play. Returns
/// whether all of it fits.
pub(super) fn draw_headline(
    view: &View<'_>,
    offers_zoom: bool,
    area: Rect,
    buffer: &mut Buffer,
) -> bool {
    let theme = view.theme;
    // The leaders need the room, so the warnings always have their narrowest form.
    let mut warnings = header::safety_field(view, 0);
    warnings.extend(header::what_if_field(view, area.width));
    let (area, right) = split_left(area, area.width.saturating_sub(cells(warnings.width())));
    Pen::on(buffer, right, 0, theme).line(&warnings);
    let mut status = String::new();
    if let Some(mode) = header::mode_name(view, area.width) {
        let _ = write!(status, "{mode}  ");
    }
    if view.clock.is_slowed {
        status.push_str("SLOW  ");
    } else if view.ui.clock.is_running() {
        status.push_str("clock running  ");
    } else if view.simulation.page() == Some(Page::Introduction)
        && view.ui.display.medium().has_keys()
    {
        status.push_str("n: next  ");
    } else if view.has_gone_back() && view.ui.display.medium().slide().is_none() {
        let _ = write!(status, "IN PAST: tick {}  ", view.cluster.now());
    }
    if view.frame.scene() == Some(Scene::Election)
        && view.shows().majority
        && let Some(candidate) = view.first_candidate().filter(|it| !view.is_outsider(*it))
        && let Some(tally) = view.facts.votes(candidate)
    {
        let _ = match tally.halves() {
            Some([old, new]) => write!(status, "needs {} old, {} new ", old.needed(), new.needed()),
            None if has_rival_with_other_voters(view, candidate) => {
                write!(status, "{} needs {} ", candidate.id(), tally.needed())
            }
            None => write!(status, "{} votes win ", tally.needed()),
        };
    }
    if offers_zoom {
        let _ = write!(status, "[{}] {} ", view.keymap.key_name(BindingId::Zoom), ZOOM_LABEL);
    }
    if let Some(counter) = page_counter(view) {
        // After other words, the numbers would read as a count of votes.
        if !status.is_empty() {
            let divider = if theme.is_ascii() { '|' } else { '│' };
            status = format!("{} {divider} ", status.trim_end());
        }
        let _ = write!(status, "{counter} ");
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

    let with_latency = latency::wordings(view)
        .into_iter()
        .map(|text| format!("{text}  {status}"))
        .find(|it| headlines_fit(&parts, it, area.width));
    let status = with_latency.unwrap_or(status);

    let fits = headlines_fit(&parts, &status, area.width);
    let left = Rect { width: area.width.saturating_sub(columns(&status) + 1), ..area };
    let mut pen = Pen::on(buffer, left, 0, theme);
    for (text, style) in parts {
        pen.skip(1).text(&format!(" {text} "), style);
    }
    Pen::on(buffer, area, 0, theme).go_to(left.width + 1).text(&status, theme.label());
    fits
}

/// The number of this page or slide, and how many pages there are.
fn page_counter(view: &View<'_>) -> Option<PageCounter> {
    match view.ui.display.medium().slide() {
        Some(slide) => slide.counter.clone(),
        None => view
            .simulation
            .pages()
            .counts()
            .map(|texts| PageCounter { number: texts.told.to_string(), page_count: texts.all }),
    }
}

fn headlines_fit(headlines: &[(String, Style)], status: &str, width: u16) -> bool {
    let widths = headlines.iter().map(|(text, _)| usize::from(columns(text)) + HEADLINE_PADDING);
    widths.sum::<usize>() + usize::from(columns(status)) < usize::from(width)
}

/// Elapsed time and the current chapter's planned slot: ` 21 min, plan 17-22`. The audience sees it too, so it does not
/// flag an overrun.
fn lecture_clock(view: &View<'_>) -> Option<String> {
    let minute = view.frame.minute().filter(|_| view.preferences.shows_lecture_time)?;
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
            headlines.push((format!("split vote in term {term}"), theme.candidate()));
        } else if let Some(text) = candidacies {
            headlines.push((text.to_owned(), theme.candidate()));
        }
    }
    for node in view.seen_nodes() {
        let id = node.id();
        let text = match view.server_status(node) {
            ServerStatus::Stale => format!("{} {id} is stale", signs.stale),
            ServerStatus::Alone(_) if length == WordingLength::Short => {
                format!("{} {id} {}", signs.stale, view.minority_phrase(node))
            }
            ServerStatus::Alone(_) if view.facts.is_in_minority(node) => {
                let count = view.facts.reached(node);
                format!("{} {id} leads term {} in a minority, {count}", signs.stale, term(node))
            }
            ServerStatus::Alone(_) => {
                let leads = format!("{} {id} leads term {}", signs.stale, term(node));
                let reached = view.facts.reached(node);
                let count = match reached.lacking() {
                    Some(sets) => format!("no majority of {sets}"),
                    None => format!("only {reached}"),
                };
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

/// Whether another candidate or leader of the same term has a different set of voters.
fn has_rival_with_other_voters(view: &View<'_>, candidate: NodeView<'_>) -> bool {
    view.seen_nodes().any(|rival| {
        matches!(rival.role(), Some(Role::Candidate | Role::Leader))
            && rival.hard_state().term == candidate.hard_state().term
            && rival.members().voters != candidate.members().voters
    })
}
