//! Help text for the keys and fields of JSON event lines. `assets/events.txt` shows which event has which.

/// The documentation of one key or field.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NameRow {
    pub name: &'static str,
    pub takes: JsonType,
    /// Its meaning, in a few words.
    pub meaning: &'static str,
}

/// The JSON type of a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JsonType {
    Number,
    NumberOrNull,
    /// A string from a fixed set of keywords.
    Word,
    WordOrNull,
    NumberOrWord,
    /// Arbitrary text, with unprintable bytes escaped.
    Text,
    Flag,
    /// A node, such as `"s1"`. A link's end can also be `"*"`, any node.
    Node,
    NodeOrNull,
    Nodes,
    /// A list of lists of nodes.
    Groups,
    /// An object with the keys `kind` and `number`.
    Cause,
}

impl JsonType {
    pub fn words(self) -> &'static str {
        match self {
            Self::Number => "number",
            Self::NumberOrNull => "number or null",
            Self::Word => "word",
            Self::WordOrNull => "word or null",
            Self::NumberOrWord => "number or word",
            Self::Text => "text",
            Self::Flag => "true or false",
            Self::Node => "server",
            Self::NodeOrNull => "server or null",
            Self::Nodes => "servers",
            Self::Groups => "lists of servers",
            Self::Cause => "object",
        }
    }
}

use JsonType::{
    Cause, Flag, Groups, Node, NodeOrNull, Nodes, Number, NumberOrNull, NumberOrWord, Text, Word,
    WordOrNull,
};

#[doc(hidden)]
pub use crate::sim::old_names::explain_fields::*;

/// The keys that every event line starts with, in order.
#[rustfmt::skip]
pub const KEY_NAMES: [NameRow; 10] = [
    name("v", Number, "version of this schema"),
    name("file", Text, "the play's name, as it was given"),
    name("line", Number, "the line of the statement during which it happened"),
    name("id", Number, "the event's number in the run, from 1"),
    name("tick", Number, "the clock of the world"),
    name("node", NodeOrNull, "where it happened; null: not on one server"),
    name("life", Number, "the number of the process on that server, from 1; 0 without a server"),
    name("cause", Cause, "`kind` is hand, tick, message, request or sync; `number` is that message's, request's or save's"),
    name("event", Word, "what happened: one of the events below"),
    name("detail", WordOrNull, "its reason, kind or outcome"),
];

#[rustfmt::skip]
pub const FIELD_NAMES: &[NameRow] = &[
    name("accepted", Flag, "whether the entries were taken"),
    name("after", NumberOrNull, "ticks that its timer ran; null: it was asked to campaign"),
    name("again", Flag, "whether it was applied all the same"),
    name("all", Flag, "true: every link, hold or loss"),
    name("answered", Nodes, "who has answered the round"),
    name("asked_term", Number, "the term that the asker would begin"),
    name("at", NumberOrWord, "where in the file, in bytes; of `armed`: write, sync or send"),
    name("before", Number, "the term or index until now"),
    name("both", Flag, "whether both directions are meant"),
    name("by", Node, "whose message or leadership did it"),
    name("bytes", Number, "how many bytes"),
    name("client", Number, "a client that numbers its commands"),
    name("commit_index", Number, "committed up to this index"),
    name("conflict_first", Number, "first index of the term that conflicts"),
    name("conflict_term", NumberOrNull, "the term that conflicts; null: the log is too short"),
    name("current", Number, "the leader's own term"),
    name("damage", Word, "bit or zero"),
    name("done_by", Number, "the index of the entry that did it before"),
    name("due", Number, "the tick at which it is due"),
    name("entries", Number, "how many entries"),
    name("every", NumberOrNull, "ticks between requests; null: no more of them"),
    name("first", Number, "first index"),
    name("from", Node, "who sent it, or where the link begins; *: anywhere"),
    name("granted", Flag, "whether the vote is given"),
    name("groups", Groups, "who can reach each other"),
    name("heard", Nodes, "from whom the leader has heard lately"),
    name("holders", Nodes, "whose disks hold it"),
    name("index", Number, "the entry's index"),
    name("kept", Number, "bytes that stayed"),
    name("key", Text, "the key"),
    name("kind", Word, "a kind of message, or *"),
    name("last", Number, "last index"),
    name("last_index", Number, "the last entry of the log: its index"),
    name("last_term", Number, "the last entry of the log: its term"),
    name("leader", NodeOrNull, "who leads, as far as is known"),
    name("learners", Nodes, "who copies the log and has no vote"),
    name("least", Number, "the shortest delay or election timeout, in ticks"),
    name("match_index", Number, "the logs agree up to this index"),
    name("member", Node, "whose membership it is about"),
    name("mine", Number, "the server's own term, or that of its entry"),
    name("mine_index", Number, "the server's own last index"),
    name("mine_term", Number, "the server's own last term"),
    name("most", Number, "the longest delay or election timeout, in ticks"),
    name("needed", Number, "how many are a majority"),
    name("next_index", Number, "the index that is sent next"),
    name("nodes", Nodes, "which servers"),
    name("nth", Number, "before its so-manieth message"),
    name("number", Number, "the message's number"),
    name("of", Node, "whose links"),
    name("on", Flag, "whether it syncs, or new leaders append a no-op"),
    name("original", Number, "the number of the message that was copied"),
    name("peer", Node, "whom the leader deals with"),
    name("percent", Number, "of all messages"),
    name("prev_index", Number, "the entry before those sent: its index"),
    name("prev_term", Number, "the entry before those sent: its term"),
    name("proven", Flag, "later bytes of the file prove that it was synced"),
    name("request", Number, "the request's number"),
    name("requests", Number, "how many requests the client of `load` makes at once"),
    name("round", Number, "a round of heartbeats that proves reads, counted within a term"),
    name("save", Number, "the save's number"),
    name("rule", Word, "the name of a rule of the rulebook"),
    name("serial", Number, "which of the client's commands"),
    name("setting", Word, "election, delay, loss, duplicate, sync, noop or burst"),
    name("snapshot_index", Number, "the last entry that a snapshot covers: its index"),
    name("snapshot_term", Number, "the last entry that a snapshot covers: its term"),
    name("term", Number, "a term: the message's, the entry's or the server's"),
    name("theirs", Number, "the other's term, or that of their entry"),
    name("theirs_index", Number, "the other's last index"),
    name("theirs_term", Number, "the other's last term"),
    name("thousandths", Number, "the rate of a clock, 1000 is the usual"),
    name("through", Number, "durable up to this index"),
    name("ticks", NumberOrNull, "ticks; null: chance again"),
    name("to", Node, "whom it is for, or where the link ends; *: anywhere"),
    name("unanswered", Number, "appends without an answer so far"),
    name("value", Text, "the value"),
    name("verb", Word, "set, del, get, read, peek, transfer, learner, promote, add or remove"),
    name("vote", NodeOrNull, "its vote in that term"),
    name("voted", Node, "who had the vote already"),
    name("voters", Nodes, "whose votes and disks count"),
    name("votes", Nodes, "who voted for it"),
    name("was", Word, "its role until then"),
    name("why", Text, "the reason"),
];

const fn name(name: &'static str, takes: JsonType, meaning: &'static str) -> NameRow {
    NameRow { name, takes, meaning }
}
