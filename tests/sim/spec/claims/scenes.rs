//! Steps through random repairs, and compares the verdicts, pointers and moves of nextIndex on the screen with the cluster.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::pane_text::{labels, numbers};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::frame_text::text;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, Fact, NodeView};
use granary::ids::{Index, NodeId};
use granary::node::{Event, Progress, Role};
use granary::rng::{Purpose, SeededRng};
use ratatui::buffer::Buffer;
use ratatui::style::Color;

const STALE_VERDICT: &str = "verdict on the older of two leaders";
const NEWER_VERDICT: &str = "verdict on the newer of two leaders";
const FORMER_LEADER: &str = "append of a former leader";
const NEXT_COLUMN: &str = "next column with two leaders";
const WRITE_IN_REPAIR: &str = "write during a repair";
const MOVE: &str = "move of nextIndex";
const OUTDATED_MOVE: &str = "append after an outdated move";
const FULL_WIDTH: &str = "pointer after a log that fills the width";
const FOLDED: &str = "pointer into a folded log";
const RUNNING: &str = "verdict while the clock runs";
const SITUATIONS: [&str; 10] = [
    STALE_VERDICT,
    NEWER_VERDICT,
    FORMER_LEADER,
    NEXT_COLUMN,
    WRITE_IN_REPAIR,
    MOVE,
    OUTDATED_MOVE,
    FULL_WIDTH,
    FOLDED,
    RUNNING,
];

/// `A` stands for a random server.
const ACTIONS: [&str; 6] =
    ["heal; release", "elect A", "isolate A", "snapshot A", "crash A; restart A", "hold A->*"];

/// A drawn frame, and the cluster that it shows.
struct Screen<'a> {
    cluster: ClusterView<'a>,
    frame: &'a Buffer,
    lines: Vec<&'a str>,
    is_running: bool,
}

/// The column of the first of these signs in a line.
fn column_of(signs: &str, line: &str) -> Option<usize> {
    line.chars().position(|sign| signs.contains(sign))
}

