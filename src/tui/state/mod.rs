//! The window's state, as plain values. Nothing here draws, or handles key bindings. A feature's state is here too, because
//! [`Ui`] contains it.
//!
//! Begin with [`App`], which is a simulation and a [`Ui`]. The type is here so that a key binding can name it; its methods
//! are in [`crate::tui::app`]. [`layout`] computes the rectangle of each [`Pane`], and [`prompt`] is the line being typed.
//! [`clock`] starts and pauses the clock, and [`status`] owns the status line.

mod alarm;
mod app;
mod choice_cursor;
mod clock;
mod cursors;
mod diagram;
pub(crate) mod glide;
mod hand_in;
mod help;
mod last_frame;
pub mod layout;
pub(crate) mod log_panes;
pub(crate) mod log_space;
mod medium;
mod mode;
mod pane;
pub mod played_server;
pub mod preferences;
pub mod prompt;
mod prompt_kind;
mod rpc;
mod scene;
mod status;
pub(crate) mod tick_clock;
mod ui;

pub(crate) use alarm::AlarmOverlay;
pub use app::App;
pub use app::LoopRequest;
pub(crate) use app::{Click, LogsPurpose, MessageReport, PendingLogs, Run};
pub(crate) use diagram::DiagramChoice;
pub(crate) use hand_in::PendingHandIn;
pub(crate) use help::HelpPage;
pub(crate) use log_space::LogSpace;
pub(crate) use medium::{Medium, SlidePage};
pub use mode::Mode;
pub use pane::Pane;
pub(crate) use scene::{ElectionAreas, Scene};
pub(crate) use status::StatusLine;
pub(crate) use status::StatusTopic;
pub use ui::OpenOverlay;
pub use ui::SERVERS_MAX;
pub use ui::Ui;
pub(crate) use ui::{BranchEnd, CauseWalk, Subject, TextState, WarnedKey};
