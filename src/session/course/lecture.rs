//! Finds the chapters of a lecture: a play whose parts are each planned to begin at a certain minute.

use crate::sim::play::statement::{Instruction, Play, Statement};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Chapter<'a> {
    pub title: &'a str,
    /// The minute at which it should begin.
    pub minute: u64,
    /// The minute of the next chapter; `None` for the last.
    pub until: Option<u64>,
    /// How many statements come before it.
    pub place: usize,
}

/// The chapters of these statements, in order.
pub fn chapters(statements: &[Statement]) -> Vec<Chapter<'_>> {
    let mut chapters: Vec<Chapter<'_>> = Vec::new();
    for (index, statement) in statements.iter().enumerate() {
        if let Instruction::Chapter(minute, title) = &statement.what {
            if let Some(previous) = chapters.last_mut() {
                previous.until = Some(*minute);
            }
            chapters.push(Chapter { title, minute: *minute, until: None, place: index });
        }
    }
    chapters
}

/// The line at which to open a lecture at this minute: just after the first text of the chapter that is due then.
/// Returns `None` if the play has no chapters.
pub fn line_from(play: &Play, minute: u64) -> Option<u64> {
    let chapters = chapters(&play.statements);
    let last_begun = chapters.iter().rfind(|chapter| chapter.minute <= minute);
    let chapter = last_begun.or(chapters.first())?;
    let mut rest = play.statements[chapter.place..].iter();
    let text = rest.find(|statement| statement.what.words().is_some())?;
    Some(text.place.line + 1)
}
