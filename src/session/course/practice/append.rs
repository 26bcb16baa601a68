//! The second question: does a follower accept an `AppendEntries`, and what is its log or its `commitIndex` afterwards?

use super::arrival::{self, Arrival, MessageTerm};
use super::choices::{Choices, Lesson, Mistake};
use super::draft::{Draft, Replication};
use super::logs::{prefix, term_list};
use super::random::{pick, weighted};
use crate::raft::ids::{Index, Term};
use crate::raft::node::event::words::entries;
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::LogTree;

/// A choice with a longer log would not fit on one line.
const CHOICE_ENTRIES_MAX: usize = 12;

#[derive(Clone, Copy)]
pub(super) struct AppendPlan {
    /// Whether the question asks for `commitIndex` instead of the log.
    asks_for_commit: bool,
    term: MessageTerm,
    effect: Effect,
}

/// What the message does to the value that the question asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    RejectedForTerm,
    RejectedForGap,
    RejectedForConflict,
    /// The message replaces conflicting entries, and the question asks for the log.
    AcceptedWithDeletion,
    AcceptedWithChange,
    AcceptedWithoutChange,
}

impl AppendPlan {
    /// With these weights, a third of the problems have the classic case, in which the follower deletes a conflict. Most
    /// messages with a higher term are accepted, so that "reject if the two terms differ" often fails.
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let (term, effect) = weighted(
            rng,
            &[
                (10, (MessageTerm::Lower, Effect::RejectedForTerm)),
                (2, (MessageTerm::Equal, Effect::RejectedForGap)),
                (37, (MessageTerm::Equal, Effect::RejectedForConflict)),
                (35, (MessageTerm::Equal, Effect::AcceptedWithDeletion)),
                (6, (MessageTerm::Equal, Effect::AcceptedWithChange)),
                (7, (MessageTerm::Equal, Effect::AcceptedWithoutChange)),
                (1, (MessageTerm::Higher, Effect::RejectedForGap)),
                (3, (MessageTerm::Higher, Effect::RejectedForConflict)),
                (6, (MessageTerm::Higher, Effect::AcceptedWithDeletion)),
                (11, (MessageTerm::Higher, Effect::AcceptedWithChange)),
                (7, (MessageTerm::Higher, Effect::AcceptedWithoutChange)),
            ],
        );
        let asks_for_commit = match effect {
            Effect::AcceptedWithDeletion => false,
            // Only here can a student forget the minimum in the rule for commitIndex.
            Effect::AcceptedWithChange => rng.percent(70),
            _ => rng.percent(45),
        };
        Self { asks_for_commit, term, effect }
    }

    /// Rules out some links without running a cluster.
    pub(super) fn may_suit(self, tree: &LogTree, link: Replication) -> bool {
        let [leader, follower] = [link.leader, link.follower].map(|server| tree.log(server));
        let conflict = !tree.has(leader, follower) && !tree.has(follower, leader);
        if self.effect == Effect::RejectedForConflict && !conflict {
            return false;
        }
        if self.effect == Effect::AcceptedWithDeletion && tree.has(leader, follower) {
            return false;
        }
        if self.term != MessageTerm::Higher {
            return true;
        }
        // nextIndex still has its first value, so only a follower with the leader's whole starting log can accept.
        let accepts = matches!(
            self.effect,
            Effect::AcceptedWithDeletion
                | Effect::AcceptedWithChange
                | Effect::AcceptedWithoutChange
        );
        if accepts != tree.has(follower, leader) {
            return false;
        }
        // The follower misses the election, so the leader must win without its vote.
        let votes = tree.votes(link.leader);
        let mut voters = votes.counted();
        voters.remove(link.follower);
        votes.of(voters).is_enough()
    }
}

