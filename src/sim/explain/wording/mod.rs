//! Puts an event into words, for every pane, prediction, answer and role play. It knows nothing of widths or rows.
//!
//! Only [`describe`] words a single event. Callers may choose among its forms and join them, but never correct
//! them. What can be said from the event alone is next to its declaration, in [`crate::raft::node::event`] and
//! [`crate::sim::cluster::event::fact`]. Whatever depends on the [`Circumstances`] is here.
//! [`situation`], [`conclusions`] and [`change`] word the state of the whole cluster instead.

pub(crate) mod change;
mod circumstances;
pub(crate) mod client_texts;
pub(crate) mod conclusions;
pub(crate) mod disk_write;
pub(super) mod latency;
pub(crate) mod names;
pub(crate) mod processes;
pub(crate) mod read_steps;
pub(crate) mod reads;
mod refusals;
pub(crate) mod removed;
pub(crate) mod situation;

use super::Explanation;
use crate::raft::command::{Command, Serial};
use crate::raft::ids::{NodeSet, Term};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{LogPosition, Payload};
use crate::raft::node::Event;
use crate::raft::node::event::words::{Actor, Sentence, Wording, compared_as, sentence};
use crate::raft::node::event::{
    CampaignCause, CommitHold, PrevoteDenial, SnapshotCause, VoteDenial,
};
use crate::raft::node::rules::{Rule, RuleName};
use crate::raft::node::settings::Backtrack;
use crate::raft::state::SessionEntry;
use crate::raft::text::join_with;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::clauses::{
    answer_lost, answered_with, asked_to_with, known_leader, losing_answer, resent, since,
    what_ended_wait,
};
use crate::sim::cluster::event::reason_form::ReasonForm;
use crate::sim::cluster::event::{ClusterEvent, Fact, Outcome, Refusal, Retry, UnknownReason};
pub(crate) use circumstances::{
    Circumstances, Events, OnCopy, are_in_same_step, is_circumstance, is_restart_after_wipe,
};
use circumstances::{earlier_in_step, had_voted_for};
use disk_write::DiskWrite;
pub(crate) use refusals::ShortReason;

/// The most voters that a win lists by name.
const VOTERS_NAMED_MAX: usize = 7;
/// What a server has forgotten with its disk.
const FORGOTTEN: &str = "votes and entries, which Raft does not allow";

/// All forms of an event's wording.
pub(crate) struct Description {
    pub(crate) explanation: Explanation,
    /// Words that complete the sentence where its reason is not shown: `with its own vote`, `again`.
    pub(crate) detail: Option<String>,
    /// A line that can follow the sentence in place of its reason, because it adds a fact or avoids a repetition.
    pub(crate) follow_up: Option<String>,
    /// Set if the event is a refusal.
    pub(crate) refusal: Option<ShortReason>,
}

/// Words an event that happened in `run`. Client data is escaped and truncated.
pub(crate) fn describe(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
) -> Description {
    let wording = wording
        .by(run.known_actor(event).unwrap_or(wording.actor))
        .with_own_ticks(has_own_ticks(event, run).unwrap_or(false));
    let declared = event.fact.sentence_as(event.node, event.cause, wording);
    let (rule, because) =
        reason_in(run, event, wording).unwrap_or_else(|| (event.rule(), declared.because.clone()));
    let (has_although, because) = match event.off.map(RuleName::row) {
        None => (false, because),
        // The counted and required numbers already show the difference.
        Some(Rule { name: RuleName::Majority | RuleName::AliveOrNot, word, .. }) => {
            (false, format!("{because} while {word} is off"))
        }
        // A rule without an `although` clause of its own uses the event's reason.
        Some(Rule { word, although: "", .. }) => {
            (true, format!("although {because}, because {word} is off"))
        }
        Some(Rule { word, although, .. }) => {
            (true, format!("although {although}, because {word} is off"))
        }
    };
    let Sentence { what, brief, .. } = main_clause(event, run, wording, declared);
    let removal = removed::phrase(event, run, wording);
    let [what, brief] = [what, brief].map(|clause| match (&removal, &event.fact) {
        (None, _) => clause,
        (Some(removal), Fact::Node(Event::Truncated { .. })) => removal.clone(),
        (Some(removal), Fact::Node(_)) => format!("{removal} and {clause}"),
        (Some(removal), _) => format!("{clause} and {removal}"),
    });
    let refusal = refusals::short_reason(event, wording, &because);
    let follow_up = follow_up(event, run, wording, &because);
    let rule = rule.map(RuleName::row);
    let off = event.off.is_some();
    let explanation =
        Explanation { who: event.node, what, brief, because, has_although, rule, off };
    Description { explanation, detail: detail(event, run), follow_up, refusal }
}

