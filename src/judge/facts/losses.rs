//! Finds the likely cause when a server lacks an entry that it must have (its *floor*), or has one that it cannot have
//! received (beyond its *ceiling*). [`super::server`] defines these two bounds.

use super::accusation::Accusation;
use super::gaps::Gap;
use super::logs::Position;
use super::server::{Floor, Proof, Suspect, UnansweredRequest};
use super::{JudgingEnd, TraceFacts};
use crate::judge::record::{Index, NameId, RequestKind, TraceLine};
use crate::judge::report::TraceVerdict;
use crate::raft::node::RuleName as Rule;
use std::mem::discriminant;

/// Breaking one of these rules gives a server a log that no leader ever had. The symptom can appear in any check, and
/// much later.
pub(super) const CORRUPT_LOG_RULES: [Rule; 5] = [
    Rule::ConflictReplaced,
    Rule::ConflictRemovesSuffix,
    Rule::EntriesFollowMatch,
    Rule::OnlyLeaderAppends,
    Rule::SnapshotReplacesConflict,
];

impl TraceFacts {
    /// Returns the steps that can have deleted the entry at `lost_index`: one of each kind, the likeliest first.
    pub(super) fn suspects(
        &self,
        id: NameId,
        floor: Floor,
        lost_index: Index,
    ) -> Vec<(TraceLine, Suspect)> {
        let server = &self.servers[&id];
        // If one of the server's vote requests shows that it still had the entries, only later steps are suspects.
        let mut campaigns = server.campaigns.range(floor.log.term..).map(|(_, campaign)| campaign);
        let proof = campaigns.rfind(|it| self.logs.surely_holds(it.last_entry, floor.log));
        let since = proof.map_or(floor.since, |campaign| campaign.line.max(floor.since));
        let mut suspects: Vec<_> =
            server.suspects.iter().copied().filter(|(line, _)| *line > since).collect();
        for UnansweredRequest { request, line, .. } in &server.unanswered {
            if request.kind == RequestKind::Append && request.term >= server.highest_sent.term {
                suspects.push((*line, Suspect::Append(request.last_index)));
            }
        }
        suspects.retain(|(_, suspect)| match *suspect {
            Suspect::Append(last) | Suspect::Snapshot(last) => last < lost_index,
            Suspect::Restart | Suspect::Rejection(_) => true,
        });
        // Rejections go last, and steps after the floor's line go before earlier ones.
        suspects.sort_by_key(|(line, suspect)| {
            let is_rejection = matches!(suspect, Suspect::Rejection(_));
            let is_before_floor = *line < floor.line;
            (is_rejection, is_before_floor)
        });
        let mut seen_kinds = Vec::new();
        suspects.retain(|(_, suspect)| {
            let is_new = !seen_kinds.contains(&discriminant(suspect));
            seen_kinds.push(discriminant(suspect));
            is_new
        });
        suspects
    }

