//! An election by hand: the key `<`, the votes in the rows, a split vote, and the state diagram.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::{after, pipelined_after};
use granary::ids::NodeId;
use granary::session::saved::saving::replay_lines;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::Part;

const SIZES: [(u16, u16); 3] = [(60, 20), (80, 24), (120, 40)];

fn footer(window: &mut TestWindow) -> String {
    window.shown().lines().last().unwrap_or_default().to_owned()
}

/// Whether Now calls the vote split, once it no longer shows a delivered message.
fn is_split(window: &mut TestWindow) -> bool {
    window.keys("Esc").reading_column().contains("The vote is split")
}

fn open_states(window: &mut TestWindow) -> &mut TestWindow {
    window.press_until("v", |it| it.layout().place(Pane::States).is_some())
}

#[test]
fn a_candidate_counts_its_votes_only_when_they_arrive() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 3 t 5 t s").sees_remark(1, "has 1 vote");
    window.keys("s").assert_status(1, "LEADER 1");
}

#[test]
fn the_vote_can_be_split_against_a_leader() {
    let mut window = after(5, "elect s2; settle");
    window.keys("1 t 3 t 5 t 2 < 3 s").sees("The vote is split: no server can win term 2");
}

#[test]
fn the_key_lists_the_messages_to_a_server_and_a_digit_delivers_one() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 3 t 5 t 2 <").sees("Which server does s2 hear next?  1   3   5 ");
    window.sees("3  s3▸s2 vote request").misses("s3▸s4");
    window.keys("4");
    assert_eq!(window.status_line(), "nothing from s4: choose from 1 3 5");
    window.keys("3").misses("hear next?");
    assert_eq!(window.app.ui.selection.server(), NodeId(2));
    window.assert_status(2, "follower 1").sees_remark(2, "voted for s3");
    window.assert_status(1, "CANDIDATE 1").sees_remark(1, "has 1 vote, needs 3");
    assert!(!is_split(&mut window));
    let line = replay_lines(&window.app.simulation, usize::MAX).expect("the run is short");
    assert!(line.contains("deliver s3->s2"), "{line}");
}

#[test]
fn esc_cancels_the_choice_and_other_keys_keep_their_meaning() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 3 t 2 < Esc").misses("hear next?").keys("3");
    assert_eq!((window.app.ui.selection.server(), window.view().flight_count()), (NodeId(3), 8));
    window.keys("< x").misses("hear next?").assert_status(3, "down 1");
}

#[test]
fn a_sender_can_be_clicked_and_a_single_one_needs_no_digit() {
    let mut window = TestWindow::of(5);
    window.keys("1 t 3 t 2 <").click_on("s3▸s2 vote");
    window.sees_remark(2, "voted for s3");
    window.keys("4 <").click_on("3   Esc");
    window.sees_remark(4, "voted for s3");
    window.keys("< <");
    assert_eq!(
        window.view().messages_in_flight().filter(|it| it.envelope.to == NodeId(4)).count(),
        0
    );
}

#[test]
fn the_key_says_why_there_is_nothing_to_deliver() {
    let mut window = TestWindow::of(3);
    assert_eq!(window.keys("<").status_line(), "no message is in flight");
    assert!(window.keys("t <").status_line().starts_with("no message is in flight to s1: select"));
    assert_eq!(window.keys("2 P <").status_line(), "s2 is paused: P resumes it");
    window.keys("3 <").sees("s1▸s3");
}

#[test]
fn a_vote_is_split_only_once_no_candidate_can_win() {
    let mut window = pipelined_after(5, "set election off; crash s2; elect s3 s4; deliver s3->s1");
    assert!(!is_split(window.line("deliver s4->s5")));
    // s2 is down, so the requests to it are lost.
    window.keys("s").sees("The vote is split: no server can win term 1");
    assert!(!is_split(window.keys("4 t")));
    for line in
        ["set election off; isolate s1 s2; elect s1 s2; tick 3", "elect s1 s2; lose *->s1; tick 3"]
    {
        assert!(!is_split(&mut pipelined_after(5, line)), "{line}");
    }
}

#[test]
fn a_row_shows_its_vote_until_the_server_knows_the_leader() {
    let mut window = after(3, "elect s1; tick");
    window.sees_remark(2, "voted for s1");
    window.keys("s s");
    assert_eq!(window.text_of(Part::Remark(NodeId(2))), "", "{}", window.shown());
}

#[test]
fn v_goes_through_the_ring_time_and_states_at_every_size() {
    for (width, height) in SIZES {
        let mut window = after(5, "elect s1; settle; crash s4").sized(width, height);
        window.keys("v").sees("─ Ring ").keys("v");
        window.sees("─ Time ").misses("─ Ring ").keys("v").sees("─ States ").misses("─ Time ");
        window.sees("s1 won the election of term 1").sees("✗ s4 down").sees("s2 s3 s5");
        window.keys("v").misses("─ States ").misses("─ Time ");
    }
}

