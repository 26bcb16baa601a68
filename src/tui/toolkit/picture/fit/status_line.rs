//! Places the top line: the clock, a split, the notices, and in the room that is left the legend of the logs.

use super::{legend, short_names};
use crate::raft::node::event::words::count;
use crate::tui::toolkit::input::name;
use crate::tui::toolkit::pace::duration_text;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed};
use crate::tui::toolkit::picture::{Clock, LinkFault, Network, Notice, Pace, Picture};
use crate::tui::toolkit::theme::Theme;
use ratatui::layout::Rect;

/// The least columns of the clock's state and of its tick, so that the notices stay in place.
const PACE_WIDTH: usize = 7;
const TICK_WIDTH: usize = 7;
/// The columns of ` +2`.
const OVERFLOW_WIDTH: u16 = 3;
/// With more faulty links than this, they are counted and not named.
const LINKS_NAMED_MAX: usize = 3;

struct Item {
    /// Its wordings, longest first. There is at least one.
    texts: Vec<String>,
    ink: Ink,
    /// It gets room before all others, except for an alarm.
    is_urgent: bool,
}

impl Item {
    fn new(long: impl Into<String>, short: impl Into<String>, ink: Ink) -> Self {
        Self::of([long.into(), short.into()], ink)
    }

    fn of(texts: impl IntoIterator<Item: Into<String>>, ink: Ink) -> Self {
        Self { texts: texts.into_iter().map(Into::into).collect(), ink, is_urgent: false }
    }

    fn shortest(&self) -> &[String] {
        &self.texts[self.texts.len() - 1..]
    }

    fn fixed(text: &str, ink: Ink) -> Self {
        Self::of([text], ink)
    }

    fn urgent(self) -> Self {
        Self { is_urgent: true, ..self }
    }
}

/// The columns of a text with an edge on each side.
fn item_width(text: &str) -> u16 {
    columns(text) + 2
}

/// `rows` are the placed rows, whose marks the legend explains.
pub fn status_line(picture: &Picture<'_>, rows: &Placed, theme: &Theme, area: Rect) -> Placed {
    let mut placed = Placed::new(area);
    let mut x = area.x;
    if let Some(clock) = picture.clock {
        x = place_clock(picture, clock, (x + 1, area.y), &mut placed);
    }
    let items = items(picture, theme);
    let texts = chosen_texts(&items, area.right().saturating_sub(x));
    for (item, text) in items.iter().zip(&texts) {
        let Some(text) = text else { continue };
        if matches!(item.ink, Ink::Grey | Ink::Risk | Ink::Alarm) {
            placed.add_badge((x, area.y), item_width(text), item.ink);
        }
        x = placed.put((x + 1, area.y), *text, item.ink, Part::Notice) + 1;
    }
    let omitted = texts.iter().filter(|text| text.is_none()).count();
    if omitted > 0 {
        x = placed.put((x + 1, area.y), format!("+{omitted}"), Ink::Label, Part::Notice);
    }
    let rest = Rect { x, width: area.right().saturating_sub(x), ..area };
    placed.labels.extend(legend(picture, rows, theme, rest).labels);
    placed
}

/// The notice that stands in the place of `PAUSED`.
fn clock_notice(picture: &Picture<'_>) -> Option<Notice> {
    let first = picture.notices.first().filter(|it| matches!(it, Notice::Live | Notice::InPast));
    first.copied().filter(|_| picture.clock.is_some_and(|clock| clock.pace == Pace::Paused))
}

fn place_clock(
    picture: &Picture<'_>,
    clock: Clock,
    (x, y): (u16, u16),
    placed: &mut Placed,
) -> u16 {
    let (pace, ink) = match (clock.pace, clock_notice(picture)) {
        (_, Some(Notice::Live)) => ("LIVE".to_owned(), Ink::Strong),
        (_, Some(_)) => ("IN PAST".to_owned(), Ink::Warning),
        (Pace::Paused, _) => ("PAUSED".to_owned(), Ink::Strong),
        (Pace::Running(speed), _) => (format!("RUN {speed}"), Ink::Label),
        (Pace::Slowed, _) => ("SLOW".to_owned(), Ink::Label),
    };
    let tick = format!("{}tick {}", if clock.is_mid_tick { "in " } else { "" }, clock.tick);
    let x = placed.put((x, y), format!("{pace:PACE_WIDTH$} "), ink, Part::Clock);
    placed.put((x, y), format!("{tick:TICK_WIDTH$} "), Ink::Text, Part::Clock)
}

/// The wording of each item, or `None` if it does not fit. All get their shortest before any gets a longer one.
fn chosen_texts(items: &[Item], room: u16) -> Vec<Option<&str>> {
    let short_widths = items.iter().map(|item| usize::from(item_width(&item.shortest()[0])));
    let overflows = cells(short_widths.sum::<usize>()) > room;
    let mut room = room.saturating_sub(if overflows { OVERFLOW_WIDTH } else { 0 });
    let mut order: Vec<_> = (0..items.len()).collect();
    order.sort_by_key(|position| {
        (!matches!(items[*position].ink, Ink::Risk | Ink::Alarm), !items[*position].is_urgent)
    });
    let mut texts = vec![None; items.len()];
    for takes_shortest in [true, false] {
        for &position in &order {
            let item = &items[position];
            let wordings = if takes_shortest { item.shortest() } else { &item.texts };
            let available = room + texts[position].map_or(0, item_width);
            if let Some(text) = wordings.iter().find(|text| item_width(text) <= available) {
                room = available - item_width(text);
                texts[position] = Some(text.as_str());
            }
        }
    }
    texts
}

