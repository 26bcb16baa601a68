//! One version of the editor's content: its rows, where they came from, what they mean, and the edits that change them.

use super::rows::{Origin, Rows};
use super::{CORRECT_FIRST, Original};
use crate::raft::ids::NodeId;
use crate::sim::exam::notation::{self, ServerRow};
use crate::sim::exam::{Logs, LogsError};
use std::sync::Arc;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Draft {
    pub(super) rows: Rows,
    pub(super) source: DraftSource,
    /// Whether typing replaces the rows, because the cluster is new and no key has been pressed.
    pub(super) is_suggestion: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum DraftSource {
    Original(Arc<Original>),
    /// The strict text that a paste became, and the pasted logs with the notes on how they were read.
    Pasted(Arc<(String, Logs)>),
    Typed,
}

/// The meaning of valid rows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Reading {
    /// What the rows say, word for word.
    pub(super) typed: Logs,
    pub(super) logs: Logs,
    /// The original logs, without removed servers and retyped values. `None` unless the rows are an edit.
    pub(super) base: Option<Logs>,
}

impl Draft {
    pub(super) fn of_original(original: Original) -> Self {
        let (shown, separator) = if original.is_typed {
            (original.logs.clone(), '/')
        } else {
            (original.logs.clone().without_commands(), '\n')
        };
        let texts = shown.readable_rows();
        Self {
            is_suggestion: texts.iter().all(|row| row == "-"),
            rows: Rows::of_servers(texts, (1..).map(|id| Origin::of(NodeId(id))), separator),
            source: DraftSource::Original(Arc::new(original)),
        }
    }

    /// Logs in another notation become strict rows. Text that cannot be read stays as it is.
    pub(super) fn of_text(text: &str) -> Self {
        let Ok(logs) = Logs::parse(text) else {
            return Self {
                rows: Rows::of_text(text),
                source: DraftSource::Typed,
                is_suggestion: false,
            };
        };
        let texts = match logs.guess() {
            Some(_) => logs.readable_rows(),
            None => notation::rows(text)
                .map(str::trim)
                .filter(|it| !it.is_empty())
                .map(str::to_owned)
                .collect(),
        };
        let rows = Rows::of_servers(texts, (1..).map(|id| Origin::of(NodeId(id))), '/');
        Self {
            source: DraftSource::Pasted(Arc::new((rows.text(), logs))),
            rows,
            is_suggestion: false,
        }
    }

    /// Applies these rows to the original of `other`. If the cluster sizes differ, they become typed logs.
    pub(super) fn rebased_on(&self, other: &Self) -> Self {
        let size = |draft: &Self| draft.original().map(|it| it.logs.by_server().count());
        if size(self).is_some() && size(self) == size(other) {
            Self { source: other.source.clone(), ..self.clone() }
        } else {
            Self::of_text(&self.rows.text())
        }
    }

    pub(super) fn original(&self) -> Option<&Original> {
        if let DraftSource::Original(original) = &self.source { Some(original) } else { None }
    }

    pub(super) fn has_content_of(&self, other: &Self) -> bool {
        self.rows.list() == other.rows.list()
            && self.original().is_some() == other.original().is_some()
    }

    /// An edit of a running cluster must be in the strict notation, because a guess could change what was not edited.
    fn parse(&self) -> Result<Logs, LogsError> {
        let text = self.rows.text();
        match (self.original(), Logs::parse_strictly(&text)) {
            (Some(_), Ok(logs)) => Ok(logs),
            (Some(Original { is_typed: false, .. }), Err(error)) => Err(error),
            _ => Logs::parse(&text),
        }
    }

