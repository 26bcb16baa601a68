//! Which settings a window gets, and that it then gives the numbers of Figure 2.

use crate::support::window::TestWindow;
use granary::cluster::Setup;
use granary::exam::{Analysis, Logs};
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
        ("new", Setup::textbook()),
        ("new cluster 6; seed 9", Setup { nodes: 6, seed: 9, ..Setup::textbook() }),
        ("textbook 3", Setup { nodes: 3, seed: 9, ..Setup::textbook() }),
        ("textbook off", Setup { nodes: 3, seed: 9, ..Setup::paper() }),
        ("textbook", Setup { nodes: 3, seed: 9, ..Setup::textbook() }),
        ("textbook off", Setup { nodes: 3, seed: 9, ..Setup::paper() }),
        ("new", Setup::paper()),
        ("textbook off; cluster 6", Setup { nodes: 6, ..Setup::paper() }),
    ] {
        assert_eq!(*window.line(line).app.simulation.setup(), setup, "{line}");
        let link = replay_statements(&window.app.simulation).expect("it is short");
        assert_eq!(parse_play(&link).expect("it is a play").setup, setup, "{link}");
    }
}

#[test]
fn the_mode_outlasts_a_lesson_and_a_cluster_with_other_settings() {
    let mut window = TestWindow::of(5);
    window.line("textbook").line("new set noop on").line("open figure-7").line("new");
    assert_eq!(*window.app.simulation.setup(), Setup::textbook());
    let mut window = TestWindow::shipped("figure-2");
    assert_eq!(*window.line("new").app.simulation.setup(), Setup::paper());
}

#[test]
fn a_change_of_mode_keeps_the_given_state_and_its_answers() {
    let mut window = TestWindow::of(5);
    window.line("logs Ann (leader, term 4): 1 4 commitIndex=1 / Bob: 1 2 / Cy: 1 votedFor=Ann");
    let presets = window.app.simulation.setup().presets.clone();
    for (line, has_noop) in [("textbook off", true), ("textbook", false)] {
        window.keys("Esc s s s").line(line).sees("This state can occur");
        assert_eq!(window.app.simulation.setup().node.noop, has_noop);
        assert_eq!(window.app.simulation.setup().presets, presets);
        assert_eq!(window.leader(), NodeId(1));
    }
}

#[test]
fn the_top_line_names_the_rules_at_every_width_from_80() {
    for (setup, name) in [
        (Setup::default(), Some("pipelined")),
        (Setup::textbook(), Some("Figure 2")),
        (Setup::paper(), None),
    ] {
        for line in ["tick 1", "tick 12345; isolate leader", "break majority; crash s2"] {
            let mut window = TestWindow::at(Simulation::new(setup.clone()));
            window.line(line);
            for width in (80..=130).chain([200]) {
                window = window.sized(width, 30);
                let top_line = window.shown().lines().next().unwrap_or_default().to_owned();
                let shown = ["pipelined", "Figure 2"].into_iter().find(|it| top_line.contains(it));
                assert_eq!(shown, name, "{top_line}");
                assert!(
                    name.is_none_or(|name| top_line.contains(&format!(" {name}"))),
                    "{top_line}"
                );
            }
        }
    }
}

#[test]
fn pipelined_numbers_are_not_shown_under_figure_2() {
    let mut window = TestWindow::at(Simulation::new(Setup::default())).sized(100, 30);
    window.line("elect s1; settle; submit x=1").keys("e").sees("prevLogIndex").misses("Figure 2");
    let mut window = TestWindow::of(3).sized(100, 30);
    window.line("elect s1; settle; submit x=1").keys("e").sees("Figure 2");
}

#[test]
fn textbook_in_a_header_names_the_three_settings() {
    for text in ["textbook", "cluster 3; Textbook on", "set textbook on"] {
        let error = parse_play(text).expect_err(text).to_string();
        assert!(error.contains("set noop off; set backtrack one; set pipeline off"), "{error}");
    }
    let error = parse_play("title textbook").expect_err("it lacks quotes").to_string();
    assert!(error.contains("double quotes"), "{error}");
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
            window.press_until(key, |it| it.view().now().0 >= 25);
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
fn a_leader_starts_in_the_term_of_its_label() {
    let mut window = TestWindow::of(5);
    window.line("logs S1 (leader, term 8): 1 1 2 / S2: 1 / S3: 1 1");
    window.keys("Esc").assert_status(1, "LEADER 8");
}

#[test]
fn the_caption_of_the_logs_describes_the_rpc_that_was_delivered() {
    let mut window = TestWindow::of(5).sized(120, 40);
    window
        .keys("I 1133/1/112 Enter Esc 1 t s s e")
        .sees("s1 → s2")
        .sees("s1▸s2: prevLogIndex 4")
        .sees("s2 has no #4");
    window.keys("e").sees("s1 → s3").sees("s1▸s3: prevLogIndex 4").sees("s3 has no #4");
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
