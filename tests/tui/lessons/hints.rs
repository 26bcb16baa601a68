//! Each key that a task or one of its hints names does, in that task, what the text says.

use crate::support::window::TestWindow;
use crate::support::window::lessons::{at_task, first_task};
use granary::cluster::{ClusterView, NodeView};
use granary::play::print::statement_text;
use granary::play::statement::{Instruction, Statement};
use granary::session::{TaskState, all_shipped};
use granary::tui::features::role_play::state::PlayedServer;
use granary::tui::state::Pane;

/// Presses a key, with the keys that complete it, and returns whether that had the effect.
type Trial = fn(&mut TestWindow) -> bool;

/// Each key, the words for its effect, of which its sentence must have one, and the trial of that effect.
const KEYS: [(&str, &[&str], Trial); 18] = [
    ("c", &["write", "send", "type"], |it| raises(it, "c x=9 Enter", |it| it.last_request().0)),
    ("s", &["tick", "wait"], |it| raises(it, "s", |it| it.now().0)),
    ("e", &["steps"], |it| raises(it, "e", |it| it.last_event().0)),
    ("J", &["next message"], |it| raises(it, "J", |it| it.last_event().0)),
    ("space", &["time", "lead"], |it| it.keys("space").app.ui.clock.is_running()),
    ("+", &["speeds"], |it| it.shown().contains("x2") != it.keys("space +").shown().contains("x2")),
    ("i", &["cut"], |it| raises(it, "i", |it| it.network().isolated().len() as u64)),
    ("p", &["split"], |it| raises(it, "p 123|45 Enter", |it| it.network().has_cuts().into())),
    ("H", &["heal", "asks"], |it| raises(it, "H", |it| (!it.network().has_cuts()).into())),
    ("x", &["crash", "cannot"], |it| raises(it, "x", |it| count(it, |node| !node.is_up()))),
    ("r", &["restart"], |it| raises(it, "r", |it| count(it, NodeView::is_up))),
    ("t", &["ask", "lead", "election", "timer"], |it| raises(it, "t", sum_of_terms)),
    ("D", &["copy"], |it| raises(it, "D D", |it| it.messages_in_flight().count() as u64)),
    ("<", &["hear"], |it| raises(it, "< 2", |it| it.last_event().0)),
    ("A", &["choose", "press a", "vote", "remove", "snapshot"], |it| {
        it.keys("A").app.ui.overlay_pane() == Some(Pane::Actions)
    }),
    ("u", &["undo"], |it| goes_back(it, "u")),
    ("R", &["again", "over"], |it| goes_back(it, "R")),
    ("n", &["skip a question"], |it| {
        let stage = |it: &TestWindow| it.app.ui.role_play.played().map(PlayedServer::stage);
        let question = stage(it.line("be s2").line("elect s3").line("deliver s3->s2 vote"));
        it.shown().contains("Vote for s3") && stage(it.keys("n")) != question
    }),
];

fn raises(window: &mut TestWindow, keys: &str, measure: fn(ClusterView<'_>) -> u64) -> bool {
    let before = measure(window.view());
    measure(window.keys(keys).view()) > before
}

fn goes_back(window: &mut TestWindow, key: &str) -> bool {
    let before = window.view().last_event();
    window.keys(key).view().last_event() < before
}

fn count<'a>(view: ClusterView<'a>, is_counted: fn(NodeView<'a>) -> bool) -> u64 {
    view.nodes().filter(|node| is_counted(*node)).count() as u64
}

fn sum_of_terms(view: ClusterView<'_>) -> u64 {
    view.nodes().map(|node| node.hard_state().term.0).sum()
}

/// The keys in a sentence, except digits. A letter that is also a word or a variable counts only where a key is expected.
fn keys_in(sentence: &str) -> Vec<&str> {
    let words: Vec<_> = sentence.split(' ').collect();
    let mut keys = Vec::new();
    for (index, word) in words.iter().enumerate() {
        let key = word.trim_matches(['(', ')', ',', '.', ':', '?']);
        let previous = words[index.saturating_sub(1)].to_lowercase();
        let is_expected =
            word.starts_with('(') || ["press", "(press", "then"].contains(&&*previous);
        let is_letter = key.len() == 1 && key.parse::<u8>().is_err();
        let is_letter = is_letter && words.get(index + 1) != Some(&"digit");
        if key == "space" || (is_letter && (is_expected || !"aAxy".contains(key))) {
            keys.push(key);
        }
    }
    keys
}

/// Whether a trial succeeds on some server, somewhere on the way of the model solution, and leaves the task open.
fn works_in_task(name: &str, goal: usize, solution: &[Statement], trial: Trial) -> bool {
    let node_count = at_task(name, goal).view().node_count();
    let mut starts =
        (0..=solution.len()).flat_map(|done| (1..=node_count).map(move |it| (done, it)));
    starts.any(|(done, server)| {
        let mut window = at_task(name, goal);
        for statement in &solution[..done] {
            window.line(statement_text(statement).trim_start_matches("solve: "));
        }
        trial(window.keys(&server.to_string())) && window.app.simulation.attempt().is_some()
    })
}

#[test]
fn each_key_in_a_task_does_what_its_text_says() {
    let mut failures = Vec::new();
    let mut key_count = 0;
    for play in all_shipped() {
        let statements = play.play().expect("it is a play").statements;
        let mut goal = 0;
        for (index, statement) in statements.iter().enumerate() {
            let text = match &statement.what {
                Instruction::Goal(_, text) => {
                    goal = index;
                    &text.words
                }
                Instruction::Hint(Some(text)) | Instruction::Need(_, text) => text,
                _ => continue,
            };
            let window = at_task(play.name, goal);
            let attempt = window.app.simulation.attempt().expect("it is a task");
            let solution = &statements[attempt.task.solution.clone()];
            for (sentence, key) in
                text.split(". ").flat_map(|it| keys_in(it).into_iter().map(move |key| (it, key)))
            {
                key_count += 1;
                let is_true = KEYS.iter().any(|(name, words, trial)| {
                    *name == key
                        && words.iter().any(|word| sentence.to_lowercase().contains(word))
                        && works_in_task(play.name, goal, solution, *trial)
                });
                if !is_true {
                    failures.push(format!("{}: `{key}` in: {sentence}", play.name));
                }
            }
        }
    }
    assert!(failures.is_empty() && key_count >= 70, "{key_count} keys: {failures:#?}");
}

#[track_caller]
fn assert_done(window: &mut TestWindow) {
    let state = window.app.simulation.attempt().and_then(|it| it.state());
    assert!(matches!(state, Some(TaskState::Done { .. })), "{}", window.shown());
}

#[test]
fn the_hints_on_leases_solve_the_task() {
    let mut window = first_task("lessons/leases");
    window.keys("i").press_until("s", |it| it.leader().0 != 1);
    let leader = window.leader().0;
    window
        .keys(&format!("{leader} c x=2 Enter"))
        .press_until("s", |it| it.row("client").contains("ok after"));
    assert_done(window.line("read s1 x"));
}

#[test]
fn the_hint_on_late_messages_copies_the_message_that_it_names() {
    let mut window = first_task("lessons/late-messages");
    window.keys("c x=2 Enter D D c y=3 Enter").pass_ticks(3);
    assert_done(&mut window);
}
