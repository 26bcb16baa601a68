//! Wording of a row in the Why pane: one sentence for a server's step, and the reason for its most important part.
//!
//! Only the obvious is left out, and a refusal has its reason in the sentence itself. If the sentence does not fit, the
//! clauses use their brief forms, and the pane wraps the result.

use super::words::first_that_fits;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Event;
use crate::raft::node::event::words::{Actor, Wording, count, nodes};
use crate::raft::node::event::{AppendDenial, CampaignCause};
use crate::raft::text::join_with;
use crate::session::feed::retries::is_lasting_loss;
use crate::sim::check::{Invariant, has_too_few_votes};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::reason_form::ReasonForm;
use crate::sim::cluster::event::{EventId, Fact, Outcome, UnknownReason};
use crate::sim::explain::wording::disk_write::DiskWrite;
use crate::sim::explain::wording::names::request_name;
use crate::sim::explain::wording::{
    Circumstances, Description, ShortReason, describe, explain_in, loss_reason,
};
use crate::sim::explain::{Explanation, has_obvious_reason, is_ignored_reply};
use crate::tui::feed::digest::{has_event, is_rejection};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::recurrence::Extension;
use crate::tui::feed::rejections::{RejectionCount, count_rejections};
use crate::tui::feed::rows::{FeedRow, leaves_client};
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;
use crate::tui::view_model::deletions::Deletion;
use crate::tui::view_model::log_check::describe_back_off;
use std::fmt::Write;

/// The most unanswered requests that a row lists by their commands.
const COMMANDS_NAMED_MAX: usize = 8;
/// The actors that a reason need not name.
const USERS: [Actor; 2] = [Actor::You, Actor::Person];

/// The wording of one row.
pub struct StepWords<'a> {
    /// The row's sentence: `s4 s5 append #6 and commit #5`.
    pub what: String,
    view: &'a View<'a>,
    /// The run in which the step happened, which is a copy for a prediction.
    run: &'a dyn Circumstances,
    row: &'a FeedRow,
    /// The first event of the row's step.
    first: &'a ClusterEvent,
    /// The clauses of [`Self::what`], if the row is a server's step.
    clauses: Vec<Clause<'a>>,
}

/// A reason and the section of the paper that it cites. They are separate, so that the citation survives if the reason
/// is truncated.
#[derive(Default)]
pub(crate) struct CitedReason {
    text: String,
    section: Option<&'static str>,
    /// Whether it says what a server needs, such as a number of votes.
    pub(crate) states_requirement: bool,
    /// Lets the Why pane leave out "because you asked for it".
    form: ReasonForm,
}

impl CitedReason {
    fn plain(text: String) -> Self {
        Self::citing(text, None)
    }

    fn citing(text: String, section: Option<&'static str>) -> Self {
        Self { text, section, ..Self::default() }
    }

    /// ` (§5.3)`, or nothing.
    pub(crate) fn citation(&self) -> String {
        self.section.map_or(String::new(), |section| format!(" ({section})"))
    }

    pub(crate) fn full_text(&self) -> String {
        format!("{}{}", self.text, self.citation())
    }
}

/// One part of a step.
struct Clause<'a> {
    event: &'a ClusterEvent,
    /// The event's index within the step.
    index: usize,
    explanation: Explanation,
    text: String,
    /// The form of `text` for a sentence that does not fit on its line.
    brief: String,
    importance: Importance,
    /// Set if the event is a refusal, and the sentence has to give its reason.
    refusal: Option<ShortReason>,
    /// Whether the Now pane gives the event's reason.
    is_explained: bool,
}

/// The importance of an event within its step, lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// The event only leads up to the rest of the step.
    Preliminary,
    Ordinary,
    TurningPoint,
    Deletion,
    RuleOff,
}

