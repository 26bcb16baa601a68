//! The state that all features share, as plain values. Nothing here draws, or handles key bindings.
//!
//! Begin with [`App`], which is a simulation and a [`Ui`]. The type is here so that a key binding can name it; its methods
//! are in [`crate::tui::app`]. A feature's own state is in its `state.rs`, which belongs to this layer. [`layout`] computes
//! the rectangle of each [`Pane`].

mod app;
mod clock;
mod cursors;
mod display;
mod frame;
pub(crate) mod glide;
pub mod layout;
mod medium;
mod mode;
mod outbox;
mod overlay;
mod pane;
mod play_needs;
pub mod preferences;
mod prompt_kind;
mod recent_input;
mod runs;

mod selection;
mod status;
pub(crate) mod tick_clock;
mod typed_lines;
mod ui;

pub use app::App;
pub use clock::Clock;
pub(crate) use display::DiagramChoice;
pub use display::{Display, Screen};
pub(crate) use frame::Frame;
pub(crate) use medium::{Medium, SlidePage};
pub use mode::Mode;
pub use outbox::{LoopRequest, Outbox};
pub use overlay::Overlay;
pub use pane::Pane;
pub(crate) use play_needs::PlayNeeds;
pub use prompt_kind::PromptKind;
pub(crate) use recent_input::{Click, KeyPress, RecentInput};
pub use runs::RunStack;
pub(crate) use runs::{OldRun, Run, is_worth_keeping};

pub use selection::Selection;
pub(crate) use status::StatusTopic;
pub use status::{Status, StatusLine};
pub use typed_lines::{Candidate, HISTORY_MAX, TypedLines};
pub use ui::{SERVERS_MAX, Ui};
