//! Key modes: the contexts in which keys are looked up.

use super::Pane;

/// A context in which keys are looked up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Mode {
    /// Always active, below all other modes.
    Everywhere,
    Panes,
    /// The panes, while the open play has texts.
    Play,
    /// The panes, while following server processes and looking at a moment other than their present.
    Away,
    /// A play's text has the focus.
    Text,
    /// A question is shown and waits for an answer.
    Question,
    /// A question waits for an answer, even if its text is closed.
    Unanswered,
    /// No question is open, but the answer letters must not have their usual meaning.
    Answered,
    /// The student is working on a task.
    Task,
    /// The details of a message in flight are open.
    Message,
    /// The last key has found a match in a pane.
    Search,
    /// A list is open, such as the lessons or the rules.
    List,
    /// One particular overlay.
    Of(Pane),
    Prompt,
    /// The editor for logs is open.
    Editor,
}
