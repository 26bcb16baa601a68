//! Messages have names, and a frame has one focus.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::plain_layout;
use crate::support::window::scenarios::{CONFLICT, after, pipelined_after};
use granary::tui::state::Pane;
use granary::tui::state::layout::ReadingSpace;

#[test]
fn a_chip_has_a_word_where_there_is_room() {
    let count = |line, chip| after(5, line).sized(120, 40).shown().matches(chip).count();
    assert_eq!(count("elect s1", "vote?"), 4);
    assert_eq!(count("hold s1->*; elect s1", "‖vote?"), 4);
    assert_eq!(count("elect s1; tick", "yes"), 4);
    assert_eq!(count("tick 31; submit set x 5", "#2 x=5"), 4);
}

#[test]
fn a_heartbeat_that_will_be_rejected_is_a_chip_except_at_a_question() {
    let line = format!("{CONFLICT}; flush; heal; heartbeat leader");
    assert_eq!(pipelined_after(5, &line).sized(120, 40).shown().matches("after #3?").count(), 2);
    assert_eq!(pipelined_after(5, &line).sees("4 in flight").shown().matches("#3?").count(), 2);
    let play = format!("{line}\nask \"And now?\" | *\"a\" | \"b\" \"No.\"\nanswer \"a\"");
    TestWindow::playing(&play)
        .keys("PgDn")
        .sees("And now?")
        .sees("4 heartbeats")
        .sees("•")
        .misses("#3?");
}

#[test]
fn why_explains_the_win_and_leaves_a_late_vote_to_its_own_step() {
    let mut window = after(5, "");
    window.keys("t s s").sees("because 3 of 5 votes is a majority").misses("late vote");
    after(5, "").keys("t s e e").sees("is a majority").keys("e").sees("late vote");
}

#[test]
fn at_a_text_why_explains_the_main_event_since_the_text_before() {
    let mut window = TestWindow::shipped("figure-7");
    window.keys(&"PgDn ".repeat(6)).sees("s5 deletes #11-12").misses("is a majority");
    window.keys(&"PgDn ".repeat(3)).sees("because it counts 4 copies");
    let mut window = TestWindow::shipped("figure-8");
    window
        .keys(&"PgDn ".repeat(6))
        .sees("s1 cannot advance its commitIndex yet: #2 is from term 2");
    window.keys(&"PgDn ".repeat(4)).sees("s2 s3 s4 commit #2-3");
}

#[test]
fn a_heartbeat_to_a_crashed_server_is_routine() {
    for mut window in [
        pipelined_after(5, "crash s5; elect s1; settle; heartbeat s1"),
        after(5, "elect s1; settle; crash s5; heartbeat s1"),
    ] {
        assert_eq!(window.misses("#1?").shown().matches('•').count(), 4);
    }
}

#[test]
fn a_deletion_names_the_writes() {
    pipelined_after(5, &format!("{CONFLICT}; heal; tick 9"))
        .sees("s1 and s2 delete x=5 (#2, term 1), append s3's #2-3")
        .sees("not 2, and was never committed");
    pipelined_after(5, &format!("{CONFLICT}; submit s2 set y 1; tick; heal; tick 9"))
        .sees("s1 and s2 delete x=5 and y=1 (#2-3, term 1)");
    let mut window = after(5, &format!("{CONFLICT}; heal; tick 9"));
    window
        .sees("s2 enters term 2, steps down as leader, deletes x=5 (#2, term 1), appends s3's #2-3")
        .sees("not 2, and was never committed");
    window
        .sized(80, 27)
        .sees("s1 enters term 2, deletes x=5 (#2, term 1), appends s3's #2-3")
        .sees("not 2, and was never committed");
}

#[test]
fn a_deletion_names_writes_that_came_after_the_next_election() {
    let line = "elect s1; settle; isolate s1; elect s2; settle; submit s1 set x 1; submit s1 set x 2; \
                submit s2 set y 1; settle; heal; settle";
    after(5, line)
        .sees("s1 enters term 2, steps down as leader, deletes x=1 and x=2 (#2-3, term 1)");
}

