//! The window's folders and features keep their order, and each keeps to its job. The manual's `inside.md` has the rules.
//!
//! The checks read the source as text, so they go by names.

use crate::structure::layers::{
    first_word, has_impl, listed_layers, names_after, sources_below, without_comments,
};
use std::collections::BTreeSet;

/// The most files with `impl App`, and the most fields of `Ui`.
const APP_FILES_MAX: usize = 12;
const UI_FIELDS_MAX: usize = 20;

/// Code that asks about lessons, questions, tasks or role play.
const QUESTIONS_ABOUT_TEACHING: [&str; 22] = [
    "has_own_pages",
    "playing_as",
    ".hides_answers",
    ".played",
    "role_play",
    "Page::",
    ".page()",
    "pages().ahead",
    "narrator",
    "quiz",
    "attempt()",
    "task_allows",
    "lesson",
    "lecture",
    "has_answered",
    "Pane::Text",
    "Pane::RolePlay",
    "open_choices",
    "is_question_next",
    "is_answer_pending",
    "is_at_text",
    "page_text::",
];

#[test]
fn folders_and_features_import_only_from_below() {
    let mut faults = Vec::new();
    for (path, text) in sources_below("src/tui") {
        faults.extend(import_faults(&path, &text).iter().map(|fault| format!("{path} {fault}")));
    }
    assert!(faults.is_empty(), "see the lists in inside.md:\n{}", faults.join("\n"));
}

#[test]
fn each_faulty_import_is_found() {
    let cases = [
        ("notes.rs", "", "is in no listed folder"),
        ("panes/logs.rs", "", "is in no listed folder"),
        ("features/notes/mod.rs", "", "is in no listed feature"),
        ("state/ui.rs", "use crate::tui::screen::panes::PANES;", "uses `screen`"),
        ("state/ui.rs", "use crate::{raft::ids, tui::{toolkit::pen, app}};", "uses `app`"),
        ("feed/rows.rs", "use crate::tui::toolkit::pen;", "uses `toolkit`"),
        ("cluster_panes/server.rs", "use crate::tui::features::lesson;", "uses `features`"),
        (
            "features/help/mod.rs",
            "use crate::tui::features::{menu, lesson::tasks};",
            "uses `lesson`",
        ),
        ("features/rules/mod.rs", "crate::tui::features::delivery::open(app)", "uses `delivery`"),
        ("features/help/mod.rs", "use crate::tui::features;", "imports `features` as a whole"),
        ("app/keys.rs", "crate::tui::view::View::of(simulation, ui)", "uses `view`"),
        ("state/ui.rs", "use crate::tui::features::help::draw;", "uses `features`"),
        ("features/help/state.rs", "use crate::tui::view_model::words;", "uses `view_model`"),
        ("features/help/state.rs", "use crate::tui::features::menu;", "uses `features`"),
        ("features/help/state.rs", "use super::search;", "leaves its folder by `super`"),
        ("features/help/state.rs", "fn close(app: &mut App) {}", "names `App`"),
        (
            "features/help/state.rs",
            "struct Help {\n    pub(crate) page: usize,\n}",
            "has a field that others can write",
        ),
        ("state/mod.rs", "use super::app;", "leaves its folder by `super`"),
        ("state/ui.rs", "use super::super::app;", "leaves its folder by `super`"),
        ("cluster_panes/logs/mod.rs", "use super::super::app;", "leaves its folder by `super`"),
        ("features/help/mod.rs", "use super::lesson;", "leaves its folder by `super`"),
        ("features/help/keys.rs", "use super::super::lesson;", "leaves its folder by `super`"),
        ("features/help/mod.rs", "impl App {\n}", "has `impl App`"),
        ("frontends/window.rs", "impl crate::tui::state::App {\n}", "has `impl App`"),
    ];
    for (path, text, fault) in cases {
        assert_eq!(import_faults(path, text), [fault], "{path}: {text}");
    }
    let allowed = "//! See crate::tui::frontends.\nuse super::super::keys;\nuse crate::tui::{app::frame, state::App};\n\
                   use ratatui::buffer::Buffer;\nimpl App {\n}";
    assert!(import_faults("app/keys/time.rs", allowed).is_empty());
    let allowed = "use crate::tui::features::help::state::Help;";
    assert!(import_faults("state/overlay.rs", allowed).is_empty());
    let allowed = "use super::draw;\nuse crate::tui::features::{alarm, lesson::tasks};";
    assert!(import_faults("features/rules/keys.rs", allowed).is_empty());
}

