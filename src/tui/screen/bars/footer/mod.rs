//! Draws the footer. Where the status line leaves room, it shows the choice of a
//! message to deliver, or hints for the available keys. Clicking a key presses it.
//!
//! While the user is just exploring, with no overlay, task or selected message, the hints have fixed places.
//! Otherwise [`ranking`] orders them.

mod key_hint;
mod ranking;
mod urgency;

use super::status_line;
use crate::tui::features::{delivery, prompt};
use crate::tui::state::layout::{Layout, split_left};
use crate::tui::state::{Pane, StatusLine};
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pen::{Pen, columns, digits};
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::{View, words};
use key_hint::KeyHint;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The most characters of a statement in a hint.
const STATEMENT_CHARS_MAX: usize = 28;
/// The rank of the keys that advance the clock. [`fixed_hints`] treats every rank up to this one as urgent.
const CLOCK_RANK: u8 = 2;
/// The most ranked hints besides the one for the help. Users do not read more.
const HINTS_MAX: usize = 12;
/// The blank columns between two hints.
const HINT_GAP: u16 = 2;

/// The order of [`fixed_hints`], from left to right.
const FOOTER_KEY_ORDER: &[BindingId] = &[
    BindingId::RunOrPause,
    BindingId::Tick,
    BindingId::Step,
    BindingId::NextMilestone,
    BindingId::Write,
    BindingId::Crash,
    BindingId::Split,
    BindingId::Back,
    BindingId::Deliver,
    BindingId::FollowServer,
    BindingId::Lessons,
];

/// The blank columns before the hint at this index.
fn gap_before(index: usize) -> u16 {
    if index == 0 { 1 } else { HINT_GAP }
}

/// The part of the footer that shows keys. A message may have the rest.
fn key_area(view: &View<'_>, footer: Rect) -> Rect {
    let is_busy = progress(view).is_some();
    let width = if is_busy { 0 } else { status_line::width_for_keys(view, footer.width) };
    Rect { width, ..footer }
}

/// The keys that a click in the footer presses.
pub(crate) fn keys_at(view: &View<'_>, layout: &Layout, position: Position) -> Vec<Key> {
    if let Some(prompt) = view.ui.prompt.get() {
        return Vec::from_iter(prompt::draw::hit(view, prompt, layout, position));
    }
    let area = key_area(view, layout.footer);
    if !area.contains(position) {
        return Vec::new();
    }
    if let Some(receiver) = view.ui.delivery.receiver() {
        return Vec::from_iter(delivery::draw::question_key(view, receiver, area, position));
    }
    let mut end = area.x;
    for (index, hint) in hints(view, layout, area.width).iter().enumerate() {
        let start = end + gap_before(index);
        end = start + hint.width();
        if position.x < end {
            return Vec::from_iter(hint.key_at(position.x.saturating_sub(start)));
        }
    }
    Vec::new()
}

pub(crate) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    let theme = view.theme;
    let area = key_area(view, layout.footer);
    if let Some(status) = status(view) {
        let (_, beside) = split_left(layout.footer, area.width);
        let last_row = if beside.is_empty() { Rect { y: area.y - 1, ..area } } else { beside };
        status_line::draw(&status, theme, last_row, buffer);
    }
    if area.is_empty() {
        return;
    }
    let mut pen = Pen::on(buffer, area, 0, theme);
    if let Some(receiver) = view.ui.delivery.receiver() {
        delivery::draw::draw_question(view, receiver, &mut pen);
        return;
    }
    for (index, hint) in hints(view, layout, area.width).iter().enumerate() {
        let end = pen.column() + gap_before(index) + hint.width();
        if hint.is_next {
            pen.text(&format!(" {} ", hint.keys), theme.key())
                .text(" ", theme.text())
                .text(&hint.label, theme.loud());
        } else {
            pen.skip(gap_before(index)).text(&hint.keys, theme.loud().bold());
            pen.text(" ", theme.text()).text(&hint.label, theme.label());
        }
        pen.go_to(end);
    }
}

/// Whether the footer has something to say besides its hints for keys.
pub(crate) fn has_message(view: &View<'_>) -> bool {
    view.is_typing()
        || view.ui.alarm.is_open()
        || status(view).is_some()
        || view.ui.delivery.receiver().is_some()
}

/// The status line, or else the progress of a long operation.
fn status(view: &View<'_>) -> Option<StatusLine> {
    view.ui.status.line().cloned().or_else(|| progress(view))
}

fn progress(view: &View<'_>) -> Option<StatusLine> {
    let text = match view.simulation.opening_progress() {
        Some(progress) => format!("replaying: {progress}; Esc stops here"),
        None if view.ui.saving.is_preparing() => "saving the rest of the play".to_owned(),
        None => format!("searching: {}; Esc stops", view.simulation.current_search()?),
    };
    Some(StatusLine::new(text, None))
}

fn hints(view: &View<'_>, layout: &Layout, width: u16) -> Vec<KeyHint> {
    if view.ui.what_if.is_editing() {
        return editor_hints(view, width);
    }
    if view.shows_presenter(layout) && !view.ui.alarm.is_open() {
        return Vec::new();
    }
    let repeat_label = repeat_label(view);
    let is_repeating = repeat_label.is_some();
    let is_exploring = view.top_pane().is_none()
        && view.focused_message().is_none()
        && view.playing_as.is_none()
        && view.simulation.attempt().is_none()
        && view.open_choices().is_none()
        && !view.ui.lesson.has_answered();
    let mut hints = if is_exploring && !is_repeating {
        fixed_hints(view, width)
    } else {
        ranked_hints(view, repeat_label.as_deref(), width)
    };

    // If the window is waiting for the user, highlight the key to press next.
    let waits_for_user =
        view.ui.top_pane().is_some() || view.simulation.history().is_at_start() || is_repeating;
    if let Some(first) = hints.first_mut() {
        first.is_next = waits_for_user && !(is_exploring && view.ui.clock.is_running());
    }
    hints
}

