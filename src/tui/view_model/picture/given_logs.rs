//! Builds the picture of logs as a user gave them. It has only what the user wrote, because such logs may be impossible.

use crate::raft::ids::{Index, NodeId};
use crate::sim::exam::{Logs, Outage};
use crate::tui::toolkit::picture::{
    Condition, Content, Log, Picture, Row, Source, Status, Tile, TileMarks,
};

/// Leaves out the entries up to `skipped`.
pub(crate) fn of_given_logs(logs: &Logs, skipped: Index) -> Picture<'_> {
    let rows = logs.servers().zip(logs.labels()).map(|(server, label)| Row {
        label,
        term: logs.term_led_by(server),
        log: log(logs, server, skipped),
        ..Row::new(server, logs.name(server), status(logs, server))
    });
    Picture { source: Source::GivenLogs { skipped }, rows: rows.collect(), ..Picture::default() }
}

fn status(logs: &Logs, server: NodeId) -> Status {
    let condition = logs.log(server).outage.map(|outage| match outage {
        Outage::Down => Condition::Down,
        Outage::Paused => Condition::Paused,
    });
    Status { role: Some(logs.role(server)), condition, cut_off: None }
}

fn log(logs: &Logs, server: NodeId, skipped: Index) -> Log<'_> {
    let entries = &logs.log(server).entries;
    let given = (1..).map(Index).zip(entries).filter(|(index, _)| *index > skipped);
    let tiles = given.map(|(index, entry)| Tile {
        index,
        term: entry.term,
        content: entry.command.as_ref().map_or(Content::Blank, |it| Content::Text(it.to_string())),
        marks: TileMarks::default(),
    });
    Log { tiles: tiles.collect(), last_index: Index(entries.len() as u64), ..Log::default() }
}
