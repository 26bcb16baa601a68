//! The fifth question: can an entry that is on a majority still be lost?

use super::choices::{Choices, Lesson, Mistake};
use super::draft::Draft;
use super::logs::term_list;
use super::random::{pick, weighted};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::event::words::joined;
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};

const CAN_BE_LOST: &str = "Yes: a later leader may replace it";
const IS_SAFE: &str = "No: every later leader has it";
/// In random logs, an entry on a bare majority can usually be lost, and one on more servers is usually safe. Only this share of
/// such cases is kept, so that the number of servers does not reveal the answer.
const USUAL_CASE_KEPT_PERCENT: u64 = 45;

#[derive(Clone, Copy, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent property of the logs")]
pub(super) struct LossPlan {
    is_lost: bool,
    /// Whether some log has a higher term at the entry's index.
    has_higher_term_in_column: bool,
    has_holder_ending_in_its_term: bool,
    /// Whether only one log has the highest term.
    is_last_term_rare: bool,
    threat: Threat,
}

/// How the best log without the entry ends. At a glance, that suggests an answer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Threat {
    /// Its last term is no higher than the entry's, so the entry is safe.
    Low,
    /// It takes a count of votes to tell.
    Unclear,
    /// It is the most up-to-date log of all, so the entry can be lost.
    High,
}

impl LossPlan {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let is_lost = rng.percent(50);
        let has_higher_term_in_column = rng.percent(50);
        let threat = match (is_lost, has_higher_term_in_column) {
            (true, _) => weighted(rng, &[(3, Threat::Unclear), (1, Threat::High)]),
            (false, true) => Threat::Unclear,
            (false, false) => weighted(rng, &[(1, Threat::Unclear), (1, Threat::Low)]),
        };
        // `relaxed` sets both properties for a lost entry. To compensate, a lost entry gets them less often here.
        let has_holder_ending_in_its_term =
            threat == Threat::Low || rng.percent(if is_lost { 20 } else { 50 });
        let is_last_term_rare = rng.percent(if is_lost { 15 } else { 65 });
        Self {
            is_lost,
            has_higher_term_in_column,
            has_holder_ending_in_its_term,
            is_last_term_rare,
            threat,
        }
    }

    /// Returns a plan with the same answer, which more logs suit.
    pub(super) fn relaxed(self) -> Self {
        let is_plainly_safe = !self.is_lost && !self.has_higher_term_in_column;
        Self {
            has_holder_ending_in_its_term: self.is_lost || is_plainly_safe,
            is_last_term_rare: self.is_lost,
            threat: if is_plainly_safe { Threat::Low } else { Threat::Unclear },
            ..self
        }
    }
}

/// An entry that a majority has, but not every server.
#[derive(Clone, Copy)]
pub(super) struct Case {
    entry: LogEnd,
    pub(super) holders: NodeSet,
    /// The server with the most up-to-date log that lacks the entry.
    rival: NodeId,
    /// If the entry is safe, the first entry from it on that proves this. A majority has that entry, and every log without it
    /// is less up-to-date than any log with it. So every later leader has it, and all entries before it.
    guard: Option<LogEnd>,
}

impl Case {
    /// Picks an entry that suits the plan. Entries whose fate takes several elections to explain are left out, because
    /// the reason would not fit on a page.
    pub(super) fn draw(tree: &LogTree, plan: LossPlan, rng: &mut SeededRng) -> Option<Self> {
        // Most logs are rejected, so the quickest test comes first.
        if is_last_term_rare(tree) != plan.is_last_term_rare {
            return None;
        }
        let last = last_on_majority(tree)?;
        let entries = (1..=last.index.0).rev().map(|index| tree.entry_at(last, Index(index)));
        let mut guard = None;
        let cases = entries.map_while(|entry| {
            let holders = holders(tree, entry);
            let others = tree.servers().filter(|it| !holders.contains(*it));
            let rival = others.max_by_key(|server| tree.log(*server))?;
            if tree.log(rival) < entry {
                guard = Some(entry);
            }
            Some(Self { entry, holders, rival, guard })
        });
        let cases = cases.filter(|it| it.guard.is_some() || tree.votes(it.rival).is_enough());
        let case = pick(rng, cases.filter(|case| case.plan(tree) == plan))?;
        let is_bare_majority = case.holders.iter().count() == tree.votes(case.rival).needed();
        (is_bare_majority != plan.is_lost || rng.percent(USUAL_CASE_KEPT_PERCENT)).then_some(case)
    }

