//! No command destroys a file of the user's. `servers::destinations` covers backups, and `terminal::export` the window.

use crate::cli::Folder;
use crate::shell::shell;
use std::fs;

fn contents(folder: &Folder, name: &str) -> String {
    fs::read_to_string(folder.path(name)).expect("the file exists")
}

fn file_count(folder: &Folder) -> usize {
    fs::read_dir(folder.path("")).expect("the folder exists").count()
}

#[test]
fn a_file_that_holds_something_else_is_kept_under_an_unused_name() {
    let picture = shell(&Folder::with(&[]), "granary-tui --svg -").out;
    let annotated = format!("{picture}<p>My notes</p>\n");
    for (options, old) in [
        ("--svg", "{\"raft\":\"start\",\"node\":1}\n"),
        ("--cast", "{\"raft\":\"start\",\"node\":1}\n"),
        ("mine --svg", "elect s1\n"),
        ("--logs-only --svg", "112/11/1\n"),
        ("--svg", "<svg xmlns=\"http://www.w3.org/2000/svg\">\n<circle r=\"1\"/></svg>\n"),
        ("--cast", "{\"version\":2,\"width\":80,\"height\":24}\n[0.1,\"o\",\"$ \"]\n"),
        ("--cast", &picture),
        ("--svg", &annotated),
    ] {
        let folder = Folder::with(&[("mine", old.as_bytes()), ("mine.bak", b"older")]);
        let ran = shell(&folder, &format!("granary-tui {options} mine"));
        assert!(ran.code == 0 && ran.err.contains("kept as mine.2.bak"), "{old}: {}", ran.err);
        assert_ne!(contents(&folder, "mine"), old);
        assert_eq!(contents(&folder, "mine.2.bak"), old);
        assert_eq!(contents(&folder, "mine.bak"), "older");
    }
}

#[test]
fn an_empty_file_and_an_earlier_output_of_the_same_kind_are_replaced_silently() {
    for options in ["--svg", "--logs-only --svg", "--cast"] {
        let folder = Folder::with(&[("out", b"")]);
        for play in ["figure-7", "first-election"] {
            let before = contents(&folder, "out");
            let ran = shell(&folder, &format!("granary-tui {play} --at end {options} out"));
            assert_eq!((ran.code, ran.err.as_str(), file_count(&folder)), (0, "", 1), "{options}");
            assert_ne!(contents(&folder, "out"), before);
        }
    }
}

#[cfg(unix)]
#[test]
fn standard_output_and_other_descriptors_are_appended_to() {
    for target in ["- >>", "/dev/stdout >>", "/dev/stderr 2>>", "/dev/fd/3 3>>"] {
        let folder = Folder::with(&[("notes.html", b"notes\n")]);
        assert_eq!(shell(&folder, &format!("granary-tui --svg {target} notes.html")).code, 0);
        assert!(contents(&folder, "notes.html").starts_with("notes\n<svg"), "{target}");
        assert_eq!(file_count(&folder), 1, "{target}");
    }
}

#[cfg(unix)]
#[test]
fn the_file_behind_a_link_is_kept_and_the_link_stays() {
    let folder = Folder::with(&[("notes", b"mine")]);
    assert_eq!(shell(&folder, "ln -s notes link; granary-tui --svg link && test -L link").code, 0);
    assert_eq!(contents(&folder, "notes.bak"), "mine");
    assert!(contents(&folder, "notes").starts_with("<svg"));
}

#[cfg(unix)]
#[test]
fn a_file_in_a_read_only_folder_is_kept_in_the_temporary_folder() {
    let Some(as_user) = crate::shell::unprivileged() else { return };
    let folder = Folder::with(&[("notes", b"mine")]);
    let script =
        format!("mkdir t; chmod 500 .; TMPDIR=t {as_user} granary-tui --svg notes; chmod 700 .");
    let ran = shell(&folder, &script);
    assert!(ran.err.contains("kept as t/granary.bak"), "{}", ran.err);
    assert_eq!(contents(&folder, "t/granary.bak"), "mine");
    assert!(contents(&folder, "notes").starts_with("<svg"));
}

#[test]
fn opening_a_file_names_its_missing_folder() {
    let error = |name| shell(&Folder::with(&[]), &format!("granary-tui run {name}")).err;
    assert!(error("week3/mine.play").contains("the folder week3 does not exist"));
    assert!(error("lessons/nothing-like-it").contains("no file or built-in play"));
}
