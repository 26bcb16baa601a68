//! Event loop of the terminal window: sleeps until there is something to do, and saves the run when the window ends.
//!
//! While a play from a file is open, the loop also wakes up to look at that file.

use super::clock::Clock;
use super::course::{CourseFile, CourseWriter};
use super::screen::Screen;
use super::session_files::RunFiles;
use super::signals::Termination;
use super::watching::{Change, Watcher};
use super::{clipboard, environment, files};
use crate::session::reloading::{self, PlayFile, Version};
use crate::session::{LessonProgress, Simulation};
use crate::sim::follow::News;
use crate::tui::features::saving::ExportError;
use crate::tui::features::{help, lesson, reload};
use crate::tui::frontends::window::{Device, Window};
use crate::tui::screen::panes;
use crate::tui::state::{App, Pane};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::io::{self, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Once;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ExitReason {
    Quit,
    Ended(Termination),
}

struct Terminal<'a> {
    screen: Screen,
    files: WindowFiles<'a>,
    clock: Clock,
    watcher: Watcher,
    /// The contents that this window wrote last. If the watched file changes to these, it is not reloaded.
    last_written: Option<Version>,
    course: CourseWriter<'a>,
}

/// The files that a window works with.
pub(crate) struct WindowFiles<'a> {
    /// The session files, in which runs are saved.
    pub(crate) run_files: &'a mut RunFiles,
    pub(crate) course: &'a CourseFile,
    /// Opens a play or a saved run from a file.
    pub(crate) open: &'a dyn Fn(&str) -> Result<Simulation, String>,
}

/// Fetches the new activity of server processes, or says why they can no longer be followed.
pub(crate) type FetchNews<'a> = &'a mut dyn FnMut() -> Result<News, String>;

/// Polling interval for server processes, in microseconds.
const POLL_INTERVAL: u64 = 100_000;

/// The output limit over SSH or with motion off, in bytes per second. On a slow link, more would queue up and delay the
/// response to a key.
const SLOW_LINK_RATE: u64 = 22_000;

/// Runs an app until the user quits, or a signal, a hang-up or a panic ends it. Saves the run as it goes. Restores the
/// terminal, and returns the app in its final state.
pub(crate) fn run(
    app: App,
    screen: Screen,
    files: WindowFiles<'_>,
    fetch_news: Option<FetchNews<'_>>,
) -> (App, ExitReason) {
    let terminal = Terminal {
        screen,
        course: CourseWriter::new(files.course),
        files,
        clock: Clock::start(),
        watcher: Watcher::default(),
        last_written: None,
    };
    let mut window = Window::new(app, terminal);
    window.app.preferences.home = environment::home_folder();
    lesson::score::mention_unfinished_problem(&mut window.app);
    if let Some(warning) = window.device.files.course.damage_warning() {
        window.warn(warning);
    }
    // The app may be inconsistent after a panic, but only its list of actions is used then.
    let reason = match catch_unwind(AssertUnwindSafe(|| event_loop(&mut window, fetch_news))) {
        Ok(Ok(())) => ExitReason::Quit,
        Ok(Err(termination)) => ExitReason::Ended(termination),
        Err(_) => ExitReason::Ended(Termination::Panic),
    };
    if reason != ExitReason::Ended(Termination::Panic) {
        window.finish_saving();
        window.device.files.run_files.write_now(&mut window.app.simulation);
        window.save_lesson_progress();
        window.device.course.add_results(window.app.outbox.take_results());
        window.device.course.save();
    }
    for run in open_runs(&window.app) {
        window.device.files.run_files.make_newest(run);
    }
    drop(window.device.screen);
    if let Some(message) = window.device.course.failure() {
        // The terminal may be gone.
        let _ = writeln!(io::stderr(), "granary-tui: {message}");
    }
    (window.app, reason)
}

/// The runs that were left or set aside, and then the current one.
fn open_runs(app: &App) -> Vec<&Simulation> {
    app.runs.iter().map(|run| &run.simulation).chain([&app.simulation]).collect()
}

