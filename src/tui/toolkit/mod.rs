//! Tools that know nothing of the window's state: input, cells, colours and pacing.
//!
//! Begin with [`input`] for what comes in, and with [`pen`] and [`theme`] for how anything is drawn. [`dots`],
//! [`heading`], [`edges`] and [`logo`] draw or place particular shapes. [`print`](mod@print) and [`svg`] turn finished cells into
//! output. A [`picture`] says what there is to see of a cluster, and how that is placed and painted.

pub(crate) mod colors;
pub(crate) mod deck;
pub(crate) mod dots;
pub(crate) mod edges;
pub(crate) mod glyphs;
pub(crate) mod heading;
pub mod input;
pub mod line_editor;
pub(crate) mod logo;
pub mod pace;
pub mod pen;
pub mod picture;
pub mod print;

pub mod scroll;
pub mod svg;
pub mod terminal_info;
pub mod theme;

pub mod wrap;
