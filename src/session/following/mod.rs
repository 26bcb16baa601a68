//! Following server processes live. Their new actions wait here, and are done as long as the present moment is the end
//! of their run. A person who goes back, or does something else, finds them again at that end.

pub(crate) mod kept_steps;

use super::feed::reports::Reports;
use super::player::Queued;
use super::simulation::{Simulation, StatementOutcome};
use super::story::Story;
use crate::cluster::action::NodeAction;
use crate::cluster::event::{Cause, EventId, since};
use crate::cluster::{Action, Stamped};
use crate::explain::{Explained, explain_as};
use crate::follow::{self, News, Stall};
use crate::history::{Moment, TravelError};
use crate::ids::Tick;
use crate::node::event::words::{Actor, Wording};
use crate::play::Instruction;
use kept_steps::{budget, bytes_of};
use std::collections::VecDeque;

/// How far real servers are followed.
#[derive(Clone, Debug, Default)]
pub(super) struct Following {
    /// Where their records are.
    folder: String,
    /// This run no longer follows them.
    is_left: bool,
    waiting: VecDeque<Action>,
    /// About the memory that those take, and the steps that can be gone back to.
    waiting_bytes: u64,
    kept_bytes: u64,
    /// The end of what was done here of theirs; `None`: that is not reached yet.
    end: Option<Moment>,
    /// What was heard last, without what they did.
    heard: News,
    /// Those that stood still before that was known here.
    silences: Vec<Stall>,
    /// Where the simulation took over from them.
    takeovers: Vec<Takeover>,
}

/// The last moment before somebody did what the real servers did not.
#[derive(Clone, Copy, Debug)]
struct Takeover {
    after: Moment,
    tick: Tick,
    last: EventId,
}

impl Simulation {
    /// The real servers of a folder are followed from the end of the open play on.
    pub fn join_servers(&mut self, folder: &str) {
        // Somebody may go back before anything is heard of them.
        let end = self.next_of_play().is_none().then(|| self.history.here());
        let kept_bytes = self.story.statements().iter().map(|it| bytes_of_step(&it.what)).sum();
        let folder = folder.to_owned();
        self.following = Some(Following { folder, kept_bytes, end, ..Following::default() });
    }

    /// The folder that tells all of this run: nothing was done but what its servers did, or the start is not kept.
    pub fn folder_of_servers(&self) -> Option<&str> {
        let all_theirs =
            |following: &&Following| following.takeovers.is_empty() || self.history.begins_late();
        self.following.as_ref().filter(all_theirs).map(|following| following.folder.as_str())
    }

    fn followed(&self) -> Option<&Following> {
        self.following.as_ref().filter(|following| !following.is_left)
    }

    /// Takes what they did since this was last called; tells whether it changes anything that is shown.
    pub fn hear_servers(&mut self, mut news: News) -> bool {
        let Some(following) = &mut self.following else { return false };
        let is_new = !news.actions.is_empty();
        following.waiting_bytes += news.actions.iter().map(bytes_of).sum::<u64>();
        following.waiting.extend(std::mem::take(&mut news.actions));
        following.silences.append(&mut news.silences);
        std::mem::replace(&mut following.heard, news) != following.heard || is_new
    }

