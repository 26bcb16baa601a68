//! Defines the moves that a search may make, and the limits on them. Each move is one action of the play language.
//!
//! No time passes during a search: election timeouts and deliveries are explicit moves. So every path found can be
//! written as a play. Tests, the window and the command line each choose their own [`Moves`].

use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::LogPosition;
use crate::raft::log::wire::decode_command;
use crate::raft::node::{ChangeKind, MemberChange, Role};
use crate::raft::table::table;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::sim::cluster::action::{
    Action, Heal, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick, Request, RequestTarget,
};
use crate::sim::cluster::{
    Cluster, ClusterEvent, ClusterView, EventBuffer, NodeView, Plan, PlanStatus, Step,
};

/// No limit on how often a move is made.
pub const ANY: u64 = u64::MAX;

table! {
    /// The kinds of move with their verbs in the play language, in the order in which they are tried.
    enum MoveKind, MOVE_KINDS: [MoveKindRow] {}

    /// A server's election timer runs out.
    Elect("elect"),
    /// One of the messages in flight is delivered.
    Deliver("deliver"),
    /// All messages in flight are delivered, and so are the replies.
    Flush("flush"),
    /// A client sends a write to a leader.
    Submit("submit"),
    /// A leader sends heartbeats.
    Heartbeat("heartbeat"),
    /// A server is cut off from all others.
    Isolate("isolate"),
    /// Every link is healed.
    Heal("heal"),
    /// A paused server resumes.
    Resume("resume"),
    /// A server's disk syncs its pending saves.
    Sync("sync"),
    /// A server crashes.
    Crash("crash"),
    /// A crashed server restarts.
    Restart("restart"),
    /// A message in flight is dropped.
    Drop("drop"),
    /// A message in flight is duplicated.
    Duplicate("dup"),
    /// A client reads a key through a leader's log.
    Read("submit"),
    /// A client reads a key from a leader's store, without a log entry.
    ReadStore("read"),
    /// A server takes a snapshot up to its last applied entry.
    Snapshot("snapshot"),
    /// The leader is asked to add a server as a learner.
    Learner("learner"),
    /// The leader is asked to promote a learner to voter.
    Promote("promote"),
    /// The leader is asked to add a server directly as a voter.
    Add("add"),
    /// The leader is asked to remove a server.
    Remove("remove"),
}

const KIND_COUNT: usize = MOVE_KINDS.len();

/// Limits on the state space: states beyond them are not explored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// The highest term of any node.
    pub terms: u64,
    /// The most entries in any log.
    pub entries: u64,
    /// The most messages in flight.
    pub in_flight: usize,
}

impl Bounds {
    pub const NONE: Self = Self { terms: u64::MAX, entries: u64::MAX, in_flight: usize::MAX };

    /// Whether a state is within the bounds.
    pub fn hold(&self, view: ClusterView<'_>) -> bool {
        let is_within = |node: NodeView<'_>| {
            node.hard_state().term.0 <= self.terms && node.log().last_index().0 <= self.entries
        };
        view.flight_count() <= self.in_flight && view.nodes().all(is_within)
    }
}

/// The moves of a search: how often each kind may be made on one path, and within which bounds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Moves {
    /// How often each kind may be made, by [`MoveKind`].
    limits: [u64; KIND_COUNT],
    pub bounds: Bounds,
}

/// How often each kind of move was made on a path. Unlimited kinds are not counted.
pub(super) type MoveCounts = [u8; KIND_COUNT];

/// One edge of the search: a kind of move, and the node or message that it concerns.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Move {
    pub kind: MoveKind,
    /// The move's target: a node id or a message number, or 0 for the whole cluster.
    pub what: u64,
}

/// The [`Move::what`] of a move that concerns no single node or message.
const WHOLE_CLUSTER: u64 = 0;

/// The key that clients write, with the request's number as the value. It is also the default key for reads.
const KEY: &[u8] = b"x";

impl Moves {
    /// No moves and no bounds.
    pub const fn none() -> Self {
        Self { limits: [0; KIND_COUNT], bounds: Bounds::NONE }
    }

