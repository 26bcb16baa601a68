//! The parts of events that exist only under joint consensus (§6).

use super::words::count;
use crate::raft::ids::NodeSet;
use crate::raft::node::quorum::Quorum;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use std::fmt;
use std::hash::{Hash, Hasher};
use strum::IntoStaticStr;

/// A field of an event that has a value only under joint consensus. Without one, it adds nothing to the hash of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(transparent)]
pub struct IfJoint<T>(pub Option<T>);

impl<T> IfJoint<T> {
    pub(super) fn is_absent(&self) -> bool {
        self.0.is_none()
    }
}

impl<T: Hash> Hash for IfJoint<T> {
    #[inline(always)]
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if let Some(value) = &self.0 {
            value.hash(hasher);
        }
    }
}

/// Which entry of a change by joint consensus a leader appends.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[non_exhaustive]
pub enum JointStep {
    /// `C_old,new`, on a client's request.
    #[strum(serialize = "joint")]
    Begin,
    /// `C_new`, because `C_old,new` is committed.
    #[strum(serialize = "new-voters")]
    End,
    /// `C_new`, although the leader does not know `C_old,new` to be committed: only with a rule off.
    #[strum(serialize = "new-voters")]
    EarlyEnd,
}

impl JointStep {
    /// The paper's name for the entry.
    pub(crate) fn entry_name(self) -> &'static str {
        if self == Self::Begin { "C_old,new" } else { "C_new" }
    }
}

/// A count within one set of voters. Single bytes keep events small.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SetCount {
    pub counted: u8,
    /// The size of the set.
    pub voters: u8,
    /// How many make a majority.
    pub needed: u8,
}

impl SetCount {
    fn is_short(self) -> bool {
        !Quorum::of_size(self.needed.into()).is_met_by(self.counted.into())
    }
}

/// The counts within both sets of a joint configuration. Displays as `old 2 of 3, new 2 of 5`, or as `old 2/3, new 2/5`
/// with `{:#}`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct JointCount {
    pub old: SetCount,
    pub new: SetCount,
}

impl IfJoint<JointCount> {
    /// Words a count among `voters`: `2 of 3 votes`, or `2 votes (old 2 of 3, new 2 of 5)`.
    pub(crate) fn with_noun(self, counted: usize, voters: usize, plural: &str) -> String {
        match self.0 {
            None => format!("{counted} of {voters} {plural}"),
            Some(counts) => format!("{} ({counts})", count_of(counted, plural)),
        }
    }

    /// Like [`Self::with_noun`], and names the servers: `2 of 3 votes (s1 s2)`, or
    /// `2 votes (s1 s2: old 2 of 3, new 2 of 5)`.
    pub(crate) fn with_names(self, counted: NodeSet, voters: usize, plural: &str) -> String {
        match self.0 {
            _ if counted.is_empty() => self.with_noun(0, voters, plural),
            None => format!("{} of {voters} {plural} ({})", counted.len(), counted.listed()),
            Some(counts) => counts.with_names(counted, plural),
        }
    }

    /// What a decision needs: `3`, or `3 of the new voters` if only that set lacks its majority, or both majorities.
    pub(crate) fn needs(self, needed: usize) -> String {
        let Some(JointCount { old, new }) = self.0 else {
            return needed.to_string();
        };
        match (old.is_short(), new.is_short()) {
            (true, false) => format!("{} of the old voters", old.needed),
            (false, true) => format!("{} of the new voters", new.needed),
            _ => format!("{} of the old voters and {} of the new", old.needed, new.needed),
        }
    }
}

impl JointCount {
    /// `2 votes (s1 s2: old 2 of 3, new 2 of 5)`.
    pub(super) fn with_names(self, counted: NodeSet, plural: &str) -> String {
        format!("{} ({}: {self})", count_of(counted.len(), plural), counted.listed())
    }

    /// Whether more than half of each set is counted. With a rule off, fewer can be enough.
    pub(super) fn are_majorities(self) -> bool {
        [self.old, self.new].iter().all(|set| set.counted > set.voters / 2)
    }

    /// Whether exactly one set has its majority.
    #[cfg(feature = "sim")]
    pub(crate) fn has_one_majority(self) -> bool {
        self.old.is_short() != self.new.is_short()
    }

    /// Names the sets that lack their majority; `None` if neither does.
    #[cfg(feature = "sim")]
    pub(crate) fn lacking(self) -> Option<&'static str> {
        match (self.old.is_short(), self.new.is_short()) {
            (true, true) => Some("either set"),
            (true, false) => Some("the old voters"),
            (false, true) => Some("the new voters"),
            (false, false) => None,
        }
    }
}

impl fmt::Display for JointCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { old, new } = self;
        let of = if f.alternate() { "/" } else { " of " };
        write!(f, "old {}{of}{}, new {}{of}{}", old.counted, old.voters, new.counted, new.voters)
    }
}

impl Serialize for JointCount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_map(None)?;
        fields.serialize_entry("old_counted", &self.old.counted)?;
        fields.serialize_entry("old_needed", &self.old.needed)?;
        fields.serialize_entry("new_counted", &self.new.counted)?;
        fields.serialize_entry("new_needed", &self.new.needed)?;
        fields.end()
    }
}

/// `1 vote`, or `2 votes`.
fn count_of(number: usize, plural: &str) -> String {
    let singular = if plural == "copies" { "copy" } else { plural.trim_end_matches('s') };
    count(number as u64, singular, plural)
}
