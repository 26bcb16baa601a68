//! Truth and secrecy of [`Picture`], checked against the specification in random runs with every feature.
//!
//! At each moment, three pictures are judged: an observer's, one at a question, and one in a role play. A fact must be true
//! if its [`Viewer`] may see it, and absent otherwise. [`cases`] says when deletions and comparisons must be present.
//! `GRANARY_CLAIMS=0..1000 cargo test claims::model` runs more seeds.

mod cases;
mod logs;
mod network;
mod requests;
mod rows;
mod stores;

use super::super::schedule::{self, Changes};
use super::super::state::{Server, Verdict};
use super::coverage::Coverage;
use super::truth::Truth;
use super::{actions_of, predictions, report, rules_of, seeds_or};
use crate::support::effort::short_or_long;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::cluster::event::Outcome;
use granary::cluster::{Action, ClusterEvent, EventBuffer, Fact, PlanStatus, Setup};
use granary::fuzz::{FuzzOptions, StopCondition, run_seed};
use granary::ids::{Index, NodeId};
use granary::node::event::VoteDenial;
use granary::node::{Event, Rules};
use granary::play::{Instruction, Run, parse_play};
use granary::session::{OpenPlay, Simulation};
use granary::transport::MessageNumber;
use granary::tui::toolkit::picture::{Notice, Picture};
use granary::tui::view_model::picture::Scope;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::ops::Range;

/// Enough seeds for every kind of fact to be judged.
const SEEDS: Range<u64> = 0..40;
/// How often per run the pictures are judged.
const MOMENTS: usize = 24;
/// Ticks of faults in a `fuzz` run.
const TICKS: u64 = 150;
/// Small enough to leave entries and keys out.
const SCOPE: Scope = Scope::newest(6, 2);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Viewer {
    Observer,
    /// Somebody who has to answer a question.
    Student,
    /// Somebody who plays this server.
    Player(u64),
}

/// What has happened so far, as far as the specification forgets it.
#[derive(Default)]
struct Past {
    /// The actions that were possible.
    actions: Vec<Action>,
    /// The server, index and term of each entry that a log has held.
    entries: BTreeSet<(u64, u64, u64)>,
    /// The voter, the candidate and the term of each vote that was refused because of a log.
    refusals: BTreeSet<(u64, u64, u64)>,
    /// The sender and the receiver of each message that has arrived.
    deliveries: BTreeMap<MessageNumber, (NodeId, Option<NodeId>)>,
    /// The tick of each request.
    asked: BTreeMap<u64, u64>,
    /// The outcome of each request, and the ticks that it took.
    answers: BTreeMap<u64, (Outcome, u64)>,
}

impl Past {
    fn observe(&mut self, events: &[ClusterEvent], truth: &Truth) {
        for event in events {
            match &event.fact {
                Fact::Asked { request, .. } => _ = self.asked.insert(request.0, event.tick.0),
                Fact::Answered { request, outcome } => {
                    let ticks = event.tick.0 - self.asked[&request.0];
                    self.answers.insert(request.0, (outcome.clone(), ticks));
                }
                Fact::Node(Event::VoteDenied {
                    to,
                    term,
                    why: VoteDenial::LogBehind { .. },
                    ..
                }) => self.refusals.extend(event.node.map(|voter| (voter.0, to.0, term.0))),
                Fact::Delivered { number, from, .. } => {
                    self.deliveries.insert(*number, (*from, event.node));
                }
                _ => {}
            }
        }
        for s in truth.spec.servers.values() {
            // Logs that share an entry share all before it.
            for index in (1..=s.memory.last_index()).rev() {
                let term = s.memory.term_at(index).unwrap_or_default();
                if !self.entries.insert((s.id, index, term)) {
                    break;
                }
            }
        }
    }
}

struct Judge<'a> {
    picture: &'a Picture<'a>,
    scope: Scope,
    viewer: Viewer,
    /// The message in flight that the user has chosen.
    chosen: Option<MessageNumber>,
    run: &'a Run,
    truth: &'a Truth,
    past: &'a Past,
    coverage: &'a mut Coverage,
}

impl<'a> Judge<'a> {
    fn all(&mut self) -> Verdict {
        let rows: Vec<_> = self.picture.rows.iter().map(|row| row.server.0).collect();
        same("the rows", &rows, &self.truth.servers_where(|s| self.sees(s.id)).to_vec())?;
        for row in &self.picture.rows {
            let s = self.truth.server(row.server);
            let verdict = self.row(row, s).and(self.log(&row.log, s)).and(self.store(row, s));
            verdict.map_err(|why| format!("{}: {why}", row.server))?;
        }
        self.committed()?;
        self.comparison()?;
        self.keys()?;
        self.network()?;
        self.subject()?;
        self.requests()?;
        self.notices()
    }

