//! On a page, the panes show what the page points at.

use super::reader::{Subject, marks, subject};
use crate::support::window::TestWindow;
use granary::session::{Page, all_shipped};

/// More pages than any play has.
const PAGES_MAX: usize = 200;

fn at_page(play: &str, words: &str) -> TestWindow {
    let mut window = TestWindow::shipped(play).sized(120, 30);
    window.press_until("PgDn", |window| page_text(window).contains(words));
    window
}

/// The text of the page, with the brackets of its pointers.
fn page_text(window: &TestWindow) -> String {
    let simulation = &window.app.simulation;
    let (Some(Page::Text(index) | Page::Question(index) | Page::Task(index)), Some((open, _))) =
        (simulation.page(), simulation.play())
    else {
        return String::new();
    };
    open.play.statements[index].what.words().map(ToString::to_string).unwrap_or_default()
}

#[test]
fn every_page_of_every_lesson_and_figure_has_one_subject() {
    let mut subject_count = 0;
    for name in all_shipped().map(|play| play.name) {
        if !name.starts_with("lessons/") && !name.starts_with("figure-") {
            continue;
        }
        let mut window = TestWindow::shipped(name).sized(120, 30);
        for _ in 0..PAGES_MAX {
            let shown = window.keys("PgDn").shown();
            let text = page_text(&window);
            let marked: Vec<_> = marks(&mut window).into_iter().map(|(server, _)| server).collect();
            let is_named = |server: &u64| text.contains(&format!("s{server}"));
            if let Some(Subject { from, to, .. }) = subject(&mut window) {
                subject_count += 1;
                assert!([from, to].iter().any(is_named), "{shown}");
                assert!(marked.iter().all(|server| [from, to].contains(server)), "{shown}");
            } else if !marked.is_empty() {
                let topics = ["reject", "match", "repair", "does your log have", "highlighted"];
                assert!(topics.iter().any(|topic| text.contains(topic)), "{shown}");
            }
            if window.is_at_end_of_play() {
                break;
            }
        }
    }
    assert!(subject_count >= 15, "{subject_count}");
}

#[test]
fn pages_about_votes_mark_the_last_entries_and_no_consistency_check() {
    let mut window = at_page("lessons/who-may-win", "Now s3 asks.");
    assert_eq!(subject(&mut window), Some(Subject::new(3, 1, "vote?")));
    assert_eq!(marks(&mut window), [(1, 3), (3, 2)]);
    for (play, words) in [
        ("lessons/who-may-win", "A server votes only for a log"),
        ("lessons/who-may-win", "This protects"),
        ("lessons/figure-7", "s2 has 4 of 7"),
        ("lessons/figure-8", "said yes"),
        ("lessons/a-higher-term", "All adopted"),
        ("figure-8", "said yes"),
    ] {
        let mut window = at_page(play, words);
        assert_eq!(marks(window.misses("prevLogIndex")), []);
    }
}

#[test]
fn a_question_keeps_the_subject_of_the_page_before_it() {
    let mut window = TestWindow::playing(
        "cluster 3; set backtrack one
         preset s1 log=[1 3 3]; preset s2 log=[1 2 2]; preset s3 log=[1 2]
         elect s1; deliver s1->* vote all; deliver *->s1 vote-reply all
         note \"Select s2. Two logs need a repair.\"
         deliver s1->s2 append
         note \"[s2] has rejected it.\"
         ask \"Will s3 reject its append too?\" | *\"Yes\" | \"No\" \"It has no #3.\"
         answer \"Yes.\"",
    );
    window.press_until("PgDn", |window| page_text(window).contains("Select"));
    let comparison = window.picture().comparison.expect("a repair is under way");
    assert_eq!(comparison.marks.len(), 3, "{}", window.shown());
    for is_question in [false, true] {
        assert_eq!(window.keys("PgDn").is_at_question(), is_question);
        assert_eq!(marks(&mut window), [(1, 3), (2, 3)], "\n{}", window.shown());
        assert_eq!(subject(&mut window), Some(Subject::new(1, 2, "#4")));
    }
}
