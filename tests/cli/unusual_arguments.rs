//! Unusual command lines: very many or very long arguments, special files, pipes, and output that cannot be written.

use crate::support::cli::{Folder, PASSING_PLAY, PROGRAM, RunOutput, program, run, run_with};
use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::wait::with_timeout;
use std::fs::File;
use std::process::Stdio;

/// Windows limits a command line to 32,767 characters.
#[cfg(unix)]
#[test]
fn huge_command_lines_are_accepted_or_refused_briefly() {
    let many = |word: &str| vec![word.to_owned(); 10_000];
    let refused = run(&many("x"));
    assert_eq!((refused.code, refused.out.as_str()), (2, ""));
    assert!(refused.err.lines().count() < 20, "{:.500}", refused.err);
    let refused = run(&many("--print"));
    assert_eq!(refused.code, 2);
    assert!(refused.err.lines().count() < 20, "{:.500}", refused.err);
    let folder = Folder::with(&[("a.play", b"cluster 1\n")]);
    let words = [vec!["run".to_owned()], many(&folder.path_string("a.play"))].concat();
    let ran = run(&words);
    assert_eq!((ran.code, ran.out.lines().count()), (0, 10_000), "{:.500}", ran.err);
    let long = "x".repeat(100_000);
    for words in
        [vec![long.as_str()], vec!["run", &long], vec!["wal", &long], vec!["--seed", &long]]
    {
        let ran = run(&words);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{:.500}", ran.err);
    }
}

#[cfg(unix)]
#[test]
fn unreadable_and_special_files_are_refused_without_hanging() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let folder = Folder::with(&[("secret", b"cluster 1\n")]);
    symlink(folder.path("two"), folder.path("one")).expect("a link can be made");
    symlink(folder.path("one"), folder.path("two")).expect("a link can be made");
    symlink(folder.path("gone"), folder.path("dangling")).expect("a link can be made");
    let made = clean_command("mkfifo").arg(folder.path("pipe")).status();
    assert!(made.expect("mkfifo is there").success());
    std::fs::set_permissions(folder.path("secret"), std::fs::Permissions::from_mode(0o000))
        .expect("a file's owner can do that");
    let is_root = File::open(folder.path("secret")).is_ok();
    if is_root {
        left_out("file that root may not read");
    }
    for verb in ["run", "wal"] {
        for (name, why) in
            [("one", "cannot be"), ("dangling", " file or "), ("secret", "cannot be opened")]
        {
            if name == "secret" && is_root {
                continue;
            }
            let ran = run(&[verb, &folder.path_string(name)]);
            assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{verb} {name}: {}", ran.err);
            let told = ran.err.to_lowercase();
            assert!(told.contains(why), "{verb} {name}: {}", ran.err);
        }
    }
    // `wal` must not open a FIFO, which would block until there is a writer.
    for file in [folder.path_string("pipe"), "/dev/null".to_owned(), "/dev/zero".to_owned()] {
        let ran = run(&["wal", &file]);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""));
        assert!(ran.err.contains("not a regular file"), "{}", ran.err);
    }
    assert_eq!(run(&["run", "/dev/null"]).code, 0, "an empty play from a device");
    assert_eq!(run(&["run", "/dev/zero"]).code, 2);
}

#[cfg(unix)]
#[test]
fn a_play_can_be_read_from_a_named_pipe() {
    let folder = Folder::with(&[]);
    let made = clean_command("mkfifo").arg(folder.path("pipe")).status();
    assert!(made.expect("mkfifo is there").success());
    let mut child =
        program(&["run", &folder.path_string("pipe")]).spawn().expect("the program is built");
    let pipe = folder.path("pipe");
    with_timeout("the pipe to be opened", || std::fs::write(pipe, PASSING_PLAY))
        .expect("the program reads");
    let output = child.output_or_timeout().expect("it ends");
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn a_dash_means_standard_input() {
    assert_eq!(run_with(&["run", "-"], PASSING_PLAY.as_bytes()).code, 0);
    assert_eq!(run_with(&["run", "-"], b"").code, 0);
    let ran = run_with(&["wal", "-"], b"GRAN\x01\0\0\0");
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.starts_with("ok -: an unfinished new file"), "{}", ran.out);
}

