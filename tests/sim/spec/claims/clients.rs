//! The client line, read from drawn frames. What it says of a pending write is tried on a copy of the run: a write that is
//! stuck must not succeed by itself, and one that waits must be able to get its majority.

use super::super::ids::Ids;
use super::super::state::{Server, Verdict};
use super::coverage::{Coverage, Judgement, Ruling};
use super::now::actions;
use super::pane_text::numbers;
use super::truth::{Truth, image};
use crate::support::window::blank_app;
use crate::support::window::frame_text::{blank, text};
use granary::cluster::action::Request;
use granary::cluster::event::Outcome;
use granary::cluster::{ClusterEvent, EventBuffer, Fact};
use granary::ids::Index;
use granary::log::LogPosition;
use granary::node::{Event, RuleName};
use granary::play::Run;
use granary::session::{RequestRecord, Simulation};
use granary::transport::{AppendOutcome, Envelope, InFlight, Message};
use granary::tui::screen::draw::draw;

pub const STUCK: &str = "stuck write";
pub const WAITS: &str = "waiting write";
pub const COMMITTED: &str = "committed write";

const COUNTING_RULES: [RuleName; 5] = [
    RuleName::BothMajorities,
    RuleName::Majority,
    RuleName::AliveOrNot,
    RuleName::OnlyVotersCount,
    RuleName::StaleTermRefused,
];

/// Ends the faults that only slow a write down, and keeps new elections from interfering.
const UNDISTURBED: &str = "release; keep; set loss 0; sync all on; clock all 1; timeout all random; \
     set election off; load off; tick 150";

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    // The line shows no other pending requests than the oldest and the newest.
    let mut pending = simulation.requests().iter().filter(|record| record.outcome.is_none());
    let records: Vec<_> = [pending.next(), pending.next_back()].into_iter().flatten().collect();
    if records.is_empty() {
        return Ok(());
    }
    let line = client_line(simulation);
    for part in line.split("   ") {
        let Some((request, status)) = part.split_once("  ") else { continue };
        let mut named = records.iter().filter(|record| name_of(record).as_deref() == Some(request));
        let (Some(record), None) = (named.next(), named.next()) else { continue };
        let Some(mut entry) = record.entry else { continue };
        // Once `C_old,new` is applied, its client waits for `C_new`.
        if let (Request::Voters(_), Some(node)) = (&record.what, record.node)
            && truth.server(node).commit >= entry.index.0
        {
            entry.index = Index(truth.server(node).changed_at);
        }
        let write = Write { simulation, run, truth, record, entry };
        let (kind, judgement) = match status.split([' ', ':', ',']).next() {
            Some("stuck") => (STUCK, write.is_stuck(status)),
            Some("waits") => (WAITS, write.waits(status)),
            Some("committed") => (COMMITTED, write.is_committed()),
            // An answered request with the same name.
            _ => continue,
        };
        coverage.count(kind, judgement.map_err(|why| format!("`{part}` is false: {why}"))?);
    }
    Ok(())
}

fn client_line(simulation: &Simulation) -> String {
    let app = blank_app();
    let view = app.view_of(simulation);
    let layout = view.arrange((120, 24));
    let mut frame = blank(layout.area);
    draw(&view, &layout, &mut frame);
    text(&frame).lines().find_map(|row| row.strip_prefix(" client  ")).unwrap_or("").to_owned()
}

/// How the line names a write: `x=5 at s1`.
fn name_of(record: &RequestRecord) -> Option<String> {
    let lossy = String::from_utf8_lossy;
    let command = match &record.what {
        Request::Set { key, value } => format!("{}={}", lossy(key), lossy(value)),
        Request::Delete { key } => format!("del {}", lossy(key)),
        Request::Voters(voters) => return Some(format!("members {}", voters.listed())),
        _ => return None,
    };
    Some(format!("{command} at {}", record.node?))
}

struct Write<'a> {
    simulation: &'a Simulation,
    run: &'a Run,
    truth: &'a Truth,
    record: &'a RequestRecord,
    entry: LogPosition,
}

