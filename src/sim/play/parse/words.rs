//! Parsers for arguments that several verbs share: nodes, links, message filters, texts, names and logs.

use super::cursor::Cursor;
use super::expected::{Expected, Vocabulary};
use crate::raft::ids::{NodeId, Term};
use crate::raft::transport::MessageKind;
use crate::sim::cluster::action::{Link, MessageFilter, NodeSelector};
use crate::sim::play::log_literal::{ENTRIES_MAX, EntryKind, EntryRun, LogLiteral};
use crate::sim::play::names::{Name, is_number, node_word};
use crate::sim::play::parse_error::ParseError;
use crate::sim::play::statement::{COMPARED_MAX, COUNT_MAX};
use crate::sim::play::token::Symbol;

const NODE_GROUPS: &[(&str, NodeSelector)] =
    &[("all", NodeSelector::All), ("live", NodeSelector::Live), ("leader", NodeSelector::Leader)];

impl Cursor<'_> {
    /// Takes `s1 [s2 ..]`, `all`, `live` or `leader`. Nodes are sorted and deduplicated.
    pub fn take_nodes(&mut self) -> Result<Option<NodeSelector>, ParseError> {
        match self.take_node()? {
            Some(first) => self.take_nodes_after(first).map(Some),
            None => Ok(self.take_choice(NODE_GROUPS)),
        }
    }

    /// Takes the nodes that follow `first`, and returns them with it, sorted and deduplicated.
    pub(super) fn take_nodes_after(&mut self, first: NodeId) -> Result<NodeSelector, ParseError> {
        let mut nodes = vec![first];
        nodes.extend(self.take_node_list()?);
        nodes.sort_unstable();
        nodes.dedup();
        Ok(NodeSelector::These(nodes))
    }

    pub fn need_nodes(&mut self) -> Result<NodeSelector, ParseError> {
        self.take_nodes()?.ok_or_else(|| self.unexpected())
    }

    /// Takes any number of nodes, in the order written.
    pub fn take_node_list(&mut self) -> Result<Vec<NodeId>, ParseError> {
        let mut nodes = Vec::new();
        while let Some(node) = self.take_node()? {
            nodes.push(node);
        }
        Ok(nodes)
    }

    /// Takes a link, `s1->s2`, with `*` for any node.
    pub fn take_link(&mut self) -> Result<Option<Link>, ParseError> {
        self.add_expected(Expected::Described("a link such as `s1->s2`"));
        let is_link = self.is_symbol(0, Symbol::Star) || self.is_at_node_and_arrow();
        if !is_link {
            return Ok(None);
        }
        let from = self.need_link_end()?;
        self.need_symbol(Symbol::Arrow)?;
        let position = self.position();
        let to = self.need_link_end()?;
        if from.is_some() && from == to {
            return Err(ParseError::custom(position, "a link needs two different servers"));
        }
        Ok(Some(Link { from, to }))
    }

    fn is_at_node_and_arrow(&self) -> bool {
        self.peek_word().and_then(node_word).is_some() && self.is_symbol(1, Symbol::Arrow)
    }

    /// Parses a node, or `*` as `None`.
    fn need_link_end(&mut self) -> Result<Option<NodeId>, ParseError> {
        if self.take_symbol(Symbol::Star) {
            return Ok(None);
        }
        self.need_node().map(Some)
    }

    /// Takes `LINK [KIND]`.
    pub fn take_filter(&mut self) -> Result<Option<MessageFilter>, ParseError> {
        let Some(link) = self.take_link()? else {
            return Ok(None);
        };
        let kind = self.take_kind();
        Ok(Some(MessageFilter { link, kind }))
    }

    pub fn need_filter(&mut self) -> Result<MessageFilter, ParseError> {
        self.take_filter()?.ok_or_else(|| self.unexpected())
    }

    fn take_kind(&mut self) -> Option<MessageKind> {
        self.add_expected(Expected::AnyOf(Vocabulary::KIND));
        let word = self.peek_word()?;
        let (kind, _) = MessageKind::ALL.into_iter().find(|(_, keyword)| *keyword == word)?;
        self.advance();
        Some(kind)
    }

    /// A count: 1 to 1 000 000.
    pub fn need_count(&mut self) -> Result<u64, ParseError> {
        self.need_number(1..=COUNT_MAX)
    }

    /// An optional count, 1 by default.
    pub fn take_count_or_one(&mut self) -> Result<u64, ParseError> {
        Ok(self.take_number(1..=COUNT_MAX)?.unwrap_or(1))
    }

    /// Takes `as NAME`; the name must be unused.
    pub fn take_as_name(&mut self) -> Result<Option<Name>, ParseError> {
        if !self.take_word("as") {
            return Ok(None);
        }
        self.add_expected(Expected::Described("a name"));
        let position = self.position();
        let name_text = self.describe_next();
        let word = self.peek_name().ok_or_else(|| self.unexpected())?;
        if let Some(meaning) = Name::other_meaning(word) {
            let message = format!("{name_text} is {meaning}, and cannot be a name");
            return Err(ParseError::custom(position, message));
        }
        let name = Name::new(word).ok_or_else(|| self.unexpected())?;
        if self.scope().names.contains(&name) {
            let message = format!("the name {name_text} is already taken");
            return Err(ParseError::custom(position, message));
        }
        self.advance();
        Ok(Some(name))
    }

    /// A log literal such as `[1x3 2n 4]`: three entries of term 1, a no-op of term 2, and an entry of term 4.
    pub fn need_log(&mut self) -> Result<LogLiteral, ParseError> {
        self.need_log_with(|_, _, _| Ok(()))
    }

    /// Like [`Self::need_log`], but calls `read_suffix` after each run, with the run and its last index.
    pub(super) fn need_log_with(
        &mut self,
        mut read_suffix: impl FnMut(&mut Self, EntryRun, u64) -> Result<(), ParseError>,
    ) -> Result<LogLiteral, ParseError> {
        self.add_expected(Expected::Described("a log such as `[1 1 2n]`"));
        if !self.is_symbol(0, Symbol::OpenLog) {
            return Err(self.unexpected());
        }
        self.advance();
        let mut runs = Vec::new();
        let mut entries = 0;
        while !self.take_symbol(Symbol::CloseLog) {
            let run = self.peek_run()?;
            entries += run.count;
            if entries > ENTRIES_MAX {
                let message = format!("a log can have at most {ENTRIES_MAX} entries");
                return Err(ParseError::custom(self.position(), message));
            }
            self.advance();
            read_suffix(self, run, entries)?;
            runs.push(run);
        }
        Ok(LogLiteral::new(runs))
    }

    /// Parses a run of entries without consuming it: `4`, `4n`, `4x3`, `4nx3`.
    fn peek_run(&mut self) -> Result<EntryRun, ParseError> {
        self.add_expected(Expected::Described("an entry's term such as `1`, `2n` or `3x5`"));
        let word = self.peek_word().ok_or_else(|| self.unexpected())?;
        let (entry, count_digits) = word.split_once('x').unwrap_or((word, "1"));
        let (term_digits, kind) = EntryKind::split_suffix(entry);
        if !is_number(term_digits) || !is_number(count_digits) {
            return Err(self.unexpected());
        }
        let Some(term) = parse_positive(term_digits, COMPARED_MAX) else {
            let expected = "a term from 1 to 2^63";
            return Err(ParseError::unexpected(self.position(), self.describe_next(), expected));
        };
        let Some(count) = parse_positive(count_digits, ENTRIES_MAX) else {
            let expected = format!("a repetition from 1 to {ENTRIES_MAX}");
            return Err(ParseError::unexpected(self.position(), self.describe_next(), expected));
        };
        Ok(EntryRun { term: Term(term), kind, count })
    }
}

/// Parses a number from 1 to `max`.
fn parse_positive(digits: &str, max: u64) -> Option<u64> {
    digits.parse().ok().filter(|number| (1..=max).contains(number))
}
