//! What the window claims about elections: the votes in the servers' rows, a split vote, and the
//! states and the lit transition of Figure 4. Each is read from the drawn frame.
//!
//! Random runs seldom stop in the middle of an election, so each moment is also taken further: two more servers start one.

use super::super::state::{Role, Verdict};
use super::coverage::Coverage;
use super::pane_text::{lines_in, remarks_on};
use super::truth::{Truth, image};
use crate::support::window::blank_app;
use granary::cluster::action::{
    Heal, Link, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick,
};
use granary::cluster::{Action, Cluster, ClusterEvent, ClusterView, EventBuffer, Fact, NodeView};
use granary::ids::{NodeId, Term};
use granary::node::{self, Event, RuleName};
use granary::play::Run;
use granary::session::Simulation;
use granary::tui::cluster_panes::logs::placed_rows;
use granary::tui::screen::draw::draw;
use granary::tui::state::{Pane, SERVERS_MAX};
use granary::tui::toolkit::picture::placed::Placed;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

const VOTE: &str = "vote in a row";
const SPLIT: &str = "split vote";
const STATES: &str = "states";
const TRANSITION: &str = "lit transition";

pub const KINDS: &[&str] = &[VOTE, SPLIT, STATES, TRANSITION];

const SIZE: (u16, u16) = (100, 32);
/// How many single steps of an election are checked for their transition.
const STEPS: usize = 16;
/// Longer than any election of the random runs takes.
const ELECTION_TICKS: u64 = 40;

pub fn check(simulation: &Simulation, _: &Run, truth: &Truth, coverage: &mut Coverage) -> Verdict {
    if simulation.view().node_count() as u64 > SERVERS_MAX {
        return Ok(());
    }
    let mut frame = Frame::of(simulation);
    let verdict = votes(&frame, truth, coverage)
        .and_then(|()| states(&frame, truth, coverage))
        .and_then(|()| split_vote(&frame, simulation, coverage));
    verdict.map_err(|why| format!("{why}, in\n{frame}"))?;
    let mut contest = simulation.clone();
    let runs = |node: &NodeView<'_>| node.is_up() && !node.is_paused();
    let can_campaign = |node: &NodeView<'_>| node.role() != Some(node::Role::Leader);
    let nodes = simulation.view().nodes().filter(runs).filter(can_campaign);
    for node in nodes.take(2) {
        frame = transition(&mut contest, &frame, &on(node.id(), NodeAction::Elect), coverage)?;
    }
    contest_the_vote(contest.clone(), coverage)?;
    for _ in 0..STEPS {
        frame = transition(&mut contest, &frame, &Action::Step(1), coverage)?;
    }
    Ok(())
}

/// A frame of the window with the state diagram, as rows of cells.
struct Frame {
    rows: Vec<Vec<char>>,
    states: Rect,
    servers: Placed,
    /// The sentences of Now.
    now: String,
}

impl Frame {
    fn of(simulation: &Simulation) -> Self {
        let mut app = blank_app();
        app.restore_focus("s1 newest more states logs");
        let view = app.view_of(simulation);
        let layout = view.arrange(SIZE);
        let mut buffer = Buffer::empty(layout.area);
        draw(&view, &layout, &mut buffer);
        let sign = |cell: &ratatui::buffer::Cell| cell.symbol().chars().next().unwrap_or(' ');
        let rows = buffer.content.chunks(SIZE.0.into());
        let rows = rows.map(|row| row.iter().map(sign).collect()).collect();
        Self {
            rows,
            states: layout.inner(Pane::States),
            servers: placed_rows(&view, &layout).expect("nothing is zoomed"),
            now: lines_in(&buffer, layout.summary()).join(" "),
        }
    }

    fn row(&self, row: usize) -> String {
        self.rows[row].iter().collect()
    }

    /// The term in which the status line says that the vote is split.
    fn split_term(&self) -> Option<Term> {
        let in_now = self
            .now
            .split_once("The vote is split")
            .and_then(|(_, rest)| number_after(rest, "win term "));
        let in_status_line = number_after(&self.row(0), "split vote in term ");
        assert!(in_now.is_none() || in_now == in_status_line, "Now and the status line disagree");
        in_status_line.map(Term)
    }

