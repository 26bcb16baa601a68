//! Cuts a text into the tokens of its rows, and drops a title, a caption, comments and horizontal rules.

use super::Refusal;
use super::labels::{Label, Style, is_server_id};
use super::tokens::{Kind, Token, skip, split_group, text_of, tokens};
use super::variables::{Variable, begins_state};
use crate::sim::exam::model::given::SERVERS_MAX;

type Line<'a> = Vec<Token<'a>>;

/// Returns the tokens of each row. What is dropped is added to `ignored`, if it might have been meant as a log.
pub(super) fn cut<'a>(text: &'a str, ignored: &mut Vec<String>) -> Result<Vec<Line<'a>>, Refusal> {
    let mut lines = lines(text, ignored);
    remove_title_and_caption(&mut lines, ignored);
    remove_bullets(&mut lines);
    if let [line] = &lines[..] {
        lines = split_list(line)?;
    }
    let is_table = (lines.len() > 1 || lines.iter().any(|line| begins_with_cell(line)))
        && !lines.iter().any(|line| has_several_logs(line));
    let separators: &[&str] = if is_table { &["/"] } else { &["/", "|", ";"] };
    let mut rows = Vec::new();
    for (number, line) in (1..).zip(&lines) {
        let mut line = &line[usize::from(is_table && line[0].text == "|")..];
        if let [rest @ .., last] = line
            && (last.text == ";" || (last.is_any(separators) && number < lines.len()))
        {
            line = rest;
        }
        rows.extend(split_at_separators(line, separators)?);
    }
    Ok(rows)
}

fn remove_title_and_caption(lines: &mut Vec<Line<'_>>, ignored: &mut Vec<String>) {
    let labelled = lines.iter().filter_map(|line| Label::split(skip(line, Kind::Cell)));
    let before_logs = labelled.filter(|(label, rest)| label.is_valid() && !begins_with_prose(rest));
    let styles = Style::of_all(before_logs.map(|(label, _)| label));
    let may_be_log = |line: &Line<'_>| may_be_log(line, &styles);
    // A text in which nothing looks like a log is read whole, so that the error names its first word.
    let Some(first) = lines.iter().position(may_be_log) else { return };
    let last = lines.iter().rposition(may_be_log).unwrap_or(first);
    let caption = lines.split_off(last + 1);
    ignored.extend(lines.drain(..first).chain(caption).map(|line| text_of(&line)));
}

/// Removes the bullets before logs without labels. Unless every line has one, a dash is an empty log or an empty cell.
fn remove_bullets(lines: &mut [Line<'_>]) {
    let has_bullet = |line: &Line<'_>| match &line[..] {
        [dash, next, ..] => {
            dash.is_any(&["-", "+"]) && (next.is_term() || next.is_blank() || next.text == "[")
        }
        _ => false,
    };
    if lines.len() > 1 && lines.iter().all(has_bullet) {
        for line in lines {
            line.remove(0);
        }
    }
}

/// Whether a line begins like `| S1 |` or `S1 | 1`.
fn begins_with_cell(line: &[Token<'_>]) -> bool {
    match line {
        [name, bar, term, ..] if name.is_name() => bar.text == "|" && term.is_term(),
        _ => line[0].text == "|",
    }
}

/// Whether the tokens after a label begin with a word that no log has.
fn begins_with_prose(tokens: &[Token<'_>]) -> bool {
    match skip(tokens, Kind::Cell) {
        [] => false,
        // Such as `(4 points)`.
        [open, number, word, ..] if open.text == "(" => number.is_term() && word.is_name(),
        [word, rest @ ..] if word.is_any(&["log"]) => rest.first().is_some_and(Token::is_name),
        tokens => tokens[0].is_name() && !begins_state(tokens),
    }
}

/// The lines that have words or cells. A list that a program has printed on several lines becomes one.
fn lines<'a>(text: &'a str, ignored: &mut Vec<String>) -> Vec<Line<'a>> {
    let mut lines: Vec<Line<'_>> = Vec::new();
    let mut depth = 0;
    for (number, text) in (1..).zip(text.split('\n')).filter(|(_, text)| !is_decoration(text)) {
        let mut line = tokens(text, number);
        match line[..] {
            [] => continue,
            [Token { kind: Kind::Comment, text, .. }] => {
                // The language after a code fence is not worth a note.
                ignored.extend(text.contains([' ', ':']).then(|| text.to_owned()));
                continue;
            }
            _ => {}
        }
        if line[0].is_any(&["-", "+"])
            && Label::split(&line[1..]).is_some_and(|(label, _)| {
                label.has_colon || (label.is_familiar() && !begins_state(&line[1..]))
            })
        {
            line.remove(0);
        }
        let is_in_list = depth > 0;
        // A title may well leave a parenthesis open.
        depth +=
            line.iter().filter(|it| !it.is_any(&["(", ")"])).map(Token::depth_change).sum::<i32>();
        match lines.last_mut() {
            Some(last) if is_in_list => last.append(&mut line),
            _ => lines.push(line),
        }
    }
    lines
}

