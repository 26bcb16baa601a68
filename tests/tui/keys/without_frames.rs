//! What a key does never depends on whether a frame was drawn before it.

use crate::support::effort::short_or_long;
use crate::support::window::live::LiveWindow;
use crate::support::window::scenarios::{CONFLICT, SIZES, TWO_LEADERS, after};
use crate::support::window::{SLICE, TestWindow, key};
use granary::ids::NodeId;
use granary::rng::{Purpose, SeededRng};
use granary::session::saved::saving::whole_text;
use granary::session::{CHALLENGES, LESSONS};
use granary::tui::state::App;
use granary::tui::toolkit::input::{Input, Key};

const INPUTS: usize = 80;
const FRAMES_PER_INPUT: usize = 3;

/// Keys in the order in which a user would press them. `#` is a digit, a word that begins with `:` is a line for the prompt, and `_` is a space in it.
const PHRASES: &str = "n | n n n n | N | x | r | i | t | P | # | s s s | e e e | E | b | u | U | O | . | R | H | J | a | \
    space | Tab | Tab Down d | Tab Down Enter Enter | D | o | < # | A Down Enter | A Down Down Enter | w Down Enter | \
    [ [ ] | Right | Left | Up | Down | PgDn | PgUp | End | F | K | z | v | V | V n v z | ? l o g Down Enter | \
    L # Enter | L u | B Down c Enter | m Enter | Y | ! Down b | S Enter | X n Down Enter | I Down # Enter | \
    I Ctrl-O Enter | c Enter | p Enter | b n | Down Enter | 0 | Esc | Esc Esc | : c r Tab Enter | : Up Enter | \
    :elect_s#;settle | :tick_#0 | :elect_s#;settle;tick_9;crash_leader | :be_s#;tick_30 | :why | :crash | :isolate | :add_s6;tick_5 | \
    :break_majority;isolate_s1;elect_s1;elect_s2;settle | :logs_1_1_#/1_2/1 | :lesson_# | :chaos | :note_\"Look.\";tick";

fn session_after(bytes: &str, is_slow: bool) -> String {
    let mut window = LiveWindow::of(TestWindow::of(5).app);
    if is_slow {
        for character in bytes.chars() {
            window.press(&character.to_string());
        }
    } else {
        window.press(bytes);
    }
    whole_text(&window.0.app.simulation)
}

#[test]
fn keys_that_arrive_together_act_on_the_new_leader() {
    for (bytes, action) in [
        ("nnnnx", "crash s2"),
        (":elect s3; settle\rx", "crash s3"),
        (":elect s3; settle\ri", "isolate s3"),
    ] {
        let session = session_after(bytes, false);
        assert!(session.contains(action), "{bytes}:\n{session}");
        assert_eq!(session, session_after(bytes, true), "{bytes}");
    }
}

#[test]
fn a_leader_that_only_a_frame_during_a_command_sees_does_not_stay_selected() {
    let mut window = TestWindow::of(5);
    window.keys(":").send(&Input::Paste("elect s3; settle; tick 500; crash s3".to_owned()));
    window.press_and_step("Enter", 1);
    for _ in 0..10 {
        window.app.work(20);
    }
    window.shown();
    assert!(window.app.has_work());
    assert_eq!(window.app.ui.selection.server(), NodeId(3));
    window.finish_work();
    assert!(whole_text(&window.keys("i").app.simulation).contains("isolate s1"));
}

#[test]
fn while_the_clock_runs_a_key_acts_on_the_server_that_the_last_frame_named() {
    for has_key_after_frame in [false, true] {
        let mut window = TestWindow::of(5);
        window.keys("space").shown();
        if has_key_after_frame {
            window.app.update(&Input::Key(Key::char('+')));
        }
        window.pass_ticks(40);
        assert_eq!(window.leader(), NodeId(2));
        window.app.update(&Input::Key(Key::char('x')));
        window.finish_work();
        let down: Vec<_> = window
            .view()
            .nodes()
            .filter(|it| !it.is_up())
            .map(granary::cluster::NodeView::id)
            .collect();
        assert_eq!(down, [NodeId(1)]);
    }
}

