//! The rows of the Now pane: which events get one, how they are worded, and how they fit.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::event::Fact;
use granary::node::Event;
use granary::tui::state::Pane;

#[test]
fn why_wraps_a_step_and_its_reason_instead_of_cutting_them() {
    for size in [(60, 25), (80, 24)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.line("tick 19; submit x=5; tick 2").sees("own term 1 (§5.4.2)").misses("…");
        window.line("add s6; tick 9; remove s2; tick 2").sees("steps down");
    }
    // A short pane cuts only the reason, and keeps its source.
    let mut window = TestWindow::of(6).sized(60, 20);
    window.line("tick 19; submit x=5; tick 2");
    window.sees("s6 commits #2 and answers x=5 with ok because").sees("… (§5.4.2)");
}

#[test]
fn a_row_has_the_same_words_at_every_width() {
    let split = "elect s1; settle; isolate s1; submit s1 owner=alice; submit s1 city=paris";
    for (line, sentence) in [
        ("tick 20; submit owner=alice; tick 2", "s2 commits #2 and answers owner=alice with ok"),
        (
            "elect s1; settle; isolate s5; submit x=1; settle; heal; elect s5; deliver s5->s1",
            "s1 enters term 2, steps down as leader and refuses to vote for s5",
        ),
        (
            &format!("{split}; crash s1"),
            "s1 leaves the clients of owner=alice and city=paris without an answer",
        ),
    ] {
        for width in [60, 80, 110] {
            after(5, line).sized(width, 40).sees(sentence);
        }
    }
}

#[test]
fn a_truncated_reason_keeps_its_section_reference() {
    TestWindow::of(5).sized(40, 13).line("tick 19; submit x=5; tick 2").sees("… (§5.4.2)");
}

#[test]
fn a_refused_vote_keeps_its_reason_when_other_events_follow() {
    let mut window = TestWindow::of(5);
    window
        .line("elect s1; settle; isolate s5; submit x=1; settle; crash s2; heal; elect s5; tick 2");
    window.sees("log is shorter");
}

#[test]
fn why_hides_a_lessons_setup_until_the_user_scrolls_to_it() {
    let mut window = TestWindow::shipped("lessons/reading-without-the-log");
    window.keys("PgDn").sees(" earlier ").misses("commits #2");
    window.keys("PgDn").sees("is asked to read x").misses("commits #2");
    window.keys("Tab Tab Tab g").sees("starts an election");
}

#[test]
fn requests_are_named_by_their_command_instead_of_their_number() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit x=5; settle; read x; settle");
    window.sees("answers x=5").sees("answers the read of x").misses("r1").misses("r2");
}

#[test]
fn a_row_about_several_servers_has_its_reason_in_the_plural() {
    let mut window = TestWindow::of(5);
    window.line("elect s1; settle; submit x=5; settle").keys("/ appends Enter");
    window.sees("s2 s3 s4 s5 append #2").sees("because their logs match the leader's up to #1");
}

#[test]
fn the_rule_off_marker_is_set_apart_from_the_sentence() {
    let mut window = TestWindow::of(5);
    window.line("break majority; elect s1; settle");
    let rows: Vec<_> = window
        .shown()
        .lines()
        .filter_map(|row| Some(row.split('│').next()?.trim_end().to_owned()))
        .collect();
    let marked: Vec<_> = rows.iter().filter(|row| row.ends_with(" rule off")).collect();
    assert!(!marked.is_empty(), "{}", rows.join("\n"));
    assert!(marked.iter().all(|row| row.ends_with("  rule off")), "{marked:?}");
}

#[test]
fn counts_say_when_they_depend_on_majority_being_off() {
    let mut window = TestWindow::of(5).sized(160, 40);
    window.line("break majority; elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply");
    window.keys("Enter").sees("but needs 3");
    window
        .press_until("Tab", |it| it.focused_pane() == Pane::Now)
        .sees("while majority is off")
        .misses("is a majority")
        .keys("Tab");
    window.keys("1 w").sees("and needed 2; majority was off");
}

#[test]
fn an_entry_that_is_held_back_repeatedly_takes_one_line() {
    let mut window = TestWindow::shipped("figure-8");
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().counts().is_none_or(|texts| texts.told >= 9)
    });
    window.size = (80, 28);
    let held = "s5 cannot advance its commitIndex yet";
    assert_eq!(window.sees(held).shown().matches(held).count(), 1, "{}", window.shown());
}

#[test]
fn a_client_left_without_an_answer_gets_its_own_row() {
    for size in [(80, 24), (120, 40)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window
            .line("elect s1; settle; partition s1 s2 | s3 s4 s5; submit s1 x=6; elect s3; settle");
        window
            .line("heal; until event stepped-down s1; step 2")
            .keys("Esc / without an answer Enter")
            .sees("s1 leaves ")
            .sees("x=6 without an answer");
        window.sees("because it stepped down before it could");
    }
}

