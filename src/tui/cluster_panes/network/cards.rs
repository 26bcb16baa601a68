//! Draws the servers in the Network pane. Each is a card with its name, its role or vote, and its election timer as a
//! bar:
//!
//! ```text
//!  ● s2
//!  voted s1
//!  ━━━━── 15
//! ```
//!
//! With leases on, a leader has its lease in place of the timer.
//! The selected server's card has a mark before its name. All cards have the same size. It depends on the area and the
//! number of servers, never on a server's state.

use super::card_text::{
    election_wordings, followed_leader, last_entry_wordings, mixes_terms, role_wordings,
};
use super::regions::Regions;
use crate::raft::ids::Index;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::role;
use crate::tui::state::Scene;
use crate::tui::toolkit::pen::{Pen, columns, digits, wipe};
use crate::tui::toolkit::picture::{Timer, TimerState};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::ring::seats::CARD_GAP_WIDTH;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::picture::timers::lease;
use crate::tui::view_model::{ServerStatus, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect, Size};
use ratatui::style::Style;

/// The sizes of a card, largest first. Each comes with the percentage of the area that the cards may cover, and the columns
/// that must remain between two cards side by side, because the messages need the rest.
const SIZES: [(Size, u32, u16); 9] = [
    (Size::new(20, 5), 22, CARD_GAP_WIDTH),
    (Size::new(17, 4), 28, CARD_GAP_WIDTH),
    (Size::new(14, 3), 33, CARD_GAP_WIDTH),
    (Size::new(12, 3), 36, CARD_GAP_WIDTH),
    (Size::new(9, 3), 40, CARD_GAP_WIDTH),
    (Size::new(12, 2), 33, CARD_GAP_WIDTH),
    (Size::new(9, 2), 40, CARD_GAP_WIDTH),
    (Size::new(8, 2), 40, 6),
    (Size::new(10, 1), 40, CARD_GAP_WIDTH),
];
/// The sizes on a ring that stands alone, largest first. A fourth row is for the last entry.
const DETAILED_SIZES: [Size; 7] = [
    Size::new(24, 5),
    Size::new(20, 4),
    Size::new(16, 4),
    Size::new(14, 4),
    Size::new(16, 3),
    Size::new(14, 3),
    Size::new(12, 3),
];
const DETAILED_PERCENT_MAX: u32 = 36;
/// Fallbacks if none of [`SIZES`] fits. The first shows the timer as a number, the second only the symbol and the name.
/// Such cards may touch.
const SIZE_WITHOUT_BAR: Size = Size::new(7, 1);
const SIZE_MIN: Size = Size::new(4, 1);
/// Below this width, a card needs an extra column for its closing bracket.
const WIDTH_WITH_MARGINS: u16 = 12;
/// From this width on, the term is shown beside the name.
const WIDTH_FOR_TERM: u16 = 14;
/// The width of `voted s1`. On a narrower card, the symbol and the name have no space between them.
const TEXT_WIDTH_USUAL: u16 = 8;
/// The columns of `▸s1`, `2/9` and a timer's number with the space before it.
const FIELD_WIDTH: u16 = 3;
/// The most digits of a timer's number.
const TICKS_WIDTH_MAX: u16 = 4;
/// The width of `lease━━━`.
const LEASE_WIDTH_MIN: u16 = 8;

/// Places the cards on the ring, keeping each group of a partition together.
pub(super) fn arrange(view: &View<'_>, regions: &Regions, area: Rect) -> Ring {
    let count = view.cluster.node_count();
    let mut size = detailed_size(view, area).unwrap_or_else(|| card_size(count, area));
    if view.theme.needs_brackets() && size.width < WIDTH_WITH_MARGINS {
        size.width += 1;
    }
    let mut ring = Ring::new(count, size, area);
    let (previous_order, fraction) = view.reseating.unwrap_or((&regions.order, 1.0));
    ring.seat(previous_order, &regions.order, fraction);
    // Build a partition's walls only after the cards have finished moving to their new seats.
    if view.reseating.is_none() && !regions.is_preview {
        ring.build_walls(&regions.groups);
    }
    ring
}