#[test]
fn random_inputs_give_the_same_session_with_a_frame_after_each_and_with_none() {
    // In the last two, the list of messages is shorter for a moment in the middle of a command.
    for seed in (0..short_or_long(60, 900)).chain([264, 729]) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut drawn = match seed % 6 {
            0 => TestWindow::shipped(pick(&mut rng, LESSONS).name),
            1 => TestWindow::shipped(pick(&mut rng, CHALLENGES).name),
            2 => after(5, pick::<&str>(&mut rng, &[TWO_LEADERS, CONFLICT])),
            _ => TestWindow::of(*pick(&mut rng, &[1, 3, 4, 5, 9])),
        };
        drawn.size = *pick(&mut rng, &SIZES);
        drawn.app.resize(drawn.size);
        let mut undrawn = TestWindow { app: drawn.app.clone(), size: drawn.size };
        let inputs = random_inputs(&mut rng, drawn.size);
        drawn.frame();
        for (position, input) in inputs.iter().enumerate() {
            // Some keys are refused if they come too soon after a new page.
            let pause = *pick(&mut rng, &[0, 20_000, 1_000_000, 1_000_000]);
            let slice = *pick(&mut rng, &[7, 40, SLICE]);
            let requests = [(&mut drawn, true), (&mut undrawn, false)].map(|(window, draws)| {
                window.app.now += pause;
                let request = window.app.update(input);
                // A long command is interrupted by frames.
                for _ in 0..FRAMES_PER_INPUT {
                    window.app.work(slice);
                    if draws {
                        window.frame();
                    }
                }
                if window.app.has_work() {
                    window.finish_work();
                    if draws {
                        window.frame();
                    }
                }
                request
            });
            let context = format!("seed {seed}, input {position} of {inputs:?}");
            assert_eq!(requests[0], requests[1], "{context}");
            assert_eq!(position_of(&drawn.app), position_of(&undrawn.app), "{context}");
        }
        undrawn.frame();
        assert_eq!(drawn.shown(), undrawn.shown(), "seed {seed}");
        assert_eq!(drawn.app.focus_words(), undrawn.app.focus_words(), "seed {seed}");
        assert_eq!(
            whole_text(&drawn.app.simulation),
            whole_text(&undrawn.app.simulation),
            "seed {seed}"
        );
    }
}

/// Identifies the run and the moment. A session's whole text also says which pages were seen, which only the next
/// input or frame records.
fn position_of(app: &App) -> impl PartialEq + std::fmt::Debug {
    let history = app.simulation.history();
    (
        app.runs.earlier_count(),
        history.here(),
        app.simulation.view().last_event(),
        app.ui.clock.is_running(),
    )
}

fn random_inputs(rng: &mut SeededRng, (width, height): (u16, u16)) -> Vec<Input> {
    let phrases: Vec<_> = PHRASES.split('|').collect();
    let columns: Vec<_> = (0..width).collect();
    let rows: Vec<_> = (0..height).collect();
    let characters: Vec<_> = ('!'..='~').collect();
    let mut inputs = Vec::new();
    // Bounded: each round adds an input.
    while inputs.len() < INPUTS {
        let column = *pick(rng, &columns);
        let row = *pick(rng, &rows);
        match rng.range(0..=19) {
            0 => inputs.push(Input::Wheel { up: rng.percent(50), column, row }),
            1 => inputs.push(Input::Click { column, row: height - 1 }),
            2 => inputs.push(Input::Click { column, row }),
            3 => inputs.push(Input::Key(Key::char(*pick(rng, &characters)))),
            _ => {
                let phrase = pick(rng, &phrases).trim().replace('#', &rng.range(1..=5).to_string());
                match phrase.strip_prefix(':').filter(|line| !line.starts_with(' ')) {
                    Some(line) => inputs.extend([
                        Input::Key(key(":")),
                        Input::Paste(line.replace('_', " ")),
                        Input::Key(key("Enter")),
                    ]),
                    None => inputs.extend(phrase.split(' ').map(|name| Input::Key(key(name)))),
                }
            }
        }
    }
    inputs
}

fn pick<'a, T>(rng: &mut SeededRng, items: &'a [T]) -> &'a T {
    let index = rng.range(0..=items.len() as u64 - 1);
    &items[usize::try_from(index).expect("it is an index")]
}