/// Commands that print, each through a different code path.
const PRINTING: [&[&str]; 10] = [
    &["--help"],
    &["--version"],
    &["plays"],
    &["man"],
    &["completions", "bash"],
    &["run", "figure-7"],
    &["run", "--trace", "figure-8"],
    &["run", "--json", "--state", "figure-7"],
    &["--print", "figure-7"],
    &["run", "--help"],
];

#[cfg(target_os = "linux")]
#[test]
fn a_full_output_device_is_reported_and_exits_with_2() {
    let folder = Folder::with(&[]);
    let image = folder.path_string("s1.wal");
    assert_eq!(run(&["run", "--wal", "s1", &image, "figure-7"]).code, 0);
    let wal = ["wal", image.as_str()];
    let json = ["wal", "--json", image.as_str()];
    for words in PRINTING.into_iter().chain([&wal[..], &json]) {
        let full = File::options().write(true).open("/dev/full").expect("Linux has it");
        let output = clean_command(PROGRAM)
            .args(words)
            .stdin(Stdio::null())
            .stdout(full)
            .stderr(Stdio::piped())
            .spawn()
            .and_then(|mut child| child.output_or_timeout())
            .expect("the program is built");
        let told = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{words:?}: {told}");
        assert!(told.contains("cannot write the output"), "{words:?}: {told}");
        assert!(!told.contains("panicked"), "{told}");
    }
}

#[test]
fn every_command_exits_quietly_on_a_closed_pipe() {
    let folder = Folder::with(&[]);
    let image = folder.path_string("s1.wal");
    assert_eq!(run(&["run", "--wal", "s1", &image, "figure-7"]).code, 0);
    let wal = ["wal", image.as_str()];
    for words in PRINTING.into_iter().chain([&wal[..]]) {
        let mut child = program(words).spawn().expect("the program is built");
        drop(child.stdout.take());
        let output = child.output_or_timeout().expect("it ends");
        assert_eq!(output.status.code(), Some(0), "{words:?}");
        assert_eq!(output.stderr, b"", "{words:?}");
    }
}

#[test]
fn the_exit_code_reports_an_error_even_if_standard_error_is_closed() {
    let mut child = program(&["run", "/no/such/file"]).spawn().expect("the program is built");
    drop(child.stderr.take());
    let output = child.output_or_timeout().expect("it ends");
    assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
}

#[cfg(unix)]
#[test]
fn a_log_that_grows_while_it_is_read_is_never_reported_as_damaged() {
    use std::io::Write;
    let folder = Folder::with(&[]);
    let image = folder.path_string("s1.wal");
    let play = "cluster 1\nelect s1\nsettle\nrepeat 300: submit set x 5\nsettle\n";
    let ran = run_with(&["run", "--wal", "s1", &image, "-"], play.as_bytes());
    assert_eq!(ran.code, 0, "{}", ran.err);
    let whole = std::fs::read(&image).expect("it is there");
    let growing = folder.path("growing.wal");
    let mut file = File::create(&growing).expect("there is room");
    let mut told = Vec::new();
    for piece in whole.chunks(997) {
        let mut reader =
            program(&["wal".as_ref(), growing.as_os_str()]).spawn().expect("the program is built");
        // This write races with the reader.
        file.write_all(piece).expect("there is room");
        let output = reader.output_or_timeout().expect("it ends");
        told.push(RunOutput {
            code: output.status.code().expect("no signal ended it"),
            out: String::from_utf8_lossy(&output.stdout).into_owned(),
            err: String::from_utf8_lossy(&output.stderr).into_owned(),
        });
    }
    for ran in told {
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    }
}
