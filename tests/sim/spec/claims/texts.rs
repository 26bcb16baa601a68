//! Rendered text: every count, and every phrase that asserts something, must be backed by a claim.

use super::super::state::Verdict;
use granary::explain::claim::Claim;
use granary::explain::facts::server_status::{MemberStatus, TimerStatus};
use granary::explain::why::Answer;
use granary::node::{RuleName, Rules, Tally};

/// A phrase, and the claim that must have been made wherever it is shown.
type Backing = (&'static str, fn(&Claim) -> bool);

const PHRASES: &[Backing] = &[
    ("timers are off", |it| matches!(it, Claim::Timer(_, TimerStatus::Off))),
    ("timer runs out", |it| matches!(it, Claim::Timer(_, TimerStatus::RunsOut { .. }))),
    ("was removed", |it| matches!(it, Claim::Membership(_, MemberStatus::Removed) | Claim::Out(_))),
    ("\"removed\"", |it| matches!(it, Claim::Membership(_, MemberStatus::Removed))),
    ("waiting for clients", |it| matches!(it, Claim::Waiting(_, 0))),
    ("no client is waiting", |it| matches!(it, Claim::Waiting(_, 0))),
    ("\"steps down", |it| matches!(it, Claim::StepsDown(..))),
    ("steps down as leader", |it| matches!(it, Claim::Happens { .. })),
    ("steps down in", |_| false),
    ("NO QUORUM", |it| matches!(it, Claim::NoQuorum(true))),
    ("Committing it takes", |it| matches!(it, Claim::CommitsWith { .. })),
    (
        "the same everywhere",
        |it| matches!(it, Claim::StoresDiffer(_, _, differing, ..) if differing.is_empty()),
    ),
    ("already in force", |it| matches!(it, Claim::InForce(.., true))),
    ("not in force yet", |it| matches!(it, Claim::InForce(.., false))),
    ("never committed", |it| matches!(it, Claim::Committed(_, false))),
    ("more cop", |it| matches!(it, Claim::Copies(_, copies) if !copies.is_enough())),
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
    ",  ",
    "snapshot up to #0",
];

/// What no answer may say together: that a leader waits for a commit, and then why the entry is committed.
const NEVER_BOTH: &[[&str; 2]] = &[
    ["until an entry from term", "is committed, and is on"],
    ["has not committed", "is committed, and is on"],
];

pub fn is_backed(text: &str, claims: &[Claim]) -> Verdict {
    is_sane(text)?;
    // A past refusal is an event's reason, which the specification judged when it happened.
    let text = &text.replace("was removed and has lost its disk", "");
    for (phrase, backs) in PHRASES {
        demand!(!text.contains(phrase) || claims.iter().any(backs), "no claim backs `{phrase}`");
    }
    // The counts of a predicted step-down are part of an event, which `Claim::Happens` tries on a copy.
    let lines = text.lines().map(|line| line.split(", so it counts old ").next().unwrap_or(line));
    let text = &lines.collect::<Vec<_>>().join("\n");
    names_true_majorities(text, claims)?;
    let text = &text.replace(" of the ", " of ");
    let words: Vec<_> =
        text.split(|letter: char| !letter.is_alphanumeric() && letter != '#').collect();
    for three in words.windows(3).filter(|three| three[1] == "of") {
        if [three[0], three[2]].iter().all(|word| word.parse::<u64>().is_ok()) {
            let count = three.join(" ");
            // A waiting request shows its count out of the number needed.
            let so_far = |it: Tally| format!("{} of {}", it.counted().len(), it.needed());
            let majority = |it: Tally| format!("{} of {}", it.needed(), it.voters().len());
            let is_it = |it: Tally| {
                let is_need = text.contains("Committing it takes") && majority(it) == count;
                is_need || [it.to_string(), so_far(it), so_far(it.of_others())].contains(&count)
            };
            demand!(
                claims.iter().filter_map(tally_of).flat_map(parts).any(is_it),
                "no claim backs `{count}`"
            );
        }
    }
    Ok(())
}

/// A tally, or its two halves under joint consensus, when no count of all voters together may be shown.
fn parts(tally: Tally) -> Vec<Tally> {
    tally.halves().map_or_else(|| vec![tally], Vec::from)
}

/// `needs 2 of the new voters` must give that set's majority, and name the only set that lacks it.
fn names_true_majorities(text: &str, claims: &[Claim]) -> Verdict {
    for (position, name) in [" of the old voters", " of the new voters"].into_iter().enumerate() {
        for (start, _) in text.match_indices(name) {
            let mut before = text[..start].rsplit(' ');
            let (Some(Ok(number)), Some("needs")) =
                (before.next().map(str::parse::<usize>), before.next())
            else {
                continue;
            };
            // The end of a line may have cut off the rest.
            let names_one_set = text[start + name.len()..].starts_with([',', ';', '"', '.']);
            let backs = |halves: [Tally; 2]| {
                let lacks_alone = !halves[position].is_enough() && halves[1 - position].is_enough();
                halves[position].needed() == number && (lacks_alone || !names_one_set)
            };
            let mut joint_tallies = claims.iter().filter_map(tally_of).filter_map(Tally::halves);
            demand!(joint_tallies.any(backs), "no claim backs `needs {number}{name}`");
        }
    }
    Ok(())
}

pub fn is_sane(text: &str) -> Verdict {
    // A pane pads its lines with spaces, also before the mark at the right edge of Now.
    let lines = || {
        text.split(['\n', '│']).map(|line| line.trim_end().trim_end_matches("rule off").trim_end())
    };
    let has = |phrase: &str| lines().any(|line| line.contains(phrase));
    let found = NEVER.iter().find(|phrase| has(phrase));
    demand!(found.is_none(), "it says {found:?}");
    let found = NEVER_BOTH.iter().find(|both| both.iter().all(|phrase| text.contains(phrase)));
    demand!(found.is_none(), "it says {found:?}");
    Ok(())
}

/// An answer may not say that a server lacks a majority, and then that it wins although nothing is mended.
pub fn is_consistent(answer: &Answer) -> Verdict {
    let server = answer.question.split(' ').nth(2).unwrap_or_default();
    let wins_unaided = answer.next.iter().any(|next| {
        let is_unaided = next.statement == "tick" || next.statement == format!("elect {server}");
        is_unaided && next.so.starts_with(&format!("{server} becomes leader"))
    });
    let lacks_majority = answer.missing.iter().any(|text| text.starts_with("a majority"));
    demand!(!(wins_unaided && lacks_majority), "it contradicts itself: {:#?}", answer.lines());
    Ok(())
}

pub fn tally_of(claim: &Claim) -> Option<Tally> {
    match *claim {
        Claim::Votes(tally)
        | Claim::Prospects(tally)
        | Claim::Copies(_, tally)
        | Claim::InVoterSet { tally, .. }
        | Claim::Acknowledged(_, tally)
        | Claim::Replies(_, tally)
        | Claim::Reached(tally)
        | Claim::BestReach(tally)
        | Claim::InHigherTerm(tally) => Some(tally),
        _ => None,
    }
}

/// The paper is cited only for a true majority, and a rule that is off now is not blamed for what happened before.
pub fn cites_rightly(answer: &Answer, claims: &[Claim], rules: Rules) -> Verdict {
    for reason in answer.reasons.iter().filter(|reason| !reason.says_off) {
        let (Some(rule), text) = (reason.rule, &reason.text) else { continue };
        let has_won = text.contains("it won with");
        if !rules.is_on(rule.name) {
            demand!(!has_won && !text.contains("at tick "), "{} was on for `{text}`", rule.word);
        } else if matches!(rule.name, RuleName::Majority | RuleName::BothMajorities)
            && !text.contains("at tick ")
        {
            let shown =
                claims.iter().filter_map(tally_of).filter(|it| text.contains(&it.to_string()));
            let is_majority = |it: Tally| {
                parts(it).iter().all(|part| part.needed() == part.voters().len() / 2 + 1)
                    && (it.is_enough() || !has_won)
            };
            let verdicts: Vec<_> = shown.map(is_majority).collect();
            demand!(verdicts.is_empty() || verdicts.contains(&true), "no majority in `{text}`");
        }
    }
    Ok(())
}
