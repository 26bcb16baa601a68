//! Claims about the future, each tried on a copy of the run.

use super::super::ids::Ids;
use super::super::state::Verdict;
use granary::cluster::action::{
    Action, MessageAction, MessageChoice, NodeAction, NodeSelector, Pick, Request, RequestTarget,
};
use granary::cluster::event::Setting;
use granary::cluster::{Cluster, ClusterEvent, EventBuffer, Fact, NodeView};
use granary::explain::explain;
use granary::explain::facts::{Committed, Facts};
use granary::ids::NodeId;
use granary::log::LogPosition;
use granary::node::event::CommitCause;
use granary::node::{Event, Role, RuleName, Tally};
use granary::play::names::NamesInUse;
use granary::play::{Instruction, Run, parse_line};
use granary::transport::{MessageKind, MessageNumber};

fn done(cluster: &mut Cluster, action: &Action) -> Vec<ClusterEvent> {
    let mut happened = EventBuffer::default();
    cluster.act(action, &mut happened).expect("it is possible");
    happened.events
}

fn on(node: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![node]), action)
}

/// Runs the suggested statements as typed, and checks that the predicted event happens after `after` ticks.
pub fn happens(run: &Run, statements: &str, after: u64, sentence: &str) -> Verdict {
    let (view, mut copy, mut happened) = (run.view(), run.view().fork(), Vec::new());
    let line = statements.replace("KEY", "x").replace("VALUE", "1");
    let names = NamesInUse::of_servers(view.nodes().len() as u64);
    let typed = parse_line(&line, view.setup(), &names).map_err(|mistake| mistake.to_string())?;
    for statement in typed.iter().filter(|_| line != "tick") {
        let Instruction::Act { action, .. } = &statement.what else {
            return Err("no action".into());
        };
        happened.extend(done(&mut copy, action));
    }
    happened.extend(done(&mut copy, &Action::Tick(after)));
    let is_it = |event: &ClusterEvent| {
        event.tick.0 == view.now().0 + after && explain(event).sentence() == sentence
    };
    demand!(happened.iter().any(is_it), "it does not happen");
    Ok(())
}

pub fn is_quiet(run: &Run, ticks: u64) -> Verdict {
    let mut copy = run.view().fork();
    done(&mut copy, &Action::Tick(ticks));
    for (before, after) in run.view().nodes().zip(copy.view().nodes()) {
        let state = |it: granary::cluster::NodeView<'_>| {
            (it.leader() == Some(it.id()), it.log().base(), it.log().last(), it.commit_index())
        };
        demand!(state(before) == state(after), "{} changes", before.id());
    }
    Ok(())
}

pub fn arrives(run: &Run, message: MessageNumber, after: u64) -> Verdict {
    let is_it = |event: &ClusterEvent| matches!(event.fact, Fact::Delivered { number, .. } if number == message);
    let happened = done(&mut run.view().fork(), &Action::Tick(after));
    demand!(happened.iter().any(is_it), "it does not arrive");
    Ok(())
}

/// The ticks of its own clock, up to `most`, after which an isolated server produces a matching event or crashes.
fn alone(run: &Run, node: NodeId, most: u64, is_it: fn(&Event) -> bool) -> Option<u64> {
    let mut copy = run.view().fork();
    done(&mut copy, &Action::Isolate(NodeSelector::These(vec![node])));
    done(&mut copy, &on(node, NodeAction::Resume));
    let decides = |event: &ClusterEvent| {
        matches!(&event.fact, Fact::Node(decided) if is_it(decided)) || event.fact.is_crash()
    };
    (1..=most).find(|_| done(&mut copy, &on(node, NodeAction::Tick(1))).iter().any(decides))
}

pub fn steps_down(run: &Run, leader: NodeId, after: u64) -> Verdict {
    let node = run.view().node(leader).expect("it leads");
    let found = alone(run, leader, after, |event| matches!(event, Event::SteppedDown { .. }));
    // Input queued for a paused leader, or an armed crash, can end its leadership sooner.
    let may_be_sooner = node.is_paused() || node.armed().is_some();
    demand!(found == Some(after) || may_be_sooner, "it steps down after {found:?}");
    Ok(())
}

pub fn runs_out(run: &Run, node: NodeId, after: u64, exact: bool) -> Verdict {
    let seen = run.view().node(node).expect("it has a timer");
    let own = after * seen.clock_rate() / 1000;
    let found = alone(run, node, own, |event| {
        matches!(event, Event::Campaign { .. } | Event::Precampaign { .. })
    });
    let is_true = found == Some(own) || !exact && found.is_some() || seen.armed().is_some();
    demand!(is_true, "it runs out after {found:?} ticks of its own clock");
    Ok(())
}

