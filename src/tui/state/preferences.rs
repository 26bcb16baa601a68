//! User preferences and history, which carry over from one run to the next.

use super::{PromptKind, TypedLines};
use crate::session::course::progress::{CourseProgress, OldQuestion};
use crate::tui::parsers::path;
use crate::tui::toolkit::colors;
use crate::tui::toolkit::pace::{SPEED_DEFAULT, SPEEDS, Speed};
use crate::tui::toolkit::theme::{Palette, Theme};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The user's progress through the course.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CourseState {
    /// Progress per lesson.
    pub progress: CourseProgress,
    /// The last lesson was read at least a day ago, so a review is due.
    pub is_old: bool,
    /// The review questions at the top of the lesson list, with their text.
    pub(crate) once_more: Vec<(OldQuestion, String)>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent, and read by name")]
pub struct Preferences {
    /// Index into [`SPEEDS`].
    speed: usize,
    /// Messages and timers move between ticks.
    has_motion: bool,
    /// The Answers pane hides each answer until the user reveals it.
    pub(crate) hides_log_answers: bool,
    pub theme: Theme,
    background_color: Option<[u8; 3]>,
    /// The user has not chosen a palette, so it follows the terminal's background once that is reported.
    pub(crate) follows_background: bool,
    /// The window runs in a web page, where some keys and messages do not apply.
    pub in_browser: bool,
    /// The mouse is left to the terminal, for selecting text.
    pub(crate) gives_mouse: bool,
    /// The hint to enlarge the font for presenting has already been shown.
    pub(crate) has_presented: bool,
    /// The presenter view shows the elapsed and the planned time of a lecture.
    pub(crate) shows_lecture_time: bool,
    /// The history of the statement prompt.
    pub typed: TypedLines,
    /// The history of the search prompt.
    pub searched: TypedLines,
    pub(crate) entered_logs: TypedLines,
    pub(crate) client_commands: TypedLines,
    /// The folder that `~` stands for in a typed path.
    pub(crate) home: Option<String>,
    /// The name that was last typed for a hand-in.
    pub(crate) student: String,
    pub course: CourseState,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            speed: SPEED_DEFAULT,
            has_motion: true,
            hides_log_answers: false,
            theme: Theme::default(),
            background_color: None,
            follows_background: false,
            in_browser: false,
            gives_mouse: false,
            has_presented: false,
            shows_lecture_time: false,
            typed: TypedLines::default(),
            searched: TypedLines::default(),
            entered_logs: TypedLines::default(),
            client_commands: TypedLines::default(),
            home: None,
            student: String::new(),
            course: CourseState::default(),
        }
    }
}

impl Preferences {
    pub fn speed(&self) -> Speed {
        SPEEDS[self.speed]
    }

    /// Whether there is a faster speed or, if `faster` is false, a slower one.
    pub fn has_speed(&self, faster: bool) -> bool {
        if faster { self.speed + 1 < SPEEDS.len() } else { self.speed > 0 }
    }

    /// Switches to the next faster or slower speed. Returns whether there was one.
    pub fn change_speed(&mut self, faster: bool) -> bool {
        if !self.has_speed(faster) {
            return false;
        }
        self.speed = if faster { self.speed + 1 } else { self.speed - 1 };
        true
    }

    /// Switches to the speed with this label, such as `x4`. Returns whether it exists.
    pub fn set_speed(&mut self, label: &str) -> bool {
        let Some(index) = SPEEDS.iter().position(|speed| speed.label == label) else {
            return false;
        };
        self.speed = index;
        true
    }

    pub(crate) fn has_motion(&self) -> bool {
        self.has_motion
    }

    /// Lets messages and timers move between ticks, or only with each tick.
    pub fn set_motion(&mut self, has_motion: bool) {
        self.has_motion = has_motion;
    }

    /// From now on, the Answers pane opens with its answers hidden.
    pub(crate) fn hide_log_answers(&mut self) {
        self.hides_log_answers = true;
    }

    /// Switches to the next palette, and returns its name.
    pub(crate) fn next_theme(&mut self) -> &'static str {
        self.follows_background = false;
        let palettes = Palette::ALL.map(|(palette, _)| palette);
        let index = palettes.iter().position(|palette| *palette == self.theme.palette).unwrap_or(0);
        self.theme.palette = palettes[(index + 1) % palettes.len()];
        self.theme.palette.name()
    }

    /// Records the terminal's background, and picks the matching palette unless the user has chosen one.
    pub fn heed_background(&mut self, is_light: bool) {
        self.theme.is_on_light = Some(is_light);
        if self.follows_background {
            self.theme.palette = if is_light { Palette::Light } else { Palette::Dark };
        }
    }

    /// Sets the red, green and blue of the terminal's background, if known, so that the theme's greys stay visible on it.
    pub fn set_background_color(&mut self, color: Option<[u8; 3]>) {
        self.background_color = color;
    }

    /// Adapts the cells of `area`, which must have just been drawn, to the terminal.
    pub fn adapt_colors(&self, area: Rect, buffer: &mut Buffer) {
        colors::adapt(&self.theme, self.background_color, area, buffer);
    }

    /// The history of a kind of prompt, if it keeps one.
    pub(crate) fn history(&mut self, kind: PromptKind) -> Option<&mut TypedLines> {
        match kind {
            PromptKind::Client => Some(&mut self.client_commands),
            PromptKind::Search => Some(&mut self.searched),
            PromptKind::Command => Some(&mut self.typed),
            _ => None,
        }
    }

    /// Replaces a leading `~` in a path with the user's home folder.
    pub(crate) fn expand_home(&self, path: &str) -> String {
        path::expand_home(path, self.home.as_deref())
    }
}
