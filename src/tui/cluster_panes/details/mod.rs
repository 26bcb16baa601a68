//! Details overlay for the selection: a log entry, a message, a key of the store, or an event.
//!
//! With none of these selected, it shows the [`server`]. After a why-question, it shows the [`answers`].

mod answers;
pub mod server;

use crate::raft::ids::Index;
use crate::raft::log::{Entries, LogPosition, Payload};
use crate::raft::node::event::JointStep;
use crate::raft::node::event::words::nodes;
use crate::raft::transport::{Envelope, InFlight, Message, MessageKind};
use crate::session::feed::LostMessage;
use crate::sim::cluster::event::MessageSummary;
use crate::sim::cluster::{ClusterEvent, Fact, NodeView};
use crate::sim::explain::facts::UncommittedReason;
use crate::sim::explain::weight::is_notable;
use crate::sim::explain::wording::OnCopy;
use crate::tui::feed::rows::FeedRow;
use crate::tui::feed::step_words::StepWords;
use crate::tui::state::Pane;
use crate::tui::view_model::entry_status::entry_sentence;
use crate::tui::view_model::sheet::{Sheet, SheetRow};
use crate::tui::view_model::store_keys::{Exclusion, Keys};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, request_status, shorten, words};

/// The details overlay: the answers to a question, or else the details of the focused pane's selection.
pub(crate) const DETAILS: PaneRow =
    PaneRow { pane: Pane::Details, name: "Details", sheet: Some(sheet), ..PANE_DEFAULTS };

/// The most entries of a message that are listed.
const ENTRIES_MAX: usize = 12;
/// The columns for a key in the sheet's title, which fit into the narrowest pane.
const TITLE_KEY_WIDTH: u16 = 24;
const KEY_WIDTH_MAX: u16 = 200;
const VALUE_WIDTH_MAX: u16 = 800;

fn sheet(view: &View<'_>) -> Sheet {
    let selection_details = view.row(view.ui.selection.focused_pane()).details;
    answers::sheet(view).or_else(|| selection_details(view)).unwrap_or_else(|| server::sheet(view))
}

/// Returns the details of the entry under the Logs pane's cursor.
pub fn entry(view: &View<'_>) -> Option<Sheet> {
    let node = view.selected();
    let entry_count = usize::try_from(view.last_index().0).unwrap_or(usize::MAX);
    let zero_based_cursor = view.ui.pane_cursor(Pane::Logs, entry_count);
    let index = Index(zero_based_cursor as u64 + 1);
    let entry = node.log().entry(index)?;
    let term = entry.term;
    let copies = view.facts.copies(entry, None);
    let mut sheet = Sheet::titled(format!("entry #{index} of {}", node.id()));
    let remark = match view.cluster.joint_step(entry) {
        _ if entry.payload == Payload::Noop => "no command: each new leader appends one",
        // The command of `C_old,new` has that name already.
        Some(step @ JointStep::End) => step.entry_name(),
        _ => "",
    };
    sheet
        .group("the entry")
        .fact("index", index.to_string())
        .fact_with("term", term.to_string(), "when a leader appended it")
        .fact_with("command", words::payload(view, entry.payload), remark);
    sheet.group("its copies");
    // Copies commit an entry only while the leader of its own term counts them (§5.4.2).
    let is_counting_copies = view.facts.is_open(entry)
        && matches!(view.facts.open(entry), UncommittedReason::Counting { with, .. } if with == entry);
    if is_counting_copies {
        sheet.tally(view.theme, "on", copies);
    } else {
        let unit = if view.facts.are_all_servers_voters(copies) { "disks" } else { "voters" };
        sheet.fact_with("on disks", view.facts.held(entry).listed(), copies.with_noun(unit));
    }
    let servers_knowing_commit = view.facts.know_commit_of(entry);
    let processed = view
        .facts
        .servers_where(|it| it.applied_index() >= index)
        .intersection(servers_knowing_commit);
    let skipped =
        view.facts.servers_where(|it| view.has_skipped(it, entry)).intersection(processed);
    sheet.fact_with("committed at", nodes(servers_knowing_commit), "as far as each server knows");
    sheet.fact("applied at", nodes(processed.difference(skipped)));
    if !skipped.is_empty() {
        sheet.fact_with(
            "skipped at",
            nodes(skipped),
            "this command or a later one was already applied",
        );
    }
    sheet.text("").text(entry_sentence(view, entry, &view.facts.fate(node, entry).long));
    add_client_request(view, LogPosition { index, term }, &mut sheet);
    add_index_on_every_server(view, index, &mut sheet);
    Some(sheet)
}

