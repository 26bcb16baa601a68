//! Chooses the text and the look of a message in the Network pane. Votes, entries and their replies are *chips*: short
//! labels on a coloured background. Routine heartbeats and their replies are dots, so that they do not draw attention.

use crate::raft::ids::{Index, Term, Tick};
use crate::raft::transport::{AppendOutcome, InFlight, Message, MessageKind, ReadGrant};
use crate::sim::cluster::event::MessageSummary;
use crate::sim::explain::facts::topics::Topic;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::{View, words};

/// The most columns of an index with its command.
const ENTRY_WIDTH_MAX: u16 = 10;

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct MessageSign {
    content: Content,
    pub(super) look: SignLook,
    is_held: bool,
    /// When its first message arrives, if that is known.
    due: Option<Tick>,
    /// How many equal messages it stands for.
    copies: usize,
    /// How many further messages on its link it only counts.
    others: usize,
    /// How many messages it stands for in all. One range of entries may cover several.
    total: usize,
}

#[derive(Clone, PartialEq, Eq)]
enum Content {
    /// The entries of one or more appends. `command` is that of a single entry.
    Entries { first: Index, last: Index, command: Option<String> },
    /// The match indexes that one or more acceptances report.
    Stored { first: Index, last: Index },
    /// A text in three lengths: full, short, and a single character.
    Fixed([String; 3]),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SignLook {
    /// Filled with the colour of a term, at the head of a trail.
    Chip(Term),
    /// In the colour of a term, at the head of a trail.
    Symbol(Term),
    /// A refusal or a rejection: filled in red, at the head of a red trail.
    Refusal,
    /// One of many refusals: in red, without fill or trail.
    MinorRefusal,
    /// Without colour or trail.
    Dot,
    /// A dot without an arrow, because its motion shows the direction.
    MovingDot,
    /// A red cross, at the head of a red trail.
    Lost,
    /// A faint mark without arrow or trail, for a message that the frame is not about.
    Faint,
    /// Highlighted, at the head of a bright trail.
    Selected,
}

/// Whether a message is drawn as a mere dot, unless the frame is about it.
pub(super) fn is_dot(view: &View<'_>, flight: &InFlight) -> bool {
    !view.is_held(flight) && view.is_routine(flight) && !view.shows().heartbeat_labels
}

impl Content {
    fn fixed(word: &str, short: &str, letter: char) -> Self {
        Self::Fixed([word.to_owned(), short.to_owned(), letter.to_string()])
    }

    fn symbol(symbol: char) -> Self {
        Self::Fixed([(); 3].map(|()| symbol.to_string()))
    }

    /// Replies are words, because a check mark means "committed" and a cross "lost".
    fn reply(is_yes: bool) -> Self {
        if is_yes { Self::fixed("yes", "yes", 'y') } else { Self::fixed("no", "no", 'n') }
    }

    fn of(view: &View<'_>, flight: &InFlight) -> Self {
        let signs = view.theme.signs;
        let envelope = &flight.envelope;
        match &envelope.message {
            Message::RequestVote(_) | Message::RequestVoteInTransfer(_) => {
                Self::fixed("vote?", "?", '?')
            }
            Message::PreVote(_) => {
                Self::fixed("pre-vote?", &format!("{}?", envelope.term.next()), '?')
            }
            Message::TimeoutNow => {
                Self::fixed("take over", &signs.candidate.to_string(), signs.candidate)
            }
            Message::AppendEntries(append) if !append.entries.is_empty() => {
                let single = append.entries.first().filter(|_| append.entries.len() == 1);
                let single = single.filter(|it| !view.cluster.setup().has_placeholder_command(*it));
                Self::Entries {
                    first: append.prev.index.next(),
                    last: append.prev.index.plus(append.entries.len() as u64),
                    command: single.map(|entry| words::payload_in_brief(entry.payload)),
                }
            }
            Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
                let index = append.prev.index;
                match view.topics().get(flight.number) {
                    Some(Topic::Repair { .. }) if view.shows().next_check => {
                        Self::fixed(&format!("after #{index}?"), &format!("#{index}?"), '?')
                    }
                    _ => Self::fixed("heartbeat", "beat", signs.heartbeat),
                }
            }
            Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. } => {
                match reply.outcome {
                    AppendOutcome::Accepted { match_index } if match_index > reply.prev_index => {
                        Self::Stored { first: match_index, last: match_index }
                    }
                    // A `yes` would be taken for a vote.
                    _ => Self::fixed("ok", "ok", 'y'),
                }
            }
            Message::InstallSnapshot(snapshot) => {
                let short = format!("{}{}", signs.snapshot, snapshot.last.index);
                Self::fixed("snapshot", &short, signs.snapshot)
            }
            Message::ReadIndex { .. } => Self::fixed("read index?", "read?", '?'),
            Message::ReadIndexReply { grant: Some(ReadGrant { index, .. }), .. } => {
                Self::fixed(&format!("read at #{index}"), &format!("at #{index}"), 'r')
            }
            Message::ReadIndexReply { grant: None, .. } => Self::reply(false),
            Message::RequestVoteReply(_)
            | Message::PreVoteReply(_)
            | Message::InstallSnapshotReply { .. } => Self::reply(true),
        }
    }
}

impl MessageSign {
    fn with(content: Content, look: SignLook) -> Self {
        Self { content, look, is_held: false, due: None, copies: 1, others: 0, total: 1 }
    }

    pub(super) fn of(view: &View<'_>, flight: &InFlight) -> Self {
        if !is_dot(view, flight) {
            return Self::with_word(view, flight);
        }
        let signs = view.theme.signs;
        let is_heartbeat = flight.envelope.message.kind() == MessageKind::Heartbeat;
        let look = if view.ui.clock.is_running() { SignLook::MovingDot } else { SignLook::Dot };
        Self::with(Content::symbol(if is_heartbeat { signs.heartbeat } else { signs.free }), look)
    }

