//! The editor's text: its rows, pastes, undo, and the draft that Esc keeps.

use super::own_logs::{logs, paste};
use super::what_if::{node, state};
use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use crate::support::window::live::{LiveWindow, SECOND};
use crate::support::window::scenarios::after;
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use granary::tui::toolkit::input::Input;
use granary::tui::view_model::keymap::chords;

fn written() -> TestWindow {
    after(5, "elect s3; settle; submit Town=Ulm; settle").sized(100, 30)
}

/// The rows of the editor, without the cursor's mark.
fn rows(shown: &str) -> Vec<String> {
    let rows = shown.lines().skip(2).map(|row| row.trim_matches([' ', MARK]));
    let rows = rows.take_while(|row| !row.is_empty());
    rows.map(|row| row.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn one_key_undoes_any_edit_and_another_redoes_it() {
    for keys in ["Ctrl-U", "Ctrl-X", "Backspace", "space down", "space term=", "/", "Ctrl-K", ""] {
        let mut window = written();
        let before = rows(&window.keys("2 I").shown());
        if keys.is_empty() {
            window.send(&Input::Paste("A: 1 1\nB: 2".to_owned()));
            // Only the paste itself says that it has replaced the rows.
            window.app.ui.status.clear();
        }
        let edited = window.keys(keys).shown();
        assert_eq!(rows(&window.keys("Ctrl-Z").shown()), before, "{keys}");
        assert_eq!(window.keys("Ctrl-Y").shown(), edited, "{keys}");
        window.keys("Ctrl-Z Ctrl-Z").sees("there is nothing to undo").keys("space 1 Enter");
        assert!(logs(&window).starts_with("1 1:Town=Ulm / 1 1:Town=Ulm 1"), "{keys}");
    }
}

#[test]
fn esc_keeps_the_draft_for_the_same_moment() {
    let mut window = written();
    let original = rows(&window.keys("2 I").shown());
    let draft = rows(&window.keys("space dwon").shown());
    assert_eq!(rows(&window.keys("Esc I").sees("Ctrl-Z").shown()), draft);
    window.keys("Esc s I").misses("dwon").keys("Esc u I");
    assert_eq!(rows(&window.shown()), draft);
    assert_eq!(rows(&window.keys("Ctrl-Z").shown()), original);
}

#[test]
fn the_last_edit_can_be_recalled_at_any_moment() {
    for keys in ["Esc s", "Enter s s Y"] {
        let mut window = written();
        let draft = rows(&window.keys("2 I space 1:Pet=owl").shown());
        window.keys(keys).keys("I").misses("owl").sees("PgUp recalls your last edit");
        assert_eq!(rows(&window.keys("PgUp").shown()), draft);
        assert!(logs(window.keys("Enter").sees("what if")).contains("1:Town=Ulm 1:Pet=owl"));
    }
}

#[test]
fn a_draft_outlasts_the_edited_run_and_an_empty_one_is_not_kept() {
    let mut window = written();
    window.keys("2 I space 1 Enter s I space 1:Pet=owl Esc Y I PgUp").sees("1:Pet=owl");
    written().keys(": logs space Esc I").sees("leader term=1");
}

#[test]
fn a_draft_outlasts_an_editor_that_is_cleared_and_closed() {
    for keys in [": logs space Esc", "I Ctrl-U Esc"] {
        written().keys("2 I space 1:Pet=owl Esc").keys(keys).keys("I").sees("1:Pet=owl");
    }
    let mut window = written();
    window.keys("2 I space 1:Pet=owl Esc I Ctrl-Z Esc I").misses("owl").keys("PgUp").sees("owl");
}

#[test]
fn an_edit_that_equals_the_moment_is_not_offered() {
    written().keys("3 I space 1 Enter I").misses("PgUp recalls");
}

#[test]
fn undo_reaches_the_original_after_more_edits_than_it_keeps() {
    let mut window = written();
    let original = rows(&window.keys("2 I").shown());
    window.keys("space 1 space 1").keys(&"Backspace 1 ".repeat(110)).keys(&"Ctrl-Z ".repeat(200));
    assert_eq!(rows(&window.keys("Ctrl-Z").sees("nothing to undo").shown()), original);
}

#[test]
fn a_word_that_is_typed_right_after_a_number_gets_a_space() {
    written().keys("2 I End term=3").sees("commit=2 term=3").sees("can occur");
}

#[test]
fn a_paste_in_a_split_or_in_quotes_is_never_taken_for_logs() {
    for (keys, text) in [("/split space", "12|345"), ("space 1:day=\"", "1 / 2")] {
        let mut window = written();
        window.keys("I").keys(keys).send(&Input::Paste(text.to_owned()));
        window.sees(text).sees("leader term=1");
    }
}

#[test]
fn a_slash_splits_a_pasted_log() {
    let mut window = written();
    window.keys("I Ctrl-U").send(&Input::Paste("1 1 2 1 1".to_owned()));
    assert_eq!(logs(window.keys("Left Left Left Left / Enter")), "1 1 2 / 1 1");
}

#[test]
fn a_command_in_a_row_gets_a_hint_and_replaces_nothing() {
    for (text, hint) in [
        ("kill S3\nheal\nelect S1", "type `down`"),
        ("/Heal", "remove its row"),
        ("/timeout s5", "type `candidate`"),
        ("/partition 1 2 | 3", "`split 12|3`"),
        ("/drop s1 s5", "To lose a single message"),
        ("/wipe s4", "`:wipe s2`"),
    ] {
        let mut window = written();
        paste(&mut window, text);
        window.sees(hint).sees("leader term=1").misses("line ").misses("s6");
    }
}

#[test]
fn a_typed_dash_is_not_added_to_the_one_of_an_erased_log() {
    let mut window = written();
    window.keys("2 I Backspace Backspace Backspace -").sees("s2  - ").sees("can occur");
}

#[test]
fn a_paste_is_inserted_unless_it_has_whole_logs() {
    for (text, line) in [
        (" down", "crash s2"),
        ("down\r\n", "crash s2"),
        ("split 14|235", "split 14|235"),
        ("cut s1 s2\ncut s4->s5\n", "cut s1 s2; cut s4->s5"),
    ] {
        let mut window = written();
        paste(window.keys("2"), text);
        assert_eq!(state(window.keys("Enter")), state(written().line(line)), "{text}");
    }
    let mut window = written();
    paste(window.keys("2"), " 1:path=\"a/b\"");
    assert!(logs(window.keys("Enter")).contains(" / 1 1:Town=Ulm 1:path=\"a/b\" / "));
}

#[test]
fn a_paste_says_so_if_it_replaces_rows() {
    const REPLACED: &str = "the pasted logs replaced all rows: Ctrl-Z brings them back";
    for keys in ["I Ctrl-U 1 space 7 / 1", "2 I space 7"] {
        let mut window = written();
        let typed = rows(&window.keys(keys).shown());
        window.send(&Input::Paste("1 2 / 1 3".to_owned()));
        window.finish_work();
        window.sees(REPLACED).sees("can");
        assert_eq!(rows(&window.keys("Ctrl-Z").misses(REPLACED).shown()), typed, "{keys}");
    }
    for (has_logs, keys, text) in [
        (true, "I Ctrl-U", "1 2 / 1 3"),
        (false, "I", "1 2 / 1 3"),
        (true, "I", " 2 2"),
        (true, "I Ctrl-U 1", " / 1 3"),
    ] {
        let mut window = if has_logs { written() } else { TestWindow::of(3) };
        window.keys(keys).send(&Input::Paste(text.to_owned()));
        window.misses("replaced");
    }
}

#[test]
fn a_paste_that_is_too_long_changes_nothing_even_if_it_arrives_as_keys() {
    let line = "1 ".repeat(500);
    for chunk in [line.clone(), line + "\r1"] {
        let mut window = LiveWindow::of(written().app);
        let before = rows(&window.press("I").run_for(SECOND).shown());
        for _ in 0..6 {
            window.press(&chunk);
        }
        let shown = window.run_for(SECOND).shown();
        assert!(shown.contains("too long to paste") && shown.contains("can occur"), "{shown}");
        assert_eq!(rows(&shown), before);
    }
}

#[test]
fn pasted_logs_in_another_notation_become_strict_rows() {
    let mut window = written();
    paste(&mut window, "S1: [1, 1]\nS2: [1, 1]\nS3: [1]");
    assert_eq!(rows(&window.sees("Read as 3 logs").shown()), ["S1: 1 1", "S2: 1 1", "S3: 1"]);
    window.keys("space down").misses("cannot").keys("Enter");
    assert!(!node(&window, 3).is_up());
}

#[test]
fn candidates_and_two_leaders_can_be_pasted() {
    for text in [
        "1 leader term=1 / 1 2 leader term=2 / 1 2 / 1 candidate term=3 / 1 2",
        "1 leader / 1 2 leader / 1 2 / 1 candidate / 1 2",
        "A: [1] leader\nB: [1,2] leader\nC: [1,2]\nD: [1] candidate\nE: [1,2]",
        "S1 (leader, term 1): 1\nS2 (leader, term 2): 1 2\nS3: 1 2\nS4 (candidate): 1\nS5: 1 2",
    ] {
        let mut window = written();
        paste(&mut window, text);
        window.keys("Enter").sees("This state can occur");
        let roles = [1, 2, 3, 4].map(|it| node(&window, it).role().expect("it is up"));
        assert_eq!(roles, [Role::Leader, Role::Leader, Role::Follower, Role::Candidate], "{text}");
    }
}

#[test]
fn a_row_that_is_erased_keeps_its_server_until_it_is_removed() {
    let mut window = written();
    window.keys("2 I Ctrl-A Ctrl-K");
    assert!(window.row("s3 ").contains("leader"), "{}", window.shown());
    window.keys("Backspace").misses("→").misses("s5");
    assert!(window.row("s2 ").contains("leader term=1 vote=s2"), "{}", window.shown());
    assert_eq!((window.keys("Enter").leader(), window.view().node_count()), (NodeId(2), 4));
}

#[test]
fn removing_a_row_keeps_the_meaning_of_the_others() {
    let mut window = TestWindow::of(5);
    assert_eq!(
        logs(window.keys("I 11 space / space 12 space / space 1 Ctrl-X Enter")),
        "1 1 / 1 2"
    );
}

#[test]
fn a_word_in_quotes_is_only_text() {
    let mut window = written();
    window.keys("2 I space 1:msg=\"new space leader space term=4\" Enter");
    assert_eq!((window.leader(), node(&window, 2).hard_state().term.0), (NodeId(3), 1));
    assert!(logs(&window).contains("1:msg=\"new leader term=4\""), "{}", logs(&window));
}

#[test]
fn the_help_and_the_web_page_know_the_keys_of_the_editor() {
    let mut window = written();
    window.keys("? editor").sees("Ctrl-X");
    let chords = chords(&written().keys("I").sees("Ctrl-Z undo").app.view());
    assert!(
        ["Ctrl-Z", "Ctrl-Y", "Ctrl-X", "Ctrl-O"].iter().all(|it| chords.contains(it)),
        "{chords}"
    );
}

#[test]
fn undo_restores_the_original_after_any_keys_and_pastes() {
    let keys = "Up Down Left Right Home End Backspace Backspace Delete Ctrl-X Ctrl-U Ctrl-K Ctrl-W Ctrl-Z Ctrl-Y PgUp \
        space space 1 2 / - \" : é 日本 leader candidate down up term= vote=s2 commit= split 12|3";
    let keys: Vec<_> = keys.split(' ').collect();
    let pastes =
        ["Ann: [1,2]\nBob: [1] down", "11 / 12 / 1", "\tcut s1 s2\r\n", "1 1\n2 ?", " 1:ß=\"a/b\""];
    for seed in 0..short_or_long(20, 200) {
        let mut rng = SeededRng::new(seed, Purpose::Timers, 0, 0);
        let mut pick =
            |count: usize| usize::try_from(rng.range(1..=count as u64)).expect("it is small") - 1;
        let (width, height) = [(60, 20), (80, 24), (120, 30)][pick(3)];
        let mut window = written().sized(width, height);
        // Each round can recall the edit of the round before.
        for _ in 0..3 {
            let original = rows(&window.keys("s I").shown());
            for _ in 0..25 {
                if pick(12) == 0 {
                    window.send(&Input::Paste(pastes[pick(pastes.len())].to_owned()));
                }
                window.keys(keys[pick(keys.len())]).frame();
            }
            window.press_until("Ctrl-Z", |window| window.shown().contains("nothing to undo"));
            assert_eq!(rows(&window.shown()), original, "seed {seed}");
            window.keys(&"Ctrl-Y ".repeat(pick(20))).keys("Esc");
        }
    }
}
