//! What a window works with: a history, an open play, and whatever is still to be done.
//!
//! Statements queue up and are worked off in slices ([`Simulation::work`]), so that a long one never holds up a key.
//! Moving in time is in [`super::moments`]. To `begin` and to `read` is only to queue here.

use super::course::shipped::ShippedPlay;
use super::feed::Feed;
use super::feed::reports::Reports;
use super::finding::SearchResult;
use super::following::Following;
use super::player::{Playback, Player, Queued};
use super::saved::journal::Journal;
use super::story::Story;
use crate::check::Violation;
use crate::cluster::{Action, ClusterView, Idle, Progress, Setup};
use crate::history::{History, Moment, Remark, TravelError};
use crate::ids::NodeId;
use crate::play::completion::{self, Completion};
use crate::play::mistake::Mistake;
use crate::play::names::NamesInUse;
use crate::play::observations::Observations;
use crate::play::parse_line;
use crate::play::requests::RequestLog;
use crate::play::script::{Failure, Next};
use crate::play::statement::{Instruction, Play, Statement};
use std::sync::Arc;

/// All that a window shows and does, without a screen.
#[derive(Clone, Debug)]
pub struct Simulation {
    setup: Setup,
    pub(super) history: History,
    /// What is still to be done.
    pub(super) player: Player,
    /// The open play, how far it is told, and what the student did.
    pub(super) story: Story,
    pub(super) reports: Reports,
    /// The real servers that this run follows, if it follows any.
    pub(super) following: Option<Following>,
    /// What lies ahead of this moment was undone last: no step forward does it again.
    pub(super) undone_at: Option<Moment>,
    /// The names of requests that were given so far.
    names: NamesInUse,
    /// What is written down of the run.
    pub journal: Journal,
    /// What a person looks at, in the words of the window: saved with the run, and understood by the window alone.
    pub saved_focus: String,
}

/// A play that is open, and the name it goes by.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OpenPlay {
    /// Its title, or its file's name.
    pub name: String,
    pub play: Play,
    /// Which play of the program it is, if it is one of them.
    pub shipped: Option<&'static ShippedPlay>,
}

/// What came of a statement, for the person who asked for it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum StatementOutcome {
    Done,
    /// It is done, and there was nothing to do for these reasons.
    Idle(Vec<Idle>),
    Note(Arc<str>),
    /// The person plays this server from now on; `None`: no server.
    Be(Option<NodeId>),
    Holds(Statement),
    /// This was broken just now, for the first time. Ticks that pass by themselves have stopped at this very step; what
    /// somebody asked for goes on as soon as [`Simulation::work`] is called again.
    Broken(Vec<Violation>),
    /// The open play went on by itself, and is at its end.
    PlayEnded,
    /// The goal of a task was reached just now.
    Reached,
    /// A search ended; the way that it found is done next.
    SearchEnded(SearchResult),
    /// It failed, and what was still to be done is dropped.
    Failed {
        statement: Statement,
        failure: Failure,
    },
}

impl Simulation {
    /// A new cluster, without a play.
    pub fn new(setup: Setup) -> Self {
        Self {
            history: History::new(setup.clone()),
            setup,
            player: Player::default(),
            story: Story::default(),
            reports: Reports::default(),
            following: None,
            undone_at: None,
            names: NamesInUse::default(),
            journal: Journal::default(),
            saved_focus: String::new(),
        }
    }

    /// The cluster of a play, before the play's first statement.
    pub fn open(play: OpenPlay) -> Self {
        let mut simulation = Self::new(play.play.setup.clone());
        simulation.names.take_from(&play.play.statements);
        simulation.story = Story::open(play);
        simulation
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.history.view()
    }

    /// What it was set up with.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// What was done, and what else was tried.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// What was counted and what requests got.
    #[deprecated = "`history().present().observations()`"]
    pub fn observations(&self) -> &Observations {
        self.history.present().observations()
    }

    /// The statement under way.
    #[deprecated = "`has_requested_work` tells whether there is one"]
    pub fn under_way(&self) -> Option<&Statement> {
        self.player.under_way()
    }

    pub fn feed(&self) -> &Feed {
        &self.reports.feed
    }

    pub fn requests(&self) -> &RequestLog {
        self.history.present().requests()
    }

    /// The open play, and how many of its statements are done.
    pub fn play(&self) -> Option<(&OpenPlay, usize)> {
        self.story.play().map(|play| (play, self.story.position()))
    }

    /// The statement of the open play that comes next. What belongs to the other half of a rule's play is passed over.
    pub fn next_of_play(&self) -> Option<&Statement> {
        self.story.next(self.rules()).map(|(_, next)| next)
    }

    /// Whether something is still to be done.
    pub fn is_busy(&self) -> bool {
        self.player.is_busy()
    }

    /// Whether something that somebody asked for is still to be done: more than a tick that passes by itself.
    pub fn has_requested_work(&self) -> bool {
        self.player.has_requested_work()
    }

