//! The whole session: it owns the parts, hands out views of them, and has the commands that touch several.
//!
//! Statements are queued (`queue.rs`) and then run in slices (`work.rs`), so that a long one never blocks input.

mod alarms;
mod chaos;
mod circumstances;
mod lesson;
mod next;
pub mod opening;
mod pages;
mod queue;
mod search;
mod servers;
mod travel;
mod why;
mod work;

pub(crate) use opening::run_ahead::RunAhead;
pub use pages::{Direction, NextText, PageKind, Turned};
pub use travel::MemoryFull;
pub use work::StatementOutcome;

use super::course::shipped::OpenPlay;
use super::parts::alarms::Alarms;
use super::parts::chaos::Chaos;
use super::parts::facts::facts_of;
use super::parts::feed::Feed;
use super::parts::following::{Following, Servers};
use super::parts::history::ObservedHistory;
use super::parts::journal::{FileChange, Journal, SessionState};
use super::parts::player::Player;
use super::parts::playhead::Playhead;
use super::parts::student::Student;
use super::queries::attempt::Attempt;
use super::queries::milestones::Milestones;
use super::queries::narrator::Narrator;
use super::queries::outlook::Outlook;
use super::queries::pages::{Page, Pages};
use super::queries::quiz::Quiz;
use super::queries::why::Explainer;
use crate::sim::check::Violation;
use crate::sim::cluster::{ClusterView, Setup};
use crate::sim::exam::Logs;
use crate::sim::explain::facts::Facts;
use crate::sim::history::History;
use crate::sim::play::names::NamesInUse;
use crate::sim::play::requests::RequestLog;
use opening::Opening;
use opening::reloading::LongerVersion;

/// Everything that a window shows and does, without a screen.
#[derive(Clone, Debug)]
pub struct Simulation {
    setup: Setup,
    names: NamesInUse,
    history: ObservedHistory,
    player: Player,
    /// Set while a play or a session runs towards the moment at which it should open.
    opening: Option<Box<Opening>>,
    /// Set after a reload that shortened the play.
    longer_version: Option<LongerVersion>,
    playhead: Playhead,
    student: Student,
    alarms: Alarms,
    /// Set while chaos is on.
    chaos: Option<Chaos>,
    /// Why chaos has turned itself off, until the user is told.
    chaos_end: Option<&'static str>,
    /// The server processes that this run follows, if any.
    following: Option<Following>,
    /// The logs that the user entered to start this run. If they cannot be loaded, the servers start with empty logs.
    pub(crate) own_logs: Option<Logs>,
    /// The state of the session's file.
    #[doc(hidden)]
    pub journal: Journal,
    /// The window's focus, saved with the run. Only the window understands it.
    #[doc(hidden)]
    pub saved_focus: String,
}

impl Simulation {
    /// A new cluster, without a play.
    pub fn new(setup: Setup) -> Self {
        Self {
            history: ObservedHistory::new(History::new(setup.clone())),
            setup,
            player: Player::default(),
            playhead: Playhead::default(),
            student: Student::default(),
            alarms: Alarms::default(),
            following: None,
            opening: None,
            longer_version: None,
            chaos: None,
            chaos_end: None,
            names: NamesInUse::default(),
            own_logs: None,
            journal: Journal::default(),
            saved_focus: String::new(),
        }
    }

    /// The cluster of a play, before the play's first statement.
    pub fn open(play: OpenPlay) -> Self {
        let mut simulation = Self::new(play.play.setup.clone());
        simulation.names.take_from(&play.play.statements);
        simulation.playhead = Playhead::open(play);
        simulation
    }

    /// Begins with this history, which has no steps yet, instead of a new cluster.
    pub(in crate::session) fn with_history(self, history: History) -> Self {
        Self { history: ObservedHistory::new(history), ..self }
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.history.view()
    }

    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Everything that was done, on every branch.
    pub fn history(&self) -> &History {
        &self.history
    }

    #[doc(hidden)]
    pub fn feed(&self) -> &Feed {
        self.history.feed()
    }

    pub fn requests(&self) -> &RequestLog {
        self.history.current_run().requests()
    }

    /// The violations on the current path so far, in order, each invariant once.
    pub fn violations(&self) -> &[Violation] {
        self.history.current_run().checker().violations()
    }

    /// The facts about the cluster now.
    pub fn facts(&self) -> Facts<'_> {
        facts_of(self.history().current_run())
    }

    /// The open play, and how many of its statements are done.
    pub fn play(&self) -> Option<(&OpenPlay, usize)> {
        self.playhead.play().map(|play| (play, self.playhead.position()))
    }

    #[doc(hidden)]
    pub fn narrator(&self) -> Narrator<'_> {
        Narrator::new(&self.playhead, &self.history, &self.player)
    }

    /// The page for this moment. A text is shown only while the cluster is as it describes.
    #[doc(hidden)]
    pub fn page(&self) -> Option<Page> {
        self.pages().current()
    }

    pub(crate) fn milestones(&self) -> Milestones<'_> {
        Milestones::new(&self.history)
    }

    #[doc(hidden)]
    pub fn quiz(&self) -> Quiz<'_> {
        Quiz { narrator: self.narrator(), student: &self.student }
    }

    /// The student's attempt at the current task; `None` outside a task.
    #[doc(hidden)]
    pub fn attempt(&self) -> Option<Attempt<'_>> {
        Attempt::current(self.narrator(), &self.student)
    }

    #[doc(hidden)]
    pub fn pages(&self) -> Pages<'_> {
        Pages::new(self.narrator(), &self.student)
    }

    #[doc(hidden)]
    pub fn outlook(&self) -> Outlook<'_> {
        Outlook::new(self.narrator(), &self.student, self.servers(), self.chaos())
    }

    #[doc(hidden)]
    pub fn explainer(&self) -> Explainer<'_> {
        Explainer::new(self.outlook(), self)
    }

    #[doc(hidden)]
    pub fn servers(&self) -> Servers<'_> {
        Servers::new(self.following.as_ref(), &self.history)
    }

    pub(in crate::session) fn student(&self) -> &Student {
        &self.student
    }

    /// Everything that the session's file is written from.
    pub(in crate::session) fn state(&self) -> SessionState<'_> {
        SessionState {
            setup: &self.setup,
            own_logs: self.own_logs.as_ref(),
            history: &self.history,
            playhead: &self.playhead,
            student: &self.student,
            claims_impossible: self.attempt().is_some_and(|attempt| attempt.claims_impossible()),
            folder: self.servers().folder(),
            is_opening: self.is_opening(),
            focus: &self.saved_focus,
        }
    }

    /// Returns the change to the session's file since the last call, which the caller must write; `None` if there is none,
    /// or nothing was ever done.
    #[doc(hidden)]
    pub fn take_file_change(&mut self) -> Option<FileChange> {
        let mut journal = std::mem::take(&mut self.journal);
        let change = journal.next_change(&self.state());
        self.journal = journal;
        change
    }
}
