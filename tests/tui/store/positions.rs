//! Reads values back from their positions in random frames, and compares them with the servers' stores.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::chaos;
use granary::cluster::ClusterView;
use granary::ids::NodeId;
use granary::rng::{Purpose, SeededRng};
use granary::tui::cluster_panes::store;
use granary::tui::state::{Pane, Screen};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;
use std::collections::{BTreeMap, BTreeSet};

const KEYS: [&str; 9] =
    ["x", "y", "n", "Town", "balance", "temperature", "user:1000:mail", "名前", "k"];
const VALUES: [&str; 14] = [
    "1",
    "7",
    "42",
    "x",
    "monday",
    "New York",
    "1000000",
    "2500000",
    "18446744073709551615",
    "東京都",
    "大阪",
    "down",
    "https://example.org/docs/old/chapter/index.html",
    "https://example.org/docs/new/chapter/index.html",
];

/// The symbols of a row, one per column.
type Cells = Vec<String>;

pub fn cells(buffer: &Buffer, row: Rect) -> Cells {
    let mut is_covered = false;
    let cell = |position| {
        let symbol = if is_covered { "" } else { buffer[position].symbol() };
        is_covered = Span::raw(symbol).width() == 2;
        symbol.replace('~', "…")
    };
    row.positions().map(cell).collect()
}

fn text(cells: &[String]) -> String {
    cells.concat().trim().to_owned()
}

/// Whether a text is the real one, with an ellipsis for each part that is left out. A checksum is ignored.
pub fn abridges(shown: &str, real: &str) -> bool {
    let shown = shown.find("…(").map_or(shown, |at| &shown[..at + '…'.len_utf8()]);
    let Some((head, tail)) = shown.split_once('…') else { return shown == real };
    real.strip_prefix(head).is_some_and(|rest| {
        (1..=rest.len()).filter_map(|cut| rest.get(cut..)).any(|rest| abridges(tail, rest))
    })
}

/// Such a text differs from all others, but the reader cannot tell which one it is.
pub fn has_checksum(shown: &str) -> bool {
    shown.contains("…(")
}

/// The number in `+3 keys` or `+3`, or 0 if there is none.
fn hidden_count(text: &str) -> usize {
    let counter = text.rsplit_once('+').map(|(_, it)| it).filter(|it| !it.contains("value"));
    counter.map_or(0, |it| it.split([' ', ',', ')']).next().unwrap().parse().unwrap())
}

struct Reader<'a> {
    cluster: ClusterView<'a>,
    /// The store of each server that is up.
    stores: BTreeMap<u64, BTreeMap<&'a str, &'a str>>,
    /// The frame, for the message of a failure.
    screen: String,
}

impl<'a> Reader<'a> {
    fn new(cluster: ClusterView<'a>, buffer: &Buffer) -> Self {
        let utf8 = |bytes| str::from_utf8(bytes).unwrap();
        let stores = cluster.nodes().filter(|node| node.is_up()).map(|node| {
            (
                node.id().0,
                node.store().iter().map(|(key, it)| (utf8(key), utf8(&it.value))).collect(),
            )
        });
        let screen = buffer.area.rows().map(|row| cells(buffer, row).concat() + "\n").collect();
        Self { cluster, stores: stores.collect(), screen }
    }

