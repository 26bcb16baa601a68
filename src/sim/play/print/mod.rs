//! Play printer: the canonical text of every action, statement, condition and setup, which parses back to the same value.
//!
//! The inverse is `super::parse`.

mod condition;
mod words;

pub use condition::condition_text;
pub(super) use condition::{event_text, expected_text, field_value_text};
pub(crate) use words::with_raw_characters;
pub use words::{bindings_text, link_text, nodes_text, quoted, traffic_text, value_text};

use super::log_literal::EntryKind;
use super::settings::non_default_settings;
use super::statement::{Instruction, Play, Statement};
use super::verbs::instruction_text;
use crate::raft::ids::{Index, NodeId};
use crate::raft::log::RaftLog;
use crate::raft::node::{Behaviour, Role};
use crate::sim::cluster::action::Action;
use crate::sim::cluster::settings::{Preset, Setup};
use crate::sim::exam::GivenCommand;
pub(super) use words::{node_list_text, range_text, value_text_quoted_if};

/// The prefix of `about` in a play written by `fuzz`.
pub(crate) const FOUND_BY_FUZZ: &str = "Found by `granary-tui fuzz`.";

/// A whole play, one statement per line.
pub fn play_text(play: &Play) -> String {
    let mut text = header_text(play.title.as_deref(), play.about.as_deref(), &play.setup);
    for statement in &play.statements {
        text.push_str(&statement_text(statement));
        text.push('\n');
    }
    text
}

/// A header: the size, the seed, and everything that differs from the default, one per line.
pub fn header_text(title: Option<&str>, about: Option<&str>, setup: &Setup) -> String {
    // A play from `fuzz` always needs a `behaviour` line, because the parser would otherwise assume behaviour 1.
    let is_from_fuzz = about.is_some_and(|about| about.starts_with(FOUND_BY_FUZZ));
    let has_behaviour_line = is_from_fuzz || setup.rules.behaviour() != Behaviour::LATEST;
    format_header(title, about, setup, has_behaviour_line)
}

/// Returns the header of a saved run. It always has a `behaviour` line, so that later releases replay the run in the
/// same way.
pub(crate) fn saved_header(title: Option<&str>, about: Option<&str>, setup: &Setup) -> String {
    let has_behaviour_line = true;
    format_header(title, about, setup, has_behaviour_line)
}

fn format_header(
    title: Option<&str>,
    about: Option<&str>,
    setup: &Setup,
    has_behaviour_line: bool,
) -> String {
    let mut lines = Vec::new();
    if let Some(title) = title {
        lines.push(format!("title {}", quoted(title)));
    }
    if let Some(about) = about {
        lines.push(format!("about {}", quoted(about)));
    }
    lines.push(format!("cluster {}", setup.nodes));
    lines.push(format!("seed {}", setup.seed));
    lines.extend(optional_header_lines(setup, has_behaviour_line));
    lines.join("\n") + "\n"
}

/// The fewest header lines that describe a setup.
pub(crate) fn minimal_header_lines(setup: &Setup) -> Vec<String> {
    let default = Setup::default();
    let mut lines = Vec::new();
    if setup.nodes != default.nodes {
        lines.push(format!("cluster {}", setup.nodes));
    }
    if setup.seed != default.seed {
        lines.push(format!("seed {}", setup.seed));
    }
    let has_behaviour_line = setup.rules.behaviour() != Behaviour::LATEST;
    lines.extend(optional_header_lines(setup, has_behaviour_line));
    lines
}

/// The lines after `cluster` and `seed`.
fn optional_header_lines(setup: &Setup, has_behaviour_line: bool) -> Vec<String> {
    let mut lines = Vec::new();
    if has_behaviour_line {
        lines.push(format!("behaviour {}", setup.rules.behaviour()));
    }
    for setting in non_default_settings(setup) {
        lines.push(format!("set {setting}"));
    }
    for rule in setup.rules.off() {
        lines.push(format!("break {rule}"));
    }
    if !setup.presets.is_empty() {
        for node in (1..=setup.nodes).map(NodeId) {
            match setup.presets.iter().find(|preset| preset.node == node) {
                Some(preset) => lines.push(preset_text(preset, setup.preset_role(node))),
                // Without a line, the node would start in the highest term of the others.
                None => lines.push(format!("preset {node} term=0")),
            }
        }
    }
    lines
}

fn preset_text(preset: &Preset, role: Role) -> String {
    let mut parts = vec![format!("preset {} term={}", preset.node, preset.term)];
    if let Some(vote) = preset.vote {
        parts.push(format!("vote={vote}"));
    }
    if preset.log.last_index() > Index::ZERO {
        parts.push(format!("log={}", preset_log_text(&preset.log)));
    }
    if preset.commit_index > Index::ZERO {
        parts.push(format!("commit={}", preset.commit_index));
    }
    match role {
        Role::Leader => parts.push("role=leader".to_owned()),
        Role::Candidate => parts.push("role=candidate".to_owned()),
        _ => {}
    }
    parts.join(" ")
}

/// Formats a preset's log, such as `[1 1:x=3 2n]`. Generated placeholder commands are omitted.
fn preset_log_text(log: &RaftLog) -> String {
    let mut words = Vec::new();
    for entry in log.iter() {
        let suffix = EntryKind::from_payload(entry.payload).suffix();
        let command = GivenCommand::of(entry)
            .and_then(|it| it.in_play())
            .map(|command| format!(":{command}"))
            .unwrap_or_default();
        words.push(format!("{}{suffix}{command}", entry.term));
    }
    format!("[{}]", words.join(" "))
}

pub fn statement_text(statement: &Statement) -> String {
    instruction_text(&statement.what)
}

pub fn action_text(action: &Action) -> String {
    instruction_text(&Instruction::act(action.clone()))
}
