//! What a statement may refer to: the nodes of the cluster and the names given so far.

use crate::play::names::NamesInUse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What exists where a statement stands.
#[derive(Clone, Debug)]
pub struct Scope {
    /// Nodes are `s1` to this one.
    pub nodes: u64,
    /// Names that earlier statements have given.
    pub names: NamesInUse,
    /// Marks that earlier statements have set outside of every `repeat`.
    pub marks: BTreeSet<Arc<str>>,
}

impl Scope {
    /// What exists in a cluster that began with this many nodes, where these names are taken.
    pub fn new(nodes: u64, names: NamesInUse) -> Self {
        Self { nodes: nodes.max(names.servers()), names, marks: BTreeSet::new() }
    }
}
