//! Determines which entries can still be lost, and how. This needs no search.
//!
//! An entry is lost once a server without it wins. More servers can win later than can win now, because a leader can
//! *lower* a follower's last term, by replacing its entries with older ones.
//!
//! Call the servers that can win now the *winners*. The *trunk* is the common prefix of their logs. The *pivot* is the
//! entry with the lowest term that directly follows the trunk in a winner's log. A log is *below* or *above* the pivot
//! if it is less or more up-to-date than a log that ends with the pivot.
//!
//! A winner that leads never overwrites the trunk, so it cannot lower another winner below the pivot. Every majority
//! includes a winner, so no further log below the pivot can ever win. Every log above the pivot can: see
//! [`lower_voters`]. If such a log lacks the pivot, letting it win changes the trunk or the pivot, and the argument
//! repeats. Otherwise the safe entries are exactly the trunk.
//!
//! In `1 2 6 / 1 5 / 1 5 / 3 / -`, the first three servers can win. The trunk is `1`, and the pivot is #2 from term 2.
//! If s1 wins and gives s2 and s3 only `1 2`, they will vote for s4, so even #1 can be lost.
//!
//! All this assumes that no server leads. A server that does, even a stale leader, can first change some logs without an
//! election: see [`LogTree::openings`].

use super::log_tree::{LogEnd, LogTree, Round};
use crate::raft::ids::{NodeId, NodeSet, Term};

impl LogTree {
    /// The servers that lack an entry, and can win the next election.
    pub(crate) fn winners_without(&self, entry: LogEnd) -> NodeSet {
        self.winners().difference(self.servers_where(|log| self.has(log, entry)))
    }

    /// The common prefix of the servers that can win the next election.
    pub(crate) fn trunk(&self) -> LogEnd {
        let logs = self.winners().iter().map(|server| self.log(server));
        logs.reduce(|left, right| self.common_prefix(left, right)).unwrap_or(LogEnd::EMPTY)
    }

    /// The entries that every future leader will have.
    pub(crate) fn safe_prefix(&self) -> LogEnd {
        let mut future = Future::after(self, self.last_term());
        while let Some(lowering) = future.next_lowering() {
            lower_voters(&mut future, lowering);
        }
        future.tree.trunk()
    }

    /// The servers that can win some future election with the logs that they have now.
    pub(crate) fn eventual_winners(&self) -> NodeSet {
        let mut future = Future::after(self, self.last_term());
        let mut winners = self.winners();
        while let Some(pivot) = future.tree.pivot() {
            winners = winners.union(self.servers_where(|log| log >= pivot));
            let Some(lowering) = future.next_lowering() else { break };
            lower_voters(&mut future, lowering);
        }
        winners
    }

    /// The ways in which the present leaders can end their terms, beginning with the one that changes nothing. `terms` has
    /// the current term of each server. A new election needs a higher term than any leader's, so it comes after these.
    ///
    /// A leader that can win again could do all this in a later term too. For any other leader, only two actions
    /// matter: appending one entry, and sending a follower the first entry that it lacks.
    pub(crate) fn openings(&self, leaders: NodeSet, terms: &[Term]) -> Vec<Future> {
        let mut leaders: Vec<_> = leaders.iter().map(|it| (terms[it.slot()], it)).collect();
        leaders.sort_unstable();
        let mut openings = vec![Future::after(self, Term::ZERO)];
        for &(term, leader) in &leaders {
            let is_last = leaders.last() == Some(&(term, leader));
            let followers = self.servers().filter(|it| *it != leader && terms[it.slot()] <= term);
            let followers = followers.collect();
            for opening in openings.clone() {
                let tree = &opening.tree;
                let can_win_again = term >= tree.last_term() && tree.winners().contains(leader);
                // After an impossible start, a leader may lack entries from its own term.
                let has_own_entries =
                    tree.term_ends().get(&term).is_none_or(|end| *end == tree.log(leader));
                if has_own_entries && !(is_last && can_win_again) {
                    openings.extend(opening.endings(leader, term, followers).skip(1));
                }
            }
        }
        openings
    }

    /// The lowest entry that directly follows the trunk in a winner's log. Returns `None` if all winners have the same log.
    fn pivot(&self) -> Option<LogEnd> {
        let trunk = self.trunk();
        let longer_logs =
            self.winners().iter().map(|server| self.log(server)).filter(|log| *log != trunk);
        longer_logs.map(|log| self.entry_at(log, trunk.index.next())).min()
    }

    /// A server that lacks an entry and can win, after other elections if need be; `None` if the entry is safe.
    pub(crate) fn eventual_winner_without(&self, entry: LogEnd) -> Option<NodeId> {
        Some(self.loss(entry, self.last_term())?.last()?.leader)
    }