#[test]
fn the_window_introduces_the_listed_folders() {
    let introduction = include_str!("../../src/tui/mod.rs");
    let rows = introduction.lines().filter(|line| line.starts_with("//! | ["));
    let folders: Vec<_> = rows.map(|row| names_after("[`", row)).collect();
    assert_eq!(folders, folder_layers());
}

#[test]
fn the_app_and_its_state_stay_small() {
    let files = sources_below("src/tui").into_iter().filter(|(_, text)| has_impl("App", text));
    let files: Vec<_> = files.map(|(path, _)| path).collect();
    assert!(
        (1..=APP_FILES_MAX).contains(&files.len()),
        "make it a function of a feature: {files:?}"
    );
    let code = without_comments(include_str!("../../src/tui/state/ui.rs"));
    let (_, body) = code.split_once("pub struct Ui {\n").expect("this file defines `Ui`");
    let fields = body.lines().take_while(|line| *line != "}").count();
    assert!((1..=UI_FIELDS_MAX).contains(&fields), "`Ui` has {fields} fields");
}

/// The simulation returns each outcome only once. A feature that took one could lose an alarm.
#[test]
fn no_feature_takes_outcomes_from_the_simulation() {
    let methods = methods_that_return_outcomes();
    for expected in ["work", "run_until_idle", "take_new_violations"] {
        assert!(methods.contains(expected), "the scan misses `{expected}`");
    }
    for (path, text) in sources_below("src/tui/features") {
        let code = without_comments(&text);
        for method in &methods {
            let is_called = code.contains(&format!(".{method}("))
                || code.contains(&format!("Simulation::{method}"));
            assert!(!is_called, "{path} calls `{method}`: use a method of app/work.rs");
        }
    }
}

/// These methods are public because the front ends call them. From a handler, they would re-enter the event loop.
#[test]
fn no_feature_drives_the_window() {
    let methods = [
        "update",
        "work",
        "pass_ticks",
        "follow_servers",
        "report",
        "resize",
        "lay_out_frame",
        "prepare_frame",
    ];
    let app_code: String = sources_below("src/tui/app").into_iter().map(|(_, text)| text).collect();
    for method in methods {
        assert!(app_code.contains(&format!(" fn {method}(")), "`App::{method}` no longer exists");
        for (path, text) in sources_below("src/tui/features") {
            let code: String = without_comments(&text).split_whitespace().collect();
            let is_called = code.contains(&format!("app.{method}("))
                || names_after("App::", &code).contains(&method.to_owned());
            assert!(!is_called, "{path} calls `{method}`");
        }
    }
}

#[test]
fn the_table_of_bindings_only_names_the_rows_of_features() {
    let code = without_comments(include_str!("../../src/tui/app/bindings.rs"));
    for group in ["Play", "Lesson", "Alarm", "Lists", "Help", "Typing"] {
        assert!(
            !code.contains(&format!("KeyGroup::{group}")),
            "a row of {group} belongs in a `keys.rs`"
        );
    }
    // One row blocks the keys of other features at a question, so it has to name their handlers.
    let (before, rest) = code.split_once("withheld_at_question(").expect("the table has that row");
    let (_, after) = rest.split_once("]),").expect("the row ends");
    for line in before.lines().chain(after.lines()).filter(|line| line.contains("_key(")) {
        for feature in feature_layers().concat() {
            assert!(
                !line.contains(&format!("{feature}::")),
                "this row belongs in {feature}/keys.rs: {line}"
            );
        }
    }
}

#[test]
fn the_cluster_panes_ask_nothing_about_teaching() {
    let sources = sources_below("src/tui/cluster_panes");
    assert!(sources.iter().any(|(_, text)| text.contains("view.shows()")));
    for (path, text) in sources {
        let code = without_comments(&text);
        for question in QUESTIONS_ABOUT_TEACHING {
            assert!(
                !code.contains(question),
                "{path} has `{question}`: ask `view.shows()` instead"
            );
        }
    }
}