/// The usual form of [`describe`]: a sentence about one server, and its reason.
pub(crate) fn explain_in(run: &dyn Circumstances, event: &ClusterEvent) -> Explanation {
    describe(event, run, Wording::ONE).explanation
}

/// Why a message was lost, together with the same message to all of `receivers`.
pub(crate) fn loss_reason(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    receivers: NodeSet,
) -> String {
    match event.fact {
        Fact::Lost { from, why, .. } if run.external_reason(event).is_none() => {
            why.clause_by(from, receivers, run.known_actor(event).unwrap_or(Actor::Person))
        }
        _ => explain_in(run, event).because,
    }
}

/// Why a server left several requests without an answer.
pub(crate) fn unanswered_reason(why: UnknownReason) -> String {
    let verb = if why == UnknownReason::Crashed { "went down" } else { what_ended_wait(why) };
    format!(
        "it {verb} before it could answer, so the clients do not know what became of their requests"
    )
}

/// One sentence for the refusals of several servers, each of which has voted in this term.
pub(crate) fn refusals_after_voting(voters: NodeSet) -> String {
    format!("{} refuse other candidates: they have already voted", join_with("and", voters.iter()))
}

/// Why a command with this serial number is skipped.
pub(super) fn describe_session(
    serial: Serial,
    SessionEntry { number, by }: SessionEntry,
) -> String {
    let later = if number > serial.number { "later " } else { "" };
    format!("c{}'s {later}command {number} was already applied at #{by}", serial.client)
}

/// Whether a retry is known to be a read with its client's latest serial number, which is done again instead of skipped.
fn is_repeated_read(event: &ClusterEvent, run: &dyn Circumstances) -> bool {
    let Fact::Repeated(Retry { serial, index, done_by, again: false }) = event.fact else {
        return false;
    };
    let Some(node) = run.cluster().and_then(|it| it.node(event.node?)) else { return false };
    let Some(Payload::Command(bytes)) = node.log().entry(index).map(|it| it.payload) else {
        return false;
    };
    let session = SessionEntry { number: serial.number, by: done_by };
    node.store().last_applied_for(serial.client) == Some(session)
        && matches!(decode_command(bytes), Ok(Command::Get { .. }))
}

/// Whether the ticks that an event counts may differ from those of the global clock. `None` if it counts none.
fn has_own_ticks(event: &ClusterEvent, run: &dyn Circumstances) -> Option<bool> {
    let ticks_passed = match event.fact {
        Fact::Node(
            Event::Campaign { why: CampaignCause::Timeout { after }, .. }
            | Event::Precampaign { why: CampaignCause::Timeout { after }, .. },
        ) => after,
        Fact::Node(
            Event::RequestIgnored { heard, .. }
            | Event::PrevoteDenied { why: PrevoteDenial::HearsLeader(heard), .. },
        ) => heard.ago,
        Fact::Node(
            Event::PromiseKept { promise, .. }
            | Event::PrevoteDenied { why: PrevoteDenial::Promised(promise), .. },
        ) => promise.ago,
        Fact::TimeoutSet { .. } => 0,
        _ => return None,
    };
    Some(run.cluster()?.has_own_ticks(event.node?, event.tick, ticks_passed))
}

