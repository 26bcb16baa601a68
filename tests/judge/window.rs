//! The window on a trace: where it opens, what it shows and leaves out, and its keys.

use super::mistakes::truncating;
use super::script::{Script, append, granted, no, vote, yes};
use crate::support::cli::{Folder, run};
use crate::tui::picture::reader::{ReadRow, read_row};
use granary::ids::Term;
use granary::judge::replay::TraceReplay;
use granary::session::saved::saving::shell_word;
use granary::tui::frontends::trace::TraceWindow;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde_json::json;
use std::path::Path;

pub fn window(script: &Script) -> TraceWindow {
    TraceWindow::new(
        TraceReplay::of(vec![script.text().as_bytes()], &[]),
        vec!["run.log".to_owned()],
    )
}

/// The frame after these keys; `\n` is Enter.
pub fn after(window: &mut TraceWindow, keys: &str) -> String {
    for key in keys.chars() {
        let key = if key == '\n' { Key::plain(KeyCode::Enter) } else { Key::char(key) };
        window.update(&Input::Key(key), Rect::new(0, 0, 80, 24));
    }
    window.frame_lines((80, 24), false).join("\n") + "\n"
}

/// A server's entries after these keys, as in `1 x=5`. One that it only may have is in brackets.
fn log_after(window: &mut TraceWindow, keys: &str, server: &str) -> Vec<String> {
    let entries = row_after(window, keys, server).entries.into_iter();
    let entries = entries.filter(|entry| !entry.text.is_empty());
    entries.map(|it| if it.is_possible { format!("({})", it.text) } else { it.text }).collect()
}

fn row_after(window: &mut TraceWindow, keys: &str, server: &str) -> ReadRow {
    let shown = after(window, keys);
    let mut frame = Buffer::empty(Rect::new(0, 0, 80, 24));
    window.draw(frame.area, &mut frame);
    read_row(&frame, server).unwrap_or_else(|| panic!("{server} has no row:\n{shown}"))
}

#[test]
fn the_window_opens_just_before_the_proof() {
    let frame = after(&mut window(&truncating()), "");
    assert!(frame.contains("line 18") && frame.contains("the next line proves it"), "{frame}");
    let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/judge/window.txt");
    assert_eq!(crate::support::golden::difference(&golden, &frame), None);
}

#[test]
fn each_step_has_its_line_and_going_back_gives_the_same_frame() {
    let (script, mut window) = (truncating(), window(&truncating()));
    let opened = after(&mut window, "v");
    assert!(after(&mut window, "s").contains("a rule is broken"));
    assert!(after(&mut window, "s").contains("the steps end here"));
    assert!(after(&mut window, "[").contains(&script.lines[14].to_string()[..70]));
    assert!(after(&mut window, "'4\n").contains("Line 4 of run.log"));
    assert_eq!(after(&mut window, "Gb"), opened);
}

#[test]
fn an_entry_is_only_possible_until_it_is_confirmed() {
    let mut window = window(&truncating());
    assert_eq!(log_after(&mut window, "'10\n", "n2"), [""; 0]);
    assert_eq!(log_after(&mut window, "s", "n2"), ["(1 1.1)", "(1 2.1)"]);
    assert_eq!(log_after(&mut window, "s", "n2"), ["1 1.1", "1 2.1"]);
}

#[test]
fn a_leader_that_has_crashed_may_have_what_it_sent() {
    let mut script = Script::replicated();
    script.event("crash", 1, &json!({}));
    assert_eq!(log_after(&mut window(&script), "G", "n1"), ["(1 1.1)", "(1 2.1)"]);
    script.restart(1);
    assert_eq!(log_after(&mut window(&script), "G", "n1"), ["(1 1.1)", "(1 2.1)"]);
}

#[test]
fn the_bar_ends_at_the_last_applied_entry_however_the_trace_numbers_them() {
    // The first index of an append, and that of an `apply` line.
    for (first, first_applied) in [(1, 1), (2, 2), (0, 1)] {
        let mut script = Script::of(3);
        script.elect(1, 1, (first - 1, 0), &[2]);
        script.call(1, 2, append(1, (first - 1, 0), &[1, 1, 1], 0), yes(1));
        script.call(1, 2, append(1, (first + 2, 1), &[], first_applied + 2), yes(1));
        script.apply(2, first_applied, &format!("{first}.1"));
        let mut window = window(&script);
        let ends = row_after(&mut window, "G", "n2").entries.into_iter().filter(|it| it.ends_bar);
        let ends: Vec<_> = ends.map(|entry| *entry.indexes.end()).collect();
        let frame = after(&mut window, "");
        assert_eq!(ends, [first.unsigned_abs()], "{frame}");
        assert!(frame.contains(&format!("announced up to #{}", first + 2)), "{frame}");
    }
}

