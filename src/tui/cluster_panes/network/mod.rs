//! Network pane: the servers on a ring, the messages in flight between them, and a partition as walls. An idle
//! link is not drawn, so every line is a message or a fault.
//!
//! [`crate::tui::toolkit::ring`] computes the positions, for both drawing and clicks. A server is one of the [`cards`]. A
//! message is one of the [`message_signs`], and [`traffic`] draws them all. If the frame is about one message, that one
//! is a [`subject_line`], and the others fade. [`messages`] is the list to choose from.

mod card_text;
mod cards;
mod heading;
pub(crate) mod inbox;
pub(crate) mod losses;
pub(crate) mod message_signs;
pub(crate) mod messages;
pub(crate) mod regions;
mod subject_line;
pub(crate) mod traffic;

use super::details;
use crate::raft::ids::NodeId;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::session::feed::LostMessage;
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::facts::links::{FaultyLink, LinkFault};
use crate::sim::explain::rpc::LostRpc;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::Pane;
use crate::tui::toolkit::dots::{Dots, Point};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::flights::{FlightPath, Rank};
use crate::tui::toolkit::ring::seats::are_apart;
use crate::tui::view_model::subject::{FrameSubject, SubjectMessage};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use losses::shown_losses;
use message_signs::{MessageSign, is_dot};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect, Size};
use regions::{Regions, current_groups};
use std::collections::BTreeSet;
use subject_line::SubjectLine;
use traffic::{Stroke, Traffic};

pub const PANE: PaneRow = PaneRow {
    pane: Pane::Network,
    name: "Network",
    title: heading::heading,
    rows: |view, area| view.message_list_extent(messages::split(view, area).list),
    draw,
    hit,
    // The list scrolls up and down only.
    go: |ui, motion, _, extent| !motion.is_sideways() && ui.scroll(motion, extent),
    stays_at_questions: true,
    details: details::message,
    why: |view| Subject::Question(question_about_selection(view)),
    event: sending_event,
    ..PANE_DEFAULTS
};

/// In a smaller area, no ring is drawn.
const RING_AREA_MIN: Size = Size::new(12, 4);
/// Beside the frame's subject, the ring has at most one faint mark for this many cells, and at most this many marks.
const CELLS_PER_FAINT_MARK: u32 = 32;
const FAINT_MARKS_MAX: u32 = 20;
/// The marks are chosen from this many messages, so that a flood does not slow a frame down.
const FAINT_CANDIDATES_MAX: usize = 200;
/// The subject's reply stays this close to its sender, so that it does not seem to come from a server on its way.
const REPLY_PROGRESS_MAX: f64 = 0.2;
/// The fraction of a faulty link that is drawn, starting at the blocked sender.
const CUT_FRACTION: f64 = 0.22;
/// The fraction that is drawn from the other end, if that direction works.
const OPEN_FRACTION: f64 = 0.66;

fn question_about_selection(view: &View<'_>) -> WhyQuestion {
    if let Some(flight) = view.selected_message() {
        WhyQuestion::UnderWay(flight.number)
    } else if let Some(lost) = view.selected_loss() {
        WhyQuestion::UnderWay(lost.number)
    } else {
        WhyQuestion::Nothing
    }
}

/// The event that put the selected message in flight.
fn sending_event(view: &View<'_>) -> Option<ClusterEvent> {
    let selected = view.selected_message()?.number;
    view.simulation.explainer().newest_event(&|event| match event.fact {
        Fact::Sent { number, .. } | Fact::Copied { number, .. } => number == selected,
        _ => false,
    })
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let areas = messages::split(view, area);
    if areas.list.contains(position) {
        return messages::hit(view, areas.list, position).map(Target::Row);
    }
    let ring = cards::arrange(view, &Regions::of(view), areas.ring);
    if let Some(slot) = ring.cards.iter().position(|card| card.contains(position)) {
        return Some(Target::Server(NodeId::at_slot(slot)));
    }
    let (traffic, numbers) = place_messages(view, &ring, SubjectLine::of(view, &ring).as_ref());
    let clicked = numbers[traffic.message_at(position)?];
    // The list has the messages in flight, then the lost ones.
    let in_flight = view.cluster.flights_by_arrival(0).map(|flight| flight.number);
    let lost = view.simulation.feed().lost().map(|lost| lost.number);
    in_flight.chain(lost).position(|number| number == clicked).map(Target::Row)
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let areas = messages::split(view, area);
    if !areas.list.is_empty() {
        messages::draw(view, areas.list, buffer);
    }
    if areas.ring.width < RING_AREA_MIN.width || areas.ring.height < RING_AREA_MIN.height {
        return;
    }
    let area = areas.ring;
    let regions = Regions::of(view);
    let mut ring = cards::arrange(view, &regions, area);
    let line = SubjectLine::of(view, &ring);
    let (traffic, _) = place_messages(view, &ring, line.as_ref());
    // A previewed partition blocks nothing yet, so its walls are built after the messages are placed.
    if regions.is_preview && view.reseating.is_none() {
        ring.build_walls(&regions.groups);
    }
    let mut dots = Dots::new(area);
    traffic.add_trails(view.theme, &mut dots);
    let marks = add_faults(view, &ring, &regions, &mut dots);
    dots.draw(|stroke| stroke, view.theme, buffer);
    for (point, fault) in marks {
        let position = ring.cell(point);
        let (sign, style) = match fault {
            LinkFault::Cut | LinkFault::Lose => (view.theme.signs.cut, view.theme.lost()),
            LinkFault::Hold => (view.theme.signs.held, view.theme.loud()),
        };
        if area.contains(position) {
            buffer[position].reset();
            buffer[position].set_char(sign).set_style(style.bold());
        }
    }
    traffic.draw_labels(view.theme, buffer);
    if let Some(line) = line {
        line.draw(view.theme, buffer);
    }
    cards::draw(view, &ring, buffer);
}

