//! Captures the state of a running cluster as given logs, lists what they cannot express, and keeps what the run itself
//! knows about that state.

use super::live_repair;
use super::presets::term_with_open_votes;
use super::repair::Repair;
use crate::raft::ids::{Index, Term};
use crate::raft::log::Entry;
use crate::raft::node::event::words::joined;
use crate::raft::node::{NodeSettings, Role};
use crate::raft::text::join_with;
use crate::raft::transport::{Envelope, Message, MessageKind};
use crate::sim::cluster::{Action, ClusterView, NORMAL_CLOCK_RATE, NodeView};
use crate::sim::exam::model::command::GivenCommand;
use crate::sim::exam::model::faults::Outage;
use crate::sim::exam::model::given::{
    ENTRIES_MAX, GivenEntry, GivenLog, GivenState, GivenVote, Logs, SERVERS_MAX, TERM_MAX,
};
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use crate::sim::explain::facts::{Facts, PastFaults, is_from_former_leader};

impl GivenEntry {
    pub(crate) fn of(entry: Entry<'_>) -> Self {
        Self { term: entry.term, command: GivenCommand::of(entry) }
    }
}

impl Logs {
    /// The logs of a cluster now. Returns `None` if they are beyond the limits, or a snapshot has replaced entries.
    pub fn of(view: ClusterView<'_>) -> Option<Self> {
        Self::check_limits(view).ok()?;
        let mut logs = Self::with_compacted(view, &[])?;
        for entry in logs.servers.iter_mut().flat_map(|log| &mut log.entries) {
            entry.command.take_if(|command| command.in_notation().is_none());
        }
        Some(logs)
    }

    /// The error says which limit for given logs a cluster exceeds.
    pub(crate) fn check_limits(view: ClusterView<'_>) -> Result<(), String> {
        if view.node_count() > SERVERS_MAX {
            return Err(format!("there are more than {SERVERS_MAX} servers"));
        }
        for node in view.nodes() {
            if node.log().last_index().0 > ENTRIES_MAX {
                let has_snapshot = node.log().base().index > Index::ZERO;
                let subject =
                    if has_snapshot { "snapshot and log together cover" } else { "log has" };
                return Err(format!("{}'s {subject} more than {ENTRIES_MAX} entries", node.id()));
            }
            if node.log().last().term > TERM_MAX || node.log().iter().any(|it| it.term > TERM_MAX) {
                return Err(format!("{}'s log has a term above {TERM_MAX}", node.id()));
            }
        }
        Ok(())
    }

    fn with_compacted(view: ClusterView<'_>, compacted: &[GivenEntry]) -> Option<Self> {
        let logs = view.nodes().map(NodeView::log).map(|log| {
            let mut entries = compacted.get(..usize::try_from(log.base().index.0).ok()?)?.to_vec();
            // After a violation, this snapshot may have replaced other entries.
            if entries.last().is_some_and(|last| last.term != log.base().term) {
                return None;
            }
            entries.extend(log.iter().map(GivenEntry::of));
            Some(GivenLog { entries, ..GivenLog::default() })
        });
        logs.collect::<Option<_>>().map(Self::new)
    }

    /// The logs, the servers' state and the faults of a cluster that is within the limits. Returns `None` unless
    /// `compacted` has all the entries that snapshots have replaced.
    pub(crate) fn of_moment(view: ClusterView<'_>, compacted: &[GivenEntry]) -> Option<Self> {
        let mut logs = Self::with_compacted(view, compacted)?;
        logs.cuts = logs.links_where(|from, to| view.network().is_cut(from, to));
        let has_terms = view.nodes().any(|node| node.hard_state().term > Term::ZERO);
        let open_term = term_with_open_votes(view.setup());
        for (node, log) in view.nodes().zip(&mut logs.servers) {
            log.outage = if node.is_up() {
                node.is_paused().then_some(Outage::Paused)
            } else {
                Some(Outage::Down)
            };
            let state = node.hard_state();
            let no_vote = (Some(state.term) != open_term).then_some(GivenVote::Nobody);
            if has_terms {
                log.state = GivenState {
                    term: Some(state.term),
                    vote: state.vote.map(GivenVote::For).or(no_vote),
                    commit_index: node.is_up().then(|| node.commit_index()),
                };
            }
        }
        let in_role =
            |role| view.nodes().filter(|it| it.role() == Some(role)).map(NodeView::id).collect();
        logs.set_roles(in_role(Role::Leader), in_role(Role::Candidate));
        // With a rule off, a server's values can contradict its log.
        logs.drop_contradictions();
        logs.reading_notes.clear();
        Some(logs)
    }
}

