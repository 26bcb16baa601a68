//! How a partition is previewed, and how the header and the Network pane name it.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;

#[test]
fn a_cut_whose_servers_do_not_fit_the_heading_is_only_counted() {
    let mut window = after(5, "cut s1->s4");
    window.sees("─ cut s1->s4 ─");
    window.sized(60, 20).sees("─ 1 cut ─");
}

#[test]
fn the_header_and_the_network_show_the_same_groups() {
    let mut window = after(5, "tick 20; partition s1 | s2 | s3 s4 s5; crash s1");
    window.sees("split 1│2│345").sees("Network ─ 1│2│345");
}

#[test]
fn a_partition_is_previewed_while_it_is_typed() {
    let mut window = after(5, "elect s1; settle");
    let network = |window: &mut TestWindow| {
        let (column, row) = window.position_of("Network");
        let frame = window.frame();
        let cells = (row..23).flat_map(|y| (column..column + 25).map(move |x| (x, y)));
        cells.filter(|at| frame[*at].symbol() > "\u{2800}").count()
    };
    let before = network(&mut window);
    window.keys("p 12|");
    assert!(network(&mut window) > before);
    window.keys("Esc : partition s1 s2 |");
    assert!(network(&mut window) > before);
    window.keys("Esc");
    assert_eq!(network(&mut window), before);
}
