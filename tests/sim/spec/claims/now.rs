//! The sentences of Now, read from drawn frames. What they say of the present is compared with the second Raft, and what
//! they say of the future is tried on a copy of the run. A sentence that describes something as in progress is false once
//! that is over. A sentence that has no judge fails the test.

mod members;
mod reads;
mod retries;

use super::super::ids::Ids;
use super::super::state::{Body, Packet, Role, Server, Spec, Verdict};
use super::coverage::Coverage;
use super::pane_text::{lines_in, numbers};
use super::truth::{Truth, image};
use super::{deletions, latency, waiting};
use crate::support::loops::LoopGuard;
use crate::support::window::blank_app;
use crate::support::window::frame_text::blank;
use granary::cluster::action::MessageFilter;
use granary::cluster::{
    Action, ClusterView, EventBuffer, NetworkSettings, NodeView, PlanStatus, Setup,
};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::log::wire::{decode_command, members_of};
use granary::play::{Instruction, Run};
use granary::session::Simulation;
use granary::transport::MessageKind;
use granary::tui::screen::draw::draw;
use std::cmp::Reverse;

pub const NOW: &str = "sentence of Now";
/// Only a run that begins with a candidate has this sentence.
pub const PRESET_CANDIDATE: &str = "sN is about to ask for votes";
const ELECTION_OFFER: &str = "offer of an election";
const HEAL_OFFER: &str = "offer to heal";
const FOLLOW_OFFER: &str = "offer to follow a repair";
const STEP_OFFER: &str = "offer to step";
/// With more messages in flight, the window does not look at what they are for.
const FLIGHTS_EXAMINED_MAX: usize = 1000;
const OFFER_ORDER: [&str; 10] = ["n", "e", "J", "N", "c", "x", "r", "p", "H", "z"];

/// The kinds that [`check`] counts, besides [`NOW`].
pub fn kinds() -> impl Iterator<Item = &'static str> {
    let patterns = SENTENCES.iter().map(|(pattern, _)| *pattern);
    patterns.chain([ELECTION_OFFER, FOLLOW_OFFER, HEAL_OFFER, STEP_OFFER])
}

/// The further kinds that it counts in an election that has stalled.
pub fn stall_kinds() -> impl Iterator<Item = &'static str> {
    STALL_SENTENCES.iter().map(|(pattern, _)| *pattern)
}

/// The further kinds that it counts while a read waits.
pub fn read_kinds() -> impl Iterator<Item = &'static str> {
    reads::SENTENCES.iter().map(|(pattern, _)| *pattern)
}

/// The further kinds that it counts when a leader skips a command.
pub fn retry_kinds() -> impl Iterator<Item = &'static str> {
    retries::SENTENCES.iter().map(|(pattern, _)| *pattern)
}

/// The further kinds that it counts after one-way faults.
pub fn one_way_kinds() -> impl Iterator<Item = &'static str> {
    ONE_WAY_SENTENCES.iter().map(|(pattern, _)| *pattern)
}

/// The further kinds that it counts while links have a latency.
pub fn latency_kinds() -> impl Iterator<Item = &'static str> {
    LATENCY_SENTENCES.iter().map(|(pattern, _)| *pattern)
}

