//! Frame benchmark: building the picture, drawing its rows, composing a frame, writing it, and the first frame. Prints one metric per line:
//! `name value unit  min= max= n=`.
//!
//! A frame's cost must not depend on the log's length, so each is measured with a thousand and a million entries. `cargo
//! bench --bench frame` runs all metrics. Words after `--` select those whose name contains one of them.

#[path = "figures.rs"]
mod figures;

use figures::{cpu_seconds, report};
use granary::cluster::Setup;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::{LessonProgress, Simulation};
use granary::tui::app::frame::frame;
use granary::tui::features::saving::ExportError;
use granary::tui::frontends::window::{Device, Window};
use granary::tui::state::App;
use granary::tui::toolkit::input::{Input, Key};
use granary::tui::toolkit::picture::paint;
use granary::tui::toolkit::print::write_changes;
use granary::tui::view_model::picture::Scope;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::hint::black_box;

type Size = (u16, u16);

/// The sizes of the frames; the first frame is measured at the last one.
const SIZES: [Size; 3] = [(80, 24), (120, 40), (200, 60)];
const SIZE: Size = SIZES[2];
/// As many entries and keys as the largest frame could show.
const SCOPE: Scope = Scope::newest(60, 40);
/// Frames in one measurement.
const FRAMES: u32 = 500;
/// First frames in one measurement.
const STARTS: u32 = 50;
/// Measurements per metric.
const REPEATS: usize = 7;

fn main() {
    let wanted: Vec<String> =
        std::env::args().skip(1).filter(|word| !word.starts_with("--")).collect();
    let is_wanted =
        |name: &str| wanted.is_empty() || wanted.iter().any(|word| name.contains(word.as_str()));
    for (size, entries) in SIZES.into_iter().flat_map(|size| [(size, 1_000), (size, 1_000_000_u64)])
    {
        let (width, height) = size;
        for (what, writes) in [("compose", false), ("full", true)] {
            let name = format!("frame-{what}/granary/{width}x{height}/e{entries}");
            if is_wanted(&name) {
                let mut window = Window::new(app(entries), Screen::new(size, writes));
                report(&name, "us", 1, &measured(FRAMES, &mut || redraw(&mut window)));
            }
        }
    }
    for entries in [1_000, 1_000_000] {
        for (what, app_with) in [("writing", app as fn(u64) -> App), ("conflict", app_in_conflict)]
        {
            let name = format!("picture-{what}/granary/e{entries}");
            if is_wanted(&name) {
                let app = app_with(entries);
                let mut build = || _ = black_box(app.view().picture(SCOPE));
                report(&name, "us", 1, &measured(FRAMES, &mut build));
            }
        }
    }
    for (size, entries) in SIZES.into_iter().flat_map(|size| [(size, 1_000), (size, 1_000_000)]) {
        let name = format!("rows/granary/{}x{}/e{entries}", size.0, size.1);
        if is_wanted(&name) {
            let (app, mut buffer) =
                (app(entries), Buffer::empty(Rect::new(0, 0, size.0, size.1 / 2)));
            report(&name, "us", 1, &measured(FRAMES, &mut || draw_rows(&app, &mut buffer)));
        }
    }
    let name = format!("first-frame/granary/{}x{}", SIZE.0, SIZE.1);
    if is_wanted(&name) {
        report(&name, "us", 1, &measured(STARTS, &mut first_frame));
    }
}

/// A cluster of five with about `entries` entries in each log, a leader, and a writing client.
fn app(entries: u64) -> App {
    let old = entries - 10;
    app_after(
        &format!(
            "cluster 5; preset all term=1 log=[1x{old}] commit={old}; elect s1; settle; load 1; tick 9"
        ),
        entries,
    )
}

/// Like [`app`], but the second half of two logs conflicts. One of those servers has just deleted it, and the other is cut off.
fn app_in_conflict(entries: u64) -> App {
    let half = entries / 2;
    let text = format!(
        "cluster 5; set batch 1; preset s1 s2 s3 term=3 log=[1x{half} 3x{half}] commit={entries}
        preset s4 s5 log=[1x{half} 2x{half}] commit={half}; isolate s5; elect s1; tick 8"
    );
    let app = app_after(&text, entries);
    let picture = app.view().picture(SCOPE);
    assert!(picture.rows[3].log.deleted.is_some() && picture.rows[4].log.first_conflict.is_some());
    app
}

/// Runs a play whose leader ends with about `entries` entries.
fn app_after(text: &str, entries: u64) -> App {
    let play = parse_play(text).expect("the play can be read");
    let name = "bench".to_owned();
    let mut app = App::new(Simulation::open(OpenPlay::new(name, play)));
    frame(&mut app, SIZE);
    while app.simulation.narrator().next_statement().is_some() {
        app.update(&Input::Key(Key::char('.')));
        while app.has_work() {
            app.work(usize::MAX);
        }
    }
    let leader = app.simulation.view().leader().expect("somebody leads");
    let log = app.simulation.view().node(leader).expect("it is there").log();
    assert!(log.last_index().0.abs_diff(entries) <= 10, "{}", log.last_index());
    app
}

/// Makes the program's own event loop lay out and draw one frame.
fn redraw(window: &mut Window<Screen>) {
    let frames = window.device.frames;
    window.turn(&[Input::Resize]);
    window.draw_if_due().expect("this screen never ends");
    assert_eq!(window.device.frames, frames + 1, "no frame was drawn");
}

/// Builds a picture, and places and paints its rows.
fn draw_rows(app: &App, buffer: &mut Buffer) {
    let view = app.view();
    let rows = view.place_rows(&view.picture(Scope::ROWS), buffer.area);
    buffer.reset();
    paint(&rows, &app.preferences.theme, buffer);
}

/// Creates a cluster and draws its first frame.
fn first_frame() {
    let app = App::new(Simulation::new(Setup::default()));
    redraw(&mut Window::new(app, Screen::new(SIZE, false)));
}

/// A screen in memory.
struct Screen {
    buffer: Buffer,
    /// If it is set, each frame is also turned into the bytes that would draw it over this one.
    blank: Option<Buffer>,
    bytes: String,
    frames: u64,
}

impl Screen {
    fn new((width, height): Size, writes: bool) -> Self {
        let buffer = Buffer::empty(Rect::new(0, 0, width, height));
        Self { blank: writes.then(|| buffer.clone()), buffer, bytes: String::new(), frames: 0 }
    }
}

impl Device for Screen {
    type Ending = ();

    /// Each frame takes a second, so that the next one is always due.
    fn now(&self) -> u64 {
        self.frames * 1_000_000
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
    fn show(&mut self, _: &mut App) -> Result<(), ()> {
        if let Some(blank) = &self.blank {
            self.bytes.clear();
            write_changes(blank, &self.buffer, &mut self.bytes);
        }
        black_box((&self.buffer, &self.bytes));
        self.frames += 1;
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
    fn write(&mut self, _: &str, _: &str, _: bool) -> Result<(), ExportError> {
        Ok(())
    }
    fn open(&mut self, name: &str) -> Result<Simulation, String> {
        Err(format!("there is no {name}"))
    }
    fn note(&mut self, _: &str, _: LessonProgress) {}
}

/// Microseconds per call, measured [`REPEATS`] times.
fn measured(calls: u32, call: &mut dyn FnMut()) -> Vec<f64> {
    call();
    let one = |_| {
        let before = cpu_seconds();
        for _ in 0..calls {
            call();
        }
        (cpu_seconds() - before) * 1e6 / f64::from(calls)
    };
    (0..REPEATS).map(one).collect()
}
