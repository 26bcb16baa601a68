//! Puts a [`Comparison`] into words: a caption, and a verdict beside each follower's log.

use super::words;
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::tui::toolkit::picture::{Check, Compared, Comparison, NextIndexMove, PrevEntry};
use crate::tui::toolkit::theme::Theme;
use ratatui::style::Style;

/// The result of a follower's consistency check, for the note beside its log.
pub(crate) struct Verdict {
    pub(crate) follower: NodeId,
    /// From a sentence down to a single word.
    pub(crate) wordings: Vec<String>,
    pub(crate) style: Style,
    /// The sign that stands between the two compared entries, and its wordings, longest first. `None` if the sender no
    /// longer has its entry.
    pub(crate) at_column: Option<(char, Vec<String>)>,
    /// The append has not arrived, so the note has the follower's `matchIndex` instead of a result.
    pub(crate) is_pending: bool,
}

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

    /// Returns the notes for the followers. A `matchIndex` is left out if the table has a column for it.
    pub(crate) fn verdicts(&self, theme: &Theme, has_match_column: bool) -> Vec<Verdict> {
        let Compared::Append { checks, is_reported, .. } = &self.compared else {
            return Vec::new();
        };
        let checks = checks.iter().filter(|check| check.result.is_some() || !has_match_column);
        checks.filter_map(|check| verdict(check, theme, *is_reported)).collect()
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

/// If the outcome is reported elsewhere, the verdict leaves out the sentence that is in that report.
fn verdict(check: &Check, theme: &Theme, is_reported: bool) -> Option<Verdict> {
    let Check { follower, prev: LogPosition { index, term }, result, .. } = *check;
    let prefix = format!("{follower}'s #{index} has term");
    let (sentence, short, word) = match result {
        None => {
            let match_text = format!("matchIndex {}", check.match_index?);
            (format!("{match_text} for {follower}"), match_text, "?")
        }
        Some(PrevEntry::Missing) => {
            (format!("{follower} has no #{index}"), format!("has no #{index}"), "no")
        }
        Some(PrevEntry::OtherTerm(other)) => {
            (format!("{prefix} {other}, not {term}"), format!("no: {other}, not {term}"), "no")
        }
        Some(PrevEntry::SameTerm) => {
            (format!("{prefix} {term} too"), format!("ok: {term} = {term}"), "ok")
        }
        Some(PrevEntry::LogStart) => {
            (format!("any log matches at #0, so {follower}'s does"), "ok: start".to_owned(), "ok")
        }
        Some(PrevEntry::Compacted) => {
            (format!("{follower} found a match"), "ok: match".to_owned(), "ok")
        }
    };
    let is_rejected = result.is_some_and(|entry| !entry.is_match());
    let shorter = is_rejected.then(|| format!("#{index}: no"));
    Some(Verdict {
        follower,
        at_column: check.is_in_senders_log.then(|| at_column(check, theme)),
        wordings: [sentence, short]
            .into_iter()
            .skip((is_reported && result.is_some()).into())
            .chain(shorter)
            .chain([word.to_owned()])
            .collect(),
        style: if is_rejected { theme.lost().bold() } else { theme.loud() },
        is_pending: result.is_none(),
    })
}

fn at_column(check: &Check, theme: &Theme) -> (char, Vec<String>) {
    let Check { follower, prev: LogPosition { index, term }, .. } = *check;
    let differs = theme.differs_sign();
    match check.result {
        None if index == Index::ZERO => {
            ('?', vec![format!("{follower} has yet to check the start")])
        }
        None if check.match_index.is_some() && check.next_index != index.next() => {
            let short = "sent before nextIndex moved";
            ('?', vec![format!("{follower} has yet to check this, {short}"), short.to_owned()])
        }
        None => ('?', vec![format!("{follower} has yet to check this")]),
        Some(PrevEntry::Missing) => (differs, vec![format!("{follower} has no #{index}")]),
        Some(PrevEntry::OtherTerm(other)) => {
            let start = format!("term {term}, but {follower} has");
            (differs, vec![format!("{start} term {other} at #{index}"), format!("{start} {other}")])
        }
        Some(PrevEntry::SameTerm) => {
            let short = format!("both have term {term}");
            ('=', vec![format!("{short} at #{index}"), short])
        }
        Some(PrevEntry::LogStart) => ('=', vec!["any log matches at the start".to_owned()]),
        Some(PrevEntry::Compacted) => ('=', vec![format!("{follower} found a match")]),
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
        return vec![format!("{link}: {fields}"), fields, format!("checks #{}", prev.index)];
    };
    let moved = format!("nextIndex {}", moved.text(theme));
    vec![
        format!("{link}: {moved}, so {fields}"),
        format!("{moved}, so {fields}"),
        format!("{link}: {moved}"),
        moved,
    ]
}

/// The check in the words of Figure 2, longest first: `s1▸s7: prevLogIndex 5, prevLogTerm 4, but s7's #5 has term 2`.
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
    let short_verdict = match result {
        Some(PrevEntry::OtherTerm(other_term)) => format!("{follower}'s is {other_term}"),
        Some(PrevEntry::SameTerm) => format!("{follower}'s is {term}"),
        _ => verdict.clone(),
    };
    let fields = format!("prevLogIndex {index}, prevLogTerm {term}");
    vec![
        format!("{link}: {fields}{connective} {verdict}"),
        format!("{fields}{connective} {verdict}"),
        format!("{fields}; {short_verdict}"),
        format!("#{index}, term {term}{connective} {verdict}"),
        if result.is_some() { verdict } else { format!("{verdict} #{index}") },
    ]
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
        format!("{fields}; {voter_end}"),
        format!("{fields}; {voter}'s log ends at #{}", voter_last.index),
        "compared for the vote".to_owned(),
    ]
}
