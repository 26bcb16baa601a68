//! Footer: the status line, the question of the key `<`, advice in an election, or else hints for the available keys.
//! Clicking a hint presses its key.

use super::{advice, prompt, status_line};
use crate::raft::ids::NodeId;
use crate::raft::transport::MessageKind;
use crate::session::course::lesson::Attempt;
use crate::session::{Page, TaskState};
use crate::sim::cluster::event::MessageSummary;
use crate::sim::play::lesson::Task;
use crate::sim::play::statement::ANSWER_LETTERS;
use crate::tui::context::keymap::{self, KeyBinding, KeyGroup, footer};
use crate::tui::context::{View, words};
use crate::tui::screen::network::inbox;
use crate::tui::screen::presenter;
use crate::tui::state::layout::Layout;
use crate::tui::state::{Pane, StatusLine};
use crate::tui::toolkit::input::KeyCode::Char;
use crate::tui::toolkit::input::{Key, KeyCode, name};
use crate::tui::toolkit::pen::{Pen, columns};
use ratatui::buffer::Buffer;
use ratatui::layout::Position;

/// The most characters of a statement in a hint.
const STATEMENT_CHARS_MAX: usize = 28;
/// The most messages that are looked at to rank a hint.
const FLIGHTS_SEARCHED_MAX: usize = 1000;
/// The rank of the most important hints.
const TOP_RANK: u8 = 1;
/// The rank of the keys that pass time.
const CLOCK_RANK: u8 = 2;
/// The blank columns between two hints.
const HINT_GAP: u16 = 2;

/// The keys of free play, in their order. The line feed stands for Enter.
const PLACES: &str = " scxp\nebLAwq:ut<J+-";

/// A footer hint for one key, or for a group of related keys.
struct KeyHint {
    binding: &'static KeyBinding,
    /// The keys as they are written: `x`, `1-4`, `Up Down`.
    keys: String,
    label: String,
    /// Highlighted as the key to press next.
    is_next: bool,
    /// The columns that it keeps even if its label is shorter.
    width_min: u16,
    /// The digit that has to be pressed first, to select the server that the hint is about.
    selecting_key: Option<Key>,
}

impl KeyHint {
    /// The columns from the start of the keys to the end of its place.
    fn width(&self) -> u16 {
        // A highlighted key has a space of its own after it.
        let gap = if self.is_next { 2 } else { 1 };
        self.width_min.max(columns(&self.keys) + gap + columns(&self.label))
    }

    /// The name of the key that is written `column` columns into the hint. `None` on the label.
    fn key_name_at(&self, column: u16) -> Option<&str> {
        let mut end = 0;
        for key_name in self.keys.split([' ', '-']) {
            end += columns(key_name) + 1;
            if column < end {
                return Some(key_name);
            }
        }
        None
    }

    /// The key for a click `column` columns into the hint. If the hint names several keys, the one that was clicked. A
    /// click on the label means the first key, except for ranges such as `1-9`, where the user has to choose.
    fn key_at(&self, column: u16) -> Option<Key> {
        if self.selecting_key.is_some() {
            return self.selecting_key;
        }
        let keys = self.binding.keys;
        if let Some(clicked_name) = self.key_name_at(column)
            && let Some((key, _)) = keys.iter().find(|(key, _)| name(*key) == clicked_name)
        {
            return Some(*key);
        }
        let is_range = self.keys.chars().nth(1) == Some('-');
        if is_range { None } else { keys.first().map(|(key, _)| *key) }
    }
}

/// The blank columns before the hint at this index.
fn gap_before(index: usize) -> u16 {
    if index == 0 { 1 } else { HINT_GAP }
}

/// The key that a click in the footer presses.
pub(crate) fn hit(view: &View<'_>, layout: &Layout, position: Position) -> Option<Key> {
    if let Some(prompt) = &view.ui.prompt {
        return prompt::hit(view, prompt, layout, position);
    }
    if !layout.keys.contains(position) || status(view).is_some() {
        return None;
    }
    if let Some(receiver) = view.ui.receiver {
        return inbox::question_key(view, receiver, layout.keys, position);
    }
    if advice::text(view, layout.keys.width).is_some() {
        return None;
    }
    let mut end = layout.keys.x;
    for (index, hint) in hints(view, layout).iter().enumerate() {
        let start = end + gap_before(index);
        end = start + hint.width();
        if position.x < end {
            return hint.key_at(position.x.saturating_sub(start));
        }
    }
    None
}

