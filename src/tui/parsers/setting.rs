//! Settings of the cluster and the window, such as `set loss 10%`, `delay=3` or `speed 2`.

use super::client::is_pair;
use super::{first_word, is_one_of};
use crate::sim::play::parse_error::nearest;
use crate::sim::play::settings::SETTINGS;

/// Settings that the play language does not have.
const OTHER_SETTINGS: [&str; 5] = ["chaos", "speed", "theme", "nodes", "seed"];

/// Each setting with the names that other programs have for it.
const SYNONYMS: &[(&str, &str)] = &[
    ("loss", "drop drops droprate lossrate packetloss"),
    ("delay", "latency lag jitter"),
    ("duplicate", "dup duplication"),
    ("election", "timeout electiontimeout"),
    ("heartbeat", "heartbeats heartbeatinterval"),
    ("backtrack", "backtracking"),
    ("snapshot", "snapshots"),
    ("prevote", "prevotes prevoting"),
    ("lease", "leases leaderlease leaderleases leaseread leasereads readlease"),
    ("followerreads", "followerread"),
    ("nodes", "servers cluster clustersize"),
    ("theme", "colorscheme background"),
];

/// The setting that a line names, and its value as the play language writes it.
///
/// Returns `None` if the line is not about a setting. An unknown name after `set` is an error, and so is a name that is
/// only close to a setting's, so that a setting is never written to the store as a key. `set x=7` is a write.
pub(crate) fn parse(line: &str) -> Option<Result<(&'static str, String), String>> {
    let line = line.trim().to_lowercase();
    let (verb, arguments) = first_word(&line);
    let text = if verb == "set" { arguments } else { &line };
    let (typed_name, value) = text.split_once([' ', '=']).unwrap_or((text, ""));
    let value = value.trim_start_matches([' ', '=']).trim_start_matches("to ");
    let bare_name = typed_name.replace(['-', '_', '.'], "");
    if let Some(name) = setting_named(&bare_name) {
        return Some(Ok((name, normalize_value(name, value))));
    }
    // The name may be two words, as in `set check quorum on`.
    let (second_word, rest) = first_word(value);
    if let Some(name) =
        setting_named(&format!("{bare_name}{second_word}")).filter(|_| !rest.is_empty())
    {
        return Some(Ok((name, normalize_value(name, rest))));
    }
    if verb != "set" && !text.contains('=') && !matches!(value, "on" | "off") {
        return None;
    }
    let mut words =
        typed_name.split(['-', '_', '.']).chain(value.split_once(' ').map(|(word, _)| word));
    let similar = nearest(&bare_name, names())
        .or_else(|| names().find(|name| bare_name.starts_with(name) || bare_name.ends_with(name)))
        .or_else(|| words.find_map(setting_named));
    let Some(similar) = similar else {
        let is_unknown = verb == "set" && !text.is_empty() && !is_pair(text);
        return is_unknown.then(|| Err(format!("`{typed_name}` is not a setting; Tab lists them. To write a key, type `KEY=VALUE`, or press Esc, then c")));
    };
    let value = value.rsplit(' ').next().unwrap_or(value);
    Some(Err(format!(
        "did you mean `set {similar} {value}`? To write a key, put `submit` before the line"
    )))
}

fn names() -> impl Iterator<Item = &'static str> {
    SETTINGS.iter().map(|row| row.word).chain(OTHER_SETTINGS)
}

fn setting_named(word: &str) -> Option<&'static str> {
    let synonym = SYNONYMS.iter().find(|(_, synonyms)| is_one_of(word, synonyms));
    synonym.map(|(name, _)| *name).or_else(|| names().find(|name| *name == word))
}

fn normalize_value(name: &str, value: &str) -> String {
    match (name, value) {
        ("loss" | "duplicate", "off" | "none") => "0".to_owned(),
        ("loss" | "duplicate", _) => match fraction_as_percent(value) {
            Some(percent) => percent.to_string(),
            None => value.trim_end_matches(['%', ' ']).to_owned(),
        },
        (_, "true" | "yes") => "on".to_owned(),
        (_, "false" | "no") => "off".to_owned(),
        _ => value.trim_end_matches(" ticks").trim_end_matches(" tick").replace('-', ".."),
    }
}

/// Reads `0.1` as 10. `None` unless the text is a fraction that is a whole percentage.
fn fraction_as_percent(text: &str) -> Option<u64> {
    let (integer, decimals) = text.split_once('.')?;
    let decimals = decimals.trim_end_matches('0');
    let percent = format!("{integer}{decimals:0<2}").parse().ok()?;
    (decimals.len() <= 2 && percent <= 100).then_some(percent)
}
