//! The result of `:find`, until it is reported.

#[derive(Clone, Debug, Default)]
pub(crate) struct FindState {
    /// What the search found, to be reported once the run has followed that path.
    pub(super) result: Option<String>,
}
