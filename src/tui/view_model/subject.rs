//! Decides the subject of a frame, so that the panes never show different messages.
//!
//! The Network pane draws the subject as a line, the Logs pane marks its [`super::comparison`], and the Why pane selects
//! its event.

use super::View;
use super::prose::Prose;
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::transport::{InFlight, MessageNumber};
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::rpc::RpcReport;
use crate::tui::state::Pane;

/// What a play's page is about. Unlike a [`FrameSubject`] it borrows nothing, so a view can cache it.
#[derive(Clone, Copy)]
pub(super) enum PageSubject {
    InFlight(MessageNumber),
    /// The message whose delivery led to the page.
    Delivered,
    Other,
}

/// What a frame is about.
#[derive(Clone, Copy)]
pub(crate) enum FrameSubject<'a> {
    Message(SubjectMessage<'a>),
    /// The events of a step that delivered no message, such as a timeout.
    Step(&'a [ClusterEvent]),
    /// Something else that no comparison belongs to: the details of an earlier step, or a page that is not about
    /// appends.
    Other,
}

#[derive(Clone, Copy)]
pub(crate) struct SubjectMessage<'a> {
    pub(crate) flight: &'a InFlight,
    /// Whether it has reached its receiver, which may be down. Otherwise it is still in flight.
    pub(crate) has_arrived: bool,
    /// The events of the step that delivered it or, while it is in flight, of the step that sent it.
    pub(crate) events: &'a [ClusterEvent],
}

impl<'a> SubjectMessage<'a> {
    fn delivered(report: &'a RpcReport) -> Option<Self> {
        Some(Self { flight: report.delivered.as_ref()?, has_arrived: true, events: &report.events })
    }

    /// Whether a server is the sender or the receiver.
    pub(crate) fn involves(self, server: NodeId) -> bool {
        [self.flight.envelope.from, self.flight.envelope.to].contains(&server)
    }

    /// The server that sent the request, which for a reply is the receiver.
    pub(crate) fn requester(self) -> NodeId {
        let envelope = &self.flight.envelope;
        if envelope.message.kind().is_reply() { envelope.to } else { envelope.from }
    }

    /// Whether it was lost on arrival, because its receiver is down.
    pub(crate) fn is_lost(self) -> bool {
        self.events.iter().any(
            |event| matches!(event.fact, Fact::Lost { number, .. } if number == self.flight.number),
        )
    }

    /// What the receiver decided. Empty while the message is in flight.
    pub(crate) fn decisions(self) -> impl Iterator<Item = Event> {
        decisions(if self.has_arrived { self.events } else { &[] })
    }

    /// The reply that the receiver sent in the same step.
    pub(crate) fn reply(self) -> Option<MessageNumber> {
        self.events.iter().rev().find_map(|event| match event.fact {
            Fact::Sent { number, to, brief, .. } if self.has_arrived => {
                (to == self.flight.envelope.from && brief.kind().is_reply()).then_some(number)
            }
            _ => None,
        })
    }
}

/// The decisions that servers made in these events.
pub(super) fn decisions(events: &[ClusterEvent]) -> impl Iterator<Item = Event> {
    events.iter().filter_map(|event| match event.fact {
        Fact::Node(decision) => Some(decision),
        _ => None,
    })
}

impl<'a> View<'a> {
    /// Returns the subject of the frame. The user's last step or selection takes precedence over a page. Without a
    /// subject, the panes show all messages alike.
    pub(crate) fn subject(&self) -> Option<FrameSubject<'a>> {
        if self.ui.is_running || self.shows().viewpoint.is_some() {
            return None;
        }
        let step = self.stepped_rpc();
        if let Some(past) = self.ui.rpcs.past_delivery.get()
            && step.is_none_or(|step| step.delivered != past.delivered)
        {
            return Some(FrameSubject::Other);
        }
        if let Some(report) = step {
            return Some(match SubjectMessage::delivered(report) {
                Some(message) => FrameSubject::Message(message),
                None => FrameSubject::Step(&report.events),
            });
        }
        if let Some(flight) = self.listed_message() {
            return Some(FrameSubject::Message(self.subject_in_flight(flight)));
        }
        Some(match self.page_subject()? {
            PageSubject::InFlight(number) => FrameSubject::Message(
                self.subject_in_flight(self.cluster.message_in_flight(number)?),
            ),
            PageSubject::Delivered => {
                FrameSubject::Message(SubjectMessage::delivered(self.ui.rpcs.page_delivery.get()?)?)
            }
            PageSubject::Other => FrameSubject::Other,
        })
    }

    /// The subject of the frame, if it is a message.
    pub(crate) fn subject_message(&self) -> Option<SubjectMessage<'a>> {
        match self.subject()? {
            FrameSubject::Message(message) => Some(message),
            FrameSubject::Step(_) | FrameSubject::Other => None,
        }
    }

    /// Returns the report on the user's last step. `None` if the user has turned to a different message since then, or
    /// if the report could give an answer away.
    pub(crate) fn stepped_rpc(&self) -> Option<&'a RpcReport> {
        let selected = self.listed_number();
        let has_details = selected.is_some() && self.top_pane() == Some(Pane::Details);
        self.ui.rpcs.last_step(selected).filter(|_| !has_details && self.shows().majority)
    }

    /// The message under the cursor of the Network pane's list, while keys go to that list. Unlike
    /// [`Self::focused_message`], it is `None` while a page has the focus, and in role play.
    pub(crate) fn listed_message(&self) -> Option<&'a InFlight> {
        if self.is_in_message_list() { self.selected_message() } else { None }
    }

    pub(crate) fn listed_number(&self) -> Option<MessageNumber> {
        self.listed_message().map(|flight| flight.number)
    }

    fn subject_in_flight(&self, flight: &'a InFlight) -> SubjectMessage<'a> {
        let events = self.ui.rpcs.sending.get().map_or(&[][..], Vec::as_slice);
        SubjectMessage { flight, has_arrived: false, events }
    }
}

impl PageSubject {
    /// Prefers the append in flight that will check the entry that the page points at. The next choice is the message
    /// whose delivery led to the page, unless the page points at other servers too.
    ///
    /// Returns `None` if the page has no topic, or is about appends in general and so needs all their checks.
    pub(super) fn of(view: &View<'_>) -> Option<Self> {
        let text = Prose::topic(view)?;
        let pointers = text.pointers(view);
        let is_about_appends = text.is_about_appends();

        let checks = view.repair_checks().filter(|_| is_about_appends);
        if let Some(number) = checks.and_then(|checks| checks.append_pointed_at(&pointers)) {
            return Some(Self::InFlight(number));
        }
        let mut servers = pointers.iter().flat_map(|pointer| pointer.servers.iter());
        if let Some(message) = view.ui.rpcs.page_delivery.get().and_then(SubjectMessage::delivered)
            && !pointers.is_empty()
            && servers.all(|server| message.involves(server))
        {
            return Some(Self::Delivered);
        }
        // A reader could mistake the checks of a new leader's appends for the comparison that the voters made.
        let has_other_topic = !pointers.is_empty() || text.is_about_election();
        (has_other_topic && !is_about_appends).then_some(Self::Other)
    }
}
