//! Role play, in which the user decides for a server.

mod questions;
mod window;
