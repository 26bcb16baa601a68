//! The fourth question: given the values of `matchIndex`, what is the leader's `commitIndex` after a reply?

use super::choices::{Choices, Lesson, Mistake, WRONG_CHOICES};
use super::draft::{Draft, Replication};
use super::random::{pick, shuffled, weighted};
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::{Rules, Tally};
use crate::raft::rng::SeededRng;
use crate::raft::text::join_with;
use std::collections::BTreeSet;

/// The most entries that the leader appends. With more, the logs would not fit 80 columns.
const WRITES_MAX: u64 = 5;
/// How many random runs are tried.
const RUNS_MAX: usize = 70;
/// How often a run that [`Reply::has_unwanted_rank`] is rejected. Some leaders have no other runs.
const UNWANTED_REJECTED_PERCENT: u64 = 95;

#[derive(Clone, Copy)]
pub(super) struct CommitPlan {
    effect: Effect,
    /// How many choices are above the reply's index. Each effect has several counts, so that a count does not reveal it.
    choices_above_reply: usize,
    /// If `commitIndex` rises to the reply's index, whether that equals the highest `matchIndex` so far.
    is_tied: bool,
}

/// What the reply does to `commitIndex`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    /// It stays, although a majority has a later entry, because that is from an earlier term.
    HeldByTerm,
    /// It stays, because no later entry is on a majority.
    HeldByCopies,
    RisesToReply,
    RisesBelowReply,
}

impl CommitPlan {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let (effect, choices_above_reply) = weighted(
            rng,
            &[
                (14, (Effect::HeldByTerm, 0)),
                (5, (Effect::HeldByTerm, 1)),
                (21, (Effect::HeldByTerm, 2)),
                (3, (Effect::HeldByCopies, 1)),
                (2, (Effect::HeldByCopies, 3)),
                (13, (Effect::RisesBelowReply, 0)),
                (9, (Effect::RisesBelowReply, 1)),
                (8, (Effect::RisesToReply, 0)),
                (8, (Effect::RisesToReply, 1)),
                (17, (Effect::RisesToReply, 2)),
            ],
        );
        Self { effect, choices_above_reply, is_tied: rng.percent(42) }
    }
}

/// Returns `None` if no random run suits the plan.
pub(super) fn question(
    start: &Draft,
    leader: NodeId,
    plan: CommitPlan,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let mut elected = start.after_election(leader);
    let mut wins = format!("[{leader}] wins term {}", elected.term(leader));
    if rng.percent(40) {
        commit_and_lead_again(&mut elected, leader, rng);
        wins = format!("{wins} and later term {}", elected.term(leader));
    }
    (0..RUNS_MAX).find_map(|_| {
        let reply = Reply::after_random_run(elected.clone(), leader, rng);
        let choices = reply.choices(plan, rng)?;
        let follower = reply.follower;
        let mut draft = reply.before.clone();
        draft.introduce(4, &format!("{wins}, and the cluster runs on"));
        draft.ask(&reply.question(), choices, rng);
        draft.deliver(follower, leader);
        draft.answer(&reply.answer());
        draft.expect(&format!(
            "{leader} match.{follower}={} commit={}",
            reply.acknowledged(),
            reply.new_commit()
        ));
        Some(draft)
    })
}

/// Gives the leader a `commitIndex` above zero, and an uncommitted entry from an earlier term.
fn commit_and_lead_again(draft: &mut Draft, leader: NodeId, rng: &mut SeededRng) {
    draft.write(leader);
    draft.act("flush".to_owned());
    draft.write(leader);
    let rival = pick(rng, draft.others(leader)).expect("there are other servers");
    draft.act(format!("elect {rival}; deliver {rival}->{leader}"));
    draft.drop_messages();
    *draft = draft.after_election(leader);
}

/// The arrival of a reply that acknowledges entries.
struct Reply {
    leader: NodeId,
    follower: NodeId,
    before: Draft,
    after: Draft,
}

