//! Turns a picture into a slide that shows only its logs.

use super::role;
use crate::raft::ids::Index;
use crate::raft::node::Role;
use crate::tui::toolkit::picture::{Log, Picture, Row, Source, Tile};
use crate::tui::toolkit::svg::slide::{Slide, SlideBox, SlideRow};

use crate::tui::view_model::entry_text::content_text;
use crate::tui::view_model::picture::Scope;
use crate::tui::view_model::shorten::Shortener;

/// The most indexes on a slide. The caption says so if earlier ones are left out.
const INDEXES_MAX: u64 = 200;
pub(crate) const SCOPE: Scope = Scope { brackets_committed: true, ..Scope::newest(INDEXES_MAX, 0) };
/// Commands with more columns are shortened.
const COMMAND_WIDTH: u16 = 16;

pub(crate) fn of(picture: &Picture<'_>, shortener: Shortener<'_>) -> Slide {
    match picture.source {
        Source::Run | Source::Trace { .. } => of_run(picture, shortener),
        Source::GivenLogs { skipped } => Slide {
            skipped: skipped.0,
            rows: picture.rows.iter().map(|row| given_row(row, shortener)).collect(),
            ..Slide::default()
        },
    }
}

fn given_row(row: &Row<'_>, shortener: Shortener<'_>) -> SlideRow {
    let label = row.label.unwrap_or(&row.name);
    let mut details = Vec::new();
    // A label such as `A (crashed)` already says so.
    if row.status.condition.is_some() && label == row.name {
        details.push(role::label(row.status).to_lowercase());
    }
    match row.status.role {
        Some(Role::Leader) => details.push("leader".to_owned()),
        Some(Role::Candidate) => details.push("candidate".to_owned()),
        _ => {}
    }
    details.extend(row.term.map(|term| format!("term {term}")));
    details.retain(|detail| !label.to_lowercase().contains(detail));
    SlideRow {
        label: label.to_owned(),
        detail: details.join(", "),
        boxes: row.log.tiles.iter().map(|tile| entry_box(tile, shortener)).collect(),
        ..SlideRow::default()
    }
}

fn of_run(picture: &Picture<'_>, shortener: Shortener<'_>) -> Slide {
    let theme = shortener.theme();
    let bases = picture.rows.iter().map(|row| row.log.snapshot.map_or(0, |last| last.index.0));
    let compacted = bases.min().unwrap_or(0);
    // One column remains for a snapshot that all servers have.
    let skipped =
        compacted.saturating_sub(1).max(picture.last_index().0.saturating_sub(INDEXES_MAX));
    let mut sentences = picture.deletion_news.clone();
    // After a deletion, the successful check would seem to have caused it.
    if sentences.is_empty() {
        sentences.extend(picture.comparison.as_ref().map(|it| it.caption(theme, u16::MAX)));
    }
    if skipped > compacted {
        sentences.insert(0, format!("The entries up to #{skipped} are not shown."));
    }
    let slide_row = |row: &Row<'_>| SlideRow {
        label: label(row),
        detail: detail(picture, row),
        boxes: boxes(&row.log, Index(skipped), shortener),
        note: note(picture, row).unwrap_or_default(),
    };
    Slide {
        skipped,
        committed: usize::try_from(picture.committed.0.saturating_sub(skipped))
            .unwrap_or(usize::MAX),
        rows: picture.rows.iter().map(slide_row).collect(),
        caption: sentences.join(" "),
    }
}

fn label(row: &Row<'_>) -> String {
    match row.label {
        // The caption calls the servers by their numbers.
        Some(label) if !label.eq_ignore_ascii_case(&row.name) => format!("{} = {label}", row.name),
        _ => row.name.clone(),
    }
}

/// The role and the term, each only if it is not the same for all servers.
fn detail(picture: &Picture<'_>, row: &Row<'_>) -> String {
    let role_of = |row: &Row<'_>| role::label(row.status);
    let mut details = Vec::new();
    if picture.rows.iter().any(|other| role_of(other) != role_of(row)) {
        details.push(role_of(row));
    }
    if picture.rows.iter().any(|other| other.term != row.term) {
        details.extend(row.term.map(|term| format!("term {term}")));
    }
    details.join(", ")
}

/// A box for each index after `skipped`.
fn boxes(log: &Log<'_>, skipped: Index, shortener: Shortener<'_>) -> Vec<SlideBox> {
    let snapshot = log.snapshot.unwrap_or_default();
    let compacted = (skipped.0 + 1..=snapshot.index.0).map(|index| SlideBox {
        term: if index == snapshot.index.0 { snapshot.term.to_string() } else { String::new() },
        command: "snapshot".to_owned(),
        style: shortener.theme().snapshot(),
        is_committed: true,
    });
    let tiles = log.tiles.iter().filter(|tile| tile.index > skipped);
    compacted.chain(tiles.map(|tile| entry_box(tile, shortener))).collect()
}

fn entry_box(tile: &Tile<'_>, shortener: Shortener<'_>) -> SlideBox {
    SlideBox {
        term: tile.term.to_string(),
        command: content_text(&tile.content, shortener, COMMAND_WIDTH),
        style: shortener.theme().entry(tile.term),
        is_committed: tile.marks.is_committed,
    }
}

fn note(picture: &Picture<'_>, row: &Row<'_>) -> Option<String> {
    if let Some(deleted) = &row.log.deleted {
        return Some(format!("{} {}", deleted.verb(), deleted.name));
    }
    // Without this note, the bracket below the logs would seem to mark a conflicting entry as committed.
    if let Some(index) = row.log.first_conflict {
        // After a violation, two entries can be committed at one index.
        let is_committed = |tile: &Tile<'_>| tile.index == index && tile.marks.is_committed;
        return Some(if row.log.tiles.iter().any(is_committed) {
            format!("another #{index} was committed too")
        } else {
            format!("its #{index} is not the committed entry")
        });
    }

    picture.comparison.as_ref()?.verdict(row.server)
}
