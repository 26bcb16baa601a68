//! Role-play questions (`be`). Every answer is checked against the server's state before and after the step: the right
//! answers must be true, and the wrong ones false.

use crate::support::effort::{is_long, short_or_long};
use crate::support::loops::LoopGuard;
use granary::cluster::{Action, EventBuffer, NodeView, PlanStatus, Setup};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::history::Moment;
use granary::ids::{Index, NodeId, Term};
use granary::node::{RULES, Role, Rules};
use granary::play::{Instruction, Run, parse_play};
use granary::session::course::role_play::table::ROWS;
use granary::session::course::role_play::{RolePlay, ServerQuestion};
use granary::transport::{AppendEntries, Envelope, Message};
use std::collections::BTreeMap;

/// Runs `actions`, and passes each question to `hear` with the run before and after its step.
fn ask(
    setup: Setup,
    actions: &[Action],
    being: &mut RolePlay,
    mut hear: impl FnMut(&ServerQuestion, &Run, &Run),
) {
    let (mut run, mut happened, mut steps) = (Run::new(setup), EventBuffer::default(), 0);
    for action in actions {
        if run.begin(&Instruction::act(action.clone())).is_err() {
            continue;
        }
        let mut guard = LoopGuard::for_steps("the end of the action");
        loop {
            guard.count();
            let here = Moment { steps, ..Moment::default() };
            let is_before = |moment: Moment| moment.steps < steps;
            let asked = being.look(&run, here, is_before).cloned();
            let before = asked.is_some().then(|| run.clone());
            happened.events.clear();
            let progress = run.advance(&mut happened);
            if let (Some(question), Some(before)) = (asked, before) {
                hear(&question, &before, &run);
            }
            steps += 1;
            if progress != Ok(PlanStatus::More) {
                break;
            }
        }
    }
}

/// The played server before and after a step, and the message that it received.
struct Judge<'a> {
    before: NodeView<'a>,
    after: NodeView<'a>,
    message: Option<&'a Envelope>,
}

