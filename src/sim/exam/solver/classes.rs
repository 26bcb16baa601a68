//! Groups the logs that a server may have had earlier into finitely many classes, for [`super::search`].
//!
//! An earlier log has two parts. Its *surviving prefix* is still in some given log. The rest is its *lost tail*: entries
//! that have since been overwritten on every server. There are infinitely many possible tails, but few differences matter.
//!
//! - A *boundary* is the last entry of a term in some given log, or the entry at a given commit index. Surviving prefixes
//!   are alike if they end at the same boundary, or between the same two boundaries.
//! - Lost tails are alike if their last entries, which decide votes, are from the same [`Stage`]. A stage is either a term
//!   that has entries in the given logs, or a *gap*: a run of terms that have none. A server's given term has a stage to
//!   itself.
//!
//! For example, the given logs `1 1 1 3 / 1 1 1` have the boundaries #3 and #4. Their stages are the start, term 1, the gap
//! of term 2, term 3, and the gap from term 4 on. Some of their classes are:
//!
//! | logs | surviving prefix | lost tail |
//! |---|---|---|
//! | `1`, `1 1` | ends before #3 | none |
//! | `1 1 1` | ends at #3 | none |
//! | `1 1 1 1`, `1 1 1 1 1`, ... | ends at #3 | ends in term 1 |
//! | `1 2`, `1 1 2 2`, ... | ends before #3 | ends in term 2 |
//!
//! The search lets a class change in every way that any one of its logs could. So it misses no run, but may find an
//! impossible one, and must check each result with real logs.

use super::class_set::{ClassId, ClassSet};
use super::constraints::Constraints;
use crate::raft::ids::{NodeId, Term};
use crate::sim::explain::facts::log_tree::{LogEnd, LogTree};
use std::collections::BTreeSet;

/// One term, or several consecutive terms that the given logs cannot tell apart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stage {
    /// Term 0, in which all logs are empty.
    Start,
    /// A term that has entries in the given logs, up to `end`.
    Term { end: LogEnd },
    /// Consecutive terms without such entries. The last stage is a gap that never ends.
    Gap { first: Term, terms: u64 },
}

