//! What the rows and the text show while a presenter steps through the repair of a log.

use super::{HELP_KEY, cases};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, NodeId};
use granary::tui::toolkit::picture::Transit;
use granary::tui::toolkit::picture::placed::{Highlight, Part};
use std::collections::BTreeSet;

/// s1 has `lost` from term 1, which the others have replaced. s3 leads term 3, and can reach s1 again.
fn diverged(servers: u64, lost: &[&str]) -> TestWindow {
    let mut window = after(servers, "elect s1; settle; submit Exam=Monday; settle; isolate s1");
    for command in lost {
        window.keys("1").line(&format!("submit s1 {command}; flush"));
    }
    window.line(
        "elect s2; flush; tick 4; submit s2 Room=Cellar; tick 4; submit s2 snack=pretzel; tick 4",
    );
    window.line("elect s3; flush; tick 4; heal");
    window
}

/// The indexes of a server's entries that are highlighted on the screen.
fn highlighted(window: &mut TestWindow, server: u64) -> Vec<(u64, Highlight)> {
    let entries = window.entries_of(server).into_iter();
    entries.filter_map(|entry| Some((entry.indexes.end().0, entry.highlight?))).collect()
}

#[test]
fn a_repair_shows_the_entries_that_are_compared_and_deleted() {
    for (servers, (width, height)) in cases() {
        let mut window = diverged(servers, &["Room=Attic", "quiz=never"]).sized(width, height);
        window.keys("V 1");
        let mut has_rejected = false;
        window.press_until("J", |window| {
            let shown = window.shown();
            let Some(index) = number_after("prevLogIndex ", &shown) else { return false };
            let is_rejection = shown.contains("success false");
            assert_eq!(highlighted(window, 3), [(index, Highlight::Subject)], "{shown}");
            let own = if is_rejection { Highlight::Rejected } else { Highlight::Subject };
            let has_index = window.picture().rows[0].log.last_index >= Index(index);
            assert_eq!(highlighted(window, 1).pop(), has_index.then_some((index, own)), "{shown}");
            if is_rejection {
                window.sees("Room=Attic");
            }
            if has_rejected {
                window.sees(&format!("→ {}", index + 1));
            }
            if width >= 120 {
                window.sees("quiz=never").sees("Room=Cellar").sees("snack=pretzel");
            }
            has_rejected |= is_rejection;
            !is_rejection
        });
        assert!(has_rejected);
        window.sees_remark(1, "deleted Room=Attic and quiz=never").misses("skipped");
        window.keys("J").sees("entries none").sees_remark(1, "quiz=never");
    }
}

fn number_after(words: &str, text: &str) -> Option<u64> {
    text.split_once(words)?.1.split_whitespace().next()?.trim_end_matches(',').parse().ok()
}

#[test]
fn a_long_deletion_names_its_first_command_and_counts_the_others() {
    let lost: Vec<_> = (1..=30).map(|number| format!("Draft{number}=Never")).collect();
    let mut window = diverged(3, &lost.iter().map(String::as_str).collect::<Vec<_>>());
    window.keys("V 1").press_until("J", |it| it.app.view().selected().log().last().term.0 == 3);
    window.sees_remark(1, "deleted Draft1=Never and 29 more (#3-32)");
}

#[test]
fn a_long_conflict_shows_the_first_command_of_each_side() {
    let mut window = TestWindow::of(5);
    window.keys("1 t s s s s s s c exam=monday Enter s s s s s s");
    window.keys("i c room=attic Enter c quiz=never Enter s s 2 t s s s s s s");
    window
        .keys("c room=cellar Enter c snack=pretzel Enter s s s s s s 3 t s s s s s s s s H 1 J J");
    window.sees("room=attic").sees("nextIndex 6 → 5").sees("[z] full logs");
    window.sees("quiz=never").sees("room=cellar");
    window.keys("z").sees("snack=pretzel");
    window.keys("z J").sees_remark(1, "deleted room=attic and quiz=never");
}

#[test]
fn following_a_server_that_only_lags_shows_its_check() {
    let mut window = after(4, "elect s2; settle; crash s4; submit Tea=Green; tick 6; restart s4");
    window.keys("V 4 J").sees("Tea=Green").sees_remark(2, "nextIndex for s4");
    assert_eq!(highlighted(&mut window, 4), [(1, Highlight::Subject)]);
}

#[test]
fn the_rows_stand_still_while_the_clock_runs_through_a_repair_and_an_election() {
    for (servers, (width, height)) in cases() {
        let mut window = diverged(servers, &["a=Lost", "b=Gone"]).sized(width, height);
        window.keys("V 2 t e space");
        let names = |window: &mut TestWindow| window.rows().names().collect::<Vec<_>>();
        let before = names(&mut window);
        for _ in 0..15 {
            window.pass_ticks(1);
            assert_eq!(names(&mut window), before, "{}", window.shown());
        }
    }
}

#[test]
fn a_page_shows_what_was_deleted_since_the_page_before() {
    let play = "cluster 5\nelect s1\nsettle\nisolate s1\nsubmit s1 Pet=Siamese\nsubmit s1 Car=Electric\nflush\nelect s2\ntick 6\n\
                note \"Before.\"\nheal\ntick 12\nnote \"After.\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("V n n").sees("After.").sees_remark(1, "deleted").sees_remark(1, "#2-3");
    window.sized(200, 50).sees_remark(1, "deleted Pet=Siamese and Car=Electric");
}

