//! The alarm: something was just broken. Everything waits until that is read.

use super::{Row, Sheet};
use crate::check::Violation;
use crate::simulation::Simulation;
use crate::tui::input::Key;
use crate::tui::keymap::{Mode, name};
use crate::tui::pace::SEEN_MIN;
use crate::tui::panes::{PLAIN, Pane, PaneRow};
use crate::tui::scroll::Scroll;
use crate::tui::ui::{Alarm, Opened, Ui};
use crate::tui::update::App;
use crate::tui::view::View;

pub const PANE: PaneRow = PaneRow {
    pane: Pane::Alarm,
    name: "Alarm",
    modes: &[Mode::Of(Pane::Alarm), Mode::Play, Mode::Panes, Mode::Everywhere],
    sheet: Some(sheet),
    ..PLAIN
};

/// The keys that people press again and again without looking.
const STEPPING: [Key; 2] = [Key::char('s'), Key::char('e')];

impl App {
    /// Something was broken: everything waits until the person has read it.
    pub fn show_alarm(&mut self, broken: Vec<Violation>) {
        let was_running = std::mem::take(&mut self.ui.is_running);
        // The alarm says it all; the last line is for its keys.
        self.ui.status = None;
        self.ui.opened = Opened::default();
        *self.ui.scroll_of_mut(Pane::Alarm) = Scroll::default();
        self.ui.alarm = Some(Alarm { broken, was_running });
        self.ui.alarm_key =
            self.last_key().filter(|key| STEPPING.contains(key)).map(|key| (key, false));
    }

    /// Keeps the key that raised an alarm from closing it unread: the first time, and as long as it comes in quick
    /// succession. `since` is when the key before was pressed. Tells whether it did.
    pub(in crate::tui) fn keeps_alarm(&mut self, key: Key, since: u64) -> bool {
        let raised = self.ui.alarm_key.take().filter(|_| self.ui.top() == Some(Pane::Alarm));
        let is_hasty = self.now < since.saturating_add(SEEN_MIN);
        let keeps = raised.is_some_and(|(own, was_warned)| own == key && (is_hasty || !was_warned));
        if keeps {
            self.ui.alarm_key = Some((key, true));
            self.ui.say(format!(
                "an invariant is violated: read this first, then {} goes on",
                name(key)
            ));
        }
        keeps
    }

    /// Closes the alarm or the text and goes on, running again if it was. After an alarm the text of the moment is
    /// there again.
    pub fn go_on_after_alarm(&mut self) {
        self.ui.opened = Opened::default();
        (self.ui.text.is_closed, self.ui.text.holds_up) = (self.ui.alarm.is_none(), false);
        if let Some(alarm) = self.ui.alarm.take() {
            self.ui.is_running = alarm.was_running;
        }
        self.tell_found();
    }

    /// An app that is opened where something is broken already says so.
    pub fn say_what_is_broken(simulation: &Simulation, ui: &mut Ui) {
        if let Some(last) = simulation.violations().last() {
            ui.warn(last.sentence());
        }
    }
}

/// What was broken: who did it, and which rule is off.
pub(super) fn sheet(view: &View<'_>) -> Sheet {
    let broken: &[Violation] = view.ui.alarm.as_ref().map_or(&[], |alarm| &alarm.broken);
    let name = match broken {
        [] => String::new(),
        [only] => format!("VIOLATED {}", only.invariant),
        [first, more @ ..] => format!("VIOLATED {} and {} more", first.invariant, more.len()),
    };
    let told = broken.iter().map(|violation| Row::Loud(violation.sentence()));
    let meant = broken.iter().map(|violation| {
        let row = violation.invariant.row();
        Row::Text(format!("{} ({}): {}", row.word, row.source, row.sentence))
    });
    // One mishap often violates several, one after the other. That the first led to this one is not known.
    let first = view.simulation.violations().first().filter(|first| !broken.contains(first));
    let first = first
        .map(|first| Row::Text(format!("The first violation of this run: {}", first.sentence())));
    Sheet {
        name,
        is_alarm: true,
        has_bar: false,
        rows: told.chain(first).chain(meant).collect(),
        ..Sheet::default()
    }
}
