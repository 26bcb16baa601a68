//! Replays seeded inputs and prints a hash of each frame, so that `diff` shows what a change does to the window.
//!
//! `cargo bench --profile release --bench replay` prints one line per frame: the sequence's name, the input, a hash of the
//! frame's text and styles, and a hash of all that was saved or copied so far. The sequences are random inputs, and a
//! walk through each built-in play. Words after `--` select the sequences whose name contains one of them. With
//! `--frames`, the frames and the saved texts are printed in full.
//!
//! The window runs on a [`Screen`] whose clock stands still while it works, so the machine's speed does not matter.

#[path = "inputs.rs"]
mod inputs;
#[path = "screen.rs"]
mod screen;

use granary::hash::hash_of;
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::saved::saving::whole_text;
use granary::session::{CHALLENGES, LESSONS, ShippedPlay, Simulation, all_shipped};
use granary::tui::frontends::window::Window;
use granary::tui::state::App;
use granary::tui::toolkit::input::{Input, Key, name};
use inputs::{LINES, NAMED_KEYS, PHRASES, key_named};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use screen::Screen;
use std::panic::catch_unwind;

type Size = (u16, u16);

const SEQUENCES: u64 = 800;
/// The fewest inputs in a random sequence.
const INPUTS: usize = 100;
/// Every lesson is walked to its end at each of these sizes.
const SIZES: [Size; 3] = [(80, 24), (120, 30), (200, 50)];
/// Random sequences also use these, one of which is too small for the panes.
const RARE_SIZES: [Size; 4] = [(60, 20), (100, 40), (160, 36), (30, 8)];
/// The most keys that a walk to the end of a play may take.
const WALK_KEYS_MAX: usize = 400;
/// The microseconds between two inputs, and those of a longer wait.
const INPUT_TIME: u64 = 250_000;
const WAIT_TIME: u64 = 900_000;

/// What may have happened in a cluster before the random inputs begin.
const OPENINGS: &[&str] = &[
    "tick 1",
    "tick 30; submit x=5; tick 2",
    "elect s1; settle; repeat 12: submit key$i=value$i",
    "elect s1; settle; isolate s1; submit s1 a=1 b=2; elect s2; settle; submit s2 c=3; settle",
];

fn main() {
    let (options, wanted): (Vec<_>, Vec<_>) =
        std::env::args().skip(1).partition(|word| word.starts_with("--"));
    let is_verbose = options.iter().any(|option| option == "--frames");
    let is_wanted = |name: &str| wanted.is_empty() || wanted.iter().any(|it| name.contains(it));
    for seed in 0..SEQUENCES {
        let name = format!("random-{seed:03}");
        if is_wanted(&name) && catch_unwind(|| random_sequence(&name, seed, is_verbose)).is_err() {
            println!("{name} panicked");
        }
    }
    for (number, play) in all_shipped().enumerate() {
        let is_lesson = number < LESSONS.len();
        let sizes = if is_lesson { &SIZES[..] } else { &SIZES[number % SIZES.len()..][..1] };
        for &size in sizes {
            let name = format!("{}@{}x{}", play.name, size.0, size.1);
            if is_wanted(&name) && catch_unwind(|| walk(&name, play, size, is_verbose)).is_err() {
                println!("{name} panicked");
            }
        }
    }
}

/// Goes through a play to its end. In the smallest window, it answers the questions and watches the animations.
fn walk(name: &str, play: &ShippedPlay, size: Size, is_verbose: bool) {
    let mut replay = Replay::new(name, opened(play), size, 0, is_verbose);
    for _ in 0..WALK_KEYS_MAX {
        if replay.window.device.is_at_end_of_play {
            replay.keys("wait N n n");
            replay.finish();
            return;
        }
        if size != SIZES[0] {
            replay.keys("n");
        } else if replay.footer().contains(" A-") {
            replay.keys("b");
        } else {
            replay.keys("n wait wait");
        }
        if !replay.window.device.shows_page {
            replay.keys(".");
        }
    }
    panic!("{name} does not end");
}

