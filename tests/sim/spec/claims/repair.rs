//! What the window says about a log repair: the consistency check, its caption, and the lines of Now about rejections.

use super::super::state::{Body, Role, Server, Verdict};
use super::coverage::Coverage;
use super::pane_text::{lines_in, numbers};
use super::truth::{Truth, image};
use super::{checks, picture};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use crate::support::window::blank_app;
use crate::support::window::frame_text::{blank, text};
use granary::cluster::action::{MessageAction, MessageChoice, Pick};
use granary::cluster::{Action, EventBuffer, Fact, PlanStatus, Setup};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::NodeId;
use granary::node::{Event, Rules};
use granary::play::{Instruction, Run, parse_play};
use granary::session::Simulation;
use granary::transport::{AppendOutcome, Message, MessageNumber};
use granary::tui::cluster_panes::{logs, now};
use granary::tui::screen::draw::draw;
use granary::tui::toolkit::picture::{Check, Compared, Comparison, PrevEntry};
use ratatui::layout::Rect;

/// These kinds last only a tick or two, so other random runs may miss them.
const IN_A_REPAIR: &[&str] = &[
    picture::CONFLICT,
    checks::MARKED,
    checks::MISSING,
    checks::OTHER_TERM,
    checks::NEXT_INDEX,
    CAPTION,
    PENDING,
    REJECTED,
    ACCEPTED,
    SERIES,
    NEXT_TRY,
];

const CAPTION: &str = "check caption";
const PENDING: &str = "check pending";
const REJECTED: &str = "check rejected";
const ACCEPTED: &str = "check accepted";
const SERIES: &str = "series of rejections";
const GONE_BACK: &str = "gone back";
const NEXT_TRY: &str = "next try";

const SIZE: (u16, u16) = (200, 40);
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
    let app = blank_app();
    let view = app.view_of(simulation);
    if view.is_start() {
        return Ok(());
    }
    let layout = view.arrange(SIZE);
    let mut frame = blank(layout.area);
    draw(&view, &layout, &mut frame);
    let caption = lines_in(&frame, layout.client_line).concat();
    let mut events = blank(Rect::new(0, 0, SIZE.0, 4));
    now::events::draw(&view, events.area, &mut events);
    let (picture, rows) = (view.window_picture(), logs::placed_rows(&view, &layout));
    let verdict = checks::check(&picture, &rows.expect("no zoom"), run.view(), coverage);
    let mut judge = Judge { run, truth, coverage };
    verdict
        .and_then(|()| judge.comparison(picture.comparison.as_ref(), &caption))
        .and_then(|()| judge.newest_rejection(simulation, lines_in(&events, events.area)))
        .map_err(|why| format!("{why}, in\n{}{}", text(&frame), text(&events)))
}

/// A message of the consistency check, with its `prevLogIndex`.
#[derive(Clone, Copy, PartialEq, Eq)]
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
}

impl Judge<'_> {
    /// The appends and their replies on a link. They are read from the network, which a rule that is off does not affect.
    fn on_link(&self, from: u64, to: u64) -> Vec<(MessageNumber, Sent)> {
        let flights = self.run.view().messages_in_flight();
        let on_link = flights.filter(|it| (it.envelope.from.0, it.envelope.to.0) == (from, to));
        let sent = on_link.filter_map(|it| Some((it.number, Sent::of(&it.envelope.message)?)));
        sent.collect()
    }

    fn comparison(&mut self, comparison: Option<&Comparison>, caption: &str) -> Verdict {
        let Some(Comparison { sender, compared: Compared::Append { checks, .. }, .. }) = comparison
        else {
            demand!(!caption.contains("prevLogIndex"), "a caption has no check");
            return Ok(());
        };
        let leader = self.truth.server(*sender);
        demand!(leader.up && leader.role == Role::Leader, "{sender} does not lead");
        checks.iter().try_for_each(|check| self.check_of(leader, check))?;
        // A request that matters more takes the caption's line.
        let Some((link, rest)) = caption.split_once(": prevLogIndex") else { return Ok(()) };
        let ([from, id], [index, term]) =
            ([0, 1].map(|at| numbers(link)[at]), [0, 1].map(|at| numbers(rest)[at]));
        let is_its_check =
            |it: &&Check| (from, it.follower.0, it.prev.index.0) == (leader.id, id, index);
        let check = checks.iter().find(is_its_check).ok_or("the rows mark another check")?;
        // Without the specification, the terms of the entries inside a snapshot are not known.
        if !self.truth.follows && index < leader.memory.covered {
            self.coverage.waived(CAPTION, "the specification no longer follows");
            return Ok(());
        }
        demand!(leader.memory.term_at(index) == Some(term), "the leader has no such entry");
        let log = image(self.truth.server(check.follower));
        let ending = match log.term_at(index) {
            _ if check.result.is_none() => format!("; s{id} must check"),
            _ if index == 0 => ", so any log matches".to_owned(),
            _ if index < log.covered => format!(", and s{id} found a match"),
            None => format!(", but s{id} has no #{index}"),
            Some(own) if own == term => format!(", and s{id}'s #{index} has term {own}"),
            Some(own) => format!(", but s{id}'s #{index} has term {own}"),
        };
        demand!(caption.ends_with(&ending), "it should end with `{ending}`");
        self.coverage.judged(CAPTION);
        Ok(())
    }

    /// A message in flight must back each check: the append until it is made, and then the reply.
    fn check_of(&mut self, leader: &Server, check: &Check) -> Verdict {
        let (id, index) = (check.follower.0, check.prev.index.0);
        let (kind, link, message) = match check.result {
            None => (PENDING, self.on_link(leader.id, id), Sent::Append(index)),
            Some(PrevEntry::Missing | PrevEntry::OtherTerm(_)) => {
                (REJECTED, self.on_link(id, leader.id), Sent::Refusal(index))
            }
            Some(_) => (ACCEPTED, self.on_link(id, leader.id), Sent::Ack(index)),
        };
        demand!(link.iter().any(|(_, sent)| *sent == message), "no message backs s{id}'s check");
        let own = image(self.truth.server(check.follower));
        let is_match = index < own.covered || own.term_at(index) == Some(check.prev.term.0);
        demand!(kind == PENDING || is_match == (kind == ACCEPTED), "s{id}'s verdict is wrong");
        self.coverage.judged(kind);
        Ok(())
    }

    /// Judges the count in the last line of Now, and the prediction below it.
    fn newest_rejection(&mut self, simulation: &Simulation, mut lines: Vec<String>) -> Verdict {
        lines.retain(|line| !line.is_empty());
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
            demand!(
                format!("{} ", lines[lines.len() - 1]).contains(&attempt),
                "it should say `{attempt}`"
            );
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
                .and_then(|()| picture::check(&simulation, &run, &truth, coverage))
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
