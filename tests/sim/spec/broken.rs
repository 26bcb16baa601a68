//! Sensitivity of the specification: with any one rule off, it must reject the runs that change.
//!
//! Each run with a rule off is compared with the same run under all rules, to see whether the rejection comes at the
//! first step that differs.

use super::features;
use super::schedule::{self, Changes, Run};
use granary::node::{RuleName, Rules};

/// Enough rejected runs for a rule whose runs are all rejected at once.
const REJECTED_MAX: u64 = 12;

/// Results of the runs with one rule off.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// Runs that differed from the run with all rules, as far as the specification followed them.
    pub differed: u64,
    /// Runs that were rejected.
    pub rejected: u64,
    /// Rejected runs that were rejected no later than the first step that differed.
    pub at_once: u64,
    /// The first rejection message.
    pub first: Option<String>,
}

/// The runs in which a rule has an effect.
pub fn changes_for(rule: RuleName) -> Changes {
    match rule {
        RuleName::NoDirectSwitch | RuleName::BothMajorities | RuleName::JointCommitsFirst => {
            Changes::Joint
        }
        _ if features::RULES.contains(&rule) => Changes::Features,
        _ => Changes::OneServer,
    }
}

/// Runs each seed with `rule` off, and compares it with its run under `rules` in `whole`.
pub fn tally(rules: Rules, rule: RuleName, whole: &[Run]) -> Tally {
    let mut tally = Tally::default();
    let enough = if may_be_later(rule) { u64::MAX } else { REJECTED_MAX };
    for (seed, whole) in (0..).zip(whole) {
        if tally.rejected == enough {
            break;
        }
        let broken = schedule::run(rules.with(rule, false), changes_for(rule), seed);
        let pairs = broken.trail.iter().zip(&whole.trail);
        let parted = pairs.take_while(|(mine, its)| mine == its).count();
        tally.differed += u64::from(parted < broken.trail.len());
        if let Err(why) = broken.verdict {
            tally.rejected += 1;
            tally.at_once += u64::from(broken.trail.len() <= parted + 1);
            tally.first = tally.first.or(Some(why));
        }
    }
    tally
}

/// Rules whose absence the specification may detect late, with the reason. For all others, it rejects the first step that
/// differs.
pub const REJECTED_LATER: &[(RuleName, &str)] = &[
    (
        RuleName::VoteKeptInTerm,
        "that a vote is forgotten shows only once a disk is written without it",
    ),
    (RuleName::OnlyVotersCount, "not every count names the servers that it counts"),
    (
        RuleName::OneVotePerTerm,
        "where the candidate's log is behind too, the vote is denied all the same, and for a true reason",
    ),
    (
        RuleName::RandomTimeouts,
        "each timeout lies within its range, and only many of them that are all the same are no chance",
    ),
    (
        RuleName::TimerResetEarned,
        "a timer that is begun anew with the ticks that it had looks as if nothing had begun it",
    ),
];

/// Rules whose broken play is accepted, because one short play is too little evidence.
pub const PLAY_ACCEPTED: &[(RuleName, &str)] =
    &[(RuleName::RandomTimeouts, "each of its few timeouts lies within the range")];

fn may_be_later(rule: RuleName) -> bool {
    REJECTED_LATER.iter().any(|(later, _)| *later == rule)
}

/// The mismatch between a rule's tally and [`REJECTED_LATER`], if any. Only the runs with pipelining must show that each
/// row of the table is needed.
pub fn objection(rules: Rules, rule: RuleName, tally: &Tally) -> Option<String> {
    let all_at_once = tally.at_once == tally.rejected && tally.differed <= tally.rejected;
    if tally.rejected == 0 {
        Some(format!("{rule}: no run without it was rejected"))
    } else if may_be_later(rule) == all_at_once && (rules.is_pipelining() || !all_at_once) {
        Some(format!("{rule}: at once or later, not as the table says: {tally:?}"))
    } else {
        None
    }
}