impl Judge<'_> {
    /// Whether the server did what `answer` says, and the reason that it gives is true by the paper.
    #[expect(clippy::too_many_lines, reason = "one arm per answer")]
    fn is_true(&self, answer: &str) -> bool {
        let (before, after) = (self.before, self.after);
        let (mine, now) = (before.hard_state(), after.hard_state());
        let theirs = self.message.map_or(mine.term, |message| message.term);
        let number = || {
            let mut words = answer.split(|letter: char| !letter.is_ascii_digit());
            words.find_map(|word| word.parse::<u64>().ok()).expect("a number")
        };
        let last = before.log().last_index();
        let from = self.message.map_or(before.id(), |message| message.from);
        let named =
            || NodeId(answer.rsplit('s').next().and_then(|id| id.parse().ok()).expect("a server"));
        match answer {
            _ if answer.starts_with("Vote for s") => {
                let is_new = self.message.is_some() || now != mine;
                now.vote == Some(named()) && now.term == theirs && is_new
            }
            "No: I have voted in this term" => {
                theirs == mine.term && mine.vote.is_some_and(|vote| vote != from) && now == mine
            }
            "No: its log is behind mine" => {
                self.asker_is_behind() && (now.vote != Some(from) || now == mine)
            }
            "No: its term is lower than mine" => theirs < mine.term && now == mine,
            _ if answer.starts_with("Enter term") && answer.ends_with("refuse") => {
                now.term.0 == number()
            }
            "Ignore it: I know of a leader" => now == mine && before.role() == after.role(),
            "Yes" => {
                !self.asker_is_behind()
                    && !self.hears()
                    && !self.has_promised()
                    && theirs.next() > mine.term
            }
            "No: I know of a leader" => self.hears(),
            "No: a leader may still hold a lease" => self.hears() || self.has_promised(),
            "No: that term has already begun" => theirs.next() <= mine.term,
            _ if answer.starts_with("Enter term") => {
                now.term.0 == number() && after.role() == Some(Role::Follower)
            }
            "Ignore it: my log is longer" => now == mine && before.role() == after.role(),
            _ if answer.starts_with("Start an election for term") => {
                now.term.0 == number() && now.vote == Some(after.id())
            }
            "Accept it: it fits my log" | "Accept: no entry of mine conflicts" => {
                self.accepts() && self.kept() == last
            }
            "Accept, and delete my conflicting entries" => self.accepts() && self.kept() < last,
            "Reject it: it does not fit my log" | "Reject: the entry before is not in my log" => {
                !self.matches() && self.kept() == last && after.log().last_index() == last
            }
            "Reject it: its term is lower than mine" | "Reject: its term is lower than mine" => {
                theirs < mine.term && self.kept() == last
            }
            "Replace my log with it" => {
                after.log().base() == self.snapshot() && before.log().base() != self.snapshot()
            }
            "Keep my log: I already have those entries" => {
                after.log().base() == before.log().base()
                    && (before.log().term_at(self.snapshot().index) == Some(self.snapshot().term)
                        || self.snapshot().index <= before.log().base().index)
            }
            "First ask who would vote for me" => {
                now == mine && after.role() == Some(Role::PreCandidate)
            }
            "Wait for a leader" => after.role() == Some(Role::Follower),
            _ if answer.starts_with("Lead term") => {
                after.role() == Some(Role::Leader) && now.term.0 == number()
            }
            "Wait for more votes" => after.role() == Some(Role::Candidate),
            _ if answer.starts_with("Start the election") => now.term.0 == number(),
            "Wait for more replies" => after.role() == Some(Role::PreCandidate),
            "Commit nothing yet" => after.commit_index() == before.commit_index(),
            _ if answer.starts_with("Commit up to") => after.commit_index() == Index(number()),
            "Commit my whole log" => after.commit_index() == last,
            "Send the same append again" => after.next_index(from) >= before.next_index(from),
            "Go back, and send earlier entries too" => {
                after.next_index(from) < before.next_index(from)
            }
            _ if answer.starts_with("Delete my entry") => self.kept() < last,
            "Append it, and say ok now" => false,
            "Append it, and say ok once it is committed"
            | "Append it, and answer once it is committed" => after.log().last_index() > last,
            "Refuse it" => after.log().last_index() == last,
            _ => panic!("nobody can judge `{answer}`"),
        }
    }

    /// The index of the last entry that survived the step.
    fn kept(&self) -> Index {
        let is_same = |index: &u64| {
            let term = |node: NodeView<'_>| node.log().term_at(Index(*index));
            term(self.before) == term(self.after)
        };
        let all = self.before.log().base().index.0 + 1..=self.before.log().last_index().0;
        Index(all.take_while(is_same).last().unwrap_or(self.before.log().base().index.0))
    }

    fn hears(&self) -> bool {
        self.before.raft().is_some_and(|node| node.hears_leader().is_some())
    }

    fn has_promised(&self) -> bool {
        self.before.raft().is_some_and(|node| node.promise().is_some())
    }

    fn asker_is_behind(&self) -> bool {
        let last = match self.message.map(|message| &message.message) {
            Some(Message::RequestVote(asks) | Message::RequestVoteInTransfer(asks)) => asks.last,
            Some(Message::PreVote(asks)) => asks.last,
            _ => panic!("nobody asks for a vote"),
        };
        let mine = self.before.log().last();
        last.term < mine.term || last.term == mine.term && last.index < mine.index
    }

    fn append(&self) -> &AppendEntries {
        match self.message.map(|message| &message.message) {
            Some(Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. }) => append,
            _ => panic!("nobody sends entries"),
        }
    }

    fn matches(&self) -> bool {
        let (prev, log) = (self.append().prev, self.before.log());
        prev.index < log.base().index || log.term_at(prev.index) == Some(prev.term)
    }

    /// Whether the log now has all entries of the append.
    fn accepts(&self) -> bool {
        let theirs = self.message.map_or(Term::ZERO, |message| message.term);
        let log = self.after.log();
        let has = |(index, term)| index < log.base().index || log.term_at(index) == Some(term);
        let mut entries = self.append().entries.iter().map(|entry| (entry.index, entry.term));
        theirs >= self.before.hard_state().term && self.matches() && entries.all(has)
    }

    fn snapshot(&self) -> granary::log::LogPosition {
        match self.message.map(|message| &message.message) {
            Some(Message::InstallSnapshot(snapshot)) => snapshot.last,
            _ => panic!("nobody sends a snapshot"),
        }
    }
}

#[derive(Default)]
struct Findings {
    /// The number of questions of each kind.
    kinds: BTreeMap<usize, usize>,
    /// Answers wrongly marked as right or wrong: the first of each kind.
    wrong: BTreeMap<(usize, String), String>,
}

