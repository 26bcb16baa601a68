//! The trace window, which steps through a trace recorded by another Raft implementation.
//!
//! Such a run can only be looked at, and little is known of its servers. So there is no simulated cluster behind this
//! window: one would show timers, disks and reasons that the traced program may not have. It builds a `picture` of each
//! moment of a [`TraceReplay`] instead. This file has the state and the commands; read `keys` and `draw` next.

mod draw;
mod keys;
mod layout;
mod picture;
mod texts;
mod time;

use crate::judge::replay::{ProvedState, TraceReplay, TraceStep};
use crate::judge::{TraceLine, TraceOutcome, TraceVerdict};
use crate::raft::ids::Index;
use crate::tui::state::preferences::Preferences;
use crate::tui::toolkit::input::{Input, Key, KeyCode, script};
use crate::tui::toolkit::pace::{SPEED_DEFAULT, SPEEDS, Speed};
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::print;
use keys::{Command, Mode, OverlayScroll};
use layout::Panes;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The most digits of a line number, so that it fits a `u32`.
const LINE_DIGITS_MAX: usize = 9;
/// The rows that an overlay cannot use: the header, its heading and the footer.
const OVERLAY_FRAME_ROWS: u16 = 3;

/// What the loop is to do after an input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TraceLoopRequest {
    Nothing,
    Redraw,
    Suspend,
    Quit,
}

/// A text that covers the panes: the help or the details.
#[derive(Clone, Copy, Debug)]
struct Overlay {
    kind: OverlayKind,
    /// The first row that is visible.
    top_row: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum OverlayKind {
    Help,
    Details,
}

/// What the `v` key shows beside the report.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Diagram {
    Ring,
    Time,
    Neither,
}

#[derive(Debug)]
pub struct TraceWindow {
    pub preferences: Preferences,
    replay: TraceReplay,
    /// The names of the trace's files.
    files: Vec<String>,
    /// The current moment. Every moment in this module is a number of steps done.
    steps_done: usize,
    is_running: bool,
    /// An index into [`SPEEDS`].
    speed_index: usize,
    /// The index that the user has moved to since the last step.
    chosen_index: Option<Index>,
    /// `None` until the user has chosen one.
    diagram: Option<Diagram>,
    overlay: Option<Overlay>,
    /// The digits of a line to go to, while they are typed.
    line_input: Option<String>,
    /// The footer's response to the last key.
    status: Option<String>,
}

impl TraceWindow {
    /// Opens just before the line that proves a broken rule. A stalled run opens where commits stopped, and any other
    /// at its end.
    pub fn new(replay: TraceReplay, files: Vec<String>) -> Self {
        let progress = &replay.judgement.progress;
        let moment = match &replay.judgement.outcome {
            TraceOutcome::Broken(verdict) => replay.place_of(verdict.line),
            TraceOutcome::NothingProved if progress.has_stalled => {
                progress.since.map_or(0, |line| replay.place_of(line) + 1)
            }
            _ => replay.steps.len(),
        };
        Self {
            preferences: Preferences::default(),
            steps_done: moment.min(replay.steps.len()),
            replay,
            files,
            is_running: false,
            speed_index: SPEED_DEFAULT,
            chosen_index: None,
            diagram: None,
            overlay: None,
            line_input: None,
            status: None,
        }
    }

    /// Goes to the moment after this many steps.
    pub fn go_to(&mut self, moment: usize) {
        self.steps_done = moment.min(self.replay.steps.len());
        self.chosen_index = None;
    }

    /// Goes to the moment before a line of the current step's file.
    pub(crate) fn go_before_line(&mut self, number: u32) {
        let file = self.last_step().map_or(0, |step| step.line.file);
        let is_at_or_after_line =
            |step: &TraceStep| step.line.file == file && step.line.number >= number;
        let steps = &self.replay.steps;
        let moment = steps.iter().position(is_at_or_after_line).unwrap_or(steps.len());
        self.go_to(moment);
    }

    /// The playback speed, or `None` while paused.
    pub(crate) fn speed(&self) -> Option<Speed> {
        if self.is_running { Some(SPEEDS[self.speed_index]) } else { None }
    }

