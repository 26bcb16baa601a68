//! Rules for elections (§5.1, §5.2, §5.4.1), one function per rule, in our own words.
//!
//! Each takes a server and the contents of an event, and either applies the event or says why it is illegal.

use super::disk;
use super::majority;
use super::members;
use super::prevote;
use super::state::{Body, Follower, Needs, Packet, Reads, Role, Server, Verdict};
use super::switches::checks_quorum;
use granary::ids::NodeSet;
use granary::log::LogPosition;
use granary::node::event::{
    CampaignCause, IfJoint, JointCount, StepDown, VoteDenial, VoteIgnoreReason,
};
use granary::transport::MessageKind;

/// An upper bound on a clock's ticks between two observations.
const TICKS_BETWEEN_LOOKS_MAX: u64 = 10;

/// The votes that an event tells of, how many are needed, and the count in each set under joint consensus.
pub type ToldVotes = (NodeSet, usize, IfJoint<JointCount>);

/// A campaigning server becomes a candidate in the next term, with no vote cast yet (§5.2).
pub fn campaign(s: &mut Server, term: u64, last: LogPosition) -> Verdict {
    demand!(s.role != Role::Leader, "s{} campaigns while it leads", s.id);
    demand!(s.may_campaign(), "s{} campaigns, and has no vote itself", s.id);
    demand!(
        !s.settings.prevote || s.role == Role::PreCandidate || s.is_asked_to_lead,
        "s{} campaigns without having asked who would vote for it",
        s.id
    );
    demand!(
        term == s.term() + 1,
        "s{} campaigns in term {term}, but was in term {}",
        s.id,
        s.term()
    );
    is_own_end(s, last)?;
    (s.memory.term, s.memory.vote) = (term, None);
    (s.role, s.leader) = (Role::Candidate, None);
    s.votes.clear();
    s.duties.vote_for_itself = true;
    s.timer_earned = true;
    Ok(())
}

/// A server campaigns when its timer runs out; hearing the leader or granting a vote resets the timer (Figure 2). So the
/// timer must have been near its end when last seen, and not been reset since.
pub fn timed_out(s: &mut Server, why: CampaignCause, by_hand: bool) -> Verdict {
    s.is_asked_to_lead = matches!(why, CampaignCause::Transfer { .. });
    s.overrides_leader = s.is_asked_to_lead && checks_quorum(s);
    if let CampaignCause::Transfer { from } = why {
        demand!(s.heard(from.0)?.body == Body::TimeoutNow, "{from} did not ask s{}", s.id);
        s.settle();
        return Ok(());
    }
    if let CampaignCause::Prevote { votes, needed, joint } = why {
        demand!(
            s.role == Role::PreCandidate && s.is_majority(&s.votes),
            "s{} campaigns, but too few would vote for it",
            s.id
        );
        return are_its_votes(s, (votes, needed, joint));
    }
    let CampaignCause::Timeout { after } = why else {
        demand!(by_hand, "s{} was asked to campaign, but by nobody", s.id);
        return Ok(());
    };
    let Some((left, drawn)) = s.timer else {
        return Err(format!("s{} timed out without a timer", s.id));
    };
    demand!(
        after == drawn && left <= TICKS_BETWEEN_LOOKS_MAX && !s.timer_earned,
        "s{} timed out after {after} ticks, but {left} of {drawn} were left",
        s.id
    );
    Ok(())
}

/// A candidate votes for itself and asks all other voters in parallel (§5.2). Like every message, the requests wait until
/// its state is on disk (Figure 2).
pub fn vote_for_itself(s: &mut Server, term: u64, mine: LogPosition) -> Verdict {
    demand!(
        s.duties.vote_for_itself && term == s.term(),
        "s{} votes for itself in term {term}, but began no campaign",
        s.id
    );
    is_own_end(s, mine)?;
    s.duties.vote_for_itself = false;
    s.memory.vote = Some(s.id);
    s.refusals.clear();
    ask_for_votes(s);
    Ok(())
}

/// A candidate asks every other voter that has not answered.
pub fn ask_for_votes(s: &mut Server) {
    s.idle_ticks = 0;
    for peer in s.other_voters() {
        if s.votes.contains(&peer) || s.refusals.contains(&peer) {
            continue;
        }
        let body = Body::Ask {
            last_index: s.memory.last_index(),
            last_term: s.memory.last_term(),
            in_transfer: s.overrides_leader,
        };
        owe_with_vote(s, peer, body);
    }
}

