//! Rejections that suggest a lost entry. A busy server may also reject a matching append, so the verdict is deferred until
//! later replies show whether the server still has the entry.

use super::accusation::Accusation;
use super::logs::Position;
use super::sent_messages::TracedRequest;
use super::server::UnansweredRequest;
use super::{CheckResult, TraceFacts};
use crate::judge::record::{NameId, RequestKind};

const WAIT_LINES_MAX: u64 = 2000;

/// A server has rejected an append that follows an entry which it must still have.
#[derive(Debug)]
pub struct OpenRejection {
    pub(super) server: NameId,
    pub(super) entry: Position,
    pub(super) accusation: Box<Accusation>,
}

impl TraceFacts {
    /// The oldest deferred accusation that no line has refuted. It becomes the verdict if the trace ends, another check
    /// fails, or [`WAIT_LINES_MAX`] lines pass.
    pub fn deferred_accusation(&self) -> Option<&Accusation> {
        let rejection = self.open_rejections.first().map(|rejection| &*rejection.accusation);
        rejection.into_iter().chain(self.deferred_grant.as_deref()).min_by_key(|it| it.verdict.line)
    }

    pub(super) fn check_overdue_accusation(&self) -> CheckResult {
        match self.deferred_accusation() {
            Some(accusation)
                if self.line.order > accusation.verdict.line.order + WAIT_LINES_MAX =>
            {
                Err(accusation.clone().into())
            }
            _ => Ok(()),
        }
    }

    pub(super) fn defer_rejection(&mut self, rejection: OpenRejection) {
        if self.open_rejections.iter().all(|earlier| earlier.server != rejection.server) {
            self.open_rejections.push(rejection);
        }
    }

    /// Decides a deferred accusation when its server accepts an append or answers a snapshot. The server is cleared if the
    /// request requires the entry, and the server cannot have regained that entry since the rejection.
    pub(super) fn resolve_rejection(
        &mut self,
        id: NameId,
        received: &UnansweredRequest,
    ) -> CheckResult {
        let Some(position) =
            self.open_rejections.iter().position(|rejection| rejection.server == id)
        else {
            return Ok(());
        };
        let OpenRejection { entry, ref accusation, .. } = self.open_rejections[position];
        let brings_entry = |request: &TracedRequest| match request.kind {
            RequestKind::Append => {
                (request.first_index..=request.last_index).contains(&entry.index)
            }
            kind => kind == RequestKind::Snapshot,
        };
        let server = &self.servers[&id];
        let needs_entry = received.line > accusation.verdict.line
            && self.logs.surely_holds(received.request.named_entry, entry);
        let may_have_it_again = server.restart_after(accusation.verdict.line).is_some()
            || server.unanswered.iter().any(|waiting| brings_entry(&waiting.request));
        if brings_entry(&received.request) || (needs_entry && may_have_it_again) {
            return Err((**accusation).clone().into());
        }
        if needs_entry {
            self.open_rejections.remove(position);
            self.add_note("rejects and accepts", |facts| {
                format!(
                    "{} has rejected an append that follows {}, but shows here that it has that entry",
                    facts.names.of(id),
                    facts.numbering.entry(entry)
                )
            });
        }
        Ok(())
    }
}
