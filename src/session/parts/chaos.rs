//! Chaos mode: injects random faults and requests, one at a time and slowly enough to watch.
//!
//! Chaos chooses only ordinary actions, so time travel and replays need no special handling. Its choices depend on the
//! seed and the cluster's state, not on how the user advances time. Unlike [`crate::sim::fuzz`], it does not look for
//! bugs.

use crate::raft::ids::{NodeId, NodeSet, Tick};
use crate::raft::node::Role;
use crate::raft::rng::{Purpose, SeededRng};
use crate::sim::cluster::action::{
    Heal, NetworkAction, NodeAction, NodeSelector, Request, RequestTarget,
};
use crate::sim::cluster::event::{Cause, EventId, Fact};
use crate::sim::cluster::{Action, ClusterEvent, ClusterView, NodeView};
use crate::sim::explain::Facts;
use crate::sim::history::{History, Moment};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The ticks between two checks of whether the cluster has settled.
const CHECK_TICKS: u64 = 2;
/// How many ticks a settled cluster is left alone, so that the user can read the result.
const REST_TICKS: u64 = 8;
/// The longest wait for the cluster to settle. A fault that the user injected may keep it from ever settling.
const WAIT_TICKS_MAX: u64 = 100;

/// The keys that are written, each with its values.
const KEYS_AND_VALUES: [(&str, [&str; 4]); 5] = [
    ("name", ["alice", "bob", "carol", "dave"]),
    ("city", ["paris", "oslo", "rome", "lima"]),
    ("color", ["blue", "green", "red", "amber"]),
    ("pet", ["cat", "dog", "parrot", "fish"]),
    ("day", ["monday", "tuesday", "friday", "sunday"]),
];

/// One step of an episode. A step that is impossible when its turn comes is skipped.
#[derive(Clone, Copy, Debug)]
enum Step {
    Set,
    Get,
    Delete,
    SetAtCutOffLeader,
    CrashLeader,
    CrashFollower,
    CutOffLeader,
    CutOffFollowers,
}

/// The scenarios that chaos plays. After each, it restarts crashed servers and heals the network. It begins with the
/// first episode, which leads to a log repair, and then picks at random.
const EPISODES: [&[Step]; 5] = [
    &[Step::Set, Step::CutOffLeader, Step::SetAtCutOffLeader, Step::Set],
    &[Step::Get, Step::CrashLeader, Step::Set],
    &[Step::Set, Step::CrashFollower, Step::Set, Step::Delete],
    &[Step::CutOffFollowers, Step::Set, Step::Get],
    &[Step::Delete, Step::CrashFollower, Step::Set, Step::CrashLeader],
];

#[derive(Clone, Debug)]
pub(crate) struct Chaos {
    rng: SeededRng,
    episode: usize,
    /// The remaining steps of the current episode.
    steps: &'static [Step],
    acted_at: Tick,
    next_check: Tick,
    is_resting: bool,
    report: Option<(String, Moment)>,
}

/// The actions that chaos has performed, so that the user is not blamed for them.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct ChaosActions {
    /// Each action's events, keyed by the moment after the action, because event ids are not unique across branches.
    events: BTreeMap<Moment, RangeInclusive<EventId>>,
}

impl ChaosActions {
    /// Records the action that has just ended, with its events.
    pub(super) fn record(&mut self, history: &History, events: RangeInclusive<EventId>) {
        self.events.insert(history.tree().owner(history.here()), events);
    }

    pub fn ends_at(&self, history: &History, moment: Moment) -> bool {
        self.events.contains_key(&history.tree().owner(moment))
    }

    /// If a chaos action caused `event`, returns that action's first event.
    pub fn origin(&self, history: &History, event: &ClusterEvent) -> Option<EventId> {
        if event.cause != Cause::Hand {
            return None;
        }
        self.events.iter().rev().find_map(|(moment, events)| {
            (events.contains(&event.id) && history.has_passed(*moment)).then(|| *events.start())
        })
    }

