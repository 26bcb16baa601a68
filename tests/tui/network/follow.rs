//! `J` runs on to the next message that the selected server receives.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::chaos;
use granary::cluster::ClusterEvent;
use granary::cluster::event::{EventId, Fact};
use granary::ids::NodeId;
use granary::play::parse_play;
use granary::session::Simulation;
use granary::session::saved::saving::replay_statements;

const FIGURE_7: &str = "1114455666/111445566/1114/11144556666/111445566677/1114444/11122233333";

fn events(window: &TestWindow) -> Vec<ClusterEvent> {
    let count = usize::try_from(window.view().last_event().0).expect("it is small");
    window.app.simulation.history().events_from(EventId(1), count).expect("they happened")
}

fn deliveries_to(window: &TestWindow, server: u64) -> usize {
    let is_delivery = |event: &&ClusterEvent| {
        event.node == Some(NodeId(server)) && matches!(event.fact, Fact::Delivered { .. })
    };
    events(window).iter().filter(is_delivery).count()
}

/// Presses `J` until the screen has these words, and returns the number of presses.
#[track_caller]
fn presses_until(window: &mut TestWindow, words: &str) -> usize {
    let count = (1..40).find(|_| window.keys("J").shown().contains(words));
    count.unwrap_or_else(|| panic!("no RPC shows `{words}`:\n{}", window.shown()))
}

#[test]
fn the_repair_of_s7_in_figure_7_takes_at_most_12_presses() {
    let mut window = TestWindow::of(5);
    window.keys(&format!("I {FIGURE_7} Enter Esc 1 t 7"));
    assert!(presses_until(&mut window, "s7 deletes #4-11") <= 12);
    window.sees("s1 → s7 AppendEntries").sees("s7 → s1 term 8 success true");
    assert_eq!(window.app.view().selected().id(), NodeId(7));
}

#[test]
fn each_press_delivers_the_skipped_replies_and_one_message_in_the_order_of_single_steps() {
    let settings =
        ["set delay 1..6; set duplicate 20", "set loss 20; set sync 2", "set prevote on"];
    for seed in 0..short_or_long(6, 60) {
        let (nodes, pipeline) = (3 + seed % 5, ["on", "off"][seed % 2]);
        let header = format!(
            "cluster {nodes}; seed {seed}; set pipeline {pipeline}; {}",
            settings[seed % 3]
        );
        let setup = parse_play(&header).expect("it is a header").setup;
        let mut followed = TestWindow::at(Simulation::new(setup.clone()));
        followed.keys("3");
        let mut count = 0;
        for _ in 0..15 {
            let status = followed.keys("J").sees(" → s3 ").status_line();
            count += 1 + status.split(' ').find_map(|word| word.parse().ok()).unwrap_or(0);
            assert_eq!(deliveries_to(&followed, 3), count, "{header}");
        }
        let mut stepped = TestWindow::at(Simulation::new(setup));
        let last_event = followed.view().last_event();
        for _ in 0..last_event.0 {
            if stepped.view().last_event() < last_event {
                stepped.keys("e");
            }
        }
        assert_eq!(events(&followed), events(&stepped), "{header}");
    }
}

#[test]
fn it_is_recorded_as_ordinary_steps() {
    let mut window = TestWindow::of(4);
    window.line("elect s2; settle; submit town=Oslo").keys("4 J J");
    let text = replay_statements(&window.app.simulation).expect("it is short");
    assert!(text.contains("step "), "{text}");
    let play = parse_play(&text).expect("it is a play");
    let mut replayed = TestWindow::at(Simulation::new(play.setup));
    let (_, statements) = text.split_at(text.find("elect").expect("it has the election"));
    assert_eq!(events(replayed.line(statements)), events(&window));
}

#[test]
fn in_the_past_it_follows_the_recorded_run() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; tick 4; submit Fruit=kiwi; tick 30").line("goto 3").keys("2");
    presses_until(&mut window, "s2 appends #2");
    assert!(window.view().now().0 < 10);
    window.misses("branch").line("goto end");
    assert_eq!(window.view().now().0, 34);
}

#[test]
fn in_the_past_it_stays_if_nothing_arrives_any_more() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; tick 8; crash s3; tick 9").line("goto 8").keys("3 J");
    assert_eq!(window.sees("s3 receives nothing in the rest").view().now().0, 8);
}

