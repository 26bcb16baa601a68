//! Chooses the arrow on a message's label. There are only eight arrow characters, or four in ASCII, so some positions
//! have no arrow that points clearly at the receiver's card.

use crate::tui::toolkit::dots::{Bounds, Point};
use crate::tui::toolkit::theme::Theme;
use std::f64::consts::FRAC_1_SQRT_2 as DIAGONAL;

/// The largest angle by which an arrow may miss its receiver's card, in radians.
const MISS_MAX: f64 = 0.35;
/// If an arrow misses its receiver, it must miss every other card by this much more, in radians.
const ANGLE_MARGIN_MIN: f64 = 0.2;
/// A length in dots that is enough to leave any screen.
const RAY_LENGTH: f64 = 2000.0;

#[derive(Clone, Copy)]
pub(crate) struct Arrow {
    pub(crate) symbol: char,
    /// Whether the arrow is drawn before the label's text instead of after it.
    pub(crate) is_leading: bool,
    /// A vector of length 1.
    direction: Point,
}

const fn arrow(symbol: char, direction: Point) -> Arrow {
    let is_leading = direction.0 < 0.0 || direction.1 <= -1.0;
    Arrow { symbol, is_leading, direction }
}

const UNICODE: [Arrow; 8] = [
    arrow('→', (1.0, 0.0)),
    arrow('↓', (0.0, 1.0)),
    arrow('←', (-1.0, 0.0)),
    arrow('↑', (0.0, -1.0)),
    arrow('↘', (DIAGONAL, DIAGONAL)),
    arrow('↙', (-DIAGONAL, DIAGONAL)),
    arrow('↖', (-DIAGONAL, -DIAGONAL)),
    arrow('↗', (DIAGONAL, -DIAGONAL)),
];
const ASCII: [Arrow; 4] = [
    arrow('>', (1.0, 0.0)),
    arrow('v', (0.0, 1.0)),
    arrow('<', (-1.0, 0.0)),
    arrow('^', (0.0, -1.0)),
];

/// How an arrow relates to a card. A smaller value means that it points at the card more clearly.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Aim {
    /// The arrow's ray enters the card after this fraction of its length.
    Hit(f64),
    /// The ray passes the card's nearest corner at this angle.
    Miss(f64),
}

impl Arrow {
    pub(crate) fn all(theme: &Theme) -> &'static [Self] {
        if theme.is_ascii() { &ASCII } else { &UNICODE }
    }

    /// Returns the cosine of the angle between the arrow and the vector from `cell` to `target`.
    pub(super) fn alignment(self, cell: Point, target: Point) -> f64 {
        let (x, y) = (target.0 - cell.0, target.1 - cell.1);
        let ahead = x * self.direction.0 + y * self.direction.1;
        let aside = x * self.direction.1 - y * self.direction.0;
        ahead / (ahead * ahead + aside * aside).sqrt().max(f64::EPSILON)
    }

    /// Whether a reader who follows the arrow from its cell arrives at the card `cards[receiver]`, and at no other.
    pub(super) fn points_at(self, cell: Point, receiver: usize, cards: &[Bounds]) -> bool {
        let own = self.aim(cell, cards[receiver]);
        if own > Aim::Miss(MISS_MAX) {
            return false;
        }
        let alignment = |card: Bounds| self.alignment(cell, card.centre());
        let prefers_receiver_to = |other: Bounds| match (own, self.aim(cell, other)) {
            (Aim::Hit(own), Aim::Hit(behind)) => own < behind,
            (Aim::Miss(_), Aim::Hit(_)) => false,
            (Aim::Miss(own), Aim::Miss(angle)) if angle < own + ANGLE_MARGIN_MIN => false,
            (_, Aim::Miss(_)) => alignment(other) < alignment(cards[receiver]),
        };
        cards.iter().enumerate().all(|(slot, card)| slot == receiver || prefers_receiver_to(*card))
    }

    fn aim(self, cell: Point, card: Bounds) -> Aim {
        let (x, y) = self.direction;
        if let Some((entry, _)) =
            card.clip((cell, (cell.0 + x * RAY_LENGTH, cell.1 + y * RAY_LENGTH)))
        {
            return Aim::Hit(entry);
        }
        let alignments = card.corners().map(|corner| self.alignment(cell, corner));
        Aim::Miss(alignments.into_iter().fold(-1.0, f64::max).min(1.0).acos())
    }
}
