//! Key bindings: no key has two meanings, every binding is described, and an inactive key says why.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{OVERLAYS, all_modes};
use granary::cluster::Setup;
use granary::play::parse_play;
use granary::session::{OpenPlay, ShippedPlay, Simulation, shipped_play};
use granary::tui::app::bindings::BINDINGS;
use granary::tui::features::help::key_list::{HelpLine, help};
use granary::tui::features::help::legend::SIGNS;
use granary::tui::state::{App, LoopRequest, Mode, Pane};
use granary::tui::toolkit::input::{Input, Key, KeyCode, name};
use granary::tui::view_model::View;
use granary::tui::view_model::keymap::{KeyGroup, footer, meaning};
use std::collections::BTreeSet;

/// Opens `what` (a play's text, a shipped play's name, or else a new cluster) and presses `keys`: letters, `\n` for
/// Enter, `\t` for Tab, `>` for `PgDn`, `^` for Esc.
fn after(what: &str, keys: &str) -> App {
    let simulation = if what.contains('\n') {
        let play = parse_play(what).expect("the play can be read");
        Simulation::open(OpenPlay::new("", play))
    } else {
        let play = shipped_play(what).and_then(ShippedPlay::open);
        play.map_or_else(|| Simulation::new(Setup::paper()), Simulation::open)
    };
    let mut app = App::new(simulation);
    for letter in keys.chars() {
        let key = match letter {
            '\n' => Key::plain(KeyCode::Enter),
            '\t' => Key::plain(KeyCode::Tab),
            '>' => Key::plain(KeyCode::PageDown),
            '^' => Key::plain(KeyCode::Esc),
            letter => Key::char(letter),
        };
        app.lay_out_frame(80, 24);
        app.now += 1_000_000;
        app.update(&Input::Key(key));
        let mut guard = LoopGuard::for_steps("the end of the work");
        while app.has_work() {
            guard.count();
            app.work(1000);
        }
    }
    app.lay_out_frame(80, 24);
    app
}

const BROKEN: &str = "cluster 4\nset election off\nbreak majority\n";

/// Windows that together cover every key mode.
fn sample_apps() -> Vec<App> {
    let all = [
        ("", ""),
        ("", "t\t"),
        ("figure-8", "^"),
        ("figure-8", "\t"),
        ("figure-8", ""),
        ("lessons/figure-8", ">>>>>"),
        ("challenges/two-leaders", ">>"),
        (BROKEN, "p12|34\n1t:flush\n"),
        ("", "s\n"),
        ("", "t\t\n"),
        ("", ":"),
        ("", "I"),
        ("", "t\t\t/vote\n"),
        ("", "I11/1/1\n"),
        ("", ":elect s1; be s3; flush\n"),
        ("", ":be s3\n"),
    ];
    let mut moments: Vec<App> = all.into_iter().map(|(what, keys)| after(what, keys)).collect();
    moments.extend(OVERLAYS.iter().map(|(_, key)| after("", key)));
    let mut away = after("", "ss");
    away.simulation.join_servers("/granary");
    away.follow_servers();
    away.simulation.tick_back().expect("there is a tick before");
    moments.push(away);
    let seen: BTreeSet<Mode> =
        moments.iter().flat_map(|app| app.view().key_modes().to_vec()).collect();
    assert_eq!(seen, all_modes(), "is an overlay missing from `OVERLAYS`?");
    moments
}

/// Every key that a terminal can send.
fn keys() -> Vec<Key> {
    let named = [
        KeyCode::Enter,
        KeyCode::Esc,
        KeyCode::Tab,
        KeyCode::BackTab,
        KeyCode::Backspace,
        KeyCode::Delete,
        KeyCode::Insert,
        KeyCode::Up,
        KeyCode::Down,
        KeyCode::Left,
        KeyCode::Right,
        KeyCode::Home,
        KeyCode::End,
        KeyCode::PageUp,
        KeyCode::PageDown,
    ];
    let letters = (' '..='~').chain(['é', '日']).map(KeyCode::Char);
    let functions = (1..=12).map(KeyCode::Function);
    let codes: Vec<_> = named.into_iter().chain(letters).chain(functions).collect();
    let held = [(false, false), (true, false), (false, true), (true, true)];
    held.into_iter()
        .flat_map(|(ctrl, alt)| codes.iter().map(move |&code| Key { code, ctrl, alt }))
        .collect()
}

