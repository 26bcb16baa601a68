//! Claims about the future, each tried on a copy of the run.

use super::super::ids::Ids;
use super::coverage::Judgement;
use super::coverage::Ruling::{Judged, Waived};
use super::truth::Truth;
use super::waiting::is_win;
use granary::cluster::action::Links;
use granary::cluster::action::{
    Action, Cut, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick, Request, RequestTarget,
};
use granary::cluster::event::{Cause, Loss, Setting};
use granary::cluster::{Cluster, ClusterEvent, EventBuffer, Fact, NodeView};
use granary::explain::explain;
use granary::explain::facts::{Committed, Facts};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::node::event::CommitCause;
use granary::node::{Event, Role, RuleName, Tally};
use granary::play::names::NamesInUse;
use granary::play::{Instruction, Run, parse_line};
use granary::transport::{MessageKind, MessageNumber};

fn run_action(cluster: &mut Cluster, action: &Action) -> Vec<ClusterEvent> {
    let mut happened = EventBuffer::default();
    cluster.act(action, &mut happened).expect("it is possible");
    happened.events
}

fn on(node: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![node]), action)
}

/// Runs the suggested statements as typed, and checks that the predicted event happens after `after` ticks.
pub fn happens(run: &Run, statements: &str, after: u64, sentence: &str) -> Judgement {
    let (view, mut copy, mut happened) = (run.view(), run.view().fork(), Vec::new());
    let line = statements.replace("KEY", "x").replace("VALUE", "1");
    let names = NamesInUse::of_servers(view.nodes().len() as u64);
    let typed = parse_line(&line, view.setup(), &names).map_err(|mistake| mistake.to_string())?;
    for statement in typed.iter().filter(|_| line != "tick") {
        let Instruction::Act { action, .. } = &statement.what else {
            return Err("no action".into());
        };
        happened.extend(run_action(&mut copy, action));
    }
    happened.extend(run_action(&mut copy, &Action::Tick(after)));
    let is_it = |event: &ClusterEvent| {
        event.tick.0 == view.now().0 + after
            && (is_worded_as(event, sentence, run)
                || reports_removal(event, sentence, run, &happened, &copy) == Some(true))
    };
    demand!(happened.iter().any(is_it), "it does not happen");
    Ok(Judged)
}

/// Whether a sentence reports an event. It may name a request by its content, and an entry by its sender.
fn is_worded_as(event: &ClusterEvent, sentence: &str, run: &Run) -> bool {
    let plain = explain(event).sentence();
    let is_named = match event.fact {
        Fact::Answered { request, .. } => {
            let (start, end) = plain.split_once(&request.to_string()).expect("it has the number");
            let name = sentence.strip_prefix(start).and_then(|rest| rest.strip_suffix(end));
            let record = run.requests().iter().find(|record| record.id == request);
            name.zip(record).is_some_and(|(name, record)| {
                let content = name.rsplit(' ').next().unwrap_or_default().trim_end_matches('.');
                granary::cluster::event::asked_to(&record.what)
                    .replace('"', "")
                    .contains(&content.replace('"', ""))
            })
        }
        Fact::Asked { .. } => {
            let subject = event.node.map_or(String::new(), |node| format!("{node} "));
            sentence == subject + &explain(event).brief
        }
        Fact::Node(Event::Taken { from, .. }) => {
            format!("{} from {from}", sentence.replace(&format!("{from}'s "), "")) == plain
        }
        _ => false,
    };
    is_named || plain == sentence
}

/// Whether a sentence such as `s2 deletes b=2 (#2, term 1)` or `s4 crashes and loses #1-3` has the indexes and the term of the
/// entries that an event removed. `happened` has led from `run` to `after`.
fn reports_removal(
    event: &ClusterEvent,
    sentence: &str,
    run: &Run,
    happened: &[ClusterEvent],
    after: &Cluster,
) -> Option<bool> {
    let server = event.node?;
    let (start, entries) =
        sentence.split_once(" deletes ").or_else(|| sentence.split_once(" and loses "))?;
    let numbers_after = |sign: &str| -> Vec<u64> {
        let word =
            entries.split_once(sign).and_then(|(_, rest)| rest.split([' ', ',', ')']).next());
        word.unwrap_or_default().split('-').filter_map(|it| it.parse().ok()).collect()
    };
    let (indexes, term) = (numbers_after("#"), numbers_after("term ").pop().map(Term));
    let (first, end) = (Index(*indexes.first()?), Index(*indexes.last()?));
    let log = after.view().node(server)?.log();
    if let Fact::Node(Event::Truncated { from, last, mine, .. }) = event.fact {
        // Without this rule, the later entries are put back.
        let keeps_rest =
            event.off == Some(RuleName::ConflictRemovesSuffix) && log.last_index() >= last;
        let has_range = first == from && (end == last || (keeps_rest && end < last));
        return Some(start == server.to_string() && has_range && term.is_none_or(|it| it == mine));
    }
    let appends_end = |it: &ClusterEvent| {
        it.node == event.node
            && matches!(it.fact, Fact::Node(Event::Taken { last, .. } | Event::Appended { last, .. }) if last == end)
    };
    let had_them =
        run.view().node(server)?.log().last_index() == end || happened.iter().any(appends_end);
    let are_gone = log.entry(first).is_none_or(|entry| term.is_some_and(|it| it != entry.term));
    let plain = explain(event);
    let is_event = start == plain.sentence()
        || (start == server.to_string() && entries.ends_with(&plain.what));
    Some(is_event && had_them && are_gone)
}

