//! Raft, explained for readers who do not know the paper, and the state machine that implements it. Use [`RaftNode`]
//! directly to replicate a state machine of your own, or to study one node without a disk or a network.
//!
//! # The problem
//!
//! A single server that keeps your data can fail. So several keep it, and as long as they apply the same commands in
//! the same order, they hold the same data. All they have to agree on is a list of commands, the *log*.
//!
//! That is hard for one reason: a server that does not answer may have crashed, or be slow, or the network may have
//! lost its answer, and there is no way to tell which. Messages arrive late, twice, out of order or never. A crashed
//! server may come back with what is on its disk and nothing else. Raft keeps the logs consistent through all of this.
//! It makes progress while more than half of the servers are up and connected; with fewer it waits, but is never wrong.
//!
//! # The idea
//!
//! One server at a time is the **leader**. Clients send it their commands, it alone decides on their order, and the
//! others, its **followers**, copy its log. That is the easy half. The other half is to replace a leader that has
//! gone silent, without losing anything that it has promised.
//!
//! Two things make this work:
//!
//! - **Majorities overlap.** Every decision takes more than half of the servers. Any two majorities have a server in
//!   common, so whatever one majority has decided, some server in the next one knows.
//! - **Terms** tell old from new. Time is divided into terms 1, 2, 3, ..., each with at most one leader. Every message
//!   carries its sender's term. A server that sees a higher term adopts it and becomes a follower. A request from a
//!   lower term is rejected, and the reply carries the higher term. So a leader that was cut off, and does not know
//!   that it has been replaced, finds out from the first reply.
//!
//! # Electing a leader (§5.2)
//!
//! A leader sends heartbeats. A follower that hears none for its *election timeout* assumes that the leader is down. It
//! becomes a **candidate**: it begins the next term, votes for itself and asks the others for their votes. With a
//! majority it leads. A server has one vote in a term, so two candidates cannot both have a majority.
//!
//! They can both fail, if the votes are split. Then a timeout ends that term too, and the next begins. Timeouts are
//! drawn at random, so soon one candidate is early enough to win alone.
//!
//! # Copying the log (§5.3)
//!
//! An entry is a command with its position in the log, the *index*, and the term of the leader that appended it. The
//! leader sends entries in `AppendEntries`, and names the entry just before them. A follower accepts them only if it
//! has that entry, with the same index and term. If not, it rejects them, and the leader tries again from an earlier
//! entry. Once they find where the logs agree, the leader's entries replace any conflicting ones after that point.
//!
//! In the paper, a leader sends an entry again and again until the follower acknowledges it. By default, this leader
//! *pipelines* instead ([`Rules::with_pipelining`]): it sends each entry once, and the same check repairs what the network
//! loses. A heartbeat names the entry before the next one to be sent. A follower that lacks it rejects the heartbeat, and is
//! sent what it is missing.
//!
//! This small check gives a strong guarantee, which the paper calls *Log Matching*: if two logs have an entry with the
//! same index and term, they are identical up to there. Each entry was accepted only after the right predecessor, and
//! so on back to the start.
//!
//! # When an entry is safe (§5.4)
//!
//! Once a majority has an entry of the leader's own term on disk, the entry is **committed**, and with it all before
//! it. It will never be lost. The leader applies the command and answers the client. The others learn of it from the
//! next `AppendEntries`, which says how far the log is committed, and apply it too.
//!
//! Why can no later leader lack it (*Leader Completeness*)? A server votes only for a candidate whose log is *at least
//! as up-to-date* as its own: it ends in a higher term, or in the same term and is not shorter. A later winner has the
//! votes of a majority, so one of its voters has the committed entry. That voter had it when it voted: afterwards, in
//! the higher term, it would have rejected the old leader's append. And a log with that entry has all before it. If
//! both logs end in the same term, one leader wrote both ends, and the longer log has everything that the shorter one
//! has. If the winner's log ends in a higher term, the leader of that term wrote its end, and that leader already had
//! the committed entry, for the same reason.
//!
//! The words "of the leader's own term" are easily overlooked. Here are the terms of the entries in five logs (Figure
//! 8):
//!
//! ```text
//!            index   1  2  3
//!     s1, leader     1  2  4     has just copied its old entry 2 to s3
//!     s2             1  2
//!     s3             1  2
//!     s4             1
//!     s5             1  3        last entry of term 3, above 2
//! ```
//!
//! Entry 2 of term 2 is on three of five servers. But if s1 crashes now, s5 can win with the votes of s2, s3 and s4,
//! since its last entry has the higher term, and replace it everywhere. So s1 must not commit entry 2 by counting its
//! copies. It waits until a majority has entry 3, of its own term 4: then s5 cannot win any more, and entries 2 and 3
//! are safe together. That is also why a new leader begins with an entry that does nothing. The plays `figure-8` and
//! `figure-8-saved` show both endings.
//!
//! # Disks
//!
//! A server that forgets its vote in a crash can vote twice, and a term may get two leaders. So term, vote and
//! entries are on disk *before* others hear of them: each message names the save that it waits for. Only a leader's
//! messages do not wait. Its term has been on disk since it asked for votes, its followers write in parallel with it,
//! and it counts its own copy of an entry only once that is on disk.
//!
//! # Disruptive servers and isolated leaders
//!
//! So far, a server that is cut off starts one term after another. When it comes back, its high term deposes a healthy
//! leader. And a leader that is cut off from the majority does not notice: it accepts commands that it cannot commit.
//! Two settings fix this (`prevote.rs`). With *pre-vote* a server first asks who would vote for it, and a server that
//! hears from a leader says no. With *check-quorum* a leader steps down if no majority has replied for an election
//! timeout, and a server that hears from a leader ignores vote requests.
//!
//! # Clients that read, and clients that ask twice (§8)
//!
//! A read can be an entry like a write. It can also do without one, if the leader knows that its store is current
//! (`read.rs`): an entry of its own term is committed, and a majority has answered a heartbeat that it sent after the
//! client asked. And a client that gets no answer retries. So it may number its commands, and the store remembers the
//! last one that it applied for each client ([`crate::raft::state`]).
//!
//! # Logs that do not grow for ever (§7)
//!
//! Once entries are applied, only the resulting state matters. So a server may save that state in a *snapshot*, and
//! delete the entries (`snapshot.rs`). It remembers the index and term of the last one, to check the next append
//! against. A follower that still needs a deleted entry gets the snapshot, which replaces its log and store. If its log
//! already has that last entry, the follower keeps its log and store instead.
//!
//! # Changing the servers (§6)
//!
//! The set of members is a log entry too, and each server uses the latest one that it has, committed or not
//! (`membership.rs`). The next change waits until this one is committed. If it adds or removes only one server, any
//! majority before it and any majority after it have a server in common. A new server can first copy the log as a
//! **learner**, which does not count towards a majority, and then get its vote.
//!
//! If several servers change at once, an old and a new majority may have no server in common. So such a change takes two
//! entries (`joint.rs`). The first names the old voters and the new, and under it every decision needs a majority of
//! each set. This is **joint consensus**. Once that entry is committed, the leader appends the second, which names only
//! the new voters.
//!
//! # The code
//!
//! A *node* is Raft alone; a *server* is a node with its store and its disk. A *peer* is any other node of the cluster,
//! and a *voter* is one that counts towards a majority. The state in Figure 2 of the paper is here:
//!
//! | Figure 2 | here |
//! |---|---|
//! | `currentTerm`, `votedFor`, `log[]` | [`RaftNode::hard_state`], [`RaftNode::log`] |
//! | `commitIndex`, `lastApplied` | [`RaftNode::commit_index`], [`RaftNode::applied_index`] |
//! | `nextIndex[]`, `matchIndex[]` | [`progress::Progress`], one for each peer |
//!
//! ```text
//!      one tick ─────────┐                     ┌──▶ a save: term, vote, entries    (one write, to be synced)
//!      one message ──────┤    ┌──────────┐     ├──▶ messages, each with the save that it waits for
//!      one command ──────┼───▶│ RaftNode │─────┤
//!      "save N is        │    └──────────┘     ├──▶ entries to apply, in order
//!       durable now" ────┘                     └──▶ events: what happened or was refused, and why
//! ```
//!
//! [`RaftNode`] is a pure state machine: no clock, no disk, no network, no random generator of its own. So a run can be
//! repeated, and a test can put any message at any moment:
//!
//! ```
//! use granary::rng::{SeededRng, Purpose};
//! use granary::ids::{NodeId, NodeSet, Term};
//! use granary::log::{Config, LogPosition};
//! use granary::node::{Effects, NodeConfig, NodeSettings, RaftNode, Rules};
//! use granary::storage::Recovered;
//! use granary::transport::{Envelope, Message, RequestVote};
//!
//! let (s1, s2, s3) = (NodeId(1), NodeId(2), NodeId(3));
//! let config = Config { voters: NodeSet::first(3) };
//! let (settings, rules) = (NodeSettings::default(), Rules::ALL);
//! let node_config = NodeConfig { id: s1, config, settings, rules, forced_timeout: None };
//! let mut rng = SeededRng::new(1, Purpose::Timers, 1, 1);
//! let mut node = RaftNode::start(node_config, Recovered::default(), &mut rng);
//!
//! // Two candidates ask for a vote in term 1. The first gets it.
//! let mut effects = Effects::default();
//! for from in [s2, s3] {
//!     effects.clear();
//!     let message = Message::RequestVote(RequestVote { last: LogPosition::default() });
//!     node.receive(&Envelope { from, to: s1, term: Term(1), message }, &mut rng, &mut effects);
//! }
//! assert_eq!(node.hard_state().vote, Some(s2));
//! ```
//!
//! A write takes this path:
//!
//! ```text
//!     leader      propose             appends entry 5 to its own log and has it saved
//!                 send_entries        sends it to each peer, with index and term of entry 4
//!     follower    on_append_entries   has the same entry 4: appends 5, and answers once its disk has it
//!     leader      on_accepted         records in `Progress` that the follower has everything up to 5
//!                 advance_commit      a majority has entry 5, and it is of the leader's own term: it is committed
//!                 finish              hands it out to be applied; the server applies it and answers the client
//!     follower    commit_to           learns of it with the next `AppendEntries`, and applies it too
//! ```
//!
//! Read `raft_node` first: the inputs and the changes of role, with `timer` for the election timer and `receiving` for
//! the check of each message's term. Then `elections`, `follower`, `leader` with `progress`, and `committing`. Then
//! the extensions: `transfer`, `prevote`, `check_quorum`, `read`, `promise`, `lease`, `follower_reads`, `membership`, `joint`
//! and `snapshot`.
//!
//! Whatever Raft allows or forbids is decided in `rules`, one small function per rule, and every rule can be switched off
//! to see what breaks. Whatever takes a majority is counted in a [`Tally`], and only `quorum` says whether that is enough.
//! [`Effects`] is the output, and [`crate::raft::server`] carries it out.
//!
//! # What Raft cannot survive
//!
//! Raft trusts every server. One that lies, or whose disk loses synced data, can break every guarantee.