/// Names the parts of a cluster's state that [`Logs::of_moment`] leaves out, and that would make a difference to a run.
pub(crate) fn omissions(view: ClusterView<'_>) -> Vec<String> {
    // A new leader sends heartbeats, and a candidate asks for its votes, whatever was in flight.
    let is_repeated = |envelope: &Envelope| match envelope.message.kind() {
        MessageKind::Heartbeat | MessageKind::AppendReply => true,
        MessageKind::Vote => view.node(envelope.from).is_some_and(|sender| {
            sender.role() == Some(Role::Candidate) && sender.hard_state().term == envelope.term
        }),
        _ => false,
    };
    let has_messages = view.messages_in_flight().any(|flight| !is_repeated(&flight.envelope));
    let has_backed_off = |leader: NodeView<'_>| {
        let followers = view.nodes().filter(|it| it.id() != leader.id());
        let mut progress = followers.filter_map(|it| leader.progress(it.id()));
        progress.any(|it| it.next_index <= leader.log().last_index())
    };
    let has_counted_votes =
        |node: NodeView<'_>| node.role() == Some(Role::Candidate) && node.votes().len() > 1;
    let any = |has_it: fn(NodeView<'_>) -> bool| view.nodes().any(has_it);
    let network = view.network();
    let parts = [
        ("messages in flight", has_messages || any(|it| it.messages_waiting() > 0)),
        ("nextIndex (it starts as after an election)", view.nodes().any(has_backed_off)),
        ("the votes that a candidate has counted (it asks again)", any(has_counted_votes)),
        ("pre-votes", any(|it| it.role() == Some(Role::PreCandidate))),
        (
            "snapshots (they become log entries again)",
            any(|it| it.log().base().index > Index::ZERO),
        ),
        ("membership changes (every server votes)", view.has_changed_members()),
        (
            "clients",
            view.load().is_some() || any(|it| it.waiting().count() + it.reads().count() > 0),
        ),
        ("`hold` and `lose`", network.holds().chain(network.losses()).next().is_some()),
        ("latency", network.has_latency()),
        ("pending syncs", any(|it| it.saves_pending() > 0)),
        ("disk faults", any(|it| it.damage().is_some() || !it.syncs())),
        ("scheduled crashes", any(|it| it.scheduled_crash().is_some())),
        ("clock rates", any(|it| it.clock_rate() != NORMAL_CLOCK_RATE)),
        ("fixed timeouts", any(|it| it.forced_timeout().is_some())),
        ("the settings of the server processes", view.is_replay()),
    ];
    parts.iter().filter(|(_, applies)| *applies).map(|(name, _)| (*name).to_owned()).collect()
}

const SLOW_DISKS: &str = "the timing of slow disks";

/// What a run says about a state that was taken from it. The default is for logs that belong to no run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct RunFacts {
    /// Why the model of the answers does not describe this cluster.
    pub(super) obstacle: Option<&'static str>,
    pub(super) has_slow_disks: bool,
    /// Something outside the logs that may still decide the fate of an uncommitted entry.
    pub(super) uncertainty: Option<&'static str>,
    /// `None` if the state has been edited.
    pub(super) moment: Option<MomentFacts>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct MomentFacts {
    pub(super) logs: Logs,
    /// Whether correct Raft has reached the state: the start was possible, no rule was off, and no disk has failed.
    pub(super) is_reached: bool,
    /// The run's faults that lie outside Raft's fault model, as in `s1 lost its disk`.
    pub(super) faults: Option<String>,
    /// Whether the user's run has itself come all the way from empty logs to this state.
    pub(super) is_from_empty_logs: bool,
    pub(super) committed: Index,
    /// The last entry that the run is certain to keep.
    pub(super) safe: LogEnd,
    pub(super) settings: NodeSettings,
    /// The last index in each server's snapshot.
    pub(super) compacted: Vec<Index>,
    /// The repair by each server that leads.
    pub(super) repairs: Vec<Repair>,
}

impl RunFacts {
    /// `logs` must be the result of [`Logs::of_moment`] for the same cluster.
    pub(crate) fn of(facts: &Facts<'_>, logs: &Logs) -> Self {
        let view = facts.view;
        let is_reached = facts.has_guarantees && facts.start_doubt.is_none();
        let tree = logs.to_consistent().ok().map(|consistent| consistent.tree);
        // The most up-to-date log has every safe entry.
        let newest = view.nodes().map(NodeView::log).max_by_key(|log| log.last().recency());
        let safe = newest.filter(|_| is_reached).map_or(LogEnd::EMPTY, |log| {
            let safe = log.iter().filter(|entry| facts.is_safe(*entry)).last();
            let last = safe.map_or(log.base(), Entry::position);
            LogEnd { term: last.term, index: last.index }
        });
        let obstacles = [
            (view.has_changed_members(), "the members have changed"),
            (!view.rules().all_hold(), "a rule is off"),
        ];
        Self {
            obstacle: obstacles.into_iter().find(|(applies, _)| *applies).map(|(_, text)| text),
            has_slow_disks: view.sync_ticks() > 0,
            uncertainty: tree.and_then(|tree| uncertainty(view, &tree)),
            moment: Some(MomentFacts {
                logs: logs.clone(),
                is_reached,
                faults: describe_faults(facts),
                is_from_empty_logs: view.setup().presets.is_empty(),
                committed: facts.committed(),
                safe,
                settings: view.setup().node,
                compacted: view.nodes().map(|node| node.log().base().index).collect(),
                repairs: Vec::new(),
            }),
        }
    }

