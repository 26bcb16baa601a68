//! Browser backend: takes the bytes that a terminal would send, and emits those that [`crate::tui::toolkit::print`] writes.
//!
//! The page is thus a small terminal that understands three escape sequences. This module does no I/O: the clock, the
//! screen and storage belong to a [`WebPage`]. The implementation for browsers is in `assets/page`.

mod address;
mod screen;
mod stored_runs;
pub mod trace;

use super::window::{Device, Window};
use crate::session::course::progress::{ASK_AGAIN_AFTER, CourseProgress};
use crate::session::{LessonProgress, Simulation};
use crate::sim::cluster::Setup;
use crate::tui::features::chaos;
use crate::tui::features::saving::ExportError;
use crate::tui::screen::screen_reader::screen_reader_text;
use crate::tui::state::App;
use crate::tui::toolkit::input::Input;
use crate::tui::toolkit::svg::DefaultColors;
use crate::tui::toolkit::theme::{Palette, Theme};
use crate::tui::view_model::{keymap, web_page};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use screen::PageScreen;
use std::convert::Infallible;
use std::time::Duration;
use stored_runs::{RunWriter, StoredRuns};

/// Memory limit of a run, in bytes. A page gets less memory than a native process.
const RUN_BYTES_MAX: u64 = 256 << 20;

/// The services that the host page provides to a window.
pub trait WebPage {
    /// Monotonic time in microseconds.
    fn now(&self) -> u64;
    /// Draws the changes. Cells without a colour of their own use `default_colors`.
    fn draw(&mut self, default_colors: DefaultColors, changes: &str);
    /// Announces the current text to screen readers.
    fn say(&mut self, text: &str);
    /// Reports whether a line is being typed, and which Ctrl or Alt keys the window needs: `Ctrl-U Alt-b`. The browser
    /// keeps all others.
    fn listen(&mut self, is_typing: bool, keys: &str);
    /// Hands a file to the browser, which chooses its folder.
    fn save(&mut self, name: &str, text: &str);
    /// Copies a link that runs these statements. Returns whether the browser allowed it.
    fn copy_link(&mut self, statements: &str) -> bool;
    /// Stores the open runs until the tab is closed. `text` replaces everything from byte `from` on.
    fn keep_run(&mut self, from: usize, text: &str);
    /// The text that [`Self::keep_course`] stored last, in any tab, and its age.
    fn course(&self) -> (String, Duration);
    /// Stores the user's course progress.
    fn keep_course(&mut self, text: &str);
    /// Whether the user has asked for less motion. The window checks this on each turn of its loop, and a change
    /// switches motion off or on.
    fn prefers_reduced_motion(&self) -> bool {
        false
    }
}

/// Start-up parameters of a window.
#[derive(Clone, Copy, Debug)]
pub struct PageOptions<'a> {
    /// The request in the URL: the name of a built-in play, `chaos`, `textbook`, `do=STATEMENTS`, or `play=TEXT`.
    /// Empty for a new cluster.
    pub address: &'a str,
    /// The text stored by [`WebPage::keep_run`], if the page was reloaded. With a zero byte at its end, its runs
    /// are set aside, and the address is opened.
    pub run: &'a str,
    /// Columns and rows.
    pub size: (u16, u16),
}

/// The [`Device`] for a web page.
pub struct Browser<P> {
    page: P,
    screen: PageScreen,
    run_writer: RunWriter,
    /// The arguments of the last call of [`WebPage::listen`].
    key_capture: Option<KeyCapture>,
    /// The last result of [`WebPage::prefers_reduced_motion`].
    reduces_motion: bool,
}

/// The keys that the window takes from the browser.
#[derive(PartialEq, Eq)]
struct KeyCapture {
    is_typing: bool,
    chords: String,
}

/// Why [`open`] could not open this address, if so. The page then keeps the window that it has.
pub fn refusal_of(address: &str) -> Option<String> {
    let entropy = 0;
    address::simulation_for(address, entropy).err()
}

/// Opens a window on a page. It resumes the stored run if there is one, or else opens what the URL asks for.
pub fn open<P: WebPage>(options: &PageOptions<'_>, page: P) -> Window<Browser<P>> {
    let stored = StoredRuns::parse(options.run);
    let starts_chaos =
        options.address == address::CHAOS && (stored.current.is_none() || stored.has_chaos);
    let requested = match stored.current {
        Some(resumed) => Ok(resumed),
        None => address::simulation_for(options.address, page.now()),
    };
    let (mut simulation, error) = match requested {
        Ok(simulation) => (simulation, None),
        Err(error) => (Simulation::new(Setup::paper()), Some(error)),
    };
    simulation.set_bytes_max(RUN_BYTES_MAX);
    let mut app = App::new(simulation);
    app.preferences.in_browser = true;
    let is_ascii = false;
    app.preferences.theme = Theme::new(Palette::Dark, is_ascii);
    app.preferences.follows_background = true;
    let (course, age) = page.course();
    app.preferences.course.progress = CourseProgress::read(&course);
    app.preferences.course.is_old = age >= ASK_AGAIN_AFTER;
    app.restore_earlier_runs(stored.earlier);
    let error = if starts_chaos { chaos::start(&mut app).err() } else { error };
    if let Some(error) = error {
        app.ui.status.warn(error);
    }
    Window::new(
        app,
        Browser {
            page,
            screen: PageScreen::new(options.size),
            run_writer: RunWriter::default(),
            key_capture: None,
            reduces_motion: false,
        },
    )
}

