//! The texts of the trace window as rows: the judge's report, a line of the trace, and the help.

use super::{OverlayKind, TraceWindow, keys};
use crate::judge::replay::NameId;
use crate::judge::{TraceLine, TraceOutcome, TraceVerdict};
use crate::raft::text::visible;
use crate::sim::explain::wording::names::cut_outside_numbers;
use crate::tui::toolkit::glyphs::glyphs;
use crate::tui::toolkit::pen::{columns, fitting_len};
use crate::tui::toolkit::picture::fit::NAME_WIDTH_MAX;
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

const ABOUT: &str = "This window shows only what the lines so far prove. A server must have what it confirmed or sent as \
    leader, until a leader without those entries reaches it. It may have whatever else has reached it: such an entry ends in ?. \
    An entry shows its term and then its command, or ? if the trace does not name it. The line above the logs says how far a \
    leader has announced commits. With colours, those entries are bright. The solid bar covers the ones that this server has \
    also applied. The server of the current step has a mark before its name. A leader loses its colour once another server is in a \
    higher term. A message between a follower and a leader or candidate is on the follower's row. Any other is on the row of \
    the server that is asked. A trace shows no timers, disks, stores or cuts.";

/// Collects text that is wrapped to a width, with a margin of one column.
struct Rows {
    lines: Vec<Line<'static>>,
    width: u16,
}

impl Rows {
    fn paragraph(&mut self, text: &str, style: Style) {
        self.item(&Span::raw(""), text, style);
    }

    /// Adds a text after a label, with all its rows indented by the width of the label.
    fn item(&mut self, label: &Span<'static>, text: &str, style: Style) {
        let indent = columns(&label.content);
        for (index, row) in
            wrap(text, self.width.saturating_sub(indent + 1)).into_iter().enumerate()
        {
            let prefix =
                if index == 0 { label.clone() } else { Span::raw(" ".repeat(indent.into())) };
            self.lines.push(Line::from(vec![Span::raw(" "), prefix, Span::styled(row, style)]));
        }
    }

    /// Adds lines of the trace with their texts, and highlights that of the current step.
    fn cite(&mut self, window: &TraceWindow, citations: &[(Option<TraceLine>, String)]) {
        let theme = &window.preferences.theme;
        let label_of =
            |line: Option<TraceLine>| line.map(|line| window.line_label(line)).unwrap_or_default();
        let label_width =
            citations.iter().map(|(line, _)| columns(&label_of(*line))).max().unwrap_or(0);
        for (line, text) in citations {
            let is_current = window.last_step().is_some_and(|step| Some(step.line) == *line);
            let style = if is_current { theme.loud().bold() } else { theme.text() };
            let label = label_of(*line);
            let indent = " ".repeat((label_width - columns(&label)).into());
            let label = Span::styled(format!("{indent}{label}  "), theme.label());
            self.item(&label, text, style);
        }
    }
}

/// The first sentence of the report.
pub(super) fn headline(window: &TraceWindow) -> String {
    let judgement = &window.replay.judgement;
    match &judgement.outcome {
        TraceOutcome::Broken(verdict) => format!("{}: {}.", judgement.wording(), verdict.proved),
        TraceOutcome::CannotJudge(doubt) => {
            let subject = match doubt.line {
                Some(line) => format!("Line {}", window.line_label(line)),
                None => "The trace".to_owned(),
            };
            format!("{subject} cannot be judged: {}.", doubt.why)
        }
        TraceOutcome::NothingProved => format!("No broken rule is proved: {}.", judgement.totals),
    }
}

/// A server's name for a column of names. A long one is shortened at the start, as far as all names are equal there.
pub(super) fn short_name(window: &TraceWindow, server: NameId) -> String {
    let replay = &window.replay;
    let name = replay.name(server);
    let is_shared =
        |start: &str| replay.servers.iter().all(|it| replay.name(*it).starts_with(start));
    if columns(name) <= NAME_WIDTH_MAX {
        return name.to_owned();
    }
    let starts = name.char_indices().map(|(offset, _)| offset);
    let mut start = 0;
    for offset in starts.take_while(|offset| is_shared(&name[..*offset])) {
        start = offset;
        if columns(&name[start..]) < NAME_WIDTH_MAX {
            break;
        }
    }
    let ellipsis = window.preferences.theme.signs.more;
    if start == 0 { name.to_owned() } else { format!("{ellipsis}{}", &name[start..]) }
}

/// An entry's command in at most `width` columns.
pub(super) fn command(text: &str, width: u16, theme: &Theme) -> String {
    let text = visible(text);
    if columns(&text) <= width {
        return text.into_owned();
    }
    let start = cut_outside_numbers(&text, fitting_len(&text, width.saturating_sub(1)));
    format!("{start}{}", theme.signs.more)
}

pub(super) fn short_report(window: &TraceWindow, width: u16) -> Vec<Line<'static>> {
    let with_details = false;
    report(window, width, with_details)
}

