//! The features of the window. Each is a folder of plain functions that take the [`App`](crate::tui::state::App).
//!
//! Most have `mod.rs` for what they do, `keys.rs` for their rows of the keymap, `draw.rs` for their pane, and `state.rs`
//! for what they remember. Begin with [`rules`], a short one. The manual's `inside.md` has the order in which features may
//! import each other. A handler that opens a play or runs a binding may have switched to another run, so it must read the
//! state again afterwards.
//!
//! # State
//!
//! A `state.rs` belongs to the layer of [`state`](crate::tui::state), so it may not name `App`, `Ui` or `View`. Its fields
//! are at most `pub(super)`, and other code uses its methods. State that ends with an overlay is held by its variant of
//! `Overlay`, and any other by a field of `Ui`. If state has to follow the run, update it in `App::settle`, which runs
//! before every frame, and before a key if no frame has followed the last one.
//!
//! # Adding a pane
//!
//! An *overlay*, such as the help or a list, opens on top of other panes. To add one, use [`rules`] as a model, and
//! `lesson_list/state.rs` for its state:
//!
//! 1. Make its folder, and declare it here, as `pub` if `Overlay` holds its state. Add its name to the list in `inside.md`:
//!    in row 0, or above the features that it imports.
//! 2. Add a last variant to `Pane` in `state/pane.rs`, and one to `Overlay` in `state/overlay.rs`.
//! 3. In `draw.rs`, write its [`PaneRow`](crate::tui::view_model::PaneRow), and list that last in `screen/panes.rs`. A list
//!    with keys of its own has `&[Mode::Of(pane), Mode::List, Mode::Everywhere]`. The simplest contents are a
//!    [`Sheet`](crate::tui::view_model::sheet::Sheet), built with `titled` and `fact`. It gets a cursor only if you set its
//!    `description`. `View::seen_nodes` gives the servers that a role play does not hide. If its rows are long, map it to
//!    `LongList` in `screen/arrangement.rs`.
//! 4. In `mod.rs`, write its handlers, with `app.ui.open_overlay` and `app.ui.overlay_mut`. It needs an entry in `LAYERS`
//!    only if it takes text, or treats Esc or clicks in its own way, as the help does.
//! 5. In `keys.rs`, write a row for the key that opens it, and rows `.within(&[Mode::Of(pane)])` for its own keys. Name every
//!    row in `app/bindings.rs`. A key is free if the window answers that it "does nothing here".
//! 6. In `tests/support/window/scenarios.rs`, add the opening key to `VIEWS` and, if it has keys of its own, to `OVERLAYS`.
//!    Test it with a `TestWindow`, as `tests/tui/rulebook.rs` does, and run `GOLDEN=write cargo test`.
//!
//! A *fixed* pane has an area of its own in `state/layout`. It skips step 1, and lives in `cluster_panes`. If `Tab`
//! reaches it, put its variant before `Ring`, and add its name in `tests/tui/pane_table.rs`. Otherwise put the variant just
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
pub mod reload;
pub mod role_play;
pub(crate) mod rules;
pub mod saving;
pub(crate) mod search;
pub(crate) mod selection;
pub(crate) mod stepping;
pub(crate) mod time_travel;
pub(crate) mod what_if;
