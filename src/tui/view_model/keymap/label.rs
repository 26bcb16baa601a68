//! The short label of a key, for the footer, the help and messages.

use crate::raft::ids::NodeId;
use crate::tui::view_model::View;

/// A word or two that say what a key does.
#[derive(Clone, Copy)]
pub enum Label {
    Always(&'static str),
    /// The first label, or the second one while the condition holds.
    Unless(&'static str, fn(&View<'_>) -> bool, &'static str),
    /// The usual label, and a function that words it for the footer. The function takes the server that the key acts on.
    Worded(&'static str, fn(&View<'_>, Option<NodeId>) -> String),
}

impl Label {
    /// The label in the current state.
    pub fn at(self, view: &View<'_>) -> &'static str {
        match self {
            Self::Unless(_, condition, alternative) if condition(view) => alternative,
            _ => self.usual(),
        }
    }

    /// The default label, regardless of state.
    pub fn usual(self) -> &'static str {
        match self {
            Self::Always(label) | Self::Unless(label, ..) | Self::Worded(label, _) => label,
        }
    }

    /// The label in the footer. Only a [`Self::Worded`] label names the server.
    pub(crate) fn in_footer(self, view: &View<'_>, server: Option<NodeId>) -> String {
        match self {
            Self::Worded(_, word) => word(view, server),
            _ => self.at(view).to_owned(),
        }
    }
}

pub(crate) const CRASH: Label = Label::Worded("crash", |view, server| {
    let label = with_server("crash", server);
    if view.task_allows("restart") { label } else { label + " for good" }
});

pub(crate) const RESTART: Label =
    Label::Worded("restart", |_, server| with_server("restart", server));

fn with_server(verb: &str, server: Option<NodeId>) -> String {
    server.map_or_else(|| verb.to_owned(), |server| format!("{verb} {server}"))
}
