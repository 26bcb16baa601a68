//! The reasons given for a delivery: in the RPC view, in Now, in the details and on the command line. Random runs repeat,
//! delay and reorder messages, and each reason is compared with the message and with its receiver before and after it.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::pane_text::numbers;
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::cluster::event::EventId;
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Fact, NodeView};
use granary::explain::explain;
use granary::ids::{Index, NodeId};
use granary::log::HardState;
use granary::node::Event;
use granary::play::parse_play;
use granary::session::Simulation;
use granary::transport::{AppendOutcome, Envelope, Message, MessageKind};
use granary::tui::feed::step_words::StepWords;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const STEPS: usize = 120;

const HEADERS: [&str; 3] =
    ["set pipeline on", "set pipeline off", "set pipeline off; set noop off; set backtrack one"];
const SETTINGS: &[&str] =
    &["prevote on", "checkquorum on", "snapshot 2", "delay 1..4", "duplicate 30", "sync 1"];
/// `A` and `B` are two servers.
const MOVES: &[&str] = &[
    "elect A",
    "elect A; elect B",
    "elect A; delay A->B 6 all; elect A",
    "submit Fruit=kiwi; submit Nut=pecan",
    "submit Fruit=fig; delay *->A 12 all; elect B; tick 3; elect A",
    "read Fruit",
    "transfer A B",
    "dup A->*; dup A->* last",
    "dup *->A; dup *->A last",
    "delay A->* 8 all",
    "cut A->B",
    "sync A off",
    "crash A",
    "isolate A; elect B; tick 5; heal",
    "crash A; tick 20; submit Nut=almond; tick 4; snapshot all; restart A",
    "heal; restart all; sync all on",
    "heal; restart all; sync all on; tick 6",
];

const DEPOSING_REPLY: &str = "reply that changes a term";

/// Whether some words are true of a delivery. It gets the numbers that follow them.
type Judge = fn(&Delivery<'_>, &[u64]) -> bool;

/// Reasons that the random runs must show.
const REASONS: &[(&str, Judge)] = &[
    ("free to vote", |it, _| it.earlier_vote().is_none()),
    ("had already voted for s", |it, n| it.earlier_vote() == Some(NodeId(n[0]))),
    ("has already voted for s", |it, n| it.earlier_vote() == Some(NodeId(n[0]))),
    ("had voted for no other server", |it, _| {
        it.earlier_vote().is_none_or(|to| to == it.envelope.from)
    }),
    ("is already counted", |it, _| it.before.votes().contains(it.envelope.from)),
    ("is from a lower term", |it, _| it.envelope.term < it.before.hard_state().term),
    ("has a higher term", |it, _| it.changes_term()),
    ("ignores", |it, _| it.changes_nothing()),
    ("does not count", |it, _| it.after.votes().difference(it.before.votes()).is_empty()),
    ("acknowledges no new entry", |it, _| it.keeps(NodeView::match_index)),
    ("rejection seems to be out of date", |it, _| {
        it.rejection().is_some() && it.keeps(NodeView::next_index)
    }),
    ("rejected prevLogIndex", |it, n| it.rejection().is_some_and(|(prev, _)| prev.0 == n[0])),
    ("replied that it has no #", |it, n| it.rejection().is_some_and(|(_, hint)| hint.0 <= n[0])),
];

/// Wordings that are true of some deliveries only, so that an event alone cannot justify them.
const RISKY_REASONS: &[(&str, Judge)] = &[
    ("learns nothing", |it, _| it.changes_nothing()),
    ("'s append reply", |it, _| it.envelope.message.kind() == MessageKind::AppendReply),
    // Only an append that was rejected for its term is out of date. Its hint lies beyond the index that it names.
    ("an append that seems to be out of date", |it, _| {
        it.rejection().is_some_and(|(prev, hint)| hint > prev)
    }),
    ("refused it in term", |it, _| {
        let vote = HardState { term: it.envelope.term, vote: Some(it.envelope.to) };
        it.cluster.node(it.envelope.from).is_some_and(|voter| voter.hard_state() != vote)
    }),
    ("would refuse it in term", |it, _| !it.before.votes().contains(it.envelope.from)),
];

/// What the window may not say of a reply that has changed a term.
const DISMISSALS: [&str; 4] = ["ignore", "nothing", "not count", "it does not lead"];

struct Delivery<'a> {
    /// The cluster before the delivery.
    cluster: ClusterView<'a>,
    envelope: &'a Envelope,
    before: NodeView<'a>,
    after: NodeView<'a>,
    events: &'a [ClusterEvent],
}

