//! The state of the help: its page, and its search.

use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::line_editor::{Edit, LineCursor};

const SEARCH_CHARS_MAX: usize = 300;

/// What the help shows. Esc returns from any other page to the main one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum HelpPage {
    /// The results of the search, or the essential keys while nothing is typed.
    #[default]
    Main,
    AllKeys,
    /// The full text of the search result at this index.
    Choice(usize),
}

#[derive(Clone, Debug, Default)]
pub struct Help {
    pub(super) page: HelpPage,
    search: String,
    cursor: LineCursor,
    /// The signs of the legend that were on the screen when the help was opened.
    pub(super) signs_on_screen: Vec<&'static str>,
}

impl Help {
    pub fn search(&self) -> &str {
        &self.search
    }

    /// Replaces the search, and puts the cursor at its end.
    pub(super) fn set_search(&mut self, search: &str) {
        search.clone_into(&mut self.search);
        self.cursor = LineCursor::default();
    }

    /// The search text before the cursor, and after it.
    pub(super) fn split_search(&self) -> (&str, &str) {
        self.search.split_at(self.cursor.position(&self.search))
    }

    /// Returns whether the key was handled. While the search is empty, editing keys keep their other meanings.
    pub(super) fn edit_search(&mut self, key: Key) -> Result<bool, String> {
        match (key.code, Edit::of_key(key)) {
            (KeyCode::Char(character), _) if key.types() => {
                self.insert(character.encode_utf8(&mut [0; 4]))?;
            }
            (_, Some(edit)) if !self.search.is_empty() => self.cursor.apply(edit, &mut self.search),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Adds a pasted text to the search, as one line. Text from a PDF can have line breaks and ligatures.
    pub(super) fn paste(&mut self, text: &str) -> Result<(), String> {
        let words: Vec<_> = text.split_whitespace().take(SEARCH_CHARS_MAX).collect();
        let line = words
            .join(" ")
            .replace('\u{fb00}', "ff")
            .replace('\u{fb01}', "fi")
            .replace('\u{fb02}', "fl");
        self.insert(&line)
    }

    fn insert(&mut self, addition: &str) -> Result<(), String> {
        if self.search.chars().count() + addition.chars().count() > SEARCH_CHARS_MAX {
            return Err(format!("too long: a search has at most {SEARCH_CHARS_MAX} characters"));
        }
        self.cursor.insert(addition, &mut self.search);
        Ok(())
    }
}
