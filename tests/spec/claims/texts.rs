//! Rendered text: every count, and every phrase that asserts something, must be backed by a claim.

use super::super::state::Verdict;
use granary::explain::claim::Claim;
use granary::explain::standing::{Membership, Timer};
use granary::node::Tally;

/// A phrase, and the claim that must have been made wherever it is shown.
type Backing = (&'static str, fn(&Claim) -> bool);

const PHRASES: &[Backing] = &[
    ("timers are off", |it| matches!(it, Claim::Timer(_, Timer::Off))),
    ("timer runs out", |it| matches!(it, Claim::Timer(_, Timer::RunsOut { .. }))),
    ("was removed", |it| matches!(it, Claim::Membership(_, Membership::Removed))),
    ("\"removed\"", |it| matches!(it, Claim::Membership(_, Membership::Removed))),
    ("waiting for clients", |it| matches!(it, Claim::Waiting(_, 0))),
    ("no client is waiting", |it| matches!(it, Claim::Waiting(_, 0))),
    ("\"steps down", |it| matches!(it, Claim::StepsDown(..))),
    ("steps down as leader", |it| matches!(it, Claim::Happens { .. })),
    ("steps down in", |_| false),
    ("NO QUORUM", |it| matches!(it, Claim::BestReach(best) if !best.is_enough())),
    ("and is committed once", |it| matches!(it, Claim::CommitsWith { .. })),
    ("the same everywhere", |it| matches!(it, Claim::StoresDiffer(..))),
    ("nothing new happens", |it| matches!(it, Claim::Quiet(_))),
];

/// Forbidden phrases, which present an empty set as an actor or a belief as a fact.
const NEVER: &[&str] = &[
    "(nobody)",
    "nobody answered",
    "nobody replied",
    "still hears",
    "still in flight to",
    " in 0 ticks",
];

pub fn is_backed(text: &str, claims: &[Claim]) -> Verdict {
    is_sane(text)?;
    for (phrase, backs) in PHRASES {
        demand!(!text.contains(phrase) || claims.iter().any(backs), "no claim backs `{phrase}`");
    }
    let words: Vec<_> =
        text.split(|letter: char| !letter.is_alphanumeric() && letter != '#').collect();
    for three in words.windows(3).filter(|three| three[1] == "of") {
        if [three[0], three[2]].iter().all(|word| word.parse::<u64>().is_ok()) {
            let count = three.join(" ");
            // A waiting request shows its count out of the number needed.
            let so_far = |it: Tally| format!("{} of {}", it.counted().len(), it.needed());
            let is_it =
                |it: Tally| [it.to_string(), so_far(it), so_far(it.of_others())].contains(&count);
            demand!(claims.iter().filter_map(tally_of).any(is_it), "no claim backs `{count}`");
        }
    }
    Ok(())
}

pub fn is_sane(text: &str) -> Verdict {
    let found = NEVER.iter().find(|phrase| text.contains(**phrase));
    demand!(found.is_none(), "it says {found:?}");
    Ok(())
}

fn tally_of(claim: &Claim) -> Option<Tally> {
    match *claim {
        Claim::Votes(tally)
        | Claim::Prospects(tally)
        | Claim::Copies(_, tally)
        | Claim::EarlierCopies(_, tally)
        | Claim::Acknowledged(_, tally)
        | Claim::Replies(_, tally)
        | Claim::Reached(tally)
        | Claim::BestReach(tally)
        | Claim::InHigherTerm(tally) => Some(tally),
        _ => None,
    }
}
