//! Faults of one direction of a link: how the panes describe them, and how the wires and the ring draw them.

use super::{remarks, ring, top_line};
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::cluster::{ClusterView, Setup};
use granary::ids::NodeId;
use granary::session::Simulation;
use granary::tui::toolkit::picture::placed::{Part, Placed};
use granary::tui::toolkit::theme::UNICODE;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeSet;

fn led_by_s1(fault: &str) -> TestWindow {
    after(5, &format!("elect s1; settle; {fault}")).sized(120, 30)
}

fn fault_marks(placed: Placed) -> Vec<String> {
    let marks = placed.labels.into_iter().filter(|label| matches!(label.part, Part::Fault(_)));
    marks.map(|label| label.text).collect()
}

#[test]
fn a_leader_whose_entries_arrive_is_not_said_to_reach_no_server() {
    for fault in ["lose *->s1", "cut s2->s1; cut s3->s1; cut s4->s1; cut s5->s1"] {
        let mut window = led_by_s1(&format!("{fault}; submit s1 set a b; tick 3"));
        assert!(window.view().nodes().all(|node| node.log().last_index().0 == 2));
        window
            .sees_remark(1, "hears no majority")
            .sees("hears 1 of 5")
            .sees("New messages to s1 are lost.")
            .misses("reaches");
        for keys in ["V", "V 1 Enter", "Esc w"] {
            window.keys(keys).sees("hears").misses("reach");
        }
    }
}

#[test]
fn a_leader_whose_messages_are_lost_reaches_no_server() {
    let mut window = led_by_s1("lose s1->*");
    window
        .sees_remark(1, "reaches no majority")
        .sees("reaches 1 of 5")
        .sees("New messages from s1 are lost.")
        .misses("hears");
}

#[test]
fn a_link_is_broken_if_it_loses_every_kind_of_message_that_is_in_use() {
    let kinds = "vote vote-reply append append-reply heartbeat timeout-now prevote prevote-reply snapshot snapshot-reply";
    let losses: Vec<_> = kinds.split(' ').map(|kind| format!("lose s1->* {kind}")).collect();
    let mut window = led_by_s1(&losses.join("; "));
    window
        .sees_remark(1, "reaches no majority")
        .sees("New messages from s1 are lost.")
        .line("set followerreads on")
        .misses("New messages from s1 are lost.");
}

#[test]
fn a_count_that_is_true_of_neither_direction_says_both_ways() {
    let mut window = led_by_s1("lose s1->s2; lose s1->s3; lose s4->s1");
    window.sees("reaches 2 of 5 both ways");
}

#[test]
fn a_leaders_remark_has_the_direction_of_the_fault() {
    for (fault, label) in [
        ("lose s1->*", "reaches no majority"),
        ("lose *->s1", "hears no majority"),
        ("cut s2->s1; cut s3->s1; cut s4->s1", "hears no majority"),
        ("cut s1->s2; cut s1->s3; cut s4->s1", "is cut off from a majority"),
    ] {
        let mut window = led_by_s1(fault).sized(80, 24);
        window.sees_remark(1, label);
        // The editor needs more lines to show its table below the cuts.
        let mut window = window.sized(80, 40);
        window.keys("I").sees(label);
        if fault.starts_with("cut") {
            // The table for a new run is drawn from the editor's text alone.
            window.keys("Ctrl-O").sees(label);
        }
    }
}

#[test]
fn a_leader_whose_entries_reach_a_majority_is_not_called_a_minority() {
    for (width, height) in [(80, 24), (100, 30), (120, 30)] {
        let mut window = led_by_s1("lose *->s1; submit s1 a=b; tick 3").sized(width, height);
        window.sees("on a majority").misses("minority").misses("reaches no majority");
    }
    led_by_s1("split 12|345").sized(80, 24).sees("minority");
}

#[test]
fn the_editor_says_that_its_elections_ignore_lost_and_held_messages() {
    let assumption = "This assumes that no message is lost or held.";
    let editor_after = |fault: &str| {
        let mut window = after(3, &format!("elect s1; settle; pause s2; {fault}")).sized(200, 30);
        window.keys("I").sees("can win a new election.");
        window
    };
    for fault in ["lose *->s1; tick 2", "hold s1->s3", "lose s1->* vote", "set loss 100"] {
        editor_after(fault).sees(assumption);
    }
    editor_after("cut s1->s2").misses(assumption);
}

#[test]
fn a_fault_of_one_kind_of_message_is_named() {
    for (fault, width, notice) in [
        ("lose *->s1 append-reply", 80, "lose *->s1 append-reply"),
        ("hold s1->s2 append", 80, "hold s1->s2 append"),
        ("cut s2->s3; hold s1->* vote", 80, "hold s1->* vote  cut s2->s3"),
        ("cut s1->s2; lose s1->s2 append", 80, "0   cut s1->s2"),
        ("lose *->s1 append-reply", 40, "loses some"),
        ("hold *->s1 append-reply", 40, "holds some"),
    ] {
        let mut window = led_by_s1(fault).sized(width, 30);
        assert!(top_line(&mut window).contains(notice), "{}", window.shown());
        assert!(!top_line(window.line("heal; keep; release")).contains(notice));
    }
}

