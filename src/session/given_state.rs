//! Converts between a run and given logs: captures the current moment, and opens a run that starts in a given state.

use super::{OpenPlay, Simulation};
use crate::raft::ids::Index;
use crate::sim::cluster::{ClusterView, NodeView, Setup};
use crate::sim::explain::conflict::partition_point;
use crate::sim::explain::logs::{Answers, GivenEntry, Logs};
use crate::sim::history::{History, Moment};
use crate::sim::play::statement::Play;

/// Opens a play of presets and faults, and runs it to its end.
pub(crate) fn open(play: Play) -> Simulation {
    let mut simulation =
        Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play));
    while simulation.queue_next_statement() {
        simulation.run_until_idle();
    }
    simulation
}

/// The play of a run that began with the user's own logs, or with an edited moment.
pub(crate) fn start_play(simulation: &Simulation) -> Option<&Play> {
    let (OpenPlay { play, .. }, _) = simulation.play()?;
    let is_generated =
        matches!(play.title.as_deref(), Some(Answers::TITLE | Answers::WHAT_IF_TITLE));
    (is_generated && !simulation.narrator().has_pages() && !simulation.narrator().is_saved_run())
        .then_some(play)
}

/// The logs that the user gave, if the run is exactly in their state.
pub(crate) fn own_logs(simulation: &Simulation) -> Option<&Logs> {
    let logs = simulation.own_logs.as_ref()?;
    let narrator = simulation.narrator();
    let is_in_state = if logs.has_faults() && start_play(simulation).is_some() {
        narrator.is_in_play() && narrator.next_statement().is_none()
    } else {
        simulation.history().is_at_start()
    };
    is_in_state.then_some(logs)
}

/// The state of the cluster now. The error says why given logs cannot express it.
pub(crate) fn current_logs(simulation: &Simulation) -> Result<Logs, String> {
    Logs::check_limits(simulation.view())?;
    let compacted = compacted_entries(simulation.history()).unwrap_or_default();
    Logs::of_moment(simulation.view(), &compacted)
        .ok_or_else(|| "the entries that a snapshot has replaced are no longer known".to_owned())
}

/// The seed, and the settings and rules that apply now.
pub(crate) fn current_setup(view: ClusterView<'_>) -> Setup {
    if view.is_replay() {
        return Setup::default();
    }
    Setup {
        network: view.network().settings(),
        sync_ticks: view.sync_ticks(),
        rules: view.rules().with_preset_leader(None),
        presets: Vec::new(),
        ..view.setup().clone()
    }
}

/// Recovers the entries that snapshots have replaced, from the step before each was first compacted.
fn compacted_entries(history: &History) -> Option<Vec<GivenEntry>> {
    let compacted = |view: ClusterView<'_>| view.nodes().map(|it| it.log().base().index.0).max();
    let run_at = |steps| history.run_at(Moment { steps, ..history.here() }).ok();
    let mut entries = Vec::new();
    while Some(entries.len() as u64) < compacted(history.view()) {
        let known = entries.len() as u64;
        let steps = partition_point(0..history.here().steps, |steps| {
            run_at(steps).is_none_or(|run| compacted(run.view()) <= Some(known))
        });
        let before = run_at(steps.checked_sub(1)?)?;
        // The most up-to-date log has every committed entry.
        let log = before
            .view()
            .nodes()
            .map(NodeView::log)
            .max_by_key(|it| (it.last().term, it.last_index()))?;
        for index in known + 1..=compacted(run_at(steps)?.view())? {
            entries.push(GivenEntry::of(log.entry(Index(index))?));
        }
    }
    Some(entries)
}
