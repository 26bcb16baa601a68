//! The projector's caption never gives a server a term or a role that it has left.

use super::{act_at_random, random_window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::ids::NodeId;
use granary::node::Role;
use granary::rng::{Purpose, SeededRng};

const SETTINGS: [&str; 5] = ["pipeline off", "delay 1..4", "loss 10", "prevote on", "lease on"];
const ACTIONS: [&str; 8] = [
    "isolate SERVER",
    "isolate leader",
    "cut SERVER->OTHER",
    "heal",
    "crash SERVER",
    "restart all",
    "elect SERVER",
    "submit x=1",
];

/// The phrases that give one server a term, each with the role that it gives it.
const CLAIMS: [(&str, Option<Role>); 6] = [
    (" starts an election for term ", Some(Role::Candidate)),
    (" is now a candidate in term ", Some(Role::Candidate)),
    (" is now a follower in term ", Some(Role::Follower)),
    (" is now the leader in term ", Some(Role::Leader)),
    (" becomes leader of term ", Some(Role::Leader)),
    (" enters term ", None),
];

#[test]
fn a_server_that_is_cut_off_is_told_in_its_present_term() {
    let mut window = TestWindow::of(5);
    window.keys("V 1 t n n n n n 5 i").hold("s", 45, 1000);
    let term = window.view().node(NodeId(5)).expect("it exists").hard_state().term;
    assert!(term.0 > 2);
    window.misses("for term 2").sees(&format!("s5 is now a candidate in term {term}"));
}

/// The frame, in one line. It is so wide that no claim is wrapped.
fn caption(window: &mut TestWindow) -> String {
    window.shown().split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Checks the caption's claims, and returns how many there are.
fn check_caption(window: &mut TestWindow, seed: u64) -> usize {
    let caption = caption(window);
    let now = window.view().now();
    let changes = window.app.simulation.feed().newest_first().take_while(|it| it.tick == now);
    let acting: Vec<_> = changes.filter_map(|it| it.node).collect();
    let mut count = 0;
    // The caption of the present tick is a story, in which a server may change more than once.
    for node in window.view().nodes().filter(|it| !acting.contains(&it.id())) {
        let claims = CLAIMS.iter().filter_map(|(phrase, role)| {
            let start = caption.rfind(&format!("{}{phrase}", node.id()))?;
            Some((start, caption[start..].split_once(phrase)?.1, *role))
        });
        let Some((_, rest, role)) = claims.max() else { continue };
        let term: String = rest.chars().take_while(char::is_ascii_digit).collect();
        assert_eq!(term, node.hard_state().term.to_string(), "seed {seed}: {caption}");
        // With pre-vote, a candidate whose timer runs out asks again, in the same term.
        let is_asking_again = node.role() == Some(Role::PreCandidate);
        assert!(role.is_none() || role == node.role() || is_asking_again, "seed {seed}: {caption}");
        count += 1;
    }
    count
}

#[test]
fn in_random_runs_the_caption_agrees_with_the_servers_beside_it() {
    let mut count = 0;
    for seed in 0..short_or_long(14, 42) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &SETTINGS, &mut rng).sized(200, 60);
        window.keys("V");
        for _ in 0..200 {
            if rng.percent(4) {
                act_at_random(&mut window, &ACTIONS, &mut rng);
            }
            count += check_caption(window.keys("s"), seed);
        }
    }
    assert!(count >= 200, "{count}");
}
