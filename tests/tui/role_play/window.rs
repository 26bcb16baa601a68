//! Role play in the window: its questions, what stays hidden meanwhile, and how the run continues.

use crate::support::look::{ClockState, MARK};
use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use granary::cluster::NodeView;
use granary::ids::NodeId;
use granary::node::Role;
use granary::session::Page;
use granary::session::course::role_play::ServerQuestion;
use granary::tui::features::role_play::continue_if_due;
use granary::tui::features::role_play::state::PlayedServer;
use granary::tui::features::role_play::state::RolePlayStage;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::Part;

const SIZES: [(u16, u16); 5] = [(40, 12), (60, 20), (80, 24), (120, 40), (200, 60)];

fn stage(window: &TestWindow) -> Option<RolePlayStage> {
    window.app.ui.role_play.played().map(PlayedServer::stage)
}

/// Asserts that the reading column contains `words`, ignoring line breaks.
#[track_caller]
fn assert_reads(window: &mut TestWindow, words: &str) {
    let column = window.reading_column().replace(MARK, " ");
    let column = column.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(column.contains(words), "no `{words}` on:\n{}", window.shown());
}

fn vote(window: &TestWindow) -> Option<NodeId> {
    window.view().node(NodeId(3)).and_then(|node| node.hard_state().vote)
}

#[test]
fn role_play_asks_a_question_explains_the_answer_and_continues() {
    let mut window = TestWindow::of(3);
    window.line("elect s1; elect s2").line("be s3").line("deliver s1->s3 vote");
    window.sees("You are s3").sees("Vote for s1");
    assert_reads(&mut window, "s1 asks for your vote in term 1. Its log is empty.");
    assert_eq!(vote(&window), None, "nothing is done before the answer");
    window.keys("A").sees("Right.");
    assert_reads(
        &mut window,
        "s3 votes for s1 in term 1: it was free to vote, and both logs are empty (§5.4.1).",
    );
    window.sees("you are s3: 1 of 1 right");
    assert_eq!(vote(&window), Some(NodeId(1)));
    // The clock was paused before the question, so it stays paused.
    let now = window.app.now;
    assert!(!continue_if_due(&mut window.app, now + 500_000_000));
    window.keys("PgDn");
    assert_eq!(stage(&window), Some(RolePlayStage::Free));

    window.line("deliver s2->s3 vote").keys("A").sees("You said \"Vote for s2\".");
    assert_reads(
        &mut window,
        "s3 refuses to vote for s2: it has already voted for s1 in term 1 (§5.2)",
    );
    assert_eq!(vote(&window), Some(NodeId(1)), "the server does what it does");
    assert!(!continue_if_due(&mut window.app, now + 500_000_000), "a wrong answer waits for a key");
    window.keys("PgDn").sees("1 of 2 right").line("be nobody").sees("1 of 2 answers were right.");
    assert_reads(&mut window, "whom to vote for: lesson 9 Who may win?");
    window.keys("PgDn").misses("you are s3");
    assert_eq!(stage(&window), None);
}

#[test]
fn either_reason_to_refuse_is_right_when_both_are_true() {
    // s3 has voted for s1 in term 2, and has an entry that s2 lacks.
    const TWO_REASONS: &str = "elect s1; settle; isolate s2; submit s1 set x 1; settle; heal; \
        crash s1; restart s1; elect s1 s2; deliver s1->s3 vote; be s3; deliver s2->s3 vote";
    for key in ["B", "C"] {
        let mut window = TestWindow::of(3);
        window.line(TWO_REASONS).keys(key).sees("Right.");
        assert_reads(&mut window, "s3 refuses to vote for s2");
    }
    TestWindow::of(3).line(TWO_REASONS).keys("D").sees("You said");
}