    /// Completes the verdict on a server that must have the entry at `lost_index`, but acts as if it did not.
    pub(super) fn explain_loss(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        floor: Floor,
        lost_index: Index,
    ) -> JudgingEnd {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let verb = match floor.proof {
            Proof::Confirmed => "confirms",
            Proof::Sent => "leads and sends",
            Proof::Committed => "counts its own copy to commit",
            Proof::Applied => "applies",
            Proof::Campaigned => "asks for votes with",
        };
        let mut verdict = verdict
            .citing(floor.line, format!("{name} {verb} {}", self.numbering.log(floor.proved_log)));
        // If the verdict already has a likelier cause, earlier steps are cited as evidence but not marked as the
        // suspect.
        let had_cause_already = !verdict.causes.is_empty();
        let suspects = self.suspects(id, floor, lost_index);
        for &(line, suspect) in &suspects {
            // A rejection is cited only if nothing else explains the loss.
            if matches!(suspect, Suspect::Rejection(_)) && (had_cause_already || suspects.len() > 1)
            {
                continue;
            }
            let text = format!("{name} {}", self.suspect_text(suspect));
            verdict = if had_cause_already {
                verdict.citing(line, text)
            } else {
                verdict.suspecting(line, text)
            };
            verdict = verdict.blaming(likely_rules(suspect).iter().copied());
        }
        let blames_no_step = had_cause_already || suspects.is_empty();
        let has_mixed_log = server.had_conflict || self.commits.has_unseen_entries;
        let may_have_corrupt_log = floor.had_conflict || (has_mixed_log && blames_no_step);
        let has_won_since =
            server.campaigns.range(floor.log.term..).any(|(_, campaign)| campaign.has_won);
        let has_led = floor.proof == Proof::Sent || (blames_no_step && has_won_since);
        let has_no_cause = verdict.causes.is_empty() && !floor.had_conflict;
        verdict = verdict
            .blaming_if(has_no_cause, [Rule::TruncateOnlyOnConflict])
            .blaming_if(has_led, [Rule::LeaderKeepsItsLog])
            .blaming_if(may_have_corrupt_log || has_no_cause, CORRUPT_LOG_RULES);
        let lost_entry = self.logs.entry(floor.log, lost_index).unwrap_or(floor.log);
        if let Some((line, log)) = server.stale_success
            && line > floor.since
            && self.logs.may_diverge(log, lost_entry)
        {
            verdict = self.blame_stale_success(verdict, id, line);
        }
        let entry = self.numbering.entry(lost_entry);
        let event = match floor.proof {
            Proof::Committed => format!("it restarts, and that a majority without it has {entry}"),
            Proof::Applied => format!("it restarts after it applies {entry}"),
            _ => {
                format!("an append or a snapshot reaches it from a later leader that lacks {entry}")
            }
        };
        accuse_about_logs(self.accuse_unless(verdict, id, &event))
    }

    /// Blames the likeliest step, if any, that would leave a server with a log that explains its behaviour. A late
    /// request qualifies if `explains` holds for the log truncated at that request's end. A restart always qualifies,
    /// because it may lose any entries.
    pub(super) fn blame_explaining_step(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        floor: Floor,
        explains: impl Fn(Position) -> bool,
    ) -> TraceVerdict {
        let suspects = self.suspects(id, floor, floor.log.index);
        let step = suspects.into_iter().find(|(_, suspect)| match *suspect {
            Suspect::Restart => true,
            Suspect::Append(last) | Suspect::Snapshot(last) => {
                self.logs.entry(floor.log, last).is_some_and(&explains)
            }
            Suspect::Rejection(_) => false,
        });
        let Some((line, suspect)) = step else { return verdict };
        verdict
            .suspecting(line, format!("{} {}", self.names.of(id), self.suspect_text(suspect)))
            .blaming(likely_rules(suspect).iter().copied().take(1))
    }

    /// Blames a server's restart, if it happened after the line `after`.
    pub(super) fn blame_restart(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        after: TraceLine,
        rules: &[Rule],
    ) -> TraceVerdict {
        let server = &self.servers[&id];
        let Some(restart) = server.restart_after(after) else { return verdict };
        let (line, action) = match server.wiped_at {
            Some(line) if line > after => (line, "restarts without what it had saved"),
            _ => (restart, "restarts"),
        };
        verdict
            .suspecting(line, format!("{} {action}", self.names.of(id)))
            .blaming(rules.iter().copied())
    }

    fn suspect_text(&self, suspect: Suspect) -> String {
        let written = |index| self.numbering.written(index);
        match suspect {
            Suspect::Restart => "restarts".to_owned(),
            Suspect::Append(0) => "takes a late heartbeat that names an empty log".to_owned(),
            Suspect::Append(last) => format!("takes a late append that ends at #{}", written(last)),
            Suspect::Snapshot(last) => format!("gets a snapshot up to #{}", written(last)),
            Suspect::Rejection(prev) => {
                format!("rejects an append that follows #{}", written(prev))
            }
        }
    }

