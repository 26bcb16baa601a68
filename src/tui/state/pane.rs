//! The names of the panes. What each one shows is in its [`PaneRow`](crate::tui::view_model::PaneRow).

use strum::EnumCount;

/// A region of the screen that shows one thing. Those that can have the focus come first, in Tab order, and
/// the overlays last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, EnumCount)]
pub enum Pane {
    /// The servers and their logs, one column per index.
    #[default]
    Logs,
    /// The list of messages in flight. It is on the screen only while it has the focus, or after `<`.
    Messages,
    /// The time diagram: who led when.
    Time,
    /// The state diagram of Figure 4.
    States,
    /// A summary of what the cluster is doing, and below it the events with their reasons.
    Now,
    /// The selected server in the terms of Figure 2.
    Server,
    /// Client requests, and the servers' stores.
    Store,
    /// The servers on a circle, with the links between them.
    Ring,
    /// The variables of Figure 2 that the rows do not show.
    Variables,
    /// The play's current text.
    Text,
    /// The questions of a role play.
    RolePlay,
    /// The answers about the logs that the user has entered.
    Answers,
    Alarm,
    /// Details of the selection, or the answers to a question about it.
    Details,
    Lessons,
    Invariants,
    Rules,
    Branches,
    Help,
    /// The action menu for the selected server, message or entry.
    Actions,
}

impl Pane {
    /// Whether this is a fixed pane, with its own area. The others are overlays, which share the reading column.
    pub(crate) fn is_fixed(self) -> bool {
        self < Self::Text
    }

    pub fn can_have_focus(self) -> bool {
        self < Self::Ring
    }
}
