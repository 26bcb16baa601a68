//! Steps through random repairs with two leaders, and compares what the window shows of each message with the cluster.

use super::super::state::Verdict;
use super::checks;
use super::coverage::Coverage;
use super::pane_text::{lines_in, numbers, numbers_after};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, Fact, NodeView};
use granary::ids::NodeId;
use granary::node::{Event, Progress, Role};
use granary::rng::{Purpose, SeededRng};
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::{Compared, Picture, PrevEntry, Transit};

const STALE_CHECK: &str = "check for the older of two leaders";
const NEWER_CHECK: &str = "check for the newer of two leaders";
const FORMER_LEADER: &str = "append of a former leader";
const VARIABLES: &str = "Variables with two leaders";
const WRITE_IN_REPAIR: &str = "write during a repair";
const MOVE: &str = "move of nextIndex";
const OUTDATED_MOVE: &str = "append after an outdated move";
const RUNNING: &str = "check while the clock runs";
const ARRIVED: &str = "message that has arrived";
const SITUATIONS: [&str; 13] = [
    STALE_CHECK,
    NEWER_CHECK,
    FORMER_LEADER,
    VARIABLES,
    WRITE_IN_REPAIR,
    MOVE,
    OUTDATED_MOVE,
    RUNNING,
    ARRIVED,
    checks::MISSING,
    checks::OTHER_TERM,
    checks::HOOK,
    checks::HOOK_AFTER_LOG,
];

/// `A` stands for a random server.
const ACTIONS: [&str; 6] =
    ["heal; release", "elect A", "isolate A", "snapshot A", "crash A; restart A", "hold A->*"];

/// A drawn frame, and the cluster that it shows.
struct Screen<'a> {
    window: &'a TestWindow,
    cluster: ClusterView<'a>,
    picture: Picture<'a>,
    shown: &'a str,
    /// The lines of two panes, without their titles.
    now: Vec<String>,
    variables: Vec<String>,
}

