//! Shared scenarios: statements that bring a cluster into a known state.

use crate::support::window::TestWindow;
use granary::cluster::Setup;
use granary::ids::NodeId;
use granary::session::Simulation;
use granary::tui::app::bindings::BINDINGS;
use granary::tui::features::chaos;
use granary::tui::screen::panes::PANES;
use granary::tui::state::layout::{
    Layout, LayoutNeeds, ReadingKind, ReadingSpace, SizeClass, StoreSpace,
};
use granary::tui::state::{Mode, Pane};
use std::collections::BTreeSet;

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

/// Keys that leave s1 and s2 with three writes at #3-5, while s4 leads the others and has committed #3-6.
pub const OWN_CONFLICT: &str = "t ssssss c name=alice Enter ssss p Enter \
     c city=paris Enter c fruit=apple Enter c name=bob Enter ssssssssssssssssssss \
     4 c city=london Enter c fruit=banana Enter c name=carol Enter sssss";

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
    window.app.ui.status.clear();
    window
}

/// A new cluster on which chaos has been started.
pub fn chaos(nodes: u64, seed: u64) -> TestWindow {
    let mut window = TestWindow::at(Simulation::new(Setup { nodes, seed, ..Setup::paper() }));
    chaos::start(&mut window.app).expect("chaos is available");
    window
}

/// A settled cluster of five, led by s1 in term 1.
pub fn elected() -> TestWindow {
    let mut window = TestWindow::of(5);
    window.keys("t").line("settle");
    assert_eq!(window.leader(), NodeId(1));
    window
}

/// A question, its answer, and a task.
pub const LESSON: &str = "cluster 3\nask \"Who?\" | \"s1\" \"No.\" | *\"s2\"\nanswer \"s2\"\n\
    goal leader \"Get a leader.\"\nhint \"Wait.\"\nsolve: until leader\nnote \"end\"\n";

/// Common sizes of a terminal.
pub const SIZES: [(u16, u16); 4] = [(80, 24), (120, 30), (120, 40), (190, 50)];

/// Keys that each show another pane or arrangement of the window.
pub const VIEWS: &[&str] = &["", "v", "v v", "v v v", "K", "I Ctrl-O Enter", "z", "V", "V z"];

/// The overlays that have keys of their own, each with the one key that opens it.
pub const OVERLAYS: &[(Pane, &str)] = &[
    (Pane::Lessons, "L"),
    (Pane::Invariants, "S"),
    (Pane::Rules, "!"),
    (Pane::Branches, "B"),
    (Pane::Help, "?"),
    (Pane::Actions, "A"),
];

/// Three servers, led by s1, whose stores have `x=5`.
pub fn with_stored_key() -> TestWindow {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit x=5; settle");
    window
}

/// Every mode that a pane or a key names.
pub fn all_modes() -> BTreeSet<Mode> {
    let of_panes = PANES.iter().flat_map(|row| row.modes);
    of_panes.chain(BINDINGS.iter().flat_map(|row| row.modes)).copied().collect()
}

/// The layout of a window that shows the Time pane if it is wide.
pub fn plain_layout(size: (u16, u16), servers: usize, reading: ReadingSpace) -> Layout {
    let has_time = SizeClass::of(size.0, size.1) >= SizeClass::Wide;
    let needs = LayoutNeeds {
        servers,
        reading,
        zoom: None,
        store: StoreSpace::SideColumn,
        diagram: has_time.then_some(Pane::Time),
        is_diagram_chosen: true,
        extra_lanes: 0,
        has_message_list: false,
        reading_kind: ReadingKind::Other,
        lower_height: 9,
    };
    Layout::of(size, &needs)
}
