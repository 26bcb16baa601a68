//! The replicated state machine: a key-value store that knows nothing of terms, logs or servers. Use it to read what a
//! server has applied.

#[doc(hidden)]
pub mod store;
mod tree;

pub use store::{SessionEntry, Store, StoreEntry};
pub(crate) use tree::KEY_OVERHEAD_BYTES;
pub use tree::Memory;
