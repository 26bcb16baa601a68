//! Header parser: title, size, seed, settings and presets in any order, and the consistency checks between them.

use super::cursor::Cursor;
use super::expand::{lowercased, substitute_counter};
use super::expected::{Expected, Vocabulary};
use super::outline::{Outline, OutlineItem, TokenSpan, is_keyword};
use super::scope::Scope;
use crate::raft::ids::{Index, NODES_MAX, NodeId};
use crate::raft::node::{Behaviour, Role};
use crate::raft::text::starts_with_words;
use crate::sim::cluster::bounds::check_timers;
use crate::sim::cluster::settings::Setup;
use crate::sim::exam::GivenCommand;
use crate::sim::play::log_literal::{EntryKind, EntryRun};
use crate::sim::play::names::NamesInUse;
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::presets::{PresetField, PresetLine, PresetVote, apply_presets};
use crate::sim::play::print::FOUND_BY_FUZZ;
use crate::sim::play::settings::read_in_header;
use crate::sim::play::statement::{COMPARED_MAX, SourcePosition};
use crate::sim::play::token::{Symbol, Token};
use crate::sim::play::verbs::clients::need_preset_command;
use crate::sim::play::verbs::{Form, verb_named, verbs};
use std::collections::{BTreeMap, BTreeSet};

/// The header parsed so far.
#[derive(Debug, Default)]
pub struct HeaderDraft {
    pub(super) title: Option<String>,
    pub(super) about: Option<String>,
    pub setup: Setup,
    presets: Vec<PresetLine>,
    /// For each setting in the header, the position of its value.
    setting_positions: BTreeMap<&'static str, SourcePosition>,
    /// The once-only verbs seen so far.
    verbs_seen: BTreeSet<&'static str>,
}

/// The verbs that may appear more than once in a header.
const REPEATABLE_VERBS: [&str; 3] = ["set", "preset", "break"];

/// Parses the header from the leading items, and returns it with the remaining items.
pub(super) fn read_header<'i>(
    tokens: &[Token<'_>],
    outline: &'i Outline,
    defaults: &Setup,
) -> Result<(HeaderDraft, &'i [OutlineItem]), ParseError> {
    let mut lines = Vec::new();
    for item in &outline.items {
        match item {
            OutlineItem::Simple(span) if is_header_line(tokens, span) => lines.push(span),
            _ => break,
        }
    }
    let body = &outline.items[lines.len()..];
    let nodes = find_cluster_size(tokens, &lines).unwrap_or(defaults.nodes);
    let scope = Scope::new(nodes, NamesInUse::default());
    let mut draft = HeaderDraft { setup: defaults.clone(), ..HeaderDraft::default() };
    for span in lines {
        read_line(tokens, span, &scope, &mut draft)?;
    }
    // Check consistency only for a complete header. If an error cut it short, an unread line might resolve a
    // contradiction.
    let is_header_complete = outline.is_complete() || !body.is_empty();
    if is_header_complete {
        draft.check_heartbeat()?;
        draft.apply_presets()?;
    }
    Ok((draft, body))
}