#[test]
fn a_running_clock_pauses_at_a_question_and_resumes_after_it() {
    let mut window = TestWindow::of(3);
    window.line("be s3").keys("space");
    let mut questions = 0;
    for _ in 0..60 {
        window.pass_ticks(1);
        let mut guard = LoopGuard::new("the last question");
        while stage(&window) == Some(RolePlayStage::Asked) {
            guard.count();
            questions += 1;
            assert!(!window.app.ui.clock.is_running() && !window.app.has_work());
            // A skipped question is not scored. The answer shows for a moment, then the clock resumes.
            window.assert_clock(ClockState::Paused).keys("PgDn").misses("Right.");
            let now = window.app.now;
            assert!(
                !continue_if_due(&mut window.app, now)
                    && continue_if_due(&mut window.app, now + 9_000_000)
            );
        }
        assert!(window.app.ui.clock.is_running());
    }
    assert!(questions > 0);
    window.misses(" right").keys("Esc").misses("you are s3");
    assert_eq!(stage(&window), None);
}

/// The screen must not depend on what s3 cannot know: s1's log, its crash, or a cut link.
#[test]
fn a_question_screen_reveals_nothing_about_the_other_servers() {
    const ASKS: &str = "be s3; elect s2; deliver s2->s3 vote";
    for size in SIZES {
        let stages = [
            ("", "s2 asks for your vote"),
            ("A", "Right."),
            ("B", "You said"),
            ("A PgDn", "You see what s3 sees: its own log"),
        ];
        for (answer, shown) in stages {
            let mut frames = ["expect safe", "hold s1->*; submit s1 set secret 9; submit s1 set other 8; heartbeat s1; crash s1; cut s1 s3"]
                .map(|unseen| {
                    let mut window = TestWindow::of(3).sized(size.0, size.1);
                    window.line("elect s1; settle").line(unseen).line(ASKS).keys(answer);
                    window.app.ui.status.clear();
                    if size.0 >= 60 {
                        assert_reads(&mut window, shown);
                        window.misses("secret").misses("LEADER").misses("because");
                    }
                    window.frame()
                });
            let [calm, stormy] = &mut frames;
            assert_eq!(calm, stormy, "{size:?} after `{answer}`");
        }
    }
}

#[test]
fn unrelated_keys_do_nothing_while_a_question_is_open() {
    let mut window = TestWindow::of(3);
    window.line("elect s1").line("be s3").line("deliver s1->s3 vote");
    for key in ["w", "Enter", "K", "x", "s", "space", "L", "B", "V", "z", "S", "Tab", "u", "1"] {
        window.keys(key).sees("asks for your vote").misses("because");
    }
    window.keys("D").line("why s1").sees("answer the question first").keys("Esc");
    window.keys("PgDn").line("deliver s1->s2 vote").line("deliver s2->s1 vote-reply");
    window.line("deliver s1->s3 append").line("be nobody").keys("Esc");
    assert_eq!(stage(&window), None);
    window.line("be s9").sees("s9");
}

#[test]
fn a_question_is_asked_again_after_undo() {
    let mut window = TestWindow::of(3);
    window.line("elect s1").line("be s3").line("deliver s1->s3 vote").keys("B PgDn");
    window.sees("0 of 1 right").keys("u").line("deliver s1->s3 vote").keys("A PgDn");
    window.sees("1 of 1 right");
}

#[test]
fn every_question_of_the_role_play_lesson_can_be_answered() {
    let mut window = TestWindow::shipped("lessons/be-a-server");
    let (mut right, mut before) = (String::new(), None::<ServerQuestion>);
    let mut guard = LoopGuard::new("the task");
    while window.app.simulation.page().is_none_or(|page| !matches!(page, Page::Task(_))) {
        guard.count();
        let asked = window
            .app
            .ui
            .role_play
            .played()
            .filter(|played| played.stage() == RolePlayStage::Asked);
        let Some(question) = asked.and_then(|played| played.role_play().question()).cloned() else {
            window.keys("PgDn");
            continue;
        };
        let (_, because) = question.reason.split_once(": ").expect("it has a reason");
        let of_another_kind = before.filter(|before| before.row != question.row);
        let is_told = of_another_kind.is_some_and(|before| before.reason.contains(because));
        assert!(!is_told, "the reply before `{}` has its answer", question.text);
        let answer = question.choices.iter().position(|(_, is_right)| *is_right);
        let letter = ["A", "B", "C", "D"][answer.expect("one is right")];
        right += letter;
        window.keys(letter).sees("Right.");
        before = Some(question);
    }
    assert_eq!(right, "ABAAAABBACB");
    // Going back before `be nobody` asks again, and PgUp leaves an open question.
    window.keys("PgUp PgUp PgUp").sees("you are s3").keys("PgDn").sees("question");
    window.keys("PgUp").sees("Your link was cut.");
    window.keys("PgUp PgUp PgUp PgUp PgUp PgUp PgUp PgUp").misses("you are s3");
    assert_eq!(window.view().node(NodeId(3)).and_then(NodeView::role), Some(Role::Follower));
}

