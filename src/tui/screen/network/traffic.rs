//! The messages on a ring, as labels with arrows and trails. Messages of one kind share a label while they are close
//! together on their link, and with many messages the labels become shorter and plainer.

use super::message_signs::{MessageSign, SignLook};
use crate::tui::context::words;
use crate::tui::toolkit::dots::Dots;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::arrows::Arrow;
use crate::tui::toolkit::ring::flights::{self, FlightPath, Rank, Trail};
use crate::tui::toolkit::theme::Theme;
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
/// The fraction of a link within which messages share a label.
const SHARING_DISTANCE: f64 = 0.25;

/// The style of a line of dots, and the character that replaces them in ASCII.
pub(crate) type Stroke = (Style, char);

pub(crate) struct Traffic {
    labels: Vec<Label>,
    /// The placements of the labels that fit, most important first.
    trails: Vec<Trail>,
}

struct Label {
    /// The index of the first message that it stands for.
    message: usize,
    sign: MessageSign,
    is_selected: bool,
    /// The wordings that it may use, longest first.
    wordings: Vec<String>,
}

impl Traffic {
    /// `messages` must be in order of arrival.
    pub(crate) fn place(
        ring: &Ring,
        messages: Vec<(FlightPath, MessageSign)>,
        theme: &Theme,
    ) -> Self {
        let (mut paths, mut labels) = share_labels(messages);
        let free_cells = ring.area.area() * 100_u32.saturating_sub(ring.covered_percent()) / 100;
        remove_fills(&mut labels);
        shorten(&mut labels, free_cells / FREE_CELLS_PER_LABEL_CELL, theme);
        let arrows = Arrow::all(theme);
        for (path, label) in paths.iter_mut().zip(&labels) {
            path.rank = match label.sign.look {
                _ if label.is_selected => Rank::Selected,
                SignLook::Dot | SignLook::MovingDot => Rank::Routine,
                SignLook::MinorRefusal | SignLook::Lost => Rank::Minor,
                SignLook::Chip(_) | SignLook::Symbol(_) | SignLook::Refusal => Rank::Notable,
            };
            if !matches!(label.sign.look, SignLook::MovingDot | SignLook::Lost) {
                path.widths = label.texts(arrows[0], theme).map(|text| columns(&text)).collect();
                path.widths.dedup();
            }
        }
        Self { trails: flights::place(ring, paths, arrows), labels }
    }

    /// The index of the message at a cell. A click may miss a label by one column.
    pub(super) fn message_at(&self, position: Position) -> Option<usize> {
        let is_clicked = |trail: &&Trail| trail.label.outer(Margin::new(1, 0)).contains(position);
        self.trails.iter().find(is_clicked).map(|trail| self.labels[trail.path].message)
    }

    pub(crate) fn add_trails(&self, theme: &Theme, dots: &mut Dots<Stroke>) {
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
                None => label.sign.wordings(theme)[2].clone(),
            };
            Pen::on(buffer, trail.label, 0, theme)
                .clear_ahead(width)
                .text(&text, label.style(theme));
            // A filled command would mean that the entry is committed.
            if let (SignLook::Chip(term), Some(command)) = (label.sign.look, label.sign.command())
                && let Some(start) = text.rfind(command).filter(|_| !label.is_selected)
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

/// Creates a label for each message. A message that is close behind another of the same kind on its link shares that
/// label.
fn share_labels(messages: Vec<(FlightPath, MessageSign)>) -> (Vec<FlightPath>, Vec<Label>) {
    let mut paths: Vec<FlightPath> = Vec::new();
    let mut labels: Vec<Label> = Vec::new();
    let mut last_on_link = BTreeMap::new();
    for (message, (path, sign)) in messages.into_iter().enumerate() {
        let is_selected = path.rank == Rank::Selected;
        let ahead: Option<usize> = last_on_link.get(&(path.from, path.to)).copied();
        if let Some(ahead) = ahead
            && !(is_selected || labels[ahead].is_selected)
            && (paths[ahead].progress - path.progress).abs() < SHARING_DISTANCE
            && labels[ahead].sign.absorb(&sign)
        {
            continue;
        }
        last_on_link.insert((path.from, path.to), labels.len());
        paths.push(path);
        labels.push(Label { message, sign, is_selected, wordings: Vec::new() });
    }
    (paths, labels)
}

/// Gives the labels their wordings, and shortens them until they fit into `cells_max` cells. The replies `yes` and
/// `no` are shortened last. This depends only on what is in flight, so that labels do not flicker while they move.
fn shorten(labels: &mut [Label], cells_max: u32, theme: &Theme) {
    type Filter = fn(&MessageSign) -> bool;
    for label in labels.iter_mut() {
        label.wordings = label.sign.wordings(theme).into();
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
        let with_words = labels.iter().filter(|label| label.has_word());
        // Each label has an arrow and a gap.
        let cells: u32 = with_words.map(|label| u32::from(columns(&label.wordings[0])) + 2).sum();
        if cells <= cells_max {
            return;
        }
        for label in labels.iter_mut().filter(|it| applies(&it.sign) && !it.is_selected) {
            label.wordings.drain(..label.wordings.len().saturating_sub(kept_count));
            // A red arrow needs no letter.
            if kept_count == 1 && label.sign.look == SignLook::MinorRefusal && theme.has_fills() {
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
        !matches!(self.sign.look, SignLook::Dot | SignLook::MovingDot | SignLook::Lost)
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
            _ if self.is_selected => theme.ask(),
            SignLook::Chip(term) => theme.solid(term).bold(),
            SignLook::Symbol(term) => theme.line(term).bold(),
            // Without colours, only `yes` is in reverse video.
            SignLook::Refusal if !theme.has_fills() => theme.loud(),
            SignLook::Refusal => theme.alarm(),
            SignLook::MinorRefusal | SignLook::Lost => theme.lost().bold(),
            SignLook::Dot | SignLook::MovingDot => theme.text(),
        }
    }

    /// `None` if it has no trail.
    fn stroke(&self, theme: &Theme) -> Option<Stroke> {
        match self.sign.look {
            _ if self.is_selected => Some((theme.loud().bold(), ':')),
            SignLook::Chip(term) | SignLook::Symbol(term) => Some((theme.line(term), ':')),
            SignLook::Refusal => Some((theme.lost(), ':')),
            SignLook::Lost => Some((theme.lost(), '#')),
            SignLook::MinorRefusal | SignLook::Dot | SignLook::MovingDot => None,
        }
    }
}
