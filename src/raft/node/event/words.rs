//! Wording helpers for sentences: entries, log positions, terms, servers and counts.

use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::LogPosition;
use crate::raft::text::join_with;

/// What happened, and why. Unless `what` names a subject, the subject is the server on which the event happened.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Sentence {
    /// What happened: `votes for s1 in term 3`.
    pub what: String,
    /// A short form, for narrow places: `votes for s1`.
    pub brief: String,
    /// The fact that decided it, with the values that were compared.
    pub because: String,
}

/// A sentence whose brief form is the same as its full form.
pub fn sentence(what: impl Into<String>, because: impl Into<String>) -> Sentence {
    let what = what.into();
    Sentence { brief: what.clone(), what, because: because.into() }
}

impl Sentence {
    /// Appends words to `what` that the brief form leaves out.
    #[must_use]
    pub fn and(mut self, details: &str) -> Self {
        self.what.push(' ');
        self.what.push_str(details);
        self
    }
}

/// Who caused an external event, such as a crash or a cut link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Actor {
    /// The user, or the play that the user has opened.
    Person,
    /// A run that was opened from a file, as opposed to the person viewing it.
    SavedRun,
    /// Server processes, whose records are being replayed.
    RealServers,
    /// The person at the window, when no play is open.
    You,
}

impl Actor {
    /// The actor's name as the subject of a sentence.
    pub fn name(self) -> &'static str {
        match self {
            Self::Person => "you or the play",
            Self::You => "you",
            Self::SavedRun => "the saved run",
            Self::RealServers => "the records of server processes",
        }
    }
}

/// The variable parts of a sentence: singular or plural forms, the notation for entries, and who acts on the cluster.
///
/// Used like `format!("append{s} #6")` and `format!("{it} {has} ...")`.
#[derive(Clone, Copy, Debug)]
pub struct Wording {
    /// The verb ending: `s` for one server, and empty for several.
    pub s: &'static str,
    /// The noun ending: empty for one server, and `s` for several.
    pub plural: &'static str,
    pub it: &'static str,
    pub its: &'static str,
    pub is: &'static str,
    pub has: &'static str,
    pub does: &'static str,
    pub actor: Actor,
    entry_prefix: &'static str,
    range_prefix: &'static str,
    /// Whether the ticks that the server counts differ from those that the reader sees pass.
    has_own_ticks: bool,
}

impl Wording {
    /// One server: `appends #6`.
    pub const ONE: Self = Self {
        s: "s",
        plural: "",
        it: "it",
        its: "its",
        is: "is",
        has: "has",
        does: "does",
        actor: Actor::Person,
        entry_prefix: "#",
        range_prefix: "#",
        has_own_ticks: false,
    };
    /// Several servers: `append #6`.
    pub const SEVERAL: Self = Self {
        s: "",
        plural: "s",
        it: "they",
        its: "their",
        is: "are",
        has: "have",
        does: "do",
        ..Self::ONE
    };
    /// One server, for readers who do not know the short notation yet: `appends entry 6`.
    pub const IN_FULL: Self =
        Self { entry_prefix: "entry ", range_prefix: "entries ", ..Self::ONE };

    /// The same wording, with a different actor.
    #[must_use]
    pub fn by(self, actor: Actor) -> Self {
        Self { actor, ..self }
    }

    #[must_use]
    pub(crate) fn with_own_ticks(self, has_own_ticks: bool) -> Self {
        Self { has_own_ticks, ..self }
    }

    /// A time that the server has measured: `9 ticks`, or `9 ticks of its own clock`.
    pub(crate) fn ticks(self, number: u64) -> String {
        let Self { its, plural, has_own_ticks, .. } = self;
        let ticks = ticks(number);
        if has_own_ticks { format!("{ticks} of {its} own clock{plural}") } else { ticks }
    }

    /// Chooses the singular or the plural form.
    pub fn of(self, singular: &'static str, plural: &'static str) -> &'static str {
        if self.plural.is_empty() { singular } else { plural }
    }

    /// `#8` or `#8-13`; in full `entry 8` or `entries 8-13`.
    pub fn entries(self, first: Index, last: Index) -> String {
        let Self { entry_prefix, range_prefix, .. } = self;
        if first < last {
            format!("{range_prefix}{first}-{last}")
        } else {
            format!("{entry_prefix}{first}")
        }
    }

    /// `up to #9`, or `nothing`.
    pub fn up_to(self, index: Index) -> String {
        if index == Index::ZERO {
            "nothing".to_owned()
        } else {
            format!("up to {}", self.entries(index, index))
        }
    }
}

/// `#8`, or `#8-13`.
pub fn entries(first: Index, last: Index) -> String {
    Wording::ONE.entries(first, last)
}

/// `s1 s2 s3`, or `nobody`.
pub fn nodes(set: NodeSet) -> String {
    if set.is_empty() { "nobody".to_owned() } else { set.listed() }
}

