//! JSON values that borrow their text. Parsing takes most of the judge's time, and `serde_json::Value` copies every
//! key.

use crate::judge::record::ValueHash;
use crate::raft::hash::hash_of;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::fmt;

/// The largest term or index. Sums of a few of them cannot overflow.
const NUMBER_MAX: i128 = 1 << 53;
/// The longest text that is read as a number. Any number of 64 bits fits.
const NUMBER_CHARS_MAX: usize = 20;
/// The initial capacity for an object's members.
const USUAL_MEMBERS: usize = 8;

/// A key of an object, and its value.
pub type JsonMember<'a> = (Cow<'a, str>, Json<'a>);

#[derive(Clone, PartialEq, Debug)]
pub enum Json<'a> {
    Null,
    Bool(bool),
    Integer(i128),
    Float(f64),
    Text(Cow<'a, str>),
    List(Vec<Json<'a>>),
    Object(Vec<JsonMember<'a>>),
}

impl<'a> Json<'a> {
    /// The value that the text begins with, and its length in bytes.
    pub fn leading(text: &'a str) -> Option<(Self, usize)> {
        let mut values = serde_json::Deserializer::from_str(text).into_iter();
        let value = values.next()?.ok()?;
        Some((value, values.byte_offset()))
    }

    /// The members of an object; none for any other value.
    pub fn members(&self) -> &[JsonMember<'a>] {
        if let Self::Object(members) = self { members } else { &[] }
    }

    pub fn items(&self) -> &[Self] {
        if let Self::List(items) = self { items } else { &[] }
    }

    pub fn get(&self, key: &str) -> Option<&Self> {
        self.members().iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    pub fn text(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }

    /// A term or an index. Protocol buffers write these in quotes, and JavaScript may write `5.0`.
    pub fn number(&self) -> Option<i64> {
        i64::try_from(self.integer().filter(|number| number.abs() <= NUMBER_MAX)?).ok()
    }

    fn integer(&self) -> Option<i128> {
        match self {
            Self::Integer(number) => Some(*number),
            Self::Float(number) if number.fract() == 0.0 => self.scaled(1.0).map(i128::from),
            Self::Text(text) if text.len() <= NUMBER_CHARS_MAX => text.parse().ok(),
            _ => None,
        }
    }

    /// The number times a factor, rounded towards zero.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_precision_loss,
        reason = "it is rounded"
    )]
    pub fn scaled(&self, factor: f64) -> Option<i64> {
        let number = match self {
            Self::Integer(number) => *number as f64,
            Self::Float(number) => *number,
            _ => return None,
        };
        let product = number * factor;
        if product.abs() <= NUMBER_MAX as f64 { Some(product as i64) } else { None }
    }

    pub fn flag(&self) -> Option<bool> {
        match self {
            Self::Bool(flag) => Some(*flag),
            Self::Integer(number @ (0 | 1)) => Some(*number == 1),
            Self::Text(text) if text.eq_ignore_ascii_case("true") => Some(true),
            Self::Text(text) if text.eq_ignore_ascii_case("false") => Some(false),
            _ => None,
        }
    }

    /// A short form of a command: `x=5` if it has a key and a value somewhere in it, else all of it.
    pub fn label(&self) -> String {
        self.assignment().unwrap_or_else(|| self.to_string())
    }

    fn assignment(&self) -> Option<String> {
        let member = |name| self.members().iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
        if let Some((_, key)) = member("key")
            && let Some((_, value)) = member("value")
        {
            return Some(format!("{key}={value}"));
        }
        self.members().iter().find_map(|(_, value)| value.assignment())
    }

    /// Hashes the value, ignoring differences between encoders: the order of keys, `5` versus `"5"` or `5.0`, and
    /// `null` versus `""`, `[]` or a missing key. All those empty values have the digest 0. The tags 1 to 5 keep the
    /// kinds of values apart.
    pub fn digest(&self) -> ValueHash {
        if let Some(number) = self.integer() {
            return hash_of((1, number));
        }
        match self {
            Self::Bool(flag) => hash_of((2, flag)),
            Self::Float(number) => hash_of((3, number.to_bits())),
            Self::Text(text) if !text.is_empty() => hash_of((4, text)),
            Self::List(items) => items.iter().fold(0, |sum, item| hash_of((5, sum, item.digest()))),
            Self::Object(members) => {
                let mut sum: ValueHash = 0;
                for (key, value) in members {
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

/// Without quotes and outer brackets: `x=5`, `key=0 value=14`.
impl fmt::Display for Json<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = |position| if position == 0 { "" } else { " " };
        match self {
            Self::Null => Ok(()),
            Self::Bool(flag) => flag.fmt(f),
            Self::Integer(number) => number.fmt(f),
            Self::Float(number) => number.fmt(f),
            Self::Text(text) => f.write_str(text),
            Self::List(items) => {
                for (position, item) in items.iter().enumerate() {
                    write!(f, "{}{item}", separator(position))?;
                }
                Ok(())
            }
            Self::Object(members) => {
                for (position, (key, value)) in members.iter().enumerate() {
                    write!(f, "{}{key}={value}", separator(position))?;
                }
                Ok(())
            }
        }
    }
}

impl<'de> Deserialize<'de> for Json<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(JsonVisitor)
    }
}

struct JsonVisitor;

impl<'de> Visitor<'de> for JsonVisitor {
    type Value = Json<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json<'de>, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, flag: bool) -> Result<Json<'de>, E> {
        Ok(Json::Bool(flag))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Json<'de>, E> {
        Ok(Json::Integer(number.into()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Json<'de>, E> {
        Ok(Json::Integer(number.into()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Json<'de>, E> {
        Ok(Json::Float(number))
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Json<'de>, E> {
        Ok(Json::Text(text.into()))
    }

    fn visit_str<E>(self, text: &str) -> Result<Json<'de>, E> {
        Ok(Json::Text(text.to_owned().into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Json<'de>, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element()? {
            items.push(item);
        }
        Ok(Json::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Json<'de>, A::Error> {
        let mut members = Vec::with_capacity(USUAL_MEMBERS);
        while let Some((Json::Text(key), value)) = object.next_entry()? {
            members.push((key, value));
        }
        Ok(Json::Object(members))
    }
}