#[test]
fn every_faulty_direction_is_drawn_and_named() {
    let (lost, held, [leaves, arrives]) = (UNICODE.lost, UNICODE.held, UNICODE.arrowheads);
    // The wires show only the links of the leader, and the ring shows all.
    for (fault, notice, mark, on_wires, on_ring) in [
        ("lose *->s1", "4 faulty links", [leaves, lost], 4, 4),
        ("lose s1->*", "4 faulty links", [lost, arrives], 4, 4),
        ("lose s2->s4", "lose s2->s4", [lost, arrives], 0, 1),
        ("cut s2->s4", "cut s2->s4", [lost, arrives], 0, 1),
        ("hold *->s1", "4 faulty links", [leaves, held], 4, 4),
        ("hold s1->s3", "hold s1->s3", [held, arrives], 1, 1),
        ("cut s1->s2; lose s3->s4", "cut s1->s2, lose s3->s4", [lost, arrives], 1, 2),
    ] {
        let mut window = led_by_s1(fault).sized(200, 50);
        assert!(top_line(&mut window).contains(notice), "{}", window.shown());
        assert_eq!(fault_marks(window.rows()), vec![String::from_iter(mark); on_wires], "{fault}");
        assert_eq!(fault_marks(ring(&mut window)).len(), on_ring, "{}", window.shown());
        assert!(!top_line(window.line("heal; keep; release")).contains(notice));
        assert_eq!([window.rows(), ring(&mut window)].map(|it| fault_marks(it).len()), [0, 0]);
    }
}

#[test]
fn a_link_that_loses_every_kind_of_message_is_broken() {
    led_by_s1("set loss 100").sees("NO QUORUM").assert_status(1, "LEADER 1 cut off");
    let kinds = granary::transport::MessageKind::ALL.map(|(_, word)| format!("lose *->s1 {word}"));
    led_by_s1(&kinds.join("; ")).sees_remark(1, "hears no majority");
}

#[test]
fn a_leader_is_not_said_to_reach_all_while_its_messages_are_stopped() {
    led_by_s1("hold s1->*").sees("New messages from s1 are held. s1 acts as leader.");
    led_by_s1("lose *->s1 append-reply").sees("s1 acts as leader.").misses("both ways");
}

/// The faulty directions, as the statements of a test have left them.
#[derive(Default)]
struct Links {
    cut: BTreeSet<(u64, u64)>,
    lost: BTreeSet<(u64, u64)>,
    held: BTreeSet<(u64, u64)>,
}

impl Links {
    fn passes(&self, from: u64, to: u64) -> bool {
        from == to || !(self.cut.contains(&(from, to)) || self.lost.contains(&(from, to)))
    }

    /// Returns a random statement, and records what it does to the links.
    fn random_statement(&mut self, rng: &mut Xoshiro256PlusPlus, size: u64) -> String {
        let a = rng.random_range(1..=size);
        let b = (a + rng.random_range(0..size - 1)) % size + 1;
        let others = (1..=size).filter(|other| *other != a);
        let (link, links): (_, Vec<_>) = match rng.random_range(0..3) {
            0 => (format!("*->s{a}"), others.map(|other| (other, a)).collect()),
            1 => (format!("s{a}->*"), others.map(|other| (a, other)).collect()),
            _ => (format!("s{a}->s{b}"), vec![(a, b)]),
        };
        match rng.random_range(0..14) {
            0..=2 => {
                self.lost.extend(links);
                format!("lose {link}")
            }
            3 | 4 => {
                self.cut.extend(&links);
                let cuts = links.iter().map(|(from, to)| format!("cut s{from}->s{to}"));
                cuts.collect::<Vec<_>>().join("; ")
            }
            5 => {
                self.held.extend(links);
                format!("hold {link}")
            }
            6 | 7 => {
                *self = Self::default();
                format!("heal; keep; release; restart all; elect s{a}; tick 6")
            }
            8 => format!("crash s{a}"),
            9 => format!("wipe s{a}; restart s{a}"),
            10 => format!("remove s{a}; tick 5"),
            11 => format!("snapshot s{a}"),
            _ => "submit set x 1; tick 3".to_owned(),
        }
    }
}

