//! Keys and values that differ only in one place must look different in every pane.

use super::positions::{abridges, cells, check_frames, has_checksum, pick};
use super::{pane_text, store_lines};
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::cluster::ClusterView;
use granary::command::Command;
use granary::log::wire::decode_command;
use granary::rng::{Purpose, SeededRng};
use granary::tui::cluster_panes::logs::placed_rows;
use granary::tui::state::Pane;
use granary::tui::toolkit::pen::wipe;
use granary::tui::toolkit::picture::placed::PlacedEntry;
use std::collections::{BTreeMap, BTreeSet};

const STEMS: [&str; 8] = [
    "user:1001:email",
    "shipping_address_city",
    "Frankfurt_am_Main_Germany",
    "東京都千代田区丸の内一丁目九番",
    "https://example.org/docs/2024/chapter/one/section/two/paragraph/three/index.html",
    "zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz",
    "18446744073709551615",
    "temperature",
];
const SIZES: [(u16, u16); 7] =
    [(60, 20), (80, 24), (80, 24), (100, 40), (120, 30), (143, 36), (200, 50)];
/// The keys that open a view, and those that close it.
const VIEWS: [(&str, &str); 6] =
    [("", ""), ("", ""), ("V", "V"), ("K", "K"), ("Right Left Left", "Esc"), ("z", "z")];

/// A text, and others that differ from it only at its start, in its middle, at its end, or in length.
fn family(stem: &str) -> Vec<String> {
    let characters: Vec<_> = stem.chars().collect();
    let last = characters.len() - 1;
    let changed_at = |position: usize| {
        let mut changed = characters.clone();
        changed[position] = match changed[position] {
            '0'..='9' => '8',
            '!'..='~' => 'Q',
            _ => '犬',
        };
        changed.into_iter().collect()
    };
    let mut texts = Vec::from([0, last / 2, last * 2 / 3, last].map(changed_at));
    texts.extend([stem.to_owned(), format!("{stem}{}", characters[last])]);
    texts
}

/// Every shortened text on the screen fits only one of the texts that were sent, unless it ends in a checksum. Returns how
/// many there are.
#[track_caller]
fn check_shortened_texts(screen: &str, sent: &BTreeSet<String>) -> usize {
    assert!(!screen.contains("=… ") && !screen.contains("……"), "\n{screen}");
    let words =
        screen.split(|it: char| it.is_whitespace() || it == MARK || "=,│|✓!«»\"".contains(it));
    // A single letter is the end of a line that was cut.
    let shortened = words.filter(|word| word.contains('…') && word.chars().count() > 2);
    let check = |word: &str| {
        let meanings: Vec<_> = sent.iter().filter(|text| abridges(word, text)).collect();
        assert!(meanings.len() < 2 || has_checksum(word), "{word} is {meanings:?}\n{screen}");
    };
    shortened.map(check).count()
}

/// Each key and value in the entries of the rows is the real one, and no other looks the same. Returns how many entries
/// have them.
#[track_caller]
fn check_commands(entries: &[PlacedEntry], cluster: ClusterView<'_>, screen: &str) -> usize {
    let (mut meanings, mut count) = (BTreeMap::new(), 0);
    for placed in entries {
        let Some((shown_key, shown_value)) = placed.text.split_once('=') else { continue };
        let log = cluster.node(placed.server).expect(screen).log();
        let entry = log.entry(*placed.indexes.end()).expect(screen);
        let Ok(Command::Set { key, value }) = decode_command(entry.payload.as_bytes()) else {
            panic!("{placed:?}\n{screen}");
        };
        for (shown, real) in [(shown_key, key), (shown_value, value)] {
            assert!(abridges(shown, str::from_utf8(real).unwrap()), "{placed:?}\n{screen}");
            assert_eq!(*meanings.entry(shown).or_insert(real), real, "{placed:?}\n{screen}");
        }
        count += 1;
    }
    count
}

