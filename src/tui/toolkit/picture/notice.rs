//! What a picture says about the run as a whole: its clock, and all that is unusual about it.

use crate::raft::ids::{NodeId, NodeSet, Term, Tick};
use crate::raft::node::RuleName;
use crate::sim::check::Invariant;
use crate::tui::toolkit::input::Key;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Clock {
    pub tick: Tick,
    /// Only some of the tick's steps have run.
    pub is_mid_tick: bool,
    pub pace: Pace,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pace {
    Paused,
    /// At the speed with this name.
    Running(&'static str),
    /// It runs slowly, because something notable is in flight.
    Slowed,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Notice {
    /// The run follows server processes.
    Live,
    /// The run's history continues past this moment.
    InPast,
    /// The run has left the processes' records at this tick.
    Simulated(Tick),
    /// This many recorded steps are yet to be shown.
    Backlog(usize),
    NoRecord {
        server: NodeId,
        seconds: u64,
    },
    Silent {
        servers: NodeSet,
        seconds: u64,
    },
    /// The play's file has changed since it was opened.
    OldVersion,
    RuleOff(RuleName),
    /// The first invariant that was violated.
    Violation(Invariant),
    /// No candidate of this term can win any more.
    SplitVote(Term),
    /// Nothing new can be committed until a fault is repaired.
    NoQuorum,
    Chaos,
    Latency,
    /// Some link is cut, loses every message, or is on hold.
    FaultyLinks,
    /// The run began with an edit of another run.
    WhatIf,
    /// This key returns from an edit, or to a mark.
    Return {
        key: Key,
        is_to_mark: bool,
    },
    Pipelined,
    /// The servers do no more than Figure 2 says.
    Textbook,
    /// The server that the user plays, and the user's score.
    RolePlay {
        server: NodeId,
        right: usize,
        answered: usize,
    },
}
