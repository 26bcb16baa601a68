//! Specific bugs in the traced program. Several can violate the same rule, so each has its own advice.

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Mistake {
    WrongFirstIndex,
    Skips,
    Repeats,
    RestartLosesSnapshot,
    RestartIgnoresSnapshot,
    RestartSkips,
    SnapshotNotApplied,
    SkipsAfterSnapshot,
    AppliesPlaceholder,
    OldBatchAfterSnapshot,
    OldSnapshot,
    CommandOfOtherIndex,
    CommandOfUnknownOrigin,
    EntriesOutOfPlace,
}

impl Mistake {
    /// Advice on where to look for this mistake in the traced program.
    pub fn advice(self) -> &'static str {
        match self {
            Self::WrongFirstIndex => {
                "Begin with the log's first real entry. Check the initial value of lastApplied, and do not apply a dummy \
                 entry."
            }
            Self::Skips => {
                "Let one thread apply every index from lastApplied + 1 to commitIndex, in order. Look for a thread per \
                 batch, and for other code that raises lastApplied."
            }
            Self::Repeats => {
                "Look for two threads that apply the same entries, and for code that lowers lastApplied."
            }
            Self::RestartLosesSnapshot => {
                "Save the current snapshot whenever you save the state, also after a restart: a call that saves none \
                 erases it. Without a snapshot, apply from the first entry again; do not save lastApplied."
            }
            Self::RestartIgnoresSnapshot => {
                "At a restart, set lastApplied and commitIndex to the last index of the saved snapshot."
            }
            Self::RestartSkips => {
                "Save each new snapshot in the same call as the shortened log. After a restart, continue right after that \
                 snapshot; do not save lastApplied."
            }
            Self::SnapshotNotApplied => {
                "Hand a snapshot from the leader to the state machine before any later entry, from the thread that applies \
                 the entries."
            }
            Self::SkipsAfterSnapshot => {
                "After a snapshot, set lastApplied to exactly its last index. Look for a batch that adds to lastApplied \
                 afterwards, and for a wrong offset into the shortened log."
            }
            Self::AppliesPlaceholder => {
                "The snapshot includes its last index, and the log keeps at most a placeholder for it. Raise lastApplied \
                 to that index, and drop any entries up to it that still wait to be applied."
            }
            Self::OldBatchAfterSnapshot => {
                "Look for entries that were collected before the snapshot arrived and are applied after it. Let one thread \
                 apply both, raise lastApplied with the snapshot, and drop the entries that it covers."
            }
            Self::OldSnapshot => {
                "Ignore a snapshot that ends at or before lastApplied. Check that when you hand it to the state machine, \
                 not only when it arrives."
            }
            Self::CommandOfOtherIndex => {
                "Store each entry at the index that prevLogIndex gives it, so that an append which arrives again adds \
                 nothing. After a snapshot, check the offset into the shortened log."
            }
            Self::CommandOfUnknownOrigin => {
                "Copy an entry's command and its index together, under the lock, and only once it is committed. After a \
                 snapshot, check the offset into the shortened log."
            }
            Self::EntriesOutOfPlace => {
                "The first entry of an append must be the one at prevLogIndex + 1. Take both from the same nextIndex, \
                 under one lock, and check the offset after a snapshot."
            }
        }
    }
}
