//! Dispatch of events: each event of a step goes to the one rule that can produce it.
//!
//! The matches list every kind of event, so Clippy reports a new kind until the specification handles it.

use super::ids::Ids;
use super::state::{Asked, Role, Server, Spec, Verdict};
use super::{
    clocks, commit, compare, disk, duties, elections, joint, members, network, prevote, reads,
    replication, sending, snapshots, switches, transfer,
};
use granary::cluster::action::{Cut, Heal, Request};
use granary::cluster::event::{Cause, CrashKind, Outcome, Refusal, Setting};

use granary::cluster::{ClusterEvent, ClusterView, Fact, Setup};
use granary::ids::{NodeId, NodeSet};
use granary::log::wire;
use granary::node::Event;
use granary::node::event::JointStep;
use std::collections::BTreeSet;

impl Spec {
    /// The initial state of a cluster.
    pub fn new(setup: &Setup, view: ClusterView<'_>) -> Self {
        let everyone: Ids = (1..=setup.nodes).collect();
        let delay = (setup.network.delay_min, setup.network.delay_max);
        let mut spec = Self { delay, ..Self::default() };
        for id in everyone.iter() {
            let mut s = Server {
                id: *id,
                everyone: everyone.clone(),
                settings: setup.node,
                is_pipelining: setup.rules.is_pipelining(),
                up: true,
                life: 1,
                timer_earned: true,
                ..Server::default()
            };
            let preset = setup.presets.iter().find(|preset| preset.node.0 == *id);
            if let (Some(preset), Some(seen)) = (preset, view.node(NodeId(*id))) {
                s.memory = compare::image_of(seen, &[]);
                s.disk.synced = s.memory.clone();
                (s.commit, s.applied) = (preset.commit_index.0, preset.commit_index.0);
                for (index, entry) in (1..).zip(s.memory.first(s.commit).to_vec()) {
                    commit::execute(&mut s, index, &entry.payload);
                }
                // These entries were applied before the run, so no event reports them.
                s.duties.retries.clear();
                s.duties.failed_increments.clear();
            }
            s.read_members(false);
            let seen = view.node(NodeId(*id)).expect("it is a member");
            if seen.role() == Some(granary::node::Role::Leader) {
                s.votes = seen.votes().iter().map(|voter| voter.0).collect();
                assert!(s.is_majority(&s.votes), "a preset leader has won its term");
                elections::take_office(&mut s);
            } else if seen.role() == Some(granary::node::Role::Candidate) {
                (s.role, s.votes) = (Role::Candidate, [*id].into_iter().collect());
                s.preset_candidacy = Some(s.term());
            }
            spec.servers.insert(*id, s);
            spec.note_leader(*id);
        }
        compare::with_whole_view(&mut spec, view).expect("a cluster begins as it is set up");
        spec
    }

    /// Checks the events of one step, and the resulting state.
    pub fn step(&mut self, happened: &[ClusterEvent], view: ClusterView<'_>) -> Verdict {
        let after = |why: String| format!("{why} [tick {}, {happened:?}]", view.now());
        clocks::advance(self, view).map_err(after)?;
        let mut touched = Ids::default();
        for stamped in happened {
            self.event(stamped, view).map_err(|why| format!("{why} [{stamped:?}]"))?;
            if let Some(node) = stamped.node {
                touched.insert(node.0);
                self.note_leader(node.0);
            }
        }
        joint::has_right_effects(self, happened).map_err(after)?;
        duties::are_done(self).map_err(after)?;
        compare::with_view(self, view, &touched).map_err(after)
    }

    /// Remembers this server's term if it leads, because it may stop within the same step.
    fn note_leader(&mut self, id: u64) {
        if let Some(s) = self.servers.get(&id).filter(|s| s.up && s.role == Role::Leader) {
            self.last_won_term = self.last_won_term.max(s.term());
        }
    }

