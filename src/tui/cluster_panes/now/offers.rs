//! The keys that the Now pane offers. They always stand in the same order: those that move through time, and then a write,
//! a crash or a restart, and a split or a heal. They lead to writes on both sides of a split, and to a repair.
//! A remedy is left out if it would end no member's fault, or do harm to a copy of the cluster.

use crate::raft::command::Command;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Payload;
use crate::raft::log::wire::decode_command;
use crate::raft::node::{Role, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::{Action, Request, RequestTarget};
use crate::sim::explain::facts::blockers::Blocker;
use crate::sim::explain::facts::conclusions::Rest;
use crate::sim::explain::facts::conflict::Divergence;
use crate::sim::explain::facts::disturbance::Disturbance;
use crate::sim::explain::facts::situation::Situation;
use crate::sim::explain::facts::topics::Topic;
use crate::sim::explain::why::ahead::Suggestion;
use crate::sim::play::Instruction;
use crate::sim::play::print::statement_text;
use crate::tui::cluster_panes::logs;
use crate::tui::state::{Pane, SERVERS_MAX};
use crate::tui::toolkit::input::{Key, name};
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::conditions::{FLIGHTS_SEARCHED_MAX, server_to_restart};
use crate::tui::view_model::keymap::{BindingId, topmost_binding};
use crate::tui::view_model::keys::{digit_to_select, key_sequence};
use ratatui::text::{Line, Span};

pub(crate) const ZOOM_LABEL: &str = "full logs";

/// A suggested key, and what it does.
pub(crate) struct Offer {
    /// The server that must be selected before the key is pressed.
    server: Option<NodeId>,
    binding: BindingId,
    pub(super) label: String,
}

impl Offer {
    fn new(binding: BindingId, label: &str) -> Self {
        Self { server: None, binding, label: label.to_owned() }
    }

    fn on(server: NodeId, binding: BindingId, label: &str) -> Self {
        Self { server: Some(server), ..Self::new(binding, label) }
    }

    /// An offer to type a statement at the prompt. The statement is its label.
    fn statement(text: &str) -> Self {
        Self::new(BindingId::CommandPrompt, text)
    }

    pub(super) fn is_zoom(&self) -> bool {
        self.binding == BindingId::Zoom
    }

    fn is_remedy(&self) -> bool {
        use BindingId::{CommandPrompt, Heal, PauseServer, Restart};
        matches!(self.binding, Restart | PauseServer | Heal | CommandPrompt)
    }

    /// Whether the key has another meaning now. `n` and `N` also turn a play's pages, and go through a search's matches.
    fn is_shadowed(&self, view: &View<'_>) -> bool {
        let topmost = topmost_binding(view.keymap.key(self.binding), view);
        topmost.is_none_or(|(binding, _)| !binding.is(self.binding))
    }

    /// One of the [`remedies`] as part of a sentence: `2 then r restarts s2`.
    pub(crate) fn as_clause(&self, view: &View<'_>) -> String {
        let keys = key_sequence(self.keys(view).into_iter().map(name));
        match self.binding {
            BindingId::CommandPrompt => format!("`{keys}{}` ends a fault", self.label),
            _ => format!("{keys} {}", self.label.replacen(' ', "s ", 1)),
        }
    }

    /// The server's digit, unless the key reaches that server anyway, and then the binding's key.
    fn keys(&self, view: &View<'_>) -> Vec<Key> {
        let digit = match self.server {
            // The digit is needed to move the focus.
            Some(server) if self.is_zoom() => Some(server.0.to_string()),
            Some(server) if self.needs_no_selection(view, server) => None,
            server => server.and_then(|server| digit_to_select(view, server)),
        };
        let mut keys: Vec<_> = digit.unwrap_or_default().chars().map(Key::char).collect();
        keys.push(view.keymap.key(self.binding));
        keys
    }

    /// Whether the key finds this server by itself: the only one that is down, or the newest leader.
    fn needs_no_selection(&self, view: &View<'_>, server: NodeId) -> bool {
        match self.binding {
            BindingId::Restart => server_to_restart(view) == Ok(server),
            BindingId::Write => {
                // The majority may elect another leader while the user types.
                let may_be_replaced =
                    view.ui.clock.is_running() && !view.facts.reach.has_majority(server);
                view.cluster.leader() == Some(server)
                    && view.selected().role() != Some(Role::Leader)
                    && !may_be_replaced
            }
            _ => false,
        }
    }

    /// The keys, such as `[2 then x]`. The brackets keep them recognisable as keys in plain text.
    pub(super) fn keycap(&self, view: &View<'_>) -> String {
        format!("[{}]", key_sequence(self.keys(view).into_iter().map(name)))
    }

    /// The offer as the caption of a heading.
    pub(super) fn caption(&self, view: &View<'_>) -> Line<'static> {
        let keycap = Span::styled(self.keycap(view), view.theme.key());
        let label = Span::styled(format!(" {} ", self.label), view.theme.text());
        Line::from(vec![Span::raw(" "), keycap, label])
    }

    /// The keys that a click on the offer presses. A statement is typed, and the user confirms it.
    pub(super) fn keys_for_click(&self, view: &View<'_>) -> Vec<Key> {
        let mut keys = self.keys(view);
        if self.binding == BindingId::CommandPrompt {
            keys.extend(self.label.chars().map(Key::char));
        }
        keys
    }
}

/// The offers, from left to right.
pub(super) fn of<'a>(view: &View<'a>, situation: Situation<'a>) -> Vec<Offer> {
    // Most other offers would leave the play.
    if view.has_next_statement() {
        return vec![Offer::new(BindingId::NextStatement, "run the play's next line")];
    }
    // Waiting would not help, and the remedies need the whole line.
    if let Situation::Disturbed { disturbance: Disturbance::SlowRoundTrip(_), .. } = situation {
        return actions(view, situation);
    }
    let mut offers = Vec::new();
    // While the clock runs, these would come and go with the messages, and shift the others.
    let is_paused = !view.ui.clock.is_running();
    let has_next = is_paused && has_next_milestone(view, situation);
    if is_paused {
        offers.extend(has_next.then(|| Offer::new(BindingId::NextMilestone, "next")));
        offers.extend(is_vote_arriving(view).then(|| Offer::new(BindingId::Step, "step")));
        offers.extend(follow(view));
    }
    if matches!(situation, Situation::Led { .. } | Situation::Repaired(_))
        && view.can_review_repair()
    {
        offers.push(Offer::new(BindingId::PreviousMilestone, "review the repair"));
    }
    offers.extend(actions(view, situation));
    if is_paused && !has_next && !offers.iter().any(Offer::is_remedy) {
        offers.extend(remedies(view));
    }
    offers.retain(|offer| !offer.is_shadowed(view));
    if offers.is_empty() && is_paused {
        offers.push(Offer::new(BindingId::RunOrPause, "run"));
    }
    offers
}

/// Whether a message of an election is on its way to a running server.
fn is_vote_arriving(view: &View<'_>) -> bool {
    let votes = view.topics().iter().filter(|(_, topic)| *topic == Topic::Election);
    votes.filter_map(|(number, _)| view.cluster.message_in_flight(number)).any(|flight| {
        flight.is_deliverable()
            && view.cluster.node(flight.envelope.to).is_some_and(NodeView::is_running)
    })
}

/// Whether there is a milestone to go on to, and more reason to wait for it than to act.
fn has_next_milestone(view: &View<'_>, situation: Situation<'_>) -> bool {
    let is_at_rest = match situation {
        Situation::NoMajority { .. } => view.topics().iter().next().is_none(),
        // Writes from a load are not milestones.
        Situation::Write { entry: None, .. } => true,
        _ => Rest::of(view.cluster).is_some(),
    };
    (!is_at_rest || view.simulation.chaos().is_some() || view.facts.read_wait().is_some())
        && view.simulation.outlook().has_next_milestone()
}

/// The offers that bring servers back or connect them again. If no key does that, a statement that ends some other fault.
pub(crate) fn remedies(view: &View<'_>) -> Vec<Offer> {
    let keys = [restart(view), resume(view), heal(view)];
    if keys.iter().any(Option::is_some) {
        return keys.into_iter().flatten().collect();
    }
    // `heal` has just been tried, and a rule that is off is an experiment rather than a fault.
    let mut remedies = view.facts.remedies();
    remedies.retain(|it| it.statement != "heal" && !it.statement.starts_with("mend"));
    let remedy = remedies.iter().find(|it| view.facts.is_helped_by(it));
    Vec::from_iter(remedy.map(|it| Offer::statement(&it.statement)))
}

fn has_digit(server: NodeId) -> bool {
    server.0 <= SERVERS_MAX
}

fn follow(view: &View<'_>) -> Option<Offer> {
    let server =
        unrepaired_server(view).filter(|it| view.simulation.outlook().has_next_message(*it))?;
    Some(Offer::on(server, BindingId::FollowServer, &format!("follow {server}")))
}

/// A server whose log has yet to be repaired. The selected one is preferred.
pub(super) fn unrepaired_server(view: &View<'_>) -> Option<NodeId> {
    let last = view.facts.leader?.log().last();
    let mut servers = std::iter::once(view.selected()).chain(view.cluster.nodes());
    let is_unrepaired = |node: &NodeView<'_>| {
        node.log().term_at(last.index) != Some(last.term)
            && view.facts.is_in_repair(*node, view.topics())
    };
    servers.find(is_unrepaired).map(NodeView::id)
}

