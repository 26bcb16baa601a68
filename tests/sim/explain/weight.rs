//! The classes of events, and their order. `tests/tui/why/emphasis.rs` checks what the window makes of it.

use crate::support::play_files::plays_below;
use granary::cluster::ClusterEvent;
use granary::explain::weight::Class;
use granary::play::parse_play;
use granary::session::{BUDGET, Observer, run_play};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The first event of each kind, reason and class in the built-in plays.
#[derive(Default)]
struct Samples(BTreeMap<(&'static str, &'static str, Class), ClusterEvent>);

impl Observer for Samples {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            let fact = &event.fact;
            let key = (fact.word(), fact.detail_word().unwrap_or_default(), Class::of(fact));
            self.0.entry(key).or_insert_with(|| event.clone());
        }
    }
}

static SAMPLES: LazyLock<Samples> = LazyLock::new(|| {
    let mut samples = Samples::default();
    for path in plays_below(&["assets/plays"]) {
        let text = std::fs::read_to_string(&path).expect("a play is UTF-8 text");
        run_play(&parse_play(&text).expect("a play can be read"), BUDGET, &mut samples);
    }
    samples
});

/// The highest class of the events of this kind, with this reason unless that is empty.
fn class_of(kind: &str, reason: &str) -> Class {
    let keys = SAMPLES.0.keys().filter(|it| it.0 == kind && (reason.is_empty() || it.1 == reason));
    keys.map(|it| it.2).max().unwrap_or_else(|| panic!("no play has `{kind} {reason}`"))
}

#[test]
fn each_event_matters_more_than_the_next() {
    let events = [
        ("truncated", ""),
        ("leader", ""),
        ("stepped-down", ""),
        ("append-refused", ""),
        ("commit", "counted"),
        ("vote-denied", ""),
        ("commit", "told"),
        ("vote-granted", ""),
        ("taken", ""),
        ("vote-counted", ""),
        ("heartbeat", ""),
    ];
    for pair in events.windows(2) {
        assert!(class_of(pair[0].0, pair[0].1) > class_of(pair[1].0, pair[1].1), "{pair:?}");
    }
}

#[test]
fn a_commit_held_back_by_its_term_matters_more_than_one_that_lacks_copies() {
    assert_eq!(class_of("commit-held", "old-term"), class_of("commit", "counted"));
    assert_eq!(class_of("commit-held", "minority"), class_of("commit", "told"));
}

/// The public `is_routine` of the kinds is defined in lower layers, so it cannot ask for the class.
#[test]
fn the_routine_class_has_exactly_the_routine_kinds() {
    for ((kind, _, class), event) in &SAMPLES.0 {
        assert_eq!(*class == Class::Routine, !event.row().notable, "{kind}");
    }
}
