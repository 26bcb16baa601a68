//! Adds context to an event's explanation that the event does not carry: the leader's term, an earlier vote, settings.

use crate::raft::ids::Term;
use crate::raft::log::HardState;
use crate::raft::node::event::Wording;
use crate::raft::node::settings::Backtrack;
use crate::raft::node::{Event, RuleName};
use crate::session::feed::Feed;
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::{ClusterView, Preset};
use crate::sim::explain::Explanation;

/// Adapts the explanation of an event to the run that `feed` and `view` describe.
pub(in crate::session) fn add_context(
    explanation: &mut Explanation,
    event: &ClusterEvent,
    wording: Wording,
    feed: &Feed,
    view: ClusterView<'_>,
) {
    match event.fact {
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) != event.node => {
            if let Some(before) = hard_state_before(event, feed, view) {
                explanation.mention_earlier_vote(event, before, wording);
            }
        }
        Fact::Node(Event::CommitHeld { .. }) => {
            if was_on(RuleName::CommitOwnTermOnly, event, feed, view)
                && let Some(term) = term_at(event, feed, view)
            {
                explanation.correct_for_leader_term(event, term);
            }
        }
        Fact::Node(Event::Heartbeat { .. }) if !view.rules().is_pipelining() => {
            "sends the heartbeats or retries that are due".clone_into(&mut explanation.what);
            explanation.brief.clone_from(&explanation.what);
        }
        // In Figure 2, a rejection carries no hint about the follower's log, so the reason must not mention one.
        Fact::Node(Event::BackedOff { peer, from, to, .. })
            if view.setup().node.backtrack == Backtrack::One
                && to == from.prev()
                && event.off.is_none() =>
        {
            explanation.because = format!("{peer} rejected prevLogIndex {to}");
        }
        Fact::Delayed { number, .. } | Fact::Copied { original: number, .. } => {
            if let Some(name) = feed.name_of_message(event, number, view) {
                explanation.what = match event.fact {
                    Fact::Delayed { due, .. } => format!("{name} is delayed until tick {due}"),
                    _ => format!("a second copy of {name} is in flight"),
                };
                explanation.brief.clone_from(&explanation.what);
            }
        }
        _ => {}
    }
}

/// The server's term at the time of `event`; `None` if the timeline does not reach back that far.
fn term_at(event: &ClusterEvent, feed: &Feed, view: ClusterView<'_>) -> Option<Term> {
    let server = event.node?;
    let mut changes =
        feed.timeline().role_changes().filter(|change| change.server == server).peekable();
    if changes.peek().is_none() {
        return Some(view.node(server)?.hard_state().term);
    }
    changes.find(|change| !change.is_after(event.id)).map(|change| change.term)
}

/// The server's term and vote just before `event`; `None` if the feed does not reach back that far.
fn hard_state_before(
    event: &ClusterEvent,
    feed: &Feed,
    view: ClusterView<'_>,
) -> Option<HardState> {
    let earlier_events =
        feed.contiguous_before(event.id).filter(|earlier| earlier.node == event.node);
    for earlier in earlier_events {
        match earlier.fact {
            Fact::Node(Event::VoteGranted { to, term, .. }) => {
                return Some(HardState { term, vote: Some(to) });
            }
            Fact::Node(Event::TermAdopted { to, .. }) => {
                return Some(HardState { term: to, vote: None });
            }
            Fact::Restarted { hard_state, .. } => return Some(hard_state),
            _ => {}
        }
    }
    let preset = view.setup().presets.iter().rfind(|preset| Some(preset.node) == event.node);
    (feed.dropped_count() == 0).then(|| preset.map(Preset::hard_state).unwrap_or_default())
}

/// Whether a rule was on at an event.
fn was_on(rule: RuleName, event: &ClusterEvent, feed: &Feed, view: ClusterView<'_>) -> bool {
    let mut was_on = view.rules().is_on(rule);
    for later in feed.newest_first().take_while(|later| later.id > event.id) {
        if let Fact::RuleSet { rule: switched, in_force } = later.fact
            && switched == rule
        {
            was_on = !in_force;
        }
    }
    was_on
}