    /// Cites the last append that a server accepted, and the most up-to-date log that it can have.
    pub(super) fn cite_ceiling(&self, verdict: TraceVerdict, id: NameId) -> TraceVerdict {
        let server = &self.servers[&id];
        let name = self.names.of(id);
        let best_log = server
            .ceiling
            .iter()
            .max_by_key(|log| (log.term, log.index))
            .copied()
            .unwrap_or_default();
        let ceiling = if best_log.is_endless() {
            format!("the log with which it led term {}", best_log.term)
        } else {
            self.numbering.log(best_log)
        };
        let limit = format!("; it has at most {ceiling}");
        if server.last_accepted.term > 0 {
            let text = format!("{name} accepts its last append{limit}");
            return verdict.citing(server.last_accepted.line, text);
        }
        let Some(start) = server.start else { return verdict };
        let mut text = format!("{name} starts, and accepts no append before the last line below");
        if best_log.is_endless() {
            text.push_str(&limit);
        }
        verdict.citing(start.line, text)
    }

    /// Checks whether storing repeated appends twice would make the server's log end exactly at `last.index`. If so,
    /// blames the first of those appends.
    pub(super) fn blame_repeated_append(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        last: Position,
    ) -> TraceVerdict {
        let server = &self.servers[&id];
        let mut length = server.floor.log.index;
        for repeat in server.repeats.iter().rev() {
            length += repeat.overlap();
            if length == last.index && last.term <= server.floor.log.term {
                let text = format!(
                    "{} accepts #{} again; if it stores such entries twice, its log gets as long as it is below",
                    self.names.of(id),
                    self.numbering.written(repeat.first_index)
                );
                return verdict.suspecting(repeat.line, text).blaming([Rule::ConflictReplaced]);
            }
        }
        verdict
    }

    /// Makes a success reply to a stale append the first cause. The reply counted as a rejection, but the server's log
    /// suggests that it stored the entries.
    fn blame_stale_success(
        &self,
        verdict: TraceVerdict,
        id: NameId,
        line: TraceLine,
    ) -> TraceVerdict {
        let text = format!(
            "{} says yes to entries in an append of a term that it has left",
            self.names.of(id)
        );
        let mut verdict = verdict.suspecting(line, text);
        verdict.causes.insert(0, Rule::StaleTermRefused.into());
        verdict
    }

    /// Accuses a server that acts as if it had an entry which, according to the trace, it never received.
    pub(super) fn accuse_of_unreceived_entry(
        &self,
        mut verdict: TraceVerdict,
        id: NameId,
        entry: Position,
    ) -> JudgingEnd {
        if let Some((line, log)) = self.servers[&id].stale_success
            && self.logs.surely_holds(log, entry)
        {
            verdict = self.blame_stale_success(verdict, id, line);
        }
        let campaign = self.servers[&id].campaigns.get(&entry.term);
        let may_be_own_entry = !self.winners.contains_key(&entry.term) && campaign.is_some();
        let event = if may_be_own_entry {
            format!("more votes of term {} reach it", entry.term)
        } else {
            format!("an append or a snapshot brings it {}", self.numbering.entry(entry))
        };
        accuse_about_logs(self.accuse_unless(verdict, id, &event))
    }
}

/// A verdict about logs holds only if the trace shows appends and their entries.
pub(super) fn accuse_about_logs(accusation: Accusation) -> JudgingEnd {
    accusation.waiting_for([Gap::Appends, Gap::Entries]).into()
}

/// The rules whose violation lets such a step delete entries.
fn likely_rules(suspect: Suspect) -> &'static [Rule] {
    match suspect {
        Suspect::Restart => &[Rule::LogSurvivesCrash, Rule::AckAfterSync],
        Suspect::Append(_) | Suspect::Rejection(_) => &[Rule::TruncateOnlyOnConflict],
        Suspect::Snapshot(_) => &[Rule::SnapshotKeepsMatchingSuffix, Rule::OlderSnapshotIgnored],
    }
}
