//! What clients ask of a server: what is answered at once, and what waits for an entry, a proof or another leader.

use super::event::{Outcome, RequestId, TransferDoubt, UnknownReason};
use super::host::Host;
use super::server::{Server, Waiting};
use crate::command::{Command, Serial};
use crate::ids::{Index, NodeId};
use crate::log::{LogPosition, wire};
use crate::node::rules::commit::{self, AnswerTime};
use crate::node::{Effects, MemberChange, NotTaken, ReadProof, RuleName};
use std::sync::Arc;

impl Server {
    /// A client's request. It is answered now, or once its entry is applied.
    pub fn request<H: Host>(
        &mut self,
        request: RequestId,
        command: &Command<'_>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.request_of(None, request, command, effects, host)
    }

    /// The same, and where a client session numbers its commands, which one it is: it is done once, however often it is
    /// asked for.
    pub fn request_of<H: Host>(
        &mut self,
        serial: Option<Serial>,
        request: RequestId,
        command: &Command<'_>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.requests(std::iter::once((serial, request, *command)), effects, host)
    }

    /// Requests that arrive together: one save and one message to each follower are for all their entries.
    pub fn requests<'a, H: Host>(
        &mut self,
        requests: impl Iterator<Item = (Option<Serial>, RequestId, Command<'a>)>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let (mut first, mut early) = (None, Vec::new());
        for (serial, request, command) in requests {
            host.takes_up(request);
            let rules = self.node.rules();
            let (may_read, off) =
                rules.judge(|rules| commit::may_read_locally(rules, self.node.role()));
            if let (Command::Get { key }, true) = (command, may_read) {
                let found = self.store.get(key).map(|bound| Outcome::Value(bound.value.clone()));
                host.answer(request, found.unwrap_or(Outcome::Absent), off);
                continue;
            }
            if let Some(serial) = serial {
                wire::put_serial(&mut self.payload, serial);
            }
            wire::put_command(&mut self.payload, &command);
            let taken = self.node.take(&self.payload, effects);
            self.payload.clear();
            // Each is the cause of its own entry.
            host.decided(&effects.events);
            effects.events.clear();
            if let Some(index) = self.answer_in_time(request, taken, &mut early, host) {
                first.get_or_insert(index);
            }
        }
        let Some(first) = first else { return Ok(()) };
        self.node.replicate_from(first, effects);
        self.carry_out_taken(early, effects, host)
    }

    /// A client's request to change the members. It is answered now, or once the change is applied.
    pub fn change_members<H: Host>(
        &mut self,
        request: RequestId,
        change: MemberChange,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.change_members_at(request, change, None, effects, host)
    }

    /// The same, with the address of the server that the change is about.
    pub(crate) fn change_members_at<H: Host>(
        &mut self,
        request: RequestId,
        change: MemberChange,
        address: Option<Arc<str>>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let proposed = self.node.change_members_at(change, address, effects);
        let mut early = Vec::new();
        match self.answer_in_time(request, proposed, &mut early, host) {
            Some(_) => self.carry_out_taken(early, effects, host),
            None => Ok(()),
        }
    }

    /// Answers a request that is refused; one whose entry is in the log waits for that, or is `early`. Gives the place
    /// of the entry.
    fn answer_in_time(
        &mut self,
        request: RequestId,
        taken: Result<LogPosition, NotTaken>,
        early: &mut Vec<(Index, RequestId)>,
        host: &mut impl Host,
    ) -> Option<Index> {
        let LogPosition { index, term } = match taken {
            Ok(taken) => taken,
            Err(why) => {
                host.answer(request, Outcome::Refused(why.into()), None);
                return None;
            }
        };
        match commit::answer_time(self.node.rules()) {
            AnswerTime::Applied => self.waiting.push_back(Waiting { index, term, request }),
            AnswerTime::Appended => early.push((index, request)),
        }
        Some(index)
    }

    /// Carries out what followed from entries that were taken; answers who does not wait for these to be committed.
    fn carry_out_taken<H: Host>(
        &mut self,
        early: Vec<(Index, RequestId)>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        let done = self.carry_out(effects, host);
        for (index, request) in early {
            let is_early = self.node.commit_index() < index;
            let off = is_early.then_some(RuleName::AnswerWhenCommitted);
            host.answer(request, Outcome::Ok, off);
        }
        done
    }

