//! Now: where it stands, and where its keys lead. Its sentences are judged in `spec::claims::now`.

use crate::tui::frame_text::now_lines;
use crate::tui::scenarios::after;
use crate::tui::window::TestWindow;
use granary::cluster::Setup;
use granary::session::Simulation;
use granary::tui::panes::Pane;

/// Takes the first offer of Now, or waits, until a write is deleted. Returns the last key of each offer taken.
fn follow(window: &mut TestWindow) -> String {
    let mut taken = String::new();
    window.keys("space");
    for _ in 0..300 {
        let lines = now_lines(&window.frame());
        let offers = lines.last().cloned().unwrap_or_default();
        let keys: Vec<_> = offers.split(' ').take_while(|word| word.len() == 1).collect();
        if let Some(key) = keys.last() {
            taken.push_str(key);
            window.keys(&keys.join(" "));
            if window.app.ui.prompt.is_some() {
                window.keys("Enter");
            }
            assert_eq!(window.answer(), "", "after {taken}");
        }
        window.pass(1);
        let column = window.column();
        if column.contains("delete x=") || column.contains("deletes x=") {
            return taken;
        }
    }
    panic!("no repair after {taken}:\n{}", window.shown());
}

#[test]
fn its_first_keys_lead_through_a_write_a_crash_a_restart_a_split_and_a_repair() {
    for seed in 1..=12 {
        let mut setup = Setup { nodes: 3 + seed % 3, seed, ..Setup::default() };
        setup.node.noop = seed % 4 > 0;
        let mut window = TestWindow::at(Simulation::new(setup));
        window.size = if seed % 2 == 0 { (80, 24) } else { (60, 20) };
        let taken = follow(&mut window).replace('t', "");
        assert_eq!(taken, if seed % 4 > 0 { "cxrpcH" } else { "cxrpccH" }, "seed {seed}");
    }
}

#[test]
fn it_says_what_a_leader_needs_and_why_it_stays_at_every_size() {
    for (width, height) in [(60, 20), (80, 24), (120, 40), (190, 50)] {
        let mut window = after(5, "tick 12").sized(width, height);
        window.sees("s2 asks for votes. It has 1 vote and needs 3 of 5: a majority.");
        let why = window.layout().inner(Pane::Why);
        window.pass(2);
        for _ in 0..30 {
            window.sees("Heartbeats restart the timers").pass(1);
            assert_eq!(window.layout().inner(Pane::Why), why);
        }
        window.line("submit set x 5").sees("once it knows that 3 of 5 have it.");
        window.line("tick 5; split s1 s2 | s3 s4 s5; submit set x 6").sees("cannot commit them.");
        window.line("tick 30; heal").sees("term 2 has begun. It steps down");
        window.line("tick 4").sees("s1's x=6 (#3) was never committed, and must go.");
    }
}

#[test]
fn it_is_absent_where_it_is_not_sure_or_would_be_in_the_way() {
    let faults = ["break majority", "cut s1->s2", "hold s2->*", "set loss 5", "add s6", "be s1"];
    for fault in faults {
        after(5, "tick 20").sees("─ Now ─").line(fault).misses("─ Now ─");
    }
    after(5, "tick 20").keys("space +").sees("─ Now ─").keys("+").misses("─ Now ─");
    after(9, "tick 20").sized(60, 20).misses("─ Now ─");
    let mut lesson = TestWindow::shipped("lessons/first-election");
    for _ in 0..15 {
        lesson.keys("PgDn").misses("─ Now ─");
    }
}

#[test]
fn a_click_on_an_offer_presses_its_keys() {
    after(5, "tick 20").keys("4").click_on("2 x crash").sees("s2 crashes");
}

#[test]
fn within_a_play_it_offers_only_the_next_line() {
    let mut window = TestWindow::playing("elect s3; settle");
    window.misses("start an election").click_on("the play's next line").sees("s3 asks for votes");
    window.keys(".").sees("3 x crash s3");
}

#[test]
fn a_leader_that_is_about_to_step_down_matters_more_than_a_candidate_that_only_waits() {
    after(5, "elect s1; settle; isolate s2; elect s2; heal")
        .sees("s1 still acts as leader, but term 2 has begun.");
}

#[test]
fn it_promises_no_step_down_of_a_leader_that_ignores_vote_requests() {
    TestWindow::playing("set checkquorum on\nelect s1; settle; elect s2; crash s2")
        .keys(". . . .")
        .sees("s1 still acts as leader, but term 2 has begun.")
        .misses("It steps down");
}

#[test]
fn it_promises_no_step_down_of_a_leader_that_ignores_pre_vote_requests() {
    let mut setup = Setup::default();
    setup.node.prevote = true;
    let mut window = TestWindow::at(Simulation::new(setup));
    window.line("elect s1; settle; isolate s1; tick 40; crash leader; heal; elect s2");
    window.line("deliver s2->s1").sees("s1 would not vote for s2");
    window.sees("s1 still acts as leader, but term").misses("It steps down");
}

#[test]
fn a_term_that_has_been_won_has_no_second_winner() {
    let rivals = "elect s1; elect s2; elect s3";
    after(5, rivals).sees("The winner needs").line("tick 2; crash s1").misses("The winner needs");
    after(5, rivals).line("tick 2; isolate s1").sees("s1 still acts as leader");
}

#[test]
fn replies_from_an_earlier_term_are_no_sign_that_a_candidate_asks() {
    after(5, "elect s1; tick; elect s1; drop s1->* all").sees("s1 is a candidate.");
}

#[test]
fn after_a_split_vote_a_pre_candidate_needs_no_timer() {
    let mut setup = Setup { nodes: 2, ..Setup::default() };
    setup.node.prevote = true;
    let mut window = TestWindow::at(Simulation::new(setup));
    window.line("elect s1; elect s2; flush").sees("needs a timer");
    window.line("elect s1").sees("The vote is split").misses("needs a timer");
}
