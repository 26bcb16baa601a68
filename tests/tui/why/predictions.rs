//! Advice and predictions take a recorded future, chaos and a lost majority into account.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, chaos};
use granary::ids::NodeId;

#[test]
fn a_refused_write_promises_an_election_only_if_waiting_brings_one() {
    let no_majority = ", and no server is connected to a majority";
    for (servers, line, ending) in [
        (5, "crash s1 s2 s3", no_majority),
        (4, "split 12|34", no_majority),
        (3, "pause s1 s2", no_majority),
        (2, "set election off; crash s2", no_majority),
        (3, "set delay 40", ""),
        (9, "crash s1 s2 s3", "; space lets the servers elect one"),
    ] {
        let status = after(servers, line).keys("c town=Ulm Enter").status_line();
        assert_eq!(status, format!("refused: there is no leader{ending}"), "{line}");
    }
}

#[test]
fn why_names_the_recorded_action_and_the_keys_that_leave_it_out() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.keys("1 t s x s b w").sees("the recorded `crash s1` at tick 1");
    window.sees("key O then s (tick): s1 becomes leader").misses("key s (tick)");
    assert_eq!(window.keys("O").misses("recorded").keys("s").leader(), NodeId(1));
    for keys in ["1 t s s b w", "1 t s x u w"] {
        TestWindow::of(3).sized(120, 40).keys(keys).sees("key s (tick)").misses("recorded");
    }
}

#[test]
fn why_does_not_offer_a_key_that_repeats_the_plays_crash() {
    let play = "elect s1; tick\nnote \"One.\"\ncrash s1; tick\nnote \"Two.\"";
    let mut window = TestWindow::playing(play).sized(120, 40);
    window.keys("n n N w").sees("`crash s1`").sees("key O then s (tick): s1 becomes leader");
    assert_eq!(window.keys("O s").leader(), NodeId(1));
}

#[test]
fn why_says_that_chaos_may_interfere() {
    let mut window = chaos(3, 1);
    window.keys("space t w").sees("predictions leave out what chaos");
    window.line("chaos").misses("predictions leave out");
}

#[test]
fn the_details_of_a_message_say_what_may_keep_it_from_arriving() {
    after(3, "tick; elect s1; tick; drop s2->s1; tick").keys("b Tab Enter").sees("recorded `drop");
    after(3, "crash s2; elect s1").keys("Tab Enter").sees("lost if s2 is still down");
}

#[test]
fn an_election_without_timers_may_come_from_chaos_or_the_recorded_future() {
    let without_timers = || after(3, "set election off; tick");
    without_timers().keys("space").sees("only t starts");
    without_timers().keys("t s b space").misses("only t starts");
    without_timers().line("chaos").keys("space space").misses("only t starts");
}

#[test]
fn no_reply_is_promised_before_a_recorded_crash() {
    let mut window = after(2, "set sync 3; elect s1; tick 4");
    let bound = "and cannot reply before that write finishes, which is due at tick 7";
    window.sees(bound).keys("2 x s b").sees(bound);
    // The recorded crash comes first, so a promise of a reply would have been false.
    window.keys("s s s s s");
    assert!(window.view().node(NodeId(2)).is_some_and(|node| !node.is_up()));
    assert_eq!(window.view().leader(), None);
}

#[test]
fn a_server_with_a_damaged_disk_is_not_said_to_start() {
    let line = "elect s1; settle; submit a=b; submit c=d; settle; crash s2; rot s2 2; restart s2";
    for key in ["x", "t", "P", "<"] {
        after(3, line).keys("2").keys(key).sees("its disk is damaged").misses("r restarts it");
    }
}
