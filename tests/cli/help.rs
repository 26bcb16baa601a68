//! Help, version and list of plays: each is complete, fits the screen, and matches the tables.

use crate::support::cli::{commands_below, help_of, long_options, read_package_file, run};
use crate::support::play_files::plays_below;
use granary::cluster::event::EVENTS;
use granary::fuzz::LivenessGoal;
use granary::node::RULES;
use granary::play::parse_play;
use granary::session::{BUDGET, NoObserver, SHIPPED, Verdict, run_play};
use granary::tui::app::bindings::BINDINGS;
use granary::tui::frontends::printed_help::search_help;
use std::collections::BTreeSet;

const COLUMNS_MAX: usize = 80;
const SCREEN_LINES: usize = 24;

const VERBS: [&str; 20] = [
    "lesson",
    "challenge",
    "practice",
    "run",
    "wal",
    "find",
    "explain",
    "fuzz",
    "serve",
    "members",
    "new-run",
    "backup",
    "restore",
    "judge",
    "drive",
    "lessons",
    "grade",
    "plays",
    "completions",
    "man",
];

fn assert_fits(text: &str) {
    for line in text.lines() {
        assert!(line.chars().count() <= COLUMNS_MAX, "{line}");
    }
}

#[test]
fn the_short_help_fits_on_one_screen() {
    let ran = run(&["-h"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.lines().count() <= SCREEN_LINES, "{}", ran.out);
    assert_fits(&ran.out);
    for text in ["opens the window", "A play is a scenario", "--logs", "--nodes <N>", "--seed <N>"]
    {
        assert!(ran.out.contains(text), "{text}");
    }
    assert_eq!(ran.out.matches("\n  granary-tui ").count(), 2);
    for verb in VERBS {
        let of_verb = run(&[verb, "-h"]);
        assert_eq!(of_verb.code, 0);
        assert_fits(&of_verb.out);
        assert!(of_verb.out.lines().count() <= SCREEN_LINES);
    }
}

/// The commands that a top-level help lists, in order: those in rows of their own, and those named beside a heading.
fn grouped_commands(help: &str) -> Vec<&str> {
    let lists = help.split("\n\n").filter(|part| part.starts_with("Commands for "));
    let mut names = Vec::new();
    for line in lists.flat_map(str::lines) {
        match line.strip_prefix("  ") {
            Some(row) => names.extend(row.split(' ').next()),
            None => names.extend(line.split_once(": ").iter().flat_map(|(_, it)| it.split(", "))),
        }
    }
    names
}

/// The man page is made from the parser alone, so it has every command.
#[test]
fn every_command_is_in_one_group_with_teaching_first_and_server_processes_last() {
    let man = run(&["man"]).out.replace("\\-", "-");
    let titles = man.lines().filter_map(|line| line.strip_prefix(".SS \"granary-tui "));
    let mut all: Vec<_> =
        titles.map(|title| title.trim_end_matches('"')).filter(|it| !it.contains(' ')).collect();
    all.sort_unstable();
    assert!(VERBS.iter().all(|verb| all.contains(verb)), "{all:?}");
    for option in ["-h", "--help"] {
        let help = run(&[option]).out;
        let headings: Vec<_> = help.lines().filter(|it| it.starts_with("Commands for ")).collect();
        assert!(headings[0].contains("learning and teaching"), "{help}");
        assert!(headings[headings.len() - 1].contains("server processes"), "{help}");
        let mut listed = grouped_commands(&help);
        listed.sort_unstable();
        assert_eq!(listed, all, "{option}: see COMMAND_GROUPS");
    }
}

#[test]
fn every_option_of_the_window_is_in_one_group_with_teaching_first() {
    let man = run(&["man"]).out.replace("\\-", "-");
    let (window, _) = man.split_once(".SH COMMANDS").expect("the window comes first");
    let names = window.split("\\fB--").skip(1).filter_map(|rest| rest.split('\\').next());
    let mut all: Vec<_> = names.collect();
    all.sort_unstable();
    let mut listed = long_options(&[]);
    assert_eq!(listed[0], "logs");
    listed.sort_unstable();
    assert_eq!(listed, all, "see OPTION_GROUPS");
}

#[test]
fn a_word_of_the_glossary_is_defined_when_asked_for() {
    for question in ["what is a record", "What are records?", "what does record mean"] {
        let lines = search_help(question, 1000);
        assert_eq!(lines[..2], ["Answer", "  record"], "{question}");
        assert!(lines[2].contains("the inputs that a server process saves"), "{lines:#?}");
    }
    for (question, title) in [
        ("what is the window", "window"),
        ("what is a founder", "founder"),
        ("what is a mark", "moment, mark"),
        // These have fuller answers.
        ("what is a tick", "What is a tick?"),
        ("what is a milestone", "What is a milestone?"),
        ("what is the store", "What is the state machine, or store?"),
    ] {
        assert_eq!(search_help(question, 1000)[1].trim(), title, "{question}");
    }
}

#[test]
fn no_long_help_has_over_160_lines() {
    assert_eq!(run(&["help"]).out, run(&["--help"]).out);
    for command in commands_below(&[]).into_iter().chain([Vec::new()]) {
        let help = help_of(&command, "--help");
        assert!((5..=160).contains(&help.lines().count()), "{help}");
        assert_fits(&help);
    }
}

#[test]
fn a_misspelled_command_is_named() {
    for (line, command) in [
        ("rnu", "run"),
        ("rnu --json figure-7", "run"),
        ("lesons", "lessons"),
        ("server 1", "serve"),
    ] {
        let ran = run(&line.split(' ').collect::<Vec<_>>());
        assert!(
            ran.code == 2 && ran.err.contains(&format!("the command `{command}`?")),
            "{}",
            ran.err
        );
    }
}

#[test]
fn an_unsure_help_numbers_five_choices_and_prints_the_chosen_one() {
    let question = "can I get the marks of my class as a spreadsheet";
    let ran = run(&["help", question]);
    assert!(ran.code == 0 && ran.out.contains("such as -1"), "{}", ran.out);
    let choices: Vec<_> = ran.out.lines().filter(|line| line.starts_with("  -")).collect();
    assert_eq!(choices.len(), 5, "{}", ran.out);
    for choice in choices {
        let (number, title) = choice.trim().split_once("  ").expect("it is numbered");
        let text = run(&["help", question, number]).out;
        let heading = title.split(" (manual").next().unwrap_or(title);
        assert!(text.contains(heading) && !text.contains("such as -1"), "{text}");
        assert_fits(&text);
    }
    assert_eq!(run(&["help", question, "-6"]).out, ran.out);
    assert_eq!(run(&["help", "sourdough", "-1"]).code, 2);
}

#[test]
fn a_clear_question_gets_one_answer_and_the_titles_of_more() {
    let printed = run(&["help", "what is a term"]).out;
    assert!(printed.lines().count() <= SCREEN_LINES, "{printed}");
    let (answers, titles) = printed.split_once("See also\n").expect("there are more");
    let is_title = |line: &&str| line.starts_with("  ") && !line.starts_with("   ");
    assert_eq!(answers.lines().filter(is_title).count(), 1, "{printed}");
    assert!(titles.starts_with("  -1  "), "{printed}");
    assert!(run(&["help", "snapshot"]).out.contains("snapshot NODES"));
}

/// If this fails for something new, give it an answer in `assets/help-answers.txt`.
#[test]
fn every_command_and_option_is_found_by_what_it_does() {
    let mut wanted = BTreeSet::new();
    for command in commands_below(&[]).into_iter().chain([Vec::new()]) {
        let help = help_of(&command, "--help");
        wanted.insert((command.join(" "), help.lines().next().unwrap_or_default().to_owned()));
        for name in long_options(&command).iter().filter(|name| *name != "help") {
            let option = format!("--{name}");
            let is_own = |line: &str| {
                line.get(6..).and_then(|rest| rest.split([' ', '[']).next()) == Some(&option)
            };
            let mut lines = help.lines().skip_while(|line| !is_own(line));
            let beside = lines.next().and_then(|line| Some(line.trim().split_once("  ")?.1));
            let purpose = beside.or(lines.next()).and_then(|text| text.split(['[', '(']).next());
            wanted.insert((option, purpose.expect("it is described").trim().to_owned()));
        }
    }
    assert!(wanted.len() > 80, "{wanted:?}");
    for choice in ["", " -1", " -2", " -3"] {
        wanted.retain(|(name, purpose)| {
            !search_help(&format!("{purpose}{choice}"), 1000).concat().contains(name)
        });
    }
    assert!(wanted.is_empty(), "{wanted:?}");
}

#[test]
fn every_key_is_found_by_what_it_does() {
    let mut missed: Vec<_> =
        BINDINGS.iter().filter(|row| row.is_listed()).map(|row| row.sentence).collect();
    missed.retain(|purpose| !search_help(purpose, 1000).concat().contains(purpose));
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn help_lists_every_key() {
    let ran = run(&["help", "keys"]);
    assert_eq!(ran.code, 0);
    assert_fits(&ran.out);
    let flowing = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for row in BINDINGS.iter().filter(|row| row.is_listed()) {
        let line = format!("{} {}", row.shown(), row.sentence.trim());
        assert!(flowing.contains(&line), "no key {line}");
    }
}

#[test]
fn every_example_in_the_help_is_a_valid_command_line() {
    let help = run(&["--help"]).out;
    let examples: Vec<_> =
        help.lines().filter_map(|line| line.strip_prefix("  granary-tui")).collect();
    assert!(examples.len() >= 5, "{help}");
    for example in examples {
        let words = example.split("  ").next().unwrap_or_default();
        let words: Vec<_> = match words.split_once('"') {
            Some((front, quoted)) => {
                front.split_whitespace().chain([quoted.trim_end_matches('"')]).collect()
            }
            None => words.split_whitespace().collect(),
        };
        let ran = run(&words);
        let is_fine = ran.code == 0
            || ran.err.contains("not a terminal")
            || (words.contains(&"my.play") && ran.err.starts_with("my.play: there is no"))
            || (words.contains(&"s1.wal") && ran.err.starts_with("s1.wal: cannot be read"));
        assert!(is_fine, "{words:?}: {}", ran.err);
    }
}

#[test]
fn the_version_matches_the_package() {
    let ran = run(&["--version"]);
    assert_eq!(ran.code, 0);
    assert_eq!(ran.out, concat!("granary-tui ", env!("CARGO_PKG_VERSION"), "\n"));
}

#[test]
fn the_package_has_complete_metadata() {
    let manifest = read_package_file("Cargo.toml");
    for key in ["description", "license", "readme", "keywords", "categories", "rust-version"] {
        assert!(manifest.contains(&format!("\n{key} = ")), "{key}");
    }
}

#[test]
fn the_table_of_shipped_plays_matches_the_folder() {
    let mut files: Vec<_> = plays_below(&["assets/plays"])
        .iter()
        .filter(|path| path.with_file_name("").ends_with("plays"))
        .map(|path| path.file_stem().expect("a file has a name").display().to_string())
        .collect();
    files.sort();
    let mut table: Vec<_> = SHIPPED.iter().map(|play| play.name).collect();
    table.sort_unstable();
    assert_eq!(table, files);
    for play in SHIPPED {
        assert_eq!(play.text, read_package_file(&format!("assets/plays/{}.play", play.name)));
    }
}

#[test]
fn plays_lists_every_shipped_play_with_its_title_and_description() {
    let ran = run(&["plays"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert_fits(&ran.out);
    let flowing = ran.out.split_whitespace().collect::<Vec<_>>().join(" ");
    for shipped in SHIPPED {
        let play = parse_play(shipped.text).expect("a shipped play is a play");
        let (title, about) = (play.title.expect("a title"), play.about.expect("an about"));
        let entry = format!("{}: {title} {about}", shipped.name);
        assert!(flowing.contains(&entry), "{entry}");
    }
    for rule in RULES {
        assert!(flowing.contains(rule.word), "{}", rule.word);
    }
}

#[test]
fn the_language_and_every_shipped_play_can_be_printed() {
    let page = run(&["help", "language"]).out;
    for words in ["partition s1 s2 | s3 s4 s5", "set heartbeat 3", "one-vote-per-term", "inflight"]
    {
        assert!(page.contains(words), "{words}");
    }
    let play = run(&["plays", "figure-8"]).out;
    assert_eq!(play, include_str!("../../assets/plays/figure-8.play"));
}

/// No simulated server sends an implausible message. The other words appear in the plays on pre-vote, reads, leases, snapshots
/// and one rule.
const WITHOUT_EXAMPLE: [&str; 20] = [
    "round",
    "index",
    "KIND",
    "implausible",
    "precampaign",
    "prevote-granted",
    "prevote-denied",
    "prevote-counted",
    "prevote-withheld",
    "prevote-ignored",
    "request-ignored",
    "snapshot-sent",
    "installed",
    "snapshot-ignored",
    "stranger-ignored",
    "promise-kept",
    "read-index-sent",
    "read-index-refused",
    "read-index-ignored",
    "increment-failed",
];

#[test]
fn every_word_of_the_language_has_an_example_that_runs() {
    let page = run(&["help", "language"]).out;
    let entries = page.split("\n  ").filter(|part| !part.starts_with(' '));
    let words: Vec<_> = entries.skip(1).filter_map(|part| part.split(['\n', ' ']).next()).collect();
    assert!(words.len() > 200, "{words:?}");
    let tables = EVENTS.iter().map(|row| row.word).chain(RULES.iter().map(|row| row.word));
    for word in tables {
        assert!(words.contains(&word), "{word}");
    }
    let mut without = Vec::new();
    let (mut word, mut example) = ("", None::<String>);
    for line in page.lines().chain(["", "  end"]) {
        if let Some(begun) = line.strip_prefix("    Example: ") {
            example = Some(begun.to_owned());
        } else if let (Some(more), Some(example)) =
            (line.strip_prefix("             "), &mut example)
        {
            example.extend(["\n", more]);
        } else if let Some(example) = example.take() {
            assert_example_works(&example);
            word = "";
        }
        if let Some(usage) = line.strip_prefix("  ").filter(|line| !line.starts_with(' ')) {
            if !word.is_empty() && usage.split(' ').next() != Some(word) {
                without.push(word);
            }
            word = usage.split(' ').next().unwrap_or_default();
        }
    }
    assert_eq!(without, WITHOUT_EXAMPLE);
}

/// Asserts that an example, a command line or a play, ends as expected.
fn assert_example_works(example: &str) {
    if let Some(words) = example.strip_prefix("granary-tui ") {
        let ran = run(&words.split(' ').collect::<Vec<_>>());
        // A liveness rule's play fails, because it waits for progress that never comes.
        let rule = RULES.iter().find(|rule| words.ends_with(&format!("/{}", rule.word)));
        let waits = rule.is_some_and(|rule| LivenessGoal::named(rule.protects).is_some());
        assert_eq!(ran.code, i32::from(waits), "{example}: {}{}", ran.out, ran.err);
        return;
    }
    let play = parse_play(example).unwrap_or_else(|mistake| panic!("{example}: {mistake}"));
    let (_, verdict) = run_play(&play, BUDGET, &mut NoObserver);
    assert_eq!(verdict, Verdict::Held, "{example}");
}

#[test]
fn help_describes_a_command_below_another() {
    let help = run(&["help", "members", "add"]).out;
    assert!(help.contains("Usage: granary-tui members add [OPTIONS] <N> <HOST:PORT>"), "{help}");
}

#[test]
fn help_answers_a_question_in_one_argument_or_several() {
    let ran = run(&["help", "split", "brain"]);
    assert_eq!((ran.code, &ran.out), (0, &run(&["help", "split brain"]).out));
    assert!(ran.out.contains("Can there be two leaders?"), "{}", ran.out);
    assert!(ran.out.contains("See it: granary-tui minority-leader"), "{}", ran.out);
    assert!(ran.out.lines().all(|line| line.chars().count() <= COLUMNS_MAX), "{}", ran.out);
    assert!(run(&["help", "quorum"]).out.contains("More than half of all voting servers"));
    assert!(run(&["help", "figure", "7"]).out.contains("granary-tui figure-7"));
    let ran = run(&["help", "sourdough"]);
    assert!(ran.code == 2 && ran.err.contains("learn, window"), "{}", ran.err);
}

#[test]
fn an_option_is_found_by_its_name() {
    for (line, title) in [
        ("help --nodes", "number of servers"),
        ("help how do I use --nodes", "number of servers"),
        ("help how do I use --ascii", "garbled"),
        ("help what is `--last`?", "where I left off"),
        ("help what does --nodes=3 do in fuzz", "fuzzer"),
        ("help backup --from", "back up"),
        ("help --moved", "move a real server"),
        ("help --json", "output for a program"),
    ] {
        let ran = run(&line.split(' ').collect::<Vec<_>>());
        let first = ran.out.lines().nth(1).unwrap_or_default();
        assert!(first.contains(title), "{line}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn the_help_option_after_a_topic_is_no_question() {
    for option in ["-h", "--help"] {
        let help = run(&["help", "run", option]).out;
        assert!(help.contains("Usage: granary-tui help"), "{help}");
    }
}
