//! Decides the subject of a frame, so that the panes never show different messages.
//!
//! The rows highlight the subject on its wire and mark its [comparison](View::comparison). The Now pane selects its event.

use super::View;
use super::page_text::PageText;
use crate::raft::ids::NodeId;
use crate::raft::node::Event;

use crate::raft::transport::{InFlight, MessageNumber};
use crate::session::feed::LostMessage;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::rpc::{LostRpc, RpcReport};
use crate::tui::state::Pane;

/// The most events of the feed that are searched for the loss of a selected message.
const LOSS_LOOK_BACK_MAX: usize = 256;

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
    /// A lost message, with the events of the step that lost it, as far as they are known.
    Lost(LostRpc, &'a [ClusterEvent]),
    /// The events of a step that neither delivered nor lost a message, such as a timeout.
    Step(&'a [ClusterEvent]),
    /// Something else that no comparison belongs to: the details of an earlier step, or a page that is not about
    /// appends.
    Other,
}

#[derive(Clone, Copy)]
pub(crate) struct SubjectMessage<'a> {
    pub(crate) flight: &'a InFlight,
    /// Whether it has reached its receiver. Otherwise it is still in flight.
    pub(crate) has_arrived: bool,
    /// The events of the step that delivered it or, while it is in flight, of the step that sent it.
    pub(crate) events: &'a [ClusterEvent],
}

impl<'a> FrameSubject<'a> {
    fn of_step(report: &'a RpcReport) -> Self {
        let events = &report.events;
        match (&report.delivered, report.lost) {
            (Some(flight), _) => {
                Self::Message(SubjectMessage { flight, has_arrived: true, events })
            }
            (None, Some(lost)) => Self::Lost(lost, events),
            (None, None) => Self::Step(events),
        }
    }

    /// The sender and the receiver, if the subject is a message, lost or not.
    pub(crate) fn link(self) -> Option<(NodeId, NodeId)> {
        match self {
            Self::Message(message) => {
                Some((message.flight.envelope.from, message.flight.envelope.to))
            }
            Self::Lost(lost, _) => Some((lost.from, lost.to)),
            Self::Step(_) | Self::Other => None,
        }
    }

    /// Whether a message in flight is the subject, or was sent in the subject's step.
    pub(crate) fn shows_in_flight(self, message: MessageNumber) -> bool {
        match self {
            Self::Message(it) if !it.has_arrived => it.flight.number == message,
            Self::Message(SubjectMessage { events, .. }) | Self::Step(events) => events
                .iter()
                .any(|it| matches!(it.fact, Fact::Sent { number, .. } if number == message)),
            Self::Lost(..) | Self::Other => false,
        }
    }

    /// Like [`Self::link`], but a reply gives the link of the request that it answers.
    pub(super) fn request_link(self) -> Option<(NodeId, NodeId)> {
        let (from, to) = self.link()?;
        let is_reply = match self {
            Self::Message(message) => message.flight.envelope.message.kind().is_reply(),
            Self::Lost(lost, _) => lost.summary.kind().is_reply(),
            Self::Step(_) | Self::Other => false,
        };
        Some(if is_reply { (to, from) } else { (from, to) })
    }
}

