//! Line editing at the prompt: the cursor, completion, history and suggestions.

use crate::support::window::TestWindow;
use granary::tui::features::prompt::state::{LINE_MAX, Prompt};
use granary::tui::parsers::groups::groups;
use granary::tui::state::{Candidate, HISTORY_MAX, PromptKind, TypedLines};
use granary::tui::toolkit::input::{Key, KeyCode};
use granary::tui::toolkit::line_editor::EDITS;

fn prompt(text: &str) -> Prompt {
    Prompt::open(PromptKind::Command, text)
}

/// The line with `^` at the cursor.
fn shown(prompt: &Prompt) -> String {
    let (before, behind) = prompt.text().split_at(prompt.cursor());
    format!("{before}^{behind}")
}

/// The line after these keys; a word such as `Left` or `C-w` is a key, one letter is itself.
fn typed(text: &str, keys: &str) -> String {
    let mut prompt = prompt(text);
    for word in keys.split(' ') {
        assert!(prompt.edit(key(word)), "{word}");
    }
    shown(&prompt)
}

fn key(word: &str) -> Key {
    if let Some(rest) = word.strip_prefix("C-") {
        return Key { ctrl: true, ..key(rest) };
    }
    if let Some(rest) = word.strip_prefix("A-") {
        return key(rest).with_alt();
    }
    Key::plain(match word {
        "Left" => KeyCode::Left,
        "Right" => KeyCode::Right,
        "Home" => KeyCode::Home,
        "End" => KeyCode::End,
        "Back" => KeyCode::Backspace,
        "Del" => KeyCode::Delete,
        letter => KeyCode::Char(letter.chars().next().expect("a key has a name")),
    })
}

#[test]
fn editing_keys_work_as_in_a_shell() {
    let table = [
        ("", "a b c", "abc^"),
        ("ac", "Left b", "ab^c"),
        ("abc", "Home x", "x^abc"),
        ("abc", "C-a Right Del", "a^c"),
        ("abc", "Home End Back", "ab^"),
        ("submit set x 1", "C-w", "submit set x ^"),
        ("submit set x 1", "C-w C-w", "submit set ^"),
        ("submit set x 1", "C-Left C-Left C-k", "submit set ^"),
        ("submit set x 1", "A-b A-b C-u", "^x 1"),
        ("a b c", "C-a A-f A-d", "a^ c"),
        ("a b", "C-a C-e C-h", "a ^"),
        ("kv.x=5", "C-Left C-Left", "^kv.x=5"),
        ("abc", "Home Left Back C-u", "^abc"),
        ("abc", "End Right Del C-k", "abc^"),
        ("s1->s2", "A-Back", "s1->^"),
    ];
    for (text, keys, expected) in table {
        assert_eq!(typed(text, keys), expected, "{text} + {keys}");
    }
}

#[test]
fn the_cursor_moves_over_wide_characters_and_accents_as_units() {
    assert_eq!(typed("日本", "Left x"), "日x^本");
    assert_eq!(typed("e\u{301}\u{300}a", "Left Left"), "^e\u{301}\u{300}a");
    assert_eq!(typed("e\u{301}a", "Home Del"), "^a");
    assert_eq!(typed("ae\u{301}", "Back"), "a^");
    assert_eq!(typed("né\u{301}e x", "C-Left C-Left"), "^né\u{301}e x");
}

#[test]
fn keys_that_do_not_edit_are_not_consumed() {
    let mut prompt = prompt("abc");
    for code in [KeyCode::Enter, KeyCode::Esc, KeyCode::Tab, KeyCode::Up, KeyCode::Function(5)] {
        assert!(!prompt.edit(Key::plain(code)));
    }
    for ctrl in ['c', 'z', 'l', 'x'] {
        assert!(!prompt.edit(Key::ctrl(ctrl)));
    }
    assert_eq!(shown(&prompt), "abc^");
}

#[test]
fn every_edit_at_every_position_keeps_the_cursor_on_a_char_boundary() {
    let text = "a  é\u{301}=日.b|";
    for (key, _) in EDITS {
        for steps in 0..12 {
            let mut prompt = prompt(text);
            for _ in 0..steps {
                prompt.edit(Key::plain(KeyCode::Left));
            }
            assert!(prompt.edit(key));
            assert!(prompt.text().is_char_boundary(prompt.cursor()));
            prompt.edit(Key::char('x'));
        }
    }
}

#[test]
fn a_paste_is_reduced_to_its_first_line() {
    let mut line = prompt("set ");
    line.paste("a\tb\r\n");
    assert_eq!(shown(&line), "set a b^");
    assert_eq!(line.error(), "");
    line.paste("1\n2\n3");
    assert_eq!(shown(&line), "set a b1^");
    assert!(line.error().contains("only the first line"));
    line.paste("\u{1b}[31m");
    assert_eq!(shown(&line), "set a b1[31m^");
}

#[test]
fn the_length_of_a_line_is_limited() {
    let mut line = prompt("");
    line.paste(&"é".repeat(LINE_MAX));
    assert_eq!(line.text().len(), LINE_MAX);
    assert_eq!(line.error(), "the line has reached its maximum length");
    line.edit(Key::char('x'));
    assert_eq!(line.text().len(), LINE_MAX);
    line.edit(Key::plain(KeyCode::Backspace));
    assert_eq!(line.error(), "");
}

fn candidate(replaces: std::ops::Range<usize>, text: &str) -> Candidate {
    Candidate { replaces, text: text.to_owned(), about: format!("about {text}") }
}

