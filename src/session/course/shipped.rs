//! The built-in plays, embedded in the binary.
//!
//! They are the files of `assets/lessons`, `assets/challenges` and `assets/plays`. A play is named after its file; a
//! lesson's name is `lessons/` and its file's name without the number. A test compares these tables with the folders.

use super::figures;

use crate::sim::play::{Play, parse_play};

/// A play that comes with the program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ShippedPlay {
    /// Such as `figure-7`.
    pub name: &'static str,
    pub text: &'static str,
}

/// The lessons, in course order. The build script `assets/embed.rs` generates the list.
pub const LESSONS: &[ShippedPlay] = &include!(concat!(env!("OUT_DIR"), "/lessons.rs"));

/// The challenges, easiest first.
pub const CHALLENGES: &[ShippedPlay] = &include!(concat!(env!("OUT_DIR"), "/challenges.rs"));

macro_rules! shipped {
    ($($name:literal),+ $(,)?) => {
        /// Every play that comes with the program, in the order in which one would learn from them.
        pub const SHIPPED: &[ShippedPlay] = &[$(ShippedPlay {
            name: $name,
            text: include_str!(concat!("../../../assets/plays/", $name, ".play")),
        }),+];
    };
}

shipped![
    "lecture",
    "lecture-2",
    "first-election",
    "split-vote",
    "slow-minority",
    "data-centres",
    "minority-leader",
    "crash-and-recover",
    "log-conflict-repair",
    "lost-disk",
    "late-append",
    "leadership-transfer",
    "returning-server",
    "returning-server-prevote",
    "half-connected",
    "one-way-leader",
    "stale-read",
    "too-soon-to-read",
    "follower-read",
    "asked-twice",
    "paid-twice",
    "too-far-behind",
    "late-snapshot",
    "one-at-a-time",
    "empty-voter",
    "learner-first",
    "promoted-learner",
    "leader-removes-itself",
    "removed-leader-wins",
    "removed-server",
    "figure-1",
    "figure-2",
    "figure-3",
    "figure-4",
    "figure-5",
    "figure-6",
    "figure-7",
    "figure-8",
    "figure-8-saved",
    "figure-9",
    "figure-10",
    "figure-11",
    "figure-12",
    "figure-13",
    "figure-14",
    "figure-15",
    "figure-16",
];

macro_rules! rule_plays {
    ($($rule:literal),+ $(,)?) => {
        /// One play per rule, in rulebook order. Each switches its rule off and shows the resulting failure. Each also
        /// passes with the rule on ([`crate::sim::play::Play::with_all_rules_on`]).
        pub const RULE_PLAYS: &[ShippedPlay] = &[$(ShippedPlay {
            name: concat!("rules/", $rule),
            text: include_str!(concat!("../../../assets/plays/rules/", $rule, ".play")),
        }),+];
    };
}

rule_plays![
    "campaign-raises-term",
    "own-vote-is-a-vote",
    "one-vote-per-term",
    "vote-survives-crash",
    "term-survives-crash",
    "vote-kept-in-term",
    "vote-cleared-in-new-term",
    "candidate-up-to-date",
    "last-term-first",
    "equal-logs-suffice",
    "majority",
    "alive-or-not",
    "votes-counted-once",
    "votes-of-this-term",
    "newer-term-steps-down",
    "candidate-yields",
    "stale-term-refused",
    "random-timeouts",
    "timer-reset-earned",
    "heartbeats-keep-followers",
    "target-catches-up-first",
    "only-leader-appends",
    "leader-keeps-its-log",
    "entries-follow-match",
    "truncate-only-on-conflict",
    "conflict-replaced",
    "conflict-removes-suffix",
    "next-backs-off",
    "match-starts-unknown",
    "match-never-back",
    "appends-retried",
    "ack-what-was-checked",
    "log-survives-crash",
    "ack-after-sync",
    "own-disk-counts-like-any",
    "acks-of-this-term",
    "commit-own-term-only",
    "commit-within-match",
    "commit-never-back",
    "new-leader-noop",
    "apply-only-committed",
    "answer-when-committed",
    "reads-are-current",
    "ask-before-campaigning",
    "quorum-keeps-leading",
    "leader-stickiness",
    "reads-after-own-commit",
    "retry-applies-once",
    "older-snapshot-ignored",
    "snapshot-keeps-matching-suffix",
    "snapshot-replaces-conflict",
    "snapshot-keeps-sessions",
    "snapshot-keeps-members",
    "one-change-at-a-time",
    "own-term-commit-before-change",
    "config-when-appended",
    "config-goes-with-its-entry",
    "only-voters-count",
    "anyone-may-ask",
    "removed-until-committed",
    "both-majorities",
    "joint-commits-first",
    "lease-from-sending",
    "promise-survives-restart",
    "transfer-ends-lease",
    "follower-applies-first",
    "no-direct-switch",
];

