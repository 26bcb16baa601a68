//! Breadth-first search over cluster states, so that the first path found is a shortest one.
//!
//! The search is incremental: [`BreadthFirstSearch::work`] makes some moves and returns. Each state is stored as its
//! parent and the move from that parent. Only a limited number of queued states keep a clone of their cluster. The
//! others are rebuilt by replaying moves from a cached ancestor, which neighbours in the queue usually share.

use super::goal::Goal;
use super::moves::{ANY, Move, MoveCounts, MoveKind, Moves};
use super::order::{self, LastMove};
use super::seen::VisitedSet;
use crate::raft::hash::hash_of;
use crate::raft::ids::NodeSet;
use crate::raft::node::Clocks;
use crate::sim::cluster::{Cluster, ClusterEvent, ClusterView, EventBuffer, NodeView};
use std::collections::VecDeque;

/// The default number of cluster clones that a search keeps; each takes a few kilobytes.
pub const COPIES: usize = 20_000;
/// How often each kind of membership change is allowed per path, if the goal may need one.
pub const CHANGES: u64 = 2;

/// Hashing this many chunks of a long log takes about as long as a move.
const CHUNKS_PER_MOVE: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchStatus {
    /// States remain to be explored.
    More,
    Found,
    /// Every state within the bounds was explored.
    Exhausted,
    /// The limit on states was reached.
    OverBudget,
}

/// States are numbered in order of discovery, from [`START`].
type StateNumber = u32;

const START: StateNumber = 0;

/// A cluster, and what is remembered about the path to it.
#[derive(Clone, Debug)]
struct SearchState<M> {
    cluster: Cluster,
    memory: M,
    move_counts: MoveCounts,
    /// `None` for the start state, and whenever partial-order reduction is off.
    last_move: Option<LastMove>,
}

/// How a state was first reached.
#[derive(Clone, Copy, Debug)]
struct ParentLink {
    parent: StateNumber,
    last_move: Move,
}

/// The state that is being expanded.
#[derive(Clone, Debug)]
struct Expansion<M> {
    number: StateNumber,
    state: SearchState<M>,
    moves: Vec<Move>,
    /// How many of `moves` have been tried.
    tried_count: usize,
}

enum MoveResult {
    Impossible,
    Made,
    ReachedGoal,
}

#[derive(Clone, Debug)]
pub struct BreadthFirstSearch<G: Goal> {
    goal: G,
    moves: Moves,
    /// Interchangeable nodes, for symmetry reduction.
    symmetric_nodes: NodeSet,
    /// Whether moves that commute are made in one order only: see [`super::order`].
    uses_order_reduction: bool,
    /// The search stops after discovering this many states.
    budget: usize,
    copies_max: usize,
    start: SearchState<G::Memory>,
    visited: VisitedSet,
    /// How each state but the start was reached. State `n` is at position `n - 1`.
    parent_links: Vec<ParentLink>,
    /// The number of the first state at each depth.
    level_starts: Vec<usize>,
    /// The number of the next state to expand.
    next_state: usize,
    /// The states from `next_state` on, with `None` for a state that must be rebuilt. Boxing keeps each `None` small.
    queue: VecDeque<Option<Box<SearchState<G::Memory>>>>,
    /// The number of clones in `queue`.
    copy_count: usize,
    /// Clones along the path to the state that was rebuilt last.
    ancestor_cache: Vec<(StateNumber, SearchState<G::Memory>)>,
    expansion: Option<Expansion<G::Memory>>,
    moves_made: u64,
    buffer: EventBuffer,
    status: SearchStatus,
}

impl<G: Goal> BreadthFirstSearch<G> {
    /// A search from this cluster. It sees at most `budget` states, including the start, and at most 2^32.
    pub fn new(
        goal: G,
        cluster: Cluster,
        memory: G::Memory,
        mut moves: Moves,
        budget: usize,
    ) -> Self {
        if goal.is_about_reads() {
            moves = moves.with_reads();
        }
        if goal.is_about_snapshots() {
            moves = moves.with(MoveKind::Snapshot, ANY);
        }
        let servers = cluster.view().nodes().map(NodeView::id).collect();
        if goal.is_about_members(servers) {
            moves = moves.with_changes(CHANGES);
        }
        let uses_order_reduction =
            !goal.minds_order() && order::is_reduction_sound(&moves, cluster.view());
        let is_reached = goal.is_reached(&memory, cluster.view());
        let start =
            SearchState { cluster, memory, move_counts: MoveCounts::default(), last_move: None };
        Self {
            goal,
            moves,
            symmetric_nodes: NodeSet::EMPTY,
            uses_order_reduction,
            budget: budget.min(StateNumber::MAX as usize),
            copies_max: COPIES,
            queue: VecDeque::from([Some(Box::new(start.clone()))]),
            copy_count: 1,
            start,
            visited: VisitedSet::default(),
            parent_links: Vec::new(),
            // Depth 0 has only the start, so depth 1 begins with state 1.
            level_starts: vec![0, 1],
            next_state: 0,
            ancestor_cache: Vec::new(),
            expansion: None,
            moves_made: 0,
            buffer: EventBuffer::default(),
            status: if is_reached { SearchStatus::Found } else { SearchStatus::More },
        }
    }