impl Delivery<'_> {
    /// The receiver's vote in the message's term.
    fn earlier_vote(&self) -> Option<NodeId> {
        self.before.hard_state().vote.filter(|_| !self.changes_term())
    }

    fn changes_term(&self) -> bool {
        self.envelope.term > self.before.hard_state().term
            && self.after.hard_state().term >= self.envelope.term
    }

    fn keeps<'a>(&'a self, index: fn(NodeView<'a>, NodeId) -> Index) -> bool {
        index(self.before, self.envelope.from) == index(self.after, self.envelope.from)
    }

    fn changes_nothing(&self) -> bool {
        let answers = |event: &ClusterEvent| matches!(event.fact, Fact::Answered { .. });
        self.before.hard_state() == self.after.hard_state()
            && self.keeps(NodeView::next_index)
            && !self.events.iter().any(answers)
    }

    /// The index that a reply rejects, and the index that it suggests.
    fn rejection(&self) -> Option<(Index, Index)> {
        let (Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. }) =
            &self.envelope.message
        else {
            return None;
        };
        match reply.outcome {
            AppendOutcome::Refused { conflict_first, .. } => {
                Some((reply.prev_index, conflict_first))
            }
            AppendOutcome::Accepted { .. } => None,
        }
    }

    fn judge(&self, text: &str, coverage: &mut Coverage) -> Verdict {
        for (words, is_true) in REASONS.iter().chain(RISKY_REASONS) {
            if let Some((_, rest)) = text.split_once(words) {
                demand!(is_true(self, &numbers(rest)), "`{words}` is false, in: {text}");
                coverage.judged(words);
            }
        }
        Ok(())
    }
}

/// The row of Now for an event, unless that row also stands for other deliveries.
fn why_text(window: &TestWindow, event: &ClusterEvent) -> Option<String> {
    let view = window.app.view();
    let feed = view.simulation.feed();
    let row = view.rows().iter().rfind(|row| row.has_event(feed, event.id))?;
    let words = StepWords::for_caption(view.row_context(), row, &row.events_in(feed, None));
    let (subject, predicate) = words.what.split_once(' ')?;
    let is_one_server = subject == event.node?.to_string()
        && !predicate.starts_with("and ")
        && numbers(predicate.split(' ').next()?).is_empty();
    let is_series = ["times)", "repeatedly", "last"].iter().any(|it| predicate.contains(it));
    (is_one_server && !is_series).then(|| format!("{} {}", words.what, words.reason()))
}

/// Presses `e`, and returns the cluster before its last step. After a request, it passes over idle traffic.
fn press_step_key(window: &mut TestWindow) -> Cluster {
    let mut cluster = window.view().fork();
    let end = window.keys("e").view().last_event();
    let mut guard = LoopGuard::for_steps("the window's moment");
    loop {
        guard.count();
        let mut next = cluster.clone();
        next.act(&Action::Step(1), &mut EventBuffer::default()).expect("it can step");
        if next.view().last_event() >= end {
            return cluster;
        }
        cluster = next;
    }
}

/// Presses `e`, and judges what is said if that delivers a message.
fn judge_step(window: &mut TestWindow, coverage: &mut Coverage) -> Verdict {
    let cluster = press_step_key(window);
    let cluster = cluster.view();
    let first = EventId(cluster.last_event().0 + 1);
    let events = window.app.simulation.history().events_from(first, 1000).unwrap_or_default();
    let Some(Fact::Delivered { number, .. }) = events.first().map(|event| &event.fact) else {
        return Ok(());
    };
    let rpc = window.summary();
    let simulation = &window.app.simulation;
    let envelope = &cluster.message_in_flight(*number).expect("it was in flight").envelope;
    let delivery = Delivery {
        cluster,
        envelope,
        before: cluster.node(envelope.to).expect("it exists"),
        after: simulation.view().node(envelope.to).expect("it exists"),
        events: &events,
    };
    let decisions = || events.iter().filter(|event| matches!(event.fact, Fact::Node(_)));
    let why = decisions().find_map(|event| why_text(window, event)).unwrap_or_default();
    if delivery.changes_term() && envelope.message.kind().name().ends_with("reply") {
        let change = format!("term {} → {}", delivery.before.hard_state().term, envelope.term);
        demand!(rpc.contains(&change), "no `{change}` in: {rpc}");
        let dismissal = DISMISSALS.iter().find(|it| rpc.contains(**it) || why.contains(**it));
        demand!(dismissal.is_none(), "the reply changed a term, but: {rpc} / {why}");
        coverage.judged(DEPOSING_REPLY);
    }
    delivery.judge(&rpc, coverage)?;
    delivery.judge(&why, coverage)?;
    for event in decisions() {
        let details = simulation.explain(event).to_string();
        delivery.judge(&details, coverage)?;
        delivery.judge(&explain(event).to_string(), coverage)?;
        if let Fact::Node(Event::VoteGranted { to, .. }) = event.fact
            && delivery.earlier_vote() == Some(to)
            && to == envelope.from
        {
            demand!(details.contains("already voted"), "the vote is a repeat, but: {details}");
        }
    }
    Ok(())
}

fn window(header: &str) -> TestWindow {
    TestWindow::at(Simulation::new(parse_play(header).expect("a header").setup)).sized(90, 30)
}

