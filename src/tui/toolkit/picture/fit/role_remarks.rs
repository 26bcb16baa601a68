//! Words the remark on a server's role: what only an observer knows about it, and what it counts or whom it voted for.

use super::Context;
use super::counts::{self, Counted};
use super::remarks::{Remark, Wording};
use crate::raft::ids::{Index, Term};
use crate::raft::node::Role;
use crate::sim::cluster::NORMAL_CLOCK_RATE;
use crate::tui::toolkit::picture::placed::{Ink, Phrase};
use crate::tui::toolkit::picture::{Condition, Direction, Picture, Row, Timer, Vote, VoteFate};

/// What a server itself knows.
#[derive(Default)]
struct Facts {
    /// With a meter, or with what became of its vote.
    detailed: Option<Phrase>,
    plain: Option<Phrase>,
    /// Short enough for a branch.
    brief: Option<Phrase>,
}

pub(super) fn of(context: &Context<'_>, row: &Row<'_>) -> Remark {
    let state = condition(context.picture, row);
    let clock = row.clock_rate.map(clock_speed);
    let with_clock = clock.map(|speed| {
        after(state.as_ref(), &Phrase::of(format!("has a {speed} clock"), Ink::Warning))
    });
    let Facts { detailed, plain, brief } = facts(context, row);
    let wording = |phrase: Phrase| Wording::about(&row.name, phrase);
    // The clock gives way to a count, but not to a lease, which the timer shows as well.
    let needs_clock = clock.is_some() && row.lease.is_some() && counted(row).is_none();
    let conditions = with_clock.iter().map(Some).chain((!needs_clock).then_some(state.as_ref()));
    let mut wordings = Vec::new();
    for condition in conditions {
        // A meter between two logs would look like a part of them.
        wordings.extend(
            detailed.iter().map(|it| Wording { hanging: None, ..wording(after(condition, it)) }),
        );
        wordings.extend(plain.iter().map(|it| wording(after(condition, it))));
    }
    wordings.extend(with_clock.into_iter().chain(state).map(wording));
    let brief = brief.or(clock.map(|speed| Phrase::of(format!("{speed} clock"), Ink::Warning)));
    let anywhere = |it: Phrase| Wording { on_branch: Some(it.clone()), ..Wording::behind_log(it) };
    wordings.extend(brief.map(anywhere));
    Remark { index: None, wordings }
}

fn after(condition: Option<&Phrase>, fact: &Phrase) -> Phrase {
    condition.map_or_else(|| fact.clone(), |it| it.clone().and("; ", Ink::Label).then(fact))
}

fn clock_speed(rate: u64) -> &'static str {
    match rate {
        0 => "stopped",
        1..NORMAL_CLOCK_RATE => "slow",
        _ => "fast",
    }
}

/// While all logs are empty, their room shows the election.
fn is_ballot(picture: &Picture<'_>) -> bool {
    picture.last_index() == Index::ZERO
}

/// The heading above the ballot, if all its candidates are of one term.
pub(super) fn ballot_heading(picture: &Picture<'_>) -> Option<String> {
    let is_candidate =
        |row: &&Row<'_>| row.votes.is_some() && row.status.role == Some(Role::Candidate);
    let mut terms = picture.rows.iter().filter(is_candidate).filter_map(|row| row.term);
    let term = terms.next().filter(|_| is_ballot(picture))?;
    let is_only_term = |row: &Row<'_>| row.open_vote.is_none() || row.term == Some(term);
    (terms.all(|other| other == term) && picture.rows.iter().all(is_only_term))
        .then(|| format!("votes in term {term}"))
}