fn is_header_line(tokens: &[Token<'_>], span: &TokenSpan) -> bool {
    let first = &tokens[span.tokens.start];
    verbs().any(|verb| verb.is_header() && is_keyword(first, verb.word))
}

/// The cluster size, looked up in advance so that presets may precede the `cluster` line.
fn find_cluster_size(tokens: &[Token<'_>], lines: &[&TokenSpan]) -> Option<u64> {
    let span = lines.iter().find(|span| is_keyword(&tokens[span.tokens.start], "cluster"))?;
    let scope = Scope::new(NODES_MAX, NamesInUse::default());
    let mut cursor = Cursor::new(&tokens[span.tokens.clone()], span.end, &scope);
    cursor.advance();
    cursor.need_number(1..=NODES_MAX).ok()
}

fn read_line(
    tokens: &[Token<'_>],
    span: &TokenSpan,
    scope: &Scope,
    draft: &mut HeaderDraft,
) -> Result<(), ParseError> {
    let tokens = substitute_counter(&tokens[span.tokens.clone()], None)?;
    let keywords = lowercased(&tokens);
    let mut cursor = Cursor::new(&tokens, span.end, scope).with_keywords(&keywords);
    cursor.add_expected(Expected::AnyOf(Vocabulary::HEADER_VERB));
    let verb = cursor.peek_word().and_then(verb_named).ok_or_else(|| cursor.unexpected())?;
    let (Form::Header(read) | Form::HeaderOrAction(read, _)) = &verb.form else {
        return Err(cursor.unexpected());
    };
    if draft.verbs_seen.contains(verb.word) {
        let message = format!("`{}` appears twice in the header", verb.word);
        return Err(ParseError::custom(cursor.position(), message));
    }
    if !REPEATABLE_VERBS.contains(&verb.word) {
        draft.verbs_seen.insert(verb.word);
    }
    cursor.advance();
    read(&mut cursor, draft)?;
    cursor.need_end()
}

pub fn read_title(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    let text = cursor.need_quoted("a title in double quotes")?;
    draft.title = Some(text.to_owned());
    Ok(())
}

pub fn read_about(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    let text = cursor.need_quoted("a paragraph in double quotes")?;
    draft.about = Some(text.to_owned());
    Ok(())
}

pub fn read_cluster(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    draft.setup.nodes = cursor.need_number(1..=NODES_MAX)?;
    Ok(())
}

pub fn read_seed(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    draft.setup.seed = cursor.need_number(0..=u64::MAX)?;
    Ok(())
}

pub(in crate::sim::play) fn read_behaviour(
    cursor: &mut Cursor<'_>,
    draft: &mut HeaderDraft,
) -> Result<(), ParseError> {
    draft.setup.rules = draft.setup.rules.with_behaviour(need_behaviour(cursor)?);
    Ok(())
}

pub(in crate::sim::play) fn need_behaviour(
    cursor: &mut Cursor<'_>,
) -> Result<Behaviour, ParseError> {
    let position = cursor.position();
    let number = cursor.need_count()?;
    Behaviour::numbered(number).ok_or_else(|| {
        let latest = Behaviour::LATEST;
        let message =
            format!("behaviour {number} needs a newer granary-tui: this one knows 1 to {latest}");
        ParseError::custom(position, message)
    })
}

pub fn read_set(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    let position = cursor.position();
    if let Some(word) = cursor.peek_word()
        && draft.setting_positions.contains_key(word)
    {
        let message = format!("`set {word}` appears twice in the header");
        return Err(ParseError::custom(position, message));
    }
    let value_position = cursor.peek(1).map_or(position, |token| token.place);
    let row = read_in_header(cursor, &mut draft.setup)?;
    draft.setting_positions.insert(row.word, value_position);
    Ok(())
}

pub fn read_preset(cursor: &mut Cursor<'_>, draft: &mut HeaderDraft) -> Result<(), ParseError> {
    let mut line = PresetLine {
        position: cursor.first_position(),
        nodes: need_preset_nodes(cursor)?,
        term: None,
        vote: None,
        log: None,
        commit: None,
        role: None,
        commands: Vec::new(),
    };
    while !cursor.is_at_end() {
        read_preset_field(cursor, &mut line)?;
    }
    // Another field could follow: record that for completion, and for the error below.
    for (word, _) in PresetField::ALL {
        cursor.add_expected(Expected::Word(word));
    }
    if line.is_empty() {
        return Err(cursor.unexpected());
    }
    draft.presets.push(line);
    Ok(())
}

fn need_preset_nodes(cursor: &mut Cursor<'_>) -> Result<Vec<NodeId>, ParseError> {
    if cursor.take_word("all") {
        return Ok((1..=cursor.scope().nodes).map(NodeId).collect());
    }
    let mut nodes = vec![cursor.need_node()?];
    nodes.extend(cursor.take_node_list()?);
    Ok(nodes)
}

fn read_preset_field(cursor: &mut Cursor<'_>, line: &mut PresetLine) -> Result<(), ParseError> {
    let position = cursor.position();
    let word = cursor.peek_word().unwrap_or_default();
    let field = cursor.need_choice(&PresetField::ALL)?;
    if line.has(field) {
        let message = format!("`{word}` appears twice in this preset");
        return Err(ParseError::custom(position, message));
    }
    cursor.need_symbol(Symbol::Equal)?;
    match field {
        PresetField::Term => line.term = Some(cursor.need_number(0..=COMPARED_MAX)?),
        PresetField::Commit => line.commit = Some(cursor.need_number(0..=COMPARED_MAX)?),
        PresetField::Vote => {
            line.vote = Some(match cursor.take_node()? {
                Some(node) => PresetVote::For(node),
                None => cursor.need_choice(&[("none", PresetVote::Nobody)])?,
            });
        }
        PresetField::Role => {
            line.role = Some(cursor.need_choice(&[
                ("leader", Role::Leader),
                ("candidate", Role::Candidate),
                ("follower", Role::Follower),
            ])?);
        }
        PresetField::Log => {
            let log_position = cursor.position();
            let log = cursor.need_log_with(|cursor, run, index| {
                if cursor.is_symbol(0, Symbol::Colon) {
                    line.commands.push(((Index(index), run.term), need_command(cursor, run)?));
                }
                Ok(())
            })?;
            if log.falls() {
                let message = "the terms in a log cannot decrease";
                return Err(ParseError::custom(log_position, message));
            }
            line.log = Some(log);
        }
    }
    Ok(())
}

/// Parses the `:x=3` after a run of entries.
fn need_command(cursor: &mut Cursor<'_>, run: EntryRun) -> Result<GivenCommand, ParseError> {
    let position = cursor.position();
    cursor.need_symbol(Symbol::Colon)?;
    if run.count != 1 || run.kind != EntryKind::Command {
        let message = "a command must follow a plain term: `2:x=3`";
        return Err(ParseError::custom(position, message));
    }
    need_preset_command(cursor)
}

/// The first words of the plays that Granary generates: session files, saved runs and search results.
const GENERATED_PREFIXES: [&str; 3] =
    ["# Written by granary-tui", "# Saved by granary-tui", "# Found by granary-tui"];

impl HeaderDraft {
    /// Selects behaviour 1 for a generated play without a `behaviour` line, because later releases always write that
    /// line.
    pub(super) fn infer_behaviour(&mut self, text: &str) {
        let is_generated = GENERATED_PREFIXES.iter().any(|prefix| starts_with_words(text, prefix))
            || self.about.as_ref().is_some_and(|about| starts_with_words(about, FOUND_BY_FUZZ));
        if is_generated && !self.verbs_seen.contains("behaviour") {
            self.setup.rules = self.setup.rules.with_behaviour(Behaviour::FIRST);
        }
    }

    /// The scope of the statements after the header.
    pub(super) fn scope(&self) -> Scope {
        Scope::new(self.setup.nodes, NamesInUse::default())
    }

    /// Checks that the heartbeat interval is below the election timeout.
    fn check_heartbeat(&self) -> Result<(), ParseError> {
        let Err(error) = check_timers(&self.setup.node) else { return Ok(()) };
        let positions = &self.setting_positions;
        let setting_position = positions.get("heartbeat").or(positions.get("election"));
        let position = setting_position.copied().unwrap_or(SourcePosition::START);
        Err(ParseError::custom(position, error.to_string()))
    }

    /// Checks the `preset` lines against each other, and puts the result into the setup.
    fn apply_presets(&mut self) -> Result<(), ParseError> {
        if let Some(last_line) = self.presets.last() {
            apply_presets(&mut self.setup, &self.presets)
                .map_err(|message| ParseError::custom(last_line.position, message))?;
        }
        Ok(())
    }
}
