//! Now: where it stands, and where its keys lead. Its sentences are judged in `spec::claims::now`.

mod never_blank;

use crate::support::look::is_in_marked_row;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::cluster::Setup;
use granary::ids::NodeId;
use granary::play::parse_play;
use granary::session::Simulation;
use granary::tui::state::Pane;

fn with_prevote(nodes: u64) -> TestWindow {
    let mut setup = Setup { nodes, ..Setup::paper() };
    setup.node.prevote = true;
    TestWindow::at(Simulation::new(setup))
}

fn offers(window: &mut TestWindow) -> String {
    window.summary_lines().pop().expect("Now is shown")
}

/// Takes an offer of Now, or waits, until a write is deleted. Of the offers for an idle cluster, it takes each only once.
/// Returns the last key of each offer taken.
fn follow(window: &mut TestWindow) -> String {
    let mut taken = String::new();
    window.keys("space");
    for _ in 0..300 {
        let lines = window.summary_lines();
        let line = lines.last().cloned().unwrap_or_default();
        let is_idle = line.starts_with("[c] write  ") && !lines.join(" ").contains("new write");
        let mut caps = line.split('[').filter_map(|offer| Some(offer.split_once(']')?.0));
        let cap = caps.find(|cap| !is_idle || !taken.contains(&cap[cap.len() - 1..]));
        let keys: Vec<_> = cap.into_iter().flat_map(|cap| cap.split(" then ")).collect();
        if let Some(key) = keys.last() {
            taken.push_str(key);
            window.keys(&keys.join(" "));
            if window.app.ui.prompt.is_open() {
                window.keys("Enter");
            }
            let status = window.status_line();
            let is_restart = *key == "r" && status.starts_with("restarted");
            assert!(status.is_empty() || is_restart, "`{status}` after {taken}");
        }
        window.pass_ticks(1);
        let column = window.reading_column();
        if column.contains("delete x=") || column.contains("deletes x=") {
            return taken;
        }
    }
    panic!("no repair after {taken}:\n{}", window.shown());
}

#[test]
fn its_keys_lead_through_a_write_a_crash_a_restart_a_split_and_a_repair() {
    for seed in 1..=12 {
        let mut setup = Setup { nodes: 3 + seed % 3, seed, ..Setup::paper() };
        setup.node.noop = seed % 4 > 0;
        let mut window = TestWindow::at(Simulation::new(setup));
        window.size = if seed % 2 == 0 { (80, 24) } else { (60, 20) };
        let taken = follow(&mut window).replace('t', "");
        assert_eq!(taken, if seed % 4 > 0 { "cxrpccH" } else { "cxcrpccH" }, "seed {seed}");
    }
}

#[test]
fn it_says_what_a_leader_needs_and_why_it_stays_at_every_size() {
    for (width, height) in [(60, 20), (80, 24), (120, 40), (190, 50)] {
        let mut window = after(5, "tick 12").sized(width, height);
        window.sees("s2 asks for votes. It has 1 vote and needs 3 of 5: a majority.");
        let why = window.layout().inner(Pane::Now);
        window.pass_ticks(2);
        for _ in 0..30 {
            assert!(window.layout().has_summary());
            window.pass_ticks(1);
            assert_eq!(window.layout().inner(Pane::Now), why);
        }
        window.sees(
            "s2 leads term 1, and all servers agree. Its heartbeats restart the election timers.",
        );
        window.line("submit set x 5").sees("once it knows that 3 of 5 have it.");
        window.line("tick 5; split s1 s2 | s3 s4 s5; submit set x 6").sees("cannot commit them.");
        window
            .line("tick 30; heal")
            .sees("s4 leads term 2, so s2 is a stale leader. It steps down");
        window.line("tick 4").sees("s1 and s2 deleted x=6 (#3). The leader's #3 was different.");
        pipelined_after(
            5,
            "tick 44; submit x=5; tick 5; split 12|345; submit x=6; tick 30; heal; tick 4",
        )
        .sized(width, height)
        .sees("s1's x=6 (#3) must go: the terms conflict.");
    }
}

