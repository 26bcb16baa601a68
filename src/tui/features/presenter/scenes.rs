//! Chooses the presenter view's scene from what the user steps through.
//!
//! A scene stays until the other one is needed. The election scene begins only while there is no leader, and the repair
//! scene only while there is one, so late messages of either kind cannot make the picture flicker. A change of members comes
//! before both, unless the user follows one server.

use crate::raft::node::Event;
use crate::raft::transport::MessageKind;
use crate::session::milestones::Kind;
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::explain::facts::conflict::first_conflict_between;
use crate::tui::state::{App, Scene};
use crate::tui::view_model::View;
use crate::tui::view_model::subject::FrameSubject;

/// Decides the scene of the next frame. The frame's layout and subject must be known.
pub(crate) fn refresh(app: &mut App) {
    if !app.ui.display.presents() {
        return;
    }
    let view = app.view();
    let mut scene = app.ui.presenter.scene;
    let here = app.simulation.history().here();
    let has_moved = scene.decided_at != Some(here);
    // A play's pages point at the ring and the logs in turn.
    let is_in_play = app.simulation.narrator().has_own_pages();
    if app.ui.clock.is_running() || app.simulation.servers().is_live() || is_in_play {
        scene.automatic = Scene::Overview;
    } else if !app.simulation.has_requested_work() {
        scene.decided_at = Some(here);
        let has_selected_message =
            view.is_in_message_list() || view.ui.delivery.receiver().is_some();
        if let Some(milestone) = view.current_milestone().filter(|_| !has_selected_message) {
            let (automatic, follower) = view.scene_of(&milestone);
            scene.automatic = automatic;
            scene.follower = follower.or(scene.follower);
        } else if is_about_open_election(&view) {
            scene.automatic = Scene::Election;
        } else if let Some(follower) = view.follower_repaired_by_subject().filter(|_| has_moved) {
            scene.show_repair_of(follower);
        } else if has_moved && view.subject().is_none() {
            // The caption is that of the latest milestone, so a repair has to show one of its servers.
            let follower = view.milestone_of_tick().and_then(|it| view.scene_of(&it).1);
            scene.follower = follower.or(scene.follower);
            if is_over(scene.automatic, &view) {
                scene.automatic = Scene::Overview;
            }
        }
    }
    let selected = view.selected().id();
    let has_selected_another = scene.last_selected.replace(selected) != Some(selected);
    if has_selected_another && view.facts.leader.is_some_and(|leader| leader.id() != selected) {
        scene.follower = Some(selected);
    }
    let has_scenes = view.shows_presenter(app.frame.layout())
        && !app.ui.display.is_reduced()
        && app.ui.shown_answers().is_none();
    scene.is_following &= scene.automatic == Scene::Repair && view.current_milestone().is_none();
    let shows_members = !scene.is_following && view.change_in_picture().is_some();
    if shows_members {
        scene.automatic = Scene::Overview;
    }
    // Only the overview has a place for the stores.
    let wanted = if app.ui.display.shows_stores() {
        Scene::Overview
    } else {
        scene.chosen.unwrap_or(if shows_members { Scene::Members } else { scene.automatic })
    };
    app.frame.set_scene(has_scenes.then_some(wanted));
    app.ui.presenter.scene = scene;
}

/// Shows the logs while the user follows a server whose log differs from the leader's.
pub(crate) fn show_log_of_followed_server(app: &mut App) {
    let view = app.view();
    let server = view.selected();
    if view.current_leader().is_some_and(|leader| leader.log().last() != server.log().last()) {
        app.ui.presenter.scene.show_repair_of(server.id());
        app.ui.presenter.scene.is_following = true;
    }
}

pub(crate) fn choose_next(app: &mut App) {
    app.ui.presenter.scene.choose_next();
    app.ui.show_stores(false);
    app.ui.display.zoom_out();
    app.ui.status.say(match app.ui.presenter.scene.chosen {
        Some(Scene::Election) => "the ring stays: v shows the logs",
        Some(Scene::Repair) => "the logs stay: v shows the overview",
        Some(Scene::Overview) => "the overview stays: v makes the picture automatic again",
        Some(Scene::Members) | None => "the picture is automatic again: v chooses one that stays",
    });
}

/// Whether the frame is about an election that no server has won yet: it shows a vote, lets the user choose one, or follows
/// the user's start of the election.
fn is_about_open_election(view: &View<'_>) -> bool {
    use MessageKind::{PreVote, PreVoteReply, Vote, VoteReply};
    let is_vote = |kind| matches!(kind, Vote | VoteReply | PreVote | PreVoteReply);
    let is_about_vote = match view.subject() {
        Some(FrameSubject::Step(_)) => view.first_candidate().is_some(),
        None => {
            view.first_candidate().is_some()
                && (view.ui.delivery.receiver().is_some() || has_user_started_election(view))
        }
        subject => {
            subject.and_then(FrameSubject::contents).is_some_and(|(_, it)| is_vote(it.kind()))
        }
    };
    is_about_vote && view.current_leader().is_none()
}

/// Whether the user has made a server start an election in this tick.
fn has_user_started_election(view: &View<'_>) -> bool {
    let events = view.simulation.feed().newest_first();
    events.take_while(|event| event.tick == view.cluster.now()).any(|event| {
        event.cause == Cause::Hand && matches!(event.fact, Fact::Node(Event::Campaign { .. }))
    })
}

/// Whether the work that a scene shows is finished.
fn is_over(scene: Scene, view: &View<'_>) -> bool {
    match scene {
        Scene::Election => {
            // The ring stays for the moment of the win.
            let main = view.simulation.milestones().latest().and_then(|it| it.main_event());
            let has_just_won =
                main.is_some_and(|it| it.kind == Kind::Win && it.event.tick == view.cluster.now());
            view.current_leader().is_some() && !has_just_won
        }
        Scene::Repair => {
            // A crash or a cut only interrupts a repair.
            let follower = view.ui.presenter.follower().and_then(|id| view.cluster.node(id));
            let has_conflict =
                view.current_leader().zip(follower).is_some_and(|(leader, follower)| {
                    first_conflict_between(follower.log(), leader.log()).is_some()
                });
            !has_conflict && view.server_in_repair().is_none() && !view.has_fresh_deletion()
        }
        Scene::Overview | Scene::Members => true,
    }
}
