//! Claims about the present, each recomputed from the specification's state.

use super::super::ids::Ids;
use super::super::state::{Role, Server, Verdict};
use super::predictions;
use super::truth::{Truth, ids, image, named};
use granary::cluster::NodeView;
use granary::explain::claim::Claim;
use granary::explain::server_status::{MemberStatus, TimerStatus};
use granary::ids::{NodeId, NodeSet};
use granary::log::LogPosition;
use granary::node::{RuleName, Tally};
use granary::play::Run;
use granary::transport::MessageKind;
use std::collections::BTreeSet;

/// Reasons inside claims that the random runs must also cover.
pub const REASONS: &[&str] =
    &["Voter", "Learner", "Joining", "Removed", "Outside", "RunsOut", "Paused", "Down", "NoVote"];

pub struct Judge<'a> {
    pub truth: &'a Truth,
    pub run: &'a Run,
}

impl Judge<'_> {
    #[expect(clippy::too_many_lines, reason = "one arm for each claim")]
    pub fn claim(&self, claim: &Claim) -> Verdict {
        let (truth, run) = (self.truth, self.run);
        let server = |tally: &Tally| truth.server(tally.server());
        match claim {
            Claim::Votes(tally) => self.votes(server(tally), *tally),
            Claim::Prospects(tally) => self.tally(*tally, &predictions::votes_for(run, *tally)),
            Claim::Copies(entry, tally) => self.copies(*entry, *tally),
            Claim::EarlierCopies(entry, tally) => {
                let s = server(tally);
                let before = named(s.memory.first(entry.index.0 - 1));
                let before = before.unwrap_or_else(|| (s.everyone.clone(), Ids::default()));
                // A server that joined later does not know the founders.
                let is_known = truth.follows && !before.0.is_empty();
                if is_known {
                    self.among(*tally, &before, &self.holders(*entry, *tally))
                } else {
                    Ok(())
                }
            }
            Claim::Acknowledged(index, tally) => {
                let s = server(tally);
                let matched = |id| s.followers.get(&id).map_or(0, |follower| follower.matched);
                let has = |it: &Server| {
                    index.0 <= if it.id == s.id { s.own_match } else { matched(it.id) }
                };
                self.tally(*tally, &truth.those(has))
            }
            Claim::Replies(round, tally) => {
                let s = server(tally);
                let has =
                    |it: &Server| it.id == s.id || s.reads.answered.get(&it.id) >= Some(round);
                self.tally(
                    *tally,
                    &if truth.follows { truth.those(has) } else { ids(tally.counted()) },
                )
            }
            Claim::Reached(tally) => self.tally(*tally, &self.reached(server(tally))),
            Claim::BestReach(tally) => self.best_reach(*tally),
            Claim::NoQuorum(true) => predictions::commits_nothing_new(run),
            Claim::NoQuorum(false) => predictions::gets_a_leader(run),
            Claim::DependsOn(entry, leader) => predictions::depends_on(run, *entry, *leader),
            Claim::InForce(node, index, is) => {
                let s = truth.server(*node);
                same(is, &(named(s.memory.first(index.0)) == Some(truth.members(s))))
            }
            Claim::Out(node) => same(&(truth.is_safe && truth.is_committed_member(*node)), &false),
            Claim::InHigherTerm(tally) => {
                self.tally(*tally, &truth.those(|it| image(it).term > image(server(tally)).term))
            }
            Claim::Committed(entry, is) => {
                same(&(truth.is_safe && *is), &(truth.is_safe && truth.is_committed(*entry)))
            }
            Claim::KnowCommitted(entry, know) if truth.is_safe => {
                let knows = |s: &Server| {
                    s.commit >= entry.index.0 && has(s.memory.term_at(entry.index.0), *entry)
                };
                same(&ids(*know), &truth.those(|s| s.up && knows(s)))
            }
            Claim::KnowCommitted(..) => Ok(()),
            Claim::CommitsWith { entry, with, leader } => {
                let s = truth.server(*leader);
                let is_own = s.memory.term_at(with.0) == Some(s.term());
                demand!(
                    s.role == Role::Leader && has(s.memory.term_at(entry.index.0), *entry),
                    "no leader has it"
                );
                demand!(
                    is_own || !truth.rules.holds(RuleName::CommitOwnTermOnly),
                    "its term is older"
                );
                Ok(())
            }
            Claim::LacksVote { candidate, voter, .. } => {
                let s = truth.server(*candidate);
                same(&(s.voters.contains(&voter.0), s.votes.contains(&voter.0)), &(true, false))
            }
            Claim::LacksCopy { leader, voter, index } => {
                let s = truth.server(*leader);
                let counts = truth.counting(s.id, truth.members(s)).contains(&voter.0);
                same(&(counts, s.holders(index.0).contains(&voter.0)), &(true, false))
            }
            Claim::Membership(node, membership) => {
                self.membership(truth.server(*node), *membership)
            }
            Claim::LeftOut { server, by } => {
                let names_it = |node: &NodeId| {
                    let (voters, learners) = truth.members(truth.server(*node));
                    voters.contains(&server.0) || learners.contains(&server.0)
                };
                self.knows_best(truth.server(*by))?;
                same(&[server, by].map(names_it), &[true, false])
            }
            Claim::Timer(node, timer) => self.timer(truth.server(*node), *timer),
            Claim::Waiting(node, count) => {
                same(count, &truth.waiting.values().filter(|at| **at == node.0).count())
            }
            Claim::StoresDiffer(reference, differing, keys, has_more) => {
                self.stores(*reference, *differing, keys, *has_more)
            }
            Claim::StepsDown(leader, after) => predictions::steps_down(run, *leader, *after),
            Claim::Arrives(message, after) => predictions::arrives(run, *message, *after),
            Claim::Happens { statements, after, sentence } => {
                predictions::happens(run, statements, *after, sentence)
            }
            Claim::Quiet(ticks) => predictions::is_quiet(run, *ticks),
        }
    }

    /// Checks that a tally counts exactly those of `servers` that are voters for the tally's server.
    fn tally(&self, tally: Tally, servers: &Ids) -> Verdict {
        self.among(tally, &self.truth.members(self.truth.server(tally.server())), servers)
    }

    fn among(&self, tally: Tally, members: &(Ids, Ids), servers: &Ids) -> Verdict {
        let voters = self.truth.counting(tally.server().0, members.clone());
        same(&ids(tally.voters()), &voters)?;
        same(
            &ids(tally.counted()),
            &servers.iter().copied().filter(|id| voters.contains(id)).collect(),
        )?;
        self.is_majority(tally, members.0.len())
    }

    fn is_majority(&self, tally: Tally, voters: usize) -> Verdict {
        let holds = |rule| self.truth.rules.holds(rule);
        let is_usual = holds(RuleName::Majority) && holds(RuleName::AliveOrNot);
        let least = voters / 2 + 1;
        demand!(
            tally.needed() == least || !is_usual && tally.needed() < least,
            "{least} are needed"
        );
        Ok(())
    }

    fn votes(&self, s: &Server, tally: Tally) -> Verdict {
        if s.role != Role::Leader {
            return if s.voters.is_empty() { Ok(()) } else { self.tally(tally, &s.votes) };
        }
        let (votes, voters) = &self.truth.won[&s.id];
        same(&(&ids(tally.counted()), &ids(tally.voters())), &(votes, voters))?;
        let counts_all = !self.truth.rules.holds(RuleName::OnlyVotersCount);
        if counts_all { Ok(()) } else { self.is_majority(tally, voters.len()) }
    }

    fn knows_best(&self, s: &Server) -> Verdict {
        let truth = self.truth;
        let end = |s: &Server| (image(s).last_term(), image(s).last_index());
        let is_better = |it: &Server| end(it) > end(s) && !truth.members(it).0.is_empty();
        let leads = s.up && s.role == Role::Leader;
        demand!(
            leads || truth.those(is_better).is_empty(),
            "s{} neither leads nor has the best log",
            s.id
        );
        Ok(())
    }

    fn copies(&self, entry: LogPosition, tally: Tally) -> Verdict {
        let (truth, s) = (self.truth, self.truth.server(tally.server()));
        self.knows_best(s)?;
        if truth.members(s).0.is_empty() {
            return Ok(());
        }
        self.tally(tally, &self.holders(entry, tally))
    }

    /// The disks that hold an entry. Once logs no longer match, index and term do not identify an entry.
    fn holders(&self, entry: LogPosition, tally: Tally) -> Ids {
        let holds = |s: &Server| {
            // A deletion or snapshot in memory may not have reached the disk yet.
            let in_both =
                [&s.disk.synced, image(s)].map(|it| has(it.term_at(entry.index.0), entry));
            let is_unsure = !self.truth.is_safe
                || in_both == [true, false]
                || image(s).covered > s.disk.synced.covered;
            if is_unsure { tally.counted().contains(NodeId(s.id)) } else { in_both[0] }
        };
        self.truth.those(holds)
    }

    /// The servers that `s` reaches both ways.
    fn reached(&self, s: &Server) -> Ids {
        let network = self.run.view().network();
        let passes = |from: u64, to: u64| {
            let (a, b) = (NodeId(from), NodeId(to));
            let is_cut = if self.truth.follows {
                self.truth.spec.cut.contains(&(from, to))
            } else {
                network.is_cut(a, b)
            };
            let is_lost = network
                .losses()
                .any(|it| it.kind.is_none() && it.matches(a, b, MessageKind::Append));
            from == to || !is_cut && !is_lost
        };
        let runs = |s: &Server| s.up && !s.paused;
        self.truth.those(|it| runs(s) && runs(it) && passes(s.id, it.id) && passes(it.id, s.id))
    }

    /// If the tally is short of a majority, no server that could win an election or commit may reach one.
    fn best_reach(&self, tally: Tally) -> Verdict {
        let truth = self.truth;
        if !tally.counted().is_empty() {
            self.tally(tally, &self.reached(truth.server(tally.server())))?;
        }
        let is_exact = truth.rules.holds(RuleName::AliveOrNot)
            && truth.rules.holds(RuleName::RemovedUntilCommitted)
            && truth.rules.holds(RuleName::LastTermFirst)
            && truth.rules.holds(RuleName::EqualLogsSuffice);
        let end = |id: u64| {
            let image = image(truth.server(NodeId(id)));
            (image.last_term(), image.last_index())
        };
        for s in truth.spec.servers.values().filter(|_| !tally.is_enough() && is_exact) {
            let counting = truth.counting(s.id, truth.members(s));
            let supports = |id: u64| {
                let term = image(truth.server(NodeId(id))).term;
                s.role == Role::Leader && term <= s.term() || end(id) <= end(s.id)
            };
            let reached = self.reached(s);
            let reached =
                reached.iter().filter(|id| counting.contains(id) && supports(**id)).count();
            let could_lead =
                (s.role == Role::Leader || s.may_campaign()) && !truth.lacks_committed(s);
            demand!(!could_lead || !s.is_majority(reached), "s{} reaches {reached}", s.id);
        }
        Ok(())
    }

    fn membership(&self, s: &Server, membership: MemberStatus) -> Verdict {
        let truth = self.truth;
        let is_named = |s_of: &Server| {
            let (voters, learners) = truth.members(s_of);
            voters.contains(&s.id) || learners.contains(&s.id)
        };
        let (voters, learners) = truth.members(s);
        let leader = truth.leader().filter(|leader| !truth.lacks_committed(leader));
        // With this rule off, a removal shows in no event until it is committed.
        let was_removed = truth.removed.contains(&s.id);
        let is_told = truth.rules.holds(RuleName::ConfigWhenAppended);
        let is_true = match membership {
            MemberStatus::Voter => voters.contains(&s.id),
            MemberStatus::Learner => learners.contains(&s.id),
            MemberStatus::Joining => {
                !is_named(s) && leader.map_or(!truth.those(is_named).is_empty(), is_named)
            }
            MemberStatus::Removed => {
                !is_named(s) && (was_removed || !is_told) && !leader.is_some_and(is_named)
            }
            MemberStatus::Outside => !is_named(s) && !was_removed && !leader.is_some_and(is_named),
        };
        demand!(is_true, "its members are {voters:?} {learners:?}; removed: {was_removed}");
        Ok(())
    }

    fn timer(&self, s: &Server, timer: TimerStatus) -> Verdict {
        let rate = self.run.view().node(NodeId(s.id)).map_or(0, NodeView::clock_rate);
        let has_none = s.up && s.timer.is_none();
        let is_true = match timer {
            TimerStatus::RunsOut { after, exact } => {
                demand!(exact == (rate == 1000), "its clock runs at {rate}");
                return predictions::runs_out(self.run, NodeId(s.id), after, exact);
            }
            TimerStatus::Paused => s.paused && s.timer.is_some(),
            TimerStatus::ClockStopped => rate == 0 && s.timer.is_some(),
            TimerStatus::Down => !s.up,
            TimerStatus::Leads => has_none && s.role == Role::Leader,
            TimerStatus::NoVote(membership) => {
                self.membership(s, membership)?;
                has_none && !s.is_voter()
            }
            TimerStatus::Off => has_none && s.settings.election_ticks.is_none(),
        };
        demand!(is_true, "its timer is {:?}, and its voters are {:?}", s.timer, s.voters);
        Ok(())
    }

    fn stores(
        &self,
        reference: NodeId,
        differing: NodeSet,
        keys: &[Vec<u8>],
        has_more: bool,
    ) -> Verdict {
        let (truth, reference) = (self.truth, &self.truth.server(reference).store);
        same(&ids(differing), &truth.those(|s| s.up && s.store != *reference))?;
        let stores = || truth.spec.servers.values().filter(|s| s.up).map(|s| &s.store);
        let all = stores().flat_map(|store| store.keys());
        let all: BTreeSet<_> =
            all.filter(|key| stores().any(|it| it.get(*key) != reference.get(*key))).collect();
        demand!(has_more == (keys.len() < all.len()), "{} keys differ", all.len());
        same(&keys.iter().collect(), &all.into_iter().take(keys.len()).collect::<Vec<_>>())
    }
}

fn has(term: Option<u64>, entry: LogPosition) -> bool {
    term == Some(entry.term.0)
}

fn same<T: PartialEq + std::fmt::Debug>(claimed: &T, truth: &T) -> Verdict {
    demand!(claimed == truth, "claimed {claimed:?}, but true is {truth:?}");
    Ok(())
}
