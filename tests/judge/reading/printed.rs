//! The commands that the judge prints run as printed: each is given to a shell.

use super::renamed;
use crate::judge::mistakes::truncating;
use crate::judge::random::{author, text};
use crate::support::cli::Folder;
use crate::support::shell::shell;

#[track_caller]
fn after<'t>(text: &'t str, label: &str) -> &'t str {
    let (_, rest) = text.split_once(label).unwrap_or_else(|| panic!("no {label} in {text}"));
    rest.split(['\n', '`']).next().unwrap_or_default()
}

/// Judges with these words, and follows the commands under the verdict, and the one that the window then gives.
#[track_caller]
fn follow(folder: &Folder, words: &str) {
    let report = shell(folder, &format!("granary-tui judge {words}"));
    let to_see = after(&report.out, "To see it: ");
    let frame = shell(folder, &format!("{to_see} --print"));
    assert!(
        frame.code == 0 && frame.out.contains("proves it"),
        "{to_see}: {}{}",
        frame.out,
        frame.err
    );
    let no_terminal = shell(folder, to_see);
    let again = shell(folder, after(&no_terminal.err, "Without a window, use `"));
    assert_eq!(again.code, 1, "{}{}", no_terminal.err, again.err);
}

#[test]
fn a_file_of_any_name_can_be_seen() {
    let trace = truncating().text();
    // On Windows, only PowerShell reads the quotes for a dollar sign.
    let odd_name = if cfg!(windows) { "my run's é & co.log" } else { "my run's $HOME.log" };
    let names = [odd_name, "-x.log", "judge", "figure-8", "~"];
    let folder = Folder::with(&names.map(|name| (name, trace.as_bytes())));
    for word in ["my*", "-- -x.log", "judge", "figure-8", r#""~""#] {
        follow(&folder, word);
    }
    let report = shell(&folder, "granary-tui judge judge");
    assert_eq!(shell(&folder, &format!("{} --print", after(&report.out, "is for: "))).code, 0);
}

#[test]
fn the_options_are_repeated() {
    let odd = [
        ("prev_log_index", "-p i"),
        ("\"success\":true", "\"Err\":\"it's $ok\""),
        ("\"success\":false", "\"Err\":1"),
    ];
    let script = truncating();
    let own = |name: &str| {
        let lines: Vec<_> =
            script.lines.iter().filter(|line| author(line) == name).cloned().collect();
        text(&lines).replace("prev_log_index", "pli")
    };
    let folder = Folder::with(&[
        ("odd.log", renamed(&odd)(&script).as_bytes()),
        ("n 1", own("n1").as_bytes()),
        ("-n2", own("n2").as_bytes()),
        ("n3", own("n3").as_bytes()),
    ]);
    if cfg!(unix) {
        follow(&folder, r#"--field='-p i=prev_index' --field "Err:it's \$ok=success" odd.log"#);
    }
    follow(&folder, r#"--field pli=prev_index --merge -- "n 1" -n2 n3"#);
}

#[cfg(unix)]
#[test]
fn what_cannot_be_opened_again_gets_no_command() {
    let trace = truncating().text();
    let folder =
        Folder::with(&[("run.log", trace.as_bytes()), ("-", b""), ("a\tb", trace.as_bytes())]);
    for words in ["- < run.log", "/dev/stdin < run.log", "a*"] {
        let report = shell(&folder, &format!("granary-tui judge {words}"));
        assert!(report.code == 1 && !report.out.contains("To see it"), "{}", report.out);
    }
}

#[test]
fn the_advice_for_a_folder_and_for_a_type_can_be_pasted() {
    let folder = Folder::with(&[]);
    std::fs::create_dir(folder.path("my traces")).expect("there is room for a folder");
    let trace = renamed(&[("append_entries", "$Sync (v2)")])(&truncating());
    std::fs::write(folder.path("my traces/a.log"), trace).expect("there is room for a file");
    let command = after(&shell(&folder, "granary-tui judge my*").out, "as in `").to_owned();
    let refused = shell(&folder, &command).out;
    let option = refused.split(", ").find(|it| it.ends_with("=append")).expect("it is offered");
    assert_eq!(shell(&folder, &format!("{command} {option}")).code, 1, "{option}");
}