#[test]
fn after_a_lost_disk_it_states_facts_but_predicts_nothing() {
    for servers in [3, 4, 7] {
        let mut window = after(servers, "elect s1; settle; submit pet=cat; settle; wipe s3");
        window.line("restart s3; tick 60").sees("s1 leads term 1").misses("Its heartbeats");
        window.line("submit pet=dog").sees("s1 copies pet=dog to the others.");
        window.line(CONFLICT_AT_S1).sees("Their logs differ from");
        window.misses("will delete").line("crash s1; restart s1; heal").misses("must go");
    }
}

const CONFLICT_AT_S1: &str = "settle; isolate s1; submit s1 pet=eel; elect s2; tick 5";

#[test]
fn with_intact_disks_it_predicts_a_repair_with_or_without_timers() {
    for setting in ["tick 1", "set election off"] {
        let mut window = TestWindow::playing(&format!("cluster 3; {setting}")).sized(120, 30);
        window.line("elect s1").line(CONFLICT_AT_S1).sees("will delete");
        window.line("crash s1; restart s1; heal").sees("must go");
    }
}

#[test]
fn with_a_rule_off_or_unsettled_members_it_names_the_leader_and_the_candidates() {
    for fault in ["break majority", "isolate s3; add s4; tick 5", "remove s3"] {
        let mut window = after(3, "elect s1; settle");
        window.line(fault).line("settle");
        let text = window.summary_lines().join(" ");
        assert!(text.contains("s1 acts as leader."), "{text}");
        let text = window.line("crash s1").summary_lines().join(" ");
        assert!(text.contains("There is no leader."), "{text}");
    }
    let mut window = after(4, "break one-vote-per-term; elect s2");
    assert!(window.summary_lines().join(" ").contains("s2 is a candidate in term 1."));
}

#[test]
fn without_election_timers_it_does_not_speak_of_them() {
    let mut window = after(3, "set election off");
    window.sees("There is no leader to send heartbeats.").misses("run down");
    window.line("elect s2; settle").sees("s2 leads term 1").misses("Its heartbeats");
}

#[test]
fn it_is_absent_where_it_would_be_in_the_way() {
    let has_summary = |window: &mut TestWindow| !window.summary().is_empty();
    let mut window = after(5, "tick 20");
    assert!(has_summary(&mut window) && !has_summary(window.line("be s1")));
    let mut window = after(5, "tick 20");
    assert!(has_summary(window.keys("space +")) && !has_summary(window.keys("+")));
    assert!(!has_summary(&mut after(9, "tick 20").sized(60, 20)));
    let mut lesson = TestWindow::shipped("lessons/first-election");
    for _ in 0..18 {
        assert!(!has_summary(lesson.keys("PgDn")));
    }
}

#[test]
fn a_click_on_an_offer_presses_its_keys() {
    after(5, "tick 20").keys("4").click_on("[2 then x] crash").sees("s2 crashes");
}

#[test]
fn a_click_chooses_the_event_on_its_line_with_or_without_a_blank_line_above() {
    // The reason of the second run's last event needs the blank line.
    for last in ["pause s5", "isolate s2; submit tea=mint"] {
        for (width, height) in [(80, 24), (120, 40)] {
            let run = format!("elect s2; settle; crash s4; {last}");
            let mut window = after(5, &run).sized(width, height);
            let event = if last == "pause s5" { "s4 crashes" } else { "s2 cannot advance" };
            window.click_on(event).assert_focus(Pane::Now);
            assert!(is_in_marked_row(&window.shown(), event), "{}", window.shown());
        }
    }
}

#[test]
fn within_a_play_it_offers_only_the_next_line() {
    let mut window = TestWindow::playing("elect s3; settle");
    window.misses("start election").click_on("the play's next line").sees("s3 asks for votes");
    window.keys(".").sees("[x] crash s3");
}

