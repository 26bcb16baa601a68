//! A caption tells each server's events in the order in which they happened, and says nothing misleading.

use super::{bold_sentence, caption, captions};
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::{Index, NodeId};
use granary::tui::toolkit::picture::Compared;
use granary::tui::toolkit::picture::placed::{Form, Highlight};

#[track_caller]
fn assert_in_order(text: &str, phrases: &[&str]) {
    let mut rest = text;
    for phrase in phrases {
        let start =
            rest.find(phrase).unwrap_or_else(|| panic!("`{phrase}` is out of place: {text}"));
        rest = &rest[start + phrase.len()..];
    }
}

/// The caption of the latest milestone, which may have been reached by other keys than `n`.
fn latest_caption(window: &mut TestWindow) -> String {
    caption(window.keys("N n"))
}

#[test]
fn a_leader_commits_before_it_steps_down() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t sssss c y=1 Enter s 2 t s");
    assert_in_order(&window.shown(), &["s1 commits #2", "s1 steps down"]);
    assert_eq!(bold_sentence(window.keys("N")).as_deref(), Some("s1 steps down as leader"));
}

#[test]
fn a_refusal_for_an_earlier_term_names_that_term() {
    let text = caption(after(3, "elect s1; elect s2; elect s2").keys("n"));
    assert_in_order(&text, &["refuse", "to vote for s2 in term 1", "vote for s2 in term 2"]);
}

#[test]
fn a_server_votes_before_it_crashes() {
    let text = caption(after(3, "crash s2 at sync; elect s1").keys("n"));
    assert_in_order(&text, &["vote for s1", "s2 crashes", "because it was set to crash"]);
}

#[test]
fn the_bold_sentence_stays_in_a_caption_that_is_too_long() {
    let line = "elect s9; tick 9; isolate s9; submit s9 owl=up; elect s8; tick 9; \
        elect s1; elect s2; elect s2; elect s3; elect s3; elect s3; crash s7 at sync";
    for (width, height) in [(60, 20), (80, 24)] {
        let mut window = after(9, line).sized(width, height);
        window.keys("V n");
        assert!(caption(&mut window).split(" / ").count() > 8);
        let bold = bold_sentence(&mut window);
        assert!(bold.is_some_and(|it| it.starts_with("s7 crashes")), "{}", window.shown());
    }
}

#[test]
fn a_request_without_a_leader_names_no_leader_and_keeps_its_key() {
    let text = latest_caption(TestWindow::of(5).keys("c apple=1 Enter"));
    assert!(text.contains("apple=1: there is no leader"), "{text}");
    assert!(!text.contains("Apple") && !text.contains("leader is asked"), "{text}");
}

#[test]
fn a_failed_election_does_not_blame_the_other_side() {
    let mut window = after(5, "elect s4; tick 9; split 123|45; elect s1; elect s2").sized(200, 50);
    window.keys("V");
    for _ in 0..2 {
        let text = window.shown().split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.contains("s things stand") && !text.contains("without s4"), "{text}");
        window.keys("n");
    }
}

#[test]
fn a_restart_says_what_is_kept_and_is_followed_by_the_new_term() {
    let mut window =
        after(3, "elect s2; tick 9; submit tea=mint; tick 9; crash s2; elect s1; tick 9");
    let restart = latest_caption(window.line("restart s2"));
    assert_in_order(&restart, &["s2 restarts from its disk", "remembers only", "its vote for s2"]);
    assert!(!restart.contains("because"), "{restart}");
    let told = captions(window.keys("V"), "n");
    assert_in_order(&told[0], &["s2 enters term 2", "has a higher term: 2 > 1"]);
}

#[test]
fn no_cut_mentions_lost_messages() {
    for line in ["isolate s1", "cut s1->s2", "split 1|23"] {
        let text = latest_caption(&mut after(3, &format!("elect s1; settle; {line}")));
        assert!(text.contains("s1") && !text.contains("lost"), "{text}");
    }
}

/// s1 has three entries that s3, the leader, must find by going back one index at a time.
const SLOW_REPAIR: &str = "cluster 3; set delay 2; set pipeline off; set backtrack one; elect s1; tick 9; isolate s1; \
    submit s1 set a 1; submit s1 set b 1; submit s1 set c 1; elect s2; tick 9; submit s2 set d 1; submit s2 set e 1; \
    tick 9; elect s3; tick 9; heal";

#[test]
fn a_pending_check_is_marked_at_its_index_beside_the_true_next_index() {
    let mut checks = 0;
    for key in ["s", "e", "n"] {
        let mut window = TestWindow::playing(SLOW_REPAIR);
        window.line("until s3 role=leader").keys("Esc");
        window.app.simulation.open_at(granary::session::At::End);
        window.app.simulation.finish_opening().expect("it holds");
        window.keys("V");
        for _ in 0..60 {
            let compared = window.keys(key).picture().comparison.map(|it| it.compared);
            let Some(Compared::Append { checks: shown_checks, .. }) = compared else { continue };
            let mut pending = shown_checks.iter().filter(|check| check.result.is_none());
            let Some(check) = pending.find(|check| check.follower == NodeId(1)) else { continue };
            let marked = window.entries_of(3).into_iter().find(|it| it.highlight.is_some());
            let marked = marked.map(|entry| *entry.indexes.end());
            assert_eq!(marked, Some(check.prev.index), "{}", window.shown());
            let leader = window.view().node(NodeId(3)).expect("it exists");
            let next_index = format!("nextIndex for s1 is {}", leader.next_index(NodeId(1)));
            window.sees_remark(3, &next_index);
            checks += 1;
        }
    }
    assert!(checks > 3, "{checks}");
}

#[test]
fn the_compared_end_of_a_snapshot_is_marked_as_committed() {
    let line = "elect s1; tick 9; isolate s1; submit s1 a=1; elect s2; tick 9; submit s2 d=1; tick 9; snapshot s3; \
        elect s3; tick 9; heal";
    let mut window = after(3, line);
    window.keys("V").press_until("n", |it| caption(it).contains("s1 rejects"));
    let snapshot = window.entries_of(3).remove(0);
    assert_eq!(
        (&*snapshot.text, *snapshot.indexes.end(), snapshot.form, snapshot.highlight),
        ("snapshot", Index(3), Form::BarStart, Some(Highlight::Subject))
    );
}

#[test]
fn servers_that_reject_the_same_append_share_a_sentence() {
    let line = "elect s1; tick 9; isolate s1; elect s2; tick 9; heal; heartbeat s1";
    let told = captions(&mut after(5, line), "n").join("\n");
    assert!(told.contains("s2, s3, s4 and s5 reject s1's append"), "{told}");
}

#[test]
fn only_the_main_sentence_is_bold_without_colours() {
    let mut window = TestWindow::of(5).without_colors();
    window.keys("V 1 t sssss c y=1 Enter s 2 t s N");
    assert_eq!(bold_sentence(&mut window).as_deref(), Some("s1 steps down as leader"));
}

#[test]
fn a_repair_shows_the_leader_whose_step_down_is_bold() {
    let mut window = TestWindow::of(5);
    window.keys("V n n n n p 12|345 Enter c a=2 Enter n n n n n H");
    window.press_until("n", |it| caption(it).contains("s2 steps down"));
    assert_eq!(bold_sentence(&mut window).as_deref(), Some("s2 steps down as leader"));
    window.sees("nextIndex for s2");
}
