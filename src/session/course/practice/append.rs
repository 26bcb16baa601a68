//! The second question: what does a follower reply to an `AppendEntries`, and what is in its log afterwards?

use super::draft::{Draft, Replication, WrongChoice};
use super::logs::{last_shared, term_list};
use super::random::pick;
use crate::raft::ids::{Index, Term};
use crate::raft::node::RuleName;
use crate::raft::node::event::words::entries;
use crate::raft::rng::SeededRng;
use crate::raft::transport::{AppendEntries, Message};
use crate::sim::explain::logs::LogTree;

/// The rules that a student may forget.
pub(super) const RULES: [RuleName; 4] = [
    RuleName::EntriesFollowMatch,
    RuleName::ConflictReplaced,
    RuleName::ConflictRemovesSuffix,
    RuleName::TruncateOnlyOnConflict,
];
/// How often the wrong choice is a rejection, if a wrong belief would lead to one.
const WRONG_REJECTION_PERCENT: u64 = 50;

/// The moment before an `AppendEntries` arrives. It is the only message in flight on its link.
struct Arrival {
    draft: Draft,
    link: Replication,
    is_late_copy: bool,
}

/// What the follower has done.
#[derive(PartialEq, Eq)]
struct Outcome {
    is_accepted: bool,
    log: Vec<Term>,
}

impl Outcome {
    /// Delivers the message in `draft`.
    fn of(draft: &mut Draft, Replication { leader, follower }: Replication) -> Self {
        draft.deliver(leader, follower);
        let is_accepted = draft.acknowledged(follower, leader).is_some();
        Self { is_accepted, log: draft.log(follower) }
    }

    fn choice(&self) -> String {
        let verb = if self.is_accepted { "accepts" } else { "rejects" };
        format!("It {verb}; log {}", term_list(&self.log))
    }
}

/// Whether the two logs are likely to make `rule` matter.
pub(super) fn suits(tree: &LogTree, link: Replication, rule: RuleName) -> bool {
    let [sent, own] = [link.leader, link.follower].map(|server| tree.log(server));
    let has_conflict = !tree.has(own, sent) && !tree.has(sent, own);
    match rule {
        RuleName::TruncateOnlyOnConflict => true,
        RuleName::ConflictRemovesSuffix => has_conflict && own.index > sent.index && own > sent,
        _ => has_conflict,
    }
}

/// Returns `None` unless `deciding_rule` matters for one of the messages that this follower gets.
pub(super) fn question(
    start: &Draft,
    link: Replication,
    deciding_rule: RuleName,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let arrivals = match deciding_rule {
        RuleName::TruncateOnlyOnConflict => vec![late_copy(start, link)],
        _ => arrivals_in_repair(start, link),
    };
    let arrivals = arrivals.into_iter();
    let arrival = pick(rng, arrivals.filter(|it| it.forgetting(deciding_rule).is_some()))?;
    // Beside two choices that accept, a rejection would always be wrong. So it is offered alone, or not at all.
    let wrong: Vec<_> = match arrival.rejecting() {
        Some(rejection) if rng.percent(WRONG_REJECTION_PERCENT) => vec![rejection],
        _ => [deciding_rule]
            .into_iter()
            .chain(RULES)
            .filter_map(|it| arrival.forgetting(it))
            .collect(),
    };
    let right = arrival.outcome();

    let mut draft = arrival.draft.clone();
    draft.introduce(2, &arrival.introduction());
    draft.ask(&arrival.question(), &right.choice(), wrong, rng);
    let Replication { leader, follower } = link;
    draft.deliver(leader, follower);
    let accepted = if right.is_accepted { "yes" } else { "no" };
    let condition = format!(
        "{follower} log=[{}] and message {follower}->{leader} append-reply accepted={accepted}",
        term_list(&right.log)
    );
    draft.answer(&arrival.answer(&right), &condition);
    Some(draft)
}

/// Each arrival of a new leader's messages, until the follower has all its entries.
fn arrivals_in_repair(start: &Draft, link: Replication) -> Vec<Arrival> {
    let Replication { leader, follower } = link;
    let mut draft = start.after_election(leader);
    let mut arrivals = Vec::new();
    while draft.next_message(leader, follower).is_some() {
        arrivals.push(Arrival { draft: draft.clone(), link, is_late_copy: false });
        draft.deliver(leader, follower);
        draft.deliver(follower, leader);
    }
    arrivals
}

/// The arrival of a duplicate that a later append has overtaken.
fn late_copy(start: &Draft, link: Replication) -> Arrival {
    let Replication { leader, follower } = link;
    let mut draft = start.after_election(leader);
    draft.act("flush".to_owned());
    draft.act(format!("submit {leader} x=1"));
    draft.act(format!("dup {leader}->{follower}"));
    draft.deliver(leader, follower);
    draft.deliver(follower, leader);
    draft.act(format!("submit {leader} x=2"));
    draft.act(format!("deliver {leader}->{follower} last"));
    draft.deliver(follower, leader);
    Arrival { draft, link, is_late_copy: true }
}

impl Arrival {
    fn message(&self) -> &AppendEntries {
        match self.draft.next_message(self.link.leader, self.link.follower) {
            Some(Message::AppendEntries(append)) => append,
            _ => unreachable!("a leader sends nothing but AppendEntries here"),
        }
    }

    fn outcome(&self) -> Outcome {
        Outcome::of(&mut self.draft.clone(), self.link)
    }

