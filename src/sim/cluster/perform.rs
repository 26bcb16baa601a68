//! Step execution: applies a step to a node, a message, the links or the settings.
//!
//! The details are in [`super::life`] for processes, [`super::network`] for links and `super::tick` for ticks.

use super::action::{Cut, Heal, MessageAction, NetworkAction, NodeAction, Request, RequestTarget};
use super::bounds::check_timers;
use super::cluster::{Cluster, EventBuffer};
use super::event::{Cause, CrashKind, Fact, Loss, RequestId, Setting};
use super::member::{MemberEnv, SimMember};
use super::step::{NoEffect, Step, StepError, StepOutcome};
use super::tick::Load;
use crate::raft::ids::{Index, NODES_MAX, NodeId, NodeSet};
use crate::raft::node::{ChangeKind, Effects, MemberChange, RaftNode, RuleName};
use crate::raft::transport::MessageNumber;
use std::sync::Arc;

impl Cluster {
    /// Performs one step; this is the only way to change a cluster. On error, nothing changes.
    #[inline(always)]
    pub fn perform(
        &mut self,
        step: &Step,
        buffer: &mut EventBuffer,
    ) -> Result<StepOutcome, StepError> {
        if matches!(step, Step::Part) {
            let has_event = self.advance_tick(buffer);
            return Ok(if has_event { StepOutcome::Event } else { StepOutcome::Quiet });
        }
        let result = self.perform_action_step(step, buffer);
        if matches!(step, Step::Network(_) | Step::Isolate(_) | Step::Set(_)) {
            self.network.update_is_fault_free();
        }
        result
    }

    /// Handles every step except [`Step::Part`]. This is a separate function, so that `Part`, by far the most common
    /// step, avoids its large stack frame.
    fn perform_action_step(
        &mut self,
        step: &Step,
        buffer: &mut EventBuffer,
    ) -> Result<StepOutcome, StepError> {
        step.check()?;
        match step {
            Step::Part => unreachable!("`perform` handles the parts of a tick itself"),
            Step::Node(node, action) => return self.perform_on_node(*node, action, buffer),
            Step::Message(number, action) => {
                return self.perform_on_message(*number, *action, buffer);
            }
            Step::Network(action) => self.perform_on_network(action, buffer)?,
            Step::Isolate(nodes) => {
                let MemberEnv { network, recorder, .. } = &mut self.env(Cause::Hand, buffer);
                network.isolate(*nodes, recorder);
            }
            Step::Submit(target, request) => {
                self.check_member_change(request)?;
                return Ok(self.send_request(*target, request, buffer));
            }
            Step::Retry(target, earlier) => {
                self.check_member_change(&earlier.what)?;
                let request = RequestId(self.last_request().0 + 1);
                self.record_action(
                    Fact::Resent { request, of: earlier.id, entry: earlier.entry },
                    buffer,
                );
                return Ok(self.send_request(*target, &earlier.what, buffer));
            }
            &Step::DropAnswer { request, is_answered: true } => {
                self.record_action(Fact::AnswerLost { request }, buffer);
            }
            &Step::DropAnswer { request, is_answered: false } => {
                Arc::make_mut(self.network.dropped_answers.get_or_insert_default()).insert(request);
                self.record_action(Fact::LosingAnswer { request }, buffer);
            }
            Step::Load(every) => {
                self.load = every.map(Load::new);
                self.record_action(Fact::LoadSet { every: *every }, buffer);
            }
            Step::Set(setting) => self.change_setting(*setting, buffer)?,
            Step::SetRule(rule, is_on) => self.set_rule(*rule, *is_on, buffer),
        }
        Ok(StepOutcome::Done)
    }

    fn send_request(
        &mut self,
        target: RequestTarget,
        request: &Request,
        buffer: &mut EventBuffer,
    ) -> StepOutcome {
        self.submit(target, request, buffer);
        match target {
            // Not an error, and the request has used up its number, because saved runs have such requests.
            RequestTarget::Node(node) if !self.members.nodes().contains(node) => {
                StepOutcome::Nothing(NoEffect::NoSuchNode(node))
            }
            _ => StepOutcome::Done,
        }
    }

