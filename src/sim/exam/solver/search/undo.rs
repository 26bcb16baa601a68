//! Undoes one term of a [`Search`]: its leader, the entries that were copied and committed, and its votes.

use super::{Context, Leadership, NO_ENTRY, NO_RUN, Search, Sets, State, Step, Task};
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::exam::solver::class_set::{ClassId, ClassSet};
use crate::sim::exam::solver::classes::Stage;
use std::cmp::Reverse;
use std::sync::Arc;

/// Why a term cannot be undone, in the order of the checks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Obstacle {
    /// No server that can have won has all of the term's entries.
    MissingEntries,
    /// The leader's log is behind too many others.
    MissingVotes,
    /// A given vote went to a candidate whose log was behind the voter's.
    Vote { voter: NodeId, candidate: NodeId },
}

impl Search {
    /// Adds the states in which the next term's leader commits the last entry that a server must know about.
    pub(super) fn choose_committed_entry(&mut self, id: usize) {
        let state = State { next: Some((id, Step::Nothing)), ..self.states[id] };
        let State { depth, context, .. } = state;
        if !matches!(self.classes.stages[depth.stage], Stage::Term { .. }) {
            return;
        }
        let present = self.reachable(&context);
        let known = present.iter().map(|server| context.known[server.slot()]);
        let Some(committed) = known.max().filter(|entry| *entry != NO_ENTRY) else { return };
        // A leader counts only the copies of an entry from its own term (§5.4.2).
        let older = self.classes.existing_before(depth.stage);
        let holders = self.classes.holders(committed).difference(older);
        let context = Context { committed, ..context };
        for sets in self.majorities(state.sets, present, holders) {
            self.new_states.push(State { sets, context, ..state });
        }
    }

    /// Step 1: tries one log for the task's leader, and queues the rest of the task.
    pub(super) fn try_next_leader(&mut self, mut task: Task) {
        let classes = Arc::clone(&self.classes);
        let stage = task.depth.stage;
        let sets = self.states[task.state].sets;
        let Some(leader) = task.leader else {
            return self.finish_term(task, None, vec![sets], self.states[task.state].context);
        };
        if let Stage::Term { end } = classes.stages[stage] {
            // A leader ends its term with all of that term's entries.
            task.logs =
                task.logs.difference(classes.existing_before(stage)).at_least(classes.of(end));
        }
        let voters = self.supporters(task.state, leader);
        let Some(after) = task.logs.last().filter(|_| !voters.is_empty()) else {
            // Of the interchangeable servers with equal sets, only the first is tried.
            let named = self.group(task.state).named;
            let is_named = |server: usize| named.contains(NodeId::at_slot(server));
            let is_new = |&server: &usize| {
                is_named(server) || (0..server).all(|it| is_named(it) || sets[it] != sets[server])
            };
            if let Some(next) = (leader + 1..self.servers()).find(is_new) {
                self.tasks.push(Reverse(Task { leader: Some(next), logs: sets[next], ..task }));
            }
            return;
        };
        let class = &classes.all[after];
        let logs_before = match classes.stages[stage] {
            Stage::Term { end } => ClassSet::only(classes.of(classes.tree.base(end.term))),
            // In a gap, the leader may have appended any part of its lost tail.
            _ if class.stage == stage => class.prefixes.at_least(classes.of(class.surviving)),
            _ => ClassSet::only(after),
        };
        for before in logs_before.iter() {
            self.undo(task, Leadership { leader, before, after }, voters);
        }
        self.tasks.push(Reverse(Task { logs: task.logs.without(after), ..task }));
    }

    /// The servers that the constraints allow to vote for `leader` in the term before a state.
    pub(super) fn supporters(&self, state: usize, leader: usize) -> NodeSet {
        self.group(state).ballot.as_ref().map_or(NodeSet::EMPTY, |ballot| ballot[leader])
    }

    /// The servers that may hear from the term's leader. A candidate that did would have become a follower.
    fn reachable(&self, context: &Context) -> NodeSet {
        let candidates = context.ending.intersection(self.classes.constraints.candidates);
        self.present(context).difference(candidates)
    }