/// The offers that act on the cluster.
fn actions<'a>(view: &View<'a>, situation: Situation<'a>) -> Vec<Offer> {
    if let Some((holder, leader)) = view.facts.outlived_lease()
        && view.facts.reach.has_majority(leader.id())
    {
        return next_step_to_stale_read(view, holder, leader)
            .into_iter()
            .chain(heal(view))
            .collect();
    }
    match situation {
        Situation::Disturbed { .. } if view.facts.has_no_quorum() => remedies(view),
        Situation::Disturbed { disturbance, .. } => match disturbance {
            Disturbance::SlowRoundTrip(round_trip) => {
                Vec::from(round_trip.remedies().map(|text| Offer::statement(&text)))
            }
            Disturbance::Blocked(Blocker::Paused(_)) => Vec::from_iter(resume(view)),
            Disturbance::FixedTimeout(_) | Disturbance::UnreliableNetwork
                if view.facts.leader.is_none() =>
            {
                remedies(view)
            }
            _ => heal(view).map_or_else(|| against_outsider(view), |it| vec![it]),
        },
        Situation::NoMajority { .. } => restart(view).into_iter().chain(heal(view)).collect(),
        Situation::MinorityLeader { reached, successor, favourite } => Vec::from_iter(
            next_step_to_conflict(view, reached, successor).or(favourite.map(start_election)),
        ),
        Situation::Diverged(divergence) => steps_to_repair(view, divergence),
        Situation::NoLeader { favourite: Some(favourite), .. } => {
            vec![start_election(favourite)]
        }
        Situation::MinorityCutOff { .. } => Vec::from_iter(heal(view)),
        Situation::Write { entry: None, .. } => vec![Offer::new(BindingId::Load, "stop writing")],
        Situation::OldEntries { .. } | Situation::Surplus { .. } => {
            [Offer::new(BindingId::Write, "write")]
                .into_iter()
                .chain(restart(view))
                .chain(heal(view))
                .collect()
        }
        Situation::Led { leader, .. } => idle_offers(view, leader.id()),
        Situation::Repaired(_) if !view.can_review_repair() && !view.facts.has_cut_link() => {
            view.facts.leader.map_or_else(Vec::new, |leader| idle_offers(view, leader.id()))
        }
        _ => Vec::new(),
    }
}

