//! Words the remark on a server's log: a failed check, a deletion, a leader's `nextIndex`, a refused vote, or what is out
//! of sight.

use super::remarks::{Remark, Wording};
use super::{Context, short_names};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::text::join_with;
use crate::tui::toolkit::picture::placed::{Ink, Phrase, Placed};
use crate::tui::toolkit::picture::{Check, Compared, Deleted, Picture, PrevEntry, Row, Tag};

/// The most important remark. `placed` has the columns.
pub(super) fn of(context: &Context<'_>, row: &Row<'_>, placed: &Placed) -> Option<Remark> {
    let picture = context.picture;
    rejection(picture, row)
        .or_else(|| lost_snapshot(picture, row))
        .or_else(|| row.log.deleted.as_ref().map(|deleted| deletion(context, row, deleted)))
        .or_else(|| next_index(picture, row))
        .or_else(|| refusal(row))
        .or_else(|| hidden_end(picture, row, placed))
        .or_else(|| unsynced(picture, row))
}

/// The phrase of a play's text that is about this row.
pub(super) fn tag(context: &Context<'_>, row: &Row<'_>) -> Option<Remark> {
    let Tag { phrase, predicate, index } = row.tag.as_ref()?;
    let [arrow, _] = context.drawing.theme.arrows();
    let behind = |text: &str| Some(Phrase::of(format!("{arrow} {text}"), Ink::Strong));
    let hanging = Some(Phrase::of(phrase, Ink::Strong));
    // Behind the log, the arrow would point at the wrong entry.
    let hangs_first =
        index.is_some_and(|index| index < row.log.last_index) && context.seating.pitch > 1;
    let wordings = vec![
        Wording {
            behind_log: behind(phrase).filter(|_| !hangs_first),
            hanging,
            ..Wording::default()
        },
        Wording { behind_log: behind(predicate.as_ref().unwrap_or(phrase)), ..Wording::default() },
    ];
    Some(Remark { index: *index, wordings })
}

fn refusal(row: &Row<'_>) -> Option<Remark> {
    let reason = match row.refused.len() {
        0 => return None,
        1 => "whose log is behind",
        _ => "whose logs are behind",
    };
    let refusal = format!("refused {}", join_with("and", row.refused.iter()));
    let texts = [format!("{refusal}, {reason}"), refusal];
    let wordings = texts.map(|text| Wording::about(&row.name, Phrase::of(text, Ink::Text)));
    Some(Remark { index: Some(row.log.last_index), wordings: wordings.into() })
}

fn checks<'a>(picture: &'a Picture<'_>) -> &'a [Check] {
    match picture.comparison.as_ref().map(|comparison| &comparison.compared) {
        Some(Compared::Append { checks, .. }) => checks,
        _ => &[],
    }
}

fn failed_check<'a>(picture: &'a Picture<'_>, server: NodeId) -> Option<&'a Check> {
    let has_failed = |check: &&Check| check.result.is_some_and(|entry| !entry.is_match());
    checks(picture).iter().filter(has_failed).find(|check| check.follower == server)
}

/// The `prevLogIndex` of a check that has failed at this server.
pub(super) fn rejected_index(picture: &Picture<'_>, server: NodeId) -> Option<Index> {
    failed_check(picture, server).map(|check| check.prev.index)
}

/// If several followers have the same wrong term, only the first gets a remark. All their entries are marked.
fn rejection(picture: &Picture<'_>, row: &Row<'_>) -> Option<Remark> {
    let Check { prev, result, .. } = *failed_check(picture, row.server)?;
    let (index, term) = (prev.index, prev.term);
    let own = |text: String| Wording::about(&row.name, Phrase::of(text, Ink::Alert));
    let Some(PrevEntry::OtherTerm(other)) = result else {
        return Some(Remark {
            index: Some(index),
            wordings: vec![own(format!("has no #{index}"))],
        });
    };
    let alike = checks(picture).iter().filter(|it| (it.prev, it.result) == (prev, result));
    let servers: NodeSet = alike.map(|check| check.follower).collect();
    let verb = if servers.len() == 1 { "has" } else { "have" };
    let wording = |object: String| {
        about_all(row, servers, Phrase::of(format!("{verb} {object}"), Ink::Alert))
    };
    let objects =
        [format!("term {other} at #{index}, not {term}"), format!("term {other}, not {term}")];
    let mut wordings: Vec<_> = objects.map(wording).into();
    wordings.push(Wording::behind_log(Phrase::of(format!("{other}, not {term}"), Ink::Alert)));
    let remark = Remark { index: Some(index), wordings };
    (servers.iter().next() == Some(row.server)).then_some(remark)
}

