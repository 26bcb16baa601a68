//! Sentence fragments for cluster events: messages, links, processes, disks and clients.

use super::{
    ArmedCrash, Cause, CrashKind, Cut, Heal, Loss, MessageFilter, Outcome, Refusal, Request, Retry,
    Setting, TransferFailure, UnknownReason,
};
use crate::raft::command::{Serial, Sum, key_text};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::event::words::{
    Actor, Sentence, Wording, count, lease_clause, nodes, read_proof_clause, sentence,
};
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{ChangeKind, MemberChange, ReadBasis, ReadProof};
use crate::raft::text::short;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::{Link, Links};
use crate::sim::cluster::member::NORMAL_CLOCK_RATE;

pub(super) use crate::raft::node::event::words::ticks;

/// Returns the clause that follows "since" or "because", such as "m3 arrived", for an event with no reason of its own.
pub fn since(cause: Cause, actor: Actor) -> String {
    match cause {
        Cause::Hand if actor == Actor::RealServers => format!("{} say so", actor.name()),
        Cause::Hand => format!("{} asked for it", actor.name()),
        Cause::Tick => "time passed".to_owned(),
        Cause::Message(number) => format!("{number} arrived"),
        Cause::Request(request) => format!("a client sent {request}"),
        Cause::Sync(save) => format!("save {} was synced", save.0),
    }
}

impl Loss {
    /// Why messages to these servers were lost.
    pub fn clause(self, from: NodeId, to: NodeSet) -> String {
        self.clause_by(from, to, Actor::Person)
    }

    /// Like [`Self::clause`], but names `actor` if the messages were dropped by hand.
    pub fn clause_by(self, from: NodeId, to: NodeSet, actor: Actor) -> String {
        let names = nodes(to);
        match self {
            Self::Chance => "this network loses messages by chance".to_owned(),
            Self::Cut if to.len() == 1 => format!("the link from {from} to {names} is cut"),
            Self::Cut => format!("the links from {from} to {names} are cut"),
            Self::Rule => format!("such messages from {from} to {names} are dropped on purpose"),
            Self::QueueFull => format!("too many messages are in flight from {from} to {names}"),
            Self::Down => format!("{names} {} down", is_or_are(to)),
            Self::Dropped => format!("{} dropped it", actor.name()),
        }
    }
}

/// A short form of a request: `set x=7`, `transfer to s2`. `escape` makes a key or value safe to display.
pub fn request(request: &Request, escape: fn(&[u8]) -> String) -> String {
    request_with(request, &escape)
}

pub(crate) fn request_with(request: &Request, escape: &dyn Fn(&[u8]) -> String) -> String {
    match request {
        Request::Set { .. }
        | Request::Delete { .. }
        | Request::Get { .. }
        | Request::Increment { .. } => {
            request.as_command().map(|command| command.in_words(escape)).unwrap_or_default()
        }
        Request::Transfer { to } => format!("transfer to {to}"),
        Request::Numbered { serial: Serial { client, number }, what: inner } => {
            format!("{} from c{client} {number}", request_with(inner, escape))
        }
        Request::Read { .. } if request.reads_whole_store() => "read the whole store".to_owned(),
        Request::Read { key } => format!("read {}", key_text(escape(key))),
        Request::Peek { key } => format!("peek {}", key_text(escape(key))),
        Request::Members(MemberChange { what: kind, node }) => {
            format!("{} {node}", <&str>::from(kind))
        }
        Request::Voters(voters) => format!("members {}", voters.listed()),
        Request::Together(batch) => {
            let parts: Vec<_> = batch.iter().map(|inner| request_with(inner, escape)).collect();
            parts.join(", ")
        }
    }
}

/// Words a request so that it completes "s1 is asked to ...", for example "delete x".
pub fn asked_to(request: &Request) -> String {
    asked_to_with(request, &short)
}