/// Says what happened. The result's reason is not used.
fn main_clause(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
    declared: Sentence,
) -> Sentence {
    if run.known_actor(event) == Some(Actor::RealServers)
        && let Some(clause) = processes::describe_event(event, run, wording)
    {
        return sentence(clause, "");
    }
    let is_truncation = |fact: &Fact| matches!(fact, Fact::Node(Event::Truncated { .. }));
    let display = |bytes: &[u8]| names::distinct_in_sentence(run, bytes);
    let clause = match event.fact {
        Fact::Answered { request, outcome: Outcome::Seen { .. } }
            if run.request(request).is_some_and(Request::reads_whole_store) =>
        {
            Some(format!("answer{} the read of the whole store", wording.s))
        }
        // There is no brief form, because `answers x=5` would seem to give the answer.
        Fact::Answered { request, ref outcome } => {
            Some(answered_with(&names::request_name(run, request), outcome, &display).what)
        }
        Fact::Asked { request, .. } => run.request(request).map(|request| {
            let asks = if event.node.is_some() { "is asked" } else { "a client asks" };
            format!("{asks} to {}", asked_to_with(request, &display))
        }),
        Fact::Resent { of, .. } => Some(resent(&names::request_name(run, of))),
        Fact::LosingAnswer { request } => Some(losing_answer(&names::request_name(run, request))),
        Fact::AnswerLost { request } => Some(answer_lost(&names::request_name(run, request))),
        Fact::Delayed { due, .. } => {
            run.message_name(event).map(|name| format!("{name} is delayed until tick {due}"))
        }
        Fact::Copied { .. } => {
            run.message_name(event).map(|name| format!("a second copy of {name} is in flight"))
        }
        Fact::Restarted { .. } if is_restart_after_wipe(event, run.events_before(event.id)) => {
            Some(format!("restart{} with an empty disk", wording.s))
        }
        Fact::Repeated(Retry { index, .. }) if is_repeated_read(event, run) => {
            Some(format!("{} the read in {} again", wording.does, wording.entries(index, index)))
        }
        Fact::Written { .. } => DiskWrite::of(event, run, wording)
            .map(|write| format!("{} writing {} to disk", wording.is, write.content)),
        // Name the sender, or the new entry could be mistaken for the deleted one.
        Fact::Node(Event::Taken { from, first, last })
            if earlier_in_step(event, run).any(is_truncation) =>
        {
            Some(format!("append{} {from}'s {}", wording.s, wording.entries(first, last)))
        }
        // The picture shows the votes of a later election.
        Fact::Node(Event::VoteCounted { term, votes, needed, members, joint, .. })
            if votes.len() <= needed && term_now(event, run).is_some_and(|now| now > term) =>
        {
            Some(format!("had {} in term {term}", joint.with_noun(votes.len(), members, "votes")))
        }
        Fact::Node(Event::Heartbeat { .. })
            if run.cluster().is_some_and(|cluster| !cluster.rules().is_pipelining()) =>
        {
            Some("sends the heartbeats or retries that are due".to_owned())
        }
        _ => None,
    };
    clause.map_or(declared, |clause| sentence(clause, ""))
}

/// The reason for a server's [first restart after it lost its disk](is_restart_after_wipe).
pub(crate) fn form_after_wipe(wording: Wording) -> ReasonForm {
    let subject = wording.of("it has forgotten its", "they have forgotten their");
    ReasonForm::CauseAnd(format!("{subject} {FORGOTTEN}").into())
}

fn term_now(event: &ClusterEvent, run: &dyn Circumstances) -> Option<Term> {
    Some(run.cluster()?.node(event.node?)?.hard_state().term)
}

