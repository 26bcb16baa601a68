//! Client requests: commands, reads, membership changes and transfers, and when each is answered.

use super::event::{Outcome, Refusal, RequestId, TransferFailure, UnknownReason};
use super::host::Host;
use super::server::{Server, WaitingRequest};
use crate::raft::command::{Command, Serial};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::{LogPosition, wire};
use crate::raft::node::rules::commit::{self, AnswerTime};
use crate::raft::node::{
    Effects, MemberChange, ProposeError, RaftNode, ReadEnd, ReadProof, Role, RuleName,
};
use std::sync::Arc;

impl Server {
    /// Handles a client's command. It is answered now, or once its entry is applied.
    pub fn request<H: Host>(
        &mut self,
        request: RequestId,
        command: &Command<'_>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.request_with_serial(None, request, command, effects, host)
    }

    /// Like [`Self::request`]. With a serial number, the command is applied only once, however often it is retried.
    pub fn request_with_serial<H: Host>(
        &mut self,
        serial: Option<Serial>,
        request: RequestId,
        command: &Command<'_>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.requests(std::iter::once((serial, request, *command)), effects, host)
    }

    /// Handles a batch of commands, which share one save and one message per follower.
    pub fn requests<'a, H: Host>(
        &mut self,
        requests: impl Iterator<Item = (Option<Serial>, RequestId, Command<'a>)>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let mut first_index = None;
        let mut early_answers = Vec::new();
        for (serial, request, command) in requests {
            host.takes_up(request);
            let (may_read, rule_off) = self.may_read_locally();
            if may_read && let Command::Get { key } = command {
                let outcome = match self.store.get(key) {
                    Some(entry) => Outcome::Value(Arc::clone(&entry.value)),
                    None => Outcome::Absent,
                };
                host.answer(request, outcome, rule_off);
                continue;
            }
            if let Some(serial) = serial {
                wire::put_serial(&mut self.payload_buffer, serial);
            }
            wire::put_command(&mut self.payload_buffer, &command);
            let proposal = self.node.append_command(&self.payload_buffer, effects);
            self.payload_buffer.clear();
            // Reported now, so that each entry is attributed to its own request.
            host.decided(&effects.events);
            effects.events.clear();
            let index = self.answer_or_wait(request, proposal, &mut early_answers, host);
            if first_index.is_none() {
                first_index = index;
            }
        }
        let Some(first_index) = first_index else { return Ok(()) };
        self.node.replicate_from(first_index, effects);
        self.carry_out_proposals(early_answers, effects, host)
    }

    /// Handles a membership change. It is answered now, or once the change is applied.
    pub fn change_members<H: Host>(
        &mut self,
        request: RequestId,
        change: MemberChange,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.change_members_with_address(request, change, None, effects, host)
    }

    /// Like [`Self::change_members`], with the address of the server concerned.
    pub(crate) fn change_members_with_address<H: Host>(
        &mut self,
        request: RequestId,
        change: MemberChange,
        address: Option<Arc<str>>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let proposal = self.node.change_members_with_address(change, address, effects);
        self.carry_out_change(request, proposal, effects, host)
    }

    /// Handles a change of the voters by joint consensus. It is answered now, or once `C_new` is applied.
    pub fn change_voters<H: Host>(
        &mut self,
        request: RequestId,
        voters: NodeSet,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let proposal = self.node.change_voters(voters, effects);
        self.carry_out_change(request, proposal, effects, host)
    }

    fn carry_out_change<H: Host>(
        &mut self,
        request: RequestId,
        proposal: Result<LogPosition, ProposeError>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        let mut early_answers = Vec::new();
        let index = self.answer_or_wait(request, proposal, &mut early_answers, host);
        if index.is_none() {
            // It was refused, so there is nothing to carry out.
            return Ok(());
        }
        self.carry_out_proposals(early_answers, effects, host)
    }

