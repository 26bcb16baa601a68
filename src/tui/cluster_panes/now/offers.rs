//! The keys that the Now pane offers. A user who always takes the first offer sees a write, a crash, a restart, a split,
//! writes on both sides and a repair.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::Payload;
use crate::raft::node::{Role, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::conflict::Divergence;
use crate::sim::explain::disturbance::Disturbance;
use crate::sim::explain::situation::Situation;
use crate::sim::explain::topics::Topic;
use crate::tui::cluster_panes::logs::{self, TableKind};
use crate::tui::state::{Pane, SERVERS_MAX};
use crate::tui::toolkit::input::{Key, name};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{View, words};
use ratatui::text::{Line, Span};

pub(crate) const ZOOM_LABEL: &str = "full logs";

/// A suggested key, and what it does.
pub(super) struct Offer {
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

    /// The server's digit, unless that server is already selected, and then the binding's key.
    fn keys(&self, view: &View<'_>) -> Vec<Key> {
        let digit = match self.server {
            // The digit is needed to move the focus.
            Some(server) if self.is_zoom() => Some(server.0.to_string()),
            server => server.and_then(|server| words::digit_to_select(view, server)),
        };
        let mut keys: Vec<_> = digit.unwrap_or_default().chars().map(Key::char).collect();
        keys.push(view.keymap.key(self.binding));
        keys
    }

    /// The keys, such as `[2 then x]`. The brackets keep them recognisable as keys in plain text.
    pub(super) fn keycap(&self, view: &View<'_>) -> String {
        format!("[{}]", words::key_sequence(self.keys(view).into_iter().map(name)))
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

/// The offers, best first.
pub(super) fn of<'a>(view: &View<'a>, situation: Situation<'a>) -> Vec<Offer> {
    // Most other offers would leave the play.
    if view.has_next_statement() {
        return vec![Offer::new(BindingId::NextStatement, "run the play's next line")];
    }
    let is_voting = view.topics().iter().any(|(_, topic)| topic == Topic::Election);
    let step = if is_voting { Some(Offer::new(BindingId::Step, "step")) } else { None };
    let follow = view
        .server_in_repair()
        .map(|id| Offer::on(id, BindingId::FollowServer, &format!("follow {id}")));
    let mut offers = match situation {
        Situation::Disturbed { disturbance, .. } => match disturbance {
            // Running the clock would not help, so the remedies come first.
            Disturbance::SlowRoundTrip(round_trip) => {
                let remedies = round_trip.remedies().map(|text| Offer::statement(&text));
                return remedies.into_iter().chain(step).collect();
            }
            Disturbance::Paused(id) => {
                vec![Offer::on(id, BindingId::PauseServer, &format!("resume {id}"))]
            }
            _ => Vec::from_iter(heal(view)),
        },
        Situation::NoMajority { .. } => restart(view).into_iter().chain(heal(view)).collect(),
        Situation::MinorityLeader { reached, successor, favourite } => Vec::from_iter(
            next_step_to_conflict(view, reached, successor).or(favourite.map(start_election)),
        ),
        Situation::Diverged { divergence, next_leader } => {
            let offers = steps_to_repair(view, divergence, next_leader);
            // Time alone changes nothing here, and the choices need the whole line.
            if offers.len() > 1 {
                return offers;
            }
            offers
        }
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
        Situation::Led { votes, .. } => idle_offers(view, votes.server()),
        _ => Vec::new(),
    };
    if matches!(situation, Situation::Led { .. } | Situation::Repaired(_))
        && view.can_review_repair()
    {
        offers.insert(0, Offer::new(BindingId::PreviousMilestone, "review the repair"));
    }
    if view.ui.is_running {
        // Put these last, so that the other offers do not shift each time a cut-off server starts an election.
        offers.extend(step.into_iter().chain(follow));
        return offers;
    }
    if offers.is_empty() {
        offers.push(Offer::new(BindingId::Tick, "one tick"));
    }
    [Offer::new(BindingId::RunOrPause, "run")]
        .into_iter()
        .chain(step)
        .chain(follow)
        .chain(offers)
        .collect()
}

/// Offers the zoomed logs if a conflict's commands do not fit. If another pane has the focus, the key alone would zoom
/// that pane, so a server's digit comes first.
pub(super) fn zoom(view: &View<'_>) -> Option<Offer> {
    let digit = view.selected().id().min(NodeId(SERVERS_MAX));
    let server = (view.ui.focused_pane() != Pane::Logs).then_some(digit);
    let area = view.ui.last_frame.logs_area;
    let is_offered = !view.ui.presents && logs::offers_zoom(view, TableKind::Panes, area);
    is_offered.then(|| Offer { server, ..Offer::new(BindingId::Zoom, ZOOM_LABEL) })
}

fn restart(view: &View<'_>) -> Option<Offer> {
    let down = view.cluster.nodes().find(|node| !node.is_up())?;
    Some(restart_server(down.id()))
}

fn restart_server(server: NodeId) -> Offer {
    Offer::on(server, BindingId::Restart, &format!("restart {server}"))
}

fn start_election(server: NodeId) -> Offer {
    Offer::on(server, BindingId::Elect, "start election")
}

fn write_to(server: NodeId) -> Offer {
    Offer::on(server, BindingId::Write, &format!("write to {server}"))
}

fn heal(view: &View<'_>) -> Option<Offer> {
    let has_cut = view.facts.has_cut_link();
    if has_cut { Some(Offer::new(BindingId::Heal, "heal the network")) } else { None }
}

/// The offers for an idle cluster. Those that the user has not tried yet come first.
fn idle_offers(view: &View<'_>, leader: NodeId) -> Vec<Offer> {
    let mut offers = Vec::from_iter(restart(view));
    if offers.is_empty() {
        offers.push(Offer::on(leader, BindingId::Crash, &format!("crash {leader}")));
        offers.extend(
            minority_split(view)
                .map(|groups| Offer::new(BindingId::Split, &format!("split {groups}"))),
        );
        let has_restarted = view.cluster.nodes().any(|node| node.incarnation() > 1);
        if has_restarted {
            offers.reverse();
        }
    }
    let has_written = view.cluster.last_request().0 > 0;
    offers
        .insert(if has_written { offers.len() } else { 0 }, Offer::new(BindingId::Write, "write"));
    offers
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

fn write_unless_committing(view: &View<'_>, leader: NodeView<'_>) -> Option<Offer> {
    let last = leader.log().last();
    let is_committing = last.term == leader.hard_state().term && last.index > view.committed();
    if is_committing { None } else { Some(write_to(leader.id())) }
}

/// The ways from conflicting logs to their repair: a write on the majority's side too, and then the heal, with or without
/// a further election before it.
fn steps_to_repair(
    view: &View<'_>,
    divergence: Divergence<'_>,
    next_leader: Option<NodeId>,
) -> Vec<Offer> {
    let Divergence { leader, absent, first, is_decided } = divergence;
    if !is_decided {
        return Vec::from_iter(write_unless_committing(view, leader));
    }
    if !absent.is_up() {
        return vec![restart_server(absent.id())];
    }
    let has_write = leader.log().iter_from(first).any(|entry| entry.payload != Payload::Noop);
    if !has_write && absent.role() == Some(Role::Leader) {
        return [write_to(leader.id())].into_iter().chain(heal(view)).collect();
    }
    let Some(id) = next_leader else { return Vec::from_iter(heal(view)) };
    vec![
        Offer::new(BindingId::Heal, "heal"),
        Offer::on(id, BindingId::Elect, &format!("elect {id} to see a rejection")),
    ]
}

/// Returns a split that leaves the leader in a minority, in the form that the prompt accepts: `12|345`.
pub(crate) fn minority_split(view: &View<'_>) -> Option<String> {
    let leader = view.facts.leader?.id();
    let node_count = view.cluster.node_count() as u64;
    let size = (node_count - 1) / 2;
    if size == 0 {
        return None;
    }
    let last = leader.0.max(size);
    let minority = NodeSet::first(last).difference(NodeSet::first(last - size));
    let majority = NodeSet::first(node_count).difference(minority);
    let digits = |group: NodeSet| group.iter().map(|id| id.0.to_string()).collect::<String>();
    Some(format!("{}|{}", digits(minority), digits(majority)))
}
