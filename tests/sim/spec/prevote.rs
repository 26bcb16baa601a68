//! Rules for pre-vote (diss. 9.6), check-quorum (diss. 6.2) and leader stickiness (diss. 4.2.3), in our own words.

use super::elections::{self, ToldVotes, owe_with_term};
use super::ids::Ids;
use super::state::{Body, Role, Server, Verdict};
use super::switches::checks_quorum;
use super::{leases, majority};
use granary::ids::NodeSet;
use granary::log::LogPosition;
use granary::node::Event;
use granary::node::event::{IfJoint, JointCount, PrevoteDenial, PrevoteIgnoreReason};
use granary::node::rules::prevote::LeaderContact;

/// An upper bound on a clock's ticks between two observations.
const TICKS_BETWEEN_LOOKS_MAX: u64 = 10;

/// The ticks that a leader may take to notice that its quorum or its timeout has changed.
pub const GRACE_TICKS: u8 = 2;

pub fn event(s: &mut Server, event: &Event, by_hand: bool) -> Verdict {
    match *event {
        Event::Precampaign { term, why, last } => {
            elections::timed_out(s, why, by_hand)?;
            ask_first(s, term.0, last)
        }
        Event::PrevoteGranted { to, term, mine, theirs } => {
            let shown = asked_about(s, to.0, term.0)?;
            elections::is_own_end(s, mine)?;
            let may_grant = term.0 > s.term() && !is_bound(s);
            let is_shown = shown == (theirs.index.0, theirs.term.0);
            demand!(
                may_grant && is_shown && elections::is_up_to_date(shown, s),
                "s{} would vote for {to} in term {term}, and may not",
                s.id
            );
            answer(s, to.0, term.0, true);
            Ok(())
        }
        Event::PrevoteDenied { to, term, why } => {
            let shown = asked_about(s, to.0, term.0)?;
            #[deny(clippy::wildcard_enum_match_arm)]
            let is_true = match why {
                PrevoteDenial::OldTerm { mine } => mine.0 == s.term() && term.0 <= mine.0,
                PrevoteDenial::HearsLeader(heard) => is_heard(s, heard),
                PrevoteDenial::Promised(promise) => leases::is_its_promise(s, promise),
                PrevoteDenial::LogBehind { .. } => !elections::is_up_to_date(shown, s),
                other => panic!("the second Raft does not know {other:?}"),
            };
            demand!(is_true, "s{} would not vote for {to}, but {why:?} is not so", s.id);
            answer(s, to.0, term.0, false);
            Ok(())
        }
        Event::PrevoteCounted { from, term, votes, needed, joint, .. } => {
            count(s, from.0, term.0, (votes, needed, joint))
        }
        Event::PrevoteWithheld { from, term } => {
            let (asked, granted) = answered(s, from.0)?;
            demand!(
                s.role == Role::PreCandidate
                    && asked == term.0
                    && asked == s.term() + 1
                    && !granted,
                "s{} heard no refusal of {from} about term {term}",
                s.id
            );
            s.settle();
            Ok(())
        }
        Event::PrevoteIgnored { from, term, why } => {
            let (asked, granted) = answered(s, from.0)?;
            let is_asking = s.role == Role::PreCandidate;
            #[deny(clippy::wildcard_enum_match_arm)]
            let is_true = match why {
                PrevoteIgnoreReason::NotAsking => !is_asking,
                PrevoteIgnoreReason::OtherTerm { asks } => {
                    is_asking && asks.0 == s.term() + 1 && asked != asks.0
                }
                PrevoteIgnoreReason::Repeated => is_asking && granted && s.votes.contains(&from.0),
                PrevoteIgnoreReason::NoVote => is_asking && granted && !s.voters.contains(&from.0),
                PrevoteIgnoreReason::NewerTerm => false,
                other => panic!("the second Raft does not know {other:?}"),
            };
            demand!(is_true && asked == term.0, "s{} ignored {from}, but {why:?} is not so", s.id);
            s.settle();
            Ok(())
        }
        Event::RequestIgnored { from, term, heard } => {
            ignore_request(s, from.0, term.0, is_heard(s, heard))
        }
        Event::PromiseKept { from, term, promise } => {
            ignore_request(s, from.0, term.0, leases::is_its_promise(s, promise))
        }
        ref other => Err(format!("{other:?} is not about pre-votes")),
    }
}

/// A pre-candidate asks all other voters about the next term, without changing its own term or vote.
fn ask_first(s: &mut Server, term: u64, last: LogPosition) -> Verdict {
    demand!(
        s.settings.prevote && s.role != Role::Leader && s.may_campaign() && term == s.term() + 1,
        "s{} asks who would vote for it in term {term}, but is {:?} in term {}",
        s.id,
        s.role,
        s.term()
    );
    elections::is_own_end(s, last)?;
    (s.role, s.leader) = (Role::PreCandidate, None);
    s.votes.clear();
    s.timer_earned = true;
    for peer in s.other_voters() {
        let (last_index, last_term) = (s.memory.last_index(), s.memory.last_term());
        owe_with_term(s, peer, Body::AskFirst { last_index, last_term });
    }
    Ok(())
}

fn count(s: &mut Server, from: u64, term: u64, told: ToldVotes) -> Verdict {
    demand!(
        s.role == Role::PreCandidate && term == s.term() + 1,
        "s{} counts s{from} for term {term}, where it asks nobody",
        s.id
    );
    if from != s.id {
        demand!(answered(s, from)? == (term, true), "s{from} would not vote for s{}", s.id);
        s.settle();
    }
    demand!(s.voters.contains(&from), "s{} counts s{from}, which has no vote", s.id);
    demand!(s.votes.insert(from), "s{} counts s{from} twice", s.id);
    elections::are_its_votes(s, told)
}

