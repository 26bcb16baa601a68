//! WebAssembly module that `page.js` loads: its exports, and the functions that it imports from the page.
//!
//! Strings are passed through the module's memory. The window's behaviour in a page is in [`granary::tui::frontends::browser`].

use granary::tui::frontends::browser::trace::{self, DroppedTrace, TracePage};
use granary::tui::frontends::browser::{Browser, PageOptions, WebPage, open, refusal_of};
use granary::tui::frontends::window::Window;
use granary::tui::toolkit::svg::{DefaultColors, indexed_colors};
use std::cell::RefCell;
use std::time::Duration;

// Imports from the page. A string is passed as a pointer and a length. [`WebPage`] documents what each is for.
#[link(wasm_import_module = "page")]
unsafe extern "C" {
    /// Milliseconds since the page was opened.
    safe fn now() -> f64;
    /// Passes the 256 indexed colours in order, each as `#rrggbb`.
    safe fn colors(list: *const u8, len: usize);
    safe fn draw(paper: *const u8, paper_len: usize, changes: *const u8, len: usize);
    safe fn say(words: *const u8, len: usize);
    safe fn listen(is_typing: bool, keys: *const u8, len: usize);
    safe fn save(name: *const u8, name_len: usize, text: *const u8, len: usize);
    safe fn copy_link(statements: *const u8, len: usize) -> bool;
    safe fn keep_run(from: usize, text: *const u8, len: usize);
    /// Writes the course progress into the buffer from [`room`], and returns its age in milliseconds.
    safe fn course() -> f64;
    safe fn keep_course(text: *const u8, len: usize);
    safe fn prefers_reduced_motion() -> bool;
    /// Passes what the judge has to say about a trace that is not shown in the window.
    safe fn judged(needs_attention: bool, text: *const u8, len: usize);
    /// Passes the result of [`decode_file`].
    safe fn decoded(text: *const u8, len: usize);
    /// Reports a panic.
    safe fn fail(why: *const u8, len: usize);
}

thread_local! {
    static WINDOW: RefCell<Option<Window<Browser<Script>>>> = const { RefCell::new(None) };
    /// A trace that is shown in the window's place.
    static TRACE: RefCell<Option<TracePage<Script>>> = const { RefCell::new(None) };
    /// The files of the next trace to judge.
    static DROPPED: RefCell<DroppedTrace> = RefCell::default();
    /// Buffer for bytes that the page passes in.
    static INBOX: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// The [`WebPage`] implemented by `page.js`.
struct Script;

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "times are positive")]
impl WebPage for Script {
    fn now(&self) -> u64 {
        (now() * 1000.0).round() as u64
    }

    fn draw(&mut self, paper: DefaultColors, changes: &str) {
        let paper = [paper.ground, paper.ink].concat();
        draw(paper.as_ptr(), paper.len(), changes.as_ptr(), changes.len());
    }

    fn say(&mut self, words: &str) {
        say(words.as_ptr(), words.len());
    }

    fn listen(&mut self, is_typing: bool, keys: &str) {
        listen(is_typing, keys.as_ptr(), keys.len());
    }

    fn save(&mut self, name: &str, text: &str) {
        save(name.as_ptr(), name.len(), text.as_ptr(), text.len());
    }

    fn copy_link(&mut self, statements: &str) -> bool {
        copy_link(statements.as_ptr(), statements.len())
    }

    fn keep_run(&mut self, from: usize, text: &str) {
        keep_run(from, text.as_ptr(), text.len());
    }

    fn course(&self) -> (String, Duration) {
        let age = Duration::from_millis(course() as u64);
        (String::from_utf8_lossy(&INBOX.take()).into_owned(), age)
    }

    fn keep_course(&mut self, text: &str) {
        keep_course(text.as_ptr(), text.len());
    }

    fn prefers_reduced_motion(&self) -> bool {
        prefers_reduced_motion()
    }
}

/// Allocates a buffer of this many bytes for the page to fill, and returns its address.
#[unsafe(no_mangle)]
pub extern "C" fn room(bytes: usize) -> *mut u8 {
    INBOX.with_borrow_mut(|inbox| {
        inbox.clear();
        inbox.resize(bytes, 0);
        inbox.as_mut_ptr()
    })
}