#[test]
fn a_leader_that_is_about_to_step_down_matters_more_than_a_candidate_that_only_waits() {
    pipelined_after(5, "elect s1; settle; isolate s2; elect s2; heal")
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
    let mut window = with_prevote(5);
    window.line("elect s1; settle; isolate s1; tick 40; crash leader; heal; elect s2");
    window.line("deliver s2->s1").sees("s1 would not vote for s2").keys("Esc");
    window.sees("s1 is a stale leader: term").misses("It steps down");
}

#[test]
fn a_term_that_has_been_won_has_no_second_winner() {
    let rivals = "elect s1; elect s2; elect s3";
    after(5, rivals).sees("The winner needs").line("tick 2; crash s1").misses("The winner needs");
    after(5, rivals).line("tick 2; isolate s1").sees("s1 acts as leader of a minority, 1 of 5.");
}

#[test]
fn replies_from_an_earlier_term_are_no_sign_that_a_candidate_asks() {
    pipelined_after(5, "elect s1; tick; elect s1; drop s1->* all")
        .sees("s1 cannot get enough votes to win term 2.");
    after(5, "elect s1; tick; elect s1; drop s1->* all")
        .sees("s1 will ask again if no reply comes.");
}

#[test]
fn after_a_split_vote_a_pre_candidate_needs_no_timer() {
    let mut window = with_prevote(2);
    window.line("elect s1; elect s2; flush").sees("needs a timer");
    window.line("elect s1").sees("The vote is split").misses("needs a timer");
}

#[test]
fn it_keeps_its_place_and_names_a_fault_that_it_cannot_describe() {
    let faults = [
        ("isolate s4; isolate s3; heal s3", "Some links are cut, but it is not a clean split."),
        ("cut s1->s2", "s1 to s2 are lost. s2 acts as leader, and hears 4 of 5."),
        ("hold s2->*", "New messages from s2 are held."),
        ("hold s2->* append", "The network may hold back or lose messages."),
        ("set loss 5; crash s2", "lose messages. There is no leader."),
        ("pause s2", "s2 is paused."),
        ("sync s3 off", "s3's disk does not sync."),
        ("clock s1 2", "s1's clock runs fast."),
        ("timeout s4 12", "s4 has a fixed election timeout."),
        ("crash s5 at send 2", "s5 is set to crash."),
        ("set delay 4", "The election timeout leaves little time for a heartbeat and its reply."),
    ];
    for (width, height) in [(60, 20), (80, 24), (120, 40)] {
        for (fault, sentence) in faults {
            let mut window = after(5, "tick 20").sized(width, height);
            let why = window.layout().inner(Pane::Now);
            window.line(fault).sees(sentence);
            assert_eq!(window.layout().inner(Pane::Now), why, "{fault}");
        }
    }
    let mut window = after(5, "tick 20");
    window
        .keys("4 i 3 i 3 i")
        .click_on("[H] heal the network")
        .sees("s2 leads term 1, and all servers agree.");
    window
        .keys("3 P 1")
        .click_on("[3 then P] resume s3")
        .sees("s2 leads term 1, and all servers agree.");
}

#[test]
fn it_says_that_a_round_trip_is_too_slow_and_offers_to_change_either_setting() {
    let sentence =
        "A round trip (up to 28 ticks) can take longer than the election timeout (10-19).";
    after(5, "set delay 14; tick 300").sized(60, 20).sees(sentence).sees("[:] set delay 1");
    after(5, "set delay 14; tick 300").sized(120, 40).sees("[:] set election 56..112");
    let cases = [
        ("set delay 14", "set delay 1"),
        ("set delay 14", "set election 56..112"),
        ("set sync 13", "set sync 0"),
    ];
    for (cause, remedy) in cases {
        let mut window = after(5, &format!("{cause}; tick 300"));
        window.sees(sentence);
        assert_eq!(window.view().leader(), None);
        window.click_on(remedy).keys("Enter").line("tick 300").sees("and all servers agree.");
    }
}

