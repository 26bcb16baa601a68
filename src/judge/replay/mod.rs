//! Turns a judged trace into steps that the window can replay. Each step stores what the trace has proved about its
//! server up to that line.

mod recorder;

use super::facts::logs::Position;
use super::facts::sent_messages::{TracedReply, TracedRequest};
use super::read::merge::Merge;
use super::record::{Index, Term, TraceLine};
use super::report::TraceOutcome;
use super::{FieldSpelling, Judge, TraceJudgement};
use recorder::StepRecorder;
use std::collections::BTreeMap;
use std::io::BufRead;

pub use super::facts::sent_messages::SentContent;
pub use super::record::{NameId, RequestKind};

/// A server's role, as inferred from its latest messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum SeenRole {
    /// It has neither led, followed nor asked for votes in this term since its last start.
    #[default]
    Unknown,
    Follower,
    Candidate,
    Leader,
    Down,
}

/// What the lines so far prove about a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ProvedState {
    pub role: SeenRole,
    /// The highest term in which it has sent anything; 0 before that.
    pub term: Term,
    pub vote: Option<NameId>,
    /// The highest index that it has applied since its last start, as the trace writes it.
    pub applied: Option<Index>,
    /// The log that it must have. Here and in `ceiling`, a log is named by its last entry.
    floor: Position,
    /// The two most up-to-date logs that it may have.
    ceiling: [Position; 2],
}

impl ProvedState {
    /// The highest index at which it must have an entry.
    pub fn must_have_index(&self) -> Index {
        self.floor.index
    }

    /// The highest index at which it may have an entry.
    pub fn last_index(&self) -> Index {
        self.ceiling.iter().map(|log| log.index).fold(self.floor.index, Index::max)
    }
}

