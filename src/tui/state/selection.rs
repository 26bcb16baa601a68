//! What keys act on: the selected server, and the pane that has the focus.

use super::Pane;
use crate::raft::ids::NodeId;
use crate::sim::history::Moment;

#[derive(Clone, Copy, Debug)]
pub struct Selection {
    server: NodeId,
    follows_leader: bool,
    /// The server that was selected before the command that is now running.
    server_before_work: Option<NodeId>,
    /// The moment at which the user last selected a server by its number.
    chosen_at: Option<Moment>,
    focus: Pane,
    is_on_entry: bool,
    is_text_focused: bool,
}

impl Default for Selection {
    fn default() -> Self {
        Self {
            server: NodeId(1),
            follows_leader: true,
            server_before_work: None,
            chosen_at: None,
            focus: Pane::default(),
            is_on_entry: false,
            is_text_focused: true,
        }
    }
}

impl Selection {
    /// The selected server. It may not exist at this moment: [`View::selected`](crate::tui::view_model::View::selected)
    /// always does.
    pub fn server(&self) -> NodeId {
        self.server
    }

    /// Selects a server, and stops following the leader. Returns whether the server exists.
    pub fn select(&mut self, node: NodeId, node_count: usize) -> bool {
        let exists = node.0 > 0 && node.slot() < node_count;
        if exists {
            self.move_to(node);
            self.follows_leader = false;
        }
        exists
    }

    /// Selects a server without the user having chosen it, so a selection that follows the leader goes on doing so.
    pub fn move_to(&mut self, node: NodeId) {
        self.server = node;
        self.server_before_work = None;
    }

    /// Selects the leader, if there is one. A leader that is seen in the middle of a command is selected only while it leads,
    /// because it depends on the machine's speed whether any frame sees it.
    pub(crate) fn follow(&mut self, leader: Option<NodeId>, is_working: bool) {
        let fallback = self.server_before_work.unwrap_or(self.server);
        self.server = leader.unwrap_or(fallback);
        self.server_before_work = is_working.then_some(fallback);
    }

    pub(crate) fn chosen_at(&self) -> Option<Moment> {
        self.chosen_at
    }

    pub(crate) fn set_chosen_at(&mut self, moment: Moment) {
        self.chosen_at = Some(moment);
    }

    pub fn follows_leader(&self) -> bool {
        self.follows_leader
    }

    pub fn set_follows_leader(&mut self, follows_leader: bool) {
        self.follows_leader = follows_leader;
        self.server_before_work = None;
    }

    pub fn focused_pane(&self) -> Pane {
        self.focus
    }

    pub fn focus_pane(&mut self, pane: Pane) {
        self.focus = pane;
    }

    /// Whether the cursor of the logs is on an entry, and not on the whole server.
    pub fn is_on_entry(&self) -> bool {
        self.is_on_entry
    }

    pub fn set_on_entry(&mut self, is_on_entry: bool) {
        self.is_on_entry = is_on_entry;
    }

    /// Whether the play's text has the focus, if there is one. The focused pane gets it back afterwards.
    pub(crate) fn is_text_focused(&self) -> bool {
        self.is_text_focused
    }

    pub(crate) fn set_text_focused(&mut self, is_text_focused: bool) {
        self.is_text_focused = is_text_focused;
    }
}
