//! Lessons and challenges from a student's side: right and wrong guesses, hints, model solutions, hand-ins and going
//! back, and how questions, tasks and alarms interact.

use crate::structure::texts::Phrase;
use crate::support::lectures::lectures;
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::lessons::{assert_reads, at_task, first_task, reading_text};
use granary::cluster::NodeView;
use granary::play::lesson::task;
use granary::play::parse_play;
use granary::play::pointing::without_pointing;
use granary::play::print::statement_text;
use granary::play::statement::{ANSWER_LETTERS, Instruction, Question, Statement};
use granary::rng::{Purpose, SeededRng};
use granary::session::course::grading::{Exercise, Judgement};
use granary::session::course::progress::CourseProgress;
use granary::session::saved::hand_in::best_hand_in;
use granary::session::{CHALLENGES, LESSONS, Page, ShippedPlay, TaskState, all_shipped};
use granary::tui::features::saving;
use granary::tui::screen::screen_reader::screen_reader_text;
use granary::tui::state::{LoopRequest, Pane};
use granary::tui::toolkit::input::{Key, KeyCode};

/// A page of the play, and the trace hash at that page.
type PageState = (Page, u64);

fn page_state(window: &TestWindow) -> PageState {
    let page = window.app.simulation.page().expect("there is something to read");
    (page, window.view().trace_hash().0)
}

/// The right answer, or else the wrong answer with the given number.
fn choice(question: &Question, wrong: Option<usize>) -> usize {
    let Some(number) = wrong else { return question.right };
    let wrong: Vec<_> = (0..question.choices.len()).filter(|at| *at != question.right).collect();
    wrong[number % wrong.len()]
}

/// Goes through a whole play with these guesses, checking that every text is shown in full. Returns the pages in order.
fn go_through(play: &ShippedPlay, wrong: Option<usize>) -> (TestWindow, Vec<PageState>) {
    let mut window = TestWindow::shipped(play.name);
    let statements = play.play().expect("it is a play").statements;
    let mut pages = Vec::new();
    for _ in 0..=statements.len() * 2 {
        let Some(page) = window.app.simulation.page() else { break };
        let page_told = page_state(&window);
        assert_ne!(pages.last(), Some(&page_told), "{}: PgDn does nothing", play.name);
        pages.push(page_told);
        let texts = window.app.simulation.pages().counts().expect("it has texts");
        if page != Page::Introduction {
            window.sees(&format!("{} of {}", texts.told, texts.all));
        }
        let why = window.layout().place(Pane::Now).map_or(4, |place| place.area.height);
        assert!(why >= 3, "{}: Now has {why} lines:\n{}", play.name, window.shown());
        let key = match page {
            Page::Question(place) => answer(&mut window, &statements[place].what, wrong),
            Page::Task(place) => {
                work_on_task(&mut window, place);
                // The solution takes two presses.
                "PgDn PgDn".to_owned()
            }
            Page::Reply(_) => {
                assert_reads(&mut window, "✗ You guessed");
                "PgDn".to_owned()
            }
            Page::Text(place) => {
                let words = statements[place].what.words().expect("it is a text").clone();
                assert_reads(&mut window, &without_pointing(&words));
                "PgDn".to_owned()
            }
            Page::Introduction => "PgDn".to_owned(),
            page => panic!("{}: {page:?}", play.name),
        };
        window.keys(&key);
        window.press_until("PgDn", |it| {
            !it.app.ui.alarm.is_open() && it.app.ui.top_pane() != Some(Pane::RolePlay)
        });
        let is_failed = window.status_line().starts_with("expect");
        assert!(!is_failed, "{}: {}", play.name, window.status_line());
        if window.status_line().contains("the end of th") {
            break;
        }
    }
    (window, pages)
}

fn answer(window: &mut TestWindow, what: &Instruction, wrong: Option<usize>) -> String {
    let Instruction::Ask(question) = what else { panic!("this is a question") };
    assert_reads(window, &without_pointing(&question.text));
    for (number, choice) in question.choices.iter().enumerate() {
        assert_reads(window, &format!("{} {}", ANSWER_LETTERS[number], choice.text));
    }
    for secret in ["─ Time ─", "newest last", "┈◇", "▯"] {
        window.misses(secret);
    }
    ANSWER_LETTERS[choice(question, wrong)].to_string()
}

