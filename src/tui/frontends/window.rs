//! One turn of the event loop: handle input, do a slice of work, and draw the changes. [`Window::wait`] says how long to
//! sleep; the loop itself is in `terminal::run`, or in the web page.
//!
//! A key's effect is drawn as soon as all pending keys are handled; frames that only the run causes are rate-limited.
//! Ticks follow elapsed time, not the frame count. Long work is split into time slices, so a key waits for at most one
//! slice, except during a long save. A paused, idle window sleeps indefinitely. Time and I/O come from a [`Device`], and key bindings
//! from [`crate::tui::view_model::keymap`].

use super::pasted_keys::PastedKeys;
use crate::session::course::lookup::hidden_file_notice;
use crate::session::{LessonProgress, Simulation};
use crate::sim::follow::News;

use crate::tui::features::saving::replacing::Loss;
use crate::tui::features::saving::{self, ExportError, copying};
use crate::tui::features::what_if::editor;
use crate::tui::features::{lesson, role_play};
use crate::tui::screen::draw;
use crate::tui::state::glide::{Glide, ScenePacer, newest_message};
use crate::tui::state::tick_clock::TickClock;
use crate::tui::state::{App, LoopRequest};
use crate::tui::toolkit::input::Input;
use crate::tui::toolkit::pace::{
    ANSWER_TIME, BATCH_TIME, BatchSizer, CATCH_UP_MAX, DONE_FIRST_TIME, FRAME_MIN, FrameLimiter,
};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The most steps before the elapsed time is checked again. However fast the last steps were, the next may be slow.
const SLICE_STEPS_MAX: u64 = 1000;

/// Time spent replaying server processes between two checks for input, in microseconds.
const REPLAY_SLICE_TIME: u64 = 30_000;

/// The platform that a window runs on: a terminal, or a web page.
pub trait Device {
    /// The reason why a window ends without the user quitting.
    type Ending;

    /// Monotonic time in microseconds.
    fn now(&self) -> u64;
    /// The drawable area, in cells.
    fn area(&self) -> Rect;
    /// Whether input is pending.
    fn has_input(&mut self) -> bool;
    /// Whether the process was stopped, and [`Input::Resumed`] has not been delivered yet.
    fn stood_still(&self) -> bool;
    /// Composes one complete frame.
    fn paint(&mut self, paint: impl FnOnce(&mut Buffer));
    /// Shows that frame, and saves the run with it.
    fn show(&mut self, app: &mut App) -> Result<(), Self::Ending>;
    /// Invalidates the screen, so that the next frame is drawn in full.
    fn forget(&mut self);
    /// Suspends the program, or returns why it cannot.
    fn suspend(&mut self) -> Result<(), &'static str>;
    /// Captures or releases the mouse.
    fn set_mouse(&mut self, on: bool);
    /// Puts a text on the clipboard.
    fn copy(&mut self, text: &str) -> Result<(), String>;
    /// Copies a text by a method that reports success, for a device whose [`Self::copy`] can fail silently. Returns
    /// whether it worked.
    fn copy_surely(&mut self, _text: &str) -> bool {
        false
    }
    /// The contents of the file that [`Self::write`] would replace, if there is one and it can be read.
    fn existing_file(&mut self, _name: &str) -> Option<Vec<u8>> {
        None
    }
    fn is_file(&self, _path: &str) -> bool {
        false
    }
    /// Writes a file. `overwrite` allows replacing an existing one.
    fn write(&mut self, name: &str, text: &str, overwrite: bool) -> Result<(), ExportError>;
    /// Opens a play or a saved run from a file.
    fn open(&mut self, name: &str) -> Result<Simulation, String>;
    /// Saves the user's progress in a lesson.
    fn note(&mut self, lesson: &str, progress: LessonProgress);
}