    fn sees(&self, server: u64) -> bool {
        self.viewer == Viewer::Player(server) || self.sees_all()
    }

    fn sees_all(&self) -> bool {
        !matches!(self.viewer, Viewer::Player(_))
    }

    fn is_observer(&self) -> bool {
        self.viewer == Viewer::Observer
    }

    /// Whether the specification has all of its state, and counts as the servers do.
    fn is_exact(&self) -> bool {
        self.truth.follows && self.truth.rules.all_hold()
    }

    fn server(&self, id: NodeId) -> &'a Server {
        self.truth.server(id)
    }

    /// Notes that a fact of this kind was there to be judged, or else to be hidden.
    fn count(&mut self, kind: &str, is_there: bool) {
        if is_there {
            self.coverage.judged(kind);
        }
    }

    fn notices(&mut self) -> Verdict {
        let notices = &self.picture.notices;
        let tick = self.picture.clock.map(|clock| clock.tick);
        same("the tick", &tick, &Some(self.run.view().now()))?;
        let rule_of =
            |notice: &Notice| if let Notice::RuleOff(it) = notice { Some(*it) } else { None };
        let rules_off: Vec<_> = notices.iter().filter_map(rule_of).collect();
        same("the rules that are off", &rules_off, &self.truth.rules.off().collect())?;

        let is_violated = !self.run.checker().is_safe();
        let has_alarm = notices.iter().any(|notice| matches!(notice, Notice::Violation(_)));
        same("the alarm", &has_alarm, &(is_violated && self.viewer != Viewer::Student))?;
        self.count("violation", is_violated);

        let is_slow = self.truth.latency.highest() > 0 && self.sees_all();
        same("the notice of latency", &notices.contains(&Notice::Latency), &is_slow)?;
        self.count("latency", is_slow);
        let has_fault = self.picture.network.wires.iter().any(|wire| wire.fault.is_some());
        same("the notice of faults", &notices.contains(&Notice::FaultyLinks), &has_fault)?;
        let offers_return = notices.iter().any(|notice| matches!(notice, Notice::Return { .. }));
        demand!(!offers_return, "there is neither a mark nor an edit to return from");
        if notices.contains(&Notice::NoQuorum) {
            demand!(self.sees_all(), "a server knows that there is no quorum");
            if self.is_observer() {
                self.coverage.count("no quorum", predictions::commits_nothing_new(self.run)?);
            }
        }
        Ok(())
    }
}

fn same<T: PartialEq + Debug>(what: &str, shown: &T, expected: &T) -> Verdict {
    demand!(shown == expected, "{what}: the picture has {shown:?}, but should have {expected:?}");
    Ok(())
}

/// Runs the actions alongside the specification, and judges the pictures after every `every`th.
fn follow(setup: &Setup, actions: &[Action], every: usize, coverage: &mut Coverage) -> Verdict {
    let (mut run, mut simulation) = (Run::new(setup.clone()), Simulation::new(setup.clone()));
    let (mut truth, mut past) = (Truth::new(run.view()), Past::default());
    let mut happened = EventBuffer::default();
    past.observe(&[], &truth);
    for action in actions {
        if run.begin(&Instruction::act(action.clone())).is_err() {
            continue;
        }
        let mut guard = LoopGuard::for_steps("the end of the action");
        loop {
            guard.count();
            let progress = run.advance(&mut happened);
            truth.step(&happened.events, run.view())?;
            past.observe(&happened.events, &truth);
            happened.clear();
            if progress != Ok(PlanStatus::More) {
                break;
            }
        }
        simulation.queue_action(action.clone());
        simulation.run_until_idle();
        past.actions.push(action.clone());
        if past.actions.len().is_multiple_of(every) {
            truth.look(&run);
            let moment = (past.actions.len() / every) as u64;
            judge_moment(moment, &simulation, &run, &truth, &past, coverage).map_err(|why| {
                format!("after {} actions, at tick {}, {why}", past.actions.len(), run.view().now())
            })?;
        }
    }
    Ok(())
}

