//! What the picture claims without words, read from drawn panes: terms and check marks, what is committed, snapshots, the number of
//! keys, and the election timers.

use super::super::state::{Server, Verdict};
use super::coverage::Coverage;
use super::pane_text::{WIDTH, drawn, index_over, numbers, plain_ui};
use super::predictions;
use super::truth::{Truth, image};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::play::Run;
use granary::session::Simulation;
use granary::tui::panes::{logs, network};
use granary::tui::ui::Ui;
use granary::tui::view::View;
use std::collections::BTreeMap;

pub const KINDS: &[&str] =
    &[CHECK_MARK, NO_CHECK_MARK, COMMITTED_INDEX, SNAPSHOT_BOX, TIMER_NUMBER, RING, FIRST_RING];

const CHECK_MARK: &str = "check mark";
const NO_CHECK_MARK: &str = "no check mark";
const COMMITTED_INDEX: &str = "committed index in the title";
const SNAPSHOT_BOX: &str = "snapshot box";
const TIMER_NUMBER: &str = "timer in the table";
const RING: &str = "ring";
const FIRST_RING: &str = "ring that is first";

const TIMER_COLUMNS: std::ops::Range<usize> = 24..29;
const NETWORK_HEIGHT: u16 = 60;
/// A ring around a large badge, and the position of the server's name in it.
const RING_SIZE: (usize, usize) = (14, 5);
const NAME_IN_RING: (usize, usize) = (7, 1);

type Rows = Vec<Vec<char>>;

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let ui = plain_ui();
    let view = View::of(simulation, &ui);
    let servers = u16::try_from(run.view().node_count()).expect("a small cluster");
    let table = drawn(&logs::PANE, &view, 2 * servers + 1);
    let heading = (logs::PANE.title)(&view, WIDTH).says.to_string();
    let network = drawn(&network::PANE, &View::of(simulation, &Ui::default()), NETWORK_HEIGHT);
    let mut judge = Judge { run, truth, coverage, table: &table };
    judge.all(&heading, &network).map_err(|why| {
        let rows: Vec<_> = table.iter().chain(&network).map(String::from_iter).collect();
        format!("{why}, in\n{heading}\n{}", rows.join("\n"))
    })
}

struct Judge<'a> {
    run: &'a Run,
    truth: &'a Truth,
    coverage: &'a mut Coverage,
    table: &'a Rows,
}

impl<'a> Judge<'a> {
    fn all(&mut self, heading: &str, network: &Rows) -> Verdict {
        self.committed_index(heading)?;
        let mut ticks_left = BTreeMap::new();
        for s in self.truth.spec.servers.values() {
            self.entries(s)?;
            self.snapshot(s)?;
            if let Some(ticks) = self.timer_number(s)? {
                ticks_left.insert(s.id, ticks);
            }
        }
        self.rings(network, &ticks_left)
    }

