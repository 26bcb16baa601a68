//! The list of plays that come with the program, help on demand, and completions for shells.
//!
//! All come from tables that others have too. Read [`super::manual`] for the longest page.

use super::output::Output;
use super::topics::{self, TOPICS};
use super::{FINE, completions, language, lessons, options, sources};
use anyhow::{Result, anyhow, bail};
use clap_complete::Shell;
use granary::node::RULES;
use granary::play::parse_play;
use granary::simulation::{CHALLENGES, LESSONS, SHIPPED};
use granary::text::visible;
use std::ffi::OsStr;

/// How wide pages and help are at most, in columns.
pub const HELP_COLUMNS: usize = 80;
/// How far a paragraph stands in.
const INDENT: &str = "    ";

/// Prints every shipped play: its name, its title and what it is about.
pub fn list_plays() -> Result<u8> {
    let mut out = Output::for_reading();
    for shipped in LESSONS.iter().chain(CHALLENGES).chain(SHIPPED) {
        let play = parse_play(shipped.text)
            .map_err(|mistake| anyhow!("the built-in play {}:{mistake}", shipped.name))?;
        let title = play.title.unwrap_or_default();
        out.line(&format!("{}: {title}", shipped.name));
        paragraph(&visible(&play.about.unwrap_or_default()), &mut out);
    }
    out.line("rules/RULE: What a rule is for");
    let rules: Vec<_> = RULES.iter().map(|rule| rule.word).collect();
    let about = format!(
        "For every rule of the rulebook a play in which it is switched off; `run --mended rules/RULE` plays the same \
         with the rule on. The rules: {}.",
        rules.join(", ")
    );
    paragraph(&about, &mut out);
    out.flush();
    Ok(FINE)
}

/// Prints the text of a shipped play, as a beginning for one's own.
pub fn print_play(name: &OsStr) -> Result<u8> {
    Output::for_reading().pages(&sources::shipped(name)?);
    Ok(FINE)
}

/// Prints a page of the manual, or the help of a command, of the language, or of the whole program.
pub fn print_help(topic: Option<&str>) -> Result<u8> {
    let mut program = options::command();
    program.build();
    let text = match topic {
        None => program.render_long_help().to_string(),
        Some("language") => language::language(),
        Some("lecture") => return lessons::guide(lessons::PLAN),
        Some(topic) => match (topics::page(topic), program.find_subcommand_mut(topic)) {
            (Some(page), _) => page,
            (None, Some(verb)) => verb.render_long_help().to_string(),
            (None, None) => {
                let verbs = program.get_subcommands().map(clap::Command::get_name);
                let verbs = verbs.filter(|verb| *verb != "help");
                let pages = TOPICS.iter().map(|(name, _)| *name);
                let known: Vec<_> = pages.chain(["language"]).chain(verbs).collect();
                bail!("there is no help on `{}`, but on {}", visible(topic), known.join(", "));
            }
        },
    };
    Output::for_reading().pages(text.as_bytes());
    Ok(FINE)
}

fn paragraph(text: &str, out: &mut Output) {
    for line in wrapped(text, HELP_COLUMNS - INDENT.len()) {
        out.line(&format!("{INDENT}{line}"));
    }
}

pub fn print_completions(shell: Shell) -> u8 {
    Output::open().pages(completions::script(shell).as_bytes());
    FINE
}

/// A paragraph in lines of at most so many characters, as long as no word is longer.
pub fn wrapped(text: &str, columns: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= columns => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}
