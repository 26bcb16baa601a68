//! Text and fills can be seen in every theme, with the default colours of real terminals.

use crate::support::colors::{TERMINALS, Terminal, XTERM, rgb};
use crate::support::look::ClockState;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{CONFLICT, SAME_MOMENT, VIEWS, after};
use crate::tui::picture::sketch::Sketch;
use granary::ids::Term;
use granary::session::LESSONS;
use granary::tui::state::LoopRequest;
use granary::tui::state::preferences::Preferences;
use granary::tui::toolkit::input::{Key, KeyCode};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use std::collections::{BTreeSet, HashSet};

const TEXT_CONTRAST_MIN: f64 = 3.0;

/// The default terminals, and for 256 colours also some popular backgrounds.
fn terminals(palette: Palette) -> Vec<Terminal> {
    let mut terminals = TERMINALS.to_vec();
    if palette != Palette::Sixteen {
        terminals.extend([
            XTERM.with_colors("VS Code", "cccccc", "181818"),
            XTERM.with_colors("Ubuntu", "ffffff", "300a24"),
            XTERM.with_colors("Nord", "d8dee9", "2e3440"),
            XTERM.with_colors("dark teal", "eee8d5", "002b36"),
            XTERM.with_colors("cream", "000000", "fdf6e3"),
            XTERM.with_colors("light grey", "000000", "eeeeee"),
        ]);
    }
    // Only these two palettes know the background.
    if matches!(palette, Palette::Dark | Palette::Light) {
        terminals.push(XTERM.with_colors("silver", "000000", "c0c0c0"));
        terminals.push(XTERM.with_colors("slate", "ffffff", "505860"));
    }
    terminals
}

fn set_up(preferences: &mut Preferences, palette: Palette, terminal: &Terminal) {
    let background = rgb(terminal.background);
    preferences.theme = Theme::new(palette, false);
    preferences.heed_background(background[1] > 128);
    preferences.set_background_color(Some(background));
}

/// Lines, bars and the dots of the network are not text.
fn is_text(symbol: &str) -> bool {
    !symbol
        .starts_with(|sign| matches!(sign, ' ' | '\u{2500}'..='\u{259f}' | '\u{2800}'..='\u{28ff}'))
}

/// Collects the text that is too faint.
#[derive(Default)]
struct Survey {
    checked: HashSet<(&'static str, Style)>,
    faults: BTreeSet<String>,
}

impl Survey {
    fn add(&mut self, mut draw: impl FnMut(Palette, &Terminal) -> Buffer) {
        for (palette, name) in Palette::ALL {
            let frame = draw(palette, &TERMINALS[usize::from(palette == Palette::Dark)]);
            let is_new = |index: &usize| {
                let cell = &frame.content[*index];
                is_text(cell.symbol()) && self.checked.insert((name, cell.style()))
            };
            let new_cells: Vec<_> = (0..frame.content.len()).filter(is_new).collect();
            if new_cells.is_empty() {
                continue;
            }
            for terminal in terminals(palette) {
                let frame = draw(palette, &terminal);
                for cell in new_cells.iter().map(|index| &frame.content[*index]) {
                    // No ANSI red suits both Konsole and Xfce. Konsole gets 256 colours by default.
                    let is_konsole_red = terminal.name == "Konsole" && cell.fg == Color::LightRed;
                    let minimum = if is_konsole_red { 2.75 } else { TEXT_CONTRAST_MIN };
                    let contrast = terminal.text_contrast(cell.style());
                    if contrast < minimum {
                        self.faults.insert(format!(
                            "{name}: `{}` in {} on {}, {:?}, has {contrast:.2} in {}",
                            cell.symbol(),
                            cell.fg,
                            cell.bg,
                            cell.modifier,
                            terminal.name
                        ));
                    }
                }
            }
        }
    }

    fn add_window(&mut self, window: &mut TestWindow) {
        self.add(|palette, terminal| {
            set_up(&mut window.app.preferences, palette, terminal);
            window.frame()
        });
    }

