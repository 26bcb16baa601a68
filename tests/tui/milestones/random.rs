//! In random runs, live `n`, `N` and the replay stop at the same steps, with the same captions.

use super::{act_at_random, caption, pick, random_window, replay_of};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::event::{EventId, Fact, Loss};
use granary::node::Event;
use granary::rng::{Purpose, SeededRng};
use std::collections::{BTreeMap, BTreeSet};

const SETTINGS: [&str; 10] = [
    "pipeline off",
    "delay 1..4",
    "duplicate 10",
    "loss 10",
    "sync 1",
    "noop off",
    "backtrack one",
    "prevote on",
    "checkquorum on",
    "snapshot 6",
];
const ACTIONS: [&str; 16] = [
    "submit town=Graz",
    "submit SERVER bird=wren",
    "submit bus=late",
    "read town",
    "isolate leader",
    "isolate SERVER",
    "heal",
    "heal",
    "crash SERVER",
    "restart all",
    "elect SERVER",
    "drop MESSAGE",
    "drop MESSAGE",
    "delay MESSAGE 2",
    "dup MESSAGE",
    "load 5",
];

/// The last event before a stop, and its caption.
type Stop = (EventId, String);

fn stop(window: &mut TestWindow) -> Stop {
    (window.view().last_event(), caption(window))
}

/// Gives a demonstration with `n` and random actions, and returns all that it showed.
fn demonstrate(seed: u64) -> (TestWindow, Vec<Stop>) {
    let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
    let mut window = random_window(seed, &SETTINGS, &mut rng);
    let mut stops = vec![stop(window.keys("V n"))];
    for _ in 0..100 {
        let before = window.view().last_event();
        if rng.percent(65) {
            window.keys("n");
        } else {
            let action = act_at_random(&mut window, &ACTIONS, &mut rng);
            if window.view().last_event() > before {
                // An action on a message is shown as an RPC. This shows its caption.
                let after = window.view().last_event();
                window.press_until("N", |it| it.view().last_event() < after).keys("n");
                assert_eq!(window.view().last_event(), after, "seed {seed}: {action}");
            }
        }
        if window.view().last_event() > before {
            if rng.percent(10) {
                let remarks = ["note \"Look here.\"", &format!("mark stop{}", stops.len())];
                window.line(pick(&mut rng, &remarks)).keys("N n");
            }
            stops.push(stop(&mut window));
        }
    }
    (window, stops)
}

/// Checks that each win, deletion, drop and first rejection is in the caption of the next stop, and counts them.
fn check_nothing_is_skipped(
    window: &TestWindow,
    stops: &[Stop],
    counts: &mut BTreeMap<&str, usize>,
) {
    let mut rejections = BTreeSet::new();
    for event in
        window.app.simulation.history().events_from(EventId(1), usize::MAX).expect("they happened")
    {
        let (server, words) = match event.fact {
            Fact::Node(Event::Leader { .. }) => (event.node, "leader of term"),
            Fact::Node(Event::Truncated { .. }) => (event.node, " delete"),
            Fact::Lost { why: Loss::Dropped, to, .. } => (Some(to), " is lost"),
            Fact::Node(Event::AppendRefused { from, .. })
                if rejections.insert((event.node, from)) =>
            {
                (event.node, " reject")
            }
            _ => continue,
        };
        let server = server.expect("it is about a server").to_string();
        let (_, caption) =
            stops.iter().find(|(last, _)| *last >= event.id).expect("a stop follows");
        assert!(
            caption.split(" / ").any(|it| it.contains(words) && it.contains(&server)),
            "{event:?} is not in: {caption}"
        );
        *counts.entry(words).or_default() += 1;
    }
}

#[test]
fn a_recording_shows_what_was_shown_live() {
    let mut counts = BTreeMap::new();
    for seed in 0..short_or_long(28, 84) {
        let (mut window, stops) = demonstrate(seed);
        check_nothing_is_skipped(&window, &stops, &mut counts);
        let mut replay = replay_of(&window);
        replay.keys("V");
        for expected in &stops {
            assert_eq!(&stop(replay.keys("n")), expected, "seed {seed}, in the replay");
        }
        let (last, _) = stops[stops.len() - 1];
        window.press_until("N", |it| it.view().last_event() < last);
        for expected in stops.iter().rev().skip(1) {
            assert_eq!(&stop(&mut window), expected, "seed {seed}, going back");
            window.keys("N");
        }
        assert!(window.app.simulation.history().is_at_start(), "seed {seed}");
    }
    assert!(counts.len() == 4 && counts.values().all(|count| *count >= 5), "{counts:?}");
}
