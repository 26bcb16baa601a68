//! A whole demonstration with the clock running: an election, five writes, a crash, a restart, a partition with a write on
//! each side, and a heal.

use crate::support::window::TestWindow;
use granary::cluster::ClusterView;
use granary::tui::toolkit::input::{Key, KeyCode};

const WRITES: [&str; 5] = ["user=alice", "city=paris", "balance=100", "x=1", "user=dominique"];
/// The time that a tick takes on the window's clock, in microseconds. Messages in the bottom line expire by it.
const TICK_MICROS: u64 = 250_000;
/// Enough ticks for every running server to apply a write.
const SETTLING_TICKS: usize = 12;
/// Far more ticks than an election takes.
const WAITING_TICKS_MAX: usize = 300;

/// Runs the demonstration in the window of a new cluster of three to nine servers. Calls `on_frame` at the start, after
/// every tick and after every key, including each key that is typed at a prompt.
pub fn demonstrate(window: &mut TestWindow, on_frame: impl FnMut(&mut TestWindow)) {
    let mut demonstration = Demonstration { window, on_frame };
    demonstration.show_frame();
    demonstration.type_keys(" ");
    demonstration.run_until(|cluster| cluster.leader().is_some());
    for write in WRITES {
        demonstration.write(write);
    }

    demonstration.type_keys("x");
    demonstration.run_until(|cluster| cluster.leader().is_some());
    demonstration.type_keys("r");
    demonstration.run_until(|cluster| cluster.nodes().all(|node| node.leader().is_some()));

    // The prompt proposes a split that leaves the leader in a minority.
    let old_leader = demonstration.window.leader();
    demonstration.type_keys(&format!("{}p\n", old_leader.0));
    demonstration.write("user=bob");
    demonstration.run_until(|cluster| cluster.leader() != Some(old_leader));
    let new_leader = demonstration.window.leader();
    demonstration.type_keys(&new_leader.0.to_string());
    demonstration.write("user=carol");

    demonstration.type_keys("H");
    demonstration.run_until(|cluster| {
        cluster
            .nodes()
            .all(|node| node.store().get(b"user").is_some_and(|it| *it.value == *b"carol"))
    });
}

struct Demonstration<'w, F> {
    window: &'w mut TestWindow,
    on_frame: F,
}

impl<F: FnMut(&mut TestWindow)> Demonstration<'_, F> {
    fn show_frame(&mut self) {
        self.window.layout();
        (self.on_frame)(self.window);
    }

    /// `\n` is Enter.
    fn type_keys(&mut self, keys: &str) {
        for key in keys.chars() {
            self.window.press(if key == '\n' {
                Key::plain(KeyCode::Enter)
            } else {
                Key::char(key)
            });
            self.show_frame();
        }
    }

    fn write(&mut self, command: &str) {
        self.type_keys(&format!("c{command}\n"));
        self.settle();
    }

    fn tick(&mut self) {
        assert!(
            self.window.app.ui.clock.is_running(),
            "the clock has stopped:\n{}",
            self.window.shown()
        );
        self.window.app.now += TICK_MICROS;
        self.window.pass_ticks(1);
        self.show_frame();
    }

    fn settle(&mut self) {
        for _ in 0..SETTLING_TICKS {
            self.tick();
        }
    }

    /// Lets the clock run until the condition holds, and then until the cluster has settled.
    #[track_caller]
    fn run_until(&mut self, condition: impl Fn(ClusterView<'_>) -> bool) {
        for _ in 0..WAITING_TICKS_MAX {
            if condition(self.window.view()) {
                return self.settle();
            }
            self.tick();
        }
        panic!("the demonstration is stuck:\n{}", self.window.shown());
    }
}
