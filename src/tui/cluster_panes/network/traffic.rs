//! The messages on a ring, as labels with arrows and trails. A link has at most one label in each direction, and with
//! many messages the labels become shorter and plainer.

use super::message_signs::{MessageSign, SignLook};
use crate::tui::toolkit::dots::Dots;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::arrows::Arrow;
use crate::tui::toolkit::ring::flights::{self, FlightPath, Rank, Trail};
use crate::tui::toolkit::ring::line::CardLine;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::words;
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position};
use ratatui::style::Style;
use std::collections::BTreeMap;

/// More chips than this would merge into one patch of colour, so they lose their fill.
const CHIPS_MAX: usize = 6;
/// More refusals than this would bury the votes, so they lose their fill and their trails.
const REFUSAL_CHIPS_MAX: usize = 4;
/// Labels may cover one in this many of the cells between the cards.
const FREE_CELLS_PER_LABEL_CELL: u32 = 5;
/// If even the shortest labels cover more than one in this many of those cells, the last to arrive are left out.
const FREE_CELLS_PER_CROWDED_CELL: u32 = 3;
/// Trails are drawn for this many labels, or in a large pane for one label in this many cells. More would be a tangle.
const TRAILS_MAX: u32 = 12;
const FREE_CELLS_PER_TRAIL: u32 = 40;

/// The style of a line of dots, and the character that replaces them in ASCII.
pub(crate) type Stroke = (Style, char);

pub(crate) struct Traffic {
    labels: Vec<Label>,
    /// The placements of the labels that fit, most important first.
    trails: Vec<Trail>,
    /// There are too many labels to draw their trails.
    is_crowded: bool,
}

struct Label {
    /// The index of the first message that it stands for.
    message: usize,
    sign: MessageSign,
    /// Whether it belongs to the frame's subject, and so is placed first and keeps its word.
    is_subject: bool,
    /// The wordings that it may use, longest first.
    wordings: Vec<String>,
}

impl Traffic {
    /// Places the labels around `line`. `messages` must be in order of arrival.
    pub(crate) fn place(
        ring: &Ring,
        messages: Vec<(FlightPath, MessageSign)>,
        line: Option<&CardLine>,
        theme: &Theme,
    ) -> Self {
        let (mut paths, mut labels) = share_labels(messages);
        let free_cells = ring.area.area() * 100_u32.saturating_sub(ring.covered_percent()) / 100;
        remove_fills(&mut labels);
        shorten(&mut labels, free_cells / FREE_CELLS_PER_LABEL_CELL, theme);
        let mut spare_cells = free_cells / FREE_CELLS_PER_CROWDED_CELL;
        let fitting = labels.iter().take_while(|label| {
            spare_cells = spare_cells.saturating_sub(label.cells());
            spare_cells > 0 || label.is_subject
        });
        paths.truncate(fitting.count());
        let trail_count = labels.iter().filter(|label| label.stroke(theme).is_some()).count();
        let is_crowded = trail_count > TRAILS_MAX.max(free_cells / FREE_CELLS_PER_TRAIL) as usize;
        let arrows = Arrow::all(theme);
        for (path, label) in paths.iter_mut().zip(&labels) {
            path.rank = match label.sign.look {
                _ if label.is_subject => Rank::Subject,
                SignLook::Selected => Rank::Subject,
                SignLook::Dot | SignLook::MovingDot | SignLook::Faint => Rank::Routine,
                SignLook::MinorRefusal | SignLook::Lost => Rank::Minor,
                SignLook::Chip(_) | SignLook::Symbol(_) | SignLook::Refusal => Rank::Notable,
            };
            if label.has_word() || label.sign.look == SignLook::Dot {
                path.widths = label.texts(arrows[0], theme).map(|text| columns(&text)).collect();
                path.widths.dedup();
            }
        }
        Self { trails: flights::place(ring, &paths, line, arrows), labels, is_crowded }
    }

