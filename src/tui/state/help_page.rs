//! The pages of the help.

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
