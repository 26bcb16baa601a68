//! The first question: which servers vote for a candidate, and does it win?

use super::draft::{Draft, WrongChoice};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::{Role, RuleName};
use crate::raft::rng::SeededRng;
use crate::sim::cluster::NodeView;
use crate::sim::explain::logs::{LogTree, joined};

/// The rules that a student may forget.
const RULES: [RuleName; 2] = [RuleName::LastTermFirst, RuleName::EqualLogsSuffice];

/// The result of an election.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Outcome {
    /// The other servers that voted for the candidate.
    supporters: NodeSet,
    wins: bool,
}

impl Outcome {
    /// Finishes the election in `draft`.
    fn of(draft: &mut Draft, candidate: NodeId) -> Self {
        draft.count_votes(candidate);
        let others = draft.view().nodes().filter(|node| node.id() != candidate);
        let voters = others.filter(|node| node.hard_state().vote == Some(candidate));
        Self {
            supporters: voters.map(NodeView::id).collect(),
            wins: draft.server(candidate).role() == Some(Role::Leader),
        }
    }

    fn choice(self, candidate: NodeId) -> String {
        let voters =
            if self.supporters.is_empty() { "None".to_owned() } else { joined(self.supporters) };
        format!("{voters}; {candidate} {}", if self.wins { "wins" } else { "loses" })
    }
}

/// Whether some server's log is likely to make `rule` matter for this candidate.
pub(super) fn suits(tree: &LogTree, candidate: NodeId, rule: RuleName) -> bool {
    let own = tree.log(candidate);
    let mut others = tree.servers().filter(|it| *it != candidate).map(|it| tree.log(it));
    if rule == RuleName::LastTermFirst {
        others.any(|log| (own >= log) != (own.index >= log.index))
    } else {
        others.any(|log| log == own)
    }
}

/// Returns `None` unless `deciding_rule` changes who votes for this candidate.
pub(super) fn question(
    start: &Draft,
    candidate: NodeId,
    deciding_rule: RuleName,
    rng: &mut SeededRng,
) -> Option<Draft> {
    let mut draft = start.clone();
    draft.act(format!("elect {candidate}"));
    let right = Outcome::of(&mut draft.clone(), candidate);
    wrong_choice(&draft, candidate, right, deciding_rule)?;
    let wrong = RULES.map(|rule| wrong_choice(&draft, candidate, right, rule));
    let term = draft.term(candidate);
    let question = format!(
        "[{candidate}] starts an election for term {term}. No other server starts one, none crashes, and no message is \
         lost. Which other servers vote for {candidate}, and does {candidate} win?"
    );
    draft.ask(&question, &right.choice(candidate), wrong.into_iter().flatten(), rng);

    draft.count_votes(candidate);
    let votes = draft.server(candidate).votes();
    let all: NodeSet = draft.view().nodes().map(NodeView::id).collect();
    let refusers = all.difference(votes);
    let support = match right.supporters.len() {
        0 => format!("No other server votes for {candidate}"),
        1 => format!("{} votes for {candidate}", joined(right.supporters)),
        _ => format!("{} vote for {candidate}", joined(right.supporters)),
    };
    let (refusals, event) = match refusers.len() {
        0 => (format!("No log is more up-to-date than {candidate}'s"), "vote-granted"),
        1 => (
            format!("[{}] has a more up-to-date log, and refuses", joined(refusers)),
            "vote-denied",
        ),
        _ => {
            (format!("[{}] have more up-to-date logs, and refuse", joined(refusers)), "vote-denied")
        }
    };
    let (result, role) = if right.wins { ("wins", "leader") } else { ("loses", "candidate") };
    draft.answer(
        &format!(
            "{support}. Counting its own vote, {candidate} has {} of {}, and {result}. {refusals}.",
            votes.len(),
            all.len()
        ),
        &format!("event {event} and {candidate} role={role} votes={{{}}}", votes.listed()),
    );
    Some(draft)
}

/// The outcome without a rule, if that differs from the right one.
fn wrong_choice(
    draft: &Draft,
    candidate: NodeId,
    right: Outcome,
    rule: RuleName,
) -> Option<WrongChoice> {
    let wrong = Outcome::of(&mut draft.without(rule), candidate);
    let agreeing = right.supporters.intersection(wrong.supporters);
    let voter = right.supporters.union(wrong.supporters).difference(agreeing).iter().next()?;
    let [voter_last, candidate_last] =
        [voter, candidate].map(|server| draft.server(server).log().last());
    let reply = if rule == RuleName::LastTermFirst {
        format!(
            "That compares only lengths, but the last term counts first: {voter}'s #{} has term {}, and {candidate}'s #{} \
             has term {}",
            voter_last.index, voter_last.term, candidate_last.index, candidate_last.term
        )
    } else {
        format!(
            "That demands a better log, but an equal one is enough: {voter} and {candidate} both end with #{} from term {}",
            voter_last.index, voter_last.term
        )
    };
    Some(WrongChoice { text: wrong.choice(candidate), reply, lesson: "lessons/who-may-win" })
}
