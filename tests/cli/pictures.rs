//! SVG pictures and asciicast recordings. `GOLDEN=write cargo test cli::pictures` redraws the README's pictures.

use crate::support::cli::{Folder, PROGRAM, program, run, run_command};
use crate::support::environment::{clean_command, temp_folder};
use crate::support::golden::{LABEL_STYLE, check_picture};
use crate::support::look::shows_tick;
use crate::support::process::OutputOrTimeout;
use crate::support::window::frame_text::text;
use crate::support::window::live::{LiveWindow, SECOND};
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::state::App;
use granary::tui::toolkit::svg::{DefaultColors, Picture, svg};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::fs;
use std::num::NonZeroU16;
use std::process::Command;

/// The keys that are pressed before the README's picture begins, so that its first frame has a leader and a log.
const OPENING: &str = "2tsssscuser=alice\rssss";
/// The README's picture: a write, a split network with a write in the minority, and the repair. Each step has its keys,
/// what they do, and the tenths of a second that follow them.
const TOUR: [(&[&str], &str, u64); 5] = [
    (&["space"], "run the clock", 12),
    (&["c", "x=5", "Enter"], "write a value", 32),
    (&["p", "12|345", "Enter"], "split the network", 8),
    (&["c", "x=6", "Enter"], "write to the minority", 80),
    (&["H"], "heal the network", 76),
];
/// The tenths of a second between the keys of one step.
const KEY_TENTHS: u64 = 4;
/// The tenths of a second from one frame to the next. More frames would make the file too large.
const FRAME_TENTHS: u16 = 2;
/// How long the last frame stays before the picture begins again.
const LAST_FRAME_TENTHS: u32 = 30;

/// Adds a line below a frame, with the keys that have just been pressed and what they do.
fn with_keys(mut frame: Buffer, keys: &[&str], effect: &str) -> Buffer {
    let row = frame.area.height + 1;
    frame.resize(Rect { height: row + 1, ..frame.area });
    frame.set_string(1, row, format!("To {effect}, press"), Style::new());
    let mut column = u16::try_from(" To , press ".len() + effect.len()).expect("it is short");
    for key in keys {
        (column, _) = frame.set_stringn(column, row, format!(" {key} "), usize::MAX, LABEL_STYLE);
        column += 1;
    }
    frame
}

#[test]
fn the_picture_in_the_readme_is_a_recording_of_the_running_window() {
    for palette in [Palette::Dark, Palette::Light] {
        let mut app = App::new(Simulation::new(Setup::paper()));
        app.preferences.theme = Theme::new(palette, false);
        let mut window = LiveWindow::of(app);
        window.press(OPENING);
        let mut pictures = Vec::new();
        for (keys, effect, step_tenths) in TOUR {
            for (pressed_count, key) in (1..).zip(keys) {
                window.press(&key.replace("space", " ").replace("Enter", "\r"));
                let tenths = if pressed_count < keys.len() { KEY_TENTHS } else { step_tenths };
                for _ in (0..tenths).step_by(FRAME_TENTHS.into()) {
                    window.run_for(u64::from(FRAME_TENTHS) * SECOND / 10);
                    let (_, frame) = window.0.device.frames.last().expect("a frame");
                    let frame = with_keys(frame.clone(), &keys[..pressed_count], effect);
                    pictures.push(Picture { frame, tenths: FRAME_TENTHS.into() });
                }
            }
        }
        assert!(text(&pictures[0].frame).contains("user=alice ✓"));
        let shown = window.shown();
        assert!(shown.contains("s1 and s2 deleted x=6 (#4)."), "{shown}");
        pictures.last_mut().expect("a frame").tenths = LAST_FRAME_TENTHS;
        let name = format!("window-{}.svg", palette.name());
        check_picture(&name, &svg(&pictures, DefaultColors::of(palette)));
    }
}

#[test]
fn the_picture_in_the_manual_matches_what_the_program_draws() {
    for theme in ["dark", "light"] {
        let drawn = exported_file("a.svg", &["first-election", "--theme", theme], |_| ());
        check_picture(&format!("first-election-{theme}.svg"), &drawn);
    }
}

