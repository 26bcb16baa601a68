//! What the placed rows claim: terms, what is committed or in conflict, snapshots, timers, and the counts in their remarks.
//! `tests/tui/picture/reader.rs` checks that they are painted as they are placed.

use super::super::leases;
use super::super::state::{Role, Server, Verdict};
use super::coverage::Coverage;
use super::pane_text::{numbers, numbers_after, remarks_on, text_of};
use super::predictions;
use super::truth::{Truth, image};
use crate::support::window::blank_app;
use crate::support::window::frame_text::{blank, text};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::play::Run;
use granary::session::Simulation;
use granary::tui::toolkit::picture::placed::{Form, Ink, Mark, Part, Placed, PlacedEntry};
use granary::tui::toolkit::picture::{fit, paint};
use ratatui::layout::Rect;

pub const KINDS: &[&str] =
    &[COMMITTED, UNCOMMITTED, FOLD, NO_COMMIT, SNAPSHOT, TIMER, TIMER_LINE, FIRST_TIMER, COPIES];
/// A conflict is over within a few ticks, so [`super::repair`] demands that this kind is judged.
pub const CONFLICT: &str = "conflict mark";

const COMMITTED: &str = "committed entry";
const UNCOMMITTED: &str = "uncommitted entry";
const FOLD: &str = "fold";
const NO_COMMIT: &str = "no known commit";
const SNAPSHOT: &str = "snapshot box";
const TIMER: &str = "timer in a row";
const TIMER_LINE: &str = "line of a timer";
const FIRST_TIMER: &str = "timer that is first";
const COPIES: &str = "copies in a remark";

const WIDTH: u16 = 200;

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let app = blank_app();
    let view = app.view_of(simulation);
    let picture = view.window_picture();
    let area = Rect::new(0, 0, WIDTH, fit::rows_height(picture.rows.len(), 2) + 1);
    let rows = view.place_rows(&picture, area);
    let legend = text_of(&fit::legend(&picture, &rows, &app.preferences.theme, area), Part::Legend);
    Judge { run, truth, coverage, rows: &rows }.all(&legend).map_err(|why| {
        let mut frame = blank(area);
        paint(&rows, &app.preferences.theme, &mut frame);
        format!("{why}, in\n{legend}\n{}", text(&frame))
    })
}

struct Judge<'a> {
    run: &'a Run,
    truth: &'a Truth,
    coverage: &'a mut Coverage,
    rows: &'a Placed,
}

