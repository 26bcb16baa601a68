//! What the program does only on Windows: wildcards, quotes, its own folder, and the commands that need Unix.

use crate::support::cli::{FAILING_PLAY, Folder, PASSING_PLAY, program, run, run_command};
use crate::support::environment::clean_command;
use crate::support::left_out::left_out;
use crate::support::process::OutputOrTimeout;
use crate::support::shell::{run_in, shell};
use granary::session::saved::saving::{in_shell_quotes, shell_word};
use granary::tui::frontends::terminal::files;
use std::fs;
use std::process::Command;

#[test]
fn commands_that_need_unix_say_so_in_one_line_and_still_have_their_help() {
    let folder = Folder::with(&[("cluster", b"")]);
    let lines = [
        "serve",
        "serve 1",
        "members",
        "new-run",
        "backup b",
        "restore b",
        "drive",
        "drive -- node",
        "run .",
    ];
    for line in lines {
        let ran = shell(&folder, &format!("granary-tui {line}"));
        assert_eq!((ran.code, ran.err.lines().count()), (2, 1), "{line}: {}", ran.err);
        assert!(ran.err.contains("WSL"), "{line}: {}", ran.err);
    }
    assert!(run(&["serve", "-h"]).out.contains("Usage: granary-tui serve"));
}

#[test]
fn wildcards_work_in_a_folder_with_spaces_accents_and_brackets() {
    let folder = Folder::with(&[]);
    fs::create_dir(folder.path("José [1]")).expect("there is room");
    for (name, play) in [
        ("a.play", PASSING_PLAY),
        ("B.PLAY", PASSING_PLAY),
        (".hidden.play", FAILING_PLAY),
        ("c.txt", FAILING_PLAY),
    ] {
        fs::write(folder.path("José [1]").join(name), play).expect("there is room");
    }
    for pattern in [r"José [1]\*.play", "José [1]/?.play", &folder.path_string(r"Jos*\*.play")] {
        let ran = shell(&folder, &format!("granary-tui run --quiet --json \"{pattern}\""));
        assert_eq!(ran.code, 0, "{pattern}: {}{}", ran.out, ran.err);
        assert!(ran.out.contains("a.play") && ran.out.contains("B.PLAY"), "{pattern}: {}", ran.out);
    }
    let ran = shell(&folder, "granary-tui run *.none");
    assert!(ran.err.starts_with("*.none: there is no file"), "{}", ran.err);
}

#[test]
fn a_wildcard_in_statements_is_not_expanded() {
    let folder = Folder::with(&[("tick #a", b""), ("tick #b", b"")]);
    let ran = shell(&folder, "granary-tui run --do \"tick #*\"");
    assert_eq!(ran.code, 0, "{}", ran.err);
}

#[test]
fn a_wildcard_in_a_question_is_not_expanded() {
    let ask = |folder: &Folder| shell(folder, "granary-tui help what does * mean").out;
    assert_eq!(ask(&Folder::with(&[("snapshot", b"")])), ask(&Folder::with(&[])));
}

#[test]
fn only_a_folder_loses_its_final_backslash() {
    assert_eq!(shell_word(r"a b\"), r#""a b/""#);
    assert_eq!(in_shell_quotes(r"x=a\"), r"'x=a\'");
}

#[test]
fn a_run_is_not_saved_into_a_hidden_stream() {
    let folder = Folder::with(&[]);
    let result = files::write(folder.path("run 12:30.play"), "tick", false);
    assert!(format!("{result:?}").contains("cannot contain `:`"), "{result:?}");
}

#[test]
fn sessions_are_looked_for_in_the_local_application_data() {
    let folder = Folder::with(&[]);
    let mut command = program(&["--last", "--print"]);
    command.env("LOCALAPPDATA", folder.path("local"));
    let ran = run_command(&mut command, b"");
    assert!(ran.err.contains(&folder.path_string(r"local\granary")), "{}", ran.err);
}

/// Texts that PowerShell and cmd can read in the same spelling.
const FOR_BOTH: [&str; 7] =
    ["a b", "it's", "a,b", "@a", r"dir\é x", "s1->s2; a&b|c^d (e)", "loss 5%; loss 9%"];
const FOR_POWERSHELL: [&str; 6] =
    ["$i it's", "a`b", "%PATH%", "“a” ‘b’", r#"set x "a b""#, r#"set x "\"a\\" """#];

/// The error for an unknown shell repeats the argument.
const ECHO: &str = "granary-tui completions";

#[test]
fn cmd_passes_a_quoted_text_on_unchanged() {
    let folder = Folder::with(&[]);
    for text in FOR_BOTH {
        let ran = shell(&folder, &format!("{ECHO} {}", shell_word(text)));
        assert!(ran.err.contains(&format!("value '{text}'")), "{text}: {}", ran.err);
    }
}

/// Wine has a `powershell` that does nothing, so finding the program is not enough.
fn can_run(powershell: &str) -> bool {
    let output =
        clean_command(powershell).args(["-NoProfile", "-Command", "6 * 7"]).output_or_timeout();
    let has_answered = output.is_ok_and(|output| output.stdout.starts_with(b"42"));
    if !has_answered {
        left_out(&format!("`{powershell}`"));
    }
    has_answered
}

#[test]
fn powershell_passes_a_quoted_text_on_unchanged() {
    let folder = Folder::with(&[]);
    for powershell in ["powershell", "pwsh"].into_iter().filter(|name| can_run(name)) {
        for text in FOR_BOTH.iter().chain(&FOR_POWERSHELL) {
            let mut command = clean_command(powershell);
            command.args(["-NoProfile", "-Command", "Invoke-Expression $env:LINE"]);
            command.env("LINE", format!("{ECHO} {}", in_shell_quotes(text)));
            let ran = run_in(&folder, &mut command);
            assert!(
                ran.err.contains(&format!("value '{text}'")),
                "{powershell}, {text}: {}",
                ran.err
            );
        }
    }
}
