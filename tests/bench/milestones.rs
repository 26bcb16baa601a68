//! Milestone benchmark: from `n` or `N` to the finished frame of the presenter view, with five servers. Prints one metric
//! per line, `name value unit  min= max= n=`.

#[path = "figures.rs"]
mod figures;

use figures::{cpu_seconds, report};
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::app::frame::frame;
use granary::tui::state::App;
use granary::tui::toolkit::input::{Input, Key};
use std::hint::black_box;

const CONFLICT: &str =
    "split 12|345; submit s1 exam=monday; tick 60; submit exam=friday; tick 9; heal";
/// More presses than a repair has milestones, so that the last ones search to the limit and find nothing.
const PRESSES: usize = 15;

fn main() {
    for (name, start) in [
        ("new", "tick 5"),
        ("after-10000-idle-ticks", "tick 10000"),
        ("after-10000-ticks-of-load", "load 1; tick 10000"),
        ("after-10000-ticks-of-typed-writes", "repeat 2000: submit key$i=value; tick 5"),
    ] {
        let mut simulation = Simulation::new(Setup::paper());
        for line in ["elect s1; tick 3", start, CONFLICT] {
            simulation.queue_line(line).expect("the statements can be read");
            simulation.run_until_idle();
        }
        let mut app = App::new(simulation);
        press(&mut app, 'V');
        for (direction, key) in [("next", 'n'), ("previous", 'N'), ("next-again", 'n')] {
            let times: Vec<_> = (0..PRESSES).map(|_| press(&mut app, key)).collect();
            report(&format!("milestone-{direction}/granary/{name}"), "ms", 2, &times);
        }
    }
}

/// Returns the milliseconds that a key and its frame take.
fn press(app: &mut App, key: char) -> f64 {
    let start = cpu_seconds();
    app.update(&Input::Key(Key::char(key)));
    while app.has_work() {
        app.work(usize::MAX);
    }
    black_box(frame(app, (80, 24)));
    (cpu_seconds() - start) * 1000.0
}
