//! Action menu: everything that can be done to the selected server, message or entry, each with its key if it has one.

use super::{Sheet, SheetRow};
use crate::cluster::NodeView;
use crate::ids::{Index, NodeId};
use crate::node::Role;
use crate::play::print::value_text;
use crate::play::verbs::{Verb, verb_named};
use crate::transport::InFlight;
use crate::tui::input::{Key, KeyCode};
use crate::tui::keymap::{self, Mode};
use crate::tui::panes::store_columns::newest_keys;
use crate::tui::panes::{PLAIN, Pane, PaneRow};
use crate::tui::prompt::PromptKind;
use crate::tui::ui::OpenOverlay;
use crate::tui::update::App;
use crate::tui::view::View;
use crate::tui::window::SERVERS_MAX;
use crate::tui::words;

pub(in crate::tui) const PANE: PaneRow = PaneRow {
    pane: Pane::Actions,
    name: "Actions",
    modes: &[Mode::Of(Pane::Actions), Mode::List, Mode::Everywhere],
    sheet: Some(sheet),
    ..PLAIN
};

/// The most steps that a menu statement runs before its result is reported.
const STEPS_MAX: usize = 100;

pub(in crate::tui) struct MenuItem {
    pub(in crate::tui) name: String,
    /// A description in a sentence or two.
    pub(in crate::tui) about: String,
    pub(in crate::tui) does: MenuAction,
}

/// The action of a line in the menu or the help.
#[derive(Clone)]
pub(in crate::tui) enum MenuAction {
    Press(Key),
    Run(String),
    /// Opens the prompt with the start of a statement, and an example of the rest.
    Begin(String, String),
}

impl MenuItem {
    /// The verb of the item's statement, or `""` for a key.
    pub(in crate::tui) fn verb(&self) -> &str {
        match &self.does {
            MenuAction::Run(line) | MenuAction::Begin(line, _) => {
                line.split(' ').next().unwrap_or_default()
            }
            MenuAction::Press(_) => "",
        }
    }
}

/// Whether this verb has no key, but is offered by the menu.
pub(in crate::tui) fn offers(verb: &str) -> bool {
    ["read", "peek", "snapshot", "transfer", "learner", "promote", "remove", "wipe", "rot"]
        .contains(&verb)
}

/// The name of the selection, and the actions available for it. During a task, only the allowed ones.
pub(in crate::tui) fn menu(view: &View<'_>) -> (String, Vec<MenuItem>) {
    let mut menu = Menu { view: &view.beneath(), items: Vec::new() };
    let node = view.selected();
    let entry = view.chosen_index().filter(|index| node.log().entry(*index).is_some());
    let subject = match (view.message_at_hand(), entry) {
        (Some(flight), _) => menu.message(flight),
        (None, Some(index)) if view.ui.focused() == Pane::Logs => menu.entry(node, index),
        _ => menu.server(node),
    };
    menu.key(Key::char('w'), "ask why");
    menu.key(Key::plain(KeyCode::Enter), "show all details");
    (subject, menu.items)
}

struct Menu<'a> {
    view: &'a View<'a>,
    items: Vec<MenuItem>,
}