fn add_client_request(view: &View<'_>, entry: LogPosition, sheet: &mut Sheet) {
    let mut records = view.simulation.requests().iter();
    if let Some(record) = records.find(|record| record.entry == Some(entry)) {
        let outcome = request_status::of(view, record).content;
        sheet.group("the client that asked");
        sheet.fact_with(record.id.to_string(), words::request(view, &record.what), outcome);
    }
}

fn add_index_on_every_server(view: &View<'_>, index: Index, sheet: &mut Sheet) {
    sheet.group("this index on every server");
    for node in view.cluster.nodes() {
        let (value, remark) = match node.log().entry(index) {
            Some(entry) => (
                format!("term {}  {}", entry.term, words::payload(view, entry.payload)),
                copy_remark(node, index),
            ),
            None if index <= node.log().base().index => {
                ("in its snapshot".to_owned(), format!("up to #{}", node.log().base().index))
            }
            None => ("no entry".to_owned(), String::new()),
        };
        sheet.fact_with(node.id().to_string(), value, remark);
    }
}

/// What is notable about a server's copy of the entry at this index. Empty if nothing is.
fn copy_remark(node: NodeView<'_>, index: Index) -> String {
    if !node.is_up() {
        "on its disk; the server is down".to_owned()
    } else if index <= node.commit_index() {
        "knows that it is committed".to_owned()
    } else if index > node.durable_index() {
        "in memory only".to_owned()
    } else {
        String::new()
    }
}

/// Returns the details of the message under the Messages pane's cursor.
pub(crate) fn message(view: &View<'_>) -> Option<Sheet> {
    match view.selected_message() {
        Some(flight) => Some(in_flight_sheet(view, flight)),
        None => view.selected_loss().map(|lost| lost_message_sheet(view, lost)),
    }
}

fn in_flight_sheet(view: &View<'_>, flight: &InFlight) -> Sheet {
    let envelope = &flight.envelope;
    let kind = envelope.message.kind().word();
    let mut sheet =
        Sheet::titled(format!("{} {kind} {} to {}", flight.number, envelope.from, envelope.to));
    sheet.group("on the way");
    sheet.fact("sent", format!("tick {}", flight.sent));
    sheet.fact_with("arrives", format!("tick {}", flight.due), arrival_remark(view, flight));
    if view.simulation.outlook().repeats_action_by(flight.due) || view.simulation.chaos().is_some()
    {
        answers::add_caveat(view, &mut sheet);
    }
    add_prediction(view, flight, &mut sheet);
    // The paper has no pre-votes, transfers or rounds, and its append replies have fewer fields.
    sheet.group(match envelope.message {
        Message::RequestVote(_) | Message::RequestVoteReply(_) | Message::AppendEntries(_) => {
            "what it says, as Figure 2 names it"
        }
        Message::InstallSnapshot(_) => "what it says, as Figure 13 names it",
        _ => "what it says",
    });
    let receiver_term = view.cluster.node(envelope.to).map(|receiver| receiver.hard_state().term);
    let remark = match receiver_term {
        Some(term) if term != envelope.term => format!("{} is in term {term}", envelope.to),
        _ => format!("{} is in the same term", envelope.to),
    };
    sheet.fact_with("term", envelope.term.to_string(), remark);
    add_fields(view, envelope, &mut sheet);
    sheet
}

/// Says when a message will arrive, or what holds it up.
fn arrival_remark(view: &View<'_>, flight: &InFlight) -> String {
    if flight.held && view.is_replay() {
        "once its receiver's record has it".to_owned()
    } else if flight.held {
        "held until it is released".to_owned()
    } else if flight.waiting {
        format!("waits: {} is {}", flight.envelope.to, view.cluster.paused_word())
    } else if view.cluster.node(flight.envelope.to).is_some_and(|receiver| !receiver.is_up()) {
        format!("lost if {} is still down", flight.envelope.to)
    } else {
        let ticks_left = flight.due.0.saturating_sub(view.cluster.now().0);
        format!("in {}", words::count(ticks_left, "tick", "ticks"))
    }
}

