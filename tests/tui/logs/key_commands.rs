//! In free play, the logs show the newest write at every length, or the first command on each side of a conflict.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::store::band::band;

const SIZES: [(u16, u16); 4] = [(80, 24), (120, 30), (120, 40), (200, 50)];

/// A command of `width` characters, at least 4, that differs from those with other numbers below 100.
fn command(key: char, number: usize, width: usize) -> String {
    format!("{}={number:02}", key.to_string().repeat(width - 3))
}

fn with_leader(servers: usize, has_no_ops: bool) -> TestWindow {
    let no_ops = if has_no_ops { "on" } else { "off" };
    after(servers as u64, &format!("set election off; set noop {no_ops}; elect s1; settle"))
}

/// The entries of a server's log as they are drawn, without the store.
fn log_of(screen: &str, server: usize) -> String {
    let is_row = |line: &&str| line.chars().skip(1).take(3).eq(format!("s{server} ").chars());
    let mut lines = screen.lines().skip(2).skip_while(|line| !is_row(line));
    let row = [lines.next(), lines.next().filter(|line| line.starts_with("   "))];
    let entries = |line: &str| {
        let from_first = line.chars().skip_while(|it| !"…▏!".contains(*it));
        from_first.take_while(|it| *it != '│').collect::<String>()
    };
    row.into_iter().flatten().map(entries).collect()
}

/// The screen at every size, in the usual view and on the projector.
fn screens(window: &mut TestWindow) -> Vec<String> {
    let mut screens = Vec::new();
    for _ in 0..2 {
        for size in SIZES {
            window.size = size;
            screens.push(window.keep_overview().shown());
        }
        window.keys("V");
    }
    screens
}

#[test]
fn the_newest_write_is_readable_at_every_length() {
    for (servers, width, has_no_ops) in [(5, 12, true), (3, 4, false), (9, 9, true)] {
        let mut window = with_leader(servers, has_no_ops);
        for number in 1..=60 {
            let write = command('k', number, width);
            window.line(&format!("submit {write}; settle"));
            // A no-op follows some writes, and the terms reach two digits.
            if number % 5 == 0 {
                window.line(&format!("elect s{}; settle", 1 + number % 2));
            }
            for screen in screens(&mut window) {
                let log = log_of(&screen, 1);
                assert!(log.contains(&write), "{write}:\n{screen}");
                // The logs fold from the left, so a no-op may take the room of an older write, but not of a newer one.
                let hidden_no_ops = number / 5 + 1 - log.matches("no-op").count();
                let mut newer_writes = 5 * hidden_no_ops + 1..=number;
                let has_newer = newer_writes.all(|it| log.contains(&command('k', it, width)));
                assert!(has_newer, "a no-op displaces a newer write:\n{screen}");
            }
        }
    }
}

#[test]
fn in_a_play_with_pages_a_no_op_gets_its_width_last() {
    let mut compact_count = 0;
    for (count, width) in (1..=5).flat_map(|count| [4, 6, 9, 12].map(|width| (count, width))) {
        let writes: Vec<_> = (1..=count).map(|number| command('k', number, width)).collect();
        // Each write follows the no-op of its own term.
        let term = |(server, write)| format!("elect s{server}; settle; submit {write}; settle\n");
        let terms: String = [1, 2].into_iter().cycle().zip(&writes).map(term).collect();
        let play = format!("cluster 3\nset election off\n{terms}note \"Done.\"");
        let mut window = TestWindow::playing(&play);
        for size in SIZES {
            window.size = size;
            let screen = window.press_until("n", |it| it.shown().contains("Done.")).shown();
            let log = log_of(&screen, 1);
            let has_all = writes.iter().all(|write| log.contains(write));
            assert!(has_all || !log.contains("no-op"), "a no-op comes last:\n{screen}");
            compact_count += usize::from(!has_all);
        }
    }
    assert!(compact_count > 5, "only {compact_count} logs were short of room");
}