impl Menu<'_> {
    fn server(&mut self, node: NodeView<'_>) -> String {
        let (id, cluster) = (node.id(), self.view.cluster);
        let is_cut_off = cluster.network().isolated().contains(id);
        self.key(Key::char('x'), "crash it");
        self.key(Key::char('r'), "restart it");
        self.key(Key::char('i'), if is_cut_off { "connect it again" } else { "cut it off" });
        if node.members().voters.contains(id) {
            self.key(Key::char('t'), "make it start an election");
        }
        self.key(Key::char('c'), "write a value");
        self.reads(
            node,
            "read",
            "read a key",
            "The leader answers once a majority confirms that it still leads.",
        );
        if node.applied_index() > node.log().base().index {
            let about = "The snapshot replaces the entries that it has applied.";
            self.run(format!("snapshot {id}"), "take a snapshot", about);
        }
        self.members(id);
        self.key(Key::char('P'), if node.is_paused() { "resume it" } else { "pause it" });
        if node.is_up() {
            self.reads(
                node,
                "peek",
                "look into its store",
                "It answers at once, even if it is behind.",
            );
        }
        let about = "It crashes, and loses its term, vote and log. Raft does not tolerate that.";
        self.run(format!("wipe {id}"), "wipe its disk", about);
        id.to_string()
    }

    /// Adds leadership transfer and membership changes.
    fn members(&mut self, id: NodeId) {
        let (cluster, leader) = (self.view.cluster, self.view.facts.leader);
        let members = leader.map_or_else(|| cluster.members(), NodeView::members);
        let about = "The leader brings it up to date, and then has it start an election.";
        match leader {
            Some(leader) if leader.id() == id => {
                let others = members.voters.iter().filter(|other| *other != id);
                if let Some(to) = others.min_by_key(|to| std::cmp::Reverse(leader.match_index(*to)))
                {
                    self.run(
                        format!("transfer {id} {to}"),
                        &format!("transfer leadership to {to}"),
                        "For another successor, select that server (its digit).",
                    );
                }
            }
            Some(leader) if members.voters.contains(id) && self.view.selected().is_up() => {
                self.run(
                    format!("transfer {} {id}", leader.id()),
                    "transfer leadership to it",
                    about,
                );
            }
            _ => {}
        }
        for learner in members.learners.iter() {
            let about = "A learner that has caught up becomes a member with a vote.";
            self.run(
                format!("promote {learner}"),
                &format!("promote {learner}: give it a vote"),
                about,
            );
        }
        let about = "The new member begins as a learner: it copies the log. Promote it afterwards.";
        if (cluster.node_count() as u64) < SERVERS_MAX {
            let new = NodeId::at_slot(cluster.node_count());
            self.run(format!("learner {new}"), &format!("add a new server, {new}"), about);
        }
        if members.voters.contains(id) || members.learners.contains(id) {
            let about =
                "Its membership ends. It may never hear of that, and go on asking for votes.";
            self.run(format!("remove {id}"), "remove it from the cluster", about);
        } else {
            self.run(format!("learner {id}"), "add it to the cluster", about);
        }
    }

    fn entry(&mut self, node: NodeView<'_>, index: Index) -> String {
        let id = node.id();
        if index <= node.applied_index() {
            let about = "The snapshot replaces this entry and all before it.";
            self.run(format!("snapshot {id} {index}"), "take a snapshot up to here", about);
        }
        if index <= node.durable_index() {
            let about = "One bit flips. The server notices at its next restart.";
            self.run(format!("rot {id} {index}"), "damage it on the disk", about);
        }
        format!("entry #{index} of {id}")
    }

    fn message(&mut self, flight: &InFlight) -> String {
        let envelope = &flight.envelope;
        self.run(
            format!("deliver {}", flight.number),
            "deliver it now",
            "It arrives before all others.",
        );
        self.key(Key::char('d'), "drop it");
        self.key(Key::char('>'), "delay it by one tick");
        self.key(Key::char('D'), "send a second copy");
        self.key(
            Key::char('o'),
            if flight.held { "release such messages" } else { "hold such messages" },
        );
        format!("{} from {} to {}", envelope.message.kind().name(), envelope.from, envelope.to)
    }

    /// Adds an item that prompts for a key, and suggests the newest one. Only a leader can serve a `read`.
    fn reads(&mut self, node: NodeView<'_>, verb: &str, name: &str, about: &str) {
        let is_asked = verb == "peek" || node.role() == Some(Role::Leader);
        let begun = if is_asked { format!("{verb} {} ", node.id()) } else { format!("{verb} ") };
        let owner = if is_asked { node } else { self.view.facts.leader.unwrap_or(node) };
        let mut keys = newest_keys(owner).chain(owner.store().iter().map(|(key, _)| key));
        let example = keys.next().map_or("x".to_owned(), value_text);
        self.push(name, about, MenuAction::Begin(begun, example));
    }

    fn run(&mut self, statement: String, name: &str, about: &str) {
        self.push(name, about, MenuAction::Run(statement));
    }

    fn push(&mut self, name: &str, about: &str, does: MenuAction) {
        let item = MenuItem { name: name.to_owned(), about: about.to_owned(), does };
        let acts = verb_named(item.verb()).is_some_and(Verb::acts);
        if !acts || self.view.simulation.times_left(item.verb()) > 0 {
            self.items.push(item);
        }
    }

    fn key(&mut self, key: Key, name: &str) {
        let Some(Ok((row, _))) = keymap::meaning(key, self.view) else { return };
        // On a text, Enter advances instead of showing details.
        let is_meant = key.code != KeyCode::Enter || row.group == keymap::KeyGroup::Moving;
        if is_meant && row.is_allowed(self.view) {
            self.push(name, &words::sentence(row.sentence), MenuAction::Press(key));
        }
    }
}

