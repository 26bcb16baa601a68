//! Every number in a repair that `X` shows must be in a message that the servers really send.

use super::own_logs::with_logs;
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::in_one_line;
use crate::support::window::scenarios::pipelined_after;
use granary::cluster::action::{MessageAction, MessageChoice, Pick};
use granary::cluster::event::{Cause, Fact};
use granary::cluster::{Action, Cluster, EventBuffer, NodeView, Plan};
use granary::ids::{Index, NodeId, Term};
use granary::node::event::AppendDenial;
use granary::node::{Event, Role};
use granary::play::Instruction;
use granary::rng::{Purpose, SeededRng};
use granary::transport::Message;
use std::collections::{BTreeMap, BTreeSet};

/// In these statements, `A` stands for a random server.
const ACTIONS: [&str; 16] = [
    "elect A; tick 5; submit A a=b c=d; tick 3",
    "elect A; tick 6",
    "isolate leader; submit e=f; elect A; tick 6",
    "elect A; tick 4; isolate leader; submit g=h",
    "heal; elect A; tick 5; submit i=j; tick 1; isolate A",
    "heal; restart all; tick 12",
    "submit k=l; tick 1; submit m=n",
    "submit o=p; step 3; submit q=r; submit s=t",
    "isolate A; submit u=v w=x; tick 6; snapshot all; submit y=z; tick 2",
    "heal; tick 2",
    "snapshot A",
    "crash A",
    "crash A; restart all",
    "wipe A; restart all",
    "tick 1",
    "step 2",
];
const MEMBER_ACTIONS: [&str; 2] = ["remove A; tick 6", "add A; tick 6"];
const SETTINGS: [&str; 7] = [
    "pipeline off",
    "noop off",
    "backtrack one",
    "batch 2",
    "delay 1..4",
    "duplicate 20",
    "sync 1",
];