fn work_on_task(window: &mut TestWindow, place: usize) {
    let (open, _) = window.app.simulation.play().expect("a play is open");
    let statements = open.play.statements.clone();
    let task = task(&statements, place).expect("it is a task");
    assert_reads(window, &without_pointing(&task.text.words));
    for (number, hint) in task.hints.iter().enumerate() {
        window.keys("?");
        assert_reads(window, &format!("Hint {} of {}: {hint}", number + 1, task.hints.len()));
        assert_reads(window, &without_pointing(&task.text.words));
    }
    window.keys("?").sees("type to search").keys("Esc");
}

#[test]
fn every_lesson_and_challenge_can_be_read_to_its_end_and_back() {
    for play in LESSONS.iter().chain(CHALLENGES).chain(lectures()) {
        let (mut window, pages) = go_through(play, None);
        // A challenge ends with its task, so no page follows it.
        let is_on_last = window.app.simulation.page() == pages.last().map(|(page, _)| *page);
        let last = pages.len() - usize::from(is_on_last);
        for before in pages[..last].iter().rev() {
            window.keys("PgUp");
            assert_eq!(page_state(&window), *before, "{}", play.name);
        }
        window.keys("PgUp");
        assert_eq!(window.status_line(), "this is the first page", "{}", play.name);
    }
}

/// Each page is drawn twice, open and closed, and must show the same entries and as many commands.
#[test]
fn the_tags_of_shipped_texts_fit_in_the_rows_and_push_no_entry_out() {
    for play in all_shipped().filter(|play| !Phrase::all_in(play.text).is_empty()) {
        let mut window = TestWindow::playing(play.text);
        let mut texts_that_point = 0;
        for _ in 0..play.text.lines().count() {
            if let Some(Page::Text(place) | Page::Question(place) | Page::Task(place)) =
                window.app.simulation.page()
                && window.app.ui.top_pane() == Some(Pane::Text)
            {
                let text = window
                    .app
                    .simulation
                    .narrator()
                    .text_at(place)
                    .expect("it is a text")
                    .to_owned();
                let spoken = screen_reader_text(&window.app.view());
                assert!(spoken.contains(&*without_pointing(&text)), "{}: {spoken}", play.name);
                assert!(Phrase::all_in(&window.reading_column()).is_empty(), "{}", window.shown());
                let phrases = Phrase::all_in(&text);
                texts_that_point += usize::from(!phrases.is_empty());
                let mut plain = TestWindow { app: window.app.clone(), size: window.size };
                plain.app.ui.lesson.set_closed(true);
                plain.app.ui.show_stores(window.layout().place(Pane::Store).is_some());
                plain.app.ui.selection = window.app.ui.selection;
                assert_only_tags_are_added(&mut window, &mut plain, &phrases);
            }
            window.keys("PgDn");
            if window.status_line().contains("the end of th") {
                break;
            }
        }
        assert!(texts_that_point > 0, "{}", play.name);
    }
}

fn assert_only_tags_are_added(window: &mut TestWindow, plain: &mut TestWindow, phrases: &[Phrase]) {
    for phrase in phrases.iter().filter(|phrase| !phrase.tag.is_empty()) {
        let first = phrase.servers.iter().min().expect("it names a server");
        window.sees_remark(first.0, phrase.tag);
    }
    let entries = |window: &mut TestWindow| {
        let entries = window.rows().entries;
        // If not all commands fit, those that a text points at come first.
        let command_count = entries.iter().filter(|it| !["", "no-op"].contains(&&*it.text)).count();
        (entries.into_iter().map(|it| (it.server, it.indexes)).collect::<Vec<_>>(), command_count)
    };
    assert_eq!(entries(window), entries(plain), "\n{}", window.shown());
}

#[test]
fn each_wrong_answer_gets_its_reply_and_the_lesson_continues() {
    for lesson in LESSONS {
        let statements = lesson.play().expect("it is a play").statements;
        let questions = statements.iter().filter_map(|statement| match &statement.what {
            Instruction::Ask(question) => Some(question),
            _ => None,
        });
        let wrong = questions.clone().map(|question| question.choices.len() - 1).max().unwrap_or(0);
        for number in 0..wrong {
            let (_, pages) = go_through(lesson, Some(number));
            let replies = pages.iter().filter(|(page, _)| matches!(page, Page::Reply(_))).count();
            assert_eq!(replies, questions.clone().count(), "{}: {number}", lesson.name);
        }
    }
}

const QUESTION: &str = "title \"A question\"
cluster 3
set election off
elect s1
note \"one\"
ask \"Who leads next?\" | \"s3\" \"It has not asked.\" | *\"s1\"
flush
note \"between\"
answer \"It was s1.\"
expect event leader s1
submit set x 1
note kv \"three\"
";

