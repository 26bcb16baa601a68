//! The panes that show the cluster. They depend on no feature, and drawing changes nothing but the buffer.
//!
//! Begin with [`server`], which is short, and then read [`logs`], which has the rows of the servers. Those two have a
//! fixed position, as do [`messages`], [`ring`], [`time`], [`states`], [`now`], [`store`] and [`variables`].
//! [`details`] and [`members`] open as overlays. [`crate::tui::features`] has the steps for adding a pane.
//!
//! A pane is defined by a [`PaneRow`](crate::tui::view_model::PaneRow). A text pane is a
//! [`Sheet`](crate::tui::view_model::sheet::Sheet), and all sheets are drawn alike. A graphical pane draws itself with
//! `title`, `rows`, `draw` and `hit`, which should all get their positions from one function.
//!
//! A pane gets everything from the [`View`](crate::tui::view_model::View): the cluster, the selection and the theme.
//! `view.ui.visible_scroll(pane, rows)` gives its cursor. Text from clients and files must go through
//! [`Pen`](crate::tui::toolkit::pen::Pen), which escapes it, or through [`crate::raft::text::visible`] before a ratatui
//! widget draws it. [`crate::sim::explain`] has the sentences for events and their reasons. Panes such as [`now`] also
//! have their own.
//!
//! A pane asks `view.shows()` what it may reveal, and never why. Only that value knows what the user is doing, so that
//! all panes keep the same secrets. If no field fits, add one that names the thing to be shown.

pub mod details;
pub mod logs;
pub mod members;
pub mod messages;
pub mod now;
pub(crate) mod ring;
pub(crate) mod server;
pub(crate) mod states;
pub mod store;
pub(crate) mod time;
pub(crate) mod variables;