    /// Checks that a membership change names an existing server, or the next new ones.
    fn check_member_change(&self, request: &Request) -> Result<(), StepError> {
        if let Request::Voters(voters) = request {
            let all = self.members.nodes().union(*voters);
            let after_gap = all.difference(NodeSet::first(all.len() as u64)).iter().next();
            return after_gap.map_or(Ok(()), |node| Err(StepError::NoSuchNode(node)));
        }
        let Request::Members(MemberChange { node, what: kind }) = request else {
            return Ok(());
        };
        let node_count = self.members.nodes().len() as u64;
        // Servers are numbered from 1, without gaps.
        let highest_id = match kind {
            ChangeKind::Add | ChangeKind::Learner => node_count + 1,
            ChangeKind::Promote | ChangeKind::Remove => node_count,
        };
        let is_valid = (1..=highest_id.min(NODES_MAX)).contains(&node.0);
        if is_valid { Ok(()) } else { Err(StepError::NoSuchNode(*node)) }
    }

    /// Records a fact about the whole cluster that an action caused.
    fn record_action(&mut self, fact: Fact, buffer: &mut EventBuffer) {
        self.env(Cause::Hand, buffer).recorder.record_global(fact);
    }

    fn change_setting(
        &mut self,
        setting: Setting,
        buffer: &mut EventBuffer,
    ) -> Result<(), StepError> {
        let mut settings = self.setup.node;
        setting.put_into(&mut settings, &mut self.network.settings, &mut self.sync_ticks);
        if settings != self.setup.node {
            if matches!(setting, Setting::Heartbeat(_) | Setting::Election(_)) {
                check_timers(&settings)?;
            }
            Arc::make_mut(&mut self.setup).node = settings;
            for member in self.members.values_mut() {
                member.make_mut().set_settings(settings);
            }
        }
        self.record_action(Fact::Set(setting), buffer);
        Ok(())
    }

    /// Switches a rule on or off on every node, including those that start later.
    fn set_rule(&mut self, rule: RuleName, is_on: bool, buffer: &mut EventBuffer) {
        self.rules = self.rules.with(rule, is_on);
        for member in self.members.values_mut() {
            member.make_mut().set_rules(self.rules);
        }
        self.record_action(Fact::RuleSet { rule, in_force: is_on }, buffer);
    }

    fn perform_on_node(
        &mut self,
        node: NodeId,
        action: &NodeAction,
        buffer: &mut EventBuffer,
    ) -> Result<StepOutcome, StepError> {
        let Some(member) = self.members.get(node) else {
            return Err(StepError::NoSuchNode(node));
        };
        if let Some(reason) = no_effect_reason(member, action) {
            return Ok(StepOutcome::Nothing(reason));
        }
        if *action == NodeAction::Restart {
            return Ok(self.restart(node, buffer));
        }
        if *action == NodeAction::Resume {
            self.start_queued_newcomers(node, buffer);
        }
        self.work += 1;
        let result = self.with_member(node, Cause::Hand, buffer, |member, env, effects| {
            member.perform(action, env, effects)
        });
        // Resuming handles the requests that were queued during the pause, and one of them may have removed a server.
        if *action == NodeAction::Resume {
            self.update_removed(node);
        }
        result.expect("the member was found above")
    }

    /// Restarts a member that exists and is down.
    fn restart(&mut self, node: NodeId, buffer: &mut EventBuffer) -> StepOutcome {
        if self.is_used_name(node) {
            return StepOutcome::Nothing(NoEffect::UsedName(node));
        }
        self.forget_outdated_config(node);
        self.work += 1;
        let settings = self.setup.node;
        let rules = self.rules;
        let seed = self.setup.seed;
        self.with_member(node, Cause::Hand, buffer, |member, env, _| {
            member.restart(settings, rules, seed, env);
        });
        if self.members[node].is_up() {
            StepOutcome::Done
        } else {
            StepOutcome::Nothing(NoEffect::Damaged(node))
        }
    }

