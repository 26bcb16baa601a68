//! JSON records: the lines of `--json` that are not events. [`records!`] declares each once, for both output and help.
//!
//! Events are written by `granary::explain::lines`.

use granary::explain::lines::SCHEMA_VERSION;
use serde::{Serialize, Serializer};
use serde_json::Value;

/// A record's entry in the help: its name, its description, and its keys after `v`, `record` and `file`.
pub type RecordRow = (&'static str, &'static str, &'static [&'static str]);

/// Keys and values that vary with the kind of record.
pub type Pairs = Vec<(&'static str, Value)>;

pub trait Record: Serialize + Sized {
    const WORD: &'static str;

    /// The record as a line of JSON; `file` is the input that it describes.
    fn line(&self, file: Option<&str>) -> String {
        #[derive(Serialize)]
        struct Line<'a, R> {
            v: Value,
            record: &'a str,
            #[serde(skip_serializing_if = "Option::is_none")]
            file: Option<&'a str>,
            #[serde(flatten)]
            rest: &'a R,
        }
        let line = Line { v: SCHEMA_VERSION.into(), record: Self::WORD, file, rest: self };
        serde_json::to_string(&line).expect("every key is text")
    }
}

pub fn pairs<S: Serializer>(pairs: &Pairs, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(pairs.iter().map(|(key, value)| (key, value)))
}

/// Declares [`Record`] structs, and `RECORDS`, their entries in the help. `FIELD as "TEXT"` overrides how the help lists a
/// field.
macro_rules! records {
    ($($word:literal, $sentence:literal, struct $name:ident $(<$life:lifetime>)? {
        $($(#[$serde:meta])* $field:ident $(as $shown:literal)?: $type:ty),* $(,)?
    })*) => {
        pub const RECORDS: &[$crate::cli::json::RecordRow] =
            &[$(($word, $sentence, &[$([$($shown,)? stringify!($field)][0]),*])),*];
        $(
            #[derive(serde::Serialize)]
            pub struct $name $(<$life>)? { $($(#[$serde])* pub $field: $type),* }

            impl $(<$life>)? $crate::cli::json::Record for $name $(<$life>)? {
                const WORD: &'static str = $word;
            }
        )*
    };
}
pub(super) use records;
