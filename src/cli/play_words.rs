//! Joins the arguments that name a built-in play in several words, such as `lesson 2` or `practice 41`, so that the parser
//! sees one name.

use super::sources;
use crate::session::course::figures;
use crate::session::course::practice::PRACTICE;
use crate::sim::play::names::is_number;
use std::ffi::OsString;

/// The words that begin the name of a numbered play.
const KINDS: [&str; 4] = ["lesson", "challenge", PRACTICE, "practise"];

/// Rewrites `granary-tui figure 7` as `granary-tui figure-7`. This is unambiguous, because the window takes only one
/// file.
pub fn join_figure(args: &mut Vec<OsString>) {
    let [_, word, number, ..] = &args[..] else { return };
    let (Some(word), Some(number)) = (word.to_str(), number.to_str()) else { return };
    if number.starts_with(|first: char| first.is_ascii_digit())
        && let Some(number) = figures::number_in(&format!("{word} {number}"))
    {
        args[1] = format!("figure-{number}").into();
        args.remove(2);
    }
}

/// Reads `granary-tui lesson 2`, `granary-tui challenge two leaders` or `granary-tui practice` as the name of a play for
/// the window.
pub fn join_first_words(args: &mut Vec<OsString>) -> Result<(), String> {
    let words = args.iter().skip(1).map_while(|arg| arg.to_str());
    let words =
        words.map(|word| word.strip_prefix("--").filter(|it| KINDS.contains(it)).unwrap_or(word));
    let words: Vec<_> = words.take_while(|word| !word.starts_with('-')).collect();
    let word_count = words.len();
    // A single argument is resolved when it is read. `practice` is respelled, or the parser would take it for the command.
    if let [word] = words[..] {
        let wants_help = args.iter().any(|arg| arg == "-h" || arg == "--help");
        if word != PRACTICE || wants_help {
            return Ok(());
        }
        if sources::is_on_disk(word.as_ref()) {
            // The notice about that file needs the name as it was typed.
            let name = args.remove(1);
            args.extend(["--".into(), name]);
        } else {
            args[1] = "practise".into();
        }
        return Ok(());
    }
    let Some(name) = sources::built_in_name(&words.join(" ")) else { return Ok(()) };
    args.splice(1..=word_count, [name?.into()]);
    Ok(())
}

/// Rewrites `run lesson 2` as `run "lesson 2"`, wherever such a pair stands. If the number is also the name of a file,
/// `are_separate` gets the arguments and the first word, and decides whether to keep two arguments.
pub fn join_numbered(args: &mut Vec<OsString>, are_separate: impl Fn(&[OsString], &str) -> bool) {
    let mut index = 1;
    while let Some([kind, number]) = args.get(index..index + 2) {
        if let (Some(kind), Some(number)) = (kind.to_str(), number.to_str())
            && KINDS.iter().any(|known| kind.eq_ignore_ascii_case(known))
            && is_number(number)
            && !(sources::is_on_disk(number.as_ref()) && are_separate(args, kind))
        {
            args[index] = format!("{kind} {number}").into();
            args.remove(index + 1);
        }
        index += 1;
    }
}
