//! What comes next, and what a statement would change: seen on a copy of the cluster, never guessed.
//!
//! So an answer recommends only what leads to what it promises, whichever rules are on. What is wanted is an event.

use super::Look;
use crate::cluster::action::{
    Asked, Heal, MessageAction, MessageChoice, NetworkAction, NodeAction, Nodes, Pick, Request,
};
use crate::cluster::event::Fact;
use crate::cluster::{Action, ClusterView, Happenings, NodeView, Stamped};
use crate::explain::claim::Claim;
use crate::explain::explain;
use crate::ids::NodeId;
use crate::node::event::EventKind;
use crate::node::event::words::ticks;
use crate::node::{MemberChange, Role, RuleName};
use crate::transport::MessageNumber;
use std::cell::Cell;

/// How many election timeouts are looked ahead, of the longest there is: a first election may fail.
const TIMEOUTS: u64 = 3;
/// The fewest and the most ticks that are looked ahead.
const TICKS: (u64, u64) = (30, 200);
/// The most work for one answer: ticks of servers, and deliveries.
const WORK_MAX: u64 = 20_000;
/// The most statements that are recommended for the same.
const ADVICE_MAX: usize = 3;

/// Whether an event is what somebody waits for; with the cluster right after it.
pub(crate) type Wanted<'w> = &'w dyn Fn(&Stamped, ClusterView<'_>) -> bool;

/// Something that a person can do.
#[derive(Clone, Debug)]
pub(crate) struct Deed {
    statement: String,
    action: Action,
}

/// What is wanted, as it comes.
#[derive(Clone, Debug)]
pub(crate) struct Coming {
    /// Ticks from now on.
    pub(crate) after: u64,
    pub(crate) event: Stamped,
}

/// Looks ahead from one moment.
pub(crate) struct Ahead<'a> {
    view: ClusterView<'a>,
    /// What is left of [`WORK_MAX`].
    work: Cell<u64>,
    /// How many ticks the last look ahead covered.
    pub(crate) seen: Cell<u64>,
}

impl Coming {
    /// `s1 commits #2 in 3 ticks`, as what follows these statements.
    pub(crate) fn promised(&self, look: &Look<'_>, statements: &str) -> String {
        let (what, after) = (explain(&self.event).sentence(), self.after);
        let statements = statements.to_owned();
        look.facts.claim(|| Claim::Happens { statements, after, sentence: what.clone() });
        match after {
            0 => format!("{what} at once"),
            after => format!("{what} in {}", ticks(after)),
        }
    }
}

impl Deed {
    fn new(statement: impl Into<String>, action: Action) -> Self {
        Self { statement: statement.into(), action }
    }

    fn on(node: NodeId, verb: &str, action: NodeAction) -> Self {
        Self::new(format!("{verb} {node}"), Action::Node(Nodes::These(vec![node]), action))
    }

    pub(crate) fn elect(node: NodeId) -> Self {
        Self::on(node, "elect", NodeAction::Elect)
    }

    pub(crate) fn deliver(message: MessageNumber) -> Self {
        let choice = MessageChoice::Number(message);
        let action = Action::Message(choice, Pick::First, MessageAction::Deliver);
        Self::new(format!("deliver {message}"), action)
    }

    /// A client writes something to the leader.
    pub(crate) fn submit() -> Self {
        let request = Request::Set { key: b"x"[..].into(), value: b"1"[..].into() };
        Self::new("submit set KEY VALUE", Action::Submit(Asked::Leader, request))
    }

    /// The leader is asked to change the members.
    pub(crate) fn change(change: MemberChange) -> Self {
        let statement = format!("{} {}", <&str>::from(change.what), change.node);
        Self::new(statement, Action::Submit(Asked::Leader, Request::Members(change)))
    }

    /// All that ends a fault: of processes, of links, of disks and clocks, and rules that are off.
    fn repairs(view: ClusterView<'_>) -> Vec<Self> {
        let network = view.network();
        let mut deeds: Vec<_> = view.nodes().filter_map(Self::repair_of).collect();
        let mut on_network = |is_wanted, statement: &str, action| {
            if is_wanted {
                deeds.push(Self::new(statement, Action::Network(action)));
            }
        };
        let is_held = network.holds().next().is_some() || view.flights().any(|flight| flight.held);
        on_network(network.has_cuts(), "heal", NetworkAction::Heal(Heal::Everything));
        on_network(network.losses().next().is_some(), "keep", NetworkAction::Keep(None));
        on_network(is_held, "release", NetworkAction::Release(None));
        deeds.extend(view.rules().off().map(Self::mend));
        deeds
    }

    fn repair_of(node: NodeView<'_>) -> Option<Self> {
        let id = node.id();
        match node.role() {
            None => node.damage().is_none().then(|| Self::on(id, "restart", NodeAction::Restart)),
            Some(_) if node.is_paused() => Some(Self::on(id, "resume", NodeAction::Resume)),
            Some(_) if !node.syncs() => {
                let action = Action::Node(Nodes::These(vec![id]), NodeAction::Sync(true));
                Some(Self::new(format!("sync {id} on"), action))
            }
            Some(_) if node.clock_rate() == 0 => {
                let action = Action::Node(Nodes::These(vec![id]), NodeAction::Clock(1000));
                Some(Self::new(format!("clock {id} 1"), action))
            }
            Some(_) => None,
        }
    }

