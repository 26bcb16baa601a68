//! Response benchmark: the CPU time from each key to its frame, after runs that are large in different ways.
//!
//! Each run has a usual size, and ten times that. The benchmark opens it, and tries every key and every typed line on a
//! copy. It prints the time to open it, the median and the maximum of all responses, and each response that is too slow.
//! Words after `--` select the runs whose name contains one of them. `--all` prints every response, and `--only=KEYS`
//! tries only those keys, for a profiler.
//!
//! The first search in the help builds its index. A terminal does that on another thread, but this benchmark counts it.

#[path = "figures.rs"]
mod figures;
#[path = "inputs.rs"]
mod inputs;
#[path = "screen.rs"]
#[allow(dead_code, reason = "the replay needs more of it")]
mod screen;

use figures::{cpu_seconds, report};
use granary::play::parse_play;
use granary::session::{At, OpenPlay, Simulation};
use granary::tui::frontends::window::Window;
use granary::tui::state::App;
use granary::tui::toolkit::input::{Input, Key, name};
use inputs::{LINES, NAMED_KEYS, PHRASES, key_named};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use screen::Screen;
use std::time::Duration;

/// One frame at 60 Hz.
const RESPONSE_MILLIS_MAX: f64 = 16.0;
/// The microseconds between two turns of the window.
const TURN_TIME: u64 = 250_000;
/// The most turns in which a key's work may go on before the next key.
const TURNS_MAX: usize = 3;

/// A name, the usual size, and a play in which `{n}` is the size. A line that begins with `*` is written that many times,
/// with `{i}` counting.
const RUNS: &[(&str, usize, &str)] = &[
    ("ticks", 1_000, "tick {n}"),
    ("writes", 1_000, "load 1; tick {n}"),
    ("keys", 300, "*submit key{i}=value{i}; tick"),
    ("long-log", 2_000, "preset all term=1 log=[1x{n}] commit={n}\nelect s1; settle"),
    ("paused-follower", 300, "pause s2\n*submit key{i}=value; tick"),
    ("minority", 100, "split 12|345\n*submit s1 key{i}=value; tick"),
    ("waiting-reads", 50, "isolate s1\n*read s1 key{i}"),
    ("follower-reads", 100, "set followerreads on\n*submit x={i}; read s2 x; tick"),
    ("lease-reads", 100, "set checkquorum on; set lease on\n*read x; tick"),
    ("latency", 300, "latency s1 s2 | s3 s4 s5 3\n*submit key{i}=value; tick"),
    ("elections", 50, "*elect s2; settle; submit x={i}; elect s1; settle"),
    ("members", 20, "*members s1 s2 s3; settle; members s1 s2 s3 s4 s5; settle"),
    ("snapshots", 50, "*submit key{i}=value; settle; snapshot all"),
    ("marks", 100, "*mark m{i}; tick"),
    ("pages", 100, "*note \"Page {i}.\"; submit key{i}=value; tick"),
    ("branches", 500, "mark fork\n*back fork; submit x={i}; tick 2"),
    ("late-branches", 20, "load 1; tick 500; mark fork\n*back fork; submit x={i}; tick 2"),
    ("nested-branches", 100, "*mark fork; submit x={i}; back fork; submit y={i}; tick"),
];

fn main() {
    let (options, wanted): (Vec<_>, Vec<_>) =
        std::env::args().skip(1).partition(|word| word.starts_with("--"));
    let shows_all = options.iter().any(|option| option == "--all");
    let only = options.iter().find_map(|option| option.strip_prefix("--only="));
    let mut sequences = sequences();
    sequences.retain(|(keys, _)| only.is_none_or(|only| only == keys));
    for &(name, usual_size, template) in RUNS {
        for size in [usual_size, 10 * usual_size] {
            let name = format!("{name}-{size}/");
            if !wanted.is_empty() && !wanted.iter().any(|word| name.contains(word)) {
                continue;
            }
            let start = cpu_seconds();
            let simulation = opened(&play_text(template, size));
            report(&format!("open/granary/{name}"), "ms", 1, &[millis_since(start)]);
            let mut responses = Vec::new();
            for (keys, inputs) in &sequences {
                let millis = slowest_response(&simulation, inputs);
                if shows_all || millis > RESPONSE_MILLIS_MAX {
                    report(&format!("response/granary/{name}{keys}"), "ms", 1, &[millis]);
                }
                responses.push(millis);
            }
            report(&format!("responses/granary/{name}"), "ms", 1, &responses);
        }
    }
}

fn play_text(template: &str, size: usize) -> String {
    let mut lines = Vec::new();
    if !template.starts_with("preset") {
        lines.push("elect s1; settle".to_owned());
    }
    for line in template.replace("{n}", &size.to_string()).lines() {
        match line.strip_prefix('*') {
            Some(line) => lines.extend((0..size).map(|i| line.replace("{i}", &i.to_string()))),
            None => lines.push(line.to_owned()),
        }
    }
    lines.join("\n")
}

/// The run at the end of a play, with its session saved.
fn opened(text: &str) -> Simulation {
    let play = parse_play(text).expect("the play can be read");
    let mut simulation = Simulation::open(OpenPlay::new("bench".to_owned(), play));
    simulation.open_at(At::End);
    simulation.finish_opening().expect("the play runs to its end");
    simulation.take_file_change();
    simulation
}

/// Every key alone, the keys that belong together, and the typed lines, each with its name.
fn sequences() -> Vec<(String, Vec<Input>)> {
    let keys = ('!'..='~').map(Key::char).chain(NAMED_KEYS.map(Key::plain));
    let mut sequences: Vec<_> = keys.map(|key| (name(key), vec![Input::Key(key)])).collect();
    for phrase in PHRASES.replace('#', "2").split('|') {
        let words = phrase.split_whitespace().filter(|word| *word != "wait");
        let inputs = words.map(|word| Input::Key(key_named(word))).collect();
        sequences.push((phrase.trim().to_owned(), inputs));
    }
    for line in LINES.iter().map(|line| line.replace('#', "2")) {
        let (opening_key, text) = line.split_at(1);
        let [open, enter] = [opening_key, "Enter"].map(|word| Input::Key(key_named(word)));
        let inputs = vec![open, Input::Paste(text.to_owned()), enter];
        sequences.push((line, inputs));
    }
    sequences
}

/// The milliseconds of the slowest turn with its frame, for these inputs and the work that they begin.
fn slowest_response(simulation: &Simulation, inputs: &[Input]) -> f64 {
    let buffer = Buffer::empty(Rect::new(0, 0, 120, 40));
    let screen = Screen { buffer, working_time: Some(cpu_micros), ..Screen::default() };
    let mut window = Window::new(App::new(simulation.clone()), screen);
    turn(&mut window, &[]);
    let mut slowest = 0.0_f64;
    for input in inputs {
        slowest = slowest.max(turn(&mut window, std::slice::from_ref(input)));
        for _ in 0..TURNS_MAX {
            if window.app.has_work() || window.app.ui.clock.is_running() {
                slowest = slowest.max(turn(&mut window, &[]));
            }
        }
    }
    slowest
}

fn turn(window: &mut Window<Screen>, inputs: &[Input]) -> f64 {
    window.device.now += TURN_TIME;
    let start = cpu_seconds();
    window.turn(inputs);
    window.draw_if_due().expect("this screen never ends");
    millis_since(start)
}

fn cpu_micros() -> u64 {
    u64::try_from(Duration::from_secs_f64(cpu_seconds()).as_micros()).unwrap_or(u64::MAX)
}

fn millis_since(start: f64) -> f64 {
    (cpu_seconds() - start) * 1000.0
}