/// Whether a sentence is true. It gets the numbers of the whole text up to its own end.
type Judge = fn(&Moment<'_>, &[u64]) -> bool;

/// Each sentence, with `N` for a number, `sN` also for a list of servers, and `W` for a write.
const SENTENCES: &[(&str, Judge)] = &[
    ("All servers are down", |m, _| m.up_voters() == 0),
    ("Only N of N servers is up", |m, n| n == [1, m.size()] && m.up_voters() == 1),
    ("Only N of N servers are up", |m, n| n == [m.up_voters(), m.size()]),
    ("No server can reach another", |m, _| m.best_reach() == 1),
    ("The largest group has N of N servers", |m, n| n == [m.best_reach(), m.size()]),
    ("Without a majority, a new write cannot be committed", |m, _| {
        m.best_reach() < m.majority()
            && m.leaders().all(|s| m.takes_write_in_vain(s.id) != Some(false))
    }),
    ("sN's #N must go", |m, n| {
        let term = m.s(n[0]).memory.term_at(n[1]).expect("it has the entry");
        !m.truth.is_committed(LogPosition { index: Index(n[1]), term: Term(term) })
            && m.eventually_holds(&m.wait(150, 10), |spec| {
                spec.servers[&n[0]].memory.term_at(n[1]) != Some(term)
            })
    }),
    ("sN looks for the last entry that they share", |m, n| {
        let follower = &m.s(n[2]).followers[&n[0]];
        let [own, leaders] = [n[0], n[2]].map(|id| m.s(id).memory.term_at(follower.next - 1));
        m.leads(n[2]) && follower.probing && own != leaders
    }),
    ("The leader, sN, has a different log", |m, n| {
        let mut pairs = m.s(n[0]).memory.first(n[1]).iter().zip(&m.s(n[2]).memory.log);
        m.leads(n[2]) && pairs.any(|(own, leaders)| own.term != leaders.term)
    }),
    ("sN is catching up with the leader's log", are_catching_up),
    ("sN are catching up with the leader's log", are_catching_up),
    ("sN's log now matches the leader's", |m, n| {
        m.truth.leader().is_some_and(|leader| leader.memory.log == m.s(n[0]).memory.log)
    }),
    ("sN has restarted, and its store is empty", |m, n| {
        m.has_restarted(n[0]) && m.s(n[0]).store.is_empty()
    }),
    ("sN has restarted, and its store comes from its snapshot", |m, n| {
        m.has_restarted(n[0]) && m.s(n[0]).applied == m.s(n[0]).memory.covered
    }),
    ("It has yet to learn what is committed", |m, n| {
        let has_learnt = |spec: &Spec| spec.servers[&n[0]].commit > m.s(n[0]).commit;
        let has_new_leader =
            |spec: &Spec| leaders(spec).any(|s| m.leaders().all(|old| s.term() > old.term()));
        m.s(n[0]).commit < m.truth.committed_index()
            && m.eventually_holds(&m.wait(150, 10), |spec| has_learnt(spec) || has_new_leader(spec))
    }),
    ("The vote is split: no server can win term N", |m, n| {
        !m.eventually_holds("heal; restart all; tick 30", |spec| {
            leaders(spec).any(|s| s.term() == n[0])
        })
    }),
    ("sN cannot get enough votes to win term N", |m, n| {
        let (term, candidates) = n.split_last().expect("a term");
        let wins = |s: &Server| candidates.contains(&s.id) && s.term() == *term;
        candidates.iter().all(|id| m.is_candidate(*id) && m.s(*id).term() == *term)
            && !m.eventually_holds("heal; restart all; tick 30", |spec| leaders(spec).any(wins))
    }),
    ("The vote is split: as things stand, no candidate can win term N", |m, n| {
        m.is_lost_without_absent_voters(|s| s.term() == n[0])
    }),
    ("As things stand, sN cannot win term N", |m, n| {
        let (term, candidates) = n.split_last().expect("a term");
        candidates.iter().all(|id| m.is_candidate(*id) && m.s(*id).term() == *term)
            && m.is_lost_without_absent_voters(|s| candidates.contains(&s.id) && s.term() == *term)
    }),
    (PRESET_CANDIDATE, |m, n| {
        m.s(n[0]).preset_candidacy == Some(m.s(n[0]).term()) && m.asks_again(n[0])
    }),
    ("sN will ask again if no reply comes", |m, n| {
        let has_asked = m.s(n[0]).preset_candidacy != Some(m.s(n[0]).term());
        has_asked && !m.is_asking(n[0]) && m.asks_again(n[0])
    }),
    ("sN leads, but cannot commit #N from before its term", |m, n| {
        m.waits_for_write(n[0], n[n.len() - 1]) && n[1] == m.truth.committed_index() + 1
    }),
    ("sN leads, but does not know that #N is committed", |m, n| {
        m.waits_for_write(n[0], n[1]) && n[1] <= m.truth.committed_index()
    }),
    ("That has to wait for a new write", commits_after_write),
    ("It finds out by committing a new write", commits_after_write),
    ("sN has #N, beyond the end of the leader's log", |m, n| {
        let leader = m.truth.leader().expect("a leader");
        n[1] == leader.memory.last_index() + 1 && n[n.len() - 1] == m.s(n[0]).memory.last_index()
    }),
    ("Only a new write removes the surplus", |m, n| {
        m.takes_a_write(|spec| {
            spec.servers[&n[0]].memory.term_at(n[1]) != m.s(n[0]).memory.term_at(n[1])
        })
    }),
    ("A new election needs a timer to run out", |m, _| {
        // The only voter wins in the step in which it campaigns.
        let has_begun = |s: &Server| s.role == Role::Candidate && s.term() > m.s(s.id).term();
        let has_election = |spec: &Spec| spec.servers.values().filter(|s| s.up).any(has_begun);
        !m.eventually_holds("clock all 0; tick 30", has_election)
            && m.eventually_holds("tick 200", has_election)
    }),
    ("sN asks for votes", |m, n| m.is_candidate(n[0]) && m.is_asking(n[0])),
    ("sN asks for pre-votes", |m, n| m.s(n[0]).role == Role::PreCandidate && m.is_asking(n[0])),
    ("sN waits for the replies", |m, n| {
        let s = m.s(n[0]);
        let is_reply = |packet: &Packet| match packet.body {
            Body::Vote { granted } => {
                // A candidate that asks again can win even if the replies that it waits for are refusals.
                let may_help = granted || !m.run.view().rules().is_pipelining();
                s.role == Role::Candidate && may_help && packet.term == s.term()
            }
            Body::WouldVote { asked, .. } => s.role == Role::PreCandidate && asked == s.term() + 1,
            _ => false,
        };
        // Its own vote may be the last one that it needs.
        m.packets().any(|packet| packet.to == s.id && is_reply(packet)) || !s.votes.contains(&s.id)
    }),
    ("sN has N vote, and N more is on its way", has_votes_on_their_way),
    ("sN has N vote, and N more are on their way", has_votes_on_their_way),
    ("sN has N votes, and N more is on its way", has_votes_on_their_way),
    ("sN has N votes, and N more are on their way", has_votes_on_their_way),
    ("It needs N of N: a majority", |m, n| n.ends_with(&[m.majority(), m.size()])),
    ("It has N vote and needs N of N: a majority", has_votes),
    ("It has N votes and needs N of N: a majority", has_votes),
    ("It has N pre-vote and needs N of N: a majority", has_votes),
    ("It has N pre-votes and needs N of N: a majority", has_votes),
    ("sN compete for votes", |m, n| {
        let is_rival = |id: &u64| m.is_candidate(*id) && m.s(*id).term() == m.s(n[0]).term();
        n.len() > 1
            && n.iter().all(is_rival)
            && n.iter().any(|id| m.is_asking(*id) || m.asks_again(*id))
    }),
    ("The winner needs N of N: a majority", |m, n| {
        let is_won = m
            .truth
            .spec
            .servers
            .values()
            .any(|s| s.role == Role::Leader && s.term() == m.s(n[0]).term());
        !is_won && n.ends_with(&[m.majority(), m.size()])
    }),
    ("sN still acts as leader, but term N has begun", is_in_earlier_term),
    ("sN is a stale leader: term N has begun", |m, n| is_in_earlier_term(m, n) && m.is_stale(n[0])),
    ("It steps down as soon as it hears of that term", steps_down_at_first_message),
    ("sN copies W to the others", |m, n| {
        let is_missing =
            |index| m.up().any(|s| m.can_talk(n[0], s.id) && !m.shares(n[0], s, index));
        m.leads(n[0]) && m.named_writes(n[0]).any(is_missing)
    }),
    ("sN has copied W to N other server", has_copied),
    ("sN has copied W to N other servers", has_copied),
    ("sN copies each write to the others", |m, n| m.leads(n[0]) && m.run.view().load().is_some()),
    ("It commits once it knows that N of N have it", |m, n| {
        let is_overdue = |s: &Server| {
            let own = (s.commit + 1..=s.memory.last_index())
                .find(|index| s.memory.term_at(*index) == Some(s.term()));
            own.is_some_and(|index| {
                s.holders(index).iter().filter(|id| m.is_voter(**id)).count() as u64 >= m.majority()
            })
        };
        n.ends_with(&[m.majority(), m.size()])
            && !m.eventually_holds("tick 8", |spec| leaders(spec).any(is_overdue))
    }),
    ("sN acts as leader of a minority, N of N", |m, n| {
        is_in_minority(m, n) && m.leaders().all(|s| s.term() <= m.s(n[0]).term())
    }),
    ("sN is a stale leader, with only N of N", |m, n| is_in_minority(m, n) && m.is_stale(n[0])),
    ("sN leads term N, so sN is a stale leader", |m, n| {
        m.leaders().any(|s| [s.id, s.term()] == n[..2])
            && m.leaders().any(|s| s.id == n[2] && s.term() < n[1])
    }),
    ("With only N of N, sN cannot commit new writes", |m, n| {
        n[3..] == [m.reach(n[2]), m.size(), n[2]] && m.takes_write_in_vain(n[2]) == Some(true)
    }),
    ("There are N leaders: sN", |m, n| {
        let ids: Vec<_> = m.leaders().map(|s| s.id).collect();
        n.strip_suffix(&ids[..]).is_some_and(|rest| rest.ends_with(&[ids.len() as u64]))
    }),
    ("sN both act as leader", |m, n| {
        n[0] != n[1] && n.iter().all(|id| m.leaders().any(|s| s.id == *id))
    }),
    ("Their logs differ from #N on", differ_from),
    ("sN's log differs from sN's, beginning at #N", |m, n| m.leads(n[1]) && differ_from(m, n)),
    ("sN has the higher term", |m, n| n[3] == n[1] && m.s(n[1]).term() > m.s(n[0]).term()),
    ("A repair will delete sN's #N", |m, n| {
        let [server, first] = [n[3], n[4]];
        let log = image(m.s(server));
        let position =
            LogPosition { index: Index(first), term: Term(log.term_at(first).expect("it has it")) };
        n[n.len() - 1] == log.last_index()
            && first <= m.truth.committed_index()
            && !m.truth.is_committed(position)
            && m.eventually_holds("heal; restart all; tick 300", |spec| {
                image(&spec.servers[&server]).term_at(first) != log.term_at(first)
            })
    }),
    ("With N of N servers up, it still has a majority", |m, n| {
        let up = m.up_voters();
        m.leads(n[0]) && n.ends_with(&[up, m.size()]) && up < m.size()
    }),
    ("It takes new writes, but cannot commit them", |m, n| {
        m.takes_write_in_vain(n[0]) == Some(true)
    }),
    ("There is no leader to send heartbeats", |m, _| m.leaders().count() == 0),
    ("So the election timers run down", |m, _| {
        let left = |s: &Server| s.timer.expect("a timer").0;
        let timed = || m.up().filter(|s| m.is_voter(s.id));
        let ticks = timed().map(left).min().expect("a server") - 1;
        // Within a tick, some servers have had theirs already.
        let expected = ticks.saturating_sub(m.run.view().is_mid_tick().into())..=ticks;
        let has_run = |spec: &Spec| {
            let passed = |s: &Server| left(s).checked_sub(left(&spec.servers[&s.id]));
            timed().all(|s| passed(s).is_some_and(|passed| expected.contains(&passed)))
        };
        ticks == 0 || m.eventually_holds(&format!("tick {ticks}"), has_run)
    }),
    ("sN leads, and reaches N of N: a majority", |m, n| {
        m.leads(n[0]) && n[1..] == [m.reach(n[0]), m.size()]
    }),
    ("sN cannot reach a majority while cut off", |m, n| {
        n[3..].iter().all(|id| !m.can_talk(n[0], *id) && m.reach(*id) < m.majority())
    }),
    ("sN won with a majority, N of N votes", |m, n| {
        let votes = m.truth.won[&n[0]].0.len() as u64;
        let s = m.s(n[0]);
        let has_committed = s.memory.term_at(s.commit) == Some(s.term());
        m.leads(n[0]) && n[1..] == [votes, m.size()] && votes >= m.majority() && !has_committed
    }),
    ("sN has committed W: a majority has it", |m, n| {
        let s = m.s(n[0]);
        let has_it = |other: &Server| {
            let disk = &other.disk.synced;
            disk.covered >= s.commit || disk.term_at(s.commit) == s.memory.term_at(s.commit)
        };
        m.leads(n[0])
            && m.names_entry(n[0], s.commit)
            && m.truth.servers_where(|s| m.is_voter(s.id) && has_it(s)).len() as u64 >= m.majority()
    }),
    ("The followers do not know yet", |m, n| {
        m.up_members().all(|s| s.id == n[0] || s.commit < m.s(n[0]).commit)
    }),
    ("Not all followers know yet", |m, n| {
        let knows = |s: &Server| s.commit >= m.s(n[0]).commit;
        m.up_members().any(|s| s.id != n[0] && knows(s)) && !m.up_members().all(knows)
    }),
    ("sN leads term N", |m, n| m.leads(n[0]) && m.s(n[0]).term() == n[1]),
    ("sN leads term N, and all servers agree", |m, n| {
        m.truth.spec.servers.values().all(|s| agrees(m, n, s))
    }),
    ("Its heartbeats restart the election timers", restarts_timers),
    ("A round trip (up to N ticks) can take longer than the election timeout (N-N)", is_too_slow),
    ("The election timeout leaves little time for a heartbeat and its reply", |m, _| {
        let settings = m.run.view().setup().node;
        let ticks = settings.heartbeat_ticks + 2 * m.delay_max() + m.run.view().sync_ticks();
        settings.election_ticks.is_some_and(|(shortest, _)| shortest <= ticks)
    }),
    ("sN is paused", |m, n| m.s(n[0]).paused),
    ("sN's disk does not sync", |m, n| m.s(n[0]).disk.stopped),
    ("sN's clock falls behind", |m, n| compare_clock(m, n[0]).is_lt()),
    ("sN's clock is stopped", |m, n| {
        m.run.view().node(NodeId(n[0])).map(NodeView::clock_rate) == Some(0)
    }),
    ("sN's clock runs fast", |m, n| compare_clock(m, n[0]).is_gt()),
    ("sN is set to crash", |m, n| m.s(n[0]).armed.is_some()),
    ("sN has a fixed election timeout", |m, n| m.s(n[0]).forced_timeout.is_some()),
    ("The network may hold back or lose messages", |m, _| {
        let network = m.run.view().network();
        let settings = m.truth.network;
        network.holds().chain(network.losses()).next().is_some()
            || settings.loss_percent > 0
            || settings.link_queue_max < NetworkSettings::default().link_queue_max
    }),
    ("Some links are cut, but it is not a clean split", |m, _| {
        let cut = &m.truth.spec.cut;
        let is_linked = |a: u64, b: u64| !cut.contains(&(a, b)) || !cut.contains(&(b, a));
        cut.iter().any(|(a, b)| m.ids().any(|via| is_linked(*a, via) && is_linked(via, *b)))
    }),
    ("sN acts as leader, and reaches N of N", |m, n| {
        m.counts_links(n, |id, to| m.delivers(id, to))
    }),
    ("There is no leader", |m, _| m.leaders().count() == 0),
];

const LATENCY_SENTENCES: &[(&str, Judge)] = &[
    ("A write takes N ticks: a round trip to the fastest majority", |m, n| {
        m.is_write_time(n, 1, false)
    }),
    ("A write takes N-N ticks: a round trip to the fastest majority", |m, n| {
        m.is_write_time(n, 2, false)
    }),
    ("A write takes N ticks: a sync, and a round trip to a majority", |m, n| {
        m.is_write_time(n, 1, true)
    }),
    ("A write takes N-N ticks: a sync, and a round trip to a majority", |m, n| {
        m.is_write_time(n, 2, true)
    }),
    ("A round trip to its fastest majority takes N ticks", |m, n| {
        m.is_round_trip(n[0], &n[n.len() - 1..])
    }),
    ("A round trip to its fastest majority takes N-N ticks", |m, n| {
        m.is_round_trip(n[0], &n[n.len() - 2..])
    }),
    (
        "sN cannot win: a round trip to a majority takes N ticks, and its timeout at most N",
        is_too_far,
    ),
    (
        "sN cannot win: a round trip to a majority takes N-N ticks, and its timeout at most N",
        is_too_far,
    ),
    (
        "A round trip to a majority can take N ticks or more, and outlast the election timeout (N-N)",
        |m, n| {
            let view = m.run.view();
            let voters = m.up().filter(|s| !s.paused && s.voters.contains(&s.id));
            let round_trips = voters.filter_map(|s| latency::round_trip(m.truth, view, s.id));
            let shortest = round_trips.map(|[_, most]| most + 2 * view.sync_ticks()).min();
            // With a rule off, a majority may mean something else.
            (shortest == Some(n[0]) || !m.truth.rules.all_hold())
                && view.setup().node.election_ticks == Some((n[1], n[2]))
                && n[0] > n[1]
        },
    ),
];

const ONE_WAY_SENTENCES: &[(&str, Judge)] = &[
    ("sN acts as leader, and hears N of N", |m, n| {
        m.counts_links(n, |id, from| m.delivers(from, id))
    }),
    ("sN acts as leader, and reaches N of N both ways", |m, n| {
        m.counts_links(n, |id, other| m.delivers(id, other) && m.delivers(other, id))
    }),
    ("New messages from sN to sN are lost", |m, n| m.loses(n[0], n[1])),
    ("New messages from sN are lost", |m, n| m.others(n[0]).all(|to| m.loses(n[0], to))),
    ("New messages to sN are lost", |m, n| m.others(n[0]).all(|from| m.loses(from, n[0]))),
    ("New messages from sN to sN are held", |m, n| m.holds(n[0], n[1])),
    ("New messages from sN are held", |m, n| m.others(n[0]).all(|to| m.holds(n[0], to))),
    ("New messages to sN are held", |m, n| m.others(n[0]).all(|from| m.holds(from, n[0]))),
];

/// The sentences that appear only if the cluster does not run standard Raft, or a leader hands over.
const IRREGULAR_SENTENCES: &[(&str, Judge)] = &[
    ("sN is handing its leadership to sN", |m, n| {
        let [id, to] = n[n.len() - 2..] else { return false };
        m.leaders().any(|s| s.id == id && s.transfer == Some(to))
    }),
    ("sN was removed, and does not know it", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.up && s.voters.contains(&s.id) && !m.truth.is_committed_member(NodeId(s.id))
    }),
    ("sN does not know that its removal is committed", |m, n| {
        let s = m.s(n[n.len() - 1]);
        s.up && s.commit < s.changed_at && !m.truth.is_committed_member(NodeId(s.id))
    }),
    ("sN leads term N, and all members agree", |m, n| {
        let mut members = m.truth.spec.servers.values().filter(|s| m.is_member(s.id));
        members.all(|s| agrees(m, n, s))
    }),
    ("sN acts as leader", |m, n| m.truth.leader().is_some_and(|s| n.ends_with(&[s.id]))),
    ("sN is a candidate in term N", |m, n| {
        let [id, term] = n[n.len() - 2..] else { return false };
        m.is_candidate(id) && m.s(id).term() == term
    }),
];

