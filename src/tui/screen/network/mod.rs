//! Network pane: the servers on a ring, the messages in flight between them, and a partition as walls. An idle
//! link is not drawn, so every line is a message or a fault.
//!
//! [`crate::tui::toolkit::ring`] computes the positions, for both drawing and clicks. A server is one of the [`badges`], and
//! a message one of the [`message_signs`]. [`vote_labels`] tell an election. [`messages`] is the list below the ring.

mod badges;
pub(crate) mod inbox;
mod message_names;
pub(crate) mod message_signs;
pub(super) mod messages;
pub(crate) mod regions;
mod timer_shapes;
mod vote_labels;

use crate::raft::ids::NodeId;
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{ClusterEvent, ClusterView, NodeView};
use crate::sim::explain::why::WhyQuestion;
use crate::tui::context::words::{self, split_in_short};
use crate::tui::context::{PLAIN, PaneRow, Target, View};
use crate::tui::overlays::details;
use crate::tui::state::{Pane, Subject};
use crate::tui::toolkit::dots::{Dots, Point};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::flights::{FlightPath, Rank, Trail};
use crate::tui::toolkit::ring::{Ring, are_apart};
use crate::tui::toolkit::theme::Theme;
use message_names::MessageNames;
use message_signs::{CHIPS_MAX, MessageSign, SignLook};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect, Size};
use ratatui::style::Style;
use ratatui::text::Line;
use regions::{Regions, current_groups};
use vote_labels::VoteLabels;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Network,
    name: "Network",
    title,
    rows: |view, area| messages::extent(view, messages::split(view, area).list),
    draw,
    hit,
    // The list scrolls up and down only.
    go: |ui, motion, _, extent| !motion.is_sideways() && ui.scroll(motion, extent),
    stays_at_questions: true,
    details: details::message,
    why: |view| Subject::Question(question_about_selection(view)),
    event: sending_event,
    ..PLAIN
};

/// In a smaller area, no ring is drawn.
const RING_AREA_MIN: Size = Size::new(12, 4);
/// From this size on, a chip has a word.
const AREA_FOR_WORDS: Size = Size::new(44, 12);
/// The columns around a name that has the heading to itself.
const NAME_PADDING: u16 = 4;
/// The columns of the heading that the groups of a partition must leave to the name and the counter.
const HEADING_RESERVED: u16 = 30;
/// The columns that a cut or a counter must leave to the name.
const NAME_RESERVED: u16 = 14;
/// The most lost messages that each get their own cross.
const CROSSES_MAX: usize = 6;
/// The fraction of a cut link that is drawn from the blocked sender.
const CUT_FRACTION: f64 = 0.22;
/// The fraction that is drawn from the other end, if that direction is not cut.
const OPEN_FRACTION: f64 = 0.66;

/// The kind of line that a dot belongs to. If several share a cell, the one drawn last determines the colour.
#[derive(Clone, Copy)]
enum Stroke {
    Link,
    Plain,
    Trail(Style),
    Selected,
    Lost,
}

impl Stroke {
    fn style(self, theme: &Theme) -> Style {
        match self {
            Self::Link => theme.link(),
            Self::Plain => theme.text(),
            Self::Trail(style) => style,
            Self::Selected => theme.loud().bold(),
            Self::Lost => theme.lost(),
        }
    }

    /// The character that replaces its dots in ASCII.
    fn ascii_symbol(self) -> char {
        match self {
            Self::Link => '.',
            Self::Lost => '#',
            _ => ':',
        }
    }
}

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
    view.simulation.newest_event(&|event| match event.fact {
        Fact::Sent { number, .. } | Fact::Copied { number, .. } => number == selected,
        _ => false,
    })
}

fn title(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    if let Some(role_play) = view.playing_as {
        let count = view.seen_flights().count();
        return Heading::counting(theme, format!("{count} to {}", role_play.server));
    }
    let regions = Regions::of(view);
    if regions.is_preview {
        let preview = format!("preview {}", split_in_short(&regions.groups, theme));
        let wordings = [format!("{}: {preview}", PANE.name), preview, "preview".to_owned()];
        let name = words::first_that_fits(wordings, width.saturating_sub(NAME_PADDING));
        return Heading { name: Some(name), ..Heading::default() };
    }
    let MessageNames { text: counter, is_routine } =
        MessageNames::of(view, width.saturating_sub(NAME_PADDING));
    let free_width = width.checked_sub(NAME_RESERVED + columns(&counter));
    // Messages that matter push out the cuts, which the ring shows too, and then the pane's name.
    if free_width.is_none() && !is_routine {
        return Heading { name: Some(counter), ..Heading::default() };
    }
    let style = if is_routine { theme.label() } else { theme.loud() };
    let mut heading = Heading { counts: Line::styled(counter, style), ..Heading::default() };
    let cuts = describe_cuts(view, width);
    let caption = format!(" {cuts} ");
    if is_routine
        && !cuts.is_empty()
        && columns(PANE.name) + NAME_PADDING + columns(&caption) > width
    {
        // A list of groups that is cut off would name the wrong ones.
        heading.name = Some(cuts);
    } else if !cuts.is_empty() && (is_routine || free_width > Some(columns(&caption))) {
        heading.says = Line::styled(caption, theme.lost().bold());
    }
    heading
}

