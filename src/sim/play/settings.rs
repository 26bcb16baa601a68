//! Settings table: each setting's keyword, value syntax and setup field, and whether it can change during a run.
//!
//! The fields themselves are in [`crate::sim::cluster::settings`] and [`crate::raft::node::settings`].

use super::parse::cursor::Cursor;
use super::parse::expected::{Expected, Vocabulary};
use super::parse_error::ParseError;
use super::print::range_text;
use super::statement::COUNT_MAX;
use super::token::Symbol;
use crate::raft::node::settings::Backtrack;
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::settings::{BURST_MAX, Setup};

#[derive(Clone, Copy, Debug)]
pub struct SettingRow {
    pub word: &'static str,
    /// An example value, different from the default.
    pub example: &'static str,
    /// What it sets, in one sentence.
    pub sentence: &'static str,
    value: ValueSyntax,
    /// Builds the cluster's [`Setting`] for a change during the run; `None` if it is allowed only in the header.
    during_run: Option<fn(&Setup) -> Setting>,
}

/// A setting's value syntax, with access to its field.
#[derive(Clone, Copy, Debug)]
enum ValueSyntax {
    /// A number in an inclusive range.
    Number { min: u64, max: u64, field: fn(&mut Setup) -> &mut u64 },
    /// `on` or `off`.
    Switch(fn(&mut Setup) -> &mut bool),
    /// A value with its own parser and printer.
    Custom {
        read: fn(&mut Cursor<'_>, &mut Setup) -> Result<(), ParseError>,
        write: fn(&Setup) -> String,
    },
}

#[rustfmt::skip]
pub const SETTINGS: &[SettingRow] = &[
    row("election", "off", "Election timeout in ticks, drawn at every reset; `off`: no timer runs unless `timeout` sets it.",
        ValueSyntax::Custom { read: read_election, write: write_election })
        .during_run(|setup| Setting::Election(setup.node.election_ticks)),
    row("heartbeat", "2", "Ticks between heartbeats; below the election minimum.",
        ValueSyntax::Number { min: 1, max: COUNT_MAX, field: |setup| &mut setup.node.heartbeat_ticks })
        .during_run(|setup| Setting::Heartbeat(setup.node.heartbeat_ticks)),
    row("delay", "1..3", "Ticks that a message travels, or a range such as 1..3.",
        ValueSyntax::Custom { read: read_delay, write: write_delay })
        .during_run(|setup| Setting::Delay(setup.network.delay_min, setup.network.delay_max)),
    row("loss", "10", "Percent of messages lost.",
        ValueSyntax::Number { min: 0, max: 100, field: |setup| &mut setup.network.loss_percent })
        .during_run(|setup| Setting::Loss(setup.network.loss_percent)),
    row("duplicate", "10", "Percent of messages that arrive twice.",
        ValueSyntax::Number { min: 0, max: 100, field: |setup| &mut setup.network.duplicate_percent })
        .during_run(|setup| Setting::Duplicate(setup.network.duplicate_percent)),
    row("sync", "2", "Ticks that a disk takes to sync; 0: at once.",
        ValueSyntax::Number { min: 0, max: COUNT_MAX, field: |setup| &mut setup.sync_ticks })
        .during_run(|setup| Setting::Sync(setup.sync_ticks)),
    row("burst", "8", "How many requests the client of `load` makes at once.",
        ValueSyntax::Number { min: 1, max: BURST_MAX, field: |setup| &mut setup.network.burst })
        .during_run(|setup| Setting::Burst(setup.network.burst)),
    row("queue", "16", "The most messages in flight on one link.",
        ValueSyntax::Number { min: 1, max: COUNT_MAX, field: |setup| &mut setup.network.link_queue_max }),
    row("noop", "off", "Whether a new leader appends a no-op.",
        ValueSyntax::Switch(|setup| &mut setup.node.noop))
        .during_run(|setup| Setting::Noop(setup.node.noop)),
    row("batch", "1", "The most entries in one AppendEntries.",
        ValueSyntax::Number { min: 1, max: COUNT_MAX, field: |setup| &mut setup.node.batch_entries_max }),
    row("pipeline", "off", "Whether nextIndex rises on sending; `off`: only replies move it, and RPCs are retried (Figure 2).",
        ValueSyntax::Custom { read: read_pipeline, write: write_pipeline }),
    row("inflight", "1", "The most unanswered AppendEntries with entries, per follower, when pipelining.",
        ValueSyntax::Number { min: 1, max: COUNT_MAX, field: |setup| &mut setup.node.inflight_max }),
    row("backtrack", "one", "After a rejection, go back by a `term`, or by `one` index.",
        ValueSyntax::Custom { read: read_backtrack, write: write_backtrack })
        .during_run(|setup| Setting::Backtrack(setup.node.backtrack)),
    row("prevote", "on", "Whether a server asks who would vote for it before it starts an election.",
        ValueSyntax::Switch(|setup| &mut setup.node.prevote))
        .during_run(|setup| Setting::PreVote(setup.node.prevote)),
    row("checkquorum", "on", "Whether a leader that hears no majority steps down.",
        ValueSyntax::Switch(|setup| &mut setup.node.checkquorum))
        .during_run(|setup| Setting::CheckQuorum(setup.node.checkquorum)),
    row("snapshot", "10", "Entries between snapshots, and as many stay in the log; `off`: only by `snapshot`.",
        ValueSyntax::Custom { read: read_snapshot, write: write_snapshot })
        .during_run(|setup| Setting::Snapshot(setup.node.snapshot_entries)),
    row("lease", "on", "Whether a leader that holds a lease answers reads at once; implies check-quorum.",
        ValueSyntax::Switch(|setup| &mut setup.node.lease))
        .during_run(|setup| Setting::Lease(setup.node.lease)),
    row("followerreads", "on", "Whether a follower answers reads, after it has asked the leader for a read index.",
        ValueSyntax::Switch(|setup| &mut setup.node.follower_reads))
        .during_run(|setup| Setting::FollowerReads(setup.node.follower_reads)),
];

const fn row(
    word: &'static str,
    example: &'static str,
    sentence: &'static str,
    value: ValueSyntax,
) -> SettingRow {
    SettingRow { word, example, sentence, value, during_run: None }
}

impl SettingRow {
    const fn during_run(mut self, setting: fn(&Setup) -> Setting) -> Self {
        self.during_run = Some(setting);
        self
    }

