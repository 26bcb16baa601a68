//! The fourth question: given the values of `matchIndex`, what is the leader's `commitIndex` after a reply?

use super::draft::{Draft, WrongChoice};
use super::random::pick;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::event::words::entries;
use crate::raft::node::{RuleName, Rules, Tally};
use crate::raft::rng::SeededRng;
use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;

/// The most entries that the leader appends, and how often it appends one while a reply is in flight.
const WRITES_MAX: u64 = 3;
const WRITE_PERCENT: u64 = 15;
/// How many random orders are tried.
const ORDERS_MAX: usize = 8;

/// The moment before a leader gets a reply that acknowledges entries.
struct Reply {
    draft: Draft,
    leader: NodeId,
    follower: NodeId,
    acknowledged: Index,
}

/// Returns `None` if no random order of replies suits the question.
pub(super) fn question(
    start: &Draft,
    leader: NodeId,
    does_commit_advance: bool,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let elected = start.after_election(leader);
    (0..ORDERS_MAX).find_map(|_| try_order(elected.clone(), leader, does_commit_advance, rng))
}

/// Lets a new leader append and replicate in a random order, up to a reply that a mistake would misjudge. That reply commits
/// an entry if `does_commit_advance`, and otherwise puts an entry from an earlier term on a majority. Returns `None` if
/// no such reply comes.
fn try_order(
    mut draft: Draft,
    leader: NodeId,
    does_commit_advance: bool,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let first_own = draft.server(leader).log().last_index().next();
    let mut writes = 0;
    loop {
        let servers = draft.view().nodes().map(NodeView::id);
        let waiting = servers.filter(|it| draft.next_message(leader, *it).is_some());
        let follower = pick(rng, waiting)?;
        draft.deliver(leader, follower);
        // Writes that come at different moments make the values of matchIndex differ.
        if writes < WRITES_MAX && rng.percent(WRITE_PERCENT) {
            writes += 1;
            draft.act(format!("submit {leader} x={writes}"));
        }
        if let Some(acknowledged) = draft.acknowledged(follower, leader)
            && acknowledged > draft.server(leader).match_index(follower)
        {
            let reply = Reply { draft: draft.clone(), leader, follower, acknowledged };
            let wrong = if does_commit_advance {
                reply.forgetting_own_copy()
            } else {
                reply.counting_old_entries()
            };
            if let Some(wrong) = wrong {
                // A leader without an entry from its own term would give the answer away.
                return (writes > 0).then(|| reply.write(first_own, wrong, rng));
            }
        }
        draft.deliver(follower, leader);
    }
}

impl Reply {
    fn commit_index_after(&self, mut draft: Draft) -> Index {
        draft.deliver(self.follower, self.leader);
        draft.server(self.leader).commit_index()
    }

    fn followers(&self) -> impl Iterator<Item = NodeId> {
        self.draft.view().nodes().map(NodeView::id).filter(|it| *it != self.leader)
    }

    /// The followers that the leader knows to have an entry, once the reply has arrived.
    fn followers_with(&self, index: Index) -> NodeSet {
        let leader = self.draft.server(self.leader);
        let match_index =
            |it| if it == self.follower { self.acknowledged } else { leader.match_index(it) };
        self.followers().filter(|it| match_index(*it) >= index).collect()
    }

    /// The highest index that a majority has once the reply has arrived. `others` count as having every entry.
    fn highest_on_majority(&self, others: NodeSet) -> Index {
        let leader = self.draft.server(self.leader);
        let tally = Tally::for_members(self.leader, leader.members(), Rules::ALL);
        let mut indexes = (0..=leader.log().last_index().0).rev().map(Index);
        indexes
            .find(|it| tally.of(self.followers_with(*it).union(others)).is_enough())
            .unwrap_or_default()
    }

    /// The commit index without `commit-own-term-only`, if that differs from the right one.
    fn counting_old_entries(&self) -> Option<WrongChoice> {
        let wrong = self.commit_index_after(self.draft.without(RuleName::CommitOwnTermOnly));
        let term = self.draft.server(self.leader).log().term_at(wrong)?;
        (wrong != self.commit_index_after(self.draft.clone())).then(|| WrongChoice {
            text: choice(wrong),
            reply: format!(
                "That commits an old entry by counting its copies. #{wrong} is from term {term}, but {} leads term {}",
                self.leader,
                self.draft.term(self.leader)
            ),
            lesson: "lessons/figure-8",
        })
    }

    /// The choice of a student who does not count the leader's copy. Returns `None` unless that student would commit
    /// nothing, whereas the leader does. Without this mistake, the lower choice would always be right.
    fn forgetting_own_copy(&self) -> Option<WrongChoice> {
        let old = self.draft.server(self.leader).commit_index();
        let right = self.commit_index_after(self.draft.clone());
        let on_followers = self.highest_on_majority(NodeSet::EMPTY);
        let term = self.draft.server(self.leader).log().term_at(on_followers)?;
        let would_commit = on_followers > old && term == self.draft.term(self.leader);
        (right > old && !would_commit).then(|| WrongChoice {
            text: choice(old),
            reply: format!(
                "That forgets the leader's own copy. Counting {} itself, a majority has #{right}",
                self.leader
            ),
            lesson: "lessons/when-is-a-write-done",
        })
    }

    /// Writes the question and its answer. `first_own` is the index of the leader's first entry from its own term.
    fn write(&self, first_own: Index, wrong: WrongChoice, rng: &mut SeededRng) -> Draft {
        let Self { leader, follower, acknowledged, .. } = *self;
        let server = self.draft.server(leader);
        let term = self.draft.term(leader);
        let old = server.commit_index();
        let right = self.commit_index_after(self.draft.clone());
        let mut draft = self.draft.clone();
        let actions = format!(
            "[{leader}] wins term {term}, appends {}, and exchanges some messages with its followers",
            entries(first_own, server.log().last_index())
        );
        draft.introduce(4, &actions);
        let values = self.followers().map(|it| format!("{} for {it}", server.match_index(it)));
        let question = format!(
            "[{leader}] leads term {term}, and its commitIndex is {old}. Its matchIndex is {}. A reply from {follower} is in \
             flight, and confirms the entries up to #{acknowledged}. What is {leader}'s commitIndex directly after that \
             reply arrives?",
            join_with("and", values)
        );
        draft.ask(&question, &choice(right), [wrong], rng);

        draft.deliver(follower, leader);
        let itself = NodeSet::from_iter([leader]);
        let on_majority = self.highest_on_majority(itself);
        let fact = format!(
            "By matchIndex, [{leader}'s #{on_majority}] is now on {} of {} servers, counting {leader}",
            self.followers_with(on_majority).union(itself).len(),
            draft.view().node_count()
        );
        let answer = if right > old {
            format!("{fact}. It is from {leader}'s own term, so commitIndex rises to {right}.")
        } else {
            format!("{fact}. But it is from an earlier term, so commitIndex stays {right}.")
        };
        draft.answer(&answer, &format!("{leader} match.{follower}={acknowledged} commit={right}"));
        draft
    }
}

fn choice(commit_index: Index) -> String {
    format!("commitIndex {commit_index}")
}
