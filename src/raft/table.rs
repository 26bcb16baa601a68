//! The `table!` macro, for fixed lists of named things such as rules and invariants. Each is declared once, in its row.

/// Expands a list of rows into an enum, a table for the help, completion and tests, and conversions between the two. A
/// row consists of a sentence, a variant, its written name, and a value for each extra field:
///
/// ```text
/// table! {
///     /// What must hold at every moment.
///     enum Invariant, INVARIANTS: [InvariantRow] {
///         /// Where it comes from.
///         source: &'static str,
///     }
///
///     /// At most one node ever leads a term.
///     ElectionSafety("election-safety", "§5.2"),
/// }
/// ```
macro_rules! table {
    (
        $(#[$attribute:meta])*
        enum $Name:ident, $TABLE:ident: [$Row:ident] { $($(#[$field_attribute:meta])* $field:ident: $Type:ty,)* }

        $(#[doc = $sentence:literal] $name:ident($word:literal $(, $value:expr)* $(,)?),)+
    ) => {
        $(#[$attribute])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[repr(u8)]
        #[non_exhaustive]
        pub enum $Name {
            $(#[doc = $sentence] $name,)+
        }

        #[doc = concat!("One row of [`", stringify!($TABLE), "`].")]
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        #[non_exhaustive]
        pub struct $Row {
            /// The variant that this row describes.
            pub name: $Name,
            /// Its name as written.
            pub word: &'static str,
            /// What it says, in one sentence.
            pub sentence: &'static str,
            $($(#[$field_attribute])* pub $field: $Type,)*
        }

        impl $Row {
            const fn new(name: $Name, word: &'static str, sentence: &'static str, $($field: $Type),*) -> Self {
                Self { name, word, sentence: sentence.trim_ascii(), $($field),* }
            }
        }

        #[doc = concat!("Every row, in the order of [`", stringify!($Name), "`].")]
        pub const $TABLE: &[$Row] = &[$($Row::new($Name::$name, $word, $sentence $(, $value)*),)+];

        impl $Name {
            /// Looks up a variant by its written name.
            pub fn named(word: &str) -> Option<Self> {
                $TABLE.iter().find(|row| row.word == word).map(|row| row.name)
            }

            /// The row of the table.
            pub fn row(self) -> &'static $Row {
                &$TABLE[self as usize]
            }
        }

        impl std::fmt::Display for $Name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.row().word)
            }
        }
    };
}

pub(crate) use table;
