//! The features of the window. Each is a folder of plain functions that take the [`App`](crate::tui::state::App).
//!
//! Most have `mod.rs` for what they do, `keys.rs` for their rows of the keymap, and `draw.rs` for their pane. Begin with
//! [`rules`], a short one. The manual's `inside.md` has the order in which features may import each other. A handler that
//! opens a play or runs a binding may have switched to another run, so it must read the state again afterwards.
//!
//! # Adding a pane
//!
//! An *overlay*, such as the help or a list, opens on top of other panes. To add one, use [`rules`] as a model:
//!
//! 1. Make its folder, and declare it here. Add its name to the list in `inside.md`, above the features that it imports.
//! 2. Add a last variant to `Pane` in `state/pane.rs`.
//! 3. In `draw.rs`, write its `PaneRow`, and list that in `screen/panes.rs`. A list with keys of its own has
//!    `&[Mode::Of(pane), Mode::List, Mode::Everywhere]`. A `Sheet` gets a cursor only if you set its `description`.
//!    `View::seen_nodes` gives the servers that a role play does not hide. If its rows are long, map it to `LongList` in
//!    `screen/arrangement.rs`.
//! 4. In `mod.rs`, write its handlers, with `open_pane`, `close_overlay` and `select` of `app.ui`. It needs an entry in
//!    `LAYERS` only if it takes text, or treats Esc or clicks in its own way, as the help does.
//! 5. In `keys.rs`, write the row of a key that opens it, and name that row in `BINDINGS`. Give its own keys
//!    `.within(&[Mode::Of(pane)])`. The keys `#`, `$` and `%` are free.
//! 6. If it has state beyond its cursor, give that a type in a new file of `state`, as `help.rs` does, and give `Ui` one
//!    field of that type. If the state should end with the overlay, reset it in `Ui::close_overlay`.
//! 7. Add the opening key to `VIEWS` in `tests/support/window/scenarios.rs`, and run `GOLDEN=write cargo test`.
//!
//! A *fixed* pane has an area of its own in `state/layout`. It skips step 1, and lives in `cluster_panes`. If `Tab`
//! reaches it, put its variant before `Now`, and add its name in `tests/tui/pane_table.rs`. Otherwise put the variant just
//! before `Text`.

pub(crate) mod actions;
pub mod alarm;
pub mod branches;
pub mod causes;
pub mod chaos;
pub(crate) mod clock;
pub(crate) mod delivery;
pub(crate) mod display;
pub(crate) mod find;
pub mod help;
pub mod lesson;
pub mod lesson_list;
pub(crate) mod menu;
pub(crate) mod milestones;
pub mod navigation;
pub mod presenter;
pub mod prompt;
pub(crate) mod reload;
pub mod role_play;
pub(crate) mod rules;
pub mod saving;
pub(crate) mod search;
pub(crate) mod selection;
pub(crate) mod stepping;
pub(crate) mod time_travel;
pub(crate) mod what_if;
