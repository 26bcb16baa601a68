//! Random runs with leases and with reads at followers. `GRANARY_SEEDS=100000 cargo test --release mutations::reads` runs more.
//!
//! A stale read raises an alarm only if a client happens to ask in time. So each run is also replayed under a [`Witness`],
//! which checks after every step that no read *could* be stale.

use super::fuzzer::assert_saved_ends_as;
use super::{describe, run_in_parallel};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use granary::cluster::action::{Action, NodeAction, Request};
use granary::cluster::event::{Outcome, RequestId, Setting};
use granary::cluster::{
    Cluster, ClusterEvent, ClusterView, EventBuffer, Fact, NodeView, Plan, PlanStatus,
};
use granary::fuzz::{FaultKind, FuzzOptions, StopCondition, Swarm, run_case, run_seed};
use granary::ids::{Index, NodeId, Term};
use granary::node::{Event, RaftNode, ReadBasis, Role, RuleName, Rules};
use granary::play::parse_play;
use granary::session::{BUDGET, Observer, run_play, shipped_play};
use std::collections::BTreeMap;
use std::env;

const LEASE_RULES: [RuleName; 3] =
    [RuleName::LeaseFromSending, RuleName::PromiseSurvivesRestart, RuleName::TransferEndsLease];

const SWITCHES: &[&str] = &[
    "switch of prevote",
    "switch of checkquorum",
    "switch of heartbeat",
    "switch of backtrack",
    "switch of snapshot",
    "switch of election",
];

/// What the runs with leases must include.
const LEASE_SITUATIONS: &[&str] = &[
    "read by lease",
    "read by lease under C_old,new",
    "read that waits at a leader",
    "campaign during a lease",
    "election while an older leader leads",
    "vote request against a promise",
    "restart during a lease",
    "transfer during a lease",
    "change of members during a lease",
    "switch of lease",
];

/// What the runs with reads at followers must include.
const FOLLOWER_SITUATIONS: &[&str] = &[
    "read at a follower",
    "read at a learner",
    "read at a follower under C_old,new",
    "read at a follower that installs a snapshot",
    "read at a follower that is refused later",
    "read at a follower that ends as unknown",
    "read at a follower that times out",
    "switch of followerreads",
];

#[test]
fn no_lease_outlives_a_newer_leaders_election() {
    let options =
        |seed| FuzzOptions { leases: true, follower_reads: seed % 3 == 0, ..varied(seed) };
    assert_sound(options, &[LEASE_SITUATIONS, SWITCHES].concat());
}

/// These runs have no leases, so they have clock faults as well.
#[test]
fn every_read_at_a_follower_ends_and_none_is_stale() {
    let options = |seed| FuzzOptions { follower_reads: true, ..varied(seed) };
    assert_sound(options, &[FOLLOWER_SITUATIONS, SWITCHES].concat());
}

#[test]
fn the_witness_objects_to_the_play_of_each_rule_and_only_without_it() {
    let lease_rules = LEASE_RULES.map(|rule| (rule, "holds a lease"));
    for (rule, text) in lease_rules.into_iter().chain([(RuleName::FollowerAppliesFirst, "stale")]) {
        let shipped = shipped_play(&format!("rules/{rule}")).expect("each rule has a play");
        let play = parse_play(shipped.text).expect("a shipped play is a play");
        let (mut broken, mut mended) = (Witness::default(), Witness::default());
        run_play(&play, BUDGET, &mut broken);
        run_play(&play.with_all_rules_on(), BUDGET, &mut mended);
        assert!(broken.objection.is_some_and(|it| it.contains(text)), "{rule}");
        assert_eq!(mended.objection, None, "{rule}");
    }
}

/// Otherwise the random runs would be too tame to test the lease.
#[test]
fn without_a_rule_of_leases_a_lease_outlives_an_election_in_some_random_run() {
    for rule in LEASE_RULES {
        let objects = |seed: &u64| {
            let options =
                FuzzOptions { rules: Rules::ALL.with(rule, false), ..FuzzOptions::default() };
            witness_run(*seed, &options).objection.is_some_and(|it| it.contains("holds a lease"))
        };
        let seed = (0..1000).find(objects);
        println!("{rule}: seed {seed:?}");
        assert!(seed.is_some(), "{rule}");
    }
}

#[test]
fn only_runs_that_ask_for_them_have_leases_follower_reads_switches_or_latency() {
    for seed in 0..50 {
        let Swarm { setup, recurring, .. } = Swarm::of(seed, &varied(seed));
        assert!(!setup.node.lease && !setup.node.follower_reads);
        let is_added = |fault| {
            matches!(fault, FaultKind::Switches | FaultKind::LeaseRace | FaultKind::Latency)
        };
        assert!(!recurring.iter().any(|(fault, _)| is_added(*fault)), "{recurring:?}");
    }
}