/// Whether a line is a rule such as `====` or `|---|`, or Excel's `sep=;`.
pub(super) fn is_decoration(line: &str) -> bool {
    let has_run = ["---", "===", "___", "~~~", "═══", "━━━", "|-|", ":-"]
        .iter()
        .any(|run| line.contains(run));
    (has_run && !line.contains(char::is_alphanumeric)) || line.starts_with("sep=")
}

/// Whether a line has two terms in a row, or begins as a log does. Any other line may be a title or a caption. `styles`
/// are those of the labels that stand before a log, or alone.
fn may_be_log(line: &[Token<'_>], styles: &[Style]) -> bool {
    let words: Vec<_> = line.iter().filter(|token| token.kind != Kind::Cell).collect();
    let is_small = |token: &&Token<'_>| token.digits().is_some_and(|digits| digits.len() <= 2);
    if words.windows(2).any(|pair| pair.iter().all(is_small)) {
        return true;
    }
    let line = skip(line, Kind::Cell);
    let Some((label, rest)) = Label::split(line) else {
        return match line {
            // `3)` and `3.` number a question.
            [number, close, ..] if number.is_term() && close.text == ")" => false,
            [number, word, ..] if number.text.ends_with('.') && word.is_name() => false,
            [open, word, ..] if open.text == "(" && word.is_name() => begins_state(line),
            _ => true,
        };
    };
    // After a label like those of the logs, unknown words are a mistake in a log.
    let is_like_others = label.is_server_name() || styles.contains(&Style::of(&label.name));
    match skip(rest, Kind::Cell) {
        [] => label.is_valid() && label.names_server(styles),
        rest if begins_with_prose(rest) => {
            label.is_delimited && is_like_others && !label.is_heading()
        }
        rest => label.is_valid() || rest[0].text == "[",
    }
}

/// Splits a text of one line that lists several logs: `[[1, 1], [1]]`, `{a: [1], b: [1]}` or `1 1 2, 1 1`.
fn split_list<'a>(line: &[Token<'a>]) -> Result<Vec<Line<'a>>, Refusal> {
    let is_list = |inner: &[Token<'_>]| {
        inner.iter().any(|it| it.kind == Kind::Open || it.line != line[0].line)
            || has_spaces_and_commas(inner)
    };
    let inner = match split_group(line) {
        Some((inner, [])) if is_list(inner) && !inner.is_empty() => inner,
        _ => line,
    };
    let is_plain =
        Label::split(inner).is_none() && !inner.iter().any(|it| it.is_any(&["/", "|", ";"]));
    let lists = lists_in(inner).filter(|_| is_plain).unwrap_or_default();
    if inner.len() == line.len() && lists.len() > 1 && inner.len() == 3 * lists.len() {
        return Err(Refusal::at(
            line[0].line,
            "these brackets could enclose logs or entries; put `/` between logs, or give the log a label",
        ));
    }
    let splits_at_commas = is_plain && has_spaces_and_commas(inner);
    let mut rows: Vec<Line<'_>> = Vec::new();
    let mut depth = 0;
    for (position, token) in inner.iter().enumerate() {
        let begins_row = match inner[..position].last() {
            None => true,
            Some(_) if lists.binary_search(&position).is_ok() => true,
            Some(comma) if comma.text == "," => {
                splits_at_commas && !begins_state(&inner[position..])
            }
            Some(previous) => token.line > previous.line,
        };
        match rows.last_mut() {
            Some(row) if depth > 0 || !begins_row => row.push(*token),
            _ => rows.push(vec![*token]),
        }
        depth += token.depth_change();
    }
    // What is left of the list's commas says nothing about cells.
    for row in &mut rows {
        row.pop_if(|last| last.text == ",");
    }
    rows.retain(|row| !row.is_empty());
    Ok(rows)
}