pub(crate) fn draw(view: &View<'_>, layout: &Layout, buffer: &mut Buffer) {
    let theme = view.theme;
    let area = layout.keys;
    if let Some(status) = status(view) {
        status_line::draw(&status, theme, area, buffer);
        return;
    }
    let mut pen = Pen::on(buffer, area, 0, theme);
    if let Some(receiver) = view.ui.receiver {
        inbox::draw_question(view, receiver, &mut pen);
        return;
    }
    if let Some(text) = advice::text(view, area.width) {
        advice::draw(view, &text, &mut pen);
        return;
    }
    for (index, hint) in hints(view, layout).iter().enumerate() {
        let end = pen.column() + gap_before(index) + hint.width();
        if hint.is_next {
            pen.text(&format!(" {} ", hint.keys), theme.ask())
                .text(" ", theme.text())
                .text(&hint.label, theme.loud());
        } else {
            let is_refused = (hint.binding.refusal)(view).is_some();
            let key_style = if is_refused { theme.faint() } else { theme.loud().bold() };
            pen.skip(gap_before(index)).text(&hint.keys, key_style);
            pen.text(" ", theme.text()).text(&hint.label, theme.label());
        }
        pen.go_to(end);
    }
}

/// Whether the footer has something to say besides its hints for keys.
pub(in crate::tui::screen) fn has_message(view: &View<'_>, width: u16) -> bool {
    view.is_typing()
        || status(view).is_some()
        || view.ui.receiver.is_some()
        || advice::text(view, width).is_some()
}

/// The status line, or else the progress of a long operation.
fn status(view: &View<'_>) -> Option<StatusLine> {
    if let Some(status) = &view.ui.status {
        return Some(status.clone());
    }
    let text = match view.simulation.opening_progress() {
        Some(progress) => format!("replaying: {progress}; Esc stops here"),
        None => format!("searching: {}; Esc stops", view.simulation.current_search()?),
    };
    Some(StatusLine { text, is_alarm: false })
}

fn hints(view: &View<'_>, layout: &Layout) -> Vec<KeyHint> {
    if presenter::is_shown(view, layout) {
        return Vec::new();
    }
    let repeat_label = repeat_label(view);
    let is_repeating = repeat_label.is_some();
    let is_free_play = view.top_pane().is_none()
        && view.focused_message().is_none()
        && view.playing_as.is_none()
        && view.simulation.attempt().is_none()
        && view.open_choices().is_none()
        && !view.ui.has_answered;
    let mut hints = if is_free_play && !is_repeating {
        fixed_hints(view, layout.keys.width)
    } else {
        ranked_hints(view, repeat_label.as_deref(), layout.keys.width)
    };

    // If the window is waiting for the user, highlight the key to press next.
    let waits_for_user =
        view.ui.top_pane().is_some() || view.simulation.history().is_at_start() || is_repeating;
    if let Some(first) = hints.first_mut() {
        first.is_next = waits_for_user && !(is_free_play && view.ui.is_running);
    }
    hints
}

/// The hints of free play, which stay in their [`PLACES`] whatever the cluster does. If an urgent key does not fit, it
/// replaces the last hint that is not urgent.
fn fixed_hints(view: &View<'_>, width: u16) -> Vec<KeyHint> {
    let hint_of = |key: Key| Some(hint(view, keymap::topmost_binding(key, view)?.0, None));
    let mut hints = Vec::new();
    for key in PLACES.chars() {
        // A hint that can change keeps the width of its longer form.
        let (code, width_min) = match key {
            ' ' => (Char(' '), columns("space pause")),
            'x' if !view.selected().is_up() => (Char('r'), columns("x crash")),
            'p' if view.facts.has_cut_link() => (Char('H'), columns("p split")),
            '\n' => (KeyCode::Enter, 0),
            key => (Char(key), 0),
        };
        let Some(hint) = hint_of(Key::plain(code)) else { continue };
        let label = if code == Char('c') { "set/get/del".to_owned() } else { hint.label };
        hints.push(KeyHint { label, width_min, ..hint });
    }
    let urgent = urgent_bindings(view);
    for &binding in &urgent {
        if !hints.iter().any(|hint| first_key(hint.binding) == first_key(binding)) {
            hints.push(hint(view, binding, None));
        }
    }
    let help = hint_of(Key::char('?'));
    let room =
        (width + HINT_GAP - gap_before(0)).saturating_sub(help.as_ref().map_or(0, padded_width));
    let total_width = |hints: &[KeyHint]| hints.iter().map(padded_width).sum::<u16>();
    while total_width(&hints) > room {
        let may_go =
            |hint: &KeyHint| !urgent.iter().any(|it| first_key(it) == first_key(hint.binding));
        hints.remove(hints.iter().rposition(may_go).unwrap_or(hints.len() - 1));
    }
    // The help is at the right edge.
    let spare_width = room - total_width(&hints);
    if let Some(last) = hints.last_mut() {
        last.width_min = last.width() + spare_width;
    }
    hints.extend(help);
    hints
}