    /// The rows of the state diagram, which is centred in a taller pane.
    fn diagram(&self) -> Vec<&[char]> {
        const HEIGHT_MAX: u16 = 6;
        let Rect { x, width, .. } = self.states;
        let height = self.states.height.min(HEIGHT_MAX);
        let y = self.states.y + (self.states.height - height) / 2;
        let rows = &self.rows[y.into()..(y + height).into()];
        rows.iter().map(|row| &row[x.into()..(x + width).into()]).collect()
    }

    /// The diagram's row of states, and the columns at which the second and the third state begin.
    fn columns(&self) -> Option<(usize, usize, usize)> {
        self.diagram().iter().enumerate().find_map(|(number, row)| {
            let column = |sign| row.iter().position(|cell| *cell == sign);
            Some((number, column('◆')?, column('★')?))
        })
    }

    fn lit_arrow(&self) -> Option<Arrow> {
        let (row, candidate, _) = self.columns()?;
        let diagram = self.diagram();
        let heavy = |row: &[char]| row.iter().position(|cell| *cell == '━');
        let follower = diagram[row].iter().position(|cell| *cell == '●')?;
        match heavy(diagram[row]) {
            Some(column) if column < follower => Some(Arrow::Start),
            Some(column) if column < candidate => Some(Arrow::Campaigns),
            Some(_) => Some(Arrow::Wins),
            None if heavy(diagram[row + 1]).is_some() => Some(Arrow::GivesUp),
            None if heavy(diagram[row - 1]).is_some() => Some(Arrow::CampaignsAgain),
            None => heavy(diagram[0]).map(|_| Arrow::StepsDown),
        }
    }

    /// The sentence below the diagram.
    fn caption(&self) -> String {
        let last = self.diagram().last().map(|row| row.iter().collect::<String>());
        last.unwrap_or_default().trim().to_owned()
    }
}

impl std::fmt::Display for Frame {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        (0..self.rows.len()).try_for_each(|row| writeln!(f, "{}", self.row(row)))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Arrow {
    Start,
    Campaigns,
    CampaignsAgain,
    Wins,
    GivesUp,
    StepsDown,
}

fn on(node: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![node]), action)
}

fn deliver(from: NodeId, to: Option<NodeId>, pick: Pick) -> Action {
    let filter = MessageFilter { link: Link { from: Some(from), to }, kind: None };
    Action::Message(MessageChoice::On(filter), pick, MessageAction::Deliver)
}

fn act(simulation: &mut Simulation, action: &Action) {
    simulation.queue_action(action.clone());
    simulation.run_until_idle();
}

/// The events of those actions that are possible.
fn events(cluster: &mut Cluster, actions: &[Action]) -> Vec<ClusterEvent> {
    let mut buffer = EventBuffer::default();
    for action in actions {
        _ = cluster.act(action, &mut buffer);
    }
    buffer.events
}

/// The number after the first occurrence of `words`.
fn number_after(text: &str, words: &str) -> Option<u64> {
    let (_, rest) = text.split_once(words)?;
    rest.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
}

fn votes(frame: &Frame, truth: &Truth, coverage: &mut Coverage) -> Verdict {
    for s in truth.spec.servers.values() {
        let remarks = remarks_on(&frame.servers, s.id);
        let shown = number_after(&remarks.replace("voted for", "voted"), "voted s");
        if shown.is_some() {
            demand!(shown == image(s).vote, "s{} has voted for {:?}", s.id, image(s).vote);
            coverage.judged(VOTE);
        }
    }
    Ok(())
}

fn states(frame: &Frame, truth: &Truth, coverage: &mut Coverage) -> Verdict {
    let Some((row, candidate, leader)) = frame.columns() else {
        coverage.waived(STATES, "a list of members takes the room");
        return Ok(());
    };
    let diagram = frame.diagram();
    let below = &diagram[row + 1..diagram.len() - 1];
    let under = |from: usize, to: usize| -> BTreeSet<u64> {
        let cells = below.iter().flat_map(|row| &row[from..to]);
        cells.filter_map(|cell| cell.to_digit(10)).map(u64::from).collect()
    };
    let shown = [under(0, candidate), under(candidate, leader), under(leader, diagram[row].len())];
    let with = |roles: &[Role]| -> BTreeSet<u64> {
        truth.servers_where(|s| s.up && roles.contains(&s.role)).iter().copied().collect()
    };
    let are = [
        with(&[Role::Follower, Role::PreCandidate]),
        with(&[Role::Candidate]),
        with(&[Role::Leader]),
    ];
    demand!(shown == are, "followers, candidates and leaders are {are:?}");
    coverage.judged(STATES);
    Ok(())
}

