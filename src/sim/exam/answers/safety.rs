//! Says which entries are safe, which can be lost, and which will be lost.
//! [`crate::sim::explain::facts::future`] has the reasoning.

use super::moment::RunFacts;
use super::{AnswerRow, Answers, Subject, Verdict};
use crate::raft::ids::{Index, Term};
use crate::raft::node::Role;
use crate::raft::node::event::words::entries;
use crate::sim::exam::model::given::Logs;
use crate::sim::explain::facts::future::Future;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use std::collections::BTreeSet;

impl Answers {
    /// The ways in which the servers that lead can change the logs before any new election.
    pub(super) fn openings(&self, tree: &LogTree) -> Vec<Future> {
        let state = self.present_state();
        let leaders = match self.run.moment {
            Some(_) => self.logs.in_role(Role::Leader),
            None => state.roles.leaders,
        };
        let terms: Vec<_> = tree.servers().map(|server| state.term(server)).collect();
        tree.openings(leaders, &terms).split_off(1)
    }
}

/// A few rows for each term: its safe entries, the unsafe ones that every possible winner has, the others that can
/// survive, and the rest.
pub(super) fn entry_rows(
    logs: &Logs,
    tree: &LogTree,
    openings: &[Future],
    run: &RunFacts,
) -> Vec<AnswerRow> {
    let (safe, survivors) = safe_and_surviving(tree, openings);
    let certain = run.moment.as_ref().map_or(LogEnd::EMPTY, |moment| moment.safe);
    let is_model_certain = run.obstacle.is_none() && run.uncertainty.is_none();
    let known_safe = if is_model_certain && tree.has(safe, certain) { safe } else { certain };
    let limits = match run.obstacle {
        Some(_) => vec![known_safe],
        None => vec![known_safe, safe, tree.safe_prefix(), tree.trunk()],
    };
    let mut rows = Vec::new();
    for (first, term, last) in
        groups(tree, &limits, if run.obstacle.is_none() { &survivors } else { &[] })
    {
        let entry = LogEnd { term, index: first };
        let them = if first == last { "it" } else { "them" };
        let is_safe = tree.has(known_safe, entry);
        let can_survive = survivors.iter().any(|it| tree.has(*it, entry));
        let will_be_lost =
            !is_safe && (!tree.has(entry, certain) || (is_model_certain && !can_survive));
        let (verdict, verdict_words, (reason, brief)) = if is_safe {
            (Verdict::Yes, "safe", (format!("every future leader will have {them}"), None))
        } else if will_be_lost {
            (Verdict::No, "will be lost", (format!("no future leader can have {them}"), None))
        } else if run.obstacle.is_some() {
            continue;
        } else if let Some(cause) = run.uncertainty.filter(|_| tree.has(safe, entry)) {
            (Verdict::Unknown, "not certain", (format!("this depends on {cause}"), None))
        } else {
            (Verdict::No, "can be lost", describe_loss(logs, tree, openings, entry, them))
        };
        rows.push(AnswerRow {
            subject: Subject::Entries(term, first, last),
            verdict,
            heading: rows.is_empty().then(|| "Which entries are safe?".to_owned()),
            label: format!("{} (term {term})", entries(first, last)),
            text: format!("{verdict_words}: {reason}"),
            brief: brief.map(|reason| format!("{verdict_words}: {reason}")),
            verdict_words,
            will_be_lost,
        });
    }
    rows
}

/// The last entry that every future leader has, and the prefixes of the logs that some future leader can have.
fn safe_and_surviving(tree: &LogTree, openings: &[Future]) -> (LogEnd, Vec<LogEnd>) {
    let mut safe = tree.safe_prefix();
    let mut survivors = BTreeSet::new();
    for future in openings.iter().map(|it| &it.tree).chain([tree]) {
        safe = future.common_prefix(safe, future.safe_prefix());
        for winner in future.eventual_winners().iter().map(|it| future.log(it)) {
            survivors.extend(tree.logs.iter().map(|log| future.common_prefix(*log, winner)));
        }
    }
    (safe, survivors.into_iter().collect())
}

/// Divides each term's entries where they leave the logs in `limits`, and after the last that survives. Returns the first
/// index, the term and the last index of each part.
fn groups(tree: &LogTree, limits: &[LogEnd], survivors: &[LogEnd]) -> Vec<(Index, Term, Index)> {
    let mut groups = Vec::new();
    for (term, end) in tree.term_ends() {
        let mut first = tree.base(term).index.next();
        let surviving = survivors.iter().map(|it| tree.common_prefix(*it, end)).max();
        for &limit in limits.iter().chain(&surviving).chain([&end]) {
            let last = tree.common_prefix(limit, end).index;
            if last >= first {
                groups.push((first, term, last));
                first = last.next();
            }
        }
    }
    groups.sort_unstable();
    groups
}

/// Returns the reason why an entry can be lost, and a shorter one if it is long.
fn describe_loss(
    logs: &Logs,
    tree: &LogTree,
    openings: &[Future],
    entry: LogEnd,
    them: &str,
) -> (String, Option<String>) {
    let winners = tree.winners_without(entry);
    if !winners.is_empty() {
        return (format!("{} can win without {them}", logs.join_names(winners)), None);
    }
    if let Some(winner) = tree.eventual_winner_without(entry) {
        let wins = format!("{} can win without {them}", logs.name(winner));
        let reason = format!("{wins}, once other leaders have replaced its voters' newer entries");
        return (reason, Some(format!("{wins}, after other elections")));
    }
    let loss = |it: &Future| Some((it.tree.eventual_winner_without(entry)?, it.rounds.clone()));
    let (winner, rounds) = openings.iter().find_map(loss).expect("the entry is not safe");
    let wins = format!("{} can win without {them}", logs.name(winner));
    let leaders = logs.join_names(rounds.iter().map(|round| round.leader).collect());
    let have = if rounds.len() == 1 { "still leads, has" } else { "still lead, have" };
    let reason = format!("{wins}, once {leaders}, which {have} appended or overwritten entries");
    (reason, Some(format!("{wins}, because {leaders} can still write")))
}
