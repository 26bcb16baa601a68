//! Role-play questions (`be`): their numbers must match the specification, and a right answer must be what the server does.

use super::super::state::{Role, Server, Verdict};
use super::coverage::{Coverage, Judgement, Ruling};
use super::texts;
use super::truth::Truth;
use granary::cluster::action::{Action, RequestTarget};
use granary::cluster::event::Outcome;
use granary::cluster::{ClusterEvent, Fact};
use granary::history::Moment;
use granary::ids::NodeId;
use granary::node::event::EventKind;
use granary::node::{RuleName, Rules};
use granary::play::Run;
use granary::session::course::role_play::{RolePlay, ServerQuestion};
use std::collections::BTreeSet;

/// Phrases of right answers that predict something after the step.
pub const PREDICTIONS: &[&str] = &["say ok"];

/// The claim kind for a row of the question table.
pub fn kind(row: usize) -> String {
    format!("question {row}")
}

#[derive(Default)]
pub struct Played {
    /// The question before this step, and the server's state at that time.
    asked: Option<(ServerQuestion, Server)>,
    /// Requests for which the right answer was to say ok.
    promised: BTreeSet<u64>,
}

impl Played {
    /// Plays the server that a client asks, or else each server in turn for one action.
    pub fn before(&mut self, run: &Run, truth: &Truth, action: &Action, turn: usize) {
        let asked = match action {
            Action::Submit(RequestTarget::Node(node), _) => Some(*node),
            Action::Submit(RequestTarget::Leader, _) => run.view().leader(),
            _ => None,
        };
        let node = asked.unwrap_or(NodeId::at_slot(turn % run.view().nodes().len()));
        let mut being = RolePlay::new(node);
        let question =
            truth.follows.then(|| being.look(run, Moment::default(), |_| false)).flatten();
        self.asked = question.map(|question| (question.clone(), truth.server(node).clone()));
    }

    pub fn after(
        &mut self,
        events: &[ClusterEvent],
        truth: &Truth,
        coverage: &mut Coverage,
    ) -> Verdict {
        if let Some((question, before)) = self.asked.take() {
            let after = truth.server(NodeId(before.id));
            let ruling = if !truth.follows {
                Ruling::Waived("the specification no longer follows")
            } else if !after.up {
                Ruling::Waived("the server crashes in this step")
            } else {
                is_right(&question, &before, after, events, truth.rules)
                    .map_err(|why| format!("{why}: {question:?}"))?
            };
            coverage.count(&kind(question.row), ruling);
            if question
                .choices
                .iter()
                .any(|(words, is_right)| *is_right && words.contains("say ok"))
            {
                self.promised.extend(events.iter().find_map(|event| match event.fact {
                    Fact::Asked { request, .. } => Some(request.0),
                    _ => None,
                }));
            }
        }
        for event in events {
            if let Fact::Answered { request, outcome } = &event.fact
                && self.promised.remove(&request.0)
            {
                demand!(
                    !matches!(outcome, Outcome::Refused(_)),
                    "to say ok was right, but {request} is refused"
                );
                coverage.judged("say ok");
            }
        }
        Ok(())
    }
}

fn is_right(
    question: &ServerQuestion,
    before: &Server,
    after: &Server,
    events: &[ClusterEvent],
    rules: Rules,
) -> Judgement {
    let does = |kind| {
        let mut own = events.iter().filter(|event| event.node == Some(NodeId(before.id)));
        own.any(
            |event| matches!(event.fact, Fact::Node(decided) if EventKind::from(decided) == kind),
        )
    };
    let text = &question.text;
    texts::is_sane(text).and(texts::is_sane(&question.reason))?;
    let (log, was) = (&after.memory.log, &before.memory.log);
    if text.contains("Before that") {
        let votes = match joint_count(before, &before.votes, rules) {
            Some(count) => count,
            None => format!(" {} of {} ", before.votes.len(), before.voters.len()),
        };
        demand!(text.contains(&votes), "it had{votes}votes");
    }
    if let Some((_, rest)) = text.split_once(". Entry ") {
        let index = rest.split(' ').next().and_then(|it| it.parse().ok()).unwrap_or_default();
        let (mut leader, mut total) = (after.clone(), before.voters.len());
        if !rules.is_on(RuleName::OnlyVotersCount) {
            leader.voters = after.voters.iter().chain(after.followers.keys()).copied().collect();
            total = leader.voters.len();
        }
        // The reply may have made it leave `C_old,new`.
        if before.joint.is_some() {
            leader.voters = before.voters.clone();
            leader.followers =
                before.followers.clone().into_iter().chain(after.followers.clone()).collect();
        }
        let holders = leader.holders(index);
        let copies = joint_count(before, &holders, rules)
            .unwrap_or(format!(" {} of {total} copies", holders.len()));
        demand!(after.role != Role::Leader || text.contains(&copies), "it knows of{copies}");
    }
    demand!(question.choices.iter().any(|(_, is_right)| *is_right), "no answer is right");
    let mut ruling = Ruling::Judged;
    for (words, is_right) in &question.choices {
        let begins = |starts: &[&str]| starts.iter().any(|start| words.starts_with(start));
        let is_done = if begins(&["Lead term"]) {
            after.role == Role::Leader
        } else if begins(&["Commit up to"]) {
            after.commit > before.commit
        } else if begins(&["Commit nothing"]) {
            after.commit == before.commit
        } else if begins(&["Accept, and delete"]) {
            !log.starts_with(was)
        } else if begins(&["Accept"]) {
            does(EventKind::Acknowledged) && log.starts_with(was)
        } else if begins(&["Replace my log"]) {
            does(EventKind::Installed)
        } else if begins(&["Yes"]) {
            does(EventKind::PrevoteGranted)
        } else if begins(&["Wait for more votes"]) {
            after.role == Role::Candidate
        } else if begins(&["First ask", "Wait for more replies"]) {
            after.role == Role::PreCandidate
        } else if begins(&["Go back"]) {
            does(EventKind::BackedOff)
        } else if begins(&["Vote for"]) && *is_right {
            after.memory.vote.is_some_and(|vote| words.ends_with(&format!(" s{vote}")))
        } else if begins(&["No", "Reject", "Refuse", "Ignore", "Keep my log"]) && *is_right {
            log == was && (after.memory.vote == before.memory.vote || after.memory.vote.is_none())
        } else if begins(&["Start an election", "Start the election", "Enter term"]) && *is_right {
            words.contains(&format!("term {}", after.term()))
        } else if begins(&["Append it"]) && *is_right {
            log.len() > was.len()
        } else {
            if *is_right {
                ruling = Ruling::Waived("nothing checks the right answer");
            }
            continue;
        };
        demand!(is_done == *is_right, "`{words}` is {is_done}");
    }
    Ok(ruling)
}

/// `old 2 of 3, new 2 of 5`, if the server counts two sets. Only the start of that, if servers without a vote count too.
fn joint_count(s: &Server, servers: &[u64], rules: Rules) -> Option<String> {
    let sets = s.joint.as_ref().filter(|_| rules.is_on(RuleName::BothMajorities))?;
    if !rules.is_on(RuleName::OnlyVotersCount) {
        return Some("old ".to_owned());
    }
    let [old, new] = sets.each_ref().map(|set| {
        format!("{} of {}", servers.iter().filter(|id| set.contains(id)).count(), set.len())
    });
    Some(format!("old {old}, new {new}"))
}
