//! Stepping through a client's request: where `e` goes first, what a reply does for a read, and what `d` offers.

use crate::support::window::TestWindow;
use granary::play::parse_play;
use granary::session::Simulation;
use granary::tui::features::presenter;

fn now(window: &mut TestWindow) -> String {
    window.summary_lines().join(" ")
}

/// s1 leads, and `ticks` more have passed, so that heartbeats or their replies may be in flight.
fn led(nodes: u64, settings: &str, ticks: u64) -> TestWindow {
    let setup = parse_play(&format!("cluster {nodes}; {settings}")).expect("it is a header").setup;
    let mut window = TestWindow::at(Simulation::new(setup)).sized(200, 50);
    window.line(&format!("elect s1; settle; tick {}", 8 + ticks));
    window
}

/// Presses `e` until the Now pane has these words.
#[track_caller]
fn step_until(window: &mut TestWindow, words: &str) {
    assert!((0..60).any(|_| now(window.keys("e")).contains(words)), "no step has `{words}`");
}

#[test]
fn the_first_step_after_a_request_shows_its_first_message() {
    let requests = [
        ("submit x=1", "appends #2"),
        ("read x", "for the read (r1)"),
        ("read s2 x", "s2 → s1  ReadIndex"),
        ("remove s3", "appends #2"),
    ];
    let settings = ["set pipeline off", "set pipeline on", "set delay 3", "set lease on"];
    for (request, words) in requests {
        // A lease answers a read without any message.
        for setting in settings.iter().filter(|it| request != "read x" || !it.contains("lease")) {
            for (nodes, ticks) in [3, 5, 9].into_iter().flat_map(|it| [(it, 0), (it, 1), (it, 2)]) {
                let mut window = led(nodes, &format!("set followerreads on; {setting}"), ticks);
                let start = window.line(request).app.simulation.history().here();
                let first = now(window.keys("e"));
                assert!(first.contains(words), "{request}, {setting}, {nodes}, {ticks}: {first}");
                window.press_until("E", |it| it.app.simulation.history().here() == start);
                assert_eq!(now(window.keys("e")), first, "along the known path");
            }
        }
    }
}

#[test]
fn a_step_after_a_request_stops_at_whatever_else_happens_first() {
    let mut window = led(3, "set delay 4", 0);
    window.line("isolate s3; timeout s3 2; submit x=1").keys("e");
    assert!(now(&mut window).contains("s3 starts an election"), "{}", window.shown());

    let mut window = led(3, "set pipeline off", 0);
    let tick = window.line("hold s1->* append; submit x=1").view().now();
    assert!(window.keys("e").view().now() <= tick.plus(3));
}

#[test]
fn a_reply_says_what_it_does_for_a_read() {
    for read in ["read x", "read s5 x"] {
        let mut window = led(5, "set pipeline off; set followerreads on", 0);
        window.line("hold s4->s1; tick 4").line(read);
        step_until(&mut window, "s2 confirms the read (r1): 2 of 5, 3 needed");
        window.misses("nothing new").line("release; deliver s4->s1").keys("E e");
        assert!(now(&mut window).contains("too early to count for the read"), "{}", window.shown());
        step_until(&mut window, "s3 confirms the read (r1): 3 of 5, 3 needed");
    }
}

#[test]
fn a_reply_that_adds_no_confirmation_says_why() {
    let mut window = led(5, "set pipeline off", 0);
    window.line("learner s6; settle; crash s3 s4 s5; read x");
    step_until(&mut window, "s6 has no vote, so it cannot confirm the read");
    step_until(&mut window, "s2 has already confirmed the read");
}

#[test]
fn a_reply_says_what_it_does_for_a_lease() {
    let mut window = led(5, "set lease on", 0);
    step_until(&mut window, "s2 confirms that s1 leads: 2 of 5, 3 needed");
    assert!(
        now(window.keys("e")).contains("s1 renews its lease, for 7 ticks"),
        "{}",
        window.shown()
    );
}

#[test]
fn a_key_for_a_message_offers_the_reply_on_the_screen() {
    for key in ["d", "D", ">", "o"] {
        for (nodes, steps, follower) in [(5, 1, "s2"), (5, 3, "s4"), (3, 2, "s3")] {
            let mut window = led(nodes, "set pipeline off", 1);
            window.line("submit x=1").keys(&"e ".repeat(steps)).keys(key);
            let status = window.status_line();
            assert!(status.starts_with(&format!("append reply from {follower} to s1")), "{status}");
        }
    }
}

#[test]
fn a_lecture_starts_the_clock_only_if_the_lecturer_does_not_go_message_by_message() {
    for (keys, runs) in [
        ("e d d", false),
        ("e D D D", false),
        ("e > >", false),
        ("e o o", false),
        ("e x", false),
        (": step 2 Enter", false),
        ("x", true),
        (": crash s1 Enter", true),
    ] {
        let mut window = TestWindow::shipped("lecture-2");
        presenter::present_lecture(&mut window.app);
        assert_eq!(window.keys(keys).app.ui.clock.is_running(), runs, "{keys}");
    }
}