    /// Its value in a setup; `None` if it cannot change during a run.
    pub(crate) fn current(&self, setup: &Setup) -> Option<Setting> {
        self.during_run.map(|make_setting| make_setting(setup))
    }

    /// Whether it can also be set after the header.
    pub fn is_action(&self) -> bool {
        self.during_run.is_some()
    }

    /// `WORD VALUE` with its default.
    pub fn default_text(&self) -> String {
        self.text(&mut Setup::default())
    }

    fn read(&self, cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
        match self.value {
            ValueSyntax::Number { min, max, field } => {
                *field(setup) = cursor.need_number(min..=max)?;
            }
            ValueSyntax::Switch(field) => {
                *field(setup) = read_switch(cursor)?;
            }
            ValueSyntax::Custom { read, .. } => read(cursor, setup)?,
        }
        Ok(())
    }

    /// `WORD VALUE` for a setup. The setup is not modified, but the field accessors need `&mut`.
    fn text(&self, setup: &mut Setup) -> String {
        let value = match self.value {
            ValueSyntax::Number { field, .. } => field(setup).to_string(),
            ValueSyntax::Switch(field) => switch_text(*field(setup)),
            ValueSyntax::Custom { write, .. } => write(setup),
        };
        format!("{} {value}", self.word)
    }
}

/// Parses a setting's keyword and value into a setup.
pub(super) fn read_in_header(
    cursor: &mut Cursor<'_>,
    setup: &mut Setup,
) -> Result<&'static SettingRow, ParseError> {
    let row = peek_row(cursor, Vocabulary::SETTING)?;
    cursor.advance();
    row.read(cursor, setup)?;
    Ok(row)
}