pub fn is_quiet(run: &Run, ticks: u64) -> Judgement {
    let mut copy = run.view().fork();
    run_action(&mut copy, &Action::Tick(ticks));
    for (before, after) in run.view().nodes().zip(copy.view().nodes()) {
        let state = |it: granary::cluster::NodeView<'_>| {
            (it.leader() == Some(it.id()), it.log().base(), it.log().last(), it.commit_index())
        };
        demand!(state(before) == state(after), "{} changes", before.id());
    }
    Ok(Judged)
}

pub fn arrives(run: &Run, message: MessageNumber, after: u64) -> Judgement {
    let is_it = |event: &ClusterEvent| matches!(event.fact, Fact::Delivered { number, .. } if number == message);
    let happened = run_action(&mut run.view().fork(), &Action::Tick(after));
    demand!(happened.iter().any(is_it), "it does not arrive");
    Ok(Judged)
}

/// The ticks of its own clock, up to `most`, after which an isolated server produces a matching event or crashes.
fn ticks_until_event_in_isolation(
    run: &Run,
    node: NodeId,
    most: u64,
    is_it: fn(&Event) -> bool,
) -> Option<u64> {
    first_tick_with(run, node, most, &on(node, NodeAction::Tick(1)), is_it)
}

/// The same for any kind of `tick`.
fn first_tick_with(
    run: &Run,
    node: NodeId,
    most: u64,
    tick: &Action,
    is_it: fn(&Event) -> bool,
) -> Option<u64> {
    let mut copy = run.view().fork();
    run_action(&mut copy, &Action::Isolate(NodeSelector::These(vec![node])));
    run_action(&mut copy, &on(node, NodeAction::Resume));
    let decides = |event: &ClusterEvent| {
        let is_decided = matches!(&event.fact, Fact::Node(decided) if is_it(decided));
        event.node == Some(node) && (is_decided || event.fact.is_crash())
    };
    (1..=most).find(|_| run_action(&mut copy, tick).iter().any(decides))
}

pub fn steps_down(run: &Run, leader: NodeId, after: u64) -> Judgement {
    let node = run.view().node(leader).expect("it leads");
    let found = ticks_until_event_in_isolation(run, leader, after, |event| {
        matches!(event, Event::SteppedDown { .. })
    });
    let is_sooner = found.is_some_and(|found| found < after);
    if is_sooner && node.scheduled_crash().is_some() {
        return Ok(Waived("an armed crash comes first"));
    }
    demand!(found == Some(after), "it steps down after {found:?}");
    Ok(Judged)
}

/// Whether a server's own vote, which counts only once it is on disk, would complete a majority.
fn needs_only_its_own_vote(truth: &Truth, node: NodeId) -> bool {
    let server = truth.server(node);
    let votes: Ids = server.votes.iter().copied().chain([node.0]).collect();
    server.is_majority(&votes)
}

pub fn runs_out(run: &Run, truth: &Truth, node: NodeId, after: u64) -> Judgement {
    let seen = run.view().node(node).expect("it has a timer");
    let is_election =
        |event: &Event| matches!(event, Event::Campaign { .. } | Event::Precampaign { .. });
    let found = if seen.clock_rate() == 1000 {
        ticks_until_event_in_isolation(run, node, after, is_election)
    } else if run.view().is_mid_tick() {
        return Ok(Waived("its fast or slow clock may have had its turn in this tick"));
    } else {
        first_tick_with(run, node, after, &Action::Tick(1), is_election)
    };
    if found.is_some_and(|found| found < after) && seen.scheduled_crash().is_some() {
        return Ok(Waived("an armed crash comes first"));
    }
    let has_won = |event: &Event| matches!(event, Event::Leader { .. });
    if found.is_none() && first_tick_with(run, node, after, &Action::Tick(1), has_won).is_some() {
        if !truth.has_usual_majorities() || !truth.rules.is_on(RuleName::BothMajorities) {
            return Ok(Waived("a rule of counting is off"));
        }
        demand!(needs_only_its_own_vote(truth, node), "it wins without a majority");
        return Ok(Waived("it needs only its own vote, and wins first"));
    }
    demand!(found == Some(after), "it runs out after {found:?} ticks");
    Ok(Judged)
}

