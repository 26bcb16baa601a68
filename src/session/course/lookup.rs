//! Finds the lesson, challenge or practice problem that a user asks for, as in `lesson 2` or `challenge two leaders`.

use super::practice::Problem;
use super::shipped::{CHALLENGES, LESSONS, ShippedPlay, shipped_play};
use crate::raft::text::{NUMBER_WORDS, visible};
use crate::sim::play::names::is_number;

/// Returns the usual name of the play that a request such as `8`, `challenge 2`, `lecture 2` or `practice` means.
/// `entropy` picks a practice problem if the request has no number. Returns `None` for any other request. The error is
/// a message for the user.
pub fn usual_name(request: &str, entropy: u64) -> Option<Result<String, String>> {
    if let Some(problem) = Problem::named(request, entropy) {
        return Some(problem.map(|problem| problem.to_string()));
    }
    if let Some(number) = request.strip_prefix("lecture ") {
        let name = if number == "1" { "lecture".to_owned() } else { format!("lecture-{number}") };
        return shipped_play(&name).map(|_| Ok(name));
    }
    let found = if is_number(request) { find(&format!("lesson {request}")) } else { find(request) };
    Some(found?.map(|play| play.name.to_owned()))
}

/// Like [`usual_name`], but `None` for a request with a folder or an extension, which means a file.
pub fn name_if_bare(request: &str, entropy: u64) -> Option<Result<String, String>> {
    if request.contains(['.', '/', '\\']) { None } else { usual_name(request, entropy) }
}

/// What to tell a user who has opened a built-in play as `name`, if they may have meant a file of theirs.
pub fn hidden_file_notice(name: &str, is_file: impl Fn(&str) -> bool) -> Option<String> {
    let path =
        [format!("{name}.play"), format!("./{name}")].into_iter().find(|path| is_file(path))?;
    Some(format!("this is the built-in play; for your file, write {}", visible(&path)))
}

/// Finds a play by its number, or by words from its name or title. Returns `None` if `request` does not ask for one
/// lesson or challenge. The error is a message for the user.
pub fn find(request: &str) -> Option<Result<&'static ShippedPlay, String>> {
    let (kind, query) = request.trim().split_once(char::is_whitespace)?;
    let query = query.trim();
    let query_words = words(query);
    let number = number_in(&query_words);
    // A plural without a number, as in `lessons all`, asks for the list.
    let (kind, plays) = match (kind.to_lowercase().as_str(), number) {
        ("lesson", _) | ("lessons", Some(_)) => ("lesson", LESSONS),
        ("challenge", _) | ("challenges", Some(_)) => ("challenge", CHALLENGES),
        _ => return None,
    };
    let matches = match number {
        Some(wanted) => (1..).zip(plays).filter(|(number, _)| *number == wanted).collect(),
        None => matching_plays(plays, &query_words),
    };
    Some(match matches[..] {
        [(_, play)] => Ok(play),
        [] => Err(format!(
            "there is no {kind} `{}`; type a number from 1 to {}",
            visible(query),
            plays.len()
        )),
        _ => {
            let choices: Vec<_> = matches
                .iter()
                .map(|(number, play)| format!("{number} ({})", short_name(play)))
                .collect();
            Err(format!("several {kind}s match: {}", choices.join(", ")))
        }
    })
}

fn number_in(words: &[String]) -> Option<usize> {
    let [word] = words else { return None };
    let spelled = NUMBER_WORDS.iter().position(|known| known == word);
    spelled.map(|index| index + 1).or_else(|| word.parse().ok())
}

/// Returns the plays that have all the words, with their numbers. An exact name wins over partial matches.
fn matching_plays(
    plays: &'static [ShippedPlay],
    query_words: &[String],
) -> Vec<(usize, &'static ShippedPlay)> {
    let numbered = || (1..).zip(plays);
    if query_words.is_empty() {
        return Vec::new();
    }
    if let Some(exact) = numbered().find(|(_, play)| words(short_name(play)) == query_words) {
        return vec![exact];
    }
    let has_all_words = |play: &ShippedPlay| {
        let (title, _) = play.title_and_about();
        let play_words = words(&format!("{} {title}", short_name(play)));
        let mut stems = query_words.iter().map(|word| word.strip_suffix('s').unwrap_or(word));
        stems.all(|stem| play_words.iter().any(|word| word.starts_with(stem)))
    };
    numbered().filter(|(_, play)| has_all_words(play)).collect()
}

/// A play's name without its folder.
pub fn short_name(play: &ShippedPlay) -> &'static str {
    play.name.rsplit('/').next().unwrap_or(play.name)
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}