#[test]
fn the_zoom_shows_every_command_and_no_keys() {
    let lost =
        ["Assignment=Postponed", "Conference=Cancelled", "Laboratory=Renovated", "Library=Closed"];
    let mut window = diverged(5, &lost);
    window.keys("V").sees("[z]").keys("z").sees("Library=Closed");
    window.misses(HELP_KEY).keys("z").sees("[z]");
}

#[test]
fn a_lost_append_is_shown_as_lost_and_deletes_nothing() {
    let mut window = diverged(5, &["Room=Attic"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    window.line("lose s3->s1 append").press_until("e", |it| it.shown().contains("lost because"));
    window.sees("s3 → s1  AppendEntries").sees("Room=Attic").misses("deleted");
    let picture = window.picture();
    let number = picture.subject.expect("the step is about the append");
    let mut messages = picture.network.wires.iter().flat_map(|wire| &wire.messages);
    assert!(messages.any(|it| (it.number, it.transit) == (number, Transit::Lost)));
    assert_ne!(window.text_of(Part::Message(number)), "", "{}", window.shown());
}

#[test]
fn the_caption_derives_only_an_appends_fields_from_next_index() {
    let mut window = diverged(5, &["Room=Attic", "quiz=never"]).sized(120, 30);
    let mut move_count = 0;
    window.keys("1").press_until("e", |window| {
        let shown = window.shown();
        if let Some(caption) = shown.lines().find(|line| line.contains(", so prevLogIndex ")) {
            move_count += 1;
            let next_index = number_after("→ ", caption).expect("it names the new index");
            let prev_index = number_after("so prevLogIndex ", caption);
            assert_eq!(prev_index, Some(next_index - 1), "{shown}");
        }
        shown.contains("s1 deletes")
    });
    assert!(move_count > 0);
}

#[test]
fn the_rows_compare_the_two_ends_of_each_append_of_the_leader() {
    let mut window = diverged(7, &["Room=Attic"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    let mut receivers = BTreeSet::new();
    for _ in 0..30 {
        let text = window.keys("e").reading_column();
        let Some((link, _)) = text.split_once(" AppendEntries term") else { continue };
        if let Some(receiver) = number_after("s3 → s", link) {
            let ends = window.picture().comparison.map(|it| (it.sender, it.receiver));
            assert_eq!(ends, Some((NodeId(3), NodeId(receiver))), "{}", window.shown());
            receivers.insert(receiver);
        }
    }
    assert!(receivers.len() > 2, "{receivers:?}");
}

#[test]
fn a_question_neither_hides_nor_derails_a_repair() {
    let mut window = diverged(5, &["Room=Attic", "quiz=never"]);
    window.keys("V 1").press_until("J", |window| window.shown().contains("success false"));
    window.keys("m Enter x s s").sees("Room=Attic").keys("Y 2 x s s s Y");
    assert_eq!(window.app.ui.selection.server().0, 1);
    assert!(window.app.focus_words().contains(" marked=s1 "));
    window.press_until("J", |window| window.shown().contains("s1 deletes"));
}

#[test]
fn with_pipelining_the_picture_does_not_guess_the_old_next_index() {
    let play = "cluster 3\npreset s1 s2 log=[1 3 3]\npreset s3 log=[1 2 2]\n";
    let mut window = TestWindow::playing(play);
    window.line("elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all");
    window.line("deliver s1->s3 append; deliver s3->s1 append-reply").keys("V");
    window.sees("nextIndex[s3] 5 → 2").sees_remark(1, "nextIndex for s3 is 2").misses("4 → 2");
}

#[test]
fn a_stale_leaders_append_is_checked_against_its_own_log() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t ssssss p 12|345 Enter c exam=monday Enter sss 3 t ssssss H 2 J");
    window.sees("s2 has #2 of term 1").sees_remark(1, "nextIndex for s2");
    let marked = [1, 2, 3].map(|server| highlighted(&mut window, server).pop());
    let compared = Some((2, Highlight::Subject));
    assert_eq!(marked, [compared, compared, None], "{}", window.shown());
}

#[test]
fn an_entry_that_the_sender_has_replaced_is_not_marked_as_compared() {
    let mut window = after(5, "elect s1; settle; split 12|345");
    window.line("submit s1 Old=1; tick 3; hold s1->s2; submit s1 Old=2; elect s3; tick 6");
    window.line("lose s3->s2; heal; tick 8").keys("V").line("deliver s1->s2 append");
    window.sees("s2 has #2 of term 1").misses("nextIndex");
    let marked = [1, 2].map(|server| highlighted(&mut window, server).pop());
    assert_eq!(marked, [None, Some((2, Highlight::Subject))], "{}", window.shown());
}

#[test]
fn a_move_of_next_index_is_shown_only_while_it_is_current() {
    let play = "cluster 3; set pipeline off; set noop off; set backtrack one
        preset s1 s3 term=3 log=[1 1 3]; preset s2 term=2 log=[1 1 2]";
    for view in ["", "V"] {
        let mut window = TestWindow::playing(play);
        window.line("elect s1; tick 2").keys(view).keys("2 J J").sees("4 → 3");
        window.line("submit s1 x=1").keys("J").sees("prevLogIndex 2").misses("4 → 3");
    }
}
