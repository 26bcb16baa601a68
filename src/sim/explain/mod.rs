//! Why something happened: every event as a sentence, which event led to which, and answers to questions.
//!
//! The words of an event stand where it is declared, in [`crate::node::event`] and [`crate::cluster::event::fact`];
//! here its rule is added, and said where that rule is off. [`why`] answers questions about the present, from
//! [`facts`]; [`causes`] leads from an event to what it came of. For machines, see [`lines`].
//!
//! Nothing that explains counts servers itself: it shows a [`crate::node::Tally`] that it gets from [`facts`]. What is
//! shown is a [`claim`], which the tests judge.

pub mod causes;
pub mod claim;
mod counts;
pub mod facts;
pub mod fields;
pub mod lines;
pub mod reach;
pub mod spoken;
pub mod standing;
pub mod stores;
pub mod why;

use crate::cluster::event::Stamped;
use crate::ids::NodeId;
use crate::node::event::words::{Sentence, Wording};
use crate::node::rules::{Rule, RuleName};
use std::fmt;

/// An event in words.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explained {
    /// Whom it is about; `None` where [`Self::what`] names its subject itself.
    pub who: Option<NodeId>,
    /// What happened, without its subject where [`Self::who`] is one: `refuses its vote to s1`.
    pub what: String,
    /// The same where there is little room: see [`Sentence::brief`].
    pub brief: String,
    /// The fact that decided it, with the values that were compared. Where a rule is off and would have decided
    /// otherwise, that is said too: `although .., because one-vote-per-term is off`, or `.. while majority is off`.
    pub because: String,
    /// It begins with `although`.
    pub has_although: bool,
    /// The rule that decided, where one did.
    pub rule: Option<&'static Rule>,
    pub off: bool,
}

impl Explained {
    /// What happened, with whom it is about: `s4 refuses its vote to s1`.
    pub fn sentence(&self) -> String {
        self.who.map_or(String::new(), |who| format!("{who} ")) + &self.what
    }

    /// The section or figure that the rule comes from: `§5.4.1`.
    pub fn section(&self) -> Option<&'static str> {
        self.rule.map(|rule| rule.source)
    }

    /// The reason as a clause of its own: `because ..` or `although ..`.
    pub fn reason(&self) -> String {
        if self.has_although { self.because.clone() } else { format!("because {}", self.because) }
    }
}

impl fmt::Display for Explained {
    /// `s4 refuses its vote to s1: its own log ends newer: last term 3 > 2 (§5.4.1)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.sentence(), self.because)?;
        match self.section() {
            Some(section) => write!(f, " ({section})"),
            None => Ok(()),
        }
    }
}

/// An event in words. Text of clients is made safe to show and cut short.
pub fn explain(event: &Stamped) -> Explained {
    explain_as(event, Wording::ONE)
}

/// The same, as the sentence of several servers or in full.
pub fn explain_as(event: &Stamped, wording: Wording) -> Explained {
    let Sentence { what, brief, because } =
        event.fact.sentence_as(event.node, event.cause, wording);
    let (has_although, because) = match event.off.map(RuleName::row) {
        None => (false, because),
        // What was counted and what was needed say how it would be otherwise.
        Some(Rule { name: RuleName::Majority | RuleName::AliveOrNot, word, .. }) => {
            (false, format!("{because} while {word} is off"))
        }
        Some(Rule { word, although: "", .. }) => {
            (true, format!("although {because}, because {word} is off"))
        }
        Some(Rule { word, although, .. }) => {
            (true, format!("although {although}, because {word} is off"))
        }
    };
    let rule = event.rule().map(RuleName::row);
    let off = event.off.is_some();
    Explained { who: event.node, what, brief, because, has_although, rule, off }
}