fn random_sequence(name: &str, seed: u64, is_verbose: bool) {
    let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
    let size =
        *if rng.percent(85) { pick(&mut rng, &SIZES) } else { pick(&mut rng, &RARE_SIZES[..3]) };
    let plays: Vec<_> = all_shipped().collect();
    let simulation = match seed % 8 {
        0 => opened(pick(&mut rng, LESSONS)),
        1 => opened(pick(&mut rng, CHALLENGES)),
        2 => opened(pick::<&ShippedPlay>(&mut rng, &plays)),
        _ => {
            let servers = pick(&mut rng, &[1, 2, 3, 3, 4, 5, 5, 5, 7, 9]);
            let play = parse_play(&format!("cluster {servers}\nseed {seed}"));
            Simulation::new(play.expect("the header can be read").setup)
        }
    };
    let mut replay = Replay::new(name, simulation, size, seed, is_verbose);
    if seed % 8 <= 2 {
        for _ in 0..rng.range(0..=12) {
            replay.keys("n");
        }
    } else {
        replay.line(&format!(":{}", pick(&mut rng, OPENINGS)));
    }
    match seed % 8 {
        3 => {
            replay.line(":be s2");
            replay.keys("space wait wait");
        }
        4 => {
            replay.random_inputs(INPUTS / 3);
            replay.keys("Esc");
            replay.line(":save run");
            replay.line(":open run.play");
        }
        5 => {
            replay.random_inputs(INPUTS / 3);
            let session = replay.finish();
            let simulation = Simulation::from_session(&session).expect("it is a session");
            replay = Replay::new(name, simulation, size, seed + SEQUENCES, is_verbose);
        }
        _ => {}
    }
    replay.random_inputs(INPUTS);
    replay.finish();
}

fn opened(play: &ShippedPlay) -> Simulation {
    Simulation::open(play.open().expect("a built-in play can be read"))
}

fn pick<'a, T>(rng: &mut SeededRng, items: &'a [T]) -> &'a T {
    let index = rng.range(0..=items.len() as u64 - 1);
    &items[usize::try_from(index).expect("it is an index")]
}

/// A window that prints its frame after each input.
struct Replay<'a> {
    name: &'a str,
    window: Window<Screen>,
    rng: SeededRng,
    input_count: usize,
}

impl<'a> Replay<'a> {
    fn new(name: &'a str, simulation: Simulation, size: Size, seed: u64, is_verbose: bool) -> Self {
        let buffer = Buffer::empty(Rect::new(0, 0, size.0, size.1));
        let screen = Screen { buffer, is_verbose, ..Screen::default() };
        let window = Window::new(App::new(simulation), screen);
        let rng = SeededRng::new(seed, Purpose::Network, 0, 0);
        let mut replay = Self { name, window, rng, input_count: 0 };
        replay.turn("open", &[], 0);
        replay
    }

    /// Lets `time` microseconds pass, sends the inputs, and prints the frame.
    fn turn(&mut self, label: &str, inputs: &[Input], time: u64) {
        self.window.device.now += time;
        let has_quit = self.window.turn(inputs);
        // A running clock ticks only in a turn without input.
        if !inputs.is_empty() {
            self.window.turn(&[]);
        }
        self.window.draw_if_due().expect("this screen never ends");
        let screen = &mut self.window.device;
        if has_quit {
            screen.record("quit", "");
        }
        let frame_hash = hash_of(&screen.buffer);
        let Self { name, input_count, .. } = self;
        println!("{name} {input_count} {label} {frame_hash:016x} {:016x}", screen.output_hash);
        if screen.is_verbose {
            println!("{:?}", screen.buffer);
        }
        self.input_count += 1;
    }

    fn send(&mut self, input: Input) {
        let label = if let Input::Key(key) = input { name(key) } else { format!("{input:?}") };
        self.turn(&label, &[input], INPUT_TIME);
    }

