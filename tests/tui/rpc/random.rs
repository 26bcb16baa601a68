//! Steps through random runs, and compares what Now says with the servers' state and the messages that they really sent.

use super::{now, window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::event::{EventId, Fact, MessageSummary};
use granary::cluster::{ClusterEvent, NodeView};
use granary::explain::explain;
use granary::ids::{Index, NodeId, Term};
use granary::node::Event;
use granary::rng::{Purpose, SeededRng};
use granary::transport::{AppendOutcome, Envelope, Message, MessageKind};
use std::collections::BTreeSet;

const STEPS: usize = 150;
const JUMP: &str = "nextIndex jumped";
/// Every second run has one of these rules off.
pub(super) const RULES: [&str; 12] = [
    "stale-term-refused",
    "entries-follow-match",
    "conflict-replaced",
    "conflict-removes-suffix",
    "truncate-only-on-conflict",
    "commit-within-match",
    "commit-never-back",
    "ack-after-sync",
    "match-never-back",
    "one-vote-per-term",
    "vote-cleared-in-new-term",
    "next-backs-off",
];

struct Delivery<'a> {
    envelope: &'a Envelope,
    before: NodeView<'a>,
    after: NodeView<'a>,
    events: &'a [ClusterEvent],
    /// All events of the run.
    history: &'a [ClusterEvent],
}

/// A leader has lowered `nextIndex` by several entries: to `first`, after a rejection of `last`.
struct Jump {
    leader: u64,
    follower: u64,
    first: u64,
    last: u64,
}

impl Jump {
    fn of(event: &ClusterEvent) -> Option<Self> {
        let Fact::Node(Event::BackedOff { peer, from, to, .. }) = event.fact else { return None };
        let jump = Self { leader: event.node?.0, follower: peer.0, first: to.0, last: from.0 - 1 };
        (jump.first < jump.last).then_some(jump)
    }
}

/// Words on the screen, with `_` for each number, and the check of those numbers.
type Claim = (&'static str, fn(&Delivery<'_>, &[u64]) -> bool);

const CLAIMS: &[Claim] = &[
    ("term _ → _:", |it, n| n == it.both(|node| node.hard_state().term.0)),
    ("term _ is current", |it, n| {
        n == [it.envelope.term.0] && it.after.hard_state().term.0 == n[0]
    }),
    ("term _ < s_'s currentTerm _", |it, n| n[0] < n[2] && it.after.hard_state().term.0 == n[2]),
    ("clears its vote", |it, _| {
        it.before.hard_state().vote.is_some()
            && it.after.hard_state().vote.is_none_or(|vote| vote == it.envelope.from)
    }),
    ("steps down", |it, _| it.before.role() != it.after.role()),
    ("votedFor is s_", |it, n| it.before.hard_state().vote == Some(NodeId(n[0]))),
    ("votes for s_", |it, n| it.after.hard_state().vote == Some(NodeId(n[0]))),
    ("(_ of _, _ needed)", |it, n| it.after.votes().len() as u64 == n[0] && n[2] == n[1] / 2 + 1),
    ("has #_ of term _", |it, n| term_at(it.before, n[0]) == Some(n[1])),
    ("#_ has term _, not _", |it, n| term_at(it.before, n[0]) == Some(n[1]) && n[1] != n[2]),
    ("has no #_: its log ends at #_", |it, n| {
        n[0] > n[1] && it.before.log().last_index().0 == n[1]
    }),
    ("deletes #_-_", |it, n| {
        term_at(it.before, n[0]) != term_at(it.after, n[0])
            && term_at(it.before, n[1]).is_some()
            && it.keeps_entries_from(n[1] + 1)
    }),
    ("no entry conflicts _", |it, _| it.keeps_entries_from(1)),
    ("appends #_-_", |it, n| {
        (term_at(it.before, n[0]).is_none() || term_at(it.before, n[0]) != term_at(it.after, n[0]))
            && it.after.log().last_index().0 >= n[1]
    }),
    ("already has #_", |it, n| it.before.log().last_index().0 >= n[0]),
    ("commitIndex = min(_, _) = _", |it, n| n[0].min(n[1]) == n[2] && it.commit()[1] == n[2]),
    ("commitIndex _ → _", |it, n| n == it.commit()),
    ("commitIndex stays _", |it, n| [n[0]; 2] == it.commit()),
    ("matchIndex[s_] _ → _", |it, n| n[1..] == it.matched()),
    ("matchIndex[s_] stays _", |it, n| [n[1]; 2] == it.matched()),
    ("nextIndex[s_] _ → _ ", |it, n| n[1..] == it.next()),
    ("nextIndex[s_] _ → _, then _", |it, n| [n[1], n[3]] == it.next()),
    ("nextIndex[s_] stays _ ", |it, n| [n[1]; 2] == it.next()),
    ("hint: s_'s #_-_ all have term _", |it, n| {
        n[1] < n[2] && (n[1]..=n[2]).all(|index| term_at(it.before, index) == Some(n[3]))
    }),
    ("hint: s_'s log ends at #_", |it, n| it.before.log().last_index().0 == n[1]),
    ("nextIndex jumped: s_ lacked #_-_", |it, n| it.jumped_over(n[0], [n[1], n[2]], None)),
    ("nextIndex jumped: s_'s #_-_ had term _", |it, n| {
        it.jumped_over(n[0], [n[1], n[2]], Some(n[3]))
    }),
    ("nextIndex jumped: s_'s term _ ends at #_", |it, n| {
        let is_last = match &it.envelope.message {
            Message::AppendEntries(append) => {
                [append.prev.term.0, append.prev.index.0] == n[1..3]
                    && append.entries.iter().all(|entry| entry.term.0 != n[1])
            }
            _ => term_at(it.after, n[2]) == Some(n[1]) && term_at(it.after, n[2] + 1) != Some(n[1]),
        };
        is_last && it.jumps().any(|jump| (jump.leader, jump.first) == (n[0], n[2] + 1))
    }),
    ("installs s_'s snapshot up to #_", |it, n| it.after.log().base().index.0 == n[1]),
    ("s_ resets its election timer", |it, _| {
        it.after.election_timer().is_some_and(|timer| timer.left == timer.drawn)
    }),
    ("s_ does not reset its election timer", |it, _| {
        // Ticks may have passed before the delivery.
        let timers = it.before.election_timer().zip(it.after.election_timer());
        timers.is_some_and(|(old, new)| new.drawn == old.drawn && new.left <= old.left)
    }),
    ("s_ starts its election timer", |it, _| {
        it.before.election_timer().is_none() && it.after.election_timer().is_some()
    }),
    ("the reply waits", |it, _| it.after.messages_waiting() == it.before.messages_waiting() + 1),
];