/// A split vote has votes for several servers, and no server has won its term or wins it, whatever help it gets. Conversely, a term in
/// which all have voted, and no majority for one server, must be called split.
fn split_vote(frame: &Frame, simulation: &Simulation, coverage: &mut Coverage) -> Verdict {
    let view = simulation.view();
    let Some(term) = frame.split_term() else {
        demand!(!is_plainly_split(view), "the status line does not say that the vote is split");
        return Ok(());
    };
    let ballots = view.nodes().map(NodeView::hard_state).filter(|state| state.term == term);
    let chosen: BTreeSet<_> = ballots.filter_map(|state| state.vote).collect();
    demand!(chosen.len() > 1, "all votes are for {chosen:?}");
    let wins = |event: &ClusterEvent| matches!(event.fact, Fact::Node(Event::Leader { term: won, .. }) if won == term);
    demand!(!simulation.feed().newest_first().any(wins), "term {term} has had a leader");
    for node in view.nodes() {
        let mut help = vec![
            Action::Network(NetworkAction::Heal(Heal::Everything)),
            Action::Network(NetworkAction::Keep(None)),
            Action::Network(NetworkAction::Release(None)),
            Action::Node(NodeSelector::All, NodeAction::Restart),
            Action::Node(NodeSelector::All, NodeAction::Resume),
        ];
        // A candidate that asks again can still win the vote of a server that returns. Now says so, and is judged for it.
        if !view.rules().is_pipelining() {
            let absent = view.nodes().filter(|voter| is_absent(view, *voter, term));
            help.extend(absent.map(|voter| on(voter.id(), NodeAction::Pause)));
        }
        let campaigns = term.0.saturating_sub(node.hard_state().term.0).min(ELECTION_TICKS);
        help.extend((0..campaigns).map(|_| on(node.id(), NodeAction::Elect)));
        help.extend([
            Action::Node(NodeSelector::All, NodeAction::Sync(true)),
            Action::Node(NodeSelector::All, NodeAction::SyncNow),
            deliver(node.id(), None, Pick::All),
            Action::Node(NodeSelector::All, NodeAction::SyncNow),
            Action::Flush,
            Action::Tick(ELECTION_TICKS),
        ]);
        demand!(!events(&mut view.fork(), &help).iter().any(wins), "a server can win term {term}");
    }
    coverage.judged(SPLIT);
    Ok(())
}

/// Whether a server has yet to vote in a term, and is down or cut off from a candidate.
fn is_absent(view: ClusterView<'_>, voter: NodeView<'_>, term: Term) -> bool {
    let state = voter.durable_hard_state();
    let mut candidates = view.nodes().filter(|node| node.role() == Some(node::Role::Candidate));
    (state.term < term || state.vote.is_none())
        && (!voter.is_up() || candidates.any(|it| view.network().is_cut(it.id(), voter.id())))
}

/// Whether all servers are up, are the only voters there have been, and have voted in one term, on disk and without a
/// majority.
fn is_plainly_split(view: ClusterView<'_>) -> bool {
    let Some(first) = view.nodes().next() else { return false };
    let has_voted = |node: NodeView<'_>| {
        let state = node.durable_hard_state();
        node.is_up()
            && state == node.hard_state()
            && state.term == first.hard_state().term
            && state.vote.is_some()
    };
    let has_majority = |node: NodeView<'_>| {
        let voters = view.nodes().filter(|voter| voter.hard_state().vote == Some(node.id()));
        2 * voters.count().max(node.votes().len()) > view.node_count()
    };
    view.rules().all_hold()
        && !view.has_changed_members()
        && view.nodes().all(has_voted)
        && view.nodes().any(|node| node.role() == Some(node::Role::Candidate))
        && !view.nodes().any(|node| has_majority(node) || node.leader().is_some())
}