/// Parses a setting that may change during the run.
pub(super) fn read_during_run(cursor: &mut Cursor<'_>) -> Result<Setting, ParseError> {
    let row = peek_row(cursor, Vocabulary::ACTION_SETTING)?;
    let Some(make_setting) = row.during_run else {
        let message =
            format!("`set {}` must be in the header, before the first statement", row.word);
        return Err(ParseError::custom(cursor.position(), message));
    };
    cursor.advance();
    let mut setup = Setup::default();
    row.read(cursor, &mut setup)?;
    Ok(make_setting(&setup))
}

/// The row for the next word, which is not consumed.
fn peek_row(
    cursor: &mut Cursor<'_>,
    vocabulary: Vocabulary,
) -> Result<&'static SettingRow, ParseError> {
    cursor.add_expected(Expected::AnyOf(vocabulary));
    let row = SETTINGS.iter().find(|row| Some(row.word) == cursor.peek_word());
    row.ok_or_else(|| cursor.unexpected())
}

/// `WORD VALUE` for each setting that differs from its default.
pub(super) fn non_default_settings(setup: &Setup) -> Vec<String> {
    let mut setup = setup.clone();
    let mut texts = Vec::new();
    for row in SETTINGS {
        let text = row.text(&mut setup);
        if text != row.default_text() {
            texts.push(text);
        }
    }
    texts
}

/// `WORD VALUE` for a change during the run.
pub(super) fn text_during_run(setting: Setting) -> String {
    let mut setup = Setup::default();
    setting.put_into(&mut setup.node, &mut setup.network, &mut setup.sync_ticks);
    // Find the setting's row: only that row's `during_run` rebuilds `setting` from the modified setup.
    let row = SETTINGS
        .iter()
        .find(|row| row.current(&setup) == Some(setting))
        .expect("every setting that can change during a run has a row");
    row.text(&mut setup)
}

fn read_switch(cursor: &mut Cursor<'_>) -> Result<bool, ParseError> {
    cursor.need_choice(&[("on", true), ("off", false)])
}

fn switch_text(is_on: bool) -> String {
    String::from(if is_on { "on" } else { "off" })
}

fn read_pipeline(cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
    setup.rules = setup.rules.with_pipelining(read_switch(cursor)?);
    Ok(())
}

fn write_pipeline(setup: &Setup) -> String {
    switch_text(setup.rules.is_pipelining())
}

fn read_election(cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
    if cursor.take_word("off") {
        setup.node.election_ticks = None;
        return Ok(());
    }
    let min = cursor.need_count()?;
    let is_range = cursor.take_symbol(Symbol::Through);
    if !is_range {
        let message = format!(
            "expected a range such as `{min}..{}`, because each timeout is random",
            2 * min
        );
        return Err(ParseError::custom(cursor.position(), message));
    }
    let max = cursor.need_number(min..=COUNT_MAX)?;
    setup.node.election_ticks = Some((min, max));
    Ok(())
}

fn write_election(setup: &Setup) -> String {
    match setup.node.election_ticks {
        Some((min, max)) => format!("{min}..{max}"),
        None => "off".to_owned(),
    }
}

fn read_delay(cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
    let min = cursor.need_count()?;
    let is_range = cursor.take_symbol(Symbol::Through);
    let max = if is_range { cursor.need_number(min..=COUNT_MAX)? } else { min };
    setup.network.delay_min = min;
    setup.network.delay_max = max;
    Ok(())
}

fn write_delay(setup: &Setup) -> String {
    range_text(setup.network.delay_min, setup.network.delay_max)
}

fn read_snapshot(cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
    setup.node.snapshot_entries =
        if cursor.take_word("off") { None } else { Some(cursor.need_count()?) };
    Ok(())
}

fn write_snapshot(setup: &Setup) -> String {
    match setup.node.snapshot_entries {
        Some(entries) => entries.to_string(),
        None => "off".to_owned(),
    }
}

fn read_backtrack(cursor: &mut Cursor<'_>, setup: &mut Setup) -> Result<(), ParseError> {
    setup.node.backtrack =
        cursor.need_choice(&[("term", Backtrack::Term), ("one", Backtrack::One)])?;
    Ok(())
}

fn write_backtrack(setup: &Setup) -> String {
    match setup.node.backtrack {
        Backtrack::Term => "term".to_owned(),
        Backtrack::One => "one".to_owned(),
    }
}