#[test]
fn random_frames_tell_lookalikes_apart() {
    let (mut shortened_count, mut command_count) = (0, 0);
    for seed in 0..short_or_long(18, 180) {
        let rng = &mut SeededRng::new(seed, Purpose::Faults, 0, 0);
        let servers = 1 + seed % 9;
        let start = if rng.percent(50) { after } else { pipelined_after };
        let mut window = start(servers, "elect s1; settle").without_colors();
        window.line(&format!("repeat {}: submit n=$i", pick(rng, &[1, 9, 20, 120]))).line("settle");
        let [keys, values] = [(); 2].map(|()| family(pick(rng, &STEMS)));
        let mut sent = BTreeSet::new();
        for _ in 0..40 {
            let server = rng.range(1..=servers);
            let line = match rng.range(0..=19) {
                0 => format!("isolate s{server}"),
                1 => "cut *->leader".to_owned(),
                2 | 3 => "heal; restart all; tick 2".to_owned(),
                4 => format!("elect s{server}; tick 3"),
                5 => format!("crash s{server}"),
                6 => format!("snapshot s{server}"),
                7..=9 => "tick 3".to_owned(),
                _ => {
                    let [key, value] =
                        [&keys, &values].map(|it| &it[pick(rng, &[0, 1, 2, 3, 4, 5])]);
                    sent.extend([key.clone(), value.clone()]);
                    format!("submit \"{key}\"=\"{value}\"; tick {}", rng.range(1..=2))
                }
            };
            // The prompt stays open if the statement is impossible now.
            if window.line(&line).app.ui.prompt.is_open() {
                window.keys("Esc");
            }
            window.size = pick(rng, &SIZES);
            let (open, close) = pick(rng, &VIEWS);
            window.keys(open).app.ui.status.clear();
            let (layout, mut frame) = (window.layout(), window.frame());
            // A sentence that is cut off at the end of its pane may end anywhere.
            if !window.app.ui.display.presents() {
                wipe(layout.inner(Pane::Now), &mut frame);
            }
            // The Server pane wraps a long value, and a part of it may fit other values too.
            let server_pane = layout.inner(Pane::Server);
            for row in server_pane.rows() {
                let line = cells(&frame, row);
                if line[line.len() - 3..].concat().trim().len() > 1 {
                    wipe(row, &mut frame);
                }
            }
            let screen: String =
                frame.area.rows().map(|row| cells(&frame, row).concat() + "\n").collect();
            let rows = placed_rows(&window.app.view(), &layout).unwrap_or_default();
            command_count += check_commands(&rows.entries, window.view(), &screen);
            shortened_count += check_shortened_texts(&screen, &sent);
            window.keys(close);
        }
    }
    let counts = [shortened_count, command_count];
    assert!(shortened_count > 3000 && command_count > 1000, "{counts:?}");
}

#[test]
fn lookalikes_stand_at_the_servers_that_hold_them() {
    for seed in 0..short_or_long(16, 160) {
        let rng = &mut SeededRng::new(seed, Purpose::Faults, 0, 0);
        let servers = 2 + seed % 8;
        let mut window = after(servers, "set election off; elect s1; settle");
        let [keys, values] = [(); 2].map(|()| family(pick(rng, &STEMS)));
        for _ in 0..16 {
            let [key, value] = [&keys, &values].map(|it| &it[pick(rng, &[0, 1, 2, 3, 4, 5])]);
            let fault = format!("heal; isolate s{}", rng.range(2..=servers));
            window.line(if servers > 2 && rng.percent(40) { &fault } else { "tick" });
            window.line(&format!("submit \"{key}\"=\"{value}\"; tick {}", rng.range(2..=5)));
            check_frames(&mut window, rng);
        }
    }
}

/// Two writes whose values differ only in the middle, each on its own side of a partition.
fn with_two_sides() -> TestWindow {
    let write = |server, name| {
        let padding = "lorem_ipsum_dolor_sit_amet_".repeat(3);
        format!("submit s{server} text={padding}{name}_{padding}; settle")
    };
    let mut window = after(5, "elect s1; settle; split 12|345");
    window.line(&write(1, "ADA")).line("elect s3; settle").line(&write(3, "BOB"));
    window
}

#[test]
fn two_users_keys_are_told_apart_in_the_store_and_on_the_projector() {
    for keys in ["", "V"] {
        let mut window = after(3, "elect s1; settle");
        for number in [1001, 1002] {
            window
                .line(&format!("submit \"user:{number}:email\"=\"somebody.{number}@example.org\""));
        }
        let rows = pane_text(window.line("settle").keys(keys), Pane::Store);
        assert!(rows.contains("user:1001") && rows.contains("user:1002"), "{rows}");
    }
}

#[test]
fn the_details_and_the_clients_show_where_two_values_differ() {
    for (width, height) in [(80, 24), (120, 30)] {
        let mut window = with_two_sides().sized(width, height);
        let column = window.keys("K").reading_column();
        let (_, clients) = column.split_once("Clients").expect(&column);
        assert!(clients.contains("ADA") && clients.contains("BOB"), "{}", window.shown());
    }
    let mut window = with_two_sides().sized(80, 60);
    let details = window.keys("1 Right Left Enter").reading_column().replace(' ', "");
    assert!(details.contains("ADA"), "{}", window.shown());
}

#[test]
fn the_comparison_of_branches_shows_where_two_values_differ() {
    let mut window = after(3, "elect s1; settle").sized(160, 50);
    window.line("submit city=Frankfurt_am_Main_Germany; tick 5").keys("u u");
    window.line("submit city=Frankfurt_am_Main_Hessen; tick 5").keys("B Up c");
    let column = window.reading_column();
    assert!(column.contains("Hessen here, city=") && column.contains("Germany there"), "{column}");
}

#[test]
fn huge_values_that_differ_in_the_middle_get_different_checksums() {
    let padding = "x".repeat(1500);
    let mut window = after(3, "elect s1; settle");
    for (key, middle) in [('a', 1), ('b', 2), ('c', 1)] {
        window.line(&format!("submit {key}={padding}{middle}{padding}; settle"));
    }
    let rows = pane_text(&mut window, Pane::Store);
    let checksums: Vec<_> = rows.split("…(").skip(1).map(|it| &it[..2]).collect();
    assert!(matches!(checksums[..], [a, b, c] if a == c && a != b), "{rows}");
}

#[test]
fn a_space_at_the_end_of_a_value_is_visible() {
    let mut window = after(3, "elect s1; settle; submit a=\"x\" b=\"x \"; settle");
    assert_eq!(store_lines(&mut window)[3..], ["a x x x", r#"b "x " "x " "x ""#]);
}