/// A server grants its vote only if the candidate's log is not behind its own, and it has not voted for a different
/// server in this term (Figure 2).
pub fn grant_vote(s: &mut Server, to: u64, term: u64, ends: [LogPosition; 2]) -> Verdict {
    let [mine, theirs] = ends;
    is_own_end(s, mine)?;
    let claimed = asked_by(s, to)?;
    demand!(
        claimed == (theirs.index.0, theirs.term.0),
        "s{} compared another log than s{to} showed",
        s.id
    );
    is_of_its_term(s, term)?;
    demand!(
        s.memory.vote.is_none_or(|vote| vote == to),
        "s{} granted its vote to s{to} in term {term}, but had voted s{}",
        s.id,
        s.memory.vote.unwrap_or_default()
    );
    demand!(
        is_up_to_date(claimed, s),
        "s{} granted its vote to s{to} in term {term}, but its own log is more up-to-date",
        s.id
    );
    s.memory.vote = Some(to);
    s.timer_earned = true;
    s.settle();
    owe_with_vote(s, to, Body::Vote { granted: true });
    Ok(())
}

/// A vote is refused for only three reasons: the request has a lower term, the server has voted for a different
/// candidate, or the candidate's log is behind (Figure 2).
#[deny(clippy::wildcard_enum_match_arm)]
pub fn deny_vote(s: &mut Server, to: u64, term: u64, why: VoteDenial) -> Verdict {
    let claimed = asked_by(s, to)?;
    demand!(term == s.term(), "s{} denies in term {term}, but is in term {}", s.id, s.term());
    let theirs = s.heard(to)?.term;
    let is_true = match why {
        VoteDenial::StaleTerm { theirs: said } => theirs < s.term() && said.0 == theirs,
        VoteDenial::AlreadyVoted { to: other } => {
            theirs == s.term() && s.memory.vote == Some(other.0) && other.0 != to
        }
        VoteDenial::LogBehind { .. } => theirs == s.term() && !is_up_to_date(claimed, s),
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(
        is_true,
        "s{} denied its vote to s{to} in term {term} ({why:?}), but it has no such reason",
        s.id
    );
    s.settle();
    owe_with_term(s, to, Body::Vote { granted: false });
    Ok(())
}

/// Only votes from this term count, each voter's once (Figure 2). The candidate's own counts once it is on disk.
pub fn count_vote(s: &mut Server, from: u64, term: u64, told: ToldVotes) -> Verdict {
    demand!(
        matches!(s.role, Role::Candidate | Role::Leader) && term == s.term(),
        "s{} counts a vote for term {term} without a campaign in it",
        s.id
    );
    demand!(majority::has_vote(s.electors(), from), "s{} counts s{from}, which has no vote", s.id);
    if from == s.id {
        demand!(
            disk::has_vote_everywhere(s),
            "s{} counts its own vote of term {term}, but its disk does not have it",
            s.id
        );
    } else {
        let packet = s.heard(from)?;
        demand!(
            packet.term == term && packet.body == (Body::Vote { granted: true }),
            "s{} counts a vote of s{from} in term {term} that was not given",
            s.id
        );
        s.settle();
    }
    demand!(s.votes.insert(from), "s{} counts the vote of s{from} twice", s.id);
    are_its_votes(s, told)
}

pub fn are_its_votes(s: &Server, (votes, needed, joint): ToldVotes) -> Verdict {
    is_same_set(s, votes, &s.votes)?;
    // A late vote does not change how many the win needed.
    let deciding = if s.role == Role::Leader { &s.winning_votes } else { &s.votes };
    majority::is_needed(s.electors(), deciding, needed)?;
    majority::are_halves(s.electors(), &s.votes, joint)
}

/// A refusal is an answer, so that voter is not asked again.
pub fn vote_withheld(s: &mut Server, from: u64, term: u64) -> Verdict {
    let packet = s.heard(from)?;
    demand!(
        matches!(s.role, Role::Candidate | Role::Leader) && term == s.term() && packet.term == term,
        "s{} heard a refusal for a campaign that is not under way",
        s.id
    );
    demand!(
        packet.body == (Body::Vote { granted: false }),
        "s{} took the vote of s{from} for a refusal",
        s.id
    );
    s.refusals.insert(from);
    s.settle();
    Ok(())
}

/// A vote reply is ignored if it has a lower term (as in the TLA+ specification), if there is no campaign, or if its
/// sender is not a voter or was already counted.
#[deny(clippy::wildcard_enum_match_arm)]
pub fn vote_ignored(s: &mut Server, from: u64, term: u64, why: VoteIgnoreReason) -> Verdict {
    let packet = s.heard(from)?;
    let Body::Vote { granted } = packet.body else {
        return Err(format!("s{} took another message for a vote", s.id));
    };
    let is_true = match why {
        VoteIgnoreReason::OldTerm => packet.term < s.term(),
        VoteIgnoreReason::NewerTerm => false,
        VoteIgnoreReason::NotCampaigning => {
            packet.term == s.term() && matches!(s.role, Role::Follower | Role::PreCandidate)
        }
        VoteIgnoreReason::NoVote => {
            packet.term == s.term() && granted && !majority::has_vote(s.electors(), from)
        }
        VoteIgnoreReason::Repeated => packet.term == s.term() && granted && s.votes.contains(&from),
        other => panic!("the second Raft does not know {other:?}"),
    };
    demand!(
        is_true && term == packet.term,
        "s{} ignored the answer of s{from} ({why:?}), but it has no such reason",
        s.id
    );
    s.settle();
    Ok(())
}

/// A candidate with votes from a majority in its term becomes leader (§5.2). Each `nextIndex` starts just after the end
/// of its log (§5.3), and each `matchIndex` at 0 (Figure 2).
pub fn become_leader(s: &mut Server, term: u64, told: ToldVotes, last: LogPosition) -> Verdict {
    demand!(
        s.role == Role::Candidate && term == s.term(),
        "s{} leads term {term} without having campaigned in it",
        s.id
    );
    demand!(
        s.is_majority(&s.votes),
        "s{} leads term {term} with the votes {:?} of {:?}",
        s.id,
        s.votes,
        s.sets()
    );
    are_its_votes(s, told)?;
    is_own_end(s, last)?;
    take_office(s);
    s.duties.noop = s.settings.noop;
    s.duties.heartbeats_to = (!s.settings.noop).then(|| s.peers().collect());
    Ok(())
}

/// The state of a new leader, or of one that a preset names.
pub fn take_office(s: &mut Server) {
    (s.role, s.leader) = (Role::Leader, Some(s.id));
    (s.electorate, s.winning_votes) = (s.sets().to_vec(), s.votes.clone());
    let end = s.memory.last_index();
    let fresh = || Follower { next: end + 1, ..Follower::default() };
    s.followers = s.peers().map(|peer| (peer, fresh())).collect();
    s.reads = Reads::default();
    s.own_match = disk::durable_through(s);
    s.idle_ticks = 0;
}

/// A server that sees a higher term in a message adopts it, and must become a follower (Figure 2).
pub fn adopt_term(s: &mut Server, [from, to]: [u64; 2], by: u64, kind: MessageKind) -> Verdict {
    let packet = s.heard(by)?;
    demand!(
        from == s.term() && to == packet.term && to > from,
        "s{} went from term {from} to {to}, but is in {} and heard {}",
        s.id,
        s.term(),
        packet.term
    );
    demand!(kind == kind_of(&packet.body), "s{} heard no {}", s.id, kind.word());
    demand!(kind != MessageKind::PreVote, "s{} adopts a term that nobody is in yet", s.id);
    prevote::may_consider(s, &packet.body)?;
    (s.memory.term, s.memory.vote) = (to, None);
    s.leader = None;
    s.votes.clear();
    s.duties.step_down = s.role != Role::Follower;
    Ok(())
}

/// A server steps down for a higher term, a lost quorum or its own removal. A candidate also does so on an append from
/// its own term, which shows that a different server has won (§5.2).
#[deny(clippy::wildcard_enum_match_arm)]
pub fn step_down(s: &mut Server, was: Role, term: u64, why: StepDown) -> Verdict {
    demand!(
        was == s.role && was != Role::Follower && term == s.term(),
        "s{} says it was {was:?} in term {term}, but was {:?}",
        s.id,
        s.role
    );
    match why {
        StepDown::NewerTerm { from, .. } => {
            demand!(
                s.duties.step_down && s.heard(from.0)?.term == term,
                "s{} steps down for a newer term that it did not hear",
                s.id
            );
            s.duties.step_down = false;
        }
        StepDown::LeaderOfOwnTerm { leader } => {
            is_append_of_its_term(s, leader.0)?;
            demand!(
                matches!(was, Role::Candidate | Role::PreCandidate),
                "s{} stops leading term {term} for s{}",
                s.id,
                leader.0
            );
        }
        StepDown::NoQuorum { heard, needed, joint } => {
            prevote::loses_quorum(s, heard, needed, joint)?;
        }
        StepDown::Removed => members::retires(s)?,
        other => panic!("the second Raft does not know {other:?}"),
    }
    s.timer_earned |= was == Role::Leader;
    s.role = Role::Follower;
    s.votes.clear();
    s.followers.clear();
    s.duties.heartbeats_to = None;
    s.own_match = 0;
    s.transfer = None;
    Ok(())
}

/// A follower takes the sender of an append in its own term for the leader.
pub fn follow(s: &mut Server, leader: u64, term: u64) -> Verdict {
    is_append_of_its_term(s, leader)?;
    demand!(
        s.role == Role::Follower && term == s.term() && s.leader != Some(leader),
        "s{} learns again, or while it is {:?}, that s{leader} leads term {term}",
        s.id,
        s.role
    );
    s.leader = Some(leader);
    Ok(())
}

/// A message to be sent once the vote of this term is on the disk.
fn owe_with_vote(s: &mut Server, to: u64, body: Body) {
    let (term, vote) = (s.memory.term, s.memory.vote);
    let entries = Vec::new();
    owe(s, to, body, Needs { term, vote, entries });
}

/// A message to be sent once the term is on the disk.
pub fn owe_with_term(s: &mut Server, to: u64, body: Body) {
    let term = s.memory.term;
    let (vote, entries) = (None, Vec::new());
    owe(s, to, body, Needs { term, vote, entries });
}

pub fn owe(s: &mut Server, to: u64, body: Body, needs: Needs) {
    let answers = matches!(body, Body::Ack { .. } | Body::Refusal { .. });
    let heard = s.received.as_ref().map(|received| &received.packet);
    let heard = heard.filter(|packet| answers && packet.term == s.memory.term);
    let round = heard.map_or(0, |packet| packet.round);
    let packet = Packet { from: s.id, to, term: s.memory.term, body, round };
    disk::owe(s, packet, needs);
}

/// The log whose last entry has the higher term is ahead; with equal terms, the longer one is (§5.4.1). A candidate's log
/// must be ahead of the voter's or equal to it.
pub fn is_up_to_date((index, term): (u64, u64), voter: &Server) -> bool {
    let (my_index, my_term) = (voter.memory.last_index(), voter.memory.last_term());
    if term == my_term { index >= my_index } else { term > my_term }
}

/// The last index and term in the vote request being handled.
fn asked_by(s: &Server, candidate: u64) -> Result<(u64, u64), String> {
    let body = s.heard(candidate)?.body;
    prevote::may_consider(s, &body)?;
    match body {
        Body::Ask { last_index, last_term, .. } => Ok((last_index, last_term)),
        _ => Err(format!("s{candidate} did not ask s{} for a vote", s.id)),
    }
}

fn is_of_its_term(s: &Server, term: u64) -> Verdict {
    let heard = s.received.as_ref().map_or(0, |received| received.packet.term);
    demand!(
        term == s.term() && heard == term,
        "s{} acts in term {term}, but is in term {} and hears of term {heard}",
        s.id,
        s.term()
    );
    Ok(())
}

/// Whether only a leader sends this: an append or a snapshot.
pub fn shows_leader(body: &Body) -> bool {
    matches!(body, Body::Append { .. } | Body::Snapshot { .. })
}

/// The message being handled must be an append or a snapshot from the server's own term.
pub fn is_append_of_its_term(s: &Server, from: u64) -> Verdict {
    let packet = s.heard(from)?;
    demand!(
        packet.term == s.term() && shows_leader(&packet.body),
        "s{} takes s{from} for the leader of term {}, but heard no append of that term",
        s.id,
        s.term()
    );
    Ok(())
}

pub fn is_own_end(s: &Server, shown: LogPosition) -> Verdict {
    demand!(
        (shown.index.0, shown.term.0) == (s.memory.last_index(), s.memory.last_term()),
        "s{} shows {shown:?} as the end of its log",
        s.id
    );
    Ok(())
}

pub fn is_same_set(s: &Server, told: NodeSet, known: &[u64]) -> Verdict {
    demand!(
        told.iter().map(|node| node.0).eq(known.iter().copied()),
        "s{} tells of the servers {:?}, but they are {known:?}",
        s.id,
        told.iter().collect::<Vec<_>>()
    );
    Ok(())
}

/// The user-visible kind of a message.
pub fn kind_of(body: &Body) -> MessageKind {
    match body {
        Body::Ask { .. } => MessageKind::Vote,
        Body::Vote { .. } => MessageKind::VoteReply,
        Body::Append { entries, .. } if entries.is_empty() => MessageKind::Heartbeat,
        Body::Append { .. } => MessageKind::Append,
        Body::Ack { .. } | Body::Refusal { .. } => MessageKind::AppendReply,
        Body::TimeoutNow => MessageKind::TimeoutNow,
        Body::AskFirst { .. } => MessageKind::PreVote,
        Body::WouldVote { .. } => MessageKind::PreVoteReply,
        Body::Snapshot { .. } => MessageKind::Snapshot,
        Body::Installed { .. } => MessageKind::SnapshotReply,
        Body::AskIndex { .. } => MessageKind::ReadIndex,
        Body::Index { .. } => MessageKind::ReadIndexReply,
    }
}
