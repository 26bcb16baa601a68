//! Judges the network: its sides, the faults of its wires, and their messages.

use super::super::super::ids::Ids;
use super::super::super::state::{Body, Verdict};
use super::super::actions_of;
use super::super::now::loses;
use super::super::truth::ids;
use super::{Judge, same};
use granary::cluster::NodeView;
use granary::cluster::action::MessageFilter;
use granary::play::parse_play;
use granary::transport::MessageKind;
use granary::tui::toolkit::picture::{LinkFault, Message, Network, Transit, Wire};
use std::collections::BTreeSet;

pub const KINDS: &[&str] = &[
    "partition",
    "cut",
    "latency",
    "verdict",
    "hidden verdict",
    "held message",
    "lost message",
    "subject",
];

/// Beyond this many messages, a picture may leave out the last to arrive.
const MESSAGES_MAX: usize = 256;

impl Judge<'_> {
    pub(super) fn network(&mut self) -> Verdict {
        let network = &self.picture.network;
        if !self.sees_all() {
            return same("the network", network, &Network::default());
        }
        if !self.truth.follows {
            return Ok(());
        }
        self.sides()?;
        self.filters()?;
        let spec = &self.truth.spec;
        let link = |wire: &Wire| (wire.from.0, wire.to.0);
        let cuts = network.wires.iter().filter(|wire| wire.fault == Some(LinkFault::Cut));
        same("the cuts", &cuts.map(link).collect(), &spec.cut)?;
        self.count("cut", !spec.cut.is_empty());

        let mut in_flight = BTreeSet::new();
        for wire in &network.wires {
            let is_blocked = matches!(wire.fault, Some(LinkFault::Cut | LinkFault::Lose));
            same("a blocked wire", &is_blocked, &!self.passes(wire.from.0, wire.to.0))?;
            for message in &wire.messages {
                self.message(wire, message).map_err(|why| format!("{}: {why}", message.number))?;
                let is_gone = matches!(message.transit, Transit::Lost | Transit::Arrived);
                in_flight.extend((!is_gone).then_some(message.number));
            }
        }
        let [listed, all] = [in_flight.len(), spec.messages.len()].map(|it| it.min(MESSAGES_MAX));
        same("the number of messages", &listed, &all)
    }

    /// The subject is on a wire. If the user has chosen a message, it is that one.
    pub(super) fn subject(&mut self) -> Verdict {
        let mut messages = self.picture.network.wires.iter().flat_map(|wire| &wire.messages);
        let listed = messages.find(|message| Some(message.number) == self.picture.subject);
        same("the subject on a wire", &listed.map(|it| it.number), &self.picture.subject)?;
        demand!(self.sees_all() || listed.is_none(), "a server has a subject");
        self.count("subject", self.chosen.is_some());
        same("the subject", &self.picture.subject, &self.chosen.or(self.picture.subject))
    }

    /// Each filter reads as the statement that set it. It is listed if it affects a link that has no other fault.
    fn filters(&mut self) -> Verdict {
        let (shown, cluster) = (&self.picture.network, self.run.view());
        let ids = || cluster.nodes().map(NodeView::id);
        let is_working = |from, to| {
            let is_faulty = |it: &Wire| (it.from, it.to) == (from, to) && it.fault.is_some();
            from != to && !shown.wires.iter().any(is_faulty)
        };
        let matters = |filter: &&MessageFilter| {
            let mut links = ids().flat_map(|from| ids().map(move |to| (from, to)));
            filter.kind.is_some_and(|kind| {
                links.any(|(from, to)| filter.matches(from, to, kind) && is_working(from, to))
            })
        };
        for (fault, verb, count) in [
            (LinkFault::Lose, "lose", cluster.network().losses().filter(matters).count()),
            (LinkFault::Hold, "hold", cluster.network().holds().filter(matters).count()),
        ] {
            let filters: Vec<_> = shown.filters.iter().filter(|(its, _)| *its == fault).collect();
            same("the number of filters", &filters.len(), &count)?;
            for (_, words) in filters {
                let text = format!("cluster {}; {verb} {words}", cluster.node_count());
                let play = parse_play(&text).map_err(|why| why.to_string())?;
                demand!(self.past.actions.contains(&actions_of(&play)[0]), "nobody said `{text}`");
                self.coverage.judged("filter");
            }
        }
        Ok(())
    }

    fn passes(&self, from: u64, to: u64) -> bool {
        !loses(self.truth, self.run.view(), from, to)
    }

    fn sides(&mut self) -> Verdict {
        let sides: Vec<_> = self.picture.network.sides.iter().map(|side| ids(*side)).collect();
        let mut expected: Vec<Ids> = Vec::new();
        for s in self.truth.spec.servers.values() {
            let mut side: Ids = [s.id].into_iter().collect();
            for _ in 0..self.truth.spec.servers.len() {
                let is_linked = |a, b| a == b || self.passes(a, b) || self.passes(b, a);
                side = self.truth.servers_where(|it| side.iter().any(|id| is_linked(*id, it.id)));
            }
            // A side on which no server runs is left out if it has no members either.
            let runs = self.truth.servers_where(|it| side.contains(&it.id) && it.up && !it.paused);
            let has_founder =
                self.truth.removed.is_empty() && side[0] <= self.run.view().setup().nodes;
            let is_needed = !runs.is_empty() || has_founder || sides.contains(&side);
            if is_needed && !expected.contains(&side) {
                expected.push(side);
            }
        }
        self.count("partition", expected.len() > 1);
        same("the sides", &sides, &expected)
    }

    fn message(&mut self, wire: &Wire, message: &Message) -> Verdict {
        let packet = self.truth.spec.messages.get(&message.number.0);
        let delivery = self.past.deliveries.get(&message.number).filter(|_| packet.is_none());
        if message.transit == Transit::Arrived {
            same("its delivery", &Some(&(wire.from, Some(wire.to))), &delivery)?;
            same("the subject", &self.picture.subject, &Some(message.number))?;
            self.coverage.judged("arrived message");
        } else {
            same("being lost", &(message.transit == Transit::Lost), &packet.is_none())?;
            self.count("lost message", packet.is_none());
        }
        if let Some((_, summary)) = message.contents.filter(|_| !self.is_observer()) {
            demand!(summary.is_yes().is_none(), "its verdict is given away");
        }
        let Some(packet) = packet else { return Ok(()) };
        same("its wire", &(wire.from.0, wire.to.0), &(packet.from, packet.to))?;
        let is_held = message.transit == Transit::Held;
        demand!(is_held || !self.server(wire.to).paused, "it moves to a paused server");
        self.count("held message", is_held);
        let flight = self.run.view().message_in_flight(message.number).ok_or("it has arrived")?;
        let moving = Transit::Moving { sent: flight.sent, due: flight.due };
        demand!(is_held || message.transit == moving, "it is not {:?}", message.transit);

        let (kind, verdict) = kind_and_verdict(&packet.body);
        same("its kind", &message.kind, &kind)?;
        let is_secret = !self.is_observer() && verdict.is_some();
        self.count(if is_secret { "hidden verdict" } else { "verdict" }, verdict.is_some());
        let shown = message.contents.map(|(term, summary)| (term.0, summary.is_yes()));
        same("its term and verdict", &shown, &(!is_secret).then_some((packet.term, verdict)))?;
        let may_be_routine = kind == MessageKind::Heartbeat
            || matches!(packet.body, Body::Ack { prev_index, match_index } if prev_index == match_index);
        demand!(
            (may_be_routine && !is_secret) || !message.is_routine,
            "it is not routine, or that is a secret"
        );
        let stands_out = kind == MessageKind::Heartbeat && !message.is_routine;
        demand!(self.is_observer() || !stands_out, "it gives its coming rejection away");
        Ok(())
    }
}

fn kind_and_verdict(body: &Body) -> (MessageKind, Option<bool>) {
    match body {
        Body::Ask { .. } => (MessageKind::Vote, None),
        Body::Vote { granted } => (MessageKind::VoteReply, Some(*granted)),
        Body::Append { entries, .. } if entries.is_empty() => (MessageKind::Heartbeat, None),
        Body::Append { .. } => (MessageKind::Append, None),
        Body::Ack { .. } => (MessageKind::AppendReply, Some(true)),
        Body::Refusal { .. } => (MessageKind::AppendReply, Some(false)),
        Body::TimeoutNow => (MessageKind::TimeoutNow, None),
        Body::AskFirst { .. } => (MessageKind::PreVote, None),
        Body::WouldVote { granted, .. } => (MessageKind::PreVoteReply, Some(*granted)),
        Body::Snapshot { .. } => (MessageKind::Snapshot, None),
        Body::Installed { .. } => (MessageKind::SnapshotReply, None),
        Body::AskIndex { .. } => (MessageKind::ReadIndex, None),
        Body::Index { index, .. } => (MessageKind::ReadIndexReply, Some(index.is_some())),
    }
}
