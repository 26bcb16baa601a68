//! Places the network beside the rows: a trunk for each side, a branch for each running server, and what travels on it.
//! A server that is down has a branch only while a message is on it.
//!
//! A *speaker* is a server that sends requests. A message is drawn on the branch of the end that is not a speaker. If both
//! or neither are, it is on the branch of the server that is asked.

use super::Context;
use super::measures::width;
use super::messages::{self, WireMessage};
use super::seating::Seat;
use crate::raft::ids::NodeId;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed};
use crate::tui::toolkit::picture::{LinkFault, Row, Wire};
use ratatui::layout::Rect;
use std::ops::Range;

/// With this many cells to spare, a label has a space on each side, and can still slide.
const PADDED_LABEL_ROOM: u16 = 4;

/// On a shorter branch, a name beside a fault would leave no room for messages.
const NAMED_FAULT_WIDTH_MIN: u16 = 9;

pub(super) fn place(context: &Context<'_>, placed: &mut Placed) {
    let Context { seating, measures, .. } = context;
    let dashed = context.drawing.theme.signs.dashed;
    let right = placed.area.right().saturating_sub(1);
    for &y in &seating.splits {
        let area =
            Rect { x: measures.trunk, y, width: right.saturating_sub(measures.trunk), height: 1 };
        placed.add_line(area, dashed, split_ink(context), Part::Split);
    }
    let mut traffic = messages::in_order(context.picture);
    for group in seating.seats.chunk_by(|above, below| above.group == below.group) {
        let joined: Vec<_> = group.iter().filter(|it| !it.is_alone && !it.row.is_down()).collect();
        let rows = joined.iter().map(|seat| seat.row);
        let speakers: Vec<_> = rows.filter(|row| row.is_speaker()).collect();
        place_trunk(context, &joined, &speakers, placed);
        for seat in group {
            let own: Vec<_> =
                traffic.extract_if(.., |it| is_on_branch(context, it, seat)).collect();
            if seat.row.is_down() && own.is_empty() {
                continue;
            }
            let free = place_branch(context, seat, &speakers, own.is_empty(), placed);
            place_messages(context, seat, &speakers, &own, free, placed);
        }
    }
}

/// Writes what a split line is, unless a remark lies there.
pub(super) fn name_splits(context: &Context<'_>, placed: &mut Placed) {
    let words = if context.picture.network.is_preview { " preview " } else { " network split " };
    for y in &context.seating.splits {
        let position = (context.measures.plate.start, *y);
        if placed.is_free(position, columns(words)) {
            placed.put(position, words, split_ink(context), Part::Split);
        }
    }
}

fn split_ink(context: &Context<'_>) -> Ink {
    if context.picture.network.is_preview { Ink::Text } else { Ink::Alert }
}

fn wire_ink(speaker: &Row<'_>) -> Ink {
    Ink::Wire(speaker.term.unwrap_or_default())
}