    fn perform_on_message(
        &mut self,
        number: MessageNumber,
        action: MessageAction,
        buffer: &mut EventBuffer,
    ) -> Result<StepOutcome, StepError> {
        let Some(slot) = self.network.flights.find_slot(number) else {
            return Ok(StepOutcome::Nothing(NoEffect::MessageGone(number)));
        };
        match action {
            MessageAction::Deliver => {
                let flight = self.network.flights.flight_at(slot);
                if flight.waiting {
                    return Err(StepError::ReceiverPaused { number, to: flight.envelope.to });
                }
                self.deliver(slot, buffer);
            }
            MessageAction::Drop => {
                let mut env = self.env(Cause::Hand, buffer);
                env.network.lose_one(number, Loss::Dropped, &mut env.recorder);
            }
            MessageAction::Duplicate => {
                let mut env = self.env(Cause::Hand, buffer);
                env.network.duplicate(number, &mut env.recorder);
            }
            MessageAction::Delay(ticks) => {
                let mut env = self.env(Cause::Hand, buffer);
                env.network.delay(number, ticks, &mut env.recorder);
            }
        }
        Ok(StepOutcome::Done)
    }

    fn perform_on_network(
        &mut self,
        action: &NetworkAction,
        buffer: &mut EventBuffer,
    ) -> Result<(), StepError> {
        self.check_link_ends(action)?;
        let MemberEnv { network, recorder, .. } = &mut self.env(Cause::Hand, buffer);
        match action {
            NetworkAction::Hold(filter) => network.hold(*filter, recorder),
            NetworkAction::Release(filter) => network.release(*filter, recorder)?,
            NetworkAction::Lose(filter) => network.start_losing(*filter, recorder),
            NetworkAction::Keep(filter) => network.stop_losing(*filter, recorder)?,
            NetworkAction::Cut(cut) => network.cut(*cut, recorder),
            NetworkAction::Partition(groups) => network.partition(groups, recorder),
            NetworkAction::Heal(heal) => network.heal(*heal, recorder),
            NetworkAction::Latency(links, ticks) => network.set_latency(links, *ticks, recorder),
            NetworkAction::Address(node, address) => {
                let addresses = Arc::make_mut(network.addresses.get_or_insert_default());
                addresses.insert(*node, Arc::clone(address));
            }
        }
        Ok(())
    }

    /// Checks that a cut, heal, partition or latency names only nodes that exist.
    fn check_link_ends(&self, action: &NetworkAction) -> Result<(), StepError> {
        match action {
            NetworkAction::Cut(Cut::Between(a, b) | Cut::OneWay(a, b))
            | NetworkAction::Heal(Heal::Between(a, b) | Heal::OneWay(a, b)) => {
                self.check_nodes(&[*a, *b])
            }
            NetworkAction::Heal(Heal::Node(node)) => self.check_nodes(&[*node]),
            NetworkAction::Latency(links, _) => self.check_nodes(&links.named_nodes()),
            NetworkAction::Partition(groups) => {
                groups.iter().try_for_each(|group| self.check_nodes(group))
            }
            _ => Ok(()),
        }
    }
}

/// The reason that an action would have no effect on this member, if any.
fn no_effect_reason(member: &SimMember, action: &NodeAction) -> Option<NoEffect> {
    let id = member.id;
    match action {
        NodeAction::Restart if member.is_up() => Some(NoEffect::Up(id)),
        // These work even if the process is down.
        NodeAction::Restart
        | NodeAction::Timeout(_)
        | NodeAction::Rot(..)
        | NodeAction::Wipe
        | NodeAction::Clock(_)
        | NodeAction::Behave(_)
        | NodeAction::Flow(..)
        | NodeAction::Sync(_) => None,

        // All further actions need a process that is up.
        _ if !member.is_up() => Some(NoEffect::Down(id)),
        NodeAction::Resume if member.is_awake() => Some(NoEffect::NotPaused(id)),
        NodeAction::Resume | NodeAction::Crash | NodeAction::CrashAt(_) | NodeAction::Tear(_) => {
            None
        }

        // All further actions need a process that is not paused.
        _ if !member.is_awake() => Some(NoEffect::Paused(id)),
        NodeAction::SyncNow if !member.syncs => Some(NoEffect::DoesNotSync(id)),
        NodeAction::SyncNow if !member.has_pending_sync() => Some(NoEffect::Synced(id)),
        NodeAction::Heartbeat if !member.is_leader() => Some(NoEffect::DoesNotLead(id)),
        NodeAction::Snapshot(through) => {
            no_snapshot_reason(member.raft().expect("the process is up"), *through)
        }
        NodeAction::SyncNow
        | NodeAction::Heartbeat
        | NodeAction::Tick(_)
        | NodeAction::Pause
        | NodeAction::Elect => None,
    }
}

