//! Judges the stores: the keys, and each server's values.

use super::super::super::state::{Server, Verdict};
use super::{Judge, same};
use granary::tui::toolkit::picture::{Condition, Row};
use std::collections::BTreeSet;

pub const KINDS: &[&str] = &["value", "keys out of scope"];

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
        // A single server cannot know that it is no member.
        let is_out = |row: &Row<'_>| {
            self.sees_all()
                && matches!(row.status.condition, Some(Condition::Removed | Condition::NotAdded))
        };
        if let Some(leader) = self.truth.leader().filter(|s| self.sees(s.id) && self.is_exact()) {
            let row = self.picture.rows.iter().find(|row| row.server.0 == leader.id);
            let is_compared = row.is_some_and(|row| row.store.is_some() && !is_out(row));
            let may_be_out = self.truth.removed.contains(&leader.id);
            demand!(is_compared || may_be_out, "the leader's store is not compared");
        }
        let compared = self.picture.rows.iter().filter(|row| row.store.is_some() && !is_out(row));
        let held: BTreeSet<_> =
            compared.flat_map(|row| self.server(row.server).store.keys()).collect();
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