/// One index of a server's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogCell<'a> {
    /// No line shows an entry there.
    Nothing,
    /// There may be an entry, but the trace does not tell which.
    Unclear,
    Entry {
        term: Term,
        command: &'a str,
        certainty: Certainty,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Certainty {
    MayHave,
    MustHave,
    /// The server must have the entry, and a leader has announced it as committed.
    Committed,
}

#[derive(Clone, Copy, Debug)]
pub enum StepKind {
    Start,
    Restart,
    Crash,
    Members,
    /// The index as the trace writes it.
    Apply(Index),
    /// The message arrives `arrives` steps later; `None` if no step shows its arrival.
    Send {
        to: NameId,
        content: SentContent,
        arrives: Option<usize>,
    },
    /// `sent`: the line that sent the message.
    Receive {
        from: NameId,
        content: SentContent,
        sent: TraceLine,
    },
}

#[derive(Clone, Debug)]
pub struct TraceStep {
    pub line: TraceLine,
    /// The time in milliseconds. Wall-clock times are made relative to the file's first line.
    pub ms: Option<i64>,
    pub text: Box<str>,
    pub server: NameId,
    /// What the server does in this step.
    pub act: StepKind,
    /// What is proved about its server after this step.
    pub known: ProvedState,
    /// Whether the step changes a role or a term, refuses a vote or rejects an append.
    pub is_notable: bool,
    /// The highest entry that a leader has announced as committed by this step.
    committed: Position,
    /// The flags `snapshot` and `crashed` of an `apply` line.
    applies_snapshot: bool,
    is_from_crashed_process: bool,
}

#[derive(Debug)]
pub struct TraceReplay {
    pub steps: Vec<TraceStep>,
    /// In the order of their names.
    pub servers: Vec<NameId>,
    pub judgement: TraceJudgement,
    /// Whether earlier steps were left out.
    pub is_cut: bool,
    initial_states: BTreeMap<NameId, ProvedState>,
    /// The indexes in `steps` of each server's steps.
    steps_of: BTreeMap<NameId, Vec<usize>>,
    judge: Judge,
}

impl TraceReplay {
    /// Judges a trace as [`super::judge`] does. The steps end with the line of the verdict.
    pub fn of<R: BufRead>(files: Vec<R>, spellings: &[FieldSpelling]) -> Self {
        let mut judge = Judge::new(spellings);
        judge.reader.labels = Some(BTreeMap::new());
        let mut recorder = StepRecorder::default();
        let mut merge = Merge::new(files);
        while !judge.has_ended()
            && let Some(record) =
                merge.next(&mut judge.reader, &mut judge.facts.names, &mut |line, text| {
                    recorder.queue_text(line, text);
                })
        {
            let had_verdict = judge.pending.is_some();
            let line = judge.judge_record(&record);
            let text = recorder.text_of(line);
            if !had_verdict {
                recorder.record(&record, line, text, &judge.facts);
            }
        }
        let judgement = judge.judgement_with(merge.torn_lines());
        // Some verdicts are given only after later lines have failed to clear the server.
        if let TraceOutcome::Broken(verdict) = &judgement.outcome {
            recorder.steps.retain(|step| step.line <= verdict.line);
        }
        let mut steps_of: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (index, step) in recorder.steps.iter().enumerate() {
            steps_of.entry(step.server).or_default().push(index);
        }
        let StepRecorder { steps, initial_states, .. } = recorder;
        let has_dropped_steps = !initial_states.is_empty();
        Self {
            steps: steps.into(),
            servers: judge.facts.servers_by_name(),
            judgement,
            is_cut: has_dropped_steps,
            initial_states,
            steps_of,
            judge,
        }
    }

    /// The server's name as the trace writes it.
    pub fn name(&self, server: NameId) -> &str {
        self.judge.facts.names.bare(server)
    }

    /// The server's name as it is shown in a sentence: `n3`, `server 3`.
    pub fn full_name(&self, server: NameId) -> &str {
        self.judge.facts.names.of(server)
    }

    /// The index in `steps` of a line's step, or of the next step if the line has none.
    pub fn place_of(&self, line: TraceLine) -> usize {
        self.steps.partition_point(|step| step.line < line)
    }

    /// What is proved about a server after `steps_done` steps.
    pub fn known(&self, server: NameId, steps_done: usize) -> ProvedState {
        if let Some(indexes) = self.steps_of.get(&server) {
            let count = indexes.partition_point(|index| *index < steps_done);
            if let Some(latest) = indexes[..count].last() {
                return self.steps[*latest].known;
            }
        }
        self.initial_states.get(&server).copied().unwrap_or_default()
    }

    /// Converts a log index that counts from 1 to the numbering that the trace uses.
    pub fn written(&self, index: Index) -> Index {
        self.judge.facts.numbering.written(index)
    }

    /// The highest index, from 1, that a leader has announced as committed after `steps_done` steps.
    pub fn committed(&self, steps_done: usize) -> Index {
        self.last_committed(steps_done).index
    }

    fn last_committed(&self, steps_done: usize) -> Position {
        steps_done.checked_sub(1).map_or(Position::EMPTY, |last| self.steps[last].committed)
    }

    /// Converts the index of an `apply` line to one that counts from 1.
    pub fn applied_index(&self, index: Index) -> Index {
        self.judge.facts.numbering.applied(index)
    }

    /// The cell at an index, from 1, of a server's log after `steps_done` steps.
    pub fn cell(&self, state: &ProvedState, index: Index, steps_done: usize) -> LogCell<'_> {
        let logs = &self.judge.facts.logs;
        if index <= state.floor.index {
            let committed = self.last_committed(steps_done);
            let Some(entry) = logs.entry(state.floor, index) else { return LogCell::Unclear };
            let certainty = if logs.surely_holds(committed, entry) {
                Certainty::Committed
            } else {
                Certainty::MustHave
            };
            return self.entry_cell(entry, certainty);
        }
        let logs_with_index = state.ceiling.iter().filter(|log| log.index >= index);
        let mut entries = logs_with_index.map(|log| logs.entry(*log, index));
        let Some(first) = entries.next() else { return LogCell::Nothing };
        let all_agree = entries.all(|entry| entry == first);
        match first {
            Some(entry) if all_agree => self.entry_cell(entry, Certainty::MayHave),
            _ => LogCell::Unclear,
        }
    }

    fn entry_cell(&self, entry: Position, certainty: Certainty) -> LogCell<'_> {
        let command = self.command_label(entry).unwrap_or("");
        LogCell::Entry { term: entry.term, command, certainty }
    }

    fn command_label(&self, entry: Position) -> Option<&str> {
        let command = self.judge.facts.commits.sent_entry(entry)?.command;
        let label = self.judge.reader.labels.as_ref()?.get(&command)?;
        Some(label)
    }

    /// Describes what happens in a step, without giving reasons.
    pub fn sentence(&self, step: &TraceStep) -> String {
        let names = &self.judge.facts.names;
        let action = match step.act {
            StepKind::Start => "starts".to_owned(),
            StepKind::Restart => "restarts".to_owned(),
            StepKind::Crash => "crashes".to_owned(),
            StepKind::Members => "names its voters".to_owned(),
            StepKind::Apply(index) => {
                let snapshot = if step.applies_snapshot { "a snapshot up to " } else { "" };
                let process = if step.is_from_crashed_process {
                    ", in the instance that has crashed"
                } else {
                    ""
                };
                format!("applies {snapshot}#{index}{process}")
            }
            StepKind::Send { to, content: SentContent::Request(request), .. } => {
                self.request_text(names.of(to), &request)
            }
            StepKind::Send { to, content: SentContent::Reply(reply), .. } => {
                self.reply_text(names.of(to), &reply)
            }
            StepKind::Receive { from, content, sent } => {
                format!(
                    "gets {} from {} (line {})",
                    message_noun(&content),
                    names.of(from),
                    sent.number
                )
            }
            StepKind::Send { to, .. } => format!("sends {} a message", names.of(to)),
        };
        format!("{} {action}", names.of(step.server))
    }

    fn request_text(&self, to: &str, request: &TracedRequest) -> String {
        let numbering = self.judge.facts.numbering;
        let term = request.term;
        let commit = if request.commit > 0 {
            format!(", commit #{}", self.written(request.commit))
        } else {
            String::new()
        };
        let after = match request.named_entry {
            Position::EMPTY => String::new(),
            prev => format!(" after {}", numbering.entry(prev)),
        };
        let first = self.written(request.first_index);
        let last = self.written(request.last_index);
        match request.kind {
            RequestKind::PreVote => format!("asks {to} for a pre-vote"),
            RequestKind::Vote => format!(
                "asks {to} for a vote in term {term}, with {}",
                numbering.log(request.named_entry)
            ),
            RequestKind::Append if first == last => format!("sends {to} #{last}{after}{commit}"),
            RequestKind::Append if first < last => {
                format!("sends {to} #{first}-{last}{after}{commit}")
            }
            RequestKind::Append | RequestKind::Heartbeat => {
                format!("sends {to} a heartbeat{after}{commit}")
            }
            RequestKind::Snapshot if request.named_entry == Position::EMPTY => {
                format!("sends {to} a snapshot")
            }
            RequestKind::Snapshot => format!("sends {to} a snapshot up to #{last}"),
        }
    }

    fn reply_text(&self, to: &str, reply: &TracedReply) -> String {
        let action = match (reply.kind, reply.success) {
            (RequestKind::PreVote, _) => format!("replies to {to}'s pre-vote request"),
            (RequestKind::Vote, true) => format!("votes for {to} in term {}", reply.term),
            (RequestKind::Vote, false) => {
                format!("refuses to vote for {to} in term {}", reply.term)
            }
            (RequestKind::Append, true) => format!("accepts {to}'s append"),
            (RequestKind::Append, false) if reply.named_entry != Position::EMPTY => {
                format!("rejects {to}'s append after #{}", self.written(reply.named_entry.index))
            }
            (RequestKind::Append, false) => format!("rejects {to}'s append"),
            (RequestKind::Heartbeat, _) => format!("replies to {to}'s heartbeat"),
            (RequestKind::Snapshot, _) => format!("replies to {to}'s snapshot"),
        };
        let higher_term = match reply.higher_term() {
            Some(term) => format!(", with term {term}"),
            None => String::new(),
        };
        format!("{action}{higher_term} (line {})", reply.request_line.number)
    }
}

fn message_noun(content: &SentContent) -> &'static str {
    match content {
        SentContent::Request(request) => match request.kind {
            RequestKind::PreVote => "a pre-vote request",
            RequestKind::Vote => "a vote request",
            RequestKind::Append if request.has_entries() => "an append",
            RequestKind::Append | RequestKind::Heartbeat => "a heartbeat",
            RequestKind::Snapshot => "a snapshot",
        },
        SentContent::Reply(TracedReply { kind: RequestKind::Vote, success: true, .. }) => "a vote",
        SentContent::Reply(TracedReply { kind: RequestKind::Vote, .. }) => "a refusal",
        SentContent::Reply(TracedReply { kind: RequestKind::Append, success: true, .. }) => {
            "a confirmation"
        }
        SentContent::Reply(TracedReply { kind: RequestKind::Append, .. }) => "a rejection",
        SentContent::Reply(_) | SentContent::Other => "a reply",
    }
}
