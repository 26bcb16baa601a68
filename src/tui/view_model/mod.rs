//! Types and helpers that all drawing code shares. They read the window's state, but depend on no pane or key handler.
//!
//! Begin with [`View`], from which a frame is drawn, and [`PaneRow`], which defines a pane. The tables of panes and
//! keys are defined in higher modules: reach them through `view.row(pane)` and `view.keymap`.
//!
//! - [`picture`] builds what there is to see of the cluster, as a plain value.
//! - [`disclosure`] decides what the panes may show, and [`page_text`] reads the keywords in a play's texts.
//! - [`keymap`] says what a key means now, and [`window_verbs`] what a word at the prompt means.
//! - A [`layer`] is an entry in the stack that decides who gets an input.
//! - [`measures`] has the sizes that depend on the layout.
//! - [`subject`] decides which message a frame is about, and [`milestone`] what it shows of a milestone.
//! - A [`sheet`] is a pane that consists of text rows.
//! - [`wording`] turns values and events into text.
//! - The other files compute what several panes show.
//!
//! A count on the screen, such as of votes or copies, needs a function in `sim/explain/facts/counts.rs` or
//! `server_status.rs`. A sentence of the summary needs a case in `sim/explain/facts/situation`, its words in
//! `sim/explain/wording/situation.rs`, and a check that it is true in `tests/sim/spec/claims/now.rs`. An event is put
//! into words by [`crate::sim::explain::wording`].

mod disclosure;
pub mod keymap;
mod layer;
pub(crate) mod measures;
pub(crate) mod member_change;

mod milestone;
pub(crate) mod page_text;
mod pane_row;
pub mod picture;
pub(crate) mod play_titles;

mod retries;
pub(crate) mod sheet;
pub mod store_keys;
pub(crate) mod subject;
mod view;
pub mod window_verbs;
mod wording;

pub(crate) use keymap::refusal::{KeyRefusal, KeyResult};
pub(crate) use layer::{Flow, InputResult, LAYER_DEFAULTS, Layer};
pub(crate) use pane_row::PANE_DEFAULTS;
pub use pane_row::PaneRow;
pub(crate) use pane_row::{Target, newest_or};
pub(crate) use picture::status::ServerStatus;
pub use view::View;
pub(crate) use wording::words;
pub(crate) use wording::{
    entry_status, entry_text, keys, latency, request_status, rpc_lines, shorten, web_page,
};