/// The positions of the outer brackets, if the tokens begin with one and each encloses a whole log. `(1,4) (2,4)` has
/// entries instead, because its indexes count up.
fn lists_in(tokens: &[Token<'_>]) -> Option<Vec<usize>> {
    split_group(tokens)?;
    let mut positions = Vec::new();
    let mut are_indexed = true;
    let mut rest = tokens;
    while let [first, after_first @ ..] = rest {
        if first.kind != Kind::Open {
            rest = after_first;
            continue;
        }
        let (inner, after) = split_group(rest)?;
        if first.text == "[" || (first.text == "(" && !inner.iter().any(Token::is_name)) {
            positions.push(tokens.len() - rest.len());
            let index = positions.len().to_string();
            let terms: Vec<_> = inner.iter().filter_map(Token::digits).collect();
            are_indexed &= first.text == "(" && terms.len() == 2 && terms.contains(&index.as_str());
        }
        rest = after;
    }
    (!are_indexed).then_some(positions)
}

/// Whether spaces separate some terms, so that commas separate the logs.
fn has_spaces_and_commas(tokens: &[Token<'_>]) -> bool {
    tokens.iter().any(|token| token.text == ",")
        && tokens.windows(2).any(|pair| pair.iter().all(Token::is_term))
        && tokens.iter().all(|token| token.kind != Kind::Open)
}

/// Whether `|` or `;` stands between logs in this line, rather than between the cells of one.
fn has_several_logs(line: &[Token<'_>]) -> bool {
    let is_log =
        |part: &&[Token<'_>]| part.first().is_some_and(|it| it.is_term() || it.is_any(&["-", "["]));
    let logs: Vec<_> = line.split(|token| token.is_any(&["|", ";"])).filter(is_log).collect();
    let has_several_terms = |log: &&[Token<'_>]| {
        log.iter().filter(|it| it.is_term()).count()
            > 1 + log.iter().filter(|it| it.is_operator()).count()
    };
    logs.len() > 1 && logs.iter().any(has_several_terms)
}

/// Splits a line at the separators that stand outside brackets.
fn split_at_separators<'a>(
    line: &[Token<'a>],
    separators: &[&str],
) -> Result<Vec<Line<'a>>, Refusal> {
    let mut rows = vec![Line::new()];
    let mut depth = 0;
    for (position, token) in line.iter().enumerate() {
        depth = (depth + token.depth_change()).max(0);
        let last = rows.len() - 1;
        if depth == 0
            && token.is_any(separators)
            && !continues_row(&rows[last], token, &line[position + 1..])
        {
            rows.push(Line::new());
        } else {
            rows[last].push(*token);
        }
    }
    if rows.len() > 1 && rows.iter().any(Vec::is_empty) {
        return Err(Refusal::at(
            line[0].line,
            "a separator has no log beside it; write `-` for an empty log",
        ));
    }
    rows.retain(|row| !row.is_empty());
    Ok(rows)
}

/// Whether a separator is part of a label, as in `S2/S3:`, or stands before a variable, as in `1 1; term = 2`.
fn continues_row(row: &[Token<'_>], separator: &Token<'_>, after: &[Token<'_>]) -> bool {
    if separator.kind != Kind::Slash {
        return Variable::split(after).is_some() && Label::split(after).is_none();
    }
    separator.spaces_before == 0
        && row.len() < 2 * SERVERS_MAX
        && row.iter().all(|it| it.kind == Kind::Slash || is_server_id(it.text))
        && after.first().is_some_and(|next| is_server_id(next.text))
}