/// Whether the ring is the whole picture, so that the cards must say what the servers' table otherwise would.
fn stands_alone(view: &View<'_>) -> bool {
    view.frame.scene() == Some(Scene::Election)
}

/// The size of the cards on a ring that stands alone. `None` if no such size fits.
fn detailed_size(view: &View<'_>, area: Rect) -> Option<Size> {
    let count = view.cluster.node_count();
    let has_entries = view.last_index() > Index::ZERO;
    let fits = |size: &Size| {
        let ring = Ring::new(count, *size, area);
        (size.height != 4 || has_entries)
            && 2 * size.width + 2 <= area.width
            && ring.covered_percent() <= DETAILED_PERCENT_MAX
            && ring.has_gaps(Margin::new(2, 1))
    };
    DETAILED_SIZES.into_iter().filter(|_| stands_alone(view)).find(fits)
}

fn card_size(count: usize, area: Rect) -> Size {
    let widened_for_names =
        |size: Size| Size { width: size.width + digits(count as u64) - 1, ..size };
    let fits = |(size, percent_max, gap_min): &(Size, u32, u16)| {
        let size = widened_for_names(*size);
        let width = if count > 2 { 2 * size.width + gap_min } else { size.width };
        let ring = Ring::new(count, size, area);
        width <= area.width
            && size.height <= area.height
            && ring.covered_percent() <= *percent_max
            && ring.has_gaps(Margin::new(2, 1))
    };
    let keeps_cards_apart =
        |size: &Size| Ring::new(count, widened_for_names(*size), area).has_gaps(Margin::new(1, 0));
    let regular_size = SIZES.into_iter().find(fits).map(|(size, ..)| size);
    widened_for_names(
        regular_size.or(Some(SIZE_WITHOUT_BAR).filter(keeps_cards_apart)).unwrap_or(SIZE_MIN),
    )
}

pub(super) fn draw(view: &View<'_>, ring: &Ring, buffer: &mut Buffer) {
    let mixes_terms = mixes_terms(view);
    for (node, area) in view.cluster.nodes().zip(&ring.cards) {
        if ring.is_legible(node.id()) {
            let card = Card::new(view, node, *area, mixes_terms);
            if view.shows().selection && view.is_selected(node.id()) {
                card.draw_selected(ring.area, buffer);
            } else {
                card.draw(buffer);
            }
        }
    }
}

/// The areas that the cards cover, in server order. The selected card's area includes its mark.
pub(super) fn covered_areas(view: &View<'_>, ring: &Ring) -> Vec<Rect> {
    let mut areas = ring.cards.clone();
    let selected = &mut areas[view.selected().id().slot()];
    let (mark, card) = mark_and_card(*selected, ring.area, view.theme);
    *selected = mark.union(card);
    areas
}

/// Places the mark of the selection in the card's first column, or before it if that column has text. Returns the areas
/// of both.
fn mark_and_card(mut card: Rect, pane: Rect, theme: &Theme) -> (Rect, Rect) {
    let mut mark = Rect { width: 1, height: 1, ..card };
    if left_margin(card, theme) == 0 {
        // The smallest cards may touch, but end in a blank column.
        if card.width == SIZE_MIN.width {
            card.x += 1;
            card.width -= 1;
        } else if card.x == pane.x {
            card.x += 1;
        } else {
            mark.x -= 1;
        }
    }
    (mark, card)
}

fn left_margin(card: Rect, theme: &Theme) -> u16 {
    u16::from(card.height > 1 || theme.needs_brackets())
}

/// The wordings of a row, longest first, and their style.
type CardLine = (Vec<String>, Style);

struct Card<'v, 'a> {
    view: &'v View<'a>,
    node: NodeView<'a>,
    area: Rect,
    /// The theme for text on the card's own background.
    theme: Theme,
    status: ServerStatus,
    title_style: Style,
    body_style: Style,
    /// The server's tally or vote, longest wording first.
    votes: Vec<String>,
    mixes_terms: bool,
}

