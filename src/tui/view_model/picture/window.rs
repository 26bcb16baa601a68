//! Builds the picture that the window draws as rows: that of the run, adjusted to what the user is doing.

use super::Scope;
use crate::sim::cluster::NodeView;
use crate::tui::features::prompt::state::Prompt;
use crate::tui::toolkit::picture::{Notice, Picture, Row, Status};
use crate::tui::view_model::View;

impl<'a> View<'a> {
    pub fn window_picture(&self) -> Picture<'a> {
        let mut picture = self.picture(Scope::ROWS);
        // In a role play, the other servers are known only by their names.
        for server in self.cluster.nodes().map(NodeView::id).filter(|id| !self.sees(*id)) {
            let status = Status { role: None, condition: None, cut_off: None };
            picture.rows.insert(server.slot(), Row::new(server, server.to_string(), status));
        }
        if let Some(groups @ [_, _, ..]) = self.ui.prompt.get().map(Prompt::previewed_groups) {
            picture.network.sides = groups.to_vec();
            picture.network.sides.sort_by_key(|side| side.iter().next());
            picture.network.is_preview = true;
        }

        picture.notices.extend(self.split_vote().map(Notice::SplitVote));
        // The presenter view has no keys, so it marks the selection only once the user has chosen a server.
        if self.ui.display.presents()
            && self.ui.selection.chosen_at().is_none()
            && !self.ui.selection.is_on_entry()
        {
            picture.selection = None;
        }
        picture
    }
}