#[test]
fn the_bar_leaves_out_an_applied_entry_until_a_leader_announces_its_commit() {
    let mut script = Script::replicated();
    script.apply(1, 1, "1.1");
    assert!(row_after(&mut window(&script), "G", "n1").entries.iter().all(|it| !it.ends_bar));
    script.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    assert!(row_after(&mut window(&script), "G", "n1").entries[0].ends_bar);
}

#[test]
fn a_wrongly_applied_entry_is_in_sight_and_outside_the_bar() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1; 40], 0), yes(1));
    script.call(1, 2, append(1, (42, 1), &[], 42), yes(1));
    script.apply(1, 1, "1.1");
    script.apply(1, 2, "2.1");
    script.apply(2, 1, "1.1");
    script.apply(2, 2, "other");
    let mut window = window(&script);
    let entries = row_after(&mut window, "G", "n2").entries;
    assert!(after(&mut window, "").contains("a rule is broken"));
    let first_two: Vec<_> = entries.iter().map(|it| (&*it.text, it.ends_bar)).take(2).collect();
    assert_eq!(first_two, [("1 1.1", true), ("1 2.1", false)]);
}

#[test]
fn an_announced_commit_shows_in_the_logs_without_apply_lines() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[], 1), yes(1));
    let entries = row_after(&mut window(&script), "G", "n2").entries;
    let fills: Vec<_> = entries.iter().map(|entry| entry.fill).collect();
    assert!(fills[0] == Theme::default().solid(Term(1)).bg && fills[1] != fills[0], "{fills:?}");
}

#[test]
fn long_names_keep_what_tells_them_apart() {
    let window = edited(&Script::replicated(), ":\"n", ":\"raft-cluster-member-");
    let frame = window.frame_lines((120, 40), false).join("\n");
    assert!(frame.contains("member-1 LEADER") && frame.contains("member-2 follower"), "{frame}");
}

/// The window on a script's text, after replacing a part of it.
fn edited(script: &Script, old: &str, new: &str) -> TraceWindow {
    let text = script.text().replace(old, new);
    TraceWindow::new(TraceReplay::of(vec![text.as_bytes()], &[]), vec!["run.log".to_owned()])
}

#[test]
fn a_long_command_is_never_cut_without_a_mark() {
    let long = "put a-key-of-some-length=with-a-value-of-more-length";
    let window = edited(&Script::replicated(), "2.1", long);
    for width in 50..240 {
        let frame = window.frame_lines((width, 40), false).join("\n");
        let Some(row) = frame.lines().find(|line| line.contains("n1 LEADER")) else {
            panic!("{frame}")
        };
        assert!(!row.contains("put") || row.contains('…') || row.contains("..."), "{row}");
    }
}

#[test]
fn a_numeric_name_is_bare_only_in_a_column_of_names() {
    let mut script = Script::of(3);
    script.send(1, 2, vote(1, (0, 0)));
    script.send(3, 2, vote(1, (0, 0)));
    let frame = edited(&script, ":\"n", ":\"").frame_lines((200, 50), false).join("\n");
    assert!(frame.contains("vote? from server 3") && frame.contains("3 CANDIDATE"), "{frame}");
}

#[test]
fn huge_indexes_and_terms_and_wide_names_are_drawn_at_every_step_and_size() {
    let huge = 1 << 52;
    let mut script = Script::of(3);
    script.elect(1, huge, (huge, huge - 1), &[2]);
    script.call(1, 2, append(huge, (huge, huge - 1), &[huge; 3], huge), yes(huge));
    script.apply(2, huge, "unseen");
    let mut window = edited(&script, "n2", "サーバー二号機-東京");
    for done in 0..=script.lines.len() {
        window.go_to(done);
        for size in [(50, 16), (80, 24), (200, 50)] {
            assert!(window.frame_lines(size, false).iter().any(|line| line.contains("n3  ")));
        }
    }
    let frame = window.frame_lines((200, 50), false).join("\n");
    assert!(frame.contains(&format!("#{}", huge + 3)), "{frame}");
}

