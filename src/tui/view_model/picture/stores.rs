//! Builds the stores of a picture: the keys within the scope, and each server's values for them.

use super::Scope;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::picture::{Store, Stores};
use crate::tui::view_model::View;
use crate::tui::view_model::store_keys::{Keys, keys_by_importance};

impl<'a> View<'a> {
    pub(super) fn stores(&self, scope: Scope) -> Stores<'a> {
        if scope.keys_max == 0 {
            return Stores::default();
        }
        let mut keys = Keys::of(self).map_or_else(Vec::new, |it| keys_by_importance(self, &it));
        let has_more_keys = keys.len() > scope.keys_max;
        keys.truncate(scope.keys_max);
        Stores { keys, has_more_keys }
    }
}

pub(super) fn store<'a>(node: NodeView<'a>, stores: &Stores<'a>) -> Option<Store<'a>> {
    let store = node.is_up().then(|| node.store())?;
    Some(stores.keys.iter().map(|key| Some(&*store.get(key)?.value)).collect())
}