/// Offers the zoomed logs if a conflict's commands do not fit. If another pane has the focus, the key alone would zoom
/// that pane, so a server's digit comes first.
pub(super) fn zoom(view: &View<'_>) -> Option<Offer> {
    let digit = view.selected().id().min(NodeId(SERVERS_MAX));
    let server = (view.ui.selection.focused_pane() != Pane::Logs).then_some(digit);

    let is_offered = !view.ui.display.presents() && logs::offers_zoom(view);
    is_offered.then(|| Offer { server, ..Offer::new(BindingId::Zoom, ZOOM_LABEL) })
}

/// The offers for the heading of an RPC, most important first. A narrow footer has neither key.
pub(super) fn during_rpc(view: &View<'_>) -> Vec<Offer> {
    let follow = if view.top_pane().is_none() { follow(view) } else { None };
    follow.into_iter().chain(deliver(view)).collect()
}

/// The offer to deliver a message to the selected server or, if none is on its way there, to another.
fn deliver(view: &View<'_>) -> Option<Offer> {
    let has_message = |node: &NodeView<'_>| {
        let mut flights = view.cluster.messages_in_flight().take(FLIGHTS_SEARCHED_MAX);
        node.is_running() && flights.any(|flight| flight.envelope.to == node.id())
    };
    let others = view.cluster.nodes().filter(|node| has_digit(node.id()));
    let receiver = std::iter::once(view.selected()).chain(others).find(has_message)?;
    let is_allowed = view.keymap.binding(BindingId::Deliver).is_allowed(view);
    is_allowed.then(|| Offer::on(receiver.id(), BindingId::Deliver, "deliver"))
}

