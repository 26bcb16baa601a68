//! Puts a [`Situation`] into words.
//!
//! Later sentences are left out if there is no room, so none may depend on a later one.

use super::change::{describe_discarded, describe_removal};
use super::latency::{describe_round_trip, describe_slow_candidate, describe_write_time};
use super::names::{Naming, as_noun, distinct_in_brief, vote_nouns};
use super::read_steps::ReadReport;
use super::reads::{add_reads, describe_lease_problem};
use super::removed::describe_suffix;
use super::{Circumstances, FORGOTTEN, describe_session};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::{Entry, Payload};
use crate::raft::node::event::words::{count, entries, joined};
use crate::raft::node::{Role, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::blockers::Blocker;
use crate::sim::explain::facts::conflict::Divergence;
use crate::sim::explain::facts::disturbance::Disturbance;
use crate::sim::explain::facts::links::{FaultyLink, LinkFault, as_one_way, has_filtered_link};
use crate::sim::explain::facts::retries::session_of_skipped;
use crate::sim::explain::facts::situation::{LeaderNews, Phase, Situation};
use crate::sim::explain::why::outlook::Stall;

const NEEDS_TIMEOUT: &str = "A new election needs a timer to run out.";

/// What the sentences depend on, besides the situation.
pub(crate) struct SituationContext<'a> {
    pub(crate) facts: &'a Facts<'a>,
    pub(crate) run: &'a dyn Circumstances,
    /// The highest committed index that the reader may know of.
    pub(crate) committed: Index,
    /// Lists the faulty links that the reader may know of. Few situations need them.
    pub(crate) faults: &'a dyn Fn() -> Vec<FaultyLink>,
    /// The read to tell of, if any.
    pub(crate) read: Option<&'a ReadReport>,
}

pub(crate) fn sentences(
    context: &SituationContext<'_>,
    situation: Situation<'_>,
    naming: Naming,
) -> Vec<String> {
    let mut sentences = describe_situation(context, situation, naming);
    add_reads(context.facts, situation, context.read, &mut sentences);
    let wiped = context.facts.servers_where(|node| context.facts.has_forgotten_all(node));
    if !wiped.is_empty() {
        let (has, its) = if wiped.len() == 1 { ("has", "its") } else { ("have", "their") };
        let sentence = format!("{} {has} forgotten {its} {FORGOTTEN}.", joined(wiped));
        match situation {
            Situation::Restarted(node) if wiped.contains(node.id()) => sentences = vec![sentence],
            _ => sentences.insert(0, sentence),
        }
    }
    let leaders = context.facts.servers_where(|node| node.role() == Some(Role::Leader));
    let is_named = |id: NodeId| {
        let name = id.to_string();
        sentences
            .iter()
            .flat_map(|it| it.split(|c: char| !c.is_alphanumeric()))
            .any(|word| word == name)
    };
    if leaders.len() > 1 && !leaders.iter().all(is_named) {
        // Put it second where possible, because later sentences may be cut.
        let index = match situation {
            Situation::Disturbed { .. } | Situation::NoMajority { .. } => sentences.len().min(1),
            _ => sentences.len(),
        };
        sentences
            .insert(index, format!("There are {} leaders: {}.", leaders.len(), joined(leaders)));
    }
    sentences
}

/// The one of the [`sentences`] that says what delays or clocks lead to, if there is one.
pub(crate) fn describe_timing(facts: &Facts<'_>, situation: Situation<'_>) -> Option<String> {
    if facts.read_wait().is_some() {
        return None;
    }
    describe_lease_problem(facts).or_else(|| match situation {
        Situation::Disturbed { disturbance: Disturbance::SlowRoundTrip(round_trip), .. } => {
            Some(format!("A {round_trip}."))
        }
        Situation::Candidate { node, .. } => describe_slow_candidate(facts, node),
        Situation::Led { news: LeaderNews::Agreed | LeaderNews::Idle, .. } => {
            describe_write_time(facts)
        }
        _ => None,
    })
}

