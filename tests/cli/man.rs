//! The man page has all that the help says, and `man` can show it.

use crate::support::cli::{Folder, commands_below, help_of, long_options, read_package_file, run};
use crate::support::environment::clean_command;
use crate::support::left_out::is_installed;
use crate::support::process::OutputOrTimeout;
use granary::tui::app::bindings::BINDINGS;

fn collapse_whitespace(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Roff without its escapes and fonts, on one line.
fn plain(roff: &str) -> String {
    let escapes = [("\\fB", ""), ("\\fI", ""), ("\\fR", ""), ("\\&", ""), ("\\-", "-")];
    let quotes = [("\\(aq", "'"), ("\\*(Aq", "'"), ("\\\\", "\\"), ("\\e", "\\")];
    let replacements = escapes.into_iter().chain(quotes);
    collapse_whitespace(
        &replacements.fold(roff.to_owned(), |text, (from, to)| text.replace(from, to)),
    )
}

#[test]
fn every_command_has_a_section_with_all_of_its_long_help() {
    let page = run(&["man"]).out;
    let sections: Vec<_> = page.split("\n.SS ").map(plain).collect();
    let commands = commands_below(&[]);
    assert!(commands.iter().any(|command| command.join(" ") == "members lead"));
    for command in commands {
        let title = format!("\"granary-tui {}\"", command.join(" "));
        let section = sections.iter().find(|section| section.starts_with(&title));
        let section = section.unwrap_or_else(|| panic!("no section {title}"));
        let help = help_of(&command, "--help");
        let (description, rest) = help.split_once("\n\nUsage: ").expect("it has a usage");
        let usage = rest.lines().next().unwrap_or_default();
        // The texts of options and arguments. Their defaults and choices are laid out differently.
        let lines = rest.lines().skip_while(|line| !["Arguments:", "Options:"].contains(line));
        let texts = lines.filter_map(|line| line.strip_prefix("          "));
        let texts = texts.filter(|line| !line.contains(['[', ']']));
        for text in description.split("\n\n").chain([usage]).chain(texts) {
            assert!(section.contains(&collapse_whitespace(text)), "{title}: {text}");
        }
        for name in long_options(&command) {
            assert!(section.contains(&format!("--{name}")), "{title}: --{name}");
        }
    }
    // Clap drops a description that stands on the options instead of the command.
    for text in ["may be mixed into any log", "how many entries it lags"] {
        assert!(plain(&page).contains(text), "{text}");
    }
}

#[test]
fn every_option_is_described() {
    let page = run(&["man"]).out;
    let lines: Vec<_> = page.lines().collect();
    let bare = lines.windows(3).filter(|lines| {
        lines[0] == ".TP" && lines[1].starts_with("\\fB\\-") && lines[2].is_empty()
    });
    assert_eq!(bare.map(|lines| lines[1]).collect::<Vec<_>>(), [""; 0]);
    for name in long_options(&[]) {
        assert!(plain(&page).contains(&format!("--{name}")), "--{name}");
    }
}

#[test]
fn it_has_every_key_the_language_and_the_manuals_exit_codes() {
    let page = plain(&run(&["man"]).out);
    for row in BINDINGS.iter().filter(|row| row.is_listed()) {
        assert!(page.contains(&collapse_whitespace(row.sentence)), "{}", row.sentence);
    }
    for topic in ["language", "json", "faults"] {
        assert!(page.contains(&collapse_whitespace(&run(&["help", topic]).out)), "{topic}");
    }
    // The sections that the options refer to.
    for text in ["1 if it finds nothing", "wal-verdict", "The profiles:"] {
        assert!(page.contains(text), "{text}");
    }
    let manual = read_package_file("assets/manual/commands.md");
    for code in ["0", "1", "2", "101", "128 + N"] {
        let meaning = manual.lines().find_map(|line| line.strip_prefix(&format!("| {code} | ")));
        let meaning = meaning.expect("the manual has this code").trim_end_matches(" |");
        assert!(page.contains(&format!("{code} {meaning}")), "{code}");
    }
}

#[test]
fn no_text_is_taken_for_a_request_of_roff() {
    let known = [
        ".TH", ".nh", ".ad", ".ds", ".SH", ".SS", ".TP", ".PP", ".RS", ".RE", ".IP", ".br", ".nf",
        ".fi", ".in",
    ];
    for line in run(&["man"]).out.lines().filter(|line| line.starts_with(['.', '\''])) {
        assert!(known.contains(&line.split(' ').next().unwrap_or_default()), "{line}");
    }
}

/// macOS formats its pages with `mandoc`.
#[test]
fn mandoc_shows_it_without_an_error() {
    if !is_installed("mandoc") {
        return;
    }
    let folder = Folder::with(&[("granary-tui.1", run(&["man"]).out.as_bytes())]);
    let mut mandoc = clean_command("mandoc");
    let ran = mandoc
        .args(["-W", "error", "-T", "utf8"])
        .arg(folder.path("granary-tui.1"))
        .output_or_timeout();
    let ran = ran.expect("it is installed");
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    assert!(String::from_utf8_lossy(&ran.stdout).contains("Hand leadership to a server."));
}
