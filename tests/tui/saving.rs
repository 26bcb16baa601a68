//! Saving a run: its formats, the suggested name, and the save list.

use crate::support::cli::Folder;
use crate::support::look::shows_tick;
use crate::support::shell::shell;
use crate::support::window::TestWindow;
use crate::support::window::live::FakeScreen;
use crate::support::window::scenarios::after;
use granary::ids::Tick;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::saved::saving::saved_text;
use granary::session::saved::saving::whole_text;
use granary::session::{At, Simulation};
use granary::tui::features::prompt::state::Prompt;
use granary::tui::features::reload;
use granary::tui::features::saving::{self, ExportError};
use granary::tui::frontends::window::Window;
use granary::tui::state::{LoopRequest, PromptKind};
use granary::tui::toolkit::input::{Input, Key, KeyCode};

/// Presses Enter, and returns the name and the contents of the file that is to be written.
fn saved(window: &mut TestWindow) -> Option<(String, String)> {
    match window.press(Key::plain(KeyCode::Enter)) {
        LoopRequest::Save { name, text, .. } => Some((name, text)),
        _ => None,
    }
}

#[test]
fn up_and_down_move_between_the_formats() {
    let mut window = TestWindow::of(3);
    window.keys("s W").sees("save as: 3-servers-tick-1.play").sees("1 of ");
    window.keys("Down").sees("save as: 3-servers-tick-1.svg").sees("2 of ").misses("newest line");
    window.keys("Up").sees("save as: 3-servers-tick-1.play").sees("1 of ");
    window.keys("Up").sees("save as: 3-servers-tick-1.cast").misses("no earlier line");
    let (name, text) = saved(window.keys("Down Down")).expect("a file is written");
    assert_eq!(name, "3-servers-tick-1.svg");
    assert!(text.starts_with("<svg"), "{text}");
}

#[test]
fn the_list_keeps_a_typed_name_and_follows_its_extension() {
    let mut window = TestWindow::of(3);
    window.keys("W slide").sees("slide.play").sees("slide.cast");
    window.keys("Down").sees("save as: slide.svg").keys("Esc");
    window.keys("W slide.svg").sees("2 of ").keys("Up").sees("save as: slide.play").keys("Esc");
    window.keys("W slide Tab Tab").sees("save as: slide.svg");
}

#[test]
fn a_format_that_does_not_exist_is_refused_and_the_right_one_named() {
    let pictures = ["png", "PNG", "jpg", "jpeg", "pdf", "gif", "webp"].map(|typed| (typed, "svg"));
    for (typed, existing) in pictures.into_iter().chain([("mp4", "cast")]) {
        let mut window = TestWindow::of(3);
        assert_eq!(saved(window.keys(&format!("W slide.{typed}"))), None, "{typed}");
        window.sees(&format!("type slide.{existing}"));
        assert_eq!(saved(window.keys(&format!("Esc : save slide.{typed}"))), None, "{typed}");
        window.sees(&format!("type slide.{existing}"));
    }
}

#[test]
fn an_extension_is_recognised_in_capitals_and_other_dots_belong_to_the_name() {
    for (typed, file, start) in [
        ("slide.SVG", "slide.svg", "<svg"),
        ("run.Play", "run.play", "#"),
        ("week.2", "week.2.play", "#"),
        ("png", "png.play", "#"),
    ] {
        let (name, text) = saved(TestWindow::of(3).keys("W").keys(typed)).expect("it is written");
        assert_eq!(name, file);
        assert!(text.starts_with(start), "{text}");
    }
}

#[test]
fn up_and_down_move_between_the_names_of_moments() {
    let mut window = TestWindow::of(3);
    window.keys("s m one Enter s m two Enter s ' Down").sees("a tick): one");
    window.keys("Down").sees("a tick): two").keys("Up Enter");
    assert_eq!(window.view().now().0, 1);
}

#[test]
fn any_part_of_a_path_may_be_quoted_and_an_apostrophe_is_no_quote() {
    for (typed, file) in [
        ("Labs/\"my run\"", "Labs/my run.play"),
        ("'Week 3'/'my run'.svg", "Week 3/my run.svg"),
        ("Ada's and Bob's", "Ada's and Bob's.play"),
        ("'Ada's run'", "Ada's run.play"),
        ("Labs/'90s", "Labs/'90s.play"),
        #[cfg(unix)]
        (r"Labs/'Ada'\''s run'", "Labs/Ada's run.play"),
    ] {
        let mut window = TestWindow::of(3);
        window.keys("W").send(&Input::Paste(typed.to_owned()));
        assert_eq!(saved(&mut window).expect("it is written").0, file);
    }
}

