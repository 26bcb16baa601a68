//! Ground truth for claims, taken from the specification.
//!
//! With a rule off, the specification rejects the run at some point, and a rotten or lost disk is outside its model. From
//! then on, its state is read from the servers. The counting is still done here, independently.

use super::super::compare::image_of;
use super::super::ids::Ids;
use super::super::state::{Entry, Follower, Image, Role, Server, Spec};
use super::latency::Latencies;
use granary::cluster::{ClusterEvent, ClusterView, Fact, NetworkSettings, NodeView};
use granary::ids::{NodeId, NodeSet};
use granary::log::wire::members_of;
use granary::log::{LogPosition, Members};
use granary::node::event::{CommitCause, MembersCause};
use granary::node::{self, Event, NodeSettings, RuleName, Rules};
use granary::play::Run;
use std::collections::{BTreeMap, BTreeSet};

pub struct Truth {
    pub spec: Spec,
    /// Whether the specification still follows the run.
    pub follows: bool,
    pub rules: Rules,
    pub network: NetworkSettings,
    pub latency: Latencies,
    /// Whether all invariants have held. After a violation, "committed" is ambiguous.
    pub is_safe: bool,
    /// The election that each server won last: its votes, its voters, and their two sets under joint consensus.
    pub won: BTreeMap<u64, (Ids, Ids, Option<[Ids; 2]>)>,
    /// The servers that a leader has ever removed.
    pub removed: BTreeSet<u64>,
    /// The server at which each request waits.
    pub waiting: BTreeMap<u64, u64>,
    /// The index and term of the last entry that a leader has committed, and the log up to it.
    top: (u64, u64),
    committed: Vec<Entry>,
    /// Each server's latest configuration.
    members: BTreeMap<u64, Ids>,
    had_rule_off: bool,
}

pub fn ids(nodes: NodeSet) -> Ids {
    nodes.iter().map(|node| node.0).collect()
}

fn sets_of(members: Members) -> Option<[Ids; 2]> {
    members.joint.map(|joint| [joint.old, joint.new].map(ids))
}

impl Truth {
    pub fn new(view: ClusterView<'_>) -> Self {
        let presets = view.setup().presets.iter();
        let top = presets.map(|it| (it.commit_index, it.log.term_at(it.commit_index))).max();
        let leaders = view.nodes().filter(|it| it.role() == Some(node::Role::Leader));
        let won = leaders.map(|it| (it.id().0, (ids(it.votes()), ids(it.members().voters), None)));
        Self {
            spec: Spec::new(view.setup(), view),
            follows: true,
            rules: view.rules(),
            network: view.setup().network,
            latency: Latencies::default(),
            is_safe: true,
            won: won.collect(),
            removed: BTreeSet::new(),
            waiting: BTreeMap::new(),
            top: top.map_or((0, 0), |(index, term)| (index.0, term.unwrap_or_default().0)),
            committed: Vec::new(),
            members: BTreeMap::new(),
            had_rule_off: false,
        }
    }

    pub fn step(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) -> Result<(), String> {
        self.rules = view.rules();
        let is_rot = |event: &ClusterEvent| matches!(event.fact, Fact::Rotted { .. });
        self.had_rule_off |= !self.rules.all_hold();
        self.follows &= !events.iter().any(is_rot);
        if self.follows
            && let Err(why) = self.spec.step(events, view)
        {
            demand!(self.had_rule_off, "the specification rejects the run: {why}");
            self.follows = false;
        }
        for event in events {
            if let Fact::LatencySet { links, ticks } = &event.fact {
                self.latency.set(links, *ticks, view.node_count() as u64);
            }
            if let Fact::Set(setting) = event.fact {
                setting.put_into(&mut NodeSettings::default(), &mut self.network, &mut 0);
            }
        }
        for (event, node) in events.iter().filter_map(|event| Some((event, event.node?))) {
            match &event.fact {
                Fact::Asked { request, .. } => _ = self.waiting.insert(request.0, node.0),
                Fact::Answered { request, .. } => _ = self.waiting.remove(&request.0),
                Fact::Node(decided) => self.note(node, decided, view),
                _ => {}
            }
        }
        if self.committed.len() as u64 != self.top.0 {
            self.find_committed(view);
        }
        Ok(())
    }