/// The available keys that matter at this moment of free play.
fn urgent_bindings(view: &View<'_>) -> Vec<&'static KeyBinding> {
    let is_paused = !view.ui.is_running && !view.simulation.is_live();
    let is_voting = has_votes_in_flight(view);
    let mut bindings = footer(view);
    bindings.retain(|binding| match first_key(binding).code {
        Char('.') => true,
        Char('e') => is_step_urgent(view),
        Char('J') => server_to_follow(view).is_some(),
        Char('<') => is_paused && selected_awaits_notable_message(view),
        Char('t') => is_paused && !is_voting && view.facts.leader.is_none() && !view.is_start(),
        _ => binding.rank <= CLOCK_RANK,
    });
    bindings
}

/// Hints for the available keys, most important first, as many as fit.
fn ranked_hints(view: &View<'_>, repeat_label: Option<&str>, width_max: u16) -> Vec<KeyHint> {
    let mut hints = Vec::new();
    for binding in ranked_bindings(view, repeat_label.is_some()) {
        hints.push(hint(view, binding, repeat_label));
    }
    hints.sort_by_key(|hint| is_pinned(hint.binding));
    let keeps_step = is_step_urgent(view);
    let keeps_follow = server_to_follow(view).is_some();
    let may_go = |hint: &KeyHint| {
        let is_urgent = (keeps_step && has_first_key_in(hint.binding, "e"))
            || (keeps_follow && has_first_key_in(hint.binding, "J"));
        !(is_pinned(hint.binding) || is_urgent)
    };
    let mut width: u16 = hints.iter().map(padded_width).sum();
    while width > width_max
        && let Some(index) = hints.iter().rposition(may_go)
    {
        width -= padded_width(&hints.remove(index));
    }
    hints
}

/// A hint's width, including the gap to its neighbour.
fn padded_width(hint: &KeyHint) -> u16 {
    hint.width() + HINT_GAP
}

/// Whether the footer must offer `e`. Now has no offers while it shows an RPC.
fn is_step_urgent(view: &View<'_>) -> bool {
    has_votes_in_flight(view) || view.stepped_rpc().is_some()
}

/// The server whose repair the footer offers to follow. A play's page has its own keys, and a running clock would make the
/// hint flicker.
fn server_to_follow(view: &View<'_>) -> Option<NodeId> {
    let is_paused = !view.ui.is_running && !view.simulation.is_live();
    let is_reading = view.simulation.is_at_text() || view.simulation.narrator().is_playing();
    let is_uncovered = matches!(view.top_pane(), None | Some(Pane::Text));
    if is_paused && is_uncovered && !is_reading && !view.hides_answers {
        view.server_in_repair()
    } else {
        None
    }
}

/// Whether an election can be followed message by message with `e`.
fn has_votes_in_flight(view: &View<'_>) -> bool {
    use MessageKind::{PreVote, PreVoteReply, Vote, VoteReply};
    let flights = view.seen_flights().take(FLIGHTS_SEARCHED_MAX);
    let mut kinds = flights.map(|flight| flight.envelope.message.kind());
    kinds.any(|kind| matches!(kind, Vote | VoteReply | PreVote | PreVoteReply))
}

/// In the past, the label of the key `s`: the recorded actions that it would repeat.
fn repeat_label(view: &View<'_>) -> Option<String> {
    let actions = view.simulation.known_next_actions()?;
    if !matches!(view.top_pane(), None | Some(Pane::Text)) {
        return None;
    }
    let actions = words::clipped(actions.as_bytes(), STATEMENT_CHARS_MAX);
    Some(match view.simulation.history().tick_of_next_action() {
        Some(tick) if tick > view.cluster.now() => format!("tick (at {tick}: {actions})"),
        _ => format!("repeat: {actions}"),
    })
}

/// The keys that deserve a hint, most important first. The sorts are stable, so each refines the order before it.
fn ranked_bindings(view: &View<'_>, is_repeating: bool) -> Vec<&'static KeyBinding> {
    let mut bindings = footer(view);
    rank_election_keys(view, &mut bindings);
    if view.playing_as.is_some() {
        // Which of these are available would reveal what the server cannot know.
        bindings.retain(|binding| !matches!(binding.group, KeyGroup::Network | KeyGroup::Messages));
    }
    if view.top_pane() == Some(Pane::Alarm) {
        // Point to the keys that explain the violation, and the rule that would have prevented it.
        let explains_violation = |binding: &&KeyBinding| {
            has_first_key_in(binding, "wS!") && binding.group != KeyGroup::Lesson
        };
        bindings.retain(|binding| binding.rank <= TOP_RANK || is_pinned(binding));
        bindings.extend(view.keymap.bindings.iter().filter(explains_violation));
    }
    let shows_text = matches!(view.simulation.page(), Some(Page::Text(_)));
    if !shows_text && let Some(attempt) = view.simulation.attempt() {
        rank_task_keys(view, &attempt, &mut bindings);
    }
    if server_to_follow(view).is_some() {
        put_after_tick(&mut bindings, "J");
    }
    if is_step_urgent(view) {
        put_after_tick(&mut bindings, "e");
    }
    // Enter is the way to deliver a message in the message list, and to give the selected answer.
    if (view.focused_message().is_some() && !view.ui.is_on_text()) || view.open_choices().is_some()
    {
        put_first(&mut bindings, KeyCode::Enter);
    }
    if matches!(view.top_pane(), Some(Pane::Answers | Pane::Lessons)) {
        // A stable sort puts the key for logs right after the keys of the list itself.
        bindings.sort_by_key(|binding| binding.rank > TOP_RANK && !has_first_key_in(binding, "I"));
    }
    // In the details, the next thing to do is to close them.
    if view.top_pane() == Some(Pane::Details) && view.focused_message().is_none() {
        put_first(&mut bindings, KeyCode::Esc);
    }
    // In the past, first show what `s` repeats, then `O`, which continues without it.
    if is_repeating {
        bindings.sort_by_key(|binding| match first_key(binding).code {
            Char('s') => 0,
            Char('O') => 1,
            _ => 2,
        });
    } else {
        bindings.retain(|binding| !has_first_key_in(binding, "O"));
    }
    bindings
}

/// Moves the bindings of a key to the front.
fn put_first(bindings: &mut [&KeyBinding], code: KeyCode) {
    // `false` sorts before `true`.
    bindings.sort_by_key(|binding| first_key(binding).code != code);
}

/// Keeps the keys that a task allows, and ranks those high that help with it.
fn rank_task_keys(view: &View<'_>, attempt: &Attempt<'_>, bindings: &mut Vec<&'static KeyBinding>) {
    bindings.retain(|binding| binding.is_allowed(view));
    let task = &attempt.task;
    let state = attempt.state();
    let is_done = matches!(state, Some(TaskState::Done { .. })) && view.open_choices().is_none();
    let is_missed = matches!(state, Some(TaskState::Missed(_)));
    bindings.sort_by_key(|binding| match binding.group {
        _ if is_done && has_first_key_in(binding, "n") => 0,
        KeyGroup::Lesson if is_missed && has_first_key_in(binding, "R") => 0,
        KeyGroup::Lesson | KeyGroup::Play if binding.rank == TOP_RANK => 1,
        _ if !task.allowed.is_empty() && acts_on_cluster(binding, task) => 2,
        _ => 3,
    });
}

/// While the clock is paused, moves `t` (elect) and `<` (deliver) forward at the moments when they matter.
fn rank_election_keys(view: &View<'_>, bindings: &mut Vec<&'static KeyBinding>) {
    if view.ui.is_running || view.simulation.is_live() {
        // Messages come and go, and the hint would flicker with them.
        bindings.retain(|binding| !has_first_key_in(binding, "<"));
        return;
    }
    // Without a leader, a write is refused, and an election is the thing to do.
    if view.facts.leader.is_none()
        && !view.is_start()
        && let Some(write_index) = index_of_key(bindings, "c")
        && let Some(elect_index) = index_of_key(bindings, "t")
    {
        let elect = bindings.remove(elect_index);
        bindings.insert(write_index, elect);
    }
    if selected_awaits_notable_message(view) {
        put_after_tick(bindings, "<");
    }
}

/// Moves the binding of a key forward, to right after that of `s`.
fn put_after_tick(bindings: &mut [&KeyBinding], key: &str) {
    if let Some(tick_index) = index_of_key(bindings, "s") {
        bindings[tick_index + 1..].sort_by_key(|binding| !has_first_key_in(binding, key));
    }
}

fn index_of_key(bindings: &[&KeyBinding], key: &str) -> Option<usize> {
    bindings.iter().position(|binding| has_first_key_in(binding, key))
}

/// Whether a rejection, or a message that is not routine, is in flight to the selected server.
fn selected_awaits_notable_message(view: &View<'_>) -> bool {
    let receiver = view.selected().id();
    let flights = view.cluster.messages_in_flight().take(FLIGHTS_SEARCHED_MAX);
    let envelopes = flights.map(|flight| &flight.envelope);
    envelopes.filter(|envelope| envelope.to == receiver).any(|envelope| {
        let is_rejection = || MessageSummary::of(envelope).is_yes() == Some(false);
        !envelope.message.kind().is_routine() || is_rejection()
    })
}

/// Whether a key acts on the cluster other than by advancing time. The menu key counts if the task allows a verb that only
/// the menu offers.
fn acts_on_cluster(binding: &KeyBinding, task: &Task<'_>) -> bool {
    if binding.group != KeyGroup::Time && binding.verbs().next().is_some() {
        return true;
    }
    has_first_key_in(binding, "A")
        && task.allowed.iter().any(|allowed| keymap::is_menu_only_verb(&allowed.beginning))
}

/// Whether a hint is shown however narrow the footer is.
fn is_pinned(binding: &KeyBinding) -> bool {
    has_first_key_in(binding, "?") && binding.group == KeyGroup::Window
}

/// Whether the first key of a binding is one of these characters.
fn has_first_key_in(binding: &KeyBinding, characters: &str) -> bool {
    matches!(first_key(binding).code, Char(character) if characters.contains(character))
}

fn first_key(binding: &KeyBinding) -> Key {
    let (key, _handler) = binding.keys[0];
    key
}

/// A binding's hint. The tick key shows what it would repeat, and the crash key warns if a task allows no restart.
fn hint(view: &View<'_>, binding: &'static KeyBinding, repeat_label: Option<&str>) -> KeyHint {
    if has_first_key_in(binding, "J") {
        return follow_hint(view, binding);
    }
    let keys = if binding.group == KeyGroup::Lesson
        && has_first_key_in(binding, "a")
        && let Some(choice_count) = view.open_choices()
    {
        format!("A-{}", ANSWER_LETTERS[choice_count.saturating_sub(1)])
    } else if is_pinned(binding) || has_first_key_in(binding, "nN") {
        // Show only the first key, because some keyboards lack the second.
        name(first_key(binding))
    } else {
        binding.shown()
    };
    let label = if has_first_key_in(binding, "s")
        && let Some(label) = repeat_label
    {
        label.to_owned()
    } else if has_first_key_in(binding, "x") && !view.task_allows("restart") {
        "crash for good".to_owned()
    } else {
        binding.label.at(view).to_owned()
    };
    KeyHint { binding, keys, label, is_next: false, width_min: 0, selecting_key: None }
}

/// The hint for following the server in repair, or else the selected one.
fn follow_hint(view: &View<'_>, binding: &'static KeyBinding) -> KeyHint {
    let server = server_to_follow(view).unwrap_or(view.selected().id());
    let digit = words::selecting_digit(view, server).and_then(|digit| digit.chars().next());
    KeyHint {
        binding,
        keys: words::keys_on(view, server, &binding.shown()),
        label: format!("{} {server}", binding.label.at(view)),
        is_next: false,
        width_min: 0,
        selecting_key: digit.map(Key::char),
    }
}