impl SubjectMessage<'_> {
    /// The server that sent the request, which for a reply is the receiver.
    pub(crate) fn requester(self) -> NodeId {
        let envelope = &self.flight.envelope;
        if envelope.message.kind().is_reply() { envelope.to } else { envelope.from }
    }

    /// What the receiver decided. Empty while the message is in flight.
    pub(crate) fn decisions(self) -> impl Iterator<Item = Event> {
        decisions(if self.has_arrived { self.events } else { &[] })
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
        if self.ui.clock.is_running() || self.shows().viewpoint.is_some() {
            return None;
        }
        let step = self.stepped_rpc();
        if let Some(past) = self.frame.past_steps.past_delivery()
            && step.is_none_or(|step| step.delivered != past.delivered)
        {
            return Some(FrameSubject::Other);
        }
        if let Some(report) = step {
            return Some(FrameSubject::of_step(report));
        }
        if let Some(flight) = self.listed_message() {
            return Some(FrameSubject::Message(self.subject_in_flight(flight)));
        }
        if let Some(lost) = self.listed_loss() {
            return Some(self.subject_of_loss(lost));
        }
        if let Some(flight) = self
            .frame
            .past_steps
            .milestone_message()
            .and_then(|it| self.cluster.message_in_flight(it))
        {
            return Some(FrameSubject::Message(self.subject_in_flight(flight)));
        }
        if let Some(report) = self.frame.past_steps.milestone_step() {
            return Some(FrameSubject::of_step(report));
        }
        Some(match self.page_subject()? {
            PageSubject::InFlight(number) => FrameSubject::Message(
                self.subject_in_flight(self.cluster.message_in_flight(number)?),
            ),
            PageSubject::Delivered => FrameSubject::of_step(self.frame.past_steps.page_delivery()?),
            PageSubject::Other => FrameSubject::Other,
        })
    }

    /// The subject of the frame, if it is a message that is in flight or has arrived.
    pub(crate) fn subject_message(&self) -> Option<SubjectMessage<'a>> {
        match self.subject()? {
            FrameSubject::Message(message) => Some(message),
            FrameSubject::Lost(..) | FrameSubject::Step(_) | FrameSubject::Other => None,
        }
    }

    /// The sender and the receiver of the frame's subject, if that is a message, lost or not.
    pub(crate) fn subject_link(&self) -> Option<(NodeId, NodeId)> {
        self.subject()?.link()
    }

    /// Returns the report on the user's last step. `None` if the user has turned to a different message since then, or
    /// if the report could give an answer away.
    pub(crate) fn stepped_rpc(&self) -> Option<&'a RpcReport> {
        let selected = self.listed_number();
        let has_details = selected.is_some() && self.top_pane() == Some(Pane::Details);
        self.ui.stepping.last_step(selected).filter(|_| !has_details && self.shows().majority)
    }

    /// The message under the Messages pane's cursor, while keys go to that pane. Unlike
    /// [`Self::focused_message`], it is `None` while a page has the focus, and in role play.
    pub(crate) fn listed_message(&self) -> Option<&'a InFlight> {
        if self.is_in_message_list() { self.selected_message() } else { None }
    }

    /// Like [`Self::listed_message`], for a lost one.
    fn listed_loss(&self) -> Option<&'a LostMessage> {
        if self.is_in_message_list() { self.selected_loss() } else { None }
    }

    /// The number of the message under the list's cursor, lost or not.
    pub(crate) fn listed_number(&self) -> Option<MessageNumber> {
        let in_flight = self.listed_message().map(|flight| flight.number);
        in_flight.or_else(|| self.listed_loss().map(|lost| lost.number))
    }

    fn subject_of_loss(&self, message: &LostMessage) -> FrameSubject<'a> {
        let LostMessage { number, from, to, why, said, .. } = *message;
        let Some((term, summary)) = said else { return FrameSubject::Other };
        let lost = LostRpc { number, from, to, term, summary, why };
        let mut recent = self.simulation.feed().newest_first().take(LOSS_LOOK_BACK_MAX);
        let event = recent.find(|event| lost.is_lost_in(event));
        FrameSubject::Lost(lost, event.map(std::slice::from_ref).unwrap_or_default())
    }

    fn subject_in_flight(&self, flight: &'a InFlight) -> SubjectMessage<'a> {
        let events = self.frame.past_steps.sending();
        SubjectMessage { flight, has_arrived: false, events }
    }
}

impl PageSubject {
    /// Prefers the append in flight that will check the entry that the page points at. The next choice is the message
    /// whose delivery led to the page, unless the page points at other servers too.
    ///
    /// Returns `None` if the page has no topic, or is about appends in general and so needs all their checks.
    pub(super) fn of(view: &View<'_>) -> Option<Self> {
        let text = PageText::topic(view)?;
        let pointers = text.pointers(view);
        let is_about_appends = text.is_about_appends();

        let checks = view.repair_checks().filter(|_| is_about_appends);
        if let Some(number) = checks.and_then(|checks| checks.append_pointed_at(&pointers)) {
            return Some(Self::InFlight(number));
        }
        let mut servers = pointers.iter().flat_map(|pointer| pointer.servers.iter());
        let delivery = view.frame.past_steps.page_delivery().map(FrameSubject::of_step);
        if let Some((from, to)) = delivery.and_then(FrameSubject::link)
            && !pointers.is_empty()
            && servers.all(|server| [from, to].contains(&server))
        {
            return Some(Self::Delivered);
        }
        // A reader could mistake the checks of a new leader's appends for the comparison that the voters made.
        let has_other_topic = !pointers.is_empty() || text.is_about_election();
        (has_other_topic && !is_about_appends).then_some(Self::Other)
    }
}