#[test]
fn a_write_that_the_next_leader_has_committed_does_not_lack_a_majority() {
    let mut window = after(5, "elect s1; settle; submit set x 1; tick; isolate s1");
    window.sees("stuck: on a majority, but unconfirmed").line("elect s2; settle");
    window.sees("committed, but s1 does not know");
    window.line("heal").sees("committed, but s1 does not know");
}

#[test]
fn a_write_that_can_never_be_committed_does_not_wait_for_copies() {
    for writes in ["submit s1 x=1", "submit s1 x=1; submit s1 y=2"] {
        after(5, &format!("elect s1; settle; isolate s1; {writes}; elect s2; settle; heal"))
            .sees("stuck: log conflict")
            .misses("waits: on");
    }
}

/// s2 has #2 from term 1, but its #3 is its own no-op, not the `y=2` that only s1 has.
#[test]
fn a_deletion_does_not_name_a_write_that_the_server_never_had() {
    let line = "elect s1; settle; split s1 s2 | s3 s4 s5; submit set x 1; settle; isolate s1; \
                submit set y 2; crash s1; heal; lose s2->* append; elect s2; flush; crash s2; \
                keep; elect s3; settle; restart s2; settle";
    after(5, line).sees("s2 enters term 3, deletes x=1 and a no-op (#2-3)");
}

#[test]
fn the_leader_is_the_largest_shape_in_network() {
    for (width, height) in [(60, 20), (80, 24), (120, 40), (190, 50)] {
        let mut window = after(5, "elect s1; settle").sized(width, height);
        let network = window.layout().inner(Pane::Network);
        let frame = window.frame();
        let cells = || network.positions().map(|position| &frame[position]);
        let filled_like = |symbol| {
            let fill = cells().find(|cell| cell.symbol() == symbol).expect("a card").bg;
            cells().filter(|cell| cell.bg == fill).count()
        };
        let follower = filled_like("●") / 4;
        assert!(2 * filled_like("★") > 3 * follower, "{width}x{height}");
    }
}

#[test]
fn second_lines_and_the_store_never_leave_less_network_than_at_80x24() {
    for servers in 1..=9 {
        let network = |width, height| {
            plain_layout((width, height), servers, ReadingSpace::Nothing).inner(Pane::Network)
        };
        // Five servers have 13 lines there, and fewer servers need no more.
        let least = network(80, 24);
        for (width, height) in (80..200).flat_map(|width| (24..60).map(move |it| (width, it))) {
            let own = network(width, height);
            assert!(
                own.width >= least.width && own.height >= least.height.min(13),
                "{servers} at {width}x{height}"
            );
        }
    }
}

#[test]
fn a_tag_is_a_brace_and_a_sentence_about_all_named_servers() {
    let tagged = |phrase: &str| {
        let mut window = TestWindow::playing(&format!("elect s1; settle; note \"[{phrase}]\""));
        window.keys("PgDn").row("s2")
    };
    assert!(tagged("s2 and s3 refused").contains("┐ s2 and s3 refused"));
    assert!(tagged("s2 and s3, #1 is a no-op").contains("┐ their #1 is a no-op"));
    assert!(tagged("s2 and s3 have it").contains("┐ s2 and s3 have it"));
}

#[test]
fn a_copy_that_the_leader_has_counted_helps_after_its_server_is_cut_off() {
    let mut window = after(5, "elect s1; settle; split 12|345; submit x=5; tick 2");
    window.sees("stuck: in a minority").line("split 13|245").sees("waits: on 2 disks, needs 3");
    window.line("tick 5").sees("ok after 5 ticks");
}

#[test]
fn a_reply_that_waits_for_a_disk_needs_only_the_link_back() {
    let mut window = after(3, "elect s1; settle; crash s3; set sync 2; submit x=5; tick");
    window.line("cut s1->s2").sees("x=5 at s1  waits").line("tick 3").sees("ok after");
}

#[test]
fn a_write_is_stuck_if_too_many_servers_have_left_its_term() {
    for (others, reason) in
        [("elect s2 s3", "s1 is stale"), ("crash s3; elect s2", "a higher term has begun")]
    {
        after(3, &format!("elect s1; settle; isolate s1; submit x=5; {others}; heal"))
            .sees(&format!("x=5 at s1  stuck: {reason}"));
    }
}
