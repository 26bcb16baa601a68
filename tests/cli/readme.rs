//! README and manual: their keys, command lines and plays are checked against the program.

use crate::support::cli::{Folder, read_package_file, run, run_with};
use crate::support::golden::difference;
use crate::support::play_files::manual_topics;
use crate::support::window::TestWindow;
use granary::session::{CHALLENGES, LESSONS};
use granary::tui::features::help::key_list::{HelpLine, help};
use granary::tui::features::help::legend::LEGEND_TITLE;
use std::path::Path;
use std::sync::Mutex;

/// A page of the manual.
fn manual(page: &str) -> String {
    format!("assets/manual/{page}.md")
}

/// Splits a page at a block's marks: what is before, inside and after it.
fn around<'a>(page: &'a str, name: &str) -> [&'a str; 3] {
    let (begin, end) = (format!("<!-- {name} -->\n"), format!("<!-- /{name} -->"));
    let start = page.find(&begin).unwrap_or_else(|| panic!("no block {name}")) + begin.len();
    let length = page[start..].find(&end).unwrap_or_else(|| panic!("block {name} has no end"));
    [&page[..start], &page[start..start + length], &page[start + length..]]
}

/// Code between a block's marks.
pub fn code_in(file: &str, name: &str) -> String {
    let page = read_package_file(file);
    let [_, inside, _] = around(&page, name);
    let code = inside.strip_prefix("```text\n").and_then(|code| code.strip_suffix("```\n"));
    code.expect("the block is one piece of code").to_owned()
}

/// Asserts that a block of a manual page is as expected. With `GOLDEN=write`, rewrites it instead.
pub fn assert_block(page: &str, name: &str, expected: &str) {
    // Tests of one page may run at the same time, and each writes the whole file.
    static WRITING: Mutex<()> = Mutex::new(());
    let _alone = WRITING.lock();
    let text = read_package_file(&manual(page));
    let [before, _, after] = around(&text, name);
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(manual(page));
    if let Some(difference) = difference(&path, &[before, expected, after].concat()) {
        panic!("{difference}");
    }
}

/// Text in a cell of a table.
fn cell(text: &str) -> String {
    text.replace('|', "\\|")
}

fn code(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!("`{}`", cell(text)) }
}

#[test]
fn the_manuals_sign_table_matches_the_legend() {
    let window = TestWindow::of(5);
    let lines = help(&window.app.view()).into_iter().map(|row| row.line);
    let mut expected = vec!["| you see | it means |".to_owned(), "|---|---|".to_owned()];
    for line in lines.skip_while(|line| *line != HelpLine::Group(LEGEND_TITLE.to_owned())) {
        if let HelpLine::Key { keys, about, .. } = line {
            expected.push(format!("| {} | {} |", code(&keys), cell(&about)));
        }
    }
    assert_block("reference", "signs", &(expected.join("\n") + "\n"));
}

#[test]
fn the_manual_counts_the_lessons_and_each_ends_with_what_to_remember() {
    for lesson in LESSONS {
        let play = lesson.play().expect("a lesson is a play");
        let last = play.statements.iter().rev().find_map(|line| line.what.words());
        assert!(last.is_some_and(|words| words.starts_with("To remember: ")), "{}", lesson.name);
    }
    let page = read_package_file(&manual("learn")).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(page.contains("Press **`L`** in the window: 24 lessons") && LESSONS.len() == 24);
    assert!(page.contains("are fourteen challenges") && CHALLENGES.len() == 14);
}

#[test]
fn the_manuals_find_example_matches_the_real_output() {
    let found = run(&["find", "leaders >= 2"]).out;
    let line = "$ granary-tui find 'leaders >= 2'";
    assert_block("search", "find", &format!("```text\n{line}\n{found}```\n"));
}

