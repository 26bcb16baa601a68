//! Which settings a window gets, and that it then gives the numbers of Figure 2.

use crate::tui::window::TestWindow;
use granary::cluster::Setup;
use granary::explain::logs::{Analysis, Logs};
use granary::ids::NodeId;
use granary::play::{Instruction, parse_play};
use granary::session::Simulation;
use granary::session::saved::saving::{replay_line, replay_statements};

#[test]
fn new_and_textbook_give_defaults_that_typed_settings_override() {
    let mut with_noop = Setup::textbook();
    with_noop.node.noop = true;
    let mut window = TestWindow::playing("cluster 2");
    for (line, setup) in [
        ("new", Setup::paper()),
        ("new 7", Setup { nodes: 7, ..Setup::paper() }),
        ("new set pipeline on", Setup::default()),
        ("textbook set noop on", with_noop),
        ("Textbook", Setup::textbook()),
        ("nodes 4", Setup { nodes: 4, ..Setup::textbook() }),
        ("textbook 3", Setup { nodes: 3, ..Setup::textbook() }),
        ("textbook off", Setup::paper()),
    ] {
        assert_eq!(*window.line(line).app.simulation.setup(), setup, "{line}");
        let link = replay_statements(&window.app.simulation).expect("it is short");
        assert_eq!(parse_play(&link).expect("it is a play").setup, setup, "{link}");
    }
}

#[test]
fn only_a_new_window_is_reopened_without_arguments() {
    let command = |setup| replay_line(&Simulation::new(setup)).expect("it is short");
    assert_eq!(command(Setup::paper()), "granary-tui");
    assert!(command(Setup::default()).contains("set pipeline on"));
}

#[test]
fn the_help_offers_textbook_and_the_welcome_text_confirms_it() {
    let mut window = TestWindow::of(5);
    window
        .keys("?")
        .click_on(":textbook")
        .keys("Enter Enter")
        .sees("these servers follow Figure 2");
}

#[test]
fn stepping_through_own_logs_gives_the_rejections_that_explain_predicts() {
    for logs in ["1114455666/111445566/1114/11122233333", "22559/2/22333333/-/2255/22", "37/3444/3"]
    {
        let answers = Analysis::new(Logs::parse(logs).expect("they are logs")).finish();
        for key in ["e", "s"] {
            let mut window = TestWindow::of(5);
            window.keys(&format!("I {logs} Enter Esc 1 t"));
            while window.view().now().0 < 25 {
                window.keys(key);
            }
            let simulation = &window.app.simulation;
            for follower in answers.repair(NodeId(1)).followers {
                let count = follower.rejected.len();
                let line =
                    format!("expect same log and rejected s1->{} = {count}", follower.server);
                let statements = simulation.parse(&line).expect("it is a statement");
                let Instruction::Expect(condition) = &statements[0].what else { panic!("{line}") };
                let result = simulation.history().current_run().evaluate(condition);
                assert!(result.is_ok(), "{logs} with {key}: {result:?}");
            }
        }
    }
}

#[test]
fn e_follows_the_repair_that_an_answer_announces() {
    let mut window = TestWindow::of(5);
    window.keys("I 1123/11/11222 Enter Right Enter").sees("How s1 repairs");
    for _ in 0..16 {
        window.keys("e").sees("e step").misses("replied that");
    }
    assert_eq!(window.leader(), NodeId(1));
    assert!(window.view().nodes().all(|node| node.log().last_index().0 == 4), "{}", window.shown());
}

#[test]
fn an_election_by_hand_is_for_the_term_in_the_leaders_label() {
    let mut window = TestWindow::of(5);
    window.line("logs S1 (leader, term 8): 1 1 2 / S2: 1 / S3: 1 1");
    window.keys("Esc 1 t s s").sees("s1 leads term 8");
}

#[test]
fn the_caption_of_the_logs_describes_the_rpc_that_was_delivered() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window.keys("I 1133/1/112 Enter Esc 1 t s s e").sees("s1 → s2").sees("but s2 has no #4");
    window.keys("e").sees("s1 → s3").sees("but s3 has no #4");
}

#[test]
fn a_write_can_be_followed_by_clicks_on_the_footer() {
    let mut window = TestWindow::of(4);
    window.line("elect s2; settle; submit town=Oslo").keys("e");
    for _ in 0..4 {
        window.click_on("e step");
    }
    window.sees("commitIndex 1 → 2");
}
