//! The store as a band of three rows: a title, and a row of `key=value` for each of two groups of servers with equal
//! stores. A single group has both rows. The title says what is left out. The [`table`](super::table) has everything.

use super::values::{Pair, group_name, value_style};
use super::{equal_stores, key_counts, no_store_note};
use crate::raft::ids::NodeSet;
use crate::sim::cluster::NodeView;
use crate::tui::state::Pane;
use crate::tui::state::layout::Layout;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::store_keys::{Exclusion, Keys, keys_by_importance};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, words};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::StoreBand,
    name: "Store",
    draw_with_heading: Some(|view, _, area, _, buffer| draw(view, area, buffer)),
    keys_at,
    stays_at_questions: true,
    ..PANE_DEFAULTS
};

/// The width of `s1,2,4,5`. The keys stay in their columns while the followers lag behind the leader, unless
/// that would hide a key.
const NAME_WIDTH_MIN: u16 = 8;
const GAP: u16 = 2;
/// The width of `x=1`.
const PAIR_WIDTH_MIN: u16 = 3;
/// A pair of up to this width is never shortened for the sake of other keys.
const UNSHORTENED_WIDTH_MAX: u16 = 22;
/// A row is full once this many keys have not fitted into it.
const SKIPPED_KEYS_MAX: usize = 8;
/// The rows below the title.
const ROW_COUNT: usize = 2;

fn pair_text(pair: &Pair<'_>, node: NodeView<'_>) -> String {
    match pair.values.text_of(node.id()) {
        Some(value) => format!("{}={value}", pair.name),
        None => format!("no {}", pair.name),
    }
}

fn pair_width(pair: &Pair<'_>, groups: &[Group<'_>]) -> u16 {
    groups.iter().map(|group| columns(&pair_text(pair, group.first))).max().unwrap_or(0)
}

/// The pairs in each of a group's rows.
type Lines<'a> = Vec<Vec<Pair<'a>>>;

/// Makes the pair for a key, given the free width in a row.
type MakePair<'f, 'a> = &'f dyn Fn(&'a [u8], u16) -> Pair<'a>;

fn pair_count(lines: &Lines<'_>) -> usize {
    lines.iter().map(Vec::len).sum()
}

/// Running servers whose stores are equal.
struct Group<'a> {
    name: String,
    first: NodeView<'a>,
}

/// Draws the band with its title.
pub(crate) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let stores = equal_stores(view);
    let groups = shown_groups(view, &stores);
    let keys = Keys::of(view);
    let candidates = keys.as_ref().map_or_else(Vec::new, |keys| keys_by_importance(view, keys));
    let layout = |name_width_min| {
        let left =
            1 + groups.iter().map(|it| columns(&it.name)).fold(name_width_min, u16::max) + GAP;
        (left, shown_pairs(view, &candidates, &groups, area.width.saturating_sub(left)))
    };
    let (left, lines) =
        std::cmp::max_by_key(layout(0), layout(NAME_WIDTH_MIN), |(_, lines)| pair_count(lines));
    let hidden_key_count = keys.as_ref().map_or(0, Keys::count) - pair_count(&lines);
    let hidden = hidden_notes(view, hidden_key_count, stores.len() - groups.len());
    let title = title(view, keys.as_ref(), &hidden, area.width);
    Heading::counting(theme, title).draw(PANE.name, false, theme, area, buffer);

    if groups.is_empty() {
        Pen::on(buffer, area, 1, theme).skip(1).text(no_store_note(view), theme.faint());
    }
    for (top, group) in (1..).zip(&groups) {
        let mut pen = Pen::on(buffer, area, top, theme);
        pen.skip(1).text(&group.name, theme.loud().bold()).go_to(left);
        let key_count = group.first.store().iter().len();
        if key_count == 0 {
            pen.text("empty", theme.label());
        } else if pair_count(&lines) == 0 {
            pen.text(&words::count(key_count as u64, "key", "keys"), theme.label());
        } else {
            for (y, pairs) in (top..).zip(&lines) {
                draw_pairs(
                    view,
                    pairs,
                    group,
                    &groups,
                    Pen::on(buffer, area, y, theme).go_to(left),
                );
            }
        }
    }
}

/// A click on the band opens the table, unless the list of messages covers that cell.
fn keys_at(view: &View<'_>, layout: &Layout, position: Position) -> Option<Vec<Key>> {
    let is_in_list = view.list_beside_ring(layout).is_some_and(|list| list.contains(position));
    (!is_in_list).then(|| vec![view.keymap.key(BindingId::Stores)])
}

