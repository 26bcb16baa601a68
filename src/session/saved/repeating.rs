//! Statements that are said over and over, written as `repeat`. Pure: statements in, lines out.

use crate::play::statement::STATEMENTS_MAX;

/// The fewest turns that a `repeat` is written for.
const TURNS_MIN: usize = 3;
/// The most statements that are looked for as one turn.
const BLOCK_MAX: usize = 8;
/// What stands for the number of the turn, which counts from 1.
const TURN: &str = "$i";

/// What a statement says in every turn: the same, or the same but for the number of the turn.
#[derive(Clone, Debug)]
struct Pattern {
    text: String,
    is_numbered: bool,
}

impl Pattern {
    fn same(text: &str) -> Self {
        Self { text: text.to_owned(), is_numbered: false }
    }

    /// What two statements are the first and the second turn of.
    fn of(first: &str, second: &str) -> Option<Self> {
        if first == second {
            return Some(Self::same(first));
        }
        let text = numbered(first, second)?;
        Some(Self { text, is_numbered: true })
    }

    fn is_turn(&self, turn: usize, statement: &str) -> bool {
        if self.is_numbered { self.turn(turn) == statement } else { self.text == statement }
    }

    fn turn(&self, turn: usize) -> String {
        if self.is_numbered {
            self.text.replace(TURN, &turn.to_string())
        } else {
            self.text.clone()
        }
    }
}

/// Statements as lines: those that repeat, several in a row included, as `repeat`.
pub fn lines(statements: &[String]) -> String {
    let (mut text, mut rest) = (String::new(), statements);
    while let Some((first, others)) = rest.split_first() {
        let blocks = (1..=BLOCK_MAX).filter_map(|length| block(rest, length));
        // Of those that reach as far, the shortest.
        let longest = blocks.rev().max_by_key(|(patterns, turns)| patterns.len() * turns);
        if let Some((patterns, turns)) = longest {
            let block: Vec<_> = patterns.iter().map(|pattern| &*pattern.text).collect();
            text.extend(["repeat ", &turns.to_string(), ": ", &block.join("; "), "\n"]);
            rest = &rest[patterns.len() * turns..];
        } else {
            text.extend([first, "\n"]);
            rest = others;
        }
    }
    text
}

/// The first statements as turns of this many each, if there are enough turns.
fn block(statements: &[String], length: usize) -> Option<(Vec<Pattern>, usize)> {
    let mut turns = statements.chunks_exact(length);
    let (first, second) = (turns.next()?, turns.next()?);
    let pairs = first.iter().zip(second);
    let patterns = pairs.map(|(one, other)| Pattern::of(one, other)).collect::<Option<Vec<_>>>()?;
    let is_turn = |(number, turn): &(usize, &[String])| {
        let mut pairs = patterns.iter().zip(*turn);
        pairs.all(|(pattern, statement)| pattern.is_turn(*number, statement))
    };
    let turns = 2 + (3..=STATEMENTS_MAX / length).zip(turns).take_while(is_turn).count();
    (turns >= TURNS_MIN).then_some((patterns, turns))
}

/// What two statements have in common that differ in nothing but a 1 and a 2. An escaped text has numbers that are
/// none.
fn numbered(first: &str, second: &str) -> Option<String> {
    if first.contains(['\\', '$']) {
        return None;
    }
    let (mut first, mut second) = (Parts(first), Parts(second));
    let mut pattern = String::new();
    loop {
        match (first.next(), second.next()) {
            (None, None) => return Some(pattern),
            (Some("1"), Some("2")) => pattern += TURN,
            (Some(one), Some(two)) if one == two => pattern += one,
            _ => return None,
        }
    }
}

/// A text as whole numbers and what stands between them.
struct Parts<'a>(&'a str);

impl<'a> Iterator for Parts<'a> {
    type Item = &'a str;

    fn next(&mut self) -> Option<&'a str> {
        let is_digit = |letter: char| letter.is_ascii_digit();
        let begins_with_digit = self.0.starts_with(is_digit);
        let end = self.0.find(|letter| is_digit(letter) != begins_with_digit);
        let (part, rest) = self.0.split_at(end.unwrap_or(self.0.len()));
        self.0 = rest;
        (!part.is_empty()).then_some(part)
    }
}
