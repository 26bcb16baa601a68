//! The Answers pane, which shows the answers to the exam questions about the user's own logs, or about a moment of a run.
//!
//! [`AnswersPane`] owns its state, decides what its keys do and whether it is open, and draws itself.
//! It knows nothing about the rest of the window, so it returns a [`Request`] for anything that affects the run.
//! Read [`commands`] for the keys, and [`list`] for the drawing.

mod commands;
mod list;

pub(crate) use commands::{Command, Request};
pub(crate) use list::Canvas;

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::raft::node::NodeSettings;
use crate::sim::cluster::Setup;
use crate::sim::exam::{AnswerRow, Answers, FollowerRepair, Logs, Repair, Subject, Verdict};
use crate::sim::history::Moment;
use crate::tui::toolkit::scroll::Scroll;

/// With more rows about entries than this, the three answers for five servers may not fit into 24 lines.
const ENTRY_ROWS_MAX: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Question {
    Occurrence,
    Election,
    Entries,
    Repair,
}

impl Question {
    const ALL: [Self; 4] = [Self::Occurrence, Self::Election, Self::Entries, Self::Repair];
}

/// Something in the list of answers that the cursor can be on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Item<'a> {
    Shown(&'a AnswerRow),
    /// The question about a repair, with what it assumes about the leader.
    Leader(&'a Repair),
    Follower(&'a FollowerRepair),
    Conclusion(&'a str),
    /// One item stands for all answers to a question, because even their number could give something away.
    Hidden(Question),
}

impl Item<'_> {
    fn question(self) -> Question {
        match self {
            Self::Shown(row) => match row.subject {
                Subject::Occurrence => Question::Occurrence,
                Subject::Election(_) => Question::Election,
                Subject::Entries(..) => Question::Entries,
            },
            Self::Leader(_) | Self::Follower(_) | Self::Conclusion(_) => Question::Repair,
            Self::Hidden(question) => question,
        }
    }

    fn is_hidden(self) -> bool {
        matches!(self, Self::Hidden(_))
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct AnswersPane {
    answers: Answers,
    /// The logs without the values that the servers could not start with.
    started: Logs,
    rows: Vec<AnswerRow>,
    /// The repair by the chosen leader, if there is one.
    repair: Option<Repair>,
    /// The settings with which the run starts.
    settings: NodeSettings,
    /// Whether the run starts with these logs. If not, the servers start with empty logs.
    are_logs_loaded: bool,
    /// Notes on how the run starts. Notes on how the input was parsed are in [`Logs::notes`].
    start_notes: Vec<String>,
    /// During a quiz, the questions whose answers are still hidden. It stays `Some` after the last one is revealed, so
    /// that the keys of a presentation remote keep their meaning.
    quiz: Option<Vec<Question>>,
    /// The cursor, which the window's common keys for scrolling and searching also move.
    pub(crate) scroll: Scroll,
    /// The server whose answer the cursor was on at the last [`Self::update`].
    server_at_cursor: Option<NodeId>,
    /// The moment that the answers are about. `None` if they are about the logs that the run started from.
    moment: Option<Moment>,
    is_closed: bool,
    /// Whether the run is in the state that the answers are about.
    is_current: bool,
}

impl AnswersPane {
    /// Creates the pane. `setup` belongs to the run that was started from these logs.
    pub(crate) fn new(answers: Answers, setup: &Setup, hides_answers: bool) -> Self {
        let rows = with_safe_rows_merged(answers.rows_in_state());
        let first_winner = rows.iter().find_map(|row| match row.subject {
            Subject::Election(server) if row.verdict == Verdict::Yes => Some(server),
            _ => None,
        });
        let mut start_notes = answers.start_notes();
        if let Some(leader) = setup.preset_leaders().max_by_key(|leader| leader.term) {
            start_notes.push(format!(
                "Press Esc to see the cluster, where {} already leads term {}.",
                answers.logs().name(leader.node),
                leader.term
            ));
        } else if answers.logs().has_state() {
            start_notes.push("Press Esc to see the cluster.".to_owned());
        }
        Self {
            start_notes,
            started: answers.logs_as_started(),
            moment: None,
            repair: answers
                .logs()
                .leader()
                .or(first_winner)
                .map(|leader| answers.repair_beside_run(leader, setup.node)),
            settings: setup.node,
            rows,
            quiz: hides_answers.then(|| Question::ALL.to_vec()),
            // Logs that can occur are always loaded. Impossible ones are loaded only if they are valid presets.
            are_logs_loaded: answers.occurs() == Verdict::Yes || !setup.presets.is_empty(),
            answers,
            scroll: Scroll::default(),
            server_at_cursor: None,
            is_closed: false,
            is_current: true,
        }
    }

    /// Makes this the pane about a moment of the run.
    pub(crate) fn about(self, moment: Moment) -> Self {
        Self { moment: Some(moment), start_notes: Vec::new(), are_logs_loaded: true, ..self }
    }

    pub(crate) fn moment(&self) -> Option<Moment> {
        self.moment
    }

    /// The pane is hidden once the run moves on, because the answers say nothing about other moments.
    pub(crate) fn is_open(&self) -> bool {
        self.is_current && !self.is_closed
    }

    pub(crate) fn open(&mut self) {
        self.is_closed = false;
    }

    pub(crate) fn close(&mut self) {
        self.is_closed |= self.is_open();
    }

    /// Records whether the answers are current. If the cursor has moved to an answer about another server, returns that
    /// server for the window to select.
    pub(crate) fn update(&mut self, is_current: bool) -> Option<NodeId> {
        self.is_current = is_current;
        // Stepping back through a moment must not reopen its answers.
        self.is_closed |= self.moment.is_some() && !is_current;
        let server = match self.selected() {
            _ if !self.is_open() => None,
            Item::Shown(&AnswerRow { subject: Subject::Election(server), .. }) => Some(server),
            Item::Leader(repair) => Some(repair.leader),
            Item::Follower(repair) => Some(repair.server),
            _ => None,
        };
        let previous = std::mem::replace(&mut self.server_at_cursor, server);
        if server == previous { None } else { server }
    }

    /// The logs to draw, unless the run has moved on. A dropped value would give a hidden answer away.
    pub(crate) fn current_logs(&self) -> Option<&Logs> {
        self.is_current
            .then(|| if self.has_hidden_answers() { self.answers.logs() } else { &self.started })
    }

    pub(crate) fn are_logs_loaded(&self) -> bool {
        self.are_logs_loaded
    }

    pub(crate) fn has_hidden_answers(&self) -> bool {
        !self.hidden().is_empty()
    }

    pub(crate) fn is_quiz(&self) -> bool {
        self.quiz.is_some()
    }

    pub(crate) fn is_on_repair(&self) -> bool {
        self.selected().question() == Question::Repair
    }

    pub(crate) fn is_selection_hidden(&self) -> bool {
        self.selected().is_hidden()
    }

    /// The size of a larger cluster in which the logs can occur, unless that would give a hidden answer away.
    pub(crate) fn offered_cluster(&self) -> Option<usize> {
        self.answers.larger_cluster().filter(|_| !self.hidden().contains(&Question::Occurrence))
    }

    /// What the selected answer is about, unless it is hidden or part of the repair.
    pub(crate) fn subject(&self) -> Option<Subject> {
        match self.selected() {
            Item::Shown(row) => Some(row.subject),
            _ => None,
        }
    }

    /// Whether the selected answer is about this entry of a server's log. A repair is about the entries that it deletes.
    pub(crate) fn points_at(&self, server: NodeId, entry: LogPosition) -> bool {
        match self.selected() {
            Item::Shown(&AnswerRow { subject: Subject::Entries(term, first, last), .. }) => {
                // A merged row has entries from earlier terms too. They are those of any log that has its last entry.
                let log = &self.answers.logs().log(server).entries;
                let has_last =
                    (1..).map(Index).zip(log).any(|(index, it)| (index, it.term) == (last, term));
                (entry.term == term || has_last) && (first..=last).contains(&entry.index)
            }
            Item::Follower(repair) => {
                repair.server == server && repair.deletes.contains(&entry.index)
            }
            _ => false,
        }
    }

    fn hidden(&self) -> &[Question] {
        self.quiz.as_deref().unwrap_or_default()
    }

    fn selected(&self) -> Item<'_> {
        self.items()[self.cursor()]
    }

    fn cursor(&self) -> usize {
        self.scroll.cursor.min(self.items().len() - 1)
    }

    /// The list is never empty, because the first question always has an answer.
    fn items(&self) -> Vec<Item<'_>> {
        let mut items: Vec<_> = self.rows.iter().map(Item::Shown).collect();
        if let Some(repair) = &self.repair {
            items.push(Item::Leader(repair));
            items.extend(repair.followers.iter().map(Item::Follower));
            items.extend(repair.conclusions.iter().map(|text| Item::Conclusion(text)));
        }
        items.retain(|item| !self.hidden().contains(&item.question()));
        items.extend(self.hidden().iter().copied().map(Item::Hidden));
        items.sort_by_key(|item| item.question());
        if self.starts_with_repair() {
            items.sort_by_key(|item| item.question() != Question::Repair);
        }
        items
    }

    /// Whether to list the repair first. Logs that can occur only in a larger cluster, and that name a leader, are most
    /// likely an exercise on log repair. A quiz keeps the usual order, because a different one would give the first
    /// answer away.
    fn starts_with_repair(&self) -> bool {
        !self.is_quiz()
            && self.answers.logs().leader().is_some()
            && self.answers.larger_cluster().is_some()
    }
}

/// If there are many rows about entries, replaces the safe ones of several terms by one row.
fn with_safe_rows_merged(mut rows: Vec<AnswerRow>) -> Vec<AnswerRow> {
    let is_entries = |row: &AnswerRow| matches!(row.subject, Subject::Entries(..));
    let is_safe = |row: &AnswerRow| is_entries(row) && row.verdict == Verdict::Yes;
    let safe: Vec<_> = rows.iter().filter(|row| is_safe(row)).map(|row| row.subject).collect();
    if rows.iter().filter(|row| is_entries(row)).count() > ENTRY_ROWS_MAX
        && let [Subject::Entries(lowest, ..), .., Subject::Entries(term, _, last)] = safe[..]
        && let Some(position) = rows.iter().position(is_safe)
    {
        let mut merged = rows[position].clone();
        merged.subject = Subject::Entries(term, Index::FIRST, last);
        merged.label = format!("#1-{last} (terms {lowest}-{term})");
        "safe: every future leader will have them".clone_into(&mut merged.text);
        rows.retain(|row| !is_safe(row));
        rows.insert(position, merged);
    }
    rows
}
