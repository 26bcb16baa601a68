//! Dispatches a key press. [`App::handle_key`] lists the stages that a key passes through, in order.

use crate::raft::ids::NodeId;
use crate::sim::history::Moment;
use crate::tui::features::lesson::keys::page_key;
use crate::tui::features::lesson::{self, questions};
use crate::tui::features::milestones::keys::clicker_key;
use crate::tui::features::navigation::guessed_keys;
use crate::tui::features::{causes, help, selection};
use crate::tui::state::{App, KeyPress, Pane};
use crate::tui::toolkit::input::{self, Input, Key, KeyCode, script};
use crate::tui::view_model::keymap::conditions::ONLY_OWN;
use crate::tui::view_model::keymap::{self, BindingId, KeyGroup, KeyKind, ResolvedKey};
use crate::tui::view_model::{Flow, KeyRefusal, KeyResult};

const ESC: Key = Key::plain(KeyCode::Esc);

/// What a key means now, according to the keymap.
enum KeyMeaning {
    /// Its binding is available.
    Run(ResolvedKey),
    /// It acts on a message, but none is selected. The message at this row of the Messages pane is the best candidate.
    ProposeMessage { row: usize },
    /// It is Esc, and nothing is open. It stops the pending work, or else is refused for this reason.
    StopWork(&'static str),
    /// Its binding is unavailable, for this reason.
    Refuse(&'static str),
    /// It has no binding in the current modes.
    Unbound,
}

/// The run's position, and whether it is about to advance.
#[derive(PartialEq, Eq)]
struct RunState {
    moment: Moment,
    has_requested_work: bool,
    is_running: bool,
}

impl App {
    pub(super) fn press(&mut self, key: Key) {
        self.run_handler(|app| app.handle_key(key));
    }

    /// The user cannot see what a key would do, so only those that quit or suspend work, whatever is open. A letter that
    /// was meant for a text field does not quit.
    pub(super) fn press_while_too_small(&mut self, key: Key) {
        let key = script::to_ascii_key(key);
        let view = self.view();
        if key.types() && (view.is_typing() || view.has_help_search()) {
            return;
        }
        let ids = [BindingId::Quit, BindingId::QuitAnywhere, BindingId::Suspend];
        let bindings = ids.into_iter().map(|id| view.keymap.binding(id));
        let handler =
            bindings.filter(|it| it.description(&view).is_some()).find_map(|it| it.does(key));
        if let Some(handler) = handler {
            handler(self);
        }
    }

    /// Passes a key through these stages, until one of them consumes it.
    fn handle_key(&mut self, key: Key) -> KeyResult {
        // 1. A layer may take the key, as the log editor does.
        let flow = self.offer(|layer, app| (layer.capture_key)(app, key))?;
        if flow == Flow::Handled {
            return Ok(());
        }

        // 2. Some keys stand for others.
        let key = page_key(self, key)
            .or_else(|| clicker_key(self, key))
            .unwrap_or_else(|| help::normalize_key(self, key));
        let step_key = self.step_key(key);
        self.recent_input.set_stepping_arrow(step_key.and(Some(key)));
        let key = step_key.unwrap_or(key);

        // 3. A layer may refuse a key that was probably pressed out of habit.
        let press = self.recent_input.record_key(key, self.now);
        if press.is_held {
            lesson::note_held_key(self);
        }
        self.offer(|layer, app| (layer.check_key)(app, press).map(|()| Flow::Passed))?;

        // 4. The keymap decides, and the layers get a key that it does not know.
        match self.meaning_of(key) {
            KeyMeaning::Run(resolved) => self.press_bound(resolved, press)?,
            KeyMeaning::ProposeMessage { row } => selection::propose_message(self, row, key),
            KeyMeaning::StopWork(reason) => self.stop_or_refuse(reason)?,
            KeyMeaning::Refuse(reason) => {
                return Err(KeyRefusal::of_binding(reason, self.ui.selection.server()));
            }
            KeyMeaning::Unbound => {
                self.offer(|layer, app| (layer.unbound_key)(app, key))?;
            }
        }
        Ok(())
    }

    /// Translates Right and Left to the keys for a step forwards and back, unless the arrow has another use now.
    fn step_key(&self, key: Key) -> Option<Key> {
        let is_forward = key == Key::plain(KeyCode::Right);
        if !is_forward && key != Key::plain(KeyCode::Left) {
            return None;
        }
        let (ui, view) = (&self.ui, self.view());
        if ui.top_pane().is_some() || ui.prompt.is_open() {
            return None;
        }
        let steps = match ui.selection.focused_pane() {
            Pane::Logs if ui.selection.is_on_entry() || ui.display.is_zoomed() => false,
            // Right must not stop stepping just because a step has added the first entry.
            Pane::Logs if self.recent_input.has_stepped_by_arrow() => true,
            Pane::Logs if is_forward => {
                view.pane_extent(Pane::Logs, self.frame.layout()).count == 0
            }
            // A user who runs past the start of a log does not mean to go back in time.
            Pane::Logs => self.recent_input.last_key() != Some(key),
            pane => matches!(pane, Pane::Messages | Pane::Store),
        };
        let binding = if is_forward { BindingId::Step } else { BindingId::StepBack };
        steps.then(|| view.keymap.key(binding))
    }

    fn meaning_of(&self, key: Key) -> KeyMeaning {
        let view = self.view();
        let reason = match keymap::meaning(key, &view) {
            None => return KeyMeaning::Unbound,
            Some(Ok(resolved)) => return KeyMeaning::Run(resolved),
            Some(Err(reason)) => reason,
        };
        if keymap::needs_message(key, &view) {
            if view.playing_as.is_some() {
                return KeyMeaning::Refuse(ONLY_OWN);
            }
            if let Some(row) = selection::best_message_row(self) {
                return KeyMeaning::ProposeMessage { row };
            }
        }
        if key == ESC { KeyMeaning::StopWork(reason) } else { KeyMeaning::Refuse(reason) }
    }

    /// Runs an available key, unless it would skip or answer a question that has only just appeared.
    fn press_bound(&mut self, (binding, handler): ResolvedKey, press: KeyPress) -> KeyResult {
        questions::check_not_too_soon(self, binding.kind, press.is_held)?;
        self.ui.status.clear();
        lesson::note_key(self, binding.kind);
        if !binding.is(BindingId::Return) {
            self.ui.what_if.forget_warning();
        }
        let selected_before = self.ui.selection.server();
        let focused_before = self.ui.selection.focused_pane();
        self.run_binding((binding, handler));
        self.report_hidden_effect(selected_before, focused_before);
        if binding.group == KeyGroup::Moving {
            guessed_keys::suggest_intended_key(self, press, selected_before);
        }
        Ok(())
    }

    /// Runs a key's handler. If a play is animating towards its next page, skips to that page first, which may consume
    /// the key.
    pub(crate) fn run_binding(&mut self, (binding, handler): ResolvedKey) {
        let keeps_walk = matches!(
            binding.kind,
            KeyKind::KeepsWalk | KeyKind::OnlyFinishesAnimation | KeyKind::ChangesNothing
        );
        if !keeps_walk {
            causes::end_walk(self);
        }
        let is_consumed = lesson::skip_animation_for_key(self, binding.kind);
        if is_consumed {
            return;
        }
        let state_before = self.run_state();
        handler(self);
        if self.run_state() != state_before {
            // A user who acts or moves in time wants to see what happens there.
            self.ui.causes.follow_newest();
        }
    }

    /// Handles a key that has no binding, and that no layer above the panes wants.
    pub(super) fn press_unbound(&mut self, key: Key) -> KeyResult {
        if script::is_non_latin_key(key) {
            return Err(script::NEEDS_LATIN.into());
        } else if key.alt {
            // Outside a text field, no Alt key is bound. So treat this as Esc and another key, pressed so quickly that
            // the terminal sent them together.
            self.press(ESC);
            let second = Key { alt: false, ..key };
            self.finish_input();
            self.prepare_for(&Input::Key(second));
            self.press(second);
        } else if let KeyCode::Char(capital @ 'A'..='Z') = key.code
            && let Some((binding, _)) =
                keymap::topmost_binding(Key::char(capital.to_ascii_lowercase()), &self.view())
        {
            let letter = capital.to_ascii_lowercase();
            return Err(format!(
                "{capital} does nothing here; is Caps Lock on? Lower-case {letter} is \"{}\"",
                binding.label.usual()
            )
            .into());
        } else {
            return Err(format!("{} does nothing here: ? lists the keys", input::name(key)).into());
        }
        Ok(())
    }

    fn stop_or_refuse(&mut self, reason: &str) -> KeyResult {
        let had_work = self.cancel_work();
        if had_work {
            Ok(())
        } else {
            Err(KeyRefusal::of_binding(reason, self.ui.selection.server()))
        }
    }

    fn run_state(&self) -> RunState {
        RunState {
            moment: self.simulation.history().here(),
            has_requested_work: self.simulation.has_requested_work(),
            is_running: self.ui.clock.is_running(),
        }
    }

    /// Reports an effect that the screen does not show: a server was selected on the start screen, or the focus moved while
    /// a text or an overlay is open.
    fn report_hidden_effect(&mut self, selected_before: NodeId, focused_before: Pane) {
        if self.ui.selection.server() != selected_before && self.view().is_start() {
            self.ui.status.say_as_fallback(format!("{} is selected", self.ui.selection.server()));
            return;
        }
        // The layout is still that of the frame before the key.
        let has_just_opened_stores =
            self.ui.display.shows_stores() && self.frame.layout().place(Pane::Store).is_none();
        let is_hard_to_see = self.frame.layout().reading_area.is_some()
            || self.frame.layout().place(focused_before).is_none();
        if self.ui.selection.focused_pane() != focused_before
            && is_hard_to_see
            && !has_just_opened_stores
        {
            self.ui.status.say_as_fallback(format!(
                "the focus is on {}",
                self.ui.selection.focused_pane().name()
            ));
        }
    }
}