/// Explains the word in the timer's place.
fn condition(picture: &Picture<'_>, row: &Row<'_>) -> Option<Phrase> {
    let highest_term = picture.rows.iter().filter_map(|row| row.term).max();
    // In typed logs, only leaders have a term.
    let highest_term = highest_term.filter(|term| Some(*term) > row.term);
    let (text, ink) = match (row.status.condition, row.status.cut_off) {
        // A traced leader may have stepped down without a word.
        _ if picture.is_trace() => return None,
        (Some(Condition::Stale), _) => {
            (format!("does not know of term {}", highest_term?), Ink::Text)
        }
        (_, Some(cut_off)) => {
            let text = match cut_off.direction {
                Direction::Outgoing => "reaches no majority",
                Direction::Incoming => "hears no majority",
                Direction::Both => "is cut off from a majority",
            };
            (text.to_owned(), Ink::Text)
        }
        (Some(Condition::Transferring(to)), _) => (format!("hands over to {to}"), Ink::Text),
        (Some(Condition::Removed), _) => ("was removed".to_owned(), Ink::Label),
        (Some(Condition::NotAdded), _) => ("was not added".to_owned(), Ink::Label),
        _ if row.is_out_unawares && !row.is_down() => {
            ("does not know that it is out".to_owned(), Ink::Warning)
        }
        _ => return None,
    };
    Some(Phrase::of(text, ink))
}

fn facts(context: &Context<'_>, row: &Row<'_>) -> Facts {
    if let Some(counted) = counted(row) {
        let (detailed, plain) = counts::wordings(&counted, context.drawing.theme);
        // Under joint consensus, the total does not decide.
        let brief = row
            .votes
            .filter(|votes| !votes.is_joint())
            .map(|_| Phrase::of(counted.amount(), Ink::Strong));
        Facts { detailed, plain: Some(plain), brief }
    } else if let Some(vote) = row.open_vote.filter(|it| it.candidate != row.server) {
        vote_facts(context.picture, vote, row.term.unwrap_or_default())
    } else {
        let text =
            |lease: Timer| if lease.ticks_left > 0 { "holds a lease" } else { "holds no lease" };
        Facts { plain: row.lease.map(|it| Phrase::of(text(it), Ink::Label)), ..Facts::default() }
    }
}

/// What a server is collecting a majority of.
fn counted(row: &Row<'_>) -> Option<Counted> {
    let term = row.term.unwrap_or_default();
    let has =
        |count, nouns, term| Counted { count, verb: "has", nouns, object: String::new(), term };
    if let Some(votes) = row.votes {
        return Some(match row.status.role {
            Some(Role::PreCandidate) => has(votes, ["pre-vote", "pre-votes"], Term::ZERO),
            _ => has(votes, ["vote", "votes"], term),
        });
    }
    if let Some(count) = row.confirmations {
        return Some(has(count, ["confirmation", "confirmations"], term));
    }
    // Its own copy counts only once it is on disk, which the remark on its log says.
    let (entry, count) = row.copies.filter(|(_, count)| !count.counted.is_empty())?;
    let mut counted = Counted { verb: "knows of", ..has(count, ["copy", "copies"], entry.term) };
    counted.object = format!(" of #{}", entry.index);
    // No number of copies commits an entry from an earlier term (§5.4.2).
    if entry.term < term {
        counted.count = count.without_majority();
        counted.object = format!("{} from term {}", counted.object, entry.term);
    }
    Some(counted)
}

/// A vote needs no remark once its candidate has won or given up. Outside the ballot, it needs none while the branch shows it.
fn vote_facts(picture: &Picture<'_>, vote: Vote, term: Term) -> Facts {
    let is_over = picture.row(vote.candidate).is_some_and(|it| {
        it.status.role.is_some_and(|role| role != Role::Candidate) || it.term > Some(term)
    });
    if is_over || (vote.fate == Some(VoteFate::OnItsWay) && !is_ballot(picture)) {
        return Facts::default();
    }
    let name = picture.name(vote.candidate);
    let voted = Phrase::of("voted for ", Ink::Text).and(&name, Ink::Term(term));
    let fate = match vote.fate {
        Some(VoteFate::OnItsWay) => Some("; the vote is on its way"),
        Some(VoteFate::Missing) => Some("; the vote is not counted"),
        Some(VoteFate::Counted) | None => None,
    };
    Facts {
        detailed: fate.map(|fate| voted.clone().and(fate, Ink::Label)),
        plain: Some(voted),
        brief: Some(Phrase::of("voted ", Ink::Text).and(name, Ink::Term(term))),
    }
}