    pub(super) fn read(&self) -> Result<Reading, LogsError> {
        let typed = self.parse()?;
        let mut logs = typed.clone();
        match &self.source {
            DraftSource::Original(original) if typed.guess().is_none() => {
                let mut base = original.logs.clone();
                let servers = (1..=base.by_server().count() as u64).rev().map(NodeId);
                for removed in
                    servers.filter(|it| self.rows.origins().all(|kept| kept.server != *it))
                {
                    base.remove_server(removed);
                }
                if !original.is_typed {
                    if let Some(logs) = typed.as_fault_edit_of(&base) {
                        return Ok(Reading { typed, logs, base: Some(base) });
                    }
                    logs.inherit_commands(&original.logs);
                }
                let logs = logs.as_edit_of(&base);
                if !logs.differs_only_in_faults(&base) {
                    for (server, origin) in (1..).map(NodeId).zip(self.rows.origins()) {
                        for word in &origin.retyped {
                            base.forget_value(server, word);
                        }
                    }
                }
                return Ok(Reading { typed, logs, base: Some(base) });
            }
            DraftSource::Pasted(pasted) if pasted.0 == self.rows.text() => {
                logs.clone_from(&pasted.1);
            }
            _ => {}
        }
        Ok(Reading { typed, logs, base: None })
    }

    pub(super) fn type_character(&mut self, character: char) {
        if character == '/' && !self.rows.is_in_quotes() {
            let splits_log = self.original().is_none() && self.rows.is_within_log();
            if splits_log || (self.source == DraftSource::Typed && self.rows.separator() == '/') {
                self.rows.split_row();
            } else {
                self.rows.add_row();
            }
        } else {
            if self.is_suggestion && character != ' ' {
                *self = Self::of_text("");
            }
            self.rows.insert(character);
            if self.source != DraftSource::Typed {
                self.rows.remove_superseded_word();
            }
        }
        self.is_suggestion = false;
    }

    /// Inserts text as if it were typed, unless it has whole logs, which replace the rows.
    pub(super) fn paste(&mut self, text: &str) {
        let is_empty = self.is_suggestion || self.rows.text().is_empty();
        let logs_min = if is_empty { 1 } else { 2 };
        let has_logs = Logs::parse(text).is_ok_and(|logs| logs.by_server().count() >= logs_min);
        // Logs with a mistake replace the rows too, so that the mistake can be corrected.
        let may_be_log = |line: &&str| {
            let mut words = line.split(|it: char| !it.is_alphanumeric() && it != '=');
            ServerRow::of(line).is_some()
                && (is_empty || words.any(|word| word.starts_with(char::is_numeric)))
        };
        let continues_row = text.trim_start().starts_with('/')
            || self.rows.is_in_quotes()
            || notation::words(&self.rows.current_row().text)
                .last()
                .is_some_and(notation::is_about_network);
        if (has_logs && !continues_row) || text.lines().filter(may_be_log).count() > 1 {
            *self = Self::of_text(text);
            return;
        }
        for (index, line) in text.lines().enumerate() {
            if index > 0 || notation::is_about_network(line) {
                self.rows.add_row();
                self.is_suggestion = false;
            }
            line.replace('\t', " ").chars().for_each(|character| self.type_character(character));
        }
    }

    /// Removes the current row. If it is a server's, the others are written again, so that their votes and cuts keep
    /// their meaning.
    pub(super) fn remove_row(&mut self) -> Result<(), &'static str> {
        let (index, _) = self.rows.cursor();
        let origin = self.rows.current_row().origin.as_ref().map(|origin| origin.server);
        let mut readable = self.clone();
        if origin.is_some() {
            readable.rows.erase_row();
        }
        let logs = readable.parse().ok().filter(|logs| readable.has_one_row_per_server(logs));
        match (self.rows.server_at(index), logs) {
            (Some(server), Some(mut logs)) => {
                logs.remove_server(server);
                let others = self.rows.origins().filter(|it| Some(it.server) != origin).cloned();
                self.rows = Rows::of_servers(logs.readable_rows(), others, self.rows.separator());
                self.rows.go_to(index);
            }
            _ if origin.is_some() => return Err(CORRECT_FIRST),
            _ => self.rows.remove_row(),
        }
        self.is_suggestion = false;
        Ok(())
    }

    /// In guessed text, a row may be a heading or have several logs, and labels may put the rows in another order.
    pub(super) fn has_one_row_per_server(&self, logs: &Logs) -> bool {
        let servers = (0..self.rows.list().len()).filter_map(|index| self.rows.server_at(index));
        let has_own_order =
            logs.labels().iter().any(Option::is_some) && self.source == DraftSource::Typed;
        logs.guess().is_none() || (servers.count() == logs.by_server().count() && !has_own_order)
    }
}
