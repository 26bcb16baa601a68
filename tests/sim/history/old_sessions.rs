//! Sessions from before `back step N` open as they were left.
//!
//! That release wrote each `NAME.play` in `old_sessions` after random actions, and its state at that time as `NAME.txt`,
//! partly with `Debug`. The text is read into values, so it does not depend on how today's types print.

use granary::cluster::TraceHash;
use granary::ids::{Index, NodeId, Term, Tick};
use granary::log::{Entries, LogPosition};
use granary::play::state_line;
use granary::session::Simulation;
use granary::transport::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Envelope, InFlight, Message, MessageNumber,
    RequestVote, RequestVoteReply,
};

#[derive(PartialEq, Debug)]
struct State {
    now: Tick,
    trace_hash: TraceHash,
    /// One line per server, as `run --state` prints it.
    servers: Vec<String>,
    flights: Vec<InFlight>,
    is_in_past: bool,
    end_tick: Tick,
    lost_count: usize,
    marks: Vec<String>,
}

#[test]
fn sessions_of_release_895a9c5_open_as_they_were_left() {
    let mut files =
        crate::support::play_files::files_below(&["tests/sim/history/old_sessions"], "play");
    files.retain(|file| file.with_extension("txt").exists());
    assert_eq!(files.len(), 14);
    for file in files {
        let text = std::fs::read_to_string(&file).expect("it is there");
        let record = std::fs::read_to_string(file.with_extension("txt")).expect("it is there");
        let mut session = Simulation::from_session(&text).expect("it can be read");
        session.finish_opening().unwrap_or_else(|why| panic!("{}: {why}", file.display()));
        assert_eq!(state_of(&session), read_state(&record), "{}", file.display());
    }
}

fn state_of(session: &Simulation) -> State {
    let view = session.view();
    State {
        now: view.now(),
        trace_hash: view.trace_hash(),
        servers: view.nodes().map(state_line).collect(),
        flights: view.messages_in_flight().cloned().collect(),
        is_in_past: session.is_in_past(),
        end_tick: session.history().end_tick(),
        lost_count: session.feed().lost().len(),
        marks: session.history().marks().map(|(name, _)| name.to_owned()).collect(),
    }
}

fn read_state(record: &str) -> State {
    let lines: Vec<&str> = record.lines().filter(|line| !line.is_empty()).collect();
    let [clock, cluster @ .., history, marks] = &lines[..] else {
        panic!("too few lines: {record}");
    };
    let (flights, servers): (Vec<&str>, Vec<&str>) =
        cluster.iter().partition(|line| line.starts_with("InFlight"));
    // The number of branches is not compared: that release dropped the empty ones.
    let [is_in_past, end_tick, _branches, lost_count] = history.split(' ').collect::<Vec<_>>()[..]
    else {
        panic!("not four words: {history}");
    };
    State {
        now: Tick(number(clock, "")),
        trace_hash: TraceHash(number(clock, "TraceHash(")),
        servers: servers.into_iter().map(str::to_owned).collect(),
        flights: flights.into_iter().map(read_flight).collect(),
        is_in_past: flag(is_in_past, ""),
        end_tick: Tick(number(end_tick, "")),
        lost_count: number(lost_count, ""),
        marks: serde_json::from_str(marks).expect("a list of names"),
    }
}

fn read_flight(line: &str) -> InFlight {
    InFlight {
        number: MessageNumber(number(line, "number: MessageNumber(")),
        envelope: Envelope {
            from: NodeId(number(line, "from: NodeId(")),
            to: NodeId(number(line, "to: NodeId(")),
            term: Term(number(line, "term: Term(")),
            message: read_message(after(line, "message: ")),
        },
        sent: Tick(number(line, "sent: Tick(")),
        due: Tick(number(line, "due: Tick(")),
        held: flag(line, "held: "),
        waiting: flag(line, "waiting: "),
    }
}

fn read_message(text: &str) -> Message {
    match word(text, "") {
        "RequestVote" => Message::RequestVote(RequestVote { last: read_position(text) }),
        "RequestVoteReply" => {
            Message::RequestVoteReply(RequestVoteReply { granted: flag(text, "granted: ") })
        }
        "AppendEntries" => Message::AppendEntries(AppendEntries {
            prev: read_position(text),
            leader_commit: Index(number(text, "leader_commit: Index(")),
            entries: read_entries(after(text, "entries: Entries(")),
        }),
        "AppendEntriesReply" => Message::AppendEntriesReply(AppendEntriesReply {
            prev_index: Index(number(text, "prev_index: Index(")),
            outcome: read_outcome(after(text, "outcome: ")),
        }),
        other => panic!("no record has a {other}"),
    }
}

fn read_position(text: &str) -> LogPosition {
    LogPosition {
        index: Index(number(text, "index: Index(")),
        term: Term(number(text, "term: Term(")),
    }
}

fn read_outcome(text: &str) -> AppendOutcome {
    if word(text, "") == "Accepted" {
        return AppendOutcome::Accepted { match_index: Index(number(text, "match_index: Index(")) };
    }
    AppendOutcome::Refused {
        conflict_term: Term(number(text, "conflict_term: Term(")),
        conflict_first: Index(number(text, "conflict_first: Index(")),
    }
}

/// In every record, the entries are one whole chunk: payloads of one term and one length, back to back.
fn read_entries(text: &str) -> Entries {
    if word(text, "") == "None" {
        return Entries::NONE;
    }
    let term = Term(number(text, "term: Term("));
    let (list, _) = after(text, "bytes: [").split_once(']').expect("the list ends");
    let bytes: Vec<u8> = list.split(", ").map(|byte| number(byte, "")).collect();
    let count: usize = number(text, "count: ");
    let payloads = bytes.chunks(bytes.len() / count);
    Entries::gather(Index(number(text, "first: Index(")), payloads.map(|payload| (term, payload)))
}

/// The text after the first `label`.
fn after<'a>(text: &'a str, label: &str) -> &'a str {
    let (_, rest) = text.split_once(label).unwrap_or_else(|| panic!("no `{label}` in {text}"));
    rest
}

/// The letters and digits after the first `label`.
fn word<'a>(text: &'a str, label: &str) -> &'a str {
    let rest = after(text, label);
    let end = rest.find(|c: char| !c.is_alphanumeric()).unwrap_or(rest.len());
    &rest[..end]
}

fn number<T: std::str::FromStr>(text: &str, label: &str) -> T {
    word(text, label).parse().unwrap_or_else(|_| panic!("no number after `{label}` in {text}"))
}

fn flag(text: &str, label: &str) -> bool {
    word(text, label).parse().expect("true or false")
}