    /// Steps 2 and 3: adds the states before an election, one for each choice of voters.
    fn undo(&mut self, task: Task, leadership: Leadership, voters: NodeSet) {
        let classes = Arc::clone(&self.classes);
        let stage = task.depth.stage;
        let is_gap = matches!(classes.stages[stage], Stage::Gap { .. });
        let existing = classes.existing_before(stage + usize::from(is_gap));
        let State { sets: later_sets, context: later, .. } = self.states[task.state];
        let Some((_, context)) = self.pass_on_commits(task.state, leadership) else { return };
        let mut sets = later_sets;
        let reachable = self.reachable(&later);
        for slot in self.present(&later).iter().map(NodeId::slot) {
            // A follower may have had any log that the leader could repair.
            let copies = if reachable.contains(NodeId::at_slot(slot)) {
                sets[slot].intersection(classes.all[leadership.after].prefixes)
            } else {
                ClassSet::EMPTY
            };
            sets[slot] = if slot == leadership.leader {
                ClassSet::only(leadership.before)
            } else {
                sets[slot].union(classes.repairable_to(copies)).intersection(existing)
            };
            if context.known[slot] != NO_ENTRY {
                sets[slot] = sets[slot].intersection(classes.holders(context.known[slot]));
            }
        }
        // An election in a gap is optional, so skip it unless it adds a log to some server's set. It also helps if it
        // passes on a commit index that an earlier leader may be unable to give.
        let is_useless = is_gap
            && later.ending.is_empty()
            && (later.absent.is_empty() || context == later)
            && sets.iter().zip(later_sets).all(|(set, later)| set.is_subset(later));
        if is_useless || sets[..self.servers()].contains(&ClassSet::EMPTY) {
            return;
        }
        if !is_gap || later.ending.intersection(classes.constraints.leaders).len() == 1 {
            self.note_obstacle(stage, Obstacle::MissingVotes);
        }
        let choices = self.majorities(sets, voters, classes.all[leadership.before].voters);
        self.finish_term(task, Some(leadership), choices, context);
    }

    /// Lets the leader tell its followers what is committed. Returns the last entry that it must know to be committed by
    /// the end of its term, and the context before that term. Returns `None` if it cannot know that entry.
    pub(super) fn pass_on_commits(
        &self,
        state: usize,
        Leadership { leader, after, .. }: Leadership,
    ) -> Option<(ClassId, Context)> {
        let classes = &*self.classes;
        let State { mut context, depth, .. } = self.states[state];
        let server = NodeId::at_slot(leader);
        let still_leads = context.ending.intersection(classes.constraints.leaders).contains(server);
        // Any other server may have known more, and then restarted from a snapshot that ends at its commit index.
        let is_limited = still_leads && classes.constraints.commit_index(server).is_some();
        let limit = if is_limited { context.known[leader] } else { ClassId::MAX };
        let mut highest = NO_ENTRY;
        let reachable = self.reachable(&context);
        for follower in self.present(&context).iter() {
            let entry = context.known[follower.slot()];
            if !classes.all[after].prefixes.contains(entry) {
                return None;
            }
            if entry <= limit && reachable.contains(follower) {
                highest = highest.max(entry);
                context.known[follower.slot()] = NO_ENTRY;
            }
        }
        if context.committed == NO_ENTRY {
            context.known[leader] = highest;
            return Some((highest, context));
        }
        // Committing moves the leader's own commit index to an entry from its own term.
        let exceeds_limit = is_limited && classes.all[highest].stage != depth.stage;
        (context.committed == highest && !exceeds_limit).then_some((highest, context))
    }

    /// Each way to narrow the sets, so that a majority of the cluster is in `servers` and has a `wanted` log.
    fn majorities(&self, sets: Sets, servers: NodeSet, wanted: ClassSet) -> Vec<Sets> {
        let slots = servers.iter().map(NodeId::slot);
        let (certain, undecided): (Vec<_>, Vec<_>) = slots
            .filter(|slot| !sets[*slot].intersection(wanted).is_empty())
            .partition(|slot| sets[*slot].is_subset(wanted));
        let missing = self.classes.constraints.votes_needed.saturating_sub(certain.len());
        let narrow = |chosen: u32| {
            let mut sets = sets;
            for (_, &slot) in (0..).zip(&undecided).filter(|(bit, _)| chosen & (1 << bit) != 0) {
                sets[slot] = sets[slot].intersection(wanted);
            }
            sets
        };
        // Each bit of a mask says whether one undecided server is chosen.
        let masks = (0..1_u32 << undecided.len()).rev();
        masks.filter(|mask| mask.count_ones() as usize == missing).map(narrow).collect()
    }