    fn plan(self, tree: &LogTree) -> LossPlan {
        let LogEnd { index, term } = self.entry;
        let rivals_log = tree.log(self.rival);
        let threat = if rivals_log.term <= term {
            Threat::Low
        } else if rivals_log.term == tree.last_term() {
            Threat::High
        } else {
            Threat::Unclear
        };
        let mut logs = tree.logs.iter().filter(|log| log.index >= index);
        LossPlan {
            is_lost: self.guard.is_none(),
            has_higher_term_in_column: logs.any(|log| tree.entry_at(*log, index).term > term),
            has_holder_ending_in_its_term: self.holders.iter().any(|it| tree.log(it).term == term),
            is_last_term_rare: is_last_term_rare(tree),
            threat,
        }
    }

    pub(super) fn question(self, start: &Draft, tree: &LogTree, rng: &mut SeededRng) -> Draft {
        let Self { entry: LogEnd { index, term }, holders, rival, guard } = self;
        let question = format!(
            "The servers have their starting logs, and there is no leader. Any server may crash, restart or start an \
             election. [{} have #{index}] from term {term}. Can this entry still be lost, that is, deleted from every log?",
            joined(holders)
        );
        let mut draft = start.clone();
        draft.take_empty_step();
        draft.ask(&question, self.choices(tree), rng);
        let mut draft = draft.after_election(rival);
        match guard {
            Some(guard) => self.show_safety(guard, tree, &mut draft),
            None => self.show_loss(&mut draft),
        }
        draft
    }

    fn choices(self, tree: &LogTree) -> Choices {
        let rival = self.rival;
        let end = format!("#{} from term {}", tree.log(rival).index, tree.log(rival).term);
        if self.guard.is_none() {
            let refutation = format!("{rival} lacked it and could win: its log ended at {end}");
            let mistake = Mistake::new(
                "assumes that an entry on a majority is safe",
                Lesson::Figure8,
                refutation,
            );
            return Choices::new(CAN_BE_LOST, [(IS_SAFE.to_owned(), mistake)]);
        }
        let refutation = format!("The best log without it ends at {end}, and cannot win");
        let mistake = Mistake::new(
            "assumes that any server can become leader",
            Lesson::WhoMayWin,
            refutation,
        );
        Choices::new(IS_SAFE, [(CAN_BE_LOST.to_owned(), mistake)])
    }

    /// Continues after the rival has won.
    fn show_loss(self, draft: &mut Draft) {
        let rival = self.rival;
        draft.act("flush".to_owned());
        let has_voted = |it: &NodeId| draft.server(*it).hard_state().vote == Some(rival);
        let voters = joined(draft.others(rival).filter(has_voted).collect());
        draft.answer(&format!(
            "Yes. [{rival}] lacked the entry, but won, because its log was up-to-date enough for {voters}. Then its entries \
             replaced the conflicting ones, so no server has the entry any more."
        ));
        let logs =
            self.holders.iter().map(|it| format!("{it} log=[{}]", term_list(&draft.log(it))));
        let logs = logs.collect::<Vec<_>>().join(" and ");
        draft.expect(&format!("event truncated and leader {rival} and {logs}"));
    }

    /// Continues after the rival has lost.
    fn show_safety(self, guard: LogEnd, tree: &LogTree, draft: &mut Draft) {
        let rival = self.rival;
        let LogEnd { index, term } = guard;
        let link = if guard == self.entry {
            String::new()
        } else {
            format!(", and every log with that entry has #{} too", self.entry.index)
        };
        draft.answer(&format!(
            "No. [{} have #{index}] from term {term}{link}. They are a majority, and any log with that #{index} is more up-to-date \
             than the logs without it. So they refuse any candidate that lacks it, as they refused {rival}.",
            joined(holders(tree, guard))
        ));
        let votes = draft.server(rival).votes().listed();
        draft.expect(&format!(
            "event vote-denied and no leader and {rival} role=candidate votes={{{votes}}}"
        ));
    }
}

fn is_last_term_rare(tree: &LogTree) -> bool {
    let last_term = tree.last_term();
    tree.logs.iter().filter(|log| log.term == last_term).count() == 1
}

/// The last entry that a majority has. Any two majorities share a server, so its log has all other such entries too.
fn last_on_majority(tree: &LogTree) -> Option<LogEnd> {
    let needed = tree.votes(NodeId(1)).needed();
    // Every majority includes one of these logs.
    let logs = tree.logs[needed - 1..].iter();
    let ends = logs.map(|log| {
        let mut shared: Vec<_> = tree.logs.iter().map(|it| tree.common_prefix(*log, *it)).collect();
        shared.sort_unstable();
        shared[shared.len() - needed]
    });
    ends.max()
}

fn holders(tree: &LogTree, entry: LogEnd) -> NodeSet {
    tree.servers_where(|log| tree.has(log, entry))
}
