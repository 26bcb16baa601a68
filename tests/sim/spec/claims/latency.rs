//! What Now and the answers say about latency. Round trips are worked out from the events that set the latency, by
//! trying every set of voters, and each prediction is tried on a copy of the run.

use super::super::ids::Ids;
use super::super::majority;
use super::super::state::Verdict;
use super::coverage::Coverage;
use super::pane_text::numbers;
use super::truth::Truth;
use granary::cluster::action::{Links, NodeAction, NodeSelector, Request, RequestTarget};
use granary::cluster::event::Outcome;
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Fact};
use granary::explain::why::WhyQuestion;
use granary::ids::NodeId;
use granary::node::{Event, Role};
use granary::play::Run;
use granary::session::Simulation;
use std::collections::BTreeMap;

pub const ROUND_TRIP: &str = "to its fastest majority";
pub const CANNOT_WIN: &str = "cannot win a new election";
pub const MAY_TIME_OUT: &str = "its timer may run out before";
pub const LINK: &str = "latency adds";

/// The latency of each link, by sender and receiver.
#[derive(Default)]
pub struct Latencies(BTreeMap<(u64, u64), u64>);

impl Latencies {
    pub fn set(&mut self, links: &Links, ticks: u64, servers: u64) {
        let either = |end: Option<NodeId>| end.map_or(1..=servers, |it| it.0..=it.0);
        let mut set = |from, to| _ = self.0.insert((from, to), if from == to { 0 } else { ticks });
        match links {
            Links::Of(node) => (1..=servers).for_each(|other| {
                set(node.0, other);
                set(other, node.0);
            }),
            Links::OneWay(link) => {
                either(link.from).for_each(|from| either(link.to).for_each(|to| set(from, to)));
            }
            Links::Between(groups) => {
                for (one, other) in
                    groups.iter().flat_map(|it| groups.iter().map(move |to| (it, to)))
                {
                    for from in one.iter().filter(|_| one != other) {
                        other.iter().for_each(|to| set(from.0, to.0));
                    }
                }
            }
            other => panic!("{other:?} is not known here"),
        }
    }

    fn of(&self, from: u64, to: u64) -> u64 {
        self.0.get(&(from, to)).copied().unwrap_or(0)
    }

    pub fn highest(&self) -> u64 {
        self.0.values().copied().max().unwrap_or(0)
    }
}

/// The fewest and the most ticks of a round trip from a server to the fastest majority that it reaches.
pub fn round_trip(truth: &Truth, view: ClusterView<'_>, id: u64) -> Option<[u64; 2]> {
    let server = truth.server(NodeId(id));
    let voters = truth.members(server).0;
    let sets = truth.separate_sets(server).map_or(vec![voters.clone()], Vec::from);
    let is_open = |from, to| from == to || !super::now::loses(truth, view, from, to);
    let reached = truth.servers_where(|s| {
        s.up && !s.paused && voters.contains(&s.id) && is_open(id, s.id) && is_open(s.id, id)
    });
    let subsets = (0..1_u32 << reached.len()).map(|bits| -> Ids {
        (0..)
            .zip(reached.iter())
            .filter(|(bit, _)| bits >> bit & 1 == 1)
            .map(|(_, id)| *id)
            .collect()
    });
    let slowest = |subset: Ids| {
        subset.iter().map(|to| truth.latency.of(id, *to) + truth.latency.of(*to, id)).max()
    };
    let latency =
        subsets.filter(|it| majority::is_majority(&sets, it)).filter_map(slowest).min()?;
    Some([truth.network.delay_min, truth.network.delay_max].map(|delay| 2 * delay + latency))
}

/// Whether `said`, which is one number or a range, is this range.
pub fn is_range(said: &[u64], [fewest, most]: [u64; 2]) -> bool {
    if fewest == most { said == [most] } else { said == [fewest, most] }
}

fn act(cluster: &mut Cluster, actions: &[Action]) -> Vec<ClusterEvent> {
    let mut buffer = EventBuffer::default();
    for action in actions {
        cluster.act(action, &mut buffer).expect("it can be done");
    }
    buffer.events
}

