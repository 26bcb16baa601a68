//! Bounded model checking: a breadth-first search over clones of a cluster, running the real code, for the shortest path
//! to a goal.
//!
//! [`moves`] defines the moves and the bounds. [`walk`] is the search, which identifies states by their hash, and
//! `order` prunes redundant orders of moves. [`goal`] defines what to look for, and [`wanted`] turns a condition of the
//! play language into a goal. A search that visits every state within its bounds proves that none of them meets the
//! goal; one that stops earlier proves nothing. This module knows nothing about the history, the screen or files.

pub mod goal;
pub mod moves;
mod order;
mod seen;
pub mod walk;
pub mod wanted;

pub use goal::Goal;
pub use moves::{ANY, Bounds, MOVE_KINDS, Move, MoveKind, Moves};
pub use walk::{BreadthFirstSearch, CHANGES, SearchStatus};
