//! Records the steps of a replay while the trace is judged, each with what is then proved about its server.

use super::{ProvedState, SeenRole, StepKind, TraceStep};
use crate::judge::facts::TraceFacts;
use crate::judge::facts::logs::Position;
use crate::judge::facts::sent_messages::{SentContent, SentMessage};
use crate::judge::facts::server::TracedServer;
use crate::judge::read::without_colours;
use crate::judge::record::{
    Applied, NameId, RequestKind, Term, TraceEvent, TraceLine, TraceRecord,
};
use std::collections::{BTreeMap, VecDeque};

/// How many steps are kept: the last ones before the verdict or the end.
const STEPS_MAX: usize = 100_000;
/// How much of each line is kept, in bytes.
const TEXT_BYTES_MAX: usize = 1000;

/// A larger value of `ms` is treated as a wall-clock time, and shown relative to the file's first line.
const WALL_CLOCK_MIN: i64 = 1_000_000_000;

#[derive(Default)]
pub(super) struct StepRecorder {
    pub(super) steps: VecDeque<TraceStep>,
    /// The state of each server before the first step that is kept.
    pub(super) initial_states: BTreeMap<NameId, ProvedState>,
    latest_states: BTreeMap<NameId, ProvedState>,
    /// For each term, the furthest entry that its leader has sent.
    furthest_sent: BTreeMap<Term, Position>,
    /// For each file, the numbers and texts of the lines that were read and are not judged yet.
    texts: BTreeMap<u32, VecDeque<(u32, Box<str>)>>,
    /// For each file, the offset that is subtracted from its times.
    epochs: BTreeMap<u32, i64>,
}

impl StepRecorder {
    pub(super) fn queue_text(&mut self, line: TraceLine, bytes: &[u8]) {
        let text = String::from_utf8_lossy(&bytes[..bytes.len().min(TEXT_BYTES_MAX)]);
        let ellipsis = if bytes.len() > TEXT_BYTES_MAX { "..." } else { "" };
        let text = [without_colours(&text).trim_end(), ellipsis].concat();
        self.texts.entry(line.file).or_default().push_back((line.number, text.into()));
    }

    /// The queued text of a line. Drops the texts of earlier lines of its file.
    pub(super) fn text_of(&mut self, line: TraceLine) -> Box<str> {
        let texts = self.texts.entry(line.file).or_default();
        let earlier_lines = texts.partition_point(|(number, _)| *number < line.number);
        texts.drain(..earlier_lines);
        texts.front().map(|(_, text)| text.clone()).unwrap_or_default()
    }

    pub(super) fn record(
        &mut self,
        record: &TraceRecord,
        line: TraceLine,
        text: Box<str>,
        facts: &TraceFacts,
    ) {
        let Some((server, step_kind)) = self.classify(&record.event, facts) else { return };
        match step_kind {
            StepKind::Receive { sent, .. } => self.record_arrival(sent),
            StepKind::Send { content: SentContent::Request(request), .. } => {
                let furthest = self.furthest_sent.entry(request.term).or_default();
                if request.min_log.index > furthest.index {
                    *furthest = request.min_log;
                }
            }
            _ => {}
        }
        let previous = self.latest_states.get(&server).copied().unwrap_or_default();
        let applies_snapshot =
            matches!(record.event, TraceEvent::Apply { content: Applied::Snapshot { .. }, .. });
        let is_from_crashed_process =
            matches!(record.event, TraceEvent::Apply { has_crashed: true, .. });
        let state = if is_from_crashed_process {
            previous
        } else {
            state_after(&step_kind, previous, server, facts, &self.furthest_sent)
        };
        self.latest_states.insert(server, state);
        let is_notable =
            is_refusal(&step_kind) || state.role != previous.role || state.term != previous.term;
        let ms = record.ms.map(|ms| self.relative_time(line.file, ms));
        let committed = facts.commits.announced;
        self.steps.push_back(TraceStep {
            line,
            ms,
            text,
            server,
            act: step_kind,
            known: state,
            is_notable,
            committed,
            applies_snapshot,
            is_from_crashed_process,
        });
        if self.steps.len() > STEPS_MAX
            && let Some(oldest) = self.steps.pop_front()
        {
            self.initial_states.insert(oldest.server, oldest.known);
        }
    }

