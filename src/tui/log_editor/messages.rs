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
                // Rows that slashes separate are all on line 1.
                let has_lines = self.text().contains('\n');
                messages.push((
                    Tone::Problem,
                    if has_lines { error.to_string() } else { error.message.clone() },
                ));
            }
            _ => {}
        }
        if hides_answers {
            messages.push((Tone::Plain, "You are editing with the answers hidden.".to_owned()));
        }
        if self.original.is_none() || self.is_suggestion {
            messages.push((Tone::Plain, FORMAT_HELP.to_owned()));
        }
        messages.push((Tone::Help, STATE_HELP.to_owned()));
        messages
    }

    fn describe(&self, reading: &Reading, hides_answers: bool, messages: &mut Vec<(Tone, String)>) {
        let notes =
            reading.adjusted.notes().into_iter().chain(self.surprises(reading, hides_answers));
        messages.extend(notes.map(|note| (Tone::Important, note)));
        let answers = reading.answers.as_ref().filter(|_| !hides_answers);
        let rows = answers.map(Answers::rows_in_state).unwrap_or_default();
        let is_repaired = answers.is_some_and(Answers::can_occur_with_changes);
        let has_original_state = self.edits_moment()
            && self.original.as_ref().is_some_and(|it| reading.typed.has_state_of(&it.logs));
        if let Some(Row { verdict, text, .. }) = rows.first() {
            messages.push(match verdict {
                // The user is not to blame for values that merely lag behind the edited logs.
                _ if is_repaired && has_original_state => (
                    Tone::Important,
                    "With the changes that Enter makes, this state can occur.".to_owned(),
                ),
                Verdict::No => (Tone::Problem, text.clone()),
                _ => (Tone::Important, text.clone()),
            });
        } else if !hides_answers {
            messages.push((Tone::Plain, "Checking whether this state can occur...".to_owned()));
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
        let has_elections = rows.iter().any(|row| matches!(row.subject, Subject::Election(_)));
        if let Some(answers) = answers.filter(|_| has_elections) {
            messages.push((Tone::Important, summarize(answers, &rows)));
            messages
                .extend(answers.start_notes().into_iter().next().map(|note| (Tone::Help, note)));
        }
    }

    /// Says how the new run will differ from what the rows suggest.
    fn surprises(
        &self,
        Reading { typed, adjusted, answers }: &Reading,
        hides_answers: bool,
    ) -> Vec<String> {
        let mut sentences = Vec::new();
        // For typed logs, a value that has to change could give a hidden answer away.
        let is_shown = !hides_answers || self.edits_moment() || typed.terms() != adjusted.terms();
        let changes = answers
            .as_ref()
            .filter(|_| is_shown)
            .map(|it| it.changes_from(typed))
            .unwrap_or_default();
        if !changes.is_empty() {
            sentences.push(format!("Enter also changes this: {}.", changes.join("; ")));
        }
        let old_leader = self.original.as_ref().and_then(|original| original.logs.leader());
        if let Some((old, _)) = old_leader.zip(typed.leader()).filter(|(old, new)| old != new) {
            sentences.push(format!(
                "{} no longer leads, because a run can begin with only one leader.",
                typed.name(old)
            ));
        }
        if let [cuts] = &typed.cut_statements()[..]
            && !self.text().contains(cuts)
        {
            sentences.push(format!("The network is `{cuts}`."));
        }
        sentences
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
fn summarize(answers: &Answers, rows: &[Row]) -> String {
    let labels = |rows: &[Row], is_wanted: &dyn Fn(&Row) -> bool| {
        join_with("and", rows.iter().filter(|row| is_wanted(row)).map(|row| &row.label))
    };
    let wins =
        |row: &Row| matches!(row.subject, Subject::Election(_)) && row.verdict == Verdict::Yes;
    let winners = labels(rows, &wins);
    let winners_without_faults = labels(&answers.rows(), &wins);
    let mut sentences = vec![format!(
        "{} can win a new election.",
        if winners.is_empty() { "No server" } else { &winners }
    )];
    if winners != winners_without_faults {
        sentences.push(format!("With all up and connected, {winners_without_faults} can."));
    }
    for (verdict, heading) in [(Verdict::No, "Not safe"), (Verdict::Unknown, "Not certain")] {
        let entries = labels(rows, &|row| {
            matches!(row.subject, Subject::Entries(..)) && row.verdict == verdict
        });
        sentences.extend((!entries.is_empty()).then(|| format!("{heading}: {entries}.")));
    }
    sentences.join(" ")
}