impl Write<'_> {
    fn leader(&self) -> &Server {
        self.truth.server(self.record.node.expect("a server has taken it"))
    }

    fn is_stuck(&self, status: &str) -> Judgement {
        let events = self.events_of("tick 60");
        demand!(self.outcome(&events) != Some(&Outcome::Ok), "the client gets ok");
        if status.ends_with("is stale") || status.ends_with("a higher term has begun") {
            let is_ahead = |s: &Server| image(s).term > self.leader().term();
            demand!(
                !self.truth.servers_where(is_ahead).is_empty(),
                "no server is in a higher term"
            );
        }
        if status.ends_with("in a minority") {
            let is_latest = self.truth.leader().is_some_and(|s| s.term() == self.leader().term());
            demand!(is_latest || !self.truth.follows, "its leader is stale");
        }
        Ok(Ruling::Judged)
    }

    fn waits(&self, status: &str) -> Judgement {
        let rules = self.truth.rules;
        if !COUNTING_RULES.iter().all(|rule| rules.is_on(*rule)) {
            return Ok(Ruling::Waived("a rule that decides which copies count is off"));
        }
        let sets = self.leader().sets();
        let holders = self.truth.servers_where(|s| {
            s.disk.synced.term_at(self.entry.index.0) == Some(self.entry.term.0)
        });
        let disks = |set: &Ids| holders.iter().filter(|id| set.contains(id)).count();
        let counts = match sets {
            [old, new] => vec![disks(old), old.len(), disks(new), new.len()],
            _ => vec![disks(&sets[0]), sets[0].len() / 2 + 1],
        };
        let shown = numbers(status);
        if shown.len() == counts.len() && self.truth.follows {
            demand!(
                shown.iter().copied().eq(counts.iter().map(|it| *it as u64)),
                "the counts are {counts:?}"
            );
        }
        let may_acknowledge = self.truth.servers_where(|s| self.may_acknowledge(s));
        demand!(self.leader().is_majority(&may_acknowledge), "too few can acknowledge it");
        let mut events = self.events_of(UNDISTURBED);
        // A backlog shrinks by only a few batches per round trip.
        if self.outcome(&events).is_none() {
            events = self.events_of(&format!("{UNDISTURBED}; tick 2000"));
        }
        match self.outcome(&events) {
            Some(Outcome::Ok) => Ok(Ruling::Judged),
            Some(_) => Ok(Ruling::Waived("its leader is deposed first")),
            // The line speaks of `C_old,new`. Whether `C_new` is stuck shows only once it is appended.
            None if self.leader().joint.is_some()
                && matches!(self.record.what, Request::Voters(_))
                && events.iter().any(|event| self.commits_entry(event)) =>
            {
                Ok(Ruling::Judged)
            }
            None if events.iter().any(|event| event.fact.is_crash()) => {
                Ok(Ruling::Waived("a server crashes first"))
            }
            None if !rules.all_hold() => {
                Ok(Ruling::Waived("a rule that is off may prevent progress"))
            }
            None => Err("the client never gets an answer".to_owned()),
        }
    }

    fn commits_entry(&self, event: &ClusterEvent) -> bool {
        matches!(event.fact, Fact::Node(Event::Commit { to, .. }) if to >= self.entry.index)
    }

    fn is_committed(&self) -> Judgement {
        if !self.truth.is_safe {
            return Ok(Ruling::Waived("an invariant is violated"));
        }
        demand!(self.truth.is_committed(self.entry), "it is not committed");
        Ok(Ruling::Judged)
    }

    /// Whether a server has acknowledged the entry, or has not left the leader's term.
    fn may_acknowledge(&self, s: &Server) -> bool {
        let leader = self.leader();
        let index = self.entry.index.0;
        let is_its_ack = |flight: &InFlight| {
            let Envelope { from, to, ref message, .. } = flight.envelope;
            let (Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. }) = message
            else {
                return false;
            };
            (from.0, to.0) == (s.id, leader.id)
                && matches!(reply.outcome, AppendOutcome::Accepted { match_index } if match_index.0 >= index)
        };
        let has_reply_waiting =
            self.run.view().nodes().any(|node| node.id().0 == s.id && node.messages_waiting() > 0);
        leader.followers.get(&s.id).is_some_and(|follower| follower.matched >= index)
            || self.run.view().messages_in_flight().any(is_its_ack)
            || has_reply_waiting
            || (s.up && s.term() <= leader.term())
    }

    /// The events of those statements that are possible, on a copy of the cluster.
    fn events_of(&self, line: &str) -> Vec<ClusterEvent> {
        let mut cluster = self.run.view().fork();
        let mut buffer = EventBuffer::default();
        for action in actions(self.simulation, line) {
            _ = cluster.act(&action, &mut buffer);
        }
        buffer.events
    }

    fn outcome<'e>(&self, events: &'e [ClusterEvent]) -> Option<&'e Outcome> {
        events.iter().find_map(|event| match &event.fact {
            Fact::Answered { request, outcome } if *request == self.record.id => Some(outcome),
            _ => None,
        })
    }
}