/// An app on a device.
pub struct Window<D> {
    pub app: App,
    pub device: D,
    tick_clock: TickClock,
    frame_limiter: FrameLimiter,
    /// Ticks per batch.
    tick_batch: BatchSizer,
    /// Cluster steps per slice of work.
    step_batch: BatchSizer,
    /// Pacing of the animation to a play's next text, while one is running.
    animation: Option<ScenePacer>,
    /// The latest animation of messages while the clock is paused. It may have finished.
    glide: Option<Glide>,
    /// When the user requested the current or most recent work, in microseconds.
    work_requested_at: u64,
    redraw: Redraw,
    pasted_keys: PastedKeys,
}

/// Why the screen needs a redraw, if it does.
enum Redraw {
    NotNeeded,
    /// This frame is still valid, except for the parts that move between ticks. Such redraws are rate-limited.
    Motion(Buffer),
    /// The run has changed something. Such frames are rate-limited.
    AfterRun,
    /// Input arrived at this time, in microseconds, and the user is waiting to see its effect.
    AfterInput {
        since: u64,
    },
}

impl<D: Device> Window<D> {
    pub fn new(mut app: App, device: D) -> Self {
        let now = device.now();
        app.resize(size_of_screen(&device));
        // Whether the first page counts depends on the saved progress, which a new app does not have yet.
        lesson::record_progress(&mut app);
        Self {
            app,
            device,
            tick_clock: TickClock::new(now),
            frame_limiter: FrameLimiter::default(),
            tick_batch: BatchSizer::default(),
            step_batch: BatchSizer::default(),
            animation: None,
            glide: None,

            work_requested_at: now,
            pasted_keys: PastedKeys::default(),
            redraw: Redraw::AfterInput { since: now },
        }
    }

    /// Draws a frame if one is due.
    pub fn draw_if_due(&mut self) -> Result<(), D::Ending> {
        if self.is_frame_due() { self.draw() } else { Ok(()) }
    }

    /// Shows a warning from the device.
    pub fn warn(&mut self, message: String) {
        self.app.ui.status.warn(message);
        self.mark_changed();
    }

    /// Changes the app for a reason other than input. A short replay is finished before the next frame.
    #[cfg(not(target_family = "wasm"))]
    pub(super) fn change_app(&mut self, change: impl FnOnce(&mut App)) {
        change(&mut self.app);
        self.animation = None;
        self.glide = None;
        self.mark_changed();
        self.work_until(self.device.now() + DONE_FIRST_TIME);
    }

    /// Takes in new activity of server processes. Whatever does not fit into this time slice is replayed later.
    pub(crate) fn follow_servers(&mut self, activity: News) {
        let has_changed = self.app.queue_server_activity(activity);
        if has_changed {
            self.mark_changed();
        }
        self.replay_backlog();
    }

    /// Replays some of the backlog from server processes.
    pub(super) fn replay_backlog(&mut self) {
        let start = self.device.now();
        while self.app.simulation.servers().backlog().is_some() {
            let has_changed = self.app.follow_servers();
            if !has_changed {
                break;
            }
            self.mark_changed();
            if self.device.now().saturating_sub(start) > REPLAY_SLICE_TIME {
                break;
            }
        }
    }

    /// Marks the screen as changed by the run. A change caused by input takes priority, because its frame is drawn at once.
    fn mark_changed(&mut self) {
        if !matches!(self.redraw, Redraw::AfterInput { .. }) {
            self.redraw = Redraw::AfterRun;
        }
    }

    /// Handles the inputs or, if there are none, advances time. Returns whether the user quit.
    pub fn turn(&mut self, mut inputs: &[Input]) -> bool {
        let start = self.device.now();
        self.app.now = start;
        if inputs.is_empty() {
            self.advance_time(start);
        }
        while let [input, rest @ ..] = inputs {
            // Only the log editor accepts several lines. Elsewhere, keys that follow Enter are ordinary
            // type-ahead.
            if let Some(editor) = self.app.ui.what_if.editor()
                && let Some((editor, paste)) = self.pasted_keys.take(&mut inputs, start, editor)
            {
                editor::show(&mut self.app, editor);
                self.handle_input(&paste);
                continue;
            }
            if !self.app.ui.what_if.is_editing() {
                self.pasted_keys = PastedKeys::default();
            }
            inputs = rest;
            let request = self.handle_input(input);
            if request == LoopRequest::Quit {
                return true;
            }
        }
        self.work_until(start + ANSWER_TIME);
        if self.app.ui.clock.is_running() && !self.app.has_work() {
            self.tick_clock.observe(start, &self.app);
        }
        false
    }