mod behaviour;
mod check_quorum;
mod committing;
#[doc(hidden)]
pub mod digest;
#[doc(hidden)]
pub mod effects;
#[doc(hidden)]
pub mod elections;
pub mod event;
#[doc(hidden)]
pub mod follower;
mod follower_reads;
mod joint;
#[doc(hidden)]
pub mod leader;
mod lease;
#[doc(hidden)]
pub mod membership;
#[doc(hidden)]
pub mod prevote;
#[doc(hidden)]
pub mod progress;
mod promise;
mod quorum;
#[doc(hidden)]
pub mod raft_node;
#[doc(hidden)]
pub mod read;
mod receiving;
mod recent_peers;
mod retries;
#[doc(hidden)]
pub mod role;
#[doc(hidden)]
pub mod rules;
mod saves;
#[doc(hidden)]
pub mod settings;
#[doc(hidden)]
pub mod snapshot;
#[doc(hidden)]
pub mod status;
mod tally;
mod timer;
#[doc(hidden)]
pub mod transfer;
mod unpipelined;

pub use behaviour::Behaviour;
pub(crate) use behaviour::Correction;
pub use digest::{Clocks, Digest};
pub use effects::{Effects, Outgoing, SaveNumber, SendAfter};
pub use event::{Decision, Event};
pub use follower_reads::ReadEnd;
pub use lease::{Lease, NoLease};
pub use membership::{ChangeKind, MemberChange};
pub use progress::{CanSend, Progress};
pub use promise::Promise;
pub use raft_node::{ElectionTimer, NodeConfig, ProposeError, RaftNode};
pub use read::{ReadBasis, ReadProof};
pub use role::Role;
pub use rules::{RULES, Rule, RuleName, Rules};
pub use settings::{Backtrack, NodeSettings};
pub use tally::Tally;
pub use transfer::Transfer;
