//! The counts in the rows of Now, and the rows that it leaves out.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::cluster::event::Fact;
use granary::ids::NodeId;
use granary::session::feed::FEED_MAX;
use granary::tui::feed::step_words::receivers;
use std::collections::BTreeMap;

/// How many messages each server has missed: according to the rows, and according to the events.
fn losses(window: &TestWindow) -> [BTreeMap<NodeId, usize>; 2] {
    let view = window.app.view();
    let feed = view.simulation.feed();
    let mut in_rows = BTreeMap::new();
    for row in view.rows() {
        let first = row.event(feed, None).expect("the row is in the feed");
        for receiver in receivers(view.simulation, row, first) {
            *in_rows.entry(receiver).or_default() += row.count;
        }
    }
    let mut in_events = BTreeMap::new();
    for event in feed.newest_first() {
        if let Fact::Lost { to, .. } = event.fact {
            *in_events.entry(to).or_default() += 1;
        }
    }
    [in_rows, in_events]
}

#[test]
fn a_repeated_loss_to_several_servers_names_them_all() {
    let line = "elect s1; settle; split 12|345; submit x=1; submit x=2; submit x=3";
    for (mut window, count) in
        [(pipelined_after(5, line), "2 times"), (after(5, line), "repeatedly")]
    {
        // At 80x24, only the last write's rows fit.
        window.sees("s1's append to s3 s4 s5 is lost").misses("to s4 s5").misses("to s3 s5");
        window
            .sized(80, 34)
            .sees(&format!("s1's append to s3 s4 s5 is lost ({count})"))
            .misses("to s4 s5")
            .misses("to s3 s5");
    }
}

#[test]
fn the_rows_of_lost_messages_add_up_for_each_receiver() {
    let faults = ["split 12|345", "crash s3 s5", "set loss 40", "cut s1 s2; cut s1 s4; crash s5"];
    for fault in faults {
        for filter in ["off", "lost"] {
            let mut window = after(5, &format!("elect s1; settle; {fault}; load 2"));
            window.line(&format!("filter {filter}"));
            for _ in 0..40 {
                window.pass_ticks(1);
                let [in_rows, in_events] = losses(&window);
                assert_eq!(in_rows, in_events, "{fault}, filter {filter}:\n{}", window.shown());
            }
            assert!(losses(&window)[0].len() > 1, "{fault}");
        }
    }
}

#[test]
fn a_rejection_has_no_number_once_the_first_ones_are_forgotten() {
    let mut window =
        pipelined_after(3, "elect s1; settle; lose s1->s3 append; submit s1 y=2; tick 60");
    window.keys("Tab Tab").sees("s3 rejects 10 appends");
    window.line(&format!("tick {}", 3 * FEED_MAX));
    assert!(window.app.simulation.feed().dropped_count() > 0);
    window.sees("s3 rejects more appends");
}

#[test]
fn a_play_sets_its_scene_unseen_but_your_own_statements_show() {
    let play = "cluster 3\nset election off\nlose s1->s2\nelect s1\nflush\nkeep\nnote \"Look.\"\n";
    let mut window = TestWindow::playing(play).sized(120, 40);
    window.keys("PgDn").sees("Look.").sees("s1 becomes leader");
    window.misses("from now on").misses("no longer dropped");
    window.line("filter keeping").sees("no longer dropped").line("filter off");
    window.line("hold s1->s3").sees("is held").misses("no longer dropped");
}

#[test]
fn a_narrow_row_keeps_the_result_of_a_read() {
    let mut window = TestWindow::of(5);
    window.line("elect s1; settle; submit country=portugal; settle");
    window.line("submit get country; tick 2").sees("with portugal");
    window.line("submit get continent; tick 2").sees("with (no such key)");
}

#[test]
fn a_refused_change_of_members_is_not_cut_in_a_small_window() {
    let mut window = TestWindow::of(3).sized(60, 20);
    window.line("elect s1; settle; learner s4; learner s5").sees("it has not committed #2");
    assert!(!window.shown().contains('…'), "{}", window.shown());
}

#[test]
fn a_leaders_details_have_each_index_under_its_heading() {
    let mut window = TestWindow::of(3).sized(120, 40);
    window.line("elect s1; settle").keys("Enter");
    let (match_column, row) = window.position_of("matchIndex nextIndex");
    let next_column = match_column + 11;
    let frame = window.frame();
    assert_eq!([match_column, next_column].map(|x| frame[(x, row + 1)].symbol()), ["1", "2"]);
}
