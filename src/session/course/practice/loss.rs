//! The fifth question: can an entry that is on a majority still be lost?

use super::draft::{Draft, WrongChoice};
use super::logs::term_list;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::{LogEnd, LogTree, joined};

const CAN_BE_LOST: &str = "Yes: a later leader may lack it";
const IS_SAFE: &str = "No: every later leader has it";

/// An entry that a majority has, but not every server.
#[derive(Clone, Copy)]
pub(super) struct Case {
    entry: LogEnd,
    is_lost: bool,
    pub(super) holders: NodeSet,
    /// The server with the most up-to-date log that lacks the entry.
    rival: NodeId,
}

/// The entries that one election can lose, or else the safe ones. Entries whose fate takes several elections to
/// explain are left out, because the reason would not fit on a page.
pub(super) fn cases(tree: &LogTree, is_lost: bool) -> impl Iterator<Item = Case> {
    let servers: NodeSet = tree.servers().collect();
    let mut entries = Vec::new();
    for log in tree.servers().map(|server| tree.log(server)) {
        entries.extend((1..=log.index.0).map(|index| tree.entry_at(log, Index(index))));
    }
    entries.sort_unstable();
    entries.dedup();
    entries.into_iter().filter_map(move |entry| {
        let holders = tree.servers_where(|log| tree.has(log, entry));
        let others = servers.difference(holders);
        let rival = others.iter().max_by_key(|server| tree.log(*server))?;
        if !tree.votes(rival).of(holders).is_enough() {
            return None;
        }
        let has_wanted_fate = if is_lost {
            tree.winners_without(entry).contains(rival)
        } else {
            tree.log(rival) < entry && tree.has(tree.safe_prefix(), entry)
        };
        has_wanted_fate.then_some(Case { entry, is_lost, holders, rival })
    })
}

pub(super) fn question(start: &Draft, tree: &LogTree, case: Case, rng: &mut SeededRng) -> Draft {
    let Case { entry: LogEnd { index, term }, is_lost, holders, rival } = case;
    let LogEnd { index: rival_index, term: rival_term } = tree.log(rival);
    let question = format!(
        "Back at the first logs, no server leads, and any of them may start an election. [{} have #{index}] from term \
         {term}. Can this entry still be lost, that is, deleted from every log?",
        joined(holders)
    );
    let mut draft = start.clone();
    draft.take_empty_step();
    if is_lost {
        let wrong = WrongChoice {
            text: IS_SAFE.to_owned(),
            reply: format!(
                "That assumes that an entry on a majority is safe. But {rival} could win without it, with its \
                 #{rival_index} from term {rival_term}"
            ),
            lesson: "lessons/figure-8",
        };
        draft.ask(&question, CAN_BE_LOST, [wrong], rng);
        let mut draft = draft.after_election(rival);
        draft.act("flush".to_owned());
        let answer = format!(
            "Yes. [{rival}] won without it, because its last term, {rival_term}, is higher than {term}. Then its \
             entries replaced the conflicting ones, and no server has the entry any more."
        );
        let logs = tree.servers().map(|it| format!("{it} log=[{}]", term_list(&draft.log(it))));
        let condition = format!("leader {rival} and {}", logs.collect::<Vec<_>>().join(" and "));
        draft.answer(&answer, &condition);
        return draft;
    }
    // Without this mistake, the answer would always be yes.
    let wrong = WrongChoice {
        text: CAN_BE_LOST.to_owned(),
        reply: format!(
            "That assumes that every server needs it. But the best log without it ends at #{rival_index} from term \
             {rival_term}, and cannot win"
        ),
        lesson: "lessons/who-may-win",
    };
    draft.ask(&question, IS_SAFE, [wrong], rng);
    let mut draft = draft.after_election(rival);
    let answer = format!(
        "No. A majority has it, and every log without it is less up-to-date than any log with it. So [{}] refuse a \
         candidate that lacks it, as they refused {rival}.",
        joined(holders)
    );
    let votes = draft.server(rival).votes().listed();
    draft.answer(
        &answer,
        &format!("event vote-denied and no leader and {rival} role=candidate votes={{{votes}}}"),
    );
    draft
}
