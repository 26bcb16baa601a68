//! The list of lessons: its sections, marks and search, and switching between runs.

use crate::support::look::FOCUS_RULE;
use crate::support::window::TestWindow;
use crate::support::window::live::LiveWindow;
use granary::ids::Tick;
use granary::play::Play;
use granary::session::saved::saving::whole_text;
use granary::session::{
    At, CHALLENGES, CourseProgress, OpenPlay, ShippedPlay, Simulation, shipped_play,
};

#[test]
fn the_lesson_list_names_the_current_section_and_those_below() {
    for (size, below) in
        [((60, 20), "▾ Challenges, Figures, Plays "), ((80, 24), "▾ Figures, Plays ")]
    {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("L").sees(below).sees("1 What a log is for");
        window.keys("/ two leaders Enter");
        window
            .sees("Challenges")
            .sees_marked("1 Two leaders")
            .sees("▾ Figures, Plays ")
            .misses("▾ Challenges");
        window
            .keys("G")
            .sees(&format!("Lessons and plays {FOCUS_RULE} Plays {FOCUS_RULE}"))
            .misses("▾");
    }
}

#[test]
fn a_finished_lesson_stays_marked_as_read_after_a_restart() {
    let mut window = TestWindow::shipped("lessons/log-conflict-repair");
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.keys("R R L").sees("✓ read");
}

#[test]
fn the_lesson_search_opens_a_matching_play_and_never_a_heading() {
    let chosen = |words: &str| {
        let mut window = TestWindow::of(3);
        window.keys(&format!("L / {words} Enter Enter"));
        window.app.simulation.play().map(|(open, _)| open.name.clone())
    };
    assert_eq!(chosen("two leaders").as_deref(), Some("Two leaders"));
    let title = chosen("challenge").expect("a challenge is open");
    let is_it = |play: &ShippedPlay| play.open().is_some_and(|open| open.name == title);
    assert!(CHALLENGES.iter().any(is_it), "{title}");
}

#[test]
fn a_lesson_is_opened_by_its_number_too() {
    for line in ["open lesson 2", "open 2"] {
        let mut window = TestWindow::of(3);
        window.line(line);
        let name = window.app.simulation.play().map(|(open, _)| open.name.clone());
        assert!(name.is_some_and(|name| name.starts_with("2 ")), "{line}");
    }
}

#[test]
fn the_list_shows_all_lessons_at_once() {
    for (width, height) in [(80, 24), (100, 24), (120, 30), (120, 40)] {
        let mut window = TestWindow::of(9).sized(width, height);
        window.keys("L");
        for lesson in granary::session::LESSONS {
            let play = granary::play::parse_play(lesson.text).expect("it is a play");
            window.sees(&play.title.expect("it has a title"));
        }
        window.keys("Right").misses_marked("1 What").keys("Left").sees_marked("1 What");
        window.keys("Down Right").misses_marked("2 First").keys("Left").sees_marked("2 First");
        window.click_on("21 Snapshots").sees_marked("21 Snapshots").keys("G").misses("▾");
    }
    TestWindow::of(5).sized(40, 12).keys("L 22").sees_marked("22 ");
}

#[test]
fn the_lesson_list_returns_to_the_users_own_run_from_anywhere_in_a_play() {
    let mut window = TestWindow::of(3);
    window.line("elect s2").keys("s s s").assert_status(2, "LEADER 1");
    window
        .keys("L 1 Enter PgDn PgDn PgDn L")
        .sees("u go back")
        .keys("u")
        .assert_status(2, "LEADER 1");
    window.keys("L").misses("u go back").keys("u").sees("nothing was open before this");
}

#[test]
fn the_lesson_list_switches_back_to_the_previous_run() {
    let mut window = TestWindow::of(3);
    window
        .line("elect s2")
        .keys("s s s")
        .line("new")
        .line("elect s3")
        .keys("s s s")
        .assert_status(3, "LEADER 1");
    window.keys("L u").assert_status(2, "LEADER 1").keys("L u").assert_status(3, "LEADER 1");
}

#[test]
fn the_lesson_search_matches_titles_first_and_mentions_further_matches() {
    let mut window = TestWindow::of(5);
    window.keys("L / figure Enter").sees_marked("10 Figure 7").sees("matches: n goes to the next");
    window.keys("n").sees_marked("11 Figure 8");
}

/// A new window, with the progress that this one has saved.
fn restarted(window: &mut TestWindow) -> TestWindow {
    window.layout();
    let saved = window.app.preferences.course.progress.text();
    let mut window = TestWindow::of(5);
    window.app.preferences.course.progress = CourseProgress::read(&saved);
    window
}

#[test]
fn a_student_who_finished_the_22_earlier_lessons_keeps_them_and_is_offered_the_next() {
    let earlier = &granary::session::LESSONS[..22];
    let saved: Vec<_> =
        earlier.iter().map(|it| format!("{} 30/30 task=2\n", &it.name[8..])).collect();
    let mut window = TestWindow::of(5);
    window.app.preferences.course.progress = CourseProgress::read(&saved.concat());
    window.keys("L").sees_marked("23 Joint consensus").keys("Enter PgDn").layout();
    let now = window.app.preferences.course.progress.text();
    let added = now.strip_prefix(&saved.concat()).expect("the earlier lines are unchanged");
    assert!(added.starts_with("joint-consensus "), "{added}");
}