    #[deprecated = "`has_requested_work`"]
    pub fn is_asked(&self) -> bool {
        self.has_requested_work()
    }

    /// Whether no more than the rest of one tick is still to be done.
    pub fn ends_tick(&self) -> bool {
        self.player.ends_tick()
    }

    /// Queues an action behind what is still to be done. Where that leaves a play's story or the records of real
    /// servers, the settings with which servers act on their own come first.
    pub fn begin(&mut self, action: Action) {
        self.take_over_from_real_servers();
        let joined = self.leave_story();
        self.player.ask_joined(action, joined);
    }

    /// Ticks pass by themselves, unless something is still to be done; what had nothing to do in them is not told.
    /// Those that pass one after the other are undone together. In the past it is one tick at a time.
    pub fn pass_ticks(&mut self, count: u64) -> Result<(), TravelError> {
        if self.is_busy() {
            return Ok(());
        }
        if self.goes_on_as_before() {
            return self.tick();
        }
        self.take_over_from_real_servers();
        let joined = self.leave_story();
        self.player.pass_ticks(count, joined);
        Ok(())
    }

    /// Queues the next statement of the open play; tells whether there is one.
    pub fn begin_next_of_play(&mut self) -> bool {
        let next = self.story.next(self.rules());
        let Some((before, statement)) = next.map(|(before, next)| (before, next.clone())) else {
            return false;
        };
        self.player.queue(Queued { of_play: Some(before + 1), ..Queued::new(statement) });
        true
    }

    /// Queues the statements of a line; none if it has a mistake. [`Self::work`] does them.
    pub fn read(&mut self, line: &str) -> Result<(), Mistake> {
        self.queue_all(parse_line(line, &self.setup, &self.names)?);
        Ok(())
    }

    /// Queues these statements, like those of a line.
    pub fn queue_all(&mut self, statements: Vec<Statement>) {
        self.names.take_from(&statements);
        let acts = |statement: &Statement| {
            matches!(statement.what, Instruction::Act { .. } | Instruction::Until { .. })
        };
        let mut joined = false;
        let first = statements.iter().position(acts);
        if first.is_some() {
            self.take_over_from_real_servers();
            joined = self.leave_story();
        }
        for (place, statement) in statements.into_iter().enumerate() {
            let joined = joined && first == Some(place);
            self.player.queue(Queued { joined, ..Queued::new(statement) });
        }
    }

    /// Takes the names that these statements give.
    pub(super) fn take_names(&mut self, statements: &[Statement]) {
        self.names.take_from(statements);
    }

    /// What a line of the play language says; nothing is done.
    pub fn parse(&self, line: &str) -> Result<Vec<Statement>, Mistake> {
        parse_line(line, &self.setup, &self.names)
    }

    /// What a line of the play language could go on with.
    pub fn complete(&self, line: &str, cursor: usize) -> Vec<Completion> {
        completion::complete(line, cursor, &self.setup, &self.names)
    }

    /// Drops what is still to be done; tells whether there was anything.
    pub fn stop(&mut self) -> bool {
        self.finish_tick();
        self.history.stop();
        self.player.drop_all()
    }

    /// Drops what is still to be done at this very step, be it within a tick.
    pub(super) fn stop_within_tick(&mut self) {
        self.history.stop();
        self.player.drop_statements();
    }

    /// Time is not stopped within a tick, where no statement could stop it either.
    fn finish_tick(&mut self) {
        while self.history.is_passing_time() && self.view().is_mid_tick() {
            // What fails has ended the instruction already.
            let _ = self.step(false);
        }
    }

    /// Does at most `steps` steps of what is to be done, and returns as soon as there is something to say: a statement
    /// has ended, an invariant is broken, a goal is reached. `None`: there is more to do, or nothing at all.
    pub fn work(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.player.finding.is_some() && !self.player.is_doing() {
            return self.search_on(steps);
        }
        for _ in 0..steps {
            let said = match self.player.next() {
                Some((task, is_under_way)) if is_under_way => self.go_on(task),
                Some((task, _)) => self.take_up(task),
                None if self.player.playback.is_some() && self.begin_next_of_play() => None,
                None => return self.player.playback.take().map(|_| StatementOutcome::PlayEnded),
            };
            if said.as_ref().is_some_and(|said| self.stop_playback_at(said)) {
                return said;
            }
        }
        None
    }

    /// Ends a play that goes on by itself where something fails, and at its next text if it was to go up to there.
    /// Tells whether this is worth saying: without such a play, everything is.
    fn stop_playback_at(&mut self, said: &StatementOutcome) -> bool {
        let Some(playback) = self.player.playback else {
            return true;
        };
        let stops = match said {
            StatementOutcome::Note(_) => playback == Playback::Text,
            StatementOutcome::Failed { .. } => true,
            // It goes on once this is read, and does not stop for what its own texts tell.
            StatementOutcome::Broken(broken) => return !self.story.foresees(broken, self.rules()),
            _ => false,
        };
        if stops {
            self.player.playback = None;
        }
        stops
    }

