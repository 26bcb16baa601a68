//! Lines about retries and lost answers that are not written as in a play.

use crate::sim::play::names::node_word;
use crate::tui::parsers::{client, first_word, is_one_of};

const ANSWER_WORDS: &str = "reply answer response client ok";

/// Whether a line at the client's prompt is the statement `retry` or `drop answer`.
pub(super) fn is_statement(line: &str) -> bool {
    let (verb, rest) = first_word(line);
    let drops_answer = is_one_of(verb, "drop") && is_one_of(first_word(rest).0, "answer");
    drops_answer || (is_one_of(verb, "retry resend") && !client::is_explicit(line))
}

/// What to type instead of a refused line that tries to open a session, or to lose a client's answer.
pub(super) fn advise(line: &str) -> Option<String> {
    let (verb, rest) = first_word(line);
    if is_one_of(verb, "session") && !is_one_of(rest, "on off") {
        return Some("to use a session, press c and number the command: bal+=10 c1:1".to_owned());
    }
    let is_answer = rest.split([' ', '>']).any(|word| is_one_of(word, ANSWER_WORDS));
    let is_between_servers = rest.split([' ', '-', '>']).filter_map(node_word).count() > 1;
    (is_one_of(verb, "drop lose") && is_answer && !is_between_servers && !is_statement(line))
        .then(|| "to lose the answer to the newest request, type `drop answer`".to_owned())
}
