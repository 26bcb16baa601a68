//! Test driver for the window, without a terminal. It handles keys, clicks and pastes, and draws frames, as the event
//! loop does.
//!
//! In `keys("t e e : submit set x 5 Enter")`, words are typed letter by letter, with spaces between them while a prompt
//! is open. Names such as `Enter` and `Ctrl-L` are single keys.

pub mod demonstration;
pub mod frame_text;
pub mod lessons;
pub mod live;
pub mod overlays;
mod rows;
pub mod scenarios;
pub mod sessions;
pub mod state;

use crate::support::look::{is_marked, without_margin};
use crate::support::window::frame_text::text;
use granary::cluster::{ClusterView, Setup};
use granary::explain::why::Answer;
use granary::ids::NodeId;
use granary::play::parse_play;
use granary::session::OpenPlay;
use granary::session::{Page, ShippedPlay, Simulation, shipped_play};
use granary::transport::MessageNumber;
use granary::tui::app::frame;
use granary::tui::features::causes::state::Question;
use granary::tui::state::layout::Layout;
use granary::tui::state::{App, LoopRequest};
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;

/// The number of steps that the event loop runs at once.
pub const SLICE: usize = 1000;
/// More slices than any test needs, except for statements that it cancels.
const SLICES_MAX: usize = 10_000;

/// Far more presses than the longest play needs.
const PRESSES_MAX: usize = 2000;

/// The time that passes before each key, in microseconds.
const KEY_INTERVAL_MICROS: u64 = 1_000_000;

const NAMED_KEYS: [(&str, KeyCode); 16] = [
    ("Enter", KeyCode::Enter),
    ("Esc", KeyCode::Esc),
    ("Tab", KeyCode::Tab),
    ("BackTab", KeyCode::BackTab),
    ("Backspace", KeyCode::Backspace),
    ("Delete", KeyCode::Delete),
    ("Up", KeyCode::Up),
    ("Down", KeyCode::Down),
    ("Left", KeyCode::Left),
    ("Right", KeyCode::Right),
    ("Home", KeyCode::Home),
    ("End", KeyCode::End),
    ("PgUp", KeyCode::PageUp),
    ("PgDn", KeyCode::PageDown),
    ("F1", KeyCode::Function(1)),
    ("space", KeyCode::Char(' ')),
];

pub struct TestWindow {
    pub app: App,
    /// Columns and rows.
    pub size: (u16, u16),
}

impl TestWindow {
    /// A new cluster at 80x24.
    pub fn of(nodes: u64) -> Self {
        Self::at(Simulation::new(Setup { nodes, ..Setup::paper() }))
    }

    /// Opens the shipped play `name`.
    pub fn shipped(name: &str) -> Self {
        let open = shipped_play(name).and_then(ShippedPlay::open);
        Self::at_play(open.expect("the play is shipped"))
    }

    /// Parses and opens a play.
    pub fn playing(text: &str) -> Self {
        let play = parse_play(text).expect("the play can be read");
        let name = play.title.clone().unwrap_or_default();
        Self::at(Simulation::open(OpenPlay::new(name, play)))
    }

    pub fn at_play(open: OpenPlay) -> Self {
        Self::at(Simulation::open(open))
    }

    pub fn at(simulation: Simulation) -> Self {
        Self { app: App::new(simulation), size: (80, 24) }
    }

    pub fn sized(mut self, width: u16, height: u16) -> Self {
        self.size = (width, height);
        self
    }

    /// Switches colours off, so that the edges of cells and the mark of a check are text.
    pub fn without_colors(mut self) -> Self {
        self.app.preferences.theme = Theme::new(Palette::Never, false);
        self
    }

