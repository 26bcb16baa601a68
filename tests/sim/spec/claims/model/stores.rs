//! Judges the stores: the keys, each server's values, and which servers agree.

use super::super::super::state::{Server, Verdict};
use super::{Judge, same};
use granary::tui::toolkit::picture::Row;
use std::collections::BTreeSet;

pub const KINDS: &[&str] = &["value", "stores that differ", "keys out of scope"];

impl Judge<'_> {
    pub(super) fn store(&mut self, row: &Row<'_>, s: &Server) -> Verdict {
        same("having a store", &row.store.is_some(), &s.up)?;
        let Some(store) = &row.store else { return Ok(()) };
        let keys = &self.picture.stores.keys;
        let expected: Vec<_> =
            keys.iter().map(|key| s.store.get(*key).map(Vec::as_slice)).collect();
        self.count("value", expected.iter().any(Option::is_some));
        same("its values", store, &expected)
    }

    pub(super) fn keys(&mut self) -> Verdict {
        let stores = &self.picture.stores;
        demand!(stores.keys.len() <= self.scope.keys_max, "it has more keys than its scope");
        self.count("keys out of scope", stores.has_more_keys);
        self.count("stores that differ", stores.groups.len() > 1);
        let grouped: Vec<_> = (0..)
            .zip(&stores.groups)
            .flat_map(|(group, servers)| servers.iter().map(move |id| (group, id)))
            .map(|(group, id): (usize, _)| (group, self.server(id)))
            .collect();
        for (group, s) in &grouped {
            demand!(s.up && self.sees(s.id), "the store of s{} is compared", s.id);
            for (other_group, other) in &grouped {
                let what = format!("the agreement of s{} and s{}", s.id, other.id);
                same(&what, &(group == other_group), &(s.store == other.store))?;
            }
        }
        if let Some(leader) = self.truth.leader().filter(|s| self.sees(s.id) && self.is_exact()) {
            let is_grouped = grouped.iter().any(|(_, s)| s.id == leader.id);
            let may_be_out = self.truth.removed.contains(&leader.id);
            demand!(is_grouped || may_be_out, "the leader's store is not compared");
        }
        let held: BTreeSet<_> = grouped.iter().flat_map(|(_, s)| s.store.keys()).collect();
        for key in &stores.keys {
            demand!(held.contains(&key.to_vec()), "no store that may be seen has the key {key:?}");
        }
        // The placeholders of preset entries are not listed.
        if self.run.view().setup().presets.is_empty() {
            let expected = (held.len().min(self.scope.keys_max), held.len() > self.scope.keys_max);
            same("the number of keys", &(stores.keys.len(), stores.has_more_keys), &expected)?;
        }
        Ok(())
    }
}
