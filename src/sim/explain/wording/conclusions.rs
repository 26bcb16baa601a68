//! Puts a [`Conclusion`] into words.

use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::Tally;
use crate::raft::node::event::words::entries;
use crate::raft::text::number_word;
use crate::sim::explain::conclusions::{Conclusion, Conflict, Rest, SplitVote};
use crate::sim::explain::logs::joined;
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
    /// `followers` are the receivers of a conflict's message, and of all messages that are like it.
    pub(crate) fn words(&self, followers: NodeSet) -> ConclusionWords {
        match self {
            Self::Rest(rest) => describe_rest(*rest),
            Self::Conflict(conflict) => describe_conflict(conflict, followers),
            Self::SplitVote(split_vote) => describe_split_vote(split_vote),
        }
    }
}

fn describe_rest(rest: Rest) -> ConclusionWords {
    let Rest { leader, term, servers, commit, last, .. } = rest;
    let followers = servers.difference(NodeSet::from_iter([leader]));
    let is_held_back = commit < last;
    let sentence = if is_held_back || last == Index::ZERO {
        match followers.len() {
            0 => format!("{leader} leads term {term}"),
            1 => format!("{} follows {leader} in term {term}", joined(followers)),
            _ => format!("{} follow {leader} in term {term}", joined(followers)),
        }
    } else {
        let subject = match servers.len() {
            1 => format!("{leader} has"),
            count @ 3.. if rest.has_all_servers => {
                format!("all {} servers have", number_word(count))
            }
            _ => format!("{} have", joined(servers)),
        };
        if rest.ends_with_own_noop {
            format!("{subject} committed {leader}'s no-op")
        } else {
            format!("{subject} committed everything up to #{last}")
        }
    };
    let explanation = if is_held_back {
        let old = entries(commit.next(), last);
        let (is, it) = if commit.next() == last { ("is", "it") } else { ("are", "them") };
        Some(format!(
            "{old} {is} from before {leader}'s term, so {leader} can commit {it} only with a new write (§5.4.2)."
        ))
    } else {
        let whom =
            if rest.has_all_servers { "every follower" } else { "every server that it reaches" };
        let has_replicated = !followers.is_empty() && last > Index::ZERO;
        has_replicated.then(|| format!("{leader} leads, and {whom} has all of its entries."))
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

fn describe_split_vote(split_vote: &SplitVote) -> ConclusionWords {
    let count = |tally: &Tally| (tally.counted().len(), tally.voters().len());
    let mut tallies = split_vote.tallies.clone();
    tallies.sort_by_key(|it| Reverse(count(it)));
    let clauses = tallies.chunk_by(|a, b| count(a) == count(b)).map(|tied| {
        let (votes, voters) = count(&tied[0]);
        let candidates = joined(tied.iter().map(|it| it.server()).collect());
        let (has, each) = if tied.len() == 1 { ("has", "") } else { ("have", " each") };
        format!("{candidates} {has} {votes} of {voters} votes{each}")
    });
    let clauses = clauses.collect::<Vec<_>>().join("; ");
    ConclusionWords {
        sentence: format!("no candidate has won term {}: {clauses}", split_vote.term),
        explanation: Some("No more votes are in flight.".to_owned()),
        needs_explanation: false,
    }
}
