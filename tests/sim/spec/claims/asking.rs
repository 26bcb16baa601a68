//! Collection of claims: asks every question about every server, entry, request and message, and draws the window with
//! each server selected.

use super::super::state::Verdict;
use super::coverage::Coverage;
use super::judge::Judge;
use super::texts;
use super::truth::Truth;
use crate::support::window::blank_app;
use granary::cluster::ClusterView;
use granary::cluster::event::RequestId;
use granary::explain::claim::Claim;
use granary::explain::why::WhyQuestion;
use granary::ids::Index;
use granary::node::Tally;
use granary::play::Run;
use granary::session::Simulation;
use granary::tui::cluster_panes::details::{self, server};
use granary::tui::cluster_panes::{members, store};
use granary::tui::screen::draw::draw;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::Placed;
use granary::tui::toolkit::picture::{fit, paint};
use granary::tui::toolkit::theme::Theme;
use granary::tui::view_model::View;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;
use std::sync::Mutex;

/// The kind of every claim that counts both sets of `C_old,new`.
pub const JOINT_TALLY: &str = "count of two sets";

pub fn check_all_claims(
    simulation: &Simulation,
    run: &Run,
    truth: &Truth,
    coverage: &mut Coverage,
) -> Verdict {
    let heard = Mutex::new(Vec::new());
    let observer = |claim| heard.lock().expect("no panic").push(claim);
    let mut judged = Vec::new();
    let mut judge = |text: &str, read: &str| {
        let claims = std::mem::take(&mut *heard.lock().expect("no panic"));
        texts::is_backed(read, &claims)
            .and(texts::is_sane(text))
            .map_err(|why| format!("{why}, in\n{text}"))?;
        for claim in claims {
            if !judged.contains(&claim) {
                let verdict = Judge { truth, run }.claim(&claim);
                let ruling = verdict.map_err(|why| format!("{why}: {claim:?}, in\n{text}"))?;
                kinds_of(&claim).for_each(|kind| coverage.count(kind, ruling));
                judged.push(claim);
            }
        }
        Verdict::Ok(())
    };
    for question in questions(run.view()) {
        let answer = simulation
            .explainer()
            .why_from_facts(question, simulation.facts().observed_by(&observer));
        let lines = answer.lines();
        texts::cites_rightly(&answer, &heard.lock().expect("no panic"), truth.rules)?;
        texts::is_consistent(&answer)?;
        // Event sentences were already checked with their events.
        let is_event = |line: &&str| line.contains("at tick ") || line.starts_with("if it arrived");
        let own: Vec<_> = lines.iter().map(String::as_str).filter(|line| !is_event(line)).collect();
        judge(&lines.join("\n"), &own.join("\n"))?;
    }
    for node in run.view().nodes() {
        let mut app = blank_app();
        app.ui.selection.move_to(node.id());
        let mut view = app.view_of(simulation);
        view.facts = simulation.facts().observed_by(&observer);
        let sheets = format!("{:?}", (server::sheet(&view), details::entry(&view)));
        judge(&sheets, &sheets)?;
        if node.id().0 == 1 {
            let sheet = format!("{:?}", members::sheet(&view));
            judge(&sheet, &sheet)?;
            let header = drawn((120, 1), |area, buffer| {
                let theme = Theme::default();
                paint(
                    &fit::status_line(&view.window_picture(), &Placed::default(), &theme, area),
                    &theme,
                    buffer,
                );
            });
            judge(&header, &header)?;
            let pane = drawn((120, 140), |area, buffer| (store::PANE.draw)(&view, area, buffer));
            judge(&pane, &pane)?;
            for size in [(80, 24), (200, 60)] {
                let (frame, without_events) = frame(&view, size);
                judge(&frame, &without_events)?;
            }
        }
    }
    Ok(())
}

/// The whole window, and the same without Why: its sentences speak of the past, and were checked with their events.
/// Now, above it, has a judge of its own.
fn frame(view: &View<'_>, (width, height): (u16, u16)) -> (String, String) {
    let layout = view.arrange((width, height));
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    draw(view, &layout, &mut buffer);
    // A line of Now ends before Store, if that is beside it.
    let store = layout.place(Pane::Store).map_or(Rect::ZERO, |place| place.area);
    for row in store.rows().filter(|row| row.x > 0) {
        buffer[(row.x - 1, row.y)].set_symbol("\n");
    }
    let whole = text_of(&buffer);
    let now = layout.place(Pane::Now).map_or(Rect::ZERO, |_| layout.completions);
    now.positions().for_each(|cell| buffer[cell].reset());
    (whole, text_of(&buffer))
}

fn drawn((width, height): (u16, u16), draw: impl Fn(Rect, &mut Buffer)) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    draw(buffer.area, &mut buffer);
    text_of(&buffer)
}

fn text_of(buffer: &Buffer) -> String {
    let rows = buffer.content.chunks(buffer.area.width.into());
    rows.flat_map(|row| row.iter().map(ratatui::buffer::Cell::symbol).chain(["\n"])).collect()
}

fn questions(view: ClusterView<'_>) -> Vec<WhyQuestion> {
    let mut questions = vec![WhyQuestion::Nothing, WhyQuestion::NotCommitted(Index::ZERO, None)];
    let mut entries = BTreeSet::new();
    for node in view.nodes() {
        let (id, log) = (node.id(), node.log());
        questions.extend([
            WhyQuestion::NotLeader(id),
            WhyQuestion::Waits(id),
            WhyQuestion::Refused(id),
        ]);
        let indexes = (1..=log.last_index().0 + 1).map(Index);
        let new = indexes.filter(|index| entries.insert((*index, log.term_at(*index))));
        questions.extend(new.map(|index| WhyQuestion::NotCommitted(index, Some(id))));
        questions.push(WhyQuestion::NotCommitted(node.commit_index().next(), None));
    }
    questions.extend((1..=view.last_request().0).map(RequestId).map(WhyQuestion::NotAnswered));
    questions.extend(view.messages_in_flight().map(|flight| WhyQuestion::UnderWay(flight.number)));
    questions
}

fn kinds_of(claim: &Claim) -> impl Iterator<Item = &'static str> {
    let reason = match claim {
        Claim::Membership(_, membership) => Some(membership.into()),
        Claim::Timer(_, timer) => Some(timer.into()),
        Claim::NoQuorum(true) => Some("NO QUORUM"),
        _ => None,
    };
    let joint = texts::tally_of(claim).and_then(Tally::halves).map(|_| JOINT_TALLY);
    reason.into_iter().chain(joint).chain([claim.into()])
}