    fn mend(rule: RuleName) -> Self {
        Self::new(format!("mend {rule}"), Action::SetRule(rule, true))
    }
}

impl<'a> Ahead<'a> {
    pub(crate) fn of(view: ClusterView<'a>) -> Self {
        Self { view, work: Cell::new(WORK_MAX), seen: Cell::new(0) }
    }

    /// What leads to what is wanted: time alone, what is proposed if that is faster, or else the end of faults, one or
    /// as many as it takes.
    pub(crate) fn advice(&self, proposed: &[Deed], wanted: Wanted<'_>) -> Vec<(String, Coming)> {
        let alone = self.after(&[], wanted);
        let latest = alone.as_ref().map_or(u64::MAX, |coming| coming.after);
        let mut advice: Vec<_> = alone.into_iter().map(|coming| next(&[], coming)).collect();
        let single = |deed: &Deed| {
            let coming = self.within(latest.checked_sub(1)?, &[deed], wanted)?;
            Some(next(&[deed], coming))
        };
        advice.extend(proposed.iter().filter_map(single).take(ADVICE_MAX));
        if !advice.is_empty() {
            return advice;
        }
        let repairs = Deed::repairs(self.view);
        advice.extend(repairs.iter().filter_map(single).take(ADVICE_MAX));
        if advice.is_empty() {
            let all: Vec<_> = repairs.iter().chain(proposed.first()).collect();
            advice.extend(self.fewest(all, wanted));
        }
        advice
    }

    /// As few of these as still lead to what is wanted, if all of them do.
    fn fewest(&self, mut deeds: Vec<&Deed>, wanted: Wanted<'_>) -> Option<(String, Coming)> {
        let mut coming = self.after(&deeds, wanted)?;
        for place in (0..deeds.len()).rev() {
            let mut fewer = deeds.clone();
            fewer.remove(place);
            if let Some(sooner_or_later) = self.after(&fewer, wanted) {
                (deeds, coming) = (fewer, sooner_or_later);
            }
        }
        Some(next(&deeds, coming))
    }

    /// The first event that is wanted, once these things are done and time passes.
    pub(crate) fn after(&self, deeds: &[&Deed], wanted: Wanted<'_>) -> Option<Coming> {
        self.within(u64::MAX, deeds, wanted)
    }

    /// The same, if it comes within this many ticks.
    fn within(&self, ticks: u64, deeds: &[&Deed], wanted: Wanted<'_>) -> Option<Coming> {
        let (mut copy, mut happened) = (self.view.fork(), Happenings::default());
        let (now, done) = (self.view.now(), self.view.work());
        for deed in deeds {
            let idle = copy.act(&deed.action, &mut happened).ok()?;
            if !idle.is_empty() {
                return None;
            }
        }
        let last = now.plus(self.ticks().min(ticks));
        loop {
            let view = copy.view();
            let found = happened.events.iter().position(|event| wanted(event, view));
            let spent = view.work() - done;
            if found.is_some() || view.now() >= last || spent >= self.work.get() {
                self.work.set(self.work.get().saturating_sub(spent));
                self.seen.set(view.now().0 - now.0);
                let event = happened.events.swap_remove(found?);
                return Some(Coming { after: event.tick.0 - now.0, event });
            }
            happened.clear();
            copy.act(&Action::Tick(1), &mut happened).ok()?;
        }
    }

    /// How far is looked ahead.
    fn ticks(&self) -> u64 {
        let (least, most) = TICKS;
        let timeout = self.view.setup().node.election_ticks.map_or(0, |(_, longest)| longest);
        let forced = self.view.nodes().filter_map(NodeView::election_timer).map(|timer| timer.left);
        (timeout * TIMEOUTS).max(forced.max().unwrap_or(0) + least).clamp(least, most)
    }
}

fn next(deeds: &[&Deed], coming: Coming) -> (String, Coming) {
    let statements: Vec<_> = deeds.iter().map(|deed| &*deed.statement).collect();
    let statement = if deeds.is_empty() { "tick".to_owned() } else { statements.join("; ") };
    (statement, coming)
}

/// Wants an event of this kind: at this server, or at any.
pub(crate) fn does(
    node: impl Into<Option<NodeId>>,
    kind: EventKind,
) -> impl Fn(&Stamped, ClusterView<'_>) -> bool {
    let node = node.into();
    move |event, _| {
        matches!(event.fact, Fact::Node(decided) if EventKind::from(decided) == kind)
            && (node.is_none() || event.node == node)
    }
}

/// The servers that can start an election now, the most up-to-date log first.
pub(crate) fn electable(view: ClusterView<'_>) -> Vec<Deed> {
    let can = |node: &NodeView<'_>| node.role().is_some_and(|role| role != Role::Leader);
    let mut nodes: Vec<_> = view.nodes().filter(|node| can(node) && !node.is_paused()).collect();
    nodes.sort_by_key(|node| {
        (std::cmp::Reverse((node.log().last().term, node.log().last().index)), node.id())
    });
    nodes.into_iter().map(|node| Deed::elect(node.id())).collect()
}