/// The titles under which saved sessions know plays that have been renamed, and their present names.
const EARLIER_TITLES: &[(&str, &str)] = &[("Figure 11: no joint consensus", "one-at-a-time")];

/// All built-in plays: lessons, challenges, other plays, and then the plays for rules.
pub fn all_shipped() -> impl Iterator<Item = &'static ShippedPlay> {
    LESSONS.iter().chain(CHALLENGES).chain(SHIPPED).chain(RULE_PLAYS)
}

pub fn shipped_play(name: &str) -> Option<&'static ShippedPlay> {
    all_shipped().find(|play| play.name == name)
}

/// The lesson with this number, from 1.
pub(crate) fn numbered_lesson(number: usize) -> Option<&'static ShippedPlay> {
    LESSONS.get(number.checked_sub(1)?)
}

/// The number of the lesson of this name, from 1.
pub(crate) fn lesson_number(name: &str) -> Option<usize> {
    LESSONS.iter().position(|lesson| lesson.name == name).map(|index| index + 1)
}

/// The number of the challenge of this name, from 1.
#[cfg(feature = "tui")]
pub(crate) fn challenge_number(name: &str) -> Option<usize> {
    CHALLENGES.iter().position(|challenge| challenge.name == name).map(|index| index + 1)
}

impl ShippedPlay {
    /// Parses the play. Returns `None` only if the caller built this `ShippedPlay` from invalid text.
    pub fn play(&self) -> Option<Play> {
        parse_play(self.text).ok()
    }

    /// Parses a play from this module's tables, which are known to be valid.
    pub(crate) fn built_in(&self) -> Play {
        parse_play(self.text).expect("every built-in play is well formed")
    }

    /// The play's display title and summary. Only its `title` and `about` lines are parsed, so listing all plays is
    /// quick.
    #[cfg(feature = "tui")]
    pub(crate) fn title_and_about(&self) -> (String, String) {
        let is_heading = |line: &&str| line.starts_with("title ") || line.starts_with("about ");
        let heading: Vec<_> = self.text.lines().filter(is_heading).take(2).collect();
        let play =
            parse_play(&heading.join("\n")).expect("a built-in play's heading is well formed");
        let open = OpenPlay::titled(self.name, play);
        (open.name, open.play.about.unwrap_or_default())
    }

    /// Parses the play, ready to open. Returns `None` if its text is invalid.
    pub fn open(&self) -> Option<OpenPlay> {
        Some(OpenPlay {
            shipped: shipped_play(self.name),
            ..OpenPlay::titled(self.name, self.play()?)
        })
    }
}

/// An open play and its name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OpenPlay {
    /// Its title, or its file's name.
    pub name: String,
    pub play: Play,
    /// Set if this is a built-in play.
    pub shipped: Option<&'static ShippedPlay>,
}

impl OpenPlay {
    /// A user's own play.
    pub fn new(name: impl Into<String>, play: Play) -> Self {
        Self { name: name.into(), play, shipped: None }
    }

    /// Restores the open play of a saved session. `name` is its display name, which also identifies a built-in play.
    pub(in crate::session) fn from_session(name: String, play: Play) -> Self {
        let has_name =
            |shipped: &&ShippedPlay| Self::titled(shipped.name, shipped.built_in()).name == name;
        let shipped = match EARLIER_TITLES.iter().find(|(title, _)| *title == name) {
            Some((_, present_name)) => shipped_play(present_name),
            None => all_shipped().find(has_name),
        };
        Self { shipped, ..Self::new(name, play) }
    }

    /// Wraps a play that the user opened as `name`. Its display name is its title, prefixed by the number for a lesson.
    pub fn named(name: &str, play: Play) -> Self {
        // A user's file can have the name of a built-in play.
        let has_same_title = |shipped: &&ShippedPlay| shipped.built_in().title == play.title;
        let shipped = shipped_play(name).or_else(|| figures::named(name));
        Self { shipped: shipped.filter(has_same_title), ..Self::titled(name, play) }
    }

    fn titled(name: &str, play: Play) -> Self {
        let title = play.title.clone().unwrap_or_else(|| name.to_owned());
        match lesson_number(name) {
            Some(number) => Self::new(format!("{number} {title}"), play),
            None => Self::new(title, play),
        }
    }
}