    /// Presses keys that are written as in [`PHRASES`].
    fn keys(&mut self, words: &str) {
        for word in words.split_whitespace() {
            if word == "wait" {
                self.turn(word, &[], WAIT_TIME);
            } else {
                self.send(Input::Key(key_named(word)));
            }
        }
    }

    /// Opens a prompt and runs a line. Most lines are pasted, because each typed letter costs a frame.
    fn line(&mut self, line: &str) {
        let (opening_key, text) = line.split_at(1);
        self.keys(opening_key);
        if !self.is_typing() {
            return;
        }
        if text.len() < 20 && self.rng.percent(15) {
            text.chars().for_each(|letter| self.send(Input::Key(Key::char(letter))));
        } else {
            self.send(Input::Paste(text.to_owned()));
        }
        self.keys("Enter");
    }

    fn random_inputs(&mut self, count: usize) {
        let phrases: Vec<_> = PHRASES.split('|').collect();
        let end = self.input_count + count;
        while self.input_count < end {
            // Otherwise, a prompt or the editor would take most keys for text.
            let takes_text = self.is_typing() || self.footer().contains("Ctrl-");
            if takes_text && self.rng.percent(75) {
                self.keys("Esc");
            }
            let digit = self.rng.range(1..=5).to_string();
            match self.rng.range(0..=99) {
                0..45 => {
                    let phrase = pick(&mut self.rng, &phrases).replace('#', &digit);
                    self.keys(&phrase);
                }
                45..67 => {
                    let line = pick(&mut self.rng, LINES).replace('#', &digit);
                    self.line(&line);
                }
                67..82 => self.press_any_key(),
                82..94 => self.use_mouse(),
                94..99 => self.keys("Esc"),
                _ => self.resize(),
            }
        }
    }

    fn press_any_key(&mut self) {
        let characters: Vec<_> = ('!'..='~').collect();
        let letters: Vec<_> = ('a'..='z').collect();
        let key = match self.rng.range(0..=9) {
            0 => Key::ctrl(*pick(&mut self.rng, &letters)),
            1..=3 => Key::plain(*pick(&mut self.rng, &NAMED_KEYS)),
            _ => Key::char(*pick(&mut self.rng, &characters)),
        };
        self.send(Input::Key(key));
    }

    fn use_mouse(&mut self) {
        let area = self.window.device.buffer.area;
        let cells: Vec<_> = area.positions().collect();
        let cell = *pick(&mut self.rng, &cells);
        let (column, row) = (cell.x, cell.y);
        match self.rng.range(0..=9) {
            0..=1 => self.send(Input::Wheel { up: column % 2 == 0, column, row }),
            2..=4 => self.send(Input::Click { column, row: area.height - 1 }),
            5 => (0..2).for_each(|_| self.send(Input::Click { column, row })),
            _ => self.send(Input::Click { column, row }),
        }
    }

    fn resize(&mut self) {
        let (width, height) = *pick(&mut self.rng, &[&SIZES[..], &RARE_SIZES].concat());
        self.window.device.buffer.resize(Rect::new(0, 0, width, height));
        self.turn(&format!("{width}x{height}"), &[Input::Resize], INPUT_TIME);
    }

    fn footer(&self) -> String {
        let buffer = &self.window.device.buffer;
        (0..buffer.area.width).map(|x| buffer[(x, buffer.area.height - 1)].symbol()).collect()
    }

    fn is_typing(&self) -> bool {
        self.footer().ends_with("Esc closes ")
    }

    /// Prints the hash of the whole session of each open run, and returns the current run's session.
    fn finish(self) -> String {
        let Window { app, mut device, .. } = self.window;
        let mut session = String::new();
        for (simulation, file_name) in app.into_runs() {
            session = whole_text(&simulation);
            device.record(&format!("run saved as {file_name:?}"), &session);
        }
        println!("{} sessions {:016x}", self.name, device.output_hash);
        session
    }
}
