//! `n` comes to rest if the cluster does, passes over nothing that matters, and then says only what is true.

use super::super::super::state::Verdict;
use super::super::coverage::Coverage;
use super::super::pane_text::numbers;
use super::runs::RandomRun;
use super::{check_runs, pass};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use granary::cluster::event::EventId;
use granary::cluster::{Cluster, ClusterEvent, ClusterView, EventBuffer, Fact, NodeView, Step};
use granary::explain::facts::{Committed, Facts};
use granary::node::event::CommitCause;
use granary::node::{Event, NoLease, Role};
use granary::tui::screen::screen_reader::screen_reader_text;

const NOTHING_MORE: &str = "Nothing more happens";
const NO_MILESTONE: &str = "There is no milestone";
const TERMS_CLIMB: &str = "without a winner";
const LED: &str = "rest under a leader";
const IGNORED: &str = "rest with ignored campaigns";
const STUCK: &str = "rest without a quorum";
const LEASE_END: &str = "end of a lease";

/// A cluster is at rest if a copy changes in the first so many ticks at most, and not in twice as many after those.
const SETTLING_TICKS: u64 = 300;
/// Once at rest, a server may still have a first campaign and its pre-vote. On a lossy network, the first answers of the
/// others can come one by one.
const STOPS_PER_SERVER: usize = 4;

fn is_campaign(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. }))
}

/// Whether `n` must stop at an event or after it, unless a load causes it.
fn is_news(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Leader { .. }
                | Event::SteppedDown { was: Role::Leader, .. }
                | Event::Truncated { .. }
                | Event::Installed { .. }
                | Event::TransferEnded { .. }
                | Event::Commit { by: CommitCause::Counted { .. }, .. }
        ) | Fact::Crashed { .. }
    )
}

fn is_change(event: &ClusterEvent) -> bool {
    is_news(event)
        || matches!(
            event.fact,
            Fact::Node(Event::Commit { .. } | Event::Taken { .. } | Event::Appended { .. })
                | Fact::Answered { .. }
        )
}

/// The kind of rest that the cluster comes to, and its last change before that. Endless elections are no rest if one of
/// them could still succeed.
fn rest_ahead(view: ClusterView<'_>) -> Option<(&'static str, EventId)> {
    let mut copy = view.fork();
    let last_change = pass(&mut copy, SETTLING_TICKS).into_iter().rfind(is_change);
    let later = pass(&mut copy, 2 * SETTLING_TICKS);
    let facts = Facts::of(copy.view(), Committed::default());
    let is_led = facts.leader.is_some_and(|leader| facts.reach.has_majority(leader.id()));
    let kind = match (is_led, later.iter().any(is_campaign)) {
        _ if later.iter().any(is_change) => return None,
        (true, true) => IGNORED,
        (true, false) => LED,
        (false, true) if !facts.has_no_quorum() => return None,
        (false, _) => STUCK,
    };
    Some((kind, last_change.map_or(view.last_event(), |event| event.id)))
}

fn has_lease_ended(node: NodeView<'_>) -> bool {
    node.raft().is_some_and(|raft| raft.check_lease() == Err(NoLease::RunOut))
}

/// Whether a lease that is held now has run out at some event before the tick `end`.
fn loses_lease_before(mut copy: Cluster, end: u64) -> bool {
    let holders = copy.view().nodes().filter(|it| it.raft().is_some_and(|it| it.lease().is_some()));
    let holders: Vec<_> = holders.map(NodeView::id).collect();
    let mut guard = LoopGuard::for_steps("the end tick");
    while !holders.is_empty() && copy.view().now().0 < end {
        guard.count();
        let mut buffer = EventBuffer::default();
        copy.perform(&Step::Part, &mut buffer).expect("time can pass");
        let has_ended = holders.iter().filter_map(|id| copy.view().node(*id)).any(has_lease_ended);
        if has_ended && !buffer.events.is_empty() && copy.view().now().0 < end {
            return true;
        }
    }
    false
}