#[test]
fn while_a_question_is_open_nothing_shows_the_answer() {
    for size in [(80, 24), (60, 20), (120, 40), (200, 60)] {
        let mut window = TestWindow::playing(QUESTION).sized(size.0, size.1);
        window.keys("PgDn").sees_remark(1, "1 vote").keys("PgDn").sees_remark(1, "1 vote");
        window.misses("of 3").misses("needs").misses("because").misses("┈◇");
        for key in ["w", "Enter", "["] {
            window.keys(key);
            assert!(
                window.status_line().starts_with("answer first"),
                "{key}: {}",
                window.status_line()
            );
        }
        window
            .line("why s1")
            .sees("answer the question first")
            .keys("Esc Esc Esc")
            .misses("because");
        // A dismissed question frees the keys for the cluster, and PgDn brings it back.
        window.misses("Who leads next?").keys("3 x").assert_status(3, "down 0").keys("u");
        window.sees("Who leads next?").keys("Esc Esc").misses("Who leads next?");
        window.keys("PgDn").sees("Who leads next?").misses("because");
        for letter in ["C", "d"] {
            let said = format!("there is no answer {}: press A to B", letter.to_uppercase());
            assert_eq!(window.keys(letter).status_line(), said);
        }
        window
            .keys("3")
            .sees("Who leads next?")
            .assert_selected(3)
            .keys("b")
            .sees("between")
            .keys("PgDn")
            .sees("✓ It was s1.");
    }
}

#[test]
fn a_wrong_guess_gets_its_reply_first_and_why_shows_the_deciding_event() {
    let mut window = TestWindow::playing(QUESTION);
    window.keys("PgDn PgDn a PgDn").sees("✗ You guessed \"s3\".").sees("It has not asked.");
    window
        .sees_marked("s1 becomes leader of term 1 with the votes of s1 and s2")
        .misses("It was s1.");
    window.keys("PgDn").sees("It was s1.").misses("✓ It").misses("✗ You");
    window.keys("PgUp").sees("between").keys("PgUp").sees("Who leads next?").keys("PgDn PgDn");
    // The old guess stays until a new one is made.
    window.sees("✗ You guessed").keys("PgUp PgUp B PgDn").sees("✓ It was s1.");
    window.keys("PgDn").sees("three").sees(" Store ").misses_marked("s1 becomes leader");
}

#[test]
fn a_quickly_repeated_key_skips_no_question_or_task() {
    let mut window = TestWindow::playing(QUESTION);
    window.keys("PgDn").hold("PgDn", 2, 300).sees("Who leads next?");
    assert_eq!(
        window.status_line(),
        "a question: press the letter of your answer, or n again to skip it"
    );
    // Holding the key down never skips it.
    window.hold("PgDn", 100, 40).sees("Who leads next?").keys("PgDn").sees("between");

    let mut window = TestWindow::playing(TASK);
    window.keys("PgDn").hold("PgDn", 2, 300).sees("Make s2 lead.").sees("Not yet: ");
    assert_eq!(window.status_line(), "your turn: press n again to see how it is done");
    window.keys("PgDn").sees("s2 leads.");
    assert_reads(&mut window, "One way to do it: press 2 then t (elect s2) space (wait) s2 leads.");
}

#[test]
fn a_shown_solution_is_not_replayed_as_the_students_own() {
    let mut window = TestWindow::playing(TASK);
    window.keys("PgDn PgDn").sees("Make s2 lead.").keys("PgDn PgDn").sees("s2 leads.");
    // The same first step, and then only the clock.
    window.keys("PgUp").sees("Make s2 lead.").keys("2 t").sees("Not yet: ");
    window.keys("s").sees("Not yet: ").misses("Done");
}

#[test]
fn pressing_page_down_again_at_the_end_opens_the_next_lesson() {
    let mut window = TestWindow::shipped("lessons/first-election").sized(80, 24);
    let texts = window.app.simulation.pages().counts().expect("it has texts").all;
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().counts().expect("it has texts").told >= texts
    });
    // Statements may follow the last text.
    window.keys("PgDn");
    assert!(
        window.status_line().starts_with("the end of this lesson: "),
        "{}",
        window.status_line()
    );
    window.hold("PgDn", 50, 40);
    let said = window.status_line();
    assert!(said.starts_with("the end of this lesson: n opens the next one, "), "{said}");
    // Two presses 400 ms apart do not count as a held key.
    window.hold("PgDn", 2, 400);
    window.sees("3 Two of five");
}

