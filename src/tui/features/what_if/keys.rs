//! The keys of [`LogEditor`], besides those that every text field has, and the key that returns from a question.

use super::{editor, returning};
use crate::tui::state::layout::SizeClass;
use crate::tui::view_model::keymap::row::prelude::*;
use crate::tui::widgets::log_editor::LogEditor;

pub(crate) const RETURN: KeyBinding = row(
    KeyGroup::Time,
    &[char_key('Y', fallible!(returning::return_from_question))],
    Always("return"),
)
.id(BindingId::Return)
.help("return to your latest mark, or to the moment before an edit with I")
.within(PANES_AND_LISTS)
.refusal(returning::refusal)
// A larger window names the key in its top line.
.urgent_if(|view| view.frame.size_class() == SizeClass::Tiny)
.footer(4);

pub(crate) const ACCEPT: KeyBinding =
    editor_row(&[named_key(Enter, fallible!(editor::accept_edit))], Always("start"))
        .help("in the editor: go on from the edited state")
        .footer(1);

pub(crate) const TOGGLE_NEW_RUN: KeyBinding = editor_row(
    &[ctrl_key('o', |app| editor::send(app, LogEditor::toggle_new_run))],
    Unless(
        "new run",
        |view| view.ui.what_if.editor.as_deref().is_some_and(LogEditor::wants_new_run),
        "same run",
    ),
)
.help("in the editor: make Enter start a new run, even if only crashes or cuts have changed")
.footer(9);

pub(crate) const CLOSE: KeyBinding = editor_row(&[named_key(Esc, editor::close)], Always("close"))
    .help("in the editor: close it, and keep the draft for this moment")
    .footer(2);

pub(crate) const UNDO: KeyBinding = editor_row(
    &[
        ctrl_key('z', |app| editor::send(app, LogEditor::undo)),
        ctrl_key('y', |app| editor::send(app, LogEditor::redo)),
    ],
    Always("undo"),
)
.spelled_in_help("Ctrl-Z Ctrl-Y")
.help("in the editor: undo or redo an edit")
.footer(3);

pub(crate) const CHOOSE_ROW: KeyBinding = editor_row(
    &[
        named_key(KeyCode::Up, |app| editor::send(app, LogEditor::go_up)),
        named_key(KeyCode::Down, |app| editor::send(app, LogEditor::go_down)),
    ],
    Always("choose row"),
)
.spelled("Up Down")
.help("in the editor: go to the end of another server's log");

pub(crate) const ADD_ROW: KeyBinding = editor_row(
    &[char_key('/', |app| editor::send(app, |editor| editor.type_character('/')))],
    Always("add row"),
)
.help("in the editor: add a row for a server, a split or a cut")
.footer(4);

pub(crate) const REMOVE_ROW: KeyBinding =
    editor_row(&[ctrl_key('x', |app| editor::send(app, LogEditor::remove_row))], Always("remove"))
        .help("in the editor: remove the row")
        .footer(5);

pub(crate) const CLEAR: KeyBinding =
    editor_row(&[ctrl_key('u', |app| editor::send(app, LogEditor::clear))], Always("clear"))
        .help("in the editor: remove all rows, to type other logs")
        .footer(6);

pub(crate) const TOGGLE_ANSWERS: KeyBinding = editor_row(
    &[named_key(Tab, |app| app.preferences.hides_log_answers ^= true)],
    Unless("quiz", |view| view.preferences.hides_log_answers, "answers"),
)
.help("in the editor: hide the answers, or show them")
.footer(7);

pub(crate) const RECALL: KeyBinding = editor_row(
    &[named_key(KeyCode::PageUp, |app| editor::send(app, LogEditor::recall))],
    Always("earlier"),
)
.help("in the editor: recall your last edit, and then earlier logs")
.footer(8);

const fn editor_row(keys: &'static [(Key, KeyHandler)], label: Label) -> KeyBinding {
    row(KeyGroup::Typing, keys, label).within(&[Mode::Editor]).changes_nothing()
}
