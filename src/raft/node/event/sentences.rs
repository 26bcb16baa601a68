//! English sentences for node events.

use super::words::{
    Sentence, Wording, against, compared_as, count, entries, lease_clause, nodes,
    read_proof_clause, sentence, up_to,
};
use super::{
    AckIgnoreReason, CampaignDenial, Event, IfJoint, JointStep, PrevoteIgnoreReason,
    VoteIgnoreReason,
};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::Role;
use crate::raft::node::quorum::Quorum;

impl Event {
    /// Says what the node did, and why. Claims about other servers go no further than what this node knows.
    #[expect(clippy::too_many_lines, reason = "one arm per event")]
    pub fn sentence_as(&self, me: NodeId, wording: Wording) -> Sentence {
        let Wording { s, does, has, it, its, plural, .. } = wording;
        match *self {
            Self::Campaign { term, why, .. } => {
                sentence(wording.of("starts an election", "start elections"), why.clause(wording))
                    .and(&format!("for term {term}"))
            }
            Self::CampaignRefused { term, why: why @ CampaignDenial::StaleTerm { from, .. } } => {
                sentence(
                    format!("ignore{s} {from}'s request to take over"),
                    why.clause(term, wording),
                )
            }
            Self::CampaignRefused { term, why } => {
                sentence(format!("{does} not start an election"), why.clause(term, wording))
            }
            Self::Transferring { to, matched, last } => sentence(
                format!("start{s} handing over to {to}"),
                if matched < last {
                    format!(
                        "it was asked to; it lacks {to}'s acknowledgement of {}",
                        entries(matched.next(), last)
                    )
                } else {
                    format!("it was asked to, and {to} has acknowledged the whole log")
                },
            )
            .and("and takes no commands"),
            Self::HandedOver { to, matched, last } => sentence(
                format!("tell{s} {to} to start an election"),
                if matched < last {
                    format!("it lacks {to}'s acknowledgement of {}", entries(matched.next(), last))
                } else {
                    format!("{to} has acknowledged the whole log")
                },
            ),
            Self::TransferEnded { to, why } => {
                sentence(format!("stop{s} handing over to {to}"), why.clause())
            }
            Self::VoteGranted { to, term, .. } if to == me => sentence(
                wording.of("votes for itself", "vote for themselves"),
                "a candidate gives its one vote to itself",
            )
            .and(&format!("in term {term}")),
            Self::VoteGranted { to, term, mine, theirs } => {
                // The event does not say whether the vote is new, or repeats one for the same candidate.
                let logs = compared_as(to, theirs, mine, wording);
                let because = format!("{it} had voted for no other server, and {logs}");
                sentence(format!("vote{s} for {to}"), because).and(&format!("in term {term}"))
            }
            Self::VoteDenied { to, term, why } => Sentence {
                what: format!("refuse{s} to vote for {to}"),
                brief: format!("refuse{s} {to}"),
                because: why.clause(to, term, wording),
            },
            Self::VoteCounted { from, term, votes, needed, .. }
                if Quorum::of_size(needed).is_exceeded_by(votes.len()) =>
            {
                sentence(
                    format!("get{s} a late vote"),
                    format!(
                        "{it} already had the {} that it needed in term {term}",
                        count(needed as u64, "vote", "votes")
                    ),
                )
                .and(&format!("from {from}"))
            }
            Self::VoteCounted { votes, needed, term, members, from, joint } => {
                let needs = joint.needs(needed);
                sentence(
                    format!("{has} {}", joint.with_noun(votes.len(), members, "votes")),
                    if votes.len() == 1 && from == me {
                        format!("it has only its own vote in term {term}, and needs {needs}")
                    } else {
                        format!("{} voted for it in term {term}; it needs {needs}", nodes(votes))
                    },
                )
            }
            // Describe only this reply. It may answer an old request, and the same voter may have granted the current
            // one.
            Self::VoteWithheld { from, term } => sentence(
                format!("get{s} a refusal from {from}"),
                format!("{from}'s reply, sent in term {term}, grants no vote"),
            ),
            Self::VoteIgnored { from, term, why } => {
                let verb = unused_reply_verb(why == VoteIgnoreReason::NotCampaigning, wording);
                sentence(format!("{verb} the vote reply"), why.clause(from, term, wording))
                    .and(&format!("from {from}"))
            }
            Self::Leader { term, votes, needed, members, joint, .. } => sentence(
                wording.of("becomes leader", "become leaders"),
                format!(
                    "it has {}, and needed {}",
                    joint.with_names(votes, members, "votes"),
                    joint.needs(needed)
                ),
            )
            .and(&format!("of term {term}")),
            Self::Follows { leader, term } => sentence(
                format!("follow{s} {leader}"),
                format!("{leader} sent a message that only a leader sends"),
            )
            .and(&format!("as leader of term {term}")),
            Self::TermAdopted { from, to, by, kind } => sentence(
                format!("enter{s} term {to}"),
                format!("{by}'s {} has a higher term: {}", kind.name(), against(to, from)),
            ),
            Self::SteppedDown { was, term, why } => {
                let because = why.clause(term);
                match was {
                    Role::Leader => sentence(format!("step{s} down"), because).and("as leader"),
                    Role::Candidate => {
                        sentence(format!("give{s} up {its} election{plural}"), because)
                    }
                    Role::PreCandidate => {
                        sentence(format!("stop{s} asking for pre-votes"), because)
                    }
                    Role::Follower | Role::Learner => {
                        sentence(format!("stay{s} a follower"), because)
                    }
                }
            }
            Self::Appended { first, last, term, joint: IfJoint(Some(step)), .. } => {
                let because = match step {
                    JointStep::Begin => "a client asked to change the voters",
                    JointStep::End => "C_old,new is committed",
                    JointStep::EarlyEnd => "its log has C_old,new",
                };
                let name = step.entry_name();
                sentence(format!("append{s} {}, {name}", wording.entries(first, last)), because)
                    .and(&format!("of term {term}"))
            }
            Self::Appended { first, last, term, noop: true, .. } => sentence(
                format!("append{s} {}, a no-op", wording.entries(first, last)),
                "a new leader needs an entry from its own term to commit older ones",
            )
            .and(&format!("of term {term}")),
            Self::Appended { first, last, term, noop: false, .. } => sentence(
                format!("append{s} {}", wording.entries(first, last)),
                "a client asked for it",
            )
            .and(&format!("in term {term}")),
            Self::Taken { first, last, from } => sentence(
                format!("append{s} {}", wording.entries(first, last)),
                match first.prev() {
                    Index::ZERO => format!(
                        "#{first} is the first entry, so there is nothing to check before it"
                    ),
                    prev => {
                        let matches = wording.of("its log matches", "their logs match");
                        format!("{matches} the leader's up to #{prev}")
                    }
                },
            )
            .and(&format!("from {from}")),
            Self::AlreadyHeld { first, last, from } => sentence(
                format!("keep{s} {}", wording.entries(first, last)),
                format!("{from} sent entries with the same index and term"),
            ),
            Self::Truncated { from, last, mine, theirs } => sentence(
                format!("delete{s} {}", wording.entries(from, last)),
                format!("{its} #{from} was from term {mine}, not {theirs}"),
            ),
            Self::AppendRefused { from, prev, why } => {
                sentence(format!("reject{s} {from}'s append"), why.clause(prev))
            }
            Self::AppendIgnored { from, term } => sentence(
                format!("ignore{s} {from}'s append"),
                format!("{it} {does} not follow {from}, though both are in term {term}"),
            ),
            Self::Acknowledged { to, match_index: Index::ZERO } => sentence(
                format!("accept{s} {to}'s heartbeat"),
                "it names no entry to check, so every log matches",
            ),
            Self::Acknowledged { to, match_index } => sentence(
                format!("acknowledge{s} {} to {to}", wording.up_to(match_index)),
                "its log matches the leader's up to there; later entries were not compared",
            ),
            Self::MatchAdvanced { peer, from, to } if peer == me => sentence(
                format!("set{s} {its} own matchIndex to {to}"),
                format!("its disk has the log up to #{to}; the value was {from}"),
            ),
            Self::MatchAdvanced { peer, from, to } => sentence(
                format!("set{s} matchIndex for {peer} to {to}"),
                format!("{peer} acknowledged {}; the value was {from}", up_to(to)),
            ),
            Self::AckIgnored { from, term, why } => {
                // Avoid "ignores" where the reply may still confirm a read or advance `nextIndex`.
                let what = match why {
                    AckIgnoreReason::Known => format!("keep{s} {its} matchIndex for {from}"),
                    AckIgnoreReason::Overtaken | AckIgnoreReason::Installing => {
                        format!("keep{s} {its} nextIndex for {from}")
                    }
                    _ => format!(
                        "{} {from}'s reply",
                        unused_reply_verb(why == AckIgnoreReason::NotLeading, wording)
                    ),
                };
                sentence(what, why.clause(from, term, wording))
            }
            Self::BackedOff { peer, from: old_next, to, conflict_term } => {
                let prev = old_next.prev();
                let mut because = if conflict_term == Term::ZERO && to >= prev {
                    // The leader cannot tell why: a stale append and a log that is one entry short get the same reply.
                    format!("{peer} rejected prevLogIndex {prev}")
                } else if conflict_term == Term::ZERO {
                    format!("{peer} replied that it has no #{prev}")
                } else {
                    format!(
                        "{peer} replied that its #{prev} is from a different term, {conflict_term}"
                    )
                };
                if to < prev {
                    because.push_str(", with a hint of how far to go back");
                }
                // With `next-backs-off` off, the leader only repeats the rejected append.
                let back = if to < old_next { " back" } else { "" };
                sentence(format!("set{s} {peer}'s nextIndex{back} to {to}"), because)
            }
            Self::Retried { peer, from } => sentence(
                format!("resend{s} {} onwards to {peer}", wording.entries(from, from)),
                format!("{peer} may not have those entries"),
            ),
            Self::WindowFull { peer, unanswered, from } => {
                let singular = format!("append to {peer} is unanswered");
                let several = format!("appends to {peer} are unanswered");
                sentence(
                    format!("wait{s} before sending {} to {peer}", wording.entries(from, from)),
                    format!("{}, and that is the limit", count(unanswered, &singular, &several)),
                )
            }
            Self::Commit { from, to, by } => {
                sentence(format!("commit{s} {}", wording.entries(from.next(), to)), by.clause(to))
            }
            Self::CommitHeld { index, term, holders, why } => sentence(
                // The entry may be committed already, without the leader knowing it.
                format!("cannot advance {its} commitIndex yet"),
                why.clause(index, term, holders),
            ),
            Self::Applied { first, last } => sentence(
                format!("{} {}", wording.of("applies", "apply"), wording.entries(first, last)),
                format!("{it} know{s} that #{last} is committed"),
            ),
            Self::Heartbeat { term } => sentence(
                format!("send{s} heartbeats"),
                format!(
                    "it leads term {term}, and a follower that hears no leader starts an election"
                ),
            ),
            Self::Implausible { from, why } => {
                sentence(format!("discard{s} a message"), why.clause(from))
                    .and(&format!("from {from}"))
            }
            Self::Precampaign { term, why, .. } => sentence(
                format!("ask{s} who would vote for {}", wording.of("it", "them")),
                why.clause(wording),
            )
            .and(&format!("in term {term}")),
            Self::PrevoteGranted { to, term, mine, theirs } => sentence(
                format!("would vote for {to}"),
                format!(
                    "{it} know{s} of no active leader, and {}",
                    compared_as(to, theirs, mine, wording)
                ),
            )
            .and(&format!("in term {term}")),
            Self::PrevoteDenied { to, term, why } => {
                sentence(format!("would not vote for {to}"), why.clause(me, to, term, wording))
            }
            Self::PrevoteCounted { votes, needed, term, members, joint, .. } => {
                let needs = joint.needs(needed);
                sentence(
                    format!("{has} {}", joint.with_noun(votes.len(), members, "pre-votes")),
                    if votes.iter().eq([me]) {
                        format!("it has only its own pre-vote for term {term}, and needs {needs}")
                    } else {
                        format!(
                            "{} would vote for it in term {term}; it needs {needs}",
                            nodes(votes)
                        )
                    },
                )
            }
            Self::PrevoteWithheld { from, term } => sentence(
                format!("get{s} a refusal from {from}"),
                format!("{from}'s reply grants no pre-vote for term {term}"),
            ),
            Self::PrevoteIgnored { from, term, why } => {
                let verb = unused_reply_verb(why == PrevoteIgnoreReason::NotAsking, wording);
                sentence(format!("{verb} {from}'s pre-vote reply"), why.clause(from, term, wording))
            }
            Self::RequestIgnored { from, heard: contact, .. } => {
                sentence(format!("ignore{s} {from}'s vote request"), contact.clause(me, wording))
            }
            Self::PromiseKept { from, promise, .. } => {
                sentence(format!("ignore{s} {from}'s vote request"), promise.clause(wording))
            }
            Self::ReadIndexSent { to, index, round, answered, lease_age, .. } => {
                let because = match lease_age {
                    Some(age) => lease_clause(answered, round, age),
                    None => read_proof_clause(answered, round),
                };
                sentence(format!("give{s} {to} the read index #{index}"), because)
            }
            Self::ReadIndexRefused { to, why, .. } => {
                sentence(format!("give{s} {to} no read index"), why.clause())
            }
            Self::ReadIndexIgnored { from, request } => sentence(
                format!("ignore{s} {from}'s reply about a read index"),
                format!("{request} no longer waits for it"),
            ),
            Self::ReadWaits { why: why @ super::ReadHold::Round { .. } } => {
                sentence(format!("start{s} a round of heartbeats for the read"), why.clause())
            }
            Self::ReadWaits { why } => sentence("cannot answer the read yet", why.clause()),
            Self::Configured { why, voters, .. } if voters.is_empty() => {
                sentence(format!("no longer know{s} any members"), why.clause(wording))
            }
            Self::Configured { why, voters, learners, new_voters } => {
                let with_learners = match learners.len() {
                    0 => String::new(),
                    1 => format!(" with {} as a learner", nodes(learners)),
                    _ => format!(" with {} as learners", nodes(learners)),
                };
                let old = nodes(voters);
                let voters = match new_voters.0 {
                    Some(new) => format!("{old} as the old voters and {} as the new", nodes(new)),
                    None if voters.len() == 1 => format!("{old} as the only voter"),
                    None => format!("{old} as the voters"),
                };
                sentence(format!("now count{s} {voters}{with_learners}"), why.clause(wording))
            }
            Self::StrangerIgnored { from } => sentence(
                format!("ignore{s} a message"),
                format!("{from} is not a voter, as far as {it} know{s}"),
            )
            .and(&format!("from {from}")),
            Self::ReadProved { round, index, answered, .. } => sentence(
                format!(
                    "may answer the read once it has applied {}",
                    wording.entries(index, index)
                ),
                read_proof_clause(answered, round),
            ),
            Self::Compacted { first, last } => sentence(
                format!("take{s} a snapshot {}", wording.up_to(last.index)),
                format!(
                    "{its} store{plural} {has} applied {}, which {its} log{plural} no longer {}",
                    entries(first, last.index),
                    wording.of("needs", "need")
                ),
            ),
            Self::SnapshotSent { peer, next, last, again: false } => sentence(
                format!("send{s} {peer} {its} snapshot{plural} {}", wording.up_to(last.index)),
                format!("the next entry for {peer} is #{next}, which is no longer in the log"),
            ),
            Self::SnapshotSent { peer, last, again: true, .. } => sentence(
                format!(
                    "send{s} {peer} {its} snapshot{plural} again, {}",
                    wording.up_to(last.index)
                ),
                format!("it has waited for {peer} to acknowledge the last one, which may be lost"),
            ),
            Self::Installed { from, last, why } => sentence(
                format!("install{s} {from}'s snapshot {}", wording.up_to(last.index)),
                why.clause(last, wording),
            ),
            Self::SnapshotIgnored { from, last, why } => sentence(
                format!("{does} not install {from}'s snapshot {}", wording.up_to(last.index)),
                why.clause(last, wording),
            ),
        }
    }
}

/// The verb for an unused reply. If the server's role is the reason, "ignores" could be false, because the reply's term
/// may have just made the server step down. So that case uses "does not count".
fn unused_reply_verb(is_due_to_role: bool, Wording { s, does, .. }: Wording) -> String {
    if is_due_to_role { format!("{does} not count") } else { format!("ignore{s}") }
}
