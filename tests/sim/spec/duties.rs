//! Obligations: a step may not end before everything that the rules require and allow has been done.
//!
//! This is the converse of each rule: doing nothing wrong is not enough.

use super::state::{Role, Server, Spec, Verdict, WaitingRead};
use super::{disk, follower_reads, joint, reads, sending};

/// Checks at the end of a step that no obligation is left.
pub fn are_done(spec: &mut Spec) -> Verdict {
    for s in spec.servers.values_mut() {
        is_heard(s)?;
        demand!(
            s.duties.answers.is_empty(),
            "s{} owes its clients answers: {:?}",
            s.id,
            s.duties.answers
        );
        let failed = &s.duties.failed_increments;
        demand!(failed.is_empty(), "s{} says nothing of {failed:?}", s.id);
        demand!(s.duties.retries.is_empty(), "s{} says nothing of {:?}", s.id, s.duties.retries);
        demand!(s.reads.proved.is_empty(), "s{} does not answer {:?}", s.id, s.reads.proved);
        if s.up {
            sending::predict(s);
            is_carried_through(s)?;
            is_written_and_sent(s)?;
            is_led(s)?;
            joint::is_ended_if_due(s)?;
            is_committed_and_applied(s)?;
            follower_reads::are_ended_if_due(s)?;
        }
    }
    for request in &spec.open {
        let node = spec.requests.get(request).and_then(|asked| asked.node);
        let paused = node.and_then(|node| spec.servers.get(&node)).is_some_and(|s| s.paused);
        demand!(paused, "nothing was done for request r{request}");
    }
    Ok(())
}

/// A live server must handle every message: answer a request, count a reply, or refuse or ignore either for a reason.
fn is_heard(s: &mut Server) -> Verdict {
    if let Some(received) = s.received.take() {
        demand!(received.settled, "s{} heard {:?}, and nothing came of it", s.id, received.packet);
    }
    Ok(())
}

/// Follow-up duties: a candidate votes for itself, a higher term forces a step-down, and a leader appends its no-op
/// and sends what [`sending`] predicts.
fn is_carried_through(s: &Server) -> Verdict {
    let duties = &s.duties;
    demand!(!duties.vote_for_itself, "s{} campaigns and did not vote for itself", s.id);
    demand!(!duties.step_down, "s{} adopted a newer term and is still {:?}", s.id, s.role);
    demand!(!duties.tell_members, "s{} has other members, and does not say so", s.id);
    demand!(!duties.noop, "s{} leads term {} and did not begin it with a no-op", s.id, s.term());
    demand!(duties.heartbeats_to.is_none(), "s{} did not send the heartbeats that are due", s.id);
    demand!(duties.farewells.is_empty(), "s{} did not release {:?}", s.id, duties.farewells);
    demand!(duties.messages.is_empty(), "s{} did not send {:?}", s.id, duties.messages);
    demand!(duties.resends.is_empty(), "s{} did not report {:?} as resent", s.id, duties.resends);
    demand!(duties.snapshots.is_empty(), "s{} did not report a snapshot", s.id);
    Ok(())
}

/// All changes must be written, and a message whose data is durable must be sent.
fn is_written_and_sent(s: &Server) -> Verdict {
    demand!(*disk::written(&s.disk) == s.memory, "s{} did not save what has changed", s.id);
    let next = s.owed.first().filter(|owed| owed.safe);
    demand!(
        next.is_none(),
        "s{} does not send {:?}, for which nothing waits",
        s.id,
        next.map(|owed| &owed.packet)
    );
    Ok(())
}

/// A candidate with a majority leads; its own vote counts once it is on its disk.
fn is_led(s: &Server) -> Verdict {
    if s.role == Role::PreCandidate {
        demand!(
            s.votes.contains(&s.id) == s.is_voter() && !s.is_majority(&s.votes),
            "s{} asks who would vote for it, and has {:?}",
            s.id,
            s.votes
        );
    }
    if s.role != Role::Candidate {
        return Ok(());
    }
    demand!(!s.is_majority(&s.votes), "s{} has a majority of votes and does not lead", s.id);
    demand!(
        s.votes.contains(&s.id) || !s.is_voter() || !disk::has_vote_everywhere(s),
        "s{} does not count its own vote, which is on its disk",
        s.id
    );
    Ok(())
}

/// An entry from the leader's own term that a majority has must be committed. Committed entries must be applied, and a
/// follower's missing entries must be in flight.
fn is_committed_and_applied(s: &Server) -> Verdict {
    demand!(s.applied == s.commit, "s{} has applied {} of {}", s.id, s.applied, s.commit);
    if s.role != Role::Leader {
        demand!(s.waiting.is_empty(), "clients wait at s{}, which does not lead", s.id);
        return Ok(());
    }
    demand!(
        s.is_voter() || s.changed_at > s.commit,
        "s{} leads on, though its removal is committed",
        s.id
    );
    demand!(
        s.own_match == disk::durable_through(s),
        "s{} counts itself up to {}, but its disk has {}",
        s.id,
        s.own_match,
        disk::durable_through(s)
    );
    let must_wait = |read: &WaitingRead| match read.start {
        None => !reads::knows_what_is_committed(s),
        Some((round, _)) => !reads::has_majority(s, round),
    };
    demand!(
        s.reads.waiting.first().is_none_or(must_wait),
        "s{} could answer the first of {:?}",
        s.id,
        s.reads
    );
    let own = |index: &u64| s.memory.term_at(*index) == Some(s.term());
    let missed = (s.commit + 1..=s.memory.last_index())
        .filter(own)
        .find(|index| s.is_majority(&s.holders(*index)));
    demand!(missed.is_none(), "s{} does not commit {missed:?}, which a majority holds", s.id);
    for (peer, follower) in &s.followers {
        demand!(
            follower.installing
                || follower.next > s.memory.last_index()
                || sending::is_window_full(s, follower)
                || !s.is_pipelining && !follower.unanswered.is_empty(),
            "s{} does not send s{peer} what it lacks from {} on",
            s.id,
            follower.next
        );
    }
    Ok(())
}