    /// The follower's last index before the message arrives.
    fn old_last(&self) -> Index {
        self.draft.server(self.link.follower).log().last_index()
    }

    /// The term of one of the follower's entries before the message arrives.
    fn old_term_at(&self, index: Index) -> Term {
        let log = self.draft.server(self.link.follower).log();
        log.term_at(index).expect("a mistake concerns an entry that the follower has")
    }

    /// The last index that the message carries or checks.
    fn last_covered(&self) -> Index {
        self.message().entries.last_index().unwrap_or(self.message().prev.index)
    }

    /// The first index at which the follower's log differs from the leader's.
    fn first_difference(&self) -> Index {
        last_shared(&self.draft.log(self.link.leader), &self.draft.log(self.link.follower)).next()
    }

    fn introduction(&self) -> String {
        let Replication { leader, follower } = self.link;
        let term = self.draft.term(leader);
        let activity = if self.is_late_copy {
            format!("and sends [{follower}] two new entries. The network duplicates a message")
        } else {
            format!("and starts to bring [{follower}'s log] in line with its own")
        };
        format!("{leader} wins term {term}, {activity}")
    }

    fn question(&self) -> String {
        let Replication { leader, follower } = self.link;
        let AppendEntries { prev, entries, .. } = self.message();
        let terms: Vec<_> = entries.iter().map(|entry| entry.term).collect();
        let payload = match terms[..] {
            [] => "no entries".to_owned(),
            [term] => format!("one entry whose term is {term}"),
            _ => format!("entries with the terms {}", term_list(&terms)),
        };
        let message = if self.is_late_copy { "a late copy of an" } else { "an" };
        format!(
            "[{follower}] gets {message} AppendEntries from {leader}, in term {}. The message has prevLogIndex {}, \
             prevLogTerm {}, and {payload}. What does {follower} reply, and which terms are in its log then?",
            self.draft.term(leader),
            prev.index,
            prev.term
        )
    }

    fn answer(&self, right: &Outcome) -> String {
        let follower = self.link.follower;
        let prev = self.message().prev;
        if !right.is_accepted {
            return format!(
                "{follower} rejects, and keeps its log. [{follower}'s #{}] has term {}, but prevLogTerm is {}.",
                prev.index,
                self.old_term_at(prev.index),
                prev.term
            );
        }
        let kept = last_shared(&self.draft.log(follower), &right.log);
        let effect = if kept == self.old_last() {
            "Nothing in the message conflicts with its log, so it deletes nothing".to_owned()
        } else {
            format!(
                "Its old #{} conflicted, so it deleted {}, and stored the leader's {}",
                kept.next(),
                entries(kept.next(), self.old_last()),
                entries(kept.next(), self.last_covered())
            )
        };
        format!(
            "[{follower}] accepts, because its #{} has term {}. {effect}.",
            prev.index, prev.term
        )
    }

    /// The outcome without a rule, if that differs from the right one. A log whose terms decrease is no use, because no
    /// student would pick it.
    fn forgetting(&self, rule: RuleName) -> Option<WrongChoice> {
        let wrong = Outcome::of(&mut self.draft.without(rule), self.link);
        if wrong == self.outcome() || !wrong.log.is_sorted() {
            return None;
        }
        let follower = self.link.follower;
        let prev = self.message().prev;
        let conflict = self.first_difference();
        let beyond_message = || entries(self.last_covered().next(), self.old_last());
        let reply = match rule {
            RuleName::EntriesFollowMatch => format!(
                "That ignores prevLogTerm. {follower}'s #{} must have term {}, but it has term {}",
                prev.index,
                prev.term,
                self.old_term_at(prev.index)
            ),
            RuleName::ConflictReplaced => format!(
                "That keeps a conflicting entry. {follower}'s #{conflict} is from term {}, unlike the leader's, so it is replaced",
                self.old_term_at(conflict)
            ),
            RuleName::ConflictRemovesSuffix => format!(
                "That keeps entries after a conflict. {follower}'s #{conflict} conflicts, so {} must go too",
                beyond_message()
            ),
            _ => format!(
                "That cuts the log where the message ends. Only a conflict deletes entries, so {follower} keeps {}",
                beyond_message()
            ),
        };
        let lesson = match rule {
            RuleName::TruncateOnlyOnConflict => "lessons/late-messages",
            _ => "lessons/log-conflict-repair",
        };
        Some(WrongChoice { text: wrong.choice(), reply, lesson })
    }

    /// The belief that a follower rejects a message that it has seen before, or a leader with a shorter log. Without this
    /// choice, a rejection would be right whenever it is offered.
    fn rejecting(&self) -> Option<WrongChoice> {
        let Replication { leader, follower } = self.link;
        let log = self.draft.log(follower);
        let (belief, lesson) = if self.is_late_copy {
            ("That rejects a message for being old", "lessons/late-messages")
        } else if log.len() > self.draft.log(leader).len() {
            ("That lets the longer log win", "lessons/figure-7")
        } else {
            return None;
        };
        let prev_index = self.message().prev.index;
        self.outcome().is_accepted.then(|| WrongChoice {
            text: Outcome { is_accepted: false, log }.choice(),
            reply: format!(
                "{belief}. But {follower}'s #{prev_index} matches prevLogTerm, so it accepts"
            ),
            lesson,
        })
    }
}