impl Judge<'_> {
    fn all(&mut self, legend: &str) -> Verdict {
        if legend.contains("nothing is known to be committed") && self.truth.is_safe {
            demand!(self.truth.committed_index() == 0, "an entry is committed");
            self.coverage.judged(NO_COMMIT);
        }
        for entry in &self.rows.entries {
            let s = self.truth.server(entry.server);
            let is_snapshot = entry.indexes.end().0 <= image(s).covered;
            let verdict = if is_snapshot { self.snapshot(entry, s) } else { self.entry(entry, s) };
            verdict.map_err(|why| format!("{}'s #{}: {why}", entry.server, entry.indexes.end()))?;
        }
        let mut lines = Vec::new();
        for s in self.truth.spec.servers.values() {
            self.remarks(s).map_err(|why| format!("s{}: {why}", s.id))?;
            lines.extend(self.timer(s)?.map(|ticks| (ticks, self.timer_length(s))));
        }
        lines.sort_unstable();
        for pair in lines.windows(2) {
            let [(ticks, length), (next_ticks, next_length)] = [pair[0], pair[1]];
            let is_on_scale =
                if ticks == next_ticks { length == next_length } else { length <= next_length };
            // A longer number takes its room from the line.
            demand!(is_on_scale || next_ticks > 99, "the timers have different scales: {lines:?}");
            self.coverage.judged(TIMER_LINE);
        }
        Ok(())
    }

    fn is_committed(&self, s: &Server, index: u64) -> bool {
        let term = Term(image(s).term_at(index).unwrap_or_default());
        self.truth.is_committed(LogPosition { index: Index(index), term })
    }

    fn entry(&mut self, entry: &PlacedEntry, s: &Server) -> Verdict {
        let (first, last) = (entry.indexes.start().0, entry.indexes.end().0);
        let is_in_bar = matches!(entry.form, Form::BarStart | Form::Bar);
        let is_conflict = entry.mark == Some(Mark::Conflict);
        for index in first..=last {
            demand!(image(s).term_at(index) == entry.term.map(|it| it.0), "the term is wrong");
            demand!(is_in_bar == (s.up && index <= s.commit), "its commitIndex is {}", s.commit);
        }
        let ends_bar = is_in_bar && last == s.commit && !is_conflict;
        demand!((entry.mark == Some(Mark::Committed)) == ends_bar, "the check mark is wrong");
        if first < last {
            self.coverage.judged(FOLD);
        }
        let kind = if is_in_bar { COMMITTED } else { UNCOMMITTED };
        if !self.truth.is_safe {
            self.coverage.waived(kind, "an invariant is violated");
            return Ok(());
        }
        demand!(!is_in_bar || self.is_committed(s, last), "it is not committed");
        for index in [first, last] {
            let mut decided = image(s).covered + 1..=index.min(self.truth.committed_index());
            let is_doomed = decided.any(|index| !self.is_committed(s, index));
            demand!(is_conflict == is_doomed, "the conflict mark is wrong");
        }
        self.coverage.judged(if is_conflict { CONFLICT } else { kind });
        Ok(())
    }

    fn snapshot(&mut self, entry: &PlacedEntry, s: &Server) -> Verdict {
        // The second Raft keeps its whole log, where a leader can overwrite what was applied without being committed.
        if !self.truth.is_safe {
            self.coverage.waived(SNAPSHOT, "an invariant is violated");
            return Ok(());
        }
        let covered = image(s).covered;
        let has_term = entry.term.map(|term| term.0) == image(s).term_at(covered);
        let has_index = numbers(&entry.text).iter().all(|index| *index == covered);
        demand!(has_term && has_index, "its snapshot ends at #{covered}");
        self.coverage.judged(SNAPSHOT);
        Ok(())
    }

    fn remarks(&mut self, s: &Server) -> Verdict {
        let remarks = remarks_on(self.rows, s.id);
        if let Some(said) = numbers_after(&remarks, "does not know of term ") {
            let is_begun = !self.truth.servers_where(|it| image(it).term == said[0]).is_empty();
            demand!(s.role == Role::Leader && s.term() < said[0] && is_begun, "it is not stale");
        }
        if let Some(said) = numbers_after(&remarks, "has entries up to #") {
            demand!(said[0] == image(s).last_index(), "its log ends elsewhere");
        }
        if !self.truth.follows || !self.truth.rules.all_hold() || s.joint.is_some() {
            return Ok(());
        }
        if let Some(said) = numbers_after(&remarks, "needs ") {
            demand!(said[0] == s.voters.len() as u64 / 2 + 1, "that is not its majority");
        }
        if let Some(said) = numbers_after(&remarks, "knows of ") {
            let copies = s.holders(said[1]).iter().filter(|id| s.voters.contains(id)).count();
            demand!(said[0] == copies as u64, "it knows of {copies} copies");
            demand!(said[1] == s.counted_index(), "it counts another entry");
            self.coverage.judged(COPIES);
        }
        Ok(())
    }

    /// Judges the number in the timer's place, and returns it if it is that of a running election timer.
    fn timer(&mut self, s: &Server) -> Result<Option<u64>, String> {
        let id = NodeId(s.id);
        let Some(label) = self.rows.labels.iter().find(|it| it.part == Part::Timer(id)) else {
            demand!(s.timer.is_none(), "{id}'s timer is missing");
            return Ok(None);
        };
        let Ok(ticks) = label.text.parse() else { return Ok(None) };
        let clock_rate = self.run.view().node(id).expect("it has a row").clock_rate();
        let Some((own_ticks, _)) = s.timer else {
            if self.truth.rules.all_hold() {
                let lease = leases::lease(s).ok_or(format!("{id} has neither timer nor lease"))?;
                let left = leases::length(s) - lease.age;
                demand!(ticks == left || clock_rate != 1000, "{id}'s lease has {left} ticks left");
            }
            return Ok(None);
        };
        if s.paused || clock_rate == 0 {
            demand!(ticks == own_ticks, "{id}'s timer has stopped at {own_ticks}");
            return Ok(None);
        }
        self.coverage.count(TIMER, predictions::runs_out(self.run, self.truth, id, ticks)?);
        if label.ink == Ink::Strong {
            demand!(predictions::times_out_first(self.run, id, ticks), "{id} is not first");
            self.coverage.judged(FIRST_TIMER);
        }
        Ok(Some(ticks))
    }

    /// The cells of a timer's line that stand for the time that is left.
    fn timer_length(&self, s: &Server) -> u16 {
        let lines = self.rows.lines.iter().filter(|line| line.part == Part::Timer(NodeId(s.id)));
        lines.filter(|line| line.ink != Ink::Rule).map(|line| line.area.width).sum()
    }
}

#[test]
fn long_logs_are_judged_in_their_folds() {
    let coverage = super::judge_end_of("cluster 3\npreset all log=[1x140 2x20]\nelect s1; settle");
    assert!(coverage.has_judged(COMMITTED) && coverage.has_judged(FOLD), "{coverage}");
}