#[test]
fn the_text_stays_in_place_while_the_play_advances() {
    for size in [(80, 24), (120, 40), (180, 50)] {
        let mut window = TestWindow::shipped("lessons/first-election").sized(size.0, size.1);
        window.keys("PgDn PgDn");
        // To a text, to a question, and to the first text with another pane below it.
        for (number, key) in [(3, "b"), (5, "PgDn"), (14, "PgDn")] {
            window.press_until("PgDn", |it| {
                it.app.simulation.pages().counts().expect("it has texts").told >= number
            });
            let before = window.layout();
            window.press_and_step(key, 3).sees(&format!("{number} of 19"));
            assert!(window.app.simulation.narrator().is_playing(), "{number}");
            let on_way = window.layout();
            window.finish_work();
            let after = window.layout();
            assert_eq!(on_way, after, "{number} at {size:?}");
            let top = |layout: &granary::tui::state::layout::Layout| {
                layout.reading_area.map(|area| (area.x, area.y, area.width))
            };
            assert_eq!(top(&before), top(&after), "{number} at {size:?}");
        }
    }
}

#[test]
fn an_alarm_that_the_play_expects_and_explains_needs_no_key() {
    let expected = "title \"Two leaders\"\ncluster 3\nset election off\nset noop off\nnote \"one\"\n\
        break one-vote-per-term\nelect s1 s2\nflush\nnote \"two\"\n\
        expect violation election-safety\nexpect violation vote-once\n";
    let mut window = TestWindow::playing(expected);
    window.keys("PgDn PgDn").sees_marked("two").sees("VIOLATED election-safety");
    assert_eq!(window.app.simulation.violations()[0].invariant.row().word, "vote-once");
    // The alarm opens if no text follows it, or if the play does not expect it.
    let at_end = expected.replace("note \"two\"\n", "");
    TestWindow::playing(&at_end).keys("PgDn PgDn").sees("All votes that a server casts");
    let surprise = expected.replace("expect violation vote-once\n", "");
    TestWindow::playing(&surprise).keys("PgDn PgDn").sees("All votes that a server casts");
}

#[test]
fn a_text_longer_than_its_area_scrolls() {
    for lesson in LESSONS {
        let mut window = TestWindow::shipped(lesson.name).sized(60, 20);
        let statements = lesson.play().expect("it is a play").statements;
        let mut guard = LoopGuard::new("the end of the play");
        while !window.status_line().contains("the end of th") {
            guard.count();
            let page = window.app.simulation.page().expect("there is something to read");
            if let Page::Text(place) | Page::Question(place) | Page::Task(place) = page {
                let what = &statements[place].what;
                let last = match what {
                    Instruction::Ask(question) => question.choices.last().map(|last| &last.text),
                    _ => what.words(),
                };
                let last = without_pointing(last.expect("it has words"));
                let last = last.split(' ').next_back().unwrap_or_default();
                let mut all = reading_text(&mut window);
                let mut guard = LoopGuard::new("the last page");
                while reading_text(&mut window).ends_with("Down more") {
                    guard.count();
                    all += &reading_text(window.keys("Down"));
                }
                assert!(all.contains(last), "{last}: {all}");
            }
            window.keys("PgDn");
        }
    }
}

const TASK: &str = "title \"A task\"
cluster 3
set election off
elect s1
flush
note \"one\"
goal leader s2 \"Make s2 lead.\"
allow elect deliver flush crash 1
hint \"Key t.\"
solve: elect s2
solve: flush
note \"s2 leads.\"
expect leader s2 and s1 role=follower
";

#[test]
fn a_task_says_what_is_missing_allows_what_it_names_and_counts_the_actions() {
    let mut window = TestWindow::playing(TASK);
    window
        .keys("PgDn PgDn")
        .sees("Make s2 lead.")
        .sees("Not yet: ")
        .sees(" ?  hint")
        .misses("i isolate");
    window.keys("?").sees("Hint 1 of 1: Key t.").keys("i");
    let keys = "t elect, < deliver, x crash";
    assert_eq!(window.status_line(), format!("only this is allowed here: {keys}"));
    window.line("partition s1 | s2 s3").sees("only this is allowed here").keys("Esc");
    window.keys("3 x").sees("Make s2 lead.").sees("Not yet: ").keys("1 x");
    assert_eq!(window.status_line(), "x crash is allowed only once here");
    window.keys("2 t").line("flush").sees("Done, in 3 actions. 2 are enough.");
    window.keys("u u").sees("Not yet: ").keys("R").sees("back at the task, B shows");
    window.keys("2 t").line("flush").sees("Done, in 2 actions.").misses("enough.");
    window.keys("s s s").sees("Done, in 2 actions.").keys("PgUp").sees("one");
}

