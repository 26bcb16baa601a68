//! Handles the keys of the Answers pane.

use super::list::Canvas;
use super::{AnswersPane, Item, Question};
use crate::raft::ids::NodeId;
use crate::sim::exam::{Logs, Subject, Verdict};

/// An operation on the pane, triggered by a key.
#[derive(Clone, Copy)]
pub(crate) enum Command {
    /// Reveals the selected answer if it is hidden, and otherwise plays it.
    Activate,
    /// Reveals the next hidden answer if it is on the screen, and otherwise scrolls down.
    Next,
    /// Hides the last answer of a quiz again, or else goes to the previous question.
    Previous,
    /// Hides all answers or, if any are hidden, shows them all.
    ToggleHidden,
    /// Selects the answer on whether this server can win an election, and makes the server the leader in the log-repair
    /// question.
    Select(NodeId),
    NextLeader,
    PreviousLeader,
    AddServers,
}

/// An effect outside the pane, which the caller must carry out.
pub(crate) enum Request {
    /// Opens the play with this text as a new run, with a server selected.
    Play(String, Option<NodeId>),
    /// Heals the network of the open run, so that the user can step through this follower's repair.
    Repair(NodeId),
    Analyse(Logs),
    Say(String),
}

impl AnswersPane {
    pub(crate) fn handle(&mut self, command: Command, canvas: Canvas<'_>) -> Option<Request> {
        match command {
            Command::Activate => return self.activate(canvas),
            Command::Next => return self.go_forward(canvas),
            Command::Previous => return self.go_back(),
            Command::ToggleHidden => {
                self.quiz = self.hidden().is_empty().then(|| Question::ALL.to_vec());
                self.scroll.cursor = 0;
            }
            Command::Select(server) => return self.select_server(server),
            Command::NextLeader => self.show_repair(1),
            Command::PreviousLeader => self.show_repair(self.server_count() - 1),
            Command::AddServers => {
                let logs = self.answers.logs().with_servers(self.offered_cluster()?);
                return Some(Request::Analyse(logs));
            }
        }
        None
    }

    /// Why [`Command::Activate`] is unavailable, if it is.
    pub(crate) fn nothing_to_play(&self) -> Option<&'static str> {
        match self.selected() {
            Item::Shown(row) => match (row.subject, row.verdict) {
                (Subject::Occurrence, _) if !self.answers.has_origin() => {
                    Some("there is nothing to play: no run was found that produces these logs")
                }
                (Subject::Entries(..), Verdict::Yes) => {
                    Some("there is nothing to play: no run loses a safe entry")
                }
                (Subject::Entries(..), Verdict::Unknown) => {
                    Some("there is nothing to play: no run was found that loses these entries")
                }
                _ => None,
            },
            Item::Conclusion(_) => Some("there is nothing to play: select a follower above"),
            Item::Leader(repair) if repair.followers.is_empty() => {
                Some("there is nothing to play: this server repairs no log")
            }
            _ => None,
        }
    }

    fn activate(&mut self, canvas: Canvas<'_>) -> Option<Request> {
        let play = |text: Result<String, String>, server| {
            Some(text.map_or_else(Request::Say, |text| Request::Play(text, server)))
        };
        let follower = match self.selected() {
            Item::Hidden(question) => {
                self.reveal(question, canvas);
                return None;
            }
            Item::Shown(row) => {
                return match row.subject {
                    Subject::Election(server) => {
                        play(self.answers.election_play(server), Some(server))
                    }
                    Subject::Occurrence => play(self.answers.origin_play(), None),
                    Subject::Entries(term, first, last) => {
                        play(self.answers.loss_play(term, first, last), None)
                    }
                };
            }
            // Play the follower with the most rejections, because its repair is the most instructive.
            Item::Leader(repair) => {
                repair.followers.iter().max_by_key(|follower| follower.rejected.len())?.server
            }
            Item::Follower(follower) => follower.server,
            Item::Conclusion(_) => return None,
        };
        let repair = self.repair.as_ref()?;
        if repair.is_observed {
            return Some(Request::Repair(follower));
        }
        play(self.answers.repair_play(repair.leader, follower), Some(follower))
    }

    fn go_forward(&mut self, canvas: Canvas<'_>) -> Option<Request> {
        let unseen = self.first_unseen_item(canvas);
        let items = self.items();
        if let Some(item) = items.iter().take(unseen).find(|item| item.is_hidden()) {
            self.reveal(item.question(), canvas);
        } else if unseen < items.len() {
            self.scroll.cursor = unseen;
        } else {
            return Some(Request::Say("these are all the answers: N goes back".to_owned()));
        }
        None
    }

    fn go_back(&mut self) -> Option<Request> {
        let items = self.items();
        let end = if self.is_quiz() { items.len() } else { self.cursor() };
        let Some(item) = items[..end].iter().rfind(|item| !item.is_hidden()) else {
            return Some(Request::Say("this is the first question".to_owned()));
        };
        let question = item.question();
        if let Some(hidden) = &mut self.quiz {
            hidden.retain(|earlier| *earlier < question);
            hidden.extend(Question::ALL.into_iter().filter(|later| *later >= question));
        }
        self.select(|item| item.question() == question);
        None
    }

    /// Shows the answers to a question. If they fit on the screen, the cursor goes on to the next hidden question.
    fn reveal(&mut self, question: Question, canvas: Canvas<'_>) {
        let Some(hidden) = &mut self.quiz else { return };
        hidden.retain(|hidden| *hidden != question);
        if self.answers.occurs() == Verdict::No {
            // If the logs cannot occur, the questions about elections and entries have no separate answers to reveal.
            hidden.retain(|hidden| *hidden == Question::Repair && self.repair.is_some());
        }
        self.select(|item| item.question() >= question);
        let next =
            self.items().iter().position(|item| item.is_hidden() && item.question() > question);
        if let Some(next) = next.filter(|next| *next < self.first_unseen_item(canvas)) {
            self.scroll.cursor = next;
        }
    }

    fn select_server(&mut self, server: NodeId) -> Option<Request> {
        if !(1..=self.server_count()).contains(&server.0) {
            return None;
        }
        self.repair = Some(self.answers.repair_beside_run(server, self.settings));
        self.select(|item| match item {
            Item::Shown(row) => row.subject == Subject::Election(server),
            _ => matches!(item, Item::Leader(_)),
        });
        let name = self.answers.logs().name(server);
        let is_on_election = self.subject() == Some(Subject::Election(server));
        is_on_election.then(|| {
            Request::Say(format!("{name}: Enter plays its election, Right shows its repair"))
        })
    }

    /// Moves the cursor to the log-repair question, and chooses its leader. If the cursor is on a server's election,
    /// that server leads. If it is already on the repair, the leader advances by `step` servers, wrapping around.
    fn show_repair(&mut self, step: u64) {
        let current = self.repair.as_ref().map_or(NodeId(1), |repair| repair.leader);
        let leader = match self.subject() {
            Some(Subject::Election(server)) => server,
            _ if !self.is_on_repair() => current,
            _ => NodeId((current.0 - 1 + step) % self.server_count() + 1),
        };
        self.repair = Some(self.answers.repair_beside_run(leader, self.settings));
        self.select(|item| item.question() == Question::Repair);
    }

    fn server_count(&self) -> u64 {
        self.answers.logs().by_server().count() as u64
    }

    /// Moves the cursor to the first item that matches, if there is one.
    fn select(&mut self, is_wanted: impl Fn(Item<'_>) -> bool) {
        if let Some(index) = self.items().into_iter().position(is_wanted) {
            self.scroll.cursor = index;
        }
    }
}