/// The editor's keys in the order of their ranks, as many as fit.
fn editor_hints(view: &View<'_>, width: u16) -> Vec<KeyHint> {
    let mut hints: Vec<_> =
        keymap::footer(view).into_iter().map(|it| KeyHint::new(view, it, None)).collect();
    while hints.iter().map(padded_width).sum::<u16>() > width + HINT_GAP - gap_before(0) {
        hints.pop();
    }
    hints
}

/// The hints while the user is exploring, in [`FOOTER_KEY_ORDER`], as many as fit. Whatever is open may add urgent keys,
/// such as those of a play, which replace the last hints that are not urgent.
fn fixed_hints(view: &View<'_>, width: u16) -> Vec<KeyHint> {
    let mut hints: Vec<_> =
        FOOTER_KEY_ORDER.iter().filter_map(|id| fixed_hint(view, *id)).collect();
    let mut urgent = keymap::footer(view);
    urgent.retain(|binding| binding.rank <= CLOCK_RANK || (binding.is_urgent)(view));
    for &binding in &urgent {
        if !hints.iter().any(|hint| hint.binding.first_key() == binding.first_key()) {
            hints.push(KeyHint::new(view, binding, None));
        }
    }
    let help = fixed_hint(view, BindingId::Help);
    let available_width =
        (width + HINT_GAP - gap_before(0)).saturating_sub(help.as_ref().map_or(0, padded_width));
    let total_width = |hints: &[KeyHint]| hints.iter().map(padded_width).sum::<u16>();
    while total_width(&hints) > available_width {
        let is_optional =
            |hint: &KeyHint| !urgent.iter().any(|it| it.first_key() == hint.binding.first_key());
        hints.remove(hints.iter().rposition(is_optional).unwrap_or(hints.len() - 1));
    }
    // The help is at the right edge.
    let spare_width = available_width - total_width(&hints);
    if let Some(last) = hints.last_mut() {
        last.width_min = last.width() + spare_width;
    }
    hints.extend(help);
    hints
}

/// The hint in the place of `id`. A place whose hint can change has the width of its longer form, so that no other moves.
fn fixed_hint(view: &View<'_>, id: BindingId) -> Option<KeyHint> {
    let server = view.selected();
    let (id, width_min) = match id {
        BindingId::RunOrPause => (id, columns("space pause")),
        BindingId::Crash => {
            let width = columns("r restart s") + digits(view.cluster.node_count() as u64);
            (if server.is_up() { id } else { BindingId::Restart }, width)
        }
        BindingId::Split if view.facts.has_cut_link() => (BindingId::Heal, columns("p split")),
        _ => (id, 0),
    };
    // If another binding shadows the key, the hint describes that binding.
    let (binding, _) = keymap::topmost_binding(view.keymap.key(id), view)?;
    // The selection follows the leader without notice, so a key that acts on it names it.
    let label = binding.label.in_footer(view, Some(server.id()));
    Some(KeyHint { label, width_min, ..KeyHint::new(view, binding, None) })
}

/// Hints for the available keys, most important first, as many as fit.
fn ranked_hints(view: &View<'_>, repeat_label: Option<&str>, width_max: u16) -> Vec<KeyHint> {
    let mut hints = Vec::new();
    for binding in ranking::ranked_bindings(view, repeat_label.is_some()) {
        let hint = KeyHint::new(view, binding, repeat_label);
        hints.push(if binding.is(BindingId::FollowServer) { hint.following(view) } else { hint });
    }
    // The hint for the help comes last, and is shown however narrow the footer is.
    hints.sort_by_key(|hint| hint.binding.is(BindingId::Help));
    let mut required = urgency::urgent_stepping_keys(view);
    // Beside the message about an answer, these must not displace the key that goes on.
    required.retain(|_| !view.ui.lesson.has_answered());
    required.push(BindingId::Help);
    let is_optional = |hint: &KeyHint| !required.iter().any(|id| hint.binding.is(*id));
    let mut width: u16 = hints.iter().map(padded_width).sum();
    while (width > width_max || hints.len() > HINTS_MAX + 1)
        && let Some(index) = hints.iter().rposition(is_optional)
    {
        width -= padded_width(&hints.remove(index));
    }
    hints
}

/// A hint's width, including the gap to its neighbour.
fn padded_width(hint: &KeyHint) -> u16 {
    hint.width() + HINT_GAP
}

/// If the user has gone back in time, returns a label for the tick key that names the recorded actions it would repeat.
fn repeat_label(view: &View<'_>) -> Option<String> {
    let actions = view.simulation.outlook().known_next_actions()?;
    if !matches!(view.top_pane(), None | Some(Pane::Text)) {
        return None;
    }
    let actions = words::clipped(actions.as_bytes(), STATEMENT_CHARS_MAX);
    Some(match view.simulation.history().tick_of_next_action() {
        Some(tick) if tick > view.cluster.now() => format!("tick (at {tick}: {actions})"),
        _ => format!("repeat: {actions}"),
    })
}