pub(crate) fn asked_to_with(request: &Request, escape: &dyn Fn(&[u8]) -> String) -> String {
    match request {
        Request::Transfer { to } => format!("transfer its leadership to {to}"),
        Request::Numbered { serial: Serial { client, number }, what: inner } => {
            format!("{}, as command {number} of c{client}", asked_to_with(inner, escape))
        }
        Request::Delete { key } => format!("delete {}", key_text(escape(key))),
        Request::Increment { key, by } if *by < 0 => {
            format!("subtract {} from {}", by.unsigned_abs(), key_text(escape(key)))
        }
        Request::Increment { key, by } => format!("add {by} to {}", key_text(escape(key))),
        Request::Members(change) => member_change(*change),
        Request::Voters(voters) => format!("change the voters to {}", voters.listed()),
        _ => request_with(request, escape),
    }
}

fn member_change(change: MemberChange) -> String {
    let node = change.node;
    match change.what {
        ChangeKind::Learner => format!("add {node} as a learner"),
        ChangeKind::Promote => format!("promote {node} to voter"),
        ChangeKind::Add => format!("add {node} as a voter"),
        ChangeKind::Remove => format!("remove {node}"),
    }
}

/// The answer to a read of a missing key. The brackets distinguish it from a value.
const NO_SUCH_KEY: &str = "(no such key)";

/// Describes the outcome of a request. `id` is the text that names the request, such as `r1` or `set x=7`.
///
/// The sentence's subject is the answering server, or the request itself if there was no leader to ask.
pub fn answered(id: &str, outcome: &Outcome) -> Sentence {
    answered_with(id, outcome, &short)
}

pub(crate) fn answered_with(
    id: &str,
    outcome: &Outcome,
    escape: &dyn Fn(&[u8]) -> String,
) -> Sentence {
    let answers_with = |answer: &str, because: &str| {
        match outcome {
            // The result of a read belongs in the brief form too.
            Outcome::Value(_) | Outcome::Absent | Outcome::Seen { .. } | Outcome::Sum { .. } => {
                sentence(format!("answers {id} with {answer}"), because)
            }
            _ => sentence(format!("answers {id}"), because).and(&format!("with {answer}")),
        }
    };
    match outcome {
        Outcome::Ok => answers_with("ok", "its entry is committed and applied"),
        Outcome::Value(value) => answers_with(
            &escape(value),
            "the read went through the log, after every write that was answered before it",
        ),
        Outcome::Absent => answers_with(
            NO_SUCH_KEY,
            "the read went through the log, and the store had no such key",
        ),
        Outcome::Refused(refusal) => {
            let main_clause = match refusal {
                Refusal::NotLeader(_)
                | Refusal::Transferring(_)
                | Refusal::Outdated(_)
                | Refusal::NoVote(_)
                | Refusal::NoReadIndex(_)
                | Refusal::Members(_) => format!("refuses {id}"),
                Refusal::Down => format!("does not get {id}"),
                Refusal::NoLeader => format!("no server takes {id}"),
            };
            sentence(main_clause, refusal_reason(*refusal))
        }
        Outcome::Seen { value, applied, proof } => {
            let value = value.as_ref().map_or(NO_SUCH_KEY.to_owned(), |value| escape(value));
            let because = match proof {
                Some(proof) => format!(
                    "{}; it has applied {}",
                    proof_clause(*proof),
                    entries_through(*applied)
                ),
                None => format!(
                    "it has applied {}, and asked no other server whether that is current",
                    entries_through(*applied)
                ),
            };
            answers_with(&value, &because)
        }
        Outcome::Repeated(index) => answers_with(
            "ok",
            &format!("#{index} had already carried it out, so it was not applied again"),
        ),
        Outcome::Sum { sum, done_by } => {
            let answer = sum.map_or_else(|_| "an error".to_owned(), |sum| sum.to_string());
            answers_with(&answer, &sum_reason(*sum, *done_by))
        }
        Outcome::Transferred(leader) => {
            answers_with("ok", &format!("it has heard that {leader} is the leader"))
        }
        Outcome::NotTransferred(failure) => {
            let because = match failure {
                TransferFailure::Ended => "it has stopped waiting for the transfer".to_owned(),
                TransferFailure::OtherLeads(leader) => {
                    format!("it has heard that {leader} is the leader")
                }
                TransferFailure::Crashed => "it crashed before it heard of a new leader".to_owned(),
            };
            sentence(format!("cannot confirm {id}"), because)
        }
        Outcome::Unknown(reason) => {
            let verb = what_ended_wait(*reason);
            Sentence {
                what: format!("leaves the client of {id} without an answer"),
                brief: format!("leaves {id} without an answer"),
                because: format!(
                    "it {verb} before it could answer, so the client does not know what became of it"
                ),
            }
        }
    }
}

