//! The lanes of the latest change by joint consensus, as in Figure 11: `C_new`, `C_old,new` and `C_old`.
//!
//! A lane is dashed once its entry is appended. It is solid from that entry's commit until the next entry is committed.

use super::Canvas;
use crate::raft::ids::Tick;
use crate::raft::node::event::JointStep;
use crate::session::feed::timeline::{Mark, MarkKind};
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::View;
use ratatui::layout::Rect;
use ratatui::style::Style;

pub(super) const HEIGHT: u16 = 3;
const NAMES: [&str; HEIGHT as usize] = ["C_new", "C_old,new", "C_old"];
const NEW_ROW: u16 = 0;
const JOINT_ROW: u16 = 1;
const OLD_ROW: u16 = 2;

/// What has happened to one entry of the change.
#[derive(Clone, Copy)]
pub(super) struct Stage {
    row: u16,
    appended: Mark,
    fate: Fate,
}

#[derive(Clone, Copy)]
enum Fate {
    Open,
    Committed(Mark),
    /// Another entry was committed at its index.
    Abandoned(Mark),
}

/// The entries of the latest change, oldest first. Empty if there is none to show, or if the voters have changed again.
pub(super) fn stages(view: &View<'_>) -> Vec<Stage> {
    if !view.cluster.has_changed_members() || !view.shows().explanations {
        return Vec::new();
    }
    let marks = || view.simulation.feed().timeline().marks();
    // A stale leader may begin a change later than the real one.
    let starts = marks().enumerate().filter_map(|(age, mark)| match mark.what {
        MarkKind::Configuration(JointStep::Begin, entry) => Some((entry.recency(), age)),
        _ => None,
    });
    let Some((start, age)) = starts.max() else { return Vec::new() };
    let mut since: Vec<_> = marks().take(age + 1).copied().collect();
    since.reverse();
    let is_other_change = |pair: &[Mark]| {
        pair[1].what == MarkKind::Reconfigured
            && !matches!(pair[0].what, MarkKind::Configuration(..))
    };
    if since.windows(2).any(is_other_change) {
        return Vec::new();
    }

    let checker = view.simulation.history().current_run().checker();
    let mut stages = Vec::new();
    for (position, &appended) in since.iter().enumerate() {
        let MarkKind::Configuration(step, entry) = appended.what else { continue };
        if entry.recency() < start {
            continue;
        }
        let commit = since[position..].iter().copied().find(|later| {
            matches!(later.what, MarkKind::Commit { from, to, .. } if from < entry.index && entry.index <= to)
        });
        let fate = match (commit, checker.is_committed(entry)) {
            (Some(commit), Some(true)) => Fate::Committed(commit),
            (Some(commit), Some(false)) => Fate::Abandoned(commit),
            (None, Some(false)) if entry.index <= view.facts.committed() => {
                Fate::Abandoned(appended)
            }
            (None, Some(_)) => Fate::Open,
            (_, None) => return Vec::new(),
        };
        let row = if step == JointStep::Begin { JOINT_ROW } else { NEW_ROW };
        stages.push(Stage { row, appended, fate });
    }
    stages
}

impl Canvas<'_> {
    pub(super) fn draw_configurations(&mut self) {
        let stages = &self.diagram.stages;
        let Some(first) = stages.first() else { return };
        // The row of the committed configuration, and the column of its commit.
        let mut committed = (OLD_ROW, self.start_of_old(first.appended));
        // The row of the latest configuration, and its state.
        let mut latest = (OLD_ROW, "committed");
        for stage in stages {
            let start = self.column_of(stage.appended);
            match stage.fate {
                Fate::Open => {
                    self.draw_stretch(stage.row, start, self.diagram.now_x, false);
                    latest = (stage.row, "appended");
                }
                Fate::Abandoned(commit) => {
                    let end = self.column_of(commit);
                    self.draw_stretch(stage.row, start, end, false);
                    let theme = self.view.theme;
                    self.write(stage.row, end, &theme.signs.lost.to_string(), theme.lost());
                }
                Fate::Committed(commit) => {
                    let end = self.column_of(commit);
                    self.draw_stretch(stage.row, start, end, false);
                    self.draw_stretch(committed.0, committed.1, end, true);
                    committed = (stage.row, end);
                    latest = (stage.row, "committed");
                }
            }
        }
        self.draw_stretch(committed.0, committed.1, self.diagram.now_x, true);

        let (theme, now) = (self.view.theme, self.diagram.now_x);
        for (row, name) in (0..).zip(NAMES) {
            let style = if row == latest.0 { theme.loud().bold() } else { theme.label() };
            Pen::on(self.buffer, self.area, row, theme).skip(1).text(name, style);
            self.write(row, now, &theme.signs.upright.to_string(), theme.loud());
        }
        self.write(committed.0, now + 1, "committed", theme.label());
        self.write(latest.0, now + 1, latest.1, theme.loud());
    }

    /// `C_old` reaches back to the start of the run, unless an earlier change has led to it.
    fn start_of_old(&self, change: Mark) -> i32 {
        let mut earlier =
            self.view.simulation.feed().timeline().marks().skip_while(|it| **it != change);
        if earlier.any(|it| it.what == MarkKind::Reconfigured) {
            return self.column_of(change);
        }
        self.diagram.tick_columns.get(&Tick::default()).copied().unwrap_or(0)
    }

    /// A mark that has scrolled out lies before the first column.
    fn column_of(&self, mark: Mark) -> i32 {
        let placed = self.diagram.marks.iter().find(|(_, it)| *it == mark);
        placed.map_or(-1, |(column, _)| *column)
    }

    fn draw_stretch(&mut self, row: u16, start: i32, end: i32, is_committed: bool) {
        let theme = self.view.theme;
        let [solid, dashed, _] = theme.signs.lanes;
        let line: String =
            (start.max(0)..end).map(|_| if is_committed { solid } else { dashed }).collect();
        self.write(row, start.max(0), &line, theme.text());
    }

    /// Writes nothing unless all of the text fits.
    fn write(&mut self, row: u16, column: i32, text: &str, style: Style) {
        let area = Rect { y: self.area.y, height: HEIGHT, ..self.diagram.lanes };
        if let Ok(indent) = u16::try_from(column)
            && indent.saturating_add(columns(text)) <= area.width
        {
            Pen::on(self.buffer, area, row, self.view.theme).skip(indent).text(text, style);
        }
    }
}