#[test]
fn a_message_is_on_the_row_of_the_server_that_is_asked_from_sending_to_arrival() {
    let mut window = window(&Script::replicated());
    let mut row_of_n2 = |keys| {
        let frame = after(&mut window, keys);
        frame.lines().find(|line| line.contains("n2 follower")).expect("n2 has a row").to_owned()
    };
    for (keys, label) in [("Gbbb", "#1-2"), ("s", "#1-2"), ("s", " ok"), ("s", " ok")] {
        let row = row_of_n2(keys);
        assert!(row.split("n2").next().is_some_and(|wire| wire.contains(label)), "{row}");
    }
}

#[test]
fn the_advice_is_in_sight_at_once_and_v_brings_the_pictures() {
    let mut window = window(&truncating());
    let opened = after(&mut window, "");
    assert!(opened.contains("In your code: Look for") && opened.contains("(look"), "{opened}");
    assert!(after(&mut window, "v").contains("─ Ring "));
    assert!(after(&mut window, "v").contains("─ Time "));
    assert_eq!(after(&mut window, "v"), opened);
    let wide = window.frame_lines((120, 40), false).join("\n");
    assert!(wide.contains("In your code") && wide.contains("─ Time "), "{wide}");
    window.update(&Input::Key(Key::char('v')), Rect::new(0, 0, 120, 40));
    let wide = window.frame_lines((120, 40), false).join("\n");
    assert!(["In your code", "─ Ring ", "─ Time "].iter().all(|it| wide.contains(it)), "{wide}");
}

#[test]
fn the_steps_end_at_a_verdict_that_had_to_wait() {
    let mut script = Script::replicated();
    script.restart(2);
    script.call(1, 2, append(1, (2, 1), &[1], 0), no(1));
    script.call(1, 3, append(1, (0, 0), &[1, 1], 0), yes(1));
    let frame = after(&mut window(&script), "");
    assert!(frame.contains("the next line proves it"), "{frame}");
}

/// n3, whose log ends with #3 of term 2, votes for a log that ends with #30 of term 1.
fn vote_for_a_long_log() -> Script {
    let mut script = Script::replicated();
    script.elect(2, 2, (2, 1), &[3]);
    script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
    script.call(1, 3, vote(3, (30, 1)), granted(3));
    script
}

#[test]
fn a_vote_is_shown_where_the_shorter_log_ends() {
    let log = log_after(&mut window(&vote_for_a_long_log()), "", "n3");
    assert!(log.contains(&"2 3.2".to_owned()), "{log:?}");
}

#[test]
fn the_arrows_reach_every_command_and_stop_at_both_ends_of_the_logs() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1; 198], 0), yes(1));
    let mut window = window(&script);
    after(&mut window, &"l".repeat(300));
    for index in (1..=200).rev() {
        let log = log_after(&mut window, "", "n2");
        assert!(log.contains(&format!("1 {index}.1")), "#{index}: {log:?}");
        after(&mut window, "h");
    }
    let at_start = after(&mut window, "");
    assert_eq!(after(&mut window, "hhhh"), at_start);
    let at_end = after(&mut window, &"l".repeat(199));
    assert_eq!(after(&mut window, "llll"), at_end);
}

#[test]
fn keys_that_would_act_on_the_servers_are_refused() {
    let mut window = window(&truncating());
    let panes = |frame: &str| frame.lines().take(23).collect::<String>();
    let opened = after(&mut window, "");
    for key in ["x", "r", "t", "c", "p", "i", ":", "a", "d", "w", "K", "!"] {
        let frame = after(&mut window, key);
        assert_eq!(panes(&frame), panes(&opened));
        assert!(
            ["no key can act", "not why", "does nothing"].iter().any(|why| frame.contains(why)),
            "{key}"
        );
    }
}

#[test]
fn no_step_has_a_reason_a_timer_or_a_rule_at_any_size() {
    let mut window = window(&Script::healthy());
    for done in 0..=Script::healthy().lines.len() {
        window.go_to(done);
        for size in [(0, 0), (1, 1), (49, 30), (50, 16), (80, 24), (120, 40), (300, 90)] {
            let frame = window.frame_lines(size, false).join("\n");
            assert!(
                !["because", "timer", "disk", "store", "§"].iter().any(|word| frame.contains(word)),
                "{frame}"
            );
        }
    }
}

#[test]
fn a_stalled_run_opens_at_its_last_commit_with_the_facts() {
    let frame = after(&mut window(&super::reading::stalled()), "\n");
    assert!(frame.contains(" line 13") && frame.contains("n3 rejects n1's append"), "{frame}");
}

