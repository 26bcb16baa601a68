//! Classifies a help search by its grammar: does it ask how to use the program, or how Raft works? Keywords alone
//! cannot decide: compare `delay a message` with `what if a message is delayed`.

use super::words::{canonical, keywords, stems};
use crate::tui::parsers::is_one_of;

/// Verbs that begin a request to do something, and rarely begin a Raft term.
const VERBS: &str = "add adjust advance block break bring change check compare connect copy create cut delay deliver demo \
    demonstrate disable disconnect display drop dump enable export find fix force freeze generate get give go heal hide increase \
    inject inspect isolate jump keep kill launch let list load look lose make move open pause print put record reduce remove \
    run save see send set show simulate skip start stop store switch take test trigger try turn undo use view watch";
/// If the second word is one of these, the first is taken to be a verb, as in `wipe the disk`.
const AFTER_VERBS: &str =
    "a an the my this it all every everything some one two out off up through";
const QUESTION_WORDS: &str = "what whats what's why when who how which where can could is are do does must should will \
    would if explain isnt isn't arent aren't doesnt doesn't cant can't wont won't wouldnt wouldn't shouldnt shouldn't did has was \
    were after before during in on with without only both once since suppose";
/// The phrases that ask for instructions most plainly.
const HOW_DO_I: [&str; 3] = ["how do i", "how can i", "how to"];
const OTHER_HOW_TO_PHRASES: [&str; 7] =
    ["can i", "how would i", "i want", "like to", "a way to", "which key", "what key"];
const ABOUT_RAFT: [&str; 8] =
    ["why", "when", "what if", "what happens", "what causes", "how does", "how are", "should"];
/// Words with which a question supposes that something were different.
const SUPPOSING_WORDS: &str = "if suppose supposing imagine assume without instead would";
const ABOUT_PROGRAM: &str =
    "granary program simulator simulation window screen terminal press option flag file";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Intent {
    UseProgram,
    UnderstandRaft,
    Unclear,
}

impl Intent {
    /// `search` is in lower case.
    pub(super) fn of(search: &str) -> Self {
        let words: Vec<_> = search.trim_end_matches('?').split_whitespace().collect();
        let spaced = format!(" {} ", words.join(" "));
        let has_any =
            |phrases: &[&str]| phrases.iter().any(|phrase| spaced.contains(&format!(" {phrase} ")));
        let is_imperative = match words[..] {
            [first, "node" | "server", number] if number.parse::<u8>().is_ok() => {
                !is_one_of(first, QUESTION_WORDS)
            }
            [first, server] if is_one_of(server, "s1 s2 s3 s4 s5 s6 s7 s8 s9") => {
                !is_one_of(first, QUESTION_WORDS)
            }
            [first, second, ..] => {
                is_one_of(first, VERBS)
                    || (is_one_of(second, AFTER_VERBS) && !is_one_of(first, QUESTION_WORDS))
            }
            _ => false,
        };
        if is_imperative
            || has_any(&HOW_DO_I)
            || has_any(&OTHER_HOW_TO_PHRASES)
            || words.iter().any(|word| is_one_of(word, ABOUT_PROGRAM))
        {
            Self::UseProgram
        } else if has_any(&ABOUT_RAFT) {
            Self::UnderstandRaft
        } else {
            Self::Unclear
        }
    }
}

/// Whether a search asks "what if" about Raft, in these words or others.
pub(super) fn is_hypothetical(search: &str) -> bool {
    Intent::of(search) != Intent::UseProgram
        && search.split([' ', ',']).any(|word| is_one_of(word, SUPPOSING_WORDS))
}

/// Whether a search asks for the harm that something does, as in `what goes wrong if`.
pub(super) fn asks_what_breaks(search: &str) -> bool {
    ["goes wrong", "go wrong", "breaks", "would break"].iter().any(|words| search.contains(words))
}

/// The word whose meaning a search asks for: `record` in `what is a record` or `what does record mean`.
pub(super) fn word_to_define(search: &str) -> Option<&str> {
    const OPENINGS: [&str; 6] =
        ["what is ", "what's ", "whats ", "what are ", "define ", "meaning of "];
    let search = search.trim_end_matches('?');
    let phrase = match search.strip_prefix("what does ") {
        Some(rest) => rest.strip_suffix(" mean")?,
        None => OPENINGS.iter().find_map(|opening| search.strip_prefix(opening))?,
    };
    let word = ["a ", "an ", "the "].iter().find_map(|article| phrase.strip_prefix(article));
    Some(word.unwrap_or(phrase).trim_matches(['"', '\'', '`']))
}

/// What the user wants to do: `split` and `network` in `how do i split the network into two halves`.
#[derive(Clone, Copy)]
pub(super) struct RequestedAction<'a> {
    verb: &'a str,
    object: &'a str,
}

impl<'a> RequestedAction<'a> {
    /// `None` unless the search begins with one of [`HOW_DO_I`].
    pub(super) fn of(search: &'a str) -> Option<Self> {
        let (verb, rest) = after_how_do_i(search)?.split_once(' ')?;
        Some(Self { verb, object: keywords(rest).first()? })
    }

    /// Whether a phrasing begins with the same verb and object, apart from fillers such as `the`.
    pub(super) fn is_asked_by(self, phrasing: &str) -> bool {
        let mut words = after_how_do_i(phrasing).unwrap_or(phrasing).split(' ').map(stems);
        if words.next() != Some(stems(self.verb)) {
            return false;
        }
        let object = words.find(|word| !canonical(word).is_empty());
        object.is_some_and(|object| canonical(&object) == canonical(&stems(self.object)))
    }
}

/// The rest of a text that begins with one of [`HOW_DO_I`].
fn after_how_do_i(text: &str) -> Option<&str> {
    HOW_DO_I.iter().find_map(|phrase| {
        let (start, rest) = text.split_at_checked(phrase.len())?;
        rest.strip_prefix(' ').filter(|_| start.eq_ignore_ascii_case(phrase))
    })
}

/// Replaces the example values in a request with general words, because the answer for `7 nodes` or `x=5` does not
/// depend on the value.
pub(super) fn without_examples(search: &str) -> String {
    let words: Vec<_> = search.split_whitespace().collect();
    let mut general = Vec::new();
    for (position, word) in words.iter().enumerate() {
        if word.contains('=') {
            general.push("key value");
        } else if word.parse::<u64>().is_err() || words[..position].ends_with(&["figure"]) {
            general.push(word);
        } else if words
            .get(position + 1)
            .is_some_and(|next| is_one_of(next, "node nodes server servers"))
        {
            general.push("number of");
        }
    }
    general.join(" ")
}