    fn note(&mut self, node: NodeId, event: &Event, view: ClusterView<'_>) {
        match *event {
            Event::Leader { term, votes, .. } => {
                if !self.follows {
                    self.spec.last_won_term = self.spec.last_won_term.max(term.0);
                }
                let members = view.node(node).map(NodeView::members).unwrap_or_default();
                self.members.insert(node.0, ids(members.all()));
                let all = !self.rules.is_on(RuleName::OnlyVotersCount);
                let voters = if all {
                    members.all().union([node].into_iter().collect())
                } else {
                    members.voters
                };
                let sets = sets_of(members).filter(|_| self.rules.is_on(RuleName::BothMajorities));
                self.won.insert(node.0, (ids(votes), ids(voters), sets));
            }
            Event::Configured { why, voters, learners, new_voters } => {
                let now = ids(voters.union(learners).union(new_voters.0.unwrap_or_default()));
                let before = self.members.insert(node.0, now.clone()).unwrap_or_default();
                if why == MembersCause::Appended {
                    self.removed.extend(before.iter().filter(|id| !now.contains(id)));
                }
            }
            Event::Commit { to, by: CommitCause::Counted { term, .. }, .. }
                if to.0 > self.top.0 =>
            {
                self.top = (to.0, term.0);
            }
            _ => {}
        }
    }

    fn find_committed(&mut self, view: ClusterView<'_>) {
        let (index, term) = self.top;
        let holder = view.nodes().find(|node| {
            node.log().term_at(granary::ids::Index(index)).is_some_and(|it| it.0 == term)
                && node.log().base().index.0 <= self.committed.len() as u64
        });
        if let Some(holder) = holder {
            let from = granary::ids::Index(self.committed.len() as u64 + 1);
            let more = holder.log().iter_from(from).take_while(|entry| entry.index.0 <= index);
            let more =
                more.map(|it| Entry { term: it.term.0, payload: it.payload.as_bytes().into() });
            self.committed.extend(more);
        }
    }

    /// Prepares to check the current moment.
    pub fn look(&mut self, run: &Run) {
        self.is_safe = run.checker().is_safe() && self.committed.len() as u64 == self.top.0;
        if !self.follows {
            let servers = run.view().nodes().map(|node| (node.id().0, self.read(node)));
            self.spec.servers = servers.collect();
        }
    }

    fn read(&self, seen: NodeView<'_>) -> Server {
        let mut known = self.committed.clone();
        let unknown = Entry { term: seen.log().base().term.0, payload: [].into() };
        known.resize(
            known.len().max(usize::try_from(seen.log().base().index.0).expect("small")),
            unknown,
        );
        let memory = image_of(seen, &known);
        let mut s = Server {
            id: seen.id().0,
            up: seen.is_up(),
            paused: seen.is_paused(),
            ..Server::default()
        };
        s.role = match seen.role() {
            Some(node::Role::Leader) => Role::Leader,
            Some(node::Role::Candidate) => Role::Candidate,
            Some(node::Role::PreCandidate) => Role::PreCandidate,
            _ => Role::Follower,
        };
        (s.voters, s.learners) = (ids(seen.members().voters), ids(seen.members().learners));
        (s.everyone, s.changed_at) =
            (s.voters.clone(), seen.pending_change().unwrap_or_default().0);
        s.joint = sets_of(seen.members());
        (s.votes, s.commit) = (ids(seen.votes()), seen.commit_index().0);
        s.own_match = seen.match_index(seen.id()).0;
        let outgoing = seen.raft().map(node::RaftNode::outgoing).unwrap_or_default();
        for peer in seen.members().all().union(outgoing).iter().filter(|_| s.role == Role::Leader) {
            let matched = seen.match_index(peer).0;
            s.followers.insert(peer.0, Follower { matched, ..Follower::default() });
        }
        s.store = seen.store().iter().map(|(key, it)| (key.to_vec(), it.value.to_vec())).collect();
        s.timer = seen.election_timer().map(|timer| (timer.left, timer.drawn));
        s.settings = seen.raft().map(|raft| *raft.settings()).unwrap_or_default();
        let durable = usize::try_from(seen.durable_index().0).expect("small").min(memory.log.len());
        s.disk.synced = Image { log: memory.log[..durable].to_vec(), ..memory.clone() };
        s.memory = memory;
        s
    }