/// `moment` varies what is selected, played and in scope.
fn judge_moment(
    moment: u64,
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    past: &Past,
    coverage: &mut Coverage,
) -> Verdict {
    let through = moment.is_multiple_of(3).then_some(Index(moment));
    let scope = Scope { through, ..SCOPE };
    let played = 1 + moment % run.view().node_count() as u64;
    for viewer in [Viewer::Observer, Viewer::Student, Viewer::Player(played)] {
        let mut window = match viewer {
            Viewer::Student => at_question_after(simulation.setup(), &past.actions),
            _ => TestWindow::at(simulation.clone()),
        };
        // A chosen message brings up the entries that it compares.
        let chooses = viewer == Viewer::Observer && moment.is_multiple_of(2);
        match viewer {
            Viewer::Observer if chooses => _ = window.keys("Tab"),
            Viewer::Player(server) => _ = window.line(&format!("be s{server}")),
            _ => {}
        }
        if window.view().trace_hash() != run.view().trace_hash() {
            demand!(viewer == Viewer::Student, "the window of the {viewer:?} has left the run");
            coverage.waived("question", "the play stops at an action that fails");
            continue;
        }
        window.layout();
        let view = window.app.view();
        let picture = view.picture(scope);
        let chosen = window.selected_message().filter(|_| chooses);
        let mut judge =
            Judge { picture: &picture, scope, viewer, chosen, run, truth, past, coverage };
        judge.count("question", viewer == Viewer::Student);
        judge.all().map_err(|why| format!("for the {viewer:?}: {why}"))?;
    }
    Ok(())
}

/// A window on a play that does these actions, and then asks a question.
fn at_question_after(setup: &Setup, actions: &[Action]) -> TestWindow {
    let mut play = parse_play("ask \"What now?\" | *\"This\" | \"That\"\nanswer \"This.\"")
        .expect("it is a play");
    let template = play.statements[0].clone();
    let statements = actions.iter().map(|action| {
        let mut statement = template.clone();
        statement.what = Instruction::act(action.clone());
        statement
    });
    play.statements.splice(..0, statements);
    play.setup = setup.clone();
    let mut simulation = Simulation::open(OpenPlay::new("question".to_owned(), play));
    for _ in 0..=actions.len() {
        simulation.queue_next_statement();
        simulation.run_until_idle();
    }
    TestWindow::at(simulation)
}

/// Judges a run for each seed. Returns the coverage, or `None` if too few seeds ran to have every kind of fact.
fn judge_runs(name: &str, run_of: impl Fn(u64) -> (Setup, Vec<Action>)) -> Option<Coverage> {
    let seeds = seeds_or(short_or_long(0..4, SEEDS));
    let mut coverage = Coverage::default();
    let mut wrong = Vec::new();
    for seed in seeds.clone() {
        let (setup, actions) = run_of(seed);
        if let Err(why) = follow(&setup, &actions, actions.len().div_ceil(MOMENTS), &mut coverage) {
            report(&format!("{name}-{seed}"), &setup, &actions, &why);
            wrong.push(seed);
        }
    }
    println!("{coverage}");
    assert!(wrong.is_empty(), "a picture is wrong in the seeds {wrong:?}");
    (seeds.count() >= SEEDS.count()).then_some(coverage)
}

#[track_caller]
fn assert_judged(coverage: &Coverage, kinds: &[&str]) {
    let missing: Vec<_> = kinds.iter().filter(|kind| !coverage.has_judged(kind)).collect();
    assert!(missing.is_empty(), "never judged: {missing:?}\n{coverage}");
}

#[test]
fn pictures_of_random_runs_with_every_feature_are_true_and_keep_their_secrets() {
    let coverage = judge_runs("model", |seed| {
        let rules = Rules::ALL.with_pipelining(seed.is_multiple_of(2));
        let run = schedule::run(rules, Changes::Features, seed);
        (run.setup, run.actions)
    });
    if let Some(coverage) = coverage {
        let kinds = [rows::KINDS, logs::KINDS, stores::KINDS, network::KINDS, requests::KINDS];
        assert_judged(&coverage, &[&kinds.concat()[..], &["question", "no quorum"]].concat());
        assert!(!coverage.mostly_waived().contains(&"question"), "{coverage}");
    }
}

/// These runs also have retries, rules that are off, and disks that fail.
#[test]
fn pictures_of_fuzzed_runs_are_true_and_keep_their_secrets() {
    let coverage = judge_runs("fuzzed-model", |seed| {
        let options = FuzzOptions {
            ticks: Some(TICKS),
            rules: rules_of(seed, seed.is_multiple_of(2)),
            joint: true,
            leases: seed % 4 < 2,
            follower_reads: true,
            ..FuzzOptions::default()
        };
        let outcome = run_seed(seed, &options, &StopCondition::OneOf(Vec::new()));
        (outcome.case.setup, outcome.ending.done)
    });
    if let Some(coverage) = coverage {
        assert_judged(&coverage, &["violation", "skipped entry"]);
    }
}

/// Judges the pictures after each action of a play.
fn judge_play(text: &str) -> Coverage {
    let play = parse_play(text).expect("a play");
    let mut coverage = Coverage::default();
    let verdict = follow(&play.setup, &actions_of(&play), 1, &mut coverage);
    verdict.unwrap_or_else(|why| panic!("{why}"));
    coverage
}
