//! What the window says about a log repair, read from the drawn frame: the marks of entries, the consistency check, and the
//! lines of Why about rejections.

use super::super::state::{Body, Role, Server, Verdict};
use super::coverage::Coverage;
use super::pane_text::{WIDTH, drawn, index_over, numbers, plain_app};
use super::truth::{Truth, image};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use granary::cluster::action::{MessageAction, MessageChoice, Pick};
use granary::cluster::{Action, EventBuffer, Fact, NodeView, PlanStatus, Setup};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::{Index, NodeId, Term};
use granary::log::LogPosition;
use granary::node::{Event, Rules};
use granary::play::{Instruction, Run, parse_play};
use granary::session::Simulation;
use granary::transport::{AppendOutcome, Message, MessageNumber};
use granary::tui::cluster_panes::{logs, why};

/// The kinds that any run shows. Those of [`IN_A_REPAIR`] last only a tick or two.
pub const KINDS: &[&str] = &[ENTRY_MARKS];
const IN_A_REPAIR: &[&str] =
    &[NO_CONFLICT, CONFLICT, CAPTION, PENDING, REJECTED, ACCEPTED, SERIES, NEXT_TRY];

/// Counts frames: either all marks in one are judged, or none can be.
const ENTRY_MARKS: &str = "marks of entries";
const NO_CONFLICT: &str = "no conflict mark";
const CONFLICT: &str = "conflict mark";
const CAPTION: &str = "check caption";
const PENDING: &str = "check pending";
const REJECTED: &str = "check rejected";
const ACCEPTED: &str = "check accepted";
const SERIES: &str = "series of rejections";
const GONE_BACK: &str = "gone back";
const NEXT_TRY: &str = "next try";

/// The columns of matchIndex, and of the logs.
const MATCH: std::ops::Range<usize> = 48..53;
const LOGS: std::ops::Range<usize> = 55..WIDTH as usize;
/// s3's conflict goes on past the end of the committed log.
const LONGER_THAN_COMMITTED: &str = "cluster 3
set backtrack one
preset s1 s2 log=[1 3 3 3]
preset s3 log=[1 2 2 2 2 2 2 2]
elect s1
";

pub fn check(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let app = plain_app();
    let view = app.view_of(simulation);
    if view.is_start() {
        return Ok(());
    }
    let servers = u16::try_from(run.view().node_count()).expect("a small cluster");
    let table = drawn(&logs::PANE, &view, servers + 1);
    let caption = (logs::PANE.title)(&view, WIDTH).says.to_string();
    let lines = drawn(&why::PANE, &view, 4);
    let shown_leader = view.shown_leader().map(NodeView::id);
    let (_, deletion) = caption.split_once('✗').unwrap_or_default();
    let mut judge = Judge { run, truth, coverage, table: &table, shown_leader, deletion };
    let verdict =
        judge.entries().and_then(|()| judge.checks(caption.split("  ").next().unwrap_or_default()));
    verdict.and_then(|()| judge.newest_rejection(simulation, &lines)).map_err(|why| {
        let rows = table.iter().chain(&lines).map(String::from_iter);
        format!("{why}, in\n{caption}\n{}", rows.collect::<Vec<_>>().join("\n"))
    })
}

/// A message of the consistency check, with its `prevLogIndex`.
#[derive(Clone, Copy)]
enum Sent {
    Append(u64),
    Refusal(u64),
    Ack(u64),
}

impl Sent {
    fn of(message: &Message) -> Option<Self> {
        match message {
            Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
                Some(Self::Append(append.prev.index.0))
            }
            Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. } => {
                Some(match reply.outcome {
                    AppendOutcome::Accepted { .. } => Self::Ack(reply.prev_index.0),
                    AppendOutcome::Refused { .. } => Self::Refusal(reply.prev_index.0),
                })
            }
            _ => None,
        }
    }
}

struct Judge<'a> {
    run: &'a Run,
    truth: &'a Truth,
    coverage: &'a mut Coverage,
    /// The row of indexes, then one row per server.
    table: &'a [Vec<char>],
    /// The leader whose matchIndex the column shows. If there are two, the check may belong to the other.
    shown_leader: Option<NodeId>,
    /// The part of the caption that reports a deletion for which a row has no room.
    deletion: &'a str,
}