    fn keys(&self) -> BTreeSet<&'a str> {
        self.stores.values().flat_map(BTreeMap::keys).copied().collect()
    }

    fn differs(&self, key: &str) -> bool {
        self.stores.values().map(|store| store.get(key)).collect::<BTreeSet<_>>().len() > 1
    }

    fn servers(&self, label: &str) -> Vec<u64> {
        if label == "all" {
            return self.cluster.nodes().map(|node| node.id().0).collect();
        }
        let number = |it: &str| it.parse::<u64>().expect(&self.screen);
        let runs = label.strip_prefix('s').expect(&self.screen).split(',');
        let ends = runs.map(|run| run.split_once('-').unwrap_or((run, run)));
        ends.flat_map(|(first, last)| number(first)..=number(last)).collect()
    }

    /// Finds the key of which these servers show these values.
    fn key_with(&self, name: &str, shown: &[(u64, String)]) -> &'a str {
        let holds = |key: &str, (server, text): &(u64, String)| match self
            .stores
            .get(server)
            .map(|it| it.get(key))
        {
            None => text.is_empty(),
            Some(None) => ["not set", "·", "."].contains(&text.as_str()),
            Some(Some(value)) => abridges(text.trim_matches('"'), value),
        };
        let looks_as_it_is = |key: &str, (server, text): &(u64, String)| {
            let value = |server| self.stores.get(server).and_then(|store| store.get(key));
            shown
                .iter()
                .all(|(other, other_text)| text != other_text || value(server) == value(other))
        };
        let is_meant = |key: &&str| {
            abridges(name, key) && shown.iter().all(|it| holds(key, it) && looks_as_it_is(key, it))
        };
        let key = self.keys().into_iter().filter(is_meant).max_by_key(|key| self.differs(key));
        key.unwrap_or_else(|| panic!("{name} {shown:?} in {:?}\n{}", self.stores, self.screen))
    }

    /// Checks the table, and returns the name of its form.
    fn table(&self, buffer: &Buffer, area: Rect) -> &'static str {
        let rows = area.rows().map(|row| cells(buffer, row));
        let rows: Vec<_> = rows
            .take_while(|row| !text(row).is_empty() && !text(row).contains(" Clients "))
            .collect();
        if self.keys().is_empty() || area.height < 3 {
            return "nothing";
        }
        let has_headings = rows.get(1).is_some_and(|row| text(row).starts_with("applied"));
        let keys = if has_headings { self.columns(&rows) } else { self.labelled_rows(&rows) };
        let note = text(&rows[if has_headings { 0 } else { rows.len() - 1 }]);
        assert_eq!(keys.len() + hidden_count(&note), self.keys().len(), "\n{}", self.screen);
        let names: BTreeSet<_> = keys.iter().map(|(name, _)| name).collect();
        assert_eq!(names.len(), keys.len(), "\n{}", self.screen);
        let differing_count = self.keys().iter().filter(|key| self.differs(key)).count();
        for (row, (name, shown)) in keys.iter().enumerate() {
            let key = self.key_with(name, shown);
            let is_in_order = self.differs(key) == (row < differing_count);
            assert!(is_in_order || has_checksum(name), "{key}\n{}", self.screen);
            let live_count =
                shown.iter().filter(|(server, _)| self.stores.contains_key(server)).count();
            assert!(live_count == self.stores.len() || note.contains("value"), "{}", self.screen);
        }
        match text(&rows[1]).split_whitespace().count() - 1 {
            _ if !has_headings => "rows",
            count if count == self.cluster.node_count() => "servers",
            _ => "groups",
        }
    }

    fn columns(&self, rows: &[Cells]) -> Vec<(String, Vec<(u64, String)>)> {
        let applied = &rows[1];
        let mut edges: Vec<_> =
            (2..applied.len()).filter(|x| applied[x - 1] == " " && applied[*x] != " ").collect();
        edges.push(applied.len());
        let mut keys: Vec<_> =
            rows[2..].iter().map(|row| (text(&row[1..edges[0]]), Vec::new())).collect();
        let mut previous_server = 0;
        for edge in edges.windows(2) {
            let cell = |row: &Cells| text(&row[edge[0]..edge[1]]);
            let servers = self.servers(&cell(&rows[0]));
            assert!(previous_server < servers[0], "\n{}", self.screen);
            previous_server = servers[0];
            self.check_applied(&servers, &cell(applied));
            for (row, (_, shown)) in rows[2..].iter().zip(&mut keys) {
                let has_gap = edge[1] == row.len() || row[edge[1] - 2..edge[1]] == [" ", " "];
                assert!(has_gap, "\n{}", self.screen);
                shown.extend(servers.iter().map(|server| (*server, cell(row))));
            }
        }
        keys
    }

    fn check_applied(&self, servers: &[u64], shown: &str) {
        let nodes = servers.iter().map(|id| self.cluster.node(NodeId(*id)).unwrap());
        let indexes: BTreeSet<_> =
            nodes.filter(|it| it.is_up()).map(|it| it.applied_index().0).collect();
        let expected = match indexes.first().zip(indexes.last()) {
            None => "x".to_owned(),
            Some((low, high)) if low == high => format!("#{low}"),
            Some((low, _)) => format!("#{low}+"),
        };
        assert_eq!(shown.replace('✗', "x").replace("down", "x"), expected, "\n{}", self.screen);
    }

    fn labelled_rows(&self, rows: &[Cells]) -> Vec<(String, Vec<(u64, String)>)> {
        let mut keys = Vec::new();
        for line in rows.iter().filter(|row| row[1] != "+").map(|row| row[1..].concat()) {
            let (name, rest) = line.split_once(' ').unwrap_or((&line, ""));
            if !name.is_empty() {
                keys.push((name.to_owned(), Vec::new()));
            }
            if let Some((label, value)) = rest.trim().split_once("  ") {
                let (_, shown) = keys.last_mut().unwrap();
                shown.extend(
                    self.servers(label).into_iter().map(|it| (it, value.trim().to_owned())),
                );
            }
        }
        if keys[0].0 == "applied" {
            for (server, shown) in keys.remove(0).1 {
                self.check_applied(&[server], &shown);
            }
        }
        keys
    }
}

