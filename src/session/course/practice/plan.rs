//! Decides what the questions of a problem should show, and which servers they are about.

use super::draft::{Draft, Replication};
use super::random::{pick, shuffled};
use super::votes::Election;
use super::{append, commit, loss, possible_logs, repair, votes};
use crate::raft::ids::NodeId;
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::LogTree;

/// How many random runs are tried for the question about an `AppendEntries`.
const APPEND_RUNS_MAX: usize = 6;
/// After this many failed plans, the fifth question switches to a more common kind of logs.
const FAILURES_BEFORE_RELAXING: usize = 4;
/// How many sets of logs are tried before a plan is changed. A few plans are impossible, or nearly so.
const LOGS_MAX: usize = 1_500;
/// The limit after the fifth question is relaxed. If no logs suit then, another question is probably the cause.
const RELAXED_LOGS_MAX: usize = 400;

/// What the questions should show. Each part is drawn at random, so that the answers vary between problems.
pub(super) struct ProblemPlan {
    votes: votes::VotesPlan,
    append: append::AppendPlan,
    repair: repair::RepairPlan,
    commit: commit::CommitPlan,
    loss: loss::LossPlan,
    failures: usize,
}

/// The servers that the questions are about.
///
/// A worksheet shows all questions at once, so none may give away another. No leader has the log of the first question's
/// candidate, no server wins without the entry of the fifth, and the second and third questions are about followers with
/// different logs.
pub(super) struct Cast<'a> {
    election: Election<'a>,
    leaders: Vec<NodeId>,
    /// The links that the second question may use.
    appends: Vec<Replication>,
    repair: Replication,
    loss: loss::Case,
}

impl ProblemPlan {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        Self {
            votes: votes::VotesPlan::draw(rng),
            append: append::AppendPlan::draw(rng),
            repair: repair::RepairPlan::draw(rng),
            commit: commit::CommitPlan::draw(rng),
            loss: loss::LossPlan::draw(rng),
            failures: 0,
        }
    }

    fn is_relaxed(&self) -> bool {
        self.failures >= FAILURES_BEFORE_RELAXING
    }

    /// How many sets of logs to try with this plan.
    pub(super) fn logs_max(&self) -> usize {
        if self.is_relaxed() { RELAXED_LOGS_MAX } else { LOGS_MAX }
    }

    /// Returns the plan to try if no logs suited this one. The fourth and fifth questions keep their kinds of answer, so that
    /// those stay balanced. The weights of the others allow for being drawn again.
    pub(super) fn fallback(self, rng: &mut SeededRng) -> Self {
        let mut plan = Self {
            votes: votes::VotesPlan::draw(rng),
            append: append::AppendPlan::draw(rng),
            repair: repair::RepairPlan::draw(rng),
            failures: self.failures + 1,
            ..self
        };
        if plan.is_relaxed() {
            plan.loss = plan.loss.relaxed();
        }
        plan
    }

    /// Writes the questions, each from `start`. Returns `None` if the logs do not suit one of them.
    pub(super) fn write_questions(
        &self,
        tree: &LogTree,
        cast: &Cast<'_>,
        start: &Draft,
        rng: &mut SeededRng,
    ) -> Option<Vec<Draft>> {
        let mut links = cast.appends.iter().cycle().take(APPEND_RUNS_MAX);
        let mut servers = shuffled(rng, tree.servers()).into_iter();
        Some(vec![
            cast.election.question(start, rng),
            links.find_map(|link| append::question(start, *link, self.append, rng))?,
            repair::question(start, cast.repair, self.repair, rng),
            commit::question(start, *pick(rng, &cast.leaders)?, self.commit, rng)?,
            cast.loss.question(start, tree, rng),
            servers.find_map(|server| possible_logs::question(start, server, rng))?,
        ])
    }
}

impl<'a> Cast<'a> {
    /// Chooses servers whose logs suit the plan, or returns `None` if there are none. Most logs fail here, which is much
    /// quicker than running a cluster.
    pub(super) fn draw(tree: &'a LogTree, plan: &ProblemPlan, rng: &mut SeededRng) -> Option<Self> {
        let loss = loss::Case::draw(tree, plan.loss, rng)?;
        let mut candidates = shuffled(rng, tree.servers());
        candidates.retain(|it| loss.holders.contains(*it) || !tree.votes(*it).is_enough());
        // Most candidates that suit a plan would win, so those that are behind come first.
        candidates.sort_by_key(|it| tree.log(*it));
        candidates.into_iter().find_map(|candidate| {
            let leaders = tree.winners().intersection(loss.holders).iter();
            let leaders: Vec<_> =
                leaders.filter(|it| tree.log(*it) != tree.log(candidate)).collect();
            let links = leaders.iter().flat_map(|&leader| {
                let followers = tree.servers().filter(move |it| *it != leader);
                followers.map(move |follower| Replication { leader, follower })
            });
            let mut appends = shuffled(rng, links);
            let repair = *appends.iter().find(|link| plan.repair.suits(tree, **link))?;
            appends.retain(|link| tree.log(link.follower) != tree.log(repair.follower));
            appends.retain(|link| plan.append.may_suit(tree, *link));
            if appends.is_empty() {
                return None;
            }
            let election = Election::draw(tree, candidate, plan.votes, rng)?;
            Some(Self { election, leaders, appends, repair, loss })
        })
    }
}
