//! The panes that show the cluster.

pub(crate) mod details;
pub(crate) mod logs;
pub(crate) mod members;
pub(crate) mod network;
pub(crate) mod now;
pub(crate) mod role;
pub(crate) mod server;
pub(crate) mod states;
pub(crate) mod store;
pub(crate) mod time;
pub(crate) mod why;
