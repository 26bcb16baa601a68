//! Keymap: what a key means now. One table of bindings drives input, the footer, the help and the tests.
//!
//! A key has at most one meaning per [`Mode`]. If a key is unavailable, its row gives the user a reason. The rows are
//! listed in [`crate::tui::app::bindings`], and [`row`] builds them.

mod binding_id;
pub(crate) mod conditions;
pub(crate) mod label;
mod modes;
pub(crate) mod refusal;
pub(crate) mod row;

use super::View;
use crate::raft::ids::NodeId;
use crate::sim::play::verbs::{Verb, verb_named};
use crate::tui::state::{App, Mode};
use crate::tui::toolkit::input::{Key, name};
use crate::tui::toolkit::line_editor::{EDITS, Edit};
use std::collections::BTreeMap;
use strum::VariantArray;

pub(crate) use binding_id::BindingId;
pub use label::Label;

pub(crate) type KeyHandler = fn(&mut App);

/// How a key interacts with two things that may be in progress: a cause walk, and a play's animation to its next text.
///
/// In a cause walk, the user steps from an event to its cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum KeyKind {
    /// Ends a cause walk. Finishes the animation first.
    Usual,
    /// Like `Usual`, but keeps the walk.
    KeepsWalk,
    /// If the animation is running, finishes it and does nothing else. Keeps the walk.
    OnlyFinishesAnimation,
    /// Advances the play, but never past a question or a task that has only just appeared.
    GoesOn,
    /// Answers a question, but never one that the user cannot have seen yet.
    Answers,
    /// Closes or quits without finishing the animation.
    Leaves,
    /// Affects neither the walk nor the animation.
    ChangesNothing,
}

