//! The `explain` command: says whether given logs can occur, who can win and what is safe, or prints a play that
//! demonstrates an answer. The analysis is in `crate::sim::exam`.

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::cli::wrap::{padded, paragraph, width_of};
use crate::cli::{given_logs, sources, values};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::text::visible;
use crate::sim::exam::{
    Analysis, AnswerRow, Answers, FollowerRepair, Logs, Repair, Subject, Verdict,
};
use anyhow::{Context, Result, anyhow};
use clap::{Args, ValueHint};
use serde::Serialize;
use serde_json::{Value, json};
use std::ffi::OsString;

records! {
    "logs", "The answers about some logs. `logs` has the terms of each server's entries, and `labels` the label that it was \
        given, or null. `occurs` is yes, no or unknown, and `why` is the sentence for that. `earliest_term` is the first \
        term by whose end the logs can occur, if that is proved. `searched_to_term` is set if a no is proved only up to \
        that term. `can_win` lists the servers whose logs can win. Each of `entries` has `index`, `term` and `safe`, which is yes or no. Both are \
        null if the logs cannot occur. Then `larger_cluster` is added if they can with that many servers. Servers are \
        called s1, s2 and so on, in the order of `logs`. `leader` and `repairs` are left out unless --leader or a label names a \
        leader. `leader` has `server`, `term` and `objection`, which is null or says why it cannot lead these servers. Each \
        of `repairs` has `server`, `agrees_to` (the prevLogIndex that it accepts), the counts `rejections` and \
        `rejections_by_term`, and the indexes `deletes`, `appends` and `deletes_later` (once the leader appends an entry). \
        `can_win_now` is like `can_win`, but respects the given crashes and cuts. `will_be_lost` has the `index` and `term` \
        of each entry that no future leader can have. `will_be_lost` and `safe` allow for what each leader can still do. `occurs` is \
        about the logs alone, and `state_occurs` and `state_why` also judge the given terms, votes, commit indexes and leader. \
        `notes` is added if a given value is ignored, or the text is not in the strict notation.",
    struct LogsLine<'a> {
        logs: Vec<Vec<u64>>, labels: Vec<Option<&'a str>>, occurs: &'a str, why: &'a str, earliest_term: Option<u64>,
        searched_to_term: Option<u64>, can_win: Option<Vec<String>>, entries: Option<Vec<EntryAnswer>>,
        can_win_now: Option<Vec<String>>, will_be_lost: Option<Vec<Value>>, state_occurs: &'a str, state_why: &'a str,
        #[serde(skip_serializing_if = "Option::is_none")] larger_cluster: Option<usize>,
        #[serde(skip_serializing_if = "Option::is_none")] leader: Option<Value>,
        #[serde(skip_serializing_if = "Option::is_none")] repairs: Option<Vec<Value>>,
        #[serde(skip_serializing_if = "<[_]>::is_empty")] notes: &'a [String],
    }
}

#[derive(Serialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct EntryAnswer {
    index: u64,
    term: u64,
    safe: &'static str,
}

#[derive(Args, Debug)]
pub struct ExplainArgs {
    /// The logs, such as "1 1 2 / 1 1 / -"; or a file, or - for standard input
    ///
    /// Each number is the term of an entry. `granary-tui help reference` shows the other ways to write logs.
    #[arg(value_name = "LOGS", required = true, value_hint = ValueHint::FilePath)]
    logs: Vec<OsString>,
    /// Also show how this server repairs the other logs
    ///
    /// SERVER is one of your labels, or s1, s2 and so on. It is assumed to win the next election. The default is the
    /// server whose label says "leader", as in "S2 (leader, term 6): 4 6". Without a term, that server leads the term of
    /// its last entry if it can.
    ///
    /// Each prevLogIndex is counted once, although the heartbeats of a real run can repeat a check.
    #[arg(long, value_name = "SERVER", conflicts_with_all = ["how", "lose"])]
    leader: Option<String>,
    /// Print a play that produces the logs from empty ones
    #[arg(long, group = "output")]
    how: bool,
    /// Print a play after which no server has this entry, such as s1:3
    #[arg(long, group = "output", value_name = "SERVER:INDEX", value_parser = server_and_index)]
    lose: Option<(String, Index)>,
    /// Print the answers as a JSON line
    ///
    /// Its fields are listed below.
    #[arg(long, group = "output")]
    json: bool,
}

