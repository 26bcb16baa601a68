//! Runs a cluster at random up to the arrival of an `AppendEntries`, which the second question is about.

use super::draft::{Draft, Replication};
use super::logs::last_shared;
use super::random::{pick, shuffled};
use crate::raft::ids::{Index, Term};
use crate::raft::rng::SeededRng;
use crate::raft::transport::{AppendEntries, Message};

/// The most messages that the follower gets.
const EXCHANGES_MAX: usize = 7;
const WRITES_MAX: u64 = 3;

/// How the term of the message compares with the follower's term.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MessageTerm {
    /// The follower has heard from a candidate with a higher term.
    Lower,
    Equal,
    /// The follower has missed the leader's election, and every message since.
    Higher,
}

/// Lets a new leader replicate to a follower, and returns moments at which a message is on its way, in a random order.
/// Only the newest message is delivered, so older ones become late. If `commits`, the other followers sometimes catch up.
///
/// For [`MessageTerm::Higher`], nothing reaches the follower, so the leader must be able to win without its vote.
pub(super) fn random_moments(
    start: &Draft,
    Replication { leader, follower }: Replication,
    term: MessageTerm,
    commits: bool,
    rng: &mut SeededRng,
) -> Vec<Draft> {
    let mut draft = start.clone();
    // With small batches, the follower does not always end up with the leader's log, and leaderCommit can lie beyond the
    // message.
    draft.act(format!("flow {leader} {} 1", rng.range(1..=3)));
    draft.act(format!("elect {leader}"));
    if term == MessageTerm::Higher {
        draft.act(format!("drop {leader}->{follower}"));
    }
    draft.count_votes(leader);
    let mut moments = Vec::new();
    for exchange in 0..EXCHANGES_MAX {
        let is_idle = draft.next_message(leader, follower).is_none();
        if draft.write_count() < WRITES_MAX
            && (is_idle || rng.percent(40) || (commits && exchange == 0))
        {
            draft.write(leader);
            if commits && rng.percent(60) {
                draft.act(format!("hold {leader}->{follower}; flush; release; heartbeat {leader}"));
            }
        } else if is_idle {
            break;
        }
        moments.push(draft.clone());
        if term != MessageTerm::Higher {
            draft.act(format!("deliver {leader}->{follower} last"));
            draft.deliver(follower, leader);
        }
    }
    shuffled(rng, moments)
}

/// The arrival of an `AppendEntries`, which is the only message in flight on its link.
pub(super) struct Arrival {
    pub(super) link: Replication,
    pub(super) before: Draft,
    pub(super) after: Draft,
}

impl Arrival {
    /// Keeps one of the messages on the link. For [`MessageTerm::Lower`], the follower first learns of a higher term.
    pub(super) fn at(
        mut before: Draft,
        link: Replication,
        term: MessageTerm,
        rng: &mut SeededRng,
    ) -> Self {
        let Replication { leader, follower } = link;
        while before.messages(leader, follower).count() > 1 {
            let which = if rng.percent(50) { " last" } else { "" };
            before.act(format!("drop {leader}->{follower}{which}"));
        }
        let others: Vec<_> = before.others(leader).filter(|it| *it != follower).collect();
        if term == MessageTerm::Lower {
            let rival = pick(rng, others.iter().copied()).expect("there are other servers");
            before.act(format!("elect {rival}; deliver {rival}->{follower}; drop {rival}->* all; drop {follower}->{rival}"));
        }
        for other in others {
            if before.next_message(leader, other).is_some() {
                before.act(format!("drop {leader}->{other} all"));
            }
        }
        let mut after = before.clone();
        after.deliver(leader, follower);
        Self { link, before, after }
    }

    pub(super) fn message(&self) -> &AppendEntries {
        match self.before.next_message(self.link.leader, self.link.follower) {
            Some(Message::AppendEntries(append)) => append,
            _ => unreachable!("a leader sends nothing but AppendEntries here"),
        }
    }

    /// The term of the message.
    pub(super) fn term(&self) -> Term {
        self.before.term(self.link.leader)
    }

    pub(super) fn sent_terms(&self) -> Vec<Term> {
        self.message().entries.iter().map(|entry| entry.term).collect()
    }

    /// The last index that the message carries or checks.
    pub(super) fn last_covered(&self) -> Index {
        self.message().entries.last_index().unwrap_or(self.message().prev.index)
    }

    /// The follower's last index before the message arrives.
    pub(super) fn old_last(&self) -> Index {
        self.before.last_index(self.link.follower)
    }

    /// The first of the follower's entries that the message deletes.
    pub(super) fn first_deleted(&self) -> Option<Index> {
        let [old, new] = [&self.before, &self.after].map(|it| it.log(self.link.follower));
        let first = last_shared(&old, &new).next();
        (first <= self.old_last()).then_some(first)
    }

    pub(super) fn old_commit(&self) -> Index {
        self.before.server(self.link.follower).commit_index()
    }

    pub(super) fn does_prev_match(&self) -> bool {
        let prev = self.message().prev;
        self.before.server(self.link.follower).log().term_at(prev.index) == Some(prev.term)
    }

    pub(super) fn is_accepted(&self) -> bool {
        self.after.acknowledged(self.link.follower, self.link.leader).is_some()
    }
}