    /// Returns the default moves: the actions that a user can take, with at most one duplication and one crash per
    /// path.
    ///
    /// Dropping a message is omitted, because never delivering it has the same effect. Reads, snapshots and membership
    /// changes are omitted, because few goals need them.
    pub fn by_hand() -> Self {
        let unlimited_kinds = [
            MoveKind::Elect,
            MoveKind::Deliver,
            MoveKind::Flush,
            MoveKind::Submit,
            MoveKind::Heartbeat,
            MoveKind::Isolate,
            MoveKind::Heal,
            MoveKind::Resume,
            MoveKind::Sync,
            MoveKind::Restart,
        ];
        let mut moves = Self::none().with(MoveKind::Crash, 1).with(MoveKind::Duplicate, 1);
        for kind in unlimited_kinds {
            moves = moves.with(kind, ANY);
        }
        moves
    }

    /// Allows a kind at most `times` per path: up to 255, or [`ANY`].
    #[must_use]
    pub const fn with(mut self, kind: MoveKind, times: u64) -> Self {
        self.limits[kind as usize] = times;
        self
    }

    /// Allows as many reads as writes.
    #[must_use]
    pub(super) const fn with_reads(self) -> Self {
        let times = self.limits[MoveKind::Submit as usize];
        self.with(MoveKind::Read, times)
    }

    /// Allows each kind of membership change at most `times` per path.
    #[must_use]
    pub const fn with_changes(self, times: u64) -> Self {
        self.with(MoveKind::Learner, times)
            .with(MoveKind::Promote, times)
            .with(MoveKind::Add, times)
            .with(MoveKind::Remove, times)
    }

    /// Lowers each kind's limit to at most `limit_for_verb(verb)`, where `verb` is its keyword in the play language.
    #[must_use]
    pub fn allowed(mut self, limit_for_verb: impl Fn(&str) -> u64) -> Self {
        for (row, limit) in MOVE_KINDS.iter().zip(&mut self.limits) {
            *limit = (*limit).min(limit_for_verb(row.word));
        }
        self
    }

    /// Sets the bounds.
    #[must_use]
    pub const fn within(mut self, bounds: Bounds) -> Self {
        self.bounds = bounds;
        self
    }

    /// The allowed kinds, with their limits.
    pub fn kinds(&self) -> impl Iterator<Item = (MoveKind, u64)> {
        let kinds = MOVE_KINDS.iter().map(|row| row.name);
        kinds.zip(self.limits).filter(|(_, limit)| *limit > 0)
    }

    /// Every move that is possible in a state, given the moves already made on its path.
    pub(super) fn possible_moves(&self, view: ClusterView<'_>, counts: &MoveCounts) -> Vec<Move> {
        let mut moves = Vec::new();
        for (kind, limit) in self.kinds() {
            if limit == ANY || u64::from(counts[kind as usize]) < limit {
                self.add_moves_of_kind(kind, view, &mut moves);
            }
        }
        moves
    }

    pub(super) fn count_move(&self, kind: MoveKind, counts: &mut MoveCounts) {
        if self.limits[kind as usize] != ANY {
            counts[kind as usize] = counts[kind as usize].saturating_add(1);
        }
    }

    fn add_moves_of_kind<'v>(&self, kind: MoveKind, view: ClusterView<'v>, moves: &mut Vec<Move>) {
        let mut add = |target| moves.push(Move { kind, what: target });
        let mut add_nodes = |is_eligible: &dyn Fn(NodeView<'v>) -> bool| {
            for node in view.nodes() {
                if is_eligible(node) {
                    add(node.id().0);
                }
            }
        };
        let isolated = view.network().isolated();
        match kind {
            MoveKind::Elect => add_nodes(&|node| {
                node.is_running()
                    && !is_running_leader(node)
                    && node.hard_state().term.0 < self.bounds.terms
            }),
            MoveKind::Submit | MoveKind::Read => {
                add_nodes(&|node| {
                    is_running_leader(node) && node.log().last_index().0 < self.bounds.entries
                });
            }
            MoveKind::Heartbeat | MoveKind::ReadStore => add_nodes(&is_running_leader),
            MoveKind::Snapshot => {
                add_nodes(&|node| {
                    node.is_running() && node.applied_index() > node.log().base().index
                });
            }
            MoveKind::Isolate => add_nodes(&|node| !isolated.contains(node.id())),
            MoveKind::Resume => add_nodes(&NodeView::is_paused),
            MoveKind::Sync => add_nodes(&|node| node.is_running() && node.saves_pending() > 0),
            MoveKind::Crash => add_nodes(&NodeView::is_up),
            MoveKind::Restart => add_nodes(&|node| !node.is_up() && node.damage().is_none()),
            MoveKind::Learner | MoveKind::Promote | MoveKind::Add | MoveKind::Remove => {
                for node in change_candidates(kind, view, self.bounds.entries).iter() {
                    add(node.0);
                }
            }
            MoveKind::Heal => {
                if view.network().has_cuts() {
                    add(WHOLE_CLUSTER);
                }
            }
            MoveKind::Flush => {
                if view.messages_in_flight().any(InFlight::is_deliverable) {
                    add(WHOLE_CLUSTER);
                }
            }
            MoveKind::Deliver | MoveKind::Drop | MoveKind::Duplicate => {
                for flight in distinct_flights(view) {
                    let is_receiver_paused = flight.waiting;
                    if kind != MoveKind::Deliver || !is_receiver_paused {
                        add(flight.number.0);
                    }
                }
            }
        }
    }
}