    /// Like [`Self::of`], but even a routine message gets a word.
    pub(super) fn with_word(view: &View<'_>, flight: &InFlight) -> Self {
        // A pre-vote belongs to no term yet.
        let is_pre_vote = matches!(
            flight.envelope.message.kind(),
            MessageKind::PreVote | MessageKind::PreVoteReply
        );
        let term = if is_pre_vote { Term::ZERO } else { flight.envelope.term };
        let is_neutral = !view.shows().may_show_verdict(flight);
        let sign = if is_neutral {
            Self::with(
                Content::fixed("reply", "reply", view.theme.signs.free),
                SignLook::Symbol(term),
            )
        } else if MessageSummary::of(&flight.envelope).is_yes() == Some(false) {
            Self::reply(false, term)
        } else {
            Self::with(Content::of(view, flight), SignLook::Chip(term))
        };
        let is_held = view.is_held(flight);
        let look = if is_held { SignLook::Symbol(term) } else { sign.look };
        Self { look, is_held, due: Some(flight.due), ..sign }
    }

    /// The sign of the message that keys act on, where it has no line.
    pub(super) fn selected(view: &View<'_>, flight: &InFlight) -> Self {
        Self { look: SignLook::Selected, ..Self::with_word(view, flight) }
    }

    fn reply(is_yes: bool, term: Term) -> Self {
        let look = if is_yes { SignLook::Chip(term) } else { SignLook::Refusal };
        Self::with(Content::reply(is_yes), look)
    }

    pub(super) fn lost(theme: &Theme) -> Self {
        Self::with(Content::symbol(theme.signs.down), SignLook::Lost)
    }

    pub(super) fn faint(symbol: char) -> Self {
        Self::with(Content::symbol(symbol), SignLook::Faint)
    }

    /// The same sign without a coloured background.
    pub(super) fn without_fill(self) -> Self {
        let look = match self.look {
            SignLook::Chip(term) => SignLook::Symbol(term),
            SignLook::Refusal => SignLook::MinorRefusal,
            look => look,
        };
        Self { look, ..self }
    }

    pub(super) fn is_dot(&self) -> bool {
        matches!(self.look, SignLook::Dot | SignLook::MovingDot)
    }

    /// The number of its messages, such as `12×`. `None` for a single one.
    pub(super) fn count(&self, theme: &Theme) -> Option<String> {
        let held = if self.is_held { theme.signs.held.to_string() } else { String::new() };
        (self.total > 1).then(|| format!("{}{}{held}", self.total, times_sign(theme)))
    }

    pub(super) fn is_single(&self) -> bool {
        self.total == 1
    }

    pub(super) fn is_append(&self) -> bool {
        matches!(self.content, Content::Entries { .. })
    }

    /// The command of an append with a single entry.
    pub(super) fn command(&self) -> Option<&str> {
        if let Content::Entries { command, .. } = &self.content { command.as_deref() } else { None }
    }

    /// Whether it says `yes` or `no`.
    pub(super) fn is_verdict(&self) -> bool {
        matches!(&self.content, Content::Fixed([word, ..]) if word == "yes" || word == "no")
    }

    /// Adds another message on the same link to this sign. Its indexes become part of the text if both are of the same
    /// kind and arrive in the same tick. Otherwise it is only counted.
    pub(super) fn absorb(&mut self, other: &Self) {
        let is_same_look = (self.look, self.is_held) == (other.look, other.is_held);
        let can_merge = is_same_look && self.due == other.due;
        match (&self.content, &other.content) {
            (own, later) if is_same_look && own == later => self.copies += 1,
            (
                &Content::Entries { first, last, .. },
                &Content::Entries { first: from, last: to, .. },
            ) if can_merge && from <= last.next() && first <= to.next() => {
                self.content =
                    Content::Entries { first: first.min(from), last: last.max(to), command: None };
                self.copies = 1;
            }
            (&Content::Stored { first, last }, &Content::Stored { last: index, .. })
                if can_merge =>
            {
                self.content = Content::Stored { first: first.min(index), last: last.max(index) };
                self.copies = 1;
            }
            _ => self.others += 1,
        }
        self.total += 1;
    }

    /// Returns the label's text in three lengths: full, short, and a single character.
    pub(super) fn wordings(&self, theme: &Theme) -> [String; 3] {
        let mut wordings = match &self.content {
            Content::Entries { first, last, command } => {
                let range = words::entries(*first, *last);
                let word = command.as_ref().map(|command| format!("{range} {command}"));
                // After a command, a count would look like a part of its value.
                let word = word.filter(|word| columns(word) <= ENTRY_WIDTH_MAX && self.others == 0);
                [word.unwrap_or_else(|| range.clone()), range, "#".to_owned()]
            }
            Content::Stored { first, last } => [
                format!("has {}", words::entries(*first, *last)),
                format!("ok{last}"),
                "y".to_owned(),
            ],
            Content::Fixed(wordings) => wordings.clone(),
        };
        for (wording, gap) in wordings.iter_mut().zip([" ", ""]) {
            if self.is_held {
                wording.insert(0, theme.signs.held);
            }
            if self.others > 0 {
                *wording = format!("{wording}{gap}+{}", self.others + self.copies - 1);
            } else if self.copies > 1 {
                *wording = format!("{}{}{gap}{wording}", self.copies, times_sign(theme));
            }
        }
        if self.is_held {
            wordings[2] = theme.signs.held.to_string();
        }
        wordings
    }
}

fn times_sign(theme: &Theme) -> char {
    if theme.is_ascii() { '*' } else { '×' }
}