fn judge_run(seed: u64, header: &str, coverage: &mut Coverage) -> Verdict {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let size = [2, 3, 3, 4, 5, 7][rng.random_range(0..6)];
    let mut lines = vec![format!("cluster {size}; seed {seed}; {header}")];
    let settings = SETTINGS.iter().filter(|_| rng.random_range(0..3) == 0);
    lines.extend(settings.map(|setting| format!("set {setting}")));
    for id in 1..=size {
        let log = ["1", "1 1 1", "1 2 2 2 2", "1 1 3"][rng.random_range(0..4)];
        lines.push(format!("preset s{id} term=3 log=[{log}]"));
    }
    let mut window = window(&lines.join("\n"));
    for _ in 0..STEPS {
        if rng.random_range(0..6) == 0 {
            let a = rng.random_range(1..=size);
            let b = (a + rng.random_range(0..size - 1)) % size + 1;
            let line = MOVES[rng.random_range(0..MOVES.len())];
            let line = line.replace('A', &format!("s{a}")).replace('B', &format!("s{b}"));
            window.app.simulation.queue_line(&line).expect("it is a statement");
            window.app.simulation.run_until_idle();
            lines.push(line);
        }
        lines.push("step".to_owned());
        judge_step(&mut window, coverage)
            .map_err(|why| format!("seed {seed}: {why}, after {}", lines.join("; ")))?;
    }
    Ok(())
}

#[test]
fn each_reason_belongs_to_its_delivery_in_random_runs() {
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for seed in super::seeds_or(short_or_long(0..12, 0..200)) {
        for header in HEADERS {
            wrong.extend(judge_run(seed, header, &mut coverage).err());
        }
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let kinds = REASONS.iter().map(|(words, _)| *words).chain([DEPOSING_REPLY]);
    let missing: Vec<_> = kinds.filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
}

/// Runs a line, and then presses `e` this many times, judging each step.
fn stepped(header: &str, line: &str, steps: usize) -> TestWindow {
    let mut window = window(header).sized(120, 30);
    window.line(line);
    for _ in 0..steps {
        judge_step(&mut window, &mut Coverage::default()).unwrap_or_else(|why| panic!("{why}"));
    }
    window
}

#[test]
fn a_reply_that_deposes_a_leader_is_described_by_that_effect() {
    let line = "elect s1; settle; isolate s1; elect s2; settle; heal; heartbeat s1";
    let mut window = stepped("cluster 3; set pipeline off", line, 3);
    window.sees("s1 steps down").sees("because s2's append reply has a higher term");
}

#[test]
fn a_late_rejection_is_called_out_of_date_and_its_append_is_not() {
    let header = format!("cluster 3; {}; preset s1 term=1 log=[1]", HEADERS[2]);
    let mut window = stepped(&header, "elect s1; tick 2; dup s1->s2", 6);
    window.sees("s2's rejection seems to be out of date");
}

#[test]
fn a_repeated_vote_is_explained_by_the_first_one() {
    let mut window = stepped("cluster 3; set pipeline off", "elect s1; drop s1->s3; dup s1->s2", 2);
    window
        .sees("votedFor is s1, the same candidate")
        .keys("Esc")
        .sees("because it had already voted for s1");
}

#[test]
fn a_vote_from_before_a_restart_or_from_a_preset_counts_as_the_first_one() {
    let line = "crash s3; elect s1; deliver s1->s2; drop s2->s1; crash s2; restart s2; tick 4";
    stepped("cluster 3; set pipeline off", line, 0).sees("already voted for s1");
    let header = "cluster 3; preset s1 term=1; preset s2 term=2 vote=s1";
    stepped(header, "elect s1", 1).keys("Esc").sees("because it had already voted for s1");
}

#[test]
fn a_rejection_for_an_old_term_is_not_taken_for_a_missing_entry() {
    let line = "elect s1; settle; submit s1 Fruit=kiwi; settle; heartbeat s1; delay s1->s2 7; \
        elect s3; tick 2; elect s1; tick 6";
    let mut window = stepped("cluster 3; set noop off", line, 0);
    let mut coverage = Coverage::default();
    for _ in 0..6 {
        assert_eq!(judge_step(&mut window, &mut coverage), Ok(()));
    }
    assert!(coverage.has_judged("rejected prevLogIndex"), "{coverage}");
}

#[test]
fn a_refusal_of_an_old_request_is_not_taken_for_one_of_the_new_request() {
    let line = "elect s1; delay s1->s2 2; drop s1->s3; drop s1->s4; drop s1->s5; elect s1; \
        drop s1->s3; drop s1->s4; drop s1->s5";
    stepped("cluster 5", line, 4).sees("s1 gets a refusal from s2");
}

#[test]
fn a_reply_that_ends_a_candidacy_is_reported_by_that_effect() {
    let line = "elect s2; elect s2; drop s2->s1 all; deliver s2->s3 last; elect s1; deliver s1->s2";
    let mut window = stepped("cluster 3", line, 0);
    window.keys("1 < 2").misses("not count").sees("s1 enters term 2 and gives up its election");
}

#[test]
fn after_a_lost_disk_only_next_index_goes_back() {
    let line = "elect s1; settle; submit s1 Fruit=kiwi; settle; wipe s2; restart s2; heartbeat s1";
    let mut window = stepped("cluster 3; set pipeline off", line, 3);
    window.sees("nextIndex[s2] 3 → 2").sees("matchIndex[s2] stays 2");
}
