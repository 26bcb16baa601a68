//! Builds the clients' requests of a picture: which of them are shown, and what each waits for.

use crate::raft::log::{Entry, LogPosition};
use crate::raft::node::Role;
use crate::raft::node::event::ReadHold;
use crate::session::RequestRecord;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::Outcome;
use crate::tui::toolkit::picture::{Answer, ClientRequest, Obstacle, RequestState, Wait};
use crate::tui::view_model::View;

/// How many ticks an answer stays visible: three seconds at the default speed.
const ANSWER_TICKS: u64 = 12;

impl<'a> View<'a> {
    /// The requests to show, and how many others are waiting.
    pub(super) fn requests(&self) -> (Vec<ClientRequest<'a>>, usize) {
        let records = self.shown_requests();
        let is_unlisted =
            |record: &&RequestRecord| records.iter().all(|shown| shown.id != record.id);
        let unlisted_count = self.pending_requests().filter(is_unlisted).count();
        let request = |record: &&'a RequestRecord| ClientRequest {
            id: record.id,
            what: &record.what,
            server: record.node,
            state: self.shown_request_state(record),
            retry_of: record.retry_of,
        };
        (records.iter().map(request).collect(), unlisted_count)
    }

    /// The [recent requests](Self::recent_requests), without an outcome that could be mistaken for a question's answer.
    pub(crate) fn shown_requests(&self) -> Vec<&'a RequestRecord> {
        let mut records = self.recent_requests();
        if !self.shows().answered_requests {
            records.retain(|it| matches!(it.outcome, None | Some((Outcome::Unknown(_), _))));
        }
        records
    }

    /// Most important first: the one that changed last, then the one that has waited longest.
    pub(crate) fn recent_requests(&self) -> Vec<&'a RequestRecord> {
        let mut pending = self.pending_requests();
        let newest = pending.next_back();
        let oldest = pending.next();
        let order = match self.simulation.requests().last_answer() {
            Some((answered, has_newer_request))
                if self.sees_request(answered) && self.is_recently_answered(answered) =>
            {
                // On slow links, a load always has a write pending, which would hide how long its writes take.
                let has_slow_load =
                    self.cluster.load().is_some() && self.cluster.network().has_latency();
                if has_newer_request && !has_slow_load {
                    [newest, oldest, Some(answered)]
                } else {
                    [Some(answered), oldest, newest]
                }
            }
            // The last change was an answer that is not shown.
            Some((_, has_newer_request)) if !has_newer_request => [oldest, newest, None],
            _ => [newest, oldest, None],
        };
        let mut records: Vec<_> = order.into_iter().flatten().collect();
        // A retry is read together with the request that it repeats.
        let earlier = records.first().and_then(|it| self.simulation.requests().get(it.retry_of?));
        if let Some(earlier) = earlier.filter(|it| self.sees_request(it)) {
            records.retain(|it| it.id != earlier.id);
            records.insert(1, earlier);
        }
        records
    }

    fn pending_requests(&self) -> impl DoubleEndedIterator<Item = &'a RequestRecord> {
        let records = self.simulation.requests().iter();
        records.filter(|record| record.outcome.is_none() && self.sees_request(record))
    }

    /// A single server does not know about requests to other servers.
    fn sees_request(&self, record: &RequestRecord) -> bool {
        self.shows().viewpoint.is_none() || record.node.is_some_and(|node| self.sees(node))
    }

    fn is_recently_answered(&self, record: &RequestRecord) -> bool {
        let Some((_, answer_tick)) = &record.outcome else { return false };
        answer_tick.0 + ANSWER_TICKS > self.cluster.now().0
            || self.retry_on_offer().is_some_and(|it| it.id == record.id)
    }

    /// Like [`Self::request_state`], without a reason that would give an answer away.
    pub(crate) fn shown_request_state<'r>(&self, record: &'r RequestRecord) -> RequestState<'r> {
        if record.outcome.is_none() && !self.shows().explanations {
            return RequestState::Waiting(None);
        }
        self.request_state(record)
    }

    pub(crate) fn request_state<'r>(&self, record: &'r RequestRecord) -> RequestState<'r> {
        let Some((outcome, tick)) = &record.outcome else { return self.pending_state(record) };
        RequestState::Answered(Answer {
            outcome,
            ticks: tick.0.saturating_sub(record.asked.0),
            is_stale: self.judges_answers() && record.replacing_write().is_some(),
            // From one server's viewpoint, retries at other servers are hidden.
            has_answered_retry: matches!(outcome, Outcome::Unknown(_))
                && self.shows().viewpoint.is_none()
                && self.simulation.requests().has_answered_retry(record),
            is_lost: record.is_answer_lost && outcome.is_sent() && self.shows().viewpoint.is_none(),
        })
    }

    fn pending_state(&self, record: &RequestRecord) -> RequestState<'static> {
        let Some(node) = record.node.and_then(|node| self.cluster.node(node)) else {
            return RequestState::Waiting(None);
        };
        if let Some(entry) = record.entry {
            // A change of the voters waits for `C_old,new`, and then for `C_new`.
            let awaited = node.waiting().find(|(id, _)| *id == record.id).and_then(|(_, it)| it);
            let entry = LogPosition { index: awaited.unwrap_or(entry.index), ..entry };
            return match self.obstacle(node, entry) {
                Some(obstacle) => RequestState::Stuck(obstacle),
                None => RequestState::Waiting(self.wait_of_entry(node, entry)),
            };
        }
        RequestState::Waiting(if node.is_paused() {
            Some(Wait::Resumption)
        } else if let Some(hold) = node.read_hold(record.id) {
            Some(self.wait_of_read(node, hold))
        } else if let Request::Transfer { to } = record.what {
            Some(Wait::Takeover(to))
        } else {
            None
        })
    }

    /// Why the server that took a request cannot answer it. `None` if replication is merely in progress.
    fn obstacle(&self, server: NodeView<'_>, position: LogPosition) -> Option<Obstacle> {
        let facts = &self.facts;
        let is_leader = server.role() == Some(Role::Leader);
        if is_leader && server.is_paused() {
            return Some(Obstacle::Paused);
        }
        let entry = entry_at(server, position)?;
        if entry.index <= server.commit_index() {
            None
        } else if facts.is_committed(entry) {
            Some(Obstacle::CommitUnknown)
        } else if is_leader && facts.can_count(server, entry.index) {
            None
        } else if is_leader && !facts.reached(server).is_enough() {
            Some(self.obstacle_without_majority(server, entry))
        } else if facts.conflicts_up_to(server, entry) {
            Some(Obstacle::Conflict)
        } else if facts.is_stale_leader(server) {
            Some(Obstacle::StaleLeader)
        } else {
            is_leader.then_some(Obstacle::HigherTerm)
        }
    }

    fn obstacle_without_majority(&self, leader: NodeView<'_>, entry: Entry<'_>) -> Obstacle {
        let facts = &self.facts;
        if facts.copies(entry, Some(leader)).is_enough() {
            Obstacle::Unconfirmed
        } else if facts.is_stale_leader(leader) {
            Obstacle::StaleLeader
        } else if let Some(sets) = facts.reached(leader).lacking() {
            Obstacle::NoMajorityOf(sets)
        } else if facts.is_in_minority(leader) {
            Obstacle::Minority
        } else {
            Obstacle::OneWay(self.cut_off(leader))
        }
    }

    fn wait_of_read(&self, node: NodeView<'_>, hold: ReadHold) -> Wait {
        match hold {
            ReadHold::Index { leader } => Wait::ReadIndex(leader),
            ReadHold::Apply { index, .. } => Wait::AppliedUpTo(index),
            ReadHold::Round { round, commit } => match self.facts.replies(node, round) {
                Some(replies) => {
                    Wait::Confirmations { confirmations: self.count(replies), read_index: commit }
                }
                None => Wait::FirstCommit,
            },
            ReadHold::OwnTerm { .. } => Wait::FirstCommit,
        }
    }

    /// `server` took the request. `None` if no log has the entry any more.
    fn wait_of_entry(&self, server: NodeView<'_>, position: LogPosition) -> Option<Wait> {
        let mut nodes = std::iter::once(server).chain(self.cluster.nodes());
        let entry = nodes.find_map(|node| entry_at(node, position))?;
        if self.facts.is_committed(entry) {
            return Some(Wait::Application);
        }
        let leader = if server.role() == Some(Role::Leader) { Some(server) } else { None };
        let copies = self.facts.copies(entry, leader);
        if copies.is_enough() {
            return Some(Wait::Replies);
        }
        let has_uncounted = self.facts.held(entry) != copies.counted();
        Some(Wait::Copies { copies: self.count(copies), has_uncounted })
    }
}

fn entry_at(node: NodeView<'_>, position: LogPosition) -> Option<Entry<'_>> {
    node.log().entry(position.index).filter(|entry| entry.term == position.term)
}
