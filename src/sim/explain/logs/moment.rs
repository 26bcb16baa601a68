//! Captures the state of a running cluster as given logs, and lists what they cannot express.

use super::command::GivenCommand;
use super::faults::Outage;
use super::given::{
    ENTRIES_MAX, GivenEntry, GivenLog, GivenState, GivenVote, Logs, SERVERS_MAX, StatedLeader,
    TERM_MAX,
};
use crate::raft::ids::{Index, NodeSet, Term};
use crate::raft::log::Entry;
use crate::raft::node::Role;
use crate::sim::cluster::{ClusterView, NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::Facts;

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
                return Err(format!("{}'s log has more than {ENTRIES_MAX} entries", node.id()));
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
        for (node, log) in view.nodes().zip(&mut logs.servers) {
            log.outage = if node.is_up() {
                node.is_paused().then_some(Outage::Paused)
            } else {
                Some(Outage::Down)
            };
            let state = node.hard_state();
            if has_terms {
                log.state = GivenState {
                    term: Some(state.term),
                    vote: Some(state.vote.map_or(GivenVote::Nobody, GivenVote::For)),
                    commit_index: node.is_up().then(|| node.commit_index()),
                };
            }
            let leader = StatedLeader { server: node.id(), term: Some(state.term) };
            if view.leader() == Some(node.id()) {
                logs.leader = Some(leader);
            } else if node.role() == Some(Role::Leader) {
                logs.stale_leaders.push(leader);
            }
        }
        Some(logs)
    }
}

/// Names the parts of a cluster's state that [`Logs::of_moment`] leaves out.
pub(crate) fn omissions(view: ClusterView<'_>) -> Vec<String> {
    let others_in = |name: &str, roles: &[Role]| {
        let nodes =
            view.nodes().filter(|node| node.role().is_some_and(|role| roles.contains(&role)));
        let servers: NodeSet =
            nodes.map(NodeView::id).filter(|id| view.leader() != Some(*id)).collect();
        (!servers.is_empty()).then(|| format!("the {name} role of {}", servers.listed()))
    };
    let roles = [
        others_in("leader", &[Role::Leader]),
        others_in("candidate", &[Role::Candidate, Role::PreCandidate]),
    ]
    .into_iter()
    .flatten();
    let any = |has_it: fn(NodeView<'_>) -> bool| view.nodes().any(has_it);
    let network = view.network();
    let others = [
        ("messages in flight", view.flight_count() > 0 || any(|it| it.messages_waiting() > 0)),
        (
            "snapshots (they become log entries again)",
            any(|it| it.log().base().index > Index::ZERO),
        ),
        ("membership changes (every server votes)", view.has_changed_members()),
        (
            "commands that are not one line of text",
            any(|it| it.log().iter().any(GivenCommand::is_inexpressible)),
        ),
        (
            "clients",
            view.load().is_some() || any(|it| it.waiting().count() + it.reads().count() > 0),
        ),
        ("`hold` and `lose`", network.holds().chain(network.losses()).next().is_some()),
        ("pending syncs", any(|it| it.saves_pending() > 0)),
        ("disk faults", any(|it| it.damage().is_some() || !it.syncs())),
        ("scheduled crashes", any(|it| it.scheduled_crash().is_some())),
        ("clock rates", any(|it| it.clock_rate() != NORMAL_CLOCK_RATE)),
        ("fixed timeouts", any(|it| it.forced_timeout().is_some())),
        ("the settings of the server processes", view.is_replay()),
        ("nextIndex", view.leader().is_some()),
        ("matchIndex", view.leader().is_some()),
        ("timers", view.last_event().0 > 0),
    ];
    roles
        .chain(others.iter().filter(|(_, applies)| *applies).map(|(name, _)| (*name).to_owned()))
        .collect()
}

/// Warns wherever a running cluster may behave differently from the answers about its state.
pub(crate) fn caveats(facts: &Facts<'_>) -> Vec<String> {
    let view = facts.view;
    let settings = view.setup().node;
    let has_other_faults =
        !view.network().is_reliable() || view.nodes().any(|it| !it.syncs() && !view.is_replay());
    let caveats = [
        (
            view.sync_ticks() > 0,
            "These answers assume instant disks. Here, a crash can also lose entries that are not synced yet.",
        ),
        (
            !facts.has_guarantees,
            "These answers may not hold here, because a rule was off or a disk has failed.",
        ),
        (
            view.has_changed_members(),
            "These answers may not hold here, because they ignore membership changes.",
        ),
        (
            has_other_faults,
            "The elections ignore lost or held messages, and disks that do not sync.",
        ),
        (
            settings.prevote || settings.checkquorum,
            "The elections assume that the voters no longer hear from a leader.",
        ),
    ];
    caveats.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text.to_owned()).collect()
}
