//! Going through a play on any keyboard: `n`, `N` and `space`, and the arrows at a question.

use crate::support::lectures::lecture_names;
use crate::support::window::TestWindow;
use granary::session::saved::saving::saved_text;
use granary::session::{Page, Simulation, all_shipped};
use granary::tui::features::presenter;
use granary::tui::features::role_play::state::{PlayedServer, RolePlayStage};

const SIZES: [(u16, u16); 5] = [(40, 12), (60, 20), (80, 24), (120, 40), (190, 50)];

const LESSON: &str = "cluster 3\nset election off\nelect s1\nnote \"First text.\"\n\
    ask \"Who leads next, now that s1 has asked the other two servers for their votes?\" \
    | \"Nobody at all\" \"No.\" | *\"The one that asked\" | \"The last one\" \"No.\"\n\
    flush\nanswer \"It was s1.\"\n\
    goal leader s2 \"Your turn.\"\nsolve: elect s2\nsolve: flush\nnote \"Last text.\"\n";

fn page(window: &TestWindow) -> Option<Page> {
    window.app.simulation.page()
}

fn footer(window: &mut TestWindow) -> String {
    window.shown().lines().last().unwrap_or_default().to_owned()
}

/// The answer that was given to the lesson's question, from 0.
fn guess(window: &TestWindow) -> Option<usize> {
    window.app.simulation.quiz().guess_at(2)
}

fn saved_run() -> Simulation {
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; submit set x 1; settle");
    let text = saved_text(&window.app.simulation, "run").expect("it can be saved");
    let mut simulation = TestWindow::playing(&text).app.simulation;
    simulation.open_at(granary::session::At::StartWithStory);
    simulation
}

#[test]
fn n_and_capital_n_do_what_the_page_keys_do_and_no_screen_asks_for_those() {
    let plays = ["lessons/first-election", "lessons/be-a-server", "challenges/split-vote"];
    let openers = plays
        .into_iter()
        .chain(lecture_names())
        .map(|name| TestWindow::shipped(name).app.simulation);
    // Forward, back, a detour, closed texts, details, and the presenter view.
    let keys =
        "> > < > x s > > > Esc Esc > > < < V > > > V Tab Enter > > > > > > > > > > > > > > < > >";
    for simulation in openers.chain([saved_run()]) {
        let mut clicker = TestWindow::at(simulation.clone());
        let mut keyboard = TestWindow::at(simulation);
        clicker.finish_work();
        keyboard.finish_work();
        for key in keys.split(' ') {
            clicker.keys(&key.replace('>', "PgDn").replace('<', "PgUp"));
            keyboard.keys(&key.replace('>', "n").replace('<', "N"));
            assert_eq!(keyboard.shown(), clicker.shown(), "after {key}");
            keyboard.misses("PgDn").misses("PgUp");
        }
    }
}

#[test]
fn no_shipped_text_asks_for_a_page_key() {
    for play in all_shipped() {
        assert!(!play.text.contains("PgDn") && !play.text.contains("PgUp"), "{}", play.name);
    }
}

#[test]
fn the_key_bar_names_n_at_texts_questions_and_tasks() {
    for (width, height) in SIZES {
        let mut window = TestWindow::playing(LESSON).sized(width, height);
        assert!(footer(window.keys("n")).contains(" n  next  N back"), "{}", window.shown());
        assert!(footer(window.click_on("next  N back")).contains("n skip"), "{}", window.shown());
        assert!(footer(window.keys("n n")).contains("n show me"), "{}", window.shown());
    }
}

#[test]
fn n_goes_to_the_next_match_only_while_a_search_is_reported() {
    let mut window = TestWindow::shipped("figure-7");
    window.keys("n n n n");
    let text = page(&window);
    window.keys("/ s Enter").sees("n goes to the next match");
    let first_match = window.app.view().selected_event().map(|event| event.id);
    assert_ne!(window.keys("n").app.view().selected_event().map(|event| event.id), first_match);
    assert_eq!(page(window.keys("N n")), text);
    assert!(footer(window.keys("Esc")).contains(" n  next"));
    assert_ne!(page(window.keys("n")), text);

    // A search in the list of lessons does not outlast that list.
    let mut window = TestWindow::of(3);
    window.keys("L / election Enter n N Enter n");
    assert!(matches!(page(&window), Some(Page::Text(_))), "{}", window.shown());
}

#[test]
fn space_goes_through_the_texts_of_a_play_and_never_starts_the_clock() {
    for name in ["lessons/first-election", "figure-7", "rules/one-vote-per-term"]
        .into_iter()
        .chain(lecture_names())
    {
        let mut by_space = TestWindow::shipped(name);
        let mut by_clicker = TestWindow::shipped(name);
        for press in 0..50 {
            if matches!(page(&by_space), None | Some(Page::Task(_))) {
                assert!(press > 2, "{name}");
                break;
            }
            // Selecting a server takes the focus from the text.
            assert_eq!(by_space.keys("2 space").shown(), by_clicker.keys("2 PgDn").shown());
            assert!(!by_space.app.ui.clock.is_running(), "{name}");
        }
    }
}

