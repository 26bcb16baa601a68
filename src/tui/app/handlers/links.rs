//! What a copied link or command opens, and what it leaves out.

use crate::session::Page;
use crate::session::course::page_link;
use crate::tui::state::App;

impl App {
    /// In a web page, the text of a link that opens the play at its current page.
    pub(super) fn page_link(&self) -> Option<String> {
        page_link::text(&self.simulation).filter(|_| self.ui.preferences.in_browser)
    }

    pub(super) fn link_target(&self) -> &'static str {
        let is_between_pages = self.simulation.page().is_some_and(Page::is_animation);
        if is_between_pages && self.page_link().is_some() {
            "the page before this"
        } else {
            "this moment"
        }
    }

    /// A suffix for the status message, if what was copied will not restore the task or the page.
    pub(crate) fn copy_caveat(&self) -> &'static str {
        if self.page_link().is_some() {
            ""
        } else if self.simulation.attempt().is_some() {
            ", without the task"
        } else if self.ui.preferences.in_browser && self.simulation.is_at_text() {
            ", without the page"
        } else {
            ""
        }
    }
}
