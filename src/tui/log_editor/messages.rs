//! What the editor says about its text: an error or a verdict, what else Enter would change, and how to write a row.

use super::{LogEditor, Reading};
use crate::raft::text::join_with;
use crate::sim::explain::logs::{Answers, Row, Subject, Verdict};

const FORMAT_HELP: &str = "Type the term of each entry, with / between servers and - for an empty log, as in 1 1 2 / 1 1 / -. \
    You can also paste lines or a table.";
const STATE_HELP: &str = "Each number is an entry's term. After a log, you can type leader, down, term=3, vote=s1 or commit=2. \
    A new row can be a log, split 12|3 or cut s1 s2.";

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
        if let Some(obstacle) = &self.obstacle {
            let text = format!(
                "This moment cannot be edited, because {obstacle}. You can type other logs."
            );
            messages.push((Tone::Problem, text));
        }
        match &self.reading {
            Ok(reading) if !self.is_suggestion => {
                self.describe(reading, hides_answers, &mut messages);
            }
            Err(error) if !self.text().trim().is_empty() => {
                messages.push((Tone::Problem, error.to_string()));
            }
            _ => {}
        }
        if hides_answers {
            messages.push((Tone::Plain, "The run will start with the answers hidden.".to_owned()));
        }
        if self.original.is_none() || self.is_suggestion {
            messages.push((Tone::Plain, FORMAT_HELP.to_owned()));
        }
        messages.push((Tone::Help, STATE_HELP.to_owned()));
        messages
    }

    fn describe(&self, reading: &Reading, hides_answers: bool, messages: &mut Vec<(Tone, String)>) {
        messages.extend(reading.adjusted.notes().into_iter().map(|note| (Tone::Important, note)));
        let shown_answers = reading.answers.as_ref().filter(|_| !hides_answers);
        let rows = shown_answers.map(Answers::rows_in_state).unwrap_or_default();
        if let Some(Row { verdict, text, .. }) = rows.first() {
            let objection = shown_answers
                .and_then(Answers::objection_to_state)
                .filter(|_| *verdict != Verdict::No);
            messages.push((
                if *verdict == Verdict::No { Tone::Problem } else { Tone::Important },
                text.clone(),
            ));
            messages.extend(objection.map(|text| (Tone::Problem, text)));
        } else if !hides_answers {
            messages.push((Tone::Plain, "Checking whether these logs can occur...".to_owned()));
        }
        let is_moment = self.original.as_ref().is_some_and(|original| !original.is_typed);
        let answers = reading.answers.as_ref().filter(|_| is_moment || !hides_answers);
        let changes =
            answers.map(|answers| answers.changes_from(&reading.typed)).unwrap_or_default();
        if !changes.is_empty() {
            messages.push((
                Tone::Important,
                format!("Your edit also changes this: {}.", changes.join("; ")),
            ));
        }
        match &self.original {
            Some(original) if original.omissions.is_empty() => {}
            Some(original) => messages.push((
                Tone::Plain,
                format!("Not kept: {}.", join_with("and", &original.omissions)),
            )),
            None => messages
                .push((Tone::Plain, "These logs start a new cluster in textbook mode.".to_owned())),
        }
        if rows.len() > 1 {
            messages.push((Tone::Important, summarize(&rows)));
        }
    }

    /// The current row and the messages, for a screen reader.
    pub(crate) fn spoken_text(&self, hides_answers: bool) -> String {
        let name = self.name_of_row(self.rows.current());
        let messages: Vec<_> =
            self.messages(hides_answers).into_iter().map(|(_, text)| text).collect();
        format!("{name} {}\n{}", self.rows.current_row(), messages.join("\n"))
    }
}

/// Says who can win, and which entries are not safe.
fn summarize(rows: &[Row]) -> String {
    let winners = rows
        .iter()
        .filter(|row| matches!(row.subject, Subject::Election(_)) && row.verdict == Verdict::Yes);
    let winners = join_with("and", winners.map(|row| &row.label));
    let mut sentences = vec![format!(
        "{} can win an election now.",
        if winners.is_empty() { "No server" } else { &winners }
    )];
    let unsafe_entries = rows
        .iter()
        .filter(|row| matches!(row.subject, Subject::Entries(..)) && row.verdict == Verdict::No);
    let unsafe_entries = join_with("and", unsafe_entries.map(|row| &row.label));
    if !unsafe_entries.is_empty() {
        sentences.push(format!("Not safe: {unsafe_entries}."));
    }
    sentences.join(" ")
}
