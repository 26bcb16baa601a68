//! The answers to `w` and `:why`, about entries, writes and leaders.

use crate::support::window::TestWindow;
use crate::support::window::overlays::open_answers;
use granary::explain::why::WhyQuestion;
use granary::ids::{Index, NodeId};

/// s1 has written x=5 while it was cut off, and s2 has led since.
const LOST: &str = "elect s1; settle; isolate s1; submit s1 x=5; elect s2; flush; submit s2 y=1; settle; heal; tick 9";

#[test]
fn why_on_a_server_that_lost_an_entry_explains_the_loss_first() {
    for size in [(80, 24), (120, 40)] {
        let mut window = TestWindow::of(3).sized(size.0, size.1);
        window.line(LOST).keys("1 w").sees("why did s1 delete #2?");
        window.sees("its #2 was from term 1").sees("it was: set x=5 (r1)");
        window.sees("no promise was broken: no client had been told that it was done");
        for request in ["r1", "x=5"] {
            window.keys("Esc").line(&format!("why {request}"));
            window.sees("its entry #2 is no longer in any log and was never committed, so r1 was never carried out");
        }
    }
    // After the next election, the loss moves to the end of the answers.
    let mut window = TestWindow::of(3);
    window.line(LOST).line("elect s3; settle").keys("1 w").sees("what is s1 waiting for?");
    assert_eq!(
        window.answers().last().map(|last| last.question.clone()),
        Some("why did s1 delete #2?".to_owned())
    );
    window.keys("Esc").line("why z=9").sees("no client has asked for z=9");
}

#[test]
fn an_entry_in_a_message_can_still_be_committed() {
    const GONE: &str = "was never carried out";
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; set sync 9; submit s1 x=5; crash s1").line("why x=5");
    assert!(!open_answers(&window).contains(GONE), "{}", open_answers(&window));
    let mut lost = window.app.clone();
    std::mem::swap(&mut window.app, &mut lost);
    window.keys("Esc").line("drop s1->s2 append; drop s1->s3 append");
    window.line("why x=5");
    assert!(open_answers(&window).contains(GONE), "{}", open_answers(&window));
    // Otherwise it is committed after all.
    std::mem::swap(&mut window.app, &mut lost);
    window.keys("Esc").line("set sync 0; deliver s1->s2 append; elect s2; settle");
    assert!(window.view().nodes().any(|node| node.store().get(b"x").is_some()));
}

#[test]
fn a_question_in_whole_sentences_is_understood() {
    let mut window = TestWindow::of(3);
    window.line(LOST).line("why is s2 not leader?").sees("why does s2 lead?");
    let titled = |window: &TestWindow| window.answers()[0].question.clone();
    assert!(titled(&window).contains("s2"), "{}", titled(&window));
    window.keys("Esc").line("why did s1 lose z=6?").sees("no client has asked for z=6");
    window.keys("Esc").line("why did s1 lose x=5?");
    assert!(
        open_answers(&window).contains("r1 was never carried out"),
        "{}",
        open_answers(&window)
    );
}

#[test]
fn a_long_answer_says_how_to_scroll() {
    let mut window = TestWindow::of(3);
    window.line(LOST).keys("1 w").sees("Down more");
    for _ in 0..60 {
        window.keys("Down");
    }
    window.misses("Down more");
    let last = window.answers().last().expect("there are answers").lines();
    window.sees(last.last().expect("it has lines").rsplit(' ').next().expect("it has words"));
}

#[test]
fn why_on_a_conflicting_entry_says_what_will_happen_to_it() {
    let mut window = TestWindow::of(3);
    window.line(
        "elect s1; settle; isolate s1; submit s1 x=5; elect s2; flush; submit s2 y=1; settle",
    );
    let asked = WhyQuestion::NotCommitted(Index(2), Some(NodeId(1)));
    let told = window.app.simulation.why(asked).lines().join(" ");
    let said =
        "s1 deletes it as soon as it gets the leader's entries; its client was never told ok";
    assert!(told.contains(said), "{told}");
}

#[test]
fn a_new_leader_waits_for_an_entry_of_its_own_term_and_not_for_more_copies_of_an_old_one() {
    let mut window = TestWindow::of(5).sized(180, 50);
    window.keys("1 t s s s s c x=1 Enter s 1 x 2 t s s w");
    window.sees("waiting to commit #2: it is from term 1").sees("its own #3 is on 1 of 5 disks");
}
