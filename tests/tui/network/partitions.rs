//! How the rows and the top line show a partition, also while it is typed.

use super::{message_labels, ring, top_line};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::demonstration::demonstrate;
use crate::support::window::scenarios::{SIZES, after};
use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::{Part, Placed};
use granary::tui::toolkit::theme::UNICODE;

/// The numbers of each group's servers. Both are in ascending order.
type Partition = Vec<Vec<u64>>;

fn partitions(servers: u64) -> Vec<Partition> {
    let mut partitions = vec![Partition::new()];
    for server in 1..=servers {
        let extend = |known: Partition| {
            (0..=known.len()).map(move |group| {
                let mut extended = known.clone();
                extended.resize(known.len().max(group + 1), Vec::new());
                extended[group].push(server);
                extended
            })
        };
        partitions = partitions.into_iter().flat_map(extend).collect();
    }
    partitions
}

/// The servers that each trunk joins. A server without a trunk is a group of its own.
fn joined_groups(rows: &Placed) -> Partition {
    let trunks = || rows.lines.iter().filter(|line| line.part == Part::Trunk);
    let top_of_trunk = |y: u16| {
        trunks().find(|it| it.symbol != UNICODE.upright && it.area.y == y)?;
        let mut uprights = trunks().filter(|it| it.symbol == UNICODE.upright);
        uprights.find(|it| (it.area.y..=it.area.bottom()).contains(&y)).map(|it| it.area.y)
    };
    let mut servers: Vec<_> =
        rows.names().map(|(id, area)| (top_of_trunk(area.y).unwrap_or(area.y), id.0)).collect();
    servers.sort_unstable();
    let groups = servers.chunk_by(|one, next| one.0 == next.0);
    let mut groups: Partition = groups.map(|it| it.iter().map(|(_, id)| *id).collect()).collect();
    groups.sort_unstable();
    groups
}

#[test]
fn every_partition_has_one_trunk_per_group_and_moves_rows_only_if_it_must() {
    let of_nine = partitions(9);
    assert_eq!(of_nine.len(), 21_147, "the Bell number");
    let of_nine = of_nine.into_iter().step_by(short_or_long(200, 5));
    for partition in (2..=short_or_long(5, 8)).flat_map(partitions).chain(of_nine) {
        let order = partition.concat();
        let names = |group: &Vec<u64>| group.iter().map(|id| NodeId(*id).to_string()).collect();
        let groups: Vec<Vec<_>> = partition.iter().map(names).collect();
        let line = match groups.len() {
            1 => String::new(),
            _ => format!("partition {}", groups.join(&"|".to_owned()).join(" ")),
        };
        let mut window = after(order.len() as u64, &line);
        for size in [(60, 20), (80, 24), (200, 50)] {
            window.size = size;
            let rows = window.rows();
            assert_eq!(joined_groups(&rows), partition, "\n{}", window.shown());
            let is_in_order = rows.names().map(|(server, _)| server).is_sorted();
            assert!(is_in_order || !order.is_sorted(), "\n{}", window.shown());
        }
    }
}

#[test]
fn the_top_line_names_the_groups_although_one_has_only_a_crashed_server() {
    let mut window = after(5, "tick 20; partition s1 | s2 | s3 s4 s5; crash s1");
    assert!(top_line(&mut window).contains("split s1 │ s2 │ s3-5"), "{}", window.shown());
    assert_eq!(joined_groups(&window.rows()), [vec![1], vec![2], vec![3, 4, 5]]);
}

#[test]
fn during_a_demonstration_the_top_line_names_a_split_exactly_while_it_lasts() {
    let mut states = Vec::new();
    demonstrate(&mut TestWindow::of(5), |window| {
        // The prompt for a split previews it.
        if !window.app.ui.prompt.is_open() {
            let is_named = top_line(window).contains("split s1,4,5 │ s2,3");
            states.push((window.view().network().has_cuts(), is_named));
        }
    });
    states.dedup();
    assert_eq!(states, [(false, false), (true, true), (false, false)]);
}

#[test]
fn cuts_that_do_not_fit_the_top_line_are_counted() {
    let mut window = after(5, "cut s1->s4; cut s2->s5; cut s3->s1");
    assert!(top_line(&mut window).contains("cut s1->s4, cut s2->s5, cut s3->s1"));
    assert!(top_line(&mut window.sized(40, 20)).contains("3 faulty links"));
}

#[test]
fn a_partition_is_previewed_while_it_is_typed() {
    let mut window = after(5, "elect s1; settle");
    for keys in ["p Ctrl-U 12|", ": partition s1 s2 |"] {
        assert_eq!(joined_groups(&window.keys(keys).rows()), [vec![1, 2], vec![3, 4, 5]]);
        assert_eq!(joined_groups(&window.keys("Esc").rows()), [[1, 2, 3, 4, 5]]);
    }
}

#[test]
fn a_partition_that_is_being_typed_is_called_a_preview() {
    for (width, height) in SIZES {
        let mut window = after(6, "elect s1; split 12|3456; tick").sized(width, height);
        window.keys("p Ctrl-U 146|235").sees("preview s1,4,6 │ s2,3,5").misses("network split");
        window.keys("Enter").misses("preview").sees("split s1,4,6 │ s2,3,5");
    }
}

#[test]
fn a_cut_within_a_group_is_named_and_is_the_only_fault_on_the_ring() {
    let mut window = after(5, "split 13|245; cut s2 s5").sized(120, 40);
    assert!(top_line(&mut window).contains("cut s2-s5"), "{}", window.shown());
    let labels = ring(&mut window).labels;
    assert_eq!(labels.iter().filter(|it| matches!(it.part, Part::Fault(_))).count(), 1);
}

#[test]
fn a_message_that_a_split_has_lost_does_not_look_like_a_cut_on_the_other_side() {
    let mut window = after(5, "isolate s5; elect s1; settle; elect s5");
    let labels = message_labels(window.rows());
    assert!(labels.iter().all(|label| label.area.width > 1), "\n{}", window.shown());
}