    /// Whether `event` should be explained as "chaos caused it". Requests, restarts and an action's later events have
    /// more specific explanations.
    pub fn is_explained_by_chaos(&self, history: &History, event: &ClusterEvent) -> bool {
        !matches!(event.fact, Fact::Asked { .. } | Fact::Restarted { .. })
            && self.origin(history, event) == Some(event.id)
    }
}

/// An action, and its description in the past tense.
type Choice = (Action, String);

impl Chaos {
    pub(in crate::session) fn new(cluster: ClusterView<'_>) -> Self {
        let now = cluster.now();
        Self {
            rng: SeededRng::new(cluster.setup().seed, Purpose::Faults, 0, now.0),
            episode: 0,
            steps: EPISODES[0],
            acted_at: now,
            next_check: now,
            is_resting: false,
            report: None,
        }
    }

    /// A description of the last action, such as `crashed the leader, s2`, and the moment after that action.
    pub(crate) fn report(&self) -> Option<(&str, Moment)> {
        self.report.as_ref().map(|(text, moment)| (text.as_str(), *moment))
    }

    pub(in crate::session) fn set_report(&mut self, text: String, moment: Moment) {
        self.report = Some((text, moment));
    }

    /// Returns the action to perform now, if it is time for one.
    pub(in crate::session) fn next_action(&mut self, facts: &Facts<'_>) -> Option<Choice> {
        let now = facts.view.now();
        let has_gone_back = now < self.acted_at || now.plus(REST_TICKS) < self.next_check;
        if has_gone_back {
            *self = Self::new(facts.view);
        }
        if now < self.next_check {
            return None;
        }
        let is_ready = has_settled(facts) || now >= self.acted_at.plus(WAIT_TICKS_MAX);
        let has_rested = is_ready && self.is_resting;
        self.is_resting = is_ready && !has_rested;
        self.next_check = now.plus(if self.is_resting { REST_TICKS } else { CHECK_TICKS });
        if !has_rested {
            return None;
        }
        let choice = self.choose(facts)?;
        self.acted_at = now;
        Some(choice)
    }

    fn choose(&mut self, facts: &Facts<'_>) -> Option<Choice> {
        let Some(leader) = working_leader(facts) else {
            return self.start_election(facts).or_else(|| end_one_fault(facts));
        };
        // The loop ends, because every episode has a `Set`, which is always possible.
        loop {
            while let Some(step) = self.steps.split_off_first() {
                if let Some(choice) = self.try_step(*step, facts, leader) {
                    return Some(choice);
                }
            }
            if let Some(choice) = end_one_fault(facts) {
                return Some(choice);
            }
            let previous = self.episode;
            self.episode = self.pick((0..EPISODES.len()).filter(|episode| *episode != previous))?;
            self.steps = EPISODES[self.episode];
        }
    }

    /// Starts an election if the election timers are off, since no server would start one by itself.
    fn start_election(&mut self, facts: &Facts<'_>) -> Option<Choice> {
        if facts.view.setup().node.election_ticks.is_some() {
            return None;
        }
        let id = self
            .pick(facts.view.members().voters.iter().filter(|id| facts.reach.has_majority(*id)))?;
        Some((on_server(id, NodeAction::Elect), format!("made {id} start an election")))
    }