fn term_at(node: NodeView<'_>, index: u64) -> Option<u64> {
    node.log().term_at(Index(index)).map(|term| term.0)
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

    fn text_after(&self, words: &str) -> Option<&'a str> {
        self.lines.iter().find_map(|line| Some(line.split_once(words)?.1))
    }

    /// The sender and the receiver of the append that the RPC's text is about, or of the one that it answers.
    fn append_link(&self) -> Option<[NodeView<'a>; 2]> {
        let (link, rest) = self.lines.iter().find_map(|line| line.split_once("  AppendEntries"))?;
        let (from, to) = link.rsplit_once(" → ")?;
        let link = [numbers(from).pop()?, numbers(to).pop()?].map(|id| self.node(id));
        Some(if rest.starts_with(" reply") { [link[1], link[0]] } else { link })
    }

    /// The rows of the table, each with its server.
    fn server_rows(&self) -> impl Iterator<Item = (usize, NodeView<'a>)> {
        self.lines.iter().enumerate().filter_map(|(y, line)| {
            let [_, 's', id, ' '] = line.chars().take(4).collect::<Vec<_>>()[..] else {
                return None;
            };
            Some((y, self.node(id.to_digit(10)?.into())))
        })
    }

    fn judge_repair_scene(&self, coverage: &mut Coverage) -> Verdict {
        // Without a leader, the scene has the table of all logs.
        if self.cluster.leader().is_none() {
            return Ok(());
        }
        let [(top, sender), (bottom, receiver), ..] = self.server_rows().collect::<Vec<_>>()[..]
        else {
            return Err("the scene lacks a log".to_owned());
        };
        let pair = [sender, receiver];
        if let Some(mut link) = self.append_link() {
            if self.cluster.leader() == Some(link[1].id()) {
                link.reverse();
            }
            demand!(link.map(NodeView::id) == pair.map(NodeView::id), "other logs are drawn");
            if sender.role() != Some(Role::Leader) {
                coverage.judged(FORMER_LEADER);
            }
        }
        self.judge_pointer(pair, top, coverage)?;
        self.judge_verdict(pair, top, self.lines[bottom - 1], coverage)
    }

    /// The indexes above the log in row `top`, each with its column.
    fn indexes(&self, top: usize) -> Vec<(usize, u64)> {
        labels(&self.lines[top - 1].chars().collect::<Vec<_>>()).collect()
    }

    fn judge_pointer(
        &self,
        pair: [NodeView<'_>; 2],
        top: usize,
        coverage: &mut Coverage,
    ) -> Verdict {
        let line = self.lines[top - 2];
        let Some(next) = next_index(pair) else {
            demand!(!line.contains('▼'), "the upper server has no nextIndex");
            return Ok(());
        };
        demand!(numbers(line).pop() == Some(next), "nextIndex is {next}");
        if line.contains('→') || line.contains("back to") {
            coverage.judged(MOVE);
        }
        let x = column_of("▼", line).ok_or("the pointer is missing")?;
        let indexes = self.indexes(top);
        if indexes.contains(&(x, next)) {
            if indexes.last().is_some_and(|(_, last)| *last > indexes.len() as u64) {
                coverage.judged(FOLDED);
            }
            return Ok(());
        }
        let (last_x, last) = indexes.last().copied().unwrap_or_default();
        let width = usize::from(self.frame.area.width);
        let below = &self.frame.content[top * width + x];
        let is_after_log = x > last_x && below.symbol() == " " && below.bg == Color::Reset;
        demand!(next == last + 1 && is_after_log, "the pointer is not at #{next}");
        if x + 1 == width {
            coverage.judged(FULL_WIDTH);
        }
        Ok(())
    }

    fn judge_verdict(
        &self,
        [sender, receiver]: [NodeView<'_>; 2],
        top: usize,
        line: &str,
        coverage: &mut Coverage,
    ) -> Verdict {
        let Some(x) = column_of("=≠?", line).filter(|_| !line.contains("start")) else {
            return Ok(());
        };
        let label = self.indexes(top).into_iter().find(|(column, _)| *column == x);
        let (_, index) = label.ok_or("the verdict stands at no index")?;
        demand!(!line.contains('…'), "the verdict is cut off");
        demand!(!line.contains('#') || numbers(line).pop() == Some(index), "it is at #{index}");
        let is_compacted = [sender, receiver].iter().any(|it| index < it.log().base().index.0);
        if is_compacted || line.contains('?') {
            return Ok(());
        }
        let term = term_at(sender, index);
        demand!(line.contains('=') == (term == term_at(receiver, index)), "the sign is wrong");
        demand!(!line.contains("term") || Some(numbers(line)[0]) == term, "the term is wrong");
        if self.has_two_leaders() && sender.role() == Some(Role::Leader) {
            let is_newer = self.cluster.leader() == Some(sender.id());
            coverage.judged(if is_newer { NEWER_VERDICT } else { STALE_VERDICT });
        }
        if self.is_running {
            coverage.judged(RUNNING);
        }
        Ok(())
    }

    /// Beside an append or its reply, every nextIndex in the ordinary window is the current one of the append's sender.
    fn judge_panes(&self, coverage: &mut Coverage) -> Verdict {
        demand!(self.text_after("↑ matchIndex").is_none(), "the arrow is at prevLogIndex");
        let Some(link @ [sender, _]) = self.append_link() else { return Ok(()) };
        let caption = self.lines.iter().find_map(|line| line.split_once(", so prevLogIndex"));
        if let Some((moved, _)) = caption {
            demand!(numbers(moved).pop() == next_index(link), "the move is outdated");
        }
        if self.text_after("nextIndex jumped").is_some()
            && self.text_after("AppendEntries reply").is_none()
            && let Some(fields) = self.text_after("prevLogIndex ")
        {
            demand!(Some(numbers(fields)[0] + 1) == next_index(link), "the jump is outdated");
        }
        let heading = self.lines.iter().find_map(|line| line.split_once(" next "));
        let Some((before, _)) = heading.filter(|(before, _)| before.contains(" role ")) else {
            return Ok(());
        };
        let rows = self.server_rows().take(self.cluster.node_count());
        for (y, follower) in rows.filter(|_| sender.role() == Some(Role::Leader)) {
            let cell: String = self.lines[y].chars().skip(before.len() + 1).take(5).collect();
            let Some(shown) = numbers(&cell).pop() else { continue };
            demand!(Some(shown) == next_index([sender, follower]), "row {y} has another `next`");
            if self.has_two_leaders() {
                coverage.judged(NEXT_COLUMN);
            }
        }
        Ok(())
    }

    /// Whether the frame is about an append that a move of nextIndex has led to, and nextIndex has changed since.
    fn follows_outdated_move(&self, window: &TestWindow) -> Option<bool> {
        let link @ [sender, receiver] = self.append_link()?;
        let prev = numbers(self.text_after("  prevLogIndex ")?)[0];
        let events = window.app.simulation.feed().newest_first();
        let mut of_sender = events.filter(|event| event.node == Some(sender.id()));
        let target = of_sender.find_map(|event| match event.fact {
            Fact::Node(Event::BackedOff { peer, to, .. }) if peer == receiver.id() => Some(to.0),
            _ => None,
        })?;
        Some(target == prev + 1 && next_index(link)? != target)
    }
}

/// Judges this moment in the ordinary window, and in the projector's repair scene.
fn judge(window: &mut TestWindow, coverage: &mut Coverage) -> Verdict {
    window.app.ui.status.clear();
    for presents in [false, true] {
        window.app.ui.display.set_presenting(presents);
        let frame = window.frame();
        let shown = text(&frame);
        let screen = Screen {
            cluster: window.view(),
            frame: &frame,
            lines: shown.lines().collect(),
            is_running: window.app.ui.clock.is_running(),
        };
        let verdict = if presents {
            screen.judge_repair_scene(coverage)
        } else {
            screen.judge_panes(coverage)
        };
        verdict.map_err(|why| format!("{why}, in\n{shown}"))?;
        if screen.follows_outdated_move(window) == Some(true) {
            coverage.judged(OUTDATED_MOVE);
        }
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
    window.keys("V v v");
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
        let size = [rng.range(60..=130), rng.range(24..=44)];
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
fn the_pointer_stands_at_its_column_for_every_log_length() {
    let mut coverage = Coverage::default();
    let mut window = after(3, "elect s1; settle");
    window.keys("V v v");
    for length in 2..=60 {
        window.line(&format!("submit pear={length}; settle"));
        for size in [(60, 24), (79, 24), (80, 24), (81, 24), (120, 30), (200, 50)] {
            window.size = size;
            judge(&mut window, &mut coverage).unwrap_or_else(|why| panic!("{why}"));
        }
    }
    assert!(coverage.has_judged(FULL_WIDTH));
}