pub fn run(args: &ExplainArgs) -> Result<u8> {
    let logs = given_logs::read(&given_logs::join(&args.logs)).map_err(|error| {
        match sources::help_command_for(&args.logs) {
            Some(help) => anyhow!("{error:#}. To ask about Raft instead, try `{help}`"),
            None => error,
        }
    })?;
    let entry_to_lose = args.lose.as_ref().map(|(name, index)| entry_at(&logs, name, *index));
    let entry_to_lose = entry_to_lose.transpose().context("--lose")?;
    let leader = args.leader.as_ref().map(|name| find_server(&logs, name));
    let leader = leader.transpose().context("--leader")?.or(logs.leader());
    let answers = Analysis::new(logs).finish();
    let repair = leader.map(|leader| answers.repair(leader));
    let play = match entry_to_lose {
        Some((term, index)) => Some(answers.loss_play(term, index, index)),
        None => args.how.then(|| answers.origin_play()),
    };
    let guess = answers.logs().guess().map(|guess| format!("# {guess}\n")).unwrap_or_default();
    let mut out = Output::open();
    match play {
        Some(Ok(play)) => out.write_raw((guess + &play).as_bytes()),
        Some(Err(reason)) => {
            if let Some(guess) = answers.logs().guess() {
                output::print_error(guess);
            }
            output::print_error(&reason);
            return Ok(FAILED);
        }
        None if args.json => print_json(&answers, repair.as_ref(), &mut out),
        None => print_text(&answers, repair.as_ref(), &mut out),
    }
    out.flush();
    Ok(SUCCESS)
}

fn server_and_index(text: &str) -> Result<(String, Index), &'static str> {
    let parsed = text.rsplit_once(':').and_then(|(name, index)| {
        let index = index.trim_start_matches('#').parse().ok().filter(|index| *index > 0)?;
        Some((name.to_owned(), Index(index)))
    });
    parsed.ok_or("expected a server and an index, such as s1:3")
}

fn find_server(logs: &Logs, name: &str) -> Result<NodeId> {
    let names: Vec<_> =
        (0..logs.labels().len()).map(|slot| logs.name(NodeId::at_slot(slot))).collect();
    // Accept `2` for `s2` only if a log has that label. With other labels, a bare number would be ambiguous.
    let usual_name = values::server(name).ok().map(|number| NodeId(number).to_string());
    let label =
        usual_name.and_then(|usual| names.iter().find(|label| label.eq_ignore_ascii_case(&usual)));
    let server =
        logs.server_named(name).or_else(|| logs.server_named(label?)).with_context(|| {
            format!("there is no {}; the servers are {}", visible(name), names.join(", "))
        })?;
    // With labels that start at S0, `s1` and `S1` are different servers.
    let found = logs.name(server);
    if found != name
        && let Some(other) =
            names.iter().find(|other| other.eq_ignore_ascii_case(name) && **other != found)
    {
        output::print_error(&format!(
            "warning: {name} is the log labelled {found}; write {other} if you mean that label"
        ));
    }
    let by_position = (0..names.len()).find(|slot| NodeId::at_slot(*slot).to_string() == name);
    if by_position.is_some_and(|slot| slot != server.slot()) {
        output::print_error(&format!(
            "note: {name} was read as your label; plays call it {server}, because they count from s1"
        ));
    }
    Ok(server)
}

fn entry_at(logs: &Logs, name: &str, index: Index) -> Result<(Term, Index)> {
    let server = find_server(logs, name)?;
    let term = logs.terms()[server.slot()].get(usize::try_from(index.0 - 1)?).copied();
    let term = term.with_context(|| format!("{}'s log has no #{index}", logs.name(server)))?;
    Ok((term, index))
}