#[test]
fn load_and_save_work_without_their_usual_arguments() {
    let mut window = TestWindow::of(3);
    window.line("load");
    assert_eq!(window.status_line(), "a client writes every 5 ticks: press a again to stop it");
    window.line("load");
    assert_eq!(window.status_line(), "the client has stopped writing");
    window.line("save");
    assert_eq!(window.app.ui.prompt.get().map(Prompt::kind), Some(PromptKind::Save));
    window.keys("Esc : save my run");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert!(matches!(&asked, LoopRequest::Save { name, .. } if name == "my run.play"), "{asked:?}");
    assert!(!window.app.ui.prompt.is_open());
}

#[test]
fn the_suggested_file_name_describes_the_run_and_avoids_existing_files() {
    let mut window = TestWindow::of(5);
    window.keys("s s s W").sees("save as: 5-servers-tick-3.play");
    let asked = window.press(Key::plain(KeyCode::Enter));
    assert!(matches!(&asked, LoopRequest::Save { over: false, .. }), "{asked:?}");
    saving::saved(&mut window.app, "5-servers-tick-3.play", Err(ExportError::Exists));
    window.sees("already exists").sees("save as: 5-servers-tick-3_2.play");
    let (name, _) = saved(&mut window).expect("it is written");
    saving::saved(&mut window.app, &name, Ok(()));
    window.keys("W").sees("save as: 5-servers-tick-3_2.play").keys("Esc s W");
    window.sees("save as: 5-servers-tick-3_3.play").keys("Esc");
    let mut window = TestWindow::shipped("challenges/two-leaders");
    window.keys("W").sees("save as: two-leaders-tick-0.play");
}

#[test]
fn a_run_is_saved_as_a_play_a_picture_or_a_recording() {
    let mut window = after(5, "elect s1; settle; tick 12; crash s1; tick 3");
    window.keys("W").sees("tick-15.svg").sees("tick-15.cast").keys("Esc");
    let save = |window: &mut crate::support::window::TestWindow, name: &str| {
        window.keys("W").keys(name);
        match window.press(granary::tui::toolkit::input::Key::plain(
            granary::tui::toolkit::input::KeyCode::Enter,
        )) {
            LoopRequest::Save { name: asked, text, over: false } if asked == name => text,
            other => panic!("{name}: {other:?}"),
        }
    };
    assert!(save(&mut window, "a.svg").starts_with("<svg"));
    assert!(save(&mut window, "a.play").contains("crash s1"));
    let recording = save(&mut window, "a.cast");
    let mut lines = recording.lines();
    let header: serde_json::Value =
        serde_json::from_str(lines.next().expect("a header")).expect("it is JSON");
    assert_eq!(
        (&header["version"], &header["width"], &header["height"]),
        (&2.into(), &80.into(), &24.into())
    );
    let mut written = String::new();
    let mut before = -1.0;
    for line in lines {
        let event: serde_json::Value = serde_json::from_str(line).expect("each line is JSON");
        let at = event[0].as_f64().expect("a time");
        assert!(at > before && event[1] == "o", "{line}");
        before = at;
        written.push_str(event[2].as_str().expect("output"));
    }
    let shown = crate::support::terminal_emulator::emulate(written.as_bytes(), (80, 24))
        .screen()
        .contents();
    assert!(shown.contains("s1 down") && shows_tick(&shown, 15), "{shown}");
    assert!(before > 4.0, "a frame a tick: {before}");
}

/// Saves the run as `demo.play`, and returns the text.
fn save_demo(window: &mut TestWindow) -> String {
    let (name, text) = saved(window.keys("W demo.play")).expect("it is written");
    saving::saved(&mut window.app, &name, Ok(()));
    text
}

/// Opens a saved run as the command line does, with `--at` if there is a moment.
fn reopen(text: &str, moment: Option<&At>) -> TestWindow {
    let play = parse_play(text).expect("it is a play");
    let mut simulation = Simulation::open(OpenPlay::named("demo.play", play));
    simulation.open_at(moment.cloned().unwrap_or(At::StartWithStory));
    if moment.is_some() {
        simulation.open_in_replay();
    }
    simulation.finish_opening().expect("it holds");
    TestWindow::at(simulation)
}

const DEMO: &str = "elect s2; tick 9; submit tea=mint; tick 9; crash s2; tick 4";