#[test]
fn a_session_in_the_earlier_figure_11_belongs_to_the_play_that_kept_its_run() {
    let kept = shipped_play("one-at-a-time").expect("it is built in");
    let title = "Figure 11: no joint consensus";
    let play = Play { title: Some(title.to_owned()), ..kept.play().expect("it is a play") };
    let session = whole_text(&Simulation::open(OpenPlay::new(title, play)));
    let mut simulation = Simulation::from_session(&session).expect("it is a session");
    simulation.finish_opening().expect("it opens");
    assert_eq!(simulation.play().and_then(|(open, _)| open.shipped), Some(kept));
}

#[test]
fn the_list_resumes_the_lesson_that_was_read_last() {
    let mut window = restarted(TestWindow::of(5).keys("L 9 Enter PgDn PgDn"));
    window.keys("L Enter").sees("9 Who may win?").sees("resumed at ");
    window = restarted(window.keys("L 12 Enter PgDn PgDn"));
    window.keys("L").sees_marked("12 ");
    window = restarted(window.keys("9 Enter PgDn"));
    window.keys("L").sees_marked("9 ");
}

#[test]
fn the_list_offers_the_lesson_after_a_finished_one_even_if_another_was_read_again() {
    let mut window = TestWindow::of(5);
    let saved = "first-election 19/19\nwho-may-win 17/17\n";
    window.app.preferences.course.progress = CourseProgress::read(saved);
    window.keys("L").sees_marked("10 ");
    restarted(window.keys("2 Enter PgDn PgDn")).keys("L").sees_marked("10 ");
}

#[test]
fn a_review_question_that_is_due_comes_before_the_last_lesson() {
    let mut window = TestWindow::of(5);
    let course = &mut window.app.preferences.course;
    course.progress = CourseProgress::read("who-may-win 7/17 guesses=1\n");
    course.is_old = true;
    window.keys("L").sees("You gave a wrong answer here");
}

/// No frame is drawn between these keys, and the window remembers only one lesson's unsaved progress.
#[test]
fn an_answer_is_saved_if_the_keys_that_resume_another_lesson_arrive_with_it() {
    let mut window = TestWindow::shipped("lessons/first-election");
    window.app.preferences.course.progress = CourseProgress::read("more-than-half-of-all 2/15");
    window.press_until("PgDn", |it| it.is_at_question());
    let mut slow = LiveWindow::of(window.app.clone());
    slow.press("b").press("L").press("3").press("\r");
    let mut window = LiveWindow::of(window.app);
    window.press("bL3\r");
    let saved = window.0.device.saved_progress.text();
    assert_eq!(saved, slow.0.device.saved_progress.text());
    assert_eq!(saved, "first-election 4/19 guesses=2\nmore-than-half-of-all 2/15\n");
}

fn saved_progress(window: &mut TestWindow) -> String {
    window.layout();
    window.app.preferences.course.progress.text()
}

#[test]
fn pages_that_an_opening_leads_past_are_neither_read_nor_skipped() {
    let opened = |play: OpenPlay, at| {
        let mut simulation = Simulation::open(play);
        simulation.open_at(at);
        simulation.finish_opening().expect("it opens");
        let mut resumed = Simulation::from_session(&whole_text(&simulation)).expect("a session");
        resumed.finish_opening().expect("it opens again");
        [simulation, resumed].map(|it| saved_progress(TestWindow::at(it).keys("N")))
    };
    let lesson = shipped_play("lessons/first-election").and_then(ShippedPlay::open);
    for at in [At::End, At::Tick(Tick(8))] {
        assert_eq!(opened(lesson.clone().expect("it is built in"), at), ["", ""]);
    }
    let mut window = TestWindow::of(3);
    let (problem, _) = window.line("practice 41").app.simulation.play().expect("it is open");
    for saved in opened(problem.clone(), At::End) {
        // `N` has shown the last answer.
        assert!(saved.ends_with(" 1/16 - - - - - skipped\n"), "{saved}");
    }
}

#[test]
fn a_jump_counts_no_page_and_going_back_loses_none() {
    let mut window = TestWindow::shipped("lessons/first-election");
    window.keys("PgDn PgDn").sees("2 of 19");
    window.app.simulation.skip_to_text(11);
    assert_eq!(saved_progress(window.keys("PgDn").sees("12 of 19")), "first-election 2/19\n");
    window.press_until("PgUp", |it| it.shown().contains(" 1 of 19"));
    assert_eq!(saved_progress(&mut window), "first-election 3/19\n");
}

#[test]
fn every_lesson_counts_as_read_after_all_of_its_pages_were_turned() {
    for lesson in granary::session::LESSONS {
        let mut window = TestWindow::shipped(lesson.name);
        window.press_until("PgDn", |it| it.is_at_end_of_play()).layout();
        let progress = window.app.preferences.course.progress.of(lesson.name);
        let texts = progress.expect("it was read").texts;
        assert_eq!(texts.told, texts.all, "{}", lesson.name);
    }
}
