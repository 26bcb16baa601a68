//! Looks up the figures of the extended Raft paper. Figure N is the built-in play `figure-N`.

use super::shipped::{ShippedPlay, shipped_play};

/// How many figures the paper has.
pub const COUNT: u8 = 16;

const PREFIX: &str = "figure-";

/// The play of a figure.
pub fn numbered(number: u8) -> Option<&'static ShippedPlay> {
    shipped_play(&format!("{PREFIX}{number}"))
}

/// The play for a figure name such as `fig. 4`. See [`number_in`] for the accepted spellings.
pub fn named(text: &str) -> Option<&'static ShippedPlay> {
    numbered(number_in(text)?)
}

/// The number in `figure-4`, `Figure 4`, `fig. 4` or `fig4`, whether or not the paper has such a figure.
pub fn number_in(text: &str) -> Option<u8> {
    let text = text.trim().to_lowercase();
    let rest = text.strip_prefix("figure").or_else(|| text.strip_prefix("fig"))?;
    let digits = rest.trim_start_matches([' ', '.', '-', '_']).trim_end_matches([':', '.', ',']);
    digits.parse().ok()
}

/// Whether a play shows a figure. Figure 8 has a play for each of its two endings.
pub fn is_figure(play: &ShippedPlay) -> bool {
    play.name.starts_with(PREFIX)
}
