//! The manual's topics, tables of contents and links, and the output that its guides quote.

use crate::cli::readme::{assert_block, code_in};
use crate::support::cli::{Folder, read_package_file, run};
use granary::tui::features::help::search::manual::{Block, PAGES, blocks};
use std::path::Path;

/// A page with more lines than this has a table of contents.
const SHORT_PAGE_LINES: usize = 80;

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-'));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

#[test]
fn a_long_page_lists_its_headings_in_markdown_and_in_print() {
    for (page, markdown) in PAGES.iter().filter(|(_, it)| it.lines().count() > SHORT_PAGE_LINES) {
        let headings: Vec<_> = markdown.lines().filter_map(|it| it.strip_prefix("## ")).collect();
        let links: Vec<_> =
            headings.iter().map(|it| format!("- [{it}](#{})\n", anchor(it))).collect();
        assert_block(page, "contents", &links.concat());
        let printed = format!("\n\nOn this page:\n  {}\n\n", headings.join("\n  "));
        assert!(run(&["help", page]).out.contains(&printed), "{page}");
    }
}

#[test]
fn every_link_leads_to_a_file_and_a_heading() {
    let pages = PAGES.iter().map(|(page, _)| format!("assets/manual/{page}.md"));
    for file in pages.chain(["README.md".to_owned()]) {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join(&file);
        for rest in read_package_file(&file).split("](").skip(1) {
            let (link, _) = rest.split_once(')').expect("a link ends");
            if link.starts_with("https://") {
                continue;
            }
            let (path, wanted) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() { source.clone() } else { source.with_file_name(path) };
            assert!(target.exists(), "{file}: {link}");
            if !wanted.is_empty() {
                let markdown = std::fs::read_to_string(target).expect("it is a page");
                let is_wanted =
                    |block: &Block| matches!(block, Block::Heading(it) if anchor(it) == wanted);
                assert!(blocks(&markdown).iter().any(is_wanted), "{file}: {link}");
            }
        }
    }
}

#[test]
fn a_link_is_printed_with_the_way_to_its_target() {
    let text_of = |markdown: &str| match blocks(&format!("{markdown}\n\n## A full disk")).remove(0)
    {
        Block::Paragraph { text, .. } => text,
        Block::Table(rows) => rows[0].join(" / "),
        other => panic!("{other:?}"),
    };
    for (markdown, printed) in [
        ("See [plays](testing.md).", "See plays (`granary-tui help testing`)."),
        ("[fail](commands.md#exit-codes)", "fail (\"Exit codes\" in `granary-tui help commands`)"),
        ("[glossary](commands.md#glossary)", "glossary (`granary-tui help commands`)"),
        ("[s1] is [full](#a-full-disk)", "[s1] is full (see \"A full disk\")"),
        ("[paper](https://raft.github.io)", "paper (https://raft.github.io)"),
        ("[src/lib.rs](../../src/lib.rs)", "src/lib.rs"),
        ("[It](teach.md) is `granary-tui help teach`", "It is `granary-tui help teach`"),
        ("| [a](teach.md) | b |", "a / b (`granary-tui help teach`)"),
    ] {
        assert_eq!(text_of(markdown), printed);
    }
    for topic in ["commands", "glossary"] {
        let printed = run(&["help", topic]).out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(printed.contains("scenario (`granary-tui help testing`)"), "{printed}");
    }
}

/// An unknown topic is searched for, which may succeed too. So this checks what is printed.
#[test]
fn every_released_topic_prints_its_own_page() {
    for (topic, beginning) in [
        ("learn", "LEARN"),
        ("window", "THE WINDOW"),
        ("testing", "TESTING"),
        ("search", "SEARCH"),
        ("your-raft", "YOUR OWN RAFT"),
        ("servers", "SERVER PROCESSES"),
        ("commands", "COMMANDS"),
        ("formats", "FORMATS"),
        ("inside", "HOW IT IS BUILT"),
        ("upgrading", "UPGRADING"),
        ("language", "A play is a text"),
        ("keys", "Keys:"),
        ("json", "JSON lines: with `run"),
        ("faults", "What happens in the"),
        ("lecture", "A lecture of 45"),
    ] {
        let ran = run(&["help", topic]);
        assert!(ran.code == 0 && ran.out.starts_with(beginning), "{topic}: {}", ran.out);
    }
    let commands = "help,lessons,plays,run,serve,members,members add,members remove,members lead,\
        backup,restore,new-run,completions,man,wal,explain,find,grade,judge,drive,fuzz";
    for command in commands.split(',') {
        let ran = run(&["help", command]);
        assert!(
            ran.code == 0 && ran.out.contains(&format!("Usage: granary-tui {command}")),
            "{command}"
        );
    }
}

/// The lines of the first code block below a heading.
pub fn example(heading: &str) -> Vec<&'static str> {
    let mut all = PAGES.iter().flat_map(|(_, markdown)| blocks(markdown));
    all.find(|block| matches!(block, Block::Heading(it) if *it == heading));
    match all.find(|block| matches!(block, Block::Code(_) | Block::Heading(_))) {
        Some(Block::Code(lines)) => lines,
        _ => panic!("there is no example below {heading:?}"),
    }
}

#[test]
fn the_commands_print_what_the_guides_quote() {
    let demonstration = code_in("assets/manual/teach.md", "demonstration");
    let folder = Folder::with(&[("demo.play", demonstration.as_bytes())]);
    let logs = "1 1 2 / 1 1 / 1";
    for (heading, ran) in [
        ("Enter the logs from your homework or exam", run(&["explain", logs])),
        ("See how a leader repairs your logs", run(&["explain", logs, "--leader", "s1"])),
        (
            "Print a worksheet and its answer key",
            run(&["lessons", "--guide", &folder.path_string("demo.play")]),
        ),
    ] {
        for line in example(heading) {
            assert!(ran.out.contains(line), "{line}: {}{}", ran.out, ran.err);
        }
    }
}
