//! Clicks and taps at the questions of lessons, practice problems and role play. None may answer by accident.

use crate::support::effort::short_or_long;
use crate::support::look::MARK;
use crate::support::window::TestWindow;
use granary::play::statement::ANSWER_LETTERS;
use granary::session::{Page, all_shipped};
use granary::tui::features::role_play::state::RolePlayStage;
use granary::tui::state::Pane;
use granary::tui::toolkit::input::Input;
use std::collections::BTreeSet;

/// The grids of a web page in 320x320, 320x568, 390x720, 568x320 and 844x340 pixels, and those of some terminals.
const SIZES: [(u16, u16); 10] = [
    (53, 25),
    (53, 47),
    (65, 61),
    (81, 19),
    (93, 16),
    (40, 12),
    (60, 20),
    (80, 24),
    (120, 30),
    (190, 50),
];
/// The times between the taps of a double tap, in milliseconds.
const TAP_INTERVALS: [u64; 3] = [60, 400, 1500];
/// The same for taps that are too quick to be two decisions.
const QUICK_INTERVALS: [u64; 3] = [50, 150, 400];

/// A question, and the page before it.
struct Case {
    before: TestWindow,
    question: TestWindow,
}

fn copy(window: &TestWindow) -> TestWindow {
    TestWindow { app: window.app.clone(), size: window.size }
}

fn is_asked_as_server(window: &TestWindow) -> bool {
    window.app.ui.role_play.played().is_some_and(|played| played.stage() == RolePlayStage::Asked)
}

fn questions_of(mut window: TestWindow) -> Vec<Case> {
    let mut cases = Vec::new();
    let mut before = copy(&window);
    window.press_until("PgDn", |window| {
        window.layout();
        if window.is_at_question() || is_asked_as_server(window) {
            cases.push(Case { before: copy(&before), question: copy(window) });
        }
        before = copy(window);
        window.is_at_end_of_play()
    });
    cases
}

/// Every `step`th question of the lessons, and all those of a practice problem and of role play. Each comes in `size_count`
/// sizes, and by turns in a terminal and in a web page.
fn cases(step: usize, size_count: usize) -> Vec<Case> {
    let names = all_shipped().map(|play| play.name).filter(|name| name.starts_with("lessons/"));
    let lessons = names.flat_map(|name| questions_of(TestWindow::shipped(name)));
    let (mut questions, of_pages): (Vec<_>, Vec<_>) =
        lessons.partition(|it| is_asked_as_server(&it.question));
    assert!(questions.len() > 1 && of_pages.len() > 30);
    questions.extend(of_pages.into_iter().step_by(step));
    questions.extend(questions_of(copy(TestWindow::of(3).line("practice 41"))));
    let before = copy(TestWindow::of(3).line("elect s1; elect s2").line("be s3"));
    questions.push(Case { question: copy(copy(&before).line("deliver s1->s3 vote")), before });

    let mut cases = Vec::new();
    for (index, case) in questions.iter().enumerate() {
        for turn in 0..size_count {
            let [before, question] = [&case.before, &case.question].map(|window| {
                let mut window = copy(window);
                window.size = SIZES[(index + 3 * turn) % SIZES.len()];
                window.app.preferences.in_browser = (index / SIZES.len() + turn).is_multiple_of(2);
                window.layout();
                window.app.now += 5_000_000;
                window
            });
            cases.push(Case { before, question });
        }
    }
    cases
}

/// What has become of a question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Outcome {
    Open,
    Skipped,
    Answered(usize),
}

impl Case {
    fn outcome(&self, window: &TestWindow) -> Outcome {
        let simulation = &window.app.simulation;
        let (answer, is_over) = if is_asked_as_server(&self.question) {
            let count = |it: &TestWindow| {
                it.app.ui.role_play.played().map(|played| played.role_play().count())
            };
            let played =
                window.app.ui.role_play.played().filter(|_| count(window) == count(&self.question));
            (
                played.and_then(|it| it.role_play().answer()),
                played.is_some_and(|it| matches!(it.stage(), RolePlayStage::Told { .. })),
            )
        } else {
            let Some(Page::Question(index)) = self.question.app.simulation.page() else {
                unreachable!()
            };
            (
                simulation.quiz().guess_at(index),
                simulation.play().is_some_and(|(_, position)| position > index + 1),
            )
        };
        answer.map_or(if is_over { Outcome::Skipped } else { Outcome::Open }, Outcome::Answered)
    }
}

/// Clicks a cell of the frame that was laid out last.
fn tap(window: &mut TestWindow, (column, row): (u16, u16), milliseconds_later: u64) {
    window.app.now += milliseconds_later * 1000;
    window.app.update(&Input::Click { column, row });
    window.finish_work();
}

