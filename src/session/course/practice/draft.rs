//! A [`Draft`]: the statements of one question, and the cluster after them.

use super::random::shuffle;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::RuleName;
use crate::raft::rng::SeededRng;
use crate::raft::text::in_quotes;
use crate::raft::transport::{AppendOutcome, Message};
use crate::session::course::shipped::lesson_number;
use crate::sim::cluster::{Cluster, ClusterView, EventBuffer, NodeView};
use crate::sim::play::{NamesInUse, Run, parse_line, parse_play};

/// A page with the replies to more wrong choices would not fit 80x24.
const WRONG_CHOICES_MAX: usize = 2;

/// A question that is being written. A clone can run on to find an answer, without changing the original.
#[derive(Clone)]
pub(super) struct Draft {
    lines: Vec<String>,
    run: Run,
}

/// A server that wins the next election, and the follower that a question is about.
#[derive(Clone, Copy)]
pub(super) struct Replication {
    pub(super) leader: NodeId,
    pub(super) follower: NodeId,
}

/// The choice that a known mistake leads to.
pub(super) struct WrongChoice {
    pub(super) text: String,
    /// Names the mistake, and the entries that decide the question. It has no final full stop.
    pub(super) reply: String,
    /// The name of the lesson that explains it.
    pub(super) lesson: &'static str,
}

impl Draft {
    /// Starts on the cluster that a play's header describes.
    pub(super) fn new(header: &[String]) -> Self {
        let play = parse_play(&header.join("\n")).expect("a generated header is well formed");
        Self { lines: Vec::new(), run: Run::from_cluster(Cluster::new(play.setup)) }
    }

    pub(super) fn into_lines(self) -> Vec<String> {
        self.lines
    }

    pub(super) fn view(&self) -> ClusterView<'_> {
        self.run.view()
    }

    pub(super) fn server(&self, id: NodeId) -> NodeView<'_> {
        self.view().node(id).expect("a question names only servers of its cluster")
    }

    pub(super) fn term(&self, server: NodeId) -> Term {
        self.server(server).hard_state().term
    }

    /// The term of each entry in a server's log.
    pub(super) fn log(&self, server: NodeId) -> Vec<Term> {
        self.server(server).log().iter().map(|entry| entry.term).collect()
    }

    /// The message that `deliver from->to` would deliver.
    pub(super) fn next_message(&self, from: NodeId, to: NodeId) -> Option<&Message> {
        let mut envelopes = self.view().messages_in_flight().map(|flight| &flight.envelope);
        envelopes.find(|it| (it.from, it.to) == (from, to)).map(|it| &it.message)
    }

    /// The index that a follower's next reply acknowledges, or `None` if that reply is a rejection.
    pub(super) fn acknowledged(&self, follower: NodeId, leader: NodeId) -> Option<Index> {
        let Some(Message::AppendEntriesReply(reply)) = self.next_message(follower, leader) else {
            unreachable!("a follower replies to every AppendEntries");
        };
        match reply.outcome {
            AppendOutcome::Accepted { match_index } => Some(match_index),
            AppendOutcome::Refused { .. } => None,
        }
    }

    /// Writes a line of actions, and runs it.
    pub(super) fn act(&mut self, line: String) {
        let statements = parse_line(&line, self.view().setup(), &NamesInUse::default());
        for statement in statements.expect("a generated line is well formed") {
            let result = self.run.execute(&statement.what, &mut EventBuffer::default());
            result.expect("a generated action is possible");
        }
        self.lines.push(line);
    }

    pub(super) fn deliver(&mut self, from: NodeId, to: NodeId) {
        self.act(format!("deliver {from}->{to}"));
    }

    /// Delivers a candidate's requests, and then the replies.
    pub(super) fn count_votes(&mut self, candidate: NodeId) {
        self.act(format!("deliver {candidate}->* vote all"));
        self.act(format!("deliver *->{candidate} vote-reply all"));
    }

    /// Returns a copy in which this server has held an election. If it has won, its first heartbeats are in flight.
    pub(super) fn after_election(&self, candidate: NodeId) -> Self {
        let mut copy = self.clone();
        copy.act(format!("elect {candidate}"));
        copy.count_votes(candidate);
        copy
    }

    /// Writes a step that changes no server, in order to reach a moment that no earlier question has passed through.
    /// Otherwise the window would show `IN PAST` beside the question.
    pub(super) fn take_empty_step(&mut self) {
        self.act("reset counters".to_owned());
    }

    /// Returns a copy whose servers have forgotten a rule.
    pub(super) fn without(&self, rule: RuleName) -> Self {
        let mut copy = self.clone();
        copy.act(format!("break {rule}"));
        copy
    }

    /// Writes a page before all actions, which announces them. If that page came after the actions, the panes would
    /// show which appends are going to be rejected, and keep showing that beside the question.
    pub(super) fn introduce(&mut self, number: u8, actions: &str) {
        let text = format!("Question {number} returns to the starting logs. Next, {actions}.");
        self.lines.insert(0, format!("note {}", in_quotes(&text)));
    }

    /// Writes a question, with its choices in a random order. If there are too many wrong ones, the first are used.
    pub(super) fn ask(
        &mut self,
        question: &str,
        right: &str,
        wrong: impl IntoIterator<Item = WrongChoice>,
        rng: &mut SeededRng,
    ) {
        let mut texts = vec![right.to_owned()];
        let mut choices = vec![format!("*{}", in_quotes(right))];
        for WrongChoice { text, reply, lesson } in wrong {
            if texts.len() <= WRONG_CHOICES_MAX && !texts.contains(&text) {
                let lesson = lesson_number(lesson).expect("a reply names a lesson that exists");
                let reply = format!("{reply} (lesson {lesson}).");
                choices.push(format!("{} {}", in_quotes(&text), in_quotes(&reply)));
                texts.push(text);
            }
        }
        shuffle(rng, &mut choices);
        self.lines.push(format!("ask {} |", in_quotes(question)));
        self.lines.push(format!("    {}", choices.join(" |\n    ")));
    }

    /// Writes the answer, and the condition that proves it.
    pub(super) fn answer(&mut self, text: &str, condition: &str) {
        self.lines.push(format!("answer {}", in_quotes(text)));
        self.lines.push(format!("expect {condition}"));
    }
}
