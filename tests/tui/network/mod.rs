//! The network in the window: messages, votes, timers, faults and partitions.

mod arrows;
mod delivery;
mod focus;
mod follow;
mod leases;
mod messages;
mod names;
mod one_way;
mod partitions;
mod selection;
mod timers;
mod votes;

use crate::support::window::TestWindow;
use granary::ids::NodeId;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Ink, Label, Part, Placed};

fn top_line(window: &mut TestWindow) -> String {
    window.shown().lines().next().unwrap_or_default().to_owned()
}

fn remarks(window: &mut TestWindow, server: u64) -> String {
    window.text_of(Part::Remark(NodeId(server)))
}

/// The labels and arrowheads of the messages.
fn message_labels(placed: Placed) -> Vec<Label> {
    placed.labels.into_iter().filter(|label| matches!(label.part, Part::Message(_))).collect()
}

/// How many messages on the wires have these words.
fn count_on_wires(window: &mut TestWindow, words: &str) -> usize {
    message_labels(window.rows()).iter().filter(|label| label.text.contains(words)).count()
}

/// The columns of the coloured part of a server's timer, counted in halves, and the columns of the whole line.
fn timer_line(window: &mut TestWindow, server: u64) -> (u16, u16) {
    let [_, half, _] = granary::tui::toolkit::theme::UNICODE.timer;
    let rows = window.rows();
    let lines = || rows.lines.iter().filter(|line| line.part == Part::Timer(NodeId(server)));
    let filled = lines().filter(|line| line.ink != Ink::Rule);
    let halves = filled.map(|line| line.area.width * if line.symbol == half { 1 } else { 2 });
    (halves.sum(), lines().map(|line| line.area.width).sum())
}

/// Opens the ring unless it is open, and returns its parts.
fn ring(window: &mut TestWindow) -> Placed {
    window.press_until("v", |it| it.layout().place(Pane::Ring).is_some());
    let area = window.layout().inner(Pane::Ring);
    let view = window.app.view();
    view.place_ring(&view.window_picture(), area).expect("the ring fits")
}
