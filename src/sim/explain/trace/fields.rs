//! Help text for the keys and fields of JSON event lines. `assets/events.txt` shows which event has which.

use JsonType::{
    Cause, Flag, Groups, Node, NodeOrNull, NodeOrWord, Nodes, Number, NumberOrNull, NumberOrWord,
    Text, Word, WordOrNull,
};

/// The documentation of one key or field.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NameRow {
    pub name: &'static str,
    /// The type of its value.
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
    NodeOrWord,
    Nodes,
    /// A list of lists of nodes.
    Groups,
    /// An object with the keys `kind` and `number`.
    Cause,
}

impl JsonType {
    /// The name of the type in help text.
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
            Self::NodeOrWord => "server or word",
            Self::Nodes => "servers",
            Self::Groups => "lists of servers",
            Self::Cause => "object",
        }
    }
}

/// The keys that every event line starts with, in order.
#[rustfmt::skip]
pub const KEY_NAMES: [NameRow; 10] = [
    row("v", Number, "version of this schema"),
    row("file", Text, "the play's name, as it was given"),
    row("line", Number, "the line of the statement during which it happened"),
    row("id", Number, "the event's number in the run, from 1"),
    row("tick", Number, "the clock of the world"),
    row("node", NodeOrNull, "where it happened; null: not on one server"),
    row("life", Number, "the number of the process on that server, from 1; 0 without a server"),
    row("cause", Cause, "`kind` is hand, tick, message, request or sync; `number` is that message's, request's or save's"),
    row("event", Word, "what happened: one of the events below"),
    row("detail", WordOrNull, "its reason, kind or outcome"),
];

/// The fields that follow those keys, depending on the event.
#[rustfmt::skip]
pub const FIELD_NAMES: &[NameRow] = &[
    row("accepted", Flag, "whether the entries were taken"),
    row("after", NumberOrNull, "ticks that its timer ran; null: it was asked to campaign"),
    row("again", Flag, "whether it was applied all the same"),
    row("all", Flag, "true: every link, hold or loss"),
    row("amount", Number, "what an increment adds; negative if it subtracts"),
    row("answered", Nodes, "who has answered the round"),
    row("applied_index", Number, "applied up to this index"),
    row("asked_term", Number, "the term that the asker would begin"),
    row("at", NumberOrWord, "where in the file, in bytes; of `armed`: write, sync or send"),
    row("before", Number, "the term or index until now"),
    row("both", Flag, "whether both directions are meant"),
    row("by", NodeOrWord, "whose message or leadership did it; of `backtrack`: term or one"),
    row("bytes", Number, "how many bytes"),
    row("client", Number, "a client that numbers its commands"),
    row("commit_index", Number, "committed up to this index"),
    row("conflict_first", Number, "first index of the term that conflicts"),
    row("conflict_term", NumberOrNull, "the term that conflicts; null: the log is too short"),
    row("current", Number, "the leader's own term"),
    row("damage", Word, "bit or zero"),
    row("done_by", Number, "the index of the entry that did it before"),
    row("due", Number, "the tick at which it is due"),
    row("entries", Number, "how many entries"),
    row("every", NumberOrNull, "ticks between requests; null: no more of them"),
    row("first", Number, "first index"),
    row("from", Node, "who sent it, or where the link begins; *: anywhere"),
    row("granted", Flag, "whether the vote, or a read index, is given"),
    row("groups", Groups, "who can reach each other; of `latency`: the groups between which it applies"),
    row("heard", Nodes, "from whom the leader has heard lately"),
    row("holders", Nodes, "whose disks hold it"),
    row("index", Number, "the entry's index"),
    row("kept", Number, "bytes that stayed"),
    row("key", Text, "the key"),
    row("kind", Word, "a kind of message, or *"),
    row("last", Number, "last index"),
    row("last_index", Number, "the last entry of the log: its index"),
    row("last_term", Number, "the last entry of the log: its term"),
    row("leader", NodeOrNull, "who leads, as far as is known"),
    row("learners", Nodes, "who copies the log and has no vote"),
    row("lease_age", Number, "ticks of the leader's clock since its lease began"),
    row("least", Number, "the shortest delay or election timeout, in ticks"),
    row("match_index", Number, "the logs agree up to this index"),
    row("member", Node, "whose membership it is about"),
    row("mine", Number, "the server's own term, or that of its entry"),
    row("mine_index", Number, "the server's own last index"),
    row("mine_term", Number, "the server's own last term"),
    row("most", Number, "the longest delay or election timeout, in ticks"),
    row("needed", Number, "how many are a majority; under C_old,new, the voters counted, plus the fewest still needed"),
    row("new_counted", Number, "only under C_old,new: how many of the new voters are counted"),
    row("new_needed", Number, "only under C_old,new: how many of the new voters are a majority"),
    row("new_voters", Nodes, "only in C_old,new: the new voters; its `voters` are the old ones"),
    row("next_index", Number, "the index that is sent next"),
    row("nodes", Nodes, "which servers"),
    row("nth", Number, "before its so-manieth message"),
    row("number", Number, "the message's number"),
    row("of", Node, "whose links"),
    row("old_counted", Number, "only under C_old,new: how many of the old voters are counted"),
    row("old_needed", Number, "only under C_old,new: how many of the old voters are a majority"),
    row("on", Flag, "whether the disk syncs, or the setting is on"),
    row("original", Number, "the number of the message that was copied"),
    row("peer", Node, "whom the leader deals with"),
    row("percent", Number, "of all messages"),
    row("prev_index", Number, "the entry before those sent: its index"),
    row("prev_term", Number, "the entry before those sent: its term"),
    row("proven", Flag, "later bytes of the file prove that it was synced"),
    row("read_index", Number, "how far a follower must have applied to answer a read"),
    row("request", Number, "the request's number"),
    row("requests", Number, "how many requests the client of `load` makes at once"),
    row("retry_of", Number, "the number of the request that is sent again"),
    row("round", Number, "a round of heartbeats that proves reads, counted within a term"),
    row("save", Number, "the save's number"),
    row("rule", Word, "the name of a rule of the rulebook"),
    row("serial", Number, "which of the client's commands"),
    row("setting", Word, "election, delay, loss, duplicate, sync, noop, burst, prevote, checkquorum, heartbeat, backtrack, snapshot, lease or followerreads"),
    row("snapshot_index", Number, "the last entry that a snapshot covers: its index"),
    row("snapshot_term", Number, "the last entry that a snapshot covers: its term"),
    row("term", Number, "a term: the message's, the entry's or the server's"),
    row("theirs", Number, "the other's term, or that of their entry"),
    row("theirs_index", Number, "the other's last index"),
    row("theirs_term", Number, "the other's last term"),
    row("thousandths", Number, "the rate of a clock, 1000 is the usual"),
    row("through", Number, "durable up to this index"),
    row("ticks", NumberOrNull, "ticks; null: chance again"),
    row("to", Node, "whom it is for, or where the link ends; *: anywhere"),
    row("unanswered", Number, "appends without an answer so far"),
    row("value", Text, "the value"),
    row("verb", Word, "set, del, get, incr, read, peek, transfer, learner, promote, add, remove or members"),
    row("vote", NodeOrNull, "its vote in that term"),
    row("voted", Node, "who had the vote already"),
    row("voters", Nodes, "whose votes and disks count"),
    row("votes", Nodes, "who voted for it"),
    row("was", Word, "its role until then"),
    row("why", Text, "the reason"),
];

const fn row(name: &'static str, json_type: JsonType, meaning: &'static str) -> NameRow {
    NameRow { name, takes: json_type, meaning }
}