impl Stage {
    pub(crate) fn first_term(self) -> Term {
        match self {
            Self::Start => Term::ZERO,
            Self::Term { end } => end.term,
            Self::Gap { first, .. } => first,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Class {
    /// The surviving prefix. If the class has several, this is the longest.
    pub(crate) surviving: LogEnd,
    pub(crate) has_lost_tail: bool,
    /// The stage of the last entry.
    pub(crate) stage: usize,
    /// The classes that a leader with this log can give to a follower.
    pub(crate) prefixes: ClassSet,
    /// The classes of logs that would change if a leader sent them this log.
    pub(crate) repairable: ClassSet,
    /// The classes that would vote for this one.
    pub(crate) voters: ClassSet,
}

#[derive(Clone, Debug)]
pub(crate) struct Classes {
    pub(crate) tree: LogTree,
    pub(crate) constraints: Constraints,
    pub(crate) stages: Vec<Stage>,
    pub(crate) all: Vec<Class>,
}

impl Classes {
    /// Lists the classes, optionally with those that have lost tails. Returns `None` if they do not fit in a [`ClassSet`].
    pub(crate) fn new(
        tree: &LogTree,
        constraints: &Constraints,
        with_lost_tails: bool,
    ) -> Option<Self> {
        let stages = stages_of(tree, constraints);
        let mut classes =
            Self { tree: tree.clone(), constraints: constraints.clone(), stages, all: Vec::new() };
        let runs = tree.logs.iter().flat_map(|log| tree.runs(*log));
        let committed = tree.servers().map(|server| classes.last_committed(server));
        let mut all_surviving: BTreeSet<_> = runs.chain(committed).chain([LogEnd::EMPTY]).collect();
        // A prefix that ends between boundaries matters only as the start of a lost tail. The longest one represents
        // all that end between the same two boundaries. `merged` lists the representatives of more than one prefix.
        let mut merged = Vec::new();
        if with_lost_tails {
            for boundary in all_surviving.clone().into_iter().skip(1) {
                let length = boundary.index.above(parent(tree, &all_surviving, boundary).index);
                let inner = LogEnd { index: boundary.index.prev(), ..boundary };
                if length > 1 {
                    all_surviving.insert(inner);
                }
                if length > 2 {
                    merged.push(inner);
                }
            }
        }
        for stage in 0..classes.stages.len() {
            let term = classes.stages[stage].first_term();
            for &surviving in all_surviving.iter().filter(|surviving| surviving.term == term) {
                classes.push(surviving, false, stage, parent(tree, &all_surviving, surviving))?;
            }
            let present = tree.logs.len() - constraints.below(term).len();
            let has_tails = with_lost_tails && present >= constraints.votes_needed;
            let tail_starts = match classes.stages[stage] {
                Stage::Term { end } if has_tails => vec![end],
                Stage::Gap { .. } if has_tails => all_surviving
                    .iter()
                    .copied()
                    .filter(|surviving| surviving.term < term)
                    .collect(),
                _ => Vec::new(),
            };
            for surviving in tail_starts {
                classes.push(surviving, true, stage, surviving)?;
            }
        }
        classes.fill_in_relations(&merged);
        Some(classes)
    }

    /// Adds a class whose logs continue `parent`. Returns `None` if there are too many classes.
    fn push(
        &mut self,
        surviving: LogEnd,
        has_lost_tail: bool,
        stage: usize,
        parent: LogEnd,
    ) -> Option<()> {
        let id = Some(self.all.len()).filter(|id| *id < ClassSet::CAPACITY)?;
        // A lost tail can continue one from an earlier stage.
        let is_parent =
            |class: &&Class| class.surviving == parent && (has_lost_tail || !class.has_lost_tail);
        let inherited =
            self.all.iter().rfind(is_parent).map_or(ClassSet::EMPTY, |parent| parent.prefixes);
        let prefixes = inherited.union(ClassSet::only(id));
        self.all.push(Class {
            surviving,
            has_lost_tail,
            stage,
            prefixes,
            repairable: ClassSet::EMPTY,
            voters: ClassSet::EMPTY,
        });
        Some(())
    }

    /// Fills in `repairable` and `voters`, which depend on all classes.
    fn fill_in_relations(&mut self, merged: &[LogEnd]) {
        for id in 0..self.all.len() {
            let Class { surviving, has_lost_tail, stage, .. } = self.all[id];
            let is_merged = merged.contains(&surviving);
            self.all[id].repairable = self.set_where(|other| {
                // Even a log that seems to contain this one may change: two lost tails of one class may differ, and a
                // tail may branch off before the end of the prefix that represents its class.
                let may_branch_earlier =
                    is_merged && other.has_lost_tail && other.surviving == surviving;
                has_lost_tail || may_branch_earlier || !other.prefixes.contains(id)
            });
            self.all[id].voters = if has_lost_tail {
                self.set_where(|other| other.stage <= stage)
            } else {
                ClassSet::up_to(id)
            };
        }
    }

    /// The entry at a server's given commit index.
    pub(crate) fn last_committed(&self, server: NodeId) -> LogEnd {
        let index = self.constraints.commit_index(server).filter(|index| index.0 > 0);
        index.map_or(LogEnd::EMPTY, |index| self.tree.entry_at(self.tree.log(server), index))
    }

    /// The classes whose logs begin with this one.
    pub(crate) fn holders(&self, prefix: ClassId) -> ClassSet {
        self.set_where(|class| class.prefixes.contains(prefix))
    }

    /// The classes that a leader can turn into one of `copies`, which are prefixes of its own log.
    pub(crate) fn repairable_to(&self, copies: ClassSet) -> ClassSet {
        copies.last().map_or(ClassSet::EMPTY, |longest| self.all[longest].repairable)
    }

    pub(crate) fn set_where(&self, is_wanted: impl Fn(&Class) -> bool) -> ClassSet {
        let wanted = self.all.iter().enumerate().filter(|(_, class)| is_wanted(class));
        wanted.fold(ClassSet::EMPTY, |set, (id, _)| set.union(ClassSet::only(id)))
    }

    /// The class of a log that ends at a boundary, or is the surviving prefix of a class.
    pub(crate) fn of(&self, log: LogEnd) -> ClassId {
        let class = self.all.iter().position(|class| class.surviving == log);
        class.expect("every surviving prefix has a class")
    }

    pub(crate) fn stage_of(&self, term: Term) -> usize {
        self.stages.partition_point(|stage| stage.first_term() <= term) - 1
    }

    pub(crate) fn existing_before(&self, stage: usize) -> ClassSet {
        let count = self.all.partition_point(|class| class.stage < stage);
        count.checked_sub(1).map_or(ClassSet::EMPTY, ClassSet::up_to)
    }
}

/// The longest of `all_surviving` that is a proper prefix of `surviving`. The empty log is its own parent.
fn parent(tree: &LogTree, all_surviving: &BTreeSet<LogEnd>, surviving: LogEnd) -> LogEnd {
    match all_surviving.range(..surviving).next_back() {
        Some(previous) if previous.term == surviving.term => *previous,
        Some(_) => tree.base(surviving.term),
        None => surviving,
    }
}

fn stages_of(tree: &LogTree, constraints: &Constraints) -> Vec<Stage> {
    let ends = tree.term_ends();
    let given_terms = constraints.states.iter().filter_map(|state| state.term);
    let terms: BTreeSet<_> = given_terms.chain(ends.keys().copied()).collect();
    let mut stages = vec![Stage::Start];
    let mut first = Term(1);
    for &term in terms.range(first..) {
        if first < term {
            stages.push(Stage::Gap { first, terms: term.0 - first.0 });
        }
        let without_entries = Stage::Gap { first: term, terms: 1 };
        stages.push(ends.get(&term).map_or(without_entries, |&end| Stage::Term { end }));
        first = term.next();
    }
    stages.push(Stage::Gap { first, terms: u64::MAX });
    stages
}
