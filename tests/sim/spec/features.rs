//! What random runs with leases, reads at followers and switches do, and what they must meet.

use super::leases;
use super::state::{Role, Server, Spec};
use granary::cluster::action::{
    Action, Link, Links, MessageFilter, NetworkAction, Request, RequestTarget,
};
use granary::cluster::event::{Outcome, Refusal, Setting, UnknownReason};
use granary::cluster::{ClusterEvent, Fact};
use granary::ids::NodeId;
use granary::node::event::{PrevoteDenial, ReadHold, ReadIndexDenial};
use granary::node::settings::Backtrack;
use granary::node::{Event, ReadBasis, RuleName};
use granary::rng::SeededRng;
use granary::transport::MessageKind;

/// The rules that have an effect only in such runs.
pub const RULES: [RuleName; 4] = [
    RuleName::LeaseFromSending,
    RuleName::PromiseSurvivesRestart,
    RuleName::TransferEndsLease,
    RuleName::FollowerAppliesFirst,
];

/// The events that occur only in such runs.
pub const EVENTS: &[&str] =
    &["promise-kept", "read-index-sent", "read-index-refused", "read-index-ignored", "latency"];

pub const SITUATIONS: &[&str] = &[
    "a read by lease",
    "a read by a joint lease",
    "a read index by lease",
    "a read index by a round",
    "a read after TimeoutNow",
    "a promise after a restart",
    "a promise after a higher term",
    "a pre-vote against a promise",
    "a vote in a transfer, against a promise",
    "a read at a follower",
    "a read at a learner",
    "a read waits to apply",
    "a read without a leader",
    "a read index is refused in a transfer",
    "a read ends in a campaign",
    "a read ends in a higher term",
    "a read times out",
    "a switch during a lease",
    "a switch while a read waits at a follower",
];

/// A few reads and switches, with a few ticks between them.
pub fn some_actions(nodes: u64, rng: &mut SeededRng) -> Vec<Action> {
    let action = |rng: &mut SeededRng| {
        let one = NodeId(rng.range(1..=nodes));
        let read = Request::Read { key: format!("k{}", rng.range(1..=3)).as_bytes().into() };
        match rng.range(0..=9) {
            0 | 1 => Action::Set(some_setting(rng)),
            2 => Action::Tick(rng.range(1..=3)),
            4 if rng.percent(40) => some_latency(one, NodeId(rng.range(1..=nodes)), rng),
            3 => Action::Submit(RequestTarget::Leader, read),
            _ => Action::Submit(RequestTarget::Node(one), read),
        }
    };
    let mut actions = if rng.percent(5) { failed_transfer(nodes, rng) } else { Vec::new() };
    actions.extend((0..rng.range(0..=4)).map(|_| action(rng)));
    actions
}

/// A transfer that is given up, while its `TimeoutNow` is held and may yet arrive.
fn failed_transfer(nodes: u64, rng: &mut SeededRng) -> Vec<Action> {
    let filter =
        MessageFilter { link: Link { from: None, to: None }, kind: Some(MessageKind::TimeoutNow) };
    let to = NodeId(rng.range(1..=nodes));
    vec![
        Action::Network(NetworkAction::Hold(filter)),
        Action::Submit(RequestTarget::Leader, Request::Transfer { to }),
        Action::Tick(20),
        Action::Submit(RequestTarget::Leader, Request::Read { key: b"k1".as_slice().into() }),
        Action::Tick(rng.range(0..=9)),
        Action::Network(NetworkAction::Release(Some(filter))),
    ]
}

fn some_latency(one: NodeId, other: NodeId, rng: &mut SeededRng) -> Action {
    let (links, ticks) = match (rng.range(0..=4), rng.range(0..=6)) {
        (0, _) => (Links::ALL, 0),
        (1, ticks) => (Links::OneWay(Link { from: Some(one), to: None }), ticks),
        (2, ticks) if one != other => {
            (Links::Between([one, other].map(|it| [it].into_iter().collect()).into()), ticks)
        }
        (_, ticks) => (Links::Of(one), ticks),
    };
    Action::Network(NetworkAction::Latency(links, ticks))
}