/// The lines of the reading column below its heading, each with its row and the answer that it belongs to.
fn reading_lines(
    window: &mut TestWindow,
    mut answer: Option<usize>,
) -> Vec<(u16, String, Option<usize>)> {
    let (area, frame) = (window.layout().reading_area.expect("there is a text"), window.frame());
    let line = |row| {
        let text: String = (area.x + 3..area.right()).map(|x| frame[(x, row)].symbol()).collect();
        let letter =
            ANSWER_LETTERS.iter().position(|letter| text.starts_with(&format!(" {letter} ")));
        let continues = text.starts_with("    ") && !text.trim().is_empty();
        answer = letter.or(answer.filter(|_| continues));
        (row, text, answer)
    };
    (area.y + 1..area.bottom()).map(line).collect()
}

#[test]
fn no_click_on_any_cell_answers_or_skips() {
    for case in cases(short_or_long(20, 1), 1) {
        let mut question = copy(&case.question);
        let shown = question.shown();
        let (width, height) = question.size;
        for cell in (0..height).flat_map(|row| (0..width).map(move |column| (column, row))) {
            let mut window = copy(&question);
            tap(&mut window, cell, 0);
            assert_eq!(case.outcome(&window), Outcome::Open, "at {cell:?}:\n{shown}");
        }
    }
}

#[test]
fn two_clicks_on_a_row_submit_the_answer_that_is_shown_there_and_every_answer_can_be_reached() {
    for case in cases(short_or_long(8, 1), short_or_long(2, 5)) {
        let mut question = copy(&case.question);
        let column = question.layout().reading_area.expect("there is a text").x + 8;
        let pane = if is_asked_as_server(&question) { Pane::RolePlay } else { Pane::Text };
        let mut reached = BTreeSet::new();
        // The answer whose last visible line was right above `Down more`.
        let mut continued = None;
        for _ in 0..100 {
            let (lines, shown) = (reading_lines(&mut question, continued), question.shown());
            for row in 0..question.size.1 - 1 {
                let mut window = copy(&question);
                tap(&mut window, (column, row), 1000);
                for interval in QUICK_INTERVALS.into_iter().chain([400]) {
                    window.layout();
                    tap(&mut window, (column, row), interval);
                    assert_eq!(case.outcome(&window), Outcome::Open, "row {row}:\n{shown}");
                }
                tap(&mut window, (column, row), 1000);
                let answer = lines.iter().find(|line| line.0 == row).and_then(|line| line.2);
                assert_eq!(
                    case.outcome(&window),
                    answer.map_or(Outcome::Open, Outcome::Answered),
                    "row {row}:\n{shown}"
                );
                reached.extend(answer);
            }
            let Some((row, ..)) = lines.last().filter(|line| line.1.starts_with("Down more"))
            else {
                break;
            };
            let top_before = question.app.ui.pane_scroll(pane).top;
            tap(&mut question, (column, *row), 1000);
            let top = question.app.ui.pane_scroll(pane).top;
            assert!(
                (1..lines.len()).contains(&(top - top_before)),
                "{top_before} to {top}:\n{shown}"
            );
            continued = lines[top - top_before - 1].2;
        }
        assert_eq!(Some(reached.len()), question.app.view().open_choices(), "{}", question.shown());
    }
}

#[test]
fn the_second_tap_of_a_double_tap_in_the_footer_never_scores() {
    for (index, case) in cases(short_or_long(20, 4), short_or_long(1, 2)).iter().enumerate() {
        let mut starts = vec![copy(&case.before)];
        for keys in ["", "Down", "?", "Down ?", "Down :", "Esc", "Down Esc"] {
            starts.push(copy(copy(&case.question).keys(keys)));
        }
        for mut start in starts {
            let shown = start.shown();
            let (width, height) = start.size;
            for column in (0..width.min(100)).step_by(short_or_long(2, 1)) {
                let mut window = copy(&start);
                tap(&mut window, (column, height - 1), 1000);
                let first = case.outcome(&window);
                let is_confirmed = column < 16 && shown.contains("Enter  confirm");
                assert!(
                    is_confirmed || !matches!(first, Outcome::Answered(_)),
                    "column {column}:\n{shown}"
                );
                window.layout();
                let turn = index + usize::from(column);
                let slipped = (column + [0, 1, 2][turn / 3 % 3]).min(width - 1);
                let interval = TAP_INTERVALS[turn % TAP_INTERVALS.len()];
                let confirms_skip = interval > 1000 && window.status_line().contains("click again");
                tap(&mut window, (slipped, height - 1), interval);
                let second = case.outcome(&window);
                assert!(
                    first != Outcome::Open
                        || second == first
                        || (confirms_skip && second == Outcome::Skipped),
                    "columns {column} and {slipped}:\n{shown}\n{}",
                    window.shown()
                );
            }
        }
    }
}

fn practice_question(width: u16, height: u16) -> Case {
    let mut window = TestWindow::of(3).sized(width, height);
    questions_of(copy(window.line("practice 41"))).remove(0)
}

