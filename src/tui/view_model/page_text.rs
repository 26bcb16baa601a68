//! Reads a play's prose. No other file looks for keywords in it.
//!
//! Teachers' plays rely on these keywords, so keep them, and list any new one in the manual's `teach.md`.

use super::View;
use crate::raft::ids::NodeId;
use crate::session::Page;
use crate::sim::play::names::node_word;
use crate::sim::play::pointing::{Pointer, PointingText};
use crate::tui::state::Pane;

/// Word prefixes that identify a page's topic.
const ELECTION_WORDS: [&str; 3] = ["vote", "elect", "term"];
#[rustfmt::skip]
const APPEND_WORDS: [&str; 13] = [
    "append", "heartbeat", "check", "accept", "reject", "match", "mismatch", "conflict", "delet", "repair", "nextindex",
    "prevlog", "highlight",
];

/// A text of the open play. Its words are private, so that only the queries below can search them.
#[derive(Clone, Copy)]
pub(super) struct PageText<'a>(&'a str);

impl<'a> PageText<'a> {
    /// The text on the screen, if the cluster is still at the moment that it describes.
    fn on_screen(view: &View<'a>) -> Option<Self> {
        if is_text_shown(view) {
            view.simulation.pages().text_for_current_moment().map(Self)
        } else {
            None
        }
    }

    /// The text that decides which messages and checks the panes stress. A question keeps the topic of the note before
    /// it, because new marks could give its answer away. The reply to a wrong guess has the topic of the answer.
    pub(super) fn topic(view: &View<'a>) -> Option<Self> {
        match view.simulation.page()? {
            Page::Question(_) => Self::on_screen(view).and(Self::before_question(view)),
            Page::Reply(_) if is_text_shown(view) => {
                view.simulation.pages().text_after_reply().map(Self)
            }
            _ => Self::on_screen(view),
        }
    }

    /// The note before the open question, if both are about the same moment.
    pub(super) fn before_question(view: &View<'a>) -> Option<Self> {
        view.simulation.pages().text_before_question().map(Self)
    }

    /// The current text, from the page before a question until its answer. It is empty at the question itself.
    pub(super) fn around_question(view: &View<'a>) -> Option<Self> {
        view.simulation.pages().text_around_question().map(Self)
    }

    /// The texts that the play has passed, without its questions.
    pub(super) fn past_notes(view: &View<'a>) -> impl Iterator<Item = Self> {
        view.simulation.narrator().past_notes().map(Self)
    }

    /// Whether `!` appears as a word of its own.
    pub(super) fn mentions_conflict_mark(self) -> bool {
        let punctuation = ['(', ')', '.', ',', ':', '?', '`', '"'];
        self.0.split(' ').any(|word| word.trim_matches(punctuation) == "!")
    }

    pub(super) fn mentions_split_vote(self) -> bool {
        self.0.contains("split vote")
    }

    pub(super) fn mentions_violation(self) -> bool {
        self.has_word_with_prefix(&["violat", "alarm"])
    }

    pub(super) fn mentions_refusal(self) -> bool {
        self.0.contains("refus") || self.0.contains("reject") || self.mentions_split_vote()
    }

    pub(super) fn mentions_heartbeats(self) -> bool {
        self.0.to_lowercase().contains("heartbeat")
    }

    pub(super) fn is_about_appends(self) -> bool {
        self.has_word_with_prefix(&APPEND_WORDS)
    }

    pub(super) fn is_about_election(self) -> bool {
        self.has_word_with_prefix(&ELECTION_WORDS)
    }

    fn has_word_with_prefix(self, prefixes: &[&str]) -> bool {
        let text = self.0.to_lowercase();
        let mut words = text.split(|character: char| !character.is_alphabetic());
        words.any(|word| prefixes.iter().any(|prefix| word.starts_with(prefix)))
    }

    /// The servers and entries that its phrases in square brackets refer to.
    pub(super) fn pointers(self, view: &View<'_>) -> Vec<Pointer> {
        PointingText::read(self.0, view.cluster.node_count() as u64).pointers
    }
}

fn is_text_shown(view: &View<'_>) -> bool {
    view.ui.top_pane() == Some(Pane::Text) && !view.shows_only_logs()
}

/// The pointers of the text on the screen. A question that has none inherits the entries of the preceding text.
pub(super) fn pointers(view: &View<'_>) -> Vec<Pointer> {
    let Some(text) = PageText::on_screen(view) else { return Vec::new() };
    let mut pointers = text.pointers(view);
    if pointers.is_empty()
        && let Some(note) = PageText::before_question(view)
    {
        let at_entries = note.pointers(view).into_iter().filter(|it| it.indexes.is_some());
        pointers.extend(at_entries.map(|it| Pointer { phrase: 0..0, tag: String::new(), ..it }));
    }
    pointers
}

/// The first word that is a server's name, whether or not the cluster has that server.
pub(crate) fn first_server_named(text: &str) -> Option<NodeId> {
    text.split(|character: char| !character.is_alphanumeric()).find_map(node_word)
}

/// The words that may name a rule. `majority` is a rule's name too, but in a text it is an ordinary word.
pub(crate) fn hyphenated_words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|character: char| !character.is_alphabetic() && character != '-');
    words.filter(|word| word.contains('-'))
}