    fn row(&self, s: &Server) -> &'a [char] {
        &self.table[usize::try_from(2 * s.id - 1).expect("a small cluster")]
    }

    fn entries(&mut self, s: &Server) -> Verdict {
        let row = self.row(s);
        for column in (0..row.len() - 1).filter(|column| matches!(row[*column], '▏' | '!')) {
            // Terms are aligned to the right.
            let start =
                column + 1 + row[column + 1..].iter().take_while(|sign| **sign == ' ').count();
            let digits: String =
                row[start..].iter().take_while(|sign| sign.is_ascii_digit()).collect();
            let Ok(term) = digits.parse() else { continue };
            let index = index_over(&self.table[0], row, column)
                .ok_or_else(|| format!("s{}'s cell in column {column} has no index", s.id))?;
            demand!(
                image(s).term_at(index) == Some(term),
                "s{} #{index} is not from term {term}",
                s.id
            );
            let rest = &row[start + digits.len()..];
            // The highlight of a compared term can cover the mark.
            if rest[0] == '«' {
                continue;
            }
            let has_mark = rest[0] == '✓';
            demand!(has_mark == (s.up && index <= s.commit), "the mark of s{} #{index}", s.id);
            let position = LogPosition { index: Index(index), term: Term(term) };
            let is_true = !has_mark || !self.truth.is_safe || self.truth.is_committed(position);
            demand!(is_true, "s{} #{index} is not committed", s.id);
            self.coverage.judged(if has_mark { CHECK_MARK } else { NO_CHECK_MARK });
        }
        Ok(())
    }

    fn committed_index(&mut self, heading: &str) -> Verdict {
        let shown = if let Some((_, index)) = heading.split_once("committed up to #") {
            numbers(index).first().copied()
        } else if heading.contains("nothing is known to be committed") {
            Some(0)
        } else {
            return Ok(());
        };
        if self.truth.is_safe {
            demand!(shown == Some(self.truth.committed_index()), "the title says {shown:?}");
            self.coverage.judged(COMMITTED_INDEX);
        } else {
            self.coverage.waived(COMMITTED_INDEX, "an invariant is violated");
        }
        Ok(())
    }

    fn snapshot(&mut self, s: &Server) -> Verdict {
        let row = String::from_iter(self.row(s));
        let Some((_, text)) = row.split_once("▏snapshot").or_else(|| row.split_once("▏~"))
        else {
            return Ok(());
        };
        let text = text.split(['▏', '!', '»', '✗', '✓']).next().unwrap_or_default();
        let Some((_, position)) = text.rsplit_once('#') else { return Ok(()) };
        // The second Raft keeps its whole log, where a leader can overwrite what was applied without being committed.
        if !self.truth.is_safe {
            self.coverage.waived(SNAPSHOT_BOX, "an invariant is violated");
            return Ok(());
        }
        let covered = image(s).covered;
        let expected = [covered, image(s).term_at(covered).unwrap_or_default()];
        demand!(
            numbers(position).starts_with(&expected),
            "s{}'s snapshot ends at {expected:?}",
            s.id
        );
        self.coverage.judged(SNAPSHOT_BOX);
        Ok(())
    }

    /// Judges the number in a server's timer column, and returns it if its timer is running.
    fn timer_number(&mut self, s: &Server) -> Result<Option<u64>, String> {
        let Ok(ticks) = String::from_iter(&self.row(s)[TIMER_COLUMNS]).trim().parse() else {
            return Ok(None);
        };
        let Some((own_ticks, _)) = s.timer else { return Err(format!("s{} has no timer", s.id)) };
        let node = self.run.view().node(NodeId(s.id)).expect("it has a row");
        if s.paused || node.clock_rate() == 0 {
            demand!(ticks == own_ticks, "s{}'s timer has stopped at {own_ticks}", s.id);
            return Ok(None);
        }
        self.coverage.count(TIMER_NUMBER, predictions::runs_out(self.run, node.id(), ticks)?);
        Ok(Some(ticks))
    }

    /// A server has a ring exactly while it has a timer, and of two rings the one with more ticks is never shorter.
    fn rings(&mut self, network: &Rows, ticks_left: &BTreeMap<u64, u64>) -> Verdict {
        let mut lengths = Vec::new();
        for s in self.truth.spec.servers.values() {
            let edge = ring_around(network, s.id).ok_or(format!("s{} has no badge", s.id))?;
            let halves: u32 = edge.iter().map(|sign| halves_of(*sign).unwrap_or(0)).sum();
            let is_uncovered = edge.iter().all(|sign| halves_of(*sign).is_some());
            demand!(halves == 0 || s.timer.is_some(), "s{} has a ring, but no timer", s.id);
            demand!(halves > 0 || s.timer.is_none() || !is_uncovered, "s{} has no ring", s.id);
            demand!(
                s.timer.is_none() || edge.iter().any(|sign| halves_of(*sign).is_some()),
                "s{} has no ring",
                s.id
            );
            let Some(&ticks) = ticks_left.get(&s.id) else { continue };
            if is_uncovered {
                lengths.push((ticks, halves));
            }
            let top_left = String::from_iter(&edge[1..4]);
            if edge[0] != ' '
                && top_left.ends_with(' ')
                && let Ok(number) = top_left.trim().parse::<u64>()
            {
                demand!(number == ticks, "s{}'s ring says {number}", s.id);
                let is_first = predictions::times_out_first(self.run, NodeId(s.id), ticks);
                demand!(is_first, "s{} is not first", s.id);
                self.coverage.judged(FIRST_RING);
            }
        }
        lengths.sort_unstable();
        for pair in lengths.windows(2) {
            let [(ticks, halves), (next_ticks, next_halves)] = [pair[0], pair[1]];
            let is_on_scale =
                if ticks == next_ticks { halves == next_halves } else { halves <= next_halves };
            demand!(is_on_scale, "the rings have different scales: {lengths:?}");
            self.coverage.judged(RING);
        }
        Ok(())
    }
}

/// The cells around a server's badge, beginning with its top row.
fn ring_around(network: &Rows, server: u64) -> Option<Vec<char>> {
    let name: Vec<char> = format!(" s{server} ").chars().collect();
    // A transfer's target is named in the leader's badge too, but not after a symbol.
    let is_name = |cells: &[char]| !cells[0].is_ascii() && cells[1..] == name;
    let (name_x, name_y) = (0..).zip(network).find_map(|(y, row): (usize, _)| {
        Some((row.windows(name.len() + 1).position(is_name)? + 2, y))
    })?;
    let (left, top) = (name_x - NAME_IN_RING.0, name_y - NAME_IN_RING.1);
    let (right, bottom) = (left + RING_SIZE.0 - 1, top + RING_SIZE.1 - 1);
    let mut edge = network[top][left..=right].to_vec();
    edge.extend(&network[bottom][left..=right]);
    edge.extend(network[top + 1..bottom].iter().flat_map(|row| [row[left], row[right]]));
    Some(edge)
}

/// How many halves of a ring's cell have not burnt. `None` if something else is drawn there.
fn halves_of(sign: char) -> Option<u32> {
    match sign {
        '━' | '┃' | '┏' | '┓' | '┗' | '┛' => Some(2),
        '╸' | '╺' | '╹' | '╻' => Some(1),
        '─' | '│' | '┌' | '┐' | '└' | '┘' => Some(0),
        _ => None,
    }
}

#[test]
fn cells_are_judged_where_most_have_no_label() {
    let coverage = super::judge_end_of("cluster 3\npreset all log=[1x140 2x20]\nelect s1; settle");
    assert!(coverage.has_judged(CHECK_MARK), "{coverage}");
}
