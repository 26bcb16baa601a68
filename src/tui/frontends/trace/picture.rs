//! Builds the [`Picture`] of a trace's current moment. It has only what the lines so far prove, so it has no timers,
//! stores or cuts. Each step counts as a tick.

use super::{TraceWindow, texts};
use crate::judge::replay::{
    Certainty as Proof, LogCell, NameId, ProvedState, RequestKind, SeenRole, SentContent, StepKind,
    TraceStep,
};
use crate::raft::ids::{Index, NodeId, Term, Tick};
use crate::raft::log::LogPosition;
use crate::raft::node::Role;
use crate::raft::transport::{AppendOutcome, MessageKind, MessageNumber};
use crate::sim::cluster::event::MessageSummary;
use crate::tui::toolkit::picture::fit::ENTRIES_MAX;
use crate::tui::toolkit::picture::{
    Certainty, Condition, Content, Log, Message, Network, Picture, Row, Selection, Source, Status,
    Tile, TileMarks, Transit, Wire,
};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// How many of the latest steps are searched for messages in flight.
const STEPS_SEARCHED_MAX: usize = 5000;
/// The most messages that are listed.
const MESSAGES_MAX: usize = 60;
/// A message that no step receives is shown only as it leaves, as if it took this many steps.
const UNRECEIVED_STEPS: usize = 1;

pub(super) fn of(window: &TraceWindow) -> Picture<'static> {
    let replay = &window.replay;
    let last_index = last_index(window);
    let last = last_index.min(focus(window).unwrap_or(last_index).plus(ENTRIES_MAX / 2));
    let indexes = last.0.saturating_sub(ENTRIES_MAX) + 1..=last.0;
    let highest_term = window.states().map(|state| state.term).max().unwrap_or(0);
    let row = |(slot, state)| row(window, slot, &state, highest_term, &indexes);
    let server = window.last_step().and_then(|step| node_of(window, step.server));
    Picture {
        source: Source::Trace { origin: replay.written(0) },
        rows: window.states().enumerate().map(row).collect(),
        committed: index(replay.committed(window.steps_done)),
        network: network(window),
        selection: server.map(|server| Selection { server, index: window.chosen_index }),
        subject: server.map(|_| MessageNumber(window.steps_done as u64)),
        ..Picture::default()
    }
}

/// The highest index at which any server may have an entry.
pub(super) fn last_index(window: &TraceWindow) -> Index {
    index(window.states().map(|state| state.last_index()).max().unwrap_or(0))
}

fn node_of(window: &TraceWindow, name: NameId) -> Option<NodeId> {
    window.replay.servers.iter().position(|server| *server == name).map(NodeId::at_slot)
}

/// Converts a term of the trace, which may be negative.
pub(super) fn term(term: i64) -> Term {
    Term(term.try_into().unwrap_or(0))
}

fn index(index: i64) -> Index {
    Index(index.try_into().unwrap_or(0))
}

fn row(
    window: &TraceWindow,
    slot: usize,
    state: &ProvedState,
    highest_term: i64,
    indexes: &RangeInclusive<u64>,
) -> Row<'static> {
    let replay = &window.replay;
    let (role, condition) = match state.role {
        SeenRole::Leader => {
            (Some(Role::Leader), (state.term < highest_term).then_some(Condition::Stale))
        }
        SeenRole::Candidate => (Some(Role::Candidate), None),
        SeenRole::Follower => (Some(Role::Follower), None),
        SeenRole::Down => (None, Some(Condition::Down)),
        SeenRole::Unknown => (None, None),
    };
    let name = replay.full_name(replay.servers[slot]).to_owned();
    Row {
        term: (state.term > 0).then(|| term(state.term)),
        short_name: Some(texts::short_name(window, replay.servers[slot])),
        voted_for: state.vote.and_then(|candidate| node_of(window, candidate)),
        applied: state.applied,
        log: log(window, replay.servers[slot], state, indexes),
        ..Row::new(NodeId::at_slot(slot), name, Status { role, condition, cut_off: None })
    }
}