#[test]
fn w_says_that_a_round_trip_is_too_slow_and_how_to_change_either_setting() {
    for question in ["why leader s1", "why leader s4", "why nothing"] {
        after(5, "set delay 14; tick 300")
            .line(question)
            .sees("round trip (up to 28 ticks) can take longer than the election timeout (10-19)")
            .sees("`set delay 1` or `set election 56..112`");
    }
    for server in 1..=5 {
        after(5, "set delay 14; tick 300").keys(&format!("{server} w")).sees("round trip");
    }
    for line in ["set delay 4; tick", "set delay 14; timeout all 99", "set delay 14; clock all 0.1"]
    {
        after(5, line).line("why leader s1").sees("is a follower").misses("round trip");
    }
}

#[test]
fn each_key_of_an_offer_has_its_own_cap() {
    let mut window = after(5, "tick 20; submit x=1; tick 5");
    assert_eq!(offers(&mut window), "[c] write  [x] crash s2  [p] split");
}

#[test]
fn it_offers_e_while_vote_messages_are_in_flight() {
    for (width, height) in [(60, 20), (80, 24), (120, 40)] {
        let mut window = after(5, "elect s1").sized(width, height);
        window.click_on("[e] step");
        // Now shows the RPC from here on, so the footer offers the other three requests and the four replies.
        for _ in 0..7 {
            window.click_on("e step");
        }
        assert!(window.view().leader().is_some());
        window.line("settle");
        assert!(!offers(&mut window).contains("[e]"));
    }
}

#[test]
fn it_offers_an_election_only_once_the_pre_vote_would_succeed() {
    let mut window = with_prevote(3);
    window.line("elect s1; settle; crash s1");
    assert_eq!(offers(&mut window), "[n] next");
    window.line("timeout s2 s3 19; tick 10; timeout s2 s3 random");
    window.click_on("start election").line("flush");
    assert!(window.view().leader().is_some(), "{}", window.shown());
}

#[test]
fn it_offers_no_heal_after_the_last_cut_link_was_healed_by_itself() {
    let mut window = after(3, "tick 20; isolate s1; heal s1 s2; heal s1 s3; crash s2 s3");
    assert_eq!(offers(&mut window), "[2 then r] restart s2");
    window.sees("p split");
}

#[test]
fn a_pre_candidate_has_pre_votes_so_far() {
    let mut window = with_prevote(3);
    window.line("elect s1").sees("s1 asks for pre-votes. It has 1 pre-vote and needs 2 of 3");
    window.sees("s1 asks who would vote for it in term 1 and has 1 of 3 pre-votes");
    window.keys("s").sees("s1 waits for the replies. It has 1 pre-vote");
}

#[test]
fn it_predicts_no_defeat_for_a_candidate_that_is_cut_off_with_its_votes_in_flight() {
    let line = "elect s1; deliver s1->s2; deliver s1->s3; deliver s3->s1; split 12|345; elect s3; \
                deliver s3->s4; deliver s3->s5; deliver s4->s3; deliver s5->s3";
    after(5, line)
        .keys("Esc")
        .sees("s1 and s2 cannot reach a majority while cut off.")
        .keys("s")
        .sees("s1 becomes leader of term 1");
}

#[test]
fn it_follows_an_election_to_its_end() {
    pipelined_after(
        3,
        "elect s1; settle; crash s3; submit x=5; settle; crash s1; restart s3; elect s3",
    )
    .sees("s3 asks for votes.")
    .line("tick 2")
    .sees("s3 cannot get enough votes to win term 2. A new election needs a timer");
    pipelined_after(5, "elect s1; elect s2")
        .sees("s1 and s2 compete for votes.")
        .line("drop s1->* all")
        .sees("s2 asks for votes.")
        .line("drop s2->* all")
        .sees("s1 and s2 cannot get enough votes to win term 1.");
    pipelined_after(5, "elect s1; elect s2; tick")
        .sees("s1 has 1 vote, and 3 more are on their way.");
    after(
        3,
        "elect s1; settle; crash s3; submit x=5; settle; crash s1; restart s3; elect s3; tick 2",
    )
    .sees("As things stand, s3 cannot win term 2. A new election needs a timer");
}

