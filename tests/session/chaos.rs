//! Chaos acts while the session works, without help from a window.

use granary::cluster::Setup;
use granary::ids::Tick;
use granary::play::parse_play;
use granary::session::saved::saving::whole_text;
use granary::session::{At, OpenPlay, Simulation};

fn after_ticks_with_chaos(slice_steps: usize) -> Simulation {
    let mut simulation = Simulation::new(Setup::default());
    simulation.start_chaos();
    simulation.queue_line("tick 150").expect("it is a statement");
    for _ in 0..100_000 {
        simulation.work(slice_steps);
    }
    assert!(!simulation.is_busy());
    simulation
}

fn open(text: &str) -> Simulation {
    Simulation::open(OpenPlay::new("test", parse_play(text).expect("it is a play")))
}

#[test]
fn chaos_acts_between_ticks_however_the_work_is_sliced() {
    let mut simulation = after_ticks_with_chaos(usize::MAX);
    assert_eq!(simulation.view().now(), Tick(150));
    assert!(simulation.requests().iter().next().is_some());
    assert_eq!(whole_text(&simulation), whole_text(&after_ticks_with_chaos(1)));
    assert_eq!(simulation.undo(), Ok(true));
    assert_eq!(simulation.view().now(), Tick(0));
}

#[test]
fn chaos_does_not_act_on_the_way_to_the_moment_that_is_opened() {
    let mut simulation = open("cluster 3\n");
    simulation.open_at(At::Tick(Tick(150)));
    simulation.start_chaos();
    simulation.run_until_idle();
    assert_eq!(simulation.view().now(), Tick(150));
    assert!(simulation.requests().iter().next().is_none());
}

#[test]
fn chaos_turns_itself_off_in_a_task_and_says_so_once() {
    let mut simulation = open("cluster 3\ngoal leaders >= 3 \"Your turn.\"\n");
    simulation.start_chaos();
    simulation.queue_line("tick 150").expect("it is a statement");
    simulation.run_until_idle();
    assert!(simulation.requests().iter().next().is_none());
    assert_eq!(simulation.take_chaos_end(), Some("in a task"));
    assert_eq!(simulation.take_chaos_end(), None);
}
