//! Merging the rows of events never changes the order of events that depend on each other.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::cluster::ClusterEvent;
use granary::cluster::event::Fact;
use granary::explain::mentions::sender;
use granary::node::Event;
use granary::rng::{Purpose, SeededRng};

#[test]
fn a_server_appends_after_its_restart_and_in_the_order_of_its_log() {
    let line = "elect s1; settle; crash s3; submit x=2; submit y=3; deliver s1->s2 all; \
                restart s3; deliver s1->s3 all";
    let mut window = after(3, line).sized(120, 50);
    let rows =
        ["s3 restarts from", "s3 appends #2", "s3 appends #3"].map(|it| window.position_of(it).1);
    assert!(rows.is_sorted(), "{}", window.shown());
}

#[test]
fn losses_are_not_counted_across_a_heal() {
    let line = "elect s1; settle; isolate s3; submit a=b; heal; isolate s3; submit c=d";
    pipelined_after(3, line).sized(120, 50).sees("is lost").misses("(2 times)");
}

fn random_statement(rng: &mut SeededRng, servers: u64) -> String {
    let server = rng.range(1..=servers);
    match rng.range(0..=19) {
        0 => format!("crash s{server}"),
        1 => format!("crash s{server}; restart s{server}"),
        2 => "restart all".to_owned(),
        3 => format!("isolate s{server}"),
        4 => "heal".to_owned(),
        5 | 6 => format!("elect s{server}"),
        7..=9 => format!("submit set town \"New York {server}\""),
        10 => format!("drop *->s{server} all"),
        11..=13 => format!("deliver *->s{server} all"),
        14 => format!("deliver s{server}->* last"),
        15 | 16 => "flush".to_owned(),
        _ => format!("tick {server}"),
    }
}

fn is_fault(event: &ClusterEvent) -> bool {
    !matches!(event.fact, Fact::Node(_) | Fact::Lost { .. } | Fact::Answered { .. })
}

fn must_precede(earlier: &ClusterEvent, later: &ClusterEvent) -> bool {
    let is_one_step =
        (earlier.tick, earlier.node, earlier.cause) == (later.tick, later.node, later.cause);
    let is_related = matches!(earlier.fact, Fact::Node(_))
        && [later.node, sender(later)].contains(&earlier.node);
    earlier.tick < later.tick || is_fault(earlier) || (is_related && !is_one_step)
}

fn assert_rows_are_in_order(window: &TestWindow, script: &str) {
    let view = window.app.view();
    let event_at = |position| view.simulation.feed().get(position).expect("it is in the feed");
    let mut above: Vec<&ClusterEvent> = Vec::new();
    for row in view.rows() {
        let starts = row.place.iter().chain(&row.others);
        let events: Vec<_> = starts.flat_map(|it| *it..it + row.events).map(event_at).collect();
        for event in &events {
            let early = above.iter().find(|it| it.id > event.id && must_precede(event, it));
            assert!(early.is_none(), "{early:?}\nis above\n{event:?}\nafter {script}");
        }
        let appends = events.iter().filter(|it| matches!(it.fact, Fact::Node(Event::Taken { .. })));
        let senders: Vec<_> = appends.map(|event| sender(event)).collect();
        assert!(senders.windows(2).all(|pair| pair[0] == pair[1]), "{events:?}\nafter {script}");
        above.extend(events);
    }
}

#[test]
fn the_rows_of_random_runs_are_in_order() {
    for seed in 0..short_or_long(200, 3000) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let servers = rng.range(3..=9);
        let mut script = format!("elect s1; settle; set delay 1..{}", rng.range(1..=3));
        let start = if seed % 2 == 0 { after } else { pipelined_after };
        let mut window = start(servers, &script);
        for _ in 0..60 {
            let statement = random_statement(&mut rng, servers);
            window.app.simulation.queue_line(&statement).expect("it is a statement");
            window.app.simulation.run_until_idle();
            script = format!("{script}; {statement}");
            assert_rows_are_in_order(&window, &format!("(seed {seed}) {script}"));
        }
    }
}