fn term_at(node: NodeView<'_>, index: u64) -> Option<u64> {
    node.log().term_at(Index(index)).map(|term| term.0)
}

impl Delivery<'_> {
    fn both(&self, value: impl Fn(NodeView<'_>) -> u64) -> [u64; 2] {
        [value(self.before), value(self.after)]
    }

    fn commit(&self) -> [u64; 2] {
        self.both(|node| node.commit_index().0)
    }

    fn matched(&self) -> [u64; 2] {
        let [before, after] = self.both(|node| node.match_index(self.envelope.from).0);
        // A leader that commits its own removal steps down, and forgets the matchIndex that it has just raised.
        match self.envelope.message {
            Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. }
                if self.after.role() != self.before.role()
                    && self.commit()[0] < self.commit()[1] =>
            {
                let AppendOutcome::Accepted { match_index } = reply.outcome else {
                    panic!("a rejection commits nothing");
                };
                [before, match_index.0]
            }
            _ => [before, after],
        }
    }

    fn next(&self) -> [u64; 2] {
        self.both(|node| node.next_index(self.envelope.from).0)
    }

    /// The jumps of `nextIndex` that this rejection causes, or that this append may follow.
    fn jumps(&self) -> impl Iterator<Item = Jump> {
        let Envelope { from, to, message, .. } = self.envelope;
        let (events, leader, follower, first_sent) = match message {
            Message::AppendEntries(append) => {
                (self.history, from, to, Some(append.prev.index.0 + 1))
            }
            _ => (self.events, to, from, None),
        };
        events.iter().filter_map(Jump::of).filter(move |jump| {
            (jump.leader, jump.follower) == (leader.0, follower.0)
                && first_sent.is_none_or(|first| first == jump.first)
        })
    }

    /// Whether `nextIndex` has jumped back over these entries, because the follower replied that it has them from
    /// `term`, or not at all.
    fn jumped_over(&self, follower: u64, [first, last]: [u64; 2], term: Option<u64>) -> bool {
        let is_hinted = self.history.iter().any(|event| match event.fact {
            Fact::Sent {
                brief:
                    MessageSummary::AppendReply { prev, outcome }
                    | MessageSummary::RoundReply { prev, outcome, .. },
                ..
            } if event.node == Some(NodeId(follower)) && prev.0 == last => {
                matches!(outcome, AppendOutcome::Refused { conflict_term, conflict_first }
                    if conflict_term.0 == term.unwrap_or(0) && conflict_first.0 <= first)
            }
            _ => false,
        });
        is_hinted
            && self.jumps().any(|it| (it.follower, it.first, it.last) == (follower, first, last))
    }

    fn keeps_entries_from(&self, first: u64) -> bool {
        (first.max(self.after.log().base().index.0)..=self.before.log().last_index().0)
            .all(|index| term_at(self.before, index) == term_at(self.after, index))
    }

    /// The words that must be shown: the arguments, every change, and the reply.
    fn required_words(&self) -> Vec<String> {
        let Envelope { from, to, term, message } = self.envelope;
        let mut words = vec![format!("{from} → {to} "), format!("term {term} ")];
        match message {
            Message::AppendEntries(append) => {
                let prev = append.prev;
                let terms: Vec<_> = append.entries.iter().map(|it| it.term.to_string()).collect();
                let terms = match &terms[..] {
                    [first, .., last] if first != last && terms.join(" ").len() > 24 => {
                        format!("terms {first} to {last}")
                    }
                    [first, .., last] if first != last => format!("terms {}", terms.join(" ")),
                    _ => format!("term {}", terms.first().map_or("", String::as_str)),
                };
                let range = match (append.entries.first_index(), append.entries.last_index()) {
                    (Some(first), Some(last)) if first < last => {
                        format!("#{first}-{last} ({terms})")
                    }
                    (Some(first), _) => format!("#{first} ({terms})"),
                    _ => "none".to_owned(),
                };
                words.push(format!("prevLogIndex {} prevLogTerm {} ", prev.index, prev.term));
                words.push(format!("entries {range} leaderCommit {} ", append.leader_commit));
                words.extend((!self.keeps_entries_from(1)).then(|| "deletes".to_owned()));
            }
            Message::RequestVote(request) => {
                let last = request.last;
                words.push(format!("lastLogIndex {} lastLogTerm {} ", last.index, last.term));
            }
            Message::AppendEntriesReply(_) if self.after.progress(*from).is_some() => {
                for (name, [old, new]) in [
                    ("nextIndex", self.next()),
                    ("matchIndex", self.matched()),
                    ("commitIndex", self.commit()),
                ] {
                    words.extend((old != new).then(|| name.to_owned()));
                }
            }
            _ => {}
        }
        words.extend(self.events.iter().find_map(Jump::of).map(|_| JUMP.to_owned()));
        words.extend(self.events.iter().rev().find_map(|event| match event.fact {
            Fact::Sent { term, brief, .. } => reply_words(*to, *from, term, brief),
            _ => None,
        }));
        words
    }
}

