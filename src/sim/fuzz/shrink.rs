//! Shrinks a failing run to a shorter one that fails in the same way.
//!
//! It first removes ever smaller ranges of actions, and then reduces ticks, nodes and settings. Each candidate is run
//! from the start, and the number of runs is bounded, so the result is short but not minimal.

use super::run::{Case, RunResult, run_case};
use super::script::merge_ticks;
use super::trial::{Alarm, StopCondition};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Config;
use crate::sim::cluster::Setup;
use crate::sim::cluster::action::{Action, NetworkAction, NodeSelector};
use crate::sim::play::parse_play;
use crate::sim::play::print::header_text;

/// A case after shrinking.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Shrunk {
    pub case: Case,
    /// The result of running `case`, which still meets the stop condition.
    pub ending: RunResult,
    /// How many runs the shrinking took.
    pub runs: u64,
}

/// Shrinks a case in at most `runs_max` runs. Returns `None` if it does not meet the stop condition.
pub fn shrink(case: &Case, stop: &StopCondition, runs_max: u64) -> Option<Shrunk> {
    let mut shrinker = Shrinker::new(case, stop, runs_max)?;
    loop {
        let previous_case = shrinker.best.case.clone();
        shrinker.inline_convergence();
        shrinker.remove_action_ranges();
        shrinker.reduce_ticks();
        shrinker.narrow_node_actions();
        shrinker.remove_nodes();
        shrinker.move_settings_into_setup();
        shrinker.shorten_header();
        if shrinker.best.case == previous_case || shrinker.is_out_of_runs() {
            return Some(shrinker.best);
        }
    }
}

struct Shrinker<'a> {
    stop: &'a StopCondition,
    runs_max: u64,
    best: Shrunk,
}

impl<'a> Shrinker<'a> {
    /// Runs the case once. `None` if it does not meet the stop condition.
    fn new(case: &Case, stop: &'a StopCondition, runs_max: u64) -> Option<Self> {
        let result = run_case(case, stop);
        result.alarm(stop)?;
        // Leave out the actions that failed, or that came after the run had ended.
        let case = Case { fault_actions: result.fault_actions(), ..case.clone() };
        Some(Self { stop, runs_max, best: Shrunk { case, ending: result, runs: 1 } })
    }

    fn is_out_of_runs(&self) -> bool {
        self.best.runs >= self.runs_max
    }

    /// Runs a candidate, and keeps it if it still raises the alarm. Returns whether it was kept.
    fn try_case(&mut self, case: Case) -> bool {
        if self.is_out_of_runs() {
            return false;
        }
        self.best.runs += 1;
        let result = run_case(&case, self.stop);
        let still_fails = result.alarm(self.stop).is_some();
        if still_fails {
            // Leave out the actions that failed, or that came after the run had ended.
            self.best.case = Case { fault_actions: result.fault_actions(), ..case };
            self.best.ending = result;
        }
        still_fails
    }

    fn faults(&self) -> &[Action] {
        &self.best.case.fault_actions
    }

    fn try_faults(&mut self, faults: Vec<Action>) -> bool {
        let case = Case { fault_actions: faults, ..self.best.case.clone() };
        self.try_case(case)
    }

    /// Turns the actions of the liveness phase into ordinary actions, so that they can be removed one by one. Does
    /// nothing if the failure is a missed liveness goal, which needs that phase.
    fn inline_convergence(&mut self) {
        let is_missed_goal = matches!(self.best.ending.alarm(self.stop), Some(Alarm::Missed(_)));
        if self.best.case.convergence.is_some() && !is_missed_goal {
            let setup = self.best.case.setup.clone();
            let fault_actions = merge_ticks(&self.best.ending.done);
            self.try_case(Case { setup, fault_actions, convergence: None });
        }
    }

    /// Tries to remove each half of the actions, then each quarter, and so on down to single ones.
    fn remove_action_ranges(&mut self) {
        let mut length = self.faults().len().div_ceil(2);
        while length > 0 && !self.is_out_of_runs() {
            let mut from = 0;
            while from < self.faults().len() && !self.is_out_of_runs() {
                let mut faults = self.faults().to_vec();
                let to = (from + length).min(faults.len());
                faults.drain(from..to);
                if !self.try_faults(faults) {
                    from += length;
                }
            }
            length /= 2;
        }
        self.try_faults(merge_ticks(self.faults()));
    }