fn random_moment(seed: u64) -> TestWindow {
    let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
    let servers = rng.range(2..=7);
    let mut header = vec![format!("cluster {servers}; seed {seed}")];
    header.extend(SETTINGS.iter().filter(|_| rng.percent(40)).map(|it| format!("set {it}")));
    let mut window = TestWindow::playing(&header.join("\n")).sized(200, 70);
    let mut actions = ACTIONS.to_vec();
    if seed.is_multiple_of(4) {
        actions.extend(MEMBER_ACTIONS);
    }
    for _ in 0..rng.range(2..=14) {
        let position = rng.range(0..=actions.len() as u64 - 1);
        let action = actions[usize::try_from(position).expect("it is small")];
        let line = action.replace('A', &format!("s{}", rng.range(1..=servers)));
        window.app.simulation.queue_line(&line).expect("it is a statement");
        window.app.simulation.run_until_idle();
    }
    window
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Numbers {
    rejected: Vec<u64>,
    /// The first `prevLogIndex` that is accepted after those rejections.
    accepted: Option<u64>,
    deleted: BTreeSet<u64>,
    appended: BTreeSet<u64>,
    snapshot: Option<u64>,
}

/// Reads a list such as `4, 3`, `10 to 4` or `#2-3 and #7`, wherever it follows `words` in a row.
fn numbers_after(row: &str, words: &str) -> Vec<u64> {
    row.split(words).skip(1).flat_map(leading_numbers).collect()
}

fn leading_numbers(text: &str) -> Vec<u64> {
    let rest = text.replace(" to ", "-");
    let mut numbers = Vec::new();
    for word in rest.split_whitespace().filter(|word| *word != "and") {
        let word = word.trim_matches(['#', ',', ';']);
        let (first, last) = word.split_once('-').unwrap_or((word, word));
        let (Ok(first), Ok(last)) = (first.parse::<u64>(), last.parse()) else { break };
        numbers.extend((first..=last).chain((last..=first).rev().filter(|_| last < first)));
    }
    numbers
}

/// The repair by `leader` as the Answers pane shows it: its whole text, and the numbers for each follower.
fn shown_repair(window: &mut TestWindow, leader: NodeId) -> (String, BTreeMap<NodeId, Numbers>) {
    let shown = window.keys(&leader.0.to_string()).shown();
    let lines = shown.lines().map(|line| in_one_line(line.trim_start_matches(MARK)));
    let heading = format!("How does {leader} repair");
    let rows: Vec<_> =
        lines.skip_while(|it| !it.starts_with(&heading)).take_while(|it| !it.is_empty()).collect();
    let mut followers = BTreeMap::new();
    for follower in window.view().nodes().map(NodeView::id) {
        let verbs = ["accepts", "rejects", "installs", "deletes", "appends"];
        let starts = verbs.map(|verb| format!("{follower} {verb} "));
        if let Some(row) = rows.iter().find(|row| starts.iter().any(|it| row.starts_with(it))) {
            let row = row.replace("; accepts ", "; accepts prevLogIndex ");
            let numbers = Numbers {
                rejected: numbers_after(&row, "rejects prevLogIndex "),
                accepted: numbers_after(&row, "accepts prevLogIndex ").pop(),
                deleted: numbers_after(&row, "deletes ").into_iter().collect(),
                appended: numbers_after(&row, "appends ").into_iter().collect(),
                snapshot: numbers_after(&row, "snapshot up to ").pop(),
            };
            followers.insert(follower, numbers);
        }
    }
    (rows.join("\n"), followers)
}

/// A copy of the run, and what each follower does with a leader's messages until it has that leader's log.
struct Witness {
    cluster: Cluster,
    leader: NodeId,
    term: Term,
    last: Index,
    followers: BTreeMap<NodeId, Numbers>,
    repaired: BTreeSet<NodeId>,
}

impl Witness {
    fn new(cluster: Cluster, leader: NodeId) -> Self {
        let node = cluster.view().node(leader).expect("it exists");
        let (term, last) = (node.hard_state().term, node.log().last_index());
        Self { cluster, leader, term, last, followers: BTreeMap::new(), repaired: BTreeSet::new() }
    }

    /// Runs an action, and returns whether the leader still leads.
    fn act(&mut self, action: &Action) -> bool {
        let mut plan = Plan::new(action, &self.cluster).expect("it is possible");
        let mut guard = LoopGuard::new("the action to end");
        while !plan.is_done(&self.cluster) {
            guard.count();
            if !self.advance(&mut plan) {
                return false;
            }
        }
        true
    }

    /// One step delivers only a message that is already in flight.
    fn advance(&mut self, plan: &mut Plan) -> bool {
        let in_flight = self.cluster.view().messages_in_flight();
        let messages: BTreeMap<_, _> = in_flight
            .filter(|it| (it.envelope.from, it.envelope.term) == (self.leader, self.term))
            .map(|it| (it.number, it.envelope.clone()))
            .collect();
        let mut buffer = EventBuffer::default();
        plan.advance(&mut self.cluster, &mut buffer).expect("it is possible");
        for event in buffer.events {
            let Fact::Node(decision) = event.fact else { continue };
            if event.node == Some(self.leader) && matches!(decision, Event::SteppedDown { .. }) {
                return false;
            }
            if let Cause::Message(number) = event.cause
                && let Some(envelope) = messages.get(&number)
                && !self.repaired.contains(&envelope.to)
            {
                self.record(envelope.to, &envelope.message, decision);
            }
        }
        true
    }

    fn record(&mut self, follower: NodeId, message: &Message, event: Event) {
        let has_higher_term =
            matches!(event, Event::AppendRefused { why: AppendDenial::StaleTerm { .. }, .. });
        let numbers = self.followers.entry(follower).or_default();
        match (message, event) {
            (Message::AppendEntries(append), Event::AppendRefused { .. })
                if !has_higher_term && !numbers.rejected.contains(&append.prev.index.0) =>
            {
                numbers.rejected.push(append.prev.index.0);
                numbers.accepted = None;
            }
            (Message::AppendEntries(append), Event::Acknowledged { .. }) => {
                numbers.accepted.get_or_insert(append.prev.index.0);
            }
            (_, Event::Truncated { from, last, .. }) => numbers.deleted.extend(from.0..=last.0),
            (_, Event::Taken { first, last, .. }) => numbers.appended.extend(first.0..=last.0),
            (_, Event::Installed { last, .. }) => numbers.snapshot = Some(last.index.0),
            _ => {}
        }
        if matches!(event, Event::Acknowledged { match_index, .. } if match_index >= self.last) {
            self.repaired.insert(follower);
        }
    }
}

/// A copy of the cluster after these statements. Those that have nothing to act on are left out.
fn copy_after(window: &TestWindow, line: &str) -> Cluster {
    let mut cluster = window.view().fork();
    for statement in window.app.simulation.parse(line).expect("they are statements") {
        let Instruction::Act { action, .. } = statement.what else { panic!("{line}") };
        let _ = cluster.act(&action, &mut EventBuffer::default());
    }
    cluster
}

#[test]
fn a_follower_that_has_part_of_an_append_accepts_its_prev_log_index() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.keys("1 t ssss c Enter s c Enter X").sees("s2  accepts prevLogIndex 1 ");
}

