//! What the editor says about its text: an error or a verdict, what Enter will do, and how to write a row.

use super::draft::Reading;
use super::{Findings, LogEditor};
use crate::raft::text::join_with;
use crate::sim::exam::{AnswerRow, Answers, Subject, Verdict};

const FORMAT_HELP: &str = "Type the term of each entry, with / between servers and - for an empty log, as in 1 1 2 / 1 1 / -. \
    You can also paste lines or a table.";
const STATE_HELP: &str = "Numbers are the terms of entries. After them, type leader, candidate, down, \
    term=3, vote=s1 or commit=2. A new row can be a log, split 12|3 or cut s1 s2.";
/// Rows describe a state, but users also try actions. These hints say how to write an action's result.
const VERB_HINTS: [(&[&str], &str); 7] = [
    (&["crash", "crashed", "kill", "dead"], "To crash a server, type `down` in its row."),
    (&["restart", "reboot", "resume"], "To restart or resume a server, type `up` in its row."),
    (&["elect", "timeout"], "To start an election, type `candidate` in the server's row."),
    (&["heal"], "To heal a split or a cut, remove its row with Ctrl-X."),
    (&["partition", "isolate"], "To cut links, add a row such as `split 12|3` or `cut s1->s2`."),
    (
        &["drop", "lose"],
        "To lose a single message, leave the editor, select the message with Tab, and press d. To lose all on a link, \
        add a row such as `cut s1->s2`.",
    ),
    (
        &["wipe", "forget"],
        "To erase a server's disk, leave the editor and type, for example, `:wipe s2`.",
    ),
];

#[derive(Clone, Copy)]
pub(super) enum Tone {
    Problem,
    Important,
    Plain,
    Help,
}

impl LogEditor {
    /// The messages, most important first. With `hides_answers`, none says whether the logs can occur or who can win.
    pub(super) fn messages(&self, hides_answers: bool) -> Vec<(Tone, String)> {
        let mut messages = Vec::new();
        if let Some(obstacle) = self.obstacle.as_ref().filter(|_| !self.has_edits()) {
            let text = format!(
                "This moment cannot be edited, because {obstacle}. You can type other logs."
            );
            messages.push((Tone::Problem, text));
        }
        match &self.reading {
            Ok(reading) if !self.draft.is_suggestion => {
                self.describe(reading, hides_answers, &mut messages);
            }
            Err(error) if !self.text().trim().is_empty() => {
                let text = self.text();
                // Rows that slashes separate are all on line 1, and the rows of an edit have names.
                let has_lines = text.contains('\n') && self.original().is_none();
                let message = if has_lines { error.to_string() } else { error.message.clone() };
                messages.push((Tone::Problem, message));
                let word = text.get(error.span.start..).and_then(|it| it.split_whitespace().next());
                let word = word.unwrap_or_default().to_ascii_lowercase();
                let hint = VERB_HINTS.iter().find(|(verbs, _)| verbs.contains(&word.as_str()));
                messages.extend(hint.map(|(_, hint)| (Tone::Important, (*hint).to_owned())));
            }
            _ => {}
        }
        if self.last_edit.is_some() && !self.has_edits() {
            messages.push((Tone::Plain, "PgUp recalls your last edit.".to_owned()));
        } else if self.has_edits() && self.text().is_empty() {
            messages
                .push((Tone::Important, "All rows are removed. Ctrl-Z restores them.".to_owned()));
        }
        if hides_answers {
            messages.push((Tone::Plain, "You are editing with the answers hidden.".to_owned()));
        }
        if self.original().is_none() || self.draft.is_suggestion {
            messages.push((Tone::Plain, FORMAT_HELP.to_owned()));
        }
        messages.push((Tone::Help, STATE_HELP.to_owned()));
        messages
    }

    fn describe(&self, reading: &Reading, hides_answers: bool, messages: &mut Vec<(Tone, String)>) {
        let mut notes = reading.logs.notes();
        if let [cuts] = &reading.typed.cut_statements()[..]
            && !self.text().contains(cuts)
        {
            notes.push(format!("The network is `{cuts}`."));
        }
        messages.extend(notes.into_iter().map(|note| (Tone::Important, note)));
        match self.findings.as_ref().filter(|_| !hides_answers) {
            Some(findings) => {
                let answers = &findings.answers;
                let AnswerRow { verdict, text, .. } = answers.brief_verdict();
                messages.push((
                    if verdict == Verdict::No { Tone::Problem } else { Tone::Important },
                    text,
                ));
                let loses_or_holds = self.original().is_some_and(|it| it.loses_or_holds);
                let summary = summarize(answers, loses_or_holds);
                messages.extend(summary.map(|text| (Tone::Important, text)));
                if reading.base.is_some() {
                    let explanation = self.explain_changes(reading, findings);
                    messages.extend(explanation.map(|text| (Tone::Plain, text)));
                } else if let Some(note) = answers.start_notes().into_iter().next() {
                    messages.push((Tone::Help, note));
                }
            }
            None if hides_answers => {}
            None => {
                messages.push((Tone::Plain, "Checking whether this state can occur...".to_owned()));
            }
        }
        messages.extend(self.describe_enter().map(|text| (Tone::Plain, text)));
    }

