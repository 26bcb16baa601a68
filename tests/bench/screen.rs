//! A device for a window that has no terminal.

use granary::hash::hash_of;
use granary::play::parse_play;
use granary::session::{At, LessonProgress, OpenPlay, Simulation};
use granary::tui::features::saving::ExportError;
use granary::tui::frontends::window::Device;
use granary::tui::state::App;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeMap;

/// A screen, a clock and files, all in memory.
#[derive(Default)]
pub struct Screen {
    pub buffer: Buffer,
    pub now: u64,
    /// Microseconds to add to `now`. Without it, the clock stands still while the window works.
    pub working_time: Option<fn() -> u64>,
    pub files: BTreeMap<String, String>,
    /// The hash of everything that has left the window, except for frames.
    pub output_hash: u64,
    pub is_verbose: bool,
    pub is_at_end_of_play: bool,
    pub shows_page: bool,
}

impl Screen {
    pub fn record(&mut self, what: &str, text: &str) {
        self.output_hash = hash_of((self.output_hash, what, text));
        if self.is_verbose {
            println!("{what}: {text}");
        }
    }
}

impl Device for Screen {
    type Ending = ();

    fn now(&self) -> u64 {
        self.now + self.working_time.map_or(0, |time| time())
    }
    fn area(&self) -> Rect {
        self.buffer.area
    }
    fn has_input(&mut self) -> bool {
        false
    }
    fn stood_still(&self) -> bool {
        false
    }
    fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        self.buffer.reset();
        paint(&mut self.buffer);
    }
    fn show(&mut self, app: &mut App) -> Result<(), ()> {
        let simulation = &mut app.simulation;
        if let Some(change) = simulation.take_file_change() {
            self.record("session", &format!("{change:?}"));
        }
        self.shows_page = simulation.page().is_some();
        self.is_at_end_of_play =
            simulation.play().is_some_and(|(open, next)| next == open.play.statements.len());
        Ok(())
    }
    fn forget(&mut self) {
        self.record("redraw", "");
    }
    fn suspend(&mut self) -> Result<(), &'static str> {
        self.record("suspend", "");
        Ok(())
    }
    fn set_mouse(&mut self, on: bool) {
        self.record("mouse", &on.to_string());
    }
    fn copy(&mut self, text: &str) -> Result<(), String> {
        self.record("copy", text);
        Ok(())
    }
    fn existing_file(&mut self, name: &str) -> Option<Vec<u8>> {
        self.files.get(name).cloned().map(String::into_bytes)
    }
    fn write(&mut self, name: &str, text: &str, overwrite: bool) -> Result<(), ExportError> {
        if self.files.contains_key(name) && !overwrite {
            return Err(ExportError::Exists);
        }
        self.record(name, text);
        self.files.insert(name.to_owned(), text.to_owned());
        Ok(())
    }
    fn open(&mut self, name: &str) -> Result<Simulation, String> {
        let text = self.files.get(name).ok_or_else(|| format!("there is no {name}"))?;
        let play = parse_play(text).map_err(|error| error.to_string())?;
        let mut simulation = Simulation::open(OpenPlay::named(name, play));
        // A saved run can be opened at its start or at its end. Either should occur.
        if text.len().is_multiple_of(2) {
            simulation.open_at(At::End);
        }
        Ok(simulation)
    }
    fn note(&mut self, lesson: &str, progress: LessonProgress) {
        self.record(lesson, &format!("{progress:?}"));
    }
}
