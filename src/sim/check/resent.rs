//! Notices that a counter has changed twice, because its client sent the request again without a serial number.
//!
//! The two entries look like two commands. Only the events say that they belong together.

use super::checker::{Checker, EventContext};
use super::invariants::Invariant;
use super::violation::ViolationKind;
use crate::raft::ids::{Index, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::raft::text::short;
use crate::sim::cluster::ClusterView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact, RequestId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The increments without a serial number that were sent again. Each is known by its first try.
#[derive(Clone, Debug, Default)]
pub(super) struct ResentIncrements {
    /// For each retry, the first try.
    first_tries: BTreeMap<RequestId, RequestId>,
    increments: BTreeMap<RequestId, Increment>,
    /// For each entry that is still to be judged, the first try of its request.
    entries: BTreeMap<(Index, Term), RequestId>,
    /// The indexes of all increments that have changed nothing.
    failed: BTreeSet<Index>,
}

#[derive(Clone, Debug)]
struct Increment {
    words: String,
    /// The entry that has changed the counter.
    counted_at: Option<Index>,
}

impl Checker {
    fn resent_mut(&mut self) -> &mut ResentIncrements {
        Arc::make_mut(self.resent.get_or_insert_default())
    }

    pub(super) fn on_increment_failed(&mut self, index: Index) {
        self.resent_mut().failed.insert(index);
    }

    /// Call this after the step's other checks, because `IncrementFailed` comes after `Applied`.
    pub(super) fn check_resent(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        for event in events {
            match (&event.fact, event.cause, event.node) {
                (&Fact::Resent { request, of, entry }, ..) => {
                    let asked = events.iter().find_map(|it| match &it.fact {
                        Fact::Asked { request: id, what } if *id == request => Some(what),
                        _ => None,
                    });
                    if let Some(what @ Request::Increment { by, .. }) = asked
                        && let Some(command) = what.as_command().filter(|_| *by != 0)
                    {
                        self.resent_mut().add_retry(request, of, entry, command.in_brief(short));
                    }
                }
                (
                    &Fact::Node(Event::Appended { first: index, term, .. }),
                    Cause::Request(request),
                    _,
                ) => {
                    if let Some(first) =
                        self.resent.as_ref().and_then(|it| it.tracked_first_try(request))
                    {
                        self.resent_mut().entries.insert((index, term), first);
                    }
                }
                (&Fact::Node(Event::Applied { last, .. }), _, Some(node)) => {
                    self.check_counted_once(EventContext { event, view, node }, last);
                }
                _ => {}
            }
        }
    }

    /// Judges the entries up to `applied`, each once.
    fn check_counted_once(&mut self, cx: EventContext<'_>, applied: Index) {
        while let Some((&(index, term), &first)) =
            self.resent.as_ref().and_then(|it| it.entries.first_key_value())
            && index <= applied
        {
            let is_committed = self.is_committed(LogPosition { index, term }) == Some(true);
            let resent = self.resent_mut();
            resent.entries.pop_first();
            if !is_committed || resent.failed.contains(&index) {
                continue;
            }
            let increment =
                resent.increments.get_mut(&first).expect("an entry is filed with its increment");
            let earlier = *increment.counted_at.get_or_insert(index);
            if earlier != index {
                let problem =
                    format!("applies {} twice, as #{earlier} and as #{index}", increment.words);
                self.report_kind(cx, Invariant::ExactlyOnce, ViolationKind::NoSession, problem);
            }
        }
    }
}

impl ResentIncrements {
    /// `entry` is that of the earlier try, `of`.
    fn add_retry(
        &mut self,
        request: RequestId,
        of: RequestId,
        entry: Option<LogPosition>,
        words: String,
    ) {
        let first = self.tracked_first_try(of).unwrap_or(of);
        self.first_tries.insert(request, first);
        self.increments.entry(first).or_insert(Increment { words, counted_at: None });
        self.entries.extend(entry.map(|entry| ((entry.index, entry.term), first)));
    }

    /// `None` unless the request is a try of an increment that was sent again.
    fn tracked_first_try(&self, request: RequestId) -> Option<RequestId> {
        let first = self.first_tries.get(&request).copied().unwrap_or(request);
        self.increments.contains_key(&first).then_some(first)
    }
}
