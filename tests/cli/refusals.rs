//! Invalid arguments and plays: the error message, the exit code, and that nothing runs.

use crate::support::cli::{FAILING_PLAY, Folder, PASSING_PLAY, run, run_with};
use crate::support::lines;
use crate::support::process::OutputOrTimeout;
use granary::play::statement::TEXT_BYTES_MAX;
use granary::tui::toolkit::pace::SPEEDS;

#[test]
fn invalid_arguments_are_refused_with_a_reason_and_no_output() {
    if cfg!(unix) {
        lines::check("cli/refused.txt", |text| lines::each(text, refusal));
        return;
    }
    // The file quotes the errors of Unix, and names its devices. Elsewhere, only the start of those lines is the same.
    let text = crate::support::cli::read_package_file("tests/cli/refused.txt");
    for (line, next) in text.lines().zip(text.lines().skip(1)) {
        let Some(expected) = next.strip_prefix(lines::INDENT) else { continue };
        let found = refusal(line);
        if expected.contains("(os error") || line.contains("/dev/") {
            let (start, _) = expected.rsplit_once(": ").expect("a reason follows the name");
            assert!(found.starts_with(start), "{line}: {found}");
        } else {
            assert_eq!(found, expected, "{line}");
        }
    }
}

/// The exit code, and the first paragraph on standard error.
fn refusal(line: &str) -> String {
    let folder = Folder::with(&[("Cargo.toml", b"[package]\n")]);
    let ran = crate::support::shell::run_in(
        &folder,
        &mut crate::support::cli::program(&split_arguments(line)),
    );
    assert_eq!(ran.out, "", "{line}");
    assert!(!ran.err.contains(['\u{1b}', '\u{7}']) && !ran.err.contains("panicked"), "{}", ran.err);
    let paragraph = ran.err.lines().map(str::trim).take_while(|line| !line.is_empty());
    format!("{} {}", ran.code, paragraph.collect::<Vec<_>>().join(" "))
}

/// Splits a command line at spaces. Single quotes keep an argument together.
fn split_arguments(line: &str) -> Vec<&str> {
    let parts = line.split('\'').enumerate();
    parts
        .flat_map(|(place, part)| match place % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        })
        .collect()
}

#[test]
fn valid_arguments_fail_only_for_lack_of_a_terminal() {
    let mut lines = vec![
        vec![],
        vec!["--nodes", "1", "--seed", "0"],
        vec!["--nodes", "9", "--seed", "18446744073709551615"],
        vec!["--color", "never", "--ascii", "--no-mouse"],
        vec!["--do", "title \"x\"; cluster 3; elect s1"],
        vec!["figure-7", "--speed", "max"],
    ];
    lines.extend(SPEEDS.iter().map(|speed| vec!["--speed", speed.label]));
    for words in lines {
        let ran = run(&words);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{words:?}");
        assert!(
            ran.err
                .starts_with("granary-tui: cannot open a window: standard input is not a terminal"),
            "{}",
            ran.err
        );
        assert_eq!(ran.err.lines().count(), 1, "{}", ran.err);
        assert!(!ran.err.contains('\u{1b}'));
        assert!(ran.err.contains("granary-tui run FILE.play"));
    }
}

#[test]
fn the_error_about_a_missing_terminal_names_only_existing_options() {
    let sentence = run::<&str>(&[]).err;
    let help = [run(&["-h"]).out, run(&["run", "-h"]).out].concat();
    let options: Vec<_> = sentence
        .split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-')
        .filter(|word| word.starts_with("--"))
        .collect();
    assert!(options.len() >= 3, "{sentence}");
    for option in options {
        assert!(help.contains(&format!("{option} ")), "{option}");
    }
}

