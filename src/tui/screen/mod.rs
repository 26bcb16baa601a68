//! The fixed panes, the lines around them, and the whole frame. Drawing changes nothing but the buffer.
//!
//! Begin with [`draw`]. It draws the [`bars`] and the [`panes`], or the [`presenter`] view for lectures, where
//! [`arrangement`] has put them. Six panes have a fixed place: [`logs`], [`network`], [`time`], [`why`], [`server`] and
//! [`store`]; [`now`] borrows the top of Why. The others are [overlays](crate::tui::overlays).
//!
//! # Adding a pane
//!
//! Programs can match [`Pane`](crate::tui::state::Pane) and [`Mode`](crate::tui::state::Mode) whole, so neither may get a
//! variant. A new pane borrows the place, the cursor and the key modes of an existing one, as States does from Time. It
//! needs:
//!
//! - its file, here or in `overlays`;
//! - a private field of `Ui` that says when it is shown, such as `shows_states`;
//! - a branch on that field in the functions of the host's [`PaneRow`](crate::tui::context::PaneRow), as in `time/mod.rs`. A
//!   text or a list borrows from Details;
//! - its size in `arrangement.rs`, if that differs from the host's;
//! - the key that sets the field, and a word in `app/saved_focus.rs` if `--last` should restore it.
//!
//! A text pane is a [`Sheet`](crate::tui::context::sheet::Sheet), and all sheets are drawn alike. A graphical pane draws
//! itself with `title`, `rows`, `draw` and `hit`, which should all get their positions from one function.
//!
//! A pane gets everything from the [`View`](crate::tui::context::View): the cluster, the selection and the theme.
//! `view.ui.seen(pane, rows)` gives its cursor. Text from clients and files must go through
//! [`Pen`](crate::tui::toolkit::pen::Pen), which escapes it, or through [`crate::raft::text::visible`] before a ratatui
//! widget draws it. Sentences about the cluster come from [`crate::sim::explain`].

mod arrangement;
pub(crate) mod bars;
pub(crate) mod draw;
pub(crate) mod logs;
pub(crate) mod network;
pub(crate) mod now;
pub(crate) mod panes;
pub(crate) mod presenter;
mod role;
pub(crate) mod server;
pub(crate) mod store;
pub(crate) mod time;
pub(crate) mod why;
