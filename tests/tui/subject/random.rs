//! Steps through random runs with `e` and `J`, and compares every pane with the message that was really delivered.

use super::reader::{Subject, marks, selected_row, selected_tick, subject};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::ClusterEvent;
use granary::cluster::event::{Cause, EventId, Fact, MessageSummary};
use granary::ids::{Index, NodeId};
use granary::node::Event;
use granary::node::event::{AppendDenial, PrevoteDenial, VoteDenial};
use granary::rng::{Purpose, SeededRng};
use granary::transport::{AppendOutcome, MessageNumber};
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Ink, Part};
use ratatui::layout::Rect;
use std::collections::BTreeSet;

const STEPS: usize = 60;
const SIZES: [(u16, u16); 6] = [(80, 24), (100, 28), (120, 30), (120, 40), (150, 36), (200, 50)];
pub const ACTIONS: [&str; 8] = [
    "submit Fruit=kiwi",
    "submit NODE Town=Ulm",
    "elect NODE",
    "isolate NODE",
    "heal",
    "crash NODE",
    "heal; restart all; tick 2",
    "tick 6",
];

/// The delivery that the last step made, from the run's events.
struct Delivery {
    from: u64,
    to: u64,
    summary: MessageSummary,
    /// What the receiver decided.
    decisions: Vec<Event>,
    /// The receiver was down.
    is_lost: bool,
}

impl Delivery {
    fn last(window: &TestWindow) -> Option<Self> {
        let count = usize::try_from(window.view().last_event().0).expect("it is small");
        let history = window.app.simulation.history();
        let events = history.events_from(EventId(1), count).expect("they happened");
        let Cause::Message(number) = events.last()?.cause else { return None };
        let (from, to, summary) = sending(&events, number);
        let decisions = events.iter().filter_map(|event| match event.fact {
            Fact::Node(decision) if event.cause == Cause::Message(number) => Some(decision),
            _ => None,
        });
        let is_lost =
            matches!(events.last()?.fact, Fact::Lost { number: lost, .. } if lost == number);
        Some(Self { from, to, summary, decisions: decisions.collect(), is_lost })
    }

    fn has_word(&self, word: &str) -> bool {
        match self.summary {
            MessageSummary::Append { prev, count: 0, .. } => {
                ["heartbeat", "beat", "check", &format!("check #{}", prev.index)].contains(&word)
            }
            MessageSummary::Append { prev, count: 1, .. } => {
                word == format!("#{}", prev.index.0 + 1)
            }
            MessageSummary::Append { prev, count, .. } => {
                word == format!("#{}-{}", prev.index.0 + 1, prev.index.0 + count)
            }
            MessageSummary::AppendReply {
                outcome: AppendOutcome::Accepted { match_index },
                ..
            } => ["ok", &format!("has #{match_index}")].contains(&word),
            MessageSummary::Vote(_) => word == "vote?",
            MessageSummary::PreVote(_) => ["pre-vote?", "pre?"].contains(&word),
            MessageSummary::Snapshot(_) => ["snapshot", "snap"].contains(&word),
            MessageSummary::SnapshotReply(_) => word == "ok",
            _ => word == if self.summary.is_yes() == Some(true) { "yes" } else { "no" },
        }
    }

    /// The indexes that were compared in the sender's log and in the receiver's.
    fn compared(&self) -> Option<[u64; 2]> {
        self.decisions.iter().find_map(|decision| match (*decision, self.summary) {
            (
                Event::VoteGranted { mine, theirs, .. }
                | Event::VoteDenied { why: VoteDenial::LogBehind { mine, theirs }, .. },
                MessageSummary::Vote(_),
            )
            | (
                Event::PrevoteGranted { mine, theirs, .. }
                | Event::PrevoteDenied { why: PrevoteDenial::LogBehind { mine, theirs }, .. },
                MessageSummary::PreVote(_),
            ) => Some([theirs.index.0, mine.index.0]),
            (Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. }, _) => None,
            (
                Event::Acknowledged { .. } | Event::AppendRefused { .. },
                MessageSummary::Append { prev, .. },
            ) => Some([prev.index.0; 2]),
            _ => None,
        })
    }

    /// The indexes that may be marked without having been compared in this step.
    fn may_mark(&self, index: u64) -> bool {
        match self.summary {
            MessageSummary::AppendReply { prev, outcome: AppendOutcome::Refused { .. } } => {
                prev.0 == index
            }
            _ => false,
        }
    }
}

pub fn sending(events: &[ClusterEvent], message: MessageNumber) -> (u64, u64, MessageSummary) {
    let found = events.iter().find_map(|event| match event.fact {
        Fact::Sent { number, to, brief, .. } if number == message => {
            Some((event.node?.0, to.0, brief))
        }
        Fact::Copied { original, number } if number == message => Some(sending(events, original)),
        _ => None,
    });
    found.expect("a message that arrives was sent")
}

pub fn pick<T: Copy>(rng: &mut SeededRng, choices: &[T]) -> T {
    choices[usize::try_from(rng.range(1..=choices.len() as u64)).expect("it is small") - 1]
}