impl<'v, 'a> Card<'v, 'a> {
    fn new(view: &'v View<'a>, node: NodeView<'a>, area: Rect, mixes_terms: bool) -> Self {
        let theme = view.theme.on_fill();
        let status = view.server_status(node);
        let term = node.hard_state().term;
        let plain = theme.text().patch(theme.card());
        let (title_style, body_style) = match status {
            _ if !view.sees(node.id()) => (plain.patch(theme.track()), plain),
            ServerStatus::Leader => (theme.solid(term), theme.solid(term)),
            ServerStatus::Stale | ServerStatus::Alone(_) => (theme.solid(term), plain),
            ServerStatus::Follower => (theme.follower(term), plain),
            ServerStatus::Candidate | ServerStatus::PreCandidate => (theme.candidate(), plain),
            ServerStatus::Down | ServerStatus::Damaged => {
                (theme.lost().patch(theme.track()), plain)
            }
            _ => (plain.patch(theme.track()), plain),
        };
        let votes = if view.sees(node.id()) { election_wordings(view, node) } else { Vec::new() };
        Self { view, node, area, theme, status, title_style, body_style, votes, mixes_terms }
    }

    /// Draws the card with the mark of the selection.
    fn draw_selected(mut self, pane: Rect, buffer: &mut Buffer) {
        let mark;
        (mark, self.area) = mark_and_card(self.area, pane, &self.theme);
        self.draw(buffer);
        let theme = self.view.theme;
        wipe(mark, buffer);
        Pen::on(buffer, mark, 0, theme).symbol(theme.signs.selected, theme.loud());
    }

    fn draw(&self, buffer: &mut Buffer) {
        wipe(self.area, buffer);
        let (open, close) = if self.theme.needs_brackets() { ('[', ']') } else { (' ', ' ') };
        let inner_width = self.area.width.saturating_sub(2);
        for row in 0..self.area.height {
            let style = if row == 0 { self.title_style } else { self.body_style };
            let mut pen = Pen::on(buffer, self.area, row, &self.theme);
            pen.symbol(open, style).repeat(' ', inner_width, style).symbol(close, style);
        }
        if !self.view.sees(self.node.id()) {
            // From one server's viewpoint, another server is only a name.
            self.pen(0, buffer).text(&self.node.id().to_string(), self.title_style);
            return;
        }
        let last_row = self.area.height.saturating_sub(1);
        if last_row == 0 {
            self.draw_single_row(&mut self.pen(0, buffer));
            return;
        }
        self.draw_title(&mut self.pen(0, buffer));
        let mut lines = self.lines().into_iter();
        let timer = self.view.timers().timer(self.node.id());
        for row in 1..=last_row {
            let mut pen = self.pen(row, buffer);
            if let Some(timer) = timer.filter(|_| row == last_row) {
                // A last entry that has no row of its own shares the timer's.
                if stands_alone(self.view) && self.area.height == 3 {
                    let shortest =
                        last_entry_wordings(self.view, self.node).pop().unwrap_or_default();
                    if !shortest.is_empty() {
                        pen.text(&shortest, self.body_style).skip(1);
                    }
                }
                self.draw_timer(timer, &[], &mut pen);
            } else if let Some(lease) = lease(self.node).filter(|_| row == last_row) {
                self.draw_lease(lease, &mut pen);
            } else if let Some((wordings, style)) = lines.next() {
                pen.text(&words::first_that_fits(wordings, pen.room()), style);
            }
        }
    }