    /// Answers a refused request. An accepted one waits for its entry or, with `answer-when-committed` off, goes into
    /// `early_answers`. Returns the entry's index, or `None` if the request was refused.
    fn answer_or_wait(
        &mut self,
        request: RequestId,
        proposal: Result<LogPosition, ProposeError>,
        early_answers: &mut Vec<(Index, RequestId)>,
        host: &mut impl Host,
    ) -> Option<Index> {
        let LogPosition { index, term } = match proposal {
            Ok(position) => position,
            Err(error) => {
                host.answer(request, Outcome::Refused(error.into()), None);
                return None;
            }
        };
        match commit::answer_time(self.node.rules()) {
            AnswerTime::Applied => self.waiting.push_back(WaitingRequest { index, term, request }),
            AnswerTime::Appended => early_answers.push((index, request)),
        }
        Some(index)
    }

    /// Carries out the effects of new entries, and then gives the `early_answers` without waiting for the commit.
    fn carry_out_proposals<H: Host>(
        &mut self,
        early_answers: Vec<(Index, RequestId)>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        let result = self.carry_out(effects, host);
        for (index, request) in early_answers {
            let is_committed = index <= self.node.commit_index();
            let rule_off = if is_committed { None } else { Some(RuleName::AnswerWhenCommitted) };
            host.answer(request, Outcome::Ok, rule_off);
        }
        result
    }

    /// Handles a `ReadIndex` read. A leader answers by its lease, or once it has confirmed that it still leads. With
    /// follower reads on, any other server asks its leader, and `request` must be as
    /// [`RaftNode::read_at_follower`] requires.
    pub fn read<H: Host>(
        &mut self,
        request: RequestId,
        key: &Arc<[u8]>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let (may_read, rule_off) = self.may_read_locally();
        if may_read {
            host.answer(request, self.peek(key, None), rule_off);
            return Ok(());
        }
        if let Some((proof, rule_off)) = self.node.read_by_lease() {
            host.answer(request, self.peek(key, Some(proof)), rule_off);
            return Ok(());
        }
        match self.start_read(request, effects) {
            Ok(()) => self.reads.push_back((request, Arc::clone(key))),
            Err(refusal) => host.answer(request, Outcome::Refused(refusal), None),
        }
        self.carry_out(effects, host)
    }

    fn start_read(&mut self, request: RequestId, effects: &mut Effects) -> Result<(), Refusal> {
        if self.node.role() == Role::Leader || !self.node.settings().follower_reads {
            return Ok(self.node.read(effects)?);
        }
        let has_asked = self.node.read_at_follower(request, effects);
        if has_asked { Ok(()) } else { Err(Refusal::NoReadIndex(None)) }
    }

    /// Whether a read may be answered from the store at once. If so, also returns the disabled rule that normally
    /// forbids it.
    #[inline(always)]
    fn may_read_locally(&self) -> (bool, Option<RuleName>) {
        self.node.rules().judge(|rules| commit::may_read_locally(rules, self.node.role()))
    }

    /// Reads a key from the local store, whether or not this server leads.
    pub fn peek(&self, key: &[u8], proof: Option<ReadProof>) -> Outcome {
        let value = self.store.get(key).map(|entry| Arc::clone(&entry.value));
        Outcome::Seen { value, applied: self.node.applied_index(), proof }
    }

    /// Answers the confirmed reads. Everything that was committed when they began has been applied by now.
    pub(super) fn answer_reads(&mut self, host: &mut impl Host) {
        for (request, end) in self.node.take_ended_reads() {
            self.answer_follower_read(request, end, host);
        }
        while let Some(proof) = self.node.take_read_proof()
            && let Some((request, key)) = self.reads.pop_front()
        {
            host.answer(request, self.peek(&key, Some(proof)), None);
        }
    }