    fn try_step(&mut self, step: Step, facts: &Facts<'_>, leader: NodeView<'_>) -> Option<Choice> {
        let id = leader.id();
        let followers = || facts.reach.around(id).iter().filter(|other| *other != id);
        let stored_keys = KEYS_AND_VALUES
            .iter()
            .map(|(key, _)| *key)
            .filter(|key| leader.store().get(key.as_bytes()).is_some());
        match step {
            Step::Set => self.write_to(leader),
            Step::SetAtCutOffLeader => self.write_to(
                facts
                    .view
                    .nodes()
                    .find(|node| node.role() == Some(Role::Leader) && node.id() != id)?,
            ),
            Step::Get => {
                let key = self.pick(stored_keys)?;
                Some(send(id, Request::Get { key: key.as_bytes().into() }, &format!("get {key}")))
            }
            Step::Delete => {
                let key = self.pick(stored_keys)?;
                Some(send(
                    id,
                    Request::Delete { key: key.as_bytes().into() },
                    &format!("del {key}"),
                ))
            }
            Step::CrashLeader => {
                Some((on_server(id, NodeAction::Crash), format!("crashed the leader, {id}")))
            }
            Step::CrashFollower => {
                let follower = self.pick(followers())?;
                Some((on_server(follower, NodeAction::Crash), format!("crashed {follower}")))
            }
            Step::CutOffLeader => self.cut_off(id, facts, id),
            Step::CutOffFollowers => {
                let follower = self.pick(followers())?;
                self.cut_off(follower, facts, id)
            }
        }
    }

    /// Writes a value that the server's store does not have yet.
    fn write_to(&mut self, server: NodeView<'_>) -> Option<Choice> {
        let (key, values) = self.pick(KEYS_AND_VALUES)?;
        let current = server.store().get(key.as_bytes()).map(|entry| &*entry.value);
        let value =
            self.pick(values.into_iter().filter(|value| current != Some(value.as_bytes())))?;
        let request = Request::Set { key: key.as_bytes().into(), value: value.as_bytes().into() };
        Some(send(server.id(), request, &format!("{key}={value}")))
    }

    /// Splits off a minority that consists of `first` and some random followers.
    fn cut_off(&mut self, first: NodeId, facts: &Facts<'_>, leader: NodeId) -> Option<Choice> {
        let all = NodeSet::first(facts.view.node_count() as u64);
        let mut minority = NodeSet::from_iter([first]);
        // A follower may be picked twice, so the size varies.
        for _ in 1..(all.len() - 1) / 2 {
            minority.insert(self.pick(all.iter().filter(|id| *id != leader))?);
        }
        let groups = [minority, all.difference(minority)].map(|group| group.iter().collect());
        let action = Action::Network(NetworkAction::Partition(groups.into()));
        (minority != all).then(|| (action, format!("cut off {}", minority.listed())))
    }

    fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        items.into_iter().min_by_key(|_| self.rng.bits())
    }
}

fn on_server(server: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![server]), action)
}

fn send(server: NodeId, request: Request, command: &str) -> Choice {
    (Action::Submit(RequestTarget::Node(server), request), format!("sent {command} to {server}"))
}

/// Ends one fault, if there is any: restarts a member, or else heals the network.
fn end_one_fault(facts: &Facts<'_>) -> Option<Choice> {
    let can_restart = facts.servers_where(|node| !node.is_up() && node.damage().is_none());
    if let Some(id) = can_restart.intersection(facts.reach.members().all()).iter().next() {
        return Some((on_server(id, NodeAction::Restart), format!("restarted {id}")));
    }
    let heal = Action::Network(NetworkAction::Heal(Heal::Everything));
    facts.has_cut_link().then(|| (heal, "healed the network".to_owned()))
}

fn working_leader<'a>(facts: &Facts<'a>) -> Option<NodeView<'a>> {
    facts.leader.filter(|leader| facts.reach.has_majority(leader.id()))
}

/// Whether the cluster has finished every election, write and log repair that it can finish without help.
fn has_settled(facts: &Facts<'_>) -> bool {
    let Some(leader) = working_leader(facts) else {
        return facts.has_no_quorum() || facts.view.setup().node.election_ticks.is_none();
    };
    let reached = facts.reach.around(leader.id()).intersection(leader.members().all());
    reached.iter().filter_map(|id| facts.view.node(id)).all(|node| {
        // Under a load, the logs never stop growing.
        let is_caught_up =
            facts.view.load().is_some() || node.commit_index() == leader.log().last_index();
        is_caught_up && node.leader() == Some(leader.id())
    })
}