impl Reply {
    /// Lets a new leader append entries. Each follower catches up after a random number of them, or never.
    fn after_random_run(mut before: Draft, leader: NodeId, rng: &mut SeededRng) -> Self {
        let writes = rng.range(2..=WRITES_MAX - before.write_count());
        let followers = shuffled(rng, before.others(leader));
        let follower = followers[0];
        let turn_of = |it| rng.range(0..=writes + if it == follower { 0 } else { 2 });
        let turns: Vec<_> = followers.iter().copied().map(turn_of).collect();
        for turn in 0..=writes {
            if turn > 0 {
                before.write(leader);
            }
            for (&other, _) in followers.iter().zip(&turns).filter(|(_, it)| **it == turn) {
                before.send_until_accepted(Replication { leader, follower: other });
                if other != follower {
                    before.deliver(other, leader);
                }
            }
            if followers.iter().any(|it| before.next_message(leader, *it).is_some()) {
                before.act(format!("drop {leader}->* all"));
            }
        }
        let mut after = before.clone();
        after.deliver(follower, leader);
        Self { leader, follower, before, after }
    }

    fn acknowledged(&self) -> Index {
        self.after.server(self.leader).match_index(self.follower)
    }

    fn old_commit(&self) -> Index {
        self.before.server(self.leader).commit_index()
    }

    fn new_commit(&self) -> Index {
        self.after.server(self.leader).commit_index()
    }

    /// The servers that the leader knows to have an entry once the reply has arrived, including itself.
    fn copies(&self, index: Index) -> usize {
        let leader = self.after.server(self.leader);
        self.after.others(self.leader).filter(|it| leader.match_index(*it) >= index).count() + 1
    }

    fn copies_needed(&self) -> usize {
        Tally::for_members(self.leader, self.after.server(self.leader).members(), Rules::ALL)
            .needed()
    }

    /// The highest index that has this many copies.
    fn highest_with(&self, copies: usize) -> Index {
        let mut indexes = (0..=self.after.last_index(self.leader).0).rev().map(Index);
        indexes.find(|it| self.copies(*it) >= copies).unwrap_or_default()
    }

    fn is_from_own_term(&self, index: Index) -> bool {
        self.after.server(self.leader).log().term_at(index) == Some(self.after.term(self.leader))
    }

    fn effect(&self) -> Effect {
        let new = self.new_commit();
        match new > self.old_commit() {
            true if new == self.acknowledged() => Effect::RisesToReply,
            true => Effect::RisesBelowReply,
            false if self.highest_with(self.copies_needed()) > new => Effect::HeldByTerm,
            false => Effect::HeldByCopies,
        }
    }

    /// The values that mistakes lead to, each with the mistake's name and lesson. The most common mistakes come first. Some
    /// values may be equal, or right.
    fn mistaken_values(&self) -> Vec<(Index, &'static str, Lesson)> {
        let old = self.old_commit();
        let majority = self.copies_needed();
        let on_majority = self.highest_with(majority);
        let committing = |index| if self.is_from_own_term(index) { old.max(index) } else { old };
        let last = self.after.last_index(self.leader);
        let last_inherited = self.after.server(self.leader).log().first_of_run(last).prev();
        let on_all = self.highest_with(self.after.view().node_count());
        vec![
            (old.max(on_majority), "commits an old entry by counting its copies", Lesson::Figure8),
            (
                committing(self.highest_with(majority + 1)),
                "forgets the leader's own copy",
                Lesson::Commit,
            ),
            (self.acknowledged(), "copies the index in the reply", Lesson::Commit),
            (committing(self.highest_with(2)), "lets one follower's copy suffice", Lesson::Commit),
            (on_all, "commits what all servers have", Lesson::Commit),
            (last, "commits all that the leader has", Lesson::Commit),
            (
                committing(on_majority.next()),
                "counts one entry beyond each matchIndex",
                Lesson::Repair,
            ),
            (committing(on_majority.prev()), "confuses matchIndex with nextIndex", Lesson::Repair),
            (
                old.max(last_inherited),
                "commits just the entries from earlier terms",
                Lesson::Figure8,
            ),
        ]
    }

    /// Whether the answer has an unwanted rank among the stated indexes. No rank may be right in most problems.
    fn has_unwanted_rank(&self, plan: CommitPlan) -> bool {
        let right = self.new_commit();
        let leader = self.before.server(self.leader);
        let mut stated: BTreeSet<_> =
            self.before.others(self.leader).map(|it| leader.match_index(it)).collect();
        let is_highest_match = stated.last() == Some(&right);
        stated.insert(self.acknowledged());
        let is_second_highest = stated.range(right.next()..).count() == 1;
        match plan.effect {
            Effect::RisesBelowReply | Effect::HeldByCopies => false,
            Effect::RisesToReply => is_highest_match != plan.is_tied,
            Effect::HeldByTerm => is_highest_match || is_second_highest,
        }
    }