#[test]
fn space_runs_the_clock_in_a_task_on_a_detour_and_in_a_saved_run() {
    let is_running_after = |keys| TestWindow::playing(LESSON).keys(keys).app.ui.clock.is_running();
    assert!(!is_running_after("n space"));
    assert!(is_running_after("n n b n space"), "in the task");
    assert!(is_running_after("n Esc space"), "with the text closed");

    let mut window = TestWindow::playing(LESSON);
    window.keys("n").sees("s tick").misses("space run").keys("s").sees("space to run the clock");
    assert!(window.keys("space").app.ui.clock.is_running());
    window.keys("n").sees("First text.");

    let mut window = TestWindow::at(saved_run());
    window.finish_work();
    assert!(window.keys("space").app.ui.clock.is_running());
}

#[test]
fn a_held_space_stops_at_a_question() {
    let mut window = TestWindow::playing(LESSON);
    window.keys("n").hold("space", 100, 40).sees("Who leads next");
}

#[test]
fn arrows_select_an_answer_and_enter_gives_it() {
    for (keys, answer) in [
        ("Down Enter", 0),
        ("Up Enter", 0),
        ("Down Down Enter", 1),
        ("Right Right Right Left Enter", 1),
        ("Down Down Down Down Enter", 2),
        ("2 Down Down space", 1),
        ("V Down Down Enter", 1),
        ("Down c", 2),
    ] {
        let mut window = TestWindow::playing(LESSON);
        assert_eq!(guess(window.keys("n n").keys(keys)), Some(answer), "{keys}");
    }
    let mut window = TestWindow::playing(LESSON);
    window.keys("n n").sees("arrows select").keys("Enter").sees("answer first");
    assert!(footer(window.keys("Down")).starts_with(" Enter  confirm"), "{}", window.shown());
    // Neither skipping nor coming back gives the answer that was selected.
    assert_eq!(guess(window.keys("n N Enter")), None);
}

#[test]
fn the_selected_answer_is_marked_and_in_view_at_every_size() {
    for (width, height) in SIZES {
        let mut window = TestWindow::playing(LESSON).sized(width, height);
        window.keys("n n");
        let mut shown = window.shown();
        assert!(!shown.contains(" ▸Nobody"));
        for _ in 0..10 {
            shown += &window.keys("Down").shown();
        }
        for words in ["votes?", "A ▸Nobody at all", "B ▸The one", "C ▸The last one"] {
            assert!(shown.contains(words), "no {words} in {shown}");
        }
        window.keys(&"Up ".repeat(10)).sees("Who leads next");
        assert_eq!(guess(window.keys("Enter")), Some(0));
    }
}

#[test]
fn arrows_and_space_work_in_role_play() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; elect s2").line("be s3").line("deliver s1->s3 vote");
    window.keys("Down").sees("A ▸Vote for s1").keys("Enter").sees("Right.");
    window.keys("space").misses("Right.").line("deliver s2->s3 vote");
    window.misses("A ▸").keys("Enter").sees("answer first").keys("Down Enter").sees("You said");
}

#[test]
fn right_and_left_turn_the_pages_unless_they_have_another_job() {
    let mut window = TestWindow::playing(LESSON);
    window.keys("Right").sees("First text.").keys("Right").sees("Who leads next");
    window.keys("Left").sees("First text.").keys("Right Right Right Right Right Left");
    assert_eq!(window.app.simulation.quiz().guess_at(2), None);
    window.sees("Who leads next").keys("Enter").sees("It was s1.");
    assert_eq!(window.app.simulation.quiz().guess_at(2), Some(1));
    window.keys("2 Right").sees("It was s1.");
    assert!(window.app.ui.selection.is_on_entry());
}

#[test]
fn the_arrows_alone_go_through_a_lecture_and_back() {
    for name in lecture_names() {
        let mut window = TestWindow::shipped(name);
        presenter::present_lecture(&mut window.app);
        let has_ended =
            (0..400).any(|_| window.keys("Right").status_line().contains("end of the lecture"));
        assert!(has_ended, "{}", window.shown());
        let is_back =
            (0..400).any(|_| window.keys("Left").status_line() == "this is the first page");
        assert!(is_back, "{}", window.shown());
    }
}

#[test]
fn going_back_to_a_saved_run_drops_the_question_of_a_role_play() {
    let stage = |window: &TestWindow| window.app.ui.role_play.played().map(PlayedServer::stage);
    let mut window = TestWindow::at(saved_run());
    window.finish_work();
    window.line("be s2").line("elect s3; flush");
    assert_eq!(stage(&window), Some(RolePlayStage::Asked));
    window.keys("N").sees("back in the saved run");
    assert_eq!(stage(&window), Some(RolePlayStage::Free));
}