/// The label of the binding that `key` triggers.
fn press(key: Key, moment: &View<'_>) -> Option<&'static str> {
    meaning(key, moment).and_then(Result::ok).map(|(row, _)| row.label.usual())
}

#[test]
fn every_binding_has_keys_a_label_and_a_description() {
    let moments = sample_apps();
    for row in BINDINGS {
        assert!(!row.keys.is_empty());
        assert!(!row.shown().is_empty());
        assert!(!row.modes.is_empty(), "{}", row.shown());
        assert!(row.sentence.len() >= 4, "{}", row.shown());
        for moment in &moments {
            let label = row.label.at(&moment.view());
            assert!(!label.is_empty() && label.len() <= 10, "{label}");
        }
        let words = row.shown();
        let first = name(row.keys[0].0);
        assert!(row.keys.len() > 1 || words == first, "{words} is {first}");
    }
    for (group, title) in KeyGroup::ALL {
        assert_eq!(group.title(), title);
        assert!(BINDINGS.iter().any(|row| row.group == group), "{title}");
    }
}

#[test]
fn an_inactive_key_gives_a_reason_and_alt_keys_are_unbound() {
    for app in sample_apps() {
        let moment = app.view();
        for key in keys() {
            if let Some(Err(why)) = meaning(key, &moment) {
                assert!(why.len() > 8, "{}", name(key));
            }
            assert!(!key.alt || meaning(key, &moment).is_none());
        }
    }
}

#[test]
fn the_keys_that_people_try_first_work() {
    let app = after("", "");
    let at_rest = app.view();
    let table = [
        (Key::char('?'), "help"),
        (Key::plain(KeyCode::Function(1)), "help"),
        (Key::char('q'), "quit"),
        (Key::ctrl('c'), "quit"),
        (Key::ctrl('z'), "suspend"),
        (Key::ctrl('l'), "redraw"),
        (Key::char(':'), "command"),
        (Key::char('/'), "search"),
        (Key::plain(KeyCode::Tab), "pane"),
        (Key::plain(KeyCode::Down), "move"),
        (Key::char('j'), "move"),
        (Key::char(' '), "run"),
        (Key::char('s'), "tick"),
        (Key::char('7'), "select"),
        (Key::plain(KeyCode::Enter), "details"),
    ];
    for (key, intent) in table {
        assert_eq!(press(key, &at_rest), Some(intent), "{}", name(key));
    }
}

#[test]
fn ctrl_c_and_ctrl_z_work_everywhere_and_esc_never_quits() {
    for app in sample_apps() {
        let moment = app.view();
        assert_eq!(press(Key::ctrl('c'), &moment), Some("quit"));
        let is_editing = moment.key_modes().contains(&Mode::Editor);
        assert_eq!(
            press(Key::ctrl('z'), &moment),
            Some(if is_editing { "undo" } else { "suspend" })
        );
        let esc = meaning(Key::plain(KeyCode::Esc), &moment).expect("Esc has a meaning");
        let is_open = moment.top_pane().is_some()
            || moment.is_typing()
            || moment.playing_as.is_some()
            || !app.ui.causes.follows_newest()
            || app.ui.selection.focused_pane() == Pane::Messages;
        assert_eq!(esc.map(|(row, _)| row.label.usual()).ok(), is_open.then_some("close"));
    }
}

#[test]
fn letters_trigger_no_binding_while_a_line_is_typed() {
    let typing = after("", "?:");
    for letter in ' '..='~' {
        assert!(meaning(Key::char(letter), &typing.view()).is_none(), "{letter:?}");
    }
}

#[test]
fn enter_on_a_message_shows_its_details_and_then_delivers_it() {
    let enter = Key::plain(KeyCode::Enter);
    let (selected, read) = (after("", "t\t"), after("", "t\t\n"));
    assert_eq!(press(enter, &selected.view()), Some("details"));
    assert_eq!(press(enter, &read.view()), Some("deliver"));
    for app in [selected, read] {
        assert_eq!(press(Key::char('d'), &app.view()), Some("drop"));
        assert_eq!(press(Key::char('s'), &app.view()), Some("tick"));
    }
    let at_rest = after("", "");
    let why = meaning(Key::char('d'), &at_rest.view());
    assert!(matches!(why, Some(Err(why)) if why.contains("no message is in flight")));
}

#[test]
fn page_keys_turn_the_texts_of_a_play() {
    let (next, back) = (Key::plain(KeyCode::PageDown), Key::plain(KeyCode::PageUp));
    for (keys, top) in [("^", None), ("", Some(Pane::Text)), ("\t\n", Some(Pane::Details))] {
        let app = after("figure-8", keys);
        assert_eq!(app.view().top_pane(), top);
        assert_eq!(press(next, &app.view()), Some("next"));
        assert_eq!(press(back, &app.view()), Some("back"));
    }
    for (what, keys) in [("figure-8", "!"), ("", "")] {
        let moved = press(next, &after(what, keys).view());
        assert_eq!(moved, Some("page"));
    }
}

#[test]
fn the_prompt_can_be_opened_in_every_mode_without_a_text_field() {
    for app in sample_apps().into_iter().filter(|app| !app.view().is_typing()) {
        let opened = press(Key::char(':'), &app.view());
        assert_eq!(opened, Some("command"), "{:?}", app.ui.top_pane());
    }
}

#[test]
fn an_unbound_key_has_no_meaning() {
    assert!(meaning(Key::char('¤'), &after("", "").view()).is_none());
}

#[test]
fn a_refused_key_names_the_key_that_helps() {
    let app = after("", "x");
    let down = app.view();
    let why = meaning(Key::char('x'), &down).and_then(Result::err);
    assert_eq!(why, Some("NODE is already down: r restarts it"));
    assert_eq!(press(Key::char('r'), &down), Some("restart"));
}

#[test]
fn the_footer_shows_only_active_keys() {
    for app in sample_apps() {
        let moment = app.view();
        let rows = footer(&moment);
        assert!(!rows.is_empty());
        for row in rows {
            let key = row.keys[0].0;
            assert_eq!(press(key, &moment), Some(row.label.usual()), "{}", row.shown());
        }
    }
    let words = |keys: &str| -> Vec<String> {
        let app = after("", keys);
        let moment = app.view();
        let rows = footer(&moment).into_iter();
        rows.map(|row| format!("{} {}", row.shown(), row.label.at(&moment))).collect()
    };
    let beginning = [
        "space run",
        "s tick",
        "L lessons",
        "c write",
        "A actions",
        "w why",
        "x crash",
        "b back",
        "? F1 help",
    ];
    assert_eq!(words("s")[..beginning.len()], beginning);
    let running = words("x ");
    assert_eq!(running[0], "space pause");
    assert!(running.contains(&"r restart".to_owned()));
    assert!(!running.contains(&"x crash".to_owned()));
}

#[test]
fn the_help_lists_all_keys_and_runs_only_active_ones() {
    let open = after("", "?");
    let beneath = open.view().without_overlays();
    let all = help(&beneath);
    let listed = BINDINGS.iter().filter(|row| row.is_listed()).count();
    assert_eq!(all.len(), listed + KeyGroup::ALL.len() + SIGNS.len() + 1);
    let can_crash = |keys| {
        let rows = help(&after("", keys).view().without_overlays());
        let is_crash = |line: &HelpLine| matches!(line, HelpLine::Key { keys, .. } if keys == "x");
        rows.iter().find(|row| is_crash(&row.line)).expect("x is listed").run.is_ok()
    };
    assert!(can_crash("?"));
    assert!(!can_crash("x?"));
}

#[test]
fn the_last_step_of_the_manuals_tour_quits() {
    let manual = include_str!("../../../assets/manual/window.md");
    let step = manual.lines().find(|line| line.starts_with("6. ")).expect("it has six steps");
    let keys: Vec<_> = step.split('`').skip(1).step_by(2).collect();
    let (last, before) = keys.split_last().expect("it names keys");
    let mut window = TestWindow::of(5);
    window.keys(&before.join(" "));
    assert_eq!(window.press(Key::char(last.parse().expect("a letter"))), LoopRequest::Quit);
    TestWindow::of(5).keys("? q q").sees("Esc closes the help");
}