const STALL_SENTENCES: &[(&str, Judge)] = &[
    ("sN's vote does not reach sN, so sN keeps asking", keeps_asking),
    ("sN's disk does not sync, so sN keeps asking", |m, n| {
        m.s(n[0]).disk.stopped && keeps_asking(m, n)
    }),
    ("That restarts sN's timer", |m, n| {
        let left = |spec: &Spec| spec.servers[&n[0]].timer.map_or(0, |(left, _)| left);
        let mut previous = m.truth.spec.clone();
        let is_restarted = |spec: &Spec| {
            let has_changed = left(spec) > left(&previous);
            previous = spec.clone();
            has_changed
        };
        n[0] == n[n.len() - 1] && m.eventually_holds("tick 60", is_restarted)
    }),
    ("No leader is in sight", |m, _| {
        !m.eventually_holds("tick 30", |spec| leaders(spec).count() > 0)
    }),
];

/// Whether a server is up, and has applied the whole log of the leader that the numbers name.
fn agrees(m: &Moment<'_>, n: &[u64], s: &Server) -> bool {
    let leader = m.s(n[0]);
    m.leads(n[0])
        && s.up
        && (s.term(), s.commit, &s.store) == (n[1], leader.memory.last_index(), &leader.store)
        && s.memory.log == leader.memory.log
}

