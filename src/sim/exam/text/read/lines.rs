//! The first step of parsing logs: splits the text into *pieces*, which usually hold one log each.

use super::labels::{bare, shared_label};
use super::tokens::{Token, is_blank, is_number, starts_with_digit, tokens};
use super::variables::{Variables, has_only_markers, is_marker};
use super::{Refusal, decoration};
use crate::raft::text::unify_line_ends;
use crate::sim::exam::text::notation::is_about_network;

pub(super) const OPENING: [char; 3] = ['[', '{', '('];
pub(super) const CLOSING: [char; 3] = [']', '}', ')'];

/// The meaning of `|` in a text of only one line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Bars {
    BetweenLogs,
    BetweenCells,
}

/// A line or, if several logs share a line, the part between two separators such as `/`.
#[derive(Clone)]
pub(super) struct Piece {
    pub(super) line: usize,
    pub(super) text: String,
    pub(super) tokens: Vec<Token>,
    /// Whether the next line is a Markdown table's `|---|` row.
    pub(super) is_above_ruler: bool,
}

impl Piece {
    pub(super) fn mentions_followers(&self) -> bool {
        self.tokens.iter().filter_map(Token::word).any(|word| bare(word) == "followers")
    }
}

struct Line {
    number: usize,
    indent: usize,
    text: String,
    remark: Option<String>,
}

/// Returns the text without rows such as `split 12|3`, and those rows with their line numbers.
pub(super) fn take_network_rows(text: &str) -> (String, Vec<(usize, String)>) {
    let mut rest = String::new();
    let mut rows = Vec::new();
    for (number, line) in (1..).zip(unify_line_ends(text).split('\n')) {
        let (network, others): (Vec<_>, Vec<_>) =
            line.split_inclusive(['/', ';']).partition(|part| is_about_network(part));
        let line = others.concat();
        rest.push_str(if network.is_empty() { &line } else { line.trim_end_matches(['/', ';']) });
        rest.push('\n');
        rows.extend(
            network.iter().map(|row| (number, row.trim_end_matches(['/', ';']).trim().to_owned())),
        );
    }
    (rest, rows)
}

/// Splits a text into pieces. Lines that have only a remark are added to `ignored`.
pub(super) fn pieces(
    text: &str,
    bars: Bars,
    variables: &mut Variables,
    ignored: &mut Vec<String>,
) -> Result<Vec<Piece>, Refusal> {
    let text = without_outer_object(without_zero_fractions(decoration::strip(text, ignored)));
    let (rulers, mut lines): (Vec<_>, Vec<_>) =
        lines(&text, variables, ignored).into_iter().partition(|line| is_ruler(&line.text));
    join_variables(&mut lines)?;
    if lines.len() > 1 {
        join_pairs(&mut lines, '/');
    }
    join_pairs(&mut lines, ',');
    if let [line] = &mut lines[..] {
        split_logs_at_commas(&mut line.text);
    }
    let is_table = (lines.len() > 1 || bars == Bars::BetweenCells)
        && !lines.iter().any(|line| has_several_logs(&line.text));
    let separators: &[char] = if is_table { &['/'] } else { &['/', '|', ';'] };
    let mut pieces: Vec<Piece> = Vec::new();
    for (position, line) in lines.iter().enumerate() {
        let mut text = line.text.trim_end_matches([' ', ';']);
        if position + 1 < lines.len() {
            text = text.strip_suffix(separators).unwrap_or(text);
        }
        if is_table {
            text = text.trim_start_matches(' ').strip_prefix('|').unwrap_or(text);
        }
        // Replace the slash in a label like `S2/S3:`, so that it is not taken for a separator between logs.
        let text = text.replacen(
            '/',
            ",",
            shared_label(text).map_or(0, |label| label.matches('/').count()),
        );
        let is_above_ruler =
            position == 0 && rulers.iter().any(|ruler| ruler.number == line.number + 1);
        for part in text.split(separators) {
            if part.trim().is_empty() && part != text {
                let message = "a separator has no log beside it; write `-` for an empty log";
                return Err(Refusal::at(line.number, message));
            }
            if let Some(last) = pieces.last_mut().filter(|_| has_only_markers(part)) {
                last.tokens.push(Token::Remark(part.replace(['(', ')'], "")));
                continue;
            }
            pieces.push(Piece {
                line: line.number,
                text: part.to_owned(),
                tokens: tokens(part),
                is_above_ruler,
            });
        }
        if let Some(last) = pieces.last_mut() {
            last.tokens.extend(line.remark.clone().map(Token::Remark));
        }
    }
    Ok(pieces)
}