/// Features may show a play's texts, or pass them to `page_text.rs`. All other code gets only that file's answers.
#[test]
fn one_file_reads_the_prose_of_a_play() {
    let files_with = |calls: &[&str]| {
        let mut sources = sources_below("src/tui");
        sources.retain(|(_, text)| calls.iter().any(|call| text.contains(call)));
        sources.into_iter().map(|(path, _)| path).collect::<BTreeSet<_>>()
    };
    let for_keywords = [
        ".text_for_current_moment(",
        ".text_before_question(",
        ".text_after_reply(",
        ".text_around_question(",
        ".past_notes(",
    ];
    assert_eq!(Vec::from_iter(files_with(&for_keywords)), ["view_model/page_text.rs"]);
    assert_eq!(
        Vec::from_iter(files_with(&[".pages().text(", ".text_at(", ".what.words("])),
        [
            "features/lesson/draw.rs",
            "features/lesson/mod.rs",
            "features/lesson_list/mod.rs",
            "features/rules/mod.rs"
        ]
    );
}

/// The folders of `src/tui` in each layer, from the highest to the lowest.
fn folder_layers() -> Vec<Vec<&'static str>> {
    listed_layers("### The window")
}

fn feature_layers() -> Vec<Vec<&'static str>> {
    listed_layers("### Features")
}

/// What is wrong with a file of the window. `path` is relative to `src/tui`.
fn import_faults(path: &str, text: &str) -> Vec<String> {
    if path == "mod.rs" {
        return Vec::new();
    }
    let mut code = without_comments(text).replace("ratatui::", "");
    // A feature's `state.rs` belongs to the layer of `state`.
    for feature in feature_layers().concat() {
        code = code.replace(&format!("features::{feature}::state::"), "state::");
        if path == format!("features/{feature}/state.rs") {
            return [import_faults("state/mod.rs", text), ownership_faults(&code)].concat();
        }
    }
    let (folder, mut inner_path) = path.split_once('/').unwrap_or_default();
    let Some(mut faults) = uses_upwards(folder, &names_after("tui::", &code), &folder_layers())
    else {
        return vec!["is in no listed folder".to_owned()];
    };
    if folder == "features"
        && let Some((feature, rest)) = inner_path.split_once('/')
    {
        let imports = names_after("features::", &code);
        let unlisted = || vec!["is in no listed feature".to_owned()];
        faults.extend(uses_upwards(feature, &imports, &feature_layers()).unwrap_or_else(unlisted));
        if code.contains("::features;") {
            faults.push("imports `features` as a whole".to_owned());
        }
        inner_path = rest;
    }
    let depth = inner_path.split('/').filter(|name| *name != "mod.rs").count() + 1;
    if code.contains(&"super::".repeat(depth)) {
        faults.push("leaves its folder by `super`".to_owned());
    }
    if folder != "app" && has_impl("App", text) {
        faults.push("has `impl App`".to_owned());
    }
    faults
}

/// What lets a feature's state depend on the whole window, or lets other features write it.
fn ownership_faults(code: &str) -> Vec<String> {
    let words: BTreeSet<_> = code.split(|it: char| !it.is_alphanumeric()).collect();
    let wholes = ["App", "Ui", "View"].into_iter().filter(|name| words.contains(name));
    let mut faults: Vec<_> = wholes.map(|name| format!("names `{name}`")).collect();
    let is_open_field = |line: &str| {
        let rest = line.strip_prefix("    pub ").or_else(|| line.strip_prefix("    pub(crate) "));
        rest.is_some_and(|rest| !rest.starts_with("fn "))
    };
    if code.lines().any(is_open_field) {
        faults.push("has a field that others can write".to_owned());
    }
    faults
}

/// A fault for each import that is not from a lower layer. `None` if the user is in no layer.
fn uses_upwards(user: &str, imports: &[String], layers: &[Vec<&str>]) -> Option<Vec<String>> {
    let layers_above = |name: &str| layers.iter().position(|layer| layer.contains(&name));
    let own_layer = layers_above(user)?;
    // An unlisted name has no layer, and `None` is less than any.
    let upwards =
        imports.iter().filter(|name| *name != user && layers_above(name) <= Some(own_layer));
    Some(upwards.map(|name| format!("uses `{name}`")).collect())
}

/// The functions of the session whose signatures return a `StatementOutcome`.
fn methods_that_return_outcomes() -> BTreeSet<String> {
    let mut methods = BTreeSet::new();
    for (_, text) in sources_below("src/session") {
        for function in without_comments(&text).split("fn ").skip(1) {
            let signature = function.split(['{', ';']).next().unwrap_or_default();
            if signature
                .split_once("->")
                .is_some_and(|(_, output)| output.contains("StatementOutcome"))
            {
                methods.insert(first_word(signature));
            }
        }
    }
    methods
}