fn print_text(answers: &Answers, repair: Option<&Repair>, out: &mut Output) {
    let mut notes = answers.notes();
    if answers.logs().guess().is_some() {
        out.line(&notes.remove(0));
        out.line("");
    }
    for line in answers.logs().table() {
        out.line(&line);
    }
    out.line("");
    for note in notes {
        out.line(&note);
        out.line("");
    }
    // Logs that need a larger cluster are probably an excerpt from an exercise on log repair, so print the repair
    // first.
    let starts_with_repair = answers.larger_cluster().is_some();
    if let Some(repair) = repair.filter(|_| starts_with_repair) {
        out.line(&repair.question);
        print_repair(answers.logs(), repair, out);
        if let Some(objection) = &repair.objection {
            out.line(objection);
        }
        out.line("");
    }
    let rows = answers.rows_in_state();
    for row in &rows {
        if let Some(heading) = &row.heading {
            out.line("");
            out.line(heading);
        }
        let has_same_kind = |other: &&AnswerRow| {
            std::mem::discriminant(&other.subject) == std::mem::discriminant(&row.subject)
        };
        match rows.iter().filter(has_same_kind).map(|row| width_of(&row.label)).max() {
            Some(width @ 1..) => {
                out.line(&format!("  {}  {}", padded(&row.label, width), row.text));
            }
            _ => out.line(&row.text),
        }
    }
    if answers.larger_cluster().is_some() {
        out.line(
            "To see who can win and what is safe, add the other logs. Write `-` for an empty one.",
        );
    }
    if let Some(repair) = repair.filter(|_| !starts_with_repair) {
        out.line("");
        out.line(&repair.question);
        if let Some(objection) = &repair.objection {
            out.line(objection);
        }
        print_repair(answers.logs(), repair, out);
    }
    out.line("");
    paragraph("", answers.assumptions(), out);
}

fn print_repair(logs: &Logs, repair: &Repair, out: &mut Output) {
    if !repair.followers.is_empty() {
        out.line(&repair.assumption);
    }
    let followers = || repair.followers.iter();
    let name_width =
        followers().map(|row| width_of(logs.name(row.server))).max().unwrap_or_default();
    let checks_width = followers().map(|row| width_of(&row.checks)).max().unwrap_or_default();
    for FollowerRepair { server, checks, changes, .. } in followers() {
        let name = padded(&logs.name(*server), name_width);
        out.line(&format!("  {name}  {}  {changes}", padded(checks, checks_width)));
    }
    for conclusion in &repair.conclusions {
        out.line(conclusion);
    }
}

fn follower_json(repair: &FollowerRepair) -> Value {
    json!({
        "server": repair.server.to_string(),
        "agrees_to": repair.agrees_to,
        "rejections": repair.rejected.len(),
        "rejections_by_term": repair.rejected_by_term.len(),
        "deletes": repair.deletes,
        "appends": repair.appends,
        "deletes_later": repair.deletes_later,
    })
}

fn print_json(answers: &Answers, repair: Option<&Repair>, out: &mut Output) {
    let rows = answers.rows();
    let rows_in_state = answers.rows_in_state();
    let winners = |rows: &[AnswerRow]| {
        let winners = rows.iter().filter_map(|row| match row.subject {
            Subject::Election(server) if row.verdict == Verdict::Yes => Some(server.to_string()),
            _ => None,
        });
        winners.collect()
    };
    let mut entries = Vec::new();
    let mut will_be_lost = Vec::new();
    for row in &rows_in_state {
        let Subject::Entries(Term(term), first, last) = row.subject else { continue };
        for index in first.0..=last.0 {
            entries.push(EntryAnswer { index, term, safe: row.verdict.word() });
            will_be_lost.extend(row.will_be_lost.then(|| json!({"index": index, "term": term})));
        }
    }
    entries.sort_unstable();
    let is_possible = answers.occurs() != Verdict::No;
    let logs = answers.logs();
    let record = LogsLine {
        logs: logs.terms().iter().map(|log| log.iter().map(|term| term.0).collect()).collect(),
        labels: logs.labels(),
        occurs: answers.occurs().word(),
        why: &rows[0].text,
        earliest_term: answers.earliest_term().map(|term| term.0),
        searched_to_term: answers.term_bound().map(|term| term.0),
        can_win: is_possible.then(|| winners(&rows)),
        can_win_now: is_possible.then(|| winners(&rows_in_state)),
        state_occurs: rows_in_state[0].verdict.word(),
        state_why: &rows_in_state[0].text,
        will_be_lost: is_possible.then_some(will_be_lost),
        entries: if is_possible { Some(entries) } else { None },
        larger_cluster: answers.larger_cluster(),
        leader: repair.map(|Repair { leader, term, objection, .. }| {
            json!({"server": leader.to_string(), "term": term, "objection": objection})
        }),
        repairs: repair.map(|repair| repair.followers.iter().map(follower_json).collect()),
        notes: &answers.notes(),
    };
    out.json(&record.to_json(None));
}