impl<'a> Judge<'a> {
    fn row(&self, server: u64) -> &'a [char] {
        &self.table[usize::try_from(server).expect("a small cluster")]
    }

    /// The indexes whose cells have this sign in a server's row.
    fn marked(&self, server: u64, sign: char) -> Vec<u64> {
        let row = self.row(server);
        let is_snapshot = |column: usize| sign == '▏' && matches!(row[column + 1], 's' | '~');
        let start = |column: usize| row[..=column].iter().rposition(|sign| "▏!»".contains(*sign));
        // The mark of a check ends in `«`, or in the check mark of a committed entry.
        let is_mark_end = |column: usize| {
            sign == '«' && row[column] == '✓' && start(column).is_some_and(|it| row[it] == '»')
        };
        let is_cell = |column: &usize| {
            (row[*column] == sign && !is_snapshot(*column)) || is_mark_end(*column)
        };
        // A mark beyond the end of a log has no neighbours to count along, so its index is read from a longer log.
        let row_to_count = |edge: usize| {
            let has_entry = |row: &&[char]| {
                "▏!»".contains(row[edge])
                    && row[edge + 1..]
                        .iter()
                        .find(|sign| **sign != ' ')
                        .is_some_and(char::is_ascii_digit)
            };
            let mut rows = self.truth.spec.servers.keys().map(|id| self.row(*id));
            if row[edge..].iter().take(4).any(|sign| *sign == '·') {
                rows.find(has_entry)
            } else {
                None
            }
        };
        let index_at =
            |edge: usize| index_over(&self.table[0], row_to_count(edge).unwrap_or(row), edge);
        LOGS.filter(is_cell).filter_map(|column| index_at(start(column)?)).collect()
    }

    fn is_committed(&self, index: u64, term: u64) -> bool {
        self.truth.is_committed(LogPosition { index: Index(index), term: Term(term) })
    }

    /// Whether a different entry is committed at this index of a log, or at an earlier one.
    fn is_doomed(&self, s: &Server, index: u64) -> bool {
        let terms = self.truth.spec.servers.values().map(|s| image(s).term).max().unwrap_or(0);
        (1..=index).any(|index| {
            let mut others = (1..=terms).filter(|term| image(s).term_at(index) != Some(*term));
            others.any(|term| self.is_committed(index, term))
        })
    }

    fn entries(&mut self) -> Verdict {
        if !self.truth.is_safe {
            self.coverage.waived(ENTRY_MARKS, "an invariant is violated");
            return Ok(());
        }
        self.coverage.judged(ENTRY_MARKS);
        for s in self.truth.spec.servers.values() {
            for (kind, sign) in [(NO_CONFLICT, '▏'), (CONFLICT, '!')] {
                for index in self.marked(s.id, sign) {
                    let term = image(s).term_at(index).ok_or("a marked entry does not exist")?;
                    let is_committed = self.is_committed(index, term);
                    demand!(!is_committed || sign != '!', "s{} #{index} is committed", s.id);
                    let is_doomed = self.is_doomed(s, index);
                    demand!(is_doomed == (sign == '!'), "s{} #{index} has `{sign}`", s.id);
                    self.coverage.judged(kind);
                }
            }
        }
        Ok(())
    }

    /// The appends and their replies on a link. They are read from the network, which a rule that is off does not affect.
    fn on_link(&self, from: u64, to: u64) -> Vec<(MessageNumber, Sent)> {
        let flights = self.run.view().messages_in_flight();
        let on_link = flights.filter(|it| (it.envelope.from.0, it.envelope.to.0) == (from, to));
        let sent = on_link.filter_map(|it| Some((it.number, Sent::of(&it.envelope.message)?)));
        sent.collect()
    }

    fn checks(&mut self, caption: &str) -> Verdict {
        let servers = &self.truth.spec.servers;
        let Some((link, rest)) = caption.split_once(": prevLogIndex") else {
            let is_marked = servers.keys().any(|id| !self.marked(*id, '«').is_empty());
            demand!(!is_marked, "a cell is marked without a caption");
            return Ok(());
        };
        let [leader, follower] = [0, 1].map(|at| &servers[&numbers(link)[at]]);
        let [index, term] = [0, 1].map(|at| numbers(rest)[at]);
        demand!(leader.up && leader.role == Role::Leader, "s{} does not lead", leader.id);
        // Without the specification, the terms of the entries inside a snapshot are not known.
        if !self.truth.follows && index < leader.memory.covered {
            self.coverage.waived(CAPTION, "the specification no longer follows");
            return Ok(());
        }
        demand!(leader.memory.term_at(index) == Some(term), "the leader has no such entry");
        let expected = if index == 0 { Vec::new() } else { vec![index] };
        for s in [leader, follower] {
            demand!(self.marked(s.id, '«') == expected, "s{} is not marked at #{index}", s.id);
        }
        let (id, log) = (follower.id, image(follower));
        let is_pending = self.verdict(id).is_none() && {
            // The row has no verdict to compare with, so an append in flight must back the caption.
            let mut sent = self.on_link(leader.id, id).into_iter();
            caption.contains("must check")
                && sent.any(|(_, sent)| matches!(sent, Sent::Append(prev) if prev == index))
        };
        let ending = match log.term_at(index) {
            _ if is_pending => format!("; s{id} must check"),
            _ if index == 0 => ", so any log matches".to_owned(),
            _ if index < log.covered => format!(", and s{id} found a match"),
            None => format!(", but s{id} has no #{index}"),
            Some(own) if own == term => format!(", and s{id}'s #{index} has term {own}"),
            Some(own) => format!(", but s{id}'s #{index} has term {own}"),
        };
        demand!(caption.trim_end().ends_with(&ending), "it should end with `{ending}`");
        self.coverage.judged(CAPTION);
        servers.values().try_for_each(|s| self.check_of(leader, s))
    }

    /// The kind and the text of the verdict after a server's log. A deletion's note takes its place.
    fn verdict(&self, server: u64) -> Option<(&'static str, String)> {
        let row = String::from_iter(&self.row(server)[LOGS]);
        let mut starts = vec![
            (REJECTED, "has no #".to_owned()),
            (REJECTED, " no: ".to_owned()),
            (ACCEPTED, " ok: ".to_owned()),
            (ACCEPTED, "any log matches".to_owned()),
            (ACCEPTED, "found a match".to_owned()),
            (if row.contains(", not ") { REJECTED } else { ACCEPTED }, format!("s{server}'s #")),
        ];
        // In other rows, such a word is a value in the store.
        if row.contains(['»', '«']) && self.truth.server(NodeId(server)).role != Role::Leader {
            let words = [(REJECTED, " no "), (ACCEPTED, " ok ")];
            starts.extend(words.map(|(kind, word)| (kind, word.to_owned())));
        }
        let (kind, start) =
            starts.iter().find_map(|(kind, text)| Some((*kind, row.find(text)?)))?;
        let text = row[start..].trim_start().split("  ").next().unwrap_or_default();
        Some((kind, text.split(['=', '≠', '◂', '·']).next().unwrap_or_default().trim().to_owned()))
    }

    /// Whether the shortest verdict does not fit after a log. Its last cell is as wide as the longest command in that column.
    fn is_full(&self, server: u64) -> bool {
        let is_edge = |sign: &char| "▏!»".contains(*sign);
        let start = self.row(server).iter().rposition(is_edge).unwrap_or(LOGS.start);
        let widths = self.table[1..].iter().filter(|row| is_edge(&row[start])).map(|row| {
            let cell: String = row[start + 1..].iter().take_while(|sign| !is_edge(sign)).collect();
            1 + cell.trim_end().chars().count()
        });
        // An entry without a check mark or with padding ends in a blank.
        start + widths.max().unwrap_or(0) + 1 + " no".len() > LOGS.end
    }

    fn check_of(&mut self, leader: &Server, s: &Server) -> Verdict {
        let mark = self.marked(s.id, '«').first().copied();
        let has_deleted =
            self.row(s.id)[LOGS].contains(&'✗') || self.deletion.contains(&format!(" s{} ", s.id));
        let is_marked_reply = |(_, sent): &(MessageNumber, Sent)| matches!(*sent, Sent::Ack(index) | Sent::Refusal(index) if mark == Some(index));
        // A mark without a verdict says that the check is still to come.
        let (kind, verdict) = match self.verdict(s.id) {
            Some(verdict) => verdict,
            None if mark.is_none() || s.id == leader.id || has_deleted => return Ok(()),
            // Commands take precedence over the verdict. The mark must still belong to a reply.
            None if self.is_full(s.id)
                && self.on_link(s.id, leader.id).iter().any(is_marked_reply) =>
            {
                return Ok(());
            }
            None => (PENDING, String::from_iter(&self.row(s.id)[MATCH])),
        };
        // Another follower's check may be at an index that is out of sight.
        let is_at = |index: u64| mark.is_none_or(|mark| mark == index);
        let says = |wordings: &[String]| wordings.iter().any(|text| verdict.starts_with(text));
        let (id, own, leaders) = (s.id, image(s), &leader.memory);
        let backs_it = |(_, sent): (MessageNumber, Sent)| match (kind, sent) {
            (PENDING, Sent::Append(index)) => {
                let shown = self.shown_leader.filter(|shown| shown.0 != id);
                let progress = shown.and_then(|it| self.run.view().node(it)?.progress(NodeId(id)));
                let known = progress.map(|progress| progress.match_index.0);
                is_at(index) && numbers(&verdict).first() == known.as_ref()
            }
            (REJECTED, Sent::Refusal(index)) => {
                let wordings = match (own.term_at(index), leaders.term_at(index)) {
                    (None, _) => vec![format!("has no #{index}")],
                    (Some(own), Some(term)) if own != term => vec![
                        format!("s{id}'s #{index} has term {own}, not {term}"),
                        format!("no: {own}, not {term}"),
                    ],
                    _ => return false,
                };
                is_at(index) && (says(&wordings) || verdict == "no")
            }
            (ACCEPTED, Sent::Ack(index)) => {
                let term = leaders.term_at(index).unwrap_or_default();
                let wordings =
                    [format!("s{id}'s #{index} has term {term} too"), format!("ok: {term}")];
                is_at(index)
                    && (own.term_at(index) == leaders.term_at(index) || index < own.covered)
                    && (says(&wordings)
                        || (index == 0
                            && verdict == format!("any log matches at #0, so s{id}'s does"))
                        || numbers(&verdict).iter().all(|shown| *shown == 0))
            }
            _ => false,
        };
        let link =
            if kind == PENDING { self.on_link(leader.id, id) } else { self.on_link(id, leader.id) };
        demand!(link.into_iter().any(backs_it), "no message in flight backs s{id}'s `{verdict}`");
        self.coverage.judged(kind);
        Ok(())
    }

    /// Judges the count in the last line of Why, and the prediction below it.
    fn newest_rejection(&mut self, simulation: &Simulation, lines: &[Vec<char>]) -> Verdict {
        let mut lines: Vec<_> = lines.iter().map(String::from_iter).collect();
        lines.retain(|line| !line.trim().is_empty());
        if lines.is_empty() {
            return Ok(());
        }
        let prediction = lines.last().filter(|line| line.contains("if it hears this"));
        let has_gone_back = lines.last().is_some_and(|line| line.contains("already gone back"));
        let row = &lines[lines.len() - 1 - usize::from(prediction.is_some() || has_gone_back)];
        let rejection = row.split_once(" rejects ").filter(|(start, _)| !start.contains("because"));
        let Some((subject, predicate)) = rejection else { return Ok(()) };
        let follower = *numbers(subject).last().expect("a subject");
        let (count, leader) = match numbers(predicate)[..] {
            [leader, ..] if predicate.starts_with("more appends") => (1, leader),
            [count, repeats, leader, ..] if predicate.contains(" repeat") => {
                (count + repeats, leader)
            }
            [count, leader, ..] if predicate.contains("appends from") => (count, leader),
            [leader, ..] => (1, leader),
            [] => return Err("the rejection names no leader".to_owned()),
        };
        // The specification has judged each of these events.
        let own = simulation.feed().newest_first().filter(|it| it.node == Some(NodeId(follower)));
        let since_taken = own.take_while(|it| !matches!(it.fact, Fact::Node(Event::Taken { .. })));
        let rejections = since_taken.filter(|it| {
            matches!(it.fact, Fact::Node(Event::AppendRefused { from, .. }) if from.0 == leader)
        });
        demand!(rejections.count() as u64 >= count, "s{follower} has rejected fewer appends");
        self.coverage.judged(SERIES);
        if has_gone_back {
            let node = self.run.view().node(NodeId(leader)).expect("it exists");
            let attempt = match node.next_index(NodeId(follower)).0.saturating_sub(1) {
                0 => "start from #1 ".to_owned(),
                index => format!("check #{index} "),
            };
            demand!(lines[lines.len() - 1].contains(&attempt), "it should say `{attempt}`");
            self.coverage.judged(GONE_BACK);
        }
        prediction.map_or(Ok(()), |prediction| self.next_try(leader, follower, prediction))
    }

    /// Delivers each rejection in turn. One of them must have the predicted effect.
    fn next_try(&mut self, leader: u64, follower: u64, prediction: &str) -> Verdict {
        let comes_true = |(number, _): (MessageNumber, Sent)| {
            let mut run = self.run.clone();
            let message = MessageChoice::Number(number);
            let deliver = Action::Message(message, Pick::First, MessageAction::Deliver);
            let _ = run.execute(&Instruction::act(deliver), &mut EventBuffer::default());
            let node = run.view().node(NodeId(leader)).expect("it exists");
            let Some(progress) = node.progress(NodeId(follower)) else { return false };
            let action = match progress.next_index.0 - 1 {
                _ if progress.installing().is_some() => "send its snapshot".to_owned(),
                0 => "start from #1".to_owned(),
                index => format!("check #{index}"),
            };
            prediction.contains(&format!("s{leader} will {action} if"))
        };
        demand!(
            self.on_link(follower, leader).into_iter().any(comes_true),
            "the leader does something else"
        );
        self.coverage.judged(NEXT_TRY);
        Ok(())
    }
}