/// Checks every `sN reaches N of N` and `sN hears N of N` in a text. Returns how many describe a one-way fault.
fn check_counts(text: &str, links: &Links, view: ClusterView<'_>) -> usize {
    let text = text.replace(" acts as leader, and ", " ").replace("reaches only", "reaches");
    let text = text.replace(" acts as leader of a minority, ", " reaches ");
    let words: Vec<_> = text.split(|it: char| !it.is_alphanumeric()).collect();
    let mut one_way_count = 0;
    for (start, phrase) in words.windows(5).enumerate() {
        let [server, verb @ ("reaches" | "hears"), count, "of", _] = *phrase else { continue };
        let Some(Ok(id)) = server.strip_prefix('s').map(str::parse) else { continue };
        let voters = view.node(NodeId(id)).expect("it exists").members().voters;
        let running = view.nodes().filter(|node| node.is_up() && voters.contains(node.id()));
        let running: Vec<_> = running.map(|node| node.id().0).collect();
        // An answer lists the servers after the count.
        let is_in_list = |word: &&&str| word.is_empty() || word.starts_with(['s', 'v']);
        let is_both_ways =
            words[start + 5..].iter().find(|word| !is_in_list(word)) == Some(&"both");
        let counts = |other: &&u64| {
            (links.passes(id, **other) || (verb == "hears" && !is_both_ways))
                && (links.passes(**other, id) || (verb == "reaches" && !is_both_ways))
        };
        let expected = running.iter().filter(counts).count();
        assert_eq!(count, expected.to_string(), "{phrase:?} in\n{text}");
        one_way_count += usize::from(verb == "hears" || is_both_ways);
    }
    one_way_count
}

/// Checks every remark that a leader reaches or hears no majority. Returns how many say the latter.
fn check_remarks(window: &mut TestWindow, links: &Links) -> usize {
    let mut unheard_count = 0;
    for id in 1..=window.view().node_count() as u64 {
        let remarks = remarks(window, id);
        let view = window.view();
        let voters = view.node(NodeId(id)).expect("it exists").members().voters;
        let is_majority = |passes: &dyn Fn(u64) -> bool| {
            let running = view.nodes().filter(|node| node.is_up() && voters.contains(node.id()));
            2 * running.filter(|node| passes(node.id().0)).count() > voters.len()
        };
        let (reaches, hears) = (|other| links.passes(id, other), |other| links.passes(other, id));
        let is_false = [
            ("reaches no majority", is_majority(&reaches)),
            ("hears no majority", is_majority(&hears)),
            ("cut off from a majority", is_majority(&|other| reaches(other) && hears(other))),
        ]
        .into_iter()
        .any(|(words, has_majority)| has_majority && remarks.contains(words));
        assert!(!is_false, "s{id} has a majority:\n{}", window.shown());
        unheard_count += usize::from(remarks.contains("hears no majority"));
    }
    unheard_count
}

#[test]
fn random_one_way_faults_are_described_in_their_direction_and_named() {
    let mut one_way_count = 0;
    let mut unheard_count = 0;
    for seed in 0..short_or_long(8, 60) {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let size = rng.random_range(2..=7);
        let setup = Setup { nodes: size, seed, ..Setup::paper() };
        let mut window = TestWindow::at(Simulation::new(setup)).sized(160, 45);
        window.line("elect s1; settle");
        let mut links = Links::default();
        for _ in 0..12 {
            let line = links.random_statement(&mut rng, size);
            println!("seed {seed}: {line}");
            // A statement that cannot run must not keep the next ones from running.
            for statement in line.split("; ") {
                window.line(statement).keys("Esc");
            }
            if !window.app.simulation.violations().is_empty() {
                break;
            }
            let is_faulty = [&links.cut, &links.lost, &links.held].iter().any(|it| !it.is_empty());
            let top = top_line(&mut window);
            let words = ["split ", "cut ", "lose ", "hold ", "faulty link"];
            assert_eq!(words.iter().any(|it| top.contains(it)), is_faulty, "{}", window.shown());
            unheard_count += check_remarks(&mut window, &links);
            let select = window.view().leader().map_or(1, |leader| leader.0).to_string();
            for (open, close) in [(&*select, ""), ("w", "Esc"), ("V", "V")] {
                let text = window.keys(open).reading_column();
                one_way_count += check_counts(&text, &links, window.view());
                window.keys(close);
            }
        }
    }
    assert!(one_way_count >= 10, "{one_way_count}");
    assert!(unheard_count >= 1, "{unheard_count}");
}

#[test]
fn healing_says_what_ends_a_loss_or_a_hold() {
    for fault in ["lose *->s1", "hold s1->s3", "lose *->s1 append-reply"] {
        let status = led_by_s1(fault).keys("H").status_line();
        assert!(status.contains(":keep") && status.contains(":release"), "{status}");
    }
}

#[test]
fn healing_says_what_ends_a_loss_by_chance() {
    let status = led_by_s1("set loss 100").keys("H").status_line();
    assert!(status.contains(":set loss 0") && !status.contains(":keep"), "{status}");

    let status = led_by_s1("set loss 100; lose s1->s2").keys("H").status_line();
    assert!(status.contains(":set loss 0") && status.contains(":keep"), "{status}");
}
