//! Rewords advice that needs the command line, for the user of the web page.
//!
//! The texts come from parts that do not know where they are shown. Those of a practice problem cannot change at all,
//! because saved results hold their checksum.

/// How each piece of advice begins, and what takes the place of the text from there on.
const ENDINGS: &[(&str, &str)] = &[
    (" or use --last", ""),
    ("; `--last` also", ""),
    ("; `granary-tui --last`", ""),
    (", with --slides", ""),
    (", or use --slides", ""),
    ("; open it with `granary-tui --logs", ""),
    ("`granary-tui help your-raft`", "The steps below show how to get a trace"),
    ("use --merge", "choose all of them, and open them as one run"),
];

/// Advice on the pages of built-in plays, and its replacement. A page may be the user's own, so it is never cut short.
const PHRASES: &[(&str, &str)] = &[
    (
        "Give it and the other servers' logs to `granary-tui explain --how`",
        "Enter it and the other servers' logs with I",
    ),
    (
        "have `granary-tui judge` check a Raft you wrote",
        "press Ctrl-O to have a Raft of your own checked",
    ),
];

pub(crate) fn reword_page(text: &str) -> String {
    PHRASES
        .iter()
        .fold(text.to_owned(), |text, (advice, replacement)| text.replace(advice, replacement))
}

/// Rewords a message of the program.
pub(crate) fn reword(text: &mut String) {
    for (advice, replacement) in ENDINGS {
        if let Some(start) = text.find(advice) {
            text.replace_range(start.., replacement);
        }
    }
}
