//! The file that the run was last saved to, and the save that the event loop is about to write.

use crate::session::saved::hand_in::Standing;
use crate::session::saved::saving::SavedExtent;
use crate::session::simulation::RunAhead;
use crate::sim::history::Moment;

#[derive(Clone, Debug, Default)]
pub(crate) struct SavingState {
    /// Changes only when a save has succeeded.
    pub(super) file: Option<SavedFile>,
    pub(super) preparing: Option<Box<PreparingSave>>,
    pub(super) pending: Option<PendingSave>,
}

/// A save that waits for a copy to run the rest of the open play. The run itself must not change meanwhile.
#[derive(Clone, Debug)]
pub(super) struct PreparingSave {
    pub(super) name: String,
    pub(super) overwrite: bool,
    pub(super) end: RunAhead,
}

#[derive(Clone, Debug)]
pub(super) struct SavedFile {
    pub(super) name: String,
    /// The last moment that the file holds. `None` for a hand-in, which holds only the student's own steps.
    pub(super) end: Option<Moment>,
    /// `None` for a hand-in, and once another run has overwritten the file.
    pub(super) extent: Option<SavedExtent>,
}

#[derive(Clone, Debug)]
pub(super) enum PendingSave {
    Run(SavedExtent),
    HandIn(PendingHandIn),
}

impl SavingState {
    pub(crate) fn is_preparing(&self) -> bool {
        self.preparing.is_some()
    }

    /// The name of the file that the run was last saved to, and whether that file ends at this moment.
    pub(crate) fn last_file(&self, end: Moment) -> Option<(&str, bool)> {
        self.file.as_ref().map(|file| (file.name.as_str(), file.end == Some(end)))
    }

    /// The name of the saved file, if it opens at this moment.
    pub(crate) fn into_file_opening_at(self, moment: Moment) -> Option<String> {
        let file = self.file?;
        let extent = file.extent?;
        (extent.moment == moment && extent.next_line.is_none()).then_some(file.name)
    }

    /// The next name to try if a hand-in is being written, and a file of this name has other work.
    pub(crate) fn name_after(&self, existing_name: &str) -> Option<String> {
        let Some(PendingSave::HandIn(hand_in)) = &self.pending else { return None };
        hand_in.names.iter().skip_while(|name| *name != existing_name).nth(1).cloned()
    }
}

/// A hand-in that the event loop is about to write.
#[derive(Clone, Debug)]
pub(super) struct PendingHandIn {
    /// What the student has typed.
    pub(super) input: String,
    /// The files to try, in order. There is at least one.
    pub(super) names: Vec<String>,
    pub(super) standing: Standing,
}
