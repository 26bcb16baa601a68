//! The Variables pane, read from its cells and compared with the cluster.

use super::pane_lines;
use super::positions::{cells, pick};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, chaos};
use granary::cluster::NodeView;
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};
use granary::tui::state::Pane;

const TWO_LEADERS: &str = "elect s1; settle; submit x=1; settle; isolate s1; submit s1 x=2; \
    elect s2; settle; submit s2 x=3; settle";

/// The four values that stand under a server's name. An empty cell is an empty string.
#[track_caller]
fn column_of(window: &mut TestWindow, server: NodeId) -> Vec<String> {
    let (area, frame) = (window.layout().inner(Pane::Variables), window.frame());
    let rows: Vec<_> = area.rows().map(|row| cells(&frame, row)).collect();
    let word_up_to = |row: &[String], x: usize| {
        row[..=x].rsplit(|cell| cell == " ").next().unwrap_or_default().concat()
    };
    let names = rows.first().map_or(&[][..], Vec::as_slice);
    let x = (0..names.len()).find(|x| word_up_to(names, *x) == server.to_string());
    let x = x.unwrap_or_else(|| panic!("no column for {server} on:\n{}", window.shown()));
    rows[1..].iter().map(|row| word_up_to(row, x)).collect()
}

/// The leader that the heading names.
#[track_caller]
fn named_leader(window: &mut TestWindow) -> Option<NodeId> {
    let heading = pane_lines(window, Pane::Variables).remove(0);
    let (number, _) = heading.strip_prefix("Variables s")?.split_once("'s next and match")?;
    Some(NodeId(number.parse().expect(&heading)))
}

/// Returns whether the pane has a leader's variables.
#[track_caller]
fn assert_matches_cluster(window: &mut TestWindow) -> bool {
    let (named, shown) = (named_leader(window), window.shown());
    let labels = pane_lines(window, Pane::Variables).split_off(2);
    for (line, label) in labels.iter().zip(["vote", "commit", "next", "match"]) {
        assert!(line.starts_with(label), "\n{shown}");
    }
    let servers: Vec<_> = window.view().nodes().map(NodeView::id).collect();
    let columns: Vec<_> = servers.iter().map(|id| column_of(window, *id)).collect();

    let cluster = window.view();
    let mut leaders = cluster.nodes().filter(|node| node.role() == Some(Role::Leader));
    let leader = leaders.find(|node| named.is_none_or(|id| id == node.id()));
    assert_eq!(leader.map(NodeView::id), named, "\n{shown}");
    for (node, column) in cluster.nodes().zip(columns) {
        let id = node.id();
        let progress = leader.filter(|it| it.id() != id).and_then(|it| it.progress(id));
        let indexes = [
            node.is_up().then(|| node.commit_index()),
            progress.map(|it| it.next_index),
            progress.map(|it| it.match_index),
        ];
        let mut expected = vec![node.hard_state().vote.map_or("-".to_owned(), |it| it.to_string())];
        expected.extend(indexes.map(|index| index.map_or(String::new(), |it| it.to_string())));
        assert_eq!(column, expected, "{id}\n{shown}");
    }
    leader.is_some()
}

#[test]
fn the_variables_match_the_cluster_with_one_to_nine_servers() {
    let (mut with_leader, mut without_leader, mut with_crash) = (0, 0, 0);
    for seed in 0..short_or_long(9, 45) {
        let rng = &mut SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = chaos(seed % 9 + 1, seed);
        for _ in 0..20 {
            window.size = pick(rng, &[(120, 36), (120, 40), (143, 36), (160, 40), (200, 50)]);
            let has_leader = assert_matches_cluster(&mut window);
            *if has_leader { &mut with_leader } else { &mut without_leader } += 1;
            with_crash += usize::from(window.view().nodes().any(|node| !node.is_up()));
            window.pass_ticks(pick(rng, &[1, 4, 15, 30]));
        }
    }
    let counts = [with_leader, without_leader, with_crash];
    assert!(counts.iter().all(|count| *count >= 10), "{counts:?}");
}

#[test]
fn indexes_of_three_digits_stay_whole_and_apart_with_nine_servers() {
    let mut window = after(9, "elect s1; settle; repeat 120: submit n=$i").sized(120, 36);
    assert_matches_cluster(window.line("settle"));
    assert_eq!(column_of(&mut window, NodeId(9)), ["s1", "121", "122", "121"]);
}

#[test]
fn the_variables_appear_from_120_columns() {
    for (width, is_shown) in [(119, false), (120, true)] {
        let mut window = after(5, "elect s1; settle").sized(width, 30);
        assert_eq!(window.shown().contains("votedFor"), is_shown, "\n{}", window.shown());
    }
}

#[test]
fn of_two_leaders_next_and_match_are_those_of_the_selected_or_else_the_newer_one() {
    let mut window = after(3, TWO_LEADERS).sized(120, 30);
    for (key, leader, next, matched) in [("1", 1, "3", "2"), ("2", 2, "5", "4"), ("3", 2, "5", "4")]
    {
        assert_eq!(named_leader(window.keys(key)), Some(NodeId(leader)), "{}", window.shown());
        assert_eq!(column_of(&mut window, NodeId(3))[2..], [next, matched]);
        assert_matches_cluster(&mut window);
    }
}

#[test]
fn a_role_play_shows_only_the_variables_that_the_played_server_has() {
    let mut window = after(3, TWO_LEADERS).sized(120, 40);
    assert_eq!(named_leader(window.line("be s3")), None);
    let columns = [1, 2, 3].map(|id| column_of(&mut window, NodeId(id)));
    assert_eq!(columns, [[""; 4], [""; 4], ["s2", "4", "", ""]], "\n{}", window.shown());
}