impl<'a> StepWords<'a> {
    /// Words a row whose step has these events (at least one), for lines of `width` columns.
    pub fn of(view: &'a View<'a>, row: &'a FeedRow, step: &[&'a ClusterEvent], width: u16) -> Self {
        Self::new(view, view.simulation, row, step, width, &[])
    }

    /// Like [`Self::of`], but without the reasons that the Now pane gives in the same frame.
    pub(crate) fn beside_now_pane(
        view: &'a View<'a>,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
    ) -> Self {
        Self::new(view, view.simulation, row, step, width, &explained_in_now_pane(view, row, step))
    }

    /// Leaves out the reasons for the `explained` events.
    pub(crate) fn new(
        view: &'a View<'a>,
        run: &'a dyn Circumstances,
        row: &'a FeedRow,
        step: &[&'a ClusterEvent],
        width: u16,
        explained: &[EventId],
    ) -> Self {
        let first = step[0];
        let without_clauses = |what| Self { what, view, run, row, first, clauses: Vec::new() };
        if let Some(invariant) = row.alarm {
            return without_clauses(format!("{} {}", view.theme.signs.no, invariant.row().word));
        }
        if is_delay_series(row, first)
            && let Some(text) = describe_delays(view, row)
        {
            return without_clauses(text);
        }
        let repeat_note = if row.count == 1 || is_rejection_series(view, row, first) {
            String::new()
        } else if hides_retries(view, first) {
            " (repeatedly)".to_owned()
        } else {
            format!(" ({} times)", row.count)
        };
        if let Fact::Lost { from, kind, .. } = first.fact {
            let to: NodeSet = receivers(view, row, first).into_iter().collect();
            return without_clauses(format!(
                "{from}'s {} to {} is lost{repeat_note}",
                kind.name(),
                nodes(to)
            ));
        }
        let subject = subject(view, row, first);
        let free_width = width.saturating_sub(columns(&subject) + columns(&repeat_note));
        if leaves_client(first) && step.len() > 1 {
            let requests = request_names(view, step);
            let clients = [format!("the clients of {requests}"), format!("{} clients", step.len())];
            let wordings = clients.map(|it| format!("{subject}leaves {it} without an answer"));
            return without_clauses(first_that_fits(wordings, width));
        }
        let mut clauses = step_clauses(view, run, row, step, explained);
        shorten_to_fit(&mut clauses, free_width);
        let what = format!("{subject}{}{repeat_note}", join_clauses(&clauses));
        Self { what, view, run, row, first, clauses }
    }

    /// Returns the line below the row in the Why pane: the reason, if it adds a fact, or the leader's next move after a
    /// rejection.
    pub(crate) fn second_line(&self) -> Option<CitedReason> {
        // The delays may have different causes, so none is shown.
        if is_delay_series(self.row, self.first) {
            return None;
        }
        // An event that is due to a rule being off always shows its reason.
        let Some(main) = self.main_clause().filter(|clause| clause.event.off.is_none()) else {
            return Some(self.cited_reason());
        };
        let event = main.event;
        if let Some(deletion) = Deletion::by_event(self.view.simulation, event) {
            if main.is_explained {
                let verb = if deletion.is_single() { "was" } else { "were" };
                let text = format!("{} {verb} never committed", deletion.range());
                return deletion.was_never_committed().then(|| CitedReason::plain(text));
            }
            return Some(self.deletion_reason(main, deletion));
        }
        if let Fact::Written { .. } = event.fact
            && let Some(server) = self.server_with_stalled_disk()
        {
            return Some(CitedReason::plain(format!("but {server}'s disk does not sync")));
        }
        let cited = |text| CitedReason::citing(text, main.explanation.section());
        match event.fact {
            Fact::Node(Event::AppendRefused {
                from,
                prev,
                why: AppendDenial::TooShort { .. } | AppendDenial::Conflict { .. },
                ..
            }) if self.row.others.is_empty()
                && self.view.shows().explanations
                && !has_changed_role(self.view, from, event) =>
            {
                let follower = event.node?;
                let next_try = self
                    .view
                    .repair_checks()
                    .and_then(|checks| checks.describe_next_attempt(self.view, follower, prev))
                    .or_else(|| describe_back_off(self.view, from, follower, prev.index))?;
                Some(cited(next_try))
            }
            _ if main.is_explained || has_obvious_reason(event) => None,
            _ if main.refusal.as_ref().is_some_and(|reason| reason.is_complete) => None,
            Fact::Node(Event::Leader { votes, members, .. })
                if were_all_rules_on(self.view, event) =>
            {
                let text = format!("because {} of {members} votes is a majority", votes.len());
                Some(CitedReason::citing(text, Some("§5.2")))
            }
            Fact::Asked { .. } | Fact::Node(Event::Leader { .. }) => None,
            // With a rule off, a reply may not wait for the disk.
            Fact::Written { .. } if were_all_rules_on(self.view, event) => {
                match DiskWrite::of(event, self.run, Wording::ONE) {
                    Some(DiskWrite { delays_reply: true, due, .. }) => {
                        Some(CitedReason::plain(format!(
                            "and cannot reply before that write finishes, which is due at tick {due}"
                        )))
                    }
                    _ => Some(self.cited_reason()),
                }
            }
            // The user already knows who pressed the key.
            Fact::Node(Event::Campaign { why: CampaignCause::Asked, .. })
                if USERS.contains(&self.view.simulation.actor(event)) =>
            {
                None
            }
            _ => match main.refusal.as_ref().and_then(|reason| reason.evidence.as_ref()) {
                // Do not repeat the part of the reason that is in the row.
                Some(evidence) if self.has_common_reason(main) => Some(cited(evidence.clone())),
                _ => {
                    let reason = self.cited_reason();
                    let text = reason.form.without_cause(reason.text)?;
                    Some(CitedReason { text, form: ReasonForm::Own, ..reason })
                }
            },
        }
    }

    /// One of the row's servers whose writes wait for a disk that does not sync.
    fn server_with_stalled_disk(&self) -> Option<NodeId> {
        let others = self.row.others.iter().filter_map(|it| self.view.simulation.feed().get(*it));
        std::iter::once(self.first).chain(others).find_map(|event| {
            let Fact::Written { save, .. } = event.fact else { return None };
            let node = self.view.cluster.node(event.node?)?;
            (!node.syncs() && node.is_save_pending(save)).then(|| node.id())
        })
    }

    fn deletion_reason(&self, clause: &Clause<'_>, deletion: Deletion<'_>) -> CitedReason {
        let Clause { event, explanation, .. } = clause;
        if !matches!(event.fact, Fact::Node(Event::Truncated { .. })) {
            return CitedReason::plain(deletion.reason());
        }
        if !deletion.was_never_committed() {
            return self.cited_reason();
        }
        let text = format!("{}, and was never committed", explanation.because);
        CitedReason::citing(text, explanation.section())
    }

    /// The clause that the reason is about.
    fn main_clause(&self) -> Option<&Clause<'a>> {
        self.clauses.iter().max_by_key(|clause| clause.importance)
    }

    /// Whether a clause has the same reason on all of the row's servers.
    fn has_common_reason(&self, clause: &Clause<'_>) -> bool {
        counterparts(self.view, self.row, clause.index)
            .all(|other| other.explanation.because == clause.explanation.because)
    }

    /// `because ...`, with the section of the paper.
    pub fn reason(&self) -> String {
        self.cited_reason().full_text()
    }

    fn cited_reason(&self) -> CitedReason {
        let Self { view, row, first, .. } = *self;
        if let Some(invariant) = row.alarm {
            let mut violations = view.simulation.violations().iter();
            let violation = violations
                .find(|violation| violation.event == first.id && violation.invariant == invariant);
            let text = violation.map(|violation| format!("because {violation}"));
            let states_requirement =
                invariant == Invariant::ElectedByQuorum && has_too_few_votes(first);
            return CitedReason {
                states_requirement,
                ..CitedReason::plain(text.unwrap_or_default())
            };
        }
        if let Fact::Lost { .. } = first.fact {
            let to = receivers(view, row, first).into_iter().collect();
            let because = loss_reason(first, self.run, to);
            let note =
                if hides_retries(view, first) { "; lost retries are not listed" } else { "" };
            return CitedReason::plain(format!("because {because}{note}"));
        }
        if let Fact::Answered { outcome: Outcome::Unknown(why), .. } = first.fact
            && row.events > 1
        {
            let verb = if why == UnknownReason::Crashed { "crashed" } else { "stepped down" };
            let requests = request_names(view, &events_of(view, row));
            return CitedReason::plain(format!(
                "because it {verb} before it could answer {requests}, so the clients do not know what became of them"
            ));
        }
        let Some(main) = self.main_clause() else { return CitedReason::default() };
        if !self.has_common_reason(main) {
            let explanation = explain_in(self.run, main.event);
            // The servers' reasons differ, so name the server whose reason this is.
            let brief = Explanation { what: explanation.brief.clone(), ..explanation };
            let text = format!("{} {}", brief.sentence(), brief.reason());
            let states_requirement = brief.states_requirement(main.event, Wording::ONE);
            return CitedReason {
                states_requirement,
                ..CitedReason::citing(text, brief.section())
            };
        }
        let explanation = &main.explanation;
        let section = explanation.section();
        let states_requirement = explanation.states_requirement(main.event, row.wording());
        // An answer to a client is a consequence of the main clause, so the same reason covers both.
        let mut later_clauses = self.clauses.iter().filter(|clause| clause.index > main.index);
        if later_clauses.all(|clause| matches!(clause.event.fact, Fact::Answered { .. })) {
            let form = view.simulation.form_of_user_reason(main.event);
            return CitedReason { text: explanation.reason(), section, states_requirement, form };
        }
        // Repeat the main clause, or the reason would seem to explain the last one. A deletion's reason is unambiguous.
        let text = match main.event.fact {
            Fact::Node(Event::Truncated { .. }) if !explanation.has_although => {
                explanation.because.clone()
            }
            _ => format!("{} {} {}", row.wording().it, main.brief, explanation.reason()),
        };
        CitedReason { states_requirement, ..CitedReason::citing(text, section) }
    }
}