fn sum_reason(sum: Sum, done_by: Option<Index>) -> String {
    match (sum, done_by) {
        (_, Some(index)) => format!("the client's session has saved that answer from #{index}"),
        (Ok(_), None) => "its entry is committed and applied".to_owned(),
        (Err(error), None) => error.to_string(),
    }
}

/// `name` names the earlier request, as in [`answered`].
pub(crate) fn resent(name: &str) -> String {
    format!("the client sends {name} again")
}

pub(crate) fn losing_answer(name: &str) -> String {
    format!("any answer to {name} will be lost")
}

pub(crate) fn answer_lost(name: &str) -> String {
    format!("the answer to {name} is lost")
}

fn proof_clause(ReadProof { round, answered, basis }: ReadProof) -> String {
    match basis {
        ReadBasis::Round => read_proof_clause(answered, round.get()),
        ReadBasis::Lease { age, .. } => lease_clause(answered, round.get(), age),
        ReadBasis::Leader { leader, index } => format!("{leader} gave it the read index #{index}"),
    }
}

/// What a server did that left its client without an answer: `stepped down`.
pub(crate) fn what_ended_wait(reason: UnknownReason) -> &'static str {
    match reason {
        UnknownReason::StoppedLeading => "stepped down",
        UnknownReason::Crashed => "crashed",
        UnknownReason::Campaigned => "began to seek votes",
        UnknownReason::TermChanged => "entered a higher term",
        UnknownReason::TimedOut => "ran out of time",
    }
}

/// `the log up to #5`, or `nothing yet`.
fn entries_through(applied: Index) -> String {
    if applied == Index::ZERO {
        "nothing yet".to_owned()
    } else {
        format!("the log up to #{applied}")
    }
}

/// What a server that refuses a request knows about the leader.
pub(crate) fn known_leader(leader: Option<NodeId>) -> String {
    match leader {
        Some(leader) => format!("as far as it knows, that is {leader}"),
        None => "it knows of no leader".to_owned(),
    }
}

fn refusal_reason(refusal: Refusal) -> String {
    match refusal {
        Refusal::NoReadIndex(Some(leader)) => format!("{leader} gave it no read index"),
        Refusal::NoReadIndex(None) => "it knows no leader to ask for a read index".to_owned(),
        Refusal::NotLeader(leader) => {
            format!("only a leader takes commands, and {}", known_leader(leader))
        }
        Refusal::Transferring(to) => {
            format!("it is handing over to {to}, and takes no requests until that is over")
        }
        Refusal::Outdated(last_serial) => format!(
            "the client's later command {last_serial} is already done, so this one is outdated and is not applied"
        ),
        Refusal::NoVote(to) => format!("{to} is not a voter in its log, and so cannot take over"),
        Refusal::Members(denial) => denial.clause(),
        Refusal::Down => "the server is down".to_owned(),
        Refusal::NoLeader => "there is no leader".to_owned(),
    }
}

