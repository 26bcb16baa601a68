//! The keys that act on a server, a message or the network.

use crate::raft::node::Role;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{Heal, MessageAction, NetworkAction, NodeAction};
use crate::tui::view_model::keymap::conditions::{
    NO_MESSAGE, damaged, down, server_not_running, server_to_restart,
};
use crate::tui::view_model::keymap::label;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const CRASH: KeyBinding = row(
    KeyGroup::Nodes,
    &[char_key('x', |app| super::act_on_server(app, NodeAction::Crash))],
    label::CRASH,
)
.id(BindingId::Crash)
.help("crash the selected server: it loses its memory and keeps its disk")
.verb("crash s1")
.refusal(|view| {
    damaged(view).or(refuse_if(!view.selected().is_up(), "NODE is already down: r restarts it"))
})
.footer(8);

pub(crate) const RESTART: KeyBinding =
    row(KeyGroup::Nodes, &[char_key('r', fallible!(super::restart_server))], label::RESTART)
        .id(BindingId::Restart)
        .help("restart the selected server from its disk, or the only one that is down")
        .verb("restart s1")
        .refusal(|view| server_to_restart(view).err())
        .footer(5);

pub(crate) const PAUSE: KeyBinding = row(
    KeyGroup::Nodes,
    &[char_key('P', super::pause_or_resume)],
    Unless("pause", |view| view.selected().is_paused(), "resume"),
)
.id(BindingId::PauseServer)
.help("pause the selected server's process, or resume it")
.verb("pause s1, resume s1")
.refusal(down);

pub(crate) const ELECT: KeyBinding = row(
    KeyGroup::Nodes,
    &[char_key('t', |app| super::act_on_server(app, NodeAction::Elect))],
    Always("elect"),
)
.id(BindingId::Elect)
.help("make the selected server's election timer run out now")
.verb("elect s1")
.refusal(no_election_timer)
.footer(13);

pub(crate) const ISOLATE: KeyBinding = row(
    KeyGroup::Network,
    &[char_key('i', super::isolate_or_heal)],
    Unless(
        "isolate",
        |view| view.cluster.network().isolated().contains(view.selected().id()),
        "rejoin",
    ),
)
.id(BindingId::Isolate)
.help("cut off the selected server, or connect it again")
.verb("isolate s1, heal s1")
.footer(12);

pub(crate) const HEAL: KeyBinding = row(
    KeyGroup::Network,
    &[char_key('H', |app| super::act(app, Action::Network(NetworkAction::Heal(Heal::Everything))))],
    Always("heal"),
)
.id(BindingId::Heal)
.help("heal all links")
.verb("heal")
.refusal(unless_cut)
.footer(4);

pub(crate) const DELIVER: KeyBinding =
    row(KeyGroup::Messages, &[named_key(Enter, super::deliver_shown_message)], Always("deliver"))
        .help("in the details of a message: deliver it now")
        .verb("deliver m7")
        .within(&[Mode::Message])
        .footer(1);

pub(crate) const DROP: KeyBinding =
    row(KeyGroup::Messages, &[char_key('d', super::drop_selected)], Always("drop"))
        .id(BindingId::DropMessage)
        .help("drop the selected message: it is lost")
        .verb("drop m7")
        .refusal(|view| {
            no_message(view).filter(|_| view.focused_answer().is_none_or(|it| it.is_answer_lost))
        })
        .footer(4);

pub(crate) const DUPLICATE: KeyBinding = row(
    KeyGroup::Messages,
    &[char_key('D', |app| super::act_on_message(app, MessageAction::Duplicate))],
    Always("dup"),
)
.id(BindingId::DuplicateMessage)
.help("send a second copy of the message")
.verb("dup m7")
.refusal(no_message)
.footer(4);

pub(crate) const HOLD: KeyBinding = row(
    KeyGroup::Messages,
    &[char_key('o', fallible!(super::toggle_hold))],
    Unless("hold", |view| view.selected_message().is_some_and(|flight| flight.held), "release"),
)
.id(BindingId::HoldMessages)
.help("hold messages of this kind on this link, or release them")
.verb("hold s1->s2 append, release s1->s2 append")
.refusal(no_message)
.footer(5);

pub(crate) const DELAY: KeyBinding = row(
    KeyGroup::Messages,
    &[char_key('>', |app| super::act_on_message(app, MessageAction::Delay(1)))],
    Always("delay"),
)
.id(BindingId::DelayMessage)
.help("delay the message by one tick")
.verb("delay m7 1")
.refusal(no_message)
.footer(4);

pub(crate) const LOAD: KeyBinding = row(
    KeyGroup::Clients,
    &[char_key('a', fallible!(super::toggle_load))],
    Unless("load", |view| view.cluster.load().is_some(), "load off"),
)
.id(BindingId::Load)
.help("let a client write all the time, or stop it")
.verb("load 5, load off")
.footer(14);

fn no_message(view: &View<'_>) -> Option<&'static str> {
    match view.focused_answer() {
        Some(answer) if answer.is_answer_lost => {
            Some("this answer is lost: :retry sends the request again")
        }
        Some(_) => Some("an answer to a client can only be dropped, with d"),
        None => refuse_if(view.focused_message().is_none(), NO_MESSAGE),
    }
}

fn no_election_timer(view: &View<'_>) -> Option<&'static str> {
    let is_leader = view.selected().role() == Some(Role::Leader);
    server_not_running(view)
        .or(refuse_if(is_leader, "NODE is the leader, and a leader has no election timer"))
}

/// Refuses to heal the network unless a link is cut.
fn unless_cut(view: &View<'_>) -> Option<&'static str> {
    let network = view.cluster.network();
    if network.has_cuts() {
        return None;
    }
    let loses_by_chance = network.settings().loss_percent > 0;
    Some(match (loses_by_chance, network.has_filters()) {
        (false, false) if network.has_latency() => "no link is cut: :latency off ends the latency",
        (false, false) => "no link is cut",
        (false, true) => "no link is cut: :keep ends a `lose`, and :release ends a `hold`",
        (true, false) => "no link is cut: :set loss 0 stops the network from losing messages",
        (true, true) => {
            "no link is cut: :set loss 0 and :keep end losses, and :release ends a `hold`"
        }
    })
}
