//! Derives the time diagram's data from events: role changes and notable messages.

use super::branches::{Branches, Dated};
use crate::raft::ids::{Index, NodeId, Term, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::event::{CommitCause, IfJoint, JointStep, MembersCause};
use crate::raft::node::{Event, Role};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::Setup;
use crate::sim::cluster::event::{Cause, ClusterEvent, EventId, Fact};
use crate::sim::history::tree::{BranchId, Tree};

/// The most changes of role that are kept for a branch.
const ROLE_CHANGES_MAX: usize = 4_096;
/// The most marks that are kept for a branch.
const MARKS_MAX: usize = 8_192;

/// A server's state over a stretch of time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LaneState {
    Leads,
    Candidate,
    Follows,
    Down,
}

impl LaneState {
    /// A server's state and term before its oldest known change. `term` is the best known term at that time.
    pub(crate) fn initial(setup: &Setup, server: NodeId, term: Term) -> (Self, Term) {
        let preset = setup.presets.iter().find(|it| it.node == server && term <= it.term);
        match preset.map(|preset| (setup.preset_role(server), preset.term)) {
            Some((Role::Leader, term)) => (Self::Leads, term),
            Some((Role::Candidate, term)) => (Self::Candidate, term),
            _ => (Self::Follows, term),
        }
    }
}

/// A server's change of role or term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RoleChange {
    event: EventId,
    pub tick: Tick,
    pub server: NodeId,
    /// Its state from then on.
    pub lane: LaneState,
    pub term: Term,
    pub term_before: Term,
}

/// An event that the time diagram marks at a single tick.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mark {
    event: EventId,
    pub tick: Tick,
    pub what: MarkKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkKind {
    /// A leader found that a majority has the entries after `from`, up to `to`.
    Commit {
        leader: NodeId,
        from: Index,
        to: Index,
    },
    /// A leader appended `C_old,new` or `C_new`.
    Configuration(JointStep, LogPosition),
    /// A leader adopted the members of an entry that it had appended, whatever the kind of change. With
    /// `config-when-appended` off, a server adopted committed ones.
    Reconfigured,
    /// This server started from its disk.
    Restart(NodeId),
    /// A non-routine message was sent, such as a vote request, a vote reply, or an append with entries.
    Sent {
        number: MessageNumber,
        from: NodeId,
        to: NodeId,
        term: Term,
    },
    Arrived(MessageNumber),
    Lost(MessageNumber),
    /// The user or the play intervened.
    Done(Intervention),
}

/// An action of the user or the play that changes which servers can communicate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Intervention {
    /// The network was split into groups.
    Partition,
    Cut,
    /// A server was cut from all others.
    Isolate,
    Heal,
    Crash(NodeId),
}

impl RoleChange {
    /// Whether the change happened after an event.
    pub fn is_after(&self, event: EventId) -> bool {
        self.event > event
    }

    /// Whether the change happened before a mark.
    pub fn is_before(&self, mark: &Mark) -> bool {
        self.event < mark.event
    }
}

impl Dated for RoleChange {
    fn event(&self) -> EventId {
        self.event
    }
}

/// A server was paused, or its pause ended.
#[derive(Clone, Copy, Debug)]
struct PauseChange {
    event: EventId,
    tick: Tick,
    server: NodeId,
    is_paused: bool,
}

impl Dated for PauseChange {
    fn event(&self) -> EventId {
        self.event
    }
}

impl Dated for Mark {
    fn event(&self) -> EventId {
        self.event
    }
}

/// The changes of role and the marks on the current path.
#[derive(Clone, Debug)]
pub struct Timeline {
    role_changes: Branches<RoleChange>,
    pause_changes: Branches<PauseChange>,
    marks: Branches<Mark>,
}

impl Default for Timeline {
    fn default() -> Self {
        Self {
            role_changes: Branches::new(ROLE_CHANGES_MAX),
            pause_changes: Branches::new(ROLE_CHANGES_MAX),
            marks: Branches::new(MARKS_MAX),
        }
    }
}

impl Timeline {
    /// Changes of roles and terms, the newest first.
    pub(crate) fn role_changes(&self) -> impl Iterator<Item = &RoleChange> {
        self.role_changes.newest_first()
    }

    /// The tick and the new term for each increase of the cluster's highest term, on the path to the end of a branch.
    pub fn terms(&self, tree: &Tree, branch: BranchId) -> impl Iterator<Item = (Tick, Term)> {
        let mut highest = Term::ZERO;
        self.role_changes.items_on_branch(tree, branch).filter_map(move |change| {
            if change.term <= highest {
                return None;
            }
            highest = change.term;
            Some((change.tick, change.term))
        })
    }

