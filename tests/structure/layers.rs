//! Modules use only those of lower layers, and only the quorum counts majorities.

use std::fs;
use std::path::Path;

/// The modules of each layer, from the highest to the lowest.
fn layers() -> Vec<Vec<&'static str>> {
    let mut layers = listed_layers("## Layers");
    layers.insert(0, vec!["lib"]);
    layers
}

/// The first list of layers after a heading of the manual.
pub fn listed_layers(heading: &str) -> Vec<Vec<&'static str>> {
    let page = include_str!("../../assets/manual/inside.md");
    let (_, section) = page.split_once(heading).expect("the page has the heading");
    let (_, table) = section.split_once("```text\n").expect("the section has a table");
    let mut layers: Vec<Vec<_>> = Vec::new();
    for row in table.lines().take_while(|row| *row != "```") {
        let (layer_number, rest) = row.split_at(4);
        if !layer_number.trim().is_empty() {
            layers.push(Vec::new());
        }
        let (modules, _purpose) = rest.split_once("  ").expect("a row has two columns");
        layers.last_mut().expect("there is a first layer").extend(modules.split(' '));
    }
    layers
}

/// What explains the cluster shows a `Tally`, and so cannot count the wrong servers.
#[test]
fn nothing_that_explains_counts_voters_itself() {
    let folders = ["src/sim/explain", "src/sim/play", "src/tui", "src/session"];
    let paths = crate::support::play_files::files_below(&folders, "rs").into_iter();
    // Presets are checked before there is a cluster to count in.
    for path in paths.filter(|path| !path.ends_with("play/presets.rs")) {
        let text = std::fs::read_to_string(&path).expect("source is text");
        for call in [".majority()", "majority_of(", ".voters.len()", ".quorum()"] {
            assert!(!text.contains(call), "{} has `{call}`", path.display());
        }
    }
}

/// The node decides by a `Tally`, the value that it shows. Only `quorum.rs` says whether a count is enough.
#[test]
fn only_the_quorum_compares_a_count_with_a_majority() {
    for path in crate::support::play_files::files_below(&["src/raft/node"], "rs") {
        if path.ends_with("node/quorum.rs") {
            continue;
        }
        let text = fs::read_to_string(&path).expect("source is text");
        let mut uses = bare_majorities(&text);
        // The rules `majority` and `alive-or-not` give a quorum its size.
        if path.ends_with("rules/elections.rs") {
            uses.retain(|code| code != "majority_of(");
        }
        assert!(uses.is_empty(), "{} has {uses:?}: ask a `Tally` instead", path.display());
    }
}

/// The scan goes by names, so it misses a majority that is first bound to another name.
#[test]
fn a_comparison_with_a_majority_is_found() {
    assert_eq!(bare_majorities("if self.ballots >= needed {"), ["self.ballots >= needed"]);
    assert_eq!(bare_majorities("self.quorum()\n    > heard"), ["self.quorum() > heard"]);
    assert_eq!(
        bare_majorities("votes.len() > voters.len() / 2"),
        ["votes.len() > voters.len()", "voters.len() / 2"]
    );
    assert_eq!(bare_majorities("let size = members.majority();"), [".majority()"]);
    assert!(bare_majorities("// votes >= needed\nlet needed = tally.needed();").is_empty());
}