    /// Chooses a speed by its label. An unknown label changes nothing.
    pub(crate) fn set_speed(&mut self, label: &str) {
        if let Some(index) = SPEEDS.iter().position(|speed| speed.label == label) {
            self.speed_index = index;
        }
    }

    /// Advances by this many steps, and pauses at the end of the trace.
    pub(crate) fn run(&mut self, steps: u64) {
        self.go_to(self.steps_done.saturating_add(usize::try_from(steps).unwrap_or(usize::MAX)));
        if self.steps_done == self.replay.steps.len() {
            self.is_running = false;
        }
    }

    /// Shows a text in the footer until the next key.
    pub(crate) fn say(&mut self, text: &str) {
        self.status = Some(text.to_owned());
    }

    /// Handles an input. `area` is the whole screen.
    pub fn update(&mut self, input: &Input, area: Rect) -> TraceLoopRequest {
        let is_too_small = layout::is_too_small(self, area);
        match *input {
            // The user cannot see what an input would do, so only the requests to the loop work.
            Input::Key(key) if is_too_small => {
                let command = keys::command(script::to_ascii_key(key), Mode::Panes);
                if let Some(Command::AskLoop(request)) = command {
                    return request;
                }
            }
            Input::Wheel { .. } | Input::Click { .. } if is_too_small => {}
            Input::Key(key) => {
                self.status = None;
                return self.press(key, area);
            }
            Input::Wheel { up, .. } => {
                return self.press(Key::plain(if up { KeyCode::Up } else { KeyCode::Down }), area);
            }
            Input::Click { column, row } if self.overlay.is_none() => {
                if let Some(moment) =
                    Panes::of(self, area).moment_at(self, Position::new(column, row))
                {
                    self.pause_at(moment);
                }
            }
            Input::Background { is_light } => self.preferences.heed_background(is_light),
            Input::Click { .. } | Input::Paste(_) | Input::Resize | Input::Resumed => {}
        }
        TraceLoopRequest::Nothing
    }

    fn press(&mut self, key: Key, area: Rect) -> TraceLoopRequest {
        let key = script::to_ascii_key(key);
        // No binding uses Alt. Outside the text field, treat this as Esc and another key, which the terminal sent together.
        if key.alt && self.line_input.is_none() {
            self.press(Key::plain(KeyCode::Esc), area);
        }
        match keys::command(key, self.mode()) {
            // With Ctrl, these work even while a line number is being typed.
            Some(command @ Command::AskLoop(_)) if key.ctrl => return self.execute(command, area),
            _ if key.ctrl || (key.alt && self.line_input.is_some()) => {}
            _ if self.line_input.is_some() => self.edit_line_number(key.code),
            Some(command) => return self.execute(command, area),
            // Any key without a meaning in an overlay closes it.
            None if self.overlay.is_some() => self.overlay = None,
            None if script::is_non_latin_key(key) => self.say(script::NEEDS_LATIN),
            None if key.types() => self.say("this key does nothing in a trace; ? lists the keys"),
            None => {}
        }
        TraceLoopRequest::Nothing
    }

    /// The cell at which the next digit of a line number appears, while one is being typed.
    pub(super) fn caret(&self, area: Rect) -> Option<Position> {
        let column = 1 + columns(draw::LINE_PROMPT) + columns(self.line_input.as_ref()?);
        Some(Position::new(column, area.bottom().saturating_sub(1)))
    }

    /// The cell of the marker beside the current step, unless an overlay covers the list.
    pub(super) fn selected_row(&self, frame: &Buffer) -> Option<Position> {
        if self.overlay.is_some() {
            return None;
        }
        let list = Panes::of(self, frame.area).steps;
        self.preferences.theme.selection_markers(frame, list).find(|marker| marker.x == list.x)
    }

    fn mode(&self) -> Mode {
        if self.overlay.is_some() { Mode::Overlay } else { Mode::Panes }
    }

