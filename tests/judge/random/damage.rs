//! Right traces from which messages are missing. They may be accused, but never with a bare "Proved".

use super::{seeds, trace_of};
use granary::judge::{TraceJudgement, TraceOutcome};
use granary::node::Rules;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use std::collections::BTreeSet;

/// A longer trace only repeats what its beginning shows.
const LINES_MAX: usize = 800;
const TRIES_PER_SEED: usize = 16;

/// The id of the call that a line belongs to, if it is a message's.
fn call_of(line: &Value) -> Option<u64> {
    line["body"]["msg_id"].as_u64().or(line["body"]["in_reply_to"].as_u64())
}

/// The positions of the lines to delete: one line, some arrivals of replies, one whole call, or many.
fn damage(lines: &[Value], attempt: usize, rng: &mut Xoshiro256PlusPlus) -> BTreeSet<usize> {
    let messages: Vec<_> = (0..lines.len()).filter(|at| call_of(&lines[*at]).is_some()).collect();
    if messages.is_empty() {
        return BTreeSet::new();
    }
    let count = if attempt % 4 < 2 { 1 } else { messages.len() / 20 + 1 };
    let picked = (0..count).map(|_| messages[rng.random_range(0..messages.len())]);
    let calls: BTreeSet<_> = picked.map(|at| call_of(&lines[at])).collect();
    let mut deleted: Vec<_> =
        messages.iter().copied().filter(|at| calls.contains(&call_of(&lines[*at]))).collect();
    match attempt % 4 {
        0 => deleted = vec![deleted[rng.random_range(0..deleted.len())]],
        2 => deleted
            .retain(|at| lines[*at]["raft"] == "recv" && lines[*at]["body"]["msg_id"].is_null()),
        _ => {}
    }
    deleted.into_iter().collect()
}

#[test]
fn deleting_message_lines_and_whole_calls_never_gives_a_bare_proof() {
    let mut bare = Vec::new();
    let mut qualified = 0;
    for seed in seeds(0..20) {
        let mut lines = trace_of(seed, Rules::ALL);
        lines.truncate(LINES_MAX);
        let texts: Vec<_> = lines.iter().map(|line| format!("{line}\n")).collect();
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        for attempt in 0..TRIES_PER_SEED {
            let deleted = damage(&lines, attempt, &mut rng);
            let kept = (0..texts.len()).filter(|at| !deleted.contains(at));
            let text: String = kept.map(|at| &*texts[at]).collect();
            let judgement = TraceJudgement::of([text.as_bytes()], &[]);
            let TraceOutcome::Broken(verdict) = judgement.outcome else { continue };
            if judgement.missing_line.is_some() {
                qualified += 1;
            } else {
                let file = super::save_failing_trace(&format!("damaged-{seed}-{attempt}"), &text);
                bare.push(format!("{file}:{}: {}", verdict.line.number, verdict.proved));
            }
        }
    }
    println!("{qualified} verdicts that hold unless a line is missing");
    assert!(bare.is_empty(), "{}", bare.join("\n"));
    assert!(qualified >= 20, "only {qualified} damaged traces were accused at all");
}