pub fn pick<T: Copy>(rng: &mut SeededRng, items: &[T]) -> T {
    *items.iter().min_by_key(|_| rng.bits()).unwrap()
}

/// Checks a frame of a random size and view, and the pane alone at a random size. Returns the forms that they had.
pub fn check_frames(window: &mut TestWindow, rng: &mut SeededRng) -> [&'static str; 2] {
    window.size = (pick(rng, &[60, 80, 97, 100, 120, 120, 143, 200]), pick(rng, &[20, 24, 30, 40]));
    let view = pick(rng, &["plain", "plain", "table", "zoomed", "presenter"]);
    window.app.preferences.theme = Theme::new(Palette::Never, rng.percent(50));
    let ui = &mut window.app.ui;
    ui.show_stores(["table", "zoomed"].contains(&view));
    ui.display.set_screen(match view {
        "zoomed" => Screen::ZoomedPane,
        "presenter" => Screen::Presenter,
        _ => Screen::Panes,
    });
    let (area, frame) = (window.layout().inner(Pane::Store), window.frame());
    let reader = Reader::new(window.view(), &frame);
    assert!(reader.screen.matches(" Store ").count() <= 1, "{}", reader.screen);
    assert!(!area.is_empty(), "\n{}", reader.screen);
    let in_frame = reader.table(&frame, area);

    let area = Rect::new(0, 0, pick(rng, &[22, 28, 29, 38, 60]), pick(rng, &[3, 5, 8, 13]));
    let mut pane = Buffer::empty(area);
    (store::PANE.draw)(&window.app.view(), area, &mut pane);
    [in_frame, Reader::new(window.view(), &pane).table(&pane, area)]
}

#[test]
fn every_value_stands_at_the_servers_that_hold_it() {
    let mut counts = BTreeMap::<_, usize>::new();
    for seed in 0..36 {
        let rng = &mut SeededRng::new(seed, Purpose::Faults, 0, 0);
        let servers = seed % 9 + 1;
        let mut window = chaos(servers, seed);
        let values = &VALUES[..pick(rng, &[4, 8, 12, 14])];
        window.pass_ticks(25);
        for _ in 0..50 {
            let (key, value) = (pick(rng, &KEYS), pick(rng, values));
            window.line(&match rng.range(0..=11) {
                0 => format!("submit del \"{key}\""),
                1 if servers > 3 => format!("isolate s{}", rng.range(1..=servers)),
                2..=6 => format!("submit \"{key}\"=\"{value}\""),
                _ => "tick".to_owned(),
            });
            assert!(!window.app.ui.prompt.is_open(), "{}", window.shown());
            window.pass_ticks(pick(rng, &[1, 2, 2, 12]));
            for form in check_frames(&mut window, rng) {
                *counts.entry(form).or_default() += 1;
            }
        }
    }
    for form in ["servers", "groups", "rows"] {
        assert!(counts.get(form) > Some(&50), "{counts:?}");
    }
}
