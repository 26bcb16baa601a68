//! Judges the clients' requests: their answers, and what they wait for. [`super::super::clients`] tries on a copy of the run
//! whether a write is really stuck.

use super::super::super::joint::NOT_APPENDED;
use super::super::super::state::{IndexReply, Role, Server, Verdict};
use super::super::judge;
use super::super::truth::{ids, image};
use super::{Judge, Viewer, same};
use granary::cluster::event::Outcome;
use granary::ids::{Index, Term};
use granary::log::LogPosition;
use granary::play::requests::REQUESTS_MAX;
use granary::tui::toolkit::picture::{Answer, ClientRequest, Obstacle, RequestState, Wait};

pub const KINDS: &[&str] = &["answer", "waiting write", "waiting read", "stuck write"];

impl Judge<'_> {
    pub(super) fn requests(&mut self) -> Verdict {
        let mut waiting_count = self.picture.unlisted_requests;
        for request in &self.picture.requests {
            self.request(request).map_err(|why| format!("{request:?}: {why}"))?;
            waiting_count += usize::from(!matches!(request.state, RequestState::Answered(_)));
        }
        let last = self.run.view().last_request().0;
        let is_shown =
            |(id, server): &(&u64, &u64)| **id + REQUESTS_MAX as u64 > last && self.sees(**server);
        let expected = self.truth.waiting.iter().filter(is_shown).count();
        same("the number of waiting requests", &waiting_count, &expected)
    }

    fn request(&mut self, request: &ClientRequest<'_>) -> Verdict {
        let server = request.server.map(|id| id.0);
        demand!(self.sees_all() || server.is_some_and(|id| self.sees(id)), "it went elsewhere");
        if let RequestState::Answered(answer) = request.state {
            return self.answer(request.id.0, answer);
        }
        same("its server", &server, &self.truth.waiting.get(&request.id.0).copied())?;
        if !self.is_observer() {
            return same("its state", &request.state, &RequestState::Waiting(None));
        }
        let Some(s) = request.server.filter(|_| self.is_exact() && self.truth.is_safe) else {
            return Ok(());
        };
        match request.state {
            RequestState::Waiting(Some(wait)) => self.wait(request.id.0, wait, self.server(s)),
            RequestState::Stuck(obstacle) => self.obstacle(request.id.0, obstacle, self.server(s)),
            _ => Ok(()),
        }
    }

    fn answer(&mut self, id: u64, answer: Answer<'_>) -> Verdict {
        same(
            "its outcome",
            &Some(&(answer.outcome.clone(), answer.ticks)),
            &self.past.answers.get(&id),
        )?;
        let is_unknown = matches!(answer.outcome, Outcome::Unknown(_));
        demand!(
            self.viewer != Viewer::Student || is_unknown,
            "it looks like the question's answer"
        );
        demand!(self.is_observer() || !answer.is_stale, "that it is stale is given away");
        demand!(self.sees_all() || !answer.has_answered_retry, "a server knows of a retry");
        self.coverage.judged("answer");
        Ok(())
    }

    fn is_entry_committed(&self, id: u64, s: &Server) -> bool {
        awaited_entry(id, s).is_some_and(|(index, term)| {
            self.truth.is_committed(LogPosition { index: Index(index), term: Term(term) })
        })
    }

    fn wait(&mut self, id: u64, wait: Wait, s: &Server) -> Verdict {
        let follower_read = s.follower_reads.get(&id);
        let is_true = match wait {
            Wait::Resumption => s.paused,
            Wait::Copies { copies, .. } => {
                let (index, term) = awaited_entry(id, s).ok_or("it has no entry")?;
                let has_it = |it: &Server| it.disk.synced.term_at(index) == Some(term);
                self.coverage.judged("waiting write");
                let holders = self.truth.servers_where(has_it);
                ids(copies.counted).iter().all(|id| holders.contains(id))
                    && !self.is_entry_committed(id, s)
            }
            Wait::Replies => s.waiting.contains_key(&id) && !self.is_entry_committed(id, s),
            Wait::Application => self.is_entry_committed(id, s),
            Wait::FirstCommit => s.memory.term_at(s.commit) != Some(s.term()),
            Wait::Confirmations { confirmations, read_index } => {
                let read =
                    s.reads.waiting.iter().find(|read| read.request == id && read.asker.is_none());
                let start = read.and_then(|read| read.start);
                same("its read index", &Some(read_index.0), &start.map(|(_, index)| index))?;
                self.coverage.judged("waiting read");
                return self.confirmations(confirmations, s);
            }
            Wait::ReadIndex(leader) => follower_read.is_some_and(|read| read.leader == leader.0),
            Wait::AppliedUpTo(shown) => follower_read.is_some_and(|read| {
                matches!(read.reply, IndexReply::Granted { index, .. } if index == shown.0)
                    && s.applied < shown.0
            }),
            Wait::Takeover(_) => !s.waiting.contains_key(&id),
        };
        demand!(is_true, "it does not wait for that");
        Ok(())
    }

    fn obstacle(&mut self, id: u64, obstacle: Obstacle, s: &Server) -> Verdict {
        let reached = judge::Judge { truth: self.truth, run: self.run }.reached(s);
        let is_alone = s.role == Role::Leader && !s.is_majority(&reached);
        let is_behind = !self.truth.servers_where(|it| image(it).term > s.term()).is_empty();
        let is_true = match obstacle {
            Obstacle::Paused => s.paused,
            Obstacle::CommitUnknown => self.is_entry_committed(id, s),
            Obstacle::Unconfirmed | Obstacle::Minority => is_alone,
            Obstacle::NoMajorityOf(_) => is_alone && s.joint.is_some(),
            Obstacle::OneWay(cut_off) => {
                self.tally("its reach", cut_off.reached, s, &reached)?;
                is_alone
            }
            Obstacle::StaleLeader | Obstacle::HigherTerm | Obstacle::Conflict => is_behind,
        };
        demand!(is_true, "that is not its obstacle");
        self.coverage.judged("stuck write");
        Ok(())
    }
}

/// The index and term of the entry that a request waits for. Until `C_new` is appended, that is `C_old,new`.
fn awaited_entry(id: u64, s: &Server) -> Option<(u64, u64)> {
    let &(index, term) = s.waiting.get(&id)?;
    Some((if index == NOT_APPENDED { s.changed_at } else { index }, term))
}
