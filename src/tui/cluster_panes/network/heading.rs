//! The heading of the Network pane: which links are faulty and, while the clock is paused, how many messages the ring
//! shows.

use super::message_signs::is_dot;
use super::regions::Regions;
use crate::raft::transport::InFlight;
use crate::sim::explain::facts::links::{LinkFault, as_one_way, faults_of_one_kind};
use crate::sim::play::print::{link_text, traffic_text};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::conditions::is_clock_paused;
use crate::tui::view_model::words::{self, split_in_short};
use ratatui::text::Line;
use std::collections::BTreeSet;

/// The columns of `─ Network ─`.
const NAME_WIDTH: u16 = 11;
/// The width kept for the pane's name and the counter when a partition's groups are listed in full.
const RESERVED_BESIDE_GROUPS: u16 = 30;
/// With more messages in flight, all are counted, so that a flood does not slow a frame down.
const CLASSIFIED_MAX: usize = 1000;

pub(super) fn heading(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    if view.shows().viewpoint.is_some() {
        return counting(view, || view.seen_flights().count());
    }
    let free_width = width.saturating_sub(NAME_WIDTH);
    let regions = Regions::of(view);
    if regions.is_preview {
        let groups = split_in_short(&regions.groups, theme);
        let wordings = [format!(" preview {groups} "), " preview ".to_owned()];
        let says = Line::styled(words::first_that_fits(wordings, free_width), theme.loud());
        return Heading { says, ..Heading::default() };
    }
    // Show the faults whole or not at all: a truncated list would name the wrong groups.
    let mut wordings = fault_wordings(view, width).into_iter().map(|text| format!(" {text} "));
    let faults = wordings.find(|text| columns(text) <= free_width).unwrap_or_default();
    let says = Line::styled(faults, theme.lost().bold());
    Heading { says, ..counting(view, || drawn_count(view)) }
}

/// A running clock would change the count too quickly to be read. Zero is left out, because the ring may omit heartbeats.
fn counting(view: &View<'_>, count: impl FnOnce() -> usize) -> Heading {
    match is_clock_paused(view).then(count) {
        None | Some(0) => Heading::default(),
        Some(count) if has_only_heartbeats(view) => {
            Heading::counting(view.theme, words::count(count as u64, "heartbeat", "heartbeats"))
        }
        Some(count) => Heading::counting(view.theme, format!("{count} in flight")),
    }
}

/// Whether only heartbeats and their replies are in flight.
fn has_only_heartbeats(view: &View<'_>) -> bool {
    view.shows().viewpoint.is_none()
        && view.cluster.flight_count() <= CLASSIFIED_MAX
        && view.cluster.messages_in_flight().all(|flight| view.is_routine(flight))
}

/// How many messages in flight the signs on the ring stand for. Beside the list of messages, that is all of them.
fn drawn_count(view: &View<'_>) -> usize {
    let total = view.cluster.flight_count();
    if total > CLASSIFIED_MAX || view.is_in_message_list() {
        return total;
    }
    let link = |flight: &InFlight| (flight.envelope.from, flight.envelope.to);
    let (dots, labels): (Vec<_>, Vec<_>) =
        super::drawn_flights(view).partition(|flight| is_dot(view, flight));
    // A label takes the place of the dots on its link.
    let labelled_links: BTreeSet<_> = labels.iter().copied().map(link).collect();
    labels.len() + dots.iter().filter(|flight| !labelled_links.contains(&link(flight))).count()
}

/// The ways to name the faults, longest first. The last leaves out the filters if there are faulty links too.
fn fault_wordings(view: &View<'_>, width: u16) -> Vec<String> {
    let filters = filter_wordings(view);
    let Some(links) = describe_faults(view, width) else { return filters };
    let mut wordings: Vec<_> = filters.iter().map(|text| format!("{links}, {text}")).collect();
    wordings.push(links);
    wordings
}

/// The ways to name the filters for one kind of message, which the ring does not draw: `lose *->s1 append-reply`, or
/// `loses some`. Empty if there are none.
fn filter_wordings(view: &View<'_>) -> Vec<String> {
    let filters = faults_of_one_kind(view.cluster);
    let has = |wanted| filters.iter().any(|(fault, _)| *fault == wanted);
    let verbs = match (has(LinkFault::Lose), has(LinkFault::Hold)) {
        (false, false) => return Vec::new(),
        (true, false) => "loses",
        (false, true) => "holds",
        (true, true) => "loses and holds",
    };
    let statements: Vec<_> = filters
        .iter()
        .map(|(fault, filter)| format!("{} {}", fault.verb(), traffic_text(*filter)))
        .collect();
    vec![statements.join(", "), format!("{verbs} some messages"), format!("{verbs} some")]
}

/// The faulty links, such as `12│345`, `cut s1->s4` or `lose *->s1`, or their number if they do not fit.
fn describe_faults(view: &View<'_>, width: u16) -> Option<String> {
    let groups = view.facts.reach.apart();
    if groups.len() > 1 {
        let names: Vec<_> = groups.iter().map(|group| group.listed()).collect();
        let text = names.join(&view.theme.signs.split.to_string());
        let fits = columns(&text) + RESERVED_BESIDE_GROUPS <= width;
        return Some(if fits { text } else { split_in_short(&groups, view.theme) });
    }
    let links = view.shown_faults();
    let count = if links.iter().all(|link| link.fault == LinkFault::Cut) {
        words::count(links.len() as u64, "cut", "cuts")
    } else {
        words::count(links.len() as u64, "fault", "faults")
    };
    let text = match (as_one_way(&links, view.cluster.node_count()), &links[..]) {
        (Some((fault, link)), _) => format!("{} {}", fault.verb(), link_text(link)),
        (None, []) => return None,
        (None, [one, other])
            if (one.from, one.to) == (other.to, other.from)
                && [one.fault, other.fault] == [LinkFault::Cut; 2] =>
        {
            format!("cut {} {}", one.from, one.to)
        }
        (None, _) => return Some(count),
    };
    Some(words::first_that_fits([text, count], width.saturating_sub(NAME_WIDTH + 2)))
}