/// One row of the keymap: a group of related keys.
pub struct KeyBinding {
    pub(crate) id: Option<BindingId>,
    /// Each key with its handler.
    pub keys: &'static [(Key, KeyHandler)],
    /// How the keys are written, if not as the first key's name: `1-9`, `g G`.
    pub(crate) spelled: &'static str,
    pub(crate) footer_shows_first_key_only: bool,
    /// A word or two for the footer.
    pub label: Label,
    /// The description for the help.
    pub sentence: &'static str,
    pub(crate) in_browser: InBrowser,
    /// The equivalent statement at the prompt, or several with commas between them. Empty if there is none.
    pub(crate) verb: &'static str,
    /// The help heading that lists the keys.
    pub group: KeyGroup,
    /// The modes in which the binding applies.
    pub modes: &'static [Mode],
    /// Returns why the keys are unavailable now, or `None` if they are available.
    pub(crate) refusal: fn(&View<'_>) -> Option<&'static str>,
    /// Whether the row gets its keys now, even if a higher mode binds them too.
    pub(crate) has_priority: fn(&View<'_>) -> bool,
    /// Priority in the footer: 1 is the highest, and 0 hides the row.
    pub(crate) rank: u8,
    /// Whether the footer adds this hint to its fixed ones. Needs a `rank`, and must not depend on the cluster, or the
    /// footer would flicker. In lessons and overlays, `footer::ranking` decides instead.
    pub(crate) is_urgent: fn(&View<'_>) -> bool,
    pub(crate) kind: KeyKind,
}

/// What a row's keys do in a web page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum InBrowser {
    Same,
    /// Something else, which this text describes.
    Described(&'static str),
    Unavailable,
}

/// A heading of the help.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum KeyGroup {
    Time,
    /// Navigation in an open play.
    Play,
    /// Questions and tasks of a lesson.
    Lesson,
    Nodes,
    Network,
    Messages,
    Clients,
    /// Cursor and focus movement.
    Moving,
    Alarm,
    /// Actions, lessons, invariants, rules and branches.
    Lists,
    Help,
    Typing,
    Window,
}

impl KeyGroup {
    /// Every heading with its title, in the order of the help.
    pub const ALL: [(Self, &'static str); 13] = [
        (Self::Time, "Time"),
        (Self::Play, "While a play is open"),
        (Self::Lesson, "At a question or a task of a lesson"),
        (Self::Nodes, "Servers"),
        (Self::Network, "Network"),
        (Self::Messages, "With a message selected"),
        (Self::Clients, "Clients and commands"),
        (Self::Moving, "Moving about"),
        (Self::Alarm, "When an invariant has just been violated"),
        (Self::Lists, "In a list"),
        (Self::Help, "In this help"),
        (Self::Typing, "While you type a line"),
        (Self::Window, "The window"),
    ];

    pub fn title(self) -> &'static str {
        // `ALL` is in the order of the variants.
        let (_, title) = Self::ALL[self as usize];
        title
    }
}

impl KeyBinding {
    pub(crate) fn is(&self, id: BindingId) -> bool {
        self.id == Some(id)
    }

    /// Whether the keys only move one step through time or a play, so that a press too many does no harm.
    pub(crate) fn only_steps(&self) -> bool {
        use BindingId::{
            Back, FollowServer, NextMilestone, PreviousMilestone, Step, StepBack, Tick,
        };
        let ids = [Tick, Back, Step, StepBack, FollowServer, NextMilestone, PreviousMilestone];
        ids.into_iter().any(|id| self.is(id)) || self.group == KeyGroup::Play
    }

    pub(crate) fn first_key(&self) -> Key {
        let (key, _handler) = self.keys[0];
        key
    }

    /// The keys as they are written: `x`, `space`, `1-9`, `g G`.
    pub fn shown(&self) -> String {
        if self.spelled.is_empty() { name(self.first_key()) } else { self.spelled.to_owned() }
    }

    /// The description for the current platform, or `None` if the keys do nothing on it.
    pub(crate) fn description(&self, view: &View<'_>) -> Option<&'static str> {
        if !view.preferences.in_browser {
            return Some(self.sentence);
        }
        match self.in_browser {
            InBrowser::Unavailable => None,
            InBrowser::Described(sentence) => Some(sentence),
            InBrowser::Same => Some(self.sentence),
        }
    }

    /// The handler of this key, if it belongs to the row.
    pub(crate) fn does(&self, key: Key) -> Option<KeyHandler> {
        self.keys.iter().find(|(bound_key, _)| *bound_key == key).map(|(_, handler)| *handler)
    }

    /// Whether the row's keys do something now.
    pub(crate) fn is_available(&self, view: &View<'_>) -> bool {
        self.is_in_mode(view) && (self.refusal)(view).is_none()
    }

    /// Whether the help and the manual list the row. Some rows exist only to block a key's usual meaning.
    pub fn is_listed(&self) -> bool {
        !matches!(self.modes, [Mode::Answered | Mode::Unanswered])
    }

    /// The play-language verbs for what the keys do to the cluster.
    pub(crate) fn verbs(&self) -> impl Iterator<Item = &'static str> {
        let verbs = self.verb.split(", ").filter_map(|statement| statement.split(' ').next());
        verbs.filter(|verb| verb_named(verb).is_some_and(Verb::acts))
    }

    /// Whether the task still allows what the key would do now. A key with two verbs has a label for each.
    pub(crate) fn is_allowed(&self, view: &View<'_>) -> bool {
        let has_second_label = self.label.at(view) != self.label.usual();
        let verb = if has_second_label { self.verbs().last() } else { self.verbs().next() };
        verb.is_none_or(|verb| view.task_allows(verb))
    }

    fn is_in_mode(&self, view: &View<'_>) -> bool {
        view.key_modes().iter().any(|mode| self.modes.contains(mode))
    }
}

/// A row, and the handler of one of its keys.
pub(crate) type ResolvedKey = (&'static KeyBinding, KeyHandler);

/// All bindings, with an index. A [`View`] carries it, so drawing need not name the table of handlers.
pub(crate) struct Keymap {
    /// In the order of the help.
    pub(crate) bindings: &'static [KeyBinding],
    /// The bindings indexed by key, in the same order, because every frame looks up dozens of keys.
    meanings: BTreeMap<Key, Vec<ResolvedKey>>,
    /// The named bindings, in the order of [`BindingId`].
    named: Vec<&'static KeyBinding>,
}

impl Keymap {
    /// Indexes the bindings. Panics if a key has two meanings in one mode, or if an id does not name exactly one row.
    /// Every window calls this, so such a mistake fails every test of the window.
    pub(crate) fn new(bindings: &'static [KeyBinding]) -> Self {
        let mut meanings = BTreeMap::<Key, Vec<ResolvedKey>>::new();
        for row in bindings {
            for &(key, handler) in row.keys {
                let key_meanings = meanings.entry(key).or_default();
                for mode in key_meanings.iter().flat_map(|(earlier, _)| earlier.modes) {
                    assert!(
                        !row.modes.contains(mode),
                        "{} is bound twice in {mode:?}: see the row \"{}\"",
                        name(key),
                        row.sentence
                    );
                }
                key_meanings.push((row, handler));
            }
        }
        let mut named = Vec::new();
        for &id in BindingId::VARIANTS {
            let rows: Vec<_> = bindings.iter().filter(|row| row.is(id)).collect();
            assert_eq!(rows.len(), 1, "exactly one row must have the id {id:?}");
            named.extend(rows);
        }
        Self { bindings, meanings, named }
    }

    pub(crate) fn binding(&self, id: BindingId) -> &'static KeyBinding {
        self.named[id as usize]
    }

    /// The first key of a binding. Another binding may shadow that key at the moment: see [`topmost_binding`].
    pub(crate) fn key(&self, id: BindingId) -> Key {
        self.binding(id).first_key()
    }

    /// A binding's first key as it is written in a message.
    pub(crate) fn key_name(&self, id: BindingId) -> String {
        name(self.key(id))
    }

    /// The verb that a key stands for, in case the user types the key as a command: `crash` for `x`.
    pub(crate) fn verb_of_key(&self, word: &str) -> Option<&'static str> {
        let key = Key::char(word.parse().ok()?);
        let row = self
            .bindings
            .iter()
            .find(|row| row.modes.contains(&Mode::Panes) && row.does(key).is_some())?;
        row.verb.split(' ').next().filter(|verb| verb_named(verb).is_some())
    }

    /// The first binding whose statement has this verb.
    pub(crate) fn binding_for_verb(&self, verb: &str) -> Option<&'static KeyBinding> {
        self.bindings.iter().find(|row| row.verb.split(' ').next() == Some(verb))
    }

