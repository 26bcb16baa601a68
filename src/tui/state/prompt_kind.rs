//! The kinds of prompt. The released [`PromptKind`] cannot grow, so the window uses [`LineKind`].

use crate::tui::parsers::groups;

/// The kind of line that a prompt asks for. `features/prompt` interprets each kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum LineKind {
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

impl LineKind {
    /// The label before the text, with an example that fits a cluster of this size.
    pub(crate) fn label_for(self, cluster_size: u64) -> String {
        match self {
            Self::Groups if cluster_size < 2 => "groups: ".to_owned(),
            Self::Groups => format!("groups, such as {}: ", groups::example(cluster_size)),
            _ => self.label().to_owned(),
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Command => ":",
            Self::Client => "client> ",
            Self::Groups => "groups, such as 12|345: ",
            Self::Search => "/",
            Self::Mark => "name of this moment (optional): ",
            Self::GoTo => "go to (a name or a tick): ",
            Self::Save => "save as: ",
            Self::Student => "save your hand-in; your name: ",
        }
    }

    /// The kind that other programs see.
    pub(super) fn released(self) -> PromptKind {
        match self {
            Self::Command | Self::Client => PromptKind::Verb,
            Self::Groups => PromptKind::Groups,
            Self::Search => PromptKind::Search,
            Self::Mark => PromptKind::Mark,
            Self::GoTo => PromptKind::GoTo,
            Self::Save => PromptKind::Save,
            Self::Student => PromptKind::Student,
        }
    }
}

/// The kind of input that a prompt asks for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum PromptKind {
    /// A statement of the play language, or a verb of the window.
    Verb,
    /// Groups of nodes, such as `12|345`.
    Groups,
    Search,
    Mark,
    /// A named moment, or a tick.
    GoTo,
    /// The file to save the run as.
    Save,
    /// The student's name, for a hand-in.
    Student,
}

impl PromptKind {
    /// The label before the text.
    pub fn lead(self) -> &'static str {
        self.current().label()
    }

    /// Converts to the type that the window uses internally.
    pub(crate) fn current(self) -> LineKind {
        match self {
            Self::Verb => LineKind::Command,
            Self::Groups => LineKind::Groups,
            Self::Search => LineKind::Search,
            Self::Mark => LineKind::Mark,
            Self::GoTo => LineKind::GoTo,
            Self::Save => LineKind::Save,
            Self::Student => LineKind::Student,
        }
    }
}
