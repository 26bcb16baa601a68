//! The first question: which servers vote for a candidate, and does it win?

use super::choices::{Choices, Lesson, Mistake};
use super::draft::Draft;
use super::random::{pick, shuffled, weighted};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;
use crate::raft::node::event::words::joined;
use crate::raft::rng::SeededRng;
use crate::sim::explain::facts::log_tree::LogTree;

/// A wrong belief about how a server votes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Belief {
    LengthCountsFirst,
    LengthNeverCounts,
    NeedsBetterLog,
    NeedsEveryEntry,
    MayVoteTwice,
    OldVoteCounts,
}

const BELIEFS_ABOUT_LOGS: [Belief; 4] = [
    Belief::LengthCountsFirst,
    Belief::LengthNeverCounts,
    Belief::NeedsBetterLog,
    Belief::NeedsEveryEntry,
];

#[derive(Clone, Copy)]
pub(super) struct VotesPlan {
    /// If this is set, a rival has campaigned first: in the candidate's term for `MayVoteTwice`, or else in the one before.
    belief_about_votes: Option<Belief>,
    /// Whether each of the two mistakes gives the candidate more votes, or fewer.
    adds_votes: [bool; 2],
}

impl VotesPlan {
    pub(super) fn draw(rng: &mut SeededRng) -> Self {
        let (belief_about_votes, first_adds_votes) = weighted(
            rng,
            &[
                (30, (Some(Belief::MayVoteTwice), true)),
                (20, (Some(Belief::OldVoteCounts), false)),
                (20, (None, true)),
                (30, (None, false)),
            ],
        );
        Self { belief_about_votes, adds_votes: [first_adds_votes, rng.percent(50)] }
    }
}

/// An election in which two beliefs each change the votes of different servers.
#[derive(Clone, Copy)]
pub(super) struct Election<'a> {
    tree: &'a LogTree,
    candidate: NodeId,
    rival: Option<NodeId>,
    /// The servers that have voted for the rival, including the rival itself.
    rival_votes: NodeSet,
    beliefs: [Belief; 2],
}

impl<'a> Election<'a> {
    /// Returns `None` if this candidate does not suit the plan.
    pub(super) fn draw(
        tree: &'a LogTree,
        candidate: NodeId,
        plan: VotesPlan,
        rng: &mut SeededRng,
    ) -> Option<Self> {
        let others = || tree.servers().filter(|it| *it != candidate);
        let rival = plan.belief_about_votes.and_then(|_| pick(rng, others()));
        let mut rival_votes = NodeSet::from_iter(rival);
        if let Some(rival) = rival {
            let voters = others().filter(|it| *it != rival && tree.log(*it) <= tree.log(rival));
            rival_votes.insert(pick(rng, voters)?);
        }
        let firsts = plan.belief_about_votes.map_or(BELIEFS_ABOUT_LOGS.to_vec(), |it| vec![it]);
        let pairs = firsts.into_iter().flat_map(|first| BELIEFS_ABOUT_LOGS.map(|it| [first, it]));
        let elections = pairs.map(|beliefs| Self { tree, candidate, rival, rival_votes, beliefs });
        shuffled(rng, elections).into_iter().find(|election| election.suits(plan))
    }

    fn suits(self, plan: VotesPlan) -> bool {
        let [first, second] = self.beliefs.map(|belief| self.changed_by(&[belief]));
        let adds_votes = |belief| self.supporters(&[belief]).len() > self.supporters(&[]).len();
        !first.is_empty()
            && !second.is_empty()
            && first.intersection(second).is_empty()
            && self.changed_by(&self.beliefs) == first.union(second)
            && self.beliefs.map(adds_votes) == plan.adds_votes
    }

    fn is_in_rivals_term(self) -> bool {
        self.beliefs.contains(&Belief::MayVoteTwice)
    }

    /// The other servers that vote for the candidate, according to a student with these beliefs.
    fn supporters(self, beliefs: &[Belief]) -> NodeSet {
        let believes = |belief| beliefs.contains(&belief);
        let own = self.tree.log(self.candidate);
        let mut voters = self.tree.servers_where(|log| {
            if log == own {
                !believes(Belief::NeedsBetterLog)
            } else if log.term == own.term {
                own > log || believes(Belief::LengthNeverCounts)
            } else if believes(Belief::LengthCountsFirst) {
                (own.index, own.term) > (log.index, log.term)
            } else {
                own > log
            }
        });
        if believes(Belief::NeedsEveryEntry) {
            voters = voters.intersection(self.tree.servers_where(|log| self.tree.has(own, log)));
        }
        if believes(Belief::OldVoteCounts)
            || (self.is_in_rivals_term() && !believes(Belief::MayVoteTwice))
        {
            voters = voters.difference(self.rival_votes);
        }
        voters.remove(self.candidate);
        voters
    }

    /// The servers whose votes these beliefs get wrong.
    fn changed_by(self, beliefs: &[Belief]) -> NodeSet {
        let (right, wrong) = (self.supporters(&[]), self.supporters(beliefs));
        right.union(wrong).difference(right.intersection(wrong))
    }