    /// A turn without input: ends a pause for reading if it is over, then runs the ticks and the work that are due.
    fn advance_time(&mut self, now: u64) {
        let has_pause_ended = role_play::continue_if_due(&mut self.app, now);
        if has_pause_ended {
            self.tick_clock.resume(now);
            self.mark_changed();
        }
        let lecture_minute = self.app.ui.presenter.minute_at(now).map(|(minute, _)| minute);
        if lecture_minute != self.app.frame.minute() {
            self.mark_changed();
        }
        self.run_due_ticks();
        self.work();
    }

    /// Handles one input. First finishes the previous input's work, unless that takes long, so that every key of a burst
    /// takes effect.
    fn handle_input(&mut self, input: &Input) -> LoopRequest {
        if !matches!(self.redraw, Redraw::AfterInput { .. }) {
            self.redraw = Redraw::AfterInput { since: self.device.now() };
        }
        // Do not delay typing while the log editor's verdict is computed.
        if !self.app.ui.what_if.is_editing() {
            self.work_until(self.work_requested_at + DONE_FIRST_TIME);
        }
        // These inputs could change the run that is being saved, or quit before the file is written.
        if matches!(input, Input::Key(_) | Input::Paste(_) | Input::Click { .. }) {
            self.finish_saving();
        }
        if *input == Input::Resize {
            self.app.resize(size_of_screen(&self.device));
        }
        // No frame is drawn between the keys of a burst, and this key may leave the run or the lesson.
        self.app.make_up_for_frame_before(input);
        self.app.simulation.saved_focus = self.app.focus_words();
        self.save_lesson_progress();
        let now = self.device.now();
        if *input == Input::Resumed {
            self.tick_clock.resume(now);
        }
        let was_running = self.app.ui.clock.is_running();
        let had_requested_work = self.app.simulation.has_requested_work();
        self.app.now = now;
        let request = self.update_app(input, now);
        if !had_requested_work {
            self.work_requested_at = now;
        }
        if self.app.ui.clock.is_running() && !was_running {
            self.tick_clock.start(now);
        }
        self.handle_request(&request);
        self.work();
        request
    }

    /// Runs the rest of a long save, and writes its file.
    pub(super) fn finish_saving(&mut self) {
        while self.app.ui.saving.is_preparing() {
            self.work();
        }
    }

    /// Passes an input to the app. Ends the current message animation, and starts a new one if the input advances the
    /// run.
    fn update_app(&mut self, input: &Input, now: u64) -> LoopRequest {
        let steps_before = self.app.simulation.history().here().steps;
        let last_shown = newest_message(self.app.simulation.view());
        let was_animating = self.animation.is_some();
        let is_held = matches!(input, Input::Key(key) if self.app.recent_input.is_held(*key, now));
        let request = self.app.update(input);
        let simulation = &self.app.simulation;
        if was_animating && simulation.narrator().is_playing_to_text() {
            return request;
        }
        self.animation = None;
        self.glide = None;
        let advances_run =
            simulation.has_requested_work() || simulation.history().here().steps > steps_before;
        if advances_run && !is_held && !was_animating {
            self.glide = Some(Glide::to_rest(now, last_shown));
        }
        request
    }

    /// Puts off the next frame by this many microseconds, unless an input causes it.
    #[cfg(not(target_family = "wasm"))]
    pub(super) fn delay_next_frame(&mut self, delay: u64) {
        self.frame_limiter.delay_until(self.device.now() + delay);
    }

    /// Whether to draw now. The response to a key waits only for other pending keys, and not for long.
    fn is_frame_due(&mut self) -> bool {
        let now = self.device.now();
        match self.redraw {
            Redraw::NotNeeded => false,
            Redraw::Motion(_) | Redraw::AfterRun => self.frame_limiter.wait(now) == 0,
            Redraw::AfterInput { since } => now >= since + FRAME_MIN || !self.device.has_input(),
        }
    }