    pub fn view(&self) -> ClusterView<'_> {
        self.app.simulation.view()
    }

    /// The leader of the highest term.
    pub fn leader(&self) -> NodeId {
        self.view().leader().expect("somebody leads")
    }

    /// Advances the window's clock by a second, sends `input`, and runs one slice of work.
    pub fn send(&mut self, input: &Input) -> LoopRequest {
        self.layout();
        self.app.now += KEY_INTERVAL_MICROS;
        let request = self.app.update(input);
        self.app.work(SLICE);
        request
    }

    /// Presses a key `times` times, `milliseconds` apart.
    pub fn hold(&mut self, name: &str, times: usize, milliseconds: u64) -> &mut Self {
        let key = key(name);
        for _ in 0..times {
            self.layout();
            self.app.now += milliseconds * 1000;
            self.app.update(&Input::Key(key));
            self.finish_work();
        }
        self
    }

    /// Presses a key, and runs only `steps` steps of the resulting work.
    pub fn press_and_step(&mut self, name: &str, steps: usize) -> &mut Self {
        self.layout();
        self.app.now += KEY_INTERVAL_MICROS;
        self.app.update(&Input::Key(key(name)));
        self.app.work(steps);
        self
    }

    /// Presses a key, and finishes the resulting work. Returns the request of either.
    pub fn press(&mut self, key: Key) -> LoopRequest {
        let request = self.send(&Input::Key(key));
        self.finish_work();
        if request == LoopRequest::Nothing { self.app.outbox.take_request() } else { request }
    }

    /// Finishes all pending work.
    #[track_caller]
    pub fn finish_work(&mut self) {
        for _ in 0..SLICES_MAX {
            if !self.app.has_work() {
                return;
            }
            self.app.work(SLICE);
        }
        panic!("the window still has work after {SLICES_MAX} slices:\n{}", self.shown());
    }

    /// Presses keys by name; see the module's comment.
    pub fn keys(&mut self, keys: &str) -> &mut Self {
        for word in keys.split_whitespace() {
            if let Some(key) = named_key(word) {
                self.press(key);
                continue;
            }
            let typed =
                self.app.ui.prompt.get().map(granary::tui::features::prompt::state::Prompt::text);
            if typed.is_some_and(|text| !text.is_empty() && !text.ends_with(' ')) {
                self.press(Key::char(' '));
            }
            for letter in word.chars() {
                self.press(Key::char(letter));
            }
        }
        self
    }

    /// Presses `keys` until `condition` holds, or not at all if it already does. Fails after [`PRESSES_MAX`] presses.
    #[track_caller]
    pub fn press_until(
        &mut self,
        keys: &str,
        mut condition: impl FnMut(&mut Self) -> bool,
    ) -> &mut Self {
        for _ in 0..PRESSES_MAX {
            if condition(self) {
                return self;
            }
            self.keys(keys);
        }
        let shown = self.shown();
        assert!(
            condition(self),
            "the condition is still false after {PRESSES_MAX} presses of `{keys}`:\n{shown}"
        );
        self
    }

    pub fn is_at_question(&self) -> bool {
        matches!(self.app.simulation.page(), Some(Page::Question(_)))
    }

    pub fn is_at_end_of_play(&self) -> bool {
        self.app.simulation.narrator().next_statement().is_none()
    }

    /// Enters `line` at the prompt, and runs it.
    pub fn line(&mut self, line: &str) -> &mut Self {
        self.press(Key::char(':'));
        self.send(&Input::Paste(line.to_owned()));
        self.press(Key::plain(KeyCode::Enter));
        self
    }

    /// Left-clicks the first cell of `words` on the screen.
    pub fn click_on(&mut self, words: &str) -> &mut Self {
        let (column, row) = self.position_of(words);
        self.send(&Input::Click { column, row });
        self.finish_work();
        self
    }

    /// The column and row of `words` on the screen.
    pub fn position_of(&mut self, words: &str) -> (u16, u16) {
        let shown = self.shown();
        let found = shown.lines().enumerate().find_map(|(row, line)| {
            let byte = line.find(words)?;
            Some((line[..byte].chars().count(), row))
        });
        let (column, row) = found.unwrap_or_else(|| panic!("no `{words}` on:\n{shown}"));
        let cell = |place: usize| u16::try_from(place).expect("a screen is small");
        (cell(column), cell(row))
    }

    /// Runs the clock for `ticks`.
    pub fn pass_ticks(&mut self, ticks: usize) {
        for _ in 0..ticks {
            self.app.pass_ticks(1);
            self.finish_work();
        }
    }

    /// The layout of the next frame.
    pub fn layout(&mut self) -> Layout {
        self.app.lay_out_frame(self.size.0, self.size.1)
    }

    pub fn frame(&mut self) -> Buffer {
        frame::frame(&mut self.app, self.size)
    }

    /// The frame's text.
    pub fn shown(&mut self) -> String {
        text(&self.frame())
    }

    /// The first line of the frame that starts with `words`, ignoring the selection mark.
    pub fn row(&mut self, words: &str) -> String {
        let shown = self.shown();
        let bare = |line: &&str| without_margin(line).starts_with(words);
        let found = shown.lines().find(bare);
        found.unwrap_or_else(|| panic!("no row `{words}` on:\n{shown}")).to_owned()
    }

    /// The contents of the reading column, as one line.
    pub fn reading_column(&mut self) -> String {
        let (layout, frame) = (self.layout(), self.frame());
        let area = layout.completions.union(layout.reading_area.unwrap_or(layout.completions));
        let line = |y| (area.left()..area.right()).map(|x| frame[(x, y)].symbol()).collect();
        let lines: Vec<String> = (area.top()..area.bottom()).map(line).collect();
        lines.join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// The lines of the summary in the Now pane. Unless it shows an RPC, the last one has the keys. Empty if there is no summary.
    pub fn summary_lines(&mut self) -> Vec<String> {
        let (area, frame) = (self.layout().summary(), self.frame());
        let lines =
            area.rows().map(|row| row.positions().map(|it| frame[it].symbol()).collect::<String>());
        lines.map(|line| line.trim().to_owned()).collect()
    }

    /// The summary as one line, with single spaces.
    pub fn summary(&mut self) -> String {
        self.summary_lines().join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Asserts that `words` are on the screen.
    #[track_caller]
    pub fn sees(&mut self, words: &str) -> &mut Self {
        let shown = self.shown();
        let is_there = shown.contains(words) || self.reading_column().contains(words);
        assert!(is_there, "no `{words}` on:\n{shown}");
        self
    }

    /// Asserts that `words` are not on the screen.
    #[track_caller]
    pub fn misses(&mut self, words: &str) -> &mut Self {
        let shown = self.shown();
        let is_there = shown.contains(words) || self.reading_column().contains(words);
        assert!(!is_there, "`{words}` on:\n{shown}");
        self
    }

    /// Asserts that `words` begin the selected row of a list, or a line of a page's text.
    #[track_caller]
    pub fn sees_marked(&mut self, words: &str) -> &mut Self {
        assert!(self.is_marked(words), "no marked `{words}` on:\n{}", self.shown());
        self
    }

    /// The opposite of [`Self::sees_marked`].
    #[track_caller]
    pub fn misses_marked(&mut self, words: &str) -> &mut Self {
        assert!(!self.is_marked(words), "marked `{words}` on:\n{}", self.shown());
        self
    }

    fn is_marked(&mut self, words: &str) -> bool {
        is_marked(&self.shown(), words) || is_marked(&self.reading_column(), words)
    }

    /// The text in the help's search field. Fails if the help is closed.
    pub fn help_search(&self) -> &str {
        self.app.ui.help().expect("the help is open").search()
    }

    /// The open answers to a why-question.
    pub fn answers(&self) -> &[Answer] {
        self.app.ui.question().map_or(&[], Question::answers)
    }

    pub fn selected_message(&self) -> Option<MessageNumber> {
        self.app.view().selected_message().map(|flight| flight.number)
    }

    /// The status line's response to the last key, or an empty string.
    pub fn status_line(&self) -> String {
        let status = self.app.ui.status.line();
        status.map_or(String::new(), |line| line.text.clone())
    }
}

/// A window in its initial state, to draw other simulations with [`App::view_of`].
pub fn blank_app() -> App {
    App::new(Simulation::new(Setup { nodes: 1, ..Setup::paper() }))
}

/// A key by its name, or the letter itself.
pub fn key(word: &str) -> Key {
    named_key(word).unwrap_or_else(|| Key::char(word.chars().next().expect("a letter")))
}

fn named_key(word: &str) -> Option<Key> {
    if let Some(letter) = word.strip_prefix("Ctrl-") {
        let letter = letter.chars().next().expect("a letter behind Ctrl-");
        return Some(Key::ctrl(letter.to_ascii_lowercase()));
    }
    let found = NAMED_KEYS.iter().find(|(name, _)| *name == word);
    found.map(|(_, code)| Key::plain(*code))
}
