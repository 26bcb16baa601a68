//! Reads JSON values leniently, since each language writes numbers, flags and empty values in its own way.

use crate::judge::record::ValueHash;
use crate::raft::hash::hash_of;
use serde_json_borrow::KeyStrType;

pub use serde_json_borrow::Value as Json;

/// The largest term or index. Sums of a few of them cannot overflow.
const NUMBER_MAX: i128 = 1 << 53;
/// The longest text that is read as a number. Any number of 64 bits fits.
const NUMBER_CHARS_MAX: usize = 20;

/// A key of an object, and its value.
pub type JsonMember<'a> = (KeyStrType<'a>, Json<'a>);

/// The value that the text begins with, and its length in bytes.
pub fn leading_value(text: &str) -> Option<(Json<'_>, usize)> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter();
    let value = values.next()?.ok()?;
    Some((value, values.byte_offset()))
}

pub trait JsonExt {
    /// The members of an object; none for any other value.
    fn members(&self) -> &[JsonMember<'_>];

    /// The items of a list; none for any other value.
    fn items(&self) -> &[Json<'_>];

    /// Unlike `Json::get`, this tells a missing key from `null`.
    fn member(&self, key: &str) -> Option<&Json<'_>>;

    /// A term or an index. Protocol buffers write these in quotes, and JavaScript may write `5.0`.
    fn number(&self) -> Option<i64>;

    /// The number times a factor, rounded towards zero.
    fn scaled(&self, factor: f64) -> Option<i64>;

    fn flag(&self) -> Option<bool>;

    /// The value without quotes and brackets: `x=5`, `key=0 value=14`.
    fn plain_text(&self) -> String;

    /// A short form of a command: `x=5` if it has a key and a value somewhere in it, else all of it.
    fn label(&self) -> String;

    /// Hashes the value, ignoring differences between encoders: the order of keys, `5` versus `"5"` or `5.0`, and
    /// `null` versus `""`, `[]` or a missing key. All those empty values have the digest 0.
    fn digest(&self) -> ValueHash;
}

impl JsonExt for Json<'_> {
    fn members(&self) -> &[JsonMember<'_>] {
        if let Self::Object(object) = self { object.as_vec() } else { &[] }
    }

    fn items(&self) -> &[Json<'_>] {
        self.as_array().unwrap_or_default()
    }

    fn member(&self, key: &str) -> Option<&Json<'_>> {
        self.as_object()?.get(key)
    }

    fn number(&self) -> Option<i64> {
        i64::try_from(integer(self).filter(|number| number.abs() <= NUMBER_MAX)?).ok()
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_precision_loss,
        reason = "it is rounded"
    )]
    fn scaled(&self, factor: f64) -> Option<i64> {
        let product = self.as_f64()? * factor;
        if product.abs() <= NUMBER_MAX as f64 { Some(product as i64) } else { None }
    }

    fn flag(&self) -> Option<bool> {
        match self {
            Self::Bool(flag) => Some(*flag),
            Self::Number(number) => number.as_u64().filter(|bit| *bit <= 1).map(|bit| bit == 1),
            Self::Str(text) if text.eq_ignore_ascii_case("true") => Some(true),
            Self::Str(text) if text.eq_ignore_ascii_case("false") => Some(false),
            _ => None,
        }
    }

    fn plain_text(&self) -> String {
        let mut text = String::new();
        push_plain_text(&mut text, self);
        text
    }

    fn label(&self) -> String {
        assignment(self).unwrap_or_else(|| self.plain_text())
    }

    fn digest(&self) -> ValueHash {
        // The tags 1 to 5 keep the kinds of values apart.
        if let Some(number) = integer(self) {
            return hash_of((1, number));
        }
        match self {
            Self::Bool(flag) => hash_of((2, flag)),
            Self::Number(number) => hash_of((3, number.as_f64().map_or(0, f64::to_bits))),
            Self::Str(text) if !text.is_empty() => hash_of((4, text)),
            Self::Array(items) => {
                items.iter().fold(0, |sum, item| hash_of((5, sum, item.digest())))
            }
            Self::Object(object) => {
                let mut sum: ValueHash = 0;
                for (key, value) in object.iter() {
                    let digest = value.digest();
                    if digest != 0 {
                        sum = sum.wrapping_add(hash_of((key, digest)));
                    }
                }
                sum
            }
            _ => 0,
        }
    }
}

fn integer(value: &Json<'_>) -> Option<i128> {
    match value {
        Json::Number(number) if number.is_u64() => number.as_u64().map(i128::from),
        Json::Number(number) if number.is_i64() => number.as_i64().map(i128::from),
        Json::Number(number) if number.as_f64()?.fract() == 0.0 => {
            value.scaled(1.0).map(i128::from)
        }
        Json::Str(text) if text.len() <= NUMBER_CHARS_MAX => text.parse().ok(),
        _ => None,
    }
}

fn assignment(command: &Json<'_>) -> Option<String> {
    let member = |name| command.members().iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
    if let Some((_, key)) = member("key")
        && let Some((_, value)) = member("value")
    {
        return Some(format!("{}={}", key.plain_text(), value.plain_text()));
    }
    command.members().iter().find_map(|(_, value)| assignment(value))
}

fn push_plain_text(text: &mut String, value: &Json<'_>) {
    let separator = |position| if position == 0 { "" } else { " " };
    match value {
        Json::Null => {}
        Json::Bool(flag) => text.push_str(&flag.to_string()),
        Json::Number(number) => text.push_str(&number.to_string()),
        Json::Str(string) => text.push_str(string),
        Json::Array(items) => {
            for (position, item) in items.iter().enumerate() {
                text.push_str(separator(position));
                push_plain_text(text, item);
            }
        }
        Json::Object(object) => {
            for (position, (key, value)) in object.iter().enumerate() {
                text.extend([separator(position), key, "="]);
                push_plain_text(text, value);
            }
        }
    }
}

/// Removes trailing commas from the object at the start of `text`. Returns the result and the object's original length,
/// or `None` if the object is never closed.
pub fn without_trailing_commas(text: &str) -> Option<(String, usize)> {
    let mut repaired = String::new();
    let mut depth = 0;
    let mut is_in_string = false;
    let mut is_escaped = false;
    for (position, character) in text.char_indices() {
        match character {
            _ if is_escaped => is_escaped = false,
            '\\' if is_in_string => is_escaped = true,
            '"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            '{' | '[' => depth += 1,
            '}' | ']' => {
                depth -= 1;
                if let Some(kept) = repaired.trim_end().strip_suffix(',') {
                    repaired.truncate(kept.len());
                }
            }
            _ => {}
        }
        repaired.push(character);
        if depth == 0 {
            return Some((repaired, position + 1));
        }
    }
    None
}