    fn event(&mut self, stamped: &ClusterEvent, view: ClusterView<'_>) -> Verdict {
        demand!(
            stamped.id.0 == self.last_event + 1 && stamped.tick.0 >= self.last_tick,
            "event {} follows event {}",
            stamped.id.0,
            self.last_event
        );
        (self.last_event, self.last_tick) = (stamped.id.0, stamped.tick.0);
        let Some(node) = stamped.node else {
            return self.of_cluster(&stamped.fact);
        };
        if stamped.fact == Fact::ServerStarted {
            return self.join(node.0);
        }
        if let Fact::Restarted { .. } = stamped.fact {
            super::members::forget_founders(self, node.0);
        }
        let Some(s) = self.servers.get_mut(&node.0) else {
            return Err(format!("there is no {node}"));
        };
        let life = s.life + u64::from(matches!(stamped.fact, Fact::Restarted { .. }));
        demand!(
            stamped.life == life || matches!(stamped.fact, Fact::TailCut { .. }),
            "s{} speaks from life {}, but is in life {life}",
            s.id,
            stamped.life
        );
        sending::predict_before(s, &stamped.fact);
        match &stamped.fact {
            Fact::Node(event) => self.of_node(node.0, event, stamped.cause),
            Fact::Sent { number, to, term, brief } => {
                let packet = network::send(s, to.0, term.0, *brief)?;
                network::is_as_sent(&packet, number.0, view)?;
                network::is_due_in_time(self, &packet, number.0, view)?;
                self.messages.insert(number.0, packet);
                Ok(())
            }
            Fact::Delivered { number, from, kind } => {
                let packet = self.messages.get(&number.0);
                let is_kind = packet.is_some_and(|it| elections::kind_of(&it.body) == *kind);
                demand!(is_kind, "{number} is no {}", kind.word());
                network::deliver(self, number.0, from.0, node.0)
            }
            Fact::Asked { request, what } => {
                self.ask(request.0, what.clone(), Some(node.0));
                Ok(())
            }
            Fact::Answered { request, outcome } => self.answer(Some(node.0), request.0, outcome),
            Fact::Crashed { how } | Fact::Torn { how } => self.crash(node.0, *how),
            fact => of_process(s, fact, stamped.life, view),
        }
    }

    /// A blank server joins, linked to every server that is not isolated.
    fn join(&mut self, id: u64) -> Verdict {
        let first = self.servers.values().next().map(|s| (s.settings, s.is_pipelining));
        let (Some((settings, is_pipelining)), false) = (first, self.servers.contains_key(&id))
        else {
            return Err(format!("s{id} is not new"));
        };
        let s = Server {
            id,
            came_later: true,
            settings,
            is_pipelining,
            up: true,
            life: 1,
            timer_earned: true,
            ..Server::default()
        };
        self.servers.insert(id, s);
        for other in &self.isolated {
            self.cut.extend([(id, *other), (*other, id)]);
        }
        Ok(())
    }

    /// Events that belong to no single server.
    fn of_cluster(&mut self, fact: &Fact) -> Verdict {
        match fact {
            Fact::Copied { original, number } => {
                // A full link can lose the original before its copy is made.
                let lost = self.lost_last.as_ref().filter(|(lost, _)| *lost == original.0);
                let known = self.messages.get(&original.0).or(lost.map(|(_, packet)| packet));
                let Some(packet) = known.cloned() else {
                    return Err(format!("{original} was copied, but is not under way"));
                };
                self.messages.insert(number.0, packet);
            }
            Fact::Lost { number, why, .. } => return network::lose(self, number.0, *why),
            Fact::Asked { request, what } => self.ask(request.0, what.clone(), None),
            Fact::Answered { request, outcome } => return self.answer(None, request.0, outcome),
            Fact::WasCut(_)
            | Fact::Isolated { .. }
            | Fact::Partitioned { .. }
            | Fact::Healed(_) => {
                self.of_links(fact);
            }
            Fact::Delayed { number, .. } => {
                let known = self.messages.contains_key(&number.0);
                demand!(known, "{number} is delayed, but is not under way");
            }
            Fact::Held(_)
            | Fact::Released(_)
            | Fact::Losing(_)
            | Fact::Keeping(_)
            | Fact::LoadSet { .. }
            | Fact::Resent { .. }
            | Fact::RuleSet { .. } => {}
            Fact::LosingAnswer { request } => {
                demand!(self.requests.contains_key(&request.0), "{request} does not wait");
            }
            Fact::AnswerLost { request } => {
                demand!(!self.requests.contains_key(&request.0), "{request} has no answer yet");
            }
            Fact::LatencySet { links, ticks } => network::set_latency(self, links, *ticks),
            Fact::Set(Setting::Delay(shortest, longest)) => self.delay = (*shortest, *longest),
            Fact::Set(setting) => {
                self.servers.values_mut().for_each(|s| switches::switch(s, *setting));
            }
            fact => return Err(format!("no server is named by {fact:?}")),
        }
        Ok(())
    }