/// Returns `None` if a random run has no message on this link that suits the plan. The link must pass [`AppendPlan::may_suit`].
pub(super) fn question(
    start: &Draft,
    link: Replication,
    plan: AppendPlan,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let mut moments = arrival::random_moments(start, link, plan.term, plan.asks_for_commit, rng);
    if plan.term == MessageTerm::Lower {
        // Otherwise a follower that still has its starting log would nearly always reject.
        moments.sort_by_key(|moment| moment.log(link.follower) == start.log(link.follower));
    }
    moments
        .into_iter()
        .find_map(|moment| write(&Arrival::at(moment, link, plan.term, rng), plan, rng))
}

fn write(arrival: &Arrival, plan: AppendPlan, rng: &mut SeededRng) -> Option<Draft> {
    let Replication { leader, follower } = arrival.link;
    let value = |draft: &Draft| {
        if plan.asks_for_commit {
            commit_text(draft.server(follower).commit_index())
        } else {
            log_text(&draft.log(follower))
        }
    };
    let right = value(&arrival.after);
    let effect = match (arrival.is_accepted(), arrival.does_prev_match()) {
        (false, true) => Effect::RejectedForTerm,
        (false, false) if arrival.old_last() < arrival.message().prev.index => {
            Effect::RejectedForGap
        }
        (false, false) => Effect::RejectedForConflict,
        (true, _) if right == value(&arrival.before) => Effect::AcceptedWithoutChange,
        (true, _) if !plan.asks_for_commit && arrival.first_deleted().is_some() => {
            Effect::AcceptedWithDeletion
        }
        (true, _) => Effect::AcceptedWithChange,
    };
    if effect != plan.effect {
        return None;
    }
    let wrong_values =
        if plan.asks_for_commit { wrong_commits(arrival) } else { wrong_logs(arrival) };
    let (wrong, mistake) = pick(rng, wrong_values.into_iter().filter(|(it, _)| *it != right))?;
    let mistakes = [wrong_reply(arrival, plan)?, mistake];
    let choices = Choices::combining(mistakes, |is_reply_wrong, is_value_wrong| {
        let verb = if arrival.is_accepted() == is_reply_wrong { "rejects" } else { "accepts" };
        format!("It {verb}; {}", if is_value_wrong { &wrong } else { &right })
    });

    let mut draft = arrival.before.clone();
    let term = arrival.term();
    draft.introduce(
        2,
        &format!(
            "[{leader}] wins term {term}, and the cluster runs on. Messages may be late or lost"
        ),
    );
    draft.ask(&question_text(arrival, plan), choices, rng);
    draft.deliver(leader, follower);
    draft.answer(&answer(arrival, plan));
    draft.expect(&format!(
        "{follower} log=[{}] commit={} and message {follower}->{leader} append-reply accepted={}",
        term_list(&draft.log(follower)),
        draft.server(follower).commit_index(),
        if arrival.is_accepted() { "yes" } else { "no" }
    ));
    Some(draft)
}

fn log_text(log: &[Term]) -> String {
    format!("log {}", term_list(log))
}

fn commit_text(commit_index: Index) -> String {
    format!("commitIndex {commit_index}")
}

fn question_text(arrival: &Arrival, plan: AppendPlan) -> String {
    let Replication { leader, follower } = arrival.link;
    let message = arrival.message();
    let payload = match &arrival.sent_terms()[..] {
        [] => "no entries".to_owned(),
        [term] => format!("one entry whose term is {term}"),
        terms => format!("entries with the terms {}", term_list(terms)),
    };
    let (own_commit, leader_commit, asked) = if plan.asks_for_commit {
        (
            format!(", with commitIndex {}", arrival.old_commit()),
            format!("leaderCommit {}, ", message.leader_commit),
            "what is its commitIndex",
        )
    } else {
        (String::new(), String::new(), "which terms are in its log")
    };
    format!(
        "[{follower}] is in term {}{own_commit}. It gets an AppendEntries from {leader} with term {}, prevLogIndex {}, \
         prevLogTerm {}, {leader_commit}and {payload}. Does it accept, and {asked} then?",
        arrival.before.term(follower),
        arrival.term(),
        message.prev.index,
        message.prev.term
    )
}

