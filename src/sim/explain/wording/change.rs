//! Puts the state of a [`Change`] of members into words.

use crate::raft::ids::NodeSet;
use crate::raft::log::Entry;
use crate::raft::node::event::JointStep;
use crate::raft::node::event::words::joined;
use crate::raft::node::{RaftNode, Role, Tally};
use crate::sim::explain::claim::VoterSet;
use crate::sim::explain::facts::change::{Change, ChangeStep, Counted, SetTally};
use crate::sim::explain::facts::{Facts, UncommittedReason};

/// Says whose count decides, and what the change waits for. `tallies` are those of `counted`.
pub(crate) fn describe_change<'a>(
    facts: &Facts<'a>,
    change: Change<'a>,
    counted: Counted,
    tallies: &[SetTally],
) -> String {
    let Change { server, index, step, .. } = change;
    let id = server.id();
    let knows_commit = server.commit_index() >= index;
    if knows_commit && step != ChangeStep::Joint {
        return format!("{} is committed: the change is complete.", subject(step));
    }
    if counted == Counted::Votes {
        let lacking = facts.votes(server).and_then(Tally::lacking);
        let lack = lacking.map(|sets| format!(" It has no majority of {sets} yet."));
        return describe_deciders(facts, change, tallies) + &lack.unwrap_or_default();
    }
    if server.role() != Some(Role::Leader) {
        return format!("There is no leader. {}", describe_deciders(facts, change, tallies));
    }
    if let Some(entry) = change.entry.filter(|it| !knows_commit && !facts.is_committed(*it)) {
        return describe_uncommitted(facts, change, entry, tallies);
    }
    if step != ChangeStep::Joint {
        return format!("#{index} is committed, but {id} does not know that yet.");
    }
    let state = match change.entry {
        None => format!("C_old,new is committed, and in {id}'s snapshot."),
        Some(_) if knows_commit => "C_old,new is committed.".to_owned(),
        Some(_) => format!("C_old,new is committed, but {id} does not know that yet."),
    };
    let next = match counted {
        Counted::Copies(own) if server.log().term_at(own) == Some(server.hard_state().term) => {
            format!("{id} appends C_new once it has committed #{own}, from its own term.")
        }
        _ => format!(
            "{id} must commit an entry from its own term before C_new, so it waits for a write."
        ),
    };
    format!("{state} {next}")
}

/// The entry's name at the start of a sentence.
fn subject(step: ChangeStep) -> &'static str {
    step.name().unwrap_or("The new membership")
}

/// The entry's name within a sentence.
fn name(step: ChangeStep) -> &'static str {
    step.name().unwrap_or("the new membership")
}

impl ChangeStep {
    /// The paper's name for the entry, if it has one.
    pub(crate) fn name(self) -> Option<&'static str> {
        match self {
            Self::Single => None,
            Self::Joint => Some(JointStep::Begin.entry_name()),
            Self::New => Some(JointStep::End.entry_name()),
        }
    }
}

fn in_force(facts: &Facts<'_>, change: Change<'_>) -> &'static str {
    if facts.is_in_force(change.server, change.index) {
        "already in force"
    } else {
        "not in force yet"
    }
}

/// `For s2, C_new is already in force: only the new voters count.`
fn describe_deciders(facts: &Facts<'_>, change: Change<'_>, tallies: &[SetTally]) -> String {
    let sets: Vec<_> = tallies.iter().filter(|it| it.decides).map(|it| it.set).collect();
    let deciders = match sets[..] {
        [_, _] => ": a winner needs a majority of each set",
        [VoterSet::Both] => ", but both-majorities is off: the sets count as one",
        [VoterSet::New] if tallies.len() > 1 => ": only the new voters count",
        [VoterSet::Old] => ": only the old voters count",
        _ => "",
    };
    let (id, name) = (change.server.id(), name(change.step));
    format!("For {id}, {name} is {}{deciders}.", in_force(facts, change))
}

/// Whether the change is in force for its leader, and what committing it takes.
fn describe_uncommitted<'a>(
    facts: &Facts<'a>,
    change: Change<'a>,
    entry: Entry<'a>,
    tallies: &[SetTally],
) -> String {
    let Change { server: leader, index, step, .. } = change;
    let id = leader.id();
    let in_force = in_force(facts, change);
    let obstacle = match facts.open(entry) {
        UncommittedReason::Counting { .. } | UncommittedReason::OldTerm(_) => None,
        _ if facts.is_stale_leader(leader) => Some(format!("{id} is a stale leader")),
        UncommittedReason::LeftBehind(_) => Some("a majority is in a higher term".to_owned()),
        _ => Some(format!("a different #{index} is committed")),
    };
    if let Some(obstacle) = obstacle {
        return format!("For {id}, {} is {in_force}, but {obstacle}.", name(step));
    }
    let quorum = describe_quorum(facts, change, tallies);
    let requirement = match facts.entry_to_count(leader, entry) {
        Some(own) if own.index == index && facts.copies(own, Some(leader)).is_enough() => {
            format!("It has enough copies, but {id} must hear of them first.")
        }
        Some(own) if own.index == index => format!("Committing it takes {quorum}."),
        Some(own) => format!("Committing it takes #{} on {quorum}.", own.index),
        None => format!(
            "It is from term {}, so {id} can commit it only with an entry from term {} (§5.4.2), and waits for a write.",
            entry.term,
            leader.hard_state().term
        ),
    };
    let outgoing = describe_outgoing(facts, change).unwrap_or_default();
    format!("{} is {in_force}. {requirement}{outgoing}", subject(step))
}

/// `2 of the 3 voters`, or `2 of the old voters and 3 of the new`.
fn describe_quorum(facts: &Facts<'_>, change: Change<'_>, tallies: &[SetTally]) -> String {
    let own = facts.reach.tally(change.server.id()).of(NodeSet::EMPTY);
    let needed = own.needed();
    match tallies.iter().find(|it| it.decides).map(|it| it.set) {
        _ if own.is_joint() => own.needs(),
        Some(VoterSet::Both) => format!("any {needed} voters, because both-majorities is off"),
        _ if own.voters().len() == 1 => "the only voter".to_owned(),
        Some(VoterSet::New) if change.step == ChangeStep::New => {
            format!("{needed} of the new voters")
        }
        _ => format!("{needed} of the {} voters", own.voters().len()),
    }
}

/// The sentence about the voters that `C_new` removes, with a space before it.
fn describe_outgoing(facts: &Facts<'_>, change: Change<'_>) -> Option<String> {
    let id = change.server.id();
    let outgoing = change.server.raft().map(RaftNode::outgoing)?;
    let mut others = outgoing.difference(facts.reach.tally(id).voters());
    let is_leaving = others.remove(id);
    let them = if others.len() == 1 { "it" } else { "them" };
    Some(match (others.is_empty(), is_leaving) {
        (true, false) => return None,
        (true, true) => format!(" {id} no longer counts itself."),
        (false, false) => {
            format!(" {id} still sends to {}, but does not count {them}.", joined(others))
        }
        (false, true) => {
            format!(
                " {id} still sends to {}, but counts neither {them} nor itself.",
                joined(others)
            )
        }
    })
}