/// The last index and term in the pre-vote request being handled, which must be about `term`.
fn asked_about(s: &Server, asker: u64, term: u64) -> Result<(u64, u64), String> {
    let packet = s.heard(asker)?;
    match packet.body {
        Body::AskFirst { last_index, last_term } if packet.term + 1 == term => {
            Ok((last_index, last_term))
        }
        _ => Err(format!("s{asker} did not ask s{} about term {term}", s.id)),
    }
}

fn answered(s: &Server, from: u64) -> Result<(u64, bool), String> {
    match s.heard(from)?.body {
        Body::WouldVote { asked, granted } => Ok((asked, granted)),
        _ => Err(format!("s{from} did not say whether it would vote for s{}", s.id)),
    }
}

fn answer(s: &mut Server, to: u64, asked: u64, granted: bool) {
    s.settle();
    owe_with_term(s, to, Body::WouldVote { asked, granted });
}

fn ignore_request(s: &mut Server, from: u64, term: u64, has_true_reason: bool) -> Verdict {
    let packet = s.heard(from)?;
    demand!(
        checks_quorum(s)
            && packet.term == term
            && matches!(packet.body, Body::Ask { in_transfer: false, .. })
            && has_true_reason,
        "s{} ignored a request of s{from}, but has no such reason",
        s.id
    );
    s.settle();
    Ok(())
}

/// The ticks since a follower heard the leader of its term, if that was within the shortest election timeout.
fn leader_heard(s: &Server) -> Option<u64> {
    let ago = s.clock - s.heard_at;
    let follows = s.role == Role::Follower && s.leader.is_some();
    (follows && ago < s.settings.election_ticks_min()).then_some(ago)
}

/// Whether a server must not help a candidate: it leads, hears a leader, or has made a promise.
fn is_bound(s: &Server) -> bool {
    s.role == Role::Leader || leader_heard(s).is_some() || leases::promise(s).is_some()
}

fn is_heard(s: &Server, heard: LeaderContact) -> bool {
    if s.role == Role::Leader {
        return heard == LeaderContact { leader: granary::ids::NodeId(s.id), ago: 0 };
    }
    s.leader == Some(heard.leader.0) && leader_heard(s) == Some(heard.ago)
}

/// With check-quorum, a server that hears a leader ignores vote requests, except those of a leadership transfer.
pub fn may_consider(s: &Server, body: &Body) -> Verdict {
    let is_request = matches!(body, Body::Ask { in_transfer: false, .. });
    demand!(
        !(checks_quorum(s) && is_request && is_bound(s)),
        "s{} considers a request for its vote, but hears a leader or has made a promise",
        s.id
    );
    Ok(())
}

/// A leader steps down by itself only if it has not heard from a majority within the shortest election timeout.
pub fn loses_quorum(
    s: &mut Server,
    heard: NodeSet,
    needed: usize,
    joint: IfJoint<JointCount>,
) -> Verdict {
    let within = s.settings.election_ticks_min();
    let voters = s.followers.iter().filter(|(peer, _)| s.voters.contains(peer));
    let is_true = voters.into_iter().all(|(peer, follower)| {
        let is_told = heard.contains(granary::ids::NodeId(*peer));
        let may_be_late = follower.silent + TICKS_BETWEEN_LOOKS_MAX >= within;
        if is_told { follower.silent < within } else { may_be_late }
    });
    let counted = s.with_itself(heard.iter().map(|peer| peer.0));
    demand!(
        checks_quorum(s)
            && s.role == Role::Leader
            && is_true
            && heard.iter().all(|peer| s.voters.contains(&peer.0))
            && !s.is_majority(&counted),
        "s{} steps down, though it heard {heard} and {:?}",
        s.id,
        s.followers
    );
    majority::is_told_truly(s.sets(), &counted, needed, joint)?;
    s.leader = None;
    Ok(())
}

/// The time since a leader or follower was last heard grows only with the clock, and a leader that hears from no majority
/// for too long must step down.
pub fn is_true_of_silence(s: &mut Server, seen: granary::cluster::NodeView<'_>) -> Verdict {
    let Some(raft) = seen.raft() else { return Ok(()) };
    let within = s.settings.election_ticks_min();
    let shown = raft.hears_leader().filter(|_| s.role != Role::Leader).map(|heard| heard.ago);
    let known = leader_heard(s);
    demand!(shown == known, "s{} heard its leader {shown:?} ticks ago, not {known:?}", s.id);
    if s.role != Role::Leader || !checks_quorum(s) {
        return Ok(());
    }
    let (mut heard, mut has_ticked) = (Ids::from_iter([s.id]), false);
    for (peer, follower) in &mut s.followers {
        let progress = seen.progress(granary::ids::NodeId(*peer));
        let now = progress.map_or(0, granary::node::progress::Progress::silent_ticks);
        let before = std::mem::replace(&mut follower.silent, now);
        let heard_now = std::mem::take(&mut follower.heard_now);
        let least = if heard_now { 0 } else { before };
        demand!(
            (least..=least + TICKS_BETWEEN_LOOKS_MAX).contains(&now),
            "s{} heard s{peer} {before} ticks ago, and now {now}",
            s.id
        );
        if now < within {
            heard.insert(*peer);
        }
        has_ticked |= now > least;
    }
    if s.judged.0 != s.sets() {
        s.judged = (s.sets().to_vec(), GRACE_TICKS);
    }
    let still = &mut s.judged.1;
    let waits = *still > 0;
    *still = still.saturating_sub(u8::from(has_ticked));
    demand!(
        waits || s.is_majority(&heard),
        "s{} leads on, and has heard no majority for {within} ticks",
        s.id
    );
    Ok(())
}
