//! Detects a second run in the same file. The other checks would mistake it for servers that have lost their state.

use super::TraceFacts;
use super::logs::Position;
use super::sent_messages::TracedRequest;
use crate::judge::record::{NameId, RequestKind, Term, TraceLine};
use std::collections::BTreeSet;

/// If this many servers restart in a row and the first election is repeated, a second run with fewer servers may have
/// begun.
const SMALLEST_CLUSTER: usize = 3;

#[derive(Debug, Default)]
pub struct Runs {
    /// The term and the log of the first vote request.
    first_campaign: Option<(Term, Position)>,
    /// The first restart since a leader last sent a request. Restarts before `first_campaign` do not count.
    first_restart: Option<TraceLine>,
    /// The servers that have restarted since the last request of any kind.
    restarted_together: BTreeSet<NameId>,
    has_had_leader: bool,
    /// Whether a server that has started since `first_restart` has asked for votes with the term and log of
    /// `first_campaign`.
    repeats_first_election: bool,
}

impl TraceFacts {
    /// Whether the next lines may still show that a second run has begun. A verdict waits for that.
    pub fn may_be_second_run(&self) -> bool {
        self.runs.repeats_first_election
    }

    pub(super) fn watch_start_for_second_run(&mut self, id: NameId, is_restart: bool) {
        if is_restart && self.runs.first_campaign.is_some() {
            self.runs.first_restart.get_or_insert(self.line);
            self.runs.restarted_together.insert(id);
        }
        if self.has_cluster_started_over() {
            self.report_second_run();
        }
    }

    pub(super) fn watch_request_for_second_run(&mut self, request: &TracedRequest) {
        let restarts_in_a_row = std::mem::take(&mut self.runs.restarted_together).len();
        if request.kind != RequestKind::Vote {
            self.runs.has_had_leader = true;
            self.runs.first_restart = None;
            self.runs.repeats_first_election = false;
            return;
        }
        let campaign = (request.term, request.named_entry);
        let repeats_first_campaign = self.runs.first_campaign == Some(campaign);
        self.runs.first_campaign.get_or_insert(campaign);
        let Some(first_restart) = self.runs.first_restart else { return };
        // Until there is a leader, a server may simply be late for the first election.
        let sender = &self.servers[&request.from];
        let has_forgotten_term = sender.highest_sent.term >= request.term
            && sender.restart_after(sender.highest_sent.line).is_some();
        if repeats_first_campaign && (self.runs.has_had_leader || has_forgotten_term) {
            self.runs.repeats_first_election |= sender.has_started_since(first_restart);
            let have_restarted_together =
                restarts_in_a_row >= self.servers.len().min(SMALLEST_CLUSTER);
            if self.has_cluster_started_over() || have_restarted_together {
                self.report_second_run();
            }
        }
    }

    /// Whether every server has restarted, and one of them has repeated the first election.
    fn has_cluster_started_over(&self) -> bool {
        let Some(first_restart) = self.runs.first_restart else { return false };
        self.runs.repeats_first_election
            && self.servers.values().all(|server| server.has_started_since(first_restart))
    }

    fn report_second_run(&mut self) {
        if let Some(first_restart) = self.runs.first_restart {
            let why = "the servers start again here and begin with the first term. Either they saved nothing, or a \
                       second run begins; give each run a file of its own";
            self.coverage.record_unclear(first_restart, why.to_owned());
        }
    }
}
