//! Random runs with counters, lost answers and retries. The second Raft follows every event, and the checks may raise
//! only one alarm: for an increment without a number that has counted twice.

use super::state::Spec;
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use granary::check::Invariant;
use granary::cluster::{EventBuffer, PlanStatus};
use granary::command::Command;
use granary::log::wire::{decode_command, serial_of};
use granary::play::{Run, parse_play};
use granary::rng::{Purpose, SeededRng};
use std::collections::{BTreeMap, BTreeSet};

/// The kinds of events that only these runs have.
pub const EVENTS: &[&str] = &["increment-failed", "resent", "losing-answer", "answer-lost"];

const STATEMENTS: u64 = 60;
/// The amount of an increment is this plus its position in the play, which tells the entries apart.
const AMOUNT_MIN: u64 = 100;

/// With `numbers_all`, every increment has a client and a number.
fn random_play(seed: u64, numbers_all: bool) -> String {
    let mut rng = SeededRng::new(seed, Purpose::Network, 997, 0);
    let nodes = rng.range(1..=5);
    let mut lines =
        vec![format!("cluster {nodes}; seed {seed}; set sync {}; tick 30", rng.range(0..=1))];
    let mut names = 0;
    for position in 0..STATEMENTS {
        let server = rng.range(1..=nodes);
        let key = ["bal", "debt"][usize::from(rng.percent(30))];
        let earlier = if names > 0 && rng.percent(50) {
            format!("w{}", rng.range(1..=names))
        } else {
            String::new()
        };
        let amount = AMOUNT_MIN + position;
        let serial = format!("from c{} {}", rng.range(1..=3), position + 1);
        let request = match rng.range(0..=9) {
            0 => format!("read {key}"),
            1 => format!("submit get {key} {serial}"),
            2 => format!(
                "submit debt={}",
                ["7", "none", "9223372036854775700"]
                    [usize::try_from(rng.range(0..=2)).expect("it is small")]
            ),
            3..=4 if !numbers_all => format!("submit {key}+={amount}"),
            5 => format!("submit {key}-={amount} {serial}"),
            _ => format!("submit {key}+={amount} {serial}"),
        };
        lines.push(match rng.range(0..=15) {
            0..=4 => {
                names += 1;
                format!("{request} as w{names}")
            }
            5..=6 => format!("retry {earlier}"),
            7..=8 => format!("drop answer {earlier}"),
            9 => "flush; drop answer".to_owned(),
            10 => format!("crash s{server}; tick {}; restart s{server}", rng.range(1..=25)),
            11 => format!("isolate s{server}; tick {}; heal", rng.range(1..=25)),
            12 => format!("snapshot s{server}"),
            13 => format!("pause s{server}; {request}; retry; resume s{server}"),
            _ => format!("tick {}", rng.range(1..=6)),
        });
    }
    lines.join("\n") + "\ntick 100; settle"
}

/// Whether an increment without a number has changed a key twice, according to the second Raft's longest applied log.
fn has_counted_twice(spec: &Spec) -> bool {
    let server = spec.servers.values().max_by_key(|s| s.applied).expect("there is a server");
    let mut replay = super::state::Server::default();
    let mut counts = BTreeMap::<i64, u64>::new();
    for (index, entry) in (1..).zip(server.memory.first(server.applied)) {
        let outcome = super::commit::execute(&mut replay, index, &entry.payload);
        if let Ok(Command::Increment { by, .. }) = decode_command(&entry.payload)
            && serial_of(&entry.payload).is_none()
        {
            *counts.entry(by).or_default() += u64::from(outcome.confirms_write());
        }
    }
    counts.values().any(|count| *count > 1)
}

/// Returns the violated invariants, and whether `exactly-once` should be among them.
fn judge(text: &str, kinds: &mut BTreeSet<&'static str>) -> (Vec<Invariant>, bool) {
    let play = parse_play(text).expect(text);
    let mut run = Run::new(play.setup.clone());
    let mut spec = Spec::new(&play.setup, run.view());
    let mut buffer = EventBuffer::default();
    for statement in &play.statements {
        // Many answers can no longer be dropped.
        if run.begin(&statement.what).is_err() {
            continue;
        }
        let mut guard = LoopGuard::for_steps("the end of the statement");
        while run.advance(&mut buffer) == Ok(PlanStatus::More) {
            guard.count();
            kinds.extend(buffer.events.iter().map(|event| event.fact.word()));
            spec.step(&buffer.events, run.view()).unwrap_or_else(|why| panic!("{why}\n{text}"));
            buffer.clear();
        }
    }
    (run.checker().violations().iter().map(|it| it.invariant).collect(), has_counted_twice(&spec))
}

#[test]
fn only_an_increment_that_counts_twice_raises_an_alarm() {
    let mut kinds = BTreeSet::new();
    let mut alarm_count = 0;
    for seed in 0..short_or_long(60, 600) {
        let text = random_play(seed, seed % 3 == 0);
        let (violated, has_counted_twice) = judge(&text, &mut kinds);
        let expected = Vec::from_iter(has_counted_twice.then_some(Invariant::ExactlyOnce));
        assert_eq!(violated, expected, "{text}");
        alarm_count += violated.len();
    }
    assert!(alarm_count > 0 && EVENTS.iter().all(|kind| kinds.contains(kind)), "{kinds:?}");
}