    /// How long to sleep, in microseconds. `None` means until the next input.
    pub fn wait(&self) -> Option<u64> {
        let now = self.device.now();
        let next_frame = match self.redraw {
            Redraw::NotNeeded => None,
            Redraw::Motion(_) | Redraw::AfterRun => Some(self.frame_limiter.wait(now)),
            Redraw::AfterInput { .. } => Some(0),
        };
        let next_work = if self.app.has_work() {
            Some(self.animation.as_ref().map_or(0, |pacer| pacer.wait(now)))
        } else if self.app.ui.clock.is_running() {
            self.tick_clock.until_next(now, self.app.preferences.speed())
        } else {
            None
        };
        // A lecture shows the current minute.
        let next_minute = self
            .app
            .ui
            .presenter
            .minute_at(now)
            .map(|(_, next_minute_at)| next_minute_at.saturating_sub(now));
        let role_play_wait =
            role_play::continues_at(&self.app).map(|until| until.saturating_sub(now));
        [next_frame, next_work, next_minute, role_play_wait].into_iter().flatten().min()
    }

    fn handle_request(&mut self, request: &LoopRequest) {
        match request {
            LoopRequest::Redraw => self.device.forget(),
            LoopRequest::Suspend => match self.device.suspend() {
                Ok(()) => self.tick_clock.resume(self.device.now()),
                Err(reason) => self.app.ui.status.say(reason),
            },
            LoopRequest::Mouse(on) => self.device.set_mouse(*on),
            LoopRequest::Copy(line) => {
                // Try both clipboards, the terminal's and the desktop's: a tmux session that began locally can be
                // attached remotely.
                let result = self.device.copy(line);
                if self.device.copy_surely(line) {
                    self.app
                        .ui
                        .status
                        .say(format!("copied{}: {line}", copying::copy_caveat(&self.app)));
                } else {
                    copying::copied(&mut self.app, line, result);
                }
            }
            LoopRequest::Save { name, text, over } => self.save(name, text, *over),
            LoopRequest::Open(name) => {
                let result = self.device.open(name);
                self.app.opened(name, result);
            }
            LoopRequest::MentionFile(name) => {
                if let Some(notice) = hidden_file_notice(name, |path| self.device.is_file(path)) {
                    self.app.ui.status.warn(notice);
                }
            }
            LoopRequest::Nothing | LoopRequest::Quit => {}
        }
    }

    /// Writes a file. Without the user's confirmation, an existing file is replaced only if nothing would be lost.
    fn save(&mut self, name: &str, text: &str, is_confirmed: bool) {
        let old = if is_confirmed { None } else { self.device.existing_file(name) };
        let loss = old.map(|old| Loss::of_replacing(&old, text, &self.app.simulation));
        if loss == Some(Loss::Answer) {
            saving::ask_to_overwrite(&mut self.app, name, "has a better answer");
            return;
        }
        let result = self.device.write(name, text, is_confirmed || loss == Some(Loss::Nothing));
        match self.app.ui.saving.name_after(name) {
            Some(next) if result == Err(ExportError::Exists) => self.save(&next, text, false),
            _ => saving::saved(&mut self.app, name, result),
        }
    }

    /// Turns elapsed time into ticks while the clock runs. Ticks that cannot be run in time are dropped, not queued.
    fn run_due_ticks(&mut self) {
        if !self.app.ui.clock.is_running() {
            return;
        }
        let start = self.device.now();
        if self.device.stood_still() {
            return;
        }
        let due = self.tick_clock.take_due(start, self.app.preferences.speed());
        if due == 0 || self.app.simulation.is_busy() {
            return;
        }
        let ticks = self.tick_batch.of(due);
        self.app.pass_ticks(ticks);
        // Ticks that replay recorded history queue no work, so `work` would not mark the screen as changed.
        self.mark_changed();
        self.work_until(start + BATCH_TIME);
        self.tick_batch.took(ticks, self.device.now().saturating_sub(start));
    }