/// `s1`, `s1 and s2`, or `s1, s2 and s3`.
pub(crate) fn joined(servers: NodeSet) -> String {
    join_with("and", servers.iter())
}

/// Describes the servers that hold an entry: `2 copies (s1 s2)`.
pub fn copies(holders: NodeSet) -> String {
    let copies = count(holders.len() as u64, "copy", "copies");
    if holders.is_empty() { copies } else { format!("{copies} ({})", nodes(holders)) }
}

/// `1 vote`, `3 votes`.
pub fn count(number: u64, singular: &str, plural: &str) -> String {
    format!("{number} {}", if number == 1 { singular } else { plural })
}

/// `1 tick`, `3 ticks`.
pub fn ticks(number: u64) -> String {
    count(number, "tick", "ticks")
}

/// `1 action`, `3 actions`.
pub fn actions(number: usize) -> String {
    count(number as u64, "action", "actions")
}

/// Names a position in the log: `#9 of term 4`, or `the start of the log`.
pub fn place(position: LogPosition) -> String {
    if position.index == Index::ZERO {
        "the start of the log".to_owned()
    } else {
        format!("#{} of term {}", position.index, position.term)
    }
}

/// `its log ends at #9 of term 4`, or `its log is empty`.
pub fn log_end(last: LogPosition) -> String {
    if last.index == Index::ZERO {
        "its log is empty".to_owned()
    } else {
        format!("its log ends at {}", place(last))
    }
}

/// `after #9 of term 4`, or `at the start of the log`.
pub fn after(position: LogPosition) -> String {
    if position.index == Index::ZERO {
        "at the start of the log".to_owned()
    } else {
        format!("after {}", place(position))
    }
}

/// `up to #9`, or `nothing`.
pub fn up_to(index: Index) -> String {
    Wording::ONE.up_to(index)
}

/// `3 > 2`: two terms and how they compare.
pub fn against(left: Term, right: Term) -> String {
    format!("{left} {} {right}", sign(&left, &right))
}

/// `>`, `=` or `<`.
pub fn sign<T: Ord>(left: &T, right: &T) -> &'static str {
    match left.cmp(right) {
        std::cmp::Ordering::Greater => ">",
        std::cmp::Ordering::Equal => "=",
        std::cmp::Ordering::Less => "<",
    }
}

/// `s1's log is longer: #7 > #5, both end in term 3`: how a candidate's log compares with the voter's own.
pub fn compared(candidate: NodeId, theirs: LogPosition, mine: LogPosition) -> String {
    compared_as(candidate, theirs, mine, Wording::ONE)
}

/// Like [`compared`], for one voter or several.
pub fn compared_as(
    candidate: NodeId,
    theirs: LogPosition,
    mine: LogPosition,
    wording: Wording,
) -> String {
    let is_one_voter = wording.plural.is_empty();
    let logs =
        if is_one_voter { "both logs".to_owned() } else { format!("their logs and {candidate}'s") };
    let difference = log_difference(theirs, mine, wording);
    if theirs.term != mine.term {
        let verdict = if theirs.term > mine.term { "more up-to-date" } else { "behind" };
        format!("{candidate}'s log is {verdict}: {difference}")
    } else if theirs.index == Index::ZERO && mine.index == Index::ZERO {
        format!("{logs} are empty")
    } else if theirs.index == mine.index {
        format!("{logs} end at {}", place(mine))
    } else {
        let verdict = if theirs.index > mine.index { "longer" } else { "shorter" };
        format!("{candidate}'s log is {verdict}: {difference}")
    }
}

/// The values that decide which of two different logs is more up-to-date.
pub(crate) fn log_difference(theirs: LogPosition, mine: LogPosition, wording: Wording) -> String {
    if theirs.term != mine.term {
        return format!("last term {}", against(theirs.term, mine.term));
    }
    let sign = sign(&theirs.index, &mine.index);
    let both = wording.of("both", "all");
    format!("#{} {sign} #{}, {both} end in term {}", theirs.index, mine.index, mine.term)
}

/// Explains why a read is current, by naming the other voters that replied to its heartbeat round.
pub(crate) fn read_proof_clause(replied: NodeSet, round: u64) -> String {
    if replied.is_empty() {
        return "it needs no other server for a majority, so it still leads".to_owned();
    }
    format!("{} replied to round {round}, so it still led when it was asked", nodes(replied))
}

/// Explains why a leader believes that it holds a lease, of which `age` ticks are used up.
pub(crate) fn lease_clause(replied: NodeSet, round: u64, age: u64) -> String {
    if replied.is_empty() {
        return "it holds a lease, and needs no other server for a majority".to_owned();
    }
    let (age, replied) = (ticks(age), nodes(replied));
    format!("it holds a lease that is {age} old by its clock: {replied} replied to round {round}")
}
