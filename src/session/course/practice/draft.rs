//! A [`Draft`]: the statements of one question, and the cluster after them.

use super::choices::Choices;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::rng::SeededRng;
use crate::raft::text::in_quotes;
use crate::raft::transport::{AppendOutcome, Message};
use crate::sim::cluster::{Cluster, ClusterView, EventBuffer, NodeView};
use crate::sim::play::{NamesInUse, Run, parse_line, parse_play};

/// A question that is being written. A clone can run on to find an answer, without changing the original.
#[derive(Clone)]
pub(super) struct Draft {
    lines: Vec<String>,
    run: Run,
    write_count: u64,
}

/// A server that wins the next election, and the follower that a question is about.
#[derive(Clone, Copy)]
pub(super) struct Replication {
    pub(super) leader: NodeId,
    pub(super) follower: NodeId,
}

impl Draft {
    /// Starts on the cluster that a play's header describes.
    pub(super) fn new(header: &[String]) -> Self {
        let play = parse_play(&header.join("\n")).expect("a generated header is well formed");
        Self { lines: Vec::new(), run: Run::from_cluster(Cluster::new(play.setup)), write_count: 0 }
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

    pub(super) fn last_index(&self, server: NodeId) -> Index {
        self.server(server).log().last_index()
    }

    /// All servers but this one.
    pub(super) fn others(&self, server: NodeId) -> impl Iterator<Item = NodeId> {
        self.view().nodes().map(NodeView::id).filter(move |it| *it != server)
    }

    /// The messages in flight on a link, oldest first.
    pub(super) fn messages(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = &Message> {
        let envelopes = self.view().messages_in_flight().map(|flight| &flight.envelope);
        envelopes.filter(move |it| (it.from, it.to) == (from, to)).map(|it| &it.message)
    }

    /// The message that `deliver from->to` would deliver.
    pub(super) fn next_message(&self, from: NodeId, to: NodeId) -> Option<&Message> {
        self.messages(from, to).next()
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

    pub(super) fn drop_messages(&mut self) {
        self.act("drop *->* all".to_owned());
    }

    /// Submits `x=1`, then `x=2`, and so on.
    pub(super) fn write(&mut self, leader: NodeId) {
        self.write_count += 1;
        self.act(format!("submit {leader} x={}", self.write_count));
    }

    pub(super) fn write_count(&self) -> u64 {
        self.write_count
    }

    /// Delivers messages on a link until the follower accepts one, and leaves that reply in flight. Returns the number of
    /// rejections.
    pub(super) fn send_until_accepted(
        &mut self,
        Replication { leader, follower }: Replication,
    ) -> u64 {
        let mut rejections = 0;
        self.deliver(leader, follower);
        while self.acknowledged(follower, leader).is_none() {
            rejections += 1;
            self.deliver(follower, leader);
            self.deliver(leader, follower);
        }
        rejections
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

    /// Writes a page before all actions, which announces them. If that page came after the actions, the panes would
    /// show which appends are going to be rejected, and keep showing that beside the question.
    pub(super) fn introduce(&mut self, number: u8, actions: &str) {
        let text = format!("Question {number} returns to the starting logs. Next, {actions}.");
        self.lines.insert(0, format!("note {}", in_quotes(&text)));
    }

    /// Writes a question, with its choices in a random order.
    pub(super) fn ask(&mut self, question: &str, choices: Choices, rng: &mut SeededRng) {
        self.lines.push(format!("ask {} |", in_quotes(question)));
        self.lines.push(format!("    {}", choices.shuffled(rng).join(" |\n    ")));
    }

    pub(super) fn answer(&mut self, text: &str) {
        self.lines.push(format!("answer {}", in_quotes(text)));
    }

    /// Writes the condition that proves the answer.
    pub(super) fn expect(&mut self, condition: &str) {
        self.lines.push(format!("expect {condition}"));
    }
}
