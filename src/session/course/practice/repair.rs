//! The third question: how often does a follower reject a new leader, and what does it delete?

use super::draft::{Draft, Replication, WrongChoice};
use super::logs::{last_shared, term_list};
use super::random::shuffle;
use crate::raft::ids::Index;
use crate::raft::node::event::words::{count, entries};
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::LogTree;

/// How a repair went.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Outcome {
    rejections: u64,
    /// The first and the last index that the follower deleted.
    deleted: Option<(Index, Index)>,
}

impl Outcome {
    /// Runs the repair in `draft`, until the follower accepts. That message brings all entries that it lacks.
    fn of(draft: &mut Draft, Replication { leader, follower }: Replication) -> Self {
        let old_log = draft.log(follower);
        let old_last = draft.server(follower).log().last_index();
        let mut rejections = 0;
        draft.deliver(leader, follower);
        while draft.acknowledged(follower, leader).is_none() {
            rejections += 1;
            draft.deliver(follower, leader);
            draft.deliver(leader, follower);
        }
        let kept = last_shared(&old_log, &draft.log(follower));
        Self { rejections, deleted: (kept < old_last).then(|| (kept.next(), old_last)) }
    }

    fn choice(self) -> String {
        let deleted = self.deleted.map_or("none".to_owned(), |(first, last)| entries(first, last));
        format!("Rejections: {}; deletes {deleted}", self.rejections)
    }
}

/// How a follower's log differs from the leader's.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Difference {
    ConflictInLongerLog,
    ConflictInShorterLog,
    OnlyExtraEntries,
    OnlyMissingEntries,
}

impl Difference {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        match rng.range(1..=6) {
            1 => Self::OnlyExtraEntries,
            2 => Self::OnlyMissingEntries,
            3 => Self::ConflictInShorterLog,
            _ => Self::ConflictInLongerLog,
        }
    }

    /// Returns `None` if the logs are equally long, because then neither wrong belief changes the answer.
    pub(super) fn of(tree: &LogTree, link: Replication) -> Option<Self> {
        let [leader, follower] = [link.leader, link.follower].map(|server| tree.log(server));
        match (tree.has(leader, follower), tree.has(follower, leader)) {
            _ if follower.index == leader.index => None,
            (true, _) => Some(Self::OnlyMissingEntries),
            (_, true) => Some(Self::OnlyExtraEntries),
            _ if follower.index > leader.index => Some(Self::ConflictInLongerLog),
            _ => Some(Self::ConflictInShorterLog),
        }
    }
}

/// Returns `None` unless a wrong belief changes the answer.
pub(super) fn question(start: &Draft, link: Replication, rng: &mut SeededRng) -> Option<Draft> {
    let Replication { leader, follower } = link;
    let shared = last_shared(&start.log(leader), &start.log(follower));
    let [leader_last, follower_last] =
        [leader, follower].map(|it| start.server(it).log().last_index());
    let mut draft = start.after_election(leader);
    let right = Outcome::of(&mut draft.clone(), link);

    let mut wrong = Vec::new();
    let one_per_entry = Outcome {
        rejections: follower_last.above(shared),
        deleted: (shared < follower_last).then(|| (shared.next(), follower_last)),
    };
    if one_per_entry != right {
        let search = if leader_last == shared {
            format!(
                "{follower} has {leader}'s last entry, #{shared}, so it accepts at once, and nothing conflicts"
            )
        } else {
            format!("{leader} goes back from its own #{leader_last} to #{shared}")
        };
        wrong.push(WrongChoice {
            text: one_per_entry.choice(),
            reply: format!("That counts one rejection per entry that {follower} has and {leader} lacks. But {search}"),
            lesson: "lessons/log-conflict-repair",
        });
    }
    if follower_last > leader_last && right.deleted.is_some() {
        wrong.push(WrongChoice {
            text: Outcome { deleted: None, ..right }.choice(),
            reply: format!(
                "That keeps the longer log. But {follower}'s #{} conflicts with the leader's, and must go",
                shared.next()
            ),
            lesson: "lessons/figure-7",
        });
    }
    if wrong.is_empty() {
        return None;
    }
    // Each wrong choice changes one part of the right one, so offering both would reveal it.
    shuffle(rng, &mut wrong);
    wrong.truncate(1);

    let term = draft.term(leader);
    draft.introduce(3, &format!("[{leader}] wins term {term}"));
    draft.take_empty_step();
    let question = format!(
        "[{leader}] has just won term {term}, and gets no client requests. It sends [{follower}] a heartbeat, and retries \
         with entries after each rejection. No message is lost or repeated. How many messages does {follower} reject in \
         all, and which entries does it delete when it accepts one?"
    );
    draft.ask(&question, &right.choice(), wrong, rng);
    Outcome::of(&mut draft, link);
    let answer = match right.deleted {
        Some((first, last)) => format!(
            "[{follower}] rejected {}, until prevLogIndex was {shared}, where the logs agreed. Then it deleted {}.",
            count(right.rejections, "message", "messages"),
            entries(first, last)
        ),
        None if right.rejections > 0 => format!(
            "[{follower}] rejected {}, until prevLogIndex was {shared}, its last index. It had no conflicting entry to delete.",
            count(right.rejections, "message", "messages")
        ),
        None => format!(
            "{follower} accepted the first heartbeat, because it has {leader}'s #{shared}. [{follower} keeps {}] until \
             a conflicting entry arrives.",
            entries(shared.next(), follower_last)
        ),
    };
    let condition = format!(
        "rejected {leader}->{follower} = {} and {follower} log=[{}]",
        right.rejections,
        term_list(&draft.log(follower))
    );
    draft.answer(&answer, &condition);
    Some(draft)
}