#[test]
fn a_write_that_all_have_is_no_longer_being_copied() {
    after(3, "elect s1; settle; submit x=5")
        .sees("s1 copies x=5 to the others.")
        .keys("s")
        .sees("s1 has copied x=5 to 2 other servers. It commits once it knows");
}

#[test]
fn a_newer_fault_replaces_a_deletion() {
    let repair = "elect s1; settle; isolate s1; submit s1 x=1; elect s2; settle; heal; tick 6";
    for (fault, sentence) in [
        ("pause s2", "s2 is paused."),
        ("sync s3 off", "s3's disk does not sync."),
        ("hold s2->s3", "New messages from s2 to s3 are held."),
    ] {
        after(3, repair).sees("s1 deleted x=1 (#2).").line(fault).sees(sentence);
    }
}

#[test]
fn it_explains_the_store_of_a_restarted_server() {
    for (before, store) in [("tick", "is empty."), ("snapshot s1", "comes from its snapshot.")] {
        let line = format!(
            "elect s1; settle; submit x=1; settle; {before}; crash s1; tick 30; restart s1"
        );
        let mut window = after(5, &line);
        window.sees(&format!("s1 has restarted, and its store {store}"));
        window.line("tick 10").misses("has restarted");
    }
}

#[test]
fn it_still_predicts_after_a_refused_change_of_members() {
    let mut window = after(5, "remove s2; elect s1; tick 30");
    window
        .sees("Its heartbeats restart")
        .line("remove s2; settle")
        .misses("Its heartbeats restart");
}

#[test]
fn a_hint_names_a_digit_only_if_the_key_would_reach_another_server() {
    let mut window = after(7, "elect s6; settle; crash s4").sized(120, 30);
    window.sees("[r] restart s4").line("crash s5").sees("[4 then r] restart s4");
    window.keys("4").sees("[r] restart s4");
    let mut window = after(5, "elect s1; settle; split 12|345");
    window.keys("4").click_on("[c] write to s1").keys("Enter").sees("x=5 at s1");
    window.line("elect s3; settle").keys("1").sees("[3 then c] write to s3");
    window.keys("4").click_on("[c] write to s3").keys("Enter").sees("x=6 at s3");
    // A running clock may bring a new leader while the user types.
    after(5, "elect s1; settle; split 12|345").keys("4 space").sees("[1 then c] write to s1");
}

#[test]
fn an_offered_write_reaches_its_server_although_another_is_elected_while_it_is_typed() {
    let mut window = after(5, "elect s1; settle; split 12|345").sized(120, 30);
    window.sees("[c] write to s1").keys("space c").pass_ticks(60);
    window.frame();
    assert_ne!(window.leader(), NodeId(1));
    window.keys("Enter").sees("x=5 at s1");
}

/// The sentences and the offers.
fn now(window: &mut TestWindow) -> [String; 2] {
    let mut lines = window.summary_lines();
    let offers = lines.pop().expect("Now is shown");
    [lines.join(" ").trim().to_owned(), offers]
}

#[test]
fn it_tells_the_latest_news_from_an_election_to_a_commit() {
    const IDLE: &str = "[c] write  [x] crash s2  [p] split";
    const BUSY: &str = "[n] next  [c] write  [x] crash s2  [p] split";
    const AGREED: &str =
        "s2 leads term 1, and all servers agree. Its heartbeats restart the election timers.";
    let mut window = TestWindow::of(5);
    let votes = "s2 has 1 vote, and 4 more are on their way. It needs 3 of 5: a majority.";
    assert_eq!(now(window.keys("n n")), [votes, "[n] next  [e] step"]);
    window.keys("n").sees("s2 won with a majority, 3 of 5 votes.").sees("[n] next");
    window.line("tick 2").sees("s2 has committed its no-op: a majority has it.");
    assert_eq!(now(window.keys("n")), [AGREED, IDLE]);
    let commit = "s2 has committed owner=alice: a majority has it. The followers do not know yet.";
    assert_eq!(now(window.keys("c owner=alice Enter n n")), [commit, BUSY]);
    assert_eq!(now(window.keys("n")), [AGREED, IDLE]);
    let one_down = "s2 leads term 1. With 4 of 5 servers up, it still has a majority.";
    assert_eq!(now(window.line("crash s4")), [one_down, "[c] write  [r] restart s4"]);
    assert_eq!(now(window.line("restart s4; tick 9")), [AGREED, IDLE]);
    window.line("crash s2").sees("[n] next").keys("/ crashes Enter").misses("[n] next");
}