fn is_in_earlier_term(m: &Moment<'_>, n: &[u64]) -> bool {
    // The only voter wins in the step in which it campaigns.
    let has_begun = m.truth.spec.servers.values().any(|s| image(s).term >= n[1]);
    m.leaders().any(|s| s.id == n[0] && s.term() < n[1])
        && has_begun
        && m.leaders().all(|s| s.term() != n[1])
}

fn is_in_minority(m: &Moment<'_>, n: &[u64]) -> bool {
    m.leaders().any(|s| s.id == n[0])
        && n[1..] == [m.reach(n[0]), m.size()]
        // A leader of the majority would have to be named.
        && m.leaders().all(|s| m.reach(s.id) < m.majority())
}

/// Every follower's timer goes up again while it follows this leader, unless an election comes first.
fn restarts_timers(m: &Moment<'_>, n: &[u64]) -> bool {
    let mut timers: Vec<_> =
        m.up().filter(|s| s.id != n[0] && m.is_voter(s.id)).map(|s| (s.id, s.timer)).collect();
    m.eventually_holds(&m.wait(40, 1), |spec| {
        timers.retain_mut(|(id, previous)| {
            let s = &spec.servers[id];
            let has_risen = s.timer.zip(*previous).is_some_and(|(now, before)| now.0 > before.0);
            *previous = s.timer;
            !(has_risen && s.leader == Some(n[0]))
        });
        // The only voter wins in the step in which it campaigns.
        let has_begun = |s: &Server| s.up && s.term() > m.s(n[0]).term();
        timers.is_empty()
            || spec.servers[&n[0]].role != Role::Leader
            || spec.servers.values().any(has_begun)
    })
}

