//! The fixed panes, the lines around them, and the whole frame. Drawing changes nothing but the buffer.
//!
//! Begin with [`draw`]. It draws the [`bars`] and the [`panes`], or the [`presenter`] view for lectures, where
//! [`arrangement`] has put them. These panes have a fixed position: [`logs`], [`network`], [`time`], [`states`],
//! [`now`], [`why`], [`server`] and [`store`]. The others are [overlays](crate::tui::screen::reading_column).
//!
//! The manual's `inside.md` has the steps for adding a pane.
//!
//! A text pane is a [`Sheet`](crate::tui::view_model::sheet::Sheet), and all sheets are drawn alike. A graphical pane draws
//! itself with `title`, `rows`, `draw` and `hit`, which should all get their positions from one function.
//!
//! A pane gets everything from the [`View`](crate::tui::view_model::View): the cluster, the selection and the theme.
//! `view.ui.visible_scroll(pane, rows)` gives its cursor. Text from clients and files must go through
//! [`Pen`](crate::tui::toolkit::pen::Pen), which escapes it, or through [`crate::raft::text::visible`] before a ratatui
//! widget draws it. [`crate::sim::explain`] has the sentences for events and their reasons. Panes such as [`now`] also
//! have their own.

mod arrangement;
pub(crate) mod bars;
pub(crate) mod draw;
pub(crate) mod panes;
pub(crate) mod presenter;
pub(crate) mod reading_column;
pub(crate) mod screen_reader;
pub(crate) mod welcome;
