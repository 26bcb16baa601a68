//! Decides what a saved slide shows: the logs as the user gave them, or else those of the servers at this moment.

use super::entry_text::cell_text;
use crate::raft::ids::Index;
use crate::raft::node::Role;
use crate::session::given_state;
use crate::sim::cluster::NodeView;
use crate::sim::exam::Logs;
use crate::tui::cluster_panes::role;
use crate::tui::toolkit::svg::slide::{Slide, SlideBox, SlideRow};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::View;

/// The most indexes on a slide. The caption says so if earlier ones are left out.
const INDEXES_MAX: u64 = 200;
/// Commands with more columns are shortened.
const COMMAND_WIDTH: u16 = 16;

pub(crate) fn slide(view: &View<'_>) -> Slide {
    match given_state::own_logs(view.simulation) {
        Some(logs) => of_given_logs(logs, view.theme),
        None => of_servers(view),
    }
}

fn of_given_logs(logs: &Logs, theme: &Theme) -> Slide {
    let mut slide = Slide { skipped: logs.assumed_entries, ..Slide::default() };
    for ((server, log), label) in logs.by_server().zip(logs.labels()) {
        let given = (1..).zip(&log.entries).filter(|(index, _)| *index > logs.assumed_entries);
        let boxes = given.map(|(_, entry)| SlideBox {
            term: entry.term.to_string(),
            command: entry.command.as_ref().map(ToString::to_string).unwrap_or_default(),
            style: theme.entry(entry.term),
            is_committed: false,
        });
        let label = label.map_or_else(|| logs.name(server), str::to_owned);
        // A label such as `A (crashed)` already says so.
        let outage = log.outage.filter(|_| label == logs.name(server));
        let mut details = Vec::from_iter(outage.map(|outage| outage.word().to_owned()));
        match logs.role(server) {
            Role::Leader => details.push("leader".to_owned()),
            Role::Candidate => details.push("candidate".to_owned()),
            _ => {}
        }
        details.extend(logs.term_led_by(server).map(|term| format!("term {term}")));
        details.retain(|detail| !label.to_lowercase().contains(detail));
        slide.rows.push(SlideRow {
            label,
            detail: details.join(", "),
            boxes: boxes.collect(),
            ..SlideRow::default()
        });
    }
    slide
}

fn of_servers(view: &View<'_>) -> Slide {
    let compacted = view.seen_nodes().map(|node| node.log().base().index.0).min().unwrap_or(0);
    // One column remains for a snapshot that all servers have.
    let skipped = compacted.saturating_sub(1).max(view.last_index().0.saturating_sub(INDEXES_MAX));
    let mut sentences = view.deletion_sentences();
    // After a deletion, the successful check would seem to have caused it.
    if sentences.is_empty() {
        sentences.extend(view.comparison().map(|comparison| comparison.caption(u16::MAX)));
    }
    if skipped > compacted {
        sentences.insert(0, format!("The entries up to #{skipped} are not shown."));
    }
    Slide {
        skipped,
        committed: usize::try_from(view.committed().0.saturating_sub(skipped))
            .unwrap_or(usize::MAX),
        rows: view.seen_nodes().map(|node| server_row(view, node, skipped)).collect(),
        caption: sentences.join(" "),
    }
}

fn server_row(view: &View<'_>, node: NodeView<'_>, skipped: u64) -> SlideRow {
    let id = node.id();
    let log = node.log();
    let to_box = |index| {
        let (command, style) = match log.entry(index) {
            Some(entry) => (cell_text(view, entry, COMMAND_WIDTH), view.theme.entry(entry.term)),
            None => ("snapshot".to_owned(), view.theme.snapshot()),
        };
        let term = log.term_at(index).map(|term| term.to_string()).unwrap_or_default();
        let is_committed = log
            .entry(index)
            .is_none_or(|entry| index <= view.committed() && view.facts.is_committed(entry));
        SlideBox { term, command, style, is_committed }
    };
    // The role and the term are each shown only if they are not the same for all servers.
    let facts = |node: NodeView<'_>| {
        [role::symbol_and_label(view, node).1, format!("term {}", node.hard_state().term)]
    };
    let mut details = Vec::new();
    for (kind, fact) in facts(node).into_iter().enumerate() {
        if view.seen_nodes().any(|other| facts(other)[kind] != fact) {
            details.push(fact);
        }
    }
    let given_label =
        view.simulation.own_logs.as_ref().and_then(|logs| *logs.labels().get(id.slot())?);
    SlideRow {
        label: match given_label {
            // The caption calls the servers by their numbers.
            Some(label) if !label.eq_ignore_ascii_case(&id.to_string()) => {
                format!("{id} = {label}")
            }
            _ => id.to_string(),
        },
        detail: details.join(", "),
        boxes: (skipped + 1..=log.last_index().0).map(Index).map(to_box).collect(),
        note: note(view, node).unwrap_or_default(),
    }
}

fn note(view: &View<'_>, node: NodeView<'_>) -> Option<String> {
    if let Some(deletion) = view.deletion(node) {
        return Some(format!("{} {}", deletion.verb(), deletion.described()));
    }
    // Without this note, the bracket below the logs would seem to mark a conflicting entry as committed.
    if view.shows().viewpoint.is_none()
        && let Some(entry) = node.log().iter().find(|entry| view.facts.conflicts(*entry))
    {
        return Some(format!("its #{} is not the committed entry", entry.index));
    }
    let has_match_column = false;
    let verdict = view
        .comparison()?
        .verdicts(has_match_column)
        .find(|verdict| verdict.follower == node.id())?;
    verdict.wordings.first().cloned()
}