#[test]
fn the_lit_transition_follows_time_travel() {
    let mut window = after(3, "set election off; elect s1; flush; elect s2; deliver s2->s1");
    open_states(&mut window).sees("s1 heard of a higher term from s2").sees("┏━━━━━━");
    window.keys("u").sees("s2 timed out and began term 2").sees("follower ━━");
    window.keys("u").sees("s1 won the election of term 1").sees("━▸ ★ leader");
    window.keys("U U").sees("s1 heard of a higher term from s2");
}

#[test]
fn the_play_of_figure_4_lights_all_six_arrows() {
    let mut window = TestWindow::shipped("figure-4");
    let lit = [
        "━▸ ● follower",
        "━▸ ◆ candidate",
        "┏━━━▾",
        "━▸ ★ leader",
        "━━━━━━┓",
        "━▸ ★ leader",
        "◂━━━",
        "s2 restarted",
    ];
    for arrow in lit {
        window.keys("PgDn").sees("─ States ").sees(arrow);
    }
}

#[test]
fn nine_servers_fit_under_one_state() {
    for (width, height) in [(60, 20), (80, 24)] {
        let mut window = after(9, "tick").sized(width, height);
        let area = open_states(&mut window).layout().inner(Pane::States);
        let (frame, shown) = (window.frame(), window.shown());
        let rows: Vec<String> =
            area.rows().map(|row| row.positions().map(|it| frame[it].symbol()).collect()).collect();
        assert!(rows.iter().any(|row| row.contains("s9") || row.contains("789")), "{shown}");
    }
}

#[test]
fn a_term_that_had_a_leader_is_not_called_split_after_every_trace_of_it_is_gone() {
    let mut window = TestWindow::playing("cluster 5\nset election off\nset noop off\n");
    window.line("elect s1; elect s2; deliver s2->s5; deliver s1->s3; deliver s1->s4");
    window.line("deliver s3->s1; deliver s4->s1").assert_status(1, "LEADER 1");
    assert!(!is_split(window.line("isolate s1; crash s1; wipe s3")));
}

#[test]
fn a_vote_is_split_if_the_remaining_voter_has_the_better_log() {
    for (preset, is_expected) in [("s1 term=1 log=[1]", true), ("s1 term=1", false)] {
        let header = format!("cluster 3\nset election off\npreset {preset}\npreset s2 s3 term=1\n");
        let shown = TestWindow::playing(&header).line("elect s2; elect s3").shown();
        assert_eq!(shown.contains("The vote is split"), is_expected, "{shown}");
    }
}

#[test]
fn a_better_log_splits_no_vote_while_a_crash_can_still_take_it() {
    let mut window = after(3, "set election off; elect s1; settle; sync s1 off; lose s1->* append");
    assert!(!is_split(window.line("submit s1 x=1; keep; elect s2; elect s3")));
    assert!(is_split(window.line("sync s1 on")), "{}", window.shown());
}

#[test]
fn the_heavy_arrow_of_figure_4_has_its_label_and_in_a_large_window_all_have_one() {
    let labels = [
        "start",
        "times out",
        "times out",
        "wins ",
        "sees a higher term",
        "wins ",
        "finds a leader",
        "start",
    ];
    let mut small = TestWindow::shipped("figure-4");
    let mut large = TestWindow::shipped("figure-4").sized(120, 40);
    for label in labels {
        let shown = small.keys("PgDn").shown();
        let (_, diagram) = shown.split_once("─ States ").expect("it is shown");
        assert!(diagram.contains(&format!(" {label}")), "no `{label}` on:\n{shown}");
        large.keys("PgDn");
        for label in labels {
            large.sees(label);
        }
    }
}

#[test]
fn the_footer_offers_e_while_vote_messages_are_in_flight() {
    let has_votes = |window: &TestWindow| {
        window
            .view()
            .messages_in_flight()
            .any(|it| it.envelope.message.kind().name().contains("vote"))
    };
    for (width, height) in SIZES.into_iter().chain([(40, 12), (100, 30), (190, 50)]) {
        for start in ["1 t", "1 t 3 t", "1 t 3 t 5 t", "1 t 3 t 5 t 2 < 3 Tab Tab Tab", "1 t space"]
        {
            for mut window in [TestWindow::of(5), TestWindow::playing("set prevote on")] {
                window.size = (width, height);
                assert!(has_votes(window.keys(start)));
                let mut guard = LoopGuard::new("the last vote");
                while has_votes(&window) {
                    guard.count();
                    // The response to a key covers the footer until the next key.
                    window.app.ui.status.clear();
                    assert!(footer(&mut window).contains("e step"), "{}", window.shown());
                    window.keys("e");
                }
            }
        }
        let mut lesson = TestWindow::shipped("lessons/nobody-wins").sized(width, height);
        lesson.press_until("PgDn", |it| it.app.simulation.attempt().is_some());
        assert!(footer(lesson.keys("2 t")).contains("e step"), "{}", lesson.shown());
    }
}