fn describe_situation(
    context: &SituationContext<'_>,
    situation: Situation<'_>,
    naming: Naming,
) -> Vec<String> {
    match situation {
        Situation::Disturbed { disturbance, reached } => {
            let stall = if context.facts.is_standard_raft() { context.facts.stall() } else { None };
            stall
                .and_then(|stall| describe_stall(context, stall))
                .unwrap_or_else(|| describe_disturbed(context, disturbance, reached))
        }
        Situation::NoMajority { largest } => vec![
            describe_largest_group(context, largest),
            "Without a majority, a new write cannot be committed.".to_owned(),
        ],
        Situation::Conflict { leader, follower, entry, is_searching } => {
            let repair = if is_searching {
                format!("{leader} looks for the last entry that they share.")
            } else {
                format!("The leader, {leader}, has a different log.")
            };
            describe_conflict(context, follower, entry.index, naming)
                .into_iter()
                .chain([repair])
                .collect()
        }
        Situation::CatchingUp(followers) => {
            let verb = if followers.len() == 1 { "is" } else { "are" };
            vec![format!("{} {verb} catching up with the leader's log.", joined(followers))]
        }
        Situation::Repaired(follower) => {
            vec![format!("{follower}'s log now matches the leader's.")]
        }
        Situation::Restarted(node) => describe_restarted(node),
        Situation::SplitVote { term, absent, needs_timeout } => {
            let no_one =
                if absent.is_empty() { "no server" } else { "as things stand, no candidate" };
            let split = format!("The vote is split: {no_one} can win term {term}.");
            one_or_two_sentences(needs_timeout, split, NEEDS_TIMEOUT)
        }
        Situation::Defeat { candidates, term, absent, needs_timeout } => {
            let defeat = describe_defeat(candidates, term, absent);
            one_or_two_sentences(needs_timeout, defeat, NEEDS_TIMEOUT)
        }
        Situation::Candidate { node, votes, phase } => describe_slow_candidate(context.facts, node)
            .map_or_else(|| describe_candidate(node, votes, phase), |sentence| vec![sentence]),
        Situation::Rivals { candidates, voters } => vec![
            format!("{} compete for votes.", joined(candidates)),
            format!("The winner needs {}: a majority.", majority_text(voters)),
        ],
        Situation::Outdated { leader, higher_term, yields_to_any_message } => one_or_two_sentences(
            yields_to_any_message,
            describe_outdated(context, leader, higher_term),
            "It steps down as soon as it hears of that term.",
        ),
        Situation::Write { reached, entry } => {
            let write = entry.map_or("each write".to_owned(), |it| name_write(context, it, naming));
            vec![
                format!("{} copies {write} to the others.", reached.server()),
                commit_rule(context, reached),
            ]
        }
        Situation::Copied { reached, entry, holders } => {
            describe_copied(context, reached, &name_write(context, entry, naming), holders)
        }
        Situation::MinorityLeader { reached, successor, .. } => {
            describe_minority_leader(context, reached, successor)
        }
        Situation::NoLeader { are_timers_undisturbed, .. } => one_or_two_sentences(
            are_timers_undisturbed,
            "There is no leader to send heartbeats.".to_owned(),
            "So the election timers run down.",
        ),
        Situation::MinorityCutOff { reached, minority } => vec![
            format!("{} leads, and reaches {reached}: a majority.", reached.server()),
            format!("{} cannot reach a majority while cut off.", joined(minority)),
        ],
        Situation::OldEntries { leader } => describe_old_entries(context, leader),
        Situation::Surplus { leader, follower } => describe_surplus(leader, follower),
        Situation::Diverged(divergence) => describe_divergence(divergence),
        Situation::Led { leader, reached, news, has_timers } => {
            describe_led(context, leader, reached, news, has_timers, naming)
        }
    }
}

fn name_write(context: &SituationContext<'_>, entry: Entry<'_>, naming: Naming) -> String {
    match naming {
        Naming::Commands => as_noun(distinct_in_brief(context.run, None, entry)),
        Naming::Indexes => format!("#{}", entry.index),
    }
}

fn describe_defeat(candidates: NodeSet, term: Term, absent: NodeSet) -> String {
    let candidates = joined(candidates);
    if absent.is_empty() {
        format!("{candidates} cannot get enough votes to win term {term}.")
    } else {
        format!("As things stand, {candidates} cannot win term {term}.")
    }
}

fn describe_outdated(context: &SituationContext<'_>, leader: NodeId, higher_term: Term) -> String {
    let mut leaders = context.facts.view.nodes().filter(|node| node.role() == Some(Role::Leader));
    match leaders.find(|node| node.hard_state().term == higher_term) {
        Some(successor) => describe_two_leaders(successor, leader),
        None if is_stale_leader(context, leader) => {
            format!("{leader} is a stale leader: term {higher_term} has begun.")
        }
        None => format!("{leader} still acts as leader, but term {higher_term} has begun."),
    }
}