fn log(
    window: &TraceWindow,
    server: NameId,
    state: &ProvedState,
    indexes: &RangeInclusive<u64>,
) -> Log<'static> {
    let replay = &window.replay;
    let tile = |number: u64| {
        let (entry_term, command, proof) =
            match replay.cell(state, number.try_into().ok()?, window.steps_done) {
                LogCell::Nothing => return None,
                LogCell::Unclear => (0, "", None),
                LogCell::Entry { term, command, certainty } => (term, command, Some(certainty)),
            };
        let certainty = match proof {
            None => Certainty::Unnamed,
            Some(Proof::MayHave) => Certainty::Possible,
            Some(Proof::MustHave | Proof::Committed) => Certainty::Certain,
        };
        let is_committed = proof == Some(Proof::Committed);
        Some(Tile {
            index: Index(number),
            term: term(entry_term),
            content: if command.is_empty() {
                Content::Blank
            } else {
                Content::Text(command.into())
            },
            marks: TileMarks { is_committed, certainty, ..TileMarks::default() },
        })
    };
    // The line that proves a broken rule may apply another command than the entry's, so it does not count.
    let before_proof = window.verdict().map_or(usize::MAX, |it| replay.place_of(it.line));
    let applied =
        replay.known(server, window.steps_done.min(before_proof)).applied.min(state.applied);
    // The bar ends at the last entry that the server has applied and must have, and that a leader has announced as committed.
    let bound = applied.map_or(0, |index| replay.applied_index(index)).min(state.must_have_index());
    let bound = index(bound.min(replay.committed(window.steps_done))).0;
    let candidates = (bound.saturating_sub(ENTRIES_MAX) + 1..=bound).rev();
    let last_applied = candidates.filter_map(tile).find(|tile| tile.marks.is_committed);
    Log {
        tiles: indexes.clone().filter_map(tile).collect(),
        last_index: index(state.last_index()),
        commit_index: last_applied.filter(|_| state.role != SeenRole::Down).map(|tile| tile.index),
        ..Log::default()
    }
}

/// The messages in flight, and the one that the last step has received. Each is numbered by the step that sent or received it.
fn network(window: &TraceWindow) -> Network {
    let now = window.steps_done;
    let steps = (1..=now).rev().zip(window.replay.steps[..now].iter().rev());
    let flights = steps.take(STEPS_SEARCHED_MAX).filter_map(|(moment, step)| {
        let (ends, content, due) = match &step.act {
            StepKind::Send { to, content, arrives } => {
                ([step.server, *to], content, moment + arrives.unwrap_or(UNRECEIVED_STEPS))
            }
            StepKind::Receive { from, content, .. } => ([*from, step.server], content, moment),
            _ => return None,
        };
        (due > now || moment == now).then_some((moment, ends, content, due))
    });
    let mut flights: Vec<_> = flights.collect();
    flights.sort_by_key(|(moment, _, _, due)| (*moment != now, *due));
    flights.truncate(MESSAGES_MAX);
    flights.sort_by_key(|(.., due)| *due);

    let mut wires = BTreeMap::new();
    for (moment, ends, content, due) in flights {
        let [Some(from), Some(to)] = ends.map(|name| node_of(window, name)) else { continue };
        let transit = Transit::Moving { sent: Tick(moment as u64), due: Tick(due as u64) };
        let idle = Wire { from, to, fault: None, messages: Vec::new() };
        wires.entry((from, to)).or_insert(idle).messages.extend(message(moment, content, transit));
    }
    Network { wires: wires.into_values().collect(), ..Network::default() }
}

/// How far a message has travelled, from 0 to 1.
pub(super) fn progress(window: &TraceWindow, message: &Message) -> f64 {
    let now = Tick(window.steps_done as u64);
    match message.transit {
        Transit::Moving { due, .. } if due <= now => 1.0,
        transit => transit.progress(now, None),
    }
}

