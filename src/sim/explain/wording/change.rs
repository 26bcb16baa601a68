//! Puts the state of a [`Change`] of members into words.

use crate::raft::ids::NodeSet;
use crate::raft::log::Entry;
use crate::raft::node::event::JointStep;
use crate::raft::node::event::words::joined;
use crate::raft::node::{RaftNode, Role, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::claim::VoterSet;
use crate::sim::explain::facts::change::{Change, Counted, SetTally};
use crate::sim::explain::facts::{Facts, UncommittedReason};

/// Says whose count decides, and what the change waits for. `tallies` are those of `counted`.
pub(crate) fn describe_change<'a>(
    facts: &Facts<'a>,
    change: Change<'a>,
    counted: Counted,
    tallies: &[SetTally],
) -> String {
    let Change { server, index, .. } = change;
    let id = server.id();
    let knows_commit = server.commit_index() >= index;
    if knows_commit && !change.is_joint() {
        return describe_completion(change);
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
    if !change.is_joint() {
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

/// Says that the last entry of a change is committed.
pub(crate) fn describe_completion(change: Change<'_>) -> String {
    if change.keeps_voters() {
        return "The change of learners is committed.".to_owned();
    }
    format!("{} is committed: the change is complete.", subject(change.step))
}

/// Names the [majorities](Facts::disjoint_majorities) of two leaders.
pub(crate) fn describe_disjoint([first, second]: [Tally; 2]) -> String {
    let votes = |it: Tally| format!("{} won with {}", it.server(), it.counted().listed());
    format!("{}, and {}. No server is in both majorities.", votes(first), votes(second))
}

/// The entry's name at the start of a sentence.
fn subject(step: Option<JointStep>) -> &'static str {
    step.map_or("The new membership", JointStep::entry_name)
}

/// The entry's name within a sentence.
fn name(step: Option<JointStep>) -> &'static str {
    step.map_or("the new membership", JointStep::entry_name)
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
        Some(own) if own.index == index => describe_newcomers(facts, change)
            .unwrap_or_else(|| format!("Committing it takes {quorum}.")),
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

/// Says that a leader's commits wait for new voters, if they do.
pub(crate) fn describe_newcomers(facts: &Facts<'_>, change: Change<'_>) -> Option<String> {
    let newcomers = facts.awaited_newcomers(change)?;
    let is = if newcomers.len() == 1 { "is" } else { "are" };
    Some(format!("Commits wait until newcomers catch up: {} {is} behind.", joined(newcomers)))
}

/// `2 of the 3 voters`, or `2 of the old voters and 3 of the new`.
fn describe_quorum(facts: &Facts<'_>, change: Change<'_>, tallies: &[SetTally]) -> String {
    let own = facts.reach.tally(change.server.id()).of(NodeSet::EMPTY);
    let needed = own.needed();
    match tallies.iter().find(|it| it.decides).map(|it| it.set) {
        _ if own.is_joint() => own.needs(),
        Some(VoterSet::Both) => format!("any {needed} voters, because both-majorities is off"),
        _ if own.voters().len() == 1 => "the only voter".to_owned(),
        Some(VoterSet::New) if change.step == Some(JointStep::End) => {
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

/// The sentence about a removed server that can still campaign.
pub(crate) fn describe_removal(facts: &Facts<'_>, node: NodeView<'_>) -> Option<String> {
    let id = node.id();
    node.raft()?.may_campaign().ok()?;
    facts.is_removed(id).then(|| {
        if facts.is_outsider(node) {
            format!("{id} was removed, and does not know it.")
        } else {
            format!("{id} does not know that its removal is committed.")
        }
    })
}

/// The sentences about the servers that campaign because of a [discarded addition](Facts::has_discarded_addition).
pub(crate) fn describe_discarded(facts: &Facts<'_>) -> Vec<String> {
    let servers = facts.servers_where(|it| facts.is_outsider(it) && !facts.is_removed(it.id()));
    let (are, they) = match servers.len() {
        0 => return Vec::new(),
        1 => ("is a voter", "it keeps"),
        _ => ("are voters", "they keep"),
    };
    let keeps_asking = |node: NodeView<'_>| {
        facts.view.nodes().all(|leader| leader.progress(node.id()).is_none())
            && facts.runs_out_in(node).is_some()
            && node.raft().is_some_and(|raft| !raft.settings().prevote)
    };
    let mut sentences = vec![format!("{} {are} only in an abandoned entry.", joined(servers))];
    // A sentence about several leaders would come in between, and "they" would seem to mean those.
    let leaders = facts.servers_where(|node| node.role() == Some(Role::Leader));
    if leaders.len() <= 1 && servers.iter().filter_map(|id| facts.view.node(id)).all(keeps_asking) {
        sentences.push(format!("With no heartbeats, {they} asking for votes."));
    }
    sentences
}
