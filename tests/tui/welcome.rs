//! The welcome text of a new window, and where its keys lead.

use crate::support::window::TestWindow;

#[test]
fn the_welcome_offers_five_keys_at_every_size() {
    for (width, height) in [(60, 20), (80, 24), (120, 30), (120, 36), (240, 60)] {
        let text = TestWindow::of(5).sized(width, height).reading_column();
        let expected = "There is no leader yet. When a timer runs out, an election \
            begins. s2 is due first, in 12 ticks. space watch the election t start one, and step \
            with e n go to the next milestone L learn Raft, or see a log repaired ? all keys, or ask a question";
        assert!(text.ends_with(expected), "{text}");
    }
}

#[test]
fn the_welcome_stays_true_without_timers_and_with_pre_votes() {
    let mut window = TestWindow::of(3);
    window.line("new set election off").sees("No election timer runs.").sees("start an election");
    window.misses("When a timer").misses("watch the election").misses("is due first");
    window.line("new set prevote on").sees("asks whether it could win");
}

#[test]
fn the_welcome_leads_to_a_log_repair() {
    let mut window = TestWindow::of(5);
    window
        .click_on("see a log repaired")
        .sees("See a log repaired")
        .keys("Up Up Enter")
        .misses("Practice");
    assert!((0..8).any(|_| window.keys("n").shown().contains("deleted")), "{}", window.shown());
}

#[test]
fn the_first_page_of_the_help_has_what_the_welcome_leaves_out() {
    let mut window = TestWindow::of(5);
    window.keys("?").misses("more: Down").misses("…");
    for words in ["crash the", "split the", ":chaos", "your own logs", ":textbook"] {
        window.sees(words);
    }
    window.click_on(":chaos").keys("Enter Enter").sees("chaos is on");
}
