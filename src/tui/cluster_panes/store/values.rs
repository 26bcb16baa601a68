//! The values that the servers have for one key.

use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::node::Event;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::fit::short_names;
use crate::tui::view_model::store_keys::{Exclusion, reference_server};
use crate::tui::view_model::{View, shorten, words};
use ratatui::style::Style;

/// A value stays highlighted for this many ticks after it is applied.
const HIGHLIGHT_TICKS: u64 = 3;
/// The highlight ends earlier if this many events have followed.
const HIGHLIGHT_EVENTS: usize = 32;
pub(crate) const NOT_SET: &str = "not set";
/// The texts that are shown in place of a missing value. A real value that equals one of them is quoted.
const PLACEHOLDERS: [&str; 7] = [NOT_SET, "unset", "n/a", "down", "empty", "·", "."];

pub(crate) struct KeyValues<'a> {
    pub(crate) key: &'a [u8],
    /// Each different value, with the servers that have it.
    groups: Vec<(String, NodeSet)>,
}

impl<'a> KeyValues<'a> {
    /// Shortens the values to `width` columns, keeping the parts that tell them apart.
    pub(crate) fn new(view: &View<'a>, key: &'a [u8], width: u16) -> Self {
        let held = view.seen_nodes().filter_map(|node| Some((value_of(node, key)?, node.id())));
        let (values, servers): (Vec<_>, Vec<_>) = words::group_servers(held).into_iter().unzip();
        let texts = values.iter().map(|value| shorten::text(view, value, width)).map(|text| {
            if PLACEHOLDERS.contains(&text.as_str()) { format!("\"{text}\"") } else { text }
        });
        Self { key, groups: texts.zip(servers).collect() }
    }

    pub(crate) fn width(&self) -> u16 {
        self.groups.iter().map(|(text, _)| columns(text)).max().unwrap_or(0)
    }

    pub(crate) fn text_of(&self, server: NodeId) -> Option<&str> {
        let (text, _) = self.groups.iter().find(|(_, servers)| servers.contains(server))?;
        Some(text)
    }
}

/// Marks a server that has a store, but is not compared with the others.
pub(crate) fn exclusion_sign(view: &View<'_>, node: NodeView<'_>) -> Option<char> {
    let exclusion = Exclusion::of(view, node).filter(|_| node.is_up())?;
    Some(if exclusion == Exclusion::Silent {
        view.theme.signs.held
    } else {
        view.theme.signs.outside
    })
}

/// Names a set of servers: `all` or `s1,3-5`. It has no spaces, which would make one heading look like several.
pub(crate) fn group_name(view: &View<'_>, servers: NodeSet) -> String {
    if servers.len() > 1 && servers.len() == view.cluster.node_count() {
        return "all".to_owned();
    }
    short_names(servers)
}

/// `+3 keys`, or `+3` if that is wider than `width`. Empty if no key is hidden.
pub(crate) fn hidden_keys(count: usize, width: u16) -> String {
    if count == 0 {
        return String::new();
    }
    let keys = words::count(count as u64, "key", "keys");
    words::first_that_fits([format!("+{keys}"), format!("+{count}")], width)
}

fn value_of<'a>(node: NodeView<'a>, key: &[u8]) -> Option<&'a [u8]> {
    node.store().get(key).map(|entry| &*entry.value)
}

/// Returns a value's style. It is dim if it is outdated or does not count, and has the colour of its entry if it has just
/// been applied.
pub(crate) fn value_style(view: &View<'_>, node: NodeView<'_>, key: &[u8]) -> Style {
    let style = view.theme.text();
    let Some(reference) = reference_server(view).filter(|_| Exclusion::of(view, node).is_none())
    else {
        return view.theme.faint();
    };
    if value_of(node, key) != value_of(reference, key) {
        // If both have applied equally many entries, neither value is the newer one.
        let lags = node.applied_index() < reference.applied_index();
        return if lags { view.theme.faint() } else { view.theme.lost().underlined() };
    }
    if let Some(entry) = node.store().get(key)
        && previous_applied_index(view, node).is_some_and(|index| entry.set_by > index)
        && let Some(term) = node.log().term_at(entry.set_by)
    {
        return style.patch(view.theme.solid(term));
    }
    style
}

/// If a server has just applied entries, the index before the first of them.
fn previous_applied_index(view: &View<'_>, node: NodeView<'_>) -> Option<Index> {
    let now = view.cluster.now().0;
    for event in view.simulation.feed().newest_first().take(HIGHLIGHT_EVENTS) {
        if event.tick.0 + HIGHLIGHT_TICKS <= now {
            break;
        }
        if event.node == Some(node.id())
            && let Fact::Node(Event::Commit { from, .. }) = event.fact
            && event.id > view.shows().events_after
        {
            return Some(from);
        }
    }
    None
}
