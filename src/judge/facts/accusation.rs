//! An accusation is a verdict with its assumptions. It is either certain, or holds only if the trace omits no line.
//!
//! It is certain if:
//!
//! - a server votes for two other servers in one term, and the second of them has not won that term;
//! - a term has two leaders;
//! - a server accepts a request from a lower term than its own, as a reply with `in_reply_to` shows;
//! - a server is in a lower term after a restart than before it;
//! - two different commands are sent as the same entry, or applied at the same index;
//! - a leader's message contradicts its own log, or a leader lacks a committed entry.
//!
//! A missing line could clear the server if:
//!
//! - it leads with too few votes or without having asked for any, or commits an entry with too few copies;
//! - it acts as if it had an entry that it never received, or as if it lacked one that it must still have;
//! - it applies an entry too early, or skips an index;
//! - it seems to accept a request from a lower term, but its reply has no id, and so may answer an omitted request;
//! - it gives a second vote in a term to that term's winner, and no line shows that an append from the winner reached
//!   it first.

use super::gaps::Gap;
use super::{JudgingEnd, TraceFacts};
use crate::judge::mistakes::Mistake;
use crate::judge::record::{NameId, TraceLine};
use crate::judge::report::TraceVerdict;

#[derive(Clone, Debug)]
pub struct Accusation {
    pub verdict: TraceVerdict,
    /// Describes the missing line that would prove the server correct. `None` if the verdict is certain.
    pub missing_line: Option<String>,
    /// Possible omissions in the trace. The verdict is final only once later lines have ruled out all of them.
    pub gaps: Vec<Gap>,
    /// The specific mistake, if the trace shows one. It is more precise than the verdict's first cause.
    pub mistake: Option<Mistake>,
}

impl Accusation {
    /// An accusation that holds even if the trace omits lines.
    pub(super) fn certain(verdict: TraceVerdict) -> Self {
        Self { verdict, missing_line: None, gaps: Vec::new(), mistake: None }
    }

    #[must_use]
    pub(super) fn caused_by(self, mistake: Mistake) -> Self {
        Self { mistake: Some(mistake), ..self }
    }

    #[must_use]
    pub(super) fn waiting_for(mut self, gaps: impl IntoIterator<Item = Gap>) -> Self {
        self.gaps.extend(gaps);
        self
    }
}

impl From<Accusation> for JudgingEnd {
    fn from(accusation: Accusation) -> Self {
        Self::Broken(Box::new(accusation))
    }
}

impl TraceFacts {
    /// An accusation that holds only if `event`, which the trace does not show, really did not happen.
    pub(super) fn accuse_unless(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        event: &str,
    ) -> Accusation {
        let missing_line = Some(self.missing_line_text(id, event));
        Accusation { missing_line, ..Accusation::certain(verdict) }
    }

    /// Says which missing trace line would prove the server correct. The text of `event` refers to that server as "it".
    pub(super) fn missing_line_text(&self, id: NameId, event: &str) -> String {
        format!("To clear {}, the trace would have to show that {event}", self.names.of(id))
    }

    /// The earliest of these undelivered replies whose senders would make `group` a majority. Empty if even all of them are
    /// not enough.
    pub(super) fn replies_for_majority(
        &self,
        id: NameId,
        group: &[NameId],
        mut replies: Vec<(NameId, TraceLine)>,
    ) -> Vec<(NameId, TraceLine)> {
        replies.retain(|(sender, _)| !group.contains(sender));
        replies.sort_by_key(|(_, line)| *line);
        let mut enlarged_group = group.to_vec();
        for (position, (sender, _)) in replies.iter().enumerate() {
            enlarged_group.push(*sender);
            if self.is_majority(id, &enlarged_group) {
                replies.truncate(position + 1);
                return replies;
            }
        }
        Vec::new()
    }

    /// `the reply from n3 reaches n1`; `None` if there are no replies.
    pub(super) fn arrival_text(&self, replies: &[(NameId, TraceLine)], to: &str) -> Option<String> {
        let senders: Vec<_> = replies.iter().map(|(sender, _)| *sender).collect();
        let names = self.names.list(&senders);
        match senders.len() {
            0 => None,
            1 => Some(format!("the reply from {names} reaches {to}")),
            _ => Some(format!("the replies from {names} reach {to}")),
        }
    }
}
