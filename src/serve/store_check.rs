//! Compares this server's store with the voters' stores, when a link comes up and every [`PERIOD`].
//!
//! Raft takes two entries with the same index and term to be equal. After a server has run from an old copy of its folder,
//! that may be false, and then nothing in the protocol would ever notice the difference.
//!
//! A round has three steps, of which the first and the last run in threads:
//!
//! 1. The server keeps a copy of its store, and asks each voter for the hash of that voter's current store.
//! 2. It waits until it has applied as many entries as those voters had.
//! 3. It applies these entries to the copy, and compares the hashes at each voter's index.
//!
//! Once it has seen a difference, the server is in doubt until a majority shares its hash. It exits if too few
//! reachable voters are left to form that majority.

use super::Notifier;
use super::identity::Difference;
use super::mailbox::{Mailbox, in_background};
use super::peers::admin_call::{AdminRequest, StoreHash};
use super::peers::dialer::Dialer;
use super::peers::handshake::{Call, CallReply, Caller};
use super::peers::links::Links;
use super::replica::Replica;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::RaftLog;
use crate::raft::node::{RaftNode, Rules};
use crate::raft::server::server::replay;
use crate::raft::state::Store;
use anyhow::Result;
use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

const PERIOD: Duration = Duration::from_secs(30);
/// The period after a round that could not compare with every voter.
const RETRY_PERIOD: Duration = Duration::from_secs(5);
/// The period while there is a difference.
const DIFFERENCE_PERIOD: Duration = Duration::from_millis(250);
/// How long a voter may take to answer. Its first hash reads its whole store.
const HASH_TIMEOUT: Duration = Duration::from_secs(30);
/// How often a voter that is behind is asked in one round. A follower learns the commit index with the next heartbeat.
const ATTEMPTS: u32 = 5;

#[derive(Debug)]
pub struct StoreCheck {
    stage: Stage,
    next_round_at: Instant,
    /// The peers that could be asked when the last round began.
    known_peers: NodeSet,
    doubt: Option<Doubt>,
    /// The voters whose stores differed in the last round.
    differing: NodeSet,
    mailbox: Mailbox<Result<Step>>,
    notifier: Notifier,
}

/// A difference that no majority has settled in this server's favour.
#[derive(Clone, Copy, Debug)]
struct Doubt {
    difference: Difference,
    since: Instant,
}

#[derive(Debug)]
enum Stage {
    Idle,
    InThread,
    /// Step 2.
    Applying {
        round: Box<Round>,
        deadline: Instant,
    },
}

/// The result of a thread.
#[derive(Debug)]
pub enum Step {
    Asked(Box<Round>),
    Compared(Comparison),
}

#[derive(Debug)]
pub struct Round {
    /// This server's store, after it had applied `index`.
    store: Store,
    index: Index,
    asked: NodeSet,
    /// The answers that have a hash, in the order of their indexes.
    hashes: Vec<StoreHash>,
}

#[derive(Debug)]
pub struct Comparison {
    asked: NodeSet,
    agreeing: NodeSet,
    differences: Vec<Difference>,
}

impl StoreCheck {
    pub fn new(mailbox: Mailbox<Result<Step>>, notifier: Notifier) -> Self {
        Self {
            stage: Stage::Idle,
            next_round_at: Instant::now(),
            known_peers: NodeSet::EMPTY,
            doubt: None,
            differing: NodeSet::EMPTY,
            mailbox,
            notifier,
        }
    }

    /// Answers a peer's [`AdminRequest::StoreHash`], in a thread.
    pub fn answer(&mut self, mut stream: TcpStream, caller: Caller, replica: &Replica) {
        let Call::Admin(AdminRequest::StoreHash { index_min, has_seen_difference }) = caller.call
        else {
            return;
        };
        if has_seen_difference {
            self.next_round_at = self.next_round_at.min(Instant::now());
        }
        let server = replica.node().id().0;
        let index = replica.node().applied_index().0;
        let store = (index >= index_min).then(|| replica.store().clone());
        in_background(move || {
            let hash = store.map(|store| store.hash());
            // The caller notices a failure, and asks again.
            let _ = caller
                .answer(&mut stream, &CallReply::StoreHash(StoreHash { server, index, hash }));
        });
    }

    /// Begins a round if one is due, or ends the wait for entries.
    pub fn advance(&mut self, replica: &Replica, links: &Links) {
        let node = replica.node();
        let peers = links.comparable().intersection(node.members().voters);
        self.known_peers = self.known_peers.intersection(peers);
        let now = Instant::now();
        self.stage = match std::mem::replace(&mut self.stage, Stage::InThread) {
            Stage::Idle if self.is_round_due(node, peers) => {
                self.begin_round(replica, links, peers);
                Stage::InThread
            }
            Stage::Applying { round, deadline } if round.is_applied_by(node) || now >= deadline => {
                let (log, applied, rules) =
                    (node.log().clone(), node.applied_index(), node.rules());
                let compare = move || Ok(Step::Compared(round.compare(&log, applied, rules)));
                self.mailbox.spawn(compare, std::convert::identity);
                Stage::InThread
            }
            unchanged => unchanged,
        };
    }