fn restart(view: &View<'_>) -> Option<Offer> {
    view.cluster.nodes().filter(|node| !node.is_up()).find_map(|node| bring_back(view, node))
}

fn resume(view: &View<'_>) -> Option<Offer> {
    view.cluster.nodes().filter(|node| node.is_paused()).find_map(|node| bring_back(view, node))
}

/// The offer to restart or resume a server that is not running.
fn bring_back(view: &View<'_>, node: NodeView<'_>) -> Option<Offer> {
    let remedy = view.facts.remedy_for(node)?;
    let binding = if node.is_up() { BindingId::PauseServer } else { BindingId::Restart };
    (has_digit(node.id()) && view.facts.is_helped_by(&remedy))
        .then(|| Offer::on(node.id(), binding, &remedy.statement))
}

/// The ways to keep a server that is no member from deposing leaders.
fn against_outsider(view: &View<'_>) -> Vec<Offer> {
    let Some(id) = view.cluster.nodes().find(|it| view.is_outsider(*it)).map(NodeView::id) else {
        return Vec::new();
    };
    let (setting, crash) = (Suggestion::check_quorum(), Suggestion::crash(id));
    let mut offers = Vec::new();
    if view.facts.is_helped_by(&setting) {
        offers.push(Offer::statement(&setting.statement));
    }
    if has_digit(id) && view.facts.is_helped_by(&crash) {
        offers.push(Offer::on(id, BindingId::Crash, &crash.statement));
    }
    offers
}

fn start_election(server: NodeId) -> Offer {
    Offer::on(server, BindingId::Elect, "start election")
}

fn write_to(server: NodeId) -> Offer {
    Offer::on(server, BindingId::Write, &format!("write to {server}"))
}

fn heal(view: &View<'_>) -> Option<Offer> {
    let helps = view.facts.has_cut_link() && view.facts.is_helped_by(&Suggestion::heal());
    helps.then(|| Offer::new(BindingId::Heal, "heal the network"))
}

/// The offers for an idle cluster. A server that is down comes back before the next fault.
fn idle_offers(view: &View<'_>, leader: NodeId) -> Vec<Offer> {
    let write =
        match view.retry_on_offer().filter(|it| it.what.serial().is_some() || it.is_answer_lost) {
            Some(_) => Offer::statement("retry"),
            None => Offer::new(BindingId::Write, "write"),
        };
    if let Some(restart) = restart(view) {
        return vec![write, restart];
    }
    let crash = Offer::on(leader, BindingId::Crash, &format!("crash {leader}"));
    // With a voter gone for good, the other side may have no majority either.
    let has_all_voters = view.facts.reach.tally(leader).uncounted().is_empty();
    let groups = minority_split(view).filter(|_| has_all_voters);
    let split = groups.map(|_| Offer::new(BindingId::Split, "split"));
    [write, crash].into_iter().chain(split).collect()
}

