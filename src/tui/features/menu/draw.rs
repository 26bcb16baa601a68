//! Action menu: everything that can be done to the selected server, message or entry, each with its key if it has one.
//!
//! Each subject has a fixed list of rows, so the cursor stays on its action while the cluster changes. An action that is
//! impossible now keeps its row, with the reason.

use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::{ChangeKind, MemberChange, Role};
use crate::raft::transport::InFlight;
use crate::sim::cluster::action::{
    Damage, Links, MessageAction, MessageChoice, MessageFilter, NetworkAction, NodeAction,
    NodeSelector, Pick, Request, RequestTarget,
};
use crate::sim::cluster::{Action, ClusterView, NodeView};
use crate::sim::explain::facts::links::has_filtered_link;
use crate::sim::play::print::{action_text, statement_text, value_text};
use crate::sim::play::verbs::latency::EXAMPLE_TICKS;
use crate::sim::play::verbs::{verb_named, verb_of};
use crate::sim::play::{Instruction, Statement};
use crate::tui::state::{Mode, Pane, SERVERS_MAX};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::sheet::{ListLayout, Sheet, SheetRow};
use crate::tui::view_model::store_keys::newest_keys;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, words};
use std::cmp::Reverse;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Actions,
    name: "Actions",
    modes: &[Mode::Of(Pane::Actions), Mode::List, Mode::Everywhere],
    sheet: Some(sheet),
    ..PANE_DEFAULTS
};

const NO_LEADER: &str = "no leader";
const IN_JOINT: &str = "not during C_old,new";

pub(crate) struct MenuItem {
    /// The verb of the item's statement, or `None` if the item presses a key.
    pub(crate) verb: Option<&'static str>,
    pub(crate) name: String,
    /// A description in a sentence or two.
    pub(crate) about: String,
    pub(crate) action: MenuAction,
}

/// The action of a line in the menu or the help.
#[derive(Clone)]
pub(crate) enum MenuAction {
    Press(Key),
    /// Runs statements as if the user had typed them at the `:` prompt.
    Run(Vec<Statement>),
    ToggleChaos,
    /// Opens the prompt with the start of a statement, and an example of the rest.
    OpenPrompt(String, String),
}

/// The filters of the `hold` statements that keep a message on its link, the most specific first.
pub(crate) fn matching_holds(cluster: ClusterView<'_>, flight: &InFlight) -> Vec<MessageFilter> {
    let envelope = &flight.envelope;
    let mut holds: Vec<_> = cluster
        .network()
        .holds()
        .copied()
        .filter(|hold| hold.matches(envelope.from, envelope.to, envelope.message.kind()))
        .collect();
    // `None` matches anything, and `false` sorts before `true`.
    holds.sort_by_key(|hold| {
        (hold.link.from.is_none(), hold.link.to.is_none(), hold.kind.is_none())
    });
    holds
}

/// The name of the selection, and the actions that are possible for it now.
pub(crate) fn menu(view: &View<'_>) -> (String, Vec<MenuItem>) {
    let Menu { subject, rows } = Menu::for_selection(view);
    let possible_rows = rows.into_iter().filter(MenuRow::is_possible);
    (subject, possible_rows.map(|row| row.item).collect())
}

pub(crate) struct Menu {
    /// The name of the selected server, message or entry.
    subject: String,
    /// During a task, only the rows that the task allows.
    pub(crate) rows: Vec<MenuRow>,
}

impl Menu {
    pub(super) fn for_selection(view: &View<'_>) -> Self {
        let mut builder = MenuBuilder { view: &view.without_overlays(), rows: Vec::new() };
        let node = view.selected();
        let subject = if let Some(flight) = view.focused_message() {
            builder.add_message_rows(flight);
            let envelope = &flight.envelope;
            format!("{} from {} to {}", envelope.message.kind().name(), envelope.from, envelope.to)
        } else if let Some(index) = view.chosen_index()
            && view.ui.selection.focused_pane() == Pane::Logs
        {
            builder.add_entry_rows(node, index);
            format!("entry #{index} of {}", node.id())
        } else {
            builder.add_server_rows(node);
            node.id().to_string()
        };
        builder.add_key(BindingId::Explain, "ask why", None);
        builder.add_key(BindingId::Details, "show all details", None);
        Self { subject, rows: builder.rows }
    }
}

pub(crate) struct MenuRow {
    pub(crate) item: MenuItem,
    pub(crate) obstacle: Obstacle,
}