fn sheet(view: &View<'_>) -> Sheet {
    let (subject, items) = menu(view);
    let chosen = items.get(view.ui.scroll_of(Pane::Actions).cursor);
    let full = chosen.map_or(String::new(), |item| item.about.clone());
    let row = |item: MenuItem| {
        let (sign, said) = match item.does {
            MenuAction::Press(Key { code: KeyCode::Char(letter), .. }) => (letter, String::new()),
            MenuAction::Press(_) => (' ', String::new()),
            MenuAction::Run(line) | MenuAction::Begin(line, _) => (' ', format!(":{line}")),
        };
        SheetRow::Item { sign: format!("{sign} "), name: item.name, said, is_wrong: false }
    };
    let rows = items.into_iter().map(row).collect();
    Sheet {
        says: subject,
        rows,
        full: Some(full),
        has_short_foot: true,
        ..Sheet::titled("Actions")
    }
}

impl App {
    pub(in crate::tui) fn open_actions(&mut self) {
        // Pause, or items would appear and disappear under the cursor.
        let was_running = std::mem::take(&mut self.ui.is_running);
        self.ui.resumes = was_running && self.view().message_at_hand().is_none();
        self.ui.open(Pane::Actions);
    }

    pub(in crate::tui) fn run_chosen_action(&mut self) {
        let cursor = self.ui.scroll_of(Pane::Actions).cursor;
        if let Some(item) = menu(&self.view()).1.into_iter().nth(cursor) {
            self.run_item(item.does);
        }
    }

    /// Runs the menu item that has this key. Returns whether there is one.
    pub(in crate::tui) fn run_action_by_key(&mut self, key: Key) -> bool {
        let has_key = |item: &MenuItem| matches!(item.does, MenuAction::Press(own) if own == key);
        let is_open = self.ui.opened.pane == Some(Pane::Actions);
        let is_listed = is_open && menu(&self.view()).1.iter().any(has_key);
        if is_listed {
            self.run_item(MenuAction::Press(key));
        }
        is_listed
    }

    /// Closes the menu or the help, and runs the action of one of its lines.
    pub(in crate::tui) fn run_item(&mut self, does: MenuAction) {
        self.ui.opened = OpenOverlay::default();
        match does {
            MenuAction::Press(key) => self.press(key),
            MenuAction::Run(statement) => self.run_for_user(&statement),
            MenuAction::Begin(begun, example) => {
                self.open_line(PromptKind::Verb, &begun);
                if let Some(prompt) = &mut self.ui.prompt {
                    prompt.suggest(&example);
                }
            }
        }
    }

    /// Runs a statement for the user and echoes it, so that they can learn it. Selects the new server if it adds one.
    fn run_for_user(&mut self, statement: &str) {
        let servers = self.simulation.view().node_count();
        if let Err(why) = self.run_statements(statement) {
            return self.ui.say(why);
        }
        (self.ui.alarm, self.ui.follows_leader, self.ui.status) = (None, false, None);
        let asked_before = self.simulation.view().last_request();
        self.work(STEPS_MAX);
        self.ui.select(NodeId::at_slot(servers), self.simulation.view().node_count());
        if self.ui.status.is_some() || self.ui.alarm.is_some() {
            return;
        }
        let waits = if self.ui.resumes { "under way" } else { "space lets time pass" };
        let own = self.simulation.requests().iter().next_back().filter(|it| it.id > asked_before);
        let said = match own.filter(|record| record.outcome.is_some()) {
            Some(record) => words::standing(&self.view(), record).content.into_owned(),
            None if own.is_none() => "done".to_owned(),
            None if statement.starts_with("remove") && self.simulation.times_left("crash") > 0 => {
                format!("{waits}; once it is removed, x shuts it down")
            }
            None => waits.to_owned(),
        };
        self.ui.say(format!("{statement}: {said}"));
    }
}