/// The cuts as they can be typed, `12│345` or `cut s1->s4`, or their number if they do not fit.
fn describe_cuts(view: &View<'_>, width: u16) -> String {
    let groups = view.facts.reach.apart();
    let is_partitioned = groups.len() > 1;
    if is_partitioned {
        let names: Vec<_> = groups.iter().map(|group| group.listed()).collect();
        let text = names.join(&view.theme.signs.split.to_string());
        let fits = columns(&text) + HEADING_RESERVED <= width;
        return if fits { text } else { split_in_short(&groups, view.theme) };
    }
    let cuts = cut_links(view.cluster);
    let count = words::count(cuts.len() as u64, "cut", "cuts");
    let text = match cuts[..] {
        [] => return String::new(),
        [(from, to)] => format!("cut {from}->{to}"),
        [(from, to), second] if second == (to, from) => format!("cut {from} {to}"),
        _ => return count,
    };
    if columns(&text) + NAME_RESERVED <= width { text } else { count }
}

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let areas = messages::split(view, area);
    if areas.list.contains(position) {
        return messages::hit(view, areas.list, position).map(Target::Row);
    }
    let (mut ring, timer_shape) = badges::arrange(view, &Regions::of(view), areas.ring);
    if let Some((node, _)) = ring.badges.iter().find(|(_, badge)| badge.contains(position)) {
        return Some(Target::Server(*node));
    }
    VoteLabels::add_to(&mut ring, timer_shape, view);
    let messages = Messages::add_to(&mut ring, view);
    // A click may miss a symbol by one column.
    let is_clicked = |symbol: Rect| symbol.outer(Margin::new(1, 0)).contains(position);
    let trail = ring.trails.iter().find(|trail| is_clicked(trail.symbol))?;
    // The list has the messages in flight, then the lost ones.
    let in_flight = view.cluster.flights_by_arrival(0).map(|flight| flight.number);
    let lost = view.simulation.feed().lost().map(|lost| lost.number);
    in_flight.chain(lost).position(|number| number == messages.numbers[trail.path]).map(Target::Row)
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
    let (mut ring, timer_shape) = badges::arrange(view, &regions, area);
    let vote_labels = VoteLabels::add_to(&mut ring, timer_shape, view);
    let messages = Messages::add_to(&mut ring, view);
    // The walls of a preview come after the messages, because they stop none.
    if regions.is_preview && view.reseating.is_none() {
        ring.divide(&regions.groups);
    }
    let cut_marks = draw_dots(view, &ring, &messages, &regions, buffer);
    for node in view.cluster.nodes() {
        timer_shape.draw(view, node, &ring, buffer);
    }
    for position in cut_marks.into_iter().map(|point| ring.cell(point)) {
        if area.contains(position) {
            buffer[position].reset();
            buffer[position].set_char(view.theme.signs.cut).set_style(view.theme.lost().bold());
        }
    }
    for trail in &ring.trails {
        messages.draw(trail, view.theme, buffer);
    }
    vote_labels.draw(view, buffer);
    for (node, (_, badge)) in view.cluster.nodes().zip(&ring.badges) {
        if ring.is_legible(node.id()) {
            badges::draw(view, node, *badge, buffer);
        }
    }
    timer_shape.draw_numbers(view, &ring, buffer);
}

/// The messages on the ring, in the order of their paths: those in flight, then those that the last action lost.
struct Messages {
    numbers: Vec<MessageNumber>,
    /// The signs of those in flight.
    signs: Vec<MessageSign>,
    /// The index of the selected one.
    selected: Option<usize>,
}

