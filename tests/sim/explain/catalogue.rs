//! Catalogue of the events in all plays: for each kind, its fields and one sentence per reason.

use crate::support::play_files::plays_below;
use granary::cluster::{ClusterEvent, Fact};
use granary::explain::trace::fields::{FIELD_NAMES, JsonType};
use granary::explain::trace::lines::fields;
use granary::explain::{explain, explain_as};
use granary::node::event::words::Wording;
use granary::play::parse_play;
use granary::session::{BUDGET, Observer, run_play};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::LazyLock;

/// Every kind of event that happened, by name.
#[derive(Default)]
pub struct Catalogue {
    pub kinds: BTreeMap<&'static str, Kind>,
    /// The kinds of event whose reason can say what a server needs.
    kinds_with_requirement: BTreeSet<&'static str>,
}

/// Events of one kind.
#[derive(Default)]
pub struct Kind {
    count: usize,
    /// The fields in output order, and how many events had each.
    pub fields: Vec<(String, usize)>,
    /// The shortest sentence for each reason, so that a new play rarely changes it.
    sentences: BTreeMap<&'static str, String>,
}

/// Built once, and shared by the tests.
pub static SHOWN: LazyLock<Catalogue> = LazyLock::new(Catalogue::by_all_plays);

impl Catalogue {
    fn by_all_plays() -> Self {
        let mut shown = Self::default();
        for path in plays_below(&["assets/plays", "tests/plays"]) {
            let text = std::fs::read_to_string(&path).expect("a play is UTF-8 text");
            let play = parse_play(&text).expect("a play can be read");
            run_play(&play, BUDGET, &mut shown);
        }
        shown
    }
}

impl Observer for Catalogue {
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            let kind = self.kinds.entry(event.fact.word()).or_default();
            kind.count += 1;
            let detail = event.fact.detail_word().unwrap_or("-");
            // After 2000 events of a kind, only new reasons and events with a rule off are checked.
            if kind.count > 2000 && kind.sentences.contains_key(detail) && event.off.is_none() {
                kind.count -= 1;
                continue;
            }
            for (name, value) in fields(event) {
                assert_documented_type(&name, &value);
                match kind.fields.iter_mut().find(|(known, _)| *known == name) {
                    Some((_, count)) => *count += 1,
                    None => kind.fields.push((name, 1)),
                }
            }
            let sentence = explain(event).to_string();
            if explain(event).because.split(' ').any(|word| word == "needs") {
                self.kinds_with_requirement.insert(event.fact.word());
            }
            assert_readable(&sentence);
            assert_has_plural(event);
            let known = kind.sentences.entry(detail).or_insert_with(|| sentence.clone());
            let is_simpler = (event.off.is_some(), sentence.len(), &sentence);
            if is_simpler < (known.contains("although"), known.len(), known) {
                *known = sentence;
            }
        }
    }
}

/// Asserts that the verb has a plural, for shared sentences such as `s1 s2 append #3`.
fn assert_has_plural(event: &ClusterEvent) {
    let verb = |wording| {
        let what = explain_as(event, wording).what;
        what.split(' ').next().unwrap_or_default().to_owned()
    };
    let (one, several) = (verb(Wording::ONE), verb(Wording::SEVERAL));
    let is_of_node = matches!(event.fact, Fact::Node(_));
    assert!(!is_of_node || !one.ends_with('s') || several != one, "several servers `{one}`");
}

fn assert_readable(sentence: &str) {
    const LEFTOVERS: [&str; 9] =
        ["Some(", "None", "NodeId", "Term(", "Index(", "::", "{ ", "  ", ": ("];
    assert!(!sentence.contains(char::is_control), "{sentence:?}");
    for leftover in LEFTOVERS {
        assert!(!sentence.contains(leftover), "`{leftover}` in {sentence}");
    }
}

fn assert_documented_type(name: &str, value: &Value) {
    let row = FIELD_NAMES.iter().find(|row| row.name == name);
    let row = row.unwrap_or_else(|| panic!("{name} is not explained in FIELD_NAMES"));
    let is_node = |text: &str| text == "*" || text.starts_with('s');
    let has_declared_type = match (row.takes, value) {
        (JsonType::Number | JsonType::NumberOrNull | JsonType::NumberOrWord, Value::Number(_))
        | (JsonType::NumberOrNull | JsonType::NodeOrNull, Value::Null)
        | (JsonType::Word | JsonType::NumberOrWord | JsonType::Text, Value::String(_))
        | (JsonType::Flag, Value::Bool(_)) => true,
        (JsonType::Node | JsonType::NodeOrNull, Value::String(text)) => is_node(text),
        (JsonType::NodeOrWord, Value::String(text)) => {
            is_node(text) || ["term", "one"].contains(&&**text)
        }
        (JsonType::Nodes, Value::Array(items)) => items.iter().all(Value::is_string),
        (JsonType::Groups, Value::Array(items)) => items.iter().all(Value::is_array),
        _ => false,
    };
    assert!(has_declared_type, "{name}: {value:?}");
}

impl fmt::Display for Catalogue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (word, kind) in &self.kinds {
            let field = |(name, count): &(String, usize)| {
                if *count == kind.count { name.clone() } else { format!("[{name}]") }
            };
            let own = kind.fields.iter().filter(|(name, _)| name != "off");
            let fields: Vec<_> = own.map(field).collect();
            writeln!(f, "{}", format!("{word}: {}", fields.join(", ")).trim_end())?;
            for (detail, sentence) in &kind.sentences {
                writeln!(f, "  {detail}: {sentence}")?;
            }
        }
        Ok(())
    }
}

/// The window hides these reasons while a question waits for its answer. A new one needs a case in
/// `Explanation::states_requirement`.
#[test]
fn only_known_reasons_say_what_a_server_needs() {
    let known = [
        "answered",
        "appended",
        "campaign",
        "commit",
        "commit-held",
        "compacted",
        "prevote-counted",
        "read-proved",
        "stepped-down",
        "vote-counted",
    ];
    assert_eq!(SHOWN.kinds_with_requirement, BTreeSet::from(known));
}