    /// Says where the marked values come from.
    fn explain_changes(&self, reading: &Reading, findings: &Findings) -> Option<String> {
        if self.statements().is_some() {
            let mut servers = reading.typed.by_server().zip(&findings.changes);
            let has_crash =
                servers.any(|((_, log), changes)| log.is_down() && changes.replaces_log_or_value());
            return has_crash.then(|| "A crash loses what is not on the disk yet.".to_owned());
        }
        if !findings.can_start {
            return Some("Servers cannot start with these logs.".to_owned());
        }
        if self.replaces_values() {
            return Some("Enter starts with the marked values instead.".to_owned());
        }
        let wins = join_with("and", findings.answers.wins_behind_changes(&reading.typed));
        (self.has_changes() && !wins.is_empty())
            .then(|| format!("The marked values come from a run in which {wins}."))
    }

    /// Says what Enter does, unless it only starts a run from what the rows show.
    fn describe_enter(&self) -> Option<String> {
        let Some(original) = self.original() else {
            return Some("These logs start a new cluster in textbook mode.".to_owned());
        };
        match self.statements() {
            Some(statements) if statements.is_empty() => None,
            Some(_) => Some("Only crashes and cuts have changed, so this run goes on.".to_owned()),
            None if original.omissions.is_empty() => {
                self.wants_new_run.then(|| "Enter starts a new run.".to_owned())
            }
            None => Some(format!("Not kept: {}.", join_with("and", &original.omissions))),
        }
    }

    /// The current row and the messages, for a screen reader.
    pub(crate) fn spoken_text(&self, hides_answers: bool) -> String {
        let (index, _) = self.draft.rows.cursor();
        let name = self.name_of_row(index);
        let changed = self
            .changes()
            .iter()
            .zip(1..)
            .filter(|(it, _)| !it.is_empty() && self.shows_changes(hides_answers));
        let changes = changed.map(|(changes, number)| format!("s{number} gets {changes}.\n"));
        let messages: Vec<_> =
            self.messages(hides_answers).into_iter().map(|(_, text)| text).collect();
        let row = &self.draft.rows.current_row().text;
        format!("{name} {row}\n{}{}", changes.collect::<String>(), messages.join("\n"))
    }

    /// Changed values would reveal the hidden answers about typed logs.
    pub(super) fn shows_changes(&self, hides_answers: bool) -> bool {
        !hides_answers || self.edits_moment()
    }
}

/// Says who can win, and which entries are not safe. Returns `None` if there is no verdict on elections.
fn summarize(answers: &Answers, loses_or_holds: bool) -> Option<String> {
    let rows = &answers.rows_in_state();
    rows.iter().find(|row| matches!(row.subject, Subject::Election(_)))?;
    let labels = |rows: &[AnswerRow], is_wanted: &dyn Fn(&AnswerRow) -> bool| {
        join_with("and", rows.iter().filter(|row| is_wanted(row)).map(|row| &row.label))
    };
    let wins = |row: &AnswerRow| {
        matches!(row.subject, Subject::Election(_)) && row.verdict == Verdict::Yes
    };
    let server_count = answers.logs().by_server().count();
    let winner_count = |rows: &[AnswerRow]| rows.iter().filter(|row| wins(row)).count();
    let all_win = |rows: &[AnswerRow]| server_count > 1 && winner_count(rows) == server_count;
    let winners = labels(rows, &wins);
    let mut sentences = answers.summarize_prospects();
    let subject = match winner_count(rows) {
        0 => "No server",
        _ if all_win(rows) => "Any server",
        _ => &winners,
    };
    sentences.push(format!("{subject} can win a new election."));
    if loses_or_holds {
        sentences.push("This assumes that no message is lost or held.".to_owned());
    }
    let rows_without_faults = &answers.rows();
    let winners_without_faults = labels(rows_without_faults, &wins);
    if winners != winners_without_faults {
        let subject =
            if all_win(rows_without_faults) { "any server" } else { &winners_without_faults };
        sentences.push(format!("If all were up and connected, {subject} could win."));
    }
    for (verdict, heading) in [(Verdict::No, "Not safe"), (Verdict::Unknown, "Not certain")] {
        let entries = labels(rows, &|row| {
            matches!(row.subject, Subject::Entries(..)) && row.verdict == verdict
        });
        sentences.extend((!entries.is_empty()).then(|| format!("{heading}: {entries}.")));
    }
    Some(sentences.join(" "))
}