#[test]
fn the_numbers_of_a_leaders_repair_are_in_its_messages() {
    // Rejections, deletions, and snapshots that are followed by entries.
    let mut counts = [0; 3];
    for seed in 0..short_or_long(200, 800) {
        let mut window = random_moment(seed);
        let leaders = window.view().nodes().filter(|it| it.role() == Some(Role::Leader));
        let leaders: Vec<_> = leaders.map(NodeView::id).collect();
        window.keys("X");
        for leader in leaders {
            let (text, followers) = shown_repair(&mut window, leader);
            let mut witness = Witness::new(copy_after(&window, "heal"), leader);
            for _ in 0..300 {
                let is_over = followers.keys().all(|it| witness.repaired.contains(it));
                if is_over || !witness.act(&Action::Tick(1)) {
                    break;
                }
            }
            for (follower, shown) in followers {
                let real = witness.followers.get(&follower);
                assert_eq!(Some(&shown), real, "seed {seed}, {follower}:\n{text}");
                counts[0] += usize::from(!shown.rejected.is_empty());
                counts[1] += usize::from(!shown.deleted.is_empty());
                counts[2] += usize::from(shown.snapshot.is_some() && !shown.appended.is_empty());
            }
        }
    }
    assert!(counts.iter().all(|count| *count > 3), "{counts:?}");
}

#[test]
fn the_numbers_of_a_predicted_repair_are_in_the_messages_after_that_election() {
    let mut rejections = 0;
    for seed in 0..short_or_long(100, 300) {
        let mut window = random_moment(seed);
        window.keys("X");
        for server in (1..=window.view().node_count() as u64).map(NodeId) {
            let (text, followers) = shown_repair(&mut window, server);
            if !text.contains("were elected") || text.contains("larger cluster") {
                continue;
            }
            // The first election may only teach the server a higher term.
            let election = format!(
                "elect {server}; deliver {server}->* vote all; deliver *->{server} vote-reply all"
            );
            let calm = "sync all now; set sync 0; set duplicate 0; heal; crash all; restart all; drop *->* all";
            let mut cluster = copy_after(&window, &format!("{calm}; {election}"));
            if cluster.view().leader().is_none() {
                cluster = copy_after(&window, &format!("{calm}; {election}; {election}"));
            }
            assert_eq!(cluster.view().leader(), Some(server), "seed {seed}:\n{text}");
            let mut witness = Witness::new(cluster, server);
            for _ in 0..2_000 {
                let numbers = witness.cluster.view().messages_in_flight().map(|it| it.number);
                let Some(oldest) = numbers.min().map(MessageChoice::Number) else { break };
                witness.act(&Action::Message(oldest, Pick::First, MessageAction::Deliver));
            }
            for (follower, shown) in followers {
                let real = witness.followers.get(&follower);
                assert_eq!(Some(&shown), real, "seed {seed}, {follower}:\n{text}");
                rejections += shown.rejected.len();
            }
        }
    }
    assert!(rejections > 20, "{rejections}");
}

#[test]
fn the_repair_of_own_logs_says_so_if_the_run_has_other_settings() {
    const OTHER_SETTINGS: &str = "This repair follows Figure 2, but this run does not";
    let mut window = with_logs("1 1 1 / 1 1 1 / 1").sized(120, 40);
    window.keys("1").sees("rejects prevLogIndex 3, 2").misses(OTHER_SETTINGS);
    window.keys("Esc").line("textbook off").keys("X 1").sees(OTHER_SETTINGS);
    window.keys("Esc s X 1").sees("rejects prevLogIndex 3; accepts 1").misses(OTHER_SETTINGS);
}

#[test]
fn a_repair_does_not_list_the_entries_of_a_snapshot_as_appended() {
    let line = "elect s1; settle; hold s1->s3; submit a=1; lose s1->s3; submit b=2 c=3; flush; snapshot s1; \
        submit d=4; flush; keep; release";
    let mut window = pipelined_after(3, line).sized(140, 40);
    window
        .keys("X")
        .sees("appends #2, installs a snapshot up to #4, accepts prevLogIndex 4, appends #5");
}

