//! The events and the status line do not repeat the summary, and a reason does not repeat its event.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;

/// The events' text, as one line.
fn why_text(window: &mut TestWindow) -> String {
    let (area, frame) = (window.layout().inner(Pane::Now), window.frame());
    let line = |y| (area.left()..area.right()).map(|x| frame[(x, y)].symbol()).collect();
    let lines: Vec<String> = (area.top()..area.bottom()).map(line).collect();
    lines.join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Presses `key` until the Now pane states a fact.
fn step_to(window: &mut TestWindow, key: &str, fact: &str) {
    window.press_until(key, |window| window.summary_lines().join(" ").contains(fact));
}

fn before_repair(servers: u64) -> TestWindow {
    let line = "elect s1; settle; isolate s1; submit s1 Room=\"The Attic\"; elect s2; settle; \
        elect s3; settle; heal";
    let mut window = after(servers, line).sized(140, 40);
    window.keys("1");
    window
}

#[test]
fn a_failed_check_is_stated_by_the_summary_while_that_shows_it() {
    for servers in 3..=9 {
        let mut window = before_repair(servers);
        step_to(&mut window, "J", "#2 has term 1, not 2");
        let why = why_text(&mut window);
        assert!(why.contains("rejects") && !why.contains("has term 1"), "{why}");
        assert!(!why.contains("last"), "{why}");
        // Without the Now pane, the reason is back.
        window.click_on("rejects").keys("z");
        assert!(why_text(&mut window).contains("has term 1"), "{}", window.shown());
    }
}

#[test]
fn a_deletion_keeps_only_what_the_summary_does_not_say() {
    for servers in [3, 5, 8] {
        let mut window = before_repair(servers);
        step_to(&mut window, "J", "s1 deletes #2");
        let why = why_text(&mut window);
        assert!(why.contains("#2 was never committed") && !why.contains("from term 1"), "{why}");
    }
}

#[test]
fn the_reason_for_a_vote_is_stated_once() {
    for servers in [4, 7] {
        let mut window = after(servers, "elect s1 s3").sized(140, 40);
        window.keys("2 < 1").sees("both logs are empty");
        assert!(!why_text(&mut window).contains("logs are empty"));
        window.keys("2 < 3").sees("s2 has already voted");
        let why = why_text(&mut window);
        assert!(why.ends_with("s2 refuses to vote for s3"), "{why}");
    }
}

#[test]
fn a_reason_that_repeats_its_event_is_left_out() {
    for (prevote, line) in [("off", "elect s1 s3"), ("on", "elect s2; settle; elect s1")] {
        let play = format!("cluster 3; set prevote {prevote}");
        let mut window = TestWindow::playing(&play).sized(140, 40);
        window.line(line);
        step_to(&mut window, "e", "gets a refusal");
        window.misses("grants no");
    }
}

#[test]
fn the_status_line_tells_the_effect_of_a_delivery_only_without_the_summary() {
    for (size, has_effect) in [((140, 40), false), ((40, 12), true)] {
        let mut window = after(4, "elect s2; settle; submit Tea=Green").sized(size.0, size.1);
        window.keys("3 < 2");
        let status = window.status_line();
        assert!(status.starts_with("delivered the append from s2 to s3"), "{status}");
        assert_eq!(status.contains(':'), has_effect, "{}", window.shown());
        assert_eq!(window.summary_lines().is_empty(), has_effect);
    }
}