/// The rule and the reason for an event, if they depend on its circumstances.
fn reason_in(
    run: &dyn Circumstances,
    event: &ClusterEvent,
    wording: Wording,
) -> Option<(Option<RuleName>, String)> {
    if let Some(reason) = run.external_reason(event) {
        return Some((event.rule(), reason.to_owned()));
    }
    let because = match event.fact {
        Fact::Node(Event::VoteGranted { to, mine, theirs, .. })
            if Some(to) != event.node && event.off.is_none() =>
        {
            let vote = if had_voted_for(to, event, run)? {
                format!("{} had already voted for {to}", wording.it)
            } else {
                wording.of("it was free to vote", "they were free to vote").to_owned()
            };
            format!("{vote}, and {}", compared_as(to, theirs, mine, wording))
        }
        // More copies would not commit an entry from an earlier term (Figure 8).
        Fact::Node(Event::CommitHeld { index, term, why: CommitHold::Minority { .. }, .. })
            if event.off.is_none() =>
        {
            let rule = RuleName::CommitOwnTermOnly;
            let own_term =
                run.term_at(event).filter(|own| term < *own && run.was_on(rule, event.id))?;
            let because = format!(
                "#{index} is from term {term}, not from its own term {own_term}, so even a majority of copies would not be enough"
            );
            return Some((Some(rule), because));
        }
        // In Figure 2, a rejection carries no hint about the follower's log.
        Fact::Node(Event::BackedOff { peer, from, to, .. })
            if run.backtrack_at(event.id)? == Backtrack::One && to >= from.prev() =>
        {
            format!("{peer} rejected prevLogIndex {}", from.prev())
        }
        Fact::Restarted { .. } if is_restart_after_wipe(event, run.events_before(event.id)) => {
            form_after_wipe(wording).with_cause(since(event.cause, wording.actor))
        }
        Fact::Answered { request, outcome: Outcome::Refused(Refusal::NotLeader(leader)) }
            if matches!(run.request(request)?, Request::Read { .. }) =>
        {
            let known = known_leader(leader);
            format!("only a leader answers reads while followerreads is off, and {known}")
        }
        Fact::Repeated(Retry { done_by, .. }) if is_repeated_read(event, run) => {
            format!("#{done_by} had the same serial number, but a read's result is not kept")
        }
        Fact::Asked { request, .. } if run.request(request).is_some() => {
            format!("a client sent this request ({request})")
        }
        _ => return None,
    };
    Some((event.rule(), because))
}

fn detail(event: &ClusterEvent, run: &dyn Circumstances) -> Option<String> {
    match event.fact {
        Fact::Node(Event::Leader { votes, members, joint, .. }) => Some(match votes.len() {
            1 if votes.contains(event.node?) => "with its own vote".to_owned(),
            2..=VOTERS_NAMED_MAX => format!("with the votes of {}", join_with("and", votes.iter())),
            count => format!("with {}", joint.with_noun(count, members, "votes")),
        }),
        // The refusal would seem to be about the election that the candidate has begun since.
        Fact::Node(Event::VoteDenied { to, term, why })
            if !matches!(why, VoteDenial::StaleTerm { .. }) =>
        {
            let candidates_term = run.term_at(&ClusterEvent { node: Some(to), ..event.clone() })?;
            (candidates_term > term).then(|| format!("in term {term}"))
        }
        // A second vote in one term would look like a mistake.
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) != event.node => {
            let is_repeated = had_voted_for(to, event, run)?
                && run.was_on(RuleName::VoteClearedInNewTerm, event.id);
            is_repeated.then(|| "again".to_owned())
        }
        _ => None,
    }
}

fn follow_up(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
    because: &str,
) -> Option<String> {
    match event.fact {
        Fact::Node(Event::Leader { votes, members, joint, .. }) if event.off.is_none() => {
            Some(match joint.0 {
                Some(counts) => format!("because it has a majority of each set: {counts}"),
                None => format!("because {} of {members} votes is a majority", votes.len()),
            })
        }
        Fact::Node(
            Event::Campaign { why: CampaignCause::Asked, .. }
            | Event::Precampaign { why: CampaignCause::Asked, .. },
        ) => Some(format!(
            "because {} made to run out early",
            wording.of("its timer was", "their timers were")
        )),
        Fact::Node(Event::Truncated { from, mine, .. }) => run
            .is_uncommitted(LogPosition { index: from, term: mine })
            .then(|| format!("{because}, and was never committed")),
        Fact::Node(Event::Installed { from, why: SnapshotCause::TooShort { end }, .. }) => {
            Some(format!("because {because}, and #{} was no longer in {from}'s log", end.next()))
        }
        // The event does not say which command was applied, but the session does until the client's next one.
        Fact::Repeated(Retry { serial, index, done_by, .. }) if !is_repeated_read(event, run) => {
            let session = run.cluster()?.node(event.node?)?.store().last_applied_for(serial.client);
            let applied = describe_session(serial, session.filter(|it| it.by == done_by)?);
            Some(format!("because #{index} is c{}:{}, and {applied}", serial.client, serial.number))
        }
        Fact::Written { .. } => {
            let due = DiskWrite::of(event, run, wording).filter(|it| it.delays_reply)?.due;
            Some(format!("and cannot reply before that write finishes, which is due at tick {due}"))
        }
        _ => None,
    }
}
