//! The list of the messages in flight, in order of arrival, then of those that the last action lost, and then of the
//! answers to clients.

use crate::raft::transport::{InFlight, Message, MessageKind};
use crate::session::RequestRecord;
use crate::session::feed::LostMessage;
use crate::sim::cluster::event::MessageSummary;
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::{View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// From this width on, a message shows its number.
const WIDTH_WITH_DETAILS: u16 = 44;
const NUMBER_WIDTH: u16 = 6;

struct MessageRow<'a> {
    /// `m7`, or a request's `r7`.
    number: String,
    /// The sender and the receiver.
    ends: [String; 2],
    description: String,
    state: State<'a>,
}

enum State<'a> {
    InFlight(&'a InFlight),
    /// An answer reaches its client with the next tick or request.
    Answer,
    Lost,
}

impl<'a> MessageRow<'a> {
    fn in_flight(view: &View<'_>, flight: &'a InFlight) -> Self {
        Self {
            number: flight.number.to_string(),
            ends: [flight.envelope.from, flight.envelope.to].map(|end| end.to_string()),
            description: describe(view, flight),
            state: State::InFlight(flight),
        }
    }

    fn lost(message: &LostMessage) -> Self {
        Self {
            number: message.number.to_string(),
            ends: [message.from, message.to].map(|end| end.to_string()),
            description: message.kind.name(),
            state: State::Lost,
        }
    }

    fn answer(view: &View<'_>, record: &RequestRecord) -> Self {
        let request =
            words::request_in_brief(view, record.what.without_serial(), words::REQUEST_WIDTH_MAX);
        Self {
            number: record.id.to_string(),
            ends: [
                record.node.map(|node| node.to_string()).unwrap_or_default(),
                "client".to_owned(),
            ],
            description: format!("answer to {request}"),
            state: if record.is_answer_lost { State::Lost } else { State::Answer },
        }
    }
}

/// If the list is too long, its last row shows how many more there are.
pub(super) fn extent(view: &View<'_>, list: Rect) -> Extent {
    let count = view.message_count();
    let height = usize::from(list.height);
    let page = if count > height { height.saturating_sub(1) } else { height };
    Extent { count, page: page.max(1) }
}

/// The index of the message at a cell of the list.
pub(super) fn hit(view: &View<'_>, list: Rect, position: Position) -> Option<usize> {
    let extent = extent(view, list);
    let line = usize::from(position.y - list.y);
    let index = view.ui.visible_scroll(Pane::Messages, extent).top + line;
    if line < extent.page && index < extent.count { Some(index) } else { None }
}

pub(super) fn draw(view: &View<'_>, list: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let extent = extent(view, list);
    let scroll = view.ui.visible_scroll(Pane::Messages, extent);
    // The lost messages follow those in flight.
    let in_flight =
        view.cluster.flights_by_arrival(scroll.top).map(|it| MessageRow::in_flight(view, it));
    let lost_above = scroll.top.saturating_sub(view.cluster.flight_count());
    let lost = view.simulation.feed().lost().skip(lost_above).map(MessageRow::lost);
    let answers_above = scroll.top.saturating_sub(view.first_answer_row());
    let answers =
        view.answers_in_flight().skip(answers_above).map(|it| MessageRow::answer(view, it));
    // After a step, a wire shows that step's message, and a highlighted row would compete with it.
    let highlights_cursor = view.stepped_rpc().is_none();
    for (line, row) in (0..list.height).zip(in_flight.chain(lost).chain(answers).take(extent.page))
    {
        let is_selected = scroll.top + usize::from(line) == scroll.cursor;
        let is_highlighted = is_selected && highlights_cursor;
        if is_highlighted {
            Pen::on(buffer, list, line, theme).paint(list.width, theme.row());
        }
        let mut pen = Pen::on(buffer, list, line, theme);
        pen.symbol(if is_selected { theme.signs.selected } else { ' ' }, theme.loud());
        draw_row(view, &row, is_highlighted, list.width >= WIDTH_WITH_DETAILS, &mut pen);
    }
    if extent.count > extent.page && list.height > 1 {
        let below = extent.count.saturating_sub(scroll.top + extent.page);
        let text = overflow_text(view, scroll.top, below);
        Pen::on(buffer, list, list.height - 1, theme).skip(1).text(&text, theme.label());
    }
}

fn draw_row(
    view: &View<'_>,
    row: &MessageRow<'_>,
    is_highlighted: bool,
    is_wide: bool,
    pen: &mut Pen<'_>,
) {
    let theme = view.theme;
    if is_wide {
        pen.left(&row.number, NUMBER_WIDTH, theme.label());
    }
    let style = if is_highlighted { theme.loud().bold() } else { theme.text() };
    pen.text(&row.ends.join(&theme.signs.next.to_string()), style).skip(1);

    let status = match row.state {
        State::Lost => "lost".to_owned(),
        State::Answer => String::new(),
        State::InFlight(_) if view.is_replay() => String::new(),
        State::InFlight(flight) if !flight.is_deliverable() => "held".to_owned(),
        State::InFlight(flight) => {
            let width = pen.room().saturating_sub(columns(&row.description) + 1);
            words::first_that_fits(arrival_wordings(view, flight), width)
        }
    };
    let status_style = if matches!(row.state, State::Lost) { theme.lost() } else { theme.label() };
    let reserved = if status.is_empty() { 0 } else { columns(&status) + 1 };
    let description_width = pen.room().saturating_sub(reserved);
    pen.cut(&row.description, description_width, style);
    pen.go_to_last(columns(&status)).text(&status, status_style);
}

/// How many messages are scrolled out above and below the list.
fn overflow_text(view: &View<'_>, above: usize, below: usize) -> String {
    let [up, down] = view.theme.signs.beyond;
    let mut parts = Vec::new();
    if above > 0 {
        parts.push(format!("{up} {above} more"));
    }
    if below > 0 {
        parts.push(format!("{down} {below} more"));
    }
    parts.join("  ")
}

/// `vote request`, `append #4-5`, `vote reply: no`.
pub(super) fn describe(view: &View<'_>, flight: &InFlight) -> String {
    let envelope = &flight.envelope;
    let kind = envelope.message.kind();
    if let Message::AppendEntries(append) = &envelope.message
        && kind == MessageKind::Append
    {
        let first = append.prev.index.next();
        let last = append.prev.index.plus(append.entries.len() as u64);
        return format!("append {}", words::entries(first, last));
    }
    match MessageSummary::of(envelope).is_yes().filter(|_| view.shows().verdicts) {
        Some(true) => format!("{}: yes", kind.name()),
        Some(false) => format!("{}: no", kind.name()),
        None => kind.name(),
    }
}

/// When a message is due, longest wording first. The last is empty, because what a message says matters more.
fn arrival_wordings(view: &View<'_>, flight: &InFlight) -> [String; 4] {
    match flight.due.0.saturating_sub(view.cluster.now().0) {
        0 => ["due now", "now", "+0", ""].map(str::to_owned),
        ticks => [
            format!("in {}", words::count(ticks, "tick", "ticks")),
            format!("in {ticks}"),
            format!("+{ticks}"),
            String::new(),
        ],
    }
}
