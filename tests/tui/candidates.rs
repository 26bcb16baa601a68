//! The votes that the candidates' rows count.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::{ClusterView, Setup};
use granary::node::Role;
use granary::session::Simulation;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The candidates, and how many of their voters have voted for them.
fn candidates(view: ClusterView<'_>) -> Vec<(u64, usize)> {
    let candidates = view.nodes().filter(|node| node.role() == Some(Role::Candidate));
    candidates.map(|it| (it.id().0, it.votes().intersection(it.members().voters).len())).collect()
}

#[test]
fn random_elections_show_the_votes_of_every_candidate_at_every_width() {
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
        for _ in 0..12 {
            let server = format!("s{}", rng.random_range(1..=size));
            window.line(&moves[rng.random_range(0..moves.len())].replace('A', &server));
            let candidates = candidates(window.keys("Esc").view());
            contested_count += usize::from(candidates.len() > 1);
            window.size = (rng.random_range(60..=200), 30);
            // The presenter view, and then the usual one.
            for _ in 0..2 {
                window.keys("V");
                for (server, votes) in &candidates {
                    // That a server was removed matters more than its votes.
                    let is_out = window.status_of(*server).ends_with("out");
                    if !is_out {
                        window.sees_remark(*server, &format!("{votes} vote"));
                    }
                }
            }
        }
    }
    assert!(contested_count >= 10, "{contested_count}");
}