#[test]
fn after_an_alternative_solution_the_lesson_continues_from_its_own() {
    let mut window = TestWindow::playing(&TASK.replace("s1 role=follower", "s3 role=follower"));
    window
        .keys("PgDn PgDn 3 x 2 t")
        .line("flush")
        .sees("Done, in 3")
        .keys("PgDn")
        .sees("s2 leads.");
    assert_reads(
        &mut window,
        "Your way works too. This page shows the story's own solution, not your cluster.",
    );
    assert_eq!(window.status_line(), "B lists the branches: your own path is there");
    assert!(window.view().nodes().all(NodeView::is_up));
    window.keys("PgUp").sees("Make s2 lead.").sees("Not yet: ");
}

#[test]
fn two_writes_in_one_line_count_as_the_lessons_own_solution() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.keys("c x=1 y=2 Enter s s s s s s").sees("Done, in 1 action.").keys("PgDn");
    window.misses("Your way works too");
}

#[test]
fn a_claim_that_a_task_is_impossible_is_confirmed_or_refuted() {
    let mut window = TestWindow::playing(TASK);
    window.keys("PgDn PgDn 0").sees("It can be done in 2 actions. Try again?");
    window.keys("t").misses("Try again?").sees("Not yet: ");
    let impossible = "title \"Two\"\ncluster 3\nset election off\nset noop off\n\
        note \"one\"\n\
        goal violation election-safety \"Make two servers lead the same term.\"\n\
        allow elect deliver flush\n\
        solve: break one-vote-per-term\nsolve: elect s1 s2\nsolve: deliver s1->s3 vote\n\
        solve: deliver s2->s3 vote\nsolve: deliver s3->s1 vote-reply\nsolve: deliver s3->s2 vote-reply\n\
        note \"two\"\nexpect violation vote-once\n";
    let mut window = TestWindow::playing(impossible);
    window.keys("PgDn PgDn").line("break one-vote-per-term").sees("only this is allowed here");
    window.keys("Esc 0");
    assert_reads(&mut window, "Right: no path of up to");
    assert_reads(
        &mut window,
        "A search is not a proof; §5.2 gives one. Now break one-vote-per-term (key !) and try again: it then takes 5 actions.",
    );
    window.line("break one-vote-per-term");
    assert!(!window.view().rules().is_on(granary::node::RuleName::OneVotePerTerm));
    // An alarm covers the text until it is closed.
    window.line("elect s1 s2; deliver s1->s3 vote; deliver s2->s3 vote").sees("vote-once");
    window.keys("Enter").line("deliver s3->s1 vote-reply; deliver s3->s2 vote-reply");
    window.press_until("Enter", |it| !it.app.ui.alarm.is_open());
    window.sees("Done, in 6 actions.").keys("PgDn");
    window.sees_marked("two");
}

#[test]
fn back_in_a_play_restores_the_cluster_its_rules_and_its_invariants() {
    let text = "title \"Back\"\ncluster 3\nset election off\nset pipeline off\nnote \"one\"\nmark begin\n\
        break one-vote-per-term\nelect s1 s2\nflush\nnote \"two\"\nback begin\nnote \"three\"\nelect s3\nflush\nnote \"four\"\n";
    let mut window = TestWindow::playing(text);
    window.keys("PgDn PgDn").sees("vote-once").misses_marked("two").keys("PgDn");
    window.press_until("PgDn", |it| !it.app.ui.alarm.is_open());
    window.sees_marked("two").sees("VIOLATED election-safety");
    assert_eq!(window.app.simulation.violations()[0].invariant.row().word, "vote-once");
    let two = window.view().trace_hash();
    window
        .keys("PgDn")
        .sees_marked("three")
        .misses("VIOLATED")
        .misses("vote-once")
        .misses("rule off");
    window.keys("PgDn").sees_marked("four").assert_status(3, "LEADER 1");
    window.keys("PgUp").sees_marked("three").keys("PgUp").sees_marked("two");
    assert_eq!(window.view().trace_hash(), two);
    window
        .keys("PgUp")
        .sees_marked("one")
        .keys("PgDn")
        .sees_marked("two")
        .keys("PgDn PgDn")
        .sees_marked("four");
}

