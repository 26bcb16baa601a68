//! Chooses the reason that is shown for a row.

use super::clauses::{Clause, counterparts};
use super::series::{hides_retries, is_delay_series};
use super::{StepWords, receivers};
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{AppendDenial, CampaignCause};
use crate::session::Simulation;
use crate::sim::check::ViolationKind;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::reason_form::ReasonForm;
use crate::sim::cluster::event::{Fact, Outcome};
use crate::sim::explain::facts::blockers::Blocker;
use crate::sim::explain::wording::removed::Deletion;
use crate::sim::explain::wording::{explain_in, loss_reason, unanswered_reason};
use crate::sim::explain::{Explanation, has_obvious_reason};

/// A reason and the section of the paper that it cites. They are separate, so that the citation survives if the reason
/// is truncated.
#[derive(Default)]
pub(crate) struct CitedReason {
    text: String,
    section: Option<&'static str>,
    /// Whether it says what a server needs, such as a number of votes.
    pub(crate) states_requirement: bool,
    /// Lets the Now pane leave out "because you asked for it".
    form: ReasonForm,
}

impl CitedReason {
    pub(crate) fn plain(text: String) -> Self {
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

impl<'a> StepWords<'a> {
    /// Returns the line below the row in the Now pane: the reason, if it adds a fact, or the leader's next move after a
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
        if let Some(deletion) = Deletion::by_event(self.context.simulation, event) {
            if let Some(warning) = deletion.committed_clause() {
                return Some(CitedReason::citing(warning, Some("§5.4")));
            }
            if main.is_explained {
                let text = deletion.never_committed_clause();
                return deletion.was_never_committed().then(|| CitedReason::plain(text));
            }
            return Some(self.deletion_reason(main, deletion));
        }
        if let Fact::Written { .. } = event.fact
            && let Some(server) = self.server_with_stalled_disk()
        {
            return Some(CitedReason::plain(format!("but {}", Blocker::StoppedDisk(server))));
        }
        let cited = |text| CitedReason::citing(text, main.explanation.section());
        match event.fact {
            Fact::Node(Event::AppendRefused {
                from,
                prev,
                why: AppendDenial::TooShort { .. } | AppendDenial::Conflict { .. },
                ..
            }) if self.row.others.is_empty()
                && self.context.repairs.is_some()
                && !has_changed_role(self.context.simulation, from, event) =>
            {
                self.context.repairs?.next_attempt(from, event.node?, prev).map(cited)
            }
            _ if main.is_explained || has_obvious_reason(event) => None,
            _ if main.refusal.as_ref().is_some_and(|reason| reason.is_complete) => None,
            Fact::Node(Event::Leader { .. })
                if were_all_rules_on(self.context.simulation, event) =>
            {
                Some(CitedReason::citing(main.follow_up.clone()?, Some("§5.2")))
            }
            Fact::Asked { .. } | Fact::Node(Event::Leader { .. }) => None,
            Fact::Repeated(_) | Fact::Node(Event::Installed { .. }) => {
                Some(main.follow_up.clone().map_or_else(|| self.cited_reason(), cited))
            }
            // With a rule off, a reply may not wait for the disk.
            Fact::Written { .. } if were_all_rules_on(self.context.simulation, event) => {
                Some(main.follow_up.clone().map_or_else(|| self.cited_reason(), CitedReason::plain))
            }
            // The user already knows who pressed the key.
            Fact::Node(
                Event::Campaign { why: CampaignCause::Asked, .. }
                | Event::Precampaign { why: CampaignCause::Asked, .. },
            ) if self.context.simulation.explainer().is_caused_by_user(event) => None,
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

    /// The line below the bold sentence of a caption, which mentions a loss only if that is its subject.
    pub(crate) fn caption_reason(&self) -> Option<String> {
        let reason = || self.second_line().map(|it| it.full_text());
        match self.first.fact {
            Fact::Lost { .. }
            | Fact::Partitioned { .. }
            | Fact::Isolated { .. }
            | Fact::WasCut(_)
            | Fact::Healed { .. } => None,
            // The audience does not see the key that was pressed.
            Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. }) => {
                reason().or_else(|| self.main_clause()?.follow_up.clone())
            }
            _ => reason(),
        }
    }

    /// One of the row's servers whose writes wait for a disk that does not sync.
    fn server_with_stalled_disk(&self) -> Option<NodeId> {
        let others =
            self.row.others.iter().filter_map(|it| self.context.simulation.feed().get(*it));
        std::iter::once(self.first).chain(others).find_map(|event| {
            let Fact::Written { save, .. } = event.fact else { return None };
            let node = self.context.simulation.view().node(event.node?)?;
            (!node.syncs() && node.is_save_pending(save)).then(|| node.id())
        })
    }

    fn deletion_reason(&self, clause: &Clause<'_>, deletion: Deletion<'_>) -> CitedReason {
        let Clause { event, explanation, .. } = clause;
        if !matches!(event.fact, Fact::Node(Event::Truncated { .. })) {
            return CitedReason::plain(deletion.reason());
        }
        match clause.follow_up.clone().filter(|_| deletion.was_never_committed()) {
            Some(text) => CitedReason::citing(text, explanation.section()),
            None => self.cited_reason(),
        }
    }

    /// The clause that the reason is about.
    fn main_clause(&self) -> Option<&Clause<'a>> {
        self.clauses.iter().max_by_key(|clause| clause.importance)
    }

