//! The fifth question: can an entry that is on a majority still be lost?

use super::draft::{Draft, WrongChoice};
use super::logs::term_list;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::rng::SeededRng;
use crate::sim::explain::logs::{LogEnd, LogTree, joined};

const CAN_BE_LOST: &str = "Yes: a later leader may replace it";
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

/// If `is_lost`, returns the entries that one election can lose. Otherwise returns safe ones. Entries whose fate takes
/// several elections to explain are left out, because the reason would not fit on a page.
pub(super) fn cases(tree: &LogTree, is_lost: bool) -> Vec<Case> {
    let servers: NodeSet = tree.servers().collect();
    let mut entries = Vec::new();
    for log in tree.servers().map(|server| tree.log(server)) {
        entries.extend((1..=log.index.0).map(|index| tree.entry_at(log, Index(index))));
    }
    entries.sort_unstable();
    entries.dedup();
    let cases = entries.into_iter().filter_map(|entry| {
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
    });
    // Prefer entries that conflict with another log, or students would learn that a conflict means a loss.
    let (contested, uncontested): (Vec<_>, Vec<_>) = cases.partition(|case| {
        let mut others = servers.difference(case.holders).iter();
        others.any(|server| tree.log(server).index >= case.entry.index)
    });
    if contested.is_empty() { uncontested } else { contested }
}

pub(super) fn question(start: &Draft, tree: &LogTree, case: Case, rng: &mut SeededRng) -> Draft {
    let Case { entry: LogEnd { index, term }, is_lost, holders, rival } = case;
    let LogEnd { index: rival_index, term: rival_term } = tree.log(rival);
    let question = format!(
        "These are the starting logs. There is no leader. Any server may crash, restart or start an election. \
         [{} have #{index}] from term {term}. Can this entry still be lost, that is, deleted from every log?",
        joined(holders)
    );
    let mut draft = start.clone();
    draft.take_empty_step();
    if is_lost {
        let wrong = WrongChoice {
            text: IS_SAFE.to_owned(),
            reply: format!(
                "That assumes that an entry on a majority is safe. But {rival} lacked it and could win: its log ended at \
                 #{rival_index} from term {rival_term}"
            ),
            lesson: "lessons/figure-8",
        };
        draft.ask(&question, CAN_BE_LOST, [wrong], rng);
        let mut draft = draft.after_election(rival);
        draft.act("flush".to_owned());
        let has_voted = |it: &NodeId| draft.server(*it).hard_state().vote == Some(rival);
        let answer = format!(
            "Yes. [{rival}] lacked the entry, but won, because its log was up-to-date enough for {}. Then its entries \
             replaced the conflicting ones, so no server has the entry any more.",
            joined(tree.servers().filter(|it| *it != rival).filter(has_voted).collect())
        );
        let logs = tree.servers().map(|it| format!("{it} log=[{}]", term_list(&draft.log(it))));
        let condition = format!(
            "event truncated and leader {rival} and {}",
            logs.collect::<Vec<_>>().join(" and ")
        );
        draft.answer(&answer, &condition);
        return draft;
    }
    // Without this mistake, the answer would always be yes.
    let wrong = WrongChoice {
        text: CAN_BE_LOST.to_owned(),
        reply: format!(
            "That assumes that an entry is safe only once all servers have it. But the best log without it ends at \
             #{rival_index} from term {rival_term}, and cannot win"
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
