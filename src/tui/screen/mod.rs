//! The fixed panes, the lines around them, and the whole frame. Drawing changes nothing but the buffer.
//!
//! Begin with [`draw`]. It draws the [`bars`] and the [`panes`], or the [`presenter`] view for lectures, where
//! [`arrangement`] has put them. These panes have a place of their own: [`logs`], [`network`], [`time`], [`states`],
//! [`now`], [`why`], [`server`] and [`store`]. The others are [overlays](crate::tui::overlays).
//!
//! # Adding a pane
//!
//! 1. Add a variant to [`Pane`](crate::tui::state::Pane). In `state/released.rs`, name the released pane that programs see
//!    in its place.
//! 2. Write its [`PaneRow`](crate::tui::context::PaneRow) in a file of its own, here or in `overlays`, and list that in
//!    [`panes::PANES`].
//! 3. An overlay is shown by `Ui::open_pane`, and its keys are bound within `Mode::Of(pane)`. Any other pane gets its area
//!    in `state/layout.rs`.
//!
//! A text pane is a [`Sheet`](crate::tui::context::sheet::Sheet), and all sheets are drawn alike. A graphical pane draws
//! itself with `title`, `rows`, `draw` and `hit`, which should all get their positions from one function.
//!
//! A pane gets everything from the [`View`](crate::tui::context::View): the cluster, the selection and the theme.
//! `view.ui.visible_scroll(pane, rows)` gives its cursor. Text from clients and files must go through
//! [`Pen`](crate::tui::toolkit::pen::Pen), which escapes it, or through [`crate::raft::text::visible`] before a ratatui
//! widget draws it. [`crate::sim::explain`] words events and their reasons. Many other sentences, such as those of
//! [`now`], are worded by their pane.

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
pub(crate) mod states;
pub(crate) mod store;
pub(crate) mod time;
pub(crate) mod why;