/// A message to be placed on the ring.
type Placement = (MessageNumber, (FlightPath, MessageSign));

/// Places the messages in flight, then those that the last action lost. Also returns their numbers, in that order.
fn place_messages(
    view: &View<'_>,
    ring: &Ring,
    line: Option<&SubjectLine>,
) -> (Traffic, Vec<MessageNumber>) {
    let placements = match view.subject() {
        Some(FrameSubject::Message(subject)) => beside_subject(view, ring, subject, line.is_some()),
        Some(FrameSubject::Lost(lost, _)) => beside_loss(view, ring, lost, line.is_some()),
        Some(FrameSubject::Step(events)) => sent_in_step(view, ring, events),
        Some(FrameSubject::Other) | None => all_messages(view),
    };
    let (numbers, messages) = placements.into_iter().unzip();
    (Traffic::place(ring, messages, line.map(|line| &line.route), view.theme), numbers)
}

fn flight_path(view: &View<'_>, flight: &InFlight) -> FlightPath {
    let elapsed = if flight.is_deliverable() { view.clock.elapsed } else { None };
    let mut path = FlightPath::of(flight, view.cluster.now(), elapsed);
    if let Some((glide, now)) = view.glide {
        path.progress = glide.progress(now, flight.number, path.progress);
    }
    path
}

/// The messages in flight that the ring may draw, in order of arrival. At a milestone and on a slide, the dots for routine
/// heartbeats and their replies would only distract, unless the user is choosing a message.
fn drawn_flights<'a>(view: &View<'a>) -> impl Iterator<Item = &'a InFlight> {
    let ui = view.ui;
    let is_at_stop = ui.stepping.has_gone_to_milestone(view.simulation.history().here());
    let is_choosing = view.is_in_message_list() || ui.delivery.receiver().is_some();
    let omits_dots = ui.display.medium().slide().is_some()
        || (is_at_stop && !ui.clock.is_running() && !is_choosing);
    let subject = view.subject_message().filter(|_| omits_dots);
    let kept = [subject.map(|it| it.flight.number), subject.and_then(SubjectMessage::reply)];
    // Only a later message shows a replay that an earlier one was lost, and a process that has ended gets none.
    let is_replay = view.is_replay();
    let is_running = |id| view.cluster.node(id).is_some_and(NodeView::is_running);
    let is_drawn = move |flight: &&InFlight| {
        let is_lost =
            is_replay && !(is_running(flight.envelope.from) && is_running(flight.envelope.to));
        !is_lost && (!omits_dots || !is_dot(view, flight) || kept.contains(&Some(flight.number)))
    };
    view.cluster.flights_by_arrival(0).filter(is_drawn)
}

fn all_messages(view: &View<'_>) -> Vec<Placement> {
    let placement = |it: &InFlight| (it.number, (flight_path(view, it), MessageSign::of(view, it)));
    if view.shows().viewpoint.is_some() {
        return view.seen_flights().map(placement).collect();
    }
    let mut placements: Vec<_> = drawn_flights(view).map(placement).collect();
    // A play may deliver messages ahead of their turn.
    if let Some((glide, _)) = view.glide {
        placements.sort_by_cached_key(|(number, _)| !glide.delivers(*number));
    }
    // While the clock runs, the selected message has no line, but keys still act on it.
    if let Some(flight) = view.listed_message() {
        placements.retain(|(number, _)| *number != flight.number);
        let path = FlightPath { rank: Rank::Subject, ..flight_path(view, flight) };
        placements.insert(0, (flight.number, (path, MessageSign::selected(view, flight))));
    }
    placements
        .extend(shown_losses(view).into_iter().map(|it| cross(it, MessageSign::lost(view.theme))));
    placements
}

