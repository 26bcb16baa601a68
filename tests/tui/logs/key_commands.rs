//! In free play, the logs show the newest write at every length, and a command on each side of a conflict.

use super::{assert_shows_command, commands_of, marked, store_text};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::Mark;

const SIZES: [(u16, u16); 4] = [(80, 24), (120, 30), (120, 40), (200, 50)];

/// A command of `width` characters, at least 4, that differs from those with other numbers below 100.
fn command(key: char, number: usize, width: usize) -> String {
    format!("{}={number:02}", key.to_string().repeat(width - 3))
}

fn with_leader(servers: usize, has_no_ops: bool) -> TestWindow {
    let no_ops = if has_no_ops { "on" } else { "off" };
    after(servers as u64, &format!("set election off; set noop {no_ops}; elect s1; settle"))
}

/// Calls `check` at every size, in the usual view and on the projector.
fn in_every_view(window: &mut TestWindow, mut check: impl FnMut(&mut TestWindow)) {
    for _ in 0..2 {
        for size in SIZES {
            window.size = size;
            check(window);
        }
        window.keys("V");
    }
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
            in_every_view(&mut window, |window| assert_shows_command(window, 1, &write));
        }
    }
}

#[test]
fn a_command_on_each_side_of_a_conflict_is_readable_at_every_length() {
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
            in_every_view(&mut window, |window| {
                assert_shows_command(window, 1, &command('o', 0, width));
                assert_shows_command(window, 2, &command('n', new_count - 1, width));
            });
            write(window.line("heal; tick 6"), 2, 'z', 1);
            in_every_view(&mut window, |it| assert_shows_command(it, 2, &command('z', 0, width)));
        }
    }
}

#[test]
fn no_more_is_folded_than_the_newest_writes_need() {
    let mut window = with_leader(5, true);
    window.line("repeat 8: submit room=10$i").line("settle");
    assert_eq!(commands_of(&mut window, 1), ["room=106", "room=107", "room=108"]);
}

#[test]
fn the_newest_write_is_readable_on_either_side_of_a_conflict() {
    let mut window = with_leader(5, true).sized(120, 30);
    window.line("isolate s1; elect s2; settle");
    for number in 0..30 {
        let server = if number % 3 == 0 { 1 } else { 2 };
        let write = command('k', number, 12);
        window.line(&format!("submit s{server} {write}; settle"));
        assert_shows_command(&mut window, server, &write);
    }
}

/// Asserts each server's value of `exam`, and that the Store pane shows those values.
#[track_caller]
fn assert_values(window: &mut TestWindow, values: [&str; 5]) {
    let pane = store_text(window);
    for (server, value) in (1..).map(NodeId).zip(values) {
        let stored = window.view().node(server).and_then(|node| node.store().get(b"exam"));
        assert_eq!(stored.map(|it| &it.value[..]), Some(value.as_bytes()));
        assert!(pane.contains(value), "no {value} in Store on:\n{}", window.shown());
    }
}

#[test]
fn the_projector_shows_both_values_and_both_clients_of_a_partition() {
    for agreed in [1, 3, 7, 10, 40] {
        let mut window = with_leader(5, true);
        window.line(&format!("repeat {agreed}: submit exam=sunday")).line("settle; split 12|345");
        window.line("submit s1 exam=tuesday; elect s3; settle; submit s3 exam=someday");
        window.keys("V");
        for _ in 0..6 {
            window.sees("exam=tuesday at s1  stuck").sees("exam=someday at s3").keys("s");
        }
        window.sees("stuck: s1 is stale").sees("at s3  ok").misses("waiting");
        assert_shows_command(&mut window, 1, "exam=tuesday");
        assert_shows_command(&mut window, 3, "exam=someday");
        assert_eq!(marked(&mut window, 1, Mark::Conflict), [agreed + 2]);
        assert_eq!(marked(&mut window, 3, Mark::Committed), [agreed + 3]);
        assert_values(&mut window, ["sunday", "sunday", "someday", "someday", "someday"]);
        assert_values(window.line("heal; tick 6").sees("deleted"), ["someday"; 5]);
        assert_values(window.line("submit exam=never; settle"), ["never"; 5]);
        assert_shows_command(&mut window, 3, "exam=never");
    }
}