/// The row's servers, followed by a space: `s1 and s2 `, `s1 s2 s3 `. Empty if it has none.
fn subject(view: &View<'_>, row: &FeedRow, first: &ClusterEvent) -> String {
    let feed = view.simulation.feed();
    let mut servers: Vec<_> = first.node.into_iter().collect();
    servers.extend(row.others.iter().filter_map(|&position| feed.get(position)?.node));
    servers.sort_unstable();
    if let [a, b] = servers[..] {
        return format!("{a} and {b} ");
    }
    let mut names = String::new();
    for server in servers {
        let _ = write!(names, "{server} ");
    }
    names
}

/// The requests that these events answer: `x=5, y=6 and 3 more`.
fn request_names(view: &View<'_>, answers: &[&ClusterEvent]) -> String {
    // Only the newest requests are still on record.
    let more = answers.len().saturating_sub(COMMANDS_NAMED_MAX);
    let names = answers[more..].iter().filter_map(|event| match event.fact {
        Fact::Answered { request, .. } => Some(request_name(view.simulation, request)),
        _ => None,
    });
    join_with("and", names.chain((more > 0).then(|| format!("{more} more"))))
}

/// The events of a row whose reason is in the Now pane's report on the last RPC. A row that stands for several servers
/// keeps its reason, and so does every row once the user has moved the cursor.
fn explained_in_now_pane(view: &View<'_>, row: &FeedRow, step: &[&ClusterEvent]) -> Vec<EventId> {
    let Some(report) = view.stepped_rpc().filter(|_| view.ui.follows_newest) else {
        return Vec::new();
    };
    let is_explained = |event: &&&ClusterEvent| {
        let is_check = match event.fact {
            Fact::Node(Event::VoteGranted { to, .. }) => Some(to) != event.node,
            Fact::Node(
                Event::AppendRefused { .. } | Event::VoteDenied { .. } | Event::Truncated { .. },
            ) => true,
            _ => false,
        };
        is_check && event.off.is_none() && report.events.iter().any(|it| it.id == event.id)
    };
    let events: Vec<_> = step.iter().filter(is_explained).map(|event| event.id).collect();
    let is_shown = !events.is_empty()
        && row.others.is_empty()
        && report.delivered.is_some()
        && view.shows_rpc_outcome();
    if is_shown { events } else { Vec::new() }
}