/// Adds what the receiver would do if the message arrived now, worded as in the Now pane.
fn add_prediction(view: &View<'_>, flight: &InFlight, sheet: &mut Sheet) {
    let (events, copy) = view.simulation.explainer().deliver_on_copy(flight.number);
    if events.is_empty() {
        // The receiver is down or paused.
        return;
    }
    let (notable, routine): (Vec<_>, Vec<_>) = events.iter().partition(|event| is_notable(event));
    let step = if notable.is_empty() { routine } else { notable };
    let row = FeedRow::of_step(step.len());
    let on_copy = OnCopy { run: view.simulation, events: &events, copy: copy.view() };
    let step_words = StepWords::new(view.row_context(), &on_copy, &row, &step, u16::MAX, &[]);
    sheet.text(format!("If it arrives now, {}", step_words.what)).text(step_words.reason());
}

/// How a field of a message is shown.
struct FieldLabel {
    /// The field's name in events.
    field: &'static str,
    /// Its name in Figure 2, if it has one there.
    label: &'static str,
    remark: &'static str,
}

impl FieldLabel {
    const fn new(field: &'static str, label: &'static str, remark: &'static str) -> Self {
        Self { field, label, remark }
    }
}

const FIELD_LABELS: &[FieldLabel] = &[
    FieldLabel::new("last_index", "lastLogIndex", ""),
    FieldLabel::new("last_term", "lastLogTerm", ""),
    FieldLabel::new("prev_index", "prevLogIndex", ""),
    FieldLabel::new("prev_term", "prevLogTerm", ""),
    FieldLabel::new("commit_index", "leaderCommit", ""),
    FieldLabel::new("snapshot_index", "lastIncludedIndex", "the last entry that it covers"),
    FieldLabel::new("snapshot_term", "lastIncludedTerm", ""),
    FieldLabel::new("granted", "voteGranted", ""),
    FieldLabel::new("accepted", "success", ""),
    FieldLabel::new("match_index", "agrees up to", "on disk"),
    FieldLabel::new("conflict_term", "its term there", "0: its log is too short"),
    FieldLabel::new("conflict_first", "next to try", "where the leader should go back to"),
    FieldLabel::new("round", "round", "for reads: confirms that the leader still leads"),
];

fn add_fields(view: &View<'_>, envelope: &Envelope, sheet: &mut Sheet) {
    let sender_label = match envelope.message.kind() {
        MessageKind::Vote | MessageKind::PreVote => Some("candidateId"),
        MessageKind::Append
        | MessageKind::Heartbeat
        | MessageKind::TimeoutNow
        | MessageKind::Snapshot => Some("leaderId"),
        _ => None,
    };
    if let Some(label) = sender_label {
        sheet.fact(label, envelope.from.to_string());
    }
    for (name, value) in MessageSummary::of(envelope).fields() {
        if let Message::AppendEntries(append) = &envelope.message
            && name == "entries"
        {
            add_entries(view, &append.entries, sheet);
        } else if let Some(row) = FIELD_LABELS.iter().find(|row| row.field == name) {
            sheet.fact_with(row.label, value.to_string(), row.remark);
        } else {
            sheet.fact(name.replace('_', " "), value.to_string());
        }
    }
}

fn add_entries(view: &View<'_>, entries: &Entries, sheet: &mut Sheet) {
    if entries.is_empty() {
        sheet.fact_with("entries[]", "empty", "a heartbeat");
        return;
    }
    sheet.fact("entries[]", words::count(entries.len() as u64, "entry", "entries"));
    for entry in entries.iter().take(ENTRIES_MAX) {
        let value = format!("term {}  {}", entry.term, words::payload(view, entry.payload));
        sheet.fact(format!("  #{}", entry.index), value);
    }
    let more = entries.len().saturating_sub(ENTRIES_MAX);
    if more > 0 {
        sheet.text(format!("and {more} more"));
    }
}

