//! Runs the liveness phase of a random run: once the faults stop, a healthy majority must make progress.
//!
//! That majority is chosen at random, and is called the *core*. Every other server stays faulty for ever: down, cut
//! off, unable to send, paused, or with a disk that does not sync.
//!
//! With pre-vote or check-quorum, a server may also be *deaf*: it sends to the core, but receives nothing. Plain Raft
//! does not tolerate that, because the deaf server's elections could depose every leader. Without pipelining, a deaf
//! candidate also repeats its vote requests. Each repeated vote resets the voter's timer, so the core might never start
//! an election. In that case, this module starts one.
//!
//! After a membership change, the core is drawn from the committed configuration. If a change is still pending, the
//! final voters are unknown, so liveness is not checked. Non-voters are crashed, or cut off if they have waiting
//! clients.
//!
//! In runs with joint consensus, liveness is checked even if a change is pending. The core then has a majority of every
//! configuration that may still count. A server leaves it once the core's leader has no more use for that server.
//!
//! [`super::liveness`] then checks the goals.

use super::configurations::{is_quorum_of_every_config, settled_config};
use super::liveness::check_liveness;
use super::permanent_faults::{PermanentFault, draw_faults};
use super::schedule::on_node;
use super::trial::Trial;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::rng::SeededRng;
use crate::sim::cluster::action::{Action, Heal, Links, NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::{ClusterView, NORMAL_CLOCK_RATE, NodeView};

/// The liveness phase of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Convergence {
    /// The servers that must make progress.
    pub core: NodeSet,
    /// The actions that give each server outside the core a permanent fault.
    pub left_out: Vec<Action>,
    /// Whether a change may be pending, so that some servers of the core may turn out to be no voters.
    pub follows_changes: bool,
}

impl Convergence {
    /// Draws a core from the voters with intact disks. Returns `None` if a membership change may be pending.
    pub(super) fn draw(
        view: ClusterView<'_>,
        damaged_nodes: NodeSet,
        rng: &mut SeededRng,
    ) -> Option<Self> {
        let config = settled_config(view)?;
        let voters = config.voters;
        let mut core = voters.difference(damaged_nodes);
        let core_size = rng.range(config.majority() as u64..=core.len() as u64);
        // Remove random servers until the core has that size. A draw that is not in the core changes nothing.
        let last_voter = voters.iter().last()?;
        while core.len() as u64 > core_size {
            core.remove(NodeId(rng.range(1..=last_voter.0)));
        }

        let mut actions = Vec::new();
        for non_voter in view.nodes().filter(|node| !voters.contains(node.id())) {
            actions.extend(PermanentFault::for_non_voter(non_voter).actions(non_voter.id(), core));
        }
        let settings = view.setup().node;
        // Without pipelining, a deaf server may call for a forced election, which would break a promise.
        let endangers_lease = settings.lease && !view.rules().is_pipelining();
        let allows_deaf = settings.prevote || (settings.checks_quorum() && !endangers_lease);
        actions.extend(draw_faults(view, voters.difference(core), core, allows_deaf, rng));
        Some(Self { core, left_out: actions, follows_changes: false })
    }

    /// Draws a core that can finish any pending change. No disk may be damaged, and no server paused.
    pub(super) fn draw_during_changes(view: ClusterView<'_>, rng: &mut SeededRng) -> Self {
        let servers = NodeSet::first(view.node_count() as u64);
        let mut core = servers;
        for _ in servers.iter() {
            let mut smaller_core = core;
            smaller_core.remove(NodeId(rng.range(1..=servers.len() as u64)));
            if is_quorum_of_every_config(view, smaller_core) {
                core = smaller_core;
            }
        }
        // Without pre-vote, a deaf server may call for a forced election, and the best candidate may have no vote.
        let allows_deaf = view.setup().node.prevote;
        let left_out = draw_faults(view, servers.difference(core), core, allows_deaf, rng);
        Self { core, left_out, follows_changes: true }
    }

    /// Whether the core is large enough to make progress.
    fn is_quorum(&self, view: ClusterView<'_>) -> bool {
        if self.follows_changes {
            return !view.nodes().any(NodeView::is_paused)
                && is_quorum_of_every_config(view, self.core);
        }
        settled_config(view).is_some_and(|config| {
            self.core.difference(config.voters).is_empty() && self.core.len() >= config.majority()
        })
    }
}

/// The actions that make the core healthy, whatever the faults have done.
fn healing_actions(view: ClusterView<'_>, core: NodeSet) -> Vec<Action> {
    let mut actions = vec![
        Action::Set(Setting::Loss(0)),
        Action::Set(Setting::Duplicate(0)),
        Action::Set(Setting::Delay(1, 2)),
        Action::Set(Setting::Sync(0)),
        Action::Network(NetworkAction::Release(None)),
        Action::Network(NetworkAction::Keep(None)),
        Action::Network(NetworkAction::Heal(Heal::Everything)),
        Action::Node(NodeSelector::All, NodeAction::Clock(NORMAL_CLOCK_RATE)),
    ];
    if view.network().has_latency() {
        actions.push(Action::Network(NetworkAction::Latency(Links::ALL, 0)));
    }
    // A scheduled crash could hit the core later, so crash the node now.
    for node in core.iter() {
        if view.node(node).is_some_and(|node| node.scheduled_crash().is_some()) {
            actions.push(on_node(node, NodeAction::Crash));
        }
    }
    actions.extend([
        Action::Node(NodeSelector::All, NodeAction::Restart),
        Action::Node(NodeSelector::All, NodeAction::Resume),
        Action::Node(NodeSelector::All, NodeAction::Sync(true)),
    ]);
    actions
}

/// Ends the faults, and runs until the core has met every goal or missed one. The goals are checked only if the core is
/// a majority and all its servers are up.
pub(super) fn converge(trial: &mut Trial<'_>, convergence: &Convergence) {
    let is_quorum = convergence.is_quorum(trial.view());
    for action in healing_actions(trial.view(), convergence.core) {
        trial.act(action);
    }
    for action in &convergence.left_out {
        trial.act(action.clone());
    }
    let view = trial.view();
    let is_up = |node| view.node(node).is_some_and(NodeView::is_up);
    if is_quorum && convergence.core.iter().all(is_up) {
        check_liveness(trial, convergence.core, convergence.follows_changes);
    }
}