#[test]
fn it_stands_still_while_the_clock_runs_and_the_cluster_is_at_rest() {
    let settings = ["pipeline off", "pipeline on", "delay 1..3", "checkquorum on", "sync 1"];
    for (servers, setting) in (3..).zip(settings) {
        for fault in ["tick", "crash s3", "isolate s3"] {
            let play = parse_play(&format!("cluster {servers}; set {setting}")).expect("a header");
            let mut window = TestWindow::at(Simulation::new(play.setup));
            window.line(&format!("elect s1; tick 20; submit pet=cat; tick 20; {fault}; tick 9"));
            let first = now(window.keys("space"));
            assert!(first[0].starts_with("s1 leads"), "{first:?}");
            for _ in 0..60 {
                window.pass_ticks(1);
                assert_eq!(now(&mut window), first, "{setting}, {fault}");
            }
        }
    }
}

#[test]
fn it_offers_the_heal_alone_and_follows_a_repair_only_until_the_logs_match() {
    let mut window = after(5, "elect s1; tick 6; split 12|345; submit s1 a=1; elect s3; tick 9");
    assert_eq!(offers(window.line("submit s3 a=2; tick 9")), "[H] heal the network");
    assert_eq!(offers(window.keys("H")), "[n] next  [1 then J] follow s1");
    window.press_until("n", |it| it.shown().contains("s1 and s2 deleted a=1"));
    assert!(window.view().flight_count() > 0);
    assert_eq!(offers(&mut window), "[N] review the repair");
}

#[test]
fn it_offers_the_next_actions_once_a_restarted_server_has_caught_up() {
    let mut window = after(5, "elect s1; settle; crash s3; submit a=1; settle; restart s3");
    window.press_until("n", |it| it.shown().contains("s3's log now matches"));
    assert_eq!(offers(&mut window), "[c] write  [x] crash s1  [p] split");
    let line = "elect s1; settle; isolate s5; crash s3; submit a=1; settle; restart s3";
    let mut window = after(5, line);
    window.press_until("n", |it| it.shown().contains("s3's log now matches"));
    assert!(!offers(&mut window).contains("split"), "the network is already split");
}

#[test]
fn it_calls_a_cut_off_leader_a_minority_or_stale_as_its_row_does() {
    let mut window = after(7, "elect s1; settle; isolate s1; submit s1 a=1");
    window.sees(
        "s1 acts as leader of a minority, 1 of 7. It takes new writes, but cannot commit them.",
    );
    window.sees("a=1 at s1  stuck: in a minority");
    window.line("elect s2; settle; isolate s2").sees("s1 is a stale leader, with only 1 of 7.");
    window.sees("a=1 at s1  stuck: s1 is stale");
    window.assert_status(1, "LEADER 1 stale");
}

#[test]
fn now_names_both_leaders() {
    let split = "elect s1; settle; split 12|345; elect s5; settle";
    for (width, height) in [(80, 24), (120, 30), (200, 50)] {
        for (line, words) in [
            ("tick", "s5 leads term 2, so s1 is a stale leader. With only 2 of 5, s1 cannot"),
            ("heal", "s5 leads term 2, so s1 is a stale leader. It steps down"),
            ("pause s3", "There are 2 leaders: s1 and s5."),
            ("crash s3", "There are 2 leaders: s1 and s5."),
        ] {
            let mut window = after(5, split).sized(width, height);
            assert!(window.line(line).summary().contains(words), "{}", window.shown());
        }
    }
}
