//! Read-only view of the cluster, the UI state and the theme, from which a frame is drawn.
//!
//! It is built for each frame, and has the queries that several panes share. Its facts about the cluster come from
//! [`crate::sim::explain`].

use super::disclosure::Disclosure;
use super::keymap::Keymap;
use super::picture::deletions;
use super::picture::log_check::LogChecks;
use super::picture::timers::TimerRace;
use super::subject::{FrameSubject, PageSubject};
use super::{Layer, PaneRow, page_text, shorten};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::node::Role;
use crate::raft::transport::InFlight;
use crate::session::course::role_play::RolePlay;
use crate::session::feed::LostMessage;
use crate::session::{Page, Simulation};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{ClusterEvent, ClusterView, NodeView};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::facts::links::{FaultyLink, LinkFault, faulty_links};
use crate::sim::explain::facts::topics::Topics;
use crate::sim::explain::weight::is_deletion;
use crate::sim::follow;
use crate::sim::play::pointing::Pointer;
use crate::tui::features::role_play::state::PlayedServer;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::grouping::{feed_rows_with_pinned, newest_rows};
use crate::tui::feed::rows::FeedRow;
use crate::tui::state::glide::Glide;
use crate::tui::state::preferences::Preferences;
use crate::tui::state::tick_clock::ClockReading;
use crate::tui::state::{App, DiagramChoice, Frame, Mode, Pane, RunStack, Screen, Ui};
use crate::tui::toolkit::picture::Comparison;
use crate::tui::toolkit::theme::Theme;
use std::cell::OnceCell;

/// Everything that a frame is drawn from.
pub struct View<'a> {
    pub simulation: &'a Simulation,
    pub(crate) ui: &'a Ui,
    pub(crate) preferences: &'a Preferences,
    /// What was computed for this frame. While that is being done, some of it is still that of the frame before.
    pub(crate) frame: &'a Frame,
    pub(crate) runs: &'a RunStack,
    app: &'a App,
    pub(crate) theme: &'a Theme,
    /// The servers and the network at this moment.
    pub cluster: ClusterView<'a>,
    /// Derived facts: who leads, what is committed, who reaches whom.
    pub facts: Facts<'a>,
    /// A question is open or comes next, so nothing may give its answer away.
    pub(crate) hides_answers: bool,
    /// The server that the user plays. Only what it knows is shown.
    pub playing_as: Option<&'a RolePlay>,
    /// How far the running clock is between two ticks.
    pub(crate) clock: ClockReading,
    /// The animation that moves messages while the clock is paused, and the time of this frame.
    pub(crate) glide: Option<(&'a Glide, u64)>,
    pub(crate) keymap: &'static Keymap,
    /// In the order of [`Pane`].
    panes: &'static [PaneRow],
    /// Topmost first.
    pub(super) layers: &'static [&'static Layer],
    pub(super) disclosure: OnceCell<Disclosure>,
    rows: OnceCell<Vec<FeedRow>>,
    timers: OnceCell<TimerRace>,
    topics: OnceCell<Topics>,
    last_action: OnceCell<EventId>,
    pointers: OnceCell<Vec<Pointer>>,
    repair_checks: OnceCell<Option<LogChecks>>,
    comparison: OnceCell<Option<Comparison>>,
    page_subject: OnceCell<Option<PageSubject>>,
    pub(super) shortened: shorten::Shortened,
    pub(super) modes: OnceCell<Vec<Mode>>,
    /// Set by [`Self::without_overlays`].
    pub(super) ignores_overlays: bool,
}