#[test]
fn the_program_tells_a_trace_from_a_play() {
    let text = truncating().text().replace("prev_log_index", "pli");
    let folder = Folder::with(&[("run.log", text.as_bytes()), ("bad.play", b"elct s1")]);
    let file = folder.path_string("run.log");
    assert!(run(&["--print", &file]).out.contains("pli (0)"));
    assert!(
        run(&["--print", "--field", "pli=prev_index", "--at", "line 12", &file])
            .out
            .contains("proof at line 19")
    );
    assert!(
        run(&["--print", &folder.path_string("bad.play")]).err.contains("did you mean `elect`")
    );
    assert!(run(&[&file]).err.contains(&format!("`granary-tui judge {}`", shell_word(&file))));
}

#[test]
fn a_trace_may_have_more_servers_than_the_main_window() {
    let mut script = Script::of(10);
    script.elect(1, 1, (0, 0), &[2, 3]);
    script.restart(10);
    let folder = Folder::with(&[("run.log", script.text().as_bytes())]);
    let frame = run(&["--print", "--size", "80x24", &folder.path_string("run.log")]).out;
    assert!(frame.contains("n10 unknown") && frame.contains("n10 restarts"), "{frame}");
}

#[cfg(unix)]
#[test]
fn the_window_runs_in_a_terminal_and_restores_it() {
    let folder = Folder::with(&[("run.log", truncating().text().as_bytes())]);
    let mut pty = crate::support::pty::Pty::open_with(
        80,
        24,
        &[crate::support::cli::PROGRAM, &folder.path_string("run.log")],
        &[],
    );
    pty.wait_for("the next line proves it");
    pty.press("g++++ ");
    pty.wait_for("a rule is broken");
    pty.press("q");
    pty.wait_until("the window is closed", |screen| !screen.alternate_screen());
}

#[test]
fn n_and_capital_n_do_what_the_page_keys_do() {
    let (mut keyboard, mut clicker) = (window(&truncating()), window(&truncating()));
    let mut frame = after(&mut keyboard, "g");
    after(&mut clicker, "g");
    for (letter, code) in
        [("n", KeyCode::PageDown), ("n", KeyCode::PageDown), ("N", KeyCode::PageUp)]
    {
        clicker.update(&Input::Key(Key::plain(code)), Rect::new(0, 0, 80, 24));
        let before = std::mem::replace(&mut frame, after(&mut keyboard, letter));
        assert_ne!(frame, before);
        assert_eq!(frame, after(&mut clicker, ""));
    }
}

#[test]
fn a_key_right_after_esc_is_a_second_key() {
    for code in [KeyCode::Enter, KeyCode::Char('?')] {
        let frame_after = |keys: &[Key]| {
            let mut window = window(&truncating());
            for key in keys {
                window.update(&Input::Key(*key), Rect::new(0, 0, 80, 24));
            }
            after(&mut window, "")
        };
        let key = Key::plain(code);
        assert_eq!(frame_after(&[key.with_alt()]), frame_after(&[Key::plain(KeyCode::Esc), key]));
    }
}

#[test]
fn a_key_with_alt_leaves_a_typed_line_number_alone() {
    for code in [KeyCode::Enter, KeyCode::Char('2')] {
        let mut window = window(&truncating());
        let before = after(&mut window, "'1");
        window.update(&Input::Key(Key::plain(code).with_alt()), Rect::new(0, 0, 80, 24));
        assert_eq!(after(&mut window, ""), before);
    }
}

#[test]
fn in_a_window_that_is_too_small_only_the_keys_that_leave_it_work() {
    use granary::tui::frontends::trace::TraceLoopRequest::Nothing;
    use granary::tui::frontends::trace::TraceLoopRequest::Quit;
    use granary::tui::frontends::trace::TraceLoopRequest::Suspend;
    let mut window = window(&truncating());
    let before = after(&mut window, "");
    let area = Rect::new(0, 0, 49, 24);
    let wheel = Input::Wheel { up: true, column: 1, row: 1 };
    let click = Input::Click { column: 30, row: 17 };
    for input in "sg?v".chars().map(|key| Input::Key(Key::char(key))).chain([wheel, click]) {
        assert_eq!(window.update(&input, area), Nothing);
        assert_eq!(after(&mut window, ""), before, "{input:?}");
    }
    for (key, request) in
        [(Key::char('q'), Quit), (Key::ctrl('c'), Quit), (Key::ctrl('z'), Suspend)]
    {
        assert_eq!(window.update(&Input::Key(key), area), request);
    }
}
