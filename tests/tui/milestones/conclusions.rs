//! What a caption concludes in the present tense is true of the cluster that is drawn beside it.

use super::{act_at_random, caption, captions, pick, random_window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, NodeView};
use granary::ids::NodeId;
use granary::node::Role;
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use granary::transport::MessageKind;
use std::collections::BTreeMap;

const SETTINGS: [&str; 4] = ["pipeline off", "delay 1..2", "sync 1", "noop off"];
const ACTIONS: [&str; 11] = [
    "submit town=Graz",
    "crash SERVER; submit bird=wren; tick 5; cut SERVER->OTHER; restart all; elect OTHER",
    "cut SERVER->OTHER; submit bus=late; elect OTHER",
    "hold SERVER->OTHER append-reply; submit tea=mint; elect OTHER",
    "isolate SERVER; submit owl=up",
    "load 4",
    "load off",
    "crash leader; timeout all 3; elect live",
    "crash leader; timeout SERVER 2; elect live",
    "heal; release; restart all; timeout all random",
    "heal; release; restart all; timeout all random; load off",
];

/// The servers that a text names.
fn servers_in<'a>(view: ClusterView<'a>, text: &str) -> Vec<NodeView<'a>> {
    let words = text.split(|it: char| !it.is_alphanumeric());
    words.filter_map(|it| view.node(NodeId(it.strip_prefix('s')?.parse().ok()?))).collect()
}

/// Judges a line of the screen, and returns the kind of its claim.
fn judge(view: ClusterView<'_>, line: &str) -> Option<(&'static str, bool)> {
    if let Some((_, rest)) = line.split_once("o candidate has won term ") {
        let (term, tallies) = rest.split_once(": ")?;
        let is_true = |tally: &str| {
            servers_in(view, tally).iter().all(|it| {
                (it.role(), it.hard_state().term.to_string())
                    == (Some(Role::Candidate), term.into())
                    && tally.contains(&format!(" {} of ", it.votes().len()))
            })
        };
        // The line may end within a tally.
        let mut tallies = tallies.split("; ").filter(|it| it.contains(" of "));
        return Some(("a present tally", tallies.all(is_true)));
    }
    if line.contains("o candidate had won") {
        return Some(("a past tally", !line.contains(" has ") && !line.contains(" have ")));
    }
    if line.contains("No more votes are in flight") {
        let mut kinds = view.messages_in_flight().map(|it| it.envelope.message.kind());
        return Some(("no more votes", kinds.all(|it| it != MessageKind::Vote)));
    }
    let (start, whom) = line.split_once(" all of its entries")?.0.split_once(" leads, and ")?;
    let leader = *servers_in(view, start).last()?;
    let is_reached = |it: &NodeView<'_>| it.is_up() && !view.network().is_cut(leader.id(), it.id());
    let (kind, holders) = match whom {
        "every follower has" => ("every follower", view.nodes().collect()),
        "every server that it reaches has" => {
            ("reaches", view.nodes().filter(is_reached).collect())
        }
        names => ("named followers", servers_in(view, names)),
    };
    let last = leader.log().last();
    let has_all = |it: &NodeView<'_>| it.log().term_at(last.index) == Some(last.term);
    Some((kind, leader.role() == Some(Role::Leader) && holders.iter().all(has_all)))
}

#[test]
fn conclusions_are_true_of_the_picture_in_random_runs() {
    let mut counts = BTreeMap::<&str, usize>::new();
    for seed in 0..short_or_long(14, 56) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &SETTINGS, &mut rng).sized(250, 44);
        let mut done = vec![format!("seed {seed}")];
        window.keys("V").line("elect s1; tick 9");
        for _ in 0..10 {
            done.push(act_at_random(&mut window, &ACTIONS, &mut rng));
            for _ in 0..6 {
                done.push(pick(&mut rng, &["n", "n", "n", "s"]).to_owned());
                let shown = window.keys(&done[done.len() - 1]).shown();
                let width = window.layout().reading_area.expect("it has a text").right().into();
                let lines = shown.lines().map(|it| it.chars().take(width).collect::<String>());
                for (kind, is_true) in lines.filter_map(|it| judge(window.view(), &it)) {
                    assert!(is_true, "{kind}, after {done:?}\n{shown}");
                    *counts.entry(kind).or_default() += 1;
                }
            }
        }
    }
    assert_eq!(counts.len(), 6, "{counts:?}");
}

#[test]
fn a_server_that_only_gets_the_appends_is_not_said_to_have_the_entries() {
    let line = "elect s1; tick 5; crash s3; submit x=1; tick 5; cut s3->s2; restart s3; elect s2";
    let told = captions(&mut after(3, line), "n").join("\n");
    assert!(told.contains("s2 leads, and s1 has all of its entries."), "{told}");
    assert!(!told.contains("that it reaches"), "{told}");
}

#[test]
fn a_split_vote_is_past_once_the_next_election_begins() {
    let line = "timeout s1 2; elect s1; elect s2; deliver s2->s4";
    let mut window = after(4, line).sized(200, 50);
    window.press_until("n", |it| caption(it).contains("won term 1"));
    let text = caption(&mut window);
    assert!(text.contains("had won term 1: s1 and s2 had 2 of 4 votes each"), "{text}");
    let column = window.reading_column();
    let position = |words: &str| column.find(words).unwrap_or_else(|| panic!("{words}: {column}"));
    assert!(position("they voted for s1") < position("had won term 1"), "{column}");
    assert!(position("had won term 1") < position("starts an election for term 2"), "{column}");
    let simulation = &window.app.simulation;
    let told: Vec<_> =
        simulation.feed().newest_first().map(|it| simulation.explain(it).sentence()).collect();
    for sentence in ["s1 had 2 of 4 votes in term 1", "s2 has 2 of 4 votes"] {
        assert!(told.iter().any(|it| it == sentence), "{sentence}: {told:#?}");
    }
}

#[test]
fn a_leader_does_not_blame_followers_whose_replies_are_lost() {
    let setup = parse_play("cluster 3; set checkquorum on").expect("a header").setup;
    let mut window = TestWindow::at(Simulation::new(setup));
    window.line("elect s1; tick 5; cut s2->s1; cut s3->s1");
    let told = captions(&mut window, "n").join("\n");
    assert!(told.contains("no other voter's reply arrived"), "{told}");
}