fn event_loop(
    window: &mut Window<Terminal<'_>>,
    mut fetch_news: Option<FetchNews<'_>>,
) -> Result<(), Termination> {
    let is_remote = environment::is_remote();
    let mut reported_progress_failure = None;
    loop {
        window.device.screen.update_background_color(&mut window.app.preferences);
        window.draw_if_due()?;
        let written = window.device.screen.take_written_byte_count();
        if is_remote || !window.app.preferences.has_motion() {
            window.delay_next_frame(written * 1_000_000 / SLOW_LINK_RATE);
        }
        // A failure to save is reported only once, so wait until no key is pending: it would clear the warning.
        if !window.device.has_input() {
            if let Some(reason) = window.device.files.run_files.first_failure() {
                window.warn(format!("this run is not saved for --last: {reason}"));
            } else if reported_progress_failure != window.device.course.failure() {
                reported_progress_failure = window.device.course.failure();
                if let Some(message) = &reported_progress_failure {
                    window.warn(message.clone());
                }
            }
        }
        let mut timeout = window.wait();
        if fetch_news.is_some() {
            timeout = Some(timeout.unwrap_or(POLL_INTERVAL).min(POLL_INTERVAL));
        }
        if watched_file(&window.app).is_some() {
            let next_poll = window.device.watcher.wait(window.device.now());
            timeout = Some(timeout.unwrap_or(next_poll).min(next_poll));
        }
        let inputs = window.device.screen.next_inputs(timeout)?;
        if let Some(fetch) = &mut fetch_news
            && !window.app.is_backlog_full()
        {
            match fetch() {
                Ok(news) => window.follow_servers(news),
                Err(reason) => {
                    window.warn(reason);
                    fetch_news = None;
                }
            }
        } else {
            window.replay_backlog();
        }
        let must_quit = window.turn(&inputs);
        if must_quit {
            return Ok(());
        }
        check_watched_file(window);
    }
}

fn watched_file(app: &App) -> Option<&PlayFile> {
    reloading::file_of(&app.simulation).filter(|_| reload::can_handle_file_change(app))
}

fn check_watched_file(window: &mut Window<Terminal<'_>>) {
    let Some(file) = watched_file(&window.app) else { return };
    let terminal = &mut window.device;
    match terminal.watcher.poll(file, terminal.clock.now()) {
        None => {}
        Some(Change::Gone) => window.change_app(reload::on_file_missing),
        Some(Change::Saved(version)) => {
            if terminal.last_written.take() == Some(version) {
                reloading::notice(&mut window.app.simulation, Some(version));
            } else {
                let result = terminal.open(&file.path);
                window.change_app(|app| reload::on_file_changed(app, version, result));
            }
        }
    }
}

impl Terminal<'_> {
    /// Saves the app's new practice results, and gives it those that other windows have saved.
    fn save_results(&mut self, app: &mut App) {
        let results = app.outbox.take_results();
        if results.is_empty() {
            return;
        }
        self.course.add_results(results);
        if let Some(saved) = self.course.save() {
            app.preferences.course.progress.problems = saved.problems;
        }
    }
}

impl Device for Terminal<'_> {
    type Ending = Termination;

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

    /// Saves the run right before the frame's last bytes are written. So a state that the user has seen is never lost, and
    /// one that they have not seen is never restored.
    fn show(&mut self, app: &mut App) -> Result<(), Termination> {
        if app.view().top_pane() == Some(Pane::Help) {
            prepare_help_search();
        }
        self.files.run_files.close_all_but(&open_runs(app));
        let selected_row =
            |frame: &Buffer| panes::selected_row(&app.view(), app.frame.layout(), frame);
        self.screen.put_cursor(app.caret(), selected_row, &app.preferences.theme);
        self.screen.show(|| self.files.run_files.write(&mut app.simulation))?;
        self.save_results(app);
        Ok(())
    }

    fn forget(&mut self) {
        self.screen.forget();
    }

    fn suspend(&mut self) -> Result<(), &'static str> {
        self.screen.suspend()
    }

    fn set_mouse(&mut self, captures_mouse: bool) {
        // A terminal that cannot be written to is gone, and the next frame detects that.
        let _ = self.screen.guard.set_mouse(captures_mouse);
    }

    fn copy(&mut self, text: &str) -> Result<(), String> {
        self.screen.copy(text).map_err(|error| error.to_string())
    }

    fn copy_surely(&mut self, text: &str) -> bool {
        clipboard::copy_locally(text)
    }

    fn existing_file(&mut self, name: &str) -> Option<Vec<u8>> {
        crate::user_files::inspect(name.as_ref())
    }

    fn is_file(&self, path: &str) -> bool {
        Path::new(path).is_file()
    }

    fn write(&mut self, name: &str, text: &str, overwrite: bool) -> Result<(), ExportError> {
        files::write(name, text, overwrite)?;
        self.last_written = Some(Version::of(text.as_bytes()));
        Ok(())
    }

    fn open(&mut self, name: &str) -> Result<Simulation, String> {
        self.last_written = None;
        (self.files.open)(name)
    }

    fn note(&mut self, lesson: &str, progress: LessonProgress) {
        self.course.add_progress(lesson, progress);
        self.course.save();
    }
}

/// Indexes the help in the background, so that the first letter of a search is answered as quickly as any other key.
fn prepare_help_search() {
    static STARTED: Once = Once::new();
    // If the thread cannot be spawned, the first search builds the index.
    STARTED.call_once(|| drop(std::thread::Builder::new().spawn(help::search::prepare)));
}