    /// Works until there is nothing left to do for now, or until the deadline.
    fn work_until(&mut self, deadline: u64) {
        while self.device.now() < deadline {
            let has_worked = self.work();
            if !has_worked {
                break;
            }
        }
    }

    /// Does one slice of work. Returns whether there was any.
    fn work(&mut self) -> bool {
        let start = self.device.now();
        if !self.app.has_work() {
            return false;
        }
        if self.app.simulation.narrator().is_playing_to_text() && !self.app.ui.saving.is_preparing()
        {
            return self.animate_to_text(start);
        }
        self.mark_changed();
        let steps = self.step_batch.of(SLICE_STEPS_MAX);
        self.app.work(usize::try_from(steps).unwrap_or(usize::MAX));
        self.step_batch.took(steps, self.device.now().saturating_sub(start));
        let request = self.app.outbox.take_request();
        self.handle_request(&request);
        true
    }

    /// Advances the animation towards a play's next text by one step, if one is due. Returns whether anything changed.
    fn animate_to_text(&mut self, now: u64) -> bool {
        let app = &mut self.app;
        let pacer = self.animation.get_or_insert_with(|| {
            ScenePacer::start(now, &app.simulation, app.ui.display.presents())
        });
        if pacer.wait(now) > 0 {
            return false;
        }
        match pacer.begin_scene(now, &app.simulation) {
            Some(glide) => self.glide = Some(glide),
            None => app.work(1),
        }
        // End the animation at the text, or at a pause for reading. After such a pause, a new animation starts.
        if !app.has_work() || !app.simulation.narrator().is_playing_to_text() {
            self.glide = self.animation.take().map(|pacer| pacer.finish(now));
        }
        self.mark_changed();
        true
    }

    /// Composes the next frame. Returns a copy of it if something in it moves between ticks.
    fn paint(&mut self, previous: Option<Buffer>) -> Option<Buffer> {
        let area = self.device.area();
        // Discard a previous frame of another size. `Input::Resize` may not have arrived yet.
        let mut moving_frame = previous.filter(|frame| frame.area == area);
        if moving_frame.is_none() {
            self.app.prepare_frame((area.width, area.height));
        }
        let layout = self.app.frame.layout();
        let mut view = self.app.view();
        if view.ui.clock.is_running() {
            view.clock = self.tick_clock.reading(self.app.now, view.preferences);
        } else if view.preferences.has_motion() {
            view.glide = self.glide.as_ref().map(|glide| (glide, self.app.now));
        }
        let has_motion = draw::has_motion(&view, layout);
        self.device.paint(|buffer| {
            if let Some(frame) = &mut moving_frame {
                draw::redraw_animation(&view, layout, frame);
                buffer.content.clone_from(&frame.content);
            } else {
                view.keep_only_newest_rows(area.height);
                draw::draw(&view, layout, buffer);
                if has_motion {
                    moving_frame = Some(buffer.clone());
                }
            }
        });
        if has_motion { moving_frame } else { None }
    }

    fn draw(&mut self) -> Result<(), D::Ending> {
        let start = self.device.now();
        self.app.now = start;
        let previous = match std::mem::replace(&mut self.redraw, Redraw::NotNeeded) {
            Redraw::Motion(frame) => Some(frame),
            _ => None,
        };
        if let Some(frame) = self.paint(previous) {
            self.redraw = Redraw::Motion(frame);
        }
        self.app.simulation.saved_focus = self.app.focus_words();
        self.device.show(&mut self.app)?;
        self.save_lesson_progress();
        let end = self.device.now();
        // The terminal blocked the write. Do not catch up on time that the user could not see.
        if end.saturating_sub(start) > CATCH_UP_MAX {
            self.tick_clock.resume(end);
        }
        self.frame_limiter.drawn(end);
        Ok(())
    }

    pub(super) fn save_lesson_progress(&mut self) {
        if let Some((lesson, progress)) = self.app.outbox.take_progress() {
            self.device.note(lesson, progress);
        }
    }
}

fn size_of_screen(device: &impl Device) -> (u16, u16) {
    let area = device.area();
    (area.width, area.height)
}