fn is_stale_leader(context: &SituationContext<'_>, leader: NodeId) -> bool {
    context.facts.view.node(leader).is_some_and(|node| context.facts.is_stale_leader(node))
}

fn describe_minority_leader(
    context: &SituationContext<'_>,
    reached: Tally,
    successor: Option<NodeView<'_>>,
) -> Vec<String> {
    let leader = reached.server();
    let is_stale = is_stale_leader(context, leader);
    if let Some(successor) = successor.filter(|_| is_stale) {
        return vec![
            describe_two_leaders(successor, leader),
            format!("With only {reached}, {leader} cannot commit new writes."),
        ];
    }
    let state = if is_stale {
        format!("{leader} is a stale leader, with only {reached}.")
    } else {
        format!("{leader} acts as leader of a minority, {reached}.")
    };
    vec![state, "It takes new writes, but cannot commit them.".to_owned()]
}

fn describe_two_leaders(successor: NodeView<'_>, old_leader: NodeId) -> String {
    let term = successor.hard_state().term;
    format!("{} leads term {term}, so {old_leader} is a stale leader.", successor.id())
}

fn describe_led(
    context: &SituationContext<'_>,
    leader: NodeView<'_>,
    reached: Tally,
    news: LeaderNews<'_>,
    has_timers: bool,
    naming: Naming,
) -> Vec<String> {
    let (id, term) = (leader.id(), leader.hard_state().term);
    if matches!(news, LeaderNews::Agreed | LeaderNews::Idle)
        && let Some(write_time) = describe_write_time(context.facts)
    {
        // There is room for little else.
        return vec![format!("{id} leads term {term}."), write_time];
    }
    let mut sentences = vec![match news {
        LeaderNews::Won(votes) => {
            format!("{id} won with a majority, {votes} votes.")
        }
        LeaderNews::Committed { entry, is_known_to_some } => {
            return describe_commit(context, id, entry, is_known_to_some, naming);
        }
        LeaderNews::Agreed => {
            let member_count = context.facts.reach.members().all().len();
            let has_others = member_count < context.facts.view.node_count();
            let all = if has_others { "members" } else { "servers" };
            format!("{id} leads term {term}, and all {all} agree.")
        }
        LeaderNews::Idle => format!("{id} leads term {term}."),
    }];

    if reached.counted() != reached.voters() {
        let server = voter_noun(context, reached);
        sentences.push(format!("With {reached} {server}s up, it still has a majority."));
    }
    if has_timers {
        sentences.push("Its heartbeats restart the election timers.".to_owned());
    }
    sentences
}

fn describe_commit(
    context: &SituationContext<'_>,
    leader: NodeId,
    entry: Entry<'_>,
    is_known_to_some: bool,
    naming: Naming,
) -> Vec<String> {
    let name = match entry.payload {
        Payload::Noop => "its no-op".to_owned(),
        _ if context.facts.view.setup().has_placeholder_command(entry) => {
            name_write(context, entry, Naming::Indexes)
        }
        Payload::Command(_) => name_write(context, entry, naming),
    };
    let session = context.facts.view.node(leader).and_then(|it| session_of_skipped(it, entry));
    if let Some((serial, session)) = session {
        let reason = describe_session(serial, session);
        return vec![format!("{leader} has committed {name}, but skips it."), format!("{reason}.")];
    }
    let followers = if is_known_to_some {
        "Not all followers know yet."
    } else {
        "The followers do not know yet."
    };
    vec![format!("{leader} has committed {name}: a majority has it."), followers.to_owned()]
}

fn describe_divergence(divergence: Divergence<'_>) -> Vec<String> {
    let first = divergence.first;
    let leader = divergence.leader.id();
    let absent = divergence.absent.id();
    let both_lead = divergence.absent.role() == Some(Role::Leader);
    let mut sentences = vec![if both_lead {
        format!("{absent} and {leader} both act as leader. Their logs differ from #{first} on.")
    } else {
        format!("{absent}'s log differs from {leader}'s, beginning at #{first}.")
    }];
    if divergence.is_decided {
        let conflicting = entries(first, divergence.absent.log().last_index());
        sentences.push(format!("A repair will delete {absent}'s {conflicting}."));
    } else if both_lead {
        sentences.push(format!("{leader} has the higher term."));
    }
    sentences
}

