//! A count of ticks either agrees with the clock in the header, or says that it is the server's own.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::milestones::{act_at_random, random_window};
use granary::cluster::NodeView;
use granary::cluster::event::Cause;
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use std::collections::BTreeMap;

const ACTIONS: [&str; 12] = [
    "clock SERVER 10",
    "clock SERVER 2.5",
    "clock SERVER 0.3",
    "clock SERVER 0",
    "clock all 1",
    "clock all 1; resume all",
    "pause SERVER",
    "resume all; elect SERVER",
    "tick SERVER 7",
    "crash leader",
    "restart all",
    "elect SERVER",
];

#[test]
fn ticks_that_are_not_called_a_servers_own_have_passed_for_everyone() {
    let mut counts = BTreeMap::<(&str, bool), usize>::new();
    for seed in 0..short_or_long(14, 140) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &["prevote on", "checkquorum on"], &mut rng);
        let counted = |it: &TestWindow| it.view().nodes().map(NodeView::local_ticks).collect();
        // The ticks that each server had counted before and after each tick, from tick 1 on.
        let mut clocks: Vec<[Vec<u64>; 2]> = Vec::new();
        for _ in 0..30 {
            act_at_random(&mut window, &ACTIONS, &mut rng);
            for _ in 0..rng.range(1..=20) {
                let before = counted(&window);
                act_at_random(&mut window, &["tick"], &mut rng);
                clocks.push([before, counted(&window)]);
            }
        }
        let simulation = &window.app.simulation;
        for event in simulation.feed().newest_first() {
            let because = simulation.explain(event).because;
            let Some((start, end)) = because.split_once(" tick") else { continue };
            let Some(kind) = ["without a leader", "ago"].into_iter().find(|it| end.ends_with(it))
            else {
                continue;
            };
            let is_own = end.contains("own clock");
            *counts.entry((kind, is_own)).or_default() += 1;
            let count: usize =
                start.rsplit(' ').next().and_then(|it| it.parse().ok()).expect(start);
            let tick = usize::try_from(event.tick.0).expect("small");
            let slot = usize::try_from(event.node.expect("a server counts").0 - 1).expect("small");
            // Messages arrive before the clocks advance.
            let is_late = usize::from(!matches!(event.cause, Cause::Message(_)));
            let first = (tick + is_late).checked_sub(count + 1);
            let passed = first.map(|it| clocks[tick - 1][is_late][slot] - clocks[it][0][slot]);
            assert!(is_own || passed == Some(count as u64), "seed {seed}, {event:?}: {because}");
        }
    }
    assert_eq!(counts.len(), 4, "{counts:?}");
}

#[test]
fn a_fast_clock_counts_its_own_ticks_until_it_has_been_right_for_a_whole_timeout() {
    let mut window = TestWindow::of(5);
    window.keys("1 t n n n").line("clock s2 10").keys("n");
    window.sees("ran out after 19 ticks of its own clock without a leader");
    let mut window = after(3, "clock all 3; tick; clock all 1; tick 60; crash leader");
    window.keys("n").sees("ticks without a leader");
}

#[test]
fn the_details_of_a_server_say_whose_ticks_they_count() {
    let setup = parse_play("cluster 3; set checkquorum on").expect("a header").setup;
    let mut window = TestWindow::at(Simulation::new(setup)).sized(200, 60);
    window.line("elect s1; tick 9; crash s3; submit x=1; transfer s1 s3").keys("1 Enter");
    window.sees("ticks, unless s3 wins").misses("own ticks");
    window.keys("Esc").line("clock all 0.5; tick").keys("1 Enter");
    window.sees("of its own ticks, unless s3 wins");
    window.sees("of its own ticks if no more replies").sees("of its own ticks since");
    window.keys("Esc 2 Enter").sees("of its own ticks; about");
}