/// Appends each line that has only variables to the log above it. After the last log, such a line could also apply to
/// all servers, so it is an error unless it is indented or an earlier log has such a line too.
fn join_variables(lines: &mut Vec<Line>) -> Result<(), Refusal> {
    let end_of_logs = lines.iter().rposition(|line| !has_only_markers(&line.text));
    let begins_with_variables = lines.first().is_some_and(|line| has_only_markers(&line.text));
    let mut is_about_one_log = end_of_logs == Some(0) && !lines[0].text.contains('/');
    for (position, line) in std::mem::take(lines).into_iter().enumerate() {
        if !has_only_markers(&line.text) {
            lines.push(line);
            continue;
        }
        let Some(above) = lines.last_mut() else { continue };
        is_about_one_log |= Some(position) < end_of_logs || line.indent > above.indent;
        // If the text begins with variables, each such line could instead belong to the log below it.
        if !is_about_one_log || (begins_with_variables && line.indent <= above.indent) {
            let message =
                "it is unclear which server this is about, so put variables beside their log";
            return Err(Refusal::at(line.number, message));
        }
        above.text.truncate(above.text.trim_end_matches([' ', ',', ';']).len());
        above.text.push(' ');
        above.text.extend(line.text.matches(is_marker));
    }
    Ok(())
}

/// Turns `1.0 2.0`, as data tools write whole numbers, into `1 2`. Does nothing if another fraction such as `1.2`
/// occurs, because the dots then join an index and a term.
fn without_zero_fractions(text: String) -> String {
    let is_zero =
        |fraction: &str| fraction.strip_prefix('0').is_some_and(|rest| !starts_with_digit(rest));
    let are_whole = text.split('.').skip(1).filter(|rest| starts_with_digit(rest)).all(is_zero);
    if !are_whole {
        return text;
    }
    let words =
        text.split_inclusive(|character: char| !character.is_alphanumeric() && character != '.');
    words
        .map(|word| if starts_with_digit(word) { word.replace(".0", "") } else { word.to_owned() })
        .collect()
}

/// Turns `{a: [1], b: [2]}` into `a: [1]/ b: [2]`.
fn without_outer_object(text: String) -> String {
    let is_object = text.trim_start().starts_with('{')
        && text.trim_end().ends_with('}')
        && text.split_once(':').is_some_and(|(key, value)| {
            depth_after(key) == 1 && value.trim_start().starts_with('[')
        });
    if !is_object {
        return text;
    }
    let mut depth = 0;
    let replace = |character| {
        depth += depth_change(character);
        match (character, depth) {
            ('{', 1) | ('}', 0) => ' ',
            (',', 1) => '/',
            _ => character,
        }
    };
    text.chars().map(replace).collect()
}

fn depth_change(character: char) -> i32 {
    i32::from(OPENING.contains(&character)) - i32::from(CLOSING.contains(&character))
}

/// The number of brackets that a text leaves open.
fn depth_after(text: &str) -> i32 {
    text.chars().map(depth_change).sum()
}

/// The lines that are not blank. A list that a program has printed on several lines becomes one line.
fn lines(text: &str, variables: &mut Variables, ignored: &mut Vec<String>) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    let mut depth = 0;
    for (number, line) in
        (1..).zip(text.split('\n')).filter(|(_, line)| !line.trim_matches(' ').is_empty())
    {
        if is_sentence(line) {
            ignored.push(line.trim().to_owned());
            continue;
        }
        let indent = line.len() - line.trim_start().len();
        let line = variables.extract(line, depth > 0);
        let (text, mut remark) = split_remark(&line);
        let is_only_remark =
            text.len() < line.len() && text.trim_matches([' ', '\t', '|']).is_empty();
        let text = text.replace("->", ":").replace("<-", "=").replace(" =", "=").replace("= ", "=");
        let is_in_list = depth > 0;
        depth += depth_after(&text);
        let continues = |last: &Line| {
            last.text.trim_end().ends_with(['[', '{', '(', ','])
                || text.trim_start().starts_with(CLOSING)
        };
        // Variables that belong to no log are reported at the end.
        let mut ignore_remark = || {
            let mut remarks = Vec::from_iter(remark.take());
            variables.take_from(&mut remarks);
            ignored.extend(remarks);
        };
        match lines.last_mut() {
            _ if is_only_remark => ignore_remark(),
            Some(last) if is_in_list && continues(last) => {
                last.text.extend([" ", text.trim()]);
                ignore_remark();
            }
            _ => lines.push(Line { number, indent, text, remark }),
        }
    }
    lines
}

