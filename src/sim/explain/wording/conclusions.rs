//! Puts a [`Conclusion`] into words.

use super::reads::missing_lease;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::Tally;
use crate::raft::node::event::words::{entries, joined};
use crate::raft::text::number_word;
use crate::sim::cluster::ClusterView;
use crate::sim::explain::facts::conclusions::{Conclusion, Conflict, Rest, SplitVote};
use crate::sim::explain::facts::reads::{Confirmation, LeaseEnd};
use std::cmp::Reverse;

/// The wording of a conclusion.
pub(crate) struct ConclusionWords {
    pub(crate) sentence: String,
    /// A complete sentence that explains it.
    pub(crate) explanation: Option<String>,
    /// Whether the sentence would miss the point without its explanation.
    pub(crate) needs_explanation: bool,
}

impl Conclusion {
    /// `followers` are those of this conclusion, and of all conclusions that are like it. What no longer holds
    /// `now` is told in the past tense.
    pub(crate) fn words(&self, followers: NodeSet, now: ClusterView<'_>) -> ConclusionWords {
        let holds = self.holds_in(now);
        let mut words = match self {
            Self::Rest(rest) => describe_rest(*rest, holds),
            Self::Conflict(conflict) => describe_conflict(conflict, followers),
            Self::SplitVote(split_vote) => describe_split_vote(split_vote, holds),
            Self::Confirmation(reply) => describe_confirmation(*reply, followers),
            Self::LeaseEnd(end) => describe_lease_end(*end, holds, now),
        };
        words.explanation.take_if(|_| !holds);
        words
    }
}

/// The form of "to have" for this many servers.
fn have(count: usize, is_present: bool) -> &'static str {
    match count {
        _ if !is_present => "had",
        1 => "has",
        _ => "have",
    }
}

fn describe_rest(rest: Rest, holds: bool) -> ConclusionWords {
    let Rest { leader, term, servers, commit, last, .. } = rest;
    let followers = servers.difference(NodeSet::from_iter([leader]));
    let is_held_back = commit < last;
    let sentence = if is_held_back || last == Index::ZERO {
        match followers.len() {
            0 if holds => format!("{leader} leads term {term}"),
            0 => format!("{leader} led term {term}"),
            _ if !holds => format!("{} followed {leader} in term {term}", joined(followers)),
            1 => format!("{} follows {leader} in term {term}", joined(followers)),
            _ => format!("{} follow {leader} in term {term}", joined(followers)),
        }
    } else {
        let subject = match servers.len() {
            count @ 3.. if rest.has_all_servers => format!("all {} servers", number_word(count)),
            _ => joined(servers),
        };
        let have = have(servers.len(), holds);
        if rest.ends_with_own_noop {
            format!("{subject} {have} committed {leader}'s no-op")
        } else {
            format!("{subject} {have} committed everything up to #{last}")
        }
    };
    let explanation = if is_held_back {
        let old = entries(commit.next(), last);
        let (is, it) = if commit.next() == last { ("is", "it") } else { ("are", "them") };
        Some(format!(
            "{old} {is} from before {leader}'s term, so {leader} can commit {it} only with a new write (§5.4.2)."
        ))
    } else {
        let who_has = if rest.has_all_servers {
            "every follower has".to_owned()
        } else if rest.reaches_others {
            format!("{} {}", joined(followers), have(followers.len(), true))
        } else {
            "every server that it reaches has".to_owned()
        };
        let has_replicated = !followers.is_empty() && last > Index::ZERO;
        has_replicated.then(|| format!("{leader} leads, and {who_has} all of its entries."))
    };
    ConclusionWords { sentence, explanation, needs_explanation: is_held_back }
}

fn describe_conflict(conflict: &Conflict, followers: NodeSet) -> ConclusionWords {
    let Conflict { leader, deleted, .. } = conflict;
    let message = match conflict.entries {
        Some((first, last)) => format!("an append with {}", entries(first, last)),
        None => "its snapshot".to_owned(),
    };
    let followers = joined(followers);
    ConclusionWords {
        sentence: format!("{leader} sends {message} to {followers}"),
        explanation: Some(format!("To accept it, {followers} would have to delete {deleted}.")),
        needs_explanation: true,
    }
}

fn describe_confirmation(reply: Confirmation, followers: NodeSet) -> ConclusionWords {
    let Confirmation { leader, term, .. } = reply;
    let (verb, subject) = if followers.len() == 1 { ("sends", "It") } else { ("send", "They") };
    ConclusionWords {
        sentence: format!("{} {verb} {leader} a confirmation for the read", joined(followers)),
        explanation: Some(format!(
            "{subject} knew of no term after {term} when {leader}'s heartbeat arrived."
        )),
        needs_explanation: false,
    }
}

fn describe_lease_end(end: LeaseEnd, holds: bool, now: ClusterView<'_>) -> ConclusionWords {
    let leader = end.leader;
    let reason = now.node(leader).and_then(missing_lease);
    ConclusionWords {
        sentence: format!("{leader} {} no lease", have(1, holds)),
        explanation: reason
            .map(|(_, reason)| format!("It must not answer a read at once, because {reason}.")),
        needs_explanation: true,
    }
}

fn describe_split_vote(split_vote: &SplitVote, holds: bool) -> ConclusionWords {
    let count = |tally: &Tally| (tally.counted().len(), tally.voters().len(), tally.to_string());
    let mut tallies = split_vote.tallies.clone();
    tallies.sort_by_key(|it| Reverse(count(it)));
    let clauses = tallies.chunk_by(|a, b| count(a) == count(b)).map(|tied| {
        let votes = tied[0].with_noun("votes");
        let candidates = joined(tied.iter().map(|it| it.server()).collect());
        let each = if tied.len() == 1 { "" } else { " each" };
        format!("{candidates} {} {votes}{each}", have(tied.len(), holds))
    });
    let clauses = clauses.collect::<Vec<_>>().join("; ");
    ConclusionWords {
        sentence: format!(
            "no candidate {} won term {}: {clauses}",
            have(1, holds),
            split_vote.term
        ),
        explanation: Some("No more votes are in flight.".to_owned()),
        needs_explanation: false,
    }
}