/// The cluster refuses a heartbeat interval that is not below the shortest timeout.
fn some_setting(rng: &mut SeededRng) -> Setting {
    match rng.range(0..=8) {
        0 => Setting::PreVote(rng.percent(50)),
        1 => Setting::CheckQuorum(rng.percent(50)),
        2 => Setting::Heartbeat(rng.range(1..=6)),
        3 => Setting::Backtrack(if rng.percent(50) { Backtrack::One } else { Backtrack::Term }),
        4 => Setting::Snapshot(rng.percent(50).then(|| rng.range(1..=4))),
        5 => Setting::FollowerReads(rng.percent(75)),
        6 => {
            let min = rng.range(6..=20);
            Setting::Election(rng.percent(90).then_some((min, 2 * min)))
        }
        _ => Setting::Lease(rng.percent(75)),
    }
}

/// Which of [`SITUATIONS`] an event shows. `spec` is the state before its step.
pub fn situation(spec: &Spec, event: &ClusterEvent) -> Option<&'static str> {
    let Some(node) = event.node else {
        let has = |is_it: fn(&Server) -> bool| spec.servers.values().any(is_it);
        return match event.fact {
            Fact::Set(Setting::Election(_) | Setting::Lease(false))
                if has(|s| leases::lease(s).is_some()) =>
            {
                Some("a switch during a lease")
            }
            Fact::Set(Setting::FollowerReads(false)) if has(|s| !s.follower_reads.is_empty()) => {
                Some("a switch while a read waits at a follower")
            }
            _ => None,
        };
    };
    let s = spec.servers.get(&node.0)?;
    match &event.fact {
        Fact::Node(event) => situation_of_node(s, event),
        Fact::Answered { outcome, .. } => situation_of_answer(s, outcome),
        _ => None,
    }
}

fn situation_of_node(s: &Server, event: &Event) -> Option<&'static str> {
    Some(match *event {
        Event::ReadIndexSent { lease_age: Some(_), .. } => "a read index by lease",
        Event::ReadIndexSent { .. } => "a read index by a round",
        Event::ReadIndexRefused { why: ReadIndexDenial::Transferring { .. }, .. } => {
            "a read index is refused in a transfer"
        }
        Event::ReadWaits { why: ReadHold::Apply { .. } } => "a read waits to apply",
        Event::ReadProved { .. } if s.settings.lease && s.reads.has_sent_timeout_now => {
            "a read after TimeoutNow"
        }
        Event::PromiseKept { promise, .. } if promise.leader.is_none() => {
            "a promise after a restart"
        }
        Event::PromiseKept { .. } if s.role == Role::Follower => "a promise after a higher term",
        Event::PrevoteDenied { why: PrevoteDenial::Promised(_), .. } => {
            "a pre-vote against a promise"
        }
        Event::VoteGranted { to, .. } if to.0 != s.id && leases::promise(s).is_some() => {
            "a vote in a transfer, against a promise"
        }
        _ => return None,
    })
}

fn situation_of_answer(s: &Server, outcome: &Outcome) -> Option<&'static str> {
    Some(match outcome {
        Outcome::Seen { proof: Some(proof), .. } => match proof.basis {
            ReadBasis::Lease { .. } if s.joint.is_some() => "a read by a joint lease",
            ReadBasis::Lease { .. } => "a read by lease",
            ReadBasis::Leader { .. } if s.learners.contains(&s.id) => "a read at a learner",
            ReadBasis::Leader { .. } => "a read at a follower",
            _ => return None,
        },
        Outcome::Refused(Refusal::NoReadIndex(None)) => "a read without a leader",
        Outcome::Unknown(UnknownReason::Campaigned) => "a read ends in a campaign",
        Outcome::Unknown(UnknownReason::TermChanged) => "a read ends in a higher term",
        Outcome::Unknown(UnknownReason::TimedOut) => "a read times out",
        _ => return None,
    })
}