#[test]
fn the_manuals_replay_command_works() {
    let page = read_package_file(&manual("window"));
    let line = page.lines().find_map(|line| line.strip_prefix("granary-tui --do '"));
    let statements =
        line.and_then(|line| line.strip_suffix('\'')).expect("the manual shows such a line");
    let ran = run(&["--do", statements, "--print", "--at", "asked"]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
}

#[test]
fn the_manuals_state_example_matches_the_real_output() {
    let words = ["run", "--quiet", "--state", "late-append"];
    let shown = format!("```text\n$ granary-tui {}\n{}```\n", words.join(" "), run(&words).out);
    assert_block("testing", "run", &shown);
}

#[test]
fn the_play_in_the_manual_passes() {
    let in_manual = code_in(&manual("testing"), "play");
    assert!(in_manual.lines().count() >= 5, "{in_manual}");
    let ran = run_with(&["run", "--strict", "-"], in_manual.as_bytes());
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
}

#[test]
fn the_exercise_in_the_manual_can_be_handed_out() {
    let exercise = code_in(&manual("teach"), "exercise");
    let folder = Folder::with(&[("exercise.play", exercise.as_bytes())]);
    let ran = run(&["plays", "--hand-out", &folder.path_string("exercise.play")]);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    assert!(ran.out.contains("\ngoal ") && !ran.out.contains("solve"), "{}", ran.out);
}

#[test]
fn every_page_is_printed_as_plain_text() {
    for topic in manual_topics() {
        let page = run(&["help", topic]);
        assert_eq!((page.code, page.err.as_str()), (0, ""), "{topic}");
        let text = page.out.split_whitespace().collect::<Vec<_>>().join(" ");
        for mark in ["**", "](", "<!--", "```", "|--", "<picture"] {
            assert!(!text.contains(mark), "{topic}: {mark}");
        }
        // The page's last word shows that nothing was cut off.
        let source = read_package_file(&manual(topic));
        let last = source.lines().rfind(|line| line.starts_with(|c: char| c.is_alphabetic()));
        let word = last.and_then(|line| line.split(' ').next_back()).expect("a page has words");
        assert!(text.contains(word.trim_matches('`')), "{topic}: {word}");
        let prose = page.out.lines().filter(|line| !line.starts_with("    "));
        prose.for_each(|line| assert!(line.chars().count() <= 80, "{topic}: {line}"));
    }
}

#[test]
fn every_play_that_the_manual_opens_exists() {
    let page = read_package_file(&manual("window"));
    let opened = page.split("`granary-tui ").skip(1).filter_map(|line| line.split('`').next());
    let plays: Vec<_> = opened.filter(|word| word.contains('/') || word.ends_with("-7")).collect();
    assert!(plays.len() >= 2, "{plays:?}");
    for play in plays {
        assert_eq!(run(&["--print", play]).code, 0, "{play}");
    }
}

#[test]
fn ci_runs_the_test_command_that_the_readme_gives() {
    let (readme, script) = (read_package_file("README.md"), read_package_file(".ci/run"));
    assert!(readme.lines().any(|line| line == "cargo run"));
    assert!(readme.lines().any(|line| line == "cargo test --release"));
    assert!(
        script.lines().any(|line| line.trim() == "as_on_a_desktop cargo test --release --locked")
    );
}

/// The lines of a page's code blocks that a reader might paste into a shell: all but plays and the output in transcripts.
fn pasteable_lines(page: &str) -> Vec<&str> {
    let mut pasteable = Vec::new();
    let mut lines = page.lines();
    let mut is_play = false;
    // Bounded: each round takes a line.
    while let Some(line) = lines.next() {
        if line.trim_start().starts_with("```") {
            let mut block: Vec<_> =
                lines.by_ref().take_while(|line| line.trim() != "```").collect();
            let is_transcript = block.first().is_some_and(|line| line.starts_with("$ "));
            if is_transcript {
                block.retain(|line| line.starts_with("$ "));
            }
            if !is_play {
                pasteable.extend(block);
            }
        }
        is_play = line == "<!-- play -->";
    }
    pasteable
}

/// Whether a word of the line begins with `#`. The index of an entry, such as `#2`, does not count.
fn has_comment(line: &str) -> bool {
    let mut after_hashes = line.split_whitespace().filter_map(|word| word.strip_prefix('#'));
    after_hashes.any(|rest| !rest.starts_with(|c: char| c.is_ascii_digit()))
}

#[test]
fn comments_are_found_in_commands_but_not_in_plays_or_output() {
    let page = "\
# A heading
<!-- play -->
```text
cluster 3 # in a play
```
```text
$ granary-tui find leader # after a prompt
# in the output
```
```text
# on its own line
cargo test #after a command
open granary.html#judge
n2 confirms #2
```
";
    let mut lines = pasteable_lines(page);
    lines.retain(|line| has_comment(line));
    let expected = [
        "$ granary-tui find leader # after a prompt",
        "# on its own line",
        "cargo test #after a command",
    ];
    assert_eq!(lines, expected);
}

/// Interactive zsh, the default shell on macOS, passes `#` and the words after it to the command as arguments.
#[test]
fn no_shell_command_has_a_comment() {
    let mut files = vec!["README.md".to_owned(), "tests/tla/README.md".to_owned()];
    files.extend(manual_topics().into_iter().map(manual));
    for file in files {
        let page = read_package_file(&file);
        for line in pasteable_lines(&page) {
            assert!(!has_comment(line), "{file}: move the comment into the text: {line}");
        }
    }
}

#[test]
fn the_first_minute_goes_as_the_manual_says() {
    let page =
        read_package_file(&manual("window")).split_whitespace().collect::<Vec<_>>().join(" ");
    for told in [
        "At tick 12 the timer of s2 runs out",
        "At tick 14 it leads term 1",
        "two disks of five",
        "entry 3 gets no",
        "commits a different entry 3",
    ] {
        assert!(
            page.contains(told),
            "the manual no longer says {told:?}: change the play below too"
        );
    }
    let minute = "\
tick 11
expect all role=follower
tick
expect s2 role=candidate
tick 2
expect leader s2
expect s2 term=1
tick 3
submit set x 5 as write
expect leader log=[1n 1]
until write = ok max 9
partition s1 s2 | s3 s4 s5
submit set x 6 as lost
tick
expect s2 role=leader len=3 commit=2
expect s1 len=3 commit=2
until leader term=2 max 25
until leader commit=3 max 5
expect s2 role=leader term=1
heal
until s2 role=follower term=2 max 10
expect lost = unknown
until all commit=3 max 20
expect same log
crash s3
expect s3 role=down len=3
until leader max 20
restart s3
until s3 role=follower commit=4 max 20
";
    let ran = run_with(&["run", "-"], minute.as_bytes());
    assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
}