impl MenuRow {
    pub(super) fn is_possible(&self) -> bool {
        self.obstacle.is_none()
    }

    fn into_sheet_row(self) -> SheetRow {
        let MenuItem { name, action, .. } = self.item;
        let sign = match action {
            MenuAction::Press(Key { code: KeyCode::Char(character), .. }) => {
                format!("{character} ")
            }
            _ => "  ".to_owned(),
        };
        if let Some(reason) = self.obstacle {
            return SheetRow::Impossible { sign, name, reason };
        }
        let remark = match action {
            MenuAction::Run(statements) => {
                let rest = if statements.len() > 1 { "; ..." } else { "" };
                format!(":{}{rest}", statement_text(&statements[0]))
            }
            MenuAction::ToggleChaos => ":chaos".to_owned(),
            MenuAction::OpenPrompt(line, _) => format!(":{line}"),
            MenuAction::Press(_) => String::new(),
        };
        SheetRow::Item { sign, name, remark, alert: None }
    }
}

/// Why an action is impossible now; `None` if it is possible.
type Obstacle = Option<String>;

fn obstacle_if(is_impossible: bool, reason: impl Into<String>) -> Obstacle {
    if is_impossible { Some(reason.into()) } else { None }
}

fn first_obstacle(obstacles: impl IntoIterator<Item = Obstacle>) -> Obstacle {
    obstacles.into_iter().flatten().next()
}

fn obstacle_if_down(node: NodeView<'_>) -> Obstacle {
    obstacle_if(!node.is_up(), format!("{} is down", node.id()))
}

/// If chaos is unavailable, returns a phrase that says where, such as "in a task".
pub(crate) fn chaos_obstacle(view: &View<'_>) -> Option<&'static str> {
    view.simulation.chaos_obstacle().or(view.playing_as.map(|_| "at a question"))
}

struct MenuBuilder<'a> {
    view: &'a View<'a>,
    rows: Vec<MenuRow>,
}

