//! Imports within `src/cli`: there is no circle, even between a module and its child, and no import from a higher layer.
//! Within `src/serve`, there is no circle between its parts.

use crate::support::play_files::files_below;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// A module's path below `cli` or `serve`, such as `["commands", "run"]`.
type Module = Vec<String>;
type Imports = BTreeMap<Module, BTreeSet<Module>>;

#[test]
fn no_files_import_each_other_in_a_circle() {
    let imports = imports_within("src/cli");
    assert!(imports.values().flatten().count() > 100, "{imports:?}");
    assert_eq!(find_circle(&imports), None);
}

#[test]
fn no_file_imports_from_a_higher_layer() {
    let layer = |module: &Module| match module.first().map(String::as_str) {
        None => 4,
        Some("command_line" | "usage_errors" | "parser") => 3,
        Some("help") => 2,
        Some("commands") => 1,
        Some(_) => 0,
    };
    for (module, imported) in imports_within("src/cli") {
        for other in imported {
            assert!(layer(&other) <= layer(&module), "{module:?} imports {other:?}");
        }
    }
}

/// A part is a file or a folder of `src/serve`. All of them may use the options and notices of its `mod.rs`.
#[test]
fn no_parts_of_a_server_process_import_each_other_in_a_circle() {
    let part_of = |module: &Module| Some(vec![module.first()?.clone()]);
    let mut parts = Imports::new();
    for (module, imported) in imports_within("src/serve") {
        let Some(part) = part_of(&module) else { continue };
        let others = imported.iter().filter_map(part_of).filter(|other| *other != part);
        parts.entry(part.clone()).or_default().extend(others);
    }
    assert!(parts[&segments("peers")].contains(&segments("disk")), "{parts:?}");
    assert_eq!(find_circle(&parts), None);
}

#[test]
fn a_circle_is_found_however_the_imports_are_written() {
    let circle = |last: &str| {
        let files =
            [("a", "mod b;\nuse b::B;"), ("a::b", "use crate::cli::{c::{self, C}};"), ("c", last)];
        find_circle(&imports(&files.map(|(path, code)| (segments(path), code.to_owned())).into()))
    };
    assert_eq!(circle("// See super::a.\nuse std::a;"), None);
    assert_eq!(circle("use super::a::A;").as_deref(), Some("a -> a::b -> c -> a"));
    assert_eq!(circle("fn f() { super::a::b::f() }").as_deref(), Some("a::b -> c -> a::b"));
}

fn imports_within(folder: &str) -> Imports {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let files = files_below(&[folder], "rs").into_iter().map(|file| {
        let path = file.strip_prefix(&root).expect("the file is in the folder").with_extension("");
        let names = path.iter().map(|name| name.to_string_lossy().into_owned());
        let code = std::fs::read_to_string(&file).expect("source is text");
        // Paths into the crate's other folders do not count.
        let own = folder.replace("src/", "crate::");
        let code = code.replace("crate::", "other_crate::").replace(&format!("other_{own}"), &own);
        (names.filter(|name| name != "mod").collect(), code)
    });
    imports(&files.collect())
}

fn imports(files: &BTreeMap<Module, String>) -> Imports {
    let imports_of = |module: &Module, code: &str| {
        // The modules that a path in this file can begin with: its children, and those that it imports by name.
        let children = files.keys().filter_map(|child| {
            let (name, parent) = child.split_last()?;
            (parent == module).then(|| (name.clone(), child.clone()))
        });
        let mut in_scope: BTreeMap<_, _> = children.collect();
        let mut imported = BTreeSet::new();
        for path in paths_in(code) {
            let Some(mut path) = absolute(&path, module, &in_scope) else { continue };
            if let Some(name) = path.last().filter(|_| files.contains_key(&path)) {
                in_scope.insert(name.clone(), path.clone());
            }
            // Bounded: the path gets shorter.
            while !files.contains_key(&path) && path.pop().is_some() {}
            imported.insert(path);
        }
        imported.remove(module);
        imported
    };
    files.iter().map(|(module, code)| (module.clone(), imports_of(module, code))).collect()
}

/// `path`, which is written in `module`, relative to `cli` or `serve`; `None` if it leads elsewhere.
fn absolute(
    path: &[String],
    module: &[String],
    in_scope: &BTreeMap<String, Module>,
) -> Option<Module> {
    let (first, rest) = path.split_first()?;
    match first.as_str() {
        "crate" => Some(rest.get(1..)?.to_vec()),
        "self" => Some([module, rest].concat()),
        "super" => {
            let steps_up = path.iter().take_while(|name| *name == "super").count();
            Some([&module[..module.len().checked_sub(steps_up)?], &path[steps_up..]].concat())
        }
        name => Some([in_scope.get(name)?, rest].concat()),
    }
}

/// Every path with a `::` outside of comment lines. `a::{b, c}` gives `a::b` and `a::c`.
fn paths_in(code: &str) -> Vec<Vec<String>> {
    let code = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let (mut paths, mut prefixes, mut path) = (Vec::new(), Vec::<String>::new(), String::new());
    for letter in code.flat_map(|line| line.chars().chain(['\n'])) {
        if letter.is_alphanumeric() || letter == '_' || letter == ':' {
            path.push(letter);
        } else if letter == '{' && path.ends_with("::") {
            prefixes.push(std::mem::take(&mut path));
        } else {
            let whole = prefixes.concat() + &path;
            if !path.is_empty() && whole.contains("::") {
                paths.push(segments(whole.trim_end_matches("::self")));
            }
            path.clear();
            if letter == '}' {
                prefixes.pop();
            }
        }
    }
    paths
}

fn segments(path: &str) -> Vec<String> {
    path.split("::").map(str::to_owned).collect()
}

/// One circle, as `a -> b -> a`.
fn find_circle(imports: &Imports) -> Option<String> {
    // Remove the modules that import nothing, until only those remain that lead into a circle.
    let mut left: BTreeSet<_> = imports.keys().collect();
    let next = |module: &Module, left: &BTreeSet<&Module>| {
        imports[module].iter().find(|other| left.contains(other))
    };
    // Bounded: each round removes a module.
    while let Some(leaf) = left.iter().copied().find(|module| next(module, &left).is_none()) {
        left.remove(leaf);
    }
    let mut walk = vec![*left.first()?];
    // Bounded: the walk ends when a module repeats.
    loop {
        let module = next(walk.last()?, &left)?;
        let start = walk.iter().position(|earlier| *earlier == module);
        walk.push(module);
        if let Some(start) = start {
            let names: Vec<_> = walk[start..].iter().map(|module| module.join("::")).collect();
            return Some(names.join(" -> "));
        }
    }
}
