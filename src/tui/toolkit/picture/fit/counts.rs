//! Words a count towards a majority, and draws its meter: a slot for each voter, and a mark after those that are needed.

use crate::raft::ids::Term;
use crate::raft::node::event::words::count;
use crate::tui::toolkit::picture::placed::{Ink, Phrase};
use crate::tui::toolkit::picture::{Count, Voters};
use crate::tui::toolkit::theme::Theme;

/// `has 2 votes`, or `knows of 1 copy of #4`.
pub(super) struct Counted {
    pub(super) count: Count,
    pub(super) verb: &'static str,
    /// The singular and the plural.
    pub(super) nouns: [&'static str; 2],
    pub(super) object: String,
    /// The term whose colour the filled slots have.
    pub(super) term: Term,
}

impl Counted {
    /// `2 votes`.
    pub(super) fn amount(&self) -> String {
        let [singular, plural] = self.nouns;
        count(self.count.counted.len() as u64, singular, plural)
    }
}

/// The count with its meter, unless the majority is hidden, and the count alone.
pub(super) fn wordings(counted: &Counted, theme: &Theme) -> (Option<Phrase>, Phrase) {
    let Counted { count, verb, nouns: [singular, plural], object, .. } = counted;
    let amount = Phrase::of(format!("{verb} "), Ink::Text)
        .and(counted.amount(), Ink::Strong)
        .and(object, Ink::Text);
    let meter = |voters: Option<Voters>| meter(counted, voters?, theme);
    if count.is_joint() {
        let meters = meter(count.voters).zip(meter(count.new_voters)).map(|(old, new)| {
            amount.clone().and(": old", Ink::Text).then(&old).and("  new", Ink::Text).then(&new)
        });
        return (meters, amount.and(format!(": {count}"), Ink::Text));
    }
    let Some(needed) = count.needed() else { return (None, amount) };
    let words = amount.and(format!(", needs {needed}"), Ink::Text);
    // The meter stays in its place when the noun changes.
    let padding = if count.counted.len() == 1 { plural.len() - singular.len() } else { 0 };
    let padded = words.clone().and(" ".repeat(padding + 1), Ink::Text);
    (meter(count.voters).map(|meter| padded.then(&meter)), words)
}

/// Each slot follows a space. `None` if the majority is hidden.
fn meter(counted: &Counted, voters: Voters, theme: &Theme) -> Option<Phrase> {
    let needed = voters.needed?;
    let mut servers = counted.count.counted.intersection(voters.servers).iter();
    let mut meter = Phrase::default();
    for slot in 0..voters.servers.len() {
        if slot == needed {
            meter = meter.and(format!(" {}", theme.signs.majority), Ink::Text);
        }
        meter = meter.and(" ", Ink::Text);
        meter = match servers.next() {
            Some(server) => meter.and(server.to_string(), Ink::Solid(counted.term)),
            None => meter.and(theme.signs.free.to_string().repeat(2), Ink::Grey),
        };
    }
    Some(meter)
}