/// Splits off a remark that begins with an arrow, a comment sign or a symbol such as `✓`. An arrow after a key, as in
/// `x <- y`, is part of a command instead.
pub(super) fn split_remark(line: &str) -> (&str, Option<String>) {
    let is_symbol = |character| matches!(character, '^' | '←'..='⇿' | '▲'..='➿');
    let is_mark = |character| is_symbol(character) || "<-/#|! \t\u{fe0f}".contains(character);
    let last_log = line.rfind(" / ").unwrap_or(0);
    for (start, _) in line.char_indices().filter(|(start, _)| *start >= last_log) {
        let (before, rest) = line.split_at(start);
        let has_mark = rest.starts_with(is_symbol)
            || ["<-", "//", "# "].iter().any(|mark| rest.starts_with(mark));
        if !has_mark {
            continue;
        }
        let before_term =
            before.trim_end().trim_end_matches(|last: char| last.is_ascii_digit() || last == 'T');
        // `T1<-y` is a command, although `T1` is a term in `T1 <- leader`.
        let is_tight_assignment = before.trim_end_matches(char::is_numeric).ends_with('T')
            && rest.strip_prefix("<-").is_some_and(|value| {
                value.starts_with(char::is_alphabetic) && !value.starts_with("leader")
            });
        let is_key = before_term.ends_with(|last: char| last.is_alphabetic() || last == '_')
            || before.trim_end().ends_with('T')
            || is_tight_assignment;
        if !is_key {
            // A dash at the end may be an empty log.
            let remark =
                rest.trim_start_matches(is_mark).trim_end_matches(|it| it != '-' && is_mark(it));
            if remark.starts_with(|first: char| first.is_ascii_digit() || first == '[') {
                break;
            }
            return (before, (!remark.is_empty()).then(|| remark.to_owned()));
        }
    }
    (line, None)
}

/// Rewrites `1,1 1,2` as `1:1 1:2` if `separator` is a comma. Does so in all lines if any log consists only of such
/// pairs.
fn join_pairs(lines: &mut [Line], separator: char) {
    let is_pair = |word: &&str| {
        word.split_once(separator).is_some_and(|(left, right)| is_number(left) && is_number(right))
    };
    let has_only_pairs = |log: &str| {
        let numbers = log.split_whitespace().filter(|word| starts_with_digit(word));
        let numbers: Vec<_> = numbers.collect();
        numbers.len() > 1 && numbers.iter().all(is_pair)
    };
    let ends_log = |character| character != separator && "/|;:[]{}()".contains(character);
    if !lines.iter().any(|line| line.text.split(ends_log).any(has_only_pairs)) {
        return;
    }
    for line in lines {
        line.text = line.text.replace(separator, ":");
    }
}

/// Rewrites `1 1 2, 1 1` and `[1 1 2, 1 1]` with slashes. If spaces separate the entries, commas separate the logs.
fn split_logs_at_commas(line: &mut String) {
    let (text, markers) =
        line.split_at(line.trim_end_matches(|it| it == ' ' || is_marker(it)).len());
    let text = text.trim();
    let inner =
        text.strip_prefix(OPENING).and_then(|rest| rest.strip_suffix(CLOSING)).unwrap_or(text);
    let logs: Vec<_> = inner.trim_end_matches([',', ' ']).split(',').collect();
    let is_entry =
        |word: &str| is_number(word.split(':').next().unwrap_or(word)) && !word.ends_with(':');
    let plain_logs: Vec<_> = logs.iter().map(|log| log.replace(is_marker, "")).collect();
    let is_log = |log: &String| is_blank(log.trim()) || log.split_whitespace().all(is_entry);
    if logs.len() > 1
        && !inner.contains(['/', ';', '|'])
        && plain_logs.iter().all(is_log)
        && plain_logs.iter().any(|log| log.trim().contains(' '))
    {
        *line = logs.join("/") + markers;
    }
}

/// Whether a line is a question or a sentence, with nothing in it that could be a log.
fn is_sentence(line: &str) -> bool {
    let Some(text) = line.trim_end().strip_suffix(['?', '.']) else { return false };
    let may_be_log =
        |word: &str| starts_with_digit(word) || word.contains([':', '[']) || is_blank(word);
    text.ends_with(char::is_alphabetic)
        && text.split_whitespace().count() > 3
        && !text.split_whitespace().any(may_be_log)
}

fn is_ruler(line: &str) -> bool {
    let is_markdown = line.starts_with('|') && (line.contains("|-") || line.contains(":-"));
    (is_markdown || line.contains("---"))
        && line
            .chars()
            .all(|character| "-|:+ ".contains(character) || ('─'..='╿').contains(&character))
}

/// Whether `|` or `;` stands between logs in this line, rather than between the cells of one.
fn has_several_logs(line: &str) -> bool {
    let is_log = |part: &&str| {
        part.starts_with(|first: char| first.is_ascii_digit() || "-[".contains(first))
    };
    let logs: Vec<_> = line.split(['|', ';']).map(str::trim).filter(is_log).collect();
    let has_several_terms = |log: &&str| {
        let words = log.split([' ', ',', '\t', '[']);
        words.filter(|word| starts_with_digit(word)).count() > 1
    };
    logs.len() > 1 && logs.iter().any(has_several_terms)
}
