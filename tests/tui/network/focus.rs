//! Messages have names, and a frame has one focus.

use super::{count_on_wires, message_labels, remarks};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{CONFLICT, after, pipelined_after};

/// The number of messages that are drawn as bare arrowheads.
fn bare_count(window: &mut TestWindow) -> usize {
    message_labels(window.rows()).iter().filter(|label| label.area.width == 1).count()
}

#[test]
fn a_notable_message_has_a_word() {
    for (width, height) in [(80, 24), (120, 40)] {
        let count = |line, word| count_on_wires(&mut after(5, line).sized(width, height), word);
        assert_eq!(count("elect s1", "vote?"), 4);
        assert_eq!(count("hold s1->*; elect s1", "vote?"), 4);
        assert_eq!(count("elect s1; tick", "yes"), 4);
        assert_eq!(count("tick 31; submit set x 5", "#2"), 4);
    }
}

#[test]
fn a_heartbeat_that_will_be_rejected_has_a_label_except_at_a_question() {
    let line = format!("{CONFLICT}; flush; heal; heartbeat leader");
    for (width, height) in [(80, 24), (120, 40)] {
        let mut window = pipelined_after(5, &line).sized(width, height);
        let count = message_labels(window.rows()).len();
        let counts = (count, bare_count(&mut window));
        assert_eq!(counts, (4, 2), "\n{}", window.shown());
    }
    let play = format!("{line}\nask \"And now?\" | *\"a\" | \"b\" \"No.\"\nanswer \"a\"");
    let mut window = TestWindow::playing(&play).sized(120, 40);
    assert_eq!(bare_count(window.keys("PgDn").sees("And now?")), 4, "\n{}", window.shown());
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
        assert_eq!(bare_count(&mut window), 4, "\n{}", window.shown());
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
        .sees_remark(2, "deleted x=5 (#2): term 1, not 2")
        .sees("The old #2 was never committed");
    window
        .sized(80, 30)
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
fn a_phrase_about_several_servers_is_a_remark_that_names_them_all() {
    for phrase in ["s2 and s3 refused", "s2 and s3, #1 is a no-op", "s2 and s3 have it"] {
        let mut window = TestWindow::playing(&format!("elect s1; settle; note \"[{phrase}]\""));
        let remark = remarks(window.keys("PgDn"), 2);
        let words = phrase.trim_start_matches("s2 and s3").trim_start_matches(',');
        assert!(remark.contains("s3") && remark.contains(words), "{}", window.shown());
    }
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