/// A repair is over within a few ticks, so this test looks at every tick of one.
#[test]
fn every_tick_of_a_repair_claims_nothing_false() {
    judge_repairs(Rules::ALL);
}

#[test]
fn every_tick_of_a_repair_without_pipelining_claims_nothing_false() {
    judge_repairs(Rules::ALL.with_pipelining(false));
}

fn judge_repairs(rules: Rules) {
    let mut coverage = Coverage::default();
    let mut failures = Vec::new();
    for seed in short_or_long(0..12, 0..150) {
        let options = FuzzOptions { ticks: Some(super::TICKS), rules, ..FuzzOptions::default() };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        if let Err(why) = follow(outcome.case.setup.clone(), &outcome.ending.done, &mut coverage) {
            failures.push(format!("seed {seed}: {why}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    // Random runs rarely repair a log that conflicts with committed entries.
    for text in [include_str!("../../../../assets/plays/figure-7.play"), LONGER_THAN_COMMITTED] {
        let play = parse_play(text).expect("a play");
        let actions = play.statements.iter().filter_map(|statement| match &statement.what {
            Instruction::Act { action, .. } => Some(action.clone()),
            _ => None,
        });
        let mut actions: Vec<_> = actions.take(1).collect();
        actions.push(Action::Tick(20));
        follow(Setup { rules, ..play.setup }, &actions, &mut coverage)
            .unwrap_or_else(|why| panic!("{why}"));
    }
    println!("{coverage}");
    let missing: Vec<_> = IN_A_REPAIR.iter().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}");
    assert_eq!(coverage.mostly_waived(), [""; 0]);
}

fn follow(setup: Setup, actions: &[Action], coverage: &mut Coverage) -> Verdict {
    let mut run = Run::new(setup.clone());
    let mut simulation = Simulation::new(setup);
    let mut truth = Truth::new(run.view());
    for action in actions.iter().flat_map(tick_by_tick) {
        if run.begin(&Instruction::act(action.clone())).is_err() {
            continue;
        }
        finish(&mut run, &mut truth)?;
        simulation.queue_action(action);
        simulation.run_until_idle();
        if is_repairing(&truth, run.view().rules()) {
            truth.look(&run);
            check(&simulation, &run, &truth, coverage)
                .map_err(|why| format!("tick {}: {why}", run.view().now()))?;
        }
    }
    Ok(())
}

fn tick_by_tick(action: &Action) -> Vec<Action> {
    match action {
        Action::Tick(ticks) => (0..*ticks).map(|_| Action::Tick(1)).collect(),
        action => vec![action.clone()],
    }
}

pub fn finish(run: &mut Run, truth: &mut Truth) -> Verdict {
    let mut guard = LoopGuard::for_steps("the end of the action");
    loop {
        guard.count();
        let mut happened = EventBuffer::default();
        let progress = run.advance(&mut happened);
        truth.step(&happened.events, run.view())?;
        if progress != Ok(PlanStatus::More) {
            return Ok(());
        }
    }
}

fn is_repairing(truth: &Truth, rules: Rules) -> bool {
    let is_probed = |from, to| {
        let leader = truth.server(NodeId(from));
        // Without pipelining, a follower catches up without a rejection.
        leader.followers.get(&to).is_some_and(|follower| {
            follower.probing || (!rules.is_pipelining() && follower.next <= leader.commit)
        })
    };
    truth.spec.messages.values().any(|packet| match packet.body {
        Body::Refusal { .. } => true,
        Body::Append { .. } => is_probed(packet.from, packet.to),
        Body::Ack { .. } => is_probed(packet.to, packet.from),
        _ => false,
    })
}

#[test]
fn nothing_false_is_claimed_about_a_preset_leader() {
    let headers = [
        "set pipeline off; preset all vote=s1 log=[1 2]; preset s1 log=[1 2 2 4] commit=1 role=leader",
        "preset all term=3 log=[1 3]; preset s1 term=2 vote=s1 log=[1 2] role=leader",
    ];
    for header in headers {
        for ticks in [0, 1, 4, 6, 8, 40] {
            super::judge_end_of(&format!(
                "cluster 3; set noop off; {header}{}",
                "; tick".repeat(ticks)
            ));
        }
    }
}
