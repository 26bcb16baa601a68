//! Explanations of events: sentences, machine-readable lines, and answers to why.
//!
//! `assets/events.txt` lists each kind of event with its fields and one sample sentence per reason. The help reads it. It
//! is generated from the runs of all plays: `GOLDEN=write cargo test explain` rewrites it.

mod catalogue;
mod lines;

mod weight;
mod why;

use catalogue::SHOWN;
use granary::cluster::event::EVENTS;
use granary::explain::trace::fields::FIELD_NAMES;
use std::collections::BTreeSet;
use std::path::Path;

#[test]
fn the_event_list_matches_the_events_of_all_plays() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/events.txt");
    let (now, shown) = (SHOWN.to_string(), std::fs::read_to_string(&path));
    if crate::support::golden::is_writing() {
        std::fs::write(&path, now).expect("the list can be written");
        return;
    }
    let (now, shown): (Vec<_>, _) = (now.lines().collect(), shown.unwrap_or_default());
    let shown: Vec<_> = shown.lines().collect();
    let gone = shown.iter().filter(|line| !now.contains(line)).map(|line| format!("- {line}"));
    let new = now.iter().filter(|line| !shown.contains(line)).map(|line| format!("+ {line}"));
    let difference: Vec<_> = gone.chain(new).collect();
    let hint = "If this is meant: GOLDEN=write cargo test explain, and read git diff.";
    assert!(difference.is_empty(), "\n{}\n{hint}", difference.join("\n"));
    assert_eq!(now, shown);
}

#[test]
fn every_event_happens_in_a_play_and_every_field_is_explained() {
    let words: BTreeSet<_> = EVENTS.iter().map(|row| row.word).collect();
    let seen: BTreeSet<_> = SHOWN.kinds.keys().copied().collect();
    let missing: Vec<_> = words.difference(&seen).collect();
    // Only a forged message, or two leaders in one term, can cause this event.
    assert_eq!(missing, [&"implausible"], "write a play that shows it");
    let fields = SHOWN.kinds.values().flat_map(|kind| &kind.fields);
    let used: BTreeSet<_> = fields.map(|(name, _)| name.as_str()).collect();
    let explained: BTreeSet<_> = FIELD_NAMES.iter().map(|row| row.name).collect();
    assert_eq!(used, explained, "rows of FIELD_NAMES");
}

#[test]
fn every_rule_has_a_sentence_of_its_own_and_a_source() {
    let mut sentences = BTreeSet::new();
    for rule in granary::node::RULES {
        let words = rule.sentence.split(' ').count();
        assert!(words >= 6 && rule.sentence.ends_with('.'), "{}", rule.word);
        assert!(!rule.source.is_empty() && !rule.protects.is_empty(), "{}", rule.word);
        assert!(sentences.insert(rule.sentence), "{} says what another says", rule.word);
    }
}