/// Whether, if only time passes, this server starts an election after so many ticks, and none does so earlier.
pub fn times_out_first(run: &Run, node: NodeId, after: u64) -> bool {
    let due = run.view().now().0 + after;
    let mut events = run_action(&mut run.view().fork(), &Action::Tick(after + 1));
    events.retain(|event| {
        matches!(event.fact, Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. }))
    });
    events.iter().all(|event| event.tick.0 >= due)
        && events.iter().any(|event| event.tick.0 == due && event.node == Some(node))
}

/// Whether a voter grants the request of the candidate's first campaign in `events`. `None` if it gets none.
pub fn first_reply(events: &[ClusterEvent], candidate: NodeId, voter: NodeId) -> Option<bool> {
    let own_facts = || events.iter().filter(|it| it.node == Some(candidate)).map(|it| &it.fact);
    let request = own_facts().find_map(|fact| match *fact {
        Fact::Node(Event::Campaign { term, .. }) => Some((MessageKind::Vote, term.0)),
        Fact::Node(Event::Precampaign { term, .. }) => Some((MessageKind::PreVote, term.0 - 1)),
        _ => None,
    })?;
    // Later pre-votes have the same kind and term.
    let is_prevote = |fact: &Fact| matches!(fact, Fact::Node(Event::Precampaign { .. }));
    let second_prevote = own_facts().enumerate().filter(|(_, fact)| is_prevote(fact)).nth(1);
    let end = second_prevote.map_or(usize::MAX, |(position, _)| position);
    let is_request = |message| {
        own_facts().take(end).any(|fact| {
            matches!(*fact, Fact::Sent { number, brief, term, .. } if number == message && (brief.kind(), term.0) == request)
        })
    };
    events.iter().filter(|it| it.node == Some(voter)).find_map(|event| {
        let is_granted = match event.fact {
            Fact::Node(Event::VoteGranted { .. } | Event::PrevoteGranted { .. }) => true,
            Fact::Node(
                Event::VoteDenied { .. }
                | Event::PrevoteDenied { .. }
                | Event::RequestIgnored { .. }
                | Event::PromiseKept { .. },
            ) => false,
            _ => return None,
        };
        matches!(event.cause, Cause::Message(number) if is_request(number)).then_some(is_granted)
    })
}

/// The servers that would vote for a candidate if it asked now; or why that cannot be tried. A request that would not
/// arrive by itself is delivered at once.
pub fn votes_for(run: &Run, tally: Tally) -> Result<Ids, &'static str> {
    let (view, id) = (run.view(), tally.server());
    let mut copy = view.fork();
    let seen = view.node(id).expect("it is up");
    let network = view.network();
    let mut undisturbed = view.fork();
    let mut later = run_action(&mut undisturbed, &on(id, NodeAction::Elect));
    later.extend(run_action(&mut undisturbed, &Action::Tick(250)));
    run_action(&mut copy, &Action::Set(Setting::Loss(0)));
    let mut asked = run_action(&mut copy, &on(id, NodeAction::Elect));
    let is_trial = asked.iter().any(|it| matches!(it.fact, Fact::Node(Event::Precampaign { .. })));
    asked.extend(run_action(&mut copy, &on(id, NodeAction::SyncNow)));
    if asked.iter().any(|event| event.fact.is_crash()) {
        return Err("an armed crash comes first");
    }
    if asked.iter().any(|event| matches!(event.fact, Fact::Lost { why: Loss::QueueFull, .. })) {
        return Err("a link is full");
    }
    let reply = if is_trial { MessageKind::PreVoteReply } else { MessageKind::VoteReply };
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
        let can_reply = copy.view().message_in_flight(number).is_some_and(|flight| !flight.waiting)
            && view.node(to).is_some_and(NodeView::syncs)
            && !network.is_cut(to, id)
            && !network.losses().any(|lost| lost.matches(to, id, reply));
        if is_request && can_reply {
            let deliver =
                Action::Message(MessageChoice::Number(number), Pick::First, MessageAction::Deliver);
            let grants = |event: &ClusterEvent| {
                matches!(
                    event.fact,
                    Fact::Node(Event::VoteGranted { .. } | Event::PrevoteGranted { .. })
                )
            };
            let at_once = || run_action(&mut copy.clone(), &deliver).iter().any(grants);
            if first_reply(&later, id, to).unwrap_or_else(at_once) {
                votes.insert(to.0);
            }
        }
    }
    Ok(votes)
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
pub fn commits_nothing_new(run: &Run) -> Judgement {
    let (view, mut copy) = (run.view(), run.view().fork());
    // These count copies that do not exist, or servers twice.
    let miscounts = [RuleName::VotesCountedOnce, RuleName::MatchStartsUnknown];
    if view.rules().off().any(|rule| miscounts.contains(&rule)) {
        return Ok(Waived("a rule of counting is off"));
    }
    let last = view.nodes().map(|node| node.log().last_index()).max().unwrap_or_default();
    let write = Request::Set { key: b"x"[..].into(), value: b"1"[..].into() };
    for _ in 0..4 {
        run_action(&mut copy, &Action::Submit(RequestTarget::Leader, write.clone()));
        let happened = run_action(&mut copy, &Action::Tick(20));
        let new = happened.iter().filter_map(counted).find(|commit| commit.index > last);
        demand!(new.is_none(), "{new:?} is committed");
    }
    Ok(Judged)
}

