//! A delivery is worded alike before and after it happens: by `why`, by the message's details, and in a role play.

use super::random::{RULES, pick, random_header, run};
use super::window;
use crate::support::effort::short_or_long;
use crate::support::window::TestWindow;
use granary::cluster::ClusterEvent;
use granary::cluster::event::{Cause, EventId, Fact};
use granary::explain::WhyQuestion;
use granary::explain::weight::is_notable;
use granary::node::Event;
use granary::rng::{Purpose, SeededRng};
use granary::session::course::role_play::scene::StepPreview;
use granary::session::course::role_play::table::{QuestionRow, ROWS};
use granary::transport::MessageNumber;
use granary::tui::feed::rows::FeedRow;
use granary::tui::feed::step_words::StepWords;

const TEXTBOOK: &str = "set pipeline off; set backtrack one; set noop off";

/// The explanation that a role play would give for a delivery, and the event that it is about.
fn role_play_reason(window: &TestWindow, number: MessageNumber) -> Option<(String, EventId)> {
    let simulation = &window.app.simulation;
    let receiver = simulation.view().message_in_flight(number)?.envelope.to;
    let mut copy = simulation.history().current_run().clone();
    let statements = simulation.parse(&format!("deliver {number}")).expect("it is a statement");
    copy.begin(&statements[0].what).ok()?;
    let step = StepPreview::ahead(&copy, receiver, true)?;
    let row = &ROWS[QuestionRow::of(&step)?];
    Some((row.reason(&step), (row.decided_by)(&step)?.id))
}

/// Delivers the selected message, and returns the predictions that were confirmed.
fn check_delivery(window: &mut TestWindow) -> Option<String> {
    window.app.ui.alarm.close();
    window.layout();
    let number = window.app.view().selected_message()?.number;
    let sheet = window.keys("Enter").reading_column();
    window.keys("Esc");
    let answer = window.app.simulation.why(WhyQuestion::UnderWay(number)).lines().join("\n");
    let role_play = role_play_reason(window, number);
    let first = EventId(window.view().last_event().0 + 1);
    run(window, &format!("deliver {number}"));

    let simulation = &window.app.simulation;
    let mut events = simulation.history().events_from(first, 1000).expect("they happened");
    events.retain(|it| it.cause == Cause::Message(number) && matches!(it.fact, Fact::Node(_)));
    let explanation = simulation.explain(events.first()?);
    let expected =
        format!("if it arrived now: {}, {}", explanation.sentence(), explanation.reason());
    assert!(answer.contains(&expected), "no `{expected}` in: {answer}");

    let (notable, routine): (Vec<&ClusterEvent>, _) = events.iter().partition(|it| is_notable(it));
    let step = if notable.is_empty() { routine } else { notable };
    let view = window.app.view();
    let row = FeedRow::of_step(step.len());
    let words = StepWords::of(view.row_context(), &row, &step, u16::MAX);
    let mut confirmed = expected;
    for text in [words.what.clone(), words.reason()] {
        // The Now pane cites the paper at the first use of these features.
        let uncited = |it: &str| it.replace(" (§8)", "").replace(" in one jump (end of §5.3)", "");
        assert!(uncited(&sheet).contains(&uncited(&text)), "no `{text}` in: {sheet}");
        confirmed += &text;
    }
    if let Some((reason, id)) = role_play {
        let event = events.iter().find(|it| it.id == id).expect("the predicted event happened");
        assert!(reason.starts_with(&simulation.explain(event).to_string()), "{reason}");
        confirmed += "role play";
    }
    Some(confirmed)
}

#[test]
fn a_prediction_has_the_numbers_and_the_reason_of_the_later_explanation() {
    let mut unseen = vec![
        "rejected prevLogIndex",
        "with a hint",
        "was free to vote",
        "had already voted",
        "even a majority of copies",
        "deletes pet=cat",
        " is off",
        "role play",
    ];
    for seed in 0..short_or_long(RULES.len() * 6, 400) {
        let mut rng = SeededRng::new(seed as u64, Purpose::Timers, 1, 0);
        let servers = pick(&mut rng, &[3, 3, 4, 5, 7]);
        let mut header = random_header(seed, servers, &mut rng);
        if seed % 3 == 0 {
            let lines = header.lines().filter(|line| !line.starts_with("set "));
            header = lines.chain([TEXTBOOK]).collect::<Vec<_>>().join("\n");
        }
        let mut window = window(&header).sized(120, 50);
        if seed % 2 == 1 {
            run(&mut window, &format!("break {}", RULES[seed / 6 % RULES.len()]));
        }
        run(&mut window, "elect s1");
        window.keys("Tab");
        for _ in 0..150 {
            if rng.percent(15) {
                let actions = [
                    "elect S",
                    "isolate S",
                    "heal",
                    "heal",
                    "tick 3",
                    "submit pet=cat",
                    "submit S pet=cat",
                ];
                let server = format!("s{}", rng.range(1..=servers));
                run(&mut window, &pick(&mut rng, &actions).replace('S', &server));
            }
            match check_delivery(&mut window) {
                Some(confirmed) => unseen.retain(|words| !confirmed.contains(words)),
                None => run(&mut window, "tick"),
            }
        }
    }
    assert!(unseen.is_empty(), "no prediction said: {unseen:?}");
}

#[test]
fn a_rejection_in_the_textbook_is_predicted_without_a_hint() {
    let mut window = window(&format!(
        "cluster 3; {TEXTBOOK}; preset s1 s3 term=3 log=[1 3]; preset s2 term=3 log=[1 2]"
    ));
    window.line("elect s1; deliver s1->s2 vote; deliver s2->s1 vote-reply; deliver s1->s2");
    window.line("why m6").sees("because s2 rejected prevLogIndex 2").misses("replied that");
}

#[test]
fn entries_that_are_put_back_are_never_said_to_be_deleted() {
    let mut window = window(
        "cluster 3; set noop off; preset s1 s3 term=3 log=[1 3]; preset s2 term=3 log=[1 2 2 2]",
    );
    run(&mut window, "break conflict-removes-suffix");
    let election = window.app.simulation.parse("elect s1").expect("it is a statement");
    let prediction = window.app.simulation.what_if(&election[0]).lines().join("\n");
    assert!(prediction.contains("s2 deletes #2 (term 2)"), "{prediction}");
    run(&mut window, "elect s1; settle");
    let simulation = &window.app.simulation;
    let is_deletion = |it: &&ClusterEvent| matches!(it.fact, Fact::Node(Event::Truncated { .. }));
    let event = simulation.feed().newest_first().find(is_deletion).expect("s2 had a conflict");
    assert_eq!(simulation.explain(event).sentence(), "s2 deletes #2 (term 2)");
    let deletion = simulation
        .explainer()
        .writes()
        .why_deleted(event.node.expect("it is s2"))
        .expect("it is known");
    assert_eq!(deletion.answer.question, "why did s2 delete #2?");
}

#[test]
fn an_entry_that_a_majority_has_is_not_said_to_be_uncommitted() {
    let mut window = window("cluster 5; set noop off");
    window.line("elect s2; settle; submit tea=green; tick; deliver s1->s2");
    window.sees("s2 cannot advance its commitIndex yet").misses("cannot commit");
}