/// The next step towards conflicting logs: a write to the minority, and then a different entry from the majority's leader.
fn next_step_to_conflict<'a>(
    view: &View<'a>,
    minority: Tally,
    successor: Option<NodeView<'a>>,
) -> Option<Offer> {
    let leader = view.cluster.node(minority.server())?;
    let has_stuck_write = leader.log().entry(leader.log().last_index()).is_some_and(|entry| {
        entry.payload != Payload::Noop
            && view.facts.held(entry).difference(minority.counted()).is_empty()
    });
    if !has_stuck_write {
        return Some(write_to(leader.id()));
    }
    if view.facts.entry_to_delete(leader).is_some() {
        return heal(view);
    }
    write_unless_committing(view, successor?)
}

/// The next step towards a stale read: a write at the leader, and then a read of its key by the old leader's lease.
fn next_step_to_stale_read(
    view: &View<'_>,
    holder: NodeView<'_>,
    leader: NodeView<'_>,
) -> Option<Offer> {
    let applied =
        leader.log().entry(leader.applied_index()).filter(|it| it.index > holder.applied_index());
    if let Some(Payload::Command(bytes)) = applied.map(|it| it.payload)
        && let Some(key) = decode_command(bytes).ok().filter(Command::is_write).map(|it| it.key())
    {
        let read =
            Action::Submit(RequestTarget::Node(holder.id()), Request::Read { key: key.into() });
        return Some(Offer::statement(&statement_text(&Instruction::act(read).into())));
    }
    write_unless_committing(view, leader)
}

fn write_unless_committing(view: &View<'_>, leader: NodeView<'_>) -> Option<Offer> {
    let last = leader.log().last();
    let is_committing = last.term == leader.hard_state().term && last.index > view.committed();
    if is_committing { None } else { Some(write_to(leader.id())) }
}

/// The way from conflicting logs to their repair: a write on the majority's side too, and then the heal.
fn steps_to_repair(view: &View<'_>, divergence: Divergence<'_>) -> Vec<Offer> {
    let Divergence { leader, absent, first, is_decided } = divergence;
    if !is_decided {
        return Vec::from_iter(write_unless_committing(view, leader));
    }
    if !absent.is_up() {
        return Vec::from_iter(bring_back(view, absent));
    }
    let has_write = leader.log().iter_from(first).any(|entry| entry.payload != Payload::Noop);
    if !has_write && absent.role() == Some(Role::Leader) {
        return [write_to(leader.id())].into_iter().chain(heal(view)).collect();
    }
    Vec::from_iter(heal(view))
}

/// Returns a split that leaves the leader in a minority, in the form that the prompt accepts: `12|345`.
pub(crate) fn minority_split(view: &View<'_>) -> Option<String> {
    let leader = view.facts.leader?.id();
    let voters: Vec<_> = view.facts.reach.members().voters.iter().collect();
    let size = voters.len().saturating_sub(1) / 2;
    if size == 0 {
        return None;
    }
    let end = (voters.iter().position(|it| *it == leader)? + 1).max(size);
    let minority: NodeSet = voters[end - size..end].iter().copied().collect();
    // Under joint consensus, fewer than half of all voters can be a majority of each set.
    let tally = view.facts.reach.authority();
    if tally.is_joint() && tally.of(minority).is_enough() {
        return None;
    }
    let majority = NodeSet::first(view.cluster.node_count() as u64).difference(minority);
    let digits = |group: NodeSet| group.iter().map(|id| id.0.to_string()).collect::<String>();
    Some(format!("{}|{}", digits(minority), digits(majority)))
}