    /// A client's request to read without an entry. It is answered once the node has proved that it still leads.
    pub fn read<H: Host>(
        &mut self,
        request: RequestId,
        key: &Arc<[u8]>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        effects.clear();
        let rules = self.node.rules();
        let (may_read, off) =
            rules.judge(|rules| commit::may_read_locally(rules, self.node.role()));
        if may_read {
            host.answer(request, self.peek(key, None), off);
            return Ok(());
        }
        match self.node.read(effects) {
            Ok(()) => self.reads.push((request, Arc::clone(key))),
            Err(why) => host.answer(request, Outcome::Refused(why.into()), None),
        }
        self.carry_out(effects, host)
    }

    /// What the store has under a key, whoever leads.
    pub fn peek(&self, key: &[u8], proof: Option<ReadProof>) -> Outcome {
        let value = self.store.get(key).map(|bound| Arc::clone(&bound.value));
        Outcome::Seen { value, applied: self.node.applied_index(), proof }
    }

    /// Answers the reads that are proved by now; all that was committed when they began is applied.
    #[inline(never)]
    pub(super) fn answer_reads(&mut self, host: &mut impl Host) {
        while !self.reads.is_empty()
            && let Some(proof) = self.node.take_read_proof()
        {
            let (request, key) = self.reads.remove(0);
            host.answer(request, self.peek(&key, Some(proof)), None);
        }
    }

    /// A client's request to hand leadership over. It is answered once this server knows the next leader, or has
    /// waited an election timeout for one.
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
            Err(why) => host.answer(request, Outcome::Refused(why.into()), None),
        }
        self.carry_out(effects, host)
    }

    /// Answers who waits for another leader as soon as the node knows one, or hands over no more.
    #[inline(never)]
    pub(super) fn answer_transfers(&mut self, host: &mut impl Host) {
        let (leader, transfer) = (self.node.leader(), self.node.transferring());
        let is_overdue = self.has_overdue_transfer();
        self.transfers.retain(|(request, to)| {
            let outcome = match leader {
                Some(leader) if leader == *to => Outcome::Transferred(leader),
                None if is_overdue => Outcome::NotTransferred(TransferDoubt::Ended),
                None => return true,
                Some(_) if transfer.is_some_and(|transfer| transfer.to == *to) => return true,
                Some(leader) if leader == self.node.id() => {
                    Outcome::NotTransferred(TransferDoubt::Ended)
                }
                Some(leader) => Outcome::NotTransferred(TransferDoubt::OtherLeads(leader)),
            };
            host.answer(*request, outcome, None);
            false
        });
    }

    /// Whether the client of a transfer has waited long enough to hear of the next leader.
    pub(crate) fn has_overdue_transfer(&self) -> bool {
        !self.transfers.is_empty()
            && self.node.leader().is_none()
            && self.node.successor_ticks_left() == Some(0)
    }

    /// The node leads no more: who waits for an entry hears "unknown".
    #[inline(never)]
    pub(super) fn answer_unknown(&mut self, host: &mut impl Host) {
        for request in self.stop_waiting() {
            host.answer(request, Outcome::Unknown(UnknownReason::StoppedLeading), None);
        }
    }

    /// The process ends: forgets everybody who waits, and gives what they hear.
    pub fn end(&mut self) -> impl Iterator<Item = (RequestId, Outcome)> + use<> {
        let lost = Outcome::Unknown(UnknownReason::Crashed);
        let waiting = self.stop_waiting().map(move |request| (request, lost.clone()));
        let transfers = std::mem::take(&mut self.transfers).into_iter();
        let lost = Outcome::NotTransferred(TransferDoubt::Crashed);
        waiting.chain(transfers.map(move |(request, _)| (request, lost.clone())))
    }

    /// Forgets who waits for an entry, and gives their requests: nobody here can say any more what will come of them.
    fn stop_waiting(&mut self) -> impl Iterator<Item = RequestId> + use<> {
        let reads = std::mem::take(&mut self.reads).into_iter().map(|(request, _)| request);
        let waiting = std::mem::take(&mut self.waiting).into_iter().map(|waiting| waiting.request);
        waiting.chain(reads)
    }
}