fn one_or_two_sentences(includes_second: bool, first: String, second: &str) -> Vec<String> {
    if includes_second { vec![first, second.to_owned()] } else { vec![first] }
}

/// The sentence about a follower's entries from `first` on, which conflict with the committed ones.
fn describe_conflict(
    context: &SituationContext<'_>,
    follower: NodeId,
    first: Index,
    naming: Naming,
) -> Option<String> {
    let log = context.facts.view.node(follower)?.log();
    let entries = match naming {
        Naming::Commands => describe_suffix(context.run, log, first),
        Naming::Indexes => entries(first, log.last_index()),
    };
    Some(format!("{follower}'s {entries} must go: the terms conflict."))
}

fn describe_copied(
    context: &SituationContext<'_>,
    reached: Tally,
    write: &str,
    holders: NodeSet,
) -> Vec<String> {
    let others = count(holders.len() as u64 - 1, "other server", "other servers");
    vec![
        format!("{} has copied {write} to {others}.", reached.server()),
        commit_rule(context, reached),
    ]
}

fn describe_old_entries(context: &SituationContext<'_>, leader: NodeView<'_>) -> Vec<String> {
    let id = leader.id();
    let last = leader.log().last_index();
    if context.committed >= last {
        return vec![
            format!("{id} leads, but does not know that #{last} is committed."),
            "It finds out by committing a new write.".to_owned(),
        ];
    }
    let old_entries = entries(context.committed.next(), last);
    vec![
        format!("{id} leads, but cannot commit {old_entries} from before its term."),
        "That has to wait for a new write.".to_owned(),
    ]
}

fn describe_surplus(leader: NodeView<'_>, follower: NodeView<'_>) -> Vec<String> {
    let surplus = entries(leader.log().last_index().next(), follower.log().last_index());
    vec![
        format!("{} has {surplus}, beyond the end of the leader's log.", follower.id()),
        "Only a new write removes the surplus.".to_owned(),
    ]
}

fn describe_restarted(node: NodeView<'_>) -> Vec<String> {
    let store = if node.snapshot().is_some() { "comes from its snapshot" } else { "is empty" };
    vec![
        format!("{} has restarted, and its store {store}.", node.id()),
        "It has yet to learn what is committed.".to_owned(),
    ]
}

/// Describes a stalled election with its first voter as the example.
fn describe_stall(
    context: &SituationContext<'_>,
    Stall { candidate, voters }: Stall,
) -> Option<Vec<String>> {
    let voter = voters.iter().next()?;
    let obstacle = if context.facts.view.node(voter)?.syncs() {
        format!("{voter}'s vote does not reach {candidate}")
    } else {
        Blocker::StoppedDisk(voter).to_string()
    };
    Some(vec![
        format!("{obstacle}, so {candidate} keeps asking."),
        format!("That restarts {voter}'s timer."),
        "No leader is in sight.".to_owned(),
    ])
}

