//! The third question: how often does a follower reject a new leader, and what does it delete?

use super::choices::{Choices, Lesson, Mistake};
use super::draft::{Draft, Replication};
use super::logs::{last_shared, term_list};
use super::random::{shuffled, weighted};
use crate::raft::ids::Index;
use crate::raft::node::event::words::{count, entries};
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::LogTree;
use std::cmp::Ordering::{self, Greater, Less};

/// How a follower's log differs from the leader's.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Difference {
    OneConflictingEntry,
    SeveralConflictingEntries,
    OnlyExtraEntries,
    OnlyMissingEntries,
}

#[derive(Clone, Copy)]
pub(super) struct RepairPlan {
    difference: Difference,
    /// How the wrong numbers of rejections and of deleted entries compare with the right ones.
    wrong_rejections: Ordering,
    wrong_deletions: Ordering,
}

impl RepairPlan {
    /// The weights make each wrong number too high about half of the time, although it must be if the right one is zero.
    /// Combinations in which the sum of the two numbers would reveal the answer are rare or left out: see
    /// [`Repair::mistakes`].
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let (difference, wrong_rejections, wrong_deletions) = weighted(
            rng,
            &[
                (17, (Difference::OneConflictingEntry, Less, Less)),
                (9, (Difference::OneConflictingEntry, Greater, Greater)),
                (18, (Difference::SeveralConflictingEntries, Less, Less)),
                (14, (Difference::SeveralConflictingEntries, Greater, Less)),
                (8, (Difference::SeveralConflictingEntries, Greater, Greater)),
                (22, (Difference::OnlyExtraEntries, Greater, Greater)),
                (5, (Difference::OnlyMissingEntries, Greater, Greater)),
                (7, (Difference::OnlyMissingEntries, Less, Greater)),
            ],
        );
        Self { difference, wrong_rejections, wrong_deletions }
    }

    pub(super) fn suits(self, tree: &LogTree, link: Replication) -> bool {
        let [leader, follower] = [link.leader, link.follower].map(|server| tree.log(server));
        let difference = match (tree.has(leader, follower), tree.has(follower, leader)) {
            (true, true) => return false,
            (true, false) => Difference::OnlyMissingEntries,
            (false, true) => Difference::OnlyExtraEntries,
            (false, false) => {
                match follower.index.above(tree.common_prefix(leader, follower).index) {
                    1 => Difference::OneConflictingEntry,
                    _ => Difference::SeveralConflictingEntries,
                }
            }
        };
        difference == self.difference
    }
}

/// The entries above `kept`, up to `last`. There may be none.
#[derive(Clone, Copy)]
struct Deletion {
    kept: Index,
    last: Index,
}

impl Deletion {
    fn len(self) -> u64 {
        self.last.above(self.kept)
    }

    fn text(self) -> String {
        if self.len() == 0 { "none".to_owned() } else { entries(self.kept.next(), self.last) }
    }
}

/// A repair that has been run.
struct Repair {
    link: Replication,
    leader_last: Index,
    /// The last index at which the two logs agreed.
    shared: Index,
    rejections: u64,
    deletion: Deletion,
}

impl Repair {
    fn run(draft: &mut Draft, link: Replication) -> Self {
        let Replication { leader, follower } = link;
        let old_log = draft.log(follower);
        let last = draft.last_index(follower);
        let rejections = draft.send_until_accepted(link);
        Self {
            link,
            leader_last: draft.last_index(leader),
            shared: last_shared(&old_log, &draft.log(leader)),
            rejections,
            deletion: Deletion { kept: last_shared(&old_log, &draft.log(follower)), last },
        }
    }

    /// Picks a wrong number of rejections and a wrong deletion.
    ///
    /// In the right choice, the rejections and the entries before the first deleted one usually add up to the length of the
    /// leader's log. This prefers mistakes that give a wrong choice the same sum, so that the sum does not reveal the answer.
    fn mistakes(
        &self,
        plan: RepairPlan,
        rng: &mut SeededRng,
    ) -> ((u64, Mistake), (Deletion, Mistake)) {
        let deletions = self.wrong_deletions(plan.wrong_deletions);
        let mut pairs = Vec::new();
        for count in self.wrong_rejections(plan.wrong_rejections) {
            pairs.extend(deletions.iter().map(|deletion| (count.clone(), deletion.clone())));
        }
        let mut pairs = shuffled(rng, pairs);
        let has_choice_that_adds_up = |count: u64, deletion: Deletion| {
            [count, self.rejections].contains(&self.leader_last.above(deletion.kept))
        };
        pairs.sort_by_key(|((count, _), (deletion, _))| has_choice_that_adds_up(*count, *deletion));
        pairs.pop().expect("every plan allows a wrong count and a wrong deletion")
    }