#[test]
fn tab_cycles_through_the_completions() {
    let mut line = prompt("re s1");
    line.edit(Key::ctrl('a'));
    assert!(!line.complete());
    line.offer(vec![
        candidate(0..2, "restart"),
        candidate(0..2, "release"),
        candidate(9..12, "beyond the text"),
    ]);
    assert_eq!(line.candidates().len(), 2);
    assert_eq!(line.chosen(), None);
    for (chosen, expected) in [(0, "restart^ s1"), (1, "release^ s1"), (0, "restart^ s1")] {
        assert!(line.complete());
        assert_eq!(shown(&line), expected);
        assert_eq!(line.chosen(), Some(chosen));
    }
    line.edit(Key::char(' '));
    assert_eq!(shown(&line), "restart ^ s1");
    assert!(line.candidates().is_empty(), "what was offered is for the line as it was");
    assert!(!line.complete());
}

#[test]
fn an_error_stays_until_the_next_edit() {
    let mut line = prompt("carsh s1");
    line.fail("unknown verb carsh: crash?");
    line.edit(Key::ctrl('a'));
    assert_eq!(line.error(), "unknown verb carsh: crash?");
    line.edit(Key::plain(KeyCode::Delete));
    assert_eq!(line.error(), "");
}

#[test]
fn history_recalls_older_lines_and_restores_the_unfinished_one() {
    let mut history = TypedLines::default();
    for line in ["tick", "tick", " ", "crash s1", "heal"] {
        history.remember(line);
    }
    assert_eq!(history.lines(), ["tick", "crash s1", "heal"]);
    let mut line = prompt("begun");
    let older = [("heal^", true), ("crash s1^", true), ("tick^", true), ("tick^", false)];
    for (expected, was_there) in older {
        assert_eq!(line.older(&history), was_there);
        assert_eq!(shown(&line), expected);
    }
    for expected in ["crash s1^", "heal^", "begun^"] {
        assert!(line.newer(&history));
        assert_eq!(shown(&line), expected);
    }
    assert!(!line.newer(&history));
    assert!(!prompt("x").older(&TypedLines::default()));
}

#[test]
fn a_full_history_drops_its_oldest_line() {
    let mut history = TypedLines::default();
    for number in 0..=HISTORY_MAX {
        history.remember(&format!("tick {number}"));
    }
    assert_eq!(history.lines().len(), HISTORY_MAX);
    assert_eq!(history.lines()[0], "tick 1");
}

#[test]
fn partition_groups_are_parsed_from_digits() {
    let names = |text| -> Result<Vec<Vec<u64>>, String> {
        let groups = groups(text, 5)?;
        Ok(groups.iter().map(|group| group.iter().map(|node| node.0).collect()).collect())
    };
    assert_eq!(names("12|345"), Ok(vec![vec![1, 2], vec![3, 4, 5]]));
    assert_eq!(names(" 1 2 | 3|4 "), Ok(vec![vec![1, 2], vec![3], vec![4]]));
    assert_eq!(names("21||"), Ok(vec![vec![2, 1]]));
    let mistake = |text| names(text).expect_err("it names no groups");
    assert_eq!(mistake(""), "name the servers of each group, such as 12|345");
    assert_eq!(mistake("12345|"), "a split needs at least two groups, such as 12|345");
    assert_eq!(mistake("12|s"), "`s` is not a server: type groups such as 12|345");
    assert_eq!(mistake("12|26"), "s2 is named twice: type groups such as 12|345");
    assert_eq!(mistake("16"), "there is no s6: type groups such as 12|345");
    assert_eq!(mistake("0"), "there is no s0: type groups such as 12|345");
    assert_eq!(mistake("٣"), "`٣` is not a server: type groups such as 12|345");
}

#[test]
fn each_kind_of_prompt_has_its_own_history() {
    let mut window = TestWindow::of(3);
    window.app.preferences.typed.remember("heal");
    window.app.preferences.searched.remember("leader");
    window.app.ui.prompt.open(PromptKind::Search, "");
    assert_eq!(window.keys("Up").app.ui.prompt.get().map(Prompt::text), Some("leader"));
    window.app.ui.prompt.open(PromptKind::Command, "submit set ");
    assert_eq!(window.keys("Up").app.ui.prompt.get().map(Prompt::text), Some("heal"));
    assert_eq!(window.keys("Down").app.ui.prompt.get().map(Prompt::text), Some("submit set "));
}

#[test]
fn typing_or_pasting_replaces_a_suggested_name() {
    let offered = || Prompt::open(PromptKind::Save, "run.play");
    assert_eq!(offered().text(), "run.play");
    let mut typed = offered();
    typed.edit(Key::char('a'));
    typed.edit(Key::char('b'));
    assert_eq!(typed.text(), "ab");
    let mut pasted = offered();
    pasted.paste("mine");
    assert_eq!(pasted.text(), "mine");
    let mut edited = offered();
    edited.edit(Key::plain(KeyCode::Home));
    edited.edit(Key::char('x'));
    assert_eq!(edited.text(), "xrun.play", "a line that is edited is one's own");
    let mut verb = Prompt::open(PromptKind::Command, "submit set ");
    verb.edit(Key::char('x'));
    assert_eq!(verb.text(), "submit set x", "a beginning stays");
}

#[test]
fn down_keeps_the_text_if_up_has_recalled_nothing() {
    TestWindow::of(3).keys("c city= Up oslo Down").sees("client> city= oslo");
}

#[test]
fn typing_goes_on_after_a_completion_of_a_suggestion() {
    let mut line = Prompt::open(PromptKind::Save, "run");
    line.offer(vec![candidate(0..3, "runs/")]);
    assert!(line.complete());
    line.edit(Key::char('a'));
    assert_eq!(line.text(), "runs/a");
}