impl<P: WebPage> Window<Browser<P>> {
    /// Handles input, given as terminal bytes, or advances time. Returns the microseconds until the page must call again,
    /// or `None` if it can wait for the next input.
    pub fn take_turn(&mut self, bytes: &[u8]) -> Option<u64> {
        let inputs = self.device.screen.decode(bytes);
        let wants_to_quit = self.turn(&inputs);
        if wants_to_quit {
            self.app.ui.status.say("to leave, close the tab");
        }
        self.update_page()
    }

    /// Resizes the window, in columns and rows. Returns the same as [`Self::take_turn`].
    pub fn resize(&mut self, size: (u16, u16)) -> Option<u64> {
        self.device.screen.resize(size);
        self.turn(&[Input::Resize]);
        self.update_page()
    }

    /// Redraws this window after the trace window has used the page. Returns the same as [`Self::take_turn`].
    pub fn show_again(&mut self) -> Option<u64> {
        self.device.screen.invalidate();
        self.device.key_capture = None;
        self.turn(&[Input::Resumed]);
        self.update_page()
    }

    fn update_page(&mut self) -> Option<u64> {
        let reduces_motion = self.device.page.prefers_reduced_motion();
        if reduces_motion != self.device.reduces_motion {
            self.device.reduces_motion = reduces_motion;
            self.app.preferences.set_motion(!reduces_motion);
        }
        let ui = &mut self.app.ui;
        for message in [ui.status.text_mut(), ui.prompt.error_mut()].into_iter().flatten() {
            web_page::reword(message);
        }
        self.device.screen.set_palette(self.app.preferences.theme.palette);
        let Ok(()) = self.draw_if_due();
        self.wait()
    }
}

impl<P: WebPage> Device for Browser<P> {
    type Ending = Infallible;

    fn now(&self) -> u64 {
        self.page.now()
    }

    fn area(&self) -> Rect {
        self.screen.area()
    }

    /// The page delivers all pending input in one call.
    fn has_input(&mut self) -> bool {
        false
    }

    fn stood_still(&self) -> bool {
        false
    }

    fn paint(&mut self, paint: impl FnOnce(&mut Buffer)) {
        self.screen.paint(paint);
    }

    fn show(&mut self, app: &mut App) -> Result<(), Infallible> {
        self.screen.put_cursor(app.caret());
        self.screen.show(&mut self.page);
        self.run_writer.write(app, &mut self.page);
        let results = app.outbox.take_results();
        if !results.is_empty() {
            let saved = update_course(&mut self.page, |course| {
                for result in results {
                    course.record_result(&result);
                }
            });
            app.preferences.course.progress.problems = saved.problems;
        }
        let view = app.view();
        self.screen.announce(screen_reader_text(&view), &mut self.page);
        let capture = KeyCapture { is_typing: view.is_typing(), chords: keymap::chords(&view) };
        if self.key_capture.as_ref() != Some(&capture) {
            self.page.listen(capture.is_typing, &capture.chords);
            self.key_capture = Some(capture);
        }
        Ok(())
    }

    fn forget(&mut self) {
        self.screen.invalidate();
    }

    fn suspend(&mut self) -> Result<(), &'static str> {
        Err("a web page has no shell to return to")
    }

    /// Nothing to switch: the window gets clicks, and the browser can still select text.
    fn set_mouse(&mut self, _: bool) {}

    fn copy(&mut self, text: &str) -> Result<(), String> {
        if self.page.copy_link(text) {
            Ok(())
        } else {
            Err("the link is in the address bar instead".to_owned())
        }
    }

    fn write(&mut self, name: &str, text: &str, _overwrite: bool) -> Result<(), ExportError> {
        if name.contains('/') {
            return Err(ExportError::Failed("the browser chooses the folder".to_owned()));
        }
        self.page.save(name, text);
        Ok(())
    }

    fn open(&mut self, _: &str) -> Result<Simulation, String> {
        Err("there is no such play; to open a file, drop it on this page, or press Ctrl-O"
            .to_owned())
    }

    fn note(&mut self, lesson: &str, progress: LessonProgress) {
        update_course(&mut self.page, |course| course.note(lesson, progress));
    }
}

/// Changes the stored progress, and returns it. Keeps what another tab has written in the meantime.
fn update_course(
    page: &mut impl WebPage,
    change: impl FnOnce(&mut CourseProgress),
) -> CourseProgress {
    let (stored, _age) = page.course();
    let mut course = CourseProgress::read(&stored);
    change(&mut course);
    page.keep_course(&course.text());
    course
}