impl MenuBuilder<'_> {
    fn add_server_rows(&mut self, node: NodeView<'_>) {
        let id = node.id();
        self.add_key(BindingId::Crash, "crash it", obstacle_if_down(node));
        self.add_key(
            BindingId::Restart,
            "restart it",
            obstacle_if(node.is_up(), format!("{id} is up")),
        );

        let is_cut_off = self.view.cluster.network().isolated().contains(id);
        let name = if is_cut_off { "connect it again" } else { "cut it off" };
        self.add_key(BindingId::Isolate, name, None);

        let obstacle = first_obstacle([
            obstacle_if_down(node),
            obstacle_if(node.role() == Some(Role::Leader), format!("{id} leads")),
            obstacle_if(!node.members().voters.contains(id), format!("{id} has no vote")),
        ]);
        self.add_key(BindingId::Elect, "make it start an election", obstacle);

        let settings = self.view.cluster.setup().node;
        let about = if settings.follower_reads && node.role() != Some(Role::Leader) {
            "It asks the leader how far the log is committed, and applies that far first."
        } else if settings.lease {
            "The leader answers at once if it holds a lease, and otherwise asks a majority."
        } else {
            "The leader answers once a majority confirms that it still leads."
        };
        self.add(Some("read"), "read a key", about, self.read_prompt(node), None);

        let has_nothing_new = node.applied_index() <= node.log().base().index;
        let obstacle = first_obstacle([
            obstacle_if_down(node),
            obstacle_if(has_nothing_new, "nothing to add"),
        ]);
        let about = "The snapshot replaces the entries that it has applied.";
        self.add_action(
            on_server(id, NodeAction::Snapshot(None)),
            "take a snapshot",
            about,
            obstacle,
        );

        self.add_transfer_row(id);
        self.add_membership_rows(id);

        // The next two have keys. List them late, so that a small screen shows the actions that only the menu offers.
        self.add_key(BindingId::Write, "set, get, delete or add to a key", None);
        let name = if node.is_paused() { "resume it" } else { "pause it" };
        self.add_key(BindingId::PauseServer, name, obstacle_if_down(node));
        self.add_latency_row(id);

        let about = "It answers at once, even if it is behind.";
        let peek_prompt = MenuAction::OpenPrompt(format!("peek {id} "), example_key(node));
        self.add(Some("peek"), "look into its store", about, peek_prompt, obstacle_if_down(node));

        let about = "It crashes, and loses its term, vote and log. Raft does not tolerate that.";
        self.add_action(on_server(id, NodeAction::Wipe), "wipe its disk", about, None);

        if chaos_obstacle(self.view).is_none() {
            let name = if self.view.simulation.chaos().is_some() {
                "stop the random faults"
            } else {
                "cause random faults"
            };
            let about = "Crashes, splits and requests follow one another while the clock runs.";
            self.add(Some("chaos"), name, about, MenuAction::ToggleChaos, None);
        }
    }

    /// The prompt names the server only if that can serve a `read`.
    fn read_prompt(&self, node: NodeView<'_>) -> MenuAction {
        if node.role() == Some(Role::Leader) || self.view.cluster.setup().node.follower_reads {
            return MenuAction::OpenPrompt(format!("read {} ", node.id()), example_key(node));
        }
        MenuAction::OpenPrompt(
            "read ".to_owned(),
            example_key(self.view.facts.leader.unwrap_or(node)),
        )
    }

    fn add_latency_row(&mut self, id: NodeId) {
        let cluster = self.view.cluster;
        let network = cluster.network();
        let is_slow = |other| network.latency(id, other) + network.latency(other, id) > 0;
        let others = || cluster.nodes().map(NodeView::id).filter(|other| *other != id);
        let latency = |ticks| Action::Network(NetworkAction::Latency(Links::Of(id), ticks));
        let is_alone = others().next().is_none();
        if is_alone || !others().all(is_slow) {
            let about = "New messages to and from it take longer, but they all arrive.";
            let obstacle = obstacle_if(is_alone, "it has no links");
            self.add_action(latency(EXAMPLE_TICKS), "slow its links", about, obstacle);
        }
        if others().any(is_slow) {
            let about = "New messages to and from it take no extra ticks.";
            self.add_action(latency(0), "end its latency", about, None);
        }
    }

    /// Adds the transfer of leadership to a server or, if it leads, from it to the best successor.
    fn add_transfer_row(&mut self, id: NodeId) {
        let name = "transfer leadership to it";
        let about = "The leader brings it up to date, and then has it start an election.";
        match self.view.facts.leader {
            Some(leader) if leader.id() == id => self.add_transfer_to_successor(leader),
            Some(leader) => {
                let obstacle = self.transfer_obstacle(leader, id);
                self.add_action(transfer(leader.id(), id), name, about, obstacle);
            }
            None => {
                let obstacle = Some(NO_LEADER.to_owned());
                // The row is disabled, so its action only supplies the verb.
                self.add_action(transfer(id, id), name, about, obstacle);
            }
        }
    }

    /// The best successor is the reachable voter with the highest match index. Ties go to the lowest id.
    fn add_transfer_to_successor(&mut self, leader: NodeView<'_>) {
        let id = leader.id();
        let about = "For another successor, select that server (its digit).";
        let other_voters = leader.members().voters.iter().filter(|voter| *voter != id);
        let reachable =
            other_voters.filter(|voter| self.transfer_obstacle(leader, *voter).is_none());
        if let Some(successor) = reachable.min_by_key(|voter| Reverse(leader.match_index(*voter))) {
            let name = format!("transfer leadership to {successor}");
            self.add_action(transfer(id, successor), &name, about, None);
        } else {
            let is_joint = leader.members().joint.is_some();
            let obstacle = Some(if is_joint { IN_JOINT } else { "no voter is ready" }.to_owned());
            // The row is disabled, so its action only supplies the verb.
            self.add_action(transfer(id, id), "transfer leadership", about, obstacle);
        }
    }

    fn transfer_obstacle(&self, leader: NodeView<'_>, target: NodeId) -> Obstacle {
        if leader.members().joint.is_some() {
            return Some(IN_JOINT.to_owned());
        }
        if !leader.members().voters.contains(target) {
            return Some(format!("{target} has no vote"));
        }
        self.view.facts.out_of_reach(leader.id(), target)
    }

    fn add_membership_rows(&mut self, id: NodeId) {
        let cluster = self.view.cluster;
        let leader = self.view.facts.leader;
        let members = match leader {
            Some(leader) => leader.members(),
            None => cluster.members(),
        };
        let leader_obstacle = || {
            first_obstacle([
                obstacle_if(leader.is_none(), NO_LEADER),
                obstacle_if(members.joint.is_some(), IN_JOINT),
            ])
        };
        let about_joining =
            "The new member begins as a learner: it copies the log. Promote it afterwards.";

        let new_id = NodeId::at_slot(cluster.node_count());
        let is_full = cluster.node_count() as u64 >= SERVERS_MAX;
        let obstacle = first_obstacle([
            obstacle_if(is_full, format!("{SERVERS_MAX} at most")),
            leader_obstacle(),
        ]);
        let name = format!("add a new server, {new_id}");
        self.add_action(change(ChangeKind::Learner, new_id), &name, about_joining, obstacle);

        let about = "A learner that has caught up becomes a voter. For another one, select it.";
        let learners = members.learners;
        let learner = if learners.contains(id) { Some(id) } else { learners.iter().next() };
        if let Some(learner) = learner {
            let name = format!("promote {learner}: give it a vote");
            self.add_action(change(ChangeKind::Promote, learner), &name, about, leader_obstacle());
        } else {
            let obstacle = Some("there is none".to_owned());
            self.add_action(change(ChangeKind::Promote, id), "promote a learner", about, obstacle);
        }

        let is_member = members.all().contains(id);
        let about = "Its membership ends. It may never hear of that, and go on asking for votes.";
        let is_only_voter = members.voters.iter().eq([id]);
        let obstacle = first_obstacle([
            obstacle_if(!is_member, "not a member"),
            obstacle_if(is_only_voter, "the only voter"),
            leader_obstacle(),
        ]);
        self.add_action(
            change(ChangeKind::Remove, id),
            "remove it from the cluster",
            about,
            obstacle,
        );

        let obstacle = first_obstacle([
            obstacle_if(is_member, format!("{id} is a member")),
            leader_obstacle(),
        ]);
        let name = "add it to the cluster";
        self.add_action(change(ChangeKind::Learner, id), name, about_joining, obstacle);
        self.add_joint_rows(id, members.old_voters(), leader_obstacle());
    }

    /// Adds the changes by joint consensus.
    fn add_joint_rows(&mut self, id: NodeId, voters: NodeSet, obstacle: Obstacle) {
        let count = self.view.cluster.node_count() as u64;
        let example: NodeSet = (count + 1..=SERVERS_MAX).map(NodeId).take(2).collect();
        let prompt =
            MenuAction::OpenPrompt(format!("members {} ", voters.listed()), example.listed());
        let about = "Edit the list of voters. Any number of them can change at once.";
        self.add(Some("members"), "change the members", about, prompt, obstacle.clone());
        self.add_replacement_row(id, voters, obstacle);
    }

    /// The new server first catches up as a learner, so that no commit waits for it (§6).
    fn add_replacement_row(&mut self, id: NodeId, voters: NodeSet, obstacle: Obstacle) {
        let new_server = NodeId::at_slot(self.view.cluster.node_count());
        let has_vote = voters.contains(id);
        let voters: NodeSet = voters.iter().filter(|it| *it != id).chain([new_server]).collect();
        let leader = self.view.facts.leader;
        let is_ready = |leader: NodeView<'_>| {
            leader.is_running()
                && self.view.facts.reach.has_majority(leader.id())
                && leader.raft().is_some_and(|it| it.check_change_of_voters(voters).is_ok())
        };
        let obstacle = first_obstacle([
            obstacle_if(!has_vote, format!("{id} has no vote")),
            obstacle_if(new_server.0 > SERVERS_MAX, format!("{SERVERS_MAX} at most")),
            obstacle,
            obstacle_if(!leader.is_some_and(is_ready), "the leader is not ready"),
            obstacle_if(
                leader.is_some_and(|it| has_filtered_link(self.view.cluster, it.id())),
                "the leader has a faulty link",
            ),
        ]);
        let addition = leader.map_or(Index::ZERO, |it| it.log().last_index()).next();
        let line = format!(
            "learner {new_server}; until {new_server} commit>={addition}; members {}",
            voters.listed()
        );
        let Ok(statements) = self.view.simulation.parse(&line) else { return };
        let about = "Time passes until a new learner has caught up. Then the voters change.";
        let name = "replace it with a new server";
        self.add(Some("learner"), name, about, MenuAction::Run(statements), obstacle);
    }

    fn add_entry_rows(&mut self, node: NodeView<'_>, index: Index) {
        let id = node.id();
        let not_in_log = first_obstacle([
            obstacle_if(index <= node.log().base().index, "in the snapshot"),
            obstacle_if(index > node.log().last_index(), format!("{id} has no #{index}")),
        ]);

        let not_applied = obstacle_if(index > node.applied_index(), "not applied");
        let obstacle = first_obstacle([not_in_log.clone(), not_applied]);
        let name = "take a snapshot up to here";
        let about = "The snapshot replaces this entry and all before it.";
        self.add_action(on_server(id, NodeAction::Snapshot(Some(index))), name, about, obstacle);

        let not_on_disk = obstacle_if(index > node.durable_index(), "not on the disk");
        let obstacle = first_obstacle([not_in_log, not_on_disk]);
        let about = "One bit flips. The server notices at its next restart.";
        let damage = on_server(id, NodeAction::Rot(index, Damage::Bit));
        self.add_action(damage, "damage it on the disk", about, obstacle);
    }

    fn add_message_rows(&mut self, flight: &InFlight) {
        let about = "It arrives before all others.";
        let message = MessageChoice::Number(flight.number);
        let deliver = Action::Message(message, Pick::First, MessageAction::Deliver);
        self.add_action(deliver, "deliver it now", about, None);
        self.add_key(BindingId::DropMessage, "drop it", None);
        self.add_key(BindingId::DelayMessage, "delay it by one tick", None);
        self.add_key(BindingId::DuplicateMessage, "send a second copy", None);
        let name = match matching_holds(self.view.cluster, flight).first() {
            Some(hold) => action_text(&Action::Network(NetworkAction::Release(Some(*hold)))),
            None => "hold such messages".to_owned(),
        };
        self.add_key(BindingId::HoldMessages, &name, None);
    }

    fn add_action(&mut self, action: Action, name: &str, about: &str, obstacle: Obstacle) {
        let instruction = Instruction::act(action);
        let verb = verb_of(&instruction).map(|verb| verb.word);
        self.add(verb, name, about, MenuAction::Run(vec![instruction.into()]), obstacle);
    }

    /// Adds the row of a key. If `obstacle` is `None`, the keymap's reason to refuse the key is used, if it has one.
    fn add_key(&mut self, id: BindingId, name: &str, obstacle: Obstacle) {
        let key = self.view.keymap.key(id);
        let Some((binding, _)) = keymap::topmost_binding(key, self.view) else { return };
        // On a text, Enter advances instead of showing details.
        let has_other_meaning = id == BindingId::Details && !binding.is(BindingId::Details);
        if has_other_meaning || !binding.is_allowed(self.view) {
            return;
        }
        let selected = self.view.selected().id();
        let refusal =
            (binding.refusal)(self.view).map(|reason| keymap::refusal_text(reason, selected));
        let about = words::sentence(binding.sentence);
        self.add(None, name, &about, MenuAction::Press(key), obstacle.or(refusal));
    }

    /// Adds a row, unless the current task does not allow its verb.
    fn add(
        &mut self,
        verb: Option<&'static str>,
        name: &str,
        about: &str,
        action: MenuAction,
        obstacle: Obstacle,
    ) {
        let item = MenuItem { verb, name: name.to_owned(), about: about.to_owned(), action };
        let cluster_verb = verb.and_then(verb_named).filter(|verb| verb.acts());
        if cluster_verb.is_none_or(|verb| self.view.task_allows(verb.word)) {
            self.rows.push(MenuRow { item, obstacle });
        }
    }
}

