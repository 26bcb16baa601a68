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
pub type Cells = Vec<String>;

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
    counter.map_or(0, |it| it.split([' ', ',', '≠', '!', ')']).next().unwrap().parse().unwrap())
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
            Some(None) => ["not set", "unset", "n/a", "·", "."].contains(&text.as_str()),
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
            Some((low, high)) => format!("#{low}-{high}"),
        };
        assert_eq!(shown.replace('✗', "x"), expected, "\n{}", self.screen);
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

    /// The running servers with equal stores, in the order of their first servers.
    fn groups(&self) -> Vec<Vec<u64>> {
        let mut groups = BTreeMap::<_, Vec<u64>>::new();
        for (server, store) in &self.stores {
            groups.entry(store).or_default().push(*server);
        }
        let mut groups: Vec<_> = groups.into_values().collect();
        groups.sort();
        groups
    }

    /// Checks the band, if the frame has one below the logs, and says how many groups there are.
    fn band(&self, buffer: &Buffer) -> Option<&'static str> {
        let rows: Vec<_> = buffer.area.rows().map(|row| cells(buffer, row)).collect();
        let mut below_titles = rows.iter().enumerate().skip(2);
        let (top, x) = below_titles.find_map(|(y, row)| {
            Some((y, row.windows(7).position(|it| it.concat() == " Store ")?))
        })?;
        let title = text(&rows[top][x + 7..]).replace('─', "-");
        let lines = rows[top + 1..=top + 2].iter().map(|row| &row[x..]);
        let lines: Vec<_> = lines.filter(|line| !text(line).is_empty()).collect();
        let groups = self.groups();
        if groups.is_empty() {
            assert!(text(lines[0]).contains("down has no store"), "\n{}", self.screen);
            return Some("nothing");
        }
        // One group continues in the second row.
        let (lines, continuation) = lines.split_at(lines.len().min(groups.len()));
        let label = |line: &[String]| text(line).split("  ").next().unwrap().to_owned();
        let all = format!("all {}", self.cluster.node_count());
        let shown: Vec<_> =
            lines.iter().map(|it| self.servers(&label(it).replace(&all, "all"))).collect();
        assert!(
            shown.is_sorted() && shown.iter().all(|it| groups.contains(it)),
            "\n{}",
            self.screen
        );
        assert_eq!(shown.len(), groups.len().min(2), "\n{}", self.screen);
        let applied = |group: &Vec<u64>| {
            group.iter().map(|id| self.cluster.node(NodeId(*id)).unwrap().applied_index()).max()
        };
        let extremes = |groups: &[Vec<u64>]| {
            (groups.iter().map(applied).min(), groups.iter().map(applied).max())
        };
        assert_eq!(extremes(&shown), extremes(&groups), "\n{}", self.screen);

        let mut names = self.band_keys(lines, &shown);
        names.extend(self.band_keys(continuation, &shown));
        let distinct_names: BTreeSet<_> = names.iter().map(|(name, _)| name).collect();
        assert_eq!(distinct_names.len(), names.len(), "\n{}", self.screen);
        let shown_keys: Vec<_> = names.iter().map(|(_, key)| *key).collect();
        let has_free_row = lines.len() + continuation.len() < 2;
        assert!(!has_free_row || shown_keys.len() == self.keys().len(), "\n{}", self.screen);
        self.check_band_title(&title, &shown_keys, groups.len());
        Some(["one group", "two groups", "more groups"][groups.len().min(3) - 1])
    }

    /// Checks the values in the band's rows, and returns their keys, each with its name on the screen.
    fn band_keys(&self, lines: &[&[String]], groups: &[Vec<u64>]) -> Vec<(String, &'a str)> {
        let mut columns = BTreeMap::<usize, (String, Vec<(u64, String)>)>::new();
        let mut row_count = 0;
        for (line, group) in lines.iter().zip(groups) {
            let is_empty = text(line).ends_with("  empty");
            assert_eq!(is_empty, self.stores[&group[0]].is_empty(), "\n{}", self.screen);
            row_count += usize::from(!is_empty);
            let is_start = |x: &usize| line[x - 2..*x] == [" ", " "] && line[*x] != " ";
            for x in (2..line.len()).filter(is_start).filter(|_| !is_empty) {
                let cell = text(&line[x..]);
                let cell = cell.split("  ").next().unwrap();
                let missing = || (cell.strip_prefix("no ").expect(&self.screen), "not set");
                let (name, value) = cell.split_once('=').unwrap_or_else(missing);
                let column = columns.entry(x).or_insert((name.to_owned(), Vec::new()));
                assert_eq!(column.0, name, "\n{}", self.screen);
                column.1.push((group[0], value.to_owned()));
            }
        }
        assert!(columns.values().all(|it| it.1.len() == row_count), "\n{}", self.screen);
        let keys: Vec<_> = columns
            .values()
            .map(|(name, shown)| (name.clone(), self.key_with(name, shown)))
            .collect();
        let identified = keys.iter().filter(|(name, _)| !has_checksum(name));
        assert!(identified.map(|(_, key)| key).is_sorted(), "\n{}", self.screen);
        keys
    }

    fn check_band_title(&self, title: &str, shown_keys: &[&str], group_count: usize) {
        let keys = self.keys();
        let differing_count = keys.iter().filter(|key| self.differs(key)).count();
        let hidden_count = keys.len() - shown_keys.len();
        assert!(keys.is_empty() || !shown_keys.is_empty(), "\n{}", self.screen);
        assert!(
            differing_count == 0 || shown_keys.iter().any(|key| self.differs(key)),
            "\n{}",
            self.screen
        );
        assert_eq!(title.contains("[K]"), hidden_count > 0 || group_count > 2, "\n{}", self.screen);
        let mut down = Vec::new();
        for part in title.trim_matches(['-', ' ']).split(", ").filter(|part| !part.is_empty()) {
            let (first, rest) = part.split_once(' ').expect(&self.screen);
            let expected = match rest {
                "down" => {
                    down = self.servers(first);
                    continue;
                }
                "[K]" => {
                    assert_eq!(group_count.max(2), 2, "\n{}", self.screen);
                    continue;
                }
                "key" | "keys" => keys.len(),
                _ if rest.contains("differ") => differing_count,
                _ if rest.starts_with("group") => group_count - 2,
                _ => hidden_count,
            };
            assert_eq!(first.parse(), Ok(expected), "{part}\n{}", self.screen);
        }
        let real = self.cluster.nodes().filter(|node| !node.is_up()).map(|node| node.id().0);
        assert_eq!(down, real.collect::<Vec<_>>(), "\n{}", self.screen);
    }

    /// Checks the strip, which starts at the last vertical line in the row of headings.
    fn strip(&self, buffer: &Buffer) -> &'static str {
        let rows: Vec<_> = buffer.area.rows().map(|row| cells(buffer, row)).collect();
        let top = rows.iter().position(|row| text(row).starts_with("role")).expect(&self.screen);
        let Some(edge) = rows[top].iter().rposition(|it| it == "│" || it == "|") else {
            // On the projector, a long text covers the band.
            assert!(!self.screen.contains(" Servers "), "\n{}", self.screen);
            return "covered";
        };
        let heading = text(&rows[top][edge + 1..]);
        let reference = self
            .stores
            .keys()
            .rev()
            .max_by_key(|id| self.cluster.node(NodeId(**id)).unwrap().applied_index());
        let mut strip_rows = rows[top..].iter().take_while(|row| row[edge] == rows[top][edge]);
        let has_pairs = strip_rows.any(|row| text(&row[edge..]).contains('='));
        let mut columns = BTreeMap::<String, Vec<_>>::new();
        for (&server, store) in &self.stores {
            let row = rows[top..]
                .iter()
                .find(|row| text(&row[1..3]) == format!("s{server}"))
                .expect(&self.screen);
            let mut line = text(&row[edge + 1..]);
            // The words for a missing key can take the column of the mark, and then only the underline is left.
            let is_full =
                line.ends_with(": not set") && row[edge + 1].starts_with(char::is_alphanumeric);
            if is_full {
                assert_eq!(row[row.len() - 1], "t", "\n{}", self.screen);
            } else {
                let differs = *store != self.stores[reference.unwrap()];
                assert_eq!(row[edge + 1] != " ", differs, "\n{}", self.screen);
                line = text(&row[edge + 2..]);
            }
            assert_eq!(line == "empty", store.is_empty(), "\n{}", self.screen);
            let mut read = |name: &str, value: &str| {
                let value = value.replace("New_", "New ").replace("not_set", "not set");
                columns.entry(name.to_owned()).or_default().push((server, value));
            };
            if line.contains('=') || line.contains(": ") {
                let mut line = line.replace("New ", "New_").replace(", ", "=not_set ");
                line = line.replace(": not set", "=not_set").replace(": unset", "=not_set");
                for word in line.split_whitespace().filter(|word| !["·", "."].contains(word)) {
                    let (name, value) = word.split_once('=').expect(&self.screen);
                    read(name, value);
                }
            } else if !store.is_empty() && !has_pairs {
                read(heading.split(' ').next().unwrap(), &line);
            }
        }
        let shown_keys: BTreeSet<_> =
            columns.iter().map(|(name, shown)| self.key_with(name, shown)).collect();
        assert_eq!(columns.len() + hidden_count(&heading), self.keys().len(), "\n{}", self.screen);
        let hides_difference = self.keys().difference(&shown_keys).any(|key| self.differs(key));
        assert!(
            !hides_difference || shown_keys.iter().all(|key| self.differs(key)),
            "{}",
            self.screen
        );
        let admits_difference =
            heading.contains('+') && (heading.contains("differ") || heading.contains(['≠', '!']));
        assert_eq!(admits_difference, hides_difference, "\n{}", self.screen);
        if shown_keys.is_empty() { "nothing" } else { "strip" }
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
    let in_frame = if view == "presenter" || area.is_empty() {
        reader.band(&frame).unwrap_or_else(|| reader.strip(&frame))
    } else {
        reader.table(&frame, area)
    };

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
    for form in ["servers", "groups", "rows", "strip"] {
        assert!(counts.get(form) > Some(&50), "{counts:?}");
    }
    assert!(counts.get("covered") < Some(&20), "{counts:?}");
    for form in ["one group", "two groups", "more groups"] {
        assert!(counts.get(form) > Some(&30), "{counts:?}");
    }
}
