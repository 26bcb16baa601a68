//! Tests of how a picture is placed and painted. `tests/sim/spec/claims/model` checks that its facts are true.
//!
//! - [`placement`] has the properties of what is placed, at every size.
//! - [`reader`] reads painted cells, and compares them with the cluster.
//! - [`rules`] has an example for each choice that a property cannot judge.
//! - [`golden`] has whole frames of the window.
//!
//! Only the reader and the golden frames know the picture's signs.

mod golden;
mod placement;
pub mod reader;
mod rules;
pub mod sketch;

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{chaos, pipelined_after};
use granary::session::all_shipped;

/// Both sides of each width at which the measures change, with every pitch.
const SIZES: [(u16, u16); 12] = [
    (40, 12),
    (59, 20),
    (60, 20),
    (79, 24),
    (80, 24),
    (99, 30),
    (100, 30),
    (119, 44),
    (120, 30),
    (159, 38),
    (160, 50),
    (200, 50),
];

/// s2 leads term 1, and has committed a no-op and two writes.
const WRITTEN: &str = "tick 20; submit fruit=plum; tick 3; submit city=Lisbon; tick 3";
/// After [`WRITTEN`], this leaves two leaders, whose logs differ from #4 on.
const SPLIT: &str =
    "partition s1 s2 | s3 s4 s5; submit fruit=fig; tick 30; submit fruit=pear; tick 5";

/// Clusters that chaos and the shipped plays do not reach, each as its size and its statements.
const UNUSUAL: [(u64, &str); 8] = [
    (1, "tick 30; submit only=one; tick 2"),
    (9, "partition s1 s5 s9 | s2 s3 | s4 s6 s7; elect s1; elect s3; elect s6; tick"),
    (4, "tick 30; isolate s1; isolate s2; isolate s3; submit x=1; tick 2"),
    (5, "elect s1; crash s1"),
    (
        3,
        "tick 30; submit 名前=東京都千代田区; submit \"a key\"=\"😀 a long value that no column holds\"; tick 4",
    ),
    (
        5,
        "tick 30; load 1; tick 200; crash s1; tick 90; snapshot s3; tick 900; snapshot s4; tick 30",
    ),
    (5, "tick 30; partition s1 s2 | s3 s4 s5; submit s2 x=1; tick 40; load 1; tick 300"),
    (5, "tick 30; hold s2->s1; lose s3->s2; cut s4 s5; pause s5; submit x=1; tick 9"),
];

fn after(servers: u64, lines: &[&str]) -> TestWindow {
    let window = pipelined_after(servers, &lines.join("; "));
    assert!(!window.app.ui.prompt.is_open(), "{lines:?} was refused");
    window
}

/// Calls `check` at the moments of chaotic runs, at the pages of the shipped plays, and in unusual clusters. It gets a
/// name for the moment, and a number that counts the moments.
fn for_each_moment(mut check: impl FnMut(&str, usize, &mut TestWindow)) {
    let mut count = 0;
    let mut visit = |name: &str, window: &mut TestWindow| {
        window.layout();
        check(name, count, window);
        count += 1;
    };
    for (servers, line) in UNUSUAL {
        let mut window = after(servers, &[line]);
        // Tab reaches an entry and a message.
        for _ in 0..SIZES.len() {
            visit(line, &mut window);
            window.keys("Tab Left");
        }
        // A step keeps the message that it has delivered.
        for _ in 0..3 {
            visit(line, window.keys("Esc e"));
        }
    }
    for seed in 0..short_or_long(4, 18) {
        let mut window = chaos(1 + (seed * 2 + 4) % 9, seed);
        for moment in 0..60 {
            window.pass_ticks(13);
            visit(&format!("chaos {seed}, moment {moment}"), &mut window);
        }
    }
    for play in all_shipped().step_by(short_or_long(5, 1)) {
        let mut window = TestWindow::shipped(play.name);
        for page in 0..short_or_long(8, 20) {
            visit(&format!("{}, page {page}", play.name), &mut window);
            window.keys("PgDn");
        }
    }
}
