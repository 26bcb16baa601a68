//! The judge's reports for a person. Of many traces, each likely cause is shown once, with its shortest proof.

use super::Judged;
use crate::cli::output::Output;
use crate::cli::pages::wrapped;
use granary::judge::{Line, Outcome, Verdict};
use granary::node::event::words::count;

/// The width of the paragraphs.
const COLUMNS: usize = 100;
/// How many other traces with the same cause are named.
const OTHERS_MAX: usize = 5;

pub fn print(all: &[Judged], shows_stalls: bool, out: &mut Output) {
    let mut by_cause: Vec<Vec<(&Judged, &Verdict)>> = Vec::new();
    for judged in all {
        match &judged.report.outcome {
            Outcome::NothingProved => nothing_proved(judged, shows_stalls, out),
            Outcome::CannotJudge(doubt) => {
                let place =
                    doubt.line.map_or_else(|| judged.names.join(" "), |line| judged.place(line));
                out.line(&format!("{place}: cannot be judged: {}", doubt.why));
            }
            Outcome::Broken(verdict) => {
                match by_cause.iter_mut().find(|group| group[0].1.causes[0] == verdict.causes[0]) {
                    Some(group) => group.push((judged, verdict)),
                    None => by_cause.push(vec![(judged, verdict)]),
                }
            }
        }
    }
    for group in &mut by_cause {
        group.sort_by_key(|(_, verdict)| verdict.line);
        broken(group[0].0, group[0].1, out);
        let others =
            group[1..].iter().take(OTHERS_MAX).map(|(judged, verdict)| judged.place(verdict.line));
        let more = group.len().checked_sub(OTHERS_MAX + 1).filter(|more| *more > 0);
        let others: Vec<_> = others.chain(more.map(|more| format!("and {more} more"))).collect();
        if !others.is_empty() {
            out.line(&format!("  Same likely cause: {}", others.join(", ")));
        }
    }
    if all.len() > 1 {
        let broken: usize = by_cause.iter().map(Vec::len).sum();
        let fine =
            all.iter().filter(|judged| judged.report.outcome == Outcome::NothingProved).count();
        let unjudged = all.len() - broken - fine;
        out.line(&format!("{} traces: {broken} with a broken rule, {fine} with none proved, {unjudged} not judged", all.len()));
    }
}

fn broken(judged: &Judged, verdict: &Verdict, out: &mut Output) {
    let cause = verdict.causes[0];
    out.line(&format!(
        "{}: {} ({}) is the likely cause: {}",
        judged.place(verdict.line),
        cause.word(),
        cause.source(),
        cause.brief()
    ));
    let invariant =
        verdict.invariant.map_or(String::new(), |invariant| format!(" That violates {invariant}."));
    paragraph("Proved", &format!("{}.{invariant}", verdict.proved), out);
    let suspect = verdict.suspect_line();
    let rows = verdict.evidence.iter().map(|evidence| {
        let mark = if evidence.line == suspect && verdict.evidence.len() > 1 {
            "   <- look here"
        } else {
            ""
        };
        (Some(evidence.line), format!("{}{mark}", evidence.text))
    });
    judged.print_lines(&rows.collect::<Vec<_>>(), out);
    paragraph("In your code", cause.advice(), out);
    let others: Vec<_> = verdict.causes[1..].iter().map(|cause| cause.word()).collect();
    if !others.is_empty() {
        paragraph("Less likely", &others.join(", "), out);
    }
    out.line(&format!("  What the rule is for: granary-tui {}", cause.play()));
}

fn nothing_proved(judged: &Judged, shows_stalls: bool, out: &mut Output) {
    let (totals, progress) = (judged.report.totals, &judged.report.progress);
    out.line(&format!(
        "{}: no broken rule is proved: {}, {}, {} committed",
        judged.names.join(" "),
        count(totals.requests, "request", "requests"),
        count(totals.leaders, "leader", "leaders"),
        count(totals.committed, "entry", "entries"),
    ));
    let shows_stalls = shows_stalls || progress.has_stalled;
    for note in judged.report.notes.iter().filter(|note| shows_stalls || !note.is_hint) {
        let times =
            if note.times > 1 { format!(" (the first of {})", note.times) } else { String::new() };
        let label =
            format!("{}, {}", if note.is_hint { "Hint" } else { "Note" }, judged.label(note.line));
        paragraph(&label, &format!("{}{times}.", note.text), out);
    }
    if !shows_stalls {
        return;
    }
    let since = match progress.since {
        Some(line) => format!("Nothing is committed after {}", judged.label(line)),
        None => "Nothing is committed".to_owned(),
    };
    paragraph(&since, &format!("{}.", progress.summary), out);
    out.line(if progress.leaders.is_empty() { "  No server ever leads." } else { "  Who led:" });
    let leaders: Vec<_> =
        progress.leaders.iter().map(|it| (Some(it.line), it.text.clone())).collect();
    judged.print_lines(&leaders, out);
    out.line("  What each server last refused:");
    judged.print_lines(&progress.refusals, out);
}

fn paragraph(label: &str, text: &str, out: &mut Output) {
    let mut indent = "  ";
    for row in wrapped(&format!("{label}: {text}"), COLUMNS) {
        out.line(&format!("{indent}{row}"));
        indent = "    ";
    }
}

impl Judged {
    pub(super) fn file_of(&self, line: Line) -> &str {
        &self.names[line.file as usize]
    }

    /// `run.log:77`.
    fn place(&self, line: Line) -> String {
        format!("{}:{}", self.file_of(line), line.number)
    }

    /// `line 77`, or its place if the trace has several files.
    fn label(&self, line: Line) -> String {
        if self.names.len() > 1 { self.place(line) } else { format!("line {}", line.number) }
    }

    fn print_lines(&self, rows: &[(Option<Line>, String)], out: &mut Output) {
        let label = |line: &Option<Line>| line.map(|line| self.label(line)).unwrap_or_default();
        let width = rows.iter().map(|row| label(&row.0).chars().count()).max().unwrap_or(0);
        for (line, text) in rows {
            out.line(&format!("    {:width$}  {text}", label(line)));
        }
    }
}