fn has_votes_on_their_way(m: &Moment<'_>, n: &[u64]) -> bool {
    let s = m.s(n[0]);
    let is_on_its_way = |voter: &u64| {
        m.truth.spec.messages.values().any(|it| {
            (it.from, it.to, it.term) == (*voter, s.id, s.term())
                && matches!(it.body, Body::Vote { granted: true })
        })
    };
    let more = m.others(s.id).filter(|id| !s.votes.contains(id)).filter(is_on_its_way);
    m.is_candidate(s.id) && n[1..] == [s.votes.len() as u64, more.count() as u64]
}

fn differ_from(m: &Moment<'_>, n: &[u64]) -> bool {
    let pairs = image(m.s(n[0])).log.iter().zip(&image(m.s(n[1])).log);
    (1..).zip(pairs).find(|(_, (one, other))| one.term != other.term).is_some_and(|it| it.0 == n[2])
}

fn keeps_asking(m: &Moment<'_>, n: &[u64]) -> bool {
    m.is_candidate(n[1]) && waiting::is_kept_waiting(m.run.view(), NodeId(n[1]), NodeId(n[0]))
}

fn is_too_slow(m: &Moment<'_>, n: &[u64]) -> bool {
    let view = m.run.view();
    n[0] == 2 * (m.delay_max() + m.truth.latency.highest() + view.sync_ticks())
        && view.setup().node.election_ticks == Some((n[1], n[2]))
        && n[0] > n[1]
}

fn is_too_far(m: &Moment<'_>, n: &[u64]) -> bool {
    let [id, ref round_trip @ .., timeout] = *n else { return false };
    let (view, term) = (m.run.view(), m.s(id).term());
    m.is_round_trip(id, round_trip)
        && latency::longest_timeout(m.truth, view, id) == Some(timeout)
        && !latency::wins_after(view, id, term)
        && !m.eventually_holds("tick 150", |spec| {
            leaders(spec).any(|s| s.id == id && s.term() == term)
        })
}

/// Whether every new message in this direction is lost.
pub fn loses(truth: &Truth, view: ClusterView<'_>, from: u64, to: u64) -> bool {
    truth.spec.cut.contains(&(from, to))
        || truth.network.loss_percent == 100
        || match_every_kind(&view.network().losses().collect::<Vec<_>>(), from, to)
}

fn has_copied(m: &Moment<'_>, n: &[u64]) -> bool {
    let copies =
        |index| m.truth.servers_where(|s| s.id != n[0] && m.shares(n[0], s, index)).len() as u64;
    m.leads(n[0]) && m.named_writes(n[0]).any(|index| copies(index) == n[1])
}

fn are_catching_up(m: &Moment<'_>, n: &[u64]) -> bool {
    let leader = m.truth.leader().expect("a leader");
    let has_caught_up = |s: &Server| s.memory.log.starts_with(&leader.memory.log);
    n.iter().all(|id| {
        let is_over = |spec: &Spec| {
            has_caught_up(&spec.servers[id]) || spec.servers[&leader.id].role != Role::Leader
        };
        m.can_talk(leader.id, *id)
            && !has_caught_up(m.s(*id))
            && m.eventually_holds(&m.wait(150, 10), is_over)
    })
}

fn steps_down_at_first_message(m: &Moment<'_>, n: &[u64]) -> bool {
    let ([id, term] | [_, term, id]) = *n else { return false };
    let still_leads = |spec: &Spec| leaders(spec).any(|s| s.id == id && s.term() == m.s(id).term());
    let news_in_flight = |spec: &Spec| {
        let incoming = spec.messages.values().filter(|packet| packet.to == id);
        incoming.filter(|it| it.term >= term && !spec.cut.contains(&(it.from, it.to))).count()
    };
    let mut in_flight = news_in_flight(&m.truth.spec);
    let ignores_news = |spec: &Spec| {
        let before = in_flight;
        in_flight = news_in_flight(spec);
        in_flight < before && still_leads(spec)
    };
    !m.eventually_holds("tick 30", ignores_news)
        && m.eventually_holds(&m.wait(30, 1), |spec| !still_leads(spec))
}

fn commits_after_write(m: &Moment<'_>, n: &[u64]) -> bool {
    m.takes_a_write(|spec| spec.servers[&n[0]].commit >= n[n.len() - 1])
}

fn has_votes(m: &Moment<'_>, n: &[u64]) -> bool {
    n[1..] == [m.s(n[0]).votes.len() as u64, m.majority(), m.size()]
}

fn leaders(spec: &Spec) -> impl Iterator<Item = &Server> {
    spec.servers.values().filter(|s| s.up && s.role == Role::Leader)
}

fn match_every_kind(filters: &[&MessageFilter], from: u64, to: u64) -> bool {
    let is_matched = |kind| filters.iter().any(|it| it.matches(NodeId(from), NodeId(to), kind));
    MessageKind::ALL.iter().all(|(kind, _)| is_matched(*kind))
}

struct Moment<'a> {
    simulation: &'a Simulation,
    run: &'a Run,
    truth: &'a Truth,
    /// The write that the text names, if any.
    write: &'a str,
    /// The latest voters and learners: the leader's, or else those of the most up-to-date log.
    members: (Ids, Ids),
}