    #[track_caller]
    fn assert_readable(&self) {
        assert!(self.checked.len() > 40, "only {} styles were seen", self.checked.len());
        assert!(self.faults.is_empty(), "{:#?}", self.faults);
    }
}

#[test]
fn all_text_of_every_view_is_readable_in_every_term() {
    let mut runs = vec![String::new(), SAME_MOMENT.to_owned()];
    for term in 1..=9 {
        let elected = "crash s1; restart s1; elect s1; settle; ".repeat(term)
            + "submit city=Paris; settle; snapshot s4";
        assert_eq!(
            after(5, &elected).view().nodes().map(|node| node.hard_state().term).max(),
            Some(Term(term as u64))
        );
        let split =
            format!("{elected}; partition s1 s2 | s3 s4 s5; submit name=Ada; tick 2; elect s3");
        runs.push(format!("{split}; tick; crash s2 s4"));
        runs.push(format!("{split}; tick 5; heal; tick 6; pause s5"));
    }
    let overlays = [
        "?",
        "? Tab",
        "? vote",
        "A",
        "B",
        "L",
        "R",
        "w",
        "Enter",
        "Tab",
        "Tab Tab Up",
        "e",
        "b b v",
        ": e Tab",
        "p",
        "I",
    ];
    let mut survey = Survey::default();
    for (run, size) in runs.iter().flat_map(|run| [(run, (80, 24)), (run, (200, 50))]) {
        let app = after(5, run).app;
        assert!(!app.ui.prompt.is_open(), "{run} was refused");
        for keys in VIEWS.iter().chain(&overlays) {
            survey.add_window(TestWindow { app: app.clone(), size }.keys(keys));
        }
    }
    survey.assert_readable();
}

#[test]
fn all_text_of_the_picture_is_readable_in_every_term() {
    let mut survey = Survey::default();
    for term in 1..=9 {
        let elected = "crash s1; restart s1; elect s1; settle; ".repeat(term);
        let split = format!(
            "{elected} submit city=Paris; settle; partition s1 s2 | s3 s4 s5; submit name=Ada; tick 2; elect s3"
        );
        for rest in [
            "",
            "tick; crash s2; cut s4 s5",
            "tick 5",
            "tick 5; heal; tick 2",
            "tick 5; heal; tick 6",
        ] {
            let mut window = after(5, &format!("{split}; {rest}"));
            assert!(!window.app.ui.prompt.is_open(), "{rest} was refused");
            for keys in ["", "Tab", "Tab", "b"] {
                window.keys(keys).layout();
                survey.add(|palette, terminal| {
                    set_up(&mut window.app.preferences, palette, terminal);
                    let preferences = &window.app.preferences;
                    let sketch = Sketch::of(&window.app.view(), (120, 30), &preferences.theme);
                    let mut frame = sketch.painted(&preferences.theme);
                    preferences.adapt_colors(frame.area, &mut frame);
                    frame
                });
            }
        }
    }
    survey.assert_readable();
}

#[test]
fn all_text_of_the_lessons_is_readable() {
    let mut survey = Survey::default();
    for lesson in LESSONS {
        let mut window = TestWindow::shipped(lesson.name).sized(120, 30);
        for _ in 0..25 {
            survey.add_window(window.keys("PgDn"));
        }
    }
    survey.assert_readable();
}

#[test]
fn all_text_of_a_trace_is_readable() {
    let mut survey = Survey::default();
    let mut window = crate::judge::window::window(&crate::judge::mistakes::truncating());
    let area = Rect::new(0, 0, 120, 40);
    for keys in ["", "e", "bbb", "bbbbbb", "?"] {
        crate::judge::window::after(&mut window, keys);
        survey.add(|palette, terminal| {
            set_up(&mut window.preferences, palette, terminal);
            let mut frame = Buffer::empty(area);
            window.draw(area, &mut frame);
            frame
        });
    }
    survey.assert_readable();
}

#[test]
fn cards_and_the_selected_row_stand_out_from_every_background() {
    for terminal in terminals(Palette::Dark) {
        let palette =
            if rgb(terminal.background)[1] > 128 { Palette::Light } else { Palette::Dark };
        for keys in ["", "L"] {
            let mut window = after(3, "crash s2");
            set_up(&mut window.app.preferences, palette, &terminal);
            let fills: HashSet<_> =
                window.keys(keys).frame().content.iter().map(|cell| cell.bg).collect();
            // Where the theme paints its own background, the terminal's cannot be seen.
            if !fills.contains(&Color::Reset) {
                assert!(["silver", "slate"].contains(&terminal.name), "{}", terminal.name);
                continue;
            }
            for fill in fills.into_iter().filter(|fill| *fill != Color::Reset) {
                assert!(terminal.fill_contrast(fill) > 1.1, "{fill} in {}", terminal.name);
            }
        }
    }
}

#[test]
fn on_an_unknown_background_an_uncommitted_command_has_no_fill() {
    for palette in [Palette::Any, Palette::Sixteen] {
        for keys in ["", "1 x"] {
            let mut window = after(5, CONFLICT).sized(120, 30);
            window.app.preferences.theme = Theme::new(palette, false);
            let position = window.keys(keys).position_of("x=5");
            assert_eq!(window.frame()[position].bg, Color::Reset);
        }
    }
}

#[test]
fn no_term_has_the_grey_of_a_crashed_server() {
    for palette in [Palette::Dark, Palette::Light] {
        for term in 1..=9 {
            let theme = Theme::new(palette, false);
            let greys = [theme.track().bg, theme.on_disk().bg];
            assert!(!greys.contains(&theme.tint(Term(term)).bg), "term {term}");
        }
    }
}

#[test]
fn a_saved_picture_does_not_depend_on_the_background() {
    let [on_black, on_grey] = [[0; 3], [38; 3]].map(|background| {
        let mut window = TestWindow::of(3);
        window.app.preferences.set_background_color(Some(background));
        window.keys("t W Ctrl-U a.svg").press(Key::plain(KeyCode::Enter))
    });
    assert!(matches!(on_black, LoopRequest::Save { .. }) && on_black == on_grey);
}

#[test]
fn only_the_subject_has_the_strongest_style() {
    for (palette, name) in Palette::ALL {
        let mut window = after(7, "elect s6").sized(140, 40);
        let theme = Theme::new(palette, false);
        window.app.preferences.theme = theme;
        let mut look_of = |words: &str| {
            let position = window.position_of(words);
            let cell = &window.frame()[position];
            (cell.fg, cell.bg, cell.modifier)
        };
        let calm = [look_of(ClockState::Paused.label()), look_of("CANDIDATE"), look_of("n] next")];
        for (_, background, modifier) in calm {
            let is_block = Some(background) == theme.ask().bg;
            assert!(!is_block && !modifier.contains(Modifier::REVERSED), "{name}: {calm:?}");
        }
        let [clock, role, key] = calm;
        assert!(key != clock && key != role, "{name}: {calm:?}");
    }
}
