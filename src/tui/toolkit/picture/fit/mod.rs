//! Places the parts of a [`Picture`] in areas of the screen. Only this module knows their sizes.
//!
//! Begin with [`rows`], which draws each server once: its wire, name, role, term, timer and log. The other parts are
//! the [`status_line()`], the [`client_line()`] and the [`ring()`].
//!
//! Where room is short, a text has shorter wordings, and the first that fits is used. Nothing searches for room.

mod client_line;
mod columns;
mod counts;
mod entries;
mod legend;
mod log_remarks;
mod measures;
mod messages;
mod plates;
mod remarks;
mod ring;
mod role_remarks;
mod seating;
mod status_line;

mod wires;

pub use client_line::{RequestWords, client_line};
pub use legend::legend;
pub(crate) use measures::NAME_WIDTH_MAX;

pub use ring::ring;
pub use seating::{PITCH_MAX, rows_height};
pub use status_line::status_line;

use super::placed::Placed;
use super::{Content, Message, Picture, Source};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::tui::toolkit::theme::Theme;
use measures::Measures;
use ratatui::layout::Rect;
use seating::Seating;

/// A picture should list this many of the newest entries. The logs of 200 columns have room for fewer.
pub const ENTRIES_MAX: u64 = 64;

/// A picture, and what its caller knows about drawing it.
#[derive(Clone, Copy)]
pub struct Drawing<'a> {
    pub picture: &'a Picture<'a>,
    /// Only its symbols are used.
    pub theme: &'a Theme,
    /// An entry's command, shortened to about this many columns.
    pub command: &'a dyn Fn(&Content<'_>, u16) -> String,
    /// How far a message has travelled, from 0 to 1.
    pub progress: &'a dyn Fn(&Message) -> f64,
    /// The index that matters most, if that is not the newest.
    pub focus: Option<Index>,
    /// Lines are kept for this many rows, so that none moves when a server is added.
    pub rows_min: usize,
}

/// What all parts of the rows share.
struct Context<'a> {
    drawing: Drawing<'a>,
    picture: &'a Picture<'a>,
    measures: Measures,
    seating: Seating<'a>,
    /// Some entries have no command at all, as in the paper's figures.
    is_figure: bool,
}

/// Places a line of headings, and below it a row for each server. See [`rows_height`].
pub fn rows(drawing: Drawing<'_>, area: Rect) -> Placed {
    let picture = drawing.picture;
    let measures = Measures::of(picture, area);
    let mut tiles = picture.rows.iter().flat_map(|row| &row.log.tiles);
    let is_figure = tiles.any(|tile| tile.content == Content::Blank);
    let context = Context {
        drawing,
        picture,
        measures,
        seating: Seating::of(picture, drawing.rows_min, area),
        is_figure,
    };
    let mut placed = Placed { logs_x: context.measures.logs.start, ..Placed::new(area) };
    plates::place(&context, &mut placed);
    entries::place(&context, &mut placed);
    if !matches!(picture.source, Source::GivenLogs { .. }) {
        wires::place(&context, &mut placed);
    }
    remarks::place(&context, &mut placed);
    wires::name_splits(&context, &mut placed);
    placed
}

/// The servers of a run in few columns: `s1,3-5`.
pub(crate) fn short_names(servers: NodeSet) -> String {
    let numbers: Vec<u64> = servers.iter().map(|NodeId(number)| number).collect();
    let run_text = |run: &[u64]| match run {
        [first, _, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u64::to_string).collect::<Vec<_>>().join(","),
    };
    let runs: Vec<_> = numbers.chunk_by(|a, b| a + 1 == *b).map(run_text).collect();
    format!("s{}", runs.join(","))
}