fn next_index([leader, follower]: [NodeView<'_>; 2]) -> Option<u64> {
    leader.progress(follower.id()).map(|progress| progress.next_index.0)
}

impl<'a> Screen<'a> {
    fn node(&self, id: u64) -> NodeView<'a> {
        self.cluster.node(NodeId(id)).expect("the screen names only servers that exist")
    }

    fn has_two_leaders(&self) -> bool {
        self.cluster.nodes().filter(|node| node.role() == Some(Role::Leader)).count() > 1
    }

    /// The sender and the receiver of the append that the RPC's text is about, or of the one that it answers.
    fn append_link(&self) -> Option<[NodeView<'a>; 2]> {
        let (link, rest) = self.shown.lines().find_map(|it| it.split_once("  AppendEntries"))?;
        let (from, to) = link.rsplit_once(" → ")?;
        let link = [numbers(from).pop()?, numbers(to).pop()?].map(|id| self.node(id));
        Some(if rest.starts_with(" reply") { [link[1], link[0]] } else { link })
    }

    fn judge(&self, coverage: &mut Coverage) -> Verdict {
        self.judge_arrival(coverage)?;
        self.judge_comparison(coverage)?;
        let Some(link) = self.append_link() else { return Ok(()) };
        if link[0].role() != Some(Role::Leader) {
            coverage.judged(FORMER_LEADER);
        }
        self.judge_moves(link, coverage)?;
        self.judge_variables(link[0], coverage)
    }

    /// Only the subject is drawn after its arrival, on the wire that the RPC's text names.
    fn judge_arrival(&self, coverage: &mut Coverage) -> Verdict {
        for wire in &self.picture.network.wires {
            for message in wire.messages.iter().filter(|it| it.transit == Transit::Arrived) {
                let number = message.number;
                demand!(self.picture.subject == Some(number), "{number} is not the subject");
                demand!(self.cluster.message_in_flight(number).is_none(), "{number} is in flight");
                if self.now.iter().any(|line| line.contains("  AppendEntries")) {
                    let link = format!("{} → {} ", wire.from, wire.to);
                    demand!(self.now[0].starts_with(&link), "{number} came by another wire");
                }
                coverage.judged(ARRIVED);
            }
        }
        Ok(())
    }

    /// The rows compare the two logs that the RPC's text is about, and a result agrees with those logs.
    fn judge_comparison(&self, coverage: &mut Coverage) -> Verdict {
        let Some(comparison) = &self.picture.comparison else { return Ok(()) };
        let Compared::Append { checks, .. } = &comparison.compared else { return Ok(()) };
        let link = self.append_link().map(|link| link.map(NodeView::id));
        let compared = [comparison.sender, comparison.receiver];
        demand!(link.is_none_or(|link| link == compared), "other logs are compared");
        let sender = self.node(comparison.sender.0);
        for check in checks {
            let log = self.node(check.follower.0).log();
            let Some(result) = check.result.filter(|_| check.prev.index >= log.base().index) else {
                continue;
            };
            let is_rejected = matches!(result, PrevEntry::Missing | PrevEntry::OtherTerm(_));
            let is_match = log.term_at(check.prev.index) == Some(check.prev.term);
            demand!(is_rejected != is_match, "the result of {}'s check is wrong", check.follower);
            if self.has_two_leaders() && sender.role() == Some(Role::Leader) {
                let is_newer = self.cluster.leader() == Some(sender.id());
                coverage.judged(if is_newer { NEWER_CHECK } else { STALE_CHECK });
            }
            if self.window.app.ui.clock.is_running() {
                coverage.judged(RUNNING);
            }
        }
        Ok(())
    }

    /// A move of nextIndex is told only while it leads to the current value.
    fn judge_moves(&self, link: [NodeView<'_>; 2], coverage: &mut Coverage) -> Verdict {
        if let Some((moved, _)) = self.shown.split_once(", so prevLogIndex") {
            demand!(numbers(moved).pop() == next_index(link), "the move is outdated");
            coverage.judged(MOVE);
        }
        let Some(prev) = numbers_after(self.shown, "prevLogIndex ").map(|it| it[0]) else {
            return Ok(());
        };
        if self.shown.contains("nextIndex jumped") && !self.shown.contains("AppendEntries reply") {
            demand!(Some(prev + 1) == next_index(link), "the jump is outdated");
        }
        let events = self.window.app.simulation.feed().newest_first();
        let mut of_sender = events.filter(|event| event.node == Some(link[0].id()));
        let target = of_sender.find_map(|event| match event.fact {
            Fact::Node(Event::BackedOff { peer, to, .. }) if peer == link[1].id() => Some(to.0),
            _ => None,
        });
        if target == Some(prev + 1) && next_index(link).is_some_and(|next| next != prev + 1) {
            coverage.judged(OUTDATED_MOVE);
        }
        Ok(())
    }

    /// Beside an append or its reply, Variables has the current nextIndex of the append's sender.
    fn judge_variables(&self, sender: NodeView<'_>, coverage: &mut Coverage) -> Verdict {
        let line = self.variables.iter().find(|line| line.starts_with("next"));
        let Some(line) = line.filter(|_| sender.role() == Some(Role::Leader)) else {
            return Ok(());
        };
        let followers = self.cluster.nodes().filter(|node| node.id() != sender.id());
        let expected: Vec<_> = followers.filter_map(|node| next_index([sender, node])).collect();
        demand!(numbers(line) == expected, "{}'s nextIndex is {expected:?}", sender.id());
        if self.has_two_leaders() {
            coverage.judged(VARIABLES);
        }
        Ok(())
    }
}

/// Judges this moment in the ordinary window, and in the presenter view.
fn judge(window: &mut TestWindow, coverage: &mut Coverage) -> Verdict {
    window.app.ui.status.clear();
    for presents in [false, true] {
        window.app.ui.display.set_presenting(presents);
        let (layout, frame, rows) = (window.layout(), window.frame(), window.rows());
        let shown = text(&frame);
        let screen = Screen {
            window,
            cluster: window.view(),
            picture: window.app.view().window_picture(),
            shown: &shown,
            now: lines_in(&frame, layout.summary()),
            variables: lines_in(&frame, layout.inner(Pane::Variables)),
        };
        checks::check(&screen.picture, &rows, screen.cluster, coverage)
            .and_then(|()| screen.judge(coverage))
            .map_err(|why| format!("{why}, in\n{shown}"))?;
    }
    Ok(())
}

fn writes(server: u64, count: u64, rng: &mut SeededRng) -> String {
    let write = |_| format!("submit s{server} k={}; ", 7_u64 << rng.range(0..=25));
    (0..count).map(write).collect()
}

/// s1 still leads a minority, the others have had two leaders since, and the network has just healed.
fn two_leaders(seed: u64, rng: &mut SeededRng) -> TestWindow {
    let servers = rng.range(3..=9);
    let mut header = vec![format!("new cluster {servers}; seed {seed}")];
    for setting in ["pipeline on", "backtrack one", "delay 1..3", "duplicate 20", "batch 2"] {
        header.extend(rng.percent(30).then(|| format!("set {setting}")));
    }
    let mut window = after(3, &header.join("; "));
    window.keys("V");
    let agreed = writes(1, rng.range(0..=30), rng);
    window.line(&format!("elect s1; settle; {agreed}settle"));
    window.line(if servers < 5 { "isolate s1" } else { "split 12" });
    window.line(&format!("{}tick 3", writes(1, rng.range(1..=5), rng)));
    for leader in [servers, servers - 1] {
        let writes = writes(leader, rng.range(0..=4), rng);
        window.line(&format!("elect s{leader}; tick 7; {writes}tick {}", rng.range(5..=9)));
    }
    window.line(&format!("{}heal", writes(1, rng.range(0..=1), rng)));
    window
}

fn is_repairing(cluster: ClusterView<'_>) -> bool {
    let Some(leader) = cluster.leader().and_then(|id| cluster.node(id)) else { return false };
    cluster.nodes().any(|node| leader.progress(node.id()).is_some_and(Progress::is_probing))
}

fn judge_run(seed: u64, coverage: &mut Coverage) -> Verdict {
    let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
    let mut window = two_leaders(seed, &mut rng);
    let servers = window.view().node_count() as u64;
    for _ in 0..50 {
        let server = rng.range(1..=servers);
        if is_repairing(window.view()) && rng.percent(25) {
            window.line(&format!("submit {} late=1", window.leader()));
            coverage.judged(WRITE_IN_REPAIR);
        } else if rng.percent(6) {
            let action = ACTIONS[usize::try_from(rng.range(0..=5)).expect("it is small")];
            window.line(&action.replace('A', &format!("s{server}")));
        }
        assert!(!window.app.ui.prompt.is_open(), "{}", window.shown());
        match rng.range(0..=19) {
            0 | 1 => window.keys(&format!("{server} space")).pass_ticks(1),
            2 => _ = window.keys(&format!("{server} d d")),
            3..=7 => _ = window.keys(&format!("{} J", rng.range(1..=2))),
            _ => _ = window.keys("e"),
        }
        let size = [rng.range(60..=150), rng.range(24..=44)];
        window.size = size.map(|cells| u16::try_from(cells).expect("it is small")).into();
        judge(&mut window, coverage)?;
        if window.app.ui.clock.is_running() {
            window.keys("space");
        }
    }
    Ok(())
}

#[test]
fn random_repairs_with_two_leaders_show_nothing_false() {
    let mut coverage = Coverage::default();
    let failures: Vec<_> = (0..short_or_long(40, 200))
        .filter_map(|seed| Some(format!("seed {seed}: {}", judge_run(seed, &mut coverage).err()?)))
        .collect();
    println!("{coverage}");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    let missing: Vec<_> = SITUATIONS.iter().filter(|it| !coverage.has_judged(it)).collect();
    assert!(missing.is_empty(), "never occurred: {missing:?}");
}

#[test]
fn the_hook_of_next_index_stands_at_its_column_for_every_log_length() {
    let mut coverage = Coverage::default();
    let mut window = after(3, "elect s1; settle");
    for length in 2..=60 {
        // An append has the hook below its entry, and a heartbeat has it after the log.
        for line in [&format!("settle; submit pear={length}"), "settle; heartbeat s1"] {
            window.line(line).keys("e");
            for size in [(60, 24), (79, 24), (80, 24), (81, 24), (120, 30), (200, 50)] {
                window.size = size;
                judge(&mut window, &mut coverage).unwrap_or_else(|why| panic!("{why}"));
            }
        }
    }
    let hooks = [checks::HOOK, checks::HOOK_AFTER_LOG];
    assert!(hooks.iter().all(|kind| coverage.has_judged(kind)), "{coverage}");
}
