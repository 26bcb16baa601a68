//! What the presenter view shows at a milestone, live and in a replay.

use super::{BEFORE_REPAIR, caption, captions, replay_of};
use crate::support::window::scenarios::after;

#[test]
fn a_split_vote_lists_the_votes_and_summarises_the_refusals() {
    let mut window = after(5, "elect s1 s3 s5; drop s1->s4");
    let votes = caption(window.keys("n"));
    let ending = "s1, s2, s3, s4 and s5 refuse other candidates: they have already voted";
    assert!(votes.starts_with("s2 votes for s1") && votes.ends_with(ending), "{votes}");
    assert!(votes.contains("s4 votes for s3 in term 1"), "{votes}");
    let tie = caption(window.keys("n"));
    assert!(tie.contains("s1 and s3 have 2 of 5 votes each; s5 has 1 of 5 votes"), "{tie}");
    let retry = caption(window.keys("n"));
    assert!(retry.contains("from s1 to s4 was lost, but another has arrived"), "{retry}");
    assert!(caption(window.keys("N N N N")).contains("made to run out early"));
}

#[test]
fn a_drop_mentions_a_similar_message_that_is_still_in_flight() {
    for (line, expected) in [("elect s1; dup m1; drop m1", true), ("elect s1; drop m1", false)] {
        let text = caption(after(3, line).keys("n N"));
        assert_eq!(text.contains("Another vote request from s1 to s2"), expected, "{text}");
    }
}

#[test]
fn a_step_down_has_its_own_reason() {
    let text = caption(after(3, "elect s1; settle; elect s2").keys("n"));
    assert!(text.starts_with("s1 steps down as leader / because s2 sent a higher term"), "{text}");
    assert!(text.contains("s1 and s3 vote for s2"), "{text}");
}

#[test]
fn no_leader_seems_to_delete_its_own_entries() {
    let line = "elect s1; settle; isolate s1; submit s1 owl=asleep; elect s2; settle; heal s1; cut s1->s2; cut s1->s3";
    let told = captions(&mut after(3, line), "n");
    assert!(told[1].starts_with("s1 steps down as leader / s1 deletes"), "{told:#?}");
}

#[test]
fn the_deletions_of_one_milestone_are_shown_together() {
    let mut window = after(5, BEFORE_REPAIR).sized(120, 30);
    window.press_until("n", |it| caption(it).contains("s2 delete"));
    window.sees_remark(1, "deleted exam=monday").sees_remark(2, "deleted exam=monday");
}

#[test]
fn a_repair_is_no_longer_shown_if_its_follower_crashes() {
    let mut window =
        after(5, "elect s1; tick 5; crash s2; submit a=1; tick 9; elect s3; tick 5; restart s2");
    window.keys("V n").sees("nextIndex for s2");
    window.keys("2 x 3 c b=2 Enter n n n").misses("nextIndex for s2").sees("b=2 at s3");
}

#[test]
fn a_note_follows_its_caption_and_does_not_change_the_logs_of_the_replay() {
    let mut window = after(
        5,
        "elect s2; settle; submit course=raft; settle; split 12|345; submit s2 x=1; submit s2 y=2; submit s2 z=3",
    );
    window.keys("V n n n n").line("note \"Who wins?\"");
    window.keys("c x=10 Enter c room=Hall7 Enter c y=20 Enter");
    let mut replay = replay_of(&window);
    captions(replay.keys("V"), "n");
    for window in [&mut window, &mut replay] {
        window.sees("z=3").sees("room=Hall7");
        window.keys("N N N").sees("becomes leader").sees("Who wins?").misses("higher term");
    }
}

#[test]
fn a_caption_from_an_earlier_tick_says_so() {
    after(3, "crash s2").keys("V").misses("(earlier)").keys("s").sees("s2 crashes (earlier)");
}
