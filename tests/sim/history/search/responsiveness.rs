//! Responsiveness of a search: each slice of work stays short, even with long logs.

use crate::bench::figures::cpu_seconds;
use crate::support::cost::{assert_cost_below, in_reference_units};
use crate::support::loops::LoopGuard;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::{Simulation, StatementOutcome};

/// The limit for one slice, in units of reference work.
const SLICE_MAX: f64 = 80.0;

/// Each server recovers its log from its own disk, so that the logs share no memory.
fn with_long_logs(entries: usize, settings: &str) -> Simulation {
    let text = format!(
        "{settings}preset all term=1 log=[1x{entries}] commit={entries}\n\
         crash all; restart all; elect s1; settle; submit x=5; settle; submit x=6\n"
    );
    let play = parse_play(&text).expect("it is a play");
    let mut simulation = Simulation::open(OpenPlay::new("long", play));
    let mut guard = LoopGuard::new("the end of the play");
    while simulation.queue_next_statement() {
        guard.count();
        let said = simulation.run_until_idle();
        assert!(!matches!(said, Some(StatementOutcome::Failed { .. })), "{said:?}");
    }
    simulation
}

#[test]
fn no_slice_of_a_search_reads_whole_logs() {
    // With a slow disk, the state hash also covers what the disk would recover.
    for settings in ["", "set sync 2\n"] {
        assert_cost_below(&format!("a slice with {settings:?}"), SLICE_MAX, || {
            let mut simulation = with_long_logs(100_000, settings);
            let (mut longest, mut begin) = (0.0_f64, cpu_seconds());
            simulation.find("leaders >= 3", 300).expect("a condition");
            let mut guard = LoopGuard::for_steps("the end of the work");
            while simulation.is_busy() {
                guard.count();
                longest = longest.max(cpu_seconds() - begin);
                begin = cpu_seconds();
                simulation.work(1);
            }
            in_reference_units(longest)
        });
    }
}
