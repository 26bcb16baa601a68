//! The key-value stores in a picture: a bounded list of keys, and each server's values for them.

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stores<'a> {
    /// The keys that clients have written, newest first. Those that differ come before the others, unless there are hundreds.
    pub keys: Vec<&'a [u8]>,
    /// Whether the scope has cut that list short.
    pub has_more_keys: bool,
}

/// One server's value for each of [`Stores::keys`].
pub type Store<'a> = Vec<Option<&'a [u8]>>;