    /// Whether a clause has the same reason on all of the row's servers.
    fn has_common_reason(&self, clause: &Clause<'_>) -> bool {
        counterparts(self.context.simulation, self.row, clause.index)
            .all(|other| other.explanation.because == clause.explanation.because)
    }

    /// `because ...`, with the section of the paper.
    pub fn reason(&self) -> String {
        self.cited_reason().full_text()
    }

    fn cited_reason(&self) -> CitedReason {
        let Self { context, row, first, .. } = *self;
        if let Some(invariant) = row.alarm {
            let mut violations = context.simulation.violations().iter();
            let violation = violations
                .find(|violation| violation.event == first.id && violation.invariant == invariant);
            let text = violation.map(|violation| format!("because {violation}"));
            let states_requirement =
                violation.is_some_and(|it| it.kind == ViolationKind::TooFewVotes);
            return CitedReason {
                states_requirement,
                ..CitedReason::plain(text.unwrap_or_default())
            };
        }
        if let Fact::Lost { .. } = first.fact {
            let to = receivers(context.simulation, row, first).into_iter().collect();
            let because = loss_reason(first, self.run, to);
            let note = if hides_retries(context.simulation, first) {
                "; lost retries are not listed"
            } else {
                ""
            };
            return CitedReason::plain(format!("because {because}{note}"));
        }
        if let Fact::Answered { outcome: Outcome::Unknown(why), .. } = first.fact
            && row.events > 1
        {
            return CitedReason::plain(format!("because {}", unanswered_reason(why)));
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
            let form = context.simulation.explainer().form_of_user_reason(main.event);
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

/// Whether a server has changed its role or term since an event, so that its present state says nothing about that event.
fn has_changed_role(simulation: &Simulation, server: NodeId, event: &ClusterEvent) -> bool {
    let changes = simulation.feed().timeline().role_changes();
    changes.take_while(|change| change.is_after(event.id)).any(|change| change.server == server)
}

/// Whether all rules were on at an event, and have been ever since.
fn were_all_rules_on(simulation: &Simulation, event: &ClusterEvent) -> bool {
    let mut later = simulation.feed().newest_first().take_while(|later| later.id > event.id);
    simulation.view().rules().all_hold()
        && !later.any(|later| matches!(later.fact, Fact::RuleSet { .. }))
}