impl Moment<'_> {
    fn s(&self, id: u64) -> &Server {
        self.truth.server(NodeId(id))
    }

    fn up(&self) -> impl Iterator<Item = &Server> {
        self.truth.spec.servers.values().filter(|s| s.up)
    }

    fn leaders(&self) -> impl Iterator<Item = &Server> {
        leaders(&self.truth.spec)
    }

    fn ids(&self) -> impl Iterator<Item = u64> {
        self.truth.spec.servers.keys().copied()
    }

    fn is_voter(&self, id: u64) -> bool {
        self.members.0.contains(&id)
    }

    fn is_member(&self, id: u64) -> bool {
        self.is_voter(id) || self.members.1.contains(&id)
    }

    fn up_members(&self) -> impl Iterator<Item = &Server> {
        self.up().filter(|s| self.is_member(s.id))
    }

    fn up_voters(&self) -> u64 {
        self.up().filter(|s| self.is_voter(s.id)).count() as u64
    }

    /// The number of voters.
    fn size(&self) -> u64 {
        self.members.0.len() as u64
    }

    fn majority(&self) -> u64 {
        self.size() / 2 + 1
    }

    fn can_talk(&self, a: u64, b: u64) -> bool {
        let cut = &self.truth.spec.cut;
        self.s(a).up && self.s(b).up && !cut.contains(&(a, b)) && !cut.contains(&(b, a))
    }

    fn others(&self, id: u64) -> impl Iterator<Item = u64> {
        self.ids().filter(move |other| *other != id)
    }

    fn loses(&self, from: u64, to: u64) -> bool {
        loses(self.truth, self.run.view(), from, to)
    }

    fn is_round_trip(&self, id: u64, said: &[u64]) -> bool {
        latency::round_trip(self.truth, self.run.view(), id)
            .is_some_and(|it| latency::is_range(said, it))
    }

    /// Whether the last `count` numbers are the leader's round trip, with a sync or without, and a write takes that long.
    fn is_write_time(&self, numbers: &[u64], count: usize, has_sync: bool) -> bool {
        let (view, said) = (self.run.view(), &numbers[numbers.len() - count..]);
        let round_trip: Vec<_> = said.iter().map(|ticks| ticks - view.sync_ticks()).collect();
        let expected = said[0]..=said[count - 1];
        has_sync == (view.sync_ticks() > 0)
            && self.is_round_trip(numbers[0], &round_trip)
            && latency::write_ticks(view, *expected.end()).is_some_and(|it| expected.contains(&it))
    }

    /// A statement that waits this long, and for as many round trips on the slowest link.
    fn wait(&self, ticks: u64, round_trips: u64) -> String {
        format!("tick {}", ticks + round_trips * 2 * self.truth.latency.highest())
    }

    fn holds(&self, from: u64, to: u64) -> bool {
        let holds: Vec<_> = self.run.view().network().holds().collect();
        !self.loses(from, to) && match_every_kind(&holds, from, to)
    }

    fn delivers(&self, from: u64, to: u64) -> bool {
        from == to || !self.loses(from, to)
    }

    /// Whether the numbers end with the leader, its running voters to which it is linked in this way, and all its voters.
    fn counts_links(&self, numbers: &[u64], is_linked: impl Fn(u64, u64) -> bool) -> bool {
        let [.., id, count, size] = *numbers else { return false };
        let voters = &self.s(id).voters;
        let linked =
            || self.up().filter(|s| !s.paused && voters.contains(&s.id) && is_linked(id, s.id));
        self.truth.leader().is_some_and(|s| s.id == id)
            && (count, size) == (linked().count() as u64, voters.len() as u64)
            && linked().all(|s| s.id == id || !(self.holds(id, s.id) || self.holds(s.id, id)))
    }

    fn reach(&self, id: u64) -> u64 {
        self.up().filter(|s| self.is_voter(s.id) && self.can_talk(id, s.id)).count() as u64
    }

    fn best_reach(&self) -> u64 {
        self.up().map(|s| self.reach(s.id)).max().unwrap_or(0)
    }

    fn has_restarted(&self, id: u64) -> bool {
        self.s(id).up && self.run.view().node(NodeId(id)).is_some_and(|node| node.incarnation() > 1)
    }

    /// Whether a later term has had a leader, or a majority is in a later term.
    fn is_stale(&self, id: u64) -> bool {
        let term = self.s(id).term();
        let ahead = self.truth.servers_where(|s| self.is_voter(s.id) && image(s).term > term);
        self.truth.spec.last_won_term > term || ahead.len() as u64 >= self.majority()
    }

    fn is_candidate(&self, id: u64) -> bool {
        self.s(id).up && self.s(id).role == Role::Candidate
    }

    fn delay_max(&self) -> u64 {
        self.truth.network.delay_max
    }

    /// The messages that are in flight, or wait for their sender's disk.
    fn packets(&self) -> impl Iterator<Item = &Packet> {
        let owed = self.up().flat_map(|s| &s.owed).map(|owed| &owed.packet);
        self.truth.spec.messages.values().chain(owed)
    }

    /// Whether a request of its current election or pre-vote has yet to arrive.
    fn is_asking(&self, id: u64) -> bool {
        let s = self.s(id);
        let is_request = |packet: &Packet| match packet.body {
            Body::Ask { .. } => s.role == Role::Candidate,
            Body::AskFirst { .. } => s.role == Role::PreCandidate,
            _ => false,
        };
        self.packets().any(|it| it.from == id && it.term == s.term() && is_request(it))
    }

    /// Whether a candidate sends another request, if no other server's timer runs out first.
    fn asks_again(&self, id: u64) -> bool {
        let is_request = |it: &Packet| {
            it.from == id && matches!(it.body, Body::Ask { .. } | Body::AskFirst { .. })
        };
        let line = format!(
            "clock all 0; clock s{id} 1; tick {}",
            self.run.view().setup().node.heartbeat_ticks + 1
        );
        self.is_candidate(id)
            && self.eventually_holds(&line, |spec| {
                let owed = spec.servers[&id].owed.iter().map(|owed| &owed.packet);
                spec.messages.values().chain(owed).any(is_request)
            })
    }

    /// Whether some server is out of a candidate's reach, and no server wins while that stays so.
    fn is_lost_without_absent_voters(&self, wins: impl Fn(&Server) -> bool) -> bool {
        let is_absent = |id: &u64| {
            self.up().any(|s| s.id != *id && self.is_candidate(s.id) && !self.can_talk(s.id, *id))
        };
        self.truth.spec.servers.keys().any(is_absent)
            && !self.eventually_holds("tick 30", |spec| leaders(spec).any(&wins))
    }

    /// Whether a leader's log ends at `last`, with an entry from an earlier term that it has not committed.
    fn waits_for_write(&self, id: u64, last: u64) -> bool {
        let s = self.s(id);
        self.leads(id)
            && s.memory.last_index() == last
            && s.commit < last
            && s.memory.term_at(last) < Some(s.term())
    }

    /// Whether the present leader brings something about after a write, and not by heartbeats alone.
    fn takes_a_write(&self, condition: impl Fn(&Spec) -> bool) -> bool {
        let leader = self.truth.leader().expect("a leader");
        let is_deposed = |spec: &Spec| spec.servers[&leader.id].role != Role::Leader;
        let write = format!("submit s{} set new 1; settle; tick 12", leader.id);
        !self.eventually_holds("settle", |spec| condition(spec) && !is_deposed(spec))
            && self.eventually_holds(&write, |spec| condition(spec) || is_deposed(spec))
    }

    /// Whether a server has the leader's entry at an index.
    fn shares(&self, leader: u64, s: &Server, index: u64) -> bool {
        image(s).term_at(index) == self.s(leader).memory.term_at(index)
    }

    /// The indexes of a leader's uncommitted entries that the text may refer to.
    fn named_writes(&self, leader: u64) -> impl Iterator<Item = u64> {
        let open = self.s(leader).commit + 1..=self.s(leader).memory.last_index();
        open.filter(move |index| self.names_entry(leader, *index))
    }

    /// Judges the line of keys: the offers are in order, each does what it says, and `e` is there during an election.
    fn offers(&self, line: &str, coverage: &mut Coverage) -> Verdict {
        let keys = line.split(']').filter_map(|cap| cap.rsplit(['[', ' ']).next());
        let ranks = keys.filter_map(|key| OFFER_ORDER.iter().position(|it| *it == key));
        demand!(ranks.is_sorted(), "the offers are out of order, in `{line}`");
        if let Some((keys, _)) = line.split_once("start election") {
            // Without a digit, the offer is for the selected server, which is s1.
            let id = numbers(keys).first().copied().unwrap_or(1);
            // A pre-vote and a vote are four messages in a row, and each may wait for a disk.
            let trips = 4 * (self.delay_max() + self.run.view().sync_ticks());
            let elect = format!("elect s{id}; {}", self.wait(20 + trips, 2));
            let wins = self.eventually_holds(&elect, |spec| leaders(spec).any(|s| s.id == id));
            demand!(wins, "s{id} does not win after `{line}`");
            coverage.judged(ELECTION_OFFER);
        }
        if let Some((_, rest)) = line.split_once("follow ") {
            let leader = self.truth.leader().expect("a leader repairs the log");
            let log = &self.s(numbers(rest)[0]).memory.log;
            demand!(!log.starts_with(&leader.memory.log), "the repair is over, in `{line}`");
            coverage.judged(FOLLOW_OFFER);
        }
        if line.contains("heal") {
            demand!(!self.truth.spec.cut.is_empty(), "no link is cut, in `{line}`");
            coverage.judged(HEAL_OFFER);
        }
        if line.contains("[n] next") || line.contains("[space] run") {
            let is_vote = |packet: &Packet| {
                let is_vote = matches!(
                    packet.body,
                    Body::Ask { .. }
                        | Body::Vote { .. }
                        | Body::AskFirst { .. }
                        | Body::WouldVote { .. }
                );
                is_vote && self.s(packet.to).up && !self.s(packet.to).paused
            };
            let messages = &self.truth.spec.messages;
            // A step does not lead to a held message.
            let flights = messages.values().zip(self.run.view().messages_in_flight());
            let mut arriving = flights.filter(|(_, flight)| !flight.held).map(|(it, _)| it);
            if messages.len() <= FLIGHTS_EXAMINED_MAX && arriving.any(is_vote) {
                demand!(line.contains("[e]"), "votes are in flight, in `{line}`");
                coverage.judged(STEP_OFFER);
            }
        }
        Ok(())
    }

    /// Whether it is the newest leader, and reaches a majority.
    fn leads(&self, id: u64) -> bool {
        self.truth.leader().is_some_and(|s| s.id == id) && self.reach(id) >= self.majority()
    }

    fn names_entry(&self, id: u64, index: u64) -> bool {
        let payload = &self.s(id).memory.entry(index).expect("it has the entry").payload;
        if members_of(payload).is_some() {
            return self.write.contains('s') && self.write != "its no-op";
        }
        let name = decode_command(payload).map_or("no-op".to_owned(), |command| {
            command.in_brief(|bytes| String::from_utf8_lossy(bytes).into_owned())
        });
        if name == "no-op" {
            return self.write == "its no-op";
        }
        if self.write == format!("#{index}") {
            return true;
        }
        // The name may be clipped, or be followed by a serial number.
        match self.write.split_once('…').or_else(|| self.write.split_once("..")) {
            Some((start, _)) => name.starts_with(start),
            None => self.write == name || self.write.starts_with(&format!("{name} ")),
        }
    }

    /// Whether a write that a leader takes now stays uncommitted. `None` if it refuses the write.
    fn takes_write_in_vain(&self, id: u64) -> Option<bool> {
        let index = self.s(id).memory.last_index() + 1;
        let has_it = |s: &Server| s.memory.term_at(index) == Some(self.s(id).term());
        let submit = format!("submit s{id} set new 1");
        if !self.eventually_holds(&submit, |spec| has_it(&spec.servers[&id])) {
            return None;
        }
        let is_committed =
            |spec: &Spec| spec.servers.values().any(|s| has_it(s) && s.commit >= index);
        Some(!self.eventually_holds(&format!("{submit}; tick 30"), is_committed))
    }

    /// Whether the second Raft meets a condition at some step of these statements.
    fn eventually_holds(&self, line: &str, mut condition: impl FnMut(&Spec) -> bool) -> bool {
        let mut run = self.run.clone();
        let mut spec = self.truth.spec.clone();
        for action in actions(self.simulation, line) {
            run.begin(&Instruction::act(action)).expect("it can be done");
            let mut guard = LoopGuard::for_steps("the end of the action");
            loop {
                guard.count();
                let mut buffer = EventBuffer::default();
                let status = run.advance(&mut buffer);
                spec.step(&buffer.events, run.view()).expect("the second Raft accepts the step");
                if condition(&spec) {
                    return true;
                }
                if status != Ok(PlanStatus::More) {
                    break;
                }
            }
        }
        false
    }
}

