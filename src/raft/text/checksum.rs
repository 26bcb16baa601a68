//! A checksum inside a text file, which shows that Granary wrote exactly these bytes. It detects edits, not forgery.

/// The placeholder for the checksum. It must come before any user-supplied text, which could contain the same string.
pub(crate) const BLANK: &str = "granary-crc32:00000000";
const DIGITS: usize = 8;
const LABEL: &str = BLANK.split_at(BLANK.len() - DIGITS).0;

// Values for `context`, so that a checksum is valid for only one kind of output.
#[cfg(feature = "tui")]
pub(crate) const PICTURE: &str = "picture";
#[cfg(feature = "tui")]
pub(crate) const RECORDING: &str = "recording";
#[cfg(feature = "tui")]
pub(crate) const SLIDES: &str = "slides";

/// Replaces the first [`BLANK`] with the checksum of the text and of `context`, which is not stored.
pub(crate) fn fill_in(text: &str, context: &str) -> String {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(context.as_bytes());
    hasher.update(text.as_bytes());
    text.replacen(BLANK, &format!("{LABEL}{:0DIGITS$x}", hasher.finalize()), 1)
}

/// Whether a text is an unchanged result of [`fill_in`] with this context.
pub(crate) fn matches(text: &str, context: &str) -> bool {
    let Some((before, rest)) = text.split_once(LABEL) else { return false };
    rest.get(DIGITS..)
        .is_some_and(|after| fill_in(&[before, BLANK, after].concat(), context) == text)
}