fn lost_message_sheet(view: &View<'_>, lost: &LostMessage) -> Sheet {
    let LostMessage { number, from, to, kind, why, .. } = *lost;
    let mut sheet = Sheet::titled(format!("{number} {} {from} to {to}, lost", kind.word()));
    // The feed does not list the loss of a routine message.
    let loss = ClusterEvent::unrecorded(Fact::Lost { number, from, to, kind, why });
    let event = view.simulation.feed().newest_first().find(|event| event.fact == loss.fact);
    sheet.group("it will never arrive");
    sheet.fact("because", view.simulation.explain(event.unwrap_or(&loss)).because);
    if let Some((term, summary)) = &lost.said {
        sheet.group("what it said");
        sheet.fact("term", term.to_string());
        sheet.fact("carried", summary.says());
    }
    sheet
}

/// Returns the details of the key under the Store pane's cursor, with its value on each server.
pub(crate) fn binding(view: &View<'_>) -> Option<Sheet> {
    let keys = Keys::of(view)?;
    let key = keys.in_row(view.ui.pane_cursor(Pane::Store, keys.count()))?;
    let store_entry = keys.owner.store().get(key);
    let mut sheet = Sheet::titled(format!("key {}", shorten::key(view, key, TITLE_KEY_WIDTH)));
    sheet.group(&format!("in {}'s store", keys.owner.id()));
    sheet.fact("key", shorten::text(view, key, KEY_WIDTH_MAX));
    if let Some(store_entry) = store_entry {
        sheet.fact_with("bytes", store_entry.value.len().to_string(), "of its value");
        sheet.fact_with("set by", format!("#{}", store_entry.set_by), "the entry that set it last");
        sheet.group("value").text(shorten::text(view, &store_entry.value, VALUE_WIDTH_MAX));
    }
    sheet.group("everywhere");
    for node in view.cluster.nodes() {
        let value = match node.store().get(key) {
            _ if !node.is_up() => "down".to_owned(),
            None => "no such key".to_owned(),
            Some(own) if store_entry.is_some_and(|it| it.value == own.value) => {
                "the same".to_owned()
            }
            Some(own) => format!("={}", shorten::for_line(view, &own.value)),
        };
        let remark = match Exclusion::of(view, node) {
            _ if !node.is_up() => "its store is rebuilt from the log after a restart".to_owned(),
            Some(exclusion) => format!("{}, at #{}", exclusion.word(), node.applied_index()),
            None => format!("has applied up to #{}", node.applied_index()),
        };
        sheet.fact_with(node.id().to_string(), value, remark);
    }
    Some(sheet)
}

/// Returns the details of the event under the Now pane's cursor.
pub(crate) fn event(view: &View<'_>) -> Option<Sheet> {
    let event = view.selected_event()?;
    let explanation = view.simulation.explain(event);
    let mut sheet = Sheet::titled(format!("tick {}: {}", event.tick, explanation.sentence()));
    sheet.group("what happened").text(explanation.sentence());
    sheet.group("because").text(&*explanation.because);
    let violations = view.simulation.violations();
    for violation in violations.iter().filter(|violation| violation.event == event.id) {
        let invariant = violation.invariant.row();
        sheet.group(&format!("what it violated ({})", invariant.source));
        sheet.text(violation.sentence()).text(invariant.sentence);
    }
    if let Some(report) = view.frame.past_steps.past_delivery()
        && let Some(source) = report.source()
        && view.shows().majority
    {
        sheet.group(&format!("the RPC ({source})"));
        sheet.rows.extend(report.rows.iter().cloned().map(SheetRow::Rpc));
    }
    if let Some(rule) = explanation.rule {
        sheet.group(&format!("the rule ({})", rule.source));
        sheet.text(rule.sentence);
        sheet.text(format!("It protects this guarantee: {}.", words::guarded(rule)));
    }
    sheet.group("when and how").fact("event", format!("{} of the run", event.id.0));
    sheet.fact("tick", event.tick.to_string());
    sheet.fact("cause", view.simulation.explainer().cause_in_words(event));
    sheet.fact("kind", event.row().sentence);
    Some(sheet)
}
