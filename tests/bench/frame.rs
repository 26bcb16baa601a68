//! Frame benchmark: layout, drawing, and the time to the first frame. Prints one metric per line: `name value unit  min=
//! max= n=`.
//!
//! A frame's cost must not depend on the log's length, so each is measured with a thousand and a million entries. `cargo
//! bench --bench frame` runs all metrics. Words after `--` select those whose name contains one of them.

#[path = "figures.rs"]
mod figures;

use figures::{cpu_seconds, report};
use granary::cluster::Setup;
use granary::play::parse_play;
use granary::session::Simulation;
use granary::session::simulation::OpenPlay;
use granary::tui::draw::draw;
use granary::tui::input::{Input, Key};
use granary::tui::print::write_changes;
use granary::tui::update::App;
use granary::tui::view::View;
use ratatui::buffer::Buffer;
use std::hint::black_box;

type Size = (u16, u16);

/// The sizes of the frames; the first frame is measured at the last one.
const SIZES: [Size; 3] = [(80, 24), (120, 40), (200, 60)];
const SIZE: Size = SIZES[2];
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
        let name = |what| format!("frame-{what}/granary/{width}x{height}/e{entries}");
        let (arranged, drawn, full) = (name("arrange"), name("draw"), name("full"));
        if is_wanted(&arranged) {
            report(&arranged, "us", 1, &measured(FRAMES, &mut arranging(size, entries)));
        }
        if is_wanted(&drawn) {
            report(&drawn, "us", 1, &measured(FRAMES, &mut drawing(size, entries)));
        }
        if is_wanted(&full) {
            report(&full, "us", 1, &measured(FRAMES, &mut showing(size, entries)));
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
    let text = format!(
        "cluster 5\npreset all term=1 log=[1x{old}] commit={old}\nelect s1\nsettle\nload 1\ntick 9\n"
    );
    let play = parse_play(&text).expect("the play can be read");
    let name = "bench".to_owned();
    let mut app = App::new(Simulation::open(OpenPlay::new(name, play)));
    app.prepare_frame(SIZE.0, SIZE.1);
    while app.simulation.next_of_play().is_some() {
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

fn arranging(size: Size, entries: u64) -> impl FnMut() {
    let mut app = app(entries);
    move || {
        black_box(app.prepare_frame(size.0, size.1));
    }
}

fn drawing(size: Size, entries: u64) -> impl FnMut() {
    let mut app = app(entries);
    let layout = app.prepare_frame(size.0, size.1);
    let mut buffer = Buffer::empty(layout.area);
    move || {
        buffer.reset();
        draw(&View::of(&app.simulation, &app.ui), &layout, &mut buffer);
        black_box(&buffer);
    }
}

/// A whole frame, from layout to the last byte written to a blank screen.
fn showing(size: Size, entries: u64) -> impl FnMut() {
    let mut app = app(entries);
    let blank = Buffer::empty(app.prepare_frame(size.0, size.1).area);
    let (mut buffer, mut bytes) = (blank.clone(), String::new());
    move || {
        let layout = app.prepare_frame(size.0, size.1);
        buffer.reset();
        draw(&View::of(&app.simulation, &app.ui), &layout, &mut buffer);
        bytes.clear();
        write_changes(&blank, &buffer, &mut bytes);
        black_box(&bytes);
    }
}

/// Creates a cluster and draws its first frame.
fn first_frame() {
    let mut app = App::new(Simulation::new(Setup::default()));
    let layout = app.prepare_frame(SIZE.0, SIZE.1);
    let mut buffer = Buffer::empty(layout.area);
    draw(&View::of(&app.simulation, &app.ui), &layout, &mut buffer);
    black_box(&buffer);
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