    /// Treats `nodes` as interchangeable, so that states that differ only by renaming them are explored once. The goal
    /// and the caller must not distinguish these nodes. Call this before the search starts.
    #[must_use]
    pub fn with_symmetric_nodes(mut self, nodes: NodeSet) -> Self {
        self.symmetric_nodes = nodes;
        self
    }

    /// Keeps at most this many clones. That trades memory for time, and does not change the result.
    #[must_use]
    pub fn keeping(mut self, copies: usize) -> Self {
        self.copies_max = copies;
        self
    }

    pub fn goal(&self) -> &G {
        &self.goal
    }

    /// The cluster that the search starts from.
    pub fn start(&self) -> &Cluster {
        &self.start.cluster
    }

    pub fn status(&self) -> SearchStatus {
        self.status
    }

    /// How many states were seen, the start included.
    pub fn states(&self) -> usize {
        self.parent_links.len() + 1
    }

    /// How many moves were made, including those that led to known states.
    pub fn moves_made(&self) -> u64 {
        self.moves_made
    }

    /// The length up to which every path has been explored. The longest path seen has one more move.
    pub fn depth(&self) -> usize {
        let first_unfinished = if self.expansion.is_some() {
            self.next_state.saturating_sub(1)
        } else {
            self.next_state
        };
        let levels_begun = self.level_starts.partition_point(|start| *start <= first_unfinished);
        levels_begun.saturating_sub(1).min(self.last_complete_level())
    }

    /// The depth of the most recently discovered states.
    pub fn deepest(&self) -> usize {
        let newest_state = self.parent_links.len();
        let has_next_level_begun =
            self.level_starts.last().is_none_or(|start| *start <= newest_state);
        if has_next_level_begun {
            self.last_complete_level() + 1
        } else {
            self.last_complete_level()
        }
    }

    /// Returns the greatest depth whose states have all been discovered. The last element of `level_starts` belongs to
    /// the next, incomplete depth.
    fn last_complete_level(&self) -> usize {
        self.level_starts.len() - 2
    }

    /// Makes at most this many moves.
    pub fn work(&mut self, moves_max: usize) -> SearchStatus {
        let has_begun = self.moves_made > 0 || self.next_state > 0;
        if !has_begun && self.status == SearchStatus::More {
            // Hashing long logs is slow, so it is spread over several calls too.
            let mut chunks_left = moves_max.saturating_mul(CHUNKS_PER_MOVE);
            let is_hashed = self.start.cluster.hash_ahead(&mut chunks_left);
            if !is_hashed {
                return SearchStatus::More;
            }
            self.visited.insert(self.state_hash(&self.start));
        }
        for _ in 0..moves_max {
            if self.status != SearchStatus::More {
                break;
            }
            match self.expansion.take().or_else(|| self.begin_next_expansion()) {
                Some(expansion) => self.try_next_move(expansion),
                None => self.status = SearchStatus::Exhausted,
            }
        }
        self.status
    }

    /// The moves that lead to the goal; empty unless it was found.
    pub fn path_to_goal(&self) -> Vec<Move> {
        if self.status != SearchStatus::Found {
            return Vec::new();
        }
        // The search stops at the goal, so that is the newest state.
        let mut number = state_number(self.parent_links.len());
        let mut path = Vec::new();
        while let Some(link) = self.parent_link(number) {
            path.push(link.last_move);
            number = link.parent;
        }
        path.reverse();
        path
    }

    /// Takes the next state from the queue, and lists its moves.
    fn begin_next_expansion(&mut self) -> Option<Expansion<G::Memory>> {
        if self.next_state >= self.states() {
            return None;
        }
        if self.level_starts.last() == Some(&self.next_state) {
            // The previous level is fully expanded, so this one is complete, and new states belong to the next.
            self.level_starts.push(self.states());
        }
        let number = state_number(self.next_state);
        let state = match self.queue.pop_front().flatten() {
            Some(copy) => {
                self.copy_count -= 1;
                *copy
            }
            None => self.rebuild(number),
        };
        self.next_state += 1;
        let view = state.cluster.view();
        let mut moves = self.moves.possible_moves(view, &state.move_counts);
        if self.uses_order_reduction
            && let Some(last_move) = state.last_move
        {
            moves.retain(|next| !last_move.makes_redundant(*next, view));
        }
        Some(Expansion { number, state, moves, tried_count: 0 })
    }