    fn execute(&mut self, command: Command, area: Rect) -> TraceLoopRequest {
        let step_count = self.replay.steps.len();
        let is_at_start = self.steps_done == 0;
        let is_at_end = self.steps_done == step_count;
        match command {
            Command::NextStep | Command::NextNotableStep | Command::RunOrPause if is_at_end => {
                self.say_at_end();
            }
            Command::PreviousStep | Command::PreviousNotableStep if is_at_start => {
                self.say_at_start();
            }
            Command::NextStep => self.pause_at(self.steps_done + 1),
            Command::PreviousStep => self.pause_at(self.steps_done - 1),
            Command::NextNotableStep => self.pause_at(self.next_notable_moment()),
            Command::PreviousNotableStep => self.pause_at(self.previous_notable_moment()),
            Command::NextCitedLine => self.go_to_next_cited_line(),
            Command::PreviousCitedLine => self.go_to_previous_cited_line(),
            Command::GoToStart => self.pause_at(0),
            Command::GoToEnd => self.pause_at(step_count),
            Command::AskForLine => self.line_input = Some(String::new()),
            Command::RunOrPause => self.is_running = !self.is_running,
            Command::Faster => self.speed_index = (self.speed_index + 1).min(SPEEDS.len() - 1),
            Command::Slower => self.speed_index = self.speed_index.saturating_sub(1),
            Command::PreviousIndex => self.move_in_logs(Index::prev),
            Command::NextIndex => self.move_in_logs(Index::next),
            Command::NextDiagram => self.diagram = Some(Panes::of(self, area).next_diagram()),
            Command::NextTheme => {
                self.preferences.next_theme();
            }
            Command::OpenOverlay(kind) => self.overlay = Some(Overlay { kind, top_row: 0 }),
            Command::ScrollOverlay(scroll) => self.scroll_overlay(scroll, area),
            Command::CloseOverlay => self.overlay = None,
            Command::Refuse(reason) => self.say(reason),
            Command::AskLoop(request) => return request,
        }
        TraceLoopRequest::Nothing
    }

    /// Chooses a neighbouring index, and stops at the ends of the logs.
    fn move_in_logs(&mut self, neighbour: fn(Index) -> Index) {
        let last = picture::last_index(self);
        if last > Index::ZERO {
            let start = picture::focus(self).unwrap_or(last);
            self.chosen_index = Some(neighbour(start).clamp(Index::FIRST, last));
        }
    }

    fn say_at_end(&mut self) {
        if self.verdict().is_some() {
            self.say("the steps end here: later steps would depend on the broken rule");
        } else {
            self.say("this is the end of the trace");
        }
    }

    fn say_at_start(&mut self) {
        if self.replay.is_cut {
            self.say("the window keeps only the last 100,000 steps");
        } else {
            self.say("this is the start of the trace");
        }
    }

    /// The moment after the next notable step, or the end.
    fn next_notable_moment(&self) -> usize {
        match self.replay.steps[self.steps_done..].iter().position(|step| step.is_notable) {
            Some(offset) => self.steps_done + offset + 1,
            None => self.replay.steps.len(),
        }
    }

    /// The moment after the last notable step before the current one, or the start.
    fn previous_notable_moment(&self) -> usize {
        match self.replay.steps[..self.steps_done - 1].iter().rposition(|step| step.is_notable) {
            Some(index) => index + 1,
            None => 0,
        }
    }

    fn pause_at(&mut self, moment: usize) {
        self.is_running = false;
        self.go_to(moment);
    }

    /// The moment after each line that the report cites, unless its step has been dropped from the replay.
    fn cited_moments(&self) -> impl Iterator<Item = usize> {
        let first_step = self.replay.steps.first();
        let is_in_replay =
            move |line: &TraceLine| first_step.is_some_and(|first| first.line <= *line);
        self.cited_lines()
            .into_iter()
            .filter(is_in_replay)
            .map(|line| self.replay.place_of(line) + 1)
    }

    fn go_to_next_cited_line(&mut self) {
        let next = self.cited_moments().filter(|moment| *moment > self.steps_done).min();
        match next {
            Some(moment) => self.pause_at(moment),
            None => self.say("no later line is cited"),
        }
    }

    fn go_to_previous_cited_line(&mut self) {
        let previous = self.cited_moments().filter(|moment| *moment < self.steps_done).max();
        match previous {
            Some(moment) => self.pause_at(moment),
            None => self.say("no earlier line is cited"),
        }
    }

