//! Random keys, and then `W` or `y`: the file holds what lies ahead, and each printed command opens the moment that was
//! on screen. So does the session that `--last` opens. `GRANARY_SEEDS` sets the number of walks of each kind.

use crate::support::cli::Folder;
use crate::support::effort::short_or_long;
use crate::support::shell::shell;
use crate::support::window::TestWindow;
use crate::support::window::sessions::write_session;
use granary::cluster::{ClusterView, TraceHash};
use granary::history::History;
use granary::ids::Tick;
use granary::play::{Verdict, parse_play};
use granary::rng::{Purpose, SeededRng};
use granary::session::{At, BUDGET, NoObserver, OpenPlay, Page, Simulation, run_play};
use granary::tui::features::saving;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Key, KeyCode};

const MOVES: usize = 40;
/// Groups of keys: actions, time, travel, and marks and branches.
const KEYS: [&str; 36] = [
    "1 t",
    "2 t",
    "3 x",
    "1 x",
    "1 r",
    "3 r",
    "2 i",
    "H",
    "a",
    "c Enter",
    "s",
    "s s s",
    "e",
    "e e e",
    "n",
    "n n",
    ".",
    "b",
    "b b",
    "E",
    "N",
    "N N",
    "u",
    "u",
    "u u",
    "U",
    "' 0 Enter",
    "' 3 Enter",
    "' end Enter",
    "' here Enter",
    "m Enter",
    "m here Enter",
    "Y",
    "O",
    "R",
    "B Up Enter",
];
const LINES: [&str; 9] = [
    "flush",
    "settle",
    "tick 25",
    "step 7",
    "until leader",
    "crash s1 s2",
    "note \"Look.\"",
    "submit x=1; submit y=2",
    "chaos",
];
/// More lines for [`Moves::All`]. Each `@` becomes a random server, which may not exist.
const MORE_LINES: &[&str] = &[
    "members s1 s2 @",
    "members s2 @ @ at @",
    "members s1 s2 s4; settle",
    "members s3 s4 s5 as change",
    "add @",
    "add @ @; tick 3",
    "learner @",
    "promote @",
    "remove @",
    "address @ \"db:1\"",
    "transfer leader @",
    "transfer @ @",
    "read @ x",
    "read x as seen",
    "peek @ x",
    "submit @ x=2 as write",
    "submit @ del \"s1\"",
    "submit get x from c1 1",
    "set \"a b\" \"$i;#\\\"\"",
    "leader=ünï",
    "repeat 3: submit k$i=1; tick",
    "until write = ok max 5",
    "hold @->* append",
    "lose *->@",
    "release",
    "keep",
    "deliver @->*",
    "duplicate *->@",
    "cut @ @",
    "partition @ | @",
    "latency @ 2",
    "latency @ | @ 3",
    "heal @",
    "clock @ 0.5",
    "timeout @ 4",
    "tick @ 3",
    "pause @",
    "resume all",
    "wipe @",
    "tear @",
    "restart all",
    "snapshot @",
    "sync @ off",
    "elect @; settle",
    "set election 4..9",
    "set heartbeat 5",
    "set delay 1..3",
    "set loss 20",
    "set sync 2",
    "set snapshot 2",
    "set lease on",
    "set followerreads on",
    "set prevote on",
    "load 3",
    "break one-change-at-a-time",
    "mend one-change-at-a-time",
    "mark here",
    "mark s4; tick",
    "back s4",
    "back here",
    "goto 2",
    "reset counters",
    "chapter 1 \"Next\"",
];
/// More keys for [`Moves::All`].
const MORE_KEYS: &[&str] = &[
    "4 t",
    "4 x",
    "4 r",
    "4 i",
    "m two words Enter",
    "c s4 x=1 Enter",
    "c get x Enter",
    "B Down Enter",
    "u u u",
];
const OWN_PLAY: &str = "cluster 3\nelect s2\ntick 9\nnote \"One.\"\nsubmit tea=mint\nstep 3\nmark here\n\
                        note \"Two.\"\nsettle\ncrash s2\ntick 30\nnote \"Three.\"\n";

fn state(view: ClusterView<'_>) -> (Tick, TraceHash) {
    (view.now(), view.trace_hash())
}

