//! Puts a [`Comparison`] into words: a caption, and a verdict beside each follower's log.

use super::words;
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::tui::toolkit::picture::{Check, Compared, Comparison, NextIndexMove, PrevEntry};
use crate::tui::toolkit::theme::Theme;

impl Comparison {
    /// The longest caption that fits.
    pub(crate) fn caption(&self, theme: &Theme, width: u16) -> String {
        let link = format!("{}{}{}", self.sender, theme.signs.next, self.receiver);
        let captions = match &self.compared {
            Compared::Vote { candidate_last, voter_last } => {
                vote_captions(&link, self.receiver, *candidate_last, *voter_last)
            }
            Compared::Append { prev, checks, next_index_move, is_reported } => {
                match checks.iter().find(|check| check.follower == self.receiver) {
                    Some(check) if !is_reported => check_captions(&link, check),
                    _ => captions_without_verdict(&link, *prev, *next_index_move, theme),
                }
            }
        };
        words::first_that_fits(captions, width)
    }

    /// The result of a follower's consistency check. Until it has made the check, the leader's `matchIndex` for it.
    pub(crate) fn verdict(&self, follower: NodeId) -> Option<String> {
        let Compared::Append { checks, .. } = &self.compared else { return None };
        let check = checks.iter().find(|check| check.follower == follower)?;
        let LogPosition { index, term } = check.prev;
        let prefix = format!("{follower}'s #{index} has term");
        Some(match check.result {
            None => format!("matchIndex {} for {follower}", check.match_index?),
            Some(PrevEntry::Missing) => format!("{follower} has no #{index}"),
            Some(PrevEntry::OtherTerm(other)) => format!("{prefix} {other}, not {term}"),
            Some(PrevEntry::SameTerm) => format!("{prefix} {term} too"),
            Some(PrevEntry::LogStart) => format!("any log matches at #0, so {follower}'s does"),
            Some(PrevEntry::Compacted) => format!("{follower} found a match"),
        })
    }
}

impl NextIndexMove {
    /// `6 → 5`, or `back to 5`.
    pub(crate) fn text(self, theme: &Theme) -> String {
        match self.from {
            Some(from) => {
                format!("{from} {} {}", if theme.is_ascii() { "->" } else { "→" }, self.to)
            }
            None => format!("back to {}", self.to),
        }
    }
}

/// Captions that say only how nextIndex has moved, and what is compared.
fn captions_without_verdict(
    link: &str,
    prev: LogPosition,
    next_index_move: Option<NextIndexMove>,
    theme: &Theme,
) -> Vec<String> {
    let fields = format!("prevLogIndex {}, prevLogTerm {}", prev.index, prev.term);
    let Some(moved) = next_index_move else {
        return vec![format!("{link}: {fields}"), fields];
    };
    let moved = format!("nextIndex {}", moved.text(theme));
    vec![format!("{link}: {moved}, so {fields}"), format!("{link}: {moved}")]
}

/// The check in the words of Figure 2: `s1▸s7: prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2`.
fn check_captions(link: &str, check: &Check) -> Vec<String> {
    let Check { follower, prev: LogPosition { index, term }, result, .. } = *check;
    let (connective, verdict) = match result {
        None => (";", format!("{follower} must check")),
        Some(PrevEntry::Missing) => (", but", format!("{follower} has no #{index}")),
        Some(PrevEntry::OtherTerm(other_term)) => {
            (", but", format!("{follower}'s #{index} has term {other_term}"))
        }
        Some(PrevEntry::SameTerm) => (", and", format!("{follower}'s #{index} has term {term}")),
        Some(PrevEntry::LogStart) => (", so", "any log matches".to_owned()),
        Some(PrevEntry::Compacted) => (", and", format!("{follower} found a match")),
    };
    let full = format!("prevLogIndex {index}, prevLogTerm {term}{connective} {verdict}");
    vec![format!("{link}: {full}"), full, format!("#{index}, term {term}{connective} {verdict}")]
}

fn vote_captions(
    link: &str,
    voter: NodeId,
    last: LogPosition,
    voter_last: LogPosition,
) -> Vec<String> {
    let fields = format!("lastLogIndex {}, lastLogTerm {}", last.index, last.term);
    let voter_end = match voter_last {
        LogPosition { index: Index::ZERO, .. } => format!("{voter}'s log is empty"),
        LogPosition { index, term } => {
            format!("{voter}'s last entry is #{index}, from term {term}")
        }
    };
    vec![
        format!("{link}: {fields}; {voter_end}"),
        format!("{fields}; {voter}'s log ends at #{}", voter_last.index),
        fields,
    ]
}