/// Describes how a server handles an entry that repeats an earlier command of the same client.
pub(super) fn repeated(retry: Retry, wording: Wording) -> Sentence {
    let Retry { serial: Serial { client, number }, index, done_by, again: is_applied_again } =
        retry;
    // The client may have skipped this number, so the command itself may never have been applied.
    let entry = wording.entries(index, index);
    sentence(
        if is_applied_again {
            format!("{} {entry} anyway", wording.of("applies", "apply"))
        } else {
            format!("skip{} {entry}", wording.s)
        },
        format!(
            "the entry is command {number} of c{client}, and #{done_by} already carried out that command or a later one"
        ),
    )
}

pub(super) fn crashed(kind: CrashKind, by_cause: impl FnOnce() -> String) -> Sentence {
    match kind {
        CrashKind::Plain | CrashKind::Torn { kept: 0 } => sentence("crashes", by_cause()),
        CrashKind::AtSync => sentence(
            "crashes between a write and its sync",
            "it was set to crash at that point; it loses its memory and its last write, and keeps what was synced",
        ),
        CrashKind::AtSend => sentence(
            "crashes right before a message leaves",
            "it was set to crash at that point; it loses its memory and the message, and keeps what was synced",
        ),
        CrashKind::Torn { .. } | CrashKind::TornZero => {
            sentence("crashes in the middle of a write", by_cause())
        }
        CrashKind::Wiped => sentence("loses its disk", by_cause()),
        CrashKind::DiskFailed => {
            sentence("stops", "its disk failed, and a server that cannot save must not reply")
        }
    }
}

/// Describes a disk that has synced the log up to `through`.
pub(super) fn on_disk(through: Index) -> String {
    if through == Index::ZERO {
        "has its term and vote on its own disk".to_owned()
    } else {
        format!("has its log up to #{through} on its own disk")
    }
}

/// Describes a new clock rate, which is given in thousandths.
pub(super) fn clock(rate: u64) -> String {
    match rate {
        0 => "has its clock stopped".to_owned(),
        NORMAL_CLOCK_RATE => "has its clock set to the normal rate".to_owned(),
        _ => {
            let units = rate / NORMAL_CLOCK_RATE;
            let thousandths = format!("{:03}", rate % NORMAL_CLOCK_RATE);
            let decimals = thousandths.trim_end_matches('0');
            let point = if decimals.is_empty() { "" } else { "." };
            format!("has its clock set to {units}{point}{decimals} times the normal rate")
        }
    }
}

/// Describes a crash that is scheduled for a later write or send.
pub(super) fn armed(crash: ArmedCrash) -> String {
    match crash {
        ArmedCrash::AtSync => {
            "will crash after its next write to disk, before it is synced".to_owned()
        }
        ArmedCrash::AtSend(1) => "will crash before its next message leaves".to_owned(),
        ArmedCrash::AtSend(nth) => {
            format!(
                "will crash after sending {}",
                count(nth.saturating_sub(1), "more message", "more messages")
            )
        }
        ArmedCrash::WriteFails => "will fail at its next write to disk".to_owned(),
    }
}

pub(super) fn cut(cut: Cut) -> String {
    match cut {
        Cut::Between(a, b) => format!("the link between {a} and {b} is cut both ways"),
        Cut::OneWay(from, to) => {
            format!("the link from {from} to {to} is cut, in that direction only")
        }
    }
}

pub(super) fn healed(heal: Heal) -> String {
    match heal {
        Heal::Everything => "all links are healed".to_owned(),
        Heal::Between(a, b) => format!("the link between {a} and {b} is healed"),
        Heal::OneWay(from, to) => format!("the link from {from} to {to} is healed"),
        Heal::Node(node) => format!("all of {node}'s links are healed"),
    }
}