fn draw_pairs(
    view: &View<'_>,
    pairs: &[Pair<'_>],
    group: &Group<'_>,
    groups: &[Group<'_>],
    pen: &mut Pen<'_>,
) {
    for pair in pairs {
        let next_x = pen.column() + pair_width(pair, groups) + GAP;
        let text = pair_text(pair, group.first);
        // A highlight in only one of two rows would look like a difference.
        let is_same = groups.len() > 1 && groups.iter().all(|it| pair_text(pair, it.first) == text);
        let style = if is_same {
            view.theme.text()
        } else {
            value_style(view, group.first, pair.values.key)
        };
        pen.text(&text, style).go_to(next_x);
    }
}

/// The groups that have applied most and least, in the order of their first servers.
fn shown_groups<'a>(view: &View<'a>, stores: &[NodeSet]) -> Vec<Group<'a>> {
    let nodes = |servers: NodeSet| servers.iter().filter_map(|id| view.cluster.node(id));
    let mut stores = stores.to_vec();
    stores.sort_by_key(|servers| nodes(*servers).map(NodeView::applied_index).max());
    if stores.len() > ROW_COUNT {
        stores.drain(1..stores.len() - 1);
    }
    stores.sort_by_key(|servers| servers.iter().next());
    let group = |servers: NodeSet| {
        let is_all = servers.len() > 1 && servers.len() == view.cluster.node_count();
        let name =
            if is_all { format!("all {}", servers.len()) } else { group_name(view, servers) };
        Some(Group { name, first: nodes(servers).next()? })
    };
    stores.into_iter().filter_map(group).collect()
}

/// The pairs that fit into rows of `width`, each row in alphabetical order. Unless all keys fit
/// whole, a long pair gets half a row, and a key that is left over gets the remaining columns.
fn shown_pairs<'a>(
    view: &View<'a>,
    keys: &[&'a [u8]],
    groups: &[Group<'a>],
    width: u16,
) -> Lines<'a> {
    let fill = |passes: &[MakePair<'_, 'a>]| {
        let mut lines: Lines<'a> =
            (0..ROW_COUNT / groups.len().max(1)).map(|_| Vec::new()).collect();
        let mut hidden = keys.to_vec();
        for make_pair in passes {
            for line in &mut lines {
                let used: u16 = line.iter().map(|pair| pair_width(pair, groups) + GAP).sum();
                let mut free = width.saturating_sub(used);
                let mut position = 0;
                while free >= PAIR_WIDTH_MIN && position < hidden.len().min(SKIPPED_KEYS_MAX) {
                    let pair = make_pair(hidden[position], free);
                    if let Some(rest) = free.checked_sub(pair_width(&pair, groups)) {
                        free = rest.saturating_sub(GAP);
                        line.push(pair);
                        hidden.remove(position);
                    } else {
                        position += 1;
                    }
                }
            }
        }
        lines
    };
    let whole = |key, _| Pair::new(view, key, width);
    let halved = |key, free| {
        let pair = whole(key, free);
        let is_long = pair_width(&pair, groups) > UNSHORTENED_WIDTH_MAX;
        if is_long { Pair::new(view, key, width.saturating_sub(GAP) / 2) } else { pair }
    };
    let squeezed = |key, free| Pair::new(view, key, free);
    let mut lines = fill(&[&whole]);
    if pair_count(&lines) < keys.len() {
        lines = fill(&[&halved, &squeezed]);
    }
    for line in &mut lines {
        line.sort_unstable_by_key(|pair| pair.values.key);
    }
    lines
}

/// Says what is left out, and which key shows it, longest wording first. Empty if nothing is left out.
fn hidden_notes(view: &View<'_>, key_count: usize, group_count: usize) -> Vec<String> {
    let groups = words::count(group_count as u64, "group", "groups");
    let hidden = match (key_count, group_count) {
        (0, 0) => return Vec::new(),
        (_, 0) => key_count.to_string(),
        (0, _) => groups.clone(),
        _ => format!("{} and {groups}", words::count(key_count as u64, "key", "keys")),
    };
    if !view.ui.display.medium().has_keys() {
        return vec![format!("{hidden} hidden"), "some hidden".to_owned()];
    }
    let key = view.keymap.key_name(BindingId::Stores);
    let brief = if group_count > 0 { format!("+{groups}") } else { "more".to_owned() };
    vec![format!("{hidden} hidden [{key}]"), format!("{brief} [{key}]")]
}

/// Counts the keys and their differences, names the servers that are left out, and ends with one of the `hidden` notes.
fn title(view: &View<'_>, keys: Option<&Keys<'_>>, hidden: &[String], width: u16) -> String {
    let excluded =
        view.seen_nodes().filter_map(|node| Some((Exclusion::of(view, node)?, node.id())));
    let note = |(exclusion, servers): (Exclusion, _)| {
        format!("{} {}", group_name(view, servers), exclusion.word())
    };
    let excluded: Vec<_> = words::group_servers(excluded).into_iter().map(note).collect();
    let counts = key_counts(view, keys);
    let mut wordings = Vec::new();
    let [long, short] = [counts.first(), counts.last()];
    for (counts, excluded) in
        [(long, &excluded[..]), (short, &excluded), (None, &excluded), (None, &[])]
    {
        for hidden in [hidden.first(), hidden.last()] {
            let parts = counts.into_iter().chain(excluded).chain(hidden);
            wordings.push(parts.map(String::as_str).collect::<Vec<_>>().join(", "));
        }
    }
    words::first_that_fits(wordings, width.saturating_sub(columns("─ Store ─  ─")))
}