#[test]
fn a_task_does_not_tell_a_server_what_it_cannot_know() {
    let mut window = crate::support::window::lessons::first_task("lessons/be-a-server");
    window
        .sees("Not yet: s2 does not lead.")
        .line("be s2")
        .sees("Not yet.")
        .misses("does not lead");
    window.keys("t A PgDn").line("flush");
    let mut guard = LoopGuard::new("the last question");
    while window.app.ui.top_pane() == Some(Pane::RolePlay) {
        guard.count();
        window.sees("A-").keys("A PgDn");
    }
    window.sees("Done, in ");
}

/// From the first text until the role play ends.
#[test]
fn the_lesson_hides_the_other_servers_between_questions_too() {
    let mut window = TestWindow::shipped("lessons/be-a-server");
    window.keys("PgDn");
    let mut texts = 0;
    let mut guard = LoopGuard::new("the last question");
    while stage(&window).is_some_and(|stage| stage != RolePlayStage::Over) {
        guard.count();
        for server in [1, 2] {
            window.assert_status(server, "unknown");
            assert_eq!(window.entries_of(server), [], "{}", window.shown());
            assert_eq!(window.text_of(Part::Remark(NodeId(server))), "", "{}", window.shown());
        }
        assert_eq!(window.layout().place(Pane::Now).map(|it| it.area), None, "{}", window.shown());
        texts += usize::from(stage(&window) == Some(RolePlayStage::Free));
        window.keys("PgDn");
    }
    assert!(texts > 5, "{texts}");
}

#[test]
fn an_answer_key_does_nothing_while_no_question_is_open() {
    let mut lesson = TestWindow::shipped("lessons/be-a-server");
    lesson.keys("PgDn");
    let mut own = TestWindow::of(3);
    own.line("be s3");
    for (window, goes_on) in [(&mut lesson, "n goes on"), (&mut own, "space runs the clock")] {
        let hash = window.view().trace_hash();
        for key in ["a", "b", "c", "d", "A", "B", "C", "D"] {
            window.keys(key);
            assert_eq!(
                window.status_line(),
                format!("no question is open now: {goes_on}"),
                "{key}"
            );
        }
        assert!(!window.app.ui.prompt.is_open() && window.app.ui.overlay_pane().is_none());
        assert_eq!(window.view().trace_hash(), hash);
    }
    // The same holds in any lesson after a wrong answer.
    let mut window = TestWindow::shipped("lessons/first-election");
    window.press_until("PgDn", |it| it.is_at_question());
    window.keys("a").sees("You guessed").keys("b").sees("You guessed");
    assert_eq!(window.status_line(), "your answer is noted: n goes on");
}

#[test]
fn the_hint_to_run_the_clock_is_hidden_while_it_runs() {
    let mut window = TestWindow::of(3);
    window.line("be s3").keys("space A").misses("space runs the clock");
}

#[test]
fn only_messages_from_the_paper_cite_figure_2() {
    let mut window = TestWindow::of(3);
    window.line("elect s1").keys("Tab Enter").sees("as Figure 2 names it");
    window.keys("Esc").line("settle; transfer s1 s2").keys("Enter");
    window.sees("what it says").misses("Figure 2");
}

#[test]
fn a_reopened_role_play_lesson_keeps_its_score() {
    let mut window = TestWindow::of(3);
    window.keys("L 2 2 Enter PgDn PgDn a PgDn");
    window.press_until("PgDn", |it| {
        it.app.simulation.pages().counts().is_some_and(|texts| texts.told >= 2)
    });
    window.sees("you are s3: 1 of 1 right").keys("L 2 2 Enter").sees("2 of ");
    window.sees("you are s3: 1 of 1 right").keys("PgUp PgDn").misses("1 of 1 right");
}
