//! Decides what the questions of a problem should show, and which servers they are about.

use super::draft::{Draft, Replication};
use super::random::{pick, shuffle};
use super::{append, commit, loss, repair, votes};
use crate::raft::ids::NodeId;
use crate::raft::node::RuleName;
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::LogTree;

/// What the questions should show. Each part is drawn at random, so that the answers vary between problems.
pub(super) struct Plan {
    pub(super) servers: usize,
    /// A rule that decides the question about votes.
    vote_rule: RuleName,
    /// A rule that decides the question about an `AppendEntries`.
    append_rule: RuleName,
    repair: repair::Difference,
    does_commit_advance: bool,
    is_entry_lost: bool,
}

/// The servers that the questions are about.
///
/// A worksheet shows all questions at once, so the choice avoids the plainest ways in which one could give away another:
/// no later leader has the log of the first question's candidate, the two repairs have different followers, and no server
/// wins without the entry of the last question.
pub(super) struct Cast {
    candidate: NodeId,
    append: Replication,
    repair: Replication,
    committing_leader: NodeId,
    loss: loss::Case,
}

impl Plan {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let servers = if rng.percent(60) { 5 } else { 3 };
        // If two of three logs were equal, there would be too few repairs to ask about.
        let has_equal_logs = servers == 5 && rng.percent(70);
        Self {
            servers,
            vote_rule: if has_equal_logs {
                RuleName::EqualLogsSuffice
            } else {
                RuleName::LastTermFirst
            },
            append_rule: pick(rng, append::RULES).expect("there are rules"),
            repair: repair::Difference::draw(rng),
            does_commit_advance: rng.percent(50),
            is_entry_lost: rng.percent(50),
        }
    }

    /// Returns a plan that many logs suit. It keeps the answers to the last two questions, so that those stay balanced.
    pub(super) fn simplified(self, rng: &mut SeededRng) -> Self {
        let append_rules = [RuleName::EntriesFollowMatch, RuleName::ConflictReplaced];
        Self {
            servers: 5,
            vote_rule: RuleName::LastTermFirst,
            append_rule: pick(rng, append_rules).expect("there are rules"),
            repair: repair::Difference::ConflictInShorterLog,
            ..self
        }
    }

    /// Writes the five questions, each from `start`. Returns `None` if the logs do not suit one of them.
    pub(super) fn write_questions(
        &self,
        tree: &LogTree,
        cast: &Cast,
        start: &Draft,
        rng: &mut SeededRng,
    ) -> Option<[Draft; 5]> {
        Some([
            votes::question(start, cast.candidate, self.vote_rule, rng)?,
            append::question(start, cast.append, self.append_rule, rng)?,
            repair::question(start, cast.repair, rng)?,
            commit::question(start, cast.committing_leader, self.does_commit_advance, rng)?,
            loss::question(start, tree, cast.loss, rng),
        ])
    }
}

impl Cast {
    /// Chooses servers whose logs are likely to suit the plan, or returns `None` if there are none. Most logs fail here,
    /// which is much quicker than running a cluster.
    pub(super) fn draw(tree: &LogTree, plan: &Plan, rng: &mut SeededRng) -> Option<Self> {
        let candidate =
            pick(rng, tree.servers().filter(|it| votes::suits(tree, *it, plan.vote_rule)))?;
        let winners = tree.winners();
        let cases = loss::cases(tree, plan.is_entry_lost).into_iter();
        let loss = pick(
            rng,
            cases.filter(|it| it.holders.contains(candidate) || !winners.contains(candidate)),
        )?;
        let leaders = winners.intersection(loss.holders).iter();
        let leaders: Vec<_> = leaders.filter(|it| tree.log(*it) != tree.log(candidate)).collect();
        let mut links = Vec::new();
        for &leader in &leaders {
            let followers = tree.servers().filter(|it| *it != leader);
            links.extend(followers.map(|follower| Replication { leader, follower }));
        }
        shuffle(rng, &mut links);
        let append = *links.iter().find(|link| append::suits(tree, **link, plan.append_rule))?;
        links.retain(|link| link.follower != append.follower);
        let repair =
            *links.iter().find(|link| repair::Difference::of(tree, **link) == Some(plan.repair))?;
        // The logs at the fourth question may show how the second one ends, if they have the same leader.
        let other_leaders = leaders.into_iter().filter(|it| *it != append.leader);
        let committing_leader = pick(rng, other_leaders).unwrap_or(append.leader);
        Some(Self { candidate, append, repair, committing_leader, loss })
    }
}