fn step_clauses<'a>(
    view: &View<'_>,
    run: &dyn Circumstances,
    row: &FeedRow,
    step: &[&'a ClusterEvent],
    explained: &[EventId],
) -> Vec<Clause<'a>> {
    let step_has = |predicate: fn(&Event) -> bool| {
        step.iter().any(|event| matches!(&event.fact, Fact::Node(event) if predicate(event)))
    };
    let adopts_term = step_has(|event| matches!(event, Event::TermAdopted { .. }));
    let is_campaign = step_has(|event| matches!(event, Event::Campaign { .. }));
    let mut clauses = Vec::with_capacity(step.len());
    for (index, &event) in step.iter().enumerate() {
        let is_explained = explained.contains(&event.id);
        let Description { explanation, detail, refusal, is_deletion } =
            describe(event, run, row.wording());
        let is_common = |detail: &String| {
            counterparts(view, row, index).all(|other| other.detail.as_ref() == Some(detail))
        };
        let detail = detail.filter(is_common);
        let ending = detail.as_deref().or_else(|| first_use_citation(view, event));
        let [mut text, brief] = match event.fact {
            Fact::Node(Event::AppendRefused { from, .. })
                if is_rejection_series(view, row, event) =>
            {
                describe_rejections(view, row, from, is_explained)
            }
            _ => [&explanation.what, &explanation.brief]
                .map(|phrase| ending.map_or_else(|| phrase.clone(), |it| format!("{phrase} {it}"))),
        };
        // Another clause names the term already.
        if adopts_term && matches!(event.fact, Fact::Node(Event::VoteGranted { .. })) {
            text.clone_from(&brief);
        }
        let refusal = refusal.filter(|_| !is_explained);
        let importance = importance(event, is_deletion);
        clauses.push(Clause {
            event,
            index,
            explanation,
            text,
            brief,
            importance,
            refusal,
            is_explained,
        });
    }
    if is_campaign {
        // Omit the obvious: every candidate votes for itself, and then has one vote.
        clauses.retain(|clause| clause.importance > Importance::Preliminary);
    }
    // Omit clauses that another clause implies. For example, "appends" implies that the entry has too few copies to
    // commit, and "wins" implies that a vote was counted.
    let answers_client = step.iter().any(|event| matches!(event.fact, Fact::Answered { .. }));
    let appends = step_has(|event| matches!(event, Event::Appended { .. }));
    let wins = step_has(|event| matches!(event, Event::Leader { .. }));
    let accepts_entries = step_has(|event| matches!(event, Event::Taken { .. }));
    clauses.retain(|clause| match clause.event.fact {
        _ if clause.event.off.is_some() => true,
        _ if is_ignored_reply(clause.event) => !adopts_term,
        Fact::Node(Event::CommitHeld { .. }) => !appends,
        Fact::Node(Event::ReadProved { .. }) => !answers_client,
        Fact::Node(Event::VoteCounted { .. }) => !wins,
        Fact::Node(Event::Follows { .. }) => !accepts_entries,
        _ => true,
    });
    clauses.dedup_by(|next, previous| next.text == previous.text);
    clauses
}