    fn wrong_rejections(&self, wanted: Ordering) -> Vec<(u64, Mistake)> {
        let Self {
            link: Replication { leader, follower }, leader_last, shared, rejections, ..
        } = *self;
        let counts = [
            (self.deletion.last.above(shared), "counts back from the follower's end"),
            (rejections + 1, "counts the accepted message too"),
            (rejections.saturating_sub(1), "does not count the first heartbeat"),
        ];
        let counts = counts.into_iter().filter(|(count, _)| count.cmp(&rejections) == wanted);
        let refutation = format!(
            "{leader} begins with prevLogIndex {leader_last}, its own last index, and {follower} accepts prevLogIndex {shared}"
        );
        let mistake = |name| Mistake::new(name, Lesson::Repair, refutation.clone());
        counts.map(|(count, name)| (count, mistake(name))).collect()
    }

    fn wrong_deletions(&self, wanted: Ordering) -> Vec<(Deletion, Mistake)> {
        let Self { leader_last, shared, deletion: right, .. } = *self;
        let follower = self.link.follower;
        let last = right.last;
        let refutation = if right.len() == 0 {
            format!("Only a conflict deletes entries, so {follower} keeps its whole log")
        } else {
            format!(
                "{follower} deletes from the first conflict, #{}, to the end of its log",
                shared.next()
            )
        };
        let mistake = |name, lesson| Mistake::new(name, lesson, refutation.clone());
        let mut deletions = Vec::new();
        if leader_last != shared {
            let mishandled_conflicts = [
                (last, last, "keeps conflicting entries"),
                (shared, shared.next().min(last), "deletes only the first conflict"),
                (shared, leader_last.min(last), "deletes only what is overwritten"),
                (shared.next(), last, "keeps the first conflicting entry"),
                (shared.prev(), last, "deletes the matching entry too"),
            ];
            for (kept, last, name) in mishandled_conflicts {
                deletions.push((Deletion { kept, last }, mistake(name, Lesson::Repair)));
            }
        }
        if last > leader_last {
            let mistake = mistake("cuts the log to the leader's length", Lesson::LateMessages);
            deletions.push((Deletion { kept: leader_last, last }, mistake));
        }
        deletions.retain(|(deletion, _)| deletion.len().cmp(&right.len()) == wanted);
        deletions
    }

    fn answer(&self) -> String {
        let Self { link: Replication { leader, follower }, shared, rejections, deletion, .. } =
            *self;
        if rejections == 0 {
            return format!(
                "{follower} accepted the first heartbeat, because it has {leader}'s #{shared}. [{follower} keeps {}] until \
                 a conflicting entry arrives.",
                entries(shared.next(), deletion.last)
            );
        }
        let ending = match deletion.len() {
            0 => "It had no conflicting entry to delete".to_owned(),
            _ => format!("Then it deleted {}", deletion.text()),
        };
        format!(
            "[{follower}] rejected {}, until prevLogIndex was {shared}, where the logs agreed. {ending}.",
            count(rejections, "message", "messages")
        )
    }
}

/// The link must [suit](RepairPlan::suits) the plan.
pub(super) fn question(
    start: &Draft,
    link: Replication,
    plan: RepairPlan,
    rng: &mut SeededRng,
) -> Draft {
    let Replication { leader, follower } = link;
    let mut draft = start.after_election(leader);
    let repair = Repair::run(&mut draft.clone(), link);
    let ((wrong_count, count_mistake), (wrong_deletion, deletion_mistake)) =
        repair.mistakes(plan, rng);
    let choices = Choices::combining(
        [count_mistake, deletion_mistake],
        |is_count_wrong, is_deletion_wrong| {
            let rejections = if is_count_wrong { wrong_count } else { repair.rejections };
            let deletion = if is_deletion_wrong { wrong_deletion } else { repair.deletion };
            format!("Rejections: {rejections}; deletes {}", deletion.text())
        },
    );

    let term = draft.term(leader);
    draft.introduce(3, &format!("[{leader}] wins term {term}"));
    draft.take_empty_step();
    let question = format!(
        "[{leader}] has just won term {term}, and gets no client requests. It sends [{follower}] a heartbeat. After each \
         rejection, it lowers nextIndex by one, and sends all entries from there on. No message is lost or repeated. How \
         many messages does {follower} reject, and which entries does it delete when it accepts one?"
    );
    draft.ask(&question, choices, rng);
    draft.send_until_accepted(link);
    draft.answer(&repair.answer());
    draft.expect(&format!(
        "rejected {leader}->{follower} = {} and {follower} log=[{}]",
        repair.rejections,
        term_list(&draft.log(follower))
    ));
    draft
}