#[test]
fn a_parse_error_gives_its_position_and_a_suggestion_and_no_play_runs() {
    let folder = Folder::with(&[
        ("good.play", PASSING_PLAY.as_bytes()),
        ("bad.play", b"cluster 3\n  note \"here\"\n  elekt s1\n"),
    ]);
    let (good, bad) = (folder.path_string("good.play"), folder.path_string("bad.play"));
    let ran = run(&["run", "--trace", &good, &bad, &good]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    let first = format!("{bad}:3:3: expected a verb, found `elekt`; did you mean `elect`?");
    assert_eq!(ran.err, format!("{first}\ngranary-tui: no play was run\n"));
}

#[test]
fn all_invalid_files_are_reported_together() {
    let folder = Folder::with(&[("bad.play", b"elect"), ("worse.play", b"\n\n}")]);
    let (bad, worse) = (folder.path_string("bad.play"), folder.path_string("worse.play"));
    let ran = run(&["run", &bad, "figure-7", &worse, &folder.path_string("none.play")]);
    assert_eq!((ran.code, ran.out.as_str()), (2, ""));
    let lines: Vec<_> = ran.err.lines().collect();
    assert_eq!(lines.len(), 4, "{}", ran.err);
    assert!(lines[0].starts_with(&format!("{bad}:1:6: the statement is not")), "{}", ran.err);
    assert!(lines[1].starts_with(&format!("{worse}:3:1: expected ")), "{}", ran.err);
    assert!(lines[2].contains("none.play: there is no file or"));
}

#[test]
fn a_file_that_is_not_utf_8_or_is_too_large_is_refused() {
    let large = [b"#".repeat(TEXT_BYTES_MAX), b"\n".to_vec()].concat();
    let folder = Folder::with(&[
        ("bytes.play", b"cluster 3\ntick \xff\n"),
        ("large.play", &large),
        ("largest.play", &large[..TEXT_BYTES_MAX]),
    ]);
    let bytes = run(&["run", &folder.path_string("bytes.play")]);
    assert_eq!(bytes.code, 2);
    assert!(
        bytes.err.ends_with("bytes.play:2:6: this is not UTF-8: save the file as UTF-8 text\n"),
        "{}",
        bytes.err
    );
    let large = run(&["run", &folder.path_string("large.play")]);
    assert_eq!(large.code, 2);
    assert!(large.err.contains("large.play: the play is too large"), "{}", large.err);
    assert_eq!(run(&["run", &folder.path_string("largest.play")]).code, 0);
    let input = run_with(&["run", "-"], &vec![b' '; TEXT_BYTES_MAX + 1]);
    assert_eq!((input.code, input.out.as_str()), (2, ""));
}

#[test]
fn a_failing_play_exits_with_1_and_the_others_still_run() {
    let folder = Folder::with(&[
        ("holds.play", PASSING_PLAY.as_bytes()),
        ("fails.play", FAILING_PLAY.as_bytes()),
    ]);
    let (holds, fails) = (folder.path_string("holds.play"), folder.path_string("fails.play"));
    let ran = run(&["run", &fails, &holds]);
    assert_eq!((ran.code, ran.err.as_str()), (1, ""));
    let lines: Vec<_> = ran.out.lines().collect();
    assert_eq!(lines.len(), 2, "{}", ran.out);
    assert!(lines[0].starts_with(&format!("FAILED {fails}:2:1: ")), "{}", ran.out);
    assert_eq!(lines[1], format!("ok {holds}"));
    assert_eq!(run(&["run", &holds]).code, 0);
}

#[test]
fn exceeding_the_budget_exits_with_1_and_names_the_line() {
    let ran = run_with(&["run", "--budget", "100", "-"], b"cluster 3\ntick 10\ntick 1000000\n");
    assert_eq!(ran.code, 1);
    let line = "FAILED -:3:1: it exceeded its budget of 100 server ticks and deliveries; raise the limit with --budget\n";
    assert_eq!(ran.out, line);
    assert_eq!(run_with(&["run", "--budget", "300", "-"], b"cluster 3\ntick 10\n").code, 0);
}

#[test]
fn a_path_means_the_file_and_not_a_shipped_play_of_the_same_name() {
    let folder = Folder::with(&[("figure-7", FAILING_PLAY.as_bytes())]);
    let mut command = crate::support::cli::program(&["run", "./figure-7"]);
    let output = command.current_dir(folder.path("")).output_or_timeout().expect("it runs");
    assert_eq!(output.status.code(), Some(1));
    assert!(output.stdout.starts_with(b"FAILED ./figure-7:2:1: "));
}
