//! Traces that are dropped on the web page: they are judged in memory, and open in the trace window.

use super::WebPage;
use super::screen::PageScreen;
use crate::judge::replay::TraceReplay;
use crate::judge::{Doubt, FieldSpelling, TraceJudgement, TraceOutcome};
use crate::raft::text::{decode, visible};
use crate::session::journal::MAGIC;
use crate::sim::play::parse_bytes;
use crate::tui::frontends::trace::{TraceLoopRequest, TraceWindow};
use crate::tui::toolkit::pace::{FRAME_MIN, TickPacer};
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::web_page;

/// Whether a file is a play or a saved run. An empty file is more likely a trace that nothing was written to.
pub fn is_play(bytes: &[u8]) -> bool {
    let text = decode(bytes);
    let is_empty = text.trim_ascii().is_empty();
    !is_empty && (text.starts_with(MAGIC.as_bytes()) || parse_bytes(&text).is_ok())
}

/// One run: a single file, or one file for each server.
#[derive(Default, Debug)]
pub struct DroppedTrace {
    names: Vec<String>,
    contents: Vec<Vec<u8>>,
}

impl DroppedTrace {
    pub fn add_file(&mut self, name: &str, contents: Vec<u8>) {
        self.names.push(visible(name).into_owned());
        self.contents.push(contents);
    }

    /// Judges the trace. `options` are those of the command line: `--field NAME=MEANING`.
    pub fn summary(&self, options: &str) -> TraceSummary {
        match parse_spellings(options) {
            Ok(spellings) => TraceSummary::of(&TraceJudgement::of(self.readers(), &spellings)),
            Err(error) => TraceSummary { text: error, needs_attention: true },
        }
    }

    /// Judges the trace and opens it in a window of this size. Fails if it has no step to show.
    pub fn open<P: WebPage>(
        self,
        options: &str,
        size: (u16, u16),
        mut page: P,
    ) -> Result<TracePage<P>, String> {
        let mut replay = TraceReplay::of(self.readers(), &parse_spellings(options)?);
        if let TraceOutcome::CannotJudge(doubt) = &mut replay.judgement.outcome {
            if replay.steps.is_empty() {
                return Err(doubt_text(doubt));
            }
            web_page::reword(&mut doubt.why);
        }
        let mut window = TraceWindow::new(replay, self.names);
        window.preferences.in_browser = true;
        let is_ascii = false;
        window.preferences.theme = Theme::new(Palette::Dark, is_ascii);
        window.preferences.follows_background = true;
        let is_typing = false;
        let chords = "";
        page.listen(is_typing, chords);
        let pacer = TickPacer::start(page.now());
        Ok(TracePage { window, page, screen: PageScreen::new(size), pacer, is_closed: false })
    }

    fn readers(&self) -> Vec<&[u8]> {
        self.contents.iter().map(Vec::as_slice).collect()
    }
}

/// The judge's result for a trace, in one line.
#[derive(Debug)]
#[non_exhaustive]
pub struct TraceSummary {
    pub text: String,
    pub needs_attention: bool,
}

impl TraceSummary {
    fn of(judgement: &TraceJudgement) -> Self {
        let totals = judgement.totals;
        let note = judgement.notes.iter().find(|note| !note.is_hint);
        let finding = match (&judgement.outcome, note) {
            (TraceOutcome::Broken(verdict), _) => {
                format!("{}: {}.", judgement.wording(), verdict.proved)
            }
            (TraceOutcome::CannotJudge(doubt), _) => doubt_text(doubt),
            (TraceOutcome::NothingProved, Some(note)) => {
                format!("No broken rule is proved. Note: {}.", note.text)
            }
            (TraceOutcome::NothingProved, None) if judgement.progress.has_stalled => {
                format!("No broken rule is proved, but the run stalls: {totals}.")
            }
            (TraceOutcome::NothingProved, None) => {
                let text = format!("No broken rule is proved: {totals}.");
                return Self { text, needs_attention: false };
            }
        };
        Self { text: finding, needs_attention: true }
    }
}

fn doubt_text(doubt: &Doubt) -> String {
    let mut why = doubt.why.clone();
    web_page::reword(&mut why);
    format!("Cannot be judged: {why}.")
}

/// Reads options as they are pasted from the judge's advice. The word `--field` may be left out.
fn parse_spellings(options: &str) -> Result<Vec<FieldSpelling>, String> {
    let mut spellings = Vec::new();
    for word in shlex::split(options).ok_or("A quote in the options is not closed.")? {
        let field = word.strip_prefix("--field=").unwrap_or(&word);
        if field != "--field" {
            let spelling =
                field.parse().map_err(|error| format!("`{}`: {error}.", visible(field)))?;
            spellings.push(spelling);
        }
    }
    Ok(spellings)
}

/// The trace window on a web page.
pub struct TracePage<P> {
    window: TraceWindow,
    page: P,
    screen: PageScreen,
    pacer: TickPacer,
    is_closed: bool,
}

impl<P: WebPage> TracePage<P> {
    /// Handles input, given as terminal bytes, and draws. Returns the microseconds until the page must call again, or
    /// `None` if it can wait for the next input.
    pub fn take_turn(&mut self, bytes: &[u8]) -> Option<u64> {
        let now = self.page.now();
        match self.window.speed() {
            Some(speed) => self.window.run(self.pacer.due(now, speed)),
            None => self.pacer.restart(now),
        }
        let area = self.screen.area();
        for input in self.screen.decode(bytes) {
            let request = self.window.update(&input, area);
            if request == TraceLoopRequest::Quit {
                self.is_closed = true;
            }
        }
        self.screen.set_palette(self.window.preferences.theme.palette);
        self.screen.paint(|buffer| self.window.draw(area, buffer));
        self.screen.show(&mut self.page);
        self.screen.announce(self.window.screen_reader_text(), &mut self.page);
        let now = self.page.now();
        let speed = self.window.speed()?;
        let delay = self.pacer.until_next(now, speed)?;
        Some(delay.max(FRAME_MIN))
    }

    /// Resizes the window, in columns and rows. Returns the same as [`Self::take_turn`].
    pub fn resize(&mut self, size: (u16, u16)) -> Option<u64> {
        self.screen.resize(size);
        self.take_turn(b"")
    }

    /// Shows a warning until the next key.
    pub fn warn(&mut self, message: &str) {
        self.window.say(message);
    }

    /// Whether the user has closed the trace.
    pub fn is_closed(&self) -> bool {
        self.is_closed
    }
}
