//! Parser scope: the nodes, request names and marks that a statement may refer to.

use super::typed::TextSource;
use crate::sim::play::names::NamesInUse;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub struct Scope {
    /// The number of nodes, from `s1`.
    pub nodes: u64,
    /// The request and server names that earlier statements have introduced.
    pub names: NamesInUse,
    /// Marks that earlier statements have set.
    pub marks: BTreeSet<Arc<str>>,
    pub(super) source: TextSource,
}

impl Scope {
    /// The scope of a cluster that started with `nodes` nodes, with these names in use.
    pub fn new(nodes: u64, names: NamesInUse) -> Self {
        Self {
            nodes: nodes.max(names.servers()),
            names,
            marks: BTreeSet::new(),
            source: TextSource::Play,
        }
    }
}