pub fn random_window(seed: u64, servers: u64, rng: &mut SeededRng) -> TestWindow {
    let mut lines = vec![format!("new cluster {servers}; seed {seed}")];
    for setting in ["pipeline on", "delay 1..4", "duplicate 20", "loss 10", "prevote on", "batch 2"]
    {
        lines.extend(rng.percent(30).then(|| format!("set {setting}")));
    }
    for server in 1..=servers {
        let log = pick(rng, &["1", "1 1 1 1", "1 2 2 2 2 2", "1 1 3 3"]);
        lines.push(format!("preset s{server} term=3 log=[{log}]"));
    }
    let (width, height) = pick(rng, &SIZES);
    after(3, &lines.join("; ")).sized(width, height)
}

#[track_caller]
fn assert_panes_show(window: &mut TestWindow, delivery: &Delivery) {
    let Delivery { from, to, .. } = *delivery;
    let shown = window.shown();
    let subject = subject(window).unwrap_or_else(|| panic!("there is no subject:\n{shown}"));
    assert!(
        (subject.from, subject.to, subject.is_lost) == (from, to, delivery.is_lost)
            && delivery.has_word(&subject.word),
        "{subject:?}\n{shown}"
    );
    if delivery.is_lost {
        assert_eq!(marks(window), [], "\n{shown}");
        assert!(selected_row(window).contains(" lost"), "{shown}");
        return;
    }

    // With nine servers at 80x24, Now has room for the decision but not for the title.
    let now = window.summary();
    let is_cramped = window.size == (80, 24) && window.view().node_count() == 9;
    let has_title = now.contains(&format!("s{from} → s{to} "));
    let names_other_link = now.replace(&format!("s{to} → s{from} "), "").contains(" → s");
    assert!(has_title || (is_cramped && !now.is_empty() && !names_other_link), "{shown}");

    let marks = marks(window);
    let compared = delivery.compared().map(|[sender, receiver]| [(from, sender), (to, receiver)]);
    for &(server, index) in &marks {
        let is_compared = compared.is_some_and(|it| it.contains(&(server, index)));
        let is_right = is_compared || delivery.may_mark(index);
        assert!([from, to].contains(&server) && is_right, "{marks:?}\n{shown}");
    }
    if let Some([_, (_, index @ 1..)]) = compared {
        let log = window.view().node(NodeId(to)).expect("it exists").log();
        if log.last_index() < Index(index) {
            window.sees(&format!("has no #{index}"));
        } else {
            assert!(marks.contains(&(to, index)), "{marks:?}\n{shown}");
        }
    }

    let row = selected_row(window);
    let words: Vec<_> = row.split(' ').collect();
    assert_eq!(selected_tick(window), Some(window.view().now().0), "`{row}` in:\n{shown}");
    let is_name = |word: &&str| word.len() == 2 && word.starts_with('s');
    let actors = words.iter().skip_while(|word| !is_name(word));
    let mut actors = actors.take_while(|word| is_name(word) || **word == "and");
    assert!(actors.any(|name| *name == format!("s{to}")), "`{row}` is selected in:\n{shown}");
}

#[test]
fn every_pane_shows_the_message_that_a_step_delivered() {
    let mut kinds = BTreeSet::new();
    for seed in 0..short_or_long(16, 64) {
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let mut window = random_window(seed, 2 + seed % 8, &mut rng);
        let servers = window.view().node_count() as u64;
        let mut areas: Option<[Rect; 2]> = None;
        for _ in 0..STEPS {
            let server = rng.range(1..=servers);
            if rng.percent(10) {
                window.line(&pick(&mut rng, &ACTIONS).replace("NODE", &format!("s{server}")));
                window.keys("Esc");
            }
            let before = window.view().last_event();
            window.keys(&if rng.percent(30) { format!("{server} J") } else { "e".to_owned() });
            window.app.ui.status.clear();
            let delivery = Delivery::last(&window).filter(|_| window.view().last_event() > before);
            let Some(delivery) = delivery.filter(|_| !window.app.ui.alarm.is_open()) else {
                continue;
            };
            assert_panes_show(&mut window, &delivery);
            kinds.insert(delivery.summary.kind().name());

            let layout = window.layout();
            let current = [Pane::Logs, Pane::Now].map(|pane| layout.inner(pane));
            assert_eq!(*areas.get_or_insert(current), current, "\n{}", window.shown());
        }
    }
    assert!(kinds.len() >= 7, "{kinds:?}");
}

#[test]
fn a_delivery_on_any_link_stands_out_on_the_ring_and_has_its_word_on_the_wires() {
    for servers in [2, 3, 5, 9] {
        let links = (1..=servers).flat_map(|from| (1..=servers).map(move |to| (from, to)));
        for (from, to) in links.filter(|(from, to)| from != to) {
            for split in [String::new(), format!("split {from}{to}")] {
                if servers == 2 && !split.is_empty() {
                    continue;
                }
                let mut window = after(servers, &split);
                window.line(&format!("elect s{from}")).keys(&format!("{to} < {from}"));
                for size in [(80, 24), (120, 30), (200, 50)] {
                    window.size = size;
                    assert_eq!(subject(&mut window), Some(Subject::new(from, to, "vote?")));
                    window.sees("voteGranted true");
                }
                let area = window.keys("v").layout().inner(Pane::Ring);
                let view = window.app.view();
                let labels = view.place_ring(&view.window_picture(), area).expect("it fits").labels;
                let mut chosen = labels
                    .iter()
                    .filter(|it| matches!(it.part, Part::Message(_)) && it.ink == Ink::Subject);
                assert!(chosen.next().is_some() && chosen.next().is_none(), "{}", window.shown());
            }
        }
    }
}