/// Lets the candidates' requests reach the voters in turns, which often splits the vote, and checks each frame.
fn contest_the_vote(mut simulation: Simulation, coverage: &mut Coverage) -> Verdict {
    let is_candidate = |node: &NodeView<'_>| node.role() == Some(node::Role::Candidate);
    let (candidates, voters): (Vec<_>, Vec<_>) = simulation.view().nodes().partition(is_candidate);
    let turns = voters.iter().zip(candidates.iter().cycle());
    let deliveries =
        turns.map(|(voter, candidate)| deliver(candidate.id(), Some(voter.id()), Pick::First));
    let actions: Vec<_> = deliveries.chain([Action::Tick(1), Action::Tick(1)]).collect();
    for action in actions {
        let frame = Frame::of(&simulation);
        split_vote(&frame, &simulation, coverage).map_err(|why| format!("{why}, in\n{frame}"))?;
        if simulation.view().fork().act(&action, &mut EventBuffer::default()).is_ok() {
            act(&mut simulation, &action);
        }
    }
    Ok(())
}

/// What a transition can be told from.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Standing {
    role: Option<Role>,
    life: u64,
    /// A candidate's term, which tells one election from the next.
    election: Option<Term>,
}

fn standings(view: ClusterView<'_>) -> Vec<Standing> {
    let standing = |node: NodeView<'_>| {
        let role = node.role().map(|role| match role {
            node::Role::Leader => Role::Leader,
            node::Role::Candidate => Role::Candidate,
            _ => Role::Follower,
        });
        let election = (role == Some(Role::Candidate)).then(|| node.hard_state().term);
        Standing { role, life: node.incarnation(), election }
    };
    view.nodes().map(standing).collect()
}

/// Runs one step, and checks the lit arrow against a comparison of the states before and after it. Returns the new
/// frame.
fn transition(
    simulation: &mut Simulation,
    frame_before: &Frame,
    step: &Action,
    coverage: &mut Coverage,
) -> Result<Frame, String> {
    let before = standings(simulation.view());
    let last_event = simulation.view().last_event();
    act(simulation, step);
    let has_prevote = simulation
        .feed()
        .newest_first()
        .take_while(|event| event.id > last_event)
        .any(|event| matches!(event.fact, Fact::Node(Event::Precampaign { .. })));
    let after = standings(simulation.view());
    let frame = Frame::of(simulation);
    let pairs = (1..).zip(before.into_iter().zip(after));
    let changed: Vec<_> = pairs.filter(|(_, (before, after))| before != after).collect();
    let expected = match changed[..] {
        _ if frame.columns().is_none() || frame_before.columns().is_none() => {
            Err("a list of members takes the room")
        }
        _ if !simulation.view().rules().is_on(RuleName::CampaignRaisesTerm) => {
            Err("a new election need not change the state")
        }
        [] => Ok((frame_before.lit_arrow(), frame_before.caption())),
        [(id, (before, after))] => {
            arrow(before, after, has_prevote).map(|it| (Some(it), format!("s{id} ")))
        }
        _ => Err("several servers changed in one step"),
    };
    match expected {
        Ok((arrow, caption)) => {
            let is_shown = frame.lit_arrow() == arrow && frame.caption().starts_with(&caption);
            demand!(is_shown, "the last transition is {arrow:?}, `{caption}`, in\n{frame}");
            coverage.judged(TRANSITION);
        }
        Err(why) => coverage.waived(TRANSITION, why),
    }
    Ok(frame)
}

/// The last arrow on a server's way from one standing to another, or why that cannot be told. A pre-vote leads through
/// the follower state, and a server that needs no other vote passes through it within one step.
fn arrow(before: Standing, after: Standing, has_prevote: bool) -> Result<Arrow, &'static str> {
    let next_term = before.election.map(Term::next);
    match (before.role, after.role) {
        (_, None) => Err("it crashed within the step"),
        (_, Some(Role::Leader)) => Ok(Arrow::Wins),
        (Some(Role::Candidate), Some(Role::Candidate))
            if after.election == next_term && !has_prevote =>
        {
            Ok(Arrow::CampaignsAgain)
        }
        (_, Some(Role::Candidate)) => Ok(Arrow::Campaigns),
        _ if before.life != after.life => Ok(Arrow::Start),
        (Some(Role::Leader), _) => Ok(Arrow::StepsDown),
        _ => Ok(Arrow::GivesUp),
    }
}