fn trunk_ink(speakers: &[&Row<'_>]) -> Ink {
    match speakers {
        [] => Ink::Rule,
        [speaker] => wire_ink(speaker),
        _ => Ink::Faint,
    }
}

fn place_trunk(
    context: &Context<'_>,
    joined: &[&Seat<'_>],
    speakers: &[&Row<'_>],
    placed: &mut Placed,
) {
    let [first, .., last] = joined else { return };
    let signs = context.drawing.theme.signs;
    let (x, ink) = (context.measures.trunk, trunk_ink(speakers));
    let area = Rect { x, y: first.y, width: 1, height: last.y - first.y };
    placed.add_line(area, signs.upright, ink, Part::Trunk);
    let [top, middle, bottom] = signs.trunk;
    for seat in joined {
        let symbol = match seat.y {
            y if y == first.y => top,
            y if y == last.y => bottom,
            _ => middle,
        };
        placed.add_line(Rect { y: seat.y, height: 1, ..area }, symbol, ink, Part::Trunk);
    }
}

/// Places a branch and its fault. Returns the cells that are left for messages.
fn place_branch(
    context: &Context<'_>,
    seat: &Seat<'_>,
    speakers: &[&Row<'_>],
    is_idle: bool,
    placed: &mut Placed,
) -> Range<u16> {
    let (branch, row) = (&context.measures.branch, seat.row);
    let signs = context.drawing.theme.signs;
    let (symbol, ink) = match branch_ink(context, seat, speakers).filter(|_| !row.is_down()) {
        Some(ink) => (signs.rules[0], ink),
        None => (signs.dashed, Ink::Rule),
    };
    let area = Rect { x: branch.start, y: seat.y, width: width(branch), height: 1 };
    placed.add_line(area, symbol, ink, Part::Branch(row.server));
    let Some((text, ink)) = fault(context, seat, speakers).filter(|_| !row.is_down()) else {
        return branch.clone();
    };
    let worded = format!("{text} no link");
    let text =
        if seat.is_alone && is_idle && columns(&worded) <= area.width { worded } else { text };
    placed.put_within((area.x, area.y), area.width, text, ink, Part::Fault(row.server))..branch.end
}

/// `None` if the branch is dashed, because its server is known to back no speaker that it can reach.
fn branch_ink(context: &Context<'_>, seat: &Seat<'_>, speakers: &[&Row<'_>]) -> Option<Ink> {
    let row = seat.row;
    if row.is_speaker() {
        return Some(wire_ink(row));
    }
    // A question hides whom a server follows.
    let is_unknown = row.follows.is_none() && !row.is_leaderless && !seat.is_alone;
    let neutral = is_unknown.then_some(Ink::Rule);
    let Some(backed) = row.follows.or(row.open_vote.map(|vote| vote.candidate)) else {
        return neutral;
    };
    let Some(speaker) = context.picture.row(backed) else { return Some(Ink::Rule) };
    let network = &context.picture.network;
    let is_cut =
        |from, to| matches!(network.fault(from, to), Some(LinkFault::Cut | LinkFault::Lose));
    let is_reached = !seat.is_alone
        && speaker.term == row.term
        && speakers.iter().any(|it| it.server == backed)
        && !(is_cut(backed, row.server) && is_cut(row.server, backed));
    is_reached.then(|| wire_ink(speaker)).or(neutral)
}

/// The mark for the faults of the links between a server and the speakers of its side. If it concerns one of several
/// speakers, it names that one.
fn fault(context: &Context<'_>, seat: &Seat<'_>, speakers: &[&Row<'_>]) -> Option<(String, Ink)> {
    let signs = context.drawing.theme.signs;
    if seat.is_alone {
        return Some((signs.lost.to_string(), split_ink(context)));
    }
    let (network, server) = (&context.picture.network, seat.row.server);
    // A link between two speakers is drawn on the branch of the later one.
    let others = speakers.iter().filter(|it| !seat.row.is_speaker() || it.server < server);
    let [leaves, arrives] = signs.arrowheads;
    let mark = |sign: char, ink: Ink, is_meant: fn(LinkFault) -> bool| {
        let has_fault = |from, to| network.fault(from, to).is_some_and(is_meant);
        let has_incoming = |other: &&&Row<'_>| has_fault(other.server, server);
        let has_outgoing = |other: &&&Row<'_>| has_fault(server, other.server);
        let affected: Vec<_> =
            others.clone().filter(|it| has_incoming(it) || has_outgoing(it)).collect();
        let symbols = match (affected.iter().any(has_incoming), affected.iter().any(has_outgoing)) {
            (true, true) => sign.to_string(),
            (true, false) => format!("{sign}{arrives}"),
            (false, true) => format!("{leaves}{sign}"),
            (false, false) => return None,
        };
        Some(match affected[..] {
            [other]
                if speakers.len() > 1
                    && width(&context.measures.branch) >= NAMED_FAULT_WIDTH_MIN =>
            {
                (format!("{symbols} {}", context.picture.name(other.server)), ink)
            }
            _ => (symbols, ink),
        })
    };
    mark(signs.lost, Ink::Alert, |fault| fault != LinkFault::Hold)
        .or_else(|| mark(signs.held, Ink::Warning, |fault| fault == LinkFault::Hold))
}

fn is_on_branch(context: &Context<'_>, item: &WireMessage<'_>, seat: &Seat<'_>) -> bool {
    let Wire { from, to, .. } = *item.wire;
    let (asker, asked) = if item.message.kind.is_reply() { (to, from) } else { (from, to) };
    let is_speaker = |server: NodeId| context.picture.row(server).map(Row::is_speaker);
    let server = match (is_speaker(asker), is_speaker(asked)) {
        (Some(false), Some(true)) | (Some(_), None) => asker,
        _ => asked,
    };
    server == seat.row.server
}

/// Every message is an arrowhead, and the first of `traffic` also has its label.
fn place_messages(
    context: &Context<'_>,
    seat: &Seat<'_>,
    speakers: &[&Row<'_>],
    traffic: &[WireMessage<'_>],
    free: Range<u16>,
    placed: &mut Placed,
) {
    let room = free.end.saturating_sub(free.start);
    let signs = context.drawing.theme.signs;
    let mut taken = Vec::new();
    for item in traffic {
        let is_leaving = item.wire.from == seat.row.server;
        let [leaves, arrives] = signs.arrowheads;
        let arrowhead = if is_leaving { leaves } else { arrives };
        let head = if item.is_lost() { signs.lost } else { arrowhead };
        let labels = taken.is_empty().then(|| labels(context, item, head, is_leaving, speakers));
        let text = match labels.into_iter().flatten().find(|text| columns(text) <= room) {
            Some(text) if columns(&text) + PADDED_LABEL_ROOM <= room => format!(" {text} "),
            Some(text) => text,
            None => head.to_string(),
        };
        let Some(travel_width) = room.checked_sub(columns(&text)) else { return };
        let travelled = messages::part_of(travel_width, (context.drawing.progress)(item.message));
        let x = free.start + if is_leaving { travel_width - travelled } else { travelled };
        if let Some(cells) = cells_for(item, x..x + columns(&text), &free, &taken) {
            placed.put((cells.start, seat.y), text, item.ink(), Part::Message(item.message.number));
            taken.push((cells, item));
        }
    }
}

/// A message that would touch a more important one is left out, or moved aside if both look alike.
fn cells_for(
    item: &WireMessage<'_>,
    wanted: Range<u16>,
    free: &Range<u16>,
    taken: &[(Range<u16>, &WireMessage<'_>)],
) -> Option<Range<u16>> {
    let touches = |cells: &Range<u16>| wanted.end >= cells.start && cells.end >= wanted.start;
    let Some((cells, other)) = taken.iter().find(|(cells, _)| touches(cells)) else {
        return Some(wanted);
    };
    let is_free = |x: &u16| free.contains(x) && taken.iter().all(|(it, _)| !it.contains(x));
    let x = [cells.end, cells.start.saturating_sub(1)].into_iter().find(is_free)?;
    item.is_like(other).then_some(x..x + 1)
}

/// The wordings of a label with its head. They name the other end, unless that is the side's only speaker.
fn labels(
    context: &Context<'_>,
    item: &WireMessage<'_>,
    head: char,
    is_leaving: bool,
    speakers: &[&Row<'_>],
) -> Vec<String> {
    let words = item.words(context.picture);
    let other = if is_leaving { item.wire.to } else { item.wire.from };
    let name = context.picture.name(other);
    let named = words.iter().flat_map(|word| {
        if is_leaving {
            [
                format!("{head} {word} to {name}"),
                format!("{name} {head} {word}"),
                format!("{name}{head}{word}"),
            ]
        } else {
            [
                format!("{word} from {name} {head}"),
                format!("{name}: {word} {head}"),
                format!("{name}:{word}{head}"),
            ]
        }
    });
    let bare = words
        .iter()
        .map(|word| if is_leaving { format!("{head} {word}") } else { format!("{word} {head}") });
    match speakers {
        // A reply from the speaker needs its name, or it would look like a request.
        [speaker] if speaker.server == other && is_leaving == item.message.kind.is_reply() => {
            bare.collect()
        }
        // A label without a name would be taken for that speaker's. Another pane names both ends of the subject.
        [speaker]
            if speaker.server != other && context.picture.subject != Some(item.message.number) =>
        {
            named.collect()
        }
        _ => named.chain(bare).collect(),
    }
}
