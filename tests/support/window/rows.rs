//! The rows of a test window, as facts and as placed parts. Neither depends on the signs that are painted.

use super::TestWindow;
use granary::ids::NodeId;
use granary::tui::cluster_panes::logs::placed_rows;
use granary::tui::toolkit::picture::Picture;
use granary::tui::toolkit::picture::placed::{Part, Placed, PlacedEntry};

impl TestWindow {
    /// What the next frame's rows are drawn from.
    pub fn picture(&mut self) -> Picture<'_> {
        self.layout();
        self.app.view().window_picture()
    }

    /// The rows as they are on the screen.
    #[track_caller]
    pub fn rows(&mut self) -> Placed {
        let layout = self.layout();
        let rows = placed_rows(&self.app.view(), &layout);
        rows.unwrap_or_else(|| panic!("no rows on:\n{}", self.shown()))
    }

    /// The text of one part of the rows. Texts that stand apart are joined by a space.
    #[track_caller]
    pub fn text_of(&mut self, part: Part) -> String {
        let mut text = String::new();
        let mut end = None;
        for label in self.rows().labels.iter().filter(|label| label.part == part) {
            if end != Some((label.area.x, label.area.y)) {
                text.push(' ');
            }
            text.push_str(&label.text);
            end = Some((label.area.right(), label.area.y));
        }
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// A server's role, its term, and any word in its timer's place: `LEADER 2 stale`.
    #[track_caller]
    pub fn status_of(&mut self, server: u64) -> String {
        let parts = [Part::Role, Part::Term, Part::Timer];
        let [role, term, timer] = parts.map(|part| self.text_of(part(NodeId(server))));
        let word = if timer.parse::<u64>().is_ok() { "" } else { &timer };
        format!("{role} {term} {word}").trim_end().to_owned()
    }

    #[track_caller]
    pub fn assert_status(&mut self, server: u64, status: &str) -> &mut Self {
        assert_eq!(self.status_of(server), status, "\n{}", self.shown());
        self
    }

    /// Asserts that the remarks on a server's row have these words.
    #[track_caller]
    pub fn sees_remark(&mut self, server: u64, words: &str) -> &mut Self {
        let remarks = self.text_of(Part::Remark(NodeId(server)));
        assert!(remarks.contains(words), "no `{words}` about s{server} on:\n{}", self.shown());
        self
    }

    /// A server's entries on the screen, from left to right.
    #[track_caller]
    pub fn entries_of(&mut self, server: u64) -> Vec<PlacedEntry> {
        self.rows().entries.into_iter().filter(|entry| entry.server == NodeId(server)).collect()
    }
}