    /// Does everything that is to be done; gives the last thing that there is to say.
    pub fn work_off(&mut self) -> Option<StatementOutcome> {
        let mut last = None;
        while self.is_busy() {
            last = self.work(usize::MAX).or(last);
        }
        last
    }

    /// The names of requests that were given so far.
    pub(super) fn names(&self) -> &NamesInUse {
        &self.names
    }

    fn take_up(&mut self, mut task: Queued) -> Option<StatementOutcome> {
        self.reports.feed.begin_action();
        self.player.script.begin(&task.statement, self.history.present());
        if let Some(what) = task.statement.what.under(self.view().rules()) {
            task.statement.what = what.clone();
        }
        self.go_on(task)
    }

    /// Goes on with a statement by one step.
    fn go_on(&mut self, task: Queued) -> Option<StatementOutcome> {
        let known = self.violations().len();
        let progress =
            if self.history.is_busy() { self.step(task.takes_over) } else { self.next(&task) };
        match progress {
            Ok(Progress::More) => {
                let is_auto_tick = task.is_auto_tick;
                self.player.keep(task);
                let said =
                    (self.violations().len() > known).then(|| self.take_new_violations()).flatten();
                let said = said.or(self.watch_goal().then_some(StatementOutcome::Reached));
                if said.is_some() && is_auto_tick {
                    self.stop_within_tick();
                }
                said
            }
            Ok(Progress::Done) => {
                self.advance_play(task.of_play);
                Some(self.said(task))
            }
            Err(failure) => {
                self.player.fail();
                self.advance_play(task.of_play);
                Some(StatementOutcome::Failed { statement: task.statement, failure })
            }
        }
    }

    /// Begins what the statement asks for next.
    fn next(&mut self, task: &Queued) -> Result<Progress, Failure> {
        match self.player.script.next(self.history.present())? {
            Next::Do { instruction, joined } => {
                self.begin_instruction(instruction, joined || task.joined)?;
                if task.takes_over {
                    self.history.take_over();
                }
            }
            Next::Tell(text) => self.tell(text, task.of_play.is_some()),
            Next::Mark(name) => self.mark(&name),
            Next::Back(name) => self.be_at_mark(&name)?,
            Next::BackTo(steps) => self.be_after(steps)?,
            Next::Done => return Ok(Progress::Done),
        }
        Ok(Progress::More)
    }

    fn tell(&mut self, text: Arc<str>, is_of_play: bool) {
        // After going back it is read again.
        self.history.remark(Remark::Note(Arc::clone(&text)));
        if !is_of_play {
            self.reports.take_note(text, &self.history);
        }
    }

    fn begin_instruction(&mut self, instruction: Instruction, joined: bool) -> Result<(), Failure> {
        let before = self.history.tree().branch_count();
        let from = (self.history.here().branch, self.view().last_event());
        if self.player.is_again && self.history.has_future() {
            self.history.fork();
        }
        self.history.begin(instruction, joined)?;
        let branch = self.history.here().branch;
        if self.history.tree().branch_count() > before {
            self.reports.begin_branch(branch, from.1);
        }
        if branch != from.0 {
            self.reports.follow(&self.history);
        }
        Ok(())
    }

    /// One step of the instruction that the history has under way.
    fn step(&mut self, takes_over: bool) -> Result<Progress, Failure> {
        let branch = self.history.here().branch;
        let is_known = self.history.has_future();
        let known = self.violations().len();
        let progress = self.history.work(&mut self.player.happened);
        if is_known {
            // On a path that was taken before, everything is noted already.
            if !self.player.happened.events.is_empty() {
                self.reports.follow(&self.history);
            }
        } else if takes_over {
            self.reports.feed.pass_over(branch, &self.player.happened.events);
        } else {
            let broken = &self.history.present().checker().violations()[known..];
            self.reports.feed.observe(branch, &self.player.happened.events, broken);
            let events = std::mem::take(&mut self.player.happened.events);
            self.note_chance(&events);
            self.player.happened.events = events;
        }
        self.player.happened.clear();
        // The instruction may be done. Whether the statement is done too, the next call finds out.
        progress.map(|_| Progress::More)
    }

    fn said(&self, task: Queued) -> StatementOutcome {
        let remarks = self.history.present().remarks();
        if let Some(words) = task.statement.what.words() {
            return StatementOutcome::Note(Arc::clone(words));
        }
        match &task.statement.what {
            Instruction::Expect(_) | Instruction::Until { .. } => {
                StatementOutcome::Holds(task.statement)
            }
            Instruction::Act { .. } if !task.is_auto_tick && !remarks.is_empty() => {
                StatementOutcome::Idle(remarks.to_vec())
            }
            Instruction::Be(server) => StatementOutcome::Be(*server),
            _ => StatementOutcome::Done,
        }
    }
}