fn items(picture: &Picture<'_>, theme: &Theme) -> Vec<Item> {
    let sides = &picture.network.sides;
    let mut items = Vec::new();
    if sides.len() > 1 {
        let names: Vec<_> = sides.iter().map(|side| short_names(*side)).collect();
        let names = names.join(&format!(" {} ", theme.signs.split));
        let (word, ink) = if picture.network.is_preview {
            ("preview", Ink::Strong)
        } else {
            ("split", Ink::Alert)
        };
        items.push(Item::new(format!("{word} {names}"), word, ink));
    }
    items.extend(filters(&picture.network));
    let is_rule = |notice: &Notice| matches!(notice, Notice::RuleOff(_));
    let beside_clock = &picture.notices[clock_notice(picture).is_some().into()..];
    for notices in beside_clock.chunk_by(|one, other| is_rule(one) && is_rule(other)) {
        items.extend(item(picture, notices[0], notices.len()));
    }
    items
}

/// `repeats` is how many notices of this kind the item stands for.
fn item(picture: &Picture<'_>, notice: Notice, repeats: usize) -> Option<Item> {
    Some(match notice {
        Notice::Live => Item::fixed("LIVE", Ink::Grey).urgent(),
        Notice::InPast => Item::fixed("IN PAST", Ink::Grey).urgent(),
        Notice::OldVersion => Item::fixed("OLD VERSION", Ink::Grey).urgent(),
        Notice::Simulated(tick) => {
            Item::new(format!("SIMULATED from tick {tick}"), "SIMULATED", Ink::Grey).urgent()
        }
        Notice::Backlog(count) => Item::fixed(&format!("{count} to come"), Ink::Text),
        Notice::NoRecord { server, seconds } => {
            let short = format!("no record of {server}");
            Item::new(format!("{short} for {}", duration_text(seconds)), short, Ink::Warning)
        }
        Notice::Silent { servers, seconds } => {
            let short = format!("{} silent", short_names(servers));
            Item::new(format!("{short} for {}", duration_text(seconds)), short, Ink::Warning)
        }
        Notice::RuleOff(rule) => {
            let short = format!("{} off", count(repeats as u64, "rule", "rules"));
            let long = if repeats == 1 { format!("{rule} off") } else { short.clone() };
            Item::new(long, short, Ink::Warning).urgent()
        }
        Notice::Violation(invariant) if invariant.is_only_a_risk() => {
            let wordings = [
                format!("VIOLATED {invariant}: a risk"),
                format!("VIOLATED {invariant}"),
                "VIOLATED".to_owned(),
            ];
            Item::of(wordings.iter().map(String::as_str), Ink::Risk).urgent()
        }
        Notice::Violation(invariant) => {
            Item::new(format!("VIOLATED {invariant}"), "VIOLATED", Ink::Alarm).urgent()
        }
        Notice::SplitVote(term) => {
            Item::new(format!("split vote in term {term}"), "split vote", Ink::Warning)
        }
        Notice::NoQuorum => Item::fixed("NO QUORUM", Ink::Alert),
        Notice::Chaos => Item::fixed("chaos", Ink::Warning),
        Notice::Latency => {
            let names = picture.network.latency_names.iter().map(String::as_str);
            Item::of(names.chain(["latency"]), Ink::Warning)
        }
        Notice::FaultyLinks => return faulty_links(&picture.network),
        Notice::WhatIf => Item::fixed("what if", Ink::Text),
        Notice::Return { key, is_to_mark } => {
            let short = format!("{} returns", name(key));
            Item::new(
                if is_to_mark { format!("{short} to mark") } else { short.clone() },
                short,
                Ink::Text,
            )
        }
        Notice::Pipelined => Item::fixed("pipelined", Ink::Label),
        Notice::Textbook => Item::fixed("Figure 2", Ink::Label),
        Notice::RolePlay { server, right, answered } => {
            let short = format!("you are {server}");
            let long = match answered {
                0 => short.clone(),
                _ => format!("{short}: {right} of {answered} right"),
            };
            Item::new(long, short, Ink::Strong).urgent()
        }
    })
}

/// The faults that a split does not account for: `cut s2-s4`, `hold s1->s3`.
fn faulty_links(network: &Network) -> Option<Item> {
    let mut links: Vec<(LinkFault, String)> = Vec::new();
    for wire in network.wires.iter().filter(|wire| !network.separates(wire.from, wire.to)) {
        let Some(fault) = wire.fault else { continue };
        if network.fault(wire.to, wire.from) != Some(fault) {
            links.push((fault, format!("{}->{}", wire.from, wire.to)));
        } else if wire.from < wire.to {
            links.push((fault, format!("{}-{}", wire.from, wire.to)));
        }
    }
    let short = count(links.len() as u64, "faulty link", "faulty links");
    let named = links.iter().map(|(fault, link)| format!("{} {link}", fault.verb()));
    let long = match links.len() {
        0 => return None,
        1..=LINKS_NAMED_MAX => named.collect::<Vec<_>>().join(", "),
        _ => short.clone(),
    };
    let short = if columns(&long) < columns(&short) { long.clone() } else { short };
    Some(Item::new(long, short, Ink::Warning))
}

/// The faults that affect one kind of message. No branch shows them.
fn filters(network: &Network) -> Option<Item> {
    let has = |wanted| network.filters.iter().any(|(fault, _)| *fault == wanted);
    let verbs = match (has(LinkFault::Lose), has(LinkFault::Hold)) {
        (false, false) => return None,
        (true, false) => "loses",
        (false, true) => "holds",
        (true, true) => "loses and holds",
    };
    let statements =
        network.filters.iter().map(|(fault, traffic)| format!("{} {traffic}", fault.verb()));
    let texts = [
        statements.collect::<Vec<_>>().join(", "),
        format!("{verbs} some messages"),
        format!("{verbs} some"),
    ];
    Some(Item::of(texts, Ink::Warning))
}