#[test]
fn the_lesson_list_shows_progress_and_resumes_a_lesson() {
    let mut window = TestWindow::of(5);
    window.line("open lessons/first-election").keys("PgDn PgDn PgDn a PgDn PgDn").sees("5 of 19");
    let (name, read) = window.app.outbox.take_progress().expect("it is to be written down");
    assert_eq!((name, read.guesses[0]), ("lessons/first-election", Some(0)));
    let told = read.texts.told;
    window.line("open figure-8").keys("L g").sees(&format!("{told} of {}", read.texts.all));
    window.misses("Once more").keys("Esc");
    // A day later.
    window.app.preferences.course.is_old = true;
    window
        .keys("L g Down Down Down")
        .sees("Once more")
        .sees("Which server will be the first")
        .keys("Enter");
    window.sees("2 First election").sees("s5, whose timer shows 3").keys("b");
    window
        .keys("L")
        .misses("Once more")
        .sees_marked("2 First election")
        .keys("Enter")
        .sees("resumed at ");
    let number = window.app.simulation.pages().counts().expect("it has texts").told;
    let mut guard = LoopGuard::new("the restart");
    while !window.keys("R").status_line().contains("started again") {
        guard.count();
        window.sees("back at the ");
    }
    window.keys("PgDn PgDn PgDn").sees("3 of 19");
    assert!(number >= 3);
}

#[test]
fn a_lesson_that_has_gained_texts_resumes_at_the_text_where_it_was_left() {
    let mut window = TestWindow::of(5);
    window.app.preferences.course.progress = CourseProgress::read("first-election 11/16\n");
    window.keys("L 2").sees("14 of 19").keys("Enter").sees("resumed at 14 of 19");
    assert_reads(&mut window, "Every 3 ticks, s5 sends a heartbeat");
}

#[test]
fn a_wrong_guess_from_an_earlier_session_gets_its_reply_after_resuming() {
    let mut window = TestWindow::of(5);
    // The first question of this lesson is answered only some texts later.
    window.line("open lessons/log-conflict-repair");
    let mut guard = LoopGuard::new("the text");
    while window.app.simulation.pages().counts().expect("it has texts").told < 10 {
        guard.count();
        let is_question = matches!(window.app.simulation.page(), Some(Page::Question(_)));
        window.keys(if is_question { "a" } else { "PgDn" });
    }
    window.line("open figure-8").keys("L / conflict Enter Enter");
    window.sees("resumed at 10 of ");
    window.press_until("PgDn", |it| matches!(it.app.simulation.page(), Some(Page::Reply(_))));
    assert_reads(
        &mut window,
        "How many times will s2 go back? ✗ You guessed \"Never: a heartbeat is not checked\".",
    );
}

#[test]
fn a_challenge_counts_as_solved_only_when_the_student_solves_it() {
    let mut window = TestWindow::of(5);
    window.line("open challenges/two-leaders").keys("PgDn").sees("1 of 2");
    window.keys("L").sees("not solved").misses("✓ read").keys("Esc");
    window.line("open challenges/two-leaders").keys("PgDn").sees("Not yet: ");
    window.line("isolate leader").line("until leaders >= 2").sees("Done, in 1 action.");
    window.keys("s").sees(" n  next");
    window.keys("L").sees("✓ solved");
}

#[test]
fn back_at_the_prompt_accepts_the_runs_marks() {
    let mut window = TestWindow::of(3);
    window.line("mark here").line("elect s1; flush").assert_status(1, "LEADER 1").line("back here");
    window.assert_status(1, "follower 0").line("back there").sees("there is no moment there");
}

#[test]
fn r_goes_back_to_the_last_question_or_task_before_a_lesson_starts_over() {
    let text = format!(
        "{QUESTION}goal leader s2 \"Make s2 lead.\"\nsolve: elect s2\nsolve: flush\nnote \"end\"\n"
    );
    let mut window = TestWindow::playing(&text);
    window.press_until("PgDn", |it| it.is_at_end_of_play());
    window.sees_marked("end").keys("R").sees("Make s2 lead.").sees("Not yet: ");
    assert_eq!(window.status_line(), "back at the task; R again goes one further back");
    window.keys("3 t R").sees("Not yet: ");
    assert_eq!(
        window.status_line(),
        "back at the task, B shows what you tried; R again goes one further back"
    );
    window.keys("R").sees("Who leads next?");
    assert_eq!(window.status_line(), "back at the question; R again starts the lesson again");
    window.keys("R").sees("started again from the beginning");
}

