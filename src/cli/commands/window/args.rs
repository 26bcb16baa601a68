//! Options of the window. Clap prints the doc comments of the fields as help.

use crate::cli::args::{MEMORY_DEFAULT, StartArgs};
use crate::cli::commands::judge::options::TraceArgs;
use crate::cli::values::{SpeedParser, memory, one_of, size};
use crate::sim::cluster::Setup;
use crate::tui::toolkit::pace::{SPEED_DEFAULT, SPEEDS};
use crate::tui::toolkit::terminal_info::ColorChoice;
use crate::tui::toolkit::theme::Palette;
use clap::builder::ArgPredicate;
use clap::{Args, ValueHint, value_parser};
use std::ffi::OsString;
use std::iter;
use std::path::PathBuf;

#[derive(Args, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "each is an independent command-line flag")]
pub struct WindowArgs {
    #[command(flatten)]
    pub start: StartArgs,
    /// Begin with logs such as "1 1 2 / 1", or a file of logs; - is stdin
    #[arg(long, value_name = "LOGS", value_hint = ValueHint::FilePath, hide_short_help = true,
        conflicts_with_all = ["file", "statements", "nodes", "last"])]
    pub logs: Option<OsString>,
    /// With --logs: hide the answers until you reveal them
    #[arg(long, requires = "logs", hide_short_help = true)]
    pub hide_answers: bool,
    /// Pick up where you left off
    ///
    /// This also works after a crash. `--last=2` is the run before. The newest 20 are
    /// in ~/.local/state/granary or %LOCALAPPDATA%\granary.
    #[arg(long, value_name = "N", num_args = 0..=1, require_equals = true, default_missing_value = "1",
        value_parser = value_parser!(u16).range(1..), conflicts_with_all = ["file", "statements", "at", "nodes", "seed", "textbook"])]
    pub last: Option<u16>,
    /// Cause random faults while you watch
    #[arg(long, conflicts_with_all = ["frame", "hand_out", "logs"])]
    pub chaos: bool,
    /// Begin a lecture at the chapter of this minute
    #[arg(
        long,
        value_name = "MINUTE",
        requires = "file",
        conflicts_with = "at",
        hide_short_help = true
    )]
    pub from: Option<u64>,
    /// Print the play's questions as a sheet for students
    ///
    /// The play can be a lesson, a lecture, a practice problem or your own file.
    #[arg(long, requires = "file", conflicts_with = "frame", hide_short_help = true)]
    pub hand_out: bool,
    /// Print the play's pages, with the answer key to its questions
    #[arg(long, requires = "file", conflicts_with_all = ["frame", "hand_out", "chaos"], hide_short_help = true)]
    pub guide: bool,
    /// Print the window's content at this moment, and open no window
    ///
    /// The output is text, in colour on a terminal or with `--color always`. If a play fails, it shows that moment, and
    /// the exit code is 1.
    #[arg(long, group = "frame", hide_short_help = true)]
    pub print: bool,
    /// Write this moment as an SVG picture; without --at, animate a play
    ///
    /// An animation has at most 200 frames. The FILE - is standard output.
    #[arg(long, value_name = "FILE", group = "frame", hide_short_help = true, value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
    /// With --svg: draw only the logs of one moment, for a slide
    ///
    /// It draws at most 200 indexes, on white unless you give --theme.
    #[arg(long, requires = "svg", conflicts_with_all = ["print", "cast"], hide_short_help = true)]
    pub logs_only: bool,
    /// Write this moment, or a whole play, as a recording for asciinema
    ///
    /// It follows the same rules as --svg.
    #[arg(long, value_name = "FILE", group = "frame", hide_short_help = true, value_hint = ValueHint::FilePath)]
    pub cast: Option<PathBuf>,
    /// Write a play or a run as slides, in one HTML file
    ///
    /// A title is followed by each page of a play, or each milestone of a run, up to 1,000 slides. With an --at other than
    /// start or end, it has the milestones up to that moment. A slide grows beyond --size if its text needs more room. `#7`
    /// at the end of the address opens slide 7.
    #[arg(long, value_name = "FILE", group = "frame", conflicts_with_all = ["from", "logs_only"], hide_short_help = true,
        value_hint = ValueHint::FilePath)]
    pub slides: Option<PathBuf>,
    /// Columns and lines of a printed frame [default: 120x40; slides: 80x24]
    #[arg(long, value_name = "WxH", default_value = "120x40", default_value_if("slides", ArgPredicate::IsPresent, "80x24"),
        value_parser = size, requires = "frame", hide_default_value = true, hide_short_help = true)]
    pub size: (u16, u16),
    /// Run the clock at this speed
    #[arg(long, value_name = "LABEL", default_value = SPEEDS[SPEED_DEFAULT].label, hide_short_help = true,
        value_parser = SpeedParser)]
    pub speed: &'static str,
    /// Limit the memory of the run, such as 512M or 4G. Near the limit, going back takes longer; at the limit, the run
    /// pauses [default: 1G]
    #[arg(long, value_name = "SIZE", default_value = MEMORY_DEFAULT, value_parser = memory, hide_default_value = true,
        hide_short_help = true)]
    pub memory: u64,
    /// Use colours: if the terminal has them, or always
    #[arg(long, value_name = "WHEN", default_value = "auto", hide_short_help = true, value_parser = one_of([
        ("auto", ColorChoice::Auto), ("always", ColorChoice::Always), ("never", ColorChoice::Never)]))]
    pub color: ColorChoice,
    /// Colour theme; auto follows the terminal's background
    ///
    /// `dark` and `light` suit such a background, and `any` suits both. `16` uses only the terminal's 16 basic colours.
    #[arg(long, value_name = "NAME", default_value = "auto", hide_short_help = true, value_parser = one_of(
        iter::once(("auto", None)).chain(Palette::ALL.map(|(palette, word)| (word, Some(palette))))))]
    pub theme: ChosenPalette,
    /// Draw with ASCII characters only
    #[arg(long, hide_short_help = true)]
    pub ascii: bool,
    /// Leave the mouse to the terminal
    #[arg(long, hide_short_help = true)]
    pub no_mouse: bool,
    /// Move messages and timers only with each tick, not between ticks
    #[arg(long, hide_short_help = true)]
    pub no_motion: bool,
    #[command(flatten)]
    pub trace: TraceArgs,
}

impl WindowArgs {
    /// Returns the default settings for a new cluster or for `--do`.
    pub fn default_setup(&self) -> Setup {
        if self.logs.is_some() {
            Setup::textbook()
        } else if self.start.statements.is_some() {
            // `--do` is a play, so it gets the same defaults as a play in a file.
            Setup::default()
        } else {
            Setup::paper()
        }
    }

    pub fn wants_picture(&self) -> bool {
        self.svg.is_some() || self.cast.is_some() || self.slides.is_some()
    }
}

/// `None` means that the palette follows the terminal's background. The alias hides the `Option` from clap, which would
/// otherwise treat it as an optional argument.
type ChosenPalette = Option<Palette>;