fn on_server(server: NodeId, action: NodeAction) -> Action {
    Action::Node(NodeSelector::These(vec![server]), action)
}

fn transfer(from: NodeId, to: NodeId) -> Action {
    Action::Submit(RequestTarget::Node(from), Request::Transfer { to })
}

/// A request to the leader for a membership change.
fn change(what: ChangeKind, node: NodeId) -> Action {
    Action::Submit(RequestTarget::Leader, Request::Members(MemberChange { what, node }))
}

/// The key to suggest for a read: the newest one in this server's store.
fn example_key(node: NodeView<'_>) -> String {
    let all_keys = node.store().iter().map(|(key, _)| key);
    match newest_keys(node).chain(all_keys).next() {
        Some(key) => value_text(key),
        None => "x".to_owned(),
    }
}

fn sheet(view: &View<'_>) -> Sheet {
    let Menu { subject, rows } = Menu::for_selection(view);
    let description = match rows.get(view.ui.pane_scroll(Pane::Actions).cursor) {
        Some(MenuRow { obstacle: Some(reason), .. }) => format!("Not now: {reason}."),
        Some(row) => row.item.about.clone(),
        None => String::new(),
    };
    Sheet {
        caption: subject,
        rows: rows.into_iter().map(MenuRow::into_sheet_row).collect(),
        description: Some(description),
        list_layout: ListLayout::ShortDescription,
        ..Sheet::titled("Actions")
    }
}