#[test]
fn digits_select_a_lesson_and_the_list_opens_on_the_first_unfinished_one() {
    let mut window = TestWindow::of(5);
    window.keys("L").sees_marked("1 What a log is for").keys("3").sees_marked("3 Two");
    window.keys("1").sees_marked("1 What").keys("2").sees_marked("12 What is on the disk");
    window.keys("3").sees_marked("3 Two").keys("Up 1 0").sees_marked("10 Figure 7").keys("Enter");
    window
        .sees("Figure 7")
        .keys("L")
        .sees_marked("10 Figure 7")
        .keys("0")
        .sees("there is no lesson 0");
    // A later session.
    let read = "what-a-log-is-for 16/16\nfirst-election 3/16\n";
    let mut window = TestWindow::of(5);
    window.app.preferences.course.progress = CourseProgress::read(read);
    window.keys("L").sees_marked("2 First election");
}

/// An exercise as students get it, without a solution.
const EXERCISE: &str = include_str!("../../cli/exercises/higher-term.play");

#[test]
fn a_saved_hand_in_reaches_the_goal_when_it_is_graded() {
    let mut window = TestWindow::playing(EXERCISE);
    window.keys("PgDn PgDn").sees("Make s3 the leader").line("isolate s3; tick 40; heal; tick 30");
    window.sees("Done, in 2 actions.").keys("PgDn").sees("goal reached: W saves your hand-in");
    window.keys("W").sees("your name:").keys("Ada L.");
    let asked = window.press(Key::plain(KeyCode::Enter));
    let LoopRequest::Save { name, text, over: false } = asked else { panic!("{asked:?}") };
    assert_eq!(name, "ada-l.play");
    let exercise = parse_play(EXERCISE).expect("it is a play");
    let exercise = Exercise::of(exercise).expect("it has a goal");
    let grade = exercise.grade(&parse_play(&text).expect("it is a play too"));
    assert_eq!((grade.student.as_deref(), grade.outcome), (Some("Ada L."), Judgement::Reached(2)));
    saving::saved(&mut window.app, &name, Ok(()));
    window.sees("saved ada-l.play: goal reached, 2 actions");
    window.keys(": save Bob");
    let asked = window.press(Key::plain(KeyCode::Enter));
    let LoopRequest::Save { name, text, .. } = asked else { panic!("{asked:?}") };
    assert!(name == "bob.play" && text.contains("mark hand-in\n"), "{name}: {text}");
}

#[test]
fn without_a_solution_a_claim_of_impossible_is_only_recorded() {
    let mut window = TestWindow::playing(EXERCISE);
    window.keys("PgDn PgDn 0").sees("You say that it cannot be done.");
    let (text, _) = best_hand_in(&window.app.simulation, Some("Ada")).expect("there is a task");
    assert!(text.ends_with("mark hand-in\nmark impossible\n"), "{text}");
}

#[test]
fn a_solution_that_works_in_the_window_also_passes_as_a_hand_in() {
    for play in LESSONS.iter().chain(CHALLENGES) {
        let whole = play.play().expect("it is a play");
        let is_goal = |one: &Statement| matches!(one.what, Instruction::Goal(..));
        let goal = whole.statements.iter().position(is_goal).expect("there is a task");
        let task = task(&whole.statements, goal).expect("there is a task");
        if task.needs_break {
            continue;
        }
        let mut window = TestWindow::shipped(play.name);
        window.press_until("PgDn", |it| matches!(it.app.simulation.page(), Some(Page::Task(_))));
        for statement in &whole.statements[task.solution.clone()] {
            window.line(statement_text(statement).trim_start_matches("solve: "));
            window.press_until("PgDn", |it| !it.app.ui.alarm.is_open());
        }
        let (text, _) = best_hand_in(&window.app.simulation, Some("Ada")).expect("there is a task");
        let exercise = Exercise::of(whole.clone()).expect("it has a goal");
        let grade = exercise.grade(&parse_play(&text).expect("it is a play"));
        let is_reached = matches!(grade.outcome, Judgement::Reached(_));
        assert!(is_reached, "{}: {:?}\n{text}", play.name, grade.outcome);
    }
}

