//! The title of the Network pane names faults, and while the clock is paused it counts the messages that are drawn.

use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::support::window::TestWindow;
use crate::support::window::demonstration::demonstrate;
use crate::support::window::network::network_lines;
use crate::support::window::scenarios::after;
use granary::tui::state::Pane;

/// The words of the title.
fn title(window: &mut TestWindow) -> String {
    let area = window.layout().inner(Pane::Network);
    let frame = window.frame();
    let line: String =
        (area.left()..area.right()).map(|x| frame[(x, area.y - 1)].symbol()).collect();
    line.replace([PLAIN_RULE, FOCUS_RULE], " ").split_whitespace().collect::<Vec<_>>().join(" ")
}

fn dot_count(window: &mut TestWindow) -> usize {
    network_lines(window).concat().matches(['•', '·']).count()
}

#[test]
fn during_a_demonstration_it_changes_only_with_a_fault() {
    for (width, height) in [(80, 24), (120, 30)] {
        let mut titles = Vec::new();
        demonstrate(&mut TestWindow::of(5).sized(width, height), |window| {
            // The prompt for a split previews it.
            if !window.app.ui.prompt.is_open() {
                titles.push((window.view().network().has_cuts(), title(window)));
            }
        });
        titles.dedup();
        let expected = [(false, "Network"), (true, "Network 145│23"), (false, "Network")];
        assert_eq!(titles, expected.map(|(is_split, title)| (is_split, title.to_owned())));
    }
}

#[test]
fn the_count_has_one_form_and_appears_only_while_paused() {
    for (line, expected) in [
        ("elect s1", "Network 4 in flight"),
        ("elect s5; drop s5->* all; elect s1; tick", "Network 4 in flight"),
        ("elect s1; settle; heartbeat s1", "Network 4 heartbeats"),
        ("elect s1; settle; heartbeat s1; deliver s1->s2 heartbeat", "Network 4 heartbeats"),
        ("elect s1; settle; heartbeat s1; elect s2", "Network 8 in flight"),
        ("elect s1; settle; crash s5; submit x=5; drop s1->s5 all", "Network 3 in flight"),
        ("elect s1; settle", "Network"),
    ] {
        for (width, height) in [(80, 24), (120, 30), (200, 50)] {
            let mut window = after(5, line).sized(width, height);
            assert_eq!(title(&mut window), expected, "{line}");
            assert_eq!(title(window.keys("space")), "Network", "{line}");
        }
    }
}

#[test]
fn a_fault_is_named_even_if_that_leaves_no_room_for_the_count() {
    let line = "split s1 s2 s3 | s4 s5; elect s1";
    assert_eq!(title(&mut after(5, line)), "Network 123│45");
    assert_eq!(title(&mut after(5, line).sized(120, 30)), "Network 123│45 2 in flight");
    let line = "split s1 s2 s3 | s4 s5; elect s1; settle; heartbeat s1";
    assert_eq!(title(&mut after(5, line)), "Network 123│45");
}

#[test]
fn a_heartbeat_behind_a_label_is_not_counted() {
    let mut window = after(5, "elect s1; settle; heartbeat s1; submit x=5");
    assert_eq!((window.view().flight_count(), dot_count(&mut window)), (8, 0));
    assert_eq!(title(&mut window), "Network 4 in flight");
    assert_eq!(title(window.keys("Tab")), "Network 8 in flight", "the list has all of them");
}

#[test]
fn a_stop_of_n_has_no_dots_for_heartbeats_and_does_not_count_them() {
    let mut window = TestWindow::of(5);
    window
        .keys("n n n n c user=alice Enter")
        .press_until("n", |it| it.view().nodes().all(|node| node.commit_index().0 == 2));
    assert_eq!(window.view().flight_count(), 4);
    assert_eq!((dot_count(&mut window), title(&mut window).as_str()), (0, "Network"));
    // They can still be chosen from the list.
    assert_eq!(title(window.keys("Tab")), "Network 4 heartbeats");
    window.keys("Esc").press_until("s", |it| it.view().flight_count() == 4 && dot_count(it) == 4);
    assert_eq!(title(&mut window), "Network 4 heartbeats");
}