    /// Whether so many of their actions wait that further ones had better stay in their records.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn has_enough_news(&self) -> bool {
        let most = budget(self.history.bytes_max()) / 2;
        self.following.as_ref().is_some_and(|following| following.waiting_bytes > most)
    }

    /// A sentence that says from which tick on the run is kept, if older steps were dropped.
    pub fn dropped_steps(&self) -> Option<String> {
        let (_, first) =
            self.history.keyframes().nearest(Moment::default(), self.history.tree())?;
        let (first, tick) = (first.view(), first.view().now());
        (first.last_event().0 > 0).then(|| {
            format!("older steps were dropped to save memory: this run begins at tick {tick}")
        })
    }

    /// They are not followed any more.
    pub fn leave_servers(&mut self) {
        if let Some(following) = &mut self.following {
            following.is_left = true;
        }
    }

    /// How many of their actions were not done here; `None`: nobody is followed.
    pub fn to_come(&self) -> Option<usize> {
        self.followed().map(|following| following.waiting.len())
    }

    /// What was heard of them last, while they are followed.
    pub fn news_of_servers(&self) -> Option<&News> {
        self.followed().map(|following| &following.heard)
    }

    /// Whether this is what they do now, as far as anybody knows.
    pub fn is_live(&self) -> bool {
        self.followed().is_some_and(|following| {
            following.end == Some(self.history.here()) && !following.heard.is_over
        })
    }

    /// Whether they are followed, and this moment is not the end of what they did.
    pub fn is_away_from_servers(&self) -> bool {
        let end = self.followed().and_then(|following| following.end);
        end.is_some_and(|end| end != self.history.here())
    }

    /// Goes to the end of what they did.
    pub fn return_to_servers(&mut self) -> Result<(), TravelError> {
        match self.following.as_ref().and_then(|following| following.end) {
            Some(end) => self.go_to(end),
            None => Ok(()),
        }
    }

    /// The tick from which on the servers here run by themselves; `None`: all of this is what the real ones did.
    pub fn simulated_from(&self) -> Option<Tick> {
        self.takeover().map(|takeover| takeover.tick)
    }

    fn takeover(&self) -> Option<&Takeover> {
        let is_before = |takeover: &&Takeover| {
            self.history.has_passed(takeover.after) && !self.history.is_at(takeover.after)
        };
        let takeovers = self.following.as_ref()?.takeovers.iter().filter(is_before);
        // From those before the last one, the real servers went on.
        let last = takeovers.max_by_key(|takeover| takeover.after.steps);
        last.filter(|_| !follow::is_replay(self.view()))
    }

    /// Where only the records of real servers acted, the servers run by themselves from now on.
    pub(super) fn take_over_from_real_servers(&mut self) {
        if self.player.is_doing() || !follow::is_replay(self.view()) {
            return;
        }
        let (after, view) = (self.history.here(), self.view());
        let takeover = Takeover { after, tick: view.now(), last: view.last_event() };
        let takes_over = self.actions_to_take_over();
        if let Some(following) = &mut self.following {
            following.takeovers.push(takeover);
        }
        for (place, action) in (0..).zip(takes_over) {
            // What was on its way to a disk has consequences.
            let takes_over = !matches!(action, Action::Node(_, NodeAction::SyncNow));
            self.player.queue(Queued { joined: place > 0, takes_over, ..Queued::act(action) });
        }
    }

    /// What lets the servers run by themselves where only records of real ones acted.
    pub(super) fn actions_to_take_over(&self) -> Vec<Action> {
        let silences = self.following.as_ref().map_or(&[][..], |following| &following.silences);
        follow::detach(self.view(), silences)
    }

    /// What real servers did, or what was done in a saved run, was not done by the person who looks at it.
    fn actor(&self, event: &Stamped) -> Actor {
        if self.following.is_some() && self.takeover().is_none_or(|taken| event.id <= taken.last) {
            Actor::RealServers
        } else if event.cause == Cause::Hand && self.is_of_saved(event) {
            Actor::SavedRun
        } else if self.play().is_none() {
            Actor::You
        } else {
            Actor::Person
        }
    }

    /// Why an event happened: what `reason` says, given who acted, unless real servers have a reason of their own.
    pub fn because(&self, event: &Stamped, reason: impl FnOnce(Actor) -> String) -> String {
        let actor = self.actor(event);
        let theirs = follow::because(event).filter(|_| actor == Actor::RealServers);
        theirs.map_or_else(|| reason(actor), str::to_owned)
    }

    /// What led to an event, in words.
    pub fn cause_in_words(&self, event: &Stamped) -> String {
        self.because(event, |actor| since(event.cause, actor))
    }

    /// An event in words, as it is to be told here.
    pub fn explain(&self, event: &Stamped) -> Explained {
        self.explain_as(event, Wording::ONE)
    }

    /// The same, as the sentence of several servers or in full.
    pub fn explain_as(&self, event: &Stamped, wording: Wording) -> Explained {
        let actor = self.actor(event);
        let mut explained = explain_as(event, wording.by(actor));
        if let Some(what) = follow::news::what(event).filter(|_| actor == Actor::RealServers) {
            (explained.what, explained.brief) = (what.to_owned(), what.to_owned());
        }
        Explained { because: self.because(event, |_| explained.because), ..explained }
    }

    /// Does what waits, this many actions at most, where the present moment is their end. Gives the alarms that rang.
    pub fn follow_servers(&mut self, most: usize) -> Vec<StatementOutcome> {
        let mut alarms = Vec::new();
        if self.is_busy() {
            return alarms;
        }
        let (here, is_at_end) = (self.history.here(), self.next_of_play().is_none());
        let Some(following) = self.following.as_mut().filter(|following| !following.is_left) else {
            return alarms;
        };
        if following.end.is_none() && !is_at_end {
            return alarms;
        }
        if *following.end.get_or_insert(here) != here {
            return alarms;
        }
        let next: Vec<_> = following.waiting.drain(..most.min(following.waiting.len())).collect();
        let bytes = next.iter().map(bytes_of).sum::<u64>();
        following.waiting_bytes -= bytes;
        following.kept_bytes += bytes;
        let is_too_long = following.kept_bytes > budget(self.history.bytes_max());
        for action in next {
            alarms.extend(self.do_at_once(Queued::act(action)));
        }
        if is_too_long || self.history.is_full() {
            self.forget_the_old();
        }
        let end = self.history.here();
        if let Some(following) = &mut self.following {
            following.end = Some(end);
        }
        alarms
    }

    /// Gives the alarms that rang.
    fn do_at_once(&mut self, task: Queued) -> Vec<StatementOutcome> {
        let mut alarms = Vec::new();
        self.player.queue(task);
        while self.player.is_doing() {
            alarms.extend(
                self.work(usize::MAX).filter(|said| matches!(said, StatementOutcome::Broken(_))),
            );
        }
        alarms
    }

    /// The run begins later from now on: of what lies before, the cluster is kept as it was then, and its time.
    fn forget_the_old(&mut self) {
        // What cannot be made again is our own bug, and told where somebody goes back.
        let Ok((later, since)) = self.history.without_its_first_half() else { return };
        (self.history, self.story, self.reports) = (later, Story::default(), Reports::default());
        if let Some(following) = &mut self.following {
            following.takeovers.clear();
            following.kept_bytes = since.iter().map(bytes_of_step).sum();
        }
        for what in since {
            // What was told before is not told again.
            drop(self.do_at_once(Queued::new(what.into())));
        }
    }
}

fn bytes_of_step(step: &Instruction) -> u64 {
    if let Instruction::Act { action, .. } = step { bytes_of(action) } else { 0 }
}