fn reply_words(from: NodeId, to: NodeId, term: Term, reply: MessageSummary) -> Option<String> {
    let name = if reply.kind() == MessageKind::AppendReply { "success" } else { "voteGranted" };
    Some(format!("{from} → {to} term {term} {name} {}", reply.is_yes()?))
}

/// The numbers in the places of the pattern's `_`, if the text begins with the pattern.
fn numbers_at(mut text: &str, pattern: &str) -> Option<Vec<u64>> {
    let mut numbers = Vec::new();
    for (position, literal) in pattern.split('_').enumerate() {
        if position > 0 {
            let (digits, rest) = text.split_at(text.find(|it: char| !it.is_ascii_digit())?);
            numbers.push(digits.parse().ok()?);
            text = rest;
        }
        text = text.strip_prefix(literal)?;
    }
    Some(numbers)
}

pub(super) fn pick<T: Copy>(rng: &mut SeededRng, choices: &[T]) -> T {
    choices[usize::try_from(rng.range(1..=choices.len() as u64)).expect("it is small") - 1]
}

pub(super) fn random_header(seed: usize, nodes: u64, rng: &mut SeededRng) -> String {
    let mut lines = vec![format!("cluster {nodes}; seed {seed}")];
    for setting in [
        "pipeline off",
        "delay 1..5",
        "duplicate 20",
        "loss 10",
        "sync 2",
        "noop off",
        "batch 2",
        "backtrack one",
        "prevote on",
        "checkquorum on",
        "snapshot 2",
    ] {
        if rng.percent(40) {
            lines.push(format!("set {setting}"));
        }
    }
    for node in 1..=nodes {
        let log = pick(rng, &["1", "1 1 1 1", "1 2 2 2 2 2", "1 1 3 3"]);
        lines.push(format!("preset s{node} term=3 log=[{log}]"));
    }
    lines.join("\n")
}