#[test]
fn any_number_of_taps_on_down_more_or_on_next_leaves_the_question_open() {
    let case = practice_question(93, 16);
    for interval in TAP_INTERVALS {
        for (start, words) in [(&case.question, "Down more"), (&case.before, "n  next")] {
            let mut window = copy(start);
            let cell = window.position_of(words);
            for _ in 0..10 {
                tap(&mut window, cell, interval);
                window.layout();
                assert_eq!(case.outcome(&window), Outcome::Open, "{}", window.shown());
            }
        }
    }
}

#[test]
fn the_wheel_scrolls_a_question_line_by_line_and_deselects_an_answer_that_leaves_the_view() {
    let case = practice_question(93, 16);
    let mut window = copy(&case.question);
    let (column, row) = window.position_of("Down more");
    for _ in 0..5 {
        window.send(&Input::Wheel { up: false, column, row });
    }
    window.misses("Down more").click_on(&format!("{MARK}  D ")).sees("Enter  confirm");
    assert_eq!(case.outcome(copy(&window).click_on("Enter  confirm")), Outcome::Answered(3));
    for _ in 0..5 {
        window.send(&Input::Wheel { up: true, column, row });
    }
    window.sees("Down more").misses("confirm ");
}

#[test]
fn after_an_answer_the_footer_still_has_the_key_that_goes_on() {
    for case in cases(short_or_long(8, 1), 2).iter().filter(|it| it.question.is_at_question()) {
        let mut window = copy(&case.question);
        window.keys("a").sees("your answer is A");
        let footer = window.shown().lines().last().expect("there is a footer").to_owned();
        let key = footer.split_whitespace().next().expect("it has a key");
        assert!(key == "n" || window.app.simulation.page().is_some_and(Page::waits), "{footer}");
        if key == "n" {
            let row = window.size.1 - 1;
            let mut pressed = copy(&window);
            tap(&mut window, (2, row), 1000);
            assert_eq!(window.shown(), pressed.keys("n").shown());
        }
    }
}

/// Taps a cell five times, too quickly for any but the first to be a decision.
fn tap_quickly(window: &mut TestWindow, cell: (u16, u16), interval: u64) {
    for pause in [1000, interval, interval, interval, interval] {
        tap(window, cell, pause);
        window.layout();
    }
}

#[test]
fn a_click_on_skip_must_be_confirmed_after_a_pause() {
    for (index, case) in cases(short_or_long(20, 4), 2).iter().enumerate() {
        let mut window = copy(&case.question);
        if !window.shown().contains("n skip") {
            continue;
        }
        let cell = window.position_of("n skip");
        tap_quickly(&mut window, cell, QUICK_INTERVALS[index % QUICK_INTERVALS.len()]);
        assert_eq!(case.outcome(window.sees("click again to skip")), Outcome::Open);
        tap(&mut window, cell, 1000);
        assert_eq!(case.outcome(&window), Outcome::Skipped, "{}", window.shown());
    }
}

#[test]
fn a_quick_click_on_confirm_does_not_submit_the_answer_that_was_just_selected() {
    let case = practice_question(120, 40);
    for interval in QUICK_INTERVALS {
        let mut window = copy(&case.question);
        let confirm = window.click_on(&format!("{MARK}  B  ")).position_of("confirm");
        tap(&mut window, confirm, interval);
        assert_eq!(case.outcome(&window), Outcome::Open);
        tap(&mut window, confirm, 1000);
        assert_eq!(case.outcome(&window), Outcome::Answered(1));
    }
}

#[test]
fn quick_clicks_neither_give_up_a_task_nor_use_more_than_one_hint() {
    let mut task = TestWindow::shipped("lessons/first-election").sized(200, 50);
    task.press_until("PgDn", |it| matches!(it.app.simulation.page(), Some(Page::Task(_))));
    for (interval, in_browser) in QUICK_INTERVALS.into_iter().zip([false, true, true]) {
        task.app.preferences.in_browser = in_browser;
        let mut window = copy(&task);
        let show = window.position_of("show me");
        tap_quickly(&mut window, show, interval);
        assert_eq!(window.app.simulation.page(), task.app.simulation.page());
        tap(&mut window, show, 1000);
        assert_ne!(window.app.simulation.page(), task.app.simulation.page());

        let mut window = copy(&task);
        let hint = window.position_of("hint  ");
        tap_quickly(&mut window, hint, interval);
        assert_eq!(window.shown(), copy(&task).keys("?").shown());
    }
}

#[test]
fn quick_clicks_on_next_turn_pages_but_do_not_leave_the_last_one() {
    let mut window = TestWindow::playing("note \"one\"\nnote \"two\"\nnote \"three\"");
    let next = window.position_of("n  next");
    tap_quickly(&mut window, next, 150);
    window.sees("three");

    let mut window = TestWindow::of(3);
    window.app.preferences.in_browser = true;
    window.line("practice 41").press_until("PgDn", |it| it.shown().contains("15 of 16"));
    let next = window.position_of("n  next");
    tap_quickly(&mut window, next, 400);
    window.sees("Practice 41").sees("16 of 16");
}
