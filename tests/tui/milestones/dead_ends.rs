//! Where `n` has nowhere to go, the window says what goes on all the same, and offers only keys that do something.

use super::{act_at_random, captions, pick, random_window};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, EventBuffer, NodeView, Step};
use granary::rng::{Purpose, SeededRng};
use std::collections::{BTreeMap, BTreeSet};

const SETTINGS: [&str; 5] = ["pipeline off", "prevote on", "checkquorum on", "noop off", "sync 1"];
const ACTIONS: [&str; 22] = [
    "submit town=Graz",
    "isolate leader; submit bird=wren",
    "isolate leader; submit bird=wren; tick 45; heal; tick 2; hold *->*",
    "crash SERVER; submit bus=late; tick 5; restart all",
    "isolate SERVER",
    "cut SERVER->OTHER",
    "crash SERVER",
    "crash SERVER; crash OTHER; crash leader",
    "crash all",
    "crash SERVER; rot SERVER 1; restart SERVER",
    "pause SERVER",
    "hold SERVER->*",
    "lose *->SERVER",
    "sync SERVER off",
    "clock SERVER 0",
    "set election off",
    "elect SERVER",
    "load 9; tick 3",
    "heal; restart all",
    "heal; restart all; release; keep; load off",
    "heal; restart all; release; keep; load off; resume all; sync all on; clock all 1",
    "set election 10..19; heal; release; keep; resume all; sync all on; clock all 1",
];

/// The keys in square brackets in Now's heading and in its last line, such as `2 r`.
fn offers(window: &mut TestWindow) -> Vec<String> {
    let shown = window.shown();
    let Some((_, heading)) = shown.lines().find_map(|it| it.split_once("─ Now ─")) else {
        return Vec::new();
    };
    // An RPC has brackets of its own.
    let last = window.summary_lines().pop().filter(|it| it.starts_with('['));
    let text = format!("{heading}{}", last.unwrap_or_default());
    let keycaps = text.split('[').skip(1).filter_map(|it| Some(it.split_once("] ")?.0));
    keycaps.map(|it| it.replace(" then ", " ")).collect()
}

/// The keys that the status line advises after its first sentence. A statement stands for the key of the prompt.
fn advised_keys(status: &str) -> Vec<String> {
    let (_, advice) = status.split_once(". ").expect("there is advice");
    let keys = |clause: &str| {
        let clause = clause.replace(" then ", " ").replace("`:", ": ");
        clause.split(' ').take_while(|it| it.len() == 1).collect::<Vec<_>>().join(" ")
    };
    advice.split(", ").map(keys).collect()
}

/// Presses the keys, and demands that they move the run, start the clock, zoom, or ask for more.
fn check_effect(window: &mut TestWindow, keys: &str, done: &[String]) {
    let state =
        |it: &TestWindow| (it.app.simulation.history().here(), it.app.ui.clock.is_running());
    let up_count = |it: &TestWindow| it.view().nodes().filter(|node| node.is_up()).count();
    let (before, were_up, shown) = (state(window), up_count(window), window.shown());
    let is_damaged = |it: &TestWindow| it.view().nodes().filter(|it| it.damage().is_some()).count();
    let were_damaged = is_damaged(window);
    window.keys(keys);
    let asks = window.app.ui.prompt.is_open() || window.shown().contains("hear next?");
    let has_effect = if keys.ends_with('r') {
        up_count(window) > were_up || is_damaged(window) > were_damaged
    } else {
        asks || window.app.ui.display.is_zoomed() || state(window) != before
    };
    assert!(has_effect, "{done:?}: `{keys}` says `{}` on\n{shown}", window.status_line());
    if asks {
        window.keys("Esc");
    } else if keys == "space" || keys.ends_with('z') {
        window.keys(&keys[keys.rfind(' ').map_or(0, |it| it + 1)..]);
    }
}

/// Runs a copy for as long as the status line says, and compares the terms with what it says about them.
fn check_terms(view: ClusterView<'_>, status: &str, done: &[String]) {
    let (report, _) = status.split_once(". ").expect("there is advice");
    let numbers: Vec<u64> = report.split(' ').filter_map(|it| it.parse().ok()).collect();
    let end = view.now().plus(numbers.first().copied().unwrap_or(100));
    let mut copy = view.fork();
    // Bounded: each tick has finitely many parts.
    while copy.view().now() < end || copy.is_mid_tick() {
        copy.perform(&Step::Part, &mut EventBuffer::default()).expect("time can pass");
    }
    let term = |node: NodeView<'_>| node.hard_state().term.0;
    let pairs = view.nodes().zip(copy.view().nodes());
    let risen: Vec<_> = pairs.filter(|(old, new)| term(*new) > term(*old)).collect();
    let expected = match risen[..] {
        [] => Vec::new(),
        [(old, new)] => vec![term(old), term(new)],
        _ => Vec::from_iter(risen.iter().map(|(_, new)| term(*new)).max()),
    };
    assert_eq!(numbers.get(1..).unwrap_or_default(), expected, "{done:?}: {status}");
    assert!(
        risen.iter().all(|(it, _)| report.contains(&it.id().to_string())),
        "{done:?}: {status}"
    );
}