pub(super) fn run(window: &mut TestWindow, line: &str) {
    window.app.simulation.queue_line(line).expect("it is a statement");
    window.app.simulation.run_until_idle();
}

/// Presses `e`, and returns the claims that were checked.
fn check_step(window: &mut TestWindow, seed: usize) -> Vec<&'static str> {
    let before = window.view().fork();
    let before = before.view();
    window.keys("e");
    window.app.ui.alarm.close();
    window.finish_work();
    let text = now(window).join(" ") + " ";
    let first = EventId(before.last_event().0 + 1);
    let events = window.app.simulation.history().events_from(first, 1000).expect("they happened");
    let mut delivered = events.iter().filter_map(|event| match event.fact {
        Fact::Delivered { number, .. } => before.message_in_flight(number),
        _ => None,
    });
    let Some(envelope) = delivered.next().map(|flight| &flight.envelope) else { return Vec::new() };
    assert!(delivered.next().is_none(), "seed {seed}: one key delivered two messages");
    let limit = if text.contains(JUMP) { 1_000_000 } else { 0 };
    let history =
        window.app.simulation.history().events_from(EventId(1), limit).expect("they happened");
    let delivery = Delivery {
        envelope,
        before: before.node(envelope.to).expect("it exists"),
        after: window.view().node(envelope.to).expect("it exists"),
        events: &events,
        history: &history,
    };
    for event in &events {
        if let Fact::Node(Event::BackedOff { to, .. }) = event.fact {
            let sentence = explain(event).sentence();
            let has_gone_back = to.0 < delivery.next()[0];
            assert!(has_gone_back || !sentence.contains(" back "), "seed {seed}: {sentence}");
        }
    }
    for words in delivery.required_words() {
        assert!(text.contains(&words), "seed {seed}: no `{words}` in: {text}");
    }
    let mut checked = Vec::new();
    for (pattern, is_true) in CLAIMS {
        for numbers in text.char_indices().filter_map(|(at, _)| numbers_at(&text[at..], pattern)) {
            assert!(is_true(&delivery, &numbers), "seed {seed}: `{pattern}` is false in: {text}");
            checked.push(*pattern);
        }
    }
    checked
}

#[test]
fn every_delivery_is_shown_with_the_real_values_and_the_real_reply() {
    let mut unchecked: BTreeSet<_> = CLAIMS.iter().map(|(pattern, _)| *pattern).collect();
    for seed in 0..short_or_long(RULES.len() * 2 + 6, 300) {
        let mut rng = SeededRng::new(seed as u64, Purpose::Timers, 0, 0);
        let nodes = pick(&mut rng, &[3, 3, 4, 5, 9]);
        let mut window = window(&random_header(seed, nodes, &mut rng)).sized(90, 30);
        if seed % 2 == 1 {
            run(&mut window, &format!("break {}", RULES[seed / 2 % RULES.len()]));
        }
        for _ in 0..STEPS {
            if rng.percent(10) {
                let action = pick(
                    &mut rng,
                    &[
                        "submit Fruit=kiwi",
                        "submit Fruit=fig; submit Nut=pecan",
                        "read Fruit",
                        "elect NODE",
                        "isolate NODE",
                        "heal",
                        "crash NODE",
                        "restart all",
                        "tick 6",
                        "heal; restart all; tick 4",
                        "tick 20; snapshot all; heal; restart all",
                    ],
                );
                // Once each rule has been off, the runs with all rules on also lose disks and members.
                let has_more_faults = seed >= RULES.len() * 2 && seed % 2 == 0;
                let action = match action {
                    "crash NODE" if has_more_faults => "wipe NODE; restart all",
                    "read Fruit" if has_more_faults && rng.percent(30) => "remove NODE",
                    _ => action,
                };
                run(&mut window, &action.replace("NODE", &format!("s{}", rng.range(1..=nodes))));
                if ["submit", "read", "remove"].iter().any(|verb| action.starts_with(verb)) {
                    // The first step after a request passes over idle traffic. Stop just before its last message.
                    window.keys("e E");
                }
            }
            for pattern in check_step(&mut window, seed) {
                unchecked.remove(pattern);
            }
        }
    }
    assert!(unchecked.is_empty(), "never shown: {unchecked:?}");
}