    /// Applies the given votes of the term to each choice of sets, and adds the states that remain.
    fn finish_term(
        &mut self,
        task: Task,
        leadership: Option<Leadership>,
        mut choices: Vec<Sets>,
        context: Context,
    ) {
        let classes = Arc::clone(&self.classes);
        let stage = task.depth.stage;
        let candidate_of = |voter| classes.constraints.candidate(voter).filter(|it| *it != voter);
        for candidate in context.ending.iter().filter_map(candidate_of).collect::<NodeSet>().iter()
        {
            let voters = context.ending.iter().filter(|it| candidate_of(*it) == Some(candidate));
            let voters = voters.collect();
            for sets in std::mem::take(&mut choices) {
                choices.extend(self.narrow_to_votes(stage, sets, candidate, voters, leadership));
            }
        }
        let context = Context { ending: NodeSet::EMPTY, committed: NO_ENTRY, ..context };
        let next = (task.state, Step::Term(leadership));
        let depth = task.depth;
        for sets in choices {
            if matches!(classes.stages[stage], Stage::Gap { .. }) {
                let next = Some(next);
                self.new_states.push(State { sets, depth, context, next, is_covered: false });
            } else {
                self.leave_stage(sets, depth, context, next);
            }
        }
    }

    /// Each way to narrow the sets, so that `voters` can vote for `candidate`. A voter may do so after the term's leader
    /// has replaced its entries with older ones.
    fn narrow_to_votes(
        &mut self,
        stage: usize,
        sets: Sets,
        candidate: NodeId,
        voters: NodeSet,
        leadership: Option<Leadership>,
    ) -> Vec<Sets> {
        let classes = Arc::clone(&self.classes);
        let offered = leadership.map_or(ClassSet::EMPTY, |it| classes.all[it.after].prefixes);
        let mut choices: Vec<Sets> = Vec::new();
        for lowest in sets[candidate.slot()].iter() {
            let accepted = classes.all[lowest].voters;
            let mut narrowed = sets;
            narrowed[candidate.slot()] = sets[candidate.slot()].at_least(lowest);
            for voter in voters.iter() {
                let own = classes.of(classes.tree.log(voter));
                let mut allowed = accepted;
                if offered.contains(own) {
                    let copies = classes.all[own].prefixes.intersection(accepted);
                    allowed = allowed.union(classes.repairable_to(copies));
                }
                narrowed[voter.slot()] = sets[voter.slot()].intersection(allowed);
            }
            let adds_logs =
                |last: &Sets| voters.iter().any(|it| last[it.slot()] != narrowed[it.slot()]);
            match voters.iter().find(|voter| narrowed[voter.slot()].is_empty()) {
                Some(voter) if Some(lowest) == sets[candidate.slot()].last() => {
                    self.note_obstacle(stage, Obstacle::Vote { voter, candidate });
                }
                None if choices.last().is_none_or(adds_logs) => choices.push(narrowed),
                _ => {}
            }
        }
        choices
    }

    pub(super) fn note_obstacle(&mut self, stage: usize, obstacle: Obstacle) {
        self.obstacle = self.obstacle.max(Some((Reverse(stage), obstacle)));
    }

    /// Why an exhausted search has found no run. The reason names a term, so it is only meaningful if every vote and
    /// leader has a given term, and no commit index is given.
    pub(crate) fn describe_obstacle(&self) -> String {
        let Some((Reverse(stage), obstacle)) = self.obstacle else {
            return NO_RUN.to_owned();
        };
        let constraints = &self.classes.constraints;
        let term = self.classes.stages[stage].first_term();
        let leader = constraints.in_term(term).intersection(constraints.leaders).iter().next();
        match (obstacle, leader.map(|it| constraints.name(it))) {
            (Obstacle::MissingEntries, Some(leader)) => {
                format!("{leader} leads term {term}, but lacks an entry from that term")
            }
            (Obstacle::MissingEntries, None) => {
                format!(
                    "no possible leader of term {term} can have created all of that term's entries"
                )
            }
            (Obstacle::MissingVotes, Some(leader)) => format!(
                "{leader} cannot have won term {term}, because too many of its possible voters had more up-to-date logs"
            ),
            (Obstacle::MissingVotes, None) => format!(
                "the entries from term {term} need a leader, but too many of its possible voters had more up-to-date logs"
            ),
            (Obstacle::Vote { voter, candidate }, _) => {
                let [voter, candidate] = [voter, candidate].map(|it| constraints.name(it));
                format!(
                    "{voter} voted for {candidate} in term {term}, although {candidate}'s log was behind {voter}'s"
                )
            }
        }
    }
}