/// Judges what the status line says about the ticks ahead.
fn check_report(view: ClusterView<'_>, status: &str, coverage: &mut Coverage) -> Verdict {
    let (report, _) = status.split_once(". ").ok_or(format!("`{status}` has no advice"))?;
    let ticks = *numbers(report).first().ok_or(format!("`{report}` is about all time"))?;
    let mut copy = view.fork();
    let events = pass(&mut copy, ticks);
    let is_from_load = |event: &ClusterEvent| {
        view.last_request().0 > 0
            && matches!(event.fact, Fact::Node(Event::Commit { .. }))
            && event.node.and_then(|id| view.node(id)).is_some_and(|leader| {
                leader.log().term_at(leader.commit_index()) == Some(leader.hard_state().term)
                    || !view.setup().node.noop
                    || view.load().is_some()
            })
    };
    let news = events.iter().find(|event| is_news(event) && !is_from_load(event));
    demand!(news.is_none(), "`{report}`, but {news:?}");
    let term = |node: NodeView<'_>| node.hard_state().term;
    let do_terms_climb = !view.nodes().map(term).eq(copy.view().nodes().map(term));
    if report.starts_with(NOTHING_MORE) {
        let change = events.iter().find(|event| is_change(event) || is_campaign(event));
        demand!(change.is_none(), "`{report}`, but {change:?}");
        let end = view.now().0 + ticks;
        demand!(!loses_lease_before(view.fork(), end), "`{report}`, but a lease ends");
    }
    demand!(do_terms_climb == report.contains(TERMS_CLIMB), "`{report}` is wrong about the terms");
    for kind in
        [NOTHING_MORE, NO_MILESTONE, TERMS_CLIMB].into_iter().filter(|it| report.contains(it))
    {
        coverage.judged(kind);
    }
    Ok(())
}

/// Presses `n` until it has nowhere to go, or a few times if the cluster does not come to rest.
fn go_to_rest(run: &mut RandomRun, coverage: &mut Coverage) -> Verdict {
    // After an action or a win, the first end of a lease is a milestone. The later ones may be repetitions.
    let mut is_lease_news = run.window.view().setup().node.lease
        && run.run("set duplicate 0")
        && !run.window.view().nodes().any(has_lease_ended);
    let rest = rest_ahead(run.window.view());
    let servers = run.window.view().node_count();
    let mut stops_left = if rest.is_some() { servers * (STOPS_PER_SERVER + servers) } else { 8 };
    let mut guard = LoopGuard::for_steps("the last milestone");
    while stops_left > 0 && run.is_safe() {
        guard.count();
        let before = run.window.view().fork();
        let status = run.press("n").status_line();
        let view = run.window.view();
        if view.last_event() == before.view().last_event() {
            rest.inspect(|(kind, _)| coverage.judged(kind));
            let end = view.now().0 + numbers(&status).first().unwrap_or(&0);
            demand!(!is_lease_news || !loses_lease_before(before, end), "no stop at a lease's end");
            return check_report(view, &status, coverage);
        }
        let end = view.now().0;
        demand!(!is_lease_news || !loses_lease_before(before, end), "n passes a lease's end");
        if rest.is_none_or(|(_, last_change)| view.last_event() > last_change) {
            stops_left -= 1;
        }
        let caption = screen_reader_text(&run.window.app.view());
        is_lease_news |= caption.contains("becomes leader");
        if caption.contains(" no lease") {
            is_lease_news = false;
            coverage.judged(LEASE_END);
        }
    }
    demand!(
        rest.is_none() || !run.is_safe(),
        "n does not come to {rest:?}:\n{}",
        run.window.shown()
    );
    Ok(())
}

#[test]
fn n_comes_to_rest_if_the_cluster_does() {
    let kinds = [NOTHING_MORE, NO_MILESTONE, TERMS_CLIMB, LED, IGNORED, STUCK, LEASE_END];
    check_runs(short_or_long(0..10, 0..80), &kinds, |run, coverage| {
        for _ in 0..8 {
            for _ in 0..=run.below(2) {
                run.act();
            }
            go_to_rest(run, coverage)?;
        }
        Ok(())
    });
}