/// Plays an asciicast v2 recording to its end: a header, then `[seconds, "o", output]` lines.
fn play_recording(recording: &str) -> vt100::Parser {
    let mut lines =
        recording.lines().map(|line| serde_json::from_str(line).expect("a line is JSON"));
    let header: serde_json::Value = lines.next().expect("a recording begins with its header");
    assert_eq!(header["version"], 2);
    let size = |name: &str| {
        let size = header[name].as_u64().and_then(|size| NonZeroU16::new(size.try_into().ok()?));
        size.expect("a terminal has a size")
    };
    let mut terminal = vt100::Parser::new(size("height"), size("width"), 0);
    let mut before = 0.0;
    for event in lines {
        let [seconds, kind, output] = &event.as_array().expect("an event is a list")[..] else {
            panic!("{event} is no event");
        };
        let seconds = seconds.as_f64().expect("it begins with a time");
        assert!(seconds >= before, "{seconds} comes behind {before}");
        before = seconds;
        assert_eq!(kind, "o");
        terminal.process(output.as_str().expect("it ends with a text").as_bytes());
    }
    assert!(before > 1.0, "somebody can watch it");
    terminal
}

#[test]
fn a_recording_ends_with_the_frame_that_is_printed() {
    let folder = temp_folder();
    let file = folder.path().join("election.cast");
    let file = file.to_str().expect("a path of letters");
    let look = ["first-election", "--size", "80x24", "--theme", "dark"];
    let ran = run(&[&look[..], &["--cast", file]].concat());
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    let terminal = play_recording(&fs::read_to_string(file).expect("the recording was written"));
    let printed = run(&[&look[..], &["--color", "always", "--print", "--at", "end"]].concat());
    let (height, width) = terminal.screen().size();
    let mut paper = vt100::Parser::new(height, width, 0);
    paper.process(printed.out.trim_end().replace('\n', "\r\n").as_bytes());
    for (row, column) in (0..height.get()).flat_map(|row| (0..width.get()).map(move |at| (row, at)))
    {
        let cell = |screen: &vt100::Screen| {
            let cell = screen.cell(row, column).expect("it is on the screen");
            let text = cell.contents().trim_end().to_owned();
            (text, cell.fgcolor(), cell.bgcolor(), cell.bold(), cell.inverse(), cell.underline())
        };
        assert_eq!(cell(terminal.screen()), cell(paper.screen()), "row {row}, column {column}");
    }
}

/// The SVG or recording that the program writes; the extension of `name` selects which.
fn exported_file(name: &str, words: &[&str], change: impl Fn(&mut Command)) -> String {
    let folder = Folder::with(&[]);
    let option = if name.ends_with("svg") { "--svg" } else { "--cast" };
    let mut command =
        program(&[words, &["--size", "80x24", option, &folder.path_string(name)]].concat());
    change(&mut command);
    let ran = command.output_or_timeout().expect("it runs");
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    fs::read_to_string(folder.path(name)).expect("it was written")
}

#[test]
fn pictures_and_recordings_are_the_same_in_every_terminal_and_locale() {
    for name in ["a.svg", "a.cast"] {
        let words = ["figure-8", "--at", "end"];
        let bare = |command: &mut Command| {
            command.env_remove("LC_ALL");
            command.env("TERM", "linux").env("NO_COLOR", "1");
        };
        assert!(exported_file(name, &words, bare) == exported_file(name, &words, |_| ()), "{name}");
    }
}

#[test]
fn an_animated_picture_shows_its_last_frame_when_it_is_not_played() {
    let moving = exported_file("a.svg", &["first-election"], |_| ());
    let animations: Vec<_> = moving.split("@keyframes").skip(1).collect();
    assert!(animations.len() > 20, "a picture that moves");
    for animation in animations {
        let last_percent = |text: &str| -> f64 {
            let percent = text.trim_end_matches('%').rsplit([',', '{', '}']).next();
            percent.and_then(|number| number.parse().ok()).expect("a time")
        };
        let (shown_at, rest) = animation.split_once("{visibility:visible}").expect("it is shown");
        let (hidden_at, class) = rest.split_once("{visibility:hidden}").expect("it is hidden");
        let ends_hidden = last_percent(hidden_at) > last_percent(shown_at);
        assert_eq!(class.contains("{visibility:hidden;"), ends_hidden, "{animation}");
    }
}

#[test]
fn a_picture_preserves_spaces_without_a_style_sheet() {
    let still = exported_file("a.svg", &["first-election", "--at", "end"], |_| ());
    assert!(still.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" xml:space=\"preserve\""));
}

#[test]
fn a_recording_declares_its_colours_and_resets_the_terminal_at_its_end() {
    for (theme, ground) in [("light", "#ffffff"), ("dark", "#121216")] {
        let recording = exported_file("a.cast", &["first-election", "--theme", theme], |_| ());
        let header = recording.lines().next().expect("it has a header");
        let header: serde_json::Value = serde_json::from_str(header).expect("a line is JSON");
        assert_eq!(header["theme"]["bg"], ground);
        let palette = header["theme"]["palette"].as_str().expect("it names sixteen colours");
        assert_eq!(palette.split(':').count(), 16);
        let terminal = play_recording(&recording);
        let screen = terminal.screen();
        assert!(!screen.hide_cursor());
        assert_eq!(screen.cursor_position().0, 23);
        assert_eq!(
            screen.attributes_formatted(),
            vt100::Parser::default().screen().attributes_formatted()
        );
    }
}