/// The servers that the leader can be asked to add, promote or remove. Only one brand-new server is offered.
fn change_candidates(kind: MoveKind, view: ClusterView<'_>, entries_max: u64) -> NodeSet {
    let leader = view.leader().and_then(|leader| view.node(leader));
    let can_append = leader
        .is_some_and(|node| is_running_leader(node) && node.log().last_index().0 < entries_max);
    if !can_append {
        return NodeSet::EMPTY;
    }
    let members = view.members();
    match kind {
        MoveKind::Promote => members.learners,
        MoveKind::Remove => members.all(),
        _ => {
            let existing_and_one_new = NodeSet::first(view.nodes().len() as u64 + 1);
            existing_and_one_new.difference(members.all())
        }
    }
}

fn is_running_leader(node: NodeView<'_>) -> bool {
    node.is_running() && node.role() == Some(Role::Leader)
}

/// The messages in flight, without duplicates.
fn distinct_flights(view: ClusterView<'_>) -> impl Iterator<Item = &InFlight> {
    let is_first = move |flight: &&InFlight| {
        let mut earlier_flights =
            view.messages_in_flight().take_while(|other| other.number < flight.number);
        !earlier_flights
            .any(|earlier| earlier.envelope == flight.envelope && earlier.held == flight.held)
    };
    view.messages_in_flight().filter(is_first)
}

impl Move {
    /// Converts the move to an action. Where possible, a message is named by link and kind, as a person would, not by
    /// number.
    pub fn action(self, view: ClusterView<'_>) -> Action {
        let node = NodeId(self.what);
        let on_node = |action| Action::Node(NodeSelector::These(vec![node]), action);
        let submit = |request| Action::Submit(RequestTarget::Node(node), request);
        match self.kind {
            MoveKind::Elect => on_node(NodeAction::Elect),
            MoveKind::Flush => Action::Flush,
            MoveKind::Submit => submit(next_write(view)),
            MoveKind::Read => submit(next_read(view)),
            MoveKind::ReadStore => submit(Request::Read { key: KEY.into() }),
            MoveKind::Heartbeat => on_node(NodeAction::Heartbeat),
            MoveKind::Snapshot => on_node(NodeAction::Snapshot(None)),
            MoveKind::Isolate => Action::Isolate(NodeSelector::These(vec![node])),
            MoveKind::Heal => Action::Network(NetworkAction::Heal(Heal::Everything)),
            MoveKind::Resume => on_node(NodeAction::Resume),
            MoveKind::Sync => on_node(NodeAction::Sync(true)),
            MoveKind::Crash => on_node(NodeAction::Crash),
            MoveKind::Restart => on_node(NodeAction::Restart),
            MoveKind::Deliver => self.message_action(MessageAction::Deliver, view),
            MoveKind::Drop => self.message_action(MessageAction::Drop, view),
            MoveKind::Duplicate => self.message_action(MessageAction::Duplicate, view),
            MoveKind::Learner => self.change_action(ChangeKind::Learner),
            MoveKind::Promote => self.change_action(ChangeKind::Promote),
            MoveKind::Add => self.change_action(ChangeKind::Add),
            MoveKind::Remove => self.change_action(ChangeKind::Remove),
        }
    }