/// Returns the subject's reply with its word, and a faint mark for some other messages. A subject that has no line gets
/// an ordinary label.
fn beside_subject(
    view: &View<'_>,
    ring: &Ring,
    subject: SubjectMessage<'_>,
    has_line: bool,
) -> Vec<Placement> {
    let signs = view.theme.signs;
    let mut placements = Vec::new();
    let mut links = BTreeSet::from([(subject.flight.envelope.from, subject.flight.envelope.to)]);
    let mut add_label = |flight: &InFlight, sign: MessageSign| {
        let mut path = FlightPath { rank: Rank::Subject, ..flight_path(view, flight) };
        path.progress = path.progress.min(REPLY_PROGRESS_MAX);
        links.insert((path.from, path.to));
        placements.push((flight.number, (path, sign)));
    };
    if !has_line {
        add_label(subject.flight, MessageSign::selected(view, subject.flight));
    }
    if let Some(reply) = subject.reply().and_then(|number| view.cluster.message_in_flight(number)) {
        add_label(reply, MessageSign::with_word(view, reply).without_fill());
    }
    placements.extend(faint_marks(view, ring, links));
    placements.extend(shown_losses(view).into_iter().map(|lost| {
        let is_reply = subject.reply() == Some(lost.number);
        cross(
            lost,
            if is_reply { MessageSign::lost(view.theme) } else { MessageSign::faint(signs.down) },
        )
    }));
    placements
}

/// Returns a faint mark for some other messages. A lost subject that has no line gets an ordinary cross.
fn beside_loss(view: &View<'_>, ring: &Ring, subject: LostRpc, has_line: bool) -> Vec<Placement> {
    let LostRpc { number, from, to, .. } = subject;
    let mut placements = Vec::new();
    if !has_line {
        placements.push((number, (FlightPath::lost(from, to), MessageSign::lost(view.theme))));
    }
    placements.extend(faint_marks(view, ring, BTreeSet::from([(from, to)])));
    placements
}

/// Returns the messages that a step has sent with their words, and a faint mark for some others.
fn sent_in_step(view: &View<'_>, ring: &Ring, events: &[ClusterEvent]) -> Vec<Placement> {
    let sent = events.iter().filter_map(|event| match event.fact {
        Fact::Sent { number, .. } => view.cluster.message_in_flight(number),
        _ => None,
    });
    let mut placements: Vec<_> = sent
        .map(|it| (it.number, (flight_path(view, it), MessageSign::with_word(view, it))))
        .collect();
    let links = placements.iter().map(|(_, (path, _))| (path.from, path.to)).collect();
    placements.extend(faint_marks(view, ring, links));
    placements
        .extend(shown_losses(view).into_iter().map(|it| cross(it, MessageSign::lost(view.theme))));
    placements
}

/// Returns a mark for the next message on some of the links that are not among `used_links`.
fn faint_marks(
    view: &View<'_>,
    ring: &Ring,
    mut used_links: BTreeSet<(NodeId, NodeId)>,
) -> Vec<Placement> {
    let count = (ring.area.area() / CELLS_PER_FAINT_MARK).min(FAINT_MARKS_MAX) as usize;
    let candidates = drawn_flights(view).take(FAINT_CANDIDATES_MAX);
    let flights = candidates.filter(|it| used_links.insert((it.envelope.from, it.envelope.to)));
    let sign = MessageSign::faint(view.theme.signs.free);
    flights.take(count).map(|it| (it.number, (flight_path(view, it), sign.clone()))).collect()
}

fn cross(lost: &LostMessage, sign: MessageSign) -> Placement {
    (lost.number, (FlightPath::lost(lost.from, lost.to), sign))
}

/// Adds the faulty links and the walls. Returns the points at which messages are stopped, each with its fault.
fn add_faults(
    view: &View<'_>,
    ring: &Ring,
    regions: &Regions,
    dots: &mut Dots<Stroke>,
) -> Vec<(Point, LinkFault)> {
    let theme = view.theme;
    let cut_stroke = (theme.lost(), '#');
    // Only without its colour does a wall need a cross to be told from a trail.
    let crossings = ring.walls.crossings().filter(|_| !regions.is_preview && !theme.has_fills());
    let mut marks: Vec<_> = crossings.map(|point| (point, LinkFault::Cut)).collect();
    let mut links = view.shown_faults();
    if !links.is_empty() {
        let groups = current_groups(view);
        links.retain(|link| !are_apart(&groups, link.from, link.to));
    }
    let faulty: BTreeSet<_> = links.iter().map(|link| (link.from, link.to)).collect();
    for FaultyLink { from: sender, to: receiver, fault } in links {
        let stub = ring.link(sender, receiver).up_to(CUT_FRACTION);
        let stroke = if fault == LinkFault::Hold { (theme.text(), ':') } else { cut_stroke };
        marks.push((stub.end, fault));
        stub.legs().for_each(|(from, to)| dots.line(from, to, stroke));
        if !faulty.contains(&(receiver, sender)) {
            let reverse_link = ring.link(receiver, sender).up_to(OPEN_FRACTION);
            reverse_link.legs().for_each(|(from, to)| dots.line(from, to, (theme.link(), '.')));
        }
    }
    for (from, to) in ring.walls.lines() {
        dots.line(from, to, if regions.is_preview { (theme.text(), ':') } else { cut_stroke });
    }
    // A cross is drawn over a hold that shares its cell.
    marks.sort_by_key(|(_, fault)| *fault != LinkFault::Hold);
    marks
}