fn deletion(context: &Context<'_>, row: &Row<'_>, deleted: &Deleted<'_>) -> Remark {
    let picture = context.picture;
    let ink = if deleted.is_loss { Ink::Alert } else { Ink::Text };
    let indexes = picture.written_range(deleted.first.index, deleted.last.index);
    let old_term = deleted.first.term;
    let cause = deleted.replacing_term.map(|term| format!(": term {old_term}, not {term}"));
    let cause = cause.unwrap_or_default();
    let verb = Phrase::of(format!("{} ", deleted.verb()), ink);
    let wording = |name: &str, cause: &str| {
        let object = Phrase::of(name, Ink::Struck).and(cause, ink);
        let lead = Phrase::of(format!("{} ", row.name), ink).then(&verb);
        Wording {
            below_entry: Some([lead, object.clone()]),
            ..Wording::about(&row.name, verb.clone().then(&object))
        }
    };
    let Wording { behind_log, below_entry, hanging, .. } = wording(&deleted.name, &cause);
    let cross = Phrase::of(format!("{} ", context.drawing.theme.signs.lost), ink);
    let wordings = vec![
        Wording { behind_log, below_entry, ..Wording::default() },
        // Drop the cause, which Now also gives, before moving the command away from its column.
        Wording { below_entry: wording(&deleted.name, "").below_entry, ..Wording::default() },
        Wording { hanging, ..Wording::default() },
        wording(&indexes, &cause),
        wording(&indexes, ""),
        Wording::behind_log(cross.and(&indexes, Ink::Struck)),
    ];
    Remark { index: Some(deleted.first.index), wordings }
}

/// A predicate that is true of `servers`, the first of which has this row.
fn about_all(row: &Row<'_>, servers: NodeSet, predicate: Phrase) -> Wording {
    if servers.len() == 1 {
        return Wording::about(&row.name, predicate);
    }
    let Wording { hanging, .. } = Wording::about(&short_names(servers), predicate);
    Wording { behind_log: hanging.clone(), hanging, ..Wording::default() }
}

fn lost_snapshot(picture: &Picture<'_>, row: &Row<'_>) -> Option<Remark> {
    let snapshot = row.log.lost_snapshot?;
    let last =
        row.log.deleted.as_ref().map_or(snapshot, |deleted| deleted.last.index.max(snapshot));
    let lost = format!("lost {}", picture.written_range(Index::FIRST, last));
    let texts = [format!("{lost}, including its snapshot"), lost];
    let wordings = texts.map(|text| Wording::about(&row.name, Phrase::of(text, Ink::Alert)));
    Some(Remark { index: None, wordings: wordings.into() })
}

/// The `nextIndex` of the follower that the comparison is about, and of the checked ones that share it.
fn next_index(picture: &Picture<'_>, row: &Row<'_>) -> Option<Remark> {
    let comparison = picture.comparison.as_ref().filter(|it| it.sender == row.server)?;
    let Compared::Append { checks, .. } = &comparison.compared else { return None };
    let index = row.followers.iter().find(|it| it.follower == comparison.receiver)?.next_index;
    let is_named = |server: NodeId| {
        server == comparison.receiver || checks.iter().any(|check| check.follower == server)
    };
    let followers = row.followers.iter().filter(|it| it.next_index == index);
    let servers: NodeSet = followers.map(|it| it.follower).filter(|it| is_named(*it)).collect();
    let predicate = Phrase::of(format!("nextIndex for {} is ", short_names(servers)), Ink::Text)
        .and(index.to_string(), Ink::Strong);
    let Wording { behind_log, hanging, .. } = Wording::about(&format!("{}'s", row.name), predicate);
    // It hangs if it can, so that it walks left with each rejection.
    let wordings = vec![
        Wording { hanging, ..Wording::default() },
        Wording { behind_log, ..Wording::default() },
    ];
    Some(Remark { index: Some(index), wordings })
}

/// A row would look empty, or seem to end too early, if no column has its last entry.
fn hidden_end(picture: &Picture<'_>, row: &Row<'_>, placed: &Placed) -> Option<Remark> {
    let last = row.log.last_index;
    if last == Index::ZERO || placed.column_of(last).is_some() {
        return None;
    }
    let last = picture.written_range(last, last);
    let verb = if picture.is_trace() { "shows no entry after" } else { "has entries up to" };
    let phrase = |words: &str| Phrase::of(format!("{words} {last}"), Ink::Label);
    let wordings =
        vec![Wording::about(&row.name, phrase(verb)), Wording::behind_log(phrase("up to"))];
    Some(Remark { index: None, wordings })
}

fn unsynced(picture: &Picture<'_>, row: &Row<'_>) -> Option<Remark> {
    let last = row.log.tiles.last().filter(|tile| tile.marks.is_unsynced)?;
    let text = format!("has not synced {}", picture.written_range(last.index, last.index));
    let wordings = vec![Wording::about(&row.name, Phrase::of(text, Ink::Label))];
    Some(Remark { index: Some(last.index), wordings })
}