#[test]
fn modules_use_only_lower_layers() {
    let mut violations = Vec::new();
    for (path, text) in sources_below("src") {
        let mut names = path.split(['/', '.']);
        let module = names.find(|name| !["raft", "sim"].contains(name)).expect("a file has a name");
        if module != "mod" {
            let dependencies = references_upwards(module, &text);
            violations.extend(dependencies.iter().map(|name| format!("{path} uses {name}")));
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn a_reference_upwards_is_found() {
    let text = "//! See crate::tui.\nuse crate::raft::ids::Tick;\nuse crate::{raft::log, tui};\n";
    assert_eq!(references_upwards("node", text), ["tui"]);
    assert_eq!(references_upwards("search", "crate::sim::history::Run"), ["history"]);
    assert_eq!(references_upwards("log", "use crate::raft::{ids::Tick, node};"), ["node"]);
}

/// The crate's root exports `node` and `cluster` for other programs. Inside, a path says which folder to open.
#[test]
fn an_import_names_its_part() {
    for path in crate::support::play_files::files_below(&["src"], "rs") {
        let text = fs::read_to_string(&path).expect("source is text");
        for part in names_after("crate::", &text) {
            let is_a_folder = root().join("src").join(&part).is_dir();
            assert!(
                is_a_folder,
                "{} has `crate::{part}`: name its folder too, as in `crate::raft::ids`",
                path.display()
            );
        }
    }
}

/// Whether one folder of `src` imports from another.
pub fn imports_from(user: &str, part: &str) -> bool {
    sources_below(&format!("src/{user}")).iter().any(|(_, text)| {
        let code = without_comments(text);
        names_after("crate::", &code).iter().any(|name| name == part)
    })
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Each source file below a folder: its path from there, and its text.
pub fn sources_below(folder: &str) -> Vec<(String, String)> {
    let mut sources = Vec::new();
    for path in crate::support::play_files::files_below(&[folder], "rs") {
        let text = fs::read_to_string(&path).expect("source is text");
        let relative = path.strip_prefix(root().join(folder)).expect("it is below the folder");
        sources.push((relative.to_string_lossy().replace('\\', "/"), text));
    }
    sources
}

/// Whether a text gives a type methods of its own, rather than those of a trait.
pub fn has_impl(type_name: &str, text: &str) -> bool {
    let heads =
        text.lines().filter_map(|line| line.trim().strip_prefix("impl ")?.strip_suffix(" {"));
    heads.filter_map(|head| head.rsplit("::").next()).any(|name| name == type_name)
}

/// The pieces of code in a text that work out a majority, or that compare or compute with one.
fn bare_majorities(text: &str) -> Vec<String> {
    const CALLS: [&str; 7] = [
        ".majority()",
        "majority_of(",
        "held_by(",
        "elections::quorum(",
        "needed.saturating_sub(",
        "needed.cmp(",
        ".cmp(&needed",
    ];
    const OPERATORS: [&str; 10] = ["<", "<=", ">", ">=", "==", "!=", "+", "-", "*", "/"];
    const OPERANDS: [&str; 6] =
        ["needed", "quorum", "majority", ".size()", ".missing()", "voters.len()"];

    // Neither of these counts: the first is a question to the quorum, and the second chooses a singular.
    let code =
        without_comments(text).replace(".is_majority_of(", "(").replace("voters.len() == 1", "");
    let mut uses = Vec::new();
    for call in CALLS {
        if code.contains(call) {
            uses.push(call.to_owned());
        }
    }
    // rustfmt puts spaces around every binary operator.
    let tokens: Vec<_> = code.split_whitespace().collect();
    let is_majority = |token: &str| OPERANDS.iter().any(|operand| token.contains(operand));
    for window in tokens.windows(3) {
        if let [left, operator, right] = window
            && OPERATORS.contains(operator)
            && (is_majority(left) || is_majority(right))
        {
            uses.push(window.join(" "));
        }
    }
    uses
}

pub fn without_comments(text: &str) -> String {
    let code: Vec<_> = text.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    code.join("\n")
}

/// How many layers are above that of a module.
fn layers_above(module: &str) -> usize {
    let position = layers().iter().position(|layer| layer.contains(&module));
    position.unwrap_or_else(|| panic!("{module} has no layer"))
}

/// Modules of its own layer or above that a text names, comments aside.
fn references_upwards(module: &str, text: &str) -> Vec<String> {
    let code = without_comments(text).replace("raft::", "").replace("sim::", "");
    let mut names = names_after("crate::", &code);
    names.retain(|name| {
        name != module
            && !["raft", "sim"].contains(&name.as_str())
            && layers_above(name) <= layers_above(module)
    });
    names
}

/// The next segment of each path that begins with `prefix`.
pub fn names_after(prefix: &str, text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for rest in text.split(prefix).skip(1) {
        match rest.strip_prefix('{') {
            Some(group) => names.extend(group_heads(group)),
            None => names.push(first_word(rest)),
        }
    }
    names
}

/// The first word of each path in `{a::b, c::{d, e}}`.
fn group_heads(group: &str) -> Vec<String> {
    let mut heads = Vec::new();
    let mut depth = 0;
    let mut start = 0;
    for (offset, character) in group.char_indices() {
        match character {
            '{' => depth += 1,
            ',' | '}' if depth == 0 => {
                heads.push(first_word(group[start..offset].trim()));
                start = offset + 1;
                if character == '}' {
                    break;
                }
            }
            '}' => depth -= 1,
            _ => {}
        }
    }
    heads.retain(|head| !head.is_empty());
    heads
}

pub fn first_word(path: &str) -> String {
    path.chars().take_while(|character| character.is_alphanumeric() || *character == '_').collect()
}
