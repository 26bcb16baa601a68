//! Explains how random timeouts decided an election after the user left the play: whose timer ran out first, which
//! other server could have won, and what that would have changed.
//!
//! The alternatives are simulated: on a copy from just before the election, each other server campaigns first.

use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::event::CampaignCause;
use crate::raft::node::event::words::ticks;
use crate::raft::node::{Event, Role};
use crate::session::parts::feed::Feed;
use crate::session::parts::history::ObservedHistory;
use crate::sim::cluster::action::{NodeAction, NodeSelector};
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::{Action, EventBuffer, NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::reach::Reach;
use crate::sim::history::{History, Moment};
use crate::sim::play::Run;
use crate::sim::play::statement::Instruction;

/// Longer logs are not analysed.
const ENTRIES_MAX: u64 = 1000;

/// The explanation of one election, and the moment at which it was won.
#[derive(Clone, Debug)]
pub(in crate::session) struct ElectionAnalysis {
    won_at: Moment,
    text: Option<String>,
}

/// The log and commit index of a server that won.
struct WinnerLog {
    /// The term of each entry, from index 1.
    terms: Vec<Term>,
    commit: Index,
}

/// The effect of an election's result on an entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EntryFate {
    Committed,
    /// A different entry is committed at its index.
    Replaced,
}

impl WinnerLog {
    /// The fate of this entry; `None` if nothing is committed at its index.
    fn fate_of(&self, index: Index, term: Term) -> Option<EntryFate> {
        let offset = usize::try_from(index.0).ok()?.checked_sub(1)?;
        if index > self.commit {
            return None;
        }
        let has_entry = self.terms.get(offset) == Some(&term);
        Some(if has_entry { EntryFate::Committed } else { EntryFate::Replaced })
    }

    fn terms_through(&self, last: Index) -> &[Term] {
        let length = usize::try_from(last.0).unwrap_or(usize::MAX).min(self.terms.len());
        &self.terms[..length]
    }
}

/// A server that would have won, had its timer run out first.
struct Rival {
    node: NodeId,
    /// How many ticks later than the winner's timer this server's timer would have run out.
    ticks_later: u64,
    log_if_elected: WinnerLog,
}

impl Rival {
    /// Says how far the winner's timer was ahead of this server's.
    fn margin_text(&self, winner: NodeId) -> String {
        let rival = self.node;
        if self.ticks_later == 0 {
            format!(
                "{winner}'s timer ran out in the same tick as {rival}'s, and {winner} asked first"
            )
        } else {
            format!("{winner}'s timer ran out {} before {rival}'s", ticks(self.ticks_later))
        }
    }
}

impl ElectionAnalysis {
    /// The last election that was won in these events.
    pub fn win_in(events: &[ClusterEvent]) -> Option<&ClusterEvent> {
        events.iter().rfind(|event| matches!(event.fact, Fact::Node(Event::Leader { .. })))
    }

    /// Analyses the election that was won in the last step.
    pub fn of(win: &ClusterEvent, history: &ObservedHistory) -> Self {
        Self { won_at: history.here(), text: explain_election(win, history, history.feed()) }
    }

    /// The explanation, in one or two sentences. `None` if chance made no difference, or the election is not on this
    /// path.
    pub fn text(&self, history: &History) -> Option<String> {
        if history.has_passed(self.won_at) { self.text.clone() } else { None }
    }
}