#[test]
fn saving_in_a_replay_keeps_the_rest_and_the_new_note() {
    let original = save_demo(&mut after(3, DEMO));
    let mut window = reopen(&original, None);
    let text = save_demo(window.keys("n n n").line("note \"Who has won?\""));
    let note_line =
        text.lines().position(|line| line.contains("Who has won?")).expect("it is saved") + 1;
    // `line N` is the moment before line N runs, and the note is on screen.
    window.sees(&format!("demo.play --at 'line {}'", note_line + 1));
    assert_eq!(window.view().now(), Tick(2));
    let ending = |text: &str| text[text.find("tea mint").expect("it has the write")..].to_owned();
    assert_eq!(ending(&text), ending(&original));
    reopen(&text, None).keys("n n n").sees("Who has won?");
}

#[test]
fn a_run_that_is_opened_at_a_moment_keeps_its_rest() {
    let original = save_demo(&mut after(3, DEMO));
    for (moment, tick) in [(At::Start, 0), (At::Tick(Tick(4)), 4), (At::Tick(Tick(9)), 9)] {
        let mut window = reopen(&original, Some(&moment));
        assert_eq!(window.view().now(), Tick(tick));
        assert!(save_demo(&mut window).contains("crash s2\ntick 4\n"), "{tick}");
    }
}

#[test]
fn o_cuts_off_the_rest_in_a_live_run_and_in_a_replay() {
    let mut live = after(3, DEMO);
    let mut replay = reopen(&save_demo(&mut live), None);
    live.keys("N N N N N N");
    replay.keys("n n n n");
    for mut window in [live, replay] {
        assert!(save_demo(&mut window).contains("crash s2"));
        assert!(
            !saved_text(&window.app.simulation, "demo").expect("it is short").contains("crash")
        );
        let text = save_demo(window.keys("O"));
        assert!(text.contains("elect s2") && !text.contains("tea"), "{text}");
        window.sees("--at end");
    }
    // Only ticks lie ahead here.
    let text = save_demo(after(3, "elect s2; tick 30").keys("N O"));
    assert!(text.contains("tick 4\nstep 2\n"), "{text}");
}

#[test]
fn an_undone_experiment_does_not_replace_the_rest_of_a_replay() {
    let original = save_demo(&mut after(3, DEMO));
    let text = save_demo(reopen(&original, None).keys("n n n 1 x u"));
    assert!(text.contains("crash s2\ntick 4\n") && !text.contains("crash s1"), "{text}");
}

#[test]
fn the_part_of_a_play_that_has_not_run_yet_is_saved_too() {
    let play = "cluster 3; elect s2; tick 9; note \"One.\"; crash s2; tick 4; note \"Two.\"";
    let mut window = TestWindow::playing(play);
    let text = save_demo(window.keys("n").line("note \"Mine.\""));
    assert!(["One.", "Mine.", "crash s2", "Two."].iter().all(|it| text.contains(it)), "{text}");
    assert!(!save_demo(window.keys("O")).contains("crash s2"));
}

#[test]
fn slides_that_are_saved_in_the_past_have_the_whole_branch() {
    let mut window = after(3, DEMO);
    let (_, html) = saved(window.keys("N N N W demo.html")).expect("it is written");
    assert!(html.contains("s2 crashes"));
    let (_, html) = saved(window.keys("O W demo.html")).expect("it is written");
    assert!(html.contains("tea=mint") && !html.contains("s2 crashes"));
}

#[test]
fn overwriting_a_saved_run_with_an_experiment_needs_a_clear_warning() {
    let mut window = reopen(&save_demo(&mut after(3, DEMO)), None);
    saving::saved(&mut window.keys("n n").app, "demo.play", Err(ExportError::Exists));
    window.sees("already exists").misses("lacks the rest").keys("Esc 3 x");
    saving::saved(&mut window.app, "demo.play", Err(ExportError::Exists));
    window.sees("lacks the rest");
}

#[test]
fn saving_warns_if_the_rest_of_a_play_cannot_be_run() {
    for rest in ["expect leader s3", "load 1; tick 900000", "back early; elect s3"] {
        let play = format!(
            "cluster 3; mark early; elect s2; tick 9; note \"One.\"; {rest}; note \"Two.\""
        );
        let mut window = TestWindow::playing(&play);
        assert!(!save_demo(window.keys("n")).contains("Two."), "{rest}");
        window.sees("without the part of the play that has not run");
        saved(window.keys("W demo.play")).expect("it is written");
        saving::saved(&mut window.app, "demo.play", Err(ExportError::Exists));
        window.sees("lacks the rest");
    }
}

