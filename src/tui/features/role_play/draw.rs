//! Role-play sheets: the question to the server, its decision, the text between questions, and the final score.

use super::state::{PlayedServer, RolePlayStage};
use crate::raft::ids::NodeId;
use crate::session::course::role_play::{RolePlay, ServerQuestion};
use crate::sim::cluster::NodeView;
use crate::tui::state::{Mode, Pane};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::keys::keys_for_server;
use crate::tui::view_model::sheet::{Sheet, SheetRow, choice_rows};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View, play_titles, words};

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::RolePlay,
    name: "You are a server",
    modes: &[
        Mode::Question,
        Mode::Unanswered,
        Mode::Answered,
        Mode::Of(Pane::RolePlay),
        Mode::Play,
        Mode::Everywhere,
    ],
    sheet: Some(sheet),
    ..PANE_DEFAULTS
};

/// The text between questions, if no play supplies a text: what the server did last, and how to continue.
pub(crate) fn between_questions(view: &View<'_>) -> Option<Sheet> {
    let server = view.playing_as?.server;
    let introduction =
        format!("You see what {server} sees: its own log, and the messages that reach it.");
    let mut rows = vec![SheetRow::Bright(introduction), SheetRow::blank()];
    if let Some(event) = view.simulation.feed().newest_first().find(|event| view.may_show(event)) {
        rows.push(SheetRow::Bold(words::sentence(&view.simulation.explain(event).sentence())));
        rows.push(SheetRow::blank());
    }
    let label =
        if view.ui.clock.is_running() { "pause the clock" } else { "run to the next choice" };
    rows.push(SheetRow::KeyHint {
        key: view.keymap.key(BindingId::RunOrPause),
        label,
        is_next: true,
    });
    let label = "see all servers again";
    rows.push(SheetRow::KeyHint { key: view.keymap.key(BindingId::Close), label, is_next: false });
    if let Some(peer) = view.cluster.nodes().map(NodeView::id).find(|id| *id != server) {
        let keys = keys_for_server(view, peer, view.keymap.binding(BindingId::Crash));
        rows.push(SheetRow::blank());
        rows.push(SheetRow::Text(format!(
            "If nothing happens for a while, press a to start a client, or {keys} to crash {peer}."
        )));
    }
    Some(sheet_with_rows(server, rows))
}

fn sheet_with_rows(server: NodeId, rows: Vec<SheetRow>) -> Sheet {
    Sheet { rows, has_bar: true, ..Sheet::titled(format!("You are {server}")) }
}

fn sheet(view: &View<'_>) -> Sheet {
    let Some(PlayedServer { role_play, stage, .. }) = view.ui.role_play.played() else {
        return Sheet::default();
    };
    let question = match role_play.question() {
        Some(question) if *stage != RolePlayStage::Over => question,
        _ => return sheet_with_rows(role_play.server, score_rows(role_play)),
    };
    let mut sheet = sheet_with_rows(
        role_play.server,
        vec![SheetRow::Bright(words::escaped(&question.text)), SheetRow::blank()],
    );
    if *stage == RolePlayStage::Asked {
        sheet.counter = format!("question {}", role_play.count());
        sheet.rows.extend(choice_rows(view, question.choices.iter().map(|(text, _)| &**text)));
    } else {
        sheet.counter = format!("answer {}", role_play.count());
        if let Some(answer) = role_play.answer() {
            sheet.rows.push(SheetRow::Bold(verdict_text(view, question, answer)));
        }
        sheet.rows.push(SheetRow::Bright(words::escaped(&question.reason)));
    }
    sheet
}

/// `answer` is the index of the user's choice.
fn verdict_text(view: &View<'_>, question: &ServerQuestion, answer: usize) -> String {
    let signs = view.theme.signs;
    let (text, is_right) = &question.choices[answer];
    if *is_right {
        format!("{} Right.", signs.yes)
    } else {
        format!("{} You said \"{text}\".", signs.no)
    }
}

/// The final score, and the lessons that cover the questions that were missed.
fn score_rows(role_play: &RolePlay) -> Vec<SheetRow> {
    let score = match role_play.score() {
        (0, 1) => "Your answer was wrong.".to_owned(),
        (_, 1) => "Your answer was right.".to_owned(),
        (right, total) => format!("{right} of {total} answers were right."),
    };
    let mut rows = vec![SheetRow::Bold(score)];
    let missed_questions = role_play.missed();
    if !missed_questions.is_empty() {
        rows.push(SheetRow::blank());
        rows.push(SheetRow::Bright("Worth reading again:".to_owned()));
    }
    for question in missed_questions {
        let lesson = play_titles::title_of(question.lesson).unwrap_or_default();
        rows.push(SheetRow::Text(format!("{}: lesson {lesson}", question.about)));
    }
    rows
}