    pub fn server(&self, node: NodeId) -> &Server {
        &self.spec.servers[&node.0]
    }

    pub fn servers_where(&self, is_true: impl Fn(&Server) -> bool) -> Ids {
        self.spec.servers.values().filter(|s| is_true(s)).map(|s| s.id).collect()
    }

    /// The live leader of the highest term.
    pub fn leader(&self) -> Option<&Server> {
        let leaders = self.spec.servers.values().filter(|s| s.up && s.role == Role::Leader);
        leaders.rev().max_by_key(|s| s.term())
    }

    /// A server's voters and learners; by its disk while it is down.
    pub fn members(&self, s: &Server) -> (Ids, Ids) {
        if s.up || !self.follows {
            return (s.voters.clone(), s.learners.clone());
        }
        let first = if s.came_later && s.disk.synced.covered == 0 {
            Ids::default()
        } else {
            s.everyone.clone()
        };
        named(&s.disk.synced.log).unwrap_or((first, Ids::default()))
    }

    /// The old and the new voters, if a server needs a majority of each; by its disk while it is down.
    pub fn separate_sets(&self, s: &Server) -> Option<[Ids; 2]> {
        if !self.rules.is_on(RuleName::BothMajorities) {
            return None;
        }
        if s.up || !self.follows {
            return s.joint.clone();
        }
        sets_of(s.disk.synced.log.iter().rev().find_map(|entry| members_of(&entry.payload))?)
    }

    /// The servers whose votes and copies count for a server with these members.
    pub fn counting(&self, id: u64, (voters, learners): (Ids, Ids)) -> Ids {
        if self.rules.is_on(RuleName::OnlyVotersCount) {
            return voters;
        }
        voters.iter().chain(learners.iter()).chain([&id]).copied().collect()
    }

    /// Whether a majority is more than half of all voters, which a rule that is off can change.
    pub fn has_usual_majorities(&self) -> bool {
        self.rules.is_on(RuleName::Majority) && self.rules.is_on(RuleName::AliveOrNot)
    }

    /// The highest index that a leader has committed.
    pub fn committed_index(&self) -> u64 {
        self.top.0
    }

    pub fn is_committed(&self, at: LogPosition) -> bool {
        let place = usize::try_from(at.index.0 - 1).expect("small");
        self.committed.get(place).is_some_and(|entry| entry.term == at.term.0)
    }

    /// Whether the last committed configuration names a server.
    pub fn is_committed_member(&self, node: NodeId) -> bool {
        let Some((voters, learners)) = named(&self.committed) else {
            return self.server(NodeId(1)).everyone.contains(&node.0) && self.follows;
        };
        voters.contains(&node.0) || learners.contains(&node.0)
    }

    /// Whether a server's log is behind the committed one.
    pub fn lacks_committed(&self, s: &Server) -> bool {
        (image(s).last_term(), image(s).last_index()) < (self.top.1, self.top.0)
    }
}

/// Term, vote and log of a server: in memory, or on disk while it is down.
pub fn image(s: &Server) -> &Image {
    if s.up { &s.memory } else { &s.disk.synced }
}

/// The latest configuration in a log.
pub fn named(log: &[Entry]) -> Option<(Ids, Ids)> {
    let members = log.iter().rev().find_map(|entry| members_of(&entry.payload))?;
    Some((ids(members.voters), ids(members.learners)))
}
