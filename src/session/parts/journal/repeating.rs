//! Compresses repeated statements into `repeat` lines.

use crate::sim::play::statement::STATEMENTS_MAX;

/// The fewest iterations worth a `repeat`.
const ITERATIONS_MIN: usize = 3;
/// The most statements in one iteration.
const BLOCK_MAX: usize = 8;
/// The placeholder for the iteration's number, which counts from 1.
const PLACEHOLDER: &str = "$i";

/// A statement that is the same in every iteration, apart perhaps from the iteration's number.
#[derive(Clone, Debug)]
struct RepeatPattern {
    text: String,
    is_numbered: bool,
}

impl RepeatPattern {
    /// The pattern whose first two iterations are these statements.
    fn of(first: &str, second: &str) -> Option<Self> {
        if first == second {
            return Some(Self { text: first.to_owned(), is_numbered: false });
        }
        let text = numbered_pattern(first, second)?;
        Some(Self { text, is_numbered: true })
    }

    /// Whether the pattern gives this statement in this iteration.
    fn matches(&self, iteration: usize, statement: &str) -> bool {
        if self.is_numbered {
            self.text.replace(PLACEHOLDER, &iteration.to_string()) == statement
        } else {
            self.text == statement
        }
    }
}

/// The body of a `repeat`, and how often it runs.
struct Block {
    patterns: Vec<RepeatPattern>,
    iterations: usize,
}

impl Block {
    /// Matches the start of `statements` as a repeated block of `length` statements. `None` if it repeats too few
    /// times.
    fn at_start_of(statements: &[String], length: usize) -> Option<Self> {
        let mut chunks = statements.chunks_exact(length);
        let first_chunk = chunks.next()?;
        let second_chunk = chunks.next()?;
        let mut patterns = Vec::new();
        for (first, second) in first_chunk.iter().zip(second_chunk) {
            patterns.push(RepeatPattern::of(first, second)?);
        }
        let mut iterations = 2;
        for chunk in chunks {
            let next = iterations + 1;
            let mut pairs = patterns.iter().zip(chunk);
            if next > STATEMENTS_MAX / length
                || !pairs.all(|(pattern, statement)| pattern.matches(next, statement))
            {
                break;
            }
            iterations = next;
        }
        if iterations < ITERATIONS_MIN {
            return None;
        }
        Some(Self { patterns, iterations })
    }

    fn statement_count(&self) -> usize {
        self.patterns.len() * self.iterations
    }
}

/// Writes statements as lines, with `repeat` for those that recur alone or in blocks.
pub fn lines(statements: &[String]) -> String {
    let mut text = String::new();
    let mut rest = statements;
    while let Some((first, others)) = rest.split_first() {
        let blocks = (1..=BLOCK_MAX).filter_map(|length| Block::at_start_of(rest, length));
        // On a tie, prefer the shortest block. `max_by_key` returns the last maximum, hence the `rev`.
        if let Some(block) = blocks.rev().max_by_key(Block::statement_count) {
            let body: Vec<_> = block.patterns.iter().map(|pattern| &*pattern.text).collect();
            text.extend(["repeat ", &block.iterations.to_string(), ": ", &body.join("; "), "\n"]);
            rest = &rest[block.statement_count()..];
        } else {
            text.extend([first, "\n"]);
            rest = others;
        }
    }
    text
}

/// Finds the pattern of two statements that differ only where the first has 1 and the second has 2: `x=1` and `x=2`
/// give `x=$i`. Rejects text with a backslash escape, whose digits are not numbers, or with a `$`, which could be read
/// as the placeholder.
fn numbered_pattern(first: &str, second: &str) -> Option<String> {
    if first.contains(['\\', '$']) {
        return None;
    }
    let mut first_runs = digit_runs(first);
    let mut second_runs = digit_runs(second);
    let mut pattern = Vec::new();
    loop {
        match (first_runs.next(), second_runs.next()) {
            (None, None) => return String::from_utf8(pattern).ok(),
            (Some(b"1"), Some(b"2")) => pattern.extend(PLACEHOLDER.bytes()),
            (Some(left), Some(right)) if left == right => pattern.extend_from_slice(left),
            _ => return None,
        }
    }
}

/// Splits a text into runs of digits and runs of other characters.
fn digit_runs(text: &str) -> impl Iterator<Item = &[u8]> {
    text.as_bytes().chunk_by(|left, right| left.is_ascii_digit() == right.is_ascii_digit())
}