#[test]
fn a_long_play_is_recorded_to_its_end() {
    let folder = Folder::with(&[("long.play", b"repeat 700: tick\nnote \"There.\"\n")]);
    let play = folder.path_string("long.play");
    let recording = exported_file("a.cast", &[&play], |_| ());
    assert!(recording.lines().count() < 210, "{}", recording.lines().count());
    let shown = play_recording(&recording).screen().contents();
    assert!(shows_tick(&shown, 700) && shown.contains("There."), "{shown}");
}

#[cfg(target_os = "linux")]
#[test]
fn an_existing_picture_survives_when_the_new_one_cannot_be_written() {
    let folder = Folder::with(&[("a.svg", b"an old one")]);
    let script = r#"trap "" XFSZ; ulimit -f 8; exec "$0" --svg "$1" figure-8"#;
    let ran = clean_command("sh")
        .args(["-c", script, PROGRAM, &folder.path_string("a.svg")])
        .output_or_timeout();
    assert_eq!(ran.expect("there is a shell").status.code(), Some(2));
    assert_eq!(fs::read(folder.path("a.svg")).ok().as_deref(), Some(b"an old one".as_slice()));
    assert_eq!(fs::read_dir(folder.path("")).expect("it is there").count(), 1, "no draft is left");
}

#[cfg(unix)]
#[test]
fn a_picture_can_be_written_to_dev_stdout() {
    let ran = run(&["figure-8", "--at", "end", "--svg", "/dev/stdout"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.starts_with("<svg") && ran.out.ends_with("</svg>\n"));
}

/// `--svg mine.play` is an easy mistake for `mine.play --svg mine.svg`.
#[test]
fn a_play_is_not_taken_for_the_name_of_the_picture() {
    let folder = Folder::with(&[("mine.play", b"elect s1"), ("LOUD.PLAY", b"elect s1")]);
    for (option, name, advice) in [
        ("--svg", "mine.play", "granary-tui mine.play --svg mine.svg"),
        ("--cast", "LOUD.PLAY", "granary-tui LOUD.PLAY --cast LOUD.cast"),
        ("--svg", "mine", "granary-tui mine --svg mine.svg"),
        ("--svg", "figure-7", "granary-tui figure-7 --svg figure-7.svg"),
    ] {
        let ran = run_command(program(&[option, name]).current_dir(folder.path("")), b"");
        assert!(ran.code == 2 && ran.err.contains(advice), "{}", ran.err);
    }
    assert_eq!(fs::read(folder.path("mine.play")).expect("it is there"), b"elect s1");
    assert_eq!(fs::read_dir(folder.path("")).expect("it is there").count(), 2);
    // These name their input, and the second `out.play` replaces only a picture.
    for name in ["figure-8", "out.play", "out.play"] {
        let mut command = program(&["mine.play", "--svg", name]);
        let ran = run_command(command.current_dir(folder.path("")), b"");
        assert_eq!(ran.code, 0, "{}", ran.err);
    }
}

#[test]
fn a_play_that_is_too_large_to_open_is_not_replaced_either() {
    let text = "tick\n".repeat(300_000);
    let folder = Folder::with(&[("long.play", text.as_bytes())]);
    assert_eq!(run(&["--svg", &folder.path_string("long.play")]).code, 2);
    assert!(fs::read(folder.path("long.play")).is_ok_and(|bytes| bytes == text.as_bytes()));
}

#[test]
fn a_picture_with_another_extension_is_written_with_a_warning() {
    let folder = Folder::with(&[]);
    let ran = run(&["--svg", &folder.path_string("a.png"), "--size", "80X24"]);
    assert!(ran.code == 0 && ran.err.contains("rename it to end in .svg"), "{}", ran.err);
    assert!(fs::read(folder.path("a.png")).expect("it was written").starts_with(b"<svg"));
    assert_eq!(run(&["--svg", &folder.path_string("a.SVG")]).err, "");
}

#[test]
fn a_missing_folder_is_named_as_the_cause() {
    let folder = Folder::with(&[]);
    let ran = run(&["--svg", &folder.path_string("slides/a.svg")]);
    assert!(ran.code == 2 && ran.err.contains("slides does not exist"), "{}", ran.err);
}