#[test]
fn the_first_command_on_each_side_of_a_conflict_is_readable_at_every_length() {
    // The writes on each side, and the elections that the majority holds before it writes.
    let shapes = [(1, 1, 1), (3, 3, 1), (1, 9, 1), (12, 2, 1), (1, 1, 2), (4, 3, 3)];
    for agreed in 0..=60 {
        for variant in (agreed..).take(short_or_long(2, 30)) {
            let (stale_count, new_count, elections) = shapes[variant % shapes.len()];
            let servers = 3 + variant % 7;
            let width = [12, 4, 12, 8, 11][variant % 5];
            let mut window = with_leader(servers, variant % 11 > 2);
            let write = |window: &mut TestWindow, server, key, count| {
                for number in 0..count {
                    window.line(&format!("submit s{server} {}", command(key, number, width)));
                }
                window.line("settle");
            };
            write(&mut window, 1, 'a', agreed);
            write(window.line("isolate s1"), 1, 'o', stale_count);
            for earlier in (0..elections).rev() {
                window.line(&format!("elect s{}; settle", 2 + earlier % 2));
            }
            write(&mut window, 2, 'n', new_count);
            for screen in screens(&mut window) {
                let stale_log = log_of(&screen, 1);
                assert!(stale_log.contains(&command('o', 0, width)), "\n{screen}");
                assert!(log_of(&screen, 2).contains(&command('n', 0, width)), "\n{screen}");
                // Beside the store's strip, two long commands may leave no room for the last agreed entry.
                let has_strip = servers > 7 && screen.lines().count() <= 24;
                let is_full = has_strip && (width == 12 || (width == 11 && elections > 1));
                assert!(agreed == 0 || is_full || stale_log.contains("1✓"), "\n{screen}");
            }
            write(window.line("heal; tick 6"), 2, 'z', 1);
            for screen in screens(&mut window) {
                assert!(log_of(&screen, 2).contains(&command('z', 0, width)), "\n{screen}");
            }
        }
    }
}

#[test]
fn no_more_is_folded_than_the_newest_writes_need() {
    let mut window = with_leader(5, true);
    window.line("repeat 8: submit room=10$i").line("settle").misses("hidden");
    window.sees("│▏1✓ … ▏1✓ room=106 ▏1✓ room=107 ▏1✓ room=108");
}

#[test]
fn the_newest_write_is_readable_on_either_side_of_a_conflict() {
    let mut window = with_leader(5, true).sized(120, 30);
    window.line("isolate s1; elect s2; settle");
    for number in 0..30 {
        let server = if number % 3 == 0 { 1 } else { 2 };
        let write = command('k', number, 12);
        let screen = window.line(&format!("submit s{server} {write}; settle")).shown();
        assert!(log_of(&screen, server).contains(&write), "{write}:\n{screen}");
    }
}

#[test]
fn the_projector_shows_both_values_and_both_clients_of_a_partition() {
    for agreed in [1, 3, 7, 10, 40] {
        let mut window = with_leader(5, true);
        window.line(&format!("repeat {agreed}: submit exam=sunday")).line("settle; split 12|345");
        window.line("submit s1 exam=tuesday; elect s3; settle; submit s3 exam=someday");
        window.keys("V").keep_overview();
        for _ in 0..6 {
            window.sees("exam=tuesday at s1  stuck").sees("exam=someday at s3").keys("s");
        }
        window.sees("stuck: s1 is stale").sees("at s3  ok").misses("waiting");
        window.sees("!1  exam=tuesday").sees("2✓ exam=someday");
        assert_eq!(band(&mut window)[1..], ["s1,2  exam=sunday", "s3-5  exam=someday"]);
        window.line("heal; tick 6").sees("deleted");
        assert_eq!(band(&mut window)[1..], ["all 5  exam=someday"]);
        window.line("submit exam=never; settle").sees("2✓ exam=never");
        assert_eq!(band(&mut window)[1..], ["all 5  exam=never"]);
    }
}
