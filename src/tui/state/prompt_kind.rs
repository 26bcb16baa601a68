//! The kinds of prompt.

use crate::tui::parsers::groups;

/// The kind of line that a prompt asks for. `features/prompt` interprets each kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PromptKind {
    /// Statements of the play language, or a command of the window.
    Command,
    /// A command for the key-value store.
    Client,
    Groups,
    Search,
    Mark,
    GoTo,
    Save,
    Student,
}

impl PromptKind {
    /// The label before the text, with an example that fits a cluster of this size.
    pub(crate) fn label(self, cluster_size: u64) -> String {
        match self {
            Self::Command => ":".to_owned(),
            Self::Client => "client> ".to_owned(),
            Self::Groups if cluster_size < 2 => "groups: ".to_owned(),
            Self::Groups => format!("groups, such as {}: ", groups::example(cluster_size)),
            Self::Search => "/".to_owned(),
            Self::Mark => "name of this moment (optional): ".to_owned(),
            Self::GoTo => "go to (a name or a tick): ".to_owned(),
            Self::Save => "save as: ".to_owned(),
            Self::Student => "save your hand-in; your name: ".to_owned(),
        }
    }
}
