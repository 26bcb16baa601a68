//! The bottom line in free play: its keys have fixed places, and only three of them change.

use crate::support::window::TestWindow;
use crate::support::window::demonstration::demonstrate;
use crate::support::window::scenarios::{CONFLICT, after};
use granary::cluster::NodeView;
use granary::ids::NodeId;
use std::collections::BTreeSet;

fn bottom_line(window: &mut TestWindow) -> String {
    window.shown().lines().last().expect("a frame has lines").to_owned()
}

/// The whole line of a window of 80 or 120 columns, with these texts in its three places.
fn expected_line(width: u16, [clock, server, network]: [&str; 3]) -> String {
    let basic = format!(" {clock:11}  s tick  e step  n next  c write  {server:12}  {network:7}");
    let further = if width == 120 { "  b back  < deliver  J follow  L lessons" } else { "" };
    format!("{:1$}? help", basic + further, usize::from(width) - 6)
}

#[test]
fn during_a_demonstration_it_changes_only_in_its_three_places_or_for_a_message() {
    for (width, height, servers) in [(80, 24, 5), (120, 30, 5), (80, 24, 7), (120, 30, 3)] {
        let mut seen = BTreeSet::new();
        let mut hint_frame_count = 0;
        let mut styles = BTreeSet::new();
        demonstrate(&mut TestWindow::of(servers).sized(width, height), |window| {
            let ui = &window.app.ui;
            if ui.prompt.is_open() || ui.status.line().is_some() || !ui.clock.is_running() {
                return;
            }
            let selected = window.view().node(ui.selection.server()).expect("it exists");
            let verb = if selected.is_up() { "x crash" } else { "r restart" };
            let server = format!("{verb} {}", selected.id());
            let network = if window.view().network().has_cuts() { "H heal" } else { "p split" };
            let expected = expected_line(width, ["space pause", &server, network]);
            assert_eq!(bottom_line(window), expected, "\n{}", window.shown());
            seen.extend([verb, network]);
            hint_frame_count += 1;

            let frame = window.frame();
            let fixed_cells = (14..46).chain(69..width).map(|x| frame[(x, height - 1)].style());
            styles.insert(format!("{:?}", fixed_cells.collect::<Vec<_>>()));
        });
        assert_eq!(Vec::from_iter(seen), ["H heal", "p split", "r restart", "x crash"]);
        assert!(hint_frame_count > 120, "{hint_frame_count}");
        assert_eq!(styles.len(), 1, "a key changes its colour");
    }
}

#[test]
fn it_is_the_same_while_paused_at_an_election_an_rpc_and_a_repair() {
    let repair = format!("{CONFLICT}; heal; tick 2");
    for (line, keys) in [("tick", ""), ("", "t s"), ("", "t e e"), (&*repair, ""), ("", "n n n n")]
    {
        for (width, height) in [(80, 24), (120, 30)] {
            let mut window = after(5, line).sized(width, height);
            window.keys(keys).layout();
            window.app.ui.status.clear();
            let server = format!("x crash {}", window.app.ui.selection.server());
            let expected = expected_line(width, ["space run", &server, "p split"]);
            assert_eq!(bottom_line(&mut window), expected, "{line}, {keys}");
        }
    }
}

#[test]
fn it_names_the_server_that_x_crashes_after_the_selection_has_followed_a_new_leader() {
    let mut window = after(5, "elect s1; settle");
    window.sees("x crash s1").line("elect s4; settle").click_on("x crash s4");
    let down = window.view().nodes().filter(|node| !node.is_up()).map(NodeView::id);
    assert_eq!(down.collect::<Vec<_>>(), [NodeId(4)]);
    window.app.ui.status.clear();
    window.click_on("r restart s4");
    assert!(window.view().nodes().all(NodeView::is_up));
}

#[test]
fn a_narrower_window_drops_keys_from_the_right() {
    for (width, last) in [
        (40, "e step"),
        (60, "c write"),
        (70, "x crash s1"),
        (80, "p split"),
        (90, "b back"),
        (100, "< deliver"),
        (110, "J follow"),
        (200, "L lessons"),
    ] {
        let line = bottom_line(&mut after(5, "elect s1; settle").sized(width, 24));
        let keys = line.strip_suffix("? help").expect("the help is always offered").trim_end();
        let all = expected_line(120, ["space run", "x crash s1", "p split"]);
        assert!(all.starts_with(keys) && keys.ends_with(last), "{width}: {line}");
    }
}

#[test]
fn the_title_of_an_rpc_offers_to_deliver_a_message() {
    let mut window = TestWindow::of(5);
    window.keys("1 t").misses("[<]").keys("e e").sees("─ Now ─ [<] deliver ─");
    window.click_on("[<] deliver").sees("s2▸s1");
    window.keys("Esc s").misses("[<]");
}