/// The state just after the last event of the current branch of `expected`, on the current branch of `history`.
fn state_at_last_event(history: &History, expected: &History) -> Option<(Tick, TraceHash)> {
    let end = expected.run_at(expected.end_of(expected.here().branch)).expect("it is a moment");
    let mut history = history.clone();
    history.go_to_event(history.here().branch, end.view().last_event()).ok()?;
    Some(state(history.view()))
}

/// Opens a saved run as the window does with this `--at`.
fn open(text: &str, moment: &str) -> Simulation {
    let play = parse_play(text).unwrap_or_else(|error| panic!("{error}:\n{text}"));
    let at = At::read(moment, Some(&play)).expect("it is a moment");
    let mut simulation = Simulation::open(OpenPlay::named("run.play", play));
    simulation.open_at(at);
    if moment != "end" {
        simulation.open_in_replay();
    }
    assert_eq!(simulation.finish_opening(), Ok(()), "{text}");
    simulation
}

/// The state that the program itself reaches with a command's arguments. `find` prints the way there.
fn state_of_command(command: &str, file: &str) -> (Tick, TraceHash) {
    let folder = Folder::with(&[("run.play", file.as_bytes())]);
    let printed = shell(&folder, &format!("{command} --print"));
    assert_eq!(printed.code, 0, "{command}: {}", printed.err);
    let found =
        shell(&folder, &command.replacen("granary-tui", "granary-tui find \"s1 term>=0\"", 1));
    assert_eq!(found.code, 0, "{command}: {}", found.err);
    let (way, _) = found.out.split_once("expect s1 term>=0").expect("it expects the condition");
    state(open(way, "end").view())
}

/// Saves the run with `W` in a copy of the window, and returns the file and the status line.
fn save(window: &TestWindow) -> (String, String) {
    let mut copy = TestWindow { app: window.app.clone(), size: window.size };
    let request = copy.keys("W run.play").press(Key::plain(KeyCode::Enter));
    let LoopRequest::Save { name, text, .. } = request else { panic!("{}", copy.shown()) };
    saving::saved(&mut copy.app, &name, Ok(()));
    (text, copy.status_line())
}

fn check(window: &mut TestWindow, starts_program: bool, keys: &str) {
    let (text, status) = save(window);
    let context = format!("{keys}\n{status}\n{text}");
    let history = window.app.simulation.history().clone();
    let on_screen = state(history.view());
    let Some(command) = status.find("granary-tui ").map(|start| &status[start..]) else {
        let is_empty =
            status.contains("is empty") && history.end_of(history.here().branch).steps == 0;
        assert!(is_empty || text.contains("mark hand-in"), "{context}");
        open(&text, "end");
        return;
    };
    let (_, moment) = command.split_once("--at ").expect("it names a moment");
    assert_eq!(state(open(&text, moment.trim_matches(['\'', '"'])).view()), on_screen, "{context}");

    let play = parse_play(&text).expect("it is a play");
    assert_eq!(run_play(&play, BUDGET, &mut NoObserver).1, Verdict::Held, "{context}");
    let whole = open(&text, "end");
    if status.contains("not the steps that you undid") {
        assert!(window.app.simulation.play().is_some(), "{context}");
    } else {
        let expected = state_at_last_event(&history, &history);
        assert_eq!(state_at_last_event(whole.history(), &history), expected, "{context}");
        assert!(
            whole.view().now()
                >= history
                    .run_at(history.end_of(history.here().branch))
                    .expect("it is a moment")
                    .view()
                    .now(),
            "{context}"
        );
    }
    // `find` refuses leases.
    if starts_program && !text.contains("set lease on") {
        assert_eq!(state_of_command(command, &text), on_screen, "{context}");
        let mut copy = TestWindow { app: window.app.clone(), size: window.size };
        if let LoopRequest::Copy(command) = copy.press(Key::char('y'))
            && command.contains("--do")
        {
            assert_eq!(state_of_command(&command, ""), on_screen, "{keys}\n{command}");
        }
    }
}

/// Checks that the session's file, as the frames have written it, restores the moment on screen.
fn check_session(window: &TestWindow, file: &str, keys: &str) {
    let mut restored = Simulation::from_session(file).expect("it is a session");
    assert_eq!(restored.finish_opening(), Ok(()), "{keys}\n{file}");
    assert_eq!(state(restored.view()), state(window.view()), "{keys}\n{file}");
}