impl<'a> View<'a> {
    /// The tables are arguments, because the modules that define them depend on `View`.
    pub(crate) fn new(
        app: &'a App,
        simulation: &'a Simulation,
        panes: &'static [PaneRow],
        keymap: &'static Keymap,
        layers: &'static [&'static Layer],
    ) -> Self {
        let App { ui, preferences, frame, runs, .. } = app;
        let facts = simulation.facts();
        let is_question_ahead = matches!(simulation.pages().ahead(), Some(Page::Question(_)));
        let played = ui.role_play.played().filter(|played| played.is_played());
        let playing_as = played.map(PlayedServer::role_play);
        Self {
            simulation,
            ui,
            preferences,
            frame,
            runs,
            app,
            theme: &preferences.theme,
            cluster: facts.view,
            facts,
            hides_answers: playing_as.is_some() || is_question_ahead,
            playing_as,
            clock: ClockReading::default(),
            glide: None,

            keymap,
            panes,
            layers,
            disclosure: OnceCell::new(),
            rows: OnceCell::new(),
            timers: OnceCell::new(),
            topics: OnceCell::new(),
            last_action: OnceCell::new(),
            pointers: OnceCell::new(),
            repair_checks: OnceCell::new(),
            comparison: OnceCell::new(),
            page_subject: OnceCell::new(),
            shortened: shorten::Shortened::default(),
            modes: OnceCell::new(),
            ignores_overlays: false,
        }
    }

    /// The definition of a pane.
    pub(crate) fn row(&self, pane: Pane) -> &'static PaneRow {
        &self.panes[pane as usize]
    }

    /// The diagram that is shown: Ring, Time or States.
    pub(crate) fn diagram(&self) -> Option<Pane> {
        let has_pages = self.simulation.narrator().has_own_pages();
        self.ui.display.diagram().shown(self.frame.size_class(), has_pages)
    }

    pub(crate) fn shows_diagram(&self) -> bool {
        self.diagram().is_some()
    }

    /// Whether the window shows only the logs: the user has asked for that, and no overlay is open except a play's text.
    pub(crate) fn shows_only_logs(&self) -> bool {
        self.ui.display.screen() == Screen::PresenterLogs
            && matches!(self.ui.top_pane(), None | Some(Pane::Text))
    }

    /// The view as if no overlay or prompt were open. The help uses it to show what keys would do.
    #[must_use]
    pub fn without_overlays(&self) -> View<'a> {
        View {
            ignores_overlays: true,
            ..View::new(self.app, self.simulation, self.panes, self.keymap, self.layers)
        }
    }

    /// The view with the cluster of a copy of the run.
    pub(crate) fn with_facts<'b>(&self, facts: Facts<'b>) -> View<'b>
    where
        'a: 'b,
    {
        View {
            cluster: facts.view,
            facts,
            ..View::new(self.app, self.simulation, self.panes, self.keymap, self.layers)
        }
    }

    /// The overlay in the reading column.
    pub fn top_pane(&self) -> Option<Pane> {
        if self.ignores_overlays { None } else { self.ui.top_pane() }
    }

    /// Whether the run began with an edit of another run.
    pub(crate) fn is_what_if(&self) -> bool {
        self.simulation.narrator().is_what_if()
    }

    pub(crate) fn can_leave_edit(&self) -> bool {
        let panes = &self.ui.what_if;
        (panes.has_original_run() && self.has_earlier_run())
            || panes.last_fault_edit(self.simulation.history()).is_some()
    }

    /// Whether the user has marked a moment of this run, to return to it.
    pub(crate) fn has_return_mark(&self) -> bool {
        self.simulation.history().return_mark().is_some()
    }

    /// Whether there is a mark or an edit to return from.
    pub(crate) fn can_return(&self) -> bool {
        self.has_return_mark() || self.can_leave_edit()
    }

    /// Whether the next return goes to the mark, because no edit has been made since.
    pub(crate) fn returns_to_mark(&self) -> bool {
        self.has_return_mark()
            && self.ui.what_if.fault_edit_since_mark(self.simulation.history()).is_none()
    }

    /// Whether a server may be shown.
    pub(crate) fn sees(&self, node: NodeId) -> bool {
        self.playing_as.is_none_or(|role_play| role_play.server == node)
    }

    /// Whether an event may be shown.
    pub(crate) fn may_show(&self, event: &ClusterEvent) -> bool {
        self.playing_as.is_none() || event.node.is_some_and(|node| self.sees(node))
    }

    /// The servers that may be shown.
    pub(crate) fn seen_nodes(&self) -> impl Iterator<Item = NodeView<'a>> {
        self.cluster.nodes().filter(|node| self.sees(node.id()))
    }

    /// The faulty links that may be shown. In role play, the server does not know of any.
    pub(crate) fn shown_faults(&self) -> Vec<FaultyLink> {
        let mut links =
            if self.playing_as.is_none() { faulty_links(self.cluster) } else { Vec::new() };
        // A replay holds every message until the records show its arrival, and disconnects a process that has ended.
        if self.is_replay() {
            let is_running = |id| !self.facts.reach.around(id).is_empty();
            links.retain(|link| {
                link.fault != LinkFault::Hold && is_running(link.from) && is_running(link.to)
            });
        }
        links
    }

    /// The messages in flight that may be shown.
    pub(crate) fn seen_flights(&self) -> impl Iterator<Item = &'a InFlight> {
        let is_visible = |flight: &&InFlight| match self.playing_as {
            Some(role_play) => {
                role_play.question().is_some_and(|question| question.message == Some(flight.number))
            }
            None => true,
        };
        self.cluster.messages_in_flight().filter(is_visible)
    }

    /// The highest committed index; in role play, the played server's commit index.
    pub(crate) fn committed(&self) -> Index {
        match self.playing_as.and_then(|role_play| self.cluster.node(role_play.server)) {
            Some(played) => played.commit_index(),
            None => self.facts.committed(),
        }
    }

    /// The message in flight that keys act on.
    pub fn focused_message(&self) -> Option<&'a InFlight> {
        if self.ui.selection.focused_pane() == Pane::Messages {
            self.selected_message()
        } else {
            None
        }
    }

    /// The log index under the cursor, if the cursor is on an entry.
    pub fn chosen_index(&self) -> Option<Index> {
        if !self.ui.selection.is_on_entry() {
            return None;
        }
        Some(Index(self.ui.pane_scroll(Pane::Logs).cursor as u64 + 1))
    }

    /// Returns the event whose cause is shown next when the user follows a chain of causes.
    pub(crate) fn event_for_walk(&self) -> Option<ClusterEvent> {
        match self.walk_event() {
            Some(event) => Some(event.clone()),
            None => (self.row(self.ui.selection.focused_pane()).event)(self),
        }
    }

    /// The rows of the Now pane, oldest first.
    pub fn rows(&self) -> &[FeedRow] {
        self.rows.get_or_init(|| {
            feed_rows_with_pinned(
                self.simulation,
                self.ui.causes.filter(),
                self.walk_event(),
                self.ui.lesson.deciding_event(),
            )
        })
    }

    /// Limits [`Self::rows`] to the end of the feed, if the Now pane shows no more than that. Grouping a full feed
    /// takes half of a frame's time. This changes the rows' indexes, so the view must then be used only for drawing.
    pub(crate) fn keep_only_newest_rows(&self, height: u16) {
        let ui = self.ui;
        let shows_only_end = ui.causes.follows_newest()
            && *ui.causes.filter() == FeedFilter::Off
            && ui.causes.walk_event().is_none()
            && ui.top_pane().is_none()
            && self.shows().events_after == EventId::default();
        if shows_only_end
            && ui.lesson.deciding_event().is_none()
            && let Some(rows) = newest_rows(self.simulation, height.into())
        {
            self.rows.get_or_init(|| rows);
        }
    }

    /// The consistency checks of a log repair that is under way.
    pub(crate) fn repair_checks(&self) -> Option<&LogChecks> {
        self.repair_checks.get_or_init(|| LogChecks::of_repair(self)).as_ref()
    }

    pub(super) fn page_subject(&self) -> Option<PageSubject> {
        *self.page_subject.get_or_init(|| PageSubject::of(self))
    }

    /// The entries that the Logs pane highlights.
    pub(crate) fn comparison(&self) -> Option<&Comparison> {
        self.comparison.get_or_init(|| Comparison::of(self)).as_ref()
    }

    /// Returns the notable messages in flight, classified by purpose, such as a log repair.
    pub(crate) fn topics(&self) -> &Topics {
        self.topics.get_or_init(|| Topics::of(self.cluster))
    }

    /// A server whose log the leader is repairing, or is about to. The selected one is preferred.
    pub(crate) fn server_in_repair(&self) -> Option<NodeId> {
        let mut servers = std::iter::once(self.selected()).chain(self.cluster.nodes());
        servers.find(|node| self.facts.is_in_repair(*node, self.topics())).map(NodeView::id)
    }

    /// The newest event that is an action on the cluster.
    pub(super) fn last_action(&self) -> EventId {
        *self.last_action.get_or_init(|| deletions::last_action(self.simulation))
    }

    pub(crate) fn timers(&self) -> &TimerRace {
        self.timers.get_or_init(|| TimerRace::of(self))
    }

    /// The servers and entries that the play's text on the screen refers to.
    pub(crate) fn pointers(&self) -> &[Pointer] {
        self.pointers.get_or_init(|| page_text::pointers(self))
    }

    pub(crate) fn points_at_entry(&self, server: NodeId, index: Index) -> bool {
        self.pointers().iter().any(|pointer| {
            let has_index = pointer.indexes.as_ref().is_some_and(|range| range.contains(&index));
            has_index && pointer.servers.contains(server)
        })
    }

    /// The events of one of the [rows](Self::rows).
    pub(crate) fn events_of(&self, row: &FeedRow) -> Vec<&'a ClusterEvent> {
        row.events_in(self.simulation.feed(), self.walk_event())
    }

    /// The event under the Now pane's cursor.
    pub fn selected_event(&self) -> Option<&'a ClusterEvent> {
        let line = self.ui.pane_cursor(Pane::Now, self.rows().len());
        let row = self.rows().get(line)?;
        // Prefer the row's deletion, even if the same append has first raised the term.
        let deletion =
            self.events_of(row).into_iter().find(|event| is_deletion(self.simulation, event));
        deletion.or_else(|| row.event(self.simulation.feed(), self.walk_event()))
    }

    /// Returns the event whose server, message and entry are highlighted: the current event in a chain of causes, or
    /// the one that the user has selected in the Now pane.
    pub(crate) fn highlighted_event(&self) -> Option<&'a ClusterEvent> {
        if let Some(event) = self.walk_event() {
            return Some(event);
        }
        let has_moved_cursor =
            self.ui.selection.focused_pane() == Pane::Now && !self.ui.causes.follows_newest();
        if has_moved_cursor { self.selected_event() } else { None }
    }

    pub(crate) fn walk_event(&self) -> Option<&'a ClusterEvent> {
        self.ui.causes.walk_event()
    }

    /// The number of messages in flight, plus those that the last action lost, plus the answers to clients.
    pub(crate) fn message_count(&self) -> usize {
        self.first_answer_row() + self.answers_in_flight().count()
    }

    pub(crate) fn first_answer_row(&self) -> usize {
        self.cluster.flight_count() + self.simulation.feed().lost().len()
    }

    /// The message in flight under the Messages pane's cursor. `None` if the cursor is on a lost one.
    pub fn selected_message(&self) -> Option<&'a InFlight> {
        let cursor = self.ui.pane_cursor(Pane::Messages, self.message_count());
        self.cluster.flights_by_arrival(cursor).next()
    }

    /// The lost message under the Messages pane's cursor, if it is on one.
    pub(crate) fn selected_loss(&self) -> Option<&'a LostMessage> {
        let cursor = self.ui.pane_cursor(Pane::Messages, self.message_count());
        self.simulation.feed().lost().nth(cursor.checked_sub(self.cluster.flight_count())?)
    }

    /// The server that keys act on. Falls back to the last server if the selected one does not exist.
    ///
    /// # Panics
    /// Never: a cluster has at least one server.
    pub fn selected(&self) -> NodeView<'a> {
        let last = NodeId::at_slot(self.cluster.node_count().saturating_sub(1));
        self.cluster
            .node(self.ui.selection.server().min(last))
            .expect("a cluster has at least one server")
    }

    /// Whether keys act on this server.
    pub(crate) fn is_selected(&self, node: NodeId) -> bool {
        self.selected().id() == node
    }

    /// Whether the current task, if there is one, allows one more statement with this verb. If acting now would start
    /// a task, that task's limits apply.
    pub(crate) fn task_allows(&self, verb: &str) -> bool {
        if let Some(task) = self.simulation.narrator().task_ahead() {
            return task.allows(verb) > 0;
        }
        self.simulation.attempt().is_none_or(|attempt| attempt.times_left(verb) > 0)
    }

    /// Whether the user has gone back in time. Stepping through a saved run from its start does not count.
    pub(crate) fn has_gone_back(&self) -> bool {
        let simulation = self.simulation;
        simulation.is_in_past() && !simulation.narrator().is_in_saved_run()
    }

    /// Whether the open play has a statement to run next.
    pub(crate) fn has_next_statement(&self) -> bool {
        self.simulation.narrator().can_continue()
    }

    /// If a play has brought the run here in one step from text to text, returns the last event before that step.
    pub(crate) fn last_event_before_play_step(&self) -> Option<EventId> {
        self.simulation.pages().last_event_before_play_step()
    }

    /// Whether there is an earlier run to return to.
    pub(crate) fn has_earlier_run(&self) -> bool {
        self.runs.earlier_count() > 0 || self.simulation.history().was_started_over()
    }

    /// Whether nothing has happened yet, and no play or overlay is open.
    pub fn is_start(&self) -> bool {
        self.simulation.history().is_at_start()
            && self.simulation.play().is_none()
            && self.ui.top_pane().is_none()
            && self.playing_as.is_none()
    }

    /// Whether the welcome text is shown. It stays while the clock runs, until the first event, or until the user asks for
    /// another pane.
    pub(crate) fn shows_welcome(&self) -> bool {
        let is_new_run =
            self.simulation.play().is_none() && self.cluster.last_event() == EventId::default();
        let is_column_free = self.ui.top_pane().is_none()
            && self.ui.display.diagram() == DiagramChoice::Automatic
            && !self.ui.display.shows_stores();
        let has_only_followers =
            self.cluster.setup().presets.iter().all(|preset| preset.role == Role::Follower);
        has_only_followers
            && (self.is_start() || (is_new_run && is_column_free && self.playing_as.is_none()))
    }

    /// Whether election timers are on.
    pub(crate) fn has_timers(&self) -> bool {
        self.cluster.setup().node.election_ticks.is_some()
    }

    /// Whether this is a replay of server processes, in which nothing happens by itself.
    pub(crate) fn is_replay(&self) -> bool {
        follow::is_replay(self.cluster)
    }

    /// Returns the leader whose view of its followers is shown. Prefers, in this order: the one whose message is the
    /// subject, the one that repairs a log, the selected one, and that of the highest term.
    pub fn shown_leader(&self) -> Option<NodeView<'a>> {
        let link = self.subject().and_then(FrameSubject::request_link);
        let requester = link.and_then(|(requester, _)| self.cluster.node(requester));
        if let Some(leader) = requester.filter(|node| node.role() == Some(Role::Leader)) {
            return Some(leader);
        }
        if let Some(checks) = self.repair_checks() {
            return self.cluster.node(checks.leader);
        }
        let selected = self.selected();
        let leads = selected.role() == Some(Role::Leader);
        let leader = if leads { Some(selected) } else { self.facts.leader };
        leader.filter(|leader| self.sees(leader.id()))
    }

    /// The highest last log index among the servers that may be shown.
    pub fn last_index(&self) -> Index {
        let last_indexes = self.seen_nodes().map(|node| node.log().last_index());
        last_indexes.max().unwrap_or_default()
    }

    /// The highest current term among the servers that may be shown.
    pub fn last_term(&self) -> Term {
        let terms = self.seen_nodes().map(|node| node.hard_state().term);
        terms.max().unwrap_or_default()
    }
}