#[test]
fn a_task_that_can_no_longer_be_solved_says_why_and_how_to_restart() {
    let lost = [
        ("lessons/crashes", "crash s1; tick", "the client will never get an answer"),
        ("challenges/split-vote", "elect s1; tick", "has already voted for s1 in term 1"),
        (
            "challenges/unknown-but-done",
            "crash s2; crash s1",
            "s2 is down, and you cannot restart it",
        ),
        (
            "lessons/figure-7",
            "elect s1; settle; elect s1; settle",
            "no server that can still run has k11=t7",
        ),
    ];
    for (name, line, why) in lost {
        let mut window = first_task(name);
        window.sees("Not yet: ").line(line);
        for words in ["It can no longer be done", why, "R to begin again"] {
            assert_reads(&mut window, words);
        }
        window.keys("R").sees("Not yet: ").misses("any more");
    }
    let entry = "title \"An entry\"\ncluster 3\nelect s1\nsettle\nisolate s1\nsubmit s1 x=5\n\
        goal s2 kv.x=5 \"Save it.\"\nallow elect heal settle\nsolve: heal\nsolve: settle\n";
    let mut window = TestWindow::playing(entry);
    window.keys("PgDn").sees("Not yet: ").line("elect s2; settle").sees("Not yet: ");
    assert_reads(window.line("heal; settle"), "no server that can still run has x=5");
    window.keys("u u").sees("Not yet: ");
    let mut window = first_task("lessons/more-than-half-of-all");
    window.line("crash s2; crash s3").sees("Not yet: ").misses("You can only wait");
    assert_reads(window.line("crash s4"), "You can only wait now, or begin the task again (R).");
}

/// A random action that a student might try in a task.
fn any_step(rng: &mut SeededRng, nodes: u64) -> String {
    let mut pick = |most| rng.range(1..=most);
    let (one, other) = (pick(nodes), pick(nodes));
    match pick(14) {
        1 => format!("elect s{one}"),
        2 => format!("crash s{one}"),
        3 => format!("restart s{one}"),
        4 => format!("isolate s{one}"),
        5 => "heal".to_owned(),
        6 => format!("submit x={other}"),
        7 => format!("submit s{one} y={other}"),
        8 => format!("deliver s{one}->s{other}"),
        9 => "flush".to_owned(),
        10 => "settle".to_owned(),
        11 => format!("tick s{one} 20"),
        12 => "tick 20".to_owned(),
        _ => "tick".to_owned(),
    }
}

#[test]
fn a_task_reported_as_lost_is_never_solved_afterwards() {
    let (mut missed, mut tried) = (0, 0);
    for play in LESSONS.iter().chain(CHALLENGES) {
        let statements = play.play().expect("it is a play").statements;
        let tasks = (0..statements.len()).filter(|at| task(&statements, *at).is_some());
        for place in tasks {
            let begin = at_task(play.name, place);
            let nodes = begin.view().node_count() as u64;
            for seed in 0..8 {
                let mut rng = SeededRng::new(seed, Purpose::Faults, place as u64, 0);
                let (mut simulation, mut since) = (begin.app.simulation.clone(), None);
                for step in 0..60 {
                    let line = any_step(&mut rng, nodes);
                    let Ok(parsed) = simulation.parse(&line) else { continue };
                    let actions = parsed.iter().filter_map(|statement| statement.what.action());
                    if actions
                        .into_iter()
                        .any(|action| simulation.task_refusal(&[], action).is_some())
                    {
                        continue;
                    }
                    simulation.queue_all(parsed);
                    simulation.run_until_idle();
                    match simulation.attempt().and_then(|it| it.state()) {
                        Some(TaskState::Missed(why)) => _ = since.get_or_insert((step, why)),
                        Some(TaskState::Done { .. }) => {
                            assert_eq!(since, None, "{} {place}, seed {seed}", play.name);
                            break;
                        }
                        _ => {}
                    }
                }
                missed += usize::from(since.is_some());
                tried += 1;
            }
        }
    }
    assert!(missed > 20, "only {missed} of {tried} were missed");
}

#[test]
fn a_restarted_task_replays_nothing_from_the_earlier_attempt() {
    let mut window = first_task("lessons/what-a-log-is-for");
    window.line("submit y=2").line("tick 3").line("submit x=7").line("tick 9");
    window.keys("R").line("submit y=2").pass_ticks(20);
    for node in window.view().nodes() {
        let has = |key: &[u8], value: &[u8]| {
            node.store().get(key).is_some_and(|bound| *bound.value == *value)
        };
        assert!(has(b"y", b"2") && !has(b"x", b"7"), "{}", node.id());
    }
}