#[test]
fn a_run_ends_the_same_when_it_is_replayed_or_saved() {
    for seed in 0..12 {
        let options = FuzzOptions { leases: true, follower_reads: true, ..varied(seed) };
        let outcome = run_seed(seed, &options, &StopCondition::Any);
        assert_eq!(run_case(&outcome.case, &StopCondition::Any), outcome.ending, "seed {seed}");
        assert_saved_ends_as(&outcome.case, &outcome.ending, &format!("seed {seed}"));
        let is_clock_fault = |action: &&Action| {
            use NodeAction::{Clock, Elect, Pause, Tick, Timeout, Wipe};
            matches!(
                action,
                Action::Node(_, Clock(_) | Elect | Pause | Tick(_) | Timeout(_) | Wipe)
            )
        };
        assert_eq!(outcome.case.fault_actions.iter().find(is_clock_fault), None, "seed {seed}");
    }
}

/// Every other run is without pipelining, and every other pair has joint consensus.
fn varied(seed: u64) -> FuzzOptions {
    let rules = Rules::ALL.with_pipelining(seed.is_multiple_of(2));
    FuzzOptions { rules, joint: seed % 4 >= 2, ..FuzzOptions::default() }
}

fn assert_sound(options: impl Fn(u64) -> FuzzOptions + Sync, situations: &[&str]) {
    let seeds = env::var("GRANARY_SEEDS").map(|seeds| seeds.parse().expect("a number of seeds"));
    let seeds = seeds.unwrap_or(short_or_long(200, 2000));
    let (mut counts, mut objections) = (BTreeMap::<_, u64>::new(), Vec::new());
    for witness in run_in_parallel(0..seeds, |seed| witness_run(seed, &options(seed))) {
        objections.extend(witness.objection);
        for (situation, count) in witness.counts {
            *counts.entry(situation).or_default() += count;
        }
    }
    println!("{seeds} runs: {counts:#?}");
    let first: Vec<_> = objections.iter().take(5).map(String::as_str).collect();
    assert!(first.is_empty(), "{} runs fail:\n{}", objections.len(), first.join("\n\n"));
    let missing: Vec<_> = situations.iter().filter(|it| !counts.contains_key(*it)).collect();
    assert!(missing.is_empty(), "never seen: {missing:?}");
}

/// Runs a seed, and replays it under a witness. An alarm of the run is an objection too.
fn witness_run(seed: u64, options: &FuzzOptions) -> Witness {
    let outcome = run_seed(seed, options, &StopCondition::Any);
    let mut cluster = Cluster::new(outcome.case.setup.clone());
    let (mut witness, mut buffer) = (Witness::default(), EventBuffer::default());
    for action in &outcome.ending.done {
        let Ok(mut plan) = Plan::new(action, &cluster) else { continue };
        let mut guard = LoopGuard::for_steps("the end of the action");
        while plan.advance(&mut cluster, &mut buffer) == Ok(PlanStatus::More) {
            guard.count();
            witness.stepped(&buffer.events, cluster.view());
            buffer.clear();
        }
    }
    let alarm = outcome.ending.alarms.first().map(ToString::to_string);
    let objection = witness.objection.take().or(alarm);
    witness.objection = objection.map(|it| format!("seed {seed}: {it}: {}", describe(&outcome)));
    witness
}

/// A read that has not been answered yet.
struct OpenRead {
    node: NodeId,
    /// The highest commit index that any server had reached when the client asked.
    committed: Index,
    /// The tick of the server's clock by which it must have ended, unless the server led when it was asked.
    deadline: Option<u64>,
    has_waited: bool,
}

/// Checks every step of a run against what leases and reads promise, and counts the situations that test them.
#[derive(Default)]
struct Witness {
    objection: Option<String>,
    counts: BTreeMap<&'static str, u64>,
    highest_elected: Term,
    highest_commit: Index,
    /// Whether some leader held a lease before this step.
    was_leased: bool,
    reads: BTreeMap<RequestId, OpenRead>,
}

impl Observer for Witness {
    fn stepped(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        for event in events {
            match event.node.and_then(|node| view.node(node)) {
                Some(node) => self.observe_server(&event.fact, node, view),
                None => self.observe_switch(&event.fact, view),
            }
        }
        self.check_leases(view);
        self.check_deadlines(view);
    }
}

impl Witness {
    fn count(&mut self, situation: &'static str, has_happened: bool) {
        if has_happened {
            *self.counts.entry(situation).or_default() += 1;
        }
    }

    fn object(&mut self, view: ClusterView<'_>, text: &str) {
        self.objection.get_or_insert_with(|| format!("at tick {}, {text}", view.now()));
    }

    fn check_leases(&mut self, view: ClusterView<'_>) {
        self.was_leased = false;
        for node in view.nodes().filter(|node| node.raft().and_then(RaftNode::lease).is_some()) {
            self.was_leased = true;
            let (id, term, newer) = (node.id(), node.hard_state().term, self.highest_elected);
            if term < newer {
                self.object(
                    view,
                    &format!("{id} holds a lease in term {term}, after {newer} was won"),
                );
            }
        }
    }