impl Messages {
    fn add_to(ring: &mut Ring, view: &View<'_>) -> Self {
        let mut flights: Vec<_> = if view.playing_as.is_some() {
            view.seen_flights().collect()
        } else {
            view.cluster.flights_by_arrival(0).collect()
        };
        // A play may deliver messages ahead of their turn.
        if let Some((glide, _)) = view.glide {
            flights.sort_by_cached_key(|flight| !glide.delivers(flight.number));
        }
        let signs_of = |has_words| -> Vec<_> {
            flights.iter().map(|flight| MessageSign::of(view, flight, has_words)).collect()
        };
        let mut signs = signs_of(false);
        if ring.area.width >= AREA_FOR_WORDS.width
            && ring.area.height >= AREA_FOR_WORDS.height
            && signs.iter().filter(|sign| !sign.is_dot()).count() <= CHIPS_MAX
        {
            signs = signs_of(true);
        }
        let mut numbers = Vec::new();
        let mut paths = Vec::new();
        for (flight, sign) in flights.iter().zip(&signs) {
            let elapsed = if flight.is_deliverable() { view.clock.elapsed } else { None };
            numbers.push(flight.number);
            let mut path = FlightPath::of(flight, view.cluster.now(), elapsed);
            if let Some((glide, now)) = view.glide {
                path.progress = glide.progress(now, flight.number, path.progress);
            }
            if matches!(sign.look, SignLook::Chip(_)) || !message_signs::is_routine(view, flight) {
                path.rank = Rank::Notable;
            }
            paths.push(path);
        }
        let selected_number = selected_number(view);
        let selected = numbers.iter().position(|number| Some(*number) == selected_number);
        if let Some(index) = selected {
            paths[index].rank = Rank::Selected;
        }
        if view.playing_as.is_none() {
            let all_lost = view.simulation.feed().lost();
            let mut losses: Vec<_> =
                all_lost.filter(|it| it.kind != MessageKind::Heartbeat).collect();
            // Many crosses would bury the walls, so each sender then gets only one.
            if losses.len() > CROSSES_MAX {
                losses.sort_by_key(|lost| lost.from);
                losses.dedup_by_key(|lost| lost.from);
            }
            for lost in losses {
                numbers.push(lost.number);
                paths.push(FlightPath::lost(lost.from, lost.to, lost.kind));
            }
        }
        message_signs::place(ring, &mut signs, paths, view.theme);
        Self { numbers, signs, selected }
    }

    fn draw(&self, trail: &Trail, theme: &Theme, buffer: &mut Buffer) {
        if let Some(sign) = self.signs.get(trail.path) {
            let style =
                if self.selected == Some(trail.path) { theme.ask() } else { sign.style(theme) };
            sign.draw(trail, style, theme, buffer);
        } else {
            Pen::on(buffer, trail.symbol, 0, theme)
                .clear_ahead(1)
                .symbol(theme.signs.down, theme.lost().bold());
        }
    }

    /// `None` if the message has no trail.
    fn stroke(&self, index: usize, theme: &Theme) -> Option<Stroke> {
        match self.signs.get(index) {
            Some(_) if self.selected == Some(index) => Some(Stroke::Selected),
            Some(sign) => sign.trail_style(theme).map(Stroke::Trail),
            None => Some(Stroke::Lost),
        }
    }
}

/// The message under the cursor, while the pane has the focus.
fn selected_number(view: &View<'_>) -> Option<MessageNumber> {
    if view.ui.focused_pane() != Pane::Network {
        return None;
    }
    view.selected_message().map(|flight| flight.number)
}

/// Draws all that is made of dots: the trails of messages, the cut links, and the walls. Returns the points
/// at which links are cut.
fn draw_dots(
    view: &View<'_>,
    ring: &Ring,
    messages: &Messages,
    regions: &Regions,
    buffer: &mut Buffer,
) -> Vec<Point> {
    let theme = view.theme;
    let mut dots = Dots::new(ring.area);
    for trail in ring.trails.iter().rev() {
        if let Some(stroke) = messages.stroke(trail.path, theme) {
            trail.route.legs().for_each(|(from, to)| dots.line(from, to, stroke));
        }
    }

    let mut cut_marks = if regions.is_preview { Vec::new() } else { ring.walls.crossings.clone() };
    // In role play, the server does not know which links are cut.
    if view.playing_as.is_none() && view.cluster.network().has_cuts() {
        let groups = current_groups(view);
        for (sender, receiver) in cut_links(view.cluster) {
            if are_apart(&groups, sender, receiver) {
                continue;
            }
            let stub = ring.link(sender, receiver).up_to(CUT_FRACTION);
            cut_marks.push(stub.end);
            stub.legs().for_each(|(from, to)| dots.line(from, to, Stroke::Lost));
            if !view.cluster.network().is_cut(receiver, sender) {
                let way_back = ring.link(receiver, sender).up_to(OPEN_FRACTION);
                way_back.legs().for_each(|(from, to)| dots.line(from, to, Stroke::Link));
            }
        }
    }
    for (from, to) in ring.walls.lines() {
        dots.line(from, to, if regions.is_preview { Stroke::Plain } else { Stroke::Lost });
    }
    dots.draw(|stroke| (stroke.style(theme), stroke.ascii_symbol()), theme, buffer);
    cut_marks
}

/// The links that are cut, as sender and receiver. The two directions between a pair of servers follow each other.
fn cut_links(cluster: ClusterView<'_>) -> Vec<(NodeId, NodeId)> {
    let ids = || cluster.nodes().map(NodeView::id);
    let mut links = Vec::new();
    for lower in ids() {
        for higher in ids().filter(|id| *id > lower) {
            for (from, to) in [(lower, higher), (higher, lower)] {
                if cluster.network().is_cut(from, to) {
                    links.push((from, to));
                }
            }
        }
    }
    links
}
