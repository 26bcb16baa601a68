//! Whole frames of the window, as text. Review `frames.txt` after `GOLDEN=write`.

use super::{SPLIT, WRITTEN, after};
use crate::support::golden::difference;
use crate::support::window::TestWindow;
use granary::tui::toolkit::theme::{Palette, Theme};
use std::fmt::Write;
use std::path::Path;

const USUAL: (u16, u16) = (80, 24);

fn page(play: &str, number: usize) -> TestWindow {
    let mut window = TestWindow::shipped(play);
    window.keys(&"PgDn ".repeat(number));
    window
}

fn moments() -> Vec<(&'static str, (u16, u16), TestWindow)> {
    let five = |lines: &[&str]| after(5, lines);
    let mut check = five(&[WRITTEN, SPLIT, "elect s5; tick 4; heal; tick 3"]);
    check.keys("n n");
    let mut role_play = five(&[WRITTEN, "submit owner=alice"]);
    role_play.line("be s3");
    let mut step = five(&[WRITTEN, SPLIT, "elect s5; tick 4; heal; tick 3"]);
    step.keys("e e");
    let mut list = five(&[WRITTEN, "submit owner=alice; drop s2->s4"]);
    list.keys("Tab");
    let mut ring = five(&[WRITTEN, "cut s2 s4; elect s1; elect s3; elect s5; tick"]);
    ring.keys("v");
    let mut question = TestWindow::shipped("lessons/a-leader-without-a-majority");
    question.press_until("PgDn", |it| it.is_at_question());
    let mut projector = after(3, &["tick 30; submit fruit=plum; tick 3; submit day=monday; tick"]);
    projector.keys("V");
    let faults = "snapshot s1; crash s3; cut s2->s1; isolate s4; pause s5; submit fruit=fig; tick";
    let long_logs = "crash s1; load 1; tick 300; snapshot s3; tick 20";
    vec![
        ("an election", USUAL, five(&["tick 13"])),
        ("rivals, with the ring", USUAL, ring),
        ("a write", USUAL, five(&[WRITTEN, "submit owner=alice; tick"])),
        ("the list of messages", USUAL, list),
        ("a read", USUAL, five(&[WRITTEN, "read city; tick"])),
        ("two leaders", USUAL, five(&[WRITTEN, SPLIT])),
        ("a failed check", USUAL, check),
        ("a step", USUAL, step),
        ("a finished repair", USUAL, five(&[WRITTEN, SPLIT, "heal; tick 9"])),
        ("many faults", USUAL, five(&[WRITTEN, faults])),
        ("long logs", USUAL, five(&[WRITTEN, long_logs])),
        ("joint consensus", (100, 30), after(3, &["tick 30; hold *->* append; members s1 s4 s5"])),
        ("a role play", USUAL, role_play),
        ("a question", USUAL, question),
        ("Figure 7", (80, 30), page("figure-7", 6)),
        (
            "nine servers",
            USUAL,
            after(9, &["tick 30; submit x=1; tick 3; elect s4; elect s7; tick 2"]),
        ),
        ("one server", (60, 20), after(1, &["tick 30; submit x=1; tick 2"])),
        ("the smallest screen", (40, 12), five(&[WRITTEN, SPLIT])),
        ("a projector", (100, 30), projector),
        ("a large screen", (160, 45), five(&[WRITTEN, SPLIT])),
    ]
}

#[test]
fn the_frames_look_as_they_were_reviewed() {
    let mut text = String::new();
    let mut add = |name: &str, size, window: &mut TestWindow, theme: Theme| {
        window.app.preferences.theme = theme;
        window.app.ui.status.clear();
        window.size = size;
        let frame = window.shown();
        let _ = writeln!(text, "== {name}\n{}\n", frame.trim_end());
    };
    for (name, size, mut window) in moments() {
        add(name, size, &mut window, Theme::new(Palette::Never, false));
    }
    let mut window = after(5, &[WRITTEN, SPLIT]);
    add("two leaders, in ASCII", USUAL, &mut window, Theme::new(Palette::Never, true));
    add("two leaders, with colours", USUAL, &mut window, Theme::default());
    let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/tui/picture/frames.txt");
    assert_eq!(difference(&golden, &text), None);
}
