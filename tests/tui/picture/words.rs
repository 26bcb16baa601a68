//! The words on the screen explain themselves to a newcomer.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::after;
use granary::ids::NodeId;

#[test]
fn the_welcome_offers_four_keys_at_every_size() {
    for (width, height) in [(60, 20), (80, 24), (120, 30), (120, 36), (240, 60)] {
        let text = TestWindow::of(5).sized(width, height).reading_column();
        let expected = "There is no leader yet. Each bar is an election timer. When one runs out, an election \
            begins. s2 will be first, in 12 ticks. space watch the election t start one yourself, and step \
            with e L learn Raft, or see a log repaired ? all keys, or ask a question";
        assert!(text.ends_with(expected), "{text}");
    }
}

#[test]
fn the_welcome_stays_true_without_timers_and_with_pre_votes() {
    let mut window = TestWindow::of(3);
    window.line("new set election off").sees("No election timer runs.").sees("start an election");
    window.misses("Each bar").misses("watch the election").misses("will be first");
    window.line("new set prevote on").sees("asks whether it could win");
    TestWindow::of(9).sized(60, 20).misses("Each bar");
    TestWindow::of(1).sized(40, 30).sees("has an election timer").misses("Each bar");
}

#[test]
fn the_welcome_leads_to_a_log_repair() {
    let mut window = TestWindow::of(5);
    window.click_on("see a log repaired").sees("See a log repaired").keys("Up Enter");
    assert!((0..8).any(|_| window.keys("n").shown().contains("deleted")), "{}", window.shown());
}

#[test]
fn the_first_page_of_the_help_has_what_the_welcome_leaves_out() {
    let mut window = TestWindow::of(5);
    window.keys("?").misses("more: Down").misses("…");
    for words in ["crash the", "split the", ":chaos", "your own logs", ":textbook"] {
        window.sees(words);
    }
    window.click_on(":chaos").keys("Enter Enter").sees("CHAOS");
}

#[test]
fn the_details_of_a_server_say_which_entries_have_which_term() {
    let mut window =
        TestWindow::playing("preset all term=4 log=[1 1 2 2 2 2 4]; preset s2 log=[1 1]");
    window.keys("1 Enter").sees("#1-2 term 1, #3-6 term 2, #7 term 4");
    window.keys("Esc 2 Enter").sees("#1-2 from term 1");
}

#[test]
fn a_hint_names_the_digit_only_of_a_server_that_is_not_selected() {
    let mut window = after(7, "elect s6; settle; crash s4").sized(120, 30);
    window.sees("[4 then r] restart s4").keys("4").sees("[r] restart s4");
    let mut window = TestWindow::of(5).sized(100, 30);
    window.keys("1 t 3 t 5 t").sees("press 2 then < then 3").keys("2").sees("press < then 3");
}

#[test]
fn an_offered_write_reaches_its_server_although_another_is_elected_while_it_is_typed() {
    let mut window = after(5, "elect s1; settle; split 12|345").sized(120, 30);
    window.sees("[c] write to s1").keys("space c").pass_ticks(60);
    window.frame();
    assert_ne!(window.leader(), NodeId(1));
    window.keys("Enter").sees("x=5 at s1");
}

#[test]
fn the_header_and_the_roles_use_words() {
    let mut window = TestWindow::of(5);
    window
        .sees("safety checks ok")
        .keys("t e")
        .sees("PAUSED  in tick 1 ")
        .keys("s")
        .misses("in tick");
    let mut window = after(7, "elect s3; settle; split 23|14567");
    assert!(window.sees("checks ok").row("s3").contains("leads 2 of 7"), "{}", window.shown());
    window.line("split 1|2|3|4|567").sees("split 1│2│3│4│567 NO QUORUM");
}
