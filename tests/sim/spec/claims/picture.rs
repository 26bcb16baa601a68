//! What the picture claims without words, read from drawn panes: terms and check marks, what is committed, snapshots, the number of
//! keys, and the election timers.

use super::super::leases;
use super::super::state::{Server, Verdict};
use super::coverage::Coverage;
use super::pane_text::{WIDTH, drawn, fold_over, index_over, numbers, plain_app};
use super::predictions;
use super::truth::{Truth, image};
use crate::support::card_reader::cards_in;
use crate::support::window::frame_text::blank;
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::play::Run;
use granary::session::Simulation;
use granary::tui::cluster_panes::{logs, network};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::{Position, Rect};
use std::collections::BTreeMap;

pub const KINDS: &[&str] =
    &[CHECK_MARK, NO_CHECK_MARK, FOLD, COMMITTED_INDEX, SNAPSHOT_BOX, TIMER_NUMBER, BAR, FIRST_BAR];

const CHECK_MARK: &str = "check mark";
const NO_CHECK_MARK: &str = "no check mark";
const FOLD: &str = "fold";
const COMMITTED_INDEX: &str = "committed index in the title";
const SNAPSHOT_BOX: &str = "snapshot box";
const TIMER_NUMBER: &str = "timer in the table";
const BAR: &str = "bar";
const FIRST_BAR: &str = "bar that is first";

const TIMER_COLUMNS: std::ops::Range<usize> = 24..29;
const NETWORK_HEIGHT: u16 = 60;

type Rows = Vec<Vec<char>>;

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let app = plain_app();
    let view = app.view_of(simulation);
    let servers = u16::try_from(run.view().node_count()).expect("a small cluster");
    let table = drawn(&logs::PANE, &view, 2 * servers + 1);
    let heading = (logs::PANE.title)(&view, WIDTH).says.to_string();
    let mut network = blank(Rect::new(0, 0, WIDTH, NETWORK_HEIGHT));
    (network::PANE.draw)(&view, network.area, &mut network);
    let mut judge = Judge { run, truth, coverage, table: &table };
    judge.all(&heading, &network).map_err(|why| {
        let rows: Vec<_> =
            table.iter().cloned().chain(rows_of(&network)).map(String::from_iter).collect();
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
    fn all(&mut self, heading: &str, network: &Buffer) -> Verdict {
        self.committed_index(heading)?;
        let mut ticks_left = BTreeMap::new();
        for s in self.truth.spec.servers.values() {
            self.entries(s)?;
            self.snapshot(s)?;
            if let Some(ticks) = self.timer_number(s)? {
                ticks_left.insert(s.id, ticks);
            }
        }
        self.bars(network, &ticks_left)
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
            let indexes = fold_over(&self.table[0], column)
                .or_else(|| index_over(&self.table[0], row, column).map(|index| index..=index))
                .ok_or_else(|| format!("s{}'s cell in column {column} has no index", s.id))?;
            for index in indexes.clone() {
                let has_term = image(s).term_at(index) == Some(term);
                demand!(has_term, "s{} #{index} is not from term {term}", s.id);
            }
            let index = *indexes.end();
            if *indexes.start() < index {
                self.coverage.judged(FOLD);
            }
            let rest = &row[start + digits.len()..];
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
        self.coverage
            .count(TIMER_NUMBER, predictions::runs_out(self.run, self.truth, node.id(), ticks)?);
        Ok(Some(ticks))
    }

    /// A card has a bar exactly while its server has a timer or a lease, and of two timers the one with more ticks is never shorter.
    fn bars(&mut self, network: &Buffer, ticks_left: &BTreeMap<u64, u64>) -> Verdict {
        let servers = &self.truth.spec.servers;
        let cards = cards_in(&rows_of(network), servers.len()).ok_or("a server has no card")?;
        let mut lengths = Vec::new();
        for (s, card) in servers.values().zip(cards) {
            if self.truth.rules.all_hold() {
                let left = leases::lease(s).map(|lease| leases::length(s) - lease.age);
                demand!(card.has_lease() == left.is_some(), "the lease of s{}", s.id);
                let is_in_step =
                    self.run.view().node(NodeId(s.id)).is_some_and(|it| it.clock_rate() == 1000);
                let number = card.ticks().filter(|_| card.has_lease() && is_in_step);
                demand!(number.is_none() || number == left, "s{}'s lease says {number:?}", s.id);
            }
            let has_timer_bar = card.bar().is_some() && !card.has_lease();
            demand!(has_timer_bar == s.timer.is_some(), "the bar of s{}", s.id);
            let (Some(&ticks), Some((halves, _))) = (ticks_left.get(&s.id), card.bar()) else {
                continue;
            };
            demand!(card.ticks() == Some(ticks), "s{}'s bar says {:?}", s.id, card.ticks());
            lengths.push((ticks, halves));
            if card.is_highlighted(network, Position::ORIGIN) {
                let is_first = predictions::times_out_first(self.run, NodeId(s.id), ticks);
                demand!(is_first, "s{} is not first", s.id);
                self.coverage.judged(FIRST_BAR);
            }
        }
        lengths.sort_unstable();
        for pair in lengths.windows(2) {
            let [(ticks, halves), (next_ticks, next_halves)] = [pair[0], pair[1]];
            let is_on_scale =
                if ticks == next_ticks { halves == next_halves } else { halves <= next_halves };
            demand!(is_on_scale, "the bars have different scales: {lengths:?}");
            self.coverage.judged(BAR);
        }
        Ok(())
    }
}

fn rows_of(buffer: &Buffer) -> Rows {
    let sign = |cell: &Cell| cell.symbol().chars().next().unwrap_or(' ');
    buffer.content.chunks(WIDTH.into()).map(|row| row.iter().map(sign).collect()).collect()
}

#[test]
fn cells_are_judged_where_most_have_no_label() {
    let coverage = super::judge_end_of("cluster 3\npreset all log=[1x140 2x20]\nelect s1; settle");
    assert!(coverage.has_judged(CHECK_MARK), "{coverage}");
}