/// The reason that a snapshot cannot be taken, if any.
fn no_snapshot_reason(node: &RaftNode, through: Option<Index>) -> Option<NoEffect> {
    let applied = node.applied_index();
    let snapshot_index = node.log().base().index;
    let index = through.unwrap_or(applied);
    if index > applied {
        return Some(NoEffect::NotApplied { node: node.id(), index, applied });
    }
    if index > snapshot_index && node.members_at(index).voters.is_empty() {
        return Some(NoEffect::MembersUnknown(node.id(), index));
    }
    // If this fails, the existing snapshot already covers `index`: the other causes were ruled out above.
    if node.snapshot_position(index).is_none() {
        return Some(NoEffect::Covered(node.id(), snapshot_index));
    }
    None
}

impl SimMember {
    /// Performs the actions that involve only this member.
    fn perform(
        &mut self,
        action: &NodeAction,
        env: &mut MemberEnv<'_>,
        effects: &mut Effects,
    ) -> Result<StepOutcome, StepError> {
        let was_drifting = self.is_drifting();
        self.clock_faults = self.clock_faults_at(env.recorder.now());
        match action {
            NodeAction::Tick(ticks) => {
                self.clock_faults.ticked = env.recorder.next_id();
                for _ in 0..*ticks {
                    self.tick(env, effects);
                }
            }
            NodeAction::Elect => {
                let has_started = self.feed_node(effects, RaftNode::elect);
                self.carry_out(env, effects);
                if has_started == Some(false) {
                    let reason = if self.is_leader() {
                        NoEffect::Leads(self.id)
                    } else {
                        NoEffect::HasNoVote(self.id)
                    };
                    return Ok(StepOutcome::Nothing(reason));
                }
            }
            NodeAction::Heartbeat => {
                self.feed_node(effects, |node, _, effects| node.heartbeat(effects));
                self.carry_out(env, effects);
            }
            NodeAction::Timeout(ticks) => self.set_timeout(*ticks, env),
            NodeAction::Crash => self.crash(CrashKind::Plain, env),
            NodeAction::CrashAt(crash) => self.arm_crash(*crash, env),
            NodeAction::Tear(tear) => self.tear(tear, env),
            NodeAction::Rot(index, damage) => self.rot(*index, *damage, env)?,
            NodeAction::Wipe => self.wipe(env),
            NodeAction::Pause => self.pause(env),
            NodeAction::Resume => self.resume(env, effects),
            NodeAction::Clock(rate) => self.set_clock(*rate, env),
            NodeAction::Sync(syncs) => self.set_syncing(*syncs, env, effects),
            NodeAction::SyncNow => self.sync_all(env, effects),
            NodeAction::Snapshot(through) => self.take_snapshot(*through, env, effects),
            NodeAction::Behave(behaviour) => self.set_behaviour(*behaviour),
            NodeAction::Flow(batch, inflight) => self.set_flow_limits(*batch, *inflight),
            // Handled in `Cluster::restart`, because it depends on the other members.
            NodeAction::Restart => unreachable!("a restart does not get here"),
        }
        if was_drifting || self.is_drifting() || matches!(action, NodeAction::Tick(_)) {
            self.record_drift(env.recorder.now());
        }
        Ok(StepOutcome::Done)
    }
}
