//! The checklist of a read, below the summary's sentences.

use crate::sim::cluster::event::Outcome;
use crate::sim::explain::facts::situation::Situation;
use crate::sim::explain::wording::read_steps::{ReadReport, Step, StepState};
use crate::tui::toolkit::theme::Theme;
use crate::tui::toolkit::wrap::wrap_beside;
use crate::tui::view_model::View;
use ratatui::layout::Size;
use ratatui::text::Line;

/// The read that waits, or else one that has just been answered, unless the cluster has more to tell.
pub(super) fn report(view: &View<'_>, situation: Situation<'_>) -> Option<ReadReport> {
    let is_calm = matches!(
        situation,
        Situation::Led { .. } | Situation::MinorityLeader { .. } | Situation::MinorityCutOff { .. }
    );
    ReadReport::waiting(&view.facts).or_else(|| {
        just_answered(view).filter(|_| is_calm && view.facts.outlived_lease().is_none())
    })
}

pub(super) fn just_answered(view: &View<'_>) -> Option<ReadReport> {
    let request = view.simulation.requests().iter().next_back()?;
    let Some((Outcome::Seen { applied, proof: Some(proof), .. }, tick)) = request.outcome else {
        return None;
    };
    let is_recent = view.cluster.now() <= tick.plus(view.facts.round_ticks());
    ReadReport::answered(request.node.filter(|_| is_recent)?, applied, proof)
}

/// The lines of the steps that fit. The awaited step is the last to be left out, and none is clipped.
pub(super) fn lines(steps: &[Step], theme: &Theme, size: Size) -> Vec<Line<'static>> {
    let mut wrapped: Vec<_> =
        steps.iter().map(|step| (step.0, step_lines(step, theme, size.width))).collect();
    for state in [StepState::Later, StepState::Done, StepState::Failed, StepState::Awaited] {
        if wrapped.iter().map(|(_, lines)| lines.len()).sum::<usize>() > size.height.into() {
            wrapped.retain(|(other, _)| *other != state);
        }
    }
    wrapped.into_iter().flat_map(|(_, lines)| lines).collect()
}

fn step_lines((state, text): &Step, theme: &Theme, width: u16) -> Vec<Line<'static>> {
    let (sign, style) = match state {
        StepState::Done => (theme.signs.yes, theme.text()),
        StepState::Awaited => (theme.signs.arrowheads[1], theme.loud()),
        StepState::Later => (theme.signs.free, theme.label()),
        StepState::Failed => (theme.signs.no, theme.warning()),
    };
    wrap_beside(&format!("{sign} "), text, width)
        .into_iter()
        .map(|line| Line::styled(line, style))
        .collect()
}
