//! The third question: how often does a follower reject a new leader, and what does it delete?

use super::choices::{Choices, Mistake};
use super::draft::{Draft, Replication};
use super::logs::{last_shared, term_list};
use super::random::{pick, weighted};
use crate::raft::ids::Index;
use crate::raft::node::event::words::{count, entries};
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::LogTree;
use std::cmp::Ordering::{self, Greater, Less};

/// How a follower's log differs from the leader's.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Difference {
    Conflict,
    OnlyExtraEntries,
    OnlyMissingEntries,
}

#[derive(Clone, Copy)]
pub(super) struct Plan {
    difference: Difference,
    /// How the wrong numbers of rejections and of deleted entries compare with the right ones.
    wrong_rejections: Ordering,
    wrong_deletions: Ordering,
}

impl Plan {
    /// The weights make each wrong number too high about half of the time, although it must be if the right one is zero.
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let (difference, wrong_deletions) = weighted(
            rng,
            &[
                (42, (Difference::Conflict, Less)),
                (20, (Difference::Conflict, Greater)),
                (16, (Difference::OnlyExtraEntries, Greater)),
                (22, (Difference::OnlyMissingEntries, Greater)),
            ],
        );
        // One more rejection goes with one more deleted entry. Otherwise only the right choice's numbers would add up.
        let is_higher = match (difference, wrong_deletions) {
            (Difference::OnlyExtraEntries, _) | (Difference::Conflict, Greater) => true,
            _ => rng.percent(30),
        };
        Self {
            difference,
            wrong_rejections: if is_higher { Greater } else { Less },
            wrong_deletions,
        }
    }

    pub(super) fn suits(self, tree: &LogTree, link: Replication) -> bool {
        let [leader, follower] = [link.leader, link.follower].map(|server| tree.log(server));
        let difference = match (tree.has(leader, follower), tree.has(follower, leader)) {
            (true, true) => return false,
            (true, false) => Difference::OnlyMissingEntries,
            (false, true) => Difference::OnlyExtraEntries,
            (false, false) => Difference::Conflict,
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

    fn wrong_rejections(&self, wanted: Ordering, rng: &mut SeededRng) -> (u64, Mistake) {
        let Self {
            link: Replication { leader, follower }, leader_last, shared, rejections, ..
        } = *self;
        let counts = [
            (self.deletion.last.above(shared), "counts back from the follower's end"),
            (rejections + 1, "counts the accepted message too"),
            (rejections.saturating_sub(1), "does not count the first heartbeat"),
        ];
        let counts = counts.into_iter().filter(|(count, _)| count.cmp(&rejections) == wanted);
        let (count, name) = pick(rng, counts).expect("a count can be off by one");
        let refutation = format!(
            "{leader} begins with prevLogIndex {leader_last}, its own last index, and {follower} accepts at #{shared}"
        );
        (count, Mistake::new(name, "log-conflict-repair", refutation))
    }

    fn wrong_deletion(&self, wanted: Ordering, rng: &mut SeededRng) -> (Deletion, Mistake) {
        let Self { leader_last, shared, deletion: right, .. } = *self;
        let follower = self.link.follower;
        let last = right.last;
        let mut deletions = vec![
            (Deletion { kept: last, last }, "keeps conflicting entries"),
            (
                Deletion { kept: shared, last: shared.next().min(last) },
                "deletes only the first conflict",
            ),
            (
                Deletion { kept: shared, last: leader_last.min(last) },
                "deletes only what is overwritten",
            ),
            (Deletion { kept: shared.next(), last }, "deletes only after the first conflict"),
            (Deletion { kept: shared.prev(), last }, "deletes the matching entry too"),
        ];
        if leader_last == shared {
            deletions.clear();
        }
        if last > leader_last {
            deletions.push((
                Deletion { kept: leader_last, last },
                "cuts the log to the leader's length",
            ));
        }
        deletions.retain(|(deletion, _)| deletion.len().cmp(&right.len()) == wanted);
        let (deletion, name) = pick(rng, deletions).expect("a mistake suits every plan");
        let refutation = if right.len() == 0 {
            format!("Only a conflict deletes entries, so {follower} keeps its #{last}")
        } else {
            format!(
                "{follower} deletes from the first conflict, #{}, to the end of its log",
                shared.next()
            )
        };
        (deletion, Mistake::new(name, "figure-7", refutation))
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

/// The link must [suit](Plan::suits) the plan.
pub(super) fn question(start: &Draft, link: Replication, plan: Plan, rng: &mut SeededRng) -> Draft {
    let Replication { leader, follower } = link;
    let mut draft = start.after_election(leader);
    let repair = Repair::run(&mut draft.clone(), link);
    let (wrong_count, count_mistake) = repair.wrong_rejections(plan.wrong_rejections, rng);
    let (wrong_deletion, deletion_mistake) = repair.wrong_deletion(plan.wrong_deletions, rng);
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