    /// The index of the message at a cell. A click may miss a label by one column.
    pub(super) fn message_at(&self, position: Position) -> Option<usize> {
        let is_clicked = |trail: &&Trail| trail.label.outer(Margin::new(1, 0)).contains(position);
        self.trails.iter().find(is_clicked).map(|trail| self.labels[trail.path].message)
    }

    pub(crate) fn add_trails(&self, theme: &Theme, dots: &mut Dots<Stroke>) {
        if self.is_crowded {
            return;
        }
        // Where trails share a cell, the most important one is drawn last and sets the colour.
        for trail in self.trails.iter().rev() {
            if let Some(stroke) = self.labels[trail.path].stroke(theme) {
                trail.route.legs().for_each(|(from, to)| dots.line(from, to, stroke));
            }
        }
    }

    pub(crate) fn draw_labels(&self, theme: &Theme, buffer: &mut Buffer) {
        for trail in &self.trails {
            let label = &self.labels[trail.path];
            let width = trail.label.width;
            let text = match trail.arrow {
                Some(arrow) => words::first_that_fits(label.texts(arrow, theme), width),
                None => words::first_that_fits(label.sign.wordings(theme), width),
            };
            Pen::on(buffer, trail.label, 0, theme)
                .clear_ahead(width)
                .text(&text, label.style(theme));
            // A filled command would mean that the entry is committed.
            if let (SignLook::Chip(term), Some(command)) = (label.sign.look, label.sign.command())
                && let Some(start) = text.rfind(command)
            {
                let is_committed = false;
                Pen::on(buffer, trail.label, 0, theme)
                    .go_to(columns(&text[..start]))
                    .clear_ahead(columns(command))
                    .text(command, theme.command(term, is_committed).bold());
            }
        }
    }
}

/// Creates a label for each direction of a link that has messages. It shows the next of them to arrive, and counts the
/// others. Routine heartbeats and their replies are left out if there is anything else. Lost messages have a cross of
/// their own.
fn share_labels(messages: Vec<(FlightPath, MessageSign)>) -> (Vec<FlightPath>, Vec<Label>) {
    let mut placed: Vec<(FlightPath, Label)> = Vec::new();
    let mut index_by_link = BTreeMap::new();
    for (message, (path, sign)) in messages.into_iter().enumerate() {
        let is_cross = path.rank == Rank::Minor;
        let index = *index_by_link.entry((path.from, path.to, is_cross)).or_insert(placed.len());
        let is_subject = path.rank == Rank::Subject;
        let label = Label { message, sign, is_subject, wordings: Vec::new() };
        match placed.get_mut(index) {
            None => placed.push((path, label)),
            Some((_, shown)) if shown.sign.is_dot() == label.sign.is_dot() => {
                shown.sign.absorb(&label.sign);
            }
            Some((_, shown)) if shown.sign.is_dot() => placed[index] = (path, label),
            Some(_) => {}
        }
    }
    placed.into_iter().unzip()
}

/// Gives the labels their wordings, and shortens them until they fit into `cells_max` cells. The replies `yes` and
/// `no` are shortened last. This depends only on what is in flight, so that labels do not flicker while they move.
fn shorten(labels: &mut [Label], cells_max: u32, theme: &Theme) {
    type Filter = fn(&MessageSign) -> bool;
    for label in labels.iter_mut() {
        let [full, short, letter] = label.sign.wordings(theme);
        label.wordings = vec![full, short, label.sign.count(theme).unwrap_or(letter)];
    }
    // Each step is `(cell limit, wordings to keep, labels affected)`, and applies only if the labels exceed its limit.
    // Appends lose their commands first, because the Logs pane shows those too.
    let steps: [(u32, usize, Filter); 5] = [
        (cells_max / 2, 2, MessageSign::is_append),
        (cells_max, 2, |_| true),
        (cells_max, 1, |sign| !sign.is_verdict()),
        (cells_max, 1, |sign| sign.look == SignLook::MinorRefusal),
        (cells_max, 1, |_| true),
    ];
    for (cells_max, kept_count, applies) in steps {
        let cells: u32 = labels.iter().map(Label::cells).sum();
        if cells <= cells_max {
            return;
        }
        for label in labels.iter_mut().filter(|it| applies(&it.sign) && !it.is_subject) {
            label.wordings.drain(..label.wordings.len().saturating_sub(kept_count));
            // A red arrow needs no letter.
            let is_single_refusal =
                label.sign.look == SignLook::MinorRefusal && label.sign.is_single();
            if kept_count == 1 && is_single_refusal && theme.has_fills() {
                label.wordings[0].clear();
            }
        }
    }
}