pub fn actions(simulation: &Simulation, line: &str) -> Vec<Action> {
    // Queued actions do not tell the parser of the servers that they start.
    let view = simulation.view();
    let added = view.setup().nodes + 1..=view.node_count() as u64;
    let additions: Vec<_> = added.map(|id| format!("add s{id}; ")).collect();
    let parsed = simulation.parse(&(additions.concat() + line));
    let statements = parsed.unwrap_or_else(|error| panic!("{line}: {error}"));
    let actions =
        statements.into_iter().skip(additions.len()).filter_map(|statement| match statement.what {
            Instruction::Act { action, .. } => Some(action),
            _ => None,
        });
    actions.collect()
}

/// The write that a text names.
fn write_in(text: &str) -> Option<&str> {
    let between = |start, end| Some(text.split_once(start)?.1.split_once(end)?.0);
    let write = between(" copies ", " to the others").or_else(|| between(" has copied ", " to "));
    let write = write.or_else(|| between(" has committed ", ": a majority"));
    let write = write.or_else(|| between(" has committed ", ", but skips"));
    write.filter(|write| *write != "each write")
}

/// A sentence as [`SENTENCES`] has it.
fn pattern_of(sentence: &str) -> String {
    let mut pattern = sentence.replace(|sign: char| sign.is_ascii_digit(), "N");
    for (several, one) in [("NN", "N"), ("#N-N", "#N"), ("sN, sN", "sN"), ("sN and sN", "sN")] {
        // Bounded: the pattern gets shorter.
        while pattern.contains(several) {
            pattern = pattern.replace(several, one);
        }
    }
    pattern
}

