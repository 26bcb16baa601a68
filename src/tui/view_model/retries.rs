//! Lost answers and retries: the answers that can be dropped, the command that is worth retrying, and the entries that
//! servers have skipped.

use super::View;
use crate::raft::log::Entry;
use crate::session::RequestRecord;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::retries::session_of_write;
use crate::tui::state::Pane;

/// A retry is still offered after this many newer requests. It takes one to see what a second execution undoes.
const NEWER_REQUESTS_MAX: u64 = 1;

impl<'a> View<'a> {
    /// Whether a server has skipped the write in one of its entries. Its session tells that only until the client's next
    /// command. After that the committed log does, as long as all rules were on.
    pub(crate) fn has_skipped(&self, node: NodeView<'_>, entry: Entry<'_>) -> bool {
        let checker = self.simulation.history().current_run().checker();
        session_of_write(node, entry).is_some_and(|(_, session)| {
            session.by < entry.index || (checker.has_guarantees() && checker.is_retry(entry.index))
        })
    }

    /// The requests whose answers have just been sent, or lost. They end the list of messages.
    pub(crate) fn answers_in_flight(&self) -> impl Iterator<Item = &'a RequestRecord> + use<'a> {
        let (cluster, is_shown) =
            (self.cluster, self.shows().answered_requests && !self.is_replay());
        self.simulation
            .requests()
            .iter()
            .filter(move |it| is_shown && it.has_answer_in_flight(cluster))
    }

    /// The request whose answer is under the cursor of the Messages pane, if that has the focus.
    pub(crate) fn focused_answer(&self) -> Option<&'a RequestRecord> {
        let cursor = self.ui.pane_cursor(Pane::Messages, self.message_count());
        let answer = self.answers_in_flight().nth(cursor.checked_sub(self.first_answer_row())?);
        answer.filter(|_| self.ui.selection.focused_pane() == Pane::Messages)
    }

    /// The command whose retry is offered. A play's pages say for themselves what to do.
    pub(crate) fn retry_on_offer(&self) -> Option<&'a RequestRecord> {
        let record = self.simulation.requests().last_in_doubt()?;
        let is_recent = record.id.0 + NEWER_REQUESTS_MAX >= self.cluster.last_request().0;
        (is_recent && !self.shows().has_own_pages && !self.is_replay()).then_some(record)
    }
}