/// Why the follower accepts or rejects, as a clause.
fn reason(arrival: &Arrival) -> String {
    let follower = arrival.link.follower;
    let prev = arrival.message().prev;
    let own_term = arrival.before.term(follower);
    if arrival.term() < own_term {
        return format!("the message's term {} is below its term {own_term}", arrival.term());
    }
    match arrival.before.server(follower).log().term_at(prev.index) {
        None => format!("it has no #{}", prev.index),
        Some(term) if term == prev.term && arrival.term() > own_term => {
            format!("its #{} has term {term}", prev.index)
        }
        Some(term) if term == prev.term => {
            format!(
                "it is in term {own_term} like the sender, and its #{} has term {term}",
                prev.index
            )
        }
        Some(term) => {
            format!("its #{} has term {term}, but prevLogTerm is {}", prev.index, prev.term)
        }
    }
}

fn answer(arrival: &Arrival, plan: AppendPlan) -> String {
    let follower = arrival.link.follower;
    let subject = if plan.term == MessageTerm::Higher {
        format!("[{follower}] first adopts the higher term {}. It", arrival.term())
    } else {
        format!("[{follower}]")
    };
    if !arrival.is_accepted() {
        let value = if plan.asks_for_commit { "commitIndex" } else { "log" };
        return format!(
            "{subject} rejects, because {}. Its {value} does not change.",
            reason(arrival)
        );
    }
    let effect = if plan.asks_for_commit {
        replacement(arrival) + &effect_on_commit(arrival)
    } else {
        effect_on_log(arrival)
    };
    format!("{subject} accepts, because {}. {effect}.", reason(arrival))
}

/// A sentence about the entries that the message replaces, followed by a space. It is empty if there are none. The window
/// shows a deletion, so even an answer about `commitIndex` must explain it.
fn replacement(arrival: &Arrival) -> String {
    let Some(first) = arrival.first_deleted() else { return String::new() };
    format!(
        "It replaces {} with the leader's {}. ",
        entries(first, arrival.old_last()),
        entries(first, arrival.last_covered())
    )
}

fn effect_on_log(arrival: &Arrival) -> String {
    let follower = arrival.link.follower;
    if arrival.before.log(follower) == arrival.after.log(follower) {
        return "Nothing in the message is new or conflicts, so the log does not change".to_owned();
    }
    let Some(first) = arrival.first_deleted() else {
        let added = entries(arrival.old_last().next(), arrival.last_covered());
        return format!("Nothing conflicts, and {follower} adds only the missing {added}");
    };
    let stored = entries(first, arrival.last_covered());
    let deleted = entries(first, arrival.old_last());
    format!(
        "{follower}'s old #{first} conflicts, so it deletes {deleted}, and stores the leader's {stored}"
    )
}

fn effect_on_commit(arrival: &Arrival) -> String {
    let follower = arrival.link.follower;
    let new = arrival.after.server(follower).commit_index();
    let leader_commit = arrival.message().leader_commit;
    if new == arrival.old_commit() {
        return format!("{follower}'s commitIndex stays {new}, because leaderCommit is not higher");
    }
    format!(
        "{follower}'s commitIndex becomes {new}, the lower of leaderCommit {leader_commit} and the message's last index, {}",
        arrival.last_covered()
    )
}

/// A mistake that gives the opposite reply.
fn wrong_reply(arrival: &Arrival, plan: AppendPlan) -> Option<Mistake> {
    let message = arrival.message();
    let (name, lesson) = if plan.effect == Effect::RejectedForTerm {
        ("replies without comparing terms", Lesson::LateMessages)
    } else if !arrival.is_accepted() {
        ("replies without checking the log", Lesson::Repair)
    } else if plan.term == MessageTerm::Higher {
        let refutation =
            format!("A message is not rejected for having a higher term. {}", verdict(arrival));
        return Some(Mistake::new("rejects a higher term", Lesson::HigherTerm, refutation));
    } else if arrival.old_last() > message.prev.index {
        ("expects the log to end at prevLogIndex", Lesson::Repair)
    } else if plan.asks_for_commit && message.leader_commit > arrival.old_last() {
        ("rejects a leaderCommit beyond the log", Lesson::LateMessages)
    } else if message.prev.term != arrival.term() {
        ("confuses prevLogTerm with the message's term", Lesson::Repair)
    } else {
        return None;
    };
    Some(Mistake::new(name, lesson, verdict(arrival)))
}

