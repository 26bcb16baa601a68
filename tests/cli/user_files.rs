//! No command destroys a file of the user's. `servers::destinations` covers backups, and `terminal::export` the window.

use crate::support::cli::Folder;
use crate::support::shell::shell;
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
    let slide = shell(&Folder::with(&[]), "granary-tui figure-7 --logs-only --svg -").out;
    let recording = shell(&Folder::with(&[]), "granary-tui --cast -").out;
    for (options, old) in [
        ("--svg", "{\"raft\":\"start\",\"node\":1}\n"),
        ("--cast", "{\"raft\":\"start\",\"node\":1}\n"),
        ("mine --svg", "elect s1\n"),
        ("--logs-only --svg", "112/11/1\n"),
        ("--svg", "<svg xmlns=\"http://www.w3.org/2000/svg\">\n<circle r=\"1\"/></svg>\n"),
        ("--cast", "{\"version\":2,\"width\":80,\"height\":24}\n[0.1,\"o\",\"$ \"]\n"),
        ("--cast", &picture),
        ("--svg", &annotated),
        ("--svg", "<svg width=\"9\">\n<style>text{font-size:9px}</style></svg>\n"),
        ("--svg", &picture.replace("</svg>", "<text>Look here</text></svg>")),
        ("--logs-only --svg", &slide.replace("log index", "Log Index")),
        ("--cast", &format!("{recording}[9.0,\"m\",\"My marker\"]\n")),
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
    let Some(as_user) = crate::support::shell::unprivileged() else { return };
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

#[cfg(target_os = "linux")]
#[test]
fn a_disk_error_leaves_the_old_picture_whole() {
    let failing_write = "#include <errno.h>\n#include <sys/syscall.h>\n#include <unistd.h>\n\
        ssize_t write(int file, const void *bytes, size_t count) {\n\
        if (file <= 2) return syscall(SYS_write, file, bytes, count);\n\
        errno = EIO; return -1; }\n";
    let folder = Folder::with(&[("eio.c", failing_write.as_bytes())]);
    assert_eq!(
        shell(&folder, "cc -shared -fPIC -o eio.so eio.c && granary-tui --svg a.svg").code,
        0
    );
    let old = contents(&folder, "a.svg");
    let ran = shell(&folder, "LD_PRELOAD=./eio.so granary-tui --do tick --svg a.svg");
    assert!(ran.code == 2 && ran.err.contains("cannot be written"), "{}", ran.err);
    assert!(contents(&folder, "a.svg") == old && file_count(&folder) == 3);
}

#[cfg(target_os = "linux")]
#[test]
fn a_failed_write_in_a_read_only_folder_leaves_the_old_picture_whole() {
    let Some(as_user) = crate::support::shell::unprivileged() else { return };
    let folder = Folder::with(&[]);
    shell(&folder, "granary-tui --logs 1/1 --logs-only --svg a.svg");
    let old = contents(&folder, "a.svg");
    let script = format!(
        "chmod 500 .; trap '' XFSZ; ulimit -f 4; {as_user} granary-tui --svg a.svg; chmod 700 ."
    );
    assert!(shell(&folder, &script).err.contains("cannot be written"));
    assert_eq!(contents(&folder, "a.svg"), old);
}

#[test]
fn a_dash_is_not_taken_for_the_name_of_a_new_log() {
    let folder = Folder::with(&[]);
    let ran = shell(&folder, "granary-tui run figure-7 --wal s1 -");
    assert!(ran.code == 2 && ran.err.contains("standard output"), "{}", ran.err);
    assert_eq!(file_count(&folder), 0);
}

#[cfg(windows)]
#[test]
fn a_picture_is_not_written_into_a_hidden_stream() {
    let folder = Folder::with(&[]);
    assert!(shell(&folder, "granary-tui --svg week:3.svg").err.contains("cannot contain `:`"));
    assert_eq!(file_count(&folder), 0);
}

#[cfg(target_os = "linux")]
#[test]
fn a_replaced_file_keeps_its_owner_and_group_and_its_folder_is_synced() {
    use std::os::unix::fs::{MetadataExt, chown};
    let logging_sync = "#include <sys/stat.h>\n#include <unistd.h>\n\
        int fsync(int file) { struct stat status; fstat(file, &status);\n\
        return write(2, S_ISDIR(status.st_mode) ? \"D\" : \"F\", 1) - 1; }\n";
    let Some(library) = crate::support::preload::Preload::build(logging_sync) else { return };
    let folder = Folder::with(&[("a.svg", b"")]);
    let owner = || folder.path("a.svg").metadata().map(|file| (file.uid(), file.gid())).ok();
    // Only root may give a file away.
    let _ = chown(folder.path("a.svg"), Some(1234), Some(5678));
    let before = owner();
    let mut command = crate::support::cli::program(&["--svg", "a.svg"]);
    assert_eq!(crate::support::shell::run_in(&folder, command.envs(library.variables())).err, "FD");
    assert_eq!(owner(), before);
}

#[test]
fn a_finding_of_fuzz_is_saved_although_its_file_exists() {
    let folder = Folder::with(&[]);
    let command = "granary-tui fuzz --break majority --seeds 0..1";
    shell(&folder, command);
    let entry = fs::read_dir(folder.path("")).expect("the folder exists").flatten().next();
    let name = entry.expect("there is a finding").file_name().into_string().expect("it is text");
    let finding = contents(&folder, &name);
    fs::write(folder.path(&name), "# My notes.\n").expect("it can be written");
    let ran = shell(&folder, command);
    assert!(ran.code == 1 && ran.err.contains(&format!("{name}.bak")), "{}", ran.err);
    assert_eq!(contents(&folder, &name), finding);
    assert_eq!(contents(&folder, &format!("{name}.bak")), "# My notes.\n");
}

#[test]
fn a_play_that_fails_does_not_replace_its_earlier_export() {
    let play = "cluster 3\nelect s1\nsettle\nnote \"One.\"\nexpect leader s2\nnote \"Later.\"\n";
    for option in ["--svg", "--cast", "--slides"] {
        let without_rule = play.replace("elect s1", "break one-vote-per-term\nelect s1");
        let folder =
            Folder::with(&[("a.play", play.as_bytes()), ("b.play", without_rule.as_bytes())]);
        shell(&folder, &format!("granary-tui figure-7 {option} out"));
        let before = contents(&folder, "out");
        let ran = shell(&folder, &format!("granary-tui a.play {option} out"));
        assert!(ran.code == 1 && ran.err.contains("a.play:5:"), "{option}: {}", ran.err);
        assert_eq!(contents(&folder, "out"), before);
        // With a rule off, the failure is what the play is about.
        assert_eq!(shell(&folder, &format!("granary-tui b.play {option} out")).code, 0);
        let shown = contents(&folder, "out");
        assert!(shown.contains("expect") && !shown.contains("Later."), "{option}");
    }
}