    /// The server and the kind of the step for an event; `None` if the event makes no step.
    fn classify(&self, event: &TraceEvent, facts: &TraceFacts) -> Option<(NameId, StepKind)> {
        let raft_message = facts.message.filter(|sent| !matches!(sent.content, SentContent::Other));
        Some(match event {
            TraceEvent::Start { server, .. } if self.latest_states.contains_key(server) => {
                (*server, StepKind::Restart)
            }
            TraceEvent::Start { server, .. } => (*server, StepKind::Start),
            TraceEvent::Crash { server } => (*server, StepKind::Crash),
            TraceEvent::Members { server, .. } => (*server, StepKind::Members),
            TraceEvent::Apply { server, index, .. } => (*server, StepKind::Apply(*index)),
            TraceEvent::Send(message) => {
                let content = raft_message?.content;
                (message.from, StepKind::Send { to: message.to, content, arrives: None })
            }
            TraceEvent::Receive(message) => {
                let SentMessage { content, line, .. } = raft_message?;
                (message.to, StepKind::Receive { from: message.from, content, sent: line })
            }
            TraceEvent::Unclear(_) | TraceEvent::Unreadable(_) => return None,
        })
    }

    fn relative_time(&mut self, file: u32, ms: i64) -> i64 {
        let epoch_if_first = if ms > WALL_CLOCK_MIN { ms } else { 0 };
        let epoch = *self.epochs.entry(file).or_insert(epoch_if_first);
        ms - epoch
    }

    /// Stores in the step that sent a message how many steps later it first arrives.
    fn record_arrival(&mut self, sent: TraceLine) {
        if let Ok(index) = self.steps.binary_search_by_key(&sent, |step| step.line) {
            let steps_later = self.steps.len() - index;
            if let StepKind::Send { arrives, .. } = &mut self.steps[index].act {
                arrives.get_or_insert(steps_later);
            }
        }
    }
}

fn is_refusal(step: &StepKind) -> bool {
    let StepKind::Send { content: SentContent::Reply(reply), .. } = step else { return false };
    !reply.success && matches!(reply.kind, RequestKind::Vote | RequestKind::Append)
}

fn state_after(
    step: &StepKind,
    previous: ProvedState,
    id: NameId,
    facts: &TraceFacts,
    furthest_sent: &BTreeMap<Term, Position>,
) -> ProvedState {
    let Some(server) = facts.servers.get(&id) else { return previous };
    let term = server.highest_sent.term;
    let role = if server.is_down { SeenRole::Down } else { role_after(step, previous, term) };
    let applied = match step {
        StepKind::Start | StepKind::Restart => None,
        StepKind::Apply(index) => previous.applied.max(Some(*index)),
        _ => previous.applied,
    };
    let mut ceiling = [Position::EMPTY; 2];
    for mut log in server.possible_logs() {
        if log.is_endless() {
            log = visible_leader_log(log.term, facts, furthest_sent);
        }
        let [best, second_best] = ceiling;
        if log.is_more_up_to_date(best) {
            ceiling = [log, best];
        } else if log != best && log.is_more_up_to_date(second_best) {
            ceiling = [best, log];
        }
    }
    let vote = server.votes.get(&term).map(|vote| vote.candidate);
    ProvedState { role, term, vote, applied, floor: proved_floor(server), ceiling }
}

/// Infers a server's role from the messages that it sends. A received message proves nothing, as it may not be handled
/// yet.
fn role_after(step: &StepKind, previous: ProvedState, term: Term) -> SeenRole {
    match step {
        StepKind::Start | StepKind::Restart => SeenRole::Unknown,
        // Ignore requests from lower terms: they may have been built before the server's term rose.
        StepKind::Send { content: SentContent::Request(request), .. } if request.term >= term => {
            match request.kind {
                RequestKind::PreVote => SeenRole::Unknown,
                RequestKind::Vote
                    if term == previous.term && previous.role != SeenRole::Unknown =>
                {
                    previous.role
                }
                RequestKind::Vote => SeenRole::Candidate,
                _ => SeenRole::Leader,
            }
        }
        StepKind::Send { content: SentContent::Reply(reply), .. }
            if reply.success && reply.term == term && reply.kind != RequestKind::PreVote =>
        {
            SeenRole::Follower
        }
        _ if term > previous.term => SeenRole::Unknown,
        _ => previous.role,
    }
}

/// The log that a server must have now.
fn proved_floor(server: &TracedServer) -> Position {
    if server.is_down {
        return server.saved_floor.log;
    }
    let as_candidate = server.campaign_floor(server.highest_sent.term);
    as_candidate.filter(|it| it.log.index > server.floor.log.index).unwrap_or(server.floor).log
}

/// A leader's own log has no known end, so it is shown as far as that leader's messages reveal it.
fn visible_leader_log(
    term: Term,
    facts: &TraceFacts,
    furthest_sent: &BTreeMap<Term, Position>,
) -> Position {
    let base = facts.logs.base(term).unwrap_or_default();
    let sent = furthest_sent.get(&term).copied().unwrap_or_default();
    if sent.index > base.index { sent } else { base }
}
