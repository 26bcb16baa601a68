//! Lists the role-play questions. Each has an input to a server, the possible responses, and when each is right.
//!
//! The first matching row is asked. An answer is right if the real node does the same. A refusal is right only if its
//! stated reason is true, and several reasons can be true at once.
//!
//! In the rows, `step.gets` tests the kind of message that arrives, `step.from()` is its sender, and `step.does` tests
//! whether the server responds with an event.

use super::scene::StepPreview;
use crate::raft::ids::Index;
use crate::raft::log::LogPosition;
use crate::raft::node::event::EventKind::{
    self, Acknowledged, AlreadyHeld, AppendRefused, Appended, BackedOff, Campaign, Commit,
    CommitHeld, Installed, Leader, Precampaign, PrevoteCounted, PrevoteDenied, PrevoteGranted,
    RequestIgnored, SnapshotIgnored, SnapshotSent, SteppedDown, Taken, Truncated, VoteCounted,
    VoteDenied, VoteGranted,
};
use crate::raft::node::event::words::ticks;
use crate::raft::node::rules::prevote::LeaderContact;
use crate::raft::node::{Event, Role, RuleName};
use crate::raft::transport::MessageKind;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{Fact, asked_to};

/// One kind of question.
pub struct QuestionRow {
    /// The topic to review after a wrong answer, and the lesson that teaches it.
    pub about: &'static str,
    pub lesson: &'static str,
    /// How often to ask, or `Never` if this row is not about the step's input. Must not depend on which answer is
    /// right.
    pub often: fn(&StepPreview<'_>) -> AskLimit,
    /// Finds the event that shows the server's decision. If there is none, the question is not asked.
    pub decided_by: for<'a> fn(&'a StepPreview<'_>) -> Option<&'a ClusterEvent>,
    /// The text of the question, which describes the input.
    pub said: fn(&StepPreview<'_>) -> String,
    pub choices: &'static [Choice],
}

/// Two functions: one returns an answer's text (empty to omit the answer), the other whether the answer is right.
type Choice = (fn(&StepPreview<'_>) -> String, fn(&StepPreview<'_>) -> bool);

/// How often a kind of question is asked in one run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AskLimit {
    Never,
    AtMost(usize),
    Always,
}

use AskLimit::{Always, AtMost};

/// Every kind of question, in order of priority.
#[rustfmt::skip]
pub static ROWS: &[QuestionRow] = &[
    QuestionRow {
        about: "whom to vote for", lesson: "lessons/who-may-win",
        often: |step| Always.when(step.gets(MessageKind::Vote)),
        decided_by: |step| step.first_of(&[VoteGranted, VoteDenied]),
        said: |step| format!("{} asks for your vote in term {}. {}", step.from(), step.message_term(), candidate_log_text(step)),
        choices: &[
            (|step| format!("Vote for {}", step.from()), |step| step.does(VoteGranted)),
            (|_| "No: I have voted in this term".into(), |step| step.does(VoteDenied) && has_voted_for_another(step)),
            (|_| "No: its log is behind mine".into(), |step| step.does(VoteDenied) && step.is_behind()),
            (|_| "No: its term is lower than mine".into(), |step| step.does(VoteDenied) && step.is_older()),
        ],
    },
    QuestionRow {
        about: "vote requests while there is a leader", lesson: "lessons/asking-first",
        often: |step| AtMost(2).when(step.gets(MessageKind::Vote) && step.is_newer()),
        decided_by: |step| step.first_of(&[RequestIgnored]),
        said: |step| format!("{} asks for your vote in term {}. {}", step.from(), step.message_term(), leader_contact_text(step)),
        choices: &[
            (|step| format!("Vote for {}", step.from()), |_| false),
            (|step| format!("Enter term {}, and refuse", step.message_term()), |_| false),
            (|_| "Ignore it: I know of a leader".into(), |_| true),
        ],
    },
    QuestionRow {
        about: "pre-votes", lesson: "lessons/asking-first",
        often: |step| AtMost(3).when(step.gets(MessageKind::PreVote)),
        decided_by: |step| step.first_of(&[PrevoteGranted, PrevoteDenied]),
        said: |step| format!("{} asks: would you vote for it in term {}? {}", step.from(), step.message_term().next(), candidate_log_text(step)),
        choices: &[
            (|_| "Yes".into(), |step| step.does(PrevoteGranted)),
            (loyalty_text, |step| step.does(PrevoteDenied) && (step.raft.hears_leader().is_some() || step.raft.promise().is_some())),
            (|_| "No: its log is behind mine".into(), |step| step.does(PrevoteDenied) && step.is_behind()),
            (|_| "No: that term has already begun".into(),
                |step| step.does(PrevoteDenied) && step.message_term().next() <= step.own_term()),
        ],
    },
    QuestionRow {
        about: "higher terms", lesson: "lessons/a-higher-term",
        often: |step| {
            let wants_to_lead = matches!(step.raft.role(), Role::Leader | Role::Candidate);
            Always.when(wants_to_lead && step.is_newer() && !step.gets(MessageKind::TimeoutNow))
        },
        decided_by: |step| step.first_of(&[SteppedDown]),
        said: |step| {
            let kind = step.message().map(|message| message.kind().name()).unwrap_or_default();
            let role = if step.raft.role() == Role::Leader { "lead" } else { "are a candidate in" };
            format!("{}'s {kind} is from term {}. You {role} term {}.", step.from(), step.message_term(), step.own_term())
        },
        choices: &[
            (|step| format!("Enter term {} as a follower", step.message_term()), |_| true),
            (|_| "Ignore it: my log is longer".into(), |_| false),
            (|step| format!("Start an election for term {}", step.message_term().next()), |_| false),
        ],
    },
    QuestionRow {
        about: "which heartbeats to reject", lesson: "lessons/log-conflict-repair",
        often: |step| Always.when(step.gets(MessageKind::Heartbeat) && is_unusual_append(step)),
        decided_by: |step| step.first_of(&[AppendRefused, Acknowledged]),
        said: |step| format!("{}, leader of term {}, sends a heartbeat. {}", step.from(), step.message_term(), prev_entry_text(step)),
        choices: &[
            (|_| "Accept it: it fits my log".into(), |step| step.does(Acknowledged)),
            (|_| "Reject it: it does not fit my log".into(), |step| step.does(AppendRefused) && !step.has(step.prev())),
            (|_| "Reject it: its term is lower than mine".into(), |step| step.does(AppendRefused) && step.is_older()),
        ],
    },
    QuestionRow {
        about: "which entries to append, and which to delete", lesson: "lessons/log-conflict-repair",
        often: |step| {
            let limit = if is_unusual_append(step) { Always } else { AtMost(2) };
            limit.when(step.gets(MessageKind::Append))
        },
        decided_by: |step| step.first_of(&[AppendRefused, Truncated, Taken, AlreadyHeld]),
        said: |step| format!("{}, leader of term {}, sends {}. {}", step.from(), step.message_term(), entries_text(step), prev_entry_text(step)),
        choices: &[
            (|_| "Accept: no entry of mine conflicts".into(), |step| step.does(Acknowledged) && !step.does(Truncated)),
            (|_| "Accept, and delete my conflicting entries".into(), |step| step.does(Truncated)),
            (|_| "Reject: the entry before is not in my log".into(), |step| step.does(AppendRefused) && !step.has(step.prev())),
            (|_| "Reject: its term is lower than mine".into(), |step| step.does(AppendRefused) && step.is_older()),
        ],
    },
    QuestionRow {
        about: "snapshots", lesson: "lessons/snapshots",
        often: |step| Always.when(step.gets(MessageKind::Snapshot)),
        decided_by: |step| step.first_of(&[Installed, SnapshotIgnored]),
        said: |step| format!("{}, leader of term {}, sends a snapshot. It ends at entry {} from term {}.",
            step.from(), step.message_term(), step.snapshot_end().index, step.snapshot_end().term),
        choices: &[
            (|_| "Replace my log with it".into(), |step| step.does(Installed)),
            (|_| "Keep my log: I already have those entries".into(), |step| step.does(SnapshotIgnored) && step.has(step.snapshot_end())),
            (|_| "Reject it: its term is lower than mine".into(), |step| step.does(SnapshotIgnored) && step.is_older()),
        ],
    },
    QuestionRow {
        about: "when to start an election", lesson: "lessons/first-election",
        often: |step| {
            let is_due = step.message().is_none() || step.gets(MessageKind::TimeoutNow);
            // A server that is alone begins the pre-vote and the election in the same step.
            let begins_only_one = step.does(Campaign) != step.does(Precampaign);
            AtMost(2).when(is_due && begins_only_one)
        },
        decided_by: |step| step.first_of(&[Precampaign, Campaign]),
        said: election_cause_text,
        choices: &[
            (|step| format!("Start an election for term {}", step.message_term().max(step.own_term()).next()),
                |step| !step.does(Precampaign)),
            (|step| only_if(step.raft.settings().prevote, "First ask who would vote for me"),
                |step| step.does(Precampaign)),
            (|_| "Wait for a leader".into(), |_| false),
            (|step| step.other_voter().map_or(String::new(), |other| format!("Vote for {other}")), |_| false),
        ],
    },
    QuestionRow {
        about: "when an election is won", lesson: "lessons/more-than-half-of-all",
        often: |step| AtMost(6).when(step.gets(MessageKind::VoteReply) && step.raft.role() == Role::Candidate),
        decided_by: |step| step.first_of(&[Leader, VoteCounted]),
        said: |step| format!("{} votes for you in term {}. Before that, you had {} votes.", step.from(), step.own_term(), step.votes()),
        choices: &[
            (|step| format!("Lead term {}", step.own_term()), |step| step.does(Leader)),
            (|_| "Wait for more votes".into(), |step| !step.does(Leader)),
        ],
    },
    QuestionRow {
        about: "pre-votes", lesson: "lessons/asking-first",
        often: |step| AtMost(2).when(step.gets(MessageKind::PreVoteReply)),
        decided_by: |step| step.first_of(&[Campaign, PrevoteCounted]),
        said: |step| format!("{} would vote for you in term {}. Before that, {} would.", step.from(), step.own_term().next(), step.votes()),
        choices: &[
            (|step| format!("Start the election for term {}", step.own_term().next()), |step| step.does(Campaign)),
            (|_| "Wait for more replies".into(), |step| !step.does(Campaign)),
        ],
    },
    QuestionRow {
        about: "what a leader may commit", lesson: "lessons/figure-8",
        often: |step| AtMost(3).when(step.reported_match().is_some()),
        decided_by: |step| step.first_of(&[Commit, CommitHeld]),
        said: |step| {
            let (LogPosition { index, term }, copies) = step.copies();
            let match_index = step.reported_match().unwrap_or_default();
            let learner = if copies.voters().contains(step.from()) { "" } else if step.me.members().learners.contains(step.from()) { ", a learner," } else { ", which has no vote," };
            let copies = copies.with_noun("copies");
            format!("{}{learner} has your log up to entry {match_index}. Entry {index} is from term {term}, and you now know of {copies}.", step.from())
        },
        choices: &[
            (|_| "Commit nothing yet".into(), |step| !step.does(Commit)),
            (|step| format!("Commit up to entry {}", step.copies().0.index), |step| step.does(Commit)),
            (|step| only_if(step.copies().0.index < step.me.log().last_index(), "Commit my whole log"), |_| false),
        ],
    },
    QuestionRow {
        about: "what a leader does after a rejection", lesson: "lessons/log-conflict-repair",
        // Do not ask if the leader sends a snapshot instead of earlier entries: no choice would be right.
        often: |step| AtMost(2).when(!step.does(SnapshotSent)),
        decided_by: |step| step.first_of(&[BackedOff]),
        said: |step| format!("{} rejects your append: it does not have your entry {}.", step.from(), step.rejected()),
        choices: &[
            (|_| "Send the same append again".into(), |_| false),
            (|_| "Go back, and send earlier entries too".into(), |_| true),
            (|step| format!("Delete my entry {} too", step.rejected()), |_| false),
        ],
    },
    QuestionRow {
        about: "when a client may hear ok", lesson: "lessons/when-is-a-write-done",
        often: |step| AtMost(2).when(step.is_asked_to_write()),
        decided_by: |step| step.event(Appended).or(step.answer()),
        said: |step| step.client_request().map_or(String::new(), |what| format!("A client asks you to {}.", asked_to(what))),
        choices: &[
            (|_| "Append it, and say ok now".into(), |_| false),
            // A command with a serial number may turn out to be outdated when applied, so do not promise "ok".
            (|step| format!("Append it, and {} once it is committed", if has_serial(step) { "answer" } else { "say ok" }),
                |step| step.does(Appended)),
            (|_| "Refuse it".into(), |step| !step.does(Appended)),
        ],
    },
];

/// Further events of the same step that the explanation mentions. Rejecting a new leader's append is not among them,
/// because the next append gets a question about that.
const SIDE_EFFECTS: [EventKind; 2] = [SteppedDown, Truncated];

impl AskLimit {
    /// This limit if the condition holds, and otherwise `Never`.
    fn when(self, holds: bool) -> Self {
        if holds { self } else { Self::Never }
    }
}

impl QuestionRow {
    /// The index in [`ROWS`] of the question for a step; `None` if the step offers no choice.
    pub fn of(step: &StepPreview<'_>) -> Option<usize> {
        let fits =
            |row: &Self| (row.decided_by)(step).is_some() && (row.often)(step) != AskLimit::Never;
        ROWS.iter().position(fits)
    }