    /// Shortens each wait for as long as the run still fails: by half, or else by one tick.
    fn reduce_ticks(&mut self) {
        for index in 0..self.faults().len() {
            while let Some(Action::Tick(ticks)) = self.faults().get(index)
                && *ticks > 1
            {
                let ticks = *ticks;
                let is_reduced =
                    self.try_ticks(index, ticks / 2) || self.try_ticks(index, ticks - 1);
                if !is_reduced {
                    break;
                }
            }
        }
    }

    fn try_ticks(&mut self, index: usize, ticks: u64) -> bool {
        let mut faults = self.faults().to_vec();
        faults[index] = Action::Tick(ticks);
        self.try_faults(faults)
    }

    /// Narrows actions on several nodes to the nodes that matter.
    fn narrow_node_actions(&mut self) {
        for index in 0..self.faults().len() {
            let Some(Action::Node(selector, action)) = self.faults().get(index).cloned() else {
                continue;
            };
            let mut nodes = match selector {
                NodeSelector::These(nodes) => nodes,
                NodeSelector::All => NodeSet::first(self.best.case.setup.nodes).iter().collect(),
                NodeSelector::Live | NodeSelector::Leader => continue,
            };
            for node in nodes.clone() {
                let other_nodes: Vec<_> =
                    nodes.iter().copied().filter(|other| *other != node).collect();
                let mut faults = self.faults().to_vec();
                // A successful candidate may have shifted the actions.
                let Some(Action::Node(selector, current_action)) = faults.get_mut(index) else {
                    break;
                };
                if other_nodes.is_empty() || *current_action != action {
                    break;
                }
                *selector = NodeSelector::These(other_nodes.clone());
                if self.try_faults(faults) {
                    nodes = other_nodes;
                }
            }
        }
    }

    /// Removes the last node for as long as the run still fails.
    fn remove_nodes(&mut self) {
        while self.best.case.setup.nodes > 1 {
            let mut case = self.best.case.clone();
            let removed_node = NodeId(case.setup.nodes);
            case.setup.nodes -= 1;
            let nodes = case.setup.nodes;
            case.fault_actions.retain(|action| !has_filter_on_missing_node(action, nodes));
            if let Some(convergence) = &mut case.convergence {
                convergence.core.remove(removed_node);
                let majority = Config { voters: NodeSet::first(nodes) }.majority();
                if convergence.core.len() < majority {
                    return;
                }
            }
            if !self.try_case(case) {
                return;
            }
        }
    }

    /// Moves leading `set` actions into the set-up.
    fn move_settings_into_setup(&mut self) {
        while let Some(Action::Set(setting)) = self.faults().first() {
            let mut case = self.best.case.clone();
            case.fault_actions.remove(0);
            let Setup { node, network, sync_ticks, .. } = &mut case.setup;
            setting.put_into(node, network, sync_ticks);
            if !self.try_case(case) {
                return;
            }
        }
    }

    /// Removes header lines, first all settings at once and then line by line. That restores default settings, and
    /// switches rules back on.
    fn shorten_header(&mut self) {
        self.try_without_lines(&|line| line.starts_with("set "));
        for line in self.header().lines().filter(|line| !line.starts_with("cluster ")) {
            self.try_without_lines(&|other| other == line);
        }
    }

    fn header(&self) -> String {
        header_text(None, None, &self.best.case.setup)
    }

    fn try_without_lines(&mut self, is_removed: &dyn Fn(&str) -> bool) {
        let header = self.header();
        let remaining_lines: Vec<_> = header.lines().filter(|line| !is_removed(line)).collect();
        if remaining_lines.len() == header.lines().count() {
            return;
        }
        // Settings constrain each other, so the shorter header may be invalid.
        if let Ok(play) = parse_play(&remaining_lines.join("\n")) {
            let mut case = self.best.case.clone();
            // The header text does not include the disk flaw, so copy it.
            let disk_flaw = case.setup.disk_flaw;
            // The user chose whether to pipeline, and the play should show the protocol that was tested.
            let rules = play.setup.rules.with_pipelining(case.setup.rules.is_pipelining());
            case.setup = Setup { rules, disk_flaw, ..play.setup };
            self.try_case(case);
        }
    }
}

/// Whether the action has a message filter that names a node beyond the first `nodes`. Only such actions need removing:
/// any other action on a missing node fails, and is dropped automatically.
fn has_filter_on_missing_node(action: &Action, nodes: u64) -> bool {
    let Action::Network(
        NetworkAction::Hold(filter)
        | NetworkAction::Lose(filter)
        | NetworkAction::Release(Some(filter))
        | NetworkAction::Keep(Some(filter)),
    ) = action
    else {
        return false;
    };
    [filter.link.from, filter.link.to].into_iter().flatten().any(|node| node.0 > nodes)
}