#[test]
fn slides_keep_what_lies_ahead_after_an_undo_and_in_an_open_play() {
    let mut continued = TestWindow::playing("cluster 3; elect s2; tick 9");
    continued.keys(". .").line("submit tea=mint; tick 9; crash s2; tick 4").keys("' 0 Enter");
    let mut undone = after(3, DEMO);
    undone.keys("u u");
    for mut window in [continued, undone] {
        let (_, html) = saved(window.keys("W demo.html")).expect("it is written");
        assert!(html.contains("s2 crashes"));
    }
}

#[test]
fn a_recording_ends_at_the_moment_on_screen() {
    let recording =
        |line| saved(after(3, line).keys("' 7 Enter W a.cast")).expect("it is written").1;
    assert_eq!(recording("tick 60").lines().count(), recording("tick 7").lines().count());
}

#[test]
fn quitting_names_a_file_only_if_that_opens_the_moment() {
    let files = |window: &TestWindow| -> Vec<_> {
        window.app.clone().into_runs().map(|(_, file)| file.is_some()).collect()
    };
    let mut window = after(3, DEMO);
    save_demo(&mut window);
    assert_eq!(files(&window), [true]);
    save_demo(window.line("open figure-7").keys("n"));
    assert_eq!(files(&window), [false, true]);
    // A failed save leaves the earlier file, which holds only the earlier moment.
    for (keys, opens_here) in [("W demo.play", true), ("Esc s W demo.play", false)] {
        saved(window.keys(keys)).expect("it is written");
        let failure = ExportError::Failed("the disk is full".to_owned());
        saving::saved(&mut window.app, "demo.play", Err(failure));
        assert_eq!(files(&window), [false, opens_here], "{keys}");
    }
}

#[test]
fn the_slides_of_a_session_that_was_left_in_the_past_have_the_whole_branch() {
    let session = whole_text(&after(3, DEMO).keys("N N N").app.simulation);
    let folder = Folder::with(&[("session.play", session.as_bytes())]);
    assert!(shell(&folder, "granary-tui session.play --slides -").out.contains("s2 crashes"));
}

#[test]
fn a_printed_command_that_fits_a_row_is_not_split() {
    let mut window = TestWindow::of(5);
    let (name, _) = saved(window.keys("1 t s s s s x s s N W")).expect("it is written");
    saving::saved(&mut window.app, &name, Ok(()));
    window.sees("granary-tui 5-servers-tick-4.play --at 'line 11'");
}

/// A play whose rest takes more steps than a key runs at once, with the prompt ready to save it.
fn about_to_save_a_long_play() -> TestWindow {
    let mut window = TestWindow::playing("cluster 3\ntick 20000\nsubmit set last 1\n");
    window.keys("W");
    window
}

#[test]
fn the_rest_of_a_long_play_runs_in_slices_before_it_is_saved() {
    let mut window = about_to_save_a_long_play();
    assert_eq!(window.send(&Input::Key(Key::plain(KeyCode::Enter))), LoopRequest::Nothing);
    window.sees("saving the rest of the play").finish_work();
    let LoopRequest::Save { text, .. } = window.app.outbox.take_request() else {
        panic!("{}", window.shown())
    };
    assert!(text.contains("tick 20000") && text.contains("set last 1"), "{text}");
    assert_eq!(window.view().now(), Tick(0));
}

#[test]
fn a_key_waits_for_a_long_save() {
    for (key, quits) in [(Key::char('q'), true), (Key::plain(KeyCode::Esc), false)] {
        let mut window = about_to_save_a_long_play();
        window.send(&Input::Key(Key::plain(KeyCode::Enter)));
        let mut live = Window::new(window.app, FakeScreen::default());
        // By now, a key no longer waits for ordinary work.
        live.device.now.set(60_000_000);
        assert_eq!(live.turn(&[Input::Key(key)]), quits);
        assert!(!live.app.has_work());
        assert_eq!(live.device.written.len(), 1);
    }
}

#[test]
fn a_changed_file_is_not_reloaded_during_a_long_save() {
    let mut window = about_to_save_a_long_play();
    window.send(&Input::Key(Key::plain(KeyCode::Enter)));
    assert!(!reload::can_handle_file_change(&window.app));
    window.finish_work();
    assert!(reload::can_handle_file_change(&window.app));
}
