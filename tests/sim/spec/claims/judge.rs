//! Claims about the present, each recomputed from the specification's state.

use super::super::ids::Ids;
use super::super::majority;
use super::super::state::{Role, Server};
use super::coverage::Judgement;
use super::coverage::Ruling::{self, Judged, Waived};
use super::predictions;
use super::truth::{Truth, ids, image, named};
use granary::cluster::NodeView;
use granary::explain::claim::{Claim, VoterSet};
use granary::explain::facts::server_status::{MemberStatus, TimerStatus};
use granary::ids::{NodeId, NodeSet};
use granary::log::LogPosition;
use granary::log::wire::members_of;
use granary::node::{RuleName, Tally};
use granary::play::Run;
use granary::transport::MessageKind;
use std::collections::BTreeSet;

/// Reasons inside claims that the random runs must also cover.
pub const REASONS: &[&str] = &[
    "Voter",
    "Learner",
    "Joining",
    "Removed",
    "Outside",
    "RunsOut",
    "Paused",
    "Down",
    "NoVote",
    "NO QUORUM",
];

const UNSAFE: Ruling = Waived("an invariant is violated");

pub struct Judge<'a> {
    pub truth: &'a Truth,
    pub run: &'a Run,
}

impl Judge<'_> {
    #[expect(clippy::too_many_lines, reason = "one arm for each claim")]
    pub fn claim(&self, claim: &Claim) -> Judgement {
        let (truth, run) = (self.truth, self.run);
        let server = |tally: &Tally| truth.server(tally.server());
        match claim {
            Claim::Votes(tally) => self.votes(server(tally), *tally),
            Claim::Prospects(tally) => match predictions::votes_for(run, *tally) {
                Ok(votes) => self.tally(*tally, &votes),
                Err(why) => Ok(Waived(why)),
            },
            Claim::Copies(entry, tally) => self.copies(*entry, *tally),
            &Claim::InVoterSet { change, set, copies_of, tally } => {
                let s = server(&tally);
                let founders = (1..=run.view().setup().nodes).collect();
                let Some(members) = voter_set(s, change.0, set, founders) else {
                    return Ok(Waived("the specification does not have the configuration"));
                };
                match copies_of {
                    Some(entry) => self.holders(entry, tally, &members),
                    None if s.role == Role::Leader => {
                        self.among(tally, &members, &truth.won[&s.id].0)
                    }
                    None => self.among(tally, &members, &s.votes),
                }
            }
            Claim::Acknowledged(index, tally) => {
                let s = server(tally);
                let matched = |id| s.followers.get(&id).map_or(0, |follower| follower.matched);
                let has = |it: &Server| {
                    index.0 <= if it.id == s.id { s.own_match } else { matched(it.id) }
                };
                self.tally(*tally, &truth.servers_where(has))
            }
            Claim::Replies(..) if !truth.follows => {
                Ok(Waived("the specification no longer follows"))
            }
            Claim::Replies(round, tally) => {
                let s = server(tally);
                let has =
                    |it: &Server| it.id == s.id || s.reads.answered.get(&it.id) >= Some(round);
                self.tally(*tally, &truth.servers_where(has))
            }
            Claim::Reached(tally) => self.tally(*tally, &self.reached(server(tally))),
            Claim::BestReach(tally) => self.best_reach(*tally),
            Claim::NoQuorum(true) => predictions::commits_nothing_new(run),
            Claim::NoQuorum(false) if truth.leader().is_none() => predictions::gets_a_leader(run),
            Claim::NoQuorum(false) => self.has_quorum(),
            Claim::DependsOn(entry, leader) => predictions::depends_on(run, *entry, *leader),
            Claim::InForce(node, index, is) => {
                let s = truth.server(*node);
                check_equal(is, &(named(s.memory.first(index.0)) == Some(truth.members(s))))
            }
            Claim::Out(_) | Claim::Committed(..) | Claim::KnowCommitted(..) if !truth.is_safe => {
                Ok(UNSAFE)
            }
            Claim::Out(node) => check_equal(&truth.is_committed_member(*node), &false),
            Claim::InHigherTerm(tally) => self.tally(
                *tally,
                &truth.servers_where(|it| image(it).term > image(server(tally)).term),
            ),
            Claim::Committed(entry, is) => check_equal(is, &truth.is_committed(*entry)),
            Claim::KnowCommitted(entry, know) => {
                let knows = |s: &Server| {
                    s.commit >= entry.index.0 && has(s.memory.term_at(entry.index.0), *entry)
                };
                check_equal(&ids(*know), &truth.servers_where(|s| s.up && knows(s)))
            }
            Claim::CommitsWith { entry, with, leader } => {
                let s = truth.server(*leader);
                let is_own = s.memory.term_at(with.0) == Some(s.term());
                demand!(
                    s.role == Role::Leader && has(s.memory.term_at(entry.index.0), *entry),
                    "no leader has it"
                );
                demand!(
                    is_own || !truth.rules.is_on(RuleName::CommitOwnTermOnly),
                    "its term is older"
                );
                Ok(Judged)
            }
            Claim::LacksVote { candidate, voter, .. } => {
                let s = truth.server(*candidate);
                check_equal(
                    &(s.voters.contains(&voter.0), s.votes.contains(&voter.0)),
                    &(true, false),
                )
            }
            Claim::LacksCopy { leader, voter, index } => {
                let s = truth.server(*leader);
                let counts = truth.counting(s.id, truth.members(s)).contains(&voter.0);
                check_equal(&(counts, s.holders(index.0).contains(&voter.0)), &(true, false))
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
                check_equal(&[server, by].map(names_it), &[true, false])
            }
            Claim::Timer(node, timer) => self.timer(truth.server(*node), *timer),
            Claim::Waiting(node, count) => {
                check_equal(count, &truth.waiting.values().filter(|at| **at == node.0).count())
            }
            Claim::StoresDiffer(compared, reference, differing, keys, has_more) => {
                self.stores(*compared, *reference, *differing, keys, *has_more)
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
    fn tally(&self, tally: Tally, servers: &Ids) -> Judgement {
        let s = self.truth.server(tally.server());
        self.has_sets(tally, self.truth.separate_sets(s).as_ref())?;
        self.among(tally, &self.truth.members(s), servers)
    }

    /// Checks that a tally has two halves exactly under joint consensus, and that each counts its own set.
    fn has_sets(&self, tally: Tally, sets: Option<&[Ids; 2]>) -> Judgement {
        let (Some(halves), Some(sets)) = (tally.halves(), sets) else {
            return check_equal(&tally.halves().is_some(), &sets.is_some());
        };
        if !self.truth.rules.is_on(RuleName::OnlyVotersCount) || !self.truth.has_usual_majorities()
        {
            return Ok(Waived("a rule of counting is off"));
        }
        let counted = ids(tally.counted());
        for (half, set) in halves.iter().zip(sets) {
            let in_set: Ids = counted.iter().copied().filter(|id| set.contains(id)).collect();
            let claimed = (ids(half.voters()), ids(half.counted()), half.needed());
            check_equal(&claimed, &(set.clone(), in_set, set.len() / 2 + 1))?;
        }
        check_equal(&tally.is_enough(), &majority::is_majority(sets, &counted))
    }

    fn among(&self, tally: Tally, members: &(Ids, Ids), servers: &Ids) -> Judgement {
        let voters = self.truth.counting(tally.server().0, members.clone());
        check_equal(&ids(tally.voters()), &voters)?;
        check_equal(
            &ids(tally.counted()),
            &servers.iter().copied().filter(|id| voters.contains(id)).collect(),
        )?;
        self.is_majority(tally, members.0.len())
    }

    fn is_majority(&self, tally: Tally, voters: usize) -> Judgement {
        // `has_sets` judges the two majorities of joint consensus.
        if tally.halves().is_some() {
            return Ok(Judged);
        }
        let least = voters / 2 + 1;
        if tally.needed() < least && !self.truth.has_usual_majorities() {
            return Ok(Waived("a rule of counting is off"));
        }
        demand!(tally.needed() == least, "{least} are needed");
        Ok(Judged)
    }

    fn votes(&self, s: &Server, tally: Tally) -> Judgement {
        if s.role != Role::Leader {
            if s.voters.is_empty() {
                return Ok(Waived("it knows no members"));
            }
            return self.tally(tally, &s.votes);
        }
        let (votes, voters, sets) = &self.truth.won[&s.id];
        self.has_sets(tally, sets.as_ref())?;
        check_equal(&(&ids(tally.counted()), &ids(tally.voters())), &(votes, voters))?;
        if !self.truth.rules.is_on(RuleName::OnlyVotersCount) {
            return Ok(Waived("a rule of counting is off"));
        }
        self.is_majority(tally, voters.len())
    }

    fn knows_best(&self, s: &Server) -> Judgement {
        let truth = self.truth;
        let end = |s: &Server| (image(s).last_term(), image(s).last_index());
        let is_better = |it: &Server| end(it) > end(s) && !truth.members(it).0.is_empty();
        let leads = s.up && s.role == Role::Leader;
        demand!(
            leads || truth.servers_where(is_better).is_empty(),
            "s{} neither leads nor has the best log",
            s.id
        );
        Ok(Judged)
    }

    fn copies(&self, entry: LogPosition, tally: Tally) -> Judgement {
        let (truth, s) = (self.truth, self.truth.server(tally.server()));
        self.knows_best(s)?;
        if truth.members(s).0.is_empty() {
            return Ok(Waived("it knows no members"));
        }
        self.has_sets(tally, truth.separate_sets(s).as_ref())?;
        self.holders(entry, tally, &truth.members(s))
    }

    /// Checks that a tally counts exactly those of `members` whose disks hold an entry.
    fn holders(&self, entry: LogPosition, tally: Tally, members: &(Ids, Ids)) -> Judgement {
        let truth = self.truth;
        // Once logs no longer match, index and term do not identify an entry.
        if !truth.is_safe {
            return Ok(UNSAFE);
        }
        let on_disk = |s: &Server| has(s.disk.synced.term_at(entry.index.0), entry);
        let is_changing = |s: &Server| {
            let is_deleted = on_disk(s) && !has(image(s).term_at(entry.index.0), entry);
            is_deleted || image(s).covered > s.disk.synced.covered
        };
        let is_counted = |s: &Server| tally.counted().contains(NodeId(s.id));
        // A disk that is being changed may be counted either way. The others are still checked.
        let holders =
            truth.servers_where(|s| if is_changing(s) { is_counted(s) } else { on_disk(s) });
        let ruling = self.among(tally, members, &holders)?;
        if truth
            .servers_where(|s| tally.voters().contains(NodeId(s.id)) && is_changing(s))
            .is_empty()
        {
            return Ok(ruling);
        }
        Ok(Waived("a deletion or a snapshot is on its way to a disk"))
    }

    /// Some server reaches a majority of its voters.
    fn has_quorum(&self) -> Judgement {
        let truth = self.truth;
        let reaches_majority = |s: &Server| {
            let reached = self.reached(s);
            s.is_majority(&reached)
        };
        if !truth.servers_where(reaches_majority).is_empty() {
            return Ok(Judged);
        }
        let counting = [
            RuleName::Majority,
            RuleName::AliveOrNot,
            RuleName::OnlyVotersCount,
            RuleName::BothMajorities,
        ];
        if truth.rules.off().any(|rule| counting.contains(&rule)) {
            return Ok(Waived("a rule of counting is off"));
        }
        let members: BTreeSet<_> = truth
            .spec
            .servers
            .values()
            .map(|s| truth.members(s).0.iter().copied().collect::<Vec<_>>())
            .collect();
        demand!(members.len() > 1, "no server reaches a majority");
        Ok(Waived("a change of the members is under way"))
    }

    /// The servers that `s` reaches both ways.
    pub fn reached(&self, s: &Server) -> Ids {
        let network = self.run.view().network();
        let passes = |from: u64, to: u64| {
            let (a, b) = (NodeId(from), NodeId(to));
            let is_cut = if self.truth.follows {
                self.truth.spec.cut.contains(&(from, to))
            } else {
                network.is_cut(a, b)
            };
            let loses = |kind| network.losses().any(|it| it.matches(a, b, kind));
            let is_lost = self.truth.network.loss_percent == 100
                || MessageKind::ALL.iter().all(|(kind, _)| loses(*kind));
            from == to || !is_cut && !is_lost
        };
        let runs = |s: &Server| s.up && !s.paused;
        self.truth
            .servers_where(|it| runs(s) && runs(it) && passes(s.id, it.id) && passes(it.id, s.id))
    }

    /// If the tally is short of a majority, no server that could win an election or commit may reach one.
    fn best_reach(&self, tally: Tally) -> Judgement {
        let truth = self.truth;
        let mut ruling = Judged;
        if !tally.counted().is_empty() {
            ruling = self.tally(tally, &self.reached(truth.server(tally.server())))?;
        }
        if tally.is_enough() {
            return Ok(ruling);
        }
        let is_exact = truth.rules.is_on(RuleName::AliveOrNot)
            && truth.rules.is_on(RuleName::RemovedUntilCommitted)
            && truth.rules.is_on(RuleName::LastTermFirst)
            && truth.rules.is_on(RuleName::EqualLogsSuffice);
        if !is_exact {
            return Ok(Waived("a rule of elections is off"));
        }
        let end = |id: u64| {
            let image = image(truth.server(NodeId(id)));
            (image.last_term(), image.last_index())
        };
        for s in truth.spec.servers.values() {
            let counting = truth.counting(s.id, truth.members(s));
            let supports = |id: u64| {
                let term = image(truth.server(NodeId(id))).term;
                s.role == Role::Leader && term <= s.term() || end(id) <= end(s.id)
            };
            let reached = self.reached(s);
            let counts = |id: &u64| counting.contains(id) && supports(*id);
            let reached: Ids = reached.iter().copied().filter(counts).collect();
            // With `only-voters-count` off, servers without a vote count too.
            let is_enough =
                s.is_majority(&reached) || s.joint.is_none() && 2 * reached.len() > s.voters.len();
            let could_lead =
                (s.role == Role::Leader || s.may_campaign()) && !truth.lacks_committed(s);
            demand!(!could_lead || !is_enough, "s{} reaches {reached:?}", s.id);
        }
        Ok(ruling)
    }

    fn membership(&self, s: &Server, membership: MemberStatus) -> Judgement {
        let truth = self.truth;
        let is_named = |s_of: &Server| {
            let (voters, learners) = truth.members(s_of);
            voters.contains(&s.id) || learners.contains(&s.id)
        };
        let (voters, learners) = truth.members(s);
        let leader = truth.leader().filter(|leader| !truth.lacks_committed(leader));
        // With this rule off, a removal shows in no event until it is committed.
        let was_removed = truth.removed.contains(&s.id);
        let is_told = truth.rules.is_on(RuleName::ConfigWhenAppended);
        let is_true = match membership {
            MemberStatus::Voter => voters.contains(&s.id),
            MemberStatus::Learner => learners.contains(&s.id),
            MemberStatus::Joining => {
                !is_named(s) && leader.map_or(!truth.servers_where(is_named).is_empty(), is_named)
            }
            MemberStatus::Removed => {
                !is_named(s) && (was_removed || !is_told) && !leader.is_some_and(is_named)
            }
            MemberStatus::Outside => !is_named(s) && !was_removed && !leader.is_some_and(is_named),
        };
        demand!(is_true, "its members are {voters:?} {learners:?}; removed: {was_removed}");
        if membership == MemberStatus::Removed && !was_removed {
            return Ok(Waived("no event shows the removal"));
        }
        Ok(Judged)
    }

    fn timer(&self, s: &Server, timer: TimerStatus) -> Judgement {
        let rate = self.run.view().node(NodeId(s.id)).map_or(0, NodeView::clock_rate);
        let mut ruling = Judged;
        let has_none = s.up && s.timer.is_none();
        let is_true = match timer {
            TimerStatus::RunsOut { after, exact } => {
                demand!(exact == (rate == 1000), "its clock runs at {rate}");
                return predictions::runs_out(self.run, self.truth, NodeId(s.id), after);
            }
            TimerStatus::Paused => s.paused && s.timer.is_some(),
            TimerStatus::ClockStopped => rate == 0 && s.timer.is_some(),
            TimerStatus::Down => !s.up,
            TimerStatus::Leads => has_none && s.role == Role::Leader,
            TimerStatus::NoVote(membership) => {
                ruling = self.membership(s, membership)?;
                has_none && !s.is_voter()
            }
            TimerStatus::Off => has_none && s.settings.election_ticks.is_none(),
        };
        demand!(is_true, "its timer is {:?}, and its voters are {:?}", s.timer, s.voters);
        Ok(ruling)
    }

    fn stores(
        &self,
        compared: NodeSet,
        reference: NodeId,
        differing: NodeSet,
        keys: &[Vec<u8>],
        has_more: bool,
    ) -> Judgement {
        let (truth, reference) = (self.truth, &self.truth.server(reference).store);
        let compared = ids(compared);
        check_equal(&compared, &truth.servers_where(|s| s.up && compared.contains(&s.id)))?;
        let is_member = |id| truth.is_committed_member(NodeId(id)) && !truth.removed.contains(&id);
        let left_out =
            truth.servers_where(|s| s.up && is_member(s.id) && !compared.contains(&s.id));
        demand!(left_out.is_empty(), "the members {left_out:?} are not compared");
        let differs = truth.servers_where(|s| compared.contains(&s.id) && s.store != *reference);
        check_equal(&ids(differing), &differs)?;
        let stores =
            || truth.spec.servers.values().filter(|s| compared.contains(&s.id)).map(|s| &s.store);
        let all = stores().flat_map(|store| store.keys());
        let all: BTreeSet<_> =
            all.filter(|key| stores().any(|it| it.get(*key) != reference.get(*key))).collect();
        demand!(has_more == (keys.len() < all.len()), "{} keys differ", all.len());
        check_equal(&keys.iter().collect(), &all.into_iter().take(keys.len()).collect::<Vec<_>>())
    }
}

fn has(term: Option<u64>, entry: LogPosition) -> bool {
    term == Some(entry.term.0)
}

fn check_equal<T: PartialEq + std::fmt::Debug>(claimed: &T, truth: &T) -> Judgement {
    demand!(claimed == truth, "claimed {claimed:?}, but true is {truth:?}");
    Ok(Judged)
}

/// One set of voters of the change up to this index of a server's log, with the learners after that change.
fn voter_set(s: &Server, change: u64, set: VoterSet, founders: Ids) -> Option<(Ids, Ids)> {
    let log = s.memory.first(change).iter().rev();
    let mut configs = log.filter_map(|entry| members_of(&entry.payload));
    let latest = configs.next()?;
    let voters = match (set, latest.joint) {
        (VoterSet::Old, Some(joint)) => ids(joint.old),
        (VoterSet::New, Some(joint)) => ids(joint.new),
        (VoterSet::New, None) => ids(latest.voters),
        (VoterSet::Both, Some(joint)) => ids(joint.old.union(joint.new)),
        // With a rule off, a server still uses C_old,new.
        (VoterSet::Both, None) => ids(configs.next()?.voters),
        (VoterSet::Old, None) => configs
            .next()
            .map_or(founders, |before| ids(before.joint.map_or(before.voters, |joint| joint.old))),
    };
    Some((voters, ids(latest.learners)))
}