#[test]
fn a_repair_does_not_list_the_entries_that_a_follower_keeps_because_a_rule_is_off() {
    let play = "cluster 3; set noop off; break conflict-removes-suffix
        preset s1 s2 log=[1 3]; preset s3 log=[1 2 2 2]";
    let mut window = TestWindow::playing(play).sized(140, 40);
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window.keys("X").sees("deletes #2, appends #2");
}

/// The repair by the leader of three servers after these statements.
fn repair_after(line: &str) -> String {
    let mut window = TestWindow::playing(&format!("cluster 3; {line}")).sized(200, 70);
    // Bounded: each turn runs one statement of the play.
    while window.app.simulation.queue_next_statement() {
        window.app.simulation.run_until_idle();
    }
    let leader = window.leader();
    shown_repair(window.keys("X"), leader).0
}

fn assert_has_row(repair: &str, row: &str) {
    assert!(repair.lines().any(|line| line == row), "no `{row}` in:\n{repair}");
}

#[test]
fn an_equal_log_needs_no_repair_even_if_no_message_arrives() {
    for fault in ["lose s1->s3", "hold s1->s3"] {
        let repair = repair_after(&format!("elect s1; settle; {fault}"));
        assert_has_row(&repair, "s3 needs no repair: its log equals s1's");
    }
}

#[test]
fn a_repair_names_the_loss_or_hold_that_prevents_it() {
    let faults = [
        ("lose s1->s3", "s1 to s3 is lost"),
        ("hold s1->s3", "s1 to s3 is held"),
        ("lose *->s3", "any server to s3 is lost"),
    ];
    for (fault, words) in faults {
        let others = "lose s2->s3; hold s1->s3 vote";
        let repair =
            repair_after(&format!("elect s1; settle; {others}; {fault}; submit x=1; settle"));
        assert_has_row(
            &repair,
            &format!("s3 is not repaired while s1 leads, because every message from {words}"),
        );
    }
}

#[test]
fn a_repair_does_not_blame_a_loss_without_which_it_would_fail_too() {
    let repair = repair_after("elect s1; settle; lose s1->s3; submit x=1; settle; clock s1 0");
    assert!(repair.contains("s3 is not repaired") && !repair.contains("is lost"), "{repair}");
}

#[test]
fn a_repair_ends_with_the_leaders_log_although_a_client_is_writing() {
    let repair = repair_after("load 2; tick 40; isolate s3; tick 8");
    assert_has_row(&repair, "s3 rejects prevLogIndex 18; accepts 14 appends #15-19");
    assert!(repair.contains("In the copy, the client stops writing."), "{repair}");
}

#[test]
fn an_empty_follower_accepts_only_after_it_has_installed_the_snapshot() {
    let repair = repair_after(
        "set snapshot 2; load 3; tick 40; isolate leader; tick 50; wipe s3; restart s3; tick 9",
    );
    assert!(
        repair.contains("s3 installs a snapshot up to #21, accepts prevLogIndex 21"),
        "{repair}"
    );
}

#[test]
fn an_extra_entry_is_said_to_go_only_if_a_new_entry_would_conflict_with_it() {
    let same_term = repair_after(
        "isolate s3; elect s1; settle; submit s1 x=1; settle; wipe s1; restart s1; split 2|13; elect s1; settle; heal",
    );
    assert_has_row(&same_term, "s2 accepts prevLogIndex 1 keeps #2, which s1 lacks");
    let lower_term =
        repair_after("set noop off; preset s1 s3 log=[1]; preset s2 log=[1 1]; elect s1; settle");
    assert_has_row(&lower_term, "s2 accepts prevLogIndex 1 keeps #2 until s1 appends a new entry");
}

#[test]
fn a_follower_with_a_damaged_disk_is_said_to_be_unable_to_restart() {
    let repair =
        repair_after("elect s1; settle; isolate s3; submit x=1; settle; heal; crash s2; rot s2 2");
    assert_has_row(&repair, "s2 cannot restart, because its disk is damaged");
}

#[test]
fn the_ticks_of_a_failed_repair_count_from_the_followers_restart() {
    let repair =
        repair_after("elect s1; settle; crash s2; submit x=1; tick 1; lose s1->s2; lose s2->*");
    assert!(repair.contains("s2 once restarted, is not repaired within 2000 ticks"), "{repair}");
}

#[test]
fn the_limit_on_entries_says_that_it_counts_those_in_a_snapshot() {
    let mut window = TestWindow::playing("cluster 3; set snapshot 3").sized(120, 40);
    window.line("elect s1; settle; load 1; tick 120");
    window.keys("X").sees("s1's snapshot and log together cover more than 100 entries");
}
