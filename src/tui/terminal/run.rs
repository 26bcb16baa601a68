//! A window on the terminal: it sleeps until something comes, and whatever ends it, its runs are written down.

use super::course::CourseFile;
use super::{Clock, Ending, RunFiles, Screen, files};
use crate::follow::News;
use crate::simulation::{LessonProgress, Simulation};
use crate::tui::update::{App, NotWritten};
use crate::tui::window::{Device, Window};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::panic::{AssertUnwindSafe, catch_unwind};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExitReason {
    Quit,
    Ended(Ending),
}

struct Terminal<'a> {
    screen: Screen,
    files: WindowFiles<'a>,
    clock: Clock,
}

/// The files that a window works with.
pub struct WindowFiles<'a> {
    /// Where runs are written down.
    pub run_files: &'a mut RunFiles,
    pub course: &'a CourseFile,
    /// Opens the play or the run in a file of this name, or says why not.
    pub open: &'a dyn Fn(&str) -> Result<Simulation, String>,
}

/// What real servers have done since this was last asked, or why nobody can tell any more.
pub type FetchNews<'a> = &'a mut dyn FnMut() -> Result<News, String>;

/// How often real servers are asked, in microseconds.
const ASKED_EVERY: u64 = 100_000;

/// Shows an app on a screen until the person quits, or the terminal or a panic ends it. Then the terminal is restored,
/// and the app is as it was left. What is done is written down meanwhile.
pub fn run(
    app: App,
    screen: Screen,
    files: WindowFiles<'_>,
    servers: Option<FetchNews<'_>>,
) -> (App, ExitReason) {
    let terminal = Terminal { screen, files, clock: Clock::start() };
    let mut window = Window::new(app, terminal);
    // After a panic nothing but the list of what was done is looked at.
    let reason = match catch_unwind(AssertUnwindSafe(|| until_left(&mut window, servers))) {
        Ok(Ok(())) => ExitReason::Quit,
        Ok(Err(ending)) => ExitReason::Ended(ending),
        Err(_) => ExitReason::Ended(Ending::Panic),
    };
    if reason != ExitReason::Ended(Ending::Panic) {
        window.device.files.run_files.write_now(&mut window.app.simulation);
    }
    (window.app, reason)
}

fn until_left(
    window: &mut Window<Terminal<'_>>,
    mut servers: Option<FetchNews<'_>>,
) -> Result<(), Ending> {
    loop {
        window.draw_if_due()?;
        // Said once, so not while keys wait that would take it off the screen.
        if !window.device.has_input()
            && let Some(why) = window.device.files.run_files.first_failure()
        {
            window.warn(format!("this run is not saved for --last: {why}"));
        }
        let timeout = window.wait();
        let asks_within = servers.is_some().then_some(ASKED_EVERY);
        let timeout = [timeout, asks_within].into_iter().flatten().min();
        let inputs = window.device.screen.next_inputs(timeout)?;
        match servers.as_mut().filter(|_| !window.app.has_enough_news()).map(|servers| servers()) {
            Some(Ok(news)) => window.follow_servers(news),
            Some(Err(why)) => {
                window.warn(why);
                servers = None;
            }
            None => window.follow_waiting(),
        }
        if window.turn(&inputs) {
            return Ok(());
        }
    }
}

impl Device for Terminal<'_> {
    type Ending = Ending;

    fn now(&self) -> u64 {
        self.clock.now()
    }

    fn area(&self) -> Rect {
        self.screen.area()
    }

    fn has_input(&mut self) -> bool {
        self.screen.has_input()
    }

    fn stood_still(&self) -> bool {
        self.screen.stood_still()
    }

    fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        self.screen.paint(paint);
    }

    /// The run is saved right before the last bytes of its frame leave: what somebody has seen is never lost, and what
    /// nobody has seen does not come back.
    fn show(&mut self, app: &mut App) -> Result<(), Ending> {
        self.screen.show(|| self.files.run_files.write(&mut app.simulation))
    }

    fn forget(&mut self) {
        self.screen.forget();
    }

    fn suspend(&mut self) -> Result<(), &'static str> {
        self.screen.suspend()
    }

    fn set_mouse(&mut self, on: bool) {
        // A terminal that cannot be written to is gone, and the next frame tells.
        let _ = self.screen.guard.set_mouse(on);
    }

    fn copy(&mut self, text: &str) -> Result<(), String> {
        self.screen.copy(text).map_err(|error| error.to_string())
    }

    fn write(&mut self, name: &str, text: &str, over: bool) -> Result<(), NotWritten> {
        files::write(name, text, over)
    }

    fn open(&mut self, name: &str) -> Result<Simulation, String> {
        (self.files.open)(name)
    }

    fn note(&mut self, lesson: &str, read: LessonProgress) {
        self.files.course.note(lesson, read);
    }
}