    /// Tries the next move of an expansion, and puts the expansion back if it has more.
    fn try_next_move(&mut self, mut expansion: Expansion<G::Memory>) {
        let Some(next_move) = expansion.moves.get(expansion.tried_count).copied() else {
            return;
        };
        expansion.tried_count += 1;
        self.moves_made += 1;
        let link = ParentLink { parent: expansion.number, last_move: next_move };
        // The last move can consume the state instead of cloning it.
        let state = if expansion.tried_count < expansion.moves.len() {
            let state = expansion.state.clone();
            self.expansion = Some(expansion);
            state
        } else {
            expansion.state
        };
        self.visit_child(state, link);
    }

    /// Makes the link's move in `state`, a clone of the parent. Queues the result if it is new and within the bounds.
    fn visit_child(&mut self, mut state: SearchState<G::Memory>, link: ParentLink) {
        let is_goal = match self.make_move(&mut state, link.last_move) {
            MoveResult::Impossible => return,
            MoveResult::Made => false,
            MoveResult::ReachedGoal => true,
        };
        if !self.moves.bounds.hold(state.cluster.view()) {
            return;
        }
        if is_goal {
            self.parent_links.push(link);
            self.status = SearchStatus::Found;
            return;
        }
        let is_new = self.visited.insert(self.state_hash(&state));
        if !is_new {
            return;
        }
        self.parent_links.push(link);
        if self.states() >= self.budget {
            self.status = SearchStatus::OverBudget;
        } else if self.copy_count < self.copies_max {
            self.copy_count += 1;
            self.queue.push_back(Some(Box::new(state)));
        } else {
            self.queue.push_back(None);
        }
    }

    fn make_move(&mut self, state: &mut SearchState<G::Memory>, next_move: Move) -> MoveResult {
        state.last_move = if self.uses_order_reduction {
            Some(LastMove::new(next_move, state.cluster.view()))
        } else {
            None
        };
        let mut observe = |view: ClusterView<'_>, events: &[ClusterEvent]| {
            self.goal.see(&mut state.memory, view, events);
        };
        let was_possible = next_move.make(&mut state.cluster, &mut self.buffer, &mut observe);
        if !was_possible {
            return MoveResult::Impossible;
        }
        // Once a link may be full, the order of moves decides which message is lost. So turn partial-order reduction
        // off.
        self.uses_order_reduction &= state.cluster.view().network().is_predictable();
        self.moves.count_move(next_move.kind, &mut state.move_counts);
        if self.goal.is_reached(&state.memory, state.cluster.view()) {
            MoveResult::ReachedGoal
        } else {
            MoveResult::Made
        }
    }

    /// The hash that identifies a state.
    fn state_hash(&self, state: &SearchState<G::Memory>) -> u64 {
        let cluster_hash = if self.symmetric_nodes.is_empty() {
            state.cluster.state_hash(Clocks::Stand)
        } else {
            state.cluster.state_hash_among(self.symmetric_nodes)
        };
        hash_of((cluster_hash, state.move_counts, self.goal.memory_hash(&state.memory)))
    }

    /// `None` for the start.
    fn parent_link(&self, number: StateNumber) -> Option<ParentLink> {
        let position = (number as usize).checked_sub(1)?;
        self.parent_links.get(position).copied()
    }

    /// Rebuilds a state that has no clone, from its nearest cached ancestor.
    fn rebuild(&mut self, target: StateNumber) -> SearchState<G::Memory> {
        // Walk up to that ancestor, and shorten the cache so that it ends there.
        let mut states_to_rebuild = Vec::new();
        let mut ancestor = target;
        while ancestor != START {
            // The cache is sorted, because a state's number is higher than its parent's.
            while self.ancestor_cache.last().is_some_and(|(number, _)| *number > ancestor) {
                self.ancestor_cache.pop();
            }
            if self.ancestor_cache.last().is_some_and(|(number, _)| *number == ancestor) {
                break;
            }
            states_to_rebuild.push(ancestor);
            ancestor = self.parent_link(ancestor).map_or(START, |link| link.parent);
        }
        if ancestor == START {
            self.ancestor_cache.clear();
        }

        // Make the moves from there again.
        let mut state = match self.ancestor_cache.last() {
            Some((_, ancestor_state)) => ancestor_state.clone(),
            None => self.start.clone(),
        };
        for number in states_to_rebuild.into_iter().rev() {
            if let Some(link) = self.parent_link(number) {
                self.make_move(&mut state, link.last_move);
            }
            if number != target {
                self.ancestor_cache.push((number, state.clone()));
            }
        }
        state
    }
}

fn state_number(number: usize) -> StateNumber {
    StateNumber::try_from(number).expect("a search sees at most 2^32 states")
}