/// The pattern whose judge also judges a sentence about voters. Fails if the sentence calls the voters servers.
fn with_voters_as_servers(pattern: &str) -> Result<String, String> {
    let is_wrong =
        ["of N servers", "All servers", "No server can"].iter().any(|it| pattern.contains(it));
    demand!(!is_wrong, "`{pattern}` counts only the voters");
    Ok(pattern.replace("N voters have", "N have").replace("voter", "server"))
}

fn latest_members(truth: &Truth) -> (Ids, Ids) {
    let mut newest_first: Vec<_> = truth.spec.servers.values().collect();
    newest_first.sort_by_key(|s| Reverse((image(s).last_term(), image(s).last_index())));
    let leader = truth.leader().filter(|s| !truth.lacks_committed(s));
    let mut members = leader.into_iter().chain(newest_first).map(|s| truth.members(s));
    members.find(|(voters, _)| !voters.is_empty()).unwrap_or_default()
}

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let app = blank_app();
    let view = app.view_of(simulation);
    let layout = view.arrange((80, 24));
    let mut frame = blank(layout.area);
    draw(&view, &layout, &mut frame);
    let lines = lines_in(&frame, layout.summary());
    let Some((keys, lines)) = lines.split_last() else { return Ok(()) };
    let shown = lines.join(" ");
    demand!(!shown.trim().is_empty(), "Now is blank");
    let (deletion, situation) = deletions::split_off_past(&shown);
    if let Some(verdict) = deletions::check_past(deletion, simulation, truth) {
        coverage.judged(deletions::DELETED);
        verdict.map_err(|why| format!("{why}, in `{shown}`"))?;
        if situation.is_empty() {
            return Ok(());
        }
    }
    let shown =
        deletions::check_doomed(situation, run).map_err(|why| format!("{why}, in `{shown}`"))?;
    let write = write_in(&shown);
    let text = write.map_or(shown.clone(), |write| shown.replacen(write, "W", 1));
    let write = write.unwrap_or_default().trim_matches('"');
    let moment = Moment { simulation, run, truth, write, members: latest_members(truth) };
    let mut numbers_so_far = Vec::new();
    // Each step of a checklist is judged like a sentence.
    let text = ["✓", "►", "·", "✗"]
        .iter()
        .fold(text, |text, sign| text.replace(sign, &format!(".{sign}")));
    for sentence in text.split('.').map(str::trim).filter(|it| !it.is_empty()) {
        let pattern = pattern_of(sentence);
        if pattern.ends_with("votes and entries, which Raft does not allow") {
            let is_blank =
                |id: &u64| moment.has_restarted(*id) && moment.s(*id).memory.log.is_empty();
            demand!(numbers(sentence).iter().all(is_blank), "`{sentence}` is false");
            continue;
        }
        let has_non_voters = moment.ids().any(|id| !moment.is_voter(id));
        let pattern = if has_non_voters { with_voters_as_servers(&pattern)? } else { pattern };
        let mut judges = SENTENCES
            .iter()
            .chain(STALL_SENTENCES)
            .chain(IRREGULAR_SENTENCES)
            .chain(LATENCY_SENTENCES)
            .chain(ONE_WAY_SENTENCES)
            .chain(members::SENTENCES)
            .chain(retries::SENTENCES)
            .chain(reads::SENTENCES)
            .chain(reads::RARE_SENTENCES);
        let known = judges.find(|(known, _)| *known == pattern);
        let (_, is_true) = known.ok_or(format!("`{sentence}` has no judge"))?;
        numbers_so_far.extend(numbers(sentence));
        if truth.follows {
            demand!(is_true(&moment, &numbers_so_far), "`{sentence}` is false, in `{shown}`");
            coverage.judged(&pattern);
            coverage.judged(NOW);
        } else {
            coverage.waived(NOW, "the second Raft has left the run");
        }
    }
    if truth.follows { moment.offers(keys, coverage) } else { Ok(()) }
}

/// How a server's clock rate compares with the normal one.
fn compare_clock(m: &Moment<'_>, id: u64) -> std::cmp::Ordering {
    let rate = |view: ClusterView<'_>, id| view.node(NodeId(id)).map(NodeView::clock_rate);
    rate(m.run.view(), id).cmp(&rate(Run::new(Setup::default()).view(), 1))
}
