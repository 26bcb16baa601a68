//! Checks in the source that drawing leaves the running of statements to the handlers. The compiler cannot check that.

use crate::support::play_files::files_below;

/// The calls that copy a run, or that carry out any statement or action, however long that takes.
const UNBOUNDED_CALLS: [&str; 9] = [
    ".fork()",
    ".current_run().clone()",
    ".execute(",
    ".act(",
    ".copy_after(",
    "analysis_after(",
    ".what_if(",
    ".what_if_line(",
    "simulation.explainer().is_possible(",
];

/// Drawing does look ahead on copies, but only by asking `explain` or the session a question whose work is limited, such
/// as what one delivery would do.
#[test]
fn drawing_neither_copies_the_run_itself_nor_runs_typed_statements() {
    let mut unused = UNBOUNDED_CALLS.to_vec();
    for path in files_below(&["src/tui", "src/session"], "rs") {
        let code = std::fs::read_to_string(&path).expect("source is text");
        let code: String = code.split_whitespace().collect();
        for call in UNBOUNDED_CALLS.into_iter().filter(|call| code.contains(call)) {
            assert!(!is_drawing(&path), "{} calls `{call}`", path.display());
            unused.retain(|other| *other != call);
        }
    }
    assert_eq!(unused, [""; 0], "these calls no longer exist, so forbidding them checks nothing");
}

fn is_drawing(path: &std::path::Path) -> bool {
    let folders = ["tui/screen", "tui/cluster_panes", "tui/view_model", "tui/feed"];
    path.ends_with("draw.rs")
        || path.ancestors().any(|parent| folders.iter().any(|folder| parent.ends_with(folder)))
}