#[test]
fn if_nothing_arrives_it_says_why_and_takes_no_step() {
    for (line, reason) in [
        ("crash s3", "s3 is down, so it receives nothing: r restarts it"),
        ("pause s3", "s3 is paused, so it receives nothing: P resumes it"),
        ("isolate s3", "H heals the network"),
        ("crash s1; crash s2", "s1 s2 are down"),
        ("set election off; crash s1; restart s1", "there is no leader"),
    ] {
        let mut window = TestWindow::of(3).sized(140, 30);
        window.line("elect s1; settle; flush").line(line).keys("3");
        let last_event = window.view().last_event();
        window.keys("J").sees(reason);
        assert_eq!(window.view().last_event(), last_event, "{line}");
    }
}

#[test]
fn it_does_not_suggest_starting_a_server_with_a_damaged_disk() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit a=b c=d; settle; crash s2; rot s2 2; restart s2");
    assert_eq!(window.keys("2 J").status_line(), "s2 is down, so it receives nothing");
}

#[test]
fn during_a_repair_now_offers_it() {
    let mut window = TestWindow::of(5);
    window.keys("I 1133/1133/12222 Enter Esc").misses("follow s").keys("1 t s s");
    window.sees("[3 then J] follow s3").click_on("[3 then J]").sees("s1 → s3 AppendEntries");
    window
        .sees("─ Now ─ [J] follow s3")
        .click_on("[J] follow s3")
        .sees("s3's #3 has term 2, not 3");
    window.line("settle; tick 20").misses("follow s");
}

#[test]
fn beside_a_selected_message_the_footer_names_the_server_to_follow() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys("I 1133/1133/12222 Enter Esc 1 t s s Tab").app.ui.status.clear();
    window.sees("3 then J follow s3").click_on("3 then J follow s3");
    assert_eq!(window.app.ui.selection.server().0, 3);
}

#[test]
fn it_is_offered_before_the_first_heartbeat_of_a_given_leader() {
    let mut window = TestWindow::of(5);
    window.line("logs Ann: 1 2 / Bob (leader, term 4): 1 2 4 / Cy: 1 2 4").sees("Press Esc");
    window.keys("Esc").sees("J] follow s1").keys("1 J").sees("s1 has no #3");
}

#[test]
fn chaos_acts_as_it_does_with_ticks() {
    for seed in 1..=4 {
        let mut followed = chaos(3 + seed, seed);
        for _ in 0..60 {
            let before = deliveries_to(&followed, 2);
            let status = followed.keys("2 J").status_line();
            let has_arrived = deliveries_to(&followed, 2) > before;
            assert!(has_arrived || status.starts_with("chaos "), "{}", followed.shown());
        }
        let followed_events = events(&followed);
        assert!(followed_events.iter().any(|event| matches!(event.fact, Fact::Asked { .. })));
        let mut ticked = chaos(3 + seed, seed);
        ticked.line(&format!("tick {}", followed.view().now().0 + 1));
        assert!(events(&ticked).starts_with(&followed_events), "seed {seed}");
    }
}

#[test]
fn it_skips_and_counts_replies_that_change_nothing_also_in_the_past() {
    let mut window = TestWindow::of(5);
    window.keys("1 t ssss i c Pet=cat Enter 2 t ssss H 1 J").sees("s1 steps down");
    let start = window.app.simulation.history().here();
    let before = deliveries_to(&window, 1);
    for _ in 0..2 {
        window.keys("J").sees("s1 deletes #2").sees("skipped 3 replies that changed nothing");
        assert_eq!(deliveries_to(&window, 1), before + 4);
        window.app.simulation.go_to(start).expect("it is on the path");
    }
    window.keys("e").sees("→ s1  AppendEntries reply");
    assert_eq!(deliveries_to(&window, 1), before + 1);
}

#[test]
fn a_reply_that_counts_towards_a_read_is_not_skipped() {
    let mut window = TestWindow::of(5);
    let before = deliveries_to(window.line("elect s1; settle; submit x=1; settle; read x"), 1);
    assert_eq!(deliveries_to(window.keys("1 J").misses("skipped"), 1), before + 1);
}

#[test]
fn at_an_idle_leader_it_stops_after_each_round_of_replies() {
    for nodes in [2, 3, 9] {
        let mut window = TestWindow::of(nodes);
        window.line("elect s2; settle; tick 20").keys("2 J");
        for _ in 0..5 {
            let due = window.view().now().0 + window.view().setup().node.heartbeat_ticks;
            assert_eq!(window.keys("J").sees("→ s2  AppendEntries reply").view().now().0, due);
        }
    }
}
