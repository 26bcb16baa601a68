//! Converts between a run and given logs: captures the current moment, and opens a run that starts in a given state.

use super::course::shipped::OpenPlay;
use super::parts::facts::facts_of;
use super::simulation::Simulation;
use crate::sim::cluster::{ClusterView, Setup};
use crate::sim::exam::{Analysis, GivenEntry, Logs, RunFacts};
use crate::sim::history::{History, Moment};
use crate::sim::play::statement::Play;
use std::collections::BTreeMap;

/// Opens a play of presets and faults, and runs it to its end.
pub(crate) fn open(play: Play) -> Simulation {
    let mut simulation =
        Simulation::open(OpenPlay::new(play.title.clone().unwrap_or_default(), play));
    run_to_given_state(&mut simulation);
    simulation
}

/// Causes the crashes and cuts of a play that starts in a given state.
pub(crate) fn run_to_given_state(simulation: &mut Simulation) {
    while simulation.queue_next_statement() {
        simulation.run_until_idle();
    }
}

/// The logs that the user gave, if the run is exactly in their state.
pub(crate) fn own_logs(simulation: &Simulation) -> Option<&Logs> {
    let logs = simulation.own_logs.as_ref()?;
    let narrator = simulation.narrator();
    let is_in_state = if logs.has_faults() && narrator.start_play().is_some() {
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

/// What the run says about its [`current_logs`], including how its leaders repair them.
pub(crate) fn facts_with_repairs(simulation: &Simulation, logs: &Logs) -> RunFacts {
    let view = simulation.view();
    let takeover =
        if view.is_replay() { simulation.servers().takeover_actions() } else { Vec::new() };
    RunFacts::of(&simulation.facts(), logs).with_repairs(view, &takeover)
}

/// Starts to analyse the state that a line of crashes and cuts would lead to. `logs` are the [`current_logs`].
pub(crate) fn analysis_after(simulation: &Simulation, logs: &Logs, line: &str) -> Option<Analysis> {
    let copy = simulation.copy_after(line)?;
    let most_compacted = simulation.view().nodes().max_by_key(|node| node.log().base().index)?;
    let logs = Logs::of_moment(copy.view(), &logs.log(most_compacted.id()).entries)?;
    let run = RunFacts::of_copy(&facts_of(&copy), &logs);
    Some(Analysis::in_run(logs, run))
}

/// The seed, and the settings and rules that apply now.
pub(crate) fn current_setup(view: ClusterView<'_>) -> Setup {
    if view.is_replay() {
        return Setup::default();
    }
    Setup {
        network: view.network().settings(),
        sync_ticks: view.sync_ticks(),
        rules: view.rules(),
        presets: Vec::new(),
        ..view.setup().clone()
    }
}

/// Recovers the entries that snapshots have replaced. Each was committed in some log before it was compacted, so the
/// history is bisected until such a moment has been seen for all of them.
fn compacted_entries(history: &History) -> Option<Vec<GivenEntry>> {
    let first_kept = |view: ClusterView<'_>| view.nodes().map(|it| it.log().first_index().0).max();
    let compacted = 1..first_kept(history.view())?;
    let mut found = BTreeMap::new();
    // Each search has the run just before its steps, if that is known.
    let mut searches = vec![(0..history.here().steps, compacted.clone(), None)];
    while let Some((steps, indexes, start)) = searches.pop() {
        if steps.is_empty() || indexes.clone().all(|index| found.contains_key(&index)) {
            continue;
        }
        let middle = steps.start.midpoint(steps.end);
        let moment = Moment { steps: middle, ..history.here() };
        let waypoint = history.waypoint_at(moment, start.as_ref()).ok()?;
        let run = &waypoint.run;
        for node in run.view().nodes() {
            for entry in node.log().iter().take_while(|entry| entry.index <= node.commit_index()) {
                found.entry(entry.index.0).or_insert_with(|| GivenEntry::of(entry));
            }
        }
        let boundary = first_kept(run.view())?.clamp(indexes.start, indexes.end);
        searches.push((steps.start..middle, indexes.start..boundary, start));
        searches.push((middle + 1..steps.end, boundary..indexes.end, Some(waypoint)));
    }
    compacted.map(|index| found.remove(&index)).collect()
}