fn describe_disturbed(
    context: &SituationContext<'_>,
    disturbance: Disturbance,
    reached: Option<Tally>,
) -> Vec<String> {
    let leader = match reached {
        None => Some("There is no leader.".to_owned()),
        // A paused leader does nothing.
        Some(reached)
            if context.facts.view.node(reached.server()).is_some_and(NodeView::is_paused) =>
        {
            None
        }
        // With a rule off, changed members or a link that passes only some messages, the count could mislead.
        Some(reached)
            if !context.facts.has_standard_quorum()
                || reached.counted().is_empty()
                || has_filtered_link(context.facts.view, reached.server()) =>
        {
            Some(format!("{} acts as leader.", reached.server()))
        }
        Some(reached) => {
            let id = reached.server();
            Some(format!(
                "{id} acts as leader, and {}.",
                context.facts.reach.direction(id).phrase(reached)
            ))
        }
    };
    let fault = match disturbance {
        Disturbance::Irregular => {
            let candidates =
                context.facts.view.nodes().filter(|it| it.role() == Some(Role::Candidate));
            let candidacies = candidates
                .map(|it| format!("{} is a candidate in term {}.", it.id(), it.hard_state().term));
            let transfers = context.facts.view.nodes().filter_map(|it| {
                let to = it.raft()?.transferring()?.to;
                Some(format!("{} is handing its leadership to {to}.", it.id()))
            });
            let leader = leader.or(reached.map(|it| format!("{}.", Blocker::Paused(it.server()))));
            let removals =
                context.facts.view.nodes().filter_map(|it| describe_removal(context.facts, it));
            let discarded = describe_discarded(context.facts).into_iter();
            return discarded
                .chain(transfers)
                .chain(leader)
                .chain(removals)
                .chain(candidacies)
                .collect();
        }
        Disturbance::SlowRoundTrip(round_trip) => format!("A {round_trip}."),
        Disturbance::Blocked(blocker) => format!("{blocker}."),
        Disturbance::SlowClock(id) => format!("{id}'s clock falls behind."),
        Disturbance::FastClock(id) => format!("{id}'s clock runs fast."),
        Disturbance::ScheduledCrash(id) => format!("{id} is set to crash."),
        Disturbance::FixedTimeout(id) => format!("{id} has a fixed election timeout."),
        Disturbance::UnreliableNetwork => describe_one_way_fault(context)
            .unwrap_or_else(|| "The network may hold back or lose messages.".to_owned()),
        Disturbance::PartialCut => describe_one_way_fault(context)
            .unwrap_or_else(|| "Some links are cut, but it is not a clean split.".to_owned()),
        Disturbance::ShortTimeout => {
            "The election timeout leaves little time for a heartbeat and its reply.".to_owned()
        }
    };
    [fault].into_iter().chain(leader).collect()
}

/// `New messages to s1 are lost.` Returns `None` unless that covers all faulty links.
fn describe_one_way_fault(context: &SituationContext<'_>) -> Option<String> {
    let (fault, link) = as_one_way(&(context.faults)(), context.facts.view.node_count())?;
    let from = link.from.map(|from| format!(" from {from}")).unwrap_or_default();
    let to = link.to.map(|to| format!(" to {to}")).unwrap_or_default();
    let fate = if fault == LinkFault::Hold { "held" } else { "lost" };
    Some(format!("New messages{from}{to} are {fate}."))
}

fn describe_candidate(node: NodeView<'_>, votes: Tally, phase: Phase) -> Vec<String> {
    let (singular, plural) = vote_nouns(node);
    let received = count(votes.counted().len() as u64, singular, plural);
    let activity = match phase {
        Phase::Granted(voters) => {
            let more = count(voters.len() as u64, "more is on its way", "more are on their way");
            return vec![
                format!("{} has {received}, and {more}.", node.id()),
                format!("It needs {}: a majority.", majority_text(votes)),
            ];
        }
        Phase::Starting => "is about to ask for votes".to_owned(),
        Phase::Asking => format!("asks for {plural}"),
        Phase::Waiting => "waits for the replies".to_owned(),
        Phase::Retrying => "will ask again if no reply comes".to_owned(),
    };
    vec![
        format!("{} {activity}.", node.id()),
        format!("It has {received} and needs {}: a majority.", majority_text(votes)),
    ]
}

/// What a write waits for.
fn commit_rule(context: &SituationContext<'_>, voters: Tally) -> String {
    if let Some(round_trip) = describe_round_trip(context.facts, voters.server()) {
        return round_trip;
    }
    let noun = if context.facts.are_all_servers_voters(voters) { "" } else { " voters" };
    format!("It commits once it knows that {}{noun} have it.", majority_text(voters))
}

fn describe_largest_group(context: &SituationContext<'_>, largest: Tally) -> String {
    let is_everyone = largest == largest.of(context.facts.servers_where(NodeView::is_up));
    let server = voter_noun(context, largest);
    match largest.counted().len() {
        0 => format!("All {server}s are down."),
        1 if is_everyone => format!("Only {largest} {server}s is up."),
        1 => format!("No {server} can reach another."),
        _ if is_everyone => format!("Only {largest} {server}s are up."),
        _ => format!("The largest group has {largest} {server}s."),
    }
}

/// What a tally counts: `server`, or `voter` if some servers have no vote.
fn voter_noun(context: &SituationContext<'_>, tally: Tally) -> &'static str {
    if context.facts.are_all_servers_voters(tally) { "server" } else { "voter" }
}

/// The size of a majority: `3 of 5`.
fn majority_text(tally: Tally) -> String {
    format!("{} of {}", tally.needed(), tally.voters().len())
}