    fn choices(&self, plan: CommitPlan, rng: &mut SeededRng) -> Option<Choices> {
        let right = self.new_commit();
        if self.effect() != plan.effect
            || (self.has_unwanted_rank(plan) && rng.percent(UNWANTED_REJECTED_PERCENT))
        {
            return None;
        }
        let mut values = self.mistaken_values();
        values.sort_by_key(|(value, ..)| *value);
        values.dedup_by_key(|(value, ..)| *value);
        let mut values = shuffled(rng, values);
        // Prefer these as wrong choices. If they appeared only when right, they would reveal the answer.
        let reply = self.acknowledged();
        let obvious = [self.old_commit(), reply, self.highest_with(self.copies_needed())];
        values.sort_by_key(|(value, ..)| !obvious.contains(value));
        values.retain(|(value, ..)| *value != right);
        let higher_count = plan.choices_above_reply.checked_sub(usize::from(right > reply))?;
        let (higher, lower): (Vec<_>, Vec<_>) =
            values.iter().partition(|(value, ..)| *value > reply);
        let lower = lower.into_iter().take(WRONG_CHOICES - higher_count);
        let wrong = lower.chain(higher.into_iter().take(higher_count));
        let wrong: Vec<_> = wrong
            .map(|&(value, name, lesson)| (choice(value), self.mistake(value, name, lesson)))
            .collect();
        (wrong.len() == WRONG_CHOICES).then(|| Choices::new(&choice(right), wrong))
    }

    fn mistake(&self, value: Index, name: &'static str, lesson: Lesson) -> Mistake {
        let leader = self.leader;
        let (old, right) = (self.old_commit(), self.new_commit());
        let refutation = if value < old {
            format!("#{old} is already committed, and commitIndex never falls")
        } else if value < right {
            format!("{}, and is from {leader}'s own term", self.copies_text(right))
        } else if self.copies(value) < self.copies_needed() {
            format!("{}, which is no majority", self.copies_text(value))
        } else {
            let term = self.after.server(leader).log().term_at(value).unwrap_or_default();
            let own = self.after.term(leader);
            let refutation =
                format!("{leader}'s #{value} is from term {term}, but {leader} leads term {own}");
            return Mistake::new(name, Lesson::Figure8, refutation);
        };
        Mistake::new(name, lesson, refutation)
    }

    fn copies_text(&self, index: Index) -> String {
        let servers = self.after.view().node_count();
        format!(
            "Counting {}, #{index} is on {} of {servers} servers by matchIndex",
            self.leader,
            self.copies(index)
        )
    }

    fn question(&self) -> String {
        let Self { leader, follower, before, .. } = self;
        let server = before.server(*leader);
        let values =
            before.others(*leader).map(|it| format!("{} for {it}", server.match_index(it)));
        format!(
            "[{leader}] leads term {}, and its commitIndex is {}. Its matchIndex is {}. A reply from {follower} is in \
             flight, and confirms the entries up to #{}. What is {leader}'s commitIndex directly after that reply arrives?",
            before.term(*leader),
            self.old_commit(),
            join_with("and", values),
            self.acknowledged()
        )
    }

    fn answer(&self) -> String {
        let leader = self.leader;
        let right = self.new_commit();
        let on_majority = self.highest_with(self.copies_needed());
        let highest = format!(
            "By matchIndex, [{leader}'s #{on_majority}] is the last entry on a majority, counting {leader}"
        );
        match self.effect() {
            Effect::HeldByTerm => {
                format!("{highest}. But it is from an earlier term, so commitIndex stays {right}.")
            }
            Effect::HeldByCopies => format!(
                "{}. That is no majority, so the commitIndex of [{leader}] stays {right}.",
                self.copies_text(right.next())
            ),
            Effect::RisesToReply | Effect::RisesBelowReply => {
                format!(
                    "{highest}. It is from {leader}'s own term, so commitIndex rises to {right}."
                )
            }
        }
    }
}

fn choice(commit_index: Index) -> String {
    format!("commitIndex {commit_index}")
}