/// The judge's report.
fn report(window: &TraceWindow, width: u16, with_details: bool) -> Vec<Line<'static>> {
    let theme = &window.preferences.theme;
    let judgement = &window.replay.judgement;
    let mut rows = Rows { lines: Vec::new(), width };
    let style = if window.verdict().is_some() { theme.loud().bold() } else { theme.loud() };
    rows.paragraph(&headline(window), style);
    match &judgement.outcome {
        TraceOutcome::Broken(verdict) => {
            add_proof(window, verdict, &mut rows);
            if with_details {
                add_rule_details(window, verdict, &mut rows);
            }
        }
        TraceOutcome::CannotJudge(_) => {}
        TraceOutcome::NothingProved => {
            add_notes(window, with_details, &mut rows);
            if judgement.progress.has_stalled || with_details {
                add_progress(window, &mut rows);
            }
        }
    }
    if !judgement.reading.is_empty() && (with_details || window.verdict().is_some()) {
        let reading = judgement.reading.join("; ");
        rows.paragraph(&format!("How the fields were read: {reading}."), theme.label());
    }
    rows.lines
}

/// Adds the cause, the advice and the proof. The proof comes last, where a small window may cut it off, because the
/// Steps pane also marks its lines.
fn add_proof(window: &TraceWindow, verdict: &TraceVerdict, rows: &mut Rows) {
    let theme = &window.preferences.theme;
    let cause = verdict.causes[0];
    rows.paragraph(&format!("Likely cause: {} ({})", cause.word(), cause.source()), theme.lost());
    if let Some(unchecked) = window.replay.judgement.unchecked() {
        rows.paragraph(unchecked, theme.text());
    }
    if let Some(advice) = window.replay.judgement.advice() {
        rows.paragraph(&format!("In your code: {advice}"), theme.text());
    }
    rows.cite(window, &verdict.marked_evidence(" (look here)"));
    if let Some(missing_line) = &window.replay.judgement.missing_line {
        rows.paragraph(&format!("{missing_line}."), theme.text());
    }
}

fn add_rule_details(window: &TraceWindow, verdict: &TraceVerdict, rows: &mut Rows) {
    let style = window.preferences.theme.text();
    let cause = verdict.causes[0];
    rows.paragraph(&format!("The rule: {}.", cause.brief()), style);
    let runners_up = verdict.runners_up();
    if !runners_up.is_empty() {
        rows.paragraph(&format!("Less likely: {}", runners_up.join(", ")), style);
    }
    let how_to_open = if window.preferences.in_browser {
        format!("open this page with #{} at the end of its address", cause.play())
    } else {
        format!("granary-tui {}", cause.play())
    };
    rows.paragraph(&format!("What the rule is for: {how_to_open}"), style);
}

/// Adds the judge's notes. Like the `judge` command, the short report omits hints unless the run has stalled.
fn add_notes(window: &TraceWindow, with_details: bool, rows: &mut Rows) {
    let judgement = &window.replay.judgement;
    let shows_hints = with_details || judgement.progress.has_stalled;
    let notes = judgement.notes.iter().filter(|note| shows_hints || !note.is_hint);
    let citations: Vec<_> = notes.map(|note| (Some(note.line), note.text.clone())).collect();
    rows.cite(window, &citations);
}

fn add_progress(window: &TraceWindow, rows: &mut Rows) {
    let progress = &window.replay.judgement.progress;
    let sentence = progress.sentence(|line| format!("line {}", window.line_label(line)));
    rows.paragraph(&sentence, window.preferences.theme.text());
    let leaders = progress.leaders.iter().map(|leader| (Some(leader.line), leader.text.clone()));
    let citations: Vec<_> = leaders.chain(progress.refusals.iter().cloned()).collect();
    rows.cite(window, &citations);
}

/// A line of the trace, wrapped at the last column and not between words.
pub(super) fn verbatim(text: &str, width: u16, theme: &Theme) -> Vec<Line<'static>> {
    let width = usize::from(width);
    let mut rows: Vec<String> = Vec::new();
    // Begin as if a row were full, so that the first character opens one.
    let mut used_columns = width;
    for (glyph, glyph_width) in glyphs(&visible(text)) {
        if used_columns + glyph_width > width {
            rows.push(" ".to_owned());
            used_columns = 1;
        }
        used_columns += glyph_width;
        if let Some(row) = rows.last_mut() {
            row.push_str(glyph);
        }
    }
    rows.into_iter().map(|row| Line::styled(row, theme.text())).collect()
}

pub(super) fn overlay(window: &TraceWindow, kind: OverlayKind, width: u16) -> Vec<Line<'static>> {
    match kind {
        OverlayKind::Help => help(window, width),
        OverlayKind::Details => details(window, width),
    }
}

fn help(window: &TraceWindow, width: u16) -> Vec<Line<'static>> {
    let theme = &window.preferences.theme;
    let mut rows = Rows { lines: Vec::new(), width };
    for hint in keys::help(window.preferences.in_browser) {
        let label = Span::styled(format!("{:12}", hint.keys), theme.loud().bold());
        rows.item(&label, hint.text, theme.text());
    }
    rows.lines.push(Line::default());
    rows.paragraph(ABOUT, theme.text());
    rows.lines
}

/// The whole report, and the whole line of the current step.
fn details(window: &TraceWindow, width: u16) -> Vec<Line<'static>> {
    let theme = &window.preferences.theme;
    let with_details = true;
    let mut rows = Rows { lines: report(window, width, with_details), width };
    if let Some(step) = window.last_step() {
        let title =
            format!("Line {}: {}", window.line_label(step.line), window.replay.sentence(step));
        rows.lines.push(Line::default());
        rows.paragraph(&title, theme.loud());
        rows.lines.extend(verbatim(&step.text, width, theme));
    }
    rows.lines
}
