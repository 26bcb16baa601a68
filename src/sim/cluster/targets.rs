//! Selector resolution: the nodes and messages that an action targets in the current state.

use super::action::{MessageChoice, MessageFilter, NodeSelector, Pick};
use super::cluster::Cluster;
use super::plan::{Absence, ActionError};
use super::step::{NoEffect, StepError};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::transport::InFlight;

impl Cluster {
    /// Returns the selected nodes. If there are none, pushes the reason to `remarks`.
    pub(crate) fn select_nodes(
        &self,
        selector: &NodeSelector,
        remarks: &mut Vec<NoEffect>,
    ) -> Result<NodeSet, ActionError> {
        let (selected, remark_if_empty) = match selector {
            NodeSelector::These(nodes) => {
                self.check_nodes(nodes).map_err(ActionError::Step)?;
                return Ok(nodes.iter().copied().collect());
            }
            NodeSelector::All => (self.members.nodes(), NoEffect::NobodyLive),
            NodeSelector::Live => {
                let live = self.members.values().filter(|member| member.is_up());
                (live.map(|member| member.id).collect(), NoEffect::NobodyLive)
            }
            NodeSelector::Leader => (self.leader().into_iter().collect(), NoEffect::NoLeader),
        };
        if selected.is_empty() {
            remarks.push(remark_if_empty);
        }
        Ok(selected)
    }

    /// Checks that all of these nodes exist.
    pub(super) fn check_nodes(&self, nodes: &[NodeId]) -> Result<(), StepError> {
        match nodes.iter().find(|node| !self.members.nodes().contains(**node)) {
            Some(unknown) => Err(StepError::NoSuchNode(*unknown)),
            None => Ok(()),
        }
    }

    /// The selected messages, in send order; never empty.
    pub(super) fn select_messages(
        &self,
        choice: MessageChoice,
        pick: Pick,
    ) -> Result<Vec<&InFlight>, ActionError> {
        let flights = &self.network.flights;
        let is_match = |flight: &&InFlight| match choice {
            MessageChoice::Number(number) => flight.number == number,
            MessageChoice::On(filter) => filter.matches_envelope(&flight.envelope),
        };
        let selected: Vec<_> = match pick {
            Pick::First => flights.iter().find(is_match).into_iter().collect(),
            Pick::Last => flights.iter().rev().find(is_match).into_iter().collect(),
            Pick::All => flights.iter().filter(is_match).collect(),
        };
        if selected.is_empty() { Err(self.no_such_message(choice)) } else { Ok(selected) }
    }

    /// The error for a missing message, with the reason if the servers' state shows one.
    fn no_such_message(&self, choice: MessageChoice) -> ActionError {
        if let MessageChoice::On(filter) = choice
            && let Some(absence) = self.explain_absence(filter)
        {
            return ActionError::Absent(filter, absence);
        }
        ActionError::NoSuchMessage(choice)
    }

    fn explain_absence(&self, filter: MessageFilter) -> Option<Absence> {
        for node in self.view().nodes() {
            if node.outbox().any(|envelope| filter.matches_envelope(envelope)) {
                return Some(Absence::Unsynced(node.id()));
            }
        }
        let sender = self.members.values().find(|member| filter.link.from == Some(member.id))?;
        if sender.is_up() { None } else { Some(Absence::SenderDown(sender.id)) }
    }
}