impl Findings {
    /// Checks every answer of a question, unless the server crashed during the step.
    fn take(&mut self, server: NodeId, question: &ServerQuestion, before: &Run, after: &Run) {
        let message = question.message.and_then(|number| before.view().message_in_flight(number));
        let (then, now) = (before.view().node(server), after.view().node(server));
        let (then, now) = (then.expect("it was there"), now.expect("it is there"));
        if !now.is_up() || then.incarnation() != now.incarnation() {
            return;
        }
        *self.kinds.entry(question.row).or_default() += 1;
        let judge =
            Judge { before: then, after: now, message: message.map(|flight| &flight.envelope) };
        let is_wrong = |(answer, is_right): &&(String, bool)| *is_right != judge.is_true(answer);
        let count = question.choices.len();
        let has_way_out =
            (2..=4).contains(&count) && question.choices.iter().any(|(_, right)| *right);
        let no_way_out = (!has_way_out).then(|| "no way out".to_owned());
        let wrong = question.choices.iter().filter(is_wrong).map(|(answer, _)| answer.clone());
        for answer in wrong.chain(no_way_out) {
            let kind: String = answer.chars().filter(|letter| !letter.is_ascii_digit()).collect();
            let told = || format!("`{answer}` to {question:#?}");
            self.wrong.entry((question.row, kind)).or_insert_with(told);
        }
    }

    /// Judges all questions to one server in random runs, with and without pipelining.
    fn runs(&mut self, seeds: std::ops::Range<u64>, ticks: u64, rules: Rules) {
        for (seed, is_pipelining) in seeds.flat_map(|seed| [(seed, true), (seed, false)]) {
            let rules = rules.with_pipelining(is_pipelining);
            let options = FuzzOptions { rules, ticks: Some(ticks), ..FuzzOptions::default() };
            let case = run_seed(seed, &options, &StopCondition::OneOf(Vec::new())).case;
            assert_eq!(case.setup.rules.is_pipelining(), is_pipelining);
            let server = NodeId(seed % case.setup.nodes + 1);
            let mut being = RolePlay::new(server);
            ask(case.setup, &case.fault_actions, &mut being, |question, before, after| {
                self.take(server, question, before, after);
            });
        }
    }

    fn assert_all_true(&self) {
        let wrong: Vec<_> = self.wrong.values().map(String::as_str).collect();
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }
}

#[test]
fn in_random_runs_the_right_answers_are_what_the_server_does() {
    let mut judged = Findings::default();
    judged.runs(0..short_or_long(15, 100), 700, Rules::ALL);
    judged.assert_all_true();
    if !is_long() {
        return;
    }
    for (place, row) in ROWS.iter().enumerate() {
        let count = judged.kinds.get(&place).copied().unwrap_or(0);
        assert!(count > 0, "no run asks about {} ({place}): {:?}", row.about, judged.kinds);
    }
}

#[test]
fn with_any_rule_off_the_right_answers_are_still_what_the_server_does() {
    let mut judged = Findings::default();
    for rule in RULES {
        judged.runs(0..short_or_long(1, 3), 300, Rules::ALL.with(rule.name, false));
    }
    judged.assert_all_true();
}

/// A typical classroom run: clients, a crash of the leader, and a partition.
const USUAL: &str = "load 10; tick 60; crash leader; tick 60; restart all; partition s1 s2 | s3 s4 s5; tick 60; heal; tick 60";

#[test]
fn a_typical_run_asks_between_5_and_25_questions() {
    assert_typical_question_counts(&Setup::default());
    assert_typical_question_counts(&Setup::paper());
}

fn assert_typical_question_counts(setup: &Setup) {
    let play = parse_play(USUAL).expect("it is a play");
    let actions: Vec<_> =
        play.statements.iter().filter_map(|one| one.what.action().cloned()).collect();
    let mut counts = Vec::new();
    for seed in 0..30 {
        let mut kinds = BTreeMap::<usize, usize>::new();
        let mut being = RolePlay::new(NodeId(3));
        ask(Setup { nodes: 5, seed, ..setup.clone() }, &actions, &mut being, |question, _, _| {
            *kinds.entry(question.row).or_default() += 1;
        });
        counts.push(kinds.values().sum::<usize>());
    }
    counts.sort_unstable();
    assert!(counts[0] >= 5 && counts[29] <= 25 && (10..=18).contains(&counts[15]), "{counts:?}");
}