    fn check_deadlines(&mut self, view: ClusterView<'_>) {
        let mut overdue = None;
        for (request, read) in &mut self.reads {
            read.has_waited = true;
            let clock = view.node(read.node).map(NodeView::local_ticks);
            if read.deadline.is_some() && clock > read.deadline {
                overdue = Some(*request);
            }
        }
        if let Some(request) = overdue {
            self.object(view, &format!("the read {request} has outlasted the longest timeout"));
        }
    }

    fn observe_server(&mut self, fact: &Fact, node: NodeView<'_>, view: ClusterView<'_>) {
        match fact {
            Fact::Node(event) => self.observe_decision(event, node, view),
            Fact::Restarted { .. } => self.count("restart during a lease", self.was_leased),
            Fact::Asked { request, what: Request::Read { .. } } => {
                let deadline = (node.role() != Some(Role::Leader)).then(|| deadline_at(node, view));
                let committed = self.highest_commit;
                let read = OpenRead { node: node.id(), committed, deadline, has_waited: false };
                self.reads.insert(*request, read);
            }
            Fact::Answered { request, outcome } => {
                if let Some(read) = self.reads.remove(request) {
                    self.observe_answer(&read, outcome, node, view);
                }
            }
            _ => {}
        }
    }

    fn observe_decision(&mut self, event: &Event, node: NodeView<'_>, view: ClusterView<'_>) {
        match *event {
            Event::Leader { term, .. } => {
                self.highest_elected = self.highest_elected.max(term);
                let leaders = view.nodes().filter(|it| it.role() == Some(Role::Leader)).count();
                self.count("election while an older leader leads", leaders > 1);
            }
            Event::Commit { to, .. } => self.highest_commit = self.highest_commit.max(to),
            Event::Campaign { .. } => self.count("campaign during a lease", self.was_leased),
            Event::HandedOver { .. } => self.count("transfer during a lease", self.was_leased),
            Event::Configured { .. } => {
                self.count("change of members during a lease", self.was_leased);
            }
            Event::Installed { .. } => {
                let is_reading = self.reads.values().any(|read| read.node == node.id());
                self.count("read at a follower that installs a snapshot", is_reading);
            }
            Event::RequestIgnored { .. } | Event::PromiseKept { .. } => {
                let has_promised = node.raft().and_then(RaftNode::promise).is_some();
                self.count("vote request against a promise", has_promised);
            }
            _ => {}
        }
    }

    fn observe_answer(
        &mut self,
        read: &OpenRead,
        outcome: &Outcome,
        node: NodeView<'_>,
        view: ClusterView<'_>,
    ) {
        let is_joint = node.members().joint.is_some();
        let Outcome::Seen { applied, proof, .. } = *outcome else {
            if let Some(deadline) = read.deadline {
                let is_unknown = matches!(outcome, Outcome::Unknown(_));
                self.count("read at a follower that ends as unknown", is_unknown);
                self.count("read at a follower that times out", node.local_ticks() == deadline);
                self.count(
                    "read at a follower that is refused later",
                    !is_unknown && read.has_waited,
                );
            }
            return;
        };
        if applied < read.committed {
            let (id, committed) = (node.id(), read.committed);
            self.object(
                view,
                &format!("{id}'s read at #{applied} is stale: #{committed} was committed"),
            );
        }
        if read.deadline.is_some() {
            self.count("read at a follower", node.role() == Some(Role::Follower));
            self.count("read at a learner", node.role() == Some(Role::Learner));
            self.count("read at a follower under C_old,new", is_joint);
        } else {
            let is_by_lease = proof.is_some_and(|it| {
                matches!(it.basis, ReadBasis::Lease { .. }) && !it.answered.is_empty()
            });
            self.count("read by lease", is_by_lease);
            self.count("read by lease under C_old,new", is_by_lease && is_joint);
            self.count("read that waits at a leader", read.has_waited);
        }
    }

    fn observe_switch(&mut self, fact: &Fact, view: ClusterView<'_>) {
        let Fact::Set(setting) = fact else { return };
        let situation = match setting {
            Setting::PreVote(_) => "switch of prevote",
            Setting::CheckQuorum(_) => "switch of checkquorum",
            Setting::Heartbeat(_) => "switch of heartbeat",
            Setting::Backtrack(_) => "switch of backtrack",
            Setting::Snapshot(_) => "switch of snapshot",
            Setting::Lease(_) => "switch of lease",
            Setting::FollowerReads(_) => "switch of followerreads",
            Setting::Election(_) => "switch of election",
            _ => return,
        };
        self.count(situation, true);
        if matches!(setting, Setting::Election(_)) {
            // The reads that wait may go by either timeout.
            for read in self.reads.values_mut().filter(|read| read.deadline.is_some()) {
                read.deadline =
                    read.deadline.max(view.node(read.node).map(|it| deadline_at(it, view)));
            }
        }
    }
}

/// The tick of a server's clock at which the longest election timeout from now is over.
fn deadline_at(node: NodeView<'_>, view: ClusterView<'_>) -> u64 {
    node.local_ticks() + view.setup().node.election_ticks.map_or(20, |(_, max)| max)
}