#[test]
fn a_long_step_keeps_its_most_important_part() {
    let mut window = after(5, "elect s1; tick; tick; tick");
    window.sees("append #1 from s1").misses("the leade…");
    window.line("partition s1 | s2 | s3 s4 s5").sees("split into s1 | s2 | s3 s4 s5");
}

#[test]
fn the_first_no_op_on_screen_is_explained() {
    let mut window = after(5, "elect s1");
    window.press_until("s", |it| it.entries_of(1).iter().any(|entry| entry.text == "no-op"));
    window.sees("s1 appends #1, a no-op");
    window.keys("? no-op").sees("an entry without a command");
}

#[test]
fn every_client_left_without_an_answer_is_named() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle; partition s1 | s2 s3; submit s1 set x 6; submit s1 set x 7");
    window.line("elect s2; settle; heal; settle; tick 3");
    window.sees("s1 leaves the clients of x=6 and x=7 without an answer");
}

#[test]
fn clients_that_are_left_together_share_one_row() {
    let writes = "submit city=paris; submit set fruit \"red apple\"; submit get name";
    for ending in ["crash s1", "elect s2; settle; heal; until event stepped-down s1"] {
        let mut window = after(4, &format!("elect s1; settle; isolate s1; {writes}; {ending}"));
        window.keys("/ paris without Enter").sees("before it could answer, so the clients");
        window.sees("s1 leaves the clients of city=paris, fruit=red apple and the read of name without an answer");
        assert_eq!(window.shown().matches("s1 leaves").count(), 1);
    }
}

#[test]
fn a_reason_below_other_rows_names_its_event() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.line("elect s1; settle; submit x=5; settle").keys("/ appends Enter");
    window.app.ui.pane_scroll_mut(Pane::Now).top = window.app.ui.pane_scroll(Pane::Now).cursor;
    window.sees("append #2 from s1 because their logs match");
}

#[test]
fn a_lost_vote_request_names_only_the_servers_that_it_misses() {
    let mut window = TestWindow::of(5);
    window.line("crash s2 s3 s4; elect s1; tick").sees("s1's vote request to s2 s3 s4 is lost");
}

#[test]
fn the_reason_for_a_vote_gives_both_conditions() {
    let mut window = TestWindow::of(5);
    window.line("elect s2; tick").sees("because they were free to vote, and their logs");
    window.sees("are empty (§5.4.1)").misses("both logs");
}

#[test]
fn why_gives_the_effect_of_your_action_and_does_not_say_that_you_asked() {
    for (keys, effect) in [
        ("x", "s1 crashes it loses its memory"),
        ("i", "messages on a cut link are lost"),
        ("i H", "messages that were lost stay lost"),
        ("P", "it keeps its memory"),
    ] {
        TestWindow::of(3).keys(keys).sees(effect).misses("asked for it");
    }
}

#[test]
fn the_reason_for_the_newest_event_is_shown_in_full() {
    let mut window = TestWindow::of(5);
    window.keys("t s s");
    window.line("flush");
    window.sees("because it counts 3 copies (").sees("(§5.4.2)");
}

#[test]
fn a_held_commit_is_reported_again_only_when_the_number_of_copies_grows() {
    let mut window = TestWindow::of(7);
    window.line("set sync 3; set delay 1..4; elect s1; tick 30");
    let feed = window.app.simulation.feed();
    let events = (0..feed.len()).filter_map(|place| feed.get(place));
    let held = events.filter_map(|event| match event.fact {
        Fact::Node(Event::CommitHeld { holders, .. }) => Some(holders.len()),
        _ => None,
    });
    assert_eq!(held.collect::<Vec<_>>(), [1, 2, 3]);
}

#[test]
fn a_delayed_message_is_named_and_its_delays_share_a_row() {
    let mut window = TestWindow::of(3).sized(200, 50);
    window
        .keys("2 t Tab >")
        .sees("s2's vote request to s1 is delayed until tick 2")
        .misses("m1 is");
    window.line("delay s2->s3 4").line("delay s2->s1 1").line("delay s2->s1 3");
    for line in ["tick 9", "tick 300"] {
        window.line(line).sees("s2's vote request to s3 is delayed until tick 5");
        window.keys("b").sees("s2's vote request to s1 is delayed 3 times, until tick 6");
        assert_eq!(window.shown().matches("is delayed").count(), 2);
    }
}

#[test]
fn a_copied_heartbeat_keeps_its_name_after_it_has_arrived() {
    let mut window = after(3, "elect s3; settle").sized(200, 50);
    window.press_until("s", |window| window.view().flight_count() > 0);
    window.line("dup s3->s1").line("delay s3->s1 2 all").line("tick 9").keys("b");
    window.sees("a second copy of s3's heartbeat to s1 is in flight");
    assert_eq!(window.shown().matches("s3's heartbeat to s1 is delayed until").count(), 2);
}