#[derive(Clone, Copy, PartialEq)]
enum Moves {
    /// [`KEYS`] and [`LINES`].
    Basic,
    /// Also changes of members, typed requests, names and settings.
    All,
}

fn walk(name: &str, new_window: impl Fn() -> TestWindow) {
    walk_with(Moves::Basic, name, &new_window);
    walk_with(Moves::All, name, &new_window);
}

fn walk_with(moves: Moves, name: &str, new_window: impl Fn() -> TestWindow) {
    let asked = std::env::var("GRANARY_SEEDS").ok().map(|it| it.parse().expect("it is a number"));
    let usual = if moves == Moves::All { short_or_long(1, 5) } else { short_or_long(4, 40) };
    for seed in 0..asked.unwrap_or(usual) {
        let mut rng = SeededRng::new(seed, Purpose::Network, name.len() as u64, 0);
        let mut below =
            |count: usize| usize::try_from(rng.range(0..=count as u64 - 1)).expect("it is small");
        let mut window = new_window();
        let mut keys = format!("{name}, seed {seed}:");
        let mut session = String::new();
        for number in 1..=MOVES {
            if moves == Moves::All && below(2) == 0 {
                // Every third line changes the members.
                let choices = if below(3) == 0 { 9 } else { MORE_LINES.len() };
                let mut line = MORE_LINES[below(choices)].to_owned();
                for _ in 0..line.matches('@').count() {
                    line = line.replacen('@', &format!("s{}", 1 + below(6)), 1);
                }
                keys.extend([" :", &line, " |"]);
                window.line(&line);
            } else if moves == Moves::All && below(5) == 0 {
                let group = MORE_KEYS[below(MORE_KEYS.len())];
                keys.extend([" ", group, " |"]);
                window.keys(group);
            } else if below(5) == 0 {
                let line = LINES[below(LINES.len())];
                keys.extend([" :", line, " |"]);
                window.line(line);
            } else {
                let group = KEYS[below(KEYS.len())];
                keys.extend([" ", group, " |"]);
                window.keys(group);
            }
            if window.app.ui.clock.is_running() {
                window.pass_ticks(below(40));
                window.app.ui.clock.pause();
            }
            window
                .press_until("Esc", |it| !it.app.ui.prompt.is_open() && !it.app.ui.alarm.is_open());
            check(&mut window, number == MOVES, &keys);
            write_session(&mut window, &mut session);
            if moves == Moves::All && !session.is_empty() {
                check_session(&window, &session, &keys);
            }
        }
    }
}

#[test]
fn a_saved_run_of_random_keys_is_complete_and_reopens_at_its_moment() {
    walk("three servers", || TestWindow::of(3));
}

#[test]
fn the_same_holds_after_a_change_of_members() {
    walk("members", || {
        let mut window = TestWindow::of(3);
        window.line("elect s1; settle").line("members s1 s2 s4");
        window
    });
    walk("a play that adds a server", || {
        TestWindow::playing(
            "cluster 3\nelect s1\nsettle\nnote \"One.\"\nadd s4\nsettle\nnote \"Two.\"\n",
        )
    });
}

#[test]
fn the_same_holds_with_given_logs_and_pipelining() {
    let header =
        "cluster 3; set batch 1; preset s1 s2 term=2 log=[1 2:x=1]; preset s3 term=1 log=[1 1]";
    walk_with(Moves::All, "presets", || TestWindow::playing(header));
}

#[test]
fn the_same_holds_with_chaos() {
    walk("chaos", || {
        let mut window = TestWindow::of(5);
        window.line("chaos").pass_ticks(90);
        window.keys("space");
        window
    });
}

#[test]
fn the_same_holds_with_a_rule_off() {
    walk("rule off", || {
        let mut window = TestWindow::of(3);
        window.line("break one-vote-per-term; elect s1 s2");
        window
    });
}

#[test]
fn the_same_holds_in_the_users_own_play() {
    walk("own play", || TestWindow::playing(OWN_PLAY));
}

