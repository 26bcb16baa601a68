//! The state of the help: its page, and the editing of its search.

use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::toolkit::line_editor::{Edit, LineCursor};

const SEARCH_CHARS_MAX: usize = 300;

/// What the help shows. Esc returns from any other page to the main one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum HelpPage {
    /// The results of the search, or the essential keys while nothing is typed.
    #[default]
    Main,
    AllKeys,
    /// The full text of the search result at this index.
    Choice(usize),
}

/// The state of the help. Its search text is [`super::OpenOverlay::typed`], which the methods take as an argument.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct HelpState {
    page: HelpPage,
    search_cursor: LineCursor,
    /// The signs of the legend that were on the screen when the help was opened.
    signs_on_screen: Vec<&'static str>,
}

impl HelpState {
    pub(crate) fn page(&self) -> HelpPage {
        self.page
    }

    pub(crate) fn turn_to(&mut self, page: HelpPage) {
        self.page = page;
    }

    /// Returns to the main page, with the cursor at the end of the search. The signs stay, because they are
    /// recorded just before the help opens, which resets it.
    pub(crate) fn reset(&mut self) {
        self.page = HelpPage::Main;
        self.search_cursor = LineCursor::default();
    }

    pub(crate) fn remember_signs(&mut self, signs: Vec<&'static str>) {
        self.signs_on_screen = signs;
    }

    pub(crate) fn was_on_screen(&self, sign: &str) -> bool {
        self.signs_on_screen.contains(&sign)
    }

    /// The search text before the cursor, and after it.
    pub(crate) fn split_search<'a>(&self, search: &'a str) -> (&'a str, &'a str) {
        search.split_at(self.search_cursor.position(search))
    }

    /// Returns whether the key was handled. While the search is empty, editing keys keep their other meanings.
    pub(crate) fn edit_search(&mut self, key: Key, search: &mut String) -> Result<bool, String> {
        match (key.code, Edit::of_key(key)) {
            (KeyCode::Char(character), _) if key.types() => {
                self.insert(character.encode_utf8(&mut [0; 4]), search)?;
            }
            (_, Some(edit)) if !search.is_empty() => self.search_cursor.apply(edit, search),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Adds a pasted text to the search, as one line. Text from a PDF can have line breaks and ligatures.
    pub(crate) fn paste(&self, text: &str, search: &mut String) -> Result<(), String> {
        let words: Vec<_> = text.split_whitespace().take(SEARCH_CHARS_MAX).collect();
        let line = words
            .join(" ")
            .replace('\u{fb00}', "ff")
            .replace('\u{fb01}', "fi")
            .replace('\u{fb02}', "fl");
        self.insert(&line, search)
    }

    fn insert(&self, addition: &str, search: &mut String) -> Result<(), String> {
        if search.chars().count() + addition.chars().count() > SEARCH_CHARS_MAX {
            return Err(format!("too long: a search has at most {SEARCH_CHARS_MAX} characters"));
        }
        self.search_cursor.insert(addition, search);
        Ok(())
    }
}
