//! The JSON records of `run`. Keys may be added, but never renamed or removed.

use crate::cli::commands::wal::describe::LogJson;
use crate::cli::json::{Pairs, records, serialize_pairs};
use crate::raft::ids::{Index, NodeId, NodeSet, Term, Tick};

records! {
    "mistake", "A file cannot be read, so nothing is run; line and column are null unless it has a syntax error.",
    struct MistakeLine<'a> { line: Option<u64>, column: Option<u64>, text: &'a str }

    "note", "What the play tells the student.",
    struct NoteLine<'a> { line: u64, text: &'a str }

    "question", "What the play asks the student, the answers to choose from, and which of them is right, from 1.",
    struct QuestionLine<'a> { line: u64, text: &'a str, answers: Vec<&'a str>, right: usize }

    "back", "The cluster is back in its state at this mark, at this tick: what happens next follows the event of this id.",
    struct BackLine<'a> { line: u64, mark: &'a str, id: u64, tick: Tick }

    "remark", "A statement had no effect.",
    struct RemarkLine<'a> { line: u64, text: &'a str }

    "request", "With --requests: a client's request and its answer. `asked` and `answered` are ticks, `index` and `term` \
        those of its entry; the answer is ok, value, none, error, refused, unknown, lost or pending.",
    struct RequestLine {
        request: u64, node: Option<NodeId>, asked: Tick, answered: Option<Tick>, index: Option<Index>, term: Option<Term>,
        answer: String, found: Option<String>, verb: &'static str,
        #[serde(flatten, serialize_with = "serialize_pairs")]
        command as "key, value": Pairs,
    }

    "violation", "An invariant was violated for the first time, by the event of this id: in words, with the rules that \
        were off and the servers whose disks were lost or damaged up to then. `start` is null unless the state that the \
        presets give may be the cause. Then it is `impossible`, or `unchecked` if the search for a run to it gave up. \
        `lease` names the clock fault or early election that broke a lease, and is otherwise null.",
    struct ViolationLine {
        line: u64, id: u64, tick: Tick, node: Option<NodeId>, invariant: String, text: String, rules: Vec<String>,
        wiped: NodeSet, rotted: NodeSet,
        start: Option<&'static str>, lease: Option<String>,
    }

    "state", "With --state: a server at the end of the last tick. `kv` is an object of its keys and values, `log` an array of its entries: \
        index, term, kind, and a command's key and value.",
    struct StateLine<'a> {
        node: NodeId, process: &'a str, role: String, term: Term, vote: Option<NodeId>, leader: Option<NodeId>,
        commit: Index, applied: Index, first: Index,
        #[serde(flatten, serialize_with = "serialize_pairs")]
        store as "kv": Pairs,
        log: LogJson<'a>,
    }

    "verdict", "How the play ended: ok, failed or over-budget; where and why, or null. `failed` is what failed: \
        expectation, invariant (all that the play expects holds), statement (it cannot be done), record (the replay \
        differs from a server's record), or nothing-expected; else null. \
        If the play expects nothing, `why` says so; of records that fit, it says what was checked.",
    struct VerdictLine {
        verdict: &'static str, line: Option<u64>, column: Option<u64>, why: Option<String>, failed: Option<&'static str>,
    }
}
