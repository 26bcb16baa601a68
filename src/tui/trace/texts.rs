//! The texts of the trace window as rows: the judge's report, a line of the trace, and the help.

use super::{Overlay, TraceWindow};
use crate::judge::{TraceLine, TraceOutcome, TraceVerdict};
use crate::text::visible;
use crate::tui::pen::{columns, columns_of};
use crate::tui::sheets::wrap;
use crate::tui::theme::Theme;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

const HELP: [(&str, &str); 14] = [
    ("s Down", "go to the next step"),
    ("b Up", "go back one step"),
    ("PgDn PgUp", "go to the next or previous refusal, or change of role or term"),
    ("[ ]", "go to the previous or next line that the report cites"),
    ("Home End", "go to the first or the last step"),
    ("'", "go to a line by its number"),
    ("space", "run or pause the steps"),
    ("+ -", "raise or lower their speed"),
    ("Left Right", "scroll the logs"),
    ("v", "show Time or Network, where only one of them fits"),
    ("Enter", "show the whole report and the whole line"),
    ("click", "on a step or in Time: go there"),
    ("T", "change the colours"),
    ("q", "quit"),
];

const ABOUT: &str = "This window shows only what the lines so far prove. A server must have what it confirmed or sent as \
    leader, until a leader without those entries reaches it. It may have whatever has reached it. ? is an entry that the \
    trace does not name, and a dot means that no line shows one. A trace shows no timers, disks, stores or cuts.";

/// Rows of a width, each after one blank.
struct Rows {
    rows: Vec<Line<'static>>,
    width: u16,
}

impl Rows {
    fn paragraph(&mut self, text: &str, style: Style) {
        self.item(&Span::raw(""), text, style);
    }

    /// A text whose rows all begin behind a label.
    fn item(&mut self, label: &Span<'static>, text: &str, style: Style) {
        let indent = columns(&label.content);
        for (at, row) in wrap(text, self.width.saturating_sub(indent + 1)).into_iter().enumerate() {
            let front = if at == 0 { label.clone() } else { Span::raw(" ".repeat(indent.into())) };
            self.rows.push(Line::from(vec![Span::raw(" "), front, Span::styled(row, style)]));
        }
    }

    /// Lines of the trace with their texts; the present step's stands out.
    fn cite(&mut self, window: &TraceWindow, cited: &[(Option<TraceLine>, String)]) {
        let theme = &window.preferences.theme;
        let label =
            |line: Option<TraceLine>| line.map(|line| window.label(line)).unwrap_or_default();
        let width = cited.iter().map(|it| label(it.0).chars().count()).max().unwrap_or(0);
        for (line, text) in cited {
            let is_present = line.is_some() && window.last_step().map(|step| step.line) == *line;
            let style = if is_present { theme.loud().bold() } else { theme.text() };
            self.item(
                &Span::styled(format!("{:>width$}  ", label(*line)), theme.label()),
                text,
                style,
            );
        }
    }
}

/// What the judge has found; `is_whole`: also the advice and the notes.
pub(super) fn report(window: &TraceWindow, width: u16, is_whole: bool) -> Vec<Line<'static>> {
    let (theme, report) = (&window.preferences.theme, &window.replay.report);
    let mut rows = Rows { rows: Vec::new(), width };
    match &report.outcome {
        TraceOutcome::Broken(broken) => verdict(window, broken, is_whole, &mut rows),
        TraceOutcome::CannotJudge(doubt) => {
            let place = doubt
                .line
                .map_or("The trace".to_owned(), |line| format!("Line {}", window.label(line)));
            rows.paragraph(&format!("{place} cannot be judged: {}.", doubt.why), theme.loud());
        }
        TraceOutcome::NothingProved => {
            let progress = &report.progress;
            rows.paragraph(&format!("No broken rule is proved: {}.", report.totals), theme.loud());
            if progress.has_stalled || is_whole {
                rows.paragraph(
                    &progress.sentence(|line| format!("line {}", window.label(line))),
                    theme.text(),
                );
                let leaders =
                    progress.leaders.iter().map(|leader| (Some(leader.line), leader.text.clone()));
                rows.cite(
                    window,
                    &leaders.chain(progress.refusals.iter().cloned()).collect::<Vec<_>>(),
                );
            }
            let notes = report.notes.iter().filter(|_| is_whole);
            rows.cite(
                window,
                &notes.map(|note| (Some(note.line), note.text.clone())).collect::<Vec<_>>(),
            );
        }
    }
    rows.rows
}

fn verdict(window: &TraceWindow, verdict: &TraceVerdict, is_whole: bool, rows: &mut Rows) {
    let (theme, cause) = (&window.preferences.theme, verdict.causes[0]);
    rows.paragraph(&format!("Proved: {}.", verdict.proved), theme.loud().bold());
    rows.paragraph(&format!("Likely cause: {} ({})", cause.word(), cause.source()), theme.lost());
    rows.cite(window, &verdict.marked_evidence(" (look here)"));
    if is_whole {
        rows.paragraph(&format!("The rule: {}.", cause.brief()), theme.text());
        rows.paragraph(&format!("In your code: {}", cause.advice()), theme.text());
        let others: Vec<_> = verdict.causes[1..].iter().map(|cause| cause.word()).collect();
        if !others.is_empty() {
            rows.paragraph(&format!("Less likely: {}", others.join(", ")), theme.text());
        }
        rows.paragraph(
            &format!("What the rule is for: granary-tui {}", cause.play()),
            theme.text(),
        );
    }
}

/// A line of the trace in rows that are filled to their ends.
pub(super) fn verbatim(text: &str, width: u16, theme: &Theme) -> Vec<Line<'static>> {
    let (mut rows, mut used) = (Vec::<String>::new(), usize::from(width));
    for letter in visible(text).chars() {
        if used + columns_of(letter) > usize::from(width) {
            rows.push(" ".to_owned());
            used = 1;
        }
        used += columns_of(letter);
        rows.iter_mut().last().into_iter().for_each(|row| row.push(letter));
    }
    rows.into_iter().map(|row| Line::styled(row, theme.text())).collect()
}

pub(super) fn overlay(window: &TraceWindow, overlay: Overlay, width: u16) -> Vec<Line<'static>> {
    let theme = &window.preferences.theme;
    let mut rows = Rows { rows: Vec::new(), width };
    if overlay == Overlay::Help {
        for (keys, does) in HELP {
            rows.item(&Span::styled(format!("{keys:12}"), theme.loud().bold()), does, theme.text());
        }
        rows.rows.push(Line::default());
        rows.paragraph(ABOUT, theme.text());
    } else {
        rows.rows = report(window, width, true);
        if let Some(step) = window.last_step() {
            rows.rows.push(Line::default());
            rows.paragraph(
                &format!("Line {}: {}", window.label(step.line), window.replay.sentence(step)),
                theme.loud(),
            );
            rows.rows.extend(verbatim(&step.text, width, theme));
        }
    }
    rows.rows
}