    fn answer_follower_read(&mut self, request: RequestId, end: ReadEnd, host: &mut impl Host) {
        let position = self.reads.iter().position(|(waiting, _)| *waiting == request);
        let Some((_, key)) = position.and_then(|position| self.reads.remove(position)) else {
            return;
        };
        let (outcome, rule_off) = match end {
            ReadEnd::Proved(proof, rule_off) => (self.peek(&key, Some(proof)), rule_off),
            ReadEnd::Refused(leader) => {
                (Outcome::Refused(Refusal::NoReadIndex(Some(leader))), None)
            }
            ReadEnd::Campaigned => (Outcome::Unknown(UnknownReason::Campaigned), None),
            ReadEnd::TermChanged => (Outcome::Unknown(UnknownReason::TermChanged), None),
            ReadEnd::TimedOut => (Outcome::Unknown(UnknownReason::TimedOut), None),
        };
        host.answer(request, outcome, rule_off);
    }

    /// Handles a leadership transfer. It is answered once this server knows the next leader, or has waited an election
    /// timeout for one.
    pub fn transfer<H: Host>(
        &mut self,
        request: RequestId,
        to: NodeId,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        match self.node.transfer(to, effects) {
            Ok(()) => self.transfers.push((request, to)),
            Err(error) => host.answer(request, Outcome::Refused(error.into()), None),
        }
        self.carry_out(effects, host)
    }

    /// Answers and removes the transfers whose outcome is known, or that have ended.
    pub(super) fn answer_transfers(&mut self, host: &mut impl Host) {
        let is_overdue = self.has_overdue_transfer();
        self.transfers.retain(|&(request, target)| {
            let outcome = transfer_outcome(&self.node, target, is_overdue);
            let keeps_waiting = outcome.is_none();
            if let Some(outcome) = outcome {
                host.answer(request, outcome, None);
            }
            keeps_waiting
        });
    }

    /// Whether a request must be answered although the last tick had no effects.
    #[cfg(feature = "sim")]
    pub(crate) fn has_overdue_request(&self) -> bool {
        self.has_overdue_transfer() || self.node.has_ended_read()
    }

    /// Whether a transfer request has timed out while this server knows of no leader.
    pub(crate) fn has_overdue_transfer(&self) -> bool {
        !self.transfers.is_empty()
            && self.node.leader().is_none()
            && self.node.successor_ticks_left() == Some(0)
    }

    /// Answers all waiting commands and reads with "unknown", because the node has stopped leading.
    pub(super) fn answer_all_unknown(&mut self, host: &mut impl Host) {
        for request in self.take_waiting_requests() {
            host.answer(request, Outcome::Unknown(UnknownReason::StoppedLeading), None);
        }
    }

    /// Drops all waiting requests because the process is ending, and returns their outcomes.
    pub fn abort_requests(&mut self) -> impl Iterator<Item = (RequestId, Outcome)> + use<> {
        let requests = self
            .take_waiting_requests()
            .map(|request| (request, Outcome::Unknown(UnknownReason::Crashed)));
        let transfers = std::mem::take(&mut self.transfers)
            .into_iter()
            .map(|(request, _)| (request, Outcome::NotTransferred(TransferFailure::Crashed)));
        requests.chain(transfers)
    }

    /// Removes and returns the waiting commands and reads.
    fn take_waiting_requests(&mut self) -> impl Iterator<Item = RequestId> + use<> {
        let reads = std::mem::take(&mut self.reads).into_iter().map(|(request, _)| request);
        let waiting = std::mem::take(&mut self.waiting).into_iter().map(|waiting| waiting.request);
        waiting.chain(reads)
    }
}

/// The outcome of a leadership transfer to `target`; `None` while its client must keep waiting.
fn transfer_outcome(node: &RaftNode, target: NodeId, is_overdue: bool) -> Option<Outcome> {
    let is_in_progress = node.transferring().is_some_and(|transfer| transfer.to == target);
    match node.leader() {
        None if is_overdue => Some(Outcome::NotTransferred(TransferFailure::Ended)),
        None => None,
        Some(leader) if leader == target => Some(Outcome::Transferred(leader)),
        Some(_) if is_in_progress => None,
        Some(leader) if leader == node.id() => {
            Some(Outcome::NotTransferred(TransferFailure::Ended))
        }
        Some(leader) => Some(Outcome::NotTransferred(TransferFailure::OtherLeads(leader))),
    }
}