/// Whether a row stands for a series of rejections. Its count is then part of the clause: `rejects 2 appends`.
fn is_rejection_series(view: &View<'_>, row: &FeedRow, first: &ClusterEvent) -> bool {
    row.count > 1 && is_rejection(first) && view.ui.filter == FeedFilter::Off
}

/// Whether a row stands for several delays of one message.
fn is_delay_series(row: &FeedRow, first: &ClusterEvent) -> bool {
    row.count > 1 && matches!(first.fact, Fact::Delayed { .. })
}

/// `s1's append to s2 is delayed 3 times, until tick 9`. Only the newest delay says when the message is due.
fn describe_delays(view: &View<'_>, row: &FeedRow) -> Option<String> {
    let feed = view.simulation.feed();
    let newest = feed.get(row.newest)?;
    let Fact::Delayed { number, due } = newest.fact else { return None };
    let name = view.simulation.message_name(newest).unwrap_or_else(|| number.to_string());
    Some(format!("{name} is delayed {} times, until tick {due}", row.count))
}

/// Counts a series of rejections as `6 appends` or `6 appends and 2 repeats`. Returns `more appends` if the count is
/// unknown, or differs between the row's servers.
fn rejected_appends(view: &View<'_>, row: &FeedRow) -> String {
    let describe = |position: usize| {
        let RejectionCount { total, repeats } = count_rejections(view.simulation.feed(), position)?;
        if repeats == 0 || view.cluster.rules().is_pipelining() {
            return Some(format!("{total} appends"));
        }
        let appends = count((total - repeats) as u64, "append", "appends");
        Some(format!("{appends} and {}", count(repeats as u64, "repeat", "repeats")))
    };
    let text = describe(row.newest);
    let is_common = row.others.iter().all(|&other| describe(other) == text);
    text.filter(|_| is_common).unwrap_or_else(|| "more appends".to_owned())
}