    /// Like [`Self::of`], for a copy that has gone further than the user's run.
    pub(crate) fn of_copy(facts: &Facts<'_>, logs: &Logs) -> Self {
        let mut run = Self::of(facts, logs);
        if let Some(moment) = &mut run.moment {
            moment.is_from_empty_logs = false;
        }
        run
    }

    /// Adds the repairs of the servers that lead, by running copies of the cluster. Each copy begins with the actions
    /// of `takeover`, without which a replay of server processes would stand still.
    pub(crate) fn with_repairs(mut self, view: ClusterView<'_>, takeover: &[Action]) -> Self {
        if let Some(moment) = &mut self.moment {
            let leaders = view.nodes().filter(|node| node.role() == Some(Role::Leader));
            moment.repairs =
                leaders.map(|leader| live_repair::observe(view, leader, takeover)).collect();
        }
        self
    }

    /// The facts that still hold in a new run from an edited state. Adding crashes and cuts to its start changes none.
    pub(crate) fn after_edit(&self, edited: &Logs) -> Self {
        if self.moment.as_ref().is_some_and(|it| edited.differs_only_in_faults(&it.logs)) {
            return self.clone();
        }
        Self { uncertainty: self.has_slow_disks.then_some(SLOW_DISKS), moment: None, ..*self }
    }

    pub(super) fn has_reached_state(&self) -> bool {
        self.moment.as_ref().is_some_and(|moment| moment.is_reached)
    }
}

/// Returns, for example, `s1 lost its disk and the rule majority was off`.
fn describe_faults(facts: &Facts<'_>) -> Option<String> {
    let PastFaults { rules, wiped, rotted } = facts.past_faults;
    let mut clauses = Vec::new();
    if !wiped.is_empty() {
        let disks = if wiped.len() == 1 { "its disk" } else { "their disks" };
        clauses.push(format!("{} lost {disks}", joined(wiped)));
    }
    if !rotted.is_empty() {
        clauses.push(format!("synced data on {} was damaged", joined(rotted)));
    }
    if facts.view.setup().disk_flaw.is_some() {
        clauses.push("the disks had a flaw".to_owned());
    }
    match rules.off().collect::<Vec<_>>()[..] {
        [] => {}
        [rule] => clauses.push(format!("the rule {rule} was off")),
        ref several => clauses.push(format!("{} rules were off", several.len())),
    }
    if clauses.is_empty() && !facts.has_guarantees && facts.start_doubt.is_none() {
        clauses.push("an invariant was violated".to_owned());
    }
    (!clauses.is_empty()).then(|| join_with("and", clauses))
}

/// Names something that can change the logs in a way that neither a present leader nor a new election could.
fn uncertainty(view: ClusterView<'_>, tree: &LogTree) -> Option<&'static str> {
    let messages = || view.messages_in_flight().map(|flight| &flight.envelope);
    let has_late_append = messages().any(|envelope| {
        let is_accepted =
            view.node(envelope.to).is_some_and(|it| it.hard_state().term <= envelope.term);
        is_accepted && is_from_former_leader(view, envelope)
    });
    // A candidate keeps the votes that it got before its voters' logs changed.
    let has_late_winner =
        view.nodes().filter(|it| it.role() == Some(Role::Candidate)).any(|node| {
            let (id, term) = (node.id(), node.hard_state().term);
            let may_vote = |voter: &NodeView<'_>| {
                let state = voter.hard_state();
                let is_free = state.term < term || (state.term == term && state.vote.is_none());
                let has_replied = messages().any(|it| {
                    let is_granted =
                        matches!(it.message, Message::RequestVoteReply(reply) if reply.granted);
                    is_granted && (it.from, it.to, it.term) == (voter.id(), id, term)
                });
                has_replied
                    || (state.term, state.vote) == (term, Some(id))
                    || (is_free && tree.log(voter.id()) <= tree.log(id))
            };
            let voters =
                node.votes().union(view.nodes().filter(may_vote).map(NodeView::id).collect());
            let can_win_again = term > tree.last_term() && tree.winners().contains(id);
            tree.votes(id).of(voters).is_enough() && !can_win_again
        });
    let causes = [
        (view.is_replay(), "what the server processes have not reported yet"),
        (view.nodes().any(|it| it.damage().is_some()), "a damaged disk"),
        (view.sync_ticks() > 0 || view.nodes().any(|it| it.saves_pending() > 0), SLOW_DISKS),
        (has_late_append, "an earlier leader's messages in flight"),
        (has_late_winner, "an election that is not over"),
    ];
    causes.into_iter().find(|(applies, _)| *applies).map(|(_, cause)| cause)
}