fn check_remedies(view: ClusterView<'_>, status: &str, done: &[String]) {
    let is_cut = |from: NodeView<'_>| {
        view.nodes().any(|to| to.id() != from.id() && view.network().is_cut(from.id(), to.id()))
    };
    for (advice, is_needed) in [
        ("H heals", view.nodes().any(is_cut)),
        ("r restarts", view.nodes().any(|it| !it.is_up() && it.damage().is_none())),
        ("P resumes", view.nodes().any(NodeView::is_paused)),
    ] {
        assert_eq!(status.contains(advice), is_needed, "{done:?}: {status}");
    }
    assert!(view.leader().is_some() || !status.contains("c writes"), "{done:?}: {status}");
}

#[test]
fn every_offered_or_advised_key_does_something_in_random_runs() {
    let mut pressed = BTreeSet::new();
    let mut reports = BTreeMap::<&str, usize>::new();
    for seed in 0..short_or_long(14, 70) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let mut window = random_window(seed, &SETTINGS, &mut rng).sized(100, 36);
        let mut done = vec![format!("seed {seed}")];
        for _ in 0..12 {
            done.push(act_at_random(&mut window, &ACTIONS, &mut rng));
            for _ in 0..6 {
                window.app.ui.status.clear();
                let mut keys = offers(&mut window);
                let is_dead_end = !keys.iter().any(|it| it == "n");
                if rng.percent(if is_dead_end { 50 } else { 15 }) {
                    done.push(pick(&mut rng, &["n", "n", "n", "n", "N", "e", "2"]).to_owned());
                    let status = window.keys(&done[done.len() - 1]).status_line();
                    if !status.starts_with("There is no mile") && !status.starts_with("Nothing") {
                        continue;
                    }
                    check_terms(window.view(), &status, &done);
                    check_remedies(window.view(), &status, &done);
                    for words in ["climbs from", "as high as", "ends a fault"] {
                        *reports.entry(words).or_default() += usize::from(status.contains(words));
                    }
                    keys = advised_keys(&status);
                }
                let keys: Vec<_> = keys.iter().map(String::as_str).collect();
                if !keys.is_empty() {
                    let keys = if rng.percent(50) { keys[0] } else { pick(&mut rng, &keys) };
                    check_effect(&mut window, keys, &done);
                    pressed.extend(keys.chars().last());
                    done.push(keys.to_owned());
                }
            }
        }
    }
    assert!("neJcxrpHP<:".chars().all(|key| pressed.contains(&key)), "{pressed:?}");
    assert!(reports.len() == 3 && reports.values().all(|count| *count > 0), "{reports:?}");
}

#[test]
fn it_says_that_the_term_of_an_isolated_server_climbs() {
    let mut window = TestWindow::of(5);
    let status = window.keys("1 t n n n 5 i n n").status_line();
    assert!(status.contains("s5's term climbs from 2 to 36"), "{status}");
    assert_eq!(
        window.line("tick 500").view().nodes().map(|it| it.hard_state().term.0).max(),
        Some(36)
    );
}

#[test]
fn under_a_split_and_without_a_majority_both_lines_offer_the_remedy() {
    for (fault, offer, advice) in [
        ("split 12|345", "[H] heal the network", "H heals the network"),
        ("split 12|34|5", "[H] heal the network", "H heals the network"),
        ("crash s1 s2 s3", "r] restart s1", "r restarts s1"),
        ("crash s2 s3 s4; clock s5 2", "r] restart s2", "2 then r restarts s2"),
    ] {
        let mut window = after(5, &format!("elect s1; tick 5; {fault}"));
        captions(&mut window, "n");
        assert!(window.status_line().contains(advice), "{fault}: {}", window.status_line());
        window.sees(offer).misses("[n] next").misses("x crashes").misses("p splits");
    }
}

#[test]
fn a_key_that_belongs_to_a_search_is_not_offered() {
    let line = "elect s1; settle; isolate s1; submit s1 a=1; elect s2; settle; heal; tick 9";
    after(3, line).sees("[N] review").keys("/ vote Enter").misses("[N] review");
}