    /// The key for a statement's verb, optionally with its label: `t elect`. Falls back to the statement itself: `:flush`.
    pub(crate) fn key_for(&self, statement: &str, with_label: bool) -> String {
        self.find_key(statement, with_label).unwrap_or_else(|| format!(":{statement}"))
    }

    /// Like [`Self::key_for`], but returns `None` if the statement has to be typed.
    pub(crate) fn find_key(&self, statement: &str, with_label: bool) -> Option<String> {
        match self.binding_for_verb(statement.split(' ').next()?) {
            Some(row) if with_label => Some(format!("{} {}", row.shown(), row.label.usual())),
            Some(row) => Some(row.shown()),
            None if with_label && is_menu_only_verb(statement) => Some(format!("A {statement}")),
            None => None,
        }
    }
}

/// Whether this verb has no key, but is offered by the menu.
pub(crate) fn is_menu_only_verb(verb: &str) -> bool {
    [
        "read", "peek", "snapshot", "transfer", "learner", "promote", "remove", "members", "wipe",
        "rot",
    ]
    .contains(&verb)
}

/// A key's current meaning, or why it is unavailable. `None` if the key is not bound.
pub fn meaning(key: Key, view: &View<'_>) -> Option<Result<ResolvedKey, &'static str>> {
    let (row, handler) = topmost_binding(key, view)?;
    match (row.refusal)(view) {
        Some(reason) => Some(Err(reason)),
        None => Some(Ok((row, handler))),
    }
}

/// Replaces `NODE` with the selected server in the reason why a binding is unavailable.
pub(crate) fn refusal_text(reason: &str, selected: NodeId) -> String {
    reason.replace("NODE", &selected.to_string())
}

/// Whether a key acts on the selected message.
pub(crate) fn needs_message(key: Key, view: &View<'_>) -> bool {
    topmost_binding(key, view).is_some_and(|(row, _)| row.group == KeyGroup::Messages)
}

/// The key's binding in the topmost mode that has one, unless another binding claims it through `has_priority`.
pub(crate) fn topmost_binding(key: Key, view: &View<'_>) -> Option<ResolvedKey> {
    // While the help has a search, editing keys edit it. Ctrl-U goes through its binding instead, so that the footer
    // lists it.
    let is_editing_key = || key != Key::ctrl('u') && Edit::of_key(key).is_some();
    if view.has_help_search() && (key.types() || is_editing_key()) {
        return None;
    }
    let meanings = view.keymap.meanings.get(&key)?;
    let has_priority = |(row, _): &&ResolvedKey| (row.has_priority)(view) && row.is_in_mode(view);
    if let Some(resolved) = meanings.iter().find(has_priority) {
        return Some(*resolved);
    }
    for mode in view.key_modes() {
        for &(row, handler) in meanings {
            if row.modes.contains(mode) && row.description(view).is_some() {
                return Some((row, handler));
            }
        }
    }
    None
}

/// The available bindings for the footer, most important first.
pub fn footer(view: &View<'_>) -> Vec<&'static KeyBinding> {
    let mut rows: Vec<_> = view
        .keymap
        .bindings
        .iter()
        .filter(|row| row.rank > 0 && row.is_available(view) && is_on_top(row, view))
        .collect();
    if !view.has_something_to_leave() {
        // Esc could at most close an RPC's report, which disappears by itself. Other keys need the space more.
        rows.retain(|row| !row.is(BindingId::Close));
    }
    let is_about_logs = view.simulation.own_logs.is_some()
        || view.ui.what_if.demonstrates_answer()
        || view.simulation.narrator().start_play().is_some();
    rows.retain(|row| is_about_logs || !row.is(BindingId::Answers));
    rows.sort_by_key(|row| row.rank);
    rows
}

/// Whether no higher mode shadows the row's first key.
fn is_on_top(row: &KeyBinding, view: &View<'_>) -> bool {
    topmost_binding(row.first_key(), view).is_some_and(|(top_row, _)| std::ptr::eq(top_row, row))
}

/// The names of all Ctrl and Alt keys that are bound now. A web page leaves the others to the browser.
pub fn chords(view: &View<'_>) -> String {
    let is_chord = |key: Key| key.ctrl || key.alt;
    let mut names = Vec::new();
    for &(key, _) in view.keymap.bindings.iter().flat_map(|row| row.keys) {
        if is_chord(key) && topmost_binding(key, view).is_some() && !names.contains(&name(key)) {
            names.push(name(key));
        }
    }
    if view.is_typing() || view.has_help_search() {
        let editing_keys = EDITS.iter().map(|(key, _)| *key);
        names.extend(editing_keys.filter(|key| is_chord(*key)).map(name));
    }
    names.join(" ")
}