/// Removes the chips' coloured backgrounds if there are too many chips. A `yes` keeps its background, so that it stands
/// out.
fn remove_fills(labels: &mut [Label]) {
    let count = |is_counted: fn(SignLook) -> bool| {
        labels.iter().filter(|label| is_counted(label.sign.look)).count()
    };
    let has_many_chips = count(|look| matches!(look, SignLook::Chip(_))) > CHIPS_MAX;
    let has_many_refusals = count(|look| look == SignLook::Refusal) > REFUSAL_CHIPS_MAX;
    for Label { sign, .. } in labels {
        sign.look = match sign.look {
            SignLook::Chip(term) if has_many_chips && !sign.is_verdict() => SignLook::Symbol(term),
            SignLook::Refusal if has_many_refusals => SignLook::MinorRefusal,
            look => look,
        };
    }
}

impl Label {
    fn has_word(&self) -> bool {
        match self.sign.look {
            SignLook::Dot | SignLook::MovingDot => !self.sign.is_single(),
            SignLook::Lost | SignLook::Faint => false,
            _ => true,
        }
    }

    /// The cells that its longest wording needs, with an arrow and a gap. A mere mark needs none.
    fn cells(&self) -> u32 {
        if self.has_word() { u32::from(columns(&self.wordings[0])) + 2 } else { 0 }
    }

    /// Its wordings, each with the arrow.
    fn texts(&self, arrow: Arrow, theme: &Theme) -> impl Iterator<Item = String> {
        // An ASCII arrow would read as a letter of the word.
        let needs_gap = theme.is_ascii() && self.has_word();
        let symbol = arrow.symbol;
        self.wordings.iter().map(move |text| {
            let gap = if needs_gap && !text.is_empty() { " " } else { "" };
            if arrow.is_leading {
                format!("{symbol}{gap}{text}")
            } else {
                format!("{text}{gap}{symbol}")
            }
        })
    }

    fn style(&self, theme: &Theme) -> Style {
        match self.sign.look {
            SignLook::Selected => theme.ask(),
            // A bare count may cover messages of any kind and term.
            _ if self.wordings.len() == 1 && !self.sign.is_single() => theme.label(),
            SignLook::Chip(term) => theme.solid(term).bold(),
            SignLook::Symbol(term) => theme.line(term).bold(),
            // Without colours, only `yes` is in reverse video.
            SignLook::Refusal if !theme.has_fills() => theme.loud(),
            SignLook::Refusal => theme.alarm(),
            SignLook::MinorRefusal | SignLook::Lost => theme.lost().bold(),
            SignLook::Dot | SignLook::MovingDot => theme.text(),
            SignLook::Faint => theme.faint(),
        }
    }

    /// `None` if it has no trail.
    fn stroke(&self, theme: &Theme) -> Option<Stroke> {
        match self.sign.look {
            SignLook::Chip(term) | SignLook::Symbol(term) => Some((theme.line(term), ':')),
            SignLook::Selected => Some((theme.loud().bold(), ':')),
            SignLook::MinorRefusal if self.is_subject => Some((theme.lost(), ':')),
            SignLook::Refusal => Some((theme.lost(), ':')),
            SignLook::Lost => Some((theme.lost(), '#')),
            SignLook::MinorRefusal | SignLook::Dot | SignLook::MovingDot | SignLook::Faint => None,
        }
    }
}
