//! Time that can be taken back: what was done, as a tree of records, and any moment of it made again.
//!
//! ```text
//!      start ─────tick 12─────│──────flush──────│─crash s3─│   a branch: the path that was taken
//!          0                 87     ╰─heal─│   104        105   another, from within the flush: its steps go on from 91
//! ```
//!
//! Every state is a function of the set-up and the steps on its path, so a history keeps what was asked for and how
//! many steps it took, not states. Now and then it keeps a copy of the whole [`Run`](crate::play::run::Run), a
//! *keyframe*, and makes any other moment from the nearest one by doing the steps again; the hash of the trace proves
//! that nothing went differently. Knows no screen and no keys.
//!
//! Where to start: [`tree`] is what was done, [`keyframes`] the copies, [`history`] moves about in both.

pub mod compare;
pub mod events;
#[allow(
    clippy::module_inception,
    reason = "the module holds one value of that name, and its file is where one looks for it"
)]
pub mod history;
pub mod keyframes;
pub mod memory;
pub mod spelling;
pub mod travel;
pub mod tree;
mod violations;

pub use history::{History, Remark};
pub use travel::TravelError;
pub use tree::{BranchId, Moment};