    fn is_round_due(&self, node: &RaftNode, peers: NodeSet) -> bool {
        // After a start, the store is the snapshot's until an entry of the current term is committed.
        let is_current = node.log().term_at(node.applied_index()) == Some(node.hard_state().term);
        let has_something_to_compare = self.doubt.is_some() || (is_current && !peers.is_empty());
        let is_time = Instant::now() >= self.next_round_at || peers != self.known_peers;
        // With a rule of Raft switched off, stores are expected to differ.
        node.rules().all_hold() && has_something_to_compare && is_time
    }

    fn begin_round(&mut self, replica: &Replica, links: &Links, peers: NodeSet) {
        self.known_peers = peers;
        self.next_round_at = Instant::now() + PERIOD;
        let store = replica.store().clone();
        let index = replica.node().applied_index();
        let has_seen_difference = self.doubt.is_some() || !self.differing.is_empty();
        let call = Call::Admin(AdminRequest::StoreHash { index_min: index.0, has_seen_difference });
        let dialers: Vec<_> = peers.iter().filter_map(|id| Some((id, links.dialer(id)?))).collect();
        let ask_all = move || {
            let mut hashes: Vec<_> =
                dialers.iter().filter_map(|(id, dialer)| ask(*id, dialer, &call)).collect();
            hashes.sort_by_key(|answer| answer.index);
            Ok(Step::Asked(Box::new(Round { store, index, asked: peers, hashes })))
        };
        self.mailbox.spawn(ask_all, std::convert::identity);
    }

    /// Takes the result of a thread. Returns a difference if this server must exit because of it.
    pub fn on_step(
        &mut self,
        step: Result<Step>,
        node: &RaftNode,
        links: &Links,
    ) -> Option<Difference> {
        self.stage = Stage::Idle;
        match step {
            Ok(Step::Asked(round)) => {
                self.stage = Stage::Applying { round, deadline: Instant::now() + links.timeout() };
            }
            Ok(Step::Compared(comparison)) => return self.judge(&comparison, node, links),
            // No thread could be started, so the next round tries again.
            Err(_) => {}
        }
        None
    }

    fn judge(
        &mut self,
        comparison: &Comparison,
        node: &RaftNode,
        links: &Links,
    ) -> Option<Difference> {
        let now = Instant::now();
        let mut differing = NodeSet::EMPTY;
        for difference in &comparison.differences {
            let peer = NodeId(difference.peer);
            differing.insert(peer);
            self.doubt.get_or_insert(Doubt { difference: *difference, since: now });
            if !self.differing.contains(peer) {
                self.notifier
                    .warn(format!("{} has {difference}, and asks the other voters", node.id()));
            }
        }
        self.differing = differing;

        let members = node.members();
        let is_majority_with_self = |mut servers: NodeSet| {
            servers.insert(node.id());
            servers.intersection(members.voters).len() >= members.majority()
        };
        if is_majority_with_self(comparison.agreeing) {
            self.doubt = None;
        }
        if self.doubt.is_some() || !differing.is_empty() {
            self.next_round_at = now + DIFFERENCE_PERIOD;
        } else if comparison.agreeing != comparison.asked {
            self.next_round_at = self.next_round_at.min(now + RETRY_PERIOD);
        }
        // The delay lets voters connect that are just starting, and lets the other side see the difference too.
        let doubt = self.doubt.filter(|doubt| now - doubt.since >= 2 * links.timeout())?;
        // A voter of an earlier release gives no hash, but decides the matter once it is upgraded.
        let may_agree = links.reachable().union(comparison.asked).difference(differing);
        if is_majority_with_self(may_agree) { None } else { Some(doubt.difference) }
    }
}

impl Round {
    fn is_applied_by(&self, node: &RaftNode) -> bool {
        self.hashes.iter().all(|answer| answer.index <= node.applied_index().0)
    }

    /// Compares the hashes up to `applied`, except those that need entries which a snapshot has replaced.
    fn compare(mut self, log: &RaftLog, applied: Index, rules: Rules) -> Comparison {
        let mut comparison =
            Comparison { asked: self.asked, agreeing: NodeSet::EMPTY, differences: Vec::new() };
        for StoreHash { server, index, hash } in self.hashes {
            while self.index < Index(index).min(applied)
                && let Some(entry) = log.entry(self.index.next())
            {
                replay(&mut self.store, rules, entry);
                self.index = entry.index;
            }
            if self.index.0 != index {
                break;
            }
            if hash == Some(self.store.hash()) {
                comparison.agreeing.insert(NodeId(server));
            } else {
                comparison.differences.push(Difference { peer: server, index });
            }
        }
        comparison
    }
}

/// Asks a voter for its hash. Returns `None` if it gives none.
fn ask(peer: NodeId, dialer: &Dialer, call: &Call) -> Option<StoreHash> {
    let pause = dialer.timeout / ATTEMPTS;
    for _ in 0..ATTEMPTS {
        match dialer.call_and_wait(call, HASH_TIMEOUT) {
            Ok((_, CallReply::StoreHash(answer))) if answer.server == peer.0 => {
                if answer.hash.is_some() {
                    return Some(answer);
                }
            }
            _ => return None,
        }
        thread::sleep(pause);
    }
    None
}