/// Whether the feed leaves out the retries that are lost in the same way as this message.
fn hides_retries(view: &View<'_>, event: &ClusterEvent) -> bool {
    let is_retry = matches!(event.fact, Fact::Node(Event::Retried { .. }));
    !view.cluster.rules().is_pipelining() && (is_retry || is_lasting_loss(event))
}

/// The citation that follows the first use of a feature that Figure 2 lacks.
fn first_use_citation(view: &View<'_>, event: &ClusterEvent) -> Option<&'static str> {
    let extension = Extension::of(event)?;
    let feed = view.simulation.feed();
    let mut events = (0..feed.len()).filter_map(|position| feed.get(position));
    let first_use = events.find(|it| Extension::of(it) == Some(extension))?;
    (first_use.id == event.id).then(|| extension.citation())
}

/// The wording of the event at `index` in the steps of the row's other servers.
fn counterparts(view: &View<'_>, row: &FeedRow, index: usize) -> impl Iterator<Item = Description> {
    let events =
        row.others.iter().filter_map(move |start| view.simulation.feed().get(start + index));
    events.map(|event| describe(event, view.simulation, row.wording()))
}

/// `rejects 6 appends from s1`, in full and in brief. Unless the series `is_explained` elsewhere, a reason will follow
/// that applies only to its last rejection.
fn describe_rejections(
    view: &View<'_>,
    row: &FeedRow,
    leader: NodeId,
    is_explained: bool,
) -> [String; 2] {
    let rejects = format!("reject{} {}", row.wording().s, rejected_appends(view, row));
    if is_explained {
        [format!("{rejects} from {leader}"), rejects]
    } else {
        [format!("{rejects} from {leader}; the last"), format!("{rejects}; last")]
    }
}

/// Whether a server has changed its role or term since an event, so that its present state says nothing about that event.
fn has_changed_role(view: &View<'_>, server: NodeId, event: &ClusterEvent) -> bool {
    let changes = view.simulation.feed().timeline().role_changes();
    changes.take_while(|change| change.is_after(event.id)).any(|change| change.server == server)
}

/// Whether all rules were on at an event, and have been ever since.
fn were_all_rules_on(view: &View<'_>, event: &ClusterEvent) -> bool {
    let mut later = view.simulation.feed().newest_first().take_while(|later| later.id > event.id);
    view.cluster.rules().all_hold()
        && !later.any(|later| matches!(later.fact, Fact::RuleSet { .. }))
}

/// Joins the clauses into one phrase, each refusal with its reason.
fn join_clauses(clauses: &[Clause<'_>]) -> String {
    // Only the last clause can have its reason after a colon; the others need parentheses.
    let with_reason = |(index, clause): (usize, &Clause<'_>)| match &clause.refusal {
        Some(reason) if index + 1 == clauses.len() => format!("{}: {}", clause.text, reason.text),
        Some(reason) => format!("{} ({})", clause.text, reason.text),
        None => clause.text.clone(),
    };
    join_with("and", clauses.iter().enumerate().map(with_reason))
}

/// Switches to the brief forms if several clauses, or a refusal with its reason, do not fit on a line.
fn shorten_to_fit(clauses: &mut [Clause<'_>], width: u16) {
    let may_shorten = clauses.len() > 1 || clauses.iter().any(|clause| clause.refusal.is_some());
    if may_shorten && columns(&join_clauses(clauses)) > width {
        for clause in clauses {
            clause.text.clone_from(&clause.brief);
        }
    }
}

/// Whether an event removed entries from a log, other than by compaction.
pub(crate) fn is_deletion(view: &View<'_>, event: &ClusterEvent) -> bool {
    Deletion::by_event(view.simulation, event).is_some()
}

fn importance(event: &ClusterEvent, is_deletion: bool) -> Importance {
    match event.fact {
        _ if event.off.is_some() => Importance::RuleOff,
        _ if is_deletion => Importance::Deletion,
        _ if is_turning_point(event) => Importance::TurningPoint,
        Fact::Node(Event::VoteGranted { to, .. }) if Some(to) == event.node => {
            Importance::Preliminary
        }
        Fact::Node(
            Event::TermAdopted { .. }
            | Event::Follows { .. }
            | Event::VoteCounted { .. }
            | Event::PrevoteCounted { .. },
        ) => Importance::Preliminary,
        _ => Importance::Ordinary,
    }
}

/// Whether an event is a landmark: an election, a new leader, a commit, a truncation, a crash or a partition.
pub fn is_turning_point(event: &ClusterEvent) -> bool {
    event.fact.is_crash()
        || matches!(
            event.fact,
            Fact::Node(
                Event::Campaign { .. }
                    | Event::Leader { .. }
                    | Event::Commit { .. }
                    | Event::Truncated { .. }
            ) | Fact::Partitioned { .. }
        )
}

/// Whether the audience needs to see an event. Routine events are left out, and so are lost messages, which follow from an
/// earlier action.
pub(crate) fn is_worth_showing(event: &ClusterEvent) -> bool {
    event.row().notable && !matches!(event.fact, Fact::Lost { .. } | Fact::Written { .. })
}

/// The intended recipients of a row's lost messages.
pub fn receivers(view: &View<'_>, row: &FeedRow, first: &ClusterEvent) -> Vec<NodeId> {
    let others = row.others.iter().filter_map(|position| view.simulation.feed().get(*position));
    let losses = std::iter::once(first).chain(others);
    let receivers = losses.filter_map(|event| match event.fact {
        Fact::Lost { to, .. } => Some(to),
        _ => None,
    });
    receivers.collect()
}

/// The full wording of the row that contains an event.
pub fn words_of<'a>(view: &'a View<'a>, event: EventId) -> Option<StepWords<'a>> {
    let feed = view.simulation.feed();
    let row = view.rows().iter().rfind(|row| has_event(row, feed, event))?;
    Some(StepWords::of(view, row, &events_of(view, row), u16::MAX))
}

/// A row's events: those of its step, or the current event of a cause walk.
pub(crate) fn events_of<'a>(view: &View<'a>, row: &FeedRow) -> Vec<&'a ClusterEvent> {
    let Some(first_position) = row.place else {
        return view.ui.walk.iter().map(|walk| &walk.event).collect();
    };
    let feed = view.simulation.feed();
    let positions = first_position..first_position + row.events;
    positions.filter_map(|position| feed.get(position)).collect()
}
