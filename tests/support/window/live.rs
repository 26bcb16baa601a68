//! Test driver for a window whose clock runs: the real event loop on a fake screen, with a clock of its own.

use crate::support::window::frame_text::text;
use granary::session::{LessonProgress, Simulation};
use granary::tui::features::saving::ExportError;
use granary::tui::frontends::window::{Device, Window};
use granary::tui::state::App;
use granary::tui::toolkit::input::decode::Decoder;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::cell::Cell;

pub const SECOND: u64 = 1_000_000;

/// A fake terminal of 80x24.
#[derive(Default)]
pub struct FakeScreen {
    /// In microseconds.
    pub now: Cell<u64>,
    /// Every frame, with the time at which it was drawn.
    pub frames: Vec<(u64, Buffer)>,
    /// The names of the files that were written.
    pub written: Vec<String>,
    pub saved_progress: granary::session::CourseProgress,
}

pub struct LiveWindow(pub Window<FakeScreen>);

impl LiveWindow {
    pub fn of(app: App) -> Self {
        let mut window = Self(Window::new(app, FakeScreen::default()));
        window.press("");
        window
    }

    /// Handles keys, given as a terminal sends them, and draws.
    pub fn press(&mut self, bytes: &str) -> &mut Self {
        let mut inputs = Vec::new();
        let mut decoder = Decoder::default();
        decoder.feed(bytes.as_bytes(), &mut inputs);
        decoder.settle(&mut inputs);
        assert!(!self.0.turn(&inputs), "the window has quit");
        self.0.draw_if_due().expect("it is drawn");
        self
    }

    /// Lets time pass, and wakes the window whenever it asks for that.
    pub fn run_for(&mut self, micros: u64) -> &mut Self {
        let end = self.now() + micros;
        // Bounded: each round advances the fake clock.
        while self.now() < end {
            let wake_at = self.0.wait().map_or(end, |wait| end.min(self.now() + wait));
            self.0.device.now.set(wake_at);
            self.press("");
        }
        self
    }

    pub fn now(&self) -> u64 {
        self.0.device.now.get()
    }

    pub fn tick(&self) -> u64 {
        self.0.app.simulation.view().now().0
    }

    /// The text of the newest frame.
    pub fn shown(&self) -> String {
        self.0.device.frames.last().map(|(_, frame)| text(frame)).unwrap_or_default()
    }
}

impl Device for FakeScreen {
    type Ending = ();

    fn now(&self) -> u64 {
        // Reading the clock advances it, so that loops that wait for it end.
        self.now.set(self.now.get() + 1);
        self.now.get()
    }
    fn area(&self) -> Rect {
        Rect::new(0, 0, 80, 24)
    }
    fn has_input(&mut self) -> bool {
        false
    }
    fn stood_still(&self) -> bool {
        false
    }
    fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        let mut buffer = Buffer::empty(self.area());
        paint(&mut buffer);
        self.frames.push((self.now.get(), buffer));
    }
    fn show(&mut self, _: &mut App) -> Result<(), ()> {
        Ok(())
    }
    fn forget(&mut self) {}
    fn suspend(&mut self) -> Result<(), &'static str> {
        Ok(())
    }
    fn set_mouse(&mut self, _: bool) {}
    fn copy(&mut self, _: &str) -> Result<(), String> {
        Ok(())
    }
    fn write(&mut self, name: &str, _: &str, _: bool) -> Result<(), ExportError> {
        self.written.push(name.to_owned());
        Ok(())
    }
    fn note(&mut self, lesson: &str, progress: LessonProgress) {
        self.saved_progress.note(lesson, progress);
    }
    fn open(&mut self, name: &str) -> Result<Simulation, String> {
        Err(format!("there is no {name}"))
    }
}
