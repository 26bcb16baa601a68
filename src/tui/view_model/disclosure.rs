//! Decides what the panes may show, so that they need not know about lessons, questions or role play.
//!
//! Most things are left out because they would give away the answer to a question. Keywords in a note can bring a mark
//! back: see [`super::page_text`]. The words of a question and of its choices never do.

use super::View;
use super::page_text::PageText;
use crate::raft::ids::NodeId;

use crate::session::Page;
use crate::sim::cluster::event::EventId;

/// What the panes may show in a frame. Get it from [`View::shows`].
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "each is shown or left out independently")]
pub(crate) struct Disclosure {
    /// If set, only what this server knows is shown.
    pub(crate) viewpoint: Option<NodeId>,
    /// Words that interpret the state: whom a server follows, `2 of 5 votes`, what a request waits for.
    pub(crate) explanations: bool,
    /// How many votes or copies are needed, and the reports on an RPC, which include that number.
    pub(crate) majority: bool,
    /// The reasons in the Now pane that say what a server needs.
    pub(crate) requirements: bool,
    /// The summary's description of the situation, and the keys that it offers.
    pub(crate) advice: bool,
    /// The words "split vote".
    pub(crate) split_vote: bool,
    /// The top line's alarm, which reveals that something goes wrong.
    pub(crate) violations: bool,
    /// Which election timer runs out first.
    pub(crate) first_timer: bool,
    /// The `!` on conflicting entries, which reveals that they will be overwritten.
    pub(crate) conflict_marks: bool,
    /// The consistency check that an append in flight will cause, which reveals that a log needs repair.
    pub(crate) next_check: bool,
    /// The steps of a log repair: its checks, and the remark on the leader's `nextIndex`.
    pub(crate) repair_steps: bool,
    /// Pending checks. A running clock replaces them too quickly to be read.
    pub(crate) brief_details: bool,
    /// The log editor's verdict on the logs.
    pub(crate) log_verdict: bool,
    /// Requests that have been answered, on the client line.
    pub(crate) answered_requests: bool,
    /// A word on routine heartbeats, instead of only a symbol.
    pub(crate) heartbeat_labels: bool,
    /// The open play has its own pages, which explain what happens and get more room.
    pub(crate) has_own_pages: bool,
    /// A sentence on a consistency check that Now does not report. A play's pages explain their own.
    pub(crate) unreported_checks: bool,
    /// The presenter view's line of keys that lead to a log repair.
    pub(crate) repair_keys: bool,
    /// The mark on the selected server.
    pub(crate) selection: bool,
    /// Hints that the zoom would show more of the logs.
    pub(crate) zoom_hints: bool,
    /// Events up to this one are a play's setup. They are not highlighted, and are listed only on request.
    pub(crate) events_after: EventId,
    /// Entries that were deleted up to this event are not shown. In a practice problem, a deletion that sets up one question
    /// could be the answer to the next.
    pub(crate) deletions_after: EventId,
    /// The yes or no of a reply. A yes is hidden too, or every reply without a verdict would be known to be a no.
    pub(crate) verdicts: bool,
}

impl Disclosure {
    /// Must not call [`View::shows`], even indirectly, because that would recurse forever.
    fn of(view: &View<'_>) -> Self {
        let View { simulation, ui, preferences, frame, .. } = *view;
        let narrator = simulation.narrator();
        let viewpoint = view.viewpoint();
        let sees_all = viewpoint.is_none();
        let explanations = !view.hides_answers;
        let is_answer_pending = simulation.pages().is_answer_pending();
        let majority = explanations && !is_answer_pending && !simulation.pages().is_question_next();
        let around_question = PageText::around_question(view);
        let before_question = PageText::before_question(view);
        // A saved run looks as it did live, even if it has notes.
        let has_texts = narrator.has_own_pages();
        // A lecture does not cover repairs, and its pages are designed for the room that they have.
        let is_lecture = frame.play_needs().is_lecture;
        Self {
            viewpoint,
            explanations,
            majority,
            requirements: !is_answer_pending,
            advice: majority && simulation.attempt().is_none() && !ui.lesson.has_answered(),
            split_vote: explanations && around_question.is_none_or(PageText::mentions_split_vote),
            violations: around_question.is_none_or(PageText::mentions_violation),
            first_timer: explanations && around_question.is_none(),
            conflict_marks: sees_all
                && around_question.is_none_or(|text| keeps_conflict_marks(view, text)),
            // A check that was visible during the preceding note stays, because the question may refer to it.
            next_check: sees_all && (explanations || before_question.is_some()),
            repair_steps: !is_lecture,
            brief_details: !ui.clock.is_running(),
            log_verdict: majority && !preferences.hides_log_answers,
            // A request's outcome could be mistaken for the answer to the question.
            answered_requests: !matches!(simulation.page(), Some(Page::Question(_))),
            heartbeat_labels: !sees_all
                || PageText::topic(view).is_some_and(PageText::mentions_heartbeats),
            has_own_pages: has_texts,
            unreported_checks: !has_texts,
            repair_keys: !has_texts
                && ui.display.medium().has_keys()
                && !simulation.narrator().is_in_saved_run(),
            selection: ui.display.medium().slide().is_none(),
            zoom_hints: !is_lecture && (ui.display.medium().has_keys() || !ui.display.presents()),
            events_after: narrator.last_setup_event(),
            deletions_after: simulation.pages().last_secret_event().unwrap_or_default(),
            // The played server must be able to read the message that it gets.
            verdicts: explanations
                || !sees_all
                || before_question.is_some_and(PageText::mentions_refusal),
        }
    }

    /// What a heading says in place of contents that need [`Self::explanations`]. `None` if they are shown.
    pub(crate) fn placeholder(self) -> Option<&'static str> {
        let text = if self.viewpoint.is_some() { "hidden from you" } else { "after your answer" };
        (!self.explanations).then_some(text)
    }
}

/// Whether a text around a question keeps the `!`. A play that has explained the mark also keeps it during a repair,
/// which would otherwise look finished.
fn keeps_conflict_marks(view: &View<'_>, text: PageText<'_>) -> bool {
    text.mentions_conflict_mark()
        || (view.server_in_repair().is_some()
            && PageText::past_notes(view).any(PageText::mentions_conflict_mark))
}

impl View<'_> {
    /// What the panes may show.
    #[inline]
    pub(crate) fn shows(&self) -> Disclosure {
        *self.disclosure.get_or_init(|| Disclosure::of(self))
    }

    fn viewpoint(&self) -> Option<NodeId> {
        self.playing_as.map(|role_play| role_play.server)
    }

    /// Whether an answer may be called stale. No single server knows that, and the mark could give away a lesson's answer.
    pub(crate) fn judges_answers(&self) -> bool {
        self.shows().explanations && self.shows().viewpoint.is_none()
    }
}