fn message(moment: usize, content: &SentContent, transit: Transit) -> Option<Message> {
    let (sent_term, summary) = summary(content)?;
    let kind = match content {
        SentContent::Reply(reply) if reply.kind == RequestKind::PreVote => {
            MessageKind::PreVoteReply
        }
        _ => summary.map_or(MessageKind::AppendReply, |summary| summary.kind()),
    };
    let is_routine = match content {
        SentContent::Reply(reply) => reply.kind == RequestKind::Heartbeat,
        _ => kind == MessageKind::Heartbeat,
    };
    let contents = summary.map(|summary| (term(sent_term), summary));
    Some(Message { number: MessageNumber(moment as u64), kind, contents, is_routine, transit })
}

/// A message's term and summary. Replies to pre-votes, heartbeats and snapshots have no summary.
fn summary(content: &SentContent) -> Option<(i64, Option<MessageSummary>)> {
    let position = |at: i64, of_term: i64| LogPosition { index: index(at), term: term(of_term) };
    match content {
        SentContent::Request(request) => {
            let named = position(request.named_entry.index, request.named_entry.term);
            let append =
                |prev, count| MessageSummary::Append { prev, count, commit: index(request.commit) };
            let summary = match request.kind {
                RequestKind::PreVote => MessageSummary::PreVote(named),
                RequestKind::Vote => MessageSummary::Vote(named),
                RequestKind::Snapshot => MessageSummary::Snapshot(named),
                _ if !request.has_entries() => append(named, 0),
                _ => {
                    let prev = LogPosition { index: index(request.first_index).prev(), ..named };
                    append(prev, index(request.last_index).above(prev.index))
                }
            };
            Some((request.term, Some(summary)))
        }
        SentContent::Reply(reply) => {
            let prev = index(reply.named_entry.index);
            // How far an acceptance reaches can depend on which request it answers, so it is
            // summarized as reaching no further than `prev`. A rejection's hint is not read.
            let outcome = if reply.success {
                AppendOutcome::Accepted { match_index: prev }
            } else {
                AppendOutcome::Refused { conflict_term: Term::ZERO, conflict_first: Index::ZERO }
            };
            let summary = match reply.kind {
                RequestKind::Vote => Some(MessageSummary::VoteReply(reply.success)),
                RequestKind::Append => Some(MessageSummary::AppendReply { prev, outcome }),
                RequestKind::PreVote | RequestKind::Heartbeat | RequestKind::Snapshot => None,
            };
            Some((reply.reply_term.unwrap_or(reply.term), summary))
        }
        SentContent::Other => None,
    }
}

/// The index that the user has moved to. Otherwise, the index of the next step, or of the last one.
pub(super) fn focus(window: &TraceWindow) -> Option<Index> {
    let next_step = window.replay.steps.get(window.steps_done);
    let mut steps = [next_step, window.last_step()].into_iter().flatten();
    window.chosen_index.or_else(|| steps.find_map(|step| index_of_step(window, step)))
}

/// The index that a step applies, or that its message is about.
fn index_of_step(window: &TraceWindow, step: &TraceStep) -> Option<Index> {
    let named = match step.act {
        // A vote compares two logs. Focus on the end of the shorter one, where both still have an entry.
        StepKind::Send { content: SentContent::Reply(reply), .. }
            if reply.kind == RequestKind::Vote =>
        {
            let log_ends = [reply.named_entry.index, step.known.must_have_index()];
            log_ends.into_iter().filter(|index| *index > 0).min()?
        }
        StepKind::Send { content, .. } | StepKind::Receive { content, .. } => match content {
            SentContent::Request(request) => request.named_entry.index,
            SentContent::Reply(reply) => reply.named_entry.index,
            SentContent::Other => return None,
        },
        StepKind::Apply(index) => window.replay.applied_index(index),
        _ => return None,
    };
    (named > 0).then(|| index(named))
}