/// Without a leader, one is elected once only links and processes are at fault, or the quorum is seen to be gone.
pub fn gets_a_leader(run: &Run) -> Judgement {
    let (view, mut copy) = (run.view(), run.view().fork());
    if !view.rules().all_hold() {
        return Ok(Waived("a rule is off"));
    }
    run_action(&mut copy, &Action::Network(NetworkAction::Release(None)));
    run_action(&mut copy, &Action::Network(NetworkAction::Latency(Links::ALL, 0)));
    for lost in view.network().losses().filter(|lost| lost.kind.is_some()) {
        run_action(&mut copy, &Action::Network(NetworkAction::Keep(Some(*lost))));
    }
    for node in view.nodes() {
        // A candidate may lack nothing but its own vote on its disk.
        if run_action(&mut copy, &on(node.id(), NodeAction::Sync(true))).iter().any(is_win) {
            return Ok(Judged);
        }
        run_action(&mut copy, &on(node.id(), NodeAction::Clock(1000)));
    }
    // Without pipelining, a candidate that is heard but hears nothing can keep the others from timing out for ever. The
    // answers say so, and `waiting` judges that. A link that works in one direction is no part of any quorum.
    if !view.rules().is_pipelining() {
        let ids = || view.nodes().map(NodeView::id);
        for (from, to) in ids().flat_map(|from| ids().map(move |to| (from, to))) {
            let is_lost = |lost: &MessageFilter| {
                lost.kind.is_none() && lost.matches(from, to, MessageKind::VoteReply)
            };
            if from != to
                && (view.network().is_cut(from, to) || view.network().losses().any(is_lost))
            {
                run_action(&mut copy, &Action::Network(NetworkAction::Cut(Cut::Between(from, to))));
            }
        }
    }
    for setting in [
        Setting::Loss(0),
        Setting::Delay(1, 1),
        Setting::Sync(0),
        Setting::Election(Some((10, 30))),
    ] {
        run_action(&mut copy, &Action::Set(setting));
    }
    let is_settled = |_| {
        let happened = run_action(&mut copy, &Action::Tick(10));
        happened.iter().any(is_win) || Facts::of(copy.view(), Committed::default()).has_no_quorum()
    };
    demand!((0..200).any(is_settled), "no leader is elected");
    Ok(Judged)
}

/// No leader of an older term than this one commits the entry.
pub fn depends_on(run: &Run, entry: LogPosition, leader: NodeId) -> Judgement {
    let view = run.view();
    let term = view.node(leader).expect("it leads").hard_state().term;
    let is_older = |node: &NodeView<'_>| {
        matches!(node.role(), Some(Role::Leader | Role::Candidate))
            && node.hard_state().term < term
            && node.log().term_at(entry.index) == Some(entry.term)
    };
    for older in view.nodes().filter(is_older) {
        if !view.rules().all_hold() {
            return Ok(Waived("a rule is off"));
        }
        let commits = |event: &ClusterEvent| {
            let is_it =
                |at: LogPosition| at.term == older.hard_state().term && at.index >= entry.index;
            event.node == Some(older.id()) && counted(event).is_some_and(is_it)
        };
        let happened = run_action(&mut view.fork(), &Action::Tick(30));
        demand!(!happened.iter().any(commits), "{} commits it", older.id());
    }
    Ok(Judged)
}
