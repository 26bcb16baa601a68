//! The session has levels: parts, queries, the whole, and its clients. Each uses only lower ones.

use super::layers::{
    first_word, has_impl, listed_layers, names_after, sources_below, without_comments,
};

#[test]
fn each_level_of_the_session_uses_only_lower_ones() {
    let mut all_faults = Vec::new();
    for (path, text) in sources_below("src/session") {
        if path != "mod.rs" {
            all_faults.extend(faults(&path, &text).iter().map(|fault| format!("{path} {fault}")));
        }
    }
    assert!(all_faults.is_empty(), "{}", all_faults.join("\n"));
}

#[test]
fn only_one_folder_adds_methods_to_the_simulation() {
    let mut sources = sources_below("src");
    sources.retain(|(_, text)| has_impl("Simulation", text));
    assert!(!sources.is_empty());
    for (path, _) in sources {
        assert!(path.starts_with("session/simulation/"), "{path} has `impl Simulation`");
    }
}

#[test]
fn a_reference_to_a_higher_level_is_found() {
    assert_eq!(faults("parts/a.rs", "use crate::session::queries::Pages;"), ["uses `queries`"]);
    assert_eq!(faults("parts/b/a.rs", "use super::super::super::saved;"), ["uses `saved`"]);
    assert_eq!(faults("queries/mod.rs", "use super::{parts, saved};"), ["uses `saved`"]);
    assert_eq!(faults("saved/a.rs", "use crate::session::given_state;"), ["uses `given_state`"]);
    assert_eq!(faults("parts/a.rs", "use crate::session::Page;"), ["uses `Page`"]);
    assert_eq!(faults("queries/a.rs", "fn of(whole: &Simulation) {}"), ["names `Simulation`"]);
    assert_eq!(faults("new.rs", ""), ["is in no listed level"]);
    assert!(faults("parts/a.rs", "//! See `Simulation`.\nuse super::feed::Feed;").is_empty());
    assert!(faults("saved/a.rs", "use crate::session::{Page, Simulation};").is_empty());
}

/// What is wrong with a file of the session. `path` is relative to `src/session`.
fn faults(path: &str, text: &str) -> Vec<String> {
    let levels = listed_layers("### The session");
    let levels_above = |name: &str| levels.iter().position(|level| level.contains(&name));
    let module = first_word(path);
    let Some(own_level) = levels_above(&module) else {
        return vec!["is in no listed level".to_owned()];
    };
    let whole_level = levels_above("simulation").expect("the whole is listed");
    let code = without_comments(text);
    let depth = path.split('/').filter(|name| *name != "mod.rs").count();
    let mut imports = names_after("crate::session::", &code);
    imports.extend(names_after(&"super::".repeat(depth), &code));
    imports.retain(|name| match levels_above(name) {
        Some(level) => level <= own_level && *name != module,
        // A name that `session/mod.rs` exports hides its level, so only clients may use it.
        None => own_level >= whole_level,
    });
    let mut faults: Vec<_> = imports.iter().map(|name| format!("uses `{name}`")).collect();
    if own_level > whole_level && code.contains("Simulation") {
        faults.push("names `Simulation`".to_owned());
    }
    faults
}
