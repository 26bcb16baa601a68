//! The candidates that the top line names.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, NodeView, Setup};
use granary::ids::NodeSet;
use granary::node::Role;
use granary::session::Simulation;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use std::cmp::Reverse;

fn top_line(window: &mut TestWindow) -> String {
    window.shown().lines().next().unwrap_or_default().to_owned()
}

#[test]
fn rivals_are_named_with_their_votes() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 4 t eeeee").sees("◆ votes: s1 1, s4 1 ").sees("5 of 5 connected");
    let long = "◆ s1 has 1 of 5 votes, s4 has 1 of 5 votes";
    window.sees("checks ok").keys("V").sees(long);
    window.keys("V");
    window.sized(120, 30).sees(long).sees("5 of 5 connected");
}

#[test]
fn rivals_that_do_not_fit_are_counted() {
    let mut window = after(9, "elect s1 s2 s3 s4; deliver s4->s5; deliver s5->s4");
    window.sees("◆ votes: s4 2, s1 1, +2 ").sees("9 of 9 connected");
    window.sized(120, 30).sees("◆ votes: s4 2, s1 1, s2 1, s3 1 ");
}

/// The servers that some server knows to be removed.
fn known_removals(view: ClusterView<'_>) -> NodeSet {
    let committed = view.nodes().map(|node| node.members_at(node.commit_index()).voters);
    let all = NodeSet::first(view.node_count() as u64);
    committed.filter(|it| !it.is_empty()).flat_map(|it| all.difference(it).iter()).collect()
}

/// The candidates of the highest term that has any, with their votes, unless they were removed and do not know it. The one with the most votes comes first.
fn rivals(view: ClusterView<'_>, removed: NodeSet) -> Vec<(u64, u64)> {
    let is_unaware = |node: NodeView<'_>| {
        removed.contains(node.id()) && node.members().voters.contains(node.id())
    };
    let candidates =
        || view.nodes().filter(|node| node.role() == Some(Role::Candidate) && !is_unaware(*node));
    let term = candidates().map(|node| node.hard_state().term).max();
    let rivals = candidates().filter(|node| Some(node.hard_state().term) == term);
    let mut rivals: Vec<_> = rivals.map(|node| (node.id().0, node.votes().len() as u64)).collect();
    rivals.sort_by_key(|(id, votes)| (Reverse(*votes), *id));
    rivals
}

/// The servers and votes that a top line lists, and the number of candidates that it only counts.
fn listed(line: &str) -> Option<(Vec<(u64, u64)>, usize)> {
    let (_, field) = line.split_once("◆ ")?;
    let mut named = Vec::new();
    for item in field.trim_start_matches("votes: ").split("  ").next()?.split(", ") {
        let words: Vec<_> = item.split(' ').collect();
        if let Some(count) = words[0].strip_prefix('+') {
            return Some((named, count.parse().expect("a count")));
        }
        let votes = match words[1..] {
            ["saves", ..] => "0",
            ["has", votes, ..] | [votes, ..] => votes,
            [] => return Some((Vec::new(), 0)),
        };
        named.push((words[0][1..].parse().expect("a server"), votes.parse().expect("votes")));
    }
    Some((named, 0))
}

#[test]
fn random_elections_show_the_leading_candidates_at_every_width() {
    let moves = [
        "elect A",
        "elect A",
        "elect A",
        "elect A",
        "step; step",
        "deliver *->A",
        "deliver *->A",
        "crash A",
        "restart all",
        "wipe A",
        "snapshot A",
        "remove A",
        "tick",
    ];
    let mut contested_count = 0;
    for seed in 0..short_or_long(8, 80) {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let size = rng.random_range(3..=9);
        let setup = Setup { nodes: size, seed, ..Setup::paper() };
        let mut window = TestWindow::at(Simulation::new(setup));
        if seed % 2 == 1 {
            window.line("elect s1; settle; remove s2; settle; crash s1");
        }
        let mut removed = known_removals(window.view());
        for _ in 0..12 {
            let server = format!("s{}", rng.random_range(1..=size));
            window.line(&moves[rng.random_range(0..moves.len())].replace('A', &server));
            removed = removed.union(known_removals(window.keys("Esc").view()));
            let rivals = rivals(window.view(), removed);
            window.size = (rng.random_range(60..=200), 30);
            for _ in 0..2 {
                let line = top_line(window.keys("V"));
                if line.contains("was removed") {
                    let is_named = |id| line.contains(&format!("◆ {id} was removed"));
                    assert!(
                        rivals.is_empty() && removed.iter().any(is_named),
                        "seed {seed}: {line}"
                    );
                    continue;
                }
                let Some((named, unnamed_count)) = listed(&line) else { continue };
                let context = format!("seed {seed}, {rivals:?}: {line}");
                assert!(!named.is_empty() && rivals.starts_with(&named), "{context}");
                assert_eq!(named.len() + unnamed_count, rivals.len(), "{context}");
                assert!(named.len() >= rivals.len().min(2), "{context}");
                assert!(window.size.0 < 140 || unnamed_count == 0, "{context}");
                contested_count += usize::from(rivals.len() > 1);
            }
        }
    }
    assert!(contested_count >= 20, "{contested_count}");
}