pub(super) fn latency(links: &Links, latency: u64) -> String {
    let messages = match links {
        Links::Of(node) => format!("messages to and from {node}"),
        Links::OneWay(Link { from, to }) => {
            let from = from.map(|from| format!(" from {from}")).unwrap_or_default();
            let to = to.map(|to| format!(" to {to}")).unwrap_or_default();
            format!("messages{from}{to}")
        }
        Links::Between(groups) => {
            let names: Vec<_> = groups.iter().map(|group| group.listed()).collect();
            format!("messages between {}", names.join(" | "))
        }
    };
    match latency {
        0 => format!("{messages} take no extra ticks"),
        _ => format!("{messages} take {}", count(latency, "extra tick", "extra ticks")),
    }
}

pub(super) fn is_or_are(set: NodeSet) -> &'static str {
    if set.len() == 1 { "is" } else { "are" }
}

/// `every append from s1 to any server`.
pub(crate) fn messages(filter: MessageFilter) -> String {
    let kind = filter.kind.map_or("message".to_owned(), MessageKind::name);
    let Link { from, to } = filter.link;
    format!("every {kind} from {} to {}", node_or_any(from), node_or_any(to))
}

fn node_or_any(node: Option<NodeId>) -> String {
    node.map_or("any server".to_owned(), |node| node.to_string())
}

pub(super) fn released(filter: Option<MessageFilter>) -> String {
    match filter {
        Some(filter) => format!("{} is released", messages(filter)),
        None => "all held messages are released".to_owned(),
    }
}

pub(super) fn no_longer_dropped(filter: Option<MessageFilter>) -> String {
    match filter {
        Some(filter) => format!("{} is no longer dropped", messages(filter)),
        None => "messages are no longer dropped".to_owned(),
    }
}

pub(super) fn setting(setting: Setting) -> String {
    match setting {
        Setting::Delay(min, max) if min == max => {
            format!("messages take {} from now on", ticks(max))
        }
        Setting::Delay(min, max) => {
            format!("messages take {min} to {max} ticks from now on")
        }
        Setting::Loss(percent) => format!("{percent} % of messages are lost from now on"),
        Setting::Duplicate(percent) => {
            format!("{percent} % of messages arrive twice from now on")
        }
        Setting::Burst(requests) => {
            let keys = count(requests, "key", "keys");
            format!("the client of `load` writes {keys} at once from now on")
        }
        Setting::Sync(0) => "disks sync at once from now on".to_owned(),
        Setting::Sync(delay) => format!("disks take {} to sync from now on", ticks(delay)),
        Setting::Noop(true) => "each new leader appends a no-op from now on".to_owned(),
        Setting::Noop(false) => "new leaders no longer append a no-op".to_owned(),
        Setting::Election(Some((min, max))) => {
            format!("election timeouts are {min} to {max} ticks from now on")
        }
        Setting::Election(None) => "election timers are off from now on".to_owned(),
        Setting::PreVote(on) => switched("pre-vote is", on),
        Setting::CheckQuorum(true) => switched("check-quorum is", true),
        Setting::CheckQuorum(false) => {
            switched("check-quorum is", false) + ", unless leases need it"
        }
        Setting::Heartbeat(interval) => {
            format!("the heartbeat interval is {} from now on", ticks(interval))
        }
        Setting::Backtrack(Backtrack::Term) => {
            "after a rejection, a leader goes back by a whole term from now on".to_owned()
        }
        Setting::Backtrack(Backtrack::One) => {
            "after a rejection, a leader goes back by one index from now on".to_owned()
        }
        Setting::Snapshot(Some(entries)) => {
            format!("the snapshot interval is {} from now on", count(entries, "entry", "entries"))
        }
        Setting::Snapshot(None) => "servers take snapshots only on request from now on".to_owned(),
        Setting::Lease(true) => switched("leases are", true) + ", and with them check-quorum",
        Setting::Lease(false) => switched("leases are", false),
        Setting::FollowerReads(on) => switched("reads at followers are", on),
    }
}

fn switched(subject: &str, is_on: bool) -> String {
    format!("{subject} switched {}", if is_on { "on" } else { "off" })
}