    fn of_links(&mut self, fact: &Fact) {
        let everyone: Vec<NodeId> = self.servers.keys().map(|id| NodeId(*id)).collect();
        let listed = |set: &NodeSet| set.iter().collect::<Vec<_>>();
        match fact {
            Fact::WasCut(cut) => {
                let (a, b) = cut.ends();
                network::set_cut(self, &[a], &[b], true);
                if matches!(cut, Cut::Between(..)) {
                    network::set_cut(self, &[b], &[a], true);
                }
            }
            Fact::Isolated { nodes } => {
                self.isolated.extend(nodes.iter().map(|node| node.0));
                network::set_cut(self, &listed(nodes), &everyone, true);
                network::set_cut(self, &everyone, &listed(nodes), true);
            }
            Fact::Partitioned { groups } => {
                self.isolated.clear();
                network::set_cut(self, &everyone, &everyone, true);
                for group in groups.iter() {
                    network::set_cut(self, &listed(group), &listed(group), false);
                }
            }
            Fact::Healed(Heal::Everything) => {
                self.isolated.clear();
                network::set_cut(self, &everyone, &everyone, false);
            }
            Fact::Healed(Heal::Between(a, b)) => {
                network::set_cut(self, &[*a], &[*b], false);
                network::set_cut(self, &[*b], &[*a], false);
            }
            Fact::Healed(Heal::OneWay(a, b)) => network::set_cut(self, &[*a], &[*b], false),
            Fact::Healed(Heal::Node(node)) => {
                self.isolated.remove(&node.0);
                network::set_cut(self, &[*node], &everyone, false);
                network::set_cut(self, &everyone, &[*node], false);
            }
            _ => {}
        }
    }

    fn ask(&mut self, request: u64, what: Request, node: Option<u64>) {
        // Transfers and peeks append no entry, so they are not tracked as open.
        if !matches!(what, Request::Transfer { .. } | Request::Peek { .. }) {
            self.open.insert(request);
        }
        self.requests.insert(request, Asked { what, node });
    }

    fn answer(&mut self, node: Option<u64>, request: u64, outcome: &Outcome) -> Verdict {
        let Some(asked) = self.requests.remove(&request) else {
            return Err(format!("r{request} is answered twice, or was never asked"));
        };
        demand!(asked.node == node, "another server answers r{request}");
        let s = node.and_then(|node| self.servers.get(&node));
        if let Some(verdict) = transfer::answer(s, &asked, outcome) {
            return verdict;
        }
        let s = node.and_then(|node| self.servers.get_mut(&node));
        let is_new = self.open.contains(&request);
        if let Some(verdict) = reads::answer(s, (request, is_new), &asked, outcome) {
            self.open.remove(&request);
            return verdict;
        }
        let leads = |s: &&Server| s.up && s.role == Role::Leader;
        let leaders = self.servers.values().filter(leads).count();
        let s = node.and_then(|node| self.servers.get_mut(&node));
        let due = s.as_ref().and_then(|s| s.duties.answers.get(&request).cloned());
        if let (Some(due), Some(s)) = (due, s) {
            demand!(due == *outcome, "r{request} is answered {outcome:?}, but {due:?} came of it");
            s.duties.answers.remove(&request);
            self.open.remove(&request);
            return Ok(());
        }
        demand!(
            self.open.remove(&request),
            "r{request} is answered {outcome:?} while it waits for its entry"
        );
        let s = node.and_then(|node| self.servers.get(&node));
        if let (Some(s), Outcome::Refused(Refusal::Members(why))) = (s, outcome) {
            return members::refuse(self, s, &asked.what, *why);
        }
        commit::refuse(s, &asked, outcome, leaders)
    }