    /// Returns rounds after `term` that remove `entry` from every server, or `None` if it is safe. The last round's
    /// leader lacks the entry.
    pub(crate) fn loss(&self, entry: LogEnd, term: Term) -> Option<Vec<Round>> {
        let mut future = Future::after(self, term);
        loop {
            if let Some(winner) = future.tree.winners_without(entry).iter().next() {
                let index = future.tree.log(winner).index.next();
                let new_entry = LogEnd { term: future.term.next(), index };
                let others = self.servers().filter(|server| *server != winner).collect();
                future.add_round(winner, 1, others, new_entry);
                return Some(future.rounds);
            }
            let lowering = future.next_lowering()?;
            lower_voters(&mut future, lowering);
        }
    }
}

/// The logs after some more rounds.
#[derive(Clone)]
pub(crate) struct Future {
    pub(crate) tree: LogTree,
    term: Term,
    pub(crate) rounds: Vec<Round>,
}

/// A plan to let one more server win, by lowering its voters' logs to the pivot.
#[derive(Clone, Copy)]
struct Lowering {
    pivot: LogEnd,
    /// A server that lacks the pivot, and whose log is above it, but that cannot win yet.
    outsider: NodeId,
    /// A server that can win, and has the pivot.
    holder: NodeId,
    /// A server that can win, and lacks the pivot.
    rival: NodeId,
}

impl Future {
    fn after(tree: &LogTree, term: Term) -> Self {
        Self { tree: tree.clone(), term, rounds: Vec::new() }
    }

    /// The logs after a leader has appended at most one entry, and has given some followers the first entry that they lack.
    fn endings(
        &self,
        leader: NodeId,
        term: Term,
        followers: NodeSet,
    ) -> impl Iterator<Item = Self> {
        let mut rounds = Vec::new();
        for appended in 0..=1 {
            let mut tree = self.tree.clone();
            let log = tree.append(leader, term, appended);
            let mut choices = vec![Vec::new()];
            for follower in followers.iter() {
                let Some(entry) = tree.first_missing(tree.log(follower), log) else { continue };
                let extended: Vec<_> =
                    choices.iter().map(|it| [it, &[(follower, entry)][..]].concat()).collect();
                choices.extend(extended);
            }
            rounds.extend(choices.into_iter().map(|copies| Round {
                term,
                leader,
                appended,
                copies,
            }));
        }
        rounds.into_iter().map(|round| {
            let mut future = self.clone();
            future.tree.apply(&round);
            future.rounds.push(round);
            future
        })
    }

    fn next_lowering(&self) -> Option<Lowering> {
        let tree = &self.tree;
        let winners = tree.winners();
        let pivot = tree.pivot()?;
        let holders = tree.servers_where(|log| tree.has(log, pivot));
        let outsiders = tree.servers_where(|log| log > pivot).difference(winners.union(holders));
        let log_of = |server: &NodeId| tree.log(*server);
        Some(Lowering {
            pivot,
            // Take the most up-to-date outsider first, because the logs above it are about to be replaced.
            outsider: outsiders.iter().max_by_key(log_of)?,
            holder: winners.intersection(holders).iter().max_by_key(log_of)?,
            rival: winners.difference(holders).iter().min_by_key(log_of)?,
        })
    }

    fn add_round(&mut self, leader: NodeId, appended: u64, followers: NodeSet, prefix: LogEnd) {
        self.term = self.term.next();
        let copies = followers.iter().map(|follower| (follower, prefix)).collect();
        let round = Round { term: self.term, leader, appended, copies };
        self.tree.apply(&round);
        self.rounds.push(round);
    }
}

/// Lowers the logs above the outsider's to the pivot, until the outsider can win.
///
/// The holder can only lower servers that lack the pivot. If those are too few, the rival first leads a term and
/// overwrites the pivot on the others.
fn lower_voters(future: &mut Future, Lowering { pivot, outsider, holder, rival }: Lowering) {
    let tree = &future.tree;
    let mut above = tree.servers_where(|log| log > tree.log(outsider));
    above.remove(holder);
    let with_pivot = above.intersection(tree.servers_where(|log| tree.has(log, pivot)));
    let without_pivot = above.difference(with_pivot);
    if without_pivot.len() >= tree.votes(outsider).missing() {
        future.add_round(holder, 0, without_pivot, pivot);
        return;
    }
    let rival_entry = tree.entry_at(tree.log(rival), pivot.index);
    if rival_entry > tree.log(holder) {
        // The holder first appends an entry, so that servers with the rival's entry will still vote for it.
        future.add_round(holder, 1, NodeSet::EMPTY, pivot);
    }
    future.add_round(rival, 0, with_pivot, rival_entry);
    future.add_round(holder, 0, above, pivot);
}