#[test]
fn the_same_holds_in_a_replay() {
    let (text, _) = save(&TestWindow::playing(OWN_PLAY));
    walk("replay", || TestWindow::at(open(&text, "tick 5")));
}

#[test]
fn the_same_holds_in_built_in_plays_and_lessons() {
    walk("figure 8", || TestWindow::shipped("figure-8"));
    walk("a lesson", || {
        let mut window = TestWindow::shipped("lessons/crashes");
        window.press_until("PgDn", |it| matches!(it.app.simulation.page(), Some(Page::Task(_))));
        window.keys("N N N");
        window
    });
}

#[test]
fn an_undone_action_and_a_moment_within_a_tick_are_saved() {
    for keys in ["1 t s s s s c Enter s s x s s ' 0 Enter b", "1 t s s s s x s s N"] {
        let mut window = TestWindow::of(5);
        assert!(save(window.keys(keys)).0.contains("crash s1\ntick 2\n"), "{keys}");
        check(&mut window, true, keys);
    }
}

#[test]
fn the_command_opens_the_moment_before_an_alarm_in_the_same_tick() {
    let mut window = TestWindow::of(3);
    window.line("break one-vote-per-term; cut s1->s2; cut s2->s1; elect s1 s2; step");
    assert!(window.app.simulation.violations().is_empty());
    assert!(save(&window).0.contains("expect violation"));
    check(&mut window, true, "");
}

#[test]
fn a_step_that_began_within_a_tick_and_gave_up_is_saved_by_itself() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; step").line("crash all").line("step 7").line("step 7");
    check(&mut window, false, "");
}

#[test]
fn saving_says_what_it_leaves_out() {
    let lesson = format!("{OWN_PLAY}ask \"Who?\" | *\"s1\" | \"s2\"\nanswer \"s1.\"\n");
    let says = |mut window: TestWindow, keys: &str, words: &str| {
        let (_, status) = save(window.keys(keys));
        assert!(status.contains(words), "{keys}: {status}");
    };
    says(TestWindow::of(3), "1 t s R", "this branch is empty");
    says(TestWindow::playing(OWN_PLAY), "n 1 x u", "not the steps that you undid");
    says(TestWindow::playing(OWN_PLAY), "n 1 x", "without the part of the play");
    says(TestWindow::playing(&lesson), "n", "without the part of the play");
    says(TestWindow::shipped("figure-8"), "n n", "without the part of the play");
}

#[test]
fn the_prompt_refuses_a_server_that_was_undone_or_never_started() {
    let undone = |window: &mut TestWindow| {
        window.line("elect s1; settle").line("members s1 s2 s4").keys("u");
    };
    let refused = |window: &mut TestWindow| {
        window.line("members s1 s2 s4");
    };
    for set_up in [undone, refused] {
        for line in ["read s4 x", "submit s4 x=1", "transfer s1 s4", "hold s4->*", "add s4 s2"] {
            let mut window = TestWindow::of(3);
            set_up(&mut window);
            let before = window.app.simulation.history().here();
            assert!(window.line(line).app.ui.prompt.is_open(), "{line}");
            assert_eq!(window.app.simulation.history().here(), before, "{line}");
        }
    }
}

#[test]
fn a_request_to_a_server_that_its_line_has_not_started_says_so() {
    let mut window = TestWindow::of(3);
    window.line("members s1 s2 s4; read s4 x").sees("there is no s4");
    check(&mut window, true, "");
}

/// Written by 0.2.0, which sent a request to a server that was undone.
const SESSION_WITH_MISSING_SERVER: &str = include_str!("missing-server.session");

#[test]
fn a_run_that_no_play_can_express_is_saved_as_a_session() {
    let mut old = Simulation::from_session(SESSION_WITH_MISSING_SERVER).expect("it is a session");
    assert_eq!(old.finish_opening(), Ok(()));
    let play = TestWindow::playing(
        "cluster 3; elect s1; settle; mark here; add s4; back here; hold s4->*",
    );
    for window in [TestWindow::at(old), play] {
        let (text, status) = save(&window);
        assert!(status.contains("granary-tui run.play --at end"), "{status}");
        let mut restored = Simulation::from_session(&text).expect("it is a session");
        assert_eq!(restored.finish_opening(), Ok(()));
        assert_eq!(state(restored.view()), state(window.view()));
    }
}