    fn change_action(self, kind: ChangeKind) -> Action {
        let change = MemberChange { what: kind, node: NodeId(self.what) };
        Action::Submit(RequestTarget::Leader, Request::Members(change))
    }

    fn message_action(self, action: MessageAction, view: ClusterView<'_>) -> Action {
        let (choice, pick) = identify_message(MessageNumber(self.what), view);
        Action::Message(choice, pick, action)
    }

    /// Makes the move, and returns whether it was possible. Calls `observe` after each of its steps.
    pub(super) fn make(
        self,
        cluster: &mut Cluster,
        buffer: &mut EventBuffer,
        observe: &mut dyn FnMut(ClusterView<'_>, &[ClusterEvent]),
    ) -> bool {
        let Some(step) = self.single_step() else {
            return self.make_by_plan(cluster, buffer, observe);
        };
        buffer.clear();
        let was_possible = cluster.perform(&step, buffer).is_ok();
        observe(cluster.view(), &buffer.events);
        was_possible
    }

    fn make_by_plan(
        self,
        cluster: &mut Cluster,
        buffer: &mut EventBuffer,
        observe: &mut dyn FnMut(ClusterView<'_>, &[ClusterEvent]),
    ) -> bool {
        let Ok(mut plan) = Plan::new(&self.action(cluster.view()), cluster) else {
            return false;
        };
        loop {
            buffer.clear();
            match plan.advance(cluster, buffer) {
                Ok(PlanStatus::More) => observe(cluster.view(), &buffer.events),
                Ok(PlanStatus::Done) => return true,
                Err(_) => return false,
            }
        }
    }

    /// The move as a single step, for the kinds whose plan would be just that step.
    fn single_step(self) -> Option<Step> {
        let on_node = |action| Step::Node(NodeId(self.what), action);
        let on_message = |action| Step::Message(MessageNumber(self.what), action);
        Some(match self.kind {
            MoveKind::Deliver => on_message(MessageAction::Deliver),
            MoveKind::Drop => on_message(MessageAction::Drop),
            MoveKind::Duplicate => on_message(MessageAction::Duplicate),
            MoveKind::Elect => on_node(NodeAction::Elect),
            MoveKind::Heartbeat => on_node(NodeAction::Heartbeat),
            MoveKind::Snapshot => on_node(NodeAction::Snapshot(None)),
            MoveKind::Crash => on_node(NodeAction::Crash),
            MoveKind::Restart => on_node(NodeAction::Restart),
            _ => return None,
        })
    }
}

/// The next write. Each one sets the key to a different value.
fn next_write(view: ClusterView<'_>) -> Request {
    let number = view.last_request().0 + 1;
    Request::Set { key: KEY.into(), value: number.to_string().as_bytes().into() }
}

/// The next read. It reads the key that was written last, because that is where a read can be stale.
fn next_read(view: ClusterView<'_>) -> Request {
    let last_keys = view.nodes().filter_map(last_key);
    let newest = last_keys.max_by_key(|(position, _)| position.recency());
    Request::Get { key: newest.map_or(KEY, |(_, key)| key).into() }
}

/// Returns the position and the key of the last command in a node's log.
fn last_key(node: NodeView<'_>) -> Option<(LogPosition, &[u8])> {
    let log = node.log();
    (log.first_index().0..=log.last_index().0).rev().find_map(|index| {
        let entry = log.entry(Index(index))?;
        let command = decode_command(entry.payload.as_bytes()).ok()?;
        Some((entry.position(), command.key()))
    })
}

/// Names a message by link and kind if it is the first or the last such message, and otherwise by its number.
fn identify_message(number: MessageNumber, view: ClusterView<'_>) -> (MessageChoice, Pick) {
    let Some(flight) = view.message_in_flight(number) else {
        return (MessageChoice::Number(number), Pick::First);
    };
    let filter = MessageFilter::of(&flight.envelope);
    let first = view.messages_matching(filter).next().map(|flight| flight.number);
    let last = view.messages_matching(filter).next_back().map(|flight| flight.number);
    if first == Some(number) {
        (MessageChoice::On(filter), Pick::First)
    } else if last == Some(number) {
        (MessageChoice::On(filter), Pick::Last)
    } else {
        (MessageChoice::Number(number), Pick::First)
    }
}