    /// Explains what the server does and why, in the standard wording of the deciding event.
    pub fn reason(&self, step: &StepPreview<'_>) -> String {
        let Some(deciding_event) = (self.decided_by)(step) else { return String::new() };
        let mut sentences = vec![format!("{}.", step.explain(deciding_event))];
        if matches!(deciding_event.fact, Fact::Node(Event::Appended { .. })) {
            // The event's explanation does not say when the client is answered, so quote that rule.
            let rule = RuleName::AnswerWhenCommitted.row();
            sentences.push(format!("{} ({}).", rule.sentence.trim_end_matches('.'), rule.source));
        }
        for event in SIDE_EFFECTS.into_iter().filter_map(|kind| step.event(kind)) {
            if event.id != deciding_event.id {
                sentences.push(format!("{}.", step.explain(event)));
            }
        }
        sentences.join(" ")
    }
}

/// An answer's text, or an empty string to omit the answer.
fn only_if(applies: bool, text: &str) -> String {
    if applies { text.to_owned() } else { String::new() }
}

/// Whether an append is more than routine: its sender or term is new, or the previous append was rejected.
fn is_unusual_append(step: &StepPreview<'_>) -> bool {
    step.raft.leader() != Some(step.from())
        || step.message_term() != step.own_term()
        || step.after_rejection
}

/// Whether the server has already voted for a different candidate in the request's term.
fn has_voted_for_another(step: &StepPreview<'_>) -> bool {
    let vote = step.me.hard_state().vote;
    step.message_term() == step.own_term() && vote.is_some_and(|vote| vote != step.from())
}

fn has_serial(step: &StepPreview<'_>) -> bool {
    step.client_request().is_some_and(|request| request.serial().is_some())
}

fn candidate_log_text(step: &StepPreview<'_>) -> String {
    let last = step.candidate_last_entry();
    if last.index == Index::ZERO {
        return "Its log is empty.".to_owned();
    }
    format!("Its log ends at entry {} from term {}.", last.index, last.term)
}

/// A time that the played server has measured.
fn counted_ticks(step: &StepPreview<'_>, number: u64) -> String {
    let is_own = step.cluster.has_own_ticks(step.me.id(), step.cluster.now(), number);
    format!("{}{}", ticks(number), if is_own { " of your own clock" } else { "" })
}

fn loyalty_text(step: &StepPreview<'_>) -> String {
    let text = if step.raft.settings().lease {
        "No: a leader may still hold a lease"
    } else {
        "No: I know of a leader"
    };
    text.to_owned()
}

fn leader_contact_text(step: &StepPreview<'_>) -> String {
    match step.raft.hears_leader() {
        Some(LeaderContact { leader, .. }) if leader == step.me.id() => "You lead.".to_owned(),
        Some(LeaderContact { leader, ago }) => {
            format!("You heard your leader {leader} {} ago.", counted_ticks(step, ago))
        }
        None => String::new(),
    }
}

/// Describes the arriving entries, such as `entry 4 from term 2`.
fn entries_text(step: &StepPreview<'_>) -> String {
    let Some(append) = step.append() else { return String::new() };
    let Some(first) = append.entries.first() else { return String::new() };
    let Some(last) = append.entries.last() else { return String::new() };
    if first.index == last.index {
        format!("entry {} from term {}", first.index, first.term)
    } else if first.term == last.term {
        format!("entries {} to {} from term {}", first.index, last.index, first.term)
    } else {
        format!(
            "entries {} to {} from terms {} to {}",
            first.index, last.index, first.term, last.term
        )
    }
}

fn prev_entry_text(step: &StepPreview<'_>) -> String {
    let prev = step.prev();
    let has_several = step.append().is_some_and(|append| append.entries.len() > 1);
    let subject = if has_several { "They follow" } else { "It follows" };
    if prev.index == Index::ZERO {
        return format!("{subject} the start of the log.");
    }
    format!("{subject} entry {} from term {}.", prev.index, prev.term)
}

fn election_cause_text(step: &StepPreview<'_>) -> String {
    if step.message().is_some() {
        return format!("{} hands its leadership to you.", step.from());
    }
    match step.waited() {
        Some(waited) => {
            format!(
                "Your election timer has run out: no leader for {}.",
                counted_ticks(step, waited)
            )
        }
        None => "Your election timer has run out.".to_owned(),
    }
}