/// Returns `None` if no timeout began the election, or any winner would have done the same.
fn explain_election(election: &ClusterEvent, history: &History, feed: &Feed) -> Option<String> {
    let winner = election.node?;
    let Fact::Node(Event::Leader { term: won_term, .. }) = election.fact else {
        return None;
    };
    let campaign = feed.newest_first().find(|event| {
        event.node == Some(winner)
            && matches!(event.fact, Fact::Node(Event::Campaign { term, .. }) if term == won_term)
    })?;
    let Fact::Node(Event::Campaign { why: CampaignCause::Timeout { .. }, .. }) = campaign.fact
    else {
        return None;
    };
    let before = history.run_before(campaign.id)?;
    let view = before.view();
    // Some clocks may have advanced in this tick already, so read the timers as they were before the tick.
    let events_of_tick = feed.newest_first().filter(|event| event.tick == campaign.tick);
    let oldest_of_tick = events_of_tick.last()?;
    let run_before_tick = history.run_before(oldest_of_tick.id)?;
    if view.nodes().any(|node| node.log().last_index().0 > ENTRIES_MAX) {
        return None;
    }
    let winner_ticks = random_ticks_left(view.node(winner)?, &run_before_tick)?;
    let winner_log = log_if_campaigning_first(&before, winner)?;
    let mut rivals = Vec::new();
    for node in view.nodes().filter(|node| node.id() != winner) {
        if let Some(ticks_left) = random_ticks_left(node, &run_before_tick)
            && let Some(ticks_later) = ticks_left.checked_sub(winner_ticks)
            && let Some(log_if_elected) = log_if_campaigning_first(&before, node.id())
        {
            rivals.push(Rival { node: node.id(), ticks_later, log_if_elected });
        }
    }
    rivals.sort_by_key(|rival| (rival.ticks_later, rival.node));
    // People assume that an entry on a majority is safe, so its fate matters most.
    for rival in &rivals {
        for (index, term) in entries_on_majority(&before) {
            if let Some(real_fate) = winner_log.fate_of(index, term)
                && let Some(rival_fate) = rival.log_if_elected.fate_of(index, term)
                && rival_fate != real_fate
            {
                let fate = match rival_fate {
                    EntryFate::Committed => "safe",
                    EntryFate::Replaced => "lost",
                };
                let margin = rival.margin_text(winner);
                return Some(format!(
                    "{margin}. In the opposite order, entry {index} would be {fate}."
                ));
            }
        }
    }
    // Otherwise, look for a rival that would have kept different entries.
    let last = view.nodes().map(|node| node.log().last_index()).max()?;
    let rival = rivals
        .iter()
        .find(|rival| rival.log_if_elected.terms_through(last) != winner_log.terms_through(last))?;
    let count = rivals.len() + 1;
    Some(format!("{count} of these logs can win. {}.", rival.margin_text(winner)))
}

/// The ticks left on a server's election timer before this tick; `None` if anything but chance affected the timer.
fn random_ticks_left(node: NodeView<'_>, run_before_tick: &Run) -> Option<u64> {
    // A changed clock rate, a forced timeout or a pause is not chance.
    if node.clock_rate() != NORMAL_CLOCK_RATE || node.forced_timeout().is_some() || node.is_paused()
    {
        return None;
    }
    let ticks_before = run_before_tick.view().node(node.id())?.election_timer()?.left;
    let ticks_now = node.election_timer()?.left;
    // Also exclude a timer that was reset in this tick.
    let was_reset = ticks_now != ticks_before && ticks_now + 1 != ticks_before;
    if was_reset { None } else { Some(ticks_before) }
}

/// The result if this server campaigns now, before all others; `None` if it does not win.
fn log_if_campaigning_first(before: &Run, node: NodeId) -> Option<WinnerLog> {
    let mut copy = before.clone();
    let mut buffer = EventBuffer::default();
    copy.stop();
    let elect = Action::Node(NodeSelector::These(vec![node]), NodeAction::Elect);
    for action in [elect, Action::Settle] {
        copy.execute(&Instruction::act(action), &mut buffer).ok()?;
        buffer.clear();
    }
    let leader = copy.view().node(node).filter(|node| node.role() == Some(Role::Leader))?;
    // Entries in a snapshot cannot be compared.
    if leader.log().base().index != Index::ZERO {
        return None;
    }
    let terms = leader.log().iter().map(|entry| entry.term).collect();
    Some(WinnerLog { terms, commit: leader.commit_index() })
}

/// The entries that a majority of the voters have, and that are not known to be committed.
fn entries_on_majority(run: &Run) -> Vec<(Index, Term)> {
    let view = run.view();
    let empty_tally = Reach::of(view).authority();
    let is_on_majority = |index: Index, term: Term| {
        let holders = view.nodes().filter(|node| node.log().term_at(index) == Some(term));
        empty_tally.of(holders.map(NodeView::id).collect()).is_enough()
    };
    let (committed, _) = run.checker().committed(view);
    let logs = view.nodes().flat_map(|node| node.log().iter_from(committed.next()));
    let mut entries: Vec<_> = logs.map(|entry| (entry.index, entry.term)).collect();
    entries.sort_unstable();
    entries.dedup();
    entries.retain(|(index, term)| is_on_majority(*index, *term));
    entries
}
