//! Now always says something, however long the keys and values are, and however small the window is.

use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use crate::tui::milestones::{act_at_random, caption};
use crate::tui::subject::random::pick;
use granary::play::parse_play;
use granary::rng::{Purpose, SeededRng};
use granary::session::Simulation;
use std::collections::BTreeMap;

const SIZES: [(u16, u16); 10] = [
    (60, 20),
    (62, 30),
    (70, 22),
    (79, 24),
    (80, 24),
    (80, 40),
    (100, 30),
    (120, 30),
    (150, 24),
    (200, 50),
];
const TEXTS: [&str; 7] = [
    "x",
    "shipping_address_city",
    "Frankfurt_am_Main_Germany",
    "東京都千代田区丸の内一丁目九番一号東京駅",
    "🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉🦉",
    "🐝🐝🐝🐝🐝🐝🐝🐝🐝🐝🐝🐝🐝",
    "\"a rather long text with spaces\"",
];
const RECOVERY: &str = "set delay 1; heal; restart all; resume all";
/// `WRITE` stands for a random key and value.
const ACTIONS: [&str; 16] = [
    "submit WRITE",
    "RECOVERY; tick 60; submit WRITE",
    "RECOVERY; tick 60; submit WRITE; tick",
    "RECOVERY; tick 60; submit WRITE; tick 2",
    "submit SERVER WRITE",
    "RECOVERY; elect SERVER; settle; isolate leader; submit WRITE; tick 45; heal",
    "transfer leader SERVER",
    "isolate SERVER; submit WRITE; transfer leader OTHER",
    "isolate leader",
    "cut SERVER->OTHER",
    "crash SERVER",
    "pause SERVER",
    "elect live",
    "set delay 123456",
    "RECOVERY",
    "RECOVERY; tick 40",
];

/// The start of the first line below Now's heading, if the frame has a summary.
fn first_line(window: &mut TestWindow) -> Option<String> {
    window.layout().has_summary().then(|| {
        let ((left, heading), frame) = (window.position_of("─ Now ─"), window.frame());
        (left..frame.area.width.min(left + 28)).map(|x| frame[(x, heading + 1)].symbol()).collect()
    })
}

#[test]
fn now_is_never_blank_in_random_runs() {
    let mut counts = BTreeMap::<&str, usize>::new();
    for seed in 0..short_or_long(18, 90) {
        let mut rng = SeededRng::new(seed, Purpose::Faults, 0, 0);
        let pipeline = pick(&mut rng, &["on", "off"]);
        let header = format!("cluster {}; seed {seed}; set pipeline {pipeline}", 1 + seed % 9);
        let mut window = TestWindow::at(Simulation::new(parse_play(&header).expect("valid").setup));
        let mut done = vec![header];
        window.line("elect s1; tick 6");
        for _ in 0..16 {
            let write = format!("set {} {}", pick(&mut rng, &TEXTS), pick(&mut rng, &TEXTS));
            let action =
                pick(&mut rng, &ACTIONS).replace("WRITE", &write).replace("RECOVERY", RECOVERY);
            done.push(act_at_random(&mut window, &[&action], &mut rng));
            for _ in 0..4 {
                window.size = pick(&mut rng, &SIZES);
                if let Some(line) = first_line(&mut window) {
                    assert!(!line.trim().is_empty(), "{done:?}\n{}", window.shown());
                    for (case, applies) in [
                        (
                            "an index for a name",
                            ["copies #", "copied #", "committed #"]
                                .iter()
                                .any(|it| line.contains(it)),
                        ),
                        ("a transfer", line.contains("is handing")),
                        ("a deletion", line.contains(" deleted ")),
                        ("a running clock", window.app.ui.clock.is_running()),
                    ] {
                        *counts.entry(case).or_default() += usize::from(applies);
                    }
                }
                let keys = pick(&mut rng, &["n", "n", "s", "s", "e", "N", "space", "V"]);
                done.push(keys.to_owned());
                if keys == "V" {
                    check_projector(&mut window, &done);
                } else if window.keys(keys).app.ui.clock.is_running() {
                    window.pass_ticks(1);
                }
            }
        }
    }
    assert!(counts.len() == 4 && counts.values().all(|count| *count > 0), "{counts:?}");
}

/// The projector has a milestone's caption in place of Now.
fn check_projector(window: &mut TestWindow, done: &[String]) {
    let before = window.app.simulation.history().here();
    if !window.keys("V").app.ui.display.presents() {
        return;
    }
    if window.keys("n").app.simulation.history().here() != before {
        let (caption, shown) = (caption(window), window.shown());
        let starts = caption.split(" / ").map(|it| it.chars().take(9).collect::<String>());
        let is_shown = starts.filter(|it| !it.is_empty()).any(|it| shown.contains(&it));
        assert!(is_shown, "{done:?}: no `{caption}` on\n{shown}");
    }
    window.keys("V");
}

#[test]
fn a_write_whose_name_does_not_fit_goes_by_its_index() {
    let line = "elect s1; tick 6; submit shipping_address_city=Frankfurt_am_Main_Germany; tick 2";
    after(3, line).sees("s1 has committed #2: a majority has it.");
    after(3, line).sized(200, 50).sees("s1 has committed shipping_address..=Frankfurt_am_Mai..:");
}

#[test]
fn if_no_form_of_a_sentence_fits_it_says_who_leads() {
    let mut window = after(3, "elect s1; settle; set election 500000..1000000; set delay 1000000");
    window.sees("s1 acts as leader").line("pause s1");
    assert_eq!(first_line(&mut window).as_deref().map(str::trim), Some("s1 is paused."));
}

#[test]
fn deleted_writes_that_begin_alike_have_different_names() {
    let line = "elect s1; settle; isolate s1; submit s1 customer:account:1001=a; \
        submit s1 customer:account:1002=a; elect s2; settle; heal; tick 6";
    after(3, line).sized(200, 50).sees("..mer:account:1001=a and ..mer:account:1002=a (#2-3");
}