    /// Whether a server was paused at the end of a tick.
    pub(crate) fn was_paused(&self, server: NodeId, tick: Tick) -> bool {
        let mut changes = self.pause_changes.newest_first();
        changes.find(|it| it.server == server && it.tick <= tick).is_some_and(|it| it.is_paused)
    }

    /// The marks, newest first.
    pub fn marks(&self) -> impl Iterator<Item = &Mark> {
        self.marks.newest_first()
    }

    pub(super) fn observe(&mut self, branch: BranchId, events: &[ClusterEvent]) {
        for event in events {
            if let Some(change) = role_change(event) {
                self.role_changes.push(branch, change);
            }
            if let Some(change) = pause_change(event) {
                self.pause_changes.push(branch, change);
            }
            if let Some(kind) = mark_kind(event) {
                let mark = Mark { event: event.id, tick: event.tick, what: kind };
                self.marks.push(branch, mark);
            }
        }
    }

    pub(super) fn begin_branch(&mut self, branch: BranchId, fork_event: EventId) {
        self.role_changes.begin(branch, fork_event);
        self.pause_changes.begin(branch, fork_event);
        self.marks.begin(branch, fork_event);
    }

    pub(super) fn switch_path(&mut self, tree: &Tree, branch: BranchId, last: EventId) {
        self.role_changes.switch_path(tree, branch, last);
        self.pause_changes.switch_path(tree, branch, last);
        self.marks.switch_path(tree, branch, last);
    }
}

fn role_change(event: &ClusterEvent) -> Option<RoleChange> {
    let server = event.node?;
    let change = |lane, term_before, term| RoleChange {
        event: event.id,
        tick: event.tick,
        server,
        lane,
        term,
        term_before,
    };
    Some(match event.fact {
        Fact::Node(Event::Campaign { term, .. }) => {
            let term_before = Term(term.0.saturating_sub(1));
            change(LaneState::Candidate, term_before, term)
        }
        Fact::Node(Event::Leader { term, .. }) => change(LaneState::Leads, term, term),
        Fact::Node(Event::TermAdopted { from, to, .. }) => change(LaneState::Follows, from, to),
        Fact::Node(Event::SteppedDown { term, .. }) => change(LaneState::Follows, term, term),
        Fact::Crashed { .. } | Fact::Torn { .. } => change(LaneState::Down, Term::ZERO, Term::ZERO),
        Fact::Restarted { hard_state, .. } => {
            change(LaneState::Follows, hard_state.term, hard_state.term)
        }
        _ => return None,
    })
}

fn pause_change(event: &ClusterEvent) -> Option<PauseChange> {
    let is_paused = match event.fact {
        Fact::Paused => true,
        Fact::Resumed | Fact::Restarted { .. } => false,
        _ => return None,
    };
    Some(PauseChange { event: event.id, tick: event.tick, server: event.node?, is_paused })
}

fn mark_kind(event: &ClusterEvent) -> Option<MarkKind> {
    let is_intervention = event.cause == Cause::Hand;
    Some(match &event.fact {
        &Fact::Node(Event::Commit { by: CommitCause::Counted { .. }, from, to }) => {
            MarkKind::Commit { leader: event.node?, from, to }
        }
        &Fact::Node(Event::Appended { joint: IfJoint(Some(step)), last: index, term, .. }) => {
            MarkKind::Configuration(step, LogPosition { index, term })
        }
        Fact::Node(Event::Configured {
            why: MembersCause::Appended | MembersCause::Committed,
            ..
        }) => MarkKind::Reconfigured,
        Fact::Restarted { .. } => MarkKind::Restart(event.node?),
        Fact::Sent { number, to, term, brief } if !brief.kind().is_routine() => {
            MarkKind::Sent { number: *number, from: event.node?, to: *to, term: *term }
        }
        Fact::Delivered { number, kind, .. } if !kind.is_routine() => MarkKind::Arrived(*number),
        Fact::Lost { number, kind, .. } if !kind.is_routine() => MarkKind::Lost(*number),
        Fact::Crashed { .. } | Fact::Torn { .. } if is_intervention => {
            MarkKind::Done(Intervention::Crash(event.node?))
        }
        Fact::Partitioned { .. } => MarkKind::Done(Intervention::Partition),
        Fact::WasCut(_) => MarkKind::Done(Intervention::Cut),
        Fact::Isolated { .. } => MarkKind::Done(Intervention::Isolate),
        Fact::Healed(_) => MarkKind::Done(Intervention::Heal),
        _ => return None,
    })
}
