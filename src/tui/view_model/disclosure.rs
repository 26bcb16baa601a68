//! Decides what the panes leave out, because it would give away the answer to a question.
//!
//! Keywords in a note can bring a mark back. The words of a question and of its choices never do.

use super::View;
use super::prose::Prose;
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::cluster::event::MessageSummary;

impl View<'_> {
    pub(crate) fn is_about_heartbeats(&self) -> bool {
        Prose::topic(self).is_some_and(Prose::mentions_heartbeats)
    }

    /// Whether the log editor leaves out its verdict.
    pub(crate) fn hides_log_verdict(&self) -> bool {
        self.ui.preferences.hides_log_answers || self.hides_majority()
    }

    /// Whether to leave out how many votes or copies are needed, because a question may ask for that.
    pub(crate) fn hides_majority(&self) -> bool {
        self.hides_answers
            || self.simulation.is_question_next()
            || self.simulation.is_answer_pending()
    }

    /// Whether to hide the `!` that marks conflicting entries. The mark reveals which entries will be overwritten, so
    /// around a quiz question it is drawn only if a note mentions `!`. A play that has explained the mark also keeps it
    /// during a repair, which would otherwise look finished. In role play, the played server cannot know of a conflict.
    pub(crate) fn hides_conflicts(&self) -> bool {
        let is_explained_repair = || {
            self.server_in_repair().is_some()
                && Prose::past_notes(self).any(Prose::mentions_conflict_mark)
        };
        let text = Prose::around_question(self);
        self.playing_as.is_some()
            || text.is_some_and(|text| !text.mentions_conflict_mark() && !is_explained_repair())
    }

    /// Whether to hide the yes or no of a vote reply, or the no of another reply. It could answer the open question, unless
    /// the note before the question already speaks of a refusal.
    pub(crate) fn hides_verdict(&self, flight: &InFlight) -> bool {
        let envelope = &flight.envelope;
        let is_verdict =
            matches!(envelope.message.kind(), MessageKind::VoteReply | MessageKind::PreVoteReply)
                || MessageSummary::of(envelope).is_yes() == Some(false);
        is_verdict
            && self.hides_answers
            && self.playing_as.is_none()
            && !Prose::before_question(self).is_some_and(Prose::mentions_refusal)
    }

    /// Whether to hide the upcoming consistency check of an append in flight. Its mark reveals that a log needs repair,
    /// which a question may be asking. A mark that was visible during the preceding text stays, because the question
    /// may refer to it.
    pub(crate) fn hides_next_check(&self) -> bool {
        self.playing_as.is_some() || (self.hides_answers && Prose::before_question(self).is_none())
    }

    /// What the heading of a pane says while its contents would give an answer away.
    pub(crate) fn hiding_notice(&self) -> Option<&'static str> {
        let notice =
            if self.playing_as.is_some() { "hidden from you" } else { "after your answer" };
        self.hides_answers.then_some(notice)
    }
}