    /// Handles a key while a line number is being typed. Enter goes to that line, and Esc cancels.
    fn edit_line_number(&mut self, code: KeyCode) {
        let mut digits = self.line_input.take().unwrap_or_default();
        match code {
            KeyCode::Esc => return,
            KeyCode::Enter => {
                if let Ok(number) = digits.parse() {
                    self.go_before_line(number);
                    self.pause_at(self.steps_done + 1);
                }
                return;
            }
            KeyCode::Char(digit @ '0'..='9') if digits.len() < LINE_DIGITS_MAX => {
                digits.push(digit);
            }
            KeyCode::Backspace => {
                digits.pop();
            }
            _ => {}
        }
        self.line_input = Some(digits);
    }

    fn scroll_overlay(&mut self, scroll: OverlayScroll, area: Rect) {
        let Some(Overlay { kind, top_row }) = self.overlay else { return };
        let page_rows = usize::from(area.height.saturating_sub(OVERLAY_FRAME_ROWS));
        let top_row_max = texts::overlay(self, kind, area.width).len().saturating_sub(page_rows);
        let target = match scroll {
            OverlayScroll::RowDown => top_row + 1,
            OverlayScroll::RowUp => top_row.saturating_sub(1),
            OverlayScroll::PageDown => top_row + page_rows,
            OverlayScroll::PageUp => top_row.saturating_sub(page_rows),
        };
        self.overlay = Some(Overlay { kind, top_row: target.min(top_row_max) });
    }

    /// Draws a frame into a blank buffer.
    pub fn draw(&self, area: Rect, buffer: &mut Buffer) {
        draw::frame(self, area, buffer);
        self.preferences.adapt_colors(area, buffer);
    }

    /// A frame as lines of text, with its colours if `styled`.
    pub fn frame_lines(&self, (width, height): (u16, u16), styled: bool) -> Vec<String> {
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        self.draw(buffer.area, &mut buffer);
        (0..height).map(|row| print::line(&buffer, row, styled)).collect()
    }

    /// The status message, or else the last step and the start of the report.
    pub(super) fn screen_reader_text(&self) -> String {
        if let Some(status) = &self.status {
            return status.clone();
        }
        let headline = texts::headline(self);
        let Some(step) = self.last_step() else { return headline };
        format!("Line {}: {}. {headline}", self.line_label(step.line), self.replay.sentence(step))
    }

    /// What is proved about each server.
    fn states(&self) -> impl Iterator<Item = ProvedState> {
        self.replay.servers.iter().map(|server| self.replay.known(*server, self.steps_done))
    }

    fn last_step(&self) -> Option<&TraceStep> {
        self.replay.steps.get(self.steps_done.checked_sub(1)?)
    }

    fn verdict(&self) -> Option<&TraceVerdict> {
        if let TraceOutcome::Broken(verdict) = &self.replay.judgement.outcome {
            Some(verdict)
        } else {
            None
        }
    }

    /// The lines that the report names.
    fn cited_lines(&self) -> Vec<TraceLine> {
        let progress = &self.replay.judgement.progress;
        match &self.replay.judgement.outcome {
            TraceOutcome::Broken(verdict) => {
                verdict.evidence.iter().map(|evidence| evidence.line).collect()
            }
            TraceOutcome::CannotJudge(doubt) => doubt.line.into_iter().collect(),
            TraceOutcome::NothingProved => {
                let leaders = progress.leaders.iter().map(|leader| leader.line);
                leaders
                    .chain(progress.since)
                    .chain(self.replay.judgement.notes.iter().map(|note| note.line))
                    .chain(progress.refusals.iter().filter_map(|(line, _)| *line))
                    .collect()
            }
        }
    }

    /// The name of a line's file, without its folder.
    fn file_of(&self, line: TraceLine) -> &str {
        let path = self.files.get(line.file as usize).map_or("", String::as_str);
        let name = path.rsplit(std::path::is_separator).next().unwrap_or_default();
        // For the pipe `/dev/fd/63`, "Line 104 of 63" would read as a count.
        if name.parse::<u64>().is_ok() { path } else { name }
    }

    /// `77`, or `n3.log:77` if there are several files.
    fn line_label(&self, line: TraceLine) -> String {
        if self.files.len() > 1 {
            format!("{}:{}", self.file_of(line), line.number)
        } else {
            line.number.to_string()
        }
    }
}