    fn crash(&mut self, node: u64, how: CrashKind) -> Verdict {
        let asked_there = |request: &&u64| {
            let asked = self.requests.get(request);
            asked.is_some_and(|asked| asked.node == Some(node))
        };
        let open: BTreeSet<u64> = self.open.iter().filter(asked_there).copied().collect();
        match self.servers.get_mut(&node) {
            Some(s) => disk::crash(s, how, &open),
            None => Err(format!("there is no s{node}")),
        }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn of_node(&mut self, node: u64, event: &Event, cause: Cause) -> Verdict {
        let Some(s) = self.servers.get_mut(&node) else {
            return Err(format!("there is no s{node}"));
        };
        demand!(s.up && !s.paused, "s{node} acts while it is down or stands still");
        match event {
            Event::Campaign { .. }
            | Event::CampaignRefused { .. }
            | Event::Transferring { .. }
            | Event::HandedOver { .. }
            | Event::TransferEnded { .. }
            | Event::VoteGranted { .. }
            | Event::VoteDenied { .. }
            | Event::VoteCounted { .. }
            | Event::VoteWithheld { .. }
            | Event::VoteIgnored { .. }
            | Event::Leader { .. }
            | Event::Follows { .. }
            | Event::TermAdopted { .. }
            | Event::SteppedDown { .. } => of_elections(s, event, cause),
            Event::Appended { first, last, term, noop, joint } => {
                self.appended(node, [first.0, last.0], term.0, (*noop, joint.0), cause)
            }
            Event::Taken { .. }
            | Event::AlreadyHeld { .. }
            | Event::Truncated { .. }
            | Event::AppendRefused { .. }
            | Event::AppendIgnored { .. }
            | Event::Acknowledged { .. }
            | Event::Implausible { .. } => of_followers(s, event),
            Event::MatchAdvanced { .. }
            | Event::AckIgnored { .. }
            | Event::BackedOff { .. }
            | Event::Retried { .. }
            | Event::WindowFull { .. }
            | Event::Heartbeat { .. } => of_leaders(s, event, cause),
            Event::Configured { why, voters, learners, new_voters } => {
                members::configured(s, *why, (*voters, new_voters.0), *learners)
            }
            Event::StrangerIgnored { from } => {
                Err(format!("s{node} ignores {from}, and a server answers whoever asks"))
            }
            Event::Commit { from, to, by } => commit::commit(s, from.0, to.0, *by),
            Event::CommitHeld { index, term, holders, why } => {
                commit::hold_commit(s, index.0, term.0, *holders, *why)
            }
            Event::Applied { first, last } => commit::apply(s, first.0, last.0),
            Event::Precampaign { .. }
            | Event::PrevoteGranted { .. }
            | Event::PrevoteDenied { .. }
            | Event::PrevoteCounted { .. }
            | Event::PrevoteWithheld { .. }
            | Event::PrevoteIgnored { .. }
            | Event::RequestIgnored { .. }
            | Event::PromiseKept { .. } => prevote::event(s, event, cause == Cause::Hand),
            Event::Compacted { .. }
            | Event::SnapshotSent { .. }
            | Event::Installed { .. }
            | Event::SnapshotIgnored { .. } => snapshots::event(s, event, cause == Cause::Hand),
            Event::ReadWaits { .. }
            | Event::ReadProved { .. }
            | Event::ReadIndexSent { .. }
            | Event::ReadIndexRefused { .. }
            | Event::ReadIndexIgnored { .. } => {
                reads::event(s, event, reads::new_read(cause, &mut self.open))
            }
            other => panic!("the second Raft does not know {other:?}"),
        }
    }

    /// A leader puts an entry in its log: its own no-op, `C_new`, or what a client asked for.
    fn appended(
        &mut self,
        node: u64,
        ends: [u64; 2],
        term: u64,
        (noop, step): (bool, Option<JointStep>),
        cause: Cause,
    ) -> Verdict {
        let Some(s) = self.servers.get_mut(&node) else {
            return Err(format!("there is no s{node}"));
        };
        match (noop, step) {
            (true, None) => {
                replication::is_noop_due(s)?;
                return replication::leader_appends(s, ends, term, &commit::NOOP);
            }
            (false, Some(JointStep::End)) => return joint::end(s, ends, term),
            (false, None | Some(JointStep::Begin)) => {}
            _ => return Err(format!("s{node} may not append an entry as {step:?}")),
        }
        let Cause::Request(request) = cause else {
            return Err(format!("s{node} appends what no client asked for"));
        };
        let asked = self.requests.get(&request.0);
        let Some(asked) = asked.filter(|it| it.node == Some(node)) else {
            return Err(format!("s{node} was not asked {request}"));
        };
        demand!(self.open.remove(&request.0), "{request} is appended twice");
        demand!(
            step.is_some() == matches!(asked.what, Request::Voters(_)),
            "s{node} appends {request} as {step:?}"
        );
        if let Request::Voters(new) = asked.what {
            return joint::begin(s, request.0, new, ends, term);
        }
        if let Request::Members(change) = asked.what {
            let payload = members::change(s, change)?;
            s.waiting.insert(request.0, (ends[0], term));
            return replication::leader_appends(s, ends, term, &payload);
        }
        let Some(command) = asked.what.as_command() else {
            return Err(format!("{request} asks for no entry"));
        };
        let mut payload = Vec::new();
        if let Some(serial) = asked.what.serial() {
            wire::put_serial(&mut payload, serial);
        }
        wire::put_command(&mut payload, &command);
        s.waiting.insert(request.0, (ends[0], term));
        replication::leader_appends(s, ends, term, &payload)
    }
}

fn of_elections(s: &mut Server, event: &Event, cause: Cause) -> Verdict {
    let by_hand = cause == Cause::Hand;
    match *event {
        Event::Campaign { term, why, last } => {
            elections::timed_out(s, why, by_hand)?;
            elections::campaign(s, term.0, last)
        }
        Event::CampaignRefused { term, why } => transfer::campaign_refused(s, term.0, why, by_hand),
        Event::Transferring { .. } | Event::HandedOver { .. } | Event::TransferEnded { .. } => {
            transfer::leader_hands_over(s, event)
        }
        Event::VoteGranted { to, term, mine, .. } if to.0 == s.id => {
            elections::vote_for_itself(s, term.0, mine)
        }
        Event::VoteGranted { to, term, mine, theirs } => {
            elections::grant_vote(s, to.0, term.0, [mine, theirs])
        }
        Event::VoteDenied { to, term, why } => elections::deny_vote(s, to.0, term.0, why),
        Event::VoteCounted { from, term, votes, needed, joint, .. } => {
            elections::count_vote(s, from.0, term.0, (votes, needed, joint))
        }
        Event::VoteWithheld { from, term } => elections::vote_withheld(s, from.0, term.0),
        Event::VoteIgnored { from, term, why } => elections::vote_ignored(s, from.0, term.0, why),
        Event::Leader { term, votes, needed, joint, last, .. } => {
            elections::become_leader(s, term.0, (votes, needed, joint), last)
        }
        Event::Follows { leader, term } => elections::follow(s, leader.0, term.0),
        Event::TermAdopted { from, to, by, kind } => {
            elections::adopt_term(s, [from.0, to.0], by.0, kind)
        }
        Event::SteppedDown { was, term, why } => {
            let was = compare::role_of(was);
            elections::step_down(s, was, term.0, why)?;
            if was == Role::Leader {
                commit::stopped_leading(s);
            }
            Ok(())
        }
        other => Err(format!("{other:?} is not about elections")),
    }
}

fn of_followers(s: &mut Server, event: &Event) -> Verdict {
    match *event {
        Event::Taken { first, last, from } => {
            s.heard(from.0)?;
            replication::take_entries(s, first.0, last.0)
        }
        Event::AlreadyHeld { first, last, from } => {
            s.heard(from.0)?;
            replication::already_held(s, first.0, last.0)
        }
        Event::Truncated { from, last, mine, theirs } => {
            replication::delete_conflict(s, from.0, last.0, [mine.0, theirs.0])
        }
        Event::AppendRefused { from, prev, why } => {
            replication::refuse_append(s, from.0, prev, why)
        }
        Event::AppendIgnored { from, term } => Err(format!(
            "s{} and {from} both lead term {term}, and no term has two leaders (Figure 3)",
            s.id
        )),
        Event::Acknowledged { to, match_index } => replication::acknowledge(s, to.0, match_index.0),
        Event::Implausible { from, why } => replication::implausible(s, from.0, why),
        other => Err(format!("{other:?} is not about followers")),
    }
}

fn of_leaders(s: &mut Server, event: &Event, cause: Cause) -> Verdict {
    match *event {
        Event::MatchAdvanced { peer, from, to } => {
            replication::match_advances(s, peer.0, from.0, to.0)
        }
        Event::AckIgnored { from, term, why } => replication::ack_ignored(s, from.0, term.0, why),
        Event::BackedOff { peer, from, to, conflict_term } => {
            replication::back_off(s, peer.0, [from.0, to.0], conflict_term.0)
        }
        Event::Retried { peer, from } => sending::retry(s, peer.0, from.0),
        Event::WindowFull { peer, unanswered, from } => {
            replication::hold_back(s, peer.0, unanswered, from.0)
        }
        Event::Heartbeat { term } => sending::heartbeat(s, term.0, cause == Cause::Hand),
        other => Err(format!("{other:?} is not about leaders")),
    }
}

/// Events of a server's process, clock and disk.
#[deny(clippy::wildcard_enum_match_arm)]
fn of_process(s: &mut Server, fact: &Fact, life: u64, view: ClusterView<'_>) -> Verdict {
    match fact {
        Fact::Written { save, hard_state, .. } => {
            disk::write(s, save.0)?;
            return disk::has_written(s, compare::ballot_of(*hard_state));
        }
        Fact::Durable { save, hard_state, through } => {
            return disk::sync(s, save.0, compare::ballot_of(*hard_state), through.0);
        }
        Fact::Restarted { hard_state, last } => {
            let known = s.disk.synced.log.clone();
            let found = view.node(NodeId(s.id)).map(|seen| compare::image_of(seen, &known));
            let found = found.unwrap_or_default();
            let told = compare::ballot_of(*hard_state);
            let ends = (last.index.0, last.term.0);
            return disk::restart(s, life, (told, ends), found);
        }
        Fact::TailCut { .. } => {
            demand!(s.disk.torn || s.disk.rotten, "s{} cut off a tail that no crash tore", s.id);
        }
        Fact::DamageFound { .. } => {
            demand!(s.disk.rotten, "s{} found damage on a disk that has none", s.id);
        }
        Fact::Rotted { .. } => s.disk.rotten = true,
        Fact::Paused => s.paused = true,
        Fact::Resumed => s.paused = false,
        Fact::ClockSet { .. } => {}
        Fact::Repeated(retry) => {
            let known = s.duties.retries.iter().position(|known| known == retry);
            let Some(at) = known else {
                return Err(format!("s{} says that {retry:?} came again", s.id));
            };
            s.duties.retries.remove(at);
        }
        Fact::IncrementFailed { index, why } => {
            let known = s.duties.failed_increments.remove(&index.0);
            demand!(known == Some(*why), "s{} says that #{index} has failed: {why}", s.id);
        }
        Fact::TimeoutSet { ticks } => {
            s.forced_timeout = *ticks;
            s.timer_earned |= s.up && s.role != Role::Leader && ticks.is_some();
        }
        Fact::SyncSwitched { on: syncs } => s.disk.stopped = !syncs,
        Fact::CrashArmed(armed) => s.armed = Some(*armed),
        Fact::Node(_)
        | Fact::ServerStarted
        | Fact::Sent { .. }
        | Fact::Copied { .. }
        | Fact::Delivered { .. }
        | Fact::Lost { .. }
        | Fact::Delayed { .. }
        | Fact::Asked { .. }
        | Fact::Answered { .. }
        | Fact::Crashed { .. }
        | Fact::Torn { .. }
        | Fact::WasCut(_)
        | Fact::Isolated { .. }
        | Fact::Partitioned { .. }
        | Fact::Healed(_)
        | Fact::Held(_)
        | Fact::Released(_)
        | Fact::Losing(_)
        | Fact::Keeping(_)
        | Fact::LatencySet { .. }
        | Fact::Set(_)
        | Fact::LoadSet { .. }
        | Fact::Resent { .. }
        | Fact::LosingAnswer { .. }
        | Fact::AnswerLost { .. }
        | Fact::RuleSet { .. } => return Err(format!("{fact:?} is about no process")),
        other => panic!("the second Raft does not know {other:?}"),
    }
    Ok(())
}