    /// A pen on the part of a row that may have text. The first column is blank, except on a one-row card. Brackets take the
    /// first and the last column.
    fn pen<'b>(&self, row: u16, buffer: &'b mut Buffer) -> Pen<'b> {
        let has_brackets = self.theme.needs_brackets();
        let left = left_margin(self.area, &self.theme);
        let width = self.area.width.saturating_sub(left + u16::from(has_brackets));
        Pen::on(buffer, Rect { x: self.area.x + left, width, ..self.area }, row, &self.theme)
    }

    /// The blank columns after a text that is aligned to the right.
    fn right_margin(&self) -> u16 {
        u16::from(self.area.height > 1 && !self.theme.needs_brackets())
    }

    fn draw_name(&self, is_spaced: bool, pen: &mut Pen<'_>) {
        let (symbol, _) = role::symbol_and_label(self.view, self.node);
        let name = format!("{symbol}{}{}", if is_spaced { " " } else { "" }, self.node.id());
        pen.text(&name, self.title_style.bold());
    }

    /// Draws the name, and beside it the term, or the vote if the card has no row for that.
    fn draw_title(&self, pen: &mut Pen<'_>) {
        self.draw_name(pen.room() >= TEXT_WIDTH_USUAL, pen);
        if stands_alone(self.view) && self.view.is_out_unawares(self.node) {
            pen.text(" out", self.title_style.bold());
        }
        let term = self.node.hard_state().term;
        let is_in_mixed_election = self.mixes_terms && !self.votes.is_empty();
        let wordings = if self.area.height == 2 {
            self.votes.clone()
        } else if stands_alone(self.view) || (is_in_mixed_election && !self.has_term_row()) {
            vec![format!("term {term}"), format!("t{term}")]
        } else if self.area.width >= WIDTH_FOR_TERM && !self.has_term_row() {
            vec![format!("term {term}")]
        } else {
            Vec::new()
        };
        let Some(text) = wordings.into_iter().find(|text| columns(text) < pen.room()) else {
            return;
        };
        let width = (columns(&text) + self.right_margin()).min(pen.room() - 1);
        pen.go_to_last(width).text(&text, self.title_style.not_bold());
    }

    /// Whether the term gets its own row: on the largest card, or if there is no bar.
    fn has_term_row(&self) -> bool {
        let has_bar =
            self.view.timers().timer(self.node.id()).is_some() || lease(self.node).is_some();
        self.area.height > 4 || !has_bar
    }

    /// The texts below the name. Those that do not fit above the timer are left out.
    fn lines(&self) -> Vec<CardLine> {
        let role = (role_wordings(self.view, self.node), self.role_style());
        let term = self.node.hard_state().term;
        let term = (vec![format!("term {term}"), format!("t{term}")], self.body_style);
        let votes = (self.votes.clone(), self.emphasis());
        if stands_alone(self.view) {
            return self.detailed_lines(role, votes);
        }
        let leader = Vec::from_iter(followed_leader(self.view, self.node));
        match self.area.height {
            3 if self.shows_election() => vec![votes, term],
            4.. if !self.votes.is_empty() => vec![role, votes, term],
            4.. if !leader.is_empty() => vec![role, (leader, self.body_style), term],
            _ if self.has_term_row() => vec![role, term],
            _ => vec![role],
        }
    }

    /// The role, the vote and the last entry. The term is in the title.
    fn detailed_lines(&self, role: CardLine, (mut votes, style): CardLine) -> Vec<CardLine> {
        let mut lines = Vec::new();
        if self.area.height > 4 || !self.shows_election() {
            lines.push(role);
        } else if self.view.gathers_votes(self.node) {
            let with_role = votes.iter().map(|tally| format!("{} {tally}", role.0[0]));
            votes = with_role.chain(votes.iter().cloned()).collect();
        }
        if self.shows_election() {
            lines.push((votes, style));
        }
        lines.push((last_entry_wordings(self.view, self.node), self.body_style));
        lines
    }

    /// Whether the vote or the tally takes the place of the role, if only one of them fits.
    fn shows_election(&self) -> bool {
        !self.votes.is_empty() && self.node.is_up() && !self.node.is_paused()
    }

    fn emphasis(&self) -> Style {
        if self.status == ServerStatus::Leader { self.body_style.bold() } else { self.theme.loud() }
    }

    fn role_style(&self) -> Style {
        match self.status {
            ServerStatus::Follower => self.body_style,
            ServerStatus::Down | ServerStatus::Damaged => self.theme.lost().bold(),
            _ => self.emphasis().bold(),
        }
    }

    /// Draws `●s2 ━━─ 15`. A vote or a tally replaces the number. Without a timer, the role is shown.
    fn draw_single_row(&self, pen: &mut Pen<'_>) {
        self.draw_name(false, pen);
        if pen.room() <= FIELD_WIDTH {
            return;
        }
        pen.clear_style_ahead(pen.room()).symbol(' ', self.body_style);

        let (wordings, style) = match self.view.timers().timer(self.node.id()) {
            Some(timer) => return self.draw_timer(timer, &self.votes, pen),
            None if self.shows_election() => (self.votes.clone(), self.emphasis()),
            None => (role_wordings(self.view, self.node), self.role_style()),
        };
        let width = pen.room();
        pen.left(&words::first_that_fits(wordings, width), width, self.body_style.patch(style));
    }

    /// Draws the bar, and after it the ticks left, or else the first of `replacements` that fits there.
    fn draw_timer(&self, timer: Timer, replacements: &[String], pen: &mut Pen<'_>) {
        let theme = &self.theme;
        let (bar_style, number_style) = match timer.state {
            TimerState::Running => (theme.timer(self.node.hard_state().term), theme.text()),
            TimerState::First if theme.needs_brackets() => (theme.loud(), theme.ask()),
            TimerState::First => (theme.loud().bold(), theme.loud().bold()),
            TimerState::Stopped => (theme.faint(), theme.label()),
        };
        let field_width = (digits(timer.scale).min(TICKS_WIDTH_MAX) + 1).max(FIELD_WIDTH);
        let length = pen.room().saturating_sub(field_width + self.right_margin());
        let filled = |elapsed, steps| filled_steps(timer, elapsed, steps);
        self.draw_bar(length, filled, bar_style, pen);
        let width = field_width.min(pen.room());
        if let Some(text) = replacements.iter().find(|text| (1..=width).contains(&columns(text))) {
            pen.right(text, width, self.body_style.patch(theme.loud()));
        } else {
            pen.symbol(' ', self.body_style);
            pen.number(
                timer.ticks_left,
                width.saturating_sub(1),
                self.body_style.patch(number_style),
            );
        }
    }

    /// Draws `lease ━━━─ 5`, or `no lease`. The bar has a scale of its own, because a lease is much shorter than a timer.
    fn draw_lease(&self, lease: Timer, pen: &mut Pen<'_>) {
        let Timer { ticks_left, scale, .. } = lease;
        if ticks_left == 0 {
            let wordings = ["no lease".to_owned(), "none".to_owned()];
            pen.text(&words::first_that_fits(wordings, pen.room()), self.body_style);
            return;
        }
        let room = pen.room();
        let number_width = digits(scale).min(TICKS_WIDTH_MAX);
        let after_bar = 1 + number_width + self.right_margin();
        // Without its label, the bar would be taken for an election timer. So the number is dropped first.
        let has_number = room >= LEASE_WIDTH_MIN + after_bar;
        let label = if room > LEASE_WIDTH_MIN + after_bar { "lease " } else { "lease" };
        pen.text(label, self.body_style);
        let length = pen.room().saturating_sub(if has_number { after_bar } else { 0 });
        let filled = |elapsed, steps| filled_steps(lease, elapsed, steps);
        self.draw_bar(length, filled, self.body_style, pen);
        if has_number {
            pen.symbol(' ', self.body_style).number(
                ticks_left,
                number_width,
                self.body_style.bold(),
            );
        }
    }

    /// Draws a bar of `length` columns. `filled` takes the elapsed fraction of a tick and a number of steps, and returns how
    /// many of them are filled.
    fn draw_bar(
        &self,
        length: u16,
        filled: impl Fn(f64, u16) -> u16,
        style: Style,
        pen: &mut Pen<'_>,
    ) {
        let [whole, half, empty] =
            if self.theme.is_ascii() { ['=', '-', '.'] } else { ['━', '╸', '─'] };
        let halves = filled(self.view.clock.elapsed.unwrap_or(0.0), 2 * length);
        let [bar_style, track_style] =
            [style, self.theme.rule()].map(|it| self.body_style.patch(it));
        pen.repeat(whole, halves / 2, bar_style).repeat(half, halves % 2, bar_style);
        pen.repeat(empty, length - halves.div_ceil(2), track_style);
    }
}

/// How many of a bar's `steps` are filled, when the fraction `elapsed` of the next tick has passed. A time that has not run
/// out fills at least one step.
#[expect(clippy::cast_precision_loss, reason = "it is a length on the screen")]
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "at most `steps`")]
fn filled_steps(timer: Timer, elapsed: f64, steps: u16) -> u16 {
    let passed = if timer.state == TimerState::Stopped { 0.0 } else { elapsed };
    let share = (timer.ticks_left as f64 - passed) / timer.scale as f64;
    ((share * f64::from(steps)).ceil() as u16).max(1).min(steps)
}
