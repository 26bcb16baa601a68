//! Shared scenarios: statements that bring a cluster into a known state.

use crate::tui::window::TestWindow;
use granary::cluster::Setup;
use granary::session::Simulation;

/// s4 is killed, s5 is a stale leader, cut off in term 3, and s3 leads term 4.
pub const SAME_MOMENT: &str = "elect s1; settle; submit set x 1; submit set y 1; settle; \
     elect s2; settle; submit set color green; submit set x 2; submit set y 2; settle; \
     hold s5->* append; elect s5; flush; isolate s5; release; submit s5 set x 9; \
     elect s3; flush; submit set x 2; settle; crash s4; \
     submit set x 3; submit set y hello; settle; \
     submit set z 1; deliver s3->s1 append; submit set x 7";

/// Two leaders: s4 leads term 2 of three servers, s2 still leads term 1 of two, and each has written.
pub const TWO_LEADERS: &str = "tick 17; submit set x 5; tick 3; submit set y 1; tick 3; \
     partition s1 s2 | s3 s4 s5; submit set x 6; submit set y 7; tick 22; submit set x 8; tick 4; \
     submit set y 9";

/// s1 and s2 have `x=5` at #2, where the other side of the split has committed a different entry.
pub const CONFLICT: &str =
    "tick 20; partition s1 s2 | s3 s4 s5; submit set x 5; tick 30; submit set x 6; tick 10";

/// A window on a new cluster, after the statements in `line`.
pub fn after(servers: u64, line: &str) -> TestWindow {
    run_line(TestWindow::of(servers), line)
}

/// Like [`after`], with the settings of a play that does not mention `pipeline`.
pub fn pipelined_after(servers: u64, line: &str) -> TestWindow {
    run_line(TestWindow::at(Simulation::new(Setup { nodes: servers, ..Setup::default() })), line)
}

fn run_line(mut window: TestWindow, line: &str) -> TestWindow {
    if !line.is_empty() {
        window.line(line);
    }
    window.app.ui.status = None;
    window
}