fn verdict(arrival: &Arrival) -> String {
    let verb = if arrival.is_accepted() { "accepts" } else { "rejects" };
    format!("{} {verb}, because {}", arrival.link.follower, reason(arrival))
}

/// The logs that mistakes lead to. Some of them may equal the right one.
fn wrong_logs(arrival: &Arrival) -> Vec<(String, Mistake)> {
    let old = arrival.before.log(arrival.link.follower);
    let new = arrival.after.log(arrival.link.follower);
    let prev = arrival.message().prev.index;
    let sent = arrival.sent_terms();
    let cut = [prefix(&old, prev), &sent].concat();
    let mut logs = Vec::new();
    if arrival.is_accepted() {
        let has_conflict = !new.starts_with(&old);
        let lesson = if has_conflict { Lesson::Repair } else { Lesson::LateMessages };
        logs.push(([&old[..], &sent].concat(), "adds every entry at the end", lesson));
        if has_conflict {
            logs.push((old, "keeps a conflicting log", Lesson::Repair));
        } else {
            logs.push((cut, "cuts the log where the message ends", Lesson::LateMessages));
            if arrival.message().leader_commit <= arrival.old_last() {
                logs.push((old, "stores only committed entries", Lesson::Commit));
            }
        }
    } else {
        if !old.starts_with(&cut) {
            logs.push((cut, "stores the entries before the check", Lesson::Repair));
        }
        if !arrival.does_prev_match() {
            logs.push((
                prefix(&old, prev.prev()).to_vec(),
                "deletes the mismatched entries",
                Lesson::Repair,
            ));
        }
    }
    let refutation = if arrival.is_accepted() {
        effect_on_log(arrival)
    } else {
        "In Figure 2, a rejected message changes no entry".to_owned()
    };
    // No student would pick a log whose terms decrease.
    logs.retain(|(log, ..)| log.is_sorted() && log.len() <= CHOICE_ENTRIES_MAX);
    let logs = logs.into_iter();
    logs.map(|(log, name, lesson)| (log_text(&log), Mistake::new(name, lesson, refutation.clone())))
        .collect()
}

/// The values of `commitIndex` that mistakes lead to. Some of them may equal the right one.
fn wrong_commits(arrival: &Arrival) -> Vec<(String, Mistake)> {
    let old = arrival.old_commit();
    let leader_commit = arrival.message().leader_commit;
    let covered = arrival.last_covered();
    // Figure 2 does not define "the last new entry" for a message that brings none.
    let has_new_entry = prefix(&arrival.before.log(arrival.link.follower), covered)
        != prefix(&arrival.before.log(arrival.link.leader), covered);
    let is_ambiguous = leader_commit > old && !has_new_entry;
    if leader_commit == Index::ZERO || is_ambiguous {
        return Vec::new();
    }
    let (values, refutation) = if arrival.is_accepted() {
        // Forgetting the minimum is the most common mistake, so it is offered whenever it makes a difference.
        let values = if leader_commit > covered {
            vec![(leader_commit, "copies leaderCommit", Lesson::LateMessages)]
        } else {
            vec![
                (covered.max(old), "commits all that the message brings", Lesson::Commit),
                (old, "ignores leaderCommit", Lesson::Commit),
            ]
        };
        (values, effect_on_commit(arrival))
    } else {
        let value = leader_commit.min(covered).max(old);
        let values = vec![(value, "commits before the check", Lesson::LateMessages)];
        (values, "A rejected message commits nothing".to_owned())
    };
    let values = values.into_iter();
    values
        .map(|(value, name, lesson)| {
            (commit_text(value), Mistake::new(name, lesson, refutation.clone()))
        })
        .collect()
}
