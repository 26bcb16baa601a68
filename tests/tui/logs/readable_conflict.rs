//! A conflict's commands are on the screen, or else the screen offers a key that shows them.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::Index;

const OFFER: &str = "z] full logs";
const WORDS: [&str; 5] = ["cake=lime", "pie=apple", "jam=plum", "soup=leek", "fish=cod"];
/// These are just too long for 80 columns.
const LONGER_WORDS: [&str; 5] =
    ["cake=lemon", "pie=cherry", "jam=quince", "soup=lentil", "fish=herring"];
const LONG_WORDS: [&str; 5] = [
    "Destination=Johannesburg",
    "City=New York",
    "deadline=Wednesday",
    "Greeting=Good morning to you",
    "colour=ultramarine",
];

/// The minority of s1 has the first three commands. The last server has committed the other two, and the one before it leads.
fn conflict(servers: u64, agreed_count: u64, commands: [&str; 5]) -> TestWindow {
    let digits = |first, last| (first..=last).map(|it: u64| it.to_string()).collect::<String>();
    let commands = commands.map(|it| format!("{}\"", it.replace('=', "=\"")));
    let minority = (servers - 1) / 2;
    let mut window = after(servers, "elect s1; settle");
    window.line(&format!("repeat {agreed_count}: submit s1 tea=$i")).line("settle");
    window.line(&format!("split {}|{}", digits(1, minority), digits(minority + 1, servers)));
    window.line(&format!("submit s1 {}; settle", commands[..3].join(" ")));
    window.line(&format!("elect s{servers}; settle"));
    window.line(&format!("submit s{servers} {}; settle", commands[3..].join(" ")));
    window.line(&format!("elect s{}; settle", servers - 1));
    window
}

#[track_caller]
fn press_offer(window: &mut TestWindow) {
    let shown = window.sees(OFFER).shown();
    let (before, _) = shown.split_once(OFFER).expect("it is on the screen");
    let (_, keys) = before.rsplit_once('[').expect("keys are in brackets");
    window.keys(&keys.replace(" then ", " ")).keys("z");
}

#[test]
fn the_offered_key_shows_every_command_at_every_step_of_the_repair() {
    for (servers, agreed_count) in [(3, 1), (5, 1), (5, 60), (7, 1), (9, 1), (9, 60)] {
        for (commands, view) in [(LONGER_WORDS, ""), (LONG_WORDS, ""), (LONG_WORDS, "V")] {
            let mut window = conflict(servers, agreed_count, commands);
            window.keys(view);
            for keys in ["", "H 1", "J", "J", "J", "e", "e"] {
                let table =
                    |window: &mut TestWindow| window.shown().lines().take(8).collect::<String>();
                let before = table(window.keys(keys));
                if window.picture().rows.iter().any(|row| row.log.first_conflict.is_some()) {
                    press_offer(&mut window);
                } else {
                    // The commands that remain may fit, but the zoom still has the deleted ones.
                    window.keys("z");
                }
                for command in commands {
                    window.sees(command);
                }
                assert_eq!(table(window.keys("z")), before);
            }
        }
    }
}

#[test]
fn the_zoomed_conflict_stays_still_and_shows_each_rpc() {
    for (servers, agreed_count) in [(3, 1), (5, 1), (5, 60), (9, 60)] {
        for (commands, view) in [(LONGER_WORDS, ""), (LONG_WORDS, "V")] {
            let mut window = conflict(servers, agreed_count, commands);
            press_offer(window.keys(view));
            // The repair adds the command to the logs on the left.
            let place = |window: &mut TestWindow| {
                let row = window.position_of(commands[4]).1;
                let line = window.shown().lines().nth(row.into())?.to_owned();
                Some((line.rsplit_once(commands[4])?.0.chars().count(), row))
            };
            let before = place(&mut window);
            window.keys("H 1 J").press_until("J", |window| {
                assert_eq!(place(window.sees(" → ")), before, "{}", window.shown());
                window.shown().contains("s1 deletes #")
            });
        }
    }
}

#[test]
fn the_offer_works_whichever_pane_has_the_focus() {
    for keys in ["Tab", "Tab Tab", "H 1 J Tab", "H 1 J Tab Tab", "Tab V"] {
        let mut window = conflict(5, 1, LONG_WORDS);
        press_offer(window.keys(keys));
        for command in LONG_WORDS {
            window.sees(command);
        }
    }
    conflict(5, 1, WORDS).keys("Tab Tab z").sees(" Now ").misses(" role ").misses(" Logs ");
}

#[test]
fn a_click_on_the_offer_shows_the_commands() {
    conflict(5, 1, LONGER_WORDS).sees("[H] heal the network  [z] full logs").misses("─ [z]");
    conflict(5, 1, LONGER_WORDS).keys("H 1 J").sees("─ Now ─ [z] full logs ─");
    for keys in ["", "H", "H 1 J Tab"] {
        conflict(5, 1, LONGER_WORDS)
            .keys(keys)
            .click_on(OFFER)
            .sees("z returns")
            .sees("jam=quince");
    }
}

#[test]
fn nothing_is_offered_if_the_commands_fit_or_the_key_would_be_typed() {
    for (width, height) in [(80, 24), (120, 30)] {
        conflict(5, 1, WORDS).sized(width, height).misses(OFFER).keys("H 1 J").misses(OFFER);
    }
    conflict(5, 1, LONGER_WORDS)
        .sees(OFFER)
        .keys("c")
        .misses(OFFER)
        .keys("a=1 Enter")
        .sees(OFFER)
        .keys("5 <")
        .misses(OFFER);
    after(3, "elect s1; settle; submit name=alice city=paris color=blue day=monday").misses(OFFER);
}

#[test]
fn a_conflict_stays_whole_and_still_at_80x24_and_on_the_projector() {
    for keys in ["", "V"] {
        let mut window = conflict(5, 1, WORDS);
        let places = |window: &mut TestWindow| {
            let entries = window.misses(OFFER).entries_of(5);
            let place = |command| entries.iter().find(|it| it.text == command).map(|it| it.area.x);
            ["soup=leek", "fish=cod"].map(place)
        };
        let entries = window.keys(keys).entries_of(1);
        let commands: Vec<_> = entries.iter().map(|entry| entry.text.as_str()).collect();
        assert!(commands.ends_with(&WORDS[..3]), "{}", window.shown());
        let before = places(window.sees("─ Store ─"));
        assert!(!before.contains(&None), "{}", window.shown());
        window.keys("H 1").press_until("e", |window| {
            let is_repaired = window.view().nodes().all(|node| node.commit_index().0 == 6);
            assert!(is_repaired || places(window) == before, "{before:?}\n{}", window.shown());
            is_repaired
        });
    }
}

#[test]
fn a_command_does_not_touch_its_mark_where_there_is_room() {
    let mut window = conflict(5, 1, WORDS).sized(120, 30);
    window.sees("cake=lime !").sees("pie=apple !").sees("jam=plum !");
}

#[test]
fn long_logs_reach_the_right_edge() {
    let mut window = after(5, "elect s1; settle; repeat 30: submit x=1");
    window.line("settle");
    for width in 60..=200 {
        window.size = (width, 24);
        let rows = window.rows();
        let last = rows.column_of(Index(31)).expect("the newest entry is shown");
        // One more entry would not fit.
        assert!(last.x + 2 * last.width > width, "{width} columns:\n{}", window.shown());
    }
}
