//! A play's texts, and what is shown beside and between them.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;

#[test]
fn narration_between_texts_uses_no_abbreviations() {
    let play =
        "cluster 3\nelect s1\nsettle\nnote \"first\"\nsubmit set x 1\nsettle\nnote \"second\"\n";
    let mut window = TestWindow::playing(play);
    window.keys("PgDn").press_and_step("PgDn", 0);
    let mut read = String::new();
    let mut guard = LoopGuard::for_steps("the end of the work");
    while window.app.simulation.narrator().is_playing() {
        guard.count();
        window.app.work(1);
        read += &window.reading_column();
    }
    assert!(read.contains("s2 appends entry 2 from s1.") && read.contains("s1 commits entry 2."));
}

#[test]
fn a_pending_disk_write_is_shown_beside_the_lesson_text() {
    let mut window = TestWindow::shipped("lessons/when-is-a-write-done");
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().counts().is_none_or(|texts| texts.told >= 6)
    });
    window.sees("must write #1 to disk first").sees("s2 s3 s4 s5 are writing #1 to disk");
}

#[test]
fn a_text_leaves_the_rows_and_why_in_view() {
    for size in [(80, 24), (120, 40), (160, 30)] {
        let mut window = TestWindow::shipped("figure-8").sized(size.0, size.1);
        window.sees("Figure 8").assert_status(5, "follower 0").sees("─ Now ─");
    }
}

#[test]
fn narration_tells_an_answer_that_is_the_main_event() {
    let mut window = TestWindow::playing(
        "cluster 3\nelect s1\nsettle\nnote \"first\"\nsubmit s2 set x 1\ntick 2\nnote \"second\"\n",
    );
    window.keys("PgDn").press_and_step("PgDn", 0);
    let mut read = String::new();
    let mut guard = LoopGuard::for_steps("the end of the work");
    while window.app.simulation.narrator().is_playing() {
        guard.count();
        window.app.work(1);
        read += &window.reading_column();
    }
    assert!(read.contains("s2 refuses x=1."), "{read}");
}
