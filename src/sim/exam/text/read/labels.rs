//! Reads the label before a log, and tells what kind of name it is.

use super::tokens::{Kind, Token, is_number, split_group, text_of};
use super::variables::{Variable, begins_state, is_remark};
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use crate::sim::exam::model::given::SERVERS_MAX;

/// Words after which a number is part of the label, as in `server 1`.
pub(super) const SERVER_NOUNS: [&str; 5] = ["server", "node", "peer", "replica", "s"];
/// Words that describe a role, as in `old leader for term 2`.
const ROLES: [&str; 6] = ["leader", "follower", "candidate", "for", "old", "new"];
/// Words used as row or column headings. On their own, they do not name a server.
const HEADINGS: &str = "index indexes indices idx slot position entry entries log logs term terms server servers node peer \
    replica name id number possible followers";
/// The most words and remarks in a label. A title has more, and need not be read to its end.
const PARTS_MAX: usize = 16;

#[derive(Clone, Default)]
pub(super) struct Label<'a> {
    pub(super) name: String,
    /// Its remarks of one word, such as ` (leader)`. [`super::Logs::labels`] reports them as part of the label.
    pub(super) suffix: String,
    pub(super) remarks: Vec<Vec<Token<'a>>>,
    pub(super) has_colon: bool,
    /// Whether a colon, an arrow, `=` or the end of a cell follows it.
    pub(super) is_delimited: bool,
}

