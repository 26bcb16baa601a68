//! Interprets the label before a log: whether it names one server or several, and whether that server is the leader.

use super::Refusal;
use super::rows::{Row, is_lone_command};
use super::tokens::is_number;
use crate::raft::ids::{NodeId, Term};
use crate::sim::exam::model::faults::Outage;
use crate::sim::exam::model::given::{GivenLog, SERVERS_MAX, StatedLeader, TERM_MAX};

/// Words after which a number is part of the label, as in `server 1`.
pub(super) const SERVER_NOUNS: [&str; 5] = ["server", "node", "peer", "replica", "s"];
/// Words that describe a role, as in `old leader for term 2`.
const ROLES: [&str; 6] = ["leader", "follower", "candidate", "for", "old", "new"];
/// Words used as row or column headings. On their own, they do not name a server.
const CAPTIONS: [&str; 23] = [
    "",
    "index",
    "indexes",
    "indices",
    "idx",
    "slot",
    "position",
    "entry",
    "entries",
    "log",
    "logs",
    "term",
    "terms",
    "server",
    "servers",
    "node",
    "peer",
    "replica",
    "name",
    "id",
    "number",
    "possible",
    "followers",
];
/// Captions that stand before a log without naming its server.
pub(super) const LOG_CAPTIONS: [&str; 5] =
    ["log", "term", "terms", "followers", "possible followers"];
/// The words of a remark that only says who leads, or in which term.
const LEADER_WORDS: [&str; 11] =
    ["leader", "new", "current", "elected", "the", "for", "in", "of", "at", "term", "t"];
/// Words that say that a server is not the leader now.
const NEGATIONS: [&str; 8] = ["not", "non", "old", "former", "previous", "ex", "stale", "deposed"];

/// The way in which a label names a server. The servers of one text are usually named in the same way, or by role.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Style {
    Role,
    /// The label without its number or letter: `s` for `S2`, or `()` for `(b)`.
    Series(String),
    Other,
}

