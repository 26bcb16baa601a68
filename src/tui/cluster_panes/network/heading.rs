//! The heading of the Network pane: which links are faulty, and what is in flight, in the paper's words:
//! `4 RequestVote in flight`.

use super::message_signs::is_routine;
use super::regions::Regions;
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::cluster::event::MessageSummary;
use crate::sim::explain::links::{LinkFault, as_one_way, faults_of_one_kind};
use crate::sim::play::print::{link_text, traffic_text};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;
use crate::tui::view_model::words::{self, split_in_short};
use ratatui::text::Line;
use std::collections::BTreeMap;

/// The columns of `─ Network ─`, and those of ` 3 in flight ─` besides the counter itself.
const NAME_WIDTH: u16 = 11;
const COUNTER_PADDING: u16 = 3;
/// The width kept for the pane's name and the counter when a partition's groups are listed in full.
const RESERVED_BESIDE_GROUPS: u16 = 30;
/// With more messages in flight, only their total is shown.
const CLASSIFIED_MAX: usize = 1000;

/// The kinds of message that the heading counts separately, in display order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    TimeoutNow,
    PreVoteRequest,
    PreVote,
    RequestVote,
    Vote,
    Refusal,
    InstallSnapshot,
    Rejection,
    AppendEntries,
    Reply,
    Heartbeat,
    HeartbeatReply,
}

impl Kind {
    fn of(view: &View<'_>, flight: &InFlight) -> Self {
        let is_no = MessageSummary::of(&flight.envelope).is_yes() == Some(false);
        match flight.envelope.message.kind() {
            _ if !view.shows().may_show_verdict(flight) => Self::Reply,
            MessageKind::VoteReply | MessageKind::PreVoteReply if is_no => Self::Refusal,
            _ if is_no => Self::Rejection,
            MessageKind::Heartbeat if is_routine(view, flight) => Self::Heartbeat,
            MessageKind::AppendReply if is_routine(view, flight) => Self::HeartbeatReply,
            MessageKind::TimeoutNow => Self::TimeoutNow,
            MessageKind::PreVote => Self::PreVoteRequest,
            MessageKind::PreVoteReply => Self::PreVote,
            MessageKind::Vote => Self::RequestVote,
            MessageKind::VoteReply => Self::Vote,
            MessageKind::Snapshot => Self::InstallSnapshot,
            MessageKind::Append | MessageKind::Heartbeat => Self::AppendEntries,
            MessageKind::AppendReply | MessageKind::SnapshotReply => Self::Reply,
        }
    }

    fn counted(self, count: u64) -> String {
        let (singular, plural) = match self {
            Self::TimeoutNow => ("TimeoutNow", "TimeoutNow"),
            Self::PreVoteRequest => ("PreVote", "PreVote"),
            Self::PreVote => ("pre-vote", "pre-votes"),
            Self::RequestVote => ("RequestVote", "RequestVote"),
            Self::Vote => ("vote", "votes"),
            Self::Refusal => ("refusal", "refusals"),
            Self::InstallSnapshot if count == 1 => return "InstallSnapshot".to_owned(),
            Self::InstallSnapshot => ("InstallSnapshot", "InstallSnapshot"),
            Self::Rejection => ("rejection", "rejections"),
            Self::AppendEntries => ("AppendEntries", "AppendEntries"),
            Self::Reply | Self::HeartbeatReply => ("reply", "replies"),
            Self::Heartbeat => ("heartbeat", "heartbeats"),
        };
        words::count(count, singular, plural)
    }
}

pub(super) fn heading(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    if let Some(viewpoint) = view.shows().viewpoint {
        let count = view.seen_flights().count();
        return Heading::counting(theme, format!("{count} to {viewpoint}"));
    }
    let free_width = width.saturating_sub(NAME_WIDTH);
    let regions = Regions::of(view);
    if regions.is_preview {
        let groups = split_in_short(&regions.groups, theme);
        let wordings = [format!(" preview {groups} "), " preview ".to_owned()];
        let says = Line::styled(words::first_that_fits(wordings, free_width), theme.loud());
        return Heading { says, ..Heading::default() };
    }
    let total = view.cluster.flight_count();
    let (wordings, is_routine) = if view.subject_link().is_some() {
        let is_in_flight = view.subject_message().is_some_and(|message| !message.has_arrived);
        (others_wordings(total - usize::from(is_in_flight)), false)
    } else {
        let counts = count_by_kind(view);
        (counter_wordings(&counts, total), counts.keys().all(|kind| *kind >= Kind::Heartbeat))
    };
    let counter_width = free_width.saturating_sub(COUNTER_PADDING);
    // Show the cuts whole or not at all: a truncated list would name the wrong groups. The ring shows them too, so a
    // count of non-routine messages has priority.
    let cuts =
        fault_wordings(view, width).into_iter().map(|text| format!(" {text} ")).find(|text| {
            let shortest_counter = columns(&format!("{total} in flight")) + COUNTER_PADDING + 1;
            columns(text) + if is_routine { 0 } else { shortest_counter } <= free_width
        });
    let cuts_width = cuts.as_deref().map_or(0, |text| columns(text) + 1);
    let counter = words::first_that_fits(wordings, counter_width.saturating_sub(cuts_width));
    Heading {
        says: Line::styled(cuts.unwrap_or_default(), theme.lost().bold()),
        counts: Line::styled(counter, if is_routine { theme.label() } else { theme.loud() }),
        ..Heading::default()
    }
}

fn count_by_kind(view: &View<'_>) -> BTreeMap<Kind, u64> {
    let mut counts = BTreeMap::new();
    if view.cluster.flight_count() <= CLASSIFIED_MAX {
        for flight in view.cluster.messages_in_flight() {
            *counts.entry(Kind::of(view, flight)).or_default() += 1;
        }
    }
    // Unless only heartbeats and their replies are in flight, count all replies together.
    if counts.keys().any(|kind| *kind < Kind::Heartbeat)
        && let Some(count) = counts.remove(&Kind::HeartbeatReply)
    {
        *counts.entry(Kind::Reply).or_default() += count;
    }
    counts
}

/// The ways to say what is in flight, longest first. Each lists every kind, or gives only the total.
fn counter_wordings(counts: &BTreeMap<Kind, u64>, total: usize) -> Vec<String> {
    let mut wordings = Vec::new();
    if !counts.is_empty() {
        let names: Vec<_> = counts.iter().map(|(kind, count)| kind.counted(*count)).collect();
        let list = names.join(", ");
        wordings.push(format!("{list} in flight"));
        // A bare "3 votes" would seem to contradict the votes that the candidate has received.
        if ![Kind::Vote, Kind::PreVote, Kind::Refusal].iter().any(|it| counts.contains_key(it)) {
            wordings.push(list);
        }
    }
    wordings.extend([format!("{total} in flight"), format!("{total} flying")]);
    wordings
}

/// The ways to count the messages in flight besides the frame's subject, longest first.
fn others_wordings(count: usize) -> Vec<String> {
    if count == 0 {
        return ["nothing else in flight", "no others", "+0"].map(str::to_owned).into();
    }
    vec![
        format!("and {count} more in flight"),
        format!("+{count} in flight"),
        format!("+{count} more"),
        format!("+{count}"),
    ]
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
