//! JSON records: the lines of `--json` that are not events. [`records!`] declares each once, for both output and help.
//!
//! Events are written by `crate::sim::explain::trace::lines`.

use crate::sim::explain::trace::lines::SCHEMA_VERSION;
use serde::{Serialize, Serializer};
use serde_json::Value;

/// A record's entry in the help.
pub struct RecordRow {
    pub name: &'static str,
    pub description: &'static str,
    /// The keys after `v`, `record` and `file`.
    pub keys: &'static [&'static str],
}

/// Keys and values that vary with the kind of record.
pub type Pairs = Vec<(&'static str, Value)>;

pub trait Record: Serialize + Sized {
    const NAME: &'static str;

    /// The record as a line of JSON; `file` is the input that it describes.
    fn to_json(&self, file: Option<&str>) -> String {
        #[derive(Serialize)]
        struct Line<'a, R> {
            v: Value,
            record: &'a str,
            #[serde(skip_serializing_if = "Option::is_none")]
            file: Option<&'a str>,
            #[serde(flatten)]
            fields: &'a R,
        }
        let line = Line { v: SCHEMA_VERSION.into(), record: Self::NAME, file, fields: self };
        serde_json::to_string(&line).expect("all keys are strings")
    }
}

/// Serializes `pairs` as an object, in their order.
pub fn serialize_pairs<S: Serializer>(pairs: &Pairs, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(pairs.iter().map(|(key, value)| (key, value)))
}

/// Declares [`Record`] structs, and `RECORDS`, their entries in the help. `FIELD as "TEXT"` overrides how the help lists a
/// field.
macro_rules! records {
    ($($name:literal, $description:literal, $(#[$attribute:meta])* struct $record:ident $(<$lifetime:lifetime>)? {
        $($(#[$serde:meta])* $field:ident $(as $help_text:literal)?: $type:ty),* $(,)?
    })*) => {
        pub const RECORDS: &[$crate::cli::json::RecordRow] = &[$(
            $crate::cli::json::RecordRow {
                name: $name,
                description: $description,
                // The first element is the override if there is one, and otherwise the field's name.
                keys: &[$([$($help_text,)? stringify!($field)][0]),*],
            }
        ),*];
        $(
            #[derive(serde::Serialize)]
            $(#[$attribute])*
            pub struct $record $(<$lifetime>)? { $($(#[$serde])* pub $field: $type),* }

            impl $(<$lifetime>)? $crate::cli::json::Record for $record $(<$lifetime>)? {
                const NAME: &'static str = $name;
            }
        )*
    };
}
pub(super) use records;