impl Style {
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

pub(super) fn is_role(word: &str) -> bool {
    ROLES.contains(&bare(word).as_str())
}

/// Whether a label is `index`, `server` or the like.
pub(super) fn is_caption(label: &str) -> bool {
    label.split(' ').all(|word| CAPTIONS.contains(&bare(word).as_str()))
}

/// Whether a label consists only of familiar words, such as `S1` or `old leader`, and so is recognised without a colon.
pub(super) fn is_familiar(label: &str) -> bool {
    label.split(' ').all(|word| {
        is_server_id(word) || is_number(&bare(word)) || is_role(word) || is_caption(word)
    })
}

/// Whether a word tells one server from another: `s1`, `A`, `(a)` or `node2`.
pub(super) fn is_server_id(word: &str) -> bool {
    let word = bare(word);
    let name =
        word.trim_end_matches(|last: char| last.is_ascii_digit() || last == '_' || last == '-');
    let is_letter = name.len() == 1 && name.starts_with(char::is_alphabetic);
    is_letter || (name != word && (SERVER_NOUNS.contains(&name) || ROLES.contains(&name)))
}

/// The label at the start of a text, if it names several servers.
pub(super) fn shared_label(text: &str) -> Option<&str> {
    let label = &text[..text.find([':', '=', '|', '\t', '[', '('])?];
    // A bare number counts as a server only if the label clearly ends in `: `. In `S1, 2`, `S1, 2: x=3` and
    // `S1, 2 -> 3`, the 2 could instead be the term of S1's first entry.
    let has_arrow = label.ends_with(' ') && label.split(',').next().is_some_and(is_server_id);
    let after_colon =
        text[label.len()..].strip_prefix(": ").and_then(|rest| rest.split(' ').next());
    let is_clear = after_colon
        .filter(|_| !has_arrow)
        .is_some_and(|word| !is_lone_command(word) || word.starts_with(['[', '{', '(']))
        || !label.split([' ', ',', '/']).any(is_number);
    (is_clear && shared_names(label).is_some()).then_some(label)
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
    is_caption(label)
        || is_role(label)
        || is_plural(label)
        || label.split(' ').any(means_down)
        || stems.iter().any(|stem| label.to_lowercase().contains(stem))
}

pub(crate) fn is_heading_or_range(label: &str) -> bool {
    is_caption(label) || is_plural(label) || shared_names(label).is_some()
}

pub(super) fn means_down(word: &str) -> bool {
    ["crashed", "down", "dead", "offline", "failed"].contains(&bare(word.trim()).as_str())
}

fn clauses(row: &Row) -> impl Iterator<Item = &str> {
    row.remarks.iter().flat_map(|remark| remark.split(',')).map(str::trim)
}

pub(super) fn outage(row: &Row) -> Option<Outage> {
    let is_paused = clauses(row).any(|clause| bare(clause) == "paused");
    if is_down(row) { Some(Outage::Down) } else { is_paused.then_some(Outage::Paused) }
}

/// Whether a remark says that the server is a candidate, and nothing says that it is down or leads.
pub(super) fn is_candidate(row: &Row) -> bool {
    let says = |word: &str| clauses(row).any(|clause| bare(clause) == word);
    says("candidate") && !says("leader") && !is_down(row)
}

/// Whether a label or a remark says that the server is down.
fn is_down(row: &Row) -> bool {
    let is_back = row
        .remarks
        .iter()
        .any(|it| ["restart", "recover", "back"].iter().any(|word| it.contains(word)));
    !is_back
        && clauses(row).chain(row.label.iter().flat_map(|label| label.split(' '))).any(means_down)
}

/// The runs of letters and the runs of digits in a text, in lower case.
fn words_of(text: &str) -> Vec<String> {
    let characters: Vec<_> = text.to_lowercase().chars().collect();
    let class = |character: &char| {
        (character.is_ascii_alphabetic(), character.is_ascii_digit(), character.is_alphabetic())
    };
    let runs = characters.chunk_by(|left, right| class(left) == class(right));
    runs.filter(|run| run[0].is_alphanumeric()).map(String::from_iter).collect()
}

/// The current term in a label such as `S1 term 4`. Ignores `old leader for term 4`, where the term may be a past one.
pub(super) fn term_in_label(label: &str) -> Option<Term> {
    words_of(label).windows(3).find_map(|words| {
        let is_current = words[1] == "term" && !["for", "of"].contains(&words[0].as_str());
        words[2].parse::<u32>().ok().filter(|_| is_current).map(|number| Term(number.into()))
    })
}

/// Whether a clause has more than words and a term, like the `leader/1` in `1 1 <- leader/1`.
fn may_hide_log(clause: &str) -> bool {
    let words = words_of(clause);
    let terms = words.iter().filter(|word| matches!(word.as_str(), "term" | "t")).count();
    clause.contains(['/', ';', '|', '[']) || words.iter().filter(|it| is_number(it)).count() > terms
}

/// Finds the servers that a label or a remark calls the leader. Remarks that say anything else are added to `ignored`.
pub(super) fn stated_leaders(
    rows: &[&Row],
    logs: &[GivenLog],
    ignored: &mut Vec<String>,
) -> Result<Vec<StatedLeader>, Refusal> {
    let has_only_leader_words = |remark: &&str| {
        words_of(remark).iter().all(|word| is_number(word) || LEADER_WORDS.contains(&word.as_str()))
    };
    let mut leaders = Vec::new();
    for (slot, row) in rows.iter().enumerate() {
        let words: Vec<_> = row
            .label
            .as_deref()
            .into_iter()
            .chain(clauses(row).filter(has_only_leader_words))
            .flat_map(words_of)
            .collect();
        let is_negated = words
            .iter()
            .map(String::as_str)
            .chain(clauses(row))
            .any(|word| NEGATIONS.contains(&bare(word).as_str()));
        let is_leader = words.iter().any(|word| word == "leader") && !is_negated && !is_down(row);
        let is_understood = |clause: &str| {
            bare(clause).trim_end_matches('s') == "follower"
                || means_down(clause)
                || (bare(clause) == "candidate" && is_candidate(row))
                || bare(clause) == if is_down(row) { "leader" } else { "paused" }
                || (is_leader && has_only_leader_words(&clause) && !may_hide_log(clause))
        };
        ignored.extend(
            row.remarks
                .iter()
                .filter(|remark| !remark.split(',').map(str::trim).all(is_understood))
                .cloned(),
        );
        if !is_leader {
            continue;
        }
        let term = words
            .windows(2)
            .find(|pair| matches!(pair[0].as_str(), "term" | "t") && is_number(&pair[1]));
        let lowest = logs[slot].last().term.max(Term(1));
        let own_term = row.variables.iter().filter(|it| it.is_term()).find_map(|variable| {
            let term = Term(variable.number()?);
            (variable.is_term_in_remark() || term >= lowest).then_some(term)
        });
        let term = term.map(|pair| pair[1].parse().map_or(Term::ZERO, Term)).or(own_term);
        if term.is_some_and(|term| term == Term::ZERO || term > TERM_MAX.next()) {
            return Err(
                row.error(format!("the leader's term must be from 1 to {}", TERM_MAX.next()))
            );
        }
        leaders.push(StatedLeader { server: NodeId::at_slot(slot), term });
    }
    Ok(leaders)
}