/// The ticks after which a new write is answered with ok, if that is within `ticks_max`.
pub fn write_ticks(view: ClusterView<'_>, ticks_max: u64) -> Option<u64> {
    let write = Request::Set { key: b"plum"[..].into(), value: b"ripe"[..].into() };
    let actions = [Action::Submit(RequestTarget::Leader, write), Action::Tick(ticks_max)];
    let is_ok = |event: &&ClusterEvent| matches!(event.fact, Fact::Answered { request, outcome: Outcome::Ok } if request.0 == view.last_request().0 + 1);
    act(&mut view.fork(), &actions).iter().find(is_ok).map(|event| event.tick.0 - view.now().0)
}

pub fn longest_timeout(truth: &Truth, view: ClusterView<'_>, id: u64) -> Option<u64> {
    let (_, longest) = view.setup().node.election_ticks?;
    Some(truth.server(NodeId(id)).forced_timeout.unwrap_or(longest))
}

/// Whether a server wins a term after `term`, although it campaigns at once and no other server's timer runs.
pub fn wins_after(view: ClusterView<'_>, id: u64, term: u64) -> bool {
    let only = NodeSelector::These(vec![NodeId(id)]);
    let node = view.node(NodeId(id)).expect("it exists");
    let mut actions = vec![
        Action::Node(NodeSelector::All, NodeAction::Clock(0)),
        Action::Node(only.clone(), NodeAction::Clock(node.clock_rate())),
    ];
    if node.role() != Some(Role::Candidate) {
        actions.push(Action::Node(only, NodeAction::Elect));
    }
    actions.push(Action::Tick(150));
    act(&mut view.fork(), &actions).iter().any(|event| {
        event.node == Some(NodeId(id))
            && matches!(event.fact, Fact::Node(Event::Leader { term: won, .. }) if won.0 > term)
    })
}

/// Judges the reasons about latency in the answers about each server and message.
pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let view = run.view();
    // With a rule off, a majority may mean something else.
    if !truth.follows || !truth.rules.all_hold() {
        return Ok(());
    }
    let about_servers =
        view.nodes().flat_map(|it| [WhyQuestion::Waits(it.id()), WhyQuestion::NotLeader(it.id())]);
    let about_message = view.messages_in_flight().last().map(|it| WhyQuestion::UnderWay(it.number));
    for question in about_servers.chain(about_message).chain([WhyQuestion::Nothing]) {
        for reason in simulation.why(question).reasons {
            let text = reason.text;
            for kind in [ROUND_TRIP, CANNOT_WIN, MAY_TIME_OUT, LINK] {
                if text.contains(kind) {
                    demand!(is_true(kind, &text, truth, view), "`{kind}` is false, in `{text}`");
                    coverage.judged(kind);
                }
            }
        }
    }
    Ok(())
}

fn is_true(kind: &str, text: &str, truth: &Truth, view: ClusterView<'_>) -> bool {
    let all = numbers(text);
    if kind == LINK {
        return all[0] == truth.latency.of(all[1], all[2]);
    }
    let id = all[0];
    let Some(ticks @ [_, most]) = round_trip(truth, view, id) else { return false };
    match kind {
        CANNOT_WIN => {
            longest_timeout(truth, view, id) == all.last().copied()
                && !wins_after(view, id, truth.server(NodeId(id)).term())
        }
        MAY_TIME_OUT => {
            let shortest = view.setup().node.election_ticks.map(|(shortest, _)| shortest);
            let timeout = truth.server(NodeId(id)).forced_timeout.or(shortest);
            timeout.is_some_and(|timeout| most + 2 * view.sync_ticks() > timeout)
        }
        _ => {
            let time = text.split_once(" takes ").and_then(|(_, rest)| rest.split_once(" ticks"));
            time.is_some_and(|(time, _)| is_range(&numbers(time), ticks))
        }
    }
}
