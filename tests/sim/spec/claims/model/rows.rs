//! Judges a row's role, votes, counts and timers.

use super::super::super::ids::Ids;
use super::super::super::leases;
use super::super::super::state::{Body, Packet, Role, Server, Verdict};
use super::super::truth::{ids, image};
use super::super::{judge, predictions};
use super::{Judge, Viewer, same};
use granary::cluster::NodeView;
use granary::ids::NodeId;
use granary::node;
use granary::tui::toolkit::picture::{Condition, Count, Row, TimerState, VoteFate};

pub const KINDS: &[&str] = &[
    "stale leader",
    "leader that is cut off",
    "hidden stale leader",
    "hidden leader that is cut off",
    "transfer",
    "learner",
    "server outside",
    "votes",
    "joint count",
    "vote on its way",
    "counted vote",
    "missing vote",
    "copies",
    "confirmations",
    "first timer",
    "stopped timer",
    "lease",
];

impl Judge<'_> {
    pub(super) fn row(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        same("the term", &row.term.map(|term| term.0), &Some(image(s).term))?;
        same("votedFor", &row.voted_for.map(|id| id.0), &image(s).vote)?;
        self.role(row, s)?;
        self.leadership(row, s)?;
        self.timer(row, s)?;
        self.refusals(row, s)?;
        let rate = self.clock_rate(s);
        let drifts = rate != 1000 && self.run.view().nodes().any(|it| it.clock_rate() != rate);
        if self.is_observer() || row.clock_rate.is_some() {
            let is_told = drifts && s.up && self.sees_all();
            same("the clock's rate", &row.clock_rate, &is_told.then_some(rate))?;
        }
        demand!(row.tag.is_none() && !row.is_pointed_at, "no text points at it");
        if self.is_exact() {
            self.votes(row, s)?;
            self.open_vote(row, s)?;
            self.counts_of_leader(row, s)?;
            self.lease(row, s)?;
        }
        Ok(())
    }

    fn role(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let role = match s.role {
            Role::Follower if s.learners.contains(&s.id) => node::Role::Learner,
            Role::Follower => node::Role::Follower,
            Role::Candidate => node::Role::Candidate,
            Role::PreCandidate => node::Role::PreCandidate,
            Role::Leader => node::Role::Leader,
        };
        same("the role", &row.status.role, &s.up.then_some(role))?;
        self.count("learner", row.status.role == Some(node::Role::Learner));
        let is_outside = s.up && !s.paused && !s.voters.contains(&s.id);
        let is_true = match row.status.condition {
            Some(Condition::Down | Condition::Damaged) => !s.up,
            Some(Condition::Paused) => s.up && s.paused,
            Some(Condition::Silent) => false,
            Some(Condition::New | Condition::Removed) => is_outside,
            Some(Condition::Wiped) => is_outside && (s.disk.times_lost > 0 || !self.truth.follows),
            Some(Condition::NotAdded) => is_outside && self.sees_all(),
            Some(Condition::Stale | Condition::Transferring(_)) | None => s.up && !s.paused,
        };
        demand!(is_true, "it is not {:?}", row.status.condition);
        self.count("server outside", is_outside && row.status.condition.is_some());
        demand!(self.sees_all() || !row.is_out_unawares, "it knows what it is unaware of");
        if self.truth.follows {
            let leader = s.leader.filter(|id| s.up && *id != s.id && self.is_observer());
            same("its leader", &row.follows.map(|id| id.0), &leader)?;
            let is_leaderless = s.up && s.leader.is_none() && s.role != Role::Leader;
            same("having no leader", &row.is_leaderless, &(is_leaderless && self.is_observer()))?;
        }
        Ok(())
    }

    /// What stands beside a leader's role.
    fn leadership(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let leads = s.up && !s.paused && s.role == Role::Leader;
        let is_stale = row.status.condition == Some(Condition::Stale);
        let ahead = self.truth.servers_where(|other| image(other).term > s.term());
        let may_be_stale = leads && !ahead.is_empty();
        let has_successor = self.truth.leader().is_some_and(|leader| leader.term() > s.term());
        if self.is_observer() {
            demand!(!is_stale || may_be_stale, "it is not stale");
            demand!(is_stale || !(may_be_stale && has_successor), "it is stale");
            self.count("stale leader", is_stale);
        } else {
            demand!(!is_stale, "that it is stale is given away");
            demand!(row.status.cut_off.is_none(), "that it is cut off is given away");
            self.count("hidden stale leader", may_be_stale && has_successor);
        }
        if !self.is_exact() {
            return Ok(());
        }

        let successor = match row.status.condition {
            Some(Condition::Transferring(to)) => Some(to.0),
            _ => None,
        };
        // A stale leader shows no transfer, even at a question.
        let is_hidden = may_be_stale && self.viewer == Viewer::Student && successor.is_none();
        same("the transfer", &successor, &s.transfer.filter(|_| leads && !is_stale && !is_hidden))?;
        self.count("transfer", successor.is_some());

        let reached = judge::Judge { truth: self.truth, run: self.run }.reached(s);
        let is_cut_off = leads && !s.is_majority(&reached);
        if !self.is_observer() {
            self.count("hidden leader that is cut off", is_cut_off);
            return Ok(());
        }
        same("being cut off", &row.status.cut_off.is_some(), &is_cut_off)?;
        self.count("leader that is cut off", is_cut_off);
        row.status.cut_off.map_or(Ok(()), |it| self.tally("its reach", it.reached, s, &reached))
    }

    /// Checks that a count has exactly those of `servers` that are voters for `s`. Only an observer sees the majority.
    pub(super) fn tally(
        &mut self,
        what: &str,
        count: Count,
        s: &Server,
        servers: &[u64],
    ) -> Verdict {
        let counted: Ids = servers.iter().copied().filter(|id| s.voters.contains(id)).collect();
        let sets = [count.voters, count.new_voters].into_iter().flatten();
        let shown: Vec<_> = sets.map(|set| (ids(set.servers), set.needed)).collect();
        let majority = |set: &Ids| self.is_observer().then_some(set.len() / 2 + 1);
        let expected = s.sets().iter().map(|set| (set.clone(), majority(set))).collect();
        self.count("joint count", shown.len() == 2);
        same(what, &(ids(count.counted), shown), &(counted, expected))
    }

    fn votes(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let campaigns = s.up && !s.paused && matches!(s.role, Role::Candidate | Role::PreCandidate);
        same("collecting votes", &row.votes.is_some(), &campaigns)?;
        self.count("votes", campaigns);
        match row.votes {
            Some(votes) if self.is_observer() => self.tally("its votes", votes, s, &s.votes),
            Some(Count { counted, voters, new_voters }) => same(
                "its votes",
                &(ids(counted), voters, new_voters),
                &(s.votes.clone(), None, None),
            ),
            None => Ok(()),
        }
    }

    fn open_vote(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let term = image(s).term;
        let is_voter = !s.up || matches!(s.role, Role::Follower | Role::PreCandidate);
        let candidates = self.truth.servers_where(|it| {
            it.up && it.role == Role::Candidate && it.term() == term && self.sees(it.id)
        });
        let is_open = is_voter && ((s.up && s.leader.is_none()) || !candidates.is_empty());
        let candidate = row.open_vote.map(|vote| vote.candidate.0);
        same("its open vote", &candidate, &image(s).vote.filter(|_| is_open))?;
        let Some(vote) = row.open_vote else { return Ok(()) };

        let candidate = self.server(vote.candidate);
        let body = Body::Vote { granted: true };
        let reply = Packet { from: s.id, to: candidate.id, term, body, round: 0 };
        let mut replies =
            self.truth.spec.messages.values().chain(s.owed.iter().map(|it| &it.packet));
        let (fate, kind) = if candidate.votes.contains(&s.id) {
            (VoteFate::Counted, "counted vote")
        } else if replies.any(|packet| *packet == reply) {
            (VoteFate::OnItsWay, "vote on its way")
        } else {
            (VoteFate::Missing, "missing vote")
        };
        let has_fate = self.is_observer()
            && candidate.up
            && candidate.term() == term
            && matches!(candidate.role, Role::Candidate | Role::Leader);
        self.count(kind, has_fate);
        same("the fate of its vote", &vote.fate, &has_fate.then_some(fate))
    }

    /// It has refused each of these candidates in its current term, and the reason still holds.
    fn refusals(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let end = |s: &Server| (image(s).last_term(), image(s).last_index());
        for candidate in row.refused.iter() {
            demand!(self.is_observer(), "a refusal is given away");
            let has_refused = self.past.refusals.contains(&(s.id, candidate.0, image(s).term));
            demand!(has_refused, "it has not refused {candidate} for its log");
            let is_behind = end(self.server(candidate)) < end(s);
            demand!(is_behind || !self.is_exact(), "{candidate}'s log is not behind");
            self.coverage.judged("refusal");
        }
        Ok(())
    }

    fn counts_of_leader(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let leads = s.up && s.role == Role::Leader;
        let shown =
            row.followers.iter().map(|it| (it.follower.0, it.next_index.0, it.match_index.0));
        let followers = s.followers.iter().filter(|_| leads);
        let expected: Vec<_> = followers.map(|(id, it)| (*id, it.next, it.matched)).collect();
        same("its followers", &shown.collect(), &expected)?;

        let counts = leads && self.is_observer();
        let index = s.counted_index();
        let counted = s.memory.entry(index).filter(|_| counts).map(|entry| (index, entry.term));
        let position = row.copies.map(|(entry, _)| (entry.index.0, entry.term.0));
        same("the entry that it counts", &position, &counted)?;
        if let Some((_, copies)) = row.copies {
            self.tally("its copies", copies, s, &s.holders(index))?;
            self.coverage.judged("copies");
        }

        let has_own_read =
            s.reads.waiting.iter().any(|it| it.asker.is_none() && it.start.is_some());
        let Some(confirmations) = row.confirmations else {
            demand!(!(counts && has_own_read), "a read waits for confirmations");
            return Ok(());
        };
        demand!(counts, "it counts confirmations");
        self.coverage.judged("confirmations");
        self.confirmations(confirmations, s)
    }

    /// The count must be that of a round for which some read waits.
    pub(super) fn confirmations(&mut self, count: Count, s: &Server) -> Verdict {
        let mut verdict = Err("no read waits for confirmations".to_owned());
        for (round, _) in s.reads.waiting.iter().filter_map(|read| read.start) {
            let answered = s.reads.answered.iter().filter(|(_, last)| **last >= round);
            let servers = s.with_itself(answered.map(|(id, _)| *id));
            verdict = verdict.or(self.tally("its confirmations", count, s, &servers));
        }
        verdict
    }

    fn clock_rate(&self, s: &Server) -> u64 {
        self.run.view().node(NodeId(s.id)).map_or(0, NodeView::clock_rate)
    }

    fn timer(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        same("having a timer", &row.timer.is_some(), &s.timer.is_some())?;
        let Some((timer, (own_ticks, _))) = row.timer.zip(s.timer) else { return Ok(()) };
        let scales = self.picture.rows.iter().filter_map(|row| Some(row.timer?.scale));
        demand!(scales.max() == Some(timer.scale), "the timers have different scales");
        demand!(timer.ticks_left <= timer.scale, "its timer is more than full");

        let is_stopped = s.paused || self.clock_rate(s) == 0;
        same("a stopped timer", &(timer.state == TimerState::Stopped), &is_stopped)?;
        self.count("stopped timer", is_stopped);
        if is_stopped || self.clock_rate(s) == 1000 {
            same("its timer", &timer.ticks_left, &own_ticks)?;
        } else if self.is_observer() {
            predictions::runs_out(self.run, self.truth, row.server, timer.ticks_left)?;
        }
        if timer.state == TimerState::First {
            demand!(self.is_observer(), "the first timer is given away");
            let is_first = predictions::times_out_first(self.run, row.server, timer.ticks_left);
            demand!(is_first, "its timer is not the first");
            self.coverage.judged("first timer");
        }
        Ok(())
    }

    fn lease(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        let may_hold = s.up && s.role == Role::Leader && s.settings.lease;
        same("a place for a lease", &row.lease.is_some(), &may_hold)?;
        let Some(lease) = row.lease else { return Ok(()) };
        let left = leases::lease(s).map_or(0, |lease| leases::length(s) - lease.age);
        self.count("lease", left > 0);
        if self.clock_rate(s) == 1000 {
            same("its lease", &(lease.ticks_left, lease.scale), &(left, leases::length(s)))
        } else {
            same("holding a lease", &(lease.ticks_left > 0), &(left > 0))
        }
    }
}