    fn choice(self, beliefs: &[Belief]) -> String {
        let mut votes = self.supporters(beliefs);
        let voters = if votes.is_empty() { "None".to_owned() } else { joined(votes) };
        votes.insert(self.candidate);
        let wins = self.tree.votes(self.candidate).of(votes).is_enough();
        format!("{voters}; {} {}", self.candidate, if wins { "wins" } else { "loses" })
    }

    fn mistake(self, belief: Belief) -> Mistake {
        let candidate = self.candidate;
        let voter = self.changed_by(&[belief]).iter().next().expect("the belief changes a vote");
        let [voters_end, own_end] = [voter, candidate].map(|server| {
            let log = self.tree.log(server);
            format!("{server}'s #{} has term {}", log.index, log.term)
        });
        let about_logs = |name, rule: &str| {
            Mistake::new(
                name,
                Lesson::WhoMayWin,
                format!("{rule}. At the ends of the logs, {voters_end}, and {own_end}"),
            )
        };
        match belief {
            Belief::LengthCountsFirst => {
                about_logs("compares lengths first", "The last terms count first")
            }
            Belief::LengthNeverCounts => about_logs(
                "ignores lengths when last terms tie",
                "With equal last terms, the length decides",
            ),
            Belief::NeedsBetterLog => about_logs("demands a better log", "An equal log is enough"),
            Belief::NeedsEveryEntry => {
                about_logs("demands all of a voter's entries", "Only the last entries are compared")
            }
            Belief::MayVoteTwice => Mistake::new(
                "lets a server vote twice",
                Lesson::SplitVote,
                format!("{voter} has already used its one vote in this term"),
            ),
            Belief::OldVoteCounts => Mistake::new(
                "keeps a vote from an old term",
                Lesson::SplitVote,
                format!("The new term lets {voter} vote again"),
            ),
        }
    }

    /// Runs the rival's campaign, if there is one, and returns a sentence about it.
    fn run_rival(self, draft: &mut Draft) -> String {
        let Some(rival) = self.rival else { return String::new() };
        draft.act(format!("elect {rival}"));
        let voter = self.rival_votes.iter().find(|it| *it != rival).expect("it has one voter");
        draft.deliver(rival, voter);
        draft.deliver(voter, rival);
        if !self.is_in_rivals_term() {
            draft.act(format!("elect {}", self.candidate));
        }
        draft.drop_messages();
        let term = draft.term(rival);
        format!("{rival} is a candidate in term {term}, with its own vote and {voter}'s. ")
    }

    pub(super) fn question(self, start: &Draft, rng: &mut SeededRng) -> Draft {
        let candidate = self.candidate;
        let mut draft = start.clone();
        let rival = self.run_rival(&mut draft);
        draft.act(format!("elect {candidate}"));
        let campaigns = if self.beliefs.contains(&Belief::OldVoteCounts) {
            "times out twice, and starts an election"
        } else {
            "starts an election"
        };
        let question = format!(
            "{rival}[{candidate}] {campaigns} for term {}. Its requests and their replies arrive, and nothing else \
             happens. Which other servers vote for {candidate}, and does {candidate} win?",
            draft.term(candidate)
        );
        let choices =
            Choices::combining(self.beliefs.map(|it| self.mistake(it)), |first, second| {
                let held = [first.then_some(self.beliefs[0]), second.then_some(self.beliefs[1])];
                self.choice(&held.into_iter().flatten().collect::<Vec<_>>())
            });
        draft.ask(&question, choices, rng);
        draft.count_votes(candidate);
        self.write_answer(&mut draft);
        draft
    }

    fn write_answer(self, draft: &mut Draft) {
        let candidate = self.candidate;
        let votes = draft.server(candidate).votes();
        let supporters = votes.iter().filter(|it| *it != candidate).collect();
        assert_eq!(self.supporters(&[]), supporters, "the right choice describes the run");
        let all: NodeSet = self.tree.servers().collect();
        let have_voted = if self.is_in_rivals_term() { self.rival_votes } else { NodeSet::EMPTY };
        let ahead = all.difference(votes).difference(have_voted);
        let wins = draft.server(candidate).role() == Some(Role::Leader);
        let (result, role) = if wins { ("wins", "leader") } else { ("loses", "candidate") };
        let sentences = [
            about(supporters, "grants its vote", "grant their votes"),
            about(have_voted, "has already voted in this term", "have already voted in this term"),
            about(
                ahead,
                "has a more up-to-date log, and refuses",
                "have more up-to-date logs, and refuse",
            ),
            format!(
                "Counting its own vote, [{candidate}] has {} of {}, and {result}.",
                votes.len(),
                all.len()
            ),
        ];
        draft.answer(&sentences.concat());
        let event = if votes == all { "vote-granted" } else { "vote-denied" };
        draft.expect(&format!(
            "event {event} and {candidate} role={role} votes={{{}}}",
            votes.listed()
        ));
    }
}

/// A sentence about some servers, followed by a space. It is empty if there are none.
fn about(servers: NodeSet, singular: &str, plural: &str) -> String {
    match servers.len() {
        0 => String::new(),
        1 => format!("{} {singular}. ", joined(servers)),
        _ => format!("{} {plural}. ", joined(servers)),
    }
}