impl<'a> Label<'a> {
    /// Splits off the label with which the tokens begin. The end of its cell is not consumed.
    pub(super) fn split<'t>(tokens: &'t [Token<'a>]) -> Option<(Self, &'t [Token<'a>])> {
        if Variable::split(tokens).is_some_and(|(variable, rest)| {
            variable.text != variable.value && !rest.first().is_some_and(Token::is_term)
        }) {
            return None;
        }
        let length = shared_length(tokens).unwrap_or(0);
        let mut label = Self { name: text_of(&tokens[..length]), ..Self::default() };
        let mut rest = &tokens[length..];
        for _ in 0..PARTS_MAX {
            if let Some(length) = label.word_length(rest) {
                if !label.name.is_empty() {
                    label.name.push(' ');
                }
                label.name.push_str(&text_of(&rest[..length]));
                rest = &rest[length..];
            } else if let Some(after) = label.take_remark(rest) {
                rest = after;
            } else {
                break;
            }
        }
        label.name = visible(&label.name).into_owned();
        if let [next, after @ ..] = rest {
            label.has_colon = next.kind == Kind::Colon;
            label.is_delimited = next.is_operator() || next.kind == Kind::Cell;
            if next.is_operator() {
                rest = after;
            }
        }
        (!label.name.is_empty()).then_some((label, rest))
    }

    /// The number of tokens in the next word of the label, if it has another.
    fn word_length(&self, tokens: &[Token<'_>]) -> Option<usize> {
        let is_first = self.name.is_empty();
        let last = bare(self.name.rsplit(' ').next()?);
        let is_word = match tokens {
            [open, name, close, ..] if is_first && open.text == "(" && close.text == ")" => {
                return (name.is_name() && !begins_state(tokens)).then_some(3);
            }
            [name, close, ..] if name.is_name() && close.text == ")" => return Some(2),
            [number, rest @ ..] if number.is_term() => {
                // In `leader for term 8`, but not in `term 1 1 2`, the number belongs to the label.
                let follows_noun = SERVER_NOUNS.contains(&last.as_str())
                    || (last == "term" && self.name.contains(' '));
                (follows_noun && is_number(number.text)) || ends_label(rest)
            }
            [word, next, ..] if !is_first && next.kind == Kind::Equals => {
                word.is_name() && !begins_state(tokens)
            }
            [word] if !is_first && means_down(word.text) => false,
            [word, ..] => word.is_name() || word.text == "#",
            [] => false,
        };
        is_word.then_some(1)
    }

    /// Takes a remark in parentheses, and returns the tokens after it.
    fn take_remark<'t>(&mut self, tokens: &'t [Token<'a>]) -> Option<&'t [Token<'a>]> {
        let (inner, rest) =
            split_group(tokens).filter(|_| tokens[0].text == "(" && !self.name.is_empty())?;
        let has_colon = rest.first().is_some_and(|next| next.kind == Kind::Colon);
        // `Logs::name` numbers servers with equal labels like this: `follower (2):`.
        let is_numbered = has_colon && matches!(inner, [number] if is_number(number.text));
        if is_remark(inner) {
            self.remarks.push(inner.to_vec());
        } else if !is_numbered {
            return None;
        }
        if let [word] = inner
            && (has_colon || !is_role(word.text))
            && word.text.chars().all(char::is_alphanumeric)
            && !is_plural(word.text)
        {
            self.suffix.extend([" (", word.text, ")"]);
        }
        Some(rest)
    }

    /// Whether it is `index`, `server` or the like. With a colon, `replica` and `node (east)` name servers.
    pub(super) fn is_heading(&self) -> bool {
        let is_name = self.has_colon && (bare(&self.name) == "replica" || !self.suffix.is_empty());
        is_heading(&self.name) && !is_name
    }

    /// Whether it consists of familiar words, such as `S1` or `old leader`, and so is recognised without a colon.
    pub(super) fn is_familiar(&self) -> bool {
        let is_familiar =
            |word| is_server_id(word) || is_number(word) || is_role(word) || is_heading(word);
        self.name.split(' ').all(is_familiar)
            && self.name.split(' ').filter(|it| is_server_id(it)).count() < 2
    }

    pub(super) fn is_valid(&self) -> bool {
        (self.is_delimited || self.is_familiar()) && self.name.chars().count() <= TEXT_CHARS_MAX
    }

    /// Whether it names a server even without entries, as `S1` does. `Q1` and `(a)` may number a question.
    pub(super) fn is_server_name(&self) -> bool {
        let has_noun = self
            .name
            .split_once(' ')
            .is_some_and(|(noun, _)| SERVER_NOUNS.contains(&bare(noun).as_str()));
        self.is_familiar()
            && !self.is_heading()
            && (has_noun || is_server_id(&self.name))
            && !self.name.contains(['Q', ')'])
    }

    /// Whether it stands for an empty log if nothing follows it, rather than being a title. `styles` include its own.
    pub(super) fn names_server(&self, styles: &[Style]) -> bool {
        let style = Style::of(&self.name);
        let is_short = self.is_familiar() || self.name.split(' ').count() <= 2;
        let is_like_others = styles.iter().filter(|other| **other == style).count() > 1;
        self.is_server_name()
            || shared_names(&self.name).is_some()
            || (is_short && !self.is_heading() && (style == Style::Role || is_like_others))
    }

    /// The runs of letters and the runs of digits in its name, in lower case.
    pub(super) fn words(&self) -> Vec<String> {
        let characters: Vec<_> = self.name.to_lowercase().chars().collect();
        let class = |character: &char| (character.is_ascii_digit(), character.is_alphabetic());
        let runs = characters.chunk_by(|left, right| class(left) == class(right));
        runs.filter(|run| run[0].is_alphanumeric()).map(String::from_iter).collect()
    }
}

/// Whether the tokens after a number make it a label, as in `1: 2 2`. In `1:2` and `1: x=3`, it begins an entry.
fn ends_label(tokens: &[Token<'_>]) -> bool {
    match tokens {
        [colon, ..] if colon.kind != Kind::Colon => false,
        [_, key, equals, ..] if key.kind == Kind::Word && equals.kind == Kind::Equals => {
            begins_state(&tokens[1..]) && key.spaces_before > 0
        }
        [_, next, ..] => next.spaces_before > 0 || next.kind != Kind::Word,
        _ => !tokens.is_empty(),
    }
}

/// The number of tokens in a label that names several servers, if the tokens begin with one.
fn shared_length(tokens: &[Token<'_>]) -> Option<usize> {
    let is_end = |token: &Token<'_>| token.is_any(&[":", "=", "|", "\t", "[", "("]);
    let length = tokens.iter().take(2 * SERVERS_MAX + 1).position(is_end)?;
    // In `S1, 2 | 3` and `S1, 2:x=3`, the 2 is the term of S1's first entry.
    let is_clear = ends_label(&tokens[length..]) || !tokens[..length].iter().any(Token::is_term);
    (is_clear && shared_names(&text_of(&tokens[..length])).is_some()).then_some(length)
}

/// The way in which a label names a server. The servers of one text are usually named in the same way, or by role.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Style {
    Role,
    /// The label without its number or letter: `s` for `S2`, or `()` for `(b)`.
    Series(String),
    Other,
}

impl Style {
    /// The styles of the labels that are no headings. A text with too many of them is refused later.
    pub(super) fn of_all<'a>(labels: impl Iterator<Item = Label<'a>>) -> Vec<Self> {
        let names = labels.filter(|label| !label.is_heading());
        names.take(2 * SERVERS_MAX).map(|label| Self::of(&label.name)).collect()
    }

    pub(super) fn of(label: &str) -> Self {
        let lower_case = label.to_lowercase();
        if ["leader", "follower", "candidate", "primary", "master"]
            .iter()
            .any(|role| lower_case.contains(role))
        {
            Self::Role
        } else if label.contains(char::is_numeric) {
            Self::Series(lower_case.replace(char::is_numeric, ""))
        } else if label.split(' ').any(is_server_id) {
            Self::Series(lower_case.replace(char::is_alphabetic, ""))
        } else {
            Self::Other
        }
    }
}

/// A word of a label without its punctuation, in lower case.
pub(super) fn bare(word: &str) -> String {
    word.trim_matches(['(', ')', ':', '.', '#']).to_lowercase()
}

fn is_role(word: &str) -> bool {
    ROLES.contains(&bare(word).as_str())
}

fn is_heading(label: &str) -> bool {
    label
        .split(' ')
        .map(bare)
        .all(|word| word.is_empty() || HEADINGS.split(' ').any(|it| it == word))
}

/// Whether a word tells one server from another: `s1`, `A`, `(a)` or `node2`.
pub(super) fn is_server_id(word: &str) -> bool {
    let word = bare(word);
    let name =
        word.trim_end_matches(|last: char| last.is_ascii_digit() || last == '_' || last == '-');
    let is_letter = name.len() == 1 && name.starts_with(char::is_alphabetic);
    is_letter || (name != word && (SERVER_NOUNS.contains(&name) || ROLES.contains(&name)))
}

/// The names in a list or a range, such as `S2, S3`, `B and C`, `S2-S5` or `servers 2-4`.
pub(super) fn shared_names(label: &str) -> Option<Vec<String>> {
    let label =
        label.replace(" and ", ",").replace(" to ", "-").replace("..", "-").replace('~', "-");
    let is_spaced_list =
        label.split_whitespace().all(|word| is_server_id(word) && !word.contains(','));
    let label = if is_spaced_list { label.trim().replace(' ', ",") } else { label };
    let mut first_stem = None;
    let mut ids: Vec<char> = Vec::new();
    for item in label.split([',', '/', '&', '+']).filter(|item| !item.is_empty()) {
        let mut id_of = |name: &str| {
            let id = name.trim().chars().next_back().filter(char::is_ascii_alphanumeric)?;
            let stem = name.trim().strip_suffix(id)?.replace("s ", " ");
            let is_name = if id.is_ascii_digit() {
                stem.trim().chars().all(char::is_alphabetic)
            } else {
                stem.is_empty() || stem.ends_with(' ')
            };
            let is_alike = *first_stem.get_or_insert(stem.clone()) == stem || stem.is_empty();
            (is_name && is_alike).then_some(id)
        };
        let (first, last) = item.split_once('-').unwrap_or((item, item));
        ids.extend(id_of(first)?..=id_of(last)?);
    }
    let stem = first_stem.filter(|stem| !stem.eq_ignore_ascii_case("t"))?;
    let are_numbers = ids.iter().all(char::is_ascii_digit) && !stem.is_empty();
    let is_list = (2..=SERVERS_MAX).contains(&ids.len())
        && ids[0] != ids[1]
        && (are_numbers || ids.iter().all(char::is_ascii_alphabetic));
    is_list.then(|| ids.iter().map(|id| format!("{stem}{id}")).collect())
}

/// Whether a label stands for several servers, such as `others` or `Ann and Bob`.
pub(super) fn is_plural(label: &str) -> bool {
    let plurals = ["others", "rest", "all", "both", "and", "followers", "servers", "nodes"];
    label.split(' ').any(|word| plurals.contains(&bare(word).as_str()))
}

/// Whether a label may be a heading, a role or a variable, instead of a server's name.
pub(crate) fn is_reserved(label: &str) -> bool {
    let stems =
        ["leader", "commit", "applied", "vote", "index", "term", "majority", "match", "next"];
    is_heading(label)
        || is_role(label)
        || is_plural(label)
        || label.split(' ').any(means_down)
        || stems.iter().any(|stem| label.to_lowercase().contains(stem))
}

pub(crate) fn is_heading_or_range(label: &str) -> bool {
    is_heading(label) || is_plural(label) || shared_names(label).is_some()
}

pub(super) fn means_down(word: &str) -> bool {
    ["crashed", "down", "dead", "offline", "failed"].contains(&bare(word.trim()).as_str())
}
