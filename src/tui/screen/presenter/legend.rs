//! The legend on a title slide. Its reader has no help and no keys, so it differs from the window's.

use crate::tui::toolkit::theme::Theme;

/// Explains the signs that occur in `drawn_text`, line by line.
pub(crate) fn of(drawn_text: &str, theme: &Theme) -> String {
    let signs = theme.signs;
    let [leaves, arrives] = signs.arrowheads;
    // Each line, with the texts by which its sign is recognised.
    let lines = [
        (
            "timer: the ticks until a server's election timer runs out".to_owned(),
            vec!["timer".to_owned()],
        ),
        (
            format!("{arrives} a message to that server; {leaves} one from it"),
            vec![arrives.to_string(), leaves.to_string()],
        ),
        (format!("{} a cut link, or a lost message", signs.lost), vec![signs.lost.to_string()]),
        (
            "#1 is index 1 of a log. The number in an entry is its term.".to_owned(),
            vec!["#".to_owned()],
        ),
        (
            format!("{} its server knows that the log is committed up to here", signs.bar_end),
            vec![" committed".to_owned()],
        ),
        (
            "! after an entry: it conflicts with the committed entries".to_owned(),
            vec!["! conflict".to_owned()],
        ),
        (
            "no-op: an entry without a command, which lets a leader commit older ones".to_owned(),
            vec!["no-op".to_owned()],
        ),
    ];
    let used =
        lines.into_iter().filter(|(_, texts)| texts.iter().any(|it| drawn_text.contains(it)));
    used.map(|(line, _)| line).collect::<Vec<_>>().join("\n")
}