/// The servers that would vote for a candidate if it asked now and its requests arrived first.
pub fn votes_for(run: &Run, tally: Tally) -> Ids {
    let (view, id) = (run.view(), tally.server());
    let mut copy = view.fork();
    let seen = view.node(id).expect("it is up");
    let network = view.network();
    let is_hindered = seen.armed().is_some() || !seen.syncs() || network.losses().next().is_some();
    if is_hindered || view.setup().network.link_queue_max < 64 {
        return super::truth::ids(tally.counted());
    }
    done(&mut copy, &Action::Set(Setting::Loss(0)));
    let mut asked = done(&mut copy, &on(id, NodeAction::Elect));
    let is_trial = asked.iter().any(|it| matches!(it.fact, Fact::Node(Event::Precampaign { .. })));
    asked.extend(done(&mut copy, &on(id, NodeAction::SyncNow)));
    let mut votes = Ids::from_iter([id.0]);
    for event in asked {
        let Fact::Sent { number, to, brief, term } = event.fact else { continue };
        let is_request = match brief.kind() {
            MessageKind::PreVote => is_trial && term == seen.hard_state().term,
            kind => {
                kind == MessageKind::Vote
                    && !is_trial
                    && term == copy.view().node(id).expect("up").hard_state().term
            }
        };
        let can_reply = copy.view().flight(number).is_some_and(|flight| !flight.waiting)
            && !network.is_cut(to, id);
        if is_request && can_reply {
            let deliver =
                Action::Message(MessageChoice::Number(number), Pick::First, MessageAction::Deliver);
            let grants = |event: &ClusterEvent| {
                matches!(
                    event.fact,
                    Fact::Node(Event::VoteGranted { .. } | Event::PrevoteGranted { .. })
                )
            };
            if done(&mut copy.clone(), &deliver).iter().any(grants) {
                votes.insert(to.0);
            }
        }
    }
    votes
}

/// The index and the leader's term of a commit that a leader has counted.
fn counted(event: &ClusterEvent) -> Option<LogPosition> {
    match event.fact {
        Fact::Node(Event::Commit { to, by: CommitCause::Counted { current, .. }, .. }) => {
            Some(LogPosition { index: to, term: current })
        }
        _ => None,
    }
}

/// No leader commits an entry that does not exist yet, although a client keeps writing.
pub fn commits_nothing_new(run: &Run) -> Verdict {
    let (view, mut copy) = (run.view(), run.view().fork());
    // These count copies that do not exist, or servers twice.
    let miscounts = [RuleName::VotesCountedOnce, RuleName::MatchStartsUnknown];
    if view.rules().off().any(|rule| miscounts.contains(&rule)) {
        return Ok(());
    }
    let last = view.nodes().map(|node| node.log().last_index()).max().unwrap_or_default();
    let write = Request::Set { key: b"x"[..].into(), value: b"1"[..].into() };
    for _ in 0..4 {
        done(&mut copy, &Action::Submit(RequestTarget::Leader, write.clone()));
        let happened = done(&mut copy, &Action::Tick(20));
        let new = happened.iter().filter_map(counted).find(|commit| commit.index > last);
        demand!(new.is_none(), "{new:?} is committed");
    }
    Ok(())
}

/// Where no server leads and only links and processes are at fault, one is elected, or the quorum is seen to be gone.
pub fn gets_a_leader(run: &Run) -> Verdict {
    let (view, mut copy) = (run.view(), run.view().fork());
    let is_sound = |node: NodeView<'_>| node.syncs() && node.clock_rate() == 1000;
    let network = view.network();
    let is_hindered = network.losses().next().is_some() || network.holds().next().is_some();
    if view.leader().is_some()
        || is_hindered
        || !view.rules().all_hold()
        || !view.nodes().all(is_sound)
    {
        return Ok(());
    }
    for setting in [
        Setting::Loss(0),
        Setting::Delay(1, 1),
        Setting::Sync(0),
        Setting::Election(Some((10, 30))),
    ] {
        done(&mut copy, &Action::Set(setting));
    }
    let is_settled = |_| {
        let happened = done(&mut copy, &Action::Tick(10));
        happened.iter().any(|event| matches!(event.fact, Fact::Node(Event::Leader { .. })))
            || Facts::of(copy.view(), Committed::default()).has_no_quorum()
    };
    demand!((0..200).any(is_settled), "no leader is elected");
    Ok(())
}

/// No leader of an older term than this one commits the entry.
pub fn depends_on(run: &Run, entry: LogPosition, leader: NodeId) -> Verdict {
    let view = run.view();
    let term = view.node(leader).expect("it leads").hard_state().term;
    let is_older = |node: &NodeView<'_>| {
        node.role() == Some(Role::Leader)
            && node.hard_state().term < term
            && node.log().term_at(entry.index) == Some(entry.term)
    };
    for older in view.nodes().filter(is_older).filter(|_| view.rules().all_hold()) {
        let commits = |event: &ClusterEvent| {
            let is_it =
                |at: LogPosition| at.term == older.hard_state().term && at.index >= entry.index;
            counted(event).is_some_and(is_it)
        };
        let happened = done(&mut view.fork(), &Action::Tick(30));
        demand!(!happened.iter().any(commits), "{} commits it", older.id());
    }
    Ok(())
}