/// Opens a window. The buffer holds the request from the URL and the stored run, separated by a zero byte.
#[unsafe(no_mangle)]
pub extern "C" fn begin(columns: u16, rows: u16) {
    std::panic::set_hook(Box::new(|panic| {
        let why = panic.to_string();
        fail(why.as_ptr(), why.len());
    }));
    let list = indexed_colors();
    colors(list.as_ptr(), list.len());
    let texts = INBOX.take();
    let texts = String::from_utf8_lossy(&texts);
    let (address, run) = texts.split_once('\0').unwrap_or((&texts, ""));
    let opening = PageOptions { address, run, size: (columns, rows) };
    WINDOW.set(Some(open(&opening, Script)));
    TRACE.set(None);
}

/// Handles the keys in the buffer, or advances time. Returns the milliseconds until the page must call again, or a negative
/// number if it can wait for the next input.
#[unsafe(no_mangle)]
pub extern "C" fn turn() -> f64 {
    let keys = INBOX.take();
    let Some(mut trace) = TRACE.take() else {
        return in_window(|window| window.take_turn(&keys));
    };
    let wait = trace.take_turn(&keys);
    if trace.is_closed() {
        return in_window(Window::show_again);
    }
    TRACE.set(Some(trace));
    milliseconds(wait)
}

/// Shows the text in the buffer as a warning, with the next [`turn`].
#[unsafe(no_mangle)]
pub extern "C" fn warn() {
    show_warning(String::from_utf8_lossy(&INBOX.take()).into_owned());
}

/// Whether the request in the buffer can be opened. If not, the next [`turn`] says why.
#[unsafe(no_mangle)]
pub extern "C" fn can_open() -> bool {
    let Some(refusal) = refusal_of(&String::from_utf8_lossy(&INBOX.take())) else { return true };
    show_warning(refusal);
    false
}

fn show_warning(message: String) {
    TRACE.with_borrow_mut(|trace| {
        if let Some(trace) = trace {
            trace.warn(&message);
        }
    });
    WINDOW.with_borrow_mut(|window| {
        if let Some(window) = window {
            window.warn(message);
        }
    });
}

/// Resizes the window, in cells. Returns the same as [`turn`].
#[unsafe(no_mangle)]
pub extern "C" fn resize(columns: u16, rows: u16) -> f64 {
    let wait = in_window(|window| window.resize((columns, rows)));
    TRACE.with_borrow_mut(|trace| match trace {
        Some(trace) => milliseconds(trace.resize((columns, rows))),
        None => wait,
    })
}

/// Whether the file in the buffer is a play.
#[unsafe(no_mangle)]
pub extern "C" fn is_play() -> bool {
    trace::is_play(&INBOX.take())
}

/// Decodes the text file in the buffer, and calls [`decoded`].
#[unsafe(no_mangle)]
pub extern "C" fn decode_file() {
    let text = granary::text::decode(&INBOX.take());
    decoded(text.as_ptr(), text.len());
}

/// Adds a file to the next trace. The buffer holds this many bytes of the file, and then its name.
#[unsafe(no_mangle)]
pub extern "C" fn add_file(bytes: usize) {
    let mut contents = INBOX.take();
    let name = contents.split_off(bytes);
    DROPPED.with_borrow_mut(|trace| trace.add_file(&String::from_utf8_lossy(&name), contents));
}

/// Judges the files that were added, and calls [`judged`]. The buffer holds the options.
#[unsafe(no_mangle)]
pub extern "C" fn summarize_trace() {
    let summary = DROPPED.take().summary(&String::from_utf8_lossy(&INBOX.take()));
    judged(summary.needs_attention, summary.text.as_ptr(), summary.text.len());
}

/// Opens the files that were added in the trace window, or tells [`judged`] why not. The buffer holds the options.
#[unsafe(no_mangle)]
pub extern "C" fn open_trace(columns: u16, rows: u16) {
    let options = INBOX.take();
    match DROPPED.take().open(&String::from_utf8_lossy(&options), (columns, rows), Script) {
        Ok(trace) => TRACE.set(Some(trace)),
        Err(why) => judged(true, why.as_ptr(), why.len()),
    }
}

fn in_window(act: impl FnOnce(&mut Window<Browser<Script>>) -> Option<u64>) -> f64 {
    milliseconds(WINDOW.with_borrow_mut(|window| window.as_mut().and_then(act)))
}

#[expect(clippy::cast_precision_loss, reason = "a page waits less than a day")]
fn milliseconds(wait: Option<u64>) -> f64 {
    wait.map_or(-1.0, |micros| micros as f64 / 1000.0)
}
